//! The API token that all nodes require if the plan says so, and the clients that send it.

use super::node::{Node, REQUEST_TIMEOUT};
use super::programs::{LOGS, run_as_client};
use crate::Result;
use quorate_rpc_client::{Access, Client};
use quorate_sdk::ClientBuilder;
use std::fs;
use std::sync::OnceLock;

/// The name of the file with a node's tokens.
pub const FILE: &str = "tokens.toml";
/// The directory in which the token is created.
const HOME: &str = "/tmp/tokens";

static TOKEN: OnceLock<String> = OnceLock::new();

/// Creates the token. Every node that is created later requires it.
pub(super) fn create() -> Result {
    [HOME, LOGS].into_iter().try_for_each(fs::create_dir_all)?;
    let mut added = run_as_client(&format!("token add all --home {HOME} --read --submit"))?;
    Ok(TOKEN.set(serde_json::from_value(added["token"].take())?)?)
}

/// Gives a new node its file of tokens, if the nodes require one.
pub(super) fn install(node: &Node) -> Result {
    if token().is_some() {
        node.write_file(FILE, &fs::read_to_string(format!("{HOME}/{FILE}"))?)?;
    }
    Ok(())
}

/// Returns the token, if the nodes require one.
pub fn token() -> Option<&'static str> {
    TOKEN.get().map(String::as_str)
}

/// Returns the value of the header `Authorization`, if the nodes require a token.
pub fn authorization() -> Option<String> {
    token().map(|token| format!("Bearer {token}"))
}

/// Returns a blocking client of one port of a node.
pub fn client(url: &str) -> Result<Client> {
    let access = Access { token: token().map(str::to_owned), ..Access::default() };
    Ok(Client::with_access(url, access)?.within(REQUEST_TIMEOUT)?)
}

/// Prepares an SDK client of these nodes.
pub fn sdk(urls: impl IntoIterator<Item = String>) -> ClientBuilder {
    token().into_iter().fold(quorate_sdk::Client::builder(urls), ClientBuilder::token)
}
