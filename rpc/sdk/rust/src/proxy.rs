//! Selects the HTTP proxy for a node from the environment. The hosts of all SDKs use this one rule.

use crate::error::Error;
use http::uri::Authority;
use hyper_util::client::proxy::matcher::Matcher;
use quorate_rpc_types::node_url::NodeUrl;
use serde::Serialize;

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
        let Some(node) = NodeUrl::parse(url).filter(|node| !node.is_loopback()) else { return Ok(None) };
        let setting = |name: &str| {
            let names = [name.to_owned(), name.to_ascii_uppercase()];
            // In a CGI program, the request's `Proxy` header sets `HTTP_PROXY`.
            let trusted = |name: &String| name != "HTTP_PROXY" || variable("REQUEST_METHOD").is_none();
            names.into_iter().filter(trusted).find_map(|name| {
                let value = variable(&name).filter(|value| !value.trim().is_empty())?;
                Some((name, value))
            })
        };
        let Some((name, value)) =
            setting(&format!("{}_proxy", node.scheme())).or_else(|| setting("all_proxy"))
        else {
            return Ok(None);
        };
        if setting("no_proxy").is_some_and(|(_, list)| is_exempt(&node, &list)) {
            return Ok(None);
        }
        // The value is not repeated, because it can contain a password.
        let refuse = |cause: &str| {
            Error::invalid(format_args!(
                "cannot use the proxy in {name}: {cause}. Set it to http://HOST:PORT, or add {} to NO_PROXY",
                node.host()
            ))
        };
        let malformed = || refuse("it is not a valid URL, or its password is not percent-encoded");
        let proxy = Matcher::builder().all(value.trim()).build_lossy().intercept(node.uri());
        let proxy = proxy.ok_or_else(malformed)?;
        if let Some(scheme) = proxy.uri().scheme_str().filter(|scheme| *scheme != "http") {
            return Err(refuse(&format!("{scheme} proxies are not supported")));
        }
        let address = NodeUrl::parse(&proxy.uri().to_string()).ok_or_else(malformed)?;
        let authorization = proxy.basic_auth().and_then(|value| value.to_str().ok()).map(str::to_owned);
        Ok(Some(Self { host: address.host().to_owned(), port: address.port(), authorization }))
    }
}

/// Checks whether the value of `no_proxy` covers a node.
fn is_exempt(node: &NodeUrl, no_proxy: &str) -> bool {
    // The matcher knows neither ports nor `*.`, so they are removed. An entry keeps any other port, and then matches nothing.
    let simplify = |entry: &str| match entry.parse::<Authority>() {
        Ok(entry) if entry.port_u16().is_none_or(|port| port == node.port()) => {
            entry.host().trim_start_matches("*.").trim_matches(['[', ']']).to_owned()
        }
        _ => entry.to_owned(),
    };
    let entries: Vec<_> = no_proxy.split([',', ' ']).map(simplify).collect();
    Matcher::builder().all("any-proxy").no(entries.join(",")).build_lossy().intercept(node.uri()).is_none()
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
            ("http://ann:@secret@a:1", "it is not a valid URL"),
            ("http://ann:secret/@a:1", "it is not a valid URL"),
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
