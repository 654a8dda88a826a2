//! Chooses among the state snapshots that peers offer. Offers are not trusted. A node that could also fetch
//! blocks requires several equal offers, which only keeps a Byzantine peer from making it discard its blocks.
//! A node that is stuck or repairs a snapshot acts on a single offer.

use super::messages::Offer;
use crate::snapshot::{SnapshotCatalog, SnapshotId};
use quorate_types::Height;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A node that is fewer than this many blocks behind a snapshot fetches the blocks instead, if any peer has
/// them.
pub const FAR_HEIGHTS: u64 = 64;

/// The reason why a node needs a state snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncReason {
    /// The node is at this height, and takes a snapshot if that is faster than fetching the blocks.
    Behind(Height),
    /// The node is at this height, and cannot get further blocks from its peers.
    Stuck(Height),
    /// One of the node's snapshots is damaged, or none is left. The value is the node's height, if its ledger
    /// opens.
    Repair(Option<Height>),
}

/// A state snapshot to download, and the peers that offer it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice<P> {
    /// The identity of the snapshot.
    pub id: SnapshotId,
    /// The peers that offer the snapshot.
    pub sources: BTreeSet<P>,
    /// Whether the ledger will continue from the snapshot and discard the blocks below it. The ledger must
    /// then be reopened.
    pub discards_older_blocks: bool,
    /// The peers that offer a different snapshot for the same height.
    pub(super) disagreeing: BTreeSet<P>,
}

/// Returns the offered state snapshots that suit the node's reason for downloading one, the best first. Every
/// peer may serve a snapshot, but only the offers of peers for which `counts` is true, such as validators,
/// count towards the `enough` equal offers. Only `SyncReason::Behind` requires that many. For the other needs, the
/// count only ranks the choices.
#[must_use]
pub fn choose<P: Copy + Ord>(
    catalog: &SnapshotCatalog,
    need: SyncReason,
    offers: &BTreeMap<P, Offer>,
    enough: usize,
    counts: impl Fn(&P) -> bool,
) -> Vec<Choice<P>> {
    let votes = |peers: &BTreeSet<P>| peers.iter().filter(|peer| counts(peer)).count();
    let peers_offering = |has: &dyn Fn(&SnapshotId) -> bool| -> BTreeSet<P> {
        offers.iter().filter(|(_, offer)| offer.bases.iter().any(has)).map(|(peer, _)| *peer).collect()
    };
    let own = |id: &SnapshotId| catalog.at(id.height).filter(|snapshot| snapshot.id == *id);
    // A snapshot is needed if all peers have pruned the next block. From `FAR_HEIGHTS` ahead, it also pays off if the node has none
    // up to its tip, or if another lies in between, because the blocks between two snapshots change as many bytes as one has.
    let is_far = |id: &SnapshotId, tip: Height| {
        let spans = votes(&peers_offering(&|other| tip < other.height && other.height < id.height)) >= enough;
        let is_new = catalog.snapshots().iter().all(|snapshot| snapshot.id.height > tip);
        let is_pruned = offers.values().all(|offer| offer.first > tip.next());
        is_pruned || (spans || is_new) && id.height.0 - tip.0 >= FAR_HEIGHTS
    };
    let ids: BTreeSet<_> = offers.values().flat_map(|offer| offer.bases.iter().copied()).collect();
    let mut choices = Vec::new();
    for id in ids.into_iter().filter(|id| id.height.next() >= catalog.first()) {
        let sources = peers_offering(&|other| *other == id);
        let (is_wanted, discards_older_blocks) = match (need, own(&id)) {
            (SyncReason::Behind(tip), _) => {
                (id.height > tip && votes(&sources) >= enough && is_far(&id, tip), true)
            }
            (SyncReason::Stuck(tip), _) => (id.height > tip, true),
            (SyncReason::Repair(_), Some(snapshot)) => (!snapshot.is_intact(), false),
            (SyncReason::Repair(tip), None) => {
                (catalog.cannot_rebuild_state() && tip.is_none_or(|tip| id.height <= tip), tip.is_none())
            }
        };
        if is_wanted {
            let disagreeing = peers_offering(&|other| other.height == id.height && *other != id);
            choices.push(Choice { id, sources, discards_older_blocks, disagreeing });
        }
    }
    choices.sort_by_key(|choice| {
        let is_repair = own(&choice.id).is_some() && !choice.discards_older_blocks;
        Reverse((is_repair, votes(&choice.sources).min(enough), choice.id.height))
    });
    choices
}
