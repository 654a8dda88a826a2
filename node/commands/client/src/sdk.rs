//! Runs the async SDK on the calling thread, over a session's connection and with its trusted validator sets.

use crate::error::Error;
use crate::trust::save_evidence;
use quorate_keys::OpenKey;
use quorate_rpc_client::{Client as Node, ClientError, TIMEOUT, sdk_client};
use quorate_sdk::{BoxFuture, Client, Consent, ErrorKind, ForkFound, Settings, Signer, block_on};
use quorate_types::{PublicKey, Signature};
use std::sync::Arc;
use std::time::Duration;

/// How long a command keeps trying to get a free nonce, or to learn the outcome of a transaction.
const TRY_FOR: Duration = Duration::from_secs(30);

/// The risks that the user has accepted with options.
#[derive(Clone, Copy, Debug, Default)]
pub struct AcceptedRisks {
    /// Whether a hold (an amount in escrow) may be created or claimed close to its deadline.
    pub short_deadline: bool,
    /// Whether a hold may be claimed although forced transfers have taken a part of it.
    pub seized: bool,
    /// Whether a payment may go to an address at which nobody may be able to spend.
    pub unchecked_payees: bool,
    /// Whether fewer of an account's present keys may suffice after a change of its keys.
    pub weaker_keys: bool,
    /// Whether the latest state of a node that is catching up or reaches no quorum is good enough.
    pub stale: bool,
}

impl AcceptedRisks {
    /// Returns the risks that either value accepts.
    pub const fn and(self, other: Self) -> Self {
        Self {
            short_deadline: self.short_deadline || other.short_deadline,
            seized: self.seized || other.seized,
            unchecked_payees: self.unchecked_payees || other.unchecked_payees,
            weaker_keys: self.weaker_keys || other.weaker_keys,
            stale: self.stale || other.stale,
        }
    }
}

/// Creates an SDK client of `nodes`. `settings` has the validator sets and the trust file with which it verifies responses.
pub(crate) fn connect(
    nodes: Vec<Node>,
    mut settings: Settings,
    risks: AcceptedRisks,
) -> Result<Client, Error> {
    settings.timeout = TRY_FOR;
    settings.request_timeout = TIMEOUT;
    settings.allow_short_deadlines = risks.short_deadline;
    settings.allow_seized_holds = risks.seized;
    settings.allow_unchecked_payees = risks.unchecked_payees;
    settings.allow_weaker_keys = risks.weaker_keys;
    settings.allow_stale = risks.stale;
    settings.consent = consent()?;
    Ok(sdk_client(nodes, settings)?)
}

/// Returns the organisations to which commands may give an account's consent.
pub(crate) fn consent() -> Result<Consent, Error> {
    Ok(std::env::var_os("QUORATE_CONSENT").unwrap_or_default().to_string_lossy().parse()?)
}

/// Adds the option that accepts a risk to the SDK's refusal of a transaction.
pub(crate) fn explain_refusal(error: Error) -> Error {
    let Error::Sdk(refusal) = &error else { return error };
    let option = match refusal.reason() {
        Some("short_deadline") => {
            " with --allow-short-deadline, an option of `quorate tx create-hold`, `claim-hold`, `steps` and `submit`"
        }
        Some("seized_hold") => {
            " with --allow-seized, an option of `quorate tx claim-hold`, `steps` and `submit`"
        }
        Some("unchecked_payee") => " with --allow-unchecked-payees",
        Some("weaker_keys") => " with --allow-weaker-keys. `quorate inbox list` shows the open requests",
        _ if refusal.kind() == ErrorKind::InvalidInput => "",
        _ => return error,
    };
    // The SDK's own notes are for programmers.
    let cause = refusal.rpc().map_or_else(|| refusal.to_string(), |rpc| rpc.message.clone());
    Error::Usage(format!("nothing was sent, because {cause}{option}"))
}

/// Adds the option that accepts a stale state to its refusal.
pub(crate) fn explain_stale(error: Error) -> Error {
    match error {
        Error::Refused(mut refusal) | Error::Client(ClientError::Rpc(mut refusal))
            if refusal.stale().is_some() =>
        {
            refusal.message += " with --allow-stale";
            ClientError::Rpc(refusal).into()
        }
        error => error,
    }
}

/// Completes a call of a session's SDK client. An error of the node or the connection is returned as it occurred.
pub(crate) fn run<T>(call: impl Future<Output = Result<T, impl Into<Error>>>) -> Result<T, Error> {
    block_on(call).map_err(|error| match error.into() {
        Error::Sdk(error) => {
            match error.transaction().filter(|_| error.kind() == ErrorKind::OutcomeUnknown) {
                Some(transaction) => Error::Unknown {
                    id: transaction.id(),
                    nonce: transaction.body().nonce,
                    source: Box::new(cause(error.last_failure().unwrap_or(&error))),
                },
                None => explain_stale(cause(&error)),
            }
        }
        error => error,
    })
}

/// Completes a call whose response must have a proof. The node's error is reported as a refusal, because it proves nothing.
pub(crate) fn run_verified<T>(call: impl Future<Output = Result<T, quorate_sdk::Error>>) -> Result<T, Error> {
    block_on(call).map_err(|error| match cause(&error) {
        Error::Client(ClientError::Rpc(refusal)) => Error::Refused(refusal),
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

/// Returns the error of the node, the connection or the proof behind an error of the SDK. The evidence of a fork is saved.
fn cause(error: &quorate_sdk::Error) -> Error {
    if let Some(ForkFound { fork, trusted, trust_file }) = error.cause() {
        // `Settings::on_fork` has tried to save it, but cannot tell the user why that failed.
        return save_evidence(fork, trusted, trust_file.as_deref());
    }
    match ClientError::from(error.clone()) {
        ClientError::Sdk(error) => Error::Sdk(error),
        error => Error::Client(error),
    }
}
