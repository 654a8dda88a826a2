//! The options for signing and sending that all `quorate tx` commands share, and the options that accept a risk which a command
//! would otherwise refuse. A *hold* is an amount in escrow, which the preimage of its hash can claim.

use crate::error::{Error, reject};
use crate::options::keys::UnlockArgs;
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::sdk::AcceptedRisks;
use crate::session::Session;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_types::{AccountId, ChainId, CollectionId, Commitment, Instruction, Step};
use std::path::PathBuf;

/// The options for submitting a transaction.
#[derive(Debug, Args)]
pub struct SendingArgs {
    #[command(flatten)]
    pub(super) node: NodeAddress,
    /// Wait until the transaction is committed, print its receipt, and fail if it has failed [default].
    #[arg(long, overrides_with = "no_wait")]
    wait: bool,
    /// Print only the transaction's id once a node has accepted it. It may still fail, or never be committed.
    #[arg(long, overrides_with = "wait")]
    pub(super) no_wait: bool,
    /// Accept the risks that the command warns of, without asking for confirmation.
    #[arg(long)]
    yes: bool,
}

impl SendingArgs {
    pub(super) fn session(&self, output: Output) -> Result<Session, Error> {
        Ok(self.node.session()?.reporting(Terminal { output, yes: self.yes }))
    }
}

#[derive(Debug, Args)]
pub struct UncheckedPayees {
    /// Pay an address at which nobody may be able to spend: an unknown one without a checksum, an asset's id, or a system address.
    #[arg(long)]
    allow_unchecked_payees: bool,
}

impl UncheckedPayees {
    pub(crate) fn accepted(&self) -> AcceptedRisks {
        AcceptedRisks { unchecked_payees: self.allow_unchecked_payees, ..AcceptedRisks::default() }
    }
}

#[derive(Debug, Args)]
pub struct WeakerKeys {
    /// Change an account's keys so that fewer of its present keys suffice. Requests and files that lack approvals now may then
    /// become payable.
    #[arg(long)]
    allow_weaker_keys: bool,
}

impl WeakerKeys {
    pub(super) fn accepted(&self) -> AcceptedRisks {
        AcceptedRisks { weaker_keys: self.allow_weaker_keys, ..AcceptedRisks::default() }
    }
}

#[derive(Debug, Args)]
pub(crate) struct ShortDeadline {
    /// Create a hash-locked hold with less than three hours left, or claim one in its last ten minutes. A claim that comes
    /// too late publishes the preimage and gets nothing.
    #[arg(long)]
    allow_short_deadline: bool,
}

impl ShortDeadline {
    pub(super) fn accepted(&self) -> AcceptedRisks {
        AcceptedRisks { short_deadline: self.allow_short_deadline, ..AcceptedRisks::default() }
    }
}

#[derive(Debug, Args)]
pub struct ClaimRisks {
    /// Claim the rest of a hold from which a forced transfer has taken a part.
    #[arg(long)]
    allow_seized: bool,
    #[command(flatten)]
    short_deadline: ShortDeadline,
}

impl ClaimRisks {
    pub(super) fn accepted(&self) -> AcceptedRisks {
        let mut risks = self.short_deadline.accepted();
        risks.seized = self.allow_seized;
        risks
    }
}

/// The options for building and signing a transaction.
#[derive(Debug, Args)]
pub struct SigningArgs {
    /// The key file of the sending account. Repeat the option for each other key that must sign: further keys
    /// of a multisig account, other parties, or the sponsor. With --account and --out, you can omit it.
    #[arg(long = "key", value_name = "FILE", required_unless_present_all = ["account", "out"])]
    pub(super) keys: Vec<PathBuf>,
    /// The address of the sending account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    pub(super) account: Option<AccountId>,
    /// An account whose quota pays for the transaction instead of the sender's. The sponsor must sign too.
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    pub(super) sponsor: Option<AccountId>,
    /// The last block height at which the transaction can be included. 0 means no limit.
    #[arg(long, value_name = "H", default_value_t = 0)]
    pub(super) valid_until: u64,
    /// Fail unless the block's time is before this time, such as 2027-03-31T17:00+02:00. A day stands for its start in UTC.
    #[arg(long, value_name = "TIME")]
    pub(super) require_time_before: Option<Time>,
    /// Fail if the block's time is before this time. The transaction does not wait for it.
    #[arg(long, value_name = "TIME")]
    pub(super) require_time_from: Option<Time>,
    /// Fail unless this private record is current, which means committed and not replaced, erased or expired. Repeat the
    /// option for several records.
    #[arg(long, value_name = "COLLECTION:COMMITMENT", value_parser = private_record)]
    pub(super) require_private: Vec<(CollectionId, Commitment)>,
    /// The transaction's nonce (the account's sequence number) [default: the next nonce, from the node].
    #[arg(long, value_name = "N")]
    pub(super) nonce: Option<u64>,
    /// Replace the account's pending transaction that has the nonce --nonce. That transaction can still be committed
    /// first.
    #[arg(long, requires = "nonce")]
    pub(super) replace: bool,
    /// A name for this payment, such as an invoice number, that makes it safe to repeat the command. Of all
    /// transactions of the account with this key, at most one succeeds. The key is public. It overrides --no-wait, except
    /// with --replace.
    #[arg(long, value_name = "TEXT")]
    pub(super) idempotency_key: Option<IdempotencyKey>,
    /// The expected chain id. The command fails if the node runs another chain [default: the node's chain].
    #[arg(long, value_name = "ID")]
    pub(super) chain_id: Option<ChainId>,
    /// Write the signed transaction to this file instead of submitting it, so that others can add signatures.
    /// The command still needs a node, for the chain id, the nonce and asset symbols. To sign offline, use
    /// `quorate tx sign`.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["wait", "no_wait"])]
    pub(super) out: Option<PathBuf>,
    #[command(flatten)]
    pub(super) payees: UncheckedPayees,
    #[command(flatten)]
    pub(super) unlocking: UnlockArgs,
    #[command(flatten)]
    pub(super) sending: SendingArgs,
}

impl SigningArgs {
    pub(crate) const fn node(&self) -> &NodeAddress {
        &self.sending.node
    }

    /// Returns the instructions that make the transaction fail unless the conditions of the `--require`
    /// options hold.
    pub(super) fn conditions(&self) -> Result<Vec<Step>, Error> {
        let from = self.require_time_from.map(Time::start);
        let before = self.require_time_before.map(Time::start);
        if from.zip(before).is_some_and(|(from, before)| from >= before) {
            return reject("--require-time-from must be earlier than --require-time-before");
        }
        let from = from.map(|time_ms| Instruction::RequireTimeFrom { time_ms });
        let before = before.map(|time_ms| Instruction::RequireTimeBefore { time_ms });
        let current = |&(collection, commitment)| Instruction::RequirePrivate { collection, commitment };
        Ok(from
            .into_iter()
            .chain(before)
            .chain(self.require_private.iter().map(current))
            .map(Step::from)
            .collect())
    }
}

fn private_record(text: &str) -> Result<(CollectionId, Commitment), String> {
    let (collection, commitment) =
        text.split_once(':').ok_or("expected the collection's id, a colon and the record's commitment")?;
    Ok((
        collection.parse().map_err(|error| format!("invalid collection id: {error}"))?,
        commitment.parse().map_err(|error| format!("invalid commitment: {error}"))?,
    ))
}
