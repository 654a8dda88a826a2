//! Reads the cells of an `.xlsx` workbook with `calamine`, and scans its XML for the hidden rows, formulas and strikethrough that
//! this library does not report.
//!
//! In that XML, `c` is a cell, `f` its formula, and `v` or `is` its value. The cell type `s` refers to a shared string (`si`), and
//! `str` is a formula's text result. `xf` is a cell style, and `dxf` the style of a conditional format.

use super::archive::{Archive, attribute, damaged};
use super::cell::{Cell, DISGUISED};
use super::merges::Merges;
use super::number_format::NumberFormat;
use super::sheets::{CONDITIONAL_STRIKE, NO_RESULT, Position, Sheets};
use super::xlsx_strikes::{Strikes, is_strike, strike_finder};
use crate::payment_file::text::excerpt;
use calamine::{DataRef, Reader, SheetType, SheetVisible, Style, Xlsx};
use quick_xml::events::Event;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Cursor;

/// The part that lists the sheets.
pub(super) const WORKBOOK: &str = "xl/workbook.xml";
const RELATIONSHIPS: &str = "xl/_rels/workbook.xml.rels";
/// The memory that a shared string takes besides its text, in a list that doubles when it grows.
const SHARED_STRING_BYTES: usize = 4 * size_of::<String>();

/// The facts about a sheet that `calamine` does not report with its cells.
#[derive(Default)]
struct Outline {
    hidden_rows: BTreeSet<usize>,
    /// The facts about each cell, in the order of the cells.
    cells: Vec<CellFacts>,
    has_merges: bool,
}

#[derive(Clone, Copy, Default)]
struct CellFacts {
    has_formula: bool,
    has_struck_characters: bool,
}

pub(super) fn read(bytes: &[u8], archive: &mut Archive, sheets: &mut Sheets) -> Result<(), String> {
    let strikes = scan_tables(archive, sheets)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    workbook.defined_names().iter().for_each(|(_, formula)| sheets.add_formula(formula));
    let mut paths = sheet_paths(archive)?;
    let mut formats = BTreeMap::new();
    for sheet in
        workbook.sheets_metadata().to_vec().into_iter().filter(|sheet| sheet.typ == SheetType::WorkSheet)
    {
        let path = paths.remove(&sheet.name).ok_or_else(|| damaged("a sheet is missing"))?;
        let outline = outline(archive, &path, &sheet.name, &strikes, sheets)?;
        let mut cell_facts = outline.cells.into_iter();
        let ranges = outline.has_merges.then(|| workbook.merge_cells_by_sheet_name(&sheet.name));
        let mut merges = Merges::new(ranges.transpose().map_err(damaged)?.unwrap_or_default());
        let mut reader = workbook.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
        sheets.begin(sheet.name, sheet.visible != SheetVisible::Visible)?;
        while let Some((found, style_id)) = reader.next_cell_with_style_id().map_err(damaged)? {
            let style = reader.styles().get(style_id);
            let format = formats.entry(style.map(|_| style_id)).or_insert_with(|| number_format(style));
            let mut cell = convert(found.get_value(), format);
            let facts = cell_facts.next().unwrap_or_default();
            let font = style.and_then(|style| style.font.as_ref());
            cell.is_struck = facts.has_struck_characters || font.is_some_and(|font| font.strikethrough);
            cell.has_formula = facts.has_formula;
            let (row_index, column) = found.get_position();
            if !cell.text.is_empty() && !merges.covers(row_index, column) {
                let row = row_index as usize + 1;
                let is_row_hidden = outline.hidden_rows.contains(&row);
                sheets.add(Position { row, column: column as usize, is_row_hidden }, &cell)?;
            }
        }
    }
    Ok(())
}

/// Counts the memory of the styles and shared strings before `calamine` loads them, and finds their strikethrough.
fn scan_tables(archive: &mut Archive, sheets: &mut Sheets) -> Result<Strikes, String> {
    let mut strikes = Strikes::default();
    for path in archive.paths_ending_in("styles.xml") {
        // `calamine` gives each cell style one copy of a font's name and two of a number format, so it takes up to three times the
        // longest.
        let mut longest = 0;
        let mut find_strikes = strike_finder("dxf", &mut strikes.formats);
        archive.visit(&path, &mut |event| {
            find_strikes(&event)?;
            let Event::Start(element) = event else { return Ok(()) };
            match element.local_name().as_ref() {
                "name" | "numFmt" => longest = longest.max(element.len()),
                "xf" => sheets.charge(size_of::<Style>() + 3 * longest)?,
                _ => {}
            }
            Ok(())
        })?;
    }
    for path in archive.paths_ending_in("sharedstrings.xml") {
        let mut find_strikes = strike_finder("si", &mut strikes.strings);
        archive.visit(&path, &mut |event| {
            if matches!(&event, Event::Start(element) if element.local_name().as_ref() == "si") {
                sheets.charge(SHARED_STRING_BYTES)?;
            }
            find_strikes(&event)
        })?;
    }
    Ok(strikes)
}

fn number_format(style: Option<&Style>) -> NumberFormat {
    let format = style.and_then(|style| style.number_format.as_ref());
    format.map(|format| NumberFormat::parse(&format.format_code)).unwrap_or_default()
}

fn convert(value: &DataRef, format: &NumberFormat) -> Cell {
    let text =
        |text| if format.changes_text { Cell::text(text).doubtful(DISGUISED) } else { Cell::text(text) };
    match value {
        DataRef::Empty => Cell::default(),
        DataRef::String(own) => text(own),
        DataRef::SharedString(shared) => text(shared),
        DataRef::Int(number) => Cell::number(*number as f64, &format.number),
        DataRef::Float(number) => Cell::number(*number, &format.number),
        DataRef::Bool(value) => Cell::truth_value(*value),
        DataRef::DateTime(time) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            Cell::date(&format!("{year:04}-{month:02}-{day:02}"))
        }
        DataRef::DateTimeIso(time) | DataRef::DurationIso(time) => Cell::date(time),
        DataRef::Error(error) => Cell::error(&error.to_string()),
    }
}

/// Returns the part of each sheet by the sheet's name. No two sheets have the same part.
fn sheet_paths(archive: &mut Archive) -> Result<BTreeMap<String, String>, String> {
    let mut names = pairs(archive, WORKBOOK, "sheet", ["id", "name"])?;
    let mut by_path = BTreeMap::new();
    for (id, target) in pairs(archive, RELATIONSHIPS, "Relationship", ["Id", "Target"])? {
        let path = target.strip_prefix('/').map_or_else(|| format!("xl/{target}"), str::to_owned);
        by_path.extend(names.remove(&id).map(|name| (path, name)));
    }
    Ok(by_path.into_iter().map(|(path, name)| (name, path)).collect())
}

/// Collects two attributes of each element with this name.
fn pairs(
    archive: &mut Archive,
    path: &str,
    name: &str,
    [key, value]: [&str; 2],
) -> Result<BTreeMap<String, String>, String> {
    let mut pairs = BTreeMap::new();
    archive.visit(path, &mut |event| {
        if let Event::Start(element) = event
            && element.local_name().as_ref() == name
        {
            pairs.extend(attribute(&element, key)?.zip(attribute(&element, value)?));
        }
        Ok(())
    })?;
    Ok(pairs)
}

/// Reads the outline of a sheet. Fails if a formula has no stored result, because its cell would seem empty, or if
/// a conditional format can strike text through.
fn outline(
    archive: &mut Archive,
    path: &str,
    name: &str,
    strikes: &Strikes,
    sheets: &mut Sheets,
) -> Result<Outline, String> {
    let mut outline = Outline::default();
    let is_among =
        |indexes: &BTreeSet<usize>, text: &str| text.parse().is_ok_and(|index| indexes.contains(&index));
    let mut row = 0_usize;
    let mut cell_type = String::new();
    let mut facts = CellFacts::default();
    let mut lacks_result = false;
    let mut is_in_value = false;
    archive.visit(path, &mut |event| {
        match event {
            Event::Start(element) => match element.local_name().as_ref() {
                "row" => {
                    row = attribute(&element, "r")?
                        .map_or(Ok(row.saturating_add(1)), |text| text.parse())
                        .map_err(damaged)?;
                    let is_hidden = matches!(attribute(&element, "hidden")?.as_deref(), Some("1" | "true"));
                    let is_flat = attribute(&element, "ht")?.is_some_and(|height| height.parse() == Ok(0.0));
                    outline.hidden_rows.extend((is_hidden || is_flat).then_some(row));
                }
                "c" => cell_type = attribute(&element, "t")?.unwrap_or_default(),
                "f" => {
                    facts.has_formula = true;
                    lacks_result = true;
                }
                "strike" if is_in_value => facts.has_struck_characters |= is_strike(&element)?,
                // A rule that refers to another sheet contains its format.
                "strike" if is_strike(&element)? => return Err(CONDITIONAL_STRIKE.to_owned()),
                "cfRule"
                    if attribute(&element, "dxfId")?.is_some_and(|id| is_among(&strikes.formats, &id)) =>
                {
                    return Err(CONDITIONAL_STRIKE.to_owned());
                }
                "mergeCell" => outline.has_merges = true,
                "v" | "is" => {
                    is_in_value = true;
                    // Only text can be an empty result.
                    lacks_result &= cell_type != "str";
                }
                _ => {}
            },
            Event::Text(value) if is_in_value => {
                lacks_result = false;
                facts.has_struck_characters |=
                    cell_type == "s" && is_among(&strikes.strings, &value.xml10_content());
            }
            Event::Text(formula) if lacks_result => sheets.add_formula(&formula.xml10_content()),
            Event::End(element) if element.local_name().as_ref() == "c" => {
                outline.cells.push(std::mem::take(&mut facts));
                is_in_value = false;
                if lacks_result {
                    return Err(format!("a formula in row {row} of the sheet {} {NO_RESULT}", excerpt(name)));
                }
            }
            _ => {}
        }
        Ok(())
    })?;
    Ok(outline)
}
