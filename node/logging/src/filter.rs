//! Parses and validates log filters.
//!
//! The `tracing` library treats any unknown word as a module name and then logs nothing else, so a misspelt
//! level would silence the node.

use crate::error::LogError;
use tracing_subscriber::EnvFilter;

const LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];
/// The names that other programs use for log levels, each with its equivalent here.
const SYNONYMS: [(&str, &str); 10] = [
    ("none", "off"),
    ("fatal", "error"),
    ("critical", "error"),
    ("err", "error"),
    ("warning", "warn"),
    ("notice", "info"),
    ("information", "info"),
    ("informational", "info"),
    ("verbose", "debug"),
    ("all", "trace"),
];
/// The prefixes of the log targets of this program and its libraries.
const TARGET_PREFIXES: [&str; 13] = [
    "quorate",
    "libp2p",
    "multistream",
    "yamux",
    "netlink",
    "hyper",
    "h2",
    "rustls",
    "tower",
    "tokio",
    "axum",
    "sled",
    "ureq",
];

fn level(word: &str) -> Option<&'static str> {
    let word = word.to_ascii_lowercase();
    let synonym = SYNONYMS.iter().find(|(name, _)| *name == word).map(|(_, level)| *level);
    synonym.or_else(|| LEVELS.into_iter().find(|level| *level == word))
}

fn unknown(word: &str) -> String {
    let near = LEVELS.into_iter().min_by_key(|level| strsim::osa_distance(level, &word.to_ascii_lowercase()));
    let near = near.filter(|level| strsim::osa_distance(level, &word.to_ascii_lowercase()) <= 2);
    let near = near.map_or_else(String::new, |level| format!(" Did you mean {level:?}?"));
    let levels = LEVELS.join(", ");
    format!(
        "unknown log level {word:?}. The levels are {levels}.{near} To set the level of one module, write \
         MODULE=LEVEL"
    )
}

/// Validates and normalises one comma-separated directive of a log filter.
fn directive(text: &str) -> Result<String, String> {
    if let Some((part, word)) = text.rsplit_once('=') {
        let level = level(word.trim()).ok_or_else(|| unknown(word.trim()))?;
        return Ok(format!("{}={level}", part.trim()));
    }
    let is_part = text.contains("::") || TARGET_PREFIXES.iter().any(|part| text.starts_with(part));
    match level(text) {
        Some(level) => Ok(level.to_owned()),
        None if is_part => Ok(text.to_owned()),
        None => Err(unknown(text)),
    }
}

/// Reads a filter, as in `info,quorate=debug`.
pub(super) fn parse(text: &str) -> Result<EnvFilter, LogError> {
    let refused =
        |error: &dyn std::fmt::Display| LogError::Setting(format!("invalid setting log = {text:?}: {error}"));
    // A `[` starts the span and field syntax of `EnvFilter`, in which a comma need not separate directives.
    let filter = if text.contains('[') {
        text.to_owned()
    } else {
        let parts = text.split(',').map(str::trim).filter(|part| !part.is_empty());
        parts.map(directive).collect::<Result<Vec<_>, _>>().map_err(|error| refused(&error))?.join(",")
    };
    EnvFilter::try_new(&filter).map_err(|error| refused(&error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_in_a_level_is_refused_with_the_nearest_and_synonyms_are_taken() {
        let read =
            |text: &str| parse(text).map(|filter| filter.to_string()).map_err(|error| error.to_string());
        for (text, same) in [
            ("warning", "warn"),
            ("INFO", "info"),
            ("information", "info"),
            ("verbose", "debug"),
            ("info,quorate::way=trace", "quorate::way=trace,info"),
            ("error, libp2p = Warning", "libp2p=warn,error"),
            ("quorate_p2p", "quorate_p2p=trace"),
        ] {
            assert_eq!(read(text).as_deref(), Ok(same), "{text}");
        }
        for (text, near) in [("inof", "info"), ("info,quorate=debgu", "debug"), ("wran", "warn")] {
            assert!(read(text).unwrap_err().contains(&format!("Did you mean {near:?}")), "{text}");
        }
        assert!(read("everything").unwrap_err().contains("unknown log level"));
        assert!(parse("quorate[block{height=5}]=debug").is_ok());
    }
}
