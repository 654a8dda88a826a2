//! `quorate tx`: signs transactions and sends them.
//!
//! A [`StepCommand`] builds a transaction's *steps*, each of which is an instruction with the account that it acts for. `send`
//! shows them and passes them to a `sender::Sender`, which runs the `checks` and signs. The SDK chooses nonces, retries and
//! decides the outcome, which `report` prints.
//!
//! If several people must sign, one writes the transaction into a `file` (`--out`), the others review it and add their signatures
//! (`tx sign`), and anybody sends it (`tx submit`).

pub(crate) mod arguments;
mod attach;
mod builder;
mod bytecode;
mod cancel;
mod checks;
mod consent;
pub(crate) mod contracts;
mod control_failures;
mod controls;
mod file;
mod hold_checks;
mod holds;
mod instructions;
mod membership;
mod repetition;
pub(crate) mod report;
mod review;
pub(crate) mod send;
pub(crate) mod sender;
mod sign;
mod status;
mod steps;
#[cfg(test)]
mod tests;

use crate::error::Error;
use crate::options::abi_files::AbiFiles;
use crate::options::shared::WithOptions;
use crate::sdk::AcceptedRisks;
use arguments::{ClaimRisks, SendingArgs, SigningArgs, UncheckedPayees, WeakerKeys};
use builder::StepBuilder;
use cancel::{CancelArgs, SkipArgs, cancel};
use clap::Subcommand;
use contracts::ContractCommand;
use controls::{ControlCommand, TargetAsset};
use holds::HoldCommand;
use instructions::InstructionCommand;
use membership::MembershipCommand;
use quorate_abi::Abi;
use quorate_platform::output::Output;
use quorate_types::Step;
use report::print_outcome;
use send::sign_and_send;
use sender::submit;
use sign::FileCommand;
use status::StatusArgs;
use std::path::PathBuf;

/// The subcommands that build the steps of a new transaction.
#[derive(Debug, Subcommand)]
pub enum StepCommand {
    #[command(flatten)]
    Instruction(InstructionCommand),
    #[command(flatten)]
    Contract(ContractCommand),
    #[command(flatten)]
    Membership(MembershipCommand),
    #[command(flatten)]
    Control(WithOptions<ControlCommand, TargetAsset>),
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
    },
}

impl StepCommand {
    fn accepted_risks(&self) -> AcceptedRisks {
        match self {
            Self::Instruction(command) => command.accepted_risks(),
            Self::Hold(command) => command.accepted_risks(),
            Self::Steps { risks, keys, .. } => risks.accepted().and(keys.accepted()),
            _ => AcceptedRisks::default(),
        }
    }

    /// Returns an empty ABI if the steps call system contracts. With any ABI, the JSON output has their decoded logs.
    fn abi(&self) -> Option<Abi> {
        matches!(self, Self::Membership(_) | Self::Control(_) | Self::Hold(_)).then(Abi::default)
    }

    fn steps(&self, builder: &StepBuilder) -> Result<Vec<Step>, Error> {
        match self {
            Self::Instruction(command) => Ok(vec![command.instruction(builder)?.into()]),
            Self::Contract(command) => Ok(vec![command.instruction(builder)?.into()]),
            Self::Membership(command) => command.steps(builder),
            Self::Control(WithOptions { command, options }) => command.steps(options, builder),
            Self::Hold(command) => command.steps(builder),
            Self::Steps { files, .. } => {
                let lists = files.iter().map(|file| steps::read(file, &*builder.session.user));
                builder.units.read_steps(&lists.collect::<Result<Vec<_>, _>>()?.concat(), builder.sender)
            }
        }
    }
}

#[derive(Debug, Subcommand)]
pub enum TxCommand {
    #[command(flatten)]
    New(Box<WithOptions<StepCommand, SigningArgs>>),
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
    Status(StatusArgs),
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
    SkipNonce(SkipArgs),
}

pub(crate) fn run(command: TxCommand, output: Output) -> Result<(), Error> {
    match command {
        TxCommand::New(new) => {
            let WithOptions { command, options } = *new;
            let risks = command.accepted_risks();
            sign_and_send(&options, risks, command.abi().as_ref(), output, |builder| command.steps(builder))
        }
        TxCommand::File(command) => sign::run(&command, output),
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
            let sent = submit(&session, &file, !sending.no_wait);
            print_outcome(sent, &session, &file.body, abi.as_ref(), output)
        }
        TxCommand::Status(args) => status::show(&args, output),
        TxCommand::Cancel(args) => cancel(&args, output),
        TxCommand::SkipNonce(args) => cancel::skip_nonces(&args, output),
    }
}
