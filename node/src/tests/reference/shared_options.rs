//! Finds the options that many commands have in common, so that the command reference describes each once.

use super::{describe_argument, listed_arguments};
use clap::{Arg, Command};
use std::collections::BTreeMap;

/// The number of commands that must describe an option identically for it to count as shared.
const COMMANDS_MIN: usize = 8;

const INTRODUCTION: &str = "
## Shared options

Many commands take these options. A command takes only the ones that its own section links to. If that section describes an
option of the same name, its description applies instead.

";

/// An option that has the same name and description in many commands.
pub(super) struct SharedOption {
    /// The option's name without the leading dashes.
    name: String,
    description: String,
    anchor: String,
}

impl SharedOption {
    /// Checks whether a command's argument is this option. An equal name alone is not enough.
    pub(super) fn matches(&self, arg: &Arg) -> bool {
        arg.get_long() == Some(self.name.as_str()) && describe_argument(arg) == self.description
    }

    /// Returns the option's name as a link to its description.
    pub(super) fn link(&self) -> String {
        format!("[`--{}`](#{})", self.name, self.anchor)
    }

    fn list_item(&self) -> String {
        format!("- <a id=\"{}\"></a>{}\n", self.anchor, self.description)
    }
}

/// Returns the shared options in alphabetical order. Positional arguments are never shared.
pub(super) fn find(commands: &[Command]) -> Vec<SharedOption> {
    let mut counts: BTreeMap<(&str, String), usize> = BTreeMap::new();
    for arg in commands.iter().flat_map(listed_arguments) {
        if let Some(name) = arg.get_long() {
            *counts.entry((name, describe_argument(arg))).or_default() += 1;
        }
    }
    counts.retain(|_, count| *count >= COMMANDS_MIN);
    let mut shared: Vec<SharedOption> = Vec::new();
    for (name, description) in counts.into_keys() {
        // One name can have several shared descriptions, and each needs an anchor of its own.
        let anchor = match shared.iter().filter(|option| option.name == name).count() {
            0 => format!("option-{name}"),
            earlier => format!("option-{name}-{}", earlier + 1),
        };
        shared.push(SharedOption { name: name.to_owned(), description, anchor });
    }
    shared
}

/// Returns the section of the page that describes the shared options.
pub(super) fn section(shared: &[SharedOption]) -> String {
    let list: String = shared.iter().map(SharedOption::list_item).collect();
    format!("{INTRODUCTION}{list}")
}
