//! Executes a part of a committed block again, and checks the result against the block's receipts.

use super::frames;
use crate::calls::Overlay;
use crate::chain::{Chain, Head};
use crate::error::{Error, Result};
use crate::metrics::Metrics;
use crate::params::BlockId;
use crate::workers::Deadline;
use quorate_evm::{EvmExecutor, OpcodeLog, OpcodeOptions, Trace};
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::traces::{StepTrace, TraceView};
use quorate_types::Transaction;
use quorate_types::receipt::ReceiptStatus;
use std::ops::Range;

#[derive(Debug)]
pub(super) struct Replayer {
    pub(super) chain: Chain,
    /// A separate EVM engine, so that traces cannot evict the code that is cached for executing blocks.
    pub(super) evm: EvmExecutor,
    pub(super) metrics: Metrics,
}

/// The frames of a transaction, and its opcodes if the request has asked for them.
#[derive(Debug, Default)]
pub(super) struct Replayed {
    pub(super) view: TraceView,
    pub(super) opcodes: OpcodeLog,
}

/// Returns the positions of the instructions that run in the EVM.
pub(super) fn contract_steps(transaction: &Transaction) -> impl Iterator<Item = u32> {
    let steps = transaction.body().instructions.iter().zip(0..);
    steps.filter_map(|(step, position)| step.instruction.gas_limit().map(|_| position))
}

impl Replayer {
    pub(super) fn transaction(
        &self,
        head: Head,
        block: &CommittedBlock,
        position: usize,
        opcodes: Option<OpcodeOptions>,
        deadline: Deadline,
    ) -> Result<Replayed> {
        let replayed = self.transactions(head, block, position..position + 1, opcodes, deadline)?.pop();
        replayed.ok_or_else(|| Error::internal("the transaction to trace is not in its block"))
    }

    /// Returns one trace for each transaction at `positions`. If none of them has an instruction that runs in
    /// the EVM, no state is needed.
    pub(super) fn transactions(
        &self,
        head: Head,
        block: &CommittedBlock,
        positions: Range<usize>,
        opcodes: Option<OpcodeOptions>,
        deadline: Deadline,
    ) -> Result<Vec<Replayed>> {
        let all = block.block.transactions.iter().zip(&block.receipts).enumerate();
        let wanted = all.take(positions.end).skip(positions.start);
        let last_call =
            wanted.clone().rfind(|(_, (transaction, _))| contract_steps(transaction).next().is_some());
        let replay = |(last, _)| self.replay(head, block, positions.start..last + 1, opcodes, deadline);
        let mut traces = last_call.map_or_else(|| Ok(Vec::new()), replay)?.into_iter();
        let mut replayed = Vec::new();
        for (position, (transaction, receipt)) in wanted {
            let mut view = TraceView::default();
            (view.id, view.height, view.index) =
                (transaction.id(), block.block.header.height, position as u32);
            if let ReceiptStatus::Failed { instruction, error } = &receipt.status {
                view.error = Some(format!("instruction {instruction} failed: {error}"));
            }
            // A failure ends the transaction, so the steps that ran are the first ones.
            let (steps, log) = traces.next().map(|trace| (trace.steps, trace.opcodes)).unwrap_or_default();
            for (recorded, position) in steps.into_iter().zip(contract_steps(transaction)) {
                self.metrics.traced_frames.inc_by(recorded.len() as u64);
                let mut step = StepTrace::default();
                (step.step, step.frames) = (position, frames::convert(recorded, view.error.is_some())?);
                view.steps.push(step);
            }
            replayed.push(Replayed { view, opcodes: log });
        }
        self.metrics.traced_transactions.inc_by(replayed.len() as u64);
        Ok(replayed)
    }

    fn replay(
        &self,
        head: Head,
        block: &CommittedBlock,
        positions: Range<usize>,
        opcodes: Option<OpcodeOptions>,
        deadline: Deadline,
    ) -> Result<Vec<Trace>> {
        let height = block.block.header.height;
        let traces = self.chain.with_state(BlockId::Number(head.number_of(height.previous())), |parent| {
            let state = Overlay::new(parent.state, deadline);
            let traces = self.evm.trace_block(&state, &block.block, positions.clone(), opcodes);
            traces.or_else(|error| deadline.check().and_then(|()| Err(error.into())))
        })?;
        if !traces.iter().map(|trace| &trace.receipt).eq(&block.receipts[positions]) {
            self.metrics.trace_mismatches.inc();
            return Err(Error::internal(format_args!(
                "block {height} has other receipts when it is executed again. Rebuild the index in data/history/, and \
                 report a bug if that does not help"
            )));
        }
        Ok(traces)
    }
}
