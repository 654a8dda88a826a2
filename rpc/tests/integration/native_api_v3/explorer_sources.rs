//! Tests of the contract ABIs and sources that accounts publish: which publication the explorer uses, what it
//! says was checked, and hostile contents.

use crate::native_api_v3::chain::{Chain, call, id};
use crate::native_api_v3::explorer::assert_has;
use crate::native_api_v3::explorer_contracts::{EMITTER, deploy, emit, page_of_call, word};
use quorate_abi::published::{Head, Metadata, Publication, Sources, head_key, ipfs_hash};
use quorate_rpc_types::contract_calls::{contract_address, deployment};
use quorate_rpc_types::traces::{Frame, StepTrace, TraceView};
use quorate_types::receipt::Event;
use quorate_types::{Address, Amount, Instruction, Word};
use serde_json::{Value, json};

/// The code of a contract that reverts with its input.
const REVERTER: &str = "365f5f37365ffd";
const IMPLEMENTATION_SLOT: &str = "360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc";
const SOURCE: &str = "contract Vault { /* </pre><script>alert(1)</script> \u{202e} */ }";

fn abi(signatures: &str) -> Value {
    quorate_abi::Abi::parse(signatures).unwrap().to_json()
}

pub(crate) fn metadata(signatures: &str, sources: &Sources) -> String {
    let hashed = |(path, text): (&String, &String)| {
        (path.clone(), json!({ "keccak256": Word::keccak(text.as_bytes()) }))
    };
    let files: serde_json::Map<_, _> = sources.iter().map(hashed).collect();
    let settings = json!({ "compilationTarget": { "Vault.sol": "<b>Vault" } });
    let output = json!({ "abi": abi(signatures) });
    json!({ "compiler": { "version": "0.8.30" }, "language": "Solidity", "output": output, "settings": settings, "sources": files })
        .to_string()
}

pub(crate) fn vault(text: &str) -> Sources {
    [("Vault.sol".to_owned(), text.to_owned())].into()
}

/// Appends the trailer that solc writes for this metadata.
pub(crate) fn with_trailer(code: &str, metadata: &str) -> Vec<u8> {
    let hash = hex::encode(ipfs_hash(metadata.as_bytes()));
    hex::decode(format!("{code}a264697066735822{hash}64736f6c634300081e0033")).unwrap()
}

fn publish(chain: &mut Chain, publisher: u8, code: &[u8], publication: &Publication) {
    for (key, value) in publication.entries(Word::keccak(code)).unwrap() {
        chain.send(publisher, Instruction::PutData { namespace: id(publisher), key, value });
    }
}

fn bare(signatures: &str) -> Publication {
    Publication::abi(abi(signatures).to_string())
}

fn input(signature: &str, arguments: &[u8]) -> Vec<u8> {
    [&Word::keccak(signature.as_bytes()).0[..4], arguments].concat()
}

fn source_page(chain: &Chain, address: Address, query: &str) -> String {
    chain.page(&format!("/explorer/contracts/{address}/source{query}"))
}

/// Deploys `code` through the CREATE2 factory, with native account 0 as the deployer.
fn deploy_natively(chain: &mut Chain, code: &[u8]) -> Address {
    let init = [&hex::decode(format!("61{:04x}80600a5f395ff3", code.len())).unwrap(), code].concat();
    chain.send(0, deployment(&init, Word::ZERO, Amount(0), 1_000_000).unwrap());
    contract_address(&init, Word::ZERO)
}

#[test]
fn a_matching_publication_beats_the_deployers_which_beats_a_strangers() {
    let (mut chain, _) = Chain::with_payer();
    let genuine = metadata("function pay(uint256 genuine)\nerror pay(uint256 cause)", &vault(SOURCE));
    let code = with_trailer(REVERTER, &genuine);
    let address = deploy_natively(&mut chain, &code);
    let sent = chain.commit(chain.ethereum(Some(address), 0, &input("pay(uint256)", &word(5)))).transaction;
    let page = |chain: &Chain, query: &str| chain.page(&format!("/explorer/transactions/{sent}{query}"));

    let forged = metadata("function pay(uint256 forged)", &vault(SOURCE));
    publish(&mut chain, 1, &code, &Publication::metadata(forged, vault(SOURCE)));
    assert!(!page(&chain, "").contains("forged"));
    assert_has(&page(&chain, ""), &["are not used"]);
    assert_has(&source_page(&chain, address, ""), &["uses none", &id(1).to_string()]);
    let chosen = format!("?publisher={}", id(1));
    assert_has(&page(&chain, &chosen), &["forged: ", "unchecked ABI"]);
    assert_has(&source_page(&chain, address, &chosen), &["Not checked", "hash of other sources"]);

    publish(&mut chain, 0, &code, &bare("function pay(uint256 claimed)"));
    assert_has(&page(&chain, ""), &["claimed: ", "unchecked ABI", "ABI was not checked"]);
    assert_has(&source_page(&chain, address, ""), &["Not checked", "bare ABI"]);

    publish(&mut chain, 2, &code, &Publication::metadata(genuine, vault(SOURCE)));
    assert_has(&page(&chain, ""), &["genuine: ", "cause: ", "ABI matches hash", &id(2).to_string()]);
    let source = source_page(&chain, address, "");
    assert_has(&source, &["was not compiled", "&lt;script&gt;alert(1)", "\\u{202e}", "&lt;b&gt;Vault"]);
    assert!(!source.contains("<script>alert") && !source.contains('\u{202e}'));

    chain.send(2, Instruction::DeleteData { namespace: id(2), key: head_key(Word::keccak(&code)) });
    assert_has(&page(&chain, ""), &["claimed: "]);
}

#[test]
fn calling_a_factory_does_not_make_an_account_the_deployer() {
    let (mut chain, _) = Chain::with_payer();
    // The factory creates a contract whose code is one zero byte.
    let factory = deploy(&mut chain, "", &hex::decode("6360015ff35f526004601c5ff000").unwrap());
    let receipt = chain.send(1, call(factory, 0, &[]));
    let child = receipt.events.iter().flat_map(|event| event.new_contracts()).next().copied().unwrap();
    publish(&mut chain, 1, &[0], &bare("function pay(uint256 forged)"));
    assert_has(
        &chain.page(&format!("/explorer/contracts/{child}")),
        &["a call of", "Only unchecked publications"],
    );
}

#[test]
fn calling_a_factory_from_a_constructor_does_not_make_an_account_the_deployer() {
    let (mut chain, _) = Chain::with_payer();
    let factory = deploy_natively(&mut chain, &hex::decode("6360015ff35f526004601c5ff000").unwrap());
    let init = hex::decode(format!("5f5f5f5f5f73{}5af160025ff3", hex::encode(factory.0))).unwrap();
    let receipt = chain.commit(chain.ethereum(None, 0, &init));
    let Event::ContractRan { created: Some(wrapper), .. } = receipt.events[0] else { panic!("{receipt:?}") };
    let child = receipt.events[0].new_contracts().iter().find(|one| **one != wrapper).unwrap();
    let is_indirect = |address| {
        chain.page(&format!("/explorer/contracts/{address}")).contains("deployment of another contract")
    };
    assert_eq!([*child, wrapper].map(is_indirect), [true, false]);
}

#[test]
fn a_contract_that_writes_the_proxy_slot_does_not_get_the_tag_of_a_matching_abi() {
    let (mut chain, _) = Chain::with_payer();
    let json = metadata("function pay(uint256 a)", &vault(""));
    let code = with_trailer(REVERTER, &json);
    let digits = hex::encode(deploy(&mut chain, "", &code).0);
    publish(&mut chain, 1, &code, &Publication::metadata(json, vault("")));
    let impostor = deploy(&mut chain, &format!("73{digits}7f{IMPLEMENTATION_SLOT}55"), &[0]);
    let page = page_of_call(&mut chain, impostor, &input("pay(uint256)", &word(5)));
    assert!(page.contains("ABI of another address") && !page.contains("ABI matches hash"));
    for page in
        [page, chain.page(&format!("/explorer/contracts/{impostor}")), source_page(&chain, impostor, "")]
    {
        assert_has(&page, &["storage names", "not checked that it forwards calls"]);
    }
}

#[test]
fn an_older_copy_of_the_metadata_does_not_hide_the_sources() {
    let json = metadata("function f()", &vault("the genuine source"));
    let code = with_trailer(REVERTER, &json);
    // The second copy uses up the budget of the search, so only the deployer's publication can be found.
    for (copy, publisher) in [(Sources::new(), 2), (vault(&" ".repeat((2 << 20) - 20)), 0)] {
        let (mut chain, _) = Chain::with_payer();
        let address = deploy_natively(&mut chain, &code);
        publish(&mut chain, 1, &code, &Publication::metadata(json.clone(), copy));
        publish(
            &mut chain,
            publisher,
            &code,
            &Publication::metadata(json.clone(), vault("the genuine source")),
        );
        assert_has(&source_page(&chain, address, ""), &["the genuine source"]);
        assert_has(&source_page(&chain, address, &format!("?publisher={}", id(1))), &["lacks 1 source file"]);
    }
}

#[test]
fn a_proxy_is_decoded_with_the_abi_of_its_implementation() {
    let (mut chain, _) = Chain::with_payer();
    let code = hex::decode(REVERTER).unwrap();
    let implementation = deploy_natively(&mut chain, &code);
    publish(
        &mut chain,
        0,
        &code,
        &Publication::metadata(metadata("function pay(uint256 a)", &vault("")), vault("")),
    );
    assert_has(&source_page(&chain, implementation, ""), &["Not checked", "no IPFS metadata hash"]);
    let digits = hex::encode(implementation.0);
    let clone = hex::decode(format!("363d3d373d3d3d363d73{digits}5af43d82803e903d91602b57fd5bf3")).unwrap();
    let proxies = [
        ("EIP-1967", deploy(&mut chain, &format!("73{digits}7f{IMPLEMENTATION_SLOT}55"), &[0])),
        ("EIP-1167", deploy(&mut chain, "", &clone)),
    ];
    for (standard, proxy) in proxies {
        assert_has(
            &chain.page(&format!("/explorer/contracts/{proxy}")),
            &[standard, &implementation.checksummed()],
        );
        let page = page_of_call(&mut chain, proxy, &input("pay(uint256)", &word(5)));
        assert_has(&page, &["<strong>pay</strong>"]);
        assert_eq!(page.contains("It forwards every call"), standard == "EIP-1167");
        assert_eq!(page.contains("ABI of another address"), standard == "EIP-1967");
    }
}

#[test]
fn a_source_file_is_shown_in_parts_and_only_with_the_right_hash() {
    let (mut chain, _) = Chain::with_payer();
    let mut sources = vault(&format!("a{}THE END", "é".repeat(60_000)));
    sources.insert("Other.sol".to_owned(), "original".to_owned());
    let functions: Vec<_> = (0..305).map(|number| format!("function f{number}()")).collect();
    let json = metadata(&functions.join("\n"), &sources);
    let code = with_trailer(REVERTER, &json);
    let address = deploy(&mut chain, "", &code);
    sources.insert("Other.sol".to_owned(), "tampered".to_owned());
    publish(&mut chain, 1, &code, &Publication::metadata(json, sources));

    let first = source_page(&chain, address, "");
    assert_has(&first, &["lacks 1 source file", "5 more declarations", "from=98303"]);
    assert!(!first.contains("THE END"));
    assert_has(&source_page(&chain, address, "?file=1&from=98303"), &["THE END"]);
    assert_has(&source_page(&chain, address, &format!("?from={}", usize::MAX)), &["Start of the file"]);
    let other = source_page(&chain, address, "?file=0");
    assert!(other.contains("This file was not published") && !other.contains("tampered"));
}

#[test]
fn hostile_logs_and_reasons_stay_short_text() {
    let (mut chain, _) = Chain::with_payer();
    let code = hex::decode(EMITTER).unwrap();
    let emitter = deploy_natively(&mut chain, &code);
    let strings = ["string"; 30].join(",");
    publish(&mut chain, 0, &code, &bare(&format!("event Wide(address indexed, address indexed, {strings})")));
    let text = "<\u{202e}".repeat(160);
    let own = |number: u128| word(30 * 32 + number * (32 + 640));
    let tail = [&word(640), text.as_bytes()].concat();
    let data = [(0..30).flat_map(own).collect(), tail.repeat(30)].concat();
    let event = format!("Wide(address,address,{strings})");
    let page = page_of_call(&mut chain, emitter, &emit(50, &event, [emitter; 2], &data));
    assert_has(&page, &["<strong>Wide</strong>", "8 more arguments", "limit for decoding", "&lt;\\u{202e}"]);
    assert!(page.len() < 1 << 20 && !page.contains('\u{202e}'), "{}", page.len());

    let reverter = deploy(&mut chain, "", &hex::decode(REVERTER).unwrap());
    let page = page_of_call(&mut chain, reverter, &input("Error(string)", &[&word(32)[..], &tail].concat()));
    assert!(page.contains("“&lt;\\u{202e}") && !page.contains('\u{202e}'));
    assert_has(
        &page_of_call(&mut chain, reverter, &input("Panic(uint256)", &word(0x11))),
        &["arithmetic overflow"],
    );
}

/// Returns how many of these contracts a page names an ABI for, if a transaction calls them all.
fn abis_on_one_page(mut chain: Chain, contracts: Vec<Address>) -> usize {
    let mut step = StepTrace::default();
    for address in &contracts {
        let mut frame = Frame::default();
        frame.to = Some(*address);
        step.frames.push(frame);
    }
    let mut trace = TraceView::default();
    trace.steps = vec![step];
    chain.scripted.0.set(trace).unwrap();
    page_of_call(&mut chain, contracts[0], &[]).matches("is decoded with the ABI").count()
}

#[test]
fn a_page_loads_a_bounded_number_and_size_of_abis() {
    for (padding, expected) in [(0, 12), (900_000, 5)] {
        let (mut chain, _) = Chain::with_payer();
        let json = metadata("function f()", &vault("")) + &" ".repeat(padding);
        let code = with_trailer(REVERTER, &json);
        publish(&mut chain, 1, &code, &Publication::metadata(json, vault("")));
        let contracts = (0..13).map(|_| deploy(&mut chain, "", &code)).collect();
        assert_eq!(abis_on_one_page(chain, contracts), expected);
    }
}

#[test]
fn a_publication_has_a_bounded_size() {
    let entries =
        |publication: Publication| publication.entries(Word::ZERO).map_err(|error| error.to_string());
    let head = entries(Publication::abi(" ".repeat(1 << 20))).unwrap().pop().unwrap().1;
    let larger = String::from_utf8_lossy(&head).replace("1048576", "1048577");
    assert!(Head::parse(&head).is_ok() && Head::parse(larger.as_bytes()).is_err());
    assert!(entries(Publication::abi(" ".repeat((1 << 20) + 1))).unwrap_err().contains("limit is 1048576"));
    let large = Publication::metadata(String::new(), vault(&" ".repeat(2 << 20)));
    assert!(entries(large).unwrap_err().contains("limit is 2097152"));

    let with_files = |count: usize| {
        let sources = (1..count).map(|number| (number.to_string(), String::new())).chain(vault("")).collect();
        Metadata::parse(&metadata("function f()", &sources)).map(drop).map_err(|error| error.to_string())
    };
    assert_eq!(with_files(500), Ok(()));
    assert!(with_files(501).unwrap_err().contains("limit is 500"));
}

#[test]
fn a_publication_has_pinned_keys_and_hashes() {
    let entries = Publication::abi("[]".to_owned()).entries(Word::from(1u128)).unwrap();
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).unwrap();
    let key = format!("quorate/contract/0x{:064}", 1);
    let hash = Word::keccak(b"[]").to_string();
    let head = format!(
        r#"{{"version":1,"kind":"abi","interface":{{"bytes":2,"keccak256":"{hash}"}},"sources":null}}"#
    );
    let found: Vec<_> = entries.iter().map(|(key, value)| (text(key), text(value))).collect();
    assert_eq!(found, [(format!("{key}/{}/0", &hash[2..18]), "[]".to_owned()), (key, head)]);
    // This is QmT78zSuBmuS4z925WZfrqQ1qHaJ56DQaTfyMUF7F8ff5o.
    let known = "122046d44814b9c5af141c3aaab7c05dc5e844ead5f91f12858b021eba45768b4c0e";
    assert_eq!(hex::encode(ipfs_hash(b"hello world\n")), known);
}
