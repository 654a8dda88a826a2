//! Builds the view change messages of Byzantine validators. The simulator, the scripted schedules and the
//! fuzz targets share this code.

use quorate_consensus::message::{KeyCertificate, NewViewContents, ViewChange, ViewChangeClaims};
use quorate_consensus::{EpochContext, Unsigned};
use quorate_types::codec::List;
use quorate_types::{CommitCertificate, Epoch, PreparedCertificate, View};
use std::sync::Arc;

/// Builds a ViewChange that claims the given certificates. Without a commit certificate, it claims the start
/// of the epoch.
pub(crate) fn view_change(
    context: &EpochContext,
    target: View,
    committed: Option<CommitCertificate>,
    prepared: Option<PreparedCertificate>,
) -> Unsigned {
    let claims = ViewChangeClaims::of(context, target, committed.as_ref(), prepared.as_ref());
    Unsigned::ViewChange(claims, committed, prepared)
}

/// Builds the NewView for these ViewChanges, which are sorted by validator. It proves the highest certificate
/// (a commit certificate wins a tie with a prepared one) and the highest commit certificate. Returns `None`
/// if there are more ViewChanges than a NewView can hold.
pub(crate) fn new_view(epoch: Epoch, view: View, changes: &[Arc<ViewChange>]) -> Option<NewViewContents> {
    let committed = |v: &Arc<ViewChange>| {
        let c = v.committed.clone()?;
        Some(((c.view, c.height, true, c.block_hash), KeyCertificate::Committed(c)))
    };
    let prepared = |v: &Arc<ViewChange>| {
        let p = v.prepared.clone()?;
        Some(((p.vote.view, p.vote.height, false, p.vote.block), KeyCertificate::Prepared(p)))
    };
    let keys = changes.iter().flat_map(|v| [committed(v), prepared(v)]).flatten();
    let key = keys.max_by_key(|(key, _)| *key).map_or(KeyCertificate::EpochStart, |(_, key)| key);
    let highest = changes.iter().filter_map(|v| v.committed.as_ref()).max_by_key(|c| (c.height, c.view));
    let view_changes = List::new(changes.iter().map(|change| change.claims.clone()).collect()).ok()?;
    Some(NewViewContents { epoch, view, view_changes, key, committed: highest.cloned() })
}
