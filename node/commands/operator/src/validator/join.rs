//! `quorate validator join`, with which a new validator submits its own admission, once a quorum of members has approved it.
//!
//! `card` is the new validator's signed descriptor, and a *seat* is a validator in the set. Approvals come from files, or from the
//! chain's *board*, where members post them.

use super::approval::{seat_change, with_presence_proof};
use super::change::{
    Change, Changed, SenderArgs, catch_up, report, retry_for, retry_while_unreachable, wait,
};
use super::collected::{CONNECT_TIMEOUT, CollectedApprovals, identities, read_set_change_approvals};
use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::Session;
use quorate_consensus::readiness::ValidatorState;
use quorate_genesis::{HotKeyFiles, member};
use quorate_governance::{ChainState, Reachability};
use quorate_platform::output::Output;
use quorate_signer::{MemberKey, SecretSource};
use quorate_types::PublicKey;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// How long `join` waits for the new node to respond, and then to find a peer. The node restarts after its state sync.
const NEW_NODE_TIMEOUT: Duration = Duration::from_secs(30);

/// The error for a new validator's node that has no peers.
const NOT_ADMITTED: &str = "the node has no peers, because no validator accepts its connections. Members admit a new \
                            validator with `quorate validator approve`, which also prints the node's start options. \
                            Run `quorate why` to see the connection errors";

#[derive(Debug, Args)]
pub struct JoinArgs {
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
    sender: SenderArgs,
}

pub(super) fn join(args: &JoinArgs, output: Output) -> Result<(), Error> {
    let JoinArgs { approvals, home, replaces, without, sender } = args;
    let (key, session) = sender.open(output)?;
    let pin = sender.unlocking.pin();
    let card = member::load_card(&member::card_path(home))?;
    let name = &*card.validator.name;
    let consensus = card.validator.consensus;
    let consensus_key = open_consensus_key(home, consensus, &pin)?;
    retry_for(NEW_NODE_TIMEOUT, &*session.user, || Ok(session.node.status()?))?;
    let mut chain = catch_up(&session, NEW_NODE_TIMEOUT, NOT_ADMITTED)?;
    chain.genesis_in(home)?;
    let is_another = chain.status.validator.is_some_and(|seat| chain.set.index_of(consensus) != Some(seat));
    let peers = retry_while_unreachable(&*session.user, || Ok(Reachability::ask(&chain)?))?.peers;
    if is_another || peers.contains(&card.validator.network) {
        return reject(format!(
            "--rpc points to the node {}, but this command needs the node of {name} to check its \
             connections. Start that node and pass its address with --rpc",
            chain.status.name
        ));
    }
    let is_made = |chain: &ChainState| chain.set.index_of(consensus).is_some();
    let read_approvals = |chain: &ChainState, session: &Session| {
        let replaces = replaces.as_ref().map(|name| chain.named(name)).transpose()?;
        read_set_change_approvals(approvals, chain, session, |change| {
            change.card == Some(&card) && replaces.is_none_or(|old| change.leaves == Some(old.identity))
        })
    };
    if approvals.is_empty() && !is_made(&chain) {
        // A node that has just connected does not know yet that it lacks the blocks with the approvals.
        let began = Instant::now();
        let silent = session.clone().reporting(());
        wait(&*session.user, || {
            let is_missing = read_approvals(&ChainState::ask(&session.node)?, &silent).is_err();
            Ok((is_missing && began.elapsed() < CONNECT_TIMEOUT)
                .then(|| "the node to receive the approvals".to_owned()))
        })?;
        chain = catch_up(&session, CONNECT_TIMEOUT, NOT_ADMITTED)?;
    }
    let mut files = Vec::new();
    let mut excused = Vec::new();
    if !is_made(&chain) {
        excused = identities(&chain, without)?;
        files = retry_while_unreachable(&*session.user, || read_approvals(&chain, &session))?;
    }
    let change = Change {
        member: &card.validator,
        is_made: &is_made,
        next: &|chain| Ok(chain.after(seat_change(&CollectedApprovals::of(chain, &files)?.instruction)?)?),
        // The queried node is the new validator's, so a validator counts only if it is connected to that node. One that is not has
        // reported no program, and is `Deaf` to the new validator.
        reply: &|reachability, seat| match reachability.reports.program(seat) {
            _ if *seat == card.validator => ValidatorState::Up,
            None if !excused.contains(&seat.identity) => ValidatorState::Deaf,
            _ => reachability.reply(seat),
        },
        sign: &|chain, _| {
            with_presence_proof(CollectedApprovals::of(chain, &files)?.complete()?, chain.id, &consensus_key)
        },
    };
    let changed = change.make(&session, &key, &chain)?;
    wait(&*session.user, || {
        Ok((!chain.node.status()?.voting)
            .then(|| "the node to start voting. If this takes long, check its log".to_owned()))
    })?;
    report_joined(&changed, output)
}

fn report_joined(changed: &Changed, output: Output) -> Result<(), Error> {
    let set = &changed.after.set;
    let left = changed.before.validators().iter().find(|seat| set.find_by_identity(seat.identity).is_none());
    let leaver = left
        .map(|seat| format!("The old node of {} can now be shut down. ", &*seat.name))
        .unwrap_or_default();
    let next = format!(
        "{leaver}Move keys/identity.json to offline storage. `quorate validator status` shows the new \
         validator set."
    );
    let json =
        json!({ "validator": changed.validator.name, "seat": set.index_of(changed.validator.consensus) });
    report(changed, "has joined the validator set and is voting", &next, json, output)
}

/// Opens the consensus key that a new validator's descriptor names.
fn open_consensus_key(home: &Path, key: PublicKey, pin: &SecretSource) -> Result<MemberKey, Error> {
    let keys = HotKeyFiles::found(home)?.into_iter().find(|keys| keys.consensus().public() == key);
    let keys = keys.ok_or_else(|| {
        let home = home.display();
        Error::Usage(format!(
            "{home} does not contain the consensus key that its card.json names. Check --home. If the key \
             is lost, create new keys in a new directory with `quorate keys new` and get new approvals"
        ))
    })?;
    Ok(MemberKey::open(keys.consensus(), pin)?)
}
