//! Authenticates requests by a JWT or by the explorer's cookie.

use crate::sso::cookies::{Cookie, Site};
use crate::sso::error::{JwtRefusal, SsoError};
use crate::sso::identity::Identity;
use crate::sso::key_store::KeyStore;
use crate::sso::keys::{self, Verified};
use crate::sso::provider::{Provider, Published, blocking};
use crate::sso::sessions::Sessions;
use crate::sso::settings::{ExplorerSettings, SsoSettings};
use crate::sso::waiting::Waiting;
use base64::prelude::{BASE64_STANDARD, Engine};
use http::{HeaderMap, Method};
use quorate_input::FileKind;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use url::form_urlencoded::byte_serialize;

/// Single sign-on with one OpenID Connect provider. A clone is another handle to the same keys and sessions.
///
/// Give it to each server in [`ServerConfig::sso`](crate::ServerConfig::sso), and spawn [`Sso::run`] once.
#[derive(Clone, derive_more::Debug)]
#[debug("Sso({:?})", _0.settings.issuer)]
pub struct Sso(pub(super) Arc<Shared>);

pub(super) struct Shared {
    pub(super) settings: SsoSettings,
    pub(super) provider: Provider,
    pub(super) keys: KeyStore,
    pub(super) explorer: Option<Arc<ExplorerClient>>,
}

/// The purpose for which a JWT is presented.
pub(super) enum TokenKind<'a> {
    /// The bearer token of a request.
    Access,
    /// The result of a login through the client with this id.
    Id { client_id: &'a str },
}

/// The explorer as a client of the provider, with its visitors' sessions.
pub(super) struct ExplorerClient {
    pub(super) settings: ExplorerSettings,
    pub(super) site: Site,
    /// The `Authorization` header with the client's id and secret. A public client has none.
    pub(super) authorization: Option<String>,
    pub(super) sessions: Sessions,
    pub(super) waiting: Waiting,
}

impl ExplorerClient {
    fn new(settings: &ExplorerSettings, secret: Option<&str>) -> Result<Self, SsoError> {
        let authorization = secret.map(|secret| {
            // RFC 6749, section 2.3.1, requires URL encoding of both parts.
            let pair = format!("{}:{}", url_encoded(&settings.client_id), url_encoded(secret));
            format!("Basic {}", BASE64_STANDARD.encode(pair))
        });
        Ok(Self {
            settings: settings.clone(),
            site: Site::new(&settings.url()?),
            authorization,
            sessions: Sessions::default(),
            waiting: Waiting::default(),
        })
    }
}

impl Sso {
    /// Validates the settings and reads the files that they name, without contacting the provider. `find` turns the path in a
    /// setting into the path to open.
    ///
    /// # Errors
    /// Fails if a setting or a file is invalid.
    pub fn new(settings: &SsoSettings, find: impl Fn(&Path) -> PathBuf) -> Result<Self, SsoError> {
        settings.validate()?;
        let ca = settings.ca_file.as_deref().map(|path| read(&find(path), FileKind::PEM)).transpose()?;
        let explorer = settings.explorer.as_ref().map(|explorer| {
            let secret = explorer.client_secret_file.as_deref().map(|path| read_secret(&find(path)));
            ExplorerClient::new(explorer, secret.transpose()?.as_deref()).map(Arc::new)
        });
        Ok(Self(Arc::new(Shared {
            settings: settings.clone(),
            provider: Provider::new(settings, ca.as_deref())?,
            keys: KeyStore::new(),
            explorer: explorer.transpose()?,
        })))
    }

    /// Fetches the provider's keys and follows their rotation. It never returns, and no JWT is accepted without it.
    pub async fn run(self) {
        let fetch = || {
            let provider = self.0.provider.clone();
            blocking(move || provider.published())
        };
        let every = Duration::from_secs(self.0.settings.key_refresh_s);
        let lifetime = Duration::from_secs(self.0.settings.key_lifetime_s);
        self.0.keys.follow(fetch, every, lifetime).await;
    }

    /// Returns the metrics of single sign-on in the OpenMetrics text format.
    #[must_use]
    pub fn metrics(&self) -> String {
        let gauge = |name: &str, help: &str, value: usize| {
            format!("# HELP {name} {help}\n# TYPE {name} gauge\n{name} {value}\n")
        };
        let keys = self.0.keys.current().keys.len();
        let is_failing = usize::from(self.0.keys.is_failing());
        [
            gauge("quorate_sso_keys", "Signing keys of the identity provider that the node accepts.", keys),
            gauge(
                "quorate_sso_provider_failing",
                "1 if the last fetch of the identity provider's keys failed.",
                is_failing,
            ),
        ]
        .concat()
    }

    /// Authenticates a bearer token. If its key is unknown, this may wait for one fetch of the keys.
    ///
    /// # Errors
    /// Fails if the token is invalid, or if no rule gives its subject any rights.
    pub async fn verify(&self, jwt: &str) -> Result<Identity, JwtRefusal> {
        Identity::new(self.verified(jwt, TokenKind::Access).await?, &self.0.settings.rules)
    }

    /// Verifies that the provider has issued a JWT for this node, and that it is valid now.
    pub(super) async fn verified(&self, jwt: &str, kind: TokenKind<'_>) -> Result<Verified, JwtRefusal> {
        let header = keys::header(jwt)?;
        let has_key = |published: &Published| keys::find(&published.keys, &header).is_some();
        let published = self.0.keys.current_or_fetched(has_key).await;
        if published.keys.is_empty() {
            return Err(JwtRefusal::NoKeys);
        }
        let key = keys::find(&published.keys, &header).ok_or(JwtRefusal::UnknownKey)?;
        let SsoSettings { issuer, audience, .. } = &self.0.settings;
        match kind {
            TokenKind::Access => {
                let other = published.access_token_issuer.as_ref().unwrap_or(issuer);
                key.verify(jwt, header.alg, &[issuer, other], audience)
            }
            TokenKind::Id { client_id } => key.verify(jwt, header.alg, &[issuer], client_id),
        }
    }

    /// Authenticates a request by the explorer's cookie.
    #[must_use]
    pub fn session(&self, method: &Method, headers: &HeaderMap) -> Option<Identity> {
        let explorer = self.0.explorer.as_ref()?;
        let secret = explorer.site.get(Cookie::Session, method, headers)?;
        explorer.sessions.get(secret, SystemTime::now()).filter(|identity| self.0.keys.has(&identity.key))
    }

    /// Waits until the key behind an identity is retired, or its session is ended. The caller watches the expiry.
    pub async fn ended(&self, identity: &Identity) {
        let retired = self.0.keys.retired(&identity.key);
        let Some(mut session) = identity.session.clone() else { return retired.await };
        tokio::select! {
            () = retired => {}
            // Nothing is sent on this channel, so this returns when it closes.
            _ = session.changed() => {}
        }
    }

    /// Returns whether browsers can log in to the explorer.
    #[must_use]
    pub fn has_explorer_login(&self) -> bool {
        self.0.explorer.is_some()
    }
}

/// Encodes a value for a query string or a form.
pub(super) fn url_encoded(text: &str) -> String {
    byte_serialize(text.as_bytes()).collect()
}

fn read(path: &Path, kind: FileKind) -> Result<Vec<u8>, SsoError> {
    let bytes = File::open(path).and_then(|file| kind.read_bytes(&file));
    bytes.map_err(|error| SsoError(format!("cannot read {}: {error}", path.display())))
}

fn read_secret(path: &Path) -> Result<String, SsoError> {
    let bytes = read(path, FileKind::SECRET)?;
    let secret = str::from_utf8(&bytes).unwrap_or_default().trim();
    if secret.is_empty() || secret.contains(char::is_control) {
        return Err(SsoError(format!(
            "{} must contain the client secret as one line of text",
            path.display()
        )));
    }
    Ok(secret.to_owned())
}
