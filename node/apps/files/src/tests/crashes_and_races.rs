//! Tests in which a file relay dies or loses a race between two transactions.

use super::*;
use crate::folder::ATTEMPTS_MAX;

#[test]
fn a_relay_that_dies_after_any_transaction_leaves_the_old_file_or_the_new_and_no_space_is_lost() {
    let old = noise(1, 70 * CHUNK_BYTES);
    let new = noise(2, 33 * CHUNK_BYTES + 5);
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
    assert_eq!(remover.remove(&place(ROOT, "a"), true), Err(FileError::NotEmpty));
    let gone = mkdir(&remover, ROOT, "gone");
    let writer = overtaken(&store, 0, |other| other.remove(&place(ROOT, "gone"), true).unwrap());
    assert_eq!(put(&writer, gone, "f", b"f"), Err(FileError::Conflict));

    // Use four different directories, so that the two moves do not conflict on any bucket.
    let x = mkdir(&writer, a, "x");
    let y = mkdir(&writer, b, "y");
    let in_x = mkdir(&writer, x, "in");
    let in_y = mkdir(&writer, y, "in");
    let mover =
        overtaken(&store, 0, move |other| other.rename(&place(b, "y"), &place(in_x, "y"), true).unwrap());
    assert_eq!(mover.rename(&place(a, "x"), &place(in_y, "x"), true), Err(FileError::IntoItself));
    assert_sound(&store);
}
