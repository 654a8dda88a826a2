//! Simulates a contract call before it is signed, to find its gas limit and two mistakes that lose funds:
//! calling an address without code, and giving something to the CREATE2 factory.

use quorate_sdk::api::At;
use quorate_sdk::api::block::ReceiptView;
use quorate_sdk::api::contract_calls::{Estimated, GasEstimate, factory_grant};
use quorate_sdk::api::contracts::ContractRead;
use quorate_sdk::api::version_4::needs_version_4;
use quorate_sdk::types::codec::Bytes;
use quorate_sdk::types::contracts::{CREATE2_FACTORY, account_address};
use quorate_sdk::types::text::shown;
use quorate_sdk::types::{AccountId, Instruction, Nonce, TransactionBody, Word};
use quorate_sdk::{Client, Error};

/// Returns the gas limit for a call that has none, or the receipt with which the call would fail.
pub(crate) async fn gas_limit(
    client: &Client,
    sender: AccountId,
    call: &Instruction,
) -> Result<Result<u64, ReceiptView>, Error> {
    let body = TransactionBody::new(client.chain_id().await?, sender, Nonce::ZERO, vec![call.clone()])?;
    if needs_version_4(&body.instructions).is_some() {
        client.check_version(&body, Vec::new()).await?;
    } else {
        check_callee(client, call).await?;
    }
    let Some(mut estimate) = GasEstimate::new(&body) else {
        return Ok(Ok(call.gas_limit().unwrap_or_default()));
    };
    loop {
        let receipt = client.ask(&estimate.request().map_err(Error::invalid)?).await?.receipt;
        check_grants(&receipt)?;
        match estimate.advance(receipt) {
            Estimated::Done(body) => {
                return Ok(Ok(body.instructions[0].instruction.gas_limit().unwrap_or(0)));
            }
            Estimated::Fails(receipt) => return Ok(Err(receipt)),
            _ => {}
        }
    }
}

/// Rejects call data for an address without code, because the EVM lets such a call succeed and transfers its value.
async fn check_callee(client: &Client, call: &Instruction) -> Result<(), Error> {
    let Instruction::CallContract { address, input, .. } = call else { return Ok(()) };
    // These are Ethereum's precompiled contracts, which have no code.
    let is_precompile = matches!(Word::from(*address).to_u128(), Some(0x01..=0x11 | 0x100));
    // Without contracts, the factory is missing too, and the simulation names that cause.
    let is_exempt = input.is_empty() || is_precompile || *address == CREATE2_FACTORY;
    if client.has_code(*address, At::Latest).await.ok() != Some(false) || is_exempt {
        return Ok(());
    }
    Err(Error::invalid(format_args!(
        "there is no contract or linked asset at {}, so the call would run no code. Check the address. To send the \
         call anyway, give a gas limit",
        address.checksummed()
    )))
}

/// Rejects a call that gives something to the CREATE2 factory, which can never use it.
fn check_grants(receipt: &ReceiptView) -> Result<(), Error> {
    let Some(what) = factory_grant(receipt) else { return Ok(()) };
    Err(Error::invalid(format_args!(
        "the transaction was not sent, because it would give {what} to the CREATE2 factory forever. The factory is \
         the constructor's msg.sender, so let the constructor take the owner as an argument. To send it anyway, give \
         a gas limit"
    )))
}

/// Runs a deployment's constructor without the factory, which drops revert data. Returns the cause and that data if it fails.
pub(crate) async fn constructor_failure(
    client: &Client,
    sender: AccountId,
    call: &Instruction,
) -> Option<(String, Vec<u8>)> {
    let Instruction::CallContract { address: CREATE2_FACTORY, input, value, .. } = call else { return None };
    let mut creation = ContractRead::new(CREATE2_FACTORY, Bytes::new(input.get(32..)?.to_vec()).ok()?);
    (creation.address, creation.from, creation.value) = (None, Some(account_address(sender)), *value);
    let result = client.ask(&creation).await.ok()?;
    Some((shown(&result.error?).into_owned(), result.output.to_vec()))
}
