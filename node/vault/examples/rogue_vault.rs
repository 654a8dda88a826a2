//! A misbehaving private data vault for the acceptance tests in `tests/network/tests/private_data/`.
//!
//! ```text
//! rogue_vault CHAIN_ID KEY_SEED LISTEN KEY@HOST:PORT
//! ```
//!
//! It connects to one vault, answers that vault's fetches with well-formed but wrong contents, and prints `lied` for each
//! record. For each input line `COLLECTION COMMITMENT`, it requests the record and prints `received` or `denied`. It stops
//! at the end of its input.

mod raw_peer;

use quorate_p2p::{Network, NetworkKey};
use quorate_types::codec::{List, decode, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{Contents, Field};
use quorate_types::{Digest, PublicKey};
use quorate_vault::protocol::{Fetched, Request, Response};
use std::error::Error;
use std::time::Duration;

/// The number of times that a record is requested, so that there is time to connect.
const ATTEMPTS: usize = 20;
const PAUSE: Duration = Duration::from_millis(100);

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [chain, seed, listen, vault] = arguments.as_slice() else {
        return Err("usage: rogue_vault CHAIN_ID KEY_SEED LISTEN KEY@HOST:PORT".into());
    };
    let key = SecretKey::from_seed(&seed.parse::<Digest>()?.0);
    let (vault, address) = vault.split_once('@').ok_or("give the vault as KEY@HOST:PORT")?;
    let vault: PublicKey = vault.parse()?;
    let wrong = Contents::new([7; 32], vec![Field::new("value", b"forged".to_vec())?])?;
    let lie = move |_| {
        println!("lied");
        Some(wrong.clone())
    };
    let runtime = tokio::runtime::Runtime::new()?;
    let vaults = vec![(vault, address.to_owned())];
    let network = runtime.block_on(raw_peer::start(chain.parse()?, &key, listen.parse()?, vaults, lie))?;
    for line in std::io::stdin().lines() {
        let line = line?;
        let (collection, commitment) = line.split_once(' ').ok_or("expected COLLECTION COMMITMENT")?;
        let request = Request::Fetch(collection.parse()?, List::new(vec![commitment.parse()?])?);
        let is_received = runtime.block_on(fetch(&network, vault, &request));
        println!("{}", if is_received { "received" } else { "denied" });
    }
    Ok(())
}

/// Returns whether the vault sends the requested record.
async fn fetch(network: &Network, vault: PublicKey, request: &Request) -> bool {
    for _ in 0..ATTEMPTS {
        if let Ok(bytes) = network.request(NetworkKey(vault.0), encode(request).into()).await
            && let Ok(Response::Records(_, records)) = decode(&bytes)
            && records.iter().any(|record| *record != Fetched::Absent)
        {
            return true;
        }
        tokio::time::sleep(PAUSE).await;
    }
    false
}
