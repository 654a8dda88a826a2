//! Builds the initial state of a run from its settings and fault plan.

use super::byzantine::{Kind, LIE_EVERY_MS, Liar, Library};
use super::chart::Chart;
use super::checker::Checker;
use super::clients::{self, TRANSACTIONS};
use super::fault::{DRIFT, SILENT, SKEW};
use super::gap::Gaps;
use super::geography::Geography;
use super::liveness::ROUNDS;
use super::membership::Members;
use super::node::{SimNode, Standing, Start};
use super::plan::Plan;
use super::random::Random;
use super::roster::Roster;
use super::settings::{Outcome, Settings};
use super::waiting_times::Submissions;
use super::weather::Weather;
use super::world::{Event, World};
use crate::conformance::Monitor;
use quorate_consensus::message::EpochContext;
use quorate_types::{Epoch, Height};
use std::collections::BTreeMap;
use std::sync::Arc;

fn first_context(roster: &Roster, start: &Start) -> EpochContext {
    EpochContext {
        chain: clients::CHAIN,
        epoch: Epoch::ZERO,
        set: Arc::clone(roster.set(Epoch::ZERO)),
        start_height: Height::ZERO,
        start_block: clients::CHAIN.genesis_block(),
        start_result: start.result,
    }
}

impl World {
    pub(super) fn new(
        mut random: Random,
        settings: Settings,
        plan: &Plan,
        geography: Option<Geography>,
    ) -> Self {
        let roster = Roster::new(settings.replicas);
        let start = Start::new(&settings, &roster);
        let context = first_context(&roster, &start);
        let mut silent = plan.silent.clone();
        // Spread the silent nodes evenly over the order of primaries, including the first primary.
        let more = (0..settings.silent).map(|i| i * settings.replicas / settings.silent);
        silent.extend(more.filter(|node| !plan.silent.contains(node)));
        let second = settings.replicas + plan.spares;
        let with_twins = plan.byzantine.iter().filter(|(_, kind)| *kind == Kind::Twins);
        let twins: Vec<_> = with_twins.map(|(node, _)| *node).zip(second..).collect();
        let count = second + twins.len();
        let mut nodes: Vec<_> = (0..count).map(|i| SimNode::new(i, &settings, &mut random)).collect();
        nodes.iter_mut().zip(&plan.skew_ms).for_each(|(node, skew)| node.skew_ms = *skew);
        nodes.iter_mut().zip(&plan.drift).for_each(|(node, drift)| node.drift = *drift);
        let seated = (0..settings.replicas).map(|node| (node, node)).chain(twins.iter().copied());
        for (identity, node) in seated.filter(|(identity, _)| *identity < settings.replicas) {
            nodes[node].storage.keys.insert(identity as u16, 0);
        }
        let mut coalition: Vec<_> = plan.byzantine.iter().map(|(node, _)| *node).collect();
        coalition.extend(twins.iter().map(|(_, second)| *second));
        for (node, kind) in &plan.byzantine {
            (nodes[*node].standing, nodes[*node].liar) = (Standing::Byzantine, Some(Liar::new(*kind)));
        }
        for (_, second) in &twins {
            (nodes[*second].standing, nodes[*second].liar) =
                (Standing::Byzantine, Some(Liar::new(Kind::Twins)));
        }
        Self {
            settings,
            random,
            coalition,
            slow_primary: plan.byzantine.iter().any(|(_, kind)| *kind == Kind::SlowPrimary),
            library: Library::default(),
            twins,
            whole_twins: plan.whole_twins,
            checker: Checker::new(roster.set(Epoch::ZERO), settings.verify),
            monitor: Monitor::new(settings.window),
            roster,
            members: Members::new(&plan.changes),
            start,
            contexts: vec![context],
            now_ms: 0,
            sequence: 0,
            events: BTreeMap::new(),
            nodes,
            silent,
            leaving: Vec::new(),
            one_disk: plan.one_disk,
            weather: Weather::default(),
            uplinks: vec![Default::default(); count],
            gaps: Gaps::new(plan.gaps.clone(), plan.traps.clone()),
            liar: plan.liar,
            loyal: plan.loyal,
            latency_ms: plan.latency_ms,
            base_ms: plan.base_ms() + ROUNDS * geography.as_ref().map_or(0, Geography::longest_ms),
            geography,
            submissions: None,
            intervals: None,
            skewed: plan.is_skewed(),
            transactions: plan.transactions.unwrap_or(TRANSACTIONS).min(TRANSACTIONS),
            healed: None,
            balanced: Height::ZERO,
            timeout_ms: 0,
            healed_timeout_ms: 0,
            chart: Chart::new(count),
            hasher: blake3::Hasher::new(),
            outcome: Outcome::default(),
        }
    }

    /// Makes the Byzantine validators stall as primaries, and the run check how long transactions wait.
    pub(super) fn with_stallers(mut self) -> Self {
        for node in &mut self.nodes {
            node.liar = node.liar.take().map(|liar| liar.stalling(&mut self.random));
        }
        Self { submissions: Some(Submissions::default()), ..self }
    }

    pub(super) fn schedule(&mut self, plan: &Plan) {
        for node in 0..self.nodes.len() {
            self.at(0, Event::Boot { node });
        }
        for (at, fault) in &plan.faults {
            self.at(*at, Event::Fault(Box::new(fault.clone())));
        }
        for (transaction, at) in
            clients::schedule(&mut self.random, self.transactions, plan.heal_ms).into_iter().enumerate()
        {
            self.at(at, Event::Submit { transaction, asked: None });
        }
        if plan.story.is_none() {
            self.at(plan.heal_ms, Event::Heal);
        }
        if plan.story.is_some() || !plan.changes.is_empty() {
            self.at(0, Event::Operate);
        }
        for node in self.coalition.clone() {
            let first = self.random.below(LIE_EVERY_MS);
            self.at(first, Event::Lie { node });
        }
        let drifts = self.nodes.iter().any(|node| node.drift != 0);
        let lasting = [(self.skewed, SKEW), (drifts, DRIFT), (!self.silent.is_empty(), SILENT)];
        lasting.into_iter().filter(|(there, _)| *there).for_each(|(_, kind)| self.fired(kind));
    }
}
