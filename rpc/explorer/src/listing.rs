//! Loads a page of one of the API's lists of state entries, with its total and in the order that the visitor chose.
//!
//! The index sorts these lists only by key. For any other order, the whole list is read and sorted here.

use crate::components::pager::{Pager, order_links};
use crate::context::{Explorer, PER_PAGE};
use crate::error::{ExplorerError, Result};
use crate::filters::Filters;
use maud::{Html, html};
use quorate_rpc_types::Call;
use quorate_rpc_types::lists::{Order, Page};
use quorate_rpc_types::state::PER_PAGE_MAX;
use serde_json::json;
use std::cmp::Ordering;

/// The maximum number of pages of 100 items that are read to sort a list.
const SORTED_PAGES_MAX: u32 = 10;

/// An order that the index does not have.
pub(crate) struct Sort<T> {
    /// The value of the URL parameter `sort`.
    pub(crate) parameter: &'static str,
    /// The text of the link, such as "Largest balance first".
    pub(crate) name: &'static str,
    pub(crate) compare: fn(&T, &T) -> Ordering,
}

/// The description of a list.
pub(crate) struct List<'a, T> {
    /// The path of the page that shows the list.
    pub(crate) path: &'a str,
    /// The name of one item, such as "account".
    pub(crate) noun: &'static str,
    /// The name of the index's key, such as "Address".
    pub(crate) key: &'static str,
    /// The further orders. The first is the default for a list of up to 100 items.
    pub(crate) sorts: &'a [Sort<T>],
}

/// One page of a list.
pub(crate) struct Listing<T> {
    pub(crate) items: Vec<T>,
    /// Whether the search continues on a further page.
    pub(crate) has_more: bool,
    /// The links to the list's orders, which go above the items.
    orders: Html,
    pager: Pager,
}

impl<T> Listing<T> {
    /// Shows the table of the items, or the sentence `if_empty`, between the links to other orders and to other pages.
    pub(crate) fn render(&self, if_empty: &str, table: &Html) -> Html {
        html! { (self.orders) @if self.items.is_empty() { p { (if_empty) } } @else { (table) } (self.pager) }
    }
}

impl<T: Send + Sync> List<'_, T> {
    /// Loads the page that `filters` select. `call` has the list's conditions, without an order, a cursor or a limit.
    pub(crate) async fn load<C: Call<Answer = Page<T>> + Sync>(
        &self,
        explorer: &Explorer,
        call: &C,
        filters: &Filters,
    ) -> Result<Listing<T>> {
        let order = filters.order()?;
        let cursor = filters.cursor();
        let mut all = fetch(explorer, call, None, None, PER_PAGE_MAX).await?;
        let sort = match filters.get("sort") {
            Some(parameter) => Some(self.sort(parameter)?),
            None => self.sorts.first().filter(|_| all.next.is_none() && order.is_none() && cursor.is_none()),
        };
        if let Some(sort) = sort {
            for _ in 1..SORTED_PAGES_MAX {
                let Some(next) = all.next else { break };
                let page = fetch(explorer, call, None, Some(next), PER_PAGE_MAX).await?;
                all.items.extend(page.items);
                all.next = page.next;
            }
            if all.next.is_none() {
                return self.sorted(all.items, sort, filters);
            }
        }
        let filters = filters.clone().with("sort", "").with("offset", "");
        let page = fetch(explorer, call, order, cursor, PER_PAGE).await?;
        // Links name the order, because a first page without one would use the default sort and not fit the later
        // pages.
        let ordered = filters.clone().with("order", if order == Some(Order::Desc) { "desc" } else { "asc" });
        let pager = Pager::by_key(self.path, &ordered, page.next.as_deref());
        let pager = match (all.items.len(), all.next) {
            (0, _) => pager,
            (items, None) => pager.total(items, self.noun),
            (items, Some(_)) => pager.at_least(items, self.noun),
        };
        let orders = html! {
            @if sort.is_some() {
                p.badge.warn {
                    "⚠ This list is too long for that order, which needs all items. The limit is "
                    (SORTED_PAGES_MAX * PER_PAGE_MAX) "."
                }
            }
            @if !page.items.is_empty() { (self.orders(&filters, ordered.raw("order"))) }
        };
        Ok(Listing { items: page.items, has_more: page.next.is_some(), orders, pager })
    }

    fn sort(&self, parameter: &str) -> Result<&Sort<T>> {
        let unknown = || ExplorerError::BadParameters("sort: this list has no such order".to_owned());
        self.sorts.iter().find(|sort| sort.parameter == parameter).ok_or_else(unknown)
    }

    fn sorted(&self, mut all: Vec<T>, sort: &Sort<T>, filters: &Filters) -> Result<Listing<T>> {
        all.sort_by(sort.compare);
        let start: u32 = filters.parse("offset")?.unwrap_or(0);
        let url = |start| {
            filters.without_cursor().with("sort", sort.parameter).with("offset", start).url(self.path)
        };
        let pager = Pager::by_position(start.into(), PER_PAGE.into(), all.len() as u64, url);
        Ok(Listing {
            has_more: false,
            orders: html! { @if all.len() > 1 { (self.orders(filters, sort.parameter)) } },
            pager: if all.is_empty() { pager } else { pager.total(all.len(), self.noun) },
            items: all.into_iter().skip(start as usize).take(PER_PAGE as usize).collect(),
        })
    }

    /// Links to every order. `current` is the value of the parameter `sort` or `order` that applies.
    fn orders(&self, filters: &Filters, current: &str) -> Html {
        let plain = filters.without_cursor().with("sort", "").with("order", "").with("offset", "");
        let link = |parameter, value: &str| plain.clone().with(parameter, value).url(self.path);
        let by_key = [("asc", format!("{} ↑", self.key)), ("desc", format!("{} ↓", self.key))];
        let sorts = self
            .sorts
            .iter()
            .map(|sort| (sort.name, link("sort", sort.parameter), sort.parameter == current));
        let keys =
            by_key.iter().map(|(order, name)| (name.as_str(), link("order", order), *order == current));
        order_links(sorts.chain(keys))
    }
}

/// Runs a list method with the three parameters that all of them share.
async fn fetch<C: Call + Sync>(
    explorer: &Explorer,
    call: &C,
    order: Option<Order>,
    cursor: Option<String>,
    limit: u32,
) -> Result<C::Answer> {
    let mut params = json!(call);
    params["order"] = json!(order);
    params["cursor"] = json!(cursor);
    params["limit"] = json!(limit);
    explorer.call_with::<C>(params).await
}
