//! Runs ledger reads on the runtime's blocking threads, and limits how many run at once.

use crate::errors::ApiError;
use quorate_ledger::Reader;
use std::any::Any;
use std::sync::Arc;
use tokio::sync::Semaphore;

type BoxedRead = Box<dyn FnOnce(&Reader) -> Result<Box<dyn Any + Send>, ApiError> + Send>;

/// A ledger reader with a limit on concurrent blocking reads.
#[derive(Clone, Debug)]
pub struct Reads {
    reader: Reader,
    permits: Arc<Semaphore>,
}

impl Reads {
    /// Creates a reader that runs up to `reads_max` reads at once.
    #[must_use]
    pub fn new(reader: Reader, reads_max: usize) -> Self {
        Self { reader, permits: Arc::new(Semaphore::new(reads_max)) }
    }

    /// Waits for a permit and runs `read` on a blocking thread. The permit is held until `read` returns, even
    /// if the caller is cancelled.
    ///
    /// # Errors
    /// Fails if `read` fails or panics.
    pub async fn run<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Reader) -> Result<T, ApiError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let answer = self.run_boxed(Box::new(move |reader| Ok(Box::new(read(reader)?)))).await?;
        answer.downcast().map(|answer| *answer).map_err(|_| ApiError::Internal)
    }

    /// Implements [`Self::run`] without its types, so that Tokio's task is compiled once and not for each read.
    async fn run_boxed(&self, read: BoxedRead) -> Result<Box<dyn Any + Send>, ApiError> {
        let permit = Arc::clone(&self.permits).acquire_owned().await.map_err(|_| ApiError::Stopping)?;
        let reader = self.reader.clone();
        let task = tokio::task::spawn_blocking(move || {
            let answer = read(&reader);
            drop(permit);
            answer
        });
        task.await.unwrap_or_else(|error| {
            tracing::error!(%error, "a ledger read for an API request panicked, which is a bug");
            Err(ApiError::Internal)
        })
    }
}
