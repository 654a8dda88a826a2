//! The node that a command works with, and the user to whom it reports.

use crate::error::{Error, reject};
use crate::sdk::{AcceptedRisks, connect, run, run_verified};
use crate::trust::Trust;
use quorate_input::{FileKind, pem};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_bytes;
use quorate_rpc_client::types::payees::Payee;
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::{Access, Client, SavedProof, Verified};
use quorate_sdk::{Settings, SingleNode};
use quorate_types::proof::LightClient;
use quorate_types::{AccountId, ChainId};
use serde_json::Value;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// The person or program for whom a command runs. By default, messages are dropped and questions are refused.
pub trait User: Send + Sync {
    /// Reports what the command is doing.
    fn progress(&self, _text: &str) {}

    /// Reports a risk that does not stop the command.
    fn warn(&self, _warning: &str) {}

    /// Reports a risk, and fails unless the user accepts it.
    fn confirm_risk(&self, warning: &str, question: &str) -> Result<(), Error> {
        self.confirm(&format!("warning: {warning}"), question)
    }

    /// Shows `details` before a signature that cannot be withdrawn, and fails unless the user agrees.
    fn confirm(&self, _details: &str, _question: &str) -> Result<(), Error> {
        reject("nothing was signed, because nobody can confirm it")
    }
}

impl User for () {}

/// A node, the means to verify its responses, and a user. Clones share the verified validator sets and the nonces.
#[derive(Clone)]
pub struct Session {
    /// The node's client, which verifies nothing.
    pub node: Client,
    /// The sources against which responses are verified, or `None` if the node is trusted.
    pub trust: Option<Trust>,
    /// The receiver of progress, warnings and questions.
    pub user: Arc<dyn User>,
    pub(crate) risks: AcceptedRisks,
    sdk: Arc<OnceLock<quorate_sdk::Client>>,
}

impl Session {
    /// Creates a session without a user. It reads no file and sends no request yet.
    pub fn new(node: Client, trust: Option<Trust>) -> Self {
        Self { node, trust, user: Arc::new(()), risks: AcceptedRisks::default(), sdk: Arc::default() }
    }

    /// Returns the session with a user.
    pub fn reporting(self, user: impl User + 'static) -> Self {
        Self { user: Arc::new(user), ..self }
    }

    /// Returns the session with further risks that its user has accepted.
    pub fn accepting(self, risks: AcceptedRisks) -> Self {
        Self { risks: self.risks.and(risks), sdk: Arc::default(), ..self }
    }

    /// Makes a call that verifies its response, or returns `None` if the node is trusted.
    pub(crate) fn verified<T>(
        &self,
        call: impl AsyncFnOnce(SingleNode<'_>) -> Result<T, quorate_sdk::Error>,
    ) -> Result<Option<T>, Error> {
        if self.trust.is_none() {
            return Ok(None);
        }
        run_verified(call(self.sdk()?.first_node())).map(Some)
    }

    /// Verifies a proof file from the node and returns the proven response, or `None` if the node is trusted.
    pub(crate) fn verify_saved(&self, saved: &SavedProof) -> Result<Option<Verified<Value>>, Error> {
        Ok(self.verified(async |node| node.verify_saved(saved).await)?.flatten())
    }

    /// Returns the validator sets that have been verified so far, or `None` if the node is trusted.
    pub fn trusted(&self) -> Result<Option<Arc<LightClient>>, Error> {
        if self.trust.is_none() {
            return Ok(None);
        }
        run(self.sdk()?.light_client())
    }

    /// Returns the SDK's client of the node, which is the session's only light client. `sdk::run` completes its calls.
    pub(crate) fn sdk(&self) -> Result<&quorate_sdk::Client, Error> {
        if let Some(client) = self.sdk.get() {
            return Ok(client);
        }
        let client = self.connect(vec![self.node.clone()])?;
        Ok(self.sdk.get_or_init(|| client))
    }

    /// Reads the trusted files and creates a client. With a trust file, it first catches up on validator set changes.
    fn connect(&self, nodes: Vec<Client>) -> Result<quorate_sdk::Client, Error> {
        let Some(trust) = &self.trust else { return connect(nodes, Settings::new(Vec::new()), self.risks) };
        let client = connect(nodes, trust.sdk_settings()?, self.risks)?;
        if trust.file.is_some() {
            run_verified(client.first_node().learn_all())?;
        }
        Ok(client)
    }

    /// Returns a payee's account. If its address had a checksum, the session can pay it although it does not exist yet.
    pub fn payee(&self, payee: Payee) -> Result<AccountId, Error> {
        if payee.has_checksum {
            self.sdk()?.trust_payee(payee.account);
        }
        Ok(payee.account)
    }

    /// Runs a read-only query of the chain's service. Unless the node is trusted, it and `others` must include a quorum of the
    /// validators.
    pub fn query_service(&self, others: &[Client], query: &[u8]) -> Result<Vec<u8>, Error> {
        // The nodes are asked in turn, so one that hangs must not take the usual minute.
        let nodes = [&self.node].into_iter().chain(others).map(|node| node.within(Duration::from_secs(10)));
        run(self.connect(nodes.collect::<Result<_, _>>()?)?.query_service(query))
    }

    /// Returns an item of the state, or `None` if it does not exist. It is verified unless the node is trusted. The state may be
    /// stale, so use `reads::read` for a result that the user relies on.
    pub fn find<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Error> {
        if self.trust.is_some() {
            let found = self.verified(async |node| node.possibly_stale(call).await)?;
            return Ok(found.and_then(|found| found.value));
        }
        match self.node.ask(&call) {
            Ok(answer) => Ok(Some(answer.value)),
            Err(error) if error.reason() == Some("not_found") => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the node's chain id, after comparing it with the genesis document and with `expected`. `source` names the
    /// origin of `expected` in the error message.
    pub fn chain_id(&self, expected: Option<ChainId>, source: &str) -> Result<ChainId, Error> {
        let genesis = self.trusted()?.map(|trusted| trusted.chain());
        let chain = self.node.status()?.chain_id;
        expected.into_iter().chain(genesis).find(|other| *other != chain).map_or(Ok(chain), |other| {
            reject(format!(
                "the node runs chain {chain}, but {source} or --genesis names chain {other}. Check --rpc"
            ))
        })
    }
}

/// Returns the credentials for a node: an API token, a PEM file of certificate authorities, and one with a client
/// certificate and its key.
pub(crate) fn access(
    token: Option<&str>,
    ca: Option<&Path>,
    identity: Option<&Path>,
) -> Result<Access, Error> {
    let identity = identity.map(read_identity).transpose()?;
    Ok(Access {
        token: token.map(|token| token.trim().to_owned()),
        allow_http_token: false,
        ca: ca.map(read_certificates).transpose()?,
        certificate: identity.map(|pem| (pem.clone(), pem)),
    })
}

/// Reads a file of certificates. It is checked here because the client does not know the file's name.
fn read_certificates(path: &Path) -> Result<Vec<u8>, Error> {
    let file = read_bytes(path, FileKind::PEM)?;
    pem::certificates(&file).map_err(|error| Error::in_file(path, error))?;
    Ok(file)
}

/// Reads a file with certificates and their key.
fn read_identity(path: &Path) -> Result<Vec<u8>, Error> {
    let file = read_certificates(path)?;
    pem::private_key(&file).map_err(|error| Error::in_file(path, error))?;
    Ok(file)
}
