//! Replaces a stopped validator of a test network, and serves faulty state snapshots in its name.
//! `tests/hosts/bases.py liars` runs it.

#[path = "../../tests/src/bases/lies.rs"]
pub mod lies;

use clap::Parser;
use lies::{Lie, Source};
use quorate_genesis::{Genesis, KeyFile, KeyKind};
use quorate_ledger::Shelf;
use quorate_ledger::transfer::Ask;
use quorate_p2p::{Config, Event, NetworkKey, PeerAddress};
use quorate_types::codec::decode;
use quorate_types::validator::Card;
use std::path::PathBuf;

/// The first byte of a request for state snapshot data.
const BASE: u8 = 6;

/// Serves the state snapshots in a validator's directory with an injected fault.
#[derive(Parser)]
struct Arguments {
    /// The validator's home directory.
    home: PathBuf,
    /// The port to listen on, at 127.0.0.1.
    port: u16,
    /// The fault to inject: Entry, Size, Silence, OtherBase, Table or Offer.
    lie: String,
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let Arguments { home, port, lie } = Arguments::parse();
    let lie = Lie::ALL.into_iter().find(|known| format!("{known:?}") == lie).ok_or("there is no such lie")?;
    let genesis = Genesis::load(&home.join("genesis.json"))?;
    let shelf = Shelf::open(&home.join("data"), &genesis.to_state())?;
    let mut source: Source<'_> = lie.told_by(Box::new(|ask| Some(shelf.answer(ask))));
    let peer = |card: &Card| PeerAddress {
        key: NetworkKey(card.validator.network.0),
        address: Some(card.address.to_string()),
    };
    let config = Config {
        network_secret: *KeyFile::load(&KeyKind::Network.path(&home), KeyKind::Network)?.secret().seed(),
        chain: genesis.chain_id().to_string(),
        listen: ([127, 0, 0, 1], port).into(),
        peers: genesis.members().iter().map(peer).collect(),
    };
    let ((_network, mut events), mut held) = (quorate_p2p::start(config).await?, Vec::new());
    while let Some(event) = events.recv().await {
        if let Event::Request { request, responder, .. } = event
            && let Ok((BASE, ask)) = decode::<(u8, Ask)>(&request)
        {
            match source(ask) {
                Some(answer) => responder.respond(answer.into()),
                None => held.push(responder),
            }
        }
    }
    Ok(())
}
