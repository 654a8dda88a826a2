//! Tests of nodes on the in-memory network, with slow and broken connections.

use crate::cluster::{Node, at, seeds, silent, until};
use crate::memory::{Link, Memory};
use bytes::Bytes;
use quorate_p2p::Event;
use std::net::SocketAddr;
use std::time::Duration;

fn address(seed: u8) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, seed], 7))
}

/// Starts two connected nodes. The first is the one that dials.
async fn pair(memory: &Memory) -> [Node; 2] {
    let [first, second] = seeds(2)[..] else { panic!("two") };
    let mut second = Node::start_on(memory, address(second), second, Vec::new()).await;
    let peers = vec![at(second.key(), second.network.local_address())];
    let mut first = Node::start_on(memory, address(first), first, peers).await;
    second.network.set_peers(vec![silent(first.key())]);
    first.connected(second.key()).await;
    second.connected(first.key()).await;
    [first, second]
}

#[tokio::test]
async fn nodes_meet_without_sockets_and_notice_a_wire_that_ends() {
    let memory = Memory::default();
    let [mut first, mut second] = pair(&memory).await;
    let one = first.key();
    let other = second.key();
    first.network.send(other, Bytes::from_static(b"to"));
    second.network.send(one, Bytes::from_static(b"fro"));
    assert_eq!(second.frame().await, (one, Bytes::from_static(b"to")));
    assert_eq!(first.frame().await, (other, Bytes::from_static(b"fro")));
    memory.break_for(first.network.local_address(), second.network.local_address());
    first.disconnected(other).await;
    // The second node still has the old connection when the new one arrives.
    first.connected(other).await;
    second.disconnected(one).await;
    second.connected(one).await;
}

/// Gossip works in both directions even if one node still has the old connection when the new one arrives.
#[tokio::test]
async fn gossip_passes_both_ways_over_a_wire_that_has_replaced_another() {
    let memory = Memory::default();
    let [mut first, mut second] = pair(&memory).await;
    memory.break_for(first.network.local_address(), second.network.local_address());
    first.disconnected(second.key()).await;
    first.connected(second.key()).await;
    second.disconnected(first.key()).await;
    second.connected(first.key()).await;
    for (one, other) in [(&first.network, &mut second.events), (&second.network, &mut first.events)] {
        let mut number = 0_u32;
        until("gossip is heard", || {
            number += 1;
            let _ = one.publish(number.to_le_bytes().to_vec().into());
            std::iter::from_fn(|| other.try_recv().ok()).any(|event| matches!(event, Event::Gossip { .. }))
        })
        .await;
    }
}

/// No frame is lost on a connection that is silent for a while.
#[tokio::test]
async fn what_was_sent_over_a_slow_wire_arrives_after_a_cut_too() {
    let memory = Memory::default();
    let [first, mut second] = pair(&memory).await;
    let ends = (first.network.local_address(), second.network.local_address());
    let slow =
        Link { delay: Duration::from_millis(20), bytes_per_second: Some(1_000_000), ..Link::default() };
    memory.set(ends.0, ends.1, Link { cut: true, ..slow });
    first.network.send(second.key(), vec![7; 100_000].into());
    until("it has left", || first.network.stats().frames_sent == 1).await;
    assert!(second.read().is_empty());
    memory.set(ends.0, ends.1, slow);
    assert_eq!(second.frame().await, (first.key(), Bytes::from(vec![7; 100_000])));
}

#[tokio::test]
async fn a_long_thin_wire_is_measured_and_a_paced_response_arrives_whole() {
    let memory = Memory::default();
    let delay = Duration::from_millis(20);
    let [one, other] = seeds(2)[..] else { panic!("two") };
    memory.set(address(one), address(other), Link { delay, bytes_per_second: Some(1_000_000), cut: false });
    let [first, mut second] = pair(&memory).await;
    let network = first.network.clone();
    let to = second.key();
    let from = first.key();
    until("the wire is measured", || {
        second.network.link(from).is_some_and(|link| link.base_round_trip >= 2 * delay)
    })
    .await;
    let asking = tokio::spawn(async move { network.request(to, Bytes::from_static(b"all")).await });
    let request = |event| if let Event::Request { responder, .. } = event { Some(responder) } else { None };
    second.next("a request", request).await.respond(vec![7; 600_000].into());
    until("it is saturated", || second.network.link(from).is_some_and(|link| link.is_saturated)).await;
    assert_eq!(asking.await.unwrap().unwrap(), vec![7; 600_000]);
    memory.set(address(one), address(other), Link { cut: true, ..Link::default() });
    until("it is stalled", || second.network.link(from).is_some_and(|link| link.is_stalled)).await;
}
