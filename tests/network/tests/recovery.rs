//! Tests `quorate supervise`, which runs a validator and performs its proactive recovery (restart and key
//! rotation), as an operator uses it. `tests/hosts/recovery.py` has the scenarios with a schedule and
//! attackers.

use crate::command_checks::Background;
use crate::devnet::Devnet;
use crate::program::{
    assert_says, command, fail, is_alive, program, send, signal_node, succeed, wait_for, wait_until,
};
use crate::reload::{add_token, is_served};
use crate::seats::{path, secret};
use quorate_genesis::{HotKeys, member};
use quorate_rpc_client::types::recovery::RecoveryOf;
use quorate_types::View;
use rustix::process::{Pid, Signal, geteuid, getsid};
use serde_json::json;
use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::Duration;

const WARNING: &str = "proactive recovery gives no protection against an intruder";

/// A `quorate supervise` process that runs validator 3.
struct Supervisor {
    child: Child,
    log: PathBuf,
    dir: String,
}

impl Supervisor {
    fn start(devnet: &Devnet, node: &Path, options: &[&str]) -> Self {
        let log = devnet.beside("supervisor.log");
        let home = path(devnet.home(3));
        let mut command = command();
        command.args([
            "supervise",
            "--every",
            "28d",
            "--key",
            &path(&devnet.manifest().accounts[1].key_file),
        ]);
        command.args(options).arg("--").arg(node).args(["node", "--home", &home]);
        let output = File::create(&log).unwrap();
        let child = command.stdout(output.try_clone().unwrap()).stderr(output).spawn().unwrap();
        let started = Self { child, log, dir: home + ".supervisor" };
        started.wait_until_it_says("started the node");
        started
    }

    fn said(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    fn wait_until_it_says(&self, words: &str) {
        wait_until(words, || self.said().contains(words));
    }

    fn ask(&self, what: &str) -> String {
        succeed(&["supervise", "--dir", &self.dir, what])
    }

    fn node(&self) -> u32 {
        self.said().rsplit_once("started the node pid=").unwrap().1.lines().next().unwrap().parse().unwrap()
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        if matches!(self.child.try_wait(), Ok(None)) {
            send(self.child.id(), Signal::TERM);
            let _ = self.child.wait();
        }
        if std::thread::panicking() {
            eprintln!("--- the supervisor:\n{}", self.said());
        }
    }
}

/// Starts a devnet and stops validator 3. Also returns the path to which that validator's identity key (its
/// operator's permanent offline key) was moved.
fn devnet() -> (Devnet, String) {
    let devnet = Devnet::start(4);
    devnet.pay();
    devnet.kill(3);
    let vault = path(devnet.beside("identity.json"));
    fs::rename(devnet.home(3).join("keys/identity.json"), &vault).unwrap();
    (devnet, vault)
}

#[test]
fn r54_a_node_that_will_not_stop_is_recovered_and_all_are_told() {
    let (devnet, vault) = devnet();
    let home = devnet.home(3);
    let old = secret(&devnet.home(3));
    // Its first process leaves another one behind, in a session of its own.
    let node = devnet.beside("quorate");
    let stray = path(devnet.beside("stray"));
    let leaves = format!("[ -e {stray} ] || {{ setsid sleep 600 & echo $! >{stray}; }}");
    fs::write(&node, format!("#!/bin/sh\n{leaves}\nexec {} \"$@\"\n", path(program()))).unwrap();
    let supervisor = Supervisor::start(&devnet, &node, &["--identity", &vault]);
    devnet.wait_until_it_votes(3, 0);
    fs::write(&node, "#!/bin/sh\nexit 1\n").unwrap();
    fs::write(home.join("config.toml"), "rpc_listen = '127.0.0.1:1'").unwrap();
    // With validator 2 down, the rotation needs the old key's vote, and the next block the new key's.
    devnet.kill(2);
    send(supervisor.node(), Signal::STOP);

    let found = [
        "did not stop",
        "the program was changed",
        "config.toml was changed",
        "key is on the node's host",
        WARNING,
    ];
    assert_says(&supervisor.ask("--now"), &found);
    assert!(!is_alive(fs::read_to_string(stray).unwrap().trim().parse().unwrap()));
    wait_until("the old keys are erased", || fs::read_dir(home.join("keys")).unwrap().count() == 2);
    assert_ne!(secret(&home), old);
    devnet.pay();

    let other = devnet.node(0);
    wait_for("another validator has heard of it", || {
        other.ask(&RecoveryOf {}).ok()?.seats.pop()?.supervised?.last
    });
    assert_says(&succeed(&["validator", "status", "--rpc", &devnet.manifest().validators[0].rpc]), &found);
    assert_says(
        &other.metrics().unwrap(),
        &["recovery_unprotected{validator=\"3\",name=\"validator-3\"} 1", WARNING],
    );
    assert_says(&supervisor.said(), &[WARNING]);
    let last = supervisor.node();
    let dir = supervisor.dir.clone();
    drop(supervisor);
    assert!(!is_alive(last));
    assert_says(&fail(&["supervise", "--dir", &dir, "--now"]), &["is not running"]);
}

/// A program that leaves a child behind at its first start as a node. The child attaches to the node with
/// ptrace, stops it when it exits, and never resumes it.
const TRACED_NODE: &str = r#"#!/usr/bin/env python3
import ctypes, os, sys, time
if sys.argv[1] == "node" and not os.path.exists("TRACER"):
    libc, node = ctypes.CDLL(None), os.getpid()
    libc.prctl(0x59616D61, ctypes.c_ulong(-1), 0, 0, 0)  # PR_SET_PTRACER_ANY
    if os.fork() == 0:
        while not os.path.exists("TRACER"):
            time.sleep(0.02)
        attached = libc.ptrace(0x4206, node, None, ctypes.c_void_p(0x40)) == 0  # PTRACE_SEIZE, PTRACE_O_TRACEEXIT
        with open("TRACER", "w") as file:
            file.write(str(os.getpid() if attached else 0))
        time.sleep(120)
        os._exit(0)
os.execv("PROGRAM", ["quorate"] + sys.argv[1:])
"#;

#[test]
#[ignore = "needs a system that lets a process trace its parent"]
fn r54_a_child_that_traces_the_node_does_not_block_the_recovery() {
    let (devnet, vault) = devnet();
    let node = devnet.beside("quorate");
    let tracer = path(devnet.beside("tracer"));
    fs::write(&node, TRACED_NODE.replace("PROGRAM", &path(program())).replace("TRACER", &tracer)).unwrap();
    let supervisor = Supervisor::start(&devnet, &node, &["--identity", &vault]);
    devnet.wait_until_it_votes(3, 0);
    fs::write(&tracer, "").unwrap();
    let tracer: u32 = wait_for("the child attaches", || fs::read_to_string(&tracer).ok()?.parse().ok());
    assert_ne!(tracer, 0, "skipped: this system forbids ptrace");
    assert_says(&supervisor.ask("--now"), &["did not stop"]);
    assert!(!is_alive(tracer));
}

#[test]
fn r54_the_node_has_its_own_session_and_changes_apply_only_once_they_are_accepted() {
    let (devnet, vault) = devnet();
    let node = devnet.beside("quorate");
    let port = devnet.base_port + 6;
    let script = format!("#!/bin/sh\nexec {} \"$@\"\n", path(program()));
    fs::write(&node, &script).unwrap();
    let supervisor = Supervisor::start(&devnet, &node, &["--identity", &vault]);
    devnet.wait_until_it_votes(3, 0);
    let pid = Pid::from_raw(supervisor.node().cast_signed());
    assert_eq!(getsid(pid).ok(), pid);

    let token = add_token(&devnet.home(3), "teller");
    let accept = |what| ["supervise", "--dir", &supervisor.dir, "--accept", what];
    for broken in ["#!/bin/sh\nexit 3\n", "#!/bin/sh\nexit 0\n", "\x7fELF, cut short"] {
        fs::write(&node, broken).unwrap();
        assert_says(&fail(&accept("program,tokens")), &["failed its trial run", "Nothing was accepted"]);
    }
    assert_eq!(fs::read_to_string(format!("{}/clean/quorate", supervisor.dir)).unwrap(), script);
    assert!(is_served(port, None));

    fs::write(&node, script + "# the next release\n").unwrap();
    assert_says(&succeed(&accept("program,tokens")), &["quorate", "tokens.toml"]);
    wait_until("the token is required", || !is_served(port, None) && is_served(port, Some(&token)));

    let unaccepted = add_token(&devnet.home(3), "unaccepted");
    let home = devnet.home(3).display().to_string();
    let remove = ["token", "remove", "teller", "--home", &home];
    assert_says(&fail(&remove), &["not revoked", "--supervisor"]);
    succeed(&[&remove[..], &["--supervisor", &supervisor.dir]].concat());
    wait_until("the token is revoked", || !is_served(port, Some(&token)));
    assert!(!is_served(port, Some(&unaccepted)));
    assert!(!succeed(&["token", "list", "--home", &home]).contains("teller"));
}

#[test]
fn a_supervisor_that_its_node_rejects_reports_the_cause_and_the_steps_at_once() {
    let (devnet, vault) = devnet();
    let record = devnet.home(3).join("data/requires-tokens");
    fs::write(&record, "").unwrap();
    let supervisor = Supervisor::start(&devnet, program(), &["--identity", &vault]);
    supervisor.wait_until_it_says("the supervisor cannot use the node's API");
    wait_until("the rejection is shown", || supervisor.ask("--show").contains("rejects its supervisor"));
    assert_says(&supervisor.ask("--show"), &["QUORATE_TOKEN", "the API is closed", "--accept config,tokens"]);

    fs::remove_file(record).unwrap();
    succeed(&["supervise", "--dir", &supervisor.dir, "--accept", "config,tokens"]);
    drop(supervisor);
    let _supervisor = Supervisor::start(&devnet, program(), &["--identity", &vault]);
    devnet.wait_until_it_votes(3, 0);
    assert!(is_served(devnet.base_port + 6, None));
}

/// Checks that a validator with an emptied directory recovers through another member's node. Its peers' keys
/// differ from those in genesis, and no peer admits it (R54).
#[test]
fn r54_a_folder_that_was_emptied_comes_back_once_the_identity_key_is_plugged_in() {
    let (devnet, vault) = devnet();
    let disk = path(devnet.beside("disk.json"));
    let via = &devnet.manifest().validators[0].rpc;
    let options = ["--identity", &disk, "--via", via];
    drop(Supervisor::start(&devnet, program(), &options));
    for index in 0..3 {
        succeed(&devnet.change(index, &["renew", "--home", &path(devnet.home(index.into()))]));
    }
    fs::remove_dir_all(devnet.home(3)).unwrap();
    fs::create_dir(devnet.home(3)).unwrap();
    let supervisor = Supervisor::start(&devnet, program(), &options);
    wait_until("it asks for the key", || supervisor.ask("--show").contains("must be plugged in"));
    fs::rename(vault, &disk).unwrap();
    supervisor.wait_until_it_says("proactive recovery is complete");
    assert_says(&supervisor.said(), &["exited twice within a minute", "Detach the identity key"]);
    assert!(!supervisor.ask("--show").contains("key is on the node's host"));
    devnet.kill(1);
    devnet.pay();
}

/// Checks that a recovery disconnects a node with the previous ticket from the signer, and creates no keys before that. The
/// identity key is behind a command.
#[test]
fn r54_a_remote_signer_gets_new_keys_and_stops_serving_the_earlier_node() {
    let (devnet, vault) = devnet();
    let [keys, copy, socket, down, identity] =
        ["signer", "copy", "signer.sock", "down", "reference.json"].map(|name| devnet.beside(name));
    let home = devnet.home(3);
    let setting = format!("signer = {socket:?}");
    fs::rename(&home, &keys).unwrap();
    devnet.furnish(&home, 3, &setting);
    fs::copy(member::card_path(&keys), member::card_path(&home)).unwrap();
    let seat = || member::load_card(&member::card_path(&keys)).unwrap().validator;
    let old = seat();
    let sign = json!([path(program()), "keys", "sign", "--identity", vault]);
    let reference = json!({ "kind": "identity", "public": old.identity, "command": sign });
    fs::write(&identity, reference.to_string()).unwrap();
    fs::set_permissions(&identity, Permissions::from_mode(0o600)).unwrap();
    let _signer = Background::start(&devnet, "signer --home @signer --listen @signer.sock");

    let line =
        format!("[ ! -e {} ] && {} supervise --signer-home {}", path(&down), path(program()), path(&keys));
    let options = ["--identity", &path(&identity), "--signer-command", &line];
    let first = Supervisor::start(&devnet, program(), &options);
    devnet.wait_until_it_votes(3, 0);
    let dir = first.dir.clone();
    drop(first);

    // A copy of the node takes over the signer, with everything that the node could read.
    devnet.furnish(&copy, 4, &setting);
    for name in ["notice.json", "signer.ticket"] {
        fs::copy(format!("{dir}/clean/{name}"), copy.join(name)).unwrap();
    }
    let copied_node = Background::start(&devnet, "node --home @copy --clean @copy");
    wait_until("the copy has connected to the signer", || devnet.node(4).status().is_ok());

    fs::write(&down, "").unwrap();
    assert_says(&fail(&["supervise", "--dir", &dir, "--now"]), &["begins when the supervisor is started"]);
    let supervisor = Supervisor::start(&devnet, program(), &options);
    supervisor.wait_until_it_says("cannot replace the node's ticket");
    assert_eq!(HotKeys::all(&keys).unwrap().len(), 1);
    fs::remove_file(&down).unwrap();
    supervisor.wait_until_it_says("proactive recovery is complete");
    wait_until("the copy is refused", || copied_node.output().contains("serves only the node"));

    let new = seat();
    let held = HotKeys::all(&keys).unwrap();
    assert!(new.consensus != old.consensus && new.network != old.network);
    assert_eq!(held.iter().map(|keys| keys.consensus().public()).collect::<Vec<_>>(), [new.consensus]);
    assert!(!home.join("keys").exists() && !supervisor.ask("--show").contains("key is on the node's host"));
    devnet.kill(2);
    devnet.pay();
}

#[test]
fn a_port_that_is_taken_costs_no_ledger() {
    let (devnet, vault) = devnet();
    let _taken = wait_for("the port is free", || {
        std::net::TcpListener::bind(("127.0.0.1", devnet.base_port + 7)).ok()
    });
    let old = secret(&devnet.home(3));
    let mut supervisor = Supervisor::start(&devnet, program(), &["--identity", &vault]);
    assert_eq!(wait_for("it gives up", || supervisor.child.try_wait().unwrap()).code(), Some(1));
    assert_says(&supervisor.said(), &["even after a restart from the clean copies"]);
    assert!(!supervisor.said().contains("recovery found a problem") && secret(&devnet.home(3)) == old);
}

/// The command prefix that runs a program as the node's user.
const AS_NODE: &str = "setpriv --reuid 54321 --regid 54321 --clear-groups";

fn runs(line: String) -> bool {
    Command::new("sh").args(["-c", &line]).status().unwrap().success()
}

#[test]
#[ignore = "needs root, to run the node as another user"]
fn r54_as_another_user_with_the_key_elsewhere_nothing_warns() {
    recover_as_another_user(&[]);
}

#[test]
#[ignore = "needs root and bubblewrap, to run the node as another user in a fresh root directory"]
fn r54_as_another_user_in_a_fresh_root_with_the_key_elsewhere_nothing_warns() {
    let has_sandbox = runs(format!("{AS_NODE} bwrap --unshare-pid --ro-bind / / --proc /proc true"));
    assert!(has_sandbox, "skipped: cannot run bwrap as another user");
    recover_as_another_user(&["--root", "/"]);
}

/// Supervises a node that runs as another user, with more options for the supervisor, and performs one
/// proactive recovery (restart and key rotation).
fn recover_as_another_user(more_options: &[&str]) {
    assert!(geteuid().is_root(), "skipped: only root can start a node as another user");
    let (devnet, vault) = devnet();
    assert!(runs(format!("chown -R 54321:54321 {}", path(devnet.home(3)))));
    for folder in devnet.dir().ancestors().take(2) {
        fs::set_permissions(folder, Permissions::from_mode(0o755)).unwrap();
    }
    devnet.furnish(&devnet.home(3), 3, "");
    let sign = format!("{} keys sign --identity {vault}", path(program()));
    let mut options = vec!["--sign-with", &sign, "--user", "54321:54321"];
    options.extend(more_options);
    let supervisor = Supervisor::start(&devnet, program(), &options);
    devnet.wait_until_it_votes(3, 0);
    assert!(runs(format!(
        "cd {}/clean && {AS_NODE} sh -c '! [ -w . -o -w .. -o -w quorate -o -w config.toml ]'",
        supervisor.dir
    )));
    assert_says(&supervisor.ask("--now"), &["found      nothing"]);
    assert!(!supervisor.said().contains(WARNING));
    devnet.wait_until_it_votes(3, 1);
}

/// Checks that a stopping primary hands over its view (R58). No transaction is pending, so no timer runs, and
/// only a handover can explain the next view.
#[test]
fn r58_a_primary_that_is_stopped_hands_its_view_over() {
    let devnet = Devnet::start(4);
    devnet.pay();
    let before = devnet.node(1).status().unwrap();
    let primary = usize::from(before.primary.0);
    let View(view) = before.view;
    devnet.signal(primary, Signal::TERM);
    wait_until("it has stopped", || !is_alive(devnet.manifest().validators[primary].pid));
    let log = fs::read_to_string(devnet.home(primary).join("node.log")).unwrap();
    assert_says(
        log.split_once("handing over to the next primary").unwrap().1,
        &[&format!("view={} ", view + 1)],
    );
}

/// Checks that a devnet's primary starts no view change of its own while the backups are slow to stop (R58).
#[test]
fn r58_a_devnet_stops_its_primary_last() {
    let mut devnet = Devnet::start(4);
    devnet.pay();
    let primary = usize::from(devnet.node(1).status().unwrap().primary.0);
    let mut backups = devnet.manifest().validators;
    backups.remove(primary);
    let signal_backups = |signal| backups.iter().for_each(|seat| signal_node(seat.pid, &seat.home, signal));
    signal_backups(Signal::STOP);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            std::thread::sleep(Duration::from_secs(1));
            signal_backups(Signal::CONT);
        });
        devnet.stop();
    });
    let log = fs::read_to_string(devnet.home(primary).join("node.log")).unwrap();
    assert!(log.contains("stopping the node") && !log.contains("handing over"), "{log}");
}

/// Checks that a primary keeps its view after a clean stop and gives it up after a crash. It is the only
/// validator, so it has no peer to hand its view to, as when all validators are stopped together (R10, R58).
#[test]
fn r10_r58_a_primary_goes_on_after_a_stop_and_gives_its_view_up_after_a_crash() {
    let mut devnet = Devnet::start(1);
    let log = devnet.home(0).join("node.log");
    let has_given_up = || fs::read_to_string(&log).unwrap().contains("the primary is giving up its view");
    devnet.pay();
    devnet.stop();
    devnet.start_again();
    devnet.pay();
    assert!(!has_given_up());
    // Repeat if a slow machine made it time out into a view without a lease.
    wait_until("it gives its view up", || {
        devnet.kill_all();
        devnet.start_again();
        devnet.pay();
        has_given_up()
    });
}
