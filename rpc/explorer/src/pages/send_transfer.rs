//! The form that sends a transfer from a demo account, `/explorer/send`.
//!
//! It exists only on nodes that are configured with demo accounts, such as those of a devnet.

use crate::components::error_page::PageError;
use crate::components::layout;
use crate::config::DemoAccount;
use crate::context::Explorer;
use crate::error::ExplorerError;
use axum::Form;
use axum::extract::State;
use axum::extract::rejection::FormRejection;
use axum::http::Extensions;
use axum::response::Redirect;
use maud::{Html, html};
use quorate_rpc_types::amount::{self, Unit};
use quorate_rpc_types::payees::{Payee, check_spendable, no_account};
use quorate_rpc_types::state::Account;
use quorate_types::codec::Bytes;
use quorate_types::crypto::Domain;
use quorate_types::instruction::Instruction;
use quorate_types::{AccountId, AssetId, Transaction, TransactionBody};
use serde::Deserialize;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The delay before a transfer is retried with the next nonce.
const AGAIN_AFTER: Duration = Duration::from_millis(20);

#[derive(Debug, Deserialize)]
pub(crate) struct Order {
    from: String,
    to: String,
    amount: String,
    #[serde(default)]
    memo: String,
}

fn accounts(explorer: &Explorer) -> Result<&[DemoAccount], ExplorerError> {
    match &*explorer.config.demo_accounts {
        [] => Err(ExplorerError::UnknownPage("page /send: this node has no demo accounts".to_owned())),
        accounts => Ok(accounts),
    }
}

pub(crate) async fn page(State(explorer): State<Explorer>) -> Result<Html, PageError> {
    let accounts = accounts(&explorer)?;
    let address = |one: &DemoAccount| AccountId::from(one.key.public());
    Ok(layout::page(
        "Send",
        &html! {
            h1 { "Send a transfer" }
            p.badge.warn { "⚠ For test networks only. Anyone who can open this page can spend from the demo accounts." }
            form.fields action="/explorer/send" method="post" {
                label for="from" { "From" }
                select #from name="from" { @for one in accounts { option { (one.name) } } }
                label for="to" { "To (address or account name)" }
                input #to name="to" required maxlength="128" autocomplete="off" spellcheck="false"
                    value=[accounts.last().map(|one| &one.name)];
                label for="amount" { "Amount (UNIT)" }
                input #amount name="amount" type="number" min="1" value="1" required;
                label for="memo" { "Memo (optional)" }
                input #memo name="memo" maxlength="64" autocomplete="off";
                button { "Sign and send" }
            }
            h2 { "Demo accounts" }
            ul { @for one in accounts { li { (one.name) ": " (explorer.labels().account(address(one))) } } }
        },
    ))
}

pub(crate) async fn send(
    State(explorer): State<Explorer>,
    request: Extensions,
    order: Result<Form<Order>, FormRejection>,
) -> Result<Redirect, PageError> {
    explorer.backend.check_may_submit(&request)?;
    let Form(order) = order.map_err(|error| ExplorerError::BadParameters(error.body_text()))?;
    let from = accounts(&explorer)?.iter().find(|one| one.name == order.from);
    let from = from.ok_or_else(|| {
        ExplorerError::BadParameters(format!("from: this node has no demo account named {:?}", order.from))
    })?;
    let deadline = Instant::now() + explorer.config.commit_timeout;
    loop {
        let transaction = sign(&explorer, from, &order).await?;
        let id = transaction.id();
        match explorer.backend.submit(transaction).await {
            Ok(()) => return Ok(Redirect::to(&format!("/explorer/transactions/{id}"))),
            // Somebody else has sent from the same account meanwhile.
            Err(ExplorerError::NonceConflict { .. }) if Instant::now() < deadline => sleep(AGAIN_AFTER).await,
            Err(error) => return Err(error.into()),
        }
    }
}

async fn sign(explorer: &Explorer, from: &DemoAccount, order: &Order) -> Result<Transaction, ExplorerError> {
    let bad =
        |what: &str, error: &dyn std::fmt::Display| ExplorerError::BadParameters(format!("{what}: {error}"));
    let demo = explorer
        .config
        .demo_accounts
        .iter()
        .find(|one| one.name == order.to)
        .map(|one| one.key.public().into());
    let to = match demo.or_else(|| explorer.names.account(&order.to)) {
        Some(to) => to,
        None => {
            let payee: Payee = order.to.trim().parse().map_err(|error| bad("to", &error))?;
            if !payee.has_checksum && explorer.backend.account(Account::new(payee.account)).await.is_err() {
                return Err(bad("to", &no_account(payee.account)));
            }
            payee.account
        }
    };
    let memo = Bytes::new(order.memo.clone().into_bytes()).map_err(|error| bad("memo", &error))?;
    let amount = amount::read(&order.amount, Some(&Unit::native()));
    let amount = amount.map_err(|error| bad("amount", &error))?;
    let step = Instruction::Transfer { to, asset: AssetId::NATIVE, amount, memo };
    check_spendable(&step).map_err(|cause| bad("to", &cause))?;
    let (chain, account) = (explorer.reader().chain(), AccountId::from(from.key.public()));
    let nonce = explorer.backend.account(Account::new(account)).await?.value.nonce;
    let body = TransactionBody::new(chain, account, nonce, vec![step])
        .map_err(|error| bad("transaction", &error))?;
    let signature = from.key.sign_anew(Domain::Transaction, chain, &body);
    let signed = Transaction::with_signatures(body, vec![(from.key.public(), signature)]);
    signed.map_err(|error| bad("transaction", &error))
}
