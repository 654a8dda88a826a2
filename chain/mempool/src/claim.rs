//! A transaction's [`Claim`]: the fraction of a block that it takes, and the payer and organisation that are charged
//! for it when blocks are shared fairly.

use quorate_types::ids::{AccountId, OrganisationId};
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, AccountStatus, Roles};
use quorate_types::transaction::Transaction;

/// The cost of a whole block. All costs are fractions of it.
pub(super) const BLOCK: u64 = 1 << 28;
/// The highest cost of a *cheap* transaction, which may overtake the costlier ones of its organisation. With the
/// default parameters, that is 15 KB or 160,000 gas.
const CHEAP: u64 = BLOCK / 128;

/// An organisation, or `None` for all accounts that have none.
pub(super) type Group = Option<OrganisationId>;

/// A transaction's claim on the shares of its payer and of the payer's organisation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Claim {
    pub(super) group: Group,
    pub(super) payer: AccountId,
    /// The largest fraction that the transaction takes of a block's work, bytes or number of transactions.
    pub(super) cost: u64,
    /// Whether an admin pays for the transaction, and it only freezes or closes something. Such a transaction has
    /// priority.
    pub(super) is_freeze: bool,
}

impl Claim {
    /// Creates the claim of a transaction that takes `work` units of a block. `payer` is the state of its
    /// sponsor, or of its sender if it has none.
    #[must_use]
    pub fn new(transaction: &Transaction, payer: &Account, work: u64, parameters: &Parameters) -> Self {
        let body = transaction.body();
        let fraction = |used: u64, limit: u64| (used.saturating_mul(BLOCK) / limit.max(1)).clamp(1, BLOCK);
        let cost = fraction(work, parameters.block_work_max)
            .max(fraction(transaction.bytes().len() as u64, parameters.block_bytes_max.into()))
            .max(fraction(1, parameters.block_transactions_max.into()));
        let is_freeze =
            payer.roles.has(Roles::ADMIN) && body.instructions.iter().all(|step| freezes(&step.instruction));
        Self { group: payer.organisation, payer: body.sponsor.unwrap_or(body.account), cost, is_freeze }
    }

    /// Returns the payer's organisation.
    #[must_use]
    pub const fn organisation(&self) -> Option<OrganisationId> {
        self.group
    }

    /// Returns whether an admin pays for the transaction, and all its steps freeze or close something.
    #[must_use]
    pub const fn is_freeze(&self) -> bool {
        self.is_freeze
    }

    pub(super) const fn is_cheap(&self) -> bool {
        self.is_freeze || self.cost <= CHEAP
    }
}

fn freezes(instruction: &Instruction) -> bool {
    match instruction {
        Instruction::SetAccountStatus { status, .. } | Instruction::SetOrganisationStatus { status, .. } => {
            *status != AccountStatus::Active
        }
        Instruction::FreezeHolder { frozen, .. } => *frozen,
        _ => false,
    }
}
