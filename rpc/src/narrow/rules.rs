//! The rules for a narrow credential (an API token or login that is limited to some accounts). The table of calls in
//! `route_table.rs` gives each call one [`Narrow`] rule.

use super::excerpts::{cut, may_see_proof};
use super::viewer::{Viewer, refusal};
use crate::errors::ApiError;
use quorate_access::AccountLimit;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::{BlockAnswer, SentTx, TransactionAnswer, Tx};
use quorate_rpc_types::contracts::{AnyAddress, EthereumAddress};
use quorate_rpc_types::history::OrganisationActivity;
use quorate_rpc_types::state::{QueryState, StateAnswer};
use quorate_rpc_types::status::{
    PaymentStatus, SignedTxStatus, StatusReason, TxState, TxStatus, TxStatusView,
};
use quorate_rpc_types::system_state::{HoldOf, HoldView};
use quorate_types::state::StateKey;
use quorate_types::{AccountId, Height, OrganisationId, Transaction};

// Each of these reasons completes the sentence of `refusal`.

/// The reason to refuse a call about many accounts.
pub(crate) const OTHERS: &str = "it cannot make this call, which reveals other accounts. Use the calls for one account, such as account, \
     statement and list_transactions";
/// The reason to refuse a call about the node or the validators.
pub(crate) const OPERATIONS: &str =
    "it cannot make this call, which is for the members that operate the network";
/// The reason to refuse a call about contracts or the chain's service.
pub(crate) const CODE: &str =
    "it cannot read or run contracts and services, which hold the data of other accounts";
/// The reason to refuse a call about private data.
pub(crate) const PRIVATE: &str = "it cannot read or write private data and its collections";
/// The reason to refuse a proof of the state.
pub(crate) const STATE_PROOF: &str = "it cannot get a proof of the state or of a statement, which reveals neighbouring entries of the Merkle tree. \
     Request no proof, which means using a client without a genesis document or trust file";
const TRANSACTION_PROOF: &str =
    "it cannot get this proof, which includes data of other accounts. Call the method without `prove`";

type Check<C> = fn(&Viewer<'_>, &C) -> Result<(), ApiError>;
/// A filter of a call's result. It gets errors too, so that it can make hidden and missing items look alike.
type Cut<T> = fn(&Viewer<'_>, Result<T, ApiError>, Height) -> Result<T, ApiError>;

/// The treatment of a call that a narrow credential makes. The handlers refuse all proofs of the state themselves.
pub(crate) enum Narrow<C: Call> {
    /// The call is refused for this reason.
    Closed(&'static str),
    /// The response has no data of any account.
    Public,
    /// The response concerns only the account that the function returns, which the credential must cover.
    Own(fn(&C) -> AccountId),
    /// The response has only the nonces of the account that the function returns, for which the credential must be able to send.
    Sender(fn(&C) -> AccountId),
    /// The response is harmless if the parameters pass this check.
    Checked(Check<C>),
    /// The parameters are checked, and the response is filtered.
    Filtered(Check<C>, Cut<C::Answer>),
    /// The handler applies the limit, because it searches or decodes a transaction.
    InHandler,
}

impl<C: Call> Clone for Narrow<C> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<C: Call> Copy for Narrow<C> {}

impl<C: Call> Narrow<C> {
    /// Checks the parameters before the call runs.
    pub(crate) fn check(&self, viewer: &Viewer<'_>, call: &C) -> Result<(), ApiError> {
        match self {
            Self::Closed(reason) => Err(refusal(reason)),
            Self::Public | Self::InHandler => Ok(()),
            Self::Own(account) => viewer.require(account(call)),
            Self::Sender(account) => viewer.require_sender(account(call)),
            Self::Checked(check) | Self::Filtered(check, _) => check(viewer, call),
        }
    }

    /// Filters the result of the call. `height` is the latest one from before it ran.
    pub(crate) fn filter(
        &self,
        viewer: &Viewer<'_>,
        result: Result<C::Answer, ApiError>,
        height: Height,
    ) -> Result<C::Answer, ApiError> {
        if let Self::Filtered(_, filter) = self { filter(viewer, result, height) } else { result }
    }
}

/// Allows the raw state entries of the credential's accounts, and those about the whole chain.
pub(crate) const STATE_ENTRY: Narrow<QueryState> =
    Narrow::Checked(|viewer, call: &QueryState| match &call.key.0 {
        StateKey::Parameters | StateKey::Rules | StateKey::Asset(_) => Ok(()),
        StateKey::Account(account)
        | StateKey::Standing(account)
        | StateKey::Balance(account, _)
        | StateKey::Data(account, _)
        | StateKey::DataValue(account, _)
        | StateKey::Document(account, _) => viewer.require(*account),
        _ => Err(refusal("it cannot read this kind of state entry")),
    });

/// Allows the activity of the organisation to which the credential is limited.
pub(crate) const ACTIVITY: Narrow<OrganisationActivity> =
    Narrow::Checked(|viewer, call: &OrganisationActivity| require_organisation(viewer, call.id));

/// Fails unless the credential is limited to this organisation.
pub(crate) fn require_organisation(viewer: &Viewer<'_>, id: OrganisationId) -> Result<(), ApiError> {
    if *viewer.limit == AccountLimit::Organisation(id) {
        return Ok(());
    }
    Err(refusal(&format!("it does not cover the organisation {id}")))
}

/// Allows the Ethereum addresses of assets and of the credential's accounts.
pub(crate) const ETHEREUM_ADDRESS: Narrow<EthereumAddress> =
    Narrow::Checked(|viewer, call: &EthereumAddress| match call.address {
        AnyAddress::Account(id) if viewer.is_asset(quorate_types::AssetId(id.0)) => Ok(()),
        AnyAddress::Account(id) => viewer.require(id),
        AnyAddress::Ethereum(address) if address.is_asset() || viewer.owns_address(address) => Ok(()),
        _ => Err(refusal("it does not cover that address")),
    });

/// Allows a hold to its payer, its beneficiary and its arbiter.
pub(crate) const HOLD: Narrow<HoldOf> = Narrow::Filtered(|_, _| Ok(()), cut_hold);

fn cut_hold(
    viewer: &Viewer<'_>,
    result: Result<StateAnswer<HoldView>, ApiError>,
    height: Height,
) -> Result<StateAnswer<HoldView>, ApiError> {
    let is_party = |hold: &HoldView| {
        [hold.payer, hold.beneficiary].into_iter().chain(hold.arbiter).any(|party| viewer.owns_party(&party))
    };
    match result {
        Ok(answer) if is_party(&answer.value) => Ok(answer),
        Ok(_) | Err(ApiError::NotFound { .. }) => Err(not_found("hold", height)),
        Err(error) => Err(error),
    }
}

fn not_found(kind: &str, height: Height) -> ApiError {
    ApiError::NotFound { what: format!("such {kind} of your accounts"), height, proof: None, stale: None }
}

/// Allows the visible part of any transaction that concerns the credential's accounts.
pub(crate) const TRANSACTION: Narrow<Tx> = Narrow::Filtered(|_, _| Ok(()), cut_transaction);

/// Allows the transactions that the credential's accounts have sent.
pub(crate) const SENT: Narrow<SentTx> =
    Narrow::Filtered(|viewer, call: &SentTx| viewer.require(call.address), cut_transaction);

fn cut_transaction(
    viewer: &Viewer<'_>,
    result: Result<BlockAnswer<TransactionAnswer>, ApiError>,
    height: Height,
) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
    let missing = || not_found("committed transaction", height);
    let mut answer =
        result.map_err(|error| if matches!(error, ApiError::NotFound { .. }) { missing() } else { error })?;
    if !cut(viewer, &mut answer.value.transaction, &mut answer.value.committed.receipt) {
        return Err(missing());
    }
    if answer.proof.as_deref().is_some_and(|proof| !may_see_proof(viewer, proof)) {
        return Err(refusal(TRANSACTION_PROOF));
    }
    if answer.proof.is_some() {
        // Nothing was cut, and a verifier rejects a response that has more than its proof shows.
        answer.value.committed.receipt.movements = None;
    }
    Ok(answer)
}

/// Allows the status of a transaction that [`TRANSACTION`] allows, or that one of the credential's accounts has
/// submitted.
pub(crate) const STATUS: Narrow<TxStatus> = Narrow::Filtered(|_, _| Ok(()), cut_status);

/// Allows the status of a signed transaction to its sender, because it reveals that account's nonce.
pub(crate) const SIGNED_STATUS: Narrow<SignedTxStatus> = Narrow::Filtered(check_signed, cut_status);

fn check_signed(viewer: &Viewer<'_>, call: &SignedTxStatus) -> Result<(), ApiError> {
    // The handler reports a transaction that does not decode.
    let transaction = hex::decode(&call.tx).ok().and_then(|bytes| Transaction::from_bytes(&bytes).ok());
    transaction.map_or(Ok(()), |transaction| viewer.require_sender(transaction.body().account))
}

/// Allows the status of a payment to its payer. It omits a proof that cannot be shown, because clients then read the entry
/// of the idempotency key instead.
pub(crate) const PAYMENT_STATUS: Narrow<PaymentStatus> =
    Narrow::Filtered(|viewer, call: &PaymentStatus| viewer.require_sender(call.address), cut_payment_status);

fn cut_payment_status(
    viewer: &Viewer<'_>,
    result: Result<TxStatusView, ApiError>,
    height: Height,
) -> Result<TxStatusView, ApiError> {
    let mut status = result?;
    status.proof.take_if(|proof| !may_see_proof(viewer, proof));
    // A status without a transaction reveals only the payer's own idempotency key.
    if status.transaction.is_none() {
        return Ok(status);
    }
    cut_status(viewer, Ok(status), height)
}

fn cut_status(
    viewer: &Viewer<'_>,
    result: Result<TxStatusView, ApiError>,
    height: Height,
) -> Result<TxStatusView, ApiError> {
    let mut status = result?;
    let is_visible = match (&mut status.transaction, &mut status.committed) {
        (Some(transaction), Some(committed)) => cut(viewer, transaction, &mut committed.receipt),
        (Some(transaction), None) => viewer.may_send(transaction.account),
        (None, _) => false,
    };
    if !is_visible {
        let message = "This node has no such transaction of your accounts. Another node may have it, so do not make the \
                       payment with a new transaction yet.";
        return Ok(TxStatusView::new(TxState::Unknown, StatusReason::NotSeen, message.to_owned(), height));
    }
    if status.proof.as_deref().is_some_and(|proof| !may_see_proof(viewer, proof)) {
        return Err(refusal(TRANSACTION_PROOF));
    }
    Ok(status)
}
