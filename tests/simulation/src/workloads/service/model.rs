//! The requests of the key-value service, and a reference model that shares no code with it.

use std::collections::BTreeMap;
use std::fmt;

/// An operation or a query. Its text is the input of the service.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) key: &'static str,
    pub(super) action: Action,
}

#[derive(Clone, Debug)]
pub(super) enum Action {
    Get,
    Put(String),
    Swap { old: String, new: String },
    Append(String),
}

/// The service's store, in which a missing key has an empty value.
#[derive(Clone, Debug, Default)]
pub(super) struct Store(BTreeMap<&'static str, String>);

impl Store {
    pub(super) fn get(&self, key: &str) -> &str {
        self.0.get(key).map_or("", String::as_str)
    }

    /// Executes a request, and returns its reply, which is the key's previous value.
    pub(super) fn execute(&mut self, Request { key, action }: &Request) -> String {
        let value = self.0.entry(key).or_default();
        let previous = value.clone();
        match action {
            Action::Put(new) => value.clone_from(new),
            Action::Swap { old, new } if *old == previous => value.clone_from(new),
            Action::Append(text) => value.push_str(text),
            Action::Get | Action::Swap { .. } => {}
        }
        previous
    }
}

impl Action {
    pub(super) const fn verb(&self) -> &'static str {
        match self {
            Self::Get => "get",
            Self::Put(_) => "put",
            Self::Swap { .. } => "cas",
            Self::Append(_) => "append",
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.action.verb(), self.key)?;
        match &self.action {
            Action::Get => Ok(()),
            Action::Put(text) | Action::Append(text) => write!(formatter, " {text}"),
            Action::Swap { old, new } => write!(formatter, " {old} {new}"),
        }
    }
}
