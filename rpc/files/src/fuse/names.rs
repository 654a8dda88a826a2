//! By which name the kernel knows each inode. It keeps names for a second; a strict open checks them all with one question to
//! the validators, where asking at each name of a path would take one each.

use crate::error::{FileError, Result};
use crate::lock;
use crate::relay::Relay;
use quorate_rpc_types::folder::{InodeNumber, Key, Name};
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
    pub(super) fn check(&self, relay: &Relay, opened: InodeNumber) -> Result<()> {
        let way = self.way_to(opened);
        // After a change all of it is read anew: in one call, not one for each name.
        let above =
            way.iter().flat_map(|(_, directory, _)| [Key::Inode(*directory), Key::Bucket(*directory, 1)]);
        relay.folder().store().entries(&above.chain([Key::Inode(opened)]).collect::<Vec<_>>())?;
        let mut verdict = Ok(());
        for (number, directory, name) in way {
            match relay.number(directory, &name) {
                Ok(found) if found == Some(number) => {}
                Ok(_) | Err(FileError::NotFound) => {
                    lock(&self.0).entry(number).and_modify(|known| known.place = None);
                    verdict = Err(FileError::Stale);
                }
                Err(error) => return Err(error),
            }
        }
        verdict
    }

    /// From an inode upwards: each with its directory and name.
    fn way_to(&self, number: InodeNumber) -> Vec<(InodeNumber, InodeNumber, Name)> {
        let all = lock(&self.0);
        let step =
            |number| all.get(&number)?.place.clone().map(|(directory, name)| (number, directory, name));
        std::iter::successors(step(number), |(_, directory, _)| step(*directory)).take(DEEPEST).collect()
    }
}
