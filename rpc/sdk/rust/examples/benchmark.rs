//! The Rust worker of `tests/sdk/benchmark.py`: `benchmark GENESIS KEY RECEIVER URL`

use quorate_sdk::api::node::StatusOf;
use quorate_sdk::api::{At, state};
use quorate_sdk::types::{AccountId, Height, Step};
use quorate_sdk::{Account, Client, Error, SendOptions, signer_from_file, steps};
use std::time::Instant;

const BATCHES: u32 = 9;
const BATCH: u32 = 1_000;
const READS: u32 = 1_000;

async fn send(me: &Account, transfer: &Step) -> Result<(), Error> {
    for _ in 0..BATCHES / 3 {
        let payments = (0..BATCH).map(|_| (vec![transfer.clone()], SendOptions::default())).collect();
        me.send_many(payments).await?.into_iter().try_for_each(|result| result.map(drop))?;
    }
    Ok(())
}

/// Returns the mean time of a verified read in microseconds.
async fn read(client: &Client, address: AccountId, heights: &[Height]) -> Result<f64, Error> {
    let began = Instant::now();
    for height in heights.iter().cycle().take(READS as usize) {
        client.state(state::Account { height: At::Height(*height), ..state::Account::new(address) }).await?;
    }
    Ok(began.elapsed().as_secs_f64() * 1e6 / f64::from(READS))
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [genesis, key, receiver, url] = &arguments[..] else {
        return Err("usage: benchmark GENESIS KEY RECEIVER URL".into());
    };
    let client = Client::builder([url]).genesis_file(genesis).build()?;
    let me = client.account(signer_from_file(key)?);
    let transfer = steps::transfer(client.payee(receiver)?, &client.native().amount("1")?, "")?;
    let began = Instant::now();
    tokio::try_join!(send(&me, &transfer), send(&me, &transfer), send(&me, &transfer))?;
    let rate = f64::from(BATCHES * BATCH) / began.elapsed().as_secs_f64();
    let address = me.address();
    let height = client.ask(&StatusOf {}).await?.height;
    for _ in 0..3 {
        read(&client, address, &[height, height.previous()]).await?;
    }
    let same = read(&client, address, &[height]).await?;
    let new = read(&client, address, &[height, height.previous()]).await?;
    println!("[{rate}, {same}, {new}]");
    Ok(())
}
