//! Keys in a PKCS#11 token, with SoftHSM.

use quorate_keys::{AccountKeyFile, KeySource, OpenKey, Pkcs11Key, SecretSource};
use std::path::Path;
use std::process::Command;
use std::{env, fs};

const MODULE: &str = "/usr/lib/softhsm/libsofthsm2.so";
const DIRECTORY_VARIABLE: &str = "QUORATE_TEST_SOFTHSM";

/// Runs the test `name` in a process of its own with a new token, because SoftHSM reads its settings from the environment.
fn with_token(name: &str, test: impl FnOnce(&Path)) {
    if let Some(directory) = env::var_os(DIRECTORY_VARIABLE) {
        run("softhsm2-util", "--init-token --free --label bank --pin 1234 --so-pin 5678");
        return test(Path::new(&directory));
    }
    assert!(Path::new(MODULE).exists(), "skipped: SoftHSM is not installed");
    let directory = tempfile::tempdir().unwrap();
    let tokens = directory.path().join("tokens");
    let settings = directory.path().join("softhsm.conf");
    fs::create_dir(&tokens).unwrap();
    fs::write(&settings, format!("directories.tokendir = {}\n", tokens.display())).unwrap();
    let mut child = Command::new(env::current_exe().unwrap());
    child.args(["--exact", &format!("softhsm::{name}"), "--include-ignored"]);
    child.env(DIRECTORY_VARIABLE, directory.path()).env("SOFTHSM2_CONF", settings);
    child.env_remove("QUORATE_PIN").env_remove("QUORATE_PIN_FILE").current_dir(directory.path());
    let printed = String::from_utf8(child.output().unwrap().stdout).unwrap();
    assert!(printed.contains(" 1 passed"), "{printed}");
}

fn run(program: &str, arguments: &str) {
    let output = Command::new(program).args(arguments.split(' ')).output().unwrap();
    assert!(output.status.success(), "{arguments}: {}", String::from_utf8_lossy(&output.stderr));
}

fn tool(pin: &str, arguments: &str) {
    run("pkcs11-tool", &format!("--module {MODULE} --token-label bank --login --pin {pin} {arguments}"));
}

fn location(label: &str) -> Pkcs11Key {
    Pkcs11Key::new(MODULE.to_owned(), "bank".to_owned(), label.to_owned())
}

/// Runs `work` while the token is absent.
fn without_token(directory: &Path, work: impl FnOnce()) {
    let token = fs::read_dir(directory.join("tokens")).unwrap().next().unwrap().unwrap().path();
    fs::rename(&token, directory.join("away")).unwrap();
    work();
    fs::rename(directory.join("away"), token).unwrap();
}

#[test]
#[ignore = "needs softhsm2, opensc and openssl"]
fn pairs_are_found_by_their_id_and_unusable_keys_are_refused() {
    with_token("pairs_are_found_by_their_id_and_unusable_keys_are_refused", |_| {
        run("openssl", "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem");
        run("openssl", "pkey -in key.pem -pubout -outform DER -out public.der");
        tool("1234", "--write-object key.pem --type privkey --usage-sign --id 01 --label private");
        tool("1234", "--write-object public.der --type pubkey --usage-sign --id 01 --label public");
        tool("1234", "--keypairgen --key-type EC:prime256v1 --id 02 --label strict --always-auth");
        tool("1234", "--keypairgen --key-type EC:edwards25519 --id 03 --label twin");
        tool("1234", "--keypairgen --key-type EC:edwards25519 --id 04 --label twin");
        let pin = SecretSource::from("1234");
        let expected = quorate_keys::key_name(&fs::read("public.der").unwrap(), None).unwrap();
        assert_eq!(location("private").public_key(&pin), Ok(expected));
        for (label, cause) in
            [("strict", "CKA_ALWAYS_AUTHENTICATE"), ("twin", "--key-id"), ("none", "no suitable")]
        {
            let error = location(label).public_key(&pin).unwrap_err().0;
            assert!(error.contains(cause), "{error}");
        }
        let twins = ["03", "04"].map(|id| {
            let mut by_id = location("");
            by_id.id = Some(id.to_owned());
            by_id.public_key(&pin).unwrap()
        });
        assert_ne!(twins[0], twins[1]);
        let error = location("private").public_key(&SecretSource::Unattended).unwrap_err().0;
        assert!(error.contains("QUORATE_PIN_FILE"), "{error}");
    });
}

#[test]
#[ignore = "needs softhsm2"]
fn several_keys_outlive_an_absent_token_and_only_the_named_one_is_destroyed() {
    with_token("several_keys_outlive_an_absent_token_and_only_the_named_one_is_destroyed", |directory| {
        let pin = SecretSource::from("1234");
        let [first, second] = ["first", "second"].map(|label| location(label).generate(&pin).unwrap());
        assert!(location("first").generate(&pin).unwrap_err().0.contains("already has"));
        without_token(directory, || {
            assert!(first.sign(b"vote").unwrap_err().0.contains("no token with this label"));
            assert!(location("first").destroy(first.public(), &pin).is_err());
        });
        for key in [&second, &first, &second] {
            key.sign(b"vote").unwrap();
        }

        let impostor = AccountKeyFile::new(second.public(), KeySource::Pkcs11(location("first")));
        let impostor = OpenKey::from_file(impostor, &pin, &pin).unwrap();
        assert!(impostor.sign(b"vote").unwrap_err().0.contains("did not return an Ed25519 signature"));
        assert!(location("first").destroy(second.public(), &pin).unwrap_err().0.contains("not destroyed"));
        first.sign(b"vote").unwrap();
        for _ in 0..2 {
            location("first").destroy(first.public(), &pin).unwrap();
        }
        assert!(first.sign(b"vote").is_err());
        second.sign(b"vote").unwrap();
    });
}

#[test]
#[ignore = "needs softhsm2"]
fn tokens_with_one_label_get_no_pin_until_a_serial_number_selects_one() {
    with_token("tokens_with_one_label_get_no_pin_until_a_serial_number_selects_one", |_| {
        run("softhsm2-util", "--init-token --free --label bank --pin 1234 --so-pin 5678");
        // Asking for the PIN would fail with another message.
        let error = location("votes").public_key(&SecretSource::Unattended).unwrap_err().0;
        let (_, serials) = error.split_once("In place of the label, use ").expect(&error);
        let generate = |serial: &str| {
            let location = Pkcs11Key::new(MODULE.to_owned(), serial.to_owned(), "votes".to_owned());
            location.generate(&SecretSource::from("1234")).unwrap().public()
        };
        let (first, second) = serials.split_once(" or ").unwrap();
        assert_ne!(generate(first), generate(second));
    });
}

#[test]
#[ignore = "needs softhsm2 and opensc"]
fn a_rejected_pin_is_never_tried_again_but_a_corrected_file_is() {
    with_token("a_rejected_pin_is_never_tried_again_but_a_corrected_file_is", |directory| {
        let mut own_pin = location("votes");
        own_pin.pin_file = Some("pin".to_owned());
        fs::write("pin", "").unwrap();
        assert!(
            own_pin.generate(&SecretSource::Unattended).is_err_and(|error| error.0.contains("PIN is empty"))
        );
        fs::write("pin", "1234\n").unwrap();
        let key = own_pin.generate(&SecretSource::from("of another token")).unwrap();
        without_token(directory, || assert!(key.sign(b"vote").is_err()));

        tool("1234", "--change-pin --new-pin 9999");
        assert!(key.sign(b"vote").unwrap_err().0.contains("PIN is wrong"));
        // A second attempt would now succeed.
        tool("9999", "--change-pin --new-pin 1234");
        assert!(key.sign(b"vote").unwrap_err().0.contains("PIN is wrong"));
        tool("1234", "--change-pin --new-pin 4321");
        fs::write("pin", "4321\n").unwrap();
        key.sign(b"vote").unwrap();
    });
}
