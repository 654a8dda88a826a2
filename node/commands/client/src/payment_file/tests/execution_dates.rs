//! Tests of execution dates in titles. Today is 10 March 2027.

use super::*;

fn assert_refused(titles: &str) {
    let paid: Vec<_> =
        titles.split('|').filter(|title| !with_title(title).contains("is in the future")).collect();
    assert!(paid.is_empty(), "{paid:#?}");
}

#[test]
fn a_future_date_after_its_label_is_a_problem_in_every_notation() {
    let dates = "11.03.2027|2027-03-31|20270331|31/03/2027|3/31/27|01/04/2027|15. 3. 2027|15.03.|15/03|3/15|31 March|Mar. 31|\
                 31st of March 2027|1st of December 2027|1er avril 2027|31. März 2027|March 31, 2027|31-Mar-27|31MAR27|\
                 2027 March 31|2027-03-31T10:00|April 2027|April2027|2027 April|2027-04|04/2027|Apr-27|\
                 Oct-15-27|Oct/15/27|Oct 15 27|Mar-05-28|Mar-26-27|15.10. 2027|15. 03.2027|15.10.|15/10|2027年3月31日|\
                 03.15.2027|15032027|04012027|15 Mar 27";
    for label in [
        "Execution date;",
        "Payroll, payment date: ",
        "To be paid on ",
        "Ausführung ",
        "Pay date is on ",
        "Auszahlung am ",
    ] {
        assert_refused(&dates.split('|').map(|date| format!("{label}{date}")).collect::<Vec<_>>().join("|"));
    }
    assert_eq!(
        with_title("Date of execution=31.03.2027 (January salaries)"),
        "row 1: the title \"Date of execution=31.03.2027 (January salaries)\" says that the execution date \"31.03.2027\" is in the \
         future, but payments are made at once. Pay on that day. If the rows are to be paid now as they are, change or delete the title"
    );
}

#[test]
fn a_count_or_an_hour_is_no_part_of_a_date() {
    assert_refused(
        "Execution date: 31 March, 14 payments|Execution date;31 March;14 payments|Execution date: 31 March, 09:00|\
         Execution date: 31 March - 14 payments|Execution date: 31 March 10h00|Execution date;29 March;120 payments|\
         Execution date: 31 March, 26 payments|Pay date: 29 March 10 AM|Pay date: March 29 11 am|Pay date (Q1): 15/03/2027|\
         Pay date Q1: 15 March 2027|Pay date (week 4): 29/03/2027|Pay date for run 2: March 29, 2027|\
         Pay date for run 2 March 29, 2027|Pay date for run 2, March 29|Pay date Q1 March 26, 2027|\
         Pay date W9 March 15|Pay date Q1 - March 15|Pay date February 15 March|Pay date run 2. 12.03.2027|\
         Execution date: 31 March - 26 payments|Execution date: March 15 - 26 payments|\
         Ausführung: 31. März – 26 Zahlungen|Pay date Q1 March 27|Pay date run 2 March 26",
    );
}

#[test]
fn a_past_date_or_another_label_hides_no_future_date() {
    assert_refused(
        "Execution date: 2027-03-31; Execution: batch|Execution date for February 2027: 29.03.2027|\
         Execution date: April 2027, created 05.01.2027|Execution date for March 2027 is 29.03.2027|\
         Zahltag Februar: 25.03.2027|Zahltag Februar 15.03.2027|Pay date (February salaries): 11.03.2027|\
         Pay date for Feb-27 payroll: 15.03.2027|Pay date for February 2027: March 15, 2027|Pay date for Feb-27: Mar 15, 2027|\
         Pay date (value date): 15.03.2027|Payment date / due date: 15.03.2027|Pay date (01.02.2027-28.02.2027): 15.03.2027|\
         Pay date for the period 01.02.2027 to 28.02.2027: 15.03.2027|Last pay date: 26.02.2027; Execution: 29.03.2027|\
         Pay date for all monthly paid staff of the Hamburg office: 15.03.2027|Payroll for the 15 March 2027 pay date",
    );
}

#[test]
fn a_date_can_stand_below_its_label() {
    let found = with_title("Company;Execution date;Currency\nAcme;15.03.2027;EUR");
    assert!(found.starts_with("row 2: the title") && found.contains("is in the future"), "{found}");
    assert_eq!(with_title("Company;Execution date;Currency\nAcme;10.03.2027;EUR"), "");
    assert_eq!(with_title("Execution date;09.03.2027\nRent for April 2027"), "");
}

#[test]
fn a_title_whose_execution_date_has_come_needs_no_option() {
    let titles = "Rent for April 2027|Value date;2027-03-31|Payment date;|Scheduled payments 2027|Payday January 2027|\
                  Payroll execution January 2027|Pay date: January 2027|Execution date;10.03.2027|To be paid on 10/03/2027|\
                  Execution date: 10 March - 30 payments|Execution date for March 2027: 10.03.2027|\
                  Payment date: 2027-03-10, April 2027 rent|Pay date was on 31 March 2026|\
                  Execution date: 10 March, 28 payments|Execution date (April rent): 10.03.2027|\
                  Execution date: 2 March - 30 payments|Pay date: 02/03/27 10:30|Pay date: 10-Mar-27 10:30|\
                  Pay date: 08-Mar-27, due 31-Mar-27|Payment date: 10-Mar-27;Period: Apr-27|Pay date: 10 Mar, April 2027 rent|\
                  Payment date: today, invoices until 31.03.2027|Payday February 2027, total 1,012.05|\
                  Ausführungsdatum: 10.03.2027, KW 10/2027|Pay date: 09. 03.2027|Execution date: 09 Mar 27|Zahltag ist der 4. März 27|\
                  Payroll execution March 2027, Account 12045678|\
                  Pay date is on Wednesday 10 March 2027; Period 01.03.2027 - 31.03.2027";
    for title in titles.split('|') {
        assert_eq!(with_title(title), "", "{title}");
    }
}
