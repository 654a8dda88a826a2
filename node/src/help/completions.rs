//! `quorate completions`.

use crate::version::VERSION;
use clap::{Args, Command, ValueHint};
use clap_complete::Shell;
use quorate_client_commands::Error;
use quorate_platform::output::{Output, print_bytes};
use serde_json::json;

#[derive(Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// The shell for which to print the script.
    #[arg(value_enum)]
    shell: Shell,
}

pub(crate) fn run(args: &CompletionsArgs, root: &Command, output: Output) -> Result<(), Error> {
    // The generator would also offer hidden commands, and clap cannot remove a subcommand.
    let visible = root.get_subcommands().filter(|command| !command.is_hide_set());
    let mut offered = Command::new("quorate")
        .version(VERSION)
        .propagate_version(true)
        .args(root.get_arguments().cloned())
        .subcommands(visible.cloned().map(for_shells));
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut offered, "quorate", &mut script);
    if output.is_json() {
        return Ok(output.answer("", &json!({ "script": String::from_utf8_lossy(&script) }))?);
    }
    // `Output` escapes control characters, which would change the script.
    Ok(print_bytes(&script).map(drop)?)
}

/// Tells shells which values are directories or no paths at all, and replaces value names such as `HOST:PORT`. The
/// generator does not escape those, and zsh would run `PORT` as a command.
fn for_shells(command: Command) -> Command {
    let command = command.mut_args(|arg| {
        let is_directory = arg.get_value_names().unwrap_or_default().iter().any(|name| name == "DIR");
        let arg = match arg.get_value_hint() {
            ValueHint::AnyPath if is_directory => arg.value_hint(ValueHint::DirPath),
            ValueHint::Unknown if arg.get_action().takes_values() && arg.get_possible_values().is_empty() => {
                arg.value_hint(ValueHint::Other)
            }
            _ => arg,
        };
        let has_colon = arg.get_value_names().unwrap_or_default().iter().any(|name| name.contains(':'));
        if has_colon { arg.value_name("VALUE") } else { arg }
    });
    command.mut_subcommands(for_shells)
}
