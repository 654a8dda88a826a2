//! Starts and stops a vault's thread and tasks.

use crate::error::{Result, VaultError};
use crate::host::Host;
use crate::network::Connections;
use crate::settings::Settings;
use crate::shared::Shared;
use crate::transport::Transport;
use crate::vault::Vault;
use crate::worker::{Message, TICKS_PER_SECOND, Worker};
use crate::{repair, status};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// The number of jobs that can wait for the vault's database thread (the worker). The limits on calls and
/// requests bound the senders that wait for room.
const QUEUE_JOBS: usize = 1_024;

/// The owner of a vault's thread and tasks. Dropping it stops them without waiting.
pub struct RunningVault {
    vault: Vault,
    tasks: JoinSet<()>,
    connections: Option<Arc<Connections>>,
    /// A channel that closes once the vault's database thread has released the database and the node's
    /// ledger. Dropping it ends that thread after its current round.
    worker_ended: Option<oneshot::Receiver<()>>,
}

impl RunningVault {
    /// Opens the vault's files and listens for other vaults. The tasks run on the current tokio runtime.
    ///
    /// # Errors
    /// Returns [`VaultError::Start`] if the files cannot be opened or the address cannot be used. The port and
    /// the files are then released.
    pub async fn start(settings: Settings, host: Arc<dyn Host>, listen: SocketAddr) -> Result<Self> {
        let failed = |error: &dyn std::fmt::Display| VaultError::Start(error.to_string());
        let key = settings.key.clone();
        let chain = host.chain();
        let relays = settings.relays.clone();
        let opening = tokio::task::spawn_blocking(move || Worker::open(settings, host));
        let opened = opening.await.map_err(|error| failed(&error))??;
        let (connections, events) = Connections::listen(&key, chain, listen, relays).await?;
        let connections = Arc::new(connections);
        let (mut running, worker) = Self::assemble(opened, connections.clone());
        let thread = std::thread::Builder::new().name("vault".into());
        if let Err(error) = thread.spawn(|| futures::executor::block_on(worker)) {
            connections.network.shutdown().await;
            return Err(failed(&error));
        }

        let vault = running.vault();
        let answer = move |from, request| {
            let vault = vault.clone();
            async move { vault.answer(from, request).await }
        };
        running.tasks.spawn(Arc::clone(&connections).serve(events, answer));
        running.connections = Some(connections);
        running.spawn_tasks();
        Ok(running)
    }

    /// Starts a vault on another transport, with its database loop (the worker) as a task of the current
    /// tokio runtime. That task blocks on the disk, so this suits simulations with a paused clock.
    ///
    /// # Errors
    /// Returns [`VaultError::Start`] if the files cannot be opened.
    pub fn start_on(settings: Settings, host: Arc<dyn Host>, transport: Arc<dyn Transport>) -> Result<Self> {
        let (mut running, worker) = Self::assemble(Worker::open(settings, host)?, transport);
        running.tasks.spawn(worker);
        running.spawn_tasks();
        Ok(running)
    }

    /// Returns the vault's owner, and the worker's main loop, which the caller must run.
    fn assemble(
        worker: Worker,
        transport: Arc<dyn Transport>,
    ) -> (Self, impl Future<Output = ()> + Send + 'static) {
        let (messages, received) = mpsc::channel(QUEUE_JOBS);
        let vault = Vault::new(Shared {
            chain: worker.chain,
            organisation: worker.directory.own,
            key: worker.directory.key,
            messages,
            signals: worker.signals.clone(),
            transport,
        });
        let (ended, worker_ended) = oneshot::channel::<()>();
        let run = async move {
            worker.run(received, &ended).await;
            drop(ended);
        };
        (Self { vault, tasks: JoinSet::new(), connections: None, worker_ended: Some(worker_ended) }, run)
    }

    fn spawn_tasks(&mut self) {
        let inner = Arc::clone(&self.vault.0);
        self.tasks.spawn(async move {
            let shared = &inner.shared;
            tokio::join!(
                tick(shared),
                admit_peers(shared),
                repair::run(shared),
                status::poll(shared, &inner.polled)
            );
        });
    }

    /// Returns a handle to the vault.
    #[must_use]
    pub fn vault(&self) -> Vault {
        self.vault.clone()
    }

    /// Returns the address on which the vault listens, unless it runs on another transport.
    #[must_use]
    pub fn local_address(&self) -> Option<SocketAddr> {
        self.connections.as_ref().map(|connections| connections.network.local_address())
    }

    /// Stops the vault. It returns when the port, the files and the host are released.
    pub async fn stop(mut self) {
        // A worker that is ending closes its queue before its files, so wait for it in either case.
        let _ = self.vault.0.shared.messages.send(Message::Stop).await;
        if let Some(ended) = self.worker_ended.take() {
            let _ = ended.await;
        }
        self.tasks.shutdown().await;
        if let Some(connections) = &self.connections {
            connections.network.shutdown().await;
        }
    }
}

impl Drop for RunningVault {
    fn drop(&mut self) {
        // The message only wakes the worker, which is not needed if the queue is full.
        self.worker_ended = None;
        let _ = self.vault.0.shared.messages.try_send(Message::Stop);
    }
}

async fn tick(shared: &Shared) {
    while shared.messages.send(Message::Tick).await.is_ok() {
        sleep(Duration::from_secs(1) / TICKS_PER_SECOND).await;
    }
}

async fn admit_peers(shared: &Shared) {
    let mut peers = shared.signals.peers.subscribe();
    loop {
        let current = peers.borrow_and_update().clone();
        shared.transport.set_peers(&current);
        let _ = timeout(Duration::from_secs(1), peers.changed()).await;
    }
}
