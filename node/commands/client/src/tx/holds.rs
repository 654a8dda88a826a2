//! The subcommands of `quorate tx` for *holds*, which are amounts in escrow. A hold is created, then *decided* for its beneficiary
//! or its payer, and then paid.

use super::arguments::{ClaimRisks, ShortDeadline};
use super::builder::{StepBuilder, unsigned_body};
use super::hold_checks::check_holds;
use crate::amounts::AssetArg;
use crate::error::{Error, reject};
use crate::options::values::{account_id, parse_salt, payee};
use crate::sdk::AcceptedRisks;
use clap::{ArgGroup, Args, Subcommand};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{create, read_as};
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::amount::WrittenAmount;
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::payees::Payee;
use quorate_rpc_client::types::system_state::deadline_time;
use quorate_types::state::Hold;
use quorate_types::{AccountId, ChainId, Step, Word};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The options that add a step which can fail. A failed claim would publish the preimage and decide nothing.
const FALLIBLE_OPTIONS: [&str; 4] =
    ["idempotency_key", "require_time_before", "require_time_from", "require_private"];

#[derive(Debug, Subcommand)]
pub enum HoldCommand {
    /// Lock an amount for a beneficiary, and print the hold's id.
    ///
    /// Before the deadline, the digest's preimage or the arbiter can decide the hold for the beneficiary. After it, anybody
    /// can refund the hold. The command adds the links and the allowance that the escrow needs.
    ///
    /// The chain needs protocol version 4 with contracts enabled.
    #[command(name = "create-hold")]
    Create(Box<Terms>),
    /// Decide a hold for its beneficiary by publishing the preimage.
    ///
    /// Any account can claim. Even a failed claim publishes the preimage, so the command checks the hold first, and
    /// accepts no condition or idempotency key. Afterwards, run `quorate tx pay-hold`.
    #[command(name = "claim-hold")]
    Claim {
        /// A file with the 32-byte preimage in hex, as `quorate tx create-hold --new-secret` writes it.
        #[arg(long, value_name = "FILE", conflicts_with_all = FALLIBLE_OPTIONS)]
        preimage_file: PathBuf,
        #[command(flatten)]
        risks: ClaimRisks,
        #[command(flatten)]
        target: Target,
    },
    /// Decide a hold for its beneficiary, as its arbiter.
    ///
    /// This is possible only before the deadline. Afterwards, run `quorate tx pay-hold`.
    #[command(name = "release-hold")]
    Release(Target),
    /// Decide a hold for its payer.
    ///
    /// The beneficiary and the arbiter can refund at any time, and any account can from the deadline on. Afterwards, run
    /// `quorate tx pay-hold`.
    #[command(name = "refund-hold")]
    Refund(Target),
    /// Pay out a hold that was claimed, released or refunded.
    ///
    /// Any account can do this. If a pause, a freeze or a missing approval prevents the payment, the decision stands, and
    /// you can try again later.
    #[command(name = "pay-hold")]
    Pay(Target),
    /// Free the storage of an empty hold after its deadline, as its payer.
    #[command(name = "forget-hold")]
    Forget(Target),
}

#[derive(Debug, Args)]
pub struct Target {
    /// The hold's id.
    hold: Word,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("condition").required(true).multiple(true))]
#[command(group = ArgGroup::new("end").required(true))]
pub struct Terms {
    /// The beneficiary's address.
    #[arg(long, value_name = "ADDRESS", value_parser = payee)]
    to: Payee,
    /// The amount, such as "5.25 EUR" or "525 units".
    #[arg(long, value_name = "AMOUNT")]
    amount: WrittenAmount,
    /// The asset's id or symbol [default: the chain's only asset with the amount's symbol, or the native asset UNIT if there is no
    /// symbol].
    #[arg(long, value_name = "ID|SYMBOL")]
    asset: Option<AssetArg>,
    /// The time from which the hold can only be refunded, such as 2027-03-31T17:00+02:00. A day stands for its start in UTC.
    #[arg(long, value_name = "TIME", group = "end")]
    deadline: Option<Time>,
    /// The time from now until the deadline, such as 48h or 30days.
    #[arg(long, value_name = "DURATION", group = "end", conflicts_with = "idempotency_key")]
    #[arg(value_parser = quorate_input::duration::parse)]
    expires_in: Option<Duration>,
    /// The address of an account that may release or refund the hold.
    #[arg(long, value_name = "ADDRESS", group = "condition", value_parser = account_id)]
    arbiter: Option<AccountId>,
    /// The SHA-256 digest of the 32 bytes that claim the hold.
    #[arg(long, value_name = "HEX", group = "condition", value_parser = parse_word)]
    digest: Option<Word>,
    /// Lock the hold with a random secret. Before anything is sent, the secret is written to this new file, which only you
    /// can read.
    #[arg(long, value_name = "FILE", group = "condition", conflicts_with_all = ["digest", "idempotency_key"])]
    new_secret: Option<PathBuf>,
    /// A number, or 0x and 64 hex digits. Choose another salt for a second hold with the same terms [default: 0].
    #[arg(long, value_name = "SALT", value_parser = parse_salt)]
    salt: Option<Word>,
    #[command(flatten)]
    short_deadline: ShortDeadline,
}

impl Terms {
    fn steps(&self, builder: &StepBuilder) -> Result<Vec<Step>, Error> {
        let (asset, amount) =
            builder.units.read_payment(&self.amount, self.asset.as_ref(), builder.sender)?;
        let deadline_seconds = match (self.deadline, self.expires_in) {
            (Some(time), _) => time.start().0 / 1_000,
            (_, Some(span)) => now().0.div_ceil(1_000).saturating_add(span.as_secs()),
            _ => return reject("give --deadline or --expires-in"),
        };
        let secret = self.new_secret.is_some().then(random_secret).transpose()?;
        let steps = builder.steps(Operation::CreateHold {
            asset,
            amount,
            beneficiary: builder.session.payee(self.to)?,
            deadline_ms: deadline_time(deadline_seconds),
            digest: secret.map(Hold::digest_of).or(self.digest),
            arbiter: self.arbiter,
            salt: self.salt,
        })?;
        if let Some((secret, path)) = secret.zip(self.new_secret.as_ref()) {
            // A refused hold must not leave a file that blocks the next attempt.
            check_holds(builder.session, &unsigned_body(ChainId::default(), builder.sender, steps.clone())?)?;
            save_secret(secret, path)?;
            let digest = Hold::digest_of(secret);
            let note = format!("saved the secret in {}. Its digest is {digest}", path.display());
            builder.session.user.progress(&note);
        }
        Ok(steps)
    }
}

impl HoldCommand {
    pub(super) fn accepted_risks(&self) -> AcceptedRisks {
        match self {
            Self::Create(terms) => terms.short_deadline.accepted(),
            Self::Claim { risks, .. } => risks.accepted(),
            _ => AcceptedRisks::default(),
        }
    }

    pub(super) fn steps(&self, builder: &StepBuilder) -> Result<Vec<Step>, Error> {
        builder.steps(match self {
            Self::Create(terms) => return terms.steps(builder),
            Self::Claim { preimage_file, target, .. } => {
                Operation::ClaimHold { hold: target.hold, preimage: read_secret(preimage_file)? }
            }
            Self::Release(target) => Operation::ReleaseHold { hold: target.hold },
            Self::Refund(target) => Operation::RefundHold { hold: target.hold },
            Self::Pay(target) => Operation::PayHold { hold: target.hold },
            Self::Forget(target) => Operation::ForgetHold { hold: target.hold },
        })
    }
}

/// Creates the preimage that claims a hash-locked hold.
fn random_secret() -> Result<Word, Error> {
    let mut secret = Word::ZERO;
    getrandom::fill(&mut secret.0)?;
    Ok(secret)
}

/// Reads a preimage from a file that has it in hex. No error quotes the file's content.
fn read_secret(path: &Path) -> Result<Word, Error> {
    let text = read_as(path, FileKind::SECRET)?;
    parse_word(text.trim()).map_err(|cause| Error::in_file(path, format!("not a preimage: {cause}")))
}

/// Writes a preimage durably to a new file that only its owner can read.
fn save_secret(secret: Word, path: &Path) -> Result<(), Error> {
    create(path, 0o600, format!("{secret}\n").as_bytes()).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Error::in_file(
            path,
            "the file already exists, and may have the secret of an earlier hold. Look for that hold with `quorate \
             query holds ADDRESS`, and choose another file for a new one",
        ),
        _ => Error::file("write", path)(error),
    })
}

/// Parses a digest or a preimage. `0x` is optional, because `sha256sum` and `openssl rand` omit it.
fn parse_word(text: &str) -> Result<Word, &'static str> {
    let digits = text.strip_prefix("0x").unwrap_or(text);
    format!("0x{digits}").parse().map_err(|_| "expected 32 bytes as 64 hex digits")
}
