//! A back office, which pays a growing payroll again and again, and approves payment requests in any order.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::{GENESIS, Genesis, address, key, key_file};
use crate::world::programs::run_as_client;
use crate::world::timeline::{count, fail};
use quorate_kernel::Random;
use quorate_rpc_types::block::Outcome;
use quorate_types::{AssetId, Instruction};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::ops::RangeInclusive;

const EMPLOYER: &str = "employer";
const PAYEE: &str = "employee";
/// The account that needs the signatures of both [`AUTHOR`] and [`APPROVER`].
const OFFICE: &str = "office";
const AUTHOR: &str = "office-author";
const APPROVER: &str = "office-approver";
const PAYROLL: &str = "/tmp/accounts/payroll.csv";
const BOARD: &str = "/tmp/accounts/board";

/// Runs the real commands against a random node after each pause. Each payment has its reference as its memo.
#[derive(Serialize, Deserialize)]
pub(super) struct BackOffice {
    pause_ms: u64,
}

/// How often each reference may have been paid, judging by the commands that were run and by their results.
type Expected = BTreeMap<String, RangeInclusive<usize>>;

#[derive(Default)]
struct Desk {
    expected: Expected,
    payroll: Vec<String>,
    is_shared: bool,
    /// The id and the reference of each request that has not been seen to finish.
    open: Vec<(String, String)>,
}

impl Activity for BackOffice {
    const NAME: &str = "back_office";
    const SHARE: f64 = 0.15;
    type Record = Expected;

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(300, 900) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        for name in [EMPLOYER, PAYEE, OFFICE, AUTHOR, APPROVER] {
            genesis.add_account(name, "member");
        }
        Ok(fs::create_dir_all(BOARD)?)
    }

    fn run(&self, world: &World) -> Result<Expected> {
        let random = &mut world.random(Self::NAME);
        let mut desk = Desk::default();
        while world.pause(self.pause_ms) {
            let node = format!("--rpc {} --genesis {GENESIS}", random.pick(&world.nodes()).url());
            let done = match random.below(4) {
                _ if !desk.is_shared => desk.share_account(&node),
                0 => desk.pay_payroll(&node),
                _ if desk.open.len() < 3 => desk.request(&node),
                _ => desk.decide(random, &node),
            };
            if done.is_err() {
                count("back office: given up");
            }
        }
        Ok(desk.expected)
    }

    fn check(&self, expected: Expected, _: &World, chain: &Chain) -> Result {
        let succeeded =
            chain.transactions().filter(|(_, committed)| committed.receipt.status == Outcome::Success);
        let mut paid = BTreeMap::<Vec<u8>, usize>::new();
        for step in succeeded.flat_map(|(transaction, _)| transaction.instructions.iter()) {
            if let Instruction::Transfer { to, memo, .. } = &step.instruction
                && *to == address(PAYEE)
            {
                *paid.entry(memo.to_vec()).or_default() += 1;
            }
        }
        for (reference, allowed) in expected {
            let times = paid.get(reference.as_bytes()).copied().unwrap_or(0);
            if !allowed.contains(&times) {
                fail("exactly-once", format_args!("{reference} was paid {times} times, and not {allowed:?}"));
            }
        }
        Ok(())
    }
}

impl Desk {
    fn share_account(&mut self, node: &str) -> Result {
        let [author, approver] = [AUTHOR, APPROVER].map(|name| key(name).public());
        let keys = format!("--threshold 2 --with {author}=1 --with {approver}=1");
        let sent = run_as_client(&format!("tx set-keys {keys} --key {} --wait {node}", key_file(OFFICE)));
        // An earlier attempt with an unknown outcome has replaced the key that signed this one.
        self.is_shared = sent.as_ref().err().is_none_or(|error| error.to_string().contains("unauthorised"));
        sent.map(drop)
    }

    /// Adds rows to the payroll, and pays the whole file.
    fn pay_payroll(&mut self, node: &str) -> Result {
        for _ in 0..3 {
            let reference = format!("SALARY-{}", self.payroll.len());
            self.expected.insert(reference.clone(), 0..=1);
            self.payroll.push(reference);
        }
        let mut file = "to,amount,reference,memo\n".to_owned();
        for reference in &self.payroll {
            writeln!(file, "{},7,{reference},{reference}", address(PAYEE).bech32m())?;
        }
        fs::write(PAYROLL, file)?;
        run_as_client(&format!("pay {PAYROLL} --asset UNIT --yes --key {} {node}", key_file(EMPLOYER)))?;
        self.expected.extend(self.payroll.iter().map(|reference| (reference.clone(), 1..=1)));
        count("back office: payroll paid");
        Ok(())
    }

    fn request(&mut self, node: &str) -> Result {
        let reference = format!("INVOICE-{}", self.expected.len());
        self.expected.insert(reference.clone(), 0..=0);
        let payment = format!(
            "--account {} --to {} --amount 5 --asset {} --reference {reference} --memo {reference}",
            address(OFFICE),
            address(PAYEE),
            AssetId::NATIVE
        );
        let request = inbox(&format!("request {payment}"), AUTHOR, node)?;
        self.open.push((request["id"].as_str().ok_or("the request has no id")?.to_owned(), reference));
        Ok(())
    }

    /// Approves or withdraws an open request. After a failure it stays open, so a later round can decide otherwise.
    fn decide(&mut self, random: &mut Random, node: &str) -> Result {
        let index = random.index(self.open.len());
        let (id, reference) = self.open[index].clone();
        let request = if random.chance(0.7) {
            self.expected.insert(reference.clone(), 0..=1);
            inbox(&format!("approve {id} --yes"), APPROVER, node)?
        } else {
            inbox(&format!("cancel {id}"), AUTHOR, node)?
        };
        let state = request["state"].as_str().ok_or("the request has no state")?;
        let times = match state {
            "paid" => 1,
            "withdrawn" => 0,
            _ => return Ok(()),
        };
        count(format_args!("back office: request {state}"));
        self.expected.insert(reference, times..=times);
        self.open.remove(index);
        Ok(())
    }
}

fn inbox(command: &str, signer: &str, node: &str) -> Result<Value> {
    run_as_client(&format!("inbox {command} --board {BOARD} --key {} {node}", key_file(signer)))
}
