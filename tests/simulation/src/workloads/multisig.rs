//! A shared account, whose signers collect their approvals in transaction files with the real commands.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::observations::saw_commit;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::{Genesis, address, key, key_file};
use crate::world::node::Node;
use crate::world::programs::run_as_client;

use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now};
use quorate_kernel::Random;
use quorate_rpc_types::block::{CommittedView, Outcome};
use quorate_rpc_types::state::{self, AccountView, StateAnswer};
use quorate_types::codec::Text;
use quorate_types::state::{AccountKey, asset_id};
use quorate_types::{AssetId, Height, Instruction, Nonce, PublicKey};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::time::Duration;

const TREASURY: &str = "treasury";
const PAYEE: &str = "supplier";
/// The holders of the keys. The first one's key is the account's only key at the start.
const SIGNERS: [&str; 4] = [TREASURY, "signer-1", "signer-2", "signer-3"];

/// Shares the account, issues an asset, and then pays with it and changes the keys.
#[derive(Serialize, Deserialize)]
pub(super) struct Multisig {
    pause_ms: u64,
}

/// The parts of the account that its transactions change.
#[derive(Debug, PartialEq, Eq)]
struct Treasury {
    keys: Vec<AccountKey>,
    threshold: u16,
    nonce: Nonce,
    /// The balance in the issued asset.
    balance: u128,
}

/// The commands of one transaction, which all go to one node.
struct Round<'a> {
    node: &'a Node,
    /// The account as that node has reported it at the time `started`.
    account: Treasury,
    started: Duration,
}

impl Activity for Multisig {
    const NAME: &str = "multisig";
    const SHARE: f64 = 0.2;
    type Record = Vec<StateAnswer<AccountView>>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(700, 1_500) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        SIGNERS.iter().for_each(|name| genesis.add_account(name, "issuer"));
        genesis.add_account(PAYEE, "member");
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Self::Record> {
        let random = &mut world.random(Self::NAME);
        let mut seen = Vec::new();
        while world.pause(self.pause_ms) {
            let node = random.pick(&world.nodes());
            let started = now();
            if let Ok(answer) = node.client.ask(&state::Account::new(address(TREASURY))) {
                let round = Round { node, account: Treasury::of(&answer.value), started };
                count(if round.run(random).is_ok() { "multisig: submitted" } else { "multisig: given up" });
                seen.push(answer);
            }
        }
        Ok(seen)
    }

    fn check(&self, mut seen: Self::Record, world: &World, chain: &Chain) -> Result {
        let latest = world
            .nodes_in_service()
            .into_iter()
            .map(|node| node.client.ask(&state::Account::new(address(TREASURY))));
        seen.extend(latest.flatten().filter(|answer| answer.height <= chain.height()));
        Treasury::at(chain, chain.height());
        for answer in seen {
            let expected = Treasury::at(chain, answer.height);
            if Treasury::of(&answer.value) != expected {
                fail(
                    "wrong-answer",
                    format_args!("a node reported {answer:?}, but the model has {expected:?}"),
                );
            }
        }
        Ok(())
    }
}

impl Treasury {
    fn of(view: &AccountView) -> Self {
        let issued = view.balances.iter().find(|balance| balance.asset != AssetId::NATIVE);
        let balance = issued.map_or(0, |balance| balance.amount.0);
        let keys = if view.keys.is_empty() { Self::first_keys() } else { view.keys.clone() };
        Self { keys, threshold: view.threshold, nonce: view.nonce, balance }
    }

    fn first_keys() -> Vec<AccountKey> {
        vec![AccountKey { key: key(TREASURY).public(), weight: 1 }]
    }

    /// Executes the account's transactions up to a height. Fails unless exactly the approved ones have succeeded.
    fn at(chain: &Chain, height: Height) -> Self {
        let mut account = Self { keys: Self::first_keys(), threshold: 1, nonce: Nonce(0), balance: 0 };
        let own = chain.transactions().filter(|(transaction, _)| transaction.account == address(TREASURY));
        for (transaction, committed) in own.take_while(|(_, committed)| committed.height <= height) {
            let has_succeeded = committed.receipt.status == Outcome::Success;
            if has_succeeded != account.is_approved_by(&transaction.signers)
                || transaction.nonce != account.nonce
            {
                fail("multisig", format_args!("{account:?} has executed {transaction:?} as {committed:?}"));
            }
            account.nonce.0 += 1;
            for step in transaction.instructions.iter().filter(|_| has_succeeded) {
                match &step.instruction {
                    Instruction::SetAccountKeys { keys, threshold, .. } => {
                        (account.keys, account.threshold) = (keys.to_vec(), *threshold);
                    }
                    Instruction::CreateAsset { supply, .. } => account.balance = supply.0,
                    Instruction::Transfer { amount, .. } => account.balance -= amount.0,
                    _ => {}
                }
            }
        }
        account
    }

    fn is_approved_by(&self, signers: &[PublicKey]) -> bool {
        let weights = self.keys.iter().filter(|key| signers.contains(&key.key)).map(|key| key.weight);
        weights.sum::<u16>() >= self.threshold
    }
}

impl Round<'_> {
    fn run(&self, random: &mut Random) -> Result {
        let Treasury { nonce: Nonce(nonce), balance, .. } = self.account;
        let asset = asset_id(address(TREASURY), &Text::new("EUR")?);
        let payment =
            format!("transfer --to {} --asset {asset} --amount {}.50", address(PAYEE), random.below(100));
        let request = match random.below(5) {
            _ if nonce == 0 => change_of_keys(random),
            _ if balance == 0 => "create-asset --symbol EUR --decimals 2 --supply 10000.00".to_owned(),
            0 => change_of_keys(random),
            1 => {
                // The old keys approve a payment that reaches the mempool before their replacement is committed.
                let change = change_of_keys(random);
                let files =
                    [self.approve(random, &change, nonce)?, self.approve(random, &payment, nonce + 1)?];
                files.iter().try_for_each(|file| self.submit(&format!("{file} --no-wait")).map(drop))?;
                count("multisig: payment behind a change of keys");
                return Ok(());
            }
            _ => payment,
        };
        let file = self.approve(random, &request, nonce)?;
        let submitted = self.submit(&file);
        if submitted.as_ref().is_err_and(|error| error.to_string().contains("unauthorised"))
            && self.is_unchanged()
        {
            fail("multisig", format_args!("{} rejects enough approvals: {submitted:?}", self.node.name));
        }
        let committed =
            CommittedView::deserialize(submitted?).unwrap_or_else(|error| fail("wrong-answer", error));
        saw_commit(TREASURY, &committed);
        Ok(())
    }

    /// Writes a transaction file and lets signers approve it, until that is enough. Returns the name of the file.
    fn approve(&self, random: &mut Random, request: &str, nonce: u64) -> Result<String> {
        let file = format!("/tmp/accounts/{}-{nonce}.tx", self.started.as_micros());
        let account = address(TREASURY);
        let url = self.node.url();
        run_as_client(&format!("tx {request} --account {account} --nonce {nonce} --out {file} --rpc {url}"))?;
        let mut signed = Vec::new();
        for name in random.shuffled(SIGNERS.to_vec()) {
            let signer = key(name).public();
            if self.account.is_approved_by(&signed) || self.account.keys.iter().all(|key| key.key != signer) {
                continue;
            }
            // If a node accepts too few approvals, the chain shows whether they had an effect.
            if !signed.is_empty() && random.chance(0.5) {
                count(if self.submit(&format!("{file} --no-wait")).is_ok() {
                    "multisig: too few accepted"
                } else {
                    "multisig: too few rejected"
                });
            }
            run_as_client(&format!("tx sign {file} --key {}", key_file(name)))?;
            signed.push(signer);
        }
        Ok(file)
    }

    fn submit(&self, arguments: &str) -> Result<Value> {
        run_as_client(&format!("tx submit {arguments} --rpc {}", self.node.url()))
    }

    /// Checks whether the node has had the same account throughout the round.
    fn is_unchanged(&self) -> bool {
        self.node.client.account(address(TREASURY)).is_ok_and(|view| Treasury::of(&view) == self.account)
            && !self.node.has_suffered(Fault::RESTARTS, self.started)
    }
}

/// Returns the arguments that give the account two or three keys, of which no single one is enough.
fn change_of_keys(random: &mut Random) -> String {
    let names = random.shuffled(SIGNERS.to_vec()).into_iter().take(random.pick(&[2, 3]));
    let weights: Vec<_> = names.map(|name| (key(name).public(), random.between(1, 2))).collect();
    let largest = weights.iter().map(|(_, weight)| *weight).max().unwrap_or_default();
    let threshold = random.between(largest + 1, weights.iter().map(|(_, weight)| weight).sum());
    let keys: Vec<_> = weights.iter().map(|(key, weight)| format!("--with {key}={weight}")).collect();
    format!("set-keys --allow-weaker-keys --threshold {threshold} {}", keys.join(" "))
}
