//! Rewrites the derived JSON Schemas into the forms that common client generators support.
//!
//! OpenAPI 3.1 allows all of JSON Schema, but generators need a name for each object, plain enumerations, a discriminator
//! for each union, and the integer formats that they know.

use quorate_rpc_types::schemas::SCHEMAS;
use quorate_rpc_types::steps::{amount_fields, byte_fields, default_fields};
use serde_json::{Map, Value, json};

/// Returns a reference to a named schema.
pub(crate) fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

/// Converts a name such as `put_data` into `PutData`.
pub(crate) fn type_name(name: &str) -> String {
    let capitalise =
        |word: &str| word.get(..1).unwrap_or_default().to_uppercase() + word.get(1..).unwrap_or_default();
    name.split('_').map(capitalise).collect()
}

/// Returns the named schemas that requests and responses refer to.
pub(crate) fn named_schemas() -> Map<String, Value> {
    let mut schemas = SCHEMAS.named.clone();
    schemas.insert("StepInput".to_owned(), step_input(&schemas["Step"], operation_steps()));
    schemas
}

/// Returns the schema of each operation (a call of a built-in contract of protocol version 4) as a type of step.
fn operation_steps() -> Vec<Value> {
    let as_step = |operation: &Value| {
        let mut properties = operation["properties"].clone();
        let is_estimated = properties["type"]["const"] != "call_service";
        let default = if is_estimated { " By default, it is estimated." } else { "" };
        properties["gas"] = json!({
            "description": format!("The gas limit of the `call_contract` step that this becomes.{default}"),
            "type": "integer",
            "format": "uint64",
            "minimum": 0
        });
        let summary = operation["description"].as_str().unwrap_or_default();
        json!({
            "description": format!("{summary} It needs protocol version 4."),
            "type": "object",
            "properties": properties,
            "required": operation["required"]
        })
    };
    SCHEMAS.operation["oneOf"].as_array().into_iter().flatten().map(as_step).collect()
}

/// Derives the schema of a transaction step (instruction) in a request from that of a step in a response, and from
/// [`operation_steps`].
fn step_input(step: &Value, operations: Vec<Value>) -> Value {
    let mut input = step.clone();
    if let Some(variants) = input["oneOf"].as_array_mut() {
        variants.extend(operations);
    }
    input["description"] = json!(
        "A step of a transaction in a request. Each byte field also has a text form, such as `memo_text`."
    );
    for variant in input["oneOf"].as_array_mut().into_iter().flatten() {
        let kind = variant["properties"]["type"]["const"].as_str().unwrap_or_default();
        let mut optional: Vec<String> =
            default_fields(kind).into_iter().map(|(name, _)| name.to_owned()).collect();
        let byte_fields = byte_fields(kind);
        let amount_fields = amount_fields(kind);
        let is_call = kind == "call_contract";
        let Some(fields) = variant["properties"].as_object_mut() else { continue };
        if is_call {
            let description = "The payee of an ERC-20 transfer in `input`, as it was written. If its address has no checksum, \
                               its account must exist.";
            fields.insert("payee".to_owned(), json!({ "type": "string", "description": description }));
        }
        optional.extend(
            fields.iter().filter(|(_, field)| field.get("anyOf").is_some()).map(|(name, _)| name.clone()),
        );
        for name in amount_fields {
            fields.entry(*name).and_modify(|field| *field = written_amount(field));
        }
        for name in byte_fields.filter(|name| fields.contains_key(*name)).collect::<Vec<_>>() {
            let description =
                format!("The field `{name}` as UTF-8 text instead of hexadecimal. Give only one of the two.");
            fields.insert(format!("{name}_text"), json!({ "type": "string", "description": description }));
            optional.push(name.to_owned());
        }
        if let Some(required) = variant["required"].as_array_mut() {
            required.retain(|name| !optional.iter().any(|one| name == one));
        }
    }
    input
}

/// Derives the schema of an amount field in a request, where a unit may follow the number.
fn written_amount(field: &Value) -> Value {
    let description = format!(
        "{} A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`.",
        field["description"].as_str().unwrap_or_default()
    );
    match field.get("anyOf") {
        Some(_) => json!({ "description": description, "anyOf": [{ "type": "string" }, { "type": "null" }] }),
        None => json!({ "description": description, "type": "string" }),
    }
}

/// Rewrites all named schemas, and adds one for each variant of a union.
pub(crate) fn for_generators(mut schemas: Map<String, Value>) -> Map<String, Value> {
    // `Content` gets no type, because only a proof verifier reads it, and that needs the JSON unchanged.
    let content = "The proven data: the string `header`, or an object with one of the fields `state`, `transaction`, \
                   `transactions` and `receipts`. Pass it to a verifier unchanged.";
    schemas.insert("Content".to_owned(), json!({ "description": content }));
    let mut variants = Map::new();
    for (name, schema) in &mut schemas {
        simplify(schema);
        name_variants(name, schema, &mut variants);
        if let Some(example) = example(name) {
            schema["examples"] = json!([example]);
        }
    }
    schemas.extend(variants);
    schemas
}

/// Replaces the variants of a tagged union with references, and adds their schemas to `named`.
fn name_variants(union: &str, schema: &mut Value, named: &mut Map<String, Value>) {
    let Some(variants) = schema.get("oneOf").and_then(Value::as_array) else { return };
    let mut references = Vec::new();
    let mut mapping = Map::new();
    for mut variant in variants.iter().cloned() {
        let tag = variant["properties"]["type"]["enum"][0].as_str().unwrap_or_default().to_owned();
        if let (Some(own), Some(shared)) =
            (variant["properties"].as_object_mut(), schema["properties"].as_object())
        {
            own.extend(shared.clone());
        }
        let name = type_name(&tag) + union;
        mapping.insert(tag, reference(&name)["$ref"].clone());
        references.push(reference(&name));
        named.insert(name, variant);
    }
    *schema = json!({
        "description": schema["description"],
        "oneOf": references,
        "discriminator": { "propertyName": "type", "mapping": mapping }
    });
}

/// Simplifies a schema and all schemas within it.
pub(crate) fn simplify(schema: &mut Value) {
    let Some(keywords) = schema.as_object_mut() else {
        *schema = json!({ "type": "object", "additionalProperties": true });
        return;
    };
    let alternatives = |name: &str| keywords.get(name).and_then(Value::as_array).cloned().unwrap_or_default();
    let one_of = alternatives("oneOf");
    let any_of = alternatives("anyOf");
    if !one_of.is_empty() && one_of.iter().all(|one| one["const"].is_string()) {
        let line = |one: &Value| {
            format!(
                "\n- `{}`: {}",
                one["const"].as_str().unwrap_or_default(),
                one["description"].as_str().unwrap_or_default()
            )
        };
        let description = keywords.get("description").and_then(Value::as_str).unwrap_or_default();
        let description = format!("{description}\n{}", one_of.iter().map(line).collect::<String>());
        let names: Vec<_> = one_of.iter().map(|one| &one["const"]).collect();
        *schema = json!({ "description": description, "type": "string", "enum": names });
        return;
    }
    // A height or `latest` becomes a plain string, because the node also accepts a number in that form.
    if any_of.iter().any(|one| one["const"] == "latest") {
        keywords.remove("anyOf");
        keywords.insert("type".to_owned(), json!("string"));
        keywords.insert("pattern".to_owned(), json!("^([0-9]{1,20}|latest)$"));
    }
    if let Some(only) = keywords.remove("const") {
        keywords.insert("enum".to_owned(), json!([only]));
    }
    // Generators use 32 bits for a format that they do not know.
    if let Some(format) = keywords
        .get_mut("format")
        .filter(|format| format.as_str().is_some_and(|name| name.starts_with("uint")))
    {
        *format = json!(if *format == "uint8" || *format == "uint16" { "int32" } else { "int64" });
    }
    for (keyword, inner) in keywords {
        match (keyword.as_str(), inner) {
            ("properties", Value::Object(fields)) => fields.values_mut().for_each(simplify),
            ("oneOf" | "anyOf", Value::Array(variants)) => variants.iter_mut().for_each(simplify),
            ("items", inner) => simplify(inner),
            _ => {}
        }
    }
}

// The account ids and the asset id of the examples.
const ALICE: &str = "8a88e3dd7409f195fd52db2d3cba5d72ca6709bf1d94121bf3748801b40f6f5c";
const BOB: &str = "8139770ea87d175f56a35466c34c7ecccb8d8a91b4ee37a25df60f5b8fc9b394";
const EURO: &str = "3a21d84d704503a486015da6825e0f3eec800326698054b14fc410848d0380ba";

fn example(name: &str) -> Option<Value> {
    let transfer =
        json!({ "type": "transfer", "to": BOB, "asset": EURO, "amount": "525 units", "memo_text": "INV-7" });
    Some(match name {
        "AccountId" | "PublicKey" => json!(ALICE),
        "AssetId" => json!(EURO),
        "Amount" => json!("525"),
        "Height" | "Nonce" => json!(12),
        "TimestampMs" => json!(1_798_331_796_310_u64),
        "Cursor" => json!("12.3"),
        "Roles" => json!(["member"]),
        "StepInput" => transfer,
        "PrepareTxRequest" => {
            json!({ "account": ALICE, "instructions": [transfer], "idempotency_key": "INV-7" })
        }
        "DataManyRequest" => json!({ "namespace": ALICE, "keys": [hex::encode("greeting")] }),
        "SubmittedView" => json!({ "id": "9d".repeat(32) }),
        "PendingNonceView" => json!({
            "nonce": 4, "pending_nonce": 5, "pending": 2, "missing": [5], "blocked": null, "height": 12, "trust": "node"
        }),
        "ErrorBody" => json!({ "error": {
            "code": 2008,
            "message": "the transaction has nonce 3, which is used. The account's next nonce is 4",
            "data": { "reason": "wrong_nonce", "expected": 4, "found": 3 }
        } }),
        _ => return None,
    })
}
