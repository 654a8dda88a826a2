//! The part of an organisation's page that shows its vaults (stores of private records) and the private data
//! collections of which it is a member.

use super::collection_list;
use crate::components::error_page::section;
use crate::components::private_data::vault_table;
use crate::context::Explorer;
use crate::error::Result;
use crate::filters::Filters;
use maud::{Html, html};
use quorate_types::OrganisationId;
use quorate_types::state::{StateKey, StateValue};

/// Shows an organisation's private data vaults and collections, or nothing on a chain without private data.
pub(crate) async fn sections(explorer: &Explorer, id: OrganisationId) -> Html {
    if !explorer.has_private_data() {
        return html! {};
    }
    let collections = collection_list::list(explorer, Filters::default().with("member", id)).await;
    html! {
        h2 { "Vaults" }
        (section("Cannot show the vaults", vaults(explorer, id)))
        h2 { "Collections" }
        (section("Cannot list the collections", collections))
    }
}

fn vaults(explorer: &Explorer, id: OrganisationId) -> Result<Html> {
    Ok(match explorer.reader().get(&StateKey::Vaults(id))? {
        Some(StateValue::Vaults(entry)) if entry.descriptor.vaults.is_empty() => {
            html! { p { "This organisation has revoked all its vault keys." } }
        }
        Some(StateValue::Vaults(entry)) => vault_table(&entry.descriptor),
        _ => html! { p { "This organisation has not published a vault for private records." } },
    })
}
