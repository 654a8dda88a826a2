//! A transfer in simulated time: each source sends one answer after the other.

use quorate_ledger::transfer::{Ask, Need, Offer, Transfer, choose};
use quorate_ledger::{LedgerError, Shelf};
use quorate_types::codec::{List, decode, encode};
use quorate_types::proof::Pin;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::time::{Duration, Instant};

const ANSWER_MS: u64 = 20;
/// As the network's.
const TIMEOUT_MS: u64 = 10_000;

/// A pace that never rests.
pub const fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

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
            let (offer, length) = (decode::<Offer>(&honest(Ask::Offer)?).unwrap(), answer.len());
            match (self, ask) {
                (Self::Offer, Ask::Offer) => {
                    let mut bases = offer.bases.into_inner();
                    bases.iter_mut().for_each(|id| id.bytes -= 1);
                    answer = encode(&Offer { bases: List::new(bases).unwrap(), first: offer.first });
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

/// Takes a base as a node does, if one can be had; says whether the ledger leaps to it, and how many milliseconds it took.
///
/// # Errors
/// Those of the own disk.
pub fn transfer(
    shelf: &Shelf,
    need: Need,
    trust: Option<Pin>,
    sources: &mut [Source<'_>],
) -> Result<Option<(bool, u64)>, LedgerError> {
    let offers = sources
        .iter_mut()
        .enumerate()
        .filter_map(|(peer, source)| Some((peer, decode(&source(Ask::Offer)?).ok()?)));
    let (offers, began, mut ms) = (offers.collect(), Instant::now(), 0);
    let at = |ms| began + Duration::from_millis(ms);
    for choice in choose(shelf, need, &offers, 2) {
        let (leaps, mut transfer) = (choice.leaps, Transfer::new(shelf, choice, trust, 0));
        let (mut under_way, mut free) = (BTreeMap::new(), vec![0; sources.len()]);
        loop {
            while let Some((peer, ask)) = transfer.next(at(ms)) {
                let answer = sources[peer](ask);
                free[peer] = free[peer].max(ms) + ANSWER_MS;
                under_way
                    .insert((if answer.is_some() { free[peer] } else { ms + TIMEOUT_MS }, peer, ask), answer);
            }
            if transfer.is_over() {
                break;
            }
            match under_way
                .first_entry()
                .filter(|first| first.key().0 <= ms)
                .map(|first| first.remove_entry())
            {
                Some(((_, peer, ask), answer)) => {
                    transfer.answered((peer, ask), answer.as_deref(), at(ms), &mut go_on)?
                }
                None => ms += ANSWER_MS,
            }
        }
        if transfer.finish(at(ms), &mut go_on)?.is_ok() {
            return Ok(Some((leaps, ms)));
        }
    }
    Ok(None)
}
