//! Determines which validators have approved a governance proposal, and which have not.
//!
//! Approvals come from files, or from the chain's *board*, where members post them. A `Subject` is a proposal without its
//! signatures, and a *seat* is a validator or its index in the set.

use super::approval::{ApprovalFile, SignedApproval, read_all, seat_change};
use super::posted::{as_file, pending};
use crate::error::{Error, reject};
use quorate_client_commands::{Session, User, invalid_value};
use quorate_governance::{ChainState, Reachability, Rows};
use quorate_platform::clock::now;
use quorate_platform::output::{quoted, table};
use quorate_rpc_client::types::proposals::Subject;
use quorate_types::decision::Approval;
use quorate_types::validator::ValidatorSetChange;
use quorate_types::{Instruction, PublicKey, ValidatorIndex};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// The interval at which the node is polled.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// How long the command waits for unreachable validators before it fails. A node that has just started is
/// dialled within this time.
pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// A governance proposal with the approvals that have been collected for it.
pub(super) struct CollectedApprovals {
    /// The proposal, with the signature of one approval file.
    pub instruction: Instruction,
    /// The arguments of `quorate validator approve` with which another member approves the same proposal.
    approve_with: String,
    /// The valid approvals, in ascending order of validator index.
    approvals: Vec<Approval>,
    needed: usize,
    approved: Vec<String>,
    /// The names of the validators whose approvals are no longer valid.
    stale: Vec<String>,
    others: Vec<String>,
}

impl CollectedApprovals {
    /// Collects the approvals of `proposal` from the user's `own` one, from files, and from the board if those are too few. It
    /// skips the files of other proposals. Returns `None` if there is no approval.
    pub(super) fn collect(
        session: &Session,
        chain: &ChainState,
        proposal: &Instruction,
        paths: &[PathBuf],
        own: Option<&SignedApproval>,
    ) -> Result<Option<Self>, Error> {
        let is_wanted = |other: &Instruction| Subject::of(other) == Subject::of(proposal);
        let mut files =
            Vec::from_iter(own.map(|own| (own.file.clone().unwrap_or_default(), own.approved.clone())));
        files.extend(read_wanted(paths, chain, &*session.user, is_wanted)?);
        if files.is_empty() || Self::of(chain, &files)?.missing() > 0 {
            // Reading the board needs the node's index. Approval files must work even if that is missing or behind.
            let posted = pending(session).unwrap_or_else(|error| {
                session.user.warn(&format!("cannot read the approvals on the chain's board: {error}"));
                Vec::new()
            });
            files.extend(
                posted.into_iter().find(|one| is_wanted(&one.instruction)).map(|one| as_file(chain, one)),
            );
        }
        (!files.is_empty()).then(|| Self::of(chain, &files)).transpose()
    }

    /// Combines validators' approval files that are all for the same governance proposal.
    pub(super) fn of(chain: &ChainState, files: &[(PathBuf, ApprovalFile)]) -> Result<Self, Error> {
        let none = || Error::Usage("no approval files were given".to_owned());
        let (first, ApprovalFile { instruction, is_posted, .. }) = files.first().ok_or_else(none)?;
        let subject = Subject::of(instruction).ok_or_else(none)?;
        let since = chain.governance().approved_after(subject)?;
        let now = now();
        let mut counting = BTreeMap::<_, Approval>::new();
        let mut stale = BTreeSet::new();
        for (path, file) in files {
            if Subject::of(&file.instruction) != Some(subject) {
                let one = first.display();
                let other = path.display();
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
            chain
                .set
                .enumerate()
                .filter(|(index, _)| of(*index))
                .map(|(_, seat)| seat.name.to_string())
                .collect()
        };
        Ok(Self {
            instruction: instruction.clone(),
            approve_with: if *is_posted {
                format!("--proposal {} --home DIR --key ACCOUNT.json", subject.short_id(chain.id))
            } else {
                format!("{} --home DIR", quoted(first))
            },
            needed: subject.needed(&chain.set),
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
    pub(super) fn rows(&self, chain: &ChainState) -> Result<Rows, Error> {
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
    pub(super) fn json(&self) -> Value {
        json!({
            "decision": decision_json(&self.instruction), "approved": self.approved, "not_approved": self.others,
            "do_not_count": self.stale, "needed": self.needed,
        })
    }

    /// Returns the governance proposal's instruction with the validators' approvals. If they are too few, the
    /// error says which members must still approve.
    pub(super) fn complete(&self) -> Result<Instruction, Error> {
        match (self.missing(), Subject::of(&self.instruction)) {
            (0, Some(subject)) => {
                Ok(subject.with(self.approvals.clone()).map_err(invalid_value("the approvals"))?)
            }
            (missing, _) => reject(format!(
                "{missing} more must approve before the proposal can be submitted. Each of these members \
                 runs: quorate validator approve {}",
                self.approve_with
            )),
        }
    }

    /// Fails if a validator's program release does not support the proposal, unless `without` names that validator. The proposal
    /// would then stop it, or would wait in the mempool and take effect at an unplanned time.
    pub(super) fn check_releases(&self, chain: &ChainState, without: &[String]) -> Result<(), Error> {
        let obstacle = self.release_obstacle(chain, without)?;
        obstacle.map_or(Ok(()), |why| reject(format!("the proposal was not submitted, because {why}")))
    }

    /// Returns the reason for which [`Self::check_releases`] fails, if it does.
    pub(super) fn release_obstacle(
        &self,
        chain: &ChainState,
        without: &[String],
    ) -> Result<Option<String>, Error> {
        let without = identities(chain, without)?;
        let began = Instant::now();
        loop {
            let reachable = Reachability::ask(chain)?;
            let is_any_unknown =
                chain.set.validators().iter().any(|seat| reachable.reports.program(seat).is_none());
            match reachable.check_releases(&chain.set, chain.rules.version, &self.instruction, &without) {
                // A node that has just started does not know its peers' releases yet.
                Err(_) if is_any_unknown && began.elapsed() < CONNECT_TIMEOUT => {
                    std::thread::sleep(5 * POLL_INTERVAL)
                }
                checked => return Ok(checked.err()),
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
) -> Result<Vec<(PathBuf, ApprovalFile)>, Error> {
    let mut files = read_all(paths, chain)?;
    for (path, _) in files.extract_if(.., |(_, file)| !is_wanted(&file.instruction)) {
        user.progress(&format!("skipping {}, because it approves a different proposal", path.display()));
    }
    Ok(files)
}

/// Reads the approvals of one validator set change from the files, or from the board if there are no files. It fails if they are
/// too few.
pub(super) fn read_set_change_approvals(
    paths: &[PathBuf],
    chain: &ChainState,
    session: &Session,
    is_wanted: impl Fn(ValidatorSetChange<'_>) -> bool,
) -> Result<Vec<(PathBuf, ApprovalFile)>, Error> {
    let user = &*session.user;
    let is_wanted = |proposal: &Instruction| seat_change(proposal).is_ok_and(&is_wanted);
    let (files, why) = if paths.is_empty() {
        // The proposal with the most approvals comes first.
        let posted = pending(session)?.into_iter().find(|proposal| is_wanted(&proposal.instruction));
        let why = "the chain's board has no approval of this change. `quorate validator proposals` lists the pending \
                   proposals. If the members have sent you approval files, pass them";
        (Vec::from_iter(posted.map(|proposal| as_file(chain, proposal))), why)
    } else {
        let why = "none of these files approves this change. `quorate validator apply FILE` shows the \
                   proposal that a file approves";
        (read_wanted(paths, chain, user, is_wanted)?, why)
    };
    if files.is_empty() {
        return reject(why);
    }
    let decided = CollectedApprovals::of(chain, &files)?;
    user.progress(&table(&decided.rows(chain)?));
    decided.complete().map(|_| files)
}

/// Returns the governance proposal as JSON, without its signatures.
pub(super) fn decision_json(instruction: &Instruction) -> Value {
    if let Some(Subject::Setting(setting)) = Subject::of(instruction) {
        return json!({ "type": "set_setting", "name": setting.name(), "value": setting });
    }
    let mut json = json!(instruction);
    if let Some(fields) = json.as_object_mut() {
        fields.remove("approvals");
        // This is the signature by the new consensus key in a validator set change.
        fields.remove("presence");
    }
    json
}
