//! Rejects names that could mislead people. The checks run when validator descriptors and genesis documents
//! are created. Names that were created elsewhere are displayed with their invisible characters escaped.

use crate::error::GenesisError;
use quorate_types::text::{is_hidden, shown};
use unicode_security::skeleton;

/// Rejects a name with invisible characters, or with white space at either end.
pub(crate) fn check(what: &str, name: &str) -> Result<(), GenesisError> {
    // The first character that is displayed as an escape. A joiner in a Persian word is not.
    let escaped = name.chars().zip(shown(name).chars()).find(|(written, shown)| written != shown);
    if let Some((hidden, _)) = escaped {
        let cause =
            format!("{name:?} contains the invisible character U+{:04X}. Remove it", u32::from(hidden));
        return Err(GenesisError::at(what, &cause));
    }
    if name.trim() != name {
        return Err(GenesisError::at(what, &format!("{name:?} begins or ends with a space. Remove it")));
    }
    Ok(())
}

/// Returns a normalised form of a name, which is equal for names that look alike.
fn skeleton_of(name: &str) -> String {
    skeleton(&name.to_lowercase())
        .filter(|character| !character.is_whitespace() && !is_hidden(*character))
        .collect::<String>()
        .to_lowercase()
}

/// Checks that no two of the names are equal or look alike.
pub(crate) fn check_distinct<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<(), GenesisError> {
    let mut seen = std::collections::BTreeMap::new();
    for name in names {
        if let Some(other) = seen.insert(skeleton_of(name), name) {
            if other == name {
                return Err(GenesisError::DuplicateName(name.to_owned()));
            }
            let cause = format!("{other:?} and {name:?} look alike. Choose names that cannot be confused");
            return Err(GenesisError::at("two members' names", &cause));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_what_they_look_like() {
        for good in ["bank-a", "Hafen Zürich", "銀行", "בנק", "St. Mary's", "بانک\u{200c}ها"] {
            assert!(check("name", good).is_ok(), "{good}");
        }
        for bad in ["bank-a ", " bank-a", "bank\u{200b}-a", "\u{202e}a-knab", "bank\u{7}"] {
            let error = check("name", bad).unwrap_err().to_string();
            assert!(!error.chars().any(is_hidden), "{error}");
        }
    }

    #[test]
    fn names_that_look_alike_are_refused() {
        assert!(check_distinct(["bank-1", "bank-2", "port", "banks"]).is_ok());
        for twin in ["bank-a", "Bank-A", "b\u{430}nk-a", "bank -a", "bank\u{2010}a"] {
            assert!(check_distinct(["port", "bank-a", twin]).is_err(), "{twin}");
        }
        assert!(check_distinct(["کارها", "کار\u{200c}ها"]).is_err());
    }
}
