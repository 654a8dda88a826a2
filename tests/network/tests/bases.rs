//! Tests pruning nodes: their API responses, and their recovery from a lost disk, a damaged disk and a
//! backup.

use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{DEADLINE, assert_says, fail, program, succeed, wait_for_within, wait_until};
use crate::seats::{path, secret};
use quorate_ledger::{SledStore, Store, Table};
use quorate_rpc_client::types::sync::{SyncOf, SyncView};
use quorate_types::Height;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::process::Command;

/// Node settings that prune aggressively and make a state snapshot about every eight blocks.
pub(crate) const PRUNING: &str = "retain_blocks = 1\nbase_distance_bytes = 10000\n";

impl Devnet {
    /// Stops the devnet, and appends settings to the configuration of all four validators.
    pub(crate) fn configure(&mut self, more: &str) {
        self.stop();
        for file in (0..4).map(|index| self.home(index).join("config.toml")) {
            fs::write(&file, fs::read_to_string(&file).unwrap() + more).unwrap();
        }
    }

    fn pruned() -> Self {
        // The system contracts of version 4 would make a snapshot too large for one to be due every eight blocks.
        let mut devnet = Self::start_with(program(), 4, "--protocol-version 3");
        devnet.configure(PRUNING);
        devnet.start_again();
        devnet.prune_above(Height(1), 4);
        devnet
    }

    /// Makes payments until `validators` validators have pruned all blocks up to `height`.
    fn prune_above(&self, height: Height, validators: u16) {
        (0..20).for_each(|_| self.pay());
        let is_done = |sync: SyncView| {
            sync.first_block > height
                && sync.bases.first().is_some_and(|base| base.height == sync.first_block)
        };
        wait_until("blocks are pruned", || (0..validators).all(|index| is_done(self.sync(index))));
    }

    pub(crate) fn sync(&self, index: u16) -> SyncView {
        self.node(index).ask(&SyncOf {}).unwrap()
    }

    pub(crate) fn url(&self, index: u16) -> String {
        format!("http://127.0.0.1:{}", self.base_port + 2 * index)
    }

    pub(crate) fn log(&self, index: usize) -> String {
        fs::read_to_string(self.home(index).join("node.log")).unwrap()
    }

    pub(crate) fn wait_until_caught_up(&self, index: u16) {
        let tip = self.node(0).status().unwrap().height;
        wait_until("it has caught up", || self.node(index).status().is_ok_and(|status| status.height >= tip));
    }
}

fn flip(file: &Path, at: usize) {
    let mut bytes = fs::read(file).unwrap();
    bytes[at] ^= 1;
    fs::write(file, bytes).unwrap();
}

fn printed(program: &str, arguments: &[&str]) -> Vec<u8> {
    let done = Command::new(program).args(arguments).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    done.stdout
}

#[test]
fn r56_a_node_that_prunes_says_from_where_on_it_looks() {
    let mut devnet = Devnet::pruned();
    let first = devnet.sync(0).first_block;
    let url = devnet.url(0);
    let home = path(devnet.home(0));
    let from = format!("from height {first} on");
    let page = |path: &str| {
        ureq::get(format!("{url}/{path}")).call().map(|mut page| page.body_mut().read_to_string().unwrap())
    };
    assert_says(&fail(&["query", "block", "1", "--rpc", &url]), &[&format!("heights {first} to")]);
    assert_says(&fail(&["query", "tx", &"0".repeat(64), "--rpc", &url]), &[&from]);
    for asked in ["search", "sync"] {
        assert_says(&succeed(&["query", asked, "--rpc", &url]), &[&from]);
    }
    let blocks: Value = devnet.node(0).call("blockchain", &json!({})).unwrap();
    assert_eq!((&blocks["first_block"], &blocks["next"]), (&json!(first), &Value::Null));
    for gone in ["v1/blocks/1", "v1/events?since=1", "explorer/blocks/1"] {
        assert!(matches!(page(gone), Err(ureq::Error::StatusCode(410))), "{gone}");
    }
    for shown in ["explorer/network", "explorer/transactions"] {
        assert_says(&page(shown).unwrap(), &[&from]);
    }
    let bundle = path(devnet.beside("bundle.tar.gz"));
    succeed(&["support-bundle", "--home", &home, "--rpc", &url, "--out", &bundle]);
    let bundle = String::from_utf8(printed("tar", &["-xzOf", &bundle])).unwrap();
    assert_says(
        &bundle,
        &[
            "format 9",
            "retain_blocks = 1",
            "created a state snapshot",
            "validators are voting",
            &format!("quorate_first_block {first}"),
        ],
    );
    assert!(!bundle.contains(&secret(&devnet.home(0))));
    devnet.stop();
    let archive = path(devnet.beside("archive"));
    assert_says(
        &fail(&["ledger", "export", "--home", &home, "--to", &archive, "--from", "1"]),
        &["keeps the requested data only for heights"],
    );
    assert_says(
        &succeed(&["ledger", "export", "--home", &home, "--to", &archive]),
        &[&format!("{first} to 20")],
    );
    succeed(&["ledger", "repair-index", "--home", &home]);
    assert_says(
        &succeed(&["ledger", "verify", "--home", &home, "--execute"]),
        &["up to height 20, with the certified"],
    );
    assert_says(&succeed(&["ledger", "stats", "--home", &home]), &[&from]);
}

#[test]
fn r57_a_wiped_validator_takes_the_state_and_an_archive_only_if_it_is_told() {
    let devnet = Devnet::pruned();
    devnet.kill(3);
    fs::remove_dir_all(devnet.home(3).join("data")).unwrap();
    devnet.ask(&["--restart", "3"]);
    devnet.wait_until_it_votes(3, 1);
    assert_says(&devnet.log(3), &["fetching a state snapshot", "loading a state snapshot"]);
    // Without its vote nothing is committed now. The end of epoch 0 is pruned meanwhile.
    devnet.wait_until_caught_up(2);
    devnet.kill(2);
    devnet.prune_above(devnet.sync(0).height.next(), 2);
    wait_until("all have the same", || devnet.sync(3).first_block == devnet.sync(0).first_block);
    let settings = devnet.home(2).join("config.toml");
    let genesis = path(devnet.dir().join("genesis.json"));
    succeed(&["query", "validators", "--genesis", &genesis, "--rpc", &devnet.url(3)]);
    fs::write(
        &settings,
        fs::read_to_string(&settings).unwrap().replace("retain_blocks = 1", "state_transfer = false"),
    )
    .unwrap();
    let mut archive = Node::start(&devnet.home(2));
    wait_until("it says why it stands", || {
        devnet.node(2).health().is_ok_and(|health| health.notes.concat().contains("--state-transfer"))
    });
    assert_says(&devnet.log(0), &["requested blocks that this node has pruned", "validator-2"]);
    archive.stop();
    fs::write(
        &settings,
        fs::read_to_string(&settings).unwrap().replace("transfer = false", "transfer = true"),
    )
    .unwrap();
    archive.start_again();
    devnet.wait_until_caught_up(2);
    devnet.kill(1);
    devnet.pay();
}

#[test]
fn r77_a_validator_that_lost_its_ledger_regains_the_blocks_that_it_retains() {
    let mut devnet = Devnet::start_with(program(), 4, "--protocol-version 3");
    devnet.configure("retain_blocks = 30\nbase_distance_bytes = 10000\njournal_segment_bytes = 4096\n");
    devnet.start_again();
    (0..45).for_each(|_| devnet.pay());
    let oldest = Height(devnet.sync(0).height.0 - 25);
    let transactions = devnet.node(0).block(Some(oldest)).unwrap().transactions;
    wait_until("the peers have pruned, and their snapshots are above the oldest retained block", || {
        (0..3)
            .map(|index| devnet.sync(index))
            .all(|sync| sync.first_block > Height(1) && sync.bases[0].height > oldest)
    });
    devnet.kill(3);
    for part in ["data/journal/chain", "data/state"] {
        fs::remove_dir_all(devnet.home(3).join(part)).unwrap();
    }
    let _node = Node::start(&devnet.home(3));
    wait_until("it reports the missing blocks", || {
        devnet.node(3).health().is_ok_and(|health| health.notes.concat().contains("lacks blocks below"))
    });
    // The node waits for its turn to restart.
    wait_for_within(2 * DEADLINE, "it has the retained blocks", || {
        let sync = devnet.node(3).ask(&SyncOf {}).ok()?;
        (sync.height > oldest && sync.first_block <= oldest && sync.missing_blocks.is_none()).then_some(())
    });
    assert_says(&devnet.log(3), &["loading a state snapshot", "adding the fetched earlier blocks"]);
    assert_eq!(devnet.node(3).block(Some(oldest)).unwrap().transactions, transactions);
    let id = transactions[0].id;
    assert_eq!(devnet.node(3).tx(id).unwrap(), devnet.node(0).tx(id).unwrap());
    devnet.kill(2);
    devnet.pay();
}

/// Checks that a running node repairs damage that only the background integrity check (scrub) can find,
/// because opening the ledger does not read old blocks.
#[test]
fn damage_that_the_scrub_finds_is_mended_by_the_same_process() {
    let mut devnet = Devnet::pruned();
    let first = devnet.sync(3).first_block;
    devnet.stop();
    let store = SledStore::open(&devnet.home(3).join("data/state"), 1 << 20).unwrap();
    store.set(Table::Blocks, &first.0.to_be_bytes(), None).unwrap();
    drop(store);
    let _nodes = [0, 1, 3].map(|index| Node::start(&devnet.home(index)));
    wait_until("the block is there", || devnet.node(3).block(Some(first)).is_ok());
    assert_says(&devnet.log(3), &["is missing", "restarting the node process", "loading a state snapshot"]);
    devnet.pay();
}

/// Makes sled merge two tree nodes, and removes the record that completes the merge from its log.
fn leave_a_merge_unfinished(sled: &Path) {
    /// The bytes after the checksum in the sled log record that completes a merge of tree nodes: the kind
    /// (link) and the length (one byte). The segment, the tree node and that byte follow.
    const LINK: [u8; 2] = [10, 1];
    const MERGE_IS_DONE: u8 = 3;
    const NODE_IS_MERGED: u8 = 4;
    let database = sled::Config::new().path(sled).mode(sled::Mode::HighThroughput).open().unwrap();
    let runs = database.open_tree("runs").unwrap();
    (0..60).for_each(|key| drop(runs.insert([0xfe, key], "page").unwrap()));
    let merge = (20..60).find_map(|key| {
        runs.remove([0xfe, key]).and_then(|_| database.flush()).unwrap();
        let log = fs::read(sled.join("db")).unwrap();
        let last = |what| log.windows(9).rposition(|record| record[4..6] == LINK && record[8] == what);
        Some((last(NODE_IS_MERGED)?, last(MERGE_IS_DONE)?, log))
    });
    drop((runs, database));
    let (merged, done, mut log) = merge.unwrap();
    log.copy_within(merged..merged + 9, done);
    fs::write(sled.join("db"), log).unwrap();
}

#[test]
fn a_store_in_which_sled_computes_for_ever_is_made_again_by_the_same_process() {
    let mut devnet = Devnet::start(4);
    devnet.pay();
    devnet.stop();
    leave_a_merge_unfinished(&devnet.home(3).join("data/state/sled"));
    let _nodes = [0, 1, 3].map(|index| Node::start(&devnet.home(index)));
    // The node notices the loop after ten seconds of its own CPU time, which take far longer on a busy machine.
    wait_for_within(5 * DEADLINE, "it is up", || devnet.node(3).status().ok());
    assert_says(&devnet.log(3), &["without finishing", "restarting the node process", "is being rebuilt"]);
    devnet.pay();
}

#[test]
fn r47_a_backup_of_a_running_node_has_no_key_and_brings_a_validator_back() {
    let devnet = Devnet::pruned();
    let home = path(devnet.home(3));
    let genesis = path(devnet.dir().join("genesis.json"));
    let [backup, other] = ["backup", "other"].map(|name| path(devnet.beside(name)));
    std::thread::scope(|scope| {
        let making = scope.spawn(|| succeed(&["backup", "create", "--home", &home, "--to", &backup]));
        (0..3).for_each(|_| devnet.pay());
        assert_says(&making.join().unwrap(), &["at height"]);
    });
    let plain = printed("gzip", &["-dc", &backup]);
    let key = secret(&devnet.home(3));
    assert!(!hex::encode(&plain).contains(&key) && !String::from_utf8_lossy(&plain).contains(&key));
    let verify = ["backup", "verify", "--from", &other, "--genesis", &genesis];
    for at in (0..plain.len()).step_by(plain.len() / 12).chain([43]) {
        fs::write(&other, &plain).unwrap();
        flip(Path::new(&other), at);
        assert_says(
            &fail(&verify),
            &[if at == 43 { "which exceeds the limit" } else { "Nothing was restored" }],
        );
        fs::write(&other, &plain[..at]).unwrap();
        assert_says(&fail(&verify), &["Nothing was restored"]);
    }
    fs::write(&other, &plain).unwrap();
    assert_says(&succeed(&verify), &["valid: the backup"]);
    for (epoch, says) in [(0, "differs from the trusted checkpoint"), (1, "cannot confirm it")] {
        assert_says(
            &fail(&[&verify[..], &["--trust", &format!("{epoch}:{}", "0".repeat(64))]].concat()),
            &[says],
        );
    }
    let restore = ["backup", "restore", "--from", &backup, "--home", &home];
    assert_says(&fail(&restore), &["already contains a ledger"]);
    devnet.kill(3);
    fs::remove_dir_all(devnet.home(3).join("data")).unwrap();
    assert_says(&succeed(&restore), &["quorate validator renew"]);
    assert_says(&fail(&["node", "--home", &home]), &["renew"]);
    succeed(&devnet.change(0, &["renew", "--home", &home]));
    let _node = Node::start(&devnet.home(3));
    devnet.wait_until_it_votes(3, 1);
    devnet.kill(1);
    devnet.pay();
}
