//! Tests of file relays that share one in-memory store. A relay can die, or lose a race, between any two
//! transactions. This file has the store and the helpers that the tests share.

mod conflicts;
mod crashes_and_races;
mod damage;
mod directories;
mod files;
mod pipeline;

use crate::error::Result;
use crate::folder::{Conditions, Durability, NameInDirectory};
use crate::{Access, Amendment, Change, FileError, Folder, Plain, Relay, Space, Step, Store};
use parking_lot::Mutex;
use quorate_rpc_types::folder::{
    Bucket, CHUNK_BYTES, Entry, Inode, InodeNumber, Key, Kind, Name, PIECES_IN_LIST, PROPERTIES_BYTES_MAX,
    Property,
};
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::transaction::{TRANSACTION_BYTES_BEFORE_V3, WITNESSES_MAX};
use quorate_types::{Digest, Height, TimestampMs};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

const ROOT: InodeNumber = InodeNumber::ROOT;
const DEAD: FileError = FileError::Waiting;

/// A callback that runs before each transaction, with the number of earlier transactions.
type Hook = Box<dyn FnMut(usize) -> Result<()> + Send>;

/// One file relay's access to the shared store. It asserts that each change fits into a transaction.
///
/// The third field has the chunks that nodes still keep of an earlier state, and the last is the size limit of a transaction.
struct HookedStore(Arc<Plain>, Mutex<(usize, Hook)>, Vec<Vec<u8>>, usize);

impl std::fmt::Debug for HookedStore {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Way")
    }
}

impl Store for HookedStore {
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>> {
        self.0.entries(keys)
    }

    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        self.0.chunks(wanted)
    }

    fn earlier_chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let find =
            |wanted| self.2.iter().find(|bytes| quorate_rpc_types::folder::digest(bytes) == wanted).cloned();
        Ok(wanted.iter().map(|(_, digest)| find(*digest)).collect())
    }

    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>> {
        self.0.time_of(height)
    }

    fn commit(&self, change: Change) -> Result<()> {
        let value = |step: &Step| if let Step::Put(_, value) = step { value.len() } else { 33 };
        let bytes: usize = change.iter().map(|step| 74 + encode(&step.key()).len() + value(step)).sum();
        assert!(
            change.len() <= INSTRUCTIONS_MAX
                && bytes + 64 + WITNESSES_MAX * 97 <= self.transaction_bytes_max()
        );
        let (count, hook) = &mut *self.1.lock();
        hook(*count)?;
        *count += 1;
        self.0.commit(change)
    }

    fn transaction_bytes_max(&self) -> usize {
        self.3
    }

    fn may_write(&self) -> Result<()> {
        Ok(())
    }

    fn space(&self) -> Space {
        self.0.space()
    }
}

pub(crate) fn empty() -> Arc<Plain> {
    let store = Plain::default();
    store.commit(Folder::first_change()).unwrap();
    Arc::new(store)
}

fn hooked(store: &Arc<Plain>, hook: impl FnMut(usize) -> Result<()> + Send + 'static) -> Relay {
    Relay::new(Folder::new(
        Arc::new(HookedStore(
            Arc::clone(store),
            Mutex::new((0, Box::new(hook))),
            Vec::new(),
            TRANSACTION_BYTES_BEFORE_V3,
        )),
        None,
    ))
}

/// Returns a file relay whose first transaction waits until the sender is dropped, and the number of its
/// transactions.
pub(crate) fn held_back(store: &Arc<Plain>) -> (Relay, mpsc::Sender<()>, Arc<AtomicUsize>) {
    let (release, released) = mpsc::channel();
    let sent = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&sent);
    let relay = hooked(store, move |_| {
        counted.fetch_add(1, Ordering::SeqCst);
        let _ = released.recv();
        Ok(())
    });
    (relay, release, sent)
}

pub(crate) fn relay(store: &Arc<Plain>) -> Relay {
    hooked(store, |_| Ok(()))
}

/// Returns a file relay that loses a race, because `by` runs on another relay just before its transaction
/// number `at`.
fn overtaken(store: &Arc<Plain>, at: usize, mut by: impl FnMut(&Relay) + Send + 'static) -> Relay {
    let other = relay(store);
    hooked(store, move |count| {
        (count == at).then(|| by(&other));
        Ok(())
    })
}

pub(crate) fn name(text: &str) -> Name {
    Name::new(text).unwrap()
}

pub(crate) fn place(directory: InodeNumber, text: &str) -> NameInDirectory {
    NameInDirectory::new(directory, &name(text))
}

fn noise(seed: u64, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut bytes);
    bytes
}

pub(crate) fn put(relay: &Relay, directory: InodeNumber, text: &str, bytes: &[u8]) -> Result<()> {
    let mut upload = relay.upload(directory, &name(text), false)?;
    upload.write(None, bytes)?;
    upload.finish().map(drop)
}

pub(crate) fn get(relay: &Relay, directory: InodeNumber, text: &str) -> Result<Vec<u8>> {
    relay.open(relay.lookup(directory, &name(text))?.number, Access::Read)?.read(0, usize::MAX)
}

/// Returns the contents of the conflict copies in a directory.
fn copies(relay: &Relay, directory: InodeNumber) -> Vec<Vec<u8>> {
    let all = relay.folder().list(directory).unwrap().into_iter();
    let copies =
        all.filter(|child| child.name.as_str().contains("conflict copy") && child.kind == Kind::File);
    copies.map(|child| get(relay, directory, child.name.as_str()).unwrap()).collect()
}

fn open(relay: &Relay, text: &str, access: Access) -> crate::Handle {
    relay.open(relay.walk(&[name(text)]).unwrap(), access).unwrap()
}

fn mkdir(relay: &Relay, parent: InodeNumber, text: &str) -> InodeNumber {
    relay.make_directory(parent, &name(text), 0o755).unwrap().number
}

fn clear(relay: &Relay, directory: InodeNumber) {
    for child in relay.list(directory).unwrap() {
        if child.kind == Kind::Directory {
            clear(relay, child.inode);
        }
        relay.remove(&place(directory, child.name.as_str()), child.kind == Kind::Directory).unwrap();
    }
}

/// Asserts that the folder is undamaged, and that no entry is left after cleaning up unfinished uploads and
/// removing everything.
#[track_caller]
fn assert_sound(store: &Arc<Plain>) {
    let relay = relay(store);
    relay.folder().sweep(Duration::ZERO).unwrap();
    let report = relay.folder().check(|_| ()).unwrap();
    assert_eq!((report.damage, report.unfinished), (Vec::new(), 0));
    clear(&relay, ROOT);
    assert_eq!(store.keys(), empty().keys());
}
