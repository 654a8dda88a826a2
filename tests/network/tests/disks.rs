//! Tests a node that lacks file descriptors or permissions. It must name the cause, and damage no data.

use crate::devnet::Devnet;
use crate::program::{program, wait_until};
use std::fs;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// Returns a stopped single-validator devnet with some blocks, and the validator's directory.
fn lone() -> (Devnet, PathBuf) {
    let mut devnet = Devnet::start(1);
    let chain = devnet.chain();
    let mut wallets = devnet.wallets();
    let receiver = wallets[1].address();
    chain.transfer(0, &mut wallets[0], receiver, 1);
    devnet.stop();
    let home = devnet.home(0);
    (devnet, home)
}

/// Starts a node through the wrapper command `before`. Returns its output if it exits, or `None` once it
/// serves requests.
fn try_start(devnet: &Devnet, home: &Path, before: &[&str]) -> Option<String> {
    let log = home.join("refused.log");
    let mut command = Command::new(before[0]);
    command.args(&before[1..]).arg(program()).arg("node").arg("--home").arg(home);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(fs::File::create(&log).unwrap());
    let mut child: Child = command.spawn().unwrap();
    let chain = devnet.chain();
    let mut ended = None;
    wait_until("the node serves or ends", || {
        ended = child.try_wait().unwrap();
        ended.is_some() || chain.nodes[0].status().is_ok()
    });
    let _ = child.kill();
    child.wait().unwrap();
    let said = fs::read_to_string(log).unwrap();
    assert!(!said.contains("is being rebuilt"), "{before:?}: {said}");
    ended.map(|status| {
        assert!(!status.success());
        said
    })
}

#[test]
fn a_node_that_may_open_too_few_files_says_so_and_damages_nothing() {
    let (devnet, home) = lone();
    let mut refused = 0;
    for files in (14..60).step_by(3) {
        let limit = format!("ulimit -n {files}; exec \"$0\" \"$@\"");
        if let Some(said) = try_start(&devnet, &home, &["sh", "-c", &limit]) {
            assert!(said.contains("Too many open files"), "{files}: {said}");
            refused += 1;
        }
    }
    assert!(refused > 0, "all of them are enough");
    assert_eq!(try_start(&devnet, &home, &["env"]), None);
}

/// Checks that a node does not treat files as damaged that it cannot use because a tool ran as another user.
#[test]
#[ignore = "needs root, to run the node as another user"]
fn a_store_of_another_user_is_not_taken_for_damaged() {
    const NOBODY: u32 = 65_534;
    let as_nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];
    let may = Command::new(as_nobody[0]).args(&as_nobody[1..]).arg(program()).arg("--version").output();
    assert!(may.is_ok_and(|done| done.status.success()), "skipped: cannot run the node as another user");
    let (devnet, home) = lone();
    let mut folders = vec![devnet.dir()];
    while let Some(folder) = folders.pop() {
        chown(&folder, Some(NOBODY), Some(NOBODY)).unwrap();
        for entry in fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path()) {
            if entry.is_dir() {
                folders.push(entry)
            } else {
                chown(&entry, Some(NOBODY), Some(NOBODY)).unwrap()
            }
        }
    }
    fs::set_permissions(devnet.dir().parent().unwrap(), fs::Permissions::from_mode(0o755)).unwrap();
    let state = home.join("data/state");
    for name in ["applied", "sled/db", "sled", ""] {
        let path = state.join(name);
        let before = fs::metadata(&path).unwrap().permissions();
        chown(&path, Some(0), Some(0)).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o700)).unwrap();
        let said = try_start(&devnet, &home, &as_nobody).unwrap();
        assert!(
            said.contains("Permission denied") && said.contains("check that the node's user"),
            "{name}: {said}"
        );
        chown(&path, Some(NOBODY), Some(NOBODY)).unwrap();
        fs::set_permissions(&path, before).unwrap();
    }
    assert_eq!(try_start(&devnet, &home, &as_nobody), None);
}
