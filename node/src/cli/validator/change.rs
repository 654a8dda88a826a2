//! The loop that `join`, `remove` and `renew` share. It checks the quorum, signs the validator set change and
//! submits it, and repeats until the change has taken effect.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::CliError;
use clap::Args;
use quorate_consensus::roll_call::Reply;
use quorate_governance::Reachability;
use quorate_governance::{ChainState, describe_quorum};
use quorate_keys::OpenKey;
use quorate_platform::output::Output;
use quorate_procedures::{Session, tx};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::Commit;
use quorate_types::validator::{PRESENCE_MS, Validator};
use quorate_types::{Instruction, PublicKey, ValidatorSet};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The interval at which the node is polled.
pub(super) const ASK_EVERY: Duration = Duration::from_millis(50);
/// How long the command waits for unreachable validators before it fails. A node that has just started is
/// dialled within this time.
pub(super) const LOOK_FOR: Duration = Duration::from_secs(10);
/// How long the command keeps submitting the validator set change. This allows for replacing an expired
/// signature twice.
const SEND_FOR: Duration = Duration::from_millis(3 * PRESENCE_MS);
/// How long a node that has already responded may be unreachable before the command fails.
const RESTART_PATIENCE: Duration = Duration::from_secs(300);
/// The interval between two messages about what the command is waiting for.
const TELL_EVERY: Duration = Duration::from_secs(2);

/// The options that select the account that submits a validator set change, and the node that receives it.
#[derive(Debug, Args)]
pub(super) struct Sender {
    /// The key file of any account on the chain, which submits the transaction.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    node: NodeAddress,
}

impl Sender {
    /// Opens the account's key, waits until the node has caught up, and queries the chain's state.
    pub(super) fn begin(&self, output: Output) -> Result<(OpenKey, ChainState), CliError> {
        let (key, node) = (Unlocking::default().open(&self.key)?, self.node.client()?);
        // A wrong address fails at once. Only a node that has responded is waited for.
        node.status()?;
        let mut began = Instant::now();
        // After a restart, the node needs time to connect again.
        wait(output, || match node.status().inspect_err(|_| began = Instant::now())? {
            status if !status.catching_up && (status.peers > 0 || status.voting) => Ok(None),
            status if status.peers > 0 => {
                Ok(Some(format!("the node to catch up, currently at height {}", status.height)))
            }
            _ if began.elapsed() < LOOK_FOR => Ok(Some("the node to connect to a peer".to_owned())),
            _ => Err(CliError::Usage(
                "the node has no peers, because no validator accepts its connections. Members admit a new \
                 validator with `quorate validator approve`, which also prints the node's start options. \
                 Run `quorate why` to see the connection errors"
                    .to_owned(),
            )),
        })?;
        Ok((key, patiently(output, || Ok(ChainState::ask(&node)?))?))
    }
}

/// Repeats a query while the node is unreachable, so that a command survives a restart of the node.
pub(super) fn patiently<T>(
    output: Output,
    mut query: impl FnMut() -> Result<T, CliError>,
) -> Result<T, CliError> {
    let (began, mut told) = (Instant::now(), false);
    loop {
        match query() {
            Err(CliError::Client(error)) if error.is_transient() && began.elapsed() < RESTART_PATIENCE => {
                if !std::mem::replace(&mut told, true) {
                    output.progress(&format!("waiting for the node to respond again: {error}"));
                }
                sleep(5 * ASK_EVERY);
            }
            done => return done,
        }
    }
}

/// Polls `lacks` until it no longer names a missing condition, and prints that condition if the wait takes a
/// while.
pub(super) fn wait(
    output: Output,
    mut lacks: impl FnMut() -> Result<Option<String>, CliError>,
) -> Result<(), CliError> {
    let (mut told, mut at) = (String::new(), Instant::now());
    while let Some(what) = patiently(output, &mut lacks)? {
        if what != told && at.elapsed() >= TELL_EVERY {
            output.progress(&format!("waiting for {what}"));
            (told, at) = (what, Instant::now());
        }
        sleep(ASK_EVERY);
    }
    Ok(())
}

/// A change of one validator that a command wants to commit: an addition, a removal or a key rotation.
pub(super) trait Change {
    /// Checks whether the change has been committed, by this command or by anyone else.
    fn is_made(&self, chain: &ChainState) -> bool;

    /// Returns the validator set whose quorum must be reachable after the change. For a key rotation, this is
    /// the current set, because the new keys may not exist yet.
    fn next(&self, chain: &ChainState) -> Result<ValidatorSet, CliError>;

    /// Returns whether a validator of the new set can be expected to vote, given the node's view of its
    /// peers.
    fn reply(&self, heard: &Reachability, seat: &Validator) -> Reply;

    /// Returns the identity key of the validator that the change concerns.
    fn member(&self) -> PublicKey;

    /// Builds the instruction with fresh signatures.
    fn sign(&mut self, chain: &ChainState) -> Result<Instruction, CliError>;
}

/// Submits the change, and returns the chain's state once the new validator set has committed a block. From
/// then on, the previous set is no longer needed (R46).
pub(super) fn make(
    change: &mut impl Change,
    key: &OpenKey,
    node: &Client,
    output: Output,
) -> Result<ChainState, CliError> {
    let (began, mut looking) = (Instant::now(), Instant::now());
    let chain = loop {
        let asked = Instant::now();
        let (heard, chain) = patiently(output, || {
            let chain = ChainState::ask(node)?;
            Ok((Reachability::ask(&chain)?, chain))
        })?;
        // A node that has restarted meanwhile needs time to connect again.
        if asked.elapsed() >= 5 * ASK_EVERY {
            looking += asked.elapsed();
        }
        if change.is_made(&chain) {
            break chain;
        }
        let next = patiently(output, || change.next(&chain))?;
        match heard.check(&chain.set, &next, |seat| change.reply(&heard, seat)) {
            Ok(()) => {
                let others = next.validators().iter().filter(|seat| seat.identity != change.member());
                for seat in others.filter(|seat| heard.reply(seat) == Reply::Down) {
                    output.progress(&format!("continuing although {}", heard.why_not(seat)));
                }
            }
            Err(why) if looking.elapsed() >= LOOK_FOR => return Err(CliError::Usage(why)),
            Err(_) => {
                sleep(5 * ASK_EVERY);
                continue;
            }
        }
        let instruction = patiently(output, || change.sign(&chain))?;
        let session = Session::new(node.clone(), None).reporting(Terminal::new(output));
        if let Err(error) = tx::commit(&session, key.public().into(), std::slice::from_ref(key), instruction)
        {
            let is_overtaken = ChainState::ask(node).is_ok_and(|now| now.pin != chain.pin);
            if !(is_overtaken || error.may_pass()) || began.elapsed() >= SEND_FOR {
                return Err(error);
            }
            output
                .progress("the change is not committed yet. Checking the validators and submitting it again");
            sleep(5 * ASK_EVERY);
        }
        looking = Instant::now();
    };
    wait(output, || {
        let is_open = chain.pin.epoch.0 == 0
            || node.ask(&Commit { height: At::Latest })?.commit.epoch >= chain.pin.epoch;
        let what = "the first block after the change. The change itself is committed. Do not stop any \
                    node, and run `quorate why` to see which validators are missing";
        Ok((!is_open).then(|| what.to_owned()))
    })?;
    patiently(output, || Ok(ChainState::ask(node)?))
}

/// Prints that the validator set change is complete, and the next steps.
pub(super) fn report(
    chain: &ChainState,
    done: &str,
    next: &str,
    mut json: Value,
    output: Output,
) -> Result<(), CliError> {
    let (pin, size) = (chain.pin, chain.set.quorum());
    for (name, value) in [
        ("epoch", json!(pin.epoch)),
        ("trust", json!(pin)),
        ("validators", json!(size.n())),
        ("quorum", json!(size.q())),
        ("next", json!(next)),
    ] {
        json[name] = value;
    }
    Ok(output.answer(
        &format!("{done} In epoch {} a quorum is {}.\n{next}", pin.epoch, describe_quorum(&chain.set)),
        &json,
    )?)
}
