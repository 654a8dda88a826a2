//! The calls that the node's vault (its store of private records) answers. Each checks the API token before
//! it looks at anything else, and returns no record before the audit log has its entry.

use super::Api;
use crate::errors::{ApiError, ErrorKind};
use crate::vault_access::VaultAccess;
use quorate_access::PrivateRight;
use quorate_access::audit::Event;
use quorate_rpc_types::private::{
    Fields, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet, PrivateImport,
    PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView, PrivateRecord,
    PrivateStatus, PrivateStatusView,
};
use quorate_types::{CollectionId, Commitment, Height};
use serde_json::json;

/// Creates the audit event for the use of these records of a collection.
pub(super) fn usage_event(
    name: &'static str,
    collection: CollectionId,
    records: impl IntoIterator<Item = Commitment>,
) -> Event {
    Event::new(name).with("collection", collection).with("records", Vec::from_iter(records))
}

impl Api {
    /// Records what the request's client does with private records. The call must fail if this does.
    pub(super) async fn audit(&self, event: Event) -> Result<(), ApiError> {
        let recorded = self.monitor.record(event.by(&self.actor)).await;
        recorded.map_err(|error| ApiError::private(ErrorKind::VaultFailed, error.to_string(), json!({})))
    }

    /// Returns the private data vault if the request's token has the given right in a collection of private
    /// records. It first waits until `min_height` is committed here.
    pub(super) async fn vault_for(
        &self,
        right: PrivateRight,
        collection: CollectionId,
        min_height: Option<Height>,
    ) -> Result<&dyn VaultAccess, ApiError> {
        self.private_grant.check(right, Some(collection))?;
        let vault = self.own_vault()?;
        self.wait_for_height(min_height.unwrap_or_default()).await?;
        Ok(vault)
    }

    fn own_vault(&self) -> Result<&dyn VaultAccess, ApiError> {
        self.sources.vault.as_deref().ok_or_else(|| {
            let message = "this node has no vault. Use your organisation's node that has one, or add a [vault] table \
                           to this node's config.toml and restart it";
            ApiError::private(ErrorKind::NoVault, message, json!({}))
        })
    }

    pub(crate) async fn private_put(self, call: PrivatePut) -> Result<PrivatePutView, ApiError> {
        let vault = self.vault_for(PrivateRight::Write, call.collection, call.min_height).await?;
        let collection = call.collection;
        let view = vault.put(call).await?;
        // Auditing afterwards is safe, because only the transaction step in the response can commit the record.
        self.audit(usage_event("private_write", collection, [view.commitment])).await?;
        Ok(view)
    }

    pub(crate) async fn private_get(self, call: PrivateGet) -> Result<PrivateRecord, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection, call.min_height).await?;
        let collection = call.collection;
        let (mut record, contents) = vault.get_contents(call).await?;
        let read = contents.is_some().then_some(record.commitment);
        self.audit(usage_event("private_read", collection, read)).await?;
        record.fields = contents.as_ref().map(Fields::from);
        Ok(record)
    }

    pub(crate) async fn private_list(self, call: PrivateList) -> Result<PrivateListView, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection, call.min_height).await?;
        let name = if call.matching.is_some() { "private_search" } else { "private_list" };
        let collection = call.collection;
        let view = vault.list(call).await?;
        let read = view.records.iter().filter(|record| record.fields.is_some());
        let read: Vec<_> = read.map(|record| record.commitment).collect();
        self.audit(usage_event(name, collection, read)).await?;
        Ok(view)
    }

    pub(crate) async fn private_erase(self, call: PrivateErase) -> Result<PrivateEraseView, ApiError> {
        let vault = self.vault_for(PrivateRight::Erase, call.collection, call.min_height).await?;
        let event = usage_event("private_erase", call.collection, [call.commitment]);
        self.audit(event.with("own_copy", call.own_copy)).await?;
        vault.erase(call).await
    }

    pub(crate) async fn private_export(self, call: PrivateExport) -> Result<PrivateExportView, ApiError> {
        let collection = call.collection;
        let view = self.vault_for(PrivateRight::Read, collection, None).await?.export(call).await?;
        let exported: Vec<_> = view.records.iter().map(|record| record.commitment).collect();
        self.audit(usage_event("private_export", collection, exported)).await?;
        Ok(view)
    }

    pub(crate) async fn private_import(self, call: PrivateImport) -> Result<PrivateImportView, ApiError> {
        let vault = self.vault_for(PrivateRight::Write, call.collection, None).await?;
        let imported: Vec<_> = call.records.iter().map(|record| record.commitment).collect();
        self.audit(usage_event("private_import", call.collection, imported)).await?;
        vault.import(call).await
    }

    pub(crate) async fn private_status(self, call: PrivateStatus) -> Result<PrivateStatusView, ApiError> {
        let visible = self.private_grant.check(PrivateRight::Read, call.collection)?.clone();
        self.own_vault()?.status(call, visible).await
    }
}
