use super::*;
use quorate_types::Step;
use quorate_types::parameters::Parameters;

fn steps(fields: &str) -> Result<Vec<Step>, String> {
    let id = "ab".repeat(32);
    let text = format!("[\n{{\"account\": \"{id}\",\n\"type\": \"set_account_keys\",\n{fields}\n}}]");
    parse_list(&text.replace("KEY", &id), FileKind::STEPS).map_err(|error| error.to_string())
}

#[test]
fn errors_inside_tagged_objects_name_the_place_and_the_cause() {
    assert_eq!(
        steps(r#""keys": [{"key": "KEY", "weight": 1}], "threshold": 1, "actor": null"#).unwrap().len(),
        1
    );
    for (fields, expected) in [
        (r#""keys": [], "threshold": 1, "threshold": 2"#, "[0].threshold at line 4: duplicate field"),
        (r#""keys": [], "threshold": 1, "thr\u0065shold": 2"#, "[0].threshold at line 4: duplicate field"),
        (r#""keys": [{"weight": 1, "weight": 2}]"#, "[0].keys[0].weight at line 4: duplicate field"),
        (r#""keys": [["KEY", 1]], "threshold": 1"#, "[0].keys[0]: expected an object"),
        (r#""keys": [], "threshold": "1""#, "[0]: invalid type: string \"1\", expected a whole number"),
        (r#""keys": [{"key": "KEY", "weight": -1}], "threshold": 1"#, "[0]: invalid value: integer `-1`"),
        (r#""keys": [], "threshold": 1, "acter": "x""#, "[0].acter: there is no such field"),
        (r#""keys": []"#, "[0]: missing field `threshold`"),
        (r#""keys": [],"#, "[0] at line 5: invalid JSON at column 1: trailing comma"),
    ] {
        let error = steps(fields).unwrap_err();
        assert!(error.starts_with(expected), "{fields}: {error}");
    }
}

#[test]
fn an_unknown_tag_is_named() {
    let error = parse_list::<Step>(r#"[{"type": "TRANSFER"}]"#, FileKind::STEPS).unwrap_err().to_string();
    assert!(error.starts_with("[0]: unknown variant `TRANSFER`"), "{error}");
}

#[test]
fn a_file_of_another_shape_is_rejected() {
    for (text, expected) in [
        ("[false, 5]", "expected an object"),
        (" \n", "the file is empty"),
        ("{\"window\": 4", "line 1: the JSON ends too early"),
        ("// note\n{}", "line 1: invalid JSON at column 1: JSON has no comments"),
        ("```json\n{}\n```", "line 1: invalid JSON at column 1: this is a Markdown code fence"),
        ("{“window”: 4}", "line 1: invalid JSON at column 2: JSON needs straight double quotes"),
        (
            "{\"window\": 4.0}",
            "window at line 1: invalid type: floating point `4.0`, expected a whole number",
        ),
        ("{}\n{}", "line 2: invalid JSON"),
        ("{\"window\": 4,\n\"max_idle_ms\": \"6\"}", "max_idle_ms at line 2: invalid type: string"),
    ] {
        let error = parse::<Parameters>(text, FileKind::PARAMETERS).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{text}: {error}");
    }
}

#[test]
fn values_and_fields_are_limited() {
    assert_eq!(count_values(br#"{"a": [ ], "b": [{}, "[,\"{", null]}"#), 6);
    let zeros = |values: usize| format!("[{}0]", "0,".repeat(values - 2));
    for kind in [FileKind::APPROVAL, FileKind::PROOF] {
        assert!(parse_value(&zeros(kind.values_max), kind).is_ok());
        assert!(parse_value(&zeros(kind.values_max + 1), kind).unwrap_err().to_string().contains("values"));
    }
    let object =
        |fields: usize| (0..fields).map(|field| (field.to_string(), 0)).collect::<Value>().to_string();
    assert!(parse_value(&object(FIELDS_MAX), FileKind::APPROVAL).is_ok());
    assert!(
        parse_value(&object(FIELDS_MAX + 1), FileKind::APPROVAL).unwrap_err().to_string().contains("fields")
    );
    assert!(
        parse_value(&"[".repeat(10_000), FileKind::APPROVAL)
            .unwrap_err()
            .to_string()
            .contains("recursion limit")
    );
}

#[test]
fn an_error_quotes_little_and_escapes_control_characters() {
    let text = format!("{{\"\\u001b[2J{}\": 1}}", "é".repeat(50_000));
    let error = parse::<Parameters>(&text, FileKind::PARAMETERS).unwrap_err().to_string();
    assert!(error.len() < 1_500 && !error.contains('\x1b'), "{error}");
}

#[test]
fn a_secret_is_read_strictly_and_never_quoted() {
    #[derive(Debug, serde::Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Key {
        secret: String,
    }
    let read = |text: &str| parse_secret::<Key>(text, FileKind::KEY).map_err(|error| error.to_string());
    assert_eq!(read(r#" {"secret": "1234"}"#).unwrap().secret, "1234");
    for (text, expected) in [
        (r#"{"secret": "1234", "secret": "1234"}"#, "duplicate field `secret`"),
        (r#"{"secret": "1234"} 1234"#, "trailing characters"),
        (r#"["1234"]"#, "expected an object"),
        (r#""1234""#, "expected an object"),
        ("1234abcd", "expected an object"),
    ] {
        let error = read(text).unwrap_err();
        assert!(error.contains(expected) && !error.contains("1234"), "{text}: {error}");
    }
}
