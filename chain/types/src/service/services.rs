//! The services that one program can run, and the choice among them (rule S2 in `docs/internals/services.md`).

use super::id::ServiceId;
use super::interface::Service;
use crate::state::{StateError, StateReader};
use std::collections::BTreeMap;
use std::fmt;

/// The versions of a service that a program can run. The chain's setting selects one of them for each block.
///
/// Keep earlier versions in the program, because a node needs them to execute the blocks from before an upgrade.
#[derive(Default)]
pub struct Services(BTreeMap<ServiceId, Box<dyn Service>>);

impl Services {
    /// Returns the services of a program that has none.
    #[must_use]
    pub fn none() -> &'static Self {
        static NONE: Services = Services(BTreeMap::new());
        &NONE
    }

    /// Adds another version.
    ///
    /// # Panics
    /// Panics if the name is invalid, or if a service with the same name and version was added before.
    #[must_use]
    #[allow(clippy::panic, reason = "only a mistake in the program causes it, at every start")]
    pub fn and(mut self, service: impl Service) -> Self {
        let id = ServiceId::new(service.name(), service.version())
            .unwrap_or_else(|error| panic!("the name {:?} is invalid: {error}", service.name()));
        assert!(self.0.insert(id, Box::new(service)).is_none(), "the service {id} was added twice");
        self
    }

    /// Returns the names and versions, in ascending order.
    pub fn ids(&self) -> impl Iterator<Item = ServiceId> {
        self.0.keys().copied()
    }

    /// Returns the service that executes the operations of the block after this state, or `None` if the chain has none.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the chain's service is not among these.
    pub fn of_chain<R: StateReader + ?Sized>(&self, state: &R) -> Result<Option<&dyn Service>, StateError> {
        let Some(id) = ServiceId::of_chain(state)? else { return Ok(None) };
        if let Some(service) = self.0.get(&id) {
            return Ok(Some(service.as_ref()));
        }
        let own: Vec<_> = self.ids().map(String::from).collect();
        let own = if own.is_empty() { "no service".to_owned() } else { format!("only {}", own.join(", ")) };
        Err(StateError::Store(format!(
            "the chain runs the service {id}, but this program has {own}. The ledger is intact. Use a program that has {id}"
        )))
    }
}

impl<S: Service> From<S> for Services {
    fn from(service: S) -> Self {
        Self::default().and(service)
    }
}

impl fmt::Debug for Services {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.ids()).finish()
    }
}
