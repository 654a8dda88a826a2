//! Simulates the theft of a test validator's keys on this machine. `tests/hosts/recovery.py` runs one
//! instance for each copy of the consensus and network keys.
//!
//! It joins the network by the copied network key, and signs two Prepares for each height, in whichever epoch
//! the chain is. With the keys of other thieves it also certifies a block that is not the chain's, and prints
//! whether that certificate is valid.

use clap::Parser;
use quorate_consensus::{Message, Unsigned};
use quorate_genesis::{Genesis, HotKeys};
use quorate_p2p::{Config, Event, Network, NetworkKey, PeerAddress};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::state::Validators;
use quorate_types::certificate::{CommitVote, PrepareVote, ValidatorSignature};
use quorate_types::codec::{List, encode};
use quorate_types::crypto::Domain;
use quorate_types::{BlockHash, CommitCertificate, ValidatorIndex, ValidatorSet};
use std::error::Error;
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::watch;

/// The first byte of a frame for the consensus core.
const CONSENSUS: u8 = 1;

/// Sends conflicting votes with a test validator's copied keys.
#[derive(Parser)]
struct Arguments {
    /// The directory with genesis.json, and with NUMBER/keys for each validator whose keys were copied.
    loot: PathBuf,
    /// The number of the validator whose keys this process uses.
    seat: u16,
    /// The API ports, at 127.0.0.1, of the nodes that are asked for the chain's height.
    ports: Vec<u16>,
}

impl Arguments {
    fn keys(&self, seat: u16) -> Option<HotKeys> {
        HotKeys::found(&self.loot.join(seat.to_string())).ok()?.pop()
    }

    /// Sends false messages, and returns the frames of the two conflicting votes.
    fn lie(
        &self,
        network: &Network,
        genesis: &Genesis,
        node: &Client,
    ) -> Result<[Vec<u8>; 2], Box<dyn Error>> {
        let now = node.status()?;
        let chain = genesis.chain_id();
        let own = self.keys(self.seat).ok_or("no keys")?;
        let seats = node.ask(&Validators::default())?.value.validators;
        let set = ValidatorSet::new(seats.into_iter().map(|seat| seat.validator).collect())?;
        let peers = set
            .validators()
            .iter()
            .zip(genesis.members())
            .filter(|(_, card)| card.address.starts_with("127.0.0.1:"));
        let peers = peers.map(|(seat, card)| PeerAddress {
            key: NetworkKey(seat.network.0),
            address: Some(card.address.to_string()),
        });
        network.set_peers(peers.collect());
        let frame = |message: Message| encode(&(CONSENSUS, message));
        let epoch = now.epoch;
        let view = now.view;
        let block = BlockHash([1; 32]);
        let votes = [block, BlockHash([2; 32])].map(|block| {
            let vote = PrepareVote { epoch, view, height: now.height.next().next(), block };
            frame(Unsigned::Prepare(vote).sign(chain, ValidatorIndex(self.seat), own.consensus().secret()))
        });
        for vote in &votes {
            network.broadcast(vote.clone().into());
        }
        let vote = CommitVote { epoch, view, height: now.height, block, result: now.result_hash };
        let signed = set.enumerate().filter_map(|(validator, _)| {
            let signature = self.keys(validator.0)?.consensus().secret().sign(Domain::Commit, chain, &vote);
            Some(ValidatorSignature { validator, signature })
        });
        let forged = CommitCertificate::new(vote, List::new(signed.take(set.quorum().q()).collect())?);
        // A peer that is shown a false signature stops listening, so the Prepares get their chance first.
        let holds = forged.verify(&set, chain).is_ok();
        let is_over = set.index_of(own.consensus().public()).is_none();
        println!("{{\"epoch\": {epoch}, \"peers\": {}, \"fork\": {holds}}}", network.connected().len());
        if holds || is_over {
            network.broadcast(frame(Message::Certificate(forged.into())).into());
        }
        Ok(votes)
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Arguments::parse();
    let runtime = tokio::runtime::Runtime::new()?;
    let genesis = Genesis::load(&arguments.loot.join("genesis.json"))?;
    let config = Config {
        network_secret: *arguments.keys(arguments.seat).ok_or("no keys")?.network()?.secret().seed(),
        chain: genesis.chain_id().to_string(),
        listen: ([127, 0, 0, 1], 0).into(),
        peers: Vec::new(),
    };
    let (network, mut events) = runtime.block_on(quorate_p2p::start(config))?;
    let (latest, votes) = watch::channel(Vec::<Vec<u8>>::new());
    let sender = network.clone();
    // The key's owner takes each connection back within milliseconds, so the votes must leave as soon as one opens.
    runtime.spawn(async move {
        while let Some(event) = events.recv().await {
            if let Event::Connected(peer) = event {
                votes.borrow().iter().for_each(|vote| sender.send(peer, vote.clone().into()));
            }
        }
    });
    for port in arguments.ports.iter().cycle() {
        // That node may be restarting.
        if let Ok(votes) =
            arguments.lie(&network, &genesis, &Client::new(&format!("http://127.0.0.1:{port}"))?)
        {
            latest.send_replace(votes.into());
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Ok(())
}
