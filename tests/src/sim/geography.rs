//! Distance and bandwidth between simulated validators, the latency measurements that nodes take, and the
//! scenarios that use them.

use super::block_interval::BLOCK_INTERVAL;
use super::byzantine::Kind;
use super::checker::Violation;
use super::fault::Fault;
use super::plan::Plan;
use super::random::Random;
use super::scenario::Scenario;
use super::wire::Wire;
use super::world::World;
use quorate_consensus::{Hint, Message};
use quorate_types::codec::encode;
use quorate_types::quorum::Quorum;
use quorate_types::{Block, Transaction};
use std::collections::BTreeMap;

/// The bytes that the transport adds to a message.
const OVERHEAD_BYTES: u64 = 80;
/// The bytes of a shortened transaction id, which a compact proposal lists in place of the transaction.
const SHORT_ID_BYTES: u64 = 16;

/// The nodes' distance and bandwidth, which follow from the scenario and the seed. Only with these do the
/// nodes measure round trips and time how fast their primary includes transactions.
#[derive(Clone, Debug, Default)]
pub(super) struct Geography {
    /// Each node's one-way delay in milliseconds, or 0 where it is left out. A link has the larger delay of its two ends.
    delay_ms: Vec<u64>,
    /// Upload bandwidth of each node over all its links, in bytes per millisecond. 0 means no limit.
    bytes_per_ms: u64,
    /// Assumed size of a transaction in bytes.
    transaction_bytes: u64,
    /// Whether the first primary must be replaced (`true`), or must keep its view (`false`), under the rule
    /// that replaces a slow primary (R60).
    replaces_primary: Option<bool>,
}

impl Geography {
    fn delay_ms(&self, nodes: [usize; 2]) -> u64 {
        nodes.map(|node| self.delay_ms.get(node).copied().unwrap_or(0)).into_iter().max().unwrap_or(0)
    }

    /// Returns the longest time that a message takes on an idle link.
    pub(super) fn longest_ms(&self) -> u64 {
        self.delay_ms.iter().copied().max().unwrap_or(0)
            + self.transaction_bytes.checked_div(self.bytes_per_ms).unwrap_or(0)
    }

    /// Returns the size of a message, and whether it is bulk data, which yields to votes.
    fn weigh(&self, wire: &Wire) -> (u64, bool) {
        let block = |block: &Block| 500 + block.transactions.len() as u64 * self.transaction_bytes;
        match wire {
            Wire::Consensus(message) => match message.get() {
                Message::Proposal(proposal) => {
                    (213 + proposal.block.block().transactions.len() as u64 * SHORT_ID_BYTES, false)
                }
                other => (encode(other).len() as u64, false),
            },
            Wire::Transactions(some) => (some.len() as u64 * self.transaction_bytes, true),
            Wire::Body(body) => (block(&body.found), true),
            Wire::Blocks(blocks) => (blocks.found.iter().map(|one| block(&one.block)).sum(), true),
            _ => (0, false),
        }
    }
}

/// The times in microseconds at which a node's uplink will have sent its queued votes, and all its queued
/// data.
#[derive(Clone, Debug, Default)]
pub(super) struct Uplink {
    votes_us: u64,
    all_us: u64,
    /// For each receiver and kind of bulk data, when the latest such message will have been sent, in
    /// microseconds.
    bulk_us: BTreeMap<(usize, u8), u64>,
}

/// Returns a number for the message's kind of bulk data, or 0 for a message that is always sent.
fn bulk_kind(wire: &Wire) -> u8 {
    match wire {
        Wire::Blocks(_) => 1,
        Wire::Body(_) => 2,
        Wire::Transactions(some) if some.len() > 1 => 3,
        _ => 0,
    }
}

impl World {
    /// Checks whether bulk data would queue behind earlier bulk data for the same node. A real node does not repeat what is still
    /// queued, and waits for one response before it requests the next, whereas a simulated one polls.
    pub(super) fn is_still_queued(&self, from: usize, to: usize, wire: &Wire) -> bool {
        let queued = self.uplinks[from].bulk_us.get(&(to, bulk_kind(wire)));
        queued.is_some_and(|sent_us| *sent_us > 1_000 * self.now_ms)
    }

    /// Queues a message on its sender's uplink, and returns the milliseconds that distance and bandwidth add to its way.
    pub(super) fn travel_ms(&mut self, from: usize, to: usize, wire: &Wire) -> u64 {
        let Some(geography) = &self.geography else { return 0 };
        let (mut bytes, is_bulk) = geography.weigh(wire);
        // A repeated transaction is only announced, unless the receiver lacks it.
        if let (Wire::Transactions(some), Some(executor)) = (wire, self.nodes[to].executor()) {
            let is_new = |one: &&Transaction| !executor.holds(one) && !executor.has_committed(one);
            bytes = 32 * some.len() as u64
                + some.iter().filter(is_new).count() as u64 * geography.transaction_bytes;
        }
        let now_us = 1_000 * self.now_ms;
        let uplink = &mut self.uplinks[from];
        let takes_us = (1_000 * (bytes + OVERHEAD_BYTES)).checked_div(geography.bytes_per_ms).unwrap_or(0);
        uplink.all_us = uplink.all_us.max(now_us) + takes_us;
        if !is_bulk {
            uplink.votes_us = uplink.votes_us.max(now_us) + takes_us;
        }
        let sent_us = if is_bulk { uplink.all_us } else { uplink.votes_us };
        if let kind @ 1.. = bulk_kind(wire) {
            uplink.bulk_us.insert((to, kind), sent_us);
        }
        (sent_us - now_us) / 1_000 + geography.delay_ms([from, to])
    }

    /// Tells a replica its network round-trip time to the nearest quorum of validators, as a real node does.
    pub(super) fn measure_round_trip(&mut self, node: usize) {
        let Some(geography) = &self.geography else { return };
        let mut delays: Vec<_> =
            self.validators(node).into_iter().map(|other| geography.delay_ms([node, other])).collect();
        delays.sort_unstable();
        let needed = delays.iter().take(Quorum::of(delays.len() + 1).q() - 1).next_back();
        if let Some(delay_ms) = needed {
            self.hint(node, Hint::RoundTripMs(2 * delay_ms));
        }
    }

    /// R39: tells a replica whether its primary is down. With random faults, the report is sometimes wrong.
    pub(super) fn check_contact(&mut self, node: usize) {
        let Some(geography) = &self.geography else { return };
        let is_wrong = geography.replaces_primary.is_none() && self.random.chance(10);
        let is_down = self.primary_of(node).is_some_and(|primary| self.nodes[primary].process.is_none());
        self.hint(node, Hint::PrimaryUnreachable(is_down != is_wrong));
    }

    fn primary_of(&self, node: usize) -> Option<usize> {
        let replica = self.nodes[node].replica()?;
        self.roster.nodes(replica.epoch()).nth(usize::from(replica.primary().0))
    }

    /// Offers a new transaction to a replica as a probe, with which a backup times how fast the primary
    /// includes it in a block (R60). Sends it to the primary if the replica takes it.
    pub(super) fn offer_probe(&mut self, node: usize, transaction: &Transaction) {
        let now = self.nodes[node].now(self.now_ms);
        let Some(process) = self.nodes[node].process.as_mut().filter(|_| self.geography.is_some()) else {
            return;
        };
        if process.executor.is_next(transaction)
            && process.replica.probe(now, transaction.id())
            && let Some(primary) = self.primary_of(node)
        {
            self.send(node, primary, Wire::Transactions([transaction.clone()].into()));
        }
    }

    /// Checks that the first primary was replaced if and only if the scenario requires it (R60).
    pub(super) fn check_primary(&self) -> Result<(), Violation> {
        match (self.geography.as_ref().and_then(|geography| geography.replaces_primary), self.outcome.view) {
            (Some(true), 0) => {
                Err(Violation("R60: a primary that is far slower than the backups stays in office".into()))
            }
            (Some(false), view @ 1..) => {
                Err(Violation(format!("R60: a good primary was replaced, and the view is now {view}")))
            }
            _ => Ok(()),
        }
    }
}

/// Random faults between distant validators with limited bandwidth.
pub(super) const CONTINENTS: Scenario = Scenario {
    name: "continents",
    about: "random faults on long links of limited bandwidth",
    plan: Plan::random,
};
/// The scenario with a primary that is slow but stays within the timeout.
pub(super) const DISTANT_PRIMARY: Scenario =
    Scenario { name: "distant-primary", about: "R60: it must be replaced", plan: |_, _, _| quiet() };
/// The scenario with a primary that only some validators see as slow, or only briefly.
pub(super) const GOOD_PRIMARY: Scenario = Scenario {
    name: "good-primary",
    about: "R60: f validators and brief delays must not depose it",
    plan: good_primary,
};

impl Geography {
    /// Draws the nodes' distances and bandwidth of a scenario with `n` validators and this plan, if the
    /// scenario has one.
    pub(super) fn of(scenario: Scenario, random: &mut Random, n: usize, plan: &Plan) -> Option<Self> {
        match scenario.name {
            name if name == CONTINENTS.name => Some(Self::continents(random, n, plan.spares)),
            name if name == DISTANT_PRIMARY.name => {
                let delay = |node| if node == 0 { random.between(75, 100) } else { random.between(1, 5) };
                Some(Self {
                    delay_ms: (0..n).map(delay).collect(),
                    replaces_primary: Some(true),
                    ..Self::default()
                })
            }
            name if name == BLOCK_INTERVAL.name => {
                Some(Self { delay_ms: vec![2; n], replaces_primary: Some(false), ..Self::default() })
            }
            name if name == GOOD_PRIMARY.name => {
                let distant = 1..=Quorum::of(n).f() - plan.byzantine.len();
                let delay = |node| if distant.contains(&node) { random.between(20, 60) } else { 2 };
                Some(Self {
                    delay_ms: (0..n).map(delay).collect(),
                    replaces_primary: Some(false),
                    ..Self::default()
                })
            }
            _ => None,
        }
    }

    fn continents(random: &mut Random, n: usize, spares: usize) -> Self {
        let farthest_ms = random.between(5, 100);
        let transaction_bytes: u64 = [200, 2_000, 16_000][random.below(3) as usize];
        Self {
            delay_ms: (0..n + spares).map(|_| random.between(1, farthest_ms)).collect(),
            // A transaction for every peer occupies an uplink for up to 40 ms.
            bytes_per_ms: n as u64 * random.between(25, 250) * transaction_bytes.div_ceil(1_000),
            transaction_bytes,
            replaces_primary: None,
        }
    }
}

/// Returns a plan that runs for two minutes without a fault.
fn quiet() -> Plan {
    Plan { heal_ms: 120_000, loyal: true, ..Plan::default() }
}

/// Returns a fault plan under which a good primary must keep its view. Up to f backups demand a new view, and
/// the rest of those f are distant. For a moment, all links to the primary are slow too.
fn good_primary(random: &mut Random, n: usize, f: usize) -> Plan {
    let liars = random.between(0, f as u64) as usize;
    let at_ms = random.between(5_000, 100_000);
    let slow = |node| (at_ms, Fault::SlowLink { nodes: [0, node], delay_ms: 100, for_ms: 8_000 });
    Plan {
        faults: (1..n).map(slow).collect(),
        byzantine: (n - liars..n).map(|node| (node, Kind::AskStorm)).collect(),
        ..quiet()
    }
}
