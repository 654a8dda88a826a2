//! The requests to the identity provider: discovery, the key set, and the exchange of a login's code.

use crate::sso::error::SsoError;
use crate::sso::keys::Key;
use crate::sso::settings::{SsoSettings, is_protected};
use quorate_system::http;
use quorate_system::tls::TlsSettings;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::fmt::Display;
use std::time::Duration;
use ureq::http::Response;
use ureq::{Agent, Body};
use url::Url;

/// The time limit of one request to the provider, from the name lookup to the last byte.
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum size of a response of the provider, in bytes. It also limits the number of keys.
const DOCUMENT_BYTES_MAX: u64 = 256 * 1024;

/// The keys and endpoints that the provider has published. A provider without interactive logins has no endpoints.
#[derive(Debug, Default)]
pub(super) struct Published {
    pub(super) keys: Vec<Key>,
    /// The claim `iss` of access tokens, if it is not that of ID tokens, as with AD FS.
    pub(super) access_token_issuer: Option<String>,
    pub(super) authorization: Option<Url>,
    pub(super) token: Option<Url>,
    pub(super) logout: Option<Url>,
}

#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    access_token_issuer: Option<String>,
    jwks_uri: String,
    authorization_endpoint: Option<String>,
    token_endpoint: Option<String>,
    end_session_endpoint: Option<String>,
}

/// A key set whose entries are not parsed yet, so that an unknown one does not spoil the others.
#[derive(Deserialize)]
struct KeySet {
    keys: Vec<Value>,
}

#[derive(Deserialize)]
struct IssuedTokens {
    id_token: String,
}

/// An HTTP client for the identity provider. Its methods block.
#[derive(Clone)]
pub(super) struct Provider {
    agent: Agent,
    issuer: String,
}

impl Provider {
    /// Creates the client. `ca` is the PEM text of the certificates that replace the public authorities.
    pub(super) fn new(settings: &SsoSettings, ca: Option<&[u8]>) -> Result<Self, SsoError> {
        let tls = TlsSettings::trusting(ca).and_then(TlsSettings::client_config);
        let tls = tls.map_err(|error| failure("ca_file", error))?;
        let proxy = settings.proxy()?;
        let agent = http::agent(tls, |config| {
            // Requests are minutes apart, and a firewall may have dropped an idle connection by then.
            config.timeout_global(Some(REQUEST_TIMEOUT)).max_idle_connections(0).proxy(proxy)
        });
        Ok(Self { agent, issuer: settings.issuer.clone() })
    }

    /// Fetches the discovery document and the key set.
    pub(super) fn published(&self) -> Result<Published, SsoError> {
        let url = format!("{}/.well-known/openid-configuration", self.issuer.trim_end_matches('/'));
        let discovery: Discovery = read(&url, self.agent.get(&url).call())?;
        if discovery.issuer != self.issuer {
            let issuer = shortened(&discovery.issuer);
            return Err(failure(
                &url,
                format_args!("it names the issuer {issuer:?}. Set `issuer` to exactly that"),
            ));
        }
        let url = self.endpoint(&discovery.jwks_uri)?;
        let set: KeySet = read(url.as_str(), self.agent.get(url.as_str()).call())?;
        // A provider without logins may have a placeholder, such as Kubernetes's `urn:kubernetes:programmatic_authorization`.
        let endpoint = |text: Option<String>| self.endpoint(&text?).ok();
        Ok(Published {
            keys: set.keys.iter().filter_map(Key::read).collect(),
            access_token_issuer: discovery.access_token_issuer,
            authorization: endpoint(discovery.authorization_endpoint),
            token: endpoint(discovery.token_endpoint),
            logout: endpoint(discovery.end_session_endpoint),
        })
    }

    /// Posts a form to the token endpoint, and returns the ID token. `authorization` is the header with the client's secret.
    pub(super) fn id_token(
        &self,
        endpoint: &Url,
        authorization: Option<&str>,
        form: Vec<(&str, String)>,
    ) -> Result<String, SsoError> {
        let mut request = self.agent.post(endpoint.as_str());
        if let Some(authorization) = authorization {
            request = request.header("authorization", authorization);
        }
        read::<IssuedTokens>(endpoint.as_str(), request.send_form(form)).map(|tokens| tokens.id_token)
    }

    /// Parses a URL of the discovery document. Only a provider that is itself without TLS may name one without TLS.
    fn endpoint(&self, text: &str) -> Result<Url, SsoError> {
        let is_allowed =
            |url: &Url| url.scheme() == "https" || (self.issuer.starts_with("http:") && is_protected(url));
        Url::parse(text).ok().filter(is_allowed).ok_or_else(|| {
            SsoError(format!(
                "the discovery document names {:?}, which is not an https:// URL",
                shortened(text)
            ))
        })
    }
}

/// Runs a request to the provider on a blocking thread.
pub(super) async fn blocking<T: Send + 'static>(
    request: impl FnOnce() -> Result<T, SsoError> + Send + 'static,
) -> Result<T, SsoError> {
    tokio::task::spawn_blocking(request).await.map_err(|error| SsoError(error.to_string()))?
}

/// Parses a JSON response. No error quotes the body except for OAuth's error code, because it may contain tokens.
fn read<T: DeserializeOwned>(
    url: &str,
    response: Result<Response<Body>, ureq::Error>,
) -> Result<T, SsoError> {
    let response = response.map_err(|error| match http::rejected_certificate(&error) {
        Some(rejected) => failure(url, rejected.with_remedy("ca_file")),
        None => failure(url, error),
    });
    let (head, body) = response?.into_parts();
    let body = body.into_with_config().limit(DOCUMENT_BYTES_MAX).read_to_vec();
    let json: Value = serde_json::from_slice(&body.map_err(|error| failure(url, error))?).unwrap_or_default();
    if !head.status.is_success() {
        let code = json["error"].as_str().map(|code| format!(" and the error {:?}", shortened(code)));
        return Err(failure(url, format_args!("it returned {}{}", head.status, code.unwrap_or_default())));
    }
    serde_json::from_value(json).map_err(|_| failure(url, "the response is not the expected JSON document"))
}

fn failure(source: &str, problem: impl Display) -> SsoError {
    SsoError(format!("{source}: {problem}"))
}

/// Shortens text from outside for a message.
pub(super) fn shortened(text: &str) -> String {
    text.chars().take(200).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::crypto::aws_lc_rs;
    use rustls::{ServerConfig, ServerConnection, StreamOwned};
    use serde_json::json;
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use std::sync::Arc;

    #[test]
    fn endpoints_need_tls_unless_the_provider_is_on_this_machine() {
        let accepts = |issuer: &str, url| {
            let settings = serde_json::from_value(json!({ "issuer": issuer, "audience": "node" })).unwrap();
            Provider::new(&settings, None).unwrap().endpoint(url).is_ok()
        };
        assert!(accepts("https://login.example", "https://keys.example/set?tenant=1"));
        assert!(accepts("http://localhost:1", "http://127.0.0.1:1/keys"));
        assert!(!accepts("https://login.example", "http://127.0.0.1:1/keys"));
        assert!(!accepts("http://localhost:1", "http://keys.example"));
        assert!(!accepts("https://login.example", "javascript:alert(1)"));
    }

    #[test]
    fn a_self_signed_provider_is_trusted_only_through_ca_file() {
        // `openssl req -x509` marks its certificates as authorities.
        let mut params = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();
        let config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()));
        let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        let config = Arc::new(config.with_single_cert(vec![certificate.der().clone()], key.into()).unwrap());

        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let issuer = format!("https://{}", listener.local_addr().unwrap());
        let server = std::thread::spawn(move || {
            for socket in listener.incoming().take(2) {
                let connection = ServerConnection::new(Arc::clone(&config)).unwrap();
                let mut stream = StreamOwned::new(connection, socket.unwrap());
                if stream.read(&mut [0; 4096]).is_ok() {
                    stream.write_all(b"HTTP/1.1 410 Gone\r\ncontent-length: 0\r\n\r\n").unwrap();
                }
            }
        });
        let settings = serde_json::from_value(json!({ "issuer": issuer, "audience": "node" })).unwrap();
        let pem = certificate.pem();
        for (ca, expected) in [(None, "certificate was rejected"), (Some(pem.as_bytes()), "it returned 410")]
        {
            let error = Provider::new(&settings, ca).unwrap().published().unwrap_err().0;
            assert!(error.contains(expected), "{error}");
        }
        server.join().unwrap();
    }

    #[test]
    fn a_response_has_a_size_limit_and_its_errors_quote_no_token() {
        let answer = |status: u16, text: String| {
            let response = Response::builder().status(status).body(Body::builder().data(text)).unwrap();
            read::<IssuedTokens>("url", Ok(response))
                .map(|tokens| tokens.id_token.len())
                .map_err(|error| error.0)
        };
        let token =
            |bytes: u64| json!({ "id_token": "a".repeat(usize::try_from(bytes).unwrap()) }).to_string();
        assert!(answer(200, token(DOCUMENT_BYTES_MAX - 100)).is_ok());
        assert!(answer(200, token(DOCUMENT_BYTES_MAX)).is_err());
        let refused = answer(401, json!({ "error": "invalid_client", "code": "secret" }).to_string());
        assert_eq!(
            refused.unwrap_err(),
            "url: it returned 401 Unauthorized and the error \"invalid_client\""
        );
        assert!(!answer(200, json!("secret").to_string()).unwrap_err().contains("secret"));
    }
}
