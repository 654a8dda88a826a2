//! Reads the data of the contract pages: code, creators, published ABIs and sources, logs and token
//! descriptions.
//!
//! Anybody can deploy, publish and emit logs, so every function here does a bounded amount of work per request.

pub(crate) mod code;
pub(crate) mod history;
pub(crate) mod holdings;
pub(crate) mod listed_abis;
pub(crate) mod publications;
pub(crate) mod tokens;
