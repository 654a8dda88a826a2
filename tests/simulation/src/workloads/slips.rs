//! A clerk who makes the slips that the commands guard against, while nodes fail.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::{Genesis, address, key_file};
use crate::world::programs::run_as_client;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now};
use quorate_kernel::Random;
use quorate_types::Instruction;
use quorate_types::contracts::ESCROW;
use serde::{Deserialize, Serialize};

const CLERK: &str = "clerk-who-slips";
const PAYEE: &str = "clerks-payee";
/// The amount of each slip. A correct payment has the amount 1.
const SLIP: u128 = 2;

/// Pays invoices, and tries to pay each one again in another spelling and to addresses without an owner.
#[derive(Serialize, Deserialize)]
pub(super) struct Slips {
    pause_ms: u64,
}

impl Activity for Slips {
    const NAME: &str = "slips";
    const SHARE: f64 = 0.1;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(700, 1_500) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        [CLERK, PAYEE].into_iter().for_each(|name| genesis.add_account(name, "member"));
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        let random = &mut world.random(Self::NAME);
        for invoice in (1..).take_while(|_| world.pause(self.pause_ms)) {
            let node = random.pick(&world.nodes());
            let started = now();
            let transfer = |arguments: String| {
                run_as_client(&format!(
                    "tx transfer {arguments} --key {} --rpc {}",
                    key_file(CLERK),
                    node.url()
                ))
            };
            let ownerless = random.pick(&[hex::encode(address("nobody").0), ESCROW.checksummed()]);
            if transfer(format!("--to {ownerless} --amount {SLIP}")).is_err() {
                count("slips: payee refused");
            }
            let payment = format!("--to {} --amount 1 --idempotency-key", address(PAYEE));
            if transfer(format!("{payment} INV-{invoice}")).is_err() {
                continue;
            }
            // Only a node that has the first payment can know of it.
            match transfer(format!("{payment} inv-{invoice}")) {
                Err(_) => count("slips: spelling refused"),
                Ok(_) if node.has_suffered(Fault::RESTARTS, started) => {}
                Ok(_) => fail("slips", format_args!("{} let INV-{invoice} be paid twice", node.name)),
            }
        }
        Ok(())
    }

    fn check(&self, (): (), _: &World, chain: &Chain) -> Result {
        for (transaction, _) in chain.transactions().filter(|(one, _)| one.account == address(CLERK)) {
            for step in &transaction.instructions {
                if matches!(step.instruction, Instruction::Transfer { amount, .. } if amount.0 == SLIP) {
                    fail("slips", format_args!("{} pays an address without an owner", transaction.id));
                }
            }
        }
        Ok(())
    }
}
