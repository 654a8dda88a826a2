//! Reads from the two ledgers what became of each swap. It uses nothing that the parties have seen or stored.

use super::terms::{FIRST, SECOND, Terms};
use crate::Result;
use crate::checks::chain::{Block, Chain};
use crate::checks::recovery;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::genesis::BALANCE;
use crate::world::node::Node;
use crate::world::timeline::{count, fail, retry};
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::operations::HashLock;
use quorate_types::{AccountId, AssetId, Height};
use std::time::Duration;

/// The end of one side of a swap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    NeverLocked,
    Refunded,
    Delivered,
}

/// The blocks of one chain, and a node that has them all.
struct Ledger<'a> {
    node: &'a Node,
    blocks: &'a [Block],
}

/// Checks that each swap has settled on both sides or on neither, except for the last, which must be found one-sided.
pub(super) fn check(world: &World, chain: &Chain, second: &[&Node], swaps: &[Terms]) -> Result {
    let blocks = fetch(second, recovery::limit(world))?;
    let first = Ledger { node: world.node(ARCHIVE)?, blocks: &chain.blocks };
    let second = Ledger { node: second[0], blocks: &blocks };
    for terms in swaps {
        let ends = [first.end(terms, FIRST)?, second.end(terms, SECOND)?];
        let is_one_sided = (ends[FIRST] == End::Delivered) != (ends[SECOND] == End::Delivered);
        let is_control = terms.number == swaps.len() - 1;
        if is_one_sided != is_control {
            let check = if is_control { "no-effect" } else { "one-sided" };
            fail(check, format_args!("the sides of {terms:?} have ended as {ends:?}"));
        }
        let has_claimed =
            second.hash_locks(terms.payer(FIRST)).any(|(lock, _)| matches!(lock, HashLock::Claim { .. }));
        if has_claimed && ends[SECOND] != End::Delivered {
            fail("one-sided", format_args!("a failed claim has published the secret of {terms:?}"));
        }
        count(match ends {
            _ if is_control => "swap control: one-sided after a late return",
            [End::Delivered, _] => "swap: settled",
            [End::Refunded, End::Refunded] => "swap: refunded on both chains",
            [End::NeverLocked, End::NeverLocked] => "swap: never locked",
            _ => "swap: refunded on one chain, never locked on the other",
        });
    }
    Ok(())
}

/// Returns the blocks of a chain, on whose last one all its nodes must agree.
fn fetch(nodes: &[&Node], limit: Duration) -> Result<Vec<Block>> {
    let mut highest = Height::ZERO;
    for node in nodes {
        highest = highest.max(retry(limit, || node.client.status())?.height);
    }
    let hashes: Vec<_> =
        nodes.iter().map(|node| Block::fetch(node, highest, limit).view.block.hash).collect();
    if hashes.iter().any(|hash| *hash != hashes[0]) {
        fail("fork", format_args!("height {highest} of the second chain is {hashes:?}"));
    }
    Ok((1..=highest.0).map(|height| Block::fetch(nodes[0], Height(height), limit)).collect())
}

impl Ledger<'_> {
    /// Returns the end of one side, and fails if an amount is still locked or has moved twice.
    fn end(&self, terms: &Terms, side: usize) -> Result<End> {
        let gains = [self.gain(terms.payer(side))?, self.gain(terms.beneficiary(side))?];
        let amount = i128::try_from(terms.amounts[side])?;
        let locks = self.hash_locks(terms.payer(side));
        let locks = locks.filter(|lock| matches!(lock, (HashLock::Create { .. }, Outcome::Success))).count();
        Ok(match (locks, gains) {
            (0, [0, 0]) => End::NeverLocked,
            (1, [0, 0]) => End::Refunded,
            (1, _) if gains == [-amount, amount] => End::Delivered,
            _ => fail(
                "unfinished-swap",
                format_args!(
                    "side {side} of {terms:?} has {locks} locks, and its parties have gained {gains:?}"
                ),
            ),
        })
    }

    fn gain(&self, account: AccountId) -> Result<i128> {
        let balances =
            retry(recovery::settling_limit(self.node), || self.node.client.account(account))?.balances;
        let native = balances.iter().find(|balance| balance.asset == AssetId::NATIVE);
        Ok(i128::try_from(native.map_or(0, |balance| balance.amount.0))? - i128::try_from(BALANCE)?)
    }

    /// Returns the creations and claims of holds that an account has sent.
    fn hash_locks(&self, account: AccountId) -> impl Iterator<Item = (HashLock, Outcome)> {
        let transactions = self.blocks.iter().flat_map(Block::transactions);
        transactions.filter(move |(sent, _)| sent.account == account).flat_map(|(sent, committed)| {
            let locks = sent.instructions.iter().filter_map(|step| HashLock::of(&step.instruction));
            locks.map(|lock| (lock, committed.receipt.status))
        })
    }
}
