//! The effect of each instruction on the state. `dispatch` passes an instruction to the module of its subject.

mod accounts;
mod admins;
mod asset_changes;
mod assets;
pub(crate) mod consent;
pub(crate) mod contract_steps;
mod controls;
mod data;
pub(crate) mod dispatch;
pub(crate) mod governance_proposals;
mod links;
pub(crate) mod native_calls;
pub(crate) mod permission;
mod private_steps;
pub(crate) mod registry_calls;
pub(crate) mod service_calls;
mod slots;
pub(crate) mod wallets;
mod write_back;
