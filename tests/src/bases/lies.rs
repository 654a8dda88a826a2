//! Sources of bases that lie. The node's example `false_source` tells the same lies on a real network.

use quorate_ledger::transfer::{Ask, Offer};
use quorate_types::codec::{List, decode, encode};

/// What a source sends; `None`: nothing.
pub type Source<'a> = Box<dyn FnMut(Ask) -> Option<Vec<u8>> + 'a>;

/// How a source is false.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lie {
    /// A bit of an entry in each range.
    Entry,
    /// Each range is a byte short.
    Size,
    /// It offers, and then says nothing.
    Silence,
    /// Ranges of its other base.
    OtherBase,
    /// A bit of its table.
    Table,
    /// Its bases have another size.
    Offer,
}

impl Lie {
    /// All of them.
    pub const ALL: [Self; 6] =
        [Self::Entry, Self::Size, Self::Silence, Self::OtherBase, Self::Table, Self::Offer];

    /// A source that lies so.
    #[must_use]
    pub fn told_by(self, mut honest: Source<'_>) -> Source<'_> {
        Box::new(move |ask| {
            let mut answer = honest(ask)?;
            let (offer, length) = (decode::<Offer>(&honest(Ask::Offer)?).ok()?, answer.len());
            match (self, ask) {
                (Self::Offer, Ask::Offer) => {
                    let mut bases = offer.bases.into_inner();
                    bases.iter_mut().for_each(|id| id.bytes -= 1);
                    answer = encode(&Offer { bases: List::new(bases).ok()?, first: offer.first });
                }
                (_, Ask::Offer) => {}
                (Self::Silence, _) => return None,
                // Within the first entry's value, or the first row's digest.
                (Self::Entry, Ask::Range(..)) | (Self::Table, Ask::Table(..)) if length > 50 => {
                    answer[50] ^= 1
                }
                (Self::Size, Ask::Range(..)) => drop(answer.pop()),
                (Self::OtherBase, Ask::Range(height, row)) => {
                    return honest(Ask::Range(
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
