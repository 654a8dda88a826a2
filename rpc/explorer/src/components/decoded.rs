//! Shows addresses, decoded calls, logs and revert data, and names the ABI that decoded each.
//!
//! All names and values come from contracts or from their publishers, so they are escaped and shortened.

use crate::components::formatting::{clipped, count, full, short};
use crate::components::labels::Labels;
use crate::components::system_calls::{self, built_in_abi};
use crate::decoder::PageAbi;
use maud::{Html, html};
use quorate_abi::{Abi, Argument, Decoded, Item, ItemKind};
use quorate_rpc_types::contract_calls::revert_reason;
use quorate_types::contracts::Log;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{AccountId, Address, AssetId};

/// The maximum number of bytes that a page shows of one input or log. That is enough for any revert data.
const BYTES_SHOWN_MAX: usize = 1_024;
/// The maximum number of arguments that a page shows of one call or log.
const ARGUMENTS_MAX: usize = 24;
/// The number of characters that a page shows of a name and of a value.
const NAME_CHARACTERS: usize = 80;
const VALUE_CHARACTERS: usize = 600;

/// The origin of the names in a decoded item.
#[derive(Clone, Copy)]
enum Source<'a> {
    /// The code is part of the protocol, so its ABI is certain.
    BuiltIn,
    Published(&'a PageAbi),
    /// The signature is well known, but any contract can imitate it.
    Standard,
}

/// Returns the path of a contract's page.
pub(crate) fn contract_path(address: Address) -> String {
    format!("/explorer/contracts/{}", address.checksummed())
}

/// Returns the ledger asset whose ERC-20 address this is.
pub(crate) fn linked_asset(labels: &Labels<'_>, address: Address) -> Option<AssetId> {
    match labels.entry(StateKey::Link(address)) {
        Some(StateValue::Link(id)) if address.is_asset() => Some(AssetId(id.0)),
        _ => None,
    }
}

/// Returns the existing account that has this address.
fn account(labels: &Labels<'_>, address: Address) -> Option<AccountId> {
    match labels.entry(StateKey::Link(address)) {
        Some(StateValue::Link(id)) => (!address.is_asset()).then_some(AccountId(id.0)),
        _ => labels.entry(StateKey::Account(address.account())).map(|_| address.account()),
    }
}

/// Shows a whole Ethereum address, with a link to its contract, account or asset if that exists.
pub(crate) fn address(labels: &Labels<'_>, address: Address) -> Html {
    let text = full(&address.checksummed());
    html! {
        @if let Some(asset) = linked_asset(labels, address) {
            a href={ "/explorer/assets/" (asset) } { bdi { (labels.unit(asset).symbol) } " " (text) }
        } @else if let Some(account) = account(labels, address) {
            a href=(labels.account_path(account)) {
                @if let Some(name) = labels.system_name(address) { (name) " " }
                (text)
            }
        } @else { (text) }
    }
}

/// Shows an Ethereum address in a table cell.
pub(crate) fn address_cell(labels: &Labels<'_>, address: Address) -> Html {
    match (linked_asset(labels, address), account(labels, address)) {
        (Some(asset), _) => labels.symbol(asset),
        (None, Some(account)) => labels.account(account),
        (None, None) => short(&address.checksummed()),
    }
}

pub(crate) fn bytes(bytes: &[u8]) -> Html {
    first_bytes(bytes, BYTES_SHOWN_MAX)
}

pub(crate) fn first_bytes(bytes: &[u8], limit: usize) -> Html {
    let (shown, rest) = bytes.split_at(bytes.len().min(limit));
    html! {
        (full(&hex::encode_prefixed(shown)))
        @if !rest.is_empty() { " and " (count(rest.len(), "more byte")) }
    }
}

/// Shows a function call, if an ABI of `to` or a standard signature fits it.
pub(crate) fn call(labels: &Labels<'_>, to: Address, input: &[u8]) -> Option<Html> {
    show(labels, Some(to), input.len(), |abi| abi.decode_call(input))
}

/// Names the function of a call without its arguments, if an ABI of `to` or a standard signature fits it.
pub(crate) fn function_name(labels: &Labels<'_>, to: Address, input: &[u8]) -> Option<Html> {
    let (decoded, source) = decode_at(labels, Some(to), input.len(), |abi| abi.decode_call(input))?;
    let is_checked = |attached: &PageAbi| attached.matches_hash && !attached.is_borrowed;
    Some(html! {
        "Call " bdi.function { (clipped(&decoded.name, NAME_CHARACTERS)) }
        @if let Source::Published(attached) = source { @if !is_checked(attached) { " " (tag(attached)) } }
    })
}

/// Shows the values that a function call returned.
pub(crate) fn output(labels: &Labels<'_>, to: Address, input: &[u8], output: &[u8]) -> Option<Html> {
    let (decoded, source) =
        decode_at(labels, Some(to), output.len(), |abi| abi.decode_output(input, output))?;
    Some(counted(labels, html! { span.decoded { (arguments(labels, &decoded, source)) } }))
}

/// Shows the reason in revert data. A contract can pass on the error of another one, so all of the page's ABIs are tried.
pub(crate) fn revert(labels: &Labels<'_>, from: Option<Address>, data: &[u8]) -> Option<Html> {
    if let Some(reason) = revert_reason(&data[..data.len().min(BYTES_SHOWN_MAX)]) {
        return Some(html! { bdi.decoded { "“" (clipped(&reason, VALUE_CHARACTERS)) "”" } });
    }
    let built_in = |source| {
        let decoded = labels.decoder.attempt(data.len(), 0, || Abi::default().decode_revert(data))?;
        Some(render(labels, &decoded, source))
    };
    if from.is_some_and(|from| built_in_abi(labels, from).is_some()) {
        return Some(html! { (built_in(Source::BuiltIn)?) (system_calls::error_meaning(data)) });
    }
    // `decode_revert` also knows the built-in errors, which must not be attributed to a publisher.
    let is_declared = |item: &Item| item.kind == ItemKind::Error && data.starts_with(&item.selector());
    let decode = |abi: &Abi| abi.items().iter().any(is_declared).then(|| abi.decode_revert(data))?;
    let with_abis_of = |address| show(labels, address, data.len(), decode);
    with_abis_of(from)
        .or_else(|| from.and_then(|_| with_abis_of(None)))
        .or_else(|| labels.has_system_contracts().then(|| built_in(Source::Standard))?)
}

/// Shows a log as an event. Its raw topics and data are folded away if it could be decoded.
pub(crate) fn log(labels: &Labels<'_>, log: &Log) -> Html {
    let event = show(labels, Some(log.address), log.data.len(), |abi| abi.decode_log(&log.topics, &log.data));
    let raw = html! {
        @for (position, topic) in log.topics.iter().enumerate() {
            div { "Topic " (position) ": " (full(&topic.to_string())) }
        }
        @if !log.data.is_empty() { div { "Data: " (bytes(&log.data)) } }
    };
    match event {
        Some(event) => html! { div { (event) } (folded("Raw log", &raw)) },
        None => raw,
    }
}

/// Renders raw bytes in a collapsed section, which the visitor can expand.
pub(crate) fn folded(summary: &str, raw: &Html) -> Html {
    html! { details.raw { summary { (summary) } (raw) } }
}

/// Decodes `bytes` bytes with the first ABI of `address` that fits them.
fn decode_at<'a>(
    labels: &'a Labels<'_>,
    address: Option<Address>,
    bytes: usize,
    decode: impl Fn(&Abi) -> Option<Decoded>,
) -> Option<(Decoded, Source<'a>)> {
    if let Some(abi) = address.and_then(|address| built_in_abi(labels, address)) {
        return Some((labels.decoder.attempt(bytes, 0, || decode(abi))?, Source::BuiltIn));
    }
    let (decoded, attached) = labels.decoder.decode(address, bytes, decode)?;
    let source = match attached {
        Some(attached) => Source::Published(attached),
        None if address.is_some_and(Address::is_asset) => Source::BuiltIn,
        None => Source::Standard,
    };
    Some((decoded, source))
}

fn show(
    labels: &Labels<'_>,
    address: Option<Address>,
    bytes: usize,
    decode: impl Fn(&Abi) -> Option<Decoded>,
) -> Option<Html> {
    let (decoded, source) = decode_at(labels, address, bytes, decode)?;
    Some(render(labels, &decoded, source))
}

fn render(labels: &Labels<'_>, decoded: &Decoded, source: Source<'_>) -> Html {
    let markup = html! {
        span.decoded { strong { (clipped(&decoded.name, NAME_CHARACTERS)) } "(" (arguments(labels, decoded, source)) ")" }
        @match source {
            Source::BuiltIn => {}
            Source::Published(attached) => { " " (tag(attached)) }
            Source::Standard => { " " span.tag.faint { "standard signature" } }
        }
    };
    counted(labels, markup)
}

/// Charges rendered HTML to the page's budget for decoded bytes.
fn counted(labels: &Labels<'_>, markup: Html) -> Html {
    let text = markup.into_string();
    labels.decoder.spend(text.len());
    Html::from_already_escaped(text)
}

fn arguments(labels: &Labels<'_>, decoded: &Decoded, source: Source<'_>) -> Html {
    let (shown, rest) = decoded.arguments.split_at(decoded.arguments.len().min(ARGUMENTS_MAX));
    html! {
        @for (position, argument) in shown.iter().enumerate() {
            @if position > 0 { ", " }
            @if !argument.name.is_empty() { bdi.faint { (clipped(&argument.name, NAME_CHARACTERS)) ": " } }
            (value(labels, argument, source))
        }
        @if !rest.is_empty() { " and " (count(rest.len(), "more argument")) }
    }
}

fn value(labels: &Labels<'_>, argument: &Argument, source: Source<'_>) -> Html {
    if matches!(source, Source::BuiltIn)
        && let Some(explained) = system_calls::argument(labels, argument)
    {
        return explained;
    }
    match argument.value.as_str().filter(|_| argument.kind == "address").map(str::parse) {
        Some(Ok(value)) => address(labels, value),
        _ => html! { bdi { (clipped(&argument.text, VALUE_CHARACTERS)) } },
    }
}

/// Links to the page of an ABI that an account has published, and says whether the ABI was checked against
/// the contract's code.
fn tag(attached: &PageAbi) -> Html {
    let (class, text) = match (attached.is_borrowed, attached.matches_hash) {
        (true, _) => ("tag warn", "ABI of another address"),
        (false, true) => ("tag faint", "ABI matches hash"),
        (false, false) => ("tag warn", "unchecked ABI"),
    };
    // All matching publications have the same ABI, and the source page prefers one that has the sources too.
    let query =
        if attached.matches_hash { String::new() } else { format!("?publisher={}", attached.publisher) };
    html! { a class=(class) href={ (contract_path(attached.contract)) "/source" (query) } { (text) } }
}

/// Names the publisher of each ABI that a page has used. Call it after everything else is rendered.
pub(crate) fn abi_notes(labels: &Labels<'_>) -> Html {
    let decoder = &labels.decoder;
    let mut abis: Vec<_> = decoder.abis.iter().collect();
    abis.sort_by_key(|(at, attached)| (*at, attached.contract));
    abis.dedup_by_key(|(at, attached)| (*at, attached.contract));
    html! {
        @if !abis.is_empty() || !decoder.unused.is_empty() {
            h2 #abis { "Published ABIs" }
            ul.steps {
                @for (at, attached) in abis { li {
                    (address(labels, *at)) " is decoded with the ABI "
                    @if *at != attached.contract { "of " (address(labels, attached.contract)) ", " }
                    "from " (labels.account(attached.publisher)) ". "
                    @if attached.is_borrowed {
                        "Its storage names that address as its implementation. It was not checked that it forwards "
                        "calls, so the names can be misleading. "
                    } @else if *at != attached.contract { "It forwards every call to that address. " }
                    @if attached.matches_hash && attached.is_borrowed {
                        "The ABI matches the metadata hash only in the code of that other address. "
                    } @else if attached.matches_hash { "The ABI matches the metadata hash that the deployer put into the code. " }
                    @else { "The ABI was not checked against the code, so its names can be misleading. " }
                    (tag(attached))
                } }
                @for contract in &decoder.unused { li {
                    "The publications for " (address(labels, *contract)) " are not used, because none is known to match "
                    "its code or to come from its deployer. "
                    a href={ (contract_path(*contract)) "/source" } { "Show the publishers" }
                } }
            }
        }
        @if let Some(error) = &decoder.failure { p.note { "Cannot look up the published ABIs: " (error) "." } }
        @if decoder.is_exhausted() {
            p.note { "This page has reached its limit for decoding, so later items appear in hexadecimal." }
        }
    }
}
