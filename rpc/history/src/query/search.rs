//! Searches transactions, in the posting lists if the history is indexed, and otherwise in the blocks.

use super::{Query, invalid_cursor, is_reverse, page_size};
use crate::Indexed;
use crate::error::{HistoryError, Result};
use crate::keys::Position;
use crate::rows;
use crate::store::Store;
use crate::terms::{Postings, Term, TermFinder, words};
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::lists::{ListTransactions, Order, Page};
use quorate_rpc_types::movements::{Action, Movement, TransactionRow};
use quorate_rpc_types::search::Cursor;
use quorate_types::contracts::account_address;
use quorate_types::{AccountId, AssetId, Height};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

/// The maximum number of words in a memo search.
const WORDS_MAX: usize = 16;
/// A page ends early once it has more movements (transfers, mints and burns) and actions than this, because one
/// contract call can have over a thousand.
const PAGE_MOVEMENTS: usize = 10_000;

/// The conditions of a search.
struct Filter<'a> {
    call: &'a ListTransactions,
    words: Vec<String>,
    /// A transaction must have one search term of each group.
    groups: Vec<Vec<Term>>,
}

impl<'a> Filter<'a> {
    fn new(call: &'a ListTransactions) -> Result<Self> {
        let words = call.memo.as_ref().map(|memo| words(memo.as_bytes())).unwrap_or_default();
        if call.memo.is_some() && !(1..=WORDS_MAX).contains(&words.len()) {
            return Err(HistoryError::Invalid(format!(
                "memo must have 1 to {WORDS_MAX} words of letters or digits"
            )));
        }
        let mut terms: Vec<_> = words.iter().map(|word| Term::word(word)).collect();
        terms.extend(call.digest.map(Term::document));
        terms.extend(call.reference.as_ref().map(Term::reference));
        terms.extend(call.token_holder.map(Term::token_holder));
        match (call.contract, call.topic) {
            (Some(address), Some(topic)) => terms.push(Term::log(address, topic)),
            (None, Some(_)) => return Err(HistoryError::Invalid("topic also needs contract".to_owned())),
            (address, None) => terms.extend(address.map(Term::contract)),
        }
        terms.extend(
            call.collection.map(Term::collection).into_iter().chain(call.commitment.map(Term::record)),
        );
        terms.extend(call.action.map(Term::action).into_iter().chain(call.hold.map(Term::hold)));
        let mut groups: Vec<_> = terms.into_iter().map(|term| vec![term]).collect();
        groups.extend(call.account.map(|id| vec![Term::account(id), Term::party(account_address(id))]));
        // If a contract call's receipt lacks the id of an account or asset, the movement is indexed under a stand-in id
        // that is derived from the Ethereum address.
        let with_stand_in = |id| [id, account_address(id).account()];
        groups.extend(call.sender.map(|id| with_stand_in(id).map(Term::sender).into()));
        groups.extend(call.receiver.map(|id| with_stand_in(id).map(Term::receiver).into()));
        groups.extend(call.asset.map(|id| {
            let token = Action::token_of(id);
            vec![Term::asset(id), Term::token(token), Term::asset(AssetId(token.account().0))]
        }));
        Ok(Self { call, words, groups })
    }

    /// Checks the condition that search terms cannot express: with a receiver or a memo, all conditions on
    /// movements (transfers, mints and burns) must hold for the same movement or forced transfer. An action type, a hold
    /// and an asset must belong to the same action.
    fn accepts(&self, row: &TransactionRow) -> bool {
        let call = self.call;
        if self.needs_action() && !row.actions.iter().any(|action| self.is_wanted(action)) {
            return false;
        }
        if call.memo.is_some() && row.actions.iter().any(|action| self.has_reason(action)) {
            return true;
        }
        let matches = |movement: &Movement| {
            let memo = words(&movement.memo);
            call.sender.is_none_or(|sender| movement.from.unwrap_or(row.sender) == sender)
                && call.receiver.is_none_or(|receiver| movement.to == Some(receiver))
                && call.asset.is_none_or(|asset| movement.asset == asset)
                && self.words.iter().all(|word| memo.contains(word))
        };
        (call.receiver.is_none() && call.memo.is_none()) || row.movements.iter().any(matches)
    }

    const fn needs_action(&self) -> bool {
        self.call.action.is_some() || self.call.hold.is_some()
    }

    fn is_wanted(&self, action: &Action) -> bool {
        self.call.action.is_none_or(|kind| kind == action.kind)
            && self.call.hold.is_none_or(|hold| Some(hold) == action.hold)
            && self.call.asset.is_none_or(|asset| action.token == Some(Action::token_of(asset)))
    }

    /// Returns whether an action is a forced transfer that matches, with its reason in place of a memo.
    fn has_reason(&self, action: &Action) -> bool {
        let reason = words(action.reason.as_deref().unwrap_or_default().as_bytes());
        let [from, to] = [action.from, action.to].map(|party| party.map(|party| party.ethereum_address));
        self.words.iter().all(|word| reason.contains(word))
            && self.call.sender.is_none_or(|sender| from == Some(account_address(sender)))
            && self.call.receiver.is_none_or(|receiver| to == Some(account_address(receiver)))
            && self.call.asset.is_none_or(|asset| action.token == Some(Action::token_of(asset)))
    }

    /// Returns whether the search needs the terms of a contract call's movements, which release 0.6.0 did not index.
    fn needs_calls(&self) -> bool {
        self.account().is_some() || self.call.asset.is_some()
    }

    /// Returns an account that every matching transaction involves.
    fn account(&self) -> Option<AccountId> {
        self.call.account.or(self.call.sender).or(self.call.receiver)
    }
}

/// The outcome of examining one transaction position in the chain during a search.
enum Step {
    /// The transaction at the position has all search terms.
    Found(TransactionRow),
    /// No transaction before this other position has all search terms.
    Skip(Position),
    /// No further transaction has all search terms.
    End,
}

/// The posting lists of all terms of a search, each of which lists the positions of the matching
/// transactions. Each group of lists in turn skips to the position that the others have reached.
struct Intersection<'a> {
    store: &'a Store,
    reverse: bool,
    groups: Vec<Vec<Postings<'a>>>,
}

impl<'a> Intersection<'a> {
    fn new(store: &'a Store, groups: &[Vec<Term>], end: Position, reverse: bool) -> Self {
        let list = |term| Postings::new(store, term, end, reverse);
        let lists = groups.iter().map(|group| group.iter().copied().map(Some).map(list).collect());
        Self { store, reverse, groups: lists.chain(groups.is_empty().then(|| vec![list(None)])).collect() }
    }

    fn examine(&mut self, position: Position) -> Result<Step> {
        let mut reached = position;
        for group in &mut self.groups {
            let mut nearest = None;
            for list in group {
                let found = nearest.into_iter().chain(list.seek(reached)?);
                nearest = if self.reverse { found.max() } else { found.min() };
            }
            let Some(next) = nearest else { return Ok(Step::End) };
            reached = next;
        }
        if reached != position {
            return Ok(Step::Skip(reached));
        }
        // A row is absent only if it was pruned, which the caller detects.
        Ok(rows::get(self.store, position)?.map_or(Step::End, Step::Found))
    }
}

/// A scan of the stored blocks.
struct Scan<'a> {
    query: &'a Query<'a>,
    filter: &'a Filter<'a>,
    reverse: bool,
    block: Option<Arc<CommittedBlock>>,
}

impl Scan<'_> {
    fn examine(&mut self, position: Position) -> Result<Step> {
        let height = position.height();
        let after = position.step(false);
        // The ledger's own index of accounts runs only from newest to oldest, and can be turned off.
        if let Some(account) = self.filter.account().filter(|_| self.reverse)
            && let Ok([(height, index)]) =
                self.query.positions_of(account, (after.height(), after.index()), 1).as_deref()
            && Position::new(*height, *index) != position
        {
            return Ok(Step::Skip(Position::new(*height, *index)));
        }
        let block = match self.block.take().filter(|block| block.block.header.height == height) {
            Some(block) => block,
            None => self.query.reader.block(height)?.ok_or_else(|| self.query.pruned(None))?,
        };
        let block = self.block.insert(block);
        let index = position.index() as usize;
        let Some((transaction, receipt)) = block.block.transactions.get(index).zip(block.receipts.get(index))
        else {
            let count = block.block.header.transaction_count;
            let next = if self.reverse { Position::new(height, count) } else { Position::end_of(height) };
            return Ok(Step::Skip(next.step(self.reverse)));
        };
        let row = TransactionRow::new(&block.block.header, position.index(), transaction, receipt);
        let mut finder = TermFinder::default();
        let terms = finder.terms_of(&row, transaction, receipt);
        let has_all = self.filter.groups.iter().all(|group| group.iter().any(|term| terms.contains(term)));
        Ok(if has_all { Step::Found(row) } else { Step::Skip(position.step(self.reverse)) })
    }
}

impl Query<'_> {
    /// Returns positions before `before`, newest first, and skips only those that do not involve the account. It returns at
    /// least one, which can lie after the end of its block or below the stored blocks.
    ///
    /// # Errors
    /// Fails if the ledger has no index of accounts, or if an index cannot be read.
    pub fn positions_of(
        &self,
        account: AccountId,
        before: (Height, u32),
        limit: usize,
    ) -> Result<Vec<(Height, u32)>> {
        self.reader.check_account_index()?;
        let mut next = Position::new(before.0, before.1).step(true);
        // The history index has the contract calls only of the blocks above `calls_floor`.
        // The ledger's index lacks some parties of contract calls, so no position can be skipped unless this index has those.
        let has_calls =
            |indexed: &&Indexed| indexed.calls_floor < next.height() && next.height() <= indexed.height;
        let Some(indexed) = self.indexed.as_ref().filter(has_calls) else {
            return Ok(vec![(next.height(), next.index())]);
        };
        let end = Position::end_of(indexed.calls_floor);
        let mut found = BTreeSet::from_iter(self.reader.history(account, Some(before), limit)?);
        let mut postings =
            Postings::new(&indexed.store, Some(Term::party(account_address(account))), end, true);
        for _ in 0..limit {
            let Some(position) = postings.seek(next)? else { break };
            found.insert((position.height(), position.index()));
            next = position.step(true);
        }
        let indexed_part = found.into_iter().rev().take_while(|(height, _)| *height > end.height());
        Ok(indexed_part.chain([(end.height(), end.index())]).take(limit).collect())
    }

    /// Lists the transactions that match all conditions of a request.
    ///
    /// # Errors
    /// Fails if a parameter is invalid, or if the period or the cursor lies in pruned history.
    pub fn list_transactions(&self, call: &ListTransactions) -> Result<Page<TransactionRow>> {
        self.list_visible_transactions(call, &|_| true)
    }

    /// Lists transactions for a client that may see only parts of them. `cut` removes the hidden movements and actions from a
    /// row, and returns `false` to omit it. It runs before a row is matched and counted, so that neither a result nor the
    /// cursor of a full page reveals a hidden part.
    ///
    /// # Errors
    /// Fails like [`Self::list_transactions`].
    pub fn list_visible_transactions(
        &self,
        call: &ListTransactions,
        cut: &dyn Fn(&mut TransactionRow) -> bool,
    ) -> Result<Page<TransactionRow>> {
        let limit = page_size(call.limit)?;
        let reverse = is_reverse(call.order, Order::Desc);
        let filter = Filter::new(call)?;
        let index = self.block_index();
        let period = self.period(index, call.from, call.to)?;
        let mut low = Position::new(period.opening.next(), 0);
        let mut high = Position::end_of(period.closing);
        if let Some(cursor) = &call.cursor {
            let cursor: Cursor = cursor.parse().map_err(|_| invalid_cursor())?;
            let next = Position::new(cursor.height, cursor.index.unwrap_or(u32::MAX)).step(reverse);
            self.check_kept(index, if reverse { cursor.height } else { next.height().previous() })?;
            if reverse {
                high = high.min(next);
            } else {
                low = low.max(next);
            }
        }
        let (mut position, end) = if reverse { (high, low) } else { (low, high) };
        let lacks_calls = self.indexed.as_ref().is_none_or(|indexed| indexed.calls_floor >= low.height());
        let postings = index.filter(|_| !(lacks_calls && filter.needs_calls()));
        let mut intersection = postings.map(|store| Intersection::new(store, &filter.groups, end, reverse));
        let mut scan = Scan { query: self, filter: &filter, reverse, block: None };

        let deadline = Instant::now() + self.search_time;
        let mut page = Page::new(Vec::new(), None, self.height);
        let start = position;
        let mut movements = 0;
        while (low..=high).contains(&position) {
            let is_late = position != start && Instant::now() >= deadline;
            // With an index it is cheap to look for one more match, which avoids an empty last page.
            if is_late || movements > PAGE_MOVEMENTS || (page.items.len() == limit && intersection.is_none())
            {
                page.next = Some(cursor_before(position, reverse));
                break;
            }
            let step = intersection
                .as_mut()
                .map_or_else(|| scan.examine(position), |lists| lists.examine(position))?;
            let mut row = match step {
                Step::End => break,
                Step::Skip(next) => {
                    position = next;
                    continue;
                }
                Step::Found(row) => self.identified(row)?,
            };
            self.complete_movements(&mut row)?;
            if cut(&mut row) && filter.accepts(&row) {
                if page.items.len() == limit {
                    page.next = Some(cursor_before(position, reverse));
                    break;
                }
                movements += row.movements.len() + row.actions.len();
                page.items.push(row);
            }
            position = position.step(reverse);
        }
        // The node may have pruned during the search. That matters only if the search came near the pruned blocks.
        if reverse && call.from.is_none() {
            let floor = self.floor(index);
            // A merge may have dropped the rows between the pruned ones that were found.
            if self.is_outdated() || page.items.last().is_some_and(|row| row.height <= floor) {
                return Err(self.pruned(index));
            }
            page.first_block = (floor.0 > 0).then(|| floor.next());
        } else {
            self.check_kept(index, low.height().previous())?;
            page.first_block = period.first_block;
        }
        Ok(page)
    }
}

/// Returns the cursor from which a search continues at `position`.
fn cursor_before(position: Position, reverse: bool) -> String {
    let last = position.step(!reverse);
    Cursor { height: last.height(), index: Some(last.index()).filter(|index| *index != u32::MAX) }.to_string()
}
