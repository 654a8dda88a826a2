//! Tests of writing and reading files, and of their limits.

use super::*;

#[test]
fn two_relays_that_take_turns_do_as_one_disk_would() {
    const SIZES: [usize; 8] =
        [0, 1, 900, CHUNK_BYTES, 16 * 1024 + 1, 32 * CHUNK_BYTES, 32 * CHUNK_BYTES + 1, 500_000];
    for seed in 0..8 {
        let store = empty();
        let mut random = StdRng::seed_from_u64(seed);
        let relays = [relay(&store), relay(&store)];
        let directories = [ROOT, mkdir(&relays[0], ROOT, "d")];
        let mut disk = BTreeMap::<(InodeNumber, String), Vec<u8>>::new();
        for step in 0..120 {
            let mut pick =
                || (directories[random.random_range(0..2)], format!("f{}", random.random_range(0..4)));
            let one = pick();
            let other = pick();
            let relay = &relays[step % 2];
            let bytes = noise(random.random(), SIZES[random.random_range(0..8)]);
            match (random.random_range(0..5), disk.remove(&one)) {
                (0, found) => assert_eq!(relay.remove(&place(one.0, &one.1), false).is_ok(), found.is_some()),
                (1, Some(found)) => {
                    relay.rename(&place(one.0, &one.1), &place(other.0, &other.1), true).unwrap();
                    disk.insert(other, found);
                }
                (2 | 3, Some(mut found)) => {
                    let offset = random.random_range(0..=found.len() + 9);
                    let part = &bytes[..bytes.len().min(20_000)];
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
fn larger_transactions_halve_an_upload_and_a_relay_with_the_old_limit_reads_it() {
    let bytes = noise(1, 101 * CHUNK_BYTES);
    let [small, large] = [TRANSACTION_BYTES_BEFORE_V3, 60_000].map(|limit| {
        let store = empty();
        let way = Arc::new(HookedStore(
            Arc::clone(&store),
            Mutex::new((0, Box::new(|_| Ok(())))),
            Vec::new(),
            limit,
        ));
        put(&Relay::new(Folder::new(way.clone(), None)), ROOT, "file", &bytes).unwrap();
        assert!(get(&relay(&store), ROOT, "file").unwrap() == bytes);
        assert_sound(&store);
        way.1.lock().0
    });
    assert!(small > 50 && large < 32, "{small} and {large} transactions");
}

#[test]
fn a_small_file_is_one_commit_and_an_append_writes_only_its_end() {
    let store = empty();
    let sent = Arc::new(Mutex::new(0));
    let counted = Arc::clone(&sent);
    let relay = hooked(&store, move |count| {
        *counted.lock() = count + 1;
        Ok(())
    });
    let handle = relay.create(ROOT, &name("small"), 0o600).unwrap();
    handle.write(None, &noise(1, 16 * 1024)).unwrap();
    relay.amend(handle.number(), Amendment { mode: Some(0o755), ..Amendment::default() }).unwrap();
    assert_eq!((*sent.lock(), get(&self::relay(&store), ROOT, "small")), (0, Err(FileError::NotFound)));
    handle.sync().unwrap();
    assert_eq!((*sent.lock(), self::relay(&store).lookup(ROOT, &name("small")).unwrap().mode), (1, 0o755));

    put(&relay, ROOT, "log", &noise(2, (PIECES_IN_LIST + 2) * CHUNK_BYTES + 1)).unwrap();
    let before = *sent.lock();
    let handle = relay.open(relay.walk(&[name("log")]).unwrap(), Access::Write).unwrap();
    handle.write(None, b"a line").and_then(|()| handle.sync()).unwrap();
    assert_eq!(*sent.lock(), before + 1);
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
fn files_with_the_names_of_editors_and_systems_are_stored_like_all_others() {
    let store = empty();
    for text in ["._a", "~$a.docx", ".DS_Store", "thumbs.db", ".~lock.a.odt#", ".a.swp"] {
        put(&relay(&store), ROOT, text, b"bytes").unwrap();
        relay(&store).rename(&place(ROOT, text), &place(ROOT, "a"), true).unwrap();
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
        relay.remove(&place(ROOT, "f"), false).unwrap();
        handle.write(None, b"late").and_then(|()| handle.sync()).unwrap();
        assert_eq!((handle.read(0, 9).unwrap(), store.keys()), (b"late".to_vec(), empty().keys()));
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
