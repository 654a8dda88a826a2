//! The protocol versions, which determine a block's allowed contents, costs and permissions.
//!
//! A block's effect depends only on the version in its header, its bytes and its parent's state
//! (R51). A version therefore never changes once a chain has used it, and blocks of old versions
//! stay executable.
//!
//! Each difference in execution is a named switch in [`ProtocolVersion`]. Execution code tests a switch and never
//! compares version numbers. To change behaviour in a new version, add a switch that is off in every earlier one. The
//! consensus core has the lower bound on a block's time (R6). The numbered rules are in `docs/internals/`:
//! `protocol.md` (R51), `contracts.md` (C4), `version-4.md` (V5) and `services.md` (S1).

use super::quota::{JOINING_SIGNATURES, decision_work, second_instruction_work};
use crate::instruction::{INSTRUCTIONS_MAX, Instruction};
use crate::limits::TRANSACTION_WORK_MAX;
use crate::parameters::{ParameterError, Parameters};
use crate::state::{StateError, StateReader};
use crate::transaction::{TRANSACTION_BYTES_BEFORE_V3, TRANSACTION_BYTES_MAX, Transaction, WITNESSES_MAX};

/// The latest protocol version, with which a new chain starts.
pub const RULES_LATEST: u16 = 4;

/// A protocol version, which determines how blocks are validated and executed.
#[derive(Debug)]
pub struct ProtocolVersion {
    /// The version number, as it appears in block headers.
    pub version: u16,
    /// The costs of transactions under this version.
    pub costs: Costs,
    /// The table `quorate_chain::RIGHTS` decides who may manage an account. When off, the admins of an account's
    /// organisation may do everything to it except change the issuer role.
    pub rights_table: bool,
    /// An account's consent to being managed by its organisation is recorded when its key signs the
    /// registration, or when it acts in another account's transaction. Transaction validation accepts the
    /// extra signature that gives the consent.
    pub organisation_consent: bool,
    /// A closed organisation can be reopened, so that the funds of its accounts are not locked for ever.
    pub reopen_organisations: bool,
    /// The state lists known chain admins, and the last active one cannot give up its role, freeze or close itself.
    pub protect_last_admin: bool,
    /// The state records that a chain admin froze an account, so that an organisation's admin cannot thaw it.
    pub record_chain_admin_freezes: bool,
    /// Chain admins may thaw the holders of any asset, and the issuer pays for the entries that freezing or thawing
    /// stores. When off, only the issuer freezes and thaws.
    pub chain_admins_thaw_holders: bool,
    /// A separate state entry (`HoldingNote`) records who paid for a balance entry, so that its bytes are
    /// refunded when it is removed. The note also records that an account without a balance is frozen, so
    /// that the account can still be closed.
    pub holding_notes: bool,
    /// The data entries of a closed account can be overwritten by the account in whose key namespace they
    /// lie, and removed by that account or by an admin of the closed one.
    pub reclaim_data_of_closed_accounts: bool,
    /// A data value above 1 KiB is stored in an entry of its own, so that a change of owner does not write it again.
    pub store_long_values_separately: bool,
    /// An account's keys count towards its state quota.
    pub charge_for_account_keys: bool,
    /// A new account starts with an empty work quota (its allowance for sending transactions). When off, it
    /// starts with a full one.
    pub new_accounts_start_without_quota: bool,
    /// If a sponsor (an account whose quota pays for another's transaction) has lost its authority earlier in
    /// the block, the transaction fails and its sender pays.
    pub recheck_sponsor: bool,
    /// A step (instruction) fails if an earlier step of the same transaction has frozen or closed the account
    /// for which it acts.
    pub recheck_actor_before_each_step: bool,
    /// If an account for which a transaction's step acts has lost its authority earlier in the block, the
    /// receipt names that account's first step as the failed one. When off, it names step 0.
    pub blame_unauthorised_step: bool,
    /// The limit on a block's cost, `block_work_max`, must be low enough for a full block to execute within
    /// `timeout_max_ms`.
    pub block_work_fits_timeout: bool,
    /// The 32-byte identifiers (names) of ECDSA keys and passkeys are valid account ids and keys, and no
    /// Ed25519 signature is valid for them. An account with an Ethereum address (a wallet account) is
    /// controlled only by that address's key (C4, C12).
    pub key_names: bool,
    /// The state may hold contracts. Each block records its parent's hash while they are enabled (C13, C18).
    pub contracts: bool,
    /// The state counts the transactions that debit an account and that another account sent, so that an account
    /// statement can be proven complete.
    pub count_debits_by_others: bool,
    /// A governance proposal must not set chain parameters so extreme that they could not be changed back
    /// ([`Parameters::check_change`](crate::parameters::Parameters)). When off, only mempools and honest
    /// primaries check this.
    pub parameter_bounds: bool,
    /// A block cannot apply a governance proposal whose validator approvals are dated after it, so that no
    /// approval is applied twice. When off, only honest primaries wait for that time.
    pub approvals_apply_once: bool,
    /// The chain has the built-in contracts for memberships and settings (the registry), for escrow, and for an
    /// issuer's control of its asset (rules V5 to V14 of `docs/internals/version-4.md`). It can also run a
    /// [service](crate::service).
    pub system_contracts: bool,
    /// An admin can register a wallet account that already exists, if it has only received payments (V8).
    pub adopt_wallets: bool,
    /// A step that loads more contract code than its gas limit covers pays gas for the excess. When off, the step fails
    /// (V17).
    pub charge_for_code: bool,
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

const FIRST: ProtocolVersion = ProtocolVersion {
    version: 1,
    costs: Costs {
        transaction: super::quota::TRANSACTION_WORK,
        witness: super::quota::WITNESS_WORK,
        kib: 1,
        actor: 0,
        instruction: super::quota::instruction_work,
    },
    rights_table: false,
    organisation_consent: false,
    reopen_organisations: false,
    protect_last_admin: false,
    record_chain_admin_freezes: false,
    chain_admins_thaw_holders: false,
    holding_notes: false,
    reclaim_data_of_closed_accounts: false,
    store_long_values_separately: false,
    charge_for_account_keys: false,
    new_accounts_start_without_quota: false,
    recheck_sponsor: false,
    recheck_actor_before_each_step: false,
    blame_unauthorised_step: false,
    block_work_fits_timeout: false,
    key_names: false,
    contracts: false,
    count_debits_by_others: false,
    parameter_bounds: false,
    approvals_apply_once: false,
    system_contracts: false,
    adopt_wallets: false,
    charge_for_code: false,
};

const SECOND: ProtocolVersion = ProtocolVersion {
    version: 2,
    costs: Costs { transaction: 5, witness: 15, kib: 1, actor: 7, instruction: second_instruction_work },
    rights_table: true,
    organisation_consent: true,
    reopen_organisations: true,
    protect_last_admin: true,
    record_chain_admin_freezes: true,
    chain_admins_thaw_holders: true,
    holding_notes: true,
    reclaim_data_of_closed_accounts: true,
    store_long_values_separately: true,
    charge_for_account_keys: true,
    new_accounts_start_without_quota: true,
    recheck_sponsor: true,
    recheck_actor_before_each_step: true,
    blame_unauthorised_step: true,
    block_work_fits_timeout: true,
    ..FIRST
};

const THIRD: ProtocolVersion = ProtocolVersion {
    version: 3,
    key_names: true,
    contracts: true,
    count_debits_by_others: true,
    parameter_bounds: true,
    approvals_apply_once: true,
    ..SECOND
};

const FOURTH: ProtocolVersion = ProtocolVersion {
    version: 4,
    system_contracts: true,
    adopt_wallets: true,
    charge_for_code: true,
    ..THIRD
};

// The costliest transactions must fit within the limit on work. From version 2 on, a transaction costs 5, a witness 15, each KiB 1,
// and a step for another account 7 more.
//
// Version 2: every step is the costliest one (38, to delete data) and acts for another account. All bytes also count as
// account keys, which have 34 bytes and cost 5 each.
const _: () = assert!(
    5 + 15 * WITNESSES_MAX as u64
        + TRANSACTION_BYTES_BEFORE_V3 as u64 / 1024
        + INSTRUCTIONS_MAX as u64 * (38 + 7)
        + 5 * (TRANSACTION_BYTES_BEFORE_V3 as u64 / 34)
        <= TRANSACTION_WORK_MAX
);
// A change of the largest validator set, with 30 for its size and its step.
const _: () = assert!(
    5 + 15 * WITNESSES_MAX as u64 + 30 + decision_work(crate::validator::VALIDATORS_MAX + JOINING_SIGNATURES)
        <= TRANSACTION_WORK_MAX
);
// Version 3: the costliest witnesses (at most 100), steps that set all keys of another account (12, and 5 for each key), and the
// maximum number of identity and vault signatures.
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
    let is_exempt = ProtocolVersion::of(rules).is_some_and(|rules| !rules.block_work_fits_timeout);
    if is_exempt || value <= in_time.max(TRANSACTION_WORK_MAX) {
        return Ok(());
    }
    Err(ParameterError { name: "block_work_max", value, allowed: "16000 to (250 times timeout_max_ms)" })
}

impl ProtocolVersion {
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
            Instruction::CallContract { address: REGISTRY | SERVICE, .. } => !self.system_contracts,
            _ => step.instruction.gas_limit().is_some(),
        })
    }

    /// Returns a transaction's cost in work units. The cost depends only on the transaction's contents. For a
    /// contract call, it is the work that the gas limit reserves, and execution may charge less.
    #[must_use]
    pub fn work(&self, transaction: &Transaction) -> u64 {
        let body = transaction.body();
        let costs = &self.costs;
        let steps = body.instructions.iter().map(|step| {
            let other = step.actor.is_some_and(|actor| actor != body.account);
            (costs.instruction)(&step.instruction) + if other { costs.actor } else { 0 }
        });
        let kib = transaction.bytes().len() as u64 / 1024;
        costs.transaction + transaction.signature_work(costs.witness) + costs.kib * kib + steps.sum::<u64>()
    }
}
