//! Generates the API's specifications from the table of calls: OpenRPC 1.3 for JSON-RPC, and OpenAPI 3.1 for
//! REST.

use crate::errors::ErrorKind;
use crate::route_table::{CallEntry, Calls};
use crate::schemas::{for_generators, named_schemas, reference, simplify, type_name};
use quorate_access::Scope;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Map, Value, json};
use std::fmt::Write;

/// The OpenRPC and OpenAPI documents that the node serves.
#[derive(Debug)]
pub(crate) struct Documents {
    pub(crate) open_rpc: Box<RawValue>,
    pub(crate) open_api: Box<RawValue>,
}

impl Documents {
    /// # Errors
    /// Fails only if a document cannot be serialized as JSON, which is not expected.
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
        "description": "The API of a Quorate blockchain node. Heights are numbers, amounts are decimal \
                        strings, and hashes and keys are lower-case hexadecimal strings. Methods with the \
                        parameter `prove` can return a proof of their response. Responses marked with \
                        `\"trust\": \"node\"` have no proof, so you must trust the node."
    })
}

fn description(schema: &Value) -> String {
    let text = schema.get("description").and_then(Value::as_str).unwrap_or_default();
    text.replace('\n', " ")
}

/// Returns the schemas of errors and of the responses that the table of calls does not describe.
fn other_schemas() -> Value {
    let reasons: Vec<_> = ErrorKind::ALL.iter().map(|kind| kind.reason()).collect();
    let object = |description: &str, properties: Value| {
        let required: Vec<_> = properties.as_object().into_iter().flat_map(Map::keys).collect();
        json!({ "description": description, "type": "object", "required": required, "properties": properties })
    };
    let mut data = object(
        "The error's stable name, and details that depend on it.",
        json!({ "reason": reference("ErrorReason") }),
    );
    data["additionalProperties"] = json!(true);
    let message = "A description for people. Do not match on it, because it may change.";
    json!({
        "ErrorBody": object("The body of an error response.", json!({ "error": reference("ErrorObject") })),
        "ErrorObject": object("An error that the node reports.", json!({
            "code": { "type": "integer", "format": "int32" },
            "message": { "type": "string", "description": message },
            "data": reference("ErrorData")
        })),
        "ErrorData": data,
        "ErrorReason": { "description": "The stable name of an error.", "type": "string", "enum": reasons },
        "BatchView": object("The result of submitting a batch of transactions.", json!({
            "taken": { "type": "integer", "format": "int32" },
            "refused": { "type": "array", "items": reference("RefusedView") }
        })),
        "RefusedView": object("A rejected transaction of a batch, with its index in the request.", json!({
            "index": { "type": "integer", "format": "int32" },
            "error": reference("ErrorObject")
        })),
        "GenesisDocument": { "description": "The chain's genesis document.", "type": "object", "additionalProperties": true }
    })
}

fn open_rpc(calls: &Calls, version: &str) -> Value {
    let method = |entry: &CallEntry| {
        let param = |(name, schema): (&String, &Value)| json!({ "name": name, "required": entry.is_required(name), "schema": schema });
        json!({
            "name": entry.method,
            "summary": description(&entry.schemas.params),
            "paramStructure": "either",
            "params": entry.parameters().map(param).collect::<Vec<_>>(),
            "result": { "name": "result", "schema": entry.schemas.answer }
        })
    };
    let methods: Vec<_> = calls.entries.values().map(|entry| method(entry)).collect();
    json!({
        "openrpc": "1.3.2",
        "info": info(version, json!({ "name": "Apache-2.0", "url": "https://www.apache.org/licenses/LICENSE-2.0" })),
        "methods": methods,
        "components": { "schemas": named_schemas() }
    })
}

fn responses(content: &Value) -> Value {
    let failed = json!({
        "description": "The request failed. The manual lists all error codes in docs/reference/errors.md.",
        "content": { "application/json": { "schema": { "$ref": "#/components/schemas/ErrorBody" } } }
    });
    json!({ "200": { "description": "The request succeeded.", "content": content }, "default": failed })
}

/// Describes a call. The schema of a request body is added to `schemas`.
fn operation(entry: &CallEntry, schemas: &mut Map<String, Value>) -> Value {
    let in_path = |name: &str| entry.path.contains(&format!("{{{name}}}"));
    let answer =
        if entry.method == "genesis" { reference("GenesisDocument") } else { json!(entry.schemas.answer) };
    let mut operation = json!({
        "operationId": entry.method,
        "summary": description(&entry.schemas.params),
        "tags": [if entry.scope == Scope::Submit { "submit" } else { "read" }],
        "responses": responses(&json!({ "application/json": { "schema": answer } }))
    });
    if entry.posted {
        let name = type_name(entry.method) + "Request";
        // Generators fail at a second media type, so the raw form is only mentioned.
        operation["requestBody"] = json!({
            "required": true,
            "description": "The parameters as a JSON object. If only a hexadecimal first parameter is needed, you can \
                            instead send its raw bytes as `application/octet-stream`.",
            "content": { "application/json": { "schema": reference(&name) } }
        });
        let mut request = json!(entry.schemas.params);
        if let Some(signatures) = request.pointer_mut("/properties/signatures/items") {
            schemas
                .insert("KeySignature".to_owned(), std::mem::replace(signatures, reference("KeySignature")));
        }
        schemas.insert(name, request);
        if entry.scope == Scope::Private {
            operation["tags"] = json!(["private"]);
            operation["security"] = json!([{ "token": [] }]);
            operation["requestBody"]["description"] = json!("The parameters as a JSON object.");
        }
    } else {
        let parameter = |(name, schema): (&String, &Value)| {
            let mut schema = schema.clone();
            simplify(&mut schema);
            // A URL has no null, so an optional parameter is simply left out.
            if let Some(kind) = schema["type"].get(0).cloned() {
                schema["type"] = kind;
            }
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

/// Describes the routes that are not in the table of calls, which are those with binary bodies and the event
/// stream.
fn add_other_routes(paths: &mut Value) {
    let query = |name: &str, required: bool, schema: Value, what: &str| json!({ "name": name, "in": "query", "required": required, "schema": schema, "description": what });
    let bytes = json!({ "application/octet-stream": { "schema": { "type": "string", "format": "binary" } } });
    let height = json!({ "type": "integer", "format": "int64", "minimum": 1 });
    let usual = responses(&json!({ "application/json": { "schema": reference("BatchView") } }));
    let many = json!({ "default": usual["default"], "202": usual["200"] });
    paths["/v1/transactions/batch"] = json!({ "post": {
        "operationId": "broadcast_many", "tags": ["submit"],
        "summary": "Submits up to 1,000 transactions as a Borsh list of their binary encodings, and \
                    reports which were rejected.",
        "requestBody": { "required": true, "content": bytes }, "responses": many
    } });
    paths["/v1/outcomes"] = json!({ "get": {
        "operationId": "outcomes", "tags": ["read"],
        "summary": "Returns the id and outcome of each transaction in consecutive blocks, as a Borsh list \
                    of blocks.",
        "parameters": [
            query("from", true, height, "The height of the first block to return."),
            query("wait_ms", false, json!({ "type": "integer", "minimum": 0, "maximum": 10_000 }),
                "The maximum time to wait for the first block to be committed, in milliseconds. The list is \
                 empty if it does not arrive in time."),
        ],
        "responses": responses(&bytes)
    } });
    paths["/v1/events"] = json!({ "get": {
        "operationId": "events", "tags": ["read"],
        "summary": "Streams committed transactions or blocks as server-sent events. Each event's id is a \
                    cursor from which you can resume.",
        "parameters": [
            query("query", false, json!({ "type": "string" }),
                "Conditions in the query syntax of `tx_search`. Use `type = block` to receive blocks \
                 instead of transactions."),
            query("since", false, json!({ "type": "string", "pattern": "^[0-9]{1,19}(\\.[0-9]{1,9})?$" }),
                "The cursor of the last event that you processed. Use 0 to start at the first block. By \
                 default, the stream starts with the next commit."),
        ],
        "responses": responses(&json!({ "text/event-stream": { "schema": { "type": "string" } } }))
    } });
}

/// Describes the routes that download a whole account statement. They take the period and account of the
/// method `statement`.
fn add_statement_downloads(paths: &mut Value) {
    let paged = &paths["/v1/accounts/{address}/statement"]["get"]["parameters"];
    let mut parameters = paged.as_array().cloned().unwrap_or_default();
    parameters.retain(|one| ["address", "asset", "from", "to"].iter().any(|name| one["name"] == *name));
    let json = json!({ "get": {
        "operationId": "statement_json", "tags": ["read"],
        "summary": "Streams a whole statement as one JSON document, without proofs.",
        "parameters": parameters,
        "responses": responses(&json!({ "application/json": { "schema": reference("StatementAnswer") } }))
    } });
    parameters.push(json!({
        "name": "decimal_comma", "in": "query", "required": false, "schema": { "type": "boolean" },
        "description": "Whether to write decimal commas, and semicolons between the fields."
    }));
    let csv = json!({ "get": {
        "operationId": "statement_csv", "tags": ["read"],
        "summary": "Streams a whole statement as CSV for spreadsheets.",
        "parameters": parameters,
        "responses": responses(&json!({ "text/csv": { "schema": { "type": "string" } } }))
    } });
    paths["/v1/accounts/{address}/statement.csv"] = csv;
    paths["/v1/accounts/{address}/statement.json"] = json;
}

fn open_api(calls: &Calls, version: &str) -> Value {
    let mut paths = json!({});
    let mut schemas = named_schemas();
    for entry in calls.entries.values() {
        let verb = if entry.posted { "post" } else { "get" };
        paths[format!("/v1{}", entry.path)][verb] = operation(entry, &mut schemas);
    }
    add_other_routes(&mut paths);
    add_statement_downloads(&mut paths);
    schemas.extend(other_schemas().as_object().cloned().unwrap_or_default());
    let schemas = for_generators(schemas);
    let required = "An API token. Private calls always need one, and other calls only if the node's operator has enabled tokens.";
    let token = json!({ "type": "http", "scheme": "bearer", "description": required });
    json!({
        "openapi": "3.1.0",
        "info": info(version, json!({ "name": "Apache-2.0", "identifier": "Apache-2.0" })),
        "servers": [{ "url": "/" }],
        "paths": paths,
        "components": { "schemas": schemas, "securitySchemes": { "token": token } },
        "security": [{}, { "token": [] }]
    })
}

/// Returns the OpenAPI document that a node of the given version serves at `/v1/openapi.json`.
#[must_use]
pub fn openapi_document(version: &str) -> Value {
    open_api(&Calls::new(), version)
}

/// The table of all calls in Markdown, as in `docs/reference/api.md`.
#[must_use]
pub fn call_table() -> String {
    let mut table = String::from("| Method | Parameters | REST | Description |\n| --- | --- | --- | --- |\n");
    for entry in Calls::new().entries.values() {
        let parameter = |(name, _): (&String, &Value)| {
            if entry.is_required(name) { format!("`{name}`") } else { format!("`{name}`?") }
        };
        let parameters: Vec<_> = entry.parameters().map(parameter).collect();
        let verb = if entry.posted { "POST" } else { "GET" };
        let what = description(&entry.schemas.params);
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
