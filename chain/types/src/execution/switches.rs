//! The differences in behaviour between protocol versions, as named switches with one table per version.
//!
//! Execution code tests a switch and never compares version numbers. To change behaviour in a new version, add a switch
//! that is off in every released table. A released table never changes, because old blocks are executed by it for ever
//! (R51). Costs are in `protocol_versions.rs`, and the consensus core has the lower bound on a block's time (R6).

/// The behaviour that one protocol version turns on.
///
/// These are not fields of [`Rules`](super::Rules), because that struct is released and callers can construct it.
#[derive(Debug)]
pub(super) struct Switches {
    /// The table [`RIGHTS`](super::RIGHTS) decides who may manage an account. When off, the admins of an account's
    /// organisation may do everything to it except change the issuer role.
    pub(super) rights_table: bool,
    /// An account's consent to being managed by its organisation is recorded when its key signs the
    /// registration, or when it acts in another account's transaction. Transaction validation accepts the
    /// extra signature that gives the consent.
    pub(super) organisation_consent: bool,
    /// A closed organisation can be reopened, so that the funds of its accounts are not locked for ever.
    pub(super) reopen_organisations: bool,
    /// The state lists known chain admins, and the last active one cannot give up its role, freeze or close itself.
    pub(super) protect_last_admin: bool,
    /// The state records that a chain admin froze an account, so that an organisation's admin cannot thaw it.
    pub(super) record_chain_admin_freezes: bool,
    /// Chain admins may thaw the holders of any asset, and the issuer pays for the entries that freezing or thawing
    /// stores. When off, only the issuer freezes and thaws.
    pub(super) chain_admins_thaw_holders: bool,
    /// A separate state entry (`HoldingNote`) records who paid for a balance entry, so that its bytes are
    /// refunded when it is removed. The note also records that an account without a balance is frozen, so
    /// that the account can still be closed.
    pub(super) holding_notes: bool,
    /// The data entries of a closed account can be overwritten by the account in whose key namespace they
    /// lie, and removed by that account or by an admin of the closed one.
    pub(super) reclaim_data_of_closed_accounts: bool,
    /// A data value above 1 KiB is stored in an entry of its own, so that a change of owner does not write it again.
    pub(super) store_long_values_separately: bool,
    /// An account's keys count towards its state quota.
    pub(super) charge_for_account_keys: bool,
    /// A new account starts with an empty work quota (its allowance for sending transactions). When off, it
    /// starts with a full one.
    pub(super) new_accounts_start_without_quota: bool,
    /// If a sponsor (an account whose quota pays for another's transaction) has lost its authority earlier in
    /// the block, the transaction fails and its sender pays.
    pub(super) recheck_sponsor: bool,
    /// A step (instruction) fails if an earlier step of the same transaction has frozen or closed the account
    /// for which it acts.
    pub(super) recheck_actor_before_each_step: bool,
    /// If an account for which a transaction's step acts has lost its authority earlier in the block, the
    /// receipt names that account's first step as the failed one. When off, it names step 0.
    pub(super) blame_unauthorised_step: bool,
    /// The limit on a block's cost, `block_work_max`, must be low enough for a full block to execute within
    /// `timeout_max_ms`.
    pub(super) block_work_fits_timeout: bool,
    /// The 32-byte identifiers (names) of ECDSA keys and passkeys are valid account ids and keys, and no
    /// Ed25519 signature is valid for them. An account with an Ethereum address (a wallet account) is
    /// controlled only by that address's key (C4, C12).
    pub(super) key_names: bool,
    /// The state may hold contracts. Each block records its parent's hash while they are enabled (C13, C18).
    pub(super) contracts: bool,
    /// The state counts the transactions that debit an account and that another account sent (ADR 31).
    pub(super) count_debits_by_others: bool,
    /// A governance proposal must not set chain parameters so extreme that they could not be changed back
    /// ([`Parameters::check_change`](crate::parameters::Parameters)). When off, only mempools and honest
    /// primaries check this.
    pub(super) parameter_bounds: bool,
    /// A block cannot apply a governance proposal whose validator approvals are dated after it, so that no
    /// approval is applied twice. When off, only honest primaries wait for that time.
    #[cfg_attr(not(feature = "random"), allow(dead_code))]
    pub(super) approvals_apply_once: bool,
    /// The chain has the registry, the escrow and controlled assets (V5 to V14), and can run a service (S1 to S9).
    pub(super) system_contracts: bool,
    /// An admin's registration adopts a wallet account that has only received payments (V8).
    pub(super) adopt_wallets: bool,
    /// Code beyond a step's allowance costs gas. When off, it fails the step (V17).
    pub(super) charge_for_code: bool,
}

const VERSION_1: Switches = Switches {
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

const VERSION_2: Switches = Switches {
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
    key_names: false,
    contracts: false,
    count_debits_by_others: false,
    parameter_bounds: false,
    approvals_apply_once: false,
    system_contracts: false,
    adopt_wallets: false,
    charge_for_code: false,
};

const VERSION_3: Switches = Switches {
    key_names: true,
    contracts: true,
    count_debits_by_others: true,
    parameter_bounds: true,
    approvals_apply_once: true,
    ..VERSION_2
};

const VERSION_4: Switches =
    Switches { system_contracts: true, adopt_wallets: true, charge_for_code: true, ..VERSION_3 };

impl Switches {
    /// Returns the table of behaviour switches of a protocol version.
    ///
    /// An unknown version gets the nearest table, because a governance proposal's parameters are checked even if it
    /// names a version that this program cannot execute.
    pub(super) const fn of(version: u16) -> &'static Self {
        match version {
            ..=1 => &VERSION_1,
            2 => &VERSION_2,
            3 => &VERSION_3,
            4.. => &VERSION_4,
        }
    }
}
