//! `quorate contract verify-source`, which compiles published sources on the user's machine, and compares the result with the
//! contract's code.

use super::publications::Publications;
use crate::error::{Error, reject};
use crate::options::node::NodeAddress;
use clap::Args;
use quorate_abi::published::{Comparison, Compiled, HashCheck, Kind, Metadata, Sources, check_hash};
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::publishers::ListPublishers;
use quorate_rpc_client::types::state::PER_PAGE_MAX;
use quorate_types::text::shown;
use quorate_types::{AccountId, Address};
use serde_json::{Value, json};
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

#[derive(Debug, Args)]
pub struct VerifySourceArgs {
    /// The contract's address.
    address: Address,
    /// The Solidity compiler, in the version that built the contract. It is run with --standard-json.
    #[arg(long, value_name = "PROGRAM", default_value = "solc")]
    solc: PathBuf,
    /// The account whose publication is compiled [default: the oldest that matches the hash in the code].
    #[arg(long, value_name = "ADDRESS")]
    publisher: Option<AccountId>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn verify(args: &VerifySourceArgs, output: Output) -> Result<(), Error> {
    let chain = Publications::new(&args.node, args.address, output)?;
    chain.reject_asset()?;
    let Complete { publisher, metadata, input, check } = choose(&chain, args.publisher)?;
    let (path, name) = metadata.target();
    let contract = shown(&format!("{path}:{name}")).into_owned();
    let wanted = shown(metadata.compiler());
    chain.session.user.progress(&format!("compiling {contract}, as published by {}", visible(publisher)));
    let compiled = Compiled::parse(&compile(&args.solc, &input)?, &metadata).map_err(|error| {
        let program = args.solc.display();
        Error::Usage(format!(
            "{program} cannot compile the sources: {error}. They were built with solc {wanted}"
        ))
    })?;
    let compiler = shown(compiled.compiler());
    let comparison = compiled.compare(chain.address, &chain.code, &metadata, check).map_err(|error| {
        let next = if compiler == wanted {
            "Do not rely on this publication".to_owned()
        } else {
            format!(
                "The publication names solc {wanted}, but this is {compiler}. Try again with that version"
            )
        };
        Error::Usage(format!("the source is not verified, because {error}. {next}"))
    })?;
    let is_proven = args.node.trust.genesis().is_some();
    let mut rows = vec![
        ("result", verdict(&comparison).to_owned()),
        ("contract", contract.clone()),
        ("publisher", visible(publisher)),
        ("compiler", compiler.to_string()),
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

/// A contract's metadata as an account has published it on the ledger, with all of its source files.
struct Complete {
    publisher: AccountId,
    metadata: Metadata,
    /// The compiler's standard JSON input.
    input: Value,
    check: HashCheck,
}

/// Returns the oldest complete publication of the contract's sources that matches the metadata hash in its
/// code, or else the oldest complete one.
fn choose(chain: &Publications, wanted: Option<AccountId>) -> Result<Complete, Error> {
    let publishers = match wanted {
        Some(publisher) => vec![publisher],
        None => {
            let mut call = ListPublishers::default();
            call.code_hash = chain.code_hash;
            call.limit = Some(PER_PAGE_MAX);
            let mut rows = chain.session.node.ask(&call)?.items;
            rows.sort_by_key(|row| row.written);
            rows.iter().take(PER_PAGE_MAX as usize).map(|row| row.publisher).collect()
        }
    };
    let mut fallback = None;
    for publisher in publishers {
        match load(chain, publisher)? {
            Some(found) if found.check != HashCheck::Differs => return Ok(found),
            found => fallback = fallback.or(found),
        }
    }
    fallback.ok_or_else(|| {
        let nobody = wanted.map_or("nobody has".to_owned(), |one| format!("{} has not", visible(one)));
        Error::Usage(format!(
            "{nobody} published the complete sources of {}. Ask its deployer to run `quorate contract publish`",
            chain.address.checksummed()
        ))
    })
}

/// Reads the sources that an account has published for a contract. Returns `None` if the publication is
/// malformed or lacks a source file, because anybody can publish anything.
fn load(chain: &Publications, publisher: AccountId) -> Result<Option<Complete>, Error> {
    let head = chain.head(publisher)?.filter(|head| head.kind == Kind::Metadata);
    let Some(head) = head else { return Ok(None) };
    let Some(json) = chain.text(publisher, head.interface)? else { return Ok(None) };
    let Ok(metadata) = Metadata::parse(&json) else { return Ok(None) };
    let sources = head.sources.map(|blob| chain.text(publisher, blob)).transpose()?.flatten();
    let sources: Sources = sources.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();
    let input = metadata.compiler_input(&sources).ok();
    Ok(input.map(|input| Complete { publisher, metadata, input, check: check_hash(&chain.code, &json) }))
}

/// Runs the compiler and returns its output. It runs in an empty directory, so that an `import` cannot read local files.
fn compile(program: &Path, input: &Value) -> Result<Vec<u8>, Error> {
    let prepare = || -> std::io::Result<_> {
        let mut file = tempfile::tempfile()?;
        file.write_all(input.to_string().as_bytes())?;
        file.rewind()?;
        let is_path = program.components().count() > 1;
        Ok((
            file,
            tempfile::tempdir()?,
            if is_path { std::path::absolute(program)? } else { program.to_owned() },
        ))
    };
    let (file, directory, absolute) =
        prepare().map_err(Error::system("cannot prepare the compiler's input"))?;
    let result =
        Command::new(absolute).arg("--standard-json").current_dir(directory.path()).stdin(file).output();
    let failure = match result {
        Ok(done) if done.status.success() => return Ok(done.stdout),
        Ok(done) => {
            let message: String = String::from_utf8_lossy(&done.stderr).trim().chars().take(500).collect();
            format!("{} ({})", shown(&message), done.status)
        }
        Err(error) => error.to_string(),
    };
    reject(format!(
        "cannot run the compiler {}: {failure}. Pass the path of solc as --solc",
        program.display()
    ))
}
