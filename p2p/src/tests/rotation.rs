//! Tests of outdated peer entries and failed listeners after a rotation of the network key.

use super::{CHAIN, Node, at, config, key, node, secret, seeds, until};
use crate::{Error, Event, OTHER_KEY, start_on};
use bytes::Bytes;
use libp2p::core::transport::{DialOpts, ListenerId, TransportEvent};
use libp2p::tcp::tokio::Transport as Tcp;
use libp2p::{Multiaddr, Transport, TransportError};
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dialling_a_peer_under_its_former_key_leaves_its_connection_alone() {
    // The dialler has the smallest key, so it dials at once, and its connections replace older ones.
    let [dialler, rotated, formers @ ..] = &seeds(5)[..] else { panic!("five") };
    let mut rotated = node(config(*rotated, CHAIN, vec![at(*dialler, None)])).await;
    let dialler = node(config(*dialler, CHAIN, vec![rotated.address()])).await;
    rotated.connected(dialler.key()).await;
    until("both ways", || dialler.network.connected() == [rotated.key()]).await;
    for former in formers {
        // Nothing shows that the two entries name one address.
        let mut outdated = at(*former, None);
        outdated.address = Some(format!("localhost:{}", rotated.network.local_address().port()));
        dialler.network.set_peers(vec![rotated.address(), outdated]);
        let is_answered =
            || dialler.network.unreached().get(&key(*former)).is_some_and(|why| why.ends_with(OTHER_KEY));
        until("the new key has answered", is_answered).await;
    }
    dialler.network.send(rotated.key(), Bytes::from_static(b"still here"));
    let next = rotated.wait_for("the frame", Some).await;
    assert!(matches!(next, Event::Direct { .. }), "{next:?}");
    assert_eq!(rotated.network.stats().connections, 1);
}

/// A TCP transport whose port another process may have taken.
struct Contested {
    tcp: Tcp,
    is_taken: bool,
}

impl Transport for Contested {
    type Output = <Tcp as Transport>::Output;
    type Error = io::Error;
    type ListenerUpgrade = <Tcp as Transport>::ListenerUpgrade;
    type Dial = <Tcp as Transport>::Dial;

    fn listen_on(&mut self, id: ListenerId, address: Multiaddr) -> Result<(), TransportError<io::Error>> {
        if self.is_taken {
            return Err(TransportError::Other(io::ErrorKind::AddrInUse.into()));
        }
        self.tcp.listen_on(id, address)
    }

    fn remove_listener(&mut self, id: ListenerId) -> bool {
        self.tcp.remove_listener(id)
    }

    fn dial(
        &mut self,
        address: Multiaddr,
        options: DialOpts,
    ) -> Result<Self::Dial, TransportError<io::Error>> {
        self.tcp.dial(address, options)
    }

    fn poll(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<TransportEvent<Self::ListenerUpgrade, io::Error>> {
        Pin::new(&mut self.tcp).poll(cx)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_cannot_listen_with_its_new_key_still_dials() {
    let [new, old, peer] = seeds(3)[..] else { panic!("three") };
    let peer = node(config(peer, CHAIN, vec![at(new, None)])).await;
    let mut is_taken = false;
    let transport =
        move || Contested { tcp: Tcp::default(), is_taken: std::mem::replace(&mut is_taken, true) };
    let (network, events) = start_on(config(old, CHAIN, vec![peer.address()]), transport).await.unwrap();
    assert!(matches!(network.change_key(secret(new)).await, Err(Error::Listen { .. })));
    Node { seed: new, network, events }.connected(peer.key()).await;
}
