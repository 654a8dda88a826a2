//! The subcommands of `quorate tx` that review a transaction file and change its signatures.

use super::arguments::open_keys;
use crate::cli::abi_files::AbiFiles;
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::CliError;
use clap::Subcommand;
use quorate_platform::output::Output;
use quorate_procedures::abi_files::artifacts;
use quorate_procedures::tx::attach;
use quorate_procedures::tx::file::{describe, merge, read, review, sign, unsign, update};
use quorate_procedures::tx::review::contract_steps;
use quorate_types::{AccountId, PublicKey};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum FileCommand {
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
        unlocking: Unlocking,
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

pub(super) fn run(command: &FileCommand, output: Output) -> Result<(), CliError> {
    let user = Terminal::new(output);
    let mut reviewed = None;
    let (path, file) = match command {
        FileCommand::Sign { file: path, keys, unlocking, online, abis, node } => {
            let mut file = read(path)?;
            let abi = abis.is_given().then(|| abis.read()).transpose()?;
            for call in contract_steps(&file.body.instructions, abi.as_ref(), &artifacts(&abis.abis)) {
                output.progress(&call);
            }
            let session = online.then(|| node.session()).transpose()?.map(|one| one.reporting(user));
            reviewed = Some(sign(&mut file, &open_keys(keys, unlocking)?, session.as_ref(), &user)?);
            if !keys.is_empty() {
                update(path, &file)?;
            }
            (path, file)
        }
        FileCommand::Message { file } => {
            let (text, json) = attach::message(&read(file)?);
            return Ok(output.answer(&text, &json)?);
        }
        FileCommand::Attach { file: path, signer, signature, assertion } => {
            let mut file = read(path)?;
            attach::attach(
                &mut file,
                *signer,
                signature.as_deref().unwrap_or_default(),
                assertion.as_deref(),
            )?;
            update(path, &file)?;
            (path, file)
        }
        FileCommand::Merge { file, copies } => (file, merge(file, copies)?),
        FileCommand::Unsign { file, signer } => {
            (file, unsign(file, signer.iter().map(|id| PublicKey(id.0)))?)
        }
    };
    let (text, json) = describe(path, &file, &reviewed.map_or_else(|| review(&file, None), Ok)?, &user);
    output.answer(&text, &json)?;
    file.check_signatures().map_err(CliError::Usage)
}
