//! Decides which old votes a remote signer keeps in its vote log, which it guards against a compromised node.
//!
//! A local vote log discards votes relative to its highest Commit (R42). A compromised node could withhold Commits to
//! make the log grow, so a guarded one discards them relative to its highest Prepare. No replica casts a new vote there
//! (R8). Rules such as R42 are in `docs/internals/protocol.md`.

use quorate_consensus::DurableState;
use quorate_consensus::message::AnchorKind;
use quorate_types::Height;
use quorate_types::parameters::WINDOW_MAX;
use std::ops::RangeInclusive;

/// Discards the votes far below the highest Prepare, in both epochs of a log.
pub(super) fn forget_all(log: &mut DurableState) {
    in_both_epochs(log, forget);
}

/// Discards votes like [`forget_all`], except at the [`anchor_heights`].
pub(super) fn forget_all_but_anchor(log: &mut DurableState) {
    in_both_epochs(log, |state| {
        let Some(heights) = anchor_heights(state) else { return forget(state) };
        let prepares: Vec<_> = state.prepares.range(heights.clone()).map(|(at, vote)| (*at, *vote)).collect();
        let commits: Vec<_> = state.commits.range(heights).map(|(at, vote)| (*at, *vote)).collect();
        forget(state);
        state.prepares.extend(prepares);
        state.commits.extend(commits);
    });
}

/// Returns whether a vote log is certain to still have any vote that was cast at this height in the state's view.
pub(super) fn remembers(state: &DurableState, height: Height) -> bool {
    height > state.forgotten_up_to() || anchor_heights(state).is_some_and(|kept| kept.contains(&height))
}

fn forget(state: &mut DurableState) {
    // With the highest possible tip, only the highest Prepare determines what is discarded.
    state.forget(Height(u64::MAX));
}

fn in_both_epochs(log: &mut DurableState, change: fn(&mut DurableState)) {
    change(log);
    if let Some(previous) = log.previous.as_deref_mut() {
        change(previous);
    }
}

/// Returns the heights of the view's starting block (anchor) and its uncommitted ancestors, if that block was only
/// prepared. A replica may repeat its votes for them however long the view has lasted (R16, R17).
fn anchor_heights(state: &DurableState) -> Option<RangeInclusive<Height>> {
    let anchor = state.new_view.as_ref()?.contents.anchor()?;
    let lowest = Height(anchor.height.0.saturating_sub(u64::from(WINDOW_MAX)));
    (anchor.kind == AnchorKind::Prepared).then_some(lowest..=anchor.height)
}
