//! A host of the simulated kernel, on which the power fails while a helper program writes to the disk.

use quorate_kernel::FILES;
use quorate_kernel::control::{Crash, Request, disk_of, on_host, request};
use quorate_kernel::testing::{is_simulated, run_test};
use quorate_tests::artifacts;
use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const HOST: &str = "machine";
const PROGRAMS: [(&str, &str); 2] = [
    ("power_loss_writer", env!("CARGO_BIN_EXE_power_loss_writer")),
    ("store_writer", env!("CARGO_BIN_EXE_store_writer")),
];

/// Selects which unsynced changes survive a power loss.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Loss {
    /// None survives.
    Drop,
    /// Each sector and each directory entry survives at random.
    Tear,
    /// All data in files survives, but no creation, removal or rename does.
    Names,
}

/// Runs the calling test under the simulated kernel, with as many seeds as `QUORATE_SEEDS` gives, or with one.
pub(crate) fn simulated(test: impl FnOnce()) {
    if is_simulated() {
        change(Request::Create { address: Ipv4Addr::new(127, 1, 0, 2), cores: 2 });
        return test();
    }
    let kernel = artifacts::profile_directory().unwrap().join("simulated");
    if !kernel.exists() {
        artifacts::build("quorate-kernel").unwrap();
    }
    let seeds: u64 = std::env::var("QUORATE_SEEDS").map_or(1, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        println!("{}", run_test(&kernel, seed, &PROGRAMS));
    }
}

pub(crate) fn change(change: Request) {
    request(HOST, &change).unwrap();
}

/// Returns the root of the host's disk.
pub(crate) fn root() -> PathBuf {
    disk_of(HOST)
}

/// Returns a command for one of the helper programs, whose output the test can read.
pub(crate) fn command(program: &str) -> Command {
    let mut command = Command::new(Path::new(FILES).join(program));
    command.stdout(Stdio::piped());
    command
}

/// Starts a program on the host.
pub(crate) fn start(command: &mut Command) -> Child {
    let_sled_close();
    on_host(HOST, || command.spawn()).unwrap().unwrap()
}

/// Makes everything durable that the test itself has written.
pub(crate) fn sync() {
    let_sled_close();
    change(Request::Sync);
}

/// Lets the threads of a database that the test has dropped release its files. It takes no real time.
fn let_sled_close() {
    std::thread::sleep(Duration::from_millis(100));
}

/// Ends the host's programs, and cuts its power.
pub(crate) fn lose_power(loss: Loss) {
    change(Request::Crash(Crash::Kill, 0));
    let crash = match loss {
        Loss::Drop => Crash::PowerLoss,
        Loss::Tear => Crash::TornPowerLoss,
        Loss::Names => {
            sync_contents(&root());
            Crash::PowerLoss
        }
    };
    change(Request::Crash(crash, 0));
}

/// Syncs all files below a directory, but no directory.
fn sync_contents(directory: &Path) {
    for path in fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            sync_contents(&path);
        } else {
            File::open(path).unwrap().sync_data().unwrap();
        }
    }
}
