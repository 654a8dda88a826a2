//! The simulator's clock and event queue, and the three phases of a run: faults, healing and the liveness
//! check.

use super::block_interval::{BLOCK_INTERVAL, INTERVAL_WITH_FAULTS, INTERVAL_WITH_STALLERS, Intervals};
use super::byzantine::Library;
use super::chart::{Chart, Mark};
use super::checker::{Checker, Violation};
use super::clients::{patience_ms, transactions};
use super::effects::Answer;
use super::fault::{Fault, SILENT};
use super::gap::Gaps;
use super::geography::{Geography, Uplink};
use super::jobs::Done;
use super::membership::Members;
use super::node::{SimNode, Standing, Start};
use super::plan::Plan;
use super::random::Random;
use super::roster::Roster;
use super::scenario::Scenario;
use super::settings::{Outcome, Settings, TIMEOUT_BASE_MS};
use super::waiting_times::{FAULTY_PRIMARIES, Submissions};
use super::weather::Weather;
use super::wire::Wire;
use crate::conformance::Monitor;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{Hint, Input, OVERDUE_TIMEOUTS, Phase};
use quorate_types::quorum::Quorum;
use quorate_types::{Height, injected_bugs};
use std::collections::BTreeMap;

/// Number of events per pair of nodes after which a run is assumed to loop forever.
const EVENTS_MAX: u64 = 150_000;

pub(super) enum Event {
    Deliver {
        from: usize,
        to: usize,
        wire: Wire,
    },
    /// A node's deferred I/O action. Like every event with a `start`, it is ignored if the node has restarted
    /// since.
    Answer {
        node: usize,
        start: u64,
        answer: Answer,
    },
    Done {
        node: usize,
        start: u64,
        done: Done,
    },
    Tick {
        node: usize,
        start: u64,
    },
    /// A node that is not a validator requests blocks.
    Follow {
        node: usize,
        start: u64,
    },
    Boot {
        node: usize,
    },
    FreeDisk {
        node: usize,
    },
    Fault(Box<Fault>),
    Submit {
        transaction: usize,
        /// The node to which the client last submitted the transaction.
        asked: Option<usize>,
    },
    Heal,
    /// The operator checks on its pending validator set change.
    Operate,
    /// A Byzantine node gets a chance to send unprompted messages.
    Lie {
        node: usize,
    },
}

pub(super) struct World {
    pub(super) settings: Settings,
    pub(super) random: Random,
    pub(super) roster: Roster,
    pub(super) members: Members,
    pub(super) start: Start,
    /// The context of each epoch that some node has entered.
    pub(super) contexts: Vec<EpochContext>,
    pub(super) now_ms: u64,
    pub(super) sequence: u64,
    /// Pending events, ordered by time and then by creation.
    pub(super) events: BTreeMap<(u64, u64), Event>,
    pub(super) nodes: Vec<SimNode>,
    pub(super) silent: Vec<usize>,
    /// The Byzantine nodes.
    pub(super) coalition: Vec<usize>,
    /// Whether a Byzantine primary proposes each block just before the others time out.
    pub(super) slow_primary: bool,
    pub(super) library: Library,
    /// Pairs of nodes that share one validator key.
    pub(super) twins: Vec<(usize, usize)>,
    /// Whether both twins (two nodes that share a validator key) are connected to all nodes.
    pub(super) whole_twins: bool,
    /// The validators that become faulty long after the network has healed.
    pub(super) leaving: Vec<usize>,
    pub(super) one_disk: bool,
    pub(super) weather: Weather,
    pub(super) geography: Option<Geography>,
    /// The times of submission, in the scenario that bounds how long transactions wait.
    pub(super) submissions: Option<Submissions>,
    /// The minimum block intervals, in the scenarios that have them.
    pub(super) intervals: Option<Intervals>,
    pub(super) uplinks: Vec<Uplink>,
    pub(super) gaps: Gaps,
    /// The node that sends falsified NewViews, if any.
    pub(super) liar: Option<usize>,
    /// Whether a client always resubmits to the same node.
    pub(super) loyal: bool,
    /// Extra latency of every message in milliseconds, both during and after the faults.
    pub(super) latency_ms: u64,
    /// The minimum time to allow for a view, in milliseconds.
    pub(super) base_ms: u64,
    /// Whether some clock is wrong.
    pub(super) skewed: bool,
    /// Number of transactions that are submitted during the faults.
    pub(super) transactions: usize,
    /// The time at which the faults ended and the deadline by which everything must be committed, in
    /// milliseconds. It is `None` during the faults.
    pub(super) healed: Option<(u64, u64)>,
    /// The height up to which the sum of all balances has been checked.
    pub(super) balanced: Height,
    /// The largest view timeout that any node has had, since the faults ended, in a view that could make
    /// progress.
    pub(super) timeout_ms: u64,
    /// The largest view timeout that was in force when the faults ended.
    pub(super) healed_timeout_ms: u64,
    pub(super) checker: Checker,
    pub(super) monitor: Monitor,
    pub(super) chart: Chart,
    pub(super) hasher: blake3::Hasher,
    pub(super) outcome: Outcome,
}

/// Runs one seed with the random fault plan that it generates.
#[must_use]
pub fn run(seed: u64, settings: Settings) -> Outcome {
    run_scenario(seed, settings, Scenario::RANDOM)
}

/// Runs one seed with the plan of a scenario.
#[must_use]
pub fn run_scenario(seed: u64, settings: Settings, scenario: Scenario) -> Outcome {
    run_variant(seed, settings, scenario, &plan_of(seed, settings, scenario))
}

/// Returns the fault plan that a scenario generates for one seed.
#[must_use]
pub fn plan_of(seed: u64, settings: Settings, scenario: Scenario) -> Plan {
    draw(seed, settings, scenario).1
}

/// Runs one seed of a scenario with a substitute plan. All choices outside the plan are drawn as with the
/// seed's own plan.
#[must_use]
pub fn run_variant(seed: u64, settings: Settings, scenario: Scenario, plan: &Plan) -> Outcome {
    world_of(seed, settings, scenario, plan).run(plan)
}

/// Runs one seed of a scenario, and describes the first step of an honest replica that the model forbids, if any.
///
/// Without an injected bug, the other functions report such a step as a violation.
#[must_use]
pub fn deviation(seed: u64, settings: Settings, scenario: Scenario) -> Option<String> {
    let plan = plan_of(seed, settings, scenario);
    let mut world = world_of(seed, settings, scenario, &plan);
    world.run(&plan);
    world.monitor.deviation().map(str::to_owned)
}

fn world_of(seed: u64, settings: Settings, scenario: Scenario, plan: &Plan) -> World {
    let (mut random, own) = draw(seed, settings, scenario);
    let geography = Geography::of(scenario, &mut random, settings.replicas, &own);
    let world = World::new(random, settings, plan, geography);
    match scenario.name {
        name if name == FAULTY_PRIMARIES.name => world.with_stallers(),
        name if name == INTERVAL_WITH_STALLERS.name => world.with_stallers().with_intervals(),
        name if name == BLOCK_INTERVAL.name || name == INTERVAL_WITH_FAULTS.name => world.with_intervals(),
        _ => world,
    }
}

fn draw(seed: u64, settings: Settings, scenario: Scenario) -> (Random, Plan) {
    let mut random = Random::new(seed);
    let plan = (scenario.plan)(&mut random, settings.replicas, Quorum::of(settings.replicas).f());
    (random, plan)
}

/// Runs one seed with a given plan.
#[must_use]
pub fn run_plan(seed: u64, settings: Settings, plan: &Plan) -> Outcome {
    World::new(Random::new(seed), settings, plan, None).run(plan)
}

impl World {
    fn run(&mut self, plan: &Plan) -> Outcome {
        if self.settings.trace {
            self.outcome.trace = self.chart.header();
        }
        self.schedule(plan);
        injected_bugs::inject(self.settings.chain_mistake());
        let told = plan.story.map_or(Ok(()), |story| self.tell(story));
        let ended = told.and_then(|()| self.until_all_is_committed()).and_then(|()| self.aftermath());
        injected_bugs::inject(None);
        // With an injected bug, the outcome shows what the checker detects by itself.
        let deviation = self.monitor.deviation().filter(|_| self.settings.mutation.is_none());
        if let Some(violation) = deviation.map(|text| Violation(text.to_owned())).or(ended.err()) {
            self.note(Mark::All, || violation.0.clone());
            self.outcome.violation = Some(violation);
        }
        self.watch_resumption();
        self.outcome.time_ms = self.now_ms;
        self.outcome.epoch = self.contexts.len() as u64 - 1;
        self.outcome.trace_hash = self.hasher.finalize().to_hex().to_string();
        std::mem::take(&mut self.outcome)
    }

    pub(super) fn at(&mut self, time_ms: u64, event: Event) {
        self.sequence += 1;
        self.events.insert((time_ms.max(self.now_ms), self.sequence), event);
    }

    pub(super) fn after(&mut self, delay_ms: u64, event: Event) {
        self.at(self.now_ms + delay_ms, event);
    }

    /// Counts a fault of the given kind that has taken effect.
    pub(super) fn fired(&mut self, kind: &'static str) {
        *self.outcome.faults.entry(kind).or_default() += 1;
    }

    fn until_all_is_committed(&mut self) -> Result<(), Violation> {
        let events_max = EVENTS_MAX * (self.nodes.len() * self.nodes.len()) as u64;
        for _ in 0..events_max {
            let Some(((time, _), event)) = self.events.pop_first() else { break };
            self.now_ms = time;
            if self.healed.is_some_and(|(_, deadline)| time > deadline) {
                break;
            }
            self.handle(event)?;
            self.outcome.height = self.checker.height().0;
            if let Some((healed, deadline)) = self.healed.filter(|_| self.is_done()) {
                self.outcome.recovery_ms = self.now_ms - healed;
                self.outcome.recovery_percent = self.outcome.recovery_ms * 100 / (deadline - healed);
                return self.check_end();
            }
        }
        Err(self.stall("not everything is committed after healing"))
    }

    /// Returns a liveness violation that names the missed condition and describes every node's state.
    pub(super) fn stall(&self, what: &str) -> Violation {
        let states: Vec<_> = self.nodes.iter().map(SimNode::describe).collect();
        Violation(format!("L: {what}:\n  {}", states.join("\n  ")))
    }

    /// Returns the nodes that are not Byzantine, damaged or permanently offline.
    pub(super) fn up(&self) -> impl Iterator<Item = &SimNode> {
        let faulty = [Standing::Damaged, Standing::Byzantine];
        self.nodes.iter().filter(move |n| !faulty.contains(&n.standing) && !self.silent.contains(&n.index))
    }

    /// Keeps a node offline from now on, including after the other faults have ended.
    pub(super) fn silence(&mut self, node: usize) {
        self.silent.push(node);
        self.fired(SILENT);
    }

    pub(super) fn is_silent(&self, node: usize) -> bool {
        self.silent.contains(&node)
    }

    /// Returns whether all live honest nodes are at the same height and have every submitted transaction.
    pub(super) fn is_done(&self) -> bool {
        self.all_have(self.transactions + 1)
    }

    /// Returns whether all live honest nodes are at the same height with this many transactions, and no
    /// validator set change is pending.
    pub(super) fn all_have(&self, transactions: usize) -> bool {
        let height = self.checker.height();
        let has_all = |node: &SimNode| {
            node.height() == height
                && node.committed() == transactions
                && node.replica().is_some_and(|replica| !replica.is_opening())
        };
        self.members.are_content() && self.up().all(has_all)
    }

    /// Checks at the end of a run that every live honest node has all committed blocks and is in the last
    /// epoch (S3).
    fn check_end(&self) -> Result<(), Violation> {
        self.checker.certified_is_committed()?;
        self.check_primary()?;
        for node in self.up() {
            let Some(executor) = node.executor() else { continue };
            let tip = executor.tip();
            self.checker.is_tip(node.index, tip.height, tip.block)?;
            if tip.epoch != self.roster.last() {
                return Err(Violation(format!("L: node {} ends in epoch {}", node.index, tip.epoch)));
            }
        }
        Ok(())
    }

    pub(super) fn note(&mut self, mark: Mark, text: impl FnOnce() -> String) {
        if self.settings.trace {
            let up = |node: usize| self.nodes[node].process.is_some();
            let line = self.chart.line(self.now_ms, mark, &text(), up);
            self.outcome.trace.push(line);
        }
    }

    /// Makes an event part of the trace's hash.
    pub(super) fn hash(&mut self, numbers: &[u64], content: &[u8; 32]) {
        let mut bytes = [0; 64];
        let all = numbers.iter().chain([&self.now_ms]);
        all.zip(bytes.as_chunks_mut().0).for_each(|(number, at)| *at = number.to_le_bytes());
        bytes[32..].copy_from_slice(content);
        self.hasher.update(&bytes);
    }

    pub(super) fn handle(&mut self, event: Event) -> Result<(), Violation> {
        match event {
            Event::Deliver { from, to, wire } => self.deliver(from, to, wire),
            Event::Answer { node, start, answer } => self.answer(node, start, answer),
            Event::Done { node, start, done } => self.done(node, start, done),
            Event::Tick { node, start } => {
                let overdue_ms = OVERDUE_TIMEOUTS * TIMEOUT_BASE_MS + self.interval_ms(node);
                let one = &mut self.nodes[node];
                let overdue = match &mut one.process {
                    Some(process) if start == one.start => {
                        process.tick_at = None;
                        let since_ms = self.now_ms.checked_sub(overdue_ms);
                        since_ms.and_then(|ms| process.executor.overdue(ms))
                    }
                    _ => return Ok(()),
                };
                self.hint(node, Hint::Overdue(overdue));
                self.check_contact(node);
                self.step(node, Input::Tick)?;
                // Under an interval, a block can become due through the passing of time alone.
                if self.intervals.is_some() { self.tell_pending(node) } else { Ok(()) }
            }
            Event::Follow { node, start } => {
                self.follow(node, start);
                Ok(())
            }
            Event::Boot { node } => self.boot(node),
            Event::FreeDisk { node } => {
                self.free_disk(node);
                Ok(())
            }
            Event::Fault(fault) => self.fault(*fault),
            Event::Submit { transaction, asked } => self.client(transaction, asked),
            Event::Heal => self.heal(),
            Event::Operate => self.operate(),
            Event::Lie { node } => self.liar_idles(node),
        }
    }

    /// Submits a client's transaction to a node, and later to the next node, until it is committed. This is
    /// needed because a node does not gossip a transaction twice and may never be the primary.
    pub(super) fn client(&mut self, transaction: usize, asked: Option<usize>) -> Result<(), Violation> {
        let up: Vec<_> = self.up().map(|node| node.index).collect();
        if up.is_empty() {
            return Ok(());
        }
        let to = match asked {
            _ if self.loyal => up[transaction % up.len()],
            None => up[self.random.below(up.len() as u64) as usize],
            Some(last) => up.iter().copied().find(|node| *node > last).unwrap_or(up[0]),
        };
        let wanted = &transactions()[transaction];
        if let Some(submissions) = &mut self.submissions {
            submissions.note(wanted, self.now_ms);
        }
        if self.nodes[to].executor().is_some_and(|executor| executor.has_committed(wanted)) {
            return Ok(());
        }
        // Nobody answers there: the next one is asked soon.
        let refused = self.nodes[to].process.is_none();
        let patience = patience_ms(&mut self.random, refused);
        self.after(patience, Event::Submit { transaction, asked: Some(to) });
        self.submit(to, std::slice::from_ref(wanted))
    }

    /// Passes a hint to a node's replica, if the node is running.
    pub(super) fn hint(&mut self, node: usize, hint: Hint) {
        let now = self.nodes[node].now(self.now_ms);
        if let Some(process) = &mut self.nodes[node].process {
            assert_eq!(process.replica.step(now, Input::Hint(hint)), []);
        }
    }

    pub(super) fn step(&mut self, node: usize, input: Input) -> Result<(), Violation> {
        self.hint(node, Hint::BlockIntervalMs(self.interval_ms(node)));
        let now = self.nodes[node].now(self.now_ms);
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
        let replica = &mut process.replica;
        let stand = |replica: &quorate_consensus::Replica| {
            ((replica.epoch(), replica.view()), replica.phase(), replica.timeout_ms())
        };
        let before = stand(replica);
        let tip = replica.tip().height;
        self.monitor.input(node, &input);
        let effects = replica.step(now, input);
        let after = stand(replica);
        let commits = replica.tip().height > tip;
        let (term, phase, timeout_ms) = after;
        self.outcome.view = self.outcome.view.max(term.1.0);
        let anchor = (term > before.0).then(|| replica.anchor());
        // Ignore the timeouts that double during a view change.
        if (phase == Phase::Normal || commits) && self.healed.is_some() && timeout_ms > self.timeout_ms {
            self.watch_timeout(timeout_ms);
        }
        if commits
            && self.outcome.commits_ms.last().is_none_or(|last| Some(*last) <= self.healed.map(|(at, _)| at))
        {
            self.healed_timeout_ms = self.healed_timeout_ms.max(timeout_ms);
        }
        if before != after {
            self.note(Mark::At(node), || format!("v{} {phase:?}, time-out {timeout_ms} ms", term.1));
        }
        // A wrong anchor is reported before its consequences, but the monitor must still see the effects.
        let anchor = anchor.filter(|_| self.nodes[node].standing == Standing::Honest);
        let entered = anchor.map_or(Ok(()), |anchor| self.checker.entered(term, &anchor));
        let carried_out = self.carry_out(node, effects);
        entered.and(carried_out)?;
        self.schedule_tick(node);
        Ok(())
    }

    pub(super) fn schedule_tick(&mut self, node: usize) {
        let one = &mut self.nodes[node];
        let due = one.replica().and_then(quorate_consensus::Replica::deadline).map(|due| one.when(due));
        let (Some(process), Some(due)) = (&mut one.process, due) else { return };
        if process.tick_at.is_none_or(|at| due < at) {
            process.tick_at = Some(due);
            let start = one.start;
            self.at(due, Event::Tick { node, start });
        }
    }
}
