//! Runs the manual's Rust examples that embed a node or implement a service. `tests/network/tests/manual.rs` has the others, and
//! checks that these copies match the manual.

#[allow(dead_code, reason = "this program has its own main")]
#[path = "../../examples/key_value.rs"]
mod key_value;

use key_value::KeyValue;
use quorate::service::{AccountId, Amount, AssetId, Operation, Payment};
use quorate_config::NodeConfig;
use quorate_engine::{Node, Options};
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_ledger::{BlockExecutor, BlockWithChanges, NativeExecutor, ParentState};
use quorate_types::crypto::SecretKey;
use quorate_types::execution::Executed;
use quorate_types::state::StateError;
use quorate_types::{Block, ChainId, Height, Instruction, Nonce, Transaction, TransactionBody};
use std::error::Error;
use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

const SHOP: &str = "quorate16qlx2rrewfsecvd28z67kyp82wzlaq062dtvf6u98enqwtus4v7qdh92d7";

#[rustfmt::skip]
#[test]
fn the_service_is_deterministic() {
    let caller = quorate::service::AccountId([1; 32]);
    let operations = ["put a 1", "cas a 1 2", "get a"].map(|text| Operation::new(caller, text.as_bytes()));
    let replies = quorate::service::check_determinism(|| KeyValue, &operations).unwrap();
    assert_eq!(replies[2], Ok(b"2".to_vec()));
}

#[rustfmt::skip]
fn take_payment(operation: &Operation<'_>) -> Result<(), quorate::service::Error> {
    // SHOP is the shop's address, such as "quorate1…".
    let shop: AccountId = SHOP.parse().map_err(|_| "the shop's address is invalid")?;
    let payment = operation.payment.ok_or("pay first")?;
    if payment.to != shop || payment.asset != AssetId::NATIVE || payment.amount != Amount(500) {
        return Err("the price is 500 of the smallest unit".into());
    }
    Ok(())
}

#[test]
fn a_service_takes_only_its_price() {
    let mut operation = Operation::new(AccountId([1; 32]), b"buy");
    assert_eq!(take_payment(&operation), Err("pay first".into()));
    for (amount, is_accepted) in [(499, false), (500, true)] {
        operation.payment = Some(Payment::new(SHOP.parse().unwrap(), AssetId::NATIVE, Amount(amount)));
        assert_eq!(take_payment(&operation).is_ok(), is_accepted);
    }
}

/// Creates the directory of a chain's only validator, and returns two transfers for that chain.
fn create_chain(home: &Path) -> [Transaction; 2] {
    let key = SecretKey::generate();
    let validators = vec![member::create(home, "solo", "127.0.0.1:26601", None).unwrap()];
    let accounts = [key.public().into(), SHOP.parse().unwrap()];
    let accounts = accounts.map(|account| GenesisAccount::member(account, Amount(100))).into();
    let now = quorate_platform::clock::now();
    let genesis = Genesis::merge(validators, accounts, Default::default(), "manual", now).unwrap();
    fs::write(home.join("genesis.json"), genesis.to_json().unwrap()).unwrap();
    fs::write(home.join("config.toml"), "rpc_listen='127.0.0.1:0'\np2p_listen='127.0.0.1:0'").unwrap();
    [0, 1].map(|nonce| transfer(genesis.chain_id(), &key, Nonce(nonce)))
}

fn transfer(chain: ChainId, key: &SecretKey, nonce: Nonce) -> Transaction {
    let to = SHOP.parse().unwrap();
    let transfer =
        Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo: Default::default() };
    let body = TransactionBody::new(chain, key.public().into(), nonce, vec![transfer]).unwrap();
    Transaction::sign(body, chain, &[key]).unwrap()
}

#[tokio::test]
async fn an_embedded_node_starts_accepts_a_transaction_and_stops() -> Result<(), Box<dyn Error>> {
    let directory = tempfile::tempdir()?;
    let home = directory.path();
    let [transaction, _] = create_chain(home);

    let node = Node::start(NodeConfig::from_home(home)?).await?;
    println!("API on {}", node.rpc_address());
    node.submit(transaction).await?;
    node.stop().await?;

    // The directory can be opened again.
    Ok(Node::start(NodeConfig::from_home(home)?).await?.stop().await?)
}

static HAS_EXECUTED: AtomicBool = AtomicBool::new(false);

#[derive(Debug)]
struct MyExecutor;

impl BlockExecutor for MyExecutor {
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        HAS_EXECUTED.store(true, Ordering::Relaxed);
        NativeExecutor.execute(state, block)
    }
}

/// A database with room for the first block only.
struct Database;

impl Database {
    async fn store(&self, block: &BlockWithChanges) -> Result<(), &'static str> {
        if block.height() == Height(1) { Ok(()) } else { Err("the database is full") }
    }
}

async fn index(node: &Node, database: Database) -> Result<(), Box<dyn Error>> {
    let mut blocks = node.subscribe("my-indexer", Height(1)).await?;
    loop {
        let block = blocks.next().await?;
        database.store(&block).await?;
        blocks.acknowledge(block.height())?;
    }
}

#[tokio::test]
async fn an_own_executor_runs_blocks_and_a_consumer_resumes() -> Result<(), Box<dyn Error>> {
    let home = tempfile::tempdir()?;
    let transactions = create_chain(home.path());
    let config = NodeConfig::from_home(home.path())?;

    let options = Options::default().executor(Arc::new(MyExecutor));
    let node = Node::start_with(config, options).await?;

    let mut blocks = node.blocks(Height(1));
    for transaction in transactions {
        node.submit(transaction).await?;
        blocks.next().await?;
    }
    assert!(HAS_EXECUTED.load(Ordering::Relaxed));

    assert_eq!(index(&node, Database).await.unwrap_err().to_string(), "the database is full");
    let resumed = node.subscribe("my-indexer", Height(1)).await?.next().await?;
    assert_eq!(resumed.height(), Height(2));
    Ok(node.stop().await?)
}
