//! Steps whose amounts are written with a unit, as `prepare_tx` and the files of `quorate tx steps` accept them.

use super::{StepInput, byte_fields};
use crate::amount::{self, Unit, WrittenAmount};
use crate::description::AssetLabel;
use crate::payees::{Payee, written_payee};
use quorate_types::state::asset_id;
use quorate_types::{AccountId, Amount, AssetId, Instruction, Step};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// Returns the fields that hold amounts in an instruction of the given type.
#[must_use]
pub fn amount_fields(instruction: &str) -> &'static [&'static str] {
    match instruction {
        "transfer" | "mint" | "burn" => &["amount"],
        "require_balance" => &["at_least"],
        "create_asset" => &["supply", "supply_max"],
        "call_contract" => &["value"],
        "force_transfer" | "force_transfer_from_hold" | "approve_escrow" | "create_hold" => &["amount"],
        "set_delegate" => &["mint_limit"],
        _ => &[],
    }
}

/// A [`StepInput`] whose amounts may have a unit, as in `5.25 EUR` or `525 units`. [`read_steps`] converts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Map<String, Value>", into = "Value")]
pub struct WrittenStep {
    /// The step, with zero in place of each written amount.
    step: Step,
    /// The step's fields as they were written.
    fields: Map<String, Value>,
}

fn kind(fields: &Map<String, Value>) -> &str {
    fields.get("type").and_then(Value::as_str).unwrap_or_default()
}

/// Returns the name and the text of each amount in a step's fields.
fn amounts(fields: &Map<String, Value>) -> impl Iterator<Item = (&'static str, &str)> {
    amount_fields(kind(fields)).iter().filter_map(|name| Some((*name, fields.get(*name)?.as_str()?)))
}

impl TryFrom<Map<String, Value>> for WrittenStep {
    type Error = String;

    fn try_from(fields: Map<String, Value>) -> Result<Self, String> {
        let mut without_amounts = fields.clone();
        for (name, text) in amounts(&fields) {
            text.parse::<WrittenAmount>().map_err(|error| format!("invalid `{name}`: {error}"))?;
            without_amounts.insert(name.to_owned(), json!(Amount(0)));
        }
        Ok(Self { step: StepInput::try_from(without_amounts)?.0, fields })
    }
}

/// Returns the fields as they were written.
impl From<WrittenStep> for Value {
    fn from(written: WrittenStep) -> Self {
        Self::Object(written.fields)
    }
}

impl WrittenStep {
    /// Returns the issued asset whose label [`read_steps`] needs for this step, if any.
    #[must_use]
    pub fn asset(&self) -> Option<AssetId> {
        let asset = self.fields.get("asset").filter(|_| amounts(&self.fields).next().is_some())?;
        AssetId::deserialize(asset).ok().filter(|id| *id != AssetId::NATIVE)
    }

    /// Returns the step's payee, if its address has a checksum.
    #[must_use]
    pub fn checksummed_payee(&self) -> Option<AccountId> {
        written_payee(&self.fields)?.parse::<Payee>().ok()?.checksummed()
    }

    /// Returns the instruction and its field `payee`, for [`unchecked_token_payees`](crate::payees::unchecked_token_payees).
    #[must_use]
    pub fn with_token_payee(&self) -> (&Instruction, Option<&str>) {
        (&self.step.instruction, self.fields.get("payee").and_then(Value::as_str))
    }

    /// Returns the name and the length in bytes of each field that is read as hexadecimal, although it lacks the prefix `0x` and
    /// may be meant as text.
    pub fn hex_fields(&self) -> impl Iterator<Item = (&'static str, usize)> {
        let digits =
            |name| self.fields.get(name)?.as_str().filter(|text| !text.is_empty() && !text.starts_with("0x"));
        byte_fields(kind(&self.fields)).filter_map(move |name| Some((name, digits(name)?.len() / 2)))
    }
}

/// Converts the amounts in the steps of a transaction from `sender`. `labels` should have a label for each
/// [`WrittenStep::asset`], unless an earlier step creates the asset.
///
/// # Errors
/// Fails if an amount cannot be read.
pub fn read_steps(
    written: &[WrittenStep],
    sender: AccountId,
    labels: &[AssetLabel],
) -> Result<Vec<Step>, String> {
    let mut units: Vec<_> =
        labels.iter().map(|label| (label.id(), Unit::new(&label.symbol, label.decimals))).collect();
    let mut steps = Vec::new();
    for (one, number) in written.iter().zip(1..) {
        let unit = match (&one.step.instruction, one.asset()) {
            (Instruction::CreateAsset { symbol, decimals, .. }, _) => {
                let unit = Unit::new(symbol, *decimals);
                units.push((asset_id(one.step.actor.unwrap_or(sender), symbol), unit.clone()));
                Some(unit)
            }
            (_, Some(asset)) => units.iter().find(|(id, _)| *id == asset).map(|(_, unit)| unit.clone()),
            (_, None) => Some(Unit::native()),
        };
        let mut fields = one.fields.clone();
        for (name, text) in amounts(&one.fields) {
            let locate = |message| format!("`{name}` of step {number}: {message}");
            fields.insert(name.to_owned(), json!(amount::read(text, unit.as_ref()).map_err(locate)?));
        }
        steps.push(StepInput::try_from(fields)?.0);
    }
    Ok(steps)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payees::unchecked_token_payees;
    use quorate_types::Address;
    use quorate_types::codec::Text;
    use quorate_types::contracts::account_address;

    const SENDER: AccountId = AccountId([1; 32]);

    fn read(steps: &Value) -> Result<Value, String> {
        let written = Vec::<WrittenStep>::deserialize(steps).map_err(|error| error.to_string())?;
        let read = read_steps(&written, SENDER, &[]);
        let sent_again = Vec::<WrittenStep>::deserialize(json!(written)).unwrap();
        assert_eq!(read_steps(&sent_again, SENDER, &[]), read);
        read.map(|steps| json!(steps))
    }

    #[test]
    fn every_amount_field_takes_the_decimals_of_an_asset_that_an_earlier_step_creates() {
        let asset = asset_id(SENDER, &Text::new("EUR").unwrap());
        let steps = json!([
            { "type": "create_asset", "symbol": "EUR", "decimals": 2, "supply": "1 EUR", "supply_max": "2.5" },
            { "type": "mint", "asset": asset, "to": SENDER, "amount": "3 EUR" },
            { "type": "transfer", "asset": asset, "to": SENDER, "amount": "4 units", "memo_text": "7" },
            { "type": "burn", "asset": asset, "amount": "0.05 EUR" },
            { "type": "require_balance", "account": SENDER, "asset": asset, "at_least": "6 EUR" },
        ]);
        let read = read(&steps).unwrap();
        let fields =
            [(0, "supply"), (0, "supply_max"), (1, "amount"), (2, "amount"), (3, "amount"), (4, "at_least")];
        assert_eq!(
            fields.map(|(step, name)| read[step][name].clone()),
            ["100", "250", "300", "4", "5", "600"]
        );
        assert_eq!(read[2]["memo"], "37");
    }

    #[test]
    fn the_value_of_a_contract_call_is_of_the_native_asset() {
        let call = |value| json!([{ "type": "call_contract", "address": format!("0x{}", "11".repeat(20)), "value": value }]);
        assert_eq!(read(&call("5 UNIT")).unwrap()[0]["value"], "5");
        assert!(read(&call("5 EUR")).unwrap_err().starts_with("`value` of step 1"));
    }

    fn token_call(to: Address, payee: &str) -> Result<WrittenStep, serde_json::Error> {
        let input = format!("a9059cbb{:0>64}{:064}", hex::encode(to.0), 5);
        WrittenStep::deserialize(
            json!({ "type": "call_contract", "address": to, "input": input, "payee": payee }),
        )
    }

    #[test]
    fn the_payee_of_a_token_call_must_exist_unless_it_has_a_checksum() {
        for to in [Address([0xab; 20]), account_address(SENDER)] {
            let unchecked =
                |payee: &str| unchecked_token_payees([token_call(to, payee).unwrap().with_token_payee()]);
            assert_eq!(unchecked(&format!("{}\n", hex::encode_prefixed(to.0))), [to.account()].into());
            assert!(unchecked(&to.checksummed()).is_empty());
            for other in [&hex::encode_prefixed([0xac; 20]), "Bob"] {
                assert!(
                    token_call(to, other)
                        .unwrap_err()
                        .to_string()
                        .contains("is not that of an ERC-20 transfer")
                );
            }
        }
    }

    #[test]
    fn a_token_call_can_pay_an_account_that_an_earlier_step_registers() {
        let call = token_call(account_address(SENDER), &hex::encode(SENDER.0)).unwrap();
        let registration = json!({ "type": "register_account", "account": SENDER, "roles": [] });
        let mut steps = [call, WrittenStep::deserialize(registration).unwrap()];
        assert_eq!(unchecked_token_payees(steps.iter().map(WrittenStep::with_token_payee)), [SENDER].into());
        steps.reverse();
        assert!(unchecked_token_payees(steps.iter().map(WrittenStep::with_token_payee)).is_empty());
    }

    #[test]
    fn an_unknown_asset_can_be_counted_only_in_smallest_units() {
        let burn = |amount| json!([{ "type": "burn", "asset": "ab".repeat(32), "amount": amount }]);
        assert_eq!(read(&burn("5 units")).unwrap()[0]["amount"], "5");
        for amount in ["5", "5 EUR", "5.0"] {
            assert!(read(&burn(amount)).unwrap_err().contains("asset is unknown"), "{amount}");
        }
    }
}
