//! Measures the speed of private data records against that of payments, on four validators of which three run
//! a vault (a store of private records). It needs Linux.
//!
//! `tests/speed/private_data.sh PROGRAM` runs this benchmark and the one of a vault's memory.

#[path = "../../network/tests/private_data/consortium.rs"]
mod consortium;
#[path = "../../network/tests/private_data/member.rs"]
mod member;
#[path = "../../network/tests/private_data/writers.rs"]
mod writers;

use crate::{nodes, program};
use consortium::{Consortium, Layout, commit};
use quorate_types::CollectionId;
use std::fs;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use writers::Writer;

const MEMBERS: [usize; 3] = [0, 1, 2];
/// The pause before each timed write, in which the nodes finish the previous one.
const PAUSE: Duration = Duration::from_millis(20);

#[derive(clap::Args)]
pub(crate) struct Options {
    /// The quorate binary to measure.
    program: PathBuf,
    /// The number of runs of which each figure is the median.
    #[arg(long, default_value = "5")]
    runs: NonZeroUsize,
    /// The number of single records and single transfers in each run.
    #[arg(long, default_value = "100")]
    samples: NonZeroUsize,
    /// The number of concurrent clients, each with its own account and connection.
    #[arg(long, default_value = "96")]
    clients: NonZeroUsize,
    /// The length of each run with concurrent clients, in seconds.
    #[arg(long, default_value_t = 5)]
    seconds: u64,
    /// The number of records to add, 32 in each transaction, before the nodes' memory is compared.
    #[arg(long, default_value_t = 100_000)]
    fill: usize,
    /// The first of 20 consecutive ports.
    #[arg(long, default_value_t = 27_800)]
    base_port: u16,
}

fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[sorted.len() / 2]
}

fn report(name: &str, runs: &[f64]) {
    println!("{name}: {:.2} (runs: {runs:.2?})", median(runs));
}

fn pay(writer: &mut Writer) {
    let step = member::payment(quorate_types::AccountId([9; 32]), 1, "");
    commit(&writer.client, &mut writer.wallet, vec![step]);
}

fn milliseconds(work: impl FnOnce()) -> f64 {
    std::thread::sleep(PAUSE);
    let started = Instant::now();
    work();
    started.elapsed().as_secs_f64() * 1_000.0
}

/// Times transfers and private data records in turn, each from the first request to the commit.
fn measure_latency(options: &Options, writer: &mut Writer, collection: CollectionId) {
    let mut transfers = Vec::new();
    let mut records = Vec::new();
    let mut ratios = Vec::new();
    for _ in 0..options.runs.get() {
        let pair = |number| {
            let transfer = milliseconds(|| pay(writer));
            (transfer, milliseconds(|| drop(writer.write(collection, number..number + 1))))
        };
        let (transfer_ms, record_ms): (Vec<_>, Vec<_>) = (0..options.samples.get()).map(pair).unzip();
        transfers.push(median(&transfer_ms));
        records.push(median(&record_ms));
        ratios.push(median(&record_ms) / median(&transfer_ms));
    }
    report("one transfer, ms", &transfers);
    report("one record of 1 KiB, ms", &records);
    report("one record divided by one transfer", &ratios);
}

/// Returns how often per second all clients together complete `work`.
fn rate(options: &Options, writers: &mut [Writer], work: &(impl Fn(&mut Writer) + Sync)) -> f64 {
    let started = Instant::now();
    let length = Duration::from_secs(options.seconds);
    let repeat = move |writer: &mut Writer| {
        std::iter::from_fn(|| (started.elapsed() < length).then(|| work(writer))).count()
    };
    let done: usize = std::thread::scope(|scope| {
        let threads: Vec<_> = writers.iter_mut().map(|writer| scope.spawn(move || repeat(writer))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).sum()
    });
    done as f64 / started.elapsed().as_secs_f64()
}

/// Measures payments with and without private data vaults in turn. The nodes restart before every run.
fn measure_payments(options: &Options, network: &mut Consortium, writers: &mut [Writer]) {
    let files: Vec<_> = network.homes.iter().map(|home| home.join("config.toml")).collect();
    let configs: Vec<_> = files.iter().map(|file| fs::read_to_string(file).unwrap()).collect();
    let mut with = Vec::new();
    let mut without = Vec::new();
    for has_vaults in [false, true].repeat(options.runs.get()) {
        network.nodes.iter_mut().for_each(nodes::Node::stop);
        for (file, config) in files.iter().zip(&configs) {
            fs::write(file, if has_vaults { config } else { config.split("[vault]").next().unwrap() })
                .unwrap();
        }
        network.nodes.iter_mut().for_each(nodes::Node::start_again);
        for client in &network.clients {
            program::wait_until("the validator votes", || {
                client.status().is_ok_and(|status| status.voting && status.peers == 3)
            });
        }
        pay(&mut writers[0]);
        assert_eq!(network.members[0].metric("ready").is_some(), has_vaults);
        if has_vaults { &mut with } else { &mut without }.push(rate(options, writers, &pay));
    }
    report("payments per second with vaults", &with);
    report("payments per second with every vault stopped", &without);
}

fn report_memory(network: &Consortium) {
    let stored = network.members[0].metric("records").unwrap();
    for (index, node) in network.nodes.iter().enumerate() {
        let status = fs::read_to_string(format!("/proc/{}/status", node.pid())).unwrap();
        let [now, peak] = ["VmRSS:", "VmHWM:"].map(|name| {
            let line = status.lines().find_map(|line| line.strip_prefix(name)).unwrap();
            line.trim_end_matches("kB").trim().parse::<u64>().unwrap() / 1024
        });
        let kind = if MEMBERS.contains(&index) { "with" } else { "without" };
        println!("memory of node {index} {kind} a vault, at {stored} records: {now} MiB, peak {peak} MiB");
    }
}

pub(crate) fn run(options: &Options) {
    let layout = Layout { nodes: 4, validators: 4, vaults: 0..3, relayed: false, settings: String::new() };
    let mut network = Consortium::start(&options.program, &layout, options.base_port);
    let collection = network.create_collection("benchmark", &MEMBERS);
    let mut writers = Writer::create(&mut network, options.clients.get(), &MEMBERS);

    // The client is at a backup, as most clients are.
    let index = 1.min(writers.len() - 1);
    measure_latency(options, &mut writers[index], collection);
    let write = |writer: &mut Writer| drop(writer.write(collection, 0..1));
    let rates: Vec<_> = (0..options.runs.get()).map(|_| rate(options, &mut writers, &write)).collect();
    report("records per second, one in each transaction", &rates);
    measure_payments(options, &mut network, &mut writers);

    let started = Instant::now();
    writers::fill(&mut writers, collection, options.fill);
    println!(
        "records per second, 32 in each transaction: {:.0}",
        options.fill as f64 / started.elapsed().as_secs_f64()
    );
    network.wait_until_level();
    program::wait_until("all vaults have all records", || {
        let vaults = network.members[0].status(collection).vaults;
        vaults.iter().all(|vault| vault.report.as_ref().is_some_and(|report| report.missing == 0))
    });
    report_memory(&network);
    println!("load average {}", fs::read_to_string("/proc/loadavg").unwrap().trim());
}
