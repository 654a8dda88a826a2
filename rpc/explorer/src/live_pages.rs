//! The list of pages that update live, and the channels that hold their latest rendering.

use std::sync::Arc;
use tokio::sync::watch;

/// An explorer page that updates itself live in the browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Live {
    Overview,
    Validators,
    Consensus,
    Mempool,
    Network,
    Recovery,
}

impl Live {
    pub(crate) const ALL: [Self; 6] =
        [Self::Overview, Self::Validators, Self::Consensus, Self::Mempool, Self::Network, Self::Recovery];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Overview => "overview",
            Self::Validators => "validators",
            Self::Consensus => "consensus",
            Self::Mempool => "mempool",
            Self::Network => "network",
            Self::Recovery => "recovery",
        }
    }
}

/// The latest rendering of each live page, encoded as a JSON string.
#[derive(Debug, Default)]
pub(crate) struct Renderings([watch::Sender<Arc<str>>; Live::ALL.len()]);

impl Renderings {
    pub(crate) fn of(&self, live: Live) -> &watch::Sender<Arc<str>> {
        &self.0[live as usize]
    }
}
