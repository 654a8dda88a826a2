//! Ordered streams of frames between two peers. Each side opens the stream that it writes to. These
//! streams never wait behind bulk data (see `link/`).
//!
//! A frame is a little-endian `u32` length followed by that many bytes. The receiver first writes
//! one byte to accept the stream, and sends nothing else on it. This is needed because
//! libp2p-stream can lose a stream that it has reported as open. If the byte does not arrive within
//! a second, the sender opens another stream.

use crate::codec::{prefix, read_body, read_length};
use crate::command::Command;
use crate::event::Event;
use crate::key::NetworkKey;
use crate::link::acknowledgements::Receiver;
use crate::link::transport::urgently;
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

/// The byte with which the receiver accepts a direct stream, the ordered stream of messages from one peer.
pub(crate) const ACCEPTED: u8 = 0x51;
/// The initial time to wait for a peer to accept a stream. It grows after each failure, because the
/// link may be slow.
const ACCEPT_TIMEOUT: Duration = Duration::from_secs(1);
/// The initial delay before a failed stream is opened again.
const REOPEN_PAUSE_MIN: Duration = Duration::from_millis(20);
/// Maximum delay before a failed stream is opened again.
const REOPEN_PAUSE_MAX: Duration = Duration::from_secs(1);
/// Maximum number of queued frames that are combined into one write.
const COALESCED_FRAMES_MAX: usize = 256;
/// The size in bytes at which no more frames are added to a write. A frame of this size is written
/// without being copied.
const COALESCED_BYTES: usize = 256 * 1024;
/// The size of a direct stream's read buffer, in bytes.
const READ_BUFFER_BYTES: usize = 64 * 1024;

/// Returns the endless sequence of delays between attempts to open a stream. Each is twice the
/// previous one, up to the maximum.
fn reopen_pauses() -> impl Iterator<Item = Duration> {
    std::iter::successors(Some(REOPEN_PAUSE_MIN), |pause| Some((*pause * 2).min(REOPEN_PAUSE_MAX)))
}

/// The task that sends frames to one peer during one session (a period of being connected).
pub(crate) struct Sender {
    pub(crate) peer: PeerId,
    pub(crate) key: NetworkKey,
    /// The id of the session (a period of being connected to the peer), which `Command::Ready` reports.
    pub(crate) session: u64,
    pub(crate) control: Control,
    pub(crate) protocol: StreamProtocol,
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) counters: Arc<Counters>,
}

impl Sender {
    /// Starts the sending task, and returns its queue. The task sends [`Command::Ready`] when the
    /// peer accepts the first stream. It also receives the peer's acknowledgements, and ends when
    /// the queue is dropped.
    pub(crate) fn start(self, acknowledgements: Receiver) -> Queue {
        let (queue, frames) = Queue::new();
        tokio::spawn(async move {
            // The acknowledgements of delivered bytes arrive on a separate stream, and pace the connection (see `link/`).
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
            // Each consecutive attempt gets one more `ACCEPT_TIMEOUT`, up to five.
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

    async fn open(&mut self, time_limit: Duration) -> io::Result<Stream> {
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
        timeout(time_limit, opening)
            .await
            .map_err(|_| io::Error::other("timed out waiting for the peer to accept the new stream"))?
    }

    /// Writes queued frames to the stream until the queue is dropped.
    async fn send(&self, mut stream: Stream, queue: &mut mpsc::UnboundedReceiver<Queued>) -> io::Result<()> {
        let mut frames = Vec::with_capacity(COALESCED_FRAMES_MAX);
        let mut buffer = BytesMut::new();
        loop {
            let mut byte = [0];
            let taken = tokio::select! {
                taken = queue.recv_many(&mut frames, COALESCED_FRAMES_MAX) => taken,
                // Detect a closed stream before a frame is lost on it.
                _ = stream.read(&mut byte) => return Err(io::Error::other("the peer closed the stream")),
            };
            if taken == 0 {
                return stream.close().await;
            }
            self.write(&mut stream, &mut frames, &mut buffer).await?;
        }
    }

    /// Writes as many queued frames as possible with one write and one flush, which are most of a
    /// frame's cost.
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

/// The task that accepts direct streams (each peer's ordered stream of messages) and reads their frames. A
/// peer's new stream replaces its old one.
#[derive(Clone)]
pub(crate) struct Acceptor {
    pub(crate) peers: Peers,
    pub(crate) events: mpsc::Sender<Event>,
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) counters: Arc<Counters>,
}

impl Acceptor {
    /// Accepts incoming streams until the swarm is dropped.
    pub(crate) async fn run(self, mut incoming: IncomingStreams) {
        // Only admitted peers can connect, which bounds the size of this map.
        let mut readers: HashMap<PeerId, JoinHandle<()>> = HashMap::new();
        while let Some((peer, stream)) = incoming.next().await {
            readers.retain(|_, reader| !reader.is_finished());
            let Some(member) = self.peers.member(&peer) else { continue };
            let old = readers.remove(&peer).inspect(JoinHandle::abort);
            readers.insert(peer, tokio::spawn(self.clone().receive(peer, member, stream, old)));
        }
    }

    /// Reads frames from a peer's stream. It first waits for the previous reader, `old`, to finish,
    /// so that no frame from the old stream arrives out of order.
    async fn receive(self, peer: PeerId, member: Member, stream: Stream, old: Option<JoinHandle<()>>) {
        if let Some(old) = old {
            let _ = old.await;
        }
        match self.read(peer, &member, stream).await {
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                tracing::debug!(
                    peer = %member.key,
                    %error,
                    "received invalid data on a peer's stream of consensus messages. Banning the peer \
                     temporarily"
                );
                let why = "the peer announced a message that exceeds the maximum message size";
                drop(self.commands.send(Command::Refuse { peer: member.key, why }).await);
            }
            Err(error) => {
                tracing::debug!(
                    peer = %member.key,
                    %error,
                    "a peer's incoming stream of consensus messages has closed"
                );
            }
            Ok(()) => {}
        }
    }

    async fn read(&self, peer: PeerId, member: &Member, mut stream: Stream) -> io::Result<()> {
        stream.write_all(&[ACCEPTED]).await?;
        stream.flush().await?;
        let mut stream = BufReader::with_capacity(READ_BUFFER_BYTES, stream);
        loop {
            let length = read_length(&mut stream, FRAME_BYTES_MAX).await?;
            // Stop reading while the peer is over its memory budget. Yamux then makes the peer wait.
            let share = member.budget.room(length).await;
            let frame = share.keep(read_body(&mut stream, length).await?);
            count(&self.counters.frames_received);
            add(&self.counters.frame_bytes_received, frame.len());
            // A full event channel blocks this stream, and Yamux then makes the sender wait.
            let Ok(room) = self.events.reserve().await else { return Ok(()) };
            if self.peers.key(&peer).is_none() {
                return Ok(()); // The peer is no longer admitted, so drop its pending frames too.
            }
            room.send(Event::Direct { from: member.key, frame });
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
