//! Reads the cells of an `.ods` workbook, and whether each is hidden or struck through.
//!
//! `calamine` reports neither the shown text nor the hidden rows of this format, and expands its repeated cells without a useful
//! bound. So this module reads the XML events itself, and reports the memory that it uses with [`Sheets::charge`].

use super::archive::{Archive, attribute, damaged};
use super::cell::{Appearance, Cell};
use super::ods_styles::Styles;
use super::sheets::{CONDITIONAL_STRIKE, NO_RESULT, Position, Sheets};
use crate::payment_file::records::COLUMNS_MAX;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};

/// The part that has the sheets.
pub(super) const CONTENT: &str = "content.xml";
/// The part that has the named styles.
const STYLES: &str = "styles.xml";
/// The maximum number of spaces to which one `<text:s>` element is expanded. A longer run would not fit into a memo anyway.
const SPACES: usize = 300;

pub(super) fn read(archive: &mut Archive, sheets: &mut Sheets) -> Result<(), String> {
    let mut reader = Reader::default();
    if archive.has(STYLES) {
        archive.visit(STYLES, &mut |event| match event {
            Event::Start(element) => reader.styles.read(&element),
            _ => Ok(()),
        })?;
    }
    archive.visit(CONTENT, &mut |event| match event {
        Event::Start(element) => reader.start(&element, sheets),
        Event::End(element) => reader.end(element.local_name().as_ref(), sheets),
        Event::Text(text) => reader.add_text(&text.xml10_content(), sheets),
        Event::CData(text) => reader.add_text(&text.xml10_content(), sheets),
        Event::GeneralRef(name) => {
            reader.add_text(&unescape(&format!("&{};", name.xml10_content())).map_err(damaged)?, sheets)
        }
        _ => Ok(()),
    })?;
    if reader.styles.has_conditional_strike() { Err(CONDITIONAL_STRIKE.to_owned()) } else { Ok(()) }
}

#[derive(Default)]
struct Reader {
    styles: Styles,
    /// The runs of columns of the current sheet.
    columns: Vec<Columns>,
    /// The number of rows of the current sheet above `row`.
    rows_above: usize,
    row: Row,
    cell: Option<OpenCell>,
    /// The depth within an element of a cell that is not its text, such as a comment or a drawing.
    skipped_depth: usize,
}

/// A run of columns with one default style.
struct Columns {
    /// The first column after the run.
    end: usize,
    is_struck: bool,
}

#[derive(Default)]
struct Row {
    repeats: usize,
    is_hidden: bool,
    /// It is `None` if the row has no default style, so that those of the columns apply.
    is_struck: Option<bool>,
    width: usize,
    /// The cells that are not empty, with their columns.
    cells: Vec<(usize, Cell)>,
}

/// A cell whose end has not been read yet.
struct OpenCell {
    element: BytesStart<'static>,
    shown: String,
    is_in_paragraph: bool,
    /// It is `None` if the style of the column decides.
    is_struck: Option<bool>,
}

impl Reader {
    fn start(&mut self, element: &BytesStart, sheets: &mut Sheets) -> Result<(), String> {
        if self.cell.is_some() {
            return self.start_in_cell(element, sheets);
        }
        match element.local_name().as_ref() {
            "table" => {
                self.styles.inherit();
                self.columns.clear();
                self.rows_above = 0;
                sheets.begin(attribute(element, "name")?.unwrap_or_default(), self.styles.hides(element)?)?;
            }
            "table-column" => {
                let start = self.columns.last().map_or(0, |columns| columns.end);
                let end = start.saturating_add(count(element, "number-columns-repeated")?);
                let is_struck = self.styles.strikes(element, "default-cell-style-name")? == Some(true);
                self.columns.push(Columns { end, is_struck });
            }
            "table-row" => {
                self.row = Row {
                    repeats: count(element, "number-rows-repeated")?,
                    is_hidden: attribute(element, "visibility")?.is_some_and(|state| state != "visible"),
                    is_struck: self.styles.strikes(element, "default-cell-style-name")?,
                    ..Row::default()
                };
            }
            "table-cell" | "covered-table-cell" => {
                let is_struck = self.styles.strikes(element, "style-name")?.or(self.row.is_struck);
                let element = element.to_owned();
                self.cell =
                    Some(OpenCell { element, shown: String::new(), is_in_paragraph: false, is_struck });
            }
            "named-expression" => sheets.add_formula(&attribute(element, "expression")?.unwrap_or_default()),
            _ => self.styles.read(element)?,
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
                if self.styles.strikes(element, "style-name")? == Some(true) {
                    cell.is_struck = Some(true);
                }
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
        let cell = open.content(sheets)?;
        if is_visible && !cell.text.is_empty() {
            // One cell beyond the limit is enough to mark the row as too wide.
            for column in (first..self.row.width).take(COLUMNS_MAX + 1) {
                sheets.charge(size_of::<Cell>() + cell.text.len())?;
                let is_struck = open.is_struck.unwrap_or_else(|| self.is_column_struck(column));
                self.row.cells.push((column, Cell { is_struck, ..cell.clone() }));
            }
        }
        Ok(())
    }

    fn is_column_struck(&self, column: usize) -> bool {
        let index = self.columns.partition_point(|columns| columns.end <= column);
        self.columns.get(index).is_some_and(|columns| columns.is_struck)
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
    fn content(&self, sheets: &mut Sheets) -> Result<Cell, String> {
        let value = |name| attribute(&self.element, name);
        let shown = self.shown.trim();
        let formula = value("formula")?.inspect(|formula| sheets.add_formula(formula));
        let cell = match value("value-type")?.as_deref() {
            Some("float" | "currency" | "percentage") => {
                let number = value("value")?.unwrap_or_default().parse().map_err(damaged)?;
                // A program can omit the paragraph. An empty one belongs to a format that hides the number.
                let appearance = if self.shown.is_empty() {
                    Appearance::default()
                } else {
                    Appearance::of_text(number, shown)
                };
                Cell::number(number, &appearance)
            }
            Some("date") => Cell::date(&value("date-value")?.unwrap_or_default()),
            Some("time") => Cell::date(shown),
            Some("boolean") => Cell::truth_value(value("boolean-value")?.as_deref() == Some("true")),
            // LibreOffice stores an error as empty text, and shows it in the user's language.
            _ if !shown.is_empty() && value("string-value")?.as_deref() == Some("") => Cell::error(shown),
            Some("error") => Cell::error(shown),
            None if formula.is_some() && self.shown.is_empty() => {
                return Err(format!("a formula {NO_RESULT}"));
            }
            _ if shown.is_empty() => Cell::text(&value("string-value")?.unwrap_or_default()),
            _ => Cell::text(shown),
        };
        Ok(Cell { has_formula: formula.is_some(), ..cell })
    }
}

fn count(element: &BytesStart, name: &str) -> Result<usize, String> {
    attribute(element, name)?.map_or(Ok(1), |text| text.parse()).map_err(damaged)
}
