//! The state that all tasks of a vault share: the job queue of its database thread and the requests to other
//! vaults.

use crate::error::{Result, VaultError};
use crate::protocol::{PART_BYTES_MAX, Refusal, Request, Response};
use crate::transport::{Transport, Unreachable};
use crate::worker::{Job, Message, Signals, Worker};
use quorate_types::private::CONTENTS_BYTES_MAX;
use quorate_types::{ChainId, CollectionId, Commitment, OrganisationId, PublicKey};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout};
use zeroize::Zeroizing;

/// The time that another vault has for one response.
pub(crate) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// The time for which an offer of a record, a consent to an erasure or a download of a record's part is
/// retried while the other vault is unreachable, busy or behind. It covers a new connection.
const RETRY_PERIOD: Duration = Duration::from_secs(4);

/// The reason why a request to another vault failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PeerError {
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
    #[error(transparent)]
    Refused(#[from] Refusal),
}

/// The vault's identity and channels.
pub(crate) struct Shared {
    pub(crate) chain: ChainId,
    pub(crate) organisation: OrganisationId,
    pub(crate) key: PublicKey,
    pub(crate) messages: mpsc::Sender<Message>,
    pub(crate) signals: Signals,
    pub(crate) transport: Arc<dyn Transport>,
}

impl Shared {
    /// Queues a job for the vault's database thread, and returns the receiver of its result.
    pub(crate) async fn queue<T: Send + 'static>(
        &self,
        durable: bool,
        work: impl FnOnce(&mut Worker) -> Result<T> + Send + 'static,
    ) -> Result<oneshot::Receiver<Result<T>>> {
        let (job, result) = Job::new(durable, work);
        self.messages.send(Message::Job(job)).await.map_err(|_| VaultError::Stopped)?;
        Ok(result)
    }

    /// Runs a job on the vault's database thread. Its changes, if any, may be lost in a power loss.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Worker) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        self.queue(false, work).await?.await.map_err(|_| VaultError::Stopped)?
    }

    /// Runs a job on the vault's database thread, and returns once its changes are on disk.
    pub(crate) async fn write<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Worker) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        self.queue(true, work).await?.await.map_err(|_| VaultError::Stopped)?
    }

    /// Sends one request, and waits at most `wait` for the response.
    pub(crate) async fn ask(
        &self,
        to: PublicKey,
        request: Request,
        wait: Duration,
    ) -> Result<Response, PeerError> {
        match timeout(wait, self.transport.request(to, request)).await.map_err(|_| Unreachable::Timeout)?? {
            Response::Refused(refusal) => Err(refusal.into()),
            response => Ok(response),
        }
    }

    /// Sends a request like [`Self::ask`], and repeats it for a few seconds while the failure may pass.
    pub(crate) async fn ask_with_retries(
        &self,
        to: PublicKey,
        request: &Request,
        wait: Duration,
    ) -> Result<Response, PeerError> {
        let start = Instant::now();
        let mut pause = Duration::from_millis(5);
        loop {
            let response = self.ask(to, request.clone(), wait.saturating_sub(start.elapsed())).await;
            let may_pass = match response {
                Err(PeerError::Refused(refusal)) => refusal.is_transient(),
                Err(PeerError::Unreachable(why)) => why == Unreachable::NotConnected,
                Ok(_) => false,
            };
            if !may_pass || start.elapsed() >= RETRY_PERIOD {
                return response;
            }
            sleep(pause).await;
            pause = (2 * pause).min(Duration::from_millis(250));
        }
    }

    /// Fetches a large record's contents from a peer vault in parts, up to the size that the peer has
    /// announced. The caller must verify them.
    pub(crate) async fn fetch_parts(
        &self,
        from: PublicKey,
        collection: CollectionId,
        commitment: Commitment,
        bytes: u32,
    ) -> Result<Zeroizing<Vec<u8>>, PeerError> {
        let total = Some(bytes as usize)
            .filter(|bytes| *bytes <= CONTENTS_BYTES_MAX)
            .ok_or_else(|| self.invalid())?;
        let mut encoded = Zeroizing::new(Vec::with_capacity(total));
        for offset in (0..bytes).step_by(PART_BYTES_MAX) {
            let expected = (total - encoded.len()).min(PART_BYTES_MAX);
            match self
                .ask_with_retries(from, &Request::FetchPart(collection, commitment, offset), RESPONSE_TIMEOUT)
                .await?
            {
                Response::Part(part) if part.0.len() == expected => encoded.extend_from_slice(&part.0),
                _ => return Err(self.invalid()),
            }
        }
        Ok(encoded)
    }

    /// Counts a response that no honest vault would send, and returns its error.
    pub(crate) fn invalid(&self) -> PeerError {
        self.signals.count(|metrics| metrics.invalid_responses_total += 1);
        Unreachable::Invalid.into()
    }
}
