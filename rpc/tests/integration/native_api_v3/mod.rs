//! Tests of protocol version 3 (contracts and private data) in Quorate's own API, the explorer and account
//! statements, over a real socket and with a real EVM.

mod asset_tokens;
mod chain;
mod explorer;
mod explorer_contracts;
mod explorer_sources;
mod file_evidence;
mod movements;
mod operations;
mod private_lists;
mod private_network;
mod private_pages;
mod private_reports;
mod private_sql;
mod reads;
mod scripted_reports;
mod scripted_traces;
mod simulation;
mod source_comparison;
mod statements;
