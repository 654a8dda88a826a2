use super::*;
use serde_json::Value;

fn table() -> Value {
    serde_json::from_str(include_str!("../../../../tests/amounts/table.json")).unwrap()
}

fn unit_of(table: &Value, row: &Value) -> Unit {
    let symbol = row["asset"].as_str().unwrap();
    Unit::new(symbol, table["decimals"][symbol].as_u64().unwrap().try_into().unwrap())
}

#[test]
fn advice_is_accepted_and_never_multiplies_a_decimal_amount() {
    let table = table();
    let mut suggestions = 0;
    for row in table["amounts"].as_array().unwrap() {
        let text = row["text"].as_str().unwrap();
        let unit = unit_of(&table, row);
        let Ok(WrittenAmount { number, .. }) = text.parse() else { continue };
        let Some(message) = read(text, Some(&unit)).err().filter(|_| number.contains('.')) else { continue };
        let Some((_, advice)) = message.split_once("Write") else { continue };
        for suggestion in advice.split('"').skip(1).step_by(2) {
            let suggested = read(suggestion, Some(&unit)).ok();
            assert_eq!(suggested, Amount::from_decimal(&number, unit.decimals), "{text:?}");
            suggestions += 1;
        }
    }
    assert!(suggestions > 5, "{suggestions}");
}

/// Checks that a bare number is accepted only if all of its possible readings agree.
fn check_bare_number(text: &str, unit: &Unit) {
    let Ok(units) = read(text, Some(unit)) else { return };
    let as_smallest_units = text.parse().ok().map(Amount);
    let as_coins = Amount::from_decimal(text, unit.decimals);
    assert!(as_smallest_units.into_iter().chain(as_coins).all(|other| other == units), "{text:?}");
}

#[test]
fn no_amount_of_the_table_has_two_values_with_one_character_changed() {
    let table = table();
    for row in table["amounts"].as_array().unwrap() {
        let text = row["text"].as_str().unwrap();
        let unit = unit_of(&table, row);
        for (at, old) in text.char_indices().take(10) {
            for new in ["", "0", "7", ".", ",", " ", "+", "e", "\u{665}", "\u{a0}"] {
                check_bare_number(&[&text[..at], new, &text[at..]].concat(), &unit);
                check_bare_number(&[&text[..at], new, &text[at + old.len_utf8()..]].concat(), &unit);
            }
        }
    }
}

#[test]
fn a_displayed_amount_is_read_back_with_any_decimals() {
    for decimals in 0..=quorate_types::instruction::DECIMALS_MAX {
        let unit = Unit::new("EUR", decimals);
        for units in [0, 1, 1_000, 1_250, 19_999, u128::MAX].map(Amount) {
            assert_eq!(read(&unit.count(units), Some(&unit)), Ok(units));
        }
    }
}

#[test]
fn a_symbol_that_looks_like_more_digits_counts_only_for_the_asset_that_has_it() {
    for symbol in ["$1", "½", "E+03"] {
        let text = format!("5{symbol}");
        assert_eq!(read(&text, Some(&Unit::new(symbol, 2))), Ok(Amount(500)));
        assert_eq!(read(&text, Some(&Unit::new("EUR", 2))), Err(SYNTAX.to_owned()));
    }
}
