//! Processes commit certificates: executes their blocks in order, advances the committed tip and discards obsolete data
//! (R8, R22, R36, R42, R43). Rules such as R8 are in `docs/internals/protocol.md`.

use super::blocks::{BrokenChain, Execution};
use super::effect::{Effect, Halt};
use super::{CommittedTip, DECIDED_MAX, Phase, RECENT_MAX, Replica};
use crate::message::SealedBlock;
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::{BlockHash, CommitCertificate, Height};

impl Replica {
    /// Processes a commit certificate that this replica has assembled or verified (R34, R35).
    pub(super) fn on_certificate(&mut self, certificate: CommitCertificate) {
        let height = certificate.height;
        if certificate.epoch != self.epoch.context.epoch {
            return;
        }
        self.epoch.commit_view = self.epoch.commit_view.max(Some(certificate.view));
        let key = |certificate: &CommitCertificate| (certificate.height, certificate.view);
        if self.epoch.highest_commit.as_ref().is_none_or(|highest| key(highest) < key(&certificate)) {
            self.epoch.highest_commit = Some(certificate.clone());
        }
        if height <= self.epoch.tip.height {
            self.compare_with_own(&certificate);
            // R26: a certificate for the view's starting block (anchor) may be the first one of this view, which lets the
            // replica withdraw its view change request (`Ask`).
            self.withdraw_ask();
        } else {
            self.epoch.decided.entry(height).or_insert(certificate);
            // Keep the lowest, which are needed first. Catching up will deliver the others again.
            if self.epoch.decided.len() > DECIDED_MAX {
                self.epoch.decided.pop_last();
            }
        }
    }

    /// Halts the replica if a certificate for an already committed height names a different block
    /// or result (R36).
    fn compare_with_own(&mut self, certificate: &CommitCertificate) {
        let height = certificate.height;
        let other = certificate.block_hash;
        let Some((block, own)) = self.recent.get(&height).copied() else { return };
        if block != other {
            self.halt(Halt::Chain { height, view: certificate.view, own: block, other });
        } else if own != certificate.result_hash {
            self.halt(Halt::Result { height, block, own, certified: certificate.result_hash });
        }
    }

    /// Accepts a block that was requested by its hash. Blocks that were not requested are ignored.
    pub(super) fn on_block(&mut self, block: SealedBlock) {
        if block.height() > self.epoch.tip.height && self.epoch.blocks.is_fetching(block.hash()) {
            self.epoch.blocks.insert(&block);
        }
    }

    /// Accepts a committed block that was downloaded from a peer. Its certificate is for the block
    /// itself or for a descendant.
    pub(super) fn on_certified(&mut self, block: SealedBlock, certificate: CommitCertificate) {
        if !self.in_reach(block.height()) || certificate.epoch != self.epoch.context.epoch {
            return;
        }
        if certificate.block_hash == block.hash() || certificate.height > block.height() {
            self.epoch.blocks.insert(&block);
            self.epoch.seen.committed(&certificate);
            self.on_certificate(certificate);
        }
    }

    /// Executes and commits all blocks that have a commit certificate, in ascending order of height.
    pub(super) fn decide(&mut self) {
        while self.halted.is_none() {
            let Some(certificate) = self.epoch.decided.values().next().cloned() else { return };
            if !self.decide_first(&certificate) {
                return;
            }
        }
    }

    /// Commits the next block on the path to the lowest commit certificate above the committed chain. Returns
    /// `false` if the block or its execution result is not available yet, or if the replica has halted.
    fn decide_first(&mut self, certificate: &CommitCertificate) -> bool {
        let path = match self.epoch.path_to(certificate.block_hash) {
            // The path is too long for a proof. The blocks on it have closer certificates, so fetch those.
            Ok(path) if path.len() > 1 + PATH_HEADERS_MAX => {
                self.fetch_decided(certificate.block_hash, certificate);
                return false;
            }
            Ok(path) => path,
            Err(BrokenChain::Missing(hash)) => {
                self.fetch_decided(hash, certificate);
                return false;
            }
            Err(BrokenChain::Fork { height, other }) => {
                self.halt(Halt::Chain { height, view: certificate.view, own: self.epoch.tip.block, other });
                return false;
            }
        };
        let Some(first) = path.first().cloned() else { return false };
        if first.header().parent_result != self.epoch.tip.result {
            let CommittedTip { height, block, result: own, .. } = self.epoch.tip;
            self.halt(Halt::Result { height, block, own, certified: first.header().parent_result });
            return false;
        }
        self.store_and_execute(first.hash());
        let Some(own) = self.epoch.blocks.execution(first.hash()).map(|e| e.result) else { return false };
        // R22: the child's header binds its parent's result.
        let certified = path.get(1).map_or(certificate.result_hash, |child| child.header().parent_result);
        if own != certified {
            self.halt(Halt::Result { height: first.height(), block: first.hash(), own, certified });
            return false;
        }
        self.commit_block(&first, certificate.clone(), &path);
        true
    }

    /// Requests what is missing below a certificate: all blocks from its signers, or only `hash` if it is the next one.
    fn fetch_decided(&mut self, hash: BlockHash, certificate: &CommitCertificate) {
        if certificate.height > self.epoch.tip.height.next() {
            for signature in certificate.signatures.iter() {
                self.sync_with(signature.validator, certificate.height);
            }
        } else {
            self.fetch_block(hash);
        }
    }

    /// Requests a block by its hash, at most once every `status_ms`.
    pub(super) fn fetch_block(&mut self, hash: BlockHash) {
        if self.epoch.blocks.fetch(hash, self.now.time, self.settings.status_ms) {
            self.out.push(Effect::FetchBlock(hash));
        }
    }

    /// Makes an executed block the tip. `path` leads from that block up to the one that `certificate` names.
    fn commit_block(&mut self, block: &SealedBlock, certificate: CommitCertificate, path: &[SealedBlock]) {
        let height = block.height();
        let hash = block.hash();
        let Some(Execution { result, ends_epoch }) = self.epoch.blocks.execution(hash) else { return };
        let path = path.iter().skip(1).map(|block| block.header().clone()).collect();
        self.out.push(Effect::Commit { block: block.clone(), certificate: certificate.clone(), path });
        let timestamp_ms = block.header().timestamp_ms;
        let is_first_of_epoch = self.is_opening();
        self.epoch.tip =
            CommittedTip { height, block: hash, result, timestamp_ms, certificate: Some(certificate) };
        self.epoch.tip_at = self.now.time;
        // The settings that a governance proposal in this block has changed take effect now.
        if let Some(settings) = self.decisions.remove(&hash) {
            self.on_parameters(hash, settings);
        }
        if has_bug!(self, LowersPAtCommit) {
            self.epoch.highest_prepared =
                self.epoch.highest_prepared.take().filter(|p| p.vote.height > height);
        }
        self.recent.insert(height, (hash, result));
        if self.recent.len() > RECENT_MAX {
            self.recent.pop_first();
        }
        self.drop_overridden();
        // Faulty validators could release withheld votes during a view change, to prolong it.
        let is_normal = self.view.phase == Phase::Normal;
        let accepted = self.view.accepted_at.get(&height).copied().filter(|_| is_normal);
        let latency_ms = accepted.map(|accepted| self.now.time.0.saturating_sub(accepted.0));
        self.epoch.timeout.committed(latency_ms, self.round_trip_ms);
        if let Some(latency_ms) = latency_ms {
            self.epoch.pipelining.committed(latency_ms, self.view.accepted_up_to() > height);
        }
        self.check_tip_time();
        self.forget(height);
        self.decisions.retain(|block, _| self.epoch.blocks.get(*block).is_some());
        // R32: each commit above the own tip restarts the timer.
        if is_normal {
            self.view.timer.stop();
        }
        self.withdraw_ask();
        if is_first_of_epoch {
            self.release_old_epoch();
        }
        if ends_epoch {
            self.end_epoch(height);
        }
    }

    /// Drops the accepted blocks of this view if they do not extend the new tip, because a commit
    /// certificate overrides them (R8).
    fn drop_overridden(&mut self) {
        let height = self.epoch.tip.height;
        let hash = self.epoch.tip.block;
        let Some((last, block)) = self.view.chain.last_key_value().map(|(h, b)| (*h, *b)) else { return };
        let overridden = if last > height {
            matches!(self.epoch.path_to(block), Err(BrokenChain::Fork { .. }))
        } else {
            self.view.chain.get(&height).is_some_and(|accepted| *accepted != hash)
        };
        if overridden {
            self.view.chain.split_off(&height);
            self.view.withheld.retain(|(_, m)| m.vote().is_none_or(|(_, voted, _)| voted < height));
        }
    }

    /// Discards the votes and blocks that a commit at height `tip` makes obsolete (R42, R43).
    fn forget(&mut self, tip: Height) {
        self.view.forget(tip);
        self.epoch.forget(tip, self.view.anchor.height);
        // Prevent withheld votes from accumulating if the disk has stopped responding.
        let oldest = self.recent.first_key_value().map(|(height, _)| *height);
        self.view.withheld.retain(|(_, m)| m.vote().is_none_or(|(_, height, _)| Some(height) >= oldest));
    }
}
