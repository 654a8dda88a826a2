//! The subcommands of `quorate tx` that review a transaction file and change its signatures.

use super::file::{Review, add_signatures, print, read, review};
use super::review::contract_steps;
use super::{attach, consent};
use crate::error::Error;
use crate::options::abi_files::AbiFiles;
use crate::options::keys::{UnlockArgs, open_keys};
use crate::options::node::NodeAddress;
use crate::sdk;
use crate::session::{Session, User};
use crate::terminal::Terminal;
use clap::Subcommand;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use quorate_platform::output::Output;
use quorate_rpc_client::types::transaction_file::TransactionFile;
use quorate_sdk::{check_claim_is_alone, merge_files};
use quorate_types::{AccountId, PublicKey};
use std::path::{Path, PathBuf};

#[derive(Debug, Subcommand)]
pub enum FileCommand {
    /// Review a transaction file and add signatures to it.
    ///
    /// The command describes each step, and warns if the transaction never expires. Unless you pass --online, it contacts
    /// no node, so it shows amounts in smallest units, and cannot notice a void file or a wrong key.
    Sign {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
        /// A key file to sign with. Repeat the option for several keys. Without it, the transaction is only
        /// displayed.
        #[arg(long = "key", value_name = "FILE")]
        keys: Vec<PathBuf>,
        #[command(flatten)]
        unlocking: UnlockArgs,
        /// Check the chain id, decimals, nonce, keys and thresholds with the node at --rpc, and count the approvals. A void
        /// file is not signed, and neither is any file with a key of another account.
        #[arg(long)]
        online: bool,
        #[command(flatten)]
        abis: AbiFiles,
        #[command(flatten)]
        node: NodeAddress,
    },
    /// Show what a wallet, passkey or key service must sign for a file.
    ///
    /// These signers cannot show the transaction's content, so review the file with `quorate tx sign` first. Add the
    /// signature to the file with `quorate tx attach`.
    Message {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
    },
    /// Add the signature of a wallet, passkey or key service to a file.
    ///
    /// The command verifies the signature, and contacts no node. `quorate tx message` shows what to sign.
    Attach {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
        /// The name of the key that signed, or a wallet's Ethereum address [default: the sending account].
        #[arg(long, value_name = "KEY")]
        signer: Option<AccountId>,
        /// The signature in hex or base64, such as the result of `personal_sign`. An ECDSA signature can be in DER form.
        #[arg(long, value_name = "SIGNATURE", required_unless_present = "assertion")]
        signature: Option<String>,
        /// A file with a passkey's assertion, as `JSON.stringify` writes the result of `navigator.credentials.get`.
        #[arg(long, value_name = "FILE", conflicts_with = "signature")]
        assertion: Option<PathBuf>,
    },
    /// Merge the signatures of copies of a file that were signed in parallel.
    Merge {
        /// The transaction file that receives the signatures.
        file: PathBuf,
        /// Copies with the same transaction. They are not changed.
        #[arg(value_name = "COPY", required = true)]
        copies: Vec<PathBuf>,
    },
    /// Remove a signature from a transaction file.
    ///
    /// This does not withdraw an approval, because other copies of the file keep the signature.
    Unsign {
        /// The transaction file.
        file: PathBuf,
        /// The key's name as `quorate tx sign` lists it, or a wallet's Ethereum address. Repeat the option for several.
        #[arg(long, value_name = "KEY", required = true)]
        signer: Vec<AccountId>,
    },
}

pub(super) fn run(command: &FileCommand, output: Output) -> Result<(), Error> {
    let user = Terminal::new(output);
    let (FileCommand::Sign { file: path, .. }
    | FileCommand::Message { file: path }
    | FileCommand::Attach { file: path, .. }
    | FileCommand::Merge { file: path, .. }
    | FileCommand::Unsign { file: path, .. }) = command;
    let mut file = read(path)?;
    let mut reviewed = None;
    match command {
        FileCommand::Sign { keys, unlocking, online, abis, node, .. } => {
            let abi = abis.is_given().then(|| abis.read()).transpose()?;
            for call in contract_steps(&file.body.instructions, abi.as_ref(), &abis.artifacts()) {
                output.progress(&call);
            }
            let session = online.then(|| node.session()).transpose()?.map(|one| one.reporting(user));
            reviewed = Some(sign(&mut file, &open_keys(keys, unlocking)?, session.as_ref(), &user)?);
            if !keys.is_empty() {
                update(path, &file)?;
            }
        }
        FileCommand::Message { .. } => return attach::print_message(&file, output),
        FileCommand::Attach { signer, signature, assertion, .. } => {
            let signature = signature.as_deref().unwrap_or_default();
            attach::attach(&mut file, *signer, signature, assertion.as_deref())?;
            update(path, &file)?;
        }
        FileCommand::Merge { copies, .. } => {
            file.check_signatures().map_err(|cause| Error::in_file(path, cause))?;
            for copy in copies {
                merge_files(&mut file, &read(copy)?).map_err(|error| Error::in_file(copy, error))?;
            }
            update(path, &file)?;
        }
        FileCommand::Unsign { signer, .. } => unsign(path, &mut file, signer)?,
    }
    print(path, &file, &reviewed.map_or_else(|| review(&file, None), Ok)?, output)?;
    file.check_signatures().map_err(Error::Usage)
}

/// Reviews a file, and adds the signatures of `keys`. With `online`, it refuses a wrong key, or a transaction that can never be
/// committed.
fn sign(
    file: &mut TransactionFile,
    keys: &[OpenKey],
    online: Option<&Session>,
    user: &dyn User,
) -> Result<Review, Error> {
    let signers: Vec<_> = keys.iter().map(OpenKey::public).collect();
    let mut review = review(file, online)?;
    if let Some((session, approvals)) = online.zip(review.approvals.as_ref()) {
        signers.iter().try_for_each(|key| approvals.check_signer(*key))?;
        if !signers.is_empty() {
            // A signature can give an account's consent, which lets its organisation replace its keys.
            sdk::run(session.sdk()?.check_consent(&file.body, &signers))?;
        }
    } else {
        consent::check_offline(&file.body, &signers, user)?;
    }
    if !keys.is_empty() {
        // The claim of a hash-locked hold (an amount in escrow) reveals its secret even if another step fails.
        check_claim_is_alone(&file.body.instructions)
            .map_err(|cause| Error::Usage(format!("nothing was signed, because {cause}")))?;
        file.check_signatures().map_err(Error::Usage)?;
        add_signatures(file, keys)?;
        review.approvals.iter_mut().for_each(|approvals| approvals.recount(file));
    }
    Ok(review)
}

/// Removes the signatures of `signers`, valid or not, and saves the file at `path`.
fn unsign(path: &Path, file: &mut TransactionFile, signers: &[AccountId]) -> Result<(), Error> {
    let present = file.keys();
    for key in signers.iter().map(|id| PublicKey(id.0)) {
        if !present.contains(&key) {
            let cause = format!("{key} has not signed. `quorate tx sign FILE` lists the signers");
            return Err(Error::in_file(path, cause));
        }
        file.remove(key);
    }
    Ok(replace(path, file.to_json().as_bytes())?)
}

/// Replaces the transaction file, unless its signatures are invalid or too many.
fn update(path: &Path, file: &TransactionFile) -> Result<(), Error> {
    file.check_signatures().map_err(Error::Usage)?;
    Ok(replace(path, file.to_json().as_bytes())?)
}
