//! Formats a contract's logs, results, errors and variables, as text and as JSON.

use quorate_abi::storage::Variable;
use quorate_abi::{Abi, Decoded};
use quorate_platform::output::table;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::ReceiptView;
use quorate_rpc_client::types::contract_calls::revert_reason;
use quorate_rpc_client::types::contracts::FullContractCode;
use quorate_rpc_client::types::state::StateCall;
use quorate_types::Address;
use quorate_types::contracts::Log;
use quorate_types::receipt::Event;
use quorate_types::text::shown;
use serde_json::{Value, json};

/// Returns the built-in ABI if the address is that of a ledger asset or a system contract, and otherwise the user's ABI.
pub(crate) fn abi_at(address: Address, given: &Abi) -> &Abi {
    Abi::built_in(address).unwrap_or(given)
}

/// Returns the logs that contracts emitted in a transaction.
pub(crate) fn logs_of(receipt: &ReceiptView) -> impl Iterator<Item = &Log> {
    receipt.events.iter().flat_map(Event::logs)
}

/// Checks whether an event records a transfer, mint or burn of a ledger asset.
pub(crate) const fn is_movement(event: &Event) -> bool {
    matches!(event, Event::Transferred { .. } | Event::Minted { .. } | Event::Burned { .. })
}

/// Decodes a log with the built-in ABI of its address, or else with the user's.
pub(crate) fn event(log: &Log, abi: &Abi) -> Option<Decoded> {
    abi_at(log.address, abi).decode_log(&log.topics, &log.data)
}

/// Returns a log's address, followed by lines with its event or else with its topics and data.
pub(crate) fn log_text(log: &Log, abi: Option<&Abi>) -> String {
    let mut lines = vec![log.address.checksummed()];
    if let Some(event) = event(log, abi.unwrap_or(&Abi::default())) {
        lines.push(event.to_string());
    } else {
        lines.extend(log.topics.iter().map(|topic| format!("topic {topic}")));
        lines.extend((!log.data.is_empty()).then(|| format!("data  {}", hex::encode_prefixed(&*log.data))));
    }
    lines.join("\n")
}

/// Returns a log with the further field `event`, which is `null` if the ABI has no matching event.
pub(crate) fn log_json(log: &Log, abi: &Abi) -> Value {
    let mut json = json!(log);
    json["event"] = json!(event(log, abi));
    json
}

/// Returns a receipt's logs as a table, and as a JSON array.
pub(crate) fn logs(receipt: &ReceiptView, abi: &Abi) -> (String, Value) {
    let rows: Vec<_> = logs_of(receipt).map(|log| ("log", log_text(log, Some(abi)))).collect();
    let text = match receipt.error {
        Some(error) => format!("the transaction failed, so it has no logs: {error}\n"),
        None if rows.is_empty() && receipt.events.iter().any(is_movement) => {
            "no contract emitted a log in this transaction. Its receipt has the native movements as the events \
             `transferred`, `minted` or `burned`, which `quorate query tx ID --json` shows\n".to_owned()
        }
        None if rows.is_empty() => "no contract emitted a log in this transaction\n".to_owned(),
        None => table(&rows),
    };
    (text, logs_of(receipt).map(|log| log_json(log, abi)).collect())
}

/// Describes revert data: the contract's message, its custom error, or else the bytes.
pub(crate) fn revert_text(data: &[u8], abi: &Abi) -> String {
    match (revert_reason(data), abi.decode_revert(data)) {
        (Some(reason), _) => format!("\"{reason}\""),
        (None, Some(error)) => error.to_string(),
        (None, None) => format!("the data {}", hex::encode_prefixed(data)),
    }
}

/// Explains a revert without data, if the contract's code lacks the function's four-byte selector. The search skips the selector's
/// leading zeros, because compilers omit them.
pub(crate) fn missing_function(node: &Client, address: Address, input: &[u8]) -> Option<String> {
    let selector = input.get(..4)?;
    let digits = selector.get(selector.iter().position(|byte| *byte != 0)?..)?;
    let call = FullContractCode::new(address);
    let code = node.ask(&call.for_version_4().unwrap_or(call)).ok()?.value.code;
    (!code.is_empty() && !code.windows(digits.len()).any(|bytes| bytes == digits)).then(|| {
        format!(
            "The function may not exist, because the contract's code does not contain its selector {}. Check the \
             address and the function's signature",
            hex::encode_prefixed(selector)
        )
    })
}

/// Returns a function's results on one line. A single result has no name.
pub(crate) fn results_text(results: &Decoded) -> String {
    match &results.arguments[..] {
        [only] => only.text.clone(),
        _ => results.to_string().split_off(results.name.len()),
    }
}

/// Returns the table rows of a storage variable.
pub(crate) fn variable_rows(variable: &Variable) -> [(&'static str, String); 4] {
    let value = match &variable.value {
        Value::String(text) if variable.value_types != "string" => text.clone(),
        value => format!("{value:#}").lines().map(shown).collect::<Vec<_>>().join("\n"),
    };
    [
        ("variable", shown(&variable.path).into_owned()),
        ("type", shown(&variable.kind).into_owned()),
        ("value", value),
        ("slot", variable.slot.to_string()),
    ]
}
