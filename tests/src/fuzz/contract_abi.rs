//! Fuzz targets for the parsers of contract tooling: paths of Solidity storage variables, storage layouts,
//! function signatures and ABI-encoded data.

use quorate_abi::storage::{Layout, ROUNDS_MAX, SLOTS_MAX};
use quorate_abi::{Abi, AbiError};
use quorate_types::Word;
use quorate_types::text::shown;
use serde_json::Value;
use std::sync::LazyLock;

static REGISTRY: LazyLock<Layout> =
    LazyLock::new(|| Layout::parse(include_str!("../../../rpc/abi/tests/fixtures/Registry.json")).unwrap());

/// Splits an input into its first line and the rest.
fn split(input: &[u8]) -> (String, &[u8]) {
    let end = input.iter().position(|byte| *byte == b'\n').unwrap_or(input.len());
    (String::from_utf8_lossy(&input[..end]).into_owned(), input.get(end + 1..).unwrap_or_default())
}

fn assert_printable(text: &str) {
    assert_eq!(shown(text), text);
}

fn printable<T>(result: Result<T, AbiError>) -> Option<T> {
    result.inspect_err(|error| assert_printable(&error.to_string())).ok()
}

/// Fuzzes the lookup of a Solidity storage variable, whose path is on the input's first line. The rest is a
/// storage layout, or else decides the values of the storage slots.
///
/// A path must need a bounded number of slots and requests, and must not be readable without each of its slots.
pub fn storage_path(input: &[u8]) {
    let (path, rest) = split(input);
    let given = printable(Layout::parse(&String::from_utf8_lossy(rest)));
    let value = |slot: Word| match rest.get(usize::from(slot.0[31]) % rest.len().max(1)) {
        Some(0xff) => slot,
        byte => Word::from(u128::from(byte.copied().unwrap_or(3))),
    };
    for layout in [given.as_ref().unwrap_or(&REGISTRY), &Layout::asset()] {
        let mut known = Vec::new();
        for round in 0.. {
            assert!(round <= ROUNDS_MAX);
            let Some(Some(slots)) = printable(layout.more_slots(&path, &known)) else { break };
            assert!((1..=SLOTS_MAX).contains(&slots.len()));
            known = slots.into_iter().map(|slot| (slot, value(slot))).collect();
        }
        if let Some(variable) = printable(layout.read(&path, &known)) {
            let needed = layout.slots(&path, &known).unwrap();
            for missing in [needed[0], needed[needed.len() - 1]] {
                let fewer: Vec<_> = known.iter().copied().filter(|(slot, _)| *slot != missing).collect();
                assert!(layout.read(&path, &fewer).is_err(), "{variable:?}");
            }
        }
    }
}

/// Fuzzes ABI encoding with the Solidity function signature on the input's first line. The rest is both call
/// data and the text of an argument.
///
/// Decoded arguments must be printable and must encode to data that decodes to the same arguments.
pub fn contract_abi(input: &[u8]) {
    let (signature, rest) = split(input);
    let Some(abi) = printable(Abi::parse(&signature)) else { return };
    assert_eq!(Abi::from_json(&abi.to_json()).unwrap().to_json(), abi.to_json());
    let Some(item) = abi.items().first() else { return };
    let signature = format!("function {}", item.signature());
    if let Some(call) = printable(abi.encode_call(&signature, &[String::from_utf8_lossy(rest).into()])) {
        Abi::parse(&signature).unwrap().decode_call(&call.data).unwrap();
    }
    let Some(decoded) = abi.decode_call(&[&item.selector()[..], rest].concat()) else { return };
    assert_printable(&decoded.to_string());
    let values: Vec<Value> = decoded.arguments.iter().map(|argument| argument.value.clone()).collect();
    assert_eq!(abi.decode_call(&abi.encode_call(&signature, &values).unwrap().data), Some(decoded));
}

pub(super) fn path_seeds() -> Vec<Vec<u8>> {
    let layout = r#"{"storage":[{"label":"v","slot":"1","offset":0,"type":"t_struct"}],"types":{
"t_struct":{"encoding":"inplace","numberOfBytes":"64","members":[{"label":"a","slot":"0","offset":3,"type":"t_int16"},
{"label":"b","slot":"1","offset":0,"type":"t_array(t_int16)9_storage"}]},"t_int16":{"encoding":"inplace","numberOfBytes":"2"},
"t_array(t_int16)9_storage":{"encoding":"inplace","base":"t_int16","numberOfBytes":"32"}}}"#;
    let holder = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";
    let paths = ["deals[1].parts[2]", "deals", "grid [ 1 ].length", "byText[\"a]\\\"é\"]", "byBytes['0x00']"];
    let more = ["bySigned[-2.5e1]", "shadowed@1", "terms\nA", "symbol", "book.seen[0xff]", "pairs[2][1]"];
    let seeds = paths.into_iter().chain(more).map(str::to_owned);
    let others =
        [format!("allowance[{holder}][{holder}]"), format!("v\n{layout}"), format!("v.b[8]\n{layout}")];
    seeds.chain(others).map(String::into_bytes).collect()
}

pub(super) fn abi_seeds() -> Vec<Vec<u8>> {
    let calls = [
        ("function f((uint8 a, string b)[] memory c) view returns (bool)", r#"[(1,"a, b"),{"a":2,"b":"é"}]"#),
        ("f(int24[2][])(uint)", "[[-1,0x7f],[2e3,0]]"),
        ("f(tuple(bytes,bytes3,bool,function[]))", "(0x01,0x010203,true,[])"),
        ("f(string[][2])", "[[a],[b,\"\\\"\"]]"),
    ];
    let both = |(signature, text): (&str, &str)| {
        let call = Abi::default().encode_call(signature, &[text.into()]).unwrap();
        [text.as_bytes(), &call.data[4..]].map(|rest| [signature.as_bytes(), b"\n", rest].concat())
    };
    let others = [
        "event E(address indexed a) anonymous",
        r#"[{"name":"f","inputs":[{"type":"tuple[]","components":[{"type":"bool"}]}]}]"#,
    ];
    calls.into_iter().flat_map(both).chain(others.map(Vec::from)).collect()
}
