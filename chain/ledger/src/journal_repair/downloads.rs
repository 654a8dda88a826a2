//! Asks one peer after the other for a missing block, and verifies what they send.

use super::missing::DamagedBlock;
use super::outcomes::{FetchOutcome, OutcomeSources};
use crate::error::LedgerError;
use crate::reader::Reader;
use crate::snapshot::{Throttle, pause_or_cancel};
use quorate_types::block::{Block, Header, transactions_root};
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX, check_path};
use quorate_types::codec::List;
use quorate_types::ids::{BlockHash, Height, ResultHash};
use std::collections::VecDeque;

/// The headers that lead from a block to a certified descendant (rule R22 in `docs/internals/protocol.md`).
pub(super) type Path = List<Header, 0, PATH_HEADERS_MAX>;

/// A block, the headers that lead from it to a certified descendant, and a commit certificate. Nothing in it has been
/// verified.
pub type UnverifiedBlock = (Block, List<Header, 0, PATH_HEADERS_MAX>, CommitCertificate);

/// A callback that asks the peer with an index for the blocks from a height on.
pub(super) type Fetch<'a> = &'a mut dyn FnMut(usize, Height) -> Vec<UnverifiedBlock>;

/// A copy of a missing block, with a valid proof that it is committed.
pub(super) struct ProvenBlock {
    pub(super) block: Block,
    pub(super) path: Path,
    pub(super) certificate: CommitCertificate,
}

impl ProvenBlock {
    /// Returns the hash of the result that the validators have certified for the block.
    pub(super) fn certified_result(&self) -> ResultHash {
        self.path.first().map_or(self.certificate.result_hash, |child| child.parent_result)
    }

    /// Checks that a peer has sent the block with this hash, with a certificate of its epoch's validators.
    pub(super) fn is_valid(&self, hash: BlockHash, reader: &Reader) -> Result<bool, LedgerError> {
        let Self { block, path, certificate } = self;
        if block.hash() != hash || block.header.transactions_root != transactions_root(&block.transactions) {
            return Ok(false);
        }
        let validators = reader.validators_of(block.header.epoch)?;
        Ok(check_path(&block.header, self.certified_result(), path, certificate).is_ok()
            && validators.is_some_and(|validators| certificate.verify(&validators, reader.chain()).is_ok()))
    }
}

/// The requests of one attempt to repair the journal.
pub(super) struct Downloads<'a> {
    reader: &'a Reader,
    peers: usize,
    fetch: Fetch<'a>,
    /// The peer that is asked next. Each request goes to another one, so that a slow peer delays only its share.
    peer: usize,
    /// The rest of the last response.
    received: VecDeque<UnverifiedBlock>,
    pub(super) outcome_sources: OutcomeSources<'a>,
}

impl<'a> Downloads<'a> {
    pub(super) fn new(reader: &'a Reader, peers: usize, fetch: Fetch<'a>, outcome: FetchOutcome<'a>) -> Self {
        let outcome_sources =
            OutcomeSources::new(peers, reader.tip().validators.quorum().one_honest(), outcome);
        Self { reader, peers, fetch, peer: 0, received: VecDeque::new(), outcome_sources }
    }

    /// Returns another peer's copy of a block, or `None` once all have been asked. `asked` counts those peers.
    pub(super) fn next(
        &mut self,
        missing: &DamagedBlock,
        asked: &mut usize,
        pace: Throttle<'_>,
    ) -> Result<Option<ProvenBlock>, LedgerError> {
        while *asked < self.peers {
            pause_or_cancel(pace)?;
            self.received.retain(|(block, ..)| block.header.height >= missing.height);
            let is_received =
                self.received.front().is_some_and(|(block, ..)| block.header.height == missing.height);
            if *asked > 0 || !is_received {
                self.received = (self.fetch)(self.peer, missing.height).into();
                self.peer = (self.peer + 1) % self.peers;
            }
            *asked += 1;
            if let Some((block, path, certificate)) = self.received.pop_front() {
                let copy = ProvenBlock { block, path, certificate };
                if copy.is_valid(missing.place.hash, self.reader)? {
                    return Ok(Some(copy));
                }
            }
        }
        Ok(None)
    }
}
