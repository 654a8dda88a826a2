//! Makes the payments whose numbers are on standard input with 16 workers, and prints each number once it is paid.
//!
//! It can be killed and restarted at any time, and still pays each number once: `pay_many GENESIS KEY RECEIVER URL...`

use quorate_sdk::types::Step;
use quorate_sdk::{Account, Client, Error, SendOptions, signer_from_file, steps};
use std::sync::Arc;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

const WORKERS: usize = 16;

async fn pay(me: &Account, transfer: Step, number: &str) -> Result<(), Error> {
    loop {
        match me.send(vec![transfer.clone()], SendOptions::idempotent(number)?).await {
            Err(error) if error.is_retry_safe() && error.is_temporary() => {}
            result => return result.map(|_| println!("{number}")),
        }
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [genesis, key, receiver, urls @ ..] = &arguments[..] else {
        return Err("usage: pay_many GENESIS KEY RECEIVER URL...".into());
    };
    let client = Client::builder(urls).genesis_file(genesis).build()?;
    let me = client.account(signer_from_file(key)?);
    let workers = Arc::new(Semaphore::new(WORKERS));
    let mut payments = JoinSet::new();
    for number in std::io::read_to_string(std::io::stdin())?.split_whitespace().map(str::to_owned) {
        let transfer = steps::transfer(client.payee(receiver)?, &client.native().amount("1")?, &number)?;
        let me = me.clone();
        let worker = Arc::clone(&workers).acquire_owned().await?;
        payments.spawn(async move { pay(&me, transfer, &number).await.map(|()| drop(worker)) });
    }
    Ok(payments.join_all().await.into_iter().collect::<Result<(), _>>()?)
}
