//! The interface through which the API reaches the node's vault, because this crate does not link the vault's network.

use crate::errors::ApiError;
use crate::private_access::Collections;
use futures::future::BoxFuture;
use quorate_rpc_types::private::{
    CollectionStatus, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet,
    PrivateImport, PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView,
    PrivateRecord, PrivateStatus, PrivateStatusView,
};
use quorate_types::private::Contents;
use quorate_types::{CollectionId, OrganisationId};
use std::fmt::Debug;

/// The future response of a vault.
pub type VaultAnswer<'a, T> = BoxFuture<'a, Result<T, ApiError>>;

/// An organisation's vault. The server checks tokens and waits for `min_height`, and the vault limits its own time and
/// queues. No error may contain a field's name or value.
pub trait VaultAccess: Debug + Send + Sync {
    /// Returns the organisation to which the vault belongs.
    fn organisation(&self) -> OrganisationId;

    /// Stores a record in enough members' vaults, and returns the step that commits it.
    fn put(&self, call: PrivatePut) -> VaultAnswer<'_, PrivatePutView>;

    /// Returns a record without its fields, and its contents if the vault serves them.
    fn get_contents(&self, call: PrivateGet) -> VaultAnswer<'_, (PrivateRecord, Option<Contents>)>;

    /// Returns a page of a collection's records, or of those that match a search.
    fn list(&self, call: PrivateList) -> VaultAnswer<'_, PrivateListView>;

    /// Gives the organisation's consent to an erasure, and returns the step once enough members have agreed.
    fn erase(&self, call: PrivateErase) -> VaultAnswer<'_, PrivateEraseView>;

    /// Returns a page of a collection's records with their seeds.
    fn export(&self, call: PrivateExport) -> VaultAnswer<'_, PrivateExportView>;

    /// Restores exported records.
    fn import(&self, call: PrivateImport) -> VaultAnswer<'_, PrivateImportView>;

    /// Returns the vault's state, and the members' reports for the collections in `visible`.
    fn status(&self, call: PrivateStatus, visible: Collections) -> VaultAnswer<'_, PrivateStatusView>;

    /// Returns a collection's state as of the vault's last poll, without waiting.
    fn last_status(&self, collection: CollectionId) -> Option<CollectionStatus>;

    /// Returns the vault's problems as sentences for the node's health report, without waiting.
    fn notes(&self) -> Vec<String>;
}
