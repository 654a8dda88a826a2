//! Generates the keys, demo accounts, genesis document and configuration files, with the code that the
//! members of a real network use.

use crate::chain_settings::ChainSettings;
use crate::directory::DevnetDirectory;
use crate::error::DevnetError;
use crate::paths::{account_path, genesis_path, identity_path};
use crate::topology::Plan;
use crate::{private_data, wallets};
use quorate_genesis::{Genesis, GenesisAccount, GenesisError, KeyFile, KeyKind, member};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{read_text, replace, write_genesis};
use quorate_platform::memory::default_budget;
use quorate_types::Amount;
use quorate_types::codec::Text;
use quorate_types::contracts::ContractMode;
use quorate_types::state::Roles;
use std::path::Path;

/// The names of the demo accounts.
pub(crate) const ACCOUNTS: [&str; 2] = ["demo-1", "demo-2"];
/// The roles of the demo accounts. The first has all roles except `deployer`, which it gets only if the
/// contract mode requires that role.
const ROLES: [Roles; 2] = [Roles::ALL, Roles::MEMBER];
/// The initial balance of each demo account, in units of the native asset.
pub(crate) const BALANCE: Amount = Amount(1_000_000);

/// The smallest memory budget of a validator, with which its mempool has the full size.
const MEMORY_BYTES_MIN: u64 = 512 * 1024 * 1024;

/// Returns the memory budget of each validator. They share the machine, so they divide the default budget.
fn memory_bytes(plan: Plan) -> u64 {
    (default_budget() / u64::from(plan.validators.max(1))).max(MEMORY_BYTES_MIN)
}

/// Generates all keys and files that a devnet needs, and writes the completion marker last.
pub(crate) fn generate(
    directory: &DevnetDirectory,
    plan: Plan,
    settings: ChainSettings,
) -> Result<(), DevnetError> {
    let dir = &directory.absolute;
    let mut descriptors = Vec::new();
    for index in plan.indices() {
        let name = Plan::name(index);
        let home = dir.join(Plan::name(index));
        descriptors.push(member::create(&home, &name, &plan.p2p(index).to_string(), None)?);
        keep_identity(dir, index)?;
    }
    let mut accounts: Vec<_> = ACCOUNTS
        .iter()
        .zip(ROLES)
        .map(|(name, roles)| account(dir, name, roles))
        .collect::<Result<_, _>>()?;
    let ChainSettings { protocol_version, contracts, parameters } = settings;
    if let Some(contracts) = contracts {
        accounts.extend(
            wallets::all().map(|wallet| GenesisAccount::member(wallet.address.account(), wallets::BALANCE)),
        );
        if contracts.mode == ContractMode::Deployers {
            // The first demo account and the first wallet can deploy. The others show what happens without the role. The
            // wallets follow the demo accounts in the list, so a step of that length reaches the first wallet.
            for account in accounts.iter_mut().step_by(ACCOUNTS.len()).take(2) {
                account.roles = account.roles | Roles::DEPLOYER;
            }
        }
        for (index, name) in (0..).zip(private_data::NAMES).filter(|_| plan.vault_port.is_some()) {
            let organisation = Some(private_data::organisation_id(dir, index)?);
            accounts.push(GenesisAccount { organisation, ..account(dir, name, Roles::MEMBER)? });
        }
    }
    let mut genesis = Genesis::merge(descriptors, accounts, parameters, "devnet", now())?
        .with_protocol_version(protocol_version)?;
    if let Some(contracts) = contracts {
        genesis = genesis.with_contracts(contracts)?;
    }
    write_genesis(&genesis, &genesis_path(dir))?;
    plan.indices().try_for_each(|index| write_missing_files(dir, plan, index))?;
    directory.mark_generated(plan)
}

/// Writes the node's configuration and the genesis document into a validator's directory if they are missing.
pub(crate) fn write_missing_files(dir: &Path, plan: Plan, index: u16) -> Result<(), DevnetError> {
    let home = dir.join(Plan::name(index));
    std::fs::create_dir_all(&home).map_err(DevnetError::file("create the directory", &home))?;
    let demo_accounts = ACCOUNTS.map(|name| account_path(Path::new(".."), name));
    let config = format!(
        "rpc_listen = \"{}\"\np2p_listen = \"{}\"\nmemory_bytes = {}\nhistory = true\n# Anyone who can open the \
         explorer can send transactions from these accounts.\ndemo_accounts = {demo_accounts:?}\n{}",
        plan.rpc(index),
        plan.p2p(index),
        memory_bytes(plan),
        private_data::write_missing_files(dir, plan, index)?
    );
    let files = [(home.join("config.toml"), config), (genesis_path(&home), read_text(&genesis_path(dir))?)];
    Ok(files
        .iter()
        .filter(|(path, _)| !path.exists())
        .try_for_each(|(path, text)| replace(path, text.as_bytes()))?)
}

/// Copies a validator's identity key to `identities/`, unless the copy exists or the key has been deleted
/// from the validator's directory.
pub(crate) fn keep_identity(dir: &Path, index: u16) -> Result<(), DevnetError> {
    let copy = identity_path(dir, index);
    match KeyFile::load(&KeyKind::Identity.path(&dir.join(Plan::name(index))), KeyKind::Identity) {
        Ok(key) if !copy.exists() => Ok(key.write_new(&copy)?),
        _ => Ok(()),
    }
}

fn account(dir: &Path, name: &str, roles: Roles) -> Result<GenesisAccount, DevnetError> {
    let key = KeyFile::generate(KeyKind::Account);
    key.write_new(&account_path(dir, name))?;
    let text = |source| GenesisError::Text { what: "the account's name", source };
    let name = Some(Text::new(name).map_err(text)?);
    Ok(GenesisAccount { name, roles, ..GenesisAccount::member(key.public().into(), BALANCE) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_config::{ConfigFile, NodeConfig};

    fn usual() -> ChainSettings {
        ChainSettings::new(&crate::Options::default(), false).unwrap()
    }

    #[test]
    fn every_home_is_a_validators() {
        let dir = tempfile::tempdir().unwrap();
        let directory = DevnetDirectory::open(dir.path(), false).unwrap();
        let plan =
            Plan { version: 1, validators: 4, base_port: 26600, ethereum_port: None, vault_port: None };
        generate(&directory, plan, usual()).unwrap();
        assert_eq!(directory.generated().unwrap(), Some(plan));
        for index in plan.indices() {
            let home = dir.path().join(Plan::name(index));
            let config = NodeConfig::load(&home, None, &ConfigFile::load(&home).unwrap()).unwrap();
            assert_eq!((config.rpc.listen, config.p2p_listen), (plan.rpc(index), plan.p2p(index)));
            assert_eq!(config.memory.total_bytes, (default_budget() / 4).max(MEMORY_BYTES_MIN));
            assert_eq!(
                config.rpc.demo_accounts.iter().map(|one| &one.name).collect::<Vec<_>>(),
                ACCOUNTS.each_ref()
            );
            let keys = quorate_genesis::OwnKeys::load(&config.home).unwrap();
            let validator = keys.seated(config.genesis.validator_set()).map(|(validator, _)| validator.0);
            assert_eq!((config.name, validator), (Plan::name(index), Some(index)));
        }
    }

    #[test]
    fn keys_of_two_cards_do_not_go_together() {
        let dir = tempfile::tempdir().unwrap();
        let directory = DevnetDirectory::open(dir.path(), false).unwrap();
        generate(
            &directory,
            Plan { version: 1, validators: 2, base_port: 26600, ethereum_port: None, vault_port: None },
            usual(),
        )
        .unwrap();
        let [own, other] = [0, 1].map(|i| dir.path().join(Plan::name(i)).join("keys/network.json"));
        std::fs::remove_file(&own).unwrap();
        std::fs::rename(other, own).unwrap();
        let error =
            NodeConfig::load(&dir.path().join("validator-0"), None, &ConfigFile::default()).unwrap_err();
        assert!(matches!(error, quorate_config::ConfigError::NetworkKey { seat } if seat == "validator-0"));
    }
}
