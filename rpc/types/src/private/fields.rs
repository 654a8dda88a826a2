//! The JSON form of a private record's fields. Neither an error nor `Debug` output repeats a name or a value.

use crate::call::custom_schema;
use base64::prelude::{BASE64_STANDARD, Engine};
use quorate_types::private::{Contents, ContentsError, FIELDS_MAX, Field};
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt;

const VALUE_FORM: &str =
    "a field's value must be a string, or {\"base64\": \"…\"} for binary data. Put numbers in quotes";
const BASE64_FORM: &str =
    "a field's value is not valid Base64. Use the standard alphabet with padding, and no line breaks";
const FIELDS_FORM: &str = "the fields must be an object of names and values";

/// The bytes of a private record's field. In JSON, text is a string and other data is `{"base64": "…"}`.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct FieldValue(pub Vec<u8>);

impl FieldValue {
    /// Returns the value as text, if it is UTF-8 without control characters other than tabs and line breaks.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        let is_binary = |byte: &u8| byte.is_ascii_control() && !matches!(byte, b'\t' | b'\n' | b'\r');
        std::str::from_utf8(&self.0).ok().filter(|_| !self.0.iter().any(is_binary))
    }
}

impl<T: Into<Vec<u8>>> From<T> for FieldValue {
    fn from(bytes: T) -> Self {
        Self(bytes.into())
    }
}

impl Serialize for FieldValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.text() {
            Some(text) => serializer.serialize_str(text),
            None => serializer.collect_map([("base64", BASE64_STANDARD.encode(&self.0))]),
        }
    }
}

impl<'de> Deserialize<'de> for FieldValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = match Value::deserialize(deserializer)? {
            Value::String(text) => Ok(text.into_bytes()),
            Value::Object(object) if object.len() == 1 => object
                .get("base64")
                .and_then(Value::as_str)
                .ok_or(VALUE_FORM)
                .and_then(|text| BASE64_STANDARD.decode(text).map_err(|_| BASE64_FORM)),
            _ => Err(VALUE_FORM),
        };
        bytes.map(Self).map_err(D::Error::custom)
    }
}

/// The fields of a private record by name. In JSON, they are an object.
#[derive(Clone, Default, PartialEq, Eq, Serialize)]
pub struct Fields(pub BTreeMap<String, FieldValue>);

impl Fields {
    /// Returns the value of a field, if it exists and is text.
    #[must_use]
    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.text()
    }

    /// Converts the fields into a private record's contents, with `seed` as the source of their salts.
    ///
    /// # Errors
    /// Fails if a name is invalid, or if there are too few or too many fields or bytes.
    pub fn into_contents(self, seed: [u8; 32]) -> Result<Contents, ContentsError> {
        let fields = self.0.into_iter().map(|(name, value)| Field::new(name, value.0));
        Contents::new(seed, fields.collect::<Result<_, _>>()?)
    }
}

impl From<&Contents> for Fields {
    fn from(contents: &Contents) -> Self {
        contents.fields().iter().map(|field| (&*field.name, &*field.value)).collect()
    }
}

impl<N: Into<String>, V: Into<FieldValue>> FromIterator<(N, V)> for Fields {
    fn from_iter<I: IntoIterator<Item = (N, V)>>(fields: I) -> Self {
        Self(fields.into_iter().map(|(name, value)| (name.into(), value.into())).collect())
    }
}

struct FieldsVisitor;

/// Replaces serde's message for a value of the wrong type, which would repeat the value.
macro_rules! refuse {
    ($($method:ident: $kind:ty),*) => {$(
        fn $method<E: Error>(self, _: $kind) -> Result<Fields, E> {
            Err(E::custom(FIELDS_FORM))
        }
    )*};
}

impl<'de> Visitor<'de> for FieldsVisitor {
    type Value = Fields;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object of field names and values")
    }

    refuse!(visit_str: &str, visit_u64: u64, visit_i64: i64, visit_f64: f64, visit_bool: bool);

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Fields, A::Error> {
        let mut fields = BTreeMap::new();
        while let Some((name, value)) = map.next_entry()? {
            if fields.insert(name, value).is_some() {
                return Err(A::Error::custom(ContentsError::Duplicate));
            }
            if fields.len() > FIELDS_MAX {
                return Err(A::Error::custom(format_args!("a record can have at most {FIELDS_MAX} fields")));
            }
        }
        Ok(Fields(fields))
    }
}

impl<'de> Deserialize<'de> for Fields {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FieldsVisitor)
    }
}

/// Implements `Debug` for types that hold names or values of private fields, so that only the type's name is shown.
macro_rules! hidden_debug {
    ($($name:ident),*) => {$(
        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.debug_struct(stringify!($name)).finish_non_exhaustive()
            }
        }
    )*};
}
pub(super) use hidden_debug;

hidden_debug!(FieldValue, Fields);

custom_schema!(FieldValue, {
    "description": "The value of a field. Text is a string, and other data is an object with its Base64 form.",
    "anyOf": [
        { "type": "string" },
        {
            "type": "object",
            "properties": { "base64": {
                "type": "string",
                "pattern": "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/][AQgw]==|[A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=)?$"
            } },
            "required": ["base64"],
            "additionalProperties": false
        }
    ]
});

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Fields {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Fields".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "The fields of a private record by name.",
            "type": "object",
            "additionalProperties": generator.subschema_for::<FieldValue>(),
            "maxProperties": FIELDS_MAX
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_text_and_other_bytes_become_base64() {
        let json = r#"{"a":"Zürich\n","b":{"base64":"AP8="},"c":""}"#;
        let fields: Fields = serde_json::from_str(json).unwrap();
        assert_eq!(fields.0["b"].0, [0, 255]);
        assert_eq!(serde_json::to_string(&fields).unwrap(), json);
    }

    #[test]
    fn an_error_repeats_no_name_or_value() {
        let bad = [
            r#""secret""#,
            "4711",
            r#"["secret"]"#,
            r#"{"secret":4711}"#,
            r#"{"a":{"secret":"secret"}}"#,
            r#"{"a":{"base64":"secret!"}}"#,
            r#"{"secret":"1","secret":"2"}"#,
        ];
        for json in bad {
            let error = serde_json::from_str::<Fields>(json).unwrap_err().to_string();
            assert!(!error.contains("secret") && !error.contains("4711"), "{error}");
        }
        assert!(!format!("{:?}", Fields::from_iter([("secret", "secret")])).contains("secret"));
    }
}
