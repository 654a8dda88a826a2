//! Creates and verifies disclosures, which prove chosen fields of a record to an outsider.

use super::collection::Collection;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::SavedProof;
use quorate_rpc_types::private::{ChosenFields, Disclosed, PrivateDisclose};
use quorate_rpc_types::proven::Verified;
use quorate_types::proof::LightClient;
use quorate_types::{CollectionId, Commitment};
use serde::Deserialize;
use serde_json::{Value, json};

/// The options of a disclosure.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct DiscloseOptions {
    /// Whether to add the proof of the committing transaction, which shows who signed storage receipts
    /// (confirmations that their vaults stored the record). It also reveals the transaction's other steps.
    pub receipts: bool,
}

impl Collection {
    /// Returns a file that proves the chosen fields of a committed record, and hides the others. It is verified if the
    /// client has a genesis document.
    ///
    /// # Errors
    /// Fails if your vault does not have the record or a named field, or if the file reveals anything else.
    pub async fn disclose(
        &self,
        commitment: Commitment,
        fields: ChosenFields,
        options: DiscloseOptions,
    ) -> Result<SavedProof, Error> {
        let mut call = PrivateDisclose::new(self.id(), commitment, fields);
        call.receipts = options.receipts;
        let file = Value::Object(self.ask(&call).await?.file).to_string();
        // The parser's message is dropped, because it can repeat a field's value.
        let saved =
            SavedProof::from_json(&file).map_err(|_| self.vault.mismatch("an invalid disclosure file"))?;
        if !saved.disclosure().is_some_and(|disclosure| call.is_answered_by(disclosure)) {
            return Err(self.vault.mismatch("a disclosure of other fields than the requested ones"));
        }
        if let Some(light) = self.vault.client.light_client().await? {
            verify_disclosure(&saved, LightClient::clone(&light), self.id())?;
        }
        Ok(saved)
    }
}

/// Verifies a disclosure of one record or of a whole collection without a node. Check that each record's commitment,
/// writer and `current` are the ones that you expect.
///
/// # Errors
/// Fails with [`ErrorKind::Unverified`] if the file is not a valid disclosure from this collection.
pub fn verify_disclosure(
    file: &SavedProof,
    trusted: LightClient,
    collection: CollectionId,
) -> Result<Verified<Disclosed>, Error> {
    let unverified = |cause: &dyn std::fmt::Display| Error::new(ErrorKind::Unverified, cause);
    let Verified { value, height, timestamp_ms } =
        file.verify(trusted).map_err(|error| unverified(&error))?;
    let disclosed = file.disclosure().and_then(|_| Disclosed::deserialize(&value["disclosure"]).ok());
    let disclosed = disclosed.ok_or_else(|| unverified(&"the file is a proof, but not a disclosure"))?;
    if value["collection"] != json!(collection) {
        return Err(unverified(&format!("the disclosure is not from the collection {collection}")));
    }
    Ok(Verified { value: disclosed, height, timestamp_ms })
}
