//! The API reference page, `/explorer/api`.
//!
//! It lists every call with its parameters and the schema of its answer. Its content is rendered once, at startup.

use crate::components::layout::{self, text as column};
use maud::{Html, html};
use quorate_rpc::{CallEntry, Calls};
use quorate_rpc_types::schemas::SCHEMAS;
use serde_json::Value;

/// Renders the page's content, without the navigation.
pub(crate) fn render(calls: &Calls) -> Html {
    html! {
        h1 { "API" }
        p {
            "You can call each method through JSON-RPC 2.0 at " code { "/" } " or through its REST path. To generate a "
            "client, use the " a href="/v1/openapi.json" { "OpenAPI document" } " or the OpenRPC document that the method "
            code { "rpc.discover" } " returns."
        }
        @for entry in calls.entries.values() { (call(entry)) }
        h2 { "Types used in responses" }
        @for (name, schema) in &SCHEMAS.named { (schema_of(name, schema)) }
    }
}

fn call(entry: &CallEntry) -> Html {
    html! {
        h2 id=(entry.method) { (entry.method) }
        p { (text(&entry.schemas.params, "description")) }
        p { code { (if entry.posted { "POST" } else { "GET" }) " /v1" (entry.path) } }
        @if entry.parameters().next().is_some() {
            (layout::table("", [column("Parameter"), column("Description")], entry.parameters().map(|(name, schema)| [
                html! { code { (name) } @if !entry.is_required(name) { " (optional)" } },
                html! { (text(schema, "description")) },
            ])))
        }
        (schema_of("Response schema", &entry.schemas.answer))
    }
}

fn schema_of(name: &str, schema: &Value) -> Html {
    html! { details { summary { (name) } pre { (serde_json::to_string_pretty(schema).unwrap_or_default()) } } }
}

fn text<'a>(schema: &'a Value, name: &str) -> &'a str {
    schema.get(name).and_then(Value::as_str).unwrap_or_default()
}
