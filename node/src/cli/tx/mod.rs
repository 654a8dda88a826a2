//! `quorate tx`: signs transactions and sends them.
//!
//! Where several must sign, one writes the transaction into a file (`--out`), the others look at it and add their
//! signatures (`tx sign`), and anybody sends it (`tx submit`).

mod arguments;
mod commands;
mod file;
mod send;
mod steps;

use super::amounts::{Unit, Units};
use crate::error::CliError;
use arguments::{SendingArgs, SigningArgs, bad};
use clap::Subcommand;
use commands::InstructionCommand;
use quorate_genesis::{KeyFile, KeyKind};
use quorate_platform::files::check_out;
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_types::codec::List;
use quorate_types::state::asset_id;
use quorate_types::transaction::ChainTag;
use quorate_types::{AccountId, Height, Instruction, Nonce, Step, Transaction, TransactionBody};
use send::Signed;
pub(super) use send::may_pass;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TxCommand {
    #[command(flatten)]
    Instruction(InstructionCommand),
    /// Submit several instructions from a JSON file as one transaction.
    ///
    /// Either all instructions take effect or none does. The file holds a list of instructions in the API's
    /// format. Add `actor` to an instruction that acts for another account than the sender: `[{"type":
    /// "transfer", "actor": …, "to": …, "asset": …, "amount": "5", "memo_text": "Invoice 5"}]`.
    ///
    /// The fields `memo`, `key`, `value` and `metadata` are hex. To give text, use `memo_text`, `key_text`,
    /// `value_text` or `metadata_text` instead. Amounts are whole numbers of the smallest unit, in quotes.
    Steps {
        /// The JSON file with the list of instructions.
        file: PathBuf,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Review a transaction file and add signatures to it, offline.
    ///
    /// The command contacts no node, so it shows the amounts of issued assets in their smallest units.
    Sign {
        /// The transaction file, as written by the --out option of another `quorate tx` command.
        file: PathBuf,
        /// A key file to sign with. Repeat the option for several keys. Without it, the transaction is only
        /// displayed.
        #[arg(long = "key", value_name = "FILE")]
        keys: Vec<PathBuf>,
    },
    /// Submit a signed transaction from a file.
    #[command(visible_alias = "broadcast")]
    Submit {
        /// The transaction file with all required signatures.
        file: PathBuf,
        #[command(flatten)]
        sending: SendingArgs,
    },
}

pub(crate) fn run(command: TxCommand, output: Output) -> Result<(), CliError> {
    match command {
        TxCommand::Instruction(command) => {
            let (signing, instruction) = command.split();
            make(&signing, output, |account, units| Ok(vec![instruction(account, units)?.into()]))
        }
        TxCommand::Steps { file, signing } => make(&signing, output, |_, _| steps::read(&file, output)),
        TxCommand::Sign { file, keys } => file::sign(&file, &load_keys(&keys)?, output),
        TxCommand::Submit { file, sending } => {
            let (node, draft) = (sending.node.client()?, file::read(&file)?);
            send::send(&node, &draft.needed(&node)?.signed()?, Signed::Before, sending.wait, output)
        }
    }
}

fn load_keys(files: &[PathBuf]) -> Result<Vec<KeyFile>, CliError> {
    Ok(files.iter().map(|path| KeyFile::load(path, KeyKind::Account)).collect::<Result<_, _>>()?)
}

/// Makes and signs a transaction, then sends it or writes it to a file.
fn make(
    args: &SigningArgs,
    output: Output,
    steps: impl FnOnce(AccountId, &Units) -> Result<Vec<Step>, CliError>,
) -> Result<(), CliError> {
    let keys = load_keys(&args.keys)?;
    let first = keys.first().map(|key| AccountId::from(key.public()));
    let Some(account) = args.account.or(first) else {
        return Err(CliError::Usage("no signing key was given. Pass --key FILE".to_owned()));
    };
    args.out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let (node, units) = (args.sending.node.client()?, Units::of(&args.sending.node, &args.trust)?);
    let chain = node.status()?.chain_id;
    let mut expected = [args.chain_id, units.proven_chain()].into_iter().flatten();
    if let Some(expected) = expected.find(|expected| *expected != chain) {
        return Err(CliError::Usage(format!(
            "the node runs chain {chain}, but --chain-id or --genesis names chain {expected}. Check --rpc"
        )));
    }
    let steps = steps(account, &units)?;
    for moved in steps.iter().filter_map(|step| moves(step, account, &units)) {
        output.progress(&moved);
    }
    let instructions = List::new(steps).map_err(bad("the steps"))?;
    let sign = || {
        let nonce = match args.nonce {
            Some(nonce) => Nonce(nonce),
            None => node.account(account)?.nonce,
        };
        let body = TransactionBody {
            chain: ChainTag::from(chain),
            account,
            nonce,
            valid_until: Height(args.valid_until),
            sponsor: args.sponsor,
            instructions: instructions.clone(),
        };
        let mut draft = file::Draft::new(chain, body);
        keys.iter().for_each(|key| draft.sign(key));
        Ok::<_, CliError>(draft)
    };
    match &args.out {
        Some(path) => file::write(path, &sign()?, &units, output),
        // Its nonce is part of what was asked for.
        None if args.nonce.is_some() => {
            send::send(&node, &sign()?.needed(&node)?.signed()?, Signed::Now, args.sending.wait, output)
        }
        None => send::anew(&node, || sign()?.needed(&node)?.signed(), args.sending.wait, output),
    }
}

/// Sends one instruction by itself and waits for its commit.
pub(super) fn send_alone(
    node: &Client,
    key: &KeyFile,
    instruction: &Instruction,
    output: Output,
) -> Result<(), CliError> {
    send::anew(node, || alone(node, key, instruction.clone()), true, output)
}

/// The same, for who has more to say than what became of it.
pub(super) fn commit_alone(
    node: &Client,
    key: &KeyFile,
    instruction: &Instruction,
    output: Output,
) -> Result<(), CliError> {
    send::commit(node, || alone(node, key, instruction.clone()), output)
}

fn alone(node: &Client, key: &KeyFile, instruction: Instruction) -> Result<Transaction, CliError> {
    let (account, chain) = (AccountId::from(key.public()), node.status()?.chain_id);
    let body = TransactionBody::new(chain, account, node.account(account)?.nonce, vec![instruction]);
    let mut draft = file::Draft::new(chain, body.map_err(bad("the step"))?);
    draft.sign(key);
    draft.signed()
}

/// What a step is about to move, if it moves something.
fn moves(step: &Step, account: AccountId, units: &Units) -> Option<String> {
    let actor = step.actor.unwrap_or(account);
    Some(match &step.instruction {
        Instruction::Transfer { to, asset, amount, .. } => {
            format!("transferring {} from {actor} to {to}", units.exactly(*asset, *amount))
        }
        Instruction::Mint { asset, to, amount } => {
            format!("minting {} for {to}", units.exactly(*asset, *amount))
        }
        Instruction::Burn { asset, amount } => {
            format!("burning {} held by {actor}", units.exactly(*asset, *amount))
        }
        Instruction::CreateAsset { symbol, decimals, supply, .. } => {
            let unit = Unit { symbol: symbol.to_string(), decimals: *decimals };
            let (id, supply) = (asset_id(actor, symbol), unit.count(*supply));
            format!("creating the asset {} with the id {id}, and giving {supply} to {actor}", unit.symbol)
        }
        _ => return None,
    })
}
