//! Reads and writes the JSON form of an ABI's items.

use super::item::{Item, ItemKind};
use super::types::{Param, TYPE_DEPTH_MAX, Type, checked_name, too_deep};
use crate::error::{AbiError, quoted};
use serde_json::{Value, json};

pub(super) const MUTABILITIES: [&str; 4] = ["pure", "view", "nonpayable", "payable"];

pub(super) fn read(json: &Value) -> Result<Item, AbiError> {
    // Early compilers omitted the type of a function.
    let keyword = json.get("type").map_or(Some("function"), Value::as_str).unwrap_or_default();
    let kind = ItemKind::named(keyword)
        .ok_or_else(|| AbiError::new(format!("{} is not a kind of ABI item", quoted(keyword))))?;
    if kind.has_name() && json.get("inputs").is_none() {
        return Err(AbiError::new("the field `inputs` is missing"));
    }
    let mut item = Item::new(kind, json["name"].as_str().unwrap_or_default(), params(&json["inputs"], 0)?)?;
    item.outputs = params(&json["outputs"], 0)?;
    item.anonymous = json["anonymous"] == true;
    let early =
        [("constant", "view"), ("payable", "payable")].into_iter().find(|(flag, _)| json[flag] == true);
    let mutability = json["stateMutability"].as_str().filter(|word| MUTABILITIES.contains(word));
    item.mutability = mutability.or(early.map(|(_, word)| word)).unwrap_or_default().to_owned();
    Ok(item)
}

/// Checks whether an item has the field `internalType`, which only the compiler writes.
pub(super) fn is_from_solc(json: &Value) -> bool {
    ["inputs", "outputs"].iter().any(|field| json[field][0]["internalType"].is_string())
}

fn params(json: &Value, depth: usize) -> Result<Vec<Param>, AbiError> {
    match json {
        _ if depth > TYPE_DEPTH_MAX => Err(too_deep()),
        Value::Null => Ok(Vec::new()),
        Value::Array(all) => all.iter().map(|json| param(json, depth)).collect(),
        _ => Err(AbiError::new("the parameters are not a list")),
    }
}

fn param(json: &Value, depth: usize) -> Result<Param, AbiError> {
    let text = json["type"].as_str().ok_or_else(|| AbiError::new("a parameter has no `type`"))?;
    let (name, suffixes) = text.split_at(text.find('[').unwrap_or(text.len()));
    let base = if name == "tuple" {
        Type::tuple(params(&json["components"], depth + 1)?)
    } else {
        Type::named(name)
    };
    let name = checked_name(json["name"].as_str().unwrap_or_default())?;
    Ok(Param { name, kind: base?.with_suffixes(suffixes)?, indexed: json["indexed"] == true })
}

pub(super) fn write(item: &Item) -> Value {
    let mut json = json!({ "type": item.kind.keyword() });
    let is_event = item.kind == ItemKind::Event;
    if item.kind.has_name() {
        json["name"] = json!(item.name);
    }
    if !matches!(item.kind, ItemKind::Fallback | ItemKind::Receive) {
        json["inputs"] = write_params(&item.inputs, is_event);
    }
    if item.kind == ItemKind::Function {
        json["outputs"] = write_params(&item.outputs, false);
    }
    if is_event {
        json["anonymous"] = json!(item.anonymous);
    }
    if !item.mutability.is_empty() {
        json["stateMutability"] = json!(item.mutability);
    }
    json
}

fn write_params(params: &[Param], is_event: bool) -> Value {
    let one = |param: &Param| {
        let mut json = json!({ "name": param.name });
        let mut base = &param.kind;
        while let Type::Array(element, _) = base {
            base = element;
        }
        let mut text = param.kind.to_string();
        if let Type::Tuple(fields) = base {
            text.replace_range(..base.to_string().len(), "tuple");
            json["components"] = write_params(fields, false);
        }
        json["type"] = json!(text);
        if is_event {
            json["indexed"] = json!(param.indexed);
        }
        json
    };
    params.iter().map(one).collect()
}
