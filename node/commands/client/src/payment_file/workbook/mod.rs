//! Reads the sheet with the payments from an `.xlsx` or `.ods` workbook.
//!
//! `archive` bounds the unpacked size. `xlsx` and `ods` pass each cell to [`Sheets`], and `cell` decides whether a cell's value
//! is the one that its author sees. Formulas are not evaluated. They count with the result that the spreadsheet has stored.

pub(super) mod archive;
mod cell;
mod merges;
mod number_format;
mod ods;
mod ods_styles;
mod sheets;
mod xlsx;
mod xlsx_strikes;

pub(super) use sheets::Sheet;

use archive::Archive;
use sheets::Sheets;

pub(super) fn is_workbook(bytes: &[u8]) -> bool {
    // Both formats are ZIP archives, which start with these bytes.
    bytes.starts_with(b"PK\x03\x04")
}

/// Returns the only sheet that has payments, or the reason why there is none.
pub(super) fn read(bytes: &[u8]) -> Result<Sheet, String> {
    let mut archive = Archive::open(bytes)?;
    let mut sheets = Sheets::default();
    if archive.has(xlsx::WORKBOOK) {
        xlsx::read(bytes, &mut archive, &mut sheets)?;
    } else if archive.has(ods::CONTENT) {
        ods::read(&mut archive, &mut sheets)?;
    } else {
        return Err(
            "the file is a ZIP archive, but no .xlsx or .ods workbook. Save it as .xlsx, .ods or CSV"
                .to_owned(),
        );
    }
    sheets.into_payment_sheet()
}
