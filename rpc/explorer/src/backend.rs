//! The interface through which the explorer gets its data from the API server.

use crate::error::ExplorerError;
use axum::http::Extensions;
use futures::future::BoxFuture;
use quorate_ledger::tools::{History, HistoryError};
use quorate_ledger::{CommittedBlock, Reader, Tip, TransactionRecord};
use quorate_rpc_types::epochs::{Epochs, EpochsView};
use quorate_rpc_types::links::LinksView;
use quorate_rpc_types::node::{ConsensusView, Health, NetInfoView, Status, UnconfirmedTxs, UnconfirmedView};
use quorate_rpc_types::private::CollectionStatus;
use quorate_rpc_types::recovery::RecoveryView;
use quorate_rpc_types::search::{FoundTransactions, TxSearch};
use quorate_rpc_types::state::{Account, Asset, ConsensusParams, Data, Organisation, Rules};
use quorate_rpc_types::status::TxStatusView;
use quorate_rpc_types::submit::EvidenceView;
use quorate_rpc_types::sync::SyncView;
use quorate_rpc_types::{At, Call, SavedProof};
use quorate_types::{CollectionId, OrganisationId};
use quorate_types::{
    Epoch, Instruction, TimestampMs, Transaction, TransactionId, ValidatorIndex, ValidatorSet,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// The future that an asynchronous [`Backend`] method returns.
pub type Pending<'a, T> = BoxFuture<'a, Result<T, ExplorerError>>;

/// A blocking read of the ledger.
pub type LedgerJob = Box<dyn FnOnce(&Reader) + Send>;

/// A blocking read of the previous chain's history. Its argument is the opened file, or the reason why opening failed.
pub type HistoryJob = Box<dyn FnOnce(Result<Arc<History>, Arc<HistoryError>>) + Send>;

/// Validator sets by epoch. A validator index identifies a validator only together with its epoch.
pub type ValidatorSets = BTreeMap<Epoch, ValidatorSet>;

/// The source of all data that the explorer shows.
///
/// The implementation owns the limits on concurrent reads, so the explorer shares them with the API. Methods
/// that return no future must not block.
///
/// # Errors
/// A method returns [`ExplorerError::NotFound`] if the requested item does not exist, and [`ExplorerError::BadParameters`]
/// if the visitor's input is invalid. Pages treat these two specially. Any other error is shown to the visitor as it is.
pub trait Backend: Send + Sync + 'static {
    /// Returns the ledger, for reads that take microseconds.
    fn reader(&self) -> &Reader;

    /// Runs `job` on a blocking thread, and completes after the job has returned.
    fn read_ledger(&self, job: LedgerJob) -> Pending<'_, ()>;

    /// Opens the previous chain's history and runs `job` on a blocking thread. Completes after the job has returned.
    fn read_history(&self, job: HistoryJob) -> Pending<'_, ()>;

    /// Returns a committed block.
    fn block(&self, at: At) -> Pending<'_, Arc<CommittedBlock>>;

    /// Returns a committed transaction, and the timestamp of its block if the node still stores that block.
    fn transaction(&self, id: TransactionId) -> Pending<'_, (TransactionRecord, Option<TimestampMs>)>;

    /// Reports what became of a transaction. Returns `None` if the backend knows only committed transactions.
    fn transaction_status(&self, _id: TransactionId) -> Pending<'_, Option<TxStatusView>> {
        Box::pin(async { Ok(None) })
    }

    /// Searches committed transactions, newest first. After `time` it returns the results so far and a cursor to resume.
    fn search(&self, call: TxSearch, time: Duration) -> Pending<'_, FoundTransactions>;

    /// Runs an API method that returns a list, a series, an account statement or the block at a given time,
    /// and returns its result as JSON. The default fails with [`ExplorerError::UnknownPage`], so the explorer
    /// shows only what the other methods provide.
    fn query(&self, method: &'static str, _params: serde_json::Value) -> Pending<'_, String> {
        Box::pin(async move { Err(ExplorerError::UnknownPage(format!("method {method} on this server"))) })
    }

    /// Reads an account from the state.
    fn account(&self, call: Account) -> Pending<'_, <Account as Call>::Answer>;

    /// Reads an organisation from the state.
    fn organisation(&self, call: Organisation) -> Pending<'_, <Organisation as Call>::Answer>;

    /// Reads an asset from the state.
    fn asset(&self, call: Asset) -> Pending<'_, <Asset as Call>::Answer>;

    /// Reads a data entry (an account's key-value pair) from the state.
    fn data(&self, call: Data) -> Pending<'_, <Data as Call>::Answer>;

    /// Reads the chain's current parameters.
    fn parameters(&self) -> Pending<'_, <ConsensusParams as Call>::Answer>;

    /// Reads the chain's current protocol version.
    fn rules(&self) -> Pending<'_, <Rules as Call>::Answer>;

    /// Returns one page of the history of validator set changes.
    fn epochs(&self, call: Epochs) -> Pending<'_, EpochsView>;

    /// Returns the validator sets of the given epochs. Epochs that have not begun are left out.
    fn validator_sets(&self, epochs: BTreeSet<Epoch>) -> Pending<'_, ValidatorSets>;

    /// Runs the API call `method` with the parameters in the URL query string `query`, and returns its answer with proof.
    fn proof<'a>(&'a self, method: &'a str, query: &'a str) -> Pending<'a, SavedProof>;

    /// Returns the node's status, with height and hashes taken from `tip`.
    fn status(&self, tip: &Tip) -> Status;

    /// Returns whether the chain is committing blocks, and the reason if it is not.
    fn health(&self) -> Health;

    /// Returns the current validator set and which of its members vote.
    fn validator_status(&self) -> ValidatorStatus;

    /// Returns the connected peers.
    fn net_info(&self) -> NetInfoView;

    /// Returns the measurements of the connections to peers.
    fn links(&self) -> LinksView {
        LinksView::default()
    }

    /// Returns the organisation whose private data vault runs in this node, if any.
    fn vault_organisation(&self) -> Option<OrganisationId> {
        None
    }

    /// Returns the last status reports that this node's private data vault has collected from the vaults of a
    /// collection's members. It must not send a request.
    fn vault_status(&self, _collection: CollectionId) -> Option<CollectionStatus> {
        None
    }

    /// Returns the blocks and state snapshots that the node stores, and its sync progress.
    fn sync(&self) -> SyncView;

    /// Returns the state of proactive recovery (scheduled restart and key rotation) for every validator.
    fn recovery(&self) -> Result<RecoveryView, ExplorerError>;

    /// Returns the current view, the votes for uncommitted heights, and recent view changes.
    fn consensus_state(&self) -> Pending<'_, ConsensusView>;

    /// Returns one page of the mempool, oldest transaction first.
    fn mempool(&self, call: UnconfirmedTxs) -> Pending<'_, UnconfirmedView>;

    /// Returns the warnings that the commands print about each of these governance proposals.
    fn proposal_warnings(
        &self,
        proposals: Vec<Instruction>,
    ) -> Pending<'_, Vec<Result<Vec<String>, ExplorerError>>>;

    /// Returns the stored evidence of double signing.
    fn evidence(&self) -> Pending<'_, Vec<EvidenceView>>;

    /// Returns the signers of up to 1,000 recent blocks, newest first.
    fn recent_signers(&self) -> Vec<BlockSigners>;

    /// Returns the statistics of each completed second of the last minute, oldest first.
    fn recent_seconds(&self) -> Vec<SecondStats>;

    /// Returns the backend for the request with these extensions if its credential is limited to some accounts. The explorer then
    /// serves only a few pages, which get their data from that backend's [`Self::query`] and [`Self::account`]. Those two must
    /// apply the limit. The default limits no visitor.
    fn limited_to(&self, _request: &Extensions) -> Option<Arc<dyn Backend>> {
        None
    }

    /// Checks that the request with these extensions is authorised to submit transactions.
    fn check_may_submit(&self, request: &Extensions) -> Result<(), ExplorerError>;

    /// Submits a transaction, and waits until the mempool has admitted it.
    fn submit(&self, transaction: Transaction) -> Pending<'_, ()>;
}

/// The validator set of the epoch that consensus is in, and the node's view of its members.
#[derive(Clone, Debug)]
pub struct ValidatorStatus {
    /// The tip, to whose validator set the indexes refer.
    pub tip: Arc<Tip>,
    /// Whether each validator votes.
    pub voting: Vec<bool>,
    /// The primary of the current view.
    pub primary: ValidatorIndex,
    /// This node's index, or `None` for an observer.
    pub me: Option<ValidatorIndex>,
}

/// The proposer of a block and the validators that signed its commit certificate.
#[derive(Clone, Copy, Debug)]
pub struct BlockSigners {
    /// The block's epoch.
    pub epoch: Epoch,
    /// The validator that proposed the block.
    pub proposer: ValidatorIndex,
    /// Bit `i` is set if validator `i` signed the certificate.
    pub signers: u128,
}

impl BlockSigners {
    /// Returns whether the validator signed the certificate.
    pub(crate) fn has(self, index: ValidatorIndex) -> bool {
        self.signers.checked_shr(index.0.into()).unwrap_or(0) & 1 == 1
    }
}

/// The throughput and commit latency during one second.
#[derive(Clone, Copy, Debug, Default)]
pub struct SecondStats {
    /// The number of committed transactions.
    pub transactions: u64,
    /// The mean time from a block's timestamp to its commit, or `None` if no block was committed.
    pub latency_ms: Option<u64>,
}
