//! The proof of an account statement, and its verification. `docs/adr/0031-statements-prove-themselves.md`
//! explains the design.
//!
//! The verifier builds the statement itself from two proven states and the proven transactions between them. An omitted
//! movement shows in the closing balance. An omitted transaction that the account sent also shows in its nonce. From
//! protocol version 3, an omitted debit in another account's transaction shows in a second counter.

mod lines;

use super::counters::{COUNTING_VERSION, Counters};
use super::{AlwaysTrue, BalanceAt, Statement, StatementOf, balance_of};
use quorate_types::codec::List;
use quorate_types::proof::{
    Content, EntryProof, LightClient, Proof, ProofError, ProvenState, TransactionProof,
};
use quorate_types::state::StateError;
use quorate_types::{AccountId, BlockResult, CertifiedHeader, Epoch, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// The maximum number of transactions in the proof of an account statement.
pub const PROVEN_TRANSACTIONS_MAX: usize = 5_000;

/// The proofs from which a verifier rebuilds a statement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Evidence {
    /// The state before the period.
    pub opening: Boundary,
    /// The state at the end of the period.
    pub closing: Boundary,
    /// The transactions that changed the balance, that debited the account or that it sent, grouped by block and oldest first.
    pub blocks: Vec<BlockEvidence>,
    /// The native accounts that the transactions' logs name only by their Ethereum addresses. They need no proof, because such
    /// an address is a hash of the account's own. The field is omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parties: Vec<AccountId>,
    /// Makes a verifier of release 0.6.0 list the real payers, as later ones always do.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(skip))]
    gross: AlwaysTrue,
}

/// The proof of the state at a point in time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Boundary {
    /// The last block before that time, or `null` for genesis.
    pub block: Option<CertifiedHeader>,
    /// The execution result of genesis, to which the first block commits. It is present only if `block` is `null`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub genesis: Option<BlockResult>,
    /// The following block, which proves that no later block falls before that time, or `null` if there is none yet.
    pub next: Option<CertifiedHeader>,
    /// The state entries of the account, its balance, its counters and the asset.
    pub entries: Vec<EntryProof>,
}

/// The proofs of some transactions in one block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BlockEvidence {
    /// The block's header and result with their commit certificate.
    pub block: CertifiedHeader,
    /// The transactions with their receipts and Merkle paths, in order.
    pub transactions: Vec<TransactionProof>,
}

impl BlockEvidence {
    /// Groups proofs of transactions in `block`.
    #[must_use]
    pub const fn new(block: CertifiedHeader, transactions: Vec<TransactionProof>) -> Self {
        Self { block, transactions }
    }
}

#[inline(never)]
fn require(holds: bool, otherwise: &str) -> Result<(), ProofError> {
    if holds { Ok(()) } else { Err(incomplete(otherwise)) }
}

#[inline(never)]
fn incomplete(what: &str) -> ProofError {
    ProofError::Incomplete(what.to_owned())
}

#[allow(clippy::needless_pass_by_value, reason = "it is passed to map_err")]
fn unreadable(error: StateError) -> ProofError {
    incomplete(&error.to_string())
}

impl Boundary {
    fn height(&self) -> Height {
        self.block.as_ref().map_or(Height::ZERO, |block| block.header.height)
    }

    /// Returns the protocol version of the block that produced this state. For genesis, it is that of the first block,
    /// because a chain that replaces another in a disaster recovery inherits its counters.
    #[must_use]
    pub fn version(&self) -> u16 {
        self.block.as_ref().or(self.next.as_ref()).map_or(0, |block| block.header.version)
    }

    fn time(&self) -> Option<TimestampMs> {
        self.block.as_ref().map(|block| block.header.timestamp_ms)
    }

    /// Returns a warning if the validators who signed this state are from an epoch before `latest`.
    #[must_use]
    pub fn unproven(&self, latest: Epoch) -> Option<&'static str> {
        self.block.as_ref().or(self.next.as_ref()).filter(|block| block.header.epoch < latest).map(|_| {
            "An epoch whose validators signed part of this proof has ended. An attacker who has stolen their keys \
             since then could have forged that part."
        })
    }

    /// Returns whether the next block proves that this is the last state before `time`.
    fn is_last_before(&self, time: TimestampMs) -> bool {
        self.next.as_ref().is_some_and(|next| next.header.timestamp_ms >= time)
    }

    /// Verifies the blocks and entries, and returns the entries as a proof that [`ProvenState`] can read.
    fn verify(&self, trusted: &LightClient, before: Option<TimestampMs>) -> Result<Proof, ProofError> {
        if let Some(next) = &self.next {
            trusted.verify(next)?;
            require(next.header.height == self.height().next(), "the block after a balance")?;
        }
        let block = match (&self.block, &self.genesis, &self.next) {
            (Some(block), None, _) => {
                trusted.verify(block)?;
                block.clone()
            }
            // Genesis has no block, but the first block commits to its result. That block's header is only a placeholder
            // here, because the entries are verified against the result's state root.
            (None, Some(result), Some(first)) if first.header.parent_result == result.hash() => {
                CertifiedHeader { result: *result, ..first.clone() }
            }
            _ => return Err(incomplete("the block of a balance")),
        };
        let is_early = self.time().zip(before).is_none_or(|(time, before)| time < before);
        require(is_early, "a balance from before the start or end of the period")?;
        let entries = List::new(self.entries.clone()).map_err(|_| incomplete("the entries of a balance"))?;
        let proof = Proof { block, content: Content::State(entries) };
        proof.verify_content()?;
        Ok(proof)
    }

    fn balance(&self, state: &ProvenState<'_>, statement: &Statement) -> Result<BalanceAt, ProofError> {
        let balance = balance_of(state, statement.account, statement.asset).map_err(unreadable)?;
        Ok(BalanceAt { height: self.height(), timestamp_ms: self.time(), balance })
    }
}

/// The caveat that applies to every proof of an account statement which covers a block from before protocol
/// version 3.
const UNCOUNTED_DEBITS: &str = "A debit in a transaction that this account co-signed but did not send could be missing, \
                                but only together with credits of exactly the same total.";

impl Evidence {
    /// Returns a sentence for each claim of the account statement `statement` that this evidence cannot
    /// prove. Call it with the result of [`Self::verify`].
    #[must_use]
    pub fn unproven(&self, statement: &Statement) -> Vec<&'static str> {
        // The protocol version never decreases, so the first block of the period decides.
        let is_counted =
            self.opening.next.as_ref().is_some_and(|first| first.header.version >= COUNTING_VERSION);
        let mut limits = statement.unproven();
        limits.retain(|limit| !is_counted || *limit != UNCOUNTED_DEBITS);
        limits.extend(lines::unproven(self, statement));
        limits
    }

    /// Returns the highest block that the account statement's proof contains.
    #[must_use]
    pub fn latest(&self) -> Option<&CertifiedHeader> {
        self.closing.next.as_ref().or(self.closing.block.as_ref())
    }

    /// Verifies the evidence, and returns the account statement that it proves for `call`. [`Self::unproven`]
    /// lists the limits of the proof.
    ///
    /// # Errors
    /// Fails if a proof is invalid, if the balances are not those of the period, or if transactions are missing.
    pub fn verify(&self, call: &StatementOf, trusted: &LightClient) -> Result<Statement, ProofError> {
        let from = call.from.map(crate::Time::start);
        let to = call.to.map(crate::Time::end);
        let opening = self.opening.verify(trusted, from)?;
        let closing = self.closing.verify(trusted, to)?;
        let opening = ProvenState::of(&opening)?;
        let closing = ProvenState::of(&closing)?;
        let statement = Statement::new(call, &closing).map_err(unreadable)?;
        let mut statement = statement.ok_or_else(|| incomplete("the asset"))?;
        statement.period_ended = to.is_some_and(|to| self.closing.is_last_before(to));
        statement.opening = self.opening.balance(&opening, &statement)?;
        statement.closing = self.closing.balance(&closing, &statement)?;

        let first = self.opening.height();
        let last = self.closing.height();
        let is_opening = from.map_or(first == Height::ZERO, |from| self.opening.is_last_before(from));
        require(is_opening && first <= last, "the balance at the start of the period")?;

        let before = Counters::read(&opening, call.address, self.opening.version()).map_err(unreadable)?;
        let after = Counters::read(&closing, call.address, self.closing.version()).map_err(unreadable)?;
        let proven = self.verify_transactions(&statement, trusted)?;
        self.add_movements(&mut statement)?;
        require(
            before.sent.checked_add(proven.sent) == Some(after.sent),
            "a transaction that the account sent in the period is omitted",
        )?;
        require(
            before.debited_by_others.checked_add(proven.debited_by_others) == Some(after.debited_by_others),
            "another account's transaction that debited the account in the period is omitted",
        )?;
        Ok(statement)
    }

    /// Verifies and counts the transactions of a statement.
    fn verify_transactions(
        &self,
        statement: &Statement,
        trusted: &LightClient,
    ) -> Result<Counters, ProofError> {
        let mut previous = (statement.opening.height, u32::MAX);
        let mut counted = Counters::default();
        for BlockEvidence { block, transactions } in &self.blocks {
            trusted.verify(block)?;
            let mut proof = Proof { block: block.clone(), content: Content::Header };
            for one in transactions {
                proof.content = Content::Transaction(Box::new(one.clone()));
                proof.verify_content()?;
                let position = (block.header.height, one.transaction_path.index);
                if position <= previous || position.0 > statement.closing.height {
                    let what = "a transaction that is repeated, out of order or outside the period";
                    return Err(ProofError::Other(what.to_owned()));
                }
                previous = position;
                let sender = one.transaction.0.body().account;
                counted.sent += u64::from(sender == statement.account);
                if block.header.version >= COUNTING_VERSION {
                    let debited = quorate_types::receipt::debited_by_others(sender, &one.receipt.0.events);
                    counted.debited_by_others += u64::from(debited.contains(&statement.account));
                }
            }
        }
        Ok(counted)
    }
}

impl Statement {
    /// Returns a sentence for each claim of this account statement that its evidence may be unable to prove.
    /// [`Evidence::unproven`] omits those that protocol version 3 proves.
    #[must_use]
    pub fn unproven(&self) -> Vec<&'static str> {
        let mut limits = Vec::new();
        if self.opening.height < self.closing.height {
            limits.push(UNCOUNTED_DEBITS);
        }
        if self.opening.height == Height::ZERO && self.from_ms.is_some() {
            limits.push(
                "The period starts before the first block, so the opening balance is that of genesis. If this chain \
                 replaced another in a disaster recovery, the movements on that chain are missing.",
            );
        }
        if !self.period_ended {
            limits.push(
                "The statement is provisional. It ends with its closing block, and later blocks may fall in the period.",
            );
        }
        limits
    }
}
