//! Records the name by which the local users of a shared folder found each inode, and the version that they last read
//! of each name. This detects when a save would overwrite another machine's version that nobody here has read.

use crate::folder::NameInDirectory;
use hashlink::LruCache;
use quorate_rpc_types::folder::InodeNumber;

const REMEMBERED: usize = 64 * 1024;
/// An upper bound on the number of components in a path.
const PATH_COMPONENTS: usize = 2048;

#[derive(Debug)]
pub(super) struct SeenNames {
    pub(super) places: LruCache<InodeNumber, NameInDirectory>,
    /// The file version (generation) that was last read under each name, or written on top of that.
    seen: LruCache<(InodeNumber, String), u64>,
    /// The former names of files that were moved while no local user had read their latest version.
    pub(super) moved_unseen: LruCache<InodeNumber, NameInDirectory>,
}

impl Default for SeenNames {
    fn default() -> Self {
        Self {
            places: LruCache::new(REMEMBERED),
            seen: LruCache::new(REMEMBERED),
            moved_unseen: LruCache::new(REMEMBERED),
        }
    }
}

impl SeenNames {
    /// Returns the inode and the directories above it with their names, as far as those are known.
    pub(super) fn path_to(&mut self, number: InodeNumber) -> Vec<(InodeNumber, NameInDirectory)> {
        let mut step = |number| Some((number, self.places.get(&number)?.clone()));
        let first = step(number);
        std::iter::successors(first, |(_, place)| step(place.directory)).take(PATH_COMPONENTS).collect()
    }

    pub(super) fn read(&mut self, place: &NameInDirectory, generation: u64) {
        self.seen.insert(place.key(), generation);
    }

    /// Records a write by this file relay. The new version counts as seen if the user had seen the previous
    /// one or created the file.
    pub(super) fn wrote(&mut self, place: &NameInDirectory, before: Option<u64>, after: u64) {
        if before.is_none() || self.seen.get(&place.key()) == before.as_ref() {
            self.read(place, after);
        }
    }

    pub(super) fn removed(&mut self, place: &NameInDirectory) -> Option<u64> {
        self.seen.remove(&place.key())
    }

    /// Checks whether a user has read another file version under this name, and nobody has read the version
    /// `generation` since.
    pub(super) fn is_unseen(&mut self, place: &NameInDirectory, generation: u64) -> bool {
        self.seen.get(&place.key()).is_some_and(|seen| *seen != generation)
    }
}
