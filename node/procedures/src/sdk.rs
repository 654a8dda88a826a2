//! Runs the async SDK on the calling thread, over a session's connection and with its trusted validator sets.

use crate::error::Error;
use quorate_keys::OpenKey;
use quorate_rpc_client::{Client as Node, ClientError, TIMEOUT};
use quorate_sdk::{BoxFuture, Client, ErrorKind, Host, Request, Response, Settings, Signer, block_on};
use quorate_types::proof::{LightClient, Proof};
use quorate_types::{PublicKey, Signature};
use std::cell::RefCell;
use std::future::ready;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long a command keeps trying to get a free nonce, or to learn the outcome of a transaction.
const TRY_FOR: Duration = Duration::from_secs(30);

thread_local! {
    /// The failure of this thread's latest request or of its proof. The SDK gets only its text.
    static FAILURE: RefCell<Option<Error>> = const { RefCell::new(None) };
}

/// The risks of hash-locked holds that the user has accepted.
#[derive(Clone, Copy, Debug, Default)]
pub struct AcceptedRisks {
    /// Whether a hold may be created or claimed close to its deadline.
    pub short_deadline: bool,
    /// Whether a hold may be claimed although forced transfers have taken a part of it.
    pub seized: bool,
}

struct Connection<F> {
    nodes: Vec<Node>,
    check_proof: F,
    began: Instant,
}

/// Creates an SDK client of `nodes`, which passes every proof to `check_proof` before it verifies the proof itself.
pub(crate) fn connect(
    nodes: Vec<Node>,
    trusted: Option<LightClient>,
    genesis_rules: u16,
    risks: AcceptedRisks,
    check_proof: impl Fn(&Proof) -> Result<(), Error> + Send + Sync + 'static,
) -> Result<Client, Error> {
    let mut settings = Settings::new(nodes.iter().map(|node| node.url().to_owned()).collect());
    (settings.timeout, settings.request_timeout) = (TRY_FOR, TIMEOUT);
    settings.light_client = trusted;
    settings.genesis_rules = genesis_rules;
    settings.allow_short_deadlines = risks.short_deadline;
    settings.allow_seized_holds = risks.seized;
    Ok(Client::with_host(settings, Connection { nodes, check_proof, began: Instant::now() })?)
}

/// Completes a call of a session's SDK client. An error of the node or the connection is returned as it occurred.
pub(crate) fn run<T>(call: impl Future<Output = Result<T, impl Into<Error>>>) -> Result<T, Error> {
    FAILURE.set(None);
    block_on(call).map_err(|error| match error.into() {
        Error::Sdk(error) => {
            match error.transaction().filter(|_| error.kind() == ErrorKind::OutcomeUnknown) {
                Some(transaction) => Error::Unknown {
                    id: transaction.id(),
                    nonce: transaction.body().nonce,
                    source: Box::new(cause(error.last_failure().unwrap_or(&error))),
                },
                None => cause(&error),
            }
        }
        error => error,
    })
}

/// Returns an SDK signer for each key. Unlike the SDK's own signers, they need no async runtime.
pub(crate) fn signers(keys: &Arc<[OpenKey]>) -> Vec<Arc<dyn Signer>> {
    let signer = |index| Arc::new(KeySigner { keys: Arc::clone(keys), index }) as Arc<dyn Signer>;
    (0..keys.len()).map(signer).collect()
}

struct KeySigner {
    keys: Arc<[OpenKey]>,
    index: usize,
}

impl Signer for KeySigner {
    fn public_key(&self) -> PublicKey {
        self.keys[self.index].public()
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, quorate_sdk::Error>> {
        let key = &self.keys[self.index];
        Box::pin(async move { messages.iter().map(|message| Ok(key.sign(message)?)).collect() })
    }
}

fn cause(error: &quorate_sdk::Error) -> Error {
    let rejection = error.node_error().map(|said| ClientError::Rpc(said.clone()).into());
    rejection.or_else(|| FAILURE.take()).unwrap_or_else(|| error.clone().into())
}

/// Keeps the error of a result, and returns its text instead.
fn note<T>(result: Result<T, Error>) -> Result<T, String> {
    FAILURE.set(None);
    result.map_err(|error| FAILURE.with_borrow_mut(|failure| failure.insert(error).to_string()))
}

impl<F: Fn(&Proof) -> Result<(), Error> + Send + Sync + 'static> Host for Connection<F> {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        let response = self.nodes[request.node].post(request.path, request.content_type, &request.body);
        Box::pin(ready(note(response.map(|(status, body)| Response::new(status, body)).map_err(Error::from))))
    }

    fn was_sent(&self) -> bool {
        FAILURE.with_borrow(|failure| !matches!(failure, Some(Error::Client(error)) if !error.may_be_done()))
    }

    fn check_proof(&self, _node: usize, proof: &Proof) -> Result<(), quorate_sdk::Error> {
        note((self.check_proof)(proof)).map_err(|cause| quorate_sdk::Error::new(ErrorKind::Unverified, cause))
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
