//! Thirteen scripted scenarios of validator set changes, each of which fails without one particular protocol
//! rule. The sixth has two parts. They work for any number of validators. D is the last validator, E is a new
//! one, and Z is a group as large as a quorum can spare, so every other validator is needed while Z is
//! silent.

use super::Step;
use super::links::{ALL, of};
use super::verbs::{MOMENT_MS, PAUSE_MS, dispensable};
use crate::sim::byzantine::Kind;
use crate::sim::checker::Violation;
use crate::sim::gap::{CHAIN, COMMIT, NEW_VIEW, PREPARE, PROPOSAL, VIEW_CHANGE};
use crate::sim::roster::Change;
use crate::sim::settings::TIMEOUT_BASE_MS;
use crate::sim::world::World;
use quorate_consensus::Replica;
use quorate_journal::PowerLoss;
use quorate_types::{Epoch, View};

/// Fails the scenario unless it has reached the intended situation, because it would otherwise test nothing.
fn as_told(holds: bool, what: &str) -> Step {
    if holds { Ok(()) } else { Err(Violation(format!("script: it is not so that {what}"))) }
}

impl World {
    /// Returns the scenario's roles: the last validator D, the new validator E, and the group Z that a quorum
    /// can spare.
    fn cast(&self) -> (usize, usize, Vec<usize>) {
        let n = self.settings.replicas;
        (n - 1, n, (n - 1 - dispensable(n)..n - 1).collect())
    }

    /// Scenario 1: validator D is replaced, and only D has the commit certificate of that change. The group
    /// Z, as many validators as a quorum can spare, is silent.
    pub(super) fn leaver_took_it_along(&mut self) -> Step {
        let (d, e, z) = self.cast();
        self.reseat(Some(d), Some(e))?;
        self.switch_off(&z);
        self.members.links.hold(COMMIT | CHAIN, of(&[d]), ALL);
        self.until_changed()?;
        self.pass(MOMENT_MS)?;
        self.members.links.release();
        as_told(self.up().all(|node| node.index == d || self.epoch(node.index) == Epoch(0)), "only D knows")
    }

    /// Scenario 2: only the group Z (as many validators as a quorum can spare) assembles the next epoch's
    /// first commit certificate. Z sends it to the replaced validator D and falls silent. D is switched off,
    /// and all nodes lose power.
    pub(super) fn power_fails_as_leaver_goes(&mut self) -> Step {
        let (d, e, z) = self.cast();
        self.reseat(Some(d), Some(e))?;
        self.members.links.hold(
            PROPOSAL | PREPARE | COMMIT | VIEW_CHANGE | NEW_VIEW | CHAIN,
            of(&z),
            !of(&[d]),
        );
        self.members.links.hold_since(Epoch(1), COMMIT, ALL, !of(&z));
        self.until("D goes", |world| world.is_silent(d))?;
        self.switch_off(&z);
        as_told(self.up().all(|node| node.replica().is_some_and(Replica::is_opening)), "no other has a C")?;
        for node in self.seated() {
            self.crash_with(node, MOMENT_MS, PowerLoss::Drop);
        }
        self.members.links.release();
        Ok(())
    }

    /// Scenario 3: validator D rotates its keys while the group Z (as many validators as a quorum can spare)
    /// is silent, so the next epoch's first commit certificate needs the vote of D's new key.
    pub(super) fn each_waits_for_the_other(&mut self) -> Step {
        let (d, _, z) = self.cast();
        self.switch_off(&z);
        self.renew(d);
        self.until_changed()
    }

    fn removed_and_back(&mut self, node: usize) -> Step {
        self.reseat(Some(node), None)?;
        self.settle()?;
        self.reseat(None, Some(node))?;
        self.settle()
    }

    /// Scenario 4: validator D is removed, added again, and loses its disk. With new keys, it syncs from
    /// genesis through all those changes.
    pub(super) fn through_its_own_past(&mut self) -> Step {
        let (d, ..) = self.cast();
        self.removed_and_back(d)?;
        self.lose_disk(d)?;
        self.renew(d);
        Ok(())
    }

    /// Scenario 5: a quorum of the original validators leaves one by one, and an attacker obtains each one's
    /// disk.
    pub(super) fn blind_leaver(&mut self) -> Step {
        let (_, mut newcomer, _) = self.cast();
        for node in 0..self.roster.set(Epoch(0)).quorum().q() {
            self.reseat(Some(node), Some(newcomer))?;
            self.settle()?;
            self.find_disk(node)?;
            newcomer = node;
        }
        Ok(())
    }

    /// Scenario 6a: the new validator E is approved but withdraws. A Byzantine primary proposes its admission
    /// anyway.
    pub(super) fn newcomer_that_gave_up(&mut self) -> Step {
        self.break_into(0, Kind::DoubleVoter)?;
        self.give_up(self.cast().1)
    }

    /// Scenario 6b: the new validator E is to replace D, but only the group Z (as many validators as a quorum
    /// can spare) can reach E. Then Z falls silent.
    pub(super) fn newcomer_behind_a_firewall(&mut self) -> Step {
        let (d, e, z) = self.cast();
        let deaf: Vec<_> = (0..d).filter(|node| !z.contains(node)).collect();
        self.try_behind_firewall((d, e), &deaf, &z)
    }

    /// Scenario 7: validator D signs two key rotations, and the machine with the older one is stolen. The
    /// stolen rotation is submitted once after the other, and once before it.
    pub(super) fn older_card(&mut self) -> Step {
        let (d, ..) = self.cast();
        self.lose_card(d);
        self.renew(d);
        self.settle()?;
        self.leap(PAUSE_MS);
        self.replay()?;
        let older = self.lose_card(d);
        let newer = Change { joins: Some(self.make_key(d)), ..older };
        let void = self.paper(newer, self.time_at(d));
        // No rule can reject it. The validator counts as faulty until its member has rotated the keys again.
        self.order(older, false);
        self.until_level()?;
        self.submit(0, self.transaction(&void).as_slice())?;
        self.pass(2 * TIMEOUT_BASE_MS)?;
        self.order(newer, true);
        Ok(())
    }

    /// Scenario 8: validator D is removed and added again. An attacker replays the approvals of the removal.
    pub(super) fn removed_back_removed(&mut self) -> Step {
        self.removed_and_back(self.cast().0)?;
        self.replay()
    }

    /// Scenario 9: validator D detects that it has lost its vote log, and rotates its keys without a restart.
    /// Its vote is then needed for a quorum.
    pub(super) fn lost_renewed_mute(&mut self) -> Step {
        let (d, _, z) = self.cast();
        self.restore_backup(d)?;
        as_told(self.nodes[d].replica().is_some_and(Replica::has_lost_record), "D knows of its loss")?;
        self.renew(d);
        self.settle()?;
        self.switch_off(&z);
        self.pay(1)
    }

    /// Scenario 10: some validators sign Commits for a block that the next view drops. An attacker later
    /// breaks into the validators whose signatures are missing, each after the previous one has recovered.
    pub(super) fn years_apart(&mut self) -> Step {
        let n = self.settings.replicas;
        let few = self.cast().2;
        let height = self.checker.height().next();
        self.members.links.hold(PREPARE, ALL, !of(&few));
        self.pay(1)?;
        self.until("a few sign Commits", |world| world.checker.commits_at(height) == few.len())?;
        self.switch_off(&few);
        let has_moved =
            |world: &Self| world.up().all(|node| node.replica().is_some_and(|one| one.view() > View::ZERO));
        self.until("the view changes", has_moved)?;
        self.members.links.release();
        self.settle()?;
        self.switch_on(&few)?;
        for node in (0..n).filter(|node| !few.contains(node)).take(n - 2 * few.len()) {
            self.settle()?;
            self.break_into(node, Kind::Silent)?;
            self.recover(node)?;
        }
        Ok(())
    }

    /// Scenario 11: the keys of validator D and then of another are rotated while D is offline. D returns
    /// with its network key of two epochs ago.
    pub(super) fn two_epochs_in_a_second(&mut self) -> Step {
        let (d, ..) = self.cast();
        self.members.links.is_strict = true;
        self.switch_off(&[d]);
        for node in [d, 0] {
            self.renew(node);
            self.settle()?;
        }
        self.switch_on(&[d])
    }

    /// Scenario 12: E replaces validator B, and a quorum with E certifies a block. B and the other survivors,
    /// which never saw that epoch, then attempt disaster recovery, which starts a new chain from their last
    /// blocks.
    pub(super) fn end_that_the_dead_saw(&mut self) -> Step {
        let (d, e, z) = self.cast();
        let b = 1;
        let mut survivors = (0..=z.len()).collect::<Vec<_>>();
        self.reseat(Some(b), Some(e))?;
        self.members.links.hold(COMMIT | CHAIN, ALL, of(&survivors));
        self.until_changed()?;
        self.until("the next epoch has a block", |world| {
            world.checker.height() > world.contexts[1].start_height
        })?;
        as_told(!self.succeed(&survivors)?, "the seals are too few")?;
        survivors.push(d);
        as_told(self.succeed(&survivors)?, "one more is enough")?;
        self.members.links.release();
        Ok(())
    }

    /// Scenario 13: validator D runs an old release that cannot decode validator set changes. While the group
    /// Z (as many validators as a quorum can spare) is silent, a change waits without harm. Once it commits,
    /// D halts before that block until it is upgraded.
    pub(super) fn one_old_program(&mut self) -> Step {
        let (d, _, z) = self.cast();
        self.members.links.old_program = Some(d);
        self.switch_off(&z);
        self.renew(1);
        self.pass(MOMENT_MS)?;
        self.pay(1)?;
        self.until("a payment is committed", |world| {
            world.up().all(|node| node.committed() == world.transactions)
        })?;
        if self.outcome.view > 0 {
            return Err(self.stall("a change that no quorum can read holds up payments for a view"));
        }
        self.switch_on(&z)?;
        self.pay(1)?;
        self.until_changed()?;
        self.pass(2 * TIMEOUT_BASE_MS)?;
        as_told(self.epoch(d) == Epoch(0), "D stops before the change")?;
        self.switch_off(&[d]);
        self.members.links.old_program = None;
        self.switch_on(&[d])
    }
}
