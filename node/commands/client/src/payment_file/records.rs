//! The rows and cells that a CSV file and a workbook have in common.

/// The number of cells of a row that can have content.
pub(super) const COLUMNS_MAX: usize = 1_024;
/// The maximum size of the text in one row.
pub(super) const ROW_BYTES_MAX: usize = 64 * 1024;

/// The kind of a workbook's cell that is not plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// An exact number, which is written with a decimal point and without grouping.
    Number,
    /// A cell that cannot be a part of a payment, for this reason.
    Doubtful(&'static str),
}

/// A property of a workbook's cell that is independent of its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flag {
    StruckThrough,
    /// The cell has a formula, and its workbook has one that reads the clock or a random number.
    Volatile,
}

/// One row of a spreadsheet. It takes several lines if a quoted cell has line breaks.
#[derive(Clone, Default)]
pub(super) struct Record {
    /// The number that a spreadsheet shows for the row.
    pub(super) number: usize,
    /// The cells up to the last one with content, without surrounding spaces.
    pub(super) cells: Vec<String>,
    /// The number of cells, including the empty ones at the end.
    pub(super) width: usize,
    /// The columns whose next separator stands between two digits, as in an amount that lacks its quotes.
    pub(super) splits_between_digits: Vec<usize>,
    /// The columns of the cells that are not plain text, in ascending order.
    pub(super) kinds: Vec<(usize, Kind)>,
    /// The flags of the cells, with their columns.
    pub(super) flags: Vec<(usize, Flag)>,
    /// The reason why the cells cannot be trusted.
    pub(super) damage: Option<&'static str>,
}

impl Record {
    pub(super) fn new(number: usize) -> Self {
        Self { number, ..Self::default() }
    }

    pub(super) fn kind(&self, column: usize) -> Option<Kind> {
        self.kinds.binary_search_by_key(&column, |(own, _)| *own).ok().map(|index| self.kinds[index].1)
    }

    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    pub(super) fn push(&mut self, cell: &str) {
        let cell = cell.trim();
        if !cell.is_empty() && self.width < COLUMNS_MAX {
            self.cells.resize(self.width, String::new());
            self.cells.push(cell.to_owned());
        } else if !cell.is_empty() {
            self.damage = Some("the row has too many cells");
        }
        self.width += 1;
    }
}
