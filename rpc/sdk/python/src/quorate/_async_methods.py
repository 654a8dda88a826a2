# Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
"""The methods of a node's API."""

from collections.abc import AsyncIterator
from typing import Any, Literal, cast

from . import api
from ._async_driver import AsyncDriver
from ._pages import Position
from ._values import AddressLike


class AsyncMethods:
    """The methods of a node's API. Those that have proofs, except `statement`, are verified if the client has a genesis document."""

    def __init__(self, driver: AsyncDriver) -> None:
        self._driver = driver

    async def _call(self, method: str, params: dict[str, Any], page_height: int | None = None) -> Any:
        given = {name: value for name, value in params.items() if value is not None}
        return await self._driver.run("call", {"method": method, "params": given, "page_height": page_height})

    async def _items(self, method: str, field: str, params: dict[str, Any]) -> AsyncIterator[Any]:
        position = Position(params["cursor"])
        while True:
            page = await self._call(method, {**params, "cursor": position.cursor}, position.height)
            for item in page[field]:
                yield item
            if not position.advance(page):
                return

    async def account(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AccountViewAnswer:
        """Returns an account's balances, nonce, keys, roles and quota."""
        return cast("api.AccountViewAnswer", await self._call("account", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def account_name(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AccountNameViewAnswer:
        """Returns the display name that an account's organisation has given it. An account without one is not found."""
        return cast("api.AccountNameViewAnswer", await self._call("account_name", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def assemble_tx(self, body: str, signatures: list[api.KeySignature]) -> api.AssembledView:
        """Verifies signatures and attaches them to a transaction body. Nothing is submitted."""
        return cast("api.AssembledView", await self._call("assemble_tx", {"body": body, "signatures": signatures}))

    async def asset(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AssetViewAnswer:
        """Returns an asset's issuer, symbol, rules and supply."""
        return cast("api.AssetViewAnswer", await self._call("asset", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def asset_controls(self, id: str, holder: AddressLike | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AssetControlsViewAnswer:
        """Returns the powers over a controlled asset, and who holds them. An asset without controls is not found."""
        return cast("api.AssetControlsViewAnswer", await self._call("asset_controls", {"id": id, "holder": holder, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def attest(self, challenge: str) -> api.SignedAttestation:
        """Returns this validator's signed statement of its latest committed block. Query several validators to detect a
        node that serves outdated state."""
        return cast("api.SignedAttestation", await self._call("attest", {"challenge": challenge}))

    async def attest_settled(self, challenge: str) -> api.SignedAttestation:
        """Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The
        responses of a quorum cover every block that was committed before the request."""
        return cast("api.SignedAttestation", await self._call("attest_settled", {"challenge": challenge}))

    async def available_services(self) -> api.AvailableServicesView:
        """Returns the services that this node's program can run. `registry_settings` names the one that the chain
        runs."""
        return cast("api.AvailableServicesView", await self._call("available_services", {}))

    async def balance_history(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, points: int | None = None) -> api.BalancePointSeries:
        """Returns an account's balance at regular times in a period. The node must have `history` turned on."""
        return cast("api.BalancePointSeries", await self._call("balance_history", {"address": address, "asset": asset, "from": from_, "to": to, "points": points}))

    async def block(self, height: int | str) -> api.BlockViewAnswer:
        """Returns the block at a height, with its transactions."""
        return cast("api.BlockViewAnswer", await self._call("block", {"height": height}))

    async def block_at(self, time: str) -> api.BlockAtView:
        """Returns the last block at or before a time. Pass its height to a state query to read the state at that
        time."""
        return cast("api.BlockAtView", await self._call("block_at", {"time": time}))

    async def block_by_hash(self, hash: str) -> api.BlockViewAnswer:
        """Returns the block with a given hash, with its transactions."""
        return cast("api.BlockViewAnswer", await self._call("block_by_hash", {"hash": hash}))

    async def block_results(self, height: int | str) -> api.ResultsViewAnswer:
        """Returns the receipts of all transactions in a block."""
        return cast("api.ResultsViewAnswer", await self._call("block_results", {"height": height}))

    async def block_search(self, query: str | None = None, page: int | None = None, per_page: int | None = None, before: str | None = None) -> api.FoundBlocks:
        """Searches for blocks that contain a transaction matching a query, newest first."""
        return cast("api.FoundBlocks", await self._call("block_search", {"query": query, "page": page, "per_page": per_page, "before": before}))

    async def blockchain(self, min_height: int | None = None, max_height: int | None = None) -> api.FoundBlocks:
        """Returns the headers of up to 100 consecutive blocks, newest first."""
        return cast("api.FoundBlocks", await self._call("blockchain", {"min_height": min_height, "max_height": max_height}))

    async def broadcast_evidence(self, evidence: str) -> api.EvidenceView:
        """Submits evidence that a validator signed two conflicting consensus messages."""
        return cast("api.EvidenceView", await self._call("broadcast_evidence", {"evidence": evidence}))

    async def check_tx(self, tx: str) -> api.CheckedView:
        """Checks a transaction against the current state, including its signatures, without submitting it."""
        return cast("api.CheckedView", await self._call("check_tx", {"tx": tx}))

    async def collection(self, collection: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.CollectionViewAnswer:
        """Returns the current terms of a collection of private records, their signatures, and the number of records."""
        return cast("api.CollectionViewAnswer", await self._call("collection", {"collection": collection, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def collection_record(self, collection: str, commitment: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RecordViewAnswer:
        """Returns the public facts about a private record, such as its writer and whether it is current."""
        return cast("api.RecordViewAnswer", await self._call("collection_record", {"collection": collection, "commitment": commitment, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def collection_records(self, collection: str, from_: str | None = None, limit: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RecordsViewAnswer:
        """Lists the public facts about a collection's records, newest first. A proof shows that none is left out."""
        return cast("api.RecordsViewAnswer", await self._call("collection_records", {"collection": collection, "from": from_, "limit": limit, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def commit(self, height: int | str) -> api.CommitView:
        """Returns a block's header and execution result, with the commit certificate that proves them."""
        return cast("api.CommitView", await self._call("commit", {"height": height}))

    async def consensus_params(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ParametersAnswer:
        """Returns the chain parameters."""
        return cast("api.ParametersAnswer", await self._call("consensus_params", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def consensus_state(self) -> api.ConsensusView:
        """Returns the current consensus view, the voting validators and the blocks that are being voted on."""
        return cast("api.ConsensusView", await self._call("consensus_state", {}))

    async def contract_code(self, address: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None, version_4: bool | None = None) -> api.ContractCodeViewAnswer:
        """Returns the code of a contract or linked asset. The code is empty if the address is neither."""
        return cast("api.ContractCodeViewAnswer", await self._call("contract_code", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms, "version_4": version_4}))

    async def contract_read(self, input: str, address: str | None = None, from_: str | None = None, value: str | None = None, gas: int | None = None, height: int | str | None = None, min_height: int | None = None) -> api.ContractReadView:
        """Runs a contract call without changing the state, and returns its output. The result has no proof."""
        return cast("api.ContractReadView", await self._call("contract_read", {"address": address, "input": input, "from": from_, "value": value, "gas": gas, "height": height, "min_height": min_height}))

    async def contract_settings(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ContractSettingsViewAnswer:
        """Returns the contract mode and the EVM chain id."""
        return cast("api.ContractSettingsViewAnswer", await self._call("contract_settings", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def contract_storage(self, address: str, slots: list[str], height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None, version_4: bool | None = None) -> api.ContractStorageViewAnswer:
        """Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one
        proof."""
        return cast("api.ContractStorageViewAnswer", await self._call("contract_storage", {"address": address, "slots": slots, "height": height, "min_height": min_height, "max_age_ms": max_age_ms, "version_4": version_4}))

    async def data(self, namespace: AddressLike, key: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DataViewAnswer:
        """Returns a data entry, which is a value stored under a key in an account's namespace."""
        return cast("api.DataViewAnswer", await self._call("data", {"namespace": namespace, "key": key, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def data_many(self, namespace: AddressLike, keys: list[str], height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DataManyViewAnswer:
        """Returns up to 32 data entries of one namespace, read at the same height and covered by one proof."""
        return cast("api.DataManyViewAnswer", await self._call("data_many", {"namespace": namespace, "keys": keys, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def decode_tx(self, tx: str) -> api.EncodedTxView:
        """Decodes a signed transaction or a transaction body into JSON, and describes it in sentences."""
        return cast("api.EncodedTxView", await self._call("decode_tx", {"tx": tx}))

    async def document(self, account: AddressLike, digest: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DocumentViewAnswer:
        """Returns the record of a document hash that an account has anchored on the chain, including its time."""
        return cast("api.DocumentViewAnswer", await self._call("document", {"account": account, "digest": digest, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def epochs(self, before: int | None = None, per_page: int | None = None) -> api.EpochsView:
        """Lists the epochs, newest first, each with its validators and the validator set change that started it."""
        return cast("api.EpochsView", await self._call("epochs", {"before": before, "per_page": per_page}))

    async def ethereum_address(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.EthereumAddressViewAnswer:
        """Returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked or a
        contract."""
        return cast("api.EthereumAddressViewAnswer", await self._call("ethereum_address", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def file(self, folder: AddressLike, path: str | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.FileViewAnswer:
        """Returns the type, size and digest of a file, directory or symbolic link in a shared folder."""
        return cast("api.FileViewAnswer", await self._call("file", {"folder": folder, "path": path, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def genesis(self) -> api.GenesisDocument:
        """Returns the chain's genesis document."""
        return cast("api.GenesisDocument", await self._call("genesis", {}))

    async def header(self, height: int | str) -> api.HeaderViewAnswer:
        """Returns a block's header and execution result."""
        return cast("api.HeaderViewAnswer", await self._call("header", {"height": height}))

    async def health(self) -> api.Health:
        """Reports whether the node is healthy and blocks can be committed, and gives the cause if not."""
        return cast("api.Health", await self._call("health", {}))

    async def hold(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.HoldViewAnswer:
        """Returns a hold's terms and state."""
        return cast("api.HoldViewAnswer", await self._call("hold", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def holds(self, address: AddressLike, offset: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.HoldsViewAnswer:
        """Returns up to 50 holds that are not empty, and that an account has funded or that may still pay it."""
        return cast("api.HoldsViewAnswer", await self._call("holds", {"address": address, "offset": offset, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def light(self, from_: int) -> api.LightView:
        """Returns the last block of each epoch with the next validator set, so that a light client can verify validator
        set changes."""
        return cast("api.LightView", await self._call("light", {"from": from_}))

    async def links(self) -> api.LinksView:
        """Lists the round trip, queue and throughput of the connection to each peer."""
        return cast("api.LinksView", await self._call("links", {}))

    async def list_accounts(self, organisation: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.AccountRowPage:
        """Lists all accounts, or those of one organisation, by address."""
        return cast("api.AccountRowPage", await self._call("list_accounts", {"organisation": organisation, "order": order, "cursor": cursor, "limit": limit}))

    def iter_accounts(self, organisation: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.AccountRow]:
        """Yields the items of all pages of `list_accounts`, without verifying them."""
        return self._items("list_accounts", "items", {"organisation": organisation, "order": order, "cursor": cursor, "limit": limit})

    async def list_assets(self, symbol: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.AssetViewPage:
        """Lists the assets by id."""
        return cast("api.AssetViewPage", await self._call("list_assets", {"symbol": symbol, "order": order, "cursor": cursor, "limit": limit}))

    def iter_assets(self, symbol: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.AssetView]:
        """Yields the items of all pages of `list_assets`, without verifying them."""
        return self._items("list_assets", "items", {"symbol": symbol, "order": order, "cursor": cursor, "limit": limit})

    async def list_blocks(self, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.BlockRowPage:
        """Lists the blocks of a period."""
        return cast("api.BlockRowPage", await self._call("list_blocks", {"from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit}))

    def iter_blocks(self, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.BlockRow]:
        """Yields the items of all pages of `list_blocks`, without verifying them."""
        return self._items("list_blocks", "items", {"from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit})

    async def list_collections(self, member: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.CollectionRowPage:
        """Lists the collections of private records by id, with their public terms."""
        return cast("api.CollectionRowPage", await self._call("list_collections", {"member": member, "order": order, "cursor": cursor, "limit": limit}))

    def iter_collections(self, member: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.CollectionRow]:
        """Yields the items of all pages of `list_collections`, without verifying them."""
        return self._items("list_collections", "items", {"member": member, "order": order, "cursor": cursor, "limit": limit})

    async def list_data(self, namespace: AddressLike, prefix: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.DataRowPage:
        """Lists the data entries in an account's namespace by key, without their values."""
        return cast("api.DataRowPage", await self._call("list_data", {"namespace": namespace, "prefix": prefix, "order": order, "cursor": cursor, "limit": limit}))

    def iter_data(self, namespace: AddressLike, prefix: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.DataRow]:
        """Yields the items of all pages of `list_data`, without verifying them."""
        return self._items("list_data", "items", {"namespace": namespace, "prefix": prefix, "order": order, "cursor": cursor, "limit": limit})

    async def list_holders(self, id: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.HolderRowPage:
        """Lists the accounts that hold an asset, by address."""
        return cast("api.HolderRowPage", await self._call("list_holders", {"id": id, "order": order, "cursor": cursor, "limit": limit}))

    def iter_holders(self, id: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.HolderRow]:
        """Yields the items of all pages of `list_holders`, without verifying them."""
        return self._items("list_holders", "items", {"id": id, "order": order, "cursor": cursor, "limit": limit})

    async def list_organisations(self, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.OrganisationViewPage:
        """Lists the organisations by id."""
        return cast("api.OrganisationViewPage", await self._call("list_organisations", {"order": order, "cursor": cursor, "limit": limit}))

    def iter_organisations(self, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.OrganisationView]:
        """Yields the items of all pages of `list_organisations`, without verifying them."""
        return self._items("list_organisations", "items", {"order": order, "cursor": cursor, "limit": limit})

    async def list_publishers(self, code_hash: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.PublisherRowPage:
        """Lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing is
        checked."""
        return cast("api.PublisherRowPage", await self._call("list_publishers", {"code_hash": code_hash, "order": order, "cursor": cursor, "limit": limit}))

    def iter_publishers(self, code_hash: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.PublisherRow]:
        """Yields the items of all pages of `list_publishers`, without verifying them."""
        return self._items("list_publishers", "items", {"code_hash": code_hash, "order": order, "cursor": cursor, "limit": limit})

    async def list_transactions(self, account: AddressLike | None = None, sender: AddressLike | None = None, receiver: AddressLike | None = None, asset: str | None = None, memo: str | None = None, reference: str | None = None, digest: str | None = None, contract: str | None = None, topic: str | None = None, token_holder: str | None = None, collection: str | None = None, commitment: str | None = None, action: Literal["forced_transfer", "token_minted", "token_burned", "hold_created", "hold_claimed", "hold_released", "hold_refunded", "hold_paid", "account_left"] | None = None, hold: str | None = None, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.TransactionRowPage:
        """Lists committed transactions with their amounts and memos, by period, account, asset, memo, reference,
        document, contract, collection, action or hold."""
        return cast("api.TransactionRowPage", await self._call("list_transactions", {"account": account, "sender": sender, "receiver": receiver, "asset": asset, "memo": memo, "reference": reference, "digest": digest, "contract": contract, "topic": topic, "token_holder": token_holder, "collection": collection, "commitment": commitment, "action": action, "hold": hold, "from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit}))

    def iter_transactions(self, account: AddressLike | None = None, sender: AddressLike | None = None, receiver: AddressLike | None = None, asset: str | None = None, memo: str | None = None, reference: str | None = None, digest: str | None = None, contract: str | None = None, topic: str | None = None, token_holder: str | None = None, collection: str | None = None, commitment: str | None = None, action: Literal["forced_transfer", "token_minted", "token_burned", "hold_created", "hold_claimed", "hold_released", "hold_refunded", "hold_paid", "account_left"] | None = None, hold: str | None = None, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> AsyncIterator[api.TransactionRow]:
        """Yields the items of all pages of `list_transactions`, without verifying them."""
        return self._items("list_transactions", "items", {"account": account, "sender": sender, "receiver": receiver, "asset": asset, "memo": memo, "reference": reference, "digest": digest, "contract": contract, "topic": topic, "token_holder": token_holder, "collection": collection, "commitment": commitment, "action": action, "hold": hold, "from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit})

    async def membership(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.MembershipViewAnswer:
        """Returns an account's organisation, and whether the account has consented to it."""
        return cast("api.MembershipViewAnswer", await self._call("membership", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def net_info(self) -> api.NetInfoView:
        """Lists the peers that the node is connected to."""
        return cast("api.NetInfoView", await self._call("net_info", {}))

    async def num_unconfirmed_txs(self) -> api.NumUnconfirmedView:
        """Returns the number of transactions in the node's mempool."""
        return cast("api.NumUnconfirmedView", await self._call("num_unconfirmed_txs", {}))

    async def organisation(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.OrganisationViewAnswer:
        """Returns an organisation's name, status and state usage."""
        return cast("api.OrganisationViewAnswer", await self._call("organisation", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def organisation_activity(self, id: str, from_: str | None = None, to: str | None = None, points: int | None = None) -> api.ActivityPointSeries:
        """Counts the transactions that an organisation's accounts sent in each interval of a period. The node must have
        `history` turned on."""
        return cast("api.ActivityPointSeries", await self._call("organisation_activity", {"id": id, "from": from_, "to": to, "points": points}))

    async def payment_status(self, address: AddressLike, idempotency_key: str, min_height: int | None = None) -> api.TxStatusView:
        """Reports the status of the payment that an account made with an idempotency key. Only a successful transaction
        counts as committed, because a failed one leaves the key unused. A cancelled key gives the error
        `bad_parameters`."""
        return cast("api.TxStatusView", await self._call("payment_status", {"address": address, "idempotency_key": idempotency_key, "min_height": min_height}))

    async def pending_nonce(self, address: AddressLike) -> api.PendingNonceView:
        """Returns the nonce for an account's next transaction, counting those in this node's mempool, and the nonces
        that hold up its pending transactions."""
        return cast("api.PendingNonceView", await self._call("pending_nonce", {"address": address}))

    async def poll_events(self, query: str | None = None, since: str | None = None, wait_ms: int | None = None) -> api.EventsView:
        """Returns the next committed transactions or blocks that match a query, oldest first. If there are none yet, it
        waits for them (long polling)."""
        return cast("api.EventsView", await self._call("poll_events", {"query": query, "since": since, "wait_ms": wait_ms}))

    async def prepare_tx(self, account: AddressLike, instructions: list[api.StepInput], nonce: int | None = None, valid_until: int | None = None, sponsor: AddressLike | None = None, idempotency_key: str | None = None, allow_unchecked_payees: bool | None = None, allow_weaker_keys: bool | None = None) -> api.EncodedTxView:
        """Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted."""
        return cast("api.EncodedTxView", await self._call("prepare_tx", {"account": account, "instructions": instructions, "nonce": nonce, "valid_until": valid_until, "sponsor": sponsor, "idempotency_key": idempotency_key, "allow_unchecked_payees": allow_unchecked_payees, "allow_weaker_keys": allow_weaker_keys}))

    async def proposals(self) -> api.ProposalsView:
        """Returns the governance proposals that have a valid approval on the chain's board, with their effect and
        approvers."""
        return cast("api.ProposalsView", await self._call("proposals", {}))

    async def query_state(self, key: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.EntryViewAnswer:
        """Returns any raw state entry by its encoded key, with the value `null` if the entry does not exist."""
        return cast("api.EntryViewAnswer", await self._call("query_state", {"key": key, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def recovery(self) -> api.RecoveryView:
        """Returns each validator's key age and proactive recovery status, and the resulting window of vulnerability."""
        return cast("api.RecoveryView", await self._call("recovery", {}))

    async def registry_settings(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RegistrySettingsViewAnswer:
        """Returns the settings that protocol version 4 adds."""
        return cast("api.RegistrySettingsViewAnswer", await self._call("registry_settings", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def rules(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RulesViewAnswer:
        """Returns the protocol version of the next block, and the time at which the last governance proposal took
        effect."""
        return cast("api.RulesViewAnswer", await self._call("rules", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def seat(self, identity: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.SeatViewAnswer:
        """Looks up a current validator by its identity key, and returns its index, keys, address and joining time."""
        return cast("api.SeatViewAnswer", await self._call("seat", {"identity": identity, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def sent_tx(self, address: AddressLike, nonce: int) -> api.TransactionAnswerAnswer:
        """Returns the committed transaction that an account sent with a given nonce. Unlike `tx`, this method still
        finds a transaction whose id changed because a surplus signature was removed."""
        return cast("api.TransactionAnswerAnswer", await self._call("sent_tx", {"address": address, "nonce": nonce}))

    async def service_query(self, query: str, height: int | str | None = None, min_height: int | None = None, challenge: str | None = None) -> api.ServiceQueryView:
        """Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of
        a quorum."""
        return cast("api.ServiceQueryView", await self._call("service_query", {"query": query, "height": height, "min_height": min_height, "challenge": challenge}))

    async def signed_tx_status(self, tx: str, wait_ms: int | None = None) -> api.TxStatusView:
        """Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell
        that a transaction that the node has never seen can never be committed."""
        return cast("api.TxStatusView", await self._call("signed_tx_status", {"tx": tx, "wait_ms": wait_ms}))

    async def similar_payments(self, address: AddressLike, references: list[str] | None = None, fingerprint: str | None = None) -> api.SimilarPaymentsView:
        """Finds an account's payments that a new one would probably repeat: those with the same reference in another
        letter case or Unicode form, and a pending one with equal steps."""
        return cast("api.SimilarPaymentsView", await self._call("similar_payments", {"address": address, "references": references, "fingerprint": fingerprint}))

    async def simulate_tx(self, tx: str) -> api.SimulatedView:
        """Simulates a transaction on the current state and returns its receipt, without checking its signatures or
        nonce."""
        return cast("api.SimulatedView", await self._call("simulate_tx", {"tx": tx}))

    async def statement(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, cursor: str | None = None, limit: int | None = None, allow_other_payments: bool | None = None) -> api.StatementAnswer:
        """Returns an account's opening balance, movements and closing balance for one asset and period. The node must
        have `history` turned on."""
        return cast("api.StatementAnswer", await self._call("statement", {"address": address, "asset": asset, "from": from_, "to": to, "cursor": cursor, "limit": limit, "allow_other_payments": allow_other_payments}))

    def iter_statement(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, cursor: str | None = None, limit: int | None = None, allow_other_payments: bool | None = None) -> AsyncIterator[api.Line]:
        """Yields the movements of all pages of `statement`, without verifying them."""
        return self._items("statement", "movements", {"address": address, "asset": asset, "from": from_, "to": to, "cursor": cursor, "limit": limit, "allow_other_payments": allow_other_payments})

    async def status(self) -> api.Status:
        """Returns the node's identity, latest block and consensus status."""
        return cast("api.Status", await self._call("status", {}))

    async def sync(self) -> api.SyncView:
        """Returns the range of blocks and the state snapshots that the node stores, and its sync progress."""
        return cast("api.SyncView", await self._call("sync", {}))

    async def trace_tx(self, id: str) -> api.TraceView:
        """Executes a committed transaction again and returns its internal calls. The result has no proof."""
        return cast("api.TraceView", await self._call("trace_tx", {"id": id}))

    async def tx(self, id: str) -> api.TransactionAnswerAnswer:
        """Returns a committed transaction and its receipt."""
        return cast("api.TransactionAnswerAnswer", await self._call("tx", {"id": id}))

    async def tx_search(self, query: str | None = None, page: int | None = None, per_page: int | None = None, before: str | None = None) -> api.FoundTransactions:
        """Searches for committed transactions that match a query, newest first."""
        return cast("api.FoundTransactions", await self._call("tx_search", {"query": query, "page": page, "per_page": per_page, "before": before}))

    async def tx_status(self, id: str) -> api.TxStatusView:
        """Reports whether a transaction is committed, is pending, can never be committed, or is unknown to this
        node."""
        return cast("api.TxStatusView", await self._call("tx_status", {"id": id}))

    async def unconfirmed_txs(self, page: int | None = None, per_page: int | None = None) -> api.UnconfirmedView:
        """Lists the transactions in the node's mempool, oldest first."""
        return cast("api.UnconfirmedView", await self._call("unconfirmed_txs", {"page": page, "per_page": per_page}))

    async def validators(self, page: int | None = None, per_page: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ValidatorsViewAnswer:
        """Returns a page of the validator set that signs the next block."""
        return cast("api.ValidatorsViewAnswer", await self._call("validators", {"page": page, "per_page": per_page, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    async def vaults(self, organisation: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.VaultsViewAnswer:
        """Returns the keys and addresses of an organisation's vaults, with the signature of its identity key."""
        return cast("api.VaultsViewAnswer", await self._call("vaults", {"organisation": organisation, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))
