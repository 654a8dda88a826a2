//! `quorate validator remove`.

use super::approval::{Approved, read_those};
use super::change::{self, Change, Sender};
use super::decided::Decided;
use crate::error::CliError;
use clap::Args;
use quorate_consensus::roll_call::Reply;
use quorate_governance::ChainState;
use quorate_governance::Reachability;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_types::validator::{SeatChange, Validator};
use quorate_types::{Instruction, PublicKey, ValidatorSet};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct RemoveArgs {
    /// The name of the validator to remove.
    name: String,
    /// The approval files (*.yes) of a quorum of the members.
    #[arg(required = true, value_name = "FILE")]
    approvals: Vec<PathBuf>,
    #[command(flatten)]
    sender: Sender,
}

struct Removal {
    identity: PublicKey,
    files: Vec<(PathBuf, Approved)>,
}

const fn removal(identity: PublicKey) -> SeatChange<'static> {
    SeatChange { leaves: Some(identity), card: None }
}

impl Change for Removal {
    fn is_made(&self, chain: &ChainState) -> bool {
        chain.set.seat_of(self.identity).is_none()
    }

    fn next(&self, chain: &ChainState) -> Result<ValidatorSet, CliError> {
        Ok(chain.after(removal(self.identity))?)
    }

    fn reply(&self, heard: &Reachability, seat: &Validator) -> Reply {
        heard.reply(seat)
    }

    fn member(&self) -> PublicKey {
        self.identity
    }

    fn sign(&mut self, chain: &ChainState) -> Result<Instruction, CliError> {
        Decided::of(chain, &self.files, now())?.complete()
    }
}

pub(super) fn run(args: &RemoveArgs, output: Output) -> Result<(), CliError> {
    let (key, chain) = args.sender.begin(output)?;
    let leaver = chain.named(&args.name)?;
    let (identity, name) = (leaver.identity, &*leaver.name);
    let files = read_those(&args.approvals, &chain, output, |change| change == removal(identity))?;
    let decided = Decided::of(&chain, &files, now())?;
    output.progress(&table(&decided.rows(&chain)?));
    decided.complete()?;
    let after = change::make(&mut Removal { identity, files }, &key, &chain.node, output)?;
    let next = format!(
        "{name} can now be shut down. A running node erases its consensus key automatically. If `quorate \
         keys show` still lists one for that node, destroy its keys/ directory."
    );
    change::report(
        &after,
        &format!("{name} has left the validator set."),
        &next,
        json!({ "validator": name }),
        output,
    )
}
