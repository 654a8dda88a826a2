//! `eth_sendRawTransaction`. Every rejection starts with geth's wording if geth has the same case (rule C36 in
//! `docs/internals/contracts.md`).

use crate::context::{Context, MEMPOOL_TIME};
use crate::error::{Error, Result};
use quorate_rpc::Submission;
use quorate_rpc_types::payees::{ownerless, recipient_in};
use quorate_types::contracts::{
    ContractMode, ContractRejection, ESCROW, EthereumTransaction, INPUT_BYTES_MAX, REGISTRY, SERVICE,
    TRANSACTION_GAS_MAX,
};
use quorate_types::rules::{ProtocolVersion, intrinsic_gas};
use quorate_types::state::{ContractReader, Roles, StateReader, evm_account, exceeded_init_code_limit};
use quorate_types::{Address, Amount, Rejection, Transaction, Word};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};

/// The time after which a transaction is submitted again if the node was too busy to check it.
const BUSY_PAUSE: Duration = Duration::from_millis(100);
/// The pause after `pool_full` doubles up to this, so that the retries do not add to an overload.
const FULL_PAUSE_MAX: Duration = Duration::from_millis(800);

/// Puts a raw transaction into the mempool, and returns its hash.
pub(crate) async fn send(context: &Context, raw: &[u8]) -> Result<Word> {
    if raw.len() > INPUT_BYTES_MAX {
        return Err(oversized(raw.len()));
    }
    let inner = EthereumTransaction::decode(raw).map_err(|error| Error::rejected(error.0))?;
    let mode = context.chain.with_latest(|state| check_form(state, &inner))?;
    // The wrapper is the native transaction that carries `raw`. After the checks above, only its size can be at fault.
    let wrapper =
        Transaction::recover_ethereum(context.node.reader.chain(), raw).map_err(|_| oversized(raw.len()))?;
    let (sender, transaction) = wrapper
        .and_then(|wrapper| Some((wrapper.body().account.wallet_address()?, wrapper)))
        .ok_or_else(|| Error::rejected("invalid sender: invalid transaction v, r, s values"))?;
    let needs_deployer = inner.to.is_none() && mode != ContractMode::Open;
    if needs_deployer || inner.value != Word::ZERO {
        context.chain.with_latest(|state| check_sender(state, sender, &inner, needs_deployer))?;
    }
    let verdict = submit(&context.node.submit, transaction).await?;
    let hash = Word::keccak(raw);
    if matches!(verdict, Ok(()) | Err(Rejection::Duplicate)) {
        context.submissions.record(hash);
    }
    verdict.map(|()| hash).map_err(|rejection| explain(&rejection, sender))
}

/// Returns the mempool's verdict. Ethereum libraries do not retry, so this does: for [`MEMPOOL_TIME`] while the node is busy,
/// and for half of it while the mempool has no room.
async fn submit(
    mempool: &mpsc::Sender<Submission>,
    transaction: Transaction,
) -> Result<Result<(), Rejection>> {
    let last_retry = tokio::time::Instant::now() + MEMPOOL_TIME / 2;
    let submitted = async {
        let mut pause = BUSY_PAUSE;
        loop {
            let (answer, verdict) = oneshot::channel();
            mempool.send(Submission { transaction: transaction.clone(), answer }).await.ok()?;
            match verdict.await.ok()? {
                Err(Rejection::Busy) => tokio::time::sleep(BUSY_PAUSE).await,
                // This ends early, so that the client gets the verdict instead of a timeout.
                Err(Rejection::PoolFull) if tokio::time::Instant::now() < last_retry => {
                    tokio::time::sleep(pause).await;
                    pause = (2 * pause).min(FULL_PAUSE_MAX);
                }
                verdict => return Some(verdict),
            }
        }
    };
    let verdict = tokio::time::timeout(MEMPOOL_TIME, submitted).await.map_err(|_| {
        Error::limit(
            "the node is too busy to check the transaction, which may still be committed. Send it again",
        )
    })?;
    verdict.ok_or_else(Error::stopping)
}

/// Runs the checks of a raw transaction that need no sender, because recovering it is the expensive part.
/// Returns the contract mode, which says who may create contracts.
fn check_form(state: &impl StateReader, inner: &EthereumTransaction<'_>) -> Result<ContractMode> {
    let settings = state.contracts_entry()?.settings;
    if !settings.is_enabled() {
        return Err(Error::contracts_off());
    }
    if !inner.has_replay_protection_or_is_keyless() {
        return Err(Error::rejected("only replay-protected (EIP-155) transactions allowed over RPC"));
    }
    if let Some(found) = inner.chain_id.filter(|found| *found != settings.evm_chain_id) {
        return Err(wrong_chain(found, settings.evm_chain_id));
    }
    if inner.gas > TRANSACTION_GAS_MAX {
        return Err(Error::rejected(format!(
            "exceeds block gas limit: transaction gas limit too high (cap: {TRANSACTION_GAS_MAX}, tx: {}). \
             Use eth_estimateGas instead of a fixed gas limit",
            inner.gas
        )));
    }
    check_input(state, inner.gas, inner.to, inner.input, &inner.access_list)?;
    check_value(state, inner.to, inner.value)?;
    inner.to.map_or(Ok(()), |to| check_token_call(state, to, inner.input))?;
    Ok(settings.mode)
}

/// Rejects value for a system address that is not active yet. The call would succeed, and nobody could spend the value.
pub(crate) fn check_value(state: &dyn StateReader, to: Option<Address>, value: Word) -> Result<()> {
    let (address, condition) = match to.filter(|_| value != Word::ZERO) {
        Some(address @ (REGISTRY | ESCROW)) if ProtocolVersion::after(state)?.version < 4 => {
            (address, "the chain has protocol version 4")
        }
        Some(SERVICE) if state.code_hash(SERVICE)?.is_none() => (SERVICE, "the chain runs a service"),
        _ => return Ok(()),
    };
    Err(Error::rejected(format!(
        "the system address {} is not active until {condition}, so the value would be lost",
        address.checksummed()
    )))
}

/// Rejects a call of an asset's token that would succeed although it pays nothing, or pays an address without an owner.
fn check_token_call(state: &dyn StateReader, token: Address, input: &[u8]) -> Result<()> {
    if !token.is_asset() {
        return Ok(());
    }
    if state.linked_asset(token)?.is_none() {
        return Err(Error::rejected(format!(
            "no asset is linked to {}, so the call would have no effect",
            token.checksummed()
        )));
    }
    let lost = |what| Err(Error::rejected(format!("the receiver is {what}, so the tokens would be lost")));
    recipient_in(token, input).and_then(ownerless).map_or(Ok(()), lost)
}

/// Rejects init code that is too large, and a gas limit with which the EVM would not start.
pub(crate) fn check_input(
    state: &dyn StateReader,
    gas: u64,
    to: Option<Address>,
    input: &[u8],
    access_list: &[(Address, Vec<Word>)],
) -> Result<()> {
    let bytes = input.len();
    if to.is_none()
        && let Some(limit) = exceeded_init_code_limit(state, bytes)?
    {
        return Err(Error::rejected(format!("max initcode size exceeded: code size {bytes}, limit {limit}")));
    }
    let needed = intrinsic_gas(input, to.is_none(), access_list);
    if gas < needed {
        return Err(Error::rejected(format!("intrinsic gas too low: gas {gas}, minimum needed {needed}")));
    }
    Ok(())
}

/// Rejects a transaction that a block could include, but whose sender lacks the deployer role or the value in
/// the latest state. Pending transactions that would supply either are not considered.
fn check_sender(
    state: &impl StateReader,
    sender: Address,
    inner: &EthereumTransaction<'_>,
    needs_deployer: bool,
) -> Result<()> {
    let account = evm_account(state, sender)?;
    // The mempool reports these cases. A client that resends a committed transaction must get `nonce too low`.
    if !account.roles.transact() || inner.nonce < account.nonce {
        return Ok(());
    }
    if needs_deployer && !account.roles.has(Roles::DEPLOYER) {
        return Err(not_a_deployer(sender));
    }
    if inner.value > Word::from(account.balance.0) {
        return Err(insufficient_funds(sender, account.balance, inner.value));
    }
    Ok(())
}

pub(crate) fn insufficient_funds(sender: Address, balance: Amount, value: Word) -> Error {
    let value = value.to_decimal();
    Error::rejected(format!(
        "insufficient funds for gas * price + value: address {} have {} want {value}",
        sender.checksummed(),
        balance.0
    ))
}

pub(crate) fn not_a_deployer(sender: Address) -> Error {
    Error::rejected(format!(
        "the account {} cannot create contracts, because it lacks the deployer role. Ask an admin to grant it",
        sender.checksummed()
    ))
}

pub(crate) fn wrong_chain(found: u64, expected: u64) -> Error {
    Error::rejected(format!("invalid sender: invalid chain id for signer: have {found} want {expected}"))
}

pub(crate) fn oversized(bytes: usize) -> Error {
    Error::rejected(format!(
        "oversized data: transaction size {bytes}, limit {INPUT_BYTES_MAX} including a wrapper of about 70 bytes"
    ))
}

fn explain(rejection: &Rejection, sender: Address) -> Error {
    let sender = sender.checksummed();
    Error::rejected(match rejection {
        Rejection::WrongNonce { expected, found } if found < expected => {
            format!("nonce too low: next nonce {expected}, tx nonce {found}")
        }
        Rejection::WrongNonce { expected, found } => {
            format!("nonce too high: next nonce {expected}, tx nonce {found}")
        }
        Rejection::Duplicate => "already known".to_owned(),
        Rejection::NonceTaken(_) => "replacement transaction underpriced".to_owned(),
        Rejection::PoolFull => return Error::limit("txpool is full"),
        Rejection::DiskLow => return Error::limit(rejection.to_string()),
        Rejection::UnknownAccount(_) => format!(
            "the address {sender} has no account on this chain. Ask an admin to register it, from protocol \
             version 4 on by calling admit({sender}) at {}. On an open chain, a native transfer or a payment of \
             the native unit also creates the account, but a transfer of a Solidity token does not",
            REGISTRY.checksummed()
        ),
        Rejection::NoRole(_) => format!(
            "the account {sender} cannot send transactions, because it lacks the role member. Ask an admin to grant it"
        ),
        Rejection::AccountFrozen(_) => format!(
            "the account {sender} cannot send transactions, because it or its organisation is frozen or closed"
        ),
        Rejection::QuotaSpent { retry_ms: None, .. } => format!(
            "exceeds block gas limit: the work quota of the account {sender} or its organisation can never cover \
             this gas limit. Lower the gas limit"
        ),
        Rejection::Contract(ContractRejection::Work { .. } | ContractRejection::BlockGas) => {
            format!("exceeds block gas limit: {rejection}")
        }
        Rejection::Contract(ContractRejection::ChainId { expected, found }) => {
            return wrong_chain(*found, *expected);
        }
        Rejection::NotYet { .. } => return Error::contracts_off(),
        Rejection::Internal(cause) => return Error::internal(cause),
        _ => rejection.to_string(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::crypto::SecretKey;
    use quorate_types::{ChainId, Height, Instruction, Nonce, TransactionBody};

    fn transaction() -> Transaction {
        let key = SecretKey::from_seed(&[1; 32]);
        let chain = ChainId([2; 32]);
        let step = Instruction::RequireHeightBelow { height: Height(9) };
        let body = TransactionBody::new(chain, key.public().into(), Nonce(0), vec![step]).unwrap();
        Transaction::sign(body, chain, &[&key]).unwrap()
    }

    #[tokio::test]
    async fn a_busy_node_gets_the_transaction_again() {
        let (mempool, mut submissions) = mpsc::channel::<Submission>(1);
        tokio::spawn(async move {
            for verdict in [Rejection::Busy, Rejection::PoolFull, Rejection::Duplicate] {
                submissions.recv().await.unwrap().answer.send(Err(verdict)).unwrap();
            }
        });
        assert_eq!(submit(&mempool, transaction()).await, Ok(Err(Rejection::Duplicate)));
    }

    #[tokio::test(start_paused = true)]
    async fn a_mempool_that_stays_full_is_reported_when_the_retries_end() {
        let (mempool, mut submissions) = mpsc::channel::<Submission>(1);
        let started = tokio::time::Instant::now();
        let attempts = tokio::spawn(async move {
            let mut attempts = Vec::new();
            while let Some(submission) = submissions.recv().await {
                attempts.push(started.elapsed().as_millis());
                submission.answer.send(Err(Rejection::PoolFull)).unwrap();
            }
            attempts
        });
        assert_eq!(submit(&mempool, transaction()).await, Ok(Err(Rejection::PoolFull)));
        drop(mempool);
        assert_eq!(attempts.await.unwrap(), [0, 100, 300, 700, 1_500, 2_300, 3_100, 3_900, 4_700, 5_500]);
    }
}
