//! A chain on which a bank has paid a customer and strangers, and the tokens with which the tests read it.

use super::secrets::Secrets;
use crate::evm::EthereumWallet;
use crate::program::{succeed, wait_until};
use crate::reload::is_served;
use crate::seats::path;
use crate::version4_shell::Shell;
use crate::wallet::Wallet;
use quorate_types::contracts::{account_address, asset_address, encode_call};
use quorate_types::{AccountId, Address, AssetId, Transaction, Word};
use serde_json::{Value, json};
use std::fs;

/// The amount that the payroll pays the customer.
pub(super) const SALARY: u128 = 5_000;
const STRANGER_SALARY: u128 = 7_364_528_190_736;
const CLAIMED_SALARY: u128 = 6_451_827_390_645;
const WALLET_SALARY: u128 = 8_192_736_455_463;
const STRANGER_HOLD: u128 = 4_839_201_756_483;
const MEMO: &str = "confidential bonus";

/// A person at whom a request is aimed, with one item of each kind that a request can name.
pub(super) struct Aim {
    pub(super) account: AccountId,
    /// The id of a payment with the idempotency key `invoice`.
    pub(super) payment: String,
    pub(super) hold: String,
    /// The id of the transaction that created the hold. Its receipt has the escrow's balance.
    pub(super) holding: String,
    pub(super) committed: Transaction,
    pub(super) unsent: Transaction,
    pub(super) wallet: Address,
    /// A committed transaction of the wallet.
    pub(super) ethereum: Transaction,
}

pub(super) struct World {
    pub(super) shell: Shell,
    pub(super) url: String,
    pub(super) ethereum_url: String,
    pub(super) bank: AccountId,
    pub(super) asset: AssetId,
    pub(super) organisation: String,
    /// A stranger's account that the bank has registered for the organisation without its consent.
    pub(super) claimed: AccountId,
    pub(super) own: Aim,
    pub(super) other: Aim,
    /// The receipt of the bank's transaction that pays everybody.
    pub(super) payroll: Value,
    /// The id of the last transaction, in which the bank pays the customer through the asset's contract.
    pub(super) last: String,
    pub(super) secrets: Secrets,
    /// The token without a limit.
    pub(super) full: String,
    /// The token for the customer's account and wallet, and the one for the organisation.
    pub(super) narrow: [String; 2],
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

fn send(shell: &Shell, key: &str, line: &str) -> Value {
    shell.json(&format!("tx {line} --key @{key} --wait"))
}

fn new_key(shell: &Shell, name: &str) -> AccountId {
    text(&shell.json(&format!("keys account --out @{name}"))["address"]).parse().unwrap()
}

/// Returns the input of an ERC-20 transfer.
pub(super) fn transfer(to: Address, amount: u128) -> Vec<u8> {
    encode_call("transfer(address,uint256)", &[to.into(), Word::from(amount)], None)
}

/// Lets a person's account and wallet use the chain.
fn act(shell: &Shell, key: &str, mut wallet: EthereumWallet, asset: AssetId, held: u128) -> Aim {
    let chain = shell.0.chain();
    let bank = shell.0.manifest().accounts[0].address;
    let terms =
        format!("--to {bank} --arbiter {bank} --amount {held}EUR --asset {asset} --expires-in 30days");
    let holding = send(shell, key, &format!("create-hold {terms}"));
    let payment = send(shell, key, &format!("transfer --to {bank} --amount 20EUR --idempotency-key invoice"));
    send(shell, key, "put --data-key note --value text");
    let mut signer = Wallet::load(&shell.0.beside(key), chain.genesis.chain_id());
    signer.ask_nonce(&chain.nodes[0]);
    let committed = signer.transfer(bank, 1);
    let ethereum = wallet.sign(Some(asset_address(asset)), 300_000, &transfer(Address([9; 20]), 7));
    for transaction in [&committed, &ethereum] {
        chain.commit(0, transaction);
    }
    Aim {
        account: signer.address(),
        payment: text(&payment["id"]),
        hold: text(&holding["holds"][0]),
        holding: text(&holding["id"]),
        committed,
        unsent: signer.transfer(bank, 1),
        wallet: wallet.account().wallet_address().unwrap(),
        ethereum,
    }
}

/// Pays several accounts in one transaction. Only the customer's payments have no memo.
fn pay(shell: &Shell, asset: AssetId, salaries: &[(AccountId, u128)]) -> Value {
    let step = |(to, amount): &(AccountId, u128)| {
        let memo = if *amount > SALARY { hex::encode_prefixed(MEMO) } else { String::new() };
        json!({ "type": "transfer", "to": to, "asset": asset, "amount": amount.to_string(), "memo": memo })
    };
    fs::write(shell.0.beside("payroll"), salaries.iter().map(step).collect::<Value>().to_string()).unwrap();
    send(shell, "root", "steps @payroll --allow-unchecked-payees")
}

fn add_token(shell: &Shell, name: &str, limit: &str) -> String {
    let home = path(shell.0.home(0));
    let fixed = ["token", "add", name, "--read", "--submit", "--home", &home];
    let arguments: Vec<_> = fixed.into_iter().chain(limit.split_whitespace()).collect();
    succeed(&arguments).trim().to_owned()
}

impl World {
    pub(super) fn start() -> Self {
        let shell = Shell::start("--ethereum-port PORT");
        let manifest = shell.0.manifest();
        let bank = manifest.accounts[0].address;
        let customer = manifest.accounts[1].address;
        fs::copy(&manifest.accounts[1].key_file, shell.0.beside("customer")).unwrap();
        let [stranger, claimed, organisation] =
            ["stranger", "claimed", "organisation"].map(|name| new_key(&shell, name));
        let created =
            send(&shell, "root", "create-asset --symbol EUR --decimals 0 --supply 918273645546372819");
        let asset: AssetId = text(&created["receipt"]["events"][0]["asset"]).parse().unwrap();
        for line in [
            format!("link-address --asset {asset}"),
            format!("register-organisation --organisation {organisation} --name Bank"),
            format!("register-account --address {claimed} --organisation {organisation} --role member"),
        ] {
            send(&shell, "root", &line);
        }
        let join = format!("set-organisation --address {customer} --organisation {organisation} --key @root");
        // The first key sends the transaction, and the customer's signature is their consent.
        send(&shell, "customer", &join);
        let [own_wallet, other_wallet] = [0, 1].map(|index| EthereumWallet::funded(&shell.0, index));
        let salaries = [
            (stranger, STRANGER_SALARY),
            (customer, SALARY),
            (claimed, CLAIMED_SALARY),
            (own_wallet.account(), SALARY),
            (other_wallet.account(), WALLET_SALARY),
        ];
        let payroll = pay(&shell, asset, &salaries);
        let other = act(&shell, "stranger", other_wallet, asset, STRANGER_HOLD);
        let own = act(&shell, "customer", own_wallet, asset, 10);
        let input = hex::encode(transfer(account_address(customer), 300));
        let last = send(&shell, "root", &format!("call --to {} --input 0x{input}", asset_address(asset)));

        let balances = shell.0.chain().nodes[0].account(bank).unwrap().balances;
        let bank_balance = balances.iter().find(|balance| balance.asset == asset).unwrap().amount.0;
        let secrets = Secrets::new(
            &[stranger, claimed, other.wallet.account()],
            &[STRANGER_SALARY, CLAIMED_SALARY, WALLET_SALARY, STRANGER_HOLD, bank_balance],
            &[MEMO, &manifest.accounts[0].name],
        );
        let full = add_token(&shell, "full", "");
        let narrow = [
            add_token(
                &shell,
                "customer",
                &format!("--account {customer} --account {}", own.wallet.account()),
            ),
            add_token(&shell, "member", &format!("--organisation {organisation}")),
        ];
        let port = shell.0.base_port;
        wait_until("all tokens are in force", || !is_served(port, None) && is_served(port, Some(&narrow[1])));
        let node = &manifest.validators[0];
        Self {
            shell,
            url: node.rpc.clone(),
            ethereum_url: node.ethereum.clone().unwrap(),
            bank,
            asset,
            organisation: organisation.to_string(),
            claimed,
            own,
            other,
            payroll,
            last: text(&last["id"]),
            secrets,
            full,
            narrow,
        }
    }

    pub(super) fn payroll_id(&self) -> String {
        text(&self.payroll["id"])
    }
}
