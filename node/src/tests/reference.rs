//! Generates the command and configuration references, and compares them with the pages in `docs/reference`.
//!
//! To update the pages, run `QUORATE_WRITE_TABLES=1 cargo test -p quorate --lib reference`.

mod shared_options;

use crate::command_line::command_tree;
use crate::help::examples::{full_name, sections, visible_commands, visible_subcommands};
use crate::help::groups::groups_of;
use clap::{Arg, Command};
use shared_options::SharedOption;
use std::fs;
use std::path::{Path, PathBuf};

const COMMANDS_INTRODUCTION: &str = "# Command line reference

This page lists every `quorate` command with its options and examples. `quorate COMMAND --help` prints the same text.
Options that many commands take are described once, under [Shared options](#shared-options). Every command also
accepts `--json` and `--help`. In the examples, shell variables such as `$BOB` stand for addresses and ids, and
`$CHECKPOINT` stands for a [trusted checkpoint](../concepts/trusted-checkpoints.md).

<!-- Generated from the help texts in node/commands by node/src/tests/reference.rs. Do not edit. -->
";

const SETTINGS_INTRODUCTION: &str = "# Configuration reference

This page lists the settings of `quorate node`. Each setting has a key in `config.toml`, an environment variable and an
option. [Configure a node](../operating/configuration.md) explains how to set them and which takes precedence.

The path of the [node directory](node-directory.md) is required, and can be set only with `--home` or `QUORATE_HOME`.
Relative paths in settings are resolved from that directory.

<!-- Generated from node/config/src/config_file.rs by node/src/tests/reference.rs. Do not edit. -->
";

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

fn compare_or_write(page: &str, expected: &str) {
    let path = docs().join(page);
    if std::env::var_os("QUORATE_WRITE_TABLES").is_some() {
        fs::write(&path, expected).unwrap();
    }
    let is_current = fs::read_to_string(&path).is_ok_and(|found| found == expected);
    assert!(is_current, "docs/{page} is out of date. Run this test with QUORATE_WRITE_TABLES=1");
}

/// Returns a link to a page of the manual, with the page's title as its text.
fn link(page: &str) -> String {
    let text = fs::read_to_string(docs().join(page)).unwrap_or_else(|error| panic!("{page}: {error}"));
    format!("[{}](../{page})", text.lines().next().unwrap().trim_start_matches("# "))
}

/// Converts help to Markdown. Options become code, paths below `docs/` become links, and markup is escaped.
fn markdown(text: &str) -> String {
    let word = |word: &str| match word.trim_end_matches(['.', ',', ':', ')', ']', ' ', '\n']) {
        option if option.starts_with("--") => format!("`{option}`{}", &word[option.len()..]),
        _ => word.replace('<', "\\<").replace('[', "\\[").replace('*', "\\*"),
    };
    let part = |(index, part): (usize, &str)| match (index % 2, part.strip_prefix("docs/")) {
        (0, _) => part.split_inclusive([' ', '\n']).map(word).collect(),
        (_, Some(page)) => link(page),
        (_, None) => format!("`{part}`"),
    };
    text.split('`').enumerate().map(part).collect()
}

fn code_list<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| format!("`{}`", item.to_string())).collect::<Vec<_>>().join(", ")
}

fn spellings(arg: &Arg) -> String {
    let aliases = arg.get_visible_aliases().unwrap_or_default().into_iter().map(|alias| format!("--{alias}"));
    code_list([arg.to_string()].into_iter().chain(aliases))
}

fn describe_argument(arg: &Arg) -> String {
    let help = arg.get_long_help().or(arg.get_help()).unwrap().to_string().replace("\n\n", " ");
    let mut text = format!("{}: {}.", spellings(arg), markdown(help.trim_end_matches('.')));
    let has_value = arg.get_action().takes_values();
    let values = arg.get_possible_values();
    if has_value && !values.is_empty() {
        text += &format!(" Values: {}.", code_list(values.iter().map(|value| value.get_name())));
    }
    let defaults = arg.get_default_values();
    if has_value && !defaults.is_empty() && !arg.is_hide_default_value_set() {
        text += &format!(" Default: {}.", code_list(defaults.iter().map(|value| value.to_string_lossy())));
    }
    if let Some(variable) = arg.get_env() {
        text += &format!(" Environment variable: `{}`.", variable.to_string_lossy());
    }
    text
}

/// Returns a command's visible arguments, without those that every command accepts.
fn listed_arguments(command: &Command) -> Vec<&Arg> {
    let is_listed =
        |arg: &&Arg| !arg.is_hide_set() && !["json", "help", "version"].contains(&arg.get_id().as_str());
    command.get_arguments().filter(is_listed).collect()
}

/// Lists a command's own arguments and its subcommands, and then links to its shared options.
fn describe_contents(command: &Command, shared: &[SharedOption]) -> String {
    let mut text = String::new();
    let mut links = Vec::new();
    for arg in listed_arguments(command) {
        match shared.iter().find(|option| option.matches(arg)) {
            Some(option) => links.push(option.link()),
            None => text += &format!("- {}\n", describe_argument(arg)),
        }
    }
    for subcommand in visible_subcommands(command) {
        let group = groups_of(command).iter().find(|(_, names)| names[0] == subcommand.get_name());
        if let Some((heading, _)) = group {
            let gap = if text.is_empty() { "" } else { "\n" };
            text += &format!("{gap}**{heading}**\n\n");
        }
        let anchor = full_name(subcommand).replace(' ', "-");
        let summary = markdown(&subcommand.get_about().unwrap().to_string());
        text += &format!("- [`{}`](#{anchor}): {summary}.\n", subcommand.get_name());
    }
    if !links.is_empty() {
        let gap = if text.is_empty() { "" } else { "\n" };
        text += &format!("{gap}Shared options: {}.\n", links.join(", "));
    }
    text
}

fn describe_command(command: &Command, shared: &[SharedOption]) -> String {
    let name = full_name(command);
    let level = if name.split(' ').count() > 2 { "###" } else { "##" };
    let about = command.get_long_about().or(command.get_about()).unwrap().to_string();
    let mut text = format!("\n{level} `{name}`\n\n{}.\n\n", markdown(about.trim_end_matches('.')));
    let aliases = code_list(command.get_visible_aliases());
    if !aliases.is_empty() {
        text += &format!("Instead of `{}`, you can also type {aliases}.\n\n", command.get_name());
    }
    text += &format!("```text\n{}\n```\n\n", command.clone().render_usage());
    text += &describe_contents(command, shared);
    let section = sections().remove(name).unwrap();
    text + &format!("\n```sh\n{}\n```\n\nSee {}.\n", section.examples, link(section.page))
}

#[test]
fn the_command_reference_matches_the_program() {
    let commands = visible_commands(command_tree());
    let shared = shared_options::find(&commands);
    let mut page = COMMANDS_INTRODUCTION.to_owned();
    page.extend(commands.iter().map(|command| describe_command(command, &shared)));
    page += &shared_options::section(&shared);
    compare_or_write("reference/cli.md", &page);
}

/// Returns the name and the doc comment of each field of `ConfigFile`.
fn settings() -> Vec<(&'static str, String)> {
    let source = include_str!("../../config/src/config_file.rs");
    let (_, rest) = source.split_once("pub struct ConfigFile {\n").unwrap();
    let mut settings = Vec::new();
    let mut comment = String::new();
    for line in rest.lines().take_while(|line| *line != "}").map(str::trim) {
        if let Some(text) = line.strip_prefix("///") {
            comment += if text.is_empty() { "\n\n" } else { text };
        } else if let Some((name, _)) = line.trim_start_matches("pub ").split_once(": ") {
            settings.push((name, std::mem::take(&mut comment).replace("\n ", "\n").trim().to_owned()));
        }
    }
    settings
}

#[test]
fn the_configuration_reference_matches_the_program() {
    let commands = visible_commands(command_tree());
    let node = commands.iter().find(|command| full_name(command) == "quorate node").unwrap();
    let mut page = SETTINGS_INTRODUCTION.to_owned();
    for (name, comment) in settings() {
        let Some((description, default)) = comment.split_once("\n\nDefault: ") else {
            panic!("the doc comment of {name} needs a description, and then a paragraph \"Default: …\"");
        };
        let default = default.trim_end_matches('.');
        let lines = include_str!("../../debian/config.toml").lines();
        let example = lines
            .filter_map(|line| line.strip_prefix('#'))
            .find(|line| line.split(" = ").next() == Some(name));
        let example = example.unwrap_or_else(|| panic!("node/debian/config.toml lacks {name}"));
        let kind = example.parse::<toml::Table>().unwrap()[name].type_str();
        page += &format!("\n## `{name}`\n\n{}\n\n", markdown(description));
        page += &format!("- Type: {kind}\n- Example: `{example}`\n- Default: {}\n", markdown(default));
        let Some(option) = node.get_arguments().find(|arg| arg.get_id().as_str() == name) else { continue };
        if let Some((_, in_help)) = option.get_help().unwrap().to_string().split_once("[default: ") {
            assert_eq!(in_help.trim_end_matches(']'), default.replace('`', ""), "the default of {name}");
        }
        page += &format!("- Option: {}\n", spellings(option));
        page.extend(
            option.get_env().map(|variable| format!("- Environment variable: `{}`\n", variable.display())),
        );
    }
    compare_or_write("reference/configuration.md", &page);
}
