//! Repairs a pruned ledger that cannot be opened because all of its state snapshots are damaged.
//!
//! The node joins the network only to fetch the damaged ranges, and serves its intact ranges to peers that may have the same
//! problem. It does not vote or serve clients meanwhile.

use super::host::Host;
use super::startup;
use crate::error::EngineError;
use crate::network::allowlist::peer_address;
use crate::network::wire_format::Request;
use crate::runtime::clock::now;
use crate::runtime::cpu_throttle::CpuThrottle;
use crate::sync::retention_guard::{Point, Situation, permits};
use crate::sync::snapshot_thread::ASK_EVERY;
use crate::sync::state_transfer::{Choice, Sources};
use quorate_config::{NodeConfig, PeerConfig, add_peer};
use quorate_journal::{DamageScan, FsDisk, Owner};
use quorate_ledger::state_sync::{SyncReason, last_committed};
use quorate_ledger::{LedgerError, SnapshotCatalog};
use quorate_p2p::{Event, PeerAddress};
use quorate_types::codec::decode;
use quorate_types::{Header, Height, ValidatorSet};
use sd_notify::NotifyState;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::mpsc::Receiver;

/// Blocks until a state snapshot has been repaired from peers, and then restarts the node. Returns
/// immediately if damaged snapshots are not the problem.
pub(crate) fn rescue(config: &NodeConfig, host: &Host) -> Result<(), EngineError> {
    let data = config.home.join("data");
    let genesis = config.genesis_state()?;
    if !SnapshotCatalog::open(&data, &genesis)?.is_pruned() {
        return Ok(());
    }
    let journal =
        DamageScan::open(Arc::new(FsDisk), &data.join("journal/chain"), Owner::Chain(genesis.chain));
    // This also holds the ledger's lock.
    let mut journal = journal.map_err(LedgerError::from)?;
    let catalog = Arc::new(SnapshotCatalog::open(&data, &genesis)?);
    let (_running, throttle) = CpuThrottle::new();
    catalog.check(&mut || throttle.check_stop())?;
    if !catalog.cannot_rebuild_state() {
        return Ok(());
    }
    let last =
        last_committed(&mut journal)?.map(|last| Point { height: last.height, time: last.timestamp_ms });
    let (epoch, validators) = catalog.validators_at(Height(u64::MAX))?;
    let held = startup::signer(config, host)?.keys()?;
    let network = startup::network(config, &held, &validators, peers(config, &validators));
    let (network, events) = Handle::current().block_on(network)?;
    tokio::spawn(serve(Arc::clone(&catalog), events));
    let sources = Sources::new(network, config);
    loop {
        std::thread::sleep(ASK_EVERY);
        host.check_running()?;
        let trusted_peers = sources.trusted_peers((epoch, &validators));
        let mut choices = trusted_peers.choices(
            &catalog,
            SyncReason::Repair(None),
            &sources.offers(&trusted_peers, &throttle),
        );
        // Snapshots at heights that the journal has reached come first, because the ledger then keeps all its blocks.
        choices.iter_mut().for_each(|choice| {
            choice.discards_older_blocks &= last.is_none_or(|last| last.height < choice.id.height)
        });
        choices.sort_by_key(|choice| choice.discards_older_blocks);
        let mut is_refused = false;
        let is_wanted = |choice: &Choice, header: Option<&Header>| {
            // The retention settings must permit a snapshot that deletes the node's blocks. The node counts as *stranded*
            // (unable to continue block by block) if an honest peer is among the sources of that snapshot.
            let Some(tip) = last.filter(|_| choice.discards_older_blocks) else { return true };
            let chain = Point {
                height: choice.id.height,
                time: header.map_or_else(now, |header| header.timestamp_ms),
            };
            let situation = Situation {
                tip,
                chain,
                is_stranded: trusted_peers.has_honest_source(choice),
                is_joining: false,
            };
            let is_permitted = permits(&config.retention, situation);
            is_refused |= !is_permitted;
            is_permitted
        };
        let Err(why) = sources.take(&catalog, choices, (epoch, &validators), &throttle, is_wanted)? else {
            return Err(host.restart("a damaged state snapshot was repaired"));
        };
        let newer = "peers offer only snapshots that are newer than this node's last block. To continue \
             from one of those and delete this node's blocks, start with --state-transfer";
        let why = why.unwrap_or_else(|| if is_refused { newer } else { "no peer offers one" }.to_owned());
        let why = format!(
            "the pruned ledger cannot be opened without an intact state snapshot, and {why}. Add more peers \
             with --peer. A backup lacks the later blocks, so keep this ledger and read \
             docs/operating/ledger-tools.md#replace-a-ledger before you restore one"
        );
        host.notify(NotifyState::Status(&why));
        catalog.wait(Some(why));
    }
}

/// Returns the peers to contact for repairing this node's damaged state snapshots. The addresses of
/// validators that joined after genesis are in the unreadable state, so those validators must dial this node.
fn peers(config: &NodeConfig, validators: &ValidatorSet) -> Vec<PeerAddress> {
    let mut peers = config.configured.clone();
    for validator in validators.validators() {
        let descriptor =
            config.genesis.members().iter().find(|member| member.validator.identity == validator.identity);
        let address = descriptor.map(|descriptor| descriptor.address.to_string());
        add_peer(&mut peers, PeerConfig { network: validator.network, address });
    }
    peers.into_iter().map(peer_address).collect()
}

async fn serve(catalog: Arc<SnapshotCatalog>, mut events: Receiver<Event>) {
    while let Some(event) = events.recv().await {
        if let Event::Request { request, responder, .. } = event
            && let Ok(Request::Snapshot(ask)) = decode(&request)
        {
            let catalog = Arc::clone(&catalog);
            if let Ok(answer) = tokio::task::spawn_blocking(move || catalog.answer(ask)).await {
                responder.respond(answer.into());
            }
        }
    }
}
