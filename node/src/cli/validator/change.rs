//! `quorate validator join`, `remove`, `renew` and `seal`, which change the validator set or a validator's keys.

use crate::cli::account_keys::Unlocking;
use crate::cli::keys::KeyPlaceArgs;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::CliError;
use clap::Args;
use quorate_governance::describe_quorum;
use quorate_keys::OpenKey;
use quorate_platform::interruption;
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_procedures::Session;
use quorate_procedures::validator::{self, Changed};
use serde_json::{Value, json};
use std::path::PathBuf;

/// The options that select the account that submits a validator set change, and the node that receives it.
#[derive(Debug, Args)]
struct Sender {
    /// The key file of any account on the chain, which submits the transaction.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct JoinArgs {
    /// The approval files (*.yes) of a quorum of the members [default: the approvals on the chain's board].
    #[arg(value_name = "FILE")]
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

#[derive(Debug, Args)]
pub(crate) struct RemoveArgs {
    /// The name of the validator to remove.
    name: String,
    /// The approval files (*.yes) of a quorum of the members [default: the approvals on the chain's board].
    #[arg(value_name = "FILE")]
    approvals: Vec<PathBuf>,
    #[command(flatten)]
    sender: Sender,
}

#[derive(Debug, Args)]
pub(crate) struct RenewArgs {
    /// The directory with the validator's keys. After a disk loss, use a new directory that contains
    /// genesis.json. The command creates the new keys there, and signs the change with your identity key.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// A new peer-to-peer address for the validator [default: its current address].
    #[arg(long, value_name = "HOST:PORT")]
    address: Option<String>,
    #[command(flatten)]
    place: KeyPlaceArgs,
    #[command(flatten)]
    sender: Sender,
}

impl Sender {
    fn open(&self, output: Output) -> Result<(OpenKey, Session), CliError> {
        let key = self.unlocking.open(&self.key)?;
        Ok((key, self.node.checked_session()?.reporting(Terminal::new(output))))
    }
}

pub(super) fn join(args: &JoinArgs, output: Output) -> Result<(), CliError> {
    let JoinArgs { approvals, home, replaces, without, sender } = args;
    let (key, session) = sender.open(output)?;
    let pin = sender.unlocking.pin();
    let changed = validator::join(&session, &key, home, approvals, replaces.as_deref(), without, &pin)?;
    let set = &changed.after.set;
    let left = changed.before.validators().iter().find(|seat| set.seat_of(seat.identity).is_none());
    let leaver = left
        .map(|seat| format!("The old node of {} can now be shut down. ", &*seat.name))
        .unwrap_or_default();
    let next = format!(
        "{leaver}Move keys/identity.json to offline storage. `quorate validator status` shows the new \
         validator set."
    );
    let json =
        json!({ "validator": changed.validator.name, "seat": set.index_of(changed.validator.consensus) });
    report(&changed, "has joined the validator set and is voting", &next, json, output)
}

pub(super) fn remove(args: &RemoveArgs, output: Output) -> Result<(), CliError> {
    let (key, session) = args.sender.open(output)?;
    let changed = validator::remove(&session, &key, &args.name, &args.approvals)?;
    let name = &*changed.validator.name;
    let next = format!(
        "{name} can now be shut down. A running node erases its consensus key automatically. If `quorate \
         keys show` still lists one for that node, destroy its keys/ directory."
    );
    report(&changed, "has left the validator set", &next, json!({ "validator": name }), output)
}

pub(super) fn renew(args: &RenewArgs, output: Output) -> Result<(), CliError> {
    let RenewArgs { home, identity, address, place, sender } = args;
    let (key, session) = sender.open(output)?;
    interruption::listen()?;
    let place = place.consensus()?;
    let pin = sender.unlocking.pin();
    let (changed, node) =
        validator::renew(&session, &key, home, identity.as_deref(), address.as_deref(), place, &pin)?;
    let mut json = json!({ "validator": changed.validator.name, "start_with": node.start_with });
    let next = if let Some(options) = &node.start_with {
        let home = quoted(home);
        let options = command_line(options);
        if node.needs_signer {
            format!(
                "Start the signer and the node. The node votes once it has caught up:\n  \
                 quorate signer --home {home} --listen ADDRESS\n  \
                 quorate node --home NODE --signer ADDRESS {options}"
            )
        } else {
            format!(
                "Start the node with this command. It votes once it has caught up:\n  quorate node --home {home} {options}"
            )
        }
    } else {
        json["old_keys_erased"] = json!(node.not_erased.is_none());
        let state = match node.not_erased {
            None => "The node votes with the new keys and has erased the old ones.".to_owned(),
            Some(why) => format!("Warning: the old keys are NOT erased: {why}."),
        };
        format!("{state} Return the identity key to offline storage.")
    };
    report(&changed, "has new keys", &next, json, output)
}

/// Prints that the validator set change is complete, and the next steps.
fn report(
    changed: &Changed,
    done: &str,
    next: &str,
    mut json: Value,
    output: Output,
) -> Result<(), CliError> {
    let name = &*changed.validator.name;
    let set = &changed.after.set;
    let pin = changed.after.pin;
    json["epoch"] = json!(pin.epoch);
    json["trust"] = json!(pin);
    json["validators"] = json!(set.quorum().n());
    json["quorum"] = json!(set.quorum().q());
    json["next"] = json!(next);
    let text = format!("{name} {done}. In epoch {} a quorum is {}.\n{next}", pin.epoch, describe_quorum(set));
    Ok(output.answer(&text, &json)?)
}

#[derive(Debug, Args)]
pub(crate) struct SealArgs {
    /// The validator's node directory. The node must be stopped.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// The remote signer's directory, if that holds the consensus key and the vote log [default: HOME].
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
    /// The file for the final signed statement. It contains no secrets, and all members need it.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

pub(super) fn seal(SealArgs { home, keys, out }: &SealArgs, output: Output) -> Result<(), CliError> {
    let validator::Sealed { seal, tip, not_sealed: left, not_destroyed, .. } =
        validator::seal(home, keys.as_ref().unwrap_or(home), out)?;
    for why in &left {
        output.progress(&format!("warning: one consensus key could not sign a statement: {why}"));
    }
    not_destroyed.iter().for_each(|why| output.progress(&format!("warning: {why}")));
    let set = &tip.validators;
    let quorum = tip.validators.quorum();
    let keys: Vec<_> = seal.words.iter().map(|word| word.key).collect();
    let seat = set.validators().iter().find(|seat| keys.contains(&seat.consensus));
    let prepared =
        seal.words.iter().filter_map(|word| Some(word.view_change.claims.payload.prepared?.height)).max();
    let needed = quorum.n() - quorum.q() + 1;
    let name = seat.map_or("NAME", |seat| &*seat.name);
    let organisation = seat.map(|seat| format!(" --organisation {}", seat.organisation)).unwrap_or_default();
    let signer = seat.map_or("a key that is not in the validator set", |_| name);
    let highest = prepared.unwrap_or_default().max(tip.height);
    let next = format!(
        "destroy every copy of that key, keep this directory, and create keys for the new \
         chain:\n  \
         quorate keys new --home NEW --name {} --address HOST:PORT{organisation}\n\
         send this file and the new descriptor to all members. With at least {needed} statements, \
         one member runs:\n  \
         quorate genesis succeed *.seal *.card.json --old HOME --out genesis.json",
        quoted(name)
    );
    let rows = [
        ("signer", format!("{signer} in epoch {} of chain {}", tip.epoch, seal.chain)),
        ("height", format!("{} committed, {highest} prepared", tip.height)),
        ("erased", keys.iter().map(|key| format!("consensus key {key}")).collect::<Vec<_>>().join("\n")),
        ("file", out.display().to_string()),
        ("next", next),
    ];
    let json = json!({
        "chain_id": seal.chain, "epoch": tip.epoch, "name": seat.map(|seat| &seat.name), "height": tip.height,
        "prepared_height": prepared, "erased": keys, "not_sealed": left, "seals_needed": needed, "seal": out,
        "not_destroyed": not_destroyed,
    });
    Ok(output.answer(&table(&rows), &json)?)
}
