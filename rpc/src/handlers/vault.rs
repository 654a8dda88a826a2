//! The calls that the node's vault (its store of private records) answers. Each checks the API token before
//! it looks at anything else.

use super::Api;
use crate::errors::{ApiError, ErrorKind};
use crate::private_access::PrivateRight;
use crate::vault_access::VaultAccess;
use quorate_rpc_types::private::{
    Fields, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet, PrivateImport,
    PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView, PrivateRecord,
    PrivateStatus, PrivateStatusView,
};
use quorate_types::{CollectionId, Height};
use serde_json::json;

impl Api {
    /// Returns the private data vault if the request's token has the given right in a collection of private
    /// records.
    pub(crate) fn vault_for(
        &self,
        right: PrivateRight,
        collection: CollectionId,
    ) -> Result<&dyn VaultAccess, ApiError> {
        self.private_grant.check(right, Some(collection))?;
        self.own_vault()
    }

    fn own_vault(&self) -> Result<&dyn VaultAccess, ApiError> {
        self.vault.get().map(Box::as_ref).ok_or_else(|| {
            let message = "this node has no vault. Use your organisation's node that has one, or add a [vault] table \
                           to this node's config.toml and restart it";
            ApiError::private(ErrorKind::NoVault, message, json!({}))
        })
    }

    /// Waits until a height is committed here, if one is given.
    pub(crate) async fn reach_optional(&self, height: Option<Height>) -> Result<(), ApiError> {
        self.reach(height.unwrap_or_default()).await
    }

    pub(crate) async fn private_put(self, call: PrivatePut) -> Result<PrivatePutView, ApiError> {
        let vault = self.vault_for(PrivateRight::Write, call.collection)?;
        self.reach_optional(call.min_height).await?;
        vault.put(call).await
    }

    pub(crate) async fn private_get(self, call: PrivateGet) -> Result<PrivateRecord, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection)?;
        self.reach_optional(call.min_height).await?;
        let (mut record, contents) = vault.get_contents(call).await?;
        record.fields = contents.as_ref().map(Fields::from);
        Ok(record)
    }

    pub(crate) async fn private_list(self, call: PrivateList) -> Result<PrivateListView, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection)?;
        self.reach_optional(call.min_height).await?;
        vault.list(call).await
    }

    pub(crate) async fn private_erase(self, call: PrivateErase) -> Result<PrivateEraseView, ApiError> {
        let vault = self.vault_for(PrivateRight::Erase, call.collection)?;
        self.reach_optional(call.min_height).await?;
        vault.erase(call).await
    }

    pub(crate) async fn private_export(self, call: PrivateExport) -> Result<PrivateExportView, ApiError> {
        self.vault_for(PrivateRight::Read, call.collection)?.export(call).await
    }

    pub(crate) async fn private_import(self, call: PrivateImport) -> Result<PrivateImportView, ApiError> {
        self.vault_for(PrivateRight::Write, call.collection)?.import(call).await
    }

    pub(crate) async fn private_status(self, call: PrivateStatus) -> Result<PrivateStatusView, ApiError> {
        let visible = self.private_grant.check(PrivateRight::Read, call.collection)?.clone();
        self.own_vault()?.status(call, visible).await
    }
}
