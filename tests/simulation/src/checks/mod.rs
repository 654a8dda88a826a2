//! The checks that hold for every plan. They see only what a client or an operator can see.

pub mod audit;
pub mod chain;
pub(crate) mod exits;
pub(crate) mod health;
pub(crate) mod ledgers;
pub mod model;
pub mod observations;
pub mod recovery;
mod repair;
