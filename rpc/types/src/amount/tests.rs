use super::*;
use serde_json::Value;

const MODES: [(&str, Mode); 4] =
    [("strict", Mode::Strict), ("command_line", Mode::CommandLine), ("step", Mode::Step), ("sdk", Mode::Sdk)];

fn table() -> Value {
    serde_json::from_str(include_str!("../../../../tests/amounts/table.json")).unwrap()
}

fn unit_of(table: &Value, row: &Value) -> Unit {
    let symbol = row["asset"].as_str().unwrap();
    Unit::new(symbol, table["decimals"][symbol].as_u64().unwrap().try_into().unwrap())
}

#[test]
fn advice_is_accepted_in_strict_mode_and_never_multiplies_a_decimal_amount() {
    let (table, mut suggestions) = (table(), 0);
    for row in table["amounts"].as_array().unwrap() {
        let (text, unit) = (row["text"].as_str().unwrap(), unit_of(&table, row));
        let Ok(WrittenAmount { number, .. }) = text.parse() else { continue };
        for (name, mode) in MODES.into_iter().filter(|_| number.contains('.')) {
            let message = read(text, Some(&unit), mode).map_or_else(Some, |reading| reading.warning);
            let Some((_, advice)) = message.as_ref().and_then(|message| message.split_once("Write")) else {
                continue;
            };
            for suggestion in advice.split('"').skip(1).step_by(2) {
                let suggested = read(suggestion, Some(&unit), Mode::Strict).unwrap().units;
                assert_eq!(Some(suggested), Amount::from_decimal(&number, unit.decimals), "{name} {text:?}");
                suggestions += 1;
            }
        }
    }
    assert!(suggestions > 50, "{suggestions}");
}

/// Checks that strict mode agrees with every other mode, and that the values of earlier releases are kept.
fn check_modes(text: &str, unit: &Unit) {
    let [strict, command_line, step, sdk] = MODES.map(|(_, mode)| read(text, Some(unit), mode).ok());
    match &strict {
        Some(strict) => {
            assert_eq!((&command_line, &sdk), (&Some(strict.clone()), &Some(strict.clone())), "{text:?}");
            assert!(strict.warning.is_none() && step.iter().all(|step| step == strict), "{text:?}");
        }
        None => assert!(command_line.iter().chain(&sdk).all(|one| one.warning.is_some()), "{text:?}"),
    }
    if let Ok(units) = text.parse() {
        assert_eq!(step.map(|step| step.units), Some(Amount(units)), "{text:?}");
    }
    if let Some(units) = Amount::from_decimal(text, unit.decimals) {
        assert_eq!(sdk.map(|sdk| sdk.units), Some(units), "{text:?}");
    }
}

#[test]
fn the_modes_agree_on_every_amount_of_the_table_with_one_character_changed() {
    let table = table();
    for row in table["amounts"].as_array().unwrap() {
        let (text, unit) = (row["text"].as_str().unwrap(), unit_of(&table, row));
        for (at, old) in text.char_indices().take(10) {
            for new in ["", "0", "7", ".", ",", " ", "+", "e", "\u{665}", "\u{a0}"] {
                check_modes(&[&text[..at], new, &text[at..]].concat(), &unit);
                check_modes(&[&text[..at], new, &text[at + old.len_utf8()..]].concat(), &unit);
            }
        }
    }
}

#[test]
fn a_displayed_amount_is_read_back_in_strict_mode_with_any_decimals() {
    for decimals in 0..=quorate_types::instruction::DECIMALS_MAX {
        let unit = Unit::new("EUR", decimals);
        for units in [0, 1, 1_000, 1_250, 19_999, u128::MAX].map(Amount) {
            assert_eq!(read(&unit.count(units), Some(&unit), Mode::Strict), Ok(Reading::unambiguous(units)));
        }
    }
}

#[test]
fn a_symbol_that_looks_like_more_digits_counts_only_for_the_asset_that_has_it() {
    for symbol in ["$1", "½", "E+03"] {
        let text = format!("5{symbol}");
        assert_eq!(
            read(&text, Some(&Unit::new(symbol, 2)), Mode::Strict),
            Ok(Reading::unambiguous(Amount(500)))
        );
        assert_eq!(read(&text, Some(&Unit::new("EUR", 2)), Mode::Strict), Err(SYNTAX.to_owned()));
    }
}
