//! Builds the health report's notes about validators that are connected through relays, or not at all.

use super::words::named;
use crate::diagnosis::Diagnosis;
use quorate_ledger::Tip;
use quorate_rpc_types::links::describe_tolerance;
use quorate_types::{PublicKey, ValidatorIndex};

/// The number of pairs that a note names.
const NAMED_PAIRS: usize = 6;

const REMEDY: &str =
    "Open a peer port between them, or add a relay that both can dial. See \"Relays\" in the manual.";

/// Explains that a quorum votes, but is not mutually connected.
pub(super) fn split(diagnosis: &Diagnosis, tip: &Tip) -> String {
    format!(
        "No block can be committed: enough validators are running, but no {} of them are all connected to each other. There \
         is no connection {}. {REMEDY}",
        tip.validators.quorum().q(),
        pairs(&diagnosis.unconnected, tip)
    )
}

/// Returns the note that says how many failures the network tolerates, unless all connections are direct.
pub(super) fn note(diagnosis: &Diagnosis, tip: &Tip, tolerated_failures: u32) -> Option<String> {
    let Diagnosis { unconnected, relayed, critical_relays, .. } = diagnosis;
    if unconnected.is_empty() && relayed.is_empty() {
        return None;
    }
    let mut sentences = vec![describe_tolerance(tolerated_failures)];
    if !unconnected.is_empty() {
        sentences.push(format!("There is no connection {}.", pairs(unconnected, tip)));
    }
    if !relayed.is_empty() {
        sentences.push(format!("Messages pass through a relay {}.", pairs(relayed, tip)));
    }
    if !critical_relays.is_empty() {
        let names: Vec<_> = critical_relays.iter().map(|key| relay(*key, tip)).collect();
        sentences.push(format!("The only relays for some of them are: {}.", names.join(", ")));
    }
    sentences.extend((diagnosis.lost_tolerance > 0).then(|| REMEDY.to_owned()));
    Some(sentences.join(" "))
}

fn pairs(pairs: &[[ValidatorIndex; 2]], tip: &Tip) -> String {
    let between = |[one, other]: &[ValidatorIndex; 2]| {
        format!("between {} and {}", named(tip, *one), named(tip, *other))
    };
    let mut parts: Vec<_> = pairs.iter().take(NAMED_PAIRS).map(between).collect();
    if pairs.len() > NAMED_PAIRS {
        parts.push(format!("and for {} more pairs", pairs.len() - NAMED_PAIRS));
    }
    parts.join(", ")
}

fn relay(key: PublicKey, tip: &Tip) -> String {
    match tip.validators.enumerate().find(|(_, validator)| validator.network == key) {
        Some((index, _)) => named(tip, index),
        None => format!("the node with the network key {key}"),
    }
}
