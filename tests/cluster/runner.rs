//! Runs a plan (the faults, attacks and client load of one seed) against a test cluster.

use super::byzantine::ByzantineValidator;
use super::endpoints::Endpoints;
use super::greedy_client::{self, Greedy};
use super::honest_client::{Paid, Payer};
use super::links::Wires;
use super::links::memory::Link;
use super::machine::Machine;
use super::plan::{Fault, Plan, ScheduledFault};
use super::settings::patience;
use super::{invariants, members};
use futures::future::join_all;
use quorate_rpc::NodeView;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// The machines, links and client endpoints of one run of the cluster test.
#[derive(Clone)]
pub(super) struct World {
    wires: Wires,
    /// The delay and bandwidth of the simulated network links while no fault affects them.
    usual: Link,
    pub(super) doors: Endpoints,
    machines: Arc<Vec<Mutex<Machine>>>,
}

/// Runs the cluster test with the planned faults and client load, and returns the final chain height.
pub(super) async fn play(plan: &Plan) -> u64 {
    let wires = Wires::default();
    let accounts = (1..=plan.payers).chain(greedy_client::accounts());
    let (chain, machines) =
        members::found(accounts, members::parameters(), &wires, (plan.in_folders, plan.seed));
    let usual = plan.distance.map_or_else(Link::default, |(ms, rate)| Link {
        delay: Duration::from_millis(ms),
        bytes_per_second: Some(rate),
        cut: false,
    });
    (0..machines.len()).for_each(|node| wires.set(node, &Vec::from_iter(0..node), usual));
    let doors = Endpoints::new(machines.len());
    let traitor = plan.traitor.as_ref().map(|(validator, ..)| *validator);
    let at_work = match &plan.traitor {
        Some((validator, manner, misdeeds)) => {
            let place = (*validator, machines[*validator].home.path());
            let how = (*manner, &misdeeds[..], plan.seed);
            Some(ByzantineValidator::start(place, (&wires, &doors), how).await)
        }
        None => None,
    };
    let world =
        World { wires, usual, doors, machines: Arc::new(machines.into_iter().map(Mutex::new).collect()) };
    let honest: Vec<_> = (0..world.machines.len()).filter(|node| Some(*node) != traitor).collect();
    join_all(honest.iter().map(|node| world.start(*node))).await;
    let mut others = JoinSet::new();
    for greed in &plan.greedy {
        others.spawn(Greedy::run(world.doors.clone(), chain, *greed));
    }
    let looking = tokio::spawn(invariants::stay_within_bounds(world.doors.clone()));
    let mut paying = JoinSet::new();
    for number in 1..=plan.payers {
        let payer = Payer { doors: world.doors.clone(), chain, number, seed: plan.seed };
        paying.spawn(payer.pay(plan.payments));
    }
    let mut mishaps = JoinSet::new();
    for mishap in &plan.mishaps {
        mishaps.spawn(world.clone().befall(mishap.clone()));
    }
    mishaps.join_all().await;
    let paid = world.all_paid(paying).await;
    others.shutdown().await;
    match looking.is_finished() {
        true => looking.await.unwrap(),
        false => looking.abort(),
    }
    let height = invariants::agree(&world.doors, &paid).await;
    invariants::is_whole(&world.doors, traitor).await;
    for node in honest {
        world.stop(node).await;
    }
    drop(at_work);
    height
}

impl World {
    async fn start(&self, node: usize) {
        let view = self.machines[node].lock().await.start().await;
        self.doors.open(node, view);
    }

    async fn stop(&self, node: usize) {
        let mut machine = self.machines[node].lock().await;
        let view = self.doors.shut(node);
        machine.stop().await;
        left(view).await;
    }

    /// Waits until all honest clients have finished, and returns their committed payments.
    async fn all_paid(&self, paying: JoinSet<Result<Vec<Paid>, String>>) -> Vec<Paid> {
        let paid: Result<Vec<_>, _> = paying.join_all().await.into_iter().collect();
        match paid {
            Ok(paid) => paid.concat(),
            Err(why) => panic!("{why}\n{}", invariants::describe(&self.doors).await),
        }
    }

    async fn befall(self, ScheduledFault { node, fault, ms }: ScheduledFault) {
        sleep(Duration::from_millis(ms.start)).await;
        let lasts = Duration::from_millis(ms.end - ms.start);
        let others: Vec<_> = (0..self.machines.len()).filter(|other| *other != node).collect();
        let link = match fault {
            Fault::Stop | Fault::Kill | Fault::PowerLoss(_) | Fault::DiskFails(_) => {
                let mut machine = self.machines[node].lock().await;
                let view = self.doors.shut(node);
                match fault {
                    Fault::Stop => machine.stop().await,
                    Fault::PowerLoss(seed) => machine.lose_power(seed).await,
                    Fault::DiskFails(syncs) => machine.fail_disk(syncs, lasts).await,
                    _ => machine.kill().await,
                }
                left(view).await;
                sleep(lasts).await;
                return self.doors.open(node, machine.start().await);
            }
            Fault::Pause => return self.machines[node].lock().await.pause(lasts),
            Fault::Lost => return self.wires.lose(node, &others),
            Fault::CutOff => Link { cut: true, ..Link::default() },
            Fault::Late(ms) => Link { delay: Duration::from_millis(ms), ..Link::default() },
            Fault::Slow(rate) => Link { bytes_per_second: Some(rate), ..Link::default() },
        };
        self.wires.set(node, &others, link);
        sleep(lasts).await;
        self.wires.set(node, &others, self.usual);
    }
}

/// Waits until no client uses the ledger of a stopped node, because the ledger cannot be reopened before
/// that.
pub(super) async fn left(view: Weak<NodeView>) {
    let ended = invariants::comes(|| view.strong_count() == 0).await;
    assert!(ended, "a client does not notice that its node has ended");
}

/// Runs the cluster test with this plan of faults on the calling thread, and returns the final chain height.
pub(super) fn play_alone(plan: &Plan) -> u64 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let played = runtime.block_on(async { timeout(4 * patience(), Box::pin(play(plan))).await });
    played.expect("a run does not end")
}
