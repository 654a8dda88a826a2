//! Checks that an address leads to a peer.
//!
//! A connected peer is not dialled, so a wrong address goes unnoticed as long as that peer dials everyone itself. A second
//! connection with the node's own key would replace the first one, so the probe uses a throwaway key. The peer rejects it
//! after the handshake, which has shown the peer's key by then.

use crate::dial::{OTHER_KEY, resolve, root_cause};
use crate::key::NetworkKey;
use crate::setup::{multiplexer, tcp};
use libp2p::core::Endpoint;
use libp2p::core::transport::{DialOpts, PortUse};
use libp2p::core::upgrade::Version;
use libp2p::identity::Keypair;
use libp2p::{Multiaddr, PeerId, Transport, noise};
use std::time::Duration;
use tokio::time::timeout;

/// The time allowed for the connection and its handshake.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// Dials `address` over TCP and checks that the node with the network key `key` answers there.
///
/// # Errors
/// Returns the reason in a few words, such as "Connection refused".
pub async fn probe(address: &str, key: NetworkKey) -> Result<(), String> {
    let expected = key.peer_id()?;
    let mut failure = "the name has no address".to_owned();
    for address in resolve(address).await.map_err(|error| error.to_string())? {
        failure = match timeout(PROBE_TIMEOUT, handshake(address)).await {
            Ok(Ok(found)) if found == expected => return Ok(()),
            Ok(Ok(_)) => OTHER_KEY.to_owned(),
            Ok(Err(reason)) => reason,
            Err(_) => format!("no handshake within {} s", PROBE_TIMEOUT.as_secs()),
        };
    }
    Err(failure)
}

async fn handshake(address: Multiaddr) -> Result<PeerId, String> {
    let noise = noise::Config::new(&Keypair::generate_ed25519()).map_err(|error| error.to_string())?;
    let mut transport = tcp().upgrade(Version::V1Lazy).authenticate(noise).multiplex(multiplexer()).boxed();
    let options = DialOpts { role: Endpoint::Dialer, port_use: PortUse::New };
    let dial = transport.dial(address, options).map_err(|error| root_cause(&error))?;
    dial.await.map(|(peer, _)| peer).map_err(|error| root_cause(&error))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Config, start};
    use tokio::io::AsyncWriteExt;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn only_the_expected_node_passes_the_probe() {
        let config = |seed| Config {
            network_secret: [seed; 32],
            chain: "5eed".to_owned(),
            listen: ([127, 0, 0, 1], 0).into(),
            peers: Vec::new(),
        };
        let (one, _events) = start(config(1)).await.unwrap();
        let (other, _other_events) = start(config(2)).await.unwrap();
        let address = one.local_address().to_string();
        assert_eq!(probe(&address, one.local_key()).await, Ok(()));
        assert_eq!(probe(&address, other.local_key()).await, Err(OTHER_KEY.to_owned()));
        assert_eq!(one.stats().connections, 0, "a probe is not admitted");
        let web_server = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let web_address = web_server.local_addr().unwrap().to_string();
        tokio::spawn(async move {
            let (mut client, _) = web_server.accept().await.unwrap();
            client.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await.unwrap();
        });
        assert!(probe(&web_address, one.local_key()).await.is_err());
    }
}
