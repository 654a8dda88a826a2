//! How old the validators' keys are, and how their seats recover. Ages are the chain's; the rest is what each validator says
//! of itself, so an intruder may say it for one.

use crate::call::call;
use crate::node::Trust;
use quorate_types::{PublicKey, TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};

call! {
    /// The window of vulnerability, the ages of all keys, and each seat's last and next recovery.
    RecoveryOf = "recovery" -> RecoveryView {}
}

/// Of `recovery`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RecoveryView {
    /// The node's clock.
    pub time_ms: TimestampMs,
    /// Twice the age of the oldest keys: within any such time no more than `faulty` seats may be broken into.
    pub window_ms: u64,
    /// What the window stays below if all seats recover as this one does; `null`: this node has no supervisor.
    pub bound_ms: Option<u64>,
    /// f.
    pub faulty: u32,
    /// All seats, in their order.
    pub seats: Vec<SeatRecovery>,
    /// The identity key that this node's supervisor works for.
    pub own: Option<PublicKey>,
    /// The check of this node's ledger, if it was started for a recovery.
    pub check: Option<Check>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// One seat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SeatRecovery {
    /// Its number.
    pub validator: ValidatorIndex,
    /// Its name.
    pub name: String,
    /// Its identity key.
    pub identity: PublicKey,
    /// Its network key.
    pub network: PublicKey,
    /// Where it listens; `null`: as the genesis document says.
    pub address: Option<String>,
    /// Whether the node hears it.
    pub present: bool,
    /// When it got its keys.
    pub keys_made_ms: TimestampMs,
    /// What it said last of its supervisor; `null`: it has none, or has not said.
    pub supervised: Option<Supervised>,
}

/// What `quorate supervise` does for a seat.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Supervised {
    /// How often it recovers.
    pub every_ms: u64,
    /// Its next turn.
    pub due_ms: TimestampMs,
    /// The stage of the recovery that is under way.
    pub stage: Option<String>,
    /// Why this gives no protection against an intruder.
    pub unprotected: Option<String>,
    /// The last recovery that came to its end.
    pub last: Option<Recovered>,
}

/// One recovery.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Recovered {
    /// When a certificate had the new key's signature.
    pub ended_ms: TimestampMs,
    /// Until all processes of the node were gone.
    pub shut_down_ms: u64,
    /// Until a clean one answered.
    pub restart_ms: u64,
    /// Until its ledger was verified, or set aside.
    pub check_ms: u64,
    /// Until it had the last block.
    pub fetch_ms: u64,
    /// From there to the end.
    pub new_keys_ms: u64,
    /// What was found, and done about it.
    pub mended: Vec<String>,
}

/// The check of a ledger against genesis and the certificates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Check {
    /// How far it is.
    pub percent: u8,
    /// Whether all holds; `null`: it is under way.
    pub whole: Option<bool>,
    /// What the node mends by itself.
    pub mended: Vec<String>,
}

/// A span of time for people, rounded down.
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
    /// Whether some seat has missed its turn.
    #[must_use]
    pub fn is_overdue(&self) -> bool {
        self.bound_ms.is_some_and(|bound| self.window_ms > bound)
    }

    /// The bound, for people.
    #[must_use]
    pub fn bound(&self) -> Option<String> {
        let verdict = if self.is_overdue() {
            ", and the window is past it: the seat with the oldest keys must recover"
        } else {
            ", if all seats recover as often as this one"
        };
        self.bound_ms.map(|bound| span(bound) + verdict)
    }
}

impl Recovered {
    /// The stages by name, in their order.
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

    /// All of them together.
    #[must_use]
    pub fn total_ms(&self) -> u64 {
        self.stages().iter().fold(0, |sum, (_, ms)| sum.saturating_add(*ms))
    }
}

impl Supervised {
    /// What has to stand wherever the recovery is shown, if anything.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        self.unprotected.as_ref().map(|why| format!("{why}: this gives no protection against an intruder"))
    }

    /// For people. What it says of itself is one line each, and hides nothing.
    #[must_use]
    pub fn rows(&self, now: TimestampMs) -> Vec<(&'static str, String)> {
        let seconds =
            |ms: u64| if ms < 120_000 { format!("{}.{} s", ms / 1_000, ms % 1_000 / 100) } else { span(ms) };
        let next = match (&self.stage, self.due_ms.0.checked_sub(now.0)) {
            (Some(stage), _) => format!("under way now: {stage}"),
            (None, Some(left)) => format!("next in {}", span(left)),
            (None, None) => format!("due since {}", span(now.0 - self.due_ms.0)),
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
