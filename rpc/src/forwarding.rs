//! Reads the headers by which a reverse proxy describes its own client's connection.

use axum::http::{HeaderMap, HeaderValue};
use std::net::IpAddr;

/// The headers by which a reverse proxy shows that it has forwarded a request.
const FORWARDING_HEADERS: [&str; 6] =
    ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"];

/// Returns whether a proxy shows that it has forwarded a request.
pub(crate) fn is_forwarded(headers: &HeaderMap) -> bool {
    FORWARDING_HEADERS.iter().any(|name| headers.contains_key(*name))
}

/// Returns whether the proxies state that their clients all used TLS, or `None` if the request was not forwarded.
pub(crate) fn has_tls_before_proxy(headers: &HeaderMap) -> Option<bool> {
    let items = |name| {
        let lowercase = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).to_ascii_lowercase();
        headers.get_all(name).iter().map(lowercase).collect::<Vec<_>>().join(",")
    };
    let standard = items("forwarded");
    let standard = standard.split([',', ';']).filter_map(|pair| pair.trim().strip_prefix("proto="));
    let customary = items("x-forwarded-proto");
    let customary = customary.split(',').map(str::trim).filter(|scheme| !scheme.is_empty());
    let schemes: Vec<_> = standard.chain(customary).map(|scheme| scheme.trim_matches('"')).collect();
    let has_tls = !schemes.is_empty() && schemes.iter().all(|scheme| matches!(*scheme, "https" | "wss"));
    is_forwarded(headers).then_some(has_tls)
}

/// Returns whether a request was protected from eavesdropping on every hop, as far as this server can tell.
///
/// Headers can only make the result stricter, so no proxy needs to be trusted. A proxy hides its own client's connection,
/// so it must state that this client used TLS.
pub(crate) fn is_confidential(has_tls: bool, peer: Option<IpAddr>, headers: &HeaderMap) -> bool {
    let is_local = peer.is_some_and(|peer| peer.to_canonical().is_loopback());
    (has_tls || is_local) && has_tls_before_proxy(headers).unwrap_or(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn p24_headers_never_replace_tls_for_a_remote_peer() {
        let check = |has_tls, peer: &str, headers: &[(&'static str, &'static str)]| {
            let headers = headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
            is_confidential(has_tls, peer.parse().ok(), &headers.collect())
        };
        for local in ["127.0.0.1", "::1", "::ffff:127.0.0.1"] {
            assert!(check(false, local, &[]), "{local}");
        }
        let https = [("x-forwarded-for", "192.0.2.1"), ("x-forwarded-proto", "HTTPS")];
        assert!(check(true, "192.0.2.1", &[]) && check(false, "127.0.0.1", &https));
        assert!(check(false, "127.0.0.1", &[("forwarded", "for=192.0.2.1; proto=\"https\"")]));
        assert!(!check(false, "192.0.2.1", &[]) && !check(false, "192.0.2.1", &https));
        assert!(!check(false, "127.0.0.1", &https[..1]));
        assert!(!check(true, "192.0.2.1", &https[..1]) && check(true, "192.0.2.1", &https));
        assert!(!check(true, "127.0.0.1", &[("x-forwarded-proto", "http, https")]));
        assert!(!check(false, "127.0.0.1", &[https[1], ("forwarded", "proto=http")]));
    }
}
