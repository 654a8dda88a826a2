//! Tests that need no `quorate` binary. Those that do are in `../network/`.
//!
//! - Consensus in the simulator: `sim`, `byzantine`, `enumerate`, `known`, `mutations`, `schedules` and `fire`.
//! - The tie between the protocol's model and the code: `model`.
//! - The consensus library over sockets: `service`.
//! - Storage faults: `bases` (state snapshots), `damage`, `full_disk`, `power_loss` and `store_migration`.
//! - The fuzz targets on their corpora: `fuzz`.
//! - The manual and its tables, compared with the code: `architecture`, `docs` and `tables`.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod architecture;
mod bases;
mod byzantine;
mod damage;
mod docs;
mod enumerate;
mod fire;
mod full_disk;
mod fuzz;
mod known;
mod model;
mod mutations;
mod power_loss;
mod schedules;
mod service;
mod sim;
mod simulated_host;
mod store_migration;
mod tables;
