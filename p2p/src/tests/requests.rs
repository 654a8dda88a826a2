//! Tests of requests and responses between peers.

use super::{CHAIN, Node, at, config, key, node, star};
use crate::behaviour::REQUESTS_PER_CONNECTION_MAX;
use crate::swarm::requests::REQUESTS_MAX;
use crate::{Error, Event, NetworkKey, REQUEST_BYTES_MAX, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX, Responder};
use bytes::Bytes;
use libp2p::request_response::OutboundFailure;
use tokio::task::JoinHandle;
use tokio::time::Instant;

impl Node {
    /// Sends a request to another node in a background task.
    fn ask(&self, to: &Self, request: impl Into<Bytes>) -> JoinHandle<Result<Bytes, Error>> {
        let network = self.network.clone();
        let to = to.key();
        let request = request.into();
        tokio::spawn(async move { network.request(to, request).await })
    }

    /// Waits for the next incoming request.
    async fn asked(&mut self) -> (Bytes, Responder) {
        self.wait_for("a request", |event| match event {
            Event::Request { request, responder, .. } => Some((request, responder)),
            _ => None,
        })
        .await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requests_are_answered_up_to_the_longest() {
    let mut nodes = star(2).await;
    for (asks, answers) in [(0, 0), (5, 1_000_000), (REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX)] {
        let asking = nodes[0].ask(&nodes[1], vec![1; asks]);
        let (request, responder) = nodes[1].asked().await;
        assert_eq!(request, vec![1; asks]);
        responder.respond(vec![2; answers].into());
        assert_eq!(asking.await.unwrap().unwrap(), vec![2; answers]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_requests_at_once_get_their_own_answers() {
    let mut nodes = star(2).await;
    let asking: Vec<_> = (0..10_u8).map(|number| nodes[0].ask(&nodes[1], vec![number])).collect();
    for _ in 0..10 {
        let (request, responder) = nodes[1].asked().await;
        responder.respond([&request[..], b"!"].concat().into());
    }
    for (number, asking) in asking.into_iter().enumerate() {
        assert_eq!(asking.await.unwrap().unwrap(), vec![number as u8, b'!']);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requests_under_way_are_bounded() {
    let others = REQUESTS_MAX / REQUESTS_PER_CONNECTION_MAX;
    let mut nodes = star(1 + others as u8).await;
    let (asker, answering) = nodes.split_first_mut().unwrap();
    let ask = |number: usize| asker.ask(&answering[number % others], vec![number as u8]);
    let asking: Vec<_> = (0..REQUESTS_MAX).map(ask).collect();
    let mut responders = Vec::new();
    for node in answering.iter_mut() {
        for _ in 0..REQUESTS_PER_CONNECTION_MAX {
            responders.push(node.asked().await);
        }
    }
    let refused = asker.ask(&answering[0], "one more").await.unwrap();
    assert!(matches!(refused, Err(Error::Busy)), "{refused:?}");
    responders.into_iter().for_each(|(request, responder)| responder.respond(request));
    for (number, asked) in asking.into_iter().enumerate() {
        assert_eq!(asked.await.unwrap().unwrap(), vec![number as u8]);
    }
    let again = asker.ask(&answering[0], "again");
    answering[0].asked().await.1.respond(Bytes::from_static(b"yes"));
    assert_eq!(again.await.unwrap().unwrap(), "yes");
}

/// Checks that a request to `to` failed for another reason than a timeout, whether ours or libp2p's.
fn assert_failed_without_timeout(result: Result<Bytes, Error>, to: NetworkKey) {
    let error = result.unwrap_err();
    let Error::NoAnswer { peer, reason } = &error else { panic!("{error}") };
    assert!(*peer == to && error.is_transient(), "{error}");
    assert!(!reason.contains("timed out") && *reason != OutboundFailure::Timeout.to_string(), "{error}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_fails_at_once_when_it_can() {
    let mut nodes = star(2).await;
    let to = nodes[1].key();
    let start = Instant::now();
    let long = nodes[0].network.request(to, vec![0; REQUEST_BYTES_MAX + 1].into()).await;
    assert!(matches!(long, Err(Error::TooLarge { .. })));
    let unknown = nodes[0].network.request(key(99), Bytes::new()).await;
    assert!(matches!(unknown, Err(Error::NotConnected(peer)) if peer == key(99)));
    // The responder is dropped without a response.
    let asking = nodes[0].ask(&nodes[1], "a");
    drop(nodes[1].asked().await);
    assert_failed_without_timeout(asking.await.unwrap(), to);
    // An oversized response is not sent.
    let asking = nodes[0].ask(&nodes[1], "b");
    nodes[1].asked().await.1.respond(vec![0; RESPONSE_BYTES_MAX + 1].into());
    assert_failed_without_timeout(asking.await.unwrap(), to);
    // The peer disconnects during the request.
    let asking = nodes[0].ask(&nodes[1], "c");
    let (_, _responder) = nodes[1].asked().await;
    nodes[1].network.shutdown().await;
    assert_failed_without_timeout(asking.await.unwrap(), to);
    println!("timing: five requests that cannot succeed failed within {:?}", start.elapsed());
    nodes[0].disconnected(to).await;
    assert!(matches!(nodes[0].network.request(to, Bytes::new()).await, Err(Error::NotConnected(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_is_not_answered_in_time_fails() {
    let mut nodes = star(2).await;
    let to = nodes[1].key();
    let start = Instant::now();
    let asking = nodes[0].ask(&nodes[1], "slow");
    let (_, late) = nodes[1].asked().await;
    let unanswered = asking.await.unwrap().unwrap_err();
    assert!(matches!(unanswered, Error::NoAnswer { peer, .. } if peer == to), "{unanswered}");
    assert!(start.elapsed() >= REQUEST_TIMEOUT, "{unanswered}");
    println!("timing: an unanswered request failed after {:?}", start.elapsed());
    // An answer that comes too late does no harm, and the next request is answered.
    late.respond(Bytes::from_static(b"late"));
    let asking = nodes[0].ask(&nodes[1], "next");
    nodes[1].asked().await.1.respond(Bytes::from_static(b"in time"));
    assert_eq!(asking.await.unwrap().unwrap(), "in time");
    assert_eq!(nodes[0].network.stats().connections, 1, "nothing closed the idle connection");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_network_that_was_shut_down_says_so() {
    let mut alone = node(config(1, CHAIN, vec![at(2, None)])).await;
    alone.network.shutdown().await;
    alone.network.shutdown().await;
    assert!(matches!(alone.network.request(key(2), Bytes::new()).await, Err(Error::Stopped)));
    assert!(matches!(alone.network.publish(Bytes::new()), Err(Error::Stopped)));
    alone.network.send(key(2), Bytes::new());
    assert!(alone.network.connected().is_empty());
    assert!(alone.events.recv().await.is_none(), "the events end");
}

/// A network whose event receiver is dropped stops by itself, while `shutdown` is being called.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_port_is_free_after_a_shutdown_of_a_network_that_was_already_stopping() {
    for _ in 0..500 {
        let (network, events) = crate::start(config(1, CHAIN, vec![])).await.unwrap();
        drop(events);
        network.shutdown().await;
        std::net::TcpListener::bind(network.local_address()).unwrap();
    }
}
