//! Looks up stored data through each of a node's indexes, and compares the answers with the final chain.

use super::chain::{Chain, as_in_block};
use super::observations::{saw_account, saw_block};
use super::recovery;
use crate::plan::Choose;
use crate::workloads::payments::PAYERS;
use crate::world::World;
use crate::world::genesis::address;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, retry};
use quorate_kernel::Random;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::block::{BlockByHash, BlockResults, BlockView, ResultsView, TransactionAnswer};
use quorate_rpc_types::search::TxSearch;
use quorate_rpc_types::sync::SyncOf;
use quorate_rpc_types::{At, state};
use quorate_types::{AccountId, Height, TransactionId};
use std::ops::RangeInclusive;
use std::time::Duration;

/// The time for which a process may still respond after it has announced its restart.
const RESTARTING: Duration = Duration::from_secs(1);

/// The answers of some nodes, each with the node's name.
#[derive(Default)]
pub struct Audit(Vec<(String, Answer)>);

#[derive(Debug)]
enum Answer {
    Block(Box<BlockView>),
    Receipts(Box<ResultsView>),
    Transaction(Box<TransactionAnswer>),
    /// The result of a search, which must include all that the account has sent at these heights.
    Search(AccountId, RangeInclusive<Height>, Vec<TransactionId>),
}

impl Audit {
    /// Queries a node, which may be down or busy.
    pub fn try_node(&mut self, node: &Node, random: &mut Random) {
        match node.client.ask(&state::Account::new(address(random.pick(&PAYERS)))) {
            Ok(answer) => saw_account(&node.name, answer.height, &answer.value),
            Err(error) if error.reason() == Some("not_found") => fail("wrong-answer", error),
            Err(_) => {}
        }
        match self.ask(node, random) {
            Ok(()) => count("audit: answered"),
            Err(error) => count(format_args!("audit: {}", error.reason().unwrap_or("no response"))),
        }
    }

    fn ask(&mut self, node: &Node, random: &mut Random) -> Result<(), ClientError> {
        let since = now().saturating_sub(RESTARTING);
        let before = node.client.ask(&SyncOf {})?;
        if before.height < before.first_block {
            return Ok(());
        }
        let height = Height(random.between(before.first_block.0, before.height.0));
        let account = address(random.pick(&PAYERS));
        let mut search = None;
        let result = self.look_up(node, height).and_then(|()| {
            search = Some(self.search(node, account, height)?);
            Ok(())
        });
        let first = node.client.ask(&SyncOf {})?.first_block;
        // Only the same process must still have the blocks that it has reported.
        let is_same_process = node.logged("restarting the node process", since).is_none()
            && !node.has_suffered(Fault::RESTARTS, since)
            && !node.has_suffered(&[Fault::Reconfigured, Fault::Cloned], since);
        if let Some((lowest, found)) = search.filter(|_| is_same_process) {
            self.0.push((node.name.clone(), Answer::Search(account, lowest.max(first)..=height, found)));
        }
        match result {
            Err(error) if error.reason() == Some("not_found") && is_same_process && height >= first => {
                fail("wrong-answer", format_args!("{} has block {height}, but reports: {error}", node.name))
            }
            Err(error) if error.reason() == Some("not_indexed") && lacks_index(node) => Ok(()),
            result => result,
        }
    }

    fn look_up(&mut self, node: &Node, height: Height) -> Result<(), ClientError> {
        let mut record = |answer| self.0.push((node.name.clone(), answer));
        let results = node.client.ask(&BlockResults { height: At::Height(height), prove: false })?.value;
        record(Answer::Receipts(Box::new(results.clone())));
        let view = node.client.ask(&BlockByHash { hash: results.hash, prove: false })?.value;
        saw_block(&node.name, &view);
        if view.block.header.height != height {
            fail("wrong-answer", format_args!("{} returned another block for height {height}", node.name));
        }
        record(Answer::Block(Box::new(view)));
        if let Some(last) = results.receipts.last() {
            let found = node.client.tx(last.id)?;
            if found.committed.id != last.id {
                fail("wrong-answer", format_args!("{} returned {found:?} for {}", node.name, last.id));
            }
            record(Answer::Transaction(Box::new(found)));
        }
        Ok(())
    }

    /// Returns an account's last transactions up to a height, and the lowest height for which they are complete.
    fn search(
        &mut self,
        node: &Node,
        account: AccountId,
        height: Height,
    ) -> Result<(Height, Vec<TransactionId>), ClientError> {
        let query = format!("account = '{account}' AND height <= {height}");
        let page = node.client.ask(&TxSearch { query, page: 1, per_page: 8, before: None })?;
        let ids = page.transactions.iter().map(|found| found.committed.id).collect();
        let answers = page.transactions.into_iter().map(|found| Answer::Transaction(Box::new(found)));
        self.0.extend(answers.map(|answer| (node.name.clone(), answer)));
        Ok((page.next.map_or(Height::ZERO, |next| next.height.next()), ids))
    }

    /// Fails if an answer contradicts the chain.
    pub fn check(&self, chain: &Chain) {
        if let Some((node, answer)) =
            self.0.iter().find(|(_, answer)| answer.agrees_with(chain) == Some(false))
        {
            fail("wrong-answer", format_args!("{node} contradicts the chain with {answer:?}"));
        }
    }
}

/// Queries each node after the network's recovery, and fails unless it correctly answers all that its settings cover.
pub(crate) fn check(world: &World, chain: &Chain) {
    let mut audit = Audit::default();
    for node in world.nodes_in_service() {
        let random = &mut world.random(&node.name);
        let answered = retry(recovery::settling_limit(node), || match audit.ask(node, random) {
            Err(error) if recovery::is_about_lasting_damage(node, &error) => Ok(()),
            result => result,
        });
        if let Err(error) = answered {
            fail("no-answer", format_args!("{}: {error}", node.name));
        }
    }
    audit.check(chain);
}

fn lacks_index(node: &Node) -> bool {
    node.setting("index").as_str().is_some_and(|level| level != "full")
}

impl Answer {
    /// Returns `None` if the answer is about a later block.
    fn agrees_with(&self, chain: &Chain) -> Option<bool> {
        Some(match self {
            Self::Block(view) => {
                chain.block(view.block.header.height)?.view.transactions == view.transactions
            }
            Self::Receipts(results) => {
                let expected = chain.block(results.height)?.receipts.iter().map(|one| (one.id, &one.receipt));
                expected.eq(results.receipts.iter().map(|one| (one.id, &one.receipt)))
            }
            Self::Transaction(found) => {
                let mut expected = chain.block(found.committed.height)?.transactions();
                expected.any(|expected| expected == (&found.transaction, &as_in_block(&found.committed)))
            }
            Self::Search(account, heights, found) => chain
                .transactions()
                .filter(|(sent, committed)| sent.account == *account && heights.contains(&committed.height))
                .all(|(sent, _)| found.contains(&sent.id)),
        })
    }
}
