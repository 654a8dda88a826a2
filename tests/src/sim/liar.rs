//! A Byzantine new primary whose NewView names the highest commit certificate that its ViewChanges claim,
//! where a higher prepared certificate belongs (R24). A replica that recomputes the view's starting block
//! (the anchor) is unaffected, and one that verifies the message rejects it (R25).

use super::world::World;
use quorate_consensus::message::KeyCertificate;
use quorate_consensus::{Message, Unsigned};

impl World {
    /// Falsifies the NewView of the node that the fault plan makes a lying primary. It does so only in runs
    /// without verification, which would reject it.
    pub(super) fn lie(&mut self, node: usize, mut unsigned: Unsigned) -> Unsigned {
        if self.liar == Some(node)
            && !self.settings.verify
            && let Unsigned::NewView(contents) = &mut unsigned
            && let (KeyCertificate::Prepared(_), Some(committed)) = (&contents.key, &contents.committed)
        {
            contents.key = KeyCertificate::Committed(committed.clone());
            self.fired("lying primary");
        }
        unsigned
    }

    /// Returns whether a message skips verification in a run with simulated signatures, whoever relays it.
    /// This applies to the falsified NewViews, which the cores must withstand on their own, and to the
    /// messages of cores with an injected bug, whose consequences the checker must see.
    pub(super) const fn is_taken_unverified(&self, message: &Message) -> bool {
        let lie = self.liar.is_some() && matches!(message, Message::NewView(_));
        !self.settings.verify && (lie || self.settings.mutation.is_some())
    }
}
