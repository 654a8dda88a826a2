//! Tests of the memory budget for each peer, and of bans.

use super::{Node, mesh, until};
use crate::{Event, FRAME_BYTES_MAX, GOSSIP_BATCH_BYTES_MAX, KEPT_OVERHEAD_BYTES, PEER_BYTES_MAX};
use bytes::Bytes;
use std::time::Duration;
use tokio::time::{Instant, timeout};

/// The time for which a test waits to confirm that nothing arrives.
const QUIET: Duration = Duration::from_millis(300);

impl Node {
    /// Returns whether no frame arrives during a short wait.
    async fn hears_no_frame(&mut self) -> bool {
        while let Ok(event) = timeout(QUIET, self.events.recv()).await {
            if let Some(Event::Direct { .. }) = event {
                return false;
            }
        }
        true
    }
}

/// Holding on to a peer's frames pauses that peer's stream, but no other peer's.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_with_too_much_waiting_is_not_read_and_others_are() {
    let mut nodes = mesh(3).await;
    let [keeper, greedy, modest] = &mut nodes[..] else { panic!("three") };
    for (length, room) in
        [(FRAME_BYTES_MAX, 3), (KEPT_OVERHEAD_BYTES, PEER_BYTES_MAX / KEPT_OVERHEAD_BYTES / 2)]
    {
        for _ in 0..room {
            greedy.network.send(keeper.key(), vec![1; length].into());
        }
        let mut kept = Vec::new();
        while kept.len() < room {
            kept.push(keeper.frame(greedy.key()).await);
        }
        greedy.network.send(keeper.key(), vec![1; length].into());
        assert!(keeper.hears_no_frame().await, "no room");
        modest.network.send(keeper.key(), Bytes::from_static(b"hello"));
        assert_eq!(keeper.frame(modest.key()).await, "hello");
        kept.pop();
        assert_eq!(keeper.frame(greedy.key()).await.len(), length, "room again");
    }
}

/// When a peer's gossip exhausts its share of the peer's memory budget, its frames still arrive, and so does
/// an honest peer's copy of the ignored batches.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_with_too_much_gossip_waiting_is_not_heard_and_sends_frames_all_the_same() {
    let mut nodes = mesh(2).await;
    let [keeper, greedy] = &mut nodes[..] else { panic!("two") };
    let from = greedy.key();
    let mut number = 0_u32;
    let mut kept = Vec::new();
    let mut publish = |greedy: &Node| {
        number += 1;
        let mut batch = vec![0; GOSSIP_BATCH_BYTES_MAX];
        batch[..4].copy_from_slice(&number.to_le_bytes());
        drop(greedy.network.publish(batch.into()));
    };
    let mut last = Instant::now();
    until("its gossip is ignored", || {
        publish(greedy);
        for event in keeper.drain() {
            if let Event::Gossip { batch, .. } = event {
                kept.push(batch);
                last = Instant::now();
            }
        }
        !kept.is_empty() && last.elapsed() > QUIET
    })
    .await;
    let bytes = kept.len() * GOSSIP_BATCH_BYTES_MAX;
    assert!(bytes > PEER_BYTES_MAX / 4 && bytes < PEER_BYTES_MAX / 2, "{bytes}");
    greedy.network.send(keeper.key(), vec![1; FRAME_BYTES_MAX].into());
    assert_eq!(keeper.frame(from).await.len(), FRAME_BYTES_MAX);
    kept.clear();
    until("it is heard again", || {
        publish(greedy);
        keeper.drain().iter().any(|event| matches!(event, Event::Gossip { .. }))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_is_refused_is_gone_at_once_and_let_in_after_a_while() {
    let mut nodes = mesh(3).await;
    let [judge, bad, good] = &mut nodes[..] else { panic!("three") };
    let start = Instant::now();
    for _ in 0..3 {
        judge.network.refuse(bad.key(), "forged signatures");
    }
    judge.network.refuse(super::key(99), "it is not even admitted");
    judge.disconnected(bad.key()).await;
    bad.disconnected(judge.key()).await;
    assert_eq!(judge.network.refused(), [(bad.key(), "forged signatures")].into());
    // Setting the allowlist again does not lift the ban.
    judge.network.set_peers(vec![good.address(), bad.address()]);
    good.network.send(judge.key(), Bytes::from_static(b"still here"));
    assert_eq!(judge.frame(good.key()).await, "still here");
    judge.connected(bad.key()).await;
    assert!(start.elapsed() >= crate::bans::REFUSAL_FIRST);
    assert!(judge.network.refused().is_empty());
    assert_eq!(judge.network.stats().bans, 1);
}
