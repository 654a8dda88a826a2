//! The blocking interface of the SDK's light client.

use crate::client::Client;
use crate::error::ClientError;
use crate::host::sdk_client;
use crate::trust_file::TrustFile;
use quorate_rpc_types::block::BlockCall;
use quorate_rpc_types::proven::Verified;
use quorate_rpc_types::state::StateCall;
use quorate_sdk::{Settings, SingleNode, block_on};
use quorate_types::proof::{LightClient, Proof};
use std::sync::Arc;

/// A client that verifies each response against its proof, so that you do not have to trust the node.
///
/// It follows validator set changes automatically. If the validator set has ever changed, start from a trusted
/// checkpoint and use a [`TrustFile`], as in this example. Both protect you against stolen keys of former validators.
///
/// Once the client knows the last block of an epoch, it accepts another block of that epoch only if a chain of headers links
/// the two. This takes one extra request per 100 headers.
///
/// ```no_run
/// use quorate_rpc_client::types::state::Validators;
/// use quorate_rpc_client::{Client, TrustFile, VerifyingClient};
/// # fn ask(genesis: quorate_types::proof::LightClient, pin: &str) -> Result<(), Box<dyn std::error::Error>> {
/// let file = TrustFile::new("known.json", genesis);
/// let trusted = file.load()?.pinned(pin.parse()?)?;
/// let mut node = VerifyingClient::new(Client::new("http://127.0.0.1:26600")?, trusted).keeping(file);
/// println!("{:?}", node.state(Validators::default())?.value);
/// # Ok(()) }
/// ```
#[derive(Clone, Debug)]
pub struct VerifyingClient {
    client: Client,
    trusted: Arc<LightClient>,
    file: Option<TrustFile>,
    allow_retired_keys: bool,
    /// The SDK's client, which the first call after a change of the settings creates.
    sdk: Option<quorate_sdk::Client>,
}

impl VerifyingClient {
    /// Creates a verifying client that trusts the validator sets in `trusted`, which usually comes from the genesis
    /// document or a [`TrustFile`].
    #[must_use]
    pub fn new(client: Client, trusted: LightClient) -> Self {
        Self { client, trusted: Arc::new(trusted), file: None, allow_retired_keys: false, sdk: None }
    }

    /// Saves verified validator sets to `file`.
    #[must_use]
    pub fn keeping(self, file: TrustFile) -> Self {
        Self { file: Some(file), sdk: None, ..self }
    }

    /// Accepts a block of an ended epoch on its signatures alone, although those keys may have been stolen since.
    #[must_use]
    pub fn allow_retired_keys(self) -> Self {
        Self { allow_retired_keys: true, sdk: None, ..self }
    }

    /// Returns the light client with all validator sets verified so far. Save it to start from it in the next run.
    #[must_use]
    pub fn trusted(&self) -> &LightClient {
        &self.trusted
    }

    /// Runs a state query and verifies the response. The value is `None` if the item is proven not to exist.
    ///
    /// The query fails with the reason `stale` if the node reports that its latest state may be out of date. If the request sets
    /// `max_age_ms`, the client checks the block's age against the local clock instead.
    ///
    /// # Errors
    /// Returns [`ClientError::Proof`] if the response cannot be verified or is too old, and [`ClientError::TrustFile`]
    /// if the trust file cannot be updated. Also fails in the same cases as [`Client::call`].
    pub fn state<C: StateCall>(&mut self, call: C) -> Result<Verified<Option<C::Value>>, ClientError> {
        self.run(async |node| node.state(call).await)
    }

    /// Runs a state query as [`Self::state`] does, but accepts a state that the node has marked as stale.
    ///
    /// # Errors
    /// Fails in the other cases of [`Self::state`].
    pub fn possibly_stale<C: StateCall>(
        &mut self,
        call: C,
    ) -> Result<Verified<Option<C::Value>>, ClientError> {
        self.run(async |node| node.possibly_stale(call).await)
    }

    /// Requests a block, a header, a transaction or receipts, and verifies the response.
    ///
    /// # Errors
    /// Returns [`ClientError::Proof`] if the response cannot be verified, and [`ClientError::TrustFile`] if the trust
    /// file cannot be updated. Also fails in the same cases as [`Client::call`].
    pub fn block<C: BlockCall>(&mut self, call: C) -> Result<Verified<C::Value>, ClientError> {
        self.run(async |node| node.block(call).await)
    }

    /// Verifies a proof that came from this client's node. The caller must check what it is a proof of.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::block`].
    pub fn check_proof(&mut self, proof: &Proof) -> Result<(), ClientError> {
        self.run(async |node| node.verify(proof).await)
    }

    /// Downloads and verifies all validator set changes that the node has.
    ///
    /// Call this regularly with a trust file, so that stolen keys of the epochs completed so far cannot deceive the
    /// client.
    ///
    /// # Errors
    /// Returns [`ClientError::Proof`] if a change cannot be verified, and [`ClientError::TrustFile`] if the trust file
    /// cannot be updated. Also fails in the same cases as [`Client::call`].
    pub fn learn_all(&mut self) -> Result<(), ClientError> {
        self.run(async |node| node.learn_all().await)
    }

    /// Completes a call of the SDK, and takes over the validator sets that it has verified.
    fn run<T>(
        &mut self,
        call: impl AsyncFnOnce(SingleNode<'_>) -> Result<T, quorate_sdk::Error>,
    ) -> Result<T, ClientError> {
        let sdk = self.sdk()?;
        let result = block_on(call(sdk.first_node()));
        if let Some(trusted) = block_on(sdk.light_client())? {
            self.trusted = trusted;
        }
        Ok(result?)
    }

    fn sdk(&mut self) -> Result<quorate_sdk::Client, ClientError> {
        if let Some(sdk) = &self.sdk {
            return Ok(sdk.clone());
        }
        let mut settings = Settings::new(Vec::new());
        settings.light_client = Some(self.trusted().clone());
        settings.trust_file = self.file.clone().map(Into::into);
        settings.allow_retired_keys = self.allow_retired_keys;
        let sdk = sdk_client(vec![self.client.clone()], settings)?;
        Ok(self.sdk.insert(sdk).clone())
    }
}
