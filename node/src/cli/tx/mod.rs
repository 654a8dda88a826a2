//! `quorate tx`: signs transactions and sends them.
//!
//! Where several must sign, one writes the transaction into a file (`--out`), the others look at it and add their
//! signatures (`tx sign`), and anybody sends it (`tx submit`).

mod arguments;
mod attach;
mod checks;
mod commands;
mod consent;
mod contracts;
mod file;
mod idempotent;
mod review;
mod send;
mod sender;
mod status;
mod steps;

use super::abi_files::AbiFiles;
use super::account_keys::Unlocking;
use super::amounts::{Unit, Units};
use super::links::name;
use super::node_address::NodeAddress;
use super::trust::Trust;
use crate::error::CliError;
use arguments::SendingArgs;
pub(super) use arguments::{SigningArgs, account_id};
use checks::{check_transfers, lost_roles};
use clap::Subcommand;
use commands::InstructionCommand;
pub(super) use consent::Consent;
pub(super) use contracts::{CallArgs as ContractCallArgs, salt as parse_salt};
use contracts::{ContractCommand, check_version, with_gas};
use idempotent::Payment;
use quorate_abi::Abi;
use quorate_keys::OpenKey;
use quorate_platform::files::check_out;
use quorate_platform::output::Output;
pub(super) use quorate_procedures::bad;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::CommittedView;
use quorate_rpc_client::types::contract_calls::created_address;
use quorate_rpc_client::types::idempotency::protect;
use quorate_rpc_client::types::transaction_file::TransactionFile;
use quorate_types::codec::List;
use quorate_types::state::asset_id;
use quorate_types::transaction::ChainTag;
use quorate_types::{AccountId, ChainId, Height, Instruction, Nonce, Step, Transaction, TransactionBody};
use send::Signed;
pub(super) use send::may_pass;
use sender::{next_nonce, random};
pub(super) use sender::{open_keys, sender};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TxCommand {
    #[command(flatten)]
    Instruction(InstructionCommand),
    #[command(flatten)]
    Contract(ContractCommand),
    /// Submit several instructions from a JSON file as one transaction.
    ///
    /// Either all instructions take effect or none does. The file holds a list of instructions in the API's
    /// format. Add `actor` to an instruction that acts for another account than the sender: `[{"type":
    /// "transfer", "actor": …, "to": …, "asset": …, "amount": "5", "memo_text": "Invoice 5"}]`.
    ///
    /// The fields `memo`, `key`, `value` and `metadata` are hex. To give text, use `memo_text`, `key_text`,
    /// `value_text` or `metadata_text` instead. Amounts are whole numbers of the smallest unit, in quotes.
    ///
    /// A `call_contract` step has an `address`, and optionally `input` in hex, an amount as `value`, and `gas`. The field
    /// `time_ms` of a time condition can be a date such as "2027-03-31T17:00Z".
    Steps {
        /// The JSON file with the list of instructions. Several files are joined in order, such as the step that `quorate
        /// private put --step-out` has written and a payment.
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Review a transaction file and add signatures to it, offline.
    ///
    /// The command describes each step, and warns if the transaction never expires. Unless you pass --online, it contacts
    /// no node, so it cannot confirm the number of decimals that the file states for an asset.
    Sign {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
        /// A key file to sign with. Repeat the option for several keys. Without it, the transaction is only
        /// displayed.
        #[arg(long = "key", value_name = "FILE")]
        keys: Vec<PathBuf>,
        #[command(flatten)]
        unlocking: Unlocking,
        /// Ask the node at --rpc for the chain id and for the decimals of the assets.
        #[arg(long)]
        online: bool,
        #[command(flatten)]
        abis: AbiFiles,
        #[command(flatten)]
        node: NodeAddress,
        #[command(flatten)]
        trust: Trust,
    },
    /// Show what a wallet, passkey or key service must sign for a file.
    ///
    /// These signers cannot show the transaction's content, so review the file with `quorate tx sign` first. Add the
    /// signature to the file with `quorate tx attach`.
    Message {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
    },
    /// Add the signature of a wallet, passkey or key service to a file.
    ///
    /// The command verifies the signature, and contacts no node. `quorate tx message` shows what to sign.
    Attach(attach::AttachArgs),
    /// Submit a signed transaction from a file.
    #[command(visible_alias = "broadcast")]
    Submit {
        /// The transaction file with all required signatures.
        file: PathBuf,
        #[command(flatten)]
        sending: SendingArgs,
        #[command(flatten)]
        abis: AbiFiles,
    },
    /// Show what became of a transaction or a payment.
    ///
    /// The status is committed, pending, never or unknown. Only after never, or after a committed transaction has failed,
    /// is it safe to make the payment with a new transaction. The command reports what the node says, without a proof.
    Status(status::StatusArgs),
    /// Get past stuck nonces by using them for empty transactions.
    ///
    /// The command fills the gaps below the account's pending transactions, and replaces a pending transaction that has
    /// become invalid. The transactions that were waiting then execute. `quorate query nonce` shows what is stuck.
    SkipNonce(status::SkipArgs),
}

pub(crate) fn run(command: TxCommand, output: Output) -> Result<(), CliError> {
    match command {
        TxCommand::Instruction(command) => {
            let (signing, instruction) = command.split();
            make(&signing, None, output, |account, units| Ok(vec![instruction(account, units)?.into()]))
        }
        TxCommand::Contract(command) => make(command.signing(), None, output, |account, units| {
            Ok(vec![command.instruction(account, units)?.into()])
        }),
        TxCommand::Message { file } => attach::message(&file, output),
        TxCommand::Attach(args) => attach::attach(&args, output),
        TxCommand::Steps { files, signing } => make(&signing, None, output, |_, _| {
            let lists: Result<Vec<_>, _> = files.iter().map(|file| steps::read(file, output)).collect();
            Ok(lists?.concat())
        }),
        TxCommand::Sign { file, keys, unlocking, online, abis, node, trust } => {
            // A pipe can be read only once.
            if file.is_file() {
                let calls = review::contract_steps(&file::read(&file)?.body.instructions, &abis)?;
                calls.iter().for_each(|call| output.progress(call));
            }
            let units = online.then(|| Units::of(&node, &trust)).transpose()?;
            Consent::during(output, |consent| {
                let keys = open_keys(&keys, &unlocking)?;
                let signers: Vec<_> = keys.iter().map(OpenKey::public).collect();
                let check = |read: &TransactionFile| {
                    let Some(units) = &units else { return consent.check_offline(&read.body, &signers) };
                    let node = node.client()?;
                    chain_of(&node, [Some(read.chain), units.proven_chain()], "the file or --genesis")?;
                    consent.check(&node, &read.body, signers)
                };
                file::sign(&file, &keys, units.as_ref(), check, output)
            })
        }
        TxCommand::Submit { file, sending, abis } => {
            let (node, file) = (sending.node.client()?, file::read(&file)?);
            // The logs and results of linked assets are decoded without --abi.
            let calls = file.body.instructions.iter().any(|step| step.instruction.gas_limit().is_some());
            let abi = (calls || abis.is_given()).then(|| abis.read()).transpose()?;
            check_version(&node, &file.body, file.keys())?;
            Consent::during(output, |consent| {
                // Wallets and offline signers have not been warned.
                consent.check(&node, &file.body, file.keys())?;
                let transaction = file::to_transaction(file, &node)?;
                send::send(&node, &transaction, Signed::Before, sending.wait, abi.as_ref(), output)
            })
        }
        TxCommand::Status(args) => status::show(&args, output),
        TxCommand::SkipNonce(args) => {
            Consent::during(output, |consent| status::skip_nonces(&args, consent, output))
        }
    }
}

/// Returns the node's chain id, after comparing it with the `expected` ids. `source` names their origin in
/// the error message.
pub(super) fn chain_of(
    node: &Client,
    expected: [Option<ChainId>; 2],
    source: &str,
) -> Result<ChainId, CliError> {
    let chain = node.status()?.chain_id;
    expected.into_iter().flatten().find(|expected| *expected != chain).map_or(Ok(chain), |expected| {
        Err(CliError::Usage(format!(
            "the node runs chain {chain}, but {source} names chain {expected}. Check --rpc"
        )))
    })
}

/// Signs one contract call, and sends it or writes it to a file. The ABI decodes its result, logs and errors.
pub(super) fn send_with_abi(
    args: &SigningArgs,
    call: Instruction,
    abi: &Abi,
    output: Output,
) -> Result<(), CliError> {
    make(args, Some(abi), output, |_, _| Ok(vec![call.into()]))
}

/// Makes and signs a transaction, then sends it or writes it to a file.
fn make(
    args: &SigningArgs,
    abi: Option<&Abi>,
    output: Output,
    steps: impl FnOnce(AccountId, &Units) -> Result<Vec<Step>, CliError>,
) -> Result<(), CliError> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    args.out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let (node, units) = (args.sending.node.client()?, Units::of(&args.sending.node, &args.trust)?);
    let chain = chain_of(&node, [args.chain_id, units.proven_chain()], "--chain-id or --genesis")?;
    let mut steps = steps(account, &units)?;
    for moved in
        steps.iter().filter_map(|step| moves(step, account, &units).or_else(|| lost_roles(&node, step)))
    {
        output.progress(&moved);
    }
    if !steps.is_empty() {
        steps.splice(0..0, args.conditions()?);
        // ECDSA keys and external signers are deterministic, so two commands with equal steps would create the same transaction.
        let is_deterministic = keys.is_empty() || keys.iter().any(|key| key.secret().is_none());
        let random = is_deterministic.then(random).transpose()?;
        steps = protect(account, steps, args.idempotency_key.as_ref(), random)
            .map_err(|error| CliError::Usage(error.to_owned()))?;
    }
    let instructions = List::new(steps).map_err(bad("the steps"))?;
    let sign = |consent: &Consent| {
        let mut body = TransactionBody {
            chain: ChainTag::from(chain),
            account,
            nonce: Nonce::ZERO,
            valid_until: Height(args.valid_until),
            sponsor: args.sponsor,
            instructions: instructions.clone(),
        };
        check_version(&node, &body, keys.iter().map(OpenKey::public))?;
        body.nonce = match args.nonce {
            Some(nonce) => Nonce(nonce),
            None => next_nonce(&node, account)?,
        };
        check_transfers(&node, &body.instructions)?;
        let mut file = TransactionFile::new(chain, with_gas(&node, body, abi, output)?);
        consent.check(&node, &file.body, keys.iter().map(OpenKey::public))?;
        file::add_signatures(&mut file, &keys).map(|()| file)
    };
    Consent::during(output, |consent| {
        let transaction = || file::to_transaction(sign(consent)?, &node);
        match (&args.out, &args.idempotency_key) {
            (Some(path), _) => file::write(path, sign(consent)?, &units, output),
            (None, Some(key)) => {
                Payment { account, key, steps: &instructions, abi }.send(&node, transaction, output)
            }
            // The user has chosen the nonce, so do not retry with another one.
            (None, None) if args.nonce.is_some() => {
                send::send(&node, &transaction()?, Signed::Now, args.sending.wait, abi, output)
            }
            (None, None) => send::anew(&node, transaction, args.sending.wait, abi, output),
        }
    })
}

/// Sends one instruction by itself and waits for its commit.
pub(super) fn send_alone(
    node: &Client,
    key: &OpenKey,
    instruction: &Instruction,
    output: Output,
) -> Result<(), CliError> {
    Consent::during(output, |consent| {
        send::anew(node, || alone(node, key, instruction.clone(), consent), true, None, output)
    })
}

/// Sends one instruction by itself and waits for its commit, but leaves the output to the caller.
pub(super) fn commit_alone(
    node: &Client,
    key: &OpenKey,
    instruction: &Instruction,
    output: Output,
) -> Result<(), CliError> {
    Consent::during(output, |consent| {
        send::commit(node, || alone(node, key, instruction.clone(), consent), output).map(drop)
    })
}

/// Commits one instruction of an account that may need several keys, and prints no receipt. With `yes`, it asks no question.
pub(super) fn commit_as(
    node: &Client,
    account: AccountId,
    keys: &[OpenKey],
    instruction: &Instruction,
    yes: bool,
    output: Output,
) -> Result<Option<CommittedView>, CliError> {
    let chain = node.status()?.chain_id;
    let sign = |consent: &Consent| {
        let body =
            TransactionBody::new(chain, account, next_nonce(node, account)?, vec![instruction.clone()]);
        let mut file = TransactionFile::new(chain, body.map_err(bad("the step"))?);
        check_version(node, &file.body, keys.iter().map(OpenKey::public))?;
        consent.check(node, &file.body, keys.iter().map(OpenKey::public))?;
        file::add_signatures(&mut file, keys)?;
        file::to_transaction(file, node)
    };
    Consent::during(output, |consent| send::commit(node, || sign(consent.confirmed(yes)), output))
}

fn alone(
    node: &Client,
    key: &OpenKey,
    instruction: Instruction,
    consent: &Consent,
) -> Result<Transaction, CliError> {
    let (account, chain) = (AccountId::from(key.public()), node.status()?.chain_id);
    let body = TransactionBody::new(chain, account, node.account(account)?.nonce, vec![instruction]);
    let mut file = TransactionFile::new(chain, body.map_err(bad("the step"))?);
    consent.check(node, &file.body, [key.public()])?;
    file::add_signatures(&mut file, std::slice::from_ref(key))?;
    file::to_transaction(file, node)
}

/// Describes a transaction step (instruction) that transfers, mints or burns an amount, creates an asset or
/// deploys a contract. Returns `None` for any other step, including a contract call that sends value.
fn moves(step: &Step, account: AccountId, units: &Units) -> Option<String> {
    let actor = step.actor.unwrap_or(account);
    Some(match &step.instruction {
        Instruction::Transfer { to, asset, amount, .. } => {
            format!("transferring {} from {} to {}", units.exactly(*asset, *amount), name(actor), name(*to))
        }
        Instruction::Mint { asset, to, amount } => {
            format!("minting {} for {}", units.exactly(*asset, *amount), name(*to))
        }
        Instruction::Burn { asset, amount } => {
            format!("burning {} held by {}", units.exactly(*asset, *amount), name(actor))
        }
        Instruction::CreateAsset { symbol, decimals, supply, .. } => {
            let unit = Unit { symbol: symbol.to_string(), decimals: *decimals };
            let (id, supply) = (asset_id(actor, symbol), unit.count(*supply));
            format!(
                "creating the asset {} with the id {id}, and giving {supply} to {}",
                unit.symbol,
                name(actor)
            )
        }
        call => format!("deploying a contract at {}", created_address(call)?.checksummed()),
    })
}
