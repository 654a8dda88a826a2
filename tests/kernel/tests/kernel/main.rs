//! Each test runs itself under the simulated kernel, where it checks what an ordinary program observes.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, clippy::panic)]

mod disks;
mod network;
mod threads;

use quorate_kernel::control::{FIRST_HOST, Request, on_host, request};
use quorate_kernel::{DIGEST_LINE, UNAVAILABLE};
use std::io::Read;
use std::net::Ipv4Addr;
use std::process::{Child, Command, Stdio};

/// Runs the calling test under the kernel twice with one seed, which must give one execution.
fn simulated(test: impl FnOnce()) {
    if is_simulated() { test() } else { assert_eq!(execution("1"), execution("1")) }
}

fn is_simulated() -> bool {
    request(FIRST_HOST, &Request::Enter).is_ok()
}

fn execution(seed: &str) -> String {
    let file = format!("test={}", std::env::current_exe().unwrap().display());
    let mut kernel = Command::new(env!("CARGO_BIN_EXE_simulated"));
    kernel.args(["--seed", seed, "--file", &file, "--", "/tmp/bin/test", "--include-ignored", "--exact"]);
    let output = kernel.args([std::thread::current().name().unwrap(), "--test-threads=2"]).output().unwrap();
    let [printed, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    assert!(output.status.code() != Some(UNAVAILABLE.into()), "{errors}");
    assert!(output.status.success() && printed.contains(" 1 passed"), "{printed}{errors}");
    errors.lines().find(|line| line.starts_with(DIGEST_LINE)).unwrap().to_owned()
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_simulation_ends_with_the_process_that_started_it() {
    // The loop ends only if it is killed, or at the virtual time limit, which the kernel reports.
    let script = r#""$0" -- /bin/sh -c 'echo started; while :; do sleep 0.1; done' & wait"#;
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_simulated")]);
    let mut parent = shell.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    parent.stdout.as_mut().unwrap().read_exact(&mut [0; b"started\n".len()]).unwrap();
    parent.kill().unwrap();
    assert_eq!(output(parent), "");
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
