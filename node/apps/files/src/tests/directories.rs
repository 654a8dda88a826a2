//! Tests of deep and large directories.

use super::*;
use crate::folder::MOVE_DEPTH_MAX;

#[test]
fn a_directory_is_moved_so_deep_and_no_deeper() {
    let store = empty();
    let relay = relay(&store);
    let deep = (0..MOVE_DEPTH_MAX).fold(ROOT, |parent, _| mkdir(&relay, parent, "d"));
    let deeper = mkdir(&relay, deep, "d");
    mkdir(&relay, ROOT, "m");
    assert_eq!(relay.rename(&place(ROOT, "m"), &place(deeper, "m"), true), Err(FileError::TooLong));
    assert_eq!(relay.rename(&place(ROOT, "m"), &place(deep, "m"), true), Ok(()));
    assert_sound(&store);
}

#[test]
fn a_large_directory_splits_and_shrinks_again() {
    let store = empty();
    let relay = relay(&store);
    let directory = mkdir(&relay, ROOT, "many");
    let text = |number: usize| format!("{number:0200}");
    (0..600).for_each(|number| put(&relay, directory, &text(number), b"").unwrap());
    assert!(store.keys().iter().filter(|key| matches!(key, Key::Bucket(..))).count() > 60);
    let before = relay.attributes(directory).unwrap().tag;
    relay.rename(&place(directory, &text(7)), &place(directory, &text(600)), false).unwrap();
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
    store.commit((1..64).map(put).collect()).unwrap();
    assert_sound(&store);
}
