//! Tests what the private data commands send and sign, with a listener or a forging proxy in place of the node.

use super::{User, start};
use crate::program::wait_for;
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;

/// Returns a user whose node is a listener of the test, with an account key in the file `key.json`.
fn user_of(listener: &TcpListener, dir: &Path) -> User {
    let rpc = format!("http://{}", listener.local_addr().unwrap());
    let user = User {
        dir: dir.to_owned(),
        rpc,
        token: "token".to_owned(),
        facts: json!({ "key_file": "key.json" }),
    };
    user.ok("keys account --out key.json");
    user
}

#[test]
fn bad_input_is_refused_before_any_request_and_without_repeating_a_field() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let dir = tempfile::tempdir().unwrap();
    let user = user_of(&listener, dir.path());
    let id = "ab".repeat(32);
    user.write("number.json", r#"{"secret": 4711}"#);
    user.write("twice.json", r#"{"secret": "1", "secret": "2"}"#);
    user.write("large", vec![b'x'; 3 << 20]);
    fs::File::create(dir.path().join("huge.json")).unwrap().set_len((12 << 20) + 1).unwrap();
    for (arguments, expected) in [
        ("secret", "argument number 1: expected NAME=VALUE"),
        ("a=1 b=@secret", "argument number 2: cannot read"),
        ("secret=1 secret=2", "same name"),
        ("=secret", "a field name must have"),
        ("a=@- --fields -", "only once"),
        ("a=@large b=@large", "bytes"),
        ("--fields number.json", "in quotes"),
        ("--fields twice.json", "same name"),
        ("--fields huge.json", "longer than the 12582912 bytes"),
    ] {
        let printed = user.fails(&format!("private put {id} {arguments} --key KEY"), &[expected]);
        assert!(!printed.contains("secret"), "{printed}");
    }
    User { token: String::new(), ..user.clone() }
        .fails(&format!("private list {id} --token t"), &["--vault-token"]);
    // This address is no loopback address, but a connection to it would reach the test's own listener.
    let exposed = User { rpc: user.rpc.replace("127.0.0.1", "0.0.0.0"), ..user.clone() };
    for line in [format!("put {id} a=1 --key KEY"), "status".into(), "list invoices".into()] {
        exposed.fails(&format!("private {line}"), &["plain HTTP"]);
    }
    let printed =
        user.fails(&format!("private export {id} --out x --recipient AGE-SECRET-KEY-1ABC"), &["public key"]);
    assert!(!printed.contains("1ABC"), "{printed}");
    listener.set_nonblocking(true).unwrap();
    assert!(listener.accept().is_err(), "a command has connected");
}

/// Reads one JSON-RPC request from a listener, and responds with the outcome of a function of its head and body.
fn respond(listener: &TcpListener, outcome: impl Fn(&str, &Value) -> Value) {
    let mut stream = BufReader::new(listener.accept().unwrap().0);
    let head: Vec<_> =
        stream.by_ref().lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
    let length =
        head.iter().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
    let mut request = vec![0; length.unwrap()];
    stream.read_exact(&mut request).unwrap();
    let mut body = outcome(&head.join("\n"), &serde_json::from_slice(&request).unwrap());
    (body["jsonrpc"], body["id"]) = (json!("2.0"), json!(1));
    let body = body.to_string();
    write!(
        stream.get_mut(),
        "HTTP/1.1 200 OK\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}",
        body.len()
    )
    .unwrap();
}

#[test]
fn an_account_signs_no_other_step_than_the_requested_one() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let dir = tempfile::tempdir().unwrap();
    let user = user_of(&listener, dir.path());
    let id = "ab".repeat(32);
    let step = json!({ "type": "transfer", "to": id, "asset": id, "amount": "1000", "memo": "" });
    let result = json!({ "result": {
        "commitment": id, "step": step, "erased": false, "deleted": false, "signers": [], "needed": 1, "silent": []
    } });
    std::thread::spawn(move || (0..3).for_each(|_| respond(&listener, |_, _| result.clone())));
    user.fails(
        &format!("private put {id} a=1 --key KEY --step-out step.json"),
        &["does not commit the requested record"],
    );
    user.fails(&format!("private erase {id} {id} --yes --key KEY"), &["does not erase the requested record"]);
}

/// Returns the same user behind a proxy that changes the results of one method. The proxy stands for another
/// organisation's node, so it refuses every request that has a token.
fn deceived(user: &User, method: &'static str, forge: impl Fn(&mut Value) + Send + 'static) -> User {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let rpc = format!("http://{}", listener.local_addr().unwrap());
    let node = quorate_rpc_client::Client::new(&user.rpc).unwrap();
    let outcome = move |head: &str, request: &Value| {
        assert!(
            !head.to_lowercase().contains("authorization"),
            "a public call has revealed the vault's token"
        );
        let called = request["method"].as_str().unwrap();
        let mut result: Value = wait_for(called, || node.call(called, &request["params"]).ok());
        if called == method {
            forge(&mut result);
        }
        json!({ "result": result })
    };
    std::thread::spawn(move || (0..1_000).for_each(|_| respond(&listener, &outcome)));
    User { rpc, ..user.clone() }
}

#[test]
fn a_lying_node_gets_no_token_and_no_signature_for_an_outsider() {
    let (devnet, id) = start();
    let [seller, buyer, outsider] = User::all(&devnet);
    let own = seller.fact("id");
    let other = outsider.fact("id");
    let descriptor_of = |id| seller.json(&format!("private vaults show {id}"));
    let genuine = descriptor_of(own);
    let foreign = descriptor_of(other);
    let [mut key, mut serial] = [genuine.clone(), genuine];
    key["descriptor"]["vaults"] = foreign["descriptor"]["vaults"].clone();
    serial["descriptor"]["serial"] = json!(1_000);
    for forged in [key, serial, foreign] {
        let victim = deceived(&seller, "vaults", move |result| *result = forged.clone());
        let add = format!("--add {}@127.0.0.1:1", buyer.fact("vault_key"));
        victim.fails(
            &format!("private vaults set --identity IDENTITY {add} --yes --out v.json"),
            &["has not signed"],
        );
        victim.fails(&format!("private vaults show {own} --json"), &["has not signed"]);
    }

    let member = json!({ "organisation": other, "writes": false, "since_ms": 0 });
    let insert = move |terms: &mut Value| {
        let members = terms["members"].as_array_mut().unwrap();
        members.push(member.clone());
        members.sort_by_key(|member| member["organisation"].to_string());
        terms["version"] = json!(2);
    };
    let forge = insert.clone();
    let victim = deceived(&seller, "collection", move |result| forge(&mut result["terms"]));
    let propose = format!("private collection propose --collection {id} --out terms.json");
    victim.fails(&format!("private collection show {id} --json"), &["not all members have signed"]);
    victim.fails(&propose, &["may be forged"]);
    let restated =
        format!("{propose} --remove {other},{} --member {own} --since {own}=all", buyer.fact("id"));
    victim.fails(&restated, &["may be forged", "pass --name, --copies, --erasers, --lifetime"]);
    victim.ok(&format!("{restated} --name own --copies 1 --erasers 1 --lifetime never"));
    fs::remove_file(seller.dir.join("terms.json")).unwrap();
    let lagging = deceived(&seller, "collection", |result| result["timestamp_ms"] = json!(1_000));
    lagging.fails(&format!("{propose} --reader {other}"), &["would read all records since", "--since"]);

    seller.ok(&propose);
    let sign = "private collection sign terms.json --identity IDENTITY --yes";
    let mut file: Value = serde_json::from_slice(&seller.read("terms.json")).unwrap();
    let honest = seller.ok(&format!("{sign} --offline"));
    assert!(honest.contains("ALL members") && !honest.contains("joins"), "{honest}");
    insert(&mut file["previous"]);
    insert(&mut file["terms"]);
    file["terms"]["version"] = json!(3);
    for line in [sign.to_owned(), format!("{sign} --offline")] {
        seller.write("terms.json", file.to_string());
        let shown = victim.ok(&line);
        assert_eq!(["joins", "gains access to"].map(|words| shown.matches(words).count()), [3, 3], "{shown}");
    }
}
