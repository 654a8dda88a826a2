//! Tests of an embedded node through its public handle.

use super::*;
use crate::lifecycle::main_loop::Running;
use crate::runtime::clock::now;
use crate::test_support::{PATIENCE, until};
use quorate_config::ConfigFile;
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_ledger::{BlockExecutor, BlockWithChanges, NativeExecutor, ParentState, StreamError};
use quorate_rpc_client::Client;
use quorate_types::crypto::SecretKey;
use quorate_types::execution::Executed;
use quorate_types::parameters::Parameters;
use quorate_types::state::{StateError, StateKey, StateValue};
use quorate_types::{AccountId, Amount, AssetId, Block, Instruction, Nonce, TransactionBody};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

const BALANCE: Amount = Amount(1_000_000);

fn key(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number; 32])
}

fn account(number: u8) -> AccountId {
    key(number).public().into()
}

/// The home directory of a chain with one validator and two accounts.
struct Home(TempDir);

impl Home {
    fn new() -> Self {
        let home = tempfile::tempdir().unwrap();
        let descriptor = member::create(home.path(), "solo", "127.0.0.1:1", None).unwrap();
        let accounts = [1, 2].map(|number| GenesisAccount::member(account(number), BALANCE));
        let genesis =
            Genesis::merge(vec![descriptor], accounts.into(), Parameters::default(), "test", now()).unwrap();
        std::fs::write(home.path().join("genesis.json"), genesis.to_json().unwrap()).unwrap();
        Self(home)
    }

    fn config(&self, change: impl FnOnce(&mut ConfigFile)) -> NodeConfig {
        let mut settings = ConfigFile::default();
        settings.rpc_listen = "127.0.0.1:0".parse().ok();
        settings.p2p_listen = settings.rpc_listen;
        settings.disk_reserve_bytes = Some(0);
        change(&mut settings);
        NodeConfig::load(self.0.path(), None, &settings).unwrap()
    }

    async fn start(&self) -> Node {
        Node::start(self.config(|_| ())).await.unwrap()
    }
}

fn transfer(node: &Node, nonce: u64) -> Transaction {
    let transfer = Instruction::Transfer {
        to: account(2),
        asset: AssetId::NATIVE,
        amount: Amount(5),
        memo: Default::default(),
    };
    let body = TransactionBody::new(node.chain_id(), account(1), Nonce(nonce), vec![transfer]).unwrap();
    Transaction::sign(body, node.chain_id(), &[&key(1)]).unwrap()
}

/// Submits a transfer and returns its block. Each block has one transfer, so the height follows from the nonce.
async fn commit(node: &Node, nonce: u64) -> BlockWithChanges {
    node.submit(transfer(node, nonce)).await.unwrap();
    timeout(PATIENCE, node.blocks(Height(nonce + 1)).next()).await.unwrap().unwrap()
}

#[tokio::test]
async fn a_submitted_transfer_arrives_in_the_stream_with_its_changes() {
    let home = Home::new();
    let node = home.start().await;
    let block = commit(&node, 0).await;
    assert_eq!(block.committed.block.transactions[..], [transfer(&node, 0)]);
    let receiver = block.changes.value(&StateKey::Account(account(2)));
    assert!(
        matches!(receiver, Some(StateValue::Account(entry)) if entry.balance == Amount(1_000_005)),
        "{receiver:?}"
    );
    assert!(matches!(node.submit(transfer(&node, 0)).await, Err(EngineError::Rejected(_))));
    let status = Client::new(&format!("http://{}", node.rpc_address())).unwrap().status().unwrap();
    assert_eq!((status.height, node.height().unwrap()), (Height(1), Height(1)));
    assert!(matches!(node.blocks(Height::ZERO).next().await, Err(EngineError::Stream(StreamError::Genesis))));
    node.stop().await.unwrap();
}

#[tokio::test]
async fn a_consumer_resumes_after_a_restart_in_the_same_process() {
    let home = Home::new();
    let node = home.start().await;
    let mut indexer = node.subscribe("indexer", Height(1)).await.unwrap();
    for nonce in 0..3 {
        assert_eq!(commit(&node, nonce).await, indexer.next().await.unwrap());
    }
    indexer.acknowledge(Height(2)).unwrap();
    let metrics = node.ledger().with(|node| node.view.metrics.0()).unwrap();
    assert!(metrics.contains("quorate_consumer_lag_blocks{consumer=\"indexer\"} 1\n"), "{metrics}");
    let (waiting, stopped) = tokio::join!(indexer.next(), node.stop());
    assert!(matches!((waiting, stopped), (Err(EngineError::NotRunning), Ok(()))));

    // The old subscription still exists, and must not keep the ledger open.
    let node = home.start().await;
    assert!(matches!(indexer.acknowledge(Height(3)), Err(EngineError::NotRunning)));
    let mut resumed = node.subscribe("indexer", Height(1)).await.unwrap();
    assert_eq!(resumed.next().await.unwrap().height(), Height(3));
    assert_eq!(commit(&node, 3).await, resumed.next().await.unwrap());
    assert!(node.unsubscribe("indexer").await.unwrap() && node.consumers().unwrap().is_empty());
    node.stop().await.unwrap();
}

#[tokio::test]
async fn a_node_that_cannot_keep_its_memory_budget_empties_its_caches_reports_it_and_goes_on() {
    let home = Home::new();
    let mut config = home.config(|_| ());
    config.memory.total_bytes = 1;
    let node = Node::start(config).await.unwrap();
    commit(&node, 0).await;
    let client = Client::new(&format!("http://{}", node.rpc_address())).unwrap();
    let is_reported = || format!("{:?}", client.health().unwrap()).contains("Raise `memory_bytes`");
    until("the health report mentions the budget", is_reported).await;
    commit(&node, 1).await;
    let is_empty = || node.ledger().with(|node| node.view.reader.memory().caches).unwrap() == 0;
    until("the store has the whole state, and the memory none of it", is_empty).await;
    node.stop().await.unwrap();
}

/// Commits transfers until the node has made a snapshot above its present height. The node prunes before each snapshot.
async fn commit_until_snapshot(node: &Node) {
    let before = node.height().unwrap();
    let has_snapshot = |node: &Running| {
        node.view.reader.snapshot_catalog().status().bases.iter().any(|(id, _)| id.height > before)
    };
    let commit_all = async {
        while !node.ledger().with(has_snapshot).unwrap() {
            commit(node, node.height().unwrap().0).await;
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(PATIENCE, commit_all).await.unwrap();
}

#[tokio::test]
async fn a_pruning_node_keeps_blocks_until_they_are_acknowledged() {
    let home = Home::new();
    let start = async || {
        let config = home.config(|settings| {
            settings.retain_blocks = Some(1);
            settings.base_distance_bytes = Some(1);
        });
        Node::start(config).await.unwrap()
    };
    let node = start().await;
    node.subscribe("indexer", Height(1)).await.unwrap();
    for _ in 0..3 {
        commit_until_snapshot(&node).await;
    }
    // Pruning needs a checkpoint of the store, which a stop makes. The consumer stays registered without a subscription.
    node.stop().await.unwrap();
    let node = start().await;
    commit_until_snapshot(&node).await;
    let mut indexer = node.subscribe("indexer", Height(1)).await.unwrap();
    for height in (1..=node.height().unwrap().0).map(Height) {
        assert_eq!(indexer.next().await.unwrap().height(), height);
        indexer.acknowledge(height).unwrap();
    }
    let first_block = || node.ledger().with(|node| node.view.reader.first_block()).unwrap();
    until("acknowledged blocks are pruned", || first_block() > Height(1)).await;
    let unregistered = node.blocks(Height(1)).next().await;
    assert!(matches!(unregistered, Err(EngineError::Stream(StreamError::Pruned { .. }))), "{unregistered:?}");
    node.stop().await.unwrap();
}

#[tokio::test]
async fn a_failed_start_releases_the_directory() {
    let home = Home::new();
    let other = Home::new();
    let running = other.start().await;
    let taken = home.config(|settings| settings.rpc_listen = Some(running.rpc_address()));
    assert!(matches!(Node::start(taken).await, Err(EngineError::Serve(_))));
    assert!(matches!(Node::start(other.config(|_| ())).await, Err(EngineError::Ledger(_))));
    let node = home.start().await;
    assert_eq!(commit(&node, 0).await.height(), commit(&running, 0).await.height());
    node.stop().await.unwrap();
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_node_that_waits_for_its_signer_can_be_stopped() {
    let home = Home::new();
    let config = home.config(|settings| settings.signer = Some("missing.sock".to_owned()));
    let chain_file = home.0.path().join("data/chain");
    let ledger_is_open = until("the ledger is open", || chain_file.exists());
    crate::process::run_until(config, Options::default(), ledger_is_open).await.unwrap();
    home.start().await.stop().await.unwrap();
}

/// An executor that counts blocks, and fails from the second one on.
#[derive(Debug, Default)]
struct FailsLater(AtomicU64);

impl BlockExecutor for FailsLater {
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        assert!(block.header.height < Height(2), "the executor fails");
        self.0.fetch_add(1, Ordering::SeqCst);
        NativeExecutor.execute(state, block)
    }
}

#[tokio::test]
async fn the_node_uses_the_given_executor_and_reports_its_failure_to_the_owner() {
    let home = Home::new();
    let executor = Arc::new(FailsLater::default());
    let options = Options::default().executor(Arc::clone(&executor) as Arc<dyn BlockExecutor>);
    let node = Node::start_with(home.config(|_| ()), options).await.unwrap();
    commit(&node, 0).await;
    assert_eq!(executor.0.load(Ordering::SeqCst), 1);
    node.submit(transfer(&node, 1)).await.unwrap();
    timeout(PATIENCE, node.stopped()).await.unwrap();
    assert!(matches!(node.height(), Err(EngineError::NotRunning)));
    assert_eq!(
        node.stop().await.unwrap_err().to_string(),
        "the node stopped: the internal task \"executor\" panicked"
    );
}

/// The Ethereum port listens on a second loopback address, which only Linux has by default.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn single_sign_on_guards_the_ethereum_port_whichever_port_a_program_gives_it_to() {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};

    for only_on_the_api in [true, false] {
        let home = Home::new();
        let provider = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = provider.local_addr().unwrap().port();
        let ethereum = format!("127.0.0.2:{port}");
        let rule = serde_json::json!({ "when": { "role": "auditor" }, "read": true });
        let issuer = format!("http://127.0.0.1:{port}");
        let sso = serde_json::json!({ "issuer": issuer, "audience": "node", "rule": [rule] });
        let mut config = home.config(|settings| {
            settings.ethereum_listen = ethereum.parse().ok();
            settings.sso = serde_json::from_value(sso).unwrap();
        });
        let without = if only_on_the_api { config.ethereum.as_mut().unwrap() } else { &mut config.rpc };
        without.sso = None;
        let node = Node::start(config).await.unwrap();
        timeout(PATIENCE, provider.accept()).await.expect("the node fetches no keys").unwrap();

        let call = r#"{"jsonrpc":"2.0","id":1,"method":"web3_clientVersion"}"#;
        let headers =
            format!("Host: {ethereum}\r\nContent-Type: application/json\r\nContent-Length: {}", call.len());
        let mut stream = TcpStream::connect(&ethereum).await.unwrap();
        stream.write_all(format!("POST / HTTP/1.1\r\n{headers}\r\n\r\n{call}").as_bytes()).await.unwrap();
        let mut status = [0; 12];
        timeout(PATIENCE, stream.read_exact(&mut status)).await.unwrap().unwrap();
        assert_eq!(String::from_utf8_lossy(&status), "HTTP/1.1 401");
        node.stop().await.unwrap();
    }
}
