//! The checks that every transaction passes before it is signed or submitted, whoever has written it.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::key_changes::check_not_weaker;
use quorate_rpc_types::state::{Account, AccountView};
use quorate_types::{AccountId, Instruction, Nonce, PublicKey, TransactionBody};

impl Client {
    /// Refuses a transaction that the chain's protocol version does not support, that pays an address without an owner, or that
    /// weakens an account's keys. [`Self::check_payees`] also finds mistyped addresses, which only a transaction's author can do.
    ///
    /// # Errors
    /// Fails with the reason `unchecked_payee` or `weaker_keys` unless the [`Settings`](crate::Settings) allow that, as
    /// [`Self::check_version`] does, or if no node responds.
    pub async fn check_transaction(
        &self,
        body: &TransactionBody,
        signers: Vec<PublicKey>,
    ) -> Result<(), Error> {
        self.check_version(body, signers).await?;
        self.check_spendable(body.instructions.iter())?;
        self.check_key_changes(body).await
    }

    pub(crate) async fn check_key_changes(&self, body: &TransactionBody) -> Result<(), Error> {
        for step in body.instructions.iter().filter(|_| !self.0.settings.allow_weaker_keys) {
            if let Instruction::SetAccountKeys { account, keys, threshold } = &step.instruction
                && let Some(present) = self.present_account(*account).await?
                // Skip a transaction whose nonce is already used, because it is only being submitted again. The nonce 0
                // does not count, because it is also the placeholder in a new transaction.
                && !(*account == body.account && (Nonce(1)..present.nonce).contains(&body.nonce))
            {
                check_not_weaker(&present, keys, *threshold)
                    .map_err(|risk| Error::refused("weaker_keys", risk))?;
            }
        }
        Ok(())
    }

    /// Reads an account, or returns `None` if the API token may not read it. Nothing can be proven before the chain's first
    /// block, so the node's response is then accepted unverified.
    async fn present_account(&self, id: AccountId) -> Result<Option<AccountView>, Error> {
        match self.possibly_stale(Account::new(id)).await {
            Err(error) if error.is_before_first_block() => match self.ask(&Account::new(id)).await {
                Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
                found => Ok(Some(found?.value)),
            },
            Err(error) if error.reason() == Some("forbidden") => Ok(None),
            found => Ok(found?.value),
        }
    }
}
