//! Tests of publishing, validating and forwarding gossip batches.

use super::raw::{Faults, Raw};
use super::{CHAIN, Node, at, cluster, config, mesh, node, seeds, until};
use crate::behaviour::GOSSIP_HEARTBEAT;
use crate::gossip_scoring::REJECTS_MAX;
use crate::{Error, Event, GOSSIP_BATCH_BYTES_MAX, GossipVerdict, NetworkKey};
use bytes::Bytes;
use tokio::time::Instant;

impl Node {
    /// Waits for the next gossip batch.
    async fn batch(&mut self) -> (NetworkKey, Bytes, GossipVerdict) {
        self.wait_for("a batch", |event| match event {
            Event::Gossip { from, batch, verdict } => Some((from, batch, verdict)),
            _ => None,
        })
        .await
    }

    /// Publishes until gossipsub knows a subscribed peer. A subscription arrives slightly after the
    /// direct stream.
    async fn publish_first(&self) -> Bytes {
        for number in 0_u32.. {
            let failed = self.network.stats().publish_failed;
            let batch = Bytes::from(format!("first {number}"));
            self.network.publish(batch.clone()).unwrap();
            // Commands are processed in order, so the publication has finished once this request is refused.
            let asked = self.network.request(self.key(), Bytes::new()).await;
            assert!(matches!(asked, Err(Error::NotConnected(_))));
            if self.network.stats().publish_failed == failed {
                return batch;
            }
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        unreachable!("numbers do not end")
    }
}

/// Waits until every node has received gossip from every other, and drains those warm-up batches.
async fn subscribed(nodes: &mut [Node]) {
    for publisher in 0..nodes.len() {
        let mut heard = vec![false; nodes.len()];
        heard[publisher] = true;
        let from = nodes[publisher].key();
        let mut number = 0;
        until("all have heard the publisher", || {
            number += 1;
            nodes[publisher].network.publish(format!("{publisher} warms up {number}").into()).unwrap();
            for (node, heard) in nodes.iter_mut().zip(&mut heard) {
                let told = |event: &Event| matches!(event, Event::Gossip { from: by, .. } if *by == from);
                *heard |= node.drain().iter().any(told);
            }
            heard.iter().all(|heard| *heard)
        })
        .await;
    }
}

/// Waits for the next gossip batch, skipping the warm-up batches from [`subscribed`].
async fn real(node: &mut Node) -> (NetworkKey, Bytes, GossipVerdict) {
    loop {
        let (from, batch, verdict) = node.batch().await;
        if !String::from_utf8_lossy(&batch).contains("warms up") {
            return (from, batch, verdict);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_batch_reaches_all_the_longest_too() {
    let mut nodes = mesh(4).await;
    subscribed(&mut nodes).await;
    for (publisher, length) in [(0, 1), (1, 1_000), (2, GOSSIP_BATCH_BYTES_MAX), (3, GOSSIP_BATCH_BYTES_MAX)]
    {
        let batch = Bytes::from(vec![publisher as u8; length]);
        nodes[publisher].network.publish(batch.clone()).unwrap();
        for (i, node) in nodes.iter_mut().enumerate() {
            if i != publisher {
                let (_, got, verdict) = real(node).await;
                assert_eq!(got.len(), batch.len());
                assert_eq!(got, batch);
                verdict.accept();
            }
        }
        // The counters include the warm-up batches.
        let stats = nodes[publisher].network.stats();
        assert!(stats.gossip_bytes_published >= length as u64, "{stats:?}");
        for node in nodes.iter().enumerate().filter(|(i, _)| *i != publisher).map(|(_, node)| node) {
            assert!(node.network.stats().gossip_bytes_received >= length as u64);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn too_long_a_batch_is_refused_by_its_publisher() {
    let alone = node(config(1, CHAIN, Vec::new())).await;
    let error = alone.network.publish(vec![0; GOSSIP_BATCH_BYTES_MAX + 1].into()).unwrap_err();
    assert!(
        matches!(error, Error::TooLarge { bytes, max } if bytes == max + 1 && max == GOSSIP_BATCH_BYTES_MAX)
    );
    assert!(!error.is_transient());
}

/// In a line of three nodes, the middle one forwards the batches that it accepts, but not those
/// that it rejects, ignores or drops. The mesh is empty, so it forwards by lazy gossip.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_what_is_accepted_is_passed_on() {
    let mut line = cluster(3, |i, j| i.abs_diff(j) == 1).await;
    let [first, middle, last] = &mut line[..] else { panic!("three") };
    let mut told = first.publish_first().await;
    // The middle node forwards the first batch once it arrives.
    loop {
        let (from, batch, verdict) = middle.batch().await;
        assert_eq!(from, first.key());
        if batch == told {
            verdict.accept();
            break;
        }
    }
    let (from, batch, verdict) = last.batch().await;
    assert_eq!((from, &batch), (middle.key(), &told));
    drop(verdict);
    for (name, judge) in [
        ("rejected", GossipVerdict::reject as fn(GossipVerdict)),
        ("dropped", drop),
        ("accepted", GossipVerdict::accept),
    ] {
        told = Bytes::from(name);
        first.network.publish(told.clone()).unwrap();
        let (_, batch, verdict) = middle.batch().await;
        assert_eq!(batch, told);
        judge(verdict);
    }
    // Any wrongly forwarded batch would arrive before this one or before the next.
    assert_eq!(last.batch().await.1, "accepted");
    first.network.publish(Bytes::from_static(b"end")).unwrap();
    middle.batch().await.2.accept();
    assert_eq!(last.batch().await.1, "end");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gossip_to_a_node_that_stops_reading_is_ignored_and_counted() {
    let mut nodes = mesh(2).await;
    subscribed(&mut nodes).await;
    let [publisher, stopped] = &mut nodes[..] else { panic!("two") };
    let mut number = 0;
    until("batches are dropped", || {
        number += 1;
        // Continue even if the command queue is full.
        drop(publisher.network.publish(format!("batch {number}").into()));
        stopped.network.stats().events_dropped > 0
    })
    .await;
    // Its swarm keeps running, so its requests are still answered.
    let from = stopped.key();
    let to = publisher.key();
    let network = stopped.network.clone();
    let asking = tokio::spawn(async move { network.request(to, Bytes::from_static(b"alive?")).await });
    publisher
        .wait_for("the request", |event| match event {
            Event::Request { from: asker, responder, .. } if asker == from => {
                responder.respond(Bytes::from_static(b"yes"));
                Some(())
            }
            _ => None,
        })
        .await;
    assert_eq!(asking.await.unwrap().unwrap(), "yes");
    assert!(publisher.network.connected().contains(&from));
}

/// One gossip message advertises all batches of the last seconds, and must not exceed the receiver's limit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_small_batches_do_not_break_gossip() {
    let mut nodes = mesh(2).await;
    subscribed(&mut nodes).await;
    let [publisher, reader] = &mut nodes[..] else { panic!("two") };
    let group = 32; // This fits into the send and event queues, so no batch is dropped.
    let start = Instant::now();
    let mut first = 0;
    // Run for several times the period that an advertisement covers.
    while start.elapsed() < 8 * GOSSIP_HEARTBEAT {
        let batches: Vec<_> = (first..first + group).map(|number| format!("batch {number}")).collect();
        first += group;
        for batch in &batches {
            publisher.network.publish(batch.clone().into()).unwrap();
        }
        for batch in &batches {
            let (_, got, verdict) = real(reader).await;
            assert_eq!(got, batch.as_bytes());
            verdict.accept();
        }
    }
    assert_eq!(publisher.network.stats().gossip_dropped, 0);
}

/// A stalled peer must cost little memory. gossipsub limits its queue by messages instead of bytes,
/// and its default of 5,000 would take hundreds of MiB.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_stops_taking_gossip_costs_little_and_holds_up_nobody() {
    let [stopped, reader, publisher] = seeds(3)[..] else { panic!("three") };
    let publisher = node(config(publisher, CHAIN, vec![at(stopped, None), at(reader, None)])).await;
    let mut reader = node(config(reader, CHAIN, vec![publisher.address()])).await;
    let faults = Faults { stops_at_gossip: true, ..Faults::default() };
    let stopped = Raw::connect(stopped, &publisher, faults).await;
    let mut number = 0;
    let mut heard = false;
    until("one listens and the other has stopped", || {
        number += 1;
        publisher.network.publish(format!("warms up {number}").into()).unwrap();
        heard |= reader.drain().iter().any(|event| matches!(event, Event::Gossip { .. }));
        heard && *stopped.stopped.borrow()
    })
    .await;
    let before = publisher.network.stats().gossip_published;
    for number in 0..5_000_u32 {
        let mut batch = vec![0; GOSSIP_BATCH_BYTES_MAX];
        batch[..4].copy_from_slice(&number.to_le_bytes());
        publisher.network.publish(batch.clone().into()).unwrap();
        assert_eq!(real(&mut reader).await.1, batch, "the other still gets all");
        if publisher.network.stats().gossip_dropped > 0 {
            break;
        }
    }
    let stats = publisher.network.stats();
    assert!(stats.gossip_dropped > 0);
    // Batches that were neither dropped nor received are in the queue or in the sockets.
    let waiting = stats.gossip_published - before - stats.gossip_dropped;
    assert!(waiting < 16 * 1024 * 1024 / GOSSIP_BATCH_BYTES_MAX as u64, "{waiting} batches");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_is_not_heard_hides_no_honest_copy_and_is_heard_on_a_new_connection() {
    let mut nodes = mesh(3).await;
    subscribed(&mut nodes).await;
    let [judge, bad, good] = &mut nodes[..] else { panic!("three") };
    for number in 0..REJECTS_MAX {
        bad.network.publish(format!("rejected {number}").into()).unwrap();
        let (from, _, verdict) = real(judge).await;
        assert_eq!(from, bad.key());
        verdict.reject();
    }
    until("all are rejected", || judge.network.stats().gossip_rejected == u64::from(REJECTS_MAX)).await;
    // From now on, its batches do not count as seen, so an honest peer's copy arrives. Lazy gossip
    // may lose one batch, because gossipsub requests it only from the first advertiser, even a
    // silenced one.
    let mut number = 0;
    until("an honest copy comes", || {
        number += 1;
        drop(bad.network.publish(format!("sound {number}").into()));
        for event in good.drain() {
            if let Event::Gossip { batch, verdict, .. } = event
                && batch.starts_with(b"sound")
            {
                verdict.accept();
            }
        }
        judge.drain().iter().any(|event| match event {
            Event::Gossip { from, batch, .. } if batch.starts_with(b"sound") => {
                assert_eq!(*from, good.key(), "the other is not heard");
                true
            }
            _ => false,
        })
    })
    .await;
    // A new connection lifts the silence.
    judge.network.set_peers(vec![good.address()]);
    judge.disconnected(bad.key()).await;
    judge.network.set_peers(vec![good.address(), bad.address()]);
    let mut number = 0;
    until("it is heard again", || {
        number += 1;
        drop(bad.network.publish(format!("new chance {number}").into()));
        let by = bad.key();
        judge.drain().iter().any(|event| matches!(event, Event::Gossip { from, .. } if *from == by))
    })
    .await;
}
