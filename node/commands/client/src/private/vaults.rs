//! `quorate private vaults`: signs, publishes and shows an organisation's vault descriptor, which lists the
//! keys and addresses of its private data vaults.

use super::arguments::{SenderArgs, identity_key};
use super::organisation::label;
use super::vault_descriptor::{DescriptorFile, compare, described, new_list, own_vaults, read_vaults};
use crate::error::{Error, invalid_value};
use crate::options::node::NodeAddress;
use crate::session::{Session, User};
use crate::terminal::Terminal;
use clap::{ArgGroup, Args, Subcommand};
use quorate_platform::clock::now;
use quorate_platform::files::{check_output_path, write_output};
use quorate_platform::output::{Output, quoted};
use quorate_rpc_client::types::private::VaultsView;
use quorate_types::codec::{List, Text};
use quorate_types::crypto::{Domain, check_registrable, signed_bytes};
use quorate_types::private::{VaultAddress, VaultDescriptor};
use quorate_types::{ChainId, Instruction, OrganisationId, PublicKey};
use serde_json::json;
use std::net::SocketAddr;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum VaultsCommand {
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
    },
    /// Show the keys and addresses of an organisation's vaults.
    Show {
        /// The organisation's id.
        organisation: OrganisationId,
    },
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("change").required(true).multiple(true))]
#[command(group = ArgGroup::new("destination").required(true).args(["keys", "out"]))]
pub struct SetArgs {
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
}

pub(super) fn run(command: &VaultsCommand, node: &NodeAddress, output: Output) -> Result<(), Error> {
    match command {
        VaultsCommand::Set(args) => set(args, node, output),
        VaultsCommand::Submit { file, sender } => {
            let session = node.session()?.reporting(Terminal::new(output));
            publish(DescriptorFile::read(&session, file)?, sender, session, Terminal::new(output))
        }
        VaultsCommand::Show { organisation } => {
            let session = node.session()?;
            let text =
                |view: &VaultsView| Ok(described(&view.descriptor, label(&session.node, *organisation)));
            node.show(&read_vaults(&session, *organisation)?, text, output)
        }
    }
}

fn set(args: &SetArgs, node: &NodeAddress, output: Output) -> Result<(), Error> {
    args.out.as_deref().map_or(Ok(()), |path| check_output_path(path, |_| false))?;
    let identity = identity_key(&args.identity, &args.sender.unlocking)?;
    let (chain_id, current) = match args.chain_id.filter(|_| args.offline) {
        Some(chain_id) => (chain_id, None),
        None => {
            let session = node.session()?;
            let chain_id = session.chain_id(args.chain_id, "--chain-id")?;
            (chain_id, own_vaults(&session, chain_id, identity.public())?)
        }
    };
    let given = [&args.vault[..], &args.add].concat();
    let remove = (!args.revoke_all && args.vault.is_empty()).then_some(&args.remove[..]);
    let terminal = Terminal { output, yes: args.yes };
    let organisation = OrganisationId(identity.public().0);
    // The clock makes the serial exceed that of every earlier descriptor, even one that was signed but is not on the chain.
    let next_serial = current.as_ref().map_or(1, |current| current.serial.saturating_add(1)).max(now().0);
    let old = current.as_ref().filter(|_| remove.is_some()).map_or(&[][..], |current| &current.vaults);
    let vaults =
        List::new(new_list(old, &given, remove.unwrap_or_default())?).map_err(invalid_value("the vaults"))?;
    let descriptor = VaultDescriptor { organisation, serial: args.serial.unwrap_or(next_serial), vaults };
    compare(current.as_ref(), &descriptor, &terminal)?;
    if descriptor.vaults.iter().any(|vault| !given.contains(vault)) {
        let details = format!(
            "{}\nEvery key in this list can read all your records. The node has supplied some of them, so check that you \
             have revoked none.",
            described(&descriptor, organisation.to_string())
        );
        terminal.confirm(&details, "Sign this list?")?;
    }
    terminal.progress(&format!("signing for the chain {chain_id}"));
    let signature = identity.sign(&signed_bytes(Domain::Vaults, chain_id, &descriptor))?;
    let file = DescriptorFile { chain_id, descriptor, signature };
    let Some(path) = &args.out else {
        return publish(file, &args.sender, node.session()?, terminal);
    };
    write_output(path, format!("{:#}\n", json!(file)).as_bytes(), |_| false)?;
    let text = described(&file.descriptor, file.descriptor.organisation.to_string());
    let next = format!("To publish it:  quorate private vaults submit {} --key FILE", quoted(path));
    Ok(output.answer(&format!("{text}\n{next}"), &json!(file))?)
}

fn publish(file: DescriptorFile, sender: &SenderArgs, session: Session, user: Terminal) -> Result<(), Error> {
    let text = described(&file.descriptor, label(&session.node, file.descriptor.organisation));
    let mut result = json!(file);
    let step = Instruction::SetVaults { descriptor: file.descriptor, signature: file.signature };
    sender.open()?.commit(session, step, &mut result, user)?;
    Ok(user.output.answer(&text, &result)?)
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
