//! Signs transactions with an account's keys, and sends them.

use super::checks::{check_callee, check_grants, check_transfers, failure_of};
use super::consent::{check_consent, consenting};
use super::delivery::{Signed, deliver, with_next_nonce};
use super::file::{add_signatures, to_transaction};
use super::idempotent::Payment;
use super::report::Sent;
use crate::error::{Error, bad};
use crate::links::name;
use crate::receipts::failure_with_advice;
use crate::session::Session;
use quorate_abi::Abi;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_rpc_client::types::block::{CommittedView, Outcome};
use quorate_rpc_client::types::contract_calls::{Estimated, GasEstimate};
use quorate_rpc_client::types::idempotency::{IdempotencyKey, protect, unique_marker};
use quorate_rpc_client::types::state::Rules;
use quorate_rpc_client::types::transaction_file::TransactionFile;
use quorate_rpc_client::types::version_3::{check_version_3, needs_version_3};
use quorate_rpc_client::{Client, ClientError};
use quorate_types::codec::List;
use quorate_types::receipt::ExecutionError;
use quorate_types::{
    AccountId, ChainId, Height, Instruction, Nonce, PublicKey, Step, Transaction, TransactionBody,
    TransactionId,
};
use std::cell::Cell;

/// An account with the keys that sign its transactions, which can include those of other parties and of a sponsor.
pub struct Sender<'a> {
    session: &'a Session,
    chain: ChainId,
    account: AccountId,
    keys: &'a [OpenKey],
    /// The ABI that decodes the error of a failed simulation.
    pub abi: Option<&'a Abi>,
    /// Whether consent has been checked, so that the user is not asked again for another nonce.
    has_consent: Cell<bool>,
}

impl<'a> Sender<'a> {
    /// Creates a sender for the node's chain. Fails if `chain` or the session's genesis document names another.
    pub fn new(
        session: &'a Session,
        account: AccountId,
        keys: &'a [OpenKey],
        chain: Option<ChainId>,
    ) -> Result<Self, Error> {
        let chain = session.chain_id(chain, "--chain-id")?;
        Ok(Self { session, chain, account, keys, abi: None, has_consent: Cell::new(false) })
    }

    /// Returns a body that lacks only its nonce and gas limits. Of all transactions with one `key`, at most one succeeds.
    pub fn body(&self, steps: Vec<Step>, key: Option<&IdempotencyKey>) -> Result<TransactionBody, Error> {
        if steps.is_empty() {
            return self.plain_body(steps);
        }
        // ECDSA keys and external signers are deterministic, so two commands with equal steps would create the same transaction.
        let is_deterministic = self.keys.is_empty() || self.keys.iter().any(|key| key.secret().is_none());
        let steps = protect(self.account, steps, key, is_deterministic.then(random).transpose()?);
        self.plain_body(steps.map_err(|error| Error::Usage(error.to_owned()))?)
    }

    fn plain_body(&self, steps: Vec<Step>) -> Result<TransactionBody, Error> {
        Ok(TransactionBody {
            chain: self.chain.into(),
            account: self.account,
            nonce: Nonce::ZERO,
            valid_until: Height::ZERO,
            sponsor: None,
            instructions: List::new(steps).map_err(bad("the steps"))?,
        })
    }

    /// Completes and signs a body for other signers, with `nonce` or else the account's next one. Nothing is sent.
    pub fn prepare(&self, body: &TransactionBody, nonce: Option<Nonce>) -> Result<TransactionFile, Error> {
        let (node, signers) = (&self.session.node, self.keys.iter().map(OpenKey::public).collect::<Vec<_>>());
        check_version(node, body, signers.clone())?;
        let nonce = nonce.map_or_else(|| next_nonce(node, self.account), Ok)?;
        check_transfers(node, &body.instructions)?;
        let body = with_gas(self.session, TransactionBody { nonce, ..body.clone() }, self.abi)?;
        if !self.has_consent.replace(true) {
            check_consent(self.session, consenting(&body), &signers)?;
        }
        let mut file = TransactionFile::new(self.chain, body);
        add_signatures(&mut file, self.keys).map(|()| file)
    }

    /// Signs and sends a body. Unless `nonce` is given, it signs again if another transaction has taken the nonce first. A
    /// body with an idempotency key is always waited for.
    pub fn send(&self, body: &TransactionBody, nonce: Option<Nonce>, wait: bool) -> Result<Sent, Error> {
        let make = || to_transaction(self.prepare(body, nonce)?, &self.session.node);
        let once = || send(self.session, &make()?, Signed::Now, wait);
        match IdempotencyKey::of(body) {
            Some((key, steps)) => {
                Payment { account: self.account, key: &key, steps }.send(self.session, make)
            }
            None if nonce.is_some() => once(),
            None => with_next_nonce(once),
        }
    }

    /// Uses up a nonce with an empty transaction, and returns its id once it is committed.
    pub fn skip_nonce(&self, nonce: Nonce) -> Result<TransactionId, Error> {
        Ok(self.commit(unique_marker(random()?), Some(nonce))?.id)
    }

    fn commit(&self, step: Step, nonce: Option<Nonce>) -> Result<CommittedView, Error> {
        let Sent::Committed(committed) = self.send(&self.plain_body(vec![step])?, nonce, true)? else {
            return Err(Error::Usage(
                "the node has the transaction, but has not reported its commit".to_owned(),
            ));
        };
        if committed.receipt.status == Outcome::Success {
            return Ok(*committed);
        }
        let reason = committed.receipt.error.map(failure_with_advice).unwrap_or_default();
        Err(Error::ReceiptFailed { height: committed.height.0, reason })
    }
}

/// Sends one instruction by itself, and returns its place in the chain once it has succeeded.
pub fn commit(
    session: &Session,
    account: AccountId,
    keys: &[OpenKey],
    instruction: Instruction,
) -> Result<CommittedView, Error> {
    Sender::new(session, account, keys, None)?.commit(instruction.into(), None)
}

/// Sends a transaction file that has its signatures. Sending it again is safe.
pub fn submit(session: &Session, file: &TransactionFile, wait: bool) -> Result<Sent, Error> {
    check_version(&session.node, &file.body, file.keys())?;
    // Wallets and offline signers have not been warned.
    check_consent(session, consenting(&file.body), &file.keys())?;
    send(session, &to_transaction(file.clone(), &session.node)?, Signed::Before, wait)
}

fn send(session: &Session, transaction: &Transaction, signed: Signed, wait: bool) -> Result<Sent, Error> {
    let committed = deliver(session, transaction, signed, wait)?;
    Ok(committed.map_or(Sent::Accepted(transaction.id()), |committed| Sent::Committed(Box::new(committed))))
}

/// Fails if the transaction needs protocol version 3 and the node's chain has an earlier one.
fn check_version(
    node: &Client,
    body: &TransactionBody,
    signers: impl IntoIterator<Item = PublicKey>,
) -> Result<(), Error> {
    let Some(feature) = needs_version_3(body, signers) else { return Ok(()) };
    check_version_3(&feature, node.ask(&Rules::new())?.value.version).map_err(Error::Usage)
}

/// Returns the body with a gas limit for each contract call that has none.
fn with_gas(session: &Session, body: TransactionBody, abi: Option<&Abi>) -> Result<TransactionBody, Error> {
    let Some(mut estimate) = GasEstimate::new(&body) else { return Ok(body) };
    let (node, mut is_first) = (&session.node, true);
    loop {
        let request =
            estimate.request().map_err(|cause| Error::Usage(format!("invalid transaction: {cause}")))?;
        let receipt = node.ask(&request)?.receipt;
        // The simulation comes first, because it reports that contracts are off.
        if std::mem::take(&mut is_first) {
            check_callee(node, &body.instructions)?;
            check_grants(&receipt)?;
        }
        match estimate.advance(receipt) {
            Estimated::Done(body) => {
                let gas: u64 = body.instructions.iter().filter_map(|step| step.instruction.gas_limit()).sum();
                session.user.progress(&format!("the gas limit is {gas}, from a simulation"));
                return Ok(*body);
            }
            Estimated::Fails(receipt) => {
                let advice = if receipt.error == Some(ExecutionError::InsufficientBalance) {
                    "Check the amount and the sender's balance"
                } else {
                    "If it can succeed later, give a gas limit to skip the simulation"
                };
                return Err(Error::Usage(format!(
                    "the transaction was not sent, because it fails in a simulation: {}. {advice}",
                    failure_of(node, body.account, &body.instructions, &receipt, abi)
                )));
            }
            _ => {}
        }
    }
}

/// Returns the sender's next nonce. If it has no account, the node's error gets a next step.
fn next_nonce(node: &Client, sender: AccountId) -> Result<Nonce, ClientError> {
    node.account(sender).map(|account| account.nonce).map_err(|error| match error {
        ClientError::Rpc(mut error) if error.reason() == "not_found" => {
            error.message = format!(
                "{}. Check --key and --rpc, or ask an admin to register {} with `quorate tx register-account`",
                error.message,
                name(sender)
            );
            ClientError::Rpc(error)
        }
        error => error,
    })
}

fn random() -> Result<u64, Error> {
    getrandom::u64().map_err(|error| Error::system("cannot get random numbers")(error.into()))
}
