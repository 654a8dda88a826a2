"""A contract with its ABI, which builds calls, reads, and decodes and proves what the contract did."""

from typing import Any

from . import api
from ._abi import CompilerOutput, compiler_text, succeeded, to_core
from ._async_driver import AsyncDriver
from ._core import shared
from ._decoded import Decoded, DecodedLog, Variable, from_core
from ._proofs import Proof
from ._records import Committed
from ._values import AddressLike, Amount, Asset, make_step, units_text, written
from .errors import QuorateError


class AsyncContract:
    """A contract or a linked asset. Get one from `Client.contract`, `Client.deployment` or `Account.deploy`.

    In arguments and keys, an account, a signer, an asset or a contract stands for its Ethereum address, and an amount for its
    units. A struct is a list, a tuple or a dict.
    """

    def __init__(self, driver: AsyncDriver, address: str | Asset, abi: CompilerOutput | None, layout: CompilerOutput | None) -> None:
        opened = shared().run("open_contract", contract=to_core(address), abi=compiler_text(abi), layout=compiler_text(layout))
        #: The Ethereum address, with its checksum.
        self.address: str = opened["address"]
        #: The ABI as JSON text.
        self.abi: str = opened["abi"]
        self._driver, self._layout = driver, opened["layout"]

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.address!r})"

    def _function(self, name: str, arguments: tuple[Any, ...]) -> dict[str, Any]:
        return {"contract": self.address, "abi": self.abi, "function": name, "arguments": to_core(arguments)}

    def step(
        self, name: str, *arguments: Any, value: int | None = None, gas: int | None = None, actor: AddressLike | None = None
    ) -> api.StepInput:
        """Returns the step that calls a function, for `send` or `prepare`. `name` can be a signature, to choose an overload."""
        assets = [argument.asset.id for argument in arguments if isinstance(argument, Amount)]
        call = shared().run("encode_call", **self._function(name, arguments), value=units_text(value), assets=assets)
        payee = None if call["payee"] is None else to_core(written(arguments[call["payee"]]))
        fields = {"address": self.address, "input": call["input"], "payee": payee, "value": units_text(value), "gas": gas, "actor": actor}
        return make_step({"type": "call_contract", **fields})

    async def read(self, name: str, *arguments: Any, from_: AddressLike | None = None, height: int | None = None) -> Any:
        """Runs a function without a transaction, and returns its result. The result has no proof, unlike that of `variable`."""
        request = {**self._function(name, arguments), "from": to_core(from_), "height": height}
        return from_core(succeeded(await self._driver.run("read_contract", request)))

    def logs(self, transaction: Committed) -> list[DecodedLog]:
        """Decodes the logs that this contract emitted in a transaction. It omits the events that the ABI lacks."""
        logs = shared().run("decode_logs", contract=self.address, abi=self.abi, events=transaction.events)
        return [DecodedLog(**log) for log in from_core(logs)]

    def revert(self, error: QuorateError) -> Decoded | None:
        """Decodes the revert data of an error from `send`, `prepare` or `submit`, if the ABI or Solidity defines that error."""
        found = shared().run("decode_revert", abi=self.abi, data=(error.revert_data or b"").hex())
        return Decoded(**from_core(found)) if found else None

    def _path(self, name: str, keys: tuple[Any, ...], height: int | None) -> dict[str, Any]:
        return {"contract": self.address, "layout": self._layout, "name": name, "keys": to_core(keys), "height": height}

    async def variable(self, name: str, *keys: Any, height: int | None = None) -> Variable:
        """Reads a storage variable, with a key for each mapping or array. It is verified if the client has a genesis document."""
        return Variable(**from_core(await self._driver.run("contract_variable", self._path(name, keys, height))))

    async def prove_variable(self, name: str, *keys: Any, height: int | None = None) -> Proof:
        """Fetches the proof of a storage variable, for `Proof.verify_variable`."""
        return Proof((await self._driver.run("prove_variable", self._path(name, keys, height))).encode())

    async def prove_code(self, *, height: int | None = None) -> Proof:
        """Fetches the proof of the contract's code, for `Proof.verify_code`."""
        return Proof((await self._driver.run("prove_code", {"contract": self.address, "height": height})).encode())
