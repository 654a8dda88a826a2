//! Tests recovery after `kill -9` of the primary.

use crate::chain::block;
use crate::devnet::Devnet;
use crate::program::{fail, is_alive, succeed, wait_until};
use crate::proof::Answer;
use quorate_types::ValidatorIndex;
use rustix::process::Signal;

/// Number of commits in the new view.
const COMMITS: usize = 12;

#[test]
fn a_restart_that_fails_shows_the_cause() {
    let devnet = Devnet::start(1);
    devnet.kill(0);
    std::fs::write(devnet.home(0).join("config.toml"), "misspelt_setting = 1").unwrap();
    let refused = fail(&["devnet", "--dir", devnet.dir().to_str().unwrap(), "--restart", "0"]);
    assert!(refused.contains("but has exited") && refused.contains("misspelt_setting"), "{refused}");
}

#[test]
fn a_killed_primary_is_replaced_and_catches_up() {
    let mut devnet = Devnet::start(4);
    let chain = devnet.chain();
    let mut wallets = devnet.wallets();
    let receiver = wallets[1].address();
    chain.transfer(0, &mut wallets[0], receiver, 1);
    let dir = devnet.dir().to_str().unwrap().to_owned();
    let before = chain.wait_for_agreement();
    let killed = usize::from(before.primary.0);
    let old = devnet.manifest().validators[killed].pid;
    devnet.kill(killed);
    let others: Vec<usize> = (0..4).filter(|index| *index != killed).collect();
    // No transaction is pending, so only the primary's silence reveals its failure.
    wait_until("the others have left the dead primary's view", || {
        others.iter().all(|index| chain.status(*index).view > before.view)
    });
    assert!(
        others.iter().all(|index| chain.status(*index).height <= before.height.next()),
        "one heartbeat at most"
    );
    chain.transfer(others[0], &mut wallets[0], receiver, 1);
    for number in 0..COMMITS {
        chain.transfer(others[number % 3], &mut wallets[0], receiver, 1);
    }
    assert_ne!(usize::from(chain.status(others[0]).primary.0), killed);
    let tip = chain.status(others[0]).height;

    succeed(&["devnet", "--dir", &dir, "--restart", &killed.to_string()]);
    let new = devnet.manifest().validators[killed].pid;
    assert!(new != old && is_alive(new), "devnet.json has the process {new}, before it was {old}");
    wait_until("it has caught up", || {
        chain.nodes[killed].status().is_ok_and(|status| status.height >= tip && !status.catching_up)
    });
    chain.wait_until_voting();

    // With another one stopped, nothing is committed without its vote.
    let primary = usize::from(chain.wait_for_agreement().primary.0);
    let stopped = (0..4).find(|index| ![killed, primary].contains(index)).unwrap();
    devnet.signal(stopped, Signal::STOP);
    let height = chain.transfer(killed, &mut wallets[0], receiver, 1).height;
    devnet.signal(stopped, Signal::CONT);
    chain.check_all_blocks();
    // Read its own certificate, because the stopped validator later assembles another with a late vote.
    let block: Answer = serde_json::from_value(block(&chain.nodes[killed], height.0)).unwrap();
    let voter = ValidatorIndex(u16::try_from(killed).unwrap());
    assert!(block.signers().contains(&voter), "{:?}", block.commit);

    let refused = fail(&["devnet", "--dir", &dir, "--restart", "2"]);
    assert!(refused.contains("validator-2 is running"), "{refused}");
    let refused = fail(&["devnet", "--dir", &dir, "--restart", "4"]);
    assert!(refused.contains("there is no validator 4"), "{refused}");
    devnet.stop();
    let refused = fail(&["devnet", "--dir", &dir, "--restart", "2"]);
    assert!(refused.contains("no devnet is running"), "{refused}");
}
