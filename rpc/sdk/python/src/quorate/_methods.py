# Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
"""The methods of a node's API."""

from collections.abc import Iterator
from typing import Any, Literal, cast

from . import api
from ._driver import Driver
from ._pages import Position
from ._values import AddressLike


class Methods:
    """The methods of a node's API. Those that have proofs, except `statement`, are verified if the client has a genesis document."""

    def __init__(self, driver: Driver) -> None:
        self._driver = driver

    def _call(self, method: str, params: dict[str, Any], page_height: int | None = None) -> Any:
        given = {name: value for name, value in params.items() if value is not None}
        return self._driver.run("call", {"method": method, "params": given, "page_height": page_height})

    def _items(self, method: str, field: str, params: dict[str, Any]) -> Iterator[Any]:
        position = Position(params["cursor"])
        while True:
            page = self._call(method, {**params, "cursor": position.cursor}, position.height)
            yield from page[field]
            if not position.advance(page):
                return

    def account(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AccountViewAnswer:
        """Returns an account's balances, nonce, keys, roles and quota."""
        return cast("api.AccountViewAnswer", self._call("account", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def account_name(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AccountNameViewAnswer:
        """Returns the display name that an account's organisation has given it. An account without one is not found."""
        return cast("api.AccountNameViewAnswer", self._call("account_name", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def assemble_tx(self, body: str, signatures: list[api.KeySignature]) -> api.AssembledView:
        """Verifies signatures and attaches them to a transaction body. Nothing is submitted."""
        return cast("api.AssembledView", self._call("assemble_tx", {"body": body, "signatures": signatures}))

    def asset(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AssetViewAnswer:
        """Returns an asset's issuer, symbol, rules and supply."""
        return cast("api.AssetViewAnswer", self._call("asset", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def asset_controls(self, id: str, holder: AddressLike | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.AssetControlsViewAnswer:
        """Returns the powers over a controlled asset, and who holds them. An asset without controls is not found."""
        return cast("api.AssetControlsViewAnswer", self._call("asset_controls", {"id": id, "holder": holder, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def attest(self, challenge: str) -> api.SignedAttestation:
        """Returns this validator's signed statement of its latest committed block. Query several validators to detect a
        node that serves outdated state."""
        return cast("api.SignedAttestation", self._call("attest", {"challenge": challenge}))

    def attest_settled(self, challenge: str) -> api.SignedAttestation:
        """Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The
        responses of a quorum cover every block that was committed before the request."""
        return cast("api.SignedAttestation", self._call("attest_settled", {"challenge": challenge}))

    def available_services(self) -> api.AvailableServicesView:
        """Returns the services that this node's program can run. `registry_settings` names the one that the chain
        runs."""
        return cast("api.AvailableServicesView", self._call("available_services", {}))

    def balance_history(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, points: int | None = None) -> api.BalancePointSeries:
        """Returns an account's balance at regular times in a period. The node must have `history` turned on."""
        return cast("api.BalancePointSeries", self._call("balance_history", {"address": address, "asset": asset, "from": from_, "to": to, "points": points}))

    def block(self, height: int | str) -> api.BlockViewAnswer:
        """Returns the block at a height, with its transactions."""
        return cast("api.BlockViewAnswer", self._call("block", {"height": height}))

    def block_at(self, time: str) -> api.BlockAtView:
        """Returns the last block at or before a time. Pass its height to a state query to read the state at that
        time."""
        return cast("api.BlockAtView", self._call("block_at", {"time": time}))

    def block_by_hash(self, hash: str) -> api.BlockViewAnswer:
        """Returns the block with a given hash, with its transactions."""
        return cast("api.BlockViewAnswer", self._call("block_by_hash", {"hash": hash}))

    def block_results(self, height: int | str) -> api.ResultsViewAnswer:
        """Returns the receipts of all transactions in a block."""
        return cast("api.ResultsViewAnswer", self._call("block_results", {"height": height}))

    def block_search(self, query: str | None = None, page: int | None = None, per_page: int | None = None, before: str | None = None) -> api.FoundBlocks:
        """Searches for blocks that contain a transaction matching a query, newest first."""
        return cast("api.FoundBlocks", self._call("block_search", {"query": query, "page": page, "per_page": per_page, "before": before}))

    def blockchain(self, min_height: int | None = None, max_height: int | None = None) -> api.FoundBlocks:
        """Returns the headers of up to 100 consecutive blocks, newest first."""
        return cast("api.FoundBlocks", self._call("blockchain", {"min_height": min_height, "max_height": max_height}))

    def broadcast_evidence(self, evidence: str) -> api.EvidenceView:
        """Submits evidence that a validator signed two conflicting consensus messages."""
        return cast("api.EvidenceView", self._call("broadcast_evidence", {"evidence": evidence}))

    def check_tx(self, tx: str) -> api.CheckedView:
        """Checks a transaction against the current state, including its signatures, without submitting it."""
        return cast("api.CheckedView", self._call("check_tx", {"tx": tx}))

    def collection(self, collection: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.CollectionViewAnswer:
        """Returns the current terms of a collection of private records, their signatures, and the number of records."""
        return cast("api.CollectionViewAnswer", self._call("collection", {"collection": collection, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def collection_record(self, collection: str, commitment: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RecordViewAnswer:
        """Returns the public facts about a private record, such as its writer and whether it is current."""
        return cast("api.RecordViewAnswer", self._call("collection_record", {"collection": collection, "commitment": commitment, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def collection_records(self, collection: str, from_: str | None = None, limit: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RecordsViewAnswer:
        """Lists the public facts about a collection's records, newest first. A proof shows that none is left out."""
        return cast("api.RecordsViewAnswer", self._call("collection_records", {"collection": collection, "from": from_, "limit": limit, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def commit(self, height: int | str) -> api.CommitView:
        """Returns a block's header and execution result, with the commit certificate that proves them."""
        return cast("api.CommitView", self._call("commit", {"height": height}))

    def consensus_params(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ParametersAnswer:
        """Returns the chain parameters."""
        return cast("api.ParametersAnswer", self._call("consensus_params", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def consensus_state(self) -> api.ConsensusView:
        """Returns the current consensus view, the voting validators and the blocks that are being voted on."""
        return cast("api.ConsensusView", self._call("consensus_state", {}))

    def contract_code(self, address: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None, version_4: bool | None = None) -> api.ContractCodeViewAnswer:
        """Returns the code of a contract or linked asset. The code is empty if the address is neither."""
        return cast("api.ContractCodeViewAnswer", self._call("contract_code", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms, "version_4": version_4}))

    def contract_read(self, input: str, address: str | None = None, from_: str | None = None, value: str | None = None, gas: int | None = None, height: int | str | None = None, min_height: int | None = None) -> api.ContractReadView:
        """Runs a contract call without changing the state, and returns its output. The result has no proof."""
        return cast("api.ContractReadView", self._call("contract_read", {"address": address, "input": input, "from": from_, "value": value, "gas": gas, "height": height, "min_height": min_height}))

    def contract_settings(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ContractSettingsViewAnswer:
        """Returns the contract mode and the EVM chain id."""
        return cast("api.ContractSettingsViewAnswer", self._call("contract_settings", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def contract_storage(self, address: str, slots: list[str], height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None, version_4: bool | None = None) -> api.ContractStorageViewAnswer:
        """Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one
        proof."""
        return cast("api.ContractStorageViewAnswer", self._call("contract_storage", {"address": address, "slots": slots, "height": height, "min_height": min_height, "max_age_ms": max_age_ms, "version_4": version_4}))

    def data(self, namespace: AddressLike, key: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DataViewAnswer:
        """Returns a data entry, which is a value stored under a key in an account's namespace."""
        return cast("api.DataViewAnswer", self._call("data", {"namespace": namespace, "key": key, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def data_many(self, namespace: AddressLike, keys: list[str], height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DataManyViewAnswer:
        """Returns up to 32 data entries of one namespace, read at the same height and covered by one proof."""
        return cast("api.DataManyViewAnswer", self._call("data_many", {"namespace": namespace, "keys": keys, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def decode_tx(self, tx: str) -> api.EncodedTxView:
        """Decodes a signed transaction or a transaction body into JSON, and describes it in sentences."""
        return cast("api.EncodedTxView", self._call("decode_tx", {"tx": tx}))

    def document(self, account: AddressLike, digest: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.DocumentViewAnswer:
        """Returns the record of a document hash that an account has anchored on the chain, including its time."""
        return cast("api.DocumentViewAnswer", self._call("document", {"account": account, "digest": digest, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def epochs(self, before: int | None = None, per_page: int | None = None) -> api.EpochsView:
        """Lists the epochs, newest first, each with its validators and the validator set change that started it."""
        return cast("api.EpochsView", self._call("epochs", {"before": before, "per_page": per_page}))

    def ethereum_address(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.EthereumAddressViewAnswer:
        """Returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked or a
        contract."""
        return cast("api.EthereumAddressViewAnswer", self._call("ethereum_address", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def file(self, folder: AddressLike, path: str | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.FileViewAnswer:
        """Returns the type, size and digest of a file, directory or symbolic link in a shared folder."""
        return cast("api.FileViewAnswer", self._call("file", {"folder": folder, "path": path, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def genesis(self) -> api.GenesisDocument:
        """Returns the chain's genesis document."""
        return cast("api.GenesisDocument", self._call("genesis", {}))

    def header(self, height: int | str) -> api.HeaderViewAnswer:
        """Returns a block's header and execution result."""
        return cast("api.HeaderViewAnswer", self._call("header", {"height": height}))

    def health(self) -> api.Health:
        """Reports whether the node is healthy and blocks can be committed, and gives the cause if not."""
        return cast("api.Health", self._call("health", {}))

    def hold(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.HoldViewAnswer:
        """Returns a hold's terms and state."""
        return cast("api.HoldViewAnswer", self._call("hold", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def holds(self, address: AddressLike, offset: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.HoldsViewAnswer:
        """Returns up to 50 holds that are not empty, and that an account has funded or that may still pay it."""
        return cast("api.HoldsViewAnswer", self._call("holds", {"address": address, "offset": offset, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def light(self, from_: int) -> api.LightView:
        """Returns the last block of each epoch with the next validator set, so that a light client can verify validator
        set changes."""
        return cast("api.LightView", self._call("light", {"from": from_}))

    def links(self) -> api.LinksView:
        """Lists the round trip, queue and throughput of the connection to each peer."""
        return cast("api.LinksView", self._call("links", {}))

    def list_accounts(self, organisation: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.AccountRowPage:
        """Lists all accounts, or those of one organisation, by address."""
        return cast("api.AccountRowPage", self._call("list_accounts", {"organisation": organisation, "order": order, "cursor": cursor, "limit": limit}))

    def iter_accounts(self, organisation: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.AccountRow]:
        """Yields the items of all pages of `list_accounts`, without verifying them."""
        return self._items("list_accounts", "items", {"organisation": organisation, "order": order, "cursor": cursor, "limit": limit})

    def list_assets(self, symbol: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.AssetViewPage:
        """Lists the assets by id."""
        return cast("api.AssetViewPage", self._call("list_assets", {"symbol": symbol, "order": order, "cursor": cursor, "limit": limit}))

    def iter_assets(self, symbol: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.AssetView]:
        """Yields the items of all pages of `list_assets`, without verifying them."""
        return self._items("list_assets", "items", {"symbol": symbol, "order": order, "cursor": cursor, "limit": limit})

    def list_blocks(self, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.BlockRowPage:
        """Lists the blocks of a period."""
        return cast("api.BlockRowPage", self._call("list_blocks", {"from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit}))

    def iter_blocks(self, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.BlockRow]:
        """Yields the items of all pages of `list_blocks`, without verifying them."""
        return self._items("list_blocks", "items", {"from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit})

    def list_collections(self, member: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.CollectionRowPage:
        """Lists the collections of private records by id, with their public terms."""
        return cast("api.CollectionRowPage", self._call("list_collections", {"member": member, "order": order, "cursor": cursor, "limit": limit}))

    def iter_collections(self, member: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.CollectionRow]:
        """Yields the items of all pages of `list_collections`, without verifying them."""
        return self._items("list_collections", "items", {"member": member, "order": order, "cursor": cursor, "limit": limit})

    def list_data(self, namespace: AddressLike, prefix: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.DataRowPage:
        """Lists the data entries in an account's namespace by key, without their values."""
        return cast("api.DataRowPage", self._call("list_data", {"namespace": namespace, "prefix": prefix, "order": order, "cursor": cursor, "limit": limit}))

    def iter_data(self, namespace: AddressLike, prefix: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.DataRow]:
        """Yields the items of all pages of `list_data`, without verifying them."""
        return self._items("list_data", "items", {"namespace": namespace, "prefix": prefix, "order": order, "cursor": cursor, "limit": limit})

    def list_holders(self, id: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.HolderRowPage:
        """Lists the accounts that hold an asset, by address."""
        return cast("api.HolderRowPage", self._call("list_holders", {"id": id, "order": order, "cursor": cursor, "limit": limit}))

    def iter_holders(self, id: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.HolderRow]:
        """Yields the items of all pages of `list_holders`, without verifying them."""
        return self._items("list_holders", "items", {"id": id, "order": order, "cursor": cursor, "limit": limit})

    def list_organisations(self, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.OrganisationViewPage:
        """Lists the organisations by id."""
        return cast("api.OrganisationViewPage", self._call("list_organisations", {"order": order, "cursor": cursor, "limit": limit}))

    def iter_organisations(self, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.OrganisationView]:
        """Yields the items of all pages of `list_organisations`, without verifying them."""
        return self._items("list_organisations", "items", {"order": order, "cursor": cursor, "limit": limit})

    def list_publishers(self, code_hash: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.PublisherRowPage:
        """Lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing is
        checked."""
        return cast("api.PublisherRowPage", self._call("list_publishers", {"code_hash": code_hash, "order": order, "cursor": cursor, "limit": limit}))

    def iter_publishers(self, code_hash: str, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.PublisherRow]:
        """Yields the items of all pages of `list_publishers`, without verifying them."""
        return self._items("list_publishers", "items", {"code_hash": code_hash, "order": order, "cursor": cursor, "limit": limit})

    def list_transactions(self, account: AddressLike | None = None, sender: AddressLike | None = None, receiver: AddressLike | None = None, asset: str | None = None, memo: str | None = None, reference: str | None = None, digest: str | None = None, contract: str | None = None, topic: str | None = None, token_holder: str | None = None, collection: str | None = None, commitment: str | None = None, action: Literal["forced_transfer", "token_minted", "token_burned", "hold_created", "hold_claimed", "hold_released", "hold_refunded", "hold_paid", "account_left"] | None = None, hold: str | None = None, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> api.TransactionRowPage:
        """Lists committed transactions with their amounts and memos, by period, account, asset, memo, reference,
        document, contract, collection, action or hold."""
        return cast("api.TransactionRowPage", self._call("list_transactions", {"account": account, "sender": sender, "receiver": receiver, "asset": asset, "memo": memo, "reference": reference, "digest": digest, "contract": contract, "topic": topic, "token_holder": token_holder, "collection": collection, "commitment": commitment, "action": action, "hold": hold, "from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit}))

    def iter_transactions(self, account: AddressLike | None = None, sender: AddressLike | None = None, receiver: AddressLike | None = None, asset: str | None = None, memo: str | None = None, reference: str | None = None, digest: str | None = None, contract: str | None = None, topic: str | None = None, token_holder: str | None = None, collection: str | None = None, commitment: str | None = None, action: Literal["forced_transfer", "token_minted", "token_burned", "hold_created", "hold_claimed", "hold_released", "hold_refunded", "hold_paid", "account_left"] | None = None, hold: str | None = None, from_: str | None = None, to: str | None = None, order: Literal["asc", "desc"] | None = None, cursor: str | None = None, limit: int | None = None) -> Iterator[api.TransactionRow]:
        """Yields the items of all pages of `list_transactions`, without verifying them."""
        return self._items("list_transactions", "items", {"account": account, "sender": sender, "receiver": receiver, "asset": asset, "memo": memo, "reference": reference, "digest": digest, "contract": contract, "topic": topic, "token_holder": token_holder, "collection": collection, "commitment": commitment, "action": action, "hold": hold, "from": from_, "to": to, "order": order, "cursor": cursor, "limit": limit})

    def membership(self, address: AddressLike, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.MembershipViewAnswer:
        """Returns an account's organisation, and whether the account has consented to it."""
        return cast("api.MembershipViewAnswer", self._call("membership", {"address": address, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def net_info(self) -> api.NetInfoView:
        """Lists the peers that the node is connected to."""
        return cast("api.NetInfoView", self._call("net_info", {}))

    def num_unconfirmed_txs(self) -> api.NumUnconfirmedView:
        """Returns the number of transactions in the node's mempool."""
        return cast("api.NumUnconfirmedView", self._call("num_unconfirmed_txs", {}))

    def organisation(self, id: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.OrganisationViewAnswer:
        """Returns an organisation's name, status and state usage."""
        return cast("api.OrganisationViewAnswer", self._call("organisation", {"id": id, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def organisation_activity(self, id: str, from_: str | None = None, to: str | None = None, points: int | None = None) -> api.ActivityPointSeries:
        """Counts the transactions that an organisation's accounts sent in each interval of a period. The node must have
        `history` turned on."""
        return cast("api.ActivityPointSeries", self._call("organisation_activity", {"id": id, "from": from_, "to": to, "points": points}))

    def payment_status(self, address: AddressLike, idempotency_key: str, min_height: int | None = None) -> api.TxStatusView:
        """Reports the status of the payment that an account made with an idempotency key. Only a successful transaction
        counts as committed, because a failed one leaves the key unused. A cancelled key gives the error
        `bad_parameters`."""
        return cast("api.TxStatusView", self._call("payment_status", {"address": address, "idempotency_key": idempotency_key, "min_height": min_height}))

    def pending_nonce(self, address: AddressLike) -> api.PendingNonceView:
        """Returns the nonce for an account's next transaction, counting those in this node's mempool, and the nonces
        that hold up its pending transactions."""
        return cast("api.PendingNonceView", self._call("pending_nonce", {"address": address}))

    def poll_events(self, query: str | None = None, since: str | None = None, wait_ms: int | None = None) -> api.EventsView:
        """Returns the next committed transactions or blocks that match a query, oldest first. If there are none yet, it
        waits for them (long polling)."""
        return cast("api.EventsView", self._call("poll_events", {"query": query, "since": since, "wait_ms": wait_ms}))

    def prepare_tx(self, account: AddressLike, instructions: list[api.StepInput], nonce: int | None = None, valid_until: int | None = None, sponsor: AddressLike | None = None, idempotency_key: str | None = None, allow_unchecked_payees: bool | None = None, allow_weaker_keys: bool | None = None) -> api.EncodedTxView:
        """Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted."""
        return cast("api.EncodedTxView", self._call("prepare_tx", {"account": account, "instructions": instructions, "nonce": nonce, "valid_until": valid_until, "sponsor": sponsor, "idempotency_key": idempotency_key, "allow_unchecked_payees": allow_unchecked_payees, "allow_weaker_keys": allow_weaker_keys}))

    def proposals(self) -> api.ProposalsView:
        """Returns the governance proposals that have a valid approval on the chain's board, with their effect and
        approvers."""
        return cast("api.ProposalsView", self._call("proposals", {}))

    def query_state(self, key: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.EntryViewAnswer:
        """Returns any raw state entry by its encoded key, with the value `null` if the entry does not exist."""
        return cast("api.EntryViewAnswer", self._call("query_state", {"key": key, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def recovery(self) -> api.RecoveryView:
        """Returns each validator's key age and proactive recovery status, and the resulting window of vulnerability."""
        return cast("api.RecoveryView", self._call("recovery", {}))

    def registry_settings(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RegistrySettingsViewAnswer:
        """Returns the settings that protocol version 4 adds."""
        return cast("api.RegistrySettingsViewAnswer", self._call("registry_settings", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def rules(self, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.RulesViewAnswer:
        """Returns the protocol version of the next block, and the time at which the last governance proposal took
        effect."""
        return cast("api.RulesViewAnswer", self._call("rules", {"height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def seat(self, identity: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.SeatViewAnswer:
        """Looks up a current validator by its identity key, and returns its index, keys, address and joining time."""
        return cast("api.SeatViewAnswer", self._call("seat", {"identity": identity, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def sent_tx(self, address: AddressLike, nonce: int) -> api.TransactionAnswerAnswer:
        """Returns the committed transaction that an account sent with a given nonce. Unlike `tx`, this method still
        finds a transaction whose id changed because a surplus signature was removed."""
        return cast("api.TransactionAnswerAnswer", self._call("sent_tx", {"address": address, "nonce": nonce}))

    def service_query(self, query: str, height: int | str | None = None, min_height: int | None = None, challenge: str | None = None) -> api.ServiceQueryView:
        """Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of
        a quorum."""
        return cast("api.ServiceQueryView", self._call("service_query", {"query": query, "height": height, "min_height": min_height, "challenge": challenge}))

    def signed_tx_status(self, tx: str, wait_ms: int | None = None) -> api.TxStatusView:
        """Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell
        that a transaction that the node has never seen can never be committed."""
        return cast("api.TxStatusView", self._call("signed_tx_status", {"tx": tx, "wait_ms": wait_ms}))

    def similar_payments(self, address: AddressLike, references: list[str] | None = None, fingerprint: str | None = None) -> api.SimilarPaymentsView:
        """Finds an account's payments that a new one would probably repeat: those with the same reference in another
        letter case or Unicode form, and a pending one with equal steps."""
        return cast("api.SimilarPaymentsView", self._call("similar_payments", {"address": address, "references": references, "fingerprint": fingerprint}))

    def simulate_tx(self, tx: str) -> api.SimulatedView:
        """Simulates a transaction on the current state and returns its receipt, without checking its signatures or
        nonce."""
        return cast("api.SimulatedView", self._call("simulate_tx", {"tx": tx}))

    def statement(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, cursor: str | None = None, limit: int | None = None, allow_other_payments: bool | None = None) -> api.StatementAnswer:
        """Returns an account's opening balance, movements and closing balance for one asset and period. The node must
        have `history` turned on."""
        return cast("api.StatementAnswer", self._call("statement", {"address": address, "asset": asset, "from": from_, "to": to, "cursor": cursor, "limit": limit, "allow_other_payments": allow_other_payments}))

    def iter_statement(self, address: AddressLike, asset: str | None = None, from_: str | None = None, to: str | None = None, cursor: str | None = None, limit: int | None = None, allow_other_payments: bool | None = None) -> Iterator[api.Line]:
        """Yields the movements of all pages of `statement`, without verifying them."""
        return self._items("statement", "movements", {"address": address, "asset": asset, "from": from_, "to": to, "cursor": cursor, "limit": limit, "allow_other_payments": allow_other_payments})

    def status(self) -> api.Status:
        """Returns the node's identity, latest block and consensus status."""
        return cast("api.Status", self._call("status", {}))

    def sync(self) -> api.SyncView:
        """Returns the range of blocks and the state snapshots that the node stores, and its sync progress."""
        return cast("api.SyncView", self._call("sync", {}))

    def trace_tx(self, id: str) -> api.TraceView:
        """Executes a committed transaction again and returns its internal calls. The result has no proof."""
        return cast("api.TraceView", self._call("trace_tx", {"id": id}))

    def tx(self, id: str) -> api.TransactionAnswerAnswer:
        """Returns a committed transaction and its receipt."""
        return cast("api.TransactionAnswerAnswer", self._call("tx", {"id": id}))

    def tx_search(self, query: str | None = None, page: int | None = None, per_page: int | None = None, before: str | None = None) -> api.FoundTransactions:
        """Searches for committed transactions that match a query, newest first."""
        return cast("api.FoundTransactions", self._call("tx_search", {"query": query, "page": page, "per_page": per_page, "before": before}))

    def tx_status(self, id: str) -> api.TxStatusView:
        """Reports whether a transaction is committed, is pending, can never be committed, or is unknown to this
        node."""
        return cast("api.TxStatusView", self._call("tx_status", {"id": id}))

    def unconfirmed_txs(self, page: int | None = None, per_page: int | None = None) -> api.UnconfirmedView:
        """Lists the transactions in the node's mempool, oldest first."""
        return cast("api.UnconfirmedView", self._call("unconfirmed_txs", {"page": page, "per_page": per_page}))

    def validators(self, page: int | None = None, per_page: int | None = None, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.ValidatorsViewAnswer:
        """Returns a page of the validator set that signs the next block."""
        return cast("api.ValidatorsViewAnswer", self._call("validators", {"page": page, "per_page": per_page, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))

    def vaults(self, organisation: str, height: int | str | None = None, min_height: int | None = None, max_age_ms: int | None = None) -> api.VaultsViewAnswer:
        """Returns the keys and addresses of an organisation's vaults, with the signature of its identity key."""
        return cast("api.VaultsViewAnswer", self._call("vaults", {"organisation": organisation, "height": height, "min_height": min_height, "max_age_ms": max_age_ms}))
