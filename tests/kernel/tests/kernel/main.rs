//! Each test runs itself under the simulated kernel, where it checks what an ordinary program observes.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, clippy::panic)]

mod disks;
mod network;
mod threads;

use quorate_kernel::control::{Request, on_host, request};
use quorate_kernel::testing::{is_simulated, run_test};
use std::net::Ipv4Addr;
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// Runs the calling test under the kernel twice with one seed, which must give one execution.
fn simulated(test: impl FnOnce()) {
    if is_simulated() { test() } else { assert_eq!(execution(1), execution(1)) }
}

fn execution(seed: u64) -> String {
    run_test(Path::new(env!("CARGO_BIN_EXE_simulated")), seed, &[])
}

/// Creates a host with the address 127.1.0.`number`.
fn create(host: &str, number: u8) {
    change(host, Request::Create { address: Ipv4Addr::new(127, 1, 0, number), cores: 3 });
}

fn change(host: &str, change: Request) {
    request(host, &change).unwrap();
}

/// Starts a shell script on a host, in the root of its disk.
fn start(host: &str, script: &str) -> Child {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", script]).current_dir(quorate_kernel::control::disk_of(host));
    on_host(host, || shell.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()).unwrap().unwrap()
}

/// Returns all that a script prints.
fn output(script: Child) -> String {
    let output = script.wait_with_output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap().trim().to_owned()
}
