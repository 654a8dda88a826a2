//! Tests of single sign-on: bearer JWTs, key rotation and the explorer's login.

use crate::http::client::{Answer, PATIENCE};
use crate::http::identity_provider::{Provider, SigningKey, with};
use crate::http::node::{NAUGHTY, Node, alice, carol};
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine};
use quorate_access::sso::Sso;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use ureq::Agent;

/// The address at which browsers reach the node, as through a reverse proxy.
const SITE: &str = "https://node.example";
/// The number of logins from one address that can wait for the provider at once.
const EXCHANGES: usize = 16;

/// A node with single sign-on, and its provider.
struct Bank {
    node: Node,
    sso: Sso,
    key: SigningKey,
    provider: Provider,
}

fn agent() -> Agent {
    let config = Agent::config_builder().http_status_as_error(false).max_redirects(0).proxy(None);
    config.timeout_global(Some(PATIENCE)).build().into()
}

impl Bank {
    fn start(is_provider_up: bool) -> Self {
        Self::with_discovery(is_provider_up, &json!({}))
    }

    fn with_discovery(is_provider_up: bool, discovery: &Value) -> Self {
        let provider = Provider::start(discovery);
        let key = SigningKey::new("first");
        if is_provider_up {
            provider.publish(&[&key]);
        }
        let clerk = json!({ "when": { "roles": "clerk" }, "read": true });
        let clerk = with(clerk, &json!({ "private": { "collections": ["all"], "rights": ["read"] } }));
        let settings = json!({
            "issuer": provider.issuer,
            "audience": "node",
            "explorer": { "url": SITE, "client_id": "explorer", "client_secret_file": "secret" },
            "rule": [
                { "when": { "roles": "customer" }, "read": true, "accounts_claim": "accounts" },
                { "when": { "roles": "auditor" }, "read": true },
                { "when": { "roles": "monitor" }, "metrics": true },
                { "when": { "roles": "operator" }, "admin": true },
                clerk,
            ],
        });
        let secret = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&secret, "a:b\n").unwrap();
        let sso = Sso::new(&serde_json::from_value(settings).unwrap(), |_| secret.path().to_owned()).unwrap();
        provider.runtime.spawn(sso.clone().run());
        let node = Node::with_sso(false, &sso, |config| config.origins = vec![SITE.to_owned()]);
        Self { node, sso, key, provider }
    }

    fn token(&self, claims: &Value) -> String {
        self.provider.sign(&self.key, claims)
    }

    /// Starts a login, and returns its cookie and the parameters for the provider.
    fn begin(&self, next: &str) -> (String, BTreeMap<String, String>) {
        let query = serde_urlencoded::to_string([("next", next)]).unwrap();
        let answer = get(&self.node, &format!("/explorer/login/start?{query}"), &[]);
        let query = answer.header("location").strip_prefix(&format!("{}authorize?", self.provider.issuer));
        (cookie(&answer), serde_urlencoded::from_str(query.unwrap()).unwrap())
    }

    fn finish(&self, cookie: &str, state: &str) -> Answer {
        get(&self.node, &format!("/explorer/login/callback?code=c&state={state}"), &[("cookie", cookie)])
    }

    /// Logs in with an ID token that has these claims in addition to, or instead of, the valid ones.
    fn log_in(&self, next: &str, more: &Value) -> Answer {
        let (cookie, asked) = self.begin(next);
        let claims = with(json!({ "aud": "explorer", "nonce": asked["nonce"], "roles": ["auditor"] }), more);
        self.provider.script.id_token.send_replace(Some(self.token(&claims)));
        self.finish(&cookie, &asked["state"])
    }
}

fn get(node: &Node, path: &str, headers: &[(&str, &str)]) -> Answer {
    let request = agent().get(node.url(path));
    Answer::of(
        headers.iter().fold(request, |request, (name, value)| request.header(*name, *value)).call().unwrap(),
    )
}

fn with_token(node: &Node, path: &str, token: &str) -> Answer {
    get(node, path, &[("authorization", &format!("Bearer {token}"))])
}

/// Returns the name and value of the first cookie that a response sets.
fn cookie(answer: &Answer) -> String {
    answer.header("set-cookie").split(';').next().unwrap().to_owned()
}

/// Opens an event stream, and returns its body.
fn stream(node: &Node, header: &str, value: &str) -> impl Read + use<> {
    let response = agent().get(node.url("/v1/events")).header(header, value).call().unwrap();
    assert_eq!(response.status().as_u16(), 200);
    response.into_body().into_reader()
}

#[test]
fn claims_decide_the_rights_of_a_jwt_on_each_port() {
    let bank = Bank::start(true);
    let admin = Node::with_sso(true, &bank.sso, |_| {});
    assert_eq!(get(&bank.node, "/v1/status", &[]).refusal(), (401, "unauthenticated".into()));
    let statuses = |claims: Value| {
        let token = bank.token(&claims);
        let own = format!("/v1/accounts/{}", alice());
        let other = format!("/v1/accounts/{}", carol());
        [
            (&bank.node, own.as_str()),
            (&bank.node, other.as_str()),
            (&bank.node, "/metrics"),
            (&admin, "/v1/peers"),
        ]
        .map(|(node, path)| with_token(node, path, &token).status == 200)
    };
    assert_eq!(statuses(json!({ "roles": ["auditor"] })), [true, true, true, false]);
    assert_eq!(statuses(json!({ "roles": "customer", "accounts": [alice()] })), [true, false, false, false]);
    assert_eq!(statuses(json!({ "roles": "monitor" })), [false, false, true, false]);
    assert_eq!(statuses(json!({ "roles": "operator" })), [false, false, false, true]);
    for claims in [
        json!({ "roles": "guest" }),
        json!({ "roles": ["customer", "auditor"] }),
        json!({ "roles": "auditor", "exp": 1000 }),
        json!({ "roles": "auditor", "aud": "explorer" }),
        json!({ "roles": "auditor", "iss": "https://other.example" }),
    ] {
        let answer = with_token(&bank.node, "/v1/status", &bank.token(&claims));
        assert_eq!(answer.refusal(), (401, "unauthenticated".into()), "{claims}");
    }
}

#[test]
fn a_new_key_is_accepted_at_once_and_a_retired_one_ends_its_streams_and_sessions() {
    let bank = Bank::start(true);
    let auditor = json!({ "roles": "auditor" });
    let old = bank.token(&auditor);
    let session = cookie(&bank.log_in("", &json!({})));
    let streams = [
        stream(&bank.node, "authorization", &format!("Bearer {old}")),
        stream(&bank.node, "cookie", &session),
    ];

    let next = SigningKey::new("second");
    bank.provider.publish(&[&next]);
    assert_eq!(with_token(&bank.node, "/v1/status", &bank.provider.sign(&next, &auditor)).status, 200);
    assert_eq!(with_token(&bank.node, "/v1/status", &old).status, 401);
    assert_eq!(get(&bank.node, "/v1/status", &[("cookie", &session)]).status, 401);
    for mut stream in streams {
        stream.read_to_end(&mut Vec::new()).unwrap();
    }
}

#[test]
fn without_its_provider_a_node_runs_and_accepts_no_jwt() {
    let bank = Bank::start(false);
    assert_eq!(with_token(&bank.node, "/v1/status", &bank.token(&json!({ "roles": "auditor" }))).status, 401);
    assert_eq!(get(&bank.node, "/explorer/login/start", &[]).status, 503);
    assert_eq!(get(&bank.node, "/livez", &[]).status, 200);
    assert!(bank.sso.metrics().contains("\nquorate_sso_provider_failing 1\n"));
}

#[test]
fn a_visitor_logs_in_sees_their_name_and_logs_out() {
    let bank = Bank::start(true);
    let node = &bank.node;
    let page = "/explorer/blocks?page=1";
    let sent = get(node, page, &[("accept", "text/html")]);
    let login = get(node, sent.header("location"), &[]);
    let link = format!("{SITE}/explorer/login/start?next=%2Fexplorer%2Fblocks%3Fpage%3D1");
    assert!(login.status == 200 && login.text.contains(&link), "{}", login.text);
    let stylesheet = login.text.split('"').find(|part| part.ends_with(".css")).unwrap();
    assert_eq!(get(node, stylesheet, &[]).status, 200);
    assert_eq!(get(node, "/v1/genesis", &[("referer", SITE)]).header("www-authenticate"), "Bearer");

    let done = bank.log_in(page, &json!({ "name": NAUGHTY }));
    assert_eq!((done.status, done.header("location")), (303, format!("{SITE}{page}").as_str()));
    assert!(done.header("set-cookie").ends_with("; HttpOnly; SameSite=Lax; Secure"));
    let session = cookie(&done);
    let shown = get(node, "/explorer/blocks", &[("cookie", &session)]);
    assert!(shown.text.contains("<bdi>&lt;script&gt;") && shown.header("cache-control") == "no-store");
    assert_eq!(
        get(node, "/v1/status", &[("cookie", &session), ("origin", "http://localhost:3000")]).status,
        401
    );

    let log_out = |origin: &str| {
        let request = agent().post(node.url("/explorer/logout")).header("cookie", &session);
        request.header("origin", origin).send_empty().unwrap().status().as_u16()
    };
    assert_eq!(log_out("http://localhost:3000"), 400);
    let mut events = stream(node, "cookie", &session);
    assert_eq!(log_out(SITE), 200);
    events.read_to_end(&mut Vec::new()).unwrap();
    assert_eq!(get(node, "/v1/status", &[("cookie", &session)]).status, 401);
}

#[test]
fn the_link_to_the_providers_logout_has_the_id_token_if_that_fits_into_a_url() {
    let bank = Bank::start(true);
    let hint = || format!("id_token_hint={}", bank.provider.script.id_token.borrow().as_ref().unwrap());
    for (bytes, has_hint) in [(4_000, true), (6_000, false)] {
        let session = cookie(&bank.log_in("", &json!({ "groups": "g".repeat(bytes) })));
        let request = agent().post(bank.node.url("/explorer/logout")).header("cookie", &session);
        let page = Answer::of(request.header("origin", SITE).send_empty().unwrap());
        assert!(page.text.contains("logout?client_id=explorer"), "{}", page.text);
        assert_eq!((page.text.contains(&hint()), page.header("cache-control")), (has_hint, "no-store"));
    }
    assert!(bank.log_in("", &json!({ "roles": [] })).text.contains(&hint()));
}

#[test]
fn a_provider_without_a_login_page_still_issues_bearer_tokens() {
    let discovery = json!({ "authorization_endpoint": "urn:kubernetes:programmatic_authorization" });
    let bank = Bank::with_discovery(true, &discovery);
    assert_eq!(with_token(&bank.node, "/v1/status", &bank.token(&json!({ "roles": "auditor" }))).status, 200);
    assert_eq!(get(&bank.node, "/explorer/login/start", &[]).status, 503);
}

#[test]
fn only_access_tokens_may_have_the_separate_issuer_that_the_provider_names() {
    let trust = "http://adfs.example/adfs/services/trust";
    let bank = Bank::with_discovery(true, &json!({ "access_token_issuer": trust }));
    let status = |issuer: &str| {
        with_token(&bank.node, "/v1/status", &bank.token(&json!({ "roles": "auditor", "iss": issuer })))
            .status
    };
    assert_eq!([trust, &bank.provider.issuer, "http://other.example"].map(status), [200, 200, 401]);
    assert_eq!(bank.log_in("", &json!({ "iss": trust })).status, 403);
}

#[test]
fn a_login_is_bound_to_its_browser_and_returns_only_to_the_explorer() {
    let bank = Bank::start(true);
    let (own, asked) = bank.begin("");
    let (other, _) = bank.begin("");
    for cookie in [other.as_str(), "a=b"] {
        assert_eq!(bank.finish(cookie, &asked["state"]).status, 400);
    }
    assert!(bank.provider.script.exchanges.borrow().is_empty());

    bank.provider
        .script
        .id_token
        .send_replace(Some(bank.token(&json!({ "aud": "explorer", "roles": "auditor" }))));
    assert_eq!(bank.finish(&own, &asked["state"]).status, 403, "the ID token has no nonce");
    let form = bank.provider.script.exchanges.borrow()[0].clone();
    assert_eq!(
        BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(&form["code_verifier"])),
        asked["code_challenge"]
    );
    assert_eq!(form["redirect_uri"], format!("{SITE}/explorer/login/callback"));
    assert_eq!(form["authorization"], format!("Basic {}", BASE64_STANDARD.encode("explorer:a%3Ab")));

    for claims in [
        json!({ "nonce": asked["nonce"] }),
        json!({ "aud": "node" }),
        json!({ "azp": "other" }),
        json!({ "roles": "operator" }),
    ] {
        let answer = bank.log_in("", &claims);
        assert_eq!((answer.status, answer.header("set-cookie")), (403, ""), "{claims}");
    }
    for next in ["https://other.example", "//other.example", "/explorer@other.example", "/explorer/\r\na: b"]
    {
        assert_eq!(bank.log_in(next, &json!({})).header("location"), format!("{SITE}/explorer"), "{next}");
    }
}

#[test]
fn a_jwt_can_use_private_data_but_a_cookie_cannot() {
    let bank = Bank::start(true);
    let clerk = json!({ "roles": "clerk" });
    let list = |header: &str, value: String| {
        let request =
            agent().post(bank.node.url("/v1/private/list")).header("origin", SITE).header(header, value);
        Answer::of(request.send_json(json!({ "collection": "01".repeat(32) })).unwrap()).refusal().1
    };
    assert_eq!(list("authorization", format!("Bearer {}", bank.token(&clerk))), "no_vault");
    assert_eq!(list("cookie", cookie(&bank.log_in("", &clerk))), "unauthenticated");
}

#[test]
fn only_so_many_logins_wait_for_the_provider() {
    let bank = Bank::start(true);
    let (cookie, asked) = bank.begin("");
    let mut exchanges = bank.provider.script.exchanges.subscribe();
    std::thread::scope(|threads| {
        for _ in 0..EXCHANGES {
            threads.spawn(|| bank.finish(&cookie, &asked["state"]).status);
        }
        bank.provider.runtime.block_on(async {
            let all_wait = exchanges.wait_for(|all| all.len() == EXCHANGES);
            tokio::time::timeout(PATIENCE, all_wait).await.unwrap().map(drop).unwrap();
        });
        assert_eq!(bank.finish(&cookie, &asked["state"]).status, 503);
        bank.provider.script.id_token.send_replace(Some(String::new()));
    });
}

#[test]
fn the_login_does_not_wait_for_a_strangers_body() {
    let bank = Bank::start(true);
    let node = Node::with_sso(false, &bank.sso, |config| config.body_memory_bytes = Some(0));
    let mut stream = TcpStream::connect(node.address).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    stream
        .write_all(b"GET /explorer/login HTTP/1.1\r\nhost: localhost\r\ncontent-length: 100000\r\n\r\n")
        .unwrap();
    let mut status = [0; 12];
    stream.read_exact(&mut status).unwrap();
    assert_eq!(&status, b"HTTP/1.1 200");
}
