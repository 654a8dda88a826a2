//! The subcommands of `quorate tx` that change an account's relation to its organisation.

use super::arguments::{SigningArgs, account_id};
use crate::error::CliError;
use clap::Subcommand;
use quorate_procedures::tx::StepBuilder;
use quorate_rpc_client::types::account_names::DisplayName;
use quorate_rpc_client::types::operations::Operation;
use quorate_types::{AccountId, Address, OrganisationId, Step};

#[derive(Debug, Subcommand)]
pub(crate) enum MembershipCommand {
    /// Register an Ethereum wallet in the sending admin's organisation.
    ///
    /// The wallet gets the role member. Admission is not its consent. The chain needs protocol version 4.
    AdmitWallet {
        /// The wallet's Ethereum address.
        #[arg(long, value_name = "ADDRESS")]
        address: Address,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Let the sending account's organisation manage the account.
    ///
    /// The organisation's admins can then replace the account's keys, so they can recover it and also take its funds. The
    /// chain needs protocol version 4.
    Consent {
        /// The id of the organisation that you trust. The command fails if the account belongs to another.
        #[arg(long, value_name = "ID")]
        organisation: OrganisationId,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Move an account to another organisation, or to none.
    ///
    /// The account signs, together with a chain admin or with an admin of each organisation. On an open chain, the old
    /// organisation need not agree if the account has never consented to it. Repeat --key for all parties, or name them
    /// and collect their signatures with --out.
    ///
    /// The account consents to the new organisation, and loses the role admin. The chain needs protocol version 4.
    MoveAccount {
        /// The address of the account that moves [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: Option<AccountId>,
        /// The id of the new organisation.
        #[arg(long, value_name = "ID", required_unless_present = "leave")]
        organisation: Option<OrganisationId>,
        /// Leave the account without an organisation. On a permissioned chain, a chain admin must agree.
        #[arg(long, conflicts_with = "organisation")]
        leave: bool,
        /// The address of an admin who agrees. Repeat the option for each [default: the admins among the sending account
        /// and the accounts of --key, except the sponsor].
        #[arg(long = "admin", value_name = "ADDRESS", value_parser = account_id)]
        admins: Vec<AccountId>,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Remove an account that has not consented from its organisation.
    ///
    /// The sender must be a chain admin. On an open chain with explicit consent, it can also be an admin of the account's
    /// organisation. The chain needs protocol version 4.
    DismissAccount {
        /// The address of the account to remove.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: AccountId,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Give an account a public display name, or remove it.
    ///
    /// The sender must be an admin of the account's organisation. The first time that an admin names an account, the account
    /// signs too, so repeat --key or collect its signature with --out. The name is shown for as long as the sender is an
    /// active admin of the account's organisation.
    NameAccount {
        /// The address of the account to name [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: Option<AccountId>,
        /// The name, of at most 64 bytes. It stays in the chain's history for ever.
        #[arg(long, value_name = "TEXT", required_unless_present = "remove")]
        name: Option<DisplayName>,
        /// Remove the name. The admin that gave it and the account can each do this alone.
        #[arg(long, conflicts_with = "name")]
        remove: bool,
        #[command(flatten)]
        signing: SigningArgs,
    },
}

impl MembershipCommand {
    pub(super) const fn signing(&self) -> &SigningArgs {
        let (Self::AdmitWallet { signing, .. }
        | Self::Consent { signing, .. }
        | Self::MoveAccount { signing, .. }
        | Self::DismissAccount { signing, .. }
        | Self::NameAccount { signing, .. }) = self;
        signing
    }

    pub(super) fn steps(&self, builder: &StepBuilder) -> Result<Vec<Step>, CliError> {
        match *self {
            Self::AdmitWallet { address, .. } => builder.steps(Operation::AdmitWallet { wallet: address }),
            Self::Consent { organisation, .. } => builder.steps(Operation::Consent { organisation }),
            Self::MoveAccount { address, organisation, ref admins, .. } => {
                builder.move_account(address.unwrap_or(builder.sender), organisation, admins)
            }
            Self::DismissAccount { address, .. } => {
                builder.steps(Operation::DismissAccount { account: address })
            }
            Self::NameAccount { address, ref name, .. } => {
                let account = address.unwrap_or(builder.sender);
                name.as_ref()
                    .map_or_else(|| builder.remove_name(account), |name| builder.name_account(account, name))
            }
        }
    }
}
