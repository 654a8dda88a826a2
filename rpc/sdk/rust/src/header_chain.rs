//! Verifies that an old block is an ancestor of the known last block of its epoch, by following header
//! hashes.
//!
//! An attacker who steals the keys of a completed epoch can still sign a block with a height and time within
//! that epoch. Only the chain of headers from the epoch's last block shows whether a block is genuine.

use crate::ancestors::Ancestor;
use crate::client::Client;
use crate::error::Error;
use crate::lock::lock;
use crate::trust::Trust;
use quorate_rpc_types::block::HeaderView;
use quorate_rpc_types::search::Blockchain;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::proof::{LightClient, ProofError};
use quorate_types::{CertifiedHeader, Height};
use std::sync::Mutex;
use std::time::Duration;

/// The number of times that a page of headers is retried, each time after [`PAUSE`]. A long download can hit
/// the node's rate limit.
const RETRIES: usize = 5;
const PAUSE: Duration = Duration::from_secs(1);
/// The number of headers from which a download takes long enough for a warning.
const MANY_HEADERS: u64 = 10_000;

impl Client {
    /// Checks that the last block of `block`'s epoch descends from it, if `light` knows that epoch's end and the client does not
    /// allow retired keys. It downloads the headers between the two from `node`.
    pub(crate) async fn check_ancestor(
        &self,
        trust: &Mutex<Trust>,
        node: usize,
        light: &LightClient,
        block: &CertifiedHeader,
    ) -> Result<(), Error> {
        let Some(end) = light.last_of(block.header.epoch).filter(|_| !self.0.settings.allow_retired_keys)
        else {
            return Ok(());
        };
        let wanted = block.header.height;
        let unlinked = || {
            let end = end.header.height;
            ProofError::Other(format!(
                "a block {wanted} that is not an ancestor of block {end}, the verified last block of its \
                 epoch. It may have been forged with old validator keys, so query another node"
            ))
        };
        let mut known = lock(trust).ancestors.nearest(wanted, Ancestor::of(end));
        if let (Some(warn), count @ MANY_HEADERS..) =
            (self.0.settings.on_warning, known.height.0.saturating_sub(wanted.0))
        {
            warn(&format!(
                "downloading {count} headers to verify block {wanted}, because the keys that signed it are retired. To rely \
                 on those keys instead, set the client's option allow_retired_keys"
            ));
        }
        while known.height > wanted {
            let left = known.height.0 - wanted.0;
            if let Some(report) = self.0.settings.on_headers_left {
                report(left);
            }
            let page = self.headers(node, wanted.next(), known.height).await?;
            // With short pages, a node could make the download take a hundred times as long.
            if page.len() as u64 != left.min(PER_PAGE_MAX.into()) {
                return Err(unlinked().into());
            }
            for HeaderView { header, .. } in page {
                if header.hash() != known.block {
                    return Err(unlinked().into());
                }
                known = Ancestor::parent_of(&header);
                lock(trust).ancestors.insert(known);
            }
        }
        if known == Ancestor::of(block) { Ok(()) } else { Err(unlinked().into()) }
    }

    /// Fetches one page of unverified headers, from `highest` downwards.
    async fn headers(
        &self,
        node: usize,
        min_height: Height,
        highest: Height,
    ) -> Result<Vec<HeaderView>, Error> {
        let call = Blockchain { min_height, max_height: Some(highest) };
        let mut retries = 0;
        loop {
            match self.ask_node(node, &call).await {
                Err(error) if error.is_temporary() && retries < RETRIES => self.0.host.sleep(PAUSE).await,
                found => return Ok(found?.blocks),
            }
            retries += 1;
        }
    }
}
