//! The methods that look up blocks, transactions and receipts. They return `null` for what does not exist yet.

use crate::chain::blocks::Detail;
use crate::chain::objects::{InBlock, ReceiptObject, TransactionObject};
use crate::chain::transactions::{Shown, hash_of, shown};
use crate::chain::{Chain, Head};
use crate::context::Context;
use crate::encoding::{Json, Quantity, json};
use crate::error::Result;
use crate::params::BlockId;
use quorate_ledger::CommittedBlock;
use quorate_types::Word;
use std::sync::Arc;

pub(crate) fn block(chain: &Chain, id: BlockId, is_full: bool) -> Result<Option<Json>> {
    let (head, detail) = (chain.head()?, if is_full { Detail::Full } else { Detail::Hashes });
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

pub(crate) fn transaction_by_index(chain: &Chain, id: BlockId, index: Quantity) -> Result<Option<Json>> {
    let found = with_block(chain, id, |head, block| {
        let Some(block) = block else { return Ok(None) };
        let one = shown(block).find(|one| Quantity::from(one.index) == index);
        one.map(|one| transaction_json(InBlock::new(head, &block.block.header), &one)).transpose()
    });
    Ok(found?.flatten())
}

fn transaction_json(block: InBlock, shown: &Shown<'_>) -> Result<Json> {
    json(&TransactionObject::committed(block, shown)?)
}

/// Applies `read` to the committed transaction with this hash or id, if the API shows it.
fn with_committed<T>(
    chain: &Chain,
    hash: Word,
    read: impl FnOnce(InBlock, &Shown<'_>) -> Result<T>,
) -> Result<Option<T>> {
    let Some((head, block, position)) = chain.find(hash)? else { return Ok(None) };
    let one = shown(&block).find(|one| one.position == position);
    one.map(|one| read(InBlock::new(head, &block.block.header), &one)).transpose()
}

pub(crate) fn receipt(chain: &Chain, hash: Word) -> Result<Option<ReceiptObject>> {
    with_committed(chain, hash, ReceiptObject::new)
}

/// Returns a committed transaction, or a pending one that was sent through this API.
pub(crate) async fn transaction(context: &Arc<Context>, hash: Word) -> Result<Option<Json>> {
    let committed = || context.read(move |chain| with_committed(chain, hash, transaction_json));
    if let Some(found) = committed().await? {
        return Ok(Some(found));
    }
    let Some((sender, nonce)) = context.submissions.get(hash) else { return Ok(None) };
    let pending = context.pending_of(sender).await?;
    match pending.iter().find(|one| one.body().nonce.0 == nonce && hash_of(one) == hash) {
        Some(pending) => Ok(Some(json(&TransactionObject::pending(pending)?)?)),
        // The transaction may have moved from the mempool to the ledger between the two lookups.
        None => committed().await,
    }
}
