//! Tests of CSV files that are not UTF-8.

use super::*;

/// Saves a text in which `@` stands for an address, and reads it with or without naming its encoding.
fn read_saved_as(label: &str, text: &str, is_named: bool) -> PaymentFile {
    let text = text.replace('@', &PAYEE.bech32m());
    let (bytes, ..) = encoding_rs::Encoding::for_label(label.as_bytes()).unwrap().encode(&text);
    read_bytes(&bytes, &Options { encoding: is_named.then(|| label.parse().unwrap()), ..paying("EUR") })
}

#[test]
fn invalid_bytes_that_matter_get_the_row_and_the_option() {
    let mut files = [
        (2, "to;amount;reference\n@;5;März-A\n"),
        (3, "to;amount;reference;memo\n@;5;A;\n@;5;B;Grüße\n"),
        (2, "to;amount;reference\n@;1\u{a0}250,00 €;A\n"),
        (1, "Bénéficiaire;Montant;Référence\n@;5;A\n"),
        (1, "Empfänger;Betrag;Referenz\n@;5;A\n"),
        (1, "to;Amount in £;reference\n@;5;A\n"),
        (2, "to;amount;reference;status\n@;5;A;geprüft\n"),
    ]
    .map(|(row, text)| (row, text.to_owned()))
    .to_vec();
    for name in
        ["Libellé", "Währung", "Begünstigter", "Approuvé", "Situação", "Ausführungsdatum", "Date d'exécution"]
    {
        files.push((1, format!("to;amount;reference;{name}\n@;5;A;x\n")));
    }
    for title in [
        "Payroll in £",
        "Montants en\u{a0}€",
        "Montants en\u{a0}€\u{a0}:",
        "Amounts in T€",
        "Prélèvement",
        "Pay date: 1 août 2027",
        "Zahltag 31. März",
    ] {
        files.push((1, format!("{title}\nto;amount;reference\n@;5;A\n")));
    }
    for note in ["ANNULÉ", "rejetée", "bloqué", "déjà payé", "réglé", "ausgeführt", "débit", "£5"]
    {
        files.push((2, format!("to;amount;reference;note\n@;5;A;{note}\n")));
    }
    for (row, text) in files {
        for label in ["windows-1252", "macintosh"] {
            let unnamed = problems(&read_saved_as(label, &text, false));
            assert!(
                unnamed.starts_with(&format!("row {row}: ")) && unnamed.contains("--encoding"),
                "{text}: {unnamed}"
            );
            let named = read_saved_as(label, &text, true);
            let clean = read(&text, &paying("EUR"));
            assert_eq!((problems(&named), found(&named)), (problems(&clean), found(&clean)), "{text}");
        }
    }
}

#[test]
fn a_mark_or_a_reference_in_another_script_needs_the_encoding() {
    for (label, text) in [
        ("windows-1251", "to;amount;reference;Paid\n@;5;A;оплачено\n"),
        // The bytes of this reference are valid UTF-8 too.
        ("gbk", "to;amount;reference;name\n@;5;支票-12;王建国\n"),
    ] {
        let unnamed = problems(&read_saved_as(label, text, false));
        assert!(unnamed.starts_with("row 2: ") && unnamed.contains("--encoding"), "{text}: {unnamed}");
    }
}

#[test]
fn invalid_bytes_in_names_and_notes_are_harmless() {
    for (label, text) in [
        (
            "windows-1252",
            "Löhne Januar\nto;amount;reference;Name;Straße\n@;5;A;René Müller Süß;Königsallee\n",
        ),
        ("windows-1251", "Зарплата\nto;amount;reference;name\n@;5;A;Иванов\n"),
    ] {
        let file = read_saved_as(label, text, false);
        assert_eq!(
            (problems(&file), found(&file)),
            (String::new(), vec![(3, "A".into(), 500, String::new())])
        );
    }
    let bytes = [b"to;amount;reference;note\n", PAYEE.bech32m().as_bytes(), b";5;A;annul\xe9\n"].concat();
    let options = Options { ignored_columns: vec!["note".into()], ..paying("EUR") };
    assert_eq!(problems(&read_bytes(&bytes, &options)), "");
}

#[test]
fn a_wrong_or_missing_encoding_is_reported() {
    let text = format!("to;amount;reference\n{};5;März-A\n", PAYEE.bech32m());
    let named = |label: &str| Options { encoding: Some(label.parse().unwrap()), ..paying("EUR") };
    assert!(problems(&read_bytes(text.as_bytes(), &named("latin1"))).contains("wrong encoding"));
    let marked = format!("\u{feff}{text}");
    assert_eq!(found(&read_bytes(marked.as_bytes(), &named("latin1")))[0].1, "März-A");
    let utf16: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert!(problems(&read_bytes(&utf16, &paying("EUR"))).contains("--encoding utf-16le"));
    assert_eq!(found(&read_bytes(&utf16, &named("utf-16le")))[0].1, "März-A");
}
