//! `quorate contract publish` and `unpublish`.

use super::build_output;
use super::publications::Publications;
use crate::error::Error;
use crate::options::keys::{UnlockArgs, open_keys, sender};
use crate::options::node::NodeAddress;
use clap::Args;
use quorate_abi::published::Kind;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::address::visible;
use quorate_types::{AccountId, Address};
use serde_json::json;
use std::path::PathBuf;

/// The contract, and the account that publishes for it.
#[derive(Debug, Args)]
pub struct PublisherArgs {
    /// The contract's address. For a proxy, give the address of its implementation.
    address: Address,
    /// The key file of the publishing account. Repeat the option for further keys of a multisig account.
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    /// The address of the publishing account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS")]
    account: Option<AccountId>,
    #[command(flatten)]
    unlocking: UnlockArgs,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub struct PublishArgs {
    #[command(flatten)]
    publisher: PublisherArgs,
    /// A Hardhat or Foundry artifact, a metadata file of solc, or an ABI file.
    artifact: PathBuf,
    /// The directory to which the source paths are relative [default: a parent directory of the artifact].
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Publish only the ABI. The explorer cannot check it.
    #[arg(long, conflicts_with_all = ["root", "allow_mismatch"])]
    abi_only: bool,
    /// Publish although the contract's code carries the hash of other metadata.
    #[arg(long)]
    allow_mismatch: bool,
}

pub(super) fn publish(args: &PublishArgs, output: Output) -> Result<(), Error> {
    let publication = if args.abi_only {
        build_output::abi(&args.artifact)?
    } else {
        build_output::read(&args.artifact, args.root.as_deref())?
    };
    let PublisherArgs { address, keys, account, unlocking, node } = &args.publisher;
    let keys = open_keys(keys, unlocking)?;
    let account = sender(*account, &keys)?;
    let contract = Publications::new(node, *address, output)?;
    let (check, meaning) = contract.check(&publication, &args.artifact, args.allow_mismatch)?;
    let (bytes, written) = contract.publish(account, &keys, &publication, &args.artifact)?;
    let page = format!("/explorer/contracts/{}/source", address.checksummed());
    let contents = if publication.kind == Kind::Abi { "ABI" } else { "ABI and sources" };
    let text = table(&[
        ("published", format!("{contents}, {bytes} bytes")),
        ("publisher", visible(account)),
        ("check", meaning.to_owned()),
        ("page", page.clone()),
    ]);
    let answer = json!({
        "address": address, "code_hash": contract.code_hash, "publisher": account, "kind": publication.kind,
        "check": check, "bytes": bytes, "entries_written": written, "page": page,
    });
    Ok(output.answer(&text, &answer)?)
}

pub(super) fn unpublish(args: &PublisherArgs, output: Output) -> Result<(), Error> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    let contract = Publications::new(&args.node, args.address, output)?;
    contract.unpublish(account, &keys)?;
    let answer = json!({ "address": args.address, "code_hash": contract.code_hash, "publisher": account });
    Ok(output.answer(&format!("removed the publication for {}", args.address.checksummed()), &answer)?)
}
