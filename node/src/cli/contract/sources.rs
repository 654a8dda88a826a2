//! `quorate contract publish`, `unpublish` and `verify-source`.

use crate::cli::account_keys::Unlocking;
use crate::cli::query::Source;
use crate::cli::terminal::Terminal;
use crate::cli::tx::{open_keys, sender};
use crate::error::CliError;
use clap::Args;
use quorate_abi::published::{Comparison, Kind};
use quorate_platform::output::{Output, table};
use quorate_procedures::contract::build_output;
use quorate_procedures::contract::publications::Publications;
use quorate_procedures::contract::verify_source::{VerifiedSource, verify_source};
use quorate_rpc_client::types::address::visible;
use quorate_types::text::shown;
use quorate_types::{AccountId, Address};
use serde_json::json;
use std::path::PathBuf;

/// The contract, and the account that publishes for it.
#[derive(Debug, Args)]
pub(crate) struct PublisherArgs {
    /// The contract's address. For a proxy, give the address of its implementation.
    address: Address,
    /// The key file of the publishing account. Repeat the option for further keys of a multisig account.
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    /// The address of the publishing account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS")]
    account: Option<AccountId>,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    source: Source,
}

#[derive(Debug, Args)]
pub(crate) struct PublishArgs {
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

#[derive(Debug, Args)]
pub(crate) struct VerifySourceArgs {
    /// The contract's address.
    address: Address,
    /// The Solidity compiler, in the version that built the contract. It is run with --standard-json.
    #[arg(long, value_name = "PROGRAM", default_value = "solc")]
    solc: PathBuf,
    /// The account whose publication is compiled [default: the oldest that matches the hash in the code].
    #[arg(long, value_name = "ADDRESS")]
    publisher: Option<AccountId>,
    #[command(flatten)]
    source: Source,
}

fn open(source: &Source, address: Address, output: Output) -> Result<Publications, CliError> {
    Publications::new(source.session()?.reporting(Terminal::new(output)), address)
}

pub(super) fn publish(args: &PublishArgs, output: Output) -> Result<(), CliError> {
    let publication = if args.abi_only {
        build_output::abi(&args.artifact)?
    } else {
        build_output::read(&args.artifact, args.root.as_deref())?
    };
    let PublisherArgs { address, keys, account, unlocking, source } = &args.publisher;
    let keys = open_keys(keys, unlocking)?;
    let account = sender(*account, &keys)?;
    let contract = open(source, *address, output)?;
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

pub(super) fn unpublish(args: &PublisherArgs, output: Output) -> Result<(), CliError> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    let contract = open(&args.source, args.address, output)?;
    contract.unpublish(account, &keys)?;
    let answer = json!({ "address": args.address, "code_hash": contract.code_hash, "publisher": account });
    Ok(output.answer(&format!("removed the publication for {}", args.address.checksummed()), &answer)?)
}

pub(super) fn verify(args: &VerifySourceArgs, output: Output) -> Result<(), CliError> {
    let chain = open(&args.source, args.address, output)?;
    let VerifiedSource { contract, publisher, compiler, comparison, .. } =
        verify_source(&chain, args.publisher, &args.solc)?;
    let is_proven = args.source.node.trust.genesis().is_some();
    let mut rows = vec![
        ("result", verdict(&comparison).to_owned()),
        ("contract", contract.clone()),
        ("publisher", visible(publisher)),
        ("compiler", compiler.clone()),
    ];
    let origin =
        if is_proven { "proven" } else { "not proven. Pass --genesis to verify the node's response" };
    rows.push(("code", origin.to_owned()));
    rows.extend(comparison.immutables.iter().map(|value| ("immutable", value.to_string())));
    let library =
        |(name, address): (&String, &Address)| format!("{} at {}", shown(name), address.checksummed());
    rows.extend(comparison.libraries.iter().map(|linked| ("library", library(linked))));
    rows.push((
        "not checked",
        "the constructor's code, and the storage with any function pointers in it".to_owned(),
    ));
    let answer = json!({
        "address": args.address, "match": if comparison.is_exact { "exact" } else { "partial" }, "contract": contract,
        "publisher": publisher, "compiler": compiler, "proven": is_proven, "immutables": comparison.immutables,
        "libraries": comparison.libraries,
    });
    Ok(output.answer(&table(&rows), &answer)?)
}

const fn verdict(comparison: &Comparison) -> &'static str {
    if comparison.is_exact {
        "exact match: the source compiles to the contract's code, including its metadata hash"
    } else {
        "partial match: the source compiles to the contract's code except for its metadata hash and compiler version, \
         so comments and names may differ"
    }
}
