//! Checks that the manual's tables of errors and calls match the code.

use std::path::Path;

/// Returns the table that starts with `head` in a page of the manual.
fn documented(name: &str, head: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name);
    let document = std::fs::read_to_string(path).unwrap();
    let (_, table) = document.split_once(&format!("\n\n{head}")).expect("a table");
    let (table, _) = table.split_once("\n\n").unwrap_or((table, ""));
    format!("{head}{}\n", table.trim_end())
}

#[test]
fn the_documented_errors_are_those_of_the_code() {
    let table = documented("reference/errors.md", "| Code");
    assert_eq!(table, quorate_rpc::error_table(), "cargo run -p quorate-rpc --example tables errors");
}

#[test]
fn the_documented_calls_are_those_of_the_code() {
    let table = documented("reference/api.md", "| Method");
    assert_eq!(table, quorate_rpc::call_table(), "cargo run -p quorate-rpc --example tables calls");
}

#[test]
fn the_sdks_are_generated_from_the_current_api_description() {
    let text =
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("sdk/openapi.json")).unwrap();
    let is_current = serde_json::from_str::<serde_json::Value>(&text).unwrap()
        == quorate_rpc::openapi_document(env!("CARGO_PKG_VERSION"));
    assert!(is_current, "the API has changed: run rpc/sdk/build.sh and commit the result");
}
