//! The properties that each run of the randomised vault test must satisfy. They are computed from the chain's
//! states, without any code of the vault.
//!
//! - A vault sends contents only to a key that may read them, in the state that its node had at that time.
//! - A client gets the right fields or none, and none once its node has applied an erasure or reached the expiry time.
//! - After healing, a record that an honest member signed for and kept is with all members who may read it.
//! - In the end, a vault stores nothing except the records that it serves or retains.

use super::run::{BYZANTINE, Record, Run, SITES};
use crate::world::{organisation, pass_seconds, settle};
use quorate_rpc_types::private::{PrivateGet, PrivateRecord, RecordState};
use quorate_types::state::{AccountStatus, PrivateReader, StateReader};
use quorate_types::{CollectionId, Commitment, Height, PublicKey};
use quorate_vault::{Host, VaultError};
use std::time::Duration;

impl Run {
    /// Returns the terms version under which a record was first offered to other vaults or, if it never was,
    /// the version at the height of its write.
    fn offered_version(&self, commitment: Commitment) -> Option<u32> {
        let offered = self.world.network.traffic().offers.get(&commitment).map(|(version, _)| *version);
        offered.or_else(|| {
            let write = &self.records.iter().find(|record| record.commitment == commitment)?.write;
            let entry = self.world.chain.at(write.height).collection_entry(write.collection).unwrap();
            entry.map(|entry| entry.terms.version)
        })
    }

    /// Checks whether the holder of a key may receive a record in the state at `height`. The error names the reason.
    pub(super) fn entitlement(
        &self,
        height: Height,
        key: PublicKey,
        id: CollectionId,
        commitment: Commitment,
    ) -> Result<(), &'static str> {
        let require = |holds: bool, reason| if holds { Ok(()) } else { Err(reason) };
        let state = self.world.chain.at(height);
        let owner = organisation(self.keys.iter().find(|(one, _)| *one == key).unwrap().1);
        let terms = state.collection_entry(id).unwrap().ok_or("record withheld from a non-member")?.terms;
        let member = terms.member(owner).ok_or("record withheld from a non-member")?;
        let descriptor = state.vaults_entry(owner).unwrap().unwrap().descriptor;
        require(
            descriptor.vaults.iter().any(|vault| vault.key == key),
            "record withheld from a revoked key",
        )?;
        let status = state.organisation_entry(owner).unwrap().unwrap().status;
        require(status == AccountStatus::Active, "record withheld from a frozen member")?;
        let Some(entry) = state.record_entry(id, commitment).unwrap() else {
            let is_same = self.offered_version(commitment) == Some(terms.version);
            return require(is_same, "pending record withheld under other terms");
        };
        require(!entry.erased, "erased record not served")?;
        require(!entry.is_expired(self.world.chain.time_of(height)), "expired record not served")?;
        require(member.since_ms <= entry.time_ms, "record withheld because of since_ms")
    }

    /// Checks that every record sent since the last call went to a key that may read it.
    pub(super) fn check_transmissions(&mut self) {
        let new = self.world.network.traffic().transmissions[self.checked_transmissions..].to_vec();
        for sent in &new {
            let verdicts = sent
                .heights
                .clone()
                .map(|at| self.entitlement(Height(at), sent.to, sent.collection, sent.commitment));
            let verdicts: Vec<_> = verdicts.collect();
            assert!(
                verdicts.iter().any(Result::is_ok),
                "{} sent {sent:?}, but expected: {verdicts:?}",
                sent.from
            );
        }
        self.checked_transmissions += new.len();
        self.add("transmission checked", new.len() as u64);
    }

    /// Reads a record as a client and checks the answer. Returns `None` while the vault is catching up.
    pub(super) async fn read(&mut self, site: usize, index: usize) -> Option<PrivateRecord> {
        let Record { write, commitment, signers, .. } = &self.records[index];
        let view = match self.world.vault(site).get(PrivateGet::new(write.collection, *commitment)).await {
            Ok(view) => view,
            Err(VaultError::CatchingUp | VaultError::UnknownCollection(_)) => return None,
            Err(error) => panic!("site {site}: {error}"),
        };
        let chain = &self.world.chain;
        let height = self.world.node(site).height();
        let entry = chain.at(height).record_entry(write.collection, *commitment).unwrap();
        let time = chain.time_of(height).max(self.world.node(site).now());
        let expected: &[_] = match entry {
            None => &[RecordState::Unknown, RecordState::Pending],
            Some(entry) if entry.erased => &[RecordState::Erased],
            Some(entry) if entry.is_expired(time) => &[RecordState::Expired],
            Some(_) => &[RecordState::Available, RecordState::NotFetched, RecordState::NotReadable],
        };
        assert!(expected.contains(&view.state), "site {site}: {view:?}, but the state has {entry:?}");
        let is_served = matches!(view.state, RecordState::Available | RecordState::Pending);
        assert!(
            view.fields.as_ref() == is_served.then_some(&write.fields),
            "site {site}: wrong fields in {view:?}"
        );
        let has_received =
            |(key, owner): &(PublicKey, usize)| *owner == site && self.world.has_received(*key, *commitment);
        assert!(!is_served || signers.contains(&organisation(site)) || self.keys.iter().any(has_received));
        self.add("answer from a lagging node", (height < chain.height()).into());
        Some(view)
    }

    /// Checks the vaults' final state, after all injected faults have been removed.
    pub(super) async fn check_outcome(&mut self) {
        self.world.chain.commit_empty();
        let mut lacking = self.required_copies().await;
        self.add("copy required and found", lacking.len() as u64);
        for _ in 0..60 {
            for (site, index) in std::mem::take(&mut lacking) {
                let state = self.read(site, index).await.map(|view| view.state);
                if !matches!(state, Some(RecordState::Available | RecordState::Expired)) {
                    lacking.push((site, index));
                }
            }
            if lacking.is_empty() {
                break;
            }
            pass_seconds(1).await;
        }
        assert!(lacking.is_empty(), "after a minute, these sites lack these records: {lacking:?}");

        // All deadlines and lifetimes pass.
        self.world.chain.skip(Duration::from_hours(2));
        settle().await;
        for site in 0..SITES {
            self.check_stored(site).await;
        }
        self.check_transmissions();
    }

    /// Returns each pair of a vault's index and the index of a record that this vault must end up with.
    async fn required_copies(&mut self) -> Vec<(usize, usize)> {
        tokio::time::sleep(Duration::from_millis(100)).await;
        let mut required = Vec::new();
        let now = self.world.chain.now();
        for (index, record) in self.records.clone().iter().enumerate() {
            let Some(entry) = self.entry(record).filter(|entry| !entry.erased && !entry.is_expired(now))
            else {
                continue;
            };
            let members = self.members(record.write.collection);
            let terms = self.world.terms(record.write.collection);
            let mut has_source = false;
            for site in members.iter().copied().filter(|site| *site != BYZANTINE) {
                let must_have = record.signers.contains(&organisation(site))
                    && record.write.disks[site] == self.disks[site];
                let has = self.read(site, index).await.unwrap().state == RecordState::Available;
                assert!(has || !must_have, "site {site} has lost the record {index}, for which it signed");
                has_source |= has;
            }
            let readers =
                members.into_iter().filter(|site| terms.may_read(organisation(*site), entry.time_ms));
            required.extend(readers.filter(|_| has_source).map(|site| (site, index)));
        }
        required
    }

    /// Checks that a vault stores only the records that it serves or may retain.
    async fn check_stored(&mut self, site: usize) {
        let mut served = 0;
        let mut retained = 0;
        for index in 0..self.records.len() {
            let view = self.read(site, index).await.unwrap();
            assert!(
                !view.retained || self.was_outside_after_erasure(site, index),
                "site {site} retains {view:?}"
            );
            served += u64::from(view.fields.is_some());
            retained += u64::from(view.retained);
        }
        let figures = self.world.vault(site).figures();
        assert_eq!(
            (figures.stored, figures.retained, figures.pending, figures.to_delete),
            (served + retained, retained, 0, 0),
            "site {site}: {figures:?}"
        );
        self.add("record retained by a removed member", retained);
        self.add("record repaired", figures.repaired_total);
    }

    /// Returns whether the chain has a state in which a record is erased and the organisation of the vault at
    /// index `site` is not a member of its collection.
    fn was_outside_after_erasure(&self, site: usize, index: usize) -> bool {
        let id = self.records[index].write.collection;
        let commitment = self.records[index].commitment;
        (0..=self.world.chain.height().0).map(|height| self.world.chain.at(Height(height))).any(|state| {
            state.record_entry(id, commitment).unwrap().is_some_and(|entry| entry.erased)
                && state.collection_entry(id).unwrap().unwrap().terms.member(organisation(site)).is_none()
        })
    }
}
