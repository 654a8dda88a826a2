//! Known bugs that are injected one at a time, to show that the checker detects them.

use super::byzantine::CENSOR;
use super::geography::{DISTANT_PRIMARY, GOOD_PRIMARY};
use super::guided;
use super::membership::{STORIES, Story};
use super::scenario::Scenario;
use super::settings::Settings;
use super::slip::Slip;
use super::waiting_times::FAULTY_PRIMARIES;
use quorate_consensus::InjectedBug;
use quorate_types::injected_bugs::InjectedBug as ChainMistake;

/// A named bug that can be injected into a simulation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mutation {
    name: &'static str,
    rule: &'static str,
    /// The bugs that are injected into every consensus core.
    mistakes: &'static [InjectedBug],
    /// The bug that is injected into every node's driver (the I/O code around the consensus core) or ledger.
    slip: Option<Slip>,
    /// The bug that is injected into execution, the ledger or disaster recovery.
    chain: Option<ChainMistake>,
    replicas: usize,
    schedule: Option<u8>,
    hunt: Hunt,
}

/// The kind of scenario that detects an injected bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Hunt {
    /// Fault plans that search for forks by making successive views fail midway.
    Guided,
    /// Fault plans that search for forks by making successive views fail midway, with a Byzantine validator.
    WithLiars,
    /// A primary that censors a client.
    Censor,
    /// A primary that is slow (`true`), or only seems so (`false`).
    Primary(bool),
    /// Primaries that delay transactions while they commit blocks.
    Stallers,
    /// A scripted scenario of validator set changes.
    Story(Story),
}

/// Defines a bug in the consensus core that a run with four replicas detects.
const fn core(name: &'static str, rule: &'static str, mistakes: &'static [InjectedBug]) -> Mutation {
    Mutation {
        name,
        rule,
        mistakes,
        slip: None,
        chain: None,
        replicas: 4,
        schedule: None,
        hunt: Hunt::Guided,
    }
}

/// Defines an injected bug in a simulated node's driver (the I/O code around the consensus core) or ledger.
const fn slip(name: &'static str, rule: &'static str, slip: Slip) -> Mutation {
    Mutation { slip: Some(slip), ..core(name, rule, &[]) }
}

/// Defines a bug in the product's code outside the consensus core.
const fn chain(name: &'static str, rule: &'static str, mistake: ChainMistake) -> Mutation {
    Mutation { chain: Some(mistake), ..core(name, rule, &[]) }
}

impl Mutation {
    /// The injected bugs of release 0.4: first the forks and then the stalls that `protocol.md` names, then
    /// the other safeguards, then validator set changes. The length is part of the API, so later ones are
    /// only in [`Self::all`].
    pub const ALL: [Self; 66] = {
        use {ChainMistake as C, InjectedBug as M, Story::Years};
        [
            core("votes-after-view-change", "R13", &[M::VotesAfterViewChange]),
            core("quorum-2f", "R2", &[M::QuorumOf2f]),
            core("prepared-lost-before-view-change", "R18", &[M::LosesPrepared]),
            core("prepare-without-parent", "R5", &[M::PrepareWithoutParent]),
            core("mixed-views", "R2", &[M::MixedViews]),
            slip("restart-forgets-all", "R47", Slip::ForgetsAll).scripted(3),
            core("prepare-below-anchor", "R21", &[M::PrepareBelowAnchor]),
            core("anchor-not-recomputed", "R25", &[M::AnchorNotRecomputed]),
            slip("restart-forgets-view-change", "R14", Slip::ForgetsViewChange),
            core("anchor-by-height-only", "R19", &[M::AnchorByHeightOnly]),
            core("anchor-by-height-only-long-chains", "R19", &[M::AnchorByHeightOnly, M::NoWindowBound]),
            core("prepared-lowered", "R19", &[M::LowersPAtCommit, M::AnchorOnPreparedOnly]),
            core(
                "prepared-lowered-long-chains",
                "R19",
                &[M::LowersPAtCommit, M::AnchorOnPreparedOnly, M::NoWindowBound],
            ),
            core("late-commits", "R19", &[M::LowersPAtCommit, M::NoHeightFloor]).scripted(1),
            core("quorum-2f-plus-1-of-5", "R2", &[M::QuorumOf2fPlus1]).of(5),
            core("quorum-2f-plus-1-of-6", "R2", &[M::QuorumOf2fPlus1]).of(6),
            core("suspects-counted-literally", "R39", &[M::SuspectsLiterally]).scripted(16),
            slip("anchor-not-durable", "R12", Slip::ForgetsAnchor).scripted(17).with_liars(),
            slip("anchor-not-durable-long-chains", "R12", Slip::ForgetsAnchor).and(&[M::NoWindowBound]),
            core("ask-beats-view-change", "R27", &[M::AskBeatsViewChange]).scripted(18),
            core("counter-restarts", "R26", &[M::CounterRestarts]).scripted(18),
            core("mute-relays-nothing", "R33", &[M::MuteRelaysNothing]).scripted(19),
            core("suspect-not-resent", "R29", &[M::SuspectNotResent]),
            slip("send-before-persist", "R11", Slip::SendsBeforePersist).scripted(7),
            slip("body-before-persist", "R10", Slip::BodyBeforePersist).scripted(5),
            core("signer-counted-twice", "R2", &[M::CountsSignerTwice]),
            core("timeout-never-doubles", "R31", &[M::TimeoutNeverDoubles]).scripted(9),
            core("timer-for-exact-view", "R28", &[M::TimerForExactView]).scripted(4),
            core("commit-after-view-change", "R13", &[M::KeepsWithheldVotes]).scripted(7).with_liars(),
            slip("late-votes", "R13", Slip::LateVotes),
            slip("restart-forgets-prepared", "R19", Slip::ForgetsPrepared),
            slip("restart-forgets-view", "R12", Slip::ForgetsView).scripted(2),
            slip("restart-forgets-lease", "R10", Slip::ForgetsLease),
            core("lease-given-back-too-far", "R10", &[M::GivesBackTooMuch]),
            core("needed-vote-set-aside", "R59", &[M::SetsNeededVoteAside]),
            core("silent-asker", "R26", &[M::SilentAsker]).scripted(6),
            core("never-withdraws", "R26", &[M::NeverWithdraws]).scripted(11),
            core("old-epoch-view-counts", "R18", &[M::OldEpochViewCounts]).scripted(8),
            core("no-parent-plus-one", "R6", &[M::NoParentPlusOne]).scripted(13),
            core("oldest-time-too-late", "R6", &[M::OldestTimeTooLate]).scripted(13),
            slip("state-root-skips-bucket", "S2", Slip::SkipsBucket),
            core("passed-over-unnoticed", "R38", &[M::PassedOverUnnoticed, M::SlownessUnnoticed])
                .scripted(15)
                .with_censor(),
            core("child-of-last-block", "R45", &[M::ChildOfLastBlock]).by(Years),
            core("prepared-carried-over", "R45", &[M::CarriesPrepared]).by(Years),
            slip("leaver-gone-at-once", "R46", Slip::LeaverGoesAtOnce).by(Years),
            slip("leaver-hears-nothing", "R46", Slip::LeaverHearsNothing).by(Years),
            core("old-keys-kept", "R46", &[M::KeepsOldKeys]).by(Years),
            core("new-key-waits", "R46", &[M::NewKeyWaits]).by(Years),
            core("unseated-key-erased", "R46", &[M::ErasesUnseatedKey]).by(Years),
            chain("newcomer-does-not-sign", "R46b", C::NoPresence).by(Years),
            slip("command-does-not-look", "R46b", Slip::NoRollCall).by(Years),
            slip("lost-record-votes", "R47", Slip::LostRecordVotes).by(Years),
            core("loss-follows-node", "R47", &[M::LossFollowsNode]).by(Years),
            chain("seal-without-prepared", "R49", C::SealWithoutPrepared).by(Years),
            chain("a-seal-too-few", "R49", C::SealTooFew).by(Years),
            chain("f-plus-1-approvals", "R52", C::FewApprovals).by(Years),
            chain("old-removal-counts", "R53", C::OldRemovalCounts).by(Years),
            chain("older-renewal-counts", "R53", C::OlderRenewalCounts).by(Years),
            slip("keys-before-clean-start", "R54", Slip::KeysBeforeCleanStart).by(Years),
            slip("f-at-a-time", "R55", Slip::FAtATime).by(Years),
            Self { slip: Some(Slip::OpensUnsynced), ..chain("end-not-durable", "R45", C::EndNotDurable) }
                .by(Story::PowerFailsAsLeaverGoes),
            chain("next-set-not-counted", "R49", C::NextSetNotCounted).by(Story::EndThatTheDeadSaw),
            slip("two-sets-admitted", "R50", Slip::AdmitsTwoSets).by(Story::TwoEpochsInASecond),
            slip("unreadable-proposed", "R51", Slip::ProposesUnreadable).by(Story::OneOldProgram),
            slip("waits-for-ever", "R55", Slip::WaitsForEver).by(Story::MobileIntruder),
            slip("half-the-window", "R55", Slip::HalfWindow).by(Story::MobileIntruder),
        ]
    };

    /// Returns all bugs that can be injected into a simulation.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([
            Self { hunt: Hunt::Primary(true), ..core("turnaround-unnoticed", "R60", &[]) },
            Self { hunt: Hunt::Primary(false), ..core("suspects-after-one-probe", "R60", &[]) },
            Self { hunt: Hunt::Stallers, ..core("term-unlimited", "R41", &[InjectedBug::SlownessUnnoticed]) }
                .scripted(15),
        ])
    }

    /// Also injects these bugs into the consensus cores.
    const fn and(self, mistakes: &'static [InjectedBug]) -> Self {
        Self { mistakes, ..self }
    }

    /// Sets the number of replicas that is needed to detect the bug.
    const fn of(self, replicas: usize) -> Self {
        Self { replicas, ..self }
    }

    /// Marks the bug as detectable only with a Byzantine validator.
    const fn with_liars(self) -> Self {
        Self { hunt: Hunt::WithLiars, ..self }
    }

    /// Marks the bug as detectable only with a censoring primary.
    const fn with_censor(self) -> Self {
        Self { hunt: Hunt::Censor, ..self }
    }

    /// Marks the bug as detected by the given scenario of validator set changes.
    const fn by(self, story: Story) -> Self {
        Self { hunt: Hunt::Story(story), ..self }
    }

    /// Records that the scripted schedule (a test with a fixed order of events) with this number also detects
    /// the bug.
    const fn scripted(self, schedule: u8) -> Self {
        Self { schedule: Some(schedule), ..self }
    }

    /// Returns the injected bug with the given name, if there is one.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|mutation| mutation.name == name)
    }

    /// Returns the bug's name on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Returns the rule or invariant that the bug violates.
    #[must_use]
    pub const fn rule(self) -> &'static str {
        self.rule
    }

    /// Returns the name of the component into which the bug is injected.
    #[must_use]
    pub const fn made_by(self) -> &'static str {
        use ChainMistake as C;
        match (self.chain, self.slip) {
            (None, None) => "core",
            (Some(C::EndNotDurable), _) => "ledger and driver",
            (Some(C::SealWithoutPrepared | C::SealTooFew | C::NextSetNotCounted), _) => "seal",
            (Some(_), _) => "execution",
            (_, Some(Slip::SkipsBucket)) => "ledger",
            (
                _,
                Some(
                    Slip::LeaverGoesAtOnce
                    | Slip::NoRollCall
                    | Slip::KeysBeforeCleanStart
                    | Slip::FAtATime
                    | Slip::WaitsForEver
                    | Slip::HalfWindow,
                ),
            ) => "operator",
            (_, Some(_)) => "driver",
        }
    }

    /// Returns the number of validators in the runs that search for the bug.
    #[must_use]
    pub const fn replicas(self) -> usize {
        self.replicas
    }

    /// Returns the number of the scripted schedule (a test with a fixed order of events) that detects the bug
    /// directly, if there is one.
    #[must_use]
    pub const fn schedule(self) -> Option<u8> {
        self.schedule
    }

    /// Returns the scenario whose runs are expected to detect the bug.
    #[must_use]
    pub const fn scenario(self) -> Scenario {
        match self.hunt {
            Hunt::Guided => guided::scenario(),
            Hunt::WithLiars => guided::with_liars(),
            Hunt::Censor => CENSOR,
            Hunt::Primary(true) => DISTANT_PRIMARY,
            Hunt::Primary(false) => GOOD_PRIMARY,
            Hunt::Stallers => FAULTY_PRIMARIES,
            Hunt::Story(story) => STORIES[story as usize],
        }
    }
}

impl Settings {
    /// Returns the bug that is injected into the nodes' drivers (the I/O code around the consensus core) and
    /// ledgers, if any.
    pub(super) fn slip(&self) -> Option<Slip> {
        self.mutation.and_then(|mutation| mutation.slip)
    }

    /// Returns the bug that is injected into execution, the ledger or disaster recovery, if any.
    pub(super) fn chain_mistake(&self) -> Option<ChainMistake> {
        self.mutation.and_then(|mutation| mutation.chain)
    }

    /// Returns the deliberately wrong number of slow probes after which a backup suspects its primary, if
    /// that bug is injected. A probe is a transaction whose inclusion in a block the backup times (R60).
    pub(super) fn slow_probes_needed(&self) -> Option<u32> {
        let Hunt::Primary(is_slow) = self.mutation?.hunt else { return None };
        Some(if is_slow { u32::MAX } else { 1 })
    }

    /// Returns the bugs that are injected into the consensus cores.
    pub(super) fn mistakes(&self) -> impl Iterator<Item = InjectedBug> {
        self.mutation.map_or(&[][..], |mutation| mutation.mistakes).iter().copied()
    }
}
