//! A party of a swap, which uses the command line as "Swap safely" in `docs/building/holds.md` describes.
//!
//! It starts from the top in every round and after every error. Apart from the terms, it knows only the files on its own
//! disk, which have the secret and the ids of the two holds. The parties exchange no messages.

use super::Network;
use super::terms::{self, DEADLINE_HOURS, FIRST, ROUND_HOURS, SECOND, Terms};
use crate::Result;
use crate::faults::any_crash;
use crate::operators::procedure::persist;
use crate::plan::Choose;
use crate::world::genesis::key_file;
use crate::world::programs::{self, CURRENT};
use crate::world::timeline::{count, note, or_fail};
use crate::world::{World, files};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Request, disk_of, request};
use quorate_rpc_types::Time;
use quorate_rpc_types::system_state::{HoldView, HoldsView};
use quorate_types::Word;
use quorate_types::state::{Hold, HoldState};
use serde::Deserialize;
use serde_json::Value;
use std::net::Ipv4Addr;
use std::process::Command;
use std::sync::mpsc;
use std::time::Duration;
use std::{fs, thread};

const SECRET: &str = "swap.secret";
/// The files with the id of each side's hold.
const HOLD_FILES: [&str; 2] = ["first.hold", "second.hold"];
/// The last hour in which the initiator claims. A claim that fails near the deadline would publish the secret.
const LAST_CLAIM_HOUR: u64 = 12;
/// The first hour in which the initiator's hold can be refunded.
const REFUND_HOUR: u64 = DEADLINE_HOURS[FIRST] + ROUND_HOURS;
/// The hours for which a killed party stays away, unless it must be back earlier.
const ABSENCES: [u64; 6] = [0, 0, 0, 2, 4, 100];
/// The time after which a party ends a command. The command itself would wait for a minute if its node has lost power.
const COMMAND_LIMIT: Duration = Duration::from_secs(3);
const SHORT_DEADLINE: &str = "--allow-short-deadline";

pub(super) struct Conduct {
    /// Whether a responder never locks, or an initiator never claims.
    pub(super) walks_away: bool,
    /// Whether a responder stays away after locking, until the initiator could take its hold back.
    pub(super) is_late: bool,
    /// The probability that the party is killed when it sends a transaction.
    pub(super) kill: f64,
    pub(super) back_by_hour: u64,
}

/// The error with which a party's work ends if it is killed.
#[derive(Debug)]
struct Killed;

impl std::fmt::Display for Killed {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the party was killed")
    }
}

impl std::error::Error for Killed {}

/// The hour of its swap in which a party goes on, or `None` if it has finished.
type Next = Option<u64>;

pub(super) struct Party<'a> {
    world: &'a World,
    networks: &'a [Network; 2],
    terms: &'a Terms,
    /// The side on which the party pays.
    side: usize,
    name: String,
    conduct: Conduct,
    random: Random,
    /// The hour of the swap in which the party works next or now.
    hour: u64,
    has_finished: bool,
}

impl<'a> Party<'a> {
    /// Creates a party with a host of its own.
    pub(super) fn create(
        world: &'a World,
        networks: &'a [Network; 2],
        terms: &'a Terms,
        side: usize,
        conduct: Conduct,
    ) -> Result<Self> {
        let name = terms::payer(terms.number, side);
        let address = Ipv4Addr::new(127, 1, 2 + u8::try_from(side)?, u8::try_from(terms.number + 1)?);
        request(&name, &Request::Create { address, cores: 1 })?;
        let random = world.random(&name);
        Ok(Self { world, networks, terms, side, name, conduct, random, hour: 0, has_finished: false })
    }

    pub(super) fn host(&self) -> &str {
        &self.name
    }

    /// Returns the hour of the next round in which the party works.
    pub(super) fn next_hour(&self) -> Option<u64> {
        (!self.has_finished).then_some(self.terms.first_hour + self.hour)
    }

    /// Works until the party must wait, has finished or is killed.
    pub(super) fn work(&mut self) {
        let next = persist(self.world, &format!("the work of {}", self.name), || {
            match if self.side == FIRST { self.initiate() } else { self.respond() } {
                Err(error) if error.is::<Killed>() => {
                    let back = self.hour + self.random.pick(&ABSENCES);
                    Ok(Some(back.min(self.conduct.back_by_hour).max(self.hour)))
                }
                result => result,
            }
        });
        self.has_finished = next.is_none();
        self.hour = next.unwrap_or(self.hour);
    }

    fn initiate(&mut self) -> Result<Next> {
        if self.recall(HOLD_FILES[FIRST]).is_none() && !self.lock_first()? {
            return Ok(self.next_round_until(DEADLINE_HOURS[FIRST]));
        }
        let digest = self.recall(SECRET).map(Hold::digest_of).ok_or("the secret is lost")?;
        let may_claim = !self.conduct.walks_away && self.hour <= LAST_CLAIM_HOUR;
        match self.find(SECOND)?.filter(|hold| hold.digest == Some(digest)) {
            Some(hold) if may_claim || hold.state == HoldState::Claimed => self.collect(SECOND, &hold, "")?,
            None if may_claim => return Ok(Some(self.hour + ROUND_HOURS)),
            _ => {}
        }
        if self.hour < REFUND_HOUR {
            return Ok(Some(REFUND_HOUR));
        }
        let own = self.find(FIRST)?.ok_or("the first hold is lost")?;
        if own.state != HoldState::Claimed {
            self.take_back(&own)?;
        }
        Ok(None)
    }

    fn respond(&mut self) -> Result<Next> {
        if self.recall(HOLD_FILES[SECOND]).is_none() {
            let Some(digest) = self.find(FIRST)?.and_then(|hold| hold.digest) else {
                return Ok(self.next_round_until(LAST_CLAIM_HOUR));
            };
            if self.conduct.walks_away {
                return Ok(None);
            }
            // The key lets a repetition print the id of a hold that is already paid, which no list has any more.
            if !self.lock(&format!("--digest {digest} --idempotency-key swap"))? {
                return Ok(self.next_round_until(DEADLINE_HOURS[FIRST]));
            }
        }
        if self.conduct.is_late && self.hour <= REFUND_HOUR {
            return Ok(Some(REFUND_HOUR + ROUND_HOURS));
        }
        let own = self.find(SECOND)?.ok_or("the second hold is lost")?;
        match own.preimage {
            Some(secret) => self.claim_in_turn(secret)?,
            None if self.hour <= DEADLINE_HOURS[SECOND] => return Ok(Some(self.hour + ROUND_HOURS)),
            None => self.take_back(&own)?,
        }
        Ok(None)
    }

    fn next_round_until(&self, last_hour: u64) -> Next {
        (self.hour <= last_hour).then_some(self.hour + ROUND_HOURS)
    }

    /// Locks as the initiator, whose earlier attempt may have saved a secret and may still be committed.
    fn lock_first(&mut self) -> Result<bool> {
        let Some(secret) = self.recall(SECRET) else { return self.lock(&format!("--new-secret {SECRET}")) };
        Ok(self.find(FIRST)?.is_some() || self.lock(&format!("--digest {}", Hold::digest_of(secret)))?)
    }

    /// Creates the party's hold. Returns `false` if the command refuses that, because the deadline is too close.
    fn lock(&mut self, options: &str) -> Result<bool> {
        let Self { terms, side, .. } = *self;
        let deadline = Time::from(terms.deadline(side));
        let agreed = format!(
            "--to {} --amount {} --deadline {deadline}",
            terms.beneficiary(side),
            terms.amounts[side]
        );
        match self.send(side, &format!("create-hold {agreed} {options}")) {
            Ok(result) => {
                self.remember(HOLD_FILES[side], Word::deserialize(&result["holds"][0])?).map(|()| true)
            }
            Err(error) if error.to_string().contains(SHORT_DEADLINE) => Ok(false),
            Err(error) => Err(error),
        }
    }

    fn claim_in_turn(&mut self, secret: Word) -> Result {
        self.remember(SECRET, secret)?;
        let hold = self.find(FIRST)?.ok_or("the first hold is lost")?;
        if self.hour < DEADLINE_HOURS[FIRST] || hold.state == HoldState::Claimed {
            self.collect(FIRST, &hold, "")?;
        } else if self.hour == DEADLINE_HOURS[FIRST] {
            self.collect(FIRST, &hold, SHORT_DEADLINE)?;
            count("swap: claimed in the last five minutes");
        }
        Ok(())
    }

    /// Claims and pays the other party's hold, as far as that is still to be done.
    fn collect(&mut self, side: usize, hold: &HoldView, options: &str) -> Result {
        if hold.state == HoldState::Open {
            self.send(side, &format!("claim-hold {} --preimage-file {SECRET} {options}", hold.id))?;
        }
        self.pay(side, hold)
    }

    /// Refunds and pays the party's own hold, as far as that is still to be done.
    fn take_back(&mut self, hold: &HoldView) -> Result {
        if hold.state == HoldState::Open {
            self.send(self.side, &format!("refund-hold {}", hold.id))?;
        }
        self.pay(self.side, hold)
    }

    fn pay(&mut self, side: usize, hold: &HoldView) -> Result {
        if !hold.paid {
            self.send(side, &format!("pay-hold {}", hold.id))?;
        }
        Ok(())
    }

    /// Reads the hold of one side with a proof. If its id is not known yet, this looks for an open one with the agreed terms.
    fn find(&mut self, side: usize) -> Result<Option<HoldView>> {
        if let Some(id) = self.recall(HOLD_FILES[side]) {
            return Ok(Some(HoldView::deserialize(&self.query(side, &format!("hold {id}"))?)?));
        }
        let list = self.query(side, &format!("holds {}", self.terms.payer(self.side)))?;
        let holds = HoldsView::deserialize(&list)?.holds;
        let agreed =
            holds.into_iter().find(|hold| hold.state == HoldState::Open && self.terms.are_met_by(side, hold));
        agreed.iter().try_for_each(|hold| self.remember(HOLD_FILES[side], hold.id))?;
        Ok(agreed)
    }

    fn recall(&self, file: &str) -> Option<Word> {
        fs::read_to_string(disk_of(&self.name).join(file)).ok()?.trim().parse().ok()
    }

    fn remember(&self, file: &str, word: Word) -> Result {
        Ok(files::replace(&disk_of(&self.name).join(file), word.to_string())?)
    }

    fn query(&mut self, side: usize, arguments: &str) -> Result<Value> {
        self.run(side, &format!("query {arguments}"), self.conduct.kill / 4.0)
    }

    fn send(&mut self, side: usize, arguments: &str) -> Result<Value> {
        self.run(side, &format!("tx {arguments} --key {} --yes", key_file(&self.name)), self.conduct.kill)
    }

    /// Runs a command against a random node. With the probability `kill`, the party's host crashes during the command, or
    /// before the party has used its result.
    fn run(&mut self, side: usize, arguments: &str, kill: f64) -> Result<Value> {
        let Network { nodes, genesis } = &self.networks[side];
        let line = format!("{arguments} --genesis {genesis} --rpc {}", self.random.pick(nodes).url());
        let command = programs::command(CURRENT, &disk_of(&self.name), &line);
        if !self.random.chance(kill) {
            return self.run_within(COMMAND_LIMIT, command, Crash::Kill).unwrap_or_else(|| {
                count("swap: command timed out");
                Err(format!("`{arguments}` has timed out").into())
            });
        }
        let crash = any_crash(&mut self.random);
        let longest_us = self.random.pick(&[3_000, 10_000, 30_000]);
        let limit = Duration::from_micros(self.random.below(longest_us));
        let mut moment = "during";
        if self.run_within(limit, command, crash).is_some() {
            request(&self.name, &Request::Crash(crash, 0))?;
            moment = "after";
        }
        note(format_args!("{} suffers {crash:?} {moment} `{arguments}`", self.name));
        count(format_args!("swap: client killed {moment} a command"));
        Err(Killed.into())
    }

    /// Runs a command. If that takes longer than the limit, it crashes the party's host and returns `None`.
    fn run_within(&self, limit: Duration, command: Command, crash: Crash) -> Option<Result<Value>> {
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            scope.spawn(|| sender.send(programs::run(&self.name, command)));
            let result = receiver.recv_timeout(limit).ok();
            if result.is_none() {
                or_fail(
                    "crashing a party",
                    request(&self.name, &Request::Crash(crash, 0)).map_err(Into::into),
                );
            }
            result
        })
    }
}
