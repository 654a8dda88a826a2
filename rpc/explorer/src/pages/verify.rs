//! Proof downloads, `/explorer/proofs/{method}`, and the page that verifies them in the browser, `/explorer/verify`.
//!
//! A dishonest node could also serve a dishonest verifier. `/explorer/verifier.html` therefore offers the verifier as a
//! single file, which users can obtain from a node that they trust and open from their own disk.

use crate::components::layout;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::Segment;
use crate::filters::Filters;
use crate::security_headers::POLICY;
use crate::static_files::{Asset, MODULE, STYLE, VERIFIER, VERIFY};
use axum::extract::RawQuery;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use base64::prelude::{BASE64_STANDARD, Engine};
use maud::{DOCTYPE, Html, html};
use quorate_rpc::build_saved_proof;
use quorate_rpc_types::statement::{StatementOf, split_time};
use quorate_rpc_types::{ALLOW_OTHER_PAYMENTS, Call, SavedProof};
use serde::Deserialize;
use serde_json::{Value, json};
use std::iter::once;
use std::sync::LazyLock;

/// Returns the URL that downloads the proof of a call, and the URL of the page that verifies that proof.
pub(crate) fn urls(method: &str, query: &str) -> (String, String) {
    let proof = format!("/explorer/proofs/{method}?{query}");
    let verify = serde_urlencoded::to_string([("proof", &proof)]).unwrap_or_default();
    (proof, format!("/explorer/verify?{verify}"))
}

/// Returns the [`urls`] of an account statement. Its proof can reveal other accounts' payments in the same
/// transactions. The second URL allows that without asking, because verifying in the browser saves no file.
pub(crate) fn statement_urls(filters: &Filters) -> (String, String) {
    let (proof, _) = urls(StatementOf::METHOD, &filters.query_string());
    let (_, verify) =
        urls(StatementOf::METHOD, &filters.clone().with(ALLOW_OTHER_PAYMENTS, true).query_string());
    (proof, verify)
}

/// Links to the proof of a call and to its verification.
pub(crate) fn links(method: &str, query: &str) -> Html {
    let (proof, verify) = urls(method, query);
    html! {
        a href=(proof) { "Proof" }
        a href=(verify) { "Verify" }
    }
}

/// Renders a paragraph that links to an item's JSON at the API path `json`, and to its proof.
pub(crate) fn json_and_proof(json: &str, method: &str, query: &str) -> Html {
    html! { p.neighbours { a href=(json) { "JSON" } (links(method, query)) } }
}

/// Serves `GET /explorer/proofs/{method}?…`, a proof file with a call's response and everything needed to
/// verify it except the genesis document.
pub(crate) async fn proof(
    explorer: Explorer,
    Segment(method): Segment,
    RawQuery(query): RawQuery,
) -> Result<Response> {
    let query = query.unwrap_or_default();
    let saved = build_saved_proof(&explorer.api, &explorer.calls, &method, &query).await;
    let saved = match saved.map_err(ExplorerError::from) {
        Ok(saved) => saved,
        Err(error) => return statement_parts(&query, &error).ok_or(error),
    };
    let filters: Filters = serde_urlencoded::from_str(&query).unwrap_or_default();
    let choice = json!({ ALLOW_OTHER_PAYMENTS: filters.get(ALLOW_OTHER_PAYMENTS) == Some("true") });
    if saved.check_other_payments(&choice).is_err() {
        return Ok(other_payments(filters));
    }
    Ok(attachment(&file_name(&saved), "application/json", json!(saved).to_string()))
}

/// Asks before the download of a statement's proof that reveals payments between other accounts.
fn other_payments(filters: Filters) -> Response {
    let (proof, _) = statement_urls(&filters.with(ALLOW_OTHER_PAYMENTS, true));
    let content = html! {
        h1 { "This proof reveals other accounts' payments" }
        p {
            "A proof contains whole transactions, and some of these also pay other accounts, as a payroll does. Everybody "
            "who gets the file can read those payments."
        }
        p.neighbours { a href=(proof) { "Download it with the other payments" } }
    };
    (StatusCode::CONFLICT, layout::page("Other accounts' payments", &content)).into_response()
}

/// Offers the two parts of a statement that is too large for one proof. Returns `None` for any other error.
fn statement_parts(query: &str, error: &ExplorerError) -> Option<Response> {
    let ExplorerError::BadParameters(message) = error else { return None };
    let time = split_time(message, None, None)?;
    let filters: Filters = serde_urlencoded::from_str(query).ok()?;
    let part = |name: &str, bound| {
        let (proof, verify) = statement_urls(&filters.clone().with(bound, time));
        html! {
            h2 { (name) " " (time) }
            p.neighbours { a href=(proof) { "JSON with proofs" } a href=(verify) { "Verify in the browser" } }
        }
    };
    let content = html! {
        h1 { "This statement is proven in parts" }
        p {
            "The statement is too large for one proof. Download or verify both parts, of which the second starts with the "
            "closing balance of the first. A part that is still too large is split again. "
            code { "quorate statement --proof FILE" } " saves all parts at once."
        }
        (part("Before", "to"))
        (part("From", "from"))
    };
    Some((error.status(), layout::page("Statement in parts", &content)).into_response())
}

/// Names a proof file after what it proves, so that two downloads have different names.
fn file_name(saved: &SavedProof) -> String {
    if saved.method == StatementOf::METHOD
        && let Ok(call) = StatementOf::deserialize(&saved.params)
    {
        let stem = call.file_stem(saved.result()["symbol"].as_str().unwrap_or_default());
        return format!("{stem}-proof.json");
    }
    let params = saved.params.as_object().into_iter().flatten().filter(|(name, _)| *name != "prove");
    let start =
        |value: &Value| value.to_string().chars().filter(char::is_ascii_alphanumeric).take(16).collect();
    let parts: Vec<String> =
        once(saved.method.clone()).chain(params.map(|(_, value)| start(value))).collect();
    format!("quorate-{}.json", parts.join("-"))
}

fn attachment(name: &str, kind: &'static str, content: String) -> Response {
    let headers = [
        (header::CONTENT_TYPE, kind.to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")),
    ];
    (headers, content).into_response()
}

/// Serves the verification page, whose content security policy also allows WebAssembly.
pub(crate) async fn page(explorer: Explorer) -> impl IntoResponse {
    let policy = POLICY.replace("script-src 'self'", "script-src 'self' 'wasm-unsafe-eval'");
    let content = html! {
        h1 { "Verify" }
        p {
            "This page verifies a Merkle proof, an account statement or a disclosure in your browser against a genesis document that you trust. It runs the same "
            "verification code as the nodes. "
            strong { "The page comes from the node that you are checking, so a dishonest node could falsify the result." }
            " If you do not trust this node, get the "
            a href="/explorer/verifier.html" download="quorate-verifier.html" { "single-file verifier" }
            " from someone you trust and open it from your own disk, or run " code { "quorate proof verify" } "."
        }
        noscript { p.badge.warn { "⚠ This page needs JavaScript. Enable it, or run " code { "quorate proof verify" } " instead." } }
        (form())
        script src=(VERIFIER.path()) defer {}
        script src=(VERIFY.path()) defer data-verifier=(MODULE.path()) data-chain=(explorer.reader().chain()) {}
    };
    ([(header::CONTENT_SECURITY_POLICY, policy)], layout::page("Verify", &content))
}

/// Renders the verification form that the explorer's page and the standalone verifier share.
fn form() -> Html {
    html! {
        form.fields #verify {
            label for="genesis" { "Trusted genesis document" }
            input #genesis type="file" accept=".json,application/json";
            p.note #pinned role="status" { "No genesis document is selected." }
            label for="epoch" { "Trusted checkpoint, obtained from a member that you trust (optional)" }
            input #epoch type="text" placeholder="EPOCH:HASH" autocomplete="off" spellcheck="false";
            p.note #known role="status" {}
            button #forget type="button" hidden { "Forget the verified validator sets" }
            label for="proof" { "Proof file, statement with proofs, disclosure or fork evidence file" }
            input #proof type="file" accept=".json,.proof,application/json";
            div.fields #solidity hidden {
                label for="layout" { "Storage layout of the contract, from a source that you trust (not needed for a linked asset)" }
                input #layout type="file" accept=".json,application/json";
                p.note #layout-name {}
                label for="variable" { "Variable and keys (optional if the proof file names them)" }
                input #variable type="text" placeholder="balances[0x…]" autocomplete="off" spellcheck="false";
            }
            div.fields #units hidden {
                label for="asset" { "Proof file of an asset, which gives its amounts their symbol and decimals (optional)" }
                input #asset type="file" accept=".json,.proof,application/json";
            }
        }
        div #verdict role="status" {}
        section #facts hidden aria-label="Proven facts" {}
        section #statement hidden aria-label="Verified statement" {}
        section #contract hidden aria-label="Verified contract data" {}
        details #raw hidden { summary { "Raw result" } pre #value {} }
    }
}

/// Serves the verifier as a single self-contained HTML file.
pub(crate) async fn standalone() -> Response {
    static FILE: LazyLock<String> = LazyLock::new(file);
    attachment("quorate-verifier.html", "text/html; charset=utf-8", FILE.clone())
}

fn file() -> String {
    let inline =
        |asset: &Asset| Html::from_already_escaped(String::from_utf8_lossy(asset.content).into_owned());
    let module = Html::from_already_escaped(format!(
        "const quorateModule = \"{}\";",
        BASE64_STANDARD.encode(MODULE.content)
    ));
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
                p {
                    "This page verifies a Merkle proof of Quorate ledger data against a genesis document that you trust. "
                    "It works offline, and no data leaves this computer."
                }
                (form())
                script { (module) }
                script { (inline(&VERIFIER)) }
                script { (inline(&VERIFY)) }
            } }
        }
    };
    page.into_string()
}
