//! Tests a validator whose keys are in a remote signer, with two nodes that both use that signer.

use crate::command_checks::Background;
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::succeed;
use crate::program::wait_for;
use crate::reload::wait_for_log;
use quorate_genesis::HotKeys;

/// Checks that two nodes with one signer never double-sign (R47). Validator 2 is down throughout, so each
/// payment needs the signer's signature.
#[test]
fn r47_two_nodes_with_one_signer_sign_nothing_twice() {
    let devnet = Devnet::start(4);
    devnet.pay();
    devnet.kill(2);
    devnet.kill(3);
    let keys = devnet.home(3);
    let socket = devnet.beside("signer.sock");
    let [one, other] = [("one", 3), ("other", 4)].map(|(name, ports)| {
        devnet.furnish(&devnet.beside(name), ports, &format!("signer = {socket:?}"));
        devnet.beside(name)
    });
    let first = Node::start(&one);
    wait_for_log(&one, "start `quorate signer`");
    let start_signer = || Background::start(&devnet, "signer --home @net/validator-3 --listen @signer.sock");
    let signer = start_signer();
    devnet.pay();
    let _second = Node::start(&other);
    wait_for_log(&other, "serves another node");
    devnet.pay();

    // The second node continues from the votes that the first has signed.
    drop(first);
    devnet.pay();
    drop(signer);
    wait_for_log(&other, "the node has paused");
    let signer = start_signer();
    devnet.pay();

    let old = HotKeys::all(&keys).unwrap()[0].consensus().public();
    succeed(&devnet.change(0, &["renew", "--home", keys.to_str().unwrap()]));
    devnet.pay();
    devnet.wait_until_it_votes(4, 1);
    assert!(HotKeys::all(&keys).unwrap().iter().all(|keys| keys.consensus().public() != old));
    assert!(!other.join("keys").exists());
    let log = signer.output();
    assert!(log.contains("a node connected") && !log.contains("may be compromised"), "{log}");
    assert!(
        (0..2).all(|index| !devnet.home(index).join("data/evidence").exists()),
        "it has contradicted itself"
    );
}

#[test]
fn a_standby_that_takes_over_a_signer_reports_no_damage() {
    let devnet = Devnet::start(4);
    devnet.pay();
    devnet.kill(2);
    devnet.kill(3);
    let socket = devnet.beside("signer.sock");
    let start_node = |name, ports| {
        devnet.furnish(&devnet.beside(name), ports, &format!("signer = {socket:?}"));
        Node::start(&devnet.beside(name))
    };
    let _signer = Background::start(&devnet, "signer --home @net/validator-3 --listen @signer.sock");
    let first = start_node("first", 3);
    devnet.pay();

    // Without peers, the standby stays below the blocks that the signer has voted for.
    devnet.kill(0);
    devnet.kill(1);
    drop(first);
    let _standby = start_node("standby", 4);
    let health = wait_for("the standby serves clients", || devnet.node(4).health().ok());
    assert!(!health.notes.concat().contains("damaged"), "{:?}", health.notes);
}
