//! Explains whether blocks can be committed, and what is missing if they cannot.
//!
//! The health status depends on which validators vote and reach each other. A validator that is merely connected does not count.

mod clocks;
mod damage;
#[cfg(test)]
mod tests;
mod topology;
mod warnings;
mod words;

pub(super) use damage::IndexCondition;

use super::now;
use crate::diagnosis::{Diagnosis, NotVoting};
use crate::view::{NodeStatus, NodeView};
use quorate_ledger::Tip;
use quorate_rpc_types::links::LinkView;
use quorate_rpc_types::node::{AbsentView, Health, HealthStatus};
use quorate_types::TimestampMs;
use quorate_types::text::shown;
use words::{argument, named, span};

/// How long transactions may wait without any commit before the health report mentions it, in milliseconds.
const STALLED_MS: u64 = 2_000;

/// Returns the number of blocks by which a node may lag and still count as healthy and ready.
pub(super) const fn max_behind() -> u64 {
    10
}

impl NodeView {
    /// Reports whether blocks can be committed, and what is missing if they cannot, with the causes and warnings in `diagnosis`.
    /// It leaves out the index of lists and history.
    #[must_use]
    pub fn health(&self, diagnosis: &Diagnosis) -> Health {
        self.health_with(diagnosis, IndexCondition::default())
    }

    pub(super) fn health_with(&self, diagnosis: &Diagnosis, index: IndexCondition) -> Health {
        let (mut node, tip) = self.status_with_tip();
        node.halted = node.halted.or_else(|| self.ledger_failure());
        let snapshots = self.reader.snapshot_catalog().status();
        let damage = damage::notes(&self.reader, &snapshots, index);
        // This is set while the ledger lacks blocks that it had before damage made it open at a lower height.
        let has_lost_blocks = self.reader.journal_damage().set_aside_up_to.is_some();
        let mut health =
            HealthInputs { damage, has_lost_blocks, ..HealthInputs::new(&node, diagnosis, &tip, now()) }
                .assess();
        health.notes.extend(snapshots.waits.map(|why| format!("This node is waiting because {why}.")));
        health.notes.extend(snapshots.missing_blocks);
        health
    }

    /// Returns the reason why the node cannot commit, if its ledger has stopped. The cause may name files, so only
    /// the log has it.
    pub(crate) fn ledger_failure(&self) -> Option<String> {
        self.reader
            .failure()
            .map(|_| "its ledger is damaged or cannot be written, and its log gives the cause".to_owned())
    }
}

/// The inputs from which the health status is derived.
struct HealthInputs<'a> {
    node: &'a NodeStatus,
    diagnosis: &'a Diagnosis,
    tip: &'a Tip,
    now: TimestampMs,
    /// The validators that are unreachable or do not vote.
    absent: Vec<AbsentView>,
    /// The number of validators that are reachable and vote.
    present: usize,
    quorum: usize,
    /// The notes about damage in this node's ledger.
    damage: Vec<String>,
    /// Whether damage has cost this node blocks that it had committed.
    has_lost_blocks: bool,
}

impl<'a> HealthInputs<'a> {
    fn new(node: &'a NodeStatus, diagnosis: &'a Diagnosis, tip: &'a Tip, now: TimestampMs) -> Self {
        let mut absent = Vec::new();
        for (index, validator) in tip.validators.enumerate() {
            let presence = node.validators.get(usize::from(index.0)).copied().unwrap_or_default();
            if !presence.present {
                let name = validator.name.to_string();
                let last_heard_ms = presence.last_heard;
                absent.push(AbsentView {
                    validator: index,
                    name,
                    last_heard_ms,
                    chain_id: presence.elsewhere,
                });
            }
        }
        let size = tip.validators.quorum();
        let present = size.n() - absent.len();
        let quorum = size.q();
        Self {
            node,
            diagnosis,
            tip,
            now,
            present,
            absent,
            quorum,
            damage: Vec::new(),
            has_lost_blocks: false,
        }
    }

    fn assess(self) -> Health {
        let Self { node, diagnosis, tip, now, .. } = self;
        // Any urgent note makes an otherwise healthy node `degraded`.
        let mut urgent = warnings::urgent(diagnosis, tip, now);
        let tolerated = diagnosis.tolerated_failures(node, tip);
        let mut routes = tolerated.and_then(|failures| topology::note(diagnosis, tip, failures));
        // `lost_tolerance` is how many fewer failures the chain tolerates because some validators have no direct connection.
        urgent.extend(routes.take_if(|_| diagnosis.lost_tolerance > 0));
        urgent.extend(self.damage.iter().cloned());
        urgent.extend(clocks::own_clock_note(node, tip, now).into_iter().chain(self.stall_note()));
        let trust = diagnosis.unreached_trust.map(|epoch| warnings::unreached_trust(epoch, tip));
        let (status, reason, advice) = if let Some(halted) = &node.halted {
            (HealthStatus::Halted, Some(format!("This node has stopped voting: {halted}.")), Vec::new())
        } else if let Some((status, reason)) = self.undetermined_status() {
            (status, Some(reason), Vec::new())
        } else if self.present < self.quorum {
            (HealthStatus::NoQuorum, Some(self.no_quorum()), self.advice_without_quorum())
        } else if diagnosis.is_split {
            (HealthStatus::NoQuorum, Some(topology::split(diagnosis, tip)), Vec::new())
        } else if let Some(disagreement) = &diagnosis.disagreement {
            (HealthStatus::NoQuorum, Some(warnings::disagreement(disagreement, tip)), Vec::new())
        } else if self.has_lost_blocks {
            (HealthStatus::CatchingUp, Some(LOST_BLOCKS.to_owned()), self.advice())
        } else if node.catching_up || node.highest.0.saturating_sub(tip.height.0) > max_behind() {
            (HealthStatus::CatchingUp, trust.clone().or_else(|| Some(FETCHING.to_owned())), self.advice())
        } else if let Some(lost) = &node.record_lost {
            (HealthStatus::RecordLost, Some(lost_vote_log(lost)), self.advice())
        } else if !self.absent.is_empty() {
            let verdict = match self.stall_note() {
                None => "Blocks can be committed, but",
                Some(_) => {
                    "Enough validators appear to be voting, but transactions are not being committed, and"
                }
            };
            (HealthStatus::Degraded, Some(format!("{verdict} {}.", self.missing())), self.advice())
        } else {
            let status = if urgent.is_empty() { HealthStatus::Ok } else { HealthStatus::Degraded };
            (status, urgent.first().cloned(), Vec::new())
        };
        let lost =
            node.record_lost.as_deref().filter(|_| status != HealthStatus::RecordLost).map(lost_vote_log);
        let mut notes: Vec<_> = urgent.into_iter().chain(trust).chain(lost).chain(routes).collect();
        notes.extend(clocks::single_clocks(node, tip, now));
        notes.extend(warnings::links(diagnosis, tip));
        notes.extend(warnings::advisory(node, diagnosis, tip).into_iter().chain(advice));
        // A validator set has at most 128 members.
        let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
        Health {
            status,
            reason,
            height: tip.height,
            timestamp_ms: tip.timestamp_ms,
            quorum: count(self.quorum),
            present: count(self.present),
            absent: self.absent,
            notes,
        }
    }

    /// Returns the health status if this node sees no quorum because of its own condition, while the chain
    /// may be running.
    fn undetermined_status(&self) -> Option<(HealthStatus, String)> {
        let Self { node, diagnosis, tip, .. } = self;
        if self.present >= self.quorum {
            return None;
        }
        let is_behind =
            node.peers.iter().flat_map(|peer| &peer.said).any(|status| status.height > tip.height);
        let unreachable = self.absent.iter().filter(|one| self.is_unreachable(one)).count();
        let is_isolated = node.peers.is_empty() && unreachable >= self.quorum;
        let rotated = self.absent.iter().filter(|one| diagnosis.other_keys.contains(&one.validator));
        let rotated: Vec<_> = rotated.map(|one| named(tip, one.validator)).collect();
        Some(if node.catching_up && is_behind {
            // A node that lacks blocks may know only past validators, whose keys are no longer in use.
            (HealthStatus::CatchingUp, FETCHING.to_owned())
        } else if self.present + rotated.len() >= self.quorum && rotated.len() > tip.validators.quorum().f() {
            let reason = format!(
                "This node has probably missed key rotations, because nodes with other network keys respond at the \
                 addresses of {}. The chain may be running normally. Run `quorate validator status` against another \
                 member's node, and restart this one with the --trust and --peer options that it prints.",
                rotated.join(", ")
            );
            (HealthStatus::CatchingUp, reason)
        } else if diagnosis.is_starting && self.present + unreachable >= self.quorum {
            let reason = "This node has just started and is still connecting to the validators. Ask again in a few seconds.";
            (HealthStatus::CatchingUp, reason.to_owned())
        } else if diagnosis.is_partial {
            let reason = "This node is an observer, and its peers do not report on the validators that it is not connected \
                to. Ask a validator whether blocks can be committed.";
            (HealthStatus::Degraded, reason.to_owned())
        } else if is_isolated {
            let reason = format!(
                "This node has no peers, so it cannot tell whether the chain is running: {}. Check its network and \
                 firewall, and that the validators admit its network key. They admit a new validator with `quorate \
                 validator approve`, and an observer with `peers`.",
                self.missing()
            );
            (HealthStatus::NoQuorum, reason)
        } else {
            return None;
        })
    }

    /// Checks whether a validator is absent only because this node has no working connection to it.
    fn is_unreachable(&self, one: &AbsentView) -> bool {
        one.chain_id.is_none() && !self.diagnosis.not_voting.contains_key(&one.validator)
    }

    fn no_quorum(&self) -> String {
        let present = self.present;
        let quorum = self.quorum;
        let needed = self.quorum - self.present;
        let those = if needed == self.absent.len() { "them".to_owned() } else { format!("{needed} of them") };
        let same_chain = self.absent.iter().filter(|one| one.chain_id.is_none()).count();
        let remedy = if same_chain < needed {
            "All validators need the same genesis document".to_owned()
        } else if self.absent.iter().any(|one| self.diagnosis.not_voting.contains_key(&one.validator)) {
            format!("Get {those} voting again")
        } else {
            format!("Start {those}, or repair the network between the validators")
        };
        let total = present + self.absent.len();
        format!(
            "No block can be committed: {}. {present} of {total} validators are voting, and {quorum} are needed. {remedy}.",
            self.missing()
        )
    }

    /// Lists the absent validators, each with the cause.
    fn missing(&self) -> String {
        let cause = |one: &AbsentView| {
            if let Some(chain) = one.chain_id {
                return format!("has another genesis document, that of chain {chain}");
            }
            if let Some(why) = self.diagnosis.not_voting.get(&one.validator) {
                return format!("is running but does not vote ({})", not_voting(*why));
            }
            let is_open = |link: &LinkView| link.validator == Some(one.validator) && !link.stalled;
            if self.diagnosis.links.iter().any(is_open) {
                return "is connected, but its messages arrive late or not at all (`quorate why --links` shows whether \
                        its link is too slow)"
                    .to_owned();
            }
            let since = match one.last_heard_ms {
                Some(last) => format!("for {}", span(self.now.0.saturating_sub(last.0))),
                None => "since this node started or the validator last rotated its keys".to_owned(),
            };
            let dialled = self.node.unreached.get(&one.validator);
            format!(
                "has been unreachable {since}{}",
                dialled.map_or_else(String::new, |why| format!(" (dialled {why})"))
            )
        };
        let all = self.absent.iter().map(|one| format!("{} {}", named(self.tip, one.validator), cause(one)));
        all.collect::<Vec<_>>().join(", ")
    }

    fn stall_note(&self) -> Option<String> {
        let Self { node, tip, now, .. } = self;
        let stalled = now.0.saturating_sub(node.stalled_since?.0);
        (stalled >= STALLED_MS).then(|| {
            let waiting = node.mempool_transactions;
            let primary = named(tip, node.primary);
            let waiting = if waiting == 1 {
                "1 transaction has".to_owned()
            } else {
                format!("{waiting} transactions have")
            };
            format!(
                "{waiting} waited for {} without a block. View {} is led by {primary}.",
                span(stalled),
                node.view
            )
        })
    }

    /// Returns the advice for the operator while there is a quorum.
    fn advice(&self) -> Vec<String> {
        // This node's own condition has a separate note, and a wrong genesis document needs no validator set change.
        let others =
            self.absent.iter().filter(|one| Some(one.validator) != self.node.me && one.chain_id.is_none());
        // All other reasons for not voting are temporary, or have a remedy that leaves the validator set alone.
        let may_be_lost = others.clone().any(|one| {
            matches!(
                self.diagnosis.not_voting.get(&one.validator),
                None | Some(NotVoting::VoteLogLost | NotVoting::NoKey)
            )
        });
        let names: Vec<_> = others.map(|one| shown(&one.name)).collect();
        let name = match &names[..] {
            [] => return Vec::new(),
            [name] => argument(name),
            _ => "NAME",
        };
        let names = names.join(", ");
        let danger = match (self.present - self.quorum).saturating_sub(self.diagnosis.lost_tolerance) {
            0 => format!("Without {names}, the chain stops if one more validator fails."),
            spare => format!("Without {names}, {spare} more may fail before the chain stops."),
        };
        let ways = format!(
            "If a validator's disk, keys or vote log are lost, its operator rotates its keys with `quorate \
             validator renew`. To replace it permanently, a quorum of the members runs `quorate validator \
             approve CARD --for {name}`, where CARD is the newcomer's validator descriptor, and the \
             newcomer runs `quorate validator join`. To remove it, a quorum runs `quorate validator \
             approve --remove {name}`, and then `quorate validator remove`."
        );
        if may_be_lost { vec![danger, ways] } else { vec![danger] }
    }

    /// Returns the advice for the operator while there is no quorum. It never names an irreversible command,
    /// because this node cannot know whether an unreachable validator will come back.
    fn advice_without_quorum(&self) -> Vec<String> {
        let lost = self.diagnosis.not_voting.values().filter(|why| **why == NotVoting::VoteLogLost).count();
        let step = if self.present + self.absent.len() < self.quorum + lost {
            "So many validators have incomplete vote logs that waiting will not help. Keep every disk as it is, and read \
             \"Disaster recovery\" in the manual."
        } else {
            "The chain resumes by itself when enough validators vote again, and no committed block is lost. The validator \
             set cannot be changed until then."
        };
        vec![step.to_owned()]
    }
}

const LOST_BLOCKS: &str =
    "This node has lost blocks, so its state may be out of date until it has them again.";
const FETCHING: &str = "This node lacks committed blocks and is fetching them.";

fn lost_vote_log(why: &str) -> String {
    format!("This node follows the chain without voting: {why}.")
}

const fn not_voting(why: NotVoting) -> &'static str {
    match why {
        NotVoting::VoteLogLost => "its vote log is incomplete, so it needs new keys",
        NotVoting::Halted => "it has halted or paused, and its log says why",
        NotVoting::NoKey => "its node does not have the current consensus key",
        NotVoting::CatchingUp => "it is still fetching blocks",
        NotVoting::WrongClock => "its clock is wrong by more than two hours",
        NotVoting::Silent => "it sends no signed messages",
        NotVoting::Unconfirmed => "it has not sent a signed message yet",
        NotVoting::MissesVotes => "it has missed the latest proposals",
        NotVoting::AwaitsView => "it waits for the next view change",
    }
}
