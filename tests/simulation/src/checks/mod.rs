//! The checks that hold for every plan. They see only what a client or an operator can see.

pub(crate) mod access;
pub(crate) mod answers;
pub mod audit;
pub mod chain;
mod damage_reports;
pub(crate) mod events;
pub(crate) mod exits;
pub(crate) mod health;
pub mod history;
pub(crate) mod ledgers;
pub mod model;
pub mod observations;
mod pages;
pub(crate) mod proposals;
pub(crate) mod questions;
pub mod recovery;
mod repair;
pub(crate) mod retention;
