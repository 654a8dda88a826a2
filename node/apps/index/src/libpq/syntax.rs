//! Splits libpq's two forms of connection string into keywords and values.
//!
//! The parser of `tokio_postgres::Config` cannot do this. It rejects `sslmode=verify-full`, `sslrootcert` and other
//! settings of libpq, and its errors can quote a part of a password. The `url` crate rejects several hosts with ports.

use crate::error::{IndexError, Result};
use percent_encoding::percent_decode_str;

const URL_FORM: &str = "a PostgreSQL URL has the form postgres://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=MODE. Check \
    its port and options, and percent-encode special characters in the password, such as @ as %40";
const PAIRS_FORM: &str = "a PostgreSQL connection string has the form host=HOST dbname=DATABASE user=USER. Put a value \
    in single quotes if it is empty or contains a space";

/// Keywords and their values, in the order of the text. A password need not be UTF-8.
pub(super) type Pairs = Vec<(String, Vec<u8>)>;

fn without_scheme(text: &str) -> Option<&str> {
    text.strip_prefix("postgres://").or_else(|| text.strip_prefix("postgresql://"))
}

/// Checks whether a text has the shape of a keyword.
pub(super) fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Checks whether a text is a PostgreSQL URL or a list of `key=value` settings, and not a path such as
/// `year=2026/index.sqlite`.
pub(crate) fn is_connection_string(text: &str) -> bool {
    let Some((first, rest)) = text.split_once('=').filter(|(first, _)| is_word(first.trim())) else {
        return without_scheme(text).is_some();
    };
    let has_second_setting = rest.contains('=') && rest.contains(char::is_whitespace);
    has_second_setting
        || ["host", "hostaddr", "dbname", "password", "service", "sslmode"].contains(&first.trim())
}

pub(super) fn parse(text: &str) -> Result<Pairs> {
    let (pairs, form) = match without_scheme(text) {
        Some(url) => (parse_url(url), URL_FORM),
        None => (parse_pairs(text), PAIRS_FORM),
    };
    pairs.ok_or_else(|| IndexError::Location(form.to_owned()))
}

/// Parses a URL without its scheme. An `@` that may be a part of a password is rejected, where libpq would take the rest
/// of the password for a host or a database.
fn parse_url(url: &str) -> Option<Pairs> {
    let (address, query) = url.split_once('?').unwrap_or((url, ""));
    let (authority, database) = address.split_once('/').unwrap_or((address, ""));
    let (credentials, servers) = authority.split_once('@').unwrap_or(("", authority));
    if servers.contains('@') || database.contains('@') {
        return None;
    }
    let (user, password) = credentials.split_once(':').unwrap_or((credentials, ""));
    let (hosts, ports): (Vec<_>, Vec<_>) = servers.split(',').map(split_port).collect::<Option<_>>()?;
    let hosts = hosts.join(",");
    let ports = ports.join(",");
    let mut parts = vec![
        ("user", user),
        ("host", &hosts),
        ("port", &ports),
        ("dbname", database),
        ("password", password),
    ];
    parts.retain(|(_, value)| !value.is_empty());
    for option in query.split('&').filter(|option| !option.is_empty()) {
        parts.push(if option == "ssl=true" { ("sslmode", "require") } else { option.split_once('=')? });
    }
    let decode = |(keyword, value): (&str, &str)| {
        (percent_decode_str(keyword).decode_utf8_lossy().into_owned(), percent_decode_str(value).collect())
    };
    Some(parts.into_iter().map(decode).collect())
}

/// Splits `HOST:PORT` or `[ADDRESS]:PORT`, in which both parts are optional.
fn split_port(server: &str) -> Option<(&str, &str)> {
    let Some(bracketed) = server.strip_prefix('[') else {
        return Some(server.split_once(':').unwrap_or((server, "")));
    };
    let (address, rest) = bracketed.split_once(']')?;
    Some((address, if rest.is_empty() { rest } else { rest.strip_prefix(':')? }))
}

fn parse_pairs(mut text: &str) -> Option<Pairs> {
    let mut pairs = Pairs::new();
    while !text.trim_ascii().is_empty() {
        let (keyword, rest) = text.split_once('=')?;
        let keyword = Some(keyword.trim_ascii()).filter(|keyword| is_word(keyword))?;
        let (value, rest) = take_value(rest.trim_ascii_start())?;
        pairs.push((keyword.to_owned(), value.into_bytes()));
        text = rest;
    }
    Some(pairs)
}

/// Returns the value at the start of a text without its quotes and backslashes, and the text after it.
fn take_value(text: &str) -> Option<(String, &str)> {
    let is_quoted = text.starts_with('\'');
    let mut characters = text[usize::from(is_quoted)..].chars();
    let mut value = String::new();
    loop {
        match characters.next() {
            None if is_quoted => return None,
            None => break,
            Some('\\') => value.extend(characters.next()),
            Some('\'') if is_quoted => break,
            Some(space) if space.is_ascii_whitespace() && !is_quoted => break,
            Some(other) => value.push(other),
        }
    }
    Some((value, characters.as_str()))
}
