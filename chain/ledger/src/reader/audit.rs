//! Verifies all stored data against the genesis document and the commit certificates while the ledger is in
//! use (rule R54 in `docs/internals/protocol.md`). The scrub finds accidental damage. This audit also finds deliberate
//! changes that have valid checksums.
//!
//! Each block names its parent and the parent's result, so the tip's certificate proves all blocks. The other
//! blocks' certificates are needed only by peers and clients, and take longer than everything else, so a
//! separate pass verifies them. Indexes and the content of state snapshots are left to the scrub.

use super::Reader;
use crate::error::{LedgerError, damaged};
use crate::snapshot::Throttle;
use crate::tip::Tip;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::proof::LightClient;
use quorate_types::state::tree::KeyHash;
use quorate_types::{Epoch, Height};
use std::num::NonZero;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

/// The share of the reported progress that is assigned to blocks, in percent. The state gets the rest.
const BLOCKS_PERCENT: u64 = 50;
/// Maximum number of threads that verify the state. Fewer are used on a machine with fewer cores.
const THREADS: usize = 4;
/// Number of parts into which the state is split for the audit's threads, by the first byte of each key's
/// hash.
const SHARES: u64 = 256;

type Progress<'a> = &'a mut dyn FnMut(u8) -> ControlFlow<()>;

fn report_progress(progress: Progress<'_>, percent: u64) -> Result<(), LedgerError> {
    if progress(percent as u8).is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

fn require(holds: bool, height: Height, otherwise: &str) -> Result<(), LedgerError> {
    if holds { Ok(()) } else { Err(damaged(height, otherwise)) }
}

fn verify(light: &LightClient, certified: &CertifiedHeader) -> Result<(), LedgerError> {
    light.verify(certified).map_err(|error| damaged(certified.header.height, error))
}

impl Reader {
    /// Verifies the validator sets, the roots of state snapshots, the blocks and the state, up to the current
    /// tip. `progress` receives the percentage done, and may cancel the audit.
    ///
    /// # Errors
    /// Returns the first mismatch or read error, or [`LedgerError::Interrupted`] if the audit was cancelled.
    pub fn audit(&self, progress: &mut dyn FnMut(u8) -> ControlFlow<()>) -> Result<(), LedgerError> {
        let tip = self.tip();
        let light = self.audit_epochs(&tip, progress)?;
        self.audit_snapshots(&light)?;
        let next = AtomicU64::new(0);
        let threads = thread::available_parallelism().map_or(1, NonZero::get).min(THREADS);
        thread::scope(|scope| {
            let help = || self.audit_state(&next, &mut |_| ControlFlow::Continue(()));
            let helpers: Vec<_> =
                (1..threads).flat_map(|_| thread::Builder::new().spawn_scoped(scope, help)).collect();
            let own =
                self.audit_blocks(&tip, &light, progress).and_then(|()| self.audit_state(&next, progress));
            next.store(SHARES, Ordering::Relaxed);
            let panicked =
                |_| Err(LedgerError::Failed("a thread panicked while it was verifying the state".into()));
            helpers.into_iter().map(|helper| helper.join().unwrap_or_else(panicked)).fold(own, Result::and)
        })?;
        self.shared.check()
    }

    /// Verifies the commit certificate of every stored block. `pace` is called for each block, and may sleep
    /// or cancel.
    ///
    /// # Errors
    /// Fails like [`Self::audit`].
    pub fn audit_certificates(&self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let tip = self.tip();
        let progress = &mut |_| pace();
        let light = self.audit_epochs(&tip, progress)?;
        (self.first_block().0..=tip.height.0).try_for_each(|height| {
            report_progress(progress, 0)?;
            self.certified(Height(height))?.map_or(Ok(()), |block| verify(&light, &block))
        })
    }

    /// Verifies parts of the state, taking their numbers from the shared counter `next`, until none is left.
    fn audit_state(&self, next: &AtomicU64, progress: Progress<'_>) -> Result<(), LedgerError> {
        while let Ok(share) = u8::try_from(next.fetch_add(1, Ordering::Relaxed)) {
            report_progress(progress, BLOCKS_PERCENT + u64::from(share) * (100 - BLOCKS_PERCENT) / SHARES)?;
            let mut at = Some(KeyHash(std::array::from_fn(|byte| if byte == 0 { share } else { 0 })));
            while let Some(from) = at.filter(|at| at.0[0] == share) {
                at = self.shared.check_leaf(&from)?;
            }
        }
        Ok(())
    }

    fn audit_epochs(&self, tip: &Tip, progress: Progress<'_>) -> Result<LightClient, LedgerError> {
        let first = &self.snapshot_catalog().first_validators;
        let matches_genesis = self.validators_of(Epoch::ZERO)?.as_ref() == Some(first);
        require(
            matches_genesis,
            Height::ZERO,
            "the stored validator set of epoch 0 differs from the genesis document",
        )?;
        let mut light = LightClient::new(self.chain(), first.clone());
        while light.epoch() < tip.epoch {
            report_progress(progress, 0)?;
            let end = self
                .end_of(light.epoch())?
                .ok_or_else(|| damaged(tip.height, "the last block of an epoch is missing"))?;
            require(
                end.last.header.epoch == light.epoch(),
                tip.height,
                "the block that is stored as the end of an epoch belongs to another epoch",
            )?;
            light.follow(&end).map_err(|error| damaged(end.last.header.height, error))?;
        }
        let are_certified = light.validators(tip.epoch).is_ok_and(|set| *set == *tip.validators)
            && tip.validators.hash() == tip.result.next_set_hash;
        require(are_certified, tip.height, "the stored validator set differs from the certified one")?;
        Ok(light)
    }

    /// Verifies the certificates and validator set changes that are stored with the state snapshots. A
    /// snapshot of a later epoch, which was just created or downloaded, is skipped until the ledger reaches
    /// that epoch.
    fn audit_snapshots(&self, light: &LightClient) -> Result<(), LedgerError> {
        for snapshot in
            self.snapshot_catalog().intact().iter().filter(|snapshot| snapshot.id.epoch <= light.epoch())
        {
            let height = snapshot.id.height;
            let manifest = &snapshot.manifest;
            verify(light, &manifest.certified)?;
            let follow = manifest
                .headers()
                .zip(manifest.earlier.iter())
                .all(|(child, parent)| child.parent == parent.hash());
            require(
                follow && manifest.certified.header.height == height,
                height,
                "the headers that are stored with a state snapshot do not belong to it",
            )?;
            for epoch in (0..snapshot.id.epoch.0).map(Epoch) {
                let (last, next) = self.snapshot_catalog().needed_end(epoch)?;
                verify(light, &last)?;
                let is_end = last.header.epoch == epoch && last.result.next_set_hash == next.hash();
                let is_next_set = light.validators(epoch.next()).is_ok_and(|set| *set == next);
                require(
                    is_end && is_next_set,
                    height,
                    "a validator set change that is stored with a state snapshot does not match the chain",
                )?;
            }
        }
        Ok(())
    }

    /// Verifies the blocks from the tip downwards. Each must be the parent that its child names, even if
    /// another block has a valid certificate.
    fn audit_blocks(
        &self,
        tip: &Tip,
        light: &LightClient,
        progress: Progress<'_>,
    ) -> Result<(), LedgerError> {
        let first = self.first_block().0;
        let mut named = (tip.block, tip.result.hash());
        if let Some(last) = self.certified(tip.height)? {
            verify(light, &last)?;
            require(
                (last.header.hash(), last.result.hash()) == named,
                tip.height,
                "the latest stored block does not match its commit certificate",
            )?;
        }
        for height in (first..=tip.height.0).rev().map(Height) {
            report_progress(
                progress,
                (tip.height.0 - height.0) * BLOCKS_PERCENT / (tip.height.0 + 1 - first),
            )?;
            let Some((block, commit)) =
                self.shared.read_block(height, |place| self.scrub.read_whole(height, place))?
            else {
                return require(height < self.first_block(), height, "the block is missing from the ledger");
            };
            let is_named = (commit.block, commit.result.hash()) == named && block.header.height == height;
            require(is_named, height, "the stored block is not the parent that the next block names")?;
            named = (block.header.parent, block.header.parent_result);
        }
        Ok(())
    }
}
