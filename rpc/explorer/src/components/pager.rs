//! The links between the pages of a list, with the page's number and the list's total.
//!
//! The API's cursors lead only forwards. Each link to a next page therefore carries the cursors of the pages before it,
//! which are called its trail.

use crate::components::formatting::count;
use crate::filters::{Filters, PAGE, TRAIL};
use maud::{Html, Output, ToHtml, html};

/// The length in bytes above which a link drops the cursors of its earliest pages.
const TRAIL_BYTES_MAX: usize = 2_000;
/// The character between the cursors in a link. No cursor contains it.
const SEPARATOR: char = '/';

/// The texts of the links to the first, the previous and the next page.
type LinkTexts = [&'static str; 3];

const PAGES: LinkTexts = ["First page", "← Previous page", "Next page →"];

/// The links and the figures under one page of a list.
#[derive(Default)]
pub(crate) struct Pager {
    words: LinkTexts,
    first: Option<String>,
    previous: Option<String>,
    next: Option<String>,
    /// The page's number from 1, unless its URL has a cursor without one.
    number: Option<u64>,
    pages: Option<u64>,
    total: Option<String>,
}

impl Pager {
    /// Pages through a list that is sorted by id or key. `next` is the cursor of the next page.
    pub(crate) fn by_key(path: &str, filters: &Filters, next: Option<&str>) -> Self {
        Self::by_cursor(path, filters, "after", next, PAGES)
    }

    /// Pages through a list that is sorted by time. `has_matches` is false if the search stopped before it found anything.
    pub(crate) fn by_time(path: &str, filters: &Filters, next: Option<&str>, has_matches: bool) -> Self {
        let (name, words) = match (filters.is_oldest_first(), has_matches) {
            (true, true) => ("after", ["Oldest", "← Older", "Newer →"]),
            (true, false) => ("after", ["Oldest", "← Older", "Search newer blocks →"]),
            (false, true) => ("before", ["Newest", "← Newer", "Older →"]),
            (false, false) => ("before", ["Newest", "← Newer", "Search older blocks →"]),
        };
        Self::by_cursor(path, filters, name, next, words)
    }

    /// Pages through a list of known length. `start` is the position of the page's first item, counted from 0, and `url`
    /// returns the URL of the page that starts at a position.
    pub(crate) fn by_position(start: u64, per_page: u64, length: u64, url: impl Fn(u64) -> String) -> Self {
        let end = start.saturating_add(per_page);
        Self {
            words: PAGES,
            first: (start > 0).then(|| url(0)),
            previous: (start > 0).then(|| url(start.min(length).saturating_sub(per_page))),
            next: (end < length).then(|| url(end)),
            number: (start < length).then(|| start / per_page + 1),
            pages: Some(length.div_ceil(per_page)),
            total: None,
        }
    }

    fn by_cursor(path: &str, filters: &Filters, name: &str, next: Option<&str>, words: LinkTexts) -> Self {
        let url = |cursor: &str, number: Option<u64>, trail: &str| {
            let number = number.map(|number| number.to_string()).unwrap_or_default();
            filters.without_cursor().with(name, cursor).with(PAGE, number).with(TRAIL, trail).url(path)
        };
        let first = filters.without_cursor().url(path);
        let mut pager = Self { words, number: Some(1), ..Self::default() };
        let mut trail = String::new();
        if let Some(cursor) = filters.cursor() {
            let earlier = filters.raw(TRAIL);
            pager.number = filters.parse(PAGE).ok().flatten().filter(|number| *number > 1);
            pager.previous = match earlier.rsplit_once(SEPARATOR).unwrap_or(("", earlier)) {
                _ if pager.number == Some(2) => Some(first.clone()),
                (_, "") => None,
                (rest, last) => Some(url(last, pager.number.map(|number| number - 1), rest)),
            };
            pager.first = Some(first);
            trail = extended(earlier, &cursor);
        }
        pager.next =
            next.map(|next| url(next, pager.number.and_then(|number| number.checked_add(1)), &trail));
        pager
    }

    /// Adds the number of items in the whole list.
    pub(crate) fn total(mut self, items: usize, noun: &str) -> Self {
        self.total = Some(format!("{} in total", count(items, noun)));
        self
    }

    /// Adds a lower bound for the number of items in the whole list.
    pub(crate) fn at_least(mut self, items: usize, noun: &str) -> Self {
        self.total = Some(format!("At least {}", count(items, noun)));
        self
    }

    /// Adds the number of items on this page as the total, if the list has no other page.
    pub(crate) fn total_if_alone(self, items: usize, noun: &str) -> Self {
        if items > 0 && self.is_alone() { self.total(items, noun) } else { self }
    }

    const fn is_alone(&self) -> bool {
        self.first.is_none() && self.next.is_none()
    }
}

impl ToHtml for Pager {
    fn append_html_to(&self, output: &mut Output) {
        let [first, previous, next] = self.words;
        output.push(html! {
            p.neighbours.pager {
                @if let Some(url) = &self.first { a href=(url) { (first) } }
                @if let Some(url) = &self.previous { a rel="prev" href=(url) { (previous) } }
                @if let Some(number) = self.number.filter(|_| !self.is_alone()) {
                    span { "Page " (number) @if let Some(pages) = self.pages { " of " (pages) } }
                }
                @if let Some(url) = &self.next { a rel="next" href=(url) { (next) } }
                @if let Some(total) = &self.total { span.note { (total) } }
            }
        });
    }
}

/// Appends a cursor to those of the earlier pages, and drops the earliest ones that do not fit.
fn extended(earlier: &str, cursor: &str) -> String {
    let whole = format!("{earlier}{SEPARATOR}{cursor}");
    let mut kept = whole.trim_start_matches(SEPARATOR);
    while kept.len() > TRAIL_BYTES_MAX {
        kept = kept.split_once(SEPARATOR).map_or("", |(_, rest)| rest);
    }
    kept.to_owned()
}

/// Links to the orders of a list. Each has a name, the URL of its first page, and whether it is the current one.
pub(crate) fn order_links<'a>(orders: impl IntoIterator<Item = (&'a str, String, bool)>) -> Html {
    html! {
        p.neighbours.orders {
            span.note { "Sort:" }
            @for (name, url, is_current) in orders {
                @if is_current { strong { (name) } } @else { a rel="nofollow" href=(url) { (name) } }
            }
        }
    }
}

/// Links to both directions of a list that is sorted by time.
pub(crate) fn time_order_links(path: &str, filters: &Filters) -> Html {
    let url = |order| filters.without_cursor().with("order", order).url(path);
    let is_oldest_first = filters.is_oldest_first();
    order_links([("Newest first", url(""), !is_oldest_first), ("Oldest first", url("asc"), is_oldest_first)])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(url: &str, next: Option<&str>) -> Pager {
        let query = url.split_once('?').map_or("", |(_, query)| query);
        Pager::by_key("/list", &serde_urlencoded::from_str(query).unwrap(), next)
    }

    /// Returns the URLs of the first 30 pages of a list whose cursors have this many digits.
    fn walk(digits: usize) -> Vec<String> {
        let mut urls = vec!["/list?memo=a".to_owned()];
        for number in 0..29 {
            urls.push(at(&urls[number], Some(&format!("{number:0digits$}"))).next.unwrap());
        }
        urls
    }

    #[test]
    fn previous_links_retrace_the_next_links() {
        let urls = walk(4);
        assert_eq!(at(&urls[0], None).previous, None);
        for (pair, number) in urls.windows(2).zip(2..) {
            let pager = at(&pair[1], None);
            assert_eq!((pager.previous.as_ref(), pager.number), (Some(&pair[0]), Some(number)));
        }
    }

    #[test]
    fn a_link_forgets_its_earliest_pages() {
        let mut pager = at(&walk(99)[29], None);
        while let Some(url) = pager.previous {
            pager = at(&url, None);
        }
        assert_eq!(pager.number, Some(30 - TRAIL_BYTES_MAX as u64 / 100));
        assert_eq!(pager.first.as_deref(), Some("/list?memo=a"));
    }
}
