//! Tests the client against a node whose responses the test chooses.

use crate::{BoxFuture, Client, ErrorKind, Host, Request, RequestError, Response, Settings};
use quorate_rpc_types::lists::ListBlocks;
use quorate_types::codec::List;
use quorate_types::{AccountId, ChainId, Height, Nonce, TransactionBody};
use serde_json::{Value, json};
use std::sync::Mutex;
use std::time::Duration;

/// Returns the response to a request's parameters and time limit.
struct Node(fn(&Value, Duration) -> Value);

impl Host for Node {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, RequestError>> {
        let call: Value = serde_json::from_slice(&request.body).unwrap();
        let body = self.0(&call["params"], request.timeout).to_string().into_bytes();
        Box::pin(async { Ok(Response::new(200, body)) })
    }

    fn sleep(&self, _: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }

    fn elapsed(&self) -> Duration {
        Duration::ZERO
    }

    fn unix_ms(&self) -> u64 {
        0
    }

    fn random(&self) -> u64 {
        0
    }
}

fn settings() -> Settings {
    Settings::new(vec!["http://127.0.0.1:1".into()])
}

fn error(reason: &str, message: &str) -> Value {
    json!({ "error": { "code": 1, "message": message, "data": { "reason": reason } } })
}

#[tokio::test]
async fn a_node_that_lacks_the_account_does_not_pass_the_check_of_consent() {
    let client = Client::with_host(settings(), Node(|_, _| error("not_found", "no such account"))).unwrap();
    let body = TransactionBody {
        chain: ChainId([1; 32]).into(),
        account: AccountId([2; 32]),
        nonce: Nonce::ZERO,
        valid_until: Height::ZERO,
        sponsor: None,
        instructions: List::new(vec![crate::steps::require_height_below(Height(9))]).unwrap(),
    };
    let own_key = [quorate_types::PublicKey(body.account.0)];
    assert_eq!(client.check_consent(&body, &own_key).await.unwrap_err().kind(), ErrorKind::NotFound);
    client.check_consent(&TransactionBody { nonce: Nonce(1), ..body }, &own_key).await.unwrap();
}

#[tokio::test]
async fn a_statement_waits_for_the_split_and_rejects_a_part_that_ends_early() {
    let node = Node(|params, timeout| {
        assert_eq!(timeout, settings().request_timeout + Duration::from_secs(15));
        if params["to"].is_null() {
            error("bad_parameters", "Split the period at 2026-03-01T00:00:00.000Z and prove each part")
        } else {
            json!({ "result": { "period_ended": false } })
        }
    });
    let call = serde_json::from_value(json!({ "address": AccountId([2; 32]) })).unwrap();
    let error = Client::with_host(settings(), node).unwrap().statement_proofs(call).await.unwrap_err();
    assert!(error.to_string().contains("ends before its period"), "{error}");
}

#[tokio::test]
async fn a_split_that_does_not_shorten_the_period_ends_the_proof() {
    let node = Node(|_, _| {
        error("bad_parameters", "Split the period at 2026-03-01T00:00:00.000Z and prove each part")
    });
    let client = Client::with_host(settings(), node).unwrap();
    for period in [json!({ "from": "2026-03" }), json!({ "to": "2026-02" })] {
        assert_eq!(client.statement_part(period).await.unwrap_err().reason(), Some("bad_parameters"));
    }
}

#[tokio::test]
async fn a_list_discards_the_pages_of_nodes_that_are_behind() {
    /// The heights of the responses, last first.
    static HEIGHTS: Mutex<Vec<u64>> = Mutex::new(Vec::new());
    let node = Node(|params, _| {
        let height = HEIGHTS.lock().unwrap().pop().unwrap();
        let next = params["cursor"].is_null().then_some("45");
        json!({ "result": { "items": [], "next": next, "height": height, "trust": "node" } })
    });
    let urls = vec!["http://127.0.0.1:1".into(), "http://127.0.0.1:2".into()];
    let client = Client::with_host(Settings::new(urls), node).unwrap();
    let mut blocks = client.list(serde_json::from_value::<ListBlocks>(json!({})).unwrap());
    *HEIGHTS.lock().unwrap() = vec![50, 49, 40, 40, 40, 40, 40, 40, 40, 50];
    // Both nodes stay behind for all rounds of the first call. One catches up during the second.
    assert_eq!(blocks.next().await.unwrap_err().kind(), ErrorKind::Unavailable);
    assert!(blocks.next().await.unwrap().is_none());
    assert!(HEIGHTS.lock().unwrap().is_empty());
}
