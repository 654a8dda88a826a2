//! Times in requests, and statements as CSV.

use crate::model::request;
use quorate_rpc_types::Time;
use quorate_rpc_types::statement::{Csv, Statement};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::json;

#[test]
fn times_are_parsed_as_people_write_them() {
    let period = |text: &str| text.parse::<Time>().map(|time| [time.start().utc(), time.end().utc()]);
    for (text, start, end) in [
        ("2024", "2024-01-01 00:00:00.000", "2025-01-01 00:00:00.000"),
        ("2024-02", "2024-02-01 00:00:00.000", "2024-03-01 00:00:00.000"),
        (" 2026-12-31 ", "2026-12-31 00:00:00.000", "2027-01-01 00:00:00.000"),
        ("2026-03-01T00:30+02:00", "2026-02-28 22:30:00.000", "2026-02-28 22:30:00.000"),
        ("2026-03-01T00:30:00 02:00", "2026-02-28 22:30:00.000", "2026-02-28 22:30:00.000"),
        ("2026-03-01 17:00:01.25-05:30", "2026-03-01 22:30:01.250", "2026-03-01 22:30:01.250"),
        ("1767225600001", "2026-01-01 00:00:00.001", "2026-01-01 00:00:00.001"),
    ] {
        let [found_start, found_end] = period(text).unwrap();
        assert_eq!([&found_start[..23], &found_end[..23]], [start, end], "{text}");
    }
    // Unix seconds and dates without hyphens would otherwise be read as instants in January 1970.
    for text in
        ["", "1767225600", "20260301", "2026-02-29", "2026-13", "01.03.2026", "1969", "2026-03-01T25:00"]
    {
        assert!(period(text).unwrap_err().contains("such as 2026-03"), "{text}");
    }
}

#[test]
fn mutated_times_never_panic_and_survive_a_round_trip() {
    let mut random = StdRng::seed_from_u64(1);
    let alphabet: Vec<_> = "0123456789-+:. TZä€".chars().collect();
    let mut valid = 0;
    for sample in
        ["9999-12-31T23:59:59.999-01:00", "1970-01-01 00:00+00:01", "2026-03", "9999"].repeat(10_000)
    {
        let mut text: Vec<_> = sample.chars().collect();
        for _ in 0..random.random_range(0..3) {
            let at = random.random_range(0..text.len());
            let count = random.random_range(0..3);
            let inserted: Vec<_> =
                (0..count).map(|_| alphabet[random.random_range(0..alphabet.len())]).collect();
            text.splice(at..=at, inserted);
        }
        if let Ok(time) = String::from_iter(text).parse::<Time>() {
            assert_eq!(time.to_string().parse(), Ok(time));
            valid += 1;
        }
    }
    assert!(valid > 5_000);
}

#[test]
fn csv_keeps_memos_as_text_and_amounts_exact() {
    let account = crate::chain::id(0);
    let zero = "00".repeat(32);
    let at = |height, balance| json!({ "height": height, "timestamp_ms": 1_767_225_600_000_u64, "balance": balance });
    let statement: Statement = request(json!({
        "account": account, "asset": zero, "symbol": "EUR", "decimals": 2, "issuer": null,
        "from_ms": 1_767_225_600_000_u64, "to_ms": 1_767_312_000_000_u64, "period_ended": true,
        "opening": at(1, "123456789012345678901"), "closing": at(2, "123456789012345678896"),
        "movements": [{
            "timestamp_ms": 1_767_229_200_000_u64, "height": 2, "index": 0, "transaction": "ab".repeat(32),
            "credit": false, "counterparty": null, "amount": "5", "balance": "123456789012345678896",
            "memo": hex::encode("=1+1;\"=2\"")
        }]
    }));
    let english = Csv::new(false);
    let german = Csv::new(true);
    assert!(german.opening(&statement).starts_with("\u{feff}date;time_utc;type;"));
    assert!(english.closing(&statement).starts_with("2026-01-01,23:59:59,closing balance,"));
    let row = english.movements(&statement);
    let start = "2026-01-01,01:00:00,burned,,\"'=1+1;\"\"'=2\"\"\",-0.05,1234567890123456788.96,";
    assert!(row.starts_with(start) && row.contains("\"EUR 1234567890123456788.96\""), "{row}");
    assert!(german.movements(&statement).contains(";\"-0,05\";\"1234567890123456788,96\";"));
}
