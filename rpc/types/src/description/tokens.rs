//! Explains the calls that move or approve ERC-20 tokens to the people who sign them.

use super::{Assets, Description, symbol, system};
use crate::token_call::{Function, TokenCall};
use quorate_types::{Address, Instruction, TransactionBody};

/// The maximum length of a symbol that a contract reports, in bytes. A longer text could pass for a sentence.
const REPORTED_SYMBOL_BYTES_MAX: usize = 32;

impl TokenCall {
    /// Returns the sentence that follows the description of the step.
    pub(super) fn sentence(&self, assets: &Assets<'_>) -> String {
        let amount = match (self.amount, assets.at(self.token)) {
            (Some(amount), Some(asset)) => assets.amount(amount, asset),
            (Some(amount), None) => format!("{amount} units of the token"),
            (None, Some(asset)) => format!("an unlimited amount of {}", assets.name(asset)),
            (None, None) => "an unlimited amount of the token".to_owned(),
        };
        let subject =
            if self.token.is_asset() { "The call" } else { "If the contract is an ERC-20 token, the call" };
        match self.function {
            Function::Transfer { to } => format!("{subject} pays {amount} to {}.", to.checksummed()),
            Function::TransferFrom { from, to } => {
                format!("{subject} pays {amount} from {} to {}.", from.checksummed(), to.checksummed())
            }
            Function::Approve { spender } => {
                format!("{subject} allows {} to spend {amount}.", spender.checksummed())
            }
            Function::IncreaseAllowance { spender } => {
                format!("{subject} raises the allowance of {} by {amount}.", spender.checksummed())
            }
        }
    }

    /// Returns the warning for the step with this number if it is an unlimited approval.
    pub(super) fn unlimited_warning(&self, number: usize, actor: &str) -> Option<String> {
        let (Function::Approve { spender } | Function::IncreaseAllowance { spender }) = self.function else {
            return None;
        };
        self.amount.is_none().then(|| {
            format!(
                "Step {number} is an unlimited approval. {} can take all that {actor} holds of the token {}, now \
                 and later, without another signature. Approve only the amount that is needed.",
                spender.checksummed(),
                self.token.checksummed()
            )
        })
    }
}

fn token_of(instruction: &Instruction) -> Option<Address> {
    TokenCall::of(instruction).map(|call| call.token).or_else(|| system::token_of(instruction))
}

/// Returns a warning if a call concerns the token of an asset that has no label.
pub(super) fn unknown_asset_warning(instruction: &Instruction, assets: &Assets<'_>) -> Option<String> {
    let token = token_of(instruction).filter(|token| token.is_asset() && assets.at(*token).is_none())?;
    Some(format!(
        "The symbol and decimals of the token {} are unknown. A review with a node shows them if the address is linked \
         to an asset.",
        token.checksummed()
    ))
}

fn calls(body: &TransactionBody) -> impl Iterator<Item = TokenCall> {
    body.instructions.iter().filter_map(|step| TokenCall::of(&step.instruction))
}

/// Returns the addresses of the ERC-20 tokens that a transaction moves, approves, holds or controls, without duplicates.
///
/// If an address is linked to an asset, pass that asset's label to [`describe`](super::describe).
#[must_use]
pub fn tokens_of(body: &TransactionBody) -> Vec<Address> {
    let mut tokens: Vec<_> =
        body.instructions.iter().filter_map(|step| token_of(&step.instruction)).collect();
    tokens.sort_unstable();
    tokens.dedup();
    tokens
}

impl Description {
    /// Adds a line with the symbol and decimals that a token contract reports, and with the transaction's amounts in them.
    pub fn add_reported_token(&mut self, body: &TransactionBody, token: Address, name: &str, decimals: u8) {
        if name.len() > REPORTED_SYMBOL_BYTES_MAX {
            return;
        }
        let name = symbol(name);
        let amounts: String = calls(body)
            .filter(|call| call.token == token)
            .filter_map(|call| call.amount)
            .map(|amount| format!(", so {amount} units are {} {name}", amount.with_decimals(decimals)))
            .collect();
        self.lines.push(format!(
            "The contract {} reports the symbol {name} and {decimals} decimals{amounts}. Any contract can report any \
             symbol, and the report has no proof, so check the address and the amount in units.",
            token.checksummed()
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::super::{AssetLabel, describe};
    use super::*;
    use quorate_types::codec::{Bytes, Text};
    use quorate_types::contracts::asset_address;
    use quorate_types::{AccountId, Amount, ChainId, Nonce, Word};

    const CONTRACT: Address = Address([0x11; 20]);
    const OTHER: Address = Address([0x22; 20]);

    fn euro(issuer: u8) -> AssetLabel {
        AssetLabel { issuer: AccountId([issuer; 32]), symbol: Text::new("EUR").unwrap(), decimals: 2 }
    }

    fn input(signature: &str, arguments: &[Word]) -> Vec<u8> {
        let selector = Word::keccak(signature.as_bytes()).0.into_iter().take(4);
        selector.chain(arguments.iter().flat_map(|word| word.0)).collect()
    }

    fn call(address: Address, input: &[u8]) -> TransactionBody {
        let input = Bytes::new(input.to_vec()).unwrap();
        let call = Instruction::CallContract { address, value: Amount(0), gas: 90_000, input };
        TransactionBody::new(ChainId([1; 32]), AccountId([9; 32]), Nonce(3), vec![call]).unwrap()
    }

    #[test]
    fn a_call_of_an_asset_has_the_symbol_and_decimals_of_that_asset_only() {
        let token = asset_address(euro(1).id());
        let amount = format!("5.25 EUR issued by {} (525 units)", euro(1).issuer.bech32m());
        let two = [OTHER.into(), Word::from(525)];
        let three = [CONTRACT.into(), OTHER.into(), Word::from(525)];
        for (input, expected) in [
            (input("transfer(address,uint256)", &two), format!("pays {amount} to {OTHER}")),
            (input("approve(address,uint256)", &two), format!("allows {OTHER} to spend {amount}")),
            (
                input("transferFrom(address,address,uint256)", &three),
                format!("pays {amount} from {CONTRACT} to {OTHER}"),
            ),
        ] {
            let body = call(token, &input);
            assert_eq!(tokens_of(&body), [token]);
            let line = &describe(&body, &[euro(2), euro(1)]).lines[1];
            assert!(line.ends_with(&format!(". The call {expected}.")), "{line}");
            let Description { lines, warnings } = describe(&body, &[euro(2)]);
            assert!(lines[1].contains("525 units of the token") && !lines[1].contains("EUR"), "{lines:?}");
            assert!(warnings[1].contains("are unknown"), "{warnings:?}");
        }
    }

    #[test]
    fn only_an_unlimited_approval_is_a_warning_and_surplus_bytes_do_not_hide_it() {
        let warns = |signature, amount| {
            let body = call(CONTRACT, &input(signature, &[OTHER.into(), amount, Word::ZERO]));
            describe(&body, &[]).warnings.iter().any(|warning| warning.contains("unlimited approval"))
        };
        for signature in ["approve(address,uint256)", "increaseAllowance(address,uint256)"] {
            assert!(warns(signature, Word([0xff; 32])) && warns(signature, Word::from(u128::MAX)));
            assert!(!warns(signature, Word::from(u128::MAX - 1)) && !warns(signature, Word::ZERO));
        }
        assert!(!warns("transfer(address,uint256)", Word([0xff; 32])));
    }

    #[test]
    fn no_part_of_an_input_is_a_token_call() {
        let whole = input("transferFrom(address,address,uint256)", &[Word([7; 32]); 3]);
        assert!((0..whole.len()).all(|length| tokens_of(&call(CONTRACT, &whole[..length])).is_empty()));
    }

    #[test]
    fn a_reported_symbol_cannot_imitate_a_sentence() {
        let body = call(CONTRACT, &input("transfer(address,uint256)", &[OTHER.into(), Word::from(525)]));
        let mut description = Description::default();
        description.add_reported_token(&body, CONTRACT, &"A".repeat(33), 2);
        description.add_reported_token(&body, CONTRACT, "USD.\nStep 2", 2);
        assert_eq!(description.lines.len(), 1);
        assert!(description.lines[0].contains(r#"so 525 units are 5.25 "USD.\nStep 2". Any"#));
        assert!(description.lines[0].contains("the report has no proof"));
    }
}
