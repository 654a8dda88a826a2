//! The options that select the period and the pages of a list.

use crate::error::Error;
use crate::reads::{bad_response, check_current, explain_pruned, fetch, stale_note};
use crate::session::Session;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::output::{Output, exit_when_stdout_closes, quoted};
use quorate_rpc_client::types::lists::Page;
use quorate_rpc_client::types::state::{PER_PAGE_MAX, ReadOptions};
use quorate_rpc_client::types::{Call, Time};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

#[derive(Debug, Args)]
pub struct Period {
    /// The start of the period, such as 2026-03, 2026-03-31 or 2026-03-31T17:00+02:00. Without an offset, the time is
    /// UTC [default: the start of the chain].
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Time>,
    /// The end of the period. A year, month or day is included, and an instant is excluded [default: now].
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Time>,
}

#[derive(Debug, Args)]
pub struct Paging {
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
}

impl Paging {
    /// Prints one page or all pages. `heading` precedes the first item, and `line` formats each item.
    pub(crate) fn print<T: DeserializeOwned, C: Call<Answer = Page<T>>>(
        &self,
        session: &Session,
        call: &C,
        heading: &str,
        line: impl Fn(&T) -> String,
        output: Output,
    ) -> Result<(), Error> {
        let client = &session.node;
        let mut params = json!(call);
        params["order"] = json!(self.order.as_deref().map(str::to_ascii_lowercase));
        params["cursor"] = json!(self.cursor);
        params["limit"] = json!(self.limit.or(self.all.then_some(PER_PAGE_MAX)));
        if self.all {
            exit_when_stdout_closes()?;
        }
        let mut is_empty = true;
        loop {
            let json: Value =
                fetch(client, C::METHOD, &params).map_err(|error| explain_pruned(error, client))?;
            let page: Page<T> = serde::Deserialize::deserialize(&json).map_err(bad_response)?;
            if session.trust.is_some() {
                check_current(session, ReadOptions::default().check_current(page.stale))?;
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
