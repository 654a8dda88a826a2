//! Tests of `.xlsx` and `.ods` files.
//!
//! LibreOffice has saved the files in `samples` from `payroll.fods`, with `soffice --convert-to FORMAT payroll.fods`.

use super::*;
use crate::payment_file::workbook::archive::UNPACKED_BYTES_MAX;
use std::io::{Cursor, Write};
use zip::write::{SimpleFileOptions, ZipWriter};

const SAMPLES: [&[u8]; 3] = [
    include_bytes!("samples/payroll.xlsx"),
    include_bytes!("samples/payroll.ods"),
    include_bytes!("samples/payroll.csv"),
];

type Parts = Vec<(String, String)>;

fn pack(parts: &Parts) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in parts {
        archive.start_file(name, SimpleFileOptions::default().compression_level(Some(1))).unwrap();
        archive.write_all(content.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

fn texts(cells: &[&str], cell: fn(&str) -> String) -> String {
    cells.iter().map(|text| cell(&text.replace('@', &PAYEE.bech32m()))).collect()
}

fn xlsx_texts(cells: &[&str]) -> String {
    texts(cells, |text| format!("<c t='inlineStr'><is><t>{text}</t></is></c>"))
}

fn ods_texts(cells: &[&str]) -> String {
    texts(cells, |text| {
        format!("<table:table-cell office:value-type='string'><text:p>{text}</text:p></table:table-cell>")
    })
}

/// Builds a workbook whose style 1 has the number format `format`, and whose style 2 is struck through. Each sheet has the
/// attributes of its entry and the rows below its header, or is a sheet of notes.
fn xlsx(format: &str, sheets: &[(&str, Option<&str>)]) -> Parts {
    let header = xlsx_texts(&["to", "reference", "amount", "memo"]);
    let mut entries = String::new();
    let mut relationships = String::new();
    let mut parts = Vec::new();
    for (index, (attributes, rows)) in sheets.iter().enumerate() {
        entries += &format!("<sheet {attributes} r:id='r{index}'/>");
        relationships += &format!(
            "<Relationship Id='r{index}' Target='worksheets/{index}.xml' \
             Type='http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet'/>"
        );
        let notes = || format!("<row/><row hidden='1'>{}</row>", xlsx_texts(&["A note"]));
        let rows = rows.map_or_else(notes, |rows| format!("<row>{header}</row>{rows}"));
        parts.push((
            format!("xl/worksheets/{index}.xml"),
            format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"),
        ));
    }
    let styles = format!(
        "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='{format}'/></numFmts>\
         <fonts><font/><font><strike/></font></fonts>\
         <cellXfs><xf numFmtId='0'/><xf numFmtId='164'/><xf numFmtId='0' fontId='1'/></cellXfs></styleSheet>"
    );
    let root = "<Relationships><Relationship Id='r' Target='xl/workbook.xml' \
                Type='http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument'/></Relationships>";
    parts.extend([
        ("_rels/.rels".into(), root.into()),
        ("xl/workbook.xml".into(), format!("<workbook><sheets>{entries}</sheets></workbook>")),
        ("xl/_rels/workbook.xml.rels".into(), format!("<Relationships>{relationships}</Relationships>")),
        ("xl/styles.xml".into(), styles),
    ]);
    parts
}

/// Builds a workbook with these rows below its header. Its style `struck` is struck through.
fn ods(rows: &str) -> Parts {
    let header = ods_texts(&["to", "reference", "amount", "memo"]);
    let content = format!(
        "<office:document-content><style:style style:name='struck'><style:text-properties \
         style:text-line-through-style='solid'/></style:style><table:table table:name='March'>\
         <table:table-row>{header}</table:table-row>{rows}</table:table></office:document-content>"
    );
    vec![("content.xml".into(), content)]
}

fn xlsx_row(attributes: &str, rest: &str) -> String {
    format!("<row {attributes}>{}{rest}</row>", xlsx_texts(&["@", "A"]))
}

fn ods_row(attributes: &str, rest: &str) -> String {
    format!("<table:table-row {attributes}>{}{rest}</table:table-row>", ods_texts(&["@", "A"]))
}

fn one_sheet(format: &str, rows: &str) -> Parts {
    xlsx(format, &[("name='March'", Some(rows))])
}

/// Checks that a workbook pays one amount, or has a problem with the given words.
#[track_caller]
fn check(parts: &Parts, symbol: &str, expected: Result<u128, &str>) {
    let file = read_bytes(&pack(parts), &paying(symbol));
    match expected {
        Ok(units) => {
            assert_eq!(problems(&file), "", "{parts:?}");
            assert_eq!(Vec::from_iter(found(&file).iter().map(|row| row.2)), [units], "{parts:?}");
        }
        Err(words) => assert!(problems(&file).contains(words), "{words}: {}", problems(&file)),
    }
}

#[test]
fn a_payroll_that_libreoffice_saves_pays_the_same_in_every_format() {
    let expected = [
        (4, "2027-03-E01", 310_050, "Salary for March"),
        (5, "2027-03-E02", 285_000, "Lohn für März & Bonus"),
        (6, "2027-03-E03", 1_010, "Two\nlines"),
        (8, "1004", 123_456_789_012, "two  spaces"),
        (9, "2027-03-E05", 30, ""),
    ];
    let expected =
        expected.map(|(row, reference, cents, memo)| (row, reference.to_owned(), cents, memo.to_owned()));
    for sample in SAMPLES {
        let file = read_bytes(sample, &paying("EUR"));
        assert_eq!(problems(&file), "");
        assert_eq!(found(&file), expected);
        assert!(file.rows.iter().all(|row| row.payment.to == PAYEE));
        assert!(problems(&read_bytes(sample, &paying("KWD"))).contains("but the asset is KWD"));
    }
}

#[test]
fn a_number_pays_what_it_shows_and_never_the_noise_of_floating_point() {
    for (value, format, shown, symbol, expected) in [
        ("0.30000000000000004", "General", "0.3", "GOLD", Ok(3 * 10_u128.pow(17))),
        ("1234.0999999999999", "#,##0.00", "1.234,10", "EUR", Ok(123_410)),
        ("10.100000000000364", "0.00", "10.10", "GOLD", Ok(101 * 10_u128.pow(17))),
        ("9.9999999999999", "0.00", "10.00", "EUR", Ok(1_000)),
        ("1.125", "General", "1,125", "KWD", Ok(1_125)),
        ("1250", "#,##0\\ [$€-407];[Red]\\-0", "1.250 €", "EUR", Ok(125_000)),
        ("5", "_-* #,##0.00\\ \"EUR\"_-;;;_-@_-", " 5.00 EUR ", "EUR", Ok(500)),
        ("999999999999.99", "0.00", "999999999999.99", "EUR", Ok(99_999_999_999_999)),
        ("10.100000000000364", "General", "10.1000000000004", "GOLD", Err("computes exactly")),
        ("12345678901234568", "0", "12345678901234600", "EUR", Err("computes exactly")),
        ("12.5", "0", "13", "EUR", Err("more decimals than it shows")),
        ("33.333333333333336", "0.00", "33.33", "EUR", Err("more decimals than it shows")),
        ("1500000", "#,##0,", "1,500", "EUR", Err("shows other digits")),
        ("5", "[$$-409]0.00", "$5.00", "EUR", Err("marked \"$\"")),
        ("5", "0%", "500%", "EUR", Err("\"500%\" in the column C \"amount\" is a percentage")),
        ("5", ";;;", "", "EUR", Err("shows other digits")),
        ("-5", "0;(0)", "(5)", "EUR", Err("minus sign")),
    ] {
        check(&one_sheet(format, &xlsx_row("", &format!("<c s='1'><v>{value}</v></c>"))), symbol, expected);
        let cell = format!(
            "<table:table-cell office:value-type='float' office:value='{value}'><text:p>{shown}</text:p></table:table-cell>"
        );
        check(&ods(&ods_row("", &cell)), symbol, expected);
    }
}

#[test]
fn a_number_does_not_settle_the_notation_of_text() {
    let number = format!("<row>{}<c><v>0.5</v></c></row>", xlsx_texts(&["@", "B"]));
    check(
        &one_sheet("0", &(number + &xlsx_row("", &xlsx_texts(&["1.250"])))),
        "KWD",
        Err("row 3: the amount \"1.250\" is ambiguous"),
    );
}

#[test]
fn a_cell_or_row_that_is_not_what_it_seems_is_a_problem() {
    let five = "<c><v>5</v></c>";
    let with_reference = |cell: &str| format!("<row>{}{cell}{five}</row>", xlsx_texts(&["@"]));
    for (format, rows, expected) in [
        ("0", xlsx_row("", "<c><f>2+3</f><v>5</v></c><c t='str'><f>\"\"</f><v></v></c>"), Ok(500)),
        (
            "0",
            xlsx_row("", "<c><f>2+3</f><v/></c>"),
            Err("row 2 of the sheet \"March\" has no stored result"),
        ),
        ("0", xlsx_row("", "<c t='e'><v>#DIV/0!</v></c>"), Err("error of a formula")),
        ("0", xlsx_row("r='7' hidden='1'", five), Err("row 7: the row is hidden")),
        ("0", xlsx_row("", "<c s='2'><v>5</v></c>"), Err("struck through")),
        ("d-mmm", xlsx_row("", "<c s='1'><v>46400</v></c>"), Err("is a date")),
        ("mmm-yy", xlsx_row("", &format!("{five}<c s='1'><v>46400</v></c>")), Err("is a date")),
        ("00000", with_reference("<c s='1'><v>123</v></c>"), Err("shows other digits")),
        ("\"INV-\"0", with_reference("<c s='1'><v>123</v></c>"), Err("formatted number")),
        ("\"INV-\"@", with_reference("<c s='1' t='str'><v>A</v></c>"), Err("shows other digits or text")),
    ] {
        check(&one_sheet(format, &rows), "EUR", expected);
    }
    let five = ods_texts(&["5"]);
    let comment = "<office:annotation><text:p>9</text:p></office:annotation><text:p>";
    for (rows, expected) in [
        (ods_row("", &five.replace("<text:p>", comment)), Ok(500)),
        (ods_row("table:visibility='filter'", &five), Err("row 2: the row is hidden")),
        (ods_row("table:number-rows-repeated='2'", &five), Err("row 3: row 2 also has the reference")),
        (ods_row("", &five.replace("office:", "table:style-name='struck' office:")), Err("struck through")),
        (ods_row("", "<table:table-cell table:formula='of:=2+3'/>"), Err("has no stored result")),
        (
            ods_row("", "<table:table-cell office:value-type='date' office:date-value='2027-03-01'/>"),
            Err("is a date"),
        ),
    ] {
        check(&ods(&rows), "EUR", expected);
    }
}

/// Replaces a text in all parts of a workbook.
fn edited(mut parts: Parts, old: &str, new: &str) -> Parts {
    assert!(parts.iter().any(|(_, content)| content.contains(old)), "{old}");
    parts.iter_mut().for_each(|(_, content)| *content = content.replace(old, new));
    parts
}

#[test]
fn a_line_through_single_characters_stops_its_row() {
    let with_memo = |cell: &str| one_sheet("0", &xlsx_row("", &format!("<c><v>5</v></c>{cell}")));
    for (line, expected) in [("<strike/>", Err("struck through")), ("<strike val='false'/>", Ok(500))] {
        let runs = format!("<r><rPr>{line}</rPr><t>March</t></r><r><t> rent</t></r>");
        check(&with_memo(&format!("<c t='inlineStr'><is>{runs}</is></c>")), "EUR", expected);
        for (index, expected) in [(0, Ok(500)), (1, expected)] {
            let mut parts = with_memo(&format!("<c t='s'><v>{index}</v></c>"));
            parts.push((
                "xl/sharedStrings.xml".into(),
                format!("<sst><si><t>Rent</t></si><si>{runs}</si></sst>"),
            ));
            check(&parts, "EUR", expected);
        }
    }
}

#[test]
fn a_conditional_format_must_not_strike_rows_through() {
    let refusal = Err("a conditional format can strike rows through");
    let formats = "<dxfs><dxf><font><strike val='0'/></font></dxf><dxf><font><strike/></font></dxf></dxfs></styleSheet>";
    let styled = || edited(one_sheet("0", &xlsx_row("", "<c><v>5</v></c>")), "</styleSheet>", formats);
    for (rule, expected) in [
        ("<cfRule dxfId='0'/>", Ok(500)),
        ("<cfRule dxfId='1'/>", refusal),
        ("<x14:cfRule><x14:dxf><font><strike/></font></x14:dxf></x14:cfRule>", refusal),
    ] {
        check(&edited(styled(), "</sheetData>", &format!("</sheetData>{rule}")), "EUR", expected);
    }
    let named = || {
        edited(
            ods(&ods_row("", &ods_texts(&["5"]))),
            "name='struck'",
            "name='Off_5f_1' style:display-name='Off_1'",
        )
    };
    for (style, expected) in [("Off_1", refusal), ("Off_5f_1", refusal), ("Bad", Ok(500))] {
        let formats = format!("<calcext:condition calcext:apply-style-name='{style}'/></table:table>");
        check(&edited(named(), "</table:table>", &formats), "EUR", expected);
    }
}

#[test]
fn a_struck_cell_stops_its_row_wherever_its_style_is_set() {
    let five = ods_texts(&["5"]);
    let plain = || ods(&ods_row("", &five));
    let styled = |name: &str| {
        ods(&ods_row("", &five.replace("office:", &format!("table:style-name='{name}' office:"))))
    };
    let column = "'March'><table:table-column table:number-columns-repeated='2'/>\
                  <table:table-column table:default-cell-style-name='struck'/>";
    let child = "<style:style style:name='child' style:parent-style-name='Gone'/><table:table ";
    let named = "<style:style style:name='Gone'><style:text-properties style:text-line-through-type='single'/></style:style>";
    let mut inherited = edited(styled("child"), "<table:table ", child);
    inherited.push(("styles.xml".into(), named.into()));
    let name = "<c s='2' t='str'><v>Ben</v></c>";
    let struck_name = one_sheet("0", &xlsx_row("", &format!("<c><v>5</v></c><c/>{name}")));
    for parts in [
        &edited(plain(), "'March'>", column),
        &ods(&ods_row("table:default-cell-style-name='struck'", &five)),
        &inherited,
        &edited(plain(), ">5<", "><text:span text:style-name='struck'>5</text:span><"),
        &struck_name,
    ] {
        check(parts, "EUR", Err("struck through"));
    }
    let unstruck = edited(
        edited(plain(), "'March'>", column),
        "office:value-type",
        "table:style-name='Default' office:value-type",
    );
    check(&unstruck, "EUR", Ok(500));
    let dismissing = Options { ignored_columns: vec!["E".into()], ..paying("EUR") };
    assert_eq!(problems(&read_bytes(&pack(&struck_name), &dismissing)), "");
}

#[test]
fn a_cell_that_a_merged_one_covers_is_empty() {
    let second = format!("<row>{}<c><v>999</v></c></row>", xlsx_texts(&["@", "B"]));
    let parts = one_sheet("0", &(xlsx_row("", "<c><v>5</v></c>") + &second));
    let merges = "</sheetData><mergeCells><mergeCell ref='C2:C3'/><mergeCell ref='D1:E1'/></mergeCells>";
    let file = read_bytes(&pack(&edited(parts, "</sheetData>", merges)), &paying("EUR"));
    assert_eq!(problems(&file), "row 3: the amount is missing");
}

#[test]
fn a_reference_must_not_depend_on_the_clock_or_on_chance() {
    for (reference, memo, expected) in [
        ("TEXT(NOW(),0)", "1", Err("changes by itself")),
        ("D2", "RANDBETWEEN(1,9)", Err("changes by itself")),
        ("D2", "1", Ok(500)),
    ] {
        let cell = |formula| format!("<c t='str'><f>{formula}</f><v>A</v></c>");
        let row =
            format!("<row>{}{}<c><v>5</v></c>{}</row>", xlsx_texts(&["@"]), cell(reference), cell(memo));
        check(&one_sheet("0", &row), "EUR", expected);
        let cell =
            |formula| ods_texts(&["A"]).replace("office:", &format!("table:formula='of:={formula}' office:"));
        let cells = [ods_texts(&["@"]), cell(reference), ods_texts(&["5"]), cell(memo)].concat();
        check(&ods(&format!("<table:table-row>{cells}</table:table-row>")), "EUR", expected);
    }
    let row = format!("<row>{}<c t='str'><f>RunDay</f><v>A</v></c><c><v>5</v></c></row>", xlsx_texts(&["@"]));
    let name = "</sheets><definedNames><definedName name='RunDay'>TODAY()</definedName></definedNames>";
    check(&edited(one_sheet("0", &row), "</sheets>", name), "EUR", Err("changes by itself"));
    let memo = "<c><v>5</v></c><c t='str'><f>TODAY()</f><v>March</v></c>";
    check(&one_sheet("0", &xlsx_row("", memo)), "EUR", Ok(500));
}

#[test]
fn another_sheet_is_a_problem_only_if_it_has_payments() {
    for (rows, expected) in [
        (&[&["@", "B", "7"][..]][..], Err("row 1 of the sheet \"Other\" looks like a payment")),
        (&[&["Ada", "7.50", "@"]], Err("looks like a payment")),
        (&[&["Account", "Amount"], &["6000 Salaries", "5"]], Ok(500)),
        (&[&["@", "Ada", "E01"]], Ok(500)),
        (&[&["to", "amount", "reference"], &["quorate1", "5", "B"]], Err("can both have the payments")),
        (&[&["to", "amount", "reference"]], Ok(500)),
        (&[&["Description", "Amount"], &["Salaries", "5"]], Ok(500)),
        (&[&["Account", "Name", "Currency"], &["@", "Ada", "EUR"]], Ok(500)),
    ] {
        let rows: String = rows
            .iter()
            .map(|cells| format!("<table:table-row>{}</table:table-row>", ods_texts(cells)))
            .collect();
        let other = format!("<table:table table:name='Other'>{rows}</table:table><table:table ");
        check(&edited(ods(&ods_row("", &ods_texts(&["5"]))), "<table:table ", &other), "EUR", expected);
    }
}

#[test]
fn exactly_one_visible_sheet_must_have_payments() {
    let row = xlsx_row("", "<c><v>5</v></c>");
    let rows = Some(row.as_str());
    for (sheets, expected) in [
        (&[("name='Notes'", None), ("name='March'", rows)][..], Ok(500)),
        (&[("name='March'", rows), ("name='April'", rows)], Err("can both have the payments")),
        (&[("name='Notes'", None), ("name='Old' state='hidden'", rows)], Err("is hidden")),
        (&[("name='Notes'", None)], Err("no sheet has a header")),
        (&[("name='USD'", rows)], Err("the sheet's name \"USD\" names the currency")),
    ] {
        check(&xlsx("0", sheets), "EUR", expected);
    }
    check(&vec![("payments.csv".into(), String::new())], "EUR", Err("no .xlsx or .ods workbook"));
}

#[test]
fn the_unpacked_size_is_limited() {
    let styles = vec![("xl/styles.xml".into(), " ".repeat(UNPACKED_BYTES_MAX / 32 + 1))];
    check(&styles, "EUR", Err("larger than 256 MiB"));
    let repeated = ods_row("table:number-rows-repeated='4000000000'", &ods_texts(&[&"x".repeat(100_000)]));
    check(&ods(&repeated), "EUR", Err("larger than 256 MiB"));
    let font = format!("<font><name val='{}'/></font>", "A".repeat(100_000));
    let copies = "<xf fontId='0'/>".repeat(3_000) + "</cellXfs>";
    let fonts = edited(edited(one_sheet("0", ""), "<font/>", &font), "</cellXfs>", &copies);
    check(&fonts, "EUR", Err("larger than 256 MiB"));
    let mut strings = one_sheet("0", "");
    strings.push(("xl/sharedStrings.xml".into(), format!("<sst>{}</sst>", "<si/>".repeat(3_000_000))));
    check(&strings, "EUR", Err("larger than 256 MiB"));
}

/// The parts are damaged before they are packed, because the archive's checksums would reject nearly every file.
#[test]
fn damaged_workbooks_never_panic_and_never_pay_another_account() {
    let runs = std::env::var("QUORATE_FUZZ_RUNS").map_or(300, |text| text.parse().unwrap());
    let number = "<table:table-cell table:number-columns-repeated='1' office:value-type='float' office:value='5.5'>\
                  <text:p>5.50<text:s text:c='2'/>€</text:p></table:table-cell>";
    let originals = [
        one_sheet("#,##0.00 [$€-407];0", &xlsx_row("r='2'", "<c r='C2' s='1'><f>1</f><v>5.5</v></c>")),
        ods(&ods_row("table:number-rows-repeated='1'", number)),
    ];
    for seed in 0..runs {
        let mut choices = Choices::new(seed);
        let mut parts = originals[choices.below(2)].clone();
        for _ in 0..=choices.below(3) {
            let part = choices.below(parts.len());
            let text = &mut parts[part].1;
            let places: Vec<_> =
                text.match_indices(|sign: char| sign.is_ascii_digit() || "<>'".contains(sign)).collect();
            let place = choices.pick(&places).0;
            let damage = choices.pick(&[
                "",
                "0",
                "-1",
                "1e999",
                "NaN",
                "18446744073709551615",
                "<",
                "/>",
                "&",
                ";",
                "XFD9",
            ]);
            text.replace_range(place..=place, damage);
        }
        let file = read_bytes(&pack(&parts), &paying("EUR"));
        assert!(!file.rows.is_empty() || !file.problems.is_empty(), "seed {seed}");
        assert!(file.rows.iter().all(|row| row.payment.to == PAYEE), "seed {seed}");
    }
}
