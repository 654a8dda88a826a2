//! Visits every value of a JSON text without keeping any, and rejects duplicate keys.

use crate::Invalid;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use std::collections::BTreeSet;
use std::fmt::{self, Write};

/// The maximum number of fields in one JSON object.
pub(super) const FIELDS_MAX: usize = 4096;

/// One step of the path to a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Segment {
    Field(String),
    Index(usize),
}

/// Formats a path as `accounts[2].balance`.
pub(super) fn path_name(path: &[Segment]) -> String {
    let mut name = String::new();
    for segment in path {
        let _ = match segment {
            Segment::Field(field) if name.is_empty() => write!(name, "{field}"),
            Segment::Field(field) => write!(name, ".{field}"),
            Segment::Index(index) => write!(name, "[{index}]"),
        };
    }
    name
}

/// The outer form of a JSON value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Null,
    Scalar,
    List,
    Object,
}

type Inspect<'a> = &'a mut dyn FnMut(&[Segment], Shape) -> Result<(), String>;

/// Calls `inspect` at the start of each value. The first error is returned with the path and the line of its value.
pub(super) fn walk(text: &str, inspect: Inspect<'_>) -> Result<(), Invalid> {
    let mut walker = Walker { path: Vec::new(), inspect };
    let mut json = serde_json::Deserializer::from_str(text);
    let walked = (&mut walker).deserialize(&mut json).and_then(|()| json.end());
    walked.map_err(|error| {
        let cause = match without_position(&error) {
            cause if error.is_data() => cause,
            _ if error.is_eof() => "the JSON ends too early. Check that the file is complete".to_owned(),
            cause => format!(
                "invalid JSON at column {}: {}",
                error.column(),
                common_mistake(text, &error).unwrap_or(&cause)
            ),
        };
        Invalid::new(cause).in_field(&path_name(&walker.path)).at_line(error.line())
    })
}

/// Names the cause of a syntax error that comes from copying or editing JSON by hand.
fn common_mistake(text: &str, error: &serde_json::Error) -> Option<&'static str> {
    let line = text.lines().nth(error.line().checked_sub(1)?)?;
    match line[line.floor_char_boundary(error.column().checked_sub(1)?)..].chars().next()? {
        '/' | '#' => Some("JSON has no comments. Remove this one"),
        '`' => Some("this is a Markdown code fence. Remove it"),
        '\'' | '‘' | '’' | '“' | '”' | '„' => Some("JSON needs straight double quotes"),
        '\u{a0}' => Some("this is a no-break space. Replace it with an ordinary space"),
        _ => None,
    }
}

/// Returns the message of an error without the line and column that serde_json appends.
pub(super) fn without_position(error: &serde_json::Error) -> String {
    let message = error.to_string();
    let position = format!(" at line {} column {}", error.line(), error.column());
    message.strip_suffix(&position).unwrap_or(&message).to_owned()
}

struct Walker<'a> {
    /// The path to the current value. After an error, it leads to the value that caused the error.
    path: Vec<Segment>,
    inspect: Inspect<'a>,
}

impl Walker<'_> {
    fn found<E: Error>(&mut self, shape: Shape) -> Result<(), E> {
        (self.inspect)(&self.path, shape).map_err(E::custom)
    }
}

impl<'de> DeserializeSeed<'de> for &mut Walker<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for &mut Walker<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E: Error>(self) -> Result<(), E> {
        self.found(Shape::Null)
    }

    fn visit_bool<E: Error>(self, _: bool) -> Result<(), E> {
        self.found(Shape::Scalar)
    }

    fn visit_u64<E: Error>(self, _: u64) -> Result<(), E> {
        self.found(Shape::Scalar)
    }

    fn visit_i64<E: Error>(self, _: i64) -> Result<(), E> {
        self.found(Shape::Scalar)
    }

    fn visit_f64<E: Error>(self, _: f64) -> Result<(), E> {
        self.found(Shape::Scalar)
    }

    fn visit_str<E: Error>(self, _: &str) -> Result<(), E> {
        self.found(Shape::Scalar)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        self.found::<A::Error>(Shape::List)?;
        for index in 0.. {
            self.path.push(Segment::Index(index));
            let item = items.next_element_seed(&mut *self)?;
            self.path.pop();
            if item.is_none() {
                break;
            }
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<(), A::Error> {
        self.found::<A::Error>(Shape::Object)?;
        let mut seen = BTreeSet::new();
        while let Some(name) = fields.next_key::<String>()? {
            if seen.len() == FIELDS_MAX {
                return Err(A::Error::custom(format_args!("the object has more than {FIELDS_MAX} fields")));
            }
            self.path.push(Segment::Field(name.clone()));
            if !seen.insert(name) {
                return Err(A::Error::custom(
                    "duplicate field: it occurs twice in the same object. Keep only one",
                ));
            }
            fields.next_value_seed(&mut *self)?;
            self.path.pop();
        }
        Ok(())
    }
}
