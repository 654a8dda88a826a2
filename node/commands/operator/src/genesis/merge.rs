//! `quorate genesis merge`, which creates the genesis document of a new chain.

use super::files::load_descriptors;
use super::report::report;
use crate::chain_settings::{changed_parameters, check_new_chain, default_parameters};
use crate::error::{Error, reject};
use crate::parsing::chain_id_parser;
use clap::Args;
use quorate_devnet::mode_parser;
use quorate_genesis::{Genesis, GenesisAccount};
use quorate_platform::clock::now;
use quorate_platform::interruption::create_file;
use quorate_platform::output::Output;
use quorate_platform::{ErrorContext, interruption};
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::amount::{Unit, WrittenAmount};
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::crypto::KeyKind;
use quorate_types::state::Roles;
use quorate_types::{PublicKey, TimestampMs};
use std::io::Write;
use std::path::PathBuf;
use std::str::FromStr;

#[derive(Debug, Args)]
pub struct MergeArgs {
    /// The members' validator descriptors (card.json files).
    #[arg(required = true, value_name = "CARD")]
    cards: Vec<PathBuf>,
    /// An initial account, with its balance in the native asset (UNIT) and its roles. The roles are admin,
    /// issuer, member, auditor and deployer, and the default is member. Repeat the option for several accounts.
    #[arg(long = "account", value_name = "ADDRESS=AMOUNT[,ROLE...]")]
    accounts: Vec<AccountArg>,
    /// The display name of the chain.
    #[arg(long, default_value = "quorate")]
    name: String,
    /// The genesis time, in milliseconds since 1970 UTC [default: now].
    #[arg(long, value_name = "MS")]
    timestamp_ms: Option<u64>,
    /// A JSON file with the chain parameters that differ from their defaults.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// The protocol version with which the chain starts. Before version 4, an organisation's admin can take
    /// over a stranger's new account [default: the latest].
    #[arg(long, value_name = "VERSION", visible_alias = "protocol-version")]
    rules: Option<u16>,
    /// The contract mode with which the chain starts. Controlled assets and holds need contracts [default: deployers, or
    /// off before protocol version 4].
    #[arg(long, value_name = "MODE", value_parser = mode_parser())]
    contracts: Option<ContractMode>,
    /// The EVM chain id, which wallets sign. No other chain may use it [default: one that is derived from the document].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser())]
    evm_chain_id: Option<u64>,
    /// The genesis document to write. An existing file is never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// An initial account on the command line, in the form `ADDRESS=AMOUNT[,ROLE...]`.
#[derive(Clone, Debug)]
struct AccountArg(GenesisAccount);

impl FromStr for AccountArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (address, rest) = text.split_once('=').ok_or("expected ADDRESS=AMOUNT[,ROLE...]")?;
        let mut rest = rest.split(',');
        let address = address.parse().map_err(|error| format!("invalid address: {error}"))?;
        let amount: WrittenAmount =
            rest.next().unwrap_or_default().parse().map_err(|error| format!("invalid amount: {error}"))?;
        let amount = amount.read(Some(&Unit::native()))?;
        let account = GenesisAccount::member(address, amount);
        let roles = rest.try_fold(Roles::NONE, |roles, name| match Roles::named(name) {
            Some(role) => Ok(roles | role),
            None if name.starts_with(|first: char| first.is_ascii_digit()) => {
                Err("write the amount without separators, because a comma starts the list of roles"
                    .to_owned())
            }
            None => Err(format!(
                "unknown role {name:?}. The roles are admin, issuer, member, auditor and deployer"
            )),
        })?;
        let roles = if roles == Roles::NONE { account.roles } else { roles };
        Ok(Self(GenesisAccount { roles, ..account }))
    }
}

pub(super) fn merge(args: &MergeArgs, output: Output) -> Result<(), Error> {
    let accounts = args.accounts.iter().map(|account| account.0.clone()).collect();
    let time = args.timestamp_ms.map_or_else(now, TimestampMs);
    let out = &args.out;
    interruption::listen()?;
    let cards = load_descriptors(&args.cards)?;
    let changed =
        args.parameters.as_ref().map(|path| changed_parameters(&default_parameters(), path)).transpose()?;
    let parameters = changed.unwrap_or_else(default_parameters);
    let genesis = choose_protocol(args, Genesis::merge(cards, accounts, parameters, &args.name, time)?)?;
    check_new_chain(&genesis, genesis.parameters(), "Correct it in the file given by --parameters")?;
    let document = genesis.to_json()?;
    create_file(out, 0o666, |file| file.write_all(document.as_bytes()).map_err(Error::file("write", out)))?;
    report(&genesis, None, true, out, output)
}

/// Applies the options about the protocol to a document that has the defaults.
fn choose_protocol(args: &MergeArgs, genesis: Genesis) -> Result<Genesis, Error> {
    let rules = args.rules.unwrap_or(genesis.rules());
    // Before version 3, an id with a key prefix is an ordinary Ed25519 key, for which nobody has the secret.
    let needs_version_3 = |account: &&GenesisAccount| {
        account.roles.has(Roles::DEPLOYER) || KeyKind::of(PublicKey(account.address.0)) != KeyKind::Ed25519
    };
    if let Some(account) = genesis.accounts().iter().find(needs_version_3).filter(|_| rules < 3) {
        return reject(format!(
            "the account {} has the role deployer or a key that is not Ed25519, which needs protocol version 3. Omit \
             --protocol-version",
            visible(account.address)
        ));
    }
    // Read the default EVM chain id first, because choosing a version before 4 turns contracts off.
    let derived_id = genesis.contracts().unwrap_or_default().evm_chain_id;
    let genesis = genesis.with_protocol_version(rules)?;
    if args.contracts.is_none() && args.evm_chain_id.is_none() {
        return Ok(genesis);
    }
    let Some(defaults) = genesis.contracts() else {
        return reject(format!(
            "contracts need protocol version 3, but version {rules} was given. Omit --protocol-version"
        ));
    };
    let mode = args.contracts.unwrap_or(defaults.mode);
    let default_id = if mode == ContractMode::Off { defaults.evm_chain_id } else { derived_id };
    Ok(genesis.with_contracts(ContractSettings::new(mode, args.evm_chain_id.unwrap_or(default_id)))?)
}
