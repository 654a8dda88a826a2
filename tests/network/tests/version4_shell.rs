//! Runs commands against a devnet, for the tests of protocol version 4.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, program, run, text, wait_for};
use quorate_sdk::{Client, ClientBuilder};
use quorate_types::Address;
use quorate_types::contracts::asset_address;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Output;
use std::sync::LazyLock;
use tokio::runtime::Runtime;

/// A devnet whose chain admin and issuer has the key file `@root`.
pub(crate) struct Shell(pub(crate) Devnet);

impl Shell {
    pub(crate) fn start(options: &str) -> Self {
        Self::start_with(program(), 1, options)
    }

    /// Starts a devnet of another program. The commands are still those of `quorate`.
    pub(crate) fn start_with(program: &Path, validators: u16, options: &str) -> Self {
        let devnet = Devnet::start_with(program, validators, options);
        fs::copy(&devnet.manifest().accounts[0].key_file, devnet.beside("root")).unwrap();
        fs::copy(devnet.dir().join("genesis.json"), devnet.beside("genesis")).unwrap();
        Self(devnet)
    }

    /// Runs a command, and repeats it while a new account's quota is empty.
    pub(crate) fn run(&self, line: &str) -> Output {
        let is_offline = line.starts_with("keys") || line.starts_with("proof verify");
        let node = if is_offline { String::new() } else { rpc(&self.0, 0) };
        let arguments = command_line(&self.0, &format!("{line} {node}"));
        wait_for("the quota has refilled", || {
            Some(run(&arguments)).filter(|output| !text(output).contains("quota_spent"))
        })
    }

    pub(crate) fn succeed(&self, line: &str) -> Output {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {}", text(&output));
        output
    }

    pub(crate) fn shows(&self, line: &str, words: &[&str]) {
        assert_says(&text(&self.succeed(line)), words);
    }

    pub(crate) fn json(&self, line: &str) -> Value {
        serde_json::from_slice(&self.succeed(&format!("{line} --json")).stdout).unwrap()
    }

    pub(crate) fn tx(&self, key: &str, line: &str) -> String {
        text(&self.succeed(&format!("tx {line} --key @{key} --wait")))
    }

    pub(crate) fn fails(&self, key: &str, line: &str, cause: &str) {
        let output = self.run(&format!("tx {line} --key @{key} --wait"));
        assert!(!output.status.success(), "{line}: {}", text(&output));
        assert_says(&text(&output), &[cause]);
    }

    /// Creates the key file `@NAME`, and registers its account.
    pub(crate) fn register(&self, name: &str, options: &str) -> String {
        let address =
            self.json(&format!("keys account --out @{name}"))["address"].as_str().unwrap().to_owned();
        self.tx("root", &format!("register-account --address {address} {options}"));
        address
    }

    pub(crate) fn hold(&self, terms: &str) -> String {
        self.json(&format!("tx create-hold {terms} --key @root --wait"))["holds"][0]
            .as_str()
            .unwrap()
            .to_owned()
    }

    pub(crate) fn token(&self, symbol: &str) -> Address {
        asset_address(self.json(&format!("query asset {symbol}"))["id"].as_str().unwrap().parse().unwrap())
    }

    pub(crate) fn sdk(&self) -> ClientBuilder {
        Client::builder([&self.0.manifest().validators[0].rpc]).genesis_file(self.0.beside("genesis"))
    }

    pub(crate) fn proves(&self, method: &str, params: &str, words: &[&str]) {
        self.succeed(&format!("proof save {method} {params} --out @proof"));
        self.shows("proof verify @proof --genesis @genesis", words);
        fs::remove_file(self.0.beside("proof")).unwrap();
    }
}

pub(crate) fn block_on<T>(future: impl Future<Output = T>) -> T {
    static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().unwrap());
    RUNTIME.block_on(Box::pin(future))
}
