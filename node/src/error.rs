//! The error of the `quorate` program. Its text is printed after `error:`, or as JSON with `--json`.

pub(crate) use quorate_procedures::{Error as CliError, reject};
