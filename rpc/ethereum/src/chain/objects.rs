//! The JSON objects for transactions, receipts and logs.

use super::transactions::{VisibleTransaction, hash_of};
use super::{Head, bloom};
use crate::encoding::{BigQuantity, Data, Json, Quantity, json};
use crate::error::{Error, Result};
use quorate_history::LegacyForm;
use quorate_types::contracts::{AccessList, EthereumTransaction, Log, account_address};
use quorate_types::receipt::{Event, ReceiptStatus};
use quorate_types::{Address, Header, Transaction, Word};
use serde::{Deserialize, Serialize};

/// The JSON fields that identify the block of a transaction or log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InBlock {
    hash: Word,
    number: Quantity,
    timestamp: Quantity,
}

impl InBlock {
    pub(crate) fn new(head: Head, header: &Header) -> Self {
        Self {
            hash: Word(header.hash().0),
            number: Quantity(head.number_of(header.height)),
            timestamp: Quantity(header.timestamp_ms.0 / 1_000),
        }
    }
}

/// One address of an access list (EIP-2930).
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AccessEntry {
    pub(crate) address: Address,
    #[serde(default)]
    pub(crate) storage_keys: Vec<Word>,
}

pub(crate) fn access_entries(list: AccessList) -> Vec<AccessEntry> {
    list.into_iter().map(|(address, storage_keys)| AccessEntry { address, storage_keys }).collect()
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct TransactionObject<'a> {
    block_hash: Option<Word>,
    block_number: Option<Quantity>,
    block_timestamp: Option<Quantity>,
    transaction_index: Option<Quantity>,
    hash: Word,
    r#type: Quantity,
    from: Address,
    to: Option<Address>,
    nonce: Quantity,
    gas: Quantity,
    value: BigQuantity,
    input: Data<&'a [u8]>,
    gas_price: BigQuantity,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_fee_per_gas: Option<BigQuantity>,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_priority_fee_per_gas: Option<BigQuantity>,
    #[serde(skip_serializing_if = "Option::is_none")]
    chain_id: Option<Quantity>,
    #[serde(skip_serializing_if = "Option::is_none")]
    access_list: Option<Vec<AccessEntry>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    y_parity: Option<Quantity>,
    v: Quantity,
    r: BigQuantity,
    s: BigQuantity,
}

impl<'a> TransactionObject<'a> {
    /// Describes an Ethereum transaction without its block. For a native one, it sets only the common fields.
    pub(crate) fn pending(transaction: &'a Transaction) -> Result<Self> {
        let body = transaction.body();
        let object = Self {
            hash: hash_of(transaction),
            from: account_address(body.account),
            nonce: Quantity(body.nonce.0),
            gas: Quantity(transaction.gas_limit()),
            ..Self::default()
        };
        let Some(raw) = transaction.ethereum_raw() else { return Ok(object) };
        Ok(object.signed(EthereumTransaction::decode(raw).map_err(Error::internal)?))
    }

    /// Adds the fields of a native (non-Ethereum) transaction, from the legacy Ethereum transaction that stands for it.
    fn native(self, form: LegacyForm<'a>) -> Self {
        Self {
            to: Some(form.to),
            gas: Quantity(form.gas),
            value: BigQuantity(form.value.into()),
            input: Data(form.input),
            v: Quantity(LegacyForm::V),
            r: BigQuantity(LegacyForm::R.into()),
            s: BigQuantity(form.s),
            ..self
        }
    }

    /// Adds the fields of a signed Ethereum transaction. It keeps the offered fees, which are part of the
    /// signed bytes, although the price paid is always 0.
    fn signed(self, inner: EthereumTransaction<'a>) -> Self {
        let is_typed = inner.kind > 0;
        Self {
            r#type: Quantity(inner.kind.into()),
            to: inner.to,
            value: BigQuantity(inner.value),
            input: Data(inner.input),
            gas_price: BigQuantity(if inner.priority_fee.is_some() { Word::ZERO } else { inner.gas_price }),
            max_fee_per_gas: inner.priority_fee.map(|_| BigQuantity(inner.gas_price)),
            max_priority_fee_per_gas: inner.priority_fee.map(BigQuantity),
            chain_id: inner.chain_id.map(Quantity),
            y_parity: is_typed.then_some(Quantity(inner.parity.into())),
            v: Quantity(inner.v()),
            r: BigQuantity(inner.r),
            s: BigQuantity(inner.s),
            access_list: is_typed.then(|| access_entries(inner.access_list)),
            ..self
        }
    }

    pub(crate) fn committed(block: InBlock, shown: &VisibleTransaction<'a>) -> Result<Self> {
        let mut object = Self::pending(shown.transaction)?;
        if let Some(form) = LegacyForm::new(shown.transaction, shown.receipt) {
            object = object.native(form);
        }
        Ok(Self {
            block_hash: Some(block.hash),
            block_number: Some(block.number),
            block_timestamp: Some(block.timestamp),
            transaction_index: Some(shown.index.into()),
            ..object
        })
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct LogObject<'a> {
    address: Address,
    topics: &'a [Word],
    data: Data<&'a [u8]>,
    block_hash: Word,
    block_number: Quantity,
    block_timestamp: Quantity,
    transaction_hash: Word,
    transaction_index: Quantity,
    log_index: Quantity,
    removed: bool,
}

/// Serialises the log with the given index in its block. `hash` is that of its transaction.
pub(crate) fn log(
    block: InBlock,
    shown: &VisibleTransaction<'_>,
    hash: Word,
    index: usize,
    log: &Log,
) -> Result<Json> {
    json(&LogObject {
        address: log.address,
        topics: &log.topics,
        data: Data(&log.data),
        block_hash: block.hash,
        block_number: block.number,
        block_timestamp: block.timestamp,
        transaction_hash: hash,
        transaction_index: shown.index.into(),
        log_index: index.into(),
        removed: false,
    })
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ReceiptObject {
    r#type: Quantity,
    status: Quantity,
    transaction_hash: Word,
    transaction_index: Quantity,
    block_hash: Word,
    block_number: Quantity,
    from: Address,
    to: Option<Address>,
    contract_address: Option<Address>,
    gas_used: Quantity,
    cumulative_gas_used: Quantity,
    effective_gas_price: Quantity,
    logs: Vec<Json>,
    logs_bloom: Data<bloom::Bloom>,
    /// The revert data, under Besu's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    revert_reason: Option<Data>,
}

impl ReceiptObject {
    pub(crate) fn new(block: InBlock, shown: &VisibleTransaction<'_>) -> Result<Self> {
        let TransactionObject { r#type, hash, from, to, .. } = TransactionObject::committed(block, shown)?;
        let logs = shown.logs().zip(shown.first_log_index..);
        let created =
            |event: &Event| if let Event::ContractRan { created, .. } = event { *created } else { None };
        let revert_data = |event: &Event| match event {
            Event::ContractFailed { revert_data, .. } if !revert_data.is_empty() => {
                Some(Data(revert_data.to_vec()))
            }
            _ => None,
        };
        Ok(Self {
            r#type,
            status: Quantity((shown.receipt.status == ReceiptStatus::Success).into()),
            transaction_hash: hash,
            transaction_index: shown.index.into(),
            block_hash: block.hash,
            block_number: block.number,
            from,
            to,
            contract_address: shown.receipt.events.iter().find_map(created),
            gas_used: Quantity(shown.gas_used),
            cumulative_gas_used: Quantity(shown.cumulative_gas_used),
            effective_gas_price: Quantity(0),
            logs: logs.map(|(one, index)| log(block, shown, hash, index, &one)).collect::<Result<_>>()?,
            logs_bloom: Data(bloom::of_logs(shown.logs())),
            revert_reason: shown.receipt.events.iter().find_map(revert_data),
        })
    }
}
