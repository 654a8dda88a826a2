//! The plan of one simulation, and how a seed gives one.

use crate::activity::{Activity, Kind};
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The time in which the steps start and the workloads run, in virtual milliseconds.
pub const LENGTH_MS: u64 = 10_000;
/// The validator that keeps every block. No step may prune or wipe its ledger, and only `damage` may damage it.
pub const ARCHIVE: &str = "v0";
/// The share of the seeds whose only validator is the archive node, so that no peer can hide a loss.
const LONE_SEEDS: f64 = 0.15;
/// The share of the seeds whose nodes require an API token.
const TOKEN_SEEDS: f64 = 0.5;
/// The settings that enable pruning.
pub const RETENTION: [&str; 2] = ["retain_blocks", "retain_time"];

/// Values by name, such as the keys of `config.toml`. A name with a dot belongs to a table.
pub type Settings = BTreeMap<String, Value>;

/// Everything that decides the course of a simulation, apart from the programs.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    /// The behaviour that a saved plan protects, in one or two sentences.
    #[serde(default)]
    pub about: Option<String>,
    /// The [counts](crate::world::timeline::count) that must occur, so that a saved plan cannot pass without effect.
    #[serde(default)]
    pub expects: Vec<String>,
    /// The seed of the kernel and of the steps' own choices.
    pub seed: u64,
    /// Whether the steps may use the previous release.
    #[serde(default)]
    pub has_previous: bool,
    /// Whether every node requires an API token.
    #[serde(default)]
    pub requires_tokens: bool,
    /// The [victim](Self::victim), which stays the same if the seed is changed.
    victim: String,
    /// The protocol version with which the chain starts, if it is not the latest.
    #[serde(default)]
    pub protocol_version: Option<u32>,
    /// The chain parameters in the genesis document.
    pub parameters: Settings,
    /// The settings that all nodes share.
    pub settings: Settings,
    /// The nodes that exist from the start.
    pub nodes: Vec<NodePlan>,
    /// The workloads, operators and faults, in the order of their start.
    pub steps: Vec<Step>,
}

/// The setup of one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodePlan {
    /// The name of the node and of its host.
    pub name: String,
    /// Whether the node is a validator in the genesis document. Otherwise it is an observer.
    pub is_validator: bool,
    /// The settings of this node alone.
    pub settings: Settings,
}

/// One run of an [`Activity`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The start of the step, in milliseconds since the network first became healthy.
    pub at_ms: u64,
    /// The [name](Activity::NAME) of the activity.
    pub run: String,
    /// The parameters of the activity.
    pub with: Value,
}

impl Plan {
    /// Generates the plan of a seed. It enables a random subset of the activities, and those that `with` names.
    pub fn generate(seed: u64, has_previous: bool, with: &[String]) -> Self {
        let random = &mut Random::new(seed, "setup");
        let is_named = |kind: &Kind| with.iter().any(|name| name == kind.name);
        let is_lone = Random::new(seed, "size").chance(LONE_SEEDS)
            && Kind::all().all(|kind| kind.lone_share > 0.0 || !is_named(kind));
        let mut names = if is_lone { vec![ARCHIVE] } else { vec![ARCHIVE, "v1", "v2", "v3"] };
        let victim = if is_lone { ARCHIVE } else { Random::new(seed, "victim").pick(&names[1..]) };
        names.extend(random.chance(0.2).then_some("observer"));
        let mut plan = Self {
            about: None,
            expects: Vec::new(),
            seed,
            has_previous,
            requires_tokens: Random::new(seed, "tokens").chance(TOKEN_SEEDS),
            victim: victim.to_owned(),
            protocol_version: None,
            parameters: parameters(random),
            settings: settings([("base_distance_bytes", json!(random.pick(&[8_192, 16_384, 32_768])))]),
            nodes: names.into_iter().map(|name| NodePlan::generate(random, name)).collect(),
            steps: Vec::new(),
        };
        for kind in Kind::all() {
            let random = &mut Random::new(seed, kind.name);
            if random.chance(if is_lone { kind.lone_share } else { kind.share }) || is_named(kind) {
                (kind.generate)(random, &mut plan);
            }
        }
        plan.keep_second_archive();
        plan.steps.sort_by_key(|step| step.at_ms);
        plan
    }

    /// Lets another validator keep all blocks, as the manual asks. Otherwise the archive could fall behind for good.
    fn keep_second_archive(&mut self) {
        // The victim may lose its disk or leave.
        let victim = self.victim();
        let is_candidate = |node: &NodePlan| node.is_validator && node.name != ARCHIVE && node.name != victim;
        let mut others: Vec<_> = self.nodes.iter_mut().filter(|node| is_candidate(node)).collect();
        if !others.is_empty() && others.iter().all(|node| node.prunes()) {
            let index = Random::new(self.seed, "archive").index(others.len());
            others[index].keep_all_blocks();
        }
    }

    /// Adds a step.
    pub fn add<A: Activity>(&mut self, at_ms: u64, activity: A) {
        self.steps.push(Step { at_ms, run: A::NAME.to_owned(), with: json!(activity) });
    }

    /// Adds a step at a random time, so that it can last for the given time before the workloads end.
    pub fn add_sometime<A: Activity>(&mut self, random: &mut Random, lasts_ms: u64, activity: A) {
        self.add(random.below(LENGTH_MS.saturating_sub(lasts_ms)), activity);
    }

    /// Returns the names of all nodes.
    pub fn names(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.name.clone()).collect()
    }

    /// Returns the names of the validators in the genesis document.
    pub fn validators(&self) -> Vec<String> {
        self.nodes.iter().filter(|node| node.is_validator).map(|node| node.name.clone()).collect()
    }

    /// Returns the names of the observers.
    pub fn observers(&self) -> Vec<String> {
        self.nodes.iter().filter(|node| !node.is_validator).map(|node| node.name.clone()).collect()
    }

    /// Checks whether the archive node is the only validator.
    pub fn has_one_validator(&self) -> bool {
        self.nodes.iter().all(|node| node.name == ARCHIVE || !node.is_validator)
    }

    /// Returns the only validator that may become faulty or leave. Steps may damage its vote log, clone it, or keep it
    /// stopped until the others have committed a block. Such steps need more than one validator.
    pub fn victim(&self) -> String {
        self.victim.clone()
    }

    /// Returns the plan as JSON with one line for each node and step.
    pub fn to_json(&self) -> String {
        fn lines<T: Serialize>(items: &[T]) -> String {
            let lines: Vec<_> = items.iter().map(|item| format!("\n    {}", json!(item))).collect();
            format!("[{}\n  ]", lines.join(","))
        }
        let about = self.about.as_ref().map(|about| format!("\"about\": {}", json!(about)));
        let expects = (!self.expects.is_empty()).then(|| format!("\"expects\": {}", json!(self.expects)));
        let version = self.protocol_version.map(|version| format!("\"protocol_version\": {version}"));
        let required = [
            format!("\"seed\": {}", self.seed),
            format!("\"has_previous\": {}", self.has_previous),
            format!("\"requires_tokens\": {}", self.requires_tokens),
            format!("\"victim\": {}", json!(self.victim)),
            format!("\"parameters\": {}", json!(self.parameters)),
            format!("\"settings\": {}", json!(self.settings)),
            format!("\"nodes\": {}", lines(&self.nodes)),
            format!("\"steps\": {}", lines(&self.steps)),
        ];
        let fields: Vec<_> = about.into_iter().chain(expects).chain(version).chain(required).collect();
        format!("{{\n  {}\n}}\n", fields.join(",\n  "))
    }
}

impl NodePlan {
    /// Chooses small limits, so that segments close, runs merge and blocks are pruned within seconds.
    pub fn generate(random: &mut Random, name: &str) -> Self {
        let mut settings = settings([
            ("journal_segment_bytes", json!(random.pick(&[8_192, 16_384, 65_536]))),
            ("checkpoint_blocks", json!(random.pick(&[4, 8, 16]))),
            ("history", json!(random.chance(0.5))),
        ]);
        let optional = [
            (if name == ARCHIVE { 0.0 } else { 0.5 }, "retain_blocks", json!(random.pick(&[1, 10, 25, 40]))),
            (0.05, "scrub_interval_s", json!(random.between(2, 4))),
            (0.2, "compact_journal", json!(false)),
            (0.3, "retain_states", json!(2)),
            (0.5, "cache_bytes", json!(random.pick(&[0, 65_536]))),
            (0.1, "workers", json!(4)),
            (0.3, "disk_reserve_bytes", json!(0)),
        ];
        for (share, key, value) in optional {
            if random.chance(share) {
                settings.insert(key.to_owned(), value);
            }
        }
        Self { name: name.to_owned(), is_validator: name.starts_with('v'), settings }
    }

    /// Checks whether the node starts with settings that enable pruning.
    pub fn prunes(&self) -> bool {
        RETENTION.iter().any(|name| self.settings.contains_key(*name))
    }

    /// Makes the node an archive node.
    pub fn keep_all_blocks(&mut self) {
        self.settings.retain(|name, _| !RETENTION.contains(&name.as_str()));
    }
}

fn parameters(random: &mut Random) -> Settings {
    settings([
        ("timeout_base_ms", json!(random.pick(&[200, 400, 1_000]))),
        ("timeout_max_ms", json!(2_000)),
        ("status_ms", json!(random.pick(&[200, 500]))),
        ("max_idle_ms", json!(random.pick(&[0, 0, 0, 500]))),
        ("block_transactions_max", json!(random.pick(&[1, 3, 10_000]))),
        ("window", json!(random.pick(&[1, 2, 8]))),
    ])
}

/// Collects settings from their names and values.
pub fn settings<const N: usize>(pairs: [(&str, Value); N]) -> Settings {
    pairs.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

/// Further choices of a random number generator.
pub trait Choose {
    /// Returns a number from `low` to `high`, inclusive.
    fn between(&mut self, low: u64, high: u64) -> u64;

    /// Returns one of the items, of which there must be at least one.
    fn pick<T: Clone>(&mut self, items: &[T]) -> T;

    /// Returns the items in a random order.
    fn shuffled<T>(&mut self, items: Vec<T>) -> Vec<T>;
}

impl Choose for Random {
    fn between(&mut self, low: u64, high: u64) -> u64 {
        low + self.below(high - low + 1)
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.index(items.len())].clone()
    }

    fn shuffled<T>(&mut self, mut items: Vec<T>) -> Vec<T> {
        items.sort_by_cached_key(|_| self.bits());
        items
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_saved_plan_reads_back_unchanged() {
        let mut plans: Vec<_> = (0..50).map(|seed| Plan::generate(seed, true, &[])).collect();
        plans[0].about = Some("A payment is made.".to_owned());
        plans[0].expects = vec!["payment: made".to_owned()];
        for plan in plans {
            let read: Plan = serde_json::from_str(&plan.to_json()).unwrap();
            assert_eq!(json!(read), json!(plan));
        }
    }

    #[test]
    fn only_activities_that_need_no_peers_run_with_one_validator() {
        for kind in Kind::all() {
            let mut plans = (0..200).map(|seed| Plan::generate(seed, true, &[kind.name.to_owned()]));
            assert_eq!(plans.any(|plan| plan.has_one_validator()), kind.lone_share > 0.0, "{}", kind.name);
        }
    }
}
