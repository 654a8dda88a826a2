//! Tests of the right to metrics, and of tokens that expire.

use crate::http::node::Node;
use quorate_access::{Rights, Token, Tokens};
use std::time::{Duration, SystemTime};

/// Starts a node with tokens whose secrets are their names.
fn serving<const N: usize>(tokens: [(&str, Rights); N]) -> Node {
    let add = |all: Tokens, (name, rights): (&str, Rights)| {
        all.with_rights(&Token::new(name, name, false, false), rights)
    };
    Node::with(|config| config.tokens = tokens.into_iter().fold(Tokens::default(), add))
}

fn status(node: &Node, token: &str, path: &str) -> u16 {
    let request = ureq::get(node.url(path)).header("authorization", format!("Bearer {token}"));
    request.config().http_status_as_error(false).build().call().unwrap().status().as_u16()
}

#[test]
fn the_right_to_metrics_allows_nothing_else_and_reading_includes_it() {
    let metrics = Rights { metrics: true, ..Rights::default() };
    let node = serving([
        ("scraper", metrics),
        ("reader", Rights::new(true, false)),
        ("shop", Rights::new(false, true)),
    ]);
    let tokens = ["scraper", "reader", "shop", "nobody"];
    assert_eq!(tokens.map(|token| status(&node, token, "/metrics")), [200, 200, 403, 401]);
    for path in ["/v1/status", "/v1/events", "/explorer"] {
        assert_eq!(status(&node, "scraper", path), 403, "{path}");
    }
}

#[test]
fn an_expired_token_is_refused_everywhere() {
    let until = |end| {
        let mut rights = Rights::new(true, true);
        rights.expires = Some(end);
        rights
    };
    let now = SystemTime::now();
    let day = Duration::from_secs(86_400);
    let node = serving([("current", until(now + day)), ("expired", until(now - day))]);
    for path in ["/v1/status", "/explorer", "/metrics"] {
        assert_eq!(["current", "expired"].map(|token| status(&node, token, path)), [200, 401], "{path}");
    }
    for path in ["/v1/events", "/websocket"] {
        assert_eq!(status(&node, "expired", path), 401, "{path}");
    }
}
