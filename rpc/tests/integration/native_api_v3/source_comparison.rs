//! The comparison of a compiler's output with deployed code, which `quorate contract verify-source` uses.

use crate::native_api_v3::explorer_sources::{metadata, vault, with_trailer};
use quorate_abi::published::{Compiled, Metadata, check_hash};
use quorate_types::Address;
use serde_json::json;

const PROGRAM: &str = "5f5456fe";

fn genuine() -> String {
    metadata("function f()", &vault(""))
}

/// Compares `code` with the output of solcjs for `program`. Returns whether the match is exact.
fn compare(program: &str, code: &[u8], published: &str) -> Result<bool, String> {
    let bytecode = json!({ "object": hex::encode(with_trailer(program, &genuine())) });
    let contract = json!({ "metadata": genuine(), "evm": { "deployedBytecode": bytecode } });
    let output = json!({ "contracts": { "Vault.sol": { "<b>Vault": contract } } });
    let parsed = Metadata::parse(published).unwrap();
    let compiled =
        Compiled::parse(format!(">>> Cannot retry compilation\n{output}").as_bytes(), &parsed).unwrap();
    let comparison = compiled.compare(Address::default(), code, &parsed, check_hash(code, published));
    comparison.map(|found| found.is_exact).map_err(|error| error.to_string())
}

#[test]
fn only_the_digest_and_the_version_of_the_last_trailer_may_differ() {
    let program = hex::encode(with_trailer(PROGRAM, "an embedded contract"));
    assert_eq!(compare(&program, &with_trailer(&program, &genuine()), &genuine()), Ok(true));
    let code = with_trailer(&program, "other comments");
    let is_accepted = |position: &usize| {
        let mut changed = code.clone();
        changed[*position] ^= 1;
        compare(&program, &changed, &genuine()).is_ok_and(|is_exact| !is_exact)
    };
    let end = code.len();
    let expected: Vec<_> = (end - 43..end - 11).chain(end - 5..end - 2).collect();
    assert_eq!((0..end).filter(is_accepted).collect::<Vec<_>>(), expected);
}

#[test]
fn an_executable_entry_in_the_trailer_is_rejected() {
    for hashed in [genuine(), "other comments".to_owned()] {
        let trailer = hex::encode(with_trailer("", &hashed));
        let entries = &trailer[2..trailer.len() - 4];
        let code = hex::decode(format!("{PROGRAM}a3410058075b602a60015500{entries}003e")).unwrap();
        assert!(compare(PROGRAM, &code, &genuine()).unwrap_err().contains("code differs"));
    }
}

#[test]
fn code_with_the_published_hash_must_match_exactly_with_the_same_compiler() {
    let edited = genuine() + " ";
    let error = compare(PROGRAM, &with_trailer(PROGRAM, &edited), &edited).unwrap_err();
    assert!(error.contains("the same compiler"), "{error}");
    let older = genuine().replace("0.8.30", "0.8.29");
    assert_eq!(compare(PROGRAM, &with_trailer(PROGRAM, &older), &older), Ok(false));
}
