//! Chooses the asset of an account's chart or statement if the visitor has chosen none.

use quorate_rpc_types::movements::TransactionRow;
use quorate_rpc_types::state::AccountView;
use quorate_types::AssetId;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the asset that an account moved in most of these transactions. An issued asset wins a tie, because the native one
/// often only funds an account. Without movements, it is the first issued asset that the account holds, or else the native one.
pub(crate) fn usual_asset(account: &AccountView, recent: &[TransactionRow]) -> AssetId {
    let mut uses = BTreeMap::<AssetId, usize>::new();
    for row in recent {
        let own = row.movements.iter().filter(|one| one.involves(account.address));
        for asset in own.map(|movement| movement.asset).collect::<BTreeSet<_>>() {
            *uses.entry(asset).or_default() += 1;
        }
    }
    let moved = uses.into_iter().max_by_key(|(asset, uses)| (*uses, *asset != AssetId::NATIVE));
    let held = account.balances.iter().find(|one| one.asset != AssetId::NATIVE && one.amount.0 > 0);
    moved.map(|(asset, _)| asset).or(held.map(|balance| balance.asset)).unwrap_or(AssetId::NATIVE)
}
