//! Byzantine peers that serve false state snapshots.

use quorate_ledger::state_sync::{Offer, SnapshotRequest};
use quorate_types::codec::{List, decode, encode};

/// A peer that serves state snapshots, modelled as a function from a request to the encoded response, or to
/// `None` for no response.
pub type Source<'a> = Box<dyn FnMut(SnapshotRequest) -> Option<Vec<u8>> + 'a>;

/// A way in which a Byzantine peer that serves state snapshots falsifies its responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lie {
    /// Flips one bit of an entry in each range (separately verifiable part) of the state snapshot.
    Entry,
    /// Sends each range (separately verifiable part) of the state snapshot one byte short.
    Size,
    /// Offers its state snapshots to the downloading node, and then answers no other request.
    Silence,
    /// Sends parts of a different state snapshot than the requested one.
    OtherBase,
    /// Flips one bit in the table that lists the state snapshot's parts (ranges).
    Table,
    /// Offers its state snapshots to the downloading node with a wrong size.
    Offer,
}

impl Lie {
    /// Every kind of false response to a request for a state snapshot.
    pub const ALL: [Self; 6] =
        [Self::Entry, Self::Size, Self::Silence, Self::OtherBase, Self::Table, Self::Offer];

    /// Wraps an honest server of state snapshots so that it falsifies its responses in this way.
    pub fn told_by(self, mut honest: Source<'_>) -> Source<'_> {
        Box::new(move |ask| {
            let mut answer = honest(ask)?;
            let offer = decode::<Offer>(&honest(SnapshotRequest::Offer)?).ok()?;
            let length = answer.len();
            match (self, ask) {
                (Self::Offer, SnapshotRequest::Offer) => {
                    let mut bases = offer.bases.into_inner();
                    bases.iter_mut().for_each(|id| id.bytes -= 1);
                    answer = encode(&Offer { bases: List::new(bases).ok()?, first: offer.first });
                }
                (_, SnapshotRequest::Offer) => {}
                (Self::Silence, _) => return None,
                // Within the first entry's value, or the first row's digest.
                (Self::Entry, SnapshotRequest::Range(..)) | (Self::Table, SnapshotRequest::Table(..))
                    if length > 50 =>
                {
                    answer[50] ^= 1
                }
                (Self::Size, SnapshotRequest::Range(..)) => drop(answer.pop()),
                (Self::OtherBase, SnapshotRequest::Range(height, row)) => {
                    return honest(SnapshotRequest::Range(
                        offer.bases.iter().find(|id| id.height != height)?.height,
                        row,
                    ));
                }
                _ => {}
            }
            Some(answer)
        })
    }
}
