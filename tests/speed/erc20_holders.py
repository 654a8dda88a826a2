"""Deploys the token of `quorate bench --mix erc20` on an Ethereum network, funds its holders and signs their transfers."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

from ethereum_network import Network, Signed
from processes import Failed

sys.path.append(str(Path(__file__).resolve().parents[1] / "ethereum-api"))
from wallet import Wallet, data, encode_call, keccak, rlp  # type: ignore[import-not-found]

#: The gas limits and each holder's tokens are those of node/bench/src/erc20.rs.
DEPLOY_GAS, FIRST_TRANSFER_GAS, TRANSFER_GAS = 1_000_000, 60_000, 40_000
SHARE = 2**64
PAYMENT_GAS = 21_000


class Account:
    """A key with its next nonce."""

    def __init__(self, secret: bytes) -> None:
        wallet = Wallet(data(secret))
        self.key, self.address = wallet.key, wallet.address
        self.nonce = 0


class Holders:
    """The sending accounts. They are derived from the funding key, so every run uses the same ones, with a new token."""

    def __init__(self, network: Network, secret: bytes, count: int, gas_price: int) -> None:
        self.network, self.gas_price = network, gas_price
        self.funder = Account(secret)
        self.accounts = [Account(keccak(secret + b"erc20 holder %d" % index)) for index in range(count)]
        self.token = ""
        self.signed_transfers = 0
        everybody = [self.funder, *self.accounts]
        nonces = network.first.batch("eth_getTransactionCount", [[account.address, "pending"] for account in everybody])
        for account, nonce in zip(everybody, nonces):
            account.nonce = int(nonce, 16)

    def sign(self, sender: Account, to: str, gas: int, call: bytes = b"", value: int = 0) -> Signed:
        """Signs the sender's next transaction in the legacy format of EIP-155, which every client accepts."""
        fields = [sender.nonce, self.gas_price, gas, bytes.fromhex(to[2:]), value, call]
        signature = sender.key.sign_recoverable(keccak(rlp([*fields, self.network.chain_id, 0, 0])), hasher=None)
        r, s = int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:64], "big")
        raw = rlp([*fields, signature[64] + 35 + 2 * self.network.chain_id, r, s])
        sender.nonce += 1
        return Signed(data(keccak(raw)), data(raw))

    def transfer(self, sender: Account, receiver: Account, amount: int, gas: int) -> Signed:
        """Signs a transfer of tokens."""
        return self.sign(sender, self.token, gas, encode_call("transfer(address,uint256)", receiver.address, amount))

    def prepare(self, code: bytes, transfers: int) -> None:
        """Deploys the token, and gives every holder tokens and the ether for its part of the transfers."""
        count = len(self.accounts)
        funding_gas = PAYMENT_GAS + FIRST_TRANSFER_GAS
        allowance = self.gas_price * ((transfers // count + 1) * TRANSFER_GAS + count.bit_length() * funding_gas)
        needed = count * allowance + self.gas_price * (DEPLOY_GAS + funding_gas)
        balance = self.network.first.number("eth_getBalance", self.funder.address, "latest")
        if balance < needed:
            raise Failed(f"the run needs {needed:,} wei, but {self.funder.address} has {balance:,}. Fund that account, or use another --key")
        if not allowance and balance >= count:
            # Even where gas is free, a first payment may be needed to create an account, as on Quorate.
            allowance = 1
        self.deploy(code)
        self.network.commit(self.fund(self.funder, self.accounts[0], count, allowance))
        # Transaction pools hold few transactions of one sender. So in each round, every funded holder funds one more.
        funded = 1
        while funded < count:
            transactions: list[Signed] = []
            for index in range(funded, min(2 * funded, count)):
                dependants = len(range(index, count, 2 * funded))
                transactions += self.fund(self.accounts[index - funded], self.accounts[index], dependants, allowance)
            self.network.commit(transactions)
            funded *= 2

    def deploy(self, code: bytes) -> None:
        """Creates the token from the funding account."""
        creation = self.sign(self.funder, "", DEPLOY_GAS, code)
        try:
            self.network.commit([creation])
        except Failed as error:
            raise Failed(
                f"cannot deploy the token: {error}. Check that {self.funder.address} may create contracts. "
                "If the network's EVM is older than Shanghai, give --token a build for it"
            ) from error
        self.token = self.network.first.call("eth_getTransactionReceipt", creation.hash)["contractAddress"]
        supply = {"to": self.token, "data": data(encode_call("balanceOf(address)", self.funder.address))}
        if int(self.network.first.call("eth_call", supply, "latest")[2:] or "0", 16) < SHARE * len(self.accounts):
            raise Failed("the deployed contract has not given its deployer the supply. Check that --token is a build of Token.sol")

    def fund(self, sender: Account, receiver: Account, holders: int, allowance: int) -> Sequence[Signed]:
        """Signs the transactions that pass on the tokens and the ether for a number of holders."""
        ether = [self.sign(sender, receiver.address, PAYMENT_GAS, value=holders * allowance)] if allowance else []
        return [*ether, self.transfer(sender, receiver, holders * SHARE, FIRST_TRANSFER_GAS)]

    def transfers(self, count: int) -> list[Signed]:
        """Signs the next transfers. The holders take turns, and each pays one unit to the next holder on its connection."""
        numbers = range(self.signed_transfers, self.signed_transfers + count)
        self.signed_transfers += count
        holders, step = self.accounts, len(self.network.connections)
        return [self.transfer(holders[number % len(holders)], holders[(number + step) % len(holders)], 1, TRANSFER_GAS) for number in numbers]
