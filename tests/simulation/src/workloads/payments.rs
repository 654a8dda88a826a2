//! Payments with idempotency keys, through the SDK and its failover.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::observations::{saw_account, saw_commit};
use crate::plan::{Choose, Plan};
use crate::world::genesis::{BALANCE, GENESIS, address, key};
use crate::world::timeline::{count, fail, note};
use crate::world::{World, block_on};
use quorate_kernel::Random;
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::state;
use quorate_sdk::{Account, Client, ErrorKind, SendOptions, steps};
use quorate_types::{Amount, Height, Step};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The accounts that pay one another. The reference model follows them.
pub const PAYERS: [&str; 3] = ["alice", "bob", "carol"];

/// One client that makes one payment after another. Clients that share an account compete for its nonces.
#[derive(Serialize, Deserialize)]
pub(super) struct Payments {
    client: String,
    account: String,
    verifies: bool,
    longest_pause_ms: u64,
}

/// A payment, and how often the SDK's reports allow it to be in the chain.
pub(super) struct Payment {
    key: String,
    transfer: Step,
    at_least: usize,
    at_most: usize,
}

impl Activity for Payments {
    const NAME: &str = "payments";
    const SHARE: f64 = 1.0;
    type Record = Vec<Payment>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let clients = random.between(2, 3);
        for client in 0..clients {
            let step = Self {
                client: format!("payer-{client}"),
                account: random.pick(&PAYERS).to_owned(),
                verifies: random.chance(0.5),
                longest_pause_ms: clients * random.between(160, 280),
            };
            plan.add(0, step);
        }
    }

    fn run(&self, world: &World) -> Result<Vec<Payment>> {
        let random = &mut world.random(&self.client);
        block_on(async {
            let builder = world.sdk(random);
            let client = if self.verifies { builder.genesis_file(GENESIS) } else { builder }.build()?;
            let account = client.account(Arc::new(key(&self.account)));
            let mut payments = Vec::new();
            let mut seen = Height::ZERO;
            while !world.is_over() {
                let mut index = payments.len();
                if index > 0 && random.chance(0.1) {
                    index = random.index(index);
                } else {
                    payments.push(self.choose(random, &client, index)?);
                }
                seen = seen.max(self.pay(&account, &mut payments[index]).await?);
                if random.chance(0.2) {
                    seen = self.read(&client, random.pick(&PAYERS), seen).await;
                }
                tokio::time::sleep(world.shorten(random.below(self.longest_pause_ms))).await;
            }
            Ok(payments)
        })
    }

    fn check(&self, payments: Vec<Payment>, _: &World, chain: &Chain) -> Result {
        let successes =
            chain.transactions().filter(|(_, committed)| committed.receipt.status == Outcome::Success);
        let made: Vec<_> = successes.flat_map(|(transaction, _)| &transaction.instructions).collect();
        for Payment { key, transfer, at_least, at_most } in payments {
            // The memo makes each transfer unique.
            let times = made.iter().filter(|step| ***step == transfer).count();
            if !(at_least..=at_most).contains(&times) {
                let reported = format!("the SDK's reports allow {at_least} to {at_most}");
                fail("exactly-once", format_args!("payment {key} was made {times} times, but {reported}"));
            }
        }
        Ok(())
    }
}

impl Payments {
    fn choose(&self, random: &mut Random, client: &Client, number: usize) -> Result<Payment> {
        let key = format!("{}-{number}", self.client);
        let others: Vec<_> = PAYERS.into_iter().filter(|name| *name != self.account).collect();
        // A large payment is sometimes not covered.
        let largest = if random.chance(0.1) { BALANCE as u64 } else { 100 };
        let amount = client.native().units(Amount(random.between(1, largest).into()));
        let transfer = steps::transfer(address(random.pick(&others)), &amount, &key)?;
        Ok(Payment { key, transfer, at_least: 0, at_most: 0 })
    }

    /// Makes or repeats a payment. Returns the height of its receipt, or 0 without one.
    async fn pay(&self, account: &Account, payment: &mut Payment) -> Result<Height> {
        let error = match account
            .send(vec![payment.transfer.clone()], SendOptions::idempotent(&payment.key)?)
            .await
        {
            Ok(receipt) => {
                count(if receipt.repeated { "payment: repeated" } else { "payment: made" });
                saw_commit(&self.client, &receipt.committed);
                (payment.at_least, payment.at_most) = (1, 1);
                return Ok(receipt.committed.height);
            }
            Err(error) => error,
        };
        count(format_args!("payment: {:?}", error.kind()));
        if let Some(receipt) = error.receipt() {
            saw_commit(&self.client, &receipt.committed);
        } else {
            note(format_args!("payment {}: {error}", payment.key));
        }
        match error.kind() {
            ErrorKind::AlreadyExecuted => (payment.at_least, payment.at_most) = (1, 1),
            ErrorKind::OutcomeUnknown => payment.at_most = 1,
            ErrorKind::Failed | ErrorKind::NeverCommitted if payment.at_least > 0 => fail(
                "exactly-once",
                format_args!("payment {} was made, but its repetition reports: {error}", payment.key),
            ),
            ErrorKind::Failed | ErrorKind::NeverCommitted | ErrorKind::Rejected | ErrorKind::Unavailable => {}
            _ => fail("sdk-error", format_args!("payment {}: {error}", payment.key)),
        }
        Ok(Height::ZERO)
    }

    /// Reads an account, which must not be older than what this client has seen. Returns the new greatest height.
    async fn read(&self, client: &Client, name: &str, seen: Height) -> Height {
        match client.state(state::Account::new(address(name))).await {
            Ok(answer) => {
                let Some(account) = &answer.value else {
                    fail("wrong-answer", format_args!("{name} does not exist"))
                };
                if answer.height < seen {
                    fail(
                        "read-went-back",
                        format_args!("{} read height {} after {seen}", self.client, answer.height),
                    );
                }
                saw_account(&self.client, answer.height, account);
                count("read: through the SDK");
                answer.height
            }
            Err(error) if error.kind() == ErrorKind::Unverified => fail("sdk-error", error),
            Err(_) => seen,
        }
    }
}
