//! Tests of the vote log on disk.

use super::*;
use quorate_genesis::HotKeys;
use quorate_types::certificate::PrepareVote;
use quorate_types::{BlockHash, Epoch, View};

const OWNER: Owner = Owner::Votes([7; 16]);

#[test]
fn a_key_that_has_voted_stays_on_its_chain() {
    let directory = tempfile::tempdir().unwrap();
    let mut votes = VoteJournal::open(directory.path(), OWNER).unwrap();
    let [wrong, right] = [ChainId([1; 32]), ChainId([2; 32])];
    votes.write([Record::Start(1)]).unwrap();
    votes.belong_to(directory.path(), wrong, true).unwrap();
    votes.belong_to(directory.path(), right, true).unwrap();
    let vote = PrepareVote { epoch: Epoch(0), view: View(0), height: Height(1), block: BlockHash([1; 32]) };
    votes.write([Record::Prepare(vote)]).unwrap();
    votes.belong_to(directory.path(), right, true).unwrap();
    let refused = |new| {
        matches!(votes.belong_to(directory.path(), wrong, new), Err(SignerError::VotedElsewhere { .. }))
    };
    assert!(refused(true) && refused(false));
    let marker = directory.path().join("CHAIN");
    std::fs::write(&marker, b"\x80202").unwrap();
    let advice = votes.belong_to(directory.path(), right, false).unwrap_err().to_string();
    assert!(advice.ends_with(&format!("write the second into {}", marker.display())), "{advice}");
    std::fs::write(&marker, format!("{right}\n")).unwrap();
    votes.belong_to(directory.path(), right, false).unwrap();
    // Simulate a vote log that does not name its chain.
    std::fs::remove_file(directory.path().join("CHAIN")).unwrap();
    assert!(refused(true));
    votes.belong_to(directory.path(), right, false).unwrap();
    assert!(refused(false));
}

#[test]
fn a_corrupt_vote_log_counts_as_damaged_and_its_error_names_the_next_step() {
    let home = tempfile::tempdir().unwrap();
    let keys = HotKeys::make(home.path()).unwrap().files().clone();
    let open = || VoteJournal::open(&keys.record(), keys.owner());
    let mut votes = open().unwrap();
    (1..=2).for_each(|start| votes.write([Record::Start(start)]).unwrap());
    assert!(!VoteJournal::is_damaged(&keys), "it is in use");
    drop(votes);
    assert!(!VoteJournal::is_damaged(&keys));

    let segment = keys.record().join("0000000001.journal");
    let mut bytes = std::fs::read(&segment).unwrap();
    // The first record follows the segment's header of 512 bytes.
    bytes[520] ^= 1;
    std::fs::write(&segment, bytes).unwrap();
    assert!(VoteJournal::is_damaged(&keys));
    let error = open().err().unwrap().to_string();
    assert!(error.contains("the vote log") && error.contains("quorate validator renew"), "{error}");
}

#[test]
fn an_unreadable_vote_log_counts_as_damaged_but_a_failed_sync_does_not() {
    const EIO: i32 = 5;
    for (operation, expected) in [("read", true), ("sync", false)] {
        let path = "journal/votes/0000000001.journal".into();
        let source = std::io::Error::from_raw_os_error(EIO);
        let error = LedgerError::Journal(quorate_journal::Error::Io { operation, path, source });
        assert_eq!(is_damage(&error), expected);
        assert_eq!(error.to_string().contains("quorate validator renew"), expected, "{error}");
    }
}

#[test]
fn r42_a_local_vote_log_discards_no_vote_above_its_highest_commit() {
    let directory = tempfile::tempdir().unwrap();
    let mut votes = VoteJournal::open(directory.path(), OWNER).unwrap();
    votes.write((1..=300).map(prepare)).unwrap();
    votes.snapshot().unwrap();
    assert_eq!(votes.state().prepares.len(), 300);
}

#[test]
fn what_is_said_to_be_durable_is_there_again_and_snapshots_keep_it() {
    let directory = tempfile::tempdir().unwrap();
    let mut votes = VoteJournal::open(directory.path(), OWNER).unwrap();
    let vote = |height| PrepareVote {
        epoch: Epoch(0),
        view: View(0),
        height: Height(height),
        block: BlockHash([u8::try_from(height).unwrap(); 32]),
    };
    votes.write([Record::Start(1), Record::Prepare(vote(1))]).unwrap();
    votes.snapshot().unwrap();
    votes.write([Record::Prepare(vote(2))]).unwrap();
    let state = votes.state();
    drop(votes);
    let again = VoteJournal::open(directory.path(), OWNER).unwrap();
    assert_eq!(again.state(), state);
    assert_eq!((again.state().starts, again.state().prepares.len()), (1, 2));
}

fn prepare(height: u64) -> Record {
    let block = BlockHash([1; 32]);
    Record::Prepare(PrepareVote { epoch: Epoch(0), view: View(0), height: Height(height), block })
}

fn segment(directory: &Path) -> PathBuf {
    let mut paths = std::fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    paths.find(|path| path.extension().is_some_and(|extension| extension == "journal")).unwrap()
}

fn flip(path: &Path, offset: usize) {
    let mut bytes = std::fs::read(path).unwrap();
    bytes[offset] ^= 1;
    std::fs::write(path, bytes).unwrap();
}

#[test]
fn r47_an_open_vote_log_writes_damaged_and_deleted_files_again() {
    let damages: [fn(&Path); 6] = [
        |directory| flip(&segment(directory), 570),
        |directory| flip(&directory.join("CHAIN"), 0),
        |directory| std::fs::remove_file(segment(directory)).unwrap(),
        |directory| std::fs::remove_file(directory.join("RECORD")).unwrap(),
        |directory| std::fs::remove_dir_all(directory).unwrap(),
        |directory| std::fs::remove_dir_all(directory.parent().unwrap()).unwrap(),
    ];
    let home = tempfile::tempdir().unwrap();
    let keys = HotKeys::make(home.path()).unwrap().files().clone();
    let open = || VoteJournal::of(&keys, ChainId([1; 32]), true).unwrap();
    let mut votes = open();
    for (height, damage) in (1..).zip(damages) {
        votes.write([prepare(height)]).unwrap();
        damage(&keys.record());
        votes.check_part().unwrap();
        assert!(VoteJournal::is_open(&keys), "damage {height}");
        drop(votes);
        assert_eq!(VoteJournal::find_damage(&keys).unwrap(), None);
        votes = open();
        assert_eq!(votes.state().prepares.len() as u64, height);
    }
}

#[test]
fn r47_a_vote_is_durable_although_its_log_was_deleted_just_before() {
    let home = tempfile::tempdir().unwrap();
    let keys = HotKeys::make(home.path()).unwrap().files().clone();
    let open = || VoteJournal::of(&keys, ChainId([1; 32]), true).unwrap();
    let mut votes = open();
    votes.write([prepare(1)]).unwrap();
    std::fs::remove_dir_all(keys.record()).unwrap();
    votes.write([prepare(2)]).unwrap();
    drop(votes);
    keys.check_record().unwrap();
    assert_eq!(open().state().prepares.len(), 2);
}

#[test]
fn r47_the_vote_log_of_another_key_keeps_its_votes_and_markers() {
    let homes = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let [own, other] = homes.each_ref().map(|home| HotKeys::make(home.path()).unwrap().files().clone());
    let open = |keys| VoteJournal::of(keys, ChainId([1; 32]), true).unwrap();
    open(&other).write([prepare(1)]).unwrap();
    let mut votes = open(&own);
    std::fs::remove_dir_all(own.record()).unwrap();
    std::fs::rename(other.record(), own.record()).unwrap();
    assert!(votes.check_part().is_err() && votes.write([prepare(2)]).is_err());
    drop(votes);
    std::fs::rename(own.record(), other.record()).unwrap();
    other.check_record().unwrap();
    assert_eq!(open(&other).state().prepares.len(), 1);
}

#[test]
fn r47_votes_depend_on_one_file_and_a_log_without_its_start_is_refused() {
    let home = tempfile::tempdir().unwrap();
    let keys = HotKeys::make(home.path()).unwrap().files().clone();
    let open = || VoteJournal::open(&keys.record(), keys.owner());
    let mut votes = open().unwrap();
    votes.write([prepare(1)]).unwrap();
    votes.journal.start_segment().unwrap();
    votes.write([prepare(2)]).unwrap();
    assert_eq!(votes.journal.first().segment, votes.journal.end().segment);

    let first = segment(&keys.record());
    votes.journal.start_segment().unwrap();
    votes.append(prepare(3)).unwrap();
    drop(votes);
    assert_eq!(open().unwrap().state().prepares.len(), 3);
    std::fs::remove_file(first).unwrap();
    assert!(VoteJournal::is_damaged(&keys));
    assert!(VoteJournal::find_damage(&keys).unwrap().unwrap().contains("quorate validator renew"));
}
