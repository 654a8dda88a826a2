//! Prints an account's verified statement, and then lists its transactions. Run it with an address, in the directory
//! where you started `quorate devnet`.

use quorate_sdk::api::lists::ListTransactions;
use quorate_sdk::api::statement::StatementOf;
use quorate_sdk::{Client, Error};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let url = std::env::var("QUORATE_RPC").unwrap_or_else(|_| "http://127.0.0.1:26600".into());
    let client = Client::builder([url]).genesis_file(".quorate/devnet/genesis.json").build()?;
    let address = std::env::args().nth(1).ok_or_else(|| Error::invalid("give an address"))?.parse()?;

    let mut request = StatementOf::default();
    request.address = address;
    let whole = client.statement(request).await?;
    for line in &whole.statement.movements {
        println!("{} {}, balance {}", line.kind(), line.amount, line.balance);
    }
    for limit in &whole.unproven {
        println!("not proven: {limit}");
    }

    let mut request = ListTransactions::default();
    request.account = Some(address);
    let mut transactions = client.list(request);
    while let Some(transaction) = transactions.next().await? {
        println!("transaction {}", transaction.id);
    }
    Ok(())
}
