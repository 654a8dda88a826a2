//! The subcommands of `quorate tx` that change an account's relation to its organisation.

use super::builder::StepBuilder;
use crate::account_keys::is_key_of;
use crate::error::{Error, reject};
use crate::links::name;
use crate::options::values::account_id;
use clap::Subcommand;
use quorate_rpc_client::types::account_names::{
    DisplayName, admin_key, choose_admin, chosen_admin, name_key,
};
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::state::{Account, Data};
use quorate_types::state::Roles;
use quorate_types::{AccountId, Address, Instruction, OrganisationId, Step};

#[derive(Debug, Subcommand)]
pub enum MembershipCommand {
    /// Register an Ethereum wallet in the sending admin's organisation.
    ///
    /// The wallet gets the role member. Admission is not its consent. The chain needs protocol version 4.
    AdmitWallet {
        /// The wallet's Ethereum address.
        #[arg(long, value_name = "ADDRESS")]
        address: Address,
    },
    /// Let the sending account's organisation manage the account.
    ///
    /// The organisation's admins can then replace the account's keys, so they can recover it and also take its funds. The
    /// chain needs protocol version 4.
    Consent {
        /// The id of the organisation that you trust. The command fails if the account belongs to another.
        #[arg(long, value_name = "ID")]
        organisation: OrganisationId,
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
    },
    /// Remove an account that has not consented from its organisation.
    ///
    /// The sender must be a chain admin. On an open chain with explicit consent, it can also be an admin of the account's
    /// organisation. The chain needs protocol version 4.
    DismissAccount {
        /// The address of the account to remove.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: AccountId,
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
    },
}

impl MembershipCommand {
    pub(super) fn steps(&self, builder: &StepBuilder) -> Result<Vec<Step>, Error> {
        match *self {
            Self::AdmitWallet { address } => builder.steps(Operation::AdmitWallet { wallet: address }),
            Self::Consent { organisation } => builder.steps(Operation::Consent { organisation }),
            Self::MoveAccount { address, organisation, ref admins, .. } => {
                builder.move_account(address.unwrap_or(builder.sender), organisation, admins)
            }
            Self::DismissAccount { address } => builder.steps(Operation::DismissAccount { account: address }),
            Self::NameAccount { address, ref name, .. } => {
                let account = address.unwrap_or(builder.sender);
                name.as_ref()
                    .map_or_else(|| builder.remove_name(account), |name| builder.name_account(account, name))
            }
        }
    }
}

impl StepBuilder<'_> {
    /// Returns the steps with which the sender names an account of its organisation. The account acts too, unless it has
    /// already chosen the sender as the admin that names it.
    pub(super) fn name_account(
        &self,
        account: AccountId,
        display_name: &DisplayName,
    ) -> Result<Vec<Step>, Error> {
        let named = self.session.find(Account::new(account))?;
        let Some(organisation) = named.as_ref().and_then(|found| found.organisation) else {
            return reject(format!(
                "{} is not an account of any organisation, so it cannot have a display name. Check --address. A chain admin \
                 adds an account to an organisation with `quorate tx set-organisation`, and creates an organisation with \
                 `quorate tx register-organisation`",
                name(account)
            ));
        };
        let sender = self.session.find(Account::new(self.sender))?;
        if !sender
            .is_some_and(|sender| sender.roles.has(Roles::ADMIN) && sender.organisation == Some(organisation))
        {
            return reject(format!(
                "only an admin of the organisation {organisation} can name its account, and {} is not one. Give the admin's \
                 --key first",
                name(self.sender)
            ));
        }
        let mut steps = vec![display_name.give(self.sender, account).into()];
        if self.is_repeatable || self.naming_admin(account)? != Some(self.sender) {
            let actor = (account != self.sender).then_some(account);
            let has_key =
                named.is_some_and(|found| self.signers.iter().any(|key| is_key_of(&found, account, *key)));
            if actor.is_some() && !has_key {
                self.session.user.progress(
                    "note: the account must sign too, to let this admin name it. Add its --key, or use --out and let it sign",
                );
            }
            steps.push(Step { actor, instruction: choose_admin(account, self.sender) });
        }
        Ok(steps)
    }

    /// Returns the step with which the sender removes an account's display name. The sender must be the admin that has given
    /// the name, or the account itself.
    pub(super) fn remove_name(&self, account: AccountId) -> Result<Vec<Step>, Error> {
        let has_name =
            |admin| Ok::<_, Error>(self.session.find(Data::new(admin, name_key(account)))?.is_some());
        let key = match self.naming_admin(account)? {
            Some(admin) if admin == self.sender && has_name(admin)? => name_key(account),
            Some(_) if account == self.sender => admin_key(),
            Some(admin) if has_name(admin)? => {
                return reject(format!(
                    "only the account itself or the admin {} can remove this display name. Check --key",
                    name(admin)
                ));
            }
            _ => return reject(format!("{} has no display name. Check --address", name(account))),
        };
        Ok(vec![Instruction::DeleteData { namespace: self.sender, key }.into()])
    }

    fn naming_admin(&self, account: AccountId) -> Result<Option<AccountId>, Error> {
        Ok(self.session.find(Data::new(account, admin_key()))?.and_then(|entry| chosen_admin(&entry.value)))
    }
}
