//! `quorate private vaults`: signs, publishes and shows an organisation's vault descriptor, which lists the
//! keys and addresses of its private data vaults.

use super::chain_state::{ChainState, check_descriptor};
use super::signing::{SenderArgs, identity_key};
use crate::cli::query;
use crate::cli::terminal::confirm;
use crate::cli::tx::bad;
use crate::error::CliError;
use clap::{ArgGroup, Args, Subcommand};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_out, read_json, write_out};
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::private::{VaultsOf, VaultsView};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::check_registrable;
use quorate_types::private::{VAULT_KEYS_MAX, VaultAddress, VaultDescriptor};
use quorate_types::text::shown;
use quorate_types::{ChainId, Instruction, OrganisationId, PublicKey, Signature};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::net::SocketAddr;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum VaultsCommand {
    /// Sign and publish the keys and addresses of your vaults.
    ///
    /// The list of an organisation's vaults is its vault descriptor. A key that is left out is revoked. To rotate a key,
    /// --remove the old one and --add the new one in one command, and then restart the node with the new key file.
    ///
    /// If --add or --remove keeps a key of the current list, you must confirm the complete new list, because a node could
    /// return an old list with a key that you have revoked.
    ///
    /// If the identity key is on a machine without a network, pass --offline and --out there. Then publish the file with
    /// `quorate private vaults submit`.
    Set(Box<SetArgs>),
    /// Publish a vault descriptor that was signed on another machine.
    Submit {
        /// The file that `quorate private vaults set --out` has written.
        #[arg(requires = "keys")]
        file: PathBuf,
        #[command(flatten)]
        sender: SenderArgs,
        #[command(flatten)]
        chain: ChainState,
    },
    /// Show the keys and addresses of an organisation's vaults.
    Show {
        /// The organisation's id.
        organisation: OrganisationId,
        #[command(flatten)]
        chain: ChainState,
    },
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("change").required(true).multiple(true))]
#[command(group = ArgGroup::new("destination").required(true).args(["keys", "out"]))]
pub(crate) struct SetArgs {
    /// The file with your organisation's identity key. For a validator's organisation, it is the validator's identity key.
    #[arg(long, value_name = "FILE")]
    identity: PathBuf,
    /// Replace your organisation's list of vaults on the chain with the given ones. Repeat the option for up
    /// to 4 vaults.
    #[arg(long, value_name = "KEY@HOST:PORT", value_parser = vault, group = "change", conflicts_with_all = ["add", "remove"])]
    vault: Vec<VaultAddress>,
    /// Add a vault to your organisation's list of vaults on the chain, or change its address if its key is
    /// already listed.
    #[arg(long, value_name = "KEY@HOST:PORT", value_parser = vault, group = "change")]
    add: Vec<VaultAddress>,
    /// Revoke a vault's key by removing it from your organisation's list of vaults on the chain.
    #[arg(long, value_name = "KEY", group = "change")]
    remove: Vec<PublicKey>,
    /// Revoke all keys, which cuts off all vaults of the organisation.
    #[arg(long, group = "change", conflicts_with_all = ["vault", "add", "remove"])]
    revoke_all: bool,
    /// The descriptor's serial number, which must exceed the current one [default: the time in Unix milliseconds].
    #[arg(long, value_name = "N", value_parser = serial)]
    serial: Option<u64>,
    /// With --add or --remove, keep your organisation's other vault keys without asking for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// Write the signed descriptor to this file instead of publishing it.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Contact no node. You must then give the complete list of vaults, the serial number and the chain id.
    #[arg(long, requires_all = ["out", "serial", "chain_id"], conflicts_with_all = ["add", "remove", "keys"])]
    offline: bool,
    /// The id of the chain for which the descriptor is signed [default: the node's chain].
    #[arg(long, value_name = "ID")]
    chain_id: Option<ChainId>,
    #[command(flatten)]
    sender: SenderArgs,
    #[command(flatten)]
    chain: ChainState,
}

/// An organisation's signed list of its private data vaults, as a file that travels from the offline identity
/// key to a machine with a node.
#[derive(Debug, Serialize, Deserialize)]
struct DescriptorFile {
    chain_id: ChainId,
    descriptor: VaultDescriptor,
    signature: Signature,
}

pub(super) fn run(command: &VaultsCommand, output: Output) -> Result<(), CliError> {
    match command {
        VaultsCommand::Set(args) => set(args, output),
        VaultsCommand::Submit { file: path, sender, chain } => {
            let file: DescriptorFile = read_json(path, FileKind::VAULT_DESCRIPTOR)?;
            if !file.descriptor.verify(file.chain_id, &file.signature) {
                let problem = "the signature does not match the descriptor, so the file was changed after signing. Sign a \
                               new one with `quorate private vaults set`";
                return Err(CliError::in_file(path, problem));
            }
            chain.chain_id(Some(file.chain_id), "the file")?;
            compare(
                chain.vaults(file.chain_id, file.descriptor.organisation)?.as_ref(),
                &file.descriptor,
                output,
            )?;
            publish(file, sender, false, chain, output)
        }
        VaultsCommand::Show { organisation, chain } => {
            let chain_id = chain.chain_id(None, "the node")?;
            let check = |view: &VaultsView| check_descriptor(view, chain_id, *organisation);
            let text = |view: &VaultsView| described(&view.descriptor, chain.label(*organisation));
            query::checked_state(
                &chain.node,
                &chain.trust,
                &VaultsOf::new(*organisation),
                check,
                text,
                output,
            )
        }
    }
}

fn set(args: &SetArgs, output: Output) -> Result<(), CliError> {
    args.out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let identity = identity_key(&args.identity, &args.sender.unlocking)?;
    let organisation = OrganisationId(identity.public().0);
    let (chain_id, current) = match args.chain_id.filter(|_| args.offline) {
        Some(chain_id) => (chain_id, None),
        None => {
            let chain_id = args.chain.chain_id(args.chain_id, "--chain-id")?;
            args.chain.check_organisation(organisation).map_err(|error| match error {
                CliError::Usage(cause) => CliError::Usage(format!(
                    "{cause}. Also check --identity, which must be an identity key, not an account key"
                )),
                error => error,
            })?;
            (chain_id, args.chain.vaults(chain_id, organisation)?)
        }
    };
    // The clock makes the serial exceed that of every earlier descriptor, even one that was signed but is not on the chain.
    let next_serial = current.as_ref().map_or(1, |current| current.serial.saturating_add(1)).max(now().0);
    let vaults = new_list(args, current.as_ref().map_or(&[], |current| &current.vaults))?;
    let vaults = List::new(vaults).map_err(bad("the vaults"))?;
    let descriptor = VaultDescriptor { organisation, serial: args.serial.unwrap_or(next_serial), vaults };
    compare(current.as_ref(), &descriptor, output)?;
    if descriptor.vaults.iter().any(|vault| !args.vault.contains(vault) && !args.add.contains(vault)) {
        let details = format!(
            "{}\nEvery key in this list can read all your records. The node has supplied some of them, so check that you \
             have revoked none.",
            described(&descriptor, organisation.to_string())
        );
        confirm(&details, "Sign this list?", args.yes, output)?;
    }
    output.progress(&format!("signing for the chain {chain_id}"));
    let file = DescriptorFile { chain_id, signature: descriptor.sign(chain_id, &identity), descriptor };
    let Some(path) = &args.out else { return publish(file, &args.sender, args.yes, &args.chain, output) };
    write_out(path, format!("{:#}\n", json!(file)).as_bytes(), |_| false)?;
    let text = described(&file.descriptor, organisation.to_string());
    let next = format!("To publish it:  quorate private vaults submit {} --key FILE", quoted(path));
    Ok(output.answer(&format!("{text}\n{next}"), &json!(file))?)
}

/// Applies the command's options to an organisation's current list of private data vaults, and returns the
/// vaults in the order that the chain requires.
fn new_list(args: &SetArgs, current: &[VaultAddress]) -> Result<Vec<VaultAddress>, CliError> {
    if let Some(key) = args.remove.iter().find(|key| current.iter().all(|vault| vault.key != **key)) {
        return Err(CliError::Usage(format!(
            "cannot remove the key {key}, because the organisation does not list it. See `quorate private vaults show`"
        )));
    }
    let is_complete = args.revoke_all || !args.vault.is_empty();
    let is_kept = |old: &&VaultAddress| {
        !is_complete && !args.remove.contains(&old.key) && args.add.iter().all(|new| new.key != old.key)
    };
    let mut vaults: Vec<_> =
        current.iter().filter(is_kept).chain(&args.vault).chain(&args.add).cloned().collect();
    vaults.sort_unstable_by_key(|vault| vault.key);
    if !vaults.is_sorted_by(|a, b| a.key < b.key) {
        return Err(CliError::Usage("a vault key is given twice. Each key has one address".to_owned()));
    }
    if vaults.len() > VAULT_KEYS_MAX {
        return Err(CliError::Usage(format!(
            "the list would have {} vaults, but an organisation can have at most {VAULT_KEYS_MAX}. Revoke one with --remove",
            vaults.len()
        )));
    }
    Ok(vaults)
}

/// Compares an organisation's new list of private data vaults (its descriptor) with the current one. Rejects
/// an outdated serial number, and warns of the vault signatures that the new list invalidates.
fn compare(current: Option<&VaultDescriptor>, new: &VaultDescriptor, output: Output) -> Result<(), CliError> {
    let Some(current) = current else { return Ok(()) };
    if new.serial <= current.serial {
        return Err(CliError::Usage(format!(
            "the descriptor has the serial number {}, but the chain already has {}. Sign one with a higher --serial",
            new.serial, current.serial
        )));
    }
    for key in current.vaults.iter().map(|vault| vault.key) {
        let change = match new.index_of(key) {
            None => "is revoked",
            index if index != current.index_of(key) => "moves to another position in the list",
            _ => continue,
        };
        output.progress(&format!(
            "warning: the key {key} {change}, so uncommitted steps with its signature will fail. Repeat `quorate private \
             put` or `quorate private erase` for those records"
        ));
    }
    Ok(())
}

fn publish(
    file: DescriptorFile,
    sender: &SenderArgs,
    yes: bool,
    chain: &ChainState,
    output: Output,
) -> Result<(), CliError> {
    let text = described(&file.descriptor, chain.label(file.descriptor.organisation));
    let mut result = json!(file);
    let step = Instruction::SetVaults { descriptor: file.descriptor, signature: file.signature };
    sender.open()?.confirmed(yes).commit(&chain.client()?, &step, &mut result, output)?;
    Ok(output.answer(&text, &result)?)
}

fn described(descriptor: &VaultDescriptor, organisation: String) -> String {
    let mut rows = vec![("organisation", organisation), ("serial", descriptor.serial.to_string())];
    rows.extend(
        descriptor.vaults.iter().map(|vault| ("vault", format!("{}@{}", vault.key, shown(&vault.address)))),
    );
    rows.extend(descriptor.vaults.is_empty().then(|| ("vault", "none".to_owned())));
    table(&rows)
}

/// Parses the serial number of an organisation's signed list of private data vaults. One near the largest
/// would make it impossible to revoke a vault's key later.
fn serial(text: &str) -> Result<u64, String> {
    text.parse().ok().filter(|serial| (1..1 << 53).contains(serial)).ok_or_else(|| {
        "expected a number of at least 1 and below 2^53, which leaves room for later descriptors".to_owned()
    })
}

fn vault(text: &str) -> Result<VaultAddress, String> {
    let (key, address) =
        text.split_once('@').ok_or("expected a vault key and its address, as KEY@HOST:PORT")?;
    let key: PublicKey = key.parse().map_err(|error| format!("invalid vault key: {error}"))?;
    check_registrable(key)
        .map_err(|_| "this is not a usable Ed25519 key. `quorate private key show` prints the key")?;
    if !quorate_genesis::is_host_port(address) || address.contains('@') {
        return Err("the address must have the form HOST:PORT, such as vault.example.org:26700".to_owned());
    }
    if address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_unspecified()) {
        return Err(
            "other vaults cannot connect to this address. Give the host's name or its public address"
                .to_owned(),
        );
    }
    Ok(VaultAddress {
        key,
        address: Text::new(address).map_err(|error| format!("invalid address: {error}"))?,
    })
}
