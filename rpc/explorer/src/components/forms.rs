//! The fields of filter forms, and the warning about missing history.

use crate::components::labels::Labels;
use crate::filters::Filters;
use maud::{Html, html};
use quorate_rpc_types::Time;
use quorate_types::{AssetId, Height};

/// Wraps fields in a form that loads `action` with their values.
pub(crate) fn form(action: &str, button: &str, fields: &Html) -> Html {
    html! { form.filters action=(action) method="get" { (fields) button { (button) } } }
}

pub(crate) fn text_field(filters: &Filters, name: &str, label: &str, example: &str) -> Html {
    html! {
        label { (label) input name=(name) value=(filters.raw(name)) placeholder=(example) maxlength="1024"
            autocomplete="off" autocapitalize="off" spellcheck="false"; }
    }
}

/// Shows a date picker. A value from the URL that is not a day, such as a month or an instant, gets a text field.
pub(crate) fn date_field(filters: &Filters, name: &str, label: &str) -> Html {
    let value = filters.raw(name);
    if value.is_empty() || (value.len() == "2026-03-31".len() && value.parse::<Time>().is_ok()) {
        return html! { label { (label) input type="date" name=(name) value=(value); } };
    }
    text_field(filters, name, label, "2026-03-31")
}

pub(crate) fn period_fields(filters: &Filters) -> Html {
    html! { (date_field(filters, "from", "From")) (date_field(filters, "to", "To (inclusive)")) }
}

pub(crate) fn order_field(filters: &Filters) -> Html {
    html! {
        label { "Order" select name="order" {
            option value="" { "Newest first" }
            option value="asc" selected[filters.is_oldest_first()] { "Oldest first" }
        } }
    }
}

/// Shows a menu of all `assets` of the chain, or a field for an id if they are unknown or too many. `any` names the
/// choice of no particular asset, if the form offers it.
pub(crate) fn asset_field(
    labels: &Labels<'_>,
    filters: &Filters,
    assets: Option<&[AssetId]>,
    any: Option<&str>,
) -> Html {
    let chosen = filters.parse::<AssetId>("asset").ok().flatten();
    let is_listed =
        |assets: &&[AssetId]| chosen.map_or(!filters.has_any(&["asset"]), |id| assets.contains(&id));
    let Some(assets) = assets.filter(is_listed) else {
        return text_field(filters, "asset", "Asset id", any.unwrap_or("Native asset"));
    };
    let chosen = chosen.or_else(|| any.is_none().then_some(AssetId::NATIVE));
    let mut options: Vec<_> = assets.iter().map(|id| (labels.asset_text(*id), *id)).collect();
    options.sort();
    html! {
        label.wide { "Asset" select name="asset" {
            @if let Some(any) = any { option value="" { (any) } }
            @for (name, id) in options { option value=(id) selected[chosen == Some(id)] { (name) } }
        } }
    }
}

/// Warns that the results start at `first_block`, if earlier blocks are missing from them.
pub(crate) fn missing_history(first_block: Option<Height>) -> Html {
    html! {
        @if let Some(first) = first_block {
            p.badge.warn {
                "⚠ Incomplete: this node has the history only from height " (first) " onwards. Use an archive node for "
                "earlier blocks."
            }
        }
    }
}
