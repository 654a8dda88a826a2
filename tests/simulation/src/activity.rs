//! The interface that all workloads, operators and faults share.

use crate::checks::chain::Chain;
use crate::plan::{Plan, Step};
use crate::world::World;
use crate::world::genesis::Genesis;
use crate::{Result, faults, operators, workloads};
use quorate_kernel::Random;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// A workload, an operator or a fault. Its fields are the parameters of one step.
///
/// A step must not depend on another, because shrinking drops each of them alone.
pub trait Activity: Serialize + DeserializeOwned + 'static {
    /// The name of the activity in plans.
    const NAME: &'static str;
    /// The share of the seeds with four validators that enable the activity.
    const SHARE: f64;
    /// The share of the much cheaper seeds with one validator that enable the activity. It is 0 if that needs more nodes.
    const LONE_SHARE: f64 = 1.5 * Self::SHARE;
    /// The data that [`Self::run`] passes to [`Self::check`].
    type Record: Send;

    /// Adds random steps to the plan, and changes its setup if they need that.
    fn generate(random: &mut Random, plan: &mut Plan);

    /// Adds accounts, settings and files. The nodes have their keys, but the genesis document does not exist yet.
    fn prepare(&self, _world: &World, _genesis: &mut Genesis) -> Result {
        Ok(())
    }

    /// Carries the step out on its own thread. A workload returns soon after [`World::is_over`]. A fault or an
    /// operator returns when the network can recover.
    fn run(&self, world: &World) -> Result<Self::Record>;

    /// Checks the record against the final chain. The nodes are healthy and still running.
    fn check(&self, _record: Self::Record, _world: &World, _chain: &Chain) -> Result {
        Ok(())
    }
}

/// A call of [`Activity::check`] that waits for the final chain.
pub(crate) type FinalCheck = Box<dyn FnOnce(&World, &Chain) -> Result + Send>;

/// An [`Activity`] without its type, for the lists of all activities.
pub(crate) struct Kind {
    pub(crate) name: &'static str,
    pub(crate) share: f64,
    pub(crate) lone_share: f64,
    pub(crate) generate: fn(&mut Random, &mut Plan),
    /// Parses the parameters of a step, and serialises them again.
    pub(crate) round_trip: fn(&Step) -> Result<Value>,
    pub(crate) prepare: fn(&Step, &World, &mut Genesis) -> Result,
    pub(crate) run: fn(&Step, &World) -> Result<FinalCheck>,
}

impl Kind {
    pub(crate) const fn of<A: Activity + Send>() -> Self {
        Self {
            name: A::NAME,
            share: A::SHARE,
            lone_share: A::LONE_SHARE,
            generate: A::generate,
            round_trip: |step| Ok(json!(A::deserialize(&step.with)?)),
            prepare: |step, world, genesis| A::deserialize(&step.with)?.prepare(world, genesis),
            run: |step, world| {
                let activity = A::deserialize(&step.with)?;
                let record = activity.run(world)?;
                Ok(Box::new(move |world, chain| activity.check(record, world, chain)))
            },
        }
    }

    pub(crate) fn all() -> impl Iterator<Item = &'static Self> {
        workloads::KINDS.iter().chain(operators::KINDS).chain(faults::KINDS)
    }

    pub(crate) fn named(name: &str) -> Result<&'static Self> {
        Self::all().find(|kind| kind.name == name).ok_or_else(|| {
            let names: Vec<_> = Self::all().map(|kind| kind.name).collect();
            format!("there is no activity {name:?}, only {}", names.join(", ")).into()
        })
    }

    /// Returns a step of this activity, unless it needs a previous release that is missing.
    pub(crate) fn example(&self, has_previous: bool) -> Option<Step> {
        let plans = (0..100).map(|seed| Plan::generate(seed, has_previous, &[self.name.to_owned()]));
        plans.flat_map(|plan| plan.steps).find(|step| step.run == self.name)
    }
}
