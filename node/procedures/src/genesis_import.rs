//! Creates the genesis files of a chain that continues from the state of an Ethereum chain (V16).

use crate::chain_settings::{changed_parameters, check_new_chain};
use crate::error::{Error, reject};
use crate::genesis::{load_descriptors, missing_admin, publish};
use crate::session::User;
use quorate_genesis::{Genesis, GenesisAccount, GenesisError};
use quorate_import::{Choices, Notice, Snapshot};
use quorate_platform::files::{check_out, folder_of};
use quorate_platform::interruption::{Temporary, passively};
use quorate_rpc_client::types::proposals::contract_warnings;
use quorate_types::codec::Text;
use quorate_types::contracts::{CODE_BYTES_MAX, ContractMode, ContractSettings};
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::state::Roles;
use quorate_types::validator::{Card, Validator};
use quorate_types::{OrganisationId, TimestampMs, Word};
use serde::Serialize;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

pub use quorate_import::{Source, Survey};

/// The number of a finding's addresses that its text shows.
const SHOWN_ADDRESSES: usize = 10;

/// The description of the new chain. Every member must give the same values to get the same chain id.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The files with the validators' descriptors, in the order of their indices.
    pub cards: Vec<PathBuf>,
    /// The accounts that get roles, each with a balance of 0.
    pub roles: Vec<GenesisAccount>,
    /// The chain's display name.
    pub name: String,
    /// A JSON file with the chain parameters that differ from their defaults.
    pub parameters: Option<PathBuf>,
    /// A JSON file with the accounts to change or drop.
    pub replacements: Option<PathBuf>,
    /// A Besu permissions file that lists the only keys which may send transactions.
    pub allowlist: Option<PathBuf>,
    /// The contract mode, which must not be `off`.
    pub mode: ContractMode,
    /// The limit on a contract's code in bytes. By default, it is the size of the largest imported code, and at least 24,576.
    pub code_bytes: Option<u32>,
    /// The minimum block interval in milliseconds.
    pub block_interval_ms: u32,
}

/// The source block and the state that an import has found.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// The number of the source block, which the new chain has at height 0.
    pub block: u64,
    /// The source block's hash, or `None` if only a genesis file was read.
    pub block_hash: Option<Word>,
    /// Ethereum's state root of the source, before any replacements.
    pub state_root: Word,
    /// The new chain's EVM chain id.
    pub evm_chain_id: u64,
    /// The new chain's limit on a contract's code, in bytes.
    #[serde(rename = "code_bytes_max")]
    pub code_bytes: u32,
    /// The size of the state, and the findings about it.
    #[serde(flatten)]
    pub survey: Survey,
}

/// Returns a finding with the first of its addresses.
pub fn describe(notice: &Notice) -> String {
    let addresses = notice.addresses.iter().take(SHOWN_ADDRESSES).map(|address| format!("\n  {address}"));
    let further = notice.count.saturating_sub(SHOWN_ADDRESSES as u64);
    let further =
        (further > 0).then(|| format!("\n  and {further} more. --dry-run --json lists up to 1,000"));
    let end = if notice.count > 0 { ":" } else { "." };
    format!("{}{end}{}", notice.text, addresses.chain(further).collect::<String>())
}

impl Plan {
    fn parameters(&self) -> Result<Parameters, Error> {
        // Ethereum tools wait for confirmations, which an idle chain would not produce.
        let defaults =
            Parameters { open: self.allowlist.is_none(), max_idle_ms: 1_000, ..Parameters::default() };
        let parameters = match &self.parameters {
            Some(path) => changed_parameters(&defaults, path)?,
            None => defaults,
        };
        if parameters.open && self.allowlist.is_some() {
            return reject(
                "--accounts-allowlist restricts nobody on an open chain. Remove `open` from --parameters",
            );
        }
        Ok(parameters)
    }

    /// Returns the document of the same chain without the import.
    fn plain(
        &self,
        cards: &[Card],
        parameters: Parameters,
        evm_chain_id: u64,
        time: TimestampMs,
    ) -> Result<Genesis, Error> {
        let contracts = ContractSettings::new(self.mode, evm_chain_id);
        if !contracts.is_enabled() {
            // Enabling them later would overwrite the source's own code at a preinstalled address (C3).
            return reject("an imported chain must start with contracts. Use --contracts open or deployers");
        }
        // The order of the admins is part of the state, and so of the chain id.
        let cards = cards.to_vec();
        let mut roles = self.roles.clone();
        roles.sort_by_key(|account| account.address);
        let plain = match Genesis::merge(cards, roles, parameters, &self.name, time) {
            Err(GenesisError::NoAdmin) => {
                return reject(
                    "a permissioned chain needs an admin to admit new keys. Add --role ADDRESS=admin",
                );
            }
            plain => plain?.with_contracts(contracts)?,
        };
        check_new_chain(&plain, plain.parameters(), "Correct it in the file given by --parameters")?;
        Ok(plain)
    }

    fn examine(&self, source: &Source, user: &dyn User) -> Result<(Snapshot, Choices, Report), Error> {
        let choices =
            Choices::load(self.replacements.as_deref(), self.allowlist.as_deref()).map_err(Error::other)?;
        let mut choices =
            choices.with_roles(self.roles.iter().filter_map(|role| role.address.wallet_address()));
        let snapshot = source.read(&|line| user.progress(line)).map_err(Error::other)?;
        let survey = snapshot.survey(&mut choices).map_err(Error::other)?;
        let needed = u32::try_from(survey.largest_code_bytes.max(CODE_BYTES_MAX)).unwrap_or(u32::MAX);
        let code_bytes = self.code_bytes.unwrap_or(needed);
        if code_bytes < needed && survey.misfits.is_empty() {
            return reject(format!(
                "the largest contract has {needed} bytes of code. Raise or omit --code-bytes-max"
            ));
        }
        let Snapshot { block, block_hash, state_root, evm_chain_id, .. } = snapshot;
        Ok((snapshot, choices, Report { block, block_hash, state_root, evm_chain_id, code_bytes, survey }))
    }

    /// Reads the source and writes the new chain's state to `sink`. There is no genesis document if the report has misfits.
    fn convert(
        &self,
        source: &Source,
        cards: Vec<Card>,
        sink: impl Write,
        user: &dyn User,
    ) -> Result<(Option<Genesis>, Report), Error> {
        // A mistake should show before the source is read, which can take hours.
        let parameters = self.parameters()?;
        self.plain(&cards, parameters.clone(), 1, TimestampMs::ZERO)?;

        let (snapshot, choices, report) = self.examine(source, user)?;
        if !report.survey.misfits.is_empty() {
            return Ok((None, report));
        }
        let time = snapshot.genesis_time();
        let plain = self.plain(&cards, parameters, report.evm_chain_id, time)?;
        let settings =
            [Setting::CodeBytesMax(report.code_bytes), Setting::BlockIntervalMs(self.block_interval_ms)];
        let show = |line: &str| user.progress(line);
        let written = snapshot.write((&choices, &report.survey), &plain, &settings, sink, &show);
        let written = written.map_err(Error::other)?;
        let genesis = Genesis::succeed(cards, written, plain.parameters().clone(), &self.name, time)?;

        let contracts = plain.contracts().unwrap_or_default();
        contract_warnings(ContractSettings::default(), contracts, Some(plain.parameters()))
            .iter()
            .for_each(|text| user.warn(text));
        if !self.roles.iter().any(|account| account.roles.has(Roles::ADMIN)) {
            user.warn(&missing_admin("add --role ADDRESS=admin"));
        }
        Ok((Some(genesis), report))
    }

    /// Runs the import and discards its result, so that it fails wherever [`Self::import`] would. Misfits are only reported.
    pub fn dry_run(&self, source: &Source, out: Option<&Path>, user: &dyn User) -> Result<Report, Error> {
        if let Some(out) = out {
            state_path(source, out)?;
            drop(passively(|| Temporary::file(folder_of(out), 0o600))?);
        }
        let cards = if self.cards.is_empty() { vec![stand_in()?] } else { load_descriptors(&self.cards)? };
        Ok(self.convert(source, cards, io::sink(), user)?.1)
    }

    /// Writes the genesis document `out`, and the state file beside it. After a failure, neither exists.
    pub fn import(&self, source: &Source, out: &Path, user: &dyn User) -> Result<(Genesis, Report), Error> {
        let state_path = state_path(source, out)?;
        let cards = load_descriptors(&self.cards)?;
        let (_temporary, file) = passively(|| Temporary::file(folder_of(out), 0o600))?;
        let (genesis, report) = self.convert(source, cards, BufWriter::new(&file), user)?;
        let genesis = genesis.ok_or_else(|| misfit_error(&report.survey))?;
        publish(vec![(file, state_path)], &genesis, out)?;
        Ok((genesis, report))
    }
}

/// Returns the path of the state file beside the genesis document `out`, after checking that both can be created.
fn state_path(source: &Source, out: &Path) -> Result<PathBuf, Error> {
    let state_path = out.with_extension("state");
    if state_path == out || [out, &state_path].contains(&&*source.work) {
        return reject(
            "--out, the state file beside it and --work must be three files. Use --out genesis.json",
        );
    }
    [out, &state_path].into_iter().try_for_each(|path| check_out(path, |_| false))?;
    Ok(state_path)
}

/// Returns the descriptor of an imaginary validator on another machine, for a rehearsal without descriptors.
fn stand_in() -> Result<Card, Error> {
    let [identity, consensus, network] = [(); 3].map(|()| SecretKey::generate());
    let validator = Validator {
        name: Text::new("rehearsal").map_err(Error::other)?,
        organisation: OrganisationId(identity.public().0),
        identity: identity.public(),
        consensus: consensus.public(),
        network: network.public(),
        recovering: false,
    };
    let address = Text::new("rehearsal.invalid:26601").map_err(Error::other)?;
    Ok(Card::sign(validator, address, &identity, &consensus, &network))
}

/// Fails with a list of everything that does not fit.
pub fn refuse_misfits(survey: &Survey) -> Result<(), Error> {
    if survey.misfits.is_empty() { Ok(()) } else { Err(misfit_error(survey)) }
}

fn misfit_error(survey: &Survey) -> Error {
    let misfits: Vec<_> = survey.misfits.iter().map(describe).collect();
    Error::Usage(format!(
        "parts of the state do not fit, so no genesis files were created.\n{}\nAgree on the changes with the other members, and \
         pass them with --replace FILE. For example, {{\"0x…\": {{\"balance\": \"1000\"}}}} changes an account, and \
         {{\"0x…\": null}} drops it",
        misfits.join("\n")
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::genesis::check;
    use quorate_types::{Address, Amount};
    use std::sync::Mutex;
    use tempfile::TempDir;

    #[derive(Default)]
    struct Warnings(Mutex<String>);

    impl User for Warnings {
        fn warn(&self, warning: &str) {
            self.0.lock().unwrap().push_str(warning);
        }
    }

    fn account(byte: u8, roles: Roles) -> GenesisAccount {
        GenesisAccount { roles, ..GenesisAccount::member(Address([byte; 20]).account(), Amount(0)) }
    }

    /// Creates a validator and an empty source chain in a new directory.
    fn prepare() -> (TempDir, Source, Plan) {
        let home = TempDir::new().unwrap();
        let keys = home.path().join("bank");
        let state = home.path().join("source.json");
        quorate_genesis::member::create(&keys, "bank", "127.0.0.1:26601", None).unwrap();
        std::fs::write(&state, r#"{"config": {"chainId": 4242}, "alloc": {}}"#).unwrap();
        let source = Source { state: Some(state), ..Source::default() };
        let cards = vec![keys.join("card.json")];
        (home, source, Plan { cards, name: "moved".to_owned(), mode: ContractMode::Open, ..Plan::default() })
    }

    #[test]
    fn the_order_of_the_roles_does_not_change_the_chain_id() {
        let (home, source, mut plan) = prepare();
        plan.roles = vec![account(1, Roles::ADMIN), account(2, Roles::ADMIN)];
        let (first, _) = plan.import(&source, &home.path().join("first.json"), &()).unwrap();
        plan.roles.reverse();
        let (second, _) = plan.import(&source, &home.path().join("second.json"), &()).unwrap();
        assert_eq!(first.chain_id(), second.chain_id());
    }

    #[test]
    fn a_rehearsal_fails_like_the_import_with_or_without_descriptors() {
        let (home, source, good) = prepare();
        let contract = format!(r#"{{"{}": {{"code": "0x00"}}}}"#, Address([1; 20]));
        let state = format!(r#"{{"config": {{"chainId": 4242}}, "alloc": {contract}}}"#);
        std::fs::write(source.state.as_ref().unwrap(), state).unwrap();
        let out = home.path().join("genesis.json");
        let mistakes: [fn(&mut Plan); 3] = [
            |plan| plan.roles.push(account(1, Roles::ADMIN)),
            |plan| plan.mode = ContractMode::Off,
            |plan| plan.name = "a".repeat(1_000),
        ];
        for mistake in mistakes {
            let mut plan = good.clone();
            mistake(&mut plan);
            let expected = plan.import(&source, &out, &()).unwrap_err().to_string();
            assert_eq!(plan.dry_run(&source, None, &()).unwrap_err().to_string(), expected);
            plan.cards.clear();
            assert_eq!(plan.dry_run(&source, None, &()).unwrap_err().to_string(), expected);
        }
        Plan { cards: Vec::new(), ..good.clone() }.dry_run(&source, Some(&out), &()).unwrap();
        good.import(&source, &out, &()).unwrap();
        assert!(good.dry_run(&source, Some(&out), &()).is_err());
    }

    #[test]
    fn contracts_cannot_start_off() {
        let (home, source, mut plan) = prepare();
        plan.mode = ContractMode::Off;
        let error = plan.import(&source, &home.path().join("genesis.json"), &()).unwrap_err();
        assert!(error.to_string().contains("must start with contracts"), "{error}");
    }

    #[test]
    fn an_import_does_not_pass_as_a_disaster_recovery() {
        let (home, source, plan) = prepare();
        let out = home.path().join("genesis.json");
        plan.import(&source, &out, &()).unwrap();
        assert!(check(&out, &plan.cards, None, &()).is_ok());
        let error = check(&out, &plan.cards, Some(home.path()), &()).err().unwrap();
        assert!(error.to_string().contains("do not start a node"), "{error}");
    }

    #[test]
    fn the_error_for_a_wrong_file_names_the_right_one() {
        let (home, source, mut plan) = prepare();
        let out = home.path().join("genesis.json");
        plan.import(&source, &out, &()).unwrap();
        let error = check(&out.with_extension("state"), &[], None, &()).err().unwrap();
        assert!(error.to_string().contains("such as genesis.json"), "{error}");

        plan.cards = vec![home.path().join("source.json")];
        let error = plan.import(&source, &home.path().join("other.json"), &()).unwrap_err();
        assert!(error.to_string().contains("validator descriptor (card.json)"), "{error}");
    }

    #[test]
    fn an_import_warns_unless_one_of_its_roles_is_admin() {
        for roles in [Roles::ISSUER, Roles::ADMIN] {
            let (home, source, mut plan) = prepare();
            plan.roles = vec![account(1, roles)];
            let warnings = Warnings::default();
            plan.import(&source, &home.path().join("genesis.json"), &warnings).unwrap();
            let text = warnings.0.into_inner().unwrap();
            assert_eq!(text.contains("no account is an admin"), roles != Roles::ADMIN, "{text}");
        }
    }

    #[test]
    fn a_check_finds_the_roles_and_settings_of_an_import() {
        let (home, source, mut plan) = prepare();
        plan.roles = vec![account(1, Roles::ADMIN), account(2, Roles::MEMBER)];
        plan.code_bytes = Some(30_000);
        plan.block_interval_ms = 250;
        let out = home.path().join("genesis.json");
        plan.import(&source, &out, &()).unwrap();
        let (_, found) = check(&out, &[], None, &()).unwrap();
        let imported = found.unwrap().imported.unwrap();
        assert_eq!(imported.contracts, ContractSettings::new(ContractMode::Open, 4242));
        assert_eq!((imported.code_bytes, imported.block_interval_ms), (30_000, 250));
        assert_eq!(imported.roles, [account(1, Roles::ADMIN)]);
    }
}
