//! The rules of protocol version 4, as `docs/internals/version-4.md` states them.
//!
//! `steps` builds instructions without the node's encoders, `parties` sends them, and `verdict` names their outcome.

mod activation;
mod code_loading;
mod consent;
mod holds;
mod limit_settings;
mod moves;
mod office;
mod organisations;
mod parties;
mod payouts;
mod permit;
mod powers;
mod random;
mod registry;
mod services;
mod settings;
mod setup;
mod steps;
mod verdict;
mod write_back;

/// The helpers that all these tests use.
mod prelude {
    pub(super) use super::parties::{Party::*, *};
    pub(super) use super::setup::*;
    pub(super) use super::steps::*;
    pub(super) use super::verdict::*;
    pub(super) use crate::token::*;
    pub(super) use crate::world::*;
    pub(super) use quorate_types::contracts::*;
    pub(super) use quorate_types::parameters::Parameters;
    pub(super) use quorate_types::receipt::Event;
    pub(super) use quorate_types::state::*;
    pub(super) use quorate_types::*;
}
