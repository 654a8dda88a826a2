//! Tests of group commit, write-behind and streaming.

use super::*;
use quorate_rpc_types::folder::digest;

fn write_and_close(relay: &Relay, directory: InodeNumber, text: &str, bytes: &[u8]) {
    let handle = relay.create(directory, &name(text), 0o644).unwrap();
    handle.write(Some(0), bytes).and_then(|()| handle.close()).unwrap();
}

#[test]
fn many_writers_in_one_directory_never_conflict_with_each_other() {
    let store = empty();
    let (relay, release, sent) = held_back(&store);
    drop(release);
    std::thread::scope(|threads| {
        for thread in 0..64 {
            let relay = &relay;
            threads.spawn(move || {
                (0..2).for_each(|file| put(relay, ROOT, &format!("{thread}-{file}"), b"x").unwrap())
            });
        }
    });
    assert!(sent.load(Ordering::SeqCst) <= 128 && relay.list(ROOT).unwrap().len() == 128);
    assert_sound(&store);
}

#[test]
fn write_behind_shows_changes_at_once_and_folds_them_into_few_transactions() {
    let store = empty();
    let (own, release, sent) = held_back(&store);
    let own = own.with_write_behind(true);
    let directory = mkdir(&own, ROOT, "d");
    for text in ["a", "b", "c"] {
        write_and_close(&own, directory, "tmp", text.as_bytes());
        let number = own.walk(&[name("d"), name("tmp")]).unwrap();
        own.amend(number, Amendment { mode: Some(0o600), ..Amendment::default() }).unwrap();
        own.rename(&place(directory, "tmp"), &place(directory, text), true).unwrap();
    }
    assert_eq!(
        (get(&own, directory, "b").unwrap(), relay(&store).list(ROOT).unwrap()),
        (b"b".to_vec(), Vec::new())
    );
    drop(release);
    own.flush().unwrap();
    assert!(sent.load(Ordering::SeqCst) <= 2);
    let inode = relay(&store).folder().inode(own.walk(&[name("d"), name("c")]).unwrap()).unwrap();
    assert_eq!(
        (inode.mode, inode.contents_height),
        (0o600, None),
        "the transaction that has the mode has the bytes"
    );
    assert_sound(&store);
}

#[test]
fn acknowledged_changes_that_lose_a_race_are_kept_and_the_barrier_reports_it() {
    let store = empty();
    let (own, release, _) = held_back(&store);
    let own = own.with_write_behind(true);
    let other = relay(&store);
    put(&other, ROOT, "removed", b"old").unwrap();
    write_and_close(&own, mkdir(&own, ROOT, "d"), "inner", b"inner");
    write_and_close(&own, ROOT, "f", b"own");
    write_and_close(&own, ROOT, "alone", b"alone");
    own.remove(&place(ROOT, "removed"), false).unwrap();
    mkdir(&other, ROOT, "d");
    put(&other, ROOT, "f", b"theirs").and_then(|()| put(&other, ROOT, "removed", b"new")).unwrap();
    drop(release);
    assert!(own.settle().is_err() && own.settle().is_ok());
    let found = ["f", "alone", "removed"].map(|text| get(&other, ROOT, text).unwrap());
    assert_eq!(
        (found, copies(&other, ROOT)),
        ([&b"theirs"[..], b"alone", b"new"].map(Vec::from), vec![b"own".to_vec()])
    );
    let copy =
        other.list(ROOT).unwrap().into_iter().find(|child| child.name.as_str().starts_with("d (conflict"));
    assert_eq!(get(&other, copy.unwrap().inode, "inner").unwrap(), b"inner");
    assert_sound(&store);
}

#[test]
fn a_stop_after_a_conflict_succeeds_only_if_the_copy_is_stored() {
    for copying in [Ok(()), Err(FileError::Quota)] {
        let store = empty();
        let (release, released) = mpsc::channel::<()>();
        let other = relay(&store);
        let outcome = copying.clone();
        let own = hooked(&store, move |count| {
            let _ = released.recv();
            if count == 0 { put(&other, ROOT, "f", b"theirs") } else { outcome.clone() }
        });
        let own = own.with_write_behind(true);
        write_and_close(&own, ROOT, "f", b"own");
        drop(release);
        assert_eq!(own.flush().is_ok(), copying.is_ok());
        assert_eq!(copies(&relay(&store), ROOT).len(), usize::from(copying.is_ok()));
    }
}

#[test]
fn a_large_file_is_uploaded_while_it_is_written_even_if_it_is_then_rewritten_or_cut() {
    for (rewrites, length) in
        [(false, 200 * CHUNK_BYTES), (true, 200 * CHUNK_BYTES), (false, 40 * CHUNK_BYTES + 1)]
    {
        let store = empty();
        let mut bytes = noise(1, 200 * CHUNK_BYTES);
        let own = relay(&store);
        let handle = own.create(ROOT, &name("f"), 0o644).unwrap();
        bytes.chunks(100_000).for_each(|part| handle.write(None, part).unwrap());
        own.folder().barrier().unwrap();
        assert!(store.keys().len() > 190 && relay(&store).list(ROOT).unwrap().is_empty());
        if rewrites {
            bytes[5..8].copy_from_slice(b"new");
            handle.write(Some(5), b"new").unwrap();
        }
        handle.set_len(length as u64).and_then(|()| handle.sync()).unwrap();
        assert!(get(&relay(&store), ROOT, "f").unwrap() == bytes[..length]);
        assert_sound(&store);
    }
}

/// Counts the bytes of chunks that are read.
#[derive(Debug)]
struct Counting(Arc<Plain>, AtomicUsize);

impl Store for Counting {
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>> {
        self.0.entries(keys)
    }

    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let found = self.0.chunks(wanted)?;
        self.1.fetch_add(found.iter().flatten().map(Vec::len).sum(), Ordering::SeqCst);
        Ok(found)
    }

    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>> {
        self.0.time_of(height)
    }

    fn commit(&self, change: Change) -> Result<()> {
        self.0.commit(change)
    }

    fn may_write(&self) -> Result<()> {
        Ok(())
    }

    fn space(&self) -> Space {
        self.0.space()
    }
}

#[test]
fn edits_of_a_large_file_read_little_of_it_and_give_the_digest_of_all_bytes() {
    let store = empty();
    let mut random = StdRng::seed_from_u64(1);
    let mut bytes = noise(0, (PIECES_IN_LIST - 1) * CHUNK_BYTES - 100);
    put(&relay(&store), ROOT, "f", &bytes).unwrap();
    for step in 0..40 {
        let counting = Arc::new(Counting(Arc::clone(&store), AtomicUsize::new(0)));
        let own = Relay::new(Folder::new(counting.clone(), None));
        let handle = open(&own, "f", Access::Write);
        let part = noise(step, random.random_range(1..20_000));
        let offset = if step % 4 < 2 { bytes.len() } else { random.random_range(0..bytes.len()) };
        if step % 8 == 7 {
            bytes.truncate(bytes.len() - part.len() * 3);
            handle.set_len(bytes.len() as u64).unwrap();
        } else {
            handle.write((step % 4 > 0).then_some(offset as u64), &part).unwrap();
            bytes.resize(bytes.len().max(offset + part.len()), 0);
            bytes[offset..offset + part.len()].copy_from_slice(&part);
        }
        handle.sync().unwrap();
        assert_eq!(
            own.folder().inode(handle.number()).unwrap().contents.digest,
            digest(&bytes),
            "step {step}"
        );
        let read = counting.1.load(Ordering::SeqCst);
        assert!(read < if step % 4 == 0 { 150_000 } else { 600_000 }, "step {step} has read {read} bytes");
    }
    assert!(get(&relay(&store), ROOT, "f").unwrap() == bytes);
    assert_sound(&store);
}

#[test]
fn a_directory_keeps_a_time_that_was_set_until_its_names_change() {
    let own = relay(&empty()).with_write_behind(true);
    let directory = mkdir(&own, ROOT, "d");
    let old = Some(TimestampMs(1_000));
    for text in ["a", "b"] {
        own.amend(directory, Amendment { modified_ms: old, ..Amendment::default() }).unwrap();
        assert_eq!(Some(own.attributes(directory).unwrap().modified_ms), old);
        write_and_close(&own, directory, text, b"");
        own.flush().unwrap();
        assert_ne!(Some(own.attributes(directory).unwrap().modified_ms), old);
    }
}

#[test]
fn a_panic_while_committing_fails_the_change_and_the_relay_goes_on() {
    let store = empty();
    let mut is_first = true;
    let own =
        hooked(&store, move |_| if std::mem::take(&mut is_first) { panic!("injected") } else { Ok(()) });
    assert!(matches!(put(&own, ROOT, "f", b"one"), Err(FileError::Node(_))));
    assert_eq!(put(&own, ROOT, "f", b"two"), Ok(()));
}

#[test]
fn an_acknowledged_upload_outlasts_an_outage() {
    let store = empty();
    let bytes = noise(1, 8 * CHUNK_BYTES);
    let (release, released) = mpsc::channel::<()>();
    let is_down = Arc::new(Mutex::new(true));
    let down = Arc::clone(&is_down);
    let own = hooked(&store, move |_| {
        let _ = released.recv();
        if *down.lock() { Err(DEAD) } else { Ok(()) }
    });
    let own = own.with_write_behind(true);
    write_and_close(&own, ROOT, "f", &bytes);
    drop(release);
    (0..3).for_each(|_| assert_eq!(own.settle(), Err(DEAD)));
    *is_down.lock() = false;
    while own.settle().is_err() {}
    assert!(get(&relay(&store), ROOT, "f").unwrap() == bytes);
    assert_sound(&store);
}

#[test]
fn a_stop_leaves_a_file_that_is_being_written_as_it_was_and_keeps_the_new_bytes() {
    let store = empty();
    let own = relay(&store);
    put(&own, ROOT, "f", b"complete").unwrap();
    let writer = open(&own, "f", Access::Overwrite);
    own.flush().and_then(|()| writer.write(None, b"half")).unwrap();
    own.flush().and_then(|()| own.flush()).unwrap();
    let other = relay(&store);
    let read = |child: &quorate_rpc_types::folder::Child| get(&other, ROOT, child.name.as_str()).unwrap();
    assert_eq!(other.list(ROOT).unwrap().iter().map(read).collect::<Vec<_>>(), [&b"complete"[..], b"half"]);
}

#[test]
fn an_upload_that_is_swept_again_and_again_fails() {
    let store = empty();
    let other = relay(&store);
    let own = hooked(&store, move |_| other.folder().sweep(Duration::ZERO).map(drop));
    assert_eq!(put(&own, ROOT, "f", &noise(1, 9 * CHUNK_BYTES)), Err(FileError::Stale));
    assert_sound(&store);
}
