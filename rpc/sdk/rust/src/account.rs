//! An account that signs and sends transactions, and that fills the nonce gaps which would block them.
//!
//! A *step* is one instruction of a transaction. An account's transactions execute in the order of their nonces, so a nonce
//! that no valid pending transaction has is *stuck*, and blocks all later ones.

use crate::client::Client;
use crate::delivery::{Nonces, Status, Transport};
use crate::error::{Error, ErrorKind};
use crate::host::Signer;
use crate::receipt::Receipt;
use quorate_rpc_types::block::{Outcome as Executed, TransactionAnswer, Tx};
use quorate_rpc_types::idempotency::{
    GUARD_STEPS, IdempotencyKey, fingerprint, is_repetition, protect, unique_marker,
};
use quorate_rpc_types::status::{MISSING_NONCES_MAX, PendingNonce, PendingNonceView};
use quorate_rpc_types::submit::BroadcastTxSync;
use quorate_types::codec::List;
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::{AccountId, Height, Nonce, PublicKey, Step, Transaction, TransactionBody};
use std::sync::Arc;

/// The options of one transaction.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct SendOptions {
    /// A name for the payment. Of all transactions of the account with this key, at most one succeeds.
    pub idempotency_key: Option<IdempotencyKey>,
    /// The last height at which the transaction can be committed. By default, it never expires.
    pub valid_until: Option<Height>,
    /// An account whose resource quota pays for the transaction. It must sign too.
    pub sponsor: Option<AccountId>,
    /// The keys of the sponsor and of other accounts that act in the transaction.
    pub co_signers: Vec<Arc<dyn Signer>>,
}

impl SendOptions {
    /// Creates options with an idempotency key, such as an invoice number.
    ///
    /// # Errors
    /// Fails if the key is empty, is longer than 116 bytes, or has surrounding spaces or invisible characters.
    pub fn idempotent(key: &str) -> Result<Self, Error> {
        Ok(Self { idempotency_key: Some(key.parse().map_err(Error::invalid)?), ..Self::default() })
    }
}

/// An account whose keys the application has. Any number of tasks can send through it at once.
#[derive(Clone)]
pub struct Account {
    pub(crate) client: Client,
    address: AccountId,
    pub(crate) signers: Vec<Arc<dyn Signer>>,
    pub(crate) nonces: Arc<Nonces>,
}

/// A transaction that lacks only its nonce and its signatures.
pub(crate) struct Plan {
    pub(crate) body: TransactionBody,
    pub(crate) options: SendOptions,
}

impl Plan {
    pub(crate) fn with_nonce(&self, nonce: Nonce) -> TransactionBody {
        TransactionBody { nonce, ..self.body.clone() }
    }
}

impl Client {
    /// Returns the account whose address is the identifier (key name) of the signer's key.
    pub fn account(&self, signer: Arc<dyn Signer>) -> Account {
        self.account_at(signer.public_key().into(), vec![signer])
    }

    /// Returns an account with several keys, or one whose key has been replaced.
    #[must_use]
    pub fn account_at(&self, address: AccountId, signers: Vec<Arc<dyn Signer>>) -> Account {
        signers.iter().for_each(|signer| self.trust_payee(signer.public_key().into()));
        Account { client: self.clone(), address, signers, nonces: self.nonces_of(address) }
    }

    /// Returns the receipt of the payment that was already made with the idempotency key of `body`, if there is one.
    pub(crate) async fn earlier_payment(&self, body: &TransactionBody) -> Result<Option<Receipt>, Error> {
        let Some((key, steps)) = IdempotencyKey::of(body) else { return Ok(None) };
        let Ok(payment) = self.payment(body.account, &key).await? else { return Ok(None) };
        if payment.fingerprint != fingerprint(body.account, steps) {
            let message = format!(
                "the idempotency key {:?} was already used for other steps. Use a new key for a new payment",
                key.to_string()
            );
            return Err(Error::new(ErrorKind::IdempotencyConflict, message));
        }
        match payment.status {
            Status::Committed(answer) => {
                Ok(Some(Receipt { repeated: true, ..self.receipt_of(*answer).await }))
            }
            status => Err(Error::already_executed(status.into())),
        }
    }

    /// Returns the receipt of a successful transaction. Its movements may name accounts only by Ethereum address, so a node
    /// is asked for their ids. A failure of that request is ignored, because an error could make the caller pay again.
    async fn receipt_of(&self, mut answer: TransactionAnswer) -> Receipt {
        if answer.lacks_ids()
            && let Ok(named) = self.ask(&Tx { id: answer.committed.id, prove: false }).await
        {
            answer.identify_like(&named.value);
        }
        answer.into()
    }

    /// Turns a committed transaction into the result of the call that sent it.
    pub(crate) async fn conclude(
        &self,
        body: &TransactionBody,
        answer: TransactionAnswer,
    ) -> Result<Receipt, Error> {
        let receipt = &answer.committed.receipt;
        if receipt.status == Executed::Success {
            return Ok(self.receipt_of(answer).await);
        }
        if !is_repetition(receipt) || IdempotencyKey::of(body).is_none() {
            return Err(Error::failed(&body.instructions, answer.into()));
        }
        // This must not be reported as a failure, because the caller might then pay with a new key.
        let hidden = || {
            Error::new(
                ErrorKind::AlreadyExecuted,
                "the idempotency key was already used, but the node did not return that payment",
            )
        };
        self.earlier_payment(body).await?.ok_or_else(hidden)
    }
}

impl Account {
    /// Returns the account's address.
    #[must_use]
    pub const fn address(&self) -> AccountId {
        self.address
    }

    /// Sends a transaction, and returns its receipt once it has been committed and has succeeded.
    ///
    /// The call survives failed nodes, lost responses and nonces that other processes use. With an idempotency key, it
    /// returns the original receipt if the payment was made before. If you drop the future, the outcome is unknown.
    ///
    /// # Errors
    /// See [`ErrorKind`]. Check [`Error::is_retry_safe`] before you repeat the call.
    pub async fn send(&self, steps: Vec<Step>, options: SendOptions) -> Result<Receipt, Error> {
        let plan = self.plan(steps, options).await?;
        self.send_plan(&plan).await
    }

    /// Prepares a transaction from the caller's steps (instructions). It adds the steps that enforce the
    /// idempotency key, or without a key a step that makes the transaction unique.
    pub(crate) async fn plan(&self, steps: Vec<Step>, options: SendOptions) -> Result<Plan, Error> {
        let plan = self.plan_without_payees(steps, options).await?;
        self.client.check_payees(&Vec::from_iter(plan.body.instructions.iter())).await?;
        Ok(plan)
    }

    /// Prepares one transaction of a batch, whose payees are checked together.
    pub(crate) async fn plan_without_payees(
        &self,
        steps: Vec<Step>,
        options: SendOptions,
    ) -> Result<Plan, Error> {
        let allowed = INSTRUCTIONS_MAX - if options.idempotency_key.is_some() { GUARD_STEPS } else { 1 };
        if !(1..=allowed).contains(&steps.len()) {
            return Err(Error::invalid(format_args!(
                "this transaction must have 1 to {allowed} steps, not {}",
                steps.len()
            )));
        }
        let key = options.idempotency_key.as_ref();
        let random = self.client.0.host.random();
        let steps = protect(self.address, steps, key, Some(random)).map_err(Error::invalid)?;
        let body = TransactionBody {
            valid_until: options.valid_until.unwrap_or_default(),
            sponsor: options.sponsor,
            ..self.body(steps).await?
        };
        self.client.check_transaction(&body, self.public_keys(&options.co_signers)).await?;
        // The client's settings may forbid a step that gives an organisation control over the account (its *consent*).
        self.client.0.settings.consent.check_steps(&body)?;
        // A call of an asset's ERC-20 address has no effect until the issuer has linked the asset to that address.
        self.client.check_linked(&body).await?;
        Ok(Plan { body, options })
    }

    /// Returns a body with exactly these steps and the nonce 0.
    async fn body(&self, steps: Vec<Step>) -> Result<TransactionBody, Error> {
        let chain = self.client.chain_id().await?.into();
        let instructions = List::new(steps)?;
        Ok(TransactionBody {
            chain,
            account: self.address,
            nonce: Nonce::ZERO,
            valid_until: Height::ZERO,
            sponsor: None,
            instructions,
        })
    }

    /// Returns the body of a transaction that only uses up a nonce. It fails as [`Client::chain_id`] does.
    pub async fn empty_body(&self) -> Result<TransactionBody, Error> {
        self.body(vec![unique_marker(self.client.0.host.random())]).await
    }

    /// Asks a node for the account's committed, pending and stuck nonces.
    ///
    /// # Errors
    /// Fails if the account does not exist, or if no node responds.
    pub async fn pending_nonces(&self) -> Result<PendingNonceView, Error> {
        let ask = |node| async move {
            self.client.route(None).call(node, PendingNonce { address: self.address }).await
        };
        let view = self.client.on_any_node(ask).await?;
        self.nonces.observe(&view, self.client.0.host.elapsed());
        Ok(view)
    }

    /// Returns the nonce that the account's next transaction would get. It fails as [`Self::pending_nonces`] does.
    pub async fn next_nonce(&self) -> Result<Nonce, Error> {
        self.pending_nonces().await?;
        Ok(self.nonces.reserve().nonce)
    }

    /// Returns the account's own signers and the co-signers, each key once.
    pub(crate) fn all_signers(&self, co_signers: &[Arc<dyn Signer>]) -> Vec<Arc<dyn Signer>> {
        let mut signers: Vec<_> = self.signers.iter().chain(co_signers).cloned().collect();
        signers.sort_by_key(|signer| signer.public_key());
        signers.dedup_by_key(|signer| signer.public_key());
        signers
    }

    pub(crate) fn public_keys(&self, co_signers: &[Arc<dyn Signer>]) -> Vec<PublicKey> {
        self.signers.iter().chain(co_signers).map(|signer| signer.public_key()).collect()
    }

    /// Returns one signed transaction for each body. The caller must have run [`Client::check_consent`] on them.
    pub(crate) async fn sign(
        &self,
        bodies: Vec<TransactionBody>,
        co_signers: &[Arc<dyn Signer>],
    ) -> Result<Vec<Transaction>, Error> {
        let chain = self.client.chain_id().await?;
        let messages: Vec<_> =
            bodies.iter().map(|body| signed_bytes(Domain::Transaction, chain, body)).collect();
        let mut witnesses = vec![Vec::new(); bodies.len()];
        for signer in self.all_signers(co_signers) {
            let signatures = signer.witnesses(messages.clone()).await?;
            if signatures.len() != bodies.len() {
                return Err(Error::new(
                    ErrorKind::Signer,
                    "the signer did not return one signature for each message",
                ));
            }
            witnesses.iter_mut().zip(signatures).for_each(|(all, signature)| all.push(signature));
        }
        bodies
            .into_iter()
            .zip(witnesses)
            .map(|(body, signatures)| Ok(Transaction::with_witnesses(body, signatures)?))
            .collect()
    }

    pub(crate) async fn sign_one(
        &self,
        body: TransactionBody,
        co_signers: &[Arc<dyn Signer>],
    ) -> Result<Transaction, Error> {
        self.client.check_consent(&body, &self.public_keys(co_signers)).await?;
        Ok(self.sign(vec![body], co_signers).await?.remove(0))
    }

    pub(crate) async fn empty_transaction(&self, nonce: Nonce) -> Result<Transaction, Error> {
        let body = TransactionBody { nonce, ..self.empty_body().await? };
        self.sign_one(body, &[]).await
    }

    /// Submits empty transactions for the stuck nonces below `below` that no running call holds. Failures are ignored,
    /// because the waiting call tries again.
    pub(crate) async fn fill_gaps(&self, node: usize, below: Nonce) {
        if self.signers.is_empty() {
            return;
        }
        let route = &mut self.client.route(None);
        let Ok(view) = route.call(node, PendingNonce { address: self.address }).await else { return };
        for nonce in view.stuck().into_iter().filter(|nonce| *nonce < below).take(MISSING_NONCES_MAX) {
            let Some(reserved) = self.nonces.claim(nonce) else { continue };
            let Ok(transaction) = self.empty_transaction(nonce).await else { return };
            let call = BroadcastTxSync { tx: hex::encode(transaction.bytes()) };
            if route.call(node, call).await.is_err() {
                return;
            }
            reserved.submitted();
        }
    }
}
