//! Tests the creation of chains with EVM contracts enabled, and the contract calls that their mempools accept
//! (C1, C6, C31, C32, C39).

use crate::chain::{Chain, client};
use crate::devnet::Devnet;
use crate::evm::{COUNTER, EthereumWallet, gas_used, metric};
use crate::nodes::Node;
use crate::program::{assert_says, fail, program, succeed, wait_until};
use crate::seats::path;
use quorate_genesis::Genesis;
use quorate_types::codec::Bytes;
use quorate_types::ids::Address;
use quorate_types::transaction::{TRANSACTION_BYTES_MAX, TransactionBody};
use quorate_types::{Amount, Height, Instruction, Nonce};
use std::fs;
use std::net::TcpListener;

#[test]
fn a_devnet_prints_its_wallets_confirms_blocks_and_keeps_its_settings() {
    let mut devnet = Devnet::start_with(program(), 1, "--ethereum-port PORT --contracts deployers");
    let chain = devnet.chain();
    let url = devnet.manifest().validators[0].ethereum.clone().unwrap();
    let first = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266  0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";
    assert_says(&devnet.output(), &[&url, "deployers, with EVM chain id 1337", first]);
    let mut wallet = EthereumWallet::funded(&devnet, 0);
    assert_eq!(chain.sum_of_balances(0, &[wallet.account()]), 10_000 * 10_u128.pow(18));
    wallet.deploy(&chain, COUNTER);
    chain.wait_for_height(chain.status(0).height.next());
    devnet.stop();
    let again = |options: &[&str]| fail(&[&["devnet", "--dir", &path(devnet.dir())], options].concat());
    assert_says(&again(&["--contracts", "open"]), &["created with --contracts deployers", "--fresh"]);
    assert_says(&again(&["--protocol-version", "2"]), &["created with --protocol-version 4"]);
    let taken = TcpListener::bind(("127.0.0.1", devnet.spare_port(0))).unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    assert_says(&again(&["--ethereum-port", &port]), &["cannot serve the Ethereum API", &port]);
}

#[test]
fn the_mempool_takes_the_largest_transaction_and_rejects_calls_that_cannot_run() {
    let devnet = Devnet::start(4);
    let chain = devnet.chain();
    let mut wallet = EthereumWallet::funded(&devnet, 3);
    let counter = Some(wallet.deploy(&chain, COUNTER));
    let rejection = |transaction| chain.nodes[0].broadcast_tx_sync(&transaction).unwrap_err().to_string();
    assert_says(&rejection(wallet.draft(counter, 21_000, &[1])), &["needs at least 21040"]);
    wallet.evm_chain_id += 1;
    assert_says(&rejection(wallet.draft(counter, 100_000, &[])), &["for the EVM chain id 1338"]);
    wallet.evm_chain_id -= 1;
    // The later transaction waits for its nonce, so it reaches the other nodes by gossip and not within a proposal.
    let first = wallet.sign(counter, 100_000, &[]);
    let sizes = TRANSACTION_BYTES_MAX - 400..TRANSACTION_BYTES_MAX;
    let mut drafts = sizes.map(|bytes| wallet.draft(counter, 1_000_000, &vec![0; bytes]));
    let largest = drafts.find(|draft| draft.bytes().len() == TRANSACTION_BYTES_MAX).unwrap();
    chain.nodes[2].broadcast_tx_sync(&largest).unwrap();
    wait_until("every mempool has it", || {
        (0..4).all(|node| metric(&chain, node, "quorate_mempool_bytes") >= 60e3)
    });
    chain.commit(3, &first);
    assert!(gas_used(&chain.commit(2, &largest)) > 600_000);
}

#[test]
fn a_genesis_document_enables_contracts_and_an_ethereum_transaction_waits_for_its_quota() {
    // The devnet only provides a directory and ports.
    let mut devnet = Devnet::start(1);
    devnet.stop();
    let home = devnet.beside("member");
    let rpc = devnet.spare_port(0);
    let p2p = format!("127.0.0.1:{}", devnet.spare_port(1));
    let genesis = home.join("genesis.json");
    succeed(&["keys", "new", "--home", &path(&home), "--name", "member", "--address", &p2p]);
    let parameters = devnet.beside("parameters.json");
    fs::write(&parameters, r#"{"account_work_max": 20000, "account_work_per_second": 1000}"#).unwrap();
    let merge = |options: &str| {
        let card = path(home.join("card.json"));
        let out = path(&genesis);
        let parameters = path(&parameters);
        let wallet = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266=5,member,deployer";
        let fixed =
            ["genesis", "merge", &card, "--out", &out, "--parameters", &parameters, "--account", wallet];
        fixed.into_iter().chain(options.split_whitespace()).map(str::to_owned).collect::<Vec<_>>()
    };
    assert_says(&fail(&merge("--protocol-version 2")), &["0xf39Fd6e5", "needs protocol version 3"]);
    assert_says(&fail(&merge("--protocol-version 5")), &["Use 1 to 4"]);
    let report = succeed(&merge("--evm-chain-id 1337"));
    assert_says(&report, &["version 4", "deployers", "1337", "0xf39Fd6e5"]);
    fs::write(
        home.join("config.toml"),
        format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"{p2p}\"\n"),
    )
    .unwrap();
    let _node = Node::start(&home);
    let chain = Chain { genesis: Genesis::load(&genesis).unwrap(), nodes: vec![client(rpc)] };
    chain.wait_until_voting();
    let mut wallet = EthereumWallet::funded(&devnet, 0);
    wallet.chain = chain.genesis.chain_id();
    let submit = |transaction| {
        chain.nodes[0].broadcast_tx_sync(&transaction).map(drop).map_err(|error| error.to_string())
    };
    assert_says(&submit(wallet.draft(None, 3_000_000, &[])).unwrap_err(), &["will never cover"]);
    // The opcode INVALID spends all gas, which is nearly the whole quota. The next transaction needs two seconds of refill.
    let spent = chain.commit(0, &wallet.sign(None, 1_600_000, &[0xfe]));
    let waiting = wallet.draft(None, 180_000, &[]);
    let other = wallet.draft(None, 60_000, &[]);
    assert_eq!(submit(waiting.clone()), Ok(()));
    assert!(submit(other).is_err(), "only a higher fee replaces a waiting transaction");
    assert_eq!(chain.commit(0, &waiting).height, Height(spent.height.0 + 1));
}

#[test]
fn a_call_that_can_no_longer_run_causes_no_suspicion_and_frees_its_nonce() {
    let devnet = Devnet::start_with(program(), 4, "--max-idle-ms 100");
    let chain = devnet.chain();
    let mut sender = devnet.wallets().remove(0);
    let own = sender.address();
    let call = Instruction::CallContract {
        address: Address([1; 20]),
        value: Amount(0),
        gas: 50_000,
        input: Bytes::default(),
    };
    let call = sender.sign(TransactionBody::new(sender.chain, own, Nonce(1), vec![call]).unwrap());
    chain.nodes[0].broadcast_tx_sync(&call).unwrap();
    wait_until("every mempool has it", || {
        (0..4).all(|node| metric(&chain, node, "quorate_mempool_gapped") > 0.0)
    });
    devnet.decide(&["--contracts", "off"]);
    let view = chain.status(0).view;
    // The call now has its account's next nonce. R38 would suspect the primary after 32 blocks and one and a half timeouts.
    let first = chain.transfer(0, &mut sender, own, 1).height;
    chain.wait_for_height(Height(first.0 + 36));
    assert_eq!(chain.status(0).view, view);
    assert!(metric(&chain, 1, "quorate_mempool_bytes") > 0.0, "the call still waits");
    chain.transfer(0, &mut sender, own, 1);
}
