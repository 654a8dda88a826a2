//! Asks for confirmation before a signature that cannot be withdrawn.

use crate::error::CliError;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use std::io::{BufRead, IsTerminal, Read};

/// Shows `details` and asks for confirmation on the terminal, unless the user has passed `--yes`.
pub(super) fn confirm(details: &str, question: &str, yes: bool, output: Output) -> Result<(), CliError> {
    let asks = !yes && std::io::stdin().is_terminal();
    // A person who is asked must see the details even with --json.
    let output = if asks { Output::new(false) } else { output };
    output.progress(details);
    if yes {
        return Ok(());
    }
    if !asks {
        return Err(CliError::Usage(
            "nothing was signed, because there is no terminal on which to ask for confirmation. To confirm, pass --yes"
                .to_owned(),
        ));
    }
    output.progress(&format!("{question} Type yes to confirm:"));
    let mut answer = String::new();
    let read = std::io::stdin().lock().take(1024).read_line(&mut answer);
    read.map_err(CliError::system("cannot read the confirmation"))?;
    if answer.trim().eq_ignore_ascii_case("yes") {
        Ok(())
    } else {
        Err(CliError::Usage("nothing was signed, because the answer was not yes".to_owned()))
    }
}
