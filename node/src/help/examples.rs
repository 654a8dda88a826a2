//! Adds the examples in `examples.txt` to the help of each command.

use clap::Command;
use std::collections::BTreeMap;

/// The width at which help is wrapped on a wide terminal or without a terminal, in columns.
pub(crate) const HELP_COLUMNS: usize = 100;

/// The entry of one command in `examples.txt`.
pub(crate) struct Section {
    /// The related page of the manual, as a path from `docs/`.
    pub(crate) page: &'static str,
    /// Shell commands with comments.
    pub(crate) examples: &'static str,
}

/// Returns the sections by the full names of their commands, such as `quorate keys new`.
pub(crate) fn sections() -> BTreeMap<&'static str, Section> {
    let read = |text: &'static str| {
        let (heading, examples) = text.split_once('\n')?;
        let (name, page) = heading.split_once(" | ")?;
        Some((name, Section { page, examples: examples.trim_end() }))
    };
    include_str!("examples.txt").split("\n== ").skip(1).filter_map(read).collect()
}

/// Adds the examples to the program's command and all its subcommands, and limits the width of their help.
pub(crate) fn with_examples(root: Command) -> Command {
    attach(root.max_term_width(HELP_COLUMNS), "", &sections())
}

fn attach(command: Command, prefix: &str, sections: &BTreeMap<&str, Section>) -> Command {
    let name = format!("{prefix}{}", command.get_name());
    let prefix = format!("{name} ");
    let command = command.mut_subcommands(|subcommand| attach(subcommand, &prefix, sections));
    let Some(Section { page, examples }) = sections.get(name.as_str()) else { return command };
    let examples = examples.replace('\n', "\n  ").replace("\n  \n", "\n\n");
    command.after_help(format!("Examples:\n  {examples}\n\nManual: docs/{page}"))
}

/// Returns the commands that `--help` lists, each before its subcommands.
pub(crate) fn visible_commands(root: Command) -> Vec<Command> {
    fn collect(command: &Command, all: &mut Vec<Command>) {
        all.push(command.clone());
        for subcommand in visible_subcommands(command) {
            collect(subcommand, all);
        }
    }
    let mut root = root.disable_help_subcommand(true);
    root.build();
    let mut all = Vec::new();
    collect(&root, &mut all);
    all
}

/// Returns a command's subcommands in the order in which `--help` lists them.
pub(crate) fn visible_subcommands(command: &Command) -> Vec<&Command> {
    let mut visible: Vec<_> =
        command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set()).collect();
    visible.sort_by_key(|subcommand| subcommand.get_display_order());
    visible
}

/// Returns the name of one of the [`visible_commands`] with those of its parents, such as `quorate keys new`.
pub(crate) fn full_name(command: &Command) -> &str {
    command.get_bin_name().unwrap_or(command.get_name())
}
