//! The subcommands of `quorate query` that list blocks, transactions and state entries, and their paging. Lists have no
//! proofs.

use super::text_output::word;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_platform::output::{Output, end_with_reader, quoted};
use quorate_procedures::amounts::{AssetArg, Unit, Units};
use quorate_procedures::links::{ADDRESS_COLUMNS, issuer_name, name};
use quorate_procedures::query::{bad_response, check_current, explain_pruned, fetch, stale_note};
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::lists::{
    AccountRow, BlockRow, DataRow, HolderRow, ListAccounts, ListAssets, ListBlocks, ListData, ListHolders,
    ListOrganisations, ListTransactions, Page,
};
use quorate_rpc_client::types::movements::{Action, ActionKind, Movement, TransactionRow, display_text};
use quorate_rpc_client::types::state::ReadOptions;
use quorate_rpc_client::types::state::{AssetView, OrganisationView, PER_PAGE_MAX};
use quorate_rpc_client::types::{Call, Time};
use quorate_types::codec::Bytes;
use quorate_types::text::shown;
use quorate_types::{AccountId, Digest, OrganisationId, Word};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

#[derive(Debug, Subcommand)]
pub(crate) enum ListCommand {
    /// List the blocks of a period, newest first.
    Blocks {
        #[command(flatten)]
        period: Period,
        #[command(flatten)]
        paging: Paging,
    },
    /// List transactions with their amounts and memos, newest first.
    ///
    /// A transaction is listed if it matches all the options that you give.
    #[command(visible_alias = "txs")]
    Transactions {
        #[command(flatten)]
        filter: Box<Filter>,
        #[command(flatten)]
        paging: Paging,
    },
    /// List the assets with their issuers and supplies.
    Assets {
        /// List only the assets with this symbol, in any case.
        #[arg(long)]
        symbol: Option<String>,
        #[command(flatten)]
        paging: Paging,
    },
    /// List the accounts that hold an asset, with their balances.
    Holders {
        /// The asset's id, its ERC-20 address, or its symbol if no other asset has it.
        asset: AssetArg,
        #[command(flatten)]
        paging: Paging,
    },
    /// List the organisations.
    #[command(alias = "organizations")]
    Organisations {
        #[command(flatten)]
        paging: Paging,
    },
    /// List all accounts, or those of one organisation.
    Accounts {
        /// List only the accounts of the organisation with this id.
        #[arg(long, alias = "organization", value_name = "ID")]
        organisation: Option<OrganisationId>,
        #[command(flatten)]
        paging: Paging,
    },
    /// List the data entries in an account's namespace.
    Entries {
        /// The address of the account whose namespace is listed.
        namespace: AccountId,
        /// List only the entries whose keys start with this text.
        #[arg(long, value_name = "TEXT")]
        prefix: Option<String>,
        #[command(flatten)]
        paging: Paging,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Period {
    /// The start of the period, such as 2026-03, 2026-03-31 or 2026-03-31T17:00+02:00. Without an offset, the time is
    /// UTC [default: the start of the chain].
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Time>,
    /// The end of the period. A year, month or day is included, and an instant is excluded [default: now].
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Time>,
}

#[derive(Debug, Args)]
pub(crate) struct Filter {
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

pub(super) fn run(command: &ListCommand, output: Output) -> Result<(), CliError> {
    match command {
        ListCommand::Blocks { period, paging } => {
            let mut call = ListBlocks::default();
            (call.from, call.to) = (period.from, period.to);
            let heading = format!("{:>9}  {:27}  transactions  block", "height", "time");
            paging.print(&call, &heading, block, output)
        }
        ListCommand::Transactions { filter, paging } => transactions(filter, paging, output),
        ListCommand::Assets { symbol, paging } => {
            let mut call = ListAssets::default();
            call.symbol.clone_from(symbol);
            let heading = format!("{:64}  {:ADDRESS_COLUMNS$}  supply", "asset", "issuer");
            paging.print(&call, &heading, asset, output)
        }
        ListCommand::Holders { asset, paging } => {
            let units = Units::of(&paging.node.checked_session()?)?;
            let mut call = ListHolders::default();
            call.id = asset.find(&paging.node.client()?)?;
            let line = |row: &HolderRow| {
                let amount = match units.unit(call.id) {
                    Ok(Some(unit)) => unit.count(row.amount),
                    _ => format!("{} units", row.amount),
                };
                let frozen = if row.frozen { ", frozen" } else { "" };
                format!("{:ADDRESS_COLUMNS$}  {:>24}{frozen}", name(row.address), shown(&amount))
            };
            paging.print(&call, &format!("{:ADDRESS_COLUMNS$}  {:>24}", "holder", "balance"), line, output)
        }
        ListCommand::Organisations { paging } => {
            let line =
                |row: &OrganisationView| format!("{}  {:6}  {}", row.id, word(&row.status), shown(&row.name));
            let heading = format!("{:64}  status  name", "organisation");
            paging.print(&ListOrganisations::default(), &heading, line, output)
        }
        ListCommand::Accounts { organisation, paging } => {
            let mut call = ListAccounts::default();
            call.organisation = *organisation;
            let heading = format!("{:ADDRESS_COLUMNS$}  status  {:>20}  roles", "account", "balance");
            paging.print(&call, &heading, account, output)
        }
        ListCommand::Entries { namespace, prefix, paging } => {
            let mut call = ListData::default();
            call.namespace = *namespace;
            let prefix = prefix.clone().map(|prefix| Bytes::new(prefix.into_bytes())).transpose();
            call.prefix = prefix.map_err(|error| CliError::Usage(format!("invalid --prefix: {error}")))?;
            let heading = format!("{:ADDRESS_COLUMNS$}    written    bytes  key", "owner");
            paging.print(&call, &heading, entry, output)
        }
    }
}

fn transactions(filter: &Filter, paging: &Paging, output: Output) -> Result<(), CliError> {
    let mut call = ListTransactions::default();
    call.account = filter.account;
    call.sender = filter.sender;
    call.receiver = filter.receiver;
    call.asset = filter.asset.as_ref().map(|asset| asset.find(&paging.node.client()?)).transpose()?;
    call.memo.clone_from(&filter.memo);
    call.reference.clone_from(&filter.reference);
    call.digest = filter.digest;
    call.action = filter.action;
    call.hold = filter.hold;
    (call.from, call.to) = (filter.period.from, filter.period.to);
    let units = Units::of(&paging.node.checked_session()?)?;
    paging.print(&call, "", |row| transaction(row, &units), output)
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

#[derive(Debug, Args)]
pub(crate) struct Paging {
    /// The order of the results [default: desc for blocks and transactions, otherwise asc].
    #[arg(long, value_parser = ["asc", "desc"], ignore_case = true)]
    order: Option<String>,
    /// Continue after an earlier page. Keep the other options the same.
    #[arg(long)]
    cursor: Option<String>,
    /// The maximum number of results on a page, up to 100 [default: 30].
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..=i64::from(PER_PAGE_MAX)))]
    limit: Option<u32>,
    /// Print all pages. With --json, each page is one line.
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    pub(crate) node: NodeAddress,
}

impl Paging {
    /// Prints one page or all pages. `heading` precedes the first item, and `line` formats each item.
    pub(crate) fn print<T: DeserializeOwned, C: Call<Answer = Page<T>>>(
        &self,
        call: &C,
        heading: &str,
        line: impl Fn(&T) -> String,
        output: Output,
    ) -> Result<(), CliError> {
        let session = self.node.checked_session()?;
        let client = &session.node;
        let mut params = json!(call);
        params["order"] = json!(self.order.as_deref().map(str::to_ascii_lowercase));
        params["cursor"] = json!(self.cursor);
        params["limit"] = json!(self.limit.or(self.all.then_some(PER_PAGE_MAX)));
        if self.all {
            end_with_reader()?;
        }
        let mut is_empty = true;
        loop {
            let json: Value =
                fetch(client, C::METHOD, &params).map_err(|error| explain_pruned(error, client))?;
            let page: Page<T> = serde::Deserialize::deserialize(&json).map_err(bad_response)?;
            if session.trust.is_some() {
                check_current(&session, ReadOptions::default().check_current(page.stale))?;
            }
            if output.is_json() {
                output.answer("", &json)?;
            } else if !page.items.is_empty() {
                let heading = (is_empty && !heading.is_empty()).then(|| heading.to_owned());
                let lines: Vec<_> = heading.into_iter().chain(page.items.iter().map(&line)).collect();
                output.text(&lines.join("\n"))?;
                is_empty = false;
            }
            match page.next.as_deref().filter(|_| self.all) {
                None => {
                    output.text(&footer(&page, is_empty))?;
                    Terminal::new(output).note_unverified();
                    return Ok(());
                }
                Some(next) if params["cursor"] == next => return Err(bad_response("it repeats its cursor")),
                Some(next) => params["cursor"] = json!(next),
            }
        }
    }
}

fn footer<T>(page: &Page<T>, is_empty: bool) -> String {
    let mut more = match (&page.next, is_empty) {
        (Some(next), true) => {
            format!("no results yet. Continue with --cursor {}, or use --all", quoted(next))
        }
        (Some(next), false) => format!("more with --cursor {}, or use --all", quoted(next)),
        (None, true) => "no results".to_owned(),
        (None, false) => "no more results".to_owned(),
    };
    if let Some(health) = page.stale {
        more = format!("{more}\n{}", stale_note(health));
    }
    match page.first_block {
        None => more,
        Some(first) => format!(
            "{more}\nThe list is incomplete, because this node has pruned or not indexed the blocks before \
             height {first}. Query an archive node for those."
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_client::types::description::AssetLabel;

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
