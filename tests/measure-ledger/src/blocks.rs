//! Measures each stage of a block in an on-disk ledger: validation, execution, state root, journal and store.

use super::meter::{MarkedDisk, Marks, Moment, Span, timed};
use super::setup::{CHAIN, Traffic, genesis, id};
use super::table::{Budget, Table};
use super::{Options, proofs};
use quorate_ledger::fixture::{commit_vote, next_block};
use quorate_ledger::{
    BlockExecutor, GenesisState, Ledger, LedgerOptions, NativeExecutor, Opened, ParentState, SledStore,
};
use quorate_types::Block;
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::codec::List;
use quorate_types::execution::Executed;
use quorate_types::receipt::receipts_root;
use quorate_types::state::{StateError, StateReader};
use std::path::Path;
use std::sync::{Arc, Mutex};

pub(crate) const ROWS: [&str; 13] = [
    "validity, without signatures",
    "execution",
    "validity and execution",
    "state root and overlay",
    "receipts root",
    "body into the journal",
    "journal, append and sync of the commit",
    "showing the commit",
    "write-behind into the store",
    "all stages together",
    "store",
    "reopen without a checkpoint",
    "reopen after one",
];

/// The number of entries that one step of the background writer moves from memory to the state store.
const SLICE: usize = 1_024;
/// The number of blocks that are written to the store together. A busy node collects more.
const BATCH: usize = 20;

/// The measured duration of each stage of one block.
#[derive(Default)]
struct Stages {
    validity: Span,
    execution: Span,
    root: Span,
    receipts: Span,
    body: Span,
    journal: Span,
    between: Span,
}

impl Stages {
    fn total(&self) -> Span {
        let all =
            [self.validity, self.execution, self.root, self.receipts, self.body, self.journal, self.between];
        all.into_iter().fold(Span::default(), Span::and)
    }
}

/// The clocks inside a ledger.
#[derive(Default, Debug)]
struct Clocks {
    marks: Marks,
    /// The duration of the last execution.
    execution: Mutex<Span>,
}

impl BlockExecutor for Clocks {
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        let (executed, span) = timed(|| NativeExecutor.execute(state, block));
        *self.execution.lock().unwrap() = span;
        executed
    }
}

/// Opens a ledger without background threads, so that writing to the store can be measured separately.
fn open(folder: &Path, genesis: &GenesisState, clocks: &Arc<Clocks>, options: &Options) -> Opened {
    let settings = LedgerOptions { background: false, ..options.ledger() };
    let store = SledStore::open(&folder.join("state"), settings.store_cache_bytes()).unwrap();
    let disk = Arc::new(MarkedDisk(clocks.marks.clone()));
    settings
        .with_executor(clocks.clone())
        .open_with(disk, &folder.join("journal/chain"), Box::new(store), genesis)
        .unwrap()
}

/// Writes the index entries to the store, and the state if that is due.
fn write_behind(ledger: &Ledger) {
    while ledger.write_behind(SLICE).unwrap() {}
}

/// Passes a block through every stage as a node does, and measures each one.
fn pass(ledger: &mut Ledger, block: &Block, clocks: &Clocks) -> Stages {
    let (valid, validity) = timed(|| ledger.validate(block, |_| true));
    valid.unwrap();
    let ((), body) = timed(|| {
        ledger.append_body(block).unwrap();
        ledger.sync().unwrap();
    });
    let (result, whole) = timed(|| ledger.execute(block).unwrap());
    let execution = *clocks.execution.lock().unwrap();
    let vote = commit_vote(&block.header, result.hash());
    let certificate = commit_certificate(CHAIN, vote, &[0, 1, 2]);
    clocks.marks.take();
    let start = Moment::now();
    let committed = ledger.settle(block.hash(), List::default(), certificate).unwrap();
    let end = Moment::now();
    let written = clocks.marks.take().unwrap_or(start);
    let (_, sync) = timed(|| ledger.sync().unwrap());
    let (_, receipts) = timed(|| receipts_root(&committed.receipts));
    let root = whole.less(execution).less(receipts);
    let journal = start.until(written).and(sync);
    let between = written.until(end);
    Stages { validity, execution, root, receipts, body, journal, between }
}

fn show(table: &mut Table, stages: &[Stages], store: Span, transfers: usize) {
    let mut row = |name: &str, part: fn(&Stages) -> Span, budget| {
        let spans: Vec<_> = stages.iter().map(|stages| part(stages).per(transfers)).collect();
        table.times(name, &spans, budget);
    };
    row(ROWS[0], |s| s.validity, Budget::None);
    row(ROWS[1], |s| s.execution, Budget::None);
    let both = |s: &Stages| Span {
        wall_us: s.validity.wall_us + s.execution.wall_us,
        cpu_us: s.validity.cpu_us + s.execution.cpu_us,
    };
    row(ROWS[2], both, Budget::Cpu(3.0));
    row(ROWS[3], |s| s.root, Budget::Cpu(4.0));
    row(ROWS[4], |s| s.receipts, Budget::None);
    row(ROWS[5], |s| s.body, Budget::None);
    row(ROWS[6], |s| s.journal, Budget::Wall(2.0));
    row(ROWS[7], |s| s.between, Budget::None);
    // The state is written rarely, so these are means.
    let all = stages.len() * transfers;
    table.times(ROWS[8], &[store.per(all)], Budget::Cpu(2.0));
    table.times(ROWS[9], &[stages.iter().map(Stages::total).fold(store, Span::and).per(all)], Budget::None);
}

pub(crate) fn run(options: &Options, table: &mut Table) {
    let transfers = options.transfers;
    let full = genesis((0..options.accounts).map(id));
    let mut traffic = Traffic::new(options.active());
    let folder = options.temporary();
    let clocks = Arc::new(Clocks::default());
    let (mut opened, span) = timed(|| open(folder.path(), &full, &clocks, options));
    eprintln!("made {} entries in {:.1} s", full.entries.len(), span.wall_us / 1e6);
    table.values("entries in the state", "", vec![full.entries.len() as f64], Budget::None);
    drop(full);
    // A node loads the state in the background.
    (0..options.active())
        .step_by(4)
        .for_each(|number| drop(opened.reader.account_entry(id(number)).unwrap()));
    let mut stages = Vec::new();
    let mut store = Span::default();
    for round in 0..options.warm_up + options.blocks {
        let block = next_block(&opened.ledger, traffic.next(transfers));
        let one = pass(&mut opened.ledger, &block, &clocks);
        let is_due = (round + 1).is_multiple_of(BATCH);
        let written = if is_due { timed(|| write_behind(&opened.ledger)).1 } else { Span::default() };
        if round >= options.warm_up {
            stages.push(one);
            store = store.and(written);
        }
    }
    show(table, &stages, store, transfers);
    if options.wants(&proofs::ROWS) {
        proofs::run(options, table, &opened.reader);
    }
    let each = |bytes: u64| vec![bytes as f64 / options.accounts as f64];
    table.values("store, memory per account", "bytes", each(opened.reader.memory().caches), Budget::None);
    table.values(
        "store, sled per account",
        "bytes",
        each(opened.reader.store_usage().database_bytes),
        Budget::None,
    );
    drop(opened);
    if options.wants(&ROWS[11..]) {
        // Reopening does not read the genesis accounts, because a real chain gains its accounts through transactions.
        let small = genesis(std::iter::empty());
        for row in &ROWS[11..] {
            let (opened, span) = timed(|| open(folder.path(), &small, &clocks, options));
            let name = format!("{row}, {} blocks to replay", opened.report.replayed);
            table.values(&name, "s", vec![span.wall_us / 1e6], Budget::None);
        }
    }
}
