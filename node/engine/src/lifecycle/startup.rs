//! The steps of a node's start: open the ledger and the signer, join the network, and restore the consensus core.

use super::host::Host;
use crate::consensus::driver::Clock;
use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::mempool::mempool_store;
use crate::options::Options;
use crate::runtime::clock::now;
use crate::runtime::shortage::{DataDisks, Shortage};
use quorate_config::NodeConfig;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{Config, Replica, SealedBlock};
use quorate_governance::{check_trust, epoch};
use quorate_ledger::{GenesisState, Ledger, LedgerError, Opened, ResourceShortage};
use quorate_p2p::{Event, Network, PeerAddress};
use quorate_platform::ErrorContext;
use quorate_platform::data_permissions::restrict_data;
use quorate_signer::{
    HeldKeys, LocalSigner, NodeTicket, RemoteSigner, Signer, SignerAddress, SignerError, Voter,
};
use quorate_types::{ChainId, Height, TimestampMs, Transaction, ValidatorSet};
use sd_notify::NotifyState;
use std::fs::File;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::mpsc;

/// The number of committed blocks below the tip that the consensus core is given at startup, so that it can
/// check a new view's anchor (the block on which it starts) at those heights (rule R17 in `docs/internals/protocol.md`).
const ANCESTORS: u64 = 64;

/// How far the clock may be before the genesis time when the node starts, in milliseconds. It is less than
/// the time by which a block may be dated ahead.
const BEHIND_MS: u64 = 1_000;
/// The interval at which the node rechecks whether the genesis time has come, because the clock may be
/// adjusted meanwhile.
const POLL_INTERVAL: Duration = Duration::from_secs(10);
/// The interval between attempts to connect to an unreachable remote signer.
const ASK_EVERY: Duration = Duration::from_secs(1);
/// The number of file descriptors that must remain for clients once the node has opened everything.
const SPARE_FILES: usize = 16;

/// Waits until the genesis time. Every block is dated after it, and validators reject blocks that are dated
/// in the future.
pub(crate) async fn wait_for_genesis(begins: TimestampMs, host: &Host) {
    let mut reported = false;
    loop {
        let ahead = begins.0.saturating_sub(now().0);
        if ahead <= BEHIND_MS {
            return;
        }
        if !reported {
            let why = format!(
                "the genesis time is {}, and this machine's clock shows {}",
                begins.utc(),
                now().utc()
            );
            tracing::warn!(why, "waiting for the genesis time before starting");
            host.notify(NotifyState::Status(&why));
            reported = true;
        }
        tokio::time::sleep(POLL_INTERVAL.min(Duration::from_millis(ahead))).await;
    }
}

/// Checks that the file descriptor limit leaves room for clients and peers. Otherwise the node would run but
/// could accept no connections.
pub(crate) fn check_files(peers: usize) -> Result<(), EngineError> {
    let null = Path::new("/dev/null");
    let files = (0..SPARE_FILES + 2 * peers).map(|_| File::open(null)).collect::<Result<Vec<_>, _>>();
    files.map(drop).map_err(EngineError::file("open", null))
}

/// The ledger, keys and other stored state that the node opens before it joins the network.
pub(crate) struct Stored {
    pub(crate) opened: Opened,
    /// The state at height 0, from which the first state snapshot is written.
    pub(crate) genesis: Arc<GenesisState>,
    /// The epoch of the next height.
    pub(crate) context: EpochContext,
    pub(crate) signer: Box<dyn Signer>,
    /// The keys that the signer holds.
    pub(crate) held: HeldKeys,
    /// This node's consensus key in the ledger's current validator set, with its vote log (double-sign
    /// protection).
    pub(crate) voter: Option<Voter>,
    /// The transactions that were in the mempool when the node last stopped.
    pub(crate) kept: Vec<Transaction>,
}

/// Opens the node's storage. If the disk is full, waits for free space and then restarts the process, because
/// a store that failed to open may block a second attempt. An embedded node returns the error instead.
pub(crate) fn open_when_possible(
    config: &NodeConfig,
    options: &Options,
    host: &Host,
) -> Result<Stored, EngineError> {
    let error = match open(config, options, host) {
        Err(EngineError::Ledger(error))
            if host.dedicated && error.resource_shortage() == Some(ResourceShortage::Space) =>
        {
            error
        }
        done => return done,
    };
    let Some(shortage) = Shortage::of("opening the ledger", &error) else { return Err(error.into()) };
    tracing::error!(lacks = shortage.why, "waiting for free disk space before opening the ledger");
    host.notify(NotifyState::Status(&shortage.why));
    let disk = DataDisks(config.home.join("data"));
    let runtime = Handle::current();
    let reserve = config.disk_reserve_bytes;
    // A stop of the node cancels the task. A timer on this thread would panic instead.
    let waiting = runtime.spawn(async move {
        shortage.wait_until_over(&disk, reserve).await;
        shortage.why
    });
    Err(runtime.block_on(waiting).map_or_else(|_| error.into(), |why| host.restart(&why)))
}

pub(crate) fn open(config: &NodeConfig, options: &Options, host: &Host) -> Result<Stored, EngineError> {
    restrict_data(&config.home);
    let data = config.home.join("data");
    let genesis = config.genesis_state()?;
    let new = !data.join("chain").exists();
    // Opening a new data directory ties it to this chain, so the validator's keys and vote log are checked first.
    if new && config.signer.is_none() {
        LocalSigner::new(&config.home, genesis.chain).select_key(config.genesis.validator_set(), new)?;
    }
    let ledger = host.ledger_options(&config.ledger).with_executor(Arc::clone(&options.executor));
    let mut opened = ledger.open_for_repair(&data, &genesis)?;
    // Refuse a chain whose protocol version or service needs another program.
    opened.ledger.rules().map_err(LedgerError::from)?;
    opened.ledger.preload_state()?;
    let tip = opened.ledger.tip();
    check_trust(config.trust, &opened.reader)?;
    tracing::info!(
        height = tip.height.0, block = %tip.block, replayed = opened.report.replayed,
        from_kept_tree = opened.report.from_kept_tree,
        uncommitted = opened.uncommitted.len(), "opened the ledger"
    );
    if let Some(torn) = opened.report.torn_tail {
        tracing::warn!(
            position = %torn.position, bytes = torn.bytes,
            "discarded an incomplete write at the end of the journal. This is normal after a crash or a power \
             loss. If the node was stopped cleanly, check the disk"
        );
    }
    let context = epoch::at_tip(&opened.reader, epoch::first_result(&genesis)?)?;
    let mut signer = signer(config, host)?;
    let held = signer.keys()?;
    let voter = signer.select_key(&tip.validators, new)?;
    // With a remote signer, this node may be the standby of another node that cast the recorded votes. It then fetches
    // the blocks from peers.
    let needs_own_bodies = config.signer.is_none() || tip.validators.validators().len() == 1;
    if let Some(voter) = voter.as_ref().filter(|_| needs_own_bodies) {
        expect_voted_bodies(&opened.ledger, voter);
    }
    if voter.is_none() && !held.consensus.is_empty() {
        tracing::info!(
            epoch = tip.epoch.0,
            "this node's consensus key is not in the validator set of its latest block. It starts voting when it \
             reaches the block that adds the key, which `quorate validator join` or `renew` creates"
        );
    }
    if let Some(blocks) = config.retention.checkpoint_blocks {
        opened.ledger.set_checkpoint_blocks(blocks);
    }
    // This comes last, so that a start that is refused leaves the data format as it was.
    opened.ledger.set_compact_journal(config.retention.compact_journal)?;
    Ok(Stored {
        opened,
        genesis: Arc::new(genesis),
        context,
        signer,
        held,
        voter,
        kept: mempool_store::read(config),
    })
}

/// Has the ledger report a loss if it lacks a block that the vote log shows it to have stored (rule R43 in
/// `docs/internals/protocol.md`).
fn expect_voted_bodies(ledger: &Ledger, voter: &Voter) {
    let tip = ledger.tip();
    let me = tip.validators.index_of(voter.key);
    // The vote log can record a Prepare before the block's body is durable. But a Prepare in a certificate was really sent,
    // which happens only after that. For a later epoch the signers' indices are unknown, so every certificate counts.
    let prepared = voter.record.highest_prepared.iter().filter(|prepared| {
        prepared.vote.epoch > tip.epoch
            || prepared.signatures.iter().any(|signed| Some(signed.validator) == me)
    });
    prepared.for_each(|prepared| ledger.expect_body(prepared.vote.height, prepared.vote.block));
}

/// Joins the peer-to-peer network with the network key by which the given validators know this node.
pub(crate) async fn network(
    config: &NodeConfig,
    held: &HeldKeys,
    validators: &ValidatorSet,
    peers: Vec<PeerAddress>,
) -> Result<(Network, mpsc::Receiver<Event>), EngineError> {
    let key = held.network_in(validators).or(held.network.last());
    let key = key.ok_or_else(|| {
        EngineError::Invalid(
            "cannot join the peer-to-peer network, because the signer has no network key. Check its keys/ \
             directory"
                .to_owned(),
        )
    })?;
    let own = peers.iter().find(|peer| peer.key.0 == key.public().0).and_then(|peer| peer.address.clone());
    let network = quorate_p2p::Config {
        network_secret: *key.seed(),
        chain: config.genesis.chain_id().to_string(),
        listen: config.p2p_listen,
        peers,
    };
    let (network, events) = quorate_p2p::start(network).await?;
    network.set_relaying(config.relaying);
    let dialled = own.unwrap_or_else(|| "nothing".to_owned());
    tracing::info!(p2p = %network.local_address(), %dialled, "listening for peers");
    Ok((network, events))
}

/// Opens the local signer, or connects to the remote one.
pub(crate) fn signer(config: &NodeConfig, host: &Host) -> Result<Box<dyn Signer>, EngineError> {
    let chain = config.genesis.chain_id();
    Ok(match &config.signer {
        Some(link) => {
            let ticket = config.clean.as_deref().map(NodeTicket::read).transpose()?.flatten();
            Box::new(wait_for_signer(link, chain, ticket.as_ref(), host)?)
        }
        None => Box::new(LocalSigner::new(&config.home, chain)),
    })
}

/// Waits until the remote signer accepts this node. A second node that uses the same signer waits here until
/// the first one is gone.
fn wait_for_signer(
    link: &SignerAddress,
    chain: ChainId,
    ticket: Option<&NodeTicket>,
    host: &Host,
) -> Result<RemoteSigner, EngineError> {
    let mut reported = String::new();
    loop {
        host.check_running()?;
        let why = match RemoteSigner::connect(link, chain, ticket.cloned()) {
            Err(error @ SignerError::Unavailable { .. }) => error.to_string(),
            done => return Ok(done?),
        };
        if why != reported {
            tracing::warn!(why, "waiting for the remote signer before starting");
            host.notify(NotifyState::Status(&why));
            reported = why;
        }
        std::thread::sleep(ASK_EVERY);
    }
}

/// Restores the consensus core only from the state on disk (R14), and returns it with its first effects.
pub(crate) fn replica(stored: &Stored, clock: &Clock) -> (Replica, Vec<quorate_consensus::Effect>) {
    let Stored { opened, voter, .. } = stored;
    let context = stored.context.clone();
    let me = voter.as_ref().and_then(|voter| context.set.index_of(voter.key));
    let consensus = Config::new(context, me, opened.ledger.parameters());
    let tip = opened.ledger.tip();
    let start = epoch::committed(tip);
    let heights = (tip.height.0.saturating_sub(ANCESTORS)..tip.height.0).map(Height);
    let ancestors = heights.filter_map(|height| {
        let child = opened.reader.header(height.next()).ok()??;
        (height > Height::ZERO).then_some((height, child.parent, child.parent_result))
    });
    let bodies = opened.uncommitted.iter().cloned().filter_map(SealedBlock::new).collect();
    let state = voter.as_ref().map(|voter| voter.record.clone()).unwrap_or_default();
    #[cfg(test)]
    let state = if is_injected(InjectedBug::VotesForgotten) { Default::default() } else { state };
    let rules = opened.ledger.version_at(tip.block);
    let started = Replica::start_by(rules, clock.now(), consensus, state, start, ancestors, bodies);
    #[cfg(test)]
    if is_injected(InjectedBug::BodiesNeverEvicted) {
        let (mut replica, effects) = started;
        replica.never_evict_bodies();
        return (replica, effects);
    }
    started
}
