//! Hash-lock swaps between two chains, whose nodes and parties are killed.
//!
//! The swaps have the deadlines of the manual, so they take two days. Those pass in rounds. Between two rounds, the wall clocks of
//! all hosts leap ahead. In a round, each `party` that is due does what it can, while nodes crash. In the end, `outcome` reads
//! from both ledgers what became of each swap.

mod outcome;
mod party;
mod terms;

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::faults::process::Outage;
use crate::operators::protocol_version::vote_for_version_4;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::genesis::{GENESIS, Genesis};
use crate::world::node::Node;
use crate::world::second_chain::{self, SECOND_GENESIS};
use crate::world::suffering::Fault;
use crate::world::timeline::{note, or_fail, sleep_ms};
use party::{Conduct, Party};
use quorate_kernel::Random;
use quorate_kernel::control::{FIRST_HOST, Request, request};
use serde::{Deserialize, Serialize};
use std::thread;
use std::time::{SystemTime, UNIX_EPOCH};
use terms::{DEADLINE_HOURS, FIRST, HOUR_MS, ROUND_HOURS, SECOND, Terms};

/// The number of rounds in which swaps begin.
const FIRST_ROUNDS: u64 = 6;
/// The time within which the parties and the outages of a round start.
const SPREAD_MS: u64 = 400;
const LONGEST_OUTAGE_MS: u64 = 1_000;

/// Starts a second chain, takes both to version 4, and runs the swaps. One further swap tests the check, because its responder
/// returns too late. The step moves all clocks, so no other step should overlap it.
#[derive(Serialize, Deserialize)]
pub(super) struct Swaps {
    swaps: usize,
    /// The probability that a party walks away instead of locking or claiming.
    walks_away: f64,
    /// The probability that a party is killed when it sends a transaction. It is a quarter of that for a query.
    client_kill: f64,
    /// The probability that one or all nodes of a chain crash in a round.
    outage: f64,
    /// The hour of its swap by which a killed party is back. After 48, swaps settle on one side only.
    back_by_hour: u64,
}

/// The nodes of one chain.
pub(super) struct Network {
    nodes: Vec<&'static Node>,
    genesis: &'static str,
}

pub(super) struct Record {
    /// The swaps, of which the last has the late responder.
    swaps: Vec<Terms>,
    second: Vec<&'static Node>,
}

impl Activity for Swaps {
    const NAME: &str = "swaps";
    const SHARE: f64 = 0.0;
    type Record = Record;

    fn generate(_: &mut Random, plan: &mut Plan) {
        let back_by_hour = DEADLINE_HOURS[FIRST];
        plan.add(
            2 * LENGTH_MS,
            Self { swaps: 10, walks_away: 0.1, client_kill: 0.2, outage: 0.3, back_by_hour },
        );
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        self.accounts().iter().for_each(|name| genesis.add_account(name, "member"));
        // The votes for version 4 give both chains the first block, without which nothing can be verified.
        genesis.options.insert("--protocol-version", "3".to_owned());
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Record> {
        let random = &mut world.random(Self::NAME);
        let second = second_chain::start(world, &self.accounts())?;
        vote_for_version_4(world, || world.validators());
        vote_for_version_4(world, || Ok(second.clone()));
        let networks = [
            Network { nodes: world.nodes_in_service(), genesis: GENESIS },
            Network { nodes: second.clone(), genesis: SECOND_GENESIS },
        ];
        let origin_ms = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs() * 1_000;
        let terms = |number| Terms {
            number,
            origin_ms,
            first_hour: ROUND_HOURS * random.below(FIRST_ROUNDS),
            amounts: [FIRST, SECOND].map(|_| random.between(1, 1_000).into()),
        };
        let swaps: Vec<_> = (0..=self.swaps).map(terms).collect();
        let mut parties = Vec::new();
        for terms in &swaps {
            for side in [FIRST, SECOND] {
                parties.push(Party::create(
                    world,
                    &networks,
                    terms,
                    side,
                    self.conduct(random, terms, side),
                )?);
            }
        }
        while let Some(hour) = parties.iter().filter_map(Party::next_hour).min() {
            set_clocks(&networks, &parties, hour)?;
            self.run_round(random, &networks, &mut parties, hour);
        }
        Ok(Record { swaps, second })
    }

    fn check(&self, Record { swaps, second }: Record, world: &World, chain: &Chain) -> Result {
        outcome::check(world, chain, &second, &swaps)?;
        second.iter().for_each(|node| node.stop());
        Ok(())
    }
}

impl Swaps {
    fn accounts(&self) -> Vec<String> {
        (0..=self.swaps).flat_map(|number| [FIRST, SECOND].map(|side| terms::payer(number, side))).collect()
    }

    fn conduct(&self, random: &mut Random, terms: &Terms, side: usize) -> Conduct {
        let is_control = terms.number == self.swaps;
        Conduct {
            walks_away: !is_control && random.chance(self.walks_away),
            is_late: is_control && side == SECOND,
            kill: if is_control { 0.0 } else { self.client_kill },
            back_by_hour: self.back_by_hour,
        }
    }

    fn run_round(&self, random: &mut Random, networks: &[Network; 2], parties: &mut [Party], hour: u64) {
        thread::scope(|scope| {
            for party in parties.iter_mut().filter(|party| party.next_hour() == Some(hour)) {
                let delay_ms = random.below(SPREAD_MS);
                scope.spawn(move || {
                    sleep_ms(delay_ms);
                    party.work();
                });
            }
            for Network { nodes, .. } in networks {
                if random.chance(self.outage) {
                    let mut names = random.shuffled(nodes.iter().map(|node| node.name.clone()).collect());
                    names.truncate(random.pick(&[1, 1, 1, 2, usize::MAX]));
                    let for_ms = random.below(LONGEST_OUTAGE_MS);
                    let outage = Outage::choose(random, names, for_ms);
                    let delay_ms = random.below(SPREAD_MS);
                    scope.spawn(move || {
                        sleep_ms(delay_ms);
                        or_fail("an outage", outage.strike(nodes));
                    });
                }
            }
        });
    }
}

fn set_clocks(networks: &[Network; 2], parties: &[Party], hour: u64) -> Result {
    note(format_args!("hour {hour} of the swaps begins"));
    let offset = Request::ClockOffset((hour * HOUR_MS).try_into()?);
    for node in networks.iter().flat_map(|network| &network.nodes) {
        let _leaping = node.suffer(Fault::Clock);
        request(&node.name, &offset)?;
    }
    for host in parties.iter().map(Party::host).chain([FIRST_HOST]) {
        request(host, &offset)?;
    }
    Ok(())
}
