//! Times operations and queries of the node's example `null_service`, one at a time. `tests/speed/targets.py` runs it.
//!
//! It prints the medians in milliseconds as JSON.

use crate::Outcome;
use quorate_sdk::{Client, Error, SendOptions, signer_from_file};
use serde_json::{Map, Value};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// The number of calls that are timed, and of those before them that are not.
const CALLS: usize = 200;
const WARM_UP: usize = 20;
/// The pause after each call, in which the slowest validator finishes its part.
const PAUSE: Duration = Duration::from_millis(10);

/// Returns the median duration of a call whose reply must have `reply_bytes`.
async fn median_ms(reply_bytes: usize, call: impl AsyncFn() -> Result<Vec<u8>, Error>) -> Result<f64, Error> {
    let mut times = Vec::new();
    for _ in 0..WARM_UP + CALLS {
        let began = Instant::now();
        assert_eq!(call().await?.len(), reply_bytes);
        times.push(began.elapsed());
        tokio::time::sleep(PAUSE).await;
    }
    let times = &mut times[WARM_UP..];
    times.sort();
    Ok(times[CALLS / 2].as_secs_f64() * 1_000.0)
}

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Directory of a running devnet.
    directory: PathBuf,
    /// URLs of its validators.
    #[arg(required = true)]
    urls: Vec<String>,
}

#[tokio::main(flavor = "current_thread")]
pub(crate) async fn run(Arguments { directory, urls }: &Arguments) -> Outcome<()> {
    let client = Client::builder(urls).genesis_file(directory.join("genesis.json")).build()?;
    let me = client.account(signer_from_file(directory.join("accounts/demo-1.json"))?);
    let mut figures = Map::new();
    for (name, request, reply_bytes) in
        [("0/0", vec![], 0), ("4/0", vec![b' '; 4096], 0), ("0/4", b"4096".to_vec(), 4096)]
    {
        let ordered = median_ms(reply_bytes, async || {
            Box::pin(me.call_service(&request, SendOptions::default())).await
        })
        .await?;
        let read_only = median_ms(reply_bytes, async || client.query_service(&request).await).await?;
        figures.insert(format!("ordered_ms, {name}"), ordered.into());
        figures.insert(format!("read_only_ms, {name}"), read_only.into());
    }
    println!("{}", Value::Object(figures));
    Ok(())
}
