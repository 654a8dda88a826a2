//! Adds or removes a validator. The loop in [`Change::make`], which key rotations share, checks the quorum, signs the change and
//! submits it, and repeats until it has taken effect.

use super::approval::{attended, seat_change};
use super::decided::{ASK_EVERY, Decided, LOOK_FOR, identities, read_those};
use crate::error::{Error, reject};
use crate::session::{Session, User};
use crate::tx;
use quorate_consensus::roll_call::Reply;
use quorate_genesis::{HotKeyFiles, member};
use quorate_governance::{ChainState, Reachability};
use quorate_keys::OpenKey;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::Commit;
use quorate_signer::{MemberKey, SecretSource};
use quorate_types::validator::{PRESENCE_MS, SeatChange, Validator};
use quorate_types::{Instruction, PublicKey, ValidatorSet};
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// How long the command keeps submitting the validator set change. This allows for replacing an expired
/// signature twice.
const SEND_FOR: Duration = Duration::from_millis(3 * PRESENCE_MS);
/// How long a node that has already responded may be unreachable before the command fails.
const RESTART_PATIENCE: Duration = Duration::from_secs(300);
/// How long `join` waits for the new node to respond, and then to find a peer. The node restarts after its state sync.
const NEW_NODE_PATIENCE: Duration = Duration::from_secs(30);
/// The interval between two messages about what the command is waiting for.
const TELL_EVERY: Duration = Duration::from_secs(2);
/// The error for a new validator's node that has no peers.
const NOT_ADMITTED: &str = "the node has no peers, because no validator accepts its connections. Members admit a new \
                            validator with `quorate validator approve`, which also prints the node's start options. \
                            Run `quorate why` to see the connection errors";
/// The error for any other node that has no peers.
const ISOLATED: &str = "the node has no peers, so its state may be outdated. Run `quorate why` to see the connection \
                        errors. Start the validators that are down, or pass another node with --rpc. If a quorum is \
                        permanently lost, see docs/operating/disaster-recovery.md";

/// Waits until the node has caught up, and queries the chain's state.
pub(super) fn begin(session: &Session) -> Result<ChainState, Error> {
    // A wrong address fails at once. Only a node that has responded is waited for.
    session.node.status()?;
    catch_up(session, LOOK_FOR, ISOLATED)
}

/// Waits until a node that has already responded has caught up, and queries the chain's state. It fails with the
/// message `no_peers` if the node has no peer after `patience`.
fn catch_up(session: &Session, patience: Duration, no_peers: &str) -> Result<ChainState, Error> {
    let node = &session.node;
    let user = &*session.user;
    let mut began = Instant::now();
    // After a restart, the node needs time to connect again.
    wait(user, || match node.status().inspect_err(|_| began = Instant::now())? {
        status if !status.catching_up && (status.peers > 0 || status.voting) => Ok(None),
        status if status.peers > 0 => {
            Ok(Some(format!("the node to catch up, currently at height {}", status.height)))
        }
        _ if began.elapsed() < patience => Ok(Some("the node to connect to a peer".to_owned())),
        _ => reject(no_peers),
    })?;
    patiently(user, || Ok(ChainState::ask(node)?))
}

/// Repeats a query while the node is unreachable, so that a command survives a restart of the node.
pub(super) fn patiently<T>(user: &dyn User, query: impl FnMut() -> Result<T, Error>) -> Result<T, Error> {
    retry_for(RESTART_PATIENCE, user, query)
}

/// Repeats a query for up to `patience` while the node is unreachable, and reports the first failure.
fn retry_for<T>(
    patience: Duration,
    user: &dyn User,
    mut query: impl FnMut() -> Result<T, Error>,
) -> Result<T, Error> {
    let began = Instant::now();
    let mut told = false;
    loop {
        match query() {
            Err(Error::Client(error)) if error.is_transient() && began.elapsed() < patience => {
                if !std::mem::replace(&mut told, true) {
                    user.progress(&format!("waiting for the node to respond again: {error}"));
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
    user: &dyn User,
    mut lacks: impl FnMut() -> Result<Option<String>, Error>,
) -> Result<(), Error> {
    let mut told = String::new();
    let mut at = Instant::now();
    while let Some(what) = patiently(user, &mut lacks)? {
        if what != told && at.elapsed() >= TELL_EVERY {
            user.progress(&format!("waiting for {what}"));
            (told, at) = (what, Instant::now());
        }
        sleep(ASK_EVERY);
    }
    Ok(())
}

/// A validator set change that has taken effect.
pub struct Changed {
    /// The validator that has joined, left or rotated its keys.
    pub validator: Validator,
    /// The validator set when the procedure began.
    pub before: ValidatorSet,
    /// The chain's state after the change.
    pub after: ChainState,
}

/// An addition, a removal or a key rotation that is to be committed.
pub(super) struct Change<'a> {
    /// The validator that the change concerns.
    pub(super) member: &'a Validator,
    /// Checks whether the change has been committed, by this procedure or by anyone else.
    pub(super) is_made: &'a dyn Fn(&ChainState) -> bool,
    /// Returns the validator set whose quorum must be reachable after the change.
    pub(super) next: &'a dyn Fn(&ChainState) -> Result<ValidatorSet, Error>,
    /// Returns whether a validator of the new set can be expected to vote, given the node's view of its peers.
    pub(super) reply: &'a dyn Fn(&Reachability, &Validator) -> Reply,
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

    /// Submits the change, and returns once the new validator set has committed a block. From then on, the previous set is no
    /// longer needed (R46).
    pub(super) fn make(
        &self,
        session: &Session,
        key: &OpenKey,
        before: &ChainState,
    ) -> Result<Changed, Error> {
        let node = &session.node;
        let user = &*session.user;
        let began = Instant::now();
        let mut looking = Instant::now();
        let chain = loop {
            let asked = Instant::now();
            let (heard, chain, next) = patiently(user, || {
                // This comes first, because it checks the keys' age, and a rotation has the date of the next query.
                let (chain, next) = self.ask_next(session)?;
                Ok((Reachability::ask(&chain)?, chain, next))
            })?;
            // A node that has restarted meanwhile needs time to connect again.
            if asked.elapsed() >= 5 * ASK_EVERY {
                looking += asked.elapsed();
            }
            let Some(next) = next else { break chain };
            match heard.check(&chain.set, &next, |seat| (self.reply)(&heard, seat)) {
                Ok(()) => {
                    let others =
                        next.validators().iter().filter(|seat| seat.identity != self.member.identity);
                    for seat in others.filter(|seat| heard.reply(seat) == Reply::Down) {
                        user.progress(&format!("continuing although {}", heard.why_not(seat)));
                    }
                }
                Err(why) if looking.elapsed() >= LOOK_FOR => return reject(why),
                Err(_) => {
                    sleep(5 * ASK_EVERY);
                    continue;
                }
            }
            let instruction = patiently(user, || (self.sign)(&chain, &heard))?;
            if let Err(error) =
                tx::commit(session, key.public().into(), std::slice::from_ref(key), instruction)
            {
                let is_overtaken = ChainState::ask(node).is_ok_and(|now| now.pin != chain.pin);
                if !(is_overtaken || error.may_pass()) || began.elapsed() >= SEND_FOR {
                    return Err(error);
                }
                user.progress(
                    "the change is not committed yet. Checking the validators and submitting it again",
                );
                sleep(5 * ASK_EVERY);
            }
            looking = Instant::now();
        };
        wait(user, || {
            let is_open = chain.pin.epoch.0 == 0
                || node.ask(&Commit { height: At::Latest })?.commit.epoch >= chain.pin.epoch;
            let what = "the first block after the change. The change itself is committed. Do not stop any \
                        node, and run `quorate why` to see which validators are missing";
            Ok((!is_open).then(|| what.to_owned()))
        })?;
        let after = patiently(user, || Ok(ChainState::ask(node)?))?;
        Ok(Changed { validator: self.member.clone(), before: before.set.clone(), after })
    }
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

/// Adds the validator in `home`, whose node the session must name, and waits until it votes. The validators named in `without`
/// need not be connected to that node. The account of `key` submits the change. Without files, the approvals come from the board.
pub fn join(
    session: &Session,
    key: &OpenKey,
    home: &Path,
    approvals: &[PathBuf],
    replaces: Option<&str>,
    without: &[String],
    pin: &SecretSource,
) -> Result<Changed, Error> {
    let card = member::load_card(&member::card_path(home))?;
    let name = &*card.validator.name;
    let consensus = card.validator.consensus;
    let consensus_key = open_consensus_key(home, consensus, pin)?;
    retry_for(NEW_NODE_PATIENCE, &*session.user, || Ok(session.node.status()?))?;
    let mut chain = catch_up(session, NEW_NODE_PATIENCE, NOT_ADMITTED)?;
    chain.genesis_in(home)?;
    let is_another = chain.status.validator.is_some_and(|seat| chain.set.index_of(consensus) != Some(seat));
    let peers = patiently(&*session.user, || Ok(Reachability::ask(&chain)?))?.peers;
    if is_another || peers.contains(&card.validator.network) {
        return reject(format!(
            "--rpc points to the node {}, but this command needs the node of {name} to check its \
             connections. Start that node and pass its address with --rpc",
            chain.status.name
        ));
    }
    let is_made = |chain: &ChainState| chain.set.index_of(consensus).is_some();
    let read_approvals = |chain: &ChainState, session: &Session| {
        let replaces = replaces.map(|name| chain.named(name)).transpose()?;
        read_those(approvals, chain, session, |change| {
            change.card == Some(&card) && replaces.is_none_or(|old| change.leaves == Some(old.identity))
        })
    };
    if approvals.is_empty() && !is_made(&chain) {
        // A node that has just connected does not know yet that it lacks the blocks with the approvals.
        let began = Instant::now();
        let silent = session.clone().reporting(());
        wait(&*session.user, || {
            let is_missing = read_approvals(&ChainState::ask(&session.node)?, &silent).is_err();
            Ok((is_missing && began.elapsed() < LOOK_FOR)
                .then(|| "the node to receive the approvals".to_owned()))
        })?;
        chain = catch_up(session, LOOK_FOR, NOT_ADMITTED)?;
    }
    let mut files = Vec::new();
    let mut excused = Vec::new();
    if !is_made(&chain) {
        excused = identities(&chain, without)?;
        files = patiently(&*session.user, || read_approvals(&chain, session))?;
    }
    let change = Change {
        member: &card.validator,
        is_made: &is_made,
        next: &|chain| Ok(chain.after(seat_change(&Decided::of(chain, &files)?.instruction)?)?),
        // The queried node is the new validator's, so a validator counts only if it is connected to that node.
        reply: &|heard, seat| match heard.reports.program(seat) {
            _ if *seat == card.validator => Reply::Up,
            None if !excused.contains(&seat.identity) => Reply::Deaf,
            _ => heard.reply(seat),
        },
        sign: &|chain, _| attended(Decided::of(chain, &files)?.complete()?, chain.id, &consensus_key),
    };
    let changed = change.make(session, key, &chain)?;
    wait(&*session.user, || {
        Ok((!chain.node.status()?.voting)
            .then(|| "the node to start voting. If this takes long, check its log".to_owned()))
    })?;
    Ok(changed)
}

/// Removes the validator `name`, and waits until the others have committed a block. The account of `key` submits the change.
pub fn remove(session: &Session, key: &OpenKey, name: &str, approvals: &[PathBuf]) -> Result<Changed, Error> {
    let chain = begin(session)?;
    let leaver = chain.named(name)?;
    let removal = SeatChange { leaves: Some(leaver.identity), card: None };
    let files = read_those(approvals, &chain, session, |change| change == removal)?;
    let change = Change {
        member: leaver,
        is_made: &|chain| chain.set.seat_of(leaver.identity).is_none(),
        next: &|chain| Ok(chain.after(removal)?),
        reply: &Reachability::reply,
        sign: &|chain, _| Decided::of(chain, &files)?.complete(),
    };
    change.make(session, key, &chain)
}
