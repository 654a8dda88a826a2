//! The Byzantine member of the randomised vault test, which sends wrong responses, copies pending records,
//! and asks for records that it may not read.

use super::run::{BYZANTINE, Record, Run, SITES, Write};
use crate::world::faults::Fault;
use crate::world::{account, offer, organisation};
use quorate_rpc_types::private::PrivateGet;
use quorate_types::codec::List;
use quorate_types::private::{Contents, VaultStatement};
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Instruction, PublicKey};
use quorate_vault::protocol::{Fetched, Request, Response};

const LIES: [Fault; 6] = [
    Fault::FalseSignatures,
    Fault::WrongBytes,
    Fault::Withhold,
    Fault::Oversize,
    Fault::Stall,
    Fault::Dribble,
];

impl Run {
    pub(super) async fn attack(&mut self) -> &'static str {
        match self.below(10) {
            0..=2 => self.choose_lie(),
            3..=4 => {
                self.front_run().await;
                "front-run"
            }
            _ => {
                // The keys of honest members are tried too, as if they had been stolen.
                let site = self.below(SITES);
                let id = self.any_collection();
                let records: Vec<_> =
                    (0..6).filter_map(|_| self.pick_record(|_, one| one.write.collection == id)).collect();
                for (key, _) in self.keys.clone() {
                    self.probe(key, site, &records).await;
                }
                "ask for records"
            }
        }
    }

    pub(super) fn choose_lie(&mut self) -> &'static str {
        let lie = self.pick(&LIES).unwrap();
        self.world.set_fault(BYZANTINE, lie);
        lie.name()
    }

    /// Asks a vault for records of one collection with any key. The network records what the vault sends.
    pub(super) async fn probe(&mut self, key: PublicKey, site: usize, records: &[usize]) {
        let Some(first) = records.first().filter(|_| self.world.sites[site].is_running()) else { return };
        let id = self.records[*first].write.collection;
        let asked: Vec<_> = records.iter().map(|index| self.records[*index].commitment).collect();
        self.world.ask(key, site, Request::FetchPart(id, asked[0], 0)).await;
        let response = self.world.ask(key, site, Request::Fetch(id, List::new(asked.clone()).unwrap())).await;
        let height = self.world.node(site).height();
        for (position, commitment) in asked.into_iter().enumerate() {
            let is_withheld = match &response {
                Response::Records(_, answers) => answers.get(position) == Some(&Fetched::Absent),
                _ => true,
            };
            if is_withheld && let Err(reason) = self.entitlement(height, key, id, commitment) {
                self.count(reason);
            }
        }
    }

    /// Front-runs another writer, by committing a copy of its pending private record under the Byzantine
    /// member's name. The original writer's transaction must still succeed.
    async fn front_run(&mut self) {
        let is_target = |run: &Self, record: &Record| {
            record.step.is_some()
                && record.write.site != BYZANTINE
                && run.running_members(record.write.collection).contains(&BYZANTINE)
        };
        let Some(index) = self.pick_record(is_target) else { return };
        let Record { write, commitment, step, .. } = self.records[index].clone();
        let stolen = step.unwrap().instruction.by(account(BYZANTINE));
        assert!(self.world.chain.submit(vec![stolen]).is_err(), "another account has used the receipts");
        self.count("stolen step refused");
        let seen =
            self.world.vault(BYZANTINE).get_contents(PrivateGet::new(write.collection, commitment)).await;
        if let Ok((_, Some(contents))) = seen {
            let is_committed = self.write_copy(write.collection, &contents).await;
            self.add("digest front-run", is_committed.into());
        }
        self.commit(index);
    }

    /// Asks the vaults to store these contents as the Byzantine member's record, and submits the transaction
    /// step that commits it. Returns whether it succeeded.
    async fn write_copy(&mut self, collection: CollectionId, contents: &Contents) -> bool {
        let world = &self.world;
        let writer = organisation(BYZANTINE);
        let offer = offer(world, BYZANTINE, collection, contents);
        let key = &world.sites[BYZANTINE].settings.key;
        let claim = offer.claim;
        let descriptor = world.chain.latest().vaults_entry(writer).unwrap().unwrap().descriptor;
        let Some(own) = claim.sign(world.chain.id, &descriptor, key) else { return false };
        let height = world.chain.height();
        let mut receipts = Vec::new();
        for site in self.running_members(collection).into_iter().filter(|site| *site != BYZANTINE) {
            if let Response::Receipt(signed) =
                world.ask(key.public(), site, Request::Offer(Box::new(offer.clone()))).await
            {
                receipts.push(signed);
            }
        }
        receipts.push(own);
        let write = Write { site: BYZANTINE, collection, fields: contents.into(), height, disks: self.disks };
        let signers = receipts.iter().map(|receipt| receipt.organisation).collect();
        self.records.push(Record { write, commitment: claim.commitment, signers, step: None });
        let step = Instruction::PutPrivate {
            collection,
            written_by: writer,
            digest: contents.digest(),
            replaces: None,
            until_ms: claim.until_ms,
            receipts: List::new(receipts).unwrap(),
        };
        self.world.chain.submit(vec![step.by(claim.actor)]).is_ok()
    }
}
