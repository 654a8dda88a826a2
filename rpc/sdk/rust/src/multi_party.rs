//! Prepares, reviews, signs and submits transactions that several parties sign. They use the file of `quorate tx sign`.

use crate::account::{Account, SendOptions};
use crate::client::Client;
use crate::error::{Error, ErrorKind};
use crate::holds::check_claim_is_alone;
use crate::host::Signer;
use crate::receipt::Receipt;
use crate::sending::Sending;
use quorate_rpc_types::description::{Description, assets_of};
use quorate_rpc_types::transaction_file::TransactionFile;

/// Adds a signature to a transaction file. This needs no node.
///
/// # Errors
/// Fails if the file has an invalid signature, if the signer fails, or if it signs with another key than it names.
/// Also fails as [`check_claim_is_alone`] does.
pub async fn sign_file(file: &mut TransactionFile, signer: &dyn Signer) -> Result<(), Error> {
    file.check_signatures().map_err(Error::invalid)?;
    check_claim_is_alone(&file.body.instructions)?;
    let mut signed = file.clone();
    if let Some(witness) = signer.witnesses(vec![file.signing_bytes()]).await?.pop() {
        signed.add(witness);
    }
    if !signed.signers().0.contains(&signer.public_key()) {
        return Err(Error::new(
            ErrorKind::Signer,
            format_args!("the signer did not return a valid signature by {}", signer.public_key()),
        ));
    }
    *file = signed;
    Ok(())
}

impl Account {
    /// Creates a transaction file with this account as the sender and with its signatures. Nothing is submitted.
    ///
    /// The file contains the account's next nonce, so it becomes void if the account sends anything else first.
    ///
    /// # Errors
    /// Fails if the steps are invalid, if no node responds, or if a signer fails.
    pub async fn prepare(
        &self,
        steps: Vec<quorate_types::Step>,
        options: SendOptions,
    ) -> Result<TransactionFile, Error> {
        let plan = self.plan(steps, options).await?;
        let body = plan.with_nonce(self.next_nonce().await?);
        self.client.check_consent(&body, &self.public_keys(&plan.options.co_signers)).await?;
        let body = self.client.with_gas::<Error>(&body, |_| Ok(())).await?;
        let mut file = TransactionFile::new(self.client.chain_id().await?, body);
        file.assets = self.client.labels(assets_of(&file.body)).await?;
        for signer in self.all_signers(&plan.options.co_signers) {
            sign_file(&mut file, &*signer).await?;
        }
        Ok(file)
    }
}

impl Client {
    pub(crate) async fn check_file(&self, file: &TransactionFile) -> Result<(), Error> {
        let chain = self.chain_id().await?;
        if file.chain != chain {
            return Err(Error::invalid(format_args!(
                "the file is for chain {}, but this client is for chain {chain}",
                file.chain
            )));
        }
        file.check_signatures().map_err(Error::invalid)
    }

    /// Describes a transaction file for a signer, with the symbols, issuers and decimals that the chain has. It
    /// warns of each account that the transaction would make consent to its organisation. It also counts the
    /// [`approvals`](Self::approvals), and warns if the file is void or has the signature of a wrong key.
    ///
    /// # Errors
    /// Fails if the file is for another chain or has an invalid signature, or if no node responds.
    pub async fn review(&self, file: &TransactionFile) -> Result<Description, Error> {
        self.check_file(file).await?;
        let mut description = self.describe(file).await?;
        let approvals = self.approvals(file).await?;
        description.lines.extend(approvals.accounts.iter().map(|approval| format!("Approvals: {approval}.")));
        description.warnings.extend(approvals.warnings());
        description.warnings.extend(self.consent_warnings(&file.body).await);
        Ok(description)
    }

    /// Submits a transaction file, and returns its receipt once it has succeeded. Anyone can do this, any number of times.
    ///
    /// # Errors
    /// Fails as [`Account::send`] does, and with [`ErrorKind::NeverCommitted`] if the file's nonce was used otherwise.
    pub async fn submit(&self, file: &TransactionFile) -> Result<Receipt, Error> {
        self.check_file(file).await?;
        self.check_transaction(&file.body, file.keys()).await?;
        self.check_consent(&file.body, &file.keys()).await?;
        self.send_signed(&file.transaction().map_err(Error::invalid)?, Sending::default()).await?.receipt()
    }
}
