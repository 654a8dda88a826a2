"""Submits a transfer through a client of openapi-python-client. The arguments are URL, seed, sender and receiver."""

import sys

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from generated_client import Client, models
from generated_client.api.read import account, assemble_tx, prepare_tx, tx_status
from generated_client.api.submit import broadcast_tx_commit

url, seed, sender, receiver = sys.argv[1:]
client, key = Client(url), Ed25519PrivateKey.from_private_bytes(bytes.fromhex(seed))
transfer = models.TransferStepInput(type_=models.TransferStepInputType.TRANSFER, to=receiver, asset="00" * 32, amount="5", memo_text="Python")
prepared = prepare_tx.sync(client=client, body=models.PrepareTxRequest(account=sender, instructions=[transfer]))
signature = models.KeySignature(key=sender, signature=key.sign(bytes.fromhex(prepared.signing_bytes)).hex())
signed = assemble_tx.sync(client=client, body=models.AssembleTxRequest(body=prepared.body, signatures=[signature]))
committed = broadcast_tx_commit.sync(client=client, body=models.BroadcastTxCommitRequest(tx=signed.tx))
assert tx_status.sync(signed.id, client=client).status == models.TxState.COMMITTED
assert account.sync(sender, client=client, prove=True).proof.block.header.timestamp_ms > 2**40
print(committed.id)
