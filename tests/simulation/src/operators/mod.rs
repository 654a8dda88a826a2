//! The procedures of the manual, as operators carry them out while the workloads and faults go on.

mod clone;
mod governance;
mod membership;
pub mod new_keys;
mod parameters;
mod procedure;
mod restart;
mod rotation;
mod supervision;
mod vault_files;

use crate::activity::Kind;

#[rustfmt::skip]
pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<vault_files::LostVault>(),
    Kind::of::<vault_files::MismatchedVault>(),
    Kind::of::<restart::Restart>(),
    Kind::of::<rotation::Rotation>(),
    Kind::of::<parameters::Parameters>(),
    Kind::of::<membership::Membership>(),
    Kind::of::<supervision::ProactiveRecovery>(),
    Kind::of::<clone::ClonedValidator>(),
];
