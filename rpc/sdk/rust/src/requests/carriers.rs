//! Derives, registers and reserves carriers, the auxiliary accounts that send a payment request's transactions (its
//! *parts*). They let several requests wait for approval at once without competing for the payer's nonces.
//!
//! A carrier holds no assets, and lends only its nonces. It is reserved by a transaction of its own. Two authors that read
//! the same state sign that with the same nonce, so only one of them gets the carrier.

use super::file::sign_all;
use super::terms::REQUEST_PAYMENTS_MAX;
use crate::account::{Account, SendOptions};
use crate::error::{Error, ErrorKind};
use crate::host::Signer;
use crate::sending::Sending;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::idempotency::unique_marker;
use quorate_rpc_types::key_signature::plain_signature;
use quorate_rpc_types::state::{self, AccountView, ConsensusParams, Data};
use quorate_types::codec::{Bytes, List, decode, encode};
use quorate_types::crypto::{KeyKind, SecretKey};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::transaction::signing_digest;
use quorate_types::{
    AccountId, ChainId, Instruction, Nonce, OrganisationId, Signature, Step, TimestampMs, Transaction,
    TransactionBody,
};
use std::ops::Range;
use std::sync::Arc;

/// The maximum number of carriers of one author, and therefore of the author's open requests.
const CARRIERS_MAX: u32 = 1_024;
/// The number of neighbouring carriers that are tried in each range before the search moves on to a range of twice the size.
const PROBES: u32 = 4;
/// An upper bound on the work units of a reservation, or of a transaction that only uses up a nonce.
const TRANSACTION_WORK: u64 = 200;
const RESERVATION_KEY: &[u8] = b"payment-request/reservation";
const SECRET_TAG: &[u8] = b"quorate/payment-request-secret/1\0";
const CARRIER_TAG: &[u8] = b"quorate/payment-request-carrier/1\0";

/// The keys of one author's carriers. They follow from a signature that the author never publishes.
pub(super) struct Carriers(Signature);

impl Carriers {
    /// Derives the secret from a signature on a fixed message, which is made twice to check that it is deterministic.
    pub(super) async fn of(author: &dyn Signer, chain: ChainId) -> Result<Self, Error> {
        if KeyKind::of(author.public_key()) != KeyKind::Passkey {
            let message = [SECRET_TAG, &chain.0[..]].concat();
            if let [one, other] = &sign_all(author, vec![message; 2]).await?[..]
                && one == other
            {
                return Ok(Self(plain_signature(one)));
            }
        }
        Err(Error::new(
            ErrorKind::Signer,
            "this key cannot be the author of a payment request, because its signatures are not deterministic. Create \
             the request with a key file. Keys of every kind can approve it",
        ))
    }

    pub(super) fn key(&self, index: u32) -> SecretKey {
        SecretKey::from_seed(
            &signing_digest(&[CARRIER_TAG, &self.0.0[..], &index.to_le_bytes()[..]].concat()).0,
        )
    }

    pub(super) fn find(&self, address: AccountId) -> Option<SecretKey> {
        (0..CARRIERS_MAX).map(|index| self.key(index)).find(|key| key.public().0 == address.0)
    }
}

/// Checks whether an account can send transactions with the key of its address alone.
pub(super) fn is_usable(carrier: &AccountView) -> bool {
    carrier.status == AccountStatus::Active && carrier.roles.transact() && carrier.keys.is_empty()
}

/// Returns the indexes of the carriers to try first: [`PROBES`] from each of the ranges 0..4, 4..8, 8..16 and so on. A
/// sample keeps the search short while an author has many open requests.
fn sample(random: u64) -> Vec<u32> {
    let mut indexes: Vec<_> = (0..PROBES).collect();
    let mut size = PROBES;
    while size < CARRIERS_MAX {
        indexes.extend((0..PROBES).map(|probe| size + (random as u32).wrapping_add(probe) % size));
        size *= 2;
    }
    indexes
}

/// How an author's carriers are registered.
struct Registration {
    organisation: Option<OrganisationId>,
    /// Whether the author's own account may register them.
    is_permitted: bool,
}

impl Registration {
    fn step(&self, account: AccountId) -> Step {
        Instruction::RegisterAccount { account, organisation: self.organisation, roles: Roles::MEMBER }.into()
    }
}

impl Account {
    /// Returns the key that acts as the author, which is the account's first.
    pub(super) fn author(&self) -> Result<&dyn Signer, Error> {
        let first = self.signers.first().map(Arc::as_ref);
        first.ok_or_else(|| Error::invalid("the author of a payment request needs a key"))
    }

    pub(super) async fn carriers(&self) -> Result<Carriers, Error> {
        let chain = self.client.chain_id().await?;
        Carriers::of(self.author()?, chain).await
    }

    /// Returns the steps with which an admin lets this account keep `count` payment requests open on a permissioned chain.
    ///
    /// Each step registers an auxiliary account in this account's organisation. Those that exist are left out. Send the steps
    /// in transactions of up to 63. On an open chain, or if this account is an admin, you do not need them.
    ///
    /// # Errors
    /// Fails if `count` exceeds 1,024, if the account does not exist, or if its signatures are not deterministic.
    pub async fn carrier_registrations(&self, count: u32) -> Result<Vec<Step>, Error> {
        if count > CARRIERS_MAX {
            return Err(Error::invalid(format_args!(
                "an author can have at most {CARRIERS_MAX} open payment requests"
            )));
        }
        let registration = self.registration().await?;
        let carriers = self.carriers().await?;
        let mut steps = Vec::new();
        for index in 0..count {
            let address = carriers.key(index).public().into();
            if self.client.state(state::Account::new(address)).await?.value.is_none() {
                steps.push(registration.step(address));
            }
        }
        Ok(steps)
    }

    async fn registration(&self) -> Result<Registration, Error> {
        let Some(author) = self.client.state(state::Account::new(self.address())).await?.value else {
            let message = format!(
                "the author of a payment request needs an account that can send transactions, but there is no account {}",
                visible(self.address())
            );
            return Err(Error::new(ErrorKind::NotFound, message));
        };
        let is_open = self.client.state(ConsensusParams::new()).await?.value.is_some_and(|chain| chain.open);
        Ok(Registration {
            organisation: author.organisation.filter(|_| !is_open),
            is_permitted: is_open || author.roles.has(Roles::ADMIN),
        })
    }

    /// Reserves `parts` nonces of a free carrier until `expiry`, and returns its key and the first of these nonces.
    pub(super) async fn reserve_carrier(
        &self,
        parts: usize,
        expiry: TimestampMs,
    ) -> Result<(SecretKey, Nonce), Error> {
        let registration = self.registration().await?;
        let carriers = self.carriers().await?;
        for indexes in [sample(self.client.0.host.random()), (0..CARRIERS_MAX).collect()] {
            for index in indexes {
                let key = carriers.key(index);
                let account = state::Account::new(key.public().into());
                let mut found = self.client.state(account.clone()).await?;
                if found.value.is_none() && registration.is_permitted {
                    Box::pin(self.register(registration.step(account.address))).await?;
                    found = self.client.state(account).await?;
                }
                let Some(carrier) = found.value else { break };
                let Some(nonce) = self.free_nonce(&carrier, found.timestamp_ms).await? else { continue };
                let reservation = (Nonce(nonce.0.saturating_add(parts as u64)), expiry);
                if Box::pin(self.reserve(&key, &carrier, nonce, reservation)).await? {
                    return Ok((key, nonce.next()));
                }
            }
        }
        let advice = if registration.is_permitted {
            "Submit or withdraw an open request first"
        } else {
            "On a permissioned chain, an admin must allow more: see `quorate inbox setup`. Otherwise, submit or withdraw an \
             open request first"
        };
        Err(Error::refused(
            "too_many_requests",
            format!("this key cannot open another payment request. {advice}"),
        ))
    }

    async fn register(&self, step: Step) -> Result<(), Error> {
        let cause = |error: &Error| error.receipt()?.committed.receipt.error;
        match self.send(vec![step], SendOptions::default()).await {
            // Another process with the author's key was faster.
            Err(error) if cause(&error) == Some(ExecutionError::AccountExists) => Ok(()),
            sent => sent.map(drop),
        }
    }

    /// Returns the nonce after a carrier's last reservation, or `None` if a request may still use the carrier.
    async fn free_nonce(&self, carrier: &AccountView, now: TimestampMs) -> Result<Option<Nonce>, Error> {
        if !is_usable(carrier) {
            return Ok(None);
        }
        Ok(match self.reserved_nonces(carrier).await? {
            Some((nonces, expiry)) => (expiry <= now).then_some(Nonce(nonces.end)),
            None => Some(carrier.nonce),
        })
    }

    /// Returns the unused nonces of a carrier's reservation with its expiry, if there are any.
    async fn reserved_nonces(
        &self,
        carrier: &AccountView,
    ) -> Result<Option<(Range<u64>, TimestampMs)>, Error> {
        let entry = Data::new(carrier.address, Bytes::new(RESERVATION_KEY.to_vec())?);
        let entry = self.client.state(entry).await?.value;
        let reservation = entry.and_then(|entry| decode::<(Nonce, TimestampMs)>(&entry.value).ok());
        let Some((last, expiry)) = reservation else { return Ok(None) };
        let unused = last.0.saturating_add(1).saturating_sub(carrier.nonce.0);
        let is_open = (1..=REQUEST_PAYMENTS_MAX as u64).contains(&unused);
        Ok(is_open.then(|| (carrier.nonce.0..carrier.nonce.0 + unused, expiry)))
    }

    /// Makes all open requests of this author void, and returns their number. Unlike [`Self::withdraw_request`], it does not
    /// need their files.
    ///
    /// Payments that were submitted first are still made, so check [`Client::reference_states`](crate::Client::reference_states)
    /// afterwards.
    ///
    /// # Errors
    /// Fails as [`Self::send`] does. Some requests may then still be open, and it is safe to repeat the call.
    pub async fn withdraw_all_requests(&self) -> Result<usize, Error> {
        let carriers = self.carriers().await?;
        // The client rejects any state that is older than its last receipt. After this empty transaction, no node can
        // therefore hide a reservation by serving an old state.
        let marker = unique_marker(self.client.0.host.random());
        Box::pin(self.send(vec![marker], SendOptions::default())).await?;
        let mut withdrawn = 0;
        let mut failure = None;
        let mut indexes = 0..PROBES;
        // Carriers are registered in ranges of doubling size, and one is used only if some exist in the range before it.
        let mut has_carriers = true;
        while has_carriers && indexes.start < CARRIERS_MAX {
            has_carriers = false;
            for key in indexes.clone().map(|index| carriers.key(index)) {
                let found = self.client.state(state::Account::new(key.public().into())).await?;
                let Some(carrier) = found.value else { continue };
                has_carriers = true;
                let reserved = self.reserved_nonces(&carrier).await?;
                let Some((nonces, _)) = reserved.filter(|(_, expiry)| *expiry > found.timestamp_ms) else {
                    continue;
                };
                match Box::pin(self.use_up(&key, &carrier, nonces)).await {
                    Ok(()) => withdrawn += 1,
                    // One frozen carrier must not keep the other requests open.
                    Err(error) if !error.is_temporary() => failure = Some(error),
                    Err(error) => return Err(error),
                }
            }
            indexes = indexes.end..2 * indexes.end;
        }
        failure.map_or(Ok(withdrawn), Err)
    }

    /// Records the last nonce and the expiry of a request, with the given nonce. Returns `false` if another author was first.
    async fn reserve(
        &self,
        key: &SecretKey,
        carrier: &AccountView,
        nonce: Nonce,
        reservation: (Nonce, TimestampMs),
    ) -> Result<bool, Error> {
        // An expired part could still be submitted. It would fail, but would take its nonce from the new request.
        self.use_up(key, carrier, carrier.nonce.0..nonce.0).await?;
        let record = Instruction::PutData {
            namespace: carrier.address,
            key: Bytes::new(RESERVATION_KEY.to_vec())?,
            value: Bytes::new(encode(&reservation))?,
        };
        let steps = vec![record.into(), unique_marker(self.client.0.host.random())];
        let transaction = self.sign_as_carrier(key, carrier, vec![(nonce, steps)]).await?.remove(0);
        match self.client.send_signed(&transaction, Sending::default()).await {
            Err(error) if error.kind() == ErrorKind::NeverCommitted => Ok(false),
            sent => sent.map(|_| true),
        }
    }

    /// Returns once these nonces of a carrier are used, by empty transactions or by others.
    pub(super) async fn use_up(
        &self,
        key: &SecretKey,
        carrier: &AccountView,
        nonces: Range<u64>,
    ) -> Result<(), Error> {
        if nonces.is_empty() {
            return Ok(());
        }
        let empty = nonces.map(|nonce| (Nonce(nonce), vec![unique_marker(nonce)])).collect();
        let transactions = self.sign_as_carrier(key, carrier, empty).await?;
        self.client.deliver_in_order(&transactions).await
    }

    /// Signs a carrier's own transactions. A new account has no work quota yet, so the author sponsors them if necessary.
    async fn sign_as_carrier(
        &self,
        key: &SecretKey,
        carrier: &AccountView,
        transactions: Vec<(Nonce, Vec<Step>)>,
    ) -> Result<Vec<Transaction>, Error> {
        let signer: Arc<dyn Signer> = Arc::new(key.clone());
        let own = self.client.account(Arc::clone(&signer));
        let is_sponsored = carrier.quota.work_left < TRANSACTION_WORK * transactions.len() as u64;
        let template =
            TransactionBody { sponsor: is_sponsored.then(|| self.address()), ..own.empty_body().await? };
        let mut bodies = Vec::new();
        for (nonce, steps) in transactions {
            bodies.push(TransactionBody { nonce, instructions: List::new(steps)?, ..template.clone() });
        }
        let account = if is_sponsored { self } else { &own };
        account.sign(bodies, &[signer]).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn an_author_finds_its_carriers_up_to_the_limit() {
        let carriers = Carriers(Signature([1; 64]));
        let is_found = |index| carriers.find(carriers.key(index).public().into()).is_some();
        assert_eq!([0, CARRIERS_MAX - 1, CARRIERS_MAX].map(is_found), [true, true, false]);
    }

    #[test]
    fn the_sample_starts_with_the_first_carriers_and_stays_within_the_limit() {
        for random in [0, 1, 511, u64::MAX] {
            let indexes = sample(random);
            assert_eq!(indexes[..4], [0, 1, 2, 3]);
            assert_eq!(BTreeSet::from_iter(&indexes).len(), 36);
            assert!(indexes.iter().all(|index| *index < CARRIERS_MAX));
        }
    }
}
