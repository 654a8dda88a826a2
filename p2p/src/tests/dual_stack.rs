//! Tests that a node which listens on `[::]` also accepts IPv4 connections.

use super::*;
use std::net::{IpAddr, Ipv6Addr};

#[tokio::test]
async fn the_unspecified_ipv6_address_accepts_both_families() {
    let listen = SocketAddr::from((Ipv6Addr::UNSPECIFIED, 0));
    let mut server = node(Config { listen, ..config(1, CHAIN, vec![at(2, None), at(3, None)]) }).await;
    let port = server.network.local_address().port();
    for (seed, ip) in [(2, IpAddr::from(Ipv4Addr::LOCALHOST)), (3, Ipv6Addr::LOCALHOST.into())] {
        let _client = node(config(seed, CHAIN, vec![at(1, Some(SocketAddr::new(ip, port)))])).await;
        server.connected(key(seed)).await;
    }
}
