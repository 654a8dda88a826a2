//! The crates are what docs/ARCHITECTURE.md says: who builds on whom, what each must not know, how large it is.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The packages that `package` is built from, itself left out.
fn dependencies(package: &str) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--edges", "normal", "--prefix", "none", "--format", "{p}"]);
    cargo.args(["--package", package]).current_dir(env!("CARGO_MANIFEST_DIR"));
    let output = cargo.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).unwrap();
    let names = text.lines().filter_map(|line| line.split_whitespace().next());
    let names: BTreeSet<String> = names.map(str::to_owned).collect();
    assert!(names.contains(package), "{text}");
    names.into_iter().filter(|name| name != package).collect()
}

/// Those whose name is one of these, or begins with one of these and a dash.
fn of_families<'a>(names: &'a BTreeSet<String>, families: &[&str]) -> Vec<&'a str> {
    let is_of = |name: &str, family: &str| {
        name.strip_prefix(family).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    let names = names.iter().map(String::as_str);
    names.filter(|name| families.iter().any(|family| is_of(name, family))).collect()
}

/// A row of the table of crates in docs/ARCHITECTURE.md.
struct Row {
    folder: String,
    builds_on: BTreeSet<String>,
    must_not_know: Vec<String>,
    lines: usize,
    public_items: usize,
}

/// What stands between backticks.
fn quoted(cell: &str) -> Vec<String> {
    cell.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

fn rows() -> Vec<Row> {
    let page = read("docs/ARCHITECTURE.md");
    let lines = page.lines().skip_while(|line| !line.starts_with("| crate |")).skip(2);
    let rows = lines.take_while(|line| line.starts_with('|')).map(|line| {
        let cells: Vec<_> = line.split('|').map(str::trim).collect();
        let [_, folder, _, builds_on, must_not_know, lines, public_items, _] = cells[..] else {
            panic!("not six cells: {line}")
        };
        Row {
            folder: quoted(folder).remove(0),
            builds_on: quoted(builds_on).into_iter().collect(),
            must_not_know: quoted(must_not_know),
            lines: lines.parse().unwrap(),
            public_items: public_items.parse().unwrap(),
        }
    });
    rows.collect()
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The package of a folder.
fn package(folder: &str) -> String {
    let manifest = read(&format!("{folder}/Cargo.toml"));
    let name = manifest.lines().find_map(|line| line.strip_prefix("name = "));
    name.unwrap().trim_matches('"').to_owned()
}

/// The crates that stand in a manifest as what the crate itself needs, not its tests.
fn ours_in_manifest(folder: &str) -> BTreeSet<String> {
    let manifest = read(&format!("{folder}/Cargo.toml"));
    let lines = manifest.lines().skip_while(|line| *line != "[dependencies]").skip(1);
    let names =
        lines.take_while(|line| !line.starts_with('[')).filter_map(|line| line.split(['.', ' ']).next());
    names.filter(|name| name.starts_with("quorate-")).map(str::to_owned).collect()
}

#[test]
fn each_crate_builds_on_what_the_table_says_and_knows_nothing_that_it_must_not() {
    for row in rows() {
        let package = package(&row.folder);
        if row.folder == "node" {
            assert_eq!(row.builds_on, BTreeSet::from(["chain".to_owned()]), "all but this");
            assert!(!ours_in_manifest("node").contains("quorate-chain"));
            // The search can find something.
            let names = dependencies(&package);
            let known = of_families(&names, &["sled", "rand", "tokio", "libp2p", "axum"]);
            assert!(known.len() >= 5, "{known:?}");
            continue;
        }
        let builds_on: BTreeSet<_> = row.builds_on.iter().map(|folder| self::package(folder)).collect();
        assert_eq!(ours_in_manifest(&row.folder), builds_on, "{package}");
        let must_not_know: Vec<_> = row.must_not_know.iter().map(String::as_str).collect();
        assert_eq!(of_families(&dependencies(&package), &must_not_know), [""; 0], "{package}");
    }
}

/// Files of a crate that are no tests, each with its path below `src` and its text.
fn sources(folder: &str) -> Vec<(String, String)> {
    let source = root().join(folder).join("src");
    let (mut found, mut waiting) = (Vec::new(), vec![source.clone()]);
    while let Some(path) = waiting.pop() {
        let name = path.strip_prefix(&source).unwrap().to_str().unwrap().to_owned();
        if name.contains("test") {
            continue;
        }
        if path.is_dir() {
            waiting.extend(fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
        } else if name.ends_with(".rs") {
            let text = fs::read_to_string(&path).unwrap();
            let end = text.find("#[cfg(test)]\nmod tests {").unwrap_or(text.len());
            found.push((name, text[..end].to_owned()));
        }
    }
    found
}

fn is_public_item(line: &str) -> bool {
    const KINDS: [&str; 9] = ["fn", "struct", "enum", "trait", "type", "const", "static", "mod", "use"];
    line.trim_start()
        .strip_prefix("pub ")
        .is_some_and(|rest| KINDS.contains(&rest.split(' ').next().unwrap()))
}

#[test]
fn crates_are_as_large_as_the_table_says() {
    let is_near = |said: usize, found: usize| said * 5 >= found * 4 && said * 5 <= found * 6;
    for row in rows() {
        let texts = sources(&row.folder);
        let lines = || texts.iter().flat_map(|(_, text)| text.lines());
        let (count, public) = (lines().count(), lines().filter(|line| is_public_item(line)).count());
        assert!(is_near(row.lines, count), "{}: {} lines are said, {count} are there", row.folder, row.lines);
        assert!(
            is_near(row.public_items, public),
            "{}: {} public items are said, {public} are there",
            row.folder,
            row.public_items
        );
    }
}

/// The module of the crate's root that a file belongs to.
fn module(path: &str) -> &str {
    path.split(['/', '.']).next().unwrap()
}

/// The names that follow `prefix` in a text without comments: `prefix::a::b`, `prefix::{a::b, c}`.
fn names_after<'a>(text: &'a str, prefix: &str) -> Vec<&'a str> {
    let is_word = |character: char| character.is_alphanumeric() || character == '_';
    let first_word = |text: &'a str| text.trim_start().split(|character| !is_word(character)).next().unwrap();
    let mut names = Vec::new();
    for (at, _) in text.match_indices(prefix) {
        let rest = &text[at + prefix.len()..];
        if text[..at].chars().next_back().is_some_and(|before| is_word(before) || before == ':') {
            continue;
        }
        if let Some(list) = rest.strip_prefix('{') {
            let mut depth = 0;
            let end = list.find(|character| {
                depth += i32::from(character == '{') - i32::from(character == '}');
                depth < 0
            });
            let mut depth = 0;
            let parts = list[..end.unwrap()].split(|character| {
                depth += i32::from(character == '{') - i32::from(character == '}');
                depth == 0 && character == ','
            });
            names.extend(parts.map(first_word));
        } else {
            names.push(first_word(rest));
        }
    }
    names
}

/// Which modules of a crate's root use which others.
fn uses(folder: &str) -> BTreeMap<String, BTreeSet<String>> {
    let files = sources(folder);
    let modules: BTreeSet<_> = files.iter().map(|(path, _)| module(path)).collect();
    let uncommented =
        |text: &str| text.lines().map(|line| line.split("//").next().unwrap()).collect::<Vec<_>>().join("\n");
    // What the root itself exports belongs to the module that it comes from.
    let root = files.iter().find(|(path, _)| path == "lib.rs" || path == "main.rs").unwrap();
    let root = uncommented(&root.1);
    let mut exported = BTreeMap::new();
    for line in root.split(';').filter_map(|line| line.trim().split_once("use ")) {
        let from = line.1.split("::").next().unwrap();
        let names = names_after(line.1, &format!("{from}::"));
        exported.extend(names.into_iter().map(|name| (name.to_owned(), from.to_owned())));
    }
    let mut uses = BTreeMap::<_, BTreeSet<_>>::new();
    for (path, text) in files.iter().filter(|(path, _)| !["lib", "main"].contains(&module(path))) {
        let text = uncommented(text);
        let mut names = names_after(&text, "crate::");
        if !path.contains('/') || path.matches('/').count() == 1 && path.ends_with("/mod.rs") {
            names.extend(names_after(&text, "super::"));
        }
        let names = names.into_iter().map(|name| exported.get(name).map_or(name, String::as_str));
        let others = names.filter(|name| modules.contains(name) && *name != module(path));
        uses.entry(module(path).to_owned()).or_default().extend(others.map(str::to_owned));
    }
    uses
}

/// What is left once all modules are taken away that use none of the rest: those in circles, and those that use them.
fn in_circles(mut uses: BTreeMap<String, BTreeSet<String>>) -> BTreeMap<String, BTreeSet<String>> {
    loop {
        let left: BTreeSet<_> = uses.keys().cloned().collect();
        let before = left.len();
        uses.values_mut().for_each(|used| used.retain(|name| left.contains(name)));
        uses.retain(|_, used| !used.is_empty());
        if uses.len() == before {
            return uses;
        }
    }
}

#[test]
fn no_modules_of_a_crate_import_each_other_in_a_circle() {
    for row in rows() {
        let circles = in_circles(uses(&row.folder));
        assert!(circles.is_empty(), "{}: in circles, or above them: {circles:#?}", row.folder);
    }
    // The search can find something.
    let of = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<BTreeSet<_>>();
    let uses = [("a", of(&["b"])), ("b", of(&["c"])), ("c", of(&["a", "d"])), ("d", of(&[]))];
    let circles = in_circles(uses.into_iter().map(|(name, used)| (name.to_owned(), used)).collect());
    assert_eq!(circles.into_keys().collect::<Vec<_>>(), ["a", "b", "c"]);
    assert_eq!(names_after("crate::{a::{b, c}, d}; super::e", "crate::"), ["a", "d"]);
    assert!(self::uses("chain/types")["execution"].contains("state"));
}

#[test]
fn the_tests_see_the_network_from_outside_only() {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--edges", "normal,dev", "--prefix", "none", "--format", "{p}"]);
    let output = cargo.args(["--package", "quorate-tests"]).current_dir(env!("CARGO_MANIFEST_DIR")).output();
    let text = String::from_utf8(output.unwrap().stdout).unwrap();
    assert!(text.contains("quorate-rpc-client"), "{text}");
    assert!(!text.lines().any(|line| line.starts_with("libp2p")), "{text}");
}

/// Mistakes on purpose are switched on by the tests' crate, and by nothing that a node is built from.
#[test]
fn a_node_has_no_mistakes_on_purpose() {
    let mistakes = |package: &str| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["tree", "--locked", "--edges", "normal,build,features", "--prefix", "none"]);
        let output = cargo.args(["--package", package]).current_dir(env!("CARGO_MANIFEST_DIR")).output();
        let text = String::from_utf8(output.unwrap().stdout).unwrap();
        let of = |krate: &str| text.contains(&format!("quorate-{krate} feature \"mistakes\""));
        assert!(text.contains("quorate-consensus feature \"default\""), "{text}");
        [of("consensus"), of("ledger")]
    };
    assert_eq!(mistakes("quorate"), [false, false]);
    // The search can find something.
    assert_eq!(mistakes("quorate-tests"), [true, true]);
}
