//! Signs and delivers a transaction, and turns the result of its delivery into a receipt or an error.

use crate::account::{Account, Plan};
use crate::client::Client;
use crate::delivery::{Delivered, Delivery, Origin, Reserved, UndeliveredReason, Wait};
use crate::error::{Error, ErrorKind};
use crate::receipt::Receipt;
use quorate_rpc_types::block::ReceiptView;
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_types::{Nonce, TimestampMs, Transaction, TransactionBody, TransactionId};
use std::time::Duration;

/// The options of [`Account::send_with`] and [`Client::send_signed`].
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Sending {
    /// The transaction's nonce. If you set it, the transaction is never signed again with another.
    pub nonce: Option<Nonce>,
    /// Whether to return once a node has accepted the transaction. A payment with an idempotency key that
    /// [`Account::send_with`] sends is always awaited, unless it is a replacement.
    pub no_wait: bool,
    /// Whether the first rejection ends the call even if it is temporary, as suits an interactive program. One node then
    /// waits for the commit, and its `commit_timeout` ends the call too, so choose a longer request timeout. A client
    /// that trusts its node accepts its receipt even if it can read no status. The receipt's timestamp is then 0.
    ///
    /// The rejection `pool_full` is an exception. It is retried until the client's timeout.
    pub fail_fast: bool,
}

impl Sending {
    pub(crate) fn delivery(self, origin: Origin, timeout: Duration) -> Delivery {
        let wait = match (self.no_wait, self.fail_fast) {
            (true, _) => Wait::No,
            (false, true) => Wait::AtNode,
            (false, false) => Wait::InTurn,
        };
        Delivery::new(origin, wait, timeout).fail_fast(self.fail_fast)
    }
}

/// A transaction that was sent.
#[derive(Clone, Debug)]
pub enum Sent {
    /// A node has accepted the transaction with this id, and its commit was not awaited.
    Accepted(TransactionId),
    /// The transaction was committed and has succeeded.
    Committed(Box<Receipt>),
}

impl Sent {
    /// Returns the receipt of a transaction whose commit was awaited.
    pub(crate) fn receipt(self) -> Result<Receipt, Error> {
        match self {
            Self::Committed(receipt) => Ok(*receipt),
            Self::Accepted(id) => Err(Error::invalid(format_args!("the commit of {id} was not awaited"))),
        }
    }
}

/// Returns the origin of a body whose nonce this client has chosen. The origin decides when the body may be signed again
/// with another nonce. `Guarded` means that executing it twice does no harm, and `Fresh` only that it was just signed.
pub(crate) fn origin_of(body: &TransactionBody) -> Origin {
    if IdempotencyKey::of(body).is_some() { Origin::Guarded } else { Origin::Fresh }
}

impl Account {
    pub(crate) async fn send_plan(&self, plan: &Plan) -> Result<Receipt, Error> {
        let sign = |body| self.sign_one(body, &plan.options.co_signers);
        self.send_with(&plan.body, Sending::default(), |_: &ReceiptView| Ok(()), sign).await?.receipt()
    }

    /// Sends a body as [`Self::send`] does, for a program that checks and signs transactions itself.
    ///
    /// `inspect` receives the first simulation of each gas estimate, as in [`Client::with_gas`]. `sign` receives the body
    /// with its gas limits and nonce, once for each nonce that is tried. It must randomise its signatures, unless the body
    /// has an idempotency key or a step that makes it unique. Otherwise, two processes that make equal payments could
    /// create the same transaction. The call adds no step, and checks neither the protocol version, consent, payees nor
    /// keys.
    ///
    /// # Errors
    /// Fails as [`Self::send`] does, and with the errors of the two functions.
    pub async fn send_with<E: From<Error>, F: Future<Output = Result<Transaction, E>>>(
        &self,
        body: &TransactionBody,
        mut sending: Sending,
        mut inspect: impl FnMut(&ReceiptView) -> Result<(), E>,
        mut sign: impl FnMut(TransactionBody) -> F,
    ) -> Result<Sent, E> {
        let client = &self.client;
        let origin = origin_of(body);
        let deadline = client.deadline();
        sending.no_wait &= origin != Origin::Guarded || body.replacement_time().is_some();
        loop {
            if let Some(receipt) = client.made_before(body, sending.nonce).await? {
                return Ok(Sent::Committed(Box::new(receipt)));
            }
            let body = client.with_gas(body, &mut inspect).await?;
            if let Some(nonce) = sending.nonce {
                let transaction = sign(TransactionBody { nonce, ..body }).await?;
                return Ok(client.send_fixed(&transaction, sending, origin == Origin::Guarded).await?);
            }
            if self.nonces.is_stale(client.0.host.elapsed()) {
                self.pending_nonces().await?;
            }
            let reserved = self.nonces.reserve();
            let signed_at = TimestampMs(client.0.host.unix_ms());
            let transaction = sign(TransactionBody { nonce: reserved.nonce, ..body }).await?;
            // An interactive call gets the whole timeout again, because a person may have taken long to approve the
            // signature.
            let timeout =
                if sending.fail_fast { client.0.settings.timeout } else { client.time_left(deadline) };
            let delivery = sending.delivery(origin, timeout).signed_at(signed_at);
            if let Some(sent) = self.deliver(reserved, &transaction, delivery).await? {
                return Ok(sent);
            }
            if client.time_left(deadline).is_zero() {
                let message = "other processes used each nonce first, so nothing was executed";
                return Err(Error::new(ErrorKind::Unavailable, message).into());
            }
        }
    }

    /// Delivers a signed transaction. Returns `None` if it is safe and useful to sign it again with another nonce.
    pub(crate) async fn deliver(
        &self,
        reserved: Reserved,
        transaction: &Transaction,
        delivery: Delivery,
    ) -> Result<Option<Sent>, Error> {
        let client = &self.client;
        let delivered = delivery.run(&mut client.route(Some(self)), transaction).await;
        reserved.settle(&delivered, client.0.host.elapsed());
        if delivered.as_ref().is_err_and(|undelivered| undelivered.reason == UndeliveredReason::Overtaken) {
            return Ok(None);
        }
        client
            .finish(transaction, delivered, origin_of(transaction.body()) == Origin::Guarded)
            .await
            .map(Some)
    }

    /// Uses up a nonce with an empty transaction, so that no other transaction with that nonce can be committed afterwards.
    /// Returns `false` if another transaction used it first.
    ///
    /// It replaces no valid transaction that is pending. [`Self::cancel`] does that.
    ///
    /// # Errors
    /// Fails as [`Self::send`] does, for example if an earlier nonce is unused.
    pub async fn skip_nonce(&self, nonce: Nonce) -> Result<bool, Error> {
        let client = &self.client;
        let transaction = &self.empty_transaction(nonce).await?;
        let delivery = Delivery::new(Origin::Guarded, Wait::InTurn, client.0.settings.timeout);
        match client.deliver(delivery, transaction).await {
            Ok(_) => Ok(true),
            Err(undelivered)
                if matches!(
                    undelivered.reason,
                    UndeliveredReason::Overtaken | UndeliveredReason::Replaced
                ) =>
            {
                Ok(false)
            }
            Err(undelivered) => Err(Error::undelivered(transaction, true, undelivered)),
        }
    }
}

impl Client {
    /// Submits a signed transaction as it is. Anyone can do this, any number of times.
    ///
    /// # Errors
    /// Fails as [`Account::send`] does, and with [`ErrorKind::NeverCommitted`] if the nonce was used otherwise.
    pub async fn send_signed(&self, transaction: &Transaction, sending: Sending) -> Result<Sent, Error> {
        self.send_fixed(transaction, sending, true).await
    }

    /// Submits a transaction without signing it again. `is_idempotent` states whether the caller's call can be repeated.
    pub(crate) async fn send_fixed(
        &self,
        transaction: &Transaction,
        sending: Sending,
        is_idempotent: bool,
    ) -> Result<Sent, Error> {
        self.check_holds(transaction.body()).await?;
        let delivered =
            self.deliver(sending.delivery(Origin::Fixed, self.0.settings.timeout), transaction).await;
        self.finish(transaction, delivered, is_idempotent).await
    }

    /// Returns the receipt of an earlier payment that makes it needless to send `body`. A replacement is still needed
    /// unless that payment has used its `nonce`.
    pub(crate) async fn made_before(
        &self,
        body: &TransactionBody,
        nonce: Option<Nonce>,
    ) -> Result<Option<Receipt>, Error> {
        let replaced = nonce.filter(|_| body.replacement_time().is_some());
        let is_enough = |Receipt { transaction, .. }: &Receipt| {
            replaced.is_none_or(|nonce| (transaction.account, transaction.nonce) == (body.account, nonce))
        };
        Ok(self.earlier_payment(body).await?.filter(is_enough))
    }

    /// Concludes a delivery. `is_idempotent` states whether the caller's call can be repeated.
    async fn finish(
        &self,
        transaction: &Transaction,
        delivered: Delivered<Error>,
        is_idempotent: bool,
    ) -> Result<Sent, Error> {
        match delivered.map_err(|undelivered| Error::undelivered(transaction, is_idempotent, undelivered))? {
            Some(answer) => Ok(Sent::Committed(Box::new(self.conclude(transaction.body(), *answer).await?))),
            None => Ok(Sent::Accepted(transaction.id())),
        }
    }
}
