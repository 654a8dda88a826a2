//! Private records in one collection, through the SDK.
//!
//! Three nodes run vaults. The first two organisations are always members, and the third is an outsider, a member,
//! or one after the other. The client in `client.rs` records what it writes and reads. `model.rs` judges each read
//! by the final chain, and `final_state.rs` checks what the vaults and the disks hold in the end.

mod client;
mod final_state;
mod model;

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::world::genesis::Genesis;
use crate::world::suffering::Fault;
use crate::world::vaults::organisation;
use crate::world::{World, block_on};
use client::{History, Session};
use model::Model;
use quorate_kernel::Random;
use quorate_sdk::private::Fields;
use quorate_types::TimestampMs;
use quorate_types::codec::{List, Text};
use quorate_types::private::{Member, Terms};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The account that sends all transactions, and for which the vaults sign their receipts.
pub const ACCOUNT: &str = "private-records";
/// The text in every record's field names and values, which no disk and no log may contain.
const SECRET: &str = "~confidential~";

/// One client that puts, replaces, gets, lists, searches and erases records through all vaults.
#[derive(Serialize, Deserialize)]
pub struct PrivateRecords {
    nodes: [String; 3],
    third_is_member: bool,
    copies: u8,
    erasers: u8,
    lifetime_ms: u64,
    change: Option<Change>,
    longest_pause_ms: u64,
}

/// New terms, with which the third organisation joins or leaves.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Change {
    at_ms: u64,
    reads_old_records: bool,
}

/// Returns the nodes that run vaults. The first two are always members.
pub fn vault_nodes(plan: &Plan) -> Vec<String> {
    let step = plan.steps.iter().find(|step| step.run == PrivateRecords::NAME);
    step.and_then(|step| Vec::deserialize(&step.with["nodes"]).ok()).unwrap_or_default()
}

/// Returns the fields of a record, which differ for each name.
pub fn fields(name: &str, filler_bytes: usize) -> Fields {
    Fields::from_iter([(SECRET, format!("{SECRET}{name}")), ("filler", "x".repeat(filler_bytes))])
}

impl Activity for PrivateRecords {
    const NAME: &str = "private_records";
    const SHARE: f64 = 0.08;
    const LONE_SHARE: f64 = 0.0;
    type Record = History;

    /// Adds the step unless the plan has it, so that the operators of vaults can call this too.
    fn generate(random: &mut Random, plan: &mut Plan) {
        if !vault_nodes(plan).is_empty() {
            return;
        }
        let names = random.shuffled(plan.names());
        let change = Change { at_ms: random.below(LENGTH_MS), reads_old_records: random.chance(0.5) };
        let step = Self {
            nodes: std::array::from_fn(|index| names[index].clone()),
            third_is_member: random.chance(0.4),
            copies: random.pick(&[1, 2, 2, 2]),
            erasers: random.pick(&[1, 2]),
            lifetime_ms: random.pick(&[0, 0, 2_000, 6_000]),
            change: random.chance(0.6).then_some(change),
            longest_pause_ms: random.between(600, 1_200),
        };
        plan.add(0, step);
    }

    fn prepare(&self, world: &World, genesis: &mut Genesis) -> Result {
        genesis.add_account(ACCOUNT, "admin,member");
        let collection = self.first_terms()?.id();
        self.nodes.iter().try_for_each(|name| world.add_vault(name, collection))
    }

    fn run(&self, world: &World) -> Result<History> {
        block_on(async { Session::new(self, world)?.run().await })
    }

    fn check(&self, history: History, world: &World, chain: &Chain) -> Result {
        let clock_error = Duration::from_hours(world.has_ever_suffered(&[Fault::Clock]).into());
        let model = Model::new(history.written, chain, clock_error);
        history.reads.iter().for_each(|read| model.check(read));
        final_state::check(world, &model)
    }
}

impl PrivateRecords {
    fn first_terms(&self) -> Result<Terms> {
        self.terms(1, self.third_is_member.then_some(TimestampMs::ZERO))
    }

    /// Returns terms in which the third organisation reads the records since the given time, if it is a member.
    fn terms(&self, version: u32, third_since_ms: Option<TimestampMs>) -> Result<Terms> {
        let times = [Some(TimestampMs::ZERO), Some(TimestampMs::ZERO), third_since_ms];
        let member = |(name, since_ms): (&String, Option<TimestampMs>)| {
            Some(Member { organisation: organisation(name), writes: true, since_ms: since_ms? })
        };
        let mut members: Vec<_> = self.nodes.iter().zip(times).filter_map(member).collect();
        members.sort_by_key(|member| member.organisation);
        Ok(Terms {
            name: Text::new("records")?,
            version,
            members: List::new(members)?,
            copies: self.copies,
            erasers: self.erasers,
            lifetime_ms: self.lifetime_ms,
            until_ms: TimestampMs(u64::MAX >> 16),
        })
    }
}
