//! R54: everything that is kept, held against genesis and the certificates while the ledger is in use. The scrub finds what
//! has rotted; this finds as well what somebody has written on purpose, with fitting checksums.

use super::Reader;
use crate::error::LedgerError;
use crate::tip::Tip;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::proof::LightClient;
use quorate_types::state::tree::KeyHash;
use quorate_types::{Epoch, Height};
use std::fmt::Display;
use std::ops::ControlFlow;

/// How much of the progress that is shown is the state's, percent; the rest is the blocks'.
const STATE_PERCENT: u64 = 30;

type Progress<'a> = &'a mut dyn FnMut(u8) -> ControlFlow<()>;

fn tell(progress: Progress<'_>, percent: u64) -> Result<(), LedgerError> {
    if progress(percent as u8).is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

fn forged(height: Height, what: impl Display) -> LedgerError {
    LedgerError::Damaged { height, what: what.to_string() }
}

fn require(holds: bool, height: Height, otherwise: &str) -> Result<(), LedgerError> {
    if holds { Ok(()) } else { Err(forged(height, otherwise)) }
}

fn verify(light: &LightClient, certified: &CertifiedHeader) -> Result<(), LedgerError> {
    light.verify(certified).map_err(|error| forged(certified.header.height, error))
}

impl Reader {
    /// Proves validators, bases, state and blocks up to the present tip. `progress` hears the percentage every few
    /// milliseconds, and may rest or end it. A base that has rotted is marked for mending, and is no error.
    ///
    /// # Errors
    /// The first thing that does not hold, or cannot be read; [`LedgerError::Interrupted`].
    pub fn audit(&self, progress: &mut dyn FnMut(u8) -> ControlFlow<()>) -> Result<(), LedgerError> {
        let tip = self.tip();
        let light = self.audit_epochs(&tip, progress)?;
        self.shelf().check(&mut || progress(0))?;
        self.audit_bases(&light)?;
        let mut next = Some(KeyHash([0; 32]));
        while let Some(from) = next {
            tell(progress, u64::from(from.0[0]) * STATE_PERCENT / 256)?;
            next = self.scrub.check_leaf(&from)?;
        }
        self.audit_blocks(&tip, &light, progress)?;
        self.shared.check()
    }

    fn audit_epochs(&self, tip: &Tip, progress: Progress<'_>) -> Result<LightClient, LedgerError> {
        let first = &self.shelf().first_validators;
        let begins_so = self.validators_of(Epoch::ZERO)?.as_ref() == Some(first);
        require(begins_so, Height::ZERO, "the first validators are not those of genesis")?;
        let mut light = LightClient::new(self.chain(), first.clone());
        while light.epoch() < tip.epoch {
            tell(progress, 0)?;
            let end = self
                .end_of(light.epoch())?
                .ok_or_else(|| forged(tip.height, "the end of an epoch is missing"))?;
            require(end.last.header.epoch == light.epoch(), tip.height, "an epoch has the end of another")?;
            light.follow(&end).map_err(|error| forged(end.last.header.height, error))?;
        }
        let are_certified = light.validators(tip.epoch).is_ok_and(|set| *set == *tip.validators)
            && tip.validators.hash() == tip.result.next_set_hash;
        require(are_certified, tip.height, "the validators are not the certified ones")?;
        Ok(light)
    }

    /// One of a later epoch was made meanwhile, or is from a transfer, and is looked at once the ledger has come to it.
    fn audit_bases(&self, light: &LightClient) -> Result<(), LedgerError> {
        for base in self.shelf().good().iter().filter(|base| base.id.epoch <= light.epoch()) {
            let (height, note) = (base.id.height, &base.note);
            verify(light, &note.certified)?;
            let follow =
                note.headers().zip(note.earlier.iter()).all(|(child, parent)| child.parent == parent.hash());
            require(
                follow && note.certified.header.height == height,
                height,
                "a base has the note of another",
            )?;
            for epoch in (0..base.id.epoch.0).map(Epoch) {
                let (last, next) = self.shelf().needed_end(epoch)?;
                verify(light, &last)?;
                let is_end = last.header.epoch == epoch && last.result.next_set_hash == next.hash();
                let leads_on = light.validators(epoch.next()).is_ok_and(|set| *set == next);
                require(is_end && leads_on, height, "a base has a false end of an epoch")?;
            }
        }
        Ok(())
    }

    /// From the tip down: each block must be the one that its child names, whoever has signed another.
    fn audit_blocks(
        &self,
        tip: &Tip,
        light: &LightClient,
        progress: Progress<'_>,
    ) -> Result<(), LedgerError> {
        let (first, mut named) = (self.first_block().0, (tip.block, tip.result.hash()));
        if let Some(base) = self.shelf().at(tip.height) {
            verify(light, &base.note.certified)?;
        }
        for height in (first..=tip.height.0).rev().map(Height) {
            let share = (tip.height.0 - height.0) * (100 - STATE_PERCENT) / (tip.height.0 + 1 - first);
            tell(progress, STATE_PERCENT + share)?;
            let Some(block) =
                self.shared.read_block(height, |place| self.scrub.check_block(height, place))?
            else {
                return require(height < self.first_block(), height, "there is no block");
            };
            let is_named =
                (block.header.hash(), block.result.hash()) == named && block.header.height == height;
            require(is_named, height, "the block is not the parent of the next")?;
            verify(light, &block)?;
            named = (block.header.parent, block.header.parent_result);
        }
        Ok(())
    }
}
