//! Tests of what a file says besides its payments: titles, marks, dates and its end.

use super::*;

#[test]
fn a_title_that_contradicts_the_payments_is_a_problem() {
    let currencies = "Currency;USD;|Supplier payments in JPY|Payroll (chf)|Total: $5|in US dollars|Amounts in PLN|Währung: XYZ|\
                      Payments in GOLD|Salaries in TRY|EUR and USD|Currency: pln|Dollar payroll|in Swiss franc|in sterling|\
                      in HRK|Payroll (GOLD)|Payments in TWIN";
    let scales = "Amounts in thousands|in TEUR|Beträge in Tsd. €|EUR '000|(€000s)|k€|in 1.000 EUR|EUR million|in cents|x1000|\
                  Minor units|Amounts in EUR x 1,000|Amounts x 1000|Amounts × 1.000|in 1,000s|('000)|Amounts (thousand)|\
                  in Tausenden|in Mill. EUR|Thousands of euros";
    let stops = "CANCELLED|Draft, do not pay|Direct debits for March|Already paid on 2 Jan|Superseded|\
                 List of cancelled payments|Not to be paid";
    for (titles, cause) in
        [(currencies, "names the currency"), (scales, "gives a scale"), (stops, "no payments to make")]
    {
        for title in titles.split('|') {
            let found = with_title(title);
            assert!(found.starts_with("row 1: the title") && found.contains(cause), "{title}: {found}");
            assert!(found.ends_with("change or delete the title"), "{found}");
        }
    }
    let mixed = read("Payments in EUR\nto;amount;reference\n@;5 EUR;A\n@;5 KWD;B\n", &Options::default());
    assert!(problems(&mixed).contains("also pays KWD"));
}

#[test]
fn an_ordinary_title_needs_no_option() {
    let titles = "Payroll March 2027|ACME LTD, ALL STAFF|PAYMENTS IN MAY|Payroll in EUR|Currency;eur|Löhne in €|In euros|\
                  Total EUR 12,000.00|Total;EUR 1,000|Dollar Tree Inc.|Thousand Oaks office|Fr. Müller|Debit account;Main|\
                  Created 2027-03-09 by Mike Pence|Void Studios Ltd payroll|Payroll without cancelled rows|\
                  Refunds for cancelled orders|Millions Ltd payroll|Mio GmbH Lohn|CAD department payroll|ASSET MANAGEMENT|\
                  Approved by: K. Smith|Holiday pay - 100 per cent|Paid leave|Supplier run (credit note deducted)|\
                  Salary is paid in arrears|Total : 25\u{202f}000,00 €|AT&T EUR invoices|Currency;EUR;M. Smith";
    for title in titles.split('|') {
        assert_eq!(with_title(title), "", "{title}");
    }
}

#[test]
fn a_row_that_is_marked_as_no_payment_is_a_problem_until_its_column_is_dismissed() {
    for (name, cells) in [
        ("Status", ["approved", "cancelled"]),
        ("Status", ["OK", "awaiting review"]),
        ("Note", ["Refund of a cancelled flight", "Cancelled by Ada"]),
        ("Bemerkung", ["", "STORNIERT"]),
        ("", ["", "do not pay!"]),
        ("D/C", ["C", "D"]),
        ("S/H", ["H", "S"]),
        ("Debit/Credit", ["Credit entry", "Debit entry"]),
        ("Name", ["Ada Void", "VOID"]),
        ("Kind", ["credit", "Debit"]),
        ("Approved", ["YES", ""]),
        ("Approved", ["1", "0"]),
        ("On hold", ["FALSE", "TRUE"]),
        ("Unit", ["", "cents"]),
        ("Execution date", ["2027-03-10", "2027-03-11"]),
        ("Ausführungsdatum", ["01.03.27", "01.04.27"]),
        ("Payment date", ["03/03/2027", "01/04/2027"]),
        ("Pay date", ["March 9, 2027", "1-Apr-27"]),
        ("Pay date", ["20270310", "20270401"]),
        ("Pay date", ["asap", "end of month"]),
        ("Do not pay", ["", "x"]),
        ("Rejected", ["no", "yes"]),
        ("Deleted", ["no", "yes"]),
        ("is_cancelled", ["false", "true"]),
        ("Cancelled on", ["", "2027-01-02"]),
        ("Pay?", ["yes", "no"]),
        ("State", ["CA", "refused"]),
        ("Payment block", ["", "A"]),
        ("Debit", ["", "x"]),
        ("Debit", ["0.00", "5"]),
        ("Debit/Credit indicator", ["C", "D"]),
        ("Transaction type", ["C", "D"]),
        ("Estado", ["aprobado", "anulado"]),
        ("Status", ["Approved for payment", ""]),
        ("Note", ["Paid leave", "Payment cancelled"]),
        ("Note", ["Void Studios Ltd", "Invoice void"]),
        ("Name", ["Ada Void", "Ben (do not pay)"]),
        ("", ["All amounts in EUR", "All amounts in USD"]),
        ("", ["", "amounts in thousands"]),
        ("Execution date (UTC)", ["", "2027-03-31"]),
        ("Execution date (DD.MM.YYYY)", ["", "31.03.2027"]),
        ("Date of execution", ["", "2027-03-31"]),
        ("Planned payment date", ["", "2027-03-31"]),
        ("Exec. date", ["10/03/2027", "2027-03-31"]),
        ("Date", ["01/04/2027", "2027-03-31"]),
        ("Date", ["4 Mar 27 10:00", "31-Mar-27 10:27:00"]),
        ("Date", ["March 2027", "April 2027"]),
        ("Date", ["2027-03", "04/2027"]),
        ("Date", ["Mar-27", "Apr-27"]),
        ("Date", ["Jun-26", "Dec-27"]),
        ("Date", ["15-Mar-25", "15-Nov-29"]),
        ("Date", ["15. Mär. 25", "29 Mar 10 AM"]),
        ("Date", ["2-Mar", "March 31, 27"]),
        ("Date", ["09.03.", "15.03."]),
        ("Date", ["3/9", "3/15"]),
        ("Execution date", ["10 March", "31 March 10:00"]),
        ("Execution date", ["4 Mar 27 10:00", "End of March 2027"]),
    ] {
        let found = problems(&with_column(name, cells, &[]));
        assert!(found.starts_with("row 3: ") && found.ends_with("--ignore-column D"), "{name}: {found}");
        assert_eq!(found.lines().count(), 1, "{found}");
        assert_eq!(problems(&with_column(name, cells, &["D"])), "", "{name}");
    }
}

#[test]
fn a_memo_can_mark_its_row() {
    let with_memo = |memo| {
        let mut file = read(&format!("to;amount;reference;memo\n@;5;A;{memo}\n"), &paying("EUR"));
        file.check_paid_marks();
        problems(&file)
    };
    let marks = "Cancelled|Payment cancelled|Invoice 7 - do not pay|Cancelled by Ada|already paid by cheque|PAID|\
                 Paid on 2 Jan|Invoice 7 - CANCELLED|INV-7 (cancelled)|Invoice 7 - already paid";
    for memo in marks.split('|') {
        assert!(with_memo(memo).starts_with("row 2: the memo is"), "{memo}");
    }
    let texts = "Refund of a cancelled flight|Invoice 7 paid in full|2 x 1000 screws|Debit card fee|Invoice 4711 less credit note 12|\
                 Blocked drain repair|Salary is paid monthly|Balance, deposit already paid|Refund: cancelled flight|Paid by Acme Ltd";
    for memo in texts.split('|') {
        assert_eq!(with_memo(memo), "", "{memo}");
    }
}

#[test]
fn a_note_beside_the_header_counts_as_a_title() {
    for note in
        [";All amounts in USD thousands", "Currency:;USD", "Currency:;pln", "Execution date;2027-03-31"]
    {
        let text = format!("to;amount;reference;{note}\n@;5;A;;\n");
        let found = problems(&read(&text, &paying("EUR")));
        assert!(found.starts_with("row 1: ") && found.ends_with("--ignore-column E"), "{note}: {found}");
        assert_eq!(
            problems(&read(&text, &Options { ignored_columns: vec!["E".into()], ..paying("EUR") })),
            ""
        );
    }
}

#[test]
fn the_summary_counts_the_later_value_dates() {
    let summary = |cells| with_column("Value date", cells, &[]).summary();
    assert!(
        summary(["2027-03-31", "01.04.2027"]).contains("2 rows have a later value date, and are paid now")
    );
    assert!(!summary(["2027-03-10", ""]).contains("later value date"));
}

#[test]
fn a_final_total_must_be_the_sum() {
    for (rest, problem) in [
        ("Total,30.50,\n", ""),
        ("Total amount,30.50,\n", ""),
        (",30.5 €,", ""),
        ("Total,30,\n", "row 4: the total is \"30\", but the rows add up to 30.50 EUR"),
        ("Total,30.50 USD,\n", "row 4: the total \"Total: 30.50 USD\" names the currency"),
        ("Total,30.50,\n@,1,C\n", "row 4: this is a total"),
        (",30.50,,Ben\n", "row 4: this is a total"),
    ] {
        let name = if rest.contains("Ben") { "," } else { "" };
        let text = format!("to,amount,reference{name}\n@,10.50,A{name}\n@,20,B{name}\n{rest}");
        let found = problems(&read(&text, &paying("EUR")));
        assert!(found.starts_with(problem) && found.is_empty() == problem.is_empty(), "{rest}: {found}");
    }
}

#[test]
fn a_payment_without_an_address_is_no_total() {
    for last in ["Summer Jones,,10,", "Total Energies,,10,B", "Acme,,10,TOTAL-0127"] {
        let file = read(&format!("name,to,amount,reference\nAda,@,10,A\n{last}\n"), &paying("EUR"));
        assert!(problems(&file).starts_with("row 3: "), "{last}");
    }
}

#[test]
fn an_ordinary_column_needs_no_option() {
    for (name, cells) in [
        ("Value date", ["2027-03-01", "31.03.2027"]),
        ("Value Date", ["20270301", "20270302"]),
        ("Due date", ["2027-03-31", ""]),
        ("Execution date", ["28/02/2027", "2/28/2027 10:00"]),
        ("Status", ["Approved", "OPEN"]),
        ("Marital status", ["single", "married"]),
        ("D/C", ["C", "CR"]),
        ("Grade", ["C", "D"]),
        ("Name", ["Pence", "Voight"]),
        ("First name", ["Mio", "Skip"]),
        ("Supplier", ["Void Studios Ltd", "Millions"]),
        ("Cost center", ["4711", "000"]),
        ("Employee", ["1001", "1002"]),
        ("Dept", ["FIN", "OPS"]),
        ("Country", ["DEU", "FRA"]),
        ("Tax ID", ["0.00 EUR", ""]),
        ("Sex", ["M", "F"]),
        ("Date", ["March", "2027-03-10"]),
        ("Approved by", ["Ann", ""]),
        ("Debit account", ["Main", "Main"]),
        ("Cancelled", ["", ""]),
        ("Status", ["", ""]),
    ] {
        assert_eq!(problems(&with_column(name, cells, &[])), "", "{name}");
    }
    assert_eq!(problems(&read(",to,amount,reference\n0,@,5,A\n1,@,5,B\n", &paying("EUR"))), "");
    assert_ne!(problems(&read(",to,amount,reference\n1,@,5,A\n2,@,5,B\n", &paying("EUR"))), "");
    assert_ne!(problems(&with_column("Employee", ["12.50", "7.25"], &[])), "");
}

#[test]
fn a_row_that_is_marked_as_paid_is_a_problem_unless_the_chain_has_paid_it() {
    let mut file = with_column("Status", ["paid", "Paid"], &[]);
    let height = quorate_types::Height(1);
    file.rows[0].outcome = file::Outcome::Paid { height, transaction: None, is_earlier: true };
    file.check_paid_marks();
    assert!(problems(&file).starts_with("row 3: the column D marks the row as paid"));
    for (column, cell) in [
        ("Note", "already paid by cheque"),
        ("Paid", "2026-12-30"),
        ("Paid", "yes on 30 Dec"),
        ("Paid on", "30.12.2026"),
        ("Already paid", "5"),
    ] {
        let mut file = with_column(column, ["", cell], &[]);
        file.check_paid_marks();
        assert!(problems(&file).contains("row 3: the column D marks the row as paid"), "{cell}");
    }
}

#[test]
fn a_file_without_a_final_line_break_must_end_in_a_cell_that_looks_complete() {
    for (text, is_cut) in [
        ("to,reference,amount\n@,A,2500\n@,B,25", true),
        ("to,amount,reference\n@,5,INV-101\n@,5,INV-102\n@,5,INV-10", true),
        ("to,amount,reference,memo\n@,5,A,March\n@,5,B,", true),
        ("to,amount,reference,Note\n@,5,A,checked\n@,5,B,canc", true),
        ("to,reference,amount\n@,A,2500\n@,B,25\n", false),
        ("to,reference,amount\n@,A,2500\n@,B,\"25\"", false),
        ("to,reference,amount\n@,A,2500\n@,B,90\n@,C,25", true),
        ("to,reference,amount\n@,A,2850\n@,B,950\n@,C,310", true),
        ("to,reference,amount\n@,A,25.0", true),
        ("to,reference,amount\n@,A,25.00", false),
        ("to,reference,amount\n@,A,25 €", false),
        ("to,amount,reference,memo\n@,5,A,\n@,5,B,", false),
        ("to,reference,amount\n@,A,25", true),
    ] {
        let file = read(text, &paying("EUR"));
        assert_eq!(problems(&file).contains("seems to be cut off"), is_cut, "{text}");
        assert_eq!(file.problems.len(), usize::from(is_cut), "{text}");
    }
}
