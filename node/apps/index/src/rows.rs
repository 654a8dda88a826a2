//! Converts a block into rows.
//!
//! Events record what took effect, but omit details such as a name. Those come from the instruction that emitted the event,
//! which is the next instruction of its kind, because events are in the order of their instructions.

use crate::batch::{
    ActionFact, Batch, BlockHashes, Changes, ImplicitAccountFact, NO_ORGANISATION, PositionedMovement, Rows,
};
use crate::private_data::PrivateChange;
use crate::tables::Value::{self, Bool, Bytes, Id, Null, Number, Text};
use crate::tables::{ACCOUNTS, ASSETS, DATA_ENTRIES, DOCUMENTS, FROZEN_HOLDERS, ORGANISATIONS, Row};
use quorate_rpc_client::types::account_names::DisplayName;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::movements::{Action, ActionKind, Effects};
use quorate_types::contracts::PREINSTALLED;
use quorate_types::receipt::{Event, Receipt, ReceiptStatus};
use quorate_types::state::{Account, AccountStatus, Asset, DataEntry, Document, Organisation, Roles};
use quorate_types::{
    AccountId, AssetId, CertifiedHeader, Digest, Header, Height, Instruction, OrganisationId, Step,
    Transaction, TransactionBody, Word,
};

/// The protocol version whose first block installs the system contracts (the registry and the escrow), without an
/// event.
pub(crate) const SYSTEM_CONTRACTS_VERSION: u16 = 4;

fn role_columns(roles: Roles) -> [(&'static str, Value); 5] {
    let names = [
        ("is_admin", Roles::ADMIN),
        ("is_issuer", Roles::ISSUER),
        ("is_member", Roles::MEMBER),
        ("is_auditor", Roles::AUDITOR),
        ("is_deployer", Roles::DEPLOYER),
    ];
    names.map(|(column, role)| (column, Bool(roles.has(role))))
}

pub(crate) fn organisation_row(id: OrganisationId, organisation: &Organisation, height: Height) -> Row {
    vec![
        Id(id.0),
        Text(organisation.name.to_string()),
        Value::name(&organisation.status),
        Value::height(height),
    ]
}

pub(crate) fn account_row(address: AccountId, account: &Account, height: Height) -> Row {
    let organisation = Value::optional_id(account.organisation.map(|id| id.0));
    let mut row = vec![Id(address.0), organisation, Value::name(&account.status)];
    // A later migration added the column `is_deployer`, so it does not follow the other roles.
    let [roles @ .., is_deployer] = role_columns(account.roles).map(|(_, value)| value);
    row.extend(roles);
    row.extend([
        Value::json(&account.keys),
        Value::integer(account.threshold),
        Value::height(height),
        is_deployer,
        Text(visible(address)),
    ]);
    row
}

/// Returns an asset's row with a supply of zero. The supply is added later from the asset's mints, burns and
/// genesis balances.
pub(crate) fn asset_row(id: AssetId, asset: &Asset, height: Height) -> Row {
    vec![
        Id(id.0),
        Value::optional_id(asset.issuer.map(|issuer| issuer.0)),
        Text(asset.symbol.to_string()),
        Value::integer(asset.decimals),
        Bool(asset.rules.mint),
        Bool(asset.rules.burn),
        Bool(asset.rules.freeze),
        asset.supply_max.map_or(Null, |amount| Number(amount.0)),
        Number(0),
        Value::height(height),
    ]
}

pub(crate) fn data_row(namespace: AccountId, key: &[u8], entry: &DataEntry) -> Row {
    vec![
        Id(namespace.0),
        Bytes(key.to_vec()),
        Value::text_of(key),
        Id(entry.owner.0),
        Bytes(entry.value.to_vec()),
        Value::text_of(&entry.value),
        Value::height(entry.height),
        DisplayName::of_entry(key, &entry.value).map_or(Null, |name| Text(name.to_string())),
    ]
}

pub(crate) fn document_row(account: AccountId, digest: Digest, document: &Document) -> Row {
    vec![
        Id(account.0),
        Id(digest.0),
        Number(document.size.into()),
        Bytes(document.metadata.to_vec()),
        Value::text_of(&document.metadata),
        Value::height(document.height),
        Value::integer(document.timestamp_ms.0),
    ]
}

/// Returns a block's rows, or `None` if a receipt does not belong to its transaction.
pub(crate) fn from_block<'a>(
    block: &CertifiedHeader,
    executed: impl Iterator<Item = (&'a Transaction, &'a Receipt)>,
) -> Option<Batch> {
    let header = &block.header;
    let parent =
        BlockHashes { height: header.height.previous(), block: header.parent, result: header.parent_result };
    let last = BlockHashes { height: header.height, block: header.hash(), result: block.result.hash() };
    let mut batch = Batch { last, ..Batch::after(parent) };
    batch.rows.blocks.push(vec![
        Value::height(header.height),
        Id(last.block.0),
        Id(last.result.0),
        Value::integer(header.timestamp_ms.0),
        Value::integer(header.epoch.0),
        Value::integer(header.proposer.0),
        Value::integer(header.transaction_count),
    ]);
    if header.version >= SYSTEM_CONTRACTS_VERSION {
        batch.rows.actions.push(ActionFact::SystemContracts(header.height));
    }
    for (index, (transaction, receipt)) in executed.enumerate() {
        batch.bytes += transaction.bytes().len();
        if transaction.gas_limit() > 0 {
            batch.bytes += quorate_types::codec::encode(receipt).len();
        }
        add_transaction(&mut batch.rows, header, index, transaction, receipt)?;
    }
    Some(batch)
}

fn add_transaction(
    rows: &mut Rows,
    header: &Header,
    index: usize,
    transaction: &Transaction,
    receipt: &Receipt,
) -> Option<()> {
    if receipt.transaction != transaction.id() {
        return None;
    }
    let body = transaction.body();
    let height = header.height;
    let (error, failed_instruction) = match &receipt.status {
        ReceiptStatus::Success => (Null, Null),
        ReceiptStatus::Failed { instruction, error } => (Value::name(error), Value::integer(*instruction)),
    };
    rows.transactions.push(vec![
        Value::height(height),
        Value::integer(index),
        Id(transaction.id().0),
        Id(body.account.0),
        Value::integer(body.nonce.0),
        Value::optional_id(body.sponsor.map(|sponsor| sponsor.0)),
        Bool(receipt.status == ReceiptStatus::Success),
        error,
        failed_instruction,
        Value::json(&body.instructions),
        transaction.ethereum_raw().map_or(Null, |raw| Text(Word::keccak(raw).to_string())),
    ]);
    let mut steps = body.instructions.iter();
    for (event_index, event) in receipt.events.iter().enumerate() {
        rows.events.push(vec![
            Value::height(height),
            Value::integer(index),
            Value::integer(event_index),
            Value::Word(event.name()),
            Value::json(event),
        ]);
        let step = if needs_instruction(event) { Some(steps.find(|step| emits(step, event))?) } else { None };
        add_implicit(&mut rows.implicit, event, step, height);
        rows.private.extend(PrivateChange::from_event(header, event, step.map(|step| &step.instruction)));
        if let Some(account) = add_actions(&mut rows.actions, event, height, (index, event_index)) {
            rows.changes.update(&ACCOUNTS, vec![Id(account.0)], &[("organisation", NO_ORGANISATION)]);
        }
        match step {
            Some(step) => {
                apply_instruction(&mut rows.changes, header, body.actor(step), event, &step.instruction)
            }
            None => apply_event(&mut rows.changes, height, event),
        }
    }
    add_movements(rows, height, index, body, &receipt.events);
    Some(())
}

/// Adds the amounts that the transaction at `index` in the block at `height` has transferred, minted or burned.
pub(crate) fn add_movements(
    rows: &mut Rows,
    height: Height,
    index: usize,
    body: &TransactionBody,
    events: &[Event],
) {
    for (step, movements) in Effects::of(body, events).by_step(body.account) {
        let position = Some((index, step.event_index));
        for movement in movements {
            rows.movements.push(PositionedMovement { height, position, movement });
        }
    }
}

/// Checks whether the tables need details that only the event's instruction has.
fn needs_instruction(event: &Event) -> bool {
    // There is no wildcard, so that a new kind of event cannot be overlooked.
    match event {
        Event::OrganisationRegistered { .. }
        | Event::AccountKeysSet { .. }
        | Event::AssetCreated { .. }
        | Event::DataPut { .. }
        | Event::ParametersSet { .. }
        | Event::DocumentAnchored { .. }
        | Event::CollectionSet { .. }
        | Event::PrivatePut { .. } => true,
        Event::OrganisationStatusSet { .. }
        | Event::AccountRegistered { .. }
        | Event::AccountRolesSet { .. }
        | Event::AccountStatusSet { .. }
        | Event::AccountOrganisationSet { .. }
        | Event::Transferred { .. }
        | Event::Minted { .. }
        | Event::Burned { .. }
        | Event::HolderFrozen { .. }
        | Event::DataDeleted { .. }
        | Event::DataTransferred { .. }
        | Event::SeatChanged { .. }
        | Event::AdminNamed { .. }
        | Event::ContractsSet { .. }
        | Event::ContractRan { .. }
        | Event::ContractFailed { .. }
        | Event::AddressLinked { .. }
        | Event::VaultsSet { .. }
        | Event::PrivateErased { .. } => false,
    }
}

fn emits(step: &Step, event: &Event) -> bool {
    matches!(
        (&step.instruction, event),
        (Instruction::RegisterOrganisation { .. }, Event::OrganisationRegistered { .. })
            | (Instruction::SetAccountKeys { .. }, Event::AccountKeysSet { .. })
            | (Instruction::CreateAsset { .. }, Event::AssetCreated { .. })
            | (Instruction::SetParameters { .. }, Event::ParametersSet { .. })
            | (Instruction::PutData { .. }, Event::DataPut { .. })
            | (Instruction::AnchorDocument { .. }, Event::DocumentAnchored { .. })
            | (Instruction::SetCollection { .. }, Event::CollectionSet { .. })
            | (Instruction::PutPrivate { .. }, Event::PrivatePut { .. })
    )
}

/// Notes the actions in an event's contract logs, such as forced transfers, and the Ethereum address of a new account
/// or asset. `position` has the indexes of the transaction and the event. Returns the account that has left its
/// organisation, if any.
pub(crate) fn add_actions(
    facts: &mut Vec<ActionFact>,
    event: &Event,
    height: Height,
    position: (usize, usize),
) -> Option<AccountId> {
    facts.extend(match *event {
        Event::AccountRegistered { account, .. } => ActionFact::from_account(account),
        Event::AssetCreated { asset, .. } => ActionFact::from_asset(asset),
        _ => None,
    });
    let mut departed = None;
    for (index, action) in Action::of_logs(event.logs()).into_iter().enumerate() {
        if action.kind == ActionKind::AccountLeft {
            departed = action.from.and_then(|party| party.account);
        }
        facts.push(ActionFact::Action(height, [position.0, position.1, index], Box::new(action)));
    }
    departed
}

/// Notes the accounts that an event may have created, and the chain parameter `open`, which decides their
/// roles.
fn add_implicit(facts: &mut Vec<ImplicitAccountFact>, event: &Event, step: Option<&Step>, height: Height) {
    match (event, step.map(|step| &step.instruction)) {
        (_, Some(Instruction::SetParameters { parameters, .. })) => {
            facts.push(ImplicitAccountFact::Open(parameters.open))
        }
        (Event::ContractsSet { settings }, _) if settings.is_enabled() => {
            for (address, _) in PREINSTALLED.iter() {
                facts.push(ImplicitAccountFact::Preinstalled(address.account(), height));
            }
        }
        (Event::ContractRan { balances, .. }, _) => {
            let funded =
                balances.iter().filter(|one| one.before.0 == 0 && one.account.wallet_address().is_some());
            facts.extend(funded.map(|one| ImplicitAccountFact::Funded(one.account, height)));
        }
        _ => {}
    }
}

fn apply_instruction(
    changes: &mut Changes,
    header: &Header,
    actor: AccountId,
    event: &Event,
    instruction: &Instruction,
) {
    let Header { height, timestamp_ms, .. } = *header;
    match (instruction, event) {
        (Instruction::RegisterOrganisation { organisation, name }, _) => {
            changes.put(
                &ORGANISATIONS,
                organisation_row(*organisation, &Organisation::new(name.clone()), height),
            );
        }
        (Instruction::SetAccountKeys { account, keys, threshold }, _) => {
            let columns = [("keys", Value::json(keys)), ("threshold", Value::integer(*threshold))];
            changes.update(&ACCOUNTS, vec![Id(account.0)], &columns);
        }
        (
            &Instruction::CreateAsset { ref symbol, decimals, rules, supply_max, supply },
            Event::AssetCreated { asset, .. },
        ) => {
            let created =
                Asset { issuer: Some(actor), symbol: symbol.clone(), decimals, rules, supply_max, supply };
            changes.put(&ASSETS, asset_row(*asset, &created, height));
        }
        (Instruction::PutData { namespace, key, value }, _) => {
            let entry = DataEntry { owner: actor, payer: actor, value: value.clone(), height };
            changes.put(&DATA_ENTRIES, data_row(*namespace, key, &entry));
        }
        (Instruction::AnchorDocument { digest, size, metadata }, _) => {
            let document = Document { size: *size, metadata: metadata.clone(), height, timestamp_ms };
            changes.put(&DOCUMENTS, document_row(actor, *digest, &document));
        }
        _ => {}
    }
}

fn apply_event(changes: &mut Changes, height: Height, event: &Event) {
    match event {
        Event::OrganisationStatusSet { organisation, status } => {
            changes.update(&ORGANISATIONS, vec![Id(organisation.0)], &[("status", Value::name(status))]);
        }
        Event::AccountRegistered { account, organisation, roles } => {
            changes.put(&ACCOUNTS, account_row(*account, &Account::new(*organisation, *roles), height));
        }
        // Creating a contract removes any roles and organisation that were registered for its address.
        Event::ContractRan { contracts, .. } => {
            for address in contracts.iter() {
                changes
                    .put(&ACCOUNTS, account_row(address.account(), &Account::new(None, Roles::NONE), height));
            }
        }
        Event::AccountRolesSet { account, roles } => {
            changes.update(&ACCOUNTS, vec![Id(account.0)], &role_columns(*roles));
        }
        Event::AccountStatusSet { account, status } => {
            changes.update(&ACCOUNTS, vec![Id(account.0)], &[("status", Value::name(status))]);
        }
        Event::AccountOrganisationSet { account, organisation } => {
            changes.update(&ACCOUNTS, vec![Id(account.0)], &[("organisation", Id(organisation.0))]);
        }
        Event::AdminNamed { account } => {
            let columns = [("is_admin", Bool(true)), ("status", Value::name(&AccountStatus::Active))];
            changes.update(&ACCOUNTS, vec![Id(account.0)], &columns);
        }
        Event::HolderFrozen { asset, holder, frozen: true } => {
            changes.put(&FROZEN_HOLDERS, vec![Id(holder.0), Id(asset.0), Value::height(height)]);
        }
        Event::HolderFrozen { asset, holder, frozen: false } => {
            changes.delete(&FROZEN_HOLDERS, vec![Id(holder.0), Id(asset.0)]);
        }
        Event::DataDeleted { namespace, key } => {
            changes.delete(&DATA_ENTRIES, vec![Id(namespace.0), Bytes(key.to_vec())]);
        }
        Event::DataTransferred { namespace, key, to, .. } => {
            changes.update(&DATA_ENTRIES, vec![Id(namespace.0), Bytes(key.to_vec())], &[("owner", Id(to.0))]);
        }
        _ => {}
    }
}
