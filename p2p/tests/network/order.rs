//! Tests that frames stay in order across stalls, restarts and broken connections.

use crate::cluster::{Node, at, config, mesh, seeds, silent, until};
use crate::proxy::Proxy;
use bytes::Bytes;
use quorate_p2p::{DIRECT_QUEUE_BYTES_MAX, Event};
use tokio::time::Instant;

/// An upper bound on the bytes in transit to a stalled reader outside the send queue: in events,
/// flow control windows and sockets.
const UNDER_WAY_BYTES_MAX: usize = 48 << 20;

fn numbered(number: u32, bytes: usize) -> Bytes {
    let mut frame = vec![0; bytes];
    frame[..4].copy_from_slice(&number.to_le_bytes());
    frame.into()
}

fn number(frame: &Bytes) -> u32 {
    u32::from_le_bytes(frame[..4].try_into().unwrap())
}

/// Sends a frame until it arrives, as an application must if dials may have crossed.
async fn deliver(sender: &Node, receiver: &mut Node, sent: Bytes) {
    until("the frame arrives", || {
        sender.network.send(receiver.key(), sent.clone());
        receiver.read().iter().any(|event| matches!(event, Event::Direct { frame, .. } if *frame == sent))
    })
    .await;
}

/// The data accepted for a peer that does not read is bounded, and all of it arrives once the peer
/// reads again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_stopped_reader_holds_up_is_bounded_and_comes_in_the_end() {
    let mut nodes = mesh(2).await;
    let [sender, stopped] = &mut nodes[..] else { panic!("two") };
    let bytes = 64 * 1024;
    let to = stopped.key();
    let tried = 4 * (DIRECT_QUEUE_BYTES_MAX + UNDER_WAY_BYTES_MAX) / bytes;
    let mut taken = Vec::new();
    for number in 0..tried as u32 {
        let dropped = sender.network.stats().frames_dropped;
        sender.network.send(to, numbered(number, bytes));
        if sender.network.stats().frames_dropped == dropped {
            taken.push(number);
        }
        if number % 64 == 0 {
            tokio::task::yield_now().await;
        }
    }
    assert!(taken.len() >= DIRECT_QUEUE_BYTES_MAX / (bytes + 1_024), "{}", taken.len());
    assert!(taken.len() * bytes <= DIRECT_QUEUE_BYTES_MAX + UNDER_WAY_BYTES_MAX, "{}", taken.len());
    for expected in taken {
        assert_eq!(number(&stopped.frame().await.1), expected);
    }
}

/// A peer that restarts repeatedly on the same port is reconnected in both directions within seconds.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_restarts_on_its_port_is_back_within_seconds() {
    for restarts in [0, 1] {
        let mut nodes = mesh(2).await;
        let mut stays = nodes.remove(1 - restarts);
        let mut restarting = nodes.remove(0);
        let seed = restarting.seed;
        let address = restarting.network.local_address();
        let key = restarting.key();
        for round in 0..2 {
            restarting.network.shutdown().await;
            drop(restarting);
            stays.disconnected(key).await;
            let mut again = config(seed, vec![stays.peer()]);
            again.listen = address;
            let start = Instant::now();
            restarting = Node::start(again).await;
            restarting.connected(stays.key()).await;
            stays.connected(key).await;
            deliver(&stays, &mut restarting, numbered(round, 10)).await;
            deliver(&restarting, &mut stays, numbered(round, 20)).await;
            println!("frames flow again after {:?}", start.elapsed());
        }
    }
}

/// Cutting a connection may lose frames in transit, but never reorders or duplicates them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_wire_neither_doubles_nor_reorders() {
    let [first, second] = seeds(2)[..] else { panic!("two") };
    let mut second = Node::start(config(second, Vec::new())).await;
    let wire = Proxy::start(second.network.local_address()).await;
    let first = Node::start(config(first, vec![at(second.key(), wire.address)])).await;
    second.network.set_peers(vec![silent(first.key())]);
    let mut next = 0;
    let mut last = None;
    let mut breaks = 0;
    let mut come = 0;
    while breaks < 5 {
        until("connected", || first.has(second.key())).await;
        for _ in 0..100 {
            first.network.send(second.key(), numbered(next, 1_000));
            next += 1;
        }
        let from = come;
        until("frames have come", || {
            for event in second.read() {
                if let Event::Direct { frame, .. } = event {
                    let number = number(&frame);
                    assert!(last.is_none_or(|last| last < number), "{number} after {last:?}");
                    last = Some(number);
                    come += 1;
                }
            }
            first.network.send(second.key(), numbered(next, 1_000));
            next += 1;
            come > from
        })
        .await;
        wire.reset();
        breaks += 1;
    }
}
