//! `quorate private collection sign`, with which a member organisation signs the proposed *terms* (members and rules) of a
//! collection of private records.

use super::chain_checks::{check_against_chain, lineage};
use super::terms_file::TermsFile;
use super::terms_text;
use crate::error::{Error, reject};
use crate::options::keys::UnlockArgs;
use crate::options::node::NodeAddress;
use crate::private::arguments::identity_key;
use crate::session::User;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::files::replace;
use quorate_platform::output::{Output, quoted};
use quorate_rpc_client::Client;
use quorate_types::OrganisationId;
use quorate_types::crypto::Domain;
use quorate_types::crypto::signed_bytes;
use quorate_types::private::TermsSignature;
use std::path::{Path, PathBuf};

/// Review proposed terms, and sign them with your identity key.
///
/// The command shows the terms, what they change, and who gains access to existing records. Chain admins choose the display
/// names, so confirm each member's id with that member over another channel. A signature cannot be withdrawn.
#[derive(Debug, Args)]
pub struct SignArgs {
    /// The terms file, to which the signature is added.
    file: PathBuf,
    /// The file with your organisation's identity key. Without it, the terms are only displayed.
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// Another copy of the terms file, whose signatures are added too. Repeat the option for several.
    #[arg(long, value_name = "FILE")]
    merge: Vec<PathBuf>,
    /// Sign without asking for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// Contact no node. The command then cannot check the chain id, or that the file's previous terms are the current ones.
    #[arg(long)]
    offline: bool,
    #[command(flatten)]
    unlocking: UnlockArgs,
}

pub(super) fn sign(args: &SignArgs, node: &NodeAddress, output: Output) -> Result<(), Error> {
    let mut file = TermsFile::read(&args.file, &args.merge)?;
    let session = (!args.offline).then(|| node.session()).transpose()?;
    if let Some(session) = &session {
        check_against_chain(&file, &args.file, session).map_err(|error| match error {
            Error::Client(cause) if cause.is_transient() => {
                Error::Usage(format!("{cause}. To sign without a node, pass --offline"))
            }
            error => error,
        })?;
    }
    let client = session.as_ref().map(|session| &session.node);
    let identity = args.identity.as_ref().map(|path| identity_key(path, &args.unlocking)).transpose()?;
    // The previous terms may have been signed for this chain, or for the one that it replaced in a disaster recovery.
    let chains = lineage(file.chain_id, node.trust.genesis(), client)?;
    let review = if let Some(identity) = identity {
        let organisation = OrganisationId(identity.public().0);
        if !file.may_sign(organisation) {
            return reject(format!(
                "cannot sign for {organisation}, because it is a member of neither these terms nor the current ones. Check \
                 --identity"
            ));
        }
        let mut review =
            terms_text::proposal(&file, file.verified_previous(&chains, Some(organisation)), client);
        review += "\nChain admins choose the display names. Confirm each id with its member over another channel.\n";
        Terminal { output, yes: args.yes }
            .confirm(&review, &format!("Sign these terms for {organisation}?"))?;
        let message = signed_bytes(Domain::Terms, file.chain_id, &(file.collection, &file.terms));
        file.add(TermsSignature { organisation, signature: identity.sign(&message)? });
        String::new()
    } else {
        terms_text::proposal(&file, file.verified_previous(&chains, None), client)
    };
    if args.identity.is_some() || !args.merge.is_empty() {
        replace(&args.file, &file.to_bytes())?;
    }
    print_signers(&review, &file, &args.file, client, output)
}

/// Prints a review of the terms, their signers, and the next command to run.
pub(super) fn print_signers(
    review: &str,
    file: &TermsFile,
    path: &Path,
    node: Option<&Client>,
    output: Output,
) -> Result<(), Error> {
    let path = quoted(path);
    let next = if file.is_complete() {
        format!("To submit:  quorate private collection submit {path} --key FILE")
    } else {
        format!("To sign:  quorate private collection sign {path} --identity FILE")
    };
    let text = format!("{review}\n{}\n{next}", terms_text::signers(file, node));
    Ok(output.answer(text.trim_start(), &file.summary())?)
}
