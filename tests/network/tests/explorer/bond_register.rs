//! A devnet of protocol version 4 with a controlled asset, and the transactions that the tests of its pages need.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, program, succeed};
use crate::wallet::Wallet;
use quorate_rpc_client::types::block::{CommittedView, Outcome};
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::submit::BroadcastTxCommit;
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{ESCROW, LinkKind, account_address, asset_address, encode_call};
use quorate_types::state::{AssetRules, Hold, Power, Powers, asset_id};
use quorate_types::{AccountId, Address, Amount, AssetId, Digest, Instruction, TransactionBody, Word};

/// A reason with markup, a line break and a character that reverses the direction of text. Only a raw call can send it.
const REASON: &str = "Order 7 </q><script>document.title='taken'</script>\n\u{202e}\"&";
/// The HTML that shows [`REASON`].
pub(super) const REASON_HTML: &str =
    r"Order 7 &lt;/q&gt;&lt;script&gt;document.title='taken'&lt;/script&gt;\n\u{202e}&quot;&amp;";
pub(super) const PREIMAGE: Word = Word([7; 32]);
const GAS: u64 = 600_000;

pub(super) struct Register {
    pub(super) devnet: Devnet,
    pub(super) root: String,
    /// The chain admin that holds the asset's office, and that pays every hold.
    pub(super) issuer: AccountId,
    /// An approved holder, who is also a delegate, the office's successor and the beneficiary of every hold.
    pub(super) investor: AccountId,
    pub(super) asset: AssetId,
}

pub(super) fn step(operation: &Operation) -> Instruction {
    let mut instruction = operation.instruction();
    if let Instruction::CallContract { gas, .. } = &mut instruction {
        *gas = GAS;
    }
    instruction
}

fn call(address: Address, input: Vec<u8>) -> Instruction {
    Instruction::CallContract { address, value: Amount(0), gas: GAS, input: Bytes::new(input).unwrap() }
}

impl Register {
    pub(super) fn start() -> Self {
        // The votes leave logs at the registry.
        let devnet = Devnet::start_with(program(), 1, "--protocol-version 3");
        let upgrade =
            "validator upgrade --home @net/validator-0 --out @own.yes --key @net/accounts/demo-1.json";
        succeed(&command_line(&devnet, &format!("{upgrade} {}", rpc(&devnet, 0))));
        let root = format!("http://127.0.0.1:{}", devnet.base_port);
        let [issuer, investor] = [0, 1].map(|index| devnet.wallets()[index].address());
        let symbol = Text::new("BOND").unwrap();
        let asset = asset_id(issuer, &symbol);
        let rules = AssetRules { mint: true, burn: true, freeze: true };
        let powers = Powers::from(vec![Power::Approve, Power::Pause, Power::Force, Power::Mint]);
        let granted = Powers::from(vec![Power::Pause, Power::Mint]);
        let register = Self { devnet, root, issuer, investor, asset };
        register.commit(vec![
            Instruction::CreateAsset {
                symbol,
                decimals: 2,
                rules,
                supply_max: None,
                supply: Amount(1_000_000),
            },
            Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) },
            step(&Operation::ControlAsset { asset, powers }),
            step(&Operation::ApproveHolder { asset, holder: investor, approved: true }),
            Instruction::Transfer { to: investor, asset, amount: Amount(5_000), memo: Bytes::default() },
            step(&Operation::SetDelegate {
                asset,
                delegate: investor,
                powers: granted,
                mint_limit: Amount(12_345),
            }),
            step(&Operation::OfferOffice { asset, to: Some(investor) }),
        ]);
        register
    }

    /// Commits a transaction, which may fail.
    pub(super) fn send(&self, wallet: &mut Wallet, steps: Vec<Instruction>) -> CommittedView {
        let node = self.devnet.node(0);
        wallet.ask_nonce(&node);
        let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, steps).unwrap();
        node.ask(&BroadcastTxCommit { tx: hex::encode(wallet.sign(body).bytes()) }).unwrap()
    }

    /// Commits a successful transaction of the issuer, and returns the path of its page.
    pub(super) fn commit(&self, steps: Vec<Instruction>) -> String {
        let committed = self.send(&mut self.devnet.wallets()[0], steps);
        assert_eq!(committed.receipt.status, Outcome::Success, "{committed:?}");
        format!("/transactions/{}", committed.id)
    }

    /// Returns the id and the instruction of a hold of 9.00 with the latest possible deadline, which no `Operation` can express.
    pub(super) fn hold(&self, salt: u128) -> (Word, Instruction) {
        let terms = [
            asset_address(self.asset).into(),
            Word::from(900),
            account_address(self.investor).into(),
            u128::from(u64::MAX).into(),
            Hold::digest_of(PREIMAGE),
            Word::ZERO,
            salt.into(),
        ];
        let input =
            encode_call("createHold(address,uint128,address,uint64,bytes32,address,bytes32)", &terms, None);
        let id = Word::keccak(&[&Word::from(account_address(self.issuer)).0[..], &input[4..]].concat());
        (id, call(ESCROW, input))
    }

    /// Returns a forced transfer to the issuer with a hostile reason, out of a hold or else from the investor.
    pub(super) fn force(&self, hold: Option<Word>, amount: u128) -> Instruction {
        let (function, source) = match hold {
            Some(hold) => ("forcedTransferFromHold(bytes32,address,uint256,string)", hold),
            None => ("forcedTransfer(address,address,uint256,string)", account_address(self.investor).into()),
        };
        let words = [source, account_address(self.issuer).into(), amount.into()];
        call(asset_address(self.asset), encode_call(function, &words, Some(REASON.as_bytes())))
    }

    /// Returns the HTTP status and the HTML of a page below `/explorer`, in which no reason may appear unescaped.
    pub(super) fn get(&self, path: &str) -> (u16, String) {
        let request = ureq::get(format!("{}/explorer{path}", self.root));
        let mut response = request.config().http_status_as_error(false).build().call().unwrap();
        let page = response.body_mut().read_to_string().unwrap();
        assert!(!page.contains("<script>") && !page.contains('\u{202e}'), "{path}: {page}");
        (response.status().as_u16(), page)
    }

    /// Checks that a page loads and contains all `parts`, and returns it.
    pub(super) fn shows(&self, path: &str, parts: &[&str]) -> String {
        let (status, page) = self.get(path);
        assert_eq!(status, 200, "{path}: {page}");
        assert_says(&page, parts);
        page
    }
}
