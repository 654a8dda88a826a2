"""Pending transactions: lookups, the `txpool_*` methods, and replacement by a higher fee."""

from __future__ import annotations

from typing import Any

from harness import NodeTest, call, nonce, receipt, wait_for
from wallet import Wallet


def send(raw: str) -> Any:
    return call("eth_sendRawTransaction", raw)


class Pending(NodeTest):
    def test_a_payment_behind_a_nonce_gap_is_cancelled_by_a_higher_fee(self) -> None:
        wallet, payee = self.node.wallets[0], Wallet().address
        payment = wallet.sign(1, payee, value=1000)
        paid = send(payment)
        pending = call("eth_getTransactionByHash", paid)
        self.assertEqual((pending["nonce"], pending["blockHash"]), ("0x1", None))
        self.assertEqual((call("eth_getTransactionReceipt", paid), nonce(wallet)), (None, 0))
        self.assertEqual(call("eth_getRawTransactionByHash", paid), payment)
        self.rejects("already known", payment)
        for fee in (6, 7):
            self.rejects("replacement transaction underpriced", wallet.sign(1, wallet.address, fee=fee))
        cancelled = send(wallet.sign(1, wallet.address, kind=0, fee=8))
        self.assertIsNone(call("eth_getTransactionByHash", paid))
        self.rejects("replacement transaction underpriced", payment)
        send(wallet.sign(0, wallet.address))
        self.assertEqual((nonce(wallet), receipt(cancelled)["status"]), (2, "0x1"))
        self.assertEqual(call("eth_getBalance", payee), "0x0")
        self.rejects("nonce too low: next nonce 2, tx nonce 1", payment)

    def test_the_mempool_shows_transactions_that_this_process_has_not_accepted(self) -> None:
        wallet = self.node.wallets[1]
        sent = send(wallet.sign(1, wallet.address))
        self.node.start()
        queued = {"1": wait_for(lambda: call("eth_getTransactionByHash", sent))}
        self.assertEqual(call("txpool_status"), {"pending": "0x0", "queued": "0x1"})
        self.assertEqual(call("txpool_contentFrom", wallet.address), {"pending": {}, "queued": queued})
        self.assertEqual(call("txpool_contentFrom", Wallet().address), {"pending": {}, "queued": {}})
        content = call("txpool_content")
        by_sender = {sender.lower(): own for sender, own in content["queued"].items()}
        self.assertEqual((content["pending"], by_sender), ({}, {wallet.address: queued}))
        send(wallet.sign(0, wallet.address))
        receipt(sent)
        self.assertEqual(call("txpool_content"), {"pending": {}, "queued": {}})
