"""Providers through which web3.py sends as a native account. This module needs the package `web3`."""

from typing import Any

# The markers let the type checker pass both with and without web3.py.
from web3.providers.async_base import AsyncJSONBaseProvider  # type: ignore[import-not-found,unused-ignore]
from web3.providers.base import JSONBaseProvider  # type: ignore[import-not-found,unused-ignore]

from ._async_client import AsyncAccount
from ._client import Account
from .errors import InvalidInput, Unavailable

__all__ = ["AsyncNativeProvider", "NativeProvider"]


class NativeProvider(JSONBaseProvider):  # type: ignore[misc,unused-ignore]
    """Turns `eth_sendTransaction` into a native contract call, and passes reads to the client's `ethereum` URL."""

    def __init__(self, account: Account) -> None:
        """Creates a provider that sends as this account."""
        super().__init__()
        if not isinstance(account, Account):
            raise InvalidInput("NativeProvider needs an account of a Client. For an AsyncClient, use AsyncNativeProvider")
        self._account = account

    def make_request(self, method: Any, params: Any) -> Any:
        """Answers one JSON-RPC request. Like web3.py's own providers, it raises an `OSError` if no node responds."""
        try:
            return self._account._run("ethereum_request", {"request": self.encode_rpc_request(method, params).decode()})
        except Unavailable as error:
            raise ConnectionError(str(error)) from error

    def make_batch_request(self, requests: Any) -> Any:
        """Answers several requests, one after the other."""
        return [self.make_request(method, params) for method, params in requests]


class AsyncNativeProvider(AsyncJSONBaseProvider):  # type: ignore[misc,unused-ignore]
    """The counterpart of `NativeProvider` for `AsyncWeb3`."""

    def __init__(self, account: AsyncAccount) -> None:
        """Creates a provider that sends as this account."""
        super().__init__()
        if not isinstance(account, AsyncAccount):
            raise InvalidInput("AsyncNativeProvider needs an account of an AsyncClient. For a Client, use NativeProvider")
        self._account = account

    async def make_request(self, method: Any, params: Any) -> Any:
        """Answers one JSON-RPC request. Like web3.py's own providers, it raises an `OSError` if no node responds."""
        try:
            return await self._account._run("ethereum_request", {"request": self.encode_rpc_request(method, params).decode()})
        except Unavailable as error:
            raise ConnectionError(str(error)) from error

    async def make_batch_request(self, requests: Any) -> Any:
        """Answers several requests, one after the other."""
        return [await self.make_request(method, params) for method, params in requests]
