//! The blocking HTTP client for outgoing requests.

mod connector;
mod resolver;

use crate::tls::RejectedCertificate;
use connector::TlsConnector;
use resolver::CachingResolver;
use rustls::ClientConfig;
use std::sync::Arc;
use ureq::Agent;
use ureq::config::ConfigBuilder;
use ureq::typestate::AgentScope;
use ureq::unversioned::transport::{ConnectProxyConnector, Connector, TcpConnector};

/// Creates an HTTP client that uses `tls` for `https` URLs. `configure` sets its time limits and any other options.
///
/// The client returns a response of any status. It follows no redirects and ignores proxies in the environment, so that
/// requests and their secrets go only to the URL that the caller has checked.
pub fn agent(
    tls: ClientConfig,
    configure: impl FnOnce(ConfigBuilder<AgentScope>) -> ConfigBuilder<AgentScope>,
) -> Agent {
    let defaults = Agent::config_builder()
        .http_status_as_error(false)
        .max_redirects(0)
        .proxy(None)
        .user_agent(concat!("quorate/", env!("CARGO_PKG_VERSION")));
    assemble(tls, configure(defaults))
}

/// The part of [`agent`] that is not generic, so that it is compiled only once.
fn assemble(tls: ClientConfig, config: ConfigBuilder<AgentScope>) -> Agent {
    let connector =
        ().chain(ConnectProxyConnector::default())
            .chain(TcpConnector::default())
            .chain(TlsConnector(Arc::new(tls)));
    Agent::with_parts(config.build(), connector, CachingResolver::default())
}

/// Returns the rejection of the server's certificate, if that is why a request has failed.
pub fn rejected_certificate(error: &ureq::Error) -> Option<RejectedCertificate> {
    let ureq::Error::Io(error) = error else { return None };
    RejectedCertificate::find(error)
}
