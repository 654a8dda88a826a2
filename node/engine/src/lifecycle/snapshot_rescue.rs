//! Repairs a pruned ledger that cannot be opened because all of its state snapshots are damaged.
//!
//! The node joins the network only to fetch the damaged ranges, and serves its intact ranges to peers that may have the same
//! problem. It does not vote or serve clients meanwhile.

use super::host::Host;
use super::startup;
use crate::error::EngineError;
use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::Rest;
use crate::sync::snapshot_thread::ASK_EVERY;
use crate::sync::state_transfer::Sources;
use quorate_config::{NodeConfig, PeerConfig, add_peer};
use quorate_journal::{FsDisk, Owner, Survey};
use quorate_ledger::transfer::Need;
use quorate_ledger::{LedgerError, Shelf};
use quorate_p2p::{Event, NetworkKey, PeerAddress};
use quorate_types::codec::decode;
use quorate_types::{Height, ValidatorSet};
use sd_notify::NotifyState;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::mpsc::Receiver;

/// Blocks until a base is whole, and begins anew then. Comes back at once if the bases are not what is wrong.
pub(crate) fn rescue(config: &NodeConfig, host: &Host) -> Result<(), EngineError> {
    let (data, genesis) = (config.home.join("data"), config.genesis_state()?);
    if !Shelf::open(&data, &genesis)?.is_pruned() {
        return Ok(());
    }
    let lock = Survey::open(Arc::new(FsDisk), &data.join("journal/chain"), Owner::Chain(genesis.chain));
    let _lock = lock.map_err(LedgerError::from)?;
    let (shelf, (_running, rest)) = (Arc::new(Shelf::open(&data, &genesis)?), Rest::new());
    shelf.check(&mut || rest.none())?;
    if !shelf.is_bare() {
        return Ok(());
    }
    let (epoch, validators) = shelf.validators_at(Height(u64::MAX))?;
    let held = startup::signer(config, host)?.keys()?;
    let network = startup::network(config, &held, &validators, peers(config, &validators));
    let (network, events) = Handle::current().block_on(network)?;
    tokio::spawn(serve(Arc::clone(&shelf), events));
    let sources = Sources::new(network, config);
    loop {
        std::thread::sleep(ASK_EVERY);
        host.check_running()?;
        let offers = sources.offers(&validators, &rest);
        let Err(why) =
            sources.take(&shelf, Need::Mend(None), &offers, (epoch, &validators), &rest, |_| ())?
        else {
            return Err(host.restart("a damaged state snapshot was repaired"));
        };
        let why = why.unwrap_or_else(|| "no peer offers one".to_owned());
        let why = format!(
            "the ledger needs a whole base, and {why}. Name more nodes with --peer, or: quorate backup restore"
        );
        host.notify(NotifyState::Status(&why));
        shelf.wait(Some(why));
    }
}

/// Those who joined later have their addresses in the state; they dial this node themselves.
fn peers(config: &NodeConfig, validators: &ValidatorSet) -> Vec<PeerAddress> {
    let mut peers = config.configured.clone();
    for seat in validators.validators() {
        let card = config.genesis.members().iter().find(|card| card.validator.identity == seat.identity);
        add_peer(&mut peers, PeerConfig::new(seat.network, card.map(|card| card.address.to_string())));
    }
    peers
        .into_iter()
        .map(|peer| PeerAddress { key: NetworkKey(peer.network.0), address: peer.address })
        .collect()
}

async fn serve(shelf: Arc<Shelf>, mut events: Receiver<Event>) {
    while let Some(event) = events.recv().await {
        if let Event::Request { request, responder, .. } = event
            && let Ok(Request::Base(ask)) = decode(&request)
        {
            let shelf = Arc::clone(&shelf);
            if let Ok(answer) = tokio::task::spawn_blocking(move || shelf.answer(ask)).await {
                responder.respond(answer.into());
            }
        }
    }
}
