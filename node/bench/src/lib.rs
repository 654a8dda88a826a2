//! An open-loop load generator that measures a network's throughput and latency.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  accounts ─► workload (signed ahead) ─► senders ─► nodes ─► commit watcher ─► tracker ─► results ─► text, JSON, HTML
//!              schedule ───────────────────┘ due                                  │
//!                                                    resource usage ──────────────┘
//! ```
//!
//! A transaction is *submitted* when it is first sent to a node, and ends as committed, rejected or lost. Latency is measured
//! from the time at which a transaction was due and not from the time at which it was sent, so delays that a slow network
//! imposes on the sender count too.

mod accounts;
mod assets;
mod erc20;
mod error;
mod fixed_rate;
mod funding;
mod hostile_clients;
mod html_report;
mod latency;
mod options;
mod peak_search;
mod rejections;
mod resource_usage;
mod results;
mod schedule;
mod sender;
mod setup;
mod signature_bound;
mod target_network;
mod tracker;
mod workload;

pub use options::{HOSTILE_MAX, Kind, Options};

use accounts::Accounts;
pub use error::BenchError;
use fixed_rate::Bench;
use hostile_clients::HostileClient;
use quorate_platform::files;
use quorate_platform::interruption::stop_flag;
use quorate_platform::output::Output;
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, MEMO_BYTES_MAX};
use target_network::Network;
use workload::WorkloadSettings;

/// The default number of connections per node.
const CLIENTS_EACH: usize = 2;

/// Runs the benchmark and prints its results.
///
/// # Errors
/// Fails if the payload is too large, no node responds, the sending accounts cannot be funded, or nothing was committed.
pub fn run(options: &Options, output: Output) -> Result<(), BenchError> {
    for kind in &options.mix {
        let most =
            if matches!(kind, Kind::Data | Kind::Service) { DATA_VALUE_BYTES_MAX } else { MEMO_BYTES_MAX };
        if options.payload > most {
            let asked = options.payload;
            let kind = kind.name();
            return Err(BenchError::Invalid(format!(
                "--payload {asked} is too large. A {kind} transaction can carry at most {most} bytes"
            )));
        }
    }
    let stop = stop_flag()?;
    // Check the report's path now instead of failing after the run.
    options
        .report
        .as_deref()
        .map_or(Ok(()), |path| files::check_output_path(path, html_report::is_report))?;
    let network = Network::open(options, output)?;
    let lanes = options.clients.map_or(network.nodes.len() * CLIENTS_EACH, |clients| clients as usize);
    // Every connection (lane) gets the same number of accounts.
    let count = (options.accounts as usize).div_ceil(lanes) * lanes;
    let evm_chain_id =
        options.mix.contains(&Kind::Erc20).then(|| erc20::chain_id(options, &network)).transpose()?;
    let wallets = if evm_chain_id.is_some() { count } else { 0 };
    let mut accounts = Accounts::derive(&network.funder, count + options.hostile as usize, wallets, &stop)?;
    output.progress(&format!("fetching the balances and nonces of {} sending accounts", accounts.0.len()));
    accounts.refresh(&network, &stop)?;
    funding::fund(&network, &accounts, output, &stop)?;
    let hostile = accounts.0.split_off(count);
    let token = evm_chain_id
        .map(|id| erc20::Token::deploy(&network, id, &mut accounts, output, &stop))
        .transpose()?;
    let assets = assets::issue(&options.mix, &network, &accounts, output, &stop)?;
    let hostile =
        hostile.iter().map(|account| HostileClient::new(account, network.chain)).collect::<Result<_, _>>()?;
    let workload = WorkloadSettings { chain: network.chain, options, token, assets: &assets };
    let mut bench =
        Bench { options, network: &network, accounts, workload, hostile, lanes, output, stop: &stop };
    let (best, steps) =
        if options.find_peak { peak_search::find(&mut bench)? } else { (bench.run_once()?, Vec::new()) };
    if let Some(path) = &options.report {
        let page = html_report::page(options, &network, &best, &steps);
        files::write_output(path, page.as_bytes(), html_report::is_report)?;
        output.progress(&format!("wrote the HTML report to {}", path.display()));
    }
    output.answer(&best.text(&steps), &best.json(&steps))?;
    if best.outcomes.committed == 0 {
        return Err(BenchError::Invalid(
            "none of the benchmark's transactions was committed. Run `quorate why --rpc URL` against the \
             nodes, and check their logs"
                .to_owned(),
        ));
    }
    Ok(())
}
