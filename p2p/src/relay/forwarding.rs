//! Forwards a *circuit*, which is a connection between two peers that cannot dial each other. This node is the relay,
//! and copies their encrypted bytes.
//!
//! A pair of peers has at most one circuit, so one peer cannot use up another's [`CIRCUITS_PER_PEER_MAX`].

use super::handshake::{self, Request};
use crate::stats::{Counters, add};
use futures::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use libp2p::{PeerId, StreamProtocol};
use libp2p_stream::Control;
use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::JoinHandle;

/// Maximum number of circuits that a relay carries to or from one peer. Each is a stream of that peer's connection.
pub(crate) const CIRCUITS_PER_PEER_MAX: usize = 32;
/// The shortest time between two circuits of one pair, which limits the handshakes that one peer can cause for another.
pub(crate) const REOPEN_AFTER: Duration = Duration::from_secs(1);
/// The size of the buffer for each direction of a circuit, in bytes.
const BUFFER_BYTES: usize = 16 * 1024;

struct Circuit {
    started: Instant,
    task: JoinHandle<io::Result<()>>,
}

impl Drop for Circuit {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The circuits that this node relays, by their two ends in ascending order.
#[derive(Default)]
pub(crate) struct Circuits(HashMap<[PeerId; 2], Circuit>);

impl Circuits {
    /// Runs `forwarding` in place of the pair's previous circuit. Drops it instead if a limit is reached.
    pub(crate) fn start(
        &mut self,
        now: Instant,
        mut ends: [PeerId; 2],
        forwarding: impl Future<Output = io::Result<()>> + Send + 'static,
    ) {
        ends.sort_unstable();
        let others = self.0.iter().filter(|(pair, circuit)| **pair != ends && !circuit.task.is_finished());
        let is_full =
            |end| others.clone().filter(|(pair, _)| pair.contains(end)).count() >= CIRCUITS_PER_PEER_MAX;
        let is_early = self.0.get(&ends).is_some_and(|previous| now < previous.started + REOPEN_AFTER);
        if ends[0] != ends[1] && !is_early && !ends.iter().any(is_full) {
            self.0.insert(ends, Circuit { started: now, task: tokio::spawn(forwarding) });
        }
    }

    /// Forgets the circuits that have ended, and returns the number of the others.
    pub(crate) fn sweep(&mut self, now: Instant) -> usize {
        self.0.retain(|_, circuit| !circuit.task.is_finished() || now < circuit.started + REOPEN_AFTER);
        self.0.values().filter(|circuit| !circuit.task.is_finished()).count()
    }
}

/// Opens a stream to the target of a request, and copies bytes both ways until either end closes.
pub(crate) async fn forward(
    request: Request,
    control: Control,
    protocol: StreamProtocol,
    counters: Arc<Counters>,
) -> io::Result<()> {
    let target = handshake::open(control, protocol, request.far_end, request.from).await?;
    let source = handshake::accept(request.stream).await?;
    let (from_source, to_source) = source.split();
    let (from_target, to_target) = target.split();
    tokio::select! {
        ended = copy(from_source, to_target, &counters) => ended,
        ended = copy(from_target, to_source, &counters) => ended,
    }
}

/// Copies one direction. Like gossip, these writes wait for room in the connection's send window, so they do not
/// delay the relay's own consensus messages.
async fn copy(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    counters: &Counters,
) -> io::Result<()> {
    let mut buffer = vec![0; BUFFER_BYTES];
    while let length @ 1.. = from.read(&mut buffer).await? {
        let mut rest = &buffer[..length];
        while !rest.is_empty() {
            let written @ 1.. = to.write(rest).await? else { return Err(io::ErrorKind::WriteZero.into()) };
            rest = &rest[written..];
            to.flush().await?;
            // The other streams that wait for this window now get their turn.
            tokio::task::yield_now().await;
        }
        add(&counters.relayed_bytes, length);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::oneshot;

    /// Asks for an endless circuit. The result closes when the circuit is refused or replaced.
    fn start(circuits: &mut Circuits, now: Instant, ends: [PeerId; 2]) -> oneshot::Sender<()> {
        let (sender, receiver) = oneshot::channel();
        circuits.start(now, ends, async { receiver.await.map_err(io::Error::other) });
        sender
    }

    #[tokio::test]
    async fn a_member_takes_only_one_of_the_places_of_another() {
        let mut circuits = Circuits::default();
        let now = Instant::now();
        let [greedy, target] = [PeerId::random(), PeerId::random()];
        assert!(start(&mut circuits, now, [greedy, greedy]).is_closed());
        let mut first = start(&mut circuits, now, [greedy, target]);
        assert!(start(&mut circuits, now, [target, greedy]).is_closed(), "too early");
        let others: Vec<_> = (1..CIRCUITS_PER_PEER_MAX)
            .map(|_| start(&mut circuits, now, [PeerId::random(), target]))
            .collect();
        assert!(start(&mut circuits, now, [PeerId::random(), target]).is_closed(), "the target is full");
        assert!(start(&mut circuits, now, [target, PeerId::random()]).is_closed());
        let second = start(&mut circuits, now + REOPEN_AFTER, [greedy, target]);
        first.closed().await;
        assert!(!second.is_closed() && !others.iter().any(oneshot::Sender::is_closed));
        assert_eq!(circuits.sweep(now), CIRCUITS_PER_PEER_MAX);
    }
}
