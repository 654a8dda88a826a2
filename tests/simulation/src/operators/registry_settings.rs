//! The votes for a minimum block interval and for larger contracts, as in `docs/operating/parameters.md`.

use super::governance::{self, Proposal};
use super::procedure::persist;
use super::protocol_version::vote_for_version_4;
use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::timeline::{count, fail, sleep_ms};
use quorate_kernel::Random;
use quorate_rpc_types::system_state::RegistrySettings;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ops::RangeInclusive;

/// The time by which two timestamps may be too close, because the node's clocks count whole milliseconds.
const ROUNDING_MS: u64 = 5;

/// Takes the chain to protocol version 4, and votes for the code size and then for each block interval in turn.
#[derive(Serialize, Deserialize)]
pub(super) struct Limits {
    code_bytes_max: u64,
    block_intervals_ms: Vec<u64>,
    /// The time for which each interval stays.
    for_ms: u64,
    /// Whether the primary must stay and keep each interval. That needs a plan without faults and without full blocks.
    is_undisturbed: bool,
}

impl Activity for Limits {
    const NAME: &str = "registry_settings";
    const SHARE: f64 = 0.1;
    /// Each interval, and the heights of the blocks that were committed under it.
    type Record = Vec<(u64, RangeInclusive<Height>)>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        // The interval that stays is short, because the final checks and some workloads commit one transaction at a time.
        let block_intervals_ms = vec![random.pick(&[200, 500, 1_000]), random.pick(&[0, 50, 100])];
        let code_bytes_max = random.pick(&[24_577, 49_152, 131_072]);
        let for_ms = random.between(500, 4_000);
        let step = Self { code_bytes_max, block_intervals_ms, for_ms, is_undisturbed: false };
        plan.add(random.below(3_000), step);
    }

    fn run(&self, world: &World) -> Result<Self::Record> {
        let height =
            || persist(world, "reading the height", || Ok(world.node(ARCHIVE)?.client.status()?.height));
        vote_for_version_4(world, || world.validators());
        vote(world, "code_bytes_max", self.code_bytes_max);
        let mut record = Vec::new();
        for &interval_ms in &self.block_intervals_ms {
            vote(world, "block_interval_ms", interval_ms);
            // The primary may have begun the next block before it committed the vote.
            let first = height().next();
            sleep_ms(self.for_ms);
            record.push((interval_ms, first..=height()));
        }
        Ok(record)
    }

    fn check(&self, record: Self::Record, _: &World, chain: &Chain) -> Result {
        if !self.is_undisturbed {
            return Ok(());
        }
        for pair in chain.blocks.windows(2) {
            let [parent, child] = [&pair[0], &pair[1]].map(|block| &block.view.block.header);
            if parent.proposer != child.proposer {
                fail("block-interval", format_args!("block {} has a new primary", child.height));
            }
            let has_both = |heights: &RangeInclusive<Height>| {
                heights.contains(&parent.height) && heights.contains(&child.height)
            };
            let Some((interval_ms, _)) = record.iter().find(|(_, heights)| has_both(heights)) else {
                continue;
            };
            let apart_ms = child.timestamp_ms.0 - parent.timestamp_ms.0;
            if apart_ms + ROUNDING_MS < *interval_ms {
                let text = format!("block {} follows after {apart_ms} ms of {interval_ms} ms", child.height);
                fail("block-interval", text);
            }
            count(format_args!("block interval: kept {interval_ms} ms"));
        }
        Ok(())
    }
}

/// Has the members set one of the registry's settings with `quorate validator approve`.
fn vote(world: &World, name: &str, value: u64) {
    let proposal = Proposal::begin(world, format!("--{} {value}", name.replace('_', "-")));
    persist(world, &format!("the vote for {name}"), || {
        let archive = world.node(ARCHIVE)?;
        let is_set = || -> Result<bool> {
            Ok(json!(archive.client.ask(&RegistrySettings::new())?.value)[name] == value)
        };
        if !is_set()? {
            let apply =
                format!("validator apply {} {}", proposal.approve()?.files.join(" "), governance::sender());
            archive.run(&format!("{apply} --rpc {}", archive.url()))?;
        }
        if is_set()? { Ok(()) } else { Err("the setting is unchanged".into()) }
    });
    count(format_args!("operator: {name}"));
}
