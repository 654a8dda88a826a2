//! The API reference page, `/explorer/api`.
//!
//! It lists every call with its parameters and the schema of its answer. Its content is rendered once, at startup.

use crate::components::layout::{self, text as column};
use crate::config::CallDescription;
use maud::{Html, html};
use serde_json::{Map, Value};

/// Renders the page's content, without the navigation.
pub(crate) fn render(calls: &[CallDescription], schemas: &Map<String, Value>) -> Html {
    html! {
        h1 { "API" }
        p {
            "You can call each method through JSON-RPC 2.0 at " code { "/" } " or through its REST path. To generate a "
            "client, use the " a href="/v1/openapi.json" { "OpenAPI document" } " or the OpenRPC document that the method "
            code { "rpc.discover" } " returns."
        }
        @for entry in calls { (call(entry)) }
        h2 { "Types used in responses" }
        @for (name, schema) in schemas { (schema_of(name, schema)) }
    }
}

fn call(entry: &CallDescription) -> Html {
    html! {
        h2 id=(entry.method) { (entry.method) }
        p { (text(&entry.params, "description")) }
        p { code { (if entry.posted { "POST" } else { "GET" }) " /v1" (entry.path) } }
        @if parameters(entry).next().is_some() {
            (layout::table("", [column("Parameter"), column("Description")], parameters(entry).map(|(name, schema)| [
                html! { code { (name) } @if !is_required(entry, name) { " (optional)" } },
                html! { (text(schema, "description")) },
            ])))
        }
        (schema_of("Response schema", &entry.answer))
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

fn schema_of(name: &str, schema: &Value) -> Html {
    html! { details { summary { (name) } pre { (serde_json::to_string_pretty(schema).unwrap_or_default()) } } }
}

fn text<'a>(schema: &'a Value, name: &str) -> &'a str {
    schema.get(name).and_then(Value::as_str).unwrap_or_default()
}
