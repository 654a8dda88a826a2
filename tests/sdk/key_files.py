"""Helpers for the tests of keys."""

import json
import shutil

import pytest
from quorate import Signer

from network import EXAMPLES, TYPESCRIPT, needs, run

#: OpenSSL's name for the curve of each kind of ECDSA key.
CURVES = {"secp256k1": "secp256k1", "p256": "prime256v1"}


def openssl_key(directory, kind):
    """Creates an ECDSA key, and returns the paths of its SEC1 file and of its public key."""
    needs("openssl")
    run("openssl", "ecparam", "-genkey", "-name", CURVES[kind], "-out", pem := directory / "key.pem")
    run("openssl", "pkey", "-in", pem, "-pubout", "-out", public := directory / "public.pem")
    return pem, public


def pay_from_everywhere(devnet, node_project, path, **variables):
    """Funds the account of a key file, and pays from it with the command line, Python, Node.js and Rust."""
    address = json.loads(devnet.cli("keys", "address", path, "--json").stdout)["bech32m"]
    with devnet.client() as client:
        client.account(devnet.admin).transfer(address, client.native(100))
        with pytest.MonkeyPatch.context() as patch:
            for name, value in variables.items():
                patch.setenv(name, value)
            client.account(Signer.from_file(path)).transfer(devnet.other, client.native(1))
        for _ in range(2):
            devnet.cli("tx", "transfer", "--key", path, "--to", devnet.other.address, "--amount", 2, "--wait", **variables)
        worker = shutil.copy(TYPESCRIPT / "test/pay.js", node_project)
        run("node", worker, devnet.genesis, path, devnet.other.address, devnet.urls[0], input="1\n", env=devnet.environment(**variables))
        run(EXAMPLES / "pay_many", devnet.genesis, path, devnet.other.address, devnet.urls[0], input="2\n", env=devnet.environment(**variables))
        height = devnet.rest("/v1/status")["height"]
        assert client.api.account(address, min_height=height)["balances"][0]["amount"] == "93"
