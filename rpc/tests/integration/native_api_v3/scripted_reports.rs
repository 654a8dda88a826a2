//! A mock private data vault that has only the results of its last poll of the other members' vaults. Any
//! request to it fails the page that sends it.

use quorate_access::Collections;
use quorate_rpc::{VaultAccess, VaultAnswer};
use quorate_rpc_types::private::{
    CollectionStatus, PrivateErase, PrivateEraseView, PrivateExport, PrivateExportView, PrivateGet,
    PrivateImport, PrivateImportView, PrivateList, PrivateListView, PrivatePut, PrivatePutView,
    PrivateRecord, PrivateStatus, PrivateStatusView,
};
use quorate_types::private::Contents;
use quorate_types::{CollectionId, OrganisationId};

#[derive(Debug)]
pub(crate) struct ScriptedReports {
    pub(crate) organisation: OrganisationId,
    pub(crate) status: Option<CollectionStatus>,
}

fn forbidden() -> ! {
    panic!("the explorer must not send requests to the vault")
}

impl VaultAccess for ScriptedReports {
    fn organisation(&self) -> OrganisationId {
        self.organisation
    }

    fn last_status(&self, collection: CollectionId) -> Option<CollectionStatus> {
        self.status.clone().filter(|status| status.collection == collection)
    }

    fn notes(&self) -> Vec<String> {
        Vec::new()
    }

    fn put(&self, _: PrivatePut) -> VaultAnswer<'_, PrivatePutView> {
        forbidden()
    }

    fn get_contents(&self, _: PrivateGet) -> VaultAnswer<'_, (PrivateRecord, Option<Contents>)> {
        forbidden()
    }

    fn list(&self, _: PrivateList) -> VaultAnswer<'_, PrivateListView> {
        forbidden()
    }

    fn erase(&self, _: PrivateErase) -> VaultAnswer<'_, PrivateEraseView> {
        forbidden()
    }

    fn export(&self, _: PrivateExport) -> VaultAnswer<'_, PrivateExportView> {
        forbidden()
    }

    fn import(&self, _: PrivateImport) -> VaultAnswer<'_, PrivateImportView> {
        forbidden()
    }

    fn status(&self, _: PrivateStatus, _: Collections) -> VaultAnswer<'_, PrivateStatusView> {
        forbidden()
    }
}
