//! The methods that describe the node, its chain configuration and the absent fee market.

use crate::chain::Chain;
use crate::chain::blocks::gas_used;
use crate::context::Context;
use crate::encoding::{Data, Quantity};
use crate::error::{Error, Result};
use crate::params::BlockId;
use crate::workers::Deadline;
use quorate_types::{Address, Height, Word};
use serde_json::{Map, Value, json};

/// Maximum number of blocks in a fee history. A request for more gets the newest ones.
const FEE_HISTORY_BLOCKS_MAX: u64 = 128;
/// Maximum number of reward percentiles in a fee history.
const PERCENTILES_MAX: usize = 100;

/// The names (EIP-7910) and addresses of Osaka's precompiles.
const PRECOMPILES: [(&str, u128); 18] = [
    ("ECREC", 1),
    ("SHA256", 2),
    ("RIPEMD160", 3),
    ("ID", 4),
    ("MODEXP", 5),
    ("BN254_ADD", 6),
    ("BN254_MUL", 7),
    ("BN254_PAIRING", 8),
    ("BLAKE2F", 9),
    ("KZG_POINT_EVALUATION", 10),
    ("BLS12_G1ADD", 11),
    ("BLS12_G1MSM", 12),
    ("BLS12_G2ADD", 13),
    ("BLS12_G2MSM", 14),
    ("BLS12_PAIRING_CHECK", 15),
    ("BLS12_MAP_FP_TO_G1", 16),
    ("BLS12_MAP_FP2_TO_G2", 17),
    ("P256VERIFY", 256),
];

pub(crate) fn client_version(context: &Context) -> String {
    use std::env::consts::{ARCH, OS};
    format!("quorate/v{}/{OS}-{ARCH}/rust", context.node.version)
}

pub(crate) fn syncing(context: &Context) -> Result<Value> {
    let head = context.chain.head()?;
    let status = context.node.status.borrow();
    if !status.catching_up {
        return Ok(false.into());
    }
    Ok(json!({
        "startingBlock": Quantity(head.number_of(Height::ZERO)),
        "currentBlock": Quantity(head.number()),
        "highestBlock": Quantity(head.number_of(status.highest.max(head.height))),
    }))
}

pub(crate) fn fee_history(
    chain: &Chain,
    count: Quantity,
    newest: BlockId,
    percentiles: &[f64],
    deadline: Deadline,
) -> Result<Value> {
    let is_valid = percentiles.is_sorted() && percentiles.iter().all(|one| (0.0..=100.0).contains(one));
    if !is_valid || percentiles.len() > PERCENTILES_MAX {
        return Err(Error::invalid_params(format!(
            "invalid reward percentile: give at most {PERCENTILES_MAX} ascending numbers from 0 to 100"
        )));
    }
    let head = chain.head()?;
    let limit = chain.gas_limit()?;
    let newest = chain.resolve(head, newest)?.ok_or_else(|| Error::rejected("request beyond head block"))?;
    let oldest = (newest.0 + 1).saturating_sub(count.0.min(FEE_HISTORY_BLOCKS_MAX));
    let oldest = oldest.max(first_block(chain).0.min(newest.0));
    let mut ratios = Vec::new();
    for height in (oldest..=newest.0).map(Height) {
        deadline.check()?;
        let used = chain.block(head, height)?.map_or(0, |block| gas_used(&block));
        ratios.push((used as f64 / limit as f64).min(1.0));
    }
    let mut history = json!({
        "oldestBlock": Quantity(head.number_of(Height(oldest))),
        "baseFeePerGas": vec![Quantity(0); ratios.len() + 1],
        "gasUsedRatio": ratios,
    });
    if !percentiles.is_empty() {
        history["reward"] = json!(vec![vec![Quantity(0); percentiles.len()]; ratios.len()]);
    }
    Ok(history)
}

/// Returns the height from which the node has every block.
fn first_block(chain: &Chain) -> Height {
    Some(chain.reader.first_block()).filter(|first| first.0 > 1).unwrap_or_default()
}

/// Returns the result of `eth_config` (EIP-7910). Every block has the same fork.
pub(crate) fn config(chain: &Chain) -> Result<Value> {
    let address = |number: u128| json!(Address::from_word(number.into()));
    let precompiles: Map<_, _> =
        PRECOMPILES.iter().map(|(name, at)| ((*name).to_owned(), address(*at))).collect();
    let current = json!({
        "activationTime": 0,
        "blobSchedule": { "baseFeeUpdateFraction": 0, "max": 0, "target": 0 },
        "chainId": Quantity(chain.chain_id()?),
        "forkId": Data(crc32fast::hash(&chain.reader.chain().genesis_block().0).to_be_bytes()),
        "precompiles": precompiles,
        "systemContracts": {},
    });
    Ok(json!({ "current": current, "next": null, "last": null }))
}

/// Returns the result of `eth_capabilities`, which gives the oldest block for each kind of data.
pub(crate) fn capabilities(chain: &Chain) -> Result<Value> {
    let head = chain.head()?;
    let from = |height| json!({ "disabled": false, "oldestBlock": Quantity(head.number_of(height)) });
    let blocks = from(first_block(chain));
    let disabled = json!({ "disabled": true });
    let oldest_state = match chain.reader.at(Height::ZERO) {
        Err(quorate_ledger::LedgerError::Pruned { first, .. }) if !chain.has_history() => first,
        _ => first_block(chain),
    };
    let lookup = chain.reader.ethereum_transaction(Word::ZERO);
    let is_indexed = !matches!(lookup, Err(quorate_ledger::LedgerError::NotIndexed { .. }));
    Ok(json!({
        "head": { "number": Quantity(head.number()), "hash": chain.block_hash(head, head.height)? },
        "state": from(oldest_state),
        "tx": if is_indexed { &blocks } else { &disabled },
        "logs": blocks,
        "receipts": blocks,
        "blocks": blocks,
        "stateproofs": disabled,
    }))
}
