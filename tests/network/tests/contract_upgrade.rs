//! A running chain upgrades to protocol version 3 or 4 and enables contracts. Its contract state then goes through every procedure that
//! copies or rebuilds a ledger.

use crate::bases::PRUNING;
use crate::chain::{Chain, client};
use crate::devnet::Devnet;
use crate::evm::{COUNTER, EthereumWallet, init_code};
use crate::load::Load;
use crate::nodes::Node;
use crate::program::{assert_says, fail, program, run, succeed, text, wait_until};
use crate::seats::path;
use quorate_genesis::Genesis;
use quorate_types::codec::Bytes;
use quorate_types::ids::Address;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::Roles;
use quorate_types::transaction::TransactionBody;
use quorate_types::{AccountId, Height, Instruction};
use serde_json::{Value, json};
use std::fs;

const EVM_CHAIN_ID: u64 = 1_234_567_890;

/// Four validators that are started one by one, and a wallet.
struct Consortium {
    nodes: Vec<Node>,
    chain: Chain,
    wallet: EthereumWallet,
    devnet: Devnet,
}

#[test]
fn a_chain_of_version_2_enables_contracts_and_keeps_their_state() {
    Consortium::start().upgrade(3);
}

#[test]
fn a_chain_reaches_version_4_under_load_and_keeps_it() {
    Consortium::start().upgrade(4);
}

impl Consortium {
    fn start() -> Self {
        let mut devnet = Devnet::start_with(program(), 4, "--protocol-version 2");
        devnet.stop();
        let nodes = (0..4).map(|index| Node::start(&devnet.home(index))).collect();
        let chain = devnet.chain();
        chain.wait_until_voting();
        assert_eq!(chain.genesis.rules(), 2);
        Self { nodes, wallet: EthereumWallet::new([7; 32], &chain, EVM_CHAIN_ID), chain, devnet }
    }

    fn upgrade(mut self, version: u16) {
        let chain = self.devnet.chain();
        let mut counter = None;
        let mut load = Load::fund(&chain, &mut self.devnet.wallets());
        let payments = load.during(&chain, |wait_for_payments| {
            self.activate_contracts();
            counter = Some(self.deploy_with_the_role());
            if version == 4 {
                crate::version4::upgrade(&self.devnet);
            }
            wait_for_payments(8);
        });
        println!("{} payments were committed during the upgrade", payments.len());
        let counter = counter.unwrap();
        assert_eq!(self.wallet.count(&chain, 1, counter)[0], 1);
        chain.wait_for_agreement();
        for index in 0..4 {
            let log = self.devnet.log(index);
            assert!(!log.contains("invalid transactions") && !log.contains("failed validation"), "{log}");
        }
        self.replay_from_genesis();
        let count = self.prune_and_transfer_the_state(counter);
        self.restore_a_backup(counter);
        self.recover_from_a_disaster(counter, count + 1, version);
    }

    /// Returns the arguments of a command line. `@NAME` is a file beside the devnet, and `~INDEX` is a validator's directory.
    fn line(&self, text: &str) -> Vec<String> {
        let word = |word: &str| match word.split_at(1) {
            ("@", name) => path(self.devnet.beside(name)),
            ("~", index) => path(self.devnet.home(index.parse().unwrap())),
            _ => word.to_owned(),
        };
        text.split_whitespace().map(word).collect()
    }

    fn approve(&self, options: &str) -> Vec<String> {
        self.line(&format!(
            "validator approve --home ~0 --out @draft.yes --rpc {} {options}",
            self.devnet.url(0)
        ))
    }

    fn activate_contracts(&self) {
        let rejection = || {
            self.chain.nodes[0]
                .broadcast_tx_sync(&self.wallet.draft(None, 60_000, &[]))
                .unwrap_err()
                .to_string()
        };
        assert_says(&rejection(), &["protocol version 2"]);
        assert_says(
            &fail(&self.approve("--contracts open")),
            &["contracts need version 3", "--protocol-version 3"],
        );
        self.devnet.decide(&["--protocol-version", "3"]);
        assert_says(&rejection(), &["contracts are not enabled"]);
        assert_says(&fail(&self.approve("--contracts open")), &["add --evm-chain-id 1"]);
        let shown = text(&run(&self.approve("--contracts open --evm-chain-id 1337")));
        assert_says(&shown, &["off becomes open", "can be replayed here", "max_idle_ms to 1000"]);
        self.devnet.decide(&["--contracts", "deployers", "--evm-chain-id", &EVM_CHAIN_ID.to_string()]);
        assert_says(&fail(&self.approve("--contracts deployers")), &["nothing would change"]);
    }

    /// Commits an instruction of the chain's admin. `instruction` gets that account's id.
    fn as_admin(&self, instruction: impl FnOnce(AccountId) -> Instruction) {
        let mut admin = self.devnet.wallets().remove(0);
        admin.ask_nonce(&self.chain.nodes[0]);
        let body = TransactionBody::new(
            admin.chain,
            admin.address(),
            admin.nonce,
            vec![instruction(admin.address())],
        );
        assert_eq!(self.chain.commit(0, &admin.sign(body.unwrap())).receipt.error, None);
    }

    fn deploy_with_the_role(&mut self) -> Address {
        let mut admin = self.devnet.wallets().remove(0);
        let account = self.wallet.account();
        admin.ask_nonce(&self.chain.nodes[0]);
        self.chain.transfer(0, &mut admin, account, 1);
        // The new account's quota is still empty, so this transaction waits in the mempool (C32).
        let refused = self.chain.commit(0, &self.wallet.sign(None, 9_000_000, &init_code(COUNTER)));
        assert_eq!(refused.receipt.error, Some(ExecutionError::NotPermitted));
        self.as_admin(|_| Instruction::SetAccountRoles { account, roles: Roles::MEMBER | Roles::DEPLOYER });
        self.wallet.deploy(&self.chain, COUNTER)
    }

    /// Executes all blocks of a stopped node again, and returns its height.
    fn verify(&self, home: &str) -> u64 {
        let report = succeed(&self.line(&format!("ledger verify --execute --json --home {home}")));
        let report: Value = serde_json::from_str(&report).unwrap();
        assert_eq!((&report["whole"], &report["executed_to"]), (&json!(true), &report["height"]), "{report}");
        report["height"].as_u64().unwrap()
    }

    /// Creates a node directory with only the genesis document.
    fn empty_home(&self, name: &str) {
        fs::create_dir(self.devnet.beside(name)).unwrap();
        fs::copy(self.devnet.dir().join("genesis.json"), self.devnet.beside(name).join("genesis.json"))
            .unwrap();
    }

    fn replay_from_genesis(&mut self) {
        self.nodes.iter_mut().for_each(Node::stop);
        self.empty_home("imported");
        succeed(&self.line("ledger export --home ~0 --to @archive"));
        succeed(&self.line("ledger import --home @imported --from @archive"));
        succeed(&self.line("ledger repair-index --home ~1"));
        assert_eq!(self.verify("@imported"), self.verify("~1"));
    }

    /// Stops validator 3 while the others prune its next blocks, so that it must catch up from a state
    /// snapshot. Returns the last count of the contract `counter`.
    fn prune_and_transfer_the_state(&mut self, counter: Address) -> u64 {
        self.devnet.configure(PRUNING);
        self.nodes[..3].iter_mut().for_each(Node::start_again);
        wait_until("validator 0 is up", || self.chain.nodes[0].status().is_ok());
        let [count, _, missed] = self.wallet.count(&self.chain, 0, counter);
        // A snapshot is due when the changes since the last one are as large as the state.
        for round in 0..10 {
            let key = Bytes::new(vec![1]).unwrap();
            let value = Bytes::new(vec![round; 16_000]).unwrap();
            self.as_admin(|namespace| Instruction::PutData { namespace, key, value });
        }
        wait_until("blocks are pruned", || {
            (0..3).all(|index| self.devnet.sync(index).first_block > Height(missed))
        });
        self.nodes[3].start_again();
        self.chain.wait_for_agreement();
        assert_says(&self.devnet.log(3), &["fetching a state snapshot"]);
        // Without validator 2, a block commits only if validator 3 computes the same result from the transferred state.
        self.nodes[2].stop();
        assert_eq!(self.wallet.count(&self.chain, 3, counter)[0], count + 1);
        count + 1
    }

    fn restore_a_backup(&mut self, counter: Address) {
        let [.., height] = self.wallet.count(&self.chain, 0, counter);
        // A backup has only the blocks that are durable.
        self.nodes[0].stop();
        self.empty_home("restored");
        succeed(&self.line("backup create --home ~0 --to @backup"));
        succeed(&self.line("backup restore --home @restored --from @backup"));
        assert!(self.verify("@restored") >= height);
    }

    fn recover_from_a_disaster(&mut self, counter: Address, count: u64, version: u16) {
        self.nodes.iter_mut().for_each(Node::stop);
        let rpc = self.devnet.spare_port(0);
        let p2p = self.devnet.spare_port(1);
        let home = self.devnet.beside("heir");
        succeed(&self.line("validator seal --home ~0 --out @0.seal"));
        succeed(&self.line("validator seal --home ~3 --out @3.seal"));
        succeed(&self.line(&format!("keys new --home @heir --name heir --address 127.0.0.1:{p2p}")));
        succeed(
            &self.line("genesis succeed @0.seal @3.seal @heir/card.json --old ~0 --out @heir/genesis.json"),
        );
        fs::write(
            home.join("config.toml"),
            format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n"),
        )
        .unwrap();
        let mut heir = Node::start(&home);
        let successor =
            Chain { genesis: Genesis::load(&home.join("genesis.json")).unwrap(), nodes: vec![client(rpc)] };
        successor.wait_until_voting();
        // The EVM chain id stays (C9), and block numbers continue (C17).
        self.wallet.chain = successor.genesis.chain_id();
        let [next, number, height] = self.wallet.count(&successor, 0, counter);
        assert_eq!((next, number), (count + 1, successor.genesis.predecessor().unwrap().height.0 + height));
        assert_eq!(successor.genesis.rules(), version);
        assert_eq!(successor.nodes[0].call::<Value>("rules", &json!({})).unwrap()["version"], version);
        assert_eq!(
            successor.nodes[0].call::<Value>("registry_settings", &json!({})).unwrap()["explicit_consent"],
            version == 4
        );
        heir.stop();
        self.verify("@heir");
    }
}
