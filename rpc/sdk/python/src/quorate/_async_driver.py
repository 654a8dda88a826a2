"""Performs the core's effects with asyncio."""

import os
from collections.abc import Awaitable, Sequence
from typing import Any
lazy import asyncio

# It takes a third of a second to import, which users of the blocking client are spared.
lazy import aiohttp

from ._core import Core, Task, failure
from ._driver import access_file, signer_of
from ._http import RESPONSE_BYTES, Node, proxy_for
from ._signatures import key_signature
from ._signers import Signer
from .errors import InvalidInput


class AsyncDriver:
    """Runs operations on one instance of the core. Any number of tasks of one event loop can use it at once."""

    def __init__(self, core: Core, nodes: Sequence[Node]) -> None:
        self._is_closed = False
        self._core, self._nodes = core, nodes
        self._proxies = [proxy_for(core, node) for node in nodes]
        #: The session of each process. A forked process neither uses nor closes its parent's, which shares its sockets.
        self._sessions: dict[int, aiohttp.ClientSession] = {}

    async def run(self, operation: str, arguments: dict[str, Any], signers: Sequence[Signer] = ()) -> Any:
        """Runs an operation to its end, and returns its result."""
        return await self._finish(self._core.task(operation, arguments), signers, is_stream=operation == "poll_events")

    async def _finish(self, task: Task, signers: Sequence[Signer], *, is_stream: bool) -> Any:
        try:
            while task.is_waiting:
                task.resume(*await self._perform(task.effect, task.body, signers))
                # Other operations have a deadline, and only the core can tell whether they are safe to repeat.
                if self._is_closed and is_stream:
                    raise InvalidInput("the client is closed")
        finally:
            task.cancel()
        return task.result()

    def open_events(self, query: str) -> Awaitable[Any]:
        """Returns the first page of a stream that starts now, even if the event loop is busy or does not run yet."""
        opening = self._finish(self._core.task("open_events", {"query": query}), (), is_stream=True)
        try:
            task = asyncio.get_running_loop().create_task(opening)
        except RuntimeError:
            return opening
        # The result may never be awaited, and its error must not be logged then.
        task.add_done_callback(lambda done: done.cancelled() or done.exception())
        return task

    async def _perform(self, effect: dict[str, Any], body: bytes, signers: Sequence[Signer]) -> tuple[dict[str, Any], bytes]:
        if "http" in effect:
            return await self._post(effect["http"], body)
        if "sign" in effect:
            signer, messages = signer_of(effect["sign"], signers)
            try:
                return {"signatures": [key_signature(signer.public_key, one) for one in await signer.sign_many_async(messages)]}, b""
            except Exception as error:  # noqa: BLE001 (only the core knows whether earlier transactions are under way)
                return failure(error), b""
        if "sleep_ms" not in effect:
            return access_file(effect, body)
        await asyncio.sleep(effect["sleep_ms"] / 1000)
        return {}, b""

    async def _post(self, request: dict[str, Any], body: bytes) -> tuple[dict[str, Any], bytes]:
        if (session := self._sessions.get(os.getpid())) is None:
            session = self._sessions[os.getpid()] = aiohttp.ClientSession(cookie_jar=aiohttp.DummyCookieJar())
        node, proxy, content = self._nodes[request["node"]], self._proxies[request["node"]], bytearray()
        url, timeout = node.url.rstrip("/") + request["path"], aiohttp.ClientTimeout(total=request["timeout_ms"] / 1000)
        headers = node.headers(request)
        route: dict[str, Any] = {"proxy": proxy.url} if proxy else {}
        if proxy and url.startswith("https://"):
            route["proxy_headers"] = proxy.headers
        elif proxy:
            headers |= proxy.headers
        try:
            async with session.post(
                url, data=body, headers=headers, timeout=timeout, allow_redirects=False, ssl=node.tls or True, **route
            ) as response:
                async for chunk in response.content.iter_any():
                    content += chunk
                    if len(content) > RESPONSE_BYTES:
                        return {"failure": "the response is too large"}, b""
        except (aiohttp.ClientError, OSError) as error:
            return failure(error), b""
        return {"status": response.status}, bytes(content)

    async def close(self) -> None:
        """Closes the connections, and ends the event streams."""
        self._is_closed = True
        if session := self._sessions.pop(os.getpid(), None):
            await session.close()
