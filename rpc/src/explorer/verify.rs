//! Proofs to keep, and their verification on the visitor's machine, by the code that the node itself uses.
//!
//! A page that the node under suspicion serves proves nothing, so there is the same page as one file to keep.

use super::assets::{Asset, MODULE, STYLE, VERIFIER, VERIFY};
use super::{POLICY, PageError, layout};
use crate::api::Api;
use crate::calls::{Calls, Params};
use crate::errors::ApiError;
use crate::rest::{Segment, named};
use axum::extract::RawQuery;
use axum::http::{HeaderName, header};
use axum::response::{IntoResponse, Response};
use base64::prelude::{BASE64_STANDARD, Engine};
use maud::{DOCTYPE, Markup, PreEscaped, html};
use quorate_rpc_types::block::{HeaderAt, Light, Tx};
use quorate_rpc_types::{At, RpcError, SavedProof};
use serde_json::{Value, json};
use std::sync::{Arc, LazyLock};

/// The ways to an answer's proof.
pub(super) fn links(method: &str, query: &str) -> Markup {
    let proof = format!("/explorer/proofs/{method}?{query}");
    let verify = serde_urlencoded::to_string([("proof", &proof)]).unwrap_or_default();
    html! {
        a href=(proof) download={ "quorate-" (method) ".json" } { "Proof" }
        a href={ "/explorer/verify?" (verify) } { "Verify" }
    }
}

/// `GET /explorer/proofs/{method}?…`: the answer to a call, with all that is needed to verify it but the genesis document.
pub(super) async fn proof(
    api: Api,
    calls: Arc<Calls>,
    Segment(method): Segment,
    RawQuery(query): RawQuery,
) -> Result<Response, PageError> {
    let entry = calls.entries.get(method.as_str()).ok_or_else(|| ApiError::UnknownMethod(method.clone()))?;
    let mut params = named(entry, std::iter::empty(), query.as_deref().unwrap_or_default())?;
    params.insert("prove".to_owned(), Value::Bool(true));
    let answer = match entry.run(api.clone(), Params::Named(params.clone())).await {
        Ok(answer) => Ok(json!(answer)),
        Err(error) => Err(refusal(error)?),
    };
    let mut saved = SavedProof::new(&method, Value::Object(params), answer);
    if let Some((folder, file)) = saved.file() {
        // Says so if the block is pruned, where a search would find nothing.
        api.clone().header(HeaderAt { height: At::Height(file.written), prove: false }).await?;
        let found = api.clone().tx_search(file.search()).await?;
        let missing = || ApiError::NotFound {
            what: "transaction that wrote the file".to_owned(),
            height: file.written,
            proof: None,
        };
        let id = file.written_by(folder, &found.transactions).ok_or_else(missing)?;
        saved.add_writer(*api.clone().transaction(Tx { id, prove: true }).await?.proof.ok_or_else(missing)?);
    }
    while let Some(from) = saved.lacks_end_of() {
        let ends = api.clone().light(Light { from }).await?.ends;
        if ends.is_empty() {
            break;
        }
        saved.add_ends(ends);
    }
    Ok(attachment(&format!("quorate-{method}.json"), "application/json", json!(saved).to_string()))
}

/// That there is no such thing can be proven, too.
fn refusal(error: ApiError) -> Result<RpcError, ApiError> {
    let said = serde_json::from_value::<RpcError>(json!(error.object()));
    said.ok().filter(|said| said.proof().is_some()).ok_or(error)
}

fn attachment(name: &str, kind: &'static str, content: String) -> Response {
    let headers = [
        (header::CONTENT_TYPE, kind.to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")),
    ];
    (headers, content).into_response()
}

/// The page, which may run WebAssembly beside the node's own scripts.
pub(super) async fn page() -> impl IntoResponse {
    let policy = POLICY.replace("script-src 'self'", "script-src 'self' 'wasm-unsafe-eval'");
    let content = html! {
        h1 { "Verify" }
        p {
            "Your browser checks a proof against the genesis document that you trust, by the code that the nodes use. "
            strong { "But this page comes from the node that you ask." }
            " Who does not trust it keeps the verifier as a file, from somebody they do trust, and opens it from their "
            "own disk: " a href="/explorer/verifier.html" download="quorate-verifier.html" { "one file, to keep" }
            ". The program has it as well: " code { "quorate proof verify" } "."
        }
        noscript { p.badge.warn { "⚠ This page needs scripts. " code { "quorate proof verify" } " does the same without." } }
        (form())
        script src=(VERIFIER.path()) defer {}
        script src=(VERIFY.path()) defer data-verifier=(MODULE.path()) {}
    };
    (
        [(header::CONTENT_SECURITY_POLICY, policy)] as [(HeaderName, String); 1],
        layout::page("Verify", &content),
    )
}

/// What both pages share.
fn form() -> Markup {
    html! {
        form.fields #verify {
            label for="genesis" { "Genesis document, which you trust" }
            input #genesis type="file" accept=".json,application/json";
            p.note #pinned role="status" { "None is pinned." }
            label for="epoch" { "A recent epoch, as a member read it out to you (optional)" }
            input #epoch type="text" placeholder="EPOCH:HASH" autocomplete="off" spellcheck="false";
            p.note #known role="status" {}
            button #forget type="button" hidden { "Forget these validators" }
            label for="proof" { "Proof, or evidence of a fork" }
            input #proof type="file" accept=".json,.proof,application/json";
        }
        div #verdict role="status" {}
        pre #value hidden tabindex="0" aria-label="What is proven" {}
    }
}

/// The page as one file that needs nothing else.
pub(super) async fn standalone() -> Response {
    static FILE: LazyLock<String> = LazyLock::new(file);
    attachment("quorate-verifier.html", "text/html; charset=utf-8", FILE.clone())
}

fn file() -> String {
    let inline = |asset: &Asset| PreEscaped(String::from_utf8_lossy(asset.content).into_owned());
    let module = PreEscaped(format!("const quorateModule = \"{}\";", BASE64_STANDARD.encode(MODULE.content)));
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { "Quorate verifier" }
                link rel="icon" href="data:,";
                style { (inline(&STYLE)) }
            }
            body { main {
                h1 { "Quorate verifier" }
                p { "Checks a proof of what is in a ledger against the genesis document that you trust. Nothing leaves this computer." }
                (form())
                script { (module) }
                script { (inline(&VERIFIER)) }
                script { (inline(&VERIFY)) }
            } }
        }
    };
    page.into_string()
}
