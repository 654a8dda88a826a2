//! A network of an earlier release is upgraded one validator at a time, while payments continue.

use crate::devnet::Devnet;
use crate::load::Load;
use crate::nodes::Node;
use crate::program::succeed;
use crate::seats::path;
use serde_json::Value;
use std::path::PathBuf;

/// Returns the binary that `QUORATE_PREVIOUS_PROGRAM` names.
pub(crate) fn previous_program() -> PathBuf {
    let Some(Ok(program)) = std::env::var_os("QUORATE_PREVIOUS_PROGRAM").map(std::fs::canonicalize) else {
        panic!("set QUORATE_PREVIOUS_PROGRAM to the path of an earlier release's binary")
    };
    program
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so the `upgrade-*` steps of `tests/run all` run it"]
fn old_and_new_validators_commit_together_and_keep_every_block() {
    let previous = previous_program();
    let mut devnet = Devnet::start_with(&previous, 4, "");
    devnet.stop();
    let mut nodes: Vec<_> = (0..4).map(|index| Node::start_release(&previous, &devnet.home(index))).collect();
    let chain = devnet.chain();
    chain.wait_until_voting();
    assert_ne!(chain.status(0).version, env!("CARGO_PKG_VERSION"));

    // While a validator is replaced, a quorum needs all three others, so old and new releases must vote together.
    let mut wallets = devnet.wallets();
    Load::fund(&chain, &mut wallets).during(&chain, |wait_for_payments| {
        for (index, node) in nodes.iter_mut().enumerate() {
            wait_for_payments(20);
            node.stop();
            // The load's senders wait for the stopped node, so these payments go through another one.
            let receiver = wallets[1].address();
            for _ in 0..8 {
                chain.transfer((index + 1) % 4, &mut wallets[0], receiver, 1);
            }
            *node = Node::start(&devnet.home(index));
            chain.wait_until_voting();
        }
        wait_for_payments(20);
    });
    let height = chain.wait_for_agreement().height;
    chain.check_all_blocks();

    nodes.iter_mut().for_each(Node::stop);
    for index in 0..4 {
        let report =
            succeed(&["ledger", "verify", "--execute", "--json", "--home", &path(devnet.home(index))]);
        let report: Value = serde_json::from_str(&report).unwrap();
        assert!(report["whole"] == true && report["executed_to"].as_u64() >= Some(height.0), "{report}");
    }
}
