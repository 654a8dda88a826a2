//! Derives the movements of one contract call.
//!
//! A receipt has two sources: the call's exact net change of each balance, and the individual transfers that its logs
//! record. Each recorded transfer becomes a movement. Contracts also pay native amounts without a log, so a *remainder* (a
//! movement with only one party) covers any difference. The movements therefore always add up to the net changes.

use super::{Movement, Owners};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::contracts::ESCROW;
use quorate_types::{AccountId, Address, Amount, AssetId};
use std::collections::BTreeMap;

/// An amount that moved during a contract call, in the chain's native asset or in another asset that the ledger keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CallTransfer {
    /// The asset's Ethereum address, which is zero for the native asset.
    pub token: Address,
    /// The payer's Ethereum address, or `None` if the amount was minted.
    pub from: Option<Address>,
    /// The payee's Ethereum address, or `None` if the amount was burned.
    pub to: Option<Address>,
    /// The amount in the asset's smallest unit. It is never zero.
    pub amount: Amount,
}

/// A balance after the transfers so far, and at the end of the call. Only changes are known, so both amounts are lower than
/// the real ones by the same unknown amount.
#[derive(Clone, Copy, Default)]
struct Balance {
    current: u128,
    closing: u128,
}

type Holding = (AssetId, AccountId);

/// Returns the movements of a call with these recorded transfers and net changes. They never overdraw a balance.
pub(super) fn of(transfers: &[CallTransfer], net: &[Movement], owners: &Owners) -> Vec<Movement> {
    let mut balances = BTreeMap::<Holding, Balance>::new();
    for change in net {
        if let Some(from) = change.from {
            let balance = balances.entry((change.asset, from)).or_default();
            balance.current = balance.current.saturating_add(change.amount.0);
        }
        if let Some(to) = change.to {
            let balance = balances.entry((change.asset, to)).or_default();
            balance.closing = balance.closing.saturating_add(change.amount.0);
        }
    }
    let mut movements = Vec::new();
    for transfer in transfers {
        let asset = owners.asset(transfer.token);
        let from = transfer.from.map(|address| owners.account(address));
        let to = transfer.to.map(|address| owners.account(address));
        let amount = transfer.amount;
        if let Some(from) = from {
            let balance = balances.entry((asset, from)).or_default();
            let shortfall = amount.0.saturating_sub(balance.current);
            // The payer seems to lack the amount. If it pays a native amount into the escrow contract, it may have received
            // that without a log, so this credit is listed first. Otherwise it had the amount before the call, and both
            // figures rise.
            if shortfall > 0 && asset == AssetId::NATIVE && transfer.to == Some(ESCROW) {
                movements.push(remainder(None, Some(from), asset, shortfall));
            } else {
                balance.closing = balance.closing.saturating_add(shortfall);
            }
            balance.current = balance.current.saturating_sub(amount.0);
        }
        if let Some(to) = to {
            let balance = balances.entry((asset, to)).or_default();
            balance.current = balance.current.saturating_add(amount.0);
        }
        movements.push(Movement { from, to, asset, amount, contract: true, ..Movement::default() });
    }
    for (&(asset, account), balance) in balances.iter().filter(|(_, one)| one.current > one.closing) {
        movements.push(remainder(Some(account), None, asset, balance.current - balance.closing));
    }
    for (&(asset, account), balance) in balances.iter().filter(|(_, one)| one.current < one.closing) {
        movements.push(remainder(None, Some(account), asset, balance.closing - balance.current));
    }
    movements
}

fn remainder(from: Option<AccountId>, to: Option<AccountId>, asset: AssetId, units: u128) -> Movement {
    Movement {
        from,
        to,
        asset,
        amount: Amount(units),
        contract: true,
        remainder: true,
        ..Movement::default()
    }
}
