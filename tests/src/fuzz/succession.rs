//! Fuzz target for the files that operators exchange to start a new chain after losing a quorum (disaster
//! recovery): each surviving validator's signed statement of its last block, and the old chain's last state
//! and history.

use quorate_consensus::disaster_recovery::{FinalMessage, FinalStatement, Survivors};
use quorate_consensus::{CommittedTip, DurableState, EpochContext, SealedBlock};
use quorate_genesis::{Genesis, GenesisAccount, Inheritance, Predecessor};
use quorate_journal::MemDisk;
use quorate_ledger::MemoryStore;
use quorate_ledger::fixture::{block_by, commit, without_threads};
use quorate_ledger::tools::{History, LastBlock, PastBlock, end, write_history};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::{Domain, strict};
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::{Amount, Height, Instruction, TimestampMs};
use std::io::{Read, Write};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::{Arc, LazyLock};

/// A test chain that ended with its first block, and the valid files from which disaster recovery starts a
/// new chain.
struct Genuine {
    at_genesis: Survivors,
    predecessor: Predecessor,
    block: PastBlock,
    /// The valid files of a disaster recovery: a validator's signed statement of its last block, the old
    /// chain's state and history, and the new chain's genesis document.
    files: [Vec<u8>; 4],
}

static GENUINE: LazyLock<Genuine> = LazyLock::new(|| {
    let key = identity_key(9);
    let go_on = &mut |_, _, _| ControlFlow::Continue(());
    let accounts = vec![GenesisAccount::member(key.public().into(), Amount(5))];
    let state = Genesis::merge(vec![card(0, 0)], accounts, Parameters::default(), "old", TimestampMs(1))
        .unwrap()
        .to_state();
    let opened = without_threads().open_with(
        Arc::new(MemDisk::new(1)),
        Path::new("chain"),
        Box::new(MemoryStore::default()),
        &state,
    );
    let chain = state.chain;
    let mut ledger = opened.unwrap().ledger;
    let tip = ledger.tip().clone();
    let height = tip.height;
    let block = tip.block;
    let result = tip.result.hash();
    let context = EpochContext {
        chain,
        epoch: tip.epoch,
        set: tip.validators,
        start_height: height,
        start_block: block,
        start_result: result,
    };
    let at_genesis = Survivors::new(
        context.clone(),
        &CommittedTip { height, block, result, timestamp_ms: tip.timestamp_ms, certificate: None },
    );
    let block = block_by(&ledger, &key, Instruction::RequireHeightBelow { height: Height(9) });
    let mut end = end(&mut ledger, [&block], go_on).unwrap();
    let committed = commit(&mut ledger, &block, &[0]).unwrap();
    let predecessor = Predecessor {
        chain,
        name: Text::new("old").unwrap(),
        height: Height(1),
        block: block.hash(),
        result: committed.result,
        entries: end.entries.len() as u64,
        rules: 2,
        sealed_by: List::default(),
        seals_needed: 1,
        liars: 0,
    };
    let key = consensus_key(0);
    let record = DurableState::default();
    let sign = |claims: &_| key.sign(Domain::ViewChange, chain, claims);
    let word = FinalMessage::sign(&context, Some(&committed.certificate), &record, key.public(), sign);
    let seal = FinalStatement {
        chain,
        words: List::new(vec![word.unwrap()]).unwrap(),
        blocks: List::new(vec![SealedBlock::new(block).unwrap()]).unwrap(),
    };
    let mut state = Vec::new();
    let mut history = Vec::new();
    let mut file = tempfile::tempfile().unwrap();
    Inheritance::new(&predecessor, end.entries).unwrap().write(&mut state).unwrap();
    write_history(&ledger.reader(), &[], &file, go_on).unwrap();
    file.read_to_end(&mut history).unwrap();
    let document =
        Genesis::succeed(vec![card(1, 1)], predecessor.clone(), Parameters::default(), "new", TimestampMs(9));
    let files = [seal.to_bytes(), state, history, document.unwrap().to_json().unwrap().into_bytes()];
    Genuine { at_genesis, predecessor, block: end.blocks.remove(0), files }
});

pub(super) fn seeds() -> Vec<Vec<u8>> {
    (0..).zip(&GENUINE.files).map(|(kind, file)| [&[kind], &file[..]].concat()).collect()
}

/// Fuzzes one kind of disaster recovery file, selected by the first byte: a validator's signed statement of
/// its last block, the old chain's state or history, or the new chain's genesis document. Exactly the genuine
/// files must be accepted.
pub fn succession(data: &[u8]) {
    let Some((kind, bytes)) = data.split_first() else { return };
    let Genuine { at_genesis, predecessor, block, files } = &*GENUINE;
    let is_genuine = bytes == files[usize::from(kind % 4)];
    match kind % 4 {
        0 => {
            let mut survivors = at_genesis.clone();
            let seal = FinalStatement::from_bytes(bytes).inspect(|seal| assert_eq!(seal.to_bytes(), bytes));
            match seal.and_then(|seal| survivors.add(&seal, strict)).and_then(|()| survivors.ending()) {
                Ok(ending) => {
                    assert_eq!(ending.blocks.last().map(SealedBlock::hash), Some(predecessor.block))
                }
                Err(_) => assert!(!is_genuine),
            }
        }
        1 => assert_eq!(Inheritance::read(predecessor, bytes).is_ok(), is_genuine),
        2 => {
            let mut file = tempfile::tempfile().unwrap();
            file.write_all(bytes).unwrap();
            let Predecessor { chain, height, result, .. } = *predecessor;
            let history = History::open(
                file,
                LastBlock { chain, height, block: predecessor.block, result: result.hash() },
            );
            match history.and_then(|history| history.find(block.block.transactions[0].id().0)) {
                Ok(Some(found)) => assert_eq!(found, *block),
                _ => assert!(!is_genuine),
            }
        }
        _ => super::documents::genesis_document(bytes),
    }
}
