# Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
"""A builder for the step of each instruction. A step acts for the sender, unless `actor` names another account."""

from datetime import date

from . import api
from ._contracts import deploy_contract as deploy_contract  # noqa: PLC0414 (the alias exports it)
from ._contracts import hex_text, word_text
from ._values import AddressLike, Amount, Asset, amount_fields, asset_id, bytes_fields, make_step, units_text


def register_organisation(organisation: api.OrganisationId, name: str, *, actor: AddressLike | None = None) -> api.StepInput:
    """Creates an organisation. The actor must be a chain admin."""
    return make_step({"type": "register_organisation", "organisation": organisation, "name": name, "actor": actor})


def set_organisation_status(organisation: api.OrganisationId, status: api.AccountStatus, *, actor: AddressLike | None = None) -> api.StepInput:
    """Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot
    send transactions. The actor must be a chain admin."""
    return make_step({"type": "set_organisation_status", "organisation": organisation, "status": status, "actor": actor})


def register_account(account: AddressLike, roles: api.Roles, *, organisation: api.OrganisationId | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open
    chain, any account can create a `member` account without an organisation."""
    return make_step({"type": "register_account", "account": account, "roles": roles, "organisation": organisation, "actor": actor})


def set_account_keys(account: AddressLike, keys: list[api.AccountKey], threshold: int, *, actor: AddressLike | None = None) -> api.StepInput:
    """Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From
    protocol version 2, an organisation admin cannot replace an issuer's keys."""
    return make_step({"type": "set_account_keys", "account": account, "keys": keys, "threshold": threshold, "actor": actor})


def set_account_roles(account: AddressLike, roles: api.Roles, *, actor: AddressLike | None = None) -> api.StepInput:
    """Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or
    revoke `issuer` or `deployer`."""
    return make_step({"type": "set_account_roles", "account": account, "roles": roles, "actor": actor})


def set_account_status(account: AddressLike, status: api.AccountStatus, *, actor: AddressLike | None = None) -> api.StepInput:
    """Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can
    also close itself. Closing is permanent and requires that the account holds no assets."""
    return make_step({"type": "set_account_status", "account": account, "status": status, "actor": actor})


def set_account_organisation(account: AddressLike, organisation: api.OrganisationId, *, actor: AddressLike | None = None) -> api.StepInput:
    """Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already
    sent a transaction, it must sign too. This instruction requires protocol version 2."""
    return make_step({"type": "set_account_organisation", "account": account, "organisation": organisation, "actor": actor})


def transfer(to: AddressLike, amount: Amount, *, memo: str | bytes | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Transfers an amount of an asset from the actor to another account."""
    return make_step({"type": "transfer", "to": to, **amount_fields("amount", amount), **bytes_fields("memo", memo), "actor": actor})


def create_asset(symbol: str, decimals: int, supply: int, *, rules: api.AssetRules | None = None, supply_max: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The
    actor must have the `issuer` role."""
    return make_step({"type": "create_asset", "symbol": symbol, "decimals": decimals, "supply": units_text(supply), "rules": rules, "supply_max": units_text(supply_max), "actor": actor})


def mint(to: AddressLike, amount: Amount, *, actor: AddressLike | None = None) -> api.StepInput:
    """Increases the supply of a mintable asset. The actor must be the asset's issuer."""
    return make_step({"type": "mint", "to": to, **amount_fields("amount", amount), "actor": actor})


def burn(amount: Amount, *, actor: AddressLike | None = None) -> api.StepInput:
    """Destroys an amount of a burnable asset from the actor's balance."""
    return make_step({"type": "burn", **amount_fields("amount", amount), "actor": actor})


def freeze_holder(asset: Asset | str, holder: AddressLike, frozen: bool, *, actor: AddressLike | None = None) -> api.StepInput:
    """Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset.
    The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder."""
    return make_step({"type": "freeze_holder", "asset": asset_id(asset), "holder": holder, "frozen": frozen, "actor": actor})


def put_data(namespace: AddressLike, key: str | bytes, value: str | bytes, *, actor: AddressLike | None = None) -> api.StepInput:
    """Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From
    protocol version 2, the namespace's account can also overwrite an entry whose owner is closed."""
    return make_step({"type": "put_data", "namespace": namespace, **bytes_fields("key", key), **bytes_fields("value", value), "actor": actor})


def delete_data(namespace: AddressLike, key: str | bytes, *, actor: AddressLike | None = None) -> api.StepInput:
    """Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or
    the owner's admins can also delete an entry whose owner is closed."""
    return make_step({"type": "delete_data", "namespace": namespace, **bytes_fields("key", key), "actor": actor})


def transfer_data(namespace: AddressLike, key: str | bytes, to: AddressLike, *, actor: AddressLike | None = None) -> api.StepInput:
    """Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner."""
    return make_step({"type": "transfer_data", "namespace": namespace, **bytes_fields("key", key), "to": to, "actor": actor})


def anchor_document(digest: api.Digest, size: int, *, metadata: str | bytes | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Permanently records a document's hash, to prove that the actor knew the document at the time of the block."""
    return make_step({"type": "anchor_document", "digest": digest, "size": size, **bytes_fields("metadata", metadata), "actor": actor})


def require_balance(account: AddressLike, at_least: Amount, *, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction unless an account holds at least the given amount of an asset."""
    return make_step({"type": "require_balance", "account": account, **amount_fields("at_least", at_least), "actor": actor})


def require_data(namespace: AddressLike, key: str | bytes, *, digest: api.Digest | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction unless a data entry has the expected value, or is absent as expected."""
    return make_step({"type": "require_data", "namespace": namespace, **bytes_fields("key", key), "digest": digest, "actor": actor})


def require_height_below(height: api.Height, *, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction unless its block is below the given height."""
    return make_step({"type": "require_height_below", "height": height, "actor": actor})


def require_private(collection: api.CollectionId, commitment: api.Commitment, *, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction unless a private record is current, which means not replaced, erased or expired."""
    return make_step({"type": "require_private", "collection": collection, "commitment": commitment, "actor": actor})


def require_time_before(time_ms: int | str | date, *, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction unless the time of its block is earlier than the given time."""
    return make_step({"type": "require_time_before", "time_ms": time_ms, "actor": actor})


def require_time_from(time_ms: int | str | date, *, actor: AddressLike | None = None) -> api.StepInput:
    """Fails the transaction if the time of its block is earlier than the given time."""
    return make_step({"type": "require_time_from", "time_ms": time_ms, "actor": actor})


def change_seat(approvals: list[api.Approval], *, leaves: api.PublicKey | None = None, card: api.Card | None = None, presence: api.Presence | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs
    the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block."""
    return make_step({"type": "change_seat", "approvals": approvals, "leaves": leaves, "card": card, "presence": presence, "actor": actor})


def set_parameters(parameters: api.Parameters, rules: int, approvals: list[api.Approval], *, actor: AddressLike | None = None) -> api.StepInput:
    """Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs
    approvals from a quorum of the validators and must be alone in its block."""
    return make_step({"type": "set_parameters", "parameters": parameters, "rules": rules, "approvals": approvals, "actor": actor})


def name_admin(account: AddressLike, approvals: list[api.Approval], *, actor: AddressLike | None = None) -> api.StepInput:
    """Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone
    in its block."""
    return make_step({"type": "name_admin", "account": account, "approvals": approvals, "actor": actor})


def set_contracts(settings: api.ContractSettings, approvals: list[api.Approval], *, actor: AddressLike | None = None) -> api.StepInput:
    """Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals
    from a quorum of the validators and must be alone in its block."""
    return make_step({"type": "set_contracts", "settings": settings, "approvals": approvals, "actor": actor})


def ethereum(gas: int, raw: str | bytes, *, actor: AddressLike | None = None) -> api.StepInput:
    """Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for
    `eth_sendRawTransaction`."""
    return make_step({"type": "ethereum", "gas": gas, "raw": hex_text("raw", raw), "actor": actor})


def call_contract(address: api.Address, *, value: int | None = None, gas: int | None = None, input: str | bytes | None = None, payee: str | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory."""
    return make_step({"type": "call_contract", "address": address, "value": units_text(value), "gas": gas, "input": hex_text("input", input), "payee": payee, "actor": actor})


def link_address(kind: api.LinkKind, id: AddressLike, *, actor: AddressLike | None = None) -> api.StepInput:
    """Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that
    address. Any actor can link an account, but only its issuer can link an asset."""
    return make_step({"type": "link_address", "kind": kind, "id": id, "actor": actor})


def set_vaults(descriptor: api.VaultDescriptor, signature: api.Signature, *, actor: AddressLike | None = None) -> api.StepInput:
    """Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can
    send the signed descriptor."""
    return make_step({"type": "set_vaults", "descriptor": descriptor, "signature": signature, "actor": actor})


def set_collection(collection: api.CollectionId, terms: api.CollectionTerms, signatures: list[api.TermsSignature], *, actor: AddressLike | None = None) -> api.StepInput:
    """Creates a collection of private records, or replaces its terms. Any actor can send the signed terms."""
    return make_step({"type": "set_collection", "collection": collection, "terms": terms, "signatures": signatures, "actor": actor})


def put_private(collection: api.CollectionId, writer: api.OrganisationId, digest: api.Digest, until_ms: api.TimestampMs, receipts: list[api.VaultSignature], *, replaces: api.Commitment | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only
    the actor that the storage receipts name can use it."""
    return make_step({"type": "put_private", "collection": collection, "writer": writer, "digest": digest, "until_ms": until_ms, "receipts": receipts, "replaces": replaces, "actor": actor})


def erase_private(collection: api.CollectionId, commitment: api.Commitment, signatures: list[api.VaultSignature], *, actor: AddressLike | None = None) -> api.StepInput:
    """Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this
    step for `private_erase`, and any actor can send it."""
    return make_step({"type": "erase_private", "collection": collection, "commitment": commitment, "signatures": signatures, "actor": actor})


def admit_wallet(wallet: api.Address, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version 4."""
    return make_step({"type": "admit_wallet", "wallet": wallet, "gas": gas, "actor": actor})


def consent(organisation: api.OrganisationId, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol version
    4."""
    return make_step({"type": "consent", "organisation": organisation, "gas": gas, "actor": actor})


def move_account(account: AddressLike, *, organisation: api.OrganisationId | None = None, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Moves an account to another organisation or to none. The account and each admin who agrees need this same step in
    one transaction. It needs protocol version 4."""
    return make_step({"type": "move_account", "account": account, "organisation": organisation, "gas": gas, "actor": actor})


def dismiss_account(account: AddressLike, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Removes an account that has not consented from its organisation. It needs protocol version 4."""
    return make_step({"type": "dismiss_account", "account": account, "gas": gas, "actor": actor})


def control_asset(asset: Asset | str, powers: list[api.Power], *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later.
    It needs protocol version 4."""
    return make_step({"type": "control_asset", "asset": asset_id(asset), "powers": powers, "gas": gas, "actor": actor})


def approve_holder(asset: Asset | str, holder: AddressLike, approved: bool, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Adds an account to the approved holders of a controlled asset, or removes it. It needs protocol version 4."""
    return make_step({"type": "approve_holder", "asset": asset_id(asset), "holder": holder, "approved": approved, "gas": gas, "actor": actor})


def pause_asset(asset: Asset | str, paused: bool, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Pauses a controlled asset, or ends its pause. It needs protocol version 4."""
    return make_step({"type": "pause_asset", "asset": asset_id(asset), "paused": paused, "gas": gas, "actor": actor})


def force_transfer(holder: AddressLike, to: AddressLike, amount: Amount, reason: str, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Moves a holder's balance of a controlled asset without its signature. It needs protocol version 4."""
    return make_step({"type": "force_transfer", "holder": holder, "to": to, **amount_fields("amount", amount), "reason": reason, "gas": gas, "actor": actor})


def force_transfer_from_hold(hold: str | bytes, to: AddressLike, amount: Amount, reason: str, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Takes an amount of a controlled asset out of a hold. It needs protocol version 4."""
    return make_step({"type": "force_transfer_from_hold", "hold": word_text("hold", hold), "to": to, **amount_fields("amount", amount), "reason": reason, "gas": gas, "actor": actor})


def set_delegate(asset: Asset | str, delegate: AddressLike, powers: list[api.Power], *, mint_limit: int | None = None, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too.
    It needs protocol version 4."""
    return make_step({"type": "set_delegate", "asset": asset_id(asset), "delegate": delegate, "powers": powers, "mint_limit": units_text(mint_limit), "gas": gas, "actor": actor})


def renounce_powers(asset: Asset | str, powers: list[api.Power], *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Gives up powers over a controlled asset for ever. It needs protocol version 4."""
    return make_step({"type": "renounce_powers", "asset": asset_id(asset), "powers": powers, "gas": gas, "actor": actor})


def offer_office(asset: Asset | str, *, to: AddressLike | None = None, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol version
    4."""
    return make_step({"type": "offer_office", "asset": asset_id(asset), "to": to, "gas": gas, "actor": actor})


def accept_office(asset: Asset | str, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It needs
    protocol version 4."""
    return make_step({"type": "accept_office", "asset": asset_id(asset), "gas": gas, "actor": actor})


def approve_escrow(amount: Amount, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step.
    It needs protocol version 4."""
    return make_step({"type": "approve_escrow", **amount_fields("amount", amount), "gas": gas, "actor": actor})


def create_hold(amount: Amount, beneficiary: AddressLike, deadline_ms: int | str | date, *, digest: str | bytes | None = None, arbiter: AddressLike | None = None, salt: str | bytes | None = None, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs protocol
    version 4."""
    return make_step({"type": "create_hold", **amount_fields("amount", amount), "beneficiary": beneficiary, "deadline_ms": deadline_ms, "digest": word_text("digest", digest), "arbiter": arbiter, "salt": word_text("salt", salt), "gas": gas, "actor": actor})


def claim_hold(hold: str | bytes, preimage: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It
    needs protocol version 4."""
    return make_step({"type": "claim_hold", "hold": word_text("hold", hold), "preimage": word_text("preimage", preimage), "gas": gas, "actor": actor})


def release_hold(hold: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4."""
    return make_step({"type": "release_hold", "hold": word_text("hold", hold), "gas": gas, "actor": actor})


def refund_hold(hold: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol
    version 4."""
    return make_step({"type": "refund_hold", "hold": word_text("hold", hold), "gas": gas, "actor": actor})


def pay_hold(hold: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Pays a decided hold. Any account can do that. It needs protocol version 4."""
    return make_step({"type": "pay_hold", "hold": word_text("hold", hold), "gas": gas, "actor": actor})


def forget_hold(hold: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4."""
    return make_step({"type": "forget_hold", "hold": word_text("hold", hold), "gas": gas, "actor": actor})


def call_service(operation: str | bytes, *, gas: int | None = None, actor: AddressLike | None = None) -> api.StepInput:
    """Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each
    byte. It needs protocol version 4."""
    return make_step({"type": "call_service", **bytes_fields("operation", operation), "gas": gas, "actor": actor})
