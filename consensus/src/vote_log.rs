//! The vote log, which prevents a validator from double signing after a crash.
//!
//! Before a replica sends a vote, it emits a [`Record`] in an [`Effect::Persist`](crate::Effect::Persist), and
//! waits until the driver confirms that the record is durable. To restart, the driver reads the records in their
//! original order, applies each to a default [`DurableState`] with [`DurableState::apply`], and passes the result
//! to [`Replica::start`](crate::Replica::start).
//!
//! To compact the log, call [`DurableState::forget`], append the state as a [`Record::Snapshot`], and delete the
//! earlier records once the snapshot is durable. Each consensus key has its own vote log (R9–R14, R47). Rules such as
//! R9 are in `docs/internals/protocol.md`.

use crate::message::{NewView, ViewChangeClaims};
use borsh::{BorshDeserialize, BorshSerialize, io};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::codec::invalid;
use quorate_types::{CommitCertificate, Epoch, Height, PreparedCertificate, View};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The sequence number of a vote log record, counted from the latest start of the replica.
///
/// Confirming one number as durable also confirms all lower numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PersistId(pub u64);

/// A ViewChange as stored in the vote log, so that the replica can retransmit exactly the same bytes (R12).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ViewChangeRecord {
    /// The summary of the replica's highest certificates, which it signs in the ViewChange.
    pub claims: ViewChangeClaims,
    /// The commit certificate that proves the ViewChange's highest committed block, if it claims one in this
    /// epoch.
    pub committed: Option<CommitCertificate>,
    /// The prepared certificate that proves the ViewChange's highest prepared block, if it claims one.
    pub prepared: Option<PreparedCertificate>,
}

/// An entry of the vote log. The replica sends a message only after the entries that it depends on are durable.
///
/// The discriminants are part of the storage format and never change their meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Record {
    /// The replica has started for the given number of times. Its view change requests (`Ask`) include this
    /// number (R26).
    Start(u64) = 1,
    /// The replica has entered the view that this NewView starts (R12).
    Entered(Arc<NewView>) = 2,
    /// The replica is about to send this Prepare vote (R10).
    Prepare(PrepareVote) = 3,
    /// The replica is about to send this Commit vote, which the prepared certificate justifies (R11).
    Commit(CommitVote, PreparedCertificate) = 4,
    /// The replica is about to send this ViewChange (R12).
    ViewChange(ViewChangeRecord) = 5,
    /// The primary may propose blocks up to the given height in the given epoch and view.
    ///
    /// One lease covers many proposals, so the primary need not write to disk before each. After a restart, it
    /// proposes nothing at or below that height in the same view (R10).
    Lease(Epoch, View, Height) = 6,
    /// The accumulated state of all earlier records, which may be deleted once this record is durable.
    Snapshot(Box<DurableState>) = 7,
    /// The given epoch has started. The votes of the previous epoch are kept until a
    /// [`Record::Released`] (R45, R46).
    Epoch(Epoch) = 8,
    /// A peer has shown a message signed with this key that is missing from the vote log. The key never votes
    /// again (R47).
    Lost = 9,
    /// A quorum has entered the current epoch, so the votes of the previous epoch are no longer needed (R46).
    Released = 10,
}

impl Record {
    /// Returns the epoch of the message or reservation of heights to propose (lease) that this record covers,
    /// or `None` for other records.
    fn epoch(&self) -> Option<Epoch> {
        match self {
            Self::Entered(new_view) => Some(new_view.contents.epoch),
            Self::Prepare(vote) => Some(vote.epoch),
            Self::Commit(vote, _) => Some(vote.epoch),
            Self::ViewChange(record) => Some(record.claims.epoch),
            Self::Lease(epoch, ..) => Some(*epoch),
            Self::Start(_) | Self::Snapshot(_) | Self::Epoch(_) | Self::Lost | Self::Released => None,
        }
    }
}

/// The state that results from applying all records of a vote log in order.
///
/// A replica restarts from this state and its ledger. The default value is the state of a key that has never been
/// used. Never substitute it for a lost vote log, because the validator could then double sign (R14, R47).
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DurableState {
    /// The epoch to which the view, the votes and the certificates in this state belong.
    pub epoch: Epoch,
    /// The number of times that the replica has started.
    pub starts: u64,
    /// The view that the replica entered most recently.
    pub view: View,
    /// The NewView that started the current view, or `None` in view 0.
    pub new_view: Option<Arc<NewView>>,
    /// The replica's Prepare votes in the current view, by height.
    pub prepares: BTreeMap<Height, PrepareVote>,
    /// The replica's Commit votes in the current view, by height.
    pub commits: BTreeMap<Height, CommitVote>,
    /// The highest prepared certificate by view and then height. It is never lowered within an epoch (R19).
    pub highest_prepared: Option<PreparedCertificate>,
    /// The replica's ViewChange with the highest target view in this epoch.
    pub view_change: Option<ViewChangeRecord>,
    /// The highest height that the replica may have proposed in the current view, or `None` if it has
    /// reserved no heights for proposing.
    pub lease: Option<Height>,
    /// Whether the vote log was found to be incomplete, in which case the key never votes again (R47).
    pub lost: bool,
    /// The state of the previous epoch, kept until a quorum has left that epoch.
    ///
    /// A replica that loses its ledger but keeps its vote log passes through the previous epoch again, and must not
    /// contradict its votes there. The nested state never has a `previous` of its own (R46).
    #[borsh(deserialize_with = "read_previous")]
    pub previous: Option<Box<Self>>,
}

/// Decodes the nested state of the previous epoch. It reads only one level, so that no input can
/// cause unbounded recursion.
fn read_previous<R: io::Read>(reader: &mut R) -> io::Result<Option<Box<DurableState>>> {
    if !bool::deserialize_reader(reader)? {
        return Ok(None);
    }
    // The fields are read in this order, which must be that of their declaration.
    let state = DurableState {
        epoch: BorshDeserialize::deserialize_reader(reader)?,
        starts: BorshDeserialize::deserialize_reader(reader)?,
        view: BorshDeserialize::deserialize_reader(reader)?,
        new_view: BorshDeserialize::deserialize_reader(reader)?,
        prepares: BorshDeserialize::deserialize_reader(reader)?,
        commits: BorshDeserialize::deserialize_reader(reader)?,
        highest_prepared: BorshDeserialize::deserialize_reader(reader)?,
        view_change: BorshDeserialize::deserialize_reader(reader)?,
        lease: BorshDeserialize::deserialize_reader(reader)?,
        lost: BorshDeserialize::deserialize_reader(reader)?,
        previous: None,
    };
    let has_previous = bool::deserialize_reader(reader)?;
    if has_previous {
        return Err(invalid(
            "the vote log entry contains votes from more than two epochs, but only the current and \
             the previous epoch are allowed",
        ));
    }
    Ok(Some(Box::new(state)))
}

/// The number of heights below the committed tip, and below the highest Prepare, whose votes a snapshot of
/// the vote log keeps. The block from which the view starts may be at such a height (R17).
const VOTES_KEPT: u64 = 128;

impl DurableState {
    /// Checks whether the vote log is still in its initial state, apart from the start counter and the
    /// heights reserved for proposing (the lease).
    ///
    /// This is the case if the key has never voted, sent a ViewChange, or entered a later view or epoch.
    #[must_use]
    pub fn is_unused(&self) -> bool {
        *self == Self { starts: self.starts, lease: self.lease, ..Self::default() }
    }

    /// Updates the state with one record. Records must be applied in the order in which the replica emitted them.
    pub fn apply(&mut self, record: Record) {
        if record.epoch().is_some_and(|epoch| epoch != self.epoch) {
            // The vote was signed while passing through the previous epoch again. No other epoch can occur.
            if let Some(previous) = self.previous.as_mut().filter(|p| record.epoch() == Some(p.epoch)) {
                previous.apply(record);
            }
            return;
        }
        match record {
            Record::Start(number) => self.starts = number,
            Record::Entered(new_view) => {
                self.view = new_view.contents.view;
                self.new_view = Some(new_view);
                self.prepares.clear();
                self.commits.clear();
                self.lease = None;
            }
            Record::Prepare(vote) => {
                if vote.view == self.view {
                    self.prepares.insert(vote.height, vote);
                }
            }
            Record::Commit(vote, prepared) => {
                if vote.view == self.view {
                    self.commits.insert(vote.height, vote);
                }
                self.raise_prepared(&prepared);
            }
            Record::ViewChange(view_change) => {
                if let Some(prepared) = &view_change.prepared {
                    self.raise_prepared(prepared);
                }
                self.view_change = Some(view_change);
            }
            Record::Lease(_, view, height) => {
                if view == self.view {
                    self.lease = Some(height);
                }
            }
            Record::Snapshot(state) => *self = *state,
            Record::Epoch(epoch) if epoch > self.epoch => *self = self.next_epoch(epoch),
            Record::Epoch(_) => {}
            Record::Lost => self.lost = true,
            Record::Released => self.previous = None,
        }
    }

    /// Returns the state at the start of the later epoch `epoch`, which has no votes yet.
    ///
    /// The current state is kept in its `previous` field (R45).
    #[must_use]
    pub fn next_epoch(&self, epoch: Epoch) -> Self {
        let previous = Some(Box::new(Self { previous: None, ..self.clone() }));
        Self { epoch, starts: self.starts, lost: self.lost, previous, ..Self::default() }
    }

    fn raise_prepared(&mut self, prepared: &PreparedCertificate) {
        let key = |p: &PreparedCertificate| (p.vote.view, p.vote.height);
        if self.highest_prepared.as_ref().is_none_or(|highest| key(highest) < key(prepared)) {
            self.highest_prepared = Some(prepared.clone());
        }
    }

    /// Discards old votes that a commit at height `tip` has made unnecessary.
    ///
    /// Votes for the last 128 heights up to `tip` are kept, and so are the highest Prepare and the highest
    /// Commit (R42).
    pub fn forget(&mut self, tip: Height) {
        let floor = Height(tip.0.saturating_sub(VOTES_KEPT)).min(self.forgotten_up_to());
        let highest_commit = self.commits.last_key_value().map(|(height, _)| *height);
        self.prepares.retain(|height, _| *height > floor);
        self.commits.retain(|height, _| *height > floor || Some(*height) == highest_commit);
    }

    /// Returns the height up to which this view's votes may have been discarded. The replica casts
    /// no new vote at or below it (R8).
    #[must_use]
    pub fn forgotten_up_to(&self) -> Height {
        let highest = self.prepares.last_key_value().map_or(0, |(height, _)| height.0);
        Height(highest.saturating_sub(VOTES_KEPT))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::fixture::{BLOCK, EPOCH, HEIGHT, SIGNATURES, VIEW, hex, prepared, view_change};
    use crate::message::fixture::{COMMIT_VOTE, PREPARE_VOTE, VIEW_CHANGE_PROOFS, commit_vote};
    use crate::message::{Message, fixture};
    use quorate_types::codec::{decode, encode};

    fn view_change_record() -> ViewChangeRecord {
        let of = view_change();
        let claims = of.claims.payload;
        let committed = of.committed.clone();
        let prepared = of.prepared.clone();
        ViewChangeRecord { claims, committed, prepared }
    }

    fn durable_state() -> DurableState {
        DurableState {
            epoch: Epoch(1),
            starts: 2,
            view: View(3),
            new_view: None,
            prepares: [(Height(4), prepared().vote)].into(),
            commits: [(Height(4), commit_vote())].into(),
            highest_prepared: Some(prepared()),
            view_change: None,
            lease: Some(Height(4)),
            lost: true,
            previous: None,
        }
    }

    #[test]
    fn golden_record_bytes() {
        let Message::NewView(new_view) = fixture::new_view_message() else { panic!("not a NewView") };
        let new_view_bytes = hex(&encode(&*new_view));
        let prepared_bytes = [PREPARE_VOTE, SIGNATURES].concat();
        let claims = fixture::claims_bytes();
        let snapshot = [
            "07",
            EPOCH,
            "0200000000000000",
            VIEW,
            "00",
            "01000000",
            HEIGHT,
            PREPARE_VOTE,
            "01000000",
            HEIGHT,
            COMMIT_VOTE,
            "01",
            PREPARE_VOTE,
            SIGNATURES,
            "00",
            "01",
            HEIGHT,
            "01",
            "00",
        ];
        let golden: [(Record, String); 10] = [
            (Record::Start(2), "010200000000000000".into()),
            (Record::Entered(new_view), ["02", &new_view_bytes].concat()),
            (Record::Prepare(prepared().vote), ["03", EPOCH, VIEW, HEIGHT, BLOCK].concat()),
            (Record::Commit(commit_vote(), prepared()), ["04", COMMIT_VOTE, &prepared_bytes].concat()),
            (Record::ViewChange(view_change_record()), ["05", &claims, VIEW_CHANGE_PROOFS].concat()),
            (Record::Lease(Epoch(1), View(3), Height(4)), ["06", EPOCH, VIEW, HEIGHT].concat()),
            (Record::Snapshot(Box::new(durable_state())), snapshot.concat()),
            (Record::Epoch(Epoch(1)), ["08", EPOCH].concat()),
            (Record::Lost, "09".into()),
            (Record::Released, "0a".into()),
        ];
        for (record, bytes) in golden {
            assert_eq!(hex(&encode(&record)), bytes, "{record:?}");
            assert_eq!(decode(&encode(&record)), Ok(record));
        }
    }

    #[test]
    fn a_snapshot_keeps_two_epochs_and_no_bytes_make_it_deeper() {
        let mut state = durable_state();
        state.apply(Record::Epoch(Epoch(2)));
        let record = Record::Snapshot(Box::new(state));
        assert_eq!(decode(&encode(&record)), Ok(record), "the epoch before is read back");
        let empty = encode(&DurableState::default());
        let mut nested = vec![7];
        for _ in 0..50_000 {
            nested.extend(&empty[..empty.len() - 1]);
            nested.push(1);
        }
        nested.extend(&empty);
        assert!(decode::<Record>(&nested).is_err());
    }

    #[test]
    fn a_snapshot_has_one_encoding() {
        let votes = [4, 5].map(|height| PrepareVote { height: Height(height), ..prepared().vote });
        let prepares = votes.into_iter().map(|vote| (vote.height, vote)).collect();
        let record = Record::Snapshot(Box::new(DurableState { prepares, ..DurableState::default() }));
        let bytes = encode(&record);
        assert_eq!(decode(&bytes), Ok(record));
        // The two entries, 64 bytes each, in the other order.
        let mut swapped = bytes.clone();
        swapped[30..94].copy_from_slice(&bytes[94..158]);
        swapped[94..158].copy_from_slice(&bytes[30..94]);
        assert!(decode::<Record>(&swapped).is_err());
    }

    #[test]
    fn r14_records_add_up() {
        let Message::NewView(new_view) = fixture::new_view_message() else { panic!("not a NewView") };
        let mut state = DurableState { epoch: Epoch(1), ..DurableState::default() };
        state.apply(Record::Prepare(PrepareVote { view: View(0), ..prepared().vote }));
        state.apply(Record::Lease(Epoch(1), View(0), Height(9)));
        state.apply(Record::Entered(new_view.clone()));
        let epoch = Epoch(1);
        let view = View(3);
        let entered = DurableState { epoch, view, new_view: Some(new_view), ..DurableState::default() };
        assert_eq!(state, entered, "votes and lease of the old view are settled");
        state.apply(Record::Lease(Epoch(1), View(2), Height(9)));
        state.apply(Record::Prepare(PrepareVote { view: View(2), ..prepared().vote }));
        assert_eq!(state, entered, "nor do late ones count");
        state.apply(Record::Commit(commit_vote(), prepared()));
        let low = PreparedCertificate {
            vote: PrepareVote { view: View(2), height: Height(9), ..prepared().vote },
            ..prepared()
        };
        state.apply(Record::Commit(CommitVote { height: Height(9), ..commit_vote() }, low));
        assert_eq!(state.highest_prepared, Some(prepared()), "R19: never lowered");
        assert_eq!(state.commits.len(), 2);
        state.apply(Record::Snapshot(Box::default()));
        assert_eq!(state, DurableState::default());
    }

    #[test]
    fn r45_r46_of_the_epoch_before_everything_is_kept_until_it_is_released() {
        let mut state = durable_state();
        state.apply(Record::Epoch(Epoch(2)));
        let previous = Some(Box::new(durable_state()));
        let kept =
            DurableState { epoch: Epoch(2), starts: 2, lost: true, previous, ..DurableState::default() };
        assert_eq!(state, kept);
        let again = PrepareVote { epoch: Epoch(1), height: Height(9), ..prepared().vote };
        state.apply(Record::Prepare(again));
        assert!(state.prepares.is_empty());
        assert_eq!(state.previous.as_ref().unwrap().prepares[&Height(9)], again, "R46: voted there again");
        state.apply(Record::Released);
        assert_eq!(state.previous, None);
        let mut ahead = durable_state();
        ahead.apply(Record::Epoch(Epoch(1)));
        assert_eq!(ahead, durable_state(), "an epoch that has begun already changes nothing");
    }

    #[test]
    fn r42_the_highest_votes_are_never_forgotten() {
        let mut state = DurableState { epoch: Epoch(1), ..DurableState::default() };
        for height in 1..=300 {
            state.apply(Record::Prepare(PrepareVote {
                view: View(0),
                height: Height(height),
                ..prepared().vote
            }));
        }
        state.forget(Height(200));
        assert_eq!(state.prepares.keys().next(), Some(&Height(200 - VOTES_KEPT + 1)));
        state.view = commit_vote().view;
        state.apply(Record::Commit(CommitVote { height: Height(9), ..commit_vote() }, prepared()));
        state.forget(Height(1_000_000));
        assert_eq!(
            state.prepares.keys().next(),
            Some(&state.forgotten_up_to().next()),
            "whatever the tip is"
        );
        assert_eq!(state.commits.keys().collect::<Vec<_>>(), [&Height(9)]);
    }
}
