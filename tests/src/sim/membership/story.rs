//! Runs that go step by step: each step waits for what it is about, while the seed decides delays and losses as ever.

use super::Step;
use crate::sim::plan::Plan;
use crate::sim::scenario::Scenario;
use crate::sim::world::World;
use serde::{Deserialize, Serialize};

/// Machines beside those of the first validators; they are off until they are to get a seat.
const SPARES: usize = 2;

/// What members and thieves do in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Story {
    /// Seats change, disks are lost, keys are stolen: whatever the seed wants.
    Years,
    /// The leaver holds the only C of its leaving.
    LeaverTookItAlong,
    /// The leaver sees a C of the next epoch first; all others restart.
    PowerFailsAsLeaverGoes,
    /// An epoch's first C needs the new key.
    EachWaitsForTheOther,
    /// Who was removed and came back syncs from genesis.
    ThroughItsOwnPast,
    /// Leavers' disks are found years later.
    BlindLeaver,
    /// A liar sends an approved card a day later.
    NewcomerThatGaveUp,
    /// Only those hear the newcomer who then fall silent.
    NewcomerBehindAFirewall,
    /// Of two renewals the stolen one comes second, then first.
    OlderCard,
    /// The approvals of a removal are sent again.
    RemovedBackRemoved,
    /// A lost record, then new keys without a restart.
    LostRenewedMute,
    /// Commits for a dropped block, and one break-in after the other.
    YearsApart,
    /// Who renews its network key is two epochs behind.
    TwoEpochsInASecond,
    /// Those seal who never saw the last epoch.
    EndThatTheDeadSaw,
    /// One validator cannot read the change.
    OneOldProgram,
    /// Seats recover by the clock, and an intruder breaks into more than f of them.
    MobileIntruder,
    /// The same for a thousand break-ins.
    Centuries,
}

/// A scenario for each, in their order.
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
    /// The plan in which nothing else happens.
    #[must_use]
    pub fn plan(self) -> Plan {
        Plan { story: Some(self), spares: SPARES, transactions: Some(0), heal_ms: 1, ..Plan::default() }
    }
}

impl World {
    /// Plays a story, and heals what it leaves.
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
