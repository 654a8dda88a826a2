//! The cookies of the explorer's login, and the check against cross-site request forgery.

use http::{HeaderMap, Method, header};
use url::Url;

/// The purpose of a cookie.
#[derive(Clone, Copy)]
pub(super) enum Cookie {
    /// A login that is under way.
    Login,
    /// A completed login.
    Session,
}

/// The address at which browsers reach the explorer.
pub(super) struct Site {
    /// The scheme, host and port, in the form of the `Origin` header.
    pub(super) origin: String,
    is_https: bool,
    port: u16,
}

impl Site {
    pub(super) fn new(url: &Url) -> Self {
        Self {
            origin: url.origin().ascii_serialization(),
            is_https: url.scheme() == "https",
            port: url.port_or_known_default().unwrap_or_default(),
        }
    }

    /// Returns a cookie's name. Its prefix keeps other hosts of the domain from setting it. It has the port, because all
    /// nodes of a host share their cookies.
    fn name(&self, cookie: Cookie) -> String {
        let prefix = if self.is_https { "__Host-" } else { "" };
        let purpose = match cookie {
            Cookie::Login => "login",
            Cookie::Session => "session",
        };
        format!("{prefix}quorate-{purpose}-{}", self.port)
    }

    /// Returns the value of a `Set-Cookie` header. With 0 seconds, it deletes the cookie.
    pub(super) fn set(&self, cookie: Cookie, value: &str, seconds: u64) -> String {
        let secure = if self.is_https { "; Secure" } else { "" };
        // With `Strict`, the browser would send no cookie when it returns from the provider.
        format!("{}={value}; Max-Age={seconds}; Path=/; HttpOnly; SameSite=Lax{secure}", self.name(cookie))
    }

    /// Returns a cookie of a request, unless a page of another origin may be abusing it.
    pub(super) fn get<'a>(&self, cookie: Cookie, method: &Method, headers: &'a HeaderMap) -> Option<&'a str> {
        if !self.is_intended(method, headers) {
            return None;
        }
        let name = self.name(cookie);
        let lines = headers.get_all(header::COOKIE).into_iter();
        let pairs =
            lines.filter_map(|line| str::from_utf8(line.as_bytes()).ok()).flat_map(|line| line.split(';'));
        pairs
            .filter_map(|pair| pair.trim().split_once('='))
            .find(|(key, _)| *key == name)
            .map(|(_, value)| value)
    }

    /// Returns whether a request comes from the explorer's own pages, or opens a page in the browser's window. `SameSite` is
    /// not enough, because other hosts of the domain and other ports are the same site.
    pub(super) fn is_intended(&self, method: &Method, headers: &HeaderMap) -> bool {
        if let Some(origin) = headers.get(header::ORIGIN) {
            return origin.as_bytes() == self.origin.as_bytes();
        }
        let is_own = headers.get("sec-fetch-site").is_none_or(|site| site == "same-origin" || site == "none");
        method.is_safe()
            && (is_own || headers.get("sec-fetch-dest").is_some_and(|target| target == "document"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cookie_counts_only_for_the_explorers_own_requests_and_for_navigation() {
        let site = Site::new(&Url::parse("https://node.bank.example:443").unwrap());
        assert_eq!(
            site.set(Cookie::Session, "s", 60),
            "__Host-quorate-session-443=s; Max-Age=60; Path=/; HttpOnly; SameSite=Lax; Secure"
        );
        let counts = |method: Method, others: &[(&str, &str)]| {
            let cookies =
                [("cookie", "a=b"), ("cookie", "quorate-session-443=x; __Host-quorate-session-443=s")];
            let headers = cookies.iter().chain(others);
            let headers: HeaderMap =
                headers.map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())).collect();
            site.get(Cookie::Session, &method, &headers) == Some("s")
        };
        assert!(counts(Method::GET, &[]) && counts(Method::GET, &[("sec-fetch-site", "same-origin")]));
        assert!(counts(Method::GET, &[("sec-fetch-site", "cross-site"), ("sec-fetch-dest", "document")]));
        assert!(counts(Method::POST, &[("origin", "https://node.bank.example")]));
        assert!(!counts(Method::POST, &[]));
        assert!(!counts(Method::GET, &[("sec-fetch-site", "same-site"), ("sec-fetch-dest", "script")]));
        for origin in
            ["https://wiki.bank.example", "http://node.bank.example", "http://localhost:3000", "null"]
        {
            assert!(
                !counts(Method::GET, &[("origin", origin)]) && !counts(Method::POST, &[("origin", origin)])
            );
        }
    }
}
