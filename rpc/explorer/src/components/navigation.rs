//! The menu, with one group for people who follow payments and one for operators.

use maud::{Html, html};

/// The entry that appears only on a chain with private data (records that only some organisations store).
const COLLECTIONS: &str = "Collections";

/// The name of a group, and the title and path of each of its entries.
type Group = (&'static str, &'static [(&'static str, &'static str)]);

const LEDGER: Group = (
    "Ledger",
    &[
        ("Overview", "/explorer"),
        ("Transactions", "/explorer/transactions"),
        ("Accounts", "/explorer/accounts"),
        ("Assets", "/explorer/assets"),
        ("Organisations", "/explorer/organisations"),
        (COLLECTIONS, "/explorer/collections"),
        ("Blocks", "/explorer/blocks"),
        ("Verify", "/explorer/verify"),
    ],
);
const OPERATIONS: Group = (
    "Operations",
    &[
        ("Validators", "/explorer/validators"),
        ("Consensus", "/explorer/consensus"),
        ("Mempool", "/explorer/mempool"),
        ("Network", "/explorer/network"),
        ("Recovery", "/explorer/recovery"),
        ("Proposals", "/explorer/proposals"),
        ("Parameters", "/explorer/parameters"),
        ("API", "/explorer/api"),
    ],
);
/// The only group for a visitor whose rights are limited to some accounts.
const OWN_ACCOUNTS: Group = ("Ledger", &[("Your accounts", "/explorer")]);

/// Renders the menu, and highlights the entry with the title `current`.
pub(crate) fn menu(is_limited: bool, has_private_data: bool, current: &str) -> Html {
    let groups: &[Group] = if is_limited { &[OWN_ACCOUNTS] } else { &[LEDGER, OPERATIONS] };
    html! {
        details.fold.menu { summary { "Menu" } }
        nav aria-label="Explorer" { @for (group, places) in groups {
            div role="group" aria-label=(group) {
                span aria-hidden="true" { (group) }
                ul { @for (name, path) in *places { @if *name != COLLECTIONS || has_private_data {
                    li { a href=(path) aria-current=[(*name == current).then_some("page")] { (name) } }
                } } }
            }
        } }
    }
}
