//! The `txpool_*` methods. geth calls a transaction `queued` if it waits behind a missing nonce, and else `pending`.

use crate::chain::objects::TransactionObject;
use crate::context::Context;
use crate::encoding::{Json, Quantity, json};
use crate::error::{Error, Result};
use quorate_rpc::MempoolContent;
use quorate_types::contracts::account_address;
use quorate_types::{Address, Transaction};
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of listed transactions. One account's transactions always fit.
const LISTED_MAX: usize = 4_096;
/// Maximum size of the listed transactions, in bytes. One account's transactions always fit.
const LISTED_BYTES_MAX: usize = 8 * 1024 * 1024;

#[derive(Serialize)]
struct Parts<T> {
    pending: T,
    queued: T,
}

pub(crate) async fn status(context: &Context) -> Result<Json> {
    let content = context.ask_mempool(|mempool| mempool.content(None, 0)).await?;
    json(&Parts { pending: Quantity::from(content.ready_count), queued: content.gapped_count.into() })
}

pub(crate) async fn content(context: &Arc<Context>) -> Result<Json> {
    let content = context.ask_mempool(|mempool| mempool.content(None, LISTED_MAX + 1)).await?;
    check_size(&content)?;
    let parts =
        move || json(&Parts { pending: by_sender(&content.ready)?, queued: by_sender(&content.gapped)? });
    context.read(move |_| parts()).await
}

pub(crate) async fn content_from(context: &Arc<Context>, address: Address) -> Result<Json> {
    let content = match context.owner_of(address)? {
        Some(account) => context.ask_mempool(|mempool| mempool.content(Some(account), LISTED_MAX)).await?,
        None => MempoolContent::default(),
    };
    let parts =
        move || json(&Parts { pending: by_nonce(&content.ready)?, queued: by_nonce(&content.gapped)? });
    context.read(move |_| parts()).await
}

fn check_size(content: &MempoolContent) -> Result<()> {
    let sizes = content.ready.iter().chain(&content.gapped).map(|one| one.bytes().len());
    if sizes.clone().count() > LISTED_MAX || sizes.sum::<usize>() > LISTED_BYTES_MAX {
        return Err(Error::limit("the mempool has too many transactions to list. Use txpool_contentFrom"));
    }
    Ok(())
}

type ByNonce<'a> = BTreeMap<u64, TransactionObject<'a>>;

fn by_nonce(transactions: &[Transaction]) -> Result<ByNonce<'_>> {
    transactions.iter().map(|one| Ok((one.body().nonce.0, TransactionObject::pending(one)?))).collect()
}

fn by_sender(transactions: &[Transaction]) -> Result<BTreeMap<String, ByNonce<'_>>> {
    let mut senders = BTreeMap::<String, ByNonce<'_>>::new();
    for one in transactions {
        let own = senders.entry(account_address(one.body().account).checksummed()).or_default();
        own.insert(one.body().nonce.0, TransactionObject::pending(one)?);
    }
    Ok(senders)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::ChainId;
    use quorate_types::contracts::sign_ethereum_transaction;
    use quorate_types::crypto::ecdsa::Secp256k1Key;

    #[test]
    fn a_list_is_refused_beyond_its_limits() {
        let key = Secp256k1Key::from_bytes(&[1; 32]).unwrap();
        let [short, long] = [0, 50_000].map(|bytes| {
            let raw = sign_ethereum_transaction(&key, 1, 0, 21_000, None, 0, &vec![0; bytes]);
            Transaction::wrap_ethereum(ChainId([1; 32]), key.address(), &raw).unwrap()
        });
        for (most, one) in [(LISTED_MAX, short), (LISTED_BYTES_MAX / long.bytes().len(), long)] {
            let mut content = MempoolContent { ready: vec![one.clone(); most], ..MempoolContent::default() };
            assert_eq!(check_size(&content), Ok(()));
            content.gapped.push(one);
            assert!(check_size(&content).is_err());
        }
    }
}
