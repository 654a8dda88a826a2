//! Reads untrusted JSON, such as responses and proofs.
//!
//! The parser limits the number of values before it allocates memory, and rejects duplicate keys. Unlike `serde_json`, its
//! deserialiser reads a struct only from an object, and never from an array. The WebAssembly verifier therefore contains
//! one decoder for each struct instead of two. Its own type errors also never quote a value, which could be the field of a
//! private record.

use quorate_input::json::{UniqueKeys, count_values};
use serde::de::value::{BorrowedStrDeserializer, MapAccessDeserializer, SeqDeserializer};
use serde::de::{DeserializeSeed, Deserializer, Error as _, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, forward_to_deserialize_any};
use serde_json::{Error, Map, Value};

/// The maximum number of JSON values in a response or file. A parsed value can take 50 times the memory of its text.
pub const VALUES_MAX: usize = 2_000_000;

/// Checks that a JSON text has at most [`VALUES_MAX`] values, without parsing it or allocating memory.
#[must_use]
pub fn fits(json: &[u8]) -> bool {
    json.len() <= VALUES_MAX || count_values(json) <= VALUES_MAX
}

/// Parses JSON, and rejects duplicate keys because different parsers would choose different values for them.
///
/// # Errors
/// Fails if the text is not valid JSON, has a duplicate key in an object, or has more than [`VALUES_MAX`] values.
pub fn parse(text: &str) -> Result<Value, Error> {
    if !fits(text.as_bytes()) {
        return Err(Error::custom(format_args!("the JSON has more than {VALUES_MAX} values")));
    }
    serde_json::from_str(text).map(|UniqueKeys(value)| value)
}

/// Deserialises a typed value from parsed JSON.
///
/// # Errors
/// Fails if the JSON does not have the structure of `T`.
pub(crate) fn read<'de, T: Deserialize<'de>>(json: &'de Value) -> Result<T, Error> {
    T::deserialize(Json(json))
}

/// Returns a deserialiser that reads a typed value from parsed JSON.
#[must_use]
pub fn reader(json: &Value) -> impl Deserializer<'_, Error = Error> {
    Json(json)
}

/// A deserialiser over a parsed JSON value.
#[derive(Clone, Copy)]
struct Json<'de>(&'de Value);

impl<'de> IntoDeserializer<'de, Error> for Json<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// Serde's access to the fields of a JSON object. The code that does not depend on a field's type is never
/// inlined, which keeps the binary small.
struct Fields<'de> {
    rest: serde_json::map::Iter<'de>,
    value: &'de Value,
}

impl<'de> Fields<'de> {
    #[inline(never)]
    fn advance(&mut self) -> Option<&'de str> {
        let (name, value) = self.rest.next()?;
        self.value = value;
        Some(name)
    }
}

impl<'de> MapAccess<'de> for Fields<'de> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        self.advance().map(|name| seed.deserialize(BorrowedStrDeserializer::new(name))).transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        seed.deserialize(Json(self.value))
    }
}

#[inline(never)]
fn fields(object: &Map<String, Value>) -> Fields<'_> {
    Fields { rest: object.iter(), value: &Value::Null }
}

#[inline(never)]
fn unexpected(what: &str) -> Error {
    Error::custom(format_args!("expected {what}"))
}

fn expected<T>(what: &str) -> Result<T, Error> {
    Err(unexpected(what))
}

/// Defines `Deserializer` methods that ignore their extra arguments and call the method `$target`.
macro_rules! forward_to {
    ($target:ident: $($name:ident($($argument:ty),*))*) => {
        $(fn $name<V: Visitor<'de>>(self, $(_: $argument,)* visitor: V) -> Result<V::Value, Error> {
            self.$target(visitor)
        })*
    };
}

impl<'de> Deserializer<'de> for Json<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(*value),
            Value::Number(number) => number.deserialize_any(visitor),
            Value::String(text) => visitor.visit_borrowed_str(text),
            Value::Array(_) => self.deserialize_seq(visitor),
            Value::Object(_) => self.deserialize_map(visitor),
        }
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.0.as_u64().map_or_else(|| expected("a whole number"), |number| visitor.visit_u64(number))
    }

    fn deserialize_i64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.0.as_i64().map_or_else(|| expected("a whole number"), |number| visitor.visit_i64(number))
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.0.as_str().map_or_else(|| expected("a string"), |text| visitor.visit_borrowed_str(text))
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Array(items) => visitor.visit_seq(SeqDeserializer::new(items.iter().map(Json))),
            _ => expected("an array"),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Object(object) => visitor.visit_map(fields(object)),
            _ => expected("an object"),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        match self.0 {
            Value::String(name) => visitor.visit_enum(name.as_str().into_deserializer()),
            Value::Object(object) => visitor.visit_enum(MapAccessDeserializer::new(fields(object))),
            _ => expected("a string or an object"),
        }
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    forward_to! { deserialize_u64: deserialize_u8() deserialize_u16() deserialize_u32() }
    forward_to! { deserialize_i64: deserialize_i8() deserialize_i16() deserialize_i32() }
    forward_to! { deserialize_str: deserialize_string() deserialize_char() deserialize_identifier() }
    forward_to! { deserialize_seq: deserialize_tuple(usize) deserialize_tuple_struct(&'static str, usize) }
    forward_to! { deserialize_map: deserialize_struct(&'static str, &'static [&'static str]) }

    forward_to_deserialize_any! { bool i128 u128 f32 f64 bytes byte_buf unit unit_struct }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_read_as_it_is_and_a_name_twice_is_refused() {
        let text = r#"{"a": [null, true, 1, -2, 0.5, "\"x\\", {}], "b": {"a": 18446744073709551615}}"#;
        assert_eq!(parse(text).unwrap(), serde_json::from_str::<Value>(text).unwrap());
        let error = parse(r#"{"a": [{"nonce": 1, "nonce": 2}]}"#).unwrap_err().to_string();
        assert!(error.contains("\"nonce\" occurs twice"), "{error}");
    }

    #[test]
    fn so_many_values_are_read_and_no_more() {
        let zeros = |count: usize| format!("[{}0]", "0,".repeat(count - 2));
        assert!(fits(zeros(VALUES_MAX).as_bytes()) && !fits(zeros(VALUES_MAX + 1).as_bytes()));
        assert!(parse(&zeros(VALUES_MAX + 1)).unwrap_err().to_string().contains("2000000 values"));
        let text = format!(r#"["\"{}"]"#, "{[,".repeat(VALUES_MAX));
        assert!(fits(text.as_bytes()), "within a text they are none");
    }
}
