//! A client as it was written against the 0.4 crates. It must work unchanged, so use no later item here.
//!
//! The arguments are a node's URL and the directory of its devnet.

use quorate_genesis::{Genesis, KeyFile, KeyKind};
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::{Block, Outcome, Tx};
use quorate_rpc_client::types::state::Account;
use quorate_rpc_client::{Client, VerifyingClient};
use quorate_types::{AccountId, Amount, AssetId, Instruction, Transaction, TransactionBody};
use std::path::Path;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<_> = std::env::args().collect();
    let (node, devnet) = (Client::new(&arguments[1])?, Path::new(&arguments[2]));
    let genesis = Genesis::load(&devnet.join("genesis.json"))?;
    let chain = genesis.chain_id();
    assert_eq!(chain, node.status()?.chain_id);
    check_limits(&genesis, devnet)?;

    let key = KeyFile::load(&devnet.join("accounts/demo-1.json"), KeyKind::Account)?;
    let sender = AccountId::from(key.public());
    let receiver = &genesis.accounts()[1];
    let (to, memo) = (receiver.address, Default::default());
    let transfer = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo };
    let body = TransactionBody::new(chain, sender, node.account(sender)?.nonce, vec![transfer])?;
    let committed = node.broadcast_tx_commit(&Transaction::sign(body, chain, &[key.secret()])?)?;
    assert_eq!(committed.receipt.status, Outcome::Success);
    let read = node.account(to)?;
    assert_eq!(read.balances[0].amount, Amount(receiver.balance.0 + 5));

    let mut node = VerifyingClient::new(node, genesis.to_light_client());
    assert_eq!(node.state(Account::new(to))?.value.ok_or("the receiver is missing")?.balances, read.balances);
    assert_eq!(node.block(Tx { id: committed.id, prove: true })?.value.committed, committed);
    let block = node.block(Block { height: At::Height(committed.height), prove: true })?;
    assert_eq!(block.height, committed.height);
    println!("paid, read and verified at height {}", committed.height);
    Ok(())
}

/// Checks that the program gets errors for the parts of protocol version 3 that it does not know.
fn check_limits(genesis: &Genesis, devnet: &Path) -> Result<(), Box<dyn std::error::Error>> {
    assert_eq!(genesis.rules(), 3);
    let no_state = genesis.load_state(&devnet.join("genesis.json")).err().ok_or("the state was built")?;
    assert!(no_state.to_string().contains("v0_5"), "{no_state}");
    assert!(genesis.to_state().entries.is_empty());
    let json = genesis.to_json()?;
    for (known, unknown) in [("\"open\",", "\"sponsored\","), ("\"auditor\"", "\"deployer\"")] {
        assert!(json.contains(known), "{json}");
        assert!(Genesis::from_json(&json.replace(known, unknown)).is_err(), "{unknown}");
    }
    Ok(())
}
