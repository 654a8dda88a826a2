//! A test driver for a single replica, which lets tests assert its exact effects.

use super::fixture::*;
use crate::message::{Message, NewView, Newest, NewestSigned, Recall, Unsigned, verify};
use crate::replica::{CommittedTip, Config, Effect, Input, Replica};
use crate::time::{Now, Time};
use crate::vote_log::{DurableState, PersistId, Record};
use crate::{Hint, Outgoing, SealedBlock, Verified};
use quorate_types::{BlockHash, CommitCertificate, Epoch, TimestampMs, ValidatorIndex};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A replica under test, with a simulated disk.
pub(super) struct Rig {
    pub(super) replica: Replica,
    pub(super) config: Config,
    pub(super) now: Now,
    records: Vec<(PersistId, Record)>,
    pub(super) durable: DurableState,
    bodies: BTreeMap<BlockHash, SealedBlock>,
    tip: CommittedTip,
}

impl Rig {
    /// Starts validator `me` of 4, and confirms the vote log record of its start as durable.
    pub(super) fn new(me: u16, window: u64) -> Self {
        Self::of(4, me, window)
    }

    pub(super) fn of(n: u16, me: u16, window: u64) -> Self {
        let mut rig = Self::started(n, me, window, genesis_tip()).0;
        assert_eq!(rig.step(Input::Persisted(PersistId(1))), []);
        rig
    }

    pub(super) fn started(n: u16, me: u16, window: u64, tip: CommittedTip) -> (Self, Vec<Effect>) {
        let config = Config {
            context: context(n),
            me: Some(ValidatorIndex(me)),
            window,
            timeout_base_ms: TIMEOUT_MS,
            timeout_max_ms: 8 * TIMEOUT_MS,
            status_ms: STATUS_MS,
            max_ahead_ms: MAX_AHEAD_MS,
            batch_wait_ms: BATCH_WAIT_MS,
            max_idle_ms: 0,
        };
        let now = Now { time: Time(0), clock: TimestampMs(CLOCK) };
        Self::boot(config, now, DurableState::default(), tip, BTreeMap::new())
    }

    /// Starts a replica, and passes its startup check for an outdated vote log with responses that show
    /// nothing newer (R47). The returned effects omit the check's request (`Recall`).
    fn boot(
        config: Config,
        now: Now,
        durable: DurableState,
        tip: CommittedTip,
        bodies: BTreeMap<BlockHash, SealedBlock>,
    ) -> (Self, Vec<Effect>) {
        let (mut rig, mut effects) = Self::boot_unasked(config, now, durable, tip, bodies);
        let asked =
            effects.extract_if(.., |e| matches!(e, Effect::Broadcast(Outgoing::Own(Unsigned::Recall(_)))));
        if let Some(Effect::Broadcast(Outgoing::Own(Unsigned::Recall(recall)))) = asked.last() {
            effects.extend(rig.answer(&recall, |_| NewestSigned::default()));
        }
        (rig, effects)
    }

    /// Delivers a response from every other validator to the replica's request for the messages that it has
    /// signed (`Recall`) (R47).
    pub(super) fn answer(&mut self, recall: &Recall, seen: impl Fn(u16) -> NewestSigned) -> Vec<Effect> {
        let asker = self.config.me.unwrap();
        let others = (0..self.config.context.set.quorum().n() as u16).filter(|i| *i != asker.0);
        others
            .flat_map(|from| {
                let newest = Newest { asker, recall: *recall, seen: seen(from) };
                self.say(from, Unsigned::Newest(Box::new(newest)))
            })
            .collect()
    }

    pub(super) fn boot_unasked(
        config: Config,
        now: Now,
        durable: DurableState,
        tip: CommittedTip,
        bodies: BTreeMap<BlockHash, SealedBlock>,
    ) -> (Self, Vec<Effect>) {
        let above = bodies.values().cloned().collect();
        let (replica, effects) = Replica::start(now, config.clone(), durable.clone(), tip.clone(), [], above);
        let mut rig = Self { replica, config, now, records: Vec::new(), durable, bodies, tip };
        rig.note(&effects);
        (rig, effects)
    }

    /// Restarts the replica from this vote log, without responding to its request for the messages that peers
    /// have seen it sign (`Recall`).
    pub(super) fn boot_again(
        self,
        durable: DurableState,
        bodies: BTreeMap<BlockHash, SealedBlock>,
    ) -> (Self, Vec<Effect>) {
        Self::boot_unasked(self.config, self.now, durable, self.tip, bodies)
    }

    /// Replaces the rig's replica with another one that has the same validator index.
    pub(super) fn with(mut self, replica: Replica) -> Self {
        self.replica = replica;
        self
    }

    /// Switches the rig to `epoch`, and responds to the replica's request for the messages that it has signed
    /// (`Recall`) in that epoch.
    pub(super) fn settle_recall_of(&mut self, epoch: Epoch) {
        self.config.context.epoch = epoch;
        self.settle_recall();
    }

    /// Responds to the replica's pending request for the messages that it has signed (`Recall`), on behalf of
    /// all other validators (R47).
    pub(super) fn settle_recall(&mut self) {
        let question = self.replica.epoch.recalling.as_ref().map(|recalling| recalling.request);
        if let Some(recall) = question {
            self.answer(&recall, |_| NewestSigned::default());
        }
    }

    /// Simulates a power loss that discards all unsynced data, and restarts the replica.
    pub(super) fn restart(self) -> (Self, Vec<Effect>) {
        Self::boot(self.config, self.now, self.durable, self.tip, self.bodies)
    }

    /// Releases the heights that the primary has reserved in its vote log but not proposed (its lease), as a
    /// node does before a planned shutdown.
    pub(super) fn give_lease_back(&mut self) -> Vec<Effect> {
        let effects = self.replica.give_lease_back();
        self.note(&effects);
        effects
    }

    fn note(&mut self, effects: &[Effect]) {
        for effect in effects {
            match effect {
                Effect::Persist(id, record) => self.records.push((*id, record.clone())),
                Effect::Commit { block, certificate, .. } => {
                    self.tip = CommittedTip {
                        height: block.height(),
                        block: block.hash(),
                        result: result(block.height().0),
                        timestamp_ms: block.header().timestamp_ms,
                        certificate: Some(certificate.clone()),
                    };
                }
                _ => {}
            }
        }
    }

    pub(super) fn step(&mut self, input: Input) -> Vec<Effect> {
        if let Input::Persisted(id) = &input {
            for (_, record) in self.records.extract_if(.., |(record, _)| *record <= *id) {
                self.durable.apply(record);
            }
        }
        let effects = self.replica.step(self.now, input);
        self.note(&effects);
        effects
    }

    /// Passes a hint to the replica, and checks that it has no effects.
    pub(super) fn hint(&mut self, hint: Hint) {
        assert_eq!(self.step(Input::Hint(hint)), []);
    }

    /// Verifies a message and passes it to the replica.
    pub(super) fn hear(&mut self, message: Message) -> Vec<Effect> {
        let context = self.config.context.clone();
        self.step(Input::Message(verify(message, &context).unwrap()))
    }

    /// Signs a message as validator `from`, which may be the replica itself, and delivers it.
    pub(super) fn say(&mut self, from: u16, message: Unsigned) -> Vec<Effect> {
        self.hear(signed(from, message))
    }

    /// Advances the time by `ms` milliseconds and delivers a tick.
    pub(super) fn wait(&mut self, ms: u64) -> Vec<Effect> {
        self.now.time = self.now.time + ms;
        self.now.clock.0 += ms;
        self.step(Input::Tick)
    }

    pub(super) fn persisted(&mut self, id: u64) -> Vec<Effect> {
        self.step(Input::Persisted(PersistId(id)))
    }

    pub(super) fn stored(&mut self, block: &SealedBlock) -> Vec<Effect> {
        self.bodies.insert(block.hash(), block.clone());
        self.step(Input::BodyStored(block.hash()))
    }

    pub(super) fn valid(&mut self, block: &SealedBlock) -> Vec<Effect> {
        self.step(Input::Validated { block: block.hash(), valid: true })
    }

    pub(super) fn executed(&mut self, block: &SealedBlock) -> Vec<Effect> {
        self.step(Input::Executed {
            block: block.hash(),
            result: result(block.height().0),
            ends_epoch: false,
        })
    }

    pub(super) fn certified(&mut self, block: &SealedBlock, certificate: &CommitCertificate) -> Vec<Effect> {
        let certificate = Verified::vouched(certificate.clone());
        self.step(Input::Certified { block: block.clone(), certificate })
    }

    /// Performs the replica's effects until it emits no more, except for requests to select transactions or
    /// to download blocks. Returns all effects in order.
    pub(super) fn settle(&mut self, effects: Vec<Effect>) -> Vec<Effect> {
        let mut all = effects.clone();
        let mut waiting = std::collections::VecDeque::from(effects);
        while let Some(effect) = waiting.pop_front() {
            let me = self.config.me.unwrap_or(ValidatorIndex(1)).0;
            let more = match effect {
                Effect::Persist(PersistId(id), _) => self.persisted(id),
                Effect::StoreBody(block) => self.stored(&block),
                Effect::Validate(block) => self.valid(&block),
                Effect::Execute(block) => self.executed(&block),
                Effect::Broadcast(Outgoing::Own(message)) | Effect::Sign(message) => self.say(me, message),
                _ => Vec::new(),
            };
            all.extend(more.clone());
            waiting.extend(more);
        }
        all
    }

    /// Delivers a message from validator `from`, and performs all resulting effects.
    pub(super) fn settled(&mut self, from: u16, message: Unsigned) -> Vec<Effect> {
        let effects = self.say(from, message);
        self.settle(effects)
    }

    /// Makes the replica accept, store, execute and prepare a proposal of the current view.
    pub(super) fn accept(&mut self, block: &SealedBlock) {
        let view = self.replica.view().0;
        let primary = self.replica.primary().0;
        self.settled(primary, proposal(view, block));
        assert_eq!(self.replica.view.own_prepares[&block.height()].vote.block, block.hash());
    }

    /// Makes the replica commit a block by delivering it with its certificate.
    pub(super) fn commit(&mut self, block: &SealedBlock, certificate: &CommitCertificate) {
        let effects = self.certified(block, certificate);
        self.settle(effects);
        assert_eq!(self.replica.tip().block, block.hash());
    }

    /// Makes the replica enter a view, confirms the resulting vote log record as durable, and returns all
    /// immediate effects.
    pub(super) fn enter(&mut self, new_view: &Arc<NewView>) -> Vec<Effect> {
        let effects = self.hear(Message::NewView(Arc::clone(new_view)));
        let all = self.settle(effects);
        assert_eq!(self.replica.view(), new_view.contents.view);
        all
    }
}
