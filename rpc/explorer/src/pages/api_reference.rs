//! The API reference page, `/explorer/api`.
//!
//! It lists every call with its parameters and the schema of its answer. It is rendered once, at startup.

use crate::components::layout::{self, text as column};
use crate::config::CallDescription;
use maud::{Markup, html};
use serde_json::{Map, Value};

/// The page.
pub(crate) fn render(calls: &[CallDescription], schemas: &Map<String, Value>) -> String {
    let content = html! {
        h1 { "API" }
        p {
            "JSON-RPC 2.0 at " code { "/" } ", the same as REST. For programs: "
            a href="/v1/openapi.json" { "OpenAPI" } ", and OpenRPC by the method " code { "rpc.discover" } "."
        }
        @for entry in calls { (call(entry)) }
        h2 { "Parts of the answers" }
        @for (name, schema) in schemas { (schema_of(name, schema)) }
    };
    layout::page("API", &content).into_string()
}

fn call(entry: &CallDescription) -> Markup {
    html! {
        h2 id=(entry.method) { (entry.method) }
        p { (text(&entry.params, "description")) }
        p { code { (if entry.posted { "POST" } else { "GET" }) " /v1" (entry.path) } }
        @if parameters(entry).next().is_some() {
            (layout::table("", [column("Parameter"), column("What")], parameters(entry).map(|(name, schema)| [
                html! { code { (name) } @if !is_required(entry, name) { " (may be left out)" } },
                html! { (text(schema, "description")) },
            ])))
        }
        (schema_of("Answer", &entry.answer))
    }
}

/// Returns the name and schema of each parameter, in the order of the call.
fn parameters(entry: &CallDescription) -> impl Iterator<Item = (&String, &Value)> {
    entry.params.get("properties").and_then(Value::as_object).into_iter().flatten()
}

fn is_required(entry: &CallDescription, name: &str) -> bool {
    let required = entry.params.get("required").and_then(Value::as_array);
    required.is_some_and(|required| required.iter().any(|one| one == name))
}

fn schema_of(name: &str, schema: &Value) -> Markup {
    html! { details { summary { (name) } pre { (serde_json::to_string_pretty(schema).unwrap_or_default()) } } }
}

fn text<'a>(schema: &'a Value, name: &str) -> &'a str {
    schema.get(name).and_then(Value::as_str).unwrap_or_default()
}
