//! Decides to which URLs a client may send a token.

use quorate_rpc_types::private::is_confidential_url;

/// Checks that a token for `url` stays hidden from the network, unless the user has set `allow_http_token`.
///
/// # Errors
/// Returns the message for the user. It names only the URL's host, because the rest may contain the token.
pub fn check_token_url(url: &str, allow_http_token: bool) -> Result<(), String> {
    if allow_http_token || is_confidential_url(url) {
        return Ok(());
    }
    let authority = url.split(['/', '?', '#']).nth(2).unwrap_or_default();
    let host = authority.rsplit('@').next().unwrap_or_default();
    Err(format!(
        "cannot send a token to {host}, because plain HTTP would expose it to the network. Use an https:// URL. On a network \
         that you trust, pass --allow-http-token to a command, or set a client's option allow_http_token"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_names_the_host_and_no_secret() {
        for url in ["http://node:1/secret", "http://node:1?secret", "http://ann:secret@node:1/"] {
            let message = check_token_url(url, false).unwrap_err();
            assert!(message.contains("to node:1,") && !message.contains("secret"), "{message}");
            assert_eq!(check_token_url(url, true), Ok(()));
        }
    }
}
