//! `quorate validator join`.

use super::approval::{Approved, attended, read_those, seat_change};
use super::change::{self, Change, Sender};
use super::decided::Decided;
use crate::error::CliError;
use clap::Args;
use quorate_consensus::roll_call::Reply;
use quorate_genesis::{HotKeys, member};
use quorate_governance::ChainState;
use quorate_governance::Reachability;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_types::validator::{Card, Validator};
use quorate_types::{Instruction, PublicKey, ValidatorSet};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct JoinArgs {
    /// The approval files (*.yes) of a quorum of the members.
    #[arg(required = true, value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// The new validator's node directory, with its keys. Its node must be running, and --rpc must point to
    /// it.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// The existing validator that the new one replaces [default: the one named in the approvals].
    #[arg(long = "for", value_name = "NAME")]
    replaces: Option<String>,
    /// Continue although this validator is not connected to the new node. It then does not count towards the
    /// quorum that the new set needs.
    #[arg(long, value_name = "NAME")]
    without: Vec<String>,
    #[command(flatten)]
    sender: Sender,
}

struct Join {
    card: Card,
    keys: HotKeys,
    files: Vec<(PathBuf, Approved)>,
    without: Vec<PublicKey>,
}

impl Change for Join {
    fn is_made(&self, chain: &ChainState) -> bool {
        chain.set.index_of(self.card.validator.consensus).is_some()
    }

    fn next(&self, chain: &ChainState) -> Result<ValidatorSet, CliError> {
        Ok(chain.after(seat_change(&Decided::of(chain, &self.files, now())?.instruction)?)?)
    }

    /// Decides whether a validator of the new set can be expected to vote, by whether it is connected to the
    /// new validator's node, which is the node that was queried.
    fn reply(&self, heard: &Reachability, seat: &Validator) -> Reply {
        match heard.program(seat) {
            _ if *seat == self.card.validator => Reply::Up,
            None if !self.without.contains(&seat.identity) => Reply::Deaf,
            _ => heard.reply(seat),
        }
    }

    fn member(&self) -> PublicKey {
        self.card.validator.identity
    }

    fn sign(&mut self, chain: &ChainState) -> Result<Instruction, CliError> {
        attended(Decided::of(chain, &self.files, now())?.complete()?, chain.id, &self.keys)
    }
}

pub(super) fn run(args: &JoinArgs, output: Output) -> Result<(), CliError> {
    let card = member::load_card(&member::card_path(&args.home))?;
    let (name, consensus) = (card.validator.name.to_string(), card.validator.consensus);
    let keys = HotKeys::found(&args.home)?.into_iter().find(|keys| keys.consensus().public() == consensus);
    let keys = keys.ok_or_else(|| {
        let home = args.home.display();
        CliError::Usage(format!(
            "{home} does not contain the consensus key that its card.json names. Check --home. If the key \
             is lost, create new keys in a new directory with `quorate keys new` and get new approvals"
        ))
    })?;
    let (key, chain) = args.sender.begin(output)?;
    chain.genesis_in(&args.home)?;
    let is_another = chain.status.validator.is_some_and(|seat| chain.set.index_of(consensus) != Some(seat));
    if is_another || Reachability::ask(&chain)?.peers.contains(&card.validator.network) {
        return Err(CliError::Usage(format!(
            "--rpc points to the node {}, but this command needs the node of {name} to check its \
             connections. Start that node and pass its address with --rpc",
            chain.status.name
        )));
    }
    let mut join = Join { card, keys, files: Vec::new(), without: Vec::new() };
    if !join.is_made(&chain) {
        let identity = |name: &String| chain.named(name).map(|seat| seat.identity);
        let replaces = args.replaces.as_ref().map(identity).transpose()?;
        join.without = args.without.iter().map(identity).collect::<Result<_, _>>()?;
        join.files = read_those(&args.approvals, &chain, output, |change| {
            change.card == Some(&join.card) && replaces.is_none_or(|one| change.leaves == Some(one))
        })?;
        let decided = Decided::of(&chain, &join.files, now())?;
        output.progress(&table(&decided.rows(&chain)?));
        decided.complete()?;
    }
    let after = change::make(&mut join, &key, &chain.node, output)?;
    change::wait(output, || {
        Ok((!chain.node.status()?.voting)
            .then(|| "the node to start voting. If this takes long, check its log".to_owned()))
    })?;
    let left = chain.set.validators().iter().find(|seat| after.set.seat_of(seat.identity).is_none());
    let leaver = left
        .map(|seat| format!("The old node of {} can now be shut down. ", &*seat.name))
        .unwrap_or_default();
    let next = format!(
        "{leaver}Move keys/identity.json to offline storage. `quorate validator status` shows the new \
         validator set."
    );
    let json = json!({ "validator": name, "seat": after.set.index_of(consensus) });
    change::report(
        &after,
        &format!("{name} has joined the validator set and is voting."),
        &next,
        json,
        output,
    )
}
