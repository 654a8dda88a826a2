//! Turns state entries and blocks into entries of the index.

use crate::error::{HistoryError, Result};
use crate::keys::{Position, Table, inverted, symbol_hash};
use crate::past_tree::PastTree;
use crate::rows;
use crate::store::{Batch, Store};
use crate::terms::{Term, TermFinder};
use hashbrown::HashMap;
use quorate_ledger::{BlockWithChanges, CommittedBlock, StateAt};
use quorate_rpc_types::movements::{Effects, TransactionRow};
use quorate_rpc_types::publishers::PUBLICATION_PREFIX;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::state::{Account, Changes, StateKey, StateReader, StateValue};
use quorate_types::{
    AccountId, AssetId, Header, Height, OrganisationId, StateRoot, TimestampMs, Transaction,
};
use std::collections::BTreeMap;

pub(crate) struct Indexer<'a> {
    store: &'a Store,
    /// The Merkle tree of the indexed state. It is absent if only the lists of assets, accounts and the like
    /// are indexed, without history.
    tree: Option<PastTree<'a>>,
    /// Whether an account has a native balance, and its organisation, as last written to the index's lists of
    /// accounts and holders. A transfer between these accounts need not write their list entries again.
    listed: HashMap<AccountId, (bool, Option<OrganisationId>)>,
    terms: TermFinder,
    /// The height above which the contract calls of all blocks are indexed.
    pub(crate) calls_floor: Height,
    batch: Batch,
}

impl<'a> Indexer<'a> {
    pub(crate) fn new(store: &'a Store, calls_floor: Height) -> Result<Self> {
        let tree = store.coverage().history.then(|| PastTree::load(store)).transpose()?;
        Ok(Self {
            store,
            tree,
            listed: HashMap::new(),
            terms: TermFinder::default(),
            calls_floor,
            batch: Batch::default(),
        })
    }

    /// Indexes a part of the initial state.
    pub(crate) fn import(&mut self, height: Height, time: TimestampMs, changes: &Changes) -> Result<()> {
        self.index_state(height, time, changes, None)?;
        self.write(height);
        Ok(())
    }

    /// Fails unless the indexed state has this root. An index without history has no root to compare.
    pub(crate) fn check_root(&self, height: Height, root: StateRoot) -> Result<()> {
        if self.tree.as_ref().is_some_and(|tree| tree.root() != root) {
            return Err(HistoryError::Unusable(format!(
                "its state does not match the state root at height {height}"
            )));
        }
        Ok(())
    }

    /// Indexes the next block. After an error, the indexer must not be used again.
    /// `before` is the state before the block, if the ledger still has it.
    pub(crate) fn apply(&mut self, block: &BlockWithChanges, before: Option<&StateAt>) -> Result<()> {
        let header = &block.committed.block.header;
        self.index_state(header.height, header.timestamp_ms, &block.changes, before)?;
        if self.tree.is_some() {
            self.check_root(header.height, block.committed.result.state_root)?;
            // Heights and times in keys have their bits inverted, so that the newest entry sorts first.
            self.batch.put(Table::Headers, &[&inverted(header.height)], header);
            self.index_transactions(&block.committed);
            self.count_activity(block)?;
        } else {
            self.index_calls(&block.committed);
        }
        self.write(header.height);
        Ok(())
    }

    /// Indexes the contract calls of the block at [`Self::calls_floor`]. `height` is the last indexed height.
    pub(crate) fn backfill(&mut self, height: Height, committed: &CommittedBlock) {
        self.index_calls(committed);
        self.calls_floor = self.calls_floor.previous();
        self.write(height);
    }

    /// Adds the search terms of the transactions that ran a contract to the next write. Without history, those are only the terms
    /// of their parties.
    fn index_calls(&mut self, committed: &CommittedBlock) {
        for (index, transaction, receipt) in numbered(committed) {
            if receipt.events.iter().any(|event| matches!(event, Event::ContractRan { .. })) {
                self.post_terms(&committed.block.header, index, transaction, receipt);
            }
        }
    }

    /// Adds a transaction's search terms to the next write, and returns its row.
    fn post_terms(
        &mut self,
        header: &Header,
        index: u32,
        transaction: &Transaction,
        receipt: &Receipt,
    ) -> TransactionRow {
        let row = TransactionRow::new(header, index, transaction, receipt);
        let post = |term: Term| term.post(Position::new(header.height, index), &mut self.batch);
        if self.tree.is_some() {
            self.terms.terms_of(&row, transaction, receipt).iter().copied().for_each(post);
        } else {
            Term::of_parties(&row).for_each(post);
        }
        row
    }

    fn write(&mut self, height: Height) {
        self.batch.put(Table::IndexedCalls, &[], &(self.calls_floor, height));
        self.store.write(height, &mut self.batch);
        let tree_bytes = self.tree.as_ref().map_or(0, PastTree::memory_bytes);
        let limit = self.store.memory_limit.accounts(self.tree.is_some());
        if self.listed.allocation_size() > limit {
            self.listed = HashMap::new();
        }
        if self.terms.memory_bytes() > limit / 2 {
            self.terms = TermFinder::default();
        }
        let account_bytes = self.listed.allocation_size() + self.terms.memory_bytes();
        self.store.set_indexer_bytes(tree_bytes + account_bytes + self.batch.memory_bytes());
    }

    fn list(&mut self, table: Table, parts: &[&[u8]], exists: bool) {
        if exists { self.batch.put(table, parts, &()) } else { self.batch.delete(table, parts) }
    }

    fn index_state(
        &mut self,
        height: Height,
        time: TimestampMs,
        changes: &Changes,
        before: Option<&StateAt>,
    ) -> Result<()> {
        for change in changes.iter() {
            let exists = change.value.is_some();
            match (&change.key, &change.value) {
                (StateKey::Account(id), Some(StateValue::Account(account))) => {
                    self.list_account(*id, account, before)
                }
                (StateKey::Balance(holder, asset), _) => {
                    self.list(Table::Holders, &[&asset.0, &holder.0], exists);
                    if exists && self.tree.is_some() {
                        self.list(Table::EverHeld, &[&holder.0, &asset.0], true);
                    }
                }
                (StateKey::Asset(id), Some(StateValue::Asset(asset))) => {
                    self.list(Table::Assets, &[&id.0], true);
                    self.list(Table::Symbols, &[&symbol_hash(&asset.symbol), &id.0], true);
                }
                (StateKey::Organisation(id), _) => self.list(Table::Organisations, &[&id.0], exists),
                (StateKey::Data(namespace, key), _) => {
                    self.list(Table::Data, &[&namespace.0, key], exists);
                    // A published ABI or source has one main entry, whose key ends with the code hash. Its other keys
                    // are longer.
                    if let Some(hash) = key.strip_prefix(PUBLICATION_PREFIX.as_bytes())
                        && hash.len() == "0x".len() + 64
                    {
                        self.list(Table::Publishers, &[hash, &namespace.0], exists);
                    }
                }
                // Collections are never removed. Queries skip those that an organisation has left.
                (StateKey::Collection(id), Some(StateValue::Collection(entry))) => {
                    self.list(Table::Collections, &[&id.0], true);
                    for member in entry.terms.members.iter() {
                        self.list(Table::Memberships, &[&member.organisation.0, &id.0], true);
                    }
                }
                _ => {}
            }
        }
        let Some(tree) = &mut self.tree else { return Ok(()) };
        tree.update(height, changes, &mut self.batch)?;
        self.batch.put(Table::Blocks, &[&inverted(height)], &time);
        self.batch.put(Table::Times, &[&(!time.0).to_be_bytes()], &(height, time));
        Ok(())
    }

    /// Adds an account to the index's lists. Accounts are never removed from them. Queries skip an
    /// account that has left its organisation.
    fn list_account(&mut self, id: AccountId, account: &Account, before: Option<&StateAt>) {
        let listing = |account: &Account| (account.balance.0 > 0, account.organisation);
        let listed @ (has_balance, _) = listing(account);
        // The ledger keeps the values that a recent block has overwritten in memory.
        let overwritten = || before?.account_entry(id).ok()?.as_ref().map(listing);
        if self.listed.insert(id, listed).or_else(overwritten) == Some(listed) {
            return;
        }
        self.list(Table::Accounts, &[&id.0], true);
        self.list(Table::Holders, &[&AssetId::NATIVE.0, &id.0], has_balance);
        if let Some(organisation) = account.organisation {
            self.list(Table::Members, &[&organisation.0, &id.0], true);
        }
    }

    fn index_transactions(&mut self, committed: &CommittedBlock) {
        let header = &committed.block.header;
        for (index, transaction, receipt) in numbered(committed) {
            let position = Position::new(header.height, index);
            let row = self.post_terms(header, index, transaction, receipt);
            let effects = Effects::of(transaction.body(), &receipt.events);
            for transfer in effects.steps.iter().flat_map(|step| step.transfers.iter().flatten()) {
                for holder in transfer.from.into_iter().chain(transfer.to) {
                    Term::call_transfer(transfer.token, holder).post(position, &mut self.batch);
                }
            }
            rows::put(&mut self.batch, position, row, effects, receipt);
        }
        for term in Term::of_block(&committed.receipts) {
            term.post(Position::new(header.height, 0), &mut self.batch);
        }
    }

    fn count_activity(&mut self, block: &BlockWithChanges) -> Result<()> {
        let mut sent = BTreeMap::<OrganisationId, u64>::new();
        for transaction in block.committed.block.transactions.iter() {
            // The sender's nonce has changed, so its account has just been listed.
            if let Some((_, Some(organisation))) = self.listed.get(&transaction.body().account) {
                *sent.entry(*organisation).or_default() += 1;
            }
        }
        for (organisation, count) in sent {
            let total = activity(self.store, organisation, block.height())?.saturating_add(count);
            self.batch.put(Table::Activity, &[&organisation.0, &inverted(block.height())], &total);
        }
        Ok(())
    }
}

/// Returns each transaction of a block with its index and its receipt.
fn numbered(committed: &CommittedBlock) -> impl Iterator<Item = (u32, &Transaction, &Receipt)> {
    let pairs = committed.block.transactions.iter().zip(&committed.receipts);
    (0..).zip(pairs).map(|(index, (transaction, receipt))| (index, transaction, receipt))
}

/// Returns the height above which a store that ends at `height` has the contract calls of all blocks.
pub(crate) fn stored_calls_floor(store: &Store, height: Height) -> Result<Height> {
    let key = Table::IndexedCalls.key(&[]);
    let stored = store.scan(&key, &key, false, 1)?.pop().and_then(|(_, value)| value);
    let range: Option<(Height, Height)> = stored.map(|bytes| store.decode(&bytes)).transpose()?;
    // If the range ends before `height`, release 0.6.0 added the later blocks, and did not index their calls.
    Ok(range.filter(|(_, last)| *last == height).map_or(height, |(floor, _)| floor))
}

/// Returns the number of indexed transactions that an organisation's accounts sent up to `height`.
pub(crate) fn activity(store: &Store, organisation: OrganisationId, height: Height) -> Result<u64> {
    store.version(Table::Activity, &organisation.0, height)?.map_or(Ok(0), |bytes| store.decode(&bytes))
}
