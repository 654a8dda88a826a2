//! Creates and checks genesis documents, for a new chain or for the successor of one that has permanently lost its quorum.

use crate::chain_settings::{changed_parameters, check_new_chain};
use crate::error::{Error, reject};
use crate::links;
use crate::session::User;
use quorate_genesis::{Genesis, GenesisAccount, GenesisError, Inheritance, Predecessor, member};
use quorate_governance::disaster_recovery::{ChainEnd, Inputs, OldChain, SealPolicy, last_block};
use quorate_ledger::tools::{History, HistoryError, write_history};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_out, folder_of, write_genesis};
use quorate_platform::interruption::{Temporary, all_or_nothing, create_file, passively};
use quorate_platform::ownership::OwnerGuard;
use quorate_rpc_client::types::proposals::differences;
use quorate_rpc_client::types::proposals::{contract_warnings, slow_blocks};
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::crypto::KeyKind;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Roles, StateValue};
use quorate_types::validator::Card;
use quorate_types::{Amount, PublicKey, TimestampMs};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufWriter, ErrorKind, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

pub use crate::imported_settings::ImportedSettings;

/// Returns the default parameters of a new chain. An empty block every five minutes lets vaults delete expired records, and
/// closes the period of a statement.
///
/// [`Parameters::default`] has no such blocks and cannot change, because it also fills the gaps of existing genesis documents.
#[must_use]
pub fn default_parameters() -> Parameters {
    Parameters { max_idle_ms: 300_000, ..Parameters::default() }
}

/// The choices about a new chain's protocol. Each `None` stands for the default.
#[derive(Clone, Copy, Debug, Default)]
pub struct Protocol {
    /// The protocol version, which is the latest one by default.
    pub rules: Option<u16>,
    /// The contract mode, which by default is `deployers` from protocol version 4, and `off` before.
    pub mode: Option<ContractMode>,
    /// The EVM chain id, which by default is derived from the rest of the document.
    pub evm_chain_id: Option<u64>,
}

impl Protocol {
    /// Applies the choices to a document that has the defaults.
    fn apply(self, genesis: Genesis) -> Result<Genesis, Error> {
        let rules = self.rules.unwrap_or(genesis.rules());
        // Before version 3, an id with a key prefix is an ordinary Ed25519 key, for which nobody has the secret.
        let needs_version_3 = |account: &&GenesisAccount| {
            account.roles.has(Roles::DEPLOYER)
                || KeyKind::of(PublicKey(account.address.0)) != KeyKind::Ed25519
        };
        if let Some(account) = genesis.accounts().iter().find(needs_version_3).filter(|_| rules < 3) {
            return reject(format!(
                "the account {} has the role deployer or a key that is not Ed25519, which needs protocol version 3. Omit \
                 --protocol-version",
                links::name(account.address)
            ));
        }
        let derived_id = genesis.contracts().unwrap_or_default().evm_chain_id;
        let genesis = genesis.by_rules(rules)?;
        if self.mode.is_none() && self.evm_chain_id.is_none() {
            return Ok(genesis);
        }
        let Some(defaults) = genesis.contracts() else {
            return reject(format!(
                "contracts need protocol version 3, but version {rules} was given. Omit --protocol-version"
            ));
        };
        let mode = self.mode.unwrap_or(defaults.mode);
        let default_id = if mode == ContractMode::Off { defaults.evm_chain_id } else { derived_id };
        Ok(genesis.with_contracts(ContractSettings::new(mode, self.evm_chain_id.unwrap_or(default_id)))?)
    }
}

/// Writes a new chain's genesis document to `out`, from the members' validator descriptors and a JSON file with the parameters
/// that differ from their defaults.
pub fn merge(
    cards: &[PathBuf],
    accounts: Vec<GenesisAccount>,
    parameters: Option<&Path>,
    protocol: Protocol,
    name: &str,
    time: TimestampMs,
    out: &Path,
) -> Result<Genesis, Error> {
    let cards = load_descriptors(cards)?;
    let changed = parameters.map(|path| changed_parameters(&default_parameters(), path)).transpose()?;
    let parameters = changed.unwrap_or_else(default_parameters);
    let genesis = protocol.apply(Genesis::merge(cards, accounts, parameters, name, time)?)?;
    check_new_chain(&genesis, genesis.parameters(), "Correct it in the file given by --parameters")?;
    let document = genesis.to_json()?;
    passively(|| {
        create_file(out, 0o666, |file| file.write_all(document.as_bytes()).map_err(Error::file("write", out)))
    })?;
    Ok(genesis)
}

/// Reads the validator descriptors of a new chain.
pub(crate) fn load_descriptors(paths: &[PathBuf]) -> Result<Vec<Card>, Error> {
    let explain = |error: GenesisError| match &error {
        GenesisError::InFile { source, .. } if matches!(**source, GenesisError::Json(_)) => {
            Error::Usage(format!("{error}. Give a validator descriptor (card.json) from `quorate keys new`"))
        }
        _ => Error::from(error),
    };
    paths.iter().map(|path| member::load_card(path).map_err(explain)).collect()
}

/// Reads a genesis document, and explains the mistake of naming its state or history file instead.
fn load_document(path: &Path) -> Result<Genesis, Error> {
    let is_companion = path.extension().is_some_and(|ending| ending == "state" || ending == "history");
    match Genesis::load(path) {
        Err(_) if is_companion && path.is_file() => reject(format!(
            "{} is not a genesis document. Name the document, such as genesis.json. Its state and history \
             files are checked with it",
            path.display()
        )),
        loaded => Ok(loaded?),
    }
}

/// Fails unless the genesis document contains exactly these validator descriptors (signed names, addresses
/// and public keys).
fn made_of(genesis: &Genesis, cards: &[Card]) -> Result<(), Error> {
    let only_in = |one: &[Card], other: &[Card], what| {
        let seats = one.iter().filter(|card| !other.contains(card)).map(|card| &card.validator);
        let seats = seats.map(|seat| format!("{}, identity key {}", &*seat.name, seat.identity));
        let seats = seats.collect::<Vec<_>>().join("; ");
        if seats.is_empty() { seats } else { format!(". {what}: {seats}") }
    };
    let foreign = only_in(genesis.members(), cards, "It contains validators that you did not supply");
    let lacking = only_in(cards, genesis.members(), "It lacks validators that you supplied");
    if foreign.is_empty() && lacking.is_empty() {
        return Ok(());
    }
    reject(format!(
        "the genesis document does not match these validator descriptors{foreign}{lacking}. Ask those \
         members which descriptors are correct"
    ))
}

/// Returns the warning about a new chain without an admin. `remedy` says how the command names one.
pub(crate) fn missing_admin(remedy: &str) -> String {
    format!(
        "no account is an admin, so appointing one later will need a governance proposal. To name one now, {remedy}"
    )
}

/// Returns the warnings about a genesis document.
pub fn warnings(genesis: &Genesis) -> Vec<String> {
    let parameters = genesis.parameters();
    let mut warnings = Vec::new();
    let has_admin = genesis.accounts().iter().any(|account| account.roles.has(Roles::ADMIN));
    if genesis.predecessor().is_none() && !has_admin {
        warnings.push(missing_admin("create the document with --account ADDRESS=AMOUNT,admin"));
    }
    if genesis.timestamp_ms() > now() {
        let begins = genesis.timestamp_ms().utc();
        warnings.push(format!(
            "the genesis time {begins} is in the future. The nodes commit no blocks until then"
        ));
    }
    if let count @ 2..4 = genesis.validator_set().quorum().n() {
        warnings.push(format!(
            "a network of {count} validators cannot tolerate a faulty validator. That needs at least four"
        ));
    }
    warnings.extend(slow_blocks(parameters));
    let unsafe_value = parameters.check_timing().and(parameters.check_refill(parameters)).err();
    warnings.extend(unsafe_value.map(|error| format!("these parameters are safe only for tests: {error}")));
    let contracts = genesis.contracts().unwrap_or_default();
    // Without a deployer, the EVM serves only controlled assets and holds, whose clients wait for no confirmations.
    let has_deployer = genesis.accounts().iter().any(|account| account.roles.has(Roles::DEPLOYER));
    let waiting = (has_deployer || contracts.mode == ContractMode::Open).then_some(parameters);
    warnings.extend(contract_warnings(ContractSettings::default(), contracts, waiting));
    warnings
}

/// The results of creating or checking a successor chain that its genesis document does not contain.
pub struct Found {
    /// The protocol version of the inherited state.
    pub rules: u16,
    /// The number of inherited accounts.
    pub accounts: usize,
    /// The sum of the inherited balances in the native asset.
    pub supply: Amount,
    /// Whether the document was verified to follow from the old ledger and the final signed statements.
    pub is_derived: bool,
    /// Whether the file with the old chain's blocks exists and was verified.
    pub has_history: bool,
    /// The parameters that differ from the old chain's, each with its old and its new value.
    pub changed_parameters: BTreeMap<String, [Value; 2]>,
    /// The roles and settings in the state, if the chain was imported from an Ethereum chain.
    pub imported: Option<ImportedSettings>,
}

impl Found {
    fn of(
        genesis: &Genesis,
        inheritance: Inheritance,
        is_derived: bool,
        has_history: bool,
    ) -> Result<Self, Error> {
        let changed = differences(&json!(inheritance.parameters()), &json!(genesis.parameters()));
        let changed_parameters = changed.into_iter().collect();
        let rules = inheritance.rules();
        let state = genesis.inherit(inheritance)?;
        let is_import = genesis.predecessor().is_some_and(Predecessor::is_import);
        let imported =
            is_import.then(|| ImportedSettings::read(&state.entries)).transpose().map_err(Error::other)?;
        let mut found = Self {
            rules,
            accounts: 0,
            supply: Amount(0),
            is_derived,
            has_history,
            changed_parameters,
            imported,
        };
        for value in state.entries.values() {
            if let StateValue::Account(account) = value {
                found.accounts += 1;
                found.supply.0 = found.supply.0.saturating_add(account.balance.0);
            }
        }
        Ok(found)
    }
}

/// Writes the state, history and genesis document (`out`) of a successor to the chain in `home`. The document comes last,
/// because the other files mean nothing without it. No history is written if the old ledger is pruned.
///
/// `files` are final signed statements, the new validators' descriptors and further sources of blocks. `changes` is a JSON
/// file with the parameters to change.
#[expect(clippy::too_many_arguments, reason = "the inputs are independent")]
pub fn succeed(
    files: &[PathBuf],
    home: &Path,
    policy: SealPolicy,
    changes: Option<&Path>,
    name: Option<&str>,
    time: Option<TimestampMs>,
    out: &Path,
    user: &dyn User,
) -> Result<(Genesis, Found), Error> {
    let state_path = out.with_extension("state");
    let history_path = out.with_extension("history");
    if state_path == out || history_path == out {
        return reject(
            "--out cannot end in .state or .history. Give the name of the genesis document, such as \
             genesis.json",
        );
    }
    [out, &state_path, &history_path].into_iter().try_for_each(|path| check_out(path, |_| false))?;
    let remains = Inputs::sort(files)?;
    if remains.cards.is_empty() {
        return reject(
            "none of the files is a validator descriptor. Each member of the new chain creates one with \
             `quorate keys new`",
        );
    }
    // A mistake in the file should show before the old ledger is read, which can take minutes.
    changes.iter().try_for_each(|path| changed_parameters(&Default::default(), path).map(drop))?;
    let mut meter = user.meter()?;
    let (_state, state_file) = passively(|| Temporary::file(folder_of(out), 0o600))?;
    let (_history, history_file) = passively(|| Temporary::file(folder_of(out), 0o600))?;
    let _owners = keep_owners(home, &remains);
    let mut old = OldChain::open(home, &remains, &mut *meter, &|text| user.progress(text))?;
    let outcome = ChainEnd::of(&mut old, &remains, policy, &mut *meter)?;
    let warnings = successor_warnings(&outcome, &remains.cards);
    let ChainEnd { predecessor, inheritance, above, parameters, timestamp_ms, .. } = outcome;
    let time = time.unwrap_or_else(|| now().max(timestamp_ms.next()));
    check_time(time, timestamp_ms)?;
    let name = name.unwrap_or(old.genesis.name());
    let last = last_block(&predecessor);
    let changed = changes.map(|path| changed_parameters(&parameters, path)).transpose()?;
    let genesis =
        Genesis::succeed(remains.cards, predecessor, changed.unwrap_or(parameters.clone()), name, time)?;
    check_new_chain(&genesis, &parameters, "Set a safe value for the new chain with --parameters FILE")?;
    inheritance.write(BufWriter::new(&state_file)).map_err(Error::file("write", &state_path))?;
    // A member with an archive node makes the same document, and the history with it.
    let has_history = !old.opened.reader.shelf().is_pruned();
    let found = Found::of(&genesis, inheritance, true, has_history)?;
    if has_history {
        let advice = "Check the old ledger for damage with `quorate ledger verify`";
        write_history(&old.opened.reader, &above, history_file.as_file(), &mut *meter)
            .and_then(|()| History::open(history_file.reopen()?, last)?.verify(&mut *meter))
            .map_err(|error| of_history(&history_path, error, advice))?;
    }
    drop(meter);
    let mut written = vec![(state_file, state_path)];
    written.extend(has_history.then_some((history_file, history_path)));
    publish(written, &genesis, out)?;
    warnings.iter().for_each(|warning| user.progress(warning));
    Ok((genesis, found))
}

/// Keeps the files of every ledger that the command opens with its node's user.
fn keep_owners(home: &Path, inputs: &Inputs) -> Vec<OwnerGuard> {
    inputs.homes().chain([home]).map(|home| OwnerGuard::new(home.join("data"))).collect()
}

/// Gives the new chain's finished state and history files their final names, and writes its genesis document.
/// After a failure, none of them remains.
pub(crate) fn publish(
    files: Vec<(NamedTempFile, PathBuf)>,
    genesis: &Genesis,
    out: &Path,
) -> Result<(), Error> {
    let paths: Vec<PathBuf> = files.iter().map(|(_, path)| path.clone()).collect();
    let write = || -> Result<(), Error> {
        for (file, path) in files {
            file.as_file().sync_all().map_err(Error::file("write", &path))?;
            file.persist(&path).map_err(|failed| Error::file("write", &path)(failed.error))?;
        }
        Ok(write_genesis(genesis, out)?)
    };
    passively(|| all_or_nothing(&paths, write, |_| true))
}

fn successor_warnings(outcome: &ChainEnd, cards: &[Card]) -> Vec<String> {
    let moved = outcome.validators.validators().iter().filter(|old| {
        cards
            .iter()
            .any(|card| card.validator.name == old.name && card.validator.organisation != old.organisation)
    });
    let moved = moved.map(|old| {
        format!(
            "warning: the descriptor of {} names a new organisation, but the member's accounts stay in the \
             old one. To keep the old one, create the descriptor with: quorate keys new --organisation {}",
            &*old.name, old.organisation
        )
    });
    let given_up = outcome.given_up.map(|height| {
        format!(
            "warning: blocks up to height {height} were prepared, but are left out of the successor, \
             because no final signed statement contains the transactions of one of them"
        )
    });
    moved.chain(given_up).collect()
}

/// Fails unless the new genesis time is after the old chain's last block, because inherited quotas and
/// documents carry the old chain's timestamps.
fn check_time(time: TimestampMs, last: TimestampMs) -> Result<(), Error> {
    if time > last {
        return Ok(());
    }
    reject(format!(
        "the new genesis time ({time} ms) must be after the old chain's last block ({last} ms). Create the \
         document with a later --timestamp-ms"
    ))
}

fn of_history(path: &Path, error: HistoryError, next: &str) -> Error {
    match error {
        HistoryError::Tool(error) => Error::LedgerTool(error),
        HistoryError::Io(error) => Error::file("use", path)(error),
        _ => Error::in_file(path, format!("{error}. {next}")),
    }
}

/// Checks a genesis document against the validator descriptors in `files`, if there are any. A successor chain is also checked
/// against the final signed statements in `files` and the ledger in the node directory `old`.
pub fn check(
    path: &Path,
    files: &[PathBuf],
    old: Option<&Path>,
    user: &dyn User,
) -> Result<(Genesis, Option<Found>), Error> {
    let genesis = load_document(path)?;
    let remains = Inputs::sort(files)?;
    if !remains.cards.is_empty() {
        made_of(&genesis, &remains.cards)?;
    }
    let recovered = genesis.predecessor().filter(|old| !old.is_import());
    let said = match (recovered, old, remains.are_only_cards()) {
        (None, None, true) => {
            let imported = genesis.load_inheritance(path)?;
            let found = imported.map(|state| Found::of(&genesis, state, false, false)).transpose()?;
            return Ok((genesis, found));
        }
        (None, ..) if genesis.predecessor().is_some() => {
            return reject(
                "this genesis document claims to import an Ethereum chain, so no old ledger can confirm its state. If you \
                 expected a disaster recovery, do not start a node from it",
            );
        }
        (None, ..) => {
            return reject(
                "this genesis document is not for a successor chain, so it can be checked only against \
                 validator descriptors. Leave out --old and all other files",
            );
        }
        (Some(_), None, false) => {
            return reject(
                "checking final signed statements needs a ledger of the old chain. Pass your old node \
                 directory with --old",
            );
        }
        (Some(said), ..) => said,
    };
    let mut meter = user.meter()?;
    if let Some(home) = old {
        let _owners = keep_owners(home, &remains);
        let mut old = OldChain::open(home, &remains, &mut *meter, &|text| user.progress(text))?;
        if old.genesis.chain_id() != said.chain {
            return reject(format!(
                "--old must name a node directory of chain {}, which this genesis document succeeds",
                said.chain
            ));
        }
        // The count is compared with the document's, like all else.
        let outcome = ChainEnd::of(&mut old, &remains, SealPolicy::new(said.liars, true), &mut *meter)?;
        same(said, &outcome.predecessor)?;
        check_time(genesis.timestamp_ms(), outcome.timestamp_ms)?;
    }
    let inheritance = genesis.load_inheritance(path)?;
    let history = path.with_extension("history");
    let has_history = match File::open(&history) {
        Err(error) if error.kind() == ErrorKind::NotFound => false,
        file => {
            let verify = || History::open(file?, last_block(said))?.verify(&mut *meter);
            verify()
                .map_err(|error| of_history(&history, error, "Copy the file again from another member"))?;
            true
        }
    };
    let found = inheritance.map(|inheritance| Found::of(&genesis, inheritance, old.is_some(), has_history));
    Ok((genesis, found.transpose()?))
}

fn same(said: &Predecessor, own: &Predecessor) -> Result<(), Error> {
    let rules = if said.names_rules(own.rules) { said.rules } else { own.rules };
    let own = &Predecessor { rules, ..own.clone() };
    if said == own {
        return Ok(());
    }
    let line = |(name, [own, said]): (String, [Value; 2])| {
        format!("  {name}: the document has {said}, but your files give {own}")
    };
    let lines: Vec<_> = differences(&json!(own), &json!(said)).into_iter().map(line).collect();
    reject(format!(
        "the genesis document does not follow from these final signed statements and blocks:\n\
         {}\nDo not start a node from it. Get the statements and archives that its author used. If you \
         have additional ones, ask for a new document that is created from all of them",
        lines.join("\n")
    ))
}
