//! The methods that read balances, nonces, code and storage.
//! Numbers such as C20 name the rules in `docs/internals/contracts.md`.

use crate::chain::Chain;
use crate::context::Context;
use crate::encoding::{BigQuantity, Data, Quantity};
use crate::error::{Error, Result};
use crate::params::BlockId;
use quorate_types::state::{ContractReader, StateReader, evm_account};
use quorate_types::{Address, Word};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of slots in one `eth_getStorageValues` request.
const STORAGE_SLOTS_MAX: usize = 1_024;

pub(crate) fn balance(chain: &Chain, address: Address, id: BlockId) -> Result<BigQuantity> {
    chain.with_state(id, |view| Ok(BigQuantity(evm_account(view.state, address)?.balance.0.into())))
}

pub(crate) fn code(chain: &Chain, address: Address, id: BlockId) -> Result<Data> {
    chain.with_state(id, |view| {
        let code =
            evm_account(view.state, address)?.code_hash.map(|hash| view.state.code(hash)).transpose()?;
        Ok(Data(code.unwrap_or_default()))
    })
}

pub(crate) fn storage(chain: &Chain, address: Address, slot: BigQuantity, id: BlockId) -> Result<Word> {
    chain.with_state(id, |view| Ok(view.state.storage(address, slot.0)?))
}

pub(crate) fn storage_values(
    chain: &Chain,
    slots: BTreeMap<Address, Vec<BigQuantity>>,
    id: BlockId,
) -> Result<BTreeMap<Address, Vec<Word>>> {
    if slots.values().map(Vec::len).sum::<usize>() > STORAGE_SLOTS_MAX {
        return Err(Error::limit(format!("too many slots (max {STORAGE_SLOTS_MAX})")));
    }
    chain.with_state(id, |view| {
        let read = |(address, slots): (&Address, &Vec<BigQuantity>)| {
            let values = slots.iter().map(|slot| Ok(view.state.storage(*address, slot.0)?));
            Ok((*address, values.collect::<Result<_>>()?))
        };
        slots.iter().map(read).collect()
    })
}

/// Returns the nonce that the next transaction must have. It is read from the account, because the EVM sees 1 instead
/// of 0 for an address that stands for a native account, and if the account or its organisation is frozen or closed
/// (C20).
fn committed_nonce(state: &dyn StateReader, address: Address) -> Result<u64> {
    let account = evm_account(state, address)?.owner.map(|owner| state.account_entry(owner)).transpose()?;
    Ok(account.flatten().map_or(0, |account| account.nonce.0))
}

/// Returns an address's nonce. The `pending` nonce is the first one that is neither committed nor in the mempool.
pub(crate) async fn nonce(context: &Arc<Context>, address: Address, id: BlockId) -> Result<Quantity> {
    // A transaction moves from the mempool to the ledger, so reading them in this order cannot miss it.
    let pending = if id == BlockId::Pending { context.pending_of(address).await? } else { Vec::new() };
    let read = move |chain: &Chain| chain.with_state(id, |view| committed_nonce(view.state, address));
    let mut next = context.read(read).await?;
    for transaction in pending {
        next = next.saturating_add((transaction.body().nonce.0 == next).into());
    }
    Ok(Quantity(next))
}
