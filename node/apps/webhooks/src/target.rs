//! The settings of a webhook target as the operator writes them, and their validation.

use crate::error::WebhookError;
use crate::secret::Secret;
use quorate_rpc_types::query_language::Filter;
use quorate_rpc_types::search::Cursor;
use quorate_system::tls::TlsSettings;
use quorate_types::ChainId;
use rustls::ClientConfig;
use serde::{Deserialize, Serialize};
use std::fmt;
use ureq::http::Uri;
use url::{Host, Url};

/// The maximum number of targets of one node. Each takes a thread, a connection and one of the ledger's
/// limited slots for consumers that hold back pruning.
pub const TARGETS_MAX: usize = 16;
/// The maximum number of secrets of one target. Every request is signed with each of them.
pub const SECRETS_MAX: usize = 4;
/// The maximum length of a target's name, in bytes.
pub const NAME_BYTES_MAX: usize = 32;

const _: () = assert!(TARGETS_MAX < quorate_ledger::CONSUMERS_MAX);

/// One `[[webhook]]` table of `webhooks.toml`.
#[derive(Clone, derive_more::Debug, PartialEq, Eq, Serialize, Deserialize)]
#[debug("TargetSettings({name:?})")]
#[serde(deny_unknown_fields)]
pub struct TargetSettings {
    /// The name that identifies the target in commands, logs and metrics.
    pub name: String,
    /// The address to which events are posted. It is treated as a secret, because its path may contain a token.
    pub url: String,
    /// The query that selects the events. An empty query selects all transactions.
    #[serde(default)]
    pub query: String,
    /// The cursor after which delivery starts. Changing it restarts delivery there.
    pub since: Cursor,
    /// The chain to which `since` refers. On any other chain, the target is stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chain_id: Option<ChainId>,
    /// Any number. Changing it restarts delivery at `since`, also for a stopped target.
    #[serde(default)]
    pub revision: u64,
    /// The signing secrets, newest first.
    pub secrets: Vec<String>,
    /// Whether an unencrypted `http` URL may name a host other than this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_http: bool,
    /// The PEM certificates of the authorities that may sign the receiver's certificate, instead of the public ones.
    /// It can also be the receiver's own certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
}

impl TargetSettings {
    /// Creates the settings of a target that receives all transactions after `since`.
    pub fn new(name: &str, url: &str, since: Cursor, secret: &Secret) -> Self {
        Self {
            name: name.to_owned(),
            url: url.to_owned(),
            query: String::new(),
            since,
            chain_id: None,
            revision: 0,
            secrets: vec![secret.reveal().to_owned()],
            allow_http: false,
            ca: None,
        }
    }
}

/// A receiver of webhooks whose settings are valid.
#[derive(Clone, derive_more::Debug)]
#[debug("Target({:?})", settings.name)]
pub struct Target {
    pub(crate) settings: TargetSettings,
    pub(crate) uri: Uri,
    origin: String,
    pub(crate) filter: Filter,
    pub(crate) secrets: Vec<Secret>,
    pub(crate) tls: ClientConfig,
}

impl Target {
    /// Validates the settings of one target.
    ///
    /// # Errors
    /// The error names the target and the first invalid setting.
    pub fn new(settings: TargetSettings) -> Result<Self, WebhookError> {
        let name = settings.name.clone();
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        if !(1..=NAME_BYTES_MAX).contains(&name.len()) || !name.bytes().all(is_allowed) {
            return Err(WebhookError(format!(
                "a webhook's name is invalid. Use 1 to {NAME_BYTES_MAX} ASCII letters, digits, hyphens and \
                 underscores"
            )));
        }
        Self::parse(settings).map_err(|error| WebhookError(format!("webhook {name:?}: {error}")))
    }

    /// Validates all targets of a node.
    ///
    /// # Errors
    /// Fails if a target is invalid, if two have the same name, or if there are more than [`TARGETS_MAX`].
    pub fn list(settings: Vec<TargetSettings>) -> Result<Vec<Self>, WebhookError> {
        if settings.len() > TARGETS_MAX {
            return Err(WebhookError(format!(
                "a node can have at most {TARGETS_MAX} webhooks. Remove one, or add it to another node"
            )));
        }
        let mut targets: Vec<Self> = Vec::new();
        for settings in settings {
            let target = Self::new(settings)?;
            if targets.iter().any(|other| other.name() == target.name()) {
                return Err(WebhookError(format!(
                    "a webhook named {:?} already exists. Choose another name",
                    target.name()
                )));
            }
            targets.push(target);
        }
        Ok(targets)
    }

    fn parse(settings: TargetSettings) -> Result<Self, WebhookError> {
        let url = parse_url(&settings.url, settings.allow_http)?;
        if !(1..=SECRETS_MAX).contains(&settings.secrets.len()) {
            return Err(WebhookError(format!(
                "it must have 1 to {SECRETS_MAX} secrets. To remove old ones, run `quorate webhook \
                 rotate-secret --finish`"
            )));
        }
        if settings.ca.is_some() && url.scheme() != "https" {
            return Err(WebhookError::new(
                "a certificate authority is set, so the URL must start with https://",
            ));
        }
        if settings.since.height.0 >= u64::MAX / 2 {
            return Err(WebhookError::new(
                "`since` is too high. Use the cursor of an event or a block height",
            ));
        }
        Ok(Self {
            uri: url
                .as_str()
                .parse()
                .map_err(|error| WebhookError(format!("the URL is invalid: {error}")))?,
            origin: url.origin().ascii_serialization(),
            filter: settings.query.parse().map_err(|error| WebhookError(format!("{error}")))?,
            secrets: settings.secrets.iter().map(|secret| secret.parse()).collect::<Result<_, _>>()?,
            tls: tls_config(settings.ca.as_deref())?,
            settings,
        })
    }

    /// Returns the target's name.
    pub fn name(&self) -> &str {
        &self.settings.name
    }

    /// Returns the scheme, host and port of the target's URL. Unlike the whole URL, they are safe to print.
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Returns the settings from which the target was made.
    pub const fn settings(&self) -> &TargetSettings {
        &self.settings
    }
}

fn parse_url(text: &str, allow_http: bool) -> Result<Url, WebhookError> {
    let invalid = |cause: &dyn fmt::Display| {
        WebhookError(format!("the URL is invalid: {cause}. Write it as in https://books.example/hooks"))
    };
    let url = Url::parse(text).map_err(|error| invalid(&error))?;
    if !matches!(url.scheme(), "http" | "https") {
        return Err(invalid(&"it must start with https:// or http://"));
    }
    if text.contains(char::is_whitespace) || url.fragment().is_some() {
        return Err(invalid(&"it contains a space or a fragment"));
    }
    if !url.username().is_empty() || url.password().is_some() {
        return Err(invalid(
            &"it contains a user name or password, but requests are authenticated by signature",
        ));
    }
    let is_loopback = match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        host => host == Some(Host::Domain("localhost")),
    };
    if url.scheme() == "http" && !is_loopback && !allow_http {
        return Err(WebhookError::new(
            "the URL would send ledger data to another host without encryption. Use https://, or pass \
             --allow-http (`allow_http = true`) on a network that you trust",
        ));
    }
    Ok(url)
}

fn tls_config(ca: Option<&str>) -> Result<ClientConfig, WebhookError> {
    TlsSettings::trusting(ca.map(str::as_bytes))
        .and_then(TlsSettings::client_config)
        .map_err(|error| WebhookError(format!("the certificate authority is invalid: {error}")))
}
