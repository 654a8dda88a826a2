//! The `recovery` method, which reports the validators' key ages and proactive recovery status.
//!
//! Proactive recovery is a scheduled clean restart of a validator, followed by ledger verification and key rotation.
//! Key ages come from the chain. Each validator reports the other values itself, so a compromised validator can falsify
//! them.

use crate::call::call;
use crate::node::Trust;
use quorate_types::{PublicKey, TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};

call! {
    /// Returns each validator's key age and proactive recovery status, and the resulting window of vulnerability.
    RecoveryOf = "recovery" -> RecoveryView {}
}

/// The proactive recovery status of all validators, as returned by `recovery`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RecoveryView {
    /// The current time by the node's clock, in Unix milliseconds.
    pub time_ms: TimestampMs,
    /// The window of vulnerability in milliseconds, which is twice the age of the oldest validator keys. The chain is
    /// safe if at most `faulty` validators are compromised within any period of this length.
    pub window_ms: u64,
    /// The upper bound of `window_ms` if all validators use this node's recovery period, or `null` if this node has no
    /// supervisor.
    pub bound_ms: Option<u64>,
    /// The number of Byzantine validators that the chain tolerates (f).
    pub faulty: u32,
    /// The status of each validator, ordered by index.
    pub seats: Vec<SeatRecovery>,
    /// The identity key of the validator that this node's supervisor manages, or `null` without a supervisor.
    pub own: Option<PublicKey>,
    /// The progress of this node's ledger verification, or `null` if the node was not started for a proactive recovery.
    pub check: Option<Check>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// The key age and proactive recovery status of one validator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SeatRecovery {
    /// The validator's index in the current validator set.
    pub validator: ValidatorIndex,
    /// The name of the validator.
    pub name: String,
    /// The validator's public identity key.
    pub identity: PublicKey,
    /// The validator's public network key.
    pub network: PublicKey,
    /// The address at which the validator accepts peer connections, or `null` if the address in the genesis document
    /// applies.
    pub address: Option<String>,
    /// Whether the validator is reachable and votes.
    pub present: bool,
    /// The time at which the validator's current keys took effect, in Unix milliseconds.
    pub keys_made_ms: TimestampMs,
    /// The validator's latest report on its proactive recovery, or `null` if it has no supervisor or has not reported.
    pub supervised: Option<Supervised>,
}

/// The schedule and status of a validator's supervisor (`quorate supervise`), which performs proactive recovery.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Supervised {
    /// The interval between proactive recoveries, in milliseconds.
    pub every_ms: u64,
    /// The time at which the next recovery is due, in Unix milliseconds.
    pub due_ms: TimestampMs,
    /// The current stage of the recovery in progress, or `null` if none is in progress.
    pub stage: Option<String>,
    /// The reason why the supervisor's setup gives no protection against an intruder, or `null` if it does protect.
    pub unprotected: Option<String>,
    /// The last completed recovery, or `null` if there has been none.
    pub last: Option<Recovered>,
}

/// A completed proactive recovery, with the duration of each stage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Recovered {
    /// The time at which the recovery ended, in Unix milliseconds. A recovery ends when a commit certificate contains a
    /// signature by the new key.
    pub ended_ms: TimestampMs,
    /// The time taken to stop all of the node's processes, in milliseconds.
    pub shut_down_ms: u64,
    /// The time taken to restart the node from clean copies until it responded, in milliseconds.
    pub restart_ms: u64,
    /// The time taken to verify the ledger or to set a damaged one aside, in milliseconds.
    pub check_ms: u64,
    /// The time taken to catch up with the chain, in milliseconds.
    pub fetch_ms: u64,
    /// The time taken to rotate the validator's keys, in milliseconds.
    pub new_keys_ms: u64,
    /// Descriptions of the problems that the recovery found, and of the repairs.
    pub mended: Vec<String>,
}

/// The progress of verifying a node's ledger against the genesis document and the commit certificates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Check {
    /// The progress of the verification, in percent.
    pub percent: u8,
    /// Whether the ledger is intact, or `null` while the verification is running.
    pub whole: Option<bool>,
    /// Descriptions of the problems that the node repairs automatically.
    pub mended: Vec<String>,
}

/// Formats a duration in milliseconds for display, such as `5 min`. The value is rounded down.
#[must_use]
pub fn span(ms: u64) -> String {
    match ms / 1_000 {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds @ 7_200..172_800 => format!("{} h", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

impl RecoveryView {
    /// Checks whether the window of vulnerability (twice the age of the oldest validator keys) exceeds its
    /// expected bound, which means that a validator has missed a proactive recovery.
    #[must_use]
    pub fn is_overdue(&self) -> bool {
        self.bound_ms.is_some_and(|bound| self.window_ms > bound)
    }

    /// Describes the expected bound of the window of vulnerability (twice the age of the oldest validator
    /// keys) for display. Returns `None` if the node has no supervisor process that performs proactive
    /// recovery.
    #[must_use]
    pub fn bound(&self) -> Option<String> {
        let verdict = if self.is_overdue() {
            ", but the window exceeds this bound. The validator with the oldest keys is overdue for \
             proactive recovery"
        } else {
            ", if all validators run proactive recovery as often as this one"
        };
        self.bound_ms.map(|bound| span(bound) + verdict)
    }
}

impl Recovered {
    /// Returns the name and the duration in milliseconds of each stage of a proactive recovery, in the order
    /// in which the stages run.
    #[must_use]
    pub const fn stages(&self) -> [(&'static str, u64); 5] {
        [
            ("shut down", self.shut_down_ms),
            ("restart", self.restart_ms),
            ("check", self.check_ms),
            ("fetch", self.fetch_ms),
            ("new keys", self.new_keys_ms),
        ]
    }

    /// Returns the total duration of the proactive recovery, in milliseconds.
    #[must_use]
    pub fn total_ms(&self) -> u64 {
        self.stages().iter().fold(0, |sum, (_, ms)| sum.saturating_add(*ms))
    }
}

impl Supervised {
    /// Returns a warning if the validator's supervisor process, which performs proactive recovery, gives no
    /// protection against an intruder. Show it wherever you show the recovery status.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        self.unprotected
            .as_ref()
            .map(|why| format!("{why}, so proactive recovery gives no protection against an intruder"))
    }

    /// Formats the proactive recovery status as labelled rows for display, with times relative to `now`.
    ///
    /// Text that the validator reported is escaped, so each value is one line without hidden characters.
    #[must_use]
    pub fn rows(&self, now: TimestampMs) -> Vec<(&'static str, String)> {
        let seconds =
            |ms: u64| if ms < 120_000 { format!("{}.{} s", ms / 1_000, ms % 1_000 / 100) } else { span(ms) };
        let next = match (&self.stage, self.due_ms.0.checked_sub(now.0)) {
            (Some(stage), _) => format!("in progress, at the stage: {stage}"),
            (None, Some(left)) => format!("next in {}", span(left)),
            (None, None) => format!("overdue by {}", span(now.0 - self.due_ms.0)),
        };
        let mut rows = vec![("recovers", format!("every {}; {next}", span(self.every_ms)))];
        if let Some(last) = &self.last {
            let stages = last.stages().map(|(name, ms)| format!("{name} {}", seconds(ms)));
            rows.push(("recovered", format!("{} ago", span(now.0.saturating_sub(last.ended_ms.0)))));
            rows.push(("took", format!("{}: {}", seconds(last.total_ms()), stages.join(", "))));
            rows.extend(last.mended.iter().map(|what| ("found", what.clone())));
            rows.extend(last.mended.is_empty().then(|| ("found", "nothing".to_owned())));
        }
        rows.extend(self.warning().map(|warning| ("warning", warning)));
        rows.into_iter().map(|(name, text)| (name, quorate_types::text::shown(&text).to_string())).collect()
    }
}
