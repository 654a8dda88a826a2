//! `quorate statement`, which prints or saves an account statement.

pub(crate) mod pages;

use crate::amounts::{AssetArg, Units};
use crate::error::{Error, reject};
use crate::links::AccountArg;
use crate::options::node::NodeAddress;
use crate::options::paging::Period;
use crate::reads::explain_pruned;
use crate::session::Session;
use crate::terminal::Terminal;
use clap::Args;
use pages::{Format, StatementPages};
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, print_bytes};
use quorate_platform::{ErrorContext, PlatformError};
use quorate_rpc_client::types::state::Account;
use quorate_rpc_client::types::statement::{Csv, StatementOf};
use quorate_types::text::shown;
use quorate_types::{AccountId, AssetId};
use serde_json::json;
use std::io::Write;
use std::path::PathBuf;

const FORMATS: [&str; 3] = ["text", "csv", "json"];

/// Extensions of formats that users may expect, and that a text file must not pretend to have.
const UNSUPPORTED: [&str; 5] = ["html", "ods", "pdf", "xls", "xlsx"];

/// The number of an account's other assets that an empty statement of the native asset names.
const SUGGESTED_ASSETS: usize = 5;

/// Print an account statement for one asset and period.
///
/// A statement has the opening balance, every movement and the closing balance. The node must have `history` turned on.
/// With --genesis or --proof, a period that is too large for one proof is proven in several parts.
#[derive(Debug, Args)]
pub struct StatementArgs {
    /// The account's address.
    address: AccountArg,
    /// The asset's id, its ERC-20 address, or its symbol if no other asset has it [default: the native asset].
    #[arg(long)]
    asset: Option<AssetArg>,
    #[command(flatten)]
    period: Period,
    #[command(flatten)]
    export: Export,
    /// Also save the statement with its proofs to this file, which `quorate proof verify` checks offline.
    /// Several parts are saved as FILE.part1, FILE.part2 and so on.
    #[arg(long, value_name = "FILE")]
    proof: Option<PathBuf>,
    /// Save the proof even if its transactions reveal payments between other accounts, such as the other salaries of a payroll.
    #[arg(long, requires = "proof")]
    allow_other_payments: bool,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct Export {
    /// The format of the statement [default: by the extension of --out, otherwise text].
    #[arg(long, value_parser = FORMATS, ignore_case = true)]
    format: Option<String>,
    /// Write CSV with decimal commas and semicolons, for spreadsheets in German and many other languages.
    #[arg(long)]
    decimal_comma: bool,
    /// Write the statement to this new file. The file appears only once it is complete.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub(crate) fn run(args: &StatementArgs, output: Output) -> Result<(), Error> {
    args.export.check(output)?;
    if args.proof.is_some() && args.proof == args.export.out {
        return reject("--proof and --out name the same file. Give two names");
    }
    let session = args.node.session()?.reporting(Terminal::new(output));
    let written = fetch(args, &session).and_then(|statement| {
        let is_unused = statement.page.movements.is_empty() && statement.page.closing.balance.0 == 0;
        let account = statement.page.account;
        args.export.write(statement, output)?;
        if is_unused && args.asset.is_none() {
            suggest_assets(&session, account, output);
        }
        Ok(())
    });
    written.map_err(|error| explain_pruned(error, &session.node))
}

/// Names the other assets of an account that does not use the native one. It is only a hint, so a failure is ignored.
fn suggest_assets(session: &Session, account: AccountId, output: Output) {
    let (Ok(Some(found)), Ok(units)) = (session.find(Account::new(account)), Units::of(session)) else {
        return;
    };
    let others = found.balances.iter().filter(|one| one.asset != AssetId::NATIVE && one.amount.0 > 0);
    for other in others.take(SUGGESTED_ASSETS) {
        let held = units.words(other.asset, other.amount);
        output.progress(&format!(
            "note: this statement is for the native asset. The account holds {}. For that asset, add --asset {}",
            shown(&held),
            other.asset
        ));
    }
}

fn fetch(args: &StatementArgs, session: &Session) -> Result<StatementPages, Error> {
    let mut call = StatementOf::default();
    call.address = args.address.find(&session.node)?;
    call.asset = args.asset.as_ref().map(|asset| asset.find(&session.node)).transpose()?;
    (call.from, call.to) = (args.period.from, args.period.to);
    call.allow_other_payments = args.allow_other_payments;
    if args.proof.is_none() && session.trust.is_none() {
        return StatementPages::fetch(session, call);
    }
    StatementPages::prove(session, call, args.proof.as_deref(), |part| {
        args.asset.iter().try_for_each(|asset| asset.check_symbol(&part.symbol))
    })
}

impl Export {
    /// Returns whether any of the account statement's output options was given.
    pub(crate) const fn is_requested(&self) -> bool {
        self.format.is_some() || self.decimal_comma || self.out.is_some()
    }

    /// Rejects contradictory options and an existing file, before any work is done.
    pub(crate) fn check(&self, output: Output) -> Result<(), Error> {
        match &self.out {
            Some(path) if path.symlink_metadata().is_ok() => {
                Err(PlatformError::OutputExists(path.clone()).into())
            }
            _ => self.format(output).map(drop),
        }
    }

    fn format(&self, output: Output) -> Result<Format, Error> {
        let extension = self.out.as_ref().and_then(|path| path.extension()?.to_str());
        let is_unsupported = |found: &&str| UNSUPPORTED.iter().any(|known| found.eq_ignore_ascii_case(known));
        if let Some(extension) = extension.filter(is_unsupported).filter(|_| self.format.is_none()) {
            return reject(format!(
                "cannot write a statement as .{extension}. Use .csv for a spreadsheet, or print the explorer's page"
            ));
        }
        let name = self.format.as_deref().or(extension).map(str::to_ascii_lowercase);
        let prints_json = output.is_json() && self.out.is_none();
        let csv = Format::Csv(Csv::new(self.decimal_comma));
        let format = match name.as_deref() {
            Some("text") => Format::Text,
            Some("csv") => csv,
            Some("json") => Format::Json,
            _ if self.decimal_comma => csv,
            _ if output.is_json() => Format::Json,
            _ => Format::Text,
        };
        match format {
            Format::Text | Format::Json if self.decimal_comma => {
                reject("--decimal-comma applies only to CSV. Remove it, or use --format csv")
            }
            Format::Text | Format::Csv(_) if prints_json => {
                reject("--json cannot print a statement in another format. Remove it, or add --out FILE")
            }
            format => Ok(format),
        }
    }

    /// Prints a statement, or writes it to a file that gets its name only once it is complete.
    pub(crate) fn write(&self, mut statement: StatementPages, output: Output) -> Result<(), Error> {
        let format = self.format(output)?;
        let Some(path) = &self.out else {
            statement.write(format, |text| Ok(print_bytes(text)?))?;
            if matches!(format, Format::Csv(_)) && statement.unproven.is_some() {
                output.progress(&statement.assurance());
            }
            return Ok(());
        };
        let movements = create_file(path, 0o600, |file| {
            statement
                .write(format, |text| file.write_all(text).map(|()| true).map_err(Error::file("write", path)))
        })?;
        let period_ended = statement.page.period_ended;
        let json =
            json!({ "file": path.to_string_lossy(), "movements": movements, "period_ended": period_ended });
        let kind = if period_ended { "statement" } else { "provisional statement" };
        let count = if movements == 1 { "1 movement".to_owned() } else { format!("{movements} movements") };
        let text = format!("Wrote a {kind} with {count} to {}.\n{}", path.display(), statement.assurance());
        Ok(output.answer(&text, &statement.with_assurance(json))?)
    }
}
