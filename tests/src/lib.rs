//! Shared test infrastructure of the workspace: a simulated network of consensus cores, scripted schedules,
//! and damaged ledgers.

#[cfg(not(debug_assertions))]
compile_error!(
    "these tests inject bugs, which needs debug assertions. Use --profile optimised instead of --release"
);

pub mod bases;
mod conformance;
pub mod damage;
mod forge;
pub mod fuzz;
pub mod schedule;
pub mod sim;
mod slot;
