//! The block explorer that every Quorate node serves at `/explorer`.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! Pages are rendered on the server and are readable without scripts. All static files are compiled into the program, so
//! there is no front-end build and no request to another host.
//!
//! This crate opens no sockets. The node passes [`Pages`] to [`quorate_rpc::Server::bind`], which serves them behind the same
//! checks and limits as the API. The server does not depend on this crate, so a change of a page does not rebuild it.
//!
//! # How a request passes through
//!
//! 1. The API server checks the request's host, origin, token and rate.
//! 2. `routes.rs` selects a handler in `pages/`, which has one file per page. `extractors.rs` parses the path and query.
//! 3. The handler reads committed data from the ledger, and gets everything else from the API's handlers. It reaches
//!    both through the shared state in `context.rs`.
//! 4. The handler renders HTML with the building blocks in `components/`. If it fails with an `ExplorerError`, the
//!    visitor receives an error page with the matching HTTP status.
//! 5. `security_headers.rs` adds the content security policy. The templates already escape all text from the chain, so
//!    the policy is a second defence against script injection.
//!
//! A visitor whose credential is limited to some accounts gets only the pages that `routes.rs` lists for them.
//!
//! A page that shows contracts first collects their published ABIs with `contract_data/`, and renders with the resulting
//! `decoder.rs`.
//!
//! Some pages are *live*: the browser loads them again every second, and `assets/live.js` applies the differences.

mod account_names;
mod components;
mod context;
mod contract_data;
mod decoder;
mod demo_orders;
mod demo_transfers;
mod error;
mod extractors;
mod filters;
mod latest_transactions;
mod listing;
mod pages;
mod previous_chain;
mod routes;
mod security_headers;
mod statement_sums;
mod static_files;
mod token_transfers;
mod usual_asset;

pub use previous_chain::PreviousChain;
pub use routes::Pages;
