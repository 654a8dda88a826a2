//! Selects the HTTP proxy for a node from the environment. The hosts of all SDKs use this one rule.

use crate::error::Error;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use percent_encoding::percent_decode_str;
use serde::Serialize;
use std::net::IpAddr;

/// An HTTP proxy. A [`Host`](crate::Host) sends it `http` requests as they are, and tunnels `https` with `CONNECT`.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct Proxy {
    /// The proxy's host name or IP address, without brackets.
    pub host: String,
    /// The proxy's TCP port.
    pub port: u16,
    /// The value of the `Proxy-Authorization` header, if the proxy's URL has a user name.
    pub authorization: Option<String>,
}

// The password is left out.
impl std::fmt::Debug for Proxy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Proxy").field("host", &self.host).field("port", &self.port).finish_non_exhaustive()
    }
}

impl Proxy {
    /// Returns the proxy for a node's URL, or `None` for a direct connection. `variable` reads an environment variable.
    ///
    /// The variables are `https_proxy` or `http_proxy`, then `all_proxy`, and `no_proxy`. Each may be in upper case.
    /// A node on loopback is always reached directly, because it may be sent a token or private records without TLS.
    ///
    /// # Errors
    /// Fails if the variable that applies is malformed, or names another kind of proxy than `http`.
    pub fn for_url(url: &str, variable: impl Fn(&str) -> Option<String>) -> Result<Option<Self>, Error> {
        let Some(node) = Url::parse(url).filter(|node| !node.is_loopback()) else { return Ok(None) };
        let setting = |name: &str| {
            let names = [name.to_owned(), name.to_ascii_uppercase()];
            // In a CGI program, the request's `Proxy` header sets `HTTP_PROXY`.
            let trusted = |name: &String| name != "HTTP_PROXY" || variable("REQUEST_METHOD").is_none();
            names.into_iter().filter(trusted).find_map(|name| {
                let value = variable(&name).filter(|value| !value.trim().is_empty())?;
                Some((name, value))
            })
        };
        let Some((name, value)) = setting(&format!("{}_proxy", node.scheme)).or_else(|| setting("all_proxy"))
        else {
            return Ok(None);
        };
        if setting("no_proxy")
            .is_some_and(|(_, list)| list.split([',', ' ']).any(|entry| node.matches(entry)))
        {
            return Ok(None);
        }
        // The value is not repeated, because it can contain a password.
        let refuse = |cause: &str| {
            Error::invalid(format_args!(
                "cannot use the proxy in {name}: {cause}. Set it to http://HOST:PORT, or add {} to NO_PROXY",
                node.host
            ))
        };
        let proxy = Url::parse(value.trim()).ok_or_else(|| refuse("it is not a valid URL"))?;
        if proxy.scheme != "http" {
            return Err(refuse(&format!("{} proxies are not supported", proxy.scheme)));
        }
        let authorization = proxy.user.map(|user| {
            let colon = if user.contains(':') { "" } else { ":" };
            let credentials: Vec<u8> = percent_decode_str(user).chain(colon.bytes()).collect();
            format!("Basic {}", BASE64_STANDARD.encode(credentials))
        });
        Ok(Some(Self { host: proxy.host, port: proxy.port, authorization }))
    }
}

/// The parts of a URL that select a proxy. The scheme and the host are in lower case.
struct Url<'a> {
    scheme: String,
    /// The user name, with the password after a colon.
    user: Option<&'a str>,
    host: String,
    port: u16,
}

impl<'a> Url<'a> {
    /// Parses a URL, whose default scheme is `http`.
    fn parse(text: &'a str) -> Option<Self> {
        let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
        let authority = rest.split('/').next()?;
        let (user, address) =
            authority.rsplit_once('@').map_or((None, authority), |(user, at)| (Some(user), at));
        let (host, port) = host_and_port(address)?;
        let scheme = scheme.to_ascii_lowercase();
        let port = port.unwrap_or(if scheme == "https" { 443 } else { 80 });
        let is_valid = !host.is_empty() && scheme.chars().all(|c| c.is_ascii_alphanumeric() || c == '+');
        is_valid.then_some(Self { scheme, user, host, port })
    }

    fn is_loopback(&self) -> bool {
        self.host == "localhost"
            || self.host.parse().is_ok_and(|address: IpAddr| address.to_canonical().is_loopback())
    }

    /// Checks whether an entry of `no_proxy` covers this URL.
    fn matches(&self, entry: &str) -> bool {
        if let Some((network, bits)) = entry.split_once('/') {
            return self.is_within(network, bits).unwrap_or(false);
        }
        let Some((name, port)) = host_and_port(entry) else { return false };
        let domain = name.trim_start_matches(['*', '.']);
        let is_named = match self.host.parse::<IpAddr>() {
            Ok(address) => domain.parse() == Ok(address),
            Err(_) => self.host == domain || self.host.ends_with(&format!(".{domain}")),
        };
        (name == "*" || is_named) && port.is_none_or(|port| port == self.port)
    }

    fn is_within(&self, network: &str, bits: &str) -> Option<bool> {
        let common_bits = match (self.host.parse().ok()?, network.parse().ok()?) {
            (IpAddr::V4(own), IpAddr::V4(network)) => (own.to_bits() ^ network.to_bits()).leading_zeros(),
            (IpAddr::V6(own), IpAddr::V6(network)) => (own.to_bits() ^ network.to_bits()).leading_zeros(),
            _ => return None,
        };
        Some(common_bits >= bits.parse().ok()?)
    }
}

/// Splits `HOST` or `HOST:PORT`. An IPv6 address needs brackets only before a port.
fn host_and_port(text: &str) -> Option<(String, Option<u16>)> {
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) if host.ends_with(']') || !host.contains(':') => (host, Some(port.parse().ok()?)),
        _ => (text, None),
    };
    Some((host.trim_start_matches('[').trim_end_matches([']', '.']).to_ascii_lowercase(), port))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Selects a proxy with variables of the form `NAME=VALUE;NAME=VALUE`.
    fn select(url: &str, variables: &str) -> Result<Option<Proxy>, Error> {
        Proxy::for_url(url, |name| {
            variables.split(';').find_map(|one| Some(one.strip_prefix(name)?.strip_prefix('=')?.to_owned()))
        })
    }

    #[test]
    fn the_variable_of_the_scheme_comes_first_and_lower_case_before_upper() {
        for (url, variables, expected) in [
            ("https://node", "HTTPS_PROXY=http://a:1;HTTP_PROXY=b:2;ALL_PROXY=c:3", Some(("a", 1))),
            ("http://node/api", "HTTPS_PROXY=a:1;HTTP_PROXY=b:2;ALL_PROXY=c:3", Some(("b", 2))),
            ("https://node", "HTTP_PROXY=b:2;all_proxy=HTTP://[fd00::1]/", Some(("fd00::1", 80))),
            ("https://node", "HTTPS_PROXY=a:1;https_proxy=b:2", Some(("b", 2))),
            ("https://node", "HTTPS_PROXY=a:1;https_proxy=", Some(("a", 1))),
            ("https://node", "HTTP_PROXY=b:2", None),
            ("http://node", "HTTP_PROXY=b:2;REQUEST_METHOD=GET", None),
        ] {
            let proxy = select(url, variables).unwrap();
            assert_eq!(proxy.as_ref().map(|proxy| (&*proxy.host, proxy.port)), expected, "{url} {variables}");
        }
    }

    #[test]
    fn loopback_never_has_a_proxy() {
        for url in
            ["http://127.0.0.2:1", "https://LocalHost", "http://[::1]:1/api", "http://[::ffff:127.0.0.1]"]
        {
            for variables in ["HTTP_PROXY=localhost:2", "ALL_PROXY=127.0.0.1:2", "ALL_PROXY=socks5://a:1"] {
                assert_eq!(select(url, variables).unwrap(), None, "{url} {variables}");
            }
        }
    }

    #[test]
    fn no_proxy_covers_domains_addresses_networks_and_ports() {
        let is_direct = |url, list| select(url, &format!("ALL_PROXY=a:1;NO_PROXY={list}")).unwrap().is_none();
        for list in ["*", "bank.example", ".bank.example", "*.Bank.example", "x, node.bank.example:443"] {
            assert!(is_direct("https://node.bank.example", list), "{list}");
        }
        for list in ["", ",", ".", "ank.example", "bank.example:80", "node", "10.0.0.0/8"] {
            assert!(!is_direct("https://node.bank.example", list), "{list}");
        }
        for (url, covers, misses) in [
            ("http://10.1.2.3:26600", "10.1.2.3", "2.3"),
            ("http://10.1.2.3:26600", "10.1.0.0/22", "10.1.0.0/23"),
            ("http://[fd00::7]:26600", "fd00:0::7", "fd00::8"),
            ("http://[fd00::7]:26600", "[fd00::7]:26600", "[fd00::7]:1"),
            ("http://[fd00::7]", "fd00::/64", "0.0.0.0/0"),
        ] {
            assert!(is_direct(url, covers) && !is_direct(url, misses), "{url} {covers} {misses}");
        }
    }

    #[test]
    fn credentials_are_decoded_and_appear_in_no_message() {
        let proxy = select("https://node", "HTTPS_PROXY=http://ann:p%40ss@a:1").unwrap().unwrap();
        assert_eq!(proxy.authorization.as_deref(), Some("Basic YW5uOnBAc3M="));
        assert!(!format!("{proxy:?}").contains("Basic"));
        for (value, cause) in [
            ("socks5h://ann:secret@a:1", "socks5h proxies are not supported"),
            ("https://ann:secret@a", "https proxies are not supported"),
            ("http://ann:secret@a:port", "it is not a valid URL"),
        ] {
            let message = select("https://node", &format!("ALL_PROXY={value}")).unwrap_err().to_string();
            assert!(
                message.contains(&format!("ALL_PROXY: {cause}")) && !message.contains("secret"),
                "{message}"
            );
        }
    }

    #[test]
    fn no_changed_character_makes_the_parser_panic_or_reveal_the_password() {
        let variables =
            "ALL_PROXY=http://ann:secret@[fd00::1]:3128/;NO_PROXY=*.a.example:1,10.0.0.0/8,[::2]:2";
        for at in 0..variables.len() {
            for replacement in ["", ":", "/", "@", "[", "]", "%", "é", "://", "99999"] {
                let changed = format!("{}{replacement}{}", &variables[..at], &variables[at + 1..]);
                let outcome = select("https://192.0.2.1", &changed);
                assert!(!outcome.is_err_and(|error| error.to_string().contains("secret")), "{changed}");
            }
        }
    }
}
