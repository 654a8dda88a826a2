//! Handles messages from other hosts: consensus messages, relayed operations, and requests and responses for catching
//! up (R30, R33, R34). Rules such as R30 are in `docs/internals/protocol.md`.

use super::host::Host;
use super::storage::Key;
use super::wire::{CertifiedBlock, SYNC_BLOCKS_MAX, Wire};
use super::{Error, MESSAGE_BYTES_MAX, Service, Storage, operation};
use crate::message::{SealedBlock, Verified, verify};
use crate::replica::Input;
use quorate_types::codec::{List, decode, encode};
use quorate_types::{BlockHash, Epoch, Height, Transaction, ValidatorIndex};

/// Maximum bytes of blocks that are sent to one host per `status_ms` in response to its requests (R30).
pub(super) const ANSWER_BYTES_MAX: usize = 8 * MESSAGE_BYTES_MAX;

impl<S: Service, D: Storage> Host<S, D> {
    /// Decodes and processes one message from another host.
    ///
    /// # Errors
    /// Returns the reason why the message was rejected, or an error from the storage.
    pub(super) fn on_message(&mut self, from: ValidatorIndex, bytes: &[u8]) -> Result<(), Error> {
        if from == self.me || self.settings.set.get(from).is_none() {
            return Err(Error::Stranger(from));
        }
        match Wire::from_bytes(bytes)? {
            Wire::Consensus(message) => {
                // R30: replaying an old message would use up its signer's rate limit for responses.
                if message.is_first_hand() && message.signer(&self.context) != Some(from) {
                    return Err(Error::SecondHand(from));
                }
                self.inputs.push_back(Input::Message(verify(message, &self.context)?));
            }
            Wire::WantBody(hash) => return self.send_body(from, hash),
            Wire::Body(block) => self.inputs.push_back(Input::Block(block)),
            Wire::WantBlocks(above) => return self.send_blocks(from, above),
            Wire::Blocks(blocks) => return self.on_blocks(from, blocks.into_inner()),
            Wire::Operations(operations) => return self.on_operations(&operations),
        }
        Ok(())
    }

    /// Verifies operations that another host has relayed, and adds them to the mempool if there is room.
    fn on_operations(&mut self, operations: &[Transaction]) -> Result<(), Error> {
        for transaction in operations {
            let read = operation::read(transaction, &self.settings.set, self.settings.chain);
            let host = read.ok_or(Error::ForgedOperation)?.host;
            let next = self.execution.next_nonces().get(usize::from(host.0)).copied().unwrap_or_default();
            if self.pool.has_room(host, next, transaction) {
                self.execution.check(transaction)?;
                self.pool.insert(host, next, transaction.clone(), self.now.time)?;
                self.mempool_changed = true;
            }
        }
        Ok(())
    }

    /// Requests the committed blocks above this host's tip from a peer.
    pub(super) fn ask_for_blocks(&mut self, peer: ValidatorIndex, to: Height) {
        self.neighbours.entry(peer).or_default().asked = Some(to);
        self.send(peer, &Wire::WantBlocks(self.replica.tip().height));
    }

    /// Verifies requested blocks one by one, passes them to the replica, and requests the next ones.
    fn on_blocks(&mut self, from: ValidatorIndex, blocks: Vec<CertifiedBlock>) -> Result<(), Error> {
        let Some(to) = self.neighbours.entry(from).or_default().asked.take() else { return Ok(()) };
        let tip = self.replica.tip().height;
        let mut last: Option<Height> = None;
        let mut inputs = Vec::new();
        for certified in blocks {
            let CertifiedBlock { block, certificate, .. } = &certified;
            if last.is_some_and(|last| block.height() != last.next()) {
                return Err(Error::Blocks(
                    "rejected blocks from another host, because their heights are not consecutive",
                ));
            }
            last = Some(block.height());
            let one_epoch = block.header().epoch == Epoch::ZERO && certificate.epoch == Epoch::ZERO;
            if !one_epoch || !certified.leads_to_certificate() {
                return Err(Error::Blocks(
                    "rejected a block from another host, because the commit certificate that came with it \
                     proves neither the block nor one of its descendants in this epoch",
                ));
            }
            let CertifiedBlock { block, certificate, .. } = certified;
            if block.height() > tip {
                certificate.verify(&self.settings.set, self.settings.chain)?;
                inputs.push(Input::Certified { block, certificate: Verified::vouched(certificate) });
            }
        }
        self.inputs.extend(inputs);
        self.run()?;
        if self.replica.tip().height > tip && self.replica.tip().height < to {
            self.ask_for_blocks(from, to);
        }
        Ok(())
    }

    fn send_body(&mut self, to: ValidatorIndex, hash: BlockHash) -> Result<(), Error> {
        let body = match (self.bodies.get(&hash), self.recent.get(&hash)) {
            (Some(body), _) => Some(body.clone()),
            (None, Some(height)) => read_block(&self.storage, *height)?.map(|stored| stored.block),
            (None, None) => None,
        };
        if let Some(body) = body.filter(|body| self.may_answer(to, body)) {
            self.send(to, &Wire::Body(body));
        }
        Ok(())
    }

    fn send_blocks(&mut self, to: ValidatorIndex, above: Height) -> Result<(), Error> {
        let mut blocks = Vec::new();
        let mut bytes = 0;
        let mut height = above.next();
        while height <= self.replica.tip().height && blocks.len() < SYNC_BLOCKS_MAX {
            let Some(stored) = read_block(&self.storage, height)? else { break };
            bytes += encode(&stored).len();
            // `wire.rs` asserts that one block always fits. 16 bytes cover the message's tag and the list's length.
            if bytes + 16 > MESSAGE_BYTES_MAX || !self.may_answer(to, &stored.block) {
                break;
            }
            blocks.push(stored);
            height = height.next();
        }
        if let Ok(blocks) = List::new(blocks) {
            self.send(to, &Wire::Blocks(blocks));
        }
        Ok(())
    }

    /// Returns whether sending this block stays within the peer's byte budget for the current
    /// `status_ms` (R30).
    fn may_answer(&mut self, to: ValidatorIndex, block: &SealedBlock) -> bool {
        // The size is estimated, with 4 bytes for each transaction's length and 1,024 for the header and the proof.
        let length: usize = block.block().transactions.iter().map(|t| t.bytes().len() + 4).sum();
        let (since, bytes) = &mut self.neighbours.entry(to).or_default().answered;
        if *since + self.settings.status_ms <= self.now.time {
            (*since, *bytes) = (self.now.time, 0);
        }
        *bytes += length + 1024;
        *bytes <= ANSWER_BYTES_MAX
    }
}

/// Reads the committed block at a height from the storage, with its proof.
///
/// # Errors
/// Fails if the storage fails or the entry is not a valid block.
pub(super) fn read_block<D: Storage>(storage: &D, height: Height) -> Result<Option<CertifiedBlock>, Error> {
    let Some(bytes) = storage.get(Key::Block(height))? else { return Ok(None) };
    let damaged = |why: String| Error::Damaged { what: format!("block {height}"), why };
    decode(&bytes).map(Some).map_err(|error| damaged(error.to_string()))
}
