//! Verifies blocks with only the genesis document and `quorate-chain`, without trusting any node.

use quorate_genesis::Genesis;
use quorate_types::certificate::{CertificateError, CertifiedHeader, PATH_HEADERS_MAX};
use quorate_types::codec::List;
use quorate_types::{
    BlockHash, BlockResult, ChainId, CommitCertificate, Epoch, Header, Height, ResultHash, TransactionId,
    ValidatorIndex, merkle,
};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;

/// The response of the API method `block`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Answer {
    pub(crate) hash: BlockHash,
    pub(crate) header: Header,
    pub(crate) transactions: Vec<Listed>,
    pub(crate) result: ResultAnswer,
    pub(crate) commit: CommitCertificate,
    #[serde(default)]
    pub(crate) path: List<Header, 0, PATH_HEADERS_MAX>,
}

/// A transaction in a `block` response, of which only the id is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Listed {
    pub(crate) id: TransactionId,
}

/// The execution result in a `block` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct ResultAnswer {
    pub(crate) hash: ResultHash,
    #[serde(flatten)]
    pub(crate) content: BlockResult,
}

/// Verifies consecutive blocks, starting from genesis.
#[derive(Clone, Debug)]
pub(crate) struct Verifier<'a> {
    genesis: &'a Genesis,
    chain: ChainId,
    height: Height,
    block: BlockHash,
    result: ResultHash,
}

impl<'a> Verifier<'a> {
    /// Creates a verifier at height 0.
    pub(crate) fn new(genesis: &'a Genesis) -> Self {
        let chain = genesis.chain_id();
        let result = genesis.to_state().result().unwrap().hash();
        Self { genesis, chain, height: Height::ZERO, block: chain.genesis_block(), result }
    }

    /// Verifies the next block of the chain, and returns it parsed.
    pub(crate) fn next(&mut self, answer: &Value) -> Answer {
        let answer: Answer = serde_json::from_value(answer.clone()).unwrap();
        let Answer { hash, header, transactions, result, commit, .. } = &answer;
        assert_eq!(header.hash(), *hash);
        assert_eq!(result.content.hash(), result.hash);
        assert_eq!((header.height, header.parent), (self.height.next(), self.block));
        assert_eq!(header.parent_result, self.result);
        let ids: Vec<_> = transactions.iter().map(|transaction| transaction.id.0).collect();
        assert_eq!(ids.len(), header.transaction_count as usize);
        assert_eq!(merkle::root(&ids), header.transactions_root);
        let signers: BTreeSet<_> = commit.signatures.iter().map(|signature| signature.validator).collect();
        assert!(signers.len() >= self.genesis.validator_set().quorum().q());
        self.verify(&answer).unwrap();
        (self.height, self.block, self.result) = (header.height, *hash, result.hash);
        answer
    }

    /// Verifies a block's header and result against the signatures of the genesis validators.
    pub(crate) fn verify(&self, answer: &Answer) -> Result<(), CertificateError> {
        let certified = CertifiedHeader {
            header: answer.header.clone(),
            result: answer.result.content,
            path: answer.path.clone(),
            commit: answer.commit.clone(),
        };
        certified.verify(Epoch::ZERO, self.genesis.validator_set(), self.chain)
    }
}

impl Answer {
    /// Returns the validators that signed the block's commit certificate.
    pub(crate) fn signers(&self) -> Vec<ValidatorIndex> {
        self.commit.signatures.iter().map(|signature| signature.validator).collect()
    }
}
