//! Builds the steps that give an account a display name or remove it.

use super::StepBuilder;
use crate::account_keys::is_key_of;
use crate::error::{Error, reject};
use crate::links::name;
use quorate_rpc_client::types::account_names::{
    DisplayName, admin_key, choose_admin, chosen_admin, name_key,
};
use quorate_rpc_client::types::state::{Account, Data};
use quorate_types::state::Roles;
use quorate_types::{AccountId, Instruction, Step};

impl StepBuilder<'_> {
    /// Returns the steps with which the sender names an account of its organisation. The account acts too, unless it has
    /// already chosen the sender as the admin that names it.
    pub fn name_account(&self, account: AccountId, display_name: &DisplayName) -> Result<Vec<Step>, Error> {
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
    pub fn remove_name(&self, account: AccountId) -> Result<Vec<Step>, Error> {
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
