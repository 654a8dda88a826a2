//! Writes, searches and discloses a private record. Run it in the directory where you started `quorate devnet --private`,
//! with the collection's id in `COLLECTION` and the seller's token in `TOKEN`.

use quorate_sdk::private::{ChosenFields, DiscloseOptions, Fields, Found, PutOptions};
use quorate_sdk::{Client, save_proof, signer_from_file};
use std::env::var;

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let url = var("QUORATE_RPC").unwrap_or_else(|_| "http://127.0.0.1:26600".into());
    let client = Client::builder([&url]).genesis_file(".quorate/devnet/genesis.json").build()?;
    let me = client.account(signer_from_file(".quorate/devnet/accounts/seller.json")?);
    let vault = client.vault(Client::builder([&url]).token(&var("TOKEN")?).build()?)?;
    let invoices = vault.collection(var("COLLECTION")?.parse()?);

    let fields = Fields::from_iter([("number", "INV-9"), ("amount", "120")]);
    let (commitment, _receipt) = invoices.write(&me, fields, PutOptions::default()).await?;
    let mut search = invoices.search(Fields::from_iter([("number", "INV-9")])).current();
    while let Some(found) = search.next().await? {
        match found {
            Found::Record(record) => println!("{:?}", record.fields.unwrap_or_default().text("amount")),
            unexamined => println!("may match too: {unexamined:?}"),
        }
    }
    let chosen = ChosenFields::Named(vec!["amount".into()]);
    save_proof(&invoices.disclose(commitment, chosen, DiscloseOptions::default()).await?, "amount.json")?;
    Ok(())
}
