//! The indexer's main loop, which compares the database with the node, catches up, waits and reconnects.

use crate::batch::Batch;
use crate::database::{Database, Position};
use crate::error::{IndexError, Result};
use crate::fetch::fetch_range;
use crate::location::Location;
use quorate_genesis::Genesis;
use quorate_rpc_client::types::node::{self, Status};
use quorate_rpc_client::types::sync::SyncOf;
use quorate_rpc_client::{Client, TIMEOUT, VerifyingClient};
use quorate_types::{ChainId, Height};
use std::num::NonZeroU8;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The pause after the first failure. It doubles with each further one, up to `LONGEST_PAUSE`.
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(3);
/// How long one request waits for a new block. A stop takes effect after it.
const BLOCK_WAIT: Duration = Duration::from_secs(1);
/// How often an idle indexer updates `chain.checked_ms`.
const HEARTBEAT: Duration = Duration::from_secs(10);
/// After this time of catching up, the indexer asks for the node's height again, so that the reported lag is current.
const ROUND: Duration = Duration::from_secs(30);

/// The settings of an indexer.
#[derive(Clone, Debug)]
pub struct Options {
    /// The database to write.
    pub database: Location,
    /// The genesis document with which every block's signatures are verified. Without it, the node is trusted.
    pub genesis: Option<PathBuf>,
    /// Whether to return once the index has reached the height that the node had at the start.
    pub exit_when_caught_up: bool,
    /// How long to retry while the node or the database is unavailable. `None` means without limit.
    pub retry_for: Option<Duration>,
    /// The number of blocks that are downloaded at once.
    pub connections: NonZeroU8,
}

impl Options {
    /// Creates settings that follow the chain without end, over four connections.
    #[must_use]
    pub const fn new(database: Location) -> Self {
        let connections = NonZeroU8::MIN.saturating_add(3);
        Self { database, genesis: None, exit_when_caught_up: false, retry_for: None, connections }
    }
}

/// The state of an indexer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The height of the last block in the database.
    pub height: Height,
    /// The highest height that the node has or knows of.
    pub node_height: Height,
    /// The number of blocks that this run has written.
    pub blocks: u64,
    /// The number of transactions that this run has written.
    pub transactions: u64,
}

/// A notification from a running indexer.
#[derive(Debug)]
pub enum Report<'a> {
    /// The indexer has written a batch, or has compared the database with the node.
    Progress(Progress),
    /// The node or the database is unavailable, and the indexer will try again.
    Retrying(&'a IndexError),
}

struct Indexer<'a> {
    node: &'a Client,
    options: &'a Options,
    stop: &'a AtomicBool,
    report: &'a mut dyn FnMut(Report<'_>),
    /// One client for each download thread, each with its own connection.
    clients: Vec<Client>,
    genesis: Option<Genesis>,
    verifier: Option<VerifyingClient>,
    progress: Progress,
    /// The node's height when both the node and the database first responded.
    first_height: Option<Height>,
    /// When the current outage began, and the last pause in it.
    outage: Option<(Instant, Duration)>,
    last_commit: Option<Instant>,
}

/// Indexes the node's chain until `stop` is set or, if the options say so, until the index has caught up.
///
/// # Errors
/// Fails at once if the node or the database is unavailable at the start, or if another indexer uses the database. Later
/// outages are retried. Also fails if the database belongs to another chain or a newer release, if the node lacks a block,
/// or if a block cannot be verified.
pub fn run(
    node: &Client,
    options: &Options,
    stop: &AtomicBool,
    report: &mut dyn FnMut(Report<'_>),
) -> Result<Progress> {
    let genesis = options.genesis.as_deref().map(Genesis::load).transpose()?;
    let mut indexer = Indexer {
        node,
        options,
        stop,
        report,
        clients: (0..options.connections.get()).map(|_| node.within(TIMEOUT)).collect::<Result<_, _>>()?,
        verifier: genesis
            .as_ref()
            .map(|genesis| VerifyingClient::new(node.clone(), genesis.to_light_client())),
        genesis,
        progress: Progress::default(),
        first_height: None,
        outage: None,
        last_commit: None,
    };
    // A wrong address or genesis document should not leave an empty database behind.
    indexer.status()?;
    while let Err(error) = indexer.follow() {
        let (since, pause) = indexer.outage.unwrap_or((Instant::now(), Duration::ZERO));
        let expired = options.retry_for.is_some_and(|limit| since.elapsed() >= limit);
        if !error.is_transient() || indexer.first_height.is_none() || expired {
            return Err(error);
        }
        if stop.load(Ordering::Relaxed) {
            break;
        }
        (indexer.report)(Report::Retrying(&error));
        let pause = (pause * 2).clamp(FIRST_PAUSE, LONGEST_PAUSE);
        indexer.outage = Some((since, pause));
        std::thread::sleep(pause);
        if stop.load(Ordering::Relaxed) {
            break;
        }
    }
    Ok(indexer.progress)
}

fn same_chain(what: &'static str, found: ChainId, node: ChainId) -> Result<()> {
    if found == node { Ok(()) } else { Err(IndexError::OtherChain { what, found, node }) }
}

impl Indexer<'_> {
    fn status(&self) -> Result<Status> {
        let status = self.node.status()?;
        if let Some(genesis) = &self.genesis {
            same_chain("genesis document", genesis.chain_id(), status.chain_id)?;
        }
        Ok(status)
    }

    /// Follows the chain over one database connection. Each round starts from the position that the database has stored.
    fn follow(&mut self) -> Result<()> {
        let mut database = Database::open(&self.options.database, self.stop)?;
        loop {
            database.check_in_place()?;
            let position = database.position()?;
            let status = self.status()?;
            let sync = self.node.ask(&SyncOf {})?;
            let first_height = *self.first_height.get_or_insert(status.height);
            position.map_or(Ok(()), |position| same_chain("database", position.chain, status.chain_id))?;
            let height = position.map_or(Height::ZERO, |position| position.last.height);
            if height.next() < sync.first_block {
                return Err(IndexError::Pruned(height.next()));
            }
            self.progress.height = height;
            self.progress.node_height = sync.highest.max(status.height);
            let Some(position) = position else {
                self.initialise(&mut database, status.chain_id)?;
                continue;
            };
            if height == status.height && position.last.block != status.block_hash {
                return Err(IndexError::Diverged(height));
            }
            if height >= status.height && self.last_commit.is_none_or(|at| at.elapsed() >= HEARTBEAT) {
                database.commit(
                    position.chain,
                    Batch::after(position.last),
                    false,
                    self.progress.node_height,
                )?;
                self.last_commit = Some(Instant::now());
            }
            if self.stop.load(Ordering::Relaxed)
                || (self.options.exit_when_caught_up && height >= first_height)
            {
                return Ok(());
            }
            if height < status.height {
                self.catch_up(&mut database, position, &status)?;
            } else {
                (self.report)(Report::Progress(self.progress));
                self.node.outcomes(height.next(), BLOCK_WAIT)?;
                self.outage = None;
            }
        }
    }

    fn initialise(&self, database: &mut Database<'_>, chain: ChainId) -> Result<()> {
        let node_height = self.progress.node_height;
        if let (Some(genesis), Some(path)) = (&self.genesis, &self.options.genesis) {
            return database.initialise(genesis, &genesis.load_state(path)?, node_height);
        }
        let genesis = Genesis::from_json(self.node.ask(&node::Genesis {})?.get())?;
        same_chain("genesis document", genesis.chain_id(), chain)?;
        if genesis.predecessor().is_some() {
            return Err(IndexError::InheritedState);
        }
        database.initialise(&genesis, &genesis.to_state(), node_height)
    }

    fn catch_up(&mut self, database: &mut Database<'_>, position: Position, status: &Status) -> Result<()> {
        if let Some(verifier) =
            self.verifier.as_mut().filter(|verifier| verifier.trusted().epoch() < status.epoch)
        {
            verifier.learn_all()?;
        }
        let trusted = self.verifier.as_ref().map(VerifyingClient::trusted);
        let started = Instant::now();
        fetch_range(&self.clients, trusted, position.last, status.height, |batch| {
            let mut progress = self.progress;
            progress.height = batch.last.height;
            progress.blocks += batch.rows.blocks.len() as u64;
            progress.transactions += batch.rows.transactions.len() as u64;
            let written = database.commit(position.chain, batch, trusted.is_some(), progress.node_height)?;
            self.outage = None;
            if written {
                self.progress = progress;
                self.last_commit = Some(Instant::now());
                (self.report)(Report::Progress(progress));
            }
            Ok(written && started.elapsed() < ROUND && !self.stop.load(Ordering::Relaxed))
        })
    }
}
