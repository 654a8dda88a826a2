//! The form that sends a transfer from a demo account, `/explorer/send`.
//!
//! It exists only on nodes that are configured with demo accounts, such as those of a devnet.

use crate::components::error_page::notice;
use crate::components::layout;
use crate::context::Explorer;
use crate::demo_orders::Order;
use crate::demo_transfers;
use crate::error::{ExplorerError, Result};
use axum::Form;
use axum::extract::rejection::FormRejection;
use axum::http::{Extensions, header};
use axum::response::{IntoResponse, Redirect, Response};
use maud::{Html, html};
use quorate_access::{Allowed, DemoAccount, Scope};
use quorate_rpc::ApiError;
use quorate_types::TransactionId;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The time for which the form waits for the commit, before it leads to the page of the pending transaction.
const COMMIT_WAIT: Duration = Duration::from_secs(1);
/// The time between two checks for the commit.
const CHECK_EVERY: Duration = Duration::from_millis(20);

fn accounts(explorer: &Explorer) -> Result<&[DemoAccount]> {
    match &*explorer.demo_accounts {
        [] => Err(ExplorerError::UnknownPage("page /send: this node has no demo accounts".to_owned())),
        accounts => Ok(accounts),
    }
}

pub(crate) async fn page(explorer: Explorer) -> Result<Response> {
    let to = accounts(&explorer)?.last().map(|one| one.name.clone()).unwrap_or_default();
    // `form` is a unique id of this display of the form, so that a second click on its button is no second payment.
    let order =
        Order { form: explorer.demo_orders.new_form(), to, amount: "1".to_owned(), ..Order::default() };
    Ok(form(&explorer, &order, &html! {}))
}

pub(crate) async fn send(
    explorer: Explorer,
    request: Extensions,
    order: Result<Form<Order>, FormRejection>,
) -> Result<Response> {
    let allowed = request.get::<Allowed>().copied().unwrap_or_default();
    allowed.check(Scope::Submit).map_err(ApiError::from)?;
    accounts(&explorer)?;
    let mut order = order.map(|Form(order)| order).unwrap_or_default();
    Ok(match demo_transfers::send(&explorer, &order).await {
        Ok(id) => {
            timeout(COMMIT_WAIT, committed(&explorer, id)).await.ok();
            Redirect::to(&format!("/explorer/transactions/{id}")).into_response()
        }
        Err(error) => {
            // Unless the form was wrong, sending it again must repeat the same transaction.
            if matches!(error, ExplorerError::BadParameters(_)) {
                order.form = explorer.demo_orders.new_form();
            }
            (error.status(), form(&explorer, &order, &notice("Cannot send the transfer", &error)))
                .into_response()
        }
    })
}

async fn committed(explorer: &Explorer, id: TransactionId) {
    while explorer.api.committed_transaction(id).await.is_err() {
        sleep(CHECK_EVERY).await;
    }
}

/// Renders the form with the values of `order`.
fn form(explorer: &Explorer, order: &Order, problem: &Html) -> Response {
    let accounts = &*explorer.demo_accounts;
    let content = html! {
        h1 { "Send a transfer" }
        p.badge.warn { "⚠ For test networks only. Anyone who can open this page can spend from the demo accounts." }
        (problem)
        form.fields action="/explorer/send" method="post" {
            input type="hidden" autocomplete="off" name="form" value=(order.form);
            label for="from" { "From" }
            select #from name="from" { @for one in accounts { option selected[one.name == order.from] { (one.name) } } }
            label for="to" { "To (address or account name)" }
            input #to name="to" required maxlength="128" autocomplete="off" spellcheck="false" value=(order.to);
            label for="amount" { "Amount (UNIT)" }
            input #amount name="amount" type="number" min="1" value=(order.amount) required;
            label for="memo" { "Memo (optional)" }
            input #memo name="memo" maxlength="64" autocomplete="off" value=(order.memo);
            button { "Sign and send" }
        }
        h2 { "Demo accounts" }
        ul { @for one in accounts { li { (one.name) ": " (explorer.labels().account(one.key.public().into())) } } }
    };
    // A visitor who returns to the form means another payment, so the browser must not keep it.
    ([(header::CACHE_CONTROL, "no-store")], layout::page("Send", &content)).into_response()
}
