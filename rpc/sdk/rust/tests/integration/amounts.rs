//! The table of amounts that every entrance must read alike. `tests/sdk/test_amounts.py` has the other SDKs and the API.

use quorate_sdk::{Asset, ErrorKind};
use serde_json::Value;

#[test]
fn the_table_of_amounts_is_read_in_both_modes() {
    let table: Value = serde_json::from_str(include_str!("../../../../../tests/amounts/table.json")).unwrap();
    for row in table["amounts"].as_array().unwrap() {
        let (text, mut asset) = (row["text"].as_str().unwrap(), Asset::native());
        asset.symbol = row["asset"].as_str().unwrap().to_owned();
        asset.decimals = table["decimals"][&asset.symbol].as_u64().unwrap().try_into().unwrap();
        for (mode, outcome) in [("sdk", asset.amount(text)), ("strict", asset.strict_amount(text))] {
            let expected = row[mode].as_str().unwrap();
            match outcome {
                Ok(amount) => {
                    let warning = asset.read_amount(text, mode == "strict").unwrap().warning;
                    let found = format!("{}{}", amount.units, warning.map_or("", |_| " warning"));
                    assert_eq!(found, expected, "{mode}: {row}");
                }
                Err(error) => {
                    let words = table["errors"][expected].as_str();
                    assert!(
                        words.is_some_and(|words| error.to_string().contains(words)),
                        "{mode}: {row}: {error}"
                    );
                    assert_eq!(error.kind(), ErrorKind::InvalidInput);
                }
            }
        }
    }
}
