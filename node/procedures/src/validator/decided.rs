//! Determines which validators have approved a governance proposal, and which have not.

use super::approval::{Approved, read_all, seat_change};
use super::review::why_obsolete;
use super::subject::Subject;
use crate::error::{Error, reject};
use crate::session::User;
use quorate_governance::{ChainState, Reachability, Rows};
use quorate_platform::clock::now;
use quorate_platform::output::{quoted, table};
use quorate_types::decision::Approval;
use quorate_types::registry::Setting;
use quorate_types::validator::SeatChange;
use quorate_types::{Instruction, PublicKey, ValidatorIndex};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// The interval at which the node is polled.
pub(super) const ASK_EVERY: Duration = Duration::from_millis(50);
/// How long the command waits for unreachable validators before it fails. A node that has just started is
/// dialled within this time.
pub(super) const LOOK_FOR: Duration = Duration::from_secs(10);

/// A governance proposal with the approvals that have been collected for it.
pub struct Decided {
    /// The proposal, with the signature of one approval file.
    pub instruction: Instruction,
    /// One of the files with a validator's approval, which identifies the governance proposal.
    file: PathBuf,
    /// The valid approvals, in ascending order of validator index.
    approvals: Vec<Approval>,
    needed: usize,
    approved: Vec<String>,
    /// The names of the validators whose approvals are no longer valid.
    stale: Vec<String>,
    others: Vec<String>,
}

impl Decided {
    /// Reads the approval files of one governance proposal.
    pub fn read(chain: &ChainState, paths: &[PathBuf]) -> Result<Self, Error> {
        Self::of(chain, &read_all(paths, chain)?)
    }

    /// Reads the files that approve `proposal`, and skips the others. Returns `None` if there is no such file.
    pub fn read_matching(
        chain: &ChainState,
        paths: &[PathBuf],
        proposal: &Instruction,
        user: &dyn User,
    ) -> Result<Option<Self>, Error> {
        let files = read_wanted(paths, chain, user, |other| Subject::of(other) == Subject::of(proposal))?;
        (!files.is_empty()).then(|| Self::of(chain, &files)).transpose()
    }

    /// Combines validators' approval files that are all for the same governance proposal.
    pub(super) fn of(chain: &ChainState, files: &[(PathBuf, Approved)]) -> Result<Self, Error> {
        let none = || Error::Usage("no approval files were given".to_owned());
        let (first, instruction) =
            files.first().map(|(path, file)| (path, &file.instruction)).ok_or_else(none)?;
        let subject = Subject::of(instruction).ok_or_else(none)?;
        let (needed, since) = subject.needs(chain)?;
        let now = now();
        let (mut counting, mut stale) = (BTreeMap::<_, Approval>::new(), BTreeSet::new());
        for (path, file) in files {
            if Subject::of(&file.instruction) != Some(subject) {
                let (one, other) = (first.display(), path.display());
                return reject(format!(
                    "{one} and {other} approve different proposals. Pass the approvals of one proposal at \
                     a time"
                ));
            }
            for approval in file.approvals(chain, path)? {
                if !approval.counts(since, now) {
                    stale.insert(approval.seat);
                } else if counting.get(&approval.seat).is_none_or(|other| other.time_ms < approval.time_ms) {
                    counting.insert(approval.seat, approval);
                }
            }
        }
        let names = |of: &dyn Fn(ValidatorIndex) -> bool| {
            chain.set.seats().filter(|(index, _)| of(*index)).map(|(_, seat)| seat.name.to_string()).collect()
        };
        Ok(Self {
            instruction: instruction.clone(),
            file: first.clone(),
            needed,
            approved: names(&|seat| counting.contains_key(&seat)),
            stale: names(&|seat| stale.contains(&seat) && !counting.contains_key(&seat)),
            others: names(&|seat| !counting.contains_key(&seat)),
            approvals: counting.into_values().collect(),
        })
    }

    const fn missing(&self) -> usize {
        self.needed.saturating_sub(self.approvals.len())
    }

    /// Returns the table rows that show the proposed changes, the validators that have approved, and those
    /// that have not.
    pub fn rows(&self, chain: &ChainState) -> Result<Rows, Error> {
        let mut rows = chain.changes(&self.instruction)?;
        rows.push(("approved by", self.approved.join(", ")));
        if !self.stale.is_empty() {
            rows.push(("too old", format!("{} must approve again", self.stale.join(", "))));
        }
        if self.missing() > 0 {
            rows.push(("missing", format!("{} more of {}", self.missing(), self.others.join(", "))));
        }
        Ok(rows)
    }

    /// Returns the proposal and the state of its approvals as JSON.
    pub fn json(&self) -> Value {
        json!({
            "decision": decision_json(&self.instruction), "approved": self.approved, "not_approved": self.others,
            "do_not_count": self.stale, "needed": self.needed,
        })
    }

    /// Returns the governance proposal's instruction with the validators' approvals. If they are too few, the
    /// error says which members must still approve.
    pub fn complete(&self) -> Result<Instruction, Error> {
        match (self.missing(), Subject::of(&self.instruction)) {
            (0, Some(subject)) => subject.with(self.approvals.clone()),
            (missing, _) => reject(format!(
                "{missing} more must approve before the proposal can be submitted. Each of these members \
                 runs: quorate validator approve {} --home DIR",
                quoted(&self.file)
            )),
        }
    }

    /// Explains why further approvals are of no use, if that is so.
    pub fn why_obsolete(&self, chain: &ChainState) -> Result<Option<String>, Error> {
        Subject::of(&self.instruction).map_or(Ok(None), |subject| why_obsolete(subject, chain))
    }

    /// Fails if the proposal would stop a validator that `without` does not name, or would wait in the mempool and take
    /// effect at an unplanned time.
    pub fn check_releases(&self, chain: &ChainState, without: &[String]) -> Result<(), Error> {
        let (without, began) = (identities(chain, without)?, Instant::now());
        loop {
            let reachable = Reachability::ask(chain)?;
            let is_any_unknown = chain.set.validators().iter().any(|seat| reachable.program(seat).is_none());
            match reachable.check_releases(&chain.set, chain.rules.version, &self.instruction, &without) {
                // A node that has just started does not know its peers' releases yet.
                Err(_) if is_any_unknown && began.elapsed() < LOOK_FOR => std::thread::sleep(5 * ASK_EVERY),
                Err(why) => {
                    return reject(format!("the proposal was not submitted, because {why}"));
                }
                Ok(()) => return Ok(()),
            }
        }
    }
}

/// Returns the identity keys of the validators with these names.
pub(super) fn identities(chain: &ChainState, names: &[String]) -> Result<Vec<PublicKey>, Error> {
    names.iter().map(|name| Ok(chain.named(name)?.identity)).collect()
}

/// Reads approval files, and skips those for other proposals, because `*.yes` may also match leftovers of earlier ones.
fn read_wanted(
    paths: &[PathBuf],
    chain: &ChainState,
    user: &dyn User,
    is_wanted: impl Fn(&Instruction) -> bool,
) -> Result<Vec<(PathBuf, Approved)>, Error> {
    let mut files = read_all(paths, chain)?;
    for (path, _) in files.extract_if(.., |(_, file)| !is_wanted(&file.instruction)) {
        user.progress(&format!("skipping {}, because it approves a different proposal", path.display()));
    }
    Ok(files)
}

/// Reads the approval files for one validator set change, and fails if they are too few.
pub(super) fn read_those(
    paths: &[PathBuf],
    chain: &ChainState,
    user: &dyn User,
    is_wanted: impl Fn(SeatChange<'_>) -> bool,
) -> Result<Vec<(PathBuf, Approved)>, Error> {
    let files = read_wanted(paths, chain, user, |proposal| seat_change(proposal).is_ok_and(&is_wanted))?;
    if files.is_empty() {
        let why = "none of these files approves this change. `quorate validator apply FILE` shows the \
                   proposal that a file approves";
        return reject(why);
    }
    let decided = Decided::of(chain, &files)?;
    user.progress(&table(&decided.rows(chain)?));
    decided.complete().map(|_| files)
}

/// Returns the governance proposal as JSON, without its signatures.
pub fn decision_json(instruction: &Instruction) -> Value {
    let setting = |name: &str, value: Value| json!({ "type": "set_setting", "name": name, "value": value });
    match Subject::of(instruction) {
        Some(Subject::Setting(Setting::ExplicitConsent(is_on))) => {
            return setting("explicit_consent", json!(is_on));
        }
        Some(Subject::Setting(Setting::Service(id))) => return setting("service", json!(id)),
        _ => {}
    }
    let mut json = json!(instruction);
    if let Some(fields) = json.as_object_mut() {
        fields.remove("approvals");
        fields.remove("presence");
    }
    json
}
