//! Converts the net balance changes of a contract call to [`Movement`]s, in the form that proof files and the history index
//! store.
//!
//! The pairs say nothing about who paid whom. Only each account's total is meaningful.

use super::Movement;
use quorate_types::contracts::BalanceChange;
use quorate_types::{AccountId, Amount, AssetId};

/// Returns the net changes of each asset. A single debited account is paired with each credited one, and the reverse if
/// nothing was burned. Otherwise, all debits are listed without a payee, followed by all credits without a payer.
pub(super) fn of_call(changes: &[BalanceChange]) -> Vec<Movement> {
    let mut assets = Vec::new();
    for change in changes {
        if !assets.contains(&change.asset) {
            assets.push(change.asset);
        }
    }
    assets.into_iter().flat_map(|asset| of_asset(changes, asset)).collect()
}

fn of_asset(changes: &[BalanceChange], asset: AssetId) -> Vec<Movement> {
    let mut debits = Vec::new();
    let mut credits = Vec::new();
    for change in changes.iter().filter(|change| change.asset == asset && change.after != change.before) {
        let side = if change.after < change.before { &mut debits } else { &mut credits };
        side.push((change.account, change.after.0.abs_diff(change.before.0)));
    }
    let total = |side: &[(AccountId, u128)]| side.iter().fold(0, |sum, (_, one)| one.saturating_add(sum));
    let burned = total(&debits).checked_sub(total(&credits));
    let movement = |from, to, amount| Movement {
        from,
        to,
        asset,
        amount: Amount(amount),
        contract: true,
        ..Movement::default()
    };
    let paid_to = |payee| debits.iter().map(move |(from, amount)| movement(Some(*from), payee, *amount));
    let paid_by = |payer| credits.iter().map(move |(to, amount)| movement(payer, Some(*to), *amount));
    match (&debits[..], &credits[..], burned) {
        ([(payer, _)], _, Some(burned)) => {
            let rest = (burned > 0).then(|| movement(Some(*payer), None, burned));
            paid_by(Some(*payer)).chain(rest).collect()
        }
        (_, [(payee, _)], Some(0)) => paid_to(Some(*payee)).collect(),
        _ => paid_to(None).chain(paid_by(None)).collect(),
    }
}
