//! Compares `tests/vectors/private.json` with the code. Set `QUORATE_WRITE_VECTORS` to write the file instead.

use crate::disclosures::chain::{
    BUYER, Chain, Record, SELLER, TIP, descriptor, identity, invoices, members, organisation, quotes,
    vault_key,
};
use crate::disclosures::lies;
use quorate_types::crypto::{Domain, hash, signed_bytes};
use quorate_types::private::{ErasureConsent, VaultSignatures};
use quorate_types::proof::HexEncoded;
use quorate_types::state::{StateKey, value_hash};
use quorate_types::{Digest, Height, merkle};
use serde_json::{Value, json};
use std::path::Path;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn record(record: &Record) -> Value {
    let opening = record.contents.open(|_| true).unwrap();
    let mut fields = Vec::new();
    let mut leaves = Vec::new();
    for opened in opening.fields.iter() {
        let leaf = hash(Domain::PrivateField, &(opened.salt, &opened.field));
        let name = &opened.field.name;
        let value = &opened.field.value;
        fields
            .push(json!({ "name": name, "value": value, "salt": Digest(opened.salt), "leaf": Digest(leaf) }));
        leaves.push(leaf);
    }
    json!({
        "collection": record.collection,
        "writer": organisation(record.writer),
        "seed": Digest(*record.contents.seed()),
        "fields": fields,
        "bytes": HexEncoded(&record.contents),
        "root": merkle::root(&leaves),
        "digest": record.contents.digest(),
        "commitment": record.commitment,
    })
}

/// Describes a message for the test vectors that both members' private data vaults have signed. `message`
/// returns the bytes that a member signs.
fn statement(fields: &Value, signatures: &VaultSignatures, message: impl Fn(u8) -> Vec<u8>) -> Value {
    let signed = members().into_iter().zip(signatures.iter()).map(|(member, signature)| {
        json!({ "key": vault_key(member).public(), "signed_bytes": hex(&message(member)), "signature": signature })
    });
    json!({ "fields": fields, "signed": signed.collect::<Value>() })
}

fn signed_parts(chain: &Chain) -> Value {
    let id = chain.genesis.chain_id();
    let descriptors = [SELLER, BUYER].map(|member| {
        let fields = descriptor(member);
        let message = signed_bytes(Domain::Vaults, id, &fields);
        let signature = fields.sign(id, &identity(member));
        json!({ "fields": fields, "bytes": HexEncoded(&fields), "signed_bytes": hex(&message), "signature": signature })
    });
    let terms = [invoices(), quotes()].map(|terms| {
        let message = signed_bytes(Domain::Terms, id, &(terms.id(), &terms));
        let signatures: Vec<_> = members().into_iter().map(|member| terms.sign(id, terms.id(), &identity(member))).collect();
        json!({ "fields": terms, "bytes": HexEncoded(&terms), "id": terms.id(), "signed_bytes": hex(&message), "signatures": signatures })
    });
    let claims = [chain.records[0].claim(None), chain.records[2].claim(Some(chain.records[0].commitment))];
    let receipts = claims.map(|claim| {
        let fields = json!({
            "collection": claim.collection, "version": claim.version, "commitment": claim.commitment,
            "actor": claim.actor, "replaces": claim.replaces, "until_ms": claim.until_ms,
        });
        statement(&fields, &chain.signed(&claim), |member| {
            signed_bytes(Domain::PrivateHeld, id, &(organisation(member), claim))
        })
    });
    let consent =
        ErasureConsent { collection: invoices().id(), version: 1, commitment: chain.records[1].commitment };
    let fields = json!({ "collection": consent.collection, "version": consent.version, "commitment": consent.commitment });
    let erasure = statement(&fields, &chain.signed(&consent), |member| {
        signed_bytes(Domain::PrivateErase, id, &(organisation(member), consent))
    });
    json!({ "descriptors": descriptors, "terms": terms, "receipts": receipts, "erasures": [erasure] })
}

fn entries(chain: &Chain) -> Value {
    let id = invoices().id();
    let records = &chain.records;
    let mut keys =
        vec![StateKey::Vaults(organisation(SELLER)), StateKey::Collection(id), StateKey::CollectionHead(id)];
    keys.extend(
        [0, 1, 5].map(|index| StateKey::PrivateRecord(records[index].collection, records[index].commitment)),
    );
    let entry = |key: StateKey| {
        let value = chain.reader.get(&key).unwrap().unwrap();
        json!({
            "key_bytes": HexEncoded(&key), "key_hash": hex(&key.hash().0),
            "value_bytes": HexEncoded(&value), "value_hash": hex(&value_hash(&key, &value).0),
        })
    };
    keys.into_iter().map(entry).collect()
}

fn disclosures(chain: &Chain) -> Value {
    let valid = [
        ("a record with one field", chain.of_record(1, 2, chain.records[1].open(&["approved"]))),
        ("an expired record with an empty field", chain.of_record(5, TIP, chain.records[5].open(&["note"]))),
        ("a replaced record with its storage receipts", chain.invoice_with_receipts()),
        ("a collection with pages from two epochs", chain.all_invoices()),
    ];
    let valid = valid.map(|(name, file)| {
        let disclosed = chain.verify(&file)["value"]["disclosure"].take();
        json!({ "name": name, "holds": true, "file": file, "disclosed": disclosed })
    });
    let lies = [lies::about_fields, lies::about_transactions, lies::about_lists]
        .into_iter()
        .flat_map(|lies| lies(chain));
    valid
        .into_iter()
        .chain(lies.map(|(name, _, file)| json!({ "name": name, "holds": false, "file": file })))
        .collect()
}

#[test]
fn the_published_vectors_are_what_the_code_produces() {
    let chain = Chain::new();
    let mut instructions = Vec::new();
    let mut events = Vec::new();
    for block in [1, 3, 4].map(|height| chain.reader.block(Height(height)).unwrap().unwrap()) {
        let steps = block.block.transactions[0].body().instructions.iter();
        instructions.extend(steps.map(|step| json!({ "step": step, "bytes": HexEncoded(step) })));
        events.extend(
            block.receipts[0]
                .events
                .iter()
                .map(|event| json!({ "event": event, "bytes": HexEncoded(event) })),
        );
    }
    let mut vectors = signed_parts(&chain);
    vectors["chain"] = json!(chain.genesis.chain_id());
    vectors["genesis"] = serde_json::from_str(&chain.genesis.to_json().unwrap()).unwrap();
    vectors["records"] = chain.records.iter().map(record).collect();
    vectors["instructions"] = instructions.into();
    vectors["events"] = events.into();
    vectors["entries"] = entries(&chain);
    vectors["disclosures"] = disclosures(&chain);

    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/vectors/private.json");
    if std::env::var_os("QUORATE_WRITE_VECTORS").is_some() {
        vectors.sort_all_objects();
        std::fs::write(&path, format!("{vectors:#}\n")).unwrap();
    }
    let published: Value = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    for (group, made) in vectors.as_object().unwrap() {
        assert!(published[group] == *made, "the vectors of {group} differ from tests/vectors/private.json");
    }
}
