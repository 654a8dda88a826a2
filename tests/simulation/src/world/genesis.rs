//! The accounts and the genesis document.

use super::World;
use super::validators::operator;
use crate::Result;
use crate::checks::recovery::PROBE;
use crate::plan::{ARCHIVE, Settings};
use crate::workloads::payments::PAYERS;
use quorate_kernel::Random;
use quorate_kernel::control::{Request, request};
use quorate_types::AccountId;
use quorate_types::crypto::SecretKey;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;

/// The path of the genesis document.
pub const GENESIS: &str = "/tmp/genesis.json";
/// The path of the chain parameters from which the genesis document is made.
pub(super) const PARAMETERS: &str = "/tmp/parameters.json";
/// The first balance of every account.
pub const BALANCE: u128 = 1_000_000;

/// Returns the key of the account with this name.
pub fn key(name: &str) -> SecretKey {
    let mut random = Random::new(0, name);
    SecretKey::from_seed(&std::array::from_fn(|_| random.bits().to_le_bytes()[0]))
}

/// Returns the address of the account with this name.
pub fn address(name: &str) -> AccountId {
    key(name).public().into()
}

/// Returns the path of the key file of a genesis account, for the option `--key`.
pub fn key_file(name: &str) -> String {
    format!("/tmp/accounts/{name}.json")
}

/// The contents of the future genesis document.
pub struct Genesis {
    /// The chain parameters.
    pub parameters: Settings,
    /// Further options of `quorate genesis merge`, such as `--contracts`, with their values.
    pub options: BTreeMap<&'static str, String>,
    /// The roles of each account.
    accounts: BTreeMap<String, &'static str>,
    modelled: Vec<AccountId>,
}

impl Genesis {
    pub(crate) fn new(world: &World) -> Self {
        let mut parameters = world.plan.parameters.clone();
        // Releases differ in this default, and a stored plan must always describe the same chain.
        parameters.entry("max_idle_ms".to_owned()).or_insert(json!(0));
        let accounts = world.plan.validators().iter().map(|name| (operator(name), "member")).collect();
        let version = world.plan.protocol_version.map(|version| ("--protocol-version", version.to_string()));
        let mut genesis =
            Self { parameters, options: version.into_iter().collect(), accounts, modelled: Vec::new() };
        PAYERS.into_iter().chain([PROBE]).for_each(|name| genesis.add_modelled_account(name));
        genesis
    }

    /// Adds an account with roles such as `admin,member`. The reference model ignores it.
    pub fn add_account(&mut self, name: &str, roles: &'static str) {
        self.accounts.insert(name.to_owned(), roles);
    }

    /// Adds an account that the reference model follows. It may only send plain or keyed transfers of the native
    /// asset to other such accounts, and only transfer instructions may pay it.
    pub fn add_modelled_account(&mut self, name: &str) {
        self.add_account(name, "member");
        self.modelled.push(address(name));
    }

    /// Writes the key files and the genesis document, and returns the accounts of the reference model.
    pub(crate) fn write(self, world: &World) -> Result<Vec<AccountId>> {
        fs::write(PARAMETERS, json!(self.parameters).to_string())?;
        let mut line = format!("genesis merge --parameters {PARAMETERS} --out {GENESIS}");
        for name in world.plan.validators() {
            line += &format!(" {}/card.json", world.node(&name)?.home.display());
        }
        for (option, value) in &self.options {
            line += &format!(" {option} {value}");
        }
        fs::create_dir_all("/tmp/accounts")?;
        for (name, roles) in &self.accounts {
            line += &format!(" --account {}={BALANCE},{roles}", address(name));
            write_key_file(name)?;
        }
        world.node(ARCHIVE)?.run(&line)?;
        for node in world.nodes() {
            fs::copy(GENESIS, node.home.join("genesis.json"))?;
            request(&node.name, &Request::Sync)?;
        }
        Ok(self.modelled)
    }
}

fn write_key_file(name: &str) -> Result {
    let key = key(name);
    let contents = json!({ "kind": "account", "public": key.public(), "secret": hex::encode(*key.seed()) });
    let mut file = fs::File::options().write(true).create_new(true).mode(0o600).open(key_file(name))?;
    Ok(file.write_all(contents.to_string().as_bytes())?)
}
