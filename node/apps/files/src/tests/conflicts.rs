//! Tests in which two file relays change the same file.

use super::*;
use crate::folder::{Lease, Unlocked};

fn two_members(bytes: &[u8]) -> (Arc<Plain>, Relay, Relay) {
    let store = empty();
    put(&relay(&store), ROOT, "f", bytes).unwrap();
    let own = HookedStore(
        Arc::clone(&store),
        Mutex::new((0, Box::new(|_| Ok(())))),
        vec![bytes.to_vec()],
        super::TRANSACTION_BYTES_BEFORE_V3,
    );
    (Arc::clone(&store), Relay::new(Folder::new(Arc::new(own), None)), relay(&store))
}

#[test]
fn neither_a_truncation_nor_a_reader_moves_a_draft_onto_another_members_version() {
    let (store, own, other) = two_members(b"first");
    let writer = open(&own, "f", Access::Write);
    put(&other, ROOT, "f", b"the other's").unwrap();
    assert_eq!(get(&own, ROOT, "f").unwrap(), b"the other's");
    assert_eq!((writer.attributes().unwrap().size, writer.read(0, 99).unwrap()), (5, b"first".to_vec()));
    writer.set_len(3).and_then(|()| writer.write(Some(3), b"m")).unwrap();
    assert_eq!(writer.sync(), Err(FileError::Conflict));
    writer.write(Some(4), b"!").unwrap();
    assert_eq!(writer.sync(), Err(FileError::Conflict), "later writes go to the same copy");
    assert_eq!(
        (get(&own, ROOT, "f").unwrap(), copies(&own, ROOT)),
        (b"the other's".to_vec(), vec![b"firm!".to_vec()])
    );
    drop(writer);
    assert_sound(&store);
}

#[test]
fn an_append_is_applied_again_on_whatever_has_the_name() {
    let (store, own, other) = two_members(b"0");
    let append =
        |handle: &crate::Handle, line: &[u8]| handle.write(None, line).and_then(|()| handle.sync()).unwrap();
    let mine = open(&own, "f", Access::Write);
    let theirs = open(&other, "f", Access::Write);
    [(&theirs, b"x"), (&mine, b"x"), (&theirs, b"b"), (&mine, b"a")]
        .into_iter()
        .for_each(|(to, line)| append(to, line));
    assert_eq!(get(&own, ROOT, "f").unwrap(), b"0xxba");
    other.rename(&place(ROOT, "f"), &place(ROOT, "f.1"), false).unwrap();
    append(&mine, b"new");
    assert_eq!([get(&other, ROOT, "f.1").unwrap(), get(&other, ROOT, "f").unwrap()], [&b"0xxba"[..], b"new"]);
    assert_sound(&store);
}

#[test]
fn a_write_does_not_land_in_a_file_that_another_member_has_renamed() {
    let (_, own, other) = two_members(b"signed");
    let writer = open(&own, "f", Access::Overwrite);
    other.rename(&place(ROOT, "f"), &place(ROOT, "g"), false).unwrap();
    assert_eq!(writer.write(None, b"draft").and_then(|()| writer.sync()), Err(FileError::Conflict));
    assert_eq!(
        (get(&own, ROOT, "g").unwrap(), copies(&own, ROOT)),
        (b"signed".to_vec(), vec![b"draft".to_vec()])
    );

    let writer = open(&own, "g", Access::Overwrite);
    own.rename(&place(ROOT, "g"), &place(ROOT, "h"), false).unwrap();
    writer.write(None, b"follows").and_then(|()| writer.sync()).unwrap();
    assert_eq!(
        get(&other, ROOT, "h").unwrap(),
        b"follows",
        "a rename on the same machine takes the writer along"
    );
}

#[test]
fn a_rename_moves_the_file_that_has_replaced_its_source() {
    let (store, _, other) = two_members(b"replaced");
    put(&other, ROOT, "new", b"replacement").unwrap();
    let own = overtaken(&store, 0, |by| by.rename(&place(ROOT, "new"), &place(ROOT, "f"), true).unwrap());
    own.rename(&place(ROOT, "f"), &place(ROOT, "g"), false).unwrap();
    assert_eq!(get(&other, ROOT, "g").unwrap(), b"replacement");
    assert_eq!(other.list(ROOT).unwrap().len(), 1);
    assert_sound(&store);
}

#[test]
fn a_rename_fails_if_another_member_has_removed_its_source() {
    let (store, ..) = two_members(b"removed");
    let own = overtaken(&store, 0, |by| by.remove(&place(ROOT, "f"), false).unwrap());
    assert_eq!(own.rename(&place(ROOT, "f"), &place(ROOT, "g"), false), Err(FileError::NotFound));
}

#[test]
fn a_version_that_is_newer_than_the_one_that_was_read_is_never_lost() {
    let (_, own, other) = two_members(b"read");
    get(&own, ROOT, "f").and_then(|_| put(&other, ROOT, "f", b"unseen")).unwrap();
    put(&own, ROOT, "f.tmp", b"saved").unwrap();
    assert_eq!(own.rename(&place(ROOT, "f.tmp"), &place(ROOT, "f"), true), Err(FileError::Conflict));
    assert_eq!(
        (get(&other, ROOT, "f").unwrap(), copies(&own, ROOT)),
        (b"unseen".to_vec(), vec![b"saved".to_vec()])
    );

    let (_, own, other) = two_members(b"read");
    get(&own, ROOT, "f").and_then(|_| put(&other, ROOT, "f", b"unseen")).unwrap();
    put(&own, ROOT, "f", b"saved").and_then(|()| put(&own, ROOT, "f", b"again")).unwrap();
    assert_eq!(
        (get(&other, ROOT, "f").unwrap(), copies(&own, ROOT)),
        (b"again".to_vec(), vec![b"unseen".to_vec()])
    );
}

#[test]
fn an_open_file_can_be_read_after_this_machine_has_replaced_it() {
    let (_, own, _) = two_members(&noise(1, 3 * CHUNK_BYTES));
    let reader = open(&own, "f", Access::Read);
    put(&own, ROOT, "new", b"new")
        .and_then(|()| own.rename(&place(ROOT, "new"), &place(ROOT, "f"), true))
        .unwrap();
    assert!(reader.read(0, usize::MAX).unwrap() == noise(1, 3 * CHUNK_BYTES));
}

#[test]
fn an_append_that_timed_out_is_committed_once_whether_or_not_its_transaction_was() {
    for was_committed in [false, true] {
        let (store, _, other) = two_members(b"0");
        let inner = Arc::clone(&store);
        let is_down = Arc::new(Mutex::new(true));
        let down = Arc::clone(&is_down);
        let own = hooked(&store, move |_| if *down.lock() { Err(DEAD) } else { Ok(()) });
        let handle = open(&own, "f", Access::Write);
        assert_eq!(handle.write(None, b"a").and_then(|()| handle.sync()), Err(DEAD));
        assert_eq!(handle.write(None, b"more"), Err(FileError::Waiting));
        let theirs = open(&relay(&inner), "f", Access::Write);
        theirs.write(None, if was_committed { b"ab" } else { b"b" }).and_then(|()| theirs.sync()).unwrap();
        *is_down.lock() = false;
        drop(handle);
        own.flush().unwrap();
        assert_eq!(get(&other, ROOT, "f").unwrap(), if was_committed { b"0ab" } else { b"0ba" });
    }
}

#[test]
fn a_lease_keeps_other_members_out_until_it_is_released_or_ends() {
    let (store, own, other) = two_members(b"");
    let lease = |token, path: &str, is_deep, ends_ms| Lease {
        token,
        path: path.to_owned(),
        is_exclusive: true,
        is_deep,
        ends_ms: TimestampMs(ends_ms),
        owner: String::new(),
    };
    let tree = lease(1, "/d", true, u64::MAX);
    let file = lease(2, "/d/f", false, u64::MAX);
    assert_eq!(own.folder().take_lease(&tree), Ok(None));
    assert_eq!(other.folder().take_lease(&file), Ok(Some(tree.clone())));
    assert_eq!(other.folder().take_lease(&lease(3, "/dd", false, 1)), Ok(None));
    assert_eq!(own.folder().take_lease(&lease(4, "/dd", false, 1)), Ok(None), "the other has ended");
    let remove = |tokens| {
        let unlocked = vec![Unlocked { path: "/d/f".to_owned(), is_deep: false, tokens }];
        other.remove_if(&place(ROOT, "f"), false, &Conditions { unlocked, names: Vec::new() })
    };
    assert_eq!((remove(vec![2]), remove(vec![1])), (Err(FileError::Conflict), Ok(())));
    [tree, lease(4, "/dd", false, 1)].iter().for_each(|lease| own.folder().release_lease(lease).unwrap());
    assert_sound(&store);
}

#[test]
fn every_common_way_of_saving_keeps_a_version_that_the_program_has_not_seen() {
    fn rename(relay: &Relay, from: &str, to: &str) {
        relay.rename(&place(ROOT, from), &place(ROOT, to), true).unwrap();
    }
    let moves_aside: fn(&Relay) = |own| {
        put(own, ROOT, "f.new", b"saved").unwrap();
        rename(own, "f", "f.old");
        rename(own, "f.new", "f");
        own.remove(&place(ROOT, "f.old"), false).unwrap();
    };
    let writes_then_truncates: fn(&Relay) = |own| {
        let file = open(own, "f", Access::Write);
        file.write(Some(0), b"saved").and_then(|()| file.set_len(5)).and_then(|()| file.sync()).unwrap();
    };
    for save in [moves_aside, writes_then_truncates] {
        let store = empty();
        let own = relay(&store);
        let other = relay(&store);
        put(&own, ROOT, "f", b"created here").and_then(|()| put(&other, ROOT, "f", b"unseen")).unwrap();
        save(&own);
        save(&own);
        assert_eq!(
            (get(&other, ROOT, "f").unwrap(), copies(&other, ROOT)),
            (b"saved".to_vec(), vec![b"unseen".to_vec()])
        );
        assert_eq!(other.list(ROOT).unwrap().len(), 2);
    }
}

#[test]
fn a_truncation_by_path_is_committed_while_an_older_version_is_open_for_writing() {
    let (_, own, other) = two_members(b"one");
    let writer = open(&own, "f", Access::Write);
    put(&other, ROOT, "f", b"two").unwrap();
    own.amend(writer.number(), Amendment { size: Some(0), ..Amendment::default() }).unwrap();
    assert_eq!(get(&other, ROOT, "f").unwrap(), b"");
}

#[test]
fn an_inferred_append_only_follows_the_bytes_that_it_was_meant_for() {
    for (theirs, file, copy) in [("one;two;", "one;two;mine", None), ("another", "another", Some("one;mine"))]
    {
        let (_, own, other) = two_members(b"one;");
        let handle = own.open_private(own.walk(&[name("f")]).unwrap(), true).unwrap();
        put(&other, ROOT, "f", theirs.as_bytes()).unwrap();
        assert_eq!(handle.write(None, b"mine").and_then(|()| handle.sync()).is_err(), copy.is_some());
        assert_eq!(get(&other, ROOT, "f").unwrap(), file.as_bytes());
        assert_eq!(copies(&other, ROOT), Vec::from_iter(copy.map(Vec::from)));
    }
}

#[test]
fn two_members_who_create_the_same_empty_file_leave_no_copy() {
    let (_, own, other) = two_members(b"");
    let handles = [&own, &other].map(|relay| relay.create(ROOT, &name("lock"), 0o644).unwrap());
    assert_eq!(handles.map(|handle| handle.sync()), [Ok(()), Ok(())]);
    assert_eq!(own.list(ROOT).unwrap().len(), 2);
}

#[test]
fn a_conflict_copy_is_whole_up_to_a_megabyte_and_named_partial_above() {
    for (length, label) in [(1024 * 1024, "f (conflict copy"), (1024 * 1024 + 1, "f (partial conflict copy")]
    {
        let mut bytes = noise(1, length);
        let (_, own, other) = two_members(&noise(1, length));
        let writer = open(&own, "f", Access::Write);
        writer.write(Some(0), b"mine").and_then(|()| put(&other, ROOT, "f", b"theirs")).unwrap();
        assert_eq!(writer.sync(), Err(FileError::Conflict));
        assert!(other.list(ROOT).unwrap()[1].name.as_str().starts_with(label));
        bytes[..4].copy_from_slice(b"mine");
        bytes[if label.contains("partial") { CHUNK_BYTES } else { length }..].fill(0);
        assert!(copies(&other, ROOT) == [bytes]);
    }
}

#[test]
fn a_stop_fails_if_a_conflict_leaves_no_copy() {
    let (_, own, other) = two_members(&noise(1, 1024 * 1024 + 1));
    // No byte of this version is in memory, and the nodes drop it when it is replaced.
    let writer = own.open_private(own.walk(&[name("f")]).unwrap(), true).unwrap();
    writer.set_len(1024 * 1024).and_then(|()| put(&other, ROOT, "f", b"theirs")).unwrap();
    assert!(own.flush().unwrap_err().to_string().contains("could not be stored"));
    assert_eq!(other.list(ROOT).unwrap().len(), 1);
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
fn a_reader_gets_one_version_or_is_told() {
    let store = empty();
    let old = noise(1, 3 * CHUNK_BYTES);
    let writer = relay(&store);
    let reader = relay(&store);
    put(&writer, ROOT, "f", &old).unwrap();
    let handle = reader.open(reader.walk(&[name("f")]).unwrap(), Access::Read).unwrap();
    assert_eq!(handle.read(5, 9).unwrap(), old[5..14]);
    put(&writer, ROOT, "f", &noise(2, 3 * CHUNK_BYTES)).unwrap();
    assert_eq!(handle.read(20_000, 9), Err(FileError::Conflict));
}
