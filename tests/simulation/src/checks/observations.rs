//! Collects what clients have been told, and compares it with the final chain.

use super::chain::{Chain, as_in_block};
use super::model::Holding;
use crate::lock;
use crate::world::timeline::fail;
use quorate_rpc_types::block::{BlockView, CommittedView};
use quorate_rpc_types::state::AccountView;
use quorate_types::{AccountId, AssetId, BlockHash, Height, StateRoot};
use std::collections::BTreeMap;
use std::sync::Mutex;

static SEEN: Mutex<Seen> =
    Mutex::new(Seen { blocks: BTreeMap::new(), commits: Vec::new(), accounts: Vec::new() });

/// The observations, each with the name of its source.
struct Seen {
    blocks: BTreeMap<Height, (String, BlockHash, StateRoot)>,
    commits: Vec<(String, CommittedView)>,
    accounts: Vec<(String, AccountId, Height, Holding)>,
}

/// Records a block's hash and state root, and fails if anyone has reported others for that height.
pub fn saw_hashes(source: &str, height: Height, hash: BlockHash, root: StateRoot) {
    let first = lock(&SEEN).blocks.entry(height).or_insert_with(|| (source.to_owned(), hash, root)).clone();
    if (first.1, first.2) != (hash, root) {
        fail("fork", format_args!("height {height} is {first:?}, but also {:?}", (source, hash, root)));
    }
}

/// Records a block as [`saw_hashes`] does.
pub fn saw_block(source: &str, view: &BlockView) {
    saw_hashes(source, view.block.header.height, view.block.hash, view.block.result.state_root);
}

/// Records an acknowledged commit, which the final chain must contain at that position and with that receipt.
pub fn saw_commit(source: &str, committed: &CommittedView) {
    lock(&SEEN).commits.push((source.to_owned(), as_in_block(committed)));
}

/// Records the state of an account of the reference model at a height.
pub fn saw_account(source: &str, height: Height, account: &AccountView) {
    let native = account.balances.iter().find(|balance| balance.asset == AssetId::NATIVE);
    let holding = Holding { balance: native.map_or(0, |balance| balance.amount.0), nonce: account.nonce.0 };
    lock(&SEEN).accounts.push((source.to_owned(), account.address, height, holding));
}

/// Compares the observations with the final chain. Its blocks were compared when they were fetched.
pub(crate) fn check(chain: &Chain) {
    let seen = lock(&SEEN);
    for (source, committed) in &seen.commits {
        let found = chain.transactions().find(|(_, found)| found.id == committed.id).map(|(_, found)| found);
        if found != Some(committed) {
            fail("lost-commit", format_args!("{source} was told {committed:?}, but the chain has {found:?}"));
        }
    }
    for (source, account, height, holding) in &seen.accounts {
        let expected = chain.model.holding(*account, *height);
        if expected != Some(*holding) {
            let answer = format!("{source} reported {holding:?} for {account} at height {height}");
            fail("wrong-answer", format_args!("{answer}, but the model has {expected:?}"));
        }
    }
}

/// Returns the greatest height that anyone has reported.
pub(crate) fn highest() -> Height {
    let seen = lock(&SEEN);
    let commits = seen.commits.iter().map(|(_, committed)| committed.height);
    let accounts = seen.accounts.iter().map(|(_, _, height, _)| *height);
    seen.blocks.keys().copied().chain(commits).chain(accounts).max().unwrap_or_default()
}
