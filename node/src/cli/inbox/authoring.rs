//! `quorate inbox request`, `cancel` and `setup`.

use super::arguments::{KeyFiles, Lookup, Places};
use super::find_and_submit::{NO_BOARD, conclude, not_found};
use super::text::print_request;
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::cli::tx::{UncheckedPayees, account_id, open_keys, payee, sender};
use crate::error::{CliError, reject};
use clap::Args;
use quorate_keys::OpenKey;
use quorate_platform::files::check_out;
use quorate_platform::output::{Output, quoted};
use quorate_procedures::amounts::{AssetArg, Units, WrittenAmount};
use quorate_procedures::bad;
use quorate_procedures::inbox::{Inbox, Reviewed, Wanted, allow_requests, withdraw_all, write_setup};
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::payees::Payee;
use quorate_sdk::requests::{Payment, PaymentState};
use quorate_types::AccountId;
use quorate_types::codec::Bytes;
use serde_json::json;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug, Args)]
pub(crate) struct RequestArgs {
    /// The address of the paying account.
    #[arg(long, visible_alias = "from", value_name = "ADDRESS", value_parser = account_id)]
    account: AccountId,
    /// The address of the receiving account.
    #[arg(long, value_name = "ADDRESS", value_parser = payee)]
    to: Payee,
    /// The amount with its symbol, such as "5.25 EUR". With --asset, it can be "525 units".
    #[arg(long, value_name = "AMOUNT")]
    amount: WrittenAmount,
    /// The asset's id or symbol [default: the chain's only asset with the amount's symbol].
    #[arg(long, value_name = "ID|SYMBOL")]
    asset: Option<AssetArg>,
    /// A name for this payment, such as an invoice number. The account pays each reference at most once. It becomes public
    /// with the payment.
    #[arg(long, value_name = "TEXT")]
    reference: IdempotencyKey,
    /// A note for the receiver, of at most 256 bytes. It becomes public with the payment.
    #[arg(long, value_name = "TEXT")]
    memo: Option<String>,
    /// The time after which the request can no longer be paid, such as 12h or 30d.
    #[arg(long, value_name = "DURATION", default_value = "7d", value_parser = quorate_input::duration::parse)]
    expires: Duration,
    #[command(flatten)]
    payees: UncheckedPayees,
    #[command(flatten)]
    keys: KeyFiles,
    #[command(flatten)]
    result: NewRequest,
    #[command(flatten)]
    places: Places,
}

#[derive(Debug, Args)]
pub(crate) struct CancelArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE", required_unless_present = "all")]
    request: Option<Wanted>,
    /// Withdraw all open requests of which your key is the author, for every paying account. This needs neither the board nor
    /// the requests' files.
    #[arg(long, conflicts_with_all = ["request", "block_references", "out", "no_submit", "account"])]
    all: bool,
    /// Create a cancellation even with the author's key, so that no other request or transaction can pay the references.
    #[arg(long)]
    block_references: bool,
    #[command(flatten)]
    keys: KeyFiles,
    #[command(flatten)]
    result: NewRequest,
    #[command(flatten)]
    lookup: Lookup,
}

/// The options that decide what happens to a new request.
#[derive(Debug, Args)]
struct NewRequest {
    /// Write the new request to this file, for approvers without a board.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Do not submit the new request, even if your keys are enough to approve it.
    #[arg(long)]
    no_submit: bool,
}

impl NewRequest {
    /// Fails if a new request could be saved nowhere.
    fn check(&self, inbox: &Inbox<'_>) -> Result<(), CliError> {
        match &self.out {
            Some(path) => Ok(check_out(path, |_| false)?),
            None if inbox.has_board() => Ok(()),
            None => reject(format!("{NO_BOARD}. To write the request to a file instead, pass --out")),
        }
    }

    fn conclude(&self, inbox: &Inbox<'_>, mut reviewed: Reviewed, output: Output) -> Result<(), CliError> {
        self.out.iter().try_for_each(|path| reviewed.write(path))?;
        reviewed.file.clone_from(&self.out);
        conclude(inbox, reviewed, !self.no_submit, output)
    }
}

#[derive(Debug, Args)]
pub(crate) struct SetupArgs {
    /// The key file of the author who will create requests.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The number of the author's requests that can be open at once. A payment file counts as one.
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..))]
    requests: u32,
    /// The key file of an admin of the author's organisation or of the chain. Repeat the option for a multisig admin.
    #[arg(long = "admin-key", value_name = "FILE", required_unless_present = "out")]
    admin_keys: Vec<PathBuf>,
    /// The address of the admin's account [default: the address of the first --admin-key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id, requires = "admin_keys")]
    admin: Option<AccountId>,
    /// Write a file that an admin sends with `quorate tx steps`, so that the two keys need not be on one machine.
    #[arg(long, value_name = "FILE", conflicts_with = "admin_keys")]
    out: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn request(args: &RequestArgs, output: Output) -> Result<(), CliError> {
    let session = args.places.session(Terminal::new(output))?.accepting(args.payees.accepted());
    let inbox = args.places.inbox(&session, Some(args.account))?;
    args.result.check(&inbox)?;
    if args.amount.symbol().is_none() && args.asset.is_none() {
        return reject(
            "the amount has no currency. Write it with its symbol, such as \"1250.00 EUR\", or pass --asset",
        );
    }
    let memo = Bytes::new(args.memo.clone().unwrap_or_default().into_bytes()).map_err(bad("--memo"))?;
    let (asset, amount) =
        Units::of(&session)?.read_payment(&args.amount, args.asset.as_ref(), args.account)?;
    let payment = Payment::new(args.reference.clone(), session.payee(args.to)?, asset, amount, memo);
    let reviewed = inbox.request(&args.keys.open()?, args.account, vec![payment], args.expires)?;
    args.result.conclude(&inbox, reviewed, output)
}

pub(super) fn cancel(args: &CancelArgs, output: Output) -> Result<(), CliError> {
    let session = args.lookup.session(Terminal::new(output))?;
    let Some(wanted) = &args.request else {
        let count = withdraw_all(&session, &args.keys.open()?)?;
        let text = format!(
            "Open requests that were stopped: {count}. No request of this key can be paid any more. Check the account's statement \
             for payments that were made before."
        );
        return Ok(output.answer(&text, &json!({ "withdrawn": count }))?);
    };
    let inbox = args.lookup.inbox(&session)?;
    let Some(target) = inbox.find(wanted)? else {
        return not_found(&inbox, wanted).map_err(|error| {
            CliError::Usage(format!(
                "{error}. Nothing was cancelled, and a copy of the request may still be paid. Give its file, or let its author \
                 run `quorate inbox cancel --all`"
            ))
        });
    };
    let keys = args.keys.open()?;
    let author = keys.iter().position(|key| key.public() == target.review.author);
    if !args.block_references && author.is_some_and(|position| position > 0) {
        return reject(
            "nothing was cancelled. Give the author's key first to withdraw the request, or pass --block-references to block its \
             references for ever",
        );
    }
    if args.block_references || author.is_none() {
        args.result.check(&inbox)?;
        let cancellation = inbox.request_cancellation(&keys, &target)?;
        output.progress(&format!(
            "this is a cancellation of the request {}, which can still be paid until the cancellation is approved and submitted",
            target.short_id()
        ));
        return args.result.conclude(&inbox, cancellation, output);
    }
    let withdrawn = inbox.withdraw(&keys, target)?;
    print_request(&withdrawn, output)?;
    let review = &withdrawn.review;
    if review.payments.iter().any(|payment| payment.state == PaymentState::Waiting) {
        return reject(
            "the withdrawal has not taken effect, so the request can still be paid. Repeat it with another node",
        );
    }
    let effect = if review.is_cancellation { PaymentState::Cancelled } else { PaymentState::Paid };
    match review.payments.iter().filter(|payment| payment.state == effect).count() {
        0 => Ok(()),
        done => reject(format!(
            "the withdrawal came too late, because {done} of {} had already been carried out",
            review.payments.len()
        )),
    }
}

pub(super) fn setup(args: &SetupArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.session()?.reporting(Terminal::new(output));
    let author: Arc<[OpenKey]> = Arc::new([args.unlocking.open(&args.key)?]);
    let ready = format!("This key can have {} requests open at once.", args.requests);
    let Some(path) = &args.out else {
        let keys = open_keys(&args.admin_keys, &args.unlocking)?;
        let added = allow_requests(&session, &author, args.requests, sender(args.admin, &keys)?, &keys)?;
        return Ok(output.answer(&ready, &json!({ "requests": args.requests, "added": added }))?);
    };
    let (written, remaining) = write_setup(&session, &author, args.requests, path)?;
    let send =
        format!("Send the file to an admin, who runs:  quorate tx steps {} --key ADMIN.json", quoted(path));
    let text = match (written, remaining) {
        (0, _) => ready,
        (_, 0) => send,
        _ => format!(
            "{send}\nThe file allows {written} requests. Afterwards, repeat this command for the other {remaining}."
        ),
    };
    let file = (written > 0).then(|| path.to_string_lossy());
    Ok(output.answer(
        &text,
        &json!({ "requests": args.requests, "file": file, "written": written, "remaining": remaining }),
    )?)
}
