//! Sends requests with random parameters over one connection, and prints their times.

use super::Arguments;
use super::chain::{
    BLOCK_MS, ISSUER, ORGANISATIONS, START_MS, STATEMENT_ROWS, account, asset, document, organisation,
    popular_asset,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::time::Instant;

const ROUNDS: usize = 5;

pub(crate) struct Client<'a> {
    agent: ureq::Agent,
    address: SocketAddr,
    arguments: &'a Arguments,
}

/// Returns the memory of this process that no file backs, in MB.
fn memory_mb() -> f64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find(|line| line.starts_with("RssAnon:")).unwrap();
    line.split_whitespace().nth(1).unwrap().parse::<f64>().unwrap() / 1_000.0
}

fn quantile(values: &mut [f64], share: f64) -> f64 {
    values.sort_by(f64::total_cmp);
    values[((values.len() as f64 * share).ceil() as usize).max(1) - 1]
}

impl<'a> Client<'a> {
    pub(crate) fn new(address: SocketAddr, arguments: &'a Arguments) -> Self {
        Self { agent: ureq::Agent::config_builder().proxy(None).build().into(), address, arguments }
    }

    fn get(&self, path: &str) -> ureq::Body {
        self.agent.get(format!("http://{}/v1{path}", self.address)).call().expect(path).into_body()
    }

    /// Returns one request of each kind. Lists ask for the largest page, and start at a random cursor or time.
    fn random_requests(&self, random: &mut StdRng) -> Vec<(&'static str, String)> {
        let Arguments { transactions, accounts, block, .. } = *self.arguments;
        let height = random.random_range(1..transactions / block - 40);
        let time = START_MS + height * BLOCK_MS;
        let who = account(random.random_range(1..accounts));
        let number = random.random_range(1_000..transactions) / 100 * 100;
        let cursor = format!("cursor=k{}&limit=100", hex::encode(random.random::<[u8; 32]>()));
        let issuer = account(ISSUER);
        let busy = account(0);
        let bank = organisation(height % ORGANISATIONS);
        let asset = asset(popular_asset(height));
        let prefix = hex::encode(format!("order/{:02}/", height % 100));
        let search = |conditions: String| format!("/lists/transactions?limit=100&{conditions}");
        let mut requests = vec![
            ("Blocks up to a time", format!("/lists/blocks?limit=100&to={time}")),
            ("Transactions from a time on", search(format!("from={time}&order=asc"))),
            ("Transactions by sender", search(format!("sender={who}"))),
            ("Transactions of a busy receiver", search(format!("receiver={busy}&to={time}"))),
            ("Transactions by memo", search(format!("memo=invoice+{}", number + 51))),
            ("Transactions by sender and busy receiver", search(format!("sender={who}&receiver={busy}"))),
            ("Transactions by document", search(format!("digest={}", document(number + 3)))),
            ("Assets", format!("/assets?{cursor}")),
            ("Holders", format!("/assets/{asset}/holders?{cursor}")),
            ("Organisations", format!("/organisations?{cursor}")),
            ("Accounts", format!("/accounts?{cursor}")),
            ("Accounts of an organisation", format!("/accounts?organisation={bank}&{cursor}")),
            ("Data entries by prefix", format!("/lists/data/{issuer}?prefix={prefix}&limit=100")),
            ("Block at a time", format!("/block_at?time={time}")),
            ("Past balance", format!("/accounts/{who}?height={height}")),
            ("Past balance with a proof", format!("/accounts/{who}?height={height}&prove=true")),
            ("Page of a statement", format!("/accounts/{busy}/statement?from={time}")),
            ("Balance chart", format!("/accounts/{who}/balance_history")),
        ];
        requests.retain(|(name, _)| self.arguments.only.iter().any(|text| name.contains(text)));
        requests
    }

    pub(crate) fn time_requests(&self) {
        // Each run asks for other data, so that it does not profit from the pages that an earlier one has cached.
        let mut random = StdRng::seed_from_u64(u64::from(std::process::id()));
        let kinds = self.random_requests(&mut random);
        let mut times = vec![[const { Vec::new() }; ROUNDS]; kinds.len()];
        let mut bytes = vec![0; kinds.len()];
        for round in (0..ROUNDS).flat_map(|round| std::iter::repeat_n(round, self.arguments.requests)) {
            for (kind, (_, path)) in self.random_requests(&mut random).into_iter().enumerate() {
                let started = Instant::now();
                let text = self.get(&path).read_to_string().unwrap();
                times[kind][round].push(started.elapsed().as_secs_f64() * 1_000.0);
                bytes[kind] += text.len();
            }
        }
        println!("| Request | p50, ms | p99, ms | Mean response, bytes |\n| --- | --- | --- | --- |");
        for (((name, _), mut rounds), bytes) in kinds.into_iter().zip(times).zip(bytes) {
            let mut median =
                |share| quantile(&mut rounds.each_mut().map(|round| quantile(round, share)), 0.5);
            let bytes = bytes / ROUNDS / self.arguments.requests;
            println!("| {name} | {:.2} | {:.2} | {bytes} |", median(0.5), median(0.99));
        }
    }

    /// Downloads a tenth of the long account statement and then all of it, and prints how far the memory
    /// grows.
    pub(crate) fn stream_statements(&self) {
        let blocks = self.arguments.transactions / self.arguments.block;
        // The first downloads also start the server's threads, each of which has its own heap.
        for share in [10, 10, 1] {
            let path = format!(
                "/accounts/{}/statement.csv?to={}",
                account(0),
                START_MS + blocks / share * BLOCK_MS + 1
            );
            let before = memory_mb();
            let mut seconds = [0.0; ROUNDS];
            let mut peak = before;
            let mut rows = 0;
            for seconds in &mut seconds {
                let started = Instant::now();
                for (line, number) in BufReader::new(self.get(&path).into_reader()).lines().zip(0..) {
                    line.unwrap();
                    peak = if number % 500 == 0 { peak.max(memory_mb()) } else { peak };
                    rows = number;
                }
                *seconds = started.elapsed().as_secs_f64();
            }
            // The opening and the closing balance are not movements.
            let rows = rows - 2;
            let seconds = quantile(&mut seconds, 0.5);
            assert!(self.arguments.transactions < 10 * STATEMENT_ROWS || rows == STATEMENT_ROWS / share);
            println!(
                "A statement of {rows} rows took {seconds:.2} s. Memory was {before:.0} MB, and at most {peak:.0} MB."
            );
        }
    }
}
