//! Builds the health report's notes about damage in this node's data. Each makes the node's health `degraded`.

use quorate_ledger::{Reader, SnapshotStatus};
use quorate_types::Height;

/// The condition of the index of lists and history.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct IndexCondition {
    pub(crate) is_damaged: bool,
    /// The height before which the history is only in an index that a rebuild could not use.
    pub(crate) missing_before: Option<Height>,
}

/// Returns a note for each kind of damage that the node knows of.
pub(super) fn notes(reader: &Reader, snapshots: &SnapshotStatus, index: IndexCondition) -> Vec<String> {
    let journal = reader.journal_damage();
    let mut notes = Vec::new();
    if journal.segments > 0 {
        let repair = match journal.obstacle {
            None => "It is repairing them from its peers".to_owned(),
            Some(why) => format!("It cannot repair them yet: {why}"),
        };
        notes.push(format!(
            "This node's journal is damaged in {}, so it may fail to read some old blocks. {repair}. Check its disk.",
            files(journal.segments)
        ));
    }
    if let Some(last) = journal.set_aside_up_to {
        notes.push(format!(
            "This node's journal was damaged, so it restarted from an earlier block. It lacks blocks up to at \
             least {last}, and can restore the damaged ones only from a peer or a backup that has them. Check its disk."
        ));
    }
    let indexes = reader.store_usage().damaged_index_files;
    if indexes > 0 {
        let repair = match reader.index_repair_obstacle() {
            None => "It is rebuilding them".to_owned(),
            Some(why) => format!("It cannot rebuild them yet: {why}"),
        };
        notes.push(format!(
            "This node's indexes are damaged in {}, so some lookups may fail. {repair}. Check its disk.",
            files(indexes)
        ));
    }
    if index.is_damaged {
        notes.push(
            "This node's index of lists and history is damaged, so those queries may fail. It is rebuilding the index. \
             Check its disk."
                .to_owned(),
        );
    }
    if let Some(height) = index.missing_before {
        notes.push(format!(
            "This node lacks its history before height {height}, because its previous index could not supply it. It keeps \
             that index in data/history/damaged. Repair the index from a copy, or remove that directory to accept the loss."
        ));
    }
    notes.extend(snapshot_notes(snapshots));
    notes
}

/// Returns a note for each damaged state snapshot. It claims a repair only while one is in progress.
fn snapshot_notes(snapshots: &SnapshotStatus) -> impl Iterator<Item = String> {
    // `bases` lists the state snapshots, each with its damage if it has any.
    let newest_intact = snapshots.bases.iter().rfind(|(_, damage)| damage.is_none()).map(|(id, _)| id.height);
    snapshots.bases.iter().filter(|(_, damage)| damage.is_some()).map(move |(id, _)| {
        let repair = if snapshots.work.is_some_and(|work| work.height == id.height) {
            "This node is repairing it"
        } else if newest_intact > Some(id.height) {
            "This node cannot rebuild it, and no peer has supplied it yet. Its next snapshot replaces it"
        } else {
            "No peer has supplied it yet, and this node has not rebuilt it"
        };
        format!("The state snapshot at height {} is damaged. {repair}. Check its disk.", id.height)
    })
}

fn files(count: u64) -> String {
    if count == 1 { "1 file".to_owned() } else { format!("{count} files") }
}

#[cfg(test)]
mod tests {
    use super::IndexCondition;
    use crate::test_chain::TestChain;
    use crate::view::{NodeStatus, NodeView, Presence};
    use crate::{ApiError, Diagnosis};
    use quorate_ledger::{LedgerOptions, SnapshotId, SnapshotStatus};
    use quorate_rpc_types::node::HealthStatus;
    use quorate_types::{Epoch, Height, Rejection};
    use std::os::unix::fs::FileExt;
    use tokio::sync::watch;

    #[test]
    fn no_repair_of_a_snapshot_is_claimed_while_none_is_in_progress() {
        let snapshot = |height, is_damaged: bool| {
            let id = SnapshotId {
                height: Height(height),
                epoch: Epoch::ZERO,
                bytes: 1,
                ranges: 1,
                table: [0; 32],
                ends: [0; 32],
            };
            (id, is_damaged.then(String::new))
        };
        for (is_older_damaged, expected) in [(true, "cannot rebuild it"), (false, "has not rebuilt it")] {
            let bases = vec![snapshot(10, is_older_damaged), snapshot(20, !is_older_damaged)];
            let notes: Vec<_> =
                super::snapshot_notes(&SnapshotStatus { bases, ..SnapshotStatus::default() }).collect();
            assert!(matches!(&notes[..], [note] if note.contains(expected)), "{notes:?}");
        }
    }

    #[test]
    fn a_node_that_has_lost_blocks_marks_its_state_as_stale() {
        let mut chain = TestChain::with(LedgerOptions { background: false, ..LedgerOptions::default() });
        let validators = vec![Presence { present: true, ..Presence::default() }; 4];
        let status = watch::channel(NodeStatus { validators, ..NodeStatus::default() }).1;
        let view = NodeView { status, ..chain.api.view.clone() };
        assert!(view.follows_a_quorum());
        chain.ledger.expect_body(Height(3), quorate_types::BlockHash([7; 32]));
        assert!(!view.follows_a_quorum());
        assert_eq!(view.health(&Diagnosis::default()).status, HealthStatus::CatchingUp);
        chain.commit(1);
        assert!(view.follows_a_quorum());
    }

    #[test]
    fn a_node_that_knows_of_damage_is_not_healthy() {
        let mut chain = TestChain::with(LedgerOptions { background: false, ..LedgerOptions::default() });
        chain.commit(1);
        let validators = vec![Presence { present: true, ..Presence::default() }; 4];
        let status = watch::channel(NodeStatus { validators, ..NodeStatus::default() }).1;
        let view = NodeView { status, ..chain.api.view.clone() };
        assert_eq!(view.health(&Diagnosis::default()).status, HealthStatus::Ok);
        let index = IndexCondition { is_damaged: false, missing_before: Some(Height(7)) };
        let health = view.health_with(&Diagnosis::default(), index);
        assert_eq!(health.status, HealthStatus::Degraded);
        assert!(health.reason.unwrap().contains("lacks its history before height 7"));
        let health = view
            .health_with(&Diagnosis::default(), IndexCondition { is_damaged: true, missing_before: None });
        assert_eq!(health.status, HealthStatus::Degraded);
        assert!(health.reason.unwrap().contains("index of lists and history is damaged"));

        let segment = chain.directory.path().join("journal/chain/0000000001.journal");
        std::fs::File::options().write(true).open(segment).unwrap().write_all_at(b"damage", 600).unwrap();
        let unread = (0..1_000).find_map(|_| chain.ledger.scrub().err()).unwrap();
        let health = view.health(&Diagnosis::default());
        assert_eq!(health.status, HealthStatus::Degraded);
        assert!(health.reason.unwrap().contains("journal is damaged in 1 file"));
        assert!(
            matches!(unread.into(), ApiError::Rejected(Rejection::Busy)),
            "clients ask again or elsewhere"
        );
    }
}
