//! The message that is printed when the devnet is ready.

use crate::directory::DevnetDirectory;
use crate::keys_and_genesis::BALANCE;
use crate::manifest::Manifest;
use crate::paths::account_path;
use crate::private_data::{DemoOrganisation, PrivateSetup, token_path};
use quorate_platform::output::quoted;

/// Returns the shell command that runs this program again, which is `cargo run` if Cargo started it.
pub fn program() -> String {
    if std::env::var_os("CARGO").is_some() && std::env::var_os("CARGO_MANIFEST_DIR").is_some() {
        let release = if cfg!(debug_assertions) { "" } else { " --release" };
        return format!("cargo run{release} --");
    }
    std::env::current_exe().map_or_else(|_| "quorate".to_owned(), |path| quoted(&path))
}

/// Returns the message with the devnet's addresses, an account and a sample command. Its last line starts
/// with `ready`.
pub(crate) fn ready(manifest: &Manifest, directory: &DevnetDirectory) -> String {
    let mut lines = vec![String::new()];
    lines.extend(for_ethereum_tools(manifest));
    if let Some(first) = manifest.validators.first() {
        lines.push(format!("explorer   {}/explorer", first.rpc));
    }
    for validator in &manifest.validators {
        lines.push(format!("rpc        {}  ({})", validator.rpc, validator.name));
    }
    for account in &manifest.accounts {
        lines.push(format!(
            "account    {}  ({}, given {BALANCE} at genesis)",
            account.address.bech32m(),
            account.name
        ));
    }
    if let Some(setup) = &manifest.private {
        lines.extend(for_private_data(setup, directory));
    } else if let Some(command) = transfer(manifest, directory) {
        let hint = "To send a first payment, run this command in another terminal:".to_owned();
        lines.extend([String::new(), hint, format!("  {command}"), String::new()]);
    }
    let chain = manifest.chain_id;
    lines.push(match manifest.validators.len() {
        1 => format!("ready: one validator of chain {chain}; Ctrl-C stops it"),
        count => format!("ready: {count} validators of chain {chain}; Ctrl-C stops them"),
    });
    lines.join("\n")
}

/// Returns the lines with the funded wallets, the EVM chain id and the URLs, if the devnet serves the Ethereum API.
fn for_ethereum_tools(manifest: &Manifest) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(ethereum) = manifest.ethereum.as_ref().filter(|ethereum| ethereum.url.is_some()) {
        lines.push("Ethereum accounts with 10000 ether each. Their private keys are public, so use them only for tests:".to_owned());
        for (index, wallet) in ethereum.accounts.iter().enumerate() {
            lines.push(format!("{index:>4}  {}  {}", wallet.address.checksummed(), wallet.private_key));
        }
        lines.push(String::new());
        lines.push(format!("mnemonic   {}", ethereum.mnemonic));
        lines.push(format!("contracts  {}, with EVM chain id {}", ethereum.contracts, ethereum.chain_id));
    }
    for validator in &manifest.validators {
        lines.extend(validator.ethereum.iter().map(|url| format!("ethereum   {url}  ({})", validator.name)));
    }
    lines
}

/// Returns the lines with the private data vaults and their collection, and three commands that show who can
/// read a record.
fn for_private_data(setup: &PrivateSetup, directory: &DevnetDirectory) -> Vec<String> {
    let [seller, buyer, outsider] = &setup.organisations[..] else { return Vec::new() };
    let PrivateSetup { collection, collection_name, .. } = setup;
    let vault =
        |one: &DemoOrganisation| format!("vault      {}  ({}, organisation {})", one.rpc, one.name, one.id);
    let command = |one: &DemoOrganisation, arguments: String| {
        let token = quoted(&token_path(&directory.given, &one.name));
        format!("  QUORATE_VAULT_TOKEN=$(cat {token}) {} private {arguments} --rpc {}", program(), one.rpc)
    };
    let key = quoted(&account_path(&directory.given, &seller.name));
    let mut lines: Vec<_> = setup.organisations.iter().map(vault).collect();
    lines.extend([
        format!("collection {collection}  ({collection_name}, shared by the seller and the buyer)"),
        String::new(),
        "To write a private record as the seller, run this command in another terminal:".to_owned(),
        command(seller, format!("put {collection} item=bolts price=120 --key {key}")),
        "The buyer can read it:".to_owned(),
        command(buyer, format!("list {collection}")),
        "The outsider cannot:".to_owned(),
        command(outsider, format!("list {collection}")),
        String::new(),
    ]);
    lines
}

/// Returns a sample transfer command that the user can paste. Its paths use the directory as it was given on
/// the command line.
fn transfer(manifest: &Manifest, directory: &DevnetDirectory) -> Option<String> {
    let [from, to] = manifest.accounts.first_chunk()?;
    let key = account_path(&directory.given, &from.name);
    let rpc = &manifest.validators.first()?.rpc;
    Some(format!(
        "{} tx transfer --key {} --to {} --amount 5 --rpc {rpc}",
        program(),
        quoted(&key),
        to.address.bech32m()
    ))
}

/// Returns the command that restarts a validator.
pub(crate) fn restart(directory: &DevnetDirectory, index: u16) -> String {
    format!("{} devnet --dir {} --restart {index}", program(), quoted(&directory.given))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    #[test]
    fn paths_can_be_pasted() {
        assert_eq!(quoted(Path::new(".quorate/devnet")), ".quorate/devnet");
        assert_eq!(quoted(Path::new("/my net/it's")), r"'/my net/it'\''s'");
    }
}
