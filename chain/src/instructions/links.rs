//! Links accounts and assets to their reserved Ethereum addresses (rule C11 in `docs/internals/contracts.md`).
//!
//! Contracts know only 20-byte addresses. Each native account and asset has one that is derived from its id, and can
//! use it once a permanent *link* entry maps that address back to the id.

use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::contracts::{LinkKind, account_address, asset_address};
use quorate_types::ids::{AccountId, Address, AssetId, Digest};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::state::{ContractReader, StateKey, StateValue};

/// Executes the instruction `link_address`, which binds an account or asset to its reserved Ethereum address
/// (C11).
pub(super) fn link(draft: &mut Draft<'_>, actor: AccountId, kind: LinkKind, id: Digest) -> Outcome {
    let address = match kind {
        LinkKind::Account => {
            let account = AccountId(id.0);
            ensure(account.wallet_address().is_none(), ExecutionError::NotPermitted)?;
            ensure(draft.account(account)?.is_some(), ExecutionError::UnknownAccount)?;
            account_address(account)
        }
        LinkKind::Asset => {
            let asset = draft.asset(AssetId(id.0))?.ok_or(ExecutionError::UnknownAsset)?;
            ensure(asset.issuer == Some(actor), ExecutionError::NotPermitted)?;
            asset_address(AssetId(id.0))
        }
    };
    put_link(draft, actor, address, id)
}

pub(super) fn put_link(draft: &mut Draft<'_>, payer: AccountId, address: Address, id: Digest) -> Outcome {
    if let Some(owner) = draft.link(address)? {
        return ensure(owner == id, ExecutionError::AddressTaken);
    }
    draft.put_paid(StateKey::Link(address), Some(StateValue::Link(id)), payer, None)?;
    draft.emit(Event::AddressLinked { address, id });
    Ok(())
}
