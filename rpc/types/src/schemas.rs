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

/// Returns the name and the one-line description of each chain parameter, in the order of their definition.
pub fn parameter_descriptions() -> impl Iterator<Item = (&'static str, String)> {
    let fields = SCHEMAS.named["Parameters"]["properties"].as_object().into_iter().flatten();
    fields.map(|(name, field)| {
        (name.as_str(), field["description"].as_str().unwrap_or_default().replace('\n', " "))
    })
}
