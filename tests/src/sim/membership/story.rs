//! Scripted scenarios of validator set changes ("stories"). Each step waits for its intended situation, while
//! the seed still decides delays and losses.

use super::Step;
use crate::sim::plan::Plan;
use crate::sim::scenario::Scenario;
use crate::sim::world::World;
use serde::{Deserialize, Serialize};

/// Number of spare nodes, which stay offline until they are about to become validators.
const SPARES: usize = 2;

/// A scripted scenario of validator set changes and attacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Story {
    /// A sequence of validator set changes, lost disks and stolen keys, generated from the seed.
    Years,
    /// A removed validator holds the only commit certificate of its removal.
    LeaverTookItAlong,
    /// A removed validator is the first to see a commit certificate of the next epoch. All others then
    /// restart.
    PowerFailsAsLeaverGoes,
    /// An epoch's first commit certificate needs the vote of a newly rotated key.
    EachWaitsForTheOther,
    /// A validator that was removed and added again syncs from genesis.
    ThroughItsOwnPast,
    /// An attacker obtains the disks of former validators years later.
    BlindLeaver,
    /// A Byzantine primary proposes to add a validator that was approved a day earlier and has since
    /// withdrawn.
    NewcomerThatGaveUp,
    /// A new validator is reachable only by validators that then fall silent.
    NewcomerBehindAFirewall,
    /// A validator signs two key rotations, and an attacker steals one. The stolen rotation is submitted once
    /// after the other, and once before it.
    OlderCard,
    /// The approvals of a validator's removal are replayed after it has rejoined.
    RemovedBackRemoved,
    /// A validator loses its vote log, and rotates its keys without a restart.
    LostRenewedMute,
    /// Some validators sign Commits for a dropped block, and an attacker later breaks into the others one by
    /// one.
    YearsApart,
    /// A validator that rotates its network key falls two epochs behind.
    TwoEpochsInASecond,
    /// Validators that never saw the last epoch attempt disaster recovery, which starts a new chain from
    /// their last blocks.
    EndThatTheDeadSaw,
    /// One validator runs an old release that cannot decode a validator set change.
    OneOldProgram,
    /// Validators restart and rotate their keys on a schedule (proactive recovery), while an attacker breaks
    /// into more than f of them over time.
    MobileIntruder,
    /// The `MobileIntruder` scenario, in which an attacker breaks into one validator after another, with a
    /// thousand break-ins.
    Centuries,
}

/// One scenario for each variant of `Story`, in the same order.
pub(in super::super) const STORIES: [Scenario; 17] = [
    Scenario {
        name: "membership",
        about: "seats change, disks are lost, keys are stolen: whatever the seed wants",
        plan: |_, _, _| Story::Years.plan(),
    },
    Scenario {
        name: "leaver-took-it-along",
        about: "the leaver holds the only C of its leaving",
        plan: |_, _, _| Story::LeaverTookItAlong.plan(),
    },
    Scenario {
        name: "power-fails-as-leaver-goes",
        about: "the leaver sees a C of the next epoch first; all others restart",
        plan: |_, _, _| Story::PowerFailsAsLeaverGoes.plan(),
    },
    Scenario {
        name: "each-waits-for-the-other",
        about: "an epoch's first C needs the new key",
        plan: |_, _, _| Story::EachWaitsForTheOther.plan(),
    },
    Scenario {
        name: "through-its-own-past",
        about: "who was removed and came back syncs from genesis",
        plan: |_, _, _| Story::ThroughItsOwnPast.plan(),
    },
    Scenario {
        name: "blind-leaver",
        about: "leavers' disks are found years later",
        plan: |_, _, _| Story::BlindLeaver.plan(),
    },
    Scenario {
        name: "newcomer-that-gave-up",
        about: "a liar sends an approved card a day later",
        plan: |_, _, _| Story::NewcomerThatGaveUp.plan(),
    },
    Scenario {
        name: "newcomer-behind-a-firewall",
        about: "only those hear the newcomer who then fall silent",
        plan: |_, _, _| Story::NewcomerBehindAFirewall.plan(),
    },
    Scenario {
        name: "older-card",
        about: "of two renewals the stolen one comes second, then first",
        plan: |_, _, _| Story::OlderCard.plan(),
    },
    Scenario {
        name: "removed-back-removed",
        about: "the approvals of a removal are sent again",
        plan: |_, _, _| Story::RemovedBackRemoved.plan(),
    },
    Scenario {
        name: "lost-renewed-mute",
        about: "a lost record, then new keys without a restart",
        plan: |_, _, _| Story::LostRenewedMute.plan(),
    },
    Scenario {
        name: "years-apart",
        about: "commits for a dropped block, and one break-in after the other",
        plan: |_, _, _| Story::YearsApart.plan(),
    },
    Scenario {
        name: "two-epochs-in-a-second",
        about: "who renews its network key is two epochs behind",
        plan: |_, _, _| Story::TwoEpochsInASecond.plan(),
    },
    Scenario {
        name: "end-that-the-dead-saw",
        about: "those seal who never saw the last epoch",
        plan: |_, _, _| Story::EndThatTheDeadSaw.plan(),
    },
    Scenario {
        name: "one-old-program",
        about: "one validator cannot read the change",
        plan: |_, _, _| Story::OneOldProgram.plan(),
    },
    Scenario {
        name: "mobile-intruder",
        about: "seats recover by the clock, and an intruder breaks into more than f of them",
        plan: |_, _, _| Story::MobileIntruder.plan(),
    },
    Scenario {
        name: "centuries",
        about: "the same for a thousand break-ins; one seed takes minutes",
        plan: |_, _, _| Story::Centuries.plan(),
    },
];

impl Story {
    /// Returns a plan that runs this scripted scenario and has no other faults.
    #[must_use]
    pub fn plan(self) -> Plan {
        Plan { story: Some(self), spares: SPARES, transactions: Some(0), heal_ms: 1, ..Plan::default() }
    }
}

impl World {
    /// Runs a scripted scenario, and then heals any faults that it leaves behind.
    pub(in super::super) fn tell(&mut self, story: Story) -> Step {
        self.silent.extend(self.unseated());
        self.pay(1)?;
        self.settle()?;
        match story {
            Story::Years => self.years(),
            Story::LeaverTookItAlong => self.leaver_took_it_along(),
            Story::PowerFailsAsLeaverGoes => self.power_fails_as_leaver_goes(),
            Story::EachWaitsForTheOther => self.each_waits_for_the_other(),
            Story::ThroughItsOwnPast => self.through_its_own_past(),
            Story::BlindLeaver => self.blind_leaver(),
            Story::NewcomerThatGaveUp => self.newcomer_that_gave_up(),
            Story::NewcomerBehindAFirewall => self.newcomer_behind_a_firewall(),
            Story::OlderCard => self.older_card(),
            Story::RemovedBackRemoved => self.removed_back_removed(),
            Story::LostRenewedMute => self.lost_renewed_mute(),
            Story::YearsApart => self.years_apart(),
            Story::TwoEpochsInASecond => self.two_epochs_in_a_second(),
            Story::EndThatTheDeadSaw => self.end_that_the_dead_saw(),
            Story::OneOldProgram => self.one_old_program(),
            Story::MobileIntruder => self.mobile(1),
            Story::Centuries => self.mobile(1_000),
        }?;
        self.settle()?;
        self.heal()
    }
}
