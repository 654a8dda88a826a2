//! `quorate inbox request` and `cancel`, which create and stop a payment request. A request waits on a *board* (a shared
//! directory, a server or the chain) for the approvals of the paying account's keys. A *reference* is a payment's idempotency key.

use super::arguments::{InboxArgs, KeyFiles, SearchArgs};
use super::authoring::{author, explain_unconfirmed};
use super::find_and_submit::{NO_BOARD, not_found, submit_and_print};
use super::handle::Inbox;
use super::reading::{RequestName, write_file};
use super::reviewed::Reviewed;
use super::text::print_request;
use crate::amounts::{AssetArg, Units};
use crate::error::{Error, invalid_value, reject};
use crate::options::values::{account_id, payee};
use crate::sdk::run;
use crate::terminal::Terminal;
use crate::tx::arguments::UncheckedPayees;
use clap::Args;
use quorate_platform::files::check_output_path;
use quorate_platform::output::Output;
use quorate_rpc_client::types::amount::WrittenAmount;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::payees::Payee;
use quorate_sdk::requests::{Payment, PaymentState};
use quorate_types::AccountId;
use quorate_types::codec::Bytes;
use serde_json::json;
use std::path::PathBuf;
use std::time::Duration;

#[derive(Debug, Args)]
pub struct RequestArgs {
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
    inbox_args: InboxArgs,
}

#[derive(Debug, Args)]
pub struct CancelArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE", required_unless_present = "all")]
    request: Option<RequestName>,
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
    lookup: SearchArgs,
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
    fn check(&self, inbox: &Inbox) -> Result<(), Error> {
        match &self.out {
            Some(path) => Ok(check_output_path(path, |_| false)?),
            None if inbox.has_board() => Ok(()),
            None => reject(format!("{NO_BOARD}. To write the request to a file instead, pass --out")),
        }
    }

    fn submit_and_print(&self, inbox: &Inbox, mut reviewed: Reviewed, output: Output) -> Result<(), Error> {
        self.out.iter().try_for_each(|path| write_file(path, reviewed.request.clone()))?;
        reviewed.file.clone_from(&self.out);
        submit_and_print(inbox, reviewed, !self.no_submit, output)
    }
}

pub(super) fn request(args: &RequestArgs, output: Output) -> Result<(), Error> {
    let session = args.inbox_args.session(Terminal::new(output))?.accepting(args.payees.accepted());
    let inbox = args.inbox_args.inbox(session.clone(), Some(args.account))?;
    args.result.check(&inbox)?;
    if args.amount.symbol().is_none() && args.asset.is_none() {
        return reject(
            "the amount has no currency. Write it with its symbol, such as \"1250.00 EUR\", or pass --asset",
        );
    }
    let memo =
        Bytes::new(args.memo.clone().unwrap_or_default().into_bytes()).map_err(invalid_value("--memo"))?;
    let (asset, amount) =
        Units::of(&session)?.read_payment(&args.amount, args.asset.as_ref(), args.account)?;
    let payment = Payment::new(args.reference.clone(), session.payee(args.to)?, asset, amount, memo);
    let reviewed = inbox.request(&args.keys.open()?, args.account, vec![payment], args.expires)?;
    args.result.submit_and_print(&inbox, reviewed, output)
}

pub(super) fn cancel(args: &CancelArgs, output: Output) -> Result<(), Error> {
    let Some(wanted) = &args.request else {
        let session = args.lookup.inbox_args.session(Terminal::new(output))?;
        let count = run(author(&session, &args.keys.open()?)?.withdraw_all_requests())
            .map_err(explain_unconfirmed)?;
        let text = format!(
            "Open requests that were stopped: {count}. No request of this key can be paid any more. Check the account's statement \
             for payments that were made before."
        );
        return Ok(output.answer(&text, &json!({ "withdrawn": count }))?);
    };
    let inbox = args.lookup.open(Terminal::new(output))?;
    let Some(target) = inbox.find(wanted)? else {
        return not_found(&inbox, wanted).map_err(|error| {
            Error::Usage(format!(
                "{error}. Nothing was cancelled, and a copy of the request may still be paid. Give its file, or let its author \
                 run `quorate inbox cancel --all`"
            ))
        });
    };
    let keys = args.keys.open()?;
    let author_index = keys.iter().position(|key| key.public() == target.review.author);
    if !args.block_references && author_index.is_some_and(|position| position > 0) {
        return reject(
            "nothing was cancelled. Give the author's key first to withdraw the request, or pass --block-references to block its \
             references for ever",
        );
    }
    if args.block_references || author_index.is_none() {
        args.result.check(&inbox)?;
        let cancellation = inbox.request_cancellation(&keys, &target)?;
        output.progress(&format!(
            "this is a cancellation of the request {}, which can still be paid until the cancellation is approved and submitted",
            target.short_id()
        ));
        return args.result.submit_and_print(&inbox, cancellation, output);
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
