//! Builds the health report's warnings about faults that need attention although they do not stop the chain.

use super::words::{named, span};
use crate::diagnosis::{Diagnosis, Disagreement};
use crate::view::NodeStatus;
use quorate_ledger::Tip;
use quorate_rpc_types::links::LinkView;
use quorate_types::text::shown;
use quorate_types::{Epoch, TimestampMs};

/// How long before a TLS certificate expires the health report warns about it, in milliseconds (14 days).
const CERTIFICATE_WARNING_MS: u64 = 14 * 86_400_000;

/// Returns the health report's notes that make the node's health `degraded`.
pub(super) fn urgent(diagnosis: &Diagnosis, tip: &Tip, now: TimestampMs) -> Vec<String> {
    let copies = diagnosis.duplicated.iter().map(|index| {
        format!(
            "Two nodes are running with the same key, that of {}. They can sign conflicting votes. Stop one of them now, \
             and then give the validator new keys with `quorate validator renew`.",
            named(tip, *index)
        )
    });
    let expiring =
        diagnosis.certificates.iter().filter(|(_, at)| at.0 < now.0.saturating_add(CERTIFICATE_WARNING_MS));
    let certificates = expiring.map(|(setting, at)| {
        let when = match at.0.checked_sub(now.0) {
            Some(left) => format!("expires in {}", span(left)),
            None => format!("expired {} ago", span(now.0 - at.0)),
        };
        let which =
            if setting == "signer" { "of the remote signer".to_owned() } else { format!("in `{setting}`") };
        format!(
            "The certificate {which} {when}, at {}. New connections fail after that time. Replace it.",
            at.utc()
        )
    });
    let evidence = diagnosis.double_signing.last().map(|latest| {
        let more = match diagnosis.double_signing.len() - 1 {
            0 => String::new(),
            more => format!(", and {more} more pieces of evidence"),
        };
        format!(
            "This node has evidence of double signing by {latest}{more}. Its operator must find the cause and rotate its \
             keys. Then run `quorate evidence acknowledge` for this node."
        )
    });
    let signer = diagnosis.cannot_sign.then(|| {
        "This validator does not vote, because its remote signer cannot sign. Look for the cause in the signer's log, \
         such as an unavailable HSM."
            .to_owned()
    });
    let tokens = diagnosis.suspended_tokens.map(str::to_owned);
    copies.chain(signer).chain(evidence).chain(tokens).chain(certificates).collect()
}

/// Returns the health report's notes that leave the status unchanged, about overload, addresses, peers, memory and
/// pending governance proposals.
pub(super) fn advisory(node: &NodeStatus, diagnosis: &Diagnosis, tip: &Tip) -> Vec<String> {
    let addresses = diagnosis.undialable.iter().map(|(index, failure)| {
        let whose = if node.me == Some(*index) { "this validator".to_owned() } else { named(tip, *index) };
        format!(
            "The address of {whose} cannot be dialled ({}). It is connected only because it dials the others. Check its \
             firewall and `p2p_listen`, or correct the address with `quorate validator renew --address`. If it is meant to accept \
             no connections, give it the address `dial-out.invalid:1`.",
            shown(failure)
        )
    });
    let peers = diagnosis.stale_peers.iter().map(|(key, why)| {
        format!(
            "The configured peer {key} is out of date: {why}. Update or remove it in `peers` or `--peer`."
        )
    });
    let indirect = diagnosis.indirect.iter().map(|index| {
        let dialled = node.unreached.get(index).map_or_else(String::new, |why| format!(" (dialled {why})"));
        format!("{}{dialled}", named(tip, *index))
    });
    let indirect = Some(indirect.collect::<Vec<_>>().join(", ")).filter(|names| !names.is_empty()).map(|names| {
        format!(
            "This node is not connected to {names}, but its peers report them as voting. An observer needs only \
             one connection. A node that is to become a validator must be admitted by all members."
        )
    });
    let others = diagnosis.memory.iter().chain(&diagnosis.proposals).cloned();
    let overload = diagnosis.is_overloaded.then(|| {
        "The network is offered more than it can commit, so this node rejects some submissions with `pool_full`. Clients \
         can safely send them again."
            .to_owned()
    });
    overload.into_iter().chain(addresses).chain(peers).chain(indirect).chain(others).collect()
}

/// Returns the health report's notes about saturated and stalled connections to validators.
pub(super) fn links(diagnosis: &Diagnosis, tip: &Tip) -> impl Iterator<Item = String> {
    let names_where = |is_affected: fn(&LinkView) -> bool, detail: fn(&LinkView) -> String| {
        let affected = diagnosis.links.iter().filter(|link| is_affected(link));
        let names: Vec<_> =
            affected.filter_map(|link| Some(named(tip, link.validator?) + &detail(link))).collect();
        (!names.is_empty()).then(|| names.join(", "))
    };
    let stalled = names_where(|link| link.stalled, |_| String::new()).map(|names| {
        format!("The link to {names} is stalled: it is open, but no data is acknowledged. Either the network drops all packets, or that node is paused.")
    });
    // 125,000 bytes per second are 1 Mbit/s. The rate is an average over a second, so it can be near zero although a
    // short burst has had to wait.
    let sent = |link: &LinkView| match link.sent_bytes_per_second as f64 / 125e3 {
        ..0.1 => String::new(),
        rate => format!(" at {rate:.1} Mbit/s"),
    };
    let saturated = names_where(|link| link.saturated && !link.stalled, sent).map(|names| {
        format!("The link to {names} is saturated, so transactions or blocks wait for it. The limit can be at either end, and can also be a busy processor. If this lasts, add bandwidth or spread the clients over more validators. `quorate why --links` shows the details.")
    });
    stalled.into_iter().chain(saturated)
}

/// Explains that the validators' execution results keep a block from being committed.
pub(super) fn disagreement(found: &Disagreement, tip: &Tip) -> String {
    let names = |group: &Vec<_>| Vec::from_iter(group.iter().map(|index| named(tip, *index))).join(" and ");
    format!(
        "No block can be committed, because the validators computed different results for block {}. One result comes from {}. \
         Check that all run the same unmodified release on healthy hardware, and that the chain's service is deterministic \
         if it has one.",
        found.height,
        Vec::from_iter(found.groups.iter().map(names)).join(", and another from ")
    )
}

/// Explains that no reachable validator has reached the epoch of the trusted checkpoint in the node's
/// configuration.
pub(super) fn unreached_trust(trusted: Epoch, tip: &Tip) -> String {
    format!(
        "The `trust` setting names epoch {trusted}, but this node and the validators that it reaches are in epoch {}. If the \
         setting is left over from another chain, such as the one before a disaster recovery, remove it and restart. \
         Otherwise these validators are outdated or forged, so compare `quorate validator status` with another member. The \
         node stops if it reaches epoch {trusted} with other validators than the setting names.",
        tip.epoch
    )
}
