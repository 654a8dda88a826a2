//! Connects to PostgreSQL with the settings of libpq, the library behind `psql`. Each setting is obeyed, or rejected by
//! its name. No error or description contains a password.
//!
//! ```text
//! URL or key=value ──syntax──► settings ◄── PG* variables
//!                                 │
//!                 server (hosts, tls, password_file) ──connect──► session
//! ```
//!
//! `docs/building/sql-index.md` lists the settings, and the cases in which the indexer differs from `psql`.

mod connect;
mod failure;
mod password_file;
mod server;
mod session;
mod settings;
mod syntax;
#[cfg(test)]
mod tests;
mod tls;

pub(crate) use server::Server;
pub(crate) use session::Session;
pub(crate) use settings::Environment;
pub(crate) use syntax::is_connection_string;
