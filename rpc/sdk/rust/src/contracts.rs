//! Checks that the chain supports a transaction, and estimates the gas of its contract calls.

use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::At;
use quorate_rpc_types::block::ReceiptView;
use quorate_rpc_types::contract_calls::{ESTIMATED_GAS, Estimated, GasEstimate, tokens_needing_a_link};
use quorate_rpc_types::state::Rules;
use quorate_rpc_types::version_3::{check_version_3, needs_version_3};
use quorate_rpc_types::version_4::{check_version_4, needs_version_4};
use quorate_types::{Address, PublicKey, TransactionBody};
use std::sync::atomic::Ordering;

/// Returns the error for a call of an asset's ERC-20 address, which has no code until the issuer links the asset to it.
pub(crate) fn not_linked(token: Address) -> Error {
    Error::invalid(format_args!(
        "there is no linked asset at {}, so the call would have no effect. Check the asset",
        token.checksummed()
    ))
}

impl Client {
    /// Fails if the transaction needs protocol version 3 or 4, and the chain has an earlier one.
    pub async fn check_version(&self, body: &TransactionBody, signers: Vec<PublicKey>) -> Result<(), Error> {
        let known = self.0.version.load(Ordering::Relaxed);
        if let Some(call) = needs_version_4(&body.instructions) {
            // The chain would not reject this call, so the version needs a proof.
            check_version_4(call, self.proven_version().await?).map_err(Error::invalid)?;
        } else if known < 3
            && let Some(feature) = needs_version_3(body, signers)
        {
            check_version_3(&feature, self.unproven_version().await?).map_err(Error::invalid)?;
            self.0.version.fetch_max(3, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Returns the protocol version, with a proof if the client has a genesis document. Once it is 4, no node is asked again.
    pub(crate) async fn proven_version(&self) -> Result<u16, Error> {
        let known = self.0.version.load(Ordering::Relaxed);
        if known >= 4 {
            return Ok(known);
        }
        let version = match self.read_state(Rules::new(), true).await {
            Ok(rules) => rules.value.map_or(0, |rules| rules.version),
            // There is no proof before the first block. If the genesis document names version 4, `known` has that already.
            Err(error) if error.is_before_first_block() => self.unproven_version().await?,
            Err(error) => return Err(error),
        };
        self.0.version.fetch_max(version, Ordering::Relaxed);
        Ok(version)
    }

    /// Returns the protocol version that a node reports. It is capped at 3, because a false claim of version 4 could lose
    /// funds.
    async fn unproven_version(&self) -> Result<u16, Error> {
        Ok(self.ask(&Rules::new()).await?.value.version.min(3))
    }

    /// Fails if a step without a gas limit calls the token of an asset that is not linked. Such a call, for example to
    /// pause the asset, would succeed without effect.
    pub(crate) async fn check_linked(&self, body: &TransactionBody) -> Result<(), Error> {
        for token in tokens_needing_a_link(&body.instructions, |gas| gas == ESTIMATED_GAS) {
            if !self.has_code(token, At::Latest).await? {
                return Err(not_linked(token));
            }
        }
        Ok(())
    }

    /// Waits until the node has reached the highest block that this client has seen. A node that is behind may lack a new
    /// contract.
    pub(crate) async fn catch_up(&self) -> Result<(), Error> {
        let mut recent = Rules::new();
        recent.min_height = Some(self.seen_height());
        self.ask(&recent).await.map(drop)
    }

    /// Returns the body with a gas limit for each contract call that has none. `inspect` receives the first simulation.
    ///
    /// # Errors
    /// Fails if `inspect` or [`Self::check_holds`] does, if no node responds, or if the transaction fails in a [simulation](Error::simulation).
    pub async fn with_gas<E: From<Error>>(
        &self,
        body: &TransactionBody,
        inspect: impl FnOnce(&ReceiptView) -> Result<(), E>,
    ) -> Result<TransactionBody, E> {
        self.check_holds(body).await?;
        let Some(mut estimate) = GasEstimate::new(body) else { return Ok(body.clone()) };
        self.catch_up().await?;
        let mut inspect = Some(inspect);
        loop {
            let simulated = self.ask(&estimate.request().map_err(Error::invalid)?).await?;
            inspect.take().map_or(Ok(()), |inspect| inspect(&simulated.receipt))?;
            match estimate.advance(simulated.receipt) {
                Estimated::Done(body) => return Ok(*body),
                Estimated::Fails(receipt) => {
                    return Err(Error::would_fail(&body.instructions, &receipt).into());
                }
                _ => {}
            }
        }
    }
}
