//! Lets a Rust test run itself under the simulated kernel.

#![allow(clippy::unwrap_used, reason = "only tests call this module")]

use crate::control::{FIRST_HOST, Request, request};
use crate::{DIGEST_LINE, FILES, UNAVAILABLE};
use std::path::Path;
use std::process::Command;

/// Returns whether this process runs under the simulated kernel.
pub fn is_simulated() -> bool {
    request(FIRST_HOST, &Request::Enter).is_ok()
}

/// Runs the calling test again under `kernel`, which is the path of the program `simulated`. The test finds each of
/// the named `files` in [`FILES`]. Returns the line that identifies the execution.
///
/// # Panics
/// Panics if the test fails, or with a message that starts with `skipped:` if this machine cannot run simulations.
pub fn run_test(kernel: &Path, seed: u64, files: &[(&str, &str)]) -> String {
    let mut command = Command::new(kernel);
    command.arg(format!("--seed={seed}"));
    command.arg(format!("--file=test={}", std::env::current_exe().unwrap().display()));
    command.args(files.iter().map(|(name, path)| format!("--file={name}={path}")));
    command.args(["--", &format!("{FILES}/test"), "--include-ignored", "--exact"]);
    let output = command.args([std::thread::current().name().unwrap(), "--test-threads=2"]).output().unwrap();
    let [printed, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    assert!(output.status.code() != Some(UNAVAILABLE.into()), "{errors}");
    assert!(output.status.success() && printed.contains(" 1 passed"), "seed {seed}: {printed}{errors}");
    errors.lines().find(|line| line.starts_with(DIGEST_LINE)).unwrap().to_owned()
}
