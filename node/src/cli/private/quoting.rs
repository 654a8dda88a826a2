//! Formats the texts that other member organisations of a private data collection have chosen, so that they
//! cannot imitate the command's own output.

use quorate_types::OrganisationId;
use quorate_types::text::shown;

/// Puts a text in quotes, and escapes quotes, line breaks and invisible characters. Accents and all scripts stay readable.
pub(super) fn quote(text: &str) -> String {
    shown(&serde_json::Value::from(text).to_string()).into_owned()
}

/// Formats an organisation as its id and its display name. The id comes first, because chain admins choose the names.
pub(super) fn labelled(id: OrganisationId, name: &str) -> String {
    format!("{id} ({})", quote(name))
}
