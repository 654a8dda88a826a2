//! Turns a command's steps (instructions) and signing options into a transaction, and sends it or writes it to a file.

use super::arguments::SigningArgs;
use super::builder::StepBuilder;
use super::report::print_outcome;
use super::sender::Sender;
use super::{file, review};
use crate::amounts::Units;
use crate::error::Error;
use crate::options::keys::{open_keys, sender};
use crate::sdk::AcceptedRisks;
use crate::session::Session;
use quorate_abi::Abi;
use quorate_keys::OpenKey;
use quorate_platform::clock::now;
use quorate_platform::files::check_output_path;
use quorate_platform::output::Output;
use quorate_types::transaction::replacement_marker;
use quorate_types::{AccountId, Height, Instruction, Nonce, Step};

/// Builds and signs a transaction, then sends it or writes it to a file. `risks` are those that the command's own options accept.
pub(super) fn sign_and_send(
    args: &SigningArgs,
    risks: AcceptedRisks,
    abi: Option<&Abi>,
    output: Output,
    steps: impl FnOnce(&StepBuilder) -> Result<Vec<Step>, Error>,
) -> Result<(), Error> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    args.out.as_deref().map_or(Ok(()), |path| check_output_path(path, |_| false))?;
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
    body.valid_until = Height(args.valid_until);
    body.sponsor = args.sponsor;
    let nonce = args.nonce.map(Nonce);
    let Some(path) = &args.out else {
        return print_outcome(sender.send(&body, nonce, !args.sending.no_wait), &session, &body, abi, output);
    };
    file::create(path, sender.prepare(&body, nonce)?, &session, output)
}

/// Signs one contract call, and sends it or writes it to a file. The ABI decodes its result, logs and errors.
pub(crate) fn send_with_abi(
    args: &SigningArgs,
    call: Instruction,
    arguments: &[String],
    abi: &Abi,
    output: Output,
) -> Result<(), Error> {
    let steps = |builder: &StepBuilder| Ok(vec![builder.typed_call(call, arguments)?]);
    sign_and_send(args, AcceptedRisks::default(), Some(abi), output, steps)
}

/// Signs one step, and writes it to a file or else waits for its receipt.
pub(crate) fn send_and_wait(mut args: SigningArgs, step: Step, output: Output) -> Result<(), Error> {
    args.sending.no_wait = false;
    sign_and_send(&args, AcceptedRisks::default(), None, output, |_| Ok(vec![step]))
}

/// Sends one instruction by itself, and prints its receipt.
pub fn send_alone(
    session: &Session,
    key: &OpenKey,
    instruction: &Instruction,
    output: Output,
) -> Result<(), Error> {
    let sender = Sender::new(session, key.public().into(), std::slice::from_ref(key), None)?;
    let body = sender.body(vec![instruction.clone().into()], None)?;
    print_outcome(sender.send(&body, None, true), session, &body, None, output)
}
