//! The file that browsers load: it is what `build.sh` makes of this source, small, and needs nothing around it.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

use std::path::{Path, PathBuf};
use std::process::Command;

/// Longest artefact, bytes.
const ARTEFACT_BYTES_MAX: usize = 660 * 1024;

fn folder() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn artefact() -> PathBuf {
    folder().join("../explorer/assets/verifier.wasm")
}

/// Runs a program with a rustup toolchain, or with the active one. Returns its output, which is empty if it cannot start.
fn output(toolchain: Option<&str>, program: &str, arguments: &[&str]) -> String {
    let output = command(toolchain, program).args(arguments).output();
    output.map(|output| String::from_utf8(output.stdout).unwrap()).unwrap_or_default()
}

fn command(toolchain: Option<&str>, program: &str) -> Command {
    let mut command = Command::new(program);
    command.current_dir(folder()).envs(toolchain.map(|name| ("RUSTUP_TOOLCHAIN", name)));
    command
}

/// Checks that a toolchain has the given `rustc --version` and the WebAssembly target.
fn can_reproduce(toolchain: Option<&str>, version: &str) -> bool {
    let arguments = ["--print", "target-libdir", "--target", "wasm32-unknown-unknown"];
    output(toolchain, "rustc", &["--version"]) == version
        && Path::new(output(toolchain, "rustc", &arguments).trim()).is_dir()
}

/// The sections of a module, by their ids.
fn sections(module: &[u8]) -> Vec<u8> {
    assert_eq!(module[..8], *b"\0asm\x01\0\0\0");
    let (mut at, mut found) = (8, Vec::new());
    while at < module.len() {
        found.push(module[at]);
        let (mut length, mut shift) = (0, 0);
        loop {
            at += 1;
            length |= usize::from(module[at] & 0x7f) << shift;
            shift += 7;
            if module[at] < 0x80 {
                break;
            }
        }
        at += 1 + length;
    }
    assert_eq!(at, module.len());
    found
}

#[test]
fn it_is_small_and_imports_nothing() {
    const IMPORTS: u8 = 2;
    const EXPORTS: u8 = 7;
    let module = std::fs::read(artefact()).unwrap();
    assert!(module.len() <= ARTEFACT_BYTES_MAX, "{} bytes", module.len());
    let sections = sections(&module);
    assert!(!sections.contains(&IMPORTS) && sections.contains(&EXPORTS), "{sections:?}");
}

#[test]
#[ignore = "needs the rustc that built the artefact, with the target wasm32-unknown-unknown"]
fn it_is_what_this_source_gives_byte_for_byte() {
    check_reproduction(&artefact(), "rpc/verifier/build.sh");
}

#[test]
#[ignore = "manual: compiles for five minutes, so the step `sdk-core` runs it"]
fn the_core_of_the_sdks_is_what_its_source_gives_byte_for_byte() {
    check_reproduction(&folder().join("../sdk/python/src/quorate/core.wasm"), "rpc/sdk/wasm/build.sh");
}

/// Runs a build script in an empty target directory, and compares its output with the committed module.
fn check_reproduction(artefact: &Path, script: &str) {
    let made_by = std::fs::read_to_string(artefact.with_extension("wasm.txt")).unwrap();
    let installed = output(None, "rustup", &["toolchain", "list"]);
    let names = installed.lines().filter_map(|line| line.split_whitespace().next());
    let mut toolchains = std::iter::once(None).chain(names.map(Some));
    let Some(toolchain) = toolchains.find(|toolchain| can_reproduce(*toolchain, &made_by)) else {
        panic!("skipped: no installed toolchain is {} with wasm32-unknown-unknown", made_by.trim());
    };
    let target = tempfile::tempdir().unwrap();
    let made = target.path().join("verifier.wasm");
    let mut build = command(toolchain, "sh");
    build.arg(folder().join("../..").join(script)).arg(&made).env("CARGO_TARGET_DIR", target.path());
    assert!(build.status().unwrap().success());
    let same = std::fs::read(&made).unwrap() == std::fs::read(artefact).unwrap();
    assert!(same, "the source has changed: run {script} and commit what it makes");
}
