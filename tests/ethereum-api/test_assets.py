"""Calls to the ERC-20 addresses of native assets, and the index of their logs."""

from __future__ import annotations

import json
from typing import Any

from harness import NodeTest, call, native_get, transact, wait_for, when_indexed
from wallet import LOGGER, Wallet, data, encode_call, init_code, keccak, word

ESCROW = "0x51756f7261746500000000000000000000000002"
PROXY = "0x" + "77" * 20


def slot(prefix: bytes, holder: str) -> str:
    return data(prefix) + holder[2:]


def allowance_slot(owner: str, spender: str) -> str:
    inner = keccak(bytes.fromhex(word(owner)[2:]) + bytes(32))
    return data(keccak(bytes.fromhex(word(spender)[2:]) + inner))


class Assets(NodeTest):
    def setUp(self) -> None:
        self.holder, self.other = (wallet.address for wallet in self.node.wallets[:2])
        self.asset, self.token = self.node.create_asset(self.holder, 100)
        self.unlinked = call("eth_blockNumber")
        self.node.native("link-address", "--asset", self.asset)

    def request(self, sender: str, signature: str, *arguments: int | str) -> dict[str, str]:
        return {"from": sender, "to": self.token, "data": data(encode_call(signature, *arguments))}

    def test_balances_and_allowances_can_be_overridden(self) -> None:
        owner = Wallet().address
        spend = self.request(self.other, "transferFrom(address,address,uint256)", owner, self.holder, 7)
        balance, allowance = {slot(b"quorate/bal/", owner): word(7)}, {allowance_slot(owner, self.other): word(7)}
        self.assertEqual(call("eth_call", spend, "latest", {self.token: {"stateDiff": balance | allowance}}), word(1))
        self.fails(3, "may spend 0 units of the asset, but needs 7", "eth_call", spend, "latest", {self.token: {"stateDiff": balance}})
        self.fails(3, "holds 0 units of the asset, but needs 7", "eth_call", spend, "latest", {self.token: {"stateDiff": allowance}})
        for address, override, cause in [
            (self.token, {"code": "0x00"}, "Use stateDiff"),
            (self.token, {"state": {}}, "Use stateDiff"),
            (self.token, {"stateDiff": {slot(b"quorate/sts/", owner): word(0)}}, "read-only"),
            (self.token, {"stateDiff": {slot(b"quorate/bal/", self.token): word(1)}}, "not linked to an account"),
            ("0x" + "ff" * 20, {"stateDiff": {}}, "no asset is linked"),
        ]:
            self.fails(-32602, cause, "eth_call", spend, "latest", {address: override})

    def test_only_the_errors_of_an_asset_are_explained(self) -> None:
        self.node.native("freeze-holder", "--asset", self.asset, "--holder", self.other)
        transfer = self.request(self.holder, "transfer(address,uint256)", self.other, 0)
        error = self.fails(3, "issuer has frozen the holder", "eth_estimateGas", transfer)
        self.assertEqual(error.data, data(encode_call("HolderFrozen(address)", self.other)))
        # This code forwards its input to the asset, and reverts with the result.
        proxy = {PROXY: {"code": f"0x365f5f375f5f365f5f73{self.token[2:]}5af13d5f5f3e3d5ffd"}}
        self.fails(3, "issuer has frozen the holder", "eth_call", {**transfer, "to": PROXY}, "latest", proxy)
        funded = {self.token: {"stateDiff": {slot(b"quorate/bal/", self.other): word(9)}}}
        self.fails(3, "has frozen", "eth_call", self.request(self.other, "transfer(address,uint256)", self.holder, 1), "latest", funded)
        echo = self.fails(3, "", "eth_call", {"to": PROXY, "data": error.data}, "latest", {PROXY: {"code": "0x365f5f37365ffd"}})
        self.assertEqual(echo.message, "execution reverted")

    def test_a_token_call_that_would_lose_or_pay_nothing_is_rejected(self) -> None:
        wallet = self.node.wallets[0]
        self.rejects("would be lost", wallet.sign(0, self.token, encode_call("transfer(address,uint256)", ESCROW, 1)))
        self.rejects("no asset is linked", wallet.sign(0, "0x" + "ff" * 20, encode_call("transfer(address,uint256)", self.other, 1)))

    def test_a_balance_from_before_the_link_can_be_read(self) -> None:
        read = self.request(self.other, "balanceOf(address)", self.holder)
        self.assertEqual([call("eth_call", read, self.unlinked), when_indexed("eth_call", read, "0x0")], [word(100), "0x"])
        self.assertEqual(call("eth_getCode", self.token, self.unlinked), "0x")

    def test_the_index_finds_the_same_logs_as_a_scan(self) -> None:
        wallet = self.node.wallets[0]
        logger = transact(wallet, None, init_code(LOGGER))["contractAddress"]
        for count in (1, 3, 2):
            transact(wallet, logger, bytes.fromhex(word(count)[2:]))
            transact(wallet, self.token, encode_call("transfer(address,uint256)", self.other, count))
        failed = transact(wallet, self.token, b"unknown function")
        everything = call("eth_getLogs", {"fromBlock": "0x0"})
        transfer = data(keccak(b"Transfer(address,address,uint256)"))

        def listed(condition: str) -> Any:
            return json.loads(native_get(f"/v1/lists/transactions?contract={condition}")).get("items")

        self.addCleanup(self.node.start)
        for history in ("false", "true"):
            self.node.start(f"--history={history}")
            # The first round runs while the index is being built.
            for _ in range(2):
                for addresses in ([], [self.token], [logger], [self.token, logger], [self.other]):
                    for topics in ([], [transfer], [word(3)], [word(2), transfer]):
                        found = call("eth_getLogs", {"fromBlock": "0x0", "address": addresses, "topics": [topics]})
                        matches = [log for log in everything if not addresses or log["address"] in addresses]
                        self.assertEqual(found, [log for log in matches if not topics or log["topics"][0] in topics])
                if history == "true":
                    when_indexed("eth_getBalance", self.holder, hex(int(failed["blockNumber"], 16) - 1))
            # The asset was created and paid out natively, and then called four times.
            counts = [len(wait_for(lambda one=one: listed(one))) for one in (self.token, f"{self.token}&topic={transfer}", logger)]  # type: ignore[misc]
            self.assertEqual(counts, [6, 5, 4])
