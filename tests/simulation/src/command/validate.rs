//! Reads a saved plan, and finds its author's mistakes before the kernel starts.

use crate::Result;
use crate::activity::Kind;
use crate::plan::{ARCHIVE, Plan, Step};
use crate::workloads::payments::PAYERS;
use quorate_kernel::control::FIRST_HOST;
use serde_json::{Value, json};
use std::path::Path;

/// The hosts that exist without being planned: that of the clients, and those that operators add.
const OTHER_HOSTS: [&str; 3] = [FIRST_HOST, "newcomer", "twin"];
/// The fields of steps that name hosts.
const HOST_FIELDS: [&str; 13] = [
    "and",
    "between",
    "from",
    "harms.node",
    "members.host",
    "mishap.damage.node",
    "node",
    "nodes",
    "source.backup_of",
    "source.export_of",
    "stopped",
    "to",
    "with_twin",
];
/// The fields of steps that name one of the [`PAYERS`].
const ACCOUNT_FIELDS: [&str; 2] = ["account", "topic.account"];

pub(super) fn read(path: &Path) -> Result<Plan> {
    let read = || parse(&std::fs::read_to_string(path)?);
    Ok(read().map_err(|error| format!("{}: {error}", path.display()))?)
}

fn parse(text: &str) -> Result<Plan> {
    let plan: Plan = serde_json::from_str(text.trim_start_matches('\u{feff}'))?;
    let mut hosts = OTHER_HOSTS.to_vec();
    for name in plan.nodes.iter().map(|node| node.name.as_str()) {
        if name.is_empty() || !name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '-') {
            return Err(format!("the node name {name:?} must consist of letters, digits and hyphens").into());
        }
        if hosts.contains(&name) {
            return Err(format!("the node name {name:?} is reserved or used twice").into());
        }
        hosts.push(name);
    }
    if !plan.nodes.iter().any(|node| node.name == ARCHIVE && node.is_validator) {
        return Err(format!("there must be a validator named {ARCHIVE}").into());
    }
    require_among("victim", &plan.victim(), &hosts[OTHER_HOSTS.len()..])?;
    for (number, step) in (1..).zip(&plan.steps) {
        check_step(step, &hosts).map_err(|error| format!("step {number} ({}): {error}", step.run))?;
    }
    Ok(plan)
}

fn check_step(step: &Step, hosts: &[&str]) -> Result {
    let understood = (Kind::named(&step.run)?.round_trip)(step)?;
    check_field("", &step.with, &understood, hosts)
}

/// Compares a field with its value after a round trip through the activity's type, which drops unknown fields.
///
/// The round trip may also drop default values, so an unknown field passes if its value is zero or empty.
fn check_field(path: &str, given: &Value, understood: &Value, hosts: &[&str]) -> Result {
    let is_default = given.as_f64() == Some(0.0) || [Value::Null, json!(false), json!("")].contains(given);
    match given {
        _ if understood.is_null() && !is_default => Err(format!("unknown field `{path}`").into()),
        Value::Object(fields) => fields.iter().try_for_each(|(name, field)| {
            check_field(format!("{path}.{name}").trim_start_matches('.'), field, &understood[name], hosts)
        }),
        Value::Array(items) => items
            .iter()
            .enumerate()
            .try_for_each(|(at, item)| check_field(path, item, &understood[at], hosts)),
        Value::String(name) if HOST_FIELDS.contains(&path) => require_among(path, name, hosts),
        Value::String(name) if ACCOUNT_FIELDS.contains(&path) => require_among(path, name, &PAYERS),
        // All floating-point fields are probabilities.
        _ if understood.is_f64() && !given.as_f64().is_some_and(|number| (0.0..=1.0).contains(&number)) => {
            Err(format!("`{path}` must be a probability from 0 to 1").into())
        }
        _ => Ok(()),
    }
}

fn require_among(path: &str, name: &str, choices: &[&str]) -> Result {
    if choices.contains(&name) {
        return Ok(());
    }
    Err(format!("`{path}` is {name:?}, but must be one of {}", choices.join(", ")).into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::files::list;

    const PLAN: &str = r#"{"seed":1, "victim":"v0", "parameters":{}, "settings":{},
        "nodes":[{"name":"v0","is_validator":true,"settings":{}}, {"name":"v1","is_validator":false,"settings":{}}],
        "steps":[
            {"at_ms":0,"run":"restart","with":{"node":"v1","down_ms":0,"after_log":"ready"}},
            {"at_ms":0,"run":"io_errors","with":{"node":"v0","for_ms":1,"faults":{"read_error":0,"sync_error":1}}},
            {"at_ms":0,"run":"reset","with":{"between":["v0"],"and":["test"]}},
            {"at_ms":0,"run":"subscriber","with":{"transport":"sse","topic":{"account":"bob"},"longest_pause_ms":1}}
        ]}"#;

    #[test]
    fn every_committed_plan_is_valid() {
        for directory in ["plans", "plans/service"] {
            let mut files = list(&Path::new(env!("CARGO_MANIFEST_DIR")).join(directory));
            files.retain(|path| path.is_file());
            assert!(!files.is_empty());
            for file in files {
                read(&file).unwrap();
            }
        }
    }

    #[test]
    fn every_generated_plan_is_valid() {
        for seed in 0..300 {
            parse(&Plan::generate(seed, true, &[]).to_json()).unwrap();
        }
    }

    #[test]
    fn a_byte_order_mark_is_ignored() {
        assert_eq!(parse(&format!("\u{feff}{PLAN}")).unwrap().steps.len(), 4);
    }

    #[test]
    fn each_mistake_is_named_with_its_place() {
        for (right, wrong, message) in [
            ("after_log", "after_logs", "step 1 (restart): unknown field `after_logs`"),
            ("sync_error", "sync_eror", "step 2 (io_errors): unknown field `faults.sync_eror`"),
            (r#""sync_error":1"#, r#""sync_error":30"#, "`faults.sync_error` must be a probability"),
            ("down_ms", "down", "step 1 (restart): missing field `down_ms`"),
            ("restart", "restrat", "saved_mempool"),
            ("test", "v7", r#"step 3 (reset): `and` is "v7""#),
            ("bob", "bbo", "must be one of alice, bob, carol"),
            (r#""victim":"v0""#, r#""victim":"v9""#, r#"`victim` is "v9", but must be one of v0, v1"#),
            ("v1", "v0", "used twice"),
            ("v1", "test", "reserved"),
            ("v1", "my node", "letters, digits and hyphens"),
            ("true", "false", "a validator named v0"),
        ] {
            let error = parse(&PLAN.replace(right, wrong)).unwrap_err().to_string();
            assert!(error.contains(message), "{wrong}: {error}");
        }
    }
}
