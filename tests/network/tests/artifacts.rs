//! Locates and builds the node and its examples in the profile of the running program.

use std::io;
use std::path::PathBuf;
use std::process::Command;

/// Returns the directory `target/<profile>` that the running test, example or binary was built in.
///
/// # Errors
/// Fails if the path of the running program cannot be read.
pub(crate) fn profile_directory() -> io::Result<PathBuf> {
    let program = std::env::current_exe()?;
    // Cargo runs a test from `build/PACKAGE/HASH/out`.
    let levels = match program.parent() {
        Some(directory) if directory.ends_with("out") => 5,
        Some(directory) if directory.ends_with("examples") => 2,
        _ => 1,
    };
    Ok(program.ancestors().nth(levels).ok_or(io::ErrorKind::NotFound)?.to_owned())
}

/// Builds a target of the node's package, such as `--example NAME`, into [`profile_directory`].
///
/// # Errors
/// Fails if cargo cannot be started, or with the compiler's messages if the build fails.
pub(crate) fn build(selection: &[&str]) -> io::Result<()> {
    let directory = profile_directory()?;
    let (target, profile) = directory.parent().zip(directory.file_name()).ok_or(io::ErrorKind::NotFound)?;
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--package", "quorate", "--target-dir"]).arg(target).args(selection);
    // With the features of all other builds, Cargo reuses their output.
    cargo.args(["--package", "quorate-features"]);
    // Cargo gives these variables to tests. The build script of `ring` reruns whenever they change.
    for (name, _) in std::env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            cargo.env_remove(name);
        }
    }
    if profile != "debug" {
        cargo.arg("--profile").arg(profile);
    }
    let output = cargo.current_dir(env!("CARGO_MANIFEST_DIR")).output()?;
    if !output.status.success() {
        let messages = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(format!("cannot build the node: {messages}")));
    }
    Ok(())
}
