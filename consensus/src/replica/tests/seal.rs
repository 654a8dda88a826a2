//! Tests of disaster recovery: the surviving validators' final signed statements of their highest blocks, the
//! last block that they select, and how many are needed.

use super::fixture::*;
use crate::disaster_recovery::{
    FinalMessage, FinalStatement, FinalStatementError, NO_INDEX, SEAL_BLOCKS_MAX, SEAL_KEYS_MAX, Survivors,
};
use crate::message::{EpochContext, Message};
use crate::{CommittedTip, DurableState, SealedBlock};
use quorate_types::codec::{List, encode};
use quorate_types::crypto::{Domain, strict};
use quorate_types::validator::ValidatorSetChange;
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::{ChainId, CommitCertificate, Epoch, Height, PreparedCertificate};

fn last_word(
    context: &EpochContext,
    tip: Option<&CommitCertificate>,
    record: &DurableState,
    key: u16,
) -> Result<FinalMessage, FinalStatementError> {
    let key = consensus_key(key);
    FinalMessage::sign(context, tip, record, key.public(), |claims| {
        key.sign(Domain::ViewChange, CHAIN, claims)
    })
}

fn seal_in(
    context: &EpochContext,
    key: u16,
    tip: Option<CommitCertificate>,
    highest_prepared: Option<PreparedCertificate>,
    blocks: &[SealedBlock],
) -> FinalStatement {
    let record = DurableState { highest_prepared, ..DurableState::default() };
    let word = last_word(context, tip.as_ref(), &record, key).unwrap();
    FinalStatement {
        chain: CHAIN,
        words: List::new(vec![word]).unwrap(),
        blocks: List::new(blocks.to_vec()).unwrap(),
    }
}

fn seal(
    key: u16,
    tip: Option<CommitCertificate>,
    p: Option<PreparedCertificate>,
    blocks: &[SealedBlock],
) -> FinalStatement {
    seal_in(&context(4), key, tip, p, blocks)
}

fn tip(view: u64, block: &SealedBlock) -> CommittedTip {
    CommittedTip {
        height: block.height(),
        block: block.hash(),
        certificate: Some(c(view, block)),
        ..genesis_tip()
    }
}

fn of(tip: &CommittedTip, statements: &[FinalStatement]) -> Survivors {
    let mut survivors = Survivors::new(context(4), tip);
    statements.iter().for_each(|statement| survivors.add(statement, strict).unwrap());
    survivors
}

#[test]
fn r49_the_chain_ends_with_the_highest_key_whoever_has_the_bodies() {
    let chain = blocks(3);
    let dropped = first(1, 9);
    let prepared = seal(0, Some(c(0, &chain[0])), Some(p(0, &chain[2])), &chain[1..]);
    let alone = of(&genesis_tip(), std::slice::from_ref(&prepared)).ending();
    assert_eq!(alone, Err(FinalStatementError::Missing { height: Height(1), block: chain[0].hash() }));
    let both = of(&genesis_tip(), &[prepared, seal(1, None, None, &[dropped.clone(), chain[0].clone()])]);
    let ending = both.ending().unwrap();
    assert_eq!((&ending.blocks, ending.certified), (&chain, (Height(1), result(1))));

    let later = seal(1, None, Some(p(1, &dropped)), std::slice::from_ref(&dropped));
    let views = of(&genesis_tip(), &[seal(0, None, Some(p(0, &chain[2])), &chain), later]);
    assert_eq!(
        views.ending().unwrap().blocks,
        std::slice::from_ref(&dropped),
        "the view goes before the height"
    );
    let forked = of(&tip(0, &dropped), &[seal(0, Some(c(0, &chain[1])), None, &chain)]);
    assert_eq!(forked.ending(), Err(FinalStatementError::Fork(Height(1))));
}

#[test]
fn r49_seals_must_meet_every_quorum_and_a_key_counts_once() {
    for (n, needed) in [(1, 1), (4, 2), (5, 2), (6, 3), (7, 3), (10, 4)] {
        let mut survivors = Survivors::new(context(n), &genesis_tip());
        for key in 0..needed {
            assert!(!survivors.counts(None, 0)[0].is_enough(), "{key} of {n}");
            for key in [key, key, 99] {
                survivors.add(&seal_in(&context(n), key, None, None, &[]), strict).unwrap();
            }
        }
        assert!(survivors.counts(None, 0)[0].is_enough() && !survivors.counts(None, 1)[0].is_enough());
    }
}

#[test]
fn r49_the_next_set_is_counted_by_its_keys() {
    let renewed = card(1, 9);
    let change = ValidatorSetChange { leaves: Some(identity_key(1).public()), card: Some(&renewed) };
    let next = change.apply(&context(4).set).unwrap();
    let mut survivors = of(&genesis_tip(), &[seal(0, None, None, &[]), seal(1, None, None, &[])]);
    let enough = |of: &Survivors| of.counts(Some(&next), 0).iter().map(|c| c.is_enough()).collect::<Vec<_>>();
    assert_eq!(enough(&survivors), [true, false]);
    survivors.add(&seal(9, None, None, &[]), strict).unwrap();
    assert_eq!(enough(&survivors), [true, true]);
}

#[test]
fn r49_a_seal_of_an_earlier_epoch_counts_and_claims_nothing() {
    let chain = blocks(2);
    let later = seal_in(&next_context(&chain[0]), 1, Some(c(0, &chain[0])), Some(p(0, &chain[0])), &[]);
    let ahead = FinalStatementError::Ahead { found: Epoch(1), ledger: EPOCH };
    assert_eq!(of(&genesis_tip(), &[]).add(&later, strict), Err(ahead));
    let mut survivors = Survivors::new(next_context(&chain[0]), &tip(0, &chain[0]));
    survivors.add(&later, strict).unwrap();
    survivors.add(&seal(0, None, Some(p(5, &chain[1])), &chain), strict).unwrap();
    assert!(survivors.ending().unwrap().blocks.is_empty() && survivors.counts(None, 0)[0].is_enough());
}

#[test]
fn r49_too_few_seals_save_what_they_voted_for() {
    let chain = blocks(3);
    let voted = |bodies| [seal(0, None, Some(p(0, &chain[2])), bodies)];
    // View 1 has committed an ancestor of its anchor again (R16), and an observer has that certificate.
    let survivors = of(&tip(1, &chain[0]), &voted(&chain));
    assert_eq!(survivors.anchor().height, Height(1));
    assert_eq!(survivors.salvage().unwrap().blocks, chain[1..]);
    let dropped = of(&tip(1, &first(1, 9)), &voted(&chain)).salvage().unwrap();
    assert_eq!((dropped.blocks.len(), dropped.given_up), (0, None));
    let bodiless = of(&tip(0, &chain[0]), &voted(&chain[..2])).salvage().unwrap();
    assert_eq!((bodiless.blocks.len(), bodiless.given_up), (0, Some(Height(3))));
}

#[test]
fn r47_r49_a_record_that_could_hide_a_vote_seals_nothing() {
    let sign = |record| last_word(&context(4), None, &record, 0);
    assert_eq!(sign(DurableState { lost: true, ..DurableState::default() }), Err(FinalStatementError::Lost));
    let ahead = FinalStatementError::Ahead { found: Epoch(1), ledger: EPOCH };
    assert_eq!(sign(DurableState::default().next_epoch(Epoch(1))), Err(ahead));
}

#[test]
fn r49_a_seal_that_was_changed_is_refused() {
    let block = first(0, 1);
    let good = seal(0, Some(c(0, &block)), Some(p(0, &block)), &[]);
    let add = |statement: &FinalStatement| of(&genesis_tip(), &[]).add(statement, strict);
    let with = |change: &dyn Fn(&mut FinalMessage)| {
        let mut word = good.words[0].clone();
        change(&mut word);
        add(&FinalStatement { words: List::new(vec![word]).unwrap(), ..good.clone() })
    };
    let unsigned = Err(FinalStatementError::Signature(consensus_key(0).public()));
    assert_eq!(with(&|word| word.view_change.claims.signer = NO_INDEX), unsigned);
    let Message::ViewChange(ordinary) = signed(0, view_change(1, None, None)) else { panic!() };
    assert_eq!(with(&|word| word.view_change = (*ordinary).clone()), unsigned);
    assert!(matches!(with(&|word| word.view_change.prepared = None), Err(FinalStatementError::Invalid(_))));
    let other = ChainId([8; 32]);
    assert_eq!(add(&FinalStatement { chain: other, ..good.clone() }), Err(FinalStatementError::Chain(other)));
    let bytes = good.to_bytes();
    for at in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[at] ^= 1;
        assert!(
            FinalStatement::from_bytes(&changed).and_then(|statement| add(&statement)).is_err(),
            "byte {at}"
        );
        assert!(FinalStatement::from_bytes(&bytes[..at]).is_err(), "{at} bytes");
    }
}

#[test]
fn a_seal_has_these_bytes_and_so_many_keys_and_blocks() {
    let block = first(0, 1);
    let one = seal(0, None, Some(p(0, &block)), std::slice::from_ref(&block));
    let FinalMessage { key, view_change } = &one.words[0];
    assert_eq!(view_change.claims.payload.target.0, 0x4000_0000_0000_0000);
    let bytes = |keys: usize, blocks: usize| {
        let list = |count: usize, item: Vec<u8>| [encode(&(count as u32)), item.repeat(count)].concat();
        let word = [&key.0[..], &encode(view_change)].concat();
        [&b"QUORSEAL\x01\x00"[..], &[7; 32], &list(keys, word), &list(blocks, encode(&block))].concat()
    };
    assert_eq!(one.to_bytes(), bytes(1, 1));
    assert_eq!(FinalStatement::from_bytes(&bytes(1, 1)).as_ref(), Ok(&one));
    assert!(FinalStatement::from_bytes(&bytes(SEAL_KEYS_MAX, SEAL_BLOCKS_MAX)).is_ok());
    for (keys, blocks) in [(0, 0), (SEAL_KEYS_MAX + 1, 0), (1, SEAL_BLOCKS_MAX + 1)] {
        assert!(matches!(
            FinalStatement::from_bytes(&bytes(keys, blocks)),
            Err(FinalStatementError::Damaged(_))
        ));
    }
}
