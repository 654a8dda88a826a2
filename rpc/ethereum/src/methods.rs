//! The table of methods, which parses their parameters.

use crate::calls::{self, CallRequest, simulate};
use crate::chain::Chain;
use crate::chain::blocks::Detail;
use crate::context::Context;
use crate::encoding::{Data, Json, Quantity, json};
use crate::error::{Error, Result};
use crate::logs::filters::{Filter, Filters};
use crate::lookups::Form;
use crate::narrow::Narrow;
use crate::params::{BlockId, Params};
use crate::traces::{Tracer, debug_methods};
use crate::{accounts, logs, lookups, node_info, submission, txpool};
use quorate_access::AccountLimit;
use quorate_types::{Address, Word};
use serde::Serialize;
use std::net::IpAddr;
use std::sync::Arc;

/// A set of Ethereum API methods with a common dispatcher.
#[derive(Clone, Copy)]
enum Group {
    Send,
    Call,
    Trace,
    State,
    Block,
    Filter,
    Node,
}

/// Each method with its group, its maximum number of parameters, and its rule for credentials that are limited to some accounts.
const METHODS: &[(&str, Group, usize, Narrow)] = &[
    ("eth_sendRawTransaction", Group::Send, 1, Narrow::Send),
    ("eth_call", Group::Call, 4, Narrow::Call),
    ("eth_estimateGas", Group::Call, 4, Narrow::Call),
    ("eth_createAccessList", Group::Call, 3, Narrow::Closed),
    ("eth_fillTransaction", Group::Call, 1, Narrow::Closed),
    ("debug_traceTransaction", Group::Trace, 2, Narrow::Closed),
    ("debug_traceBlockByHash", Group::Trace, 2, Narrow::Closed),
    ("debug_traceBlockByNumber", Group::Trace, 2, Narrow::Closed),
    ("debug_traceCall", Group::Trace, 3, Narrow::Closed),
    ("eth_getBalance", Group::State, 2, Narrow::Balance),
    ("eth_getCode", Group::State, 2, Narrow::Code),
    ("eth_getStorageAt", Group::State, 3, Narrow::Closed),
    ("eth_getStorageValues", Group::State, 2, Narrow::Closed),
    ("eth_getTransactionCount", Group::State, 2, Narrow::Nonce),
    ("eth_getBlockByHash", Group::Block, 2, Narrow::Header),
    ("eth_getBlockByNumber", Group::Block, 2, Narrow::Header),
    ("eth_getHeaderByHash", Group::Block, 1, Narrow::Header),
    ("eth_getHeaderByNumber", Group::Block, 1, Narrow::Header),
    ("eth_getBlockReceipts", Group::Block, 1, Narrow::Closed),
    ("eth_getBlockTransactionCountByHash", Group::Block, 1, Narrow::Closed),
    ("eth_getBlockTransactionCountByNumber", Group::Block, 1, Narrow::Closed),
    ("eth_getTransactionByHash", Group::Block, 1, Narrow::Sent),
    ("eth_getTransactionByBlockHashAndIndex", Group::Block, 2, Narrow::Closed),
    ("eth_getTransactionByBlockNumberAndIndex", Group::Block, 2, Narrow::Closed),
    ("eth_getRawTransactionByHash", Group::Block, 1, Narrow::Closed),
    ("eth_getRawTransactionByBlockHashAndIndex", Group::Block, 2, Narrow::Closed),
    ("eth_getRawTransactionByBlockNumberAndIndex", Group::Block, 2, Narrow::Closed),
    ("debug_getRawTransaction", Group::Block, 1, Narrow::Closed),
    ("eth_getTransactionReceipt", Group::Block, 1, Narrow::Sent),
    ("eth_getUncleCountByBlockHash", Group::Block, 1, Narrow::Closed),
    ("eth_getUncleCountByBlockNumber", Group::Block, 1, Narrow::Closed),
    ("eth_getUncleByBlockHashAndIndex", Group::Block, 2, Narrow::Closed),
    ("eth_getUncleByBlockNumberAndIndex", Group::Block, 2, Narrow::Closed),
    ("eth_getLogs", Group::Filter, 1, Narrow::Closed),
    ("eth_newFilter", Group::Filter, 1, Narrow::Closed),
    ("eth_newBlockFilter", Group::Filter, 0, Narrow::Closed),
    ("eth_newPendingTransactionFilter", Group::Filter, 0, Narrow::Closed),
    ("eth_getFilterChanges", Group::Filter, 1, Narrow::Closed),
    ("eth_getFilterLogs", Group::Filter, 1, Narrow::Closed),
    ("eth_uninstallFilter", Group::Filter, 1, Narrow::Closed),
    ("eth_accounts", Group::Node, 0, Narrow::Public),
    ("eth_baseFee", Group::Node, 0, Narrow::Public),
    ("eth_blockNumber", Group::Node, 0, Narrow::Public),
    ("eth_capabilities", Group::Node, 0, Narrow::Public),
    ("eth_chainId", Group::Node, 0, Narrow::Public),
    ("eth_coinbase", Group::Node, 0, Narrow::Public),
    ("eth_config", Group::Node, 0, Narrow::Public),
    ("eth_feeHistory", Group::Node, 3, Narrow::Public),
    ("eth_gasPrice", Group::Node, 0, Narrow::Public),
    ("eth_maxPriorityFeePerGas", Group::Node, 0, Narrow::Public),
    ("eth_syncing", Group::Node, 0, Narrow::Public),
    ("net_listening", Group::Node, 0, Narrow::Public),
    ("net_peerCount", Group::Node, 0, Narrow::Closed),
    ("net_version", Group::Node, 0, Narrow::Public),
    ("txpool_content", Group::Node, 0, Narrow::Closed),
    ("txpool_contentFrom", Group::Node, 1, Narrow::Closed),
    ("txpool_status", Group::Node, 0, Narrow::Closed),
    ("web3_clientVersion", Group::Node, 0, Narrow::Public),
    ("web3_sha3", Group::Node, 1, Narrow::Public),
];

/// Returns the names of all methods, apart from those for subscriptions.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    METHODS.iter().map(|(name, ..)| *name)
}

/// One client's call of a method, with the parts of the API that the method may use.
#[derive(Clone, Copy)]
pub(crate) struct Request<'a> {
    pub(crate) context: &'a Arc<Context>,
    pub(crate) filters: &'a Filters,
    pub(crate) tracer: &'a Tracer,
    /// The accounts to which the client's credential is limited, if it is.
    pub(crate) limit: Option<&'a AccountLimit>,
    pub(crate) client: IpAddr,
    pub(crate) method: &'a str,
}

/// Runs a method with the JSON text of its parameters.
pub(crate) async fn call(request: Request<'_>, params: &str) -> Result<Json> {
    let Request { context, limit, method, .. } = request;
    let Some(&(method, group, count, narrow)) = METHODS.iter().find(|(name, ..)| *name == method) else {
        // Clients choose the name, so it must not become a label.
        context.metrics.count("unknown", false);
        return Err(unsupported(method));
    };
    let run = || async {
        let params = &Params::parse(params, count)?;
        limit.map_or(Ok(()), |limit| narrow.check(&context.chain, limit, params))?;
        let result = match group {
            // A limited credential gets none of a block's transactions, so they are not read.
            Group::Block if limit.is_some() && narrow == Narrow::Header => {
                let block = params.required(0)?;
                Box::pin(read(context, move |chain| lookups::block(chain, block, Detail::Header))).await
            }
            Group::Send => json(&submission::send(context, &params.required::<Data>(0)?.0).await?),
            // Boxing keeps the future of a submission small, because a batch holds hundreds of them.
            Group::Call => Box::pin(call_method(request, params)).await,
            Group::Trace => Box::pin(trace_method(request, params)).await,
            Group::State => Box::pin(state_method(context, method, params)).await,
            Group::Block => Box::pin(block_method(context, method, params)).await,
            Group::Filter => Box::pin(filter_method(request, params)).await,
            Group::Node => Box::pin(node_method(request, params)).await,
        }?;
        match limit {
            Some(limit) => narrow.filter(&context.chain, limit, result),
            None => Ok(result),
        }
    };
    let mut result = run().await;
    // On a busy chain, a state can leave the ledger's memory before the index has it. Tools such as anvil do not retry.
    if let Some(height) = result.as_ref().err().and_then(Error::awaited_height) {
        Box::pin(context.chain.wait_for_state(height)).await;
        result = run().await;
    }
    context.metrics.count(method, result.is_ok());
    result
}

fn unsupported(method: &str) -> Error {
    match method {
        "eth_sendTransaction"
        | "eth_signTransaction"
        | "eth_sign"
        | "personal_sign"
        | "eth_signTypedData_v4" => Error::rejected(
            "unknown account: the node holds no keys. Sign in your wallet or library, and send transactions with \
                 eth_sendRawTransaction",
        ),
        "eth_subscribe" | "eth_unsubscribe" => Error::unknown_method(
            "notifications not supported over HTTP. Connect to the same port with WebSocket",
        ),
        _ => {
            let method: String = method.chars().take(64).collect();
            // Every Ethereum method has a namespace, unlike the native `status`, `account` and `block`.
            let hint = if method.contains('_') {
                ""
            } else {
                ". This port serves the Ethereum API, and the native API has another port"
            };
            Error::unknown_method(format!("the method {method} does not exist/is not available{hint}"))
        }
    }
}

/// Reads the ledger and serialises the result outside the async threads.
async fn read<T: Serialize>(
    context: &Arc<Context>,
    read: impl FnOnce(&Chain) -> Result<T> + Send + 'static,
) -> Result<Json> {
    context.read(move |chain| json(&read(chain)?)).await
}

async fn call_method(request: Request<'_>, params: &Params<'_>) -> Result<Json> {
    let Request { context, limit, client, method, .. } = request;
    let mut call = CallRequest::parse(params)?;
    call.limit = limit.cloned();
    match method {
        "eth_call" => simulate(context, client, call, calls::output).await,
        "eth_estimateGas" => {
            json(&simulate(context, client, call.for_transaction(), calls::estimate_gas).await?)
        }
        "eth_createAccessList" => simulate(context, client, call.for_transaction(), calls::access_list).await,
        "eth_fillTransaction" => json(&calls::fill_transaction(context, client, call).await?),
        _ => Err(unsupported(method)),
    }
}

async fn trace_method(request: Request<'_>, params: &Params<'_>) -> Result<Json> {
    let Request { context, tracer, client, method, .. } = request;
    match method {
        "debug_traceTransaction" => debug_methods::transaction(tracer, client, params).await,
        "debug_traceBlockByHash" => {
            debug_methods::block(context, tracer, client, BlockId::Hash(params.required(0)?), params).await
        }
        "debug_traceBlockByNumber" => {
            debug_methods::block(context, tracer, client, params.required(0)?, params).await
        }
        "debug_traceCall" => debug_methods::call(context, client, params).await,
        _ => Err(unsupported(method)),
    }
}

async fn state_method(context: &Arc<Context>, method: &str, params: &Params<'_>) -> Result<Json> {
    if method == "eth_getStorageValues" {
        let slots = params.required(0)?;
        let block = params.or_default(1)?;
        return read(context, move |chain| accounts::storage_values(chain, slots, block)).await;
    }
    let address = params.required(0)?;
    if method == "eth_getStorageAt" {
        let slot = params.required(1)?;
        let block = params.or_default(2)?;
        return read(context, move |chain| accounts::storage(chain, address, slot, block)).await;
    }
    let block = params.or_default(1)?;
    match method {
        "eth_getBalance" => read(context, move |chain| accounts::balance(chain, address, block)).await,
        "eth_getCode" => read(context, move |chain| accounts::code(chain, address, block)).await,
        "eth_getTransactionCount" => json(&accounts::nonce(context, address, block).await?),
        _ => Err(unsupported(method)),
    }
}

async fn block_method(context: &Arc<Context>, method: &str, params: &Params<'_>) -> Result<Json> {
    let form = if method.contains("Raw") { Form::Raw } else { Form::Object };
    match method {
        "eth_getTransactionByHash" | "eth_getRawTransactionByHash" | "debug_getRawTransaction" => {
            return json(&lookups::transaction(context, params.required(0)?, form).await?);
        }
        "eth_getTransactionReceipt" => return json(&lookups::receipt(context, params.required(0)?).await?),
        _ => {}
    }
    let block =
        if method.contains("Hash") { BlockId::Hash(params.required(0)?) } else { params.required(0)? };
    match method {
        "eth_getBlockByHash" | "eth_getBlockByNumber" => {
            let is_full: bool = params.or_default(1)?;
            let detail = if is_full { Detail::Full } else { Detail::Hashes };
            read(context, move |chain| lookups::block(chain, block, detail)).await
        }
        "eth_getHeaderByHash" | "eth_getHeaderByNumber" => {
            read(context, move |chain| lookups::block(chain, block, Detail::Header)).await
        }
        "eth_getBlockReceipts" => read(context, move |chain| lookups::block_receipts(chain, block)).await,
        "eth_getBlockTransactionCountByHash" | "eth_getBlockTransactionCountByNumber" => {
            read(context, move |chain| lookups::transaction_count(chain, block)).await
        }
        "eth_getTransactionByBlockHashAndIndex"
        | "eth_getTransactionByBlockNumberAndIndex"
        | "eth_getRawTransactionByBlockHashAndIndex"
        | "eth_getRawTransactionByBlockNumberAndIndex" => {
            let index = params.required(1)?;
            read(context, move |chain| lookups::transaction_by_index(chain, block, index, form)).await
        }
        "eth_getUncleCountByBlockHash" | "eth_getUncleCountByBlockNumber" => {
            read(context, move |chain| lookups::uncle_count(chain, block)).await
        }
        "eth_getUncleByBlockHashAndIndex" | "eth_getUncleByBlockNumberAndIndex" => {
            params.required::<Quantity>(1).and_then(|_| json(&()))
        }
        _ => Err(unsupported(method)),
    }
}

async fn filter_method(request: Request<'_>, params: &Params<'_>) -> Result<Json> {
    let Request { context, filters, client, method, .. } = request;
    match method {
        "eth_getLogs" => {
            let criteria = params.required(0)?;
            context.scan_blocks(client, move |chain, deadline| logs::query(chain, &criteria, deadline)).await
        }
        "eth_newFilter" => json(&filters.install(client, Filter::logs(context, params.required(0)?)?)?),
        "eth_newBlockFilter" => json(&filters.install(client, Filter::blocks(context)?)?),
        "eth_newPendingTransactionFilter" => {
            json(&filters.install(client, Filter::pending_transactions(context))?)
        }
        "eth_getFilterChanges" => filters.changes(context, client, params.required(0)?).await,
        "eth_getFilterLogs" => filters.logs(context, client, params.required(0)?).await,
        "eth_uninstallFilter" => json(&filters.uninstall(params.required(0)?)),
        _ => Err(unsupported(method)),
    }
}

async fn node_method(request: Request<'_>, params: &Params<'_>) -> Result<Json> {
    let Request { context, client, method, .. } = request;
    match method {
        "eth_accounts" => json(&Vec::<Address>::new()),
        "eth_baseFee" | "eth_gasPrice" | "eth_maxPriorityFeePerGas" => json(&Quantity(0)),
        "eth_blockNumber" => json(&Quantity(context.chain.head()?.number())),
        "eth_capabilities" => read(context, node_info::capabilities).await,
        "eth_chainId" => json(&Quantity(context.chain.chain_id()?)),
        "eth_coinbase" => json(&Address::default()),
        "eth_config" => json(&node_info::config(&context.chain)?),
        "eth_feeHistory" => {
            let count = params.required(0)?;
            let newest = params.required(1)?;
            let percentiles: Vec<f64> = params.or_default(2)?;
            // Like a log query, this reads many whole blocks.
            let job = move |chain: &Chain, deadline| {
                json(&node_info::fee_history(chain, count, newest, &percentiles, deadline)?)
            };
            context.scan_blocks(client, job).await
        }
        "eth_syncing" => json(&node_info::syncing(context)?),
        "net_listening" => json(&true),
        "net_peerCount" => json(&Quantity::from(context.node.status.borrow().peers.len())),
        "net_version" => json(&context.chain.chain_id()?.to_string()),
        "txpool_content" => txpool::content(context).await,
        "txpool_contentFrom" => txpool::content_from(context, params.required(0)?).await,
        "txpool_status" => txpool::status(context).await,
        "web3_clientVersion" => json(&node_info::client_version(context)),
        "web3_sha3" => json(&Word::keccak(&params.required::<Data>(0)?.0)),
        _ => Err(unsupported(method)),
    }
}
