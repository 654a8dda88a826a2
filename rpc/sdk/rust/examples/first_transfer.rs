//! Makes a verified transfer on a devnet. Run it in the directory where you started `quorate devnet`.

use quorate_sdk::{Client, Error, SendOptions, signer_from_file, steps};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let url = std::env::var("QUORATE_RPC").unwrap_or_else(|_| "http://127.0.0.1:26600".into());
    let client = Client::builder([url]).genesis_file(".quorate/devnet/genesis.json").build()?;
    let me = client.account(signer_from_file(".quorate/devnet/accounts/demo-1.json")?);
    let bob = signer_from_file(".quorate/devnet/accounts/demo-2.json")?.public_key().into();
    let transfer = steps::transfer(bob, &client.native().amount("5")?, "Hello")?;
    let receipt = me.send(vec![transfer], SendOptions::idempotent("hello-rust")?).await?;
    println!("paid at height {}", receipt.committed.height);
    Ok(())
}
