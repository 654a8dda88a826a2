//! Tests of the saved proofs of a small chain. They check the proven values, and that any change is detected.

use crate::verify_file;
use quorate_genesis::{Genesis, GenesisAccount};
use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{Ledger, LedgerOptions, Reader};
use quorate_rpc_types::block::{BlockAnswer, BlockCall, HeaderAt, Tx};
use quorate_rpc_types::state::{Account, StateAnswer, StateCall};
use quorate_rpc_types::{At, RpcError, SavedProof};
use quorate_types::codec::{Bytes, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::agreed;
use quorate_types::parameters::Parameters;
use quorate_types::proof::{Content, EpochEnd, Proof};
use quorate_types::state::Roles;
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::fixture::consensus_key;
use quorate_types::validator::{Card, Validator, ValidatorSetChange};
use quorate_types::{
    AccountId, Amount, AssetId, Epoch, Height, Nonce, OrganisationId, TimestampMs, Transaction,
};
use quorate_verifier::verify;
use serde_json::{Value, json};
use std::path::Path;
use tempfile::TempDir;

fn alice() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

fn bob() -> AccountId {
    SecretKey::from_seed(&[2; 32]).public().into()
}

/// Returns the descriptor (signed name, address and keys) of validator `index`, with the consensus key from
/// the chain's fixtures.
fn card(index: u16) -> Card {
    card_with(index, index)
}

/// Returns the descriptor (signed name, address and keys) of validator `index`, with the consensus key that
/// has the number `keys`.
fn card_with(index: u16, keys: u16) -> Card {
    let [identity, network] = [10, 20].map(|kind| SecretKey::from_seed(&[kind + index as u8; 32]));
    let validator = Validator {
        name: Text::new(format!("bank-{index}")).unwrap(),
        organisation: OrganisationId(identity.public().0),
        identity: identity.public(),
        consensus: consensus_key(keys).public(),
        network: network.public(),
        recovering: false,
    };
    let address = Text::new(format!("bank-{index}.example:26601")).unwrap();
    Card::sign(validator, address, &identity, &consensus_key(keys), &network)
}

fn genesis(name: &str) -> Genesis {
    let rich = GenesisAccount {
        roles: Roles::ALL,
        ..GenesisAccount::member(alice().public().into(), Amount(1_000))
    };
    let cards = (0..4).map(card).collect();
    Genesis::merge(cards, vec![rich], Parameters::default(), name, TimestampMs(1_700_000_000_000)).unwrap()
}

/// A test chain in which Alice pays Bob at height 1, the validator set changes after height 2, and height 3
/// is the tip.
struct Chain {
    genesis: Genesis,
    payment: Transaction,
    reader: Reader,
    _ledger: Ledger,
    _folder: TempDir,
}

impl Chain {
    fn new() -> Self {
        Self::of(genesis("Sample Chain"))
    }

    fn of(genesis: Genesis) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let opened = LedgerOptions::default().open(folder.path(), &genesis.to_state()).unwrap();
        let mut ledger = opened.ledger;
        let reader = opened.reader;
        let pay = Instruction::Transfer {
            to: bob(),
            asset: AssetId::NATIVE,
            amount: Amount(5),
            memo: Bytes::new(b"rent".to_vec()).unwrap(),
        };
        let chain = genesis.chain_id();
        let body = TransactionBody::new(chain, alice().public().into(), Nonce(0), vec![pay]).unwrap();
        let payment = Transaction::sign(body, chain, &[&alice()]).unwrap();
        let block = next_block(&ledger, vec![payment.clone()]);
        commit(&mut ledger, &block, &[0, 1, 3]).unwrap();
        // Validator 2 rotates its keys.
        let card = card_with(2, 9);
        let at = ledger.tip().timestamp_ms.next();
        let change = ValidatorSetChange { leaves: Some(card.validator.identity), card: Some(&card) };
        let identity = SecretKey::from_seed(&[12; 32]);
        let set = genesis.validator_set();
        let change = agreed(chain, set, change, at, |_| identity.clone(), Some(&consensus_key(9)));
        let block = block_by(&ledger, &alice(), change);
        commit(&mut ledger, &block, &[0, 1, 3]).unwrap();
        let block = next_block(&ledger, Vec::new());
        commit(&mut ledger, &block, &[0, 1, 3]).unwrap();
        Self { genesis, payment, reader, _ledger: ledger, _folder: folder }
    }

    /// Returns the validator set changes that a light client needs to verify the tip.
    fn light(&self) -> Vec<EpochEnd> {
        let last = self.reader.epoch_end(Epoch(0)).unwrap().unwrap().certified();
        let (_, validators) = self.reader.validators_at(Height(3)).unwrap().unwrap();
        vec![EpochEnd { last, validators }]
    }

    fn state<C: StateCall>(&self, call: C) -> String {
        let call = call.proven();
        let tip = self.reader.block(Height(3)).unwrap().unwrap().certified();
        let height = tip.header.height;
        let timestamp_ms = tip.header.timestamp_ms;
        let after = (&tip.header).into();
        let (value, content) =
            self.reader.latest().unwrap().prove_read(|state| call.read(state, after)).unwrap();
        let proof = Box::new(Proof { block: tip, content });
        let answer = match value {
            Some(value) => Ok(json!(StateAnswer {
                value,
                height,
                timestamp_ms,
                age_ms: 7,
                stale: None,
                proof: Some(proof)
            })),
            None => {
                let data = json!({ "reason": "not_found", "proof": proof });
                Err(RpcError { code: 2001, message: "there is no such thing".to_owned(), data })
            }
        };
        let mut saved = SavedProof::new(C::METHOD, json!(call), answer);
        saved.add_ends(self.light());
        text(&saved)
    }

    fn block<C: BlockCall>(&self, call: C, content: Content) -> String {
        let call = call.proven();
        let proof = Proof { block: self.reader.block(Height(1)).unwrap().unwrap().certified(), content };
        let value = call.replay(&proof).unwrap();
        let answer = json!(BlockAnswer { value, proof: Some(Box::new(proof)) });
        text(&SavedProof::new(C::METHOD, json!(call), Ok(answer)))
    }

    fn tx(&self) -> String {
        let block = self.reader.block(Height(1)).unwrap().unwrap();
        let content = Content::Transaction(Box::new(block.prove_transaction(0).unwrap()));
        self.block(Tx { id: self.payment.id(), prove: true }, content)
    }

    fn verify_file(&self, saved: &str) -> Value {
        verify_file(saved.as_bytes(), self.genesis.to_json().unwrap().as_bytes())
    }
}

fn text(saved: &SavedProof) -> String {
    serde_json::to_string_pretty(saved).unwrap() + "\n"
}

#[test]
fn what_is_proven_is_said_with_its_height_and_time() {
    let chain = Chain::new();
    let id = json!(chain.genesis.chain_id());
    let account = chain.verify_file(&chain.state(Account::new(bob())));
    assert_eq!(
        (&account["valid"], &account["chain_id"], &account["method"]),
        (&json!(true), &id, &json!("account"))
    );
    assert_eq!((&account["height"], &account["timestamp_ms"]), (&json!(3), &json!(1_700_000_000_003_u64)));
    assert_eq!(account["value"]["balances"][0]["amount"], "5");
    assert_eq!(account["value"]["proof"], Value::Null, "the value alone");
    let nobody = chain.verify_file(&chain.state(Account::new(AccountId([0xee; 32]))));
    assert_eq!((&nobody["valid"], &nobody["value"]), (&json!(true), &Value::Null));
    let tx = chain.verify_file(&chain.tx());
    assert_eq!(
        (&tx["valid"], &tx["height"], &tx["value"]["id"]),
        (&json!(true), &json!(1), &json!(chain.payment.id()))
    );
    let header = chain
        .verify_file(&chain.block(HeaderAt { height: At::Height(Height(1)), prove: true }, Content::Header));
    assert_eq!(header["value"]["header"]["height"], 1, "{header}");
}

#[test]
fn a_flipped_byte_is_refused_or_means_the_same() {
    let chain = Chain::new();
    let genesis = chain.genesis.to_json().unwrap();
    for saved in [chain.state(Account::new(bob())), chain.tx()] {
        let meaning = chain.verify_file(&saved);
        assert_eq!(meaning["valid"], true, "{meaning}");
        let mut refused = 0;
        // The step is a prime, so that all kinds of positions are hit.
        for at in (0..saved.len()).step_by(37) {
            let mut changed = saved.clone().into_bytes();
            changed[at] ^= 1 << (at % 8);
            let result = verify_file(&changed, genesis.as_bytes());
            if result["valid"] == true {
                assert_eq!(result, meaning, "byte {at}");
            } else {
                assert!(result["reason"].as_str().unwrap().ends_with('.'), "{result}");
                refused += 1;
            }
        }
        assert!(refused > saved.len() / 37 / 2, "{refused} were refused");
    }
}

#[test]
fn a_readable_part_that_says_more_or_less_is_refused() {
    let chain = Chain::new();
    let saved: Value = serde_json::from_str(&chain.state(Account::new(bob()))).unwrap();
    let changes: [fn(&mut Value); 5] = [
        |answer| answer["nonce"] = json!(9),
        |answer| answer["height"] = json!(2),
        |answer| answer["frozen"] = json!(true),
        |answer| drop(answer.as_object_mut().unwrap().remove("holdings")),
        |answer| drop(answer.as_object_mut().unwrap().remove("proof")),
    ];
    for change in changes {
        let mut changed = saved.clone();
        change(&mut changed["result"]);
        let result = chain.verify_file(&changed.to_string());
        assert_eq!(result["valid"], false, "{result}");
    }
}

#[test]
fn the_genesis_document_of_another_chain_proves_nothing() {
    let chain = Chain::new();
    let saved = chain.state(Account::new(bob()));
    let other = genesis("Other Chain");
    let result = verify_file(saved.as_bytes(), other.to_json().unwrap().as_bytes());
    assert_eq!((&result["valid"], &result["chain_id"]), (&json!(false), &json!(other.chain_id())));
    assert_eq!(result["unsigned"], true);
    assert!(
        result["reason"].as_str().unwrap().contains("not signed by the validators of this chain"),
        "{result}"
    );
}

#[test]
fn hostile_bytes_are_refused_in_words() {
    let chain = Chain::new();
    let genesis = chain.genesis.to_json().unwrap();
    let deep = "[".repeat(1_000_000);
    let within =
        format!(r#"{{"quorate_proof":1,"method":"account","params":{}"#, "{\"a\":".repeat(1_000_000));
    let hostile: [&[u8]; 7] =
        [b"", b"null", b"{}", b"\xff\xfe\x00", deep.as_bytes(), within.as_bytes(), genesis.as_bytes()];
    for bytes in hostile {
        let result = verify_file(bytes, genesis.as_bytes());
        assert_eq!(
            (&result["valid"], &result["chain_id"]),
            (&json!(false), &json!(chain.genesis.chain_id()))
        );
        if bytes != genesis.as_bytes() {
            let result = verify_file(b"{}", bytes);
            assert_eq!((&result["valid"], &result["chain_id"]), (&json!(false), &Value::Null), "{result}");
        }
    }
}

/// Checks the sample files that browsers and older programs must still be able to read. Set
/// `QUORATE_WRITE_SAMPLES` to write them again.
#[test]
fn samples_are_still_read() {
    for (rules, folder) in [(1, "samples"), (2, "samples/rules-2")] {
        let chain = Chain::of(genesis("Sample Chain").with_protocol_version(rules).unwrap());
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
        let made = [("account.proof", chain.state(Account::new(bob()))), ("tx.proof", chain.tx())];
        if std::env::var_os("QUORATE_WRITE_SAMPLES").is_some() {
            std::fs::write(folder.join("genesis.json"), chain.genesis.to_json().unwrap()).unwrap();
            made.iter().for_each(|(name, text)| std::fs::write(folder.join(name), text).unwrap());
        }
        let read = |name: &str| std::fs::read(folder.join(name)).unwrap();
        for (name, text) in made {
            let result = verify_file(&read(name), &read("genesis.json"));
            assert_eq!(result["valid"], true, "{name}: {result}");
            assert_eq!(result, chain.verify_file(&text), "{name} by version {rules} of the rules");
        }
    }
}

#[test]
fn what_one_answer_teaches_is_known_to_the_next_and_a_pin_is_held_to() {
    let chain = Chain::new();
    let genesis = chain.genesis.to_json().unwrap();
    let new = chain.state(Account::new(bob()));
    let old = chain.tx();
    let verify_file = |saved: &str, pin: &str, known: &str| -> Value {
        serde_json::from_str(&verify(
            saved.as_bytes(),
            genesis.as_bytes(),
            pin,
            known,
            quorate_verifier::Wanted::default(),
        ))
        .unwrap()
    };
    let first = verify_file(&new, "", "");
    let pin = first["trusted"].as_str().unwrap();
    let known = first["known"].as_str().unwrap();
    assert_eq!(
        (verify_file(&old, "", "").get("ended"), &verify_file(&old, "", known)["ended"]),
        (None, &json!(0))
    );
    assert_eq!(verify_file(&new, pin, "")["valid"], true);
    let wrong = &*format!("1:{}", "ab".repeat(32));
    for (saved, pin, known, why) in [
        (&old, pin, "", "signed by an outdated validator set"),
        (&new, wrong, "", "but the trusted checkpoint has"),
        (&new, wrong, known, "but the trusted checkpoint has"),
        (&new, "1", "", "colon"),
        (&new, "", &known[1..], "saved in this browser cannot be used"),
    ] {
        let result = verify_file(saved, pin, known);
        assert!(
            result["reason"].as_str().unwrap().contains(why) && result.get("known").is_none(),
            "{result}"
        );
    }
}
