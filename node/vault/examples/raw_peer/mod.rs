//! A peer that uses the network protocol of private data vaults without a store or any access checks.

use quorate_p2p::{Config, Event, Network, NetworkKey, PeerAddress};
use quorate_types::codec::{List, decode, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::private::Contents;
use quorate_types::{ChainId, Commitment, PublicKey, TimestampMs};
use quorate_vault::protocol::{FETCH_RECORDS_MAX, Fetched, PART_BYTES_MAX, Payload, Request, Response, View};
use std::error::Error;
use std::net::SocketAddr;

/// The timestamp that this example's peer reports for every private record that it serves.
pub(crate) const TIME_MS: TimestampMs = TimestampMs(1_000);

/// Connects to vaults with the given key, and answers each of their fetches with the result of `contents_of`.
pub(crate) async fn start(
    chain: ChainId,
    key: &SecretKey,
    listen: SocketAddr,
    vaults: Vec<(PublicKey, String)>,
    contents_of: impl Fn(Commitment) -> Option<Contents> + Send + 'static,
) -> Result<Network, Box<dyn Error>> {
    let peer =
        |(key, address): (PublicKey, _)| PeerAddress { key: NetworkKey(key.0), address: Some(address) };
    let peers = vaults.into_iter().map(peer).collect();
    let config = Config { network_secret: *key.seed(), chain: format!("{chain}/vault"), listen, peers };
    let (network, mut events) = quorate_p2p::start(config).await?;
    tokio::spawn(async move {
        while let Some(event) = events.recv().await {
            if let Event::Request { request, responder, .. } = event
                && let Ok(Request::Fetch(collection, commitments)) = decode(&request)
            {
                // The collection's id is the hash of its first terms.
                let view = View { chain, version: 1, terms: collection, descriptors: List::default() };
                responder
                    .respond(encode(&Response::Records(view, records(&commitments, &contents_of))).into());
            }
        }
    });
    Ok(network)
}

fn records(
    commitments: &[Commitment],
    contents_of: impl Fn(Commitment) -> Option<Contents>,
) -> List<Fetched, 0, FETCH_RECORDS_MAX> {
    let mut answers = Vec::new();
    let mut bytes = 0;
    for commitment in commitments {
        let payload = contents_of(*commitment).and_then(|contents| Payload::of(&encode(&contents)));
        bytes += payload.as_ref().map_or(0, |payload| payload.0.len());
        if bytes > PART_BYTES_MAX {
            break;
        }
        answers.push(payload.map_or(Fetched::Absent, |payload| Fetched::Contents(Some(TIME_MS), payload)));
    }
    List::new(answers).unwrap_or_default()
}
