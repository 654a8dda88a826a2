//! Explains a transaction in sentences, for the people who must sign it.
//!
//! A *step* is one instruction of a transaction, and its *actor* is the account for which it acts. A *guard* is the pair of
//! steps that enforces a payment's idempotency key, and a *unique marker* is a step without effect. Neither is listed as a
//! step.

mod private;
mod system;
mod tokens;

pub use tokens::tokens_of;

use crate::address::visible;
use crate::idempotency::{GUARD_STEPS, IdempotencyKey, is_unique_marker, keyed_payments};
use crate::payees::check_spendable;
use crate::state::AssetView;
use crate::symbols::look_alike_note;
use crate::token_call::TokenCall;
use quorate_types::codec::Text;
use quorate_types::contracts::{LinkKind, asset_address, system_abi};
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::instruction::{DECIMALS_MAX, SYMBOL_BYTES_MAX};
use quorate_types::state::{Roles, asset_id};
use quorate_types::text::shown;
use quorate_types::{AccountId, Address, Amount, AssetId, Height, Instruction, Step, TransactionBody};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The properties of an issued asset that are needed to display its amounts. They never change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssetLabel {
    /// The account that created the asset.
    pub issuer: AccountId,
    /// The asset's symbol, such as `EUR`. Different issuers can use the same symbol.
    pub symbol: Text<SYMBOL_BYTES_MAX>,
    /// The number of decimal places. Unlike the other fields, the asset's id does not depend on it.
    pub decimals: u8,
}

impl AssetLabel {
    /// Returns the label of an asset, or `None` for the native asset.
    #[must_use]
    pub fn of(asset: &AssetView) -> Option<Self> {
        Some(Self { issuer: asset.issuer?, symbol: asset.symbol.clone(), decimals: asset.decimals })
    }

    /// Returns the id of the asset, which is derived from its issuer and symbol.
    #[must_use]
    pub fn id(&self) -> AssetId {
        asset_id(self.issuer, &self.symbol)
    }

    /// Shows an amount of the asset with its symbol, such as `5.25 EUR`. A symbol that is not a plain word is quoted.
    #[must_use]
    pub fn amount(&self, units: Amount) -> String {
        amount_with_symbol(units, self.decimals, &self.symbol, look_alike_note)
    }
}

/// An explanation of a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Description {
    /// Sentences that name the sender, the expiry and the effect of each step.
    pub lines: Vec<String>,
    /// Risks that a signer should consider, such as a missing expiry.
    pub warnings: Vec<String>,
}

/// Returns the issued assets that a transaction names, without duplicates.
#[must_use]
pub fn assets_of(body: &TransactionBody) -> Vec<AssetId> {
    let named = body.instructions.iter().filter_map(|step| match step.instruction {
        Instruction::Transfer { asset, .. }
        | Instruction::Mint { asset, .. }
        | Instruction::Burn { asset, .. }
        | Instruction::FreezeHolder { asset, .. }
        | Instruction::RequireBalance { asset, .. } => Some(asset),
        Instruction::LinkAddress { kind: LinkKind::Asset, id } => Some(AssetId(id.0)),
        _ => None,
    });
    let mut assets: Vec<_> = named.filter(|asset| *asset != AssetId::NATIVE).collect();
    assets.sort_unstable();
    assets.dedup();
    assets
}

/// Describes a transaction. `assets` should contain a label for each of [`assets_of`].
#[must_use]
pub fn describe(body: &TransactionBody, assets: &[AssetLabel]) -> Description {
    describe_with(body, &Assets { labels: assets, has_decimals: true })
}

/// Describes a transaction with the labels that its author has supplied. An asset's id proves its symbol and issuer but not its
/// decimals, so amounts are shown in smallest units.
pub(crate) fn describe_unconfirmed(body: &TransactionBody, assets: &[AssetLabel]) -> Description {
    describe_with(body, &Assets { labels: assets, has_decimals: false })
}

fn describe_with(body: &TransactionBody, assets: &Assets<'_>) -> Description {
    let mut lines = vec![format!("The sender is {}, with nonce {}.", visible(body.account), body.nonce)];
    let mut warnings = Vec::new();
    match body.valid_until {
        Height::ZERO if body.instructions.iter().any(is_deadline) => warnings.push(format!(
            "The transaction fails after the deadline in its steps. Whoever holds it can submit it at any time, until the sender uses nonce {}.",
            body.nonce
        )),
        Height::ZERO => warnings.push(format!(
            "The transaction never expires. Whoever holds it can submit it at any time, until the sender uses nonce {}.",
            body.nonce
        )),
        height => lines.push(format!("The transaction expires after block {height}.")),
    }
    if body.replacement_time().is_some() {
        warnings.push("The transaction replaces any pending one of the sender with this nonce.".to_owned());
    }
    lines.extend(body.sponsor.map(|sponsor| format!("The quota of {} pays for it.", visible(sponsor))));
    let key = IdempotencyKey::of(body).map(|(key, _)| key);
    lines.extend(key.as_ref().map(|key| {
        format!("It executes at most once under the idempotency key {}.", quoted(key.to_string().as_bytes()))
    }));
    let steps = match key {
        Some(_) => body.instructions[GUARD_STEPS..].iter().map(|step| (step, String::new())).collect(),
        None => fold_guards(body),
    };
    let steps: Vec<_> = steps.into_iter().filter(|(step, _)| !is_unique_marker(step)).collect();
    if steps.is_empty() {
        lines.push("It has no other effect than to use up the nonce.".to_owned());
    }
    for ((step, guard), number) in steps.into_iter().zip(1..) {
        let actor = visible(body.actor(step));
        let line = format!("Step {number}: {actor} {}.", action(&step.instruction, assets));
        let line = match explain_call(body, step, number, assets, &mut warnings) {
            Some(sentence) => format!("{line} {sentence}"),
            None => line,
        };
        lines.push(line + &guard);
        if let Err(cause) = check_spendable(&step.instruction) {
            warnings.push(format!("In step {number}, {cause}."));
        }
        if let Instruction::SetAccountKeys { account, .. } = step.instruction {
            warnings.push(format!("Step {number} changes who controls the account {}.", visible(account)));
        }
    }
    for asset in assets_of(body).into_iter().filter(|asset| assets.label(*asset).is_none()) {
        warnings.push(format!("The symbol and issuer of the asset {asset} are unknown."));
    }
    Description { lines, warnings }
}

/// Returns the steps without the guards of their payments. The first step of each payment gets a sentence about its guard.
fn fold_guards(body: &TransactionBody) -> Vec<(&Step, String)> {
    let mut steps: Vec<_> = body.instructions.iter().map(|step| (step, String::new())).collect();
    for payment in keyed_payments(body).into_iter().rev() {
        let first = payment.steps.start;
        // A guard is hidden only if the payment's first step is the payer's too, so that the description still shows the
        // payer.
        let is_own = |step: &Step| body.actor(step) == payment.payer && !is_unique_marker(step);
        if body.instructions[payment.steps].first().is_some_and(is_own) {
            let key = quoted(payment.key.to_string().as_bytes());
            steps[first].1 = format!(" It executes at most once under the idempotency key {key}.");
            steps.drain(first - GUARD_STEPS..first);
        }
    }
    steps
}

/// Returns a sentence about the effect of a step's contract call if that is known, and adds the call's warnings.
fn explain_call(
    body: &TransactionBody,
    step: &Step,
    number: usize,
    assets: &Assets<'_>,
    warnings: &mut Vec<String>,
) -> Option<String> {
    step.instruction.gas_limit()?;
    let actor = visible(body.actor(step));
    let token_call = TokenCall::of(&step.instruction);
    warnings.extend(token_call.as_ref().and_then(|call| call.unlimited_warning(number, &actor)));
    warnings.extend(tokens::unknown_asset_warning(&step.instruction, assets));
    if let Some(meaning) = system::Meaning::of(step, body.account, assets) {
        warnings.extend(meaning.risk.map(|risk| format!("Step {number} {risk}.")));
        let condition = match crate::version_4::needs_version_4(std::slice::from_ref(step)) {
            Some(_) => {
                " This needs protocol version 4. On an earlier one, the call succeeds without that effect."
            }
            None => {
                " This needs an asset with issuer's controls. If the asset is not linked, the call succeeds without effect."
            }
        };
        return Some(format!("The call {}.{condition}", meaning.effect));
    }
    warnings.push(format!(
        "Step {number} runs a contract, which acts on behalf of {actor}. Its effects depend on the contract's code and state."
    ));
    if let Instruction::CallContract { address, .. } = step.instruction
        && system_abi(address).is_some()
        && token_call.is_none()
    {
        warnings.push(format!(
            "Step {number} cannot be explained, because its input or value is not that of a standard call of this built-in \
             contract. It may still have an effect."
        ));
    }
    token_call.map(|call| call.sentence(assets))
}

/// The known assets, with which amounts are put into words.
struct Assets<'a> {
    labels: &'a [AssetLabel],
    /// Whether the labels' decimals come from the chain.
    has_decimals: bool,
}

impl Assets<'_> {
    fn label(&self, asset: AssetId) -> Option<&AssetLabel> {
        self.labels.iter().find(|label| label.id() == asset && label.decimals <= DECIMALS_MAX)
    }

    /// Returns the labelled asset whose token has this address.
    fn at(&self, token: Address) -> Option<AssetId> {
        self.labels.iter().map(AssetLabel::id).find(|asset| asset_address(*asset) == token)
    }

    fn name(&self, asset: AssetId) -> String {
        match self.label(asset) {
            Some(label) => format!("{} issued by {}", symbol(&label.symbol), visible(label.issuer)),
            None if asset == AssetId::NATIVE => format!("{NATIVE_SYMBOL} (the native asset)"),
            None => format!("the asset {asset}"),
        }
    }

    fn amount(&self, amount: Amount, asset: AssetId) -> String {
        let name = self.name(asset);
        match self.label(asset).filter(|_| self.has_decimals) {
            Some(label) => format!("{} {name} ({amount} units)", amount.with_decimals(label.decimals)),
            None if asset == AssetId::NATIVE => format!("{amount} {name}"),
            None => format!("{amount} units of {name}"),
        }
    }
}

fn is_deadline(step: &Step) -> bool {
    match step.instruction {
        Instruction::RequireHeightBelow { .. } => !is_unique_marker(step),
        Instruction::RequireTimeBefore { .. } => true,
        _ => false,
    }
}

/// Shows an amount with a symbol, such as `5.25 EUR`. A symbol that is not a plain word is quoted, and followed by its `note`.
#[must_use]
pub fn amount_with_symbol(units: Amount, decimals: u8, symbol: &str, note: fn(&str) -> String) -> String {
    format!("{} {}", units.with_decimals(decimals.min(DECIMALS_MAX)), symbol_with_note(symbol, note))
}

fn symbol(text: &str) -> String {
    symbol_with_note(text, look_alike_note)
}

/// Quotes a symbol unless it is a plain word, so that it cannot pass for a part of the number or the sentence.
fn symbol_with_note(text: &str, note: fn(&str) -> String) -> String {
    let is_word = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric());
    if is_word { text.to_owned() } else { quoted(text.as_bytes()) + &note(text) }
}

/// Shows bytes as quoted text in which quotes and invisible characters are escaped, or else in hexadecimal.
fn quoted(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text) => shown(&json!(text).to_string()).into_owned(),
        Err(_) => hex::encode_prefixed(bytes),
    }
}

fn roles(roles: Roles) -> String {
    format!("the roles [{}]", roles.names().collect::<Vec<_>>().join(", "))
}

fn entry(namespace: &AccountId, key: &[u8]) -> String {
    format!("the data entry {} of {}", quoted(key), visible(*namespace))
}

/// Describes an instruction as the rest of a sentence that starts with its actor (the account that it acts
/// for), such as "burns 5 EUR".
#[allow(clippy::too_many_lines, reason = "one arm for each instruction")]
fn action(instruction: &Instruction, assets: &Assets<'_>) -> String {
    use Instruction as I;
    match instruction {
        I::Transfer { to, asset, amount, memo } => {
            let memo =
                if memo.is_empty() { String::new() } else { format!(", with the memo {}", quoted(memo)) };
            format!("pays {} to {}{memo}", assets.amount(*amount, *asset), visible(*to))
        }
        I::Mint { asset, to, amount } => {
            format!("mints {} for {}", assets.amount(*amount, *asset), visible(*to))
        }
        I::Burn { asset, amount } => format!("burns {}", assets.amount(*amount, *asset)),
        I::CreateAsset { symbol: name, decimals, rules, supply_max, supply } => format!(
            "creates the asset {} with {decimals} decimals, a supply of {supply} units, {} and the rules {}",
            symbol(name),
            supply_max.map_or_else(|| "no maximum".to_owned(), |most| format!("a maximum of {most} units")),
            json!(rules)
        ),
        I::FreezeHolder { asset, holder, frozen } => {
            let verb = if *frozen { "freezes" } else { "unfreezes" };
            format!("{verb} the balance of {} in {}", visible(*holder), assets.name(*asset))
        }
        I::RegisterOrganisation { organisation, name } => {
            format!("registers the organisation {organisation} as {}", quoted(name.as_bytes()))
        }
        I::SetOrganisationStatus { organisation, status } => {
            format!("sets the status of the organisation {organisation} to {}", json!(status))
        }
        I::RegisterAccount { account, organisation, roles: granted } => {
            let within = organisation.map_or_else(String::new, |id| format!(" in the organisation {id}"));
            format!("registers the account {}{within} with {}", visible(*account), roles(*granted))
        }
        I::SetAccountKeys { account, keys, threshold } => format!(
            "replaces the keys of {} with {} and the threshold {threshold}",
            visible(*account),
            json!(keys)
        ),
        I::SetAccountRoles { account, roles: granted } => {
            format!("gives {} exactly {}", visible(*account), roles(*granted))
        }
        I::SetAccountStatus { account, status } => {
            format!("sets the status of {} to {}", visible(*account), json!(status))
        }
        I::SetAccountOrganisation { account, organisation } => {
            format!("assigns {} to the organisation {organisation}", visible(*account))
        }
        I::PutData { namespace, key, value } => {
            format!("sets {} to {}", entry(namespace, key), quoted(value))
        }
        I::DeleteData { namespace, key } => format!("deletes {}", entry(namespace, key)),
        I::TransferData { namespace, key, to } => {
            format!("gives {} to {}", entry(namespace, key), visible(*to))
        }
        I::AnchorDocument { digest, size, metadata } => {
            format!("anchors the document {digest} of {size} bytes, with the metadata {}", quoted(metadata))
        }
        I::RequireBalance { account, asset, at_least } => {
            format!("requires that {} holds at least {}", visible(*account), assets.amount(*at_least, *asset))
        }
        I::RequireData { namespace, key, digest: Some(digest) } => {
            format!("requires that {} has a value with the hash {digest}", entry(namespace, key))
        }
        I::RequireData { namespace, key, digest: None } => {
            format!("requires that {} does not exist", entry(namespace, key))
        }
        I::RequireHeightBelow { height } => format!("requires a block below height {height}"),
        I::RequireTimeBefore { time_ms } => format!("requires a block time before {}", time_ms.utc()),
        I::RequireTimeFrom { time_ms } => format!("requires a block time of {} or later", time_ms.utc()),
        I::SetContracts { settings, .. } => format!(
            "applies the governance proposal that sets the contract mode to {} and the EVM chain id to {}",
            settings.mode, settings.evm_chain_id
        ),
        I::Ethereum { gas, raw } => {
            format!("sends the Ethereum transaction 0x{} with a gas limit of {gas}", hex::encode(&**raw))
        }
        I::CallContract { address, value, gas, input } => format!(
            "calls the contract {} with {}, a gas limit of {gas} and the input 0x{}",
            address.checksummed(),
            assets.amount(*value, AssetId::NATIVE),
            hex::encode(&**input)
        ),
        I::LinkAddress { kind: LinkKind::Asset, id } => {
            format!("permanently links {} to its Ethereum address", assets.name(AssetId(id.0)))
        }
        I::LinkAddress { id, .. } => {
            format!("permanently links the account {} to its Ethereum address", visible(AccountId(id.0)))
        }
        I::RequirePrivate { .. }
        | I::SetVaults { .. }
        | I::SetCollection { .. }
        | I::PutPrivate { .. }
        | I::ErasePrivate { .. } => private::step(instruction),
        I::ChangeSeat { .. } | I::SetParameters { .. } | I::NameAdmin { .. } => {
            format!("applies the governance proposal {}", shown(&json!(instruction).to_string()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::Bytes;
    use quorate_types::{ChainId, Nonce};

    fn euro(issuer: u8) -> AssetLabel {
        AssetLabel { issuer: AccountId([issuer; 32]), symbol: Text::new("EUR").unwrap(), decimals: 2 }
    }

    fn payment(asset: AssetId, memo: &str) -> TransactionBody {
        let memo = Bytes::new(memo.into()).unwrap();
        let pay = Instruction::Transfer { to: AccountId([8; 32]), asset, amount: Amount(525), memo };
        TransactionBody::new(ChainId([1; 32]), AccountId([9; 32]), Nonce(3), vec![pay]).unwrap()
    }

    #[test]
    fn an_amount_names_its_issuer_and_a_label_fits_only_its_own_asset() {
        let body = payment(euro(1).id(), "");
        let expected = format!("pays 5.25 EUR issued by {} (525 units)", euro(1).issuer.bech32m());
        assert!(describe(&body, &[euro(2), euro(1)]).lines[1].contains(&expected));
        let unlabelled = describe(&body, &[euro(2)]);
        assert!(
            !unlabelled.lines[1].contains("EUR") && unlabelled.warnings[1].contains("unknown"),
            "{unlabelled:?}"
        );
    }

    #[test]
    fn the_guards_of_another_payer_are_folded_into_its_payments() {
        let body = payment(AssetId::NATIVE, "");
        let payer = AccountId([7; 32]);
        let guarded =
            ["A", "B"].map(|key| key.parse::<IdempotencyKey>().unwrap().guard(payer, &body.instructions));
        let steps = guarded.concat().into_iter().map(|step| step.instruction.by(payer)).collect();
        let instructions = quorate_types::codec::List::new(steps).unwrap();
        let lines = describe(&TransactionBody { instructions, ..body }, &[]).lines;
        assert_eq!(lines.len(), 3, "{lines:?}");
        assert!(lines[2].starts_with("Step 2: ") && lines[2].ends_with(r#"under the idempotency key "B"."#));
    }

    #[test]
    fn a_cancellation_has_no_step_but_a_warning() {
        let marker = quorate_types::transaction::replacement_marker(quorate_types::TimestampMs(5));
        let instructions = quorate_types::codec::List::new(vec![marker]).unwrap();
        let found = describe(&TransactionBody { instructions, ..payment(AssetId::NATIVE, "") }, &[]);
        assert!(found.lines[1].contains("no other effect"), "{found:?}");
        assert!(found.warnings[1].contains("replaces any pending one"), "{found:?}");
    }

    #[test]
    fn a_missing_expiry_is_a_warning() {
        let body = payment(AssetId::NATIVE, "");
        assert!(describe(&body, &[]).warnings[0].contains("never expires"));
        assert_eq!(describe(&TransactionBody { valid_until: Height(9), ..body }, &[]).warnings, [""; 0]);
    }

    #[test]
    fn a_memo_cannot_imitate_another_step() {
        let lines = describe(&payment(AssetId::NATIVE, "\".\nStep 2: \u{202e}x"), &[]).lines;
        assert!(lines[1].ends_with(r#"with the memo "\".\nStep 2: \u{202e}x"."#), "{}", lines[1]);
    }
}
