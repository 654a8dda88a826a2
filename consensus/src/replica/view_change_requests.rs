//! Tracks each validator's latest view change request, from which a replica determines its target view (R26–R28). Rules
//! such as R26 are in `docs/internals/protocol.md`.

use crate::message::{Ask, AskCounter, SignedViewChange, Status, ViewChange};
use crate::time::Time;
use quorate_types::{ValidatorIndex, View};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The latest messages of one validator that bear on view changes.
#[derive(Clone, Debug, Default)]
struct Latest {
    /// The counter and the target view of the validator's latest view change request (`Ask`), which is the
    /// one with the highest counter.
    ask: Option<(AskCounter, View)>,
    /// The validator's ViewChange with the highest target view.
    view_change: Option<Arc<ViewChange>>,
    /// The highest view that the validator has reported in a progress report (`Status`).
    status: Option<View>,
    /// The validator's last progress report (`Status`), and the time at which it arrived.
    last: Option<(Status, Time)>,
    /// The highest view whose primary the validator has accused of delaying transactions.
    suspects: Option<View>,
}

impl Latest {
    /// Returns the view that the validator requests, which is the higher target of its ViewChange and its
    /// latest view change request (`Ask`) (R27).
    fn target(&self) -> Option<View> {
        self.changing().max(self.asked())
    }

    fn changing(&self) -> Option<View> {
        self.view_change.as_ref().map(|v| v.claims.payload.target)
    }

    fn asked(&self) -> Option<View> {
        self.ask.map(|(_, target)| target)
    }
}

/// The latest view change request, complaint about the primary (`Suspect`) and progress report (`Status`) of
/// each validator.
#[derive(Clone, Debug, Default)]
pub(super) struct ViewChangeRequests {
    latest: BTreeMap<ValidatorIndex, Latest>,
    #[cfg(debug_assertions)]
    pub(super) ask_overrides_view_change: bool,
}

impl ViewChangeRequests {
    pub(super) fn ask(&mut self, signer: ValidatorIndex, ask: &Ask) {
        let latest = self.latest.entry(signer).or_default();
        if latest.ask.is_none_or(|(counter, _)| counter < ask.counter) {
            latest.ask = Some((ask.counter, ask.target));
        }
    }

    /// Stores a ViewChange if its target is higher than the signer's previous one. Returns the
    /// stored one if the signer has signed a different ViewChange for the same target.
    pub(super) fn view_change(&mut self, view_change: &Arc<ViewChange>) -> Option<SignedViewChange> {
        let latest = self.latest.entry(view_change.claims.signer).or_default();
        if let Some(known) = &latest.view_change {
            let old = &known.claims.payload;
            let new = &view_change.claims.payload;
            if old.target == new.target && old != new {
                return Some(known.claims.clone());
            }
            if old.target >= new.target {
                return None;
            }
        }
        latest.view_change = Some(Arc::clone(view_change));
        None
    }

    /// Stores a validator's progress report (`Status`), and returns its previous one.
    pub(super) fn status(&mut self, signer: ValidatorIndex, status: &Status, now: Time) -> Option<Status> {
        let latest = self.latest.entry(signer).or_default();
        latest.status = Some(status.view).max(latest.status);
        latest.last.replace((*status, now)).map(|(before, _)| before)
    }

    /// Returns each validator's last progress report (`Status`), if it arrived at or after `since`.
    pub(super) fn statuses(&self, since: Time) -> Vec<(ValidatorIndex, Status)> {
        let last = self.latest.iter().filter_map(|(signer, latest)| Some((*signer, latest.last?)));
        last.filter(|(_, (_, at))| *at >= since).map(|(signer, (status, _))| (signer, status)).collect()
    }

    /// Records that a validator suspects the primary of `view`. Each validator counts once per view (R41).
    pub(super) fn suspect(&mut self, signer: ValidatorIndex, view: View) {
        let suspects = &mut self.latest.entry(signer).or_default().suspects;
        *suspects = Some(view).max(*suspects);
    }

    /// Returns how many validators suspect the primary of `view` or request a later view (R39). Only an
    /// injected bug clears `asks_count`, which leaves out those requests.
    pub(super) fn against(&self, view: View, asks_count: bool) -> usize {
        let against = |l: &&Latest| l.suspects == Some(view) || asks_count && l.target() > Some(view);
        self.latest.values().filter(against).count()
    }

    fn target(&self, latest: &Latest) -> Option<View> {
        #[cfg(debug_assertions)]
        if self.ask_overrides_view_change {
            return latest.asked().or_else(|| latest.changing());
        }
        latest.target()
    }

    /// Returns the `count`-th highest of the views that the validators currently request (R27).
    pub(super) fn nth_highest(&self, count: usize) -> Option<View> {
        let mut targets: Vec<_> = self.latest.values().filter_map(|l| self.target(l)).collect();
        targets.sort_unstable_by(|a, b| b.cmp(a));
        targets.get(count.checked_sub(1)?).copied()
    }

    /// Returns how many validators have requested or entered `view` or a later one (R28).
    pub(super) fn at_least(&self, view: View) -> usize {
        self.latest.values().filter(|l| self.target(l).max(l.status) >= Some(view)).count()
    }

    /// Returns the ViewChange messages for exactly this view, in ascending order of validator index.
    pub(super) fn view_changes(&self, target: View) -> Vec<Arc<ViewChange>> {
        let kept = self.latest.values().filter_map(|l| l.view_change.as_ref());
        kept.filter(|v| v.claims.payload.target == target).cloned().collect()
    }

    /// Discards the ViewChange messages that entering `view` has made obsolete (R44).
    pub(super) fn enter(&mut self, view: View) {
        for latest in self.latest.values_mut() {
            if latest.view_change.as_ref().is_some_and(|v| v.claims.payload.target <= view) {
                latest.view_change = None;
            }
        }
    }
}
