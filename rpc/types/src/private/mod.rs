//! Methods for private data.
//!
//! The methods whose names start with `private_` are answered by the node's vault (its off-chain store of
//! private records), and need an API token that names the records' collection. They write, read, search,
//! erase, export and import records, and report the state of the members' vaults.

mod archive;
mod checks;
mod collection_list;
mod collections;
mod disclose;
mod disclosure;
mod fields;
mod records;
mod status;

pub use archive::{
    ExportedRecord, IMPORT_RECORDS_MAX, ImportOutcome, PrivateExport, PrivateExportView, PrivateImport,
    PrivateImportView,
};
pub use checks::is_confidential_url;
pub use collection_list::{CollectionRow, ListCollections};
pub use collections::{
    COLLECTION_PAGE_MAX, CollectionOf, CollectionRecord, CollectionRecords, CollectionView, RecordView,
    RecordsView, VaultsOf, VaultsView,
};
pub use disclose::{
    ChosenFields, OPEN_RECORDS_MAX, PrivateDisclose, PrivateDiscloseView, PrivateOpen, PrivateOpenView,
    UnopenedRecord,
};
pub use disclosure::{
    CommittingTransaction, DISCLOSURE_BYTES_MAX, Disclosed, DisclosedField, DisclosedRecord, Disclosure,
    OpenedRecord, SaltedField, resembles_disclosure,
};
pub use fields::{FieldValue, Fields};
pub use records::{
    PRIVATE_PAGE_MAX, PendingRecord, PrivateErase, PrivateEraseView, PrivateGet, PrivateList,
    PrivateListView, PrivatePut, PrivatePutView, PrivateRecord, RecordState, SilentMember, UnexaminedRecord,
};
pub use status::{CollectionStatus, MemberVault, PrivateStatus, PrivateStatusView, VaultReport};
