//! A blocking connection to PostgreSQL, which stops waiting for a silent server when the indexer is told to stop.

use super::connect::connect;
use super::failure::Failure;
use super::server::Server;
use crate::error::Result;
use futures::FutureExt;
use futures::future::{BoxFuture, Fuse, FusedFuture};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::time::{sleep, timeout};
use tokio_postgres::{Client, Error};

/// The interval at which a waiting session reads the stop flag.
const STOP_POLL: Duration = Duration::from_millis(100);
/// How long a statement may still take after a stop. Abandoning it rolls back its transaction.
const STOP_GRACE: Duration = Duration::from_secs(2);

/// A connection. After an error it must be dropped.
pub(crate) struct Session<'a> {
    /// The client is dropped before the transport, which then tells the server that the session has ended.
    client: Client,
    transport: Transport,
    stop: &'a AtomicBool,
    description: String,
}

struct Transport {
    connection: Fuse<BoxFuture<'static, Result<(), Error>>>,
    runtime: Runtime,
}

impl Drop for Transport {
    fn drop(&mut self) {
        if !self.connection.is_terminated() {
            // Closing the socket ends the session too, so a failure only costs a line in the server's log.
            let _ = self.runtime.block_on(async { timeout(STOP_POLL, &mut self.connection).await });
        }
    }
}

/// Completes a while after the stop flag has been set.
async fn stopped(stop: &AtomicBool) -> Failure {
    while !stop.load(Ordering::Relaxed) {
        sleep(STOP_POLL).await;
    }
    sleep(STOP_GRACE).await;
    Failure::unavailable("the indexer was stopped while it waited for the server")
}

impl<'a> Session<'a> {
    pub(crate) fn open(server: &Server, stop: &'a AtomicBool) -> Result<Self> {
        let description = server.to_string();
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime =
            runtime.map_err(|error| Failure::unavailable(&error.to_string()).into_error(&description))?;
        let connected = runtime.block_on(async {
            tokio::select! {
                connected = Box::pin(connect(server)) => connected,
                failure = stopped(stop) => Err(failure),
            }
        });
        match connected {
            Ok((client, connection)) => {
                let transport = Transport { connection: connection.fuse(), runtime };
                Ok(Self { client, transport, stop, description })
            }
            Err(failure) => {
                // Dropping the runtime would wait for a name lookup that is still running.
                runtime.shutdown_background();
                Err(failure.into_error(&description))
            }
        }
    }

    /// Runs statements, and blocks until they are done, the connection fails or the indexer is stopped.
    pub(crate) fn run<T>(&mut self, work: impl AsyncFnOnce(&Client) -> Result<T, Error>) -> Result<T> {
        let Transport { connection, runtime } = &mut self.transport;
        let result = runtime.block_on(async {
            tokio::select! {
                biased;
                result = work(&self.client) => result.map_err(Failure::from),
                Err(error) = connection => Err(error.into()),
                failure = stopped(self.stop) => Err(failure),
            }
        });
        result.map_err(|failure| failure.into_error(&self.description))
    }
}
