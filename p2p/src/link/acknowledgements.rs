//! The streams on which peers acknowledge each other's bytes, so that a sender can measure and pace its connection.
//!
//! Each side opens one stream and only reads from it. The other side writes one byte, and then [`Ack`] records of three
//! little-endian `u64`s each.
//!
//! Both ends run inside `urgently`, so their writes do not wait for room in the send window. There, `last_meter` returns the
//! meter (byte counters and send window) of the connection on which the future has last read or written.

use super::Meter;
use super::transport::{last_meter, urgently};
use super::window::Ack;
use crate::key::NetworkKey;
use futures::{AsyncReadExt, AsyncWriteExt, StreamExt};
use libp2p::{PeerId, Stream, StreamProtocol};
use libp2p_stream::{Control, IncomingStreams};
use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

/// The longest time between two acknowledgements. They keep the measurements of an idle connection current.
const ACK_EVERY: Duration = Duration::from_millis(500);
/// The time that a peer may take to accept the stream on which it acknowledges received bytes.
const ACCEPT_TIMEOUT: Duration = Duration::from_secs(5);
/// The first pause before a failed stream of acknowledgements is opened again. It doubles with each failure.
const FIRST_PAUSE: Duration = Duration::from_millis(50);
const LONGEST_PAUSE: Duration = Duration::from_secs(60);

/// The byte with which a peer accepts the stream on which it acknowledges received bytes.
const ACCEPTED: u8 = 0x51;

type Measured = Box<dyn Fn(&Arc<Meter>) + Send>;

/// Receives one peer's acknowledgements of delivered bytes for as long as it stays connected.
pub(crate) struct Receiver {
    pub(crate) peer: PeerId,
    pub(crate) key: NetworkKey,
    pub(crate) control: Control,
    pub(crate) protocol: StreamProtocol,
    /// The callback that receives a connection's meter (its byte counters and send window) when the peer
    /// begins to acknowledge its data.
    pub(crate) measured: Measured,
}

/// A guard that stops limiting a connection's send rate when the peer's acknowledgements are no longer read.
struct Paced(Arc<Meter>);

impl Drop for Paced {
    fn drop(&mut self) {
        self.0.release();
    }
}

impl Receiver {
    /// Receives the peer's acknowledgements and reopens a failed stream, until the future is dropped.
    pub(crate) async fn run(mut self) {
        let mut pause = FIRST_PAUSE;
        loop {
            if let Err(error) = urgently(self.receive()).await {
                tracing::debug!(peer = %self.key, %error, "a peer does not acknowledge data, so its link is not paced");
            }
            sleep(pause).await;
            pause = (2 * pause).min(LONGEST_PAUSE);
        }
    }

    async fn receive(&mut self) -> io::Result<()> {
        let opening = async {
            let mut stream =
                self.control.open_stream(self.peer, self.protocol.clone()).await.map_err(io::Error::other)?;
            stream.read_exact(&mut [0]).await.map(|()| stream)
        };
        let mut stream = timeout(ACCEPT_TIMEOUT, opening).await??;
        let paced = Paced(last_meter().ok_or(io::ErrorKind::Unsupported)?);
        (self.measured)(&paced.0);
        loop {
            let mut record = [[0; 8]; 3];
            stream.read_exact(record.as_flattened_mut()).await?;
            let [position, arrived_us, held_us] = record.map(u64::from_le_bytes);
            if !paced.0.acknowledge(Ack { position, arrived_us, held_us }) {
                return Err(io::Error::other("the peer acknowledged an impossible position"));
            }
            // Yamux streams do not yield by themselves, so a peer could otherwise occupy a thread.
            tokio::task::consume_budget().await;
        }
    }
}

/// Sends acknowledgements of received bytes to every peer that opens a stream for them, until the swarm is
/// dropped. A new stream replaces the peer's old one.
pub(crate) async fn serve(mut incoming: IncomingStreams) {
    let mut senders: HashMap<PeerId, JoinHandle<io::Result<()>>> = HashMap::new();
    while let Some((peer, stream)) = incoming.next().await {
        senders.retain(|_, sender| !sender.is_finished());
        senders.insert(peer, tokio::spawn(urgently(send(stream)))).inspect(JoinHandle::abort);
    }
}

async fn send(mut stream: Stream) -> io::Result<()> {
    stream.write_all(&[ACCEPTED]).await?;
    let meter = last_meter().ok_or(io::ErrorKind::Unsupported)?;
    loop {
        let Ack { position, arrived_us, held_us } = meter.report();
        stream.write_all([position, arrived_us, held_us].map(u64::to_le_bytes).as_flattened()).await?;
        stream.flush().await?;
        let _ = timeout(ACK_EVERY, meter.ack_due.notified()).await;
    }
}
