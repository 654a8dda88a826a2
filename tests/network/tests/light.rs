//! Tests light clients against a long-range attack: the validator set changes on a real network, and an
//! attacker then signs with the old epoch's keys.

use crate::devnet::Devnet;
use crate::program::{assert_says, command, fail, succeed};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::block::{BlockAnswer, HeaderView};
use quorate_rpc_client::types::state::Validators;
use quorate_types::certificate::ValidatorSignature;
use quorate_types::codec::List;
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::instruction::fixture::agreed;
use quorate_types::proof::{Proof, TrustedCheckpoint};
use quorate_types::validator::{Validator, ValidatorSetChange};
use quorate_types::{ChainId, Height, TransactionBody, ValidatorIndex};
use serde_json::{Value, json};

/// The paths of genuine and forged proof files, and the trusted checkpoint (validator set hash) of epoch 1.
pub(crate) struct Theft {
    pub(crate) genesis: String,
    /// Path of a genuine proof from epoch 0.
    pub(crate) old: String,
    /// Path of a genuine proof from epoch 1.
    pub(crate) new: String,
    /// Path of a proof of a block at height 1,000, forged with the keys of epoch 0.
    pub(crate) forged: String,
    pub(crate) pin: String,
}

impl Theft {
    /// Removes validator 1 from a new devnet of four, and writes genuine proofs from before and after that
    /// change, and one forged with the old keys.
    pub(crate) fn on(devnet: &Devnet) -> Self {
        let chain = devnet.chain();
        let mut wallet = devnet.wallets().remove(0);
        let node = &chain.nodes[0];
        let set = chain.genesis.validator_set();
        let id = chain.genesis.chain_id();
        let key = |kind: KeyKind, index| {
            KeyFile::load(&kind.path(&devnet.home(index)), kind).unwrap().into_secret()
        };
        let stolen = [0, 1, 2, 3].map(|index| key(KeyKind::Consensus, index));
        let write = |name: &str, saved: &SavedProof| {
            std::fs::write(devnet.beside(name), json!(saved).to_string()).unwrap();
            devnet.beside(name).display().to_string()
        };
        chain.wait_until_voting();
        node.broadcast_tx_commit(&wallet.transfer(wallet.address(), 1)).unwrap();
        let old = node.save_proof("header", json!({})).unwrap();

        let change = ValidatorSetChange { leaves: Some(set.validators()[1].identity), card: None };
        let identity = |seat: &Validator| {
            key(KeyKind::Identity, set.find_by_identity(seat.identity).unwrap().0.0.into())
        };
        let change = agreed(id, set, change, chain.status(0).timestamp_ms, identity, None);
        let body = TransactionBody::new(id, wallet.address(), wallet.nonce, vec![change]).unwrap();
        let end = node.broadcast_tx_commit(&wallet.sign(body)).unwrap().height;
        chain.wait_for_height(end.next());
        let next = node.ask(&Validators::default()).unwrap().value;
        Self {
            genesis: devnet.dir().join("genesis.json").display().to_string(),
            old: write("old.proof", &old),
            new: write("new.proof", &node.save_proof("header", json!({})).unwrap()),
            forged: write("forged.proof", &forge(old.proof().unwrap(), id, &stolen)),
            pin: TrustedCheckpoint { epoch: next.epoch, set: next.set_hash }.to_string(),
        }
    }
}

fn forge(mut proof: Proof, chain: ChainId, keys: &[SecretKey]) -> SavedProof {
    let block = &mut proof.block;
    block.header.height = Height(1_000);
    (block.commit.height, block.commit.block_hash) = (block.header.height, block.header.hash());
    let signatures = (0..).map(ValidatorIndex).zip(keys).map(|(validator, key)| ValidatorSignature {
        validator,
        signature: key.sign(Domain::Commit, chain, &block.commit.vote()),
    });
    block.commit.signatures = List::new(signatures.collect()).unwrap();
    let answer = BlockAnswer { value: HeaderView::from(&proof.block), proof: Some(Box::new(proof)) };
    SavedProof::new("header", json!({}), Ok(json!(answer)))
}

#[test]
fn the_commands_follow_a_change_keep_it_and_show_a_fork() {
    let mut devnet = Devnet::start(4);
    let Theft { genesis, old, new, forged, pin } = &Theft::on(&devnet);
    let url = &devnet.manifest().validators[0].rpc;
    let [known, offline] =
        &["known.json", "offline.json"].map(|name| devnet.beside(name).display().to_string());
    let first = &format!("0:{}", devnet.chain().genesis.validator_set().hash());
    let wrong = &format!("1:{}", "ab".repeat(32));
    let query = |trust| ["query", "validators", "--rpc", url, "--genesis", genesis, "--trust", trust];
    assert_says(&succeed(&query(pin)), &[pin]);
    assert_says(&fail(&query(wrong)), &["but the trusted checkpoint has"]);
    assert_says(&succeed(&query(known)), &[pin]);
    assert_says(&succeed(&["query", "epochs", "--rpc", url]), &["validator-1 left in block"]);
    let latest = succeed(&["query", "block", "--rpc", url]);
    assert!(latest.contains("validator-") && !latest.contains("validator-1"), "{latest}");
    assert_says(
        &succeed(&["query", "block", "1", "--rpc", url, "--genesis", genesis, "--trust", known]),
        &["proven for height 1,"],
    );
    devnet.stop();

    let verify = |file, trust| ["proof", "verify", file, "--genesis", genesis, "--trust", trust];
    assert_says(&fail(&verify(forged, offline)), &["cannot read"]);
    assert_says(
        &succeed(&[&verify(forged, offline)[..], &["--trust", first]].concat()),
        &["proven for height 1000"],
    );
    assert_says(&fail(&verify(forged, pin)), &["before the trusted checkpoint in epoch 1"]);
    assert_says(&fail(&verify(new, wrong)), &["but the trusted checkpoint has"]);
    succeed(&verify(new, pin));
    succeed(&verify(new, offline));
    assert_says(&fail(&verify(forged, offline)), &["there is a fork"]);
    // Without a file of --trust the evidence goes into the working folder.
    let against = [&verify(forged, first)[..], &["--against", new]].concat();
    let compared = command().current_dir(devnet.beside("")).args(against).output().unwrap();
    assert_eq!(compared.status.code(), Some(1));
    assert_says(&String::from_utf8_lossy(&compared.stderr), &["there is a fork"]);
    assert_says(&succeed(&verify(old, known)), &["Epoch 0, whose validators signed this proof, has ended"]);
    let refused: Value =
        serde_json::from_str(&fail(&[&verify(forged, known)[..], &["--json"]].concat())).unwrap();
    let evidence = refused["error"]["evidence"].as_str().unwrap();
    let checked = succeed(&["proof", "verify", evidence, "--genesis", genesis]);
    assert!(checked.matches("consensus key").count() >= 3, "a quorum has signed both: {checked}");
}
