//! The procedures of the manual, as operators carry them out while the workloads and faults go on.

mod backup;
mod clone;
pub(crate) mod damaged_node;
mod governance;
mod ledger_tools;
mod lost_disk;
mod membership;
pub mod new_keys;
mod parameters;
pub(crate) mod procedure;
pub(crate) mod protocol_version;
mod registry_settings;
mod remote_signer;
mod restart;
mod rotation;
mod state_sync;
mod storage_settings;
pub(crate) mod stranded_archive;
pub(crate) mod stranded_validator;
mod supervision;
mod upgrade;
mod vault_files;

use crate::activity::Kind;

#[rustfmt::skip]
pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<vault_files::LostVault>(),
    Kind::of::<vault_files::MismatchedVault>(),
    Kind::of::<restart::Restart>(),
    Kind::of::<rotation::Rotation>(),
    Kind::of::<remote_signer::RemoteSigner>(),
    Kind::of::<parameters::Parameters>(),
    Kind::of::<registry_settings::Limits>(),
    Kind::of::<membership::Membership>(),
    Kind::of::<supervision::ProactiveRecovery>(),
    Kind::of::<clone::ClonedValidator>(),
    Kind::of::<backup::Backup>(),
    Kind::of::<ledger_tools::RepairIndex>(),
    Kind::of::<ledger_tools::ReplaceLedger>(),
    Kind::of::<lost_disk::LostDisk>(),
    Kind::of::<state_sync::StateSync>(),
    Kind::of::<storage_settings::StorageSettings>(),
    Kind::of::<upgrade::Upgrade>(),
];
