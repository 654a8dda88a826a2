//! Checks that every step of a real replica is an action that the model permits (`docs/internals/model.md`).
//!
//! The [`Monitor`] keeps one replica of the model beside each honest node, in each epoch. The core's effects become
//! actions in the order in which it returned them. Afterwards, both must have the same view, anchor and tip.
//!
//! The model writes and syncs its vote log in one step, whereas a real node may lose its latest records in a crash. The
//! monitor treats the actions of such records as never taken, provided that no message depended on them.

mod translation;

pub(crate) use translation::Translation;

use quorate_consensus::{DurableState, Effect, EpochContext, Input, Outgoing, Phase, Replica};
use quorate_model::{self as model, Action, Refusal, VoteLog};
use quorate_types::Epoch;
use std::collections::{BTreeMap, VecDeque};

/// The number of heights below the highest Prepare whose votes a compacted vote log still holds (R8).
const VOTES_KEPT: model::Height = 128;

/// The model's counterpart of one honest node in one epoch.
struct Shadow {
    replica: model::Replica,
    /// The part of the vote log that must be durable, because the node has sent messages that depend on it.
    durable: VoteLog,
    /// The later actions, whose records a crash may discard.
    unconfirmed: VecDeque<Action>,
}

impl Shadow {
    fn take(&mut self, network: &model::Network, action: Action) -> Result<(), String> {
        // A node may record a vote for a P-anchor again once its compacted vote log has discarded it (R8).
        let is_vote = matches!(action, Action::Prepare(_) | Action::Commit { .. });
        if is_vote && action.message().is_some_and(|message| self.durable.covers(message)) {
            return Ok(());
        }
        self.replica.step(network, &action).map_err(|refusal| format!("{refusal}, but it {action}"))?;
        self.unconfirmed.push_back(action);
        Ok(())
    }

    /// Applies the unconfirmed actions to the durable log until it meets a condition, and returns whether it does.
    fn confirm_until(&mut self, condition: impl Fn(&VoteLog) -> bool) -> bool {
        while !condition(&self.durable) {
            let Some(action) = self.unconfirmed.pop_front() else { return false };
            self.durable.write(&action);
        }
        true
    }

    fn send(&mut self, message: model::Message) -> Result<(), String> {
        self.replica.may_send(message).map_err(|refusal| format!("{refusal}, but it sends {message}"))?;
        self.confirm_until(|log| log.covers(message));
        Ok(())
    }

    /// Restarts from the vote log that the real node has read, which must contain every confirmed record.
    fn restart(&mut self, network: &model::Network, read: &VoteLog, tip: model::Block) -> Result<(), String> {
        if !self.confirm_until(|log| is_compaction_of(read, log)) {
            return Err(format!("R14: it starts from {read:?}, but has written {:?}", self.durable));
        }
        self.unconfirmed.clear();
        self.replica.log = self.durable.clone();
        self.take(network, Action::Restart { tip })
    }
}

/// Returns whether two vote logs are equal, apart from the old votes that the first may have discarded (R42).
fn is_compaction_of(compacted: &VoteLog, full: &VoteLog) -> bool {
    let highest = compacted.prepares.last_key_value().map_or(0, |(height, _)| *height);
    let kept = highest.saturating_sub(VOTES_KEPT) + 1..;
    let summary = |log: &VoteLog| (log.view, log.anchor, log.prepared, log.view_change, log.lease);
    summary(compacted) == summary(full)
        && compacted.prepares.range(kept.clone()).eq(full.prepares.range(kept.clone()))
        && compacted.commits.range(kept.clone()).eq(full.commits.range(kept))
}

/// A running node.
struct Process {
    /// The vote log that the core was last given, at its start or with a new key.
    read: DurableState,
    /// The epoch of the node's last step, or `None` before its first step.
    epoch: Option<Epoch>,
}

/// Follows the steps of real replicas in the model, up to the first step that the model forbids.
pub(crate) struct Monitor {
    /// The blocks and signed messages of the run, as the model sees them.
    pub(crate) translation: Translation,
    contexts: BTreeMap<Epoch, EpochContext>,
    processes: BTreeMap<usize, Process>,
    /// The counterparts by node and epoch. `None` marks a node that is faulty in that epoch.
    shadows: BTreeMap<(usize, Epoch), Option<Shadow>>,
    deviation: Option<String>,
}

impl Monitor {
    /// Creates a monitor for a network with the given window.
    pub(crate) fn new(window: u64) -> Self {
        Self {
            translation: Translation::new(window),
            contexts: BTreeMap::new(),
            processes: BTreeMap::new(),
            shadows: BTreeMap::new(),
            deviation: None,
        }
    }

    /// Describes the first step that the model has forbidden, if any.
    pub(crate) fn deviation(&self) -> Option<&str> {
        self.deviation.as_deref()
    }

    /// Returns the model's counterpart of a node, if the node is an honest validator in its current epoch.
    pub(crate) fn counterpart(&self, node: usize) -> Option<&model::Replica> {
        let shadow = self.shadows.get(&(node, self.processes.get(&node)?.epoch?))?;
        Some(&shadow.as_ref()?.replica)
    }

    /// Records that a node's core has started from this vote log. Its first effects must follow in [`Self::step`].
    pub(crate) fn start(&mut self, node: usize, context: &EpochContext, read: DurableState) {
        self.add_epoch(context);
        self.processes.insert(node, Process { read, epoch: None });
    }

    fn add_epoch(&mut self, context: &EpochContext) {
        self.translation.add_epoch(context);
        self.contexts.entry(context.epoch).or_insert_with(|| context.clone());
    }

    /// Records an input that a node's core is about to process.
    pub(crate) fn input(&mut self, node: usize, input: &Input) {
        match input {
            Input::Executed { block, ends_epoch: true, .. } => self.translation.ends_epoch(*block),
            Input::EpochStarted { context, .. } => self.add_epoch(context),
            Input::KeyChanged { context, record, .. } => {
                self.add_epoch(context);
                self.processes.entry(node).and_modify(|process| process.read = (**record).clone());
            }
            _ => {}
        }
    }

    /// Stops following a node in an epoch in which it is faulty.
    pub(crate) fn exempt(&mut self, node: usize, epoch: Epoch) {
        self.shadows.insert((node, epoch), None);
    }

    /// Checks the effects that a core has just returned, and the state that it is now in. Returns a description if
    /// this step is the run's first deviation.
    pub(crate) fn step(&mut self, node: usize, real: &Replica, effects: &[Effect]) -> Option<String> {
        if self.deviation.is_some() {
            return None;
        }
        let reason = self.follow_epoch(node, real).and_then(|()| self.follow(node, real, effects)).err()?;
        self.deviation = Some(format!("M: node {node} deviates from the model: {reason}"));
        self.deviation.clone()
    }

    /// Restarts the node's counterpart, if this is the first step of its process in an epoch.
    fn follow_epoch(&mut self, node: usize, real: &Replica) -> Result<(), String> {
        let epoch = real.epoch();
        if self.processes.get(&node).is_some_and(|process| process.epoch == Some(epoch)) {
            return Ok(());
        }
        let start = self.translation.start_of(&self.contexts[&epoch]);
        let empty = VoteLog::new(translation::narrow(epoch.0), start);
        if let Some(before) = self.counterpart(node) {
            check_next_epoch(before.clone(), &self.translation.network, &empty)?;
        }
        let Some(process) = self.processes.get_mut(&node) else { return Ok(()) };
        process.epoch = real.own_index().and(Some(epoch));
        let Some(seat) = real.own_index() else { return Ok(()) };
        let logs = [Some(&process.read), process.read.previous.as_deref()];
        let read = logs.into_iter().flatten().find(|log| log.epoch == epoch);
        let read = read.map_or_else(|| empty.clone(), |log| self.translation.vote_log(log, start));
        let tip = self.translation.block(real.tip().height, real.tip().block);
        let shadow = self.shadows.entry((node, epoch)).or_insert_with(|| {
            let replica = model::Replica::start(seat.0.into(), empty.clone(), start);
            Some(Shadow { replica, durable: empty, unconfirmed: VecDeque::new() })
        });
        shadow.as_mut().map_or(Ok(()), |shadow| shadow.restart(&self.translation.network, &read, tip))
    }

    fn follow(&mut self, node: usize, real: &Replica, effects: &[Effect]) -> Result<(), String> {
        let Some(Some(shadow)) =
            self.shadows.get_mut(&(node, real.epoch())).filter(|_| real.own_index().is_some())
        else {
            return Ok(());
        };
        for effect in effects {
            if let Some(action) = self.translation.action(effect) {
                shadow.take(&self.translation.network, action)?;
            }
            if let Effect::Broadcast(Outgoing::Own(unsigned)) | Effect::Send(_, Outgoing::Own(unsigned)) =
                effect
            {
                self.translation.unsigned(unsigned).map_or(Ok(()), |message| shadow.send(message))?;
            }
        }
        let target = match real.phase() {
            Phase::Normal => real.view(),
            Phase::Changing { target } => target,
        };
        let tip = self.translation.block(real.tip().height, real.tip().block);
        let views = [real.view().0, target.0].map(translation::narrow);
        let found = (views, self.translation.anchor(real.anchor()), tip);
        let model::Replica { log, tip, .. } = &shadow.replica;
        let expected = ([log.view, log.target()], log.anchor, *tip);
        if found == expected {
            return Ok(());
        }
        Err(format!("R25: its view and target, anchor and tip are {found:?} instead of {expected:?}"))
    }
}

/// Checks that a replica may leave its epoch, and then has the given vote log (R45).
fn check_next_epoch(
    mut replica: model::Replica,
    network: &model::Network,
    next: &VoteLog,
) -> Result<(), Refusal> {
    replica.step(network, &Action::NextEpoch)?;
    if replica.log == *next { Ok(()) } else { Err("R45: the next epoch does not start at the tip") }
}
