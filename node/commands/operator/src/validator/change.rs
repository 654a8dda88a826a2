//! Commits a validator set change, for `join`, `remove` and `renew`. [`Change::make`] checks that a quorum of the next set is
//! reachable, signs and submits the change, and repeats until it has taken effect.
//!
//! A *seat* is a validator in the set. A chain's `pin` is its trusted checkpoint: the epoch and the hash of its validator set.

use super::collected::{CONNECT_TIMEOUT, POLL_INTERVAL};
use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::{NodeAddress, Session, Terminal, UnlockArgs, User, commit};
use quorate_consensus::readiness::ValidatorState;
use quorate_governance::{ChainState, Reachability, describe_quorum};
use quorate_keys::OpenKey;
use quorate_platform::output::Output;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::Commit;
use quorate_types::validator::{PRESENCE_MS, Validator};
use quorate_types::{Instruction, ValidatorSet};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// How long the command keeps submitting the validator set change. This allows for replacing an expired
/// signature twice.
const SUBMIT_TIMEOUT: Duration = Duration::from_millis(3 * PRESENCE_MS);

/// How long a node that has already responded may be unreachable before the command fails.
const RESTART_TIMEOUT: Duration = Duration::from_secs(300);

/// The interval between two messages about what the command is waiting for.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// The error for a node without peers, unless it is a new validator's.
const ISOLATED: &str = "the node has no peers, so its state may be outdated. Run `quorate why` to see the connection \
                        errors. Start the validators that are down, or pass another node with --rpc. If a quorum is \
                        permanently lost, see docs/operating/disaster-recovery.md";

/// The options that select the account that submits a validator set change, and the node that receives it.
#[derive(Debug, Args)]
pub(super) struct SenderArgs {
    /// The key file of any account on the chain, which submits the transaction.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    pub(super) unlocking: UnlockArgs,
    #[command(flatten)]
    node: NodeAddress,
}

impl SenderArgs {
    pub(super) fn open(&self, output: Output) -> Result<(OpenKey, Session), Error> {
        let key = self.unlocking.open(&self.key)?;
        Ok((key, self.node.checked_session()?.reporting(Terminal::new(output))))
    }
}

/// Prints that the validator set change is complete, and the next steps.
pub(super) fn report(
    changed: &Changed,
    done: &str,
    next: &str,
    mut json: Value,
    output: Output,
) -> Result<(), Error> {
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

/// Waits until the node has caught up, and queries the chain's state.
pub(super) fn wait_until_caught_up(session: &Session) -> Result<ChainState, Error> {
    // A wrong address fails at once. Only a node that has responded is waited for.
    session.node.status()?;
    catch_up(session, CONNECT_TIMEOUT, ISOLATED)
}

/// Waits until a node that has already responded has caught up, and queries the chain's state. It fails with the
/// message `no_peers` if the node has no peer after `timeout`.
pub(super) fn catch_up(session: &Session, timeout: Duration, no_peers: &str) -> Result<ChainState, Error> {
    let node = &session.node;
    let user = &*session.user;
    let mut began = Instant::now();
    // After a restart, the node needs time to connect again.
    wait(user, || match node.status().inspect_err(|_| began = Instant::now())? {
        status if !status.catching_up && (status.peers > 0 || status.voting) => Ok(None),
        status if status.peers > 0 => {
            Ok(Some(format!("the node to catch up, currently at height {}", status.height)))
        }
        _ if began.elapsed() < timeout => Ok(Some("the node to connect to a peer".to_owned())),
        _ => reject(no_peers),
    })?;
    retry_while_unreachable(user, || Ok(ChainState::ask(node)?))
}

/// Repeats a query while the node is unreachable, so that a command survives a restart of the node.
pub(super) fn retry_while_unreachable<T>(
    user: &dyn User,
    query: impl FnMut() -> Result<T, Error>,
) -> Result<T, Error> {
    retry_for(RESTART_TIMEOUT, user, query)
}

/// Repeats a query for up to `timeout` while the node is unreachable, and reports the first failure.
pub(super) fn retry_for<T>(
    timeout: Duration,
    user: &dyn User,
    mut query: impl FnMut() -> Result<T, Error>,
) -> Result<T, Error> {
    let began = Instant::now();
    let mut reported = false;
    loop {
        match query() {
            Err(Error::Client(error)) if error.is_transient() && began.elapsed() < timeout => {
                if !std::mem::replace(&mut reported, true) {
                    user.progress(&format!("waiting for the node to respond again: {error}"));
                }
                sleep(5 * POLL_INTERVAL);
            }
            done => return done,
        }
    }
}

/// Polls `missing_condition` until it returns `None`, and prints that condition if the wait takes a
/// while.
pub(super) fn wait(
    user: &dyn User,
    mut missing_condition: impl FnMut() -> Result<Option<String>, Error>,
) -> Result<(), Error> {
    let mut reported = String::new();
    let mut at = Instant::now();
    while let Some(what) = retry_while_unreachable(user, &mut missing_condition)? {
        if what != reported && at.elapsed() >= PROGRESS_INTERVAL {
            user.progress(&format!("waiting for {what}"));
            (reported, at) = (what, Instant::now());
        }
        sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// A validator set change that has taken effect.
pub(super) struct Changed {
    /// The validator that has joined, left or rotated its keys.
    pub validator: Validator,
    /// The validator set when the command began.
    pub before: ValidatorSet,
    /// The chain's state after the change.
    pub after: ChainState,
}

/// An addition, a removal or a key rotation that is to be committed.
pub(super) struct Change<'a> {
    /// The validator that the change concerns.
    pub(super) member: &'a Validator,
    /// Checks whether the change has been committed, by this command or by anyone else.
    pub(super) is_made: &'a dyn Fn(&ChainState) -> bool,
    /// Returns the validator set whose quorum must be reachable after the change.
    pub(super) next: &'a dyn Fn(&ChainState) -> Result<ValidatorSet, Error>,
    /// Returns whether a validator of the new set can be expected to vote, given the node's view of its peers.
    pub(super) reply: &'a dyn Fn(&Reachability, &Validator) -> ValidatorState,
    /// Builds the instruction with fresh signatures, once a quorum is reachable.
    pub(super) sign: &'a dyn Fn(&ChainState, &Reachability) -> Result<Instruction, Error>,
}

impl Change<'_> {
    /// Queries the chain's state, and returns it with the next validator set unless the change has been committed.
    fn ask_next(&self, session: &Session) -> Result<(ChainState, Option<ValidatorSet>), Error> {
        let chain = ChainState::ask(&session.node)?;
        if (self.is_made)(&chain) {
            return Ok((chain, None));
        }
        match (self.next)(&chain) {
            Ok(next) => Ok((chain, Some(next))),
            Err(error) => {
                // An attempt that timed out may have been committed since the first query, and so have caused the error.
                let later = ChainState::ask(&session.node)?;
                if (self.is_made)(&later) { Ok((later, None)) } else { Err(error) }
            }
        }
    }

    /// Submits the change, and returns once the new validator set has committed a block. Only from then on is the previous set no
    /// longer needed.
    pub(super) fn make(
        &self,
        session: &Session,
        key: &OpenKey,
        before: &ChainState,
    ) -> Result<Changed, Error> {
        let node = &session.node;
        let user = &*session.user;
        let began = Instant::now();
        let mut search_began = Instant::now();
        let chain = loop {
            let asked = Instant::now();
            let (reachability, chain, next) = retry_while_unreachable(user, || {
                // This runs before `Reachability::ask`. For a key rotation, it checks that the keys are old enough, and the
                // rotation is then dated by that later query.
                let (chain, next) = self.ask_next(session)?;
                Ok((Reachability::ask(&chain)?, chain, next))
            })?;
            // A node that has restarted meanwhile needs time to connect again.
            if asked.elapsed() >= 5 * POLL_INTERVAL {
                search_began += asked.elapsed();
            }
            let Some(next) = next else { break chain };
            match reachability.check(&chain.set, &next, |seat| (self.reply)(&reachability, seat)) {
                Ok(()) => {
                    let others =
                        next.validators().iter().filter(|seat| seat.identity != self.member.identity);
                    for seat in others.filter(|seat| reachability.reply(seat) == ValidatorState::Down) {
                        user.progress(&format!("continuing although {}", reachability.explain_absence(seat)));
                    }
                }
                Err(why) if search_began.elapsed() >= CONNECT_TIMEOUT => return reject(why),
                Err(_) => {
                    sleep(5 * POLL_INTERVAL);
                    continue;
                }
            }
            let instruction = retry_while_unreachable(user, || (self.sign)(&chain, &reachability))?;
            if let Err(error) = commit(session, key.public().into(), std::slice::from_ref(key), instruction) {
                let has_set_changed = ChainState::ask(node).is_ok_and(|now| now.pin != chain.pin);
                if !(has_set_changed || error.is_temporary()) || began.elapsed() >= SUBMIT_TIMEOUT {
                    return Err(error.into());
                }
                user.progress(
                    "the change is not committed yet. Checking the validators and submitting it again",
                );
                sleep(5 * POLL_INTERVAL);
            }
            search_began = Instant::now();
        };
        wait(user, || {
            let has_first_block = chain.pin.epoch.0 == 0
                || node.ask(&Commit { height: At::Latest })?.commit.epoch >= chain.pin.epoch;
            let what = "the first block after the change. The change itself is committed. Do not stop any \
                        node, and run `quorate why` to see which validators are missing";
            Ok((!has_first_block).then(|| what.to_owned()))
        })?;
        let after = retry_while_unreachable(user, || Ok(ChainState::ask(node)?))?;
        Ok(Changed { validator: self.member.clone(), before: before.set.clone(), after })
    }
}
