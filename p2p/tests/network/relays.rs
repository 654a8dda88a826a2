//! Tests of two nodes that cannot dial each other, and of the relays between them.

use crate::cluster::{Node, at, config, key, mesh, secret, seeds, silent, until};
use crate::memory::{Link, Memory};
use bytes::Bytes;
use quorate_p2p::{Event, FRAME_BYTES_MAX, NetworkKey, PeerAddress};
use std::net::SocketAddr;

const CUT: Link = Link { cut: true, delay: std::time::Duration::ZERO, bytes_per_second: None };

fn address(seed: u8) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, seed], 7))
}

/// Two ends without a link between them, and two relays that reach both.
struct Square {
    memory: Memory,
    ends: [Node; 2],
    relays: [Node; 2],
}

impl Square {
    async fn start() -> Self {
        let memory = Memory::default();
        let seeds = seeds(4);
        memory.set(address(seeds[0]), address(seeds[1]), CUT);
        let peers: Vec<_> = seeds.iter().map(|seed| at(key(*seed), address(*seed))).collect();
        let start = async |index: usize| {
            Node::start_on(&memory, address(seeds[index]), seeds[index], peers.clone()).await
        };
        let ends = [start(0).await, start(1).await];
        let relays = [start(2).await, start(3).await];
        let square = Self { memory, ends, relays };
        until("all are connected", || {
            square.ends.iter().chain(&square.relays).all(|node| node.network.connected().len() == 3)
        })
        .await;
        square
    }

    /// Waits until both ends use the same relay, and returns that relay's index.
    async fn relay(&self, other_than: Option<usize>) -> usize {
        let mut found = None;
        until("both ends use one relay", || {
            let is_used = |index: &usize| {
                let relay = self.relays[*index].key();
                self.ends.iter().all(|end| end.network.relayed().into_values().eq([relay]))
            };
            found = (0..2).filter(|index| Some(*index) != other_than).find(is_used);
            found.is_some()
        })
        .await;
        found.unwrap()
    }
}

/// Sends a frame until it arrives, because a change of the connection loses frames.
async fn deliver(sender: &Node, receiver: &mut Node, text: &'static str) {
    let from = sender.network.present_key();
    let is_wanted = |event: &Event| matches!(event, Event::Direct { from: peer, frame } if *peer == from && frame == text);
    until(text, || {
        sender.network.send(receiver.network.present_key(), Bytes::from_static(text.as_bytes()));
        receiver.read().iter().any(is_wanted)
    })
    .await;
}

#[tokio::test]
async fn frames_requests_and_gossip_pass_a_relay_until_the_direct_link_returns() {
    let mut square = Square::start().await;
    let relay = square.relay(None).await;
    let [one, other] = &mut square.ends;
    let from = one.key();
    let to = other.key();
    deliver(one, other, "relayed").await;
    until("the circuit is measured and paced", || one.network.link(to).is_some()).await;
    let network = one.network.clone();
    let asking = tokio::spawn(async move { network.request(to, Bytes::from_static(b"all")).await });
    let request = |event| if let Event::Request { responder, .. } = event { Some(responder) } else { None };
    other.next("a request", request).await.respond(vec![8; 300_000].into());
    assert_eq!(asking.await.unwrap().unwrap(), vec![8; 300_000]);
    one.network.publish(Bytes::from_static(b"batch")).unwrap();
    let gossip = |event| if let Event::Gossip { from, .. } = event { Some(from) } else { None };
    assert_eq!(other.next("gossip", gossip).await, from);
    let relay = &mut square.relays[relay];
    until("the relay has counted the bytes", || relay.network.stats().relayed_bytes > 300_000).await;
    until("the relay has counted the circuit", || relay.network.stats().circuits == 1).await;
    assert!(!relay.read().iter().any(|event| matches!(event, Event::Direct { .. } | Event::Request { .. })));

    square.memory.set(address(one.seed), address(other.seed), Link::default());
    until("it is direct", || one.network.relayed().is_empty() && other.network.relayed().is_empty()).await;
    deliver(one, other, "direct").await;
    until("the circuit has ended", || relay.network.stats().circuits == 0).await;
}

#[tokio::test]
async fn the_longest_frame_passes_a_relay() {
    let mut square = Square::start().await;
    let [one, other] = &mut square.ends;
    let sender = one.key();
    let longest = Bytes::from(vec![7; FRAME_BYTES_MAX]);
    let is_wanted = |event: &Event| matches!(event, Event::Direct { from, frame } if *from == sender && *frame == longest);
    // On a busy machine, the circuit looks throttled, and its replacement loses the frame.
    until("the frame arrives", || {
        if one.network.queued_bytes(other.key()) == 0 {
            one.network.send(other.key(), longest.clone());
        }
        other.read().iter().any(is_wanted)
    })
    .await;
    assert!(square.relays.iter().any(|relay| relay.network.stats().relayed_bytes > FRAME_BYTES_MAX as u64));
}

#[tokio::test]
async fn a_relay_that_stops_is_replaced() {
    let mut square = Square::start().await;
    let first = square.relay(None).await;
    square.relays[first].network.shutdown().await;
    square.relay(Some(first)).await;
    let [one, other] = &mut square.ends;
    deliver(other, one, "again").await;
}

#[tokio::test]
async fn a_relay_that_passes_nothing_on_is_replaced() {
    let square = Square::start().await;
    let first = square.relay(None).await;
    square.memory.set(address(square.relays[first].seed), address(square.ends[1].seed), CUT);
    let second = square.relays[1 - first].key();
    let [one, other] = &square.ends;
    until("the other relay is used", || one.network.relayed().get(&other.key()) == Some(&second)).await;
}

#[tokio::test]
async fn a_relay_that_throttles_is_replaced() {
    let mut square = Square::start().await;
    let first = square.relay(None).await;
    let narrow = Link { bytes_per_second: Some(100_000), ..Link::default() };
    square.memory.set(address(square.relays[first].seed), address(square.ends[1].seed), narrow);
    let second = square.relays[1 - first].key();
    let [one, other] = &mut square.ends;
    let frame = Bytes::from(vec![7; 64 * 1024]);
    until("the other relay is used", || {
        if one.network.queued_bytes(other.key()) == 0 {
            one.network.send(other.key(), frame.clone());
        }
        other.read();
        one.network.relayed().get(&other.key()) == Some(&second)
    })
    .await;
}

#[tokio::test]
async fn a_relay_that_closes_a_circuit_is_not_the_next_choice() {
    let square = Square::start().await;
    let first = square.relay(None).await;
    let relay = &square.relays[first];
    let end = &square.ends[0];
    // The end dials the relay again at once, so the relay is available when the next circuit is opened.
    square.memory.break_for(address(end.seed), address(relay.seed));
    assert_eq!(square.relay(Some(first)).await, 1 - first);
    until("the first relay is back", || end.has(relay.key())).await;
}

#[tokio::test]
async fn bans_and_the_allowlist_end_a_relayed_connection() {
    let mut square = Square::start().await;
    square.relay(None).await;
    let [one, other] = &mut square.ends;
    let peers = one.network.admitted();
    let without = |gone: NetworkKey| peers.iter().filter(|peer| peer.key != gone).cloned().collect();
    one.network.set_peers(without(other.key()));
    other.disconnected(one.key()).await;
    one.network.set_peers(peers.clone());
    other.connected(one.key()).await;
    one.network.refuse(other.key(), "a test");
    other.disconnected(one.key()).await;
    assert!(!one.has(other.key()) && one.network.refused().contains_key(&other.key()));
    assert!(square.relays.iter().all(|relay| one.has(relay.key())), "the relay is not blamed");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_that_only_dials_out_is_reached_under_its_new_key() {
    let old = 2;
    let new = 3;
    let peer = 4;
    let relay = Node::start(config(1, [old, new, peer].map(|seed| silent(key(seed))).into())).await;
    let dials_out = |seed| PeerAddress { key: key(seed), address: Some("dial-out.invalid:1".to_owned()) };
    let mut member = Node::start(config(old, vec![relay.peer(), dials_out(peer)])).await;
    let mut peer = Node::start(config(peer, vec![relay.peer(), dials_out(old), dials_out(new)])).await;
    deliver(&member, &mut peer, "with the old key").await;
    member.network.change_key(secret(new)).await.unwrap();
    deliver(&peer, &mut member, "to the new key").await;
    assert_eq!(peer.network.relayed(), [(key(new), relay.key())].into());
    assert!(!peer.network.unreached().contains_key(&key(old)), "it is never dialled");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_is_down_is_not_reached_through_others() {
    let mut nodes = mesh(3).await;
    let gone = nodes.pop().unwrap().key();
    for node in &mut nodes {
        node.disconnected(gone).await;
        until("the direct dial's failure is reported", || node.network.unreached().contains_key(&gone)).await;
        assert!(node.network.unreached()[&gone].contains("refused"), "{:?}", node.network.unreached());
        assert_eq!((node.network.stats().relayed_bytes, node.network.relayed().len()), (0, 0));
    }
}
