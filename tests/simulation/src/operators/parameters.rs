//! A change of the chain parameters, as in `docs/operating/parameters.md`.

use super::governance::{self, Proposal};
use super::procedure::persist;
use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{ARCHIVE, Choose, Plan, Settings};
use crate::world::World;
use crate::world::genesis::Genesis;
use crate::world::timeline::{count, fail};
use quorate_kernel::Random;
use quorate_rpc_types::state::ConsensusParams;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::fs;

const FILE: &str = "/tmp/changed-parameters.json";

/// Changes some parameters. It also submits a single approval before the change, and repeats the change afterwards.
#[derive(Serialize, Deserialize)]
pub(super) struct Parameters {
    changes: Settings,
}

impl Activity for Parameters {
    const NAME: &str = "parameters";
    const SHARE: f64 = 0.2;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        // No genesis document has any of these values.
        let changes = vec![
            ("window", random.pick(&[3, 4, 16])),
            ("block_transactions_max", random.pick(&[2, 5, 100])),
            ("timeout_base_ms", random.pick(&[300, 700])),
            ("status_ms", random.pick(&[300, 400])),
            ("batch_wait_ms", random.pick(&[0, 50])),
        ];
        let changes = random.shuffled(changes).into_iter().take(random.pick(&[1, 2, 5]));
        let changes = changes.map(|(name, value)| (name.to_owned(), json!(value))).collect();
        plan.add_sometime(random, 2_000, Self { changes });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        governance::prepare(genesis);
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        let proposal = Proposal::begin(world, format!("--parameters {FILE}"));
        fs::write(FILE, json!(self.changes).to_string())?;
        let archive = world.node(ARCHIVE)?;
        let current = || -> Result<Value> { Ok(json!(archive.client.ask(&ConsensusParams::new())?.value)) };
        let before = persist(world, "reading the parameters", current);
        let mut approved = before.clone();
        self.changes.iter().for_each(|(name, value)| approved[name] = value.clone());
        let after = persist(world, "the change of parameters", || {
            if current()? == before {
                let files = proposal.approve()?.files;
                proposal.submit_alone(&files[0])?;
                let apply = format!("validator apply {} {}", files.join(" "), governance::sender());
                archive.run(&format!("{apply} --rpc {}", archive.url()))?;
            }
            Some(current()?).filter(|after| *after != before).ok_or("the parameters are unchanged".into())
        });
        if after != approved {
            fail("governance", format_args!("the members approved {approved}, but the chain has {after}"));
        }
        count("operator: parameters");
        proposal.replay();
        Ok(())
    }

    fn check(&self, (): (), world: &World, chain: &Chain) -> Result {
        governance::check(world, chain)
    }
}
