//! Changes of the validator set, as in `docs/operating/add-validator.md` and `remove-validator.md`.

use super::governance::{self, Proposal};
use super::procedure::{first_start_options, persist};
use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::recovery;
use crate::plan::{ARCHIVE, Choose, NodePlan, Plan};
use crate::world::World;
use crate::world::genesis::{GENESIS, Genesis};
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, retry};
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use std::fs;

const NEWCOMER: &str = "newcomer";

/// Adds a new node, removes the [victim](Plan::victim), or does both in one change. No other validator may leave,
/// because three validators tolerate no faulty one.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Membership {
    Add,
    Remove,
    Replace,
}

impl Activity for Membership {
    const NAME: &str = "membership";
    const SHARE: f64 = 0.18;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let choices: [&[Self]; 4] =
            [&[Self::Add], &[Self::Remove], &[Self::Replace], &[Self::Add, Self::Remove]];
        for change in random.pick(&choices) {
            plan.add_sometime(random, 3_000, *change);
        }
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        governance::prepare(genesis);
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        let victim = world.node(&world.plan.victim())?;
        let _leaving = (*self != Self::Add).then(|| victim.suffer(Fault::Reconfigured));
        match self {
            Self::Add => join(world, "")?,
            Self::Remove => remove(world, victim)?,
            Self::Replace => join(world, &format!("--for {}", victim.name))?,
        }
        count(format_args!("operator: {self:?} a validator"));
        if *self != Self::Add {
            victim.retire();
        }
        Ok(())
    }

    fn check(&self, (): (), world: &World, chain: &Chain) -> Result {
        let victim = world.plan.victim();
        let left = (*self != Self::Add).then_some(&*victim);
        let joined = (*self != Self::Remove).then_some(NEWCOMER);
        let epochs = retry(recovery::limit(world), || world.epochs())?;
        let changes = epochs.iter().filter_map(|epoch| epoch.change.as_ref());
        let as_approved = changes.filter(|change| {
            change.left.as_ref().map(|old| &*old.name) == left
                && change.joined.as_ref().map(|new| &*new.name) == joined
        });
        let has = |name: &str| epochs[0].names.iter().any(|member| member == name);
        if as_approved.count() != 1 || left.is_some_and(has) || !joined.is_none_or(has) {
            fail(
                "governance",
                format_args!("the members approved {self:?} once, but the chain has {epochs:?}"),
            );
        }
        governance::check(world, chain)
    }
}

fn join(world: &World, replacement: &str) -> Result {
    let mut planned = NodePlan::generate(&mut world.random(NEWCOMER), NEWCOMER);
    // A node that prunes could choose state sync, which leaves gaps in its history.
    planned.keep_all_blocks();
    let newcomer = world.add_node(&planned, None)?;
    let _joining = newcomer.suffer(Fault::Reconfigured);
    newcomer.create_validator_keys()?;
    fs::copy(GENESIS, newcomer.home.join("genesis.json"))?;
    let proposal = Proposal::begin(world, format!("{}/card.json {replacement}", newcomer.home.display()));
    persist(world, "adding a validator", || {
        if newcomer.is_validator(world)? {
            return Ok(());
        }
        let approvals = proposal.approve()?;
        if !newcomer.is_in_service() {
            newcomer.set_start_options(&first_start_options(world)?);
            newcomer.start();
            retry(recovery::limit(world), || newcomer.client.live())?;
        }
        let mut line = format!("validator join {} --home .", approvals.files.join(" "));
        approvals.missing.iter().for_each(|member| line += &format!(" --without {member}"));
        newcomer.run(&format!("{line} {} --rpc {}", governance::sender(), newcomer.url())).map(drop)
    });
    proposal.replay();
    Ok(())
}

fn remove(world: &World, leaver: &Node) -> Result {
    let archive = world.node(ARCHIVE)?;
    let proposal = Proposal::begin(world, format!("--remove {}", leaver.name));
    persist(world, "removing a validator", || {
        if !leaver.is_validator(world)? {
            return Ok(());
        }
        let files = proposal.approve()?.files;
        proposal.submit_alone(&files[0])?;
        let line = format!("validator remove {} {}", leaver.name, files.join(" "));
        archive.run(&format!("{line} {} --rpc {}", governance::sender(), archive.url())).map(drop)
    });
    proposal.replay();
    Ok(())
}
