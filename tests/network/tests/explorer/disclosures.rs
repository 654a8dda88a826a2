//! Tests that the explorer in a browser verifies the published test vectors of disclosures, which are files
//! that reveal fields of a private data record with a proof.

use super::Scene;
use crate::browser::{Browser, PHONE, WIDE};
use crate::program::{assert_says, in_repository};
use serde_json::Value;

const VECTORS: &str = "tests/vectors/private.json";

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_verifies_disclosures() {
    let vectors: Value =
        serde_json::from_str(&std::fs::read_to_string(in_repository(VECTORS)).unwrap()).unwrap();
    let scene = Scene::single();
    let browser = &scene.browser;
    let select = |input: &str, name: &str, json: &Value| {
        let file = scene.devnet.beside(name);
        std::fs::write(&file, json.to_string()).unwrap();
        browser.fill(input, &file.display().to_string());
    };
    let verify = |name: &str, verdict: &str| {
        let vector = vectors["disclosures"].as_array().unwrap().iter().find(|vector| vector["name"] == name);
        select("#proof", name, &vector.unwrap()["file"]);
        browser.wait_for_text("#verdict", verdict);
        browser.text("#statement").unwrap_or_default()
    };
    scene.open("/explorer/verify");
    select("#genesis", "genesis.json", &vectors["genesis"]);
    browser.wait_for_text("#pinned", "Trusted chain id");

    let shown = verify("a record with one field", "which was current as of block 2");
    assert_says(&shown, &[r"<b>yes</b>\n\u{202e}", "1 disclosed, 0 hidden", "Not proven by this file"]);

    let shown = verify("a replaced record with its storage receipts", "which was not current as of block 6");
    let writer = vectors["records"][0]["writer"].as_str().unwrap();
    assert_says(&shown, &["1200.00", "AJ//", "2 disclosed, 3 hidden", "replaced by", "in block 2", writer]);
    for look in [PHONE, WIDE] {
        browser.look(look);
        browser.keep_screenshot(&format!("verified-disclosure-{}", look.name));
        scene.check("verified-disclosure", look);
    }

    let shown = verify("a collection with pages from two epochs", "discloses fields of 2 and withholds 2");
    assert_says(&shown, &["Müller AG", "Withheld", "Not current (erased) at block 6", "later block than 4"]);
    assert_eq!(verify("a changed field", "other fields than the file gives"), "");
    assert_eq!(verify("a list that omits a record", "does not continue the list"), "");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_page_escapes_text_as_the_node_does() {
    let script = include_str!("../../../../rpc/explorer/assets/views/text.js");
    let cases: Vec<Value> = serde_json::from_str(include_str!("../../../vectors/shown_text.json")).unwrap();
    let browser = Browser::start();
    for case in cases {
        let shown = browser.run(&format!("{script} return quorateText.visible({});", case["text"]));
        assert_eq!(&shown, case.get("shown").unwrap_or(&case["text"]), "{}", case["name"]);
    }
}
