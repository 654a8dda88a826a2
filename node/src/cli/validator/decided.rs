//! Determines which validators have approved a governance proposal, and which have not.

use super::approval::{Approved, with};
use crate::error::CliError;
use quorate_governance::{ChainState, Rows};
use quorate_platform::output::quoted;
use quorate_types::decision::Approval;
use quorate_types::{Instruction, TimestampMs, ValidatorIndex};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// A governance proposal with the approvals that have been collected for it.
pub(super) struct Decided {
    pub(super) instruction: Instruction,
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
    /// Combines validators' approval files that are all for the same governance proposal.
    pub(super) fn of(
        chain: &ChainState,
        files: &[(PathBuf, Approved)],
        now: TimestampMs,
    ) -> Result<Self, CliError> {
        let none = || CliError::Usage("no approval files were given".to_owned());
        let (first, instruction) =
            files.first().map(|(path, file)| (path, &file.instruction)).ok_or_else(none)?;
        let (decision, _) = instruction.decision().ok_or_else(none)?;
        let since = chain.approved_after(decision)?;
        let (mut counting, mut stale) = (BTreeMap::<_, Approval>::new(), BTreeSet::new());
        for (path, file) in files {
            if file.instruction.decision().is_none_or(|(other, _)| other != decision) {
                let (one, other) = (first.display(), path.display());
                return Err(CliError::Usage(format!(
                    "{one} and {other} approve different proposals. Pass the approvals of one proposal at \
                     a time"
                )));
            }
            for approval in file.approvals(chain)? {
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
            needed: decision.approvers(&chain.set),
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
    pub(super) fn rows(&self, chain: &ChainState) -> Result<Rows, CliError> {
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

    pub(super) fn json(&self) -> Value {
        json!({
            "decision": decision_json(&self.instruction), "approved": self.approved, "not_approved": self.others,
            "do_not_count": self.stale, "needed": self.needed,
        })
    }

    /// Returns the governance proposal's instruction with the validators' approvals. If they are too few, the
    /// error says which members must still approve.
    pub(super) fn complete(&self) -> Result<Instruction, CliError> {
        match self.missing() {
            0 => with(&self.instruction, self.approvals.clone()),
            missing => Err(CliError::Usage(format!(
                "{missing} more must approve before the proposal can be submitted. Each of these members \
                 runs: quorate validator approve {} --home DIR",
                quoted(&self.file)
            ))),
        }
    }
}

/// Returns the governance proposal as JSON, without its signatures.
pub(super) fn decision_json(instruction: &Instruction) -> Value {
    let mut json = json!(instruction);
    if let Some(fields) = json.as_object_mut() {
        fields.remove("approvals");
        fields.remove("presence");
    }
    json
}
