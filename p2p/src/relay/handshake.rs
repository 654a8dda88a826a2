//! The handshake of a *circuit*, which connects a source to a target through a relay, with one stream on each side.
//! The opener of a stream writes the peer id of the circuit's far end. The other side accepts with one byte, or drops it.

use futures::stream::BoxStream;
use futures::{AsyncReadExt, AsyncWriteExt, StreamExt};
use libp2p::{PeerId, Stream, StreamProtocol};
use libp2p_stream::{Control, IncomingStreams};
use std::io;
use std::time::Duration;
use tokio::time::timeout;

/// The length of the peer id of an Ed25519 key.
const PEER_ID_BYTES: usize = 38;
/// The byte that accepts a circuit.
const ACCEPTED: u8 = 0x51;
/// The time that the other side may take for its part of the handshake.
const TIMEOUT: Duration = Duration::from_secs(3);

/// A stream whose opener asks for a circuit.
pub(crate) struct Request {
    /// The peer that has opened the stream.
    pub(crate) from: PeerId,
    /// The target if this node is asked to relay, or the source if this node is the target.
    pub(crate) far_end: PeerId,
    pub(crate) stream: Stream,
}

/// Opens a stream to `peer`, names the far end of the circuit, and waits until the peer accepts.
///
/// Nothing may be forwarded earlier. A peer that does not know the protocol would take those bytes for the name of another
/// one, so the source could open any stream in the relay's name.
pub(crate) async fn open(
    mut control: Control,
    protocol: StreamProtocol,
    peer: PeerId,
    far_end: PeerId,
) -> io::Result<Stream> {
    let opening = async {
        let mut stream = control.open_stream(peer, protocol).await.map_err(io::Error::other)?;
        stream.write_all(&far_end.to_bytes()).await?;
        stream.flush().await?;
        let mut answer = [0];
        stream.read_exact(&mut answer).await?;
        if answer == [ACCEPTED] { Ok(stream) } else { Err(io::ErrorKind::InvalidData.into()) }
    };
    timeout(TIMEOUT, opening).await?
}

/// Accepts the stream of a [`Request`].
pub(crate) async fn accept(mut stream: Stream) -> io::Result<Stream> {
    stream.write_all(&[ACCEPTED]).await?;
    stream.flush().await?;
    Ok(stream)
}

/// Returns the well-formed requests among incoming streams. They are read concurrently, so that a silent peer delays no other.
/// The limit on each connection's streams bounds their number.
pub(crate) fn requests(incoming: IncomingStreams) -> BoxStream<'static, Request> {
    incoming.map(read).buffer_unordered(usize::MAX).filter_map(std::future::ready).boxed()
}

async fn read((from, mut stream): (PeerId, Stream)) -> Option<Request> {
    let mut id = [0; PEER_ID_BYTES];
    timeout(TIMEOUT, stream.read_exact(&mut id)).await.ok()?.ok()?;
    Some(Request { from, far_end: PeerId::from_bytes(&id).ok()?, stream })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::behaviour::Names;
    use crate::key::NetworkKey;

    #[test]
    fn golden_handshake() {
        let names = Names::of("5eed").unwrap();
        assert_eq!(names.relay.as_ref(), "/quorate/5eed/relay/1");
        assert_eq!(names.circuit.as_ref(), "/quorate/5eed/circuit/1");
        let id = NetworkKey([1; 32]).peer_id().unwrap().to_bytes();
        assert_eq!((id.len(), ACCEPTED), (PEER_ID_BYTES, 0x51));
        assert_eq!(id, [&[0, 36, 8, 1, 18, 32][..], &[1; 32]].concat());
    }
}
