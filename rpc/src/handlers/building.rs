//! Encodes, assembles and decodes transactions for clients that have no SDK.

use super::Api;
use super::submission::hex_bytes;
use crate::errors::ApiError;
use quorate_ledger::Reader;
use quorate_rpc_types::building::{
    AssembleTx, AssembledView, DecodeTx, EncodedTxView, KeySignature, PrepareTx,
};
use quorate_rpc_types::contract_calls::{Estimated, GasEstimate, tokens_needing_a_link};
use quorate_rpc_types::description::{AssetLabel, assets_of, describe, tokens_of};
use quorate_rpc_types::idempotency::protect;
use quorate_rpc_types::key_changes::check_not_weaker;
use quorate_rpc_types::operations::explain_system_failure;
use quorate_rpc_types::payees;
use quorate_rpc_types::state::{Account, Asset, StateCall};
use quorate_rpc_types::status::PendingNonce;
use quorate_rpc_types::steps::{WrittenStep, read_steps};
use quorate_rpc_types::version_3::{check_version_3, needs_version_3};
use quorate_rpc_types::version_4::{check_version_4, needs_version_4};
use quorate_types::codec::{List, decode};
use quorate_types::contracts::system_abi;
use quorate_types::crypto::{Domain, KeyKind, signed_bytes};
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::rejection::Rejection;
use quorate_types::rules::{ProtocolVersion, check_form};
use quorate_types::state::ContractReader;
use quorate_types::transaction::WITNESSES_MAX;
use quorate_types::{
    AccountId, AssetId, Height, Instruction, PublicKey, Signature, Step, Transaction, TransactionBody,
};
use std::hash::{BuildHasher, RandomState};

/// The number of simulations after which `prepare_tx` gives up an estimate. Two are usual.
const ESTIMATE_ROUNDS: usize = 3;

impl Api {
    pub(crate) async fn prepare_tx(self, call: PrepareTx) -> Result<EncodedTxView, ApiError> {
        let is_narrow = self.limit.is_some();
        let read = move |reader: &Reader| {
            let written = &call.instructions[..call.instructions.len().min(INSTRUCTIONS_MAX)];
            let labels = labels(reader, written.iter().filter_map(WrittenStep::asset))?;
            let steps =
                read_steps(&call.instructions, call.account, &labels).map_err(ApiError::BadParameters)?;
            if !call.allow_unchecked_payees {
                check_payees(reader, written, &steps[..written.len()], is_narrow)?;
            }
            if !call.allow_weaker_keys {
                // A narrow credential must not learn about the keys of other accounts.
                let is_readable = |account| !is_narrow || account == call.account;
                check_key_changes(reader, &steps[..written.len()], is_readable)?;
            }
            Ok(steps)
        };
        let steps = self.reads.run(read).await?;
        let given = steps.len();
        // `protect` adds the steps that guard against a repeated payment. They count towards the limit on steps.
        let random = call.nonce.is_none().then(|| RandomState::new().hash_one(0));
        let steps = protect(call.account, steps, call.idempotency_key.as_ref(), random)
            .map_err(|error| ApiError::BadParameters(error.to_owned()))?;
        let allowed = INSTRUCTIONS_MAX - (steps.len() - given);
        let instructions = List::new(steps).ok().filter(|_| given > 0).ok_or_else(|| {
            ApiError::BadParameters(format!(
                "this transaction must have 1 to {allowed} instructions, not {given}"
            ))
        })?;
        let nonce = match call.nonce {
            Some(nonce) => nonce,
            None => self.clone().pending_nonce(PendingNonce { address: call.account }).await?.pending_nonce,
        };
        let body = TransactionBody {
            chain: self.view.reader.chain().into(),
            account: call.account,
            nonce,
            valid_until: call.valid_until.unwrap_or_default(),
            sponsor: call.sponsor,
            instructions,
        };
        let body = complete(&self, body).await?;
        self.reads.run(move |reader| view(reader, &body, None)).await
    }

    pub(crate) async fn assemble_tx(self, call: AssembleTx) -> Result<AssembledView, ApiError> {
        let body: TransactionBody = decode(&hex_bytes("body", &call.body)?).map_err(Rejection::from)?;
        if call.signatures.len() > WITNESSES_MAX {
            let message = format!("a transaction can have at most {WITNESSES_MAX} signatures");
            return Err(ApiError::BadParameters(message));
        }
        let check = move |reader: &Reader| {
            let transaction = assemble(reader, body, &call.signatures)?;
            check_form(&transaction, reader.chain(), Height::ZERO).map_err(Rejection::from)?;
            if !transaction.verify_signatures(reader.chain()) {
                return Err(Rejection::InvalidSignature.into());
            }
            Ok(AssembledView::from(&transaction))
        };
        self.reads.run(check).await
    }

    pub(crate) async fn decode_tx(self, call: DecodeTx) -> Result<EncodedTxView, ApiError> {
        let bytes = hex_bytes("tx", &call.tx)?;
        let read = move |reader: &Reader| match decode::<TransactionBody>(&bytes) {
            Ok(body) => view(reader, &body, None),
            Err(_) => {
                let transaction = Transaction::from_bytes(&bytes).map_err(Rejection::from)?;
                view(reader, transaction.body(), Some(&transaction))
            }
        };
        self.reads.run(read).await
    }
}

/// Refuses a payment that nobody may be able to spend. With `is_narrow`, the credential is limited to some accounts. It
/// must not learn whether an account exists, so it needs a checksum for every payee.
fn check_payees(
    reader: &Reader,
    written: &[WrittenStep],
    steps: &[Step],
    is_narrow: bool,
) -> Result<(), ApiError> {
    let refusal =
        |cause| ApiError::BadParameters(format!("{cause}. To pay it anyway, set allow_unchecked_payees"));
    steps.iter().try_for_each(|step| payees::check_spendable(&step.instruction)).map_err(refusal)?;
    let checksummed = written.iter().filter_map(WrittenStep::checksummed_payee).collect();
    let mut paid = payees::payees(steps);
    paid.extend(payees::unchecked_token_payees(written.iter().map(WrittenStep::with_token_payee)));
    for &payee in paid.difference(&checksummed) {
        if is_narrow {
            return Err(refusal(payees::cannot_look_up(payee)));
        }
        let call = payees::lookup(payee);
        let found = super::state::answer(reader, &call, call.options())?.value;
        payees::check_exists(payee, &found).map_err(refusal)?;
    }
    Ok(())
}

/// Refuses a step that weakens the keys of an account for which `is_readable` is true.
fn check_key_changes(
    reader: &Reader,
    steps: &[Step],
    is_readable: impl Fn(AccountId) -> bool,
) -> Result<(), ApiError> {
    for step in steps {
        if let Instruction::SetAccountKeys { account, keys, threshold } = &step.instruction
            && is_readable(*account)
            && let Some(present) = find(reader, &Account::new(*account))?
        {
            check_not_weaker(&present, keys, *threshold)
                .map_err(|risk| ApiError::BadParameters(risk + " with allow_weaker_keys"))?;
        }
    }
    Ok(())
}

fn assemble(
    reader: &Reader,
    body: TransactionBody,
    signatures: &[KeySignature],
) -> Result<Transaction, ApiError> {
    if signatures.iter().all(|one| KeyKind::of(one.key) == KeyKind::Ed25519) {
        let signatures = signatures.iter().map(KeySignature::ed25519).collect::<Result<_, _>>();
        let signatures = signatures.map_err(ApiError::BadParameters)?;
        return Ok(Transaction::with_signatures(body, signatures).map_err(Rejection::from)?);
    }
    check_version(reader, &body, signatures.iter().map(|one| one.key))?;
    let message = signed_bytes(Domain::Transaction, reader.chain(), &body);
    let witnesses = signatures.iter().map(|one| one.to_witness(&message)).collect::<Result<_, _>>();
    Ok(Transaction::with_witnesses(body, witnesses.map_err(ApiError::BadParameters)?)
        .map_err(Rejection::from)?)
}

/// Rejects a transaction body that this chain cannot accept, before anybody signs it. Estimates its gas if it calls
/// only built-in contracts, as the steps for holds, the registry and asset controls do.
async fn complete(api: &Api, body: TransactionBody) -> Result<TransactionBody, ApiError> {
    let body = api.reads.run(move |reader| check_prepared(reader, &body).map(|()| body)).await?;
    let Some(mut estimate) = GasEstimate::new(&body) else { return Ok(body) };
    let mut cause = None;
    for _ in 0..ESTIMATE_ROUNDS {
        let request = estimate.request().map_err(ApiError::BadParameters)?;
        match estimate.advance(api.clone().simulate_tx(request).await?.receipt) {
            Estimated::Done(body) => return Ok(*body),
            Estimated::Fails(receipt) => {
                let explained = explain_system_failure(&body.instructions, &receipt);
                cause = explained.or_else(|| receipt.error.map(|error| error.to_string()));
                break;
            }
            _ => {}
        }
    }
    Err(ApiError::BadParameters(format!(
        "the transaction fails in a simulation: {}. To prepare it anyway, give each call a gas limit in `gas`",
        cause.as_deref().unwrap_or("its result depends on the gas limit")
    )))
}

fn check_prepared(reader: &Reader, body: &TransactionBody) -> Result<(), ApiError> {
    if let Some(call) = needs_version_4(&body.instructions) {
        check_version_4(call, version(reader)?).map_err(ApiError::BadParameters)?;
    }
    check_version(reader, body, [])?;
    if GasEstimate::new(body).is_some() { check_estimable(reader, body) } else { Ok(()) }
}

/// Checks that a transaction calls only built-in contracts. An asset's address has no code until it is linked.
fn check_estimable(reader: &Reader, body: &TransactionBody) -> Result<(), ApiError> {
    let calls_other_code = body.instructions.iter().any(|step| {
        matches!(step.instruction, Instruction::CallContract { address, .. } if system_abi(address).is_none())
    });
    if calls_other_code {
        let message =
            "a call_contract step needs a gas limit in `gas`. simulate_tx shows how much gas it uses";
        return Err(ApiError::BadParameters(message.to_owned()));
    }
    for token in tokens_needing_a_link(&body.instructions, |_| true) {
        if reader.latest()?.linked_asset(token)?.is_none() {
            return Err(ApiError::BadParameters(format!(
                "the address {} is not linked to an asset, so a call of it would succeed without effect. Check the \
                 asset, or let its issuer send a link_address step first",
                token.checksummed()
            )));
        }
    }
    Ok(())
}

fn check_version(
    reader: &Reader,
    body: &TransactionBody,
    signers: impl IntoIterator<Item = PublicKey>,
) -> Result<(), ApiError> {
    let Some(feature) = needs_version_3(body, signers) else { return Ok(()) };
    check_version_3(&feature, version(reader)?).map_err(ApiError::BadParameters)
}

fn version(reader: &Reader) -> Result<u16, ApiError> {
    Ok(ProtocolVersion::after(&reader.latest()?)?.version)
}

fn view(
    reader: &Reader,
    body: &TransactionBody,
    signed: Option<&Transaction>,
) -> Result<EncodedTxView, ApiError> {
    // A placeholder signature shows whether the signed transaction would be too large or for another chain.
    let placeholder = vec![(PublicKey(body.account.0), Signature([0; 64]))];
    let smallest = Transaction::with_signatures(body.clone(), placeholder).map_err(Rejection::from)?;
    check_form(&smallest, reader.chain(), Height::ZERO).map_err(Rejection::from)?;
    let mut assets = assets_of(body);
    // A call names an asset by its ERC-20 address.
    for token in tokens_of(body).into_iter().filter(|token| token.is_asset()) {
        assets.extend(reader.latest()?.linked_asset(token)?);
    }
    Ok(EncodedTxView::new(reader.chain(), body, signed, describe(body, &labels(reader, assets)?)))
}

/// Returns the labels of those assets that exist.
fn labels(reader: &Reader, assets: impl IntoIterator<Item = AssetId>) -> Result<Vec<AssetLabel>, ApiError> {
    let mut labels = Vec::new();
    for call in assets.into_iter().map(Asset::new) {
        labels.extend(find(reader, &call)?.as_ref().and_then(AssetLabel::of));
    }
    Ok(labels)
}

fn find<C: StateCall>(reader: &Reader, call: &C) -> Result<Option<C::Value>, ApiError> {
    match super::state::answer(reader, call, call.options()) {
        Ok(found) => Ok(Some(found.value)),
        Err(ApiError::NotFound { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}
