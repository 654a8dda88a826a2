"""Encrypted keys, imported keys, HSMs and external commands, in the command line and in the SDKs."""

import errno
import json
import re
import sys

import pytest
from quorate import CallbackSigner, Signer, errors

from key_files import CURVES, pay_from_everywhere
from network import link_package, needs, run

SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so"


def test_an_imported_and_encrypted_key_signs_everywhere(devnet, node_project, tmp_path):
    needs("openssl")
    run("openssl", "genpkey", "-algorithm", "ed25519", "-out", pem := tmp_path / "key.pem")
    (secret := tmp_path / "secret").write_text("Grüße \r\n", newline="")
    devnet.cli("keys", "import", pem, "--out", path := tmp_path / "key.json", "--encrypt", "--passphrase-file", secret)
    assert Signer.from_pkcs8(pem.read_text()).public_key == json.loads(path.read_text())["public"]
    assert "secret" not in json.loads(path.read_text())
    pay_from_everywhere(devnet, node_project, path, QUORATE_PASSPHRASE_FILE=str(secret))

    command = ["tx", "skip-nonce", "--key", path]
    assert "passphrase is wrong" in devnet.cli(*command, check=False, QUORATE_PASSPHRASE="Grüße").stderr
    assert "QUORATE_PASSPHRASE" in devnet.cli(*command, check=False).stderr
    with pytest.raises(errors.SignerFailed, match="passphrase is wrong"):
        Signer.from_file(path, passphrase="Grüße")
    Signer.generate().save(own := tmp_path / "own.json", passphrase="a")
    decrypt = ["keys", "import", own, "--out", tmp_path / "plain.json"]
    assert "--decrypt" in devnet.cli(*decrypt, check=False, QUORATE_PASSPHRASE="a").stderr
    devnet.cli(*decrypt, "--decrypt", QUORATE_PASSPHRASE="a")
    assert "already exists" in devnet.cli("keys", "import", pem, "--out", own, check=False).stderr


def test_a_key_file_that_cannot_be_written_is_removed(node_project, tmp_path, monkeypatch):
    path = tmp_path / "key.json"
    (script := node_project / "full-disk.js").write_text("""
        import fs from "node:fs";
        import { Signer } from "quorate";
        fs.fsyncSync = () => { throw new Error("no space"); };
        try { Signer.generate().save(process.argv[2]); } catch (error) { console.log(error.message); }
    """)
    assert "no space" in run("node", script, path).stdout

    def fail(_):
        raise OSError(errno.ENOSPC, "no space")

    monkeypatch.setattr("os.fsync", fail)
    with pytest.raises(errors.InvalidInput, match="no space"):
        Signer.generate().save(path)
    assert not path.exists()


def test_an_external_command_signs_everywhere(devnet, node_project, tmp_path):
    needs("openssl")
    run("openssl", "genpkey", "-algorithm", "ed25519", "-out", pem := tmp_path / "key.pem")
    script = '[ -z "$QUORATE_PASSPHRASE" ] && cat > "$0.$$" && openssl pkeyutl -sign -rawin -inkey "$0" -in "$0.$$"'
    external = ["--out", path := tmp_path / "key.json", "--", "sh", "-c", script, pem]
    wrong = devnet.cli("keys", "external", "--public", devnet.other.public_key, *external, check=False)
    assert "did not return an Ed25519 signature" in wrong.stderr
    devnet.cli("keys", "external", "--public", Signer.from_pkcs8(pem.read_bytes()).public_key, *external)
    pay_from_everywhere(devnet, node_project, path, QUORATE_PASSPHRASE="of another key")


def test_a_callback_that_signs_with_another_key_gets_no_address():
    with pytest.raises(errors.SignerFailed, match="test signature"):
        CallbackSigner(Signer.generate().public_key, Signer.generate().sign)


def test_a_key_that_cannot_leave_softhsm_signs_everywhere(devnet, node_project, tmp_path, monkeypatch):
    needs("softhsm2-util", "pkcs11-tool", "make", "g++")
    (configuration := tmp_path / "softhsm.conf").write_text(f"directories.tokendir = {tmp_path}\n")
    monkeypatch.setenv("SOFTHSM2_CONF", str(configuration))
    run("softhsm2-util", "--init-token", "--free", "--label", "bank", "--pin", "1234", "--so-pin", "5678")
    tool = ["pkcs11-tool", "--module", SOFTHSM, "--token-label", "bank", "--login", "--pin", "1234"]
    assert "never extractable" in run(*tool, "--keypairgen", "--key-type", "EC:edwards25519", "--label", "treasury").stdout
    for index, (kind, curve) in enumerate(CURVES.items()):
        assert "never extractable" in run(*tool, "--keypairgen", "--key-type", f"EC:{curve}", "--label", kind, "--id", f"0{index}").stdout
    link = ["keys", "pkcs11", "--module", SOFTHSM, "--token-label", "bank", "--key-label", "treasury", "--out", path := tmp_path / "hsm.json"]
    assert "PIN is wrong" in devnet.cli(*link, check=False, QUORATE_PIN="0000").stderr
    devnet.cli(*link, QUORATE_PIN="1234")
    link_package(node_project, "pkcs11js", "2.1.7")
    # This fails unless the SDK's range for the peer dependency includes that version.
    run("npm", "ls", "pkcs11js", cwd=node_project)
    pay_from_everywhere(devnet, node_project, path, QUORATE_PIN="1234")
    for kind in CURVES:
        link = ["keys", "pkcs11", "--module", SOFTHSM, "--token-label", "bank", "--key-label", kind, "--out", path := tmp_path / f"{kind}.json"]
        assert json.loads(devnet.cli(*link, "--json", QUORATE_PIN="1234").stdout)["kind"] == kind
        pay_from_everywhere(devnet, node_project, path, QUORATE_PIN="1234")
    run(*tool, "--keypairgen", "--key-type", "EC:edwards25519", "--id", "a1b2")
    (pin := tmp_path / "pin").write_text("1234\n")
    link = ["keys", "pkcs11", "--module", SOFTHSM, "--token-label", "bank", "--key-id", "a1b2", "--out", path := tmp_path / "by-id.json"]
    devnet.cli(*link, "--pin-file", pin, "--record-pin-file")
    pay_from_everywhere(devnet, node_project, path)


def test_a_serial_number_selects_one_of_two_tokens_with_one_label(devnet, node_project, tmp_path):
    needs("softhsm2-util", "make", "g++")
    (configuration := tmp_path / "softhsm.conf").write_text(f"directories.tokendir = {tmp_path}\n")
    # SoftHSM reads its settings once in each process, so the SDKs run in processes of their own.
    variables = {"SOFTHSM2_CONF": str(configuration), "QUORATE_PIN": "1234"}
    env = devnet.environment(**variables)
    create = ["softhsm2-util", "--init-token", "--free", "--label", "bank", "--pin", "1234", "--so-pin", "5678"]
    run(*create, env=env)
    link = ["keys", "pkcs11", "--module", SOFTHSM, "--token-label", "bank", "--key-label", "a", "--generate"]
    devnet.cli(*link, "--out", path := tmp_path / "key.json", **variables)
    run(*create, env=env)
    link_package(node_project, "pkcs11js", "2.1.7")
    (script := node_project / "open-key.js").write_text('import { Signer } from "quorate"; await Signer.fromFile(process.argv[2]);')
    programs = [["node", script, path], [sys.executable, "-c", "import quorate, sys; quorate.Signer.from_file(sys.argv[1])", path]]
    for program in programs:
        refusal = run(*program, env=env, check=False).stderr
        assert "several tokens have this label" in refusal
    key, opened = json.loads(path.read_text()), []
    for serial in set(re.findall("serial=[0-9a-f]{16}", refusal)):
        path.write_text(json.dumps(key | {"pkcs11": key["pkcs11"] | {"token": serial}}))
        opened.append([run(*program, env=env, check=False).returncode == 0 for program in programs])
    assert sorted(opened) == [[False, False], [True, True]]
