//! Ordered streams of frames: each side opens the stream that it writes to. Their bytes never wait for
//! bulk data (see `link/`).
//!
//! A frame is its length (u32, little endian) and its bytes. The acceptor of a stream first writes one byte:
//! libp2p-stream may lose a stream after its opener was told that it is open, so the opener waits a second
//! for that byte and else opens another. Nothing else comes back on a stream.

use crate::codec::{prefix, read_body, read_length};
use crate::command::Command;
use crate::event::Event;
use crate::key::NetworkKey;
use crate::link::acknowledgements::Receiver;
use crate::link::transport::urgently;
use crate::peer_memory_limits::Budget;
use crate::peers::{Member, Peers};
use crate::send_queue::{FRAME_BYTES_MAX, Queue, Queued};
use crate::stats::{Counters, add, count};
use bytes::{BufMut, BytesMut};
use futures::io::BufReader;
use futures::{AsyncReadExt, AsyncWriteExt, StreamExt};
use libp2p::{PeerId, Stream, StreamProtocol};
use libp2p_stream::{Control, IncomingStreams};
use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// Written by whoever accepts a stream.
pub(crate) const ACCEPTED: u8 = 0x51;
/// How long the opener waits for that at first. It waits longer after each failure, because the link may be slow.
const ACCEPT_TIMEOUT: Duration = Duration::from_secs(1);
/// First pause before a stream is opened again.
const REOPEN_PAUSE_MIN: Duration = Duration::from_millis(20);
/// Longest pause before a stream is opened again.
const REOPEN_PAUSE_MAX: Duration = Duration::from_secs(1);
/// Frames taken from the queue for one write.
const COALESCED_FRAMES_MAX: usize = 256;
/// Bytes at which a write is not made longer; a frame of so many is written from where it is.
const COALESCED_BYTES: usize = 256 * 1024;
/// Buffer of a reader.
const READ_BUFFER_BYTES: usize = 64 * 1024;

/// Between tries to open a stream, without end: each twice the one before, up to the longest.
fn reopen_pauses() -> impl Iterator<Item = Duration> {
    std::iter::successors(Some(REOPEN_PAUSE_MIN), |pause| Some((*pause * 2).min(REOPEN_PAUSE_MAX)))
}

/// Sends to one peer during one session.
pub(crate) struct Sender {
    pub(crate) peer: PeerId,
    pub(crate) key: NetworkKey,
    /// The session's number, for the message that it is ready.
    pub(crate) session: u64,
    pub(crate) control: Control,
    pub(crate) protocol: StreamProtocol,
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) counters: Arc<Counters>,
}

impl Sender {
    /// Starts sending; ends when the queue is dropped. Says [`Command::Ready`] when the peer has accepted the
    /// first stream. The peer's acknowledgements are received for as long.
    pub(crate) fn start(self, acknowledgements: Receiver) -> Queue {
        let (queue, frames) = Queue::new();
        tokio::spawn(async move {
            let receiving = tokio::spawn(acknowledgements.run());
            urgently(self.run(frames)).await;
            receiving.abort();
        });
        queue
    }

    async fn run(mut self, mut queue: mpsc::UnboundedReceiver<Queued>) {
        let mut pauses = reopen_pauses();
        let mut ready = Some(Command::Ready { key: self.key, session: self.session });
        let mut failures = 0;
        while !queue.is_closed() {
            failures = (failures + 1).min(5);
            match self.open(ACCEPT_TIMEOUT * failures).await {
                Ok(stream) => {
                    if let Some(ready) = ready.take() {
                        drop(self.commands.send(ready).await);
                    }
                    (pauses, failures) = (reopen_pauses(), 0);
                    match self.send(stream, &mut queue).await {
                        Ok(()) => return,
                        Err(error) => {
                            tracing::debug!(
                                peer = %self.key,
                                %error,
                                "the stream for sending consensus messages to a peer failed. Reopening it"
                            );
                        }
                    }
                }
                Err(error) => {
                    tracing::debug!(
                        peer = %self.key,
                        %error,
                        "cannot open the stream for sending consensus messages to a peer. Retrying"
                    );
                }
            }
            tokio::time::sleep(pauses.next().unwrap_or(REOPEN_PAUSE_MAX)).await;
        }
    }

    async fn open(&mut self, patience: Duration) -> io::Result<Stream> {
        let opening = async {
            let mut stream = self
                .control
                .open_stream(self.peer, self.protocol.clone())
                .await
                .map_err(|error| io::Error::other(error.to_string()))?;
            let mut accepted = [0];
            stream.read_exact(&mut accepted).await?;
            if accepted == [ACCEPTED] {
                Ok(stream)
            } else {
                Err(io::Error::other("the peer acknowledged the new stream with an unexpected byte"))
            }
        };
        timeout(patience, opening)
            .await
            .map_err(|_| io::Error::other("timed out waiting for the peer to accept the new stream"))?
    }

    /// Writes what is queued until the queue is dropped.
    async fn send(&self, mut stream: Stream, queue: &mut mpsc::UnboundedReceiver<Queued>) -> io::Result<()> {
        let mut frames = Vec::with_capacity(COALESCED_FRAMES_MAX);
        let mut buffer = BytesMut::new();
        loop {
            let mut byte = [0];
            let taken = tokio::select! {
                taken = queue.recv_many(&mut frames, COALESCED_FRAMES_MAX) => taken,
                // Notices a stream that was closed before a frame is lost to it.
                _ = stream.read(&mut byte) => return Err(io::Error::other("the peer closed the stream")),
            };
            if taken == 0 {
                return stream.close().await;
            }
            self.write(&mut stream, &mut frames, &mut buffer).await?;
        }
    }

    /// As much with one write as there is, and one flush: what a frame costs is mostly these two.
    async fn write(
        &self,
        stream: &mut Stream,
        frames: &mut Vec<Queued>,
        buffer: &mut BytesMut,
    ) -> io::Result<()> {
        for queued in frames.drain(..) {
            let frame = &queued.frame;
            buffer.put_slice(&prefix(frame.len())?);
            let large = frame.len() >= COALESCED_BYTES;
            if !large {
                buffer.put_slice(frame);
            }
            if large || buffer.len() >= COALESCED_BYTES {
                stream.write_all(buffer).await?;
                buffer.clear();
            }
            if large {
                stream.write_all(frame).await?;
            }
            count(&self.counters.frames_sent);
            add(&self.counters.frame_bytes_sent, frame.len());
        }
        stream.write_all(buffer).await?;
        buffer.clear();
        stream.flush().await
    }
}

/// Accepts streams and reads frames from them, one stream a peer: a new one takes the place of the old.
pub(crate) struct Acceptor {
    pub(crate) peers: Peers,
    pub(crate) events: mpsc::Sender<Event>,
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) counters: Arc<Counters>,
}

impl Acceptor {
    /// Ends with the swarm.
    pub(crate) async fn run(self, mut incoming: IncomingStreams) {
        // As many entries as there are admitted peers: others get no connection.
        let mut readers: HashMap<PeerId, JoinHandle<()>> = HashMap::new();
        while let Some((peer, stream)) = incoming.next().await {
            readers.retain(|_, reader| !reader.is_finished());
            let Some(Member { key, budget, .. }) = self.peers.member(&peer) else { continue };
            let reader = Reader {
                key,
                budget,
                peer,
                peers: self.peers.clone(),
                events: self.events.clone(),
                commands: self.commands.clone(),
                counters: Arc::clone(&self.counters),
            };
            let old = readers.remove(&peer).inspect(JoinHandle::abort);
            readers.insert(peer, tokio::spawn(reader.run(stream, old)));
        }
    }
}

struct Reader {
    key: NetworkKey,
    peer: PeerId,
    budget: Arc<Budget>,
    peers: Peers,
    events: mpsc::Sender<Event>,
    commands: mpsc::Sender<Command>,
    counters: Arc<Counters>,
}

impl Reader {
    /// Takes the place of `old`, which was told to end, and has before anything is read: none of its frames
    /// comes late.
    async fn run(self, stream: Stream, old: Option<JoinHandle<()>>) {
        if let Some(old) = old {
            let _ = old.await;
        }
        match self.read(stream).await {
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                tracing::debug!(
                    peer = %self.key,
                    %error,
                    "received invalid data on a peer's stream of consensus messages. Banning the peer \
                     temporarily"
                );
                let why = "the peer announced a message that exceeds the maximum message size";
                drop(self.commands.send(Command::Refuse { peer: self.key, why }).await);
            }
            Err(error) => {
                tracing::debug!(
                    peer = %self.key,
                    %error,
                    "a peer's incoming stream of consensus messages has closed"
                );
            }
            Ok(()) => {}
        }
    }

    async fn read(&self, mut stream: Stream) -> io::Result<()> {
        stream.write_all(&[ACCEPTED]).await?;
        stream.flush().await?;
        let mut stream = BufReader::with_capacity(READ_BUFFER_BYTES, stream);
        loop {
            let length = read_length(&mut stream, FRAME_BYTES_MAX).await?;
            // Whoever has too much waiting here is not read, and through Yamux made to wait.
            let share = self.budget.room(length).await;
            let frame = share.keep(read_body(&mut stream, length).await?);
            count(&self.counters.frames_received);
            add(&self.counters.frame_bytes_received, frame.len());
            // A full channel makes this stream wait, and through Yamux its sender.
            let Ok(room) = self.events.reserve().await else { return Ok(()) };
            if self.peers.key(&self.peer).is_none() {
                return Ok(()); // No longer admitted: not even what came before.
            }
            room.send(Event::Direct { from: self.key, frame });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_the_longest_and_stay_there() {
        let pauses: Vec<_> = reopen_pauses().take(9).map(|pause| pause.as_millis()).collect();
        assert_eq!(pauses, [20, 40, 80, 160, 320, 640, 1_000, 1_000, 1_000]);
    }
}
