//! Tracks which of the other validators actually vote, from the signed messages that this validator receives.
//!
//! This needs no cooperation, so it also covers validators that misreport their own state. It affects only
//! health reports and safety checks, and never consensus.

use parking_lot::Mutex;
use quorate_consensus::message::{EpochContext, Signed};
use quorate_consensus::{Input, Message, Phase};
use quorate_rpc::{Disagreement, NotVoting};
use quorate_types::certificate::CommitVote;
use quorate_types::{Epoch, Height, ValidatorIndex, View};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A validator that misses this many proposals in a row, over at least [`RESPONSE_TIMEOUT`], does not vote.
const MISSED_PROPOSALS: u32 = 3;
/// The time that a validator gets to send a vote or a message that is due.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// An idle validator sends a Status message every four periods of `status_ms`. It counts as silent after this
/// many periods plus `RESPONSE_TIMEOUT`.
const SILENT_AFTER_STATUS_PERIODS: u32 = 12;
/// A validator whose tip is more than this many blocks behind is catching up, and cannot vote on current proposals.
const LAG_BLOCKS: u64 = 8;

/// The maximum time by which a message can arrive before the event that announces its connection.
const OVERTAKES_WITHIN: Duration = Duration::from_millis(200);

/// A handle to the tracker of which validators vote, which the consensus driver writes and the status task
/// reads.
#[derive(Clone)]
pub(crate) struct VoteTracker(Arc<Mutex<Tracked>>);

struct Tracked {
    epoch: Epoch,
    /// The time at which this node entered the epoch.
    began: Instant,
    validators: Vec<ValidatorActivity>,
    /// The chain parameter that sets the period of the validators' Status messages.
    status_ms: u32,
    tip: Height,
    view: View,
    /// The time of the core's last step. Others' silence is measured up to it, because a paused core receives nothing.
    active_at: Instant,
    /// The view and height of this validator's latest Prepare.
    prepared: Option<(View, Height)>,
    /// The first view that this validator has requested in the current view change, and when.
    changing: Option<(View, Instant)>,
    /// The latest block for which no execution result could reach a quorum.
    disagreement: Option<Disagreement>,
}

#[derive(Clone, Copy)]
struct ValidatorActivity {
    last_seen_at: Instant,
    voted: Option<(View, Height)>,
    /// The highest view for which the validator has sent a ViewChange.
    view_change: View,
    /// The time at which that ViewChange first arrived.
    view_change_at: Instant,
    missed: Option<MissedProposals>,
    /// Whether the validator was behind or silent, which excuses the proposals that it missed until it has
    /// caught up.
    was_away: bool,
    /// The reason to doubt that the validator can vote, until a new vote or a current Status message removes
    /// it.
    suspicion: Option<NotVoting>,
    /// The time of the validator's last new vote or Status message.
    signed_at: Option<Instant>,
}

/// The proposals that another validator has missed: those that this node has voted for since that validator's
/// last vote.
#[derive(Clone, Copy)]
struct MissedProposals {
    count: u32,
    first: Instant,
    last: Instant,
}

impl ValidatorActivity {
    const fn new(now: Instant) -> Self {
        Self {
            last_seen_at: now,
            voted: None,
            view_change: View::ZERO,
            view_change_at: now,
            missed: None,
            was_away: false,
            suspicion: Some(NotVoting::Unconfirmed),
            signed_at: None,
        }
    }

    fn vote(&mut self, position: (View, Height), now: Instant) {
        if Some(position) > self.voted {
            (self.voted, self.missed, self.suspicion, self.signed_at) =
                (Some(position), None, None, Some(now));
        }
    }

    /// Records a new connection. The validator may have restarted, so only its next message shows that it can vote.
    fn connect(&mut self, now: Instant) {
        (self.last_seen_at, self.missed, self.was_away) = (now, None, false);
        if self.signed_at.is_none_or(|at| now.saturating_duration_since(at) > OVERTAKES_WITHIN) {
            self.suspicion = Some(NotVoting::Unconfirmed);
        }
    }
}

impl Tracked {
    fn new(context: &EpochContext, status_ms: u32, now: Instant) -> Self {
        let epoch = context.epoch;
        let validators = vec![ValidatorActivity::new(now); context.set.quorum().n()];
        Self {
            epoch,
            began: now,
            validators,
            status_ms,
            tip: context.start_height,
            view: View::ZERO,
            active_at: now,
            prepared: None,
            changing: None,
            disagreement: None,
        }
    }

    fn silent_after(&self) -> Duration {
        RESPONSE_TIMEOUT + SILENT_AFTER_STATUS_PERIODS * Duration::from_millis(self.status_ms.into())
    }

    fn message(&mut self, message: &Message, now: Instant) {
        let signer = match message {
            Message::Prepare(vote) => vote.signer,
            Message::Commit(vote) => vote.signer,
            Message::ViewChange(view_change) => view_change.claims.signer,
            Message::Status(status) => status.signer,
            _ => return,
        };
        let silent_after = self.silent_after();
        let tip = self.tip;
        let is_current = message.epoch() == self.epoch;
        let Some(validator) = self.validators.get_mut(usize::from(signer.0)).filter(|_| is_current) else {
            return;
        };
        match message {
            Message::Prepare(vote) => validator.vote((vote.payload.view, vote.payload.height), now),
            Message::Commit(vote) => validator.vote((vote.payload.view, vote.payload.height), now),
            Message::ViewChange(asked) if asked.claims.payload.target > validator.view_change => {
                validator.view_change = asked.claims.payload.target;
                validator.view_change_at = now;
            }
            // Only a Status shows that its signer is alive, because others may relay or replay the rest.
            Message::Status(status) => {
                validator.was_away |= now.saturating_duration_since(validator.last_seen_at) > silent_after;
                let is_behind = status.payload.tip.0.saturating_add(LAG_BLOCKS) < tip.0;
                (validator.last_seen_at, validator.signed_at) = (now, Some(now));
                validator.suspicion = is_behind.then_some(NotVoting::CatchingUp);
                if is_behind {
                    validator.was_away = true;
                } else if std::mem::take(&mut validator.was_away) {
                    validator.missed = None;
                }
            }
            _ => {}
        }
    }

    fn own(&mut self, message: &Message, now: Instant) {
        match message {
            Message::Prepare(vote) if vote.payload.height > self.tip => {
                let position = Some((vote.payload.view, vote.payload.height));
                if position <= self.prepared {
                    return;
                }
                self.prepared = position;
                for validator in self.validators.iter_mut().filter(|validator| validator.voted < position) {
                    let missed =
                        validator.missed.get_or_insert(MissedProposals { count: 0, first: now, last: now });
                    (missed.count, missed.last) = (missed.count.saturating_add(1), now);
                }
            }
            Message::ViewChange(asked) => {
                self.changing.get_or_insert((asked.claims.payload.target, now));
            }
            _ => {}
        }
    }

    fn verdict(&self, validator: ValidatorIndex, is_stalled: bool) -> Option<NotVoting> {
        let validator = self.validators.get(usize::from(validator.0))?;
        let age = |since: Instant| self.active_at.saturating_duration_since(since);
        if age(validator.last_seen_at) > self.silent_after() {
            return Some(NotVoting::Silent);
        }
        let misses_proposals = validator.missed.is_some_and(|missed| {
            missed.count >= MISSED_PROPOSALS && missed.last - missed.first >= RESPONSE_TIMEOUT
                || is_stalled && age(missed.first) >= RESPONSE_TIMEOUT
        });
        let misses_view_change = self.changing.is_some_and(|(target, since)| {
            is_stalled && validator.view_change < target && age(since) >= RESPONSE_TIMEOUT
        });
        // A validator that has sent a ViewChange can never vote in its old view again, even if the others stay there
        // (rule R26 in `docs/internals/protocol.md`).
        let has_left = self.changing.is_none()
            && validator.view_change > self.view
            && age(validator.view_change_at) >= RESPONSE_TIMEOUT;
        let awaits_next_view = has_left && validator.view_change == self.view.next();
        let cause = if awaits_next_view { NotVoting::AwaitsView } else { NotVoting::MissesVotes };
        validator.suspicion.or((has_left || misses_proposals || misses_view_change).then_some(cause))
    }
}

impl VoteTracker {
    pub(crate) fn new(context: &EpochContext, status_ms: u32) -> Self {
        Self(Arc::new(Mutex::new(Tracked::new(context, status_ms, Instant::now()))))
    }

    /// Resets the tracker, because validator indices change with the epoch.
    pub(super) fn begin_epoch(&self, context: &EpochContext) {
        let mut tracked = self.0.lock();
        *tracked = Tracked::new(context, tracked.status_ms, Instant::now());
    }

    /// Checks whether the epoch is so new that the other validators' first messages may still be on their way.
    pub(crate) fn is_epoch_new(&self) -> bool {
        self.0.lock().began.elapsed() < RESPONSE_TIMEOUT
    }

    /// Records what an input of the consensus core shows about whether other validators vote.
    pub(super) fn note_input(&self, input: &Input) {
        match input {
            Input::Message(message) => self.note_message(message.get()),
            Input::Connected(validator) => {
                if let Some(validator) = self.0.lock().validators.get_mut(usize::from(validator.0)) {
                    validator.connect(Instant::now());
                }
            }
            // The block with the new parameters may never commit, so the longer period stays. That only delays the
            // report of a silent validator.
            Input::Parameters { parameters, .. } => {
                let mut tracked = self.0.lock();
                tracked.status_ms = tracked.status_ms.max(parameters.status_ms);
            }
            _ => {}
        }
    }

    /// Records a message from a validator.
    pub(super) fn note_message(&self, message: &Message) {
        self.0.lock().message(message, Instant::now());
    }

    /// Records a message that this validator has signed. The others are expected to cast the same votes.
    pub(super) fn note_own(&self, message: &Message) {
        self.0.lock().own(message, Instant::now());
    }

    /// Records the consensus core's committed height, view and phase after it has processed an input.
    pub(super) fn note_step(&self, tip: Height, view: View, phase: Phase) {
        let mut tracked = self.0.lock();
        tracked.tip = tip;
        tracked.view = view;
        tracked.active_at = Instant::now();
        if phase == Phase::Normal {
            tracked.changing = None;
        }
    }

    /// Logs and records the Commit votes for a block whose execution results differ so much that none can reach a quorum.
    pub(super) fn note_differing_results(&self, votes: &[Signed<CommitVote>]) {
        tracing::error!(
            ?votes,
            "validators computed different execution results for the same block. Check that all of them run an unmodified \
             release on healthy hardware, and that the chain's service is deterministic if it has one"
        );
        let mut by_result = BTreeMap::<_, Vec<_>>::new();
        for vote in votes {
            by_result.entry(vote.payload.result).or_default().push(vote.signer);
        }
        let groups = by_result.into_values().collect();
        self.0.lock().disagreement =
            votes.first().map(|vote| Disagreement { height: vote.payload.height, groups });
    }

    /// Returns the validators' disagreement about a block's result, until a block of that height is committed.
    pub(crate) fn disagreement(&self) -> Option<Disagreement> {
        let tracked = self.0.lock();
        tracked.disagreement.clone().filter(|found| found.height > tracked.tip)
    }

    /// Forgets the votes that a validator has missed for a known cause, so that it counts again when that cause ends.
    pub(crate) fn excuse(&self, validator: ValidatorIndex) {
        if let Some(validator) = self.0.lock().validators.get_mut(usize::from(validator.0)) {
            validator.missed = None;
        }
    }

    /// Returns the evidence that another validator does not vote, if there is any. `is_stalled` says that transactions have
    /// waited for seconds without a commit, in which case a single missing vote counts.
    pub(crate) fn verdict(
        &self,
        epoch: Epoch,
        validator: ValidatorIndex,
        is_stalled: bool,
    ) -> Option<NotVoting> {
        let tracked = self.0.lock();
        tracked.verdict(validator, is_stalled).filter(|_| tracked.epoch == epoch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{CHAIN, context};
    use quorate_consensus::Unsigned;
    use quorate_consensus::message::Status;
    use quorate_types::certificate::PrepareVote;
    use quorate_types::validator::fixture::consensus_key;
    use quorate_types::{BlockHash, ResultHash};

    const SECOND: Duration = Duration::from_secs(1);

    fn prepare(signer: u16, height: u64) -> Message {
        let vote =
            PrepareVote { epoch: Epoch(0), view: View(0), height: Height(height), block: BlockHash([1; 32]) };
        Unsigned::Prepare(vote).sign(CHAIN, ValidatorIndex(signer), &consensus_key(signer))
    }

    fn status(signer: u16, tip: u64) -> Message {
        let tip = Height(tip);
        let tip_block = BlockHash([1; 32]);
        let status = Status { epoch: Epoch(0), view: View(0), tip, tip_block, prepared: tip };
        Unsigned::Status(status).sign(CHAIN, ValidatorIndex(signer), &consensus_key(signer))
    }

    /// Lets one second pass per block. Validator 1 votes before this one, validator 2 after it, and validator 3 never.
    fn commit(tracked: &mut Tracked, heights: std::ops::RangeInclusive<u64>) {
        for height in heights {
            let now = tracked.active_at + SECOND;
            tracked.message(&prepare(1, height), now);
            tracked.own(&prepare(0, height), now);
            tracked.message(&prepare(2, height), now);
            (tracked.tip, tracked.active_at) = (Height(height), now);
            (1..=3).for_each(|signer| tracked.message(&status(signer, height), now));
        }
    }

    fn verdicts(tracked: &Tracked, is_stalled: bool) -> [Option<NotVoting>; 3] {
        [1, 2, 3].map(|validator| tracked.verdict(ValidatorIndex(validator), is_stalled))
    }

    #[test]
    fn a_validator_that_has_left_the_view_alone_does_not_vote_on_an_idle_chain_either() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        tracked.validators[2].view_change = View(2);
        tracked.validators[3].view_change = View(1);
        commit(&mut tracked, 1..=1);
        assert_eq!(verdicts(&tracked, false), [None; 3], "the others may be about to follow");
        tracked.active_at += RESPONSE_TIMEOUT;
        assert_eq!(
            verdicts(&tracked, false),
            [None, Some(NotVoting::MissesVotes), Some(NotVoting::AwaitsView)]
        );
        tracked.view = View(1);
        assert_eq!(verdicts(&tracked, false), [None, Some(NotVoting::AwaitsView), None]);
    }

    #[test]
    fn a_validator_that_follows_without_voting_is_noticed_and_counts_again_with_its_next_vote() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        commit(&mut tracked, 1..=2);
        assert_eq!(verdicts(&tracked, false), [None; 3]);
        commit(&mut tracked, 3..=3);
        assert_eq!(verdicts(&tracked, false), [None, None, Some(NotVoting::MissesVotes)]);
        tracked.message(&prepare(3, 3), tracked.active_at);
        assert_eq!(verdicts(&tracked, false), [None; 3]);
    }

    #[test]
    fn a_single_missing_vote_counts_only_while_the_chain_is_stalled() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        commit(&mut tracked, 1..=1);
        tracked.active_at += RESPONSE_TIMEOUT;
        assert_eq!(
            (verdicts(&tracked, false)[2], verdicts(&tracked, true)[2]),
            (None, Some(NotVoting::MissesVotes))
        );
    }

    #[test]
    fn a_disagreement_about_results_lasts_until_its_height_is_committed() {
        let commit_vote = |(signer, result)| {
            let block = BlockHash([1; 32]);
            let result = ResultHash([result; 32]);
            let vote = CommitVote { epoch: Epoch(0), view: View(0), height: Height(5), block, result };
            match Unsigned::Commit(vote).sign(CHAIN, ValidatorIndex(signer), &consensus_key(signer)) {
                Message::Commit(signed) => signed,
                other => panic!("{other:?}"),
            }
        };
        let tracker = VoteTracker::new(&context(), 500);
        tracker.note_differing_results(&[(0, 1), (1, 2), (2, 1), (3, 2)].map(commit_vote));
        tracker.note_step(Height(4), View(3), Phase::Normal);
        let groups = [[0, 2], [1, 3]].map(|group| group.map(ValidatorIndex).to_vec()).to_vec();
        assert_eq!(tracker.disagreement(), Some(Disagreement { height: Height(5), groups }));
        tracker.note_step(Height(5), View(3), Phase::Normal);
        assert_eq!(tracker.disagreement(), None);
    }

    #[test]
    fn a_validator_that_has_caught_up_is_excused() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        commit(&mut tracked, 1..=20);
        tracked.message(&status(3, 2), tracked.active_at);
        assert_eq!(verdicts(&tracked, false)[2], Some(NotVoting::CatchingUp), "it may never catch up");
        tracked.message(&status(3, 20), tracked.active_at);
        assert_eq!(verdicts(&tracked, false)[2], None);
    }

    #[test]
    fn a_validator_counts_after_a_reconnection_or_in_a_new_epoch_only_once_it_signs() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        assert_eq!(verdicts(&tracked, false), [Some(NotVoting::Unconfirmed); 3]);
        commit(&mut tracked, 1..=1);
        let later = tracked.active_at + SECOND;
        tracked.validators[1].connect(later);
        tracked.message(&prepare(1, 1), later);
        assert_eq!(
            verdicts(&tracked, false)[0],
            Some(NotVoting::Unconfirmed),
            "others can replay an old vote"
        );
        tracked.message(&status(1, 1), later);
        assert_eq!(verdicts(&tracked, false), [None; 3]);
    }

    #[test]
    fn a_validator_that_signs_nothing_on_an_idle_chain_is_silent() {
        let mut tracked = Tracked::new(&context(), 500, Instant::now());
        tracked.active_at += 9 * SECOND;
        tracked.message(&status(1, 0), tracked.active_at);
        assert_eq!(verdicts(&tracked, false), [None, Some(NotVoting::Silent), Some(NotVoting::Silent)]);
    }
}
