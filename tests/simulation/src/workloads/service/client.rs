//! One client, which makes one call after another through the SDK, and records them.

use super::history::{Call, History, Outcome};
use super::model::{Action, Request};
use super::{GAS, KEYS, LASTING_KEY, LASTING_VALUE, Progress, Service};
use crate::Result;
use crate::checks::observations::saw_commit;
use crate::plan::Choose;
use crate::world::World;
use crate::world::genesis::{GENESIS, key};
use crate::world::timeline::{count, fail, note, plan_time};
use quorate_kernel::Random;
use quorate_sdk::{Error, ErrorKind, SendOptions, steps};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The longest time after which a client abandons an operation, in milliseconds. A commit takes about as long.
const PATIENCE_MS: u64 = 8;
/// The reason with which the SDK refuses an operation if its node is still before the vote.
const BEFORE_VOTE: &str = "needs protocol version 4";

pub(super) struct Client<'a> {
    service: &'a Service,
    world: &'a World,
    progress: &'a Progress,
    name: &'a str,
    random: Random,
    /// The SDK's client, with the number of nodes whose URLs it has.
    sdk: Option<(quorate_sdk::Client, usize)>,
    /// The latest value that a query has returned for each key.
    seen: BTreeMap<&'static str, String>,
    /// The numbers of the operations that have an idempotency key.
    repeatable: Vec<u64>,
    pub(super) history: History,
}

impl<'a> Client<'a> {
    pub(super) fn new(service: &'a Service, world: &'a World, progress: &'a Progress, name: &'a str) -> Self {
        Self {
            service,
            world,
            progress,
            name,
            random: world.random(name),
            sdk: None,
            seen: BTreeMap::new(),
            repeatable: Vec::new(),
            history: History::new(),
        }
    }

    /// Makes calls until the workload ends.
    pub(super) async fn run(&mut self) -> Result {
        let number = self.progress.next_number();
        let action = Action::Put(format!("{LASTING_VALUE}{number}"));
        self.start(number, Request { key: LASTING_KEY, action }).await?;
        while !self.progress.is_over.load(Ordering::Relaxed) {
            if self.random.chance(0.5) {
                let key = if self.random.chance(0.1) { LASTING_KEY } else { self.random.pick(&KEYS) };
                if let Err(error) = self.query(key).await {
                    count("service: query without an answer");
                    note(format_args!("{} cannot query {key}: {error}", self.name));
                }
            } else if !self.repeatable.is_empty() && self.random.chance(0.1) {
                let number = self.random.pick(&self.repeatable);
                self.send(number).await?;
            } else {
                let number = self.progress.next_number();
                let request = self.choose(number);
                self.start(number, request).await?;
            }
            tokio::time::sleep(Duration::from_millis(self.random.below(self.service.longest_pause_ms))).await;
        }
        Ok(())
    }

    /// Returns the SDK's client. It is replaced only when a node is added, so it must follow all other changes itself.
    fn sdk(&mut self) -> Result<quorate_sdk::Client> {
        let nodes = self.world.nodes().len();
        if let Some((sdk, _)) = self.sdk.as_ref().filter(|(_, known)| *known == nodes) {
            return Ok(sdk.clone());
        }
        let builder = self.world.sdk(&mut self.random);
        let sdk = if self.service.verifies { builder.genesis_file(GENESIS) } else { builder }.build()?;
        self.sdk = Some((sdk.clone(), nodes));
        Ok(sdk)
    }

    fn choose(&mut self, number: u64) -> Request {
        let key = self.random.pick(&KEYS);
        let new = format!("{number};");
        let old = self.seen.get(key).filter(|old| !old.is_empty()).map_or("none", String::as_str).to_owned();
        let mut actions = vec![Action::Get, Action::Put(new.clone()), Action::Swap { old, new: new.clone() }];
        if self.progress.is_upgraded.load(Ordering::Relaxed) {
            actions.push(Action::Append(new));
        }
        Request { key, action: self.random.pick(&actions) }
    }

    /// Runs a read-only query, and records it if it is answered.
    pub(super) async fn query(&mut self, key: &'static str) -> Result {
        let request = Request { key, action: Action::Get };
        let sdk = self.sdk()?;
        let invoked = plan_time();
        let reply = match sdk.query_service(request.to_string()).await {
            Ok(reply) => text(&reply),
            Err(error) if error.kind() == ErrorKind::Unverified || error.reason() == Some("query_failed") => {
                fail("sdk-error", format_args!("the query {request}: {error}"))
            }
            Err(error) => return Err(error.into()),
        };
        self.seen.insert(key, reply.clone());
        let outcome = Outcome::Read { returned: plan_time(), reply };
        self.history.insert(self.progress.next_number(), Call { request, invoked, outcome });
        Ok(())
    }

    /// Sends a new operation. Half of them get an idempotency key, and are repeated if their outcome is unknown.
    async fn start(&mut self, number: u64, request: Request) -> Result {
        self.history.insert(number, Call { request, invoked: plan_time(), outcome: Outcome::Refused });
        let is_repeatable = self.random.chance(0.5);
        self.repeatable.extend(is_repeatable.then_some(number));
        self.send(number).await?;
        if is_repeatable && matches!(self.history[&number].outcome, Outcome::Unknown) {
            self.send(number).await?;
        }
        Ok(())
    }

    /// Sends or repeats an operation. Some attempts are abandoned, as by a client that crashes.
    async fn send(&mut self, number: u64) -> Result {
        let account = self.sdk()?.account(Arc::new(key(self.name)));
        let call = self.history.get_mut(&number).ok_or("the call is not recorded")?;
        let step = steps::call_service(call.request.to_string(), Some(GAS + number))?;
        let options = if self.repeatable.contains(&number) {
            SendOptions::idempotent(&number.to_string())?
        } else {
            SendOptions::default()
        };
        let is_impatient = self.random.chance(0.15);
        let patience =
            if is_impatient { Duration::from_millis(self.random.below(PATIENCE_MS)) } else { Duration::MAX };
        let outcome = match tokio::time::timeout(patience, Box::pin(account.send(vec![step], options))).await
        {
            Ok(Ok(receipt)) => {
                saw_commit(self.name, &receipt.committed);
                if receipt.repeated {
                    count("service: repetition got the first reply");
                }
                let reply = receipt.replies().next().map(text).ok_or("a receipt has no reply")?;
                Outcome::Executed { returned: plan_time(), reply: Some(reply) }
            }
            Ok(Err(error)) => outcome_of(&call.request, &error),
            Err(_) => Outcome::Unknown,
        };
        // A repetition cannot undo an earlier attempt. Its receipt is compared with the chain like any other.
        if !matches!(call.outcome, Outcome::Executed { .. }) && !matches!(outcome, Outcome::Refused) {
            call.outcome = outcome;
        }
        Ok(())
    }
}

fn outcome_of(request: &Request, error: &Error) -> Outcome {
    count(format_args!("service: {:?}", error.kind()));
    note(format_args!("the operation {request}: {error}"));
    match error.kind() {
        ErrorKind::AlreadyExecuted => Outcome::Executed { returned: plan_time(), reply: None },
        ErrorKind::OutcomeUnknown => Outcome::Unknown,
        ErrorKind::NeverCommitted | ErrorKind::Rejected | ErrorKind::Unavailable => Outcome::Refused,
        ErrorKind::InvalidInput if error.to_string().contains(BEFORE_VOTE) => Outcome::Refused,
        _ => fail("sdk-error", format_args!("the operation {request}: {error}")),
    }
}

pub(super) fn text(reply: &[u8]) -> String {
    String::from_utf8_lossy(reply).into_owned()
}
