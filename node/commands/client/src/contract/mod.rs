//! `quorate contract`, which works with Solidity contracts through their ABIs and storage layouts.
//!
//! `call.rs` builds a transaction instruction and hands it to the code of `quorate tx`, so all options for signing apply.
#![allow(rustdoc::broken_intra_doc_links, reason = "the help texts show Solidity arrays and mappings")]

mod build_output;
mod call;
mod function;
mod prove;
mod publications;
mod publish;
mod trace;
mod verify_source;

use crate::error::Error;
use call::{CallArgs, DeployArgs, ReadArgs};
use clap::Subcommand;
use prove::{LogsArgs, ProveArgs};
use publish::{PublishArgs, PublisherArgs};
use quorate_platform::output::Output;
use trace::TraceArgs;
use verify_source::VerifySourceArgs;

#[derive(Debug, Subcommand)]
pub enum ContractCommand {
    /// Deploy a contract from its artifact, and print its address.
    ///
    /// The contract is created through the CREATE2 factory, which is therefore the constructor's `msg.sender`. Pass the
    /// owner as an argument. The address depends only on the code, the arguments and the salt.
    Deploy(DeployArgs),
    /// Call a contract's function in a transaction.
    ///
    /// The command prints the function's result and the decoded logs, or the contract's error.
    #[command(visible_alias = "send")]
    Call(CallArgs),
    /// Run a contract's function without a transaction.
    ///
    /// The result comes from the node and has no proof. Use `quorate contract prove` for a value that you can verify.
    Read(ReadArgs),
    /// Show and decode the logs of a transaction, or save their proof.
    Logs(LogsArgs),
    /// Show the internal calls of a committed transaction.
    ///
    /// The node executes the transaction again, so the trace has no proof. An older transaction needs a node with
    /// `history` turned on.
    Trace(TraceArgs),
    /// Prove a contract's variable, storage slots or code.
    ///
    /// With --out, the command saves a proof that `quorate proof verify` checks offline. With --genesis, it verifies the
    /// proof itself.
    Prove(ProveArgs),
    /// Publish a contract's ABI and sources for the explorer.
    ///
    /// The command stores them as data entries of your account, which count against its state quota. Everybody who can read
    /// the chain can read them, and they stay in its blocks. They apply to every contract with the same code, and replace
    /// your earlier publication for it. The command is safe to repeat after an interruption.
    Publish(PublishArgs),
    /// Remove your publication for a contract from the state.
    Unpublish(PublisherArgs),
    /// Compile a contract's published sources and compare with its code.
    ///
    /// The compiler runs on your machine. The command fails unless the sources compile to the published ABI and to the code
    /// on the chain, apart from immutable values and library addresses, which it prints. It does not check the constructor
    /// or the contract's storage.
    VerifySource(VerifySourceArgs),
}

pub(crate) fn run(command: &ContractCommand, output: Output) -> Result<(), Error> {
    match command {
        ContractCommand::Deploy(args) => call::deploy(args, output),
        ContractCommand::Call(args) => call::call(args, output),
        ContractCommand::Read(args) => call::read(args, output),
        ContractCommand::Logs(args) => prove::logs(args, output),
        ContractCommand::Trace(args) => trace::trace(args, output),
        ContractCommand::Prove(args) => prove::run(args, output),
        ContractCommand::Publish(args) => publish::publish(args, output),
        ContractCommand::Unpublish(args) => publish::unpublish(args, output),
        ContractCommand::VerifySource(args) => verify_source::verify(args, output),
    }
}
