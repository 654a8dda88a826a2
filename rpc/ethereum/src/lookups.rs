//! The methods that look up blocks, transactions and receipts. They return `null` for what does not exist yet.

use crate::chain::blocks::Detail;
use crate::chain::objects::{InBlock, ReceiptObject, TransactionObject};
use crate::chain::transactions::{VisibleTransaction, shown};
use crate::chain::{Chain, Head};
use crate::context::Context;
use crate::encoding::{Data, Json, Quantity, json};
use crate::error::Result;
use crate::params::BlockId;
use quorate_history::LegacyForm;
use quorate_ledger::{CommittedBlock, TransactionRecord};
use quorate_types::{Transaction, Word};
use std::sync::Arc;

/// The form in which a lookup returns a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Form {
    Object,
    /// The encoded bytes.
    Raw,
}

impl Form {
    fn committed(self, block: InBlock, shown: &VisibleTransaction<'_>) -> Result<Json> {
        match self {
            Self::Object => json(&TransactionObject::committed(block, shown)?),
            // A native transaction is encoded as the legacy Ethereum transaction that stands for it. An Ethereum transaction
            // has no such form, and returns its own bytes, as it does while it is pending.
            Self::Raw => match LegacyForm::new(shown.transaction, shown.receipt) {
                Some(native) => json(&Data(native.encode())),
                None => self.pending(shown.transaction),
            },
        }
    }

    fn pending(self, transaction: &Transaction) -> Result<Json> {
        match self {
            Self::Object => json(&TransactionObject::pending(transaction)?),
            Self::Raw => json(&transaction.ethereum_raw().map(Data)),
        }
    }
}

pub(crate) fn block(chain: &Chain, id: BlockId, detail: Detail) -> Result<Option<Json>> {
    let head = chain.head()?;
    chain.resolve(head, id)?.map(|height| chain.block_object(head, height, detail)).transpose()
}

/// Applies `read` to a block, which is `None` at height 0.
fn with_block<T>(
    chain: &Chain,
    id: BlockId,
    read: impl FnOnce(Head, Option<&CommittedBlock>) -> Result<T>,
) -> Result<Option<T>> {
    let head = chain.head()?;
    chain.resolve(head, id)?.map(|height| read(head, chain.block(head, height)?.as_deref())).transpose()
}

pub(crate) fn transaction_count(chain: &Chain, id: BlockId) -> Result<Option<Quantity>> {
    with_block(chain, id, |_, block| Ok(block.map_or(0, |block| shown(block).count()).into()))
}

pub(crate) fn uncle_count(chain: &Chain, id: BlockId) -> Result<Option<Quantity>> {
    Ok(chain.resolve(chain.head()?, id)?.map(|_| Quantity(0)))
}

pub(crate) fn block_receipts(chain: &Chain, id: BlockId) -> Result<Option<Vec<ReceiptObject>>> {
    with_block(chain, id, |head, block| {
        let Some(block) = block else { return Ok(Vec::new()) };
        let place = InBlock::new(head, &block.block.header);
        shown(block).map(|one| ReceiptObject::new(place, &one)).collect()
    })
}

pub(crate) fn transaction_by_index(
    chain: &Chain,
    id: BlockId,
    index: Quantity,
    form: Form,
) -> Result<Option<Json>> {
    let found = with_block(chain, id, |head, block| {
        let Some(block) = block else { return Ok(None) };
        let one = shown(block).find(|one| Quantity::from(one.index) == index);
        one.map(|one| form.committed(InBlock::new(head, &block.block.header), &one)).transpose()
    });
    Ok(found?.flatten())
}

/// Applies `read` to a committed transaction, if the API shows it.
fn with_shown<T>(
    chain: &Chain,
    found: Option<(Head, TransactionRecord)>,
    read: impl FnOnce(InBlock, &VisibleTransaction<'_>) -> Result<T>,
) -> Result<Option<T>> {
    let Some((head, record)) = found else { return Ok(None) };
    let Some(one) = chain.show(head, &record)? else { return Ok(None) };
    read(InBlock::new(head, &chain.header(head, record.height)?), &one).map(Some)
}

/// The places in which a lookup searches for a committed transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Search {
    Ledger,
    /// The ledger, and then the history index, which knows the hashes that go-ethereum computes for native transactions.
    LedgerAndIndex,
}

impl Search {
    /// Returns the widest search that can find a transaction with this hash.
    fn widest(context: &Context, hash: Word) -> Self {
        // Clients poll for the transactions that they have sent, and those are not native.
        let needs_index = context.chain.has_history() && !context.submissions.contains(hash);
        if needs_index { Self::LedgerAndIndex } else { Self::Ledger }
    }
}

/// Applies `read` to the committed transaction with this hash.
async fn with_committed<T: Send + 'static>(
    context: &Arc<Context>,
    hash: Word,
    search: Search,
    read: impl FnOnce(InBlock, &VisibleTransaction<'_>) -> Result<T> + Send + 'static,
) -> Result<Option<T>> {
    if search == Search::Ledger {
        return context.read(move |chain| with_shown(chain, chain.find(hash)?, read)).await;
    }
    context.chain.wait_for_index().await;
    context.read(move |chain| with_shown(chain, chain.find_by_any_hash(hash)?, read)).await
}

pub(crate) async fn receipt(context: &Arc<Context>, hash: Word) -> Result<Option<Json>> {
    let read = |block: InBlock, shown: &VisibleTransaction<'_>| json(&ReceiptObject::new(block, shown)?);
    let found = with_committed(context, hash, Search::Ledger, read).await?;
    if found.is_some() || Search::widest(context, hash) == Search::Ledger {
        return Ok(found);
    }
    with_committed(context, hash, Search::LedgerAndIndex, read).await
}

/// Returns a committed transaction, or an Ethereum transaction in the mempool.
pub(crate) async fn transaction(context: &Arc<Context>, hash: Word, form: Form) -> Result<Option<Json>> {
    let read = move |block: InBlock, shown: &VisibleTransaction<'_>| form.committed(block, shown);
    if let Some(found) = with_committed(context, hash, Search::Ledger, read).await? {
        return Ok(Some(found));
    }
    match context.ask_mempool(|mempool| mempool.find_ethereum(hash)).await? {
        Some(pending) => form.pending(&pending).map(Some),
        // The transaction may be native, or have moved from the mempool to the ledger between the two lookups.
        None => with_committed(context, hash, Search::widest(context, hash), read).await,
    }
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;
    use quorate_ledger::fixture::{block_by, bytes_read_by, commit, next_block};
    use quorate_ledger::{GenesisState, LedgerOptions, Opened};
    use quorate_types::codec::{Bytes, Text};
    use quorate_types::crypto::SecretKey;
    use quorate_types::parameters::Parameters;
    use quorate_types::state::{Account, AssetRules, Roles, StateKey, StateValue};
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{
        AccountId, Amount, AssetId, ChainId, Height, Instruction, Nonce, TimestampMs, TransactionBody,
    };
    use std::path::Path;

    const CHAIN: ChainId = ChainId([7; 32]);

    /// Opens a ledger in whose first block the account of `key` creates an asset.
    fn open_with_asset(directory: &Path, key: &SecretKey) -> (Opened, AssetId) {
        let issuer: AccountId = key.public().into();
        let account = Account { balance: Amount(10_000), ..Account::new(None, Roles::ALL) };
        let entries = [(StateKey::Account(issuer), StateValue::Account(account))].into();
        let genesis =
            GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries);
        let mut opened = LedgerOptions::default().open(directory, &genesis).unwrap();
        let create = Instruction::CreateAsset {
            symbol: Text::new("EUR").unwrap(),
            decimals: 2,
            rules: AssetRules { mint: false, burn: false, freeze: false },
            supply_max: None,
            supply: Amount(10_000),
        };
        let block = block_by(&opened.ledger, key, create);
        commit(&mut opened.ledger, &block, &[0, 1, 2]).unwrap();
        let balances = opened.reader.account(issuer).unwrap().unwrap().balances;
        let asset = balances.iter().map(|(asset, _)| *asset).find(|asset| *asset != AssetId::NATIVE);
        (opened, asset.unwrap())
    }

    #[test]
    fn a_receipt_from_a_large_block_reads_at_most_twice_as_much_as_from_a_block_of_one() {
        let directory = tempfile::tempdir().unwrap();
        let key = SecretKey::from_seed(&[1; 32]);
        let (mut opened, asset) = open_with_asset(directory.path(), &key);
        // Transfers of the native asset have no log, so the API does not show them.
        let transfer = |nonce: u64| {
            let asset = if nonce.is_multiple_of(3) { AssetId::NATIVE } else { asset };
            let to = key.public().into();
            let step = Instruction::Transfer { to, asset, amount: Amount(1), memo: Bytes::default() };
            let body = TransactionBody::new(CHAIN, to, Nonce(nonce), vec![step]).unwrap();
            Transaction::sign(body, CHAIN, &[&key]).unwrap()
        };
        let mut commit_block = |transactions| {
            let block = next_block(&opened.ledger, transactions);
            commit(&mut opened.ledger, &block, &[0, 1, 2]).unwrap();
        };
        commit_block(vec![transfer(1)]);
        commit_block((2..2_002).map(transfer).collect());
        while opened.reader.recent_block(Height(3)).is_some() {
            commit_block(Vec::new());
        }

        let chain = Chain::new(opened.reader.clone(), None, TimestampMs(1));
        let find = |nonce| {
            with_shown(&chain, chain.find(Word(transfer(nonce).id().0)).unwrap(), ReceiptObject::new).unwrap()
        };
        let in_block = block_receipts(&chain, BlockId::Number(3)).unwrap().unwrap();
        // The first lookup in a block reads all of it.
        assert!(find(1).is_some() && find(3).is_none());
        let in_small = bytes_read_by(|| assert!(find(1).is_some()));
        for (nonce, index) in [(2, 0), (4, 1), (2_000, 1_332)] {
            let in_large = bytes_read_by(|| {
                assert_eq!(json(&find(nonce)).unwrap().get(), json(&in_block[index]).unwrap().get());
            });
            assert!(in_small > 0 && in_large <= 2 * in_small, "{in_large} bytes instead of {in_small}");
        }
    }
}
