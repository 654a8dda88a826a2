//! Tests of the argument parser and its help.

mod reference;

use crate::command_line::{Cli, Command, command_tree};
use crate::help::examples::{HELP_COLUMNS, full_name, sections, visible_commands, visible_subcommands};
use crate::help::groups::groups_of;
use clap::Parser;
use quorate_types::crypto::SecretKey;
use std::path::Path;

/// The longest summary that fits beside the longest command name in a list of subcommands.
const SUMMARY_COLUMNS: usize = 72;
/// The longest line of an example that is not wrapped on a terminal with 80 columns.
const EXAMPLE_COLUMNS: usize = 78;

#[test]
fn the_arguments_are_consistent() {
    command_tree().debug_assert();
}

#[test]
fn every_command_has_a_summary_and_every_argument_has_help() {
    for command in visible_commands(command_tree()) {
        let name = full_name(&command);
        let summary = command.get_about().map(ToString::to_string).unwrap_or_default();
        let is_one_line = (1..=SUMMARY_COLUMNS).contains(&summary.len()) && !summary.contains('\n');
        assert!(is_one_line && !summary.contains(". "), "{name} needs one short sentence: {summary:?}");
        for arg in command.get_arguments().filter(|arg| !arg.is_hide_set()) {
            assert!(arg.get_help().is_some(), "{name}: {arg} has no help");
        }
        let help = command.clone().render_long_help().to_string();
        let description = help.lines().filter(|line| !line.contains("quorate ") && !line.contains("[env: "));
        for line in description {
            assert!(line.trim_end().chars().count() <= HELP_COLUMNS, "{name} is not wrapped: {line}");
        }
        assert!(help.contains("Examples:\n"), "{name} needs a section in help/examples.txt");
    }
}

#[test]
fn every_command_of_a_long_list_is_shown_in_exactly_one_group() {
    let mut commands = visible_commands(command_tree());
    commands.retain(|command| !groups_of(command).is_empty());
    assert_eq!(Vec::from_iter(commands.iter().map(full_name)), ["quorate", "quorate tx"]);
    for mut command in commands {
        let groups = groups_of(&command);
        let grouped: Vec<_> = groups.iter().flat_map(|(_, names)| names.iter().copied()).collect();
        let existing: Vec<_> = visible_subcommands(&command).iter().map(|one| one.get_name()).collect();
        assert_eq!(grouped, existing, "update help/groups.rs");

        let help = command.render_help().to_string();
        for (heading, names) in groups {
            let (_, rest) = help.split_once(&format!("\n\n{heading}:\n")).unwrap();
            let lines = rest.lines().take_while(|line| !line.is_empty());
            let listed = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
            assert_eq!(Vec::from_iter(listed.filter(|name| !name.is_empty())), *names, "{help}");
        }
    }
}

/// Splits the examples of a section into the words that the shell would pass to `quorate`.
fn invocations(examples: &str) -> Vec<Vec<String>> {
    let id = SecretKey::from_seed(&[1; 32]).public().to_string();
    let mut text = examples.replace("\\\n", " ").replace("$CHECKPOINT", &format!("1:{id}"));
    text = text.replace("$CONTRACT", "0x5FbDB2315678afecb367f032d93F642f64180aa3");
    text = text.replace("$HOLD", &format!("0x{id}"));
    for variable in ["$ALICE", "$BOB", "$CAROL", "$ASSET", "$FOLDER", "$ORGANISATION", "$PEER", "$TX"] {
        text = text.replace(variable, &id);
    }
    for variable in ["$BUYER", "$CHAIN", "$COLLECTION", "$HASH", "$RECORD", "$SELLER"] {
        text = text.replace(variable, &id);
    }
    // The parser looks up the user, which need not exist on this machine.
    text = text.replace("--user quorate", "--user 65534:65534");
    let words = |line: &str| -> Vec<String> {
        shlex::split(line).unwrap().into_iter().take_while(|word| word != "|" && word != ">").collect()
    };
    text.lines().filter(|line| line.starts_with("quorate ")).map(words).collect()
}

#[test]
fn every_command_has_an_example_and_all_examples_parse() {
    let mut sections = sections();
    for command in visible_commands(command_tree()) {
        let name = full_name(&command);
        let section = sections.remove(name).unwrap_or_else(|| panic!("{name} has no examples"));
        let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(section.page);
        assert!(page.is_file(), "{name}: there is no {}", page.display());
        assert!(section.examples.lines().all(|line| line.len() <= EXAMPLE_COLUMNS), "{name}: too wide");
        let examples = invocations(section.examples);
        assert!(examples.iter().any(|words| words.join(" ").starts_with(name)), "no example runs {name}");
        for words in examples {
            if let Err(error) = Cli::try_parse_from(&words) {
                panic!("{}: {error}", words.join(" "));
            }
        }
    }
    assert!(sections.is_empty(), "these commands do not exist: {:?}", sections.keys());
}

#[test]
fn an_alias_is_parsed_like_the_name() {
    let parse = |line: &str| -> Command { Cli::try_parse_from(line.split(' ')).unwrap().command };
    for (alias, name, options) in [
        ("validator rotate-keys", "validator renew", "--home h --key k"),
        ("member list", "validator status", "--json"),
        ("snapshot save", "backup create", "--home h --to f"),
        ("start --state-sync", "node --state-transfer", "--home h"),
    ] {
        let [by_alias, by_name] = [alias, name].map(|words| parse(&format!("quorate {words} {options}")));
        assert_eq!(format!("{by_alias:?}"), format!("{by_name:?}"));
    }
}
