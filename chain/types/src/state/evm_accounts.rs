//! Presents the ledger's accounts to the EVM (C10, C11, C19, C20).
//!
//! The numbered rules are in `docs/internals/`: `contracts.md` (C10) and `version-4.md` (V8).

use super::account::{Account, AccountStatus, Roles};
use super::contract_reads::ContractReader;
use super::controls::Controls;
use super::entry::StateKey;
use super::membership::{explicit_consent, is_stopped_by_organisation};
use super::version::{StateError, StateReader};
use crate::contracts::system::CONTROLLED_CODE_HASH;
use crate::ids::{AccountId, Address, Amount, Word};

/// An address as the EVM sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EvmAccount {
    /// The account that holds the address's balance. It is `None` for an asset's address and for an address
    /// in the range reserved for native accounts that is not linked to one yet.
    pub owner: Option<AccountId>,
    /// Whether the address's account is active, frozen or closed, or `None` if there is no such account.
    pub status: Option<AccountStatus>,
    /// The roles (permissions) of the address's account.
    pub roles: Roles,
    /// The balance of the native asset.
    pub balance: Amount,
    /// The nonce. It is at least 1 for an address that is reserved for a native account or asset, and if the
    /// account or its organisation is frozen or closed, so that no contract can be created there.
    pub nonce: u64,
    /// The hash of the code, or `None` if the address is neither a contract nor a ledger asset's ERC-20
    /// token.
    pub code_hash: Option<Word>,
}

impl EvmAccount {
    /// Returns whether the address cannot receive the native asset, because it is an asset's address, a
    /// reserved address that is not linked yet, or that of a closed account. If the chain parameter `open` is
    /// false, an empty address without an account cannot receive either.
    #[must_use]
    pub fn rejects_value(&self) -> bool {
        self.owner.is_none() || self.status == Some(AccountStatus::Closed)
    }

    /// Returns whether the address is a frozen contract, whose storage is read-only.
    #[must_use]
    pub fn is_frozen_contract(&self) -> bool {
        self.code_hash.is_some() && self.status == Some(AccountStatus::Frozen)
    }
}

/// Reads the account behind an address.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn evm_account<R: StateReader + ?Sized>(state: &R, address: Address) -> Result<EvmAccount, StateError> {
    let owner = state.address_owner(address)?;
    let Some((id, account)) = owner.zip(owner.map(|id| state.account_entry(id)).transpose()?.flatten())
    else {
        let mut code_hash = if address.is_asset() { state.code_hash(address)? } else { None };
        // An asset whose issuer has controls (powers such as pausing it) runs other code than a plain ERC-20 asset.
        if code_hash.is_some() && Controls::read(state, address)?.is_some() {
            code_hash = Some(CONTROLLED_CODE_HASH);
        }
        return Ok(EvmAccount {
            owner,
            nonce: address.is_reserved().into(),
            code_hash,
            ..EvmAccount::default()
        });
    };
    // The EVM creates a contract only at an address with the nonce 0. Creation would reset the account's status and
    // organisation, so a restricted account shows a nonce of at least 1.
    let is_blocked = address.is_reserved()
        || (account.status != AccountStatus::Active && !is_frozen_without_consent(state, id, &account)?)
        || (account.nonce.0 == 0 && is_stopped_by_organisation(state, id, &account)?);
    // A contract never has a role (C13), which saves one read for every account that can transact.
    let may_be_contract = account.roles == Roles::NONE && !address.is_reserved();
    Ok(EvmAccount {
        owner,
        status: Some(account.status),
        roles: account.roles,
        balance: account.balance,
        nonce: account.nonce.0.max(is_blocked.into()),
        code_hash: if may_be_contract { state.code_hash(address)? } else { None },
    })
}

/// Returns whether an organisation has frozen an unused account that never consented to being managed by it. It can do
/// that to the address of anybody's future contract, so the freeze must not block the creation (V8).
fn is_frozen_without_consent<R: StateReader + ?Sized>(
    state: &R,
    id: AccountId,
    account: &Account,
) -> Result<bool, StateError> {
    let is_unused = account.nonce.0 == 0 && account.organisation.is_some();
    // A `Standing` entry exists only if the account has consented to its organisation, or a chain admin has frozen it.
    Ok(is_unused
        && account.status == AccountStatus::Frozen
        && explicit_consent(state)?
        && state.get(&StateKey::Standing(id))?.is_none())
}
