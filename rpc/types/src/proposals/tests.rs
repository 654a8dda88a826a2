//! Tests the bounds of the board and the verification of posts, on a state that has only data entries.

use super::{Governance, Subject, encode_post};
use crate::board::{LISTINGS_MAX, Listing, POST_BYTES_MAX, Posts, Source, Topic};
use crate::lists::Page;
use crate::publishers::{ListPublishers, PublisherRow};
use crate::state::{RulesView, StateCall};
use quorate_types::codec::encode;
use quorate_types::decision::{APPROVAL_MS, GovernanceProposal};
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::{identity_key, validator_set};
use quorate_types::{AccountId, ChainId, Height, TimestampMs, ValidatorIndex};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const CHAIN: ChainId = ChainId([7; 32]);
const NOW: TimestampMs = TimestampMs(2 * APPROVAL_MS);
const NEVER: TimestampMs = TimestampMs(u64::MAX);

#[derive(Default)]
struct Board {
    posters: BTreeSet<AccountId>,
    /// The values in hexadecimal, by the JSON of their namespace and key.
    entries: BTreeMap<String, String>,
}

impl Source for Board {
    type Error = String;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, String> {
        let call = json!(call);
        let namespace = &call["namespace"];
        let entry = |key: &Value| {
            let value = self.entries.get(&json!([namespace, key]).to_string())?;
            Some(
                json!({ "namespace": namespace, "key": key, "value": value, "owner": namespace, "written": 1 }),
            )
        };
        let answer = match call["keys"].as_array() {
            Some(keys) => json!({ "entries": keys.iter().map(entry).collect::<Vec<_>>() }),
            None => json!(entry(&call["key"])),
        };
        Ok(serde_json::from_value(answer).unwrap())
    }

    fn invalid(message: String) -> String {
        message
    }
}

fn account(number: u16) -> AccountId {
    let mut id = [1; 32];
    id[..2].copy_from_slice(&number.to_be_bytes());
    AccountId(id)
}

impl Board {
    /// Lists posts without storing them.
    fn announce(&mut self, poster: u16, listings: &[Listing]) {
        let key = json!([account(poster), Topic::governance().contents_key()]).to_string();
        self.entries.insert(key, hex::encode(encode(listings)));
        self.posters.insert(account(poster));
    }

    fn post(&mut self, poster: u16, posts: &[Vec<u8>]) {
        let listings: Vec<_> = posts.iter().map(|post| Listing::new(post, NEVER)).collect();
        self.announce(poster, &listings);
        for (post, listing) in posts.iter().zip(&listings) {
            for (key, piece) in Topic::governance().piece_keys(listing).iter().zip(post.chunks(16 * 1024)) {
                self.entries.insert(json!([account(poster), key]).to_string(), hex::encode(piece));
            }
        }
    }

    fn list(&self, call: &ListPublishers) -> Result<Page<PublisherRow>, String> {
        let start = call.cursor.as_ref().map_or(0, |cursor| cursor.parse().unwrap());
        let page = self.posters.iter().skip(start).take(100);
        let rows = page.map(|poster| PublisherRow { publisher: *poster, written: Height(1) }).collect();
        Ok(Page::new(rows, (start + 100 < self.posters.len()).then(|| (start + 100).to_string()), Height(1)))
    }

    fn read(&self, size_max: usize) -> Posts<Vec<u8>> {
        Topic::governance().read(self, |call| self.list(call), size_max, NOW, Some).unwrap()
    }

    /// Returns the number of approvals of each pending proposal, and whether the list is complete.
    fn pending(&self, decided_ms: TimestampMs) -> (Vec<usize>, bool) {
        let rules = RulesView { version: 3, decided_ms };
        let chain = Governance::new(self, CHAIN, Parameters::default(), rules, validator_set(4));
        let found = chain.pending(|call| self.list(call), NOW).unwrap();
        (found.proposals.iter().map(|proposal| proposal.approved.len()).collect(), found.complete)
    }
}

fn numbered(poster: u16, count: usize) -> Vec<Vec<u8>> {
    (0..count).map(|index| format!("{poster} {index}").into_bytes()).collect()
}

/// Returns a validator's approval of making an account an admin.
fn approval(validator: u16, admin: u16, time_ms: u64) -> Vec<u8> {
    let decision = GovernanceProposal::Admin(account(admin));
    let key = identity_key(validator);
    let approval = decision.approve(CHAIN, ValidatorIndex(0), TimestampMs(time_ms), &key);
    encode_post(key.public(), Subject::from(decision), &approval)
}

#[test]
fn a_reader_reports_posters_beyond_its_bound() {
    let mut board = Board::default();
    (0..500).for_each(|poster| board.post(poster, &numbered(poster, 1)));
    assert!(board.read(100).is_complete);
    board.post(500, &numbered(500, 1));
    let found = board.read(100);
    assert_eq!((found.posts.len(), found.is_complete), (500, false));
}

#[test]
fn a_flood_of_posts_is_reported_and_hides_no_other_poster() {
    let mut board = Board::default();
    (0..8).for_each(|poster| board.post(poster, &numbered(poster, LISTINGS_MAX)));
    board.post(8, &numbered(0, LISTINGS_MAX));
    assert!(board.read(100).is_complete, "copies do not count");
    board.post(9, &numbered(9, LISTINGS_MAX + 1));
    assert!(board.read(100).is_complete, "a list that is too long is no list");
    board.post(10, &[b"last".to_vec()]);
    let found = board.read(100);
    assert_eq!((found.posts.len(), found.is_complete), (2048, false));
    assert!(found.posts.contains(&b"last".to_vec()));
}

#[test]
fn the_size_of_a_post_and_of_all_posts_is_bounded() {
    let mut board = Board::default();
    let largest = vec![1; POST_BYTES_MAX];
    board.post(0, &[largest.clone(), vec![2; POST_BYTES_MAX + 1]]);
    assert!(board.read(usize::MAX).posts == [largest.clone()]);

    let mut board = Board::default();
    let listing = [Listing::new(&largest, NEVER)];
    (100..200).for_each(|poster| board.announce(poster, &listing));
    assert!(board.read(POST_BYTES_MAX).is_complete, "invented listings use up nothing");
    (0..=64_u8).for_each(|poster| board.post(poster.into(), &[vec![poster; POST_BYTES_MAX]]));
    assert!(!board.read(POST_BYTES_MAX).is_complete);
    assert_eq!(board.pending(TimestampMs(0)), (vec![], true), "no approval is that large");
}

#[test]
fn only_current_approvals_of_validators_count_and_each_once() {
    let mut board = Board::default();
    let expired = NOW.0 - APPROVAL_MS;
    let posts = [(0, NOW.0), (0, NOW.0 - 1), (1, expired + 1), (2, expired), (3, NOW.0 + 60_001), (4, NOW.0)];
    board.post(0, &posts.map(|(validator, time_ms)| approval(validator, 0, time_ms)));
    assert_eq!(board.pending(TimestampMs(0)), (vec![2], true));
    assert_eq!(board.pending(TimestampMs(expired + 1)), (vec![1], true));
    assert_eq!(board.pending(NOW), (vec![], true));
}

#[test]
fn one_validator_cannot_fill_the_list_of_proposals() {
    let mut board = Board::default();
    let posts: Vec<_> = (1..=17).map(|admin| approval(0, admin, NOW.0)).collect();
    board.post(0, &posts[1..]);
    board.post(1, &[approval(1, 0, NOW.0 - 1)]);
    assert_eq!(board.pending(TimestampMs(0)), (vec![1; 17], true));
    board.post(0, &posts);
    assert_eq!(board.pending(TimestampMs(0)), (vec![1; 17], false));
}

#[test]
fn a_poster_of_junk_is_skipped() {
    let mut board = Board::default();
    let with_junk = |count| [vec![approval(0, 0, NOW.0)], numbered(0, count)].concat();
    board.post(0, &with_junk(7));
    assert_eq!(board.pending(TimestampMs(0)), (vec![1], true));
    board.post(0, &with_junk(8));
    (1..20).for_each(|poster| board.post(poster, &numbered(poster, LISTINGS_MAX)));
    assert_eq!(board.pending(TimestampMs(0)), (vec![], true));
    board.post(20, &with_junk(0));
    assert_eq!(board.pending(TimestampMs(0)), (vec![1], true));
}
