//! A campaign that mixes the events of a network's life: governance, key rotation, pruning, state transfer, wrong clocks,
//! restored disks, long outages and a Byzantine validator.
//!
//! A seed determines a script of actions. Their effects overlap, because a stopped node or a wrong clock stays so until a later
//! action ends it. A model tracks which validators can vote, and the invariants are checked against it after every action.
//!
//! ```console
//! $ QUORATE_SEEDS=1000 QUORATE_JOBS=8 cargo test --release -p quorate-engine operations::any_mix -- --nocapture
//! $ QUORATE_SEED=17 cargo test --release -p quorate-engine operations::any_mix -- --nocapture
//! ```

mod actions;
mod all_restored;
mod checks;
mod consortium;
mod governance;
mod model;
mod outage;
mod script;

use super::campaign;
use crate::runtime::clock::SimulatedClock;
use consortium::Consortium;
use script::{OUTAGE_SEED, Script};

fn play(script: &Script) -> u64 {
    SimulatedClock::default().enter();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(Box::pin(async {
        let mut consortium = Consortium::found(script).await;
        for action in &script.actions {
            tracing::info!(?action, "next action");
            consortium.perform(action).await;
            consortium.check().await;
        }
        consortium.finish().await
    }))
}

#[test]
fn any_mix_of_operations_keeps_the_chain_running_and_its_history_whole() {
    campaign(0..4, Script::of, play);
}

#[test]
#[ignore = "manual: it computes for two minutes, and every hundredth seed of the campaign does the same"]
fn the_chain_resumes_after_thousands_of_failed_views() {
    campaign(OUTAGE_SEED..OUTAGE_SEED + 1, Script::of, play);
}
