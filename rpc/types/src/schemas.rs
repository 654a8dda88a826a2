//! The JSON Schemas of all calls, read from the generated file `schemas.json`.

use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The JSON Schemas of the API's requests and responses.
#[derive(Debug, Deserialize)]
pub struct Schemas {
    /// The schemas of each call, by method name.
    pub calls: BTreeMap<String, CallSchemas>,
    /// The schema of an [`Operation`](crate::operations::Operation).
    pub operation: Value,
    /// The schemas that responses refer to as `#/components/schemas/NAME`.
    pub named: Map<String, Value>,
}

/// The JSON Schemas of one call.
#[derive(Debug, Deserialize)]
pub struct CallSchemas {
    /// The schema of the object of named parameters.
    pub params: Value,
    /// The schema of the response.
    pub answer: Value,
}

/// The schemas of this release. They are parsed at their first use.
#[expect(clippy::expect_used, reason = "the file is generated, and every test of the API parses it")]
pub static SCHEMAS: LazyLock<Schemas> =
    LazyLock::new(|| serde_json::from_str(include_str!("../schemas.json")).expect("schemas.json is valid"));

/// Converts a URL parameter to a number or boolean if the schema expects one and the text parses. Otherwise
/// it stays a string.
#[must_use]
pub fn typed_value(schema: Option<&Value>, text: String) -> Value {
    let wants = |kind: &str| match schema.and_then(|schema| schema.get("type")) {
        Some(Value::String(only)) => only == kind,
        Some(Value::Array(kinds)) => kinds.iter().any(|one| one == kind),
        _ => false,
    };
    let number = text.parse::<u64>().ok().filter(|_| wants("integer")).map(Value::from);
    let truth = text.parse::<bool>().ok().filter(|_| wants("boolean")).map(Value::from);
    number.or(truth).unwrap_or(Value::String(text))
}

/// Converts the text of a method's parameter to a number or a Boolean if its schema says so, as REST does with a URL.
#[must_use]
pub fn typed_parameter(method: &str, name: &str, text: &str) -> Value {
    let schema = SCHEMAS.calls.get(method).and_then(|call| call.params.get("properties")?.get(name));
    typed_value(schema, text.to_owned())
}

/// Returns the name and the one-line description of each chain parameter, in the order of their definition.
pub fn parameter_descriptions() -> impl Iterator<Item = (&'static str, String)> {
    let fields = SCHEMAS.named["Parameters"]["properties"].as_object().into_iter().flatten();
    fields.map(|(name, field)| {
        (name.as_str(), field["description"].as_str().unwrap_or_default().replace('\n', " "))
    })
}
