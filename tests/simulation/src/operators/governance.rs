//! Collects the members' approvals of a governance proposal, and checks that only a quorum's fresh approvals count.

use crate::checks::chain::Chain;
use crate::checks::recovery;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::genesis::{Genesis, key, key_file};
use crate::world::timeline::{count, fail, note, retry};
use crate::world::validators::operator;
use crate::{Result, lock};
use quorate_rpc_types::block::Outcome;
use quorate_types::{Height, Instruction};
use std::fs;
use std::sync::{Mutex, MutexGuard};

/// The account that submits invalid proposals. A nonce that one of them takes delays no operator.
const REPLAYER: &str = "replayer";
/// The number of blocks in which [`Proposal::replay`] looks for the proposal.
const REPLAY_BLOCKS: usize = 20;

/// Makes the members complete one proposal before they start the next.
pub(super) static TURN: Mutex<()> = Mutex::new(());

/// A governance proposal that the members are dealing with.
pub(super) struct Proposal<'a> {
    world: &'a World,
    /// The arguments of `validator approve` that describe the proposal.
    arguments: String,
    _turn: MutexGuard<'static, ()>,
}

/// The result of asking all members for their approvals.
#[derive(Default)]
pub(super) struct Approvals {
    pub(super) files: Vec<String>,
    /// The members whose nodes were down, or whose commands have failed.
    pub(super) missing: Vec<String>,
}

impl<'a> Proposal<'a> {
    /// Waits until the members have completed their earlier proposals.
    pub(super) fn begin(world: &'a World, arguments: String) -> Self {
        Self { world, arguments, _turn: lock(&TURN) }
    }

    /// Runs `validator approve` beside each member's node, and returns an error if none succeeds.
    pub(super) fn approve(&self) -> Result<Approvals> {
        let mut approvals = Approvals::default();
        let mut failure = "no validator is running".into();
        for member in self.world.validators()? {
            let file = format!("/tmp/{}.yes", member.name);
            let own = format!("--home . --identity {} --rpc {}", member.identity_file(), member.url());
            match member.run(&format!("validator approve {} {own} --out {file}", self.arguments)) {
                Ok(_) => approvals.files.push(file),
                Err(error) => {
                    approvals.missing.push(member.name.clone());
                    failure = error;
                }
            }
        }
        if approvals.files.is_empty() { Err(failure) } else { Ok(approvals) }
    }

    /// Submits one member's approval on its own, without the checks of the commands. [`check`] finds it if it counts.
    pub(super) fn submit_alone(&self, file: &str) -> Result {
        let mut approval: serde_json::Value = serde_json::from_slice(&fs::read(file)?)?;
        self.submit(serde_json::from_value(approval["instruction"].take())?)
    }

    /// Submits the latest proposal of the last few blocks again, unless a fault prevents that. [`check`] finds it if
    /// it counts.
    pub(super) fn replay(&self) {
        let replay = || -> Result {
            let client = &self.world.node(ARCHIVE)?.client;
            for height in (1..=client.status()?.height.0).rev().take(REPLAY_BLOCKS) {
                let transactions = client.block(Some(Height(height)))?.transactions;
                let mut steps = transactions.into_iter().flat_map(|transaction| transaction.instructions);
                if let Some(step) = steps.find(|step| step.instruction.decision().is_some()) {
                    return self.submit(step.instruction);
                }
            }
            Ok(())
        };
        if let Err(error) = replay() {
            note(format_args!("cannot submit the proposal again: {error}"));
        }
    }

    /// Submits an instruction that must have no effect, and counts the node's rejection.
    fn submit(&self, instruction: Instruction) -> Result {
        let client = &self.world.node(ARCHIVE)?.client;
        let key = key(REPLAYER);
        let transaction = client.signer(client.status()?.chain_id, &key)?(vec![instruction])?;
        if let Some(reason) =
            client.broadcast_tx_sync(&transaction).err().as_ref().and_then(|error| error.reason())
        {
            count(format_args!("governance: rejected as {reason}"));
        }
        Ok(())
    }
}

pub(super) fn prepare(genesis: &mut Genesis) {
    genesis.add_account(REPLAYER, "member");
}

/// Returns the option for the account that submits proposals.
pub(super) fn sender() -> String {
    format!("--key {}", key_file(&operator(ARCHIVE)))
}

/// Checks that each proposal in the chain had enough approvals, none of which an earlier one had used.
pub(super) fn check(world: &World, chain: &Chain) -> Result {
    let epochs = retry(recovery::limit(world), || world.epochs())?;
    let mut used = Vec::new();
    for block in &chain.blocks {
        let header = &block.view.block.header;
        let successes = block.transactions().filter(|(_, done)| done.receipt.status == Outcome::Success);
        for step in successes.flat_map(|(transaction, _)| &transaction.instructions) {
            let Some((_, approvals)) = step.instruction.decision() else { continue };
            let needed = match &step.instruction {
                Instruction::ChangeSeat { leaves: Some(identity), card: Some(card), .. }
                    if card.validator.identity == *identity =>
                {
                    1
                }
                _ => epochs.iter().find(|one| one.epoch == header.epoch).ok_or("an epoch is missing")?.quorum,
            };
            if approvals.len() < needed as usize {
                fail("governance", format_args!("block {} has too few approvals: {step:?}", header.height));
            }
            for approval in approvals.iter() {
                if used.contains(&approval.signature) {
                    fail(
                        "governance",
                        format_args!("block {} uses an approval again: {step:?}", header.height),
                    );
                }
                used.push(approval.signature);
            }
        }
    }
    Ok(())
}
