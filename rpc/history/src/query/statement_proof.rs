//! Collects the evidence with which an account statement can be verified offline.

use super::Query;
use super::statement::terms_of;
use crate::error::{HistoryError, Result};
use crate::keys::{Position, damaged};
use crate::terms::{Postings, Term};
use quorate_ledger::MerklePaths;
use quorate_rpc_types::Time;
use quorate_rpc_types::movements::{Movement, TransactionRow};
use quorate_rpc_types::statement::{
    BlockEvidence, Boundary, Counters, Evidence, PROVEN_TRANSACTIONS_MAX, Statement, StatementAnswer,
    StatementOf, balance_of,
};
use quorate_types::block::Header;
use quorate_types::codec::encode;
use quorate_types::contracts::account_address;
use quorate_types::proof::{Content, Proof};
use quorate_types::receipt::receipts_root;
use quorate_types::state::{StateKey, StateReader};
use quorate_types::{AccountId, BlockResult, CertifiedHeader, Epoch, Height};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// The maximum size of the blocks, transactions and balance movements in an account statement's proof, in
/// their binary encoding. As JSON they take up to three times as much, which still fits into a response.
const EVIDENCE_BYTES_MAX: usize = 10 * 1024 * 1024;
/// The time limit for collecting the proofs of an account statement. It is below the time limit of a request.
/// The SDKs extend their own time limit by as much.
const EVIDENCE_TIME: Duration = Duration::from_secs(15);
/// The first protocol version that has contracts.
const CONTRACTS_VERSION: u16 = 3;

fn mismatch() -> HistoryError {
    damaged("the indexed movements of a statement do not match the blocks")
}

impl Query<'_> {
    /// Returns the error for a proof that exceeds a limit in `block`. Clients read the time after "Split the period at".
    fn too_large(&self, statement: &Statement, block: &Header) -> Result<HistoryError> {
        if block.height <= statement.opening.height.next() {
            return Ok(HistoryError::Invalid(format!(
                "the account's transactions in block {} are too large to be proven in one file, and a block cannot be \
                 split. Prove the periods before and after that block, and its transactions one by one",
                block.height
            )));
        }
        let time = Time::from(block.timestamp_ms);
        // A part that ends before the asset exists has no statement.
        let advice = match self.state_at(block.height.previous())?.get(&StateKey::Asset(statement.asset))? {
            Some(_) => format!("Split the period at {time} and prove each part"),
            None => format!("The asset did not exist before {time}, so start the period when it was created"),
        };
        Ok(HistoryError::Invalid(format!(
            "the statement is too large to be proven in one file, which holds at most {PROVEN_TRANSACTIONS_MAX} \
             transactions, and fewer if they are large. {advice}"
        )))
    }

    pub(super) fn certified(&self, height: Height) -> Result<CertifiedHeader> {
        self.reader.certified(height)?.ok_or_else(|| self.pruned(None))
    }

    pub(super) fn proven_statement(&self, call: &StatementOf) -> Result<StatementAnswer> {
        if call.cursor.is_some() || call.limit.is_some() {
            let reason = "a statement with a proof is not divided into pages. Remove `cursor` and `limit`";
            return Err(HistoryError::Invalid(reason.to_owned()));
        }
        let statement = self.balances(call, None)?;
        let opening = statement.opening.height;
        let first = self.reader.first_block();
        if opening == self.height {
            let reason = "no proof is available, because the chain has no block at or after the start of the period. \
                          Try again after the next transaction";
            return Err(HistoryError::Invalid(reason.to_owned()));
        }
        if opening > Height::ZERO && self.reader.certified(opening)?.is_none() {
            // The proof of the opening balance needs the block before the period.
            return Err(HistoryError::Pruned { first: first.next(), last: self.reader.tip().height });
        }
        let mut evidence = Evidence::default();
        evidence.opening = self.boundary(&statement, statement.opening.height, false)?;
        evidence.closing = self.boundary(&statement, statement.closing.height, true)?;
        let latest = evidence.latest().cloned().ok_or_else(|| self.pruned(None))?;
        (evidence.blocks, evidence.parties) = self.prove_movements(&statement)?;
        let mut answer = StatementAnswer::default();
        answer.statement = self.past()?.note_damage(evidence.outline(&statement).map_err(|_| mismatch()))?;
        answer.proof = Some(Box::new(Proof { block: latest, content: Content::Header }));
        answer.evidence = Some(Box::new(evidence));
        Ok(answer)
    }

    /// Proves the state at `height`. `with_links` adds the entries that show whether contract calls can move the balance.
    fn boundary(&self, statement: &Statement, height: Height, with_links: bool) -> Result<Boundary> {
        // The state remembers each key that is read, and `entry_proofs` proves those keys. The reads below therefore discard
        // their results.
        let state = self.state_at(height)?;
        state.get(&StateKey::Account(statement.account))?;
        state.get(&StateKey::Asset(statement.asset))?;
        balance_of(&state, statement.account, statement.asset)?;
        let mut boundary = Boundary::default();
        boundary.next = (height < self.height).then(|| self.certified(height.next())).transpose()?;
        let state_root = if height == Height::ZERO {
            let validators = self.reader.validators_of(Epoch::ZERO)?.ok_or_else(|| self.pruned(None))?;
            let state_root = state.root()?;
            let next_set_hash = validators.hash();
            boundary.genesis =
                Some(BlockResult { state_root, receipts_root: receipts_root(&[]), next_set_hash });
            state_root
        } else {
            boundary.block.insert(self.certified(height)?).result.state_root
        };
        Counters::read(&state, statement.account, boundary.version())?;
        // Verifiers that know only earlier protocol versions cannot decode the state key that links an Ethereum address
        // to an id.
        if with_links && boundary.version() >= CONTRACTS_VERSION {
            statement.is_open_to_calls(&state)?;
        }
        boundary.entries = state.entry_proofs(state_root)?;
        Ok(boundary)
    }

    /// Returns the transactions of an account statement's period that changed its balance, that debited the
    /// account in any asset, or that it sent.
    fn positions(&self, statement: &Statement) -> Result<Vec<Position>> {
        let store = self.past()?;
        let mut positions = BTreeSet::new();
        for term in terms_of(statement).into_iter().chain([Term::sender(statement.account)]) {
            let mut postings =
                Postings::new(store, Some(term), Position::end_of(statement.closing.height), false);
            let mut next = Position::new(statement.opening.height.next(), 0);
            for _ in 0..=PROVEN_TRANSACTIONS_MAX {
                let Some(position) = postings.seek(next)? else { break };
                positions.insert(position);
                next = position.step(false);
            }
        }
        self.check_kept(Some(store), statement.opening.height)?;
        if let Some(excess) = positions.iter().nth(PROVEN_TRANSACTIONS_MAX) {
            return Err(self.too_large(statement, &self.certified(excess.height())?.header)?);
        }
        Ok(positions.into_iter().collect())
    }

    /// Returns the proofs of a statement's transactions, and the native parties of its actions and of its calls' movements.
    fn prove_movements(&self, statement: &Statement) -> Result<(Vec<BlockEvidence>, Vec<AccountId>)> {
        let store = self.past()?;
        let deadline = Instant::now() + EVIDENCE_TIME;
        let mut blocks = Vec::new();
        let mut parties = BTreeSet::<AccountId>::new();
        let mut bytes = 0;
        for positions in self.positions(statement)?.chunk_by(|one, other| one.height() == other.height()) {
            let committed = self.reader.block(positions[0].height())?.ok_or_else(|| self.pruned(None))?;
            let mut evidence = BlockEvidence::new(committed.certified(), Vec::new());
            bytes += encode(&evidence.block).len();
            let mut paths = MerklePaths::new(&committed);
            let mut prove = |index| paths.prove(committed.transaction(index)?);
            for position in positions {
                let proof = store.note_damage(prove(position.index()).ok_or_else(mismatch))?;
                let transaction = &proof.transaction.0;
                let receipt = &proof.receipt.0;
                let mut row =
                    TransactionRow::new(&committed.block.header, position.index(), transaction, receipt);
                Movement::identify_all(&mut row.movements, self.reader)?;
                let is_line = |one: &&Movement| {
                    one.contract && one.asset == statement.asset && one.involves(statement.account)
                };
                let named = row.movements.iter().filter(is_line).flat_map(|one| [one.from, one.to]).flatten();
                parties
                    .extend(named.filter(|party| {
                        *party != statement.account && account_address(*party).is_reserved()
                    }));
                bytes += transaction.bytes().len();
                bytes +=
                    encode(&(receipt, &proof.transaction_path, &proof.receipt_path, &row.movements)).len();
                for action in self.actions_for(statement, row)? {
                    let native = action.parties().filter(|party| party.ethereum_address.is_reserved());
                    parties.extend(native.filter_map(|party| party.account));
                }
                let is_large = bytes + parties.len() * size_of::<AccountId>() > EVIDENCE_BYTES_MAX;
                // The time limit spares the first block, because splitting the period would not make that block faster.
                if is_large || (!blocks.is_empty() && Instant::now() >= deadline) {
                    return Err(self.too_large(statement, &committed.block.header)?);
                }
                evidence.transactions.push(proof);
            }
            blocks.push(evidence);
        }
        Ok((blocks, parties.into_iter().collect()))
    }
}
