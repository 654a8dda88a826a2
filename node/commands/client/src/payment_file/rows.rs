//! Turns the cells of a payment file into payments, and collects the problems of every row.

use super::assets::{Currencies, Currency};
use super::cells;
use super::dates::Day;
use super::file::{Options, Outcome, PaymentFile, Problem, Row};
use super::numbers::{DecimalMark, Notation, Number};
use super::sheet::{Line, Sheet, cut_off};
use super::table::Table;
use super::text::excerpt;
use crate::amounts::AssetArg;
use crate::error::Error;
use crate::references::folded;
use crate::session::Session;
use quorate_input::FileKind;
use quorate_platform::files::read_bytes;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::statement::Csv;
use quorate_sdk::requests::Payment;
use quorate_types::{AccountId, Amount, AssetId};
use std::collections::BTreeMap;
use std::path::Path;

impl PaymentFile {
    /// Reads a file. The node is asked only for assets. Invalid content is not an error, but adds to [`Self::problems`].
    pub(crate) fn read(
        session: &Session,
        path: &Path,
        payer: AccountId,
        options: &Options,
    ) -> Result<Self, Error> {
        let bytes = read_bytes(path, FileKind::PAYMENTS)?;
        Self::parse(&bytes, payer, options, Day::today(), &|name| Currency::find(session, name, payer))
    }

    pub(super) fn parse(
        bytes: &[u8],
        payer: AccountId,
        options: &Options,
        today: Day,
        find: &dyn Fn(&AssetArg) -> Result<Currency, Error>,
    ) -> Result<Self, Error> {
        let mut file = Self { payer, ..Self::default() };
        match Sheet::read(bytes, options) {
            Ok(sheet) => file.add_sheet(sheet, options, today, Currencies::new(&options.assets, find)?)?,
            Err(problems) => file.problems = problems,
        }
        Ok(file)
    }

    fn add_sheet(
        &mut self,
        sheet: Sheet,
        options: &Options,
        today: Day,
        currencies: Currencies,
    ) -> Result<(), Error> {
        // Only amounts that are written as text show the file's decimal mark. A workbook's numeric cells are "exact".
        let written = sheet.lines.iter().filter(|line| !line.is_amount_exact);
        let notation = Notation::of(written.map(|line| line.amount.as_str()), options.decimal_mark);
        let has_decimal_comma = notation.mark.map(|mark| mark == DecimalMark::Comma);
        self.dialect = Csv::new(has_decimal_comma.unwrap_or(sheet.table.separator() == Some(';')));
        self.ignored_columns =
            sheet.ignored_columns.iter().map(|column| sheet.header.describe(*column)).collect();
        if let Table::Workbook(paid) = &sheet.table {
            self.sheet = Some(excerpt(&paid.name));
        }
        let mut reader =
            RowReader { sheet: &sheet, notation, currencies, references: BTreeMap::new(), file: self };
        sheet.lines.iter().try_for_each(|line| reader.read(line))?;
        let mut currencies = reader.currencies;
        if let Some(total) = &sheet.total
            && self.problems.is_empty()
            && sheet.problems.is_empty()
        {
            self.check_total(total.number, &total.amount, total.notation(notation));
        }
        self.check_titles(&sheet.titles, &mut currencies, today)?;
        self.check_ignored_columns(&sheet, notation, today);
        if let Some(line) = sheet
            .lines
            .iter()
            .find(|line| cells::may_lack_letters(&line.memo, sheet.table.has_invalid_bytes()))
        {
            let row = line.number;
            let memo = excerpt(&line.memo);
            self.warnings.push(format!(
                "the memo in row {row} is {memo}, and a paid memo cannot be corrected. If the question mark has replaced a \
                 letter, save the original as CSV UTF-8"
            ));
        }
        self.problems.extend(sheet.problems);
        Ok(())
    }
}

struct RowReader<'a, 'b> {
    sheet: &'a Sheet,
    notation: Notation,
    currencies: Currencies<'b>,
    /// The number of the first row with each reference (idempotency key). The keys are `folded`, so that references which differ
    /// only in letter case or Unicode form count as one.
    references: BTreeMap<String, usize>,
    file: &'a mut PaymentFile,
}

impl RowReader<'_, '_> {
    fn read(&mut self, line: &Line) -> Result<(), Error> {
        let payee = cells::payee(&line.payee);
        let amount = self.amount(line)?;
        let reference = self.reference(line);
        match (payee, amount, reference, cells::memo(&line.memo)) {
            (Ok(payee), Ok((asset, amount)), Ok(reference), Ok(memo)) => self.file.rows.push(Row {
                number: line.number,
                payment: Payment::new(reference, payee.account, asset, amount, memo),
                has_checksum: payee.has_checksum,
                paid_mark: None,
                has_later_value_date: false,
                outcome: Outcome::Unpaid,
            }),
            (payee, amount, reference, memo) => {
                let causes = [payee.err(), amount.err(), reference.err(), memo.err()].into_iter().flatten();
                self.file.problems.extend(causes.map(|cause| Problem::new(line.number, cause)));
            }
        }
        Ok(())
    }

    /// Returns a row's amount or its problem. It fails only if the lookup of an asset does.
    fn amount(&mut self, line: &Line) -> Result<Result<(AssetId, Amount), String>, Error> {
        let number = match Number::parse(&line.amount) {
            Ok(number) => number,
            Err(problem) => return Ok(Err(problem)),
        };
        let [before, after] = number.currencies;
        let mut names =
            vec![line.asset.as_str(), self.sheet.header.currency().unwrap_or_default(), before, after];
        names.retain(|name| !name.is_empty());
        Ok(self.currencies.of_row(&names)?.and_then(|currency| {
            let notation = line.notation(self.notation);
            let amount = notation.read(&number, &currency.unit)?;
            // An amount is "open" if the file ends in it without a line break, so a truncated file may have lost digits.
            if line.is_amount_open && !notation.is_complete(&number, &currency.unit) {
                return Err(cut_off("it ends in an amount that could have more digits"));
            }
            self.file.units.insert(currency.id, currency.unit);
            Ok((currency.id, amount))
        }))
    }

    fn reference(&mut self, line: &Line) -> Result<IdempotencyKey, String> {
        let reference = cells::reference(&line.reference)?;
        let first = *self.references.entry(folded(&reference)).or_insert(line.number);
        if first != line.number {
            let reference = excerpt(&line.reference);
            return Err(format!(
                "row {first} also has the reference {reference}. Each payment needs its own"
            ));
        }
        Ok(reference)
    }
}
