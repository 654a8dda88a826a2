//! Looks up organisations, and formats the texts that they have chosen so that those cannot imitate a program's own output.

use crate::error::Error;
use crate::session::Session;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::state::Organisation;
use quorate_types::OrganisationId;
use quorate_types::text::shown;

/// Fails unless the organisation exists.
pub(super) fn check_organisation(session: &Session, id: OrganisationId) -> Result<(), Error> {
    session.find(Organisation::new(id))?.map(drop).ok_or_else(|| {
        Error::Usage(format!(
            "the chain has no organisation {id}. Check the id, or ask a chain admin to run `quorate tx \
             register-organisation`"
        ))
    })
}

/// Formats an organisation for display, with its name if the node provides one.
pub(super) fn label(node: &Client, id: OrganisationId) -> String {
    node.ask(&Organisation::new(id)).map_or_else(|_| id.to_string(), |found| labelled(id, &found.value.name))
}

/// Formats an organisation as its id and its display name. The id comes first, because chain admins choose the names.
pub(super) fn labelled(id: OrganisationId, name: &str) -> String {
    format!("{id} ({})", quote(name))
}

/// Puts a text in quotes, and escapes quotes, line breaks and invisible characters. Accents and all scripts stay readable.
pub(super) fn quote(text: &str) -> String {
    shown(&serde_json::Value::from(text).to_string()).into_owned()
}
