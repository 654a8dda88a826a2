//! Records the commit and the Cargo features in the program, for `--version`.
//!
//! The commit is the value of `QUORATE_COMMIT`, or else the git `HEAD` at the time when the sources last changed, or else
//! `unknown`. Git's own files are not watched, so a commit alone causes no rebuild.

use std::path::Path;
use std::process::Command;

/// The directories that contain the program's crates, relative to this one.
const SOURCE_ROOTS: [&str; 9] = [
    "../chain",
    "../consensus",
    "../genesis",
    "../node",
    "../node/apps",
    "../node/commands",
    "../p2p",
    "../rpc",
    "../rpc/sdk",
];

/// Makes Cargo run this script again when the sources of a crate in `directory` or below it change.
fn watch_sources(directory: &Path) {
    for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.ends_with("src") || path.ends_with("Cargo.toml") {
            println!("cargo::rerun-if-changed={}", path.display());
        } else if path.join("Cargo.toml").is_file() {
            watch_sources(&path);
        }
    }
}

fn head() -> Option<String> {
    let output = Command::new("git").args(["rev-parse", "--short=12", "HEAD"]).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?.trim().to_owned();
    (output.status.success() && !text.is_empty()).then_some(text)
}

fn main() {
    println!("cargo::rerun-if-env-changed=QUORATE_COMMIT");
    // Cargo would rebuild every time if a watched path were missing.
    for path in ["../Cargo.toml", "../Cargo.lock"].into_iter().filter(|path| Path::new(path).exists()) {
        println!("cargo::rerun-if-changed={path}");
    }
    SOURCE_ROOTS.iter().map(Path::new).for_each(watch_sources);
    let commit = std::env::var("QUORATE_COMMIT").ok().filter(|commit| !commit.is_empty()).or_else(head);
    println!("cargo::rustc-env=QUORATE_COMMIT={}", commit.as_deref().unwrap_or("unknown"));
    let features =
        std::env::vars().filter_map(|(name, _)| Some(name.strip_prefix("CARGO_FEATURE_")?.to_lowercase()));
    let mut features: Vec<_> = features.filter(|name| name != "default").collect();
    features.sort();
    let features = if features.is_empty() { "no features".into() } else { features.join(", ") };
    println!("cargo::rustc-env=QUORATE_FEATURES={features}");
}
