//! `quorate index`, which runs the SQL indexer and prints its progress.

use crate::error::{Error, reject};
use crate::options::node::NodeAddress;
use clap::Args;
use quorate_index::{IndexError, Location, Options, Progress, Report};
use quorate_platform::interruption::stop_flag;
use quorate_platform::output::Output;
use serde_json::json;
use std::num::NonZeroU8;
use std::time::{Duration, Instant};

/// The minimum time between two progress lines, and between two lines about the same failure.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);

/// The default of `--retry-for` with `--exit-when-caught-up`.
const RETRY_SECONDS: u32 = 60;

const GENESIS_HELP: &str = "Verify the validators' signatures on every block, starting from this genesis document. A chain that \
                            began with a disaster recovery needs this option, and its genesis.state file beside the document";

/// Copy the chain into SQLite or PostgreSQL, and keep the copy up to date.
///
/// The database gets tables of blocks, transactions, events, movements, balances, accounts, assets,
/// organisations, data entries and documents. The node must have every block that the database lacks.
///
/// The command runs until you press Ctrl-C, and reconnects if the node or the database restarts. After any
/// stop or crash, it continues with the next block and writes nothing twice.
#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.help(GENESIS_HELP)))]
pub struct IndexArgs {
    /// An SQLite file, which is created if needed, a URL such as
    /// `postgres://USER@HOST/DATABASE?sslmode=verify-full`, or settings such as `host=HOST dbname=DATABASE`. As
    /// in psql, variables such as PGSSLMODE supply further settings. To keep a password out of the process list,
    /// use PGPASSWORD or `~/.pgpass`, or put the URL in the environment variable.
    #[arg(
        long,
        env = "QUORATE_DATABASE",
        hide_env_values = true,
        value_name = "FILE|URL",
        default_value = "quorate-index.sqlite"
    )]
    database: String,
    /// Exit once the database has reached the height that the node had at the start.
    #[arg(long)]
    exit_when_caught_up: bool,
    /// Fail if the node or the database stays unavailable for this long [default: no limit, or 60 with
    /// --exit-when-caught-up].
    #[arg(long, value_name = "SECONDS")]
    retry_for: Option<u32>,
    /// The number of blocks to download at once, from 1 to 64. Raise it for a distant node.
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = clap::value_parser!(u8).range(1..=64))]
    connections: u8,
    #[command(flatten)]
    node: NodeAddress,
}

fn failed(error: IndexError) -> Error {
    match error {
        IndexError::Client(error) => Error::Client(error),
        error => Error::Other(Box::new(error)),
    }
}

pub(crate) fn run(args: &IndexArgs, output: Output) -> Result<(), Error> {
    let mut options = Options::new(Location::parse(&args.database, None).map_err(failed)?);
    let session = args.node.session()?;
    if session.trust.as_ref().is_some_and(|trust| trust.checkpoint.is_some() || trust.file.is_some()) {
        return reject(
            "the indexer verifies every block from the genesis document on, so it takes no --trust",
        );
    }
    options.genesis = session.trust.map(|trust| trust.genesis);
    options.exit_when_caught_up = args.exit_when_caught_up;
    let retry_for = args.retry_for.or(args.exit_when_caught_up.then_some(RETRY_SECONDS));
    options.retry_for = retry_for.map(|seconds| Duration::from_secs(seconds.into()));
    options.connections = NonZeroU8::new(args.connections).unwrap_or(options.connections);
    let node = session.node;
    let stop = stop_flag()?;
    let started = Instant::now();
    output.progress(&format!("indexing into {}", options.database));
    let mut printer = Printer { output, printed_at: started, printed: None, failure: None };
    let progress =
        quorate_index::run(&node, &options, &stop, &mut |report| printer.print(&report)).map_err(failed)?;
    let Progress { height, node_height, blocks, transactions, .. } = progress;
    let seconds = started.elapsed().as_secs_f64();
    let text = format!(
        "{}. Indexed {blocks} blocks and {transactions} transactions in {seconds:.1} s",
        position(progress)
    );
    let json = json!({
        "type": "stopped", "height": height, "node_height": node_height, "blocks": blocks, "transactions": transactions,
        "seconds": seconds,
    });
    output.answer(&text, &json)?;
    if args.exit_when_caught_up && height < node_height && stop.load(std::sync::atomic::Ordering::Relaxed) {
        return reject("interrupted before the index had caught up. Run the command again to continue");
    }
    Ok(())
}

fn lag(progress: Progress) -> u64 {
    progress.node_height.0.saturating_sub(progress.height.0)
}

fn position(progress: Progress) -> String {
    match lag(progress) {
        0 => format!("height {}, caught up", progress.height),
        1 => format!("height {} of {}, 1 block behind", progress.height, progress.node_height),
        lag => format!("height {} of {}, {lag} blocks behind", progress.height, progress.node_height),
    }
}

/// Prints the progress and failure reports of the SQL indexer at a readable rate.
struct Printer {
    output: Output,
    printed_at: Instant,
    printed: Option<Progress>,
    /// The failure that was printed last, until the indexer has recovered.
    failure: Option<String>,
}

impl Printer {
    fn print(&mut self, report: &Report<'_>) {
        let elapsed = self.printed_at.elapsed();
        let (text, json) = match *report {
            Report::Progress(progress) => {
                let is_due = self.printed.is_none_or(|last| {
                    let has_caught_up = lag(last) > 0 && lag(progress) == 0;
                    has_caught_up || (last != progress && elapsed >= REPORT_INTERVAL)
                });
                if self.failure.take().is_none() && !is_due {
                    return;
                }
                let before = self.printed.replace(progress).unwrap_or_default();
                let rate =
                    ((progress.transactions - before.transactions) as f64 / elapsed.as_secs_f64()) as u64;
                let json = json!({
                    "type": "progress", "height": progress.height, "node_height": progress.node_height,
                    "transactions_per_second": rate,
                });
                (format!("{}, {rate} transactions/s", position(progress)), json)
            }
            Report::Retrying(error) => {
                let message = error.to_string();
                if self.failure.replace(message.clone()).as_ref() == Some(&message)
                    && elapsed < REPORT_INTERVAL
                {
                    return;
                }
                (format!("retrying: {message}"), json!({ "type": "retrying", "message": message }))
            }
        };
        self.printed_at = Instant::now();
        if self.output.is_json() {
            // Indexing continues even if nobody reads its reports.
            let _ = self.output.answer(&text, &json);
        } else {
            self.output.progress(&text);
        }
    }
}
