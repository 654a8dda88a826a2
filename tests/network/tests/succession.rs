//! Tests disaster recovery (R49): validators are killed under load and their directories destroyed, the
//! survivors sign statements of their last blocks, and a new (successor) chain continues from those.
//!
//! `QUORATE_FIRES=20` repeats the loss of two validators 20 times, with different survivors and timings.

use crate::chain::{Chain, client};
use crate::command_checks::command_line;
use crate::devnet::Devnet;
use crate::load::Load;
use crate::nodes::Node;
use crate::program::{assert_says, fail, succeed};
use crate::seats::path;
use quorate_genesis::Genesis;
use quorate_rpc_client::types::block::CommittedView;
use quorate_types::{AccountId, Height};
use serde_json::{Value, json};
use std::fs;

fn rounds() -> std::ops::Range<usize> {
    0..std::env::var("QUORATE_FIRES").map_or(1, |text| text.parse().unwrap())
}

fn answer(arguments: &[String]) -> Value {
    serde_json::from_str(&succeed(&[arguments, &["--json".to_owned()]].concat())).unwrap()
}

/// A devnet that has ended because its validators were killed, and the validators' directories for the new
/// chain that disaster recovery starts.
struct Ashes {
    devnet: Devnet,
    told: Vec<CommittedView>,
    /// All accounts that have a balance.
    accounts: Vec<AccountId>,
}

impl Ashes {
    /// Kills all validators during payments. Those in `first` are killed before the others, which continue as
    /// far as they can.
    fn of(mut devnet: Devnet, chain: &Chain, round: usize, first: &[usize]) -> Self {
        let mut demo = devnet.wallets();
        let mut load = Load::fund(chain, &mut demo);
        let told = load.run(chain, 20 + round % 7, || {
            first.iter().for_each(|index| devnet.kill(*index));
            devnet.kill_all();
        });
        let accounts =
            load.addresses().into_iter().chain(demo.iter().map(|wallet| wallet.address())).collect();
        let ashes = Self { devnet, told, accounts };
        for index in 0..4 {
            let rpc = ashes.port(index);
            let p2p = ashes.port(index) + 1;
            succeed(&ashes.line(&format!(
                "keys new --home @new-{index} --name heir-{index} --address 127.0.0.1:{p2p}"
            )));
            let config = format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n");
            fs::write(ashes.devnet.beside(&format!("new-{index}/config.toml")), config).unwrap();
        }
        ashes
    }

    fn port(&self, index: u16) -> u16 {
        self.devnet.spare_port(2 * index)
    }

    /// Expands a command line, in which `@NAME` is a file beside the devnet and `CARDS` are the descriptor
    /// files (name, address and public keys) of the new chain's validators.
    fn line(&self, text: &str) -> Vec<String> {
        let text =
            text.replace("CARDS", "@new-0/card.json @new-1/card.json @new-2/card.json @new-3/card.json");
        command_line(&self.devnet, &text)
    }

    /// Moves the surviving validators' directories to `a` and `b` beside the devnet, and destroys the others.
    fn spare(&self, survivors: &[usize]) {
        for (index, to) in survivors.iter().zip(["a", "b"]) {
            fs::rename(self.devnet.home(*index), self.devnet.beside(to)).unwrap();
        }
        (0..4)
            .filter(|index| !survivors.contains(index))
            .for_each(|index| fs::remove_dir_all(self.devnet.home(index)).unwrap());
    }

    /// Writes a surviving validator's signed statement of its last block, from which disaster recovery starts
    /// a new chain, and returns the height of its ledger.
    fn seal(&self, home: &str) -> u64 {
        answer(&self.line(&format!("validator seal --home @{home} --out @{home}.seal")))["height"]
            .as_u64()
            .unwrap()
    }

    fn told_above(&self, height: u64) -> usize {
        self.told.iter().filter(|told| told.height.0 > height).count()
    }

    fn page(&self, path: &str) -> Result<String, ureq::Error> {
        ureq::get(format!("http://127.0.0.1:{}/explorer{path}", self.port(0)))
            .call()?
            .body_mut()
            .read_to_string()
    }

    /// Starts the new chain that disaster recovery created. Checks that it has every payment up to the old
    /// chain's last height and the full supply, and that it commits.
    fn go_on(&self) -> (Vec<Node>, u64) {
        let start = |index| {
            let home = self.devnet.beside(&format!("new-{index}"));
            for file in ["genesis.json", "genesis.state", "genesis.history"] {
                fs::copy(self.devnet.beside(file), home.join(file)).unwrap();
            }
            Node::start(&home)
        };
        let nodes = (0..4).map(start).collect();
        let genesis = Genesis::load(&self.devnet.beside("genesis.json")).unwrap();
        let last = genesis.predecessor().unwrap().height;
        let chain = Chain { genesis, nodes: (0..4).map(|index| client(self.port(index))).collect() };
        chain.wait_until_voting();
        for told in self.told.iter().filter(|told| told.height <= last) {
            let page = self.page(&format!("/transactions/{}", told.id)).unwrap();
            assert!(
                page.contains("✓ Success") && page.contains(&format!("/before/blocks/{}\"", told.height)),
                "{page}"
            );
        }
        let rows = |height| {
            self.page(&format!("/before/blocks/{height}")).unwrap().matches("✓ success").count() as u64
        };
        let nonces = self.accounts.iter().map(|account| chain.nodes[1].account(*account).unwrap().nonce.0);
        assert_eq!(
            nonces.sum::<u64>(),
            (1..=last.0).map(rows).sum::<u64>(),
            "the state has all of the history"
        );
        let supply = self.devnet.chain().demo_supply();
        assert_eq!(chain.sum_of_balances(2, &self.accounts), supply);
        let mut wallet = self.devnet.wallets().remove(0);
        wallet.ask_nonce(&chain.nodes[0]);
        let replayed = wallet.sign(wallet.body(self.accounts[0], 1));
        assert!(chain.nodes[0].broadcast_tx_commit(&replayed).is_err(), "signed for the old chain");
        wallet.chain = chain.genesis.chain_id();
        chain.wait_for_height(chain.transfer(0, &mut wallet, self.accounts[0], 1).height);
        (nodes, last.0)
    }
}

#[test]
fn r49_two_of_four_burn_and_the_successor_has_every_payment() {
    for round in rounds() {
        let devnet = Devnet::start(4);
        let chain = devnet.chain();
        let home = path(devnet.home(0));
        assert!(
            fail(&["validator", "seal", "--home", &home, "--out", &path(devnet.beside("early"))])
                .contains("stop the node")
        );
        let survivors = [[2, 3], [1, 0], [1, 2], [3, 0], [1, 3], [2, 0]][round % 6];
        let ashes = Ashes::of(devnet, &chain, round, &survivors);
        ashes.spare(&survivors);
        let ledgers = ashes.seal("a").max(ashes.seal("b"));
        succeed(&ashes.line("ledger export --home @b --to @b.archive"));
        let make = "genesis succeed @a.seal @b.seal @b.archive CARDS --old @a --out @genesis.json";
        assert!(fail(&ashes.line(&format!("{make} --liars 1"))).contains("3 must"));
        let made = answer(&ashes.line(make));
        let checked = answer(&ashes.line("genesis check @genesis.json @b.seal @a.seal @a CARDS --old @b"));
        assert_eq!((&made, &made["complete"]), (&checked, &json!(true)));
        let (mut nodes, last) = ashes.go_on();
        println!(
            "two burn: {} told, {} in neither ledger, {} blocks from seals alone, {} lost",
            ashes.told.len(),
            ashes.told_above(ledgers),
            last - ledgers,
            ashes.told_above(last)
        );
        assert_eq!(ashes.told_above(last), 0);
        if round == 0 {
            it_is_a_chain_like_any_other(&ashes, &mut nodes);
            false_files_are_refused(&ashes);
        }
    }
}

fn it_is_a_chain_like_any_other(ashes: &Ashes, nodes: &mut [Node]) {
    assert!(ashes.page("").unwrap().contains("href=\"/explorer/before\""));
    assert!(
        ashes
            .page(&format!("/search?q={}", ashes.told[0].id))
            .unwrap()
            .contains("Transaction of the previous chain")
    );
    let account = ashes.accounts[0];
    let rpc = ashes.port(0);
    fs::copy(ashes.devnet.beside("genesis.json"), ashes.devnet.beside("alone.json")).unwrap();
    succeed(
        &ashes.line(&format!("query account {account} --rpc http://127.0.0.1:{rpc} --genesis @alone.json")),
    );
    nodes[3].stop();
    succeed(&ashes.line("ledger repair-index --home @new-3"));
    succeed(&ashes.line("ledger verify --home @new-3 --execute"));
    nodes[3].start_again();
    Chain { nodes: vec![client(ashes.port(3))], ..ashes.devnet.chain() }.wait_for_height(Height(1));
    nodes[3].stop();
}

fn false_files_are_refused(ashes: &Ashes) {
    let path = |file| ashes.devnet.beside(file);
    assert!(
        fail(&ashes.line("genesis check @genesis.json @a.seal --old @a"))
            .contains("sealed_by: the document has")
    );
    assert!(
        fail(&ashes.line("genesis check @genesis.json @a.seal --old @new-3")).contains("--old must name")
    );
    let mut forged: Value = serde_json::from_slice(&fs::read(path("genesis.json")).unwrap()).unwrap();
    forged["predecessor"]["result"]["state_root"] = json!("ab".repeat(32));
    fs::write(path("forged.json"), forged.to_string()).unwrap();
    assert!(
        fail(&ashes.line("genesis check @forged.json @a.seal @b.seal --old @a"))
            .contains("result: the document has")
    );
    for file in ["new-3/genesis.state", "new-0/genesis.history"] {
        let mut bytes = fs::read(path(file)).unwrap();
        bytes[120] ^= 1;
        fs::write(path(file), bytes).unwrap();
    }
    assert!(
        fail(&ashes.line("node --home @new-3")).contains("not the state that the genesis document names")
    );
    assert!(fail(&ashes.line("genesis check @new-0/genesis.json")).contains("history is damaged"));
    assert!(matches!(ashes.page("/before/blocks/1"), Err(ureq::Error::StatusCode(503))));
    fs::rename(path("genesis.history"), path("new-0/genesis.history")).unwrap();
    assert!(ashes.page("/before/blocks/1").is_ok(), "without a restart");
}

/// Checks that when three of four validators are destroyed, the new chain's genesis document names the height above which
/// blocks may be lost (R49).
#[test]
fn r49_what_the_survivor_never_saw_is_lost_unless_another_ledger_is_left() {
    let devnet = Devnet::start(4);
    let mut chain = devnet.chain();
    devnet.kill(3);
    chain.nodes.pop();
    let ashes = Ashes::of(devnet, &chain, 0, &[]);
    // Ledgers without their vote logs count only as observers' ledgers.
    (0..3).for_each(|index| fs::remove_dir_all(ashes.devnet.home(index).join("data/journal/votes")).unwrap());
    assert!(
        fail(&ashes.line("validator seal --home @net/validator-0 --out @lost.seal"))
            .contains("could omit a committed block")
    );
    assert!(ashes.devnet.home(0).join("keys/consensus.json").exists());
    ashes.seal("net/validator-3");
    let twice = "genesis succeed @net/validator-3.seal @net/validator-3.seal CARDS --old @net/validator-3";
    let refusal = fail(&ashes.line(&format!("{twice} --out @alone.json")));
    assert_says(&refusal, &["1 of the 4 validators", "--too-few-seals"]);
    let make = format!("{twice} --too-few-seals");
    let alone = answer(&ashes.line(&format!("{make} --out @alone.json")));
    assert_eq!(alone["complete"], false);
    assert_eq!(ashes.told_above(alone["predecessor"]["height"].as_u64().unwrap()), ashes.told.len());
    succeed(
        &ashes
            .line(&format!("{make} @net/validator-0 @net/validator-1 @net/validator-2 --out @genesis.json")),
    );
    let (_nodes, last) = ashes.go_on();
    assert_eq!(ashes.told_above(last), 0);
    let report = succeed(&ashes.line("genesis check @genesis.json"));
    assert_says(&report, &[&format!("Blocks above {last} may have been")]);
    assert_says(&ashes.page("/before").unwrap(), &["Too few validators"]);
}

#[test]
fn r49_a_folder_has_the_key_or_its_seal_wherever_sealing_is_interrupted() {
    let devnet = Devnet::start(1);
    let chain = devnet.chain();
    let ashes = Ashes::of(devnet, &chain, 0, &[]);
    let path = |file: &str| ashes.devnet.beside(file);
    fs::rename(ashes.devnet.home(0), path("a")).unwrap();
    // Lay the files out as a remote signer has them.
    fs::create_dir_all(path("signer/data/journal")).unwrap();
    fs::create_dir(path("signer/keys")).unwrap();
    for part in ["keys/consensus.json", "data/journal/votes"] {
        fs::rename(path("a").join(part), path("signer").join(part)).unwrap();
    }
    assert!(fail(&ashes.line("validator seal --home @a --out @a.seal")).contains("--keys"));
    let key = path("signer/keys/consensus.json");
    let seal = |out| ashes.line(&format!("validator seal --home @a --keys @signer --out {out}"));
    assert!(fail(&seal("@a/config.toml")).contains("already exists") && key.exists());

    fs::write(key.with_extension("sealing"), "of a try before the last votes").unwrap();
    fs::hard_link(&key, path("bytes")).unwrap();
    assert!(fail(&seal("@nowhere/a.seal")).contains("its statement is stored"));
    assert!(!key.exists() && !path("signer/data/journal/votes").exists());
    assert_eq!(fs::read_to_string(path("bytes")).unwrap().trim(), "", "overwritten");
    assert_eq!(succeed(&seal("@a.seal")), succeed(&seal("@a.seal")));

    // Simulate a crash between the two renames.
    fs::rename(key.with_extension("seal"), path("a/keys/consensus.json")).unwrap();
    assert!(fail(&ashes.line("node --home @a")).contains("consensus.json"));
    succeed(&ashes.line("validator seal --home @a --out @again.seal"));
    assert_eq!(fs::read(path("again.seal")).unwrap(), fs::read(path("a.seal")).unwrap());
    assert!(
        fail(&ashes.line("genesis succeed @a.seal @a/card.json --old @a --out @genesis.json"))
            .contains("already used on the predecessor chain")
    );
    assert!(!path("genesis.state").exists());
}
