//! Tests of the reader, which needs no node.

mod encodings;
mod execution_dates;
mod statements;
mod workbooks;

use super::assets::{ASSET_NAMES_MAX, Currency};
use super::dates::Day;
use super::file::Row;
use super::numbers::DecimalMark;
use super::records::{COLUMNS_MAX, ROW_BYTES_MAX};
use super::sheet::ROWS_MAX;
use super::*;
use crate::amounts::{AssetArg, Unit};
use crate::error::{Error, reject};
use quorate_types::{AccountId, AssetId};
use std::cell::Cell;

const PAYER: AccountId = AccountId([1; 32]);
const PAYEE: AccountId = AccountId([0xab; 32]);

const TODAY: Day = Day(20_270_310);

fn find(name: &AssetArg) -> Result<Currency, Error> {
    let AssetArg::Symbol(symbol) = name else { return reject("no such id") };
    let decimals = match symbol.as_str() {
        "UNIT" => 0,
        "EUR" => 2,
        "KWD" => 3,
        "GOLD" => 18,
        "TWIN" => return reject("several assets have the symbol"),
        _ => return Err(Error::UnusedSymbol(symbol.clone())),
    };
    Ok(Currency { id: AssetId([decimals; 32]), unit: Unit::new(symbol, decimals) })
}

fn paying(symbol: &str) -> Options {
    Options { assets: vec![symbol.parse().unwrap()], ..Options::default() }
}

fn read_bytes(bytes: &[u8], options: &Options) -> PaymentFile {
    PaymentFile::parse(bytes, PAYER, options, TODAY, &find).unwrap()
}

/// Reads a text in which `@` stands for an address.
fn read(text: &str, options: &Options) -> PaymentFile {
    read_bytes(text.replace('@', &PAYEE.bech32m()).as_bytes(), options)
}

fn problems(file: &PaymentFile) -> String {
    file.problems().iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// Reads a column of amounts, and returns their smallest units or the problems.
fn amounts(cells: &[&str], options: &Options) -> Result<Vec<u128>, String> {
    let rows: Vec<_> = cells.iter().enumerate().map(|(index, cell)| format!("@;{cell};R{index}\n")).collect();
    let file = read(&format!("to;amount;reference\n{}", rows.concat()), options);
    if file.problems.is_empty() {
        Ok(file.rows.iter().map(|row| row.payment.amount.0).collect())
    } else {
        Err(problems(&file))
    }
}

/// A seeded source of choices.
struct Choices(blake3::OutputReader);

impl Choices {
    fn new(seed: u32) -> Self {
        Self(blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof())
    }

    fn below(&mut self, end: usize) -> usize {
        let mut bytes = [0; 4];
        self.0.fill(&mut bytes);
        u32::from_le_bytes(bytes) as usize % end
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

/// The row number, the reference, the cents and the memo of a payment.
type Expected = (usize, String, u128, String);

fn written_amount(cents: usize, mark: char, grouping: &str) -> String {
    match (cents / 100_000, cents / 100 % 1_000, cents % 100) {
        (0, whole, fraction) => format!("{whole}{mark}{fraction:02}"),
        (thousands, whole, fraction) => format!("{thousands}{grouping}{whole:03}{mark}{fraction:02}"),
    }
}

/// Saves random payments in a random dialect.
fn random_file(choices: &mut Choices) -> (Vec<u8>, Vec<Expected>) {
    let separator = choices.pick(&[",", ";", "\t", "|"]);
    let line_break = choices.pick(&["\n", "\r\n", "\r"]);
    let (mark, grouping) =
        choices.pick(&[('.', ""), ('.', ","), ('.', "'"), (',', ""), (',', "."), (',', "\u{202f}")]);
    let rotation = choices.below(5);
    let quotes_all = choices.below(2) == 0;
    let padding = choices.below(3);
    let line = |cells: [&str; 5]| {
        let needs_quotes = |cell: &str| quotes_all || cell.contains(separator) || cell.contains(['"', '\n']);
        let mut cells = cells.map(|cell| {
            if needs_quotes(cell) { format!("\"{}\"", cell.replace('"', "\"\"")) } else { cell.to_owned() }
        });
        cells.rotate_left(rotation);
        cells.join(separator) + &separator.repeat(padding)
    };
    let mut lines = choices
        .pick(&[&[][..], &["Payroll, January; final"], &["\"Löhne\" 2027", ""]])
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>();
    lines.push(line(choices.pick(&[
        ["to", "amount", "reference", "memo", "name"],
        ["Empfänger", "Betrag in €", "Beleg-Nr.", "Verwendungszweck", "Abteilung"],
        ["Bénéficiaire", "MONTANT (EUR)", "Référence", "Libellé", "Nom"],
    ])));
    let mut expected = Vec::new();
    for index in 0..=choices.below(6) {
        lines.extend(choices.pick(&[None, None, Some(""), Some(separator)]).map(str::to_owned));
        let cents = 1 + choices.below(99_999_999);
        let reference = format!("März-A{index}");
        let memo = choices.pick(&["", "a, b; c|d", "5\" nails", "two\nlines", "東京 💶"]);
        let amount = written_amount(cents, mark, grouping) + choices.pick(&["", " €", "\u{a0}EUR"]);
        let written = reference.replace('ä', choices.pick(&["ä", "a\u{308}"]));
        lines.push(line([&PAYEE.bech32m(), &amount, &written, memo, "x"]));
        expected.push((lines.len(), reference, cents as u128, memo.to_owned()));
    }
    let start = if choices.below(4) == 0 { format!("sep={separator}\n") } else { String::new() };
    let text = format!("{start}{}\n", lines.join("\n")).replace('\n', line_break);
    let marked = format!("\u{feff}{text}");
    let bytes = match choices.below(4) {
        0 => text.into_bytes(),
        1 => marked.into_bytes(),
        2 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        _ => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    };
    (bytes, expected)
}

fn found(file: &PaymentFile) -> Vec<Expected> {
    let fields = |Row { number, payment, .. }: &Row| {
        let memo = String::from_utf8(payment.memo.to_vec()).unwrap();
        (*number, payment.reference.to_string(), payment.amount.0, memo)
    };
    file.rows.iter().map(fields).collect()
}

#[test]
fn every_dialect_gives_the_same_payments_and_the_spreadsheets_row_numbers() {
    for seed in 0..300 {
        let (bytes, expected) = random_file(&mut Choices::new(seed));
        let file = read_bytes(&bytes, &paying("EUR"));
        assert_eq!((problems(&file), found(&file)), (String::new(), expected), "seed {seed}");
    }
}

/// `QUORATE_FUZZ_RUNS` sets the number of files for a longer search.
#[test]
fn damaged_files_never_panic_and_never_pay_another_account() {
    let runs = std::env::var("QUORATE_FUZZ_RUNS").map_or(600, |text| text.parse().unwrap());
    for seed in 0..runs {
        let mut choices = Choices::new(seed);
        let (mut bytes, _) = random_file(&mut choices);
        for _ in 0..=choices.below(3) {
            let position = choices.below(bytes.len());
            bytes[position] = choices.pick(b"\"\n\r,;.'-e0q \xc3\xff");
        }
        bytes.truncate(bytes.len() - choices.pick(&[0, 0, 1, 7]));
        let file = read_bytes(&bytes, &paying("EUR"));
        assert!(!file.rows.is_empty() || !file.problems.is_empty(), "seed {seed}");
        assert!(file.rows.iter().all(|row| row.payment.to == PAYEE), "seed {seed}");
    }
}

#[test]
fn an_ambiguous_amount_needs_evidence_of_its_own_kind_or_an_option() {
    let euros = paying("EUR");
    let dinars = paying("KWD");
    for cells in [&["1,250"][..], &["1.250"], &["1.250", "12.50"], &["1,250", "12.50"], &["1,250", "12,50"]] {
        assert!(amounts(cells, &euros).unwrap_err().starts_with("row 2: the amount \"1"), "{cells:?}");
    }
    assert!(amounts(&["1.250"], &dinars).unwrap_err().contains("ambiguous"));
    assert_eq!(amounts(&["1.250", "0.500"], &dinars), Ok(vec![1_250, 500]));
    assert_eq!(amounts(&["1.250", "2.000,5", "7", ",5"], &euros), Ok(vec![125_000, 200_050, 700, 50]));
    for (mark, cents) in [(DecimalMark::Point, 125_000), (DecimalMark::Comma, 125)] {
        assert_eq!(
            amounts(&["1,250"], &Options { decimal_mark: Some(mark), ..paying("EUR") }),
            Ok(vec![cents])
        );
    }
    assert!(
        amounts(&["1,5", "2.50", "3,5"], &euros)
            .unwrap_err()
            .starts_with("row 3: the amount \"2.50\" does not fit")
    );
}

#[test]
fn an_amount_is_never_repaired() {
    let wrong = [
        "",
        "0",
        "0,00",
        "-5",
        "5-",
        "(5)",
        "€ -5",
        "-€5",
        "−5",
        "1.23E+5",
        "1e3",
        "0.125",
        "12.3456",
        "1,23,456",
        "1 2",
        "1.2.3",
        "5%",
        "5k",
        "$5",
        "5 KWD",
        "€5 KWD",
        "Jan 50",
        "01. Mai",
        "01.02.2027",
        "12:50",
        "1/2",
        "５",
        "=5",
        "###",
        "1.5.",
        "999999999999999999999999999999999999999",
    ];
    for cell in wrong {
        assert!(amounts(&[cell], &paying("EUR")).is_err(), "{cell}");
    }
    assert!(amounts(&["5"], &Options::default()).unwrap_err().contains("--asset"));
    assert_eq!(amounts(&["€5", "5 KWD", "EUR 1'000"], &Options::default()), Ok(vec![500, 5_000, 100_000]));
}

#[test]
fn a_reference_that_a_spreadsheet_changes_is_rejected() {
    let is_accepted = |cell: &str| cells::reference(cell).is_ok();
    let wrong = [
        "00123",
        "1 001",
        "１００１",
        "1.23E+11",
        "1234567890123456",
        "01.02.2027",
        "2027-02-01",
        "1/2/27",
        "1-Feb",
        "Mrz 27",
        "1,10",
        "'123",
        "=\"1\"",
        "#REF!",
        "#N/A",
        "?ód?-1",
        "MÃ¤rz-A",
        "a\u{fffd}",
        "a\u{a0}b",
        "a\u{200b}b",
    ];
    let rewritten = "2027:17|2027:17:00|5 PM|2027-02-01T10:00|1-Feb 10:00|5%|5.00%|$5|5 €|CHF 5|Fr. 5|(5)|5-|.5E3|100 1/2|\
                     1/2|3-4|2027-03|MARCH1|January 2027|March 1, 2027|Ma\u{308}rz 27|true|WAHR";
    for cell in wrong.into_iter().chain(rewritten.split('|')) {
        assert!(!is_accepted(cell), "{cell}");
    }
    for cell in [
        "123",
        "INV-00123",
        "2027-01-0042",
        "2027-01-E0042",
        "JAN-0001",
        "#17",
        "Łódź-1",
        "2027/0001",
        "2027-17",
        "INV 5",
        "INV:17",
        "PM-5",
        "A1",
        "MARKET1",
    ] {
        assert!(is_accepted(cell), "{cell}");
    }
}

#[test]
fn a_wrong_table_is_reported_with_its_row() {
    for (text, problem) in [
        ("PK\x03\x04", "the workbook is damaged"),
        ("<?xml version=\"1.0\"?><html/>", "the file is an XML document"),
        (
            "\u{feff}<Document xmlns=\"urn:iso:std:iso:20022:tech:xsd:pain.001.001.09\">",
            "the file is an ISO 20022 message",
        ),
        ("@,5,A\n", "the file has no header"),
        ("to,amount,reference\n", "a file must have 1 to"),
        ("to,amount\n@,5\n", "row 1: the header has no column \"reference\""),
        ("to,amount,reference,Betrag\n@,5,A,6\n", "row 1: the columns B \"amount\" and D \"Betrag\""),
        ("to,account,amount,reference\n@,@,5,A\n", "row 1: the columns A \"to\" and B \"account\""),
        ("@,5,A\nto,amount,reference\n@,5,B\n", "row 1: a payment is above the header"),
        ("to,amount,reference\n@,5,A\n\n@,5,a\n", "row 4: row 2 also has the reference"),
        ("to,amount,reference\nTotal,5,\n", "row 2: this is a total"),
        ("to,amount,reference\n@,5,A\n,5,\n@,5,B\n", "row 3: this is a total"),
        ("to,reference,amount\n@,A,12,50\n", "row 2: the row has 4 cells"),
        ("to,reference,amount,memo\n@,A,12,50,\n", "row 2: the row has 5 cells"),
        ("to,reference,amount,,\n@,A,12,50\n", "row 2: the row has 4 cells"),
        ("to,reference,amount,memo\n@,A,1,250.00\n", "row 2: the amount can be \"1\" or \"1,250.00\""),
        ("to,reference,amount,memo\n@,A,1.250,5 €\n", "row 2: the amount can be"),
        ("to,amount,reference,memo\n@,€12,50,A\n", "row 2: the amount can be"),
        ("to,amount,reference\n@,5,A\n@,5", "row 3: the row has only 2 of 3 cells"),
        ("to,reference,amount\n@,A,1.50\n@,B,2.50\n@,C,12", "row 4: the file seems to be cut off"),
        ("to,amount,reference,memo\n@,5,A,\"cut", "row 2: a quote is never closed"),
        ("to,amount,reference,memo\n@,5,A,\"x\n@,5,B,y\"\n", "row 2: a quoted cell contains other rows"),
        ("\"Title\nto,amount,reference\n@,5,A\n", "row 1: a quote is never closed"),
        ("to,amount,reference,note\n\n@,5,A,\"x\n@,5,B,\n", "row 3: a quote is never closed"),
        ("to,amount,reference\n@,\"12\"50,A\n", "row 2: text follows a closing quote"),
        ("to,amount (cents),reference\n@,5,A\n", "row 2: the amount is marked \"cents\""),
        ("to,amount,reference\n1.23E+63,5,A\n", "row 2: the address \"1.23E+63\" is a number"),
        ("to,amount,reference\n@q,5,A\n", "row 2: the address \"quorate1"),
    ] {
        let problems = problems(&read(text, &paying("EUR")));
        assert!(problems.starts_with(problem), "{text:?}: {problems}");
    }
}

#[test]
fn spaces_around_quotes_and_quotes_inside_a_cell_are_accepted() {
    let file =
        read("to,amount,reference,memo\n@, \"1,250.50\" , \"A\", 5\" nails\n@,5.00,B,", &paying("EUR"));
    let expected = [(2, "A".into(), 125_050, "5\" nails".into()), (3, "B".into(), 500, String::new())];
    assert_eq!(found(&file), expected);
}

#[test]
fn a_stray_quote_never_hides_a_payment() {
    let clean = "Title\nto,amount,reference,memo,note\n@,5,A,x,\"a, b\"\n@,6,B,,\n@,7,C,\"y\",z\n";
    let with_quote = |text: &str, position| format!("{}\"{}", &text[..position], &text[position..]);
    for second in 0..=clean.len() {
        let once = with_quote(clean, second);
        for text in (0..second).map(|first| with_quote(&once, first)).chain([once.clone()]) {
            let file = read(&text, &paying("EUR"));
            let cents: Vec<_> = file.rows.iter().map(|row| row.payment.amount.0).collect();
            assert!(!file.problems.is_empty() || cents == [500, 600, 700], "{text}");
        }
    }
}

#[test]
fn a_column_with_names_is_ignored_and_listed() {
    let file = read("Payer,@\nPayee,Address,Amount,Reference,\nAda,@,5,A,note\n", &paying("EUR"));
    assert_eq!((problems(&file), file.rows.len()), (String::new(), 1));
    assert_eq!(file.ignored_columns, ["A \"Payee\"", "E"]);
}

#[test]
fn digits_after_an_amount_are_accepted_if_they_cannot_belong_to_it() {
    for cells in ["\"1\",250", "1,\"250\"", "1.00,250", "1, 250", "1,2027", "1,2 days"] {
        let file = read(&format!("to,reference,amount,memo\n@,A,{cells}\n"), &paying("EUR"));
        assert_eq!((problems(&file), found(&file)[0].2), (String::new(), 100), "{cells}");
    }
}

/// Returns the problems of a file with one payment of 5 EUR below a title.
fn with_title(title: &str) -> String {
    problems(&read(&format!("{title}\nto;amount;reference\n@;5;A\n"), &paying("EUR")))
}

/// Reads two payments of 5 EUR with a further column.
fn with_column(name: &str, [first, second]: [&str; 2], dismissed: &[&str]) -> PaymentFile {
    let ignored_columns = dismissed.iter().map(ToString::to_string).collect();
    let text = format!("to;amount;reference;{name}\n@;5;A;{first}\n@;5;B;{second}\n");
    read(&text, &Options { ignored_columns, ..paying("EUR") })
}

#[test]
fn an_ignored_column_that_could_be_paid_is_a_problem_until_it_is_dismissed() {
    let other = PAYER.bech32m();
    for (name, cells, role) in [
        ("Creditor", ["@", other.as_str()], "to"),
        ("New", ["", "@x"], "to"),
        ("Net", ["5.00", "4"], "amount"),
        ("Auszahlung", ["", "1.200,00 €"], "amount"),
        ("Paid", ["5 €", "5 JPY"], "amount"),
        ("", ["", "7"], "amount"),
        ("Valuta", ["EUR", "PLN"], "asset"),
        ("Unit", ["", "$"], "asset"),
        ("Payment currency", ["eur", "Yen"], "asset"),
    ] {
        let found = problems(&with_column(name, cells, &[]));
        assert!(found.starts_with("row 3: the column D") && found.ends_with("--ignore-column D"), "{found}");
        assert!(found.contains(&format!("can also mean {role:?}")), "{found}");
        for dismissed in ["D", &name.to_uppercase()].into_iter().filter(|name| !name.is_empty()) {
            assert_eq!(problems(&with_column(name, cells, &[dismissed])), "", "{name}");
        }
    }
    for cells in [["JPY", "see note"], ["PLN", "-"]] {
        assert!(problems(&with_column("Cur", cells, &[])).contains("can also mean \"asset\""), "{cells:?}");
    }
    assert_eq!(problems(&with_column("Betrag", ["6", "7"], &["Betrag"])), "");
    assert!(problems(&with_column("Net", ["5", "5"], &["Gross"])).contains("no column \"Gross\""));
}

#[test]
fn an_ignored_column_that_agrees_or_cannot_be_paid_is_accepted() {
    for (name, cells) in [
        ("Creditor", ["@", "@"]),
        ("Net", ["5.00", "5 €"]),
        ("Valuta", ["EUR", "€"]),
        ("Employee No.", ["17", "18"]),
        ("Name", ["LEE", "SMITH"]),
        ("Due", ["01.02.2027", "2027-02-01"]),
        ("Office", ["Room 12", "E5"]),
    ] {
        assert_eq!(problems(&with_column(name, cells, &[])), "", "{name}");
    }
}

#[test]
fn rows_columns_and_assets_are_limited() {
    let long = read(&format!("to,amount,reference\n{}", "x\n".repeat(ROWS_MAX + 1)), &paying("EUR"));
    assert!(problems(&long).starts_with("a file must have 1 to 100000 payments"));
    let wide = read(&format!("to,amount,reference\n{}x\n", ",".repeat(COLUMNS_MAX)), &paying("EUR"));
    assert_eq!(problems(&wide), "row 2: the row has too many cells");
    let title =
        read(&format!("{}\nto,amount,reference\n@,5,A\n", "a ".repeat(ROW_BYTES_MAX)), &paying("EUR"));
    assert!(problems(&title).starts_with("row 1: the row has more than 64 KiB"));
    let rows: Vec<_> = (0..2 * ASSET_NAMES_MAX).map(|index| format!("x,5,A,S{index}\n")).collect();
    let lookups = Cell::new(0);
    let counting = |name: &AssetArg| {
        lookups.set(lookups.get() + 1);
        find(name)
    };
    let text = format!("to,amount,reference,asset\n{}", rows.concat());
    PaymentFile::parse(text.as_bytes(), PAYER, &Options::default(), TODAY, &counting).unwrap();
    assert_eq!(lookups.get(), ASSET_NAMES_MAX);
}

#[test]
fn a_result_file_replaces_only_a_result_file_and_cannot_be_paid() {
    let directory = tempfile::tempdir().unwrap();
    let input = directory.path().join("in.csv");
    let result = directory.path().join("out.csv");
    std::fs::write(&input, "to;amount;reference;memo\n").unwrap();
    let file = read("to;amount;reference;memo\n@;1,5;7;=1+1\n", &paying("EUR"));
    assert!(file.write_result(&input).is_err());
    file.write_result_before_sending(&result).unwrap();
    assert!(std::fs::read_to_string(&result).unwrap().contains(";unknown;"));
    file.write_result(&result).unwrap();
    let text = std::fs::read_to_string(&result).unwrap();
    assert!(text.contains("2;\"'7\";unpaid;") && text.contains(";\"1,50\";\"EUR\";\"'=1+1\";"), "{text}");
    assert!(problems(&read(&text, &paying("EUR"))).starts_with("this is a result file"));
}
