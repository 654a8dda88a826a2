//! Starts a host from its storage alone: the vote log, the committed blocks, which are executed again, and the
//! uncommitted blocks (R14). Rules such as R14 are in `docs/internals/protocol.md`.

use super::effects::RECENT_MAX;
use super::execution::Execution;
use super::host::Host;
use super::peers::read_block;
use super::pool::Pool;
use super::settings::WINDOW_MAX;
use super::storage::{Key, owner};
use super::{Error, Service, Settings, Storage};
use crate::message::{EpochContext, SealedBlock};
use crate::replica::{CommittedTip, Config, Replica};
use crate::time::Now;
use crate::vote_log::{DurableState, Record};
use quorate_types::codec::decode;
use quorate_types::crypto::SecretKey;
use quorate_types::{BlockHash, Epoch, Height, ResultHash, TimestampMs, ValidatorIndex, View};
use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

impl<S: Service, D: Storage> Host<S, D> {
    /// Starts or restarts the host that has the consensus key `key`.
    ///
    /// `storage` must have been prepared for this key with [`super::storage::initialise`]. Always pass `service` in
    /// its initial state, because the host executes all stored operations again.
    ///
    /// # Errors
    /// Returns an error if the key is not in the validator set, or if the storage is uninitialised, unreadable,
    /// damaged or owned by another key or network. Returns [`Error::Diverged`] if the service does not reproduce
    /// the stored results.
    pub fn start(
        now: Now,
        settings: Settings,
        key: SecretKey,
        storage: D,
        service: S,
    ) -> Result<Self, Error> {
        let me = settings.set.index_of(key.public()).ok_or(Error::NoSeat)?;
        match storage.get(Key::Owner)? {
            None => return Err(Error::NoRecord),
            Some(stored) if stored != owner(settings.chain, &key) => return Err(Error::OtherOwner),
            Some(_) => {}
        }
        let mut execution = Execution::new(settings.chain, settings.set.clone(), service);
        let context = EpochContext {
            chain: settings.chain,
            epoch: Epoch::ZERO,
            set: settings.set.clone(),
            start_height: Height::ZERO,
            start_block: settings.chain.genesis_block(),
            start_result: execution.start_result().hash(),
        };
        let Replayed { tip, ancestors } = replay(&storage, &context, &mut execution)?;
        let Stored { durable, records, bodies, removals } = read(&storage, tip.height)?;
        let config = config(&settings, &context, me);
        let above = bodies.values().cloned().collect();
        let recent = ancestors.iter().map(|(height, block, _)| (*block, *height)).collect();
        let (replica, effects) = Replica::start(now, config, durable.clone(), tip, ancestors, above);
        let n = settings.set.validators().len();
        let mut host = Self {
            settings,
            context,
            key,
            me,
            now,
            replica,
            execution,
            bodies,
            recent,
            pool: Pool::new(n),
            own: BTreeMap::new(),
            displaced: VecDeque::new(),
            next_ticket: 0,
            mempool_changed: false,
            reported_pending: false,
            reported_view: View::ZERO,
            storage,
            lost: durable.lost,
            durable,
            records,
            writes: Vec::new(),
            unsynced_record: None,
            unsynced_bodies: Vec::new(),
            removals,
            neighbours: BTreeMap::new(),
            inputs: VecDeque::new(),
            outputs: Vec::new(),
            stopped: false,
        };
        for effect in effects {
            host.perform(effect)?;
        }
        host.run()?;
        Ok(host)
    }
}

fn config(settings: &Settings, context: &EpochContext, me: ValidatorIndex) -> Config {
    Config {
        context: context.clone(),
        me: Some(me),
        window: settings.window.clamp(1, WINDOW_MAX),
        timeout_base_ms: settings.timeout_base_ms,
        timeout_max_ms: settings.timeout_max_ms,
        status_ms: settings.status_ms,
        max_ahead_ms: settings.max_ahead_ms,
        batch_wait_ms: settings.batch_wait_ms,
        max_idle_ms: 0,
    }
}

/// The end of the committed chain, as found by executing the stored blocks again.
struct Replayed {
    tip: CommittedTip,
    /// The height, hash and result of the most recently committed blocks, including the tip.
    ancestors: VecDeque<(Height, BlockHash, ResultHash)>,
}

/// Rebuilds the service's state by executing all committed blocks in the storage.
fn replay<S: Service, D: Storage>(
    storage: &D,
    context: &EpochContext,
    execution: &mut Execution<S>,
) -> Result<Replayed, Error> {
    let mut tip = CommittedTip {
        height: context.start_height,
        block: context.start_block,
        result: context.start_result,
        timestamp_ms: TimestampMs::ZERO,
        certificate: None,
    };
    let mut ancestors = VecDeque::new();
    while let Some(stored) = read_block(storage, tip.height.next())? {
        let header = stored.block.header();
        let height = header.height;
        if (height, header.parent) != (tip.height.next(), tip.block) {
            let why = "the block is not the child of the previous stored block".into();
            return Err(Error::Damaged { what: format!("block {}", tip.height.next()), why });
        }
        let Some((result, _)) = execution.commit(&stored.block) else { return Err(Error::Diverged(height)) };
        let result = result.hash();
        if result != stored.result() {
            return Err(Error::Diverged(height));
        }
        let block = stored.block.hash();
        let timestamp_ms = header.timestamp_ms;
        tip = CommittedTip { height, block, result, timestamp_ms, certificate: Some(stored.certificate) };
        ancestors.push_back((height, block, result));
        if ancestors.len() > RECENT_MAX {
            ancestors.pop_front();
        }
    }
    Ok(Replayed { tip, ancestors })
}

/// The vote log and the uncommitted blocks, as read from the storage at startup.
#[derive(Default)]
struct Stored {
    durable: DurableState,
    records: Range<u64>,
    bodies: BTreeMap<BlockHash, SealedBlock>,
    removals: Vec<Key>,
}

fn read<D: Storage>(storage: &D, tip: Height) -> Result<Stored, Error> {
    let damaged = |key: Key, why: String| Error::Damaged { what: format!("{key:?}"), why };
    let mut stored = Stored::default();
    let mut first = None;
    for key in storage.keys()? {
        if matches!(key, Key::Owner | Key::Block(_)) {
            continue;
        }
        let bytes = storage
            .get(key)?
            .ok_or_else(|| damaged(key, "the storage lists the entry but returns no value for it".into()))?;
        match key {
            Key::Record(number) => {
                let record: Record = decode(&bytes).map_err(|error| damaged(key, error.to_string()))?;
                stored.durable.apply(record);
                first.get_or_insert(number);
                stored.records.end = number + 1;
            }
            Key::Body(hash) => {
                let body: SealedBlock = decode(&bytes).map_err(|error| damaged(key, error.to_string()))?;
                if body.hash() != hash {
                    return Err(damaged(key, "the entry contains a block with a different hash".into()));
                }
                if body.height() > tip {
                    stored.bodies.insert(hash, body);
                } else {
                    stored.removals.push(key);
                }
            }
            Key::Owner | Key::Block(_) => {}
        }
    }
    stored.records.start = first.unwrap_or(0);
    Ok(stored)
}
