//! `quorate contract publish` and `unpublish`, which keep a contract's ABI and sources in the sender's
//! key-value entries on the ledger.

use super::build_output;
use super::publications::Publications;
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_abi::published::{HashCheck, Head, Key, Kind, Publication, check_hash, head_key};
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use quorate_procedures::{Session, tx};
use quorate_types::{AccountId, Address, Instruction, Word};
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
    trust: Trust,
    #[command(flatten)]
    node: NodeAddress,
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

/// The account that publishes an ABI or sources on the ledger for one contract's code.
struct Publisher<'a> {
    chain: Publications<'a>,
    keys: Vec<OpenKey>,
    account: AccountId,
    code: Vec<u8>,
    code_hash: Word,
    output: Output,
}

impl<'a> Publisher<'a> {
    fn new(args: &'a PublisherArgs, output: Output) -> Result<Self, CliError> {
        let keys = args.keys.iter().map(|path| args.unlocking.open(path)).collect::<Result<Vec<_>, _>>()?;
        let account = args.account.or(keys.first().map(|key| key.public().into())).unwrap_or_default();
        let mut chain = Publications::new(&args.node, &args.trust)?;
        let code = chain.code(args.address)?;
        Ok(Self { chain, keys, account, code_hash: Word::keccak(&code), code, output })
    }

    fn head(&mut self) -> Result<Option<Head>, CliError> {
        self.chain.head(self.account, self.code_hash)
    }

    fn commit(&self, instruction: &Instruction) -> Result<(), CliError> {
        let session = Session::new(self.chain.node.clone(), None).reporting(Terminal::new(self.output));
        tx::commit(&session, self.account, &self.keys, instruction.clone()).map(drop)
    }

    /// Deletes the publishing account's key-value entries with the given keys, in one transaction each. Keys
    /// without an entry are skipped.
    fn delete(&mut self, keys: Vec<Key>) -> Result<(), CliError> {
        let values = self.chain.values(self.account, &keys)?;
        for (key, _) in keys.into_iter().zip(values).filter(|(_, value)| value.is_some()) {
            self.commit(&Instruction::DeleteData { namespace: self.account, key })?;
        }
        Ok(())
    }
}

pub(super) fn publish(args: &PublishArgs, output: Output) -> Result<(), CliError> {
    let publication = if args.abi_only {
        build_output::abi(&args.artifact)?
    } else {
        build_output::read(&args.artifact, args.root.as_deref())?
    };
    let mut publisher = Publisher::new(&args.publisher, output)?;
    let (account, code_hash, address) = (publisher.account, publisher.code_hash, args.publisher.address);
    reject_asset(address)?;
    let (check, meaning) = check(&publication, &publisher.code, args)?;
    let entries = publication.entries(code_hash).map_err(|error| CliError::in_file(&args.artifact, error))?;
    let keys: Vec<_> = entries.iter().map(|(key, _)| key.clone()).collect();
    let bytes: usize = entries.iter().map(|(_, value)| value.len()).sum();

    let previous = publisher.head()?;
    let stored = publisher.chain.values(account, &keys)?;
    // Skipping the stored entries lets the command resume after an interruption.
    let missing: Vec<_> =
        entries.into_iter().zip(stored).filter(|((_, new), old)| old.as_ref() != Some(new)).collect();
    let written = missing.len();
    for (((key, value), _), number) in missing.into_iter().zip(1..) {
        output.progress(&format!("writing data entry {number} of {written}"));
        publisher.commit(&Instruction::PutData { namespace: account, key, value })?;
    }
    let outdated = previous.into_iter().flat_map(|head| head.part_keys(code_hash));
    publisher.delete(outdated.filter(|key| !keys.contains(key)).collect())?;

    let page = format!("/explorer/contracts/{}/source", address.checksummed());
    let contents = if publication.kind == Kind::Abi { "ABI" } else { "ABI and sources" };
    let text = table(&[
        ("published", format!("{contents}, {bytes} bytes")),
        ("publisher", account.bech32m()),
        ("check", meaning.to_owned()),
        ("page", page.clone()),
    ]);
    let answer = json!({
        "address": address, "code_hash": code_hash, "publisher": account, "kind": publication.kind, "check": check,
        "bytes": bytes, "entries_written": written, "page": page,
    });
    Ok(output.answer(&text, &answer)?)
}

/// Fails if the contract at `address` is the built-in ERC-20 interface of a ledger asset.
pub(super) fn reject_asset(address: Address) -> Result<(), CliError> {
    if address.is_asset() {
        return Err(CliError::Usage(format!(
            "{} is a linked asset. Its ERC-20 code is built into the protocol, so it has no source to publish or \
             verify. Give the address of a deployed contract",
            address.checksummed()
        )));
    }
    Ok(())
}

/// Compares the metadata to be published with the hash in the contract's code, as the explorer does. Returns
/// the result as a JSON value and in words.
fn check(
    publication: &Publication,
    code: &[u8],
    args: &PublishArgs,
) -> Result<(&'static str, &'static str), CliError> {
    Ok(match check_hash(code, &publication.interface) {
        _ if publication.kind == Kind::Abi => ("none", "not checked, because an ABI has no hash in the code"),
        HashCheck::Matches => ("hash_matches", "matches the metadata hash in the contract's code"),
        HashCheck::Differs if args.allow_mismatch => {
            ("hash_differs", "differs from the metadata hash in the code")
        }
        HashCheck::Differs => {
            return Err(CliError::Usage(format!(
                "{} does not match the metadata hash in the code of {}. The contract was built from other sources, \
                 paths or compiler settings. Use the artifact that was deployed, or pass --allow-mismatch",
                args.artifact.display(),
                args.publisher.address.checksummed()
            )));
        }
        _ => ("none", "not checked, because the contract's code has no IPFS metadata hash"),
    })
}

pub(super) fn unpublish(args: &PublisherArgs, output: Output) -> Result<(), CliError> {
    let mut publisher = Publisher::new(args, output)?;
    let (account, code_hash, address) = (publisher.account, publisher.code_hash, args.address.checksummed());
    let head = publisher.head()?.ok_or_else(|| {
        CliError::Usage(format!("{} has published nothing for {address}. Check --key", account.bech32m()))
    })?;
    // The head goes last, so that the command finds the remaining entries after an interruption.
    publisher.delete(head.part_keys(code_hash).chain([head_key(code_hash)]).collect())?;
    let answer = json!({ "address": args.address, "code_hash": code_hash, "publisher": account });
    Ok(output.answer(&format!("removed the publication for {address}"), &answer)?)
}
