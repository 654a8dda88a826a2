//! Encodes a block's commit record so that it fits into the place of a damaged one in the journal.
//!
//! Nodes store different certificates for the same block, and may or may not refer to long values in its body. The longest
//! encoding that fits is used, which is the length of the original whenever the peer's certificate allows that.

use super::downloads::{Path, ProvenBlock};
use super::missing::DamagedBlock;
use super::outcomes::Outcome;
use crate::error::LedgerError;
use crate::journal_records::{CommitRef, Reference, find_references, write_commit};
use crate::shared::Shared;
use quorate_journal::{Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, SegmentRepair};
use quorate_types::certificate::CommitCertificate;
use quorate_types::codec::List;

/// The position, kind and payload of a journal record.
type Record = (Position, u8, Vec<u8>);

/// Supplies the records of a block's commit that the segment lacks. Returns `false` if they do not fit with the proof
/// of this copy.
pub(super) fn supply(
    shared: &Shared,
    segment: &mut SegmentRepair,
    missing: &DamagedBlock,
    copy: &ProvenBlock,
    outcome: &Outcome,
) -> Result<bool, LedgerError> {
    let encoder = Encoder { shared, missing, outcome };
    let records = match &missing.commit {
        Some(own) => {
            let proof = (&own.commit.path, &own.commit.certificate);
            Some(encoder.encode(proof, &own.references, &own.others)?)
                .filter(|records| fit(shared, segment, records))
        }
        None => encoder.longest_that_fits(segment, copy)?,
    };
    let Some(records) = records else { return Ok(false) };
    for (position, kind, payload) in records {
        if segment.lacks(position) {
            segment.supply(position, kind, &payload)?;
        }
    }
    Ok(true)
}

/// Checks that each record either has room in the segment, or is in the journal already.
fn fit(shared: &Shared, segment: &SegmentRepair, records: &[Record]) -> bool {
    records.iter().all(|(position, kind, payload)| {
        if segment.lacks(*position) {
            return segment.fits(*position, payload);
        }
        shared.journal.read(*position).is_ok_and(|found| (found.0, &found.1) == (*kind, payload))
    })
}

/// Encodes the commit of one block with different proofs.
struct Encoder<'a> {
    shared: &'a Shared,
    missing: &'a DamagedBlock,
    outcome: &'a Outcome,
}

impl Encoder<'_> {
    fn longest_that_fits(
        &self,
        segment: &SegmentRepair,
        copy: &ProvenBlock,
    ) -> Result<Option<Vec<Record>>, LedgerError> {
        let executed = &self.outcome.executed;
        let references = find_references(&copy.block, &executed.receipts, &executed.changes);
        let references = Some(&references[..]).filter(|found| !found.is_empty());
        let validators = self.shared.epoch_start(copy.certificate.epoch)?;
        let quorum = validators.map_or(usize::MAX, |start| start.validators.quorum().q());
        let bytes = |records: &[Record]| records.iter().map(|(.., payload)| payload.len()).sum::<usize>();
        let mut longest: Option<Vec<Record>> = None;
        for references in [&[][..]].into_iter().chain(references) {
            for signers in (quorum..=copy.certificate.signatures.len()).rev() {
                let Ok(signatures) = List::new(copy.certificate.signatures[..signers].to_vec()) else {
                    break;
                };
                let certificate = CommitCertificate::new(copy.certificate.vote(), signatures);
                let proof = (&copy.path, &certificate);
                let mut records = self.encode(proof, references, &[])?;
                if records.len() > 1 {
                    records = self.encode(proof, references, &self.positions_of_changes(&records))?;
                }
                if fit(self.shared, segment, &records) {
                    longest = longest.filter(|other| bytes(other) >= bytes(&records)).or(Some(records));
                    break;
                }
            }
        }
        Ok(longest)
    }

    /// Returns the commit's records. Those with further changes get the positions in `others`.
    fn encode(
        &self,
        (path, certificate): (&Path, &CommitCertificate),
        references: &[Reference],
        others: &[Position],
    ) -> Result<Vec<Record>, LedgerError> {
        let DamagedBlock { height, place, .. } = self.missing;
        let Outcome { executed, result } = self.outcome;
        let commit = CommitRef {
            height: *height,
            block: place.hash,
            body: place.body,
            certificate,
            path,
            result: *result,
            receipts: &executed.receipts,
            changes: &executed.changes,
        };
        let mut records: Vec<Record> = Vec::new();
        let mut append = |kind, payload: &[u8]| {
            let position = others.get(records.len()).copied().unwrap_or(place.commit);
            records.push((position, kind, payload.to_vec()));
            Ok(position)
        };
        write_commit(&mut append, self.shared.options.segments.record_bytes_max, &commit, references)?;
        Ok(records)
    }

    /// Returns where all records but the last lay, given that they were appended directly before the commit.
    fn positions_of_changes(&self, records: &[Record]) -> Vec<Position> {
        let mut positions = Vec::new();
        let mut at = self.missing.place.commit;
        for (.., payload) in records.iter().rev().skip(1) {
            // The journal pads each record to a multiple of 8 bytes.
            let bytes = (RECORD_HEADER_BYTES + payload.len() as u64).next_multiple_of(8);
            at = match at.offset.checked_sub(bytes).filter(|offset| *offset >= SEGMENT_HEADER_BYTES) {
                Some(offset) => Position { offset, ..at },
                None => self.last_record_before(at.segment),
            };
            positions.push(at);
        }
        positions.reverse();
        positions
    }

    /// Returns the position of the last record that can be read in the segment before `number`.
    fn last_record_before(&self, number: u64) -> Position {
        let start = Position::start_of(number.saturating_sub(1));
        let positions = self.shared.journal.scan(start).map_while(|entry| Some(entry.ok()?.position));
        positions.take_while(|position| position.segment < number).last().unwrap_or(start)
    }
}
