//! Runs a test under the simulated kernel (`tests/kernel`), with one host whose disk can lose power.

use quorate_kernel::DIGEST_LINE;
use quorate_kernel::control::{Crash, FIRST_HOST, Request, disk_of, on_host, request};
use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

const HOST: &str = "storage";

/// Selects which unsynced writes survive a power loss.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Loss {
    /// No unsynced write survives.
    Drop,
    /// Each unsynced sector and directory entry survives at random.
    Tear,
    /// All data written to files survives, but no unsynced creation, removal or rename does.
    Names,
}

/// Runs the calling test again under the simulated kernel, where it calls `test` with the root of the host's
/// disk. `QUORATE_POWER_SEEDS` sets the number of runs, each with another seed.
pub(crate) fn simulated(test: impl FnOnce(PathBuf)) {
    if request(FIRST_HOST, &Request::Enter).is_ok() {
        request(HOST, &Request::Create { address: Ipv4Addr::new(127, 1, 0, 2), cores: 2 }).unwrap();
        return test(disk_of(HOST));
    }
    let seeds: u64 = std::env::var("QUORATE_POWER_SEEDS").map_or(1, |seeds| seeds.parse().unwrap());
    let damage = env!("CARGO_BIN_EXE_damage");
    for seed in 0..seeds {
        let mut kernel = Command::new(damage);
        kernel.args(["kernel", "--seed", &seed.to_string(), "--file", &format!("damage={damage}")]);
        kernel.args(["--file", &format!("test={}", std::env::current_exe().unwrap().display())]);
        kernel.args(["--", "/tmp/bin/test", "--include-ignored", "--nocapture", "--test-threads=2"]);
        let output = kernel.args(["--exact", std::thread::current().name().unwrap()]).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        println!("seed {seed}: {text}");
        assert!(output.status.success() && text.contains(" 1 passed") && text.contains(DIGEST_LINE));
    }
}

/// Starts the program `damage` on the host, in the root of its disk, with a pipe as its standard output.
pub(crate) fn start(arguments: &[&str]) -> Child {
    let mut command = Command::new("/tmp/bin/damage");
    command.args(arguments).current_dir(disk_of(HOST)).stdout(Stdio::piped());
    on_host(HOST, || command.spawn()).unwrap().unwrap()
}

/// Kills the host's processes just before they change or sync the disk for the given number of times, or at
/// once for 0.
pub(crate) fn kill_at(operation: u32) {
    request(HOST, &Request::Crash(Crash::Kill, operation)).unwrap();
}

/// Makes everything on the host's disk durable.
pub(crate) fn sync_disk() {
    request(HOST, &Request::Sync).unwrap();
}

/// Cuts the host's power, and leaves on its disk what survives.
pub(crate) fn lose_power(loss: Loss) {
    let crash = match loss {
        Loss::Drop => Crash::PowerLoss,
        Loss::Tear => Crash::TornPowerLoss,
        Loss::Names => {
            sync_contents(&disk_of(HOST));
            Crash::PowerLoss
        }
    };
    request(HOST, &Request::Crash(crash, 0)).unwrap();
}

/// Syncs every file below a directory, but no directory.
fn sync_contents(directory: &Path) {
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() { sync_contents(&path) } else { File::open(path).unwrap().sync_data().unwrap() }
    }
}
