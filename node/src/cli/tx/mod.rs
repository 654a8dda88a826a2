//! `quorate tx`: signs transactions and sends them.
//!
//! Where several must sign, one writes the transaction into a file (`--out`), the others look at it and add their
//! signatures (`tx sign`), and anybody sends it (`tx submit`).

mod arguments;
mod commands;
mod contracts;
mod controls;
mod files;
mod holds;
mod membership;
mod status;
#[cfg(test)]
mod tests;

use super::abi_files::AbiFiles;
use super::terminal::Terminal;
use crate::error::CliError;
use arguments::{CancelArgs, ClaimRisks, SendingArgs, WeakerKeys};
pub(super) use arguments::{SigningArgs, UncheckedPayees, account_id, open_keys, payee, sender};
use clap::Subcommand;
use commands::InstructionCommand;
use contracts::ContractCommand;
pub(super) use contracts::{CallArgs as ContractCallArgs, salt as parse_salt};
use controls::ControlCommand;
use files::FileCommand;
use holds::HoldCommand;
use membership::MembershipCommand;
use quorate_abi::Abi;
use quorate_keys::OpenKey;
use quorate_platform::clock::now;
use quorate_platform::files::check_out;
use quorate_platform::output::Output;
use quorate_procedures::AcceptedRisks;
use quorate_procedures::Session;
use quorate_procedures::amounts::Units;
use quorate_procedures::tx::{Sender, Sent, StepBuilder, describe, file, review, steps, submit};
use quorate_types::transaction::replacement_marker;
use quorate_types::{AccountId, Height, Instruction, Nonce, Step, TransactionBody};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TxCommand {
    #[command(flatten)]
    Instruction(InstructionCommand),
    #[command(flatten)]
    Contract(ContractCommand),
    #[command(flatten)]
    Membership(MembershipCommand),
    #[command(flatten)]
    Control(ControlCommand),
    #[command(flatten)]
    Hold(HoldCommand),
    /// Submit several instructions from a JSON file as one transaction.
    ///
    /// Either all instructions take effect or none does. The file holds a list of instructions in the API's
    /// format. Add `actor` to an instruction that acts for another account than the sender: `[{"type":
    /// "transfer", "actor": …, "to": …, "asset": …, "amount": "5.25 EUR", "memo_text": "Invoice 5"}]`.
    ///
    /// The fields `memo`, `key`, `value` and `metadata` are hex. To give text, use `memo_text`, `key_text`,
    /// `value_text` or `metadata_text` instead. A hex `memo` needs the prefix 0x. Write an amount
    /// in quotes, as "5.25 EUR" or "525 units".
    ///
    /// A `call_contract` step has an `address`, and optionally `input` in hex, an amount as `value`, and `gas`. The field
    /// `time_ms` of a time condition can be a date such as "2027-03-31T17:00Z".
    Steps {
        /// The JSON file with the list of instructions. Several files are joined in order, such as the step that `quorate
        /// private put --step-out` has written and a payment.
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
        #[command(flatten)]
        risks: ClaimRisks,
        #[command(flatten)]
        keys: WeakerKeys,
        #[command(flatten)]
        signing: SigningArgs,
    },
    #[command(flatten)]
    File(FileCommand),
    /// Submit a signed transaction from a file.
    #[command(visible_alias = "broadcast")]
    Submit {
        /// The transaction file with all required signatures.
        file: PathBuf,
        #[command(flatten)]
        risks: ClaimRisks,
        #[command(flatten)]
        payees: UncheckedPayees,
        #[command(flatten)]
        keys: WeakerKeys,
        #[command(flatten)]
        sending: SendingArgs,
        #[command(flatten)]
        abis: AbiFiles,
    },
    /// Show what became of a transaction or a payment.
    ///
    /// The status is committed, pending, never or unknown. Only after never, or after a committed transaction has failed,
    /// is it safe to make the payment with a new transaction, unless the transaction that took its nonce made or
    /// cancelled the same payment. The command fails unless the transaction has succeeded.
    Status(status::StatusArgs),
    /// Cancel a pending transaction by replacing it with an empty one.
    ///
    /// The pending transaction can still be committed first. It is cancelled only once the empty one is committed.
    /// Behind a missing nonce, the empty transaction waits until that nonce is used, so pass --no-wait. To send other steps
    /// instead, give another command the options --nonce and --replace.
    Cancel(CancelArgs),
    /// Get past stuck nonces by using them for empty transactions.
    ///
    /// The command fills the gaps below the account's pending transactions, and replaces a pending transaction that has
    /// become invalid. The transactions that were waiting then execute. `quorate query nonce` shows what is stuck.
    SkipNonce(status::SkipArgs),
}

pub(crate) fn run(command: TxCommand, output: Output) -> Result<(), CliError> {
    // With any ABI, the JSON output has the decoded logs of the system contracts.
    let built_in = Some(&Abi::default());
    match command {
        TxCommand::Instruction(command) => {
            make_accepting(command.accepted_risks(), command.signing(), None, output, |builder| {
                Ok(vec![command.instruction(builder)?.into()])
            })
        }
        TxCommand::Contract(command) => make(command.signing(), None, output, |builder| {
            Ok(vec![command.instruction(builder.sender, builder.units)?.into()])
        }),
        TxCommand::Membership(command) => {
            make(command.signing(), built_in, output, |builder| command.steps(builder))
        }
        TxCommand::Control(command) => {
            make(&command.target().signing, built_in, output, |builder| command.steps(builder))
        }
        TxCommand::Hold(command) => {
            make_accepting(command.accepted_risks(), command.signing(), built_in, output, |builder| {
                command.steps(builder)
            })
        }
        TxCommand::Steps { files, risks, keys, signing } => {
            make_accepting(risks.accepted().and(keys.accepted()), &signing, None, output, |builder| {
                let lists = files.iter().map(|file| steps::read(file, &Terminal::new(output)));
                let written = lists.collect::<Result<Vec<_>, _>>()?.concat();
                builder.units.read_steps(&written, builder.sender)
            })
        }
        TxCommand::File(command) => files::run(&command, output),
        TxCommand::Submit { file, risks, payees, keys, sending, abis } => {
            let accepted = risks.accepted().and(payees.accepted()).and(keys.accepted());
            let session = sending.session(output)?.accepting(accepted);
            let file = file::read(&file)?;
            if session.trust.is_some() {
                session.chain_id(Some(file.chain), "the file")?;
            }
            // The logs and results of linked assets and system contracts are decoded without --abi.
            let calls = file.body.instructions.iter().any(|step| step.instruction.gas_limit().is_some());
            let abi = (calls || abis.is_given()).then(|| abis.read()).transpose()?;
            print(submit(&session, &file, !sending.no_wait), &session, &file.body, abi.as_ref(), output)
        }
        TxCommand::Status(args) => status::show(&args, output),
        TxCommand::Cancel(args) => cancel(&args, output),
        TxCommand::SkipNonce(args) => status::skip_nonces(&args, output),
    }
}

/// Signs one contract call, and sends it or writes it to a file. The ABI decodes its result, logs and errors.
pub(super) fn send_with_abi(
    args: &SigningArgs,
    call: Instruction,
    arguments: &[String],
    abi: &Abi,
    output: Output,
) -> Result<(), CliError> {
    make(args, Some(abi), output, |builder| Ok(vec![builder.typed_call(call, arguments)?]))
}

/// Signs one step, and writes it to a file or else waits for its receipt.
pub(super) fn send_and_wait(mut args: SigningArgs, step: Step, output: Output) -> Result<(), CliError> {
    args.sending.no_wait = false;
    make(&args, None, output, |_| Ok(vec![step]))
}

/// Makes and signs a transaction, then sends it or writes it to a file.
fn make(
    args: &SigningArgs,
    abi: Option<&Abi>,
    output: Output,
    steps: impl FnOnce(&StepBuilder) -> Result<Vec<Step>, CliError>,
) -> Result<(), CliError> {
    make_accepting(AcceptedRisks::default(), args, abi, output, steps)
}

/// Runs [`make`] for a command whose own options can accept risks.
fn make_accepting(
    risks: AcceptedRisks,
    args: &SigningArgs,
    abi: Option<&Abi>,
    output: Output,
    steps: impl FnOnce(&StepBuilder) -> Result<Vec<Step>, CliError>,
) -> Result<(), CliError> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    args.out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let session = args.sending.session(output)?.accepting(risks.and(args.payees.accepted()));
    let mut sender = Sender::new(&session, account, &keys, args.chain_id)?;
    sender.abi = abi;
    let units = Units::of(&session)?;
    let mut builder = StepBuilder::new(&session, &units, account);
    builder.signers = keys.iter().map(OpenKey::public).collect();
    builder.signers.retain(|key| Some(AccountId::from(*key)) != args.sponsor);
    builder.is_repeatable = args.idempotency_key.is_some();
    let mut steps = steps(&builder)?;
    review::announce(&session, &units, account, &steps)?;
    if !steps.is_empty() {
        steps.splice(0..0, args.conditions()?);
        steps.extend(args.replace.then(|| replacement_marker(now())));
    }
    let mut body = sender.body(steps, args.idempotency_key.as_ref())?;
    (body.valid_until, body.sponsor) = (Height(args.valid_until), args.sponsor);
    let nonce = args.nonce.map(Nonce);
    let Some(path) = &args.out else {
        return print(sender.send(&body, nonce, !args.sending.no_wait), &session, &body, abi, output);
    };
    let (text, json) = file::create(path, sender.prepare(&body, nonce)?, &session)?;
    Ok(output.answer(&text, &json)?)
}

/// Signs a transaction that only replaces the pending one with its nonce, then sends it or writes it to a file.
fn cancel(args: &CancelArgs, output: Output) -> Result<(), CliError> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    args.out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let session = args.sending.session(output)?;
    let sender = Sender::new(&session, account, &keys, None)?;
    let of_key = args.idempotency_key.iter().flat_map(|key| key.cancellation(account));
    let mut body = sender.body(of_key.chain([replacement_marker(now())]).collect(), None)?;
    body.sponsor = args.sponsor;
    let nonce = Some(Nonce(args.nonce));
    if let Some(path) = &args.out {
        let (text, json) = file::create(path, sender.prepare(&body, nonce)?, &session)?;
        return Ok(output.answer(&text, &json)?);
    }
    let sent = sender.send(&body, nonce, !args.sending.no_wait);
    if let Ok(Sent::Accepted(id)) = &sent {
        output.progress(&format!(
            "nothing is cancelled until the cancellation is committed. To check that, run: quorate tx status {id}"
        ));
    }
    print(sent, &session, &body, None, output)
}

/// Sends one instruction by itself, and prints its receipt.
pub(super) fn send_alone(
    session: &Session,
    key: &OpenKey,
    instruction: &Instruction,
    output: Output,
) -> Result<(), CliError> {
    let sender = Sender::new(session, key.public().into(), std::slice::from_ref(key), None)?;
    let body = sender.body(vec![instruction.clone().into()], None)?;
    print(sender.send(&body, None, true), session, &body, None, output)
}

/// Prints the outcome of a transaction, and fails if the transaction did.
fn print(
    sent: Result<Sent, CliError>,
    session: &Session,
    body: &TransactionBody,
    abi: Option<&Abi>,
    output: Output,
) -> Result<(), CliError> {
    if let Err(CliError::Unknown { id, .. }) = &sent {
        output.text(&id.to_string())?;
    }
    let (text, json, failure) = describe(session, body, sent, abi)?;
    output.answer(&text, &json)?;
    failure.map_or(Ok(()), Err)
}
