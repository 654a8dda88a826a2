//! A pruned ledger that does not open, as no base of it is whole. The node joins the network for that alone: it mends a base from
//! its peers and gives them the ranges that it has, as they may be in the same plight. It neither votes nor serves clients.

use super::ASK_EVERY;
use super::sources::Sources;
use crate::config::{NodeConfig, PeerConfig, add};
use crate::error::NodeError;
use crate::run::rest::Rest;
use crate::run::wire::Request;
use crate::run::{again, notify, start};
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
pub(in crate::run) fn rescue(config: &NodeConfig) -> Result<(), NodeError> {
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
    let held = start::signer(config)?.keys()?;
    let network = start::network(config, &held, &validators, peers(config, &validators));
    let (network, events) = Handle::current().block_on(network)?;
    tokio::spawn(serve(Arc::clone(&shelf), events));
    let sources = Sources::new(network, config);
    loop {
        std::thread::sleep(ASK_EVERY);
        let offers = sources.offers(&validators, &rest);
        let Err(why) =
            sources.take(&shelf, Need::Mend(None), &offers, (epoch, &validators), &rest, |_| ())?
        else {
            return Err(again::begin());
        };
        let why = why.unwrap_or_else(|| "no peer offers one".to_owned());
        let why = format!(
            "the ledger needs a whole base, and {why}. Name more nodes with --peer, or: quorate backup restore"
        );
        notify::tell(&[NotifyState::Status(&why)]);
        shelf.wait(Some(why));
    }
}

/// Those who joined later have their addresses in the state; they dial this node themselves.
fn peers(config: &NodeConfig, validators: &ValidatorSet) -> Vec<PeerAddress> {
    let mut peers = config.configured.clone();
    for seat in validators.validators() {
        let card = config.genesis.members().iter().find(|card| card.validator.identity == seat.identity);
        add(
            &mut peers,
            PeerConfig { network: seat.network, address: card.map(|card| card.address.to_string()) },
        );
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
