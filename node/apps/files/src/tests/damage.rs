//! Tests of entries that a faulty writer has damaged.

use super::*;

#[test]
fn fsck_names_what_a_writer_has_spoilt_and_it_can_be_removed() {
    let is_chunk: fn(&Key) -> bool = |key| matches!(key, Key::Chunk(..));
    for is_spoilt in [is_chunk, |key| matches!(key, Key::Inode(number) if *number != ROOT)] {
        for bytes in [None, Some(b"other".to_vec())] {
            let store = empty();
            let relay = relay(&store);
            put(&relay, ROOT, "f", b"bytes").unwrap();
            let key = store.keys().into_iter().find(is_spoilt).unwrap();
            store.commit(vec![bytes.map_or(Step::Delete(key), |bytes| Step::Put(key, bytes))]).unwrap();
            assert_eq!(get(&relay, ROOT, "f"), Err(FileError::Damaged(key)));
            let damage = relay.folder().check(|_| ()).unwrap().damage;
            assert!(matches!(&damage[..], [one] if one.starts_with("/f: ")), "{damage:?}");
            relay.remove(&place(ROOT, "f"), false).unwrap();
            assert_eq!(relay.folder().check(|_| ()).unwrap().damage, [""; 0]);
        }
    }
}

#[test]
fn no_bytes_of_a_writer_make_a_relay_panic_or_give_a_reader_other_contents() {
    let sound = empty();
    let large = noise(1, 33 * CHUNK_BYTES);
    let directory = mkdir(&relay(&sound), ROOT, "d");
    (0..30).for_each(|number| put(&relay(&sound), directory, &format!("{number:0200}"), b"").unwrap());
    put(&relay(&sound), ROOT, "f", &large).unwrap();
    let _ = put(&hooked(&sound, |count| if count < 1 { Ok(()) } else { Err(DEAD) }), ROOT, "g", &large);
    let entries: Vec<_> = sound.keys().into_iter().zip(sound.entries(&sound.keys()).unwrap()).collect();
    let mut random = StdRng::seed_from_u64(1);
    let mut noticed = 0;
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
        store.commit(changed.collect()).unwrap();
        let relay = relay(&store);
        noticed += usize::from(!relay.folder().check(|_| ()).unwrap().damage.is_empty());
        assert!(get(&relay, ROOT, "f").map_or(true, |read| read == large), "round {round}");
        if entries[round / 3].0 != Key::Mark {
            let _ = relay.folder().sweep(Duration::ZERO);
            let _ = relay.rename(&place(ROOT, "f"), &place(directory, "f"), true);
        }
    }
    assert!(noticed > entries.len(), "{noticed}");
}
