//! Detects unknown and missing JSON fields, so that a misspelt field is not silently treated as absent.

use crate::GenesisError;
use serde_json::Value;

/// Compares the input JSON (`written`) with the parsed value serialised again (`parsed`). White space, the
/// order of fields, and whether an absent optional field is `null` or omitted make no difference.
/// `place` is the path of the two values in the document.
pub(crate) fn check(place: &str, written: &Value, parsed: &Value) -> Result<(), GenesisError> {
    match (written, parsed) {
        (Value::Object(a), Value::Object(b)) => {
            let at = |key: &str| format!("{place}.{key}");
            let absent = |key: &&String, object: &serde_json::Map<_, Value>| {
                object.get(key.as_str()).is_none_or(Value::is_null)
            };
            if let Some(key) = a.keys().find(|key| !absent(key, a) && absent(key, b)) {
                return Err(GenesisError::at(&at(key), "there is no such field"));
            }
            if let Some(key) = b.keys().find(|key| !absent(key, b) && absent(key, a)) {
                return Err(GenesisError::at(&at(key), "the field is missing"));
            }
            a.iter().try_for_each(|(key, value)| check(&at(key), value, b.get(key).unwrap_or(&Value::Null)))
        }
        (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
            let mut pairs = a.iter().zip(b).enumerate();
            pairs.try_for_each(|(i, (a, b))| check(&format!("{place}[{i}]"), a, b))
        }
        _ if written == parsed => Ok(()),
        _ => Err(GenesisError::at(place, &format!("the value {written} must be written as {parsed}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn differences_are_named_by_place() {
        let parsed = json!({"a": [{"b": 1}, {"b": "7"}], "c": null});
        let place = |written: Value| match check("d", &written, &parsed).err()? {
            GenesisError::NotExact { place, .. } => Some(place),
            other => panic!("{other}"),
        };
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "7"}]})), None);
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "07"}]})).as_deref(), Some("d.a[1].b"));
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "7", "x": 1}]})).as_deref(), Some("d.a[1].x"));
        assert_eq!(place(json!({"a": [{}, {"b": "7"}]})).as_deref(), Some("d.a[0].b"));
        assert_eq!(place(json!({"a": [{"b": 1}]})).as_deref(), Some("d.a"));
    }
}
