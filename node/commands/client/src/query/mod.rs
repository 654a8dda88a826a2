//! `quorate query`. With `--json`, it prints the node's response unchanged. With `--genesis`, it accepts only
//! responses with a valid proof.

pub(crate) mod lists;
mod lookups;
mod system_state;
pub(crate) mod text_output;

use crate::amounts::{AssetArg, Units};
use crate::error::Error;
use crate::links::AccountArg;
use crate::options::block::BlockChoice;
use crate::options::node::NodeAddress;
use crate::options::paging::Paging;
use crate::options::shared::WithOptions;
use crate::reads::address_at;
use crate::sdk;
use crate::session::Session;
use crate::system_state::{Rows, account_rows, asset_rows};
use crate::terminal::Terminal;
use clap::Subcommand;
use lists::ListCommand;
use lookups::{display_name, show_block, token_address, validator_names, validators};
use quorate_platform::output::Output;
use quorate_rpc_client::types::block::{Block, BlockView, TransactionAnswer, Tx, parse_id_or_hash};
use quorate_rpc_client::types::contracts::{AnyAddress, ContractSettingsOf};
use quorate_rpc_client::types::epochs::Epochs;
use quorate_rpc_client::types::node::{NetInfo, StatusOf, UnconfirmedTxs};
use quorate_rpc_client::types::search::{Cursor, TxSearch};
use quorate_rpc_client::types::state::{Account, AccountView, Asset, ConsensusParams, Data};
use quorate_rpc_client::types::status::{PendingNonce, TxState, TxStatus};
use quorate_rpc_client::types::sync::{Search, SyncOf};
use quorate_rpc_client::types::{At, Call};
use quorate_types::codec::Bytes;
use quorate_types::instruction::DATA_KEY_BYTES_MAX;
use quorate_types::{AccountId, Epoch, Height, TransactionId};
use serde_json::{Value, json};
use system_state::SystemQuery;

#[derive(Debug, Subcommand)]
pub enum QueryCommand {
    /// Check that the node responds, without needing an API token.
    Live,
    /// Show the node's height, epoch and view, and whether it votes.
    Status,
    /// Show the stored blocks, state snapshots and catch-up progress.
    #[command(visible_alias = "snapshots")]
    Sync,
    /// Show a block and the validators that signed it.
    Block {
        /// The block's height [default: the latest].
        height: Option<u64>,
    },
    /// Show a committed transaction and its receipt.
    Tx {
        /// The transaction's id, or the 0x hash of an Ethereum transaction.
        #[arg(value_parser = parse_id_or_hash)]
        id: TransactionId,
    },
    /// Show an account's balances, name, keys, roles and quota.
    ///
    /// The quota is counted in work units. A work unit measures the cost of processing a transaction, much
    /// like gas in Ethereum, except that nobody buys it.
    Account {
        /// The account's address.
        address: AccountArg,
        #[command(flatten)]
        block: BlockChoice,
    },
    /// Show an account's Ethereum address, or the owner of one.
    ///
    /// The command also shows whether the address is linked, and whether it is a contract.
    Address {
        /// An account's address, an asset's id, or an Ethereum address.
        address: AnyAddress,
        #[command(flatten)]
        block: BlockChoice,
    },
    /// Show the contract mode and the EVM chain id.
    ContractSettings,
    /// Show an account's pending nonce and any stuck nonces.
    Nonce {
        /// The account's address.
        address: AccountId,
    },
    /// Show an asset's symbol, issuer, supply, rules, controls and address.
    Asset {
        /// The asset's id, its ERC-20 address, or its symbol if no other asset has it.
        asset: AssetArg,
        #[command(flatten)]
        block: BlockChoice,
    },
    /// Show a data entry, which is a key and value that an account stores.
    #[command(visible_alias = "get")]
    Data {
        /// The address of the account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key, as text.
        key: String,
        #[command(flatten)]
        block: BlockChoice,
    },
    #[command(flatten)]
    System(WithOptions<SystemQuery, BlockChoice>),
    #[command(flatten)]
    List(WithOptions<ListCommand, Paging>),
    /// Show the current validator set.
    Validators,
    /// List validator set changes and key rotations, newest first.
    Epochs {
        /// List only the epochs before this one.
        #[arg(long, value_name = "EPOCH")]
        before: Option<u64>,
        /// The maximum number of results, up to 100.
        #[arg(long, default_value_t = 30, value_name = "COUNT")]
        limit: u32,
    },
    /// Show the current chain parameters.
    #[command(visible_alias = "consensus-params")]
    Params,
    /// List the node's connected peers.
    #[command(visible_alias = "net-info")]
    Peers,
    /// List pending transactions in the node's mempool.
    #[command(visible_alias = "txpool")]
    Mempool,
    /// Search committed transactions, newest first.
    #[command(visible_alias = "tx-search")]
    Search {
        /// A filter, such as "account = quorate1… AND type = transferred AND height > 100" [default: all
        /// transactions].
        #[arg(default_value = "", hide_default_value = true)]
        query: String,
        /// List only transactions before this block height and optional transaction index.
        #[arg(long, value_name = "HEIGHT[.INDEX]")]
        before: Option<Cursor>,
        /// The maximum number of results, up to 100.
        #[arg(long, default_value_t = 30, value_name = "COUNT")]
        limit: u32,
    },
    /// Call any API method and print the response as JSON.
    Call {
        /// The method's name. The manual's API reference lists all methods.
        method: String,
        /// The method's parameters, as a JSON object.
        #[arg(default_value = "{}", value_parser = parameters)]
        params: Value,
    },
}

pub(crate) fn run(command: &QueryCommand, node: &NodeAddress, output: Output) -> Result<(), Error> {
    match command {
        QueryCommand::Live => {
            node.client()?.live()?;
            Ok(output.answer("the node is responding", &json!({ "live": true }))?)
        }
        QueryCommand::Status => ask(node, &StatusOf {}, text_output::status, output),
        QueryCommand::Sync => ask(node, &SyncOf {}, text_output::sync, output),
        QueryCommand::Block { height } => {
            let text = |view: &BlockView, session: &Session| {
                let names = validator_names(session, view.block.header.epoch);
                Ok((view.block.header.timestamp_ms, text_output::block(view, names.as_deref())))
            };
            show_block(node, Block { height: height.map(Height).into(), prove: false }, text, output)
        }
        QueryCommand::Tx { id } => transaction(*id, node, output),
        QueryCommand::Nonce { address } => {
            ask(node, &PendingNonce { address: *address }, text_output::nonces, output)
        }
        QueryCommand::Account { address, block } => account(*address, block, node, output),
        QueryCommand::Address { address, block } => {
            let found = block.read(&node.session()?, |height| address_at(*address, height))?;
            node.show(&found, |view| Ok(text_output::address(view)), output)
        }
        QueryCommand::ContractSettings => {
            let found = BlockChoice::default().read(&node.session()?, |_| ContractSettingsOf::new())?;
            node.show(&found, |view| Ok(text_output::settings(view)), output)
        }
        QueryCommand::Asset { asset, block } => show_asset(asset, block, node, output),
        QueryCommand::Data { namespace, key, block } => {
            let key = Bytes::<DATA_KEY_BYTES_MAX>::new(key.clone().into_bytes());
            let key = key.map_err(|error| Error::Usage(format!("invalid data entry key: {error}")))?;
            let call = |height| Data { height, ..Data::new(*namespace, key) };
            node.show(&block.read(&node.session()?, call)?, |view| Ok(text_output::data(view)), output)
        }
        QueryCommand::System(WithOptions { command, options }) => {
            system_state::run(command, options, node, output)
        }
        QueryCommand::List(WithOptions { command, options }) => {
            lists::run(command, options, &node.checked_session()?, output)
        }
        QueryCommand::Validators => {
            node.show(&validators(&node.session()?)?, |set| Ok(text_output::validators(set)), output)
        }
        QueryCommand::Epochs { before, limit } => {
            ask(node, &Epochs { before: before.map(Epoch), per_page: *limit }, text_output::epochs, output)
        }
        QueryCommand::Params => {
            let found = BlockChoice::default().read(&node.session()?, |_| ConsensusParams::new())?;
            node.show(&found, |view| Ok(text_output::parameters(view)), output)
        }
        QueryCommand::Peers => ask(node, &NetInfo {}, text_output::peers, output),
        QueryCommand::Mempool => mempool(node, output),
        QueryCommand::Search { query, before, limit } => {
            let call = TxSearch { query: query.clone(), page: 1, per_page: *limit, before: *before };
            ask(node, &Search(call), text_output::found, output)
        }
        QueryCommand::Call { method, params } => {
            let answer: Value = node.client()?.call(method, params)?;
            Terminal::new(output).note_unverified();
            Ok(output.answer(&serde_json::to_string_pretty(&answer).unwrap_or_default(), &answer)?)
        }
    }
}

fn transaction(id: TransactionId, node: &NodeAddress, output: Output) -> Result<(), Error> {
    let text = |tx: &TransactionAnswer, session: &Session| {
        Ok((tx.timestamp_ms, text_output::transaction(tx, &Units::of(session)?)))
    };
    show_block(node, Tx { id, prove: false }, text, output).inspect_err(|error| {
        if matches!(error, Error::Client(_) | Error::Refused(_)) && !output.is_json() {
            show_uncommitted(node, id, output);
        }
    })
}

fn account(
    address: AccountArg,
    block: &BlockChoice,
    node: &NodeAddress,
    output: Output,
) -> Result<(), Error> {
    let session = node.session()?;
    let address = address.find(&session.node)?;
    let account = block.read(&session, |height| Account { height, ..Account::new(address) })?;
    let height = account.found.height;
    let text = |view: &AccountView| {
        let mut details = Vec::from_iter(consent_row(view, height, &session));
        details.extend(or_warning(account_rows(&session, address, At::Height(height)), "consent and holds"));
        let name = view.organisation.map_or(Ok(None), |_| display_name(&session, address, height));
        let name = name.map(|found| Rows::from_iter(found.map(|found| ("name", found.to_string()))));
        Ok(text_output::account(view, or_warning(name, "display name"), details, &Units::of(&session)?))
    };
    node.show(&account, text, output)
}

/// Prints an asset. With a genesis document, it verifies that the asset has the given symbol.
fn show_asset(
    asset: &AssetArg,
    block: &BlockChoice,
    node: &NodeAddress,
    output: Output,
) -> Result<(), Error> {
    let session = node.session()?;
    let id = asset.find_verified(&session)?;
    let asset = block.read(&session, |height| Asset { height, ..Asset::new(id) })?;
    let token = || token_address(&session, id, asset.found.height);
    let controls = || or_warning(asset_rows(&session, id, At::Height(asset.found.height)), "controls");
    node.show(&asset, |view| Ok(text_output::asset(view, token()?, controls())), output)
}

/// Replaces further rows that cannot be read with a warning, so that the main result is still shown.
fn or_warning(rows: Result<Rows, Error>, subject: &str) -> Rows {
    rows.unwrap_or_else(|error| vec![("warning", format!("cannot read the {subject}: {error}"))])
}

/// Returns a warning for an account that an organisation has registered, but that had not consented to being managed by it at this
/// height.
fn consent_row(account: &AccountView, height: Height, session: &Session) -> Option<(&'static str, String)> {
    let finding = match session
        .sdk()
        .and_then(|sdk| sdk::run(sdk.awaiting_consent(account, At::Height(height))))
    {
        Ok(None) => return None,
        Ok(Some(_)) => "the account has not consented to this organisation".to_owned(),
        Err(error) => format!("cannot check whether the account has consented to this organisation: {error}"),
    };
    let effect = "Its first transaction gives that consent. From then on at the latest, the organisation's admins can \
                  replace its keys and take its funds";
    Some(("warning", format!("{finding}. {effect}")))
}

fn mempool(node: &NodeAddress, output: Output) -> Result<(), Error> {
    let client = node.client()?;
    let next = |account| client.account(account).ok().map(|account| account.nonce);
    let call = UnconfirmedTxs { page: 1, per_page: 100 };
    ask(node, &call, |waiting| text_output::mempool(waiting, next), output)
}

/// Prints why a transaction is not in the ledger, so that nobody takes a pending payment for a lost one.
fn show_uncommitted(node: &NodeAddress, id: TransactionId, output: Output) {
    let node = node.client().ok().and_then(|node| node.within(std::time::Duration::from_secs(2)).ok());
    if let Some(status) = node.and_then(|node| node.ask(&TxStatus { id, prove: false }).ok())
        && status.status != TxState::Committed
    {
        output.progress(&format!("note: {}", status.message));
    }
}

/// Sends a request to the node and prints the response. `text` formats it for the text output.
fn ask<C: Call>(
    node: &NodeAddress,
    call: &C,
    text: impl FnOnce(&C::Answer) -> String,
    output: Output,
) -> Result<(), Error> {
    let node = node.client()?;
    if output.is_json() {
        return Ok(output.answer("", &node.call(C::METHOD, &json!(call))?)?);
    }
    output.text(&text(&node.ask(call)?))?;
    Terminal::new(output).note_unverified();
    Ok(())
}

/// Parses the JSON parameters of `quorate query call`.
fn parameters(text: &str) -> Result<Value, String> {
    quorate_input::json::parse_value(text, quorate_input::FileKind::OTHER)
        .map_err(|error| format!("not JSON: {error}"))
}
