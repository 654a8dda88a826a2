//! A deterministic simulated network of hosts in virtual time. A seed determines the delay, loss
//! and order of messages.

use quorate_consensus::service::{Error, Host, Memory, Output, Reply, Service, Settings, Ticket, storage};
use quorate_consensus::{Now, Time};
use quorate_types::validator::fixture::consensus_key;
use quorate_types::{TimestampMs, ValidatorIndex};
use std::collections::BTreeMap;

/// Maximum delay of a message, in milliseconds.
const DELAY_MAX_MS: u64 = 20;
/// The percentage of messages that are lost.
const LOST_PERCENT: u64 = 5;
/// The virtual time after which the simulation stops waiting for progress, in milliseconds.
const PATIENCE_MS: u64 = 600_000;

/// A message in transit between two hosts.
struct Letter {
    from: ValidatorIndex,
    to: ValidatorIndex,
    bytes: Vec<u8>,
}

enum Machine<S> {
    Up(Box<Host<S, Memory>>),
    Down(Memory),
}

pub(crate) struct Network<S> {
    settings: Settings,
    machines: BTreeMap<ValidatorIndex, Machine<S>>,
    /// The messages in transit, ordered by arrival time and then by the order of sending.
    letters: BTreeMap<(u64, u64), Letter>,
    replies: BTreeMap<(ValidatorIndex, Ticket), Reply>,
    sent: u64,
    now_ms: u64,
    random: u64,
}

impl<S: Service> Network<S> {
    /// Starts one host for each validator, each with an empty disk.
    pub(crate) fn start(settings: &Settings, service: &S, seed: u64) -> Result<Self, Error> {
        let mut network = Self {
            settings: settings.clone(),
            machines: BTreeMap::new(),
            letters: BTreeMap::new(),
            replies: BTreeMap::new(),
            sent: 0,
            now_ms: 0,
            random: seed,
        };
        for seat in settings.set.indices() {
            let mut disk = Memory::default();
            storage::initialise(&mut disk, settings.chain, &consensus_key(seat.0))?;
            network.machines.insert(seat, Machine::Down(disk));
            network.restart(seat, service)?;
        }
        Ok(network)
    }

    /// Returns the running hosts with their validator indices.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = (ValidatorIndex, &Host<S, Memory>)> {
        self.machines.iter().filter_map(|(seat, machine)| match machine {
            Machine::Up(host) => Some((*seat, host.as_ref())),
            Machine::Down(_) => None,
        })
    }

    /// Returns the primary of the highest view that any host has entered.
    pub(crate) fn primary(&self) -> Option<ValidatorIndex> {
        self.hosts().max_by_key(|(_, host)| host.view()).map(|(_, host)| host.primary())
    }

    /// Returns the virtual time, in milliseconds.
    pub(crate) const fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// Stops a host and keeps its disk.
    pub(crate) fn kill(&mut self, seat: ValidatorIndex) {
        if let Some(Machine::Up(host)) = self.machines.remove(&seat) {
            self.machines.insert(seat, Machine::Down(host.into_storage()));
        }
    }

    /// Restarts a stopped host from its disk. `service` must be in its initial state.
    pub(crate) fn restart(&mut self, seat: ValidatorIndex, service: &S) -> Result<(), Error> {
        if let Some(Machine::Down(disk)) = self.machines.remove(&seat) {
            let settings = self.settings.clone();
            let key = consensus_key(seat.0);
            let host = Host::start(self.now(), settings, key, disk, service.clone())?;
            self.machines.insert(seat, Machine::Up(Box::new(host)));
        }
        self.collect(seat);
        Ok(())
    }

    /// Submits an operation to a running host, and advances the time until the reply arrives.
    pub(crate) fn execute(&mut self, at: ValidatorIndex, operation: &[u8]) -> Result<Option<Reply>, Error> {
        let now = self.now();
        let Some(Machine::Up(host)) = self.machines.get_mut(&at) else { return Ok(None) };
        let ticket = host.submit(now, operation)?;
        self.collect(at);
        self.run_until(|network| network.replies.contains_key(&(at, ticket)))?;
        Ok(self.replies.remove(&(at, ticket)))
    }

    /// Advances the time until the condition holds. Returns `false` if it never does.
    pub(crate) fn run_until(&mut self, holds: impl Fn(&Self) -> bool) -> Result<bool, Error> {
        let end_ms = self.now_ms + PATIENCE_MS;
        while !holds(self) {
            let deadlines = self.hosts().filter_map(|(seat, host)| Some((host.deadline()?.0, seat)));
            let deadline = deadlines.min();
            let arrival = self.letters.first_key_value().map(|((at_ms, _), _)| *at_ms);
            let tick = deadline.filter(|(due_ms, _)| arrival.is_none_or(|at_ms| *due_ms < at_ms));
            let Some(at_ms) = tick.map(|(due_ms, _)| due_ms).or(arrival) else { return Ok(false) };
            self.now_ms = self.now_ms.max(at_ms);
            if self.now_ms > end_ms {
                return Ok(false);
            }
            match tick {
                Some((_, seat)) => self.tick(seat)?,
                None => self.deliver()?,
            }
        }
        Ok(true)
    }

    fn now(&self) -> Now {
        Now { time: Time(self.now_ms), clock: TimestampMs(self.now_ms) }
    }

    fn tick(&mut self, seat: ValidatorIndex) -> Result<(), Error> {
        let now = self.now();
        if let Some(Machine::Up(host)) = self.machines.get_mut(&seat) {
            host.tick(now)?;
        }
        self.collect(seat);
        Ok(())
    }

    fn deliver(&mut self) -> Result<(), Error> {
        let now = self.now();
        let Some((_, Letter { from, to, bytes })) = self.letters.pop_first() else { return Ok(()) };
        if let Some(Machine::Up(host)) = self.machines.get_mut(&to) {
            host.receive(now, from, &bytes)?;
        }
        self.collect(to);
        Ok(())
    }

    /// Takes a host's outputs, and puts its messages in transit.
    fn collect(&mut self, from: ValidatorIndex) {
        let Some(Machine::Up(host)) = self.machines.get_mut(&from) else { return };
        for output in host.outputs() {
            match output {
                Output::Broadcast(bytes) => {
                    let all = self.settings.set.indices();
                    all.filter(|to| *to != from).for_each(|to| self.post(from, to, bytes.clone()));
                }
                Output::Send(to, bytes) => self.post(from, to, bytes),
                Output::Reply(reply) => drop(self.replies.insert((from, reply.ticket), *reply)),
                Output::Committed(_) => {}
                Output::Alarm(alarm) => println!("host {from}: {alarm:?}"),
            }
        }
    }

    fn post(&mut self, from: ValidatorIndex, to: ValidatorIndex, bytes: Vec<u8>) {
        if self.below(100) < LOST_PERCENT {
            return;
        }
        let at_ms = self.now_ms + 1 + self.below(DELAY_MAX_MS);
        self.sent += 1;
        self.letters.insert((at_ms, self.sent), Letter { from, to, bytes });
    }

    /// Returns a pseudorandom number below `end`, using splitmix64.
    fn below(&mut self, end: u64) -> u64 {
        self.random = self.random.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.random;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % end
    }
}
