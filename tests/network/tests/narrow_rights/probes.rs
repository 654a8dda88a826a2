//! Sends one request with each token, and compares the responses with the route's class.

use super::world::{Aim, World};
use crate::program::DEADLINE;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::net::TcpStream;
use tungstenite::WebSocket;
use tungstenite::client::IntoClientRequest;

/// The expected treatment of a narrow token. No class may reveal a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    /// The route refuses the token.
    Closed,
    /// The route serves the token like any other.
    Open,
    /// The route serves a request about the token's own account, and refuses one about a stranger or finds nothing.
    Own,
    /// The outcome depends on the token or on the request, so a test of its own checks it.
    Special,
}

/// Pairs each route of a table with its class. Fails unless the lists name exactly those routes.
pub(super) fn classify(routes: &BTreeSet<String>, lists: &[(Class, &str)]) -> BTreeMap<String, Class> {
    let mut classes = BTreeMap::new();
    for (class, names) in lists {
        classes.extend(names.split_whitespace().map(|name| (name.to_owned(), *class)));
    }
    let classified: BTreeSet<_> = classes.keys().cloned().collect();
    let unknown: Vec<_> = routes.symmetric_difference(&classified).collect();
    assert!(
        unknown.is_empty(),
        "{unknown:?} must be both served and classified. Decide what a narrow token may see of a new route, and add it to \
         the lists of this test and to docs/operating/narrow-rights.md"
    );
    classes
}

/// An HTTP request, which is a POST if it has a body.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) url: String,
    pub(super) body: Option<Vec<u8>>,
}

pub(super) fn call(method: &str, params: &Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params })
}

impl Request {
    pub(super) const fn get(url: String) -> Self {
        Self { url, body: None }
    }

    pub(super) fn post(url: String, body: &Value) -> Self {
        Self { url, body: Some(body.to_string().into_bytes()) }
    }

    pub(super) fn rpc(url: &str, method: &str, params: &Value) -> Self {
        Self::post(url.to_owned(), &call(method, params))
    }

    fn text(&self) -> String {
        let body = self.body.as_deref().unwrap_or_default();
        let body = std::str::from_utf8(body).map_or_else(|_| hex::encode(body), str::to_owned);
        format!("{} {body}", self.url)
    }

    pub(super) fn open(&self, token: &str) -> ureq::http::Response<ureq::Body> {
        let config = ureq::Agent::config_builder().http_status_as_error(false).max_redirects(0);
        let agent = config.timeout_global(Some(DEADLINE)).build().new_agent();
        let url = self.url.as_str();
        let bearer = format!("Bearer {token}");
        let sent = match &self.body {
            Some(body) => agent
                .post(url)
                .header("authorization", bearer)
                .content_type("application/json")
                .send(&body[..]),
            None => agent.get(url).header("authorization", bearer).call(),
        };
        sent.unwrap()
    }

    pub(super) fn send(&self, token: &str) -> Response {
        let mut response = self.open(token);
        let bytes = response.body_mut().read_to_vec().unwrap();
        let json = serde_json::from_slice(&bytes).unwrap_or_default();
        Response { status: response.status().as_u16(), bytes, json }
    }
}

pub(super) struct Response {
    status: u16,
    pub(super) bytes: Vec<u8>,
    /// The body, or `null` if it is not JSON.
    pub(super) json: Value,
}

impl Response {
    /// Returns `ok`, or else the reason of the error. An unknown transaction counts as `not_found`.
    pub(super) fn outcome(&self) -> String {
        let at = |pointer: &&str| self.json.pointer(pointer);
        let reasons = ["/error/data/reason", "/refused/0/error/data/reason", "/error/code"];
        if let Some(reason) = reasons.iter().find_map(at) {
            return reason.to_string().replace('"', "");
        }
        let is_unknown =
            ["/status", "/result/status"].iter().filter_map(at).any(|status| status == "unknown");
        match self.status {
            _ if is_unknown || self.json.get("result").is_some_and(Value::is_null) => "not_found".to_owned(),
            ..400 => "ok".to_owned(),
            403 => "forbidden".to_owned(),
            404 => "not_found".to_owned(),
            status => status.to_string(),
        }
    }
}

impl World {
    /// Sends a request with a narrow token, and checks that the response has no secret.
    pub(super) fn narrowly(&self, token: &str, request: &Request) -> Response {
        let response = request.send(token);
        self.secrets.assert_absent(&request.text(), &response.bytes);
        response
    }

    /// Sends a request with the token that has no limit.
    pub(super) fn fully(&self, request: &Request) -> Response {
        let response = request.send(&self.full);
        self.secrets.note(&request.text(), &response.bytes);
        response
    }

    /// Sends a request with all tokens, whatever its outcome is.
    pub(super) fn search(&self, request: &Request) {
        self.fully(request);
        for token in &self.narrow {
            self.narrowly(token, request);
        }
    }

    /// Aims a route at the customer and at the stranger with each of `tokens`, and checks the outcomes against its class.
    pub(super) fn probe(&self, class: Class, tokens: &[String], request: impl Fn(&Aim) -> Request) {
        let requests = [request(&self.own), request(&self.other)];
        let name = requests[0].text();
        let unlimited = if class == Class::Closed {
            Default::default()
        } else {
            requests.each_ref().map(|request| self.fully(request).outcome())
        };
        for token in tokens {
            let [own, other] = requests.each_ref().map(|request| self.narrowly(token, request).outcome());
            if class == Class::Closed {
                assert_eq!([own, other], ["forbidden"; 2], "{name}");
            } else if class != Class::Special {
                let is_malformed = ["bad_parameters", "-32602", "400"].contains(&own.as_str());
                assert!(
                    own == unlimited[0] && !is_malformed,
                    "{name}: {own}, but {unlimited:?} without a limit"
                );
                let is_hidden = other == "forbidden" || (other == "not_found" && unlimited[1] == "ok");
                assert!(class == Class::Open || is_hidden, "{name}: {other} for the stranger");
            }
        }
    }
}

/// A WebSocket connection.
pub(super) struct Socket(WebSocket<TcpStream>);

impl Socket {
    pub(super) fn connect(url: &str, path: &str, token: &str) -> Self {
        let address = url.strip_prefix("http://").unwrap();
        let stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(DEADLINE)).unwrap();
        let mut request = format!("ws://{address}{path}").into_client_request().unwrap();
        request.headers_mut().insert("authorization", format!("Bearer {token}").parse().unwrap());
        Self(tungstenite::client(request, stream).unwrap().0)
    }

    pub(super) fn receive(&mut self) -> Value {
        let message = std::iter::repeat_with(|| self.0.read().unwrap()).find(tungstenite::Message::is_text);
        serde_json::from_str(message.unwrap().to_text().unwrap()).unwrap()
    }

    pub(super) fn call(&mut self, method: &str, params: &Value) -> Value {
        self.0.send(call(method, params).to_string().into()).unwrap();
        self.receive()
    }
}
