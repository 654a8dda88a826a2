//! Checks the theorem of `docs/internals/protocol-proofs.md` over all signatures: if a commit certificate can
//! exist for a block, then every anchor (the block on which a view starts) and every prepared certificate of
//! a higher view or later epoch extends that block.

use super::{Checker, Term, Violation, violation};
use quorate_consensus::message::Anchor;
use quorate_types::{BlockHash, Height};

impl Checker {
    /// Records that an honest node started a view on this block (the anchor), and checks that it extends
    /// every block that can be certified in a lower view.
    pub(in super::super) fn entered(&mut self, term: Term, anchor: &Anchor) -> Result<(), Violation> {
        let height = anchor.height;
        let block = anchor.block;
        if self.anchors.entry(term).or_default().insert((height, block)) {
            return self.extends_lower_views(term, height, block, "the anchor");
        }
        Ok(())
    }

    /// Checks that a block of the view `term` extends every block that can be certified in a lower view.
    pub(super) fn extends_lower_views(
        &self,
        term: Term,
        height: Height,
        block: BlockHash,
        what: &str,
    ) -> Result<(), Violation> {
        match self.certified.iter().rev().find(|(_, c)| c.term < term) {
            Some((at, c)) if !self.extends(height, block, *at, c.block) => {
                let view = term.1;
                let below = c.term.1;
                violation(format!(
                    "S1: {what} of view {view} at {height} does not extend the C of view {below} at {at}"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Checks that the anchors (starting blocks) and prepared blocks of all higher views extend a block that
    /// has just become certifiable.
    pub(super) fn is_extended(
        &self,
        (epoch, view): Term,
        height: Height,
        block: BlockHash,
    ) -> Result<(), Violation> {
        let above = (epoch, view.next());
        let prepared = self.prepared.range((above, Height::ZERO)..);
        let prepared = prepared.map(|(((_, of), at), other)| ("P", *of, *at, *other));
        let anchors = self.anchors.range(above..);
        let anchors =
            anchors.flat_map(|((_, of), all)| all.iter().map(|(at, b)| ("the anchor", *of, *at, *b)));
        let mut others = prepared.chain(anchors);
        match others.find(|(_, _, at, other)| !self.extends(*at, *other, height, block)) {
            Some((what, of, at, _)) => violation(format!(
                "S1: {what} of view {of} at {at} does not extend the C of {view} at {height}"
            )),
            None => Ok(()),
        }
    }

    /// Whether the block at `height` is or descends from `ancestor` at `at`.
    pub(super) fn extends(&self, height: Height, block: BlockHash, at: Height, ancestor: BlockHash) -> bool {
        let mut height = height;
        let mut block = block;
        while height > at {
            let Some((_, parent)) = self.blocks.get(&block) else { return false };
            (height, block) = (height.previous(), *parent);
        }
        height == at && block == ancestor
    }
}
