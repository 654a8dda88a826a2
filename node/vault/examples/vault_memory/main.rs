//! Measures the peak memory of a process that runs nothing but a private data vault. It needs Linux.
//!
//! ```text
//! vault_memory RECORDS [BASE_PORT] [--whole-scrub]
//! ```
//!
//! The vault starts empty, with the real store and TCP transport. It fetches all records of 1 KiB from a peer
//! in the parent process, and then searches all of them. The scrub (the background check for damaged records)
//! runs all the time, at its fixed pace of 500 records a second. With `--whole-scrub`, the program damages
//! the last record and waits until the scrub has found it and the vault has repaired it. The files are in
//! `TMPDIR`, and take about 2 GB for a million records.

mod chain;
#[path = "../raw_peer/mod.rs"]
mod raw_peer;

use chain::{CHAIN, READER, SyntheticChain, WRITER, address, contents, organisation, vault_key};
use quorate_rpc_types::private::{Fields, PrivateList};
use quorate_vault::{RunningVault, Settings, Vault, VaultMetrics};
use std::error::Error;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

/// The environment variable that gives the measured process its directory.
const DIRECTORY: &str = "VAULT_MEMORY_DIRECTORY";
/// The time after which a phase counts as stuck.
const DEADLINE: Duration = Duration::from_hours(2);

#[tokio::main]
async fn main() -> Result {
    let (flags, numbers): (Vec<_>, Vec<_>) =
        std::env::args().skip(1).partition(|word| word == "--whole-scrub");
    let records = numbers.first().and_then(|text| text.parse().ok()).filter(|records| *records > 0);
    let records = records.ok_or("usage: vault_memory RECORDS [BASE_PORT] [--whole-scrub]")?;
    let base_port = numbers.get(1).map_or(Ok(27_900), |text| text.parse())?;
    if let Some(directory) = std::env::var_os(DIRECTORY).map(PathBuf::from) {
        let chain = SyntheticChain::open(&directory.join("table"), records, base_port)?;
        return measure(chain, &directory.join("vault"), base_port, !flags.is_empty()).await;
    }
    let directory = tempfile::tempdir()?;
    let chain = SyntheticChain::open(&directory.path().join("table"), records, base_port)?;
    chain.fill()?;
    let reader = vec![(vault_key(READER).public(), address(base_port, READER))];
    let serve = move |commitment| contents(chain.number(commitment)?);
    let listen = address(base_port, WRITER).parse()?;
    let _peer = raw_peer::start(CHAIN, &vault_key(WRITER), listen, reader, serve).await?;
    let mut child = Command::new(std::env::current_exe()?);
    let status = child.args(std::env::args().skip(1)).env(DIRECTORY, directory.path()).status()?;
    if status.success() { Ok(()) } else { Err(format!("the vault's process failed: {status}").into()) }
}

async fn measure(chain: SyntheticChain, directory: &Path, base_port: u16, whole_scrub: bool) -> Result {
    let records = chain.records;
    let mut search = PrivateList::new(chain.collection);
    let mut settings = Settings::new(directory, organisation(READER), vault_key(READER));
    settings.scrub_pause = Duration::ZERO;
    let started = Instant::now();
    let running = RunningVault::start(settings, Arc::new(chain), address(base_port, READER).parse()?).await?;
    let vault = running.vault();
    wait_for(&vault, |figures| figures.stored == records).await?;
    report(records, "fetched", started)?;

    let started = Instant::now();
    let mut found = 0;
    search.matching = Some(Fields([("number".to_owned(), records.to_string().into())].into()));
    loop {
        let page = vault.list(search.clone()).await?;
        found += page.records.len() + page.unexamined.len();
        let Some(next) = page.next else { break };
        search.after = next;
    }
    if found != 1 {
        return Err(format!("the search returned {found} records instead of one").into());
    }
    report(records, "searched", started)?;

    if whole_scrub {
        let started = Instant::now();
        let keys = File::options().write(true).open(directory.join("record-keys"))?;
        // The file starts with an id of the same size as a key.
        keys.write_all_at(&[1; 32], records * 32)?;
        wait_for(&vault, |figures| figures.damaged_total == 1 && figures.repaired_total > records).await?;
        report(records, "scrubbed", started)?;
    }
    let bytes = fs::metadata(directory.join("records.sqlite"))?.len();
    println!("{records} records take {} MiB of disk", bytes >> 20);
    running.stop().await;
    Ok(())
}

async fn wait_for(vault: &Vault, is_done: impl Fn(&VaultMetrics) -> bool) -> Result {
    let started = Instant::now();
    while !is_done(&vault.figures()) {
        if started.elapsed() > DEADLINE {
            return Err(format!("the vault is stuck: {:?}", vault.figures()).into());
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    Ok(())
}

fn report(records: u64, phase: &str, started: Instant) -> Result {
    let status = fs::read_to_string("/proc/self/status")?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).ok_or("there is no VmHWM")?;
    let peak_mib = line.trim_end_matches("kB").trim().parse::<f64>()? / 1024.0;
    let seconds = started.elapsed().as_secs_f64();
    println!("{records} records {phase} in {seconds:.1} s, peak memory of the vault {peak_mib:.1} MiB");
    Ok(())
}
