//! The events that streams and webhooks must deliver.

use super::answers::pays;
use super::chain::{Block, Chain, as_in_block};
use crate::plan::Choose;
use crate::workloads::payments::PAYERS;
use crate::world::genesis::address;
use quorate_kernel::Random;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::search::{Cursor, Notice};
use serde::{Deserialize, Serialize};

/// Returns an event with its receipt [as a block has it](as_in_block).
pub(crate) fn without_movements(mut notice: Notice) -> Notice {
    if let Notice::Transaction { transaction, .. } = &mut notice {
        transaction.committed = as_in_block(&transaction.committed);
    }
    notice
}

/// The subject of a subscription.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Topic {
    Blocks,
    Transactions,
    /// The transactions of one of the [`PAYERS`].
    Account(String),
}

impl Topic {
    pub(crate) fn choose(random: &mut Random) -> Self {
        match random.below(3) {
            0 => Self::Blocks,
            1 => Self::Transactions,
            _ => Self::Account(random.pick(&PAYERS).to_owned()),
        }
    }

    pub(crate) fn query(&self) -> String {
        match self {
            Self::Blocks => "type = block".to_owned(),
            Self::Transactions => String::new(),
            Self::Account(name) => format!("account = {}", address(name)),
        }
    }

    /// Returns the events of the final chain, in order.
    pub(crate) fn events(&self, chain: &Chain) -> Vec<Notice> {
        chain.blocks.iter().flat_map(|block| self.events_of(block)).collect()
    }

    fn events_of(&self, block: &Block) -> Vec<Notice> {
        let header = &block.view.block.header;
        let height = header.height;
        let timestamp_ms = header.timestamp_ms;
        let account = match self {
            Self::Blocks => {
                let hash = block.view.block.hash;
                let transactions = header.transaction_count;
                let cursor = Cursor { height, index: None };
                return vec![Notice::Block { cursor, height, hash, timestamp_ms, transactions }];
            }
            Self::Transactions => None,
            Self::Account(name) => Some(address(name)),
        };
        let matching = block.transactions().filter(|(transaction, committed)| {
            account
                .is_none_or(|account| transaction.account == account || pays(transaction, committed, account))
        });
        let events = matching.map(|(transaction, committed)| {
            let transaction = transaction.clone();
            let committed = committed.clone();
            Notice::Transaction {
                cursor: Cursor { height, index: Some(committed.index) },
                transaction: Box::new(TransactionAnswer { committed, timestamp_ms, transaction }),
            }
        });
        events.collect()
    }
}
