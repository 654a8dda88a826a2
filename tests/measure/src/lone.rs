//! How long a lone transaction takes from submission to its commit, as a client sees it.
//!
//! `measure lone --network .quorate/devnet/devnet.json`

use crate::{Outcome, latencies};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::Client;
use quorate_types::codec::Bytes;
use quorate_types::instruction::Instruction;
use quorate_types::transaction::TransactionBody;
use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce, Transaction};
use std::path::PathBuf;
use std::time::Instant;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Path of the devnet's devnet.json.
    #[arg(long, default_value = ".quorate/devnet/devnet.json")]
    network: PathBuf,
    #[command(flatten)]
    series: latencies::Series,
    /// Index of the validator that receives the transfers.
    #[arg(long, default_value_t = 0)]
    validator: usize,
}

fn text<'a>(value: &'a serde_json::Value, path: &str) -> Outcome<&'a str> {
    value.pointer(path).and_then(|v| v.as_str()).ok_or_else(|| format!("no {path} in the description").into())
}

pub(crate) fn run(arguments: &Arguments) -> Outcome<()> {
    let network: serde_json::Value = serde_json::from_slice(&std::fs::read(&arguments.network)?)?;
    let client = Client::new(text(&network, &format!("/validators/{}/rpc", arguments.validator))?)?;
    let chain: ChainId = text(&network, "/chain_id")?.parse()?;
    let key = KeyFile::load(text(&network, "/accounts/0/key_file")?.as_ref(), KeyKind::Account)?;
    let from: AccountId = key.public().into();
    let to: AccountId = text(&network, "/accounts/1/address")?.parse()?;
    let first = client.account(from)?.nonce;
    arguments.series.run("lone transfers", |number| {
        let memo = Bytes::default();
        let transfer = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo };
        let body = TransactionBody::new(chain, from, Nonce(first.0 + number), vec![transfer])?;
        let transaction = Transaction::sign(body, chain, &[key.secret()])?;
        let started = Instant::now();
        client.broadcast_tx_commit(&transaction)?;
        Ok(started.elapsed())
    })
}
