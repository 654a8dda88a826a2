"""The command line behind the interface of an adapter, for the scenarios of the guards."""

import json
import os

from adapters import SdkError
from network import PROGRAM, run

#: The words by which the command line's messages show the reasons of the SDKs.
REASONS = {
    "--allow-unchecked-payees": "unchecked_payee",
    "--allow-weaker-keys": "weaker_keys",
    "--allow-stale": "stale",
    "QUORATE_CONSENT": "consent_refused",
}


def text_of(value):
    return str(getattr(value, "address", value))


class CommandLine:
    """Has the operations `transfer`, `send`, `submit`, `balance`, `statement` and `payment_status`.

    Its errors have only a message and a reason.
    """

    def __init__(self, directory):
        self.directory = directory

    def use(self, devnet, *urls, consent="", **risks):
        self.variables = {"QUORATE_RPC": (urls or devnet.urls)[0], "QUORATE_GENESIS": str(devnet.genesis), "QUORATE_CONSENT": consent}
        self.options = ["--" + name.replace("_", "-") for name in risks]

    def _run(self, *arguments):
        done = run(PROGRAM, *map(text_of, arguments), *self.options, "--json", check=False, env={**os.environ, **self.variables})
        if done.returncode:
            message = json.loads(done.stderr)["error"]["message"]
            raise SdkError({"message": message, "reason": next((REASONS[words] for words in REASONS if words in message), None)})
        return json.loads(done.stdout)

    def transfer(self, key, to, amount, asset=None, idempotency_key=None):
        options = ["--idempotency-key", idempotency_key] if idempotency_key else []
        if asset:
            assets = self._run("query", "assets", "--symbol", asset["symbol"])["items"]
            options += ["--asset", next(one["id"] for one in assets if one["issuer"] == asset["issuer"].address.hex)]
        return self._run("tx", "transfer", "--key", key, "--to", to, "--amount", amount, *options)

    def send(self, key, payment):
        (file := self.directory / "steps.json").write_text(json.dumps(payment["steps"], default=text_of))
        keys = [word for signer in [key, *payment.get("co_signers", [])] for word in ("--key", signer)]
        return self._run("tx", "steps", file, *keys)

    def submit(self, file):
        return self._run("tx", "submit", file)

    def statement(self, address):
        return self._run("statement", address)

    def balance(self, address):
        return self._run("query", "account", address)["balances"][0]["amount"]

    def payment_status(self, key, idempotency_key):
        account = json.loads(key.read_text())["public"]
        return self._run("tx", "status", "--account", account, "--idempotency-key", idempotency_key)["status"]
