//! Executes every block again in a separate ledger, as a new node would.

use super::ToolError;
use crate::error::LedgerError;
use crate::executor::{BlockExecutor, WithExecutor};
use crate::file_io::remove_directory;
use crate::journal_records::CommitRecord;
use crate::options::LedgerOptions;
use crate::snapshot::SnapshotCatalog;
use crate::tools::backup::{BackupError, start_from_snapshot};
use crate::writer::Opened;
use quorate_types::block::Block;
use quorate_types::contracts::SERVICE;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::Height;
use quorate_types::service::ServiceId;
use quorate_types::transaction::Transaction;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A temporary ledger in which the blocks are executed again. It needs as much disk space as the verified
/// one.
pub(super) struct Execution {
    directory: PathBuf,
    genesis: GenesisState,
    setup: WithExecutor<LedgerOptions>,
    opened: Option<Opened>,
    /// The height up to which execution has produced the certified results.
    pub(super) height: Height,
    /// Whether execution has ended, because a block is missing or has failed, so that its successor has no parent state.
    pub(super) stopped: bool,
}

impl Execution {
    /// Prepares the temporary ledger in which blocks are executed again. For a pruned ledger, execution
    /// starts at the oldest intact state snapshot.
    pub(super) fn new(
        directory: &Path,
        genesis: &GenesisState,
        catalog: &SnapshotCatalog,
        executor: &Arc<dyn BlockExecutor>,
    ) -> Result<Self, ToolError> {
        let directory = scratch(directory);
        let mut height = Height::ZERO;
        remove_directory(&directory)?;
        if let Some(snapshot) = catalog.intact().first().filter(|_| catalog.is_pruned()) {
            height = snapshot.id.height;
            start_from_snapshot(&directory, genesis, snapshot.id, |request| Ok(catalog.answer(request)))
                .map_err(|error| match error {
                    BackupError::Tool(error) => *error,
                    other => LedgerError::Damaged { height, what: other.to_string() }.into(),
                })?;
        }
        let setup = LedgerOptions::default().with_executor(Arc::clone(executor));
        Ok(Self {
            directory,
            genesis: genesis.clone(),
            setup,
            opened: None,
            height,
            stopped: catalog.cannot_rebuild_state(),
        })
    }

    /// Executes and commits the next block. Returns a description of the problem if the result differs from
    /// the certified one.
    pub(super) fn block(
        &mut self,
        block: &Block,
        commit: &CommitRecord,
    ) -> Result<Option<String>, ToolError> {
        if self.stopped || commit.height <= self.height {
            return Ok(None);
        }
        let opened = match &mut self.opened {
            Some(opened) => opened,
            None => self.opened.insert(self.setup.open(&self.directory, &self.genesis)?),
        };
        let ledger = &mut opened.ledger;
        // A protocol version or a service that this program lacks is no damage.
        ledger.rules().map_err(LedgerError::from)?;
        let done = ledger
            .execute(block)
            .and_then(|_| ledger.commit(block.hash(), commit.path.clone(), commit.certificate.clone()));
        match done {
            Ok(_) => self.height = commit.height,
            Err(error @ (LedgerError::Io { .. } | LedgerError::Journal(_) | LedgerError::Store(_))) => {
                return Err(error.into());
            }
            Err(error) => {
                self.stopped = true;
                let problem =
                    format!("executing the block again failed: {error}. No later block was executed");
                if let (LedgerError::Diverged { .. }, Ok(Some(id))) =
                    (error, ServiceId::of_chain(&opened.reader))
                    && block.transactions.iter().any(calls_service)
                {
                    return Ok(Some(format!(
                        "{problem}. If nothing else is damaged, the ledger needs no repair, because this program's {id} \
                         behaves differently from the service that executed the block. Use the program of that time"
                    )));
                }
                return Ok(Some(problem));
            }
        }
        Ok(None)
    }
}

/// Checks whether a transaction has an operation of the chain's service.
fn calls_service(transaction: &Transaction) -> bool {
    transaction.body().instructions.iter().any(|step| step.instruction.called_address() == Some(SERVICE))
}

/// Returns the directory of the temporary ledger. It is a dedicated subdirectory, because its content is
/// deleted.
pub(super) fn scratch(directory: &Path) -> PathBuf {
    directory.join("verify-scratch")
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::Bytes;
    use quorate_types::crypto::SecretKey;
    use quorate_types::ids::{Address, Amount, ChainId, Nonce};
    use quorate_types::{Instruction, TransactionBody};

    fn call_of(address: Address) -> Transaction {
        let key = SecretKey::from_seed(&[1; 32]);
        let chain = ChainId([1; 32]);
        let input = Bytes::new(vec![1]).unwrap();
        let call = Instruction::CallContract { address, value: Amount(0), gas: 50_000, input };
        let body = TransactionBody::new(chain, key.public().into(), Nonce(0), vec![call]).unwrap();
        Transaction::sign(body, chain, &[&key]).unwrap()
    }

    #[test]
    fn only_an_operation_points_to_the_service_as_the_cause_of_another_result() {
        assert!(calls_service(&call_of(SERVICE)));
        assert!(!calls_service(&call_of(Address([1; 20]))));
    }
}
