//! The URL of a node's API, and the rule that decides whether secrets may be sent to it.

use http::Uri;
use http::uri::Authority;
use std::net::IpAddr;

/// An `http` or `https` URL with a host, and optionally a port and a path.
///
/// The SDKs' HTTP libraries parse the same text again, and libraries disagree on the host of an unusual URL. So this type
/// rejects user names, passwords, queries, fragments, backslashes in the host and everything else that a browser would repair.
#[derive(Clone, Debug)]
pub struct NodeUrl {
    uri: Uri,
    authority: Authority,
}

impl NodeUrl {
    /// Parses a URL, or returns `None` if it has another form.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let uri: Uri = text.parse().ok()?;
        let authority = uri.authority()?.clone();
        // `Uri` ignores an invalid port, and any text between an IPv6 address and its port.
        let after_host = authority.as_str().strip_prefix(authority.host())?;
        let has_valid_port = after_host.strip_prefix(':').is_some_and(|port| port.parse::<u16>().is_ok());
        let is_valid = matches!(uri.scheme_str(), Some("http" | "https"))
            && !authority.host().is_empty()
            && (after_host.is_empty() || has_valid_port)
            && !text.contains(['@', '?', '#']);
        is_valid.then_some(Self { uri, authority })
    }

    /// Returns the whole URL, with its scheme in lower case.
    #[must_use]
    pub const fn uri(&self) -> &Uri {
        &self.uri
    }

    /// Returns `http` or `https`.
    #[must_use]
    pub fn scheme(&self) -> &str {
        self.uri.scheme_str().unwrap_or_default()
    }

    /// Returns the host and the port as they are written. Unlike the path, they contain no secret.
    #[must_use]
    pub fn authority(&self) -> &str {
        self.authority.as_str()
    }

    /// Returns the host's name, or its IP address without brackets.
    #[must_use]
    pub fn host(&self) -> &str {
        self.authority.host().trim_matches(['[', ']'])
    }

    /// Returns the URL's port, or else the default port of its scheme.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.authority.port_u16().unwrap_or(if self.scheme() == "https" { 443 } else { 80 })
    }

    /// Returns whether the host is `localhost` or a loopback address in its standard notation.
    #[must_use]
    pub fn is_loopback(&self) -> bool {
        self.authority.host().eq_ignore_ascii_case("localhost")
            || self.host().parse().is_ok_and(|address: IpAddr| address.to_canonical().is_loopback())
    }

    /// Returns whether requests are hidden from the network, because they use TLS or stay on this machine.
    #[must_use]
    pub fn is_confidential(&self) -> bool {
        self.scheme() == "https" || self.is_loopback()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_has_a_host_and_a_port() {
        for (text, host, port) in [
            ("HTTPS://node.example/api", "node.example", 443),
            ("http://node.example", "node.example", 80),
            ("http://[fd00::1]:26600/", "fd00::1", 26600),
        ] {
            let url = NodeUrl::parse(text).unwrap();
            assert_eq!((url.host(), url.port()), (host, port));
        }
    }

    #[test]
    fn a_url_that_libraries_could_read_differently_is_rejected() {
        for text in [
            "localhost:1",
            "ftp://localhost",
            "http:///localhost",
            "http://:1",
            "http://localhost:65536",
            "http://localhost:1x",
            "http://localhost:1@node.example",
            "http://node.example@localhost",
            "http://localhost\\.node.example",
            "http://localhost#.node.example",
            "http://localhost?.node.example",
            "http://local\thost",
            "http://%6cocalhost",
            "http://ⓛocalhost",
            "http://[::1].node.example",
            "http://[::1].node.example:1",
            " http://localhost",
        ] {
            assert!(NodeUrl::parse(text).is_none(), "{text}");
        }
    }

    #[test]
    fn a_host_that_only_resembles_loopback_is_not_confidential() {
        let is_confidential =
            |host| NodeUrl::parse(&format!("http://{host}")).is_some_and(|url| url.is_confidential());
        for host in ["LocalHost:1", "127.0.0.2", "[::1]:1", "[::ffff:127.0.0.1]"] {
            assert!(is_confidential(host), "{host}");
        }
        for host in [
            "localhost.",
            "localhost.example",
            "node.localhost",
            "[localhost]",
            "127.0.0.1.example",
            "127.1",
            "0127.0.0.1",
            "0.0.0.0",
            "[::127.0.0.1]",
            "node.example[::1]",
            "node.example/localhost",
        ] {
            assert!(!is_confidential(host), "{host}");
        }
    }
}
