//! Tests of leaves that are kept in the store: equivalence with leaves in memory, damage detection
//! and refreshing.

use super::*;

fn loaded_leaves(node: &node::Node) -> usize {
    match node {
        node::Node::Loaded(_) => 1,
        node::Node::Inner(inner) => inner.children.iter().map(loaded_leaves).sum(),
        _ => 0,
    }
}

struct OneThread;

impl Parallel for OneThread {
    fn map<T: Sync, R: Send>(&self, items: &[T], job: impl Fn(&T) -> R + Sync + Send) -> Vec<R> {
        items.iter().map(job).collect()
    }
}

impl RangeSource for Store {
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), Error> {
        into.extend(self.leaf(prefix)?);
        Ok(())
    }
}

/// Returns the tree of a store that already has the changes.
fn refreshed(tree: &Tree, store: &Store, changes: &[Change]) -> Tree {
    let keys: std::collections::BTreeSet<_> = changes.iter().map(|change| change.0).collect();
    tree.refreshed(store, &Vec::from_iter(keys), &OneThread).unwrap()
}

#[test]
fn an_update_loads_what_it_changes_and_nothing_else() {
    let store = Store(content(5_000));
    let tree = Tree::build(pairs(&store.0)).unwrap();
    assert_eq!(loaded_leaves(&tree.root), 0);
    let same =
        updated(&tree, &store, [(pair(1).0, Some(pair(1).1)), (KeyHash::of(b"nobody"), None)]).unwrap();
    assert_eq!(loaded_leaves(&same.root), 0, "nothing changed");
    let one = updated(&tree, &store, [(pair(1).0, Some(ValueHash([0; 32])))]).unwrap();
    assert_eq!(loaded_leaves(&one.root), 1);
    assert_eq!(loaded_leaves(&tree.root), 0, "the old version is as it was");
    assert_ne!(one.root(), tree.root());
}

#[test]
fn deletions_merge_stored_leaves() {
    let mut store = Store(content(1_000));
    let tree = Tree::build(pairs(&store.0)).unwrap();
    let gone: Vec<Change> = (0..975).map(|i| (pair(i).0, None)).collect();
    let few = updated(&tree, &store, gone.iter().copied()).unwrap();
    apply(&mut store.0, &gone);
    assert_eq!(few.root(), specified_root(&store.0));
    assert_eq!(root_leaf_keys(&few), Some(25));
    assert_eq!(refreshed(&tree, &store, &gone).root(), few.root());
}

#[test]
fn damage_is_found_and_named() {
    let store = Store(content(5_000));
    let tree = Tree::build(pairs(&store.0)).unwrap();
    let (key, value) = pair(77);
    let place = Prefix::of(&key, tree.prove(&store, &key).unwrap().depth());
    let mut changed = store.clone();
    changed.0.insert(key, ValueHash([0; 32]));
    let mut missing = store.clone();
    missing.0.remove(&key);
    let mut added = store.clone();
    added.0.insert(place.range().1, value);
    for damaged in [&changed, &missing, &added] {
        let named =
            |error: Option<Error>| matches!(error, Some(Error::Corrupt { prefix }) if prefix == place);
        assert!(named(tree.get(damaged, &key).err()));
        assert!(named(tree.prove(damaged, &key).err()));
        assert!(named(tree.leaf(damaged, &place).err()));
        assert!(named(updated(&tree, damaged, [(key, None)]).err()));
        // Keys in other leaves are unaffected.
        let (other, value) = (0..).map(pair).find(|(other, _)| !place.contains(other)).unwrap();
        assert_eq!(tree.get(damaged, &other).unwrap(), Some(value));
    }
    let unreadable = tree.get(&NoStore, &key).unwrap_err();
    assert!(matches!(unreadable, Error::Source(_)));
}

#[test]
fn evicting_all_leaves_keeps_the_root() {
    let all = loaded(&content(3_000));
    assert_eq!(loaded_leaves(&all.evict_all().root), 0);
    assert_eq!(all.evict_all().root(), all.root());
}

/// The sizes pass every length of a leaf, and need several jobs.
#[test]
fn a_refreshed_tree_follows_a_state_that_grows_and_shrinks() {
    let mut store = Store::default();
    let mut tree = Tree::EMPTY;
    let mut size = 0;
    for next in [1, 32, 33, 400, 6_000, 9_000, 5_000, 40, 32, 0] {
        let change = |i| (pair(i).0, (next > size).then_some(pair(i).1));
        let changes: Vec<Change> = (size.min(next)..size.max(next)).map(change).collect();
        apply(&mut store.0, &changes);
        tree = refreshed(&tree, &store, &changes);
        assert_eq!((tree.root(), tree.len()), (specified_root(&store.0), next));
        size = next;
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(60))]

    #[test]
    fn stored_and_loaded_leaves_are_one_tree(
        batches in proptest::collection::vec(any_batch(120), 1..7),
        start in 0..400u64,
    ) {
        let mut store = Store(content(start));
        let mut stored = Tree::build(pairs(&store.0)).unwrap();
        let mut never_stored = loaded(&store.0);
        for batch in batches {
            let mixed = updated(&stored, &store, batch.iter().copied()).unwrap();
            never_stored = updated(&never_stored, &NoStore, batch.iter().copied()).unwrap();
            apply(&mut store.0, &batch);
            stored = refreshed(&stored, &store, &batch);
            prop_assert_eq!([stored.root(), mixed.root(), never_stored.root()], [specified_root(&store.0); 3]);
            prop_assert_eq!((stored.len(), loaded_leaves(&stored.root)), (store.0.len() as u64, 0));
            for (key, value) in &store.0 {
                prop_assert_eq!(stored.prove(&store, key).unwrap().verify(&stored.root(), key).unwrap(), Some(*value));
            }
        }
    }
}
