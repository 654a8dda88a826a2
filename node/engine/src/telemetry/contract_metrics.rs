//! The Prometheus metrics of contract execution, and of the operations of a chain's service, which is an application in Rust
//! that transactions call like a contract.

use super::metric_set::metric_set;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeLabelSet, EncodeLabelValue, EncodeMetric};
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use quorate_rpc_client::types::movements::{Action, ActionKind};
use quorate_rpc_client::types::service::reply;
use quorate_types::Transaction;
use quorate_types::contracts::SERVICE;
use quorate_types::receipt::{Event, ExecutionError, Receipt, ReceiptStatus};
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelValue)]
enum Outcome {
    Succeeded,
    Reverted,
    Halted,
    Fault,
    Failed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct OutcomeLabel {
    outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct ActionLabel {
    action: &'static str,
}

/// The actions whose counters exist from the start.
const ACTIONS: [ActionKind; 9] = [
    ActionKind::ForcedTransfer,
    ActionKind::TokenMinted,
    ActionKind::TokenBurned,
    ActionKind::HoldCreated,
    ActionKind::HoldClaimed,
    ActionKind::HoldReleased,
    ActionKind::HoldRefunded,
    ActionKind::HoldPaid,
    ActionKind::AccountLeft,
];

metric_set! {
    /// Counters of the contract calls and deployments in committed blocks. Each field's comment is the description of its metric.
    pub(crate) struct ContractMetrics {
        /// Gas used by the contract calls and creations in committed blocks
        gas_used: Counter as "contract_gas_used",
        /// Contract calls and creations in committed blocks, by outcome (Succeeded, Reverted, Halted, Fault for an engine
        /// fault, or Failed for another reason such as a quota)
        steps: Family<OutcomeLabel, Counter> as "contract_steps",
        /// Operations of the chain's service in committed blocks, by outcome (Succeeded, Reverted for a refusal, Halted
        /// for too little gas, Fault for a panic, or Failed for another reason)
        operations: Family<OutcomeLabel, Counter> as "service_operations",
        /// Actions of protocol version 4 in committed blocks, by action (such as forced_transfer, hold_created or
        /// hold_refunded)
        actions: Family<ActionLabel, Counter> as "actions",
    }
}

impl ContractMetrics {
    /// Creates the counters of rare events. Prometheus sees the first increase of a counter only if it has seen the zero before it.
    pub(super) fn start_at_zero(&self) {
        for family in [&self.steps, &self.operations] {
            family.get_or_create(&OutcomeLabel { outcome: Outcome::Fault }).inc_by(0);
        }
        for kind in ACTIONS {
            self.count_actions(kind, 0);
        }
    }

    /// Counts the contract calls, deployments and operations of a committed block, and the actions in their logs.
    pub(crate) fn committed(&self, transactions: &[Transaction], receipts: &[Receipt]) {
        for (transaction, receipt) in transactions.iter().zip(receipts) {
            for event in receipt.events.iter() {
                if let Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. } = event {
                    self.gas_used.inc_by(*gas_used);
                    let family = if is_operation(transaction, receipt, event) {
                        &self.operations
                    } else {
                        &self.steps
                    };
                    family.get_or_create(&OutcomeLabel { outcome: outcome(&receipt.status) }).inc();
                    for action in Action::of_logs(event.logs()) {
                        self.count_actions(action.kind, 1);
                    }
                }
            }
        }
    }

    fn count_actions(&self, kind: ActionKind, count: u64) {
        self.actions.get_or_create(&ActionLabel { action: kind.name() }).inc_by(count);
    }
}

/// Returns whether a call's event belongs to an operation of the service.
fn is_operation(transaction: &Transaction, receipt: &Receipt, event: &Event) -> bool {
    let ReceiptStatus::Failed { instruction, .. } = receipt.status else {
        return reply(event).is_some();
    };
    let failed = transaction.body().instructions.get(usize::from(instruction));
    failed.is_some_and(|step| step.instruction.called_address() == Some(SERVICE))
}

const fn outcome(status: &ReceiptStatus) -> Outcome {
    match status {
        ReceiptStatus::Success => Outcome::Succeeded,
        ReceiptStatus::Failed { error: ExecutionError::Reverted, .. } => Outcome::Reverted,
        ReceiptStatus::Failed { error: ExecutionError::Halted, .. } => Outcome::Halted,
        ReceiptStatus::Failed { error: ExecutionError::EngineFault, .. } => Outcome::Fault,
        ReceiptStatus::Failed { .. } => Outcome::Failed,
    }
}

/// Reports the counter of internal faults that the EVM keeps for the whole process.
#[derive(Debug)]
pub(super) struct EngineFaults;

impl Collector for EngineFaults {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let counter = ConstCounter::new(quorate_evm::engine_faults());
        let help = "Crashes of the contract engine in this process, including those in read-only calls.";
        counter.encode(encoder.encode_descriptor(
            "contract_engine_faults",
            help,
            None,
            counter.metric_type(),
        )?)
    }
}
