//! Builds contract calls in Quorate's own transaction format, estimates their gas, and explains their
//! results.

use crate::block::{Outcome, ReceiptView};
use crate::idempotency::{IdempotencyKey, is_repetition};
use crate::submit::SimulateTx;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{
    CREATE2_FACTORY, INPUT_BYTES_MAX, LinkKind, TRANSACTION_GAS_MAX, asset_address,
};
use quorate_types::receipt::Event;
use quorate_types::rules::intrinsic_gas;
use quorate_types::text::shown;
use quorate_types::{
    Address, Amount, AssetId, Instruction, PublicKey, Signature, Step, Transaction, TransactionBody, Word,
};
use std::collections::BTreeSet;

/// The placeholder gas limit that asks the command line or an SDK to estimate the real one. A node rejects a
/// call that still has it.
pub const ESTIMATED_GAS: u64 = 0;
/// Gas that an estimate adds, so that a call still succeeds if a storage slot is emptied before it runs.
const SPARE_GAS: u64 = 25_000;
/// The selector of Solidity's `Error(string)`.
const ERROR_SELECTOR: [u8; 4] = [0x08, 0xc3, 0x79, 0xa0];
/// The selector of Solidity's `Panic(uint256)`.
const PANIC_SELECTOR: [u8; 4] = [0x4e, 0x48, 0x7b, 0x71];

/// The signatures of standard events whose second indexed argument is a recipient, each with a description of
/// the thing received.
const GRANTS: [(&str, &str); 3] = [
    ("Transfer(address,address,uint256)", "tokens"),
    ("OwnershipTransferred(address,address)", "the contract's ownership"),
    ("RoleGranted(bytes32,address,address)", "a role"),
];

/// Returns the ERC-20 addresses of ledger assets that these steps call before any step links the asset to its address. An
/// asset's address has no code until it is linked, so such a call succeeds without effect unless an earlier transaction has
/// linked it. `is_checked` selects the calls by their gas limit.
#[must_use]
pub fn tokens_needing_a_link(steps: &[Step], is_checked: impl Fn(u64) -> bool) -> BTreeSet<Address> {
    let mut linked = Vec::new();
    let mut tokens = BTreeSet::new();
    for step in steps {
        match step.instruction {
            Instruction::LinkAddress { kind: LinkKind::Asset, id } => {
                linked.push(asset_address(AssetId(id.0)))
            }
            Instruction::CallContract { address, gas, .. }
                if address.is_asset() && is_checked(gas) && !linked.contains(&address) =>
            {
                tokens.insert(address);
            }
            _ => {}
        }
    }
    tokens
}

/// Returns the call to the CREATE2 factory that deploys `init_code` at [`contract_address`].
///
/// # Errors
/// Fails if the init code is empty or does not fit into a call. The chain's own limit may be lower.
pub fn deployment(init_code: &[u8], salt: Word, value: Amount, gas: u64) -> Result<Instruction, String> {
    let bytes = init_code.len();
    let max = INPUT_BYTES_MAX - salt.0.len();
    if !(1..=max).contains(&bytes) {
        return Err(format!("the init code has {bytes} bytes, but must have 1 to {max}"));
    }
    let input = Bytes::new([&salt.0, init_code].concat()).map_err(|error| error.0)?;
    Ok(Instruction::CallContract { address: CREATE2_FACTORY, value, gas, input })
}

/// Returns the address at which the CREATE2 factory deploys `init_code`. It does not depend on the sender.
#[must_use]
pub fn contract_address(init_code: &[u8], salt: Word) -> Address {
    let parts: [&[u8]; 4] = [&[0xff], &CREATE2_FACTORY.0, &salt.0, &Word::keccak(init_code).0];
    Address::from_word(Word::keccak(&parts.concat()))
}

/// Returns the address of the contract that an instruction creates if it succeeds, if it calls the CREATE2 factory.
#[must_use]
pub fn created_address(instruction: &Instruction) -> Option<Address> {
    let Instruction::CallContract { address: CREATE2_FACTORY, input, .. } = instruction else { return None };
    input.split_first_chunk().map(|(salt, init_code)| contract_address(init_code, Word(*salt)))
}

/// Returns the message of Solidity's `Error(string)` or the meaning of its `Panic(uint256)`. The result is safe to print.
#[must_use]
pub fn revert_reason(data: &[u8]) -> Option<String> {
    let number = |bytes: &[u8]| usize::try_from(Word(*bytes.first_chunk()?).to_u128()?).ok();
    match data.split_first_chunk()? {
        (&ERROR_SELECTOR, fields) => {
            let field = fields.get(number(fields)?..)?;
            // A receipt truncates long revert data.
            let length = number(field)?;
            let text = field.get(32..)?;
            Some(shown(&String::from_utf8_lossy(&text[..length.min(text.len())])).into_owned())
        }
        (&PANIC_SELECTOR, fields) => Some(match number(fields)? {
            0x01 => "panic: an assertion failed".to_owned(),
            0x11 => "panic: arithmetic overflow".to_owned(),
            0x12 => "panic: division by zero".to_owned(),
            0x32 => "panic: array index out of bounds".to_owned(),
            code => format!("panic with code {code:#04x}"),
        }),
        _ => None,
    }
}

/// Returns the revert data of a failed contract call, if it has any.
#[must_use]
pub fn revert_data(receipt: &ReceiptView) -> Option<&[u8]> {
    receipt.events.iter().find_map(|event| match event {
        Event::ContractFailed { revert_data, .. } if !revert_data.is_empty() => Some(&revert_data[..]),
        _ => None,
    })
}

/// Returns the text to append to a failed receipt's error message. It has the contract's revert reason or
/// else the raw revert data, and is empty without either.
#[must_use]
pub fn revert_details(receipt: &ReceiptView) -> String {
    revert_data(receipt).map_or_else(String::new, |data| match revert_reason(data) {
        Some(reason) => format!(" with \"{reason}\""),
        None => format!(" with the data {}", hex::encode_prefixed(data)),
    })
}

/// Checks a receipt's standard logs for a transfer of tokens or rights to the CREATE2 factory, and returns
/// its description, such as `tokens`. The factory can never use such a grant, but it is the `msg.sender` of
/// every constructor that a Quorate (non-Ethereum) account runs.
#[must_use]
pub fn factory_grant(receipt: &ReceiptView) -> Option<&'static str> {
    let logs = receipt.events.iter().flat_map(Event::logs);
    logs.filter(|log| log.topics.get(2) == Some(&Word::from(CREATE2_FACTORY))).find_map(|log| {
        let is_logged = |signature: &str| log.topics.first() == Some(&Word::keccak(signature.as_bytes()));
        GRANTS.into_iter().find(|(signature, _)| is_logged(signature)).map(|(_, what)| what)
    })
}

/// The result of one round of a [`GasEstimate`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Estimated {
    /// Another simulation is needed.
    Again,
    /// All contract calls of this transaction body have a gas limit.
    Done(Box<TransactionBody>),
    /// The transaction fails with this receipt, even with the highest gas limits.
    Fails(ReceiptView),
}

/// Finds the gas limits of the calls that have [`ESTIMATED_GAS`], without doing any I/O.
///
/// Send [`Self::request`] to a node and pass the receipt to [`Self::advance`], until that no longer returns
/// [`Estimated::Again`]. The first round has the highest limits, and shows how much gas each call uses. The second adds a
/// quarter, which covers refunds. Further rounds double the limits, so there are at most 11.
#[derive(Clone, Debug)]
pub struct GasEstimate {
    body: TransactionBody,
    /// The gas limit to try for each transaction step (instruction), or `None` if the step needs no estimate.
    limits: Vec<Option<u64>>,
    /// The highest gas limit that each estimated call can have.
    ceiling: u64,
    /// The gas that all calls used in the first round of simulation.
    reference: Option<u64>,
}

impl GasEstimate {
    /// Starts a gas estimate, or returns `None` if the transaction body needs none.
    #[must_use]
    pub fn new(body: &TransactionBody) -> Option<Self> {
        let given = || body.instructions.iter().map(|step| step.instruction.gas_limit());
        let open = given().filter(|gas| *gas == Some(ESTIMATED_GAS)).count() as u64;
        let left = given().flatten().fold(TRANSACTION_GAS_MAX, u64::saturating_sub);
        let ceiling = left.checked_div(open)?;
        let limits = given().map(|gas| (gas == Some(ESTIMATED_GAS)).then_some(ceiling)).collect();
        Some(Self { body: body.clone(), limits, ceiling, reference: None })
    }

    /// Returns the next simulation. It has a placeholder signature, so no key is used and no node can submit it.
    ///
    /// # Errors
    /// Fails if the transaction is too large, or if its gas limits are too high.
    pub fn request(&self) -> Result<SimulateTx, String> {
        let placeholder = vec![(PublicKey(self.body.account.0), Signature([0; 64]))];
        let transaction =
            Transaction::with_signatures(self.current(), placeholder).map_err(|error| error.0)?;
        Ok(SimulateTx { tx: hex::encode(transaction.bytes()) })
    }

    /// Updates the gas limits from the receipt of the last simulation, and returns whether another round is
    /// needed.
    pub fn advance(&mut self, receipt: ReceiptView) -> Estimated {
        let used = receipt.events.iter().filter_map(|event| match event {
            Event::ContractRan { gas_used, .. } => Some(*gas_used),
            _ => None,
        });
        let used: Vec<u64> = used.collect();
        let total = used.iter().copied().fold(0, u64::saturating_add);
        let is_at_ceiling = self.limits.iter().flatten().all(|limit| *limit == self.ceiling);
        match (receipt.status, self.reference) {
            // The idempotency key shows that the payment was already made, so no call will run and any limit will do.
            // Sending the transaction then leads the sender to the original receipt.
            (Outcome::Failed, _) if is_repetition(&receipt) && IdempotencyKey::of(&self.body).is_some() => {
                self.fit(&[]);
                return Estimated::Done(Box::new(self.current()));
            }
            (Outcome::Failed, _) if is_at_ceiling => return Estimated::Fails(receipt),
            (Outcome::Success, None) => {
                self.reference = Some(total);
                self.fit(&used);
            }
            // A contract can catch an inner call that runs out of gas, and succeed with another effect. The limits are
            // therefore accepted only if the gas used is within 1% of that of the first round.
            (Outcome::Success, Some(reference))
                if is_at_ceiling || total.abs_diff(reference) <= reference / 100 =>
            {
                return Estimated::Done(Box::new(self.current()));
            }
            _ => self.limits.iter_mut().flatten().for_each(|limit| *limit = self.ceiling.min(2 * *limit)),
        }
        Estimated::Again
    }

    /// Sets the gas limits from the gas that each call has used.
    fn fit(&mut self, used: &[u64]) {
        let mut used = used.iter().map(|gas| self.ceiling.min(*gas));
        for (step, limit) in self.body.instructions.iter().zip(&mut self.limits) {
            let Instruction::CallContract { input, .. } = &step.instruction else { continue };
            let gas = used.next().unwrap_or_default().max(intrinsic_gas(input, false, &[]));
            *limit = limit.map(|_| self.ceiling.min(gas + gas / 4 + SPARE_GAS));
        }
    }

    fn current(&self) -> TransactionBody {
        let mut steps = self.body.instructions.to_vec();
        for (step, limit) in steps.iter_mut().zip(&self.limits) {
            if let (Instruction::CallContract { gas, .. }, Some(limit)) = (&mut step.instruction, limit) {
                *gas = *limit;
            }
        }
        let instructions = List::new(steps).unwrap_or_else(|_| self.body.instructions.clone());
        TransactionBody { instructions, ..self.body.clone() }
    }
}
