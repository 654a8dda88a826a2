//! Creates the directories of four validators with a long chain, much faster than a network could.
//! `tests/hosts/bases.py` runs them. The ledger, state snapshots, pruning and certificates are real, but the
//! transactions' signatures are not.

use crate::Outcome;
use quorate_consensus::{DurableState, Record};
use quorate_genesis::{Genesis, GenesisAccount, HotKeys, KeyFile, KeyKind, member};
use quorate_journal::{FsDisk, Journal, Options};
use quorate_ledger::fixture::{commit_vote, next_block};
use quorate_ledger::{IndexLevel, Ledger, LedgerOptions, Upkeep, UpkeepOptions};
use quorate_types::certificate::{CommitCertificate, ValidatorSignature};
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::crypto::{Domain, SecretKey, check_registrable};
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::StateKey;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Instruction, Nonce, PublicKey, Signature, TimestampMs, Transaction,
    TransactionBody, ValidatorIndex,
};
use std::fs;
use std::ops::ControlFlow;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The account that funds all new accounts.
const BANK: AccountId = AccountId([1; 32]);
const TRANSFERS_A_BLOCK: usize = 2_000;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Parent directory of the validators' directories.
    #[arg(long)]
    dir: PathBuf,
    /// First port. Validator I listens for peers on this port + 2 I + 1.
    #[arg(long)]
    base_port: u16,
    /// Number of accounts to create first.
    #[arg(long)]
    accounts: usize,
    /// Number of blocks in which the accounts are created.
    #[arg(long)]
    blocks: usize,
    /// Number of transfers between the accounts afterwards.
    #[arg(long, default_value_t = 0)]
    transfers: usize,
    /// Number of recent blocks to keep when pruning, as in the node setting of this name.
    #[arg(long)]
    retain_blocks: Option<u64>,
    /// Distance between state snapshots in bytes, as in the node setting of this name.
    #[arg(long)]
    base_distance_bytes: Option<u64>,
    /// The ledger's index level, as in the node setting of this name.
    #[arg(long, default_value = "full")]
    index: IndexLevel,
}

/// Creates the validators' keys and genesis document. Returns the document and the consensus keys of a
/// quorum.
fn found(dir: &Path, base_port: u16) -> Outcome<(Genesis, Vec<SecretKey>)> {
    let homes: Vec<_> = (0..4).map(|index| dir.join(format!("validator-{index}"))).collect();
    let mut cards = Vec::new();
    let mut keys = Vec::new();
    let mut rich = vec![BANK];
    for (index, home) in (0..).zip(&homes) {
        let address = format!("127.0.0.1:{}", base_port + 2 * index + 1);
        cards.push(member::create(home, &format!("validator-{index}"), &address, None)?);
        keys.push(KeyFile::load(&KeyKind::Consensus.path(home), KeyKind::Consensus)?.into_secret());
    }
    fs::create_dir_all(dir.join("accounts"))?;
    for name in ["demo-1.json", "demo-2.json"] {
        let key = KeyFile::generate(KeyKind::Account);
        key.write_new(&dir.join("accounts").join(name))?;
        rich.push(key.secret().public().into());
    }
    let accounts = rich.into_iter().map(|id| GenesisAccount::member(id, Amount(1 << 50))).collect();
    let parameters = Parameters { account_state_bytes_max: 1 << 40, ..Parameters::default() };
    let genesis = Genesis::merge(cards, accounts, parameters, "grown", TimestampMs(1_700_000_000_000))?;
    for home in homes.iter().map(PathBuf::as_path).chain([dir]) {
        fs::write(home.join("genesis.json"), genesis.to_json()?)?;
    }
    keys.sort_by_key(|key| genesis.validator_set().index_of(key.public()));
    keys.pop();
    Ok((genesis, keys))
}

fn pay(
    chain: ChainId,
    from: AccountId,
    nonce: usize,
    to: &[AccountId],
    amount: u128,
) -> Outcome<Transaction> {
    let step = |to: &AccountId| Instruction::Transfer {
        to: *to,
        asset: AssetId::NATIVE,
        amount: Amount(amount),
        memo: Bytes::default(),
    };
    let body = TransactionBody::new(chain, from, Nonce(nonce as u64), to.iter().map(step).collect())?;
    Ok(Transaction::with_signatures(body, vec![(PublicKey(from.0), Signature([1; 64]))])?)
}

fn commit(ledger: &mut Ledger, keys: &[SecretKey], transactions: Vec<Transaction>) -> Outcome<()> {
    let mut block = next_block(ledger, transactions);
    block.header.timestamp_ms.0 += 999;
    let vote = commit_vote(&block.header, ledger.execute(&block)?.hash());
    let chain = ledger.reader().chain();
    let sign = |(seat, key): (u16, &SecretKey)| ValidatorSignature {
        validator: ValidatorIndex(seat),
        signature: key.sign(Domain::Commit, chain, &vote),
    };
    let certificate = CommitCertificate::new(vote, List::new((0..).zip(keys).map(sign).collect())?);
    let committed = ledger.settle(block.hash(), List::default(), certificate)?;
    let failed = committed.receipts.iter().find(|receipt| receipt.status != ReceiptStatus::Success);
    failed.map_or(Ok(()), |receipt| Err(format!("{receipt:?}").into()))
}

/// Writes the Commit vote for the highest block into each validator's vote log (its double-sign protection).
/// A validator that finds its signature in that block's certificate but not in its log would treat the log as
/// lost (R47).
fn record_vote(dir: &Path, tip: &CommitCertificate) -> Outcome<()> {
    let state = DurableState { commits: [(tip.height, tip.vote())].into(), ..DurableState::default() };
    for index in 0..4 {
        let keys = HotKeys::all(&dir.join(format!("validator-{index}")))?.remove(0);
        let (mut votes, _) =
            Journal::open(Arc::new(FsDisk), &keys.files().record(), keys.files().owner(), Options::votes())?;
        votes.append(1, &encode(&Record::Snapshot(Box::new(state.clone()))))?;
        votes.sync()?;
    }
    Ok(())
}

/// Returns the total size in MiB of the files directly in a directory.
fn mebibytes(folder: &Path) -> u64 {
    let files = fs::read_dir(folder).into_iter().flatten().filter_map(|file| file.ok()?.metadata().ok());
    files.map(|file| file.blocks() * 512).sum::<u64>() >> 20
}

pub(crate) fn run(arguments: &Arguments) -> Outcome<()> {
    let (genesis, keys) = found(&arguments.dir, arguments.base_port)?;
    let data = arguments.dir.join("validator-0/data");
    let chain = genesis.chain_id();
    let state = Arc::new(genesis.to_state());
    let mut ledger =
        LedgerOptions { index: arguments.index, ..LedgerOptions::default() }.open(&data, &state)?.ledger;
    let mut options = UpkeepOptions::default();
    options.retain_blocks = arguments.retain_blocks;
    options.distance_bytes = arguments.base_distance_bytes.unwrap_or(options.distance_bytes);
    let mut upkeep = Upkeep::new(&ledger, state, options);
    let mut go_on = || ControlFlow::Continue(());
    let count = arguments.accounts;
    let drawn = (0u64..).map(|number| PublicKey(blake3::hash(&number.to_le_bytes()).into()));
    let mut accounts: Vec<_> =
        drawn.filter(|key| check_registrable(*key).is_ok()).map(AccountId::from).take(count).collect();
    // Millions of accounts are created in the store's key order, which is several times faster.
    if count > 2_000_000 {
        accounts.sort_by_cached_key(|id| StateKey::Account(*id).hash());
    }
    let mut nonces = 0..;
    for made in accounts.chunks(count.div_ceil(arguments.blocks)) {
        let paid = made.chunks(50).zip(&mut nonces).map(|(to, nonce)| pay(chain, BANK, nonce, to, 1_000));
        commit(&mut ledger, &keys, paid.collect::<Outcome<_>>()?)?;
    }
    for first in (0..arguments.transfers).step_by(TRANSFERS_A_BLOCK) {
        let done = first + TRANSFERS_A_BLOCK;
        let paid = (first..done)
            .map(|at| pay(chain, accounts[at % count], at / count, &[accounts[at * 7_919 % count]], 1));
        commit(&mut ledger, &keys, paid.collect::<Outcome<_>>()?)?;
        upkeep.step(&mut go_on)?;
        if done.is_multiple_of(1_000_000) {
            let [journal, bases, store, blobs] =
                ["journal/chain", "journal/chain/bases", "state/sled", "state/sled/blobs"]
                    .map(|part| mebibytes(&data.join(part)));
            let kept = ledger.tip().height.next().0 - ledger.reader().first_block().0;
            println!(
                "{done} transfers, {kept} blocks kept: journal {journal} MiB, bases {bases}, store {}",
                store + blobs
            );
        }
    }
    ledger.checkpoint()?;
    while upkeep.step(&mut go_on)? {}
    record_vote(&arguments.dir, ledger.tip().certificate.as_ref().ok_or("there is no block")?)
}
