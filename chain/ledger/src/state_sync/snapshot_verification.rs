//! Verifies a state snapshot's table of chunks, starting from the genesis document and using the responses of
//! one peer (rule R57 in `docs/internals/protocol.md`).
//!
//! A snapshot is not checked by execution, so an attacker with the keys of an old epoch could certify any
//! state. A snapshot from before the trusted epoch is therefore accepted only if a chain of headers links it
//! to a block that the trusted validators have signed.

use super::messages::{EpochEnds, Headers, Rows, SnapshotRequest};
use crate::snapshot::{
    EARLIER_MAX, EpochBoundary, RANGES_MAX, Row, SnapshotCatalog, SnapshotHeaders, SnapshotId, check_table,
    ends_digest,
};
use quorate_types::certificate::CertifiedHeader;
use quorate_types::codec::decode;
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::proof::{EpochEnd, LightClient, TrustedCheckpoint};
use quorate_types::{Header, ValidatorSet};

/// Maximum total size of the epochs' last headers and validator sets that one peer may send during state
/// sync, in bytes. It allows 100,000 epochs with ten validators.
const ENDS_BYTES_MAX: usize = 256 * 1024 * 1024;

/// The reason why a peer's response is rejected.
type InvalidResponse = Box<dyn std::error::Error>;

/// The state of a snapshot's verification, with the parts that are verified so far.
#[derive(Clone, Debug)]
pub(crate) struct SnapshotVerifier {
    pub(super) id: SnapshotId,
    light: LightClient,
    pub(super) ends: Vec<EpochBoundary>,
    ends_bytes: usize,
    pub(super) manifest: Option<SnapshotHeaders>,
    /// The trusted checkpoint (an epoch and the hash of its validator set). It becomes `None` once the
    /// snapshot's header is linked to it.
    trust: Option<TrustedCheckpoint>,
    /// The lowest header that has been linked to the trusted checkpoint so far.
    trusted: Option<Header>,
    pub(super) rows: Vec<Row>,
}

fn require(holds: bool, or: &str) -> Result<(), InvalidResponse> {
    if holds { Ok(()) } else { Err(or.into()) }
}

impl SnapshotVerifier {
    pub(crate) fn new(catalog: &SnapshotCatalog, id: SnapshotId, trust: Option<TrustedCheckpoint>) -> Self {
        Self {
            id,
            light: LightClient::new(catalog.chain(), catalog.first_validators.clone()),
            ends: Vec::new(),
            ends_bytes: 0,
            manifest: None,
            trust: trust.filter(|_| !InjectedBug::RootBeforeSet.is_injected()),
            trusted: None,
            rows: Vec::new(),
        }
    }

    /// Returns the next request to send, or `None` once the state snapshot's table of chunks is verified.
    pub(crate) fn wants(&self) -> Option<SnapshotRequest> {
        let height = self.id.height;
        let rows = self.rows.len() as u32;
        // `Ends` requests the last header of each epoch with the next validator set, and `Note` the snapshot's certified headers
        // (the `manifest`). `Opening` requests an epoch's first header and its validator set. `Headers` continues downwards.
        match (&self.manifest, self.trust, &self.trusted) {
            (None, ..) if self.light.epoch() < self.id.epoch => {
                Some(SnapshotRequest::Ends(self.light.epoch()))
            }
            (None, ..) => Some(SnapshotRequest::Note(height)),
            (_, Some(checkpoint), None) => Some(SnapshotRequest::Opening(checkpoint.epoch)),
            (_, Some(_), Some(lowest)) => Some(SnapshotRequest::Headers(lowest.height.previous())),
            _ => (rows < self.id.ranges.max(1)).then_some(SnapshotRequest::Table(height, rows)),
        }
    }

    /// Returns the next request, and the later ones that depend on no response and can therefore be sent with it.
    pub(super) fn known_requests(&self) -> [Option<SnapshotRequest>; 3] {
        let manifest = self.manifest.is_none().then_some(SnapshotRequest::Note(self.id.height));
        let table = self.rows.is_empty().then_some(SnapshotRequest::Table(self.id.height, 0));
        [self.wants(), manifest, table]
    }

    /// Verifies and applies the response to the request that [`Self::wants`] returned.
    pub(crate) fn take(mut self, answer: &[u8]) -> Result<Self, InvalidResponse> {
        match self.wants() {
            Some(SnapshotRequest::Ends(_)) => self.take_ends(answer)?,
            Some(SnapshotRequest::Note(_)) => self.take_manifest(decode(answer)?)?,
            Some(SnapshotRequest::Opening(_)) => self.take_opening(decode(answer)?)?,
            Some(SnapshotRequest::Headers(_)) => self.take_headers(decode(answer)?)?,
            _ => self.take_rows(decode(answer)?)?,
        }
        Ok(self)
    }

    fn take_ends(&mut self, answer: &[u8]) -> Result<(), InvalidResponse> {
        self.ends_bytes += answer.len();
        require(
            self.ends_bytes <= ENDS_BYTES_MAX,
            "the validator set changes for the state snapshot exceed 256 MiB",
        )?;
        for (last, validators) in decode::<EpochEnds>(answer)?.into_inner() {
            if self.light.epoch() < self.id.epoch {
                let end = EpochEnd { last, validators };
                self.light.follow(&end)?;
                self.ends.push((end.last, end.validators));
            }
        }
        Ok(())
    }

    fn take_manifest(&mut self, manifest: SnapshotHeaders) -> Result<(), InvalidResponse> {
        let CertifiedHeader { header, result, .. } = &manifest.certified;
        if let Some(checkpoint) = self.trust.take_if(|checkpoint| checkpoint.epoch <= header.epoch) {
            require(
                self.light.validators(checkpoint.epoch)?.hash() == checkpoint.set,
                "the state snapshot's validator set differs from the trusted checkpoint",
            )?;
        }
        self.light.verify(&manifest.certified)?;
        self.light.check_latest(&manifest.certified)?;
        let is_named = header.height == self.id.height
            && result.next_set_hash == self.light.validators(self.id.epoch)?.hash()
            && ends_digest(&self.ends) == self.id.ends;
        require(is_named, "the certified header belongs to a different state snapshot")?;
        let follow = manifest
            .headers()
            .zip(manifest.earlier.iter())
            .all(|(child, parent)| child.parent == parent.hash());
        let are_all = manifest.earlier.len() as u64 == header.height.previous().0.min(EARLIER_MAX as u64);
        require(
            follow && are_all,
            "the headers before the state snapshot are incomplete or do not form a chain",
        )?;
        self.manifest = Some(manifest);
        Ok(())
    }

    fn take_opening(&mut self, (first, set): (CertifiedHeader, ValidatorSet)) -> Result<(), InvalidResponse> {
        let checkpoint = self
            .trust
            .filter(|checkpoint| checkpoint.set == set.hash())
            .ok_or("the peer's validator set differs from the trusted checkpoint")?;
        first.verify(checkpoint.epoch, &set, self.light.chain())?;
        self.descend(first.header)
    }

    fn take_headers(&mut self, headers: Headers) -> Result<(), InvalidResponse> {
        for header in headers.into_inner() {
            let Some(child) = self.trusted.take() else { break };
            require(child.parent == header.hash(), "the peer's block headers do not form a chain")?;
            self.descend(header)?;
        }
        Ok(())
    }

    /// Accepts a header as part of the trusted chain. Once it reaches the snapshot's height, it checks that
    /// the snapshot's block is the header's parent.
    fn descend(&mut self, header: Header) -> Result<(), InvalidResponse> {
        if header.height > self.id.height.next() {
            self.trusted = Some(header);
            return Ok(());
        }
        let snapshot =
            &self.manifest.as_ref().ok_or("the state snapshot's certified header is missing")?.certified;
        self.trust = None;
        let is_child =
            header.parent == snapshot.header.hash() && header.parent_result == snapshot.result.hash();
        require(is_child, "the state snapshot's block is not an ancestor of the blocks of the trusted epoch")
    }

    fn take_rows(&mut self, rows: Rows) -> Result<(), InvalidResponse> {
        require(self.id.ranges <= RANGES_MAX, "the state snapshot has more ranges than are allowed")?;
        self.rows.extend(rows.into_inner());
        match &self.manifest {
            Some(manifest) if self.wants().is_none() => {
                Ok(check_table(&self.rows, &self.id, manifest.certified.result.state_root)?)
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::snapshot_catalog;
    use quorate_types::state::tree::Prefix;
    use quorate_types::{Epoch, Height};

    #[test]
    fn a_source_may_send_so_many_ends_and_rows() {
        for more in [0, 1] {
            let id = SnapshotId {
                height: Height(9),
                epoch: Epoch(1),
                bytes: 1,
                ranges: RANGES_MAX + more,
                table: [0; 32],
                ends: [0; 32],
            };
            let mut verifier = SnapshotVerifier {
                ends_bytes: ENDS_BYTES_MAX - 1 + more as usize,
                ..SnapshotVerifier::new(&snapshot_catalog(), id, None)
            };
            assert_eq!(verifier.take_ends(&[0]).unwrap_err().to_string().contains("256 MiB"), more == 1);
            let row = Row { prefix: Prefix::ROOT, offset: 0, length: 1, digest: [0; 32] };
            assert_eq!(verifier.take_rows(Rows::new(vec![row]).unwrap()).is_err(), more == 1);
        }
    }
}
