//! `quorate inbox setup`, which lets an author create payment requests on a permissioned chain. Each open request needs an
//! auxiliary account (a *carrier*), which only an admin can register there.

use super::authoring::author;
use crate::error::Error;
use crate::options::keys::{UnlockArgs, open_keys, sender};
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::sdk::run;
use crate::terminal::Terminal;
use crate::tx::sender::Sender;
use clap::Args;
use quorate_keys::OpenKey;
use quorate_platform::files::write_output;
use quorate_platform::output::{Output, quoted};
use quorate_types::AccountId;
use quorate_types::instruction::INSTRUCTIONS_MAX;
use serde_json::json;
use std::path::PathBuf;
use std::sync::Arc;

/// The number of registrations in one transaction. It leaves room for a step that makes the transaction unique.
const STEPS: usize = INSTRUCTIONS_MAX - 1;

#[derive(Debug, Args)]
pub struct SetupArgs {
    /// The key file of the author who will create requests.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The number of the author's requests that can be open at once. A payment file counts as one.
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..))]
    requests: u32,
    /// The key file of an admin of the author's organisation or of the chain. Repeat the option for a multisig admin.
    #[arg(long = "admin-key", value_name = "FILE", required_unless_present = "out")]
    admin_keys: Vec<PathBuf>,
    /// The address of the admin's account [default: the address of the first --admin-key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id, requires = "admin_keys")]
    admin: Option<AccountId>,
    /// Write a file that an admin sends with `quorate tx steps`, so that the two keys need not be on one machine.
    #[arg(long, value_name = "FILE", conflicts_with = "admin_keys")]
    out: Option<PathBuf>,
    #[command(flatten)]
    unlocking: UnlockArgs,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn setup(args: &SetupArgs, output: Output) -> Result<(), Error> {
    let session = args.node.session()?.reporting(Terminal::new(output));
    let author_key: Arc<[OpenKey]> = Arc::new([args.unlocking.open(&args.key)?]);
    let registrations = || run(author(&session, &author_key)?.carrier_registrations(args.requests));
    let ready = format!("This key can have {} requests open at once.", args.requests);
    let Some(path) = &args.out else {
        let keys = open_keys(&args.admin_keys, &args.unlocking)?;
        let admin = sender(args.admin, &keys)?;
        let steps = registrations()?;
        let sender = Sender::new(&session, admin, &keys, None)?;
        for chunk in steps.chunks(STEPS) {
            sender.send(&sender.body(chunk.to_vec(), None)?, None, true)?;
        }
        return Ok(output.answer(&ready, &json!({ "requests": args.requests, "added": steps.len() }))?);
    };
    let steps = registrations()?;
    let written = steps.len().min(STEPS);
    let remaining = steps.len() - written;
    if written > 0 {
        let text = serde_json::to_string_pretty(&steps[..written]).map_err(Error::other)? + "\n";
        write_output(path, text.as_bytes(), |_| false)?;
    }
    let send =
        format!("Send the file to an admin, who runs:  quorate tx steps {} --key ADMIN.json", quoted(path));
    let text = match (written, remaining) {
        (0, _) => ready,
        (_, 0) => send,
        _ => format!(
            "{send}\nThe file allows {written} requests. Afterwards, repeat this command for the other {remaining}."
        ),
    };
    let file = (written > 0).then(|| path.to_string_lossy());
    Ok(output.answer(
        &text,
        &json!({ "requests": args.requests, "file": file, "written": written, "remaining": remaining }),
    )?)
}
