//! Tests rare cases of disaster recovery (starting a new chain after a quorum is lost), constructed with
//! well-known keys: the old chain's last blocks are only prepared, and change the validator set.
//!
//! The old chain came from a disaster recovery itself, with `QUORATE_ACCOUNTS` accounts.

use crate::chain::{Chain, client};
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{command, text};
use crate::wallet::Wallet;
use quorate_consensus::disaster_recovery::{FinalMessage, FinalStatement};
use quorate_consensus::{DurableState, EpochContext, SealedBlock};
use quorate_genesis::{Genesis, Inheritance, Predecessor};
use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_types::certificate::{PrepareVote, ValidatorSignature};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::Domain;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, StateKey, StateValue};
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::{
    AccountId, Amount, ChainId, Epoch, Height, PreparedCertificate, TimestampMs, ValidatorIndex,
    ValidatorSet, View,
};
use std::fs::{self, File};
use std::io::BufWriter;
use std::path::Path;
use std::time::Instant;

const BEGINS: TimestampMs = TimestampMs(1_700_000_000_000);

fn account(number: u64) -> AccountId {
    AccountId(*blake3::hash(&number.to_le_bytes()).as_bytes())
}

/// Writes the genesis document and state of a chain with four validators, on which each account has a balance
/// of 10.
fn old_chain(home: &Path, accounts: impl Iterator<Item = AccountId>) -> GenesisState {
    let entry = |id| {
        (StateKey::Account(id), StateValue::Account(Account { balance: Amount(10), ..Account::default() }))
    };
    let chain = ChainId([1; 32]);
    let set = ValidatorSet::new(vec![card(9, 9).validator]).unwrap();
    let first =
        GenesisState::new(chain, TimestampMs(1), set, Parameters::default(), accounts.map(entry).collect());
    let before = Predecessor {
        chain,
        name: Text::new("first").unwrap(),
        height: Height::ZERO,
        block: chain.genesis_block(),
        result: first.result().unwrap(),
        entries: first.entries.len() as u64,
        rules: 1,
        sealed_by: List::default(),
        seals_needed: 1,
        liars: 0,
    };
    let inheritance = Inheritance::new(&before, first.entries).unwrap();
    let cards = (0..4).map(|member| card(member, member)).collect();
    let genesis = Genesis::succeed(cards, before, Parameters::default(), "<b>second", BEGINS).unwrap();
    fs::create_dir_all(home).unwrap();
    fs::write(home.join("genesis.json"), genesis.to_json().unwrap()).unwrap();
    inheritance.write(BufWriter::new(File::create(home.join("genesis.state")).unwrap())).unwrap();
    genesis.inherit(inheritance).unwrap()
}

/// Builds the last blocks of the chain that disaster recovery replaces. The node `ahead` commits a payment,
/// and then the replacement of validator 1 by 4. The signed statements that validators 0, 1 and 4 make for
/// the recovery report both blocks as prepared at most.
fn seal_too_late(folder: &Path, state: &GenesisState, payer: &mut Wallet) {
    let chain = state.chain;
    let mut ledger = LedgerOptions::default().open(&folder.join("ahead/data"), state).unwrap().ledger;
    let tip = ledger.tip().clone();
    let context = EpochContext {
        chain,
        epoch: Epoch::ZERO,
        set: tip.validators,
        start_height: tip.height,
        start_block: tip.block,
        start_result: tip.result.hash(),
    };
    let payment = next_block(&ledger, vec![payer.transfer(account(1), 3)]);
    commit(&mut ledger, &payment, &[0, 2, 3]).unwrap();
    let change =
        block_by(&ledger, &payer.key, change_seat(chain, &context.set, Some(1), Some((4, 4)), BEGINS));
    commit(&mut ledger, &change, &[0, 2, 3]).unwrap();
    let vote = PrepareVote { epoch: Epoch::ZERO, view: View::ZERO, height: Height(2), block: change.hash() };
    let sign = |seat| ValidatorSignature {
        validator: ValidatorIndex(seat),
        signature: consensus_key(seat).sign(Domain::Prepare, chain, &vote),
    };
    let prepared = PreparedCertificate { vote, signatures: List::new([0, 2, 3].map(sign).into()).unwrap() };
    let blocks = [payment, change].map(|block| SealedBlock::new(block).unwrap());
    for (key, highest_prepared, blocks) in [(0, Some(prepared), &blocks[..]), (1, None, &[]), (4, None, &[])]
    {
        let record = DurableState { highest_prepared, ..DurableState::default() };
        let sign = |claims: &_| consensus_key(key).sign(Domain::ViewChange, chain, claims);
        let word = FinalMessage::sign(&context, None, &record, consensus_key(key).public(), sign).unwrap();
        let seal = FinalStatement {
            chain,
            words: List::new(vec![word]).unwrap(),
            blocks: List::new(blocks.to_vec()).unwrap(),
        };
        fs::write(folder.join(format!("{key}.seal")), seal.to_bytes()).unwrap();
    }
}

#[test]
fn r49_a_change_that_only_the_dead_saw_needs_seals_of_the_next_set() {
    // The devnet only provides a directory and ports.
    let mut devnet = Devnet::start(1);
    devnet.stop();
    let folder = devnet.beside("");
    let rpc = devnet.spare_port(0);
    let p2p = devnet.spare_port(1);
    let accounts = std::env::var("QUORATE_ACCOUNTS").map_or(2_500, |text| text.parse().unwrap());
    let state =
        old_chain(&folder.join("old"), (1..accounts).map(account).chain([identity_key(50).public().into()]));
    let mut payer = Wallet::new(identity_key(50), state.chain);
    seal_too_late(&folder, &state, &mut payer);
    let run = |line: &str, succeeds: bool, says: &str| {
        let begun = Instant::now();
        let output = command().current_dir(&folder).args(line.split(' ')).output().unwrap();
        assert!(
            output.status.success() == succeeds && text(&output).contains(says),
            "{line}: {}",
            text(&output)
        );
        println!("{:.1?}: {line}", begun.elapsed());
    };
    run(&format!("keys new --home new --name heir --address 127.0.0.1:{p2p}"), true, "heir");
    let make = "genesis succeed new/card.json --old old --out new/genesis.json 0.seal 1.seal";
    run(make, false, "1 of the 4 validators of epoch 1 provided one");
    run(&format!("{make} 4.seal"), true, &format!("{accounts}, holding"));
    // A member with the certificates derives the same document, without final statements from the epoch that
    // they end.
    run("genesis check new/genesis.json 0.seal 4.seal ahead --old old", true, "validator-0, validator-4");

    let config = format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n");
    fs::write(folder.join("new/config.toml"), config).unwrap();
    let begun = Instant::now();
    let _node = Node::start(&folder.join("new"));
    let chain =
        Chain { genesis: Genesis::load(&folder.join("new/genesis.json")).unwrap(), nodes: vec![client(rpc)] };
    chain.wait_until_voting();
    println!(
        "{:.1?}: the node votes; {} bytes of state",
        begun.elapsed(),
        fs::metadata(folder.join("new/genesis.state")).unwrap().len()
    );
    payer.chain = chain.genesis.chain_id();
    payer.ask_nonce(&chain.nodes[0]);
    chain.transfer(0, &mut payer, account(1), 7);
    assert_eq!(chain.sum_of_balances(0, &[account(1)]), 20);
    let page = |path| {
        ureq::get(format!("http://127.0.0.1:{rpc}/explorer/before{path}"))
            .call()
            .unwrap()
            .body_mut()
            .read_to_string()
            .unwrap()
    };
    assert!(page("").contains("&lt;b&gt;second") && page("/blocks/1").contains("✓ success"));
}
