"""The client, its accounts and their receipts."""

import os
import ssl
from collections.abc import AsyncIterator, Iterable, Sequence
from datetime import date, timedelta
from typing import Any, Self, cast

from . import api
from . import steps as builders
from ._abi import CompilerOutput, compiler_text, succeeded, to_core
from ._async_driver import AsyncDriver
from ._async_methods import AsyncMethods
from ._async_private import AsyncVault
from ._async_solidity import AsyncContract
from ._checkpoints import Checkpoint, FileCheckpoint
from ._contracts import artifact_deployment
from ._core import Core
from ._files import PathLike
from ._http import Node, check_token
from ._proofs import Proof, genesis_hex
from ._records import Committed, Event, Payment
from ._requests import PaymentRequest, ReferenceState, RequestedPayment, RequestReview, payment_json, review_from_json
from ._signers import Signer
from ._statements import Statement
from ._transaction_file import Approval, Approvals, Description, TransactionFile
from ._values import Address, AddressLike, Amount, Asset, asset_id
from .errors import InvalidInput, QuorateError, from_core


class AsyncClient:
    """A client of one or more nodes of a chain. It fails over between them, and is safe for concurrent use."""

    def __init__(
        self,
        nodes: str | Node | Sequence[str | Node],
        *,
        genesis: PathLike | bytes | None = None,
        trusted_checkpoint: str | None = None,
        trust_file: PathLike | None = None,
        ethereum: str | Node | None = None,
        token: str | None = None,
        tls: ssl.SSLContext | None = None,
        timeout: float = 60,
        request_timeout: float = 10,
        consent: str | None = None,
        allow_short_deadlines: bool = False,
        allow_seized_holds: bool = False,
        allow_unchecked_payees: bool = False,
        allow_weaker_keys: bool = False,
        allow_stale: bool = False,
        allow_retired_keys: bool = False,
        allow_http_token: bool = False,
    ) -> None:
        """Creates a client, which connects on its first request.

        With `genesis`, which is the path or the bytes of the genesis document, the client verifies responses. Without it, it
        trusts the nodes. `trusted_checkpoint` is a recent validator set (`EPOCH:HASH`) from a source that you trust, which
        protects against stolen keys of earlier epochs. In `trust_file`, the client remembers the verified validator sets between runs.
        It links a block of an ended epoch to that epoch's last block by downloading headers, unless you set `allow_retired_keys`.

        `token` and `tls` apply to the nodes that are given only by their URL. `ethereum` is the URL of a node's Ethereum API,
        which only the providers for web3.py need. A token for an `http` URL that is not on loopback raises `InvalidInput`,
        unless you set `allow_http_token`.

        `timeout` is the time in seconds for which a call tries to learn the outcome of a transaction. `request_timeout` is
        the time limit of one request, in seconds.

        If an account's first signature would give its consent to an organisation, the call raises `InvalidInput` with the reason
        `consent_refused`, unless `consent` is that organisation's id. An id or `"refuse"` also refuses a step that consents to
        any other. The default is the environment variable `QUORATE_CONSENT`.

        A payment to an address at which nobody may be able to spend raises `InvalidInput` with the reason `unchecked_payee`,
        unless you set `allow_unchecked_payees`. A change of keys after which fewer of the present keys suffice raises it with
        the reason `weaker_keys`, unless you set `allow_weaker_keys`. A read of the latest state skips a node that is catching
        up or reaches no quorum, unless you set `allow_stale`.

        A new hold with a digest needs three hours until its deadline, and a claim needs ten minutes. Otherwise the call raises
        `InvalidInput` with the reason `short_deadline`, unless you set `allow_short_deadlines`. A claim of a hold from which forced
        transfers have taken a part raises it with the reason `seized_hold`, unless you set `allow_seized_holds`.
        """
        native = [nodes] if isinstance(nodes, (str, Node)) else list(nodes)
        listed = native if ethereum is None else [*native, ethereum]
        known = [node if isinstance(node, Node) else Node(node, token, tls) for node in listed]
        for node in known:
            check_token(node)
        core = Core()
        core.run(
            "connect",
            urls=[node.url for node in known[: len(native)]],
            ethereum=None if ethereum is None else known[-1].url,
            genesis=None if genesis is None else genesis_hex(genesis),
            trusted_checkpoint=trusted_checkpoint,
            trust_file=trust_file and os.path.abspath(trust_file),
            timeout_ms=round(timeout * 1000),
            request_timeout_ms=round(request_timeout * 1000),
            consent=consent or os.environ.get("QUORATE_CONSENT"),
            allow_short_deadlines=allow_short_deadlines,
            allow_seized_holds=allow_seized_holds,
            allow_unchecked_payees=allow_unchecked_payees,
            allow_weaker_keys=allow_weaker_keys,
            allow_stale=allow_stale,
            allow_retired_keys=allow_retired_keys,
            allow_http_token=allow_http_token,
            token_urls=[node.url for node in known if node.token],
        )
        self._core, self._driver = core, AsyncDriver(core, known)
        self._vault_drivers: dict[Node, AsyncDriver] = {}
        #: The typed methods of the node's API.
        self.api: AsyncMethods = AsyncMethods(self._driver)
        #: The chain's native asset.
        self.native: Asset = Asset.from_json(core.run("native"))

    async def __aenter__(self) -> Self:
        """Returns the client, which is closed at the end of the `with` block."""
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the connections. A waiting event stream raises `InvalidInput` within a few seconds."""
        for driver in [self._driver, *self._vault_drivers.values()]:
            await driver.close()

    async def chain_id(self) -> str:
        """Returns the chain's id, from the genesis document or else from a node."""
        return cast("str", await self._driver.run("chain_id", {}))

    def account(self, signer: Signer, *more_signers: Signer, address: AddressLike | None = None) -> AsyncAccount:
        """Returns the account that the signers act for. By default, it is the one that was created with the first key."""
        if not all(isinstance(one, Signer) for one in (signer, *more_signers)):
            raise InvalidInput("an account needs a signer, such as Signer.from_file(PATH). To read one, use client.api.account")
        return AsyncAccount(self, Address(signer if address is None else address), [signer, *more_signers])

    def vault(self, url: str, *, token: str, tls: ssl.SSLContext | None = None, timeout: float = 60) -> AsyncVault:
        """Returns the vault of one node of your own organisation, for private data. The URL must use `https`, unless it is loopback.

        Only that node receives `token` and the records. `timeout` is the time in seconds for which a call waits for it.
        """
        node, settings = Node(url, token, tls), {"url": url, "timeout_ms": round(timeout * 1000)}
        check_token(node)
        self._core.run("private_connect", vault=settings)
        return AsyncVault(self._vault_drivers.setdefault(node, AsyncDriver(self._core, [node])), settings)

    async def sign_vaults(self, descriptor: api.VaultDescriptor, identity: Signer) -> api.StepInput:
        """Signs a vault descriptor with the organisation's identity key, and returns the step that publishes it."""
        arguments = {"descriptor": descriptor, "signer": identity.public_key}
        return cast("api.StepInput", await self._driver.run("sign_vaults", arguments, [identity]))

    async def sign_terms(self, terms: api.CollectionTerms, identity: Signer, *, collection: str | None = None) -> tuple[str, api.TermsSignature]:
        """Signs terms with an organisation's identity key, and returns the collection's id and the signature, for `steps.set_collection`.

        Terms after version 1 need `collection`. Confirm each member's id with that member before you sign.
        """
        arguments = {"terms": terms, "collection": collection, "signer": identity.public_key}
        signed = await self._driver.run("sign_terms", arguments, [identity])
        return signed["collection"], signed["signature"]

    def contract(self, address: str | Asset, abi: CompilerOutput | None = None, *, layout: CompilerOutput | None = None) -> AsyncContract:
        """Returns the contract at an address, or the ERC-20 token of a linked asset, which needs no ABI.

        The default storage layout is the one in the artifact, if `abi` is an artifact that has one.
        """
        return AsyncContract(self._driver, address, abi, layout)

    def deployment(
        self,
        artifact: CompilerOutput,
        *arguments: Any,
        salt: int | bytes = 0,
        value: int | None = None,
        gas: int | None = None,
        actor: AddressLike | None = None,
    ) -> tuple[AsyncContract, api.StepInput]:
        """Returns the contract that an artifact will become, and the step that deploys it, for `send` or `prepare`."""
        text = compiler_text(artifact)
        address, step = artifact_deployment(text, to_core(arguments), salt, value, gas, actor)
        return self.contract(address, text), step

    async def asset(self, symbol: str, *, issuer: AddressLike) -> Asset:
        """Looks up the asset that `issuer` created with this symbol."""
        return Asset.from_json(await self._driver.run("asset", {"symbol": symbol, "issuer": issuer}))

    async def asset_by_id(self, asset_id: str) -> Asset:
        """Looks up an asset by its id."""
        return Asset.from_json(await self._driver.run("asset_by_id", {"id": asset_id}))

    async def balance(self, address: AddressLike, asset: Asset, *, height: int | None = None) -> Amount:
        """Returns an account's balance of an asset, now or after the block at `height`."""
        if not isinstance(asset, Asset):
            raise InvalidInput(f"{asset!r} is not an asset. Look it up with client.asset(SYMBOL, issuer=ADDRESS)")
        return Amount(asset, int(await self._driver.run("balance", {"address": address, "asset": vars(asset), "height": height})))

    async def height_at(self, time: str | date) -> int:
        """Returns the height of the last block at or before a time. A year, month or day stands for its end in UTC.

        A client with a genesis document verifies the times of that block and, if the node reports one, of the next.
        """
        return int(await self._driver.run("height_at", {"time": time}))

    async def query_service(self, query: str | bytes) -> bytes:
        """Runs a read-only query of the chain's service, and returns the reply. Text is sent as UTF-8.

        A client with a genesis document needs the URLs of a quorum of the validators, which it asks in turn. Their signed result
        reflects every operation that was committed before the call. Any other client trusts one node.

        Raises `Rejected` with the `reason` `query_failed` if the service refuses, and `Unavailable` if too few validators agree.
        """
        if not isinstance(query, (str, bytes, bytearray)):
            raise InvalidInput(f"the query must be text or bytes, not {query!r}")
        digits = (query.encode() if isinstance(query, str) else query).hex()
        return bytes.fromhex(await self._driver.run("query_service", {"query": digits}))

    async def status(self, transaction: str | bytes) -> api.TxStatusView:
        """Reports what became of a transaction, which is given by its id or, more conclusively, by its signed bytes."""
        if isinstance(transaction, bytes):
            return await self.api.signed_tx_status(transaction.hex())
        return await self.api.tx_status(transaction)

    async def statement(
        self, address: AddressLike, asset: Asset | None = None, *, from_: str | date | None = None, to: str | date | None = None
    ) -> Statement:
        """Returns a whole account statement, which is verified if the client has a genesis document.

        The node must have `history` turned on. The default asset is the native one. The times are a year, month, day or
        instant, such as `2026-03`, or a `date` or `datetime`. A year, month or day in `to` is included, and an instant
        is excluded. To read a long statement in constant memory, use `api.iter_statement`.
        """
        params = {"address": address, "asset": None if asset is None else asset_id(asset), "from": from_, "to": to}
        return Statement.from_json(await self._driver.run("statement", {"params": params}))

    async def statement_proofs(
        self,
        address: AddressLike,
        asset: Asset | None = None,
        *,
        from_: str | date | None = None,
        to: str | date | None = None,
        allow_other_payments: bool = False,
    ) -> AsyncIterator[Proof]:
        """Yields the proof of a statement or, if it is too large for one, the proofs of consecutive periods, oldest first.

        The arguments are those of `statement`. A proof contains whole transactions. If they reveal payments between other
        accounts, such as the other salaries of a payroll, it raises `InvalidInput` unless you set `allow_other_payments`.
        """
        params: dict[str, Any] = {"address": address, "asset": None if asset is None else asset_id(asset), "from": from_, "to": to}
        params["allow_other_payments"] = allow_other_payments
        rest = {name: value for name, value in params.items() if value is not None}
        while rest:
            part = await self._driver.run("statement_part", {"params": rest})
            yield Proof(part["proof"].encode())
            rest = part["rest"]

    async def proof(self, method: str, **params: Any) -> Proof:
        """Calls a method such as `account`, and returns the response with everything that is needed to verify it offline.

        Write `from_` for the parameter `from`, which is a keyword in Python. For a statement, use `statement_proofs`.
        """
        params = {"from" if name == "from_" else name: value for name, value in params.items()}
        return Proof((await self._driver.run("proof", {"method": method, "params": params})).encode())

    async def review(self, file: TransactionFile) -> Description:
        """Describes a transaction file for a signer, with the symbols and decimals that the chain has, and counts its approvals."""
        return Description(**await self._driver.run("review", {"file": file.data.hex()}))

    async def approvals(self, file: TransactionFile) -> Approvals:
        """Checks a transaction file against the current nonce, keys and thresholds of its accounts."""
        found = await self._driver.run("approvals", {"file": file.data.hex()})
        return Approvals([Approval(**one) for one in found["accounts"]], found["void"], found["foreign"])

    async def approve(self, file: TransactionFile, signer: Signer) -> TransactionFile:
        """Returns a copy with one more signature, or raises `InvalidInput` if the file is void or the key cannot sign for it."""
        signed = await self._driver.run("approve", {"file": file.data.hex(), "signer": signer.public_key}, [signer])
        return TransactionFile(signed["text"])

    async def submit(self, file: TransactionFile) -> AsyncReceipt:
        """Submits a transaction file, and returns its receipt once it has succeeded. It is safe to repeat this.

        Raises the errors of `Account.send`, except `SignerFailed`. `InvalidInput` also means that the file is for another chain
        or has an invalid signature, and `NeverCommitted` that another transaction has used the file's nonce.
        """
        return AsyncReceipt(self, await self._driver.run("submit", {"file": file.data.hex()}))

    async def review_request(self, request: PaymentRequest) -> RequestReview:
        """Describes a payment request for its approvers, and reports its state, which is verified if the client has a genesis document."""
        return review_from_json(await self._driver.run("request_review", {"request": request.data.hex()}))

    async def approve_request(self, request: PaymentRequest, signer: Signer) -> PaymentRequest:
        """Returns a copy with one more approval, which cannot be taken back. The signer signs once for every 21 payments.

        Raises `InvalidInput` if the key is not one of the payer's, or with the reason `request_closed` if the request is not open.
        """
        arguments = {"request": request.data.hex(), "signer": signer.public_key}
        return PaymentRequest((await self._driver.run("request_approve", arguments, [signer]))["text"])

    async def decline_request(self, request: PaymentRequest, signer: Signer, reason: str = "") -> PaymentRequest:
        """Returns a copy with a signed decline, whose reason has at most 280 bytes. The other keys can still approve the request."""
        arguments = {"request": request.data.hex(), "signer": signer.public_key, "reason": reason}
        return PaymentRequest((await self._driver.run("request_decline", arguments, [signer]))["text"])

    async def submit_request(self, request: PaymentRequest) -> RequestReview:
        """Submits an approved payment request, and returns its review once it has taken effect completely. It is safe to repeat this.

        Raises `InvalidInput` with the reason `not_approved` if approvals are missing, and with `would_fail` if the payer lacks the
        funds or a simulation fails. The approvals stay valid then. With the reason `not_carried_out`, the request has ended
        in another state, and `review_request` shows which payments were made. It can also raise the errors of `submit`.
        """
        return review_from_json(await self._driver.run("request_submit", {"request": request.data.hex()}))

    async def reference_states(self, payer: AddressLike, payments: Iterable[RequestedPayment]) -> list[ReferenceState]:
        """Reports for each payment whether it was made. The result is verified if the client has a genesis document."""
        arguments = {"payer": payer, "payments": [payment_json(one) for one in payments]}
        return [ReferenceState(**one) for one in await self._driver.run("request_reference_states", arguments)]

    def events(
        self,
        *,
        account: AddressLike | None = None,
        query: str = "",
        since: str | None = None,
        checkpoint: PathLike | Checkpoint | None = None,
    ) -> AsyncIterator[Event]:
        """Opens a stream of the committed transactions that involve `account` and match `query`, in chain order and without end.

        The stream starts after the checkpoint's cursor, or else after `since`. Without either, it starts at the first block
        if there is a checkpoint, and otherwise with this call. An event's cursor is stored when you ask for the next event, so
        the last event can come again after a crash or a `break`.
        """
        conditions = ["type = transaction", query, "" if account is None else f"account = {Address(account)}"]
        return self._events(self._open(" AND ".join(filter(None, conditions)), since, checkpoint))

    def blocks(self, *, since: str | None = None, checkpoint: PathLike | Checkpoint | None = None) -> AsyncIterator[api.BlockNotice]:
        """Opens a stream of the committed blocks, which starts and resumes as that of `events` does."""
        return cast("AsyncIterator[api.BlockNotice]", self._open("type = block", since, checkpoint))

    async def _events(self, notices: AsyncIterator[dict[str, Any]]) -> AsyncIterator[Event]:
        async for notice in notices:
            if notice["type"] != "transaction":
                raise InvalidInput("use client.blocks() to follow blocks")
            yield Event(notice)

    def _open(self, query: str, since: str | None, checkpoint: PathLike | Checkpoint | None) -> AsyncIterator[dict[str, Any]]:
        starts_now = since is None and checkpoint is None
        first = self._driver.open_events(query) if starts_now else None
        return self._notices(query, since, checkpoint, first)

    async def _notices(self, query: str, since: str | None, checkpoint: PathLike | Checkpoint | None, first: Any) -> AsyncIterator[dict[str, Any]]:
        store = FileCheckpoint(checkpoint) if isinstance(checkpoint, (str, os.PathLike)) else checkpoint
        saved = None if store is None else store.load()
        cursor = next((one for one in (saved, since, None if store is None else "0") if one is not None), None)
        while True:
            page = await (first or self._driver.run("poll_events", {"query": query, "since": cursor}))
            first = None
            for notice in [*page["notices"], None]:
                if notice:
                    yield notice
                cursor = (notice or page)["cursor"]
                if store is not None and cursor != saved:
                    store.save(cursor)
                    saved = cursor


class AsyncReceipt(Committed):
    """A transaction that was committed and has succeeded."""

    def __init__(self, client: AsyncClient, answer: dict[str, Any]) -> None:
        super().__init__(answer)
        self._client = client
        #: Whether an earlier call with the same idempotency key had already made the payment.
        self.repeated: bool = answer["repeated"]

    async def proof(self) -> Proof:
        """Fetches a proof of the transaction and its outcome, which anyone can verify offline."""
        return await self._client.proof("tx", id=self.id)


class AsyncAccount:
    """An account whose keys the application has. Get one from `Client.account`. It manages the nonces, and is safe for concurrent use."""

    def __init__(self, client: AsyncClient, address: Address, signers: list[Signer]) -> None:
        self._client, self._signers = client, signers
        #: The account's address.
        self.address: Address = address

    async def _run(self, operation: str, arguments: dict[str, Any], co_signers: Sequence[Signer] = ()) -> Any:
        keys = {"signers": [one.public_key for one in self._signers], "co_signers": [one.public_key for one in co_signers]}
        return await self._client._driver.run(operation, {"address": self.address, **keys, **arguments}, [*self._signers, *co_signers])

    async def balance(self, asset: Asset) -> Amount:
        """Returns the account's balance of an asset."""
        return await self._client.balance(self, asset)

    async def transfer(
        self,
        to: AddressLike,
        amount: Amount,
        *,
        memo: str | bytes | None = None,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
    ) -> AsyncReceipt:
        """Transfers an amount, as `send` does.

        Raises the errors of `send`. If the balance is too low, the error's `reason` is `insufficient_balance`.
        """
        return await self.send([builders.transfer(to, amount, memo=memo)], idempotency_key=idempotency_key, valid_until=valid_until)

    async def send(
        self,
        steps: Sequence[api.StepInput],
        *,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
        sponsor: AddressLike | None = None,
        co_signers: Sequence[Signer] = (),
    ) -> AsyncReceipt:
        """Sends a transaction, and returns its receipt once it has been committed and has succeeded.

        Of all transactions of the account with one `idempotency_key`, at most one succeeds. A repeated call returns the
        original receipt, even in another process. `valid_until` is the last height at which the transaction can be
        committed. `co_signers` are the keys of the sponsor and of other accounts that act in the transaction.

        Raises a `QuorateError` of one of these classes. Repeat the call only if the error's `retry_safe` is true, which it
        always is with an idempotency key.

        - `InvalidInput`: an argument is invalid, the chain's protocol version is too old, or the client's `consent` forbids it.
        - `SignerFailed`: a signer failed.
        - `NotFound`: the sending account does not exist.
        - `Rejected`: a node rejected the transaction, or the simulation for its gas estimate failed. `reason` gives the cause.
        - `Unavailable`: no node gave a valid response, or other processes used each nonce first until the timeout.
        - `Unverified`: a response could not be verified against the genesis document.
        - `TransactionFailed`: the transaction was committed, but a step failed, so none took effect. `reason` gives the cause.
        - `NeverCommitted`: the transaction has expired or, with the reason `replaced`, its sender has replaced or cancelled it.
        - `OutcomeUnknown`: the transaction may have been committed, or may still be. Pass the error's `transaction` to `Client.status`.
        - `IdempotencyConflict`: the idempotency key was already used for other steps or, with the reason `cancelled`, was cancelled.
        - `AlreadyExecuted`: a payment with the idempotency key was already made, but no node returned its receipt.
        """
        payment = Payment(steps, idempotency_key=idempotency_key, valid_until=valid_until, sponsor=sponsor)
        return AsyncReceipt(self._client, await self._run("send", vars(payment), co_signers))

    async def call(
        self,
        contract: AsyncContract,
        name: str,
        *arguments: Any,
        value: int | None = None,
        gas: int | None = None,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
    ) -> AsyncReceipt:
        """Calls a function of a contract, as `send` does. If the contract reverts, the error's `revert` has the reason.

        Raises the errors of `send`, and `InvalidInput` if the name or the arguments do not match the contract's ABI.
        """
        step = contract.step(name, *arguments, value=value, gas=gas)
        return await self._send_call(contract, Payment([step], idempotency_key=idempotency_key, valid_until=valid_until))

    async def call_service(self, operation: str | bytes, *, gas: int | None = None, idempotency_key: str | None = None) -> bytes:
        """Sends an operation to the chain's service as `send` does, and returns the reply. Text is sent as UTF-8.

        Raises the errors of `send`. To add a payment, pass `steps.call_service` to `send`, and read the receipt's `replies`.
        """
        receipt = await self.send([builders.call_service(operation, gas=gas)], idempotency_key=idempotency_key)
        return receipt.replies[0]

    async def deploy(
        self,
        artifact: CompilerOutput,
        *arguments: Any,
        salt: int | bytes = 0,
        value: int | None = None,
        gas: int | None = None,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
    ) -> tuple[AsyncContract, AsyncReceipt]:
        """Deploys an artifact of Hardhat or Foundry through the CREATE2 factory, which is the constructor's `msg.sender`.

        Raises the errors of `send`, and `InvalidInput` if the artifact or the constructor's arguments are invalid.
        """
        contract, step = self._client.deployment(artifact, *arguments, salt=salt, value=value, gas=gas)
        return contract, await self._send_call(contract, Payment([step], idempotency_key=idempotency_key, valid_until=valid_until))

    async def _send_call(self, contract: AsyncContract, payment: Payment) -> AsyncReceipt:
        return AsyncReceipt(self._client, succeeded(await self._run("send_call", {**vars(payment), "abi": contract.abi})))

    async def send_many(self, payments: Iterable[Payment], *, co_signers: Sequence[Signer] = ()) -> list[AsyncReceipt | QuorateError]:
        """Sends many transactions much faster than `send`, and returns the receipt or the error of each, in the same order.

        Raises an error only before anything is sent, such as `InvalidInput` if one transaction has too many steps. The errors
        in the result are those of `send`.
        """
        keys = [one.public_key for one in co_signers]
        results = await self._run("send_many", {"transactions": [{**vars(one), "co_signers": keys} for one in payments]}, co_signers)
        return [from_core(result["error"]) if "error" in result else AsyncReceipt(self._client, result) for result in results]

    async def prepare(
        self,
        steps: Sequence[api.StepInput],
        *,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
        sponsor: AddressLike | None = None,
    ) -> TransactionFile:
        """Signs a transaction for others to sign too. It becomes void if the account sends anything else before it.

        Raises `InvalidInput`, `SignerFailed`, `NotFound`, `Rejected`, `Unavailable` or `Unverified`, as `send` does. Nothing is
        submitted, so it is safe to repeat the call.
        """
        payment = Payment(steps, idempotency_key=idempotency_key, valid_until=valid_until, sponsor=sponsor)
        return TransactionFile((await self._run("prepare", vars(payment)))["text"])

    async def request_payments(self, payer: AddressLike, payments: Iterable[RequestedPayment], lifetime: timedelta) -> PaymentRequest:
        """Creates a request for up to 21,000 payments from the account `payer`, which expires after at most 366 days.

        This account's first key is the author. It need not be one of the payer's keys, and it does not approve the request by
        creating it. Its signatures must be deterministic, as those of a key file are.

        Raises `IdempotencyConflict` if a reference is already paid or cancelled, and otherwise the errors of `send`.
        """
        if not isinstance(lifetime, timedelta):
            raise InvalidInput(f"the lifetime must be a timedelta, not {lifetime!r}")
        lifetime_ms = max(lifetime // timedelta(milliseconds=1), 0)
        arguments = {"payer": payer, "payments": [payment_json(one) for one in payments], "lifetime_ms": lifetime_ms}
        return PaymentRequest((await self._run("request_payments", arguments))["text"])

    async def request_cancellation(self, request: PaymentRequest) -> PaymentRequest:
        """Creates a request that cancels the unused references of another for ever, once it has been approved and submitted."""
        return PaymentRequest((await self._run("request_cancellation", {"request": request.data.hex()}))["text"])

    async def withdraw_request(self, request: PaymentRequest) -> RequestReview:
        """Makes a request of this author void, and returns its review. Check its `state`, because a submission may have been first."""
        return review_from_json(await self._run("request_withdraw", {"request": request.data.hex()}))

    async def withdraw_all_requests(self) -> int:
        """Makes all open requests of this author void without their files, and returns their number. Check `reference_states` next."""
        return cast("int", await self._run("request_withdraw_all", {}))

    async def carrier_registrations(self, count: int) -> list[api.StepInput]:
        """Returns the steps with which an admin lets this account keep `count` payment requests open on a permissioned chain.

        Send them in transactions of up to 63 steps. The list is empty if nothing is left to register.
        """
        return cast("list[api.StepInput]", await self._run("request_registrations", {"count": count}))

    async def payment_status(self, idempotency_key: str) -> api.TxStatusView:
        """Reports what became of the account's payment with this idempotency key, or raises `IdempotencyConflict` if it is cancelled."""
        return await self._client.api.payment_status(self, idempotency_key)

    async def skip_nonce(self, nonce: int) -> bool:
        """Uses up a nonce with an empty transaction. Returns `False` if another transaction used it first.

        Raises `OutcomeUnknown` if the nonce is still unused at the timeout, for example because an earlier one is unused. It can
        also fail with `InvalidInput`, `SignerFailed`, `NotFound`, `Rejected`, `Unavailable` or `Unverified`, as `send` does.
        """
        return cast("bool", await self._run("skip_nonce", {"nonce": nonce}))

    async def replace(
        self,
        nonce: int,
        steps: Sequence[api.StepInput],
        *,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
        sponsor: AddressLike | None = None,
        co_signers: Sequence[Signer] = (),
    ) -> AsyncReceipt:
        """Sends a transaction in place of the pending one with this nonce. Its receipt proves that the other is never committed.

        If the other has already made the same payment with the same idempotency key, its receipt is returned as `repeated`.

        Raises the errors of `send`, and `NeverCommitted` if another transaction was committed first. That can be the pending one or
        an earlier attempt of this call, so find out which it was before you pay again. If an earlier nonce is missing, it raises
        `OutcomeUnknown` as soon as a node has accepted the replacement, which then waits.
        """
        payment = Payment(steps, idempotency_key=idempotency_key, valid_until=valid_until, sponsor=sponsor)
        return AsyncReceipt(self._client, await self._run("replace", {**vars(payment), "nonce": nonce}, co_signers))

    async def cancel(self, nonce: int, *, idempotency_key: str | None = None) -> AsyncReceipt:
        """Cancels the pending transaction with this nonce, by replacing it with one that pays nothing.

        The `idempotency_key` is cancelled too, for good. No client can then make that payment with another nonce.

        Raises the errors of `replace`, and `TransactionFailed` if the key was already used or cancelled. After any error, the payment
        may have been made, or may still be.
        """
        return await self.replace(nonce, [], idempotency_key=idempotency_key)
