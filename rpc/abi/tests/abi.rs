//! The ABI coding against vectors from ethers, storage paths against solc's layout, and the limits for hostile input.
//!
//! `tests/network/tests/contract_abi.rs` compares the storage paths with a running contract.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

use quorate_abi::storage::{Layout, PATH_BYTES_MAX, SLOTS_MAX, VALUE_DEPTH_MAX, read_proven};
use quorate_abi::{ABI_BYTES_MAX, Abi, AbiError, Artifact, ITEMS_MAX, select_contract};
use quorate_types::contracts::{
    AssetSlot, ESCROW, REGISTRY as REGISTRY_ADDRESS, account_address, asset_address, system_abi,
};
use quorate_types::{AccountId, AssetId, Word};
use serde_json::{Value, json};

const REGISTRY: &str = include_str!("fixtures/Registry.json");
const HOLDER: &str = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";

fn assert_fails<T: std::fmt::Debug>(result: Result<T, AbiError>, words: &str) {
    let message = result.unwrap_err().to_string();
    assert!(message.contains(words), "{words:?} is not in: {message}");
}

fn words(numbers: &[u128]) -> Vec<u8> {
    numbers.iter().flat_map(|number| Word::from(*number).0).collect()
}

fn encode(signature: &str, argument: &str) -> Result<Vec<u8>, AbiError> {
    Abi::default().encode_call(signature, &[json!(argument)]).map(|call| call.data[4..].to_vec())
}

#[test]
fn calls_are_encoded_and_decoded_as_ethers_does() {
    let vectors = std::env::var("QUORATE_ABI_VECTORS").map(|file| std::fs::read_to_string(file).unwrap());
    let vectors = vectors.unwrap_or_else(|_| include_str!("fixtures/vectors.jsonl").to_owned());
    assert!(vectors.lines().count() >= 100);
    for line in vectors.lines() {
        let vector: Value = serde_json::from_str(line).unwrap();
        let abi = Abi::parse(vector["signature"].as_str().unwrap()).unwrap();
        let values = vector["values"].as_array().unwrap();
        let data = abi.encode_call("f", values).unwrap().data;
        assert_eq!(hex::encode_prefixed(&data), vector["data"], "{line}");
        let as_text = |value: &Value| json!(value.as_str().map_or_else(|| value.to_string(), str::to_owned));
        assert_eq!(
            abi.encode_call("f", &values.iter().map(as_text).collect::<Vec<_>>()).unwrap().data,
            data,
            "{line}"
        );
        let decoded = abi.decode_call(&data).unwrap();
        assert!(decoded.arguments.iter().map(|argument| &argument.value).eq(values), "{line}");
        assert_eq!(Abi::from_json(&abi.to_json()).unwrap(), abi);
    }
}

#[test]
fn arguments_are_checked_against_their_types() {
    assert_eq!(encode("f(uint)", "2.5e3"), Ok(words(&[2_500])));
    assert_eq!(encode("f(uint8[])", " [1, 0xff] "), Ok(words(&[32, 2, 1, 255])));
    assert_eq!(encode("f((uint8 a, bool b))", r#"{"b":true,"a":7}"#), encode("f((uint8,bool))", "(7,true)"));
    let account = AccountId([7; 32]);
    assert_eq!(encode("f(address)", &account.bech32m()), Ok(Word::from(account_address(account)).0.to_vec()));
    let too_large = format!("0x1{}", "0".repeat(64));
    for (kind, argument, words) in [
        ("uint8", "256", "out of range"),
        ("uint256", "-1", "out of range"),
        ("uint256", &too_large, "at most 256 bits"),
        ("int8", "128", "out of range"),
        ("int8", "-129", "out of range"),
        ("int256", &format!("0x8{}", "0".repeat(63)), "out of range"),
        ("uint256", "1.5", "whole number"),
        ("uint256", "1.25e1", "whole number"),
        ("uint256", "1,000", "whole number"),
        ("uint256", "", "whole number"),
        ("bool", "1", "true or false"),
        ("bytes4", "0x010203", "8 hex digits"),
        ("bytes", "cafe", "0x and an even number"),
        ("address", &HOLDER.replace("266", "267"), "checksum"),
        ("uint8[2]", "[1]", "expected 2 elements"),
        ("uint8[]", "[1,,2]", "Write an array"),
        ("string[]", "['a']", "Write an array"),
        ("(uint8 a)", r#"{"a":1,"b":2}"#, "no field `b`"),
        ("(uint256 a)", r#"{"a":100000000000000000001}"#, "Write it as a string"),
    ] {
        assert_fails(encode(&format!("f({kind})"), argument), words);
    }
}

#[test]
fn an_overload_is_selected_only_if_it_alone_fits() {
    let abi = Abi::parse("f(uint8)\r\nf(uint256) // a comment\r\nf(bool)\r\nf(bool,bool)").unwrap();
    let selected = |function: &str, values: Value| {
        abi.encode_call(function, values.as_array().unwrap()).map(|call| call.function.signature())
    };
    assert_eq!(selected("f", json!([256])).unwrap(), "f(uint256)");
    assert_eq!(selected("f", json!(["true"])).unwrap(), "f(bool)");
    assert_eq!(selected("f(uint8)", json!([1])).unwrap(), "f(uint8)");
    assert_fails(selected("f", json!([1])), "several overloads");
    assert_fails(selected("f", json!([])), "no overload");
    assert_fails(selected("f", json!([true, 2])), "f(bool,bool): argument 2");
    assert_fails(selected("g", json!([])), "It has: `f`");
}

#[test]
fn the_files_of_solc_hardhat_and_foundry_give_the_same_artifact() {
    let output = serde_json::from_str::<Value>(REGISTRY).unwrap();
    let artifact = Artifact::parse(REGISTRY).unwrap();
    let contract = select_contract(&output, Some("Registry.sol:Registry")).unwrap();
    let abi = &contract["abi"];
    let code = contract["evm"]["bytecode"]["object"].as_str().unwrap();
    for json in [
        json!({ "abi": abi, "bytecode": format!("0x{code}") }),
        json!({ "abi": abi, "bytecode": { "object": format!("0x{code}") } }),
        json!({ "contracts": { "Registry.sol:Registry": { "abi": abi, "bin": code } } }),
        json!({ "output": output }),
    ] {
        assert_eq!(Artifact::parse(&format!("\u{feff}{json:#}")).unwrap(), artifact);
    }
    let declarations: Vec<_> = artifact.abi.items().iter().map(ToString::to_string).collect();
    let again = Abi::from_json(&json!(declarations)).unwrap();
    assert!(again.items().iter().map(ToString::to_string).eq(declarations));
    assert_fails(artifact.init_code(&[]), "constructor(address first, uint256 most): expected 2 arguments");
    assert_fails(Artifact::from_json(&json!({ "abi": [], "bytecode": "0x" })), "no code");
    assert_fails(Artifact::from_json(&json!({ "abi": [], "bytecode": "0x__$ab$__" })), "libraries");
    let unlinked = json!({ "object": "0x__$ab$__", "linkReferences": { "src/Math.sol": { "Math": [] } } });
    assert_fails(Artifact::from_json(&json!({ "abi": [], "bytecode": unlinked })), "`src/Math.sol:Math`");
    let arguments = artifact.abi.encode_constructor(&[json!(HOLDER), json!(5)]).unwrap();
    assert_eq!(artifact.abi.decode_constructor(&arguments).unwrap().value()["most"], "5");
    assert_eq!(artifact.abi.decode_constructor(&[&arguments[..], &[0; 32]].concat()), None);
    assert_fails(
        Abi::from_json(&json!({ "contracts": { "a.sol": { "A": {}, "B": {} } } })),
        "`a.sol:A`, `a.sol:B`",
    );
    assert_fails(select_contract(&output, Some("Other")), "The contracts are: `Registry`");
}

#[test]
fn an_unusable_item_does_not_block_the_rest() {
    let tier = json!([{ "internalType": "enum Fees.Tier", "name": "t", "type": "Fees.Tier" }]);
    let rate = json!({ "type": "function", "name": "rate", "inputs": tier });
    let abi = Abi::from_json(&json!([rate, "twice(uint256)"])).unwrap();
    assert!(abi.encode_call("twice", &[json!(1)]).is_ok());
    assert_fails(
        abi.encode_call("rate", &[json!(1)]),
        "`rate` cannot be called: item 1 of the ABI: `Fees.Tier`",
    );
    let library = Artifact::from_json(&json!({ "abi": [rate], "bytecode": "0x60" })).unwrap();
    assert_eq!(library.init_code(&[]).unwrap(), [0x60]);
    // Without its constructor, a contract would be deployed without its arguments.
    let constructor = json!({ "type": "constructor", "name": "", "inputs": tier });
    assert_fails(Abi::from_json(&json!([constructor, "twice(uint256)"])), "not an ABI type");
}

#[test]
fn logs_and_errors_are_decoded_and_safe_to_print() {
    let abi = Abi::parse("event Note(string indexed tag, int8 indexed level, string text)").unwrap();
    let text = encode("f(string)", "a\n\u{202e}\")").unwrap();
    let topics = [abi.items()[0].topic(), Word::from(1), Word([0xff; 32])];
    let shown = abi.decode_log(&topics, &text).unwrap().to_string();
    assert_eq!(shown, format!(r#"Note(tag: hash {}, level: -1, text: "a\n\u{{202e}}\")")"#, topics[1]));
    assert_eq!(abi.decode_log(&topics[..2], &text), None, "a topic is missing");
    assert_eq!(abi.decode_log(&[topics[0], topics[1], Word::from(128)], &text), None, "128 is no int8");
    let revert = |selector: &str, data: &[u8]| {
        abi.decode_revert(&[&hex::decode(selector).unwrap(), data].concat()).map(|error| error.to_string())
    };
    assert_eq!(revert("08c379a0", &encode("f(string)", "no").unwrap()).unwrap(), r#"Error("no")"#);
    assert_eq!(revert("4e487b71", &words(&[0x12])).unwrap(), "Panic(code: 18, division by zero)");
    assert!(revert("e450d38c", &words(&[1, 2, 3])).unwrap().ends_with("balance: 2, needed: 3)"));
    assert_eq!(revert("e450d38c", &words(&[1, 2])), None);
    assert_eq!(Abi::asset().items().len(), 18);
}

#[test]
fn the_built_in_abis_are_complete_and_their_errors_are_always_known() {
    let token = asset_address(AssetId([7; 32]));
    for address in [REGISTRY_ADDRESS, ESCROW, token] {
        let items = Abi::built_in(address).unwrap().items();
        let compiled: Vec<Value> = serde_json::from_str(system_abi(address).unwrap()).unwrap();
        assert_eq!(items.len(), compiled.len(), "{address}");
        for error in items.iter().filter(|item| item.kind == quorate_abi::ItemKind::Error) {
            let data = [&error.selector()[..], &words(&[1, 2, 3])].concat();
            assert_eq!(Abi::default().decode_revert(&data).unwrap().signature, error.signature());
        }
    }
    assert!(Abi::built_in(token).unwrap().items().starts_with(Abi::asset().items()));
    assert_eq!(Abi::built_in(HOLDER.parse().unwrap()), None);
}

#[test]
fn abis_are_limited_in_size_and_nesting() {
    let padded = |bytes: usize| Abi::parse(&format!("f(){}", " ".repeat(bytes - 3)));
    assert!(padded(ABI_BYTES_MAX).is_ok());
    assert_fails(padded(ABI_BYTES_MAX + 1), "longer than");
    assert!(Abi::parse(&"f()\n".repeat(ITEMS_MAX)).is_ok());
    assert_fails(Abi::parse(&"f()\n".repeat(ITEMS_MAX + 1)), "more than 4096 items");
    let arrays = |depth: usize| Abi::parse(&format!("f(bool{})", "[]".repeat(depth)));
    let tuples = |depth: usize| Abi::parse(&format!("f({}bool{})", "(".repeat(depth), ")".repeat(depth)));
    assert!(arrays(16).is_ok() && tuples(16).is_ok());
    for depth in [17, 1_000_000] {
        assert_fails(arrays(depth), "16 levels");
        assert_fails(tuples(depth), "16 levels");
    }
    assert!(Abi::parse(&format!("{}()", "f".repeat(256))).is_ok());
    assert_fails(Abi::parse(&format!("{}()", "f".repeat(257))), "at most 256");
    assert_fails(Abi::from_json(&json!([{ "name": "pay(to: bob) f", "inputs": [] }])), "letters, digits");
    for signature in ["f(())", "f(bool[0])", "f(uint7)", "f(bytes33)", "f(uint256", "f() frozen", ""] {
        assert!(Abi::parse(signature).is_err(), "{signature}");
    }
}

#[test]
fn overlapping_offsets_and_huge_lengths_are_not_decoded() {
    let decodes = |kind: &str, data: &[u128]| {
        Abi::parse(&format!("f()({kind})")).unwrap().items()[0].decode_result(&words(data)).is_ok()
    };
    // Every element of each level points at the same array, so eight levels have width⁸ values.
    let nested = |width: usize| {
        let level = [vec![width as u128], vec![32 * width as u128; width]].concat();
        [vec![32], level.repeat(8)].concat()
    };
    let kind = format!("uint256{}", "[]".repeat(8));
    assert!(decodes(&kind, &nested(1)) && decodes(&kind, &nested(2)));
    assert!(!decodes(&kind, &nested(3)) && !decodes(&kind, &nested(1_000)));
    for length in [1 << 30, u64::MAX.into(), u128::MAX] {
        assert!(!decodes("bytes", &[32, length, 0]) && !decodes("bool[]", &[32, length, 0]));
        assert!(!decodes("bytes", &[length, 0]));
    }
    assert!(!decodes("bool[4294967295][4294967295]", &[1, 1]));
}

#[test]
fn a_path_that_does_not_fit_the_layout_is_rejected() {
    let layout = Layout::parse(REGISTRY).unwrap();
    for (path, words) in [
        ("", "malformed at its end"),
        ("deals[1", "malformed"),
        ("deals[]", "malformed"),
        ("owner owner", "malformed at `owner`"),
        ("byText[“a”]", "malformed"),
        ("Owner", "no variable `Owner`"),
        ("shadowed", "`shadowed@0`, `shadowed@1`"),
        ("owner[1]", "no keys or elements"),
        ("deals[0].price", "no member `price`"),
        ("deals[-1]", "invalid index"),
        ("packed[12]", "the array's length is 12"),
        ("balances", "Add a key"),
        ("book.seen", "Add a key"),
        ("balances[5]", "not a valid address"),
        ("bySigned[2147483648]", "out of range"),
        ("byPrice[513]", "abi.encode"),
    ] {
        assert_fails(layout.slots(path, &[]), words);
    }
    let key = |bytes: usize| layout.slots(&format!("byText[{}]", "a".repeat(bytes - 8)), &[]);
    assert!(key(PATH_BYTES_MAX).is_ok());
    assert_fails(key(PATH_BYTES_MAX + 1), "longer than");
    assert_fails(Layout::parse(r#"{"abi":[]}"#), "forge inspect");
}

#[test]
fn a_value_needs_all_its_slots_and_an_index_the_proven_length() {
    let layout = Layout::parse(REGISTRY).unwrap();
    let [length, element] = layout.slots("deals[1].amount", &[]).unwrap()[..] else { panic!() };
    let known = |count: u128| [(length, Word::from(count)), (element, Word([1; 32]))];
    assert_eq!(layout.read("deals[1].amount", &known(2)).unwrap().value_types, "uint96");
    assert_fails(layout.read("deals[1].amount", &known(1)), "out of bounds");
    assert_fails(layout.read("deals[1].amount", &known(2)[1..]), "does not cover");
    assert_fails(layout.read("deals[0].amount", &known(2)), "does not cover");
    let terms = layout.slots("terms", &[]).unwrap()[0];
    let slots = |count: usize| layout.slots("terms", &[(terms, Word::from(64 * (count as u128 - 1) + 1))]);
    assert_eq!(slots(SLOTS_MAX).unwrap().len(), SLOTS_MAX);
    assert_fails(slots(SLOTS_MAX + 1), "more than 200 slots");
    assert_fails(layout.slots("terms", &[(terms, Word([0xff; 32]))]), "not this contract's");
    assert_fails(layout.slots("deals", &[(length, Word::from(u128::from(u64::MAX)))]), "more than 200 slots");
}

/// Returns a layout whose variable `v` has `depth` levels of a type, which `describe` makes from the next level.
fn nested_layout(depth: usize, stem: &str, describe: impl Fn(String) -> Value) -> Layout {
    let name = |level: usize| if level == depth { "t_uint256".to_owned() } else { format!("{stem}{level}") };
    let mut types: Value = (0..depth).map(|level| (name(level), describe(name(level + 1)))).collect();
    types["t_uint256"] = json!({ "encoding": "inplace", "numberOfBytes": "32" });
    let storage = json!([{ "label": "v", "slot": "0", "offset": 0, "type": name(0) }]);
    Layout::from_json(&json!({ "storage": storage, "types": types })).unwrap()
}

#[test]
fn a_value_is_limited_in_depth_work_and_requests() {
    let structs = |depth: usize, width: usize| {
        nested_layout(depth, "t_struct", |inner| {
            let member = json!({ "label": "m", "slot": "0", "offset": 0, "type": inner });
            json!({ "encoding": "inplace", "members": vec![member; width] })
        })
    };
    assert!(structs(VALUE_DEPTH_MAX, 1).slots("v", &[]).is_ok());
    assert_fails(structs(VALUE_DEPTH_MAX + 1, 1).slots("v", &[]), "16 levels");
    assert_fails(structs(VALUE_DEPTH_MAX, 100).slots("v", &[]), "Select a part");
    let arrays = nested_layout(
        VALUE_DEPTH_MAX,
        "t_array",
        |inner| json!({ "encoding": "dynamic_array", "base": inner, "numberOfBytes": "32" }),
    );
    let mut known = Vec::new();
    let mut rounds = 0;
    while let Some(slots) = arrays.more_slots("v", &known).unwrap() {
        (known, rounds) = (slots.into_iter().map(|slot| (slot, Word::from(1))).collect(), rounds + 1);
    }
    assert!((VALUE_DEPTH_MAX + 1..quorate_abi::storage::ROUNDS_MAX).contains(&rounds), "{rounds}");
}

#[test]
fn only_an_asset_has_the_built_in_layout() {
    let path = format!("balanceOf[{HOLDER}]");
    let slot = AssetSlot::Balance(HOLDER.parse().unwrap()).word();
    let view = |address: &str, code_hash: Option<Word>| json!({ "address": address, "code_hash": code_hash, "slots": [{ "slot": slot, "value": Word::from(9) }] });
    let asset = format!("0xffffffff{}", "1".repeat(32));
    assert_eq!(read_proven(&view(&asset, Some(slot)), None, &path).unwrap().value, "9");
    assert_fails(read_proven(&view(&asset, None), None, &path), "no contract or linked asset");
    assert_fails(read_proven(&view(HOLDER, Some(slot)), None, &path), "layout is needed");
}
