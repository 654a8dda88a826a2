//! The clients of a run, which write and erase records while other actions go on.

use super::run::{Record, Run, Write};
use crate::world::{account, fields, organisation};
use quorate_rpc_types::private::{PrivateErase, PrivatePut, PrivatePutView};
use quorate_types::private::{StorageClaim, VaultStatement};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::PrivateReader;
use quorate_types::{Height, Instruction, OrganisationId, Step, TimestampMs};
use quorate_vault::VaultError;
use quorate_vault::protocol::{INLINE_BYTES_MAX, PART_BYTES_MAX};

impl Run {
    /// Starts a write through a member's vault.
    pub(super) fn start_write(&mut self) {
        let collection = self.any_collection();
        let Some(site) = self.pick(&self.running_members(collection)) else { return };
        let bytes = match self.below(100) {
            0 => PART_BYTES_MAX + 1_000,
            1..=6 => INLINE_BYTES_MAX + 1_000,
            _ => 1 + self.below(200),
        };
        let mut call = PrivatePut::new(collection, fields(vec![self.below(256) as u8; bytes]), account(site));
        if self.chance(25) {
            let replaced =
                self.pick_record(|run, one| one.write.collection == collection && run.entry(one).is_some());
            call.replaces = replaced.map(|index| self.records[index].commitment);
        }
        if self.chance(30) {
            call.until_ms = Some(TimestampMs(self.world.chain.now().0 + 3_000));
        }
        let height = self.world.node(site).height();
        let write = Write { site, collection, fields: call.fields.clone(), height, disks: self.disks };
        let vault = self.world.vault(site);
        self.writes.push((write, tokio::spawn(async move { vault.put(call).await })));
    }

    /// Starts an erasure, for which the operators of up to two members give their consent.
    pub(super) fn start_erasure(&mut self) {
        let Some(index) = self.pick_record(|run, record| run.entry(record).is_some()) else { return };
        let call = PrivateErase::new(self.records[index].write.collection, self.records[index].commitment);
        let members = self.running_members(call.collection);
        let sites: Vec<_> = (0..2).filter_map(|_| self.pick(&members)).collect();
        self.consents.extend(sites.iter().map(|site| (call.commitment, organisation(*site))));
        let height = sites.iter().map(|site| self.world.node(*site).height()).min().unwrap_or(Height(0));
        let vaults: Vec<_> = sites.iter().map(|site| self.world.vault(*site)).collect();
        let erase = async move {
            let mut step = None;
            for vault in vaults {
                step = vault.erase(call.clone()).await.ok().and_then(|view| view.step).or(step);
            }
            step
        };
        self.erasures.push((index, height, tokio::spawn(erase)));
    }

    /// Collects the results of the simulated clients' finished calls. Most of the transaction steps that they
    /// return are submitted at once.
    pub(super) async fn collect(&mut self) {
        for (write, call) in self.writes.extract_if(.., |(_, call)| call.is_finished()).collect::<Vec<_>>() {
            match call.await.unwrap() {
                Ok(put) => {
                    let signers = self.verified_signers(&write, &put);
                    self.records.push(Record {
                        write,
                        commitment: put.commitment,
                        signers,
                        step: Some(put.step),
                    });
                    if self.chance(70) {
                        self.commit(self.records.len() - 1);
                    }
                }
                Err(VaultError::TooFewCopies { .. }) => self.count("write failed for too few copies"),
                Err(error @ VaultError::Storage(_)) => panic!("{error}"),
                Err(_) => self.count("write refused by the writer's vault"),
            }
        }
        let ended: Vec<_> = self.erasures.extract_if(.., |(.., call)| call.is_finished()).collect();
        for (index, height, call) in ended {
            if let Some(step) = call.await.unwrap() {
                self.commit_erasure(index, height, step).await;
            }
        }
    }

    /// Returns the signers of the storage receipts in the instruction that commits a record. All of them must
    /// be valid in the state of the writer's node.
    fn verified_signers(&self, write: &Write, put: &PrivatePutView) -> Vec<OrganisationId> {
        let Instruction::PutPrivate { collection, replaces, until_ms, ref receipts, .. } =
            put.step.instruction
        else {
            panic!("{put:?}")
        };
        let state = self.world.chain.at(write.height);
        let version = state.collection_entry(collection).unwrap().unwrap().terms.version;
        let actor = account(write.site);
        let claim =
            StorageClaim { collection, version, commitment: put.commitment, actor, replaces, until_ms };
        for receipt in receipts.iter() {
            let descriptor = state.vaults_entry(receipt.organisation).unwrap().unwrap().descriptor;
            assert!(claim.verify(self.world.chain.id, &descriptor, receipt), "a false receipt in {put:?}");
        }
        receipts.iter().map(|receipt| receipt.organisation).collect()
    }

    /// Submits the transaction step (instruction) that commits a private record. It may fail only for a
    /// reason that the writer's vault could not know.
    pub(super) fn commit(&mut self, index: usize) {
        let step = self.records[index].step.take().unwrap();
        let write = self.records[index].write.clone();
        let is_replacement = matches!(step.instruction, Instruction::PutPrivate { replaces: Some(_), .. });
        match self.world.chain.submit(vec![step]) {
            Ok(()) => {
                self.count(match write.fields.0["value"].0.len() {
                    PART_BYTES_MAX.. => "record committed in parts",
                    INLINE_BYTES_MAX.. => "large record committed",
                    _ => "small record committed",
                });
                self.add("replacement committed", is_replacement.into());
                let has_wrong_clock = self.world.node(write.site).condition().clock_error_ms != 0;
                self.add("record written with a wrong clock", has_wrong_clock.into());
            }
            Err(ExecutionError::SignaturesExpired) => self.count("deadline missed"),
            Err(ExecutionError::RecordNotCurrent | ExecutionError::UnknownRecord) if is_replacement => {
                self.count("replacement came too late");
            }
            Err(ExecutionError::BadSignature | ExecutionError::TooFewSignatures)
                if self.access_changed > write.height =>
            {
                self.count("receipts outdated by a change of access");
            }
            Err(error) => panic!("the step of site {} failed: {error}", write.site),
        }
    }

    /// Submits an erasure, and asks for the record before any vault has had the time to delete it.
    async fn commit_erasure(&mut self, index: usize, height: Height, step: Step) {
        let Instruction::ErasePrivate { commitment, signatures, .. } = &step.instruction else {
            panic!("{step:?}")
        };
        for signed in signatures.iter() {
            let is_requested = self.consents.contains(&(*commitment, signed.organisation));
            assert!(is_requested, "a vault signed an erasure that its operator had not requested");
        }
        match self.world.chain.submit(vec![step]) {
            Ok(()) => self.count("record erased"),
            Err(error) => assert!(self.access_changed > height, "an erasure failed: {error}"),
        }
        for site in self.running_members(self.records[index].write.collection) {
            self.read(site, index).await;
            self.probe(self.world.sites[site].key(), site, &[index]).await;
        }
    }
}
