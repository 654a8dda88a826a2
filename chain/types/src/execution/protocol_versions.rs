//! The protocol versions, which determine a block's allowed contents, costs and permissions.
//!
//! A block's effect depends only on the version in its header, its bytes and its parent's state
//! (R51). A version therefore never changes once a chain has used it, and blocks of old versions
//! stay executable.

use super::quota::{CARD_SIGNATURES, decision_work, second_instruction_work};
use super::switches::Switches;
use crate::instruction::{INSTRUCTIONS_MAX, Instruction};
use crate::limits::TRANSACTION_WORK_MAX;
use crate::parameters::{ParameterError, Parameters};
use crate::state::{StateError, StateReader};
use crate::transaction::{TRANSACTION_BYTES_BEFORE_V3, TRANSACTION_BYTES_MAX, Transaction, WITNESSES_MAX};

/// The latest protocol version with which a chain can start. Its members can then vote for version 4.
/// [`Rules::of`] tells whether a version is supported.
pub const RULES_LATEST: u16 = 3;

/// A protocol version, which determines how blocks are validated and executed.
#[derive(Debug)]
pub struct Rules {
    /// The version number, as it appears in block headers.
    pub version: u16,
    /// The costs of transactions under this version.
    pub costs: Costs,
}

/// The costs of the parts of a transaction, in work units.
///
/// A work unit measures the cost of processing a transaction for quotas. The cost depends only on the
/// transaction's contents. The costs of protocol version 2 are calibrated so that one unit takes at most
/// about four microseconds of one CPU core in the worst case.
#[derive(Debug)]
pub struct Costs {
    /// The base cost of each transaction.
    pub transaction: u64,
    /// The cost of each Ed25519 signature.
    pub witness: u64,
    /// The cost of each whole KiB of the encoded transaction.
    pub kib: u64,
    /// The additional cost of each instruction (step) that acts for an account other than the sender.
    pub actor: u64,
    /// The function that returns the cost of an instruction.
    pub instruction: fn(&Instruction) -> u64,
}

static FIRST: Rules = Rules {
    version: 1,
    costs: Costs {
        transaction: super::TRANSACTION_WORK,
        witness: super::WITNESS_WORK,
        kib: 1,
        actor: 0,
        instruction: super::instruction_work,
    },
};

static SECOND: Rules = Rules {
    version: 2,
    costs: Costs { transaction: 5, witness: 15, kib: 1, actor: 7, instruction: second_instruction_work },
};

static THIRD: Rules = Rules { version: 3, costs: Costs { ..SECOND.costs } };

static FOURTH: Rules = Rules { version: 4, costs: Costs { ..SECOND.costs } };

// The worst case: the most expensive steps, each for another account, and keys in all remaining bytes.
const _: () = assert!(
    5 + 15 * WITNESSES_MAX as u64
        + TRANSACTION_BYTES_BEFORE_V3 as u64 / 1024
        + INSTRUCTIONS_MAX as u64 * (38 + 7)
        + 5 * (TRANSACTION_BYTES_BEFORE_V3 as u64 / 34)
        <= TRANSACTION_WORK_MAX
);
const _: () = assert!(
    5 + 15 * WITNESSES_MAX as u64 + 30 + decision_work(crate::validator::VALIDATORS_MAX + CARD_SIGNATURES)
        <= TRANSACTION_WORK_MAX
);
// The worst case in version 3: the most expensive signatures and steps, and the maximum number of
// identity and vault signatures.
const _: () = assert!(
    5 + 100 * WITNESSES_MAX as u64
        + TRANSACTION_BYTES_MAX as u64 / 1024
        + INSTRUCTIONS_MAX as u64 * (12 + 5 * crate::state::ACCOUNT_KEYS_MAX as u64 + 7)
        + super::quota::APPROVAL_WORK * crate::private::STEP_SIGNATURES_MAX as u64
        <= TRANSACTION_WORK_MAX
);

/// The work units (the measure of transaction cost) that the slowest validator executes per millisecond, at
/// four microseconds per unit.
const WORK_PER_MS: u64 = 250;

/// Checks that the chain parameters are valid under the protocol version `rules`.
///
/// From version 2, a full block must be executable within `timeout_max_ms`. Timeouts grow when views fail, so
/// no block can then stop the chain permanently.
///
/// # Errors
/// Names the first parameter that is out of range.
pub fn check_parameters(rules: u16, parameters: &Parameters) -> Result<(), ParameterError> {
    parameters.check()?;
    let value = parameters.block_work_max;
    let in_time = WORK_PER_MS * u64::from(parameters.timeout_max_ms);
    if !Switches::of(rules).block_work_fits_timeout || value <= in_time.max(TRANSACTION_WORK_MAX) {
        return Ok(());
    }
    Err(ParameterError { name: "block_work_max", value, allowed: "16000 to (250 times timeout_max_ms)" })
}

impl Rules {
    /// Returns the protocol version with this number, or `None` if this release does not support it.
    #[must_use]
    pub const fn of(version: u16) -> Option<&'static Self> {
        match version {
            1 => Some(&FIRST),
            2 => Some(&SECOND),
            3 => Some(&THIRD),
            4 => Some(&FOURTH),
            _ => None,
        }
    }

    /// Returns the protocol version of the block that follows the given state.
    ///
    /// # Errors
    /// Returns [`StateError::Rules`] if this release does not support the version. Also fails if the state
    /// cannot be read.
    pub fn after<R: StateReader + ?Sized>(state: &R) -> Result<&'static Self, StateError> {
        Self::known(state.rules_entry()?.version)
    }

    /// Returns the protocol version with this number.
    ///
    /// # Errors
    /// Returns [`StateError::Rules`] if this release does not support it.
    pub fn known(version: u16) -> Result<&'static Self, StateError> {
        Self::of(version).ok_or(StateError::Rules(version))
    }

    /// Returns the behaviour that this protocol version turns on.
    pub(super) const fn switches(&self) -> &'static Switches {
        Switches::of(self.version)
    }

    /// Returns the maximum size of an encoded transaction under this version, in bytes.
    #[must_use]
    pub const fn transaction_bytes_max(&self) -> usize {
        if self.version >= 3 { TRANSACTION_BYTES_MAX } else { TRANSACTION_BYTES_BEFORE_V3 }
    }

    /// Returns whether a transaction has a call that the contract mode `off` rejects.
    // Protocol rules C2, V5.
    #[must_use]
    pub fn needs_contracts(&self, transaction: &Transaction) -> bool {
        use crate::contracts::{REGISTRY, SERVICE};
        transaction.body().instructions.iter().any(|step| match step.instruction {
            Instruction::CallContract { address: REGISTRY | SERVICE, .. } => {
                !self.switches().system_contracts
            }
            _ => step.instruction.gas_limit().is_some(),
        })
    }

    /// Returns a transaction's cost in work units. The cost depends only on the transaction's contents. For a
    /// contract call, it is the work that the gas limit reserves, and execution may charge less.
    #[must_use]
    pub fn work(&self, transaction: &Transaction) -> u64 {
        let (body, costs) = (transaction.body(), &self.costs);
        let steps = body.instructions.iter().map(|step| {
            let other = step.actor.is_some_and(|actor| actor != body.account);
            (costs.instruction)(&step.instruction) + if other { costs.actor } else { 0 }
        });
        let kib = transaction.bytes().len() as u64 / 1024;
        costs.transaction + transaction.signature_work(costs.witness) + costs.kib * kib + steps.sum::<u64>()
    }
}
