//! The contents of an audit entry: what happened, and who did it.

use quorate_types::TimestampMs;
use quorate_types::text::is_hidden;
use serde::Serialize;
use std::fmt::Write;
use std::net::IpAddr;
use std::sync::Arc;

/// The maximum number of characters of a name in an entry. The rest is cut off.
const NAME_CHARACTERS_MAX: usize = 256;
/// The maximum size of an event's details. The ids of a full page of private records take two thirds of it.
const DETAILS_BYTES_MAX: usize = 96 * 1024;

/// The client that caused an event. The default is nobody.
#[derive(Clone, Debug, Default)]
pub struct Actor {
    /// The entry's field for the name, and the name of the token or the subject of the login.
    name: Option<(&'static str, Arc<str>)>,
    certificate: Option<Arc<str>>,
    pub(super) address: Option<IpAddr>,
}

impl Actor {
    /// Returns the holder of the API token with this name.
    #[must_use]
    pub fn token(name: &str) -> Self {
        Self { name: Some(("token", name.into())), ..Self::default() }
    }

    /// Returns the person or program that single sign-on has identified.
    #[must_use]
    pub fn login(subject: &str) -> Self {
        Self { name: Some(("subject", subject.into())), ..Self::default() }
    }

    /// Adds the address from which the client has connected.
    #[must_use]
    pub fn at(self, address: Option<IpAddr>) -> Self {
        Self { address: address.map(|address| address.to_canonical()), ..self }
    }

    /// Adds the description of the client's TLS certificate.
    #[must_use]
    pub fn with_certificate(self, certificate: Option<Arc<str>>) -> Self {
        Self { certificate, ..self }
    }

    /// Returns whether the client has presented a known token or a valid login.
    #[must_use]
    pub const fn is_named(&self) -> bool {
        self.name.is_some()
    }
}

/// Something that happened, for the audit log. It must contain no secret, and nothing of a private record's fields.
#[derive(Clone, Debug)]
#[must_use]
pub struct Event {
    pub(super) name: &'static str,
    pub(super) time: TimestampMs,
    /// The JSON fields that name the actor, each with a comma before it.
    pub(super) actor: String,
    /// The other JSON fields, each with a comma before it.
    pub(super) details: String,
}

impl Event {
    /// Creates an event that happens now. `name` consists of lower-case words and underscores.
    pub fn new(name: &'static str) -> Self {
        Self { name, time: quorate_system::now(), actor: String::new(), details: String::new() }
    }

    /// Adds a detail. Its name must differ from those that every entry has, such as `time` and `hash`.
    /// A value that would make the details longer than 96 KiB is replaced by the text `(too long)`.
    pub fn with(mut self, name: &'static str, value: impl Serialize) -> Self {
        let detail = field(name, &value);
        let fits = self.details.len() + detail.len() <= DETAILS_BYTES_MAX;
        self.details += &if fits { detail } else { field(name, &"(too long)") };
        self
    }

    /// Names the client that caused the event.
    pub fn by(mut self, actor: &Actor) -> Self {
        let certificate = actor.certificate.clone().map(|certificate| ("certificate", certificate));
        let names = actor.name.clone().into_iter().chain(certificate);
        let cut = |text: &str| text.chars().take(NAME_CHARACTERS_MAX).collect::<String>();
        let address = actor.address.map(|address| field("address", &address));
        self.actor = names.map(|(name, text)| field(name, &cut(&text))).chain(address).collect();
        self
    }

    /// Returns roughly the size of the event in memory and on disk, with 256 bytes for the fields of every entry.
    pub(super) fn bytes(&self) -> usize {
        256 + self.actor.len() + self.details.len()
    }
}

/// Formats a JSON field. Invisible characters are escaped, so that a name cannot change how a terminal shows a line.
fn field(name: &str, value: &impl Serialize) -> String {
    let json = serde_json::to_string(value).unwrap_or_else(|_| "null".to_owned());
    let mut field = format!(",\"{name}\":");
    for character in json.chars() {
        if is_hidden(character) {
            for unit in character.encode_utf16(&mut [0; 2]) {
                // Writing to a String cannot fail.
                let _ = write!(field, "\\u{unit:04x}");
            }
        } else {
            field.push(character);
        }
    }
    field
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_cut_and_stays_text() {
        let actor = Actor::login("a\"\n\u{202e}b").at("::ffff:10.0.0.7".parse().ok());
        assert_eq!(Event::new("e").by(&actor).actor, r#","subject":"a\"\n\u202eb","address":"10.0.0.7""#);
        let long = Actor::token(&"x".repeat(NAME_CHARACTERS_MAX + 1));
        assert_eq!(Event::new("e").by(&long).actor.matches('x').count(), NAME_CHARACTERS_MAX);
    }

    #[test]
    fn a_full_page_of_records_fits_and_a_longer_detail_is_replaced() {
        let event = Event::new("e").with("records", vec!["ab".repeat(32); 1_000]);
        assert_eq!(event.details.len(), ",\"records\":[]".len() + 1_000 * 67 - 1);
        let event = Event::new("e").with("a", "x".repeat(DETAILS_BYTES_MAX)).with("b", 1);
        assert_eq!(event.details, r#","a":"(too long)","b":1"#);
    }
}
