//! The interface between a private data vault and the node on which it runs.

use futures::future::BoxFuture;
use quorate_types::private::CollectionEntry;
use quorate_types::receipt::{Receipt, ReceiptStatus};
use quorate_types::state::{StateError, StateReader};
use quorate_types::{
    Block, ChainId, CollectionId, Commitment, Height, Instruction, OrganisationId, PublicKey, TimestampMs,
};

/// A node's committed chain and clock. [`StateReader::get`] reads the state after the latest block.
pub trait Host: StateReader + Send + Sync {
    /// Returns the chain id.
    fn chain(&self) -> ChainId;

    /// Returns the latest committed block.
    fn tip(&self) -> Position;

    /// Returns whether the node has caught up with the chain. The vault serves only status reports otherwise.
    fn is_current(&self) -> bool;

    /// Returns the node's own clock.
    fn now(&self) -> TimestampMs;

    /// Returns a committed block's changes that concern vaults, or `None` if the node no longer has the
    /// block. A damaged block counts as gone if its repair has failed and [`Self::scan`] can start at or after it.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read.
    fn changes(&self, height: Height) -> Result<Option<Vec<Change>>, StateError>;

    /// Starts a search for an organisation's private data collections. It searches a state snapshot or other
    /// past state after which the node has every block.
    ///
    /// # Errors
    /// Fails if the node has no such state, or cannot read it.
    fn scan(&self, member: OrganisationId) -> Result<CollectionScan, StateError>;

    /// Records a transfer in the node's audit log. The vault sends the records only if the future yields `true`.
    /// The default records nothing.
    fn record_transfer(&self, _transfer: Transfer) -> BoxFuture<'static, bool> {
        Box::pin(async { true })
    }
}

/// Private records that another vault has requested, and that this vault is about to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    /// The key with which the other vault has authenticated.
    pub vault: PublicKey,
    /// The member organisations for which that key acts.
    pub organisations: Vec<OrganisationId>,
    /// The collection of the records.
    pub collection: CollectionId,
    /// The records, of which a large one is sent in several transfers.
    pub records: Vec<Commitment>,
}

/// The height and the time of a block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// The block's height.
    pub height: Height,
    /// The block's time.
    pub time_ms: TimestampMs,
}

/// A running search of the chain state at one height for the private data collections to which an
/// organisation belongs.
pub struct CollectionScan {
    /// The height of the state.
    pub height: Height,
    /// The collections that were found. Each item takes a bounded time, and may be empty.
    pub batches: Box<dyn Iterator<Item = Result<Vec<CollectionId>, StateError>> + Send>,
}

/// An effect of a block that matters to vaults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// An organisation's status or vault descriptor was set.
    Organisation(OrganisationId),
    /// A private data collection adopted these terms (members and rules).
    Terms(CollectionId, Box<CollectionEntry>),
    /// A private record was committed.
    Record(CollectionId, Commitment),
    /// A private record was erased.
    Erased(CollectionId, Commitment),
}

impl Change {
    /// Returns a committed block's changes that concern private data vaults, in the order of their execution.
    #[must_use]
    pub fn of_block(block: &Block, receipts: &[Receipt]) -> Vec<Self> {
        let executed = block.transactions.iter().zip(receipts);
        let bodies = executed.filter(|(_, receipt)| receipt.status == ReceiptStatus::Success);
        let steps = bodies.flat_map(|(transaction, _)| {
            let body = transaction.body();
            body.instructions.iter().map(|step| (body.actor(step), &step.instruction))
        });
        let change = |(payer, instruction): (_, &Instruction)| match *instruction {
            Instruction::SetOrganisationStatus { organisation, .. } => Some(Self::Organisation(organisation)),
            Instruction::SetVaults { ref descriptor, .. } => {
                Some(Self::Organisation(descriptor.organisation))
            }
            Instruction::SetCollection { collection, ref terms, ref signatures } => {
                let entry = CollectionEntry { terms: terms.clone(), signatures: signatures.clone(), payer };
                Some(Self::Terms(collection, Box::new(entry)))
            }
            Instruction::PutPrivate { collection, written_by: writer, digest, .. } => {
                Some(Self::Record(collection, quorate_types::private::commitment(collection, writer, digest)))
            }
            Instruction::ErasePrivate { collection, commitment, .. } => {
                Some(Self::Erased(collection, commitment))
            }
            _ => None,
        };
        steps.filter_map(change).collect()
    }
}
