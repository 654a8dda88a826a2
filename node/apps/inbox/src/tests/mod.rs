//! Tests of the directory board. `request.json` is a request with two approvals.

use crate::directory::COPIES_MAX;
use crate::{BOARD_REQUESTS_MAX, BoardError, BoardSection, DirectoryBoard, FINISHED_LISTED_MAX};
use quorate_sdk::requests::PaymentRequest;
use quorate_sdk::types::{AccountId, PublicKey};
use std::fs;
use tempfile::TempDir;

fn board() -> (TempDir, DirectoryBoard) {
    let directory = tempfile::tempdir().unwrap();
    let board = DirectoryBoard::open(directory.path()).unwrap();
    (directory, board)
}

fn no_node(_: AccountId) -> Result<Vec<PublicKey>, String> {
    panic!("an ordinary post needs no node")
}

/// Returns the request with both approvals, and a copy with each one.
fn copies() -> (PaymentRequest, Vec<PaymentRequest>) {
    let whole = PaymentRequest::from_json(include_bytes!("request.json")).unwrap();
    let part = &whole.transaction_files()[0];
    let only = |key: PublicKey| {
        let mut copy = whole.clone();
        copy.retain_signers(&[key]);
        copy
    };
    let halves: Vec<_> =
        part.keys().into_iter().filter(|key| key.0 != part.body.account.0).map(only).collect();
    assert_eq!(halves.len(), 2);
    (whole, halves)
}

#[test]
fn posts_only_add_signatures_and_leave_one_file() {
    let (directory, board) = board();
    let (whole, halves) = copies();
    board.post(&halves[0], &no_node).unwrap();
    let first = board.list(BoardSection::Open).unwrap().remove(0);
    board.post(&halves[1], &no_node).unwrap();
    board.post(&halves[0], &no_node).unwrap();
    assert_eq!(board.get(whole.id(), &|problem| panic!("{problem}")).unwrap(), whole);
    assert_ne!(board.list(BoardSection::Open).unwrap()[0].version, first.version);
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
}

#[test]
fn a_full_board_accepts_approvals_and_gets_room_when_a_request_is_finished() {
    let (directory, board) = board();
    let (whole, halves) = copies();
    for number in 0..BOARD_REQUESTS_MAX {
        fs::write(directory.path().join(format!("{number:064x}.a.json")), "").unwrap();
    }
    assert!(matches!(board.post(&halves[0], &no_node), Err(BoardError::Full)));
    board.finish("0".repeat(64).parse().unwrap()).unwrap();
    board.post(&halves[0], &no_node).unwrap();
    board.post(&halves[1], &no_node).unwrap();
    assert_eq!(board.list(BoardSection::Open).unwrap().len(), BOARD_REQUESTS_MAX);
    assert_eq!(board.get(whole.id(), &|_| ()).unwrap(), whole);
}

#[test]
fn a_finished_request_that_is_too_old_for_the_list_can_still_be_read() {
    let (directory, board) = board();
    let (whole, _) = copies();
    board.post(&whole, &no_node).unwrap();
    board.finish(whole.id()).unwrap();
    for number in 0..FINISHED_LISTED_MAX {
        fs::write(directory.path().join(format!("finished/{number:064x}.a.json")), "").unwrap();
    }
    assert!(board.list(BoardSection::Open).unwrap().is_empty());
    assert_eq!(board.list(BoardSection::Finished).unwrap().len(), FINISHED_LISTED_MAX);
    assert_eq!(board.get(whole.id(), &|_| ()).unwrap(), whole);
}

#[test]
fn only_so_many_copies_are_read_and_a_post_keeps_the_others() {
    let (directory, board) = board();
    let (whole, halves) = copies();
    let path = |number: usize| directory.path().join(format!("{}.{number:03}.json", whole.id()));
    for number in 0..=COPIES_MAX {
        fs::write(path(number), halves[usize::from(number == COPIES_MAX)].to_json()).unwrap();
    }
    assert_eq!(board.get(whole.id(), &|_| ()).unwrap(), halves[0]);
    board.post(&whole, &no_node).unwrap();
    assert!(path(COPIES_MAX).exists() && !path(0).exists());
}
