//! Tries the explorer's pages, the downloads and every other HTTP route that is not a call. The server's router lists them.

use super::probes::{Class, Request, classify};
use super::world::{Aim, World};
use crate::version4_shell::block_on;
use quorate_access::ServerConfig;
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_rpc::{MoreMetrics, NodeStatus, NodeView, Server, Sources};
use quorate_types::codec::encode;
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::validator_set;
use quorate_types::{ChainId, Height, TimestampMs};
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use tokio::sync::{mpsc, watch};

/// The event stream never ends, so `native.rs` tries it.
const EVENTS: &str = "/v1/events";

const CLASSES: [(Class, &str); 4] = [
    (
        Class::Own,
        "/explorer/accounts/{address} /explorer/accounts/{address}/statement /explorer/transactions/{id}
         /v1/accounts/{address}/statement.csv /v1/accounts/{address}/statement.json /v1/data/{namespace}/
         /v1/transactions/batch",
    ),
    (
        Class::Open,
        "/ /explorer /explorer/ /explorer/accounts /explorer/assets/{id}/live.js /explorer/assets/{id}/style.css /livez
         /readyz /v1/openapi.json",
    ),
    (
        Class::Special,
        "/explorer/login /explorer/login/callback /explorer/login/start /explorer/logout /v1/events /v1/state/ /websocket",
    ),
    (
        Class::Closed,
        "/explorer/accounts/{address}/data /explorer/accounts/{address}/holds /explorer/accounts/{address}/tokens
         /explorer/address/{address} /explorer/api /explorer/assets /explorer/assets/{id} /explorer/assets/{id}/holders
         /explorer/assets/{id}/verifier.js /explorer/assets/{id}/verifier.wasm /explorer/assets/{id}/verify.js
         /explorer/before /explorer/before/blocks/{height} /explorer/before/transactions/{id} /explorer/blocks
         /explorer/blocks/{height} /explorer/collections /explorer/collections/{id}
         /explorer/collections/{id}/records/{commitment} /explorer/consensus /explorer/contracts/{address}
         /explorer/contracts/{address}/holders /explorer/contracts/{address}/logs /explorer/contracts/{address}/source
         /explorer/contracts/{address}/transfers /explorer/data/{namespace}/ /explorer/data/{namespace}/{key}
         /explorer/epochs /explorer/folders/{address} /explorer/folders/{address}/download /explorer/holds/{id}
         /explorer/mempool /explorer/network /explorer/organisations /explorer/organisations/{id}
         /explorer/parameters /explorer/proofs/{method} /explorer/proposals /explorer/recovery /explorer/search
         /explorer/send /explorer/token/{address} /explorer/transactions /explorer/tx/{hash} /explorer/validators
         /explorer/verifier.html /explorer/verify /metrics /v1/outcomes",
    ),
];

/// Returns all paths of the native port. A router lists its paths only in its debug output, so this binds a server that
/// never runs.
fn paths(world: &World) -> BTreeSet<String> {
    let directory = tempfile::tempdir().unwrap();
    let genesis = GenesisState::new(
        ChainId([7; 32]),
        TimestampMs(1),
        validator_set(4),
        Parameters::default(),
        BTreeMap::new(),
    );
    let opened = LedgerOptions::default().open(directory.path(), &genesis).unwrap();
    let view = NodeView {
        reader: opened.reader.clone(),
        committed: watch::channel(Height::ZERO).1,
        status: watch::channel(NodeStatus::default()).1,
        submit: mpsc::channel(1).0,
        ask: mpsc::channel(1).0,
        genesis_json: "{}".into(),
        name: "paths".into(),
        version: "0.0.0",
        build: "test",
        metrics: MoreMetrics::default(),
    };
    let config = ServerConfig::new((Ipv4Addr::LOCALHOST, world.shell.0.spare_port(0)).into());
    let router = block_on(async {
        format!(
            "{:?}",
            Server::bind(
                config,
                view,
                Sources::default(),
                std::sync::Arc::new(quorate_explorer::Pages::default())
            )
            .await
            .unwrap()
        )
    });
    // Each path appears as `RouteId(7): "/livez"`.
    let paths = router.split("): \"").skip(1).filter_map(|rest| rest.split('"').next());
    paths.filter(|path| path.starts_with('/') && !path.contains("axum_fallback")).map(str::to_owned).collect()
}

fn request(world: &World, aim: &Aim, path: &str) -> Request {
    let segment = |segment: &str| match segment {
        "{address}" | "{namespace}" => aim.account.to_string(),
        "{id}" if path.contains("/transactions/") => aim.payment.clone(),
        "{id}" => world.asset.to_string(),
        "{height}" => world.payroll["height"].to_string(),
        _ if segment.starts_with('{') => hex::encode("note"),
        _ => segment.to_owned(),
    };
    let url = format!("{}{}", world.url, path.split('/').map(segment).collect::<Vec<_>>().join("/"));
    let body = (path == "/v1/transactions/batch").then(|| encode(&vec![aim.committed.bytes().to_vec()]));
    Request { url, body }
}

/// Tries all routes except the REST paths of calls.
pub(super) fn try_routes(world: &World, calls: &BTreeSet<String>) {
    let paths = paths(world);
    assert!(calls.is_subset(&paths), "the router's debug output has changed");
    for (path, class) in classify(&(&paths - calls), &CLASSES) {
        if path != EVENTS {
            world.probe(class, &world.narrow, |aim| request(world, aim, &path));
        }
    }
    let send = Request { url: format!("{}/explorer/send", world.url), body: Some(Vec::new()) };
    assert_eq!(world.narrowly(&world.narrow[0], &send).outcome(), "forbidden");

    let own = world.own.account;
    let asset = world.asset;
    for (path, expected) in [
        ("/explorer".to_owned(), format!("/explorer/accounts/{own}")),
        (format!("/explorer/accounts/{own}"), world.payroll_id()),
        (format!("/explorer/accounts/{own}/statement?asset={asset}"), world.last.clone()),
        (format!("/v1/accounts/{own}/statement.csv?asset={asset}"), world.last.clone()),
        (format!("/explorer/transactions/{}", world.payroll_id()), world.bank.to_string()),
        (format!("/explorer/transactions/{}", world.last), "300".to_owned()),
    ] {
        for token in &world.narrow {
            let page = world.narrowly(token, &Request::get(format!("{}{path}", world.url)));
            let text = String::from_utf8_lossy(&page.bytes);
            assert!(page.outcome() == "ok" && text.contains(&expected), "{path}: {text}");
            assert!(
                !text.contains("class=\"function\">transfer<"),
                "another account's call is decoded on {path}: {text}"
            );
        }
    }
}
