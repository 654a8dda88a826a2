//! The rules for *narrow* credentials, which are limited to some accounts. They allow what a wallet needs to show
//! balances and to pay.
//!
//! A contract can read any balance and return or log it. Such a credential may therefore run only the protocol's own code, which
//! is that of the account registry and of linked assets (native assets with an ERC-20 address), and only through the
//! functions that are listed here.

use crate::calls::CallRequest;
use crate::chain::Chain;
use crate::chain::bloom::Bloom;
use crate::encoding::{Data, Json, json};
use crate::error::{Error, Result};
use crate::params::Params;
use quorate_access::AccountLimit;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{Arguments, EthereumTransaction, Log, REGISTRY, selector};
use quorate_types::registry::RegistryCall;
use quorate_types::state::{ContractReader, StateReader, evm_account};
use quorate_types::{Address, Transaction, Word};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

/// The functions of a linked asset that describe it.
const DESCRIPTIONS: [&str; 4] = ["name()", "symbol()", "decimals()", "totalSupply()"];
/// The functions of a linked asset that read the account in their first argument.
const READS: [&str; 2] = ["balanceOf(address)", "allowance(address,address)"];
/// The functions of a linked asset that act for the caller.
const PAYMENTS: [&str; 2] = ["transfer(address,uint256)", "approve(address,uint256)"];

/// The treatment of a method that a narrow credential calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Narrow {
    /// The method is refused.
    Closed,
    /// The result has no data of any account.
    Public,
    /// The credential must cover the address in the first parameter.
    Balance,
    /// The credential must be able to send for the address in the first parameter.
    Nonce,
    /// The address must be an asset's, or have no code.
    Code,
    /// The result is a block, from which everything about its transactions is removed.
    Header,
    /// The result is a transaction or a receipt, which is hidden unless one of the credential's accounts sent it.
    Sent,
    /// The simulated call must be one of those that this module lists, and runs as if no other account held an asset.
    Call,
    /// The raw transaction must be one of those that this module lists.
    Send,
}

impl Narrow {
    /// Checks the parameters before the method runs.
    pub(crate) fn check(self, chain: &Chain, limit: &AccountLimit, params: &Params<'_>) -> Result<()> {
        match self {
            Self::Closed => Err(Error::forbidden("it cannot call this method, which reveals other accounts")),
            Self::Public | Self::Header | Self::Sent => Ok(()),
            Self::Balance => chain.with_latest(|state| require(state, limit, params.required(0)?)),
            Self::Nonce => chain.with_latest(|state| require_sender(state, limit, params.required(0)?)),
            Self::Code => {
                let address: Address = params.required(0)?;
                if !address.is_asset() && chain.with_latest(|state| has_code(state, address))? {
                    return Err(Error::forbidden("it cannot read contracts"));
                }
                Ok(())
            }
            Self::Call => {
                let request = CallRequest::parse(params)?;
                chain.with_latest(|state| check_call(state, limit, &request))
            }
            Self::Send => check_raw(chain, limit, &params.required::<Data>(0)?.0),
        }
    }

    /// Filters the method's result.
    pub(crate) fn filter(self, chain: &Chain, limit: &AccountLimit, result: Json) -> Result<Json> {
        match self {
            Self::Header => without_transactions(&result),
            Self::Sent => chain.with_latest(|state| only_if_sent(state, limit, &result)),
            _ => Ok(result),
        }
    }
}

fn covers_sender(state: &dyn StateReader, limit: &AccountLimit, address: Address) -> Result<bool> {
    Ok(state.address_owner(address)?.map_or(Ok(false), |owner| limit.covers_sender(state, owner))?)
}

fn require(state: &dyn StateReader, limit: &AccountLimit, address: Address) -> Result<()> {
    let is_covered = state.address_owner(address)?.map_or(Ok(false), |owner| limit.covers(state, owner))?;
    if is_covered { Ok(()) } else { Err(foreign()) }
}

fn require_sender(state: &dyn StateReader, limit: &AccountLimit, address: Address) -> Result<()> {
    if covers_sender(state, limit, address)? { Ok(()) } else { Err(foreign()) }
}

fn foreign() -> Error {
    Error::forbidden("it does not cover this address")
}

fn has_code(state: &dyn StateReader, address: Address) -> Result<bool> {
    Ok(evm_account(state, address)?.code_hash.is_some())
}

/// The kinds of call that a narrow credential may make.
enum Purpose {
    /// The call describes an asset, or reads the balance or an allowance of the given address.
    Read(Option<Address>),
    /// The call transfers or approves an amount of the caller.
    Payment,
    /// The call gives the caller's consent to its organisation.
    Consent,
}

fn purpose(state: &dyn StateReader, to: Option<Address>, input: &[u8]) -> Result<Purpose> {
    let calls = |functions: &[&str]| functions.iter().any(|function| input.starts_with(&selector(function)));
    let first_argument = input.get(4..).and_then(|arguments| Arguments::new(arguments).word());
    Ok(match (to, first_argument) {
        (Some(to), _) if to.is_asset() && calls(&DESCRIPTIONS) => Purpose::Read(None),
        (Some(to), Some(holder)) if to.is_asset() && calls(&READS) => {
            Purpose::Read(Some(Address::from_word(holder)))
        }
        (Some(to), _) if to.is_asset() && calls(&PAYMENTS) => Purpose::Payment,
        (Some(REGISTRY), _) if matches!(RegistryCall::decode(input), Some(RegistryCall::Consent(_))) => {
            Purpose::Consent
        }
        (Some(to), _) if input.is_empty() && !has_code(state, to)? => Purpose::Payment,
        _ => {
            return Err(Error::forbidden(
                "it cannot create or call contracts, which can reveal other accounts. It can pay an account, and call \
                 name, symbol, decimals, totalSupply, balanceOf, allowance, transfer and approve of a linked asset",
            ));
        }
    })
}

fn check_call(state: &dyn StateReader, limit: &AccountLimit, request: &CallRequest) -> Result<()> {
    let call = request.plain_call().ok_or_else(|| Error::forbidden("it cannot override the state"))?;
    match purpose(state, call.to, call.input)? {
        Purpose::Read(holder) => {
            holder.map_or(Ok(()), |holder| require(state, limit, holder))?;
            let is_anonymous = call.sender == Address::default() && call.value == Word::ZERO;
            if is_anonymous { Ok(()) } else { require(state, limit, call.sender) }
        }
        // A simulation needs no signature, but reveals whether the balance covers the value.
        Purpose::Consent if call.value == Word::ZERO => require_sender(state, limit, call.sender),
        Purpose::Consent | Purpose::Payment => require(state, limit, call.sender),
    }
}

fn check_raw(chain: &Chain, limit: &AccountLimit, raw: &[u8]) -> Result<()> {
    let inner = EthereumTransaction::decode(raw).map_err(|error| Error::rejected(error.0))?;
    let wrapper =
        Transaction::recover_ethereum(chain.reader.chain(), raw).map_err(|error| Error::rejected(error.0))?;
    let sender = wrapper.and_then(|wrapper| wrapper.body().account.wallet_address());
    let sender =
        sender.ok_or_else(|| Error::rejected("invalid sender: invalid transaction v, r, s values"))?;
    chain.with_latest(|state| {
        require_sender(state, limit, sender)?;
        // A read of any holder is harmless here, because a receipt does not contain the call's result.
        purpose(state, inner.to, inner.input).map(drop)
    })
}

fn parse(object: &RawValue) -> Result<Value> {
    serde_json::from_str(object.get()).map_err(Error::internal)
}

fn empty_bloom() -> Value {
    hex::encode_prefixed([0_u8; size_of::<Bloom>()]).into()
}

/// Gives a header an empty list of transactions and an empty Bloom filter, which would show whether an address took part.
pub(crate) fn without_transactions(header: &RawValue) -> Result<Json> {
    let mut header = parse(header)?;
    if header.is_object() {
        header["logsBloom"] = empty_bloom();
        header["transactions"] = Value::Array(Vec::new());
    }
    json(&header)
}

/// Returns a transaction or receipt if one of the credential's accounts sent it, and otherwise `null` as for an unknown one.
/// A receipt keeps only the logs that the credential may see.
fn only_if_sent(state: &dyn StateReader, limit: &AccountLimit, found: &RawValue) -> Result<Json> {
    let mut found = parse(found)?;
    let Ok(sender) = Address::deserialize(&found["from"]) else { return json(&()) };
    if !covers_sender(state, limit, sender)? {
        return json(&());
    }
    if let Some(logs) = found.get_mut("logs").and_then(Value::as_array_mut) {
        let seen = quorate_rpc::visible_logs(
            limit,
            state,
            &logs.iter().map(parse_log).collect::<Result<Vec<_>>>()?,
        )?;
        let mut is_seen = seen.iter();
        logs.retain(|_| is_seen.next() == Some(&true));
        if seen.contains(&false) {
            found["logsBloom"] = empty_bloom();
        }
    }
    json(&found)
}

fn parse_log(log: &Value) -> Result<Log> {
    let data = Data::deserialize(&log["data"]).map_err(Error::internal)?;
    Ok(Log {
        address: Address::deserialize(&log["address"]).map_err(Error::internal)?,
        topics: List::deserialize(&log["topics"]).map_err(Error::internal)?,
        data: Bytes::new(data.0).map_err(Error::internal)?,
    })
}
