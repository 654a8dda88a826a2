//! Pagination of lists.

use serde::{Deserialize, Deserializer};

/// The maximum number of items per page. A larger `per_page` is reduced to this value.
pub const PER_PAGE_MAX: u32 = 100;

pub(crate) const fn first_page() -> u32 {
    1
}

/// Deserialises a page number and rejects 0. A client that counted from 0 would otherwise get the first page
/// twice.
pub(crate) fn from_one<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
    match u32::deserialize(deserializer)? {
        0 => Err(serde::de::Error::custom("page 0 does not exist, because pages are counted from 1")),
        page => Ok(page),
    }
}

pub(crate) const fn per_page() -> u32 {
    30
}

/// Returns the items on one page. Pages are counted from 1, and page 0 is treated as page 1.
pub(crate) fn on_page<T>(items: impl Iterator<Item = T>, page: u32, per_page: u32) -> Vec<T> {
    let per_page = per_page.clamp(1, PER_PAGE_MAX) as usize;
    items.skip((page.saturating_sub(1) as usize).saturating_mul(per_page)).take(per_page).collect()
}
