//! Encodes the calls of a contract's functions and constructor from text arguments, and runs a call on a node.
//! A *linked asset* is an asset of the ledger that has been given an ERC-20 address.

use crate::amounts::Units;
use crate::contract_output::{abi_at, missing_function, revert_text};
use crate::error::{Error, invalid_value, reject};
use crate::links::{check_asset_ids, unlinked_account, unlinked_asset, unlinked_receiver};
use crate::options::abi_files::AbiFiles;
use crate::reads::{explain_pruned, has_code};
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use quorate_abi::{Abi, AbiError, Artifact, Call, Item, Param, Scalar, Type};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::contract_calls::ESTIMATED_GAS;
use quorate_rpc_client::types::contracts::{AnyAddress, ContractRead, ContractReadView, EthereumAddress};
use quorate_rpc_client::types::{At, amount};
use quorate_sdk::steps;
use quorate_types::codec::Bytes;
use quorate_types::contracts::ESCROW;
use quorate_types::{Address, Amount, Instruction};
use serde_json::Value;

fn values(arguments: &[String]) -> Vec<Value> {
    arguments.iter().map(|text| text.as_str().into()).collect()
}

/// Returns the position of the amount among a function's arguments, if `token` is the ERC-20 address of a ledger asset and the
/// function changes state.
fn amount_position(token: Address, function: &str) -> Option<usize> {
    let functions = Abi::built_in(token).filter(|_| token.is_asset())?.functions(function).ok()?;
    // Integers of at least 16 bits are amounts.
    let is_amount = |input: &Param| matches!(input.kind, Type::Scalar(Scalar::Uint(16..)));
    functions.first().filter(|function| !function.is_read_only())?.inputs.iter().position(is_amount)
}

/// Converts the amount in a call of an asset's token from a form such as `25.00 EUR` to smallest units. A plain number is
/// refused if the asset has decimals, because other commands would read it differently.
pub(super) fn convert_amount(
    session: &Session,
    token: Address,
    function: &str,
    arguments: &mut [String],
) -> Result<(), Error> {
    let Some(text) = amount_position(token, function).and_then(|position| arguments.get_mut(position)) else {
        return Ok(());
    };
    let Some(asset) =
        session.find(EthereumAddress::new(AnyAddress::Ethereum(token)))?.and_then(|found| found.asset)
    else {
        return Ok(());
    };
    let unit = Units::of(session)?.unit(asset)?;
    let has_only = |chars: &str| text.chars().all(|c| c.is_ascii_digit() || chars.contains(c));
    if has_only(".") && text.contains('.') {
        return reject(format!("the amount {text:?} needs the symbol of its asset, as in \"5.00 EUR\""));
    }
    // The ABI's own forms, such as 0xff, 25e18 and an unlimited allowance, always count smallest units.
    let is_abi_number = text.starts_with("0x") || (has_only(".eE-") && text.parse::<u128>().is_err());
    if !is_abi_number {
        *text = amount::read(text, unit.as_ref()).map_err(Error::Usage)?.0.to_string();
    }
    Ok(())
}

/// An encoded call of a contract's function.
pub(super) struct FunctionCall {
    address: Address,
    /// The function and the call data.
    pub call: Call,
    /// An ABI that has the function, and the user's events and errors.
    pub abi: Abi,
}

impl FunctionCall {
    /// Encodes a call of the function with a name or a signature. A signature, a linked asset or a system contract
    /// needs no ABI file.
    pub(super) fn new(
        node: &Client,
        address: Address,
        function: &str,
        arguments: &[String],
        abis: &AbiFiles,
    ) -> Result<Self, Error> {
        let given = abis.read()?;
        if !abis.is_given() && Abi::built_in(address).is_none() && !function.contains('(') {
            return reject(format!(
                "the types of {function:?} are unknown. Add --abi FILE, or give a signature such as \
                 '{function}(address,uint256)'"
            ));
        }
        let encode = |arguments: &[String]| abi_at(address, &given).encode_call(function, &values(arguments));
        let call = encode(arguments).map_err(|error| {
            // If the call is valid without its fractions, the user has probably given an amount such as `12.50`.
            let whole: Vec<_> =
                arguments.iter().map(|text| if is_fraction(text) { "0" } else { text }.to_owned()).collect();
            if encode(&whole).is_ok() { explain_unit(&error, node, address) } else { error.into() }
        })?;
        check_asset_ids(node, arguments, &call.data)?;
        let mut abi = Abi::parse(&call.function.to_string())?;
        abi.extend(&given);
        Ok(Self { address, call, abi })
    }

    /// Returns the instruction that makes the call in a transaction.
    pub(super) fn instruction(&self, value: Amount, gas: u64) -> Result<Instruction, Error> {
        if self.call.function.is_read_only() && gas == ESTIMATED_GAS {
            return reject(format!(
                "{} changes nothing, so it needs no transaction. Use `quorate contract read`. To send it anyway, give a gas \
                 limit",
                self.call.function.signature()
            ));
        }
        check_payable(&self.call.function, value)?;
        let input = Bytes::new(self.call.data.clone()).map_err(invalid_value("the arguments"))?;
        Ok(Instruction::CallContract { address: self.address, value, gas, input })
    }

    /// Runs the call on the node without a transaction, with `from` as `msg.sender`. The result has no proof.
    pub(super) fn read(
        &self,
        session: &Session,
        from: Option<Address>,
        at: At,
    ) -> Result<ContractReadView, Error> {
        let node = &session.node;
        let address = self.address;
        let call = &self.call;
        let mut request = ContractRead::new(
            address,
            Bytes::new(call.data.clone()).map_err(invalid_value("the arguments"))?,
        );
        (request.from, request.height) = (from, at);
        // Even a simulated claim of an escrowed amount would reveal its secret to the node, so it gets the same checks as a real
        // one.
        if address == ESCROW {
            let step = steps::call_contract(address, &call.data, Amount(0), None)?;
            run(session.sdk()?.check_claims(&[step])).map_err(explain_refusal)?;
        }
        let result = node.ask(&request).map_err(|error| explain_pruned(error.into(), node))?;
        let height = At::Height(result.height);
        if !result.success {
            let (cause, note) = match &result.output[..] {
                [] => (result.error.unwrap_or_default(), missing_function(node, address, &call.data)),
                data => (
                    format!("the contract reverted with {}", revert_text(data, &self.abi)),
                    unlinked_receiver(node, data, height),
                ),
            };
            let cause = cause + &note.map_or_else(String::new, |note| format!(". {note}"));
            return reject(format!("{} failed: {cause}", call.function.signature()));
        }
        if result.output.is_empty() {
            check_code(node, address, height)?;
        }
        if address.is_asset()
            && call.function.name == "balanceOf"
            && let Some(holder) = call.data.last_chunk()
            && let Some(note) = unlinked_account(node, Address(*holder), height)
        {
            session.user.progress(&format!("note: {note}"));
        }
        Ok(result)
    }
}

/// Returns an artifact's init code with the constructor's arguments, for a deployment that sends `value`.
pub(super) fn init_code(
    node: &Client,
    artifact: &Artifact,
    arguments: &[String],
    value: Amount,
) -> Result<Vec<u8>, Error> {
    let code = artifact.init_code(&values(arguments))?;
    check_asset_ids(node, arguments, &code)?;
    artifact.abi.constructor().map_or(Ok(()), |constructor| check_payable(constructor, value))?;
    Ok(code)
}

/// Rejects sending value to a function that is not payable, because it would revert without a reason.
fn check_payable(function: &Item, value: Amount) -> Result<(), Error> {
    if value == Amount(0) || !function.refuses_value() {
        return Ok(());
    }
    reject(format!("{} is not payable. Remove --value", function.signature()))
}

/// Rejects an address without code, because every call to it succeeds.
fn check_code(node: &Client, address: Address, height: At) -> Result<(), Error> {
    if has_code(node, address, height) == Some(false) {
        if address.is_asset() {
            return reject(unlinked_asset(address));
        }
        return reject(format!(
            "there is no contract or linked asset at {} at this height. Check the address and --rpc",
            address.checksummed()
        ));
    }
    Ok(())
}

fn is_fraction(text: &str) -> bool {
    text.contains('.') && text.starts_with(|c: char| c.is_ascii_digit())
}

/// Adds the unit of the token's amounts to the error about a number with decimals.
fn explain_unit(error: &AbiError, node: &Client, address: Address) -> Error {
    let decimals =
        decimals(node, address).map_or_else(String::new, |n| format!(", and this token has {n} decimals"));
    Error::Usage(format!("{error}. Amounts are in the token's smallest unit{decimals}"))
}

fn decimals(node: &Client, address: Address) -> Option<String> {
    let call = Abi::asset().encode_call("decimals", &[]).ok()?;
    let result = node.ask(&ContractRead::new(address, Bytes::new(call.data).ok()?)).ok()?;
    let decoded = call.function.decode_result(&result.output).ok().filter(|_| result.success)?;
    Some(decoded.arguments.first()?.text.clone())
}
