"""The Python SDK's adapter for the conformance scenarios. With the argument `python_async`, `pay` uses `AsyncClient`."""

import asyncio
import itertools
import json
import logging
import ssl
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path

from quorate import Asset, AsyncClient, Client, Payment, PaymentRequest, Proof, QuorateError, RequestedPayment, Signer, TransactionFile
from quorate.errors import _KINDS

WORKERS = 16
printing = threading.Lock()


def reply(**fields):
    with printing:
        print(json.dumps(fields), flush=True)


def movements_of(committed):
    return [
        {
            "from": one.sender and one.sender.hex,
            "to": one.to and one.to.hex,
            "asset": one.asset,
            "units": str(one.units),
            "memo": one.memo,
            "reference": one.reference,
            "contract": one.contract,
        }
        for one in committed.movements
    ]


def receipt_of(receipt):
    return {
        "id": receipt.id,
        "height": receipt.height,
        "nonce": receipt.transaction["nonce"],
        "repeated": receipt.repeated,
        "movements": movements_of(receipt),
        "actions": [action["type"] for action in receipt.actions],
    }


def statement_of(whole):
    lines = [{"credit": line.credit, "units": str(line.amount.units), "memo": line.memo} for line in whole.movements]
    return {"opening": str(whole.opening.units), "closing": str(whole.closing.units), "verified": whole.verified, "lines": lines}


def error_of(error):
    return {
        "kind": next(name for name, kind in _KINDS.items() if isinstance(error, kind)),
        "message": str(error),
        "reason": error.reason,
        "retry_safe": error.retry_safe,
        "temporary": error.temporary,
        "transaction": error.transaction and error.transaction.hex(),
        "revert": error.revert and error.revert.name,
    }


def with_signers(payment):
    return {**payment, "co_signers": [Signer.from_file(key) for key in payment.get("co_signers", [])]}


class Operations:
    client = None

    def _account(self, key):
        return self.client.account(Signer.from_file(key))

    def _asset(self, asset):
        return self.client.asset(**asset) if asset else self.client.native

    def _collection(self, vault):
        return self.client.vault(vault["url"], token=vault["token"]).collection(vault["collection"])

    def connect(self, urls, ca_file=None, timeout_ms=60_000, request_timeout_ms=10_000, **options):
        if self.client:
            self.client.close()
        tls = ca_file and ssl.create_default_context(cafile=ca_file)
        self.settings = {"nodes": urls, "tls": tls, "timeout": timeout_ms / 1000, "request_timeout": request_timeout_ms / 1000, **options}
        self.client = Client(**self.settings)

    def amount(self, symbol, decimals, text):
        return str(Asset("ab" * 32, symbol, None, decimals)(text).units)

    def balance(self, address, asset=None, height=None):
        return str(self.client.balance(address, self._asset(asset), height=height).units)

    def account(self, **params):
        return self.client.api.account(**params)

    def transactions(self, sender):
        return [row["id"] for row in self.client.api.iter_transactions(sender=sender, order="asc", limit=1)]

    def transfer(self, key, to, amount, asset=None, **options):
        return receipt_of(self._account(key).transfer(to, self._asset(asset)(amount), **options))

    def send(self, key, payment):
        return receipt_of(self._account(key).send(**with_signers(payment)))

    def send_many(self, key, payments):
        results = self._account(key).send_many(Payment(**payment) for payment in payments)
        return [{"error": error_of(one)} if isinstance(one, QuorateError) else {"ok": receipt_of(one)} for one in results]

    def replace(self, key, nonce, payment):
        return receipt_of(self._account(key).replace(nonce, **with_signers(payment)))

    def cancel(self, key, **options):
        return receipt_of(self._account(key).cancel(**options))

    def status(self, transaction):
        return self.client.status(bytes.fromhex(transaction))["status"]

    def payment_status(self, key, idempotency_key):
        return self._account(key).payment_status(idempotency_key)["status"]

    def prepare(self, key, payment, file):
        self._account(key).prepare(**payment).save(file)

    def approve(self, key, file):
        approved = self.client.approve(TransactionFile.load(file), Signer.from_file(key))
        approved.save(file)
        return [account.weight for account in self.client.approvals(approved).accounts]

    def submit(self, file):
        return receipt_of(self.client.submit(TransactionFile.load(file)))

    def request(self, key, payer, payments, file):
        requested = [RequestedPayment(**{**one, "amount": self.client.native(one["amount"])}) for one in payments]
        self._account(key).request_payments(payer, requested, timedelta(hours=1)).save(file)

    def approve_request(self, key, file):
        approved = self.client.approve_request(PaymentRequest.load(file), Signer.from_file(key))
        approved.save(file)
        return self.client.review_request(approved).state

    def submit_request(self, file):
        return self.client.submit_request(PaymentRequest.load(file)).state

    def prove(self, method, params, file):
        self.client.proof(method, **params).save(file)

    def verify(self, file, genesis):
        return Proof.load(file).verify(genesis)

    def statement(self, address):
        return statement_of(self.client.statement(address))

    def statement_proofs(self, address, genesis):
        return [statement_of(proof.verify_statement(genesis)) for proof in self.client.statement_proofs(address)]

    def events(self, address, count, **options):
        events = itertools.islice(self.client.events(account=address, **options), count)
        return [{"id": event.id, "movements": movements_of(event)} for event in events]

    def first_event(self, key, address, payment):
        stream = self.client.events(account=address)
        self.send(key, payment)
        return next(stream).id

    def deploy(self, key, artifact, arguments):
        return self._account(key).deploy(Path(artifact), *arguments)[0].address

    def call(self, key, contract, artifact, function, arguments):
        opened = self.client.contract(contract, Path(artifact))
        return [log.name for log in opened.logs(self._account(key).call(opened, function, *arguments))]

    def read(self, contract, artifact, function, arguments):
        return str(self.client.contract(contract, Path(artifact)).read(function, *arguments))

    def variable(self, contract, artifact, name, keys):
        return str(self.client.contract(contract, Path(artifact)).variable(name, *keys).value)

    def call_service(self, key, text):
        return self._account(key).call_service(text).decode()

    def query_service(self, text):
        return self.client.query_service(text).decode()

    def private_write(self, vault, key, fields):
        return self._collection(vault).write(self._account(key), fields)[0]

    def private_search(self, vault, fields, name):
        return [record.text(name) for record in self._collection(vault).search(fields, current=True)]

    def private_disclose(self, vault, commitment, name, genesis):
        proof = self._collection(vault).disclose(commitment, [name])
        return proof.verify_disclosure(genesis, collection=vault["collection"]).records[0].text(name)

    def pay(self, key, to, references):
        def pay_once(reference):
            while True:
                try:
                    me.transfer(to, self.client.native(1), memo=reference, idempotency_key=reference)
                    return reply(paid=reference)
                except QuorateError as error:
                    if not (error.retry_safe and error.temporary):
                        raise

        me = self._account(key)
        with ThreadPoolExecutor(WORKERS) as threads:
            list(threads.map(pay_once, references))


class AsyncOperations(Operations):
    def pay(self, key, to, references):
        async def work(client, me, queue):
            for reference in queue:
                while True:
                    try:
                        await me.transfer(to, client.native(1), memo=reference, idempotency_key=reference)
                        reply(paid=reference)
                        break
                    except QuorateError as error:
                        if not (error.retry_safe and error.temporary):
                            raise

        async def pay_all():
            async with AsyncClient(**self.settings) as client:
                me, queue = client.account(Signer.from_file(key)), iter(references)
                await asyncio.gather(*(work(client, me, queue) for _ in range(WORKERS)))

        asyncio.run(pay_all())


def main():
    operations = AsyncOperations() if sys.argv[1] == "python_async" else Operations()
    warnings = []
    logging.getLogger("quorate").addFilter(lambda record: warnings.append(record.getMessage()))
    for line in sys.stdin:
        request = json.loads(line)
        warnings.clear()
        try:
            reply(ok=getattr(operations, request.pop("op"))(**request), warnings=warnings)
        except QuorateError as error:
            reply(error=error_of(error), warnings=warnings)


main()
