//! `quorate genesis import`, which creates a chain that continues from the state of an Ethereum chain, the *source*. A *misfit* is
//! a part of that state which Quorate cannot represent. A `Card` is a validator's signed descriptor.

#[cfg(test)]
mod tests;

use super::files::{load_descriptors, publish};
use super::report::{NEXT, missing_admin, print, role_row, source_block, summary};
use crate::chain_settings::{changed_parameters, check_new_chain};
use crate::error::{Error, reject};
use crate::parsing::chain_id_parser;
use clap::{ArgGroup, Args};
use quorate_client_commands::{Terminal, User};
use quorate_devnet::{block_interval_parser, code_bytes_parser, mode_parser};
use quorate_genesis::{Genesis, GenesisAccount, GenesisError};
use quorate_governance::Rows;
use quorate_import::{Choices, Notice, Snapshot, Source, Survey};
use quorate_platform::files::{check_output_path, parent_directory};
use quorate_platform::interruption;
use quorate_platform::interruption::Temporary;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::proposals::contract_warnings;
use quorate_types::codec::Text;
use quorate_types::contracts::{CODE_BYTES_MAX, ContractMode, ContractSettings};
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::state::Roles;
use quorate_types::validator::{Card, Validator};
use quorate_types::{Amount, OrganisationId, TimestampMs, Word};
use serde::Serialize;
use serde_json::json;
use std::io;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

/// The number of a finding's addresses that its text shows.
const SHOWN_ADDRESSES: usize = 10;

#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("input").required(true).multiple(true).args(["source", "state"])))]
pub struct ImportArgs {
    /// The new validators' descriptors (card.json files). All members must give them in the same order.
    #[arg(required_unless_present = "dry_run", value_name = "CARD")]
    cards: Vec<PathBuf>,
    /// The JSON-RPC URL of a node of the source chain. It supplies the block and the EVM chain id. Without --state or
    /// --trace-from, it must be geth or GoQuorum, and supplies the state with debug_accountRange.
    #[arg(long, value_name = "URL", requires = "block")]
    source: Option<String>,
    /// The number of the source's last block, in decimal or with 0x. The new chain continues with the next number.
    #[arg(long, value_name = "NUMBER", requires = "source", value_parser = parse_block)]
    block: Option<u64>,
    /// The source's genesis file. The command finds all addresses and storage keys in it and by tracing every block. Besu needs
    /// this, and so does geth without preimages.
    #[arg(long, value_name = "GENESIS", requires = "source", conflicts_with = "state")]
    trace_from: Option<PathBuf>,
    /// A file with the state: a genesis file with `alloc`, the output of `geth dump` or debug_dumpBlock, or anvil's --dump-state.
    /// A dump also needs --source or --header.
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    /// A saved response of eth_getBlockByNumber for the block of --state, in place of --source.
    #[arg(long, value_name = "FILE", conflicts_with = "source")]
    header: Option<PathBuf>,
    /// The EVM chain id of the new chain. Transactions are valid on every chain with that id [default: the source's, or a new
    /// one if the source has later blocks].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser())]
    evm_chain_id: Option<u64>,
    /// A JSON file that changes or drops accounts, such as {"0x…": {"balance": "1000", "code": "0x"}, "0x…": null}. The names
    /// reserved_address, code_size and delegation stand for all accounts with that problem.
    #[arg(long, value_name = "FILE")]
    replace: Option<PathBuf>,
    /// Besu's permissions file. Only the keys in its accounts-allowlist may send transactions, and the chain is permissioned.
    #[arg(long, value_name = "FILE")]
    accounts_allowlist: Option<PathBuf>,
    /// Roles for an imported key or a new account. The roles are admin, issuer, auditor and deployer. Repeat the option for
    /// several accounts.
    #[arg(long = "role", value_name = "ADDRESS=ROLE[,ROLE...]", value_parser = parse_roles)]
    roles: Vec<GenesisAccount>,
    /// The contract mode with which the chain starts. It cannot be off.
    #[arg(long, value_name = "MODE", value_parser = mode_parser(), default_value = "open")]
    contracts: ContractMode,
    /// The limit on the size of a contract's code, up to 131072 bytes [default: the largest imported code, and at least 24576].
    #[arg(long = "code-bytes-max", value_name = "BYTES", value_parser = code_bytes_parser())]
    code_bytes: Option<u32>,
    /// The minimum time between two blocks that are not full, up to 10000 milliseconds.
    #[arg(long, value_name = "MS", value_parser = block_interval_parser(), default_value_t = 0)]
    block_interval_ms: u32,
    /// A JSON file with the chain parameters that differ from their defaults. Here, max_idle_ms defaults to 1000.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// The display name of the chain.
    #[arg(long, default_value = "quorate")]
    name: String,
    /// Verify the state and report on it, but create no genesis files.
    #[arg(long)]
    dry_run: bool,
    /// The file that keeps the data from --source, so that a later run continues from it [default: import.work beside --out].
    #[arg(long, value_name = "FILE")]
    work: Option<PathBuf>,
    /// The genesis document to write, such as genesis.json. The command also writes genesis.state next to it. Existing files are
    /// never overwritten.
    #[arg(long, value_name = "FILE", required_unless_present = "dry_run")]
    out: Option<PathBuf>,
}

fn parse_block(text: &str) -> Result<u64, &'static str> {
    let number =
        text.strip_prefix("0x").map_or_else(|| text.parse(), |digits| u64::from_str_radix(digits, 16));
    number.map_err(|_| "expected a number, because all members must import the same block. eth_blockNumber returns the latest")
}

fn parse_roles(text: &str) -> Result<GenesisAccount, String> {
    let (address, names) = text.split_once('=').ok_or("expected ADDRESS=ROLE[,ROLE...]")?;
    let address = address.parse().map_err(|error| format!("invalid address: {error}"))?;
    let mut account = GenesisAccount::member(address, Amount(0));
    for name in names.split(',') {
        let unknown = || format!("unknown role {name:?}. The roles are admin, issuer, auditor and deployer");
        account.roles = account.roles | Roles::named(name).ok_or_else(unknown)?;
    }
    Ok(account)
}

/// Returns the table rows about an import that this command has made.
fn rows(report: &Report, args: &ImportArgs) -> Rows {
    let Report { survey, state_root, .. } = report;
    let verdict = if report.block_hash.is_some() { "equal to the source block's" } else { "NOT compared" };
    let mut rows = vec![
        source_block(report.block, report.block_hash),
        ("state root", format!("{state_root}, {verdict}")),
        (
            "imported",
            format!("{} accounts, {} contracts, {} slots", survey.accounts, survey.contracts, survey.slots),
        ),
        ("EVM chain id", report.evm_chain_id.to_string()),
        ("contracts", format!("{}, with up to {} bytes of code", args.contracts, report.code_bytes)),
        ("interval", format!("{} ms", args.block_interval_ms)),
    ];
    rows.extend(args.roles.iter().map(role_row));
    rows.extend(survey.notices.iter().map(|notice| ("note", describe(notice))));
    rows
}

pub(super) fn run(args: &ImportArgs, output: Output) -> Result<(), Error> {
    let user = &Terminal::new(output);
    interruption::listen()?;
    let Some(out) = args.out.as_ref().filter(|_| !args.dry_run) else {
        let report = args.dry_run(user)?;
        output.answer(&table(&rows(&report, args)), &json!({ "import": report }))?;
        return if report.survey.misfits.is_empty() { Ok(()) } else { Err(misfit_error(&report.survey)) };
    };
    let (genesis, report) = args.import(out, user)?;
    let accounts = usize::try_from(report.survey.accounts).unwrap_or(usize::MAX);
    let (mut all_rows, mut json) = summary(&genesis, genesis.rules(), accounts, report.survey.supply.0, out);
    all_rows.extend(rows(&report, args));
    all_rows.push(("next", NEXT.to_owned()));
    json["import"] = json!(report);
    print(&genesis, &all_rows, &json, output)
}

/// The source block and the state that an import has found.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Report {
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
fn describe(notice: &Notice) -> String {
    let addresses = notice.addresses.iter().take(SHOWN_ADDRESSES).map(|address| format!("\n  {address}"));
    let further = notice.count.saturating_sub(SHOWN_ADDRESSES as u64);
    let further =
        (further > 0).then(|| format!("\n  and {further} more. --dry-run --json lists up to 1,000"));
    let end = if notice.count > 0 { ":" } else { "." };
    format!("{}{end}{}", notice.text, addresses.chain(further).collect::<String>())
}

impl ImportArgs {
    fn source(&self) -> Source {
        let directory = self.out.as_deref().map_or(Path::new("."), parent_directory);
        Source {
            node: self.source.clone().zip(self.block),
            state: self.state.clone(),
            header: self.header.clone(),
            trace_from: self.trace_from.clone(),
            evm_chain_id: self.evm_chain_id,
            work: self.work.clone().unwrap_or_else(|| directory.join("import.work")),
        }
    }

    fn parameters(&self) -> Result<Parameters, Error> {
        // Ethereum tools wait for confirmations, which an idle chain would not produce.
        let defaults = Parameters {
            open: self.accounts_allowlist.is_none(),
            max_idle_ms: 1_000,
            ..Parameters::default()
        };
        let parameters = match &self.parameters {
            Some(path) => changed_parameters(&defaults, path)?,
            None => defaults,
        };
        if parameters.open && self.accounts_allowlist.is_some() {
            return reject(
                "--accounts-allowlist restricts nobody on an open chain. Remove `open` from --parameters",
            );
        }
        Ok(parameters)
    }

    /// Returns the genesis document that the chain would have without the imported state.
    fn plain(
        &self,
        cards: &[Card],
        parameters: Parameters,
        evm_chain_id: u64,
        time: TimestampMs,
    ) -> Result<Genesis, Error> {
        let contracts = ContractSettings::new(self.contracts, evm_chain_id);
        if !contracts.is_enabled() {
            // Enabling contracts later would install the CREATE2 factory and Multicall3 over the source's own code at their
            // addresses.
            return reject("an imported chain must start with contracts. Use --contracts open or deployers");
        }
        // The order of the admins is part of the state, and so of the chain id.
        let mut roles = self.roles.clone();
        roles.sort_by_key(|account| account.address);
        let plain = match Genesis::merge(cards.to_vec(), roles, parameters, &self.name, time) {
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

    fn examine(&self, user: &dyn User) -> Result<(Snapshot, Choices, Report), Error> {
        let choices = Choices::load(self.replace.as_deref(), self.accounts_allowlist.as_deref())
            .map_err(Error::other)?;
        let mut choices =
            choices.with_roles(self.roles.iter().filter_map(|role| role.address.wallet_address()));
        let snapshot = self.source().read(&|line| user.progress(line)).map_err(Error::other)?;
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
        cards: Vec<Card>,
        sink: impl Write,
        user: &dyn User,
    ) -> Result<(Option<Genesis>, Report), Error> {
        let parameters = self.parameters()?;
        // A mistake should show before the source is read, which can take hours. The chain id and the time are placeholders.
        self.plain(&cards, parameters.clone(), 1, TimestampMs::ZERO)?;
        let (snapshot, choices, report) = self.examine(user)?;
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
    fn dry_run(&self, user: &dyn User) -> Result<Report, Error> {
        if let Some(out) = &self.out {
            state_path(&self.source(), out)?;
            drop(Temporary::file(parent_directory(out), 0o600)?);
        }
        let cards = if self.cards.is_empty() {
            vec![placeholder_descriptor()?]
        } else {
            load_descriptors(&self.cards)?
        };
        Ok(self.convert(cards, io::sink(), user)?.1)
    }

    /// Writes the genesis document `out`, and the state file beside it. After a failure, neither exists.
    fn import(&self, out: &Path, user: &dyn User) -> Result<(Genesis, Report), Error> {
        let state_path = state_path(&self.source(), out)?;
        let cards = load_descriptors(&self.cards)?;
        let (_temporary, file) = Temporary::file(parent_directory(out), 0o600)?;
        let (genesis, report) = self.convert(cards, BufWriter::new(&file), user)?;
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
    [out, &state_path].into_iter().try_for_each(|path| check_output_path(path, |_| false))?;
    Ok(state_path)
}

/// Returns the descriptor of an imaginary validator on another machine, for a rehearsal without descriptors.
fn placeholder_descriptor() -> Result<Card, Error> {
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

fn misfit_error(survey: &Survey) -> Error {
    let misfits: Vec<_> = survey.misfits.iter().map(describe).collect();
    Error::Usage(format!(
        "parts of the state do not fit, so no genesis files were created.\n{}\nAgree on the changes with the other members, and \
         pass them with --replace FILE. For example, {{\"0x…\": {{\"balance\": \"1000\"}}}} changes an account, and \
         {{\"0x…\": null}} drops it",
        misfits.join("\n")
    ))
}
