//! The interface through which the API reaches the node's vault (its store of private records), because this
//! crate does not link the vault's network.

use crate::errors::ApiError;
use futures::future::BoxFuture;
use quorate_access::Collections;
use quorate_rpc_types::private::{
    CollectionStatus, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet,
    PrivateImport, PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView,
    PrivateRecord, PrivateStatus, PrivateStatusView,
};
use quorate_types::private::Contents;
use quorate_types::{CollectionId, OrganisationId};
use std::fmt::Debug;

/// The future response of a private data vault.
pub type VaultAnswer<'a, T> = BoxFuture<'a, Result<T, ApiError>>;

/// An organisation's vault, which stores its private records off the chain. The server checks API tokens and
/// waits for `min_height`, and the vault limits its own time and queues. No error may contain a field's name
/// or value.
pub trait VaultAccess: Debug + Send + Sync {
    /// Returns the organisation to which the private data vault belongs.
    fn organisation(&self) -> OrganisationId;

    /// Stores a private record in the vaults of enough of its collection's members, and returns the
    /// transaction step (instruction) that commits it.
    fn put(&self, call: PrivatePut) -> VaultAnswer<'_, PrivatePutView>;

    /// Returns the metadata of a private record, and its contents if the vault serves them.
    fn get_contents(&self, call: PrivateGet) -> VaultAnswer<'_, (PrivateRecord, Option<Contents>)>;

    /// Returns a page of a private data collection's records, or of those that match a search.
    fn list(&self, call: PrivateList) -> VaultAnswer<'_, PrivateListView>;

    /// Gives the organisation's consent to erase a private record. Returns the transaction step (instruction)
    /// that erases it once enough of the collection's members have agreed.
    fn erase(&self, call: PrivateErase) -> VaultAnswer<'_, PrivateEraseView>;

    /// Returns a page of a private data collection's records with their seeds (the secrets from which their
    /// fields' salts derive), for a backup.
    fn export(&self, call: PrivateExport) -> VaultAnswer<'_, PrivateExportView>;

    /// Restores exported private records.
    fn import(&self, call: PrivateImport) -> VaultAnswer<'_, PrivateImportView>;

    /// Returns the private data vault's state, and the status reports of the member organisations' vaults for
    /// the collections in `visible`.
    fn status(&self, call: PrivateStatus, visible: Collections) -> VaultAnswer<'_, PrivateStatusView>;

    /// Returns a private data collection's state as of the vault's last poll of the other members, without
    /// waiting.
    fn last_status(&self, collection: CollectionId) -> Option<CollectionStatus>;

    /// Returns the private data vault's problems as sentences for the node's health report, without waiting.
    fn notes(&self) -> Vec<String>;
}
