//! Builds chains with validator set changes. All keys are known, so a second history can act as one that an
//! attacker forged with stolen keys.

use crate::http::node::{CHAIN, CLERK, Node, key, payment};
use quorate_ledger::Ledger;
use quorate_ledger::fixture::{block_by, commit_vote, next_block};
use quorate_types::certificate::ValidatorSignature;
use quorate_types::codec::List;
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::instruction::fixture::agreed;
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::validator::{KEYS_KEPT_MS, Validator, ValidatorSetChange};
use quorate_types::{CommitCertificate, PublicKey, TimestampMs};

/// The content of one block in a test chain. Validators and keys are identified by the fixture's numbers.
#[derive(Clone, Copy)]
pub(crate) enum Step {
    Empty,
    /// An empty block, a year after its parent.
    Late,
    /// Alice's first payment, with the given amount.
    Pay(u128),
    Join(u16),
    Leave(u16),
    Replace(u16, u16),
    /// A key rotation, given as the validator's number and the number of its new keys.
    Renew(u16, u16),
}

/// Starts a node with these blocks. Every validator except validator 2 has signed each of them.
pub(crate) fn after(steps: &[Step]) -> Node {
    Node::after(|ledger| steps.iter().for_each(|step| commit(ledger, *step)))
}

fn secret(kind: fn(u16) -> SecretKey, public: PublicKey) -> SecretKey {
    (0..u16::MAX).map(kind).find(|key| key.public() == public).unwrap()
}

fn commit(ledger: &mut Ledger, step: Step) {
    let tip = ledger.tip().clone();
    let at = TimestampMs(
        tip.timestamp_ms.0 + if matches!(step, Step::Late) { 365 * 86_400_000 } else { KEYS_KEPT_MS },
    );
    let change = |leaves: Option<u16>, joins: Option<(u16, u16)>| {
        let card = joins.map(|(member, keys)| card(member, keys));
        let change = ValidatorSetChange {
            leaves: leaves.map(|member| identity_key(member).public()),
            card: card.as_ref(),
        };
        let identity = |seat: &Validator| secret(identity_key, seat.identity);
        let new = joins.map(|(_, keys)| consensus_key(keys));
        block_by(ledger, &key(CLERK), agreed(CHAIN, &tip.validators, change, at, identity, new.as_ref()))
    };
    let mut block = match step {
        Step::Empty | Step::Late => next_block(ledger, Vec::new()),
        Step::Pay(amount) => next_block(ledger, vec![payment(0, amount)]),
        Step::Join(member) => change(None, Some((member, member))),
        Step::Leave(member) => change(Some(member), None),
        Step::Replace(old, new) => change(Some(old), Some((new, new))),
        Step::Renew(member, keys) => change(Some(member), Some((member, keys))),
    };
    block.header.timestamp_ms = at;
    ledger.append_body(&block).unwrap();
    let vote = commit_vote(&block.header, ledger.execute(&block).unwrap().hash());
    let signers = tip.validators.enumerate().filter(|(_, seat)| &*seat.name != "validator-2");
    let signatures = signers.map(|(validator, seat)| ValidatorSignature {
        validator,
        signature: secret(consensus_key, seat.consensus).sign(Domain::Commit, CHAIN, &vote),
    });
    let certificate = CommitCertificate::new(vote, List::new(signatures.collect()).unwrap());
    ledger.commit(block.hash(), List::default(), certificate).unwrap();
}
