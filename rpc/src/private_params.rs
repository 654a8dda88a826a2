//! Parses the parameters of calls for private data. Unlike serde's messages, an error never repeats a value
//! or an unknown name from the request.

use crate::errors::ApiError;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The prefixes of the parse errors that contain only fixed text, and so cannot leak any input.
const FIXED_MESSAGES: [&str; 7] = [
    "`fields` must be an array of ",
    "missing field `",
    "duplicate field `",
    "a field's value must be ",
    "the fields must be ",
    "two fields have the same name",
    "a record can have at most ",
];

/// Parses JSON parameters with `decode`. `is_parameter` recognises the names that the method defines.
pub(crate) fn parse<T>(
    text: &str,
    is_parameter: impl Fn(&str) -> bool,
    decode: impl FnOnce(&str) -> serde_json::Result<T>,
) -> Result<T, ApiError> {
    if !quorate_rpc_types::fits(text.as_bytes()) {
        return Err(ApiError::BadParameters("the parameters have too many JSON values".to_owned()));
    }
    decode(text).map_err(|error| {
        let place = parameter_at(text, &error).filter(|name| is_parameter(name));
        let place = place.map_or_else(|| "parameters".to_owned(), |name| format!("parameter `{name}`"));
        ApiError::BadParameters(format!("invalid {place}: {}", cause(&error)))
    })
}

/// Returns the part of an error's message that does not depend on the input.
fn cause(error: &serde_json::Error) -> String {
    let message = error.to_string();
    let message = message.rsplit_once(" at line ").map_or(&*message, |(message, _)| message);
    if FIXED_MESSAGES.iter().any(|fixed| message.starts_with(fixed)) {
        return message.to_owned();
    }
    // Serde appends its expectation after the input.
    match message.rsplit_once(", expected ") {
        Some((_, names)) if message.starts_with("unknown field `") => {
            format!("a name is unknown, expected {names}")
        }
        Some((_, kind))
            if message.starts_with("invalid type: ") || message.starts_with("invalid value: ") =>
        {
            format!("expected {kind}")
        }
        _ => "the value is malformed. It is not repeated here, because it may be private".to_owned(),
    }
}

/// Returns the name of the last parameter whose value the parser had begun, unless the error is about a name.
fn parameter_at(text: &str, error: &serde_json::Error) -> Option<String> {
    let message = error.to_string();
    if ["unknown field `", "missing field `", "duplicate field `"]
        .iter()
        .any(|start| message.starts_with(start))
    {
        return None;
    }
    let earlier_lines: usize =
        text.split_inclusive('\n').take(error.line().checked_sub(1)?).map(str::len).sum();
    // Raw values borrow from `text`, so their addresses show which of them begin before the error.
    let stop = text.as_ptr().addr() + earlier_lines + error.column();
    let parameters: BTreeMap<String, &RawValue> = serde_json::from_str(text).ok()?;
    let starts = parameters.into_iter().map(|(name, value)| (value.get().as_ptr().addr(), name));
    starts.filter(|(start, _)| *start <= stop).max().map(|(_, name)| name)
}
