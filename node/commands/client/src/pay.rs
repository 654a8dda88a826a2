//! `quorate pay`, which pays the rows of a spreadsheet. It pays them directly, or posts them as a payment request on a *board*,
//! the place where the account's other keys find and approve it.

use crate::error::{Error, reject};
use crate::inbox::Reviewed;
use crate::inbox::arguments::BoardArgs;
use crate::inbox::text::print_request;
use crate::options::keys::{UnlockArgs, open_keys, sender};
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::payment_file::{Options, PaymentFile, Requests};
use crate::session::Session;
use crate::terminal::Terminal;
use crate::tx::report::unless_verified;
use clap::Args;
use quorate_keys::OpenKey;
use quorate_platform::interruption::stop_flag;
use quorate_platform::output::{Output, quoted};
use quorate_types::AccountId;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

/// Pay the rows of a spreadsheet, each exactly once.
///
/// The file needs the columns `to`, `amount` and `reference`, and can have `asset` and `memo`. The command checks all rows,
/// shows the totals and asks before it pays. It writes each row's outcome to a result file, and fails unless every row is paid.
///
/// It is safe to interrupt and repeat the command, because an account pays each reference at most once. With --board, the
/// unpaid rows become one request that the account's other keys approve with `quorate inbox approve`.
#[derive(Debug, Args)]
pub struct PayArgs {
    /// The .xlsx, .ods or CSV file, as a spreadsheet has saved it.
    file: PathBuf,
    /// The key file of the paying account. Repeat the option for further keys of a multisig account. With --board, the first
    /// key is the request's author, and can be any account's. With --account and --check, you can omit it.
    #[arg(long = "key", value_name = "FILE", required_unless_present_all = ["account", "check"])]
    keys: Vec<PathBuf>,
    /// The address of the paying account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    #[command(flatten)]
    options: Options,
    /// Only check the file and show its totals. Nothing is signed, and no result file is written.
    #[arg(long, conflicts_with = "out")]
    check: bool,
    /// Pay without asking for confirmation.
    #[arg(long)]
    yes: bool,
    /// The result file. It replaces only an earlier result file [default: FILE with the ending .result.csv].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    board: BoardArgs,
    /// The time after which a new request on the board can no longer be paid, such as 12h or 30d.
    #[arg(long, value_name = "DURATION", default_value = "7d", value_parser = quorate_input::duration::parse)]
    expires: Duration,
    #[command(flatten)]
    unlocking: UnlockArgs,
    #[command(flatten)]
    node: NodeAddress,
}

/// A payment file that has been checked, with the means to pay it.
struct Run<'a> {
    session: &'a Session,
    keys: Arc<[OpenKey]>,
    file: PaymentFile,
    /// The payment requests that have rows of the file, or `None` without a board.
    requests: Option<Requests>,
    output: Output,
}

pub(crate) fn run(args: &PayArgs, output: Output) -> Result<(), Error> {
    let session = args.node.session()?.reporting(Terminal { output, yes: args.yes });
    let mut run = Run::check(args, &session, output)?;
    run.file.warnings.iter().for_each(|warning| session.user.warn(warning));
    if !run.file.problems().is_empty() {
        return run.report_problems();
    }
    if args.check {
        run.file.find_transactions(&session);
        output.text(&run.file.summary())?;
        let caveat = unless_verified(run.is_verified());
        return run.report(&format!("The file has no problems{caveat}. Nothing was paid."), None);
    }
    let result = args.out.clone().unwrap_or_else(|| args.file.with_extension("result.csv"));
    PaymentFile::check_result_path(&result)?;
    if !run.confirm()? {
        return run.conclude(Ok(()), &result);
    }
    let sent = match &mut run.requests {
        Some(requests) => run.file.request(requests, &run.keys, args.expires, &result),
        None => run.file.pay(&session, &run.keys, &result, &*stop_flag()?),
    };
    run.conclude(sent, &result)
}

impl<'a> Run<'a> {
    fn check(args: &PayArgs, session: &'a Session, output: Output) -> Result<Self, Error> {
        let keys: Arc<[OpenKey]> = open_keys(&args.keys, &args.unlocking)?.into();
        let payer = sender(args.account, &keys)?;
        session.chain_id(None, "--genesis")?;
        let mut file = PaymentFile::read(session, &args.file, payer, &args.options)?;
        let requests =
            args.board.open(session)?.map(|board| file.find_requests(session, board, &keys)).transpose()?;
        // A low balance is only a warning if the rows go to another account's approvers, who can still raise it. Without
        // --account, the first key pays alone and at once.
        file.check(session, &args.options, requests.is_some() && args.account.is_some())?;
        if requests.is_some() {
            file.check_request_size();
        }
        Ok(Self { session, keys, file, requests, output })
    }

    /// Shows the totals. If there is something to send, it fails unless the user agrees, and returns `true`.
    fn confirm(&self) -> Result<bool, Error> {
        let summary = self.file.summary();
        let due = self.file.due();
        let question = match &self.requests {
            None if due > 0 => {
                self.file.check_keys(self.session, &Vec::from_iter(self.keys.iter().map(OpenKey::public)))?;
                "Pay this file?"
            }
            Some(_) if due > 0 => {
                "Request these payments? Your keys approve the new request if they are the payer's, and every payment that has \
                 enough approvals is paid now."
            }
            Some(requests) if requests.has_approved() => "These payments have their approvals. Pay them now?",
            _ => {
                self.output.progress(&summary);
                return Ok(false);
            }
        };
        self.session.user.confirm(&summary, question).map(|()| true)
    }

    /// Writes and prints the outcomes, even after `sent` has failed.
    fn conclude(mut self, sent: Result<(), Error>, result: &Path) -> Result<(), Error> {
        self.file.find_transactions(self.session);
        let written = self.file.write_result(result);
        let mut lines = self.file.failures();
        let place = written.as_ref().map(|()| format!(" The result file is {}.", quoted(result)));
        let caveat = unless_verified(self.is_verified());
        lines.push(format!("{}{caveat}.{}", self.file.counts(), place.unwrap_or_default()));
        self.report(&lines.join("\n"), written.is_ok().then_some(result))?;
        sent.and(written)?;
        match self.file.not_paid() {
            0 => Ok(()),
            _ if self.reviewed().any(|reviewed| reviewed.review.state.is_open()) => reject(
                "the file is not paid yet. After its approval, repeat the command to update the result file",
            ),
            _ => reject(
                "not every row is paid. The result file gives the causes. It is safe to repeat the command",
            ),
        }
    }

    /// Checks whether the assets, the balance and the outcomes are proven against a genesis document.
    const fn is_verified(&self) -> bool {
        self.session.trust.is_some()
    }

    fn reviewed(&self) -> impl Iterator<Item = &Reviewed> {
        self.requests.iter().flat_map(Requests::iter)
    }

    fn report_problems(&self) -> Result<(), Error> {
        let lines: Vec<_> = self.file.problems().iter().map(ToString::to_string).collect();
        self.print(&lines.join("\n"), None)?;
        let count =
            if lines.len() == 1 { "a problem".to_owned() } else { format!("{} problems", lines.len()) };
        reject(format!("nothing was paid in this run, because the check found {count}"))
    }

    fn report(&self, text: &str, result: Option<&Path>) -> Result<(), Error> {
        if !self.output.is_json() {
            self.reviewed().try_for_each(|reviewed| print_request(reviewed, self.output))?;
        }
        self.print(text, result)
    }

    /// Builds the JSON only if it is wanted, because for a large file that takes longer than reading it.
    fn print(&self, text: &str, result: Option<&Path>) -> Result<(), Error> {
        let json = if self.output.is_json() { self.to_json(result) } else { Value::Null };
        Ok(self.output.answer(text, &json)?)
    }

    fn to_json(&self, result: Option<&Path>) -> Value {
        let request =
            |reviewed: &Reviewed| json!({ "id": reviewed.review.id, "state": reviewed.review.state });
        let mut json = self.file.to_json();
        json["requests"] = self.reviewed().map(request).collect();
        json["verified"] = self.is_verified().into();
        json["result_file"] = json!(result.map(Path::to_string_lossy));
        json
    }
}
