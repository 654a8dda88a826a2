//! Shared test infrastructure of the workspace: a simulated network of consensus cores, scripted schedules,
//! and simulated power loss.

pub mod artifacts;
pub mod bases;
mod conformance;
pub mod damage;
mod forge;
pub mod fuzz;
pub mod power_loss;
pub mod schedule;
pub mod sim;
mod slot;
