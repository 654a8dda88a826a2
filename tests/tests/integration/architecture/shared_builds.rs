//! Checks that every way to build the workspace enables the same features, so that all of them share their output.

use super::cargo_tree;
use std::collections::BTreeSet;

/// Returns each library that a build compiles, with its features.
fn libraries(selection: &[&str]) -> BTreeSet<String> {
    // Without a target, Cargo hides a macro's libraries if the program uses a package of the same name and features.
    let tree = cargo_tree(&[&["--target", "host-tuple", "--format", "{p} {f}"], selection].concat());
    tree.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

#[test]
fn the_node_and_each_test_use_the_libraries_of_the_whole_workspace() {
    let whole = libraries(&["--workspace"]);
    for selection in [&["--edges", "normal,build"][..], &["--package", "quorate-features"]] {
        let part = libraries(selection);
        let copies: Vec<_> = part.difference(&whole).collect();
        assert!(copies.is_empty(), "tests/features/Cargo.toml lacks a feature of {copies:#?}");
    }
}

#[test]
fn every_package_depends_on_the_shared_features() {
    let names = |options: &[&str]| -> BTreeSet<String> {
        let tree = cargo_tree(&[&["--workspace", "--format", "{p}"], options].concat());
        tree.split_whitespace().filter(|word| word.starts_with("quorate")).map(str::to_owned).collect()
    };
    let members = names(&["--depth", "0"]);
    let dependents = names(&["--invert", "quorate-features", "--depth", "1"]);
    let missing: Vec<_> = members.difference(&dependents).collect();
    assert!(missing.is_empty(), "add quorate-features to the dev-dependencies of {missing:?}");
}
