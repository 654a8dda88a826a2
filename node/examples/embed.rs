//! Embeds a one-validator chain, submits a transfer and prints the committed block: `cargo run --example embed`.

use quorate_config::NodeConfig;
use quorate_engine::Node;
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, Amount, AssetId, Height, Instruction, Nonce, Transaction, TransactionBody};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    // Create a home directory with keys, a genesis document and a configuration that takes any free ports.
    let home = tempfile::tempdir()?;
    let key = SecretKey::generate();
    let [alice, bob] = [key.public(), SecretKey::generate().public()].map(AccountId::from);
    let validators = vec![member::create(home.path(), "solo", "127.0.0.1:26601", None)?];
    let accounts = [alice, bob].map(|account| GenesisAccount::member(account, Amount(100))).into();
    let now = quorate_platform::clock::now();
    let genesis = Genesis::merge(validators, accounts, Default::default(), "example", now)?;
    std::fs::write(home.path().join("genesis.json"), genesis.to_json()?)?;
    std::fs::write(home.path().join("config.toml"), "rpc_listen='127.0.0.1:0'\np2p_listen='127.0.0.1:0'")?;

    let node = Node::start(NodeConfig::from_home(home.path())?).await?;

    let memo = Default::default();
    let transfer = Instruction::Transfer { to: bob, asset: AssetId::NATIVE, amount: Amount(5), memo };
    let body = TransactionBody::new(node.chain_id(), alice, Nonce(0), vec![transfer])?;
    node.submit(Transaction::sign(body, node.chain_id(), &[&key])?).await?;

    let block = node.blocks(Height(1)).next().await?;
    println!("block {} has the hash {}", block.height(), block.committed.block.hash());
    println!("it changed {} state entries", block.changes.len());
    for receipt in &block.committed.receipts {
        println!("transaction {}: {:?}", receipt.transaction, receipt.status);
    }
    Ok(node.stop().await?)
}
