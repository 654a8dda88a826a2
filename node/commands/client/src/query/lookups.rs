//! The reads of `quorate query` that take more than one request.

use crate::error::Error;
use crate::options::node::NodeAddress;
use crate::reads::{Read, address_at, age, read, verified_json};
use crate::session::Session;
use quorate_platform::output::Output;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::account_names::{AccountName, AccountNameView};
use quorate_rpc_client::types::block::BlockCall;
use quorate_rpc_client::types::contracts::{AnyAddress, ContractSettingsOf, EthereumAddressView};
use quorate_rpc_client::types::epochs::Epochs;
use quorate_rpc_client::types::state::{Validators, ValidatorsView};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{AccountId, AssetId, Epoch, Height, TimestampMs};
use serde_json::{Value, json};

/// Queries a block or a part of one, and prints it. `text` returns the block's time and the formatted result.
pub(super) fn show_block<C: BlockCall + Clone>(
    node: &NodeAddress,
    call: C,
    text: impl FnOnce(&C::Value, &Session) -> Result<(TimestampMs, String), Error>,
    output: Output,
) -> Result<(), Error> {
    let session = node.session()?;
    let Some(found) = session.verified(async |node| node.block(call.clone()).await)? else {
        if output.is_json() {
            let mut json: Value = session.node.call(C::METHOD, &json!(call))?;
            json["verified"] = false.into();
            return Ok(output.answer("", &json)?);
        }
        let (at, text) = text(&session.node.ask(&call)?.value, &session)?;
        return Ok(output.text(&format!("{text}unverified, created {} ago", age(at)))?);
    };
    let height = found.height;
    let at = found.timestamp_ms;
    let text = if output.is_json() { String::new() } else { text(&found.value, &session)?.1 };
    let json = verified_json(&found);
    Ok(output.answer(&format!("{text}proven for height {height}, created {} ago", age(at)), &json)?)
}

/// Reads all validators, fetching as many API pages of 100 as needed.
pub(super) fn validators(session: &Session) -> Result<Read<ValidatorsView>, Error> {
    let mut all = read(session, Validators::default())?;
    let mut page = 2;
    while let Some(set) = &mut all.found.value
        && set.validators.len() < (set.total as usize).min(VALIDATORS_MAX)
    {
        let call = Validators { page, height: At::Height(all.found.height), ..Validators::default() };
        let more = read(session, call)?.found.value;
        let Some(next) = more.map(|set| set.validators).filter(|next| !next.is_empty()) else { break };
        set.validators.extend(next);
        all.json["validators"] = json!(set.validators);
        page += 1;
    }
    Ok(Read { name: "validator set".to_owned(), ..all })
}

/// Returns the names of an epoch's validators by index, from the light client if there is one and otherwise
/// from the node.
pub(super) fn validator_names(session: &Session, epoch: Epoch) -> Option<Vec<String>> {
    if let Some(trusted) = session.trusted().ok()? {
        return Some(
            trusted.validators(epoch).ok()?.validators().iter().map(|one| one.name.to_string()).collect(),
        );
    }
    let found = session.node.ask(&Epochs { before: Some(epoch.next()), per_page: 1 }).ok()?;
    Some(found.epochs.into_iter().find(|one| one.epoch == epoch)?.names)
}

/// Returns an account's display name at a height, if it has one.
pub(super) fn display_name(
    session: &Session,
    account: AccountId,
    height: Height,
) -> Result<Option<AccountNameView>, Error> {
    let mut call = AccountName::new(account);
    call.height = At::Height(height);
    session.find(call)
}

/// Returns an asset's ERC-20 address, unless it is the native asset or the chain has never had contracts.
pub(super) fn token_address(
    session: &Session,
    id: AssetId,
    at: Height,
) -> Result<Option<EthereumAddressView>, Error> {
    let settings = session.node.ask(&ContractSettingsOf::new());
    if id == AssetId::NATIVE || !settings.is_ok_and(|settings| settings.value.evm_chain_id != 0) {
        return Ok(None);
    }
    Ok(read(session, address_at(AnyAddress::Account(AccountId(id.0)), At::Height(at)))?.found.value)
}
