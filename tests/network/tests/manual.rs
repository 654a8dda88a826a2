//! Runs the Rust examples of the manual, and checks that none is missing.
//!
//! Each example is copied into one of [`PROGRAMS`], between the code that it needs and assertions about its effect.

use crate::devnet::Devnet;
use crate::program::{example, in_repository};
use crate::version4_shell::{Shell, block_on};
use quorate_sdk::api::At;
use quorate_sdk::{ReadContractOptions, SendOptions, signer_from_file};
use quorate_types::Word;
use serde_json::json;
use std::error::Error;
use std::fs;
use std::path::PathBuf;

/// The source files that contain the examples. CI runs all of them.
const PROGRAMS: [&str; 5] = [
    "tests/network/tests/manual.rs",
    "node/tests/integration/manual.rs",
    // `services.rs` runs this one.
    "node/examples/key_value.rs",
    // `tests/sdk` runs these two.
    "rpc/sdk/rust/examples/first_transfer.rs",
    "rpc/sdk/rust/examples/private_record.rs",
];

/// Returns the Markdown files of the manual at or below a path.
fn pages(path: PathBuf) -> Vec<PathBuf> {
    if path.ends_with("docs/adr") || path.ends_with("docs/internals") || path.ends_with("node_modules") {
        Vec::new()
    } else if path.is_dir() {
        fs::read_dir(path).unwrap().flat_map(|entry| pages(entry.unwrap().path())).collect()
    } else {
        Vec::from_iter(path.extension().is_some_and(|extension| extension == "md").then_some(path))
    }
}

#[test]
fn every_rust_example_is_part_of_a_program_that_runs() {
    let without_spaces = |code: &str| code.split_whitespace().collect::<String>();
    let programs = PROGRAMS.map(|file| without_spaces(&fs::read_to_string(in_repository(file)).unwrap()));
    let mut examples = 0;
    for page in ["README.md", "docs"].into_iter().flat_map(|name| pages(in_repository(name).into())) {
        for block in fs::read_to_string(&page).unwrap().split("```rust").skip(1) {
            let (_attributes, rest) = block.split_once('\n').unwrap();
            let (code, _) = rest.split_once("```").unwrap();
            assert!(
                programs.iter().any(|program| program.contains(&without_spaces(code))),
                "no test runs this example of {}. Copy it into one of {PROGRAMS:?}:\n{code}",
                page.display()
            );
            examples += 1;
        }
    }
    assert!(examples > 0);
}

#[rustfmt::skip]
mod consensus_library {
    use quorate_consensus::service::Service;

    #[derive(Clone, Default)]
    struct Sum(u64);

    impl Service for Sum {
        /// Decides whether an operation may be included in a block.
        fn validate(&self, operation: &[u8]) -> bool {
            operation.len() == 1
        }

        /// Applies an operation and returns the reply.
        fn execute(&mut self, operation: &[u8]) -> Vec<u8> {
            self.0 += operation.iter().map(|byte| u64::from(*byte)).sum::<u64>();
            self.0.to_le_bytes().to_vec()
        }

        /// Returns a hash of the whole state.
        fn digest(&self) -> [u8; 32] {
            *blake3::hash(&self.0.to_le_bytes()).as_bytes()
        }
    }

    #[test]
    fn the_service_adds_up_single_bytes() {
        let mut sum = Sum::default();
        assert!(sum.validate(&[40]) && !sum.validate(&[40, 2]));
        sum.execute(&[40]);
        assert_eq!(sum.execute(&[2]), 42_u64.to_le_bytes());
        assert_ne!(sum.digest(), Sum::default().digest());
    }
}

#[rustfmt::skip]
mod blocking_client {
    use quorate_genesis::{Genesis, KeyFile, KeyKind};
    use quorate_rpc_client::types::state::Account;
    use quorate_rpc_client::{Client, VerifyingClient};
    use quorate_types::{AccountId, Amount, AssetId, Instruction, Transaction, TransactionBody};
    use std::path::Path;

    fn pay(url: &str, key_file: &Path, genesis: &Path, to: AccountId) -> Result<(), Box<dyn std::error::Error>> {
        let node = Client::new(url)?;
        let key = KeyFile::load(key_file, KeyKind::Account)?;
        let sender = AccountId::from(key.public());
        let chain = node.status()?.chain_id;
        let nonce = node.account(sender)?.nonce;

        let memo = Default::default();
        let transfer = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo };
        let body = TransactionBody::new(chain, sender, nonce, vec![transfer])?;
        let transaction = Transaction::sign(body, chain, &[key.secret()])?;

        let committed = node.broadcast_tx_commit(&transaction)?;
        println!("height {}: {:?}", committed.height, committed.receipt.status);

        let mut node = VerifyingClient::new(node, Genesis::load(genesis)?.to_light_client());
        let account = node.state(Account::new(to))?;
        // The value is `None` if the account is proven not to exist.
        println!("at height {}: {:?}", account.height, account.value);
        Ok(())
    }

    #[test]
    fn the_payment_arrives() {
        let devnet = super::Devnet::start(1);
        let chain = devnet.chain();
        let accounts = devnet.manifest().accounts;
        let to = accounts[1].address;
        let before = chain.sum_of_balances(0, &[to]);
        pay(&devnet.url(0), &accounts[0].key_file, &devnet.dir().join("genesis.json"), to).unwrap();
        assert_eq!(chain.sum_of_balances(0, &[to]), before + 5);
    }
}

#[test]
fn the_sdk_calls_a_service_and_uses_contracts() {
    let shell = Shell::start_with(&example("key_value"), 1, "");
    // The examples use relative paths. No other test with a devnet runs in this process meanwhile.
    let original = std::env::current_dir().unwrap();
    std::env::set_current_dir(shell.0.beside("")).unwrap();
    let result = block_on(use_the_sdk(&shell));
    std::env::set_current_dir(original).unwrap();
    result.unwrap();
    shell.shows(
        "proof verify @amount.proof --genesis @genesis --layout @layout.json",
        &["deals[3].amount", "44"],
    );
}

#[rustfmt::skip]
async fn use_the_sdk(shell: &Shell) -> Result<(), Box<dyn Error>> {
    let client = shell.sdk().build()?;
    let me = client.account(signer_from_file("root")?);

    let previous = me.call_service("put colour green", SendOptions::default()).await?;
    assert_eq!(client.query_service("get colour").await?, b"green");
    assert_eq!(previous, b"");

    fs::copy(in_repository("tests/sdk/contracts/Vault.json"), "Vault.json")?;
    let artifact = quorate_sdk::abi::Artifact::parse(&std::fs::read_to_string("Vault.json")?)?;
    let (vault, _) = me.deploy(&artifact, &[json!(me.address()), json!(500)], Word::ZERO, SendOptions::default()).await?;
    let receipt = me.call(&vault, "deposit", &[json!(70)], SendOptions::default()).await?;
    let balance = client.read_contract(&vault, "balances", &[json!(me.address())], ReadContractOptions::default()).await?.value();
    assert_eq!((receipt.committed.receipt.error, balance), (None, json!("70")));

    fs::copy(in_repository("rpc/abi/tests/fixtures/Registry.json"), "layout.json")?;
    let artifact = quorate_sdk::abi::Artifact::parse(&fs::read_to_string("layout.json")?)?;
    let (registry, _) = me.deploy(&artifact, &[json!(me.address()), json!(500)], Word::ZERO, SendOptions::default()).await?;
    for amount in [11, 22, 33, 44] {
        let deal = json!([me.address(), amount, 0, 0, "memo", []]);
        me.call(&registry, "add", &[deal, json!("tag")], SendOptions::default()).await?;
    }
    let escrow = registry.address;

    let layout = quorate_sdk::abi::storage::Layout::parse(&std::fs::read_to_string("layout.json")?)?;
    let amount = client.contract_variable(escrow, Some(&layout), "deals[3].amount", At::Latest).await?;
    let proof = client.prove_variable(escrow, Some(&layout), "deals[3].amount", At::Latest).await?;
    quorate_sdk::save_proof(&proof, "amount.proof")?;
    assert_eq!(amount.value.value, "44");
    Ok(())
}
