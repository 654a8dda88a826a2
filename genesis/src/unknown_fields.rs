//! Detects unknown and missing JSON fields, so that a misspelt field is not silently treated as absent.

use crate::GenesisError;
use serde_json::Value;

/// Compares the input JSON (`said`) with the parsed value serialised again (`understood`). White space, the
/// order of fields, and whether an absent optional field is `null` or omitted make no difference.
pub(crate) fn check(said: &Value, understood: &Value) -> Result<(), GenesisError> {
    match difference("document", said, understood) {
        Some((place, what)) => Err(GenesisError::NotExact { place, what }),
        None => Ok(()),
    }
}

/// Returns the path of a field that is in the input (`said`) but not in the parsed value (`understood`), such
/// as `steps[1].max_supply`. Missing fields and differently written values are accepted.
#[must_use]
pub fn unknown_field(place: &str, said: &Value, understood: &Value) -> Option<String> {
    match (said, understood) {
        (Value::Object(said), Value::Object(understood)) => said.iter().find_map(|(key, value)| {
            let place = format!("{place}.{key}");
            match understood.get(key) {
                Some(known) => unknown_field(&place, value, known),
                None if value.is_null() => None,
                None => Some(place),
            }
        }),
        (Value::Array(said), Value::Array(understood)) => {
            let mut pairs = said.iter().zip(understood).enumerate();
            pairs.find_map(|(i, (said, known))| unknown_field(&format!("{place}[{i}]"), said, known))
        }
        _ => None,
    }
}

fn difference(place: &str, said: &Value, understood: &Value) -> Option<(String, String)> {
    match (said, understood) {
        (Value::Object(a), Value::Object(b)) => {
            let at = |key: &str| format!("{place}.{key}");
            let absent = |key: &&String, object: &serde_json::Map<_, Value>| {
                object.get(key.as_str()).is_none_or(Value::is_null)
            };
            if let Some(key) = a.keys().find(|key| !absent(key, a) && absent(key, b)) {
                return Some((at(key), "there is no such field".to_owned()));
            }
            if let Some(key) = b.keys().find(|key| !absent(key, b) && absent(key, a)) {
                return Some((at(key), "the field is missing".to_owned()));
            }
            a.iter().find_map(|(key, value)| difference(&at(key), value, b.get(key).unwrap_or(&Value::Null)))
        }
        (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
            let mut pairs = a.iter().zip(b).enumerate();
            pairs.find_map(|(i, (a, b))| difference(&format!("{place}[{i}]"), a, b))
        }
        _ if said == understood => None,
        _ => Some((place.to_owned(), format!("the value {said} must be written as {understood}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn differences_are_named_by_place() {
        let understood = json!({"a": [{"b": 1}, {"b": "7"}], "c": null});
        let place = |said: Value| difference("d", &said, &understood).map(|(place, _)| place);
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "7"}]})), None);
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "07"}]})).as_deref(), Some("d.a[1].b"));
        assert_eq!(place(json!({"a": [{"b": 1}, {"b": "7", "x": 1}]})).as_deref(), Some("d.a[1].x"));
        assert_eq!(place(json!({"a": [{}, {"b": "7"}]})).as_deref(), Some("d.a[0].b"));
        assert_eq!(place(json!({"a": [{"b": 1}]})).as_deref(), Some("d.a"));
    }

    #[test]
    fn a_field_that_was_not_understood_is_found_and_no_other() {
        let understood = json!({"a": [{"b": "5", "c": null}], "d": 0});
        let place = |said: Value| unknown_field("steps", &said, &understood);
        assert_eq!(place(json!({"a": [{"b": 5}]})), None, "missing, or written in another way");
        assert_eq!(place(json!({"a": [{"b": "5", "c": 1}], "e": null})), None);
        assert_eq!(place(json!({"a": [{"b": "5", "cc": 1}]})).as_deref(), Some("steps.a[0].cc"));
    }
}
