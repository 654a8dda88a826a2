//! Gives the API access to the vault (the node's store of private records), and converts the vault's errors.

use super::notes::notes;
use quorate_access::Collections;
use quorate_rpc::{ApiError, ErrorKind, VaultAccess, VaultAnswer};
use quorate_rpc_client::types::private::{
    CollectionStatus, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet,
    PrivateImport, PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView,
    PrivateRecord, PrivateStatus, PrivateStatusView,
};
use quorate_types::private::{CONTENTS_BYTES_MAX, Contents, ContentsError};
use quorate_types::{CollectionId, OrganisationId, Rejection};
use quorate_vault::{Vault, VaultError, VaultMetrics};
use serde_json::json;

/// The node's vault (its store of private records), or the reason why it did not start.
#[derive(Clone, Debug)]
pub(crate) struct NodeVault {
    pub(super) organisation: OrganisationId,
    pub(super) vault: Result<Vault, VaultError>,
}

impl NodeVault {
    pub(super) fn figures(&self) -> VaultMetrics {
        self.vault.as_ref().map(Vault::figures).unwrap_or_default()
    }

    fn ask<'a, T, F>(&'a self, call: impl FnOnce(&'a Vault) -> F) -> VaultAnswer<'a, T>
    where
        F: Future<Output = Result<T, VaultError>> + Send + 'a,
    {
        let answer = self.vault.as_ref().map(call);
        Box::pin(async move { answer.map_err(api_error)?.await.map_err(|error| api_error(&error)) })
    }
}

impl VaultAccess for NodeVault {
    fn organisation(&self) -> OrganisationId {
        self.organisation
    }

    fn put(&self, call: PrivatePut) -> VaultAnswer<'_, PrivatePutView> {
        self.ask(|vault| vault.put(call))
    }

    fn get_contents(&self, call: PrivateGet) -> VaultAnswer<'_, (PrivateRecord, Option<Contents>)> {
        self.ask(|vault| vault.get_contents(call))
    }

    fn list(&self, call: PrivateList) -> VaultAnswer<'_, PrivateListView> {
        self.ask(|vault| vault.list(call))
    }

    fn erase(&self, call: PrivateErase) -> VaultAnswer<'_, PrivateEraseView> {
        self.ask(|vault| vault.erase(call))
    }

    fn export(&self, call: PrivateExport) -> VaultAnswer<'_, PrivateExportView> {
        self.ask(|vault| vault.export(call))
    }

    fn import(&self, call: PrivateImport) -> VaultAnswer<'_, PrivateImportView> {
        self.ask(|vault| vault.import(call))
    }

    fn status(&self, call: PrivateStatus, visible: Collections) -> VaultAnswer<'_, PrivateStatusView> {
        self.ask(|vault| vault.status(call, move |collection| visible.contains(collection)))
    }

    fn last_status(&self, collection: CollectionId) -> Option<CollectionStatus> {
        self.vault.as_ref().ok()?.last_status(collection)
    }

    fn notes(&self) -> Vec<String> {
        match &self.vault {
            Ok(vault) => notes(&vault.figures()),
            Err(_) => vec!["This node's vault could not start. The node's log gives the cause.".to_owned()],
        }
    }
}

fn api_error(error: &VaultError) -> ApiError {
    use VaultError as E;
    let (kind, data) = match error {
        E::Contents(ContentsError::TooLarge(bytes)) => {
            (ErrorKind::RecordTooLarge, json!({ "bytes": bytes, "max_bytes": CONTENTS_BYTES_MAX }))
        }
        E::Contents(_) | E::Invalid(_) => return ApiError::BadParameters(error.to_string()),
        E::Busy => return Rejection::Busy.into(),
        E::UnknownCollection(id) => (ErrorKind::UnknownCollection, json!({ "collection": id })),
        E::NotMember(id) => (ErrorKind::NotMember, json!({ "collection": id })),
        E::NotWriter(id) => (ErrorKind::NotWriter, json!({ "collection": id })),
        E::TermsNotSigned(id) => (ErrorKind::TermsNotSigned, json!({ "collection": id })),
        E::KeyNotPublished(key) => (ErrorKind::KeyNotPublished, json!({ "key": key })),
        E::Frozen => (ErrorKind::OrganisationFrozen, json!({})),
        E::Record { commitment, state } => {
            (ErrorKind::RecordUnavailable, json!({ "commitment": commitment, "state": state }))
        }
        E::Replaced(commitment) => (ErrorKind::RecordReplaced, json!({ "commitment": commitment })),
        E::TooFewCopies { stored, needed, silent } => {
            (ErrorKind::TooFewCopies, json!({ "stored": stored, "needed": needed, "silent": silent }))
        }
        E::StorageLimit(writer, limit) => {
            (ErrorKind::VaultFull, json!({ "organisation": writer, "limit": limit }))
        }
        E::DiskFull => (ErrorKind::VaultFull, json!({ "limit": "disk_reserve_bytes" })),
        E::CatchingUp => (ErrorKind::VaultCatchingUp, json!({ "retry_after": 1 })),
        _ => (ErrorKind::VaultFailed, json!({})),
    };
    ApiError::private(kind, error.to_string(), data)
}
