//! The record types of the block journal. Their encodings must never change.
//!
//! ```text
//! body … commit                            the usual case, in which the changes fit into one record
//! body … changes, changes, …, long commit  larger changes, which only the last record commits
//! ```
//!
//! A compact commit takes the place of either kind of commit, and refers to long values in the body (`references.rs`).
//!
//! A changes record that no long commit refers to is left over from a commit that a crash interrupted, or
//! fills a gap in a repaired segment.

mod references;

pub(super) use references::{Reference, find_references};

use crate::error::{LedgerError, damaged};
use borsh::io::{ErrorKind, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::{self as journal, Journal, Position};
use quorate_types::block::{Block, BlockResult, Header};
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::{DecodeError, List, decode, encode, encode_into};
use quorate_types::ids::{BlockHash, Height};
use quorate_types::receipt::Receipt;
use quorate_types::state::{Changes, Entry, StateKey, StateValue};

/// Kind of a record that holds a [`Block`].
pub(super) const BODY: u8 = 1;
/// Kind of a record that holds a [`CommitRecord`].
pub(super) const COMMIT: u8 = 2;
/// Kind of a record that holds part of the [`Changes`] of a long commit (one too large for a single record),
/// which follows later in the journal.
pub(super) const CHANGES: u8 = 3;
/// Kind of a record that holds a [`LongCommit`], a block's commit whose state changes are partly in other
/// records.
pub(super) const LONG_COMMIT: u8 = 4;
/// Kind of a record that holds a [`LongCommit`] which refers to long values in its block's body instead of
/// repeating them. It needs data format 9.
pub(super) const COMPACT_COMMIT: u8 = 5;

/// Maximum size in bytes of one journal record with part of a block's state changes. Each is written and read
/// as a whole.
const CHANGES_BYTES_MAX: u64 = 4 * 1024 * 1024;

/// A borrowed entry of [`Changes`]. A list of them has the same encoding.
type Change<'a> = (&'a StateKey, &'a Option<StateValue>);

/// The journal record that marks a block as committed, with its certificate and the outcome of its execution.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct CommitRecord {
    pub(super) height: Height,
    pub(super) block: BlockHash,
    /// The journal position of the block's body.
    pub(super) body: Position,
    pub(super) certificate: CommitCertificate,
    pub(super) path: List<Header, 0, PATH_HEADERS_MAX>,
    pub(super) result: BlockResult,
    pub(super) receipts: Vec<Receipt>,
    /// The new value of every state entry that the block changed. In a [`LongCommit`], this holds only some
    /// of them.
    pub(super) changes: Changes,
}

/// A borrowed form of [`CommitRecord`] with the same encoding.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(super) struct CommitRef<'a> {
    pub(super) height: Height,
    pub(super) block: BlockHash,
    pub(super) body: Position,
    pub(super) certificate: &'a CommitCertificate,
    pub(super) path: &'a List<Header, 0, PATH_HEADERS_MAX>,
    pub(super) result: BlockResult,
    pub(super) receipts: &'a Vec<Receipt>,
    pub(super) changes: &'a Changes,
}

/// The commit record of a block whose state changes may be stored partly in other journal records. Changes to
/// the parameters and the validator set, which the next block depends on, are always in the commit itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LongCommit {
    pub(super) commit: CommitRecord,
    /// The positions of the records with the remaining changes, in key order. It is empty if the commit fits
    /// into one record.
    pub(super) others: Vec<Position>,
    /// The state changes whose values are stored in the block's body instead of this record, ascending by
    /// key.
    pub(super) references: Vec<Reference>,
}

impl CommitRecord {
    pub(super) const fn as_ref(&self) -> CommitRef<'_> {
        let Self { height, block, body, ref certificate, ref path, result, ref receipts, ref changes } =
            *self;
        CommitRef { height, block, body, certificate, path, result, receipts, changes }
    }
}

impl LongCommit {
    /// Reads the commit's state changes that are in other journal records, including the block's body, one
    /// record at a time. Keys ascend only within each.
    pub(super) fn others<'a>(
        &'a self,
        journal: &'a journal::Reader,
    ) -> impl Iterator<Item = Result<Changes, LedgerError>> + 'a {
        let referenced =
            (!self.references.is_empty()).then_some(self.commit.body).into_iter().map(|position| {
                let (kind, body) = journal.read(position)?;
                let is_own = kind == BODY
                    && decode_front::<Header>(&body, position)
                        .is_ok_and(|header| header.hash() == self.commit.block);
                let changes = is_own.then(|| references::resolve(&self.references, &body)).flatten();
                changes.ok_or_else(|| another_record(journal, position, "block"))
            });
        self.others.iter().map(|position| read(journal, *position, CHANGES, "changes")).chain(referenced)
    }
}

/// Whether a journal record of this kind makes a block final.
pub(super) const fn is_commit(kind: u8) -> bool {
    matches!(kind, COMMIT | LONG_COMMIT | COMPACT_COMMIT)
}

/// Decodes the payload of any record for which [`is_commit`] holds.
pub(super) fn decode_commit(kind: u8, payload: &[u8]) -> Result<LongCommit, DecodeError> {
    let ((commit, others), references) = match kind {
        COMPACT_COMMIT => decode(payload)?,
        LONG_COMMIT => (decode(payload)?, Vec::new()),
        _ => ((decode(payload)?, Vec::new()), Vec::new()),
    };
    Ok(LongCommit { commit, others, references })
}

/// Appends a block's commit to the journal, in several records if one cannot hold it. The changes in
/// `references` are not written again.
///
/// Returns the position of the record that makes the block final, and the bytes of all records and referenced values.
///
/// # Errors
/// Returns the journal's error. Records that were already appended are ignored by later readers.
pub(super) fn append_commit(
    journal: &mut Journal,
    commit: &CommitRef<'_>,
    references: &[Reference],
) -> Result<(Position, u64), journal::Error> {
    let bytes_max = journal.record_bytes_max();
    write_commit(&mut |kind, payload| journal.append(kind, payload), bytes_max, commit, references)
}

/// A callback that stores a record with a kind and a payload, and returns its position.
type Append<'a> = &'a mut dyn FnMut(u8, &[u8]) -> Result<Position, journal::Error>;

/// Passes the records of [`append_commit`] to `append`, none of them longer than `bytes_max`.
pub(super) fn write_commit(
    append: Append<'_>,
    bytes_max: u64,
    commit: &CommitRef<'_>,
    references: &[Reference],
) -> Result<(Position, u64), journal::Error> {
    if references.is_empty()
        && let Some(bytes) = encode_within(commit, bytes_max)
    {
        return Ok((append(COMMIT, &bytes)?, bytes.len() as u64));
    }
    let none = Changes::default();
    let fixed_bytes = length(&CommitRef { changes: &none, ..*commit }) + length(&references);
    // References cannot move to other records, so they must never make the last record too long.
    if !references.is_empty() && fixed_bytes > bytes_max / 2 {
        return write_commit(append, bytes_max, commit, &[]);
    }
    let is_referenced = |entry: &Entry| references.binary_search_by(|one| one.key.cmp(&entry.key)).is_ok();
    let entries = commit.changes.iter().filter(|entry| !is_referenced(entry));
    let mut own: Vec<Change<'_>> = entries.map(|entry| (&entry.key, &entry.value)).collect();
    let mut others = Vec::new();
    let mut written: u64 = references.iter().map(|reference| u64::from(reference.bytes)).sum();
    // `fixed_bytes` includes the length prefix of an empty list of changes, which accounts for that of an empty `others`.
    if references.is_empty() || fixed_bytes + length(&own) > bytes_max {
        // The keys up to `Validators`, such as the parameters, always stay in the commit record.
        let moved = own.split_off(own.partition_point(|(key, _)| **key <= StateKey::Validators));
        let mut rest = &moved[..];
        while !rest.is_empty() {
            let (next, later) = rest.split_at(fitting(rest, bytes_max.min(CHANGES_BYTES_MAX)));
            let bytes = encode(next);
            others.push(append(CHANGES, &bytes)?);
            written += bytes.len() as u64;
            rest = later;
        }
    }
    let CommitRef { height, block, body, certificate, path, result, receipts, .. } = commit;
    let mut bytes = encode(&(height, block, body, certificate, path, result, receipts, own, others));
    if !references.is_empty() {
        encode_into(references, &mut bytes);
    }
    let kind = if references.is_empty() { LONG_COMMIT } else { COMPACT_COMMIT };
    Ok((append(kind, &bytes)?, written + bytes.len() as u64))
}

/// Returns the length of a value's borsh encoding, in bytes.
pub(super) fn length(value: &impl BorshSerialize) -> u64 {
    borsh::object_length(value).unwrap_or(0) as u64
}

/// Returns how many leading state changes fit into `bytes_max` bytes, but at least one.
fn fitting(entries: &[Change<'_>], bytes_max: u64) -> usize {
    let mut bytes = size_of::<u32>();
    let fits = |entry: &&Change<'_>| {
        bytes += borsh::object_length(entry).unwrap_or(usize::MAX / 2);
        bytes as u64 <= bytes_max
    };
    entries.iter().take_while(fits).count().max(1)
}

/// Returns the encoding of a commit, unless it is longer than `bytes_max`. Encoding stops at that limit, to save memory.
fn encode_within(value: &CommitRef<'_>, bytes_max: u64) -> Option<Vec<u8>> {
    let bytes_max = usize::try_from(bytes_max).unwrap_or(usize::MAX);
    // This fits the entries and receipts of transfers, and saves copying the buffer as it grows.
    let expected = 1024 + 160 * (value.changes.len() + value.receipts.len());
    let mut within = BoundedBuffer { bytes: Vec::with_capacity(expected.min(bytes_max)), bytes_max };
    value.serialize(&mut within).is_ok().then_some(within.bytes)
}

/// A write buffer that fails instead of growing beyond `bytes_max`.
struct BoundedBuffer {
    bytes: Vec<u8>,
    bytes_max: usize,
}

impl Write for BoundedBuffer {
    fn write(&mut self, more: &[u8]) -> IoResult<usize> {
        if more.len() > self.bytes_max - self.bytes.len() {
            return Err(ErrorKind::WriteZero.into());
        }
        self.bytes.extend_from_slice(more);
        Ok(more.len())
    }

    fn flush(&mut self) -> IoResult<()> {
        Ok(())
    }
}

fn read<T: BorshDeserialize>(
    journal: &journal::Reader,
    position: Position,
    kind: u8,
    what: &str,
) -> Result<T, LedgerError> {
    let (found, payload) = journal.read(position)?;
    let decoded = (found == kind).then(|| decode(&payload).ok()).flatten();
    decoded.ok_or_else(|| another_record(journal, position, what))
}

fn missing(position: Position, what: &str) -> LedgerError {
    damaged(Height::ZERO, format!("the journal has no valid {what} record at {position}"))
}

/// Returns the error for an intact record that is not the expected one.
fn another_record(journal: &journal::Reader, position: Position, what: &str) -> LedgerError {
    segment_damage(journal, position).unwrap_or_else(|| missing(position, what))
}

/// Checks the segment of a record, and returns its damage. A misplaced write leaves records that look intact on their
/// own, and the check has the segment repaired.
pub(super) fn segment_damage(journal: &journal::Reader, position: Position) -> Option<LedgerError> {
    journal.check_segment(position.segment).err().filter(journal::Error::is_damage).map(LedgerError::from)
}

pub(super) fn read_body(journal: &journal::Reader, position: Position) -> Result<Block, LedgerError> {
    read(journal, position, BODY, "block")
}

/// Reads the body of the block with this hash, and checks that it is not another block's.
pub(super) fn read_body_of(
    journal: &journal::Reader,
    hash: BlockHash,
    position: Position,
) -> Result<Block, LedgerError> {
    let block = read_body(journal, position)?;
    if block.hash() == hash { Ok(block) } else { Err(another_record(journal, position, "block")) }
}

/// Decodes only the start of a record's payload, which is the header of a block body or the height of a
/// commit.
pub(super) fn decode_front<T: BorshDeserialize>(
    mut payload: &[u8],
    position: Position,
) -> Result<T, LedgerError> {
    T::deserialize(&mut payload).map_err(|_| missing(position, "block"))
}

/// Returns whether the journal's first commit belongs to a block above `height`.
pub(super) fn starts_above(journal: &journal::Reader, height: Height) -> Result<bool, LedgerError> {
    Ok(first_commit(journal)? > Some(height))
}

/// Returns the height of the journal's first commit.
pub(super) fn first_commit(journal: &journal::Reader) -> Result<Option<Height>, LedgerError> {
    for entry in journal.scan(journal.first()) {
        let entry = entry?;
        if is_commit(entry.kind) {
            return decode_front(&entry.payload, entry.position).map(Some);
        }
    }
    Ok(None)
}

/// Reads the commit at a journal position, without any changes that are stored in other records.
pub(super) fn read_commit(
    journal: &journal::Reader,
    position: Position,
) -> Result<CommitRecord, LedgerError> {
    Ok(read_long_commit(journal, position)?.commit)
}

/// Reads the commit at a journal position, with the locations of the changes that are stored in other
/// records.
pub(super) fn read_long_commit(
    journal: &journal::Reader,
    position: Position,
) -> Result<LongCommit, LedgerError> {
    let (kind, payload) = journal.read(position)?;
    let decoded = is_commit(kind).then(|| decode_commit(kind, &payload).ok()).flatten();
    decoded.ok_or_else(|| another_record(journal, position, "commit"))
}

/// Reads a block's commit like [`read_long_commit`], and checks that it is not another block's.
pub(super) fn read_commit_of(
    journal: &journal::Reader,
    hash: BlockHash,
    position: Position,
) -> Result<LongCommit, LedgerError> {
    let found = read_long_commit(journal, position)?;
    if found.commit.block == hash { Ok(found) } else { Err(another_record(journal, position, "commit")) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::certificate::CommitVote;
    use quorate_types::certificate::fixture::commit_certificate;
    use quorate_types::ids::{
        ChainId, Epoch, MerkleRoot, PublicKey, ResultHash, StateRoot, ValidatorSetHash, View,
    };
    use quorate_types::state::StateValue;

    fn changes(numbers: std::ops::Range<u8>) -> Changes {
        let in_set = |number| (StateKey::Seated(PublicKey([number; 32])), Some(StateValue::Seated(Epoch(4))));
        numbers.map(in_set).collect()
    }

    fn commit() -> CommitRecord {
        let height = Height(5);
        let block = BlockHash([2; 32]);
        let result = ResultHash([3; 32]);
        let vote = CommitVote { epoch: Epoch(0), view: View(0), height, block, result };
        CommitRecord {
            height,
            block,
            body: Position { segment: 1, offset: 512 },
            certificate: commit_certificate(ChainId([7; 32]), vote, &[0, 1, 2]),
            path: List::default(),
            result: BlockResult {
                state_root: StateRoot([4; 32]),
                receipts_root: MerkleRoot([5; 32]),
                next_set_hash: ValidatorSetHash([6; 32]),
            },
            receipts: Vec::new(),
            changes: changes(1..3),
        }
    }

    /// Pins the encoding of a commit whose state changes span several journal records, which must stay
    /// readable in all later releases.
    #[test]
    fn golden_bytes_of_a_long_commit() {
        assert_eq!((BODY, COMMIT, CHANGES, LONG_COMMIT, COMPACT_COMMIT), (1, 2, 3, 4, 5));
        let places = [Position { segment: 3, offset: 8 }, Position { segment: 4, offset: 512 }];
        let long = LongCommit { commit: commit(), others: places.to_vec(), references: Vec::new() };
        let later = "02000000 0300000000000000 0800000000000000 0400000000000000 0002000000000000";
        let later = hex::decode(later.replace(' ', "")).unwrap();
        let bytes = [encode(&commit()), later].concat();
        assert_eq!(decode_commit(COMPACT_COMMIT, &[&bytes[..], &[0; 4]].concat()).as_ref(), Ok(&long));
        assert_eq!(bytes, encode(&(commit().as_ref(), &long.others)));
        assert_eq!(decode_commit(LONG_COMMIT, &bytes), Ok(long));
        let short = LongCommit { commit: commit(), others: Vec::new(), references: Vec::new() };
        assert_eq!(decode_commit(COMMIT, &encode(&commit())), Ok(short));
    }

    #[test]
    fn changes_are_cut_where_a_record_is_full() {
        let all = changes(0..10);
        let all: Vec<_> = all.iter().map(|entry| (&entry.key, &entry.value)).collect();
        let each = encode(&changes(0..1)).len() - 4;
        for (bytes_max, fits) in [(0, 1), (4 + each, 1), (3 + 3 * each, 2), (4 + 3 * each, 3), (1 << 20, 10)]
        {
            assert_eq!(fitting(&all, bytes_max as u64), fits);
        }
        assert_eq!(encode(&all[2..5]), encode(&changes(2..5)));
    }

    #[test]
    fn an_encoding_is_given_up_where_it_gets_too_long() {
        let bytes = encode(&commit());
        assert_eq!(encode_within(&commit().as_ref(), bytes.len() as u64).as_ref(), Some(&bytes));
        assert_eq!(encode_within(&commit().as_ref(), bytes.len() as u64 - 1), None);
    }
}
