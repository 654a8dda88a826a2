//! A reference model of the collection, which follows from the final chain and judges each read.

use crate::checks::chain::Chain;
use crate::world::timeline::fail;
use crate::world::vaults::Vault;
use quorate_rpc_types::block::Outcome;
use quorate_sdk::private::{Fields, PrivateRecord, RecordState};
use quorate_types::private::{Terms, commitment};
use quorate_types::{Commitment, Height, Instruction, OrganisationId, TimestampMs};
use std::collections::BTreeMap;
use std::time::{Duration, UNIX_EPOCH};

/// A record that the vaults have acknowledged.
pub(super) struct Written {
    pub(super) commitment: Commitment,
    pub(super) fields: Fields,
    /// The time before the request.
    pub(super) asked: Duration,
    /// The organisations that have signed a storage receipt.
    pub(super) signers: Vec<OrganisationId>,
}

/// A vault's response about one record.
pub(super) struct Read {
    pub(super) vault: &'static Vault,
    /// The height that the response must reflect.
    pub(super) min_height: Height,
    pub(super) record: PrivateRecord,
}

/// A record on the chain.
struct Committed {
    height: Height,
    time_ms: TimestampMs,
    /// The index of the terms under which the record was committed.
    terms: usize,
    expiry_ms: Option<TimestampMs>,
    erased_at: Option<Height>,
}

pub(super) struct Model<'a> {
    pub(super) written: Vec<Written>,
    pub(super) chain: &'a Chain,
    /// All versions of the terms, oldest first.
    terms: Vec<&'a Terms>,
    committed: BTreeMap<Commitment, Committed>,
    /// The time by which a vault's clock may have been ahead.
    clock_error: Duration,
}

impl<'a> Model<'a> {
    pub(super) fn new(written: Vec<Written>, chain: &'a Chain, clock_error: Duration) -> Self {
        let mut model = Self { written, chain, terms: Vec::new(), committed: BTreeMap::new(), clock_error };
        for (transaction, at) in chain.transactions().filter(|(_, at)| at.receipt.status == Outcome::Success)
        {
            transaction.instructions.iter().for_each(|step| model.apply(&step.instruction, at.height));
        }
        model
    }

    fn apply(&mut self, instruction: &'a Instruction, height: Height) {
        match instruction {
            Instruction::SetCollection { terms, .. } => self.terms.push(terms),
            Instruction::PutPrivate { collection, written_by, digest, .. } => {
                let terms = self.terms.len() - 1;
                let time_ms = self.time_at(height);
                let lifetime_ms = self.terms[terms].lifetime_ms;
                let expiry_ms = (lifetime_ms > 0).then_some(TimestampMs(time_ms.0 + lifetime_ms));
                let record = Committed { height, time_ms, terms, expiry_ms, erased_at: None };
                self.committed.insert(commitment(*collection, *written_by, *digest), record);
            }
            Instruction::ErasePrivate { commitment, .. } => {
                if let Some(record) = self.committed.get_mut(commitment) {
                    record.erased_at.get_or_insert(height);
                }
            }
            _ => {}
        }
    }

    fn time_at(&self, height: Height) -> TimestampMs {
        self.chain.block(height).map_or(TimestampMs::ZERO, |block| block.view.block.header.timestamp_ms)
    }

    /// Checks whether an organisation has been a member at any time.
    pub(super) fn was_member(&self, organisation: OrganisationId) -> bool {
        self.terms.iter().any(|terms| terms.member(organisation).is_some())
    }

    /// Checks whether an organisation is a member under the last terms.
    pub(super) fn is_member(&self, organisation: OrganisationId) -> bool {
        self.terms.last().is_some_and(|terms| terms.member(organisation).is_some())
    }

    /// Checks whether any terms have given an organisation access to a record.
    pub(super) fn may_have(&self, organisation: OrganisationId, commitment: Commitment) -> bool {
        self.committed.get(&commitment).map_or(self.was_member(organisation), |record| {
            self.terms[record.terms..].iter().any(|terms| terms.may_read(organisation, record.time_ms))
        })
    }

    /// Checks whether a record is committed, and neither erased nor expired after the block at a height.
    pub(super) fn is_live(&self, commitment: Commitment, height: Height) -> bool {
        self.committed.get(&commitment).is_some_and(|record| record.height <= height)
            && !self.is_gone(commitment, height)
    }

    fn is_gone(&self, commitment: Commitment, height: Height) -> bool {
        self.committed.get(&commitment).is_some_and(|record| {
            record.erased_at.is_some_and(|erased_at| erased_at <= height)
                || record.expiry_ms.is_some_and(|expiry_ms| expiry_ms <= self.time_at(height))
        })
    }

    /// Checks whether a record has expired in a block with the given time, or may have by a vault's clock.
    pub(super) fn is_expired(&self, commitment: Commitment, time_ms: TimestampMs) -> bool {
        let clock = UNIX_EPOCH.elapsed().unwrap_or_default() + self.clock_error;
        let expiry = self.committed.get(&commitment).and_then(|record| record.expiry_ms);
        expiry.is_some_and(|at| at <= time_ms || Duration::from_millis(at.0) <= clock)
    }

    /// Fails unless the manual allows a read that has ended before the chain's last block.
    pub(super) fn check(&self, read: &Read) {
        self.check_before(read, self.time_at(self.chain.height()));
    }

    /// Fails unless the manual allows a read from a vault whose latest block had at most the given time.
    pub(super) fn check_before(&self, read: &Read, time_ms: TimestampMs) {
        let Read { vault, min_height, record } = read;
        let id = record.commitment;
        let refuse = |check: &str, why: &str| -> ! {
            let state = record.state.name();
            let answer = format!("{} reports {id} as {state} after height {min_height}", vault.node.name);
            fail(check, format_args!("{answer}, but {why}"))
        };
        if let Some(fields) = &record.fields {
            if !self.written.iter().any(|written| written.commitment == id && written.fields == *fields) {
                refuse("wrong-record", "with fields that nobody has written");
            }
            if !self.may_have(vault.organisation(), id) {
                refuse("leaked-record", "with fields that its organisation may not read");
            }
            if self.is_gone(id, *min_height) {
                refuse("erased-record", "with fields, although it was erased or had expired");
            }
        }
        if !self.allows_state(read, time_ms) {
            refuse("wrong-record", "that contradicts the chain");
        }
    }

    fn allows_state(&self, Read { vault, min_height, record }: &Read, time_ms: TimestampMs) -> bool {
        let has_fields = matches!(record.state, RecordState::Available | RecordState::Pending);
        let committed = self.committed.get(&record.commitment);
        let is_allowed = match (record.state, committed) {
            (RecordState::Unknown | RecordState::Pending, _) => {
                committed.is_none_or(|committed| committed.height > *min_height)
            }
            (_, None) => false,
            (RecordState::Erased, Some(committed)) => committed.erased_at.is_some(),
            (RecordState::Expired, _) => self.is_expired(record.commitment, time_ms),
            (RecordState::NotReadable, Some(committed)) => {
                self.terms.iter().any(|terms| !terms.may_read(vault.organisation(), committed.time_ms))
            }
            _ => !self.is_gone(record.commitment, *min_height),
        };
        is_allowed && record.fields.is_some() == has_fields
    }

    /// Checks whether the manual promises that a vault has a live record once all faults have ended.
    pub(super) fn must_have(&self, vault: &Vault, written: &Written, vaults: &[&Vault]) -> bool {
        let has_kept = |signer: &Vault| {
            written.signers.contains(&signer.organisation()) && signer.has_kept_its_disk(written.asked)
        };
        let can_fetch = self.is_member(vault.organisation())
            && self.may_have(vault.organisation(), written.commitment)
            && vaults.iter().any(|other| has_kept(other) && self.is_member(other.organisation()));
        self.is_live(written.commitment, self.chain.height()) && (has_kept(vault) || can_fetch)
    }
}
