//! A light client, which verifies each response against its proof.

use crate::client::Client;
use crate::error::ClientError;
use crate::trust_file::TrustFile;
use quorate_rpc_types::block::BlockCall;
use quorate_rpc_types::proven::{Verified, check_block, check_state};
use quorate_rpc_types::state::StateCall;
use quorate_rpc_types::{At, RpcError, Unproven};
use quorate_types::proof::{LightClient, Proof, ProofError};
use quorate_types::{CertifiedHeader, Epoch};

/// A client that verifies each response against its proof, so that you do not have to trust the node.
///
/// It follows validator set changes automatically. If the validator set has ever changed, start from a trusted
/// checkpoint and use a [`TrustFile`], as in this example. Both protect you against stolen keys of former validators.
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
    trusted: LightClient,
    file: Option<TrustFile>,
    progress: fn(u64),
}

impl VerifyingClient {
    /// Creates a verifying client that trusts the validator sets in `trusted`, which usually comes from the genesis
    /// document or a [`TrustFile`].
    #[must_use]
    pub const fn new(client: Client, trusted: LightClient) -> Self {
        Self { client, trusted, file: None, progress: |_| {} }
    }

    /// Saves verified validator sets to `file`, and rejects blocks that were forged with the keys of an epoch
    /// whose last block the client knows.
    ///
    /// With a trust file, the client accepts a block of such an epoch only if a chain of headers links it to
    /// that epoch's last block. This takes one extra request per 100 headers.
    #[must_use]
    pub fn keeping(self, file: TrustFile) -> Self {
        Self { file: Some(file), ..self }
    }

    /// Sets a progress callback for the header downloads described in [`Self::keeping`]. It receives the number of
    /// remaining headers before each request.
    #[must_use]
    pub fn reporting(self, progress: fn(u64)) -> Self {
        Self { progress, ..self }
    }

    /// Returns the light client with all validator sets verified so far. Save it to start from it in the next run.
    #[must_use]
    pub const fn trusted(&self) -> &LightClient {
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
        self.read_state(call, false)
    }

    /// Runs a state query as [`Self::state`] does, but accepts a state that the node has marked as stale.
    ///
    /// # Errors
    /// Fails in the other cases of [`Self::state`].
    pub fn possibly_stale<C: StateCall>(
        &mut self,
        call: C,
    ) -> Result<Verified<Option<C::Value>>, ClientError> {
        self.read_state(call, true)
    }

    fn read_state<C: StateCall>(
        &mut self,
        call: C,
        allow_stale: bool,
    ) -> Result<Verified<Option<C::Value>>, ClientError> {
        let call = call.proven();
        let answer = match self.client.ask(&call) {
            Ok(answer) => Ok(answer),
            Err(ClientError::Rpc(error)) => Err(error),
            Err(error) => return Err(error),
        };
        let stale =
            answer.as_ref().map_or_else(RpcError::stale, |answer| answer.stale).filter(|_| !allow_stale);
        let block = match &answer {
            Ok(answer) => answer.proof.as_ref().map(|proof| proof.block.clone()),
            Err(error) => error.proof().map(|proof| proof.block),
        };
        let latest = call.options().height == At::Latest;
        let found = self.believe(block, latest, |trusted| check_state(&call, answer, trusted))?;
        call.options().check_current(stale).map_err(ClientError::Rpc)?;
        // Measure the age with the local clock, because the node's value is not proven.
        let age = quorate_system::now().0.saturating_sub(found.timestamp_ms.0);
        match call.options().max_age_ms.filter(|max| age > *max) {
            Some(max) => Err(ProofError::Other(format!(
                "a block that is {age} ms old, but max_age_ms allows only {max} ms"
            ))
            .into()),
            None => Ok(found),
        }
    }

    /// Requests a block, a header, a transaction or receipts, and verifies the response.
    ///
    /// # Errors
    /// Returns [`ClientError::Proof`] if the response cannot be verified, and [`ClientError::TrustFile`] if the trust
    /// file cannot be updated. Also fails in the same cases as [`Client::call`].
    pub fn block<C: BlockCall>(&mut self, call: C) -> Result<Verified<C::Value>, ClientError> {
        let call = call.proven();
        let answer = self.client.ask(&call)?;
        let block = answer.proof.as_ref().map(|proof| proof.block.clone());
        self.believe(block, call.wants_latest(), |trusted| check_block(&call, answer, trusted))
    }

    /// Verifies a proof that came from this client's node. The caller must check what it is a proof of.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::block`].
    pub fn check_proof(&mut self, proof: &Proof) -> Result<(), ClientError> {
        self.believe(Some(proof.block.clone()), false, |trusted| Ok(proof.verify(trusted)?))
    }

    /// Learns the validator set of `block`'s epoch, and then verifies the response with `check`. It also
    /// checks that a `latest` block is not outdated, and with a trust file (the saved validator sets) that an
    /// old block belongs to the chain.
    fn believe<T>(
        &mut self,
        block: Option<CertifiedHeader>,
        latest: bool,
        check: impl FnOnce(&LightClient) -> Result<T, Unproven>,
    ) -> Result<T, ClientError> {
        let Some(block) = block else { return Ok(check(&self.trusted)?) };
        // Check against the epochs known at the time of the request, because one may have ended since.
        let recent = if latest { self.trusted.check_latest(&block) } else { Ok(()) };
        if block.header.epoch > self.trusted.epoch() {
            self.learn(block.header.epoch)?;
        }
        let found = check(&self.trusted).map_err(|error| self.or_fork(error.into()))?;
        recent?;
        if let Some(end) = self.trusted.last_of(block.header.epoch).filter(|_| self.file.is_some()) {
            self.client.link(&block, end, self.progress)?;
        }
        Ok(found)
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
        self.learn(Epoch(u64::MAX))
    }

    /// Downloads and verifies the validator set changes up to an epoch. Nothing is kept if one of them is
    /// invalid, or if they do not reach the trusted checkpoint (the epoch and validator set hash that the
    /// user supplied).
    fn learn(&mut self, epoch: Epoch) -> Result<(), ClientError> {
        let mut learnt = self.trusted.clone();
        while learnt.epoch() < epoch {
            let ends = self.client.ends_from(learnt.lacks_end_of())?;
            if ends.is_empty() {
                break;
            }
            ends.iter().try_for_each(|end| learnt.learn(end)).map_err(|error| self.or_fork(error.into()))?;
        }
        if learnt.pin_ahead().is_none() {
            self.file.iter().try_for_each(|file| file.keep(&learnt))?;
            self.trusted = learnt;
        }
        Ok(())
    }

    /// Replaces a signature error with evidence of a fork if there is one. Invalid signatures may come from a
    /// chain that has diverged from the known one, and the node's validator set changes then show where.
    fn or_fork(&self, error: ClientError) -> ClientError {
        let unsigned =
            matches!(error, ClientError::Proof(ProofError::Certificate(_) | ProofError::SetChange { .. }));
        unsigned.then(|| self.find_fork()).flatten().map_or(error, ClientError::Proof)
    }

    fn find_fork(&self) -> Option<ProofError> {
        let mut known = self.trusted.clone();
        let mut from = self.trusted.first_epoch();
        while from < self.trusted.epoch() {
            let ends = self.client.ends_from(from).ok()?;
            if let Err(error) = ends.iter().try_for_each(|end| known.learn(end)) {
                return matches!(error, ProofError::Fork(_)).then_some(error);
            }
            from = ends.last()?.last.header.epoch.next();
        }
        None
    }
}
