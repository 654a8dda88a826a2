//! Runs the SDK's futures step by step, and turns their I/O into effects: requests that the SDK which runs this WebAssembly
//! module (the host) performs. A *task* is one running operation, and a *frame* is one message to or from the host.

use crate::stakes::Stake;
use quorate_sdk::api::SAVED_BYTES_MAX;
use quorate_sdk::api::building::KeySignature;
use quorate_sdk::api::key_signature::plain_signature;
use quorate_sdk::types::crypto::{KeyKind, SignatureCheck};
use quorate_sdk::types::transaction::KeyWitness;
use quorate_sdk::types::{PublicKey, Signature};
use quorate_sdk::{BoxFuture, Error, ErrorKind, Host, Request, RequestError, Response, Signer, TrustStorage};
use serde::Deserialize;
use serde_json::{Value, json};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::future::poll_fn;
use std::io;
use std::path::Path;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// The result of an operation.
pub(crate) type Outcome = Result<Value, Error>;

pub(crate) type Task = Pin<Box<dyn Future<Output = Outcome>>>;

#[derive(Deserialize)]
struct Input {
    task: u64,
    elapsed_ms: u64,
    unix_ms: u64,
    operation: Option<String>,
    #[serde(default)]
    arguments: Value,
    #[serde(default)]
    random: String,
    result: Option<EffectResult>,
}

#[derive(Deserialize)]
struct EffectResult {
    #[serde(default)]
    status: u16,
    #[serde(default)]
    signatures: Vec<Value>,
    #[serde(default)]
    missing: bool,
    failure: Option<String>,
    #[serde(skip)]
    body: Vec<u8>,
}

thread_local! {
    static TASKS: RefCell<BTreeMap<u64, (Task, Option<Stake>)>> = const { RefCell::new(BTreeMap::new()) };
    /// The warning that the host must give if it abandons the running task. It is sent with the first request that may
    /// submit something.
    static STAKE: RefCell<Option<Stake>> = const { RefCell::new(None) };
    /// The encoded message with which the running task asks the host language for an effect.
    static EFFECT: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
    /// The result with which the running task is resumed.
    static RESULT: Cell<Option<EffectResult>> = const { Cell::new(None) };
    /// The warnings for the next output frame.
    static WARNINGS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
    /// The host's monotonic clock and wall clock, in milliseconds.
    static CLOCKS: Cell<(u64, u64)> = const { Cell::new((0, 0)) };
    /// The state of the random generator. Each new task mixes in the host's randomness, so that forked
    /// processes do not produce the same numbers.
    static RANDOM: Cell<[u8; 32]> = const { Cell::new([0; 32]) };
}

/// Starts, resumes or cancels a task, and returns the output frame. `start` creates the task of an operation.
pub(crate) fn advance(frame: &[u8], start: fn(String, Value) -> Task) -> Vec<u8> {
    let (header, body) = frame.split_at(frame.iter().position(|byte| *byte == b'\n').unwrap_or(frame.len()));
    let input: Input = match serde_json::from_slice(header) {
        Ok(input) => input,
        Err(error) => {
            return finished(Err(Error::invalid(format_args!(
                "an argument is not valid text or JSON: {error}"
            ))));
        }
    };
    CLOCKS.set((input.elapsed_ms, input.unix_ms));
    let (mut task, stake) =
        match (input.operation, TASKS.with_borrow_mut(|tasks| tasks.remove(&input.task)), input.result) {
            (Some(operation), ..) => {
                RANDOM.set(*blake3::keyed_hash(&RANDOM.get(), input.random.as_bytes()).as_bytes());
                let stake = Stake::of(&operation, &input.arguments);
                (start(operation, input.arguments), stake)
            }
            (None, Some(waiting), Some(result)) => {
                RESULT.set(Some(EffectResult { body: body.get(1..).unwrap_or_default().to_vec(), ..result }));
                waiting
            }
            _ => return finished(Ok(Value::Null)),
        };
    STAKE.set(stake);
    match task.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(outcome) => finished(outcome),
        Poll::Pending => {
            TASKS.with_borrow_mut(|tasks| tasks.insert(input.task, (task, STAKE.take())));
            EFFECT.take()
        }
    }
}

fn finished(outcome: Outcome) -> Vec<u8> {
    let (name, value) = outcome.map_or_else(|error| ("error", error_json(&error)), |value| ("done", value));
    encode_header(Value::from_iter([(name, value)]))
}

/// Replaces the warning that the host must give if it abandons the running task.
pub(crate) fn set_stake(stake: Stake) {
    STAKE.set(Some(stake));
}

/// Has the host log a warning.
pub(crate) fn warn(warning: &str) {
    WARNINGS.with_borrow_mut(|warnings| warnings.push(warning.to_owned()));
}

/// Returns the first line of an output frame, with the warnings since the last one.
fn encode_header(mut header: Value) -> Vec<u8> {
    let warnings = WARNINGS.take();
    if !warnings.is_empty() {
        header["warnings"] = warnings.into();
    }
    header.to_string().into_bytes()
}

pub(crate) fn error_json(error: &Error) -> Value {
    let transaction = error
        .transaction()
        .map(|one| json!({ "id": one.id(), "nonce": one.body().nonce, "tx": hex::encode(one.bytes()) }));
    json!({
        "kind": error.kind(),
        "message": error.to_string(),
        "retry_safe": error.is_retry_safe(),
        "temporary": error.is_temporary(),
        "retry_after_ms": error.retry_after().map(millis),
        "reason": error.reason(),
        "data": error.rpc().map(|rpc| &rpc.data),
        "transaction": transaction,
        "receipt": error.receipt(),
    })
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Hands an effect (an HTTP request, a pause, a file access or a request for signatures) to the host language, and completes
/// when the host resumes the task.
async fn perform(header: Value, body: Vec<u8>) -> EffectResult {
    EFFECT.set([&encode_header(header)[..], b"\n", &body].concat());
    poll_fn(|_| RESULT.take().map_or(Poll::Pending, Poll::Ready)).await
}

/// Has the host send a request to the node at this position in its list.
pub(crate) async fn post(
    node: usize,
    path: &'static str,
    content_type: &'static str,
    body: Vec<u8>,
    timeout: Duration,
) -> Result<Response, String> {
    let http =
        json!({ "node": node, "path": path, "content_type": content_type, "timeout_ms": millis(timeout) });
    let mut header = json!({ "http": http });
    if let Some(stake) = STAKE.with_borrow_mut(|stake| stake.take_if(|stake| !stake.awaits_signature)) {
        header["stake"] = stake.to_json();
    }
    let result = perform(header, body).await;
    result.failure.map_or_else(|| Ok(Response::new(result.status, result.body)), Err)
}

/// The [`Host`] whose I/O the host language performs.
pub(crate) struct EffectHost;

impl Host for EffectHost {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, RequestError>> {
        let Request { node, path, content_type, body, timeout, .. } = request;
        Box::pin(async move { Ok(post(node, path, content_type, body, timeout).await?) })
    }

    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async move { drop(perform(json!({ "sleep_ms": millis(time) }), Vec::new()).await) })
    }

    fn elapsed(&self) -> Duration {
        Duration::from_millis(CLOCKS.get().0)
    }

    fn unix_ms(&self) -> u64 {
        CLOCKS.get().1
    }

    fn random(&self) -> u64 {
        RANDOM.set(*blake3::hash(&RANDOM.get()).as_bytes());
        RANDOM.get().first_chunk().copied().map_or(0, u64::from_le_bytes)
    }

    fn signature_check(&self) -> SignatureCheck {
        crate::key_tables::strict
    }
}

/// A trust file that the host language reads and writes. It has no lock, because the languages have none in common.
#[derive(Debug)]
pub(crate) struct EffectFile(pub(crate) String);

impl TrustStorage for EffectFile {
    fn path(&self) -> &Path {
        Path::new(&self.0)
    }

    fn read(&self) -> BoxFuture<'_, io::Result<Option<String>>> {
        Box::pin(async move {
            match perform(json!({ "read_file": self.0, "bytes_max": SAVED_BYTES_MAX }), Vec::new()).await {
                EffectResult { failure: Some(cause), .. } => Err(io::Error::other(cause)),
                EffectResult { missing: true, .. } => Ok(None),
                EffectResult { body, .. } => String::from_utf8(body).map(Some).map_err(io::Error::other),
            }
        })
    }

    fn replace<'a>(&'a self, _old: Option<&'a str>, new: &'a str) -> BoxFuture<'a, io::Result<bool>> {
        Box::pin(async move {
            let result = perform(json!({ "write_file": self.0 }), new.into()).await;
            result.failure.map_or(Ok(true), |cause| Err(io::Error::other(cause)))
        })
    }
}

/// A signer of the host language, which the host finds by its public key.
pub(crate) struct EffectSigner(pub(crate) PublicKey);

impl Signer for EffectSigner {
    fn public_key(&self) -> PublicKey {
        self.0
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>> {
        Box::pin(async move { Ok(self.witnesses(messages).await?.iter().map(plain_signature).collect()) })
    }

    fn witnesses(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<KeyWitness>, Error>> {
        Box::pin(async move {
            STAKE.set(STAKE.take().map(Stake::signed));
            let digits: Vec<_> = messages.iter().map(hex::encode).collect();
            let result = perform(json!({ "sign": { "key": self.0, "messages": digits } }), Vec::new()).await;
            let failed = |cause: &str| {
                Error::new(
                    ErrorKind::Signer,
                    format_args!("the signer of the key {} failed: {cause}", self.0),
                )
            };
            if let Some(cause) = &result.failure {
                return Err(failed(cause));
            }
            if result.signatures.len() != messages.len() {
                return Err(failed("it did not return one signature for each message"));
            }
            let witness = |(signature, message): (&Value, &Vec<u8>)| {
                let signature = KeySignature::deserialize(signature).map_err(|error| error.to_string())?;
                match KeyKind::of(self.0) {
                    // An Ed25519 signature is left to the node to verify, which is much faster at it than WebAssembly.
                    KeyKind::Ed25519 => {
                        signature.ed25519().map(|(key, signature)| KeyWitness::Ed25519 { key, signature })
                    }
                    _ => signature.to_witness(message),
                }
            };
            result
                .signatures
                .iter()
                .zip(&messages)
                .map(|pair| witness(pair).map_err(|cause| failed(&cause)))
                .collect()
        })
    }
}

/// Reads one argument of an operation. A missing one is read as `null`.
pub(crate) fn argument<T: serde::de::DeserializeOwned>(arguments: &Value, name: &str) -> Result<T, Error> {
    T::deserialize(quorate_sdk::api::json::reader(&arguments[name]))
        .map_err(|error| Error::invalid(format_args!("invalid {name}: {error}")))
}

/// Reads an argument that holds bytes in hexadecimal.
pub(crate) fn bytes(arguments: &Value, name: &str) -> Result<Vec<u8>, Error> {
    hex::decode(argument::<String>(arguments, name)?)
        .map_err(|error| Error::invalid(format_args!("invalid {name}: {error}")))
}

/// Reads an argument that holds the bytes of a text file in hexadecimal, in any encoding that the command line accepts.
pub(crate) fn text_file(arguments: &Value, name: &str) -> Result<String, Error> {
    quorate_sdk::types::text::read(bytes(arguments, name)?)
        .map_err(|error| Error::invalid(format_args!("invalid {name}: {error}")))
}
