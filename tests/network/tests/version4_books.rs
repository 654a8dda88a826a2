//! Tests statements, lists, searches and events with forced transfers and holds. `tests/books/register.py` tests the SQL index.

use crate::chain::Chain;
use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::evm::EthereumWallet;
use crate::program::{assert_says, fail, program, succeed};
use crate::wallet::Wallet;
use quorate_rpc_client::types::block::CommittedView;
use quorate_rpc_client::types::movements::Action;
use quorate_rpc_client::types::operations::Operation;
use quorate_types::contracts::{ESCROW, account_address, asset_address, encode_call};
use quorate_types::crypto::SecretKey;
use quorate_types::state::Hold;
use quorate_types::{AccountId, AssetId, Instruction, TransactionBody, Word};
use serde::Deserialize;
use serde_json::{Value, json};
use std::fs;

const GENESIS: &str = "--genesis @net/genesis.json";
const REASON: &str = "Order 17,=1+1 \"x\"\n\u{202e}";
const PREIMAGE: Word = Word([7; 32]);
// The indexes of the wallets.
const ISSUER: usize = 0;
const PAYER: usize = 1;
const BENEFICIARY: usize = 2;
const ARBITER: usize = 3;

/// A devnet with the controlled asset BOND, of which the payer has received 100 units.
struct Register {
    devnet: Devnet,
    chain: Chain,
    wallets: Vec<Wallet>,
    asset: AssetId,
}

impl Register {
    fn start() -> Self {
        let devnet = Devnet::start_with(program(), 1, "--ethereum-port PORT");
        let mut this =
            Self { chain: devnet.chain(), wallets: devnet.wallets(), devnet, asset: AssetId::NATIVE };
        for seed in [1, 2] {
            let wallet = Wallet::new(SecretKey::from_seed(&[seed; 32]), this.chain.genesis.chain_id());
            this.send(
                ISSUER,
                &[json!({ "type": "register_account", "account": wallet.address(), "roles": ["member"] })],
            );
            this.wallets.push(wallet);
        }
        let rules = json!({ "mint": true, "burn": true, "freeze": true });
        let create = json!({ "type": "create_asset", "symbol": "BOND", "decimals": 0, "rules": rules, "supply": "1000" });
        let asset = this.send(ISSUER, &[create]).receipt.events[0].asset().unwrap();
        this.asset = asset;
        let steps = [
            json!({ "type": "link_address", "kind": "asset", "id": asset }),
            json!({ "type": "link_address", "kind": "account", "id": this.id(BENEFICIARY) }),
            json!({ "type": "link_address", "kind": "account", "id": this.id(ARBITER) }),
            json!({ "type": "control_asset", "asset": asset, "powers": ["force", "mint"] }),
            json!({ "type": "transfer", "asset": asset, "to": this.id(PAYER), "amount": "100", "memo": "" }),
        ];
        this.send(ISSUER, &steps);
        this
    }

    fn id(&self, account: usize) -> AccountId {
        self.wallets[account].address()
    }

    /// Commits a successful transaction of instructions and operations.
    fn send(&mut self, account: usize, steps: &[Value]) -> CommittedView {
        let instruction = |step| match Operation::deserialize(step).map(|operation| operation.instruction()) {
            Ok(Instruction::CallContract { address, value, input, .. }) => {
                Instruction::CallContract { address, value, input, gas: 600_000 }
            }
            _ => Instruction::deserialize(step).unwrap(),
        };
        let wallet = &mut self.wallets[account];
        wallet.ask_nonce(&self.chain.nodes[0]);
        let steps: Vec<_> = steps.iter().map(instruction).collect();
        let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, steps).unwrap();
        let committed = self.chain.commit(0, &wallet.sign(body));
        assert!(committed.receipt.error.is_none(), "{committed:?}");
        committed
    }

    /// Returns a step that takes an amount from the payer. It is a plain call, because an operation rejects control characters.
    fn forced(&self, amount: u128, reason: &str) -> Value {
        let [from, to] = [PAYER, ISSUER].map(|account| Word::from(account_address(self.id(account))));
        let function = "forcedTransfer(address,address,uint256,string)";
        let input = encode_call(function, &[from, to, amount.into()], Some(reason.as_bytes()));
        let address = asset_address(self.asset);
        json!({ "type": "call_contract", "address": address, "value": "0", "gas": 300_000, "input": hex::encode(input) })
    }

    fn hold(&mut self, amount: &str) -> Word {
        let step = json!({
            "type": "create_hold", "asset": self.asset, "amount": amount, "deadline_ms": 1_u64 << 45,
            "beneficiary": self.id(BENEFICIARY), "arbiter": self.id(ARBITER), "digest": Hold::digest_of(PREIMAGE),
        });
        let id = Operation::deserialize(&step).unwrap().hold_id(self.id(PAYER));
        self.send(PAYER, &[step]);
        id.unwrap()
    }

    fn mint_by_contract(&mut self, amount: u128) {
        let mut wallet = EthereumWallet::funded(&self.devnet, 0);
        // The contract passes its input on to the token.
        let code = format!("365f5f375f5f365f5f73{}5af1", hex::encode(asset_address(self.asset).0));
        let minter = wallet.deploy(&self.chain, &code);
        let grant = json!({
            "type": "set_delegate", "asset": self.asset, "delegate": minter.account(), "powers": ["mint"], "mint_limit": "50",
        });
        self.send(ISSUER, &[grant]);
        let input = encode_call(
            "mint(address,uint256)",
            &[account_address(self.id(PAYER)).into(), amount.into()],
            None,
        );
        self.chain.commit(0, &wallet.sign(Some(minter), 300_000, &input));
    }

    fn call(&self, method: &str, params: &Value) -> Value {
        self.chain.nodes[0].call(method, params).unwrap()
    }

    fn statement(&self, account: AccountId, options: &str) -> String {
        let line = format!("statement {account} --asset BOND {options} {}", rpc(&self.devnet, 0));
        succeed(&command_line(&self.devnet, &line))
    }

    /// Returns an account's movements, which must be the same with and without a proof.
    fn movements(&self, account: AccountId) -> Value {
        let [plain, proven] = ["", GENESIS].map(|trust| {
            serde_json::from_str::<Value>(&self.statement(account, &format!("--json {trust}"))).unwrap()["movements"].take()
        });
        assert_eq!(plain, proven);
        plain
    }

    fn list(&self, mut filters: Value) -> String {
        filters["order"] = json!("asc");
        let ascending = self.call("list_transactions", &filters)["items"].take();
        filters["order"] = json!("desc");
        let mut descending = self.call("list_transactions", &filters)["items"].take();
        descending.as_array_mut().unwrap().reverse();
        assert_eq!(ascending, descending, "{filters}");
        kinds(&ascending)
    }

    fn events(&self, query: &str) -> Value {
        self.call("poll_events", &json!({ "query": query, "since": 0 }))["notices"].take()
    }
}

/// Returns the types of the actions in a list of movements, transactions or notifications.
fn kinds(items: &Value) -> String {
    let actions = items.as_array().unwrap().iter().filter_map(|item| item["actions"].as_array()).flatten();
    actions.map(|action| action["type"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_statement_proves_forced_transfers_mints_and_holds_and_cannot_omit_one() {
    let mut register = Register::start();
    let [issuer, payer, beneficiary] = [ISSUER, PAYER, BENEFICIARY].map(|account| register.id(account));
    let orders = [REASON, "Order 18"].map(|reason| register.forced(7, reason));
    register.send(ISSUER, &orders);
    register.mint_by_contract(14);
    let refunded = register.hold("20");
    register
        .send(ARBITER, &["refund_hold", "pay_hold"].map(|kind| json!({ "type": kind, "hold": refunded })));
    let released = register.hold("30");
    register
        .send(ARBITER, &["release_hold", "pay_hold"].map(|kind| json!({ "type": kind, "hold": released })));

    let lines = register.movements(payer);
    assert_eq!(
        kinds(&lines),
        "forced_transfer forced_transfer token_minted hold_created hold_paid hold_created"
    );
    assert_eq!([1, 2].map(|line| &lines[line]["actions"][0]["reason"]), [REASON, "Order 18"]);
    assert_eq!(lines[1]["actions"][0]["by"]["account"], json!(issuer));
    assert_eq!(lines[4]["counterparty"], json!(ESCROW.account()));
    assert_eq!(lines[4]["actions"][0]["to"]["account"], json!(beneficiary));
    assert_eq!(register.movements(beneficiary)[0]["actions"][0]["from"]["account"], json!(payer));
    assert_eq!(kinds(&register.movements(ESCROW.account())), "hold_created hold_paid hold_created hold_paid");

    let text = register.statement(payer, "--proof @true.proof");
    assert_says(&text, &["forced transfer: amount 7", &format!("beneficiary {}", beneficiary.bech32m())]);
    let csv = register.statement(payer, "--format csv");
    assert_says(&csv, &[",asset,details", "Order 17,'=1+1"]);
    assert_eq!(csv.lines().count(), 10);
    assert!(![text, csv, register.statement(payer, "--json")].concat().contains('\u{202e}'));

    let saved = fs::read_to_string(register.devnet.beside("true.proof")).unwrap();
    assert!(
        !saved.contains("\"actions\"") && !saved.contains("lists_actions"),
        "the verifier derives the actions from the evidence"
    );
    let verify = |change: &dyn Fn(&mut Value)| {
        let mut changed: Value = serde_json::from_str(&saved).unwrap();
        change(&mut changed["result"]);
        fs::write(register.devnet.beside("changed.proof"), changed.to_string()).unwrap();
        command_line(&register.devnet, &format!("proof verify @changed.proof {GENESIS}"))
    };
    assert_says(&succeed(&verify(&|_| ())), &["Order 18", &beneficiary.bech32m()]);
    // Each of the last two pairs of blocks leaves the balance as it was.
    for blocks in [1..2, 2..3, 3..4, 4..5, 5..6, 1..3, 3..5] {
        let omit = |result: &mut Value| {
            drop(result["evidence"]["blocks"].as_array_mut().unwrap().drain(blocks.clone()))
        };
        assert_says(&fail(&verify(&omit)), &["omitted"]);
    }
    fail(&verify(&|result| result["movements"][0]["actions"] = lines[1]["actions"].clone()));
    let misnamed = succeed(&verify(&|result| result["evidence"]["parties"] = json!([issuer])));
    assert_says(&misnamed, &[&format!("beneficiary {}", account_address(beneficiary).checksummed())]);
}

#[test]
fn an_action_is_not_listed_under_the_asset_of_another_step() {
    let mut register = Register::start();
    let to = register.id(PAYER);
    let payment =
        json!({ "type": "transfer", "asset": AssetId::NATIVE, "to": to, "amount": "1", "memo": "" });
    register.send(ISSUER, &[register.forced(1, "Order 18"), payment]);
    for (asset, expected) in [(register.asset, "forced_transfer"), (AssetId::NATIVE, "")] {
        assert_eq!(register.list(json!({ "asset": asset, "action": "forced_transfer" })), expected);
    }
}

#[test]
fn the_parties_of_a_hold_find_it_although_their_balances_do_not_change() {
    let mut register = Register::start();
    let [issuer, payer, beneficiary, arbiter] =
        [ISSUER, PAYER, BENEFICIARY, ARBITER].map(|one| register.id(one));
    let asset = register.asset;
    let hold = register.hold("20");
    let seize = json!({
        "type": "force_transfer_from_hold", "asset": asset, "hold": hold, "to": issuer, "amount": "5", "reason": "Order 17",
    });
    register.send(ISSUER, &[seize]);
    register.send(ISSUER, &[json!({ "type": "claim_hold", "hold": hold, "preimage": PREIMAGE })]);
    register.send(ISSUER, &[register.forced(1, "Order 18")]);

    let all = "hold_created forced_transfer hold_claimed";
    for (account, expected) in [(beneficiary, all), (arbiter, "hold_created hold_claimed")] {
        assert_eq!(kinds(&register.events(&format!("account = {account}"))), expected);
        assert_eq!(kinds(&register.events(&format!("account = {account} AND asset = {asset}"))), expected);
        assert_eq!(register.list(json!({ "account": account, "asset": asset })), expected);
        assert_eq!(
            register.events(&format!("account = {account} AND asset = {}", AssetId::NATIVE)),
            json!([])
        );
        let query = format!("account = {account} AND type = hold_created");
        assert_eq!(
            register.call("tx_search", &json!({ "query": query }))["transactions"].as_array().unwrap().len(),
            1
        );
    }
    let notices = register.events(&format!("hold = {hold}"));
    assert_eq!(kinds(&notices), all);
    assert_eq!(notices[1]["actions"][0]["from"]["ethereum_address"], json!(account_address(payer)));
    assert_eq!(notices[2]["actions"][0]["preimage"], json!(PREIMAGE));
    assert_eq!(register.events(&format!("account = {arbiter} AND type = forced_transfer")), json!([]));

    let check_lists = |register: &Register| {
        assert_eq!(register.list(json!({ "hold": hold })), all);
        assert_eq!(register.list(json!({ "account": arbiter, "action": "hold_created" })), "hold_created");
        assert_eq!(register.list(json!({ "memo": "17 ORDER", "receiver": issuer })), "forced_transfer");
        assert_eq!(register.list(json!({ "memo": "order 18", "sender": payer })), "forced_transfer");
        assert_eq!(register.list(json!({ "memo": "order 19" })), "");
        register.call("list_transactions", &json!({ "hold": hold }))["items"].take()
    };
    let indexed = check_lists(&register);
    register.devnet.stop();
    let config = register.devnet.home(0).join("config.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap().replace("history = true", "history = false"))
        .unwrap();
    register.devnet.start_again();
    register.chain = register.devnet.chain();
    assert_eq!(check_lists(&register), indexed);
}

#[test]
fn a_contract_that_repeats_the_logs_of_actions_forges_none() {
    let mut register = Register::start();
    register.hold("20");
    register.send(ISSUER, &[register.forced(1, REASON)]);
    let mut wallet = EthereumWallet::funded(&register.devnet, 0);
    // The contract logs its input, which is four topics and the data.
    let forger = wallet.deploy(&register.chain, "365f5f376060356040356020355f35608036036080a4");
    for kind in ["hold_created", "forced_transfer"] {
        let query = format!("type = {kind}");
        let genuine = register.events(&query);
        let receipt = CommittedView::deserialize(&genuine[0]).unwrap().receipt;
        let log =
            receipt.events.iter().flat_map(|event| event.logs()).find(|log| log.topics.len() == 4).unwrap();
        let input: Vec<_> =
            log.topics.iter().flat_map(|topic| topic.0).chain(log.data.iter().copied()).collect();
        let forged = register.chain.commit(0, &wallet.sign(Some(forger), 100_000, &input)).receipt.events;
        let copy = &forged[0].logs()[0];
        assert_eq!((&copy.topics, &copy.data), (&log.topics, &log.data));
        assert_eq!(Action::all_of(wallet.account(), &forged), []);
        assert_eq!(register.events(&query), genuine);
    }
}
