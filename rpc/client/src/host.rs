//! Runs the async SDK on the calling thread, over the connections of blocking clients.

use crate::client::Client;
use crate::error::ClientError;
use quorate_sdk::{BoxFuture, Host, Request, RequestError, Response, Settings};
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

/// Creates a client of the async SDK that sends its requests through `nodes`, with their credentials and time limits. The URLs
/// in `settings` are ignored.
///
/// Complete its calls with [`quorate_sdk::block_on`], which needs no runtime. [`ClientError::from`] converts their errors.
///
/// # Errors
/// Fails in the same cases as [`quorate_sdk::Client::with_host`].
pub fn sdk_client(nodes: Vec<Client>, mut settings: Settings) -> Result<quorate_sdk::Client, ClientError> {
    settings.urls = nodes.iter().map(|node| node.url().to_owned()).collect();
    Ok(quorate_sdk::Client::with_host(settings, BlockingHost { nodes, started: Instant::now() })?)
}

struct BlockingHost {
    nodes: Vec<Client>,
    started: Instant,
}

impl Host for BlockingHost {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, RequestError>> {
        Box::pin(async move {
            match self.nodes[request.node].post(request.path, request.content_type, &request.body) {
                Ok((status, body)) => Ok(Response::new(status, body)),
                Err(error) => {
                    let may_have_arrived = error.may_be_done();
                    Err(RequestError::new(error, may_have_arrived))
                }
            }
        })
    }

    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async move { std::thread::sleep(time) })
    }

    fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    fn unix_ms(&self) -> u64 {
        quorate_system::now().0
    }

    fn random(&self) -> u64 {
        RandomState::new().hash_one(self.elapsed())
    }
}
