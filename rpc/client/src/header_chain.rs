//! Verifies that an old block is an ancestor of the known last block of its epoch, by following header
//! hashes.
//!
//! An attacker who steals the keys of a completed epoch can still sign a block with a height and time within
//! that epoch. Only the chain of headers from the epoch's last block shows whether a block is genuine.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::block::HeaderView;
use quorate_rpc_types::search::Blockchain;
use quorate_types::proof::ProofError;
use quorate_types::{CertifiedHeader, Height};
use std::time::Duration;

/// The number of times that a page of headers is retried, each time after [`PAUSE`]. A long download can hit
/// the node's rate limit.
const RETRIES: usize = 5;
const PAUSE: Duration = Duration::from_secs(1);

impl Client {
    /// Checks that `end`, the last block of an epoch, descends from `block`. Before each page of headers, it
    /// calls `progress` with the number of headers that remain.
    pub(crate) fn link(
        &self,
        block: &CertifiedHeader,
        end: &CertifiedHeader,
        progress: fn(u64),
    ) -> Result<(), ClientError> {
        let wanted = block.header.height;
        let mut height = end.header.height;
        let mut bound = (end.header.hash(), end.result.hash());
        let unlinked = || {
            let end = end.header.height;
            ProofError::Other(format!(
                "a block {wanted} that is not an ancestor of block {end}, the verified last block of its \
                 epoch. It may have been forged with old validator keys, so query another node"
            ))
        };
        while height > wanted {
            progress(height.0 - wanted.0);
            let page = self.headers(wanted.next(), height)?;
            if page.is_empty() {
                return Err(unlinked().into());
            }
            for HeaderView { header, .. } in page {
                if header.hash() != bound.0 {
                    return Err(unlinked().into());
                }
                (height, bound) = (height.previous(), (header.parent, header.parent_result));
            }
        }
        if bound == (block.header.hash(), block.result.hash()) { Ok(()) } else { Err(unlinked().into()) }
    }

    fn headers(&self, min_height: Height, highest: Height) -> Result<Vec<HeaderView>, ClientError> {
        let ask =
            || self.ask(&Blockchain { min_height, max_height: Some(highest) }).map(|found| found.blocks);
        for _ in 0..RETRIES {
            match ask() {
                Err(error) if error.is_transient() => std::thread::sleep(PAUSE),
                answer => return answer,
            }
        }
        ask()
    }
}
