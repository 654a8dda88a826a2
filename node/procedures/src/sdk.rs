//! Runs the async SDK on the calling thread, over a session's connection and with its trusted validator sets.

use crate::error::Error;
use crate::session::Session;
use quorate_rpc_client::{ClientError, TIMEOUT};
use quorate_sdk::{BoxFuture, Client, ErrorKind, Host, Request, Response, Settings, block_on};
use quorate_types::ChainId;
use quorate_types::proof::Proof;
use std::future::ready;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How long a command keeps trying to get a free nonce, or to learn the outcome of a transaction.
const TRY_FOR: Duration = Duration::from_secs(30);

/// An SDK client of a session's node.
pub(crate) struct Sdk {
    pub(crate) client: Client,
    connection: Connection,
}

#[derive(Clone)]
struct Connection {
    session: Session,
    began: Instant,
    /// The failure of the latest request or of its proof. The SDK gets only its text.
    failure: Arc<Mutex<Option<Error>>>,
}

impl Sdk {
    /// Creates a client that signs for `chain`, or else for the node's chain.
    pub(crate) fn new(session: &Session, chain: Option<ChainId>) -> Result<Self, Error> {
        let mut settings = Settings::new(vec![session.node.url().to_owned()]);
        (settings.timeout, settings.request_timeout) = (TRY_FOR, TIMEOUT);
        (settings.chain_id, settings.light_client) = (chain, session.trusted()?);
        let connection =
            Connection { session: session.clone(), began: Instant::now(), failure: Arc::default() };
        Ok(Self { client: Client::with_host(settings, connection.clone())?, connection })
    }

    /// Completes a call of the SDK. An error of the node or the connection is returned as it occurred.
    pub(crate) fn run<T>(&self, call: impl Future<Output = Result<T, impl Into<Error>>>) -> Result<T, Error> {
        block_on(call).map_err(|error| match error.into() {
            Error::Sdk(error) => {
                match error.transaction().filter(|_| error.kind() == ErrorKind::OutcomeUnknown) {
                    Some(transaction) => Error::Unknown {
                        id: transaction.id(),
                        nonce: transaction.body().nonce,
                        source: Box::new(self.cause(error.last_failure().unwrap_or(&error))),
                    },
                    None => self.cause(&error),
                }
            }
            error => error,
        })
    }

    fn cause(&self, error: &quorate_sdk::Error) -> Error {
        let rejection = error.node_error().map(|said| ClientError::Rpc(said.clone()).into());
        rejection.or_else(|| self.connection.failure().take()).unwrap_or_else(|| error.clone().into())
    }
}

impl Connection {
    fn failure(&self) -> MutexGuard<'_, Option<Error>> {
        self.failure.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the error of a result, and returns its text instead.
    fn note<T>(&self, result: Result<T, Error>) -> Result<T, String> {
        *self.failure() = None;
        result.map_err(|error| self.failure().insert(error).to_string())
    }
}

impl Host for Connection {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        let response = self.session.node.post(request.path, request.content_type, &request.body);
        Box::pin(ready(
            self.note(response.map(|(status, body)| Response::new(status, body)).map_err(Error::from)),
        ))
    }

    fn was_sent(&self) -> bool {
        !matches!(&*self.failure(), Some(Error::Client(error)) if !error.may_be_done())
    }

    fn check_proof(&self, _node: usize, proof: &Proof) -> Result<(), quorate_sdk::Error> {
        let checked = self.note(self.session.verified(|client| client.check_proof(proof)));
        checked.map(drop).map_err(|cause| quorate_sdk::Error::new(ErrorKind::Unverified, cause))
    }

    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async move { std::thread::sleep(time) })
    }

    fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    fn unix_ms(&self) -> u64 {
        quorate_platform::clock::now().0
    }

    fn random(&self) -> u64 {
        RandomState::new().hash_one(self.elapsed())
    }
}
