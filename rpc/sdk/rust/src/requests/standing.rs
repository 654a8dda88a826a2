//! Compares a payment request with the chain's state, and decides which state the request is in.
//!
//! A request's transactions are its *parts*. Their sender is a *carrier*, an auxiliary account that supplies only the
//! nonces. A payment's *reference* is its idempotency key. A *cancellation* is a request that makes references unusable
//! instead of paying them.

use super::carriers::is_usable;
use super::file::PaymentRequest;
use super::payment::ReferenceState;
use super::terms::totals;
use crate::approvals::keys_of;
use crate::client::Client;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::address::visible;
use quorate_rpc_types::proven::Verified;
use quorate_rpc_types::state::{Account, AccountView};
use quorate_types::state::AccountKey;
use quorate_types::transaction::WITNESSES_MAX;
use quorate_types::{AccountId, Amount, AssetId, Height, PublicKey, TimestampMs};
use serde::Serialize;
use std::cmp::Reverse;
use std::fmt;

pub(super) const TOO_MANY_KEYS: &str = "a payment request has room for 15 approvals, but the payer's threshold needs more. \
                                        Use a transaction file instead";

/// The state of a payment request. Payments count as made whichever request or transaction has made them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestState {
    /// The request needs more approvals.
    Waiting,
    /// The request has enough approvals, and anybody can submit it.
    Approved,
    /// All payments were made.
    Paid,
    /// Some payments were made, and the request cannot make the others.
    PartlyPaid,
    /// The payer has cancelled references of the request, and no payment was made. A cancellation has this state once it has
    /// taken effect completely.
    Cancelled,
    /// The author has withdrawn the request, and no payment was made.
    Withdrawn,
    /// The chain's time has passed the expiry, and no payment was made.
    Expired,
    /// The request was submitted but failed, and no payment was made.
    Failed,
    /// Some references were paid, cancelled or used for another payment outside this request, so it cannot take effect as a
    /// whole. Withdraw it, and request the rest again. For a cancellation, some references were paid first.
    Conflict,
}

impl RequestState {
    /// Checks whether the request can be approved or submitted.
    #[must_use]
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Waiting | Self::Approved)
    }
}

/// Shows the state in lower-case words, such as `partly paid`.
impl fmt::Display for RequestState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Waiting => "waiting",
            Self::Approved => "approved",
            Self::Paid => "paid",
            Self::PartlyPaid => "partly paid",
            Self::Cancelled => "cancelled",
            Self::Withdrawn => "withdrawn",
            Self::Expired => "expired",
            Self::Failed => "failed",
            Self::Conflict => "in conflict",
        })
    }
}

/// How far a request has got at one height.
pub(super) struct Progress {
    /// The state of each reference in each part.
    pub(super) references: Vec<Vec<ReferenceState>>,
    /// The number of parts whose nonces are used.
    pub(super) used_parts: usize,
    pub(super) is_expired: bool,
}

impl Progress {
    /// Checks whether the part at this position can still take effect.
    pub(super) fn is_possible(&self, part: usize) -> bool {
        !self.is_expired
            && part >= self.used_parts
            && self.references[part].iter().all(|state| *state == ReferenceState::Unused)
    }

    /// Returns the request's state. A withdrawn request also gives `Failed`, because only the transaction that used its
    /// nonce tells the two apart.
    pub(super) fn state(&self, is_cancellation: bool, is_approved: bool) -> RequestState {
        let states = self.references.concat();
        let paid = states.iter().filter(|state| matches!(state, ReferenceState::Paid { .. })).count();
        let cancelled = states.iter().filter(|state| **state == ReferenceState::Cancelled).count();
        let remaining = self.used_parts..self.references.len();
        let possible = remaining.clone().filter(|part| self.is_possible(*part)).count();
        // A cancellation goes on after some references are paid, because it still protects the others.
        if possible > 0 && (is_cancellation || possible == remaining.len()) {
            return if is_approved { RequestState::Approved } else { RequestState::Waiting };
        }
        match is_cancellation {
            _ if possible > 0 => RequestState::Conflict,
            true if cancelled == states.len() => RequestState::Cancelled,
            true if paid > 0 => RequestState::Conflict,
            true if cancelled > 0 => RequestState::Failed,
            false if paid == states.len() => RequestState::Paid,
            false if paid > 0 => RequestState::PartlyPaid,
            false if cancelled > 0 => RequestState::Cancelled,
            false if states.contains(&ReferenceState::Conflict) => RequestState::Conflict,
            _ if self.used_parts == 0 => RequestState::Expired,
            _ => RequestState::Failed,
        }
    }
}

/// A request's relation to the chain's state.
pub(super) struct Standing {
    pub(super) progress: Progress,
    pub(super) state: RequestState,
    pub(super) height: Height,
    pub(super) timestamp_ms: TimestampMs,
    pub(super) payer: AccountView,
    /// The payer's keys that have signed all remaining parts.
    pub(super) signed: Vec<AccountKey>,
    /// The payer's other keys.
    pub(super) missing: Vec<AccountKey>,
    /// Whether the carrier exists, can send, and has reached the request's nonces.
    pub(super) is_sendable: bool,
}

impl Standing {
    /// Returns the payer's keys.
    pub(super) fn keys(&self) -> Vec<PublicKey> {
        self.signed.iter().chain(&self.missing).map(|listed| listed.key).collect()
    }

    /// Returns each asset of which the payer has less than the remaining payments need, with the missing amount.
    pub(super) fn shortfalls(&self, request: &PaymentRequest) -> Result<Vec<(AssetId, Amount)>, Error> {
        let shortfall = |(asset, total): (AssetId, Amount)| {
            let balance = known_balance(&self.payer, asset)?;
            (balance.0 < total.0).then(|| (asset, Amount(total.0 - balance.0)))
        };
        let totals = totals(request.terms.payments_from(self.progress.used_parts))?;
        Ok(totals.into_iter().filter_map(shortfall).collect())
    }
}

/// Returns an account's balance of an asset, or `None` if the account has so many assets that its view omits this one.
#[must_use]
pub fn known_balance(account: &AccountView, asset: AssetId) -> Option<Amount> {
    let listed = account.balances.iter().find(|balance| balance.asset == asset);
    listed.map(|balance| balance.amount).or(account.lists_all_balances().then_some(Amount(0)))
}

/// Returns the fewest of these keys that reach a threshold, if they fit into a transaction beside the carrier's key.
pub(super) fn fewest_keys(mut keys: Vec<AccountKey>, threshold: u16) -> Option<Vec<PublicKey>> {
    keys.sort_by_key(|listed| Reverse(listed.weight));
    let mut chosen = Vec::new();
    let mut weight = 0;
    for listed in keys.into_iter().take(WITNESSES_MAX - 1) {
        chosen.push(listed.key);
        weight += u32::from(listed.weight);
        if weight >= u32::from(threshold) {
            return Some(chosen);
        }
    }
    None
}

impl Client {
    pub(super) async fn check_chain(&self, request: &PaymentRequest) -> Result<(), Error> {
        let chain = self.chain_id().await?;
        if request.chain_id() != chain {
            return Err(Error::invalid(format_args!(
                "the payment request is for chain {}, but this client is for chain {chain}",
                request.chain_id()
            )));
        }
        Ok(())
    }

    pub(super) async fn payer(&self, payer: AccountId) -> Result<Verified<AccountView>, Error> {
        let Verified { value, height, timestamp_ms } = self.state(Account::new(payer)).await?;
        let missing =
            || Error::new(ErrorKind::NotFound, format_args!("there is no account {}", visible(payer)));
        Ok(Verified { value: value.ok_or_else(missing)?, height, timestamp_ms })
    }

    pub(super) async fn standing(&self, request: &PaymentRequest) -> Result<Standing, Error> {
        self.check_chain(request).await?;
        let terms = &request.terms;
        // The payer is read first, so that its balance does not lack a payment that still counts as remaining.
        let payer = self.payer(terms.payer).await?.value;
        let Verified { value: carrier, height, timestamp_ms } =
            self.state(Account::new(terms.carrier)).await?;
        let entries = self.reference_entries(terms.payer, &request.references()).await?;
        // Entries from later blocks are ignored, so that the nonce, the time and all references belong to one height.
        let mut states = entries.iter().enumerate().map(|(position, entry)| {
            let entry = entry.as_ref().filter(|entry| entry.written <= height);
            ReferenceState::of(entry, terms.payer, terms.payments.get(position))
        });
        let next = carrier.as_ref().map_or(0, |carrier| carrier.nonce.0);
        let progress = Progress {
            references: terms
                .references()
                .iter()
                .map(|part| states.by_ref().take(part.len()).collect())
                .collect(),
            used_parts: request.parts.partition_point(|part| part.body.nonce.0 < next),
            is_expired: timestamp_ms >= terms.expires_ms,
        };
        let remaining = &request.parts[progress.used_parts.min(request.parts.len() - 1)..];
        let has_signed = |listed: &AccountKey| remaining.iter().all(|part| part.keys().contains(&listed.key));
        let (signed, missing): (Vec<_>, _) =
            keys_of(terms.payer, Some(&payer)).into_iter().partition(has_signed);
        let is_approved = fewest_keys(signed.clone(), payer.threshold).is_some();
        Ok(Standing {
            state: progress.state(request.is_cancellation(), is_approved),
            is_sendable: next >= terms.nonce.0 && carrier.as_ref().is_some_and(is_usable),
            progress,
            height,
            timestamp_ms,
            payer,
            signed,
            missing,
        })
    }
}
