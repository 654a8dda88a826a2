//! Adjustments to the argument parser that `quorate` and `quorate supervise` share.

use clap::builder::Resettable;

/// An empty variable counts as one that is not set: so do shells and service files leave one out.
pub(crate) fn without_empty(command: clap::Command) -> clap::Command {
    let command = command.mut_args(|arg| {
        let value = arg.get_env().and_then(std::env::var_os);
        if value.is_some_and(|value| value.is_empty()) { arg.env(Resettable::Reset) } else { arg }
    });
    command.mut_subcommands(without_empty)
}

/// What is wrong, without how to call the program.
pub(crate) fn gist(error: &clap::Error) -> String {
    error
        .render()
        .to_string()
        .split("\n\n")
        .next()
        .unwrap_or_default()
        .trim_start_matches("error: ")
        .to_owned()
}
