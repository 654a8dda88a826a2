//! Checks the URLs of nodes, and decides to which of them a client may send a token.

use crate::error::Error;
use quorate_rpc_types::node_url::NodeUrl;

/// Parses a URL that has the scheme `http` or `https` and a host, but no credentials, query or fragment.
pub(crate) fn parse_url(url: &str) -> Result<NodeUrl, Error> {
    // Hosts decide on TLS by the start of the text, so the scheme must be in lower case.
    let parsed = NodeUrl::parse(url).filter(|parsed| url.starts_with(parsed.scheme()));
    parsed.ok_or_else(|| {
        Error::invalid("a node's URL must have the form http://HOST:PORT or https://HOST:PORT")
    })
}

/// Checks that a [`Host`](crate::Host) may send a token to this URL, which needs TLS, loopback or `allow_http_token`.
///
/// # Errors
/// Fails if the URL is invalid, or if the network could read the token. The message names at most the URL's host, because the
/// rest may contain the token.
pub fn check_token_url(url: &str, allow_http_token: bool) -> Result<(), Error> {
    let url = parse_url(url)?;
    if allow_http_token || url.is_confidential() {
        return Ok(());
    }
    let host = url.authority();
    Err(Error::invalid(format_args!(
        "cannot send a token to {host}, because plain HTTP would expose it to the network. Use an https:// URL. On a network \
         that you trust, pass --allow-http-token to a command, or set a client's option allow_http_token"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_names_the_host_and_no_secret() {
        let refusal = |url| check_token_url(url, false).unwrap_err().to_string();
        assert!(refusal("http://node:1/secret").contains("to node:1,"));
        assert!(check_token_url("http://node:1/secret", true).is_ok());
        for url in ["http://ann:secret@node:1/", "http://node:1?secret", "http://node:1/secret"] {
            assert!(!refusal(url).contains("secret"), "{url}");
        }
    }
}
