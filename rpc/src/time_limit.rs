//! The time limit of an HTTP request, which does not apply while the rate limit delays the request.

use crate::errors::ApiError;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// A handle to one request's time limit, which the middleware enforces and a handler can suspend.
#[derive(Clone, Debug, Default)]
pub(crate) struct TimeLimit {
    is_suspended: watch::Sender<bool>,
}

impl TimeLimit {
    /// Runs a request, and fails with `timeout` once it has run for `limit` without a suspension.
    pub(crate) async fn enforce<T>(
        &self,
        limit: Duration,
        request: impl Future<Output = T>,
    ) -> Result<T, ApiError> {
        let mut is_suspended = self.is_suspended.subscribe();
        let expired = async {
            loop {
                let has_changed = timeout(limit, is_suspended.changed()).await.is_ok();
                if !has_changed && !*is_suspended.borrow() {
                    break;
                }
            }
        };
        tokio::select! {
            biased;
            answer = request => Ok(answer),
            () = expired => Err(ApiError::Timeout),
        }
    }

    /// Waits for `delay` without a time limit. The limit then starts again.
    pub(crate) async fn suspend_during<T>(&self, delay: impl Future<Output = T>) -> T {
        self.is_suspended.send_replace(true);
        let result = delay.await;
        self.is_suspended.send_replace(false);
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::{Instant, sleep};

    #[tokio::test(start_paused = true)]
    async fn the_time_limit_starts_again_after_a_suspension() {
        let limit = Duration::from_secs(20);
        let delay = Duration::from_secs(90);
        let time_limit = TimeLimit::default();
        let started = Instant::now();
        let endless = async {
            time_limit.suspend_during(sleep(delay)).await;
            std::future::pending::<()>().await;
        };
        assert_eq!(time_limit.enforce(limit, endless).await, Err(ApiError::Timeout));
        assert_eq!(started.elapsed(), delay + limit);
    }
}
