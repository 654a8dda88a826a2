//! Tests of validator set changes under every protocol version (R46b, R52, R53).

use super::*;
use quorate_types::decision::{APPROVAL_MS, GovernanceProposal, ProposalError};
use quorate_types::instruction::fixture::change_seat;
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::validator::{KEYS_KEPT_MS, PRESENCE_MS, SetChangeError, ValidatorSet, ValidatorSetChange};

/// A test chain with four validators and its current time.
struct Chain {
    state: Memory,
    now: u64,
}

fn on_every_version(story: impl Fn(&mut Chain)) {
    for version in 1..=RULES_LATEST {
        story(&mut Chain { state: with_protocol_version(version, state()), now: 5_000_000 });
    }
}

impl Chain {
    fn set(&self) -> ValidatorSet {
        self.state.validators_entry().unwrap().1
    }

    /// Creates a validator set change with all required signatures, dated at the chain's current time.
    /// `leaves` is the number of the test validator to remove, and `joins` holds the numbers of the identity
    /// key and of the consensus and network keys of the one to add.
    fn agreed(&self, leaves: Option<u16>, joins: Option<(u16, u16)>) -> Instruction {
        change_seat(CHAIN, &self.set(), leaves, joins, TimestampMs(self.now))
    }

    /// Creates a validator set change that the genesis validators with the indices `by` approved at
    /// the time `at`.
    fn approved(&self, leaves: Option<u16>, joins: Option<(u16, u16)>, by: &[u16], at: u64) -> Instruction {
        let mut step = self.agreed(leaves, joins);
        let Instruction::ChangeSeat { leaves, card, approvals, .. } = &mut step else { unreachable!() };
        let decision =
            GovernanceProposal::Seat(ValidatorSetChange { leaves: *leaves, card: card.as_deref() });
        let approve = |validator: &u16| {
            decision.approve(CHAIN, ValidatorIndex(*validator), TimestampMs(at), &identity_key(*validator))
        };
        *approvals = List::new(by.iter().map(approve).collect()).unwrap();
        step
    }

    /// Commits a block and returns its first transaction's events, or why its governance proposal is
    /// rejected. Panics if that transaction fails.
    fn commit(&mut self, transactions: Vec<Transaction>) -> Result<Vec<Event>, ProposalError> {
        let block = versioned(&self.state, block_at(self.now, transactions));
        if let Err(BlockError::Transaction { error: InvalidTransaction::Undecided(why), .. }) =
            validate(&self.state, &block)
        {
            return Err(why);
        }
        let receipts = execute_with(&mut self.state, &Parameters::default(), &block);
        assert_eq!(outcome(&receipts[0]), Ok(()), "a change in a valid block never fails");
        Ok(receipts[0].events.to_vec())
    }

    fn send(&mut self, step: Instruction) -> Result<Vec<Event>, ProposalError> {
        self.commit(vec![signed(1, nonce(&self.state, 1), vec![step])])
    }

    /// Advances the time by the minimum interval between key rotations, and commits a validator set change.
    fn change(
        &mut self,
        leaves: Option<u16>,
        joins: Option<(u16, u16)>,
    ) -> Result<Vec<Event>, ProposalError> {
        self.now += KEYS_KEPT_MS;
        self.send(self.agreed(leaves, joins))
    }

    /// Returns the times at which a validator was added and at which its keys last changed.
    fn times(&self, member: u16) -> Option<(u64, u64)> {
        let entry = self.state.validator_entry(identity_key(member).public()).unwrap();
        entry.map(|entry| (entry.taken_ms.0, entry.changed_ms.0))
    }
}

const fn too_old(validator: u16) -> Result<Vec<Event>, ProposalError> {
    Err(ProposalError::Time { seat: ValidatorIndex(validator) })
}

#[test]
fn r46b_each_change_begins_an_epoch_and_notes_its_seat_and_key() {
    on_every_version(|chain| {
        let identity = |member| identity_key(member).public();
        chain.change(None, Some((4, 4))).unwrap();
        let joined = chain.now;
        chain.change(Some(4), Some((4, 14))).unwrap();
        assert_eq!(chain.times(4), Some((joined, chain.now)));
        chain.change(Some(1), Some((1, 11))).unwrap();
        assert_eq!(chain.times(1), Some((0, chain.now)));
        let event = Event::SeatChanged { left: Some(identity(1)), joined: Some(identity(5)) };
        assert_eq!(chain.change(Some(1), Some((5, 5))), Ok(vec![event]));
        assert_eq!((chain.times(1), chain.times(5)), (None, Some((chain.now, chain.now))));
        chain.change(Some(0), None).unwrap();
        let seats = [(5, 5), (2, 2), (3, 3), (4, 14)].map(|(member, keys)| card(member, keys).validator);
        assert_eq!(
            chain.state.validators_entry(),
            Ok((Epoch(5), ValidatorSet::new(seats.to_vec()).unwrap()))
        );
        let in_set = chain.state.get(&StateKey::Seated(consensus_key(11).public()));
        assert_eq!(in_set, Ok(Some(StateValue::Seated(Epoch(3)))));
    });
}

#[test]
fn r46b_a_change_is_alone_in_its_transaction_and_its_block() {
    on_every_version(|chain| {
        let step = chain.agreed(Some(3), None);
        let two_steps = vec![signed(1, 0, vec![pay(2, 1), step.clone()])];
        assert_eq!(chain.commit(two_steps), Err(ProposalError::NotAlone));
        let two = vec![signed(1, 0, vec![step.clone()]), signed(2, 0, vec![pay(1, 1)])];
        assert_eq!(chain.commit(two), Err(ProposalError::NotAlone));
        chain.send(step).unwrap();
    });
}

#[test]
fn r46b_a_key_has_a_seat_once_and_only_while_somebody_holds_it() {
    on_every_version(|chain| {
        let joins = chain.agreed(None, Some((4, 4)));
        chain.now += PRESENCE_MS + 1;
        assert_eq!(chain.send(joins), Err(SetChangeError::Absent.into()));
        chain.change(None, Some((4, 4))).unwrap();
        chain.change(Some(4), None).unwrap();
        for member in [4, 5] {
            assert_eq!(
                chain.change(None, Some((member, 4))),
                Err(SetChangeError::KeyUsed(consensus_key(4).public()).into())
            );
        }
        assert_eq!(chain.change(Some(4), None), Err(SetChangeError::NoSeat(identity_key(4).public()).into()));
    });
}

#[test]
fn r52_new_keys_are_for_the_seat_to_decide_and_all_else_for_a_quorum() {
    on_every_version(|chain| {
        let now = chain.now;
        for (leaves, joins) in [(None, Some((4, 4))), (Some(3), None), (Some(3), Some((4, 4)))] {
            let by_admin = signed(ADMIN, 0, vec![chain.approved(leaves, joins, &[0, 3], now)]);
            assert_eq!(chain.commit(vec![by_admin]), Err(ProposalError::TooFew { found: 2, needed: 3 }));
            assert_eq!(chain.send(chain.approved(leaves, joins, &[0, 3, 3], now)), Err(ProposalError::Seats));
        }
        let mut another = chain.agreed(Some(3), None);
        let Instruction::ChangeSeat { leaves, .. } = &mut another else { unreachable!() };
        *leaves = Some(identity_key(2).public());
        assert_eq!(chain.send(another), Err(ProposalError::Signature { seat: ValidatorIndex(0) }));
        assert_eq!(
            chain.send(chain.approved(Some(3), Some((3, 13)), &[0, 1, 2], now)),
            Err(ProposalError::NotOwn)
        );
        chain.send(chain.approved(Some(3), Some((3, 13)), &[3], now)).unwrap();
    });
}

#[test]
fn r53_new_keys_are_approved_ten_minutes_after_the_last_ones_at_the_earliest() {
    on_every_version(|chain| {
        chain.change(Some(3), Some((3, 13))).unwrap();
        chain.now += KEYS_KEPT_MS;
        assert_eq!(chain.send(chain.approved(Some(3), Some((3, 23)), &[3], chain.now - 1)), too_old(3));
        chain.send(chain.approved(Some(3), Some((3, 23)), &[3], chain.now)).unwrap();
    });
}

#[test]
fn r53_a_removal_counts_for_thirty_days_if_approved_after_the_seat_was_taken() {
    on_every_version(|chain| {
        chain.change(Some(3), None).unwrap();
        chain.change(None, Some((3, 13))).unwrap();
        let back = chain.now;
        for joins in [None, Some((4, 4))] {
            assert_eq!(chain.send(chain.approved(Some(3), joins, &[0, 1, 2], back)), too_old(0));
        }
        // A validator cannot invalidate the approvals of its removal by rotating its keys.
        let removal = chain.approved(Some(3), None, &[0, 1, 2], back + 1);
        chain.change(Some(3), Some((3, 23))).unwrap();
        chain.now = back + 1 + APPROVAL_MS;
        assert_eq!(chain.send(removal.clone()), too_old(0));
        chain.now -= 1;
        chain.send(removal).unwrap();
    });
}
