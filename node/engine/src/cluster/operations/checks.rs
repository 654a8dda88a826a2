//! The invariants that hold after every action of a cluster test script.

use super::consortium::{Consortium, PAYER, payment};
use super::model::{QUORUM, validators};
use super::script::Keeps;
use crate::cluster::invariants;
use crate::cluster::settings::patience;
use quorate_rpc_client::types::node::{Health, HealthStatus};
use quorate_types::Height;
use std::time::{Duration, Instant};

/// How long the nodes' health verdicts get to agree before the validators are given another block to vote on.
const VERDICT_PATIENCE: Duration = Duration::from_secs(2);

impl Consortium {
    pub(super) async fn check(&mut self) {
        let began = Instant::now();
        loop {
            // Payments commit whenever a quorum of voting validators is connected. Otherwise one waits, and views fail.
            match self.model.has_quorum() {
                true => self.pay().await,
                false => self.offer(&self.sign(PAYER, self.nonce(PAYER), payment())).await,
            }
            self.wait_until_level().await;
            let are_all_true = |this: &Self| {
                this.machines
                    .iter()
                    .filter_map(|machine| machine.health())
                    .all(|health| this.is_true(&health))
            };
            if self.within(VERDICT_PATIENCE, are_all_true).await {
                break;
            }
            if began.elapsed() > patience() {
                self.fail("every node's verdict agrees with the true state of the network").await;
            }
        }
        for (node, _) in self.doors.all() {
            self.check_proposals(node);
            self.check_retention(node);
        }
    }

    /// Checks whether a node's health report (`quorate why`) agrees with the test's model of which validators
    /// can vote.
    fn is_true(&self, health: &Health) -> bool {
        let voters = self.model.voters();
        let is_absent = |validator: usize| {
            health.absent.iter().any(|absent| usize::from(absent.validator.0) == validator)
        };
        let certain: Vec<_> = validators().filter(|validator| !self.model.is_doubtful(*validator)).collect();
        let (voting, others): (Vec<usize>, Vec<usize>) =
            certain.iter().partition(|validator| voters.contains(validator));
        // Without new blocks, a validator that has missed the last ones has no chance to show that it votes again.
        let names_no_voter = !self.model.has_quorum() || !voting.iter().any(|voter| is_absent(*voter));
        let status_fits = match health.status {
            HealthStatus::NoQuorum => voting.len() < QUORUM,
            HealthStatus::Ok => others.is_empty(),
            HealthStatus::Degraded | HealthStatus::RecordLost => {
                validators().count() - others.len() >= QUORUM
            }
            HealthStatus::CatchingUp | HealthStatus::Halted => false,
        };
        names_no_voter && others.iter().all(|other| is_absent(*other)) && status_fits
    }

    /// Returns the value of a running node's metric, or 0 if it has none yet.
    pub(super) fn metric(&self, node: usize, name: &str) -> u64 {
        let text = (self.doors.get(node).unwrap().metrics.0)();
        text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).unwrap_or(0)
    }

    /// Asserts that a node has seen no invalid proposal. The attacker proposes nothing, so an invalid one
    /// would come from an honest primary.
    pub(super) fn check_proposals(&self, node: usize) {
        let invalid = self.metric(node, "quorate_invalid_proposals_total");
        assert_eq!(
            invalid, 0,
            "seed {}: node {node} has rejected the proposal of an honest primary",
            self.seed
        );
    }

    /// Asserts that a node still has every block that it once had and that its retention settings cover.
    fn check_retention(&mut self, node: usize) {
        let reader = self.doors.get(node).unwrap().reader.clone();
        let (first, tip) = (reader.first_block(), reader.tip().height);
        let expired_up_to = match self.keeps[node] {
            Keeps::All | Keeps::TenYears => 0,
            Keeps::Last(blocks) => self.ledger().tip().height.0.saturating_sub(blocks),
        };
        if let Some(before) = self.held[node].replace(first..=tip) {
            for height in (before.start().0.max(expired_up_to + 1)..=before.end().0).map(Height) {
                let is_there = reader.header(height).is_ok_and(|header| header.is_some());
                assert!(
                    is_there,
                    "seed {}: node {node} ({:?}) has lost block {height}",
                    self.seed, self.keeps[node]
                );
            }
        }
    }

    /// Checks that all nodes have one chain and are healthy, and stops them. Returns the chain's height.
    pub(super) async fn finish(mut self) -> u64 {
        let tips =
            |this: &Self| this.doors.all().iter().map(|(_, view)| view.reader.tip()).collect::<Vec<_>>();
        let agree = |this: &Self| tips(this).windows(2).all(|pair| pair[0].block == pair[1].block);
        self.until("all nodes have the same last block", agree).await;
        invariants::is_whole(&self.doors, Some(self.model.byzantine)).await;
        let height = self.ledger().tip().height.0;
        for node in 0..self.machines.len() {
            self.stop(node, false).await;
        }
        height
    }
}
