//! Tests of what a file says besides its payments: titles, marks, dates and its end.

use super::*;

fn with_title(title: &str) -> String {
    problems(&read(&format!("{title}\nto;amount;reference\n@;5;A\n"), &paying("EUR")))
}

#[test]
fn a_title_that_contradicts_the_payments_is_a_problem() {
    let currencies = "Currency;USD;|Supplier payments in JPY|Payroll (chf)|Total: $5|in US dollars|Amounts in PLN|Währung: XYZ|\
                      Payments in GOLD|Salaries in TRY|EUR and USD";
    let scales = "Amounts in thousands|in TEUR|Beträge in Tsd. €|EUR '000|(€000s)|k€|in 1.000 EUR|EUR million|in cents|x1000|\
                  Minor units";
    for (titles, cause) in [
        (currencies, "names the currency"),
        (scales, "gives a scale"),
        ("CANCELLED|Draft, do not pay|Direct debits for March", "no payments to make"),
        ("Execution date;11.03.2027|Payroll, payment date: 2027-03-31", "is in the future"),
    ] {
        for title in titles.split('|') {
            let found = with_title(title);
            assert!(found.starts_with("row 1: the title") && found.contains(cause), "{title}: {found}");
        }
    }
    let mixed = read("Payments in EUR\nto;amount;reference\n@;5 EUR;A\n@;5 KWD;B\n", &Options::default());
    assert!(problems(&mixed).contains("also pays KWD"));
}

#[test]
fn an_ordinary_title_needs_no_option() {
    let titles = "Payroll March 2027|ACME LTD, ALL STAFF|PAYMENTS IN MAY|Payroll in EUR|Currency;eur|Löhne in €|In euros|\
                  Total EUR 12,000.00|Total;EUR 1,000|Dollar Tree Inc.|Thousand Oaks office|Fr. Müller|Debit account;Main|\
                  Execution date;10.03.2027|Value date;2027-03-31|Created 2027-03-09 by Mike Pence|Payment date;";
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
    ] {
        let found = problems(&with_column(name, cells, &[]));
        assert!(found.starts_with("row 3: ") && found.ends_with("--ignore-column D"), "{name}: {found}");
        assert_eq!(found.lines().count(), 1, "{found}");
        assert_eq!(problems(&with_column(name, cells, &["D"])), "", "{name}");
    }
    let memo = read("to;amount;reference;memo\n@;5;A;Cancelled\n@;5;B;Cancelled flight\n", &paying("EUR"));
    assert!(problems(&memo).starts_with("row 2: the memo is") && memo.rows.len() == 1);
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
    ] {
        assert_eq!(problems(&with_column(name, cells, &[])), "", "{name}");
    }
}

#[test]
fn a_row_that_is_marked_as_paid_is_a_problem_unless_the_chain_has_paid_it() {
    let mut file = with_column("Status", ["paid", "Paid"], &[]);
    let height = quorate_types::Height(1);
    file.rows[0].outcome = file::Outcome::Paid { height, transaction: None, is_earlier: true };
    file.check_paid_marks();
    assert!(problems(&file).starts_with("row 3: the column D marks the row as paid"));
    for (column, cell) in [("Paid", "2026-12-30"), ("Paid", "yes on 30 Dec"), ("Paid on", "30.12.2026")] {
        let mut file = with_column(column, ["", cell], &[]);
        file.check_paid_marks();
        assert!(problems(&file).contains("row 3: the column D marks the row as paid"), "{cell}");
    }
}

#[test]
fn a_file_without_a_final_line_break_must_not_end_in_the_shortest_cell() {
    for (text, is_cut) in [
        ("to,reference,amount\n@,A,2500\n@,B,25", true),
        ("to,amount,reference\n@,5,INV-101\n@,5,INV-102\n@,5,INV-10", true),
        ("to,amount,reference,memo\n@,5,A,March\n@,5,B,", true),
        ("to,amount,reference,Note\n@,5,A,checked\n@,5,B,canc", true),
        ("to,reference,amount\n@,A,2500\n@,B,25\n", false),
        ("to,reference,amount\n@,A,2500\n@,B,\"25\"", false),
        ("to,reference,amount\n@,A,2500\n@,B,90\n@,C,25", false),
        ("to,amount,reference,memo\n@,5,A,\n@,5,B,", false),
        ("to,reference,amount\n@,A,25", false),
    ] {
        let file = read(text, &paying("EUR"));
        assert_eq!(problems(&file).contains("seems to be cut off"), is_cut, "{text}");
        assert_eq!(file.problems.len(), usize::from(is_cut), "{text}");
    }
}
