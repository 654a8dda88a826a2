//! A network of real nodes on which organisations run vaults (stores of private data records). The command
//! `measure private-data` uses it too.

use super::member::Member;
use crate::nodes::Node;
use crate::program::{show_log, wait_for, wait_until};
use crate::wallet::Wallet;
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::ReceiptView;
use quorate_types::codec::{List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::private::{self, Terms};
use quorate_types::state::Roles;
use quorate_types::transaction::TransactionBody;
use quorate_types::{Amount, ChainId, CollectionId, Instruction, TimestampMs};
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// The number of consecutive ports of each node.
const NODE_PORTS: u16 = 5;

/// The layout of a test network: its nodes, validators and private data vaults.
pub(crate) struct Layout {
    /// The number of nodes. Those after the validators are observers.
    pub(crate) nodes: usize,
    pub(crate) validators: usize,
    /// The nodes with a vault (a store of private data records), each of a different organisation.
    pub(crate) vaults: Range<usize>,
    /// Whether the addresses that nodes publish are those of TCP relays, which the caller runs to record the
    /// traffic.
    pub(crate) relayed: bool,
    /// More lines for every node's `config.toml`.
    pub(crate) settings: String,
}

/// The ports of a node. The published ones differ from those on which it listens only if the test puts TCP
/// relays in front of the nodes.
#[derive(Clone, Copy)]
pub(crate) struct Ports {
    pub(crate) rpc: u16,
    pub(crate) p2p: u16,
    pub(crate) vault: u16,
    pub(crate) published_p2p: u16,
    pub(crate) published_vault: u16,
}

impl Layout {
    pub(crate) fn ports(&self, base_port: u16, node: usize) -> Ports {
        let rpc = base_port + NODE_PORTS * u16::try_from(node).unwrap();
        let p2p = rpc + 1;
        let vault = rpc + 2;
        let shift = if self.relayed { 2 } else { 0 };
        Ports { rpc, p2p, vault, published_p2p: p2p + shift, published_vault: vault + shift }
    }
}

/// The running network. Its processes end, and its files are deleted, when it is dropped.
pub(crate) struct Consortium {
    pub(crate) nodes: Vec<Node>,
    pub(crate) homes: Vec<PathBuf>,
    pub(crate) clients: Vec<Client>,
    pub(crate) members: Vec<Member>,
    /// A chain admin, who also holds all money.
    pub(crate) admin: Wallet,
    pub(crate) chain: ChainId,
    pub(crate) directory: tempfile::TempDir,
}

pub(crate) fn now() -> TimestampMs {
    TimestampMs(UNIX_EPOCH.elapsed().unwrap().as_secs() * 1_000)
}

/// Commits a transaction with the wallet's next nonce, and returns its receipt.
pub(crate) fn send(node: &Client, wallet: &mut Wallet, steps: Vec<Instruction>) -> ReceiptView {
    let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, steps).unwrap();
    let transaction = wallet.sign(body);
    wallet.nonce = wallet.nonce.next();
    wait_for("the transaction is committed", || match node.broadcast_tx_commit(&transaction) {
        Err(error) if error.is_transient() => None,
        committed => Some(committed.unwrap().receipt),
    })
}

/// Commits a transaction that must succeed.
#[track_caller]
pub(crate) fn commit(node: &Client, wallet: &mut Wallet, steps: Vec<Instruction>) {
    assert_eq!(send(node, wallet, steps).error, None);
}

fn write_genesis(layout: &Layout, base_port: u16, homes: &[PathBuf], admin: &SecretKey) -> ChainId {
    let card = |node: usize| {
        let address = format!("127.0.0.1:{}", layout.ports(base_port, node).published_p2p);
        member::create(&homes[node], &format!("validator-{node}"), &address, None).unwrap()
    };
    let mut account = GenesisAccount::member(admin.public().into(), Amount(1 << 80));
    account.roles = Roles::ALL;
    let cards = (0..layout.validators).map(card).collect();
    let genesis = Genesis::merge(cards, vec![account], Parameters::default(), "private", now()).unwrap();
    for home in homes {
        fs::write(home.join("genesis.json"), genesis.to_json().unwrap()).unwrap();
    }
    genesis.chain_id()
}

impl Consortium {
    /// Starts the nodes, registers the organisations with one account each, and publishes the keys and
    /// addresses of their private data vaults on the chain.
    pub(crate) fn start(program: &Path, layout: &Layout, base_port: u16) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let homes: Vec<_> =
            (0..layout.nodes).map(|node| directory.path().join(format!("node-{node}"))).collect();
        homes.iter().for_each(|home| fs::create_dir(home).unwrap());
        let admin = SecretKey::generate();
        let chain = write_genesis(layout, base_port, &homes, &admin);
        let observer = |home: &PathBuf| member::create_observer(home).unwrap().to_string();
        let observers: Vec<_> = homes[layout.validators..].iter().map(observer).collect();
        let mut members = Vec::new();
        let mut clients = Vec::new();
        for (node, home) in homes.iter().enumerate() {
            let ports = layout.ports(base_port, node);
            let mut config = format!(
                "rpc_listen = \"127.0.0.1:{}\"\np2p_listen = \"127.0.0.1:{}\"\n{}",
                ports.rpc, ports.p2p, layout.settings
            );
            if node < layout.validators {
                config += &format!("peers = {observers:?}\n");
            }
            fs::write(home.join("config.toml"), config).unwrap();
            let url = format!("http://127.0.0.1:{}", ports.rpc);
            if layout.vaults.contains(&node) {
                members.push(Member::create(
                    program,
                    home,
                    node,
                    &url,
                    chain,
                    [ports.vault, ports.published_vault],
                ));
            }
            clients.push(Client::new(&url).unwrap());
        }
        let nodes = homes.iter().map(|home| Node::start_release(program, home)).collect();
        let admin = Wallet::new(admin, chain);
        let mut network = Self { nodes, homes, clients, members, admin, chain, directory };
        let steps = network.members.iter().flat_map(Member::registration).collect();
        network.administer(steps);
        network
    }

    /// Commits a transaction of the chain admin, which must succeed.
    #[track_caller]
    pub(crate) fn administer(&mut self, steps: Vec<Instruction>) {
        commit(&self.clients[0], &mut self.admin, steps);
    }

    /// Creates a private data collection in which all given member organisations may write, and two of them
    /// must store a record or agree to erase it.
    pub(crate) fn create_collection(&mut self, name: &str, members: &[usize]) -> CollectionId {
        let mut signers: Vec<_> = members.iter().map(|index| &self.members[*index]).collect();
        signers.sort_by_key(|member| member.id());
        let membership = |member: &&Member| private::Member {
            organisation: member.id(),
            writes: true,
            since_ms: TimestampMs::ZERO,
        };
        let terms = Terms {
            name: Text::new(name).unwrap(),
            version: 1,
            members: List::new(signers.iter().map(membership).collect()).unwrap(),
            copies: 2,
            erasers: 2,
            lifetime_ms: 0,
            until_ms: TimestampMs(u64::MAX),
        };
        let collection = terms.id();
        let signatures = signers.iter().map(|member| terms.sign(self.chain, collection, &member.identity));
        let signatures = List::new(signatures.collect()).unwrap();
        self.administer(vec![Instruction::SetCollection { collection, terms, signatures }]);
        members.iter().for_each(|index| self.members[*index].wait_until_all_respond(collection));
        collection
    }

    /// Kills the node of a member organisation, and waits for its end.
    pub(crate) fn kill(&mut self, member: usize) {
        let node = &mut self.nodes[self.members[member].node];
        node.kill();
        node.wait();
    }

    /// Starts the node of a member organisation again, without waiting for it.
    pub(crate) fn restart(&mut self, member: usize) {
        self.nodes[self.members[member].node].start_again();
    }

    /// Waits until every node has the latest block of the first validator.
    pub(crate) fn wait_until_level(&self) {
        let height = wait_for("the validator responds", || self.clients[0].status().ok()).height;
        for client in &self.clients {
            wait_until("the node has caught up", || {
                client.status().is_ok_and(|status| status.height >= height)
            });
        }
    }
}

impl Drop for Consortium {
    fn drop(&mut self) {
        for home in self.homes.iter().filter(|_| std::thread::panicking()) {
            show_log(&home.join("node.log"));
        }
    }
}
