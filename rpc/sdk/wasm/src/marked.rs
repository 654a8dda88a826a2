//! Marks the integers and bytes in decoded Solidity values, which are all strings in JSON.
//!
//! The SDK that runs this module turns `{"#int": "5"}` and `{"#bytes": "0x12"}` into its own types. No Solidity name
//! contains `#`.

use quorate_sdk::abi::{Argument, Decoded, Scalar, Type};
use serde_json::{Map, Value, json};

fn value(kind: &Type, plain: &Value) -> Value {
    match (kind, plain) {
        (Type::Scalar(Scalar::Uint(_) | Scalar::Int(_)), _) => json!({ "#int": plain }),
        (Type::Scalar(Scalar::Bytes(_)) | Type::Bytes | Type::Function, _) => json!({ "#bytes": plain }),
        (Type::Array(element, _), Value::Array(items)) => {
            items.iter().map(|item| value(element, item)).collect()
        }
        (Type::Tuple(fields), Value::Array(items)) => {
            fields.iter().zip(items).map(|(field, item)| value(&field.kind, item)).collect()
        }
        (Type::Tuple(fields), _) => {
            fields.iter().map(|field| (field.name.clone(), value(&field.kind, &plain[&field.name]))).collect()
        }
        _ => plain.clone(),
    }
}

fn argument(argument: &Argument) -> Value {
    value(&argument.shape, &argument.value)
}

/// Returns a function's only result, or `null`. Several results are an object if they have distinct names, or else an array.
pub(crate) fn results(decoded: &Decoded) -> Value {
    match &decoded.arguments[..] {
        [] => Value::Null,
        [only] => argument(only),
        all if decoded.value().is_object() => {
            all.iter().map(|one| (one.name.clone(), argument(one))).collect()
        }
        all => all.iter().map(argument).collect(),
    }
}

/// Returns an event or an error. An argument without a name of its own has its position as the key.
pub(crate) fn decoded(decoded: &Decoded) -> Value {
    let mut arguments = Map::new();
    for (position, one) in decoded.arguments.iter().enumerate() {
        let is_named = !one.name.is_empty() && !arguments.contains_key(&one.name);
        arguments.insert(if is_named { one.name.clone() } else { position.to_string() }, argument(one));
    }
    json!({ "name": decoded.name, "signature": decoded.signature, "args": arguments, "text": decoded.to_string() })
}

/// Returns the value of a storage variable. `types` has the same shape, with the name of a type in place of each value.
pub(crate) fn stored(types: &Value, plain: &Value) -> Value {
    let is = |prefix: &str| types.as_str().is_some_and(|name| name.starts_with(prefix));
    match plain {
        Value::Array(items) => items.iter().enumerate().map(|(at, item)| stored(&types[at], item)).collect(),
        Value::Object(fields) => {
            fields.iter().map(|(name, field)| (name.clone(), stored(&types[name], field))).collect()
        }
        Value::String(_) if is("uint") || is("int") => json!({ "#int": plain }),
        Value::String(_) if is("bytes") => json!({ "#bytes": plain }),
        _ => plain.clone(),
    }
}
