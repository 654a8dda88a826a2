//! The options `--order`, `--cursor`, `--limit` and `--all`, and the loop that prints the pages of a list.

use super::explain_pruned;
use crate::cli::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::{Output, end_with_reader, quoted};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::lists::Page;
use quorate_rpc_client::types::state::PER_PAGE_MAX;
use quorate_rpc_client::{Client, ClientError};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::time::Duration;

/// The maximum number of attempts at one request while the node is busy, limits the client's rate, or has a
/// private data vault that is catching up.
const ATTEMPTS: usize = 5;
const LONGEST_PAUSE: Duration = Duration::from_secs(5);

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

/// Requests one page of many. It waits and retries if the node asks for that, so that a long download survives a rate limit.
pub(crate) fn fetch<T: DeserializeOwned>(
    client: &Client,
    method: &str,
    params: &Value,
) -> Result<T, CliError> {
    for _ in 1..ATTEMPTS {
        match client.call(method, params) {
            Err(ClientError::Rpc(error))
                if matches!(error.reason(), "busy" | "rate_limited" | "vault_catching_up") =>
            {
                std::thread::sleep(error.retry_after().unwrap_or_default().min(LONGEST_PAUSE));
            }
            answer => return Ok(answer?),
        }
    }
    Ok(client.call(method, params)?)
}

/// Returns the error for a response that no correct node sends.
pub(crate) fn bad_response(cause: impl std::fmt::Display) -> CliError {
    CliError::Other(format!("the node's response is invalid: {cause}. Try another node").into())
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
        let client = self.node.client()?;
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
                fetch(&client, C::METHOD, &params).map_err(|error| explain_pruned(error, &self.node))?;
            let page: Page<T> = serde::Deserialize::deserialize(&json).map_err(bad_response)?;
            if output.is_json() {
                output.answer("", &json)?;
            } else if !page.items.is_empty() {
                let heading = (is_empty && !heading.is_empty()).then(|| heading.to_owned());
                let lines: Vec<_> = heading.into_iter().chain(page.items.iter().map(&line)).collect();
                output.text(&lines.join("\n"))?;
                is_empty = false;
            }
            match page.next.as_deref().filter(|_| self.all) {
                None => return Ok(output.text(&footer(&page, is_empty))?),
                Some(next) if params["cursor"] == next => return Err(bad_response("it repeats its cursor")),
                Some(next) => params["cursor"] = json!(next),
            }
        }
    }
}

fn footer<T>(page: &Page<T>, is_empty: bool) -> String {
    let more = match (&page.next, is_empty) {
        (Some(next), true) => {
            format!("no results yet. Continue with --cursor {}, or use --all", quoted(next))
        }
        (Some(next), false) => format!("more with --cursor {}, or use --all", quoted(next)),
        (None, true) => "no results".to_owned(),
        (None, false) => "no more results".to_owned(),
    };
    match page.first_block {
        None => more,
        Some(first) => format!(
            "{more}\nThe list is incomplete, because this node has pruned or not indexed the blocks before \
             height {first}. Query an archive node for those."
        ),
    }
}
