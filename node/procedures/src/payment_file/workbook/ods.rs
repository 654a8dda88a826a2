//! Reads the cells of an `.ods` workbook.
//!
//! `calamine` reports neither the shown text nor the hidden rows of this format, and expands its repeated cells without a useful
//! bound. So this module reads the XML events itself.

use super::archive::{Archive, attribute, damaged};
use super::cell::{Appearance, Cell, STRUCK};
use super::sheets::{NO_RESULT, Position, Sheets};
use crate::payment_file::records::COLUMNS_MAX;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use std::collections::BTreeSet;

/// The part that has the sheets.
pub(super) const CONTENT: &str = "content.xml";
/// The number of spaces that one element can stand for. A longer run fits into no memo.
const SPACES: usize = 300;

pub(super) fn read(archive: &mut Archive, sheets: &mut Sheets) -> Result<(), String> {
    let mut reader = Reader::default();
    archive.visit(CONTENT, &mut |event| match event {
        Event::Start(element) => reader.start(&element, sheets),
        Event::End(element) => reader.end(element.local_name().as_ref(), sheets),
        Event::Text(text) => reader.add_text(&text.xml10_content(), sheets),
        Event::CData(text) => reader.add_text(&text.xml10_content(), sheets),
        Event::GeneralRef(name) => {
            reader.add_text(&unescape(&format!("&{};", name.xml10_content())).map_err(damaged)?, sheets)
        }
        _ => Ok(()),
    })
}

#[derive(Default)]
struct Reader {
    /// The name of the style that is being read.
    style: String,
    hiding_styles: BTreeSet<String>,
    striking_styles: BTreeSet<String>,
    /// The number of rows of the current sheet above `row`.
    rows_above: usize,
    row: Row,
    cell: Option<OpenCell>,
    /// The depth within an element of a cell that is not its text, such as a comment or a drawing.
    skipped_depth: usize,
}

#[derive(Default)]
struct Row {
    repeats: usize,
    is_hidden: bool,
    width: usize,
    /// The cells that are not empty, with their columns.
    cells: Vec<(usize, Cell)>,
}

/// A cell whose end has not been read yet.
struct OpenCell {
    element: BytesStart<'static>,
    shown: String,
    is_in_paragraph: bool,
    is_struck: bool,
}

impl Reader {
    fn start(&mut self, element: &BytesStart, sheets: &mut Sheets) -> Result<(), String> {
        if self.cell.is_some() {
            return self.start_in_cell(element, sheets);
        }
        match element.local_name().as_ref() {
            "style" => self.style = attribute(element, "name")?.unwrap_or_default(),
            "table-properties" if attribute(element, "display")?.as_deref() == Some("false") => {
                self.hiding_styles.insert(std::mem::take(&mut self.style));
            }
            "text-properties"
                if attribute(element, "text-line-through-style")?.is_some_and(|line| line != "none") =>
            {
                self.striking_styles.insert(std::mem::take(&mut self.style));
            }
            "table" => {
                self.rows_above = 0;
                let is_hidden = has_style(element, &self.hiding_styles)?;
                sheets.begin(attribute(element, "name")?.unwrap_or_default(), is_hidden)?;
            }
            "table-row" => {
                let is_hidden = attribute(element, "visibility")?.is_some_and(|state| state != "visible");
                self.row =
                    Row { repeats: count(element, "number-rows-repeated")?, is_hidden, ..Row::default() };
            }
            "table-cell" | "covered-table-cell" => {
                let is_struck = has_style(element, &self.striking_styles)?;
                let element = element.to_owned();
                self.cell =
                    Some(OpenCell { element, shown: String::new(), is_in_paragraph: false, is_struck });
            }
            _ => {}
        }
        Ok(())
    }

    fn start_in_cell(&mut self, element: &BytesStart, sheets: &mut Sheets) -> Result<(), String> {
        let Some(cell) = self.cell.as_mut().filter(|_| self.skipped_depth == 0) else {
            self.skipped_depth += 1;
            return Ok(());
        };
        match element.local_name().as_ref() {
            "p" => {
                cell.is_in_paragraph = true;
                self.add_text("\n", sheets)
            }
            "span" => {
                cell.is_struck |= has_style(element, &self.striking_styles)?;
                Ok(())
            }
            "s" => self.add_text(&" ".repeat(count(element, "c")?.min(SPACES)), sheets),
            "tab" => self.add_text("\t", sheets),
            "line-break" => self.add_text("\n", sheets),
            _ => {
                self.skipped_depth = usize::from(!cell.is_in_paragraph);
                Ok(())
            }
        }
    }

    fn add_text(&mut self, text: &str, sheets: &mut Sheets) -> Result<(), String> {
        let Some(cell) = self.cell.as_mut().filter(|cell| cell.is_in_paragraph) else { return Ok(()) };
        cell.shown.push_str(text);
        sheets.charge(text.len())
    }

    fn end(&mut self, name: &str, sheets: &mut Sheets) -> Result<(), String> {
        match name {
            _ if self.skipped_depth > 0 => self.skipped_depth -= 1,
            "p" => self.cell.iter_mut().for_each(|cell| cell.is_in_paragraph = false),
            "table-cell" | "covered-table-cell" => self.end_cell(name == "table-cell", sheets)?,
            "table-row" => self.end_row(sheets)?,
            _ => {}
        }
        Ok(())
    }

    /// Adds the open cell to its row. A cell that a merged one covers is not visible, and counts as empty.
    fn end_cell(&mut self, is_visible: bool, sheets: &mut Sheets) -> Result<(), String> {
        let Some(open) = self.cell.take() else { return Ok(()) };
        let first = self.row.width;
        let repeats = count(&open.element, "number-columns-repeated")?;
        self.row.width = first.saturating_add(repeats);
        let cell = open.close()?;
        if is_visible && !cell.text.is_empty() {
            // One cell beyond the limit is enough to mark the row as too wide.
            for column in (first..self.row.width).take(COLUMNS_MAX + 1) {
                sheets.charge(size_of::<Cell>() + cell.text.len())?;
                self.row.cells.push((column, cell.clone()));
            }
        }
        Ok(())
    }

    fn end_row(&mut self, sheets: &mut Sheets) -> Result<(), String> {
        let Row { repeats, is_hidden, cells, .. } = std::mem::take(&mut self.row);
        let above = self.rows_above;
        self.rows_above = above.saturating_add(repeats);
        if cells.is_empty() {
            return Ok(());
        }
        for index in above..self.rows_above {
            for (column, cell) in &cells {
                sheets.add(Position { row: index + 1, column: *column, is_row_hidden: is_hidden }, cell)?;
            }
        }
        Ok(())
    }
}

impl OpenCell {
    fn close(self) -> Result<Cell, String> {
        let value = |name| attribute(&self.element, name);
        let shown = self.shown.trim();
        let cell = match value("value-type")?.as_deref() {
            Some("float" | "currency" | "percentage") => {
                let number = value("value")?.unwrap_or_default().parse().map_err(damaged)?;
                Cell::number(number, &Appearance::of_text(number, shown))
            }
            Some("date") => Cell::date(&value("date-value")?.unwrap_or_default()),
            Some("time") => Cell::date(shown),
            Some("boolean") => Cell::truth_value(value("boolean-value")?.as_deref() == Some("true")),
            // LibreOffice stores an error as empty text, and shows it in the user's language.
            _ if !shown.is_empty() && value("string-value")?.as_deref() == Some("") => Cell::error(shown),
            Some("error") => Cell::error(shown),
            None if value("formula")?.is_some() && self.shown.is_empty() => {
                return Err(format!("a formula {NO_RESULT}"));
            }
            _ if shown.is_empty() => Cell::text(&value("string-value")?.unwrap_or_default()),
            _ => Cell::text(shown),
        };
        Ok(if self.is_struck { cell.doubtful(STRUCK) } else { cell })
    }
}

fn count(element: &BytesStart, name: &str) -> Result<usize, String> {
    attribute(element, name)?.map_or(Ok(1), |text| text.parse()).map_err(damaged)
}

fn has_style(element: &BytesStart, styles: &BTreeSet<String>) -> Result<bool, String> {
    Ok(!styles.is_empty() && attribute(element, "style-name")?.is_some_and(|name| styles.contains(&name)))
}
