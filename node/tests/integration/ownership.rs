//! Commands that root runs in another user's node directory leave every file with that user, and other users cannot read the ledger.

use crate::interruption::{Workspace, entries, start_endless_restore};
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::PathBuf;

const USER: u32 = 54_321;

/// Returns a path and everything below it.
fn tree(path: PathBuf) -> Vec<PathBuf> {
    let inner = if path.is_dir() { entries(&path) } else { [].into() };
    inner.into_iter().flat_map(tree).chain([path]).collect()
}

#[test]
#[ignore = "needs root, to give files to another user"]
fn commands_of_root_leave_the_files_with_the_nodes_user() {
    assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
    let workspace = Workspace::new();
    fs::remove_dir_all(workspace.path("new/data")).unwrap();
    let paths = || ["v", "new"].into_iter().flat_map(|home| tree(workspace.path(home)));
    paths().for_each(|path| chown(path, Some(USER), Some(USER)).unwrap());
    let (mut killed, _input) = start_endless_restore(&workspace, "backup restore --home new");
    killed.kill().unwrap();
    killed.wait().unwrap();
    workspace.succeed(&format!("keys new --home next --name next --address {}", workspace.address()));
    let check_owners = |command: &str| {
        for path in paths() {
            let file = path.metadata().unwrap();
            assert_eq!((file.uid(), file.gid()), (USER, USER), "{command}: {}", path.display());
        }
    };
    workspace.succeed("backup restore --home new --from backup");
    check_owners("backup restore");
    workspace.run_node();
    check_owners("node");
    for command in [
        "token add wallet --read --home v",
        "token remove wallet --home v",
        "ledger import --home v --from archive",
        "ledger export --home v --to second",
        "ledger verify --home v",
        "ledger stats --home v",
        "ledger repair-index --home v",
        "validator seal --home v --out v.seal",
        "genesis succeed v.seal next/card.json --old v --out next/genesis.json",
        "genesis check next/genesis.json v.seal --old v",
    ] {
        workspace.succeed(command);
        check_owners(command);
    }
}

#[test]
#[ignore = "needs root, to give files to another user"]
fn replaced_settings_keep_their_owner_in_a_directory_of_root() {
    assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
    let workspace = Workspace::new();
    let url = format!("http://{}", workspace.address());
    for (kind, options) in
        [("token", "--read".to_owned()), ("webhook", format!("--url {url} --rpc {url} --since 0"))]
    {
        let path = workspace.path(&format!("v/{kind}s.toml"));
        for (user, mode) in [(USER, 0o600), (0, 0o640)] {
            workspace.succeed(&format!("{kind} add wallet --home v {options}"));
            chown(&path, Some(user), Some(USER)).unwrap();
            fs::set_permissions(&path, PermissionsExt::from_mode(mode)).unwrap();
            workspace.succeed(&format!("{kind} remove wallet --home v"));
            assert!(!fs::read_to_string(&path).unwrap().contains("wallet"), "{kind}");
            let file = path.metadata().unwrap();
            assert_eq!((file.uid(), file.gid(), file.mode() & 0o777), (user, USER, mode), "{kind}");
        }
    }
}

#[test]
fn only_the_owner_can_read_files_with_ledger_data() {
    let workspace = Workspace::new();
    let mode = |name: &str| workspace.path(name).metadata().unwrap().mode() & 0o777;
    // Release 0.6.0 has left this mode.
    let open =
        |name: &str| fs::set_permissions(workspace.path(name), PermissionsExt::from_mode(0o755)).unwrap();
    open("v/data");
    workspace.run_node();
    assert_eq!(mode("v/data"), 0o700);
    open("new/data");
    workspace.succeed(&format!("keys new --home next --name next --address {}", workspace.address()));
    for command in [
        "backup restore --home new --from backup",
        "ledger export --home v --to resumed --resume",
        "validator seal --home v --out v.seal",
        "genesis succeed v.seal next/card.json --old v --out next/genesis.json",
    ] {
        workspace.succeed(command);
    }
    assert_eq!(mode("new/data"), 0o700);
    for name in ["archive", "resumed", "next/genesis.state", "next/genesis.history"] {
        assert_eq!(mode(name), 0o600, "{name}");
    }
    assert_eq!(mode("next/genesis.json"), mode("next/card.json"), "both files are public");
}
