//! Takes the chain to protocol version 4, and sends random operations on controlled assets, holds and memberships.
//!
//! The operations on assets and holds, their generator and their reference model are those of the EVM's random test. `steps`
//! turns them into instructions, and `sender` commits those. The model then executes them in the chain's order and at its times.

mod final_state;
#[path = "../../../../../chain/evm/tests/contracts/version4/random/generator.rs"]
mod generator;
mod membership;
#[path = "../../../../../chain/evm/tests/contracts/version4/random/model.rs"]
mod model;
#[path = "../../../../../chain/evm/tests/contracts/version4/random/operation.rs"]
mod operation;
mod sender;
mod setup;
mod steps;

use super::contracts::serve_ethereum;
use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::operators::protocol_version::vote_for_version_4;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::genesis::Genesis;
use crate::world::timeline::{count, fail};
use membership::Members;
use model::{Balances, Model};
use operation::{ADMIN, CONTRACT, ISSUER, Kind, Operation, Route};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::Power;
use quorate_types::{Height, Transaction};
use sender::{Receipt, Sender};
use serde::{Deserialize, Serialize};
use steps::NAMES;

const APPROVE: u8 = Power::Approve as u8;
const PAUSE: u8 = Power::Pause as u8;
const FORCE: u8 = Power::Force as u8;
const MINT: u8 = Power::Mint as u8;
const FREEZE: u8 = Power::Freeze as u8;

/// The number of transactions on assets and holds that are pending at once.
const TRANSACTIONS_PER_ROUND: usize = 6;
/// The factor by which holds expire sooner than the generator has chosen, so that their deadlines pass within a run.
const HASTE: u64 = 15;

/// Starts the chain at version 3, and votes for version 4. Each round then sends several transactions at once, and
/// one on memberships. All rounds run, even after the other workloads have ended.
#[derive(Serialize, Deserialize)]
pub(super) struct Version4 {
    rounds: u64,
    longest_pause_ms: u64,
}

/// The state that the committed transactions must have left.
pub(super) struct Expected {
    model: Model,
    members: Members,
    /// The balances after each transaction, with its height and its position in the block.
    history: Vec<((Height, u32), Balances)>,
}

/// The source of random choices, in the form that the generator needs.
struct Random(quorate_kernel::Random);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0.index(bound)
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        self.0.pick(choices)
    }
}

impl Activity for Version4 {
    const NAME: &str = "version4";
    const SHARE: f64 = 0.2;
    type Record = Expected;

    fn generate(random: &mut quorate_kernel::Random, plan: &mut Plan) {
        for node in plan.nodes.iter_mut().filter(|node| node.name == ARCHIVE) {
            node.settings.insert("history".to_owned(), true.into());
        }
        let rounds = random.between(8, 16);
        plan.add(random.below(3_000), Self { rounds, longest_pause_ms: 10_000 / rounds });
    }

    fn prepare(&self, world: &World, genesis: &mut Genesis) -> Result {
        genesis.add_account(NAMES[ADMIN], "admin,member");
        genesis.add_account(NAMES[ISSUER], "issuer,member");
        genesis.add_account(NAMES[setup::INVESTOR], "member");
        genesis.options.insert("--protocol-version", "3".to_owned());
        serve_ethereum(world)
    }

    fn run(&self, world: &World) -> Result<Expected> {
        vote_for_version_4(world, || world.validators());
        let random = &mut Random(world.random(Self::NAME));
        let sender = &mut Sender::new(world);
        let model = setup::create_assets(sender, random)?;
        let mut expected = Expected { model, members: Members::create(sender)?, history: Vec::new() };
        for _ in 0..self.rounds {
            expected.run_round(sender, random)?;
            expected.members.change(sender, random)?;
            world.pause(random.0.below(self.longest_pause_ms));
        }
        Ok(expected)
    }

    fn check(&self, expected: Expected, world: &World, _: &Chain) -> Result {
        final_state::check(world, &expected)
    }
}

impl Expected {
    fn run_round(&mut self, sender: &mut Sender, random: &mut Random) -> Result {
        self.model.now = sender.block_time.0 / 1_000;
        let round = choose_round(random, self.model.clone());
        let transactions: Vec<_> =
            round.iter().map(|operations| sign(sender, operations)).collect::<Result<_>>()?;
        // A transaction would wait for ever if the freeze of its sender overtook it.
        if !round.iter().any(|operations| may_freeze(operations)) {
            sender.broadcast(&transactions);
        }
        let mut committed: Vec<_> = transactions.iter().map(|sent| sender.commit(sent)).zip(round).collect();
        committed.sort_by_key(|(receipt, _)| (receipt.committed.height, receipt.committed.index));
        for (receipt, operations) in &committed {
            self.execute(operations, receipt);
        }
        Ok(())
    }

    /// Executes a transaction in the model, and fails if its receipt has another outcome.
    fn execute(&mut self, operations: &[Operation], Receipt { committed, time }: &Receipt) {
        self.model.now = time.0 / 1_000;
        let failed_step = self.model.execute(operations);
        let is_broken =
            matches!(committed.receipt.error, Some(ExecutionError::EngineFault | ExecutionError::Halted));
        if is_broken || committed.receipt.instruction.map(usize::from) != failed_step {
            let prediction = format!("the model expects the failed step {failed_step:?} in {operations:?}");
            fail("wrong-execution", format_args!("{prediction}, but the chain has {committed:?}"));
        }
        self.history.push(((committed.height, committed.index), self.model.balances()));
        if let Some(step) = failed_step {
            return count(format_args!("version 4: refused by {:?}", operations[step].route));
        }
        for Operation { kind, route, .. } in operations {
            count(format_args!("version 4: {kind:?}"));
            count(format_args!("version 4: executed by {route:?}"));
        }
    }
}

fn may_freeze(operations: &[Operation]) -> bool {
    operations.iter().any(|operation| operation.kind == Kind::SetStatus)
}

/// Returns the operations of some transactions, of which only the last may change an account's status.
fn choose_round(random: &mut Random, mut draft: Model) -> Vec<Vec<Operation>> {
    let mut round: Vec<Vec<Operation>> = Vec::new();
    while round.len() < TRANSACTIONS_PER_ROUND && !round.last().is_some_and(|last| may_freeze(last)) {
        let first = generator::operation(random, &draft, None);
        let Some(first) = first.filter(|first| !draft.is_frozen[first.actor]) else { continue };
        let mut operations = generator::transaction(random, &draft, first);
        for operation in operations.iter_mut().filter(|operation| operation.kind == Kind::CreateHold) {
            operation.hold.deadline = draft.now + (operation.hold.deadline - draft.now).div_ceil(HASTE);
        }
        draft.execute(&operations);
        round.push(operations);
    }
    round
}

/// Signs the next transaction of the operations' actor. The chain admin calls the contract, because it is never frozen.
fn sign(sender: &mut Sender, operations: &[Operation]) -> Result<Transaction> {
    let Operation { actor, route, .. } = operations[0];
    let name = NAMES[if actor == CONTRACT { ADMIN } else { actor }];
    let instructions: Vec<_> = operations.iter().map(steps::instruction).collect::<Result<_>>()?;
    if route == Route::Ethereum {
        sender.sign_ethereum(name, &instructions[0])
    } else {
        sender.sign(&[name], instructions)
    }
}
