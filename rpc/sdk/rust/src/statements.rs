//! Reads whole account statements and their proofs. A statement that is too large for one proof is proven in parts.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use crate::lists::advance;
use quorate_rpc_types::statement::{
    Evidence, STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf, split_time,
};
use quorate_rpc_types::{Call, SavedProof, Time};
use quorate_types::proof::LightClient;
use quorate_types::{Epoch, Height};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// An account statement with all its movements (debits and credits), joined from all pages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct WholeStatement {
    /// The balances and movements.
    #[serde(flatten)]
    pub statement: Statement,
    /// Whether the statement was verified against the genesis document.
    pub verified: bool,
    /// A sentence for each part of the account statement that its proof does not cover. Show these wherever
    /// you show the statement.
    pub unproven: Vec<&'static str>,
}

impl WholeStatement {
    /// Verifies the proof file of an account statement offline. Check that its account, asset and period are
    /// the expected ones.
    ///
    /// # Errors
    /// Fails if the file is the proof of something else, or with [`ErrorKind::Unverified`] if it is not valid.
    pub fn verify(saved: &SavedProof, mut trusted: LightClient) -> Result<Self, Error> {
        if saved.method != StatementOf::METHOD {
            let method = &saved.method;
            return Err(Error::invalid(format_args!(
                "this is a proof of the method {method:?}, and not of a statement"
            )));
        }
        saved.verify_learning(&mut trusted).map_err(|error| Error::new(ErrorKind::Unverified, error))?;
        Self::read_verified(saved, trusted.epoch())
    }

    /// Reads a proof file whose verification has shown that its readable part is the proven statement.
    fn read_verified(saved: &SavedProof, known: Epoch) -> Result<Self, Error> {
        let result = saved.result();
        let mut statement = Statement::deserialize(result).map_err(Error::unverified)?;
        let evidence = Evidence::deserialize(&result["evidence"]).map_err(Error::unverified)?;
        evidence.add_movements(&mut statement).map_err(Error::unverified)?;
        let latest = saved.proof().map_err(Error::unverified)?.block.header.epoch.max(known);
        let mut unproven = evidence.unproven(&statement);
        unproven.extend(evidence.opening.unproven(latest));
        Ok(Self { statement, verified: true, unproven })
    }

    /// Appends the statement of the next period. The limits of both proofs apply to the result.
    fn append(&mut self, Self { statement: later, mut unproven, .. }: Self) -> Result<(), Error> {
        self.statement.join(later).map_err(Error::unverified)?;
        unproven.retain(|limit| !self.unproven.contains(limit));
        self.unproven.extend(unproven);
        Ok(())
    }
}

impl Client {
    /// Returns a whole account statement (the balances, debits and credits of a period), which is verified if
    /// the client has a genesis document. The fields `cursor`, `limit` and `prove` are ignored. To read a
    /// long statement in constant memory, use [`Self::list`].
    ///
    /// # Errors
    /// Fails if no node has the history of the whole period. A verifying client also fails if the account's
    /// transactions in a single block are too large for a proof.
    pub async fn statement(&self, mut call: StatementOf) -> Result<WholeStatement, Error> {
        (call.cursor, call.limit, call.prove) = (None, None, false);
        // A proof may reveal other accounts' payments. That is harmless here, because only the account's own lines are
        // returned.
        call.allow_other_payments = self.is_verifying();
        if let Some(light) = self.light_client().await? {
            let (saved, mut rest) = self.statement_part(json!(call)).await?;
            let mut whole = WholeStatement::read_verified(&saved, light.epoch())?;
            while let Some(period) = rest {
                let saved;
                (saved, rest) = self.statement_part(period).await?;
                whole.append(WholeStatement::read_verified(&saved, light.epoch())?)?;
            }
            return Ok(whole);
        }
        call.limit = Some(STATEMENT_PAGE_MAX);
        let StatementAnswer { mut statement, mut next, .. } =
            self.ask_page(StatementOf::METHOD, &json!(call), Height::ZERO).await?;
        while advance(&mut call.cursor, next)? {
            let page = self.ask(&call).await?;
            statement.movements.extend(page.statement.movements);
            next = page.next;
        }
        let unproven = vec!["Nothing is verified, because the client has no genesis document."];
        Ok(WholeStatement { statement, verified: false, unproven })
    }

    /// Returns the proof of an account statement or, if it is too large for one, the proofs of consecutive periods,
    /// oldest first. They are verified if the client has a genesis document. The fields `cursor`, `limit` and `prove`
    /// are ignored.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::statement`] does for a verifying client. Also fails if a proof reveals payments
    /// between other accounts, unless `allow_other_payments` is set.
    pub async fn statement_proofs(&self, mut call: StatementOf) -> Result<Vec<SavedProof>, Error> {
        (call.cursor, call.limit, call.prove) = (None, None, false);
        let mut proofs = Vec::new();
        let mut rest = Some(json!(call));
        while let Some(period) = rest {
            let saved;
            (saved, rest) = self.statement_part(period).await?;
            proofs.push(saved);
        }
        Ok(proofs)
    }

    /// Proves as much of a statement as one proof holds, and returns the parameters for the rest of its period too.
    /// `whole` has the parameters of [`StatementOf`], as for [`Self::proof`].
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::statement_proofs`].
    pub async fn statement_part(&self, whole: Value) -> Result<(SavedProof, Option<Value>), Error> {
        let mut part = whole.clone();
        let mut rest = None;
        loop {
            let [from, to] = ["from", "to"].map(|name| Time::deserialize(&part[name]).ok());
            let time = match self.proof(StatementOf::METHOD, part.clone()).await {
                Ok(saved) if rest.is_some() && saved.result()["period_ended"] != true => {
                    return Err(Error::unverified("a part of the statement ends before its period does"));
                }
                Ok(saved) => return Ok((saved, rest)),
                Err(error) => error.rpc().and_then(|rpc| split_time(&rpc.message, from, to)).ok_or(error)?,
            };
            part["to"] = json!(time);
            rest.insert(whole.clone())["from"] = json!(time);
        }
    }
}
