//! Configures a client that runs on Tokio.

use super::http::{Tls, TokioHost};
use crate::client::{Client, Settings};
use crate::consent_policy::Consent;
use crate::error::Error;
use crate::trust_file::TrustFile;
use crate::urls::check_token_url;
use quorate_input::FileKind;
use quorate_types::proof::TrustedCheckpoint;
use std::fs::File;
use std::io::Write;
use std::path::PathBuf;
use std::time::Duration;

/// The builder of a [`Client`], from [`Client::builder`].
#[must_use]
pub struct ClientBuilder {
    settings: Settings,
    genesis_file: Option<PathBuf>,
    consent: Option<Consent>,
    tokens: Vec<Option<String>>,
    allow_http_token: bool,
    tls: Tls,
}

impl Client {
    /// Starts to configure a client for the nodes at these URLs, in order of preference.
    pub fn builder(urls: impl IntoIterator<Item = impl Into<String>>) -> ClientBuilder {
        let mut settings = Settings::new(urls.into_iter().map(Into::into).collect());
        settings.on_warning = Some(|warning| drop(writeln!(std::io::stderr(), "warning: {warning}")));
        ClientBuilder {
            tokens: vec![None; settings.urls.len()],
            settings,
            genesis_file: None,
            consent: None,
            allow_http_token: false,
            tls: Tls::default(),
        }
    }
}

impl ClientBuilder {
    /// Verifies state, blocks and receipts against the genesis document in this file. Responses without a
    /// proof, such as lists, simulations and contract reads, stay unverified.
    pub fn genesis_file(self, path: impl Into<PathBuf>) -> Self {
        Self { genesis_file: Some(path.into()), ..self }
    }

    /// Verifies state, blocks and receipts against the genesis document with this text. Responses without a
    /// proof, such as lists, simulations and contract reads, stay unverified.
    pub fn genesis_json(mut self, text: impl Into<String>) -> Self {
        self.settings.genesis = Some(text.into());
        self
    }

    /// Rejects all blocks from before this validator set, and any other set for its epoch.
    pub const fn trusted_checkpoint(mut self, checkpoint: TrustedCheckpoint) -> Self {
        self.settings.trusted_checkpoint = Some(checkpoint);
        self
    }

    /// Remembers the verified validator sets in this file, so that stolen keys of earlier epochs cannot deceive the client
    /// after a restart. The first call creates the file. Commands can share it with `--trust FILE`.
    pub fn trust_file(mut self, path: impl Into<PathBuf>) -> Self {
        self.settings.trust_file = Some(TrustFile::new(path));
        self
    }

    /// Sets the time for which a call tries to learn the outcome of a transaction.
    pub const fn timeout(mut self, timeout: Duration) -> Self {
        self.settings.timeout = timeout;
        self
    }

    /// Sets the time limit of one request.
    pub const fn request_timeout(mut self, timeout: Duration) -> Self {
        self.settings.request_timeout = timeout;
        self
    }

    /// Sets the organisations to which the client may give an account's consent, which lets their admins replace its keys.
    /// The default is the environment variable `QUORATE_CONSENT`, or else [`Consent::Explicit`].
    pub const fn consent(mut self, consent: Consent) -> Self {
        self.consent = Some(consent);
        self
    }

    /// Lets [`Client::check_holds`] demand no margin before the deadline of a hash-locked hold.
    pub const fn allow_short_deadlines(mut self) -> Self {
        self.settings.allow_short_deadlines = true;
        self
    }

    /// Lets [`Client::check_claims`] accept a hold from which forced transfers have taken a part.
    pub const fn allow_seized_holds(mut self) -> Self {
        self.settings.allow_seized_holds = true;
        self
    }

    /// Turns off [`Client::check_payees`], so that the client pays an address at which nobody may be able to spend.
    pub const fn allow_unchecked_payees(mut self) -> Self {
        self.settings.allow_unchecked_payees = true;
        self
    }

    /// Lets the client change an account's keys so that fewer of its present keys suffice.
    pub const fn allow_weaker_keys(mut self) -> Self {
        self.settings.allow_weaker_keys = true;
        self
    }

    /// Accepts the latest state of a node that is catching up or reaches no quorum.
    pub const fn allow_stale(mut self) -> Self {
        self.settings.allow_stale = true;
        self
    }

    /// Accepts a block of an ended epoch on its signatures alone, without downloading the headers up to the epoch's end.
    pub const fn allow_retired_keys(mut self) -> Self {
        self.settings.allow_retired_keys = true;
        self
    }

    /// Passes warnings to a function, instead of printing them on standard error.
    pub const fn on_warning(mut self, warn: fn(&str)) -> Self {
        self.settings.on_warning = Some(warn);
        self
    }

    /// Sets the API token for the nodes that have been added so far and have none.
    pub fn token(mut self, token: &str) -> Self {
        self.tokens.iter_mut().filter(|own| own.is_none()).for_each(|own| *own = Some(token.to_owned()));
        self
    }

    /// Sends tokens over plain HTTP to other hosts than loopback too, although the network can read them.
    pub const fn allow_http_token(mut self) -> Self {
        self.allow_http_token = true;
        self
    }

    /// Adds a node with an API token of its own.
    pub fn node(mut self, url: impl Into<String>, token: Option<&str>) -> Self {
        self.settings.urls.push(url.into());
        self.tokens.push(token.map(str::to_owned));
        self
    }

    /// Trusts the certificate authorities in this PEM text instead of the public ones.
    pub fn tls_ca(mut self, pem: Vec<u8>) -> Self {
        self.tls.authorities = Some(pem);
        self
    }

    /// Presents the client certificate and private key in this PEM text.
    pub fn tls_identity(mut self, pem: Vec<u8>) -> Self {
        self.tls.identity = Some(pem);
        self
    }

    /// Creates the client. It connects on the first request, which must run within a Tokio runtime.
    ///
    /// # Errors
    /// Fails if a URL, a token, a certificate, the genesis document or `QUORATE_CONSENT` is invalid, if plain HTTP would
    /// expose a token, or if [`Proxy::for_url`](crate::Proxy::for_url) refuses the proxy settings.
    pub fn build(mut self) -> Result<Client, Error> {
        for (url, _) in self.settings.urls.iter().zip(&self.tokens).filter(|(_, token)| token.is_some()) {
            check_token_url(url, self.allow_http_token)?;
        }
        if let Some(path) = &self.genesis_file {
            let text = File::open(path).and_then(|file| FileKind::GENESIS.read_text(&file));
            self.settings.genesis =
                Some(text.map_err(|error| {
                    Error::invalid(format_args!("cannot read {}: {error}", path.display()))
                })?);
        }
        self.settings.consent = match self.consent {
            Some(consent) => consent,
            None => std::env::var_os("QUORATE_CONSENT").unwrap_or_default().to_string_lossy().parse()?,
        };
        let host =
            TokioHost::new(&self.settings.urls, self.tokens, &self.tls, |name| std::env::var(name).ok())?;
        Client::with_host(self.settings, host)
    }
}
