//! The arguments and the report of `quorate genesis import`.

use super::parsing::chain_id_parser;
use clap::{ArgGroup, Args};
use quorate_devnet::{block_interval_parser, code_bytes_parser, mode_parser};
use quorate_genesis::{GenesisAccount, Predecessor};
use quorate_governance::Rows;
use quorate_platform::files::folder_of;
use quorate_procedures::genesis::ImportedSettings;
use quorate_procedures::genesis_import::{Plan, Report, Source, describe};
use quorate_procedures::links::name;
use quorate_types::contracts::ContractMode;
use quorate_types::state::Roles;
use quorate_types::{Amount, Word};
use std::path::{Path, PathBuf};

pub(super) const NEXT: &str = "every member runs the same import against its own node, and compares the chain id.\nThen copy \
                               the document and its .state file into the node directory as genesis.json and genesis.state";

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("input").required(true).multiple(true).args(["source", "state"])))]
pub(crate) struct ImportArgs {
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
    pub(super) dry_run: bool,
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

impl ImportArgs {
    /// Returns the source, the new chain, and the genesis document to write, which a dry run may lack.
    pub(super) fn into_parts(self) -> (Source, Plan, Option<PathBuf>) {
        let directory = self.out.as_deref().map_or(Path::new("."), folder_of);
        let source = Source {
            node: self.source.zip(self.block),
            state: self.state,
            header: self.header,
            trace_from: self.trace_from,
            evm_chain_id: self.evm_chain_id,
            work: self.work.unwrap_or_else(|| directory.join("import.work")),
        };
        let plan = Plan {
            cards: self.cards,
            roles: self.roles,
            name: self.name,
            parameters: self.parameters,
            replacements: self.replace,
            allowlist: self.accounts_allowlist,
            mode: self.contracts,
            code_bytes: self.code_bytes,
            block_interval_ms: self.block_interval_ms,
        };
        (source, plan, self.out)
    }
}

fn source_block(number: u64, hash: Option<Word>) -> (&'static str, String) {
    (
        "source block",
        hash.map_or_else(|| format!("{number}, from a genesis file"), |hash| format!("{number}, {hash}")),
    )
}

fn role_row(account: &GenesisAccount) -> (&'static str, String) {
    ("role", format!("{}: {}", name(account.address), account.roles))
}

/// Returns the table rows about an import that this command has made.
pub(super) fn rows(report: &Report, plan: &Plan) -> Rows {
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
        ("contracts", format!("{}, with up to {} bytes of code", plan.mode, report.code_bytes)),
        ("interval", format!("{} ms", plan.block_interval_ms)),
    ];
    rows.extend(plan.roles.iter().map(role_row));
    rows.extend(survey.notices.iter().map(|notice| ("note", describe(notice))));
    rows
}

/// Returns the table rows about the roles and settings that `genesis check` has found in an imported state.
pub(super) fn setting_rows(settings: &ImportedSettings) -> Rows {
    let ImportedSettings { contracts, code_bytes, block_interval_ms, roles, .. } = settings;
    let mut rows = vec![
        ("EVM chain id", contracts.evm_chain_id.to_string()),
        ("contracts", format!("{}, with up to {code_bytes} bytes of code", contracts.mode)),
        ("interval", format!("{block_interval_ms} ms")),
    ];
    rows.extend(roles.iter().map(role_row));
    rows
}

/// Returns the table rows about the source that a genesis document names, which `genesis check` cannot verify.
pub(super) fn claimed_rows(source: &Predecessor) -> Rows {
    let hash = Some(Word(source.block.0)).filter(|hash| *hash != Word::ZERO);
    vec![
        source_block(source.height.0, hash),
        ("state root", Word(source.chain.0).to_string()),
        (
            "checked",
            "the state file belongs to this document, but was NOT compared with the source chain".to_owned(),
        ),
        ("next", NEXT.to_owned()),
    ]
}
