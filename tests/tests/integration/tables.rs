//! Checks the TSV tables in `docs/` against the code: no row is missing, no cell is empty, and every named
//! item exists.
//!
//! | table | a row for each | named in it |
//! | --- | --- | --- |
//! | `RULES.tsv` | rule of `docs/internals/protocol.md` | code, tests, schedules, mutations |
//! | `FAULTS.tsv` | fault that is survived | tests |
//! | `BOUNDS.tsv` | constant `…_MAX` and public field `…_max` | the constant, its value, tests |
//! | `CONDITIONS.tsv` | condition of the core that no test notices when it is left out | the condition |

use quorate_tests::sim::Mutation;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The crates whose limits (`…_MAX` constants and `…_max` fields) `docs/BOUNDS.tsv` must list.
const CRATES: [&str; 6] = ["chain", "consensus", "p2p", "node", "rpc", "genesis"];
/// The directory of the whole-program simulator's plans, which a row may name in place of a test.
const PLANS: &str = "tests/simulation/plans/";

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// All source files of a folder, as paths from the root.
fn sources(folder: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut waiting = vec![root().join(folder)];
    while let Some(path) = waiting.pop() {
        if path.is_dir() {
            waiting.extend(std::fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path.strip_prefix(root()).unwrap().to_str().unwrap().to_owned());
        }
    }
    found
}

/// A TSV table from `docs/` with its header, checked to be rectangular and without empty cells.
struct Table {
    name: &'static str,
    rows: Vec<Vec<String>>,
}

impl Table {
    fn load(name: &'static str, header: &[&str]) -> Self {
        Self::parse(name, header, &read(name)).unwrap_or_else(|error| panic!("{error}"))
    }

    fn parse(name: &'static str, header: &[&str], text: &str) -> Result<Self, String> {
        let mut lines = text.lines().map(|line| line.split('\t').map(str::to_owned).collect::<Vec<_>>());
        if lines.next().as_deref() != Some(&header.iter().map(|cell| (*cell).to_owned()).collect::<Vec<_>>())
        {
            return Err(format!("{name}: the header is not {header:?}"));
        }
        let rows: Vec<_> = lines.collect();
        let full = |row: &Vec<String>| row.len() == header.len() && row.iter().all(|cell| is_filled(cell));
        if let Some(row) = rows.iter().find(|row| !full(row)) {
            return Err(format!("{name}: a cell is empty or missing in {row:?}"));
        }
        Ok(Self { name, rows })
    }

    /// Checks that the table's first column holds exactly the expected values, each once.
    fn has_each_once(&self, expected: impl IntoIterator<Item = String>) -> Result<(), String> {
        let mut missing: BTreeSet<_> = expected.into_iter().collect();
        for row in &self.rows {
            if !missing.remove(&row[0]) {
                return Err(format!("{}: {} is there twice, or not there at all", self.name, row[0]));
            }
        }
        if missing.is_empty() { Ok(()) } else { Err(format!("{}: {missing:?} is missing", self.name)) }
    }

    /// Checks that every `file::function` and every simulation plan that these columns name exists.
    fn names_what_is_there(&self, columns: &[usize]) -> Result<(), String> {
        let mut files = BTreeMap::new();
        let cells = self.rows.iter().flat_map(|row| columns.iter().map(move |column| (row, &row[*column])));
        for (row, cell) in cells {
            if let Some(plan) =
                cell.split("; ").find(|part| part.starts_with(PLANS) && !root().join(part).is_file())
            {
                return Err(format!("{}: {}: {plan} is not there", self.name, row[0]));
            }
            for named in cell.split("; ").filter(|part| part.contains(".rs")) {
                let (path, name) = named.split_once("::").ok_or_else(|| format!("{named}: no name"))?;
                let text = files
                    .entry(path.to_owned())
                    .or_insert_with(|| std::fs::read_to_string(root().join(path)).unwrap_or_default());
                if !is_defined(text, name) {
                    return Err(format!("{}: {}: {named} is not there", self.name, row[0]));
                }
            }
        }
        Ok(())
    }
}

/// Returns whether a table cell has a letter or digit, and no surrounding whitespace.
fn is_filled(cell: &str) -> bool {
    cell.trim() == cell && cell.chars().any(char::is_alphanumeric)
}

/// Whether a function, type or constant of this name is in a file.
fn is_defined(text: &str, name: &str) -> bool {
    let kinds = ["fn", "struct", "enum", "const"];
    kinds.iter().any(|kind| {
        let wanted = format!("{kind} {name}");
        text.match_indices(&wanted).any(|(at, _)| {
            let end = text[at + wanted.len()..].chars().next();
            end.is_none_or(|after| !after.is_alphanumeric() && after != '_')
        })
    })
}

const RULES: [&str; 5] = ["rule", "code", "test", "schedule", "seeds"];
const FAULTS: [&str; 5] = ["fault", "must hold", "where", "test", "last figure"];
const BOUNDS: [&str; 4] = ["bound", "unit", "value", "test"];

/// Returns the rules that `docs/internals/protocol.md` defines, such as `R46b`.
fn rules() -> Vec<String> {
    let text = read("docs/internals/protocol.md");
    let numbers = text.lines().filter_map(|line| line.strip_prefix("- R")?.split(' ').next());
    let numbers = numbers.filter(|number| number.starts_with(|first: char| first.is_ascii_digit()));
    numbers.map(|number| format!("R{number}")).collect()
}

#[test]
fn every_rule_has_its_code_and_tests() {
    let table = Table::load("docs/RULES.tsv", &RULES);
    table.has_each_once(rules()).unwrap();
    table.names_what_is_there(&[1, 2, 3]).unwrap();
    let mutations: Vec<_> = Mutation::all().map(Mutation::name).collect();
    for row in &table.rows {
        for name in row[3].split("; ").filter_map(|part| part.strip_prefix("--mutation ")) {
            assert!(mutations.contains(&name), "{}: there is no mutation {name}", row[0]);
        }
    }
}

#[test]
fn every_fault_has_its_test() {
    let table = Table::load("docs/FAULTS.tsv", &FAULTS);
    table.has_each_once(table.rows.iter().map(|row| row[0].clone())).unwrap();
    table.names_what_is_there(&[3]).unwrap();
    for row in &table.rows {
        let has_test = row[3].contains("::") || row[3].starts_with(PLANS);
        assert!(has_test || row[3].starts_with("comes with: "), "{}: {}", row[0], row[3]);
        assert!(row[2].split(' ').all(|place| ["D", "P", "N", "F", "Z"].contains(&place)), "{row:?}");
    }
}

/// Checks whether a file is test code, which is not compiled into the program.
fn is_test(path: &str) -> bool {
    let names = ["tests", "examples", "test_support", "test_support.rs"];
    path.split('/').any(|part| names.contains(&part))
        || path.starts_with("node/engine/src/cluster/")
        || path.ends_with("tests.rs")
}

/// Returns the limits that a source file defines: `…_MAX` constants with their values, and public `…_max`
/// fields.
fn bounds_in(text: &str) -> Vec<(String, Option<String>)> {
    let code = text.split("mod tests {").next().unwrap();
    let lines: Vec<_> = code.lines().map(str::trim).collect();
    let mut found = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        let public = line.strip_prefix("pub").map(|rest| match rest.split_once(") ") {
            Some((scope, rest)) if scope.starts_with('(') => rest,
            _ => rest.trim_start(),
        });
        let Some((name, rest)) = public.unwrap_or(line).split_once(':') else { continue };
        let constant = name.strip_prefix("const ").filter(|name| name.ends_with("_MAX"));
        if let Some(name) = constant {
            let whole =
                [rest].into_iter().chain(lines[at + 1..].iter().copied()).collect::<Vec<_>>().join(" ");
            let value = whole.split_once('=').and_then(|(_, value)| value.split_once(';'));
            found.push((name.to_owned(), value.map(|(value, _)| value.trim().to_owned())));
        } else if public.is_some() && name.ends_with("_max") && !name.contains(' ') {
            found.push((name.to_owned(), None));
        }
    }
    found
}

/// Returns every limit in the source code: each `…_MAX` constant with its value, and each public `…_max`
/// field with `None`.
fn bounds() -> BTreeMap<String, Option<String>> {
    let files = CRATES.iter().flat_map(|folder| sources(folder)).filter(|path| !is_test(path));
    let of_file = |path: String| {
        let bounds = bounds_in(&read(&path));
        bounds.into_iter().map(move |(name, value)| (format!("{path}::{name}"), value))
    };
    files.flat_map(of_file).collect()
}

/// Returns whether the source code sets the limit field `bound` to the value in its table cell. The cell is
/// `value` for the field's own file, or `value in file`.
fn is_set(bound: &str, cell: &str) -> bool {
    let (path, name) = bound.split_once("::").unwrap();
    let (value, path) = cell.split_once(" in ").unwrap_or((cell, path));
    let text = std::fs::read_to_string(root().join(path)).unwrap_or_default();
    [",", " }"].iter().any(|end| text.contains(&format!("{name}: {value}{end}")))
}

#[test]
fn every_bound_has_its_value_and_a_test_that_fills_it() {
    let table = Table::load("docs/BOUNDS.tsv", &BOUNDS);
    let bounds = bounds();
    table.has_each_once(bounds.keys().cloned()).unwrap();
    table.names_what_is_there(&[3]).unwrap();
    for row in &table.rows {
        let right = match &bounds[&row[0]] {
            Some(value) => *value == row[2],
            None => is_set(&row[0], &row[2]),
        };
        assert!(right, "{}: the value is {:?}, not {}", row[0], bounds[&row[0]], row[2]);
        let has_test = row[3].contains(".rs::") && !row[3].contains("no test yet");
        assert!(has_test, "{} needs a test that reaches the limit, but has: {}", row[0], row[3]);
    }
}

const CONDITIONS: [&str; 3] = ["condition", "where", "why nothing finds it"];

/// Counts how often a condition is a whole operand in the code of a source file, outside its comments and tests.
fn operand_count(source: &str, condition: &str) -> usize {
    let bare = |text: &str| text.split_whitespace().collect::<String>();
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap().lines();
    let code = bare(&code.map(|line| line.split("//").next().unwrap()).collect::<String>());
    let is_whole = |(at, found): &(usize, &str)| {
        let (before, after) = (&code[..*at], &code[at + found.len()..]);
        ["if", "while", "&&", "|", "!", "(", "{", ";", "=", "=>"].iter().any(|start| before.ends_with(start))
            && ["&&", "||", "{", "}", ")", ";", ",", "=>"].iter().any(|end| after.starts_with(end))
    };
    code.match_indices(&bare(condition)).filter(is_whole).count()
}

/// Checks that each condition in `docs/CONDITIONS.tsv` still occurs in the consensus core. A row explains why
/// no test notices the condition's removal, which must be examined again if the condition changes.
#[test]
fn the_conditions_that_nothing_finds_are_those_of_the_core() {
    let table = Table::load("docs/CONDITIONS.tsv", &CONDITIONS);
    let core = sources("consensus/src");
    let mut listed = BTreeMap::new();
    for row in &table.rows {
        *listed.entry((&row[1], &row[0])).or_insert(0) += 1;
    }
    assert!(!listed.is_empty());
    for ((path, condition), rows) in listed {
        assert!(core.contains(path) && !path.contains("/tests"), "{path} is not part of the consensus core");
        let found = operand_count(&read(path), condition);
        assert!(
            found >= rows,
            "{path} has the condition `{condition}` {found} times, but the table {rows} times"
        );
    }
}

#[test]
fn a_condition_counts_only_as_a_whole_operand_in_code() {
    assert_eq!(operand_count("if a < b && c {} else if d || a <\n b {}", "a < b"), 2);
    for changed in
        ["if a < b + 1 {}", "if data < b {}", "// if a < b {}", "#[cfg(test)]\nmod tests { if a < b {} }"]
    {
        assert_eq!(operand_count(changed, "a < b"), 0, "{changed}");
    }
}

/// Checks that the checks of the TSV tables detect each kind of error in a table.
#[test]
fn the_tables_can_be_wrong() {
    let parse = |text: &str| Table::parse("t", &["a", "b"], text);
    let good = parse("a\tb\nx\ttests/tests/integration/tables.rs::parse\n").unwrap();
    assert_eq!(good.has_each_once(["x".to_owned()]), Ok(()));
    assert_eq!(good.names_what_is_there(&[1]), Ok(()));
    for wrong in ["b\ta\n", "a\tb\nx\t\n", "a\tb\nx\n", "a\tb\nx\t-\n", "a\tb\nx\ty\tz\n", "a\tb\n\n"] {
        assert!(parse(wrong).is_err(), "{wrong:?}");
    }
    let error = |text, names: &[&str]| {
        let all = names.iter().map(|name| (*name).to_owned());
        parse(text).unwrap().has_each_once(all).unwrap_err()
    };
    assert!(error("a\tb\nx\ty\nx\ty\n", &["x"]).contains("twice"));
    assert!(error("a\tb\nx\ty\n", &["x", "z"]).contains("missing"));
    assert!(error("a\tb\nx\ty\n", &["z"]).contains("not there at all"));
    for named in [
        "tests/tests/integration/tables.rs::pars",
        "tests/tests/integration/table.rs::parse",
        "tests/tests/integration/tables.rs",
        "tests/simulation/plans/missing.json",
    ] {
        let table = parse(&format!("a\tb\nx\t{named}\n")).unwrap();
        assert!(table.names_what_is_there(&[1]).is_err(), "{named}");
    }
    let source = "pub const A_MAX: usize = 2;\nconst B_MAX: u8 =\n    3 *\n 4;\npub(super) c_max: u8,\n\
                  d_max: u8,\nfn f(e_max: u8) {}\n#[cfg(test)]\nmod tests {\nconst F_MAX: u8 = 1;\n";
    let found = bounds_in(source);
    let names: Vec<_> = found.iter().map(|(name, value)| (name.as_str(), value.as_deref())).collect();
    assert_eq!(names, [("A_MAX", Some("2")), ("B_MAX", Some("3 * 4")), ("c_max", None)]);
    let field = "rpc/src/config.rs::batch_max";
    assert!(is_set(field, "100") && !is_set(field, "101") && !is_set(field, "100 in rpc/src/lib.rs"));
    assert!(is_test("node/engine/src/cluster/plan.rs") && is_test("node/config/src/test_support.rs"));
    assert!(!is_test("node/engine/src/lib.rs") && !is_test("node/devnet/src/cluster/mod.rs"));
}
