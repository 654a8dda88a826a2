//! Shared test infrastructure of the workspace: a simulated network of consensus cores, scripted schedules,
//! and storage faults.

pub mod artifacts;
pub mod bases;
mod conformance;
pub mod damage;
mod forge;
pub mod fuzz;
pub mod schedule;
pub mod sim;
mod slot;
