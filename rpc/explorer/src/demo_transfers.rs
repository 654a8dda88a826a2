//! Signs and submits transfers from a test network's demo accounts, once for each form (order) that a visitor has
//! filled in.

use crate::context::Explorer;
use crate::demo_orders::Order;
use crate::error::{ExplorerError, Result};
use quorate_access::DemoAccount;
use quorate_rpc_types::amount::{self, Unit};
use quorate_rpc_types::payees::{Payee, check_spendable, no_account};
use quorate_rpc_types::state::Account;
use quorate_rpc_types::status::{PendingNonce, TxState, TxStatus};
use quorate_types::codec::Bytes;
use quorate_types::crypto::Domain;
use quorate_types::instruction::Instruction;
use quorate_types::{AccountId, AssetId, Transaction, TransactionBody, TransactionId};
use std::fmt::Display;

/// The number of recent orders whose repetition is recognised.
const ORDERS_MAX: usize = 64;
/// The maximum size of the fields that have no limit of their own.
const FIELDS_BYTES_MAX: usize = 1_024;

/// Submits an order's transfer, and returns its id once it is pending. A repeated order returns the same id.
pub(crate) async fn send(explorer: &Explorer, order: &Order) -> Result<TransactionId> {
    let mut signed = explorer.demo_orders.signed.lock().await;
    let known = signed.iter().find(|(known, _)| known == order).map(|(_, transaction)| transaction.clone());
    let is_repeated = known.is_some();
    let transaction = match known {
        Some(transaction) => transaction,
        None => {
            let transaction = sign(explorer, order).await?;
            // Remember the transaction before it is submitted, because a second click cancels this request at any
            // point.
            signed.truncate(ORDERS_MAX - 1);
            signed.push_front((order.clone(), transaction.clone()));
            transaction
        }
    };
    let id = transaction.id();
    let Err(error) = explorer.api.broadcast_sync(transaction).await.map_err(ExplorerError::from) else {
        return Ok(id);
    };
    let state = explorer.api.clone().tx_status(TxStatus { id, prove: false }).await?.status;
    if matches!(state, TxState::Pending | TxState::Committed) {
        return Ok(id);
    }
    // Forget the order only if its transaction cannot commit. After a timeout, the mempool may still admit it, and the
    // rejection of a repeated order may only mean that the node has forgotten its earlier commit.
    if state == TxState::Never || (error.status().is_client_error() && !is_repeated) {
        signed.retain(|(known, _)| known != order);
    }
    Err(error)
}

fn bad(field: &str, error: impl Display) -> ExplorerError {
    ExplorerError::BadParameters(format!("{field}: {error}"))
}

fn demo_account<'a>(explorer: &'a Explorer, name: &str) -> Option<&'a DemoAccount> {
    explorer.demo_accounts.iter().find(|one| one.name == name)
}

async fn payee(explorer: &Explorer, text: &str) -> Result<AccountId> {
    let demo = demo_account(explorer, text).map(|one| one.key.public().into());
    if let Some(named) = demo.or_else(|| explorer.names.account(text)) {
        return Ok(named);
    }
    let payee: Payee = text.parse().map_err(|error| bad("to", error))?;
    if !payee.has_checksum && explorer.api.account(Account::new(payee.account)).await.is_err() {
        return Err(bad("to", no_account(payee.account)));
    }
    Ok(payee.account)
}

async fn sign(explorer: &Explorer, order: &Order) -> Result<Transaction> {
    if order.form.is_empty() || order.form.len() + order.to.len() + order.amount.len() > FIELDS_BYTES_MAX {
        return Err(bad("form", "it is incomplete or too long. Check it, and send it again"));
    }
    let from = demo_account(explorer, &order.from);
    let from =
        from.ok_or_else(|| bad("from", format!("this node has no demo account named {:?}", order.from)))?;
    let to = payee(explorer, order.to.trim()).await?;
    let memo = Bytes::new(order.memo.clone().into_bytes()).map_err(|error| bad("memo", error))?;
    let amount = amount::read(&order.amount, Some(&Unit::native())).map_err(|error| bad("amount", error))?;
    let step = Instruction::Transfer { to, asset: AssetId::NATIVE, amount, memo };
    check_spendable(&step).map_err(|cause| bad("to", cause))?;
    let chain = explorer.reader().chain();
    let account = AccountId::from(from.key.public());
    let nonce = explorer.call(&PendingNonce { address: account }).await?.pending_nonce;
    let body =
        TransactionBody::new(chain, account, nonce, vec![step]).map_err(|error| bad("transaction", error))?;
    let signature = from.key.sign_randomized(Domain::Transaction, chain, &body);
    Transaction::with_signatures(body, vec![(from.key.public(), signature)])
        .map_err(|error| bad("transaction", error))
}
