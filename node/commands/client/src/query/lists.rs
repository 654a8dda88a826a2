//! The subcommands of `quorate query` that list blocks, transactions and state entries. Lists have no proofs.

use super::text_output::word;
use crate::amounts::{AssetArg, Units};
use crate::error::Error;
use crate::links::{ADDRESS_COLUMNS, issuer_name, name};
use crate::options::paging::{Paging, Period};
use crate::session::Session;
use clap::{Args, Subcommand};
use quorate_platform::output::Output;
use quorate_rpc_client::types::amount::Unit;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::lists::{
    AccountRow, BlockRow, DataRow, HolderRow, ListAccounts, ListAssets, ListBlocks, ListData, ListHolders,
    ListOrganisations, ListTransactions,
};
use quorate_rpc_client::types::movements::{Action, ActionKind, Movement, TransactionRow, display_text};
use quorate_rpc_client::types::state::{AssetView, OrganisationView};
use quorate_types::codec::Bytes;
use quorate_types::text::shown;
use quorate_types::{AccountId, Digest, OrganisationId, Word};

#[derive(Debug, Subcommand)]
pub enum ListCommand {
    /// List the blocks of a period, newest first.
    Blocks(Period),
    /// List transactions with their amounts and memos, newest first.
    ///
    /// A transaction is listed if it matches all the options that you give.
    #[command(visible_alias = "txs")]
    Transactions(Box<Filter>),
    /// List the assets with their issuers and supplies.
    Assets {
        /// List only the assets with this symbol, in any case.
        #[arg(long)]
        symbol: Option<String>,
    },
    /// List the accounts that hold an asset, with their balances.
    Holders {
        /// The asset's id, its ERC-20 address, or its symbol if no other asset has it.
        asset: AssetArg,
    },
    /// List the organisations.
    #[command(alias = "organizations")]
    Organisations,
    /// List all accounts, or those of one organisation.
    Accounts {
        /// List only the accounts of the organisation with this id.
        #[arg(long, alias = "organization", value_name = "ID")]
        organisation: Option<OrganisationId>,
    },
    /// List the data entries in an account's namespace.
    Entries {
        /// The address of the account whose namespace is listed.
        namespace: AccountId,
        /// List only the entries whose keys start with this text.
        #[arg(long, value_name = "TEXT")]
        prefix: Option<String>,
    },
}

#[derive(Debug, Args)]
pub struct Filter {
    /// An account that is involved in any way.
    #[arg(long, value_name = "ADDRESS")]
    account: Option<AccountId>,
    /// An account that sent the transaction, or from which it transferred or burned an amount.
    #[arg(long, value_name = "ADDRESS")]
    sender: Option<AccountId>,
    /// An account to which the transaction transferred or minted an amount.
    #[arg(long, value_name = "ADDRESS")]
    receiver: Option<AccountId>,
    /// An asset's id, or its symbol if no other asset has it.
    #[arg(long)]
    asset: Option<AssetArg>,
    /// Whole words that all occur in the memo of one transfer or the reason of a forced one, in any order and case.
    #[arg(long, value_name = "WORDS")]
    memo: Option<String>,
    /// The exact reference (idempotency key) of a payment. Each payer has its own references, so add --sender.
    #[arg(long, value_name = "TEXT")]
    reference: Option<IdempotencyKey>,
    /// The digest of a document that the transaction anchored, in hexadecimal.
    #[arg(long)]
    digest: Option<Digest>,
    /// An action of protocol version 4, such as forced_transfer, hold_created, hold_claimed or hold_paid.
    #[arg(long, value_name = "TYPE")]
    action: Option<ActionKind>,
    /// The id of a hold that the transaction created, decided, paid or took from.
    #[arg(long, value_name = "ID")]
    hold: Option<Word>,
    #[command(flatten)]
    period: Period,
}

pub(super) fn run(
    command: &ListCommand,
    paging: &Paging,
    session: &Session,
    output: Output,
) -> Result<(), Error> {
    match command {
        ListCommand::Blocks(period) => {
            let mut call = ListBlocks::default();
            (call.from, call.to) = (period.from, period.to);
            let heading = format!("{:>9}  {:27}  transactions  block", "height", "time");
            paging.print(session, &call, &heading, block, output)
        }
        ListCommand::Transactions(filter) => transactions(filter, paging, session, output),
        ListCommand::Assets { symbol } => {
            let mut call = ListAssets::default();
            call.symbol.clone_from(symbol);
            let heading = format!("{:64}  {:ADDRESS_COLUMNS$}  supply", "asset", "issuer");
            paging.print(session, &call, &heading, asset, output)
        }
        ListCommand::Holders { asset } => {
            let units = Units::of(session)?;
            let mut call = ListHolders::default();
            call.id = asset.find(&session.node)?;
            let line = |row: &HolderRow| {
                let amount = match units.unit(call.id) {
                    Ok(Some(unit)) => unit.count(row.amount),
                    _ => format!("{} units", row.amount),
                };
                let frozen = if row.frozen { ", frozen" } else { "" };
                format!("{:ADDRESS_COLUMNS$}  {:>24}{frozen}", name(row.address), shown(&amount))
            };
            let heading = format!("{:ADDRESS_COLUMNS$}  {:>24}", "holder", "balance");
            paging.print(session, &call, &heading, line, output)
        }
        ListCommand::Organisations => {
            let line =
                |row: &OrganisationView| format!("{}  {:6}  {}", row.id, word(&row.status), shown(&row.name));
            let heading = format!("{:64}  status  name", "organisation");
            paging.print(session, &ListOrganisations::default(), &heading, line, output)
        }
        ListCommand::Accounts { organisation } => {
            let mut call = ListAccounts::default();
            call.organisation = *organisation;
            let heading = format!("{:ADDRESS_COLUMNS$}  status  {:>20}  roles", "account", "balance");
            paging.print(session, &call, &heading, account, output)
        }
        ListCommand::Entries { namespace, prefix } => {
            let mut call = ListData::default();
            call.namespace = *namespace;
            let prefix = prefix.clone().map(|prefix| Bytes::new(prefix.into_bytes())).transpose();
            call.prefix = prefix.map_err(|error| Error::Usage(format!("invalid --prefix: {error}")))?;
            let heading = format!("{:ADDRESS_COLUMNS$}    written    bytes  key", "owner");
            paging.print(session, &call, &heading, entry, output)
        }
    }
}

fn transactions(filter: &Filter, paging: &Paging, session: &Session, output: Output) -> Result<(), Error> {
    let mut call = ListTransactions::default();
    call.account = filter.account;
    call.sender = filter.sender;
    call.receiver = filter.receiver;
    call.asset = filter.asset.as_ref().map(|asset| asset.find(&session.node)).transpose()?;
    call.memo.clone_from(&filter.memo);
    call.reference.clone_from(&filter.reference);
    call.digest = filter.digest;
    call.action = filter.action;
    call.hold = filter.hold;
    (call.from, call.to) = (filter.period.from, filter.period.to);
    let units = Units::of(session)?;
    paging.print(session, &call, "", |row| transaction(row, &units), output)
}

fn block(row: &BlockRow) -> String {
    format!("{:>9}  {}  {:>12}  {}", row.height.0, row.timestamp_ms.utc(), row.transaction_count, row.hash)
}

fn transaction(row: &TransactionRow, units: &Units) -> String {
    let status = if row.success { "success" } else { "failed" };
    let mut lines =
        vec![format!("{}.{}  {}  {}  {status}", row.height, row.index, row.timestamp_ms.utc(), row.id)];
    let mut kinds = row.instructions.clone();
    kinds.dedup();
    lines.push(format!("  {} sent by {}", shown(&kinds.join(", ")), name(row.sender)));
    lines.extend(row.movements.iter().map(|one| format!("  {}", movement(one, units).join("\n    "))));
    lines.extend(row.actions.iter().map(|one| action(one, units)));
    lines.extend(row.documents.iter().map(|digest| format!("  document {digest}")));
    lines.join("\n")
}

/// Describes a movement in parts: its amount, and then its parties, memo and reference with their labels.
pub(crate) fn movement(movement: &Movement, units: &Units) -> Vec<String> {
    let verb = match (movement.from, movement.to) {
        _ if movement.contract => "a contract call moved ",
        (None, _) => "minted ",
        (_, None) => "burned ",
        _ => "",
    };
    let mut parts = vec![format!("{verb}{}", shown(&units.words(movement.asset, movement.amount)))];
    parts.extend(movement.from.map(|from| format!("from  {}", name(from))));
    parts.extend(movement.to.map(|to| format!("to    {}", name(to))));
    if !movement.memo.is_empty() {
        parts.push(format!("memo  {}", display_text(&movement.memo)));
    }
    parts.extend(movement.reference.iter().map(|key| format!("reference  {}", display_text(key.as_bytes()))));
    parts
}

fn action(action: &Action, units: &Units) -> String {
    let mut lines = vec![format!("  {}", action.describe(None))];
    if let Some((asset, amount)) = action.asset.zip(action.amount) {
        lines.push(format!("    amount  {}", shown(&units.words(asset, amount))));
    }
    lines.join("\n")
}

fn asset(asset: &AssetView) -> String {
    let unit = Unit::new(&asset.symbol, asset.decimals);
    format!("{}  {:ADDRESS_COLUMNS$}  {}", asset.id, issuer_name(asset.issuer), unit.count(asset.supply))
}

fn account(row: &AccountRow) -> String {
    let roles = row.roles.names().collect::<Vec<_>>().join(", ");
    let balance = Unit::native().count(row.balance);
    format!("{:ADDRESS_COLUMNS$}  {:6}  {balance:>20}  {roles}", name(row.address), word(&row.status))
}

fn entry(row: &DataRow) -> String {
    format!(
        "{:ADDRESS_COLUMNS$}  {:>9}  {:>7}  {}",
        name(row.owner),
        row.written.0,
        row.size,
        display_text(&row.key)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_client::types::description::AssetLabel;
    use serde_json::json;

    #[test]
    fn the_amount_of_an_action_names_its_symbol_and_issuer() {
        let issuer = AccountId([1; 32]);
        let euro: AssetLabel =
            serde_json::from_value(json!({ "issuer": issuer, "symbol": "EUR", "decimals": 2 })).unwrap();
        let hold = json!({ "type": "hold_created", "asset": euro.id(), "amount": "525" });
        let units = Units::unknown();
        units.learn(euro);
        let text = action(&serde_json::from_value(hold).unwrap(), &units);
        assert!(text.ends_with(&format!("amount  5.25 EUR issued by {}", name(issuer))), "{text}");
    }
}
