//! Checks the dependencies between crates against the table in `docs/internals/architecture.md`, and that modules form no import cycle.

mod imports;

use imports::{Crate, Parents};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the output of `cargo tree`, without indentation.
fn cargo_tree(options: &[&str]) -> String {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--prefix", "none"]).args(options).current_dir(root());
    let output = cargo.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the names of all packages that `package` depends on, directly or indirectly.
fn dependencies(package: &str) -> BTreeSet<String> {
    let text = cargo_tree(&["--edges", "normal", "--package", package]);
    let names = text.lines().filter_map(|line| line.split_whitespace().next());
    let names: BTreeSet<String> = names.map(str::to_owned).collect();
    assert!(names.contains(package), "{text}");
    names.into_iter().filter(|name| name != package).collect()
}

/// Returns the package names that equal one of `families`, or start with one followed by a dash.
fn of_families<'a>(names: &'a BTreeSet<String>, families: &[&str]) -> Vec<&'a str> {
    let is_of = |name: &str, family: &str| {
        name.strip_prefix(family).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    let names = names.iter().map(String::as_str);
    names.filter(|name| families.iter().any(|family| is_of(name, family))).collect()
}

/// A row of the table of crates in docs/internals/architecture.md.
struct Row {
    folder: String,
    must_not_know: Vec<String>,
}

/// Returns the parts of a table cell that are between backticks.
fn quoted(cell: &str) -> Vec<String> {
    cell.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

fn rows() -> Vec<Row> {
    let page = read("docs/internals/architecture.md");
    let lines = page.lines().skip_while(|line| !line.starts_with("| Crate |")).skip(2);
    let rows = lines.take_while(|line| line.starts_with('|')).map(|line| {
        let cells: Vec<_> = line.split('|').map(str::trim).collect();
        let [_, folder, _, must_not_know, _] = cells[..] else { panic!("not three cells: {line}") };
        Row { folder: quoted(folder).remove(0), must_not_know: quoted(must_not_know) }
    });
    rows.collect()
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the name of the package in a directory.
fn package(folder: &str) -> String {
    let manifest = read(&format!("{folder}/Cargo.toml"));
    let name = manifest.lines().find_map(|line| line.strip_prefix("name = "));
    name.unwrap().trim_matches('"').to_owned()
}

/// Returns the workspace crates among a manifest's regular dependencies, excluding dev-dependencies.
fn ours_in_manifest(folder: &str) -> BTreeSet<String> {
    let manifest = read(&format!("{folder}/Cargo.toml"));
    let lines = manifest.lines().skip_while(|line| *line != "[dependencies]").skip(1);
    let names =
        lines.take_while(|line| !line.starts_with('[')).filter_map(|line| line.split(['.', ' ']).next());
    names.filter(|name| name.starts_with("quorate-")).map(str::to_owned).collect()
}

#[test]
fn each_crate_builds_only_on_those_above_it_and_links_nothing_that_it_must_not() {
    let rows = rows();
    let mut top_level: Vec<_> = rows.iter().filter_map(|row| row.folder.split('/').next()).collect();
    top_level.dedup();
    assert_eq!(top_level, ["chain", "consensus", "p2p", "genesis", "rpc", "node"]);
    for (position, row) in rows.iter().enumerate() {
        let package = package(&row.folder);
        let above: BTreeSet<_> = rows[..position].iter().map(|row| self::package(&row.folder)).collect();
        let ours = ours_in_manifest(&row.folder);
        let below: Vec<_> = ours.difference(&above).collect();
        assert!(below.is_empty(), "{package} depends on {below:?}");
        let must_not_know: Vec<_> = row.must_not_know.iter().map(String::as_str).collect();
        assert_eq!(of_families(&dependencies(&package), &must_not_know), [""; 0], "{package}");
    }
    let program = dependencies("quorate");
    let listed: BTreeSet<_> = rows.iter().map(|row| package(&row.folder)).collect();
    let unlisted: Vec<_> =
        of_families(&program, &["quorate"]).into_iter().filter(|name| !listed.contains(*name)).collect();
    assert_eq!(unlisted, [""; 0], "add these crates to the table");
    // Check that the search can find anything at all.
    assert!(of_families(&program, &["sled", "rand", "tokio", "libp2p", "axum"]).len() >= 5, "{program:?}");
}

/// The crates in which a module defines a type, and its submodules add methods to it. The two then import each other. No other
/// crate may do that.
const WITH_SPLIT_TYPES: [&str; 13] = [
    "chain/evm",
    "chain/journal",
    "chain/ledger",
    "chain/mempool",
    "chain/types",
    "consensus",
    "node/apps/files",
    "rpc",
    "rpc/abi",
    "rpc/ethereum",
    "rpc/history",
    "rpc/sdk/keys",
    "rpc/types",
];

/// Returns the directories of the workspace's crates, except the tests.
fn product_crates() -> Vec<String> {
    let manifest = read("Cargo.toml");
    let members = manifest.split_once("members = [").unwrap().1.split_once(']').unwrap().0;
    members
        .split('"')
        .skip(1)
        .step_by(2)
        .filter(|folder| !folder.starts_with("tests"))
        .map(str::to_owned)
        .collect()
}

#[test]
fn no_crate_has_an_import_cycle_at_any_depth() {
    let folders = product_crates();
    assert!(folders.iter().any(|folder| folder == "node/engine"), "{folders:?}");
    let cycles = |folder: &str| {
        let parents = if WITH_SPLIT_TYPES.contains(&folder) { Parents::Ignored } else { Parents::Counted };
        Crate::read(&root().join(folder).join("src")).cycles(parents)
    };
    let found = folders.iter().map(|folder| (folder, cycles(folder)));
    let found: Vec<_> = found.filter(|(_, edges)| !edges.is_empty()).collect();
    assert!(found.is_empty(), "{found:#?}");
}

/// Injected bugs exist only with debug assertions, which the profiles for releases must therefore not turn on.
#[test]
fn a_released_node_has_no_injected_bugs() {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    assert!(manifest.contains("[profile.dist]\ninherits = \"release\""));
    assert!(!manifest.contains("debug-assertions = true"));
}

#[test]
fn the_tests_see_the_network_from_outside_only() {
    let packages = ["--package=quorate-network-tests", "--package=quorate-tests"];
    let text = cargo_tree(&[["--edges=normal,dev", "--prune=quorate-features"], packages].concat());
    assert!(text.contains("quorate-rpc-client"), "{text}");
    assert!(!text.lines().any(|line| line.starts_with("libp2p")), "{text}");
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
