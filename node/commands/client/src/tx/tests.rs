//! Passes the table of amounts through the options that take one. `tests/sdk/test_amounts.py` runs the whole program.

use super::*;
use crate::amounts::Units;
use crate::session::Session;
use clap::{Command, FromArgMatches};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::description::AssetLabel;
use quorate_types::{AccountId, AssetId};
use serde_json::{Value, json};
use std::net::TcpListener;

/// Returns the instruction that a `quorate tx` command line builds.
fn instruction(parser: &mut Command, words: &[&str], builder: &StepBuilder) -> Result<Value, String> {
    let words = ["tx"].iter().chain(words).chain(&["--key", "unused.json"]);
    let matches = parser.try_get_matches_from_mut(words).map_err(|error| error.to_string())?;
    let TxCommand::New(new) = TxCommand::from_arg_matches(&matches).unwrap() else { panic!("{matches:?}") };
    new.command.steps(builder).map(|steps| json!(steps[0].instruction)).map_err(|error| error.to_string())
}

#[test]
fn every_amount_option_reads_the_table() {
    let table: Value = serde_json::from_str(include_str!("../../../../../tests/amounts/table.json")).unwrap();
    // The labels are known in advance, so nothing connects to this port.
    let node = TcpListener::bind("127.0.0.1:0").unwrap();
    let node = Client::new(&format!("http://{}", node.local_addr().unwrap())).unwrap();
    let session = Session::new(node, None);
    let units = Units::of(&session).unwrap();
    let builder = StepBuilder::new(&session, &units, AccountId::default());
    let mut parser = TxCommand::augment_subcommands(Command::new("tx"));
    let account = "ab".repeat(32);
    let contract = format!("0x{}", "11".repeat(20));
    for row in table["amounts"].as_array().unwrap() {
        let text = row["text"].as_str().unwrap();
        let symbol = row["asset"].as_str().unwrap();
        let decimals = &table["decimals"][symbol];
        let label = json!({ "issuer": account, "symbol": symbol, "decimals": decimals });
        let label: AssetLabel = serde_json::from_value(label).unwrap();
        let asset = if symbol == "UNIT" { AssetId::NATIVE } else { label.id() }.to_string();
        units.learn(label);
        let decimals = decimals.to_string();
        let commands = [
            ("amount", vec!["transfer", "--asset", &asset, "--to", &account]),
            ("amount", vec!["mint", "--asset", &asset, "--to", &account]),
            ("amount", vec!["burn", "--asset", &asset]),
            ("supply", vec!["create-asset", "--symbol", symbol, "--decimals", &decimals]),
            ("supply_max", vec!["create-asset", "--symbol", symbol, "--decimals", &decimals]),
            ("value", vec!["call", "--to", &contract]),
        ];
        for (field, words) in commands.iter().filter(|(field, _)| *field != "value" || symbol == "UNIT") {
            let option = format!("--{}={text}", field.replace('_', "-"));
            let expected = row["outcome"].as_str().unwrap();
            match instruction(&mut parser, &[&words[..], &[&option]].concat(), &builder) {
                Ok(built) => assert_eq!(built[field], expected, "{words:?}: {row}"),
                Err(error) => {
                    let words = table["errors"][expected].as_str();
                    assert!(words.is_some_and(|words| error.contains(words)), "{row}: {error}");
                }
            }
        }
    }
}
