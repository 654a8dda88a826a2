//! The documents that describe the API, made from the table of calls: OpenRPC 1.3 for JSON-RPC, OpenAPI 3.1 for REST.

use crate::errors::ErrorKind;
use crate::methods_and_routes::{Calls, Entry};
use crate::permission::Scope;
use schemars::Schema;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Map, Value, json};
use std::fmt::Write;

/// The documents.
#[derive(Debug)]
pub(crate) struct Documents {
    pub(crate) open_rpc: Box<RawValue>,
    pub(crate) open_api: Box<RawValue>,
}

impl Documents {
    /// # Errors
    /// None that is known: the documents are JSON.
    pub(crate) fn new(calls: &Calls, version: &str) -> Result<Self, serde_json::Error> {
        Ok(Self {
            open_rpc: to_raw_value(&open_rpc(calls, version))?,
            open_api: to_raw_value(&open_api(calls, version))?,
        })
    }
}

fn info(version: &str, license: Value) -> Value {
    json!({
        "title": "Quorate node",
        "version": version,
        "license": license,
        "description": "Heights are numbers, amounts decimal strings, hashes and keys lower-case hex. Answers that \
                        can be proven are, with prove=true; those that say \"trust\": \"node\" cannot."
    })
}

fn description(schema: &Schema) -> String {
    let text = schema.get("description").and_then(Value::as_str).unwrap_or_default();
    text.replace('\n', " ")
}

fn error_schema() -> Value {
    let reasons: Vec<_> = ErrorKind::ALL.iter().map(|kind| kind.reason()).collect();
    json!({
        "type": "object",
        "required": ["error"],
        "properties": { "error": {
            "type": "object",
            "required": ["code", "message", "data"],
            "properties": {
                "code": { "type": "integer" },
                "message": { "type": "string", "description": "For people; may change." },
                "data": {
                    "type": "object",
                    "required": ["reason"],
                    "properties": { "reason": { "type": "string", "enum": reasons } }
                }
            }
        } }
    })
}

fn open_rpc(calls: &Calls, version: &str) -> Value {
    let method = |entry: &Entry| {
        let param = |(name, schema): (&String, &Value)| json!({ "name": name, "required": entry.is_required(name), "schema": schema });
        json!({
            "name": entry.method,
            "summary": description(&entry.params),
            "paramStructure": "either",
            "params": entry.parameters().map(param).collect::<Vec<_>>(),
            "result": { "name": "result", "schema": entry.answer }
        })
    };
    let methods: Vec<_> = calls.entries.values().map(|entry| method(entry)).collect();
    json!({
        "openrpc": "1.3.2",
        "info": info(version, json!({ "name": "Apache-2.0", "url": "https://www.apache.org/licenses/LICENSE-2.0" })),
        "methods": methods,
        "components": { "schemas": calls.schemas }
    })
}

fn responses(content: &Value) -> Value {
    let failed = json!({
        "description": "An error; docs/ERRORS.md has the table.",
        "content": { "application/json": { "schema": { "$ref": "#/components/schemas/ErrorBody" } } }
    });
    json!({ "200": { "description": "Done.", "content": content }, "default": failed })
}

fn operation(entry: &Entry) -> Value {
    let in_path = |name: &str| entry.path.contains(&format!("{{{name}}}"));
    let mut operation = json!({
        "operationId": entry.method,
        "summary": description(&entry.params),
        "tags": [if entry.scope == Scope::Submit { "submit" } else { "read" }],
        "responses": responses(&json!({ "application/json": { "schema": entry.answer } }))
    });
    if entry.posted {
        let bytes = json!({ "schema": { "type": "string", "format": "binary" } });
        operation["requestBody"] = json!({
            "required": true,
            "description": "JSON, or the bytes themselves of the one parameter.",
            "content": { "application/json": { "schema": entry.params }, "application/octet-stream": bytes }
        });
    } else {
        let parameter = |(name, schema): (&String, &Value)| {
            json!({
                "name": name,
                "in": if in_path(name) { "path" } else { "query" },
                "required": in_path(name) || entry.is_required(name),
                "description": schema.get("description").cloned().unwrap_or_else(|| json!("")),
                "schema": schema
            })
        };
        operation["parameters"] = entry.parameters().map(parameter).collect();
    }
    operation
}

/// What is not made from the table: bodies that are no JSON, and the stream of events.
fn by_hand(paths: &mut Map<String, Value>) {
    let query = |name: &str, required: bool, schema: Value, what: &str| json!({ "name": name, "in": "query", "required": required, "schema": schema, "description": what });
    let bytes = json!({ "application/octet-stream": { "schema": { "type": "string", "format": "binary" } } });
    let height = json!({ "type": "integer", "minimum": 1 });
    let mut many = responses(&json!({ "application/json": { "schema": {
        "type": "object",
        "required": ["taken", "refused"],
        "properties": { "taken": { "type": "integer" }, "refused": { "type": "array" } }
    } } }));
    if let Some(many) = many.as_object_mut()
        && let Some(done) = many.remove("200")
    {
        many.insert("202".to_owned(), done);
    }
    paths.insert(
        "/v1/transactions/batch".to_owned(),
        json!({ "post": {
        "operationId": "broadcast_many", "tags": ["submit"],
        "summary": "Hands over many transactions: a borsh list of their bytes.",
        "requestBody": { "required": true, "content": bytes }, "responses": many
    } }),
    );
    paths.insert("/v1/outcomes".to_owned(), json!({ "get": {
        "operationId": "outcomes", "tags": ["read"],
        "summary": "What became of all transactions from a height on: a borsh list of blocks.",
        "parameters": [
            query("from", true, height, "The first height."),
            query("wait_ms", false, json!({ "type": "integer", "minimum": 0, "maximum": 10_000 }), "How long to wait for it."),
        ],
        "responses": responses(&bytes)
    } }));
    paths.insert("/v1/events".to_owned(), json!({ "get": {
        "operationId": "events", "tags": ["read"],
        "summary": "Server-sent events of what is committed. Each has its cursor as id; who comes back goes on after it.",
        "parameters": [
            query("query", false, json!({ "type": "string" }), "Conditions, as in tx_search."),
            query("since", false, json!({ "type": "string", "pattern": "^[0-9]{1,19}(\\.[0-9]{1,9})?$" }), "The last cursor seen; 0 is the beginning; left out: from now on."),
        ],
        "responses": responses(&json!({ "text/event-stream": { "schema": { "type": "string" } } }))
    } }));
}

fn open_api(calls: &Calls, version: &str) -> Value {
    let mut paths = Map::new();
    for entry in calls.entries.values() {
        let path = paths.entry(format!("/v1{}", entry.path)).or_insert_with(|| json!({}));
        path[if entry.posted { "post" } else { "get" }] = operation(entry);
    }
    by_hand(&mut paths);
    let mut schemas = calls.schemas.clone();
    schemas.insert("ErrorBody".to_owned(), error_schema());
    let token = json!({ "type": "http", "scheme": "bearer", "description": "Where the node wants tokens." });
    json!({
        "openapi": "3.1.0",
        "info": info(version, json!({ "name": "Apache-2.0", "identifier": "Apache-2.0" })),
        "servers": [{ "url": "/" }],
        "paths": paths,
        "components": { "schemas": schemas, "securitySchemes": { "token": token } },
        "security": [{}, { "token": [] }]
    })
}

/// The table of all calls in Markdown, as in `docs/API.md`.
#[must_use]
pub fn call_table() -> String {
    let mut table = String::from("| method | parameters | REST | what |\n| --- | --- | --- | --- |\n");
    for entry in Calls::new().entries.values() {
        let parameter = |(name, _): (&String, &Value)| {
            if entry.is_required(name) { format!("`{name}`") } else { format!("`{name}`?") }
        };
        let parameters: Vec<_> = entry.parameters().map(parameter).collect();
        let (verb, what) = (if entry.posted { "POST" } else { "GET" }, description(&entry.params));
        // Writing into a String cannot fail.
        let _ = writeln!(
            table,
            "| `{}` | {} | `{verb} /v1{}` | {what} |",
            entry.method,
            parameters.join(" "),
            entry.path
        );
    }
    table
}
