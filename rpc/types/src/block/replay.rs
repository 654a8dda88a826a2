//! Implements [`BlockCall`], which derives the result of each method that reads a block or a transaction from a proof.
//!
//! The text of a [`ProofError::Other`] names what the proof is really about. Its message starts with "the proof is for".

use super::{
    Block, BlockByHash, BlockCall, BlockResults, BlockView, HeaderAt, HeaderView, ResultsView,
    TransactionAnswer, Tx,
};
use crate::call::At;
use quorate_types::Word;
use quorate_types::proof::{Content, Proof, ProofError};

fn whole_block(proof: &Proof) -> Result<BlockView, ProofError> {
    match &proof.content {
        Content::Transactions(all) => Ok(BlockView::new(proof.block.clone(), all.iter().map(|one| &one.0))),
        _ => Err(ProofError::Other("other data than the requested block's transactions".to_owned())),
    }
}

impl BlockCall for Block {
    type Value = BlockView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<BlockView, ProofError> {
        self.height.check(proof)?;
        whole_block(proof)
    }
}

impl BlockCall for BlockByHash {
    type Value = BlockView;

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<BlockView, ProofError> {
        let found = proof.block.header.hash();
        if found != self.hash {
            return Err(ProofError::Other(format!(
                "block {found}, but the request was for block {}",
                self.hash
            )));
        }
        whole_block(proof)
    }
}

impl BlockCall for BlockResults {
    type Value = ResultsView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<ResultsView, ProofError> {
        self.height.check(proof)?;
        match &proof.content {
            Content::Receipts(all) => Ok(ResultsView::new(&proof.block.header, all.iter().map(|one| &one.0))),
            _ => Err(ProofError::Other("other data than the requested block's receipts".to_owned())),
        }
    }
}

impl BlockCall for HeaderAt {
    type Value = HeaderView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<HeaderView, ProofError> {
        self.height.check(proof)?;
        Ok((&proof.block).into())
    }
}

impl BlockCall for Tx {
    type Value = TransactionAnswer;

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<TransactionAnswer, ProofError> {
        let Content::Transaction(one) = &proof.content else {
            return Err(ProofError::Other("other data than the requested transaction".to_owned()));
        };
        let found = one.transaction.0.id();
        let has_requested_hash = |raw: &[u8]| Word::keccak(raw).0 == self.id.0;
        if found != self.id && !one.transaction.0.ethereum_raw().is_some_and(has_requested_hash) {
            return Err(ProofError::Other(format!(
                "transaction {found}, but the request was for transaction {}",
                self.id
            )));
        }
        let index = one.transaction_path.index;
        Ok(TransactionAnswer::new(&proof.block.header, index, &one.transaction.0, &one.receipt.0))
    }
}
