//! By which name the kernel knows each inode. It keeps names for a second; a strict open checks them all with one question to
//! the validators, where asking at each name of a path would take one each.

use crate::error::{FileError, Result};
use crate::lock;
use crate::relay::Relay;
use quorate_rpc_types::folder::{InodeNumber, Name};
use std::collections::HashMap;
use std::sync::Mutex;

/// No path has more names.
const DEEPEST: usize = 2048;

#[derive(Debug, Default)]
struct Known {
    /// `None`: it was found out of date, and the kernel has been told.
    place: Option<(InodeNumber, Name)>,
    /// How often the kernel was told of it, less how often it has forgotten.
    lookups: u64,
}

/// As many as the kernel keeps.
#[derive(Debug, Default)]
pub(super) struct Names(Mutex<HashMap<InodeNumber, Known>>);

impl Names {
    pub(super) fn told(&self, number: InodeNumber, directory: InodeNumber, name: Name) {
        let mut all = lock(&self.0);
        let known = all.entry(number).or_default();
        *known = Known { place: Some((directory, name)), lookups: known.lookups + 1 };
    }

    pub(super) fn moved(&self, number: InodeNumber, directory: InodeNumber, name: Name) {
        lock(&self.0).entry(number).and_modify(|known| known.place = Some((directory, name)));
    }

    pub(super) fn forget(&self, number: InodeNumber, lookups: u64) {
        let mut all = lock(&self.0);
        all.entry(number).and_modify(|known| known.lookups = known.lookups.saturating_sub(lookups));
        if all.get(&number).is_some_and(|known| known.lookups == 0) {
            all.remove(&number);
        }
    }

    /// `Stale` unless each name on the way to an inode still names the same. At that the kernel looks the path up anew.
    pub(super) fn check(&self, relay: &Relay, mut number: InodeNumber) -> Result<()> {
        let mut verdict = Ok(());
        for _ in 0..DEEPEST {
            let Some((directory, name)) = lock(&self.0).get(&number).and_then(|known| known.place.clone())
            else {
                break;
            };
            match relay.number(directory, &name) {
                Ok(found) if found == Some(number) => {}
                Ok(_) | Err(FileError::NotFound) => {
                    lock(&self.0).entry(number).and_modify(|known| known.place = None);
                    verdict = Err(FileError::Stale);
                }
                Err(error) => return Err(error),
            }
            number = directory;
        }
        verdict
    }
}
