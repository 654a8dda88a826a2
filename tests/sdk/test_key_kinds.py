"""secp256k1 keys, P-256 keys, wallets and passkeys, in the command line, the API and the SDKs."""

import base64
import hashlib
import json
import shutil

import pytest
from quorate import Assertion, CallbackSigner, Signer, TransactionFile, encoding, errors, steps

from browser import browser_with_passkeys
from key_files import CURVES, openssl_key, pay_from_everywhere
from network import TYPESCRIPT, link_package, needs, run


def key_file(devnet, path, kind):
    devnet.cli("keys", "account", "--kind", kind, "--out", path)
    return Signer.from_file(path)


def assertion_by(pem, challenge):
    """Signs as an authenticator does, with a key of OpenSSL."""
    client_data = b'{"type":"webauthn.get","challenge":"%s"}' % base64.urlsafe_b64encode(challenge).rstrip(b"=")
    authenticator_data = bytes([5] * 37)
    (signed := pem.with_suffix(".signed")).write_bytes(authenticator_data + hashlib.sha256(client_data).digest())
    signature = run("openssl", "dgst", "-sha256", "-hex", "-sign", pem, signed).stdout.split()[-1]
    return Assertion(bytes.fromhex(signature), authenticator_data, client_data)


@pytest.mark.parametrize("kind", CURVES)
def test_every_openssl_format_gives_the_same_key_which_signs_everywhere(devnet, node_project, tmp_path, kind):
    pem, public = openssl_key(tmp_path, kind)
    name = json.loads(devnet.cli("keys", "name", "--public-file", public, "--json").stdout)["address"]
    for index, conversion in enumerate(["ec -outform DER", "ec -conv_form compressed", "pkey", "pkcs8 -topk8 -nocrypt -outform DER"]):
        run("openssl", *conversion.split(), "-in", pem, "-out", converted := tmp_path / "converted")
        assert json.loads(devnet.cli("keys", "import", converted, "--out", tmp_path / f"{index}.json", "--json").stdout)["address"] == name
    assert (Signer.from_pkcs8(pem.read_text()).public_key, Signer.from_file(tmp_path / "0.json").kind) == (name, kind)
    devnet.cli("keys", "import", pem, "--out", path := tmp_path / "key.json", "--encrypt", QUORATE_PASSPHRASE="a")
    pay_from_everywhere(devnet, node_project, path, QUORATE_PASSPHRASE="a")


@pytest.mark.parametrize(("kind", "encoder"), [("secp256k1", "base64"), ("p256", "cat")])
def test_a_command_that_prints_der_signs_everywhere(devnet, node_project, tmp_path, kind, encoder):
    pem, public = openssl_key(tmp_path, kind)
    external = ["keys", "external", "--public-file", public, "--out", path := tmp_path / "key.json", "--", "sh", "-c"]
    wrong = devnet.cli(*external, f'openssl dgst -sha256 -sign "$0" | {encoder}', pem, check=False)
    assert "without hashing it again" in wrong.stderr
    assert not path.exists()
    devnet.cli(*external, f'openssl pkeyutl -sign -inkey "$0" | {encoder}', pem)
    pay_from_everywhere(devnet, node_project, path)


def test_a_multisig_account_collects_one_signature_of_each_kind(devnet, client, tmp_path):
    owner, hsm, wallet = (key_file(devnet, tmp_path / f"{kind}.json", kind) for kind in ("ed25519", "p256", "secp256k1"))
    pem, public = openssl_key(tmp_path, "p256")
    passkey = json.loads(devnet.cli("keys", "name", "--passkey", "--public-file", public, "--json").stdout)["address"]
    devnet.fund(owner)
    keys = [f"--with={key}" for key in (owner.public_key, hsm.public_key, wallet.address.evm, passkey)]
    devnet.cli("tx", "set-keys", "--key", tmp_path / "ed25519.json", *keys, "--threshold", 4, "--wait")

    devnet.cli("tx", "transfer", "--account", owner.address, "--to", devnet.other.address, "--amount", 7, "--out", path := tmp_path / "pay.tx")
    assert "nobody has signed" in devnet.cli("tx", "submit", path, check=False).stderr
    devnet.cli("tx", "sign", path, "--key", tmp_path / "p256.json")
    TransactionFile.load(path).sign(owner).save(path)
    message = json.loads(devnet.cli("tx", "message", path, "--json").stdout)
    attach = ["tx", "attach", path, "--signature", wallet.sign(bytes.fromhex(message["signing_bytes"])).hex()]
    assert "--signer" in devnet.cli(*attach, check=False).stderr
    devnet.cli(*attach, "--signer", wallet.address.evm)
    assert devnet.cli("tx", "submit", path, "--wait", check=False).returncode != 0

    made = assertion_by(pem, bytes.fromhex(message["p256_digest"]))
    assert len(TransactionFile.load(path).attach(passkey, made).content["signers"]) == 4
    parts = {"signature": made, "authenticatorData": made.authenticator_data, "clientDataJSON": made.client_data}
    response = {name: base64.urlsafe_b64encode(part).decode().rstrip("=") for name, part in parts.items()}
    (assertion := tmp_path / "assertion.json").write_text(json.dumps({"response": response}))
    devnet.cli("tx", "attach", path, "--signer", passkey, "--assertion", assertion)
    devnet.cli("tx", "submit", path, "--wait")
    assert client.submit(TransactionFile.load(path)).movements[0].units == 7


def test_the_api_assembles_each_kind_and_a_node_rejects_a_p256_signature_as_a_passkeys(devnet, client, tmp_path):
    pem, public = openssl_key(tmp_path, "p256")
    plain = devnet.fund(Signer.from_pkcs8(pem.read_text()))
    with pytest.raises(errors.SignerFailed, match="test signature"):
        CallbackSigner(public.read_text(), lambda _: assertion_by(pem, bytes(32)), kind="passkey")
    passkey = CallbackSigner(public.read_text(), lambda challenge: assertion_by(pem, challenge), kind="passkey")
    client.account(devnet.admin).transfer(passkey, client.native(100))
    client.account(passkey).transfer(devnet.other, client.native(1))
    for signer in (plain, devnet.fund(Signer.generate("secp256k1"))):
        signed = devnet.signed(signer, 0, [steps.transfer(devnet.other, client.native(1))])
        assert "error" not in devnet.rest("/v1/transactions/check", {"tx": signed["tx"]})

    # The key signs a payment as an assertion would, which a chosen memo could achieve. Only the key's name prevents theft.
    prepared = client.api.prepare_tx(plain, [steps.transfer(devnet.other, client.native(1000))])
    made = assertion_by(pem, bytes.fromhex(prepared["p256_digest"]))
    signature = {"signature": made.hex(), "authenticator_data": made.authenticator_data.hex(), "client_data": made.client_data.hex()}
    with pytest.raises(errors.InvalidInput, match="is not a passkey"):
        client.api.assemble_tx(prepared["body"], [{"key": plain.public_key, **signature}])
    forged = client.api.assemble_tx(prepared["body"], [{"key": passkey.public_key, **signature}])
    assert forged == encoding.assemble(prepared["body"], {passkey.public_key: made}, chain_id=client.chain_id())
    rejection = devnet.rest("/", {"jsonrpc": "2.0", "id": 1, "method": "broadcast_tx_commit", "params": {"tx": forged["tx"]}})
    assert json.loads(rejection)["error"]["data"]["reason"] == "unauthorised"
    assert client.balance(plain, client.native).units == 1000


def test_the_typescript_signers_pay(devnet, node_project):
    link_package(node_project, "ethers", "6.15.0")
    program = shutil.copy(TYPESCRIPT / "test/key-kinds.js", node_project)
    assert "4 signers paid" in run("node", program, devnet.directory, devnet.urls[0], env=devnet.environment()).stdout


PASSKEY_PAYMENT = """
const [url, genesis, funder, done] = arguments;
(async () => {
  const { Client, PasskeySigner, Signer } = await import("/node_modules/quorate/dist/index.js");
  const q = new Client(url, { genesis });
  const bank = q.account(Signer.fromJson(funder));
  const stored = JSON.stringify((await PasskeySigner.create({ name: "Treasury" })).passkey);
  const me = q.account(new PasskeySigner(JSON.parse(stored)));
  await bank.transfer(me, q.native.amount("100"));
  for (let payment = 0; payment < 4; payment++) await me.transfer(bank, q.native.amount("5"));
  return { name: me.address.hex, left: (await me.balance(q.native)).decimal };
})().then(done, (error) => done(String(error)));
"""
PASSKEY_ASSERTION = """
const [challenge, done] = arguments;
const publicKey = PublicKeyCredential.parseRequestOptionsFromJSON({ challenge, userVerification: "required" });
navigator.credentials.get({ publicKey }).then((credential) => done(JSON.stringify(credential)), (error) => done(String(error)));
"""


def test_chromiums_virtual_authenticator_signs_payments(devnet, node_project, tmp_path):
    needs("chromium", "chromedriver")
    with browser_with_passkeys(node_project, tmp_path / "profile") as execute:
        paid = execute(PASSKEY_PAYMENT, devnet.urls[0], devnet.genesis.read_text(), devnet.keys[0].read_text())
        assert isinstance(paid, dict) and paid["left"] == "80", paid
        devnet.cli("tx", "transfer", "--account", paid["name"], "--to", devnet.other.address, "--amount", 3, "--out", path := tmp_path / "pay.tx")
        challenge = json.loads(devnet.cli("tx", "message", path, "--json").stdout)["passkey_challenge"]
        (assertion := tmp_path / "assertion.json").write_text(execute(PASSKEY_ASSERTION, challenge))
    devnet.cli("tx", "attach", path, "--assertion", assertion)
    assert "success" in devnet.cli("tx", "submit", path, "--wait").stdout
