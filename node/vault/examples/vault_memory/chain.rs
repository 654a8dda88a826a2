//! A synthetic chain with one private data collection of two member organisations. Its record entries are in
//! a file, so it needs constant memory.

use crate::raw_peer::TIME_MS;
use quorate_types::codec::{List, Text, decode, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{
    CollectionEntry, CollectionHead, Contents, Field, Member, RecordEntry, Terms, VaultAddress,
    VaultDescriptor, VaultsEntry, commitment,
};
use quorate_types::state::{Organisation, StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, ChainId, CollectionId, Commitment, Height, OrganisationId, TimestampMs};
use quorate_vault::{Change, CollectionScan, Host, Position};
use std::collections::BTreeMap;
use std::error::Error;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::UNIX_EPOCH;

pub(crate) const CHAIN: ChainId = ChainId([1; 32]);
/// The index of the member organisation whose private data vault is measured.
pub(crate) const READER: u8 = 0;
/// The index of the member organisation that wrote all private records.
pub(crate) const WRITER: u8 = 1;
/// The size of a slot of the hash table: a record's number, its commitment and the previous commitment.
const SLOT_BYTES: usize = 8 + 32 + 32;

type Slot = (u64, Commitment, Commitment);

fn identity(member: u8) -> SecretKey {
    SecretKey::from_seed(&[10 + member; 32])
}

pub(crate) fn organisation(member: u8) -> OrganisationId {
    OrganisationId(identity(member).public().0)
}

pub(crate) fn vault_key(member: u8) -> SecretKey {
    SecretKey::from_seed(&[20 + member; 32])
}

pub(crate) fn address(base_port: u16, member: u8) -> String {
    format!("127.0.0.1:{}", base_port + u16::from(member))
}

/// Returns the 1 KiB record with this number.
pub(crate) fn contents(number: u64) -> Option<Contents> {
    let fields = [("number", number.to_string().into_bytes()), ("text", vec![b'x'; 1024])];
    let fields = fields.into_iter().map(|(name, value)| Field::new(name, value).ok());
    Contents::new([3; 32], fields.collect::<Option<_>>()?).ok()
}

pub(crate) struct SyntheticChain {
    pub(crate) collection: CollectionId,
    pub(crate) records: u64,
    writer: OrganisationId,
    entries: BTreeMap<StateKey, StateValue>,
    /// A file that holds the records' chain entries as a hash table with linear probing. The slot after its
    /// end holds the last record.
    table: File,
}

impl SyntheticChain {
    /// Opens the chain. Its table is empty until one process has called [`Self::fill`].
    pub(crate) fn open(table: &Path, records: u64, base_port: u16) -> Result<Self, Box<dyn Error>> {
        let mut members = [READER, WRITER];
        members.sort_by_key(|member| organisation(*member));
        let membership =
            |member| Member { organisation: organisation(member), writes: true, since_ms: TimestampMs::ZERO };
        let terms = Terms {
            name: Text::new("benchmark")?,
            version: 1,
            members: List::new(members.map(membership).into())?,
            copies: 1,
            erasers: 2,
            lifetime_ms: 0,
            until_ms: TIME_MS,
        };
        let collection = terms.id();
        let signatures =
            List::new(members.map(|member| terms.sign(CHAIN, collection, &identity(member))).into())?;
        let entry = Box::new(CollectionEntry { terms, signatures, payer: AccountId([0; 32]) });
        let mut entries = BTreeMap::from([(StateKey::Collection(collection), StateValue::Collection(entry))]);
        for member in members {
            let id = organisation(member);
            let vault = VaultAddress {
                key: vault_key(member).public(),
                address: Text::new(address(base_port, member))?,
            };
            let descriptor = VaultDescriptor { organisation: id, serial: 1, vaults: List::new(vec![vault])? };
            let entry = VaultsEntry { signature: descriptor.sign(CHAIN, &identity(member)), descriptor };
            entries.insert(StateKey::Vaults(id), StateValue::Vaults(Box::new(entry)));
            let active = Organisation::new(Text::new(format!("member-{member}"))?);
            entries.insert(StateKey::Organisation(id), StateValue::Organisation(active));
        }
        let table = File::options().read(true).write(true).create(true).truncate(false).open(table)?;
        table.set_len((2 * records + 1) * SLOT_BYTES as u64)?;
        Ok(Self { collection, records, writer: organisation(WRITER), entries, table })
    }

    /// Writes the on-chain entries of all private records to the hash table.
    pub(crate) fn fill(&self) -> Result<(), Box<dyn Error>> {
        let mut slot = (0, Commitment::NONE, Commitment::NONE);
        for number in 1..=self.records {
            let digest = contents(number).ok_or("the record is invalid")?.digest();
            slot = (number, commitment(self.collection, self.writer, digest), slot.1);
            self.table.write_all_at(&encode(&slot), self.probe(slot.1)?.0 * SLOT_BYTES as u64)?;
        }
        Ok(self.table.write_all_at(&encode(&slot), 2 * self.records * SLOT_BYTES as u64)?)
    }

    fn slot(&self, index: u64) -> Result<Slot, StateError> {
        let mut bytes = [0; SLOT_BYTES];
        let read = self.table.read_exact_at(&mut bytes, index * SLOT_BYTES as u64);
        read.ok().and_then(|()| decode(&bytes).ok()).ok_or(StateError::Store("cannot read the table".into()))
    }

    /// Returns the index and the value of a record's slot, or of the free slot where it belongs.
    fn probe(&self, commitment: Commitment) -> Result<(u64, Slot), StateError> {
        let mut index = commitment.0[..7].iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
        loop {
            index = (index + 1) % (2 * self.records);
            let slot = self.slot(index)?;
            if slot.0 == 0 || slot.1 == commitment {
                return Ok((index, slot));
            }
        }
    }

    /// Returns a record's number, or `None` if the chain does not list it.
    pub(crate) fn number(&self, commitment: Commitment) -> Option<u64> {
        self.probe(commitment).ok().map(|(_, slot)| slot.0).filter(|number| *number > 0)
    }
}

impl StateReader for SyntheticChain {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(match *key {
            StateKey::CollectionHead(_) => {
                let (count, last, _) = self.slot(2 * self.records)?;
                Some(StateValue::CollectionHead(CollectionHead { count, last }))
            }
            StateKey::PrivateRecord(_, commitment) => {
                let (_, (number, _, previous)) = self.probe(commitment)?;
                let entry = RecordEntry {
                    number,
                    previous,
                    writer: self.writer,
                    time_ms: TIME_MS,
                    expiry_ms: TimestampMs::ZERO,
                    replaced_by: Commitment::NONE,
                    erased: false,
                };
                (number > 0).then(|| StateValue::PrivateRecord(Box::new(entry)))
            }
            _ => self.entries.get(key).cloned(),
        })
    }
}

impl Host for SyntheticChain {
    fn chain(&self) -> ChainId {
        CHAIN
    }

    fn tip(&self) -> Position {
        Position { height: Height(1), time_ms: TIME_MS }
    }

    fn is_current(&self) -> bool {
        true
    }

    fn now(&self) -> TimestampMs {
        TimestampMs(UNIX_EPOCH.elapsed().map_or(0, |time| time.as_secs() * 1_000))
    }

    fn changes(&self, _: Height) -> Result<Option<Vec<Change>>, StateError> {
        Ok(None)
    }

    fn scan(&self, _: OrganisationId) -> Result<CollectionScan, StateError> {
        let batches = Box::new(std::iter::once(Ok(vec![self.collection])));
        Ok(CollectionScan { height: Height(1), batches })
    }
}
