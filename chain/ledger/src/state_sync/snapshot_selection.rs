//! Which of the bases that peers offer. No offer has to be true; agreement only keeps a liar from costing a node its blocks.

use super::messages::Offer;
use crate::snapshot::{BaseId, Shelf};
use quorate_types::Height;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A node that lacks fewer blocks up to a base fetches those, if anybody has them.
pub const FAR_HEIGHTS: u64 = 64;

/// What a node wants a base for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// It is at this height, and takes a base if that is the shorter way.
    Behind(Height),
    /// It is at this height, and no blocks come.
    Stuck(Height),
    /// A base of its own is damaged, or none is left. With its height, if its ledger opens.
    Mend(Option<Height>),
}

/// A base, and whom it can be had from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice<P> {
    /// The base.
    pub id: BaseId,
    /// Who offers it.
    pub sources: BTreeSet<P>,
    /// Whether the ledger is to go on from it without the blocks below. It must be opened anew then.
    pub leaps: bool,
    /// Who offers something else for its height.
    pub(super) dissenters: BTreeSet<P>,
}

/// The bases that meet a need, the best first. So many offers of the same are `enough` for one of them to be honest.
#[must_use]
pub fn choose<P: Copy + Ord>(
    shelf: &Shelf,
    need: Need,
    offers: &BTreeMap<P, Offer>,
    enough: usize,
) -> Vec<Choice<P>> {
    choose_among(shelf, need, offers, enough, |_| true)
}

/// Returns the snapshots that meet a need, the best first. Every peer may serve a snapshot, but only the offers of peers for
/// which `counts` is true, such as validators, count towards `enough`.
#[must_use]
pub fn choose_among<P: Copy + Ord>(
    shelf: &Shelf,
    need: Need,
    offers: &BTreeMap<P, Offer>,
    enough: usize,
    counts: impl Fn(&P) -> bool,
) -> Vec<Choice<P>> {
    let votes = |peers: &BTreeSet<P>| peers.iter().filter(|peer| counts(peer)).count();
    let who = |has: &dyn Fn(&BaseId) -> bool| -> BTreeSet<P> {
        offers.iter().filter(|(_, offer)| offer.bases.iter().any(has)).map(|(peer, _)| *peer).collect()
    };
    let own = |id: &BaseId| shelf.at(id.height).filter(|base| base.id == *id);
    // The blocks from one base to the next change as many bytes as a base has.
    let is_far = |id: &BaseId, tip: Height| {
        let spans = votes(&who(&|other| tip < other.height && other.height < id.height)) >= enough;
        let is_new = shelf.bases().iter().all(|base| base.id.height > tip);
        let is_pruned = offers.values().all(|offer| offer.first > tip.next());
        is_pruned || (spans || is_new) && id.height.0 - tip.0 >= FAR_HEIGHTS
    };
    let ids: BTreeSet<_> = offers.values().flat_map(|offer| offer.bases.iter().copied()).collect();
    let mut choices = Vec::new();
    for id in ids.into_iter().filter(|id| id.height.next() >= shelf.first()) {
        let sources = who(&|other| *other == id);
        let (is_wanted, leaps) = match (need, own(&id)) {
            (Need::Behind(tip), _) => {
                (id.height > tip && votes(&sources) >= enough && is_far(&id, tip), true)
            }
            (Need::Stuck(tip), _) => (id.height > tip, true),
            (Need::Mend(_), Some(base)) => (!base.is_good(), false),
            (Need::Mend(tip), None) => {
                (shelf.is_bare() && tip.is_none_or(|tip| id.height <= tip), tip.is_none())
            }
        };
        if is_wanted {
            let dissenters = who(&|other| other.height == id.height && *other != id);
            choices.push(Choice { id, sources, leaps, dissenters });
        }
    }
    choices.sort_by_key(|choice| {
        let mends = own(&choice.id).is_some() && !choice.leaps;
        Reverse((mends, votes(&choice.sources).min(enough), choice.id.height))
    });
    choices
}
