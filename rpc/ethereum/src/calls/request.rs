//! The parameters of `eth_call`, `eth_estimateGas` and the other methods that simulate a call.
//! Numbers such as C16 name the rules in `docs/internals/contracts.md`.

use crate::chain::objects::AccessEntry;
use crate::encoding::{BigQuantity, Data, Quantity};
use crate::error::{Error, Result};
use crate::params::{BlockId, Params};
use quorate_access::AccountLimit;
use quorate_chain::Call;
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;

/// An unsigned transaction. Offered fees never affect a call (C16), and unknown fields are ignored.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", expecting = "a transaction object")]
pub(crate) struct TransactionRequest {
    pub(super) from: Option<Address>,
    pub(super) to: Option<Address>,
    pub(super) gas: Option<Quantity>,
    pub(super) value: Option<BigQuantity>,
    pub(super) nonce: Option<Quantity>,
    pub(super) chain_id: Option<Quantity>,
    pub(super) access_list: Option<Vec<AccessEntry>>,
    pub(super) r#type: Option<Quantity>,
    pub(super) gas_price: Option<BigQuantity>,
    pub(super) max_fee_per_gas: Option<BigQuantity>,
    pub(super) max_priority_fee_per_gas: Option<BigQuantity>,
    input: Option<Data>,
    data: Option<Data>,
    blob_versioned_hashes: Option<Vec<IgnoredAny>>,
    authorization_list: Option<Vec<IgnoredAny>>,
}

impl TransactionRequest {
    pub(super) fn input(&self) -> &[u8] {
        self.input.as_ref().or(self.data.as_ref()).map_or(&[], |data| &data.0)
    }

    pub(super) fn call(&self, gas: u64) -> Call<'_> {
        let sender = self.from.unwrap_or_default();
        let value = self.value.unwrap_or_default().0;
        let mut call = Call::new(sender, self.to, value, gas, self.input());
        call.nonce = self.nonce.map(|nonce| nonce.0);
        let entries = self.access_list.iter().flatten();
        call.access_list = entries.map(|entry| (entry.address, entry.storage_keys.clone())).collect();
        call
    }

    fn check(&self) -> Result<()> {
        if self.input.is_some() && self.data.is_some() && self.input != self.data {
            return Err(Error::invalid_params(
                "both \"data\" and \"input\" are set and not equal. Use \"input\" to pass the call data",
            ));
        }
        if self.blob_versioned_hashes.iter().chain(&self.authorization_list).any(|list| !list.is_empty()) {
            return Err(Error::rejected("transaction type not supported"));
        }
        Ok(())
    }
}

/// The state overrides for one account during a call.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, expecting = "an account override")]
pub(super) struct AccountOverride {
    pub(super) balance: Option<BigQuantity>,
    pub(super) nonce: Option<Quantity>,
    pub(super) code: Option<Data>,
    /// The slots that replace the account's whole storage.
    pub(super) state: Option<BTreeMap<Word, Word>>,
    /// The slots that are overridden while the rest of the storage stays.
    pub(super) state_diff: Option<BTreeMap<Word, Word>>,
}

/// The overrides of the block environment during a call.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, expecting = "block overrides")]
pub(super) struct BlockOverrides {
    pub(super) number: Option<Quantity>,
    #[serde(alias = "timestamp")]
    pub(super) time: Option<Quantity>,
    pub(super) gas_limit: Option<Quantity>,
    #[serde(alias = "random")]
    pub(super) prev_randao: Option<BigQuantity>,
    #[serde(alias = "coinbase")]
    fee_recipient: Option<Address>,
    #[serde(alias = "baseFee")]
    base_fee_per_gas: Option<BigQuantity>,
}

/// The options of `debug_traceCall` that concern the call.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", expecting = "an object with trace options")]
struct TraceCallOptions {
    state_overrides: Option<BTreeMap<Address, AccountOverride>>,
    block_overrides: Option<BlockOverrides>,
    tx_index: Option<IgnoredAny>,
}

/// All parameters of a call.
#[derive(Clone, Debug)]
pub(crate) struct CallRequest {
    pub(super) transaction: TransactionRequest,
    pub(super) block: BlockId,
    pub(super) state_overrides: BTreeMap<Address, AccountOverride>,
    pub(super) block_overrides: BlockOverrides,
    /// Whether the result is meant for a transaction, so that the call must not have more gas than one.
    pub(super) is_for_transaction: bool,
    /// The accounts to which the client's credential is limited. The call sees no asset balances of other accounts.
    pub(crate) limit: Option<AccountLimit>,
}

impl CallRequest {
    pub(crate) fn parse(params: &Params<'_>) -> Result<Self> {
        Self::with_overrides(params, params.or_default(2)?, params.or_default(3)?)
    }

    /// Parses the parameters of `debug_traceCall`, whose options contain the overrides.
    pub(crate) fn parse_traced(params: &Params<'_>) -> Result<Self> {
        let options: TraceCallOptions = params.or_default(2)?;
        if options.tx_index.is_some() {
            return Err(Error::invalid_params(
                "txIndex is not supported. A call runs after all transactions of its block",
            ));
        }
        let state_overrides = options.state_overrides.unwrap_or_default();
        Self::with_overrides(params, state_overrides, options.block_overrides.unwrap_or_default())
    }

    fn with_overrides(
        params: &Params<'_>,
        state_overrides: BTreeMap<Address, AccountOverride>,
        block_overrides: BlockOverrides,
    ) -> Result<Self> {
        let transaction: TransactionRequest = params.required(0)?;
        transaction.check()?;
        if block_overrides.fee_recipient.unwrap_or_default() != Address::default()
            || block_overrides.base_fee_per_gas.unwrap_or_default().0 != Word::ZERO
        {
            return Err(Error::invalid_params(
                "cannot override feeRecipient or baseFeePerGas, because they are always 0 on this chain",
            ));
        }
        let block = params.or_default(1)?;
        Ok(Self {
            transaction,
            block,
            state_overrides,
            block_overrides,
            is_for_transaction: false,
            limit: None,
        })
    }

    /// Returns the call without its gas, or `None` if the request overrides the state.
    pub(crate) fn plain_call(&self) -> Option<Call<'_>> {
        self.state_overrides.is_empty().then(|| self.transaction.call(0))
    }

    /// Makes the call run as its transaction would: within a transaction's gas, and in the next block instead of the latest
    /// one (C36).
    pub(crate) const fn for_transaction(mut self) -> Self {
        self.is_for_transaction = true;
        if self.block.is_tip() {
            self.block = BlockId::Pending;
        }
        self
    }
}
