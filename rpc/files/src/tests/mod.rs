//! Tests of file relays that share one in-memory store. A relay can die, or lose a race, between any two
//! transactions.

mod conflicts;
mod pipeline;

use crate::error::Result;
use crate::folder::{ATTEMPTS_MAX, Conditions, Durability, MOVE_DEPTH_MAX};
use crate::{Access, Amendment, Change, FileError, Folder, Plain, Relay, Space, Step, Store, lock};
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
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

const ROOT: InodeNumber = InodeNumber::ROOT;
const DEAD: FileError = FileError::Waiting;

/// A callback that runs before each transaction, with the number of earlier transactions.
type Hook = Box<dyn FnMut(usize) -> Result<()> + Send>;

/// One file relay's access to the shared store. It asserts that each change fits into a transaction.
///
/// The third field has the chunks that nodes still keep of an earlier state, and the last is the size limit of a transaction.
struct Way(Arc<Plain>, Mutex<(usize, Hook)>, Vec<Vec<u8>>, usize);

impl std::fmt::Debug for Way {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Way")
    }
}

impl Store for Way {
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

    fn commit(&self, changes: &mut dyn Iterator<Item = Change>) -> Result<()> {
        let mut last = Ok(());
        for change in changes {
            let value = |step: &Step| if let Step::Put(_, value) = step { value.len() } else { 33 };
            let bytes: usize = change.iter().map(|step| 74 + encode(&step.key()).len() + value(step)).sum();
            assert!(
                change.len() <= INSTRUCTIONS_MAX
                    && bytes + 64 + WITNESSES_MAX * 97 <= self.transaction_bytes_max()
            );
            let (count, hook) = &mut *lock(&self.1);
            hook(*count)?;
            *count += 1;
            // As on a chain: one that fails does not keep the next from being executed.
            last = self.0.commit(&mut std::iter::once(change));
        }
        last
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
    store.commit(&mut std::iter::once(Folder::first_change())).unwrap();
    Arc::new(store)
}

fn hooked(store: &Arc<Plain>, hook: impl FnMut(usize) -> Result<()> + Send + 'static) -> Relay {
    Relay::new(Folder::new(
        Arc::new(Way(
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
    let ((release, released), sent) = (mpsc::channel(), Arc::new(AtomicUsize::new(0)));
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
        relay.remove(directory, &child.name, child.kind == Kind::Directory).unwrap();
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

#[test]
fn two_relays_that_take_turns_do_as_one_disk_would() {
    const SIZES: [usize; 8] =
        [0, 1, 900, CHUNK_BYTES, 16 * 1024 + 1, 32 * CHUNK_BYTES, 32 * CHUNK_BYTES + 1, 500_000];
    for seed in 0..8 {
        let (store, mut random) = (empty(), StdRng::seed_from_u64(seed));
        let relays = [relay(&store), relay(&store)];
        let directories = [ROOT, mkdir(&relays[0], ROOT, "d")];
        let mut disk = BTreeMap::<(InodeNumber, String), Vec<u8>>::new();
        for step in 0..120 {
            let mut place =
                || (directories[random.random_range(0..2)], format!("f{}", random.random_range(0..4)));
            let (one, other) = (place(), place());
            let (relay, bytes) =
                (&relays[step % 2], noise(random.random(), SIZES[random.random_range(0..8)]));
            match (random.random_range(0..5), disk.remove(&one)) {
                (0, found) => assert_eq!(relay.remove(one.0, &name(&one.1), false).is_ok(), found.is_some()),
                (1, Some(found)) => {
                    relay.rename((one.0, &name(&one.1)), (other.0, &name(&other.1)), true).unwrap();
                    disk.insert(other, found);
                }
                (2 | 3, Some(mut found)) => {
                    let (offset, part) =
                        (random.random_range(0..=found.len() + 9), &bytes[..bytes.len().min(20_000)]);
                    let handle = relay
                        .open(relay.lookup(one.0, &name(&one.1)).unwrap().number, Access::Write)
                        .unwrap();
                    handle.write(Some(offset as u64), part).and_then(|()| handle.sync()).unwrap();
                    found.resize(found.len().max(offset + part.len()), 0);
                    found[offset..offset + part.len()].copy_from_slice(part);
                    disk.insert(one, found);
                }
                _ => {
                    put(relay, one.0, &one.1, &bytes).unwrap();
                    disk.insert(one, bytes);
                }
            }
            for ((directory, text), bytes) in &disk {
                assert!(
                    get(&relays[1 - step % 2], *directory, text).unwrap() == *bytes,
                    "seed {seed}, step {step}"
                );
            }
        }
        assert_eq!(relays[0].folder().check(|_| ()).unwrap().files, disk.len() as u64);
        assert_sound(&store);
    }
}

#[test]
fn a_relay_that_dies_after_any_transaction_leaves_the_old_file_or_the_new_and_no_space_is_lost() {
    let (old, new) = (noise(1, 70 * CHUNK_BYTES), noise(2, 33 * CHUNK_BYTES + 5));
    for lives in 0.. {
        let store = empty();
        put(&relay(&store), ROOT, "f", &old).unwrap();
        let dying = hooked(&store, move |count| if count < lives { Ok(()) } else { Err(DEAD) });
        let is_told = put(&dying, ROOT, "f", &new).is_ok();
        assert!(get(&relay(&store), ROOT, "f").unwrap() == *if is_told { &new } else { &old }, "{lives}");
        let unfinished = relay(&store).folder().check(|_| ()).unwrap().unfinished;
        assert_sound(&store);
        if is_told && unfinished == 0 {
            return assert_eq!(lives, 18 + 1 + 2, "uploads, the publication, removals");
        }
    }
}

#[test]
fn an_upload_that_is_swept_at_any_moment_begins_again() {
    let bytes = noise(3, 9 * CHUNK_BYTES);
    for at in 0..6 {
        let store = empty();
        let swept = overtaken(&store, at, |other| drop(other.folder().sweep(Duration::ZERO)));
        put(&swept, ROOT, "f", &bytes).unwrap();
        assert!(get(&relay(&store), ROOT, "f").unwrap() == bytes);
        assert_sound(&store);
    }
}

#[test]
fn larger_transactions_halve_an_upload_and_a_relay_with_the_old_limit_reads_it() {
    let bytes = noise(1, 101 * CHUNK_BYTES);
    let [small, large] = [TRANSACTION_BYTES_BEFORE_V3, 60_000].map(|limit| {
        let store = empty();
        let way = Arc::new(Way(Arc::clone(&store), Mutex::new((0, Box::new(|_| Ok(())))), Vec::new(), limit));
        put(&Relay::new(Folder::new(way.clone(), None)), ROOT, "file", &bytes).unwrap();
        assert!(get(&relay(&store), ROOT, "file").unwrap() == bytes);
        assert_sound(&store);
        lock(&way.1).0
    });
    assert!(small > 50 && large < 32, "{small} and {large} transactions");
}

#[test]
fn a_small_file_is_one_commit_and_an_append_writes_only_its_end() {
    let (store, sent) = (empty(), Arc::new(Mutex::new(0)));
    let counted = Arc::clone(&sent);
    let relay = hooked(&store, move |count| {
        *lock(&counted) = count + 1;
        Ok(())
    });
    let handle = relay.create(ROOT, &name("small"), 0o600).unwrap();
    handle.write(None, &noise(1, 16 * 1024)).unwrap();
    relay.amend(handle.number(), Amendment { mode: Some(0o755), ..Amendment::default() }).unwrap();
    assert_eq!((*lock(&sent), get(&self::relay(&store), ROOT, "small")), (0, Err(FileError::NotFound)));
    handle.sync().unwrap();
    assert_eq!((*lock(&sent), self::relay(&store).lookup(ROOT, &name("small")).unwrap().mode), (1, 0o755));

    put(&relay, ROOT, "log", &noise(2, (PIECES_IN_LIST + 2) * CHUNK_BYTES + 1)).unwrap();
    let (before, handle) =
        (*lock(&sent), relay.open(relay.walk(&[name("log")]).unwrap(), Access::Write).unwrap());
    handle.write(None, b"a line").and_then(|()| handle.sync()).unwrap();
    assert_eq!(*lock(&sent), before + 1);
    assert_sound(&store);
}

#[test]
fn of_two_who_change_one_version_the_second_is_refused_and_gets_a_conflict_copy() {
    for (length, at) in [(10, 0), (5 * CHUNK_BYTES, 0), (5 * CHUNK_BYTES, 3)] {
        for is_there in [false, true] {
            let store = empty();
            is_there.then(|| put(&relay(&store), ROOT, "f", b"old").unwrap());
            let second = overtaken(&store, at, |first| put(first, ROOT, "f", b"first").unwrap());
            assert_eq!(put(&second, ROOT, "f", &noise(1, length)), Err(FileError::Conflict));
            assert_eq!(get(&second, ROOT, "f").unwrap(), b"first");
            assert!(copies(&second, ROOT) == [noise(1, length)]);
            assert_eq!(second.folder().check(|_| ()).unwrap().unfinished, 0);
            assert_sound(&store);
        }
    }
}

#[test]
fn two_who_change_one_directory_both_succeed_unless_one_is_always_overtaken() {
    let store = empty();
    put(&overtaken(&store, 0, |other| put(other, ROOT, "a", b"a").unwrap()), ROOT, "b", b"b").unwrap();
    assert_eq!(relay(&store).list(ROOT).unwrap().len(), 2);
    let other = relay(&store);
    let unlucky = hooked(&store, move |count| put(&other, ROOT, &count.to_string(), b""));
    assert_eq!(put(&unlucky, ROOT, "c", b"c"), Err(FileError::Stale));
    assert_eq!(unlucky.list(ROOT).unwrap().len(), 2 + ATTEMPTS_MAX as usize);
}

#[test]
fn no_file_lands_in_a_removed_directory_and_no_moves_make_a_circle() {
    let store = empty();
    let [a, b] = ["a", "b"].map(|text| mkdir(&relay(&store), ROOT, text));
    let remover = overtaken(&store, 0, move |other| put(other, a, "f", b"f").unwrap());
    assert_eq!(remover.remove(ROOT, &name("a"), true), Err(FileError::NotEmpty));
    let gone = mkdir(&remover, ROOT, "gone");
    let writer = overtaken(&store, 0, |other| other.remove(ROOT, &name("gone"), true).unwrap());
    assert_eq!(put(&writer, gone, "f", b"f"), Err(FileError::Conflict));

    // Use four different directories, so that the two moves do not conflict on any bucket.
    let (x, y) = (mkdir(&writer, a, "x"), mkdir(&writer, b, "y"));
    let (in_x, in_y) = (mkdir(&writer, x, "in"), mkdir(&writer, y, "in"));
    let mover =
        overtaken(&store, 0, move |other| other.rename((b, &name("y")), (in_x, &name("y")), true).unwrap());
    assert_eq!(mover.rename((a, &name("x")), (in_y, &name("x")), true), Err(FileError::IntoItself));
    assert_sound(&store);
}

#[test]
fn a_directory_is_moved_so_deep_and_no_deeper() {
    let store = empty();
    let relay = relay(&store);
    let deep = (0..MOVE_DEPTH_MAX).fold(ROOT, |parent, _| mkdir(&relay, parent, "d"));
    let deeper = mkdir(&relay, deep, "d");
    mkdir(&relay, ROOT, "m");
    assert_eq!(relay.rename((ROOT, &name("m")), (deeper, &name("m")), true), Err(FileError::TooLong));
    assert_eq!(relay.rename((ROOT, &name("m")), (deep, &name("m")), true), Ok(()));
    assert_sound(&store);
}

#[test]
fn a_large_directory_splits_and_shrinks_again() {
    let store = empty();
    let relay = relay(&store);
    let (directory, text) = (mkdir(&relay, ROOT, "many"), |number: usize| format!("{number:0200}"));
    (0..600).for_each(|number| put(&relay, directory, &text(number), b"").unwrap());
    assert!(store.keys().iter().filter(|key| matches!(key, Key::Bucket(..))).count() > 60);
    let before = relay.attributes(directory).unwrap().tag;
    relay.rename((directory, &name(&text(7))), (directory, &name(&text(600))), false).unwrap();
    assert!(relay.attributes(directory).unwrap().tag > before, "its time follows its names");
    let listed: Vec<_> =
        relay.list(directory).unwrap().iter().map(|child| child.name.as_str().to_owned()).collect();
    assert_eq!(listed, (0..=600).filter(|number| *number != 7).map(text).collect::<Vec<_>>());
    assert_sound(&store);
}

#[test]
fn an_empty_directory_of_more_buckets_than_a_transaction_takes_can_be_removed() {
    let store = empty();
    let directory = mkdir(&relay(&store), ROOT, "d");
    let bucket = |number| if number < 32 { Bucket::Split } else { Bucket::Names(List::default()) };
    let put = |number| Step::Put(Key::Bucket(directory, number), encode(&bucket(number)));
    store.commit(&mut std::iter::once((1..64).map(put).collect())).unwrap();
    assert_sound(&store);
}

#[test]
fn a_file_has_a_largest_size() {
    let file = relay(&empty()).create(ROOT, &name("large"), 0o644).unwrap();
    let limit = quorate_rpc_types::folder::FILE_BYTES_MAX;
    assert_eq!(file.write(Some(limit), b"x"), Err(FileError::TooBig));
    assert_eq!(file.set_len(limit + 1), Err(FileError::TooBig));
    assert_eq!(file.write(Some(limit - 1), b"x"), Ok(()));
    assert_eq!(file.write(None, b"x"), Err(FileError::TooBig));
}

#[test]
fn a_reader_gets_one_version_or_is_told() {
    let (store, old) = (empty(), noise(1, 3 * CHUNK_BYTES));
    let (writer, reader) = (relay(&store), relay(&store));
    put(&writer, ROOT, "f", &old).unwrap();
    let handle = reader.open(reader.walk(&[name("f")]).unwrap(), Access::Read).unwrap();
    assert_eq!(handle.read(5, 9).unwrap(), old[5..14]);
    put(&writer, ROOT, "f", &noise(2, 3 * CHUNK_BYTES)).unwrap();
    assert_eq!(handle.read(20_000, 9), Err(FileError::Conflict));
}

#[test]
fn files_with_the_names_of_editors_and_systems_are_stored_like_all_others() {
    let store = empty();
    for text in ["._a", "~$a.docx", ".DS_Store", "thumbs.db", ".~lock.a.odt#", ".a.swp"] {
        put(&relay(&store), ROOT, text, b"bytes").unwrap();
        relay(&store).rename((ROOT, &name(text)), (ROOT, &name("a")), true).unwrap();
        assert_eq!(get(&relay(&store), ROOT, "a").unwrap(), b"bytes");
    }
    assert_sound(&store);
}

#[test]
fn a_file_that_is_removed_while_it_is_written_stays_removed() {
    let store = empty();
    let relay = relay(&store);
    for is_published in [false, true] {
        let handle = relay.create(ROOT, &name("f"), 0o644).unwrap();
        is_published.then(|| handle.sync().unwrap());
        relay.remove(ROOT, &name("f"), false).unwrap();
        handle.write(None, b"late").and_then(|()| handle.sync()).unwrap();
        assert_eq!((handle.read(0, 9).unwrap(), store.keys()), (b"late".to_vec(), empty().keys()));
    }
}

#[test]
fn fsck_names_what_a_writer_has_spoilt_and_it_can_be_removed() {
    let is_chunk: fn(&Key) -> bool = |key| matches!(key, Key::Chunk(..));
    for is_spoilt in [is_chunk, |key| matches!(key, Key::Inode(number) if *number != ROOT)] {
        for bytes in [None, Some(b"other".to_vec())] {
            let store = empty();
            let relay = relay(&store);
            put(&relay, ROOT, "f", b"bytes").unwrap();
            let key = store.keys().into_iter().find(is_spoilt).unwrap();
            store
                .commit(&mut std::iter::once(vec![
                    bytes.map_or(Step::Delete(key), |bytes| Step::Put(key, bytes)),
                ]))
                .unwrap();
            assert_eq!(get(&relay, ROOT, "f"), Err(FileError::Damaged(key)));
            let damage = relay.folder().check(|_| ()).unwrap().damage;
            assert!(matches!(&damage[..], [one] if one.starts_with("/f: ")), "{damage:?}");
            relay.remove(ROOT, &name("f"), false).unwrap();
            assert_eq!(relay.folder().check(|_| ()).unwrap().damage, [""; 0]);
        }
    }
}

#[test]
fn properties_have_a_longest_and_leave_the_contents_to_their_writer() {
    let store = empty();
    let relay = relay(&store);
    put(&relay, ROOT, "f", b"bytes").unwrap();
    let number = relay.walk(&[name("f")]).unwrap();
    let set = |length: usize| {
        let xml = Bytes::new(vec![b'x'; length - 16]).unwrap();
        let all =
            List::new(vec![Property { namespace: Bytes::default(), name: Bytes::default(), xml }]).unwrap();
        let amend = move |inode: &mut Inode| inode.properties = all.clone();
        relay.folder().amend(number, &Conditions::default(), &Durability::Committed, amend)
    };
    assert!(matches!(set(PROPERTIES_BYTES_MAX + 1), Err(FileError::NoRoom(_))));
    set(PROPERTIES_BYTES_MAX).unwrap();
    assert_eq!(relay.folder().inode(number).unwrap().contents_height, Some(Height(2)));
    put(&relay, ROOT, "f", &noise(1, 16 * 1024)).unwrap();
    assert_eq!(relay.folder().inode(number).unwrap().properties.len(), 1);
}

#[test]
fn no_bytes_of_a_writer_make_a_relay_panic_or_give_a_reader_other_contents() {
    let (sound, large) = (empty(), noise(1, 33 * CHUNK_BYTES));
    let directory = mkdir(&relay(&sound), ROOT, "d");
    (0..30).for_each(|number| put(&relay(&sound), directory, &format!("{number:0200}"), b"").unwrap());
    put(&relay(&sound), ROOT, "f", &large).unwrap();
    let _ = put(&hooked(&sound, |count| if count < 1 { Ok(()) } else { Err(DEAD) }), ROOT, "g", &large);
    let entries: Vec<_> = sound.keys().into_iter().zip(sound.entries(&sound.keys()).unwrap()).collect();
    let (mut random, mut noticed) = (StdRng::seed_from_u64(1), 0);
    for round in 0..3 * entries.len() {
        let store = Arc::new(Plain::default());
        let changed = entries.iter().enumerate().map(|(place, (key, entry))| {
            let mut value = entry.clone().unwrap().value;
            let at = random.random_range(0..value.len());
            match (place == round / 3, round % 3) {
                (false, _) => {}
                (true, 0) => value.truncate(at),
                (true, _) => value[at] = !value[at],
            }
            Step::Put(*key, value)
        });
        store.commit(&mut std::iter::once(changed.collect())).unwrap();
        let relay = relay(&store);
        noticed += usize::from(!relay.folder().check(|_| ()).unwrap().damage.is_empty());
        assert!(get(&relay, ROOT, "f").map_or(true, |read| read == large), "round {round}");
        if entries[round / 3].0 != Key::Mark {
            let _ = relay.folder().sweep(Duration::ZERO);
            let _ = relay.rename((ROOT, &name("f")), (directory, &name("f")), true);
        }
    }
    assert!(noticed > entries.len(), "{noticed}");
}
