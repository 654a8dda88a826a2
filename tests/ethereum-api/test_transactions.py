"""Sending transactions, and reading them back with their receipts and blocks."""

from __future__ import annotations

import urllib.request

from harness import NATIVE_PORT, NodeTest, call, nonce, post, receipt, request, transact
from wallet import (
    LOGGER,
    TOKEN,
    Wallet,
    bloom,
    data,
    encode_call,
    init_code,
    keccak,
    rlp,
    word,
)

TRANSFER = data(keccak(b"Transfer(address,address,uint256)"))
EMPTY_TRIE = data(keccak(b"\x80"))


class Transactions(NodeTest):
    def test_a_token_is_deployed_and_transferred_with_every_type_of_transaction(self) -> None:
        alice, bob = self.node.wallets[:2]
        token = transact(alice, None, TOKEN, gas=2_000_000)["contractAddress"]
        self.assertEqual(token, data(keccak(rlp([bytes.fromhex(alice.address[2:]), 0]))[12:]))
        for kind in (0, 1, 2):
            raw = alice.sign(1 + kind, token, encode_call("transfer(address,uint256)", bob.address, 5), kind=kind)
            sent = call("eth_sendRawTransaction", raw)
            self.assertEqual(sent, data(keccak(bytes.fromhex(raw[2:]))))
            done, found = receipt(sent), call("eth_getTransactionByHash", sent)
            self.assertEqual((done["status"], done["type"], done["effectiveGasPrice"]), ("0x1", hex(kind), "0x0"))
            self.assertEqual(done["logs"][0]["topics"], [TRANSFER, word(alice.address), word(bob.address)])
            self.assertEqual(done["logsBloom"], bloom(done["logs"]))
            self.assertEqual((found["from"], found["to"], found["chainId"]), (alice.address, token, "0x539"))
            self.assertTrue(raw.endswith(b"".join(rlp(int(found[part], 16)) for part in "vrs").hex()))
            block = call("eth_getBlockByHash", done["blockHash"], True)
            self.assertEqual((block["transactions"], block["logsBloom"]), ([found], done["logsBloom"]))
            self.assertEqual(call("eth_getTransactionByBlockNumberAndIndex", block["number"], "0x0"), found)
            self.assertIsNone(call("eth_getTransactionByBlockHashAndIndex", block["hash"], "0x1"))
            for method, *params in [
                ("eth_getRawTransactionByHash", sent),
                ("debug_getRawTransaction", sent),
                ("eth_getRawTransactionByBlockHashAndIndex", block["hash"], "0x0"),
                ("eth_getRawTransactionByBlockNumberAndIndex", block["number"], "0x0"),
            ]:
                self.assertEqual(call(method, *params), raw)
            self.assertNotIn("revertReason", done)
        balance = {"to": token, "data": data(encode_call("balanceOf(address)", bob.address))}
        self.assertEqual(call("eth_call", balance), word(15))
        self.assertEqual(call("eth_call", balance, hex(int(block["number"], 16) - 1)), word(10))
        self.assertEqual(call("eth_call", balance, {"blockHash": block["parentHash"]}), word(10))
        failed = transact(bob, token, encode_call("transfer(address,uint256)", alice.address, 16))
        self.assertEqual((failed["status"], failed["logs"]), ("0x0", []))
        error = encode_call("ERC20InsufficientBalance(address,uint256,uint256)", bob.address, 15, 16)
        self.assertEqual(failed["revertReason"], data(error))
        metrics = urllib.request.urlopen(f"http://127.0.0.1:{NATIVE_PORT}/metrics").read().decode()
        self.assertIn('quorate_ethereum_requests_total{method="eth_call",outcome="ok"} 3', metrics)
        self.assertIn('quorate_ethereum_pool_jobs{pool="calls"} 0', metrics)

    def test_rejections_have_geths_wording(self) -> None:
        wallet = self.node.wallets[3]
        to, raw, stranger = wallet.address, wallet.sign(0, wallet.address), Wallet()
        for message, bad in [
            ("nonce too high", wallet.sign(10**9, to)),
            ("insufficient funds for gas * price + value", wallet.sign(0, to, value=2**200)),
            (f"have {10**22} want {2**256 - 1}", wallet.sign(0, to, value=2**256 - 1)),
            ("intrinsic gas too low", wallet.sign(0, to, gas=20_999)),
            ("exceeds block gas limit", wallet.sign(0, to, gas=2**24 + 1)),
            ("max initcode size exceeded", wallet.sign(0, None, bytes(49_153))),
            ("oversized data", wallet.sign(0, to, bytes(60_000))),
            ("oversized data", wallet.sign(0, to, bytes(59_870))),
            ("invalid chain id for signer: have 1 want 1337", wallet.sign(0, to, chain_id=1)),
            ("only replay-protected", wallet.sign(0, to, kind=0, chain_id=0)),
            ("transaction type not supported", wallet.sign(0, to, kind=4)),
            ("invalid sender", raw[:-64] + "ff" * 32),
            ("rlp", raw[:-2]),
            ("has no account on this chain", stranger.sign(0, to)),
            (") at 0x51756", stranger.sign(0, to)),
        ]:
            with self.subTest(message):
                self.rejects(message, bad)
        self.node.native("set-status", "--address", to, "--status", "frozen")
        self.rejects("frozen", raw)
        self.assertEqual(nonce(wallet), 0)

    def test_a_batch_of_submissions_keeps_its_order_and_indexes_count_through_each_block(self) -> None:
        wallet = self.node.wallets[4]
        logger = transact(wallet, None, init_code(LOGGER))["contractAddress"]
        raws = [wallet.sign(1 + n, logger, bytes.fromhex(word(2)[2:]), gas=30_000) for n in range(300)]
        batch = [request("eth_sendRawTransaction", raw) for raw in raws]
        replies = post([*batch, request("eth_getTransactionCount", wallet.address, "pending")])[1]
        hashes = [data(keccak(bytes.fromhex(raw[2:]))) for raw in raws]
        self.assertEqual([reply["result"] for reply in replies], [*hashes, hex(301)])
        receipt(hashes[-1])
        numbers = {receipt(one)["blockNumber"] for one in hashes[::30]}
        receipts = max((call("eth_getBlockReceipts", number) for number in numbers), key=len)
        self.assertGreater(len(receipts), 1)
        self.assertEqual(receipts[-1], receipt(receipts[-1]["transactionHash"]))
        logs = [log for one in receipts for log in one["logs"]]
        self.assertEqual([int(log["logIndex"], 16) for log in logs], list(range(2 * len(receipts))))
        block = call("eth_getBlockByNumber", receipts[0]["blockNumber"], False)
        self.assertEqual(block["transactions"], [one["transactionHash"] for one in receipts])
        self.assertEqual(int(block["gasUsed"], 16), sum(int(one["gasUsed"], 16) for one in receipts))
        self.assertEqual(block["gasUsed"], receipts[-1]["cumulativeGasUsed"])

    def test_native_transactions_appear_only_with_a_call_or_a_log(self) -> None:
        wallet = self.node.wallets[5]
        hidden = self.node.native("transfer", "--to", wallet.address, "--amount", "1")
        block = call("eth_getBlockByNumber", "latest", False)
        self.assertEqual((block["transactions"], block["transactionsRoot"]), ([], EMPTY_TRIE))
        self.assertIsNone(call("eth_getTransactionReceipt", "0x" + hidden["id"]))
        self.node.native("create-asset", "--symbol", "EUR", "--decimals", "0", "--supply", "100")
        (minted,) = call("eth_getLogs", {})
        self.assertEqual((minted["topics"][:2], minted["data"]), ([TRANSFER, word(0)], word(100)))
        paid = "0x" + self.node.native("transfer", "--to", wallet.address, "--amount", "7 EUR")["id"]
        (log,) = receipt(paid)["logs"]
        self.assertEqual(log["topics"], [TRANSFER, minted["topics"][2], word(wallet.address)])
        found = call("eth_getTransactionByHash", paid)
        self.assertEqual((found["type"], found["to"]), ("0x0", log["address"]))
        self.assertEqual((found["gas"], receipt(paid)["gasUsed"]), (hex(21_000), "0x0"))
        self.assertTrue(found["from"].startswith("0xfffffffe") and log["address"].startswith("0xffffffff"))
        self.check_computed_hash(found)
        called = self.node.native("call", "--to", wallet.address, "--input", "0x00ff", "--value", "300", "--gas", "50000")
        self.check_computed_hash(call("eth_getTransactionByHash", "0x" + called["id"]))

    def check_computed_hash(self, found: dict[str, str]) -> None:
        """Checks that the hash of a native transaction's fields is unique and finds it, and that they name no signer."""
        names = ("nonce", "gasPrice", "gas", "to", "value", "input", "v", "r", "s")
        raw = rlp([bytes.fromhex(found[name][2:]) if name in ("to", "input") else int(found[name], 16) for name in names])
        computed = data(keccak(raw))
        self.assertEqual(int(found["s"], 16), int(found["hash"], 16) % 2**254)
        self.assertEqual(call("eth_getTransactionReceipt", computed), receipt(found["hash"]))
        self.assertEqual(call("eth_getTransactionByHash", computed), found)
        self.assertEqual(call("eth_getRawTransactionByHash", found["hash"]), data(raw))
        trace = [call("debug_traceTransaction", one, {"tracer": "callTracer"}) for one in (computed, found["hash"])]
        self.assertEqual(*trace)
        prime = 2**256 - 2**32 - 977
        self.assertEqual(pow(int(found["r"], 16) ** 3 + 7, prime // 2, prime), prime - 1, "r is not on the curve")

    def test_a_block_is_found_by_the_hash_of_its_fields(self) -> None:
        wallet = self.node.wallets[6]
        done = transact(wallet, transact(wallet, None, init_code(LOGGER))["contractAddress"], bytes.fromhex(word(2)[2:]))
        block = call("eth_getBlockByNumber", done["blockNumber"], False)
        roots = ("parentHash", "sha3Uncles", "miner", "stateRoot", "transactionsRoot", "receiptsRoot", "logsBloom")
        numbers = ("difficulty", "number", "gasLimit", "gasUsed", "timestamp")
        rest = ("extraData", "mixHash", "nonce", "baseFeePerGas", "withdrawalsRoot", "blobGasUsed", "excessBlobGas", "parentBeaconBlockRoot")
        quantities = {*numbers, "baseFeePerGas", "blobGasUsed", "excessBlobGas"}
        fields = [int(block[name], 16) if name in quantities else bytes.fromhex(block[name][2:]) for name in roots + numbers + rest]
        computed = data(keccak(rlp(fields)))
        self.assertEqual(call("eth_getBlockByHash", computed, False), block)
        self.assertEqual(call("eth_getBlockReceipts", computed), [done])
        self.assertEqual(call("eth_getLogs", {"blockHash": computed}), done["logs"])
        self.assertEqual(call("debug_traceBlockByHash", computed), call("debug_traceBlockByHash", block["hash"]))

    def test_blocks_form_a_chain_from_genesis(self) -> None:
        wallet = self.node.wallets[6]
        transact(wallet, wallet.address)
        genesis, first = (call("eth_getBlockByNumber", number, False) for number in ("earliest", "0x1"))
        self.assertEqual(first["parentHash"], genesis["hash"])
        self.assertEqual(call("eth_getBlockByHash", genesis["hash"], False), genesis)
        for block in (genesis, first):
            header = {name: value for name, value in block.items() if name != "transactions"}
            self.assertEqual(call("eth_getHeaderByHash", block["hash"]), header)
            self.assertEqual(call("eth_getHeaderByNumber", block["number"]), header)
        head = call("eth_blockNumber")
        for tag in ("latest", "safe", "finalized", "pending"):
            self.assertEqual(call("eth_getBlockByNumber", tag, False)["number"], head)
        future = hex(int(head, 16) + 1)
        self.assertIsNone(call("eth_getBlockByNumber", future, False))
        self.fails(-32000, "header not found", "eth_getBalance", wallet.address, future)


class Permissions(NodeTest):
    devnet_options = ("--contracts", "deployers")

    def test_roles_are_checked_before_a_transaction_is_accepted(self) -> None:
        deployer, member = self.node.wallets[:2]
        self.rejects("lacks the deployer role", member.sign(0, None, init_code(LOGGER)))
        self.fails(-32000, "lacks the deployer role", "eth_estimateGas", {"from": member.address, "data": "0x00"})
        factory = {"from": member.address, "to": "0x4e59b44847b379578588920ca78fbf26c0b4956c", "data": word(0)}
        self.fails(3, "lacks the deployer role", "eth_estimateGas", factory)
        for nobody in (None, data(bytes(20))):
            self.assertEqual(call("eth_call", {"from": nobody, "data": data(init_code(LOGGER))}), data(LOGGER))
        self.assertEqual(transact(deployer, None, init_code(LOGGER))["status"], "0x1")
        self.node.native("set-roles", "--address", member.address, "--role", "deployer")
        self.rejects("lacks the role member", member.sign(0, member.address))


class BeforeActivation(NodeTest):
    devnet_options = ("--protocol-version", "2")

    def test_blocks_are_served_but_contracts_are_reported_as_off(self) -> None:
        self.assertEqual(call("eth_getBlockByNumber", "latest", False)["number"], "0x0")
        self.rejects("contracts are not enabled", Wallet().sign(0, None))
        self.fails(-32000, "contracts are not enabled", "eth_call", {})
        self.fails(-32000, "contracts are not enabled", "eth_chainId")


class BeforeVersion4(NodeTest):
    devnet_options = ("--protocol-version", "3")

    def test_value_for_a_system_address_is_refused(self) -> None:
        wallet = self.node.wallets[0]
        for number in (1, 2, 3):
            address = f"0x51756f72617465{number:026}"
            self.rejects("is not active", wallet.sign(0, address, value=1))
            self.fails(-32000, "is not active", "eth_estimateGas", {"from": wallet.address, "to": address, "value": "0x1"})
        self.assertEqual(nonce(wallet), 0)
