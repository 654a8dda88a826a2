//! Checks that the functions, types, constants and simulation plans which the tables in `docs/` name exist.

use std::fs;
use std::path::Path;

/// Returns whether the text has the name as a whole word.
fn has_word(text: &str, name: &str) -> bool {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').any(|word| word == name)
}

#[test]
fn the_tables_name_only_what_exists() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let exists = |reference: &str| match reference.split_once(".rs::") {
        Some((file, name)) => {
            fs::read_to_string(root.join(format!("{file}.rs"))).is_ok_and(|source| has_word(&source, name))
        }
        None => root.join(reference).is_file(),
    };
    for table in ["docs/BOUNDS.tsv", "docs/FAULTS.tsv", "docs/RULES.tsv"] {
        let text = fs::read_to_string(root.join(table)).unwrap();
        let references: Vec<_> = text
            .split(['\t', '\n', ';', ' '])
            .filter(|word| word.contains(".rs::") || word.starts_with("tests/simulation/plans/"))
            .collect();
        assert!(!references.is_empty(), "{table} names nothing");
        let missing: Vec<_> = references.into_iter().filter(|reference| !exists(reference)).collect();
        assert!(missing.is_empty(), "{table} names items that do not exist: {missing:#?}");
    }
}
