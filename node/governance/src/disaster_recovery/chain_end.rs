//! Determines the last block and final state of a chain that has lost its quorum, and whether enough validators have
//! signed a statement of their last blocks to make that certain (R49). Rules such as R49 are in
//! `docs/internals/protocol.md`.

use super::inputs::{Inputs, OldChain};
use crate::chain_state::validator_names;
use crate::epoch;
use crate::error::GovernanceError;
use quorate_consensus::disaster_recovery::{FinalBlocks, FinalStatementError, StatementCount, Survivors};
use quorate_genesis::{Inheritance, Predecessor};
use quorate_ledger::tools::{self, End, LastBlock, PastBlock, Progress};
use quorate_ledger::{LedgerError, Tip};
use quorate_platform::ErrorContext;
use quorate_types::codec::{DecodeError, List, Text};
use quorate_types::crypto::strict;
use quorate_types::parameters::Parameters;
use quorate_types::state::StateReader;
use quorate_types::{Height, TimestampMs, ValidatorSet};

/// The assumptions that the members accept in a disaster recovery about the final signed statements, in which
/// the surviving validators report their last blocks.
#[derive(Clone, Copy, Debug)]
pub struct SealPolicy {
    /// The number of surviving validators that may omit blocks from their final signed statements (their
    /// reports of their last blocks).
    byzantine: u16,
    /// Whether to continue although fewer validators have signed a statement of their last blocks than a safe
    /// disaster recovery requires (R49).
    too_few: bool,
}

/// The last block and final state of a chain that has lost its quorum, from which disaster recovery starts a
/// new chain.
#[derive(Debug)]
pub struct ChainEnd {
    /// The description of the old chain for the genesis document of the new chain that succeeds it.
    pub predecessor: Predecessor,
    /// The state that the new chain after the disaster recovery starts with.
    pub inheritance: Inheritance,
    /// The blocks above the ledger's tip, which only the surviving validators' signed statements of their
    /// last blocks contain.
    pub above: Vec<PastBlock>,
    /// The parameters after the last block.
    pub parameters: Parameters,
    /// The validator set after the last block.
    pub validators: ValidatorSet,
    /// The time of the last block.
    pub timestamp_ms: TimestampMs,
    /// The height of a higher prepared or committed block that was abandoned because a block is missing. See
    /// [`FinalBlocks::given_up`].
    pub given_up: Option<Height>,
}

impl ChainEnd {
    /// Verifies the surviving validators' signed statements of their last blocks, and executes their blocks
    /// above the ledger's tip, without committing them.
    ///
    /// # Errors
    /// Fails if a statement is invalid, if statements or blocks are missing, or if execution contradicts a certified
    /// result.
    pub fn of(
        old: &mut OldChain,
        inputs: &Inputs,
        policy: SealPolicy,
        progress: &mut dyn Progress,
    ) -> Result<Self, GovernanceError> {
        let tip = old.opened.ledger.tip().clone();
        let byzantine = usize::from(policy.byzantine);
        let mut survivors = Survivors::new(old.context()?, &epoch::committed(&tip));
        for (path, statement) in &inputs.seals {
            survivors
                .add(statement, strict)
                .map_err(|error| GovernanceError::in_file(path, explain(&error, &tip)))?;
        }
        // `counts` returns the count of statements for the ledger's epoch, and then that for the next set if one is given.
        let own = survivors.counts(None, byzantine).remove(0);
        policy.admit(&own, &tip.validators, "")?;
        // `ending` is correct only with enough statements. Without them, `salvage` recovers the blocks that it can.
        let ending = if own.is_enough() { survivors.ending() } else { survivors.salvage() };
        let ending = ending.map_err(|error| GovernanceError::Invalid(explain(&error, &tip)))?;
        let End { blocks: above, entries } = execute(old, &ending, progress)?;
        let (height, block, result, timestamp_ms) = match above.last() {
            Some(PastBlock { block, result, .. }) => {
                (block.header.height, block.hash(), *result, block.header.timestamp_ms)
            }
            None => (tip.height, tip.block, tip.result, tip.timestamp_ms),
        };
        let state = old.opened.ledger.reader_at(block).ok_or(LedgerError::NotExecuted(block))?;
        let (epoch, validators) = state.validators_entry().map_err(LedgerError::from)?;
        // The genesis document records the count of the epoch that has the fewest statements to spare.
        let mut worst = (own, &*tip.validators);
        if epoch > tip.epoch {
            let next = survivors.counts(Some(&validators), byzantine).remove(1);
            policy.admit(
                &next,
                &validators,
                "the last block changes the validator set, and the lost validators may have continued in \
                 the new epoch. There, ",
            )?;
            if next.sealed.len() + worst.0.needed <= worst.0.sealed.len() + next.needed {
                worst = (next, &validators);
            }
        }
        let (count, set) = worst;
        let names = count.sealed.iter().filter_map(|validator| Some(set.get(*validator)?.name.clone()));
        let invalid = |DecodeError(why)| GovernanceError::Invalid(why);
        let predecessor = Predecessor {
            chain: old.genesis.chain_id(),
            name: Text::new(old.genesis.name()).map_err(invalid)?,
            height,
            block,
            result,
            entries: entries.len() as u64,
            rules: old.opened.ledger.version_at(block),
            sealed_by: List::new(names.collect()).map_err(invalid)?,
            seals_needed: u16::try_from(count.needed).unwrap_or(u16::MAX),
            liars: policy.byzantine,
        };
        let inheritance = Inheritance::new(&predecessor, entries).map_err(|_| {
            GovernanceError::LedgerDamaged(
                "the state of the old ledger does not match its state root. Rebuild the state with `quorate \
                 ledger repair-index`"
                    .to_owned(),
            )
        })?;
        let parameters = state.parameters().map_err(LedgerError::from)?;
        Ok(Self {
            predecessor,
            inheritance,
            above,
            parameters,
            validators,
            timestamp_ms,
            given_up: ending.given_up,
        })
    }
}

/// Executes the final blocks without committing them, and checks the result that a certificate proves.
fn execute(
    old: &mut OldChain,
    ending: &FinalBlocks,
    progress: &mut dyn Progress,
) -> Result<End, GovernanceError> {
    let blocks = ending.blocks.iter().map(|block| &**block.block());
    let end = tools::end(&mut old.opened.ledger, blocks, progress)
        .map_err(|error| GovernanceError::LedgerTool(Box::new(error)))?;
    let (height, certified) = ending.certified;
    let past = end.blocks.iter().find(|past| past.block.header.height == height);
    let own = past.map_or(old.opened.ledger.tip().result, |past| past.result).hash();
    if own == certified { Ok(end) } else { Err(LedgerError::Diverged { height, own, certified }.into()) }
}

/// Describes an error in the validators' signed statements of their last blocks, from which disaster recovery
/// starts, together with the next step for the members.
fn explain(error: &FinalStatementError, tip: &Tip) -> String {
    match error {
        FinalStatementError::Ahead { .. } | FinalStatementError::Missing { .. } => format!(
            "{error}. Ask the surviving member with the longest ledger to run `quorate ledger export --home \
             HOME --from {} --to rest.archive`, and pass that archive together with the final signed \
             statements",
            tip.height.next()
        ),
        FinalStatementError::Fork(_) => format!(
            "{error}. The old chain has forked, because more validators were Byzantine than it tolerates. \
             The members must choose one branch and omit the files of the other branch"
        ),
        _ => format!(
            "{error}. Ask the member for another copy of its final signed statement, or omit this file"
        ),
    }
}

impl SealPolicy {
    /// Tolerates `byzantine` validators whose final signed statements omit blocks. With `too_few`, it accepts
    /// fewer statements than a safe disaster recovery requires (R49).
    pub const fn new(byzantine: u16, too_few: bool) -> Self {
        Self { byzantine, too_few }
    }

    /// Fails if an epoch has too few statements, unless that is accepted. `because` begins the error's explanation.
    fn admit(self, count: &StatementCount, set: &ValidatorSet, because: &str) -> Result<(), GovernanceError> {
        if count.is_enough() || self.too_few {
            return Ok(());
        }
        let others = set.enumerate().filter(|(index, _)| !count.sealed.contains(index));
        let others = validator_names(others.map(|(_, validator)| validator));
        let byzantine =
            if self.byzantine > 0 { format!(" (--liars {})", self.byzantine) } else { String::new() };
        Err(GovernanceError::Invalid(format!(
            "too few final signed statements (seals): {because}{} of the {} validators of epoch {} provided \
             one, but {} must do so{byzantine}. No statement from: {}.\n\
             A quorum may have committed blocks that these statements do not include.\n\
             If the disk of a missing validator is still readable, run `quorate validator seal` on it.\n\
             Otherwise, pass all remaining observer directories and archives together with the statements, \
             and add --too-few-seals. The new genesis document will then record that the last blocks may be \
             missing",
            count.sealed.len(),
            set.quorum().n(),
            count.epoch,
            count.needed,
            if others.is_empty() { "none" } else { &others },
        )))
    }
}

/// Returns the last block of the chain that a disaster recovery has replaced, against which its history is
/// verified.
pub fn last_block(old: &Predecessor) -> LastBlock {
    LastBlock { chain: old.chain, height: old.height, block: old.block, result: old.result.hash() }
}
