//! A small chain with private records, and the proof files that an honest node builds from it.

use quorate_genesis::{Genesis, GenesisAccount};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{Ledger, LedgerOptions, Reader};
use quorate_rpc_types::private::{CollectionRecord, CollectionRecords, Disclosure, OpenedRecord};
use quorate_rpc_types::state::{StateAnswer, StateCall};
use quorate_rpc_types::{RpcError, SavedProof};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::fixture::agreed;
use quorate_types::parameters::Parameters;
use quorate_types::private::{
    Contents, ErasureConsent, Field, Member, StorageClaim, Terms, VaultAddress, VaultDescriptor,
    VaultSignatures, VaultStatement, commitment,
};
use quorate_types::proof::{Content, EpochEnd, Proof};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::Roles;
use quorate_types::validator::fixture::consensus_key;
use quorate_types::validator::{Card, Validator, ValidatorSetChange};
use quorate_types::{
    AccountId, Amount, CollectionId, Commitment, Height, Instruction, Nonce, OrganisationId, TimestampMs,
    Transaction, TransactionBody,
};
use serde_json::{Value, json};
use tempfile::TempDir;

pub(crate) const GENESIS_MS: u64 = 1_700_000_000_000;
pub(crate) const UNTIL: TimestampMs = TimestampMs(GENESIS_MS + 3_600_000);
/// The index of the validator whose organisation is the seller. It and `BUYER` are the private data
/// collection's members.
pub(crate) const SELLER: u8 = 0;
pub(crate) const BUYER: u8 = 1;
/// The first height of the second epoch.
pub(crate) const TIP: u64 = 6;

pub(crate) fn key(seed: u8) -> SecretKey {
    SecretKey::from_seed(&[seed; 32])
}

pub(crate) fn identity(member: u8) -> SecretKey {
    key(10 + member)
}

pub(crate) fn vault_key(member: u8) -> SecretKey {
    key(30 + member)
}

pub(crate) fn organisation(member: u8) -> OrganisationId {
    OrganisationId(identity(member).public().0)
}

pub(crate) fn actor() -> AccountId {
    key(1).public().into()
}

/// Returns the validator indexes of the private data collection's members in ascending order of organisation.
pub(crate) fn members() -> Vec<u8> {
    let mut members = vec![SELLER, BUYER];
    members.sort_by_key(|member| organisation(*member));
    members
}

fn card(index: u8, consensus: u16) -> Card {
    let identity = identity(index);
    let network = key(20 + index);
    let validator = Validator {
        name: Text::new(format!("bank-{index}")).unwrap(),
        organisation: organisation(index),
        identity: identity.public(),
        consensus: consensus_key(consensus).public(),
        network: network.public(),
        recovering: false,
    };
    let address = Text::new(format!("bank-{index}.example:26601")).unwrap();
    Card::sign(validator, address, &identity, &consensus_key(consensus), &network)
}

pub(crate) fn descriptor(member: u8) -> VaultDescriptor {
    let address = Text::new(format!("vault.bank-{member}.example:26700")).unwrap();
    let vaults = List::new(vec![VaultAddress { key: vault_key(member).public(), address }]).unwrap();
    VaultDescriptor { organisation: organisation(member), serial: 1, vaults }
}

fn terms(name: &str, copies: u8, lifetime_ms: u64) -> Terms {
    let member =
        |member| Member { organisation: organisation(member), writes: true, since_ms: TimestampMs::ZERO };
    let members = List::new(members().into_iter().map(member).collect()).unwrap();
    Terms {
        name: Text::new(name).unwrap(),
        version: 1,
        members,
        copies,
        erasers: 2,
        lifetime_ms,
        until_ms: UNTIL,
    }
}

pub(crate) fn invoices() -> Terms {
    terms("invoices", 2, 0)
}

/// Returns the terms (members and rules) of a second private data collection, whose records expire two blocks
/// after they are committed.
pub(crate) fn quotes() -> Terms {
    terms("quotes", 1, 2)
}

pub(crate) struct Record {
    pub(crate) collection: CollectionId,
    pub(crate) writer: u8,
    pub(crate) contents: Contents,
    pub(crate) commitment: Commitment,
}

impl Record {
    pub(crate) fn new(
        collection: CollectionId,
        writer: u8,
        seed: [u8; 32],
        fields: &[(&str, &[u8])],
    ) -> Self {
        let fields = fields.iter().map(|(name, value)| Field::new(*name, value.to_vec()).unwrap());
        let contents = Contents::new(seed, fields.collect()).unwrap();
        let commitment = commitment(collection, organisation(writer), contents.digest());
        Self { collection, writer, contents, commitment }
    }

    pub(crate) fn claim(&self, replaces: Option<Commitment>) -> StorageClaim {
        let Self { collection, commitment, .. } = *self;
        StorageClaim { collection, version: 1, commitment, actor: actor(), replaces, until_ms: UNTIL }
    }

    pub(crate) fn open(&self, names: &[&str]) -> OpenedRecord {
        OpenedRecord::new(self.commitment, &self.contents.open(|name| names.contains(&name)).unwrap())
            .unwrap()
    }
}

/// Returns the private records of the test, which are invoices 1 to 5, followed by a quote with the same
/// contents as invoice 1.
fn records() -> Vec<Record> {
    let invoice = |collection: &Terms, writer, seed, amount: &str| {
        let fields: [(&str, &[u8]); 5] = [
            ("amount", amount.as_bytes()),
            ("buyer", "Müller AG".as_bytes()),
            ("margin", b"concealed"),
            ("note", b""),
            ("scan", &[0, 159, 255]),
        ];
        Record::new(collection.id(), writer, [seed; 32], &fields)
    };
    vec![
        invoice(&invoices(), SELLER, 101, "1200.00"),
        Record::new(invoices().id(), BUYER, [102; 32], &[("approved", "<b>yes</b>\n\u{202e}".as_bytes())]),
        invoice(&invoices(), SELLER, 103, "1150.00"),
        invoice(&invoices(), BUYER, 104, "80.00"),
        invoice(&invoices(), SELLER, 105, "75.00"),
        invoice(&quotes(), SELLER, 101, "1200.00"),
    ]
}

/// A test chain with private records. Its blocks have these instructions:
///
/// | Height | Steps |
/// | --- | --- |
/// | 1 | Vault descriptors and collections |
/// | 2 | Invoice 1, invoice 2, a failed repetition of invoice 1, and the quote, each in its own transaction |
/// | 3 | Invoice 3, which replaces invoice 1 |
/// | 4 | Invoice 4, the erasure of invoice 2, and a condition on invoice 3 |
/// | 5 | A key rotation, which ends the epoch |
/// | 6 | Invoice 5, which replaces invoice 4 |
pub(crate) struct Chain {
    pub(crate) genesis: Genesis,
    pub(crate) reader: Reader,
    pub(crate) records: Vec<Record>,
    ledger: Ledger,
    nonce: u64,
    _directory: TempDir,
}

impl Chain {
    pub(crate) fn new() -> Self {
        let account = GenesisAccount { roles: Roles::ALL, ..GenesisAccount::member(actor(), Amount(1_000)) };
        let cards = (0..4).map(|index| card(index, index.into())).collect();
        let parameters = Parameters::default();
        let time = TimestampMs(GENESIS_MS);
        let genesis = Genesis::merge(cards, vec![account], parameters, "Private", time)
            .unwrap()
            .with_protocol_version(3)
            .unwrap();
        let directory = tempfile::tempdir().unwrap();
        let opened = LedgerOptions::default().open(directory.path(), &genesis.to_state()).unwrap();
        let ledger = opened.ledger;
        let reader = opened.reader;
        let mut chain = Self { genesis, reader, records: records(), ledger, nonce: 0, _directory: directory };
        chain.fill();
        chain
    }

    fn fill(&mut self) {
        let id = self.genesis.chain_id();
        let records = records();
        let set_vaults = |member| Instruction::SetVaults {
            descriptor: descriptor(member),
            signature: descriptor(member).sign(id, &identity(member)),
        };
        let set_collection = |terms: Terms| {
            let signatures =
                members().into_iter().map(|member| terms.sign(id, terms.id(), &identity(member)));
            let signatures = List::new(signatures.collect()).unwrap();
            Instruction::SetCollection { collection: terms.id(), terms, signatures }
        };
        let setup =
            vec![set_vaults(SELLER), set_vaults(BUYER), set_collection(invoices()), set_collection(quotes())];
        assert_eq!(self.block(vec![setup]), 0);
        assert_eq!(self.block([0, 1, 0, 5].map(|index| vec![self.put(&records[index], None)]).into()), 1);
        assert_eq!(self.block(vec![vec![self.put(&records[2], Some(records[0].commitment))]]), 0);

        let collection = invoices().id();
        let commitment = records[1].commitment;
        let signatures = self.signed(&ErasureConsent { collection, version: 1, commitment });
        let steps = vec![
            self.put(&records[3], None),
            Instruction::ErasePrivate { collection, commitment, signatures },
            Instruction::RequirePrivate { collection, commitment: records[2].commitment },
        ];
        assert_eq!(self.block(vec![steps]), 0);

        let card = card(2, 9);
        let at = self.ledger.tip().timestamp_ms.next();
        let change = ValidatorSetChange { leaves: Some(card.validator.identity), card: Some(&card) };
        let change =
            agreed(id, self.genesis.validator_set(), change, at, |_| identity(2), Some(&consensus_key(9)));
        assert_eq!(self.block(vec![vec![change]]), 0);
        assert_eq!(self.block(vec![vec![self.put(&records[4], Some(records[3].commitment))]]), 0);
    }

    /// Commits a block of transactions with these instructions, and returns how many of them failed.
    fn block(&mut self, transactions: Vec<Vec<Instruction>>) -> usize {
        self.block_after(1, transactions)
    }

    /// Commits a block like [`Self::block`], but `pause_ms` after the previous one.
    pub(crate) fn block_after(&mut self, pause_ms: u64, transactions: Vec<Vec<Instruction>>) -> usize {
        let id = self.genesis.chain_id();
        let sign = |steps| {
            let body = TransactionBody::new(id, actor(), Nonce(self.nonce), steps).unwrap();
            self.nonce += 1;
            Transaction::sign(body, id, &[&key(1)]).unwrap()
        };
        let transactions = transactions.into_iter().map(sign).collect();
        let mut block = next_block(&self.ledger, transactions);
        block.header.timestamp_ms.0 += pause_ms - 1;
        let block = commit(&mut self.ledger, &block, &[0, 1, 3]).unwrap();
        block.receipts.iter().filter(|receipt| receipt.status != ReceiptStatus::Success).count()
    }

    pub(crate) fn signed(&self, statement: &impl VaultStatement) -> VaultSignatures {
        let sign = |member| {
            statement.sign(self.genesis.chain_id(), &descriptor(member), &vault_key(member)).unwrap()
        };
        List::new(members().into_iter().map(sign).collect()).unwrap()
    }

    pub(crate) fn put(&self, record: &Record, replaces: Option<Commitment>) -> Instruction {
        Instruction::PutPrivate {
            collection: record.collection,
            written_by: organisation(record.writer),
            digest: record.contents.digest(),
            replaces,
            until_ms: UNTIL,
            receipts: self.signed(&record.claim(replaces)),
        }
    }

    pub(crate) fn read<C: StateCall>(&self, call: &C, height: u64) -> (Option<C::Value>, Proof) {
        let block = self.reader.block(Height(height)).unwrap().unwrap().certified();
        let state = self.reader.at(Height(height)).unwrap();
        let after = (&block.header).into();
        let (value, content) = state.prove_read(|state| call.read(state, after)).unwrap();
        (value, Proof { block, content })
    }

    /// Returns the proof file of a state query, which is a disclosure file (one that reveals private fields)
    /// if `disclosure` is given.
    pub(crate) fn file<C: StateCall>(&self, call: C, height: u64, disclosure: Option<Disclosure>) -> Value {
        let call = call.proven();
        let (value, proof) = self.read(&call, height);
        let height = proof.block.header.height;
        let timestamp_ms = proof.block.header.timestamp_ms;
        let answer = match value {
            Some(value) => Ok(json!(StateAnswer {
                value,
                height,
                timestamp_ms,
                age_ms: 7,
                stale: None,
                proof: Some(proof.into())
            })),
            None => {
                let data = json!({ "reason": "not_found", "proof": proof });
                Err(RpcError { code: 2001, message: "there is no such item".to_owned(), data })
            }
        };
        let mut saved = SavedProof::new(C::METHOD, json!(call), answer);
        if let Some(disclosure) = disclosure {
            saved = saved.with_disclosure(disclosure);
        }
        let last = self.reader.block(Height(TIP - 1)).unwrap().unwrap().certified();
        let (_, validators) = self.reader.validators_at(Height(TIP)).unwrap().unwrap();
        saved.add_ends(vec![EpochEnd { last, validators }]);
        json!(saved)
    }

    pub(crate) fn transaction(&self, height: u64, index: u32) -> Box<Proof> {
        let block = self.reader.block(Height(height)).unwrap().unwrap();
        let content = Content::Transaction(Box::new(block.prove_transaction(index).unwrap()));
        Box::new(Proof { block: block.certified(), content })
    }

    /// Returns a disclosure file that claims `opened` to be the contents of the private record at `index`.
    pub(crate) fn of_record(&self, index: usize, height: u64, opened: OpenedRecord) -> Value {
        let Record { collection, commitment, .. } = self.records[index];
        self.file(
            CollectionRecord::new(collection, commitment),
            height,
            Some(disclosure(Vec::new(), vec![opened])),
        )
    }

    /// Returns the proof of a page of private invoice records that starts with the record at `index`.
    pub(crate) fn page(&self, index: usize, limit: u32, height: u64) -> Proof {
        let Record { collection, commitment, .. } = self.records[index];
        self.read(&CollectionRecords::new(collection, Some(commitment), Some(limit)), height).1
    }

    /// Returns a disclosure file for all private invoice records, whose first page has one record.
    pub(crate) fn of_invoices(&self, height: u64, pages: Vec<Proof>, records: Vec<OpenedRecord>) -> Value {
        self.file(
            CollectionRecords::new(invoices().id(), None, Some(1)),
            height,
            Some(disclosure(pages, records)),
        )
    }

    /// Returns the disclosure of two fields of the private record of invoice 1 at the tip, with the receipts
    /// of the members that stored it.
    pub(crate) fn invoice_with_receipts(&self) -> Value {
        let mut opened = self.records[0].open(&["amount", "scan"]);
        opened.transaction = Some(self.transaction(2, 0));
        self.of_record(0, TIP, opened)
    }

    /// Returns the disclosure of the four private invoice records at height 4. Its last page is from the next
    /// epoch.
    pub(crate) fn all_invoices(&self) -> Value {
        let opened = vec![self.records[2].open(&["amount", "buyer"]), self.records[0].open(&["amount"])];
        self.of_invoices(4, vec![self.page(2, 1, 4), self.page(1, 2, TIP)], opened)
    }

    /// Returns the response of the browser's verifier.
    pub(crate) fn verify(&self, file: &Value) -> Value {
        let genesis = self.genesis.to_json().unwrap();
        crate::verify_file(file.to_string().as_bytes(), genesis.as_bytes())
    }
}

pub(crate) fn disclosure(pages: Vec<Proof>, records: Vec<OpenedRecord>) -> Disclosure {
    let mut disclosure = Disclosure::default();
    (disclosure.pages, disclosure.records) = (pages, records);
    disclosure
}
