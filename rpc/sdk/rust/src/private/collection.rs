//! Writes, reads, searches and erases the records of one private data collection.
//!
//! Only the collection's member organisations have the records, each in its *vault*. The chain has only a record's
//! *commitment*, the hash that identifies it. A record is *committed* once a transaction has put that hash on the chain.

use super::records::Records;
use super::vault::Vault;
use crate::account::{Account, SendOptions};
use crate::delivery::Failure;
use crate::error::{Error, ErrorKind};
use crate::receipt::Receipt;
use quorate_rpc_types::Call;
use quorate_rpc_types::private::{
    CollectionStatus, Fields, PrivateErase, PrivateEraseView, PrivateGet, PrivateList, PrivatePut,
    PrivatePutView, PrivateRecord, PrivateStatus,
};
use quorate_types::private::commitment;
use quorate_types::{AccountId, CollectionId, Commitment, Height, Instruction, Step, TimestampMs};
use serde_json::json;

/// The options of a new record.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct PutOptions {
    /// The record that the new one replaces. The transaction fails unless that record is still current.
    pub replaces: Option<Commitment>,
    /// The latest block time at which the record can be committed. The default is an hour from now.
    pub until_ms: Option<TimestampMs>,
}

impl PutOptions {
    /// Creates options for a record that replaces another.
    #[must_use]
    pub const fn replacing(record: Commitment) -> Self {
        Self { replaces: Some(record), until_ms: None }
    }
}

/// A private data collection, as your organisation's vault (its store of private records) serves it.
/// [`Vault::collection`] creates it.
#[derive(Clone, Debug)]
pub struct Collection {
    pub(super) vault: Vault,
    id: CollectionId,
    min_height: Height,
}

impl Vault {
    /// Returns the collection with this id. It sends no request.
    #[must_use]
    pub fn collection(&self, id: CollectionId) -> Collection {
        Collection { vault: self.clone(), id, min_height: Height::ZERO }
    }
}

impl Collection {
    /// Returns the collection's id.
    #[must_use]
    pub const fn id(&self) -> CollectionId {
        self.id
    }

    /// Returns a handle whose calls, except `status`, wait until the vault has applied this height. Use it to
    /// see another process's write.
    #[must_use]
    pub fn with_min_height(&self, height: Height) -> Self {
        Self { min_height: height, ..self.clone() }
    }

    /// Returns the height that the vault must have applied before it responds.
    #[must_use]
    pub fn min_height(&self) -> Height {
        self.min_height.max(self.vault.client.seen_height())
    }

    /// Calls a method that has the parameter `min_height`.
    pub(super) async fn ask<C: Call>(&self, call: &C) -> Result<C::Answer, Error> {
        let mut params = json!(call);
        params["min_height"] = json!(self.min_height());
        self.vault.call(C::METHOD, &params).await
    }

    /// Stores a private record in as many members' vaults as the collection requires, and returns its
    /// commitment and the transaction step (instruction) that commits it. Only `actor` can use that step.
    /// Nothing reaches the chain, so it is safe to repeat the call, which gives another commitment.
    ///
    /// # Errors
    /// Fails if the record is invalid, if too few members store it, or if the vault returns any other step than the
    /// requested one.
    pub async fn put(
        &self,
        fields: Fields,
        actor: AccountId,
        options: PutOptions,
    ) -> Result<PrivatePutView, Error> {
        // This reports a record that is too large before it is uploaded.
        fields.clone().into_contents([0; 32]).map_err(Error::invalid)?;
        let mut call = PrivatePut::new(self.id, fields, actor);
        (call.replaces, call.until_ms) = (options.replaces, options.until_ms);
        let put = self.ask(&call).await?;
        if !call.is_answered_by(&put) {
            return Err(self.vault.mismatch("a step that does not commit the requested record"));
        }
        Ok(put)
    }

    /// Stores a record and commits it in a transaction of its own. Returns its commitment and the receipt.
    ///
    /// Each call creates another record. To commit a record exactly once in spite of crashes, store the step that
    /// [`Self::put`] returns, and send it with an idempotency key.
    ///
    /// # Errors
    /// Fails like [`Self::put`] and [`Account::send`].
    pub async fn write(
        &self,
        account: &Account,
        fields: Fields,
        options: PutOptions,
    ) -> Result<(Commitment, Receipt), Error> {
        let put = self.put(fields, account.address(), options).await?;
        Ok((put.commitment, account.send(vec![put.step], SendOptions::default()).await?))
    }

    /// Returns a record's state, and its fields if it is pending or available.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if the node does not respond. A missing record is not an error, but has the
    /// state `Unknown`.
    pub async fn get(&self, commitment: Commitment) -> Result<PrivateRecord, Error> {
        let record = self.ask(&PrivateGet::new(self.id, commitment)).await?;
        if record.commitment != commitment {
            return Err(self.vault.mismatch("another record than the requested one"));
        }
        Ok(record)
    }

    /// Returns the commitment of the private record that a transaction step commits to this collection, if it
    /// does.
    #[must_use]
    pub fn committed_by(&self, step: &Step) -> Option<Commitment> {
        match step.instruction {
            Instruction::PutPrivate { collection, written_by, digest, .. } if collection == self.id => {
                Some(commitment(collection, written_by, digest))
            }
            _ => None,
        }
    }

    /// Returns the private record that a transaction step commits, with its fields. Check them before you
    /// sign another member's transaction.
    ///
    /// # Errors
    /// Fails with [`ErrorKind::InvalidInput`] if the step does not commit a record to this collection, or names another
    /// actor or replaced record than the one with which the record was offered. Fails with [`ErrorKind::NotFound`] if
    /// your vault does not have the fields.
    pub async fn record_of(&self, step: &Step) -> Result<PrivateRecord, Error> {
        let (Instruction::PutPrivate { replaces, .. }, Some(commitment)) =
            (&step.instruction, self.committed_by(step))
        else {
            return Err(Error::invalid(format_args!(
                "the step commits no record to the collection {}",
                self.id
            )));
        };
        let record = self.get(commitment).await?;
        if record.fields.is_none() {
            let state = record.state.name();
            let message =
                format!("your vault has no fields of the record {commitment}, because its state is {state}");
            return Err(Error::new(ErrorKind::NotFound, message));
        }
        if let Some(offer) = &record.pending
            && (offer.replaces != *replaces || step.actor.is_some_and(|actor| actor != offer.actor))
        {
            return Err(Error::invalid(format_args!(
                "the record {commitment} was offered with another actor or replaced record than the step names"
            )));
        }
        Ok(record)
    }

    /// Returns all committed records, oldest first. A record has no fields unless it is available.
    pub fn list(&self) -> Records {
        self.records(None)
    }

    /// Returns the committed records whose fields have all these values, and those that the vault cannot examine.
    pub fn search(&self, matching: Fields) -> Records {
        self.records(Some(matching))
    }

    fn records(&self, matching: Option<Fields>) -> Records {
        let mut request = PrivateList::new(self.id);
        (request.matching, request.min_height) = (matching, Some(self.min_height()));
        Records::new(self.vault.clone(), request)
    }

    /// Gives your organisation's consent to erase a record, which cannot be withdrawn. Once enough members
    /// have agreed, the result has the transaction step that erases it, which any account can send.
    ///
    /// # Errors
    /// Fails if the record is not committed, or if the vault returns any other step than the requested one. After
    /// [`ErrorKind::Unavailable`], the vault may have recorded the consent.
    pub async fn erase(&self, commitment: Commitment) -> Result<PrivateEraseView, Error> {
        let call = PrivateErase::new(self.id, commitment);
        let erasure = self.ask(&call).await.map_err(|error| {
            if error.may_have_arrived() {
                error.with_note("The vault may have recorded the consent. Repeat the call to find out")
            } else {
                error
            }
        })?;
        if !call.is_answered_by(&erasure) {
            return Err(self.vault.mismatch("a step that does not erase the requested record"));
        }
        Ok(erasure)
    }

    /// Returns the collection's state in your vault and in those of the other members.
    ///
    /// # Errors
    /// Fails if your organisation has never been a member, or if the node does not respond.
    pub async fn status(&self) -> Result<CollectionStatus, Error> {
        let mut call = PrivateStatus::default();
        call.collection = Some(self.id);
        let found =
            self.vault.ask(&call).await?.collections.into_iter().find(|one| one.collection == self.id);
        found.ok_or_else(|| self.vault.mismatch("no status of the requested collection"))
    }
}
