//! The table of amounts that every entrance must read alike. `tests/sdk/test_amounts.py` has the other SDKs and the API.

use quorate_sdk::{Asset, ErrorKind};
use serde_json::Value;

#[test]
fn the_table_of_amounts_is_read() {
    let table: Value = serde_json::from_str(include_str!("../../../../../tests/amounts/table.json")).unwrap();
    for row in table["amounts"].as_array().unwrap() {
        let text = row["text"].as_str().unwrap();
        let mut asset = Asset::native();
        asset.symbol = row["asset"].as_str().unwrap().to_owned();
        asset.decimals = table["decimals"][&asset.symbol].as_u64().unwrap().try_into().unwrap();
        let expected = row["outcome"].as_str().unwrap();
        match asset.amount(text) {
            Ok(amount) => assert_eq!(amount.units.to_string(), expected, "{row}"),
            Err(error) => {
                let words = table["errors"][expected].as_str();
                assert!(words.is_some_and(|words| error.to_string().contains(words)), "{row}: {error}");
                assert_eq!(error.kind(), ErrorKind::InvalidInput);
            }
        }
    }
}
