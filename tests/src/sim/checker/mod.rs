//! Checks the safety invariants S1–S6, such as no forks and no double signing, in each epoch, over all
//! messages that were signed and sent, whether or not they arrived. A single wrong signature by an honest
//! node is a violation. The signatures of a node that restarts from an old disk are checked against
//! everything that it signed before (R47).

#[cfg(test)]
mod tests;

mod complaints;
mod stolen;
mod theorem;

use self::complaints::Complaints;
use super::clients::{self, CHAIN};
use super::fault::Nodes;
use super::signing::check;
use crate::slot::Slot;
use quorate_consensus::{Message, SealedBlock};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::codec::encode;
use quorate_types::crypto::SignatureCheck;
use quorate_types::{
    BlockHash, CommitCertificate, Epoch, Header, Height, PublicKey, ResultHash, TransactionId,
    ValidatorIndex, ValidatorSet, View,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A violated invariant or protocol rule. The text starts with its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation(pub String);

/// An epoch and a view in it, ordered by time.
type Term = (Epoch, View);

/// A block for which a commit certificate can be assembled, with the lowest epoch and view of such a
/// certificate.
#[derive(Clone, Copy, Debug)]
struct Certified {
    block: BlockHash,
    result: ResultHash,
    term: Term,
}

/// Checks every signature and commit of a run against the safety invariants. Sets of signers are bit masks.
pub(super) struct Checker {
    /// Validators of each epoch.
    sets: Vec<Arc<ValidatorSet>>,
    /// Consensus keys that an attacker has stolen and keeps forever.
    stolen: BTreeSet<PublicKey>,
    /// The signature check of a client that knows only the validator set.
    holds: SignatureCheck,
    signed: BTreeMap<(Epoch, ValidatorIndex, Slot), [u8; 64]>,
    /// The highest target view of each validator's ViewChanges.
    left: BTreeMap<(Epoch, ValidatorIndex), View>,
    complaints: Complaints,
    prepares: BTreeMap<PrepareVote, Nodes>,
    commits: BTreeMap<CommitVote, Nodes>,
    /// The validators whose signature of each Commit has been verified. A validator has only one such
    /// signature (R37).
    verified: BTreeMap<CommitVote, Nodes>,
    /// Every prepared certificate that could be assembled from the existing signatures.
    prepared: BTreeMap<(Term, Height), BlockHash>,
    /// The blocks (anchors) on which honest nodes started each view. A Byzantine primary may sign NewViews
    /// for several.
    anchors: BTreeMap<Term, BTreeSet<(Height, BlockHash)>>,
    /// Every commit certificate that could be assembled from the existing signatures.
    certified: BTreeMap<Height, Certified>,
    /// Height and parent of every block that was proposed.
    blocks: BTreeMap<BlockHash, (Height, BlockHash)>,
    committed: BTreeMap<Height, (BlockHash, ResultHash)>,
    /// Where each transaction was committed.
    executed: BTreeMap<TransactionId, Height>,
}

fn violation<T>(text: String) -> Result<T, Violation> {
    Err(Violation(text))
}

/// Returns a value that distinguishes a message from any other message for the same signing slot (such as the
/// Prepare for one view and height).
fn fingerprint(message: &Message) -> [u8; 64] {
    match message {
        Message::Proposal(p) => p.signature.0,
        Message::Prepare(v) => v.signature.0,
        Message::Commit(v) => v.signature.0,
        Message::Ask(a) => a.signature.0,
        Message::NewView(n) => n.signature.0,
        other => {
            // A ViewChange must be resent byte for byte, including its certificates (R12).
            let mut bytes = [0; 64];
            blake3::Hasher::new().update(&encode(other)).finalize_xof().fill(&mut bytes);
            bytes
        }
    }
}

impl Checker {
    pub(super) fn new(first: &Arc<ValidatorSet>, verify: bool) -> Self {
        Self {
            sets: vec![Arc::clone(first)],
            stolen: BTreeSet::new(),
            holds: check(verify),
            signed: BTreeMap::new(),
            left: BTreeMap::new(),
            complaints: Complaints::default(),
            prepares: BTreeMap::new(),
            commits: BTreeMap::new(),
            verified: BTreeMap::new(),
            prepared: BTreeMap::new(),
            anchors: BTreeMap::new(),
            certified: BTreeMap::new(),
            blocks: BTreeMap::new(),
            committed: BTreeMap::new(),
            executed: BTreeMap::new(),
        }
    }

    /// Registers the validator set of the next epoch.
    pub(super) fn enter(&mut self, set: &Arc<ValidatorSet>) {
        self.sets.push(Arc::clone(set));
    }

    fn set(&self, epoch: Epoch) -> Result<&Arc<ValidatorSet>, Violation> {
        self.sets.get(epoch.0 as usize).ok_or_else(|| Violation(format!("S6: there is no epoch {epoch}")))
    }

    /// The highest height that anybody committed.
    pub(super) fn height(&self) -> Height {
        self.committed.last_key_value().map_or(Height::ZERO, |(height, _)| *height)
    }

    /// Returns the record of view change requests and suspicions.
    pub(super) const fn complaints(&self) -> &Complaints {
        &self.complaints
    }

    /// Records a message that a validator signed and sent, and checks the invariants.
    pub(super) fn signed(
        &mut self,
        seat: ValidatorIndex,
        message: &Message,
        honest: bool,
    ) -> Result<(), Violation> {
        self.complaints.note(seat, message);
        let Some(slot) = Slot::of(message) else { return Ok(()) };
        let bytes = fingerprint(message);
        if let Message::Proposal(p) = message {
            self.blocks.insert(p.block.hash(), (p.block.height(), p.block.header().parent));
        }
        let key = (message.epoch(), seat, slot);
        match self.signed.insert(key, bytes) {
            Some(known) if known == bytes => Ok(()),
            Some(_) if honest => {
                let (epoch, seat, slot) = key;
                violation(format!("S4: validator {seat} of epoch {epoch} signed two payloads for {slot:?}"))
            }
            _ => self.first_signed(seat, message, honest),
        }
    }

    fn first_signed(
        &mut self,
        seat: ValidatorIndex,
        message: &Message,
        honest: bool,
    ) -> Result<(), Violation> {
        match message {
            Message::ViewChange(v) => {
                let left = self.left.entry((message.epoch(), seat)).or_default();
                *left = v.claims.payload.target.max(*left);
                Ok(())
            }
            Message::Prepare(vote) => {
                self.still_in((vote.payload.epoch, vote.payload.view), seat, honest)?;
                self.prepare(seat, vote.payload)
            }
            Message::Commit(vote) => {
                self.still_in((vote.payload.epoch, vote.payload.view), seat, honest)?;
                self.commit(seat, vote.payload)
            }
            _ => Ok(()),
        }
    }

    /// Checks that an honest validator does not vote in a view after sending a ViewChange to leave it (R13).
    fn still_in(&self, (epoch, view): Term, seat: ValidatorIndex, honest: bool) -> Result<(), Violation> {
        match self.left.get(&(epoch, seat)) {
            Some(left) if honest && *left > view => violation(format!(
                "R13: validator {seat} of epoch {epoch} votes in view {view} after its ViewChange for {left}"
            )),
            _ => Ok(()),
        }
    }

    fn prepare(&mut self, seat: ValidatorIndex, vote: PrepareVote) -> Result<(), Violation> {
        let quorum = self.set(vote.epoch)?.quorum().q();
        let signers = self.prepares.entry(vote).or_default();
        *signers |= 1 << seat.0;
        if (signers.count_ones() as usize) < quorum {
            return Ok(());
        }
        let PrepareVote { epoch, view, height, block } = vote;
        let term = (epoch, view);
        match self.prepared.insert((term, height), block) {
            Some(other) if other == block => return Ok(()),
            Some(_) => return violation(format!("S1: two P of view {view} and height {height}")),
            None => {}
        }
        self.extends_lower_views(term, height, block, "P")
    }

    fn commit(&mut self, seat: ValidatorIndex, vote: CommitVote) -> Result<(), Violation> {
        let quorum = self.set(vote.epoch)?.quorum().q();
        let signers = self.commits.entry(vote).or_default();
        *signers |= 1 << seat.0;
        if (signers.count_ones() as usize) < quorum {
            return Ok(());
        }
        let CommitVote { epoch, view, height, block, result } = vote;
        let mut one = Certified { block, result, term: (epoch, view) };
        if let Some(known) = self.certified.get(&height) {
            if known.block != block {
                return violation(format!("S1: two blocks can be certified at height {height}"));
            }
            if known.result != result {
                return violation(format!("S2: two results can be certified at height {height}"));
            }
            if known.term <= one.term {
                return Ok(());
            }
            one.term = (epoch, view);
        }
        self.certified.insert(height, one);
        self.is_extended((epoch, view), height, block)
    }

    /// Records and checks a node's commit of a block. The certificate must consist of votes that were really
    /// cast in the block's epoch, for the block or for a descendant that the headers in `path` lead to (R22).
    pub(super) fn committed(
        &mut self,
        node: usize,
        (block, result): (&SealedBlock, ResultHash),
        certificate: &CommitCertificate,
        path: &[Header],
    ) -> Result<(), Violation> {
        let height = block.height();
        let hash = block.hash();
        check_path(node, (block, result), certificate, path)?;
        self.check_certificate(node, certificate)?;
        match self.committed.insert(height, (hash, result)) {
            Some((other, _)) if other != hash => {
                violation(format!("S1: node {node} committed another block at height {height}"))
            }
            Some((_, other)) if other != result => {
                violation(format!("S2: node {node} has another result at height {height}"))
            }
            Some(_) => Ok(()),
            None => self.first_committed(block),
        }
    }

    /// Checks that a certificate is signed by a quorum of distinct validators of its epoch, who all really
    /// cast that vote (S6).
    fn check_certificate(&mut self, node: usize, certificate: &CommitCertificate) -> Result<(), Violation> {
        let set = Arc::clone(self.set(certificate.epoch)?);
        let cast = self.commits.get(&certificate.vote()).copied().unwrap_or(0);
        let distinct = certificate.signatures.is_sorted_by(|a, b| a.validator < b.validator);
        let genuine = certificate.signatures.iter().all(|s| cast >> s.validator.0 & 1 == 1);
        let height = certificate.height;
        if !distinct || !genuine || certificate.signatures.len() < set.quorum().q() {
            return violation(format!("S6: node {node} committed {height} by a certificate nobody made"));
        }
        let signers = certificate.signatures.iter().fold(0, |all: Nodes, s| all | 1 << s.validator.0);
        let known = self.verified.entry(certificate.vote()).or_default();
        if signers & !*known != 0 {
            *known |= signers;
            let verified = certificate.verify_by(&set, CHAIN, self.holds);
            return verified
                .map_err(|error| Violation(format!("S6: certificate of height {height}: {error}")));
        }
        Ok(())
    }

    /// Checks that each transaction of a new block is a client's or a validator set change (S7), and is
    /// executed only once (S5).
    fn first_committed(&mut self, block: &SealedBlock) -> Result<(), Violation> {
        for transaction in block.block().transactions.iter() {
            let id = transaction.id();
            if !clients::is_authentic(id) && !transaction.is_decision() {
                return violation(format!("S5: transaction {id} is nobody's"));
            }
            if let Some(before) = self.executed.insert(id, block.height()) {
                let again = block.height();
                return violation(format!("S5: transaction {id} is executed at {before} and at {again}"));
            }
        }
        Ok(())
    }

    /// Checks that no block other than the committed one could be certified at any committed height (S3).
    pub(super) fn certified_is_committed(&self) -> Result<(), Violation> {
        for (height, (hash, _)) in &self.committed {
            if self.certified.get(height).is_some_and(|certified| certified.block != *hash) {
                return violation(format!(
                    "S3: another block was certified at the committed height {height}"
                ));
            }
        }
        Ok(())
    }

    /// Checks that a node's final tip is the highest committed block (S1, S3). The node then has every
    /// committed block, because each header contains its parent's hash.
    pub(super) fn is_tip(&self, node: usize, height: Height, block: BlockHash) -> Result<(), Violation> {
        match self.committed.last_key_value() {
            Some((last, (hash, _))) if (*last, *hash) != (height, block) => {
                violation(format!("S3: node {node} lacks the committed block at height {last}"))
            }
            _ => Ok(()),
        }
    }
}

fn check_path(
    node: usize,
    (block, result): (&SealedBlock, ResultHash),
    certificate: &CommitCertificate,
    path: &[Header],
) -> Result<(), Violation> {
    let height = block.height();
    let epoch = block.header().epoch;
    let mut last = (block.header(), block.hash(), Some(result));
    for header in path {
        let bound = last.2.is_none_or(|result| header.parent_result == result);
        if header.parent != last.1 || header.epoch != epoch || !bound {
            return violation(format!("S6: broken path at {} of node {node}", header.height));
        }
        last = (header, header.hash(), None);
    }
    let fits = (certificate.epoch, certificate.height, certificate.block_hash)
        == (epoch, last.0.height, last.1)
        && last.2.is_none_or(|result| certificate.result_hash == result);
    if fits {
        Ok(())
    } else {
        violation(format!("S6: node {node} committed {height} by another block's certificate"))
    }
}
