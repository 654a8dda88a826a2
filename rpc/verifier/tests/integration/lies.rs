//! Tests with forged proofs that are assembled from genuine parts. Proven entries are omitted, added, or
//! taken from another height, account or call, and the readable part is made to match. Everything that the
//! client, the command line or the browser's verifier accepts as proven must be true.

use quorate_genesis::{Genesis, GenesisAccount};
use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{Ledger, LedgerOptions, Reader};
use quorate_rpc_types::block::{Block, BlockAnswer, BlockByHash, BlockCall, BlockResults, HeaderAt, Tx};
use quorate_rpc_types::proven::{check_block, check_state};
use quorate_rpc_types::state::{
    Account, Asset, ConsensusParams, Data, Document, Organisation, QueryState, StateAnswer, StateCall,
    Validators,
};
use quorate_rpc_types::{At, Call, RpcError, SavedProof};
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::agreed;
use quorate_types::parameters::Parameters;
use quorate_types::proof::{Content, EntryProof, EpochEnd, HexEncoded, LightClient, Proof};
use quorate_types::state::{AssetRules, BALANCES_MAX, Roles, StateKey, asset_id};
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::fixture::consensus_key;
use quorate_types::validator::{Card, Validator, ValidatorSetChange};
use quorate_types::{
    AccountId, Amount, AssetId, Digest, Epoch, Height, Nonce, OrganisationId, TimestampMs, Transaction,
};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use std::cell::Cell;
use tempfile::TempDir;

/// The number of forgeries to try, unless `QUORATE_LIES` sets another. 10,000 take a minute.
const LIES: usize = 1_500;
/// The height of the test chain's last block.
const TIP: u64 = 8;
const EPOCH_END: u64 = 4;

fn key(seed: u8) -> SecretKey {
    SecretKey::from_seed(&[seed; 32])
}

fn account(seed: u8) -> AccountId {
    key(seed).public().into()
}

fn data<const MAX: usize>(text: &str) -> Bytes<MAX> {
    Bytes::new(text.as_bytes().to_vec()).unwrap()
}

fn asset(symbol: &str) -> AssetId {
    asset_id(account(1), &Text::new(symbol).unwrap())
}

struct Chain {
    genesis: Genesis,
    reader: Reader,
    ends: Vec<EpochEnd>,
    _ledger: Ledger,
    _folder: TempDir,
}

fn card(index: u8) -> Card {
    card_with(index, index)
}

/// Returns the validator descriptor (signed name, address and keys) of validator `index`, with the consensus
/// key that has the number `keys`.
fn card_with(index: u8, keys: u8) -> Card {
    let [identity, network] = [10, 20].map(|kind| key(kind + index));
    let validator = Validator {
        name: Text::new(format!("bank-{index}")).unwrap(),
        organisation: OrganisationId(identity.public().0),
        identity: identity.public(),
        consensus: consensus_key(keys.into()).public(),
        network: network.public(),
        recovering: false,
    };
    let address = Text::new(format!("bank-{index}.example:1")).unwrap();
    Card::sign(validator, address, &identity, &consensus_key(keys.into()), &network)
}

/// Returns the instructions of a block, for every block except the one that ends the epoch.
fn steps(number: u64) -> Vec<Instruction> {
    let create = |symbol: &str| Instruction::CreateAsset {
        symbol: Text::new(symbol).unwrap(),
        decimals: 2,
        rules: AssetRules::default(),
        supply_max: None,
        supply: Amount(1_000),
    };
    let pay = |seed, asset, amount| Instruction::Transfer {
        to: account(seed),
        asset,
        amount: Amount(amount),
        memo: Bytes::default(),
    };
    match number {
        1 => vec![create("EUR"), create("USD"), create("GOLD"), pay(2, AssetId::NATIVE, 5)],
        2 => vec![pay(2, asset("EUR"), 10), pay(2, asset("USD"), 20)],
        3 => vec![Instruction::PutData { namespace: account(1), key: data("a"), value: data("first") }],
        4 => vec![pay(2, asset("EUR"), 30), pay(3, asset("GOLD"), 1_000)],
        5 => vec![Instruction::AnchorDocument { digest: Digest([1; 32]), size: 5, metadata: data("deed") }],
        6 => vec![Instruction::PutData { namespace: account(1), key: data("a"), value: data("second") }],
        _ => vec![Instruction::DeleteData { namespace: account(1), key: data("a") }, pay(2, asset("USD"), 1)],
    }
}

impl Chain {
    fn new() -> Self {
        let rich = GenesisAccount { roles: Roles::ALL, ..GenesisAccount::member(account(1), Amount(1_000)) };
        let cards = (0..4).map(card).collect();
        let time = TimestampMs(1_700_000_000_000);
        let genesis = Genesis::merge(cards, vec![rich], Parameters::default(), "lies", time).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let opened = LedgerOptions::default().open(folder.path(), &genesis.to_state()).unwrap();
        let mut ledger = opened.ledger;
        let reader = opened.reader;
        let chain = genesis.chain_id();
        let mut told = 0;
        for height in 1..=TIP {
            if height == EPOCH_END {
                // Validator 2 rotates its keys.
                let card = card_with(2, 9);
                let at = ledger.tip().timestamp_ms.next();
                let change = ValidatorSetChange { leaves: Some(card.validator.identity), card: Some(&card) };
                let set = genesis.validator_set();
                let change = agreed(chain, set, change, at, |_| key(12), Some(&consensus_key(9)));
                let block = block_by(&ledger, &key(2), change);
                commit(&mut ledger, &block, &[0, 1, 3]).unwrap();
                continue;
            }
            let one = |(nonce, step)| {
                let body = TransactionBody::new(chain, account(1), Nonce(nonce), vec![step]).unwrap();
                Transaction::sign(body, chain, &[&key(1)]).unwrap()
            };
            let first = (1..=told).map(|number| steps(number).len() as u64).sum::<u64>();
            told += 1;
            let block = next_block(&ledger, (first..).zip(steps(told)).map(one).collect());
            commit(&mut ledger, &block, &[0, 1, 3]).unwrap();
        }
        let last = reader.epoch_end(Epoch(0)).unwrap().unwrap().certified();
        let ends = vec![EpochEnd { last, validators: (*ledger.tip().validators).clone() }];
        Self { genesis, reader, ends, _ledger: ledger, _folder: folder }
    }

    /// Returns a light client that knows the validator sets of all epochs.
    fn light(&self) -> LightClient {
        let mut light = self.genesis.to_light_client();
        self.ends.iter().for_each(|end| light.follow(end).unwrap());
        light
    }

    fn prove(&self, key: &StateKey, height: Height) -> EntryProof {
        let state = self.reader.at(height).unwrap();
        let (_, content) =
            state.prove_read(|state| quorate_types::state::StateReader::get(state, key)).unwrap();
        let Content::State(entries) = content else { panic!("an entry of the state") };
        entries[0].clone()
    }
}

/// An API call with fixed parameters, for which the test can compute, prove and forge responses.
trait Question {
    /// Returns the true result at a height, or `Null` if the item does not exist.
    fn truth(&self, chain: &Chain, height: Height) -> Value;
    /// Returns an honest node's response, with its proof.
    fn answer(&self, chain: &Chain) -> Option<Value>;
    /// Builds a response whose readable part matches the given proof, even if that proof is forged.
    fn retell(&self, proof: Proof) -> Option<Value>;
    /// Verifies a response as the client does, and returns the height and value if it is accepted.
    fn believed(&self, answer: &Value, light: &LightClient) -> Option<(Height, Value)>;
}

struct OfState<C>(C);
struct OfBlock<C>(C);

fn parts(answer: &Value) -> Option<Result<&Value, RpcError>> {
    match answer.get("result") {
        Some(result) => Some(Ok(result)),
        None => Some(Err(serde_json::from_value(answer.get("error")?.clone()).ok()?)),
    }
}

impl<C: StateCall + Clone> Question for OfState<C> {
    fn truth(&self, chain: &Chain, height: Height) -> Value {
        let state = chain.reader.at(height).unwrap();
        let header = &chain.reader.block(height).unwrap().unwrap().block.header;
        json!(self.0.read(&state, header.into()).unwrap())
    }

    fn answer(&self, chain: &Chain) -> Option<Value> {
        let height = self.0.options().height.height().unwrap_or(Height(TIP));
        let block = chain.reader.block(height).unwrap().unwrap().certified();
        let state = chain.reader.at(height).unwrap();
        let after = (&block.header).into();
        let (_, content) = state.prove_read(|state| self.0.read(state, after)).unwrap();
        self.retell(Proof { block, content })
    }

    fn retell(&self, proof: Proof) -> Option<Value> {
        let height = proof.block.header.height;
        let timestamp_ms = proof.block.header.timestamp_ms;
        let value = self.0.replay(&proof).ok()?;
        let proof = Some(Box::new(proof));
        Some(match value {
            Some(value) => {
                json!({ "result": StateAnswer { value, height, timestamp_ms, age_ms: 1, stale: None, proof } })
            }
            None => {
                json!({ "error": { "code": 1, "message": "", "data": { "reason": "not_found", "proof": proof } } })
            }
        })
    }

    fn believed(&self, answer: &Value, light: &LightClient) -> Option<(Height, Value)> {
        let (proof, claimed) = match parts(answer)? {
            Ok(result) => {
                let claimed = serde_json::from_value::<C::Answer>(result.clone()).ok()?;
                (claimed.proof.clone()?, Some(claimed))
            }
            Err(error) => (error.proof()?, None),
        };
        proof.verify(light).ok()?;
        let found = check_state(&self.0, claimed, &proof).ok()?;
        Some((found.height, json!(found.value)))
    }
}

impl<C: BlockCall + Clone> Question for OfBlock<C> {
    fn truth(&self, chain: &Chain, height: Height) -> Value {
        let block = chain.reader.block(height).unwrap().unwrap();
        let id = serde_json::to_value(&self.0).unwrap()["id"].clone();
        let index = block.block.transactions.iter().position(|one| json!(one.id()) == id);
        let listed = |all: Vec<_>| List::new(all).unwrap();
        let content = match C::METHOD {
            Tx::METHOD => match index {
                Some(index) => Content::Transaction(Box::new(block.prove_transaction(index as u32).unwrap())),
                None => return Value::Null,
            },
            BlockResults::METHOD => Content::Receipts(
                List::new(block.receipts.iter().cloned().map(HexEncoded).collect()).unwrap(),
            ),
            HeaderAt::METHOD => Content::Header,
            _ => Content::Transactions(listed(
                block.block.transactions.iter().cloned().map(HexEncoded).collect(),
            )),
        };
        let replayed = self.0.replay(&Proof { block: block.certified(), content });
        replayed.map_or(Value::Null, |value| json!(value))
    }

    fn answer(&self, chain: &Chain) -> Option<Value> {
        (1..=TIP).rev().find_map(|height| {
            let block = chain.reader.block(Height(height)).unwrap().unwrap();
            let transactions =
                || List::new(block.block.transactions.iter().cloned().map(HexEncoded).collect()).unwrap();
            let receipts = || List::new(block.receipts.iter().cloned().map(HexEncoded).collect()).unwrap();
            let ones = (0..block.receipts.len() as u32).filter_map(|index| block.prove_transaction(index));
            let ones = ones.map(|one| Content::Transaction(Box::new(one)));
            let contents =
                [Content::Transactions(transactions()), Content::Receipts(receipts()), Content::Header];
            contents.into_iter().chain(ones).find_map(|content| {
                let is_header = matches!(content, Content::Header);
                let fits = is_header == (C::METHOD == HeaderAt::METHOD);
                fits.then(|| self.retell(Proof { block: block.certified(), content })).flatten()
            })
        })
    }

    fn retell(&self, proof: Proof) -> Option<Value> {
        let value = self.0.replay(&proof).ok()?;
        Some(json!({ "result": BlockAnswer { value, proof: Some(Box::new(proof)) } }))
    }

    fn believed(&self, answer: &Value, light: &LightClient) -> Option<(Height, Value)> {
        let answer = serde_json::from_value::<C::Answer>(parts(answer)?.ok()?.clone()).ok()?;
        let proof = answer.proof?;
        proof.verify(light).ok()?;
        let found = check_block(&self.0, answer.value, &proof).ok()?;
        Some((found.height, json!(found.value)))
    }
}

/// Parses a method's name and parameters into a call.
fn question(method: &str, params: &Value) -> Option<Box<dyn Question>> {
    fn state<C: StateCall + Clone + 'static>(params: &Value) -> Option<Box<dyn Question>> {
        Some(Box::new(OfState(serde_json::from_value::<C>(params.clone()).ok()?)))
    }
    fn block<C: BlockCall + Clone + 'static>(params: &Value) -> Option<Box<dyn Question>> {
        Some(Box::new(OfBlock(serde_json::from_value::<C>(params.clone()).ok()?)))
    }
    match method {
        Account::METHOD => state::<Account>(params),
        Asset::METHOD => state::<Asset>(params),
        Organisation::METHOD => state::<Organisation>(params),
        Data::METHOD => state::<Data>(params),
        Document::METHOD => state::<Document>(params),
        QueryState::METHOD => state::<QueryState>(params),
        ConsensusParams::METHOD => state::<ConsensusParams>(params),
        Validators::METHOD => state::<Validators>(params),
        Block::METHOD => block::<Block>(params),
        BlockByHash::METHOD => block::<BlockByHash>(params),
        BlockResults::METHOD => block::<BlockResults>(params),
        HeaderAt::METHOD => block::<HeaderAt>(params),
        Tx::METHOD => block::<Tx>(params),
        _ => None,
    }
}

/// A request with its response, as a proof file stores them.
#[derive(Clone)]
struct Told {
    method: String,
    params: Value,
    answer: Value,
}

fn ask<C: Call>(chain: &Chain, call: &C) -> Told {
    let params = json!(call);
    let answer = question(C::METHOD, &params).unwrap().answer(chain).unwrap();
    Told { method: C::METHOD.to_owned(), params, answer }
}

/// Returns honest responses for every kind of call, at several heights.
fn truths(chain: &Chain) -> Vec<Told> {
    let mut all = Vec::new();
    for height in [At::Latest].into_iter().chain((1..=TIP).map(|height| At::Height(Height(height)))) {
        for seed in 1..=4 {
            all.push(ask(chain, &Account { height, ..Account::new(account(seed)) }.proven()));
        }
        let euro = StateKey::Balance(account(2), asset("EUR"));
        all.push(ask(chain, &Asset { height, ..Asset::new(asset("USD")) }.proven()));
        all.push(ask(
            chain,
            &Organisation { height, ..Organisation::new(OrganisationId(key(10).public().0)) }.proven(),
        ));
        all.push(ask(chain, &Data { height, ..Data::new(account(1), data("a")) }.proven()));
        all.push(ask(chain, &Document { height, ..Document::new(account(1), Digest([1; 32])) }.proven()));
        all.push(ask(chain, &QueryState { height, ..QueryState::new(HexEncoded(euro)) }.proven()));
        all.push(ask(chain, &ConsensusParams { height, ..ConsensusParams::new() }.proven()));
        all.push(ask(chain, &Validators { height, ..Validators::new(1, 3) }.proven()));
        all.push(ask(chain, &Block { height, prove: true }));
        all.push(ask(chain, &BlockResults { height, prove: true }));
        all.push(ask(chain, &HeaderAt { height, prove: true }));
        let block = chain.reader.block(height.height().unwrap_or(Height(TIP))).unwrap().unwrap();
        all.push(ask(chain, &BlockByHash { hash: block.block.hash(), prove: true }));
        all.push(ask(chain, &Tx { id: block.block.transactions[0].id(), prove: true }));
    }
    all
}

fn proof_of(answer: &Value) -> Option<Proof> {
    let proof = answer.pointer("/result/proof").or_else(|| answer.pointer("/error/data/proof"))?;
    serde_json::from_value(proof.clone()).ok()
}

/// Mutates a proof at random with parts of another one.
fn twist(chain: &Chain, random: &mut StdRng, proof: &mut Proof, other: Proof) {
    match random.random_range(0..8) {
        0 => proof.content = other.content,
        1 => proof.block = other.block,
        2 => (proof.block.commit, proof.block.path) = (other.block.commit, other.block.path),
        3 => proof.block.result = other.block.result,
        4 => proof.block.header = other.block.header,
        _ => {
            let (Content::State(entries), mut more) = (&proof.content, Vec::new()) else { return };
            let mut entries = entries.to_vec();
            if let Content::State(others) = other.content {
                more = others.to_vec();
            }
            // Add genuine proofs of absence from the same state.
            for _ in 0..random.random_range(0..4) {
                let holder = account(random.random_range(1..5));
                let none = StateKey::Balance(holder, AssetId(random.random()));
                more.push(chain.prove(&none, proof.block.header.height.max(Height(1)).min(Height(TIP))));
            }
            while entries.len() > 1 && random.random_bool(0.6) {
                entries.remove(random.random_range(0..entries.len()));
            }
            if random.random_bool(0.6) {
                entries.extend(more);
            }
            proof.content = Content::State(List::new(entries).unwrap());
        }
    }
}

/// Forges a response by mixing two honest ones.
fn lie(chain: &Chain, random: &mut StdRng, truths: &[Told]) -> Option<Told> {
    let [one, other] = [(); 2].map(|()| truths.choose(random).unwrap());
    let mut told = one.clone();
    match random.random_range(0..8) {
        0 => told.params = other.params.clone(),
        1 => told.method = other.method.clone(),
        2 => told.answer = other.answer.clone(),
        // Change only the readable part.
        3 => {
            let result = told.answer.get_mut("result")?.as_object_mut()?;
            let field = random.random_range(0..12);
            let name = result.keys().nth(field)?.clone();
            match other.answer.get("result").and_then(|other| other.get(&name)) {
                Some(value) if name != "proof" => result.insert(name, value.clone()),
                _ => result.remove(&name),
            };
        }
        _ => {
            let mut proof = proof_of(&one.answer)?;
            let other = proof_of(&other.answer)?;
            twist(chain, random, &mut proof, other);
            told.answer = question(&told.method, &told.params)?.retell(proof)?;
        }
    }
    Some(told)
}

/// Forges an account proof that omits the balances, and fills the list to its limit with proofs of absent
/// ones.
fn flood(chain: &Chain, told: &Told) -> Option<Told> {
    let mut proof = proof_of(&told.answer).filter(|proof| proof.block.header.height == Height(TIP))?;
    let holder = told.params["address"].as_str()?.parse().ok()?;
    let Content::State(entries) = &proof.content else { return None };
    let others = entries.iter().filter(|entry| !matches!(entry.key.0, StateKey::Balance(..))).cloned();
    let absent = (0..BALANCES_MAX as u64).map(|i| AssetId([i.to_le_bytes(); 4].concat().try_into().unwrap()));
    let absent = absent.map(|asset| chain.prove(&StateKey::Balance(holder, asset), Height(TIP)));
    proof.content = Content::State(List::new(others.chain(absent).collect()).unwrap());
    Some(Told { answer: question(&told.method, &told.params)?.retell(proof)?, ..told.clone() })
}

/// Removes the commit certificate from a value, because valid certificates of one block can have different
/// signers.
fn without_certificates(mut value: Value) -> Value {
    if let Some(object) = value.as_object_mut() {
        object.retain(|name, _| !matches!(name.as_str(), "commit" | "path"));
    }
    value
}

#[test]
fn whatever_is_called_proven_is_true() {
    let chain = Chain::new();
    let light = chain.light();
    let genesis = chain.genesis.to_json().unwrap();
    let truths = truths(&chain);
    let believed = Cell::new(0);
    let check = |told: &Told, by: &str, height: Height, value: Value| {
        let truth = question(&told.method, &told.params).unwrap().truth(&chain, height);
        let value = without_certificates(value);
        let truth = without_certificates(truth);
        assert_eq!(value, truth, "{by} believes {} {} at height {height}", told.method, told.params);
        believed.set(believed.get() + 1);
    };
    let verify_file = |told: &Told| {
        let question = question(&told.method, &told.params);
        if let Some((height, value)) = question.and_then(|question| question.believed(&told.answer, &light)) {
            check(told, "the client", height, value);
        }
        let answer = match parts(&told.answer).unwrap() {
            Ok(result) => Ok(result.clone()),
            Err(error) => Err(error),
        };
        let mut saved = SavedProof::new(&told.method, told.params.clone(), answer);
        saved.add_ends(chain.ends.clone());
        let result: Value = crate::verify_file(json!(saved).to_string().as_bytes(), genesis.as_bytes());
        if result["valid"] == true {
            check(told, "the verifier", Height(result["height"].as_u64().unwrap()), result["value"].clone());
        }
    };
    truths.iter().for_each(verify_file);
    assert_eq!(believed.get(), 2 * truths.len(), "the truth is believed by both");

    truths.iter().filter_map(|told| flood(&chain, told)).for_each(|lie| verify_file(&lie));
    let lies = std::env::var("QUORATE_LIES").map_or(LIES, |text| text.parse().unwrap());
    let mut random = StdRng::seed_from_u64(23);
    let mut told = 0;
    believed.set(0);
    while told < lies {
        if let Some(lie) = lie(&chain, &mut random, &truths) {
            verify_file(&lie);
            told += 1;
        }
    }
    println!("{told} were told; {} answers were believed, all true", believed.get());
    assert!(believed.get() < told, "most of them are no truth");
}
