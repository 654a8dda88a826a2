//! Checks that the chain supports a transaction, and estimates the gas of its contract calls.

use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::block::ReceiptView;
use quorate_rpc_types::contract_calls::{Estimated, GasEstimate};
use quorate_rpc_types::state::Rules;
use quorate_rpc_types::version_3::{check_version_3, needs_version_3};
use quorate_types::{PublicKey, TransactionBody};
use std::sync::atomic::Ordering;

impl Client {
    /// Fails if the transaction needs protocol version 3 and the chain has an earlier one.
    pub async fn check_version(&self, body: &TransactionBody, signers: Vec<PublicKey>) -> Result<(), Error> {
        if self.0.has_version_3.load(Ordering::Relaxed) {
            return Ok(());
        }
        let Some(feature) = needs_version_3(body, signers) else { return Ok(()) };
        check_version_3(&feature, self.ask(&Rules::new()).await?.value.version).map_err(Error::invalid)?;
        self.0.has_version_3.store(true, Ordering::Relaxed);
        Ok(())
    }

    /// Waits until the node has this client's last receipt, because it may lack a new contract before that.
    pub(crate) async fn catch_up(&self) -> Result<(), Error> {
        let mut recent = Rules::new();
        recent.min_height = Some(self.seen_height());
        self.ask(&recent).await.map(drop)
    }

    /// Returns the body with a gas limit for each contract call that has none. `inspect` receives the first simulation.
    ///
    /// # Errors
    /// Fails if `inspect` does, if no node responds, or if the transaction fails in a [simulation](Error::simulation).
    pub async fn with_gas<E: From<Error>>(
        &self,
        body: &TransactionBody,
        inspect: impl FnOnce(&ReceiptView) -> Result<(), E>,
    ) -> Result<TransactionBody, E> {
        let Some(mut estimate) = GasEstimate::new(body) else { return Ok(body.clone()) };
        self.catch_up().await?;
        let mut inspect = Some(inspect);
        loop {
            let simulated = self.ask(&estimate.request().map_err(Error::invalid)?).await?;
            inspect.take().map_or(Ok(()), |inspect| inspect(&simulated.receipt))?;
            match estimate.advance(simulated.receipt) {
                Estimated::Done(body) => return Ok(*body),
                Estimated::Fails(receipt) => return Err(Error::would_fail(&receipt).into()),
                _ => {}
            }
        }
    }
}
