# Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
"""The types of the API's requests and responses."""

from typing import Any, Literal, NotRequired, TypeAlias, TypedDict

HealthStatus: TypeAlias = Literal["ok", "degraded", "no_quorum", "catching_up", "record_lost", "halted"]


Height: TypeAlias = int


TimestampMs: TypeAlias = int


ValidatorIndex: TypeAlias = int


ChainId: TypeAlias = str


class AbsentView(TypedDict):
    """A validator that is unreachable or does not vote."""

    validator: ValidatorIndex
    """The validator's index in the current validator set."""
    name: str
    """The name of the validator."""
    last_heard_ms: TimestampMs | None
    """The time of the last contact with the validator in Unix milliseconds, or `null` if there has been none since this
    node started."""
    chain_id: ChainId | None
    """The validator's chain id if it runs with a different genesis document, and otherwise `null`."""


class Health(TypedDict):
    """A node's health report, as returned by `health`."""

    status: HealthStatus
    """The overall health of the node."""
    reason: str | None
    """A description of the problem and its remedy, or `null` if the status is `ok`."""
    height: Height
    """The height of the node's latest committed block."""
    timestamp_ms: TimestampMs
    """The timestamp of the node's latest committed block, in Unix milliseconds."""
    quorum: int
    """The number of validators that must vote to commit a block."""
    present: int
    """The number of validators that are reachable and vote, including this node if it is one."""
    absent: list[AbsentView]
    """The validators that are unreachable or do not vote."""
    notes: list[str]
    """Further warnings and suggested next steps, written for people."""


BlockHash: TypeAlias = str


ResultHash: TypeAlias = str


StateRoot: TypeAlias = str


Epoch: TypeAlias = int


View: TypeAlias = int


class Status(TypedDict):
    """A node's identity, latest block and consensus status, as returned by `status`."""

    chain_id: ChainId
    """The chain id, which is the hash of the genesis document."""
    name: str
    """The name of the node."""
    version: str
    """The version of the node's software."""
    build: str
    """The source code revision from which the node's software was built."""
    height: Height
    """The height of the node's latest committed block."""
    block_hash: BlockHash
    """The hash of the latest committed block. At height 0, it is the chain id."""
    result_hash: ResultHash
    """The hash of the latest committed block's execution result."""
    state_root: StateRoot
    """The Merkle root of the state after the latest committed block."""
    timestamp_ms: TimestampMs
    """The timestamp of the latest committed block, in Unix milliseconds."""
    epoch: Epoch
    """The epoch of the next block."""
    view: View
    """The node's current consensus view."""
    primary: ValidatorIndex
    """The index of the primary, which is the validator that proposes blocks in the current view."""
    validator: ValidatorIndex | None
    """The node's own index in the validator set, or `null` if it is an observer."""
    voting: bool
    """Whether the node votes in consensus."""
    catching_up: bool
    """Whether the node knows of committed blocks that it does not have yet."""
    halted: str | None
    """The reason why the node has stopped participating in consensus, or `null` if it has not."""
    record_lost: str | None
    """The reason why the node's vote log is incomplete, or `null` if it is complete. A validator with an incomplete
    vote log must not use its consensus key again."""
    peers: int
    """The number of connected peers."""
    mempool_transactions: int
    """The number of transactions in the node's mempool."""


PublicKey: TypeAlias = str


class PeerSaid(TypedDict):
    """The status that a peer reported about itself, with the measured latency and clock offset."""

    at_ms: TimestampMs
    """The time at which the report arrived, in Unix milliseconds."""
    height: Height
    """The height of the peer's latest committed block."""
    version: str
    """The version of the peer's software."""
    round_trip_us: int
    """The round-trip time to the peer, in microseconds."""
    clock_ahead_ms: int
    """The offset of the peer's clock from this node's in milliseconds, positive if the peer is ahead. The measurement
    error is at most half the round-trip time."""


class PeerView(TypedDict):
    """A connected peer."""

    network: PublicKey
    """The peer's public network key."""
    validator: ValidatorIndex | None
    """The peer's index in the validator set, or `null` if it is not a validator."""
    said: PeerSaid | None
    """The peer's latest status report, or `null` if it has not sent one yet."""


Trust: TypeAlias = Literal["node"]


class NetInfoView(TypedDict):
    """A node's peer connections, as returned by `net_info`."""

    peers: list[PeerView]
    """The connected peers."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class LinkView(TypedDict):
    """The measurements of the connection to one peer."""

    network: PublicKey
    """The peer's public network key."""
    validator: ValidatorIndex | None
    """The peer's index in the validator set, or `null` if it is not a validator."""
    round_trip_us: int
    """The smoothed round trip in microseconds, including the time in queues."""
    base_round_trip_us: int
    """The shortest round trip of the last ten to twenty seconds, in microseconds."""
    queue_us: int
    """The time that bytes wait in queues on their way to the peer, in microseconds."""
    outstanding_bytes: int
    """The bytes that are on their way to the peer, or wait to be sent."""
    sent_bytes_per_second: int
    """The bytes sent to the peer per second."""
    received_bytes_per_second: int
    """The bytes received from the peer per second."""
    saturated: bool
    """Whether transactions or blocks for the peer have recently had to wait because the link was at capacity."""
    stalled: bool
    """Whether the peer has stopped acknowledging data, although the connection is still open."""
    relay: PublicKey | None
    """The network key of the peer that relays the connection, or `null` if the connection is direct."""


class LinksView(TypedDict):
    """The measurements of a node's connections, as returned by `links`."""

    links: list[LinkView]
    """The measured connections."""
    tolerated_failures: int | None
    """How many more validators or relays may fail before the chain stops, given which validators reach each other. It
    is `null` if this node sees no mutually connected quorum."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class BaseView(TypedDict):
    """A state snapshot that the node stores."""

    height: Height
    """The height of the block whose resulting state the snapshot contains."""
    bytes: int
    """The total size of the snapshot's entries, in bytes."""
    damaged: bool
    """Whether the snapshot is damaged and awaits repair."""


class WorkView(TypedDict):
    """The progress of creating, downloading or verifying a state snapshot."""

    task: str
    """The operation on the snapshot, which is `making` (creating), `fetching` (downloading) or `checking`
    (verifying)."""
    height: Height
    """The height of the snapshot."""
    done_bytes: int
    """The number of bytes processed so far."""
    total_bytes: int
    """The total number of bytes to process."""
    bytes_per_s: int
    """The average rate so far, in bytes per second."""
    seconds_left: int | None
    """The estimated number of seconds left, or `null` until the first bytes have been processed."""


class SyncView(TypedDict):
    """A node's stored blocks, state snapshots and sync progress, as returned by `sync`."""

    first_block: Height
    """The height of the oldest stored block. It is 1 on an archive node."""
    height: Height
    """The height of the node's latest committed block."""
    highest: Height
    """The highest committed height known to the node, including its peers' heights."""
    blocks_per_s: int
    """The number of blocks per second that the node has committed over the last five seconds."""
    seconds_left: int | None
    """The estimated number of seconds until block sync finishes, or `null` if the node is not catching up or has no
    estimate."""
    bases: list[BaseView]
    """The stored state snapshots, oldest first."""
    work: WorkView | None
    """The progress of the state snapshot that is being created, downloaded or verified, or `null` if there is none."""
    waits: str | None
    """The reason why a state snapshot that is due can be neither created nor downloaded, or `null` if nothing is
    blocked."""
    missing_blocks: str | None
    """A report on the blocks below `first_block` that the node lacks although its retention settings cover them, or
    `null` if it lacks none. It gives the progress of fetching them, or the reason why that is impossible."""
    blamed: dict[str, Any]
    """The peers that failed during the last snapshot download since the node started, as a map from network key to
    cause."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class Recovered(TypedDict):
    """A completed proactive recovery, with the duration of each stage."""

    ended_ms: TimestampMs
    """The time at which the recovery ended, in Unix milliseconds. A recovery ends when a commit certificate contains a
    signature by the new key."""
    shut_down_ms: int
    """The time taken to stop all of the node's processes, in milliseconds."""
    restart_ms: int
    """The time taken to restart the node from clean copies until it responded, in milliseconds."""
    check_ms: int
    """The time taken to verify the ledger or to set a damaged one aside, in milliseconds."""
    fetch_ms: int
    """The time taken to catch up with the chain, in milliseconds."""
    new_keys_ms: int
    """The time taken to rotate the validator's keys, in milliseconds."""
    mended: list[str]
    """Descriptions of the problems that the recovery found, and of the repairs."""


class Supervised(TypedDict):
    """The schedule and status of a validator's supervisor (`quorate supervise`), which performs proactive recovery."""

    every_ms: int
    """The interval between proactive recoveries, in milliseconds."""
    due_ms: TimestampMs
    """The time at which the next recovery is due, in Unix milliseconds."""
    stage: str | None
    """The current stage of the recovery in progress, or `null` if none is in progress."""
    unprotected: str | None
    """The reason why the supervisor's setup gives no protection against an intruder, or `null` if it does protect."""
    last: Recovered | None
    """The last completed recovery, or `null` if there has been none."""


class SeatRecovery(TypedDict):
    """The key age and proactive recovery status of one validator."""

    validator: ValidatorIndex
    """The validator's index in the current validator set."""
    name: str
    """The name of the validator."""
    identity: PublicKey
    """The validator's public identity key."""
    network: PublicKey
    """The validator's public network key."""
    address: str | None
    """The address at which the validator accepts peer connections, or `null` if the address in the genesis document
    applies."""
    present: bool
    """Whether the validator is reachable and votes."""
    keys_made_ms: TimestampMs
    """The time at which the validator's current keys took effect, in Unix milliseconds."""
    supervised: Supervised | None
    """The validator's latest report on its proactive recovery, or `null` if it has no supervisor or has not
    reported."""


class Check(TypedDict):
    """The progress of verifying a node's ledger against the genesis document and the commit certificates."""

    percent: int
    """The progress of the verification, in percent."""
    whole: bool | None
    """Whether the ledger is intact, or `null` while the verification is running."""
    mended: list[str]
    """Descriptions of the problems that the node repairs automatically."""


class RecoveryView(TypedDict):
    """The proactive recovery status of all validators, as returned by `recovery`."""

    time_ms: TimestampMs
    """The current time by the node's clock, in Unix milliseconds."""
    window_ms: int
    """The window of vulnerability in milliseconds, which is twice the age of the oldest validator keys. The chain is
    safe if at most `faulty` validators are compromised within any period of this length."""
    bound_ms: int | None
    """The upper bound of `window_ms` if all validators use this node's recovery period, or `null` if this node has no
    supervisor."""
    faulty: int
    """The number of Byzantine validators that the chain tolerates (f)."""
    seats: list[SeatRecovery]
    """The status of each validator, ordered by index."""
    own: PublicKey | None
    """The identity key of the validator that this node's supervisor manages, or `null` without a supervisor."""
    check: Check | None
    """The progress of this node's ledger verification, or `null` if the node was not started for a proactive
    recovery."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class InFlightView(TypedDict):
    """A proposed block that is not yet committed, with the votes that the node has received for it."""

    height: Height
    """The height of the proposed block."""
    block: BlockHash
    """The hash of the proposed block that the node accepted at this height."""
    prepared: list[ValidatorIndex]
    """The indexes of the validators whose Prepare votes for the block the node has received."""
    committed: list[ValidatorIndex]
    """The indexes of the validators whose Commit votes for the block the node has received."""


class EnteredView(TypedDict):
    """A consensus view and the time at which the node entered it."""

    since_ms: TimestampMs
    """The time at which the node entered the view, in Unix milliseconds by the node's clock."""
    epoch: Epoch
    """The epoch to which the view belongs."""
    view: View
    """The number of the view."""
    primary: ValidatorIndex
    """The index of the primary, which is the validator that proposes blocks in the view."""


class ConsensusView(TypedDict):
    """A node's consensus state, as returned by `consensus_state`."""

    height: Height
    """The height of the next block to be committed."""
    epoch: Epoch
    """The epoch of the next block."""
    view: View
    """The node's current consensus view."""
    primary: ValidatorIndex
    """The index of the primary, which is the validator that proposes blocks in the current view."""
    voting: bool
    """Whether the node votes in consensus."""
    quorum: int
    """The number of validators that must vote to commit a block."""
    present: list[ValidatorIndex]
    """The indexes of the validators that are reachable and vote, including this node if it is one."""
    in_flight: list[InFlightView]
    """The proposed blocks that are not yet committed, lowest height first."""
    views: list[EnteredView]
    """The last 50 views that the node has entered since it started, newest first."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


MerkleRoot: TypeAlias = str


class Header(TypedDict):
    """A block header. The hash of the header is the block's hash."""

    version: int
    """The protocol version under which the block is validated and executed."""
    height: Height
    """The block's position in the chain, starting at 1."""
    epoch: Epoch
    """The epoch whose validator set certifies the block."""
    parent: BlockHash
    """The hash of the previous block, or the chain id if this is the first block."""
    timestamp_ms: TimestampMs
    """The time at which the block was first proposed, in Unix milliseconds. It is later than the previous block's
    time."""
    transactions_root: MerkleRoot
    """The Merkle root of the ids of the block's transactions."""
    transaction_count: int
    """The number of transactions in the block."""
    parent_result: ResultHash
    """The hash of the previous block's execution result."""
    proposer: ValidatorIndex
    """The index of the validator that first proposed the block."""


ValidatorSetHash: TypeAlias = str


class BlockResult(TypedDict):
    """The execution result of a block. Every Commit vote for the block and the next block's header contain its hash."""

    state_root: StateRoot
    """The Merkle root of the state after the block."""
    receipts_root: MerkleRoot
    """The Merkle root of the hashes of the block's receipts."""
    next_set_hash: ValidatorSetHash
    """The hash of the validator set that certifies the next block."""


Signature: TypeAlias = str


class ValidatorSignature(TypedDict):
    """One validator's signature in a certificate."""

    validator: ValidatorIndex
    """The signer's index in the validator set of the certificate's epoch."""
    signature: Signature
    """The signature on the vote, made with the validator's consensus key."""


class CommitCertificate(TypedDict):
    """A commit certificate, which is a quorum of Commit votes for the same epoch, view, block and execution result. It
    proves that the block and the state after it are final."""

    epoch: Epoch
    """The epoch in which the votes were cast."""
    view: View
    """The view in which the votes were cast."""
    height: Height
    """The height of the certified block."""
    block_hash: BlockHash
    """The hash of the certified block."""
    result_hash: ResultHash
    """The hash of the certified block's execution result."""
    signatures: list[ValidatorSignature]
    """The validators' signatures, in ascending order of validator index."""


class CertifiedHeader(TypedDict):
    """A block header and its execution result, with the commit certificate that proves both. The certificate is either
    for the block itself, or for a descendant that is linked to it by a path of headers."""

    header: Header
    """The header of the block that is proven."""
    result: BlockResult
    """The execution result of the block that is proven."""
    path: list[Header]
    """The following headers in ascending order, up to and including the certified one. The list is empty if the block
    has its own certificate."""
    commit: CommitCertificate
    """The commit certificate of the last header in `path`, or of `header` if `path` is empty."""


Content: TypeAlias = Any


class Proof(TypedDict):
    """A proof of an answer, which anyone who knows the validator set of the block's epoch can verify."""

    block: CertifiedHeader
    """The block's header and execution result, with the commit certificate that proves them."""
    content: Content
    """The data that is proven against the block's Merkle roots."""


class ParametersAnswer(TypedDict):
    """The response to a state query."""

    open: bool
    """Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account,
    and any member can register other members. If false, only admins can create accounts."""
    block_transactions_max: int
    """Maximum number of transactions in a block."""
    block_bytes_max: int
    """Maximum total size of a block's transactions, in bytes."""
    max_ahead_ms: int
    """Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock."""
    timeout_base_ms: int
    """Initial time in milliseconds that validators wait for progress before they request a view change. The timeout
    doubles when views keep failing."""
    timeout_max_ms: int
    """Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover
    the slowest recovery of a validator."""
    status_ms: int
    """Interval in milliseconds at which a validator resends unanswered consensus requests."""
    max_idle_ms: int
    """Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these
    blocks."""
    batch_wait_ms: int
    """Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still
    uncommitted."""
    window: int
    """Maximum number of blocks above the last committed block that can be in progress at once."""
    block_work_max: int
    """Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one
    CPU core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes."""
    account_work_max: int
    """Maximum number of work units that an account can spend in a burst."""
    account_work_per_second: int
    """Rate at which an account's work quota refills, in work units per second of block time."""
    account_state_bytes_max: int
    """Maximum size of the state entries that are charged to one account, in bytes."""
    organisation_work_max: int
    """Maximum number of work units that all accounts of an organisation together can spend in a burst."""
    organisation_work_per_second: int
    """Rate at which an organisation's work quota refills, in work units per second of block time."""
    organisation_state_bytes_max: int
    """Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class EntryProof(TypedDict):
    """A Merkle proof of a state entry's value, or of its absence."""

    key: str
    """The entry's key, canonically encoded."""
    value: str | None
    """The entry's value, canonically encoded, or null if the entry does not exist."""
    path: str
    """The Merkle path from the entry to the state root, canonically encoded."""


class MerkleProof(TypedDict):
    """A Merkle proof that an item is at a given position in a list."""

    index: int
    """The item's position in the list, starting at 0."""
    count: int
    """The number of items in the list."""
    siblings: list[MerkleRoot]
    """The hashes of the sibling nodes on the path from the item to the root, starting at the item."""


class TransactionProof(TypedDict):
    """A Merkle proof that a block contains a transaction and its receipt."""

    transaction: str
    """The transaction, canonically encoded."""
    receipt: str
    """The transaction's receipt, canonically encoded."""
    transaction_path: MerkleProof
    """The Merkle path from the transaction's id to `transactions_root` in the block header."""
    receipt_path: MerkleProof
    """The Merkle path from the receipt's hash to `receipts_root` in the execution result."""


class RulesViewAnswer(TypedDict):
    """The response to a state query."""

    version: int
    """The protocol version that the next block uses."""
    decided_ms: TimestampMs
    """The timestamp of the block in which the last governance proposal took effect, in Unix milliseconds, or 0 if there
    has been none. Approvals from before this time are no longer valid."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


ContractMode: TypeAlias = Literal["off", "deployers", "open"]


class ContractSettingsViewAnswer(TypedDict):
    """The response to a state query."""

    mode: ContractMode
    """Whether contracts run, and who may create them."""
    evm_chain_id: int
    """The chain id that Ethereum transactions sign (EIP-155), or 0 if none has been chosen."""
    number_offset: int
    """The difference between an EVM block number and its height. It is 0 until a disaster recovery or an import."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


AnyAddress: TypeAlias = str


Address: TypeAlias = str


AccountId: TypeAlias = str


AssetId: TypeAlias = str


Word: TypeAlias = str


class EthereumAddressViewAnswer(TypedDict):
    """The response to a state query."""

    address: AnyAddress
    """The address in the request."""
    ethereum_address: Address
    """The address that contracts and Ethereum tools use."""
    account: AccountId | None
    """The account at the address, or `null` if it does not exist or the reserved address in the request is not linked
    to an account."""
    asset: AssetId | None
    """The asset whose id is in the request or to which the address is linked, or `null`."""
    linked: bool
    """Whether the Ethereum address resolves to its owner. A reserved address does so only after `link_address` or the
    owner's first `call_contract`. The address of a wallet or contract always does."""
    code_hash: Word | None
    """The Keccak-256 hash of the contract's code, or `null` if the address is neither a contract nor a linked asset."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class ContractCodeViewAnswer(TypedDict):
    """The response to a state query."""

    address: Address
    """The address in the request."""
    code_hash: Word | None
    """The Keccak-256 hash of the code, or `null` if the address is not a contract."""
    code: str
    """The code, in hexadecimal."""
    version_4: NotRequired[bool]
    """Whether the request had `version_4`. The field is omitted if it is `false`."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


OrganisationId: TypeAlias = str


class VaultAddress(TypedDict):
    """The key and the network address of one vault."""

    key: PublicKey
    """The vault's public Ed25519 key."""
    address: str
    """The address at which the vault accepts other vaults, as `host:port`."""


class VaultDescriptor(TypedDict):
    """The complete list of an organisation's vaults. A key that is left out is revoked."""

    organisation: OrganisationId
    """The organisation, whose identity key signs the descriptor."""
    serial: int
    """A number that must be higher than that of the organisation's previous descriptor."""
    vaults: list[VaultAddress]
    """Up to four vaults, in strictly ascending order of key."""


class VaultsViewAnswer(TypedDict):
    """The response to a state query."""

    descriptor: VaultDescriptor
    """The organisation's current vault descriptor, which lists the keys and addresses of its vaults."""
    signature: Signature
    """The signature of the organisation's identity key on the descriptor."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


CollectionId: TypeAlias = str


class CollectionMember(TypedDict):
    """An organisation's membership of a collection."""

    organisation: OrganisationId
    """The member's id, which is its identity key."""
    writes: bool
    """Whether the member may write records. Every member may read."""
    since_ms: TimestampMs
    """The time of the oldest records that the member may read, in Unix milliseconds. With 0, it reads all records."""


class CollectionTerms(TypedDict):
    """The terms under which the members of a collection share its records."""

    name: str
    """The collection's public name. The chain does not make names unique."""
    version: int
    """The version of the terms, starting at 1."""
    members: list[CollectionMember]
    """The members, in strictly ascending order of organisation."""
    copies: int
    """The number of members that must store a record before it can be committed."""
    erasers: int
    """The number of members that must agree to erase a record."""
    lifetime_ms: int
    """The time after which a new record expires, in milliseconds. With 0, records never expire."""
    until_ms: TimestampMs
    """The latest block time at which these terms can be adopted, in Unix milliseconds."""


class TermsSignature(TypedDict):
    """An organisation's signature on the terms of a collection, made with its identity key."""

    organisation: OrganisationId
    """The organisation that signed."""
    signature: Signature
    """The signature on the collection's id and the terms."""


Commitment: TypeAlias = str


class CollectionViewAnswer(TypedDict):
    """The response to a state query."""

    collection: CollectionId
    """The collection's id."""
    terms: CollectionTerms
    """The current terms of the collection, which are its members and rules."""
    signatures: list[TermsSignature]
    """The members' identity key signatures with which the collection's current terms (members and rules) were
    adopted."""
    payer: AccountId
    """The account whose state quota pays for the collection's terms (its members and rules)."""
    count: int
    """The number of records that the collection has ever contained."""
    last: Commitment | None
    """The commitment of the newest record, or `null` if there is none."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class RecordView(TypedDict):
    """The public facts about a private record, as returned by `collection_record`."""

    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    number: int
    """The record's position in its collection, starting at 1."""
    previous: Commitment | None
    """The record with the previous number, or `null` for the first record."""
    writer: OrganisationId
    """The organisation that wrote the record."""
    time_ms: TimestampMs
    """The time of the block that committed the record, in Unix milliseconds."""
    expiry_ms: TimestampMs | None
    """The block time from which the record is expired in Unix milliseconds, or `null` if it never expires."""
    replaced_by: Commitment | None
    """The record that replaced this one, or `null`."""
    erased: bool
    """Whether the members have erased the record."""
    expired: bool
    """Whether the record is expired at the height that was read."""
    current: bool
    """Whether the record is neither replaced, erased nor expired at the height that was read."""


class RecordsViewAnswer(TypedDict):
    """The response to a state query."""

    collection: CollectionId
    """The collection's id."""
    count: int
    """The number of records that the collection has ever contained."""
    records: list[RecordView]
    """Consecutive records, newest first."""
    next: Commitment | None
    """The value of `from` for the next page, or `null` if this page reaches the collection's first record."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class RecordViewAnswer(TypedDict):
    """The response to a state query."""

    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    number: int
    """The record's position in its collection, starting at 1."""
    previous: Commitment | None
    """The record with the previous number, or `null` for the first record."""
    writer: OrganisationId
    """The organisation that wrote the record."""
    time_ms: TimestampMs
    """The time of the block that committed the record, in Unix milliseconds."""
    expiry_ms: TimestampMs | None
    """The block time from which the record is expired in Unix milliseconds, or `null` if it never expires."""
    replaced_by: Commitment | None
    """The record that replaced this one, or `null`."""
    erased: bool
    """Whether the members have erased the record."""
    expired: bool
    """Whether the record is expired at the height that was read."""
    current: bool
    """Whether the record is neither replaced, erased nor expired at the height that was read."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


ServiceId: TypeAlias = str


class RegistrySettingsViewAnswer(TypedDict):
    """The response to a state query."""

    installed: bool
    """Whether the chain has the registry and the escrow, which the first block of protocol version 4 installs."""
    explicit_consent: bool
    """Whether an account consents to its organisation only explicitly, and not by its first transaction."""
    service: ServiceId | None
    """The name and version of the service that the chain runs, or `null`."""
    code_bytes_max: int
    """The maximum size of a contract's code, in bytes. Init code may have twice that size."""
    block_interval_ms: int
    """The minimum time between two blocks that are not full, in milliseconds."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class MembershipViewAnswer(TypedDict):
    """The response to a state query."""

    address: AccountId
    """The account's address."""
    organisation: OrganisationId | None
    """The account's organisation, or `null`."""
    consented: bool
    """Whether the account has consented, so that the organisation's admins can manage it."""
    independent: bool
    """Whether the account has an organisation whose status and quotas do not limit it."""
    explicit_consent: bool
    """The chain's setting `explicit_consent`. If it is off, an account consents by its first transaction."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class PartyView(TypedDict):
    """An account that a contract knows by its Ethereum address."""

    ethereum_address: Address
    """The address that contracts and Ethereum tools use."""
    account: AccountId | None
    """The account's own address, or `null` for a native account that is not linked yet."""


Amount: TypeAlias = str


HoldState: TypeAlias = Literal["open", "claimed", "released", "refunded"]


class HoldView(TypedDict):
    """A hold, as returned by `hold`."""

    id: Word
    """The hold's id."""
    payer: PartyView
    """The account that funded the hold."""
    beneficiary: PartyView
    """The account that a claim or the arbiter's release pays."""
    arbiter: PartyView | None
    """The account that may decide the hold for either party, or `null`."""
    asset: AssetId
    """The asset's id."""
    amount: Amount
    """The amount with which the hold was created."""
    seized: Amount
    """The part of the amount that forced transfers have taken."""
    remaining: Amount
    """The amount that the escrow still keeps for this hold."""
    deadline_ms: TimestampMs
    """The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999
    shows as that year's last second."""
    digest: Word | None
    """The SHA-256 digest whose preimage claims the hold, or `null`."""
    preimage: Word | None
    """The preimage if it has claimed the hold, or `null`."""
    state: HoldState
    """The decision on the hold."""
    paid: bool
    """Whether the escrow has paid according to the decision."""


class HoldsViewAnswer(TypedDict):
    """The response to a state query."""

    address: AccountId
    """The account's address."""
    offset: int
    """The number of holds before this page."""
    total: int
    """The number of holds on all pages."""
    holds: list[HoldView]
    """The holds on this page, in no particular order."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


Power: TypeAlias = Literal["approve", "pause", "force", "mint", "freeze"]


class DelegateView(TypedDict):
    """A delegate of a controlled asset's office."""

    delegate: PartyView
    """The delegate's account."""
    powers: list[Power]
    """The delegate's powers."""
    mint_limit: Amount
    """The amount that the delegate may still mint."""


class AssetControlsViewAnswer(TypedDict):
    """The response to a state query."""

    id: AssetId
    """The asset's id."""
    powers: list[Power]
    """The powers that have not been renounced."""
    paused: bool
    """Whether only forced transfers can happen."""
    office: PartyView
    """The holder of the issuer's office, which has all the asset's powers."""
    suspended: bool
    """Whether the office's account lacks the role `issuer` or cannot transact. Neither it nor a delegate can then use a
    power."""
    successor: PartyView | None
    """The account to which the office is offered, or `null`."""
    delegates: list[DelegateView]
    """The accounts to which the office has granted powers."""
    holder: AccountId | None
    """The holder in the request, or `null`."""
    holder_approved: bool | None
    """Whether that holder is approved or needs no approval. It is `null` without a holder."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class HoldViewAnswer(TypedDict):
    """The response to a state query."""

    id: Word
    """The hold's id."""
    payer: PartyView
    """The account that funded the hold."""
    beneficiary: PartyView
    """The account that a claim or the arbiter's release pays."""
    arbiter: PartyView | None
    """The account that may decide the hold for either party, or `null`."""
    asset: AssetId
    """The asset's id."""
    amount: Amount
    """The amount with which the hold was created."""
    seized: Amount
    """The part of the amount that forced transfers have taken."""
    remaining: Amount
    """The amount that the escrow still keeps for this hold."""
    deadline_ms: TimestampMs
    """The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999
    shows as that year's last second."""
    digest: Word | None
    """The SHA-256 digest whose preimage claims the hold, or `null`."""
    preimage: Word | None
    """The preimage if it has claimed the hold, or `null`."""
    state: HoldState
    """The decision on the hold."""
    paid: bool
    """Whether the escrow has paid according to the decision."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class AvailableServicesView(TypedDict):
    """The services of a node's program, as returned by `available_services`."""

    services: list[ServiceId]
    """The names and versions, in ascending order."""


class Seat(TypedDict):
    """A validator together with its index in the validator set."""

    index: ValidatorIndex
    """The validator's index in the set. It is valid for one epoch only."""
    name: str
    """The validator's display name."""
    organisation: OrganisationId
    """The organisation that runs the validator."""
    identity: PublicKey
    """The public identity key, which permanently identifies the validator and signs its descriptors and approvals."""
    consensus: PublicKey
    """The public consensus key, which signs proposals and votes."""
    network: PublicKey
    """The public network key, which authenticates peer connections."""
    recovering: bool
    """A reserved flag that is always false. A validator with this flag would come last in the order of primaries."""


class ValidatorsViewAnswer(TypedDict):
    """The response to a state query."""

    epoch: Epoch
    """The epoch of the validator set."""
    set_hash: ValidatorSetHash
    """The hash of the validator set, to which the previous block's execution result commits."""
    quorum: int
    """The number of signatures that a commit certificate needs."""
    faulty_max: int
    """The number of Byzantine validators that the set tolerates (f)."""
    total: int
    """The total number of validators in the set."""
    validators: list[Seat]
    """The validators on this page, ordered by index."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class SeatViewAnswer(TypedDict):
    """The response to a state query."""

    index: ValidatorIndex
    """The validator's index in the set. It is valid for one epoch only."""
    name: str
    """The validator's display name."""
    organisation: OrganisationId
    """The organisation that runs the validator."""
    identity: PublicKey
    """The public identity key, which permanently identifies the validator and signs its descriptors and approvals."""
    consensus: PublicKey
    """The public consensus key, which signs proposals and votes."""
    network: PublicKey
    """The public network key, which authenticates peer connections."""
    recovering: bool
    """A reserved flag that is always false. A validator with this flag would come last in the order of primaries."""
    address: str | None
    """The address at which the validator accepts peer connections, or `null` if the address in the genesis document
    applies."""
    taken_ms: TimestampMs
    """The timestamp of the block in which the validator joined the set, in Unix milliseconds, or 0 if it is a genesis
    validator."""
    changed_ms: TimestampMs
    """The timestamp of the block in which the validator's current keys took effect, in Unix milliseconds, or 0 if it
    has had them since genesis."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class Validator(TypedDict):
    """A member of a validator set, with its public keys."""

    name: str
    """The validator's display name."""
    organisation: OrganisationId
    """The organisation that runs the validator."""
    identity: PublicKey
    """The public identity key, which permanently identifies the validator and signs its descriptors and approvals."""
    consensus: PublicKey
    """The public consensus key, which signs proposals and votes."""
    network: PublicKey
    """The public network key, which authenticates peer connections."""
    recovering: bool
    """A reserved flag that is always false. A validator with this flag would come last in the order of primaries."""


class ChangeView(TypedDict):
    """A validator set change, in which one validator joins, leaves or is replaced. In a key rotation, `left` and
    `joined` have the same identity key."""

    height: Height
    """The height of the block that made the change, which is the last block of the previous epoch."""
    timestamp_ms: TimestampMs
    """The timestamp of the block that made the change, in Unix milliseconds."""
    left: Validator | None
    """The validator that left the set, or `null` if the change only added one."""
    joined: Validator | None
    """The validator that joined the set, or `null` if the change only removed one."""


class EpochView(TypedDict):
    """An epoch, which is a range of blocks with one validator set."""

    epoch: Epoch
    """The number of the epoch."""
    set_hash: ValidatorSetHash
    """The hash of the epoch's validator set."""
    quorum: int
    """The number of signatures that a commit certificate needs in this epoch."""
    names: list[str]
    """The names of the validators, ordered by index. Use this list to resolve the validator indexes in the epoch's
    headers, certificates and evidence."""
    change: ChangeView | None
    """The validator set change that started the epoch, or `null` for the epoch that started at genesis."""


class EpochsView(TypedDict):
    """A page of epochs, as returned by `epochs`."""

    epochs: list[EpochView]
    """The epochs on this page, newest first."""
    next: Epoch | None
    """The value to pass as `before` to get the next page, or `null` if this is the last page."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


Nonce: TypeAlias = int


class BalanceView(TypedDict):
    """An account's balance of one asset."""

    asset: AssetId
    """The id of the asset. The id of the native asset is all zeros."""
    amount: Amount
    """The balance, in the asset's smallest unit."""
    frozen: NotRequired[bool]
    """Whether the asset's issuer has frozen this balance."""


AccountStatus: TypeAlias = Literal["active", "frozen", "closed"]


Roles: TypeAlias = list[Literal["admin", "issuer", "member", "auditor", "deployer"]]


class AccountKey(TypedDict):
    """A public key that can sign for an account, with its weight."""

    key: PublicKey
    """The Ed25519 public key or, from protocol version 3, the 32-byte name of an ECDSA key or a passkey."""
    weight: int
    """The weight that the key's signature contributes to the account's threshold. It must not be zero."""


class QuotaView(TypedDict):
    """An account's remaining work quota and its state usage."""

    work_left: int
    """The number of work units that the account could spend at the time of the block that the response refers to."""
    state_bytes: int
    """The number of bytes of state that are charged to the account."""


class AccountViewAnswer(TypedDict):
    """The response to a state query."""

    address: AccountId
    """The address of the account, in hexadecimal."""
    bech32m: str
    """The address of the account in bech32m, whose checksum detects typing errors."""
    nonce: Nonce
    """The nonce that the account's next transaction must use."""
    balances: list[BalanceView]
    """The account's first 1,000 balances, sorted by asset id."""
    holdings: int
    """The number of assets that the account holds, not counting the native asset."""
    organisation: OrganisationId | None
    """The organisation to which the account belongs, or `null` if it has none."""
    status: AccountStatus
    """The status of the account, which determines whether it may send transactions."""
    roles: Roles
    """The roles that the account has been granted."""
    keys: list[AccountKey]
    """The keys that may sign for the account, with their weights. If the list is empty, the account's address is its
    only key."""
    threshold: int
    """The total weight of signatures that a transaction of the account needs."""
    quota: QuotaView
    """The account's remaining work quota and its state usage."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


DisplayName: TypeAlias = str


class AccountNameViewAnswer(TypedDict):
    """The response to a state query."""

    address: AccountId
    """The account's address."""
    display_name: DisplayName
    """The account's display name."""
    organisation: OrganisationId
    """The id of the account's organisation."""
    organisation_name: str
    """The name of the account's organisation."""
    admin: AccountId
    """The admin that has written the display name."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class AssetRules(TypedDict):
    """The operations that an asset permits, which are fixed when it is created."""

    mint: bool
    """Whether the issuer can mint more of the asset."""
    burn: bool
    """Whether holders can burn their own balance."""
    freeze: bool
    """Whether the issuer can freeze individual holders."""


class AssetViewAnswer(TypedDict):
    """The response to a state query."""

    id: AssetId
    """The id of the asset."""
    issuer: AccountId | None
    """The account that created the asset and may mint it, or `null` for the native asset."""
    symbol: str
    """The asset's ticker symbol, such as `EUR`."""
    decimals: int
    """The number of decimal places with which amounts of the asset are displayed."""
    rules: AssetRules
    """The rules that determine which operations are allowed on the asset."""
    supply_max: Amount | None
    """The maximum supply in the asset's smallest unit, or `null` if there is no limit."""
    supply: Amount
    """The current total supply, in the asset's smallest unit."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class OrganisationViewAnswer(TypedDict):
    """The response to a state query."""

    id: OrganisationId
    """The id of the organisation, which is its identity key."""
    name: str
    """The name of the organisation."""
    status: AccountStatus
    """The status of the organisation, which determines whether its accounts may send transactions."""
    state_bytes: int
    """The total number of bytes of state that are charged to the organisation's accounts."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class DataViewAnswer(TypedDict):
    """The response to a state query."""

    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace."""
    value: str
    """The value of the entry."""
    owner: AccountId
    """The account that owns the entry and may change it."""
    written: Height
    """The height of the block that last wrote the entry."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


FileKind: TypeAlias = Literal["file", "directory", "link"]


Digest: TypeAlias = str


class FileViewAnswer(TypedDict):
    """The response to a state query."""

    kind: FileKind
    """Whether the path refers to a file, a directory or a symbolic link."""
    size: int
    """The size of the stored contents in bytes, including any encryption overhead."""
    digest: Digest
    """The BLAKE3 hash of the stored contents, as `b3sum` prints it."""
    encrypted: bool
    """Whether the stored contents are encrypted."""
    written: Height
    """The height of the block that wrote the contents."""
    key: str
    """The key of the data entry that holds the file's inode, in hexadecimal."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class DocumentViewAnswer(TypedDict):
    """The response to a state query."""

    account: AccountId
    """The account that anchored the document."""
    digest: Digest
    """The hash of the document."""
    size: int
    """The size of the document in bytes, as declared by the account."""
    metadata: str
    """The metadata that the account attached to the document."""
    anchored: Height
    """The height of the block in which the document was anchored."""
    anchored_ms: TimestampMs
    """The timestamp of the block in which the document was anchored, in Unix milliseconds."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class EntryViewAnswer(TypedDict):
    """The response to a state query."""

    key: str
    """The binary encoding of the state key, in hexadecimal."""
    value: str | None
    """The binary encoding of the value in hexadecimal, or `null` if the entry does not exist."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class ResultView(TypedDict):
    """The result of executing a block."""

    hash: ResultHash
    """The hash of the execution result. The commit certificate and the next block's header both commit to it."""
    state_root: StateRoot
    """The Merkle root of the state after the block."""
    receipts_root: MerkleRoot
    """The Merkle root of the block's receipts."""
    next_set_hash: ValidatorSetHash
    """The hash of the validator set that signs the next block."""


TransactionId: TypeAlias = str


class RegisterOrganisationStep(TypedDict):
    """Creates an organisation. The actor must be a chain admin."""

    type: Literal["register_organisation"]
    organisation: OrganisationId
    """The new organisation's id, which is its public identity key."""
    name: str
    """The organisation's display name."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetOrganisationStatusStep(TypedDict):
    """Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot
    send transactions. The actor must be a chain admin."""

    type: Literal["set_organisation_status"]
    organisation: OrganisationId
    """The organisation to change."""
    status: AccountStatus
    """The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RegisterAccountStep(TypedDict):
    """Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open
    chain, any account can create a `member` account without an organisation."""

    type: Literal["register_account"]
    account: AccountId
    """The new account's address, which is its first public key."""
    organisation: OrganisationId | None
    """The organisation to which the new account belongs, if any."""
    roles: Roles
    """The new account's roles. Only a chain admin can grant `issuer` or `deployer`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountKeysStep(TypedDict):
    """Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From
    protocol version 2, an organisation admin cannot replace an issuer's keys."""

    type: Literal["set_account_keys"]
    account: AccountId
    """The account whose keys are replaced."""
    keys: list[AccountKey]
    """The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in
    the account's address."""
    threshold: int
    """The total weight that the signatures of a transaction must reach."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountRolesStep(TypedDict):
    """Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or
    revoke `issuer` or `deployer`."""

    type: Literal["set_account_roles"]
    account: AccountId
    """The account whose roles are replaced."""
    roles: Roles
    """The complete set of new roles."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountStatusStep(TypedDict):
    """Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can
    also close itself. Closing is permanent and requires that the account holds no assets."""

    type: Literal["set_account_status"]
    account: AccountId
    """The account to change."""
    status: AccountStatus
    """The account's new status."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountOrganisationStep(TypedDict):
    """Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already
    sent a transaction, it must sign too. This instruction requires protocol version 2."""

    type: Literal["set_account_organisation"]
    account: AccountId
    """The account to assign."""
    organisation: OrganisationId
    """The organisation to which the account will belong permanently."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class TransferStep(TypedDict):
    """Transfers an amount of an asset from the actor to another account."""

    type: Literal["transfer"]
    to: AccountId
    """The recipient. On an open chain, the transfer creates this account if it does not exist."""
    asset: AssetId
    """The asset to transfer."""
    amount: Amount
    """The amount in the asset's smallest unit. It must not be zero."""
    memo: str
    """Arbitrary data for the recipient, of at most 256 bytes."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CreateAssetStep(TypedDict):
    """Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The
    actor must have the `issuer` role."""

    type: Literal["create_asset"]
    symbol: str
    """The asset's symbol, such as `EUR`. It must be unique among the issuer's assets."""
    decimals: int
    """The number of decimals with which amounts are displayed, at most 38."""
    rules: AssetRules
    """Whether the asset is mintable, burnable and freezable."""
    supply_max: Amount | None
    """The maximum supply in the asset's smallest unit, if there is a limit."""
    supply: Amount
    """The initial supply in the asset's smallest unit, which the issuer receives. It can be zero."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class MintStep(TypedDict):
    """Increases the supply of a mintable asset. The actor must be the asset's issuer."""

    type: Literal["mint"]
    asset: AssetId
    """The asset to mint."""
    to: AccountId
    """The account that receives the minted amount."""
    amount: Amount
    """The amount in the asset's smallest unit. It must not be zero."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class BurnStep(TypedDict):
    """Destroys an amount of a burnable asset from the actor's balance."""

    type: Literal["burn"]
    asset: AssetId
    """The asset to burn."""
    amount: Amount
    """The amount in the asset's smallest unit. It must not be zero."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class FreezeHolderStep(TypedDict):
    """Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset.
    The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder."""

    type: Literal["freeze_holder"]
    asset: AssetId
    """The asset to which the freeze applies."""
    holder: AccountId
    """The account to freeze or unfreeze."""
    frozen: bool
    """`true` to freeze the holder, or `false` to unfreeze it."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class PutDataStep(TypedDict):
    """Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From
    protocol version 2, the namespace's account can also overwrite an entry whose owner is closed."""

    type: Literal["put_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace, of at most 128 bytes."""
    value: str
    """The new value, of at most 16 KiB."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class DeleteDataStep(TypedDict):
    """Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or
    the owner's admins can also delete an entry whose owner is closed."""

    type: Literal["delete_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class TransferDataStep(TypedDict):
    """Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner."""

    type: Literal["transfer_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace."""
    to: AccountId
    """The entry's new owner."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class AnchorDocumentStep(TypedDict):
    """Permanently records a document's hash, to prove that the actor knew the document at the time of the block."""

    type: Literal["anchor_document"]
    digest: Digest
    """The document's 32-byte hash. The application chooses the hash function."""
    size: int
    """The document's length in bytes."""
    metadata: str
    """Arbitrary data of at most 1 KiB, such as the document's name, type or hash function."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireBalanceStep(TypedDict):
    """Fails the transaction unless an account holds at least the given amount of an asset."""

    type: Literal["require_balance"]
    account: AccountId
    """The account whose balance is checked."""
    asset: AssetId
    """The asset whose balance is checked."""
    at_least: Amount
    """The minimum balance, in the asset's smallest unit."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireDataStep(TypedDict):
    """Fails the transaction unless a data entry has the expected value, or is absent as expected."""

    type: Literal["require_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace."""
    digest: Digest | None
    """The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireHeightBelowStep(TypedDict):
    """Fails the transaction unless its block is below the given height."""

    type: Literal["require_height_below"]
    height: Height
    """The lowest height at which the transaction fails."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequirePrivateStep(TypedDict):
    """Fails the transaction unless a private record is current, which means not replaced, erased or expired."""

    type: Literal["require_private"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireTimeBeforeStep(TypedDict):
    """Fails the transaction unless the time of its block is earlier than the given time."""

    type: Literal["require_time_before"]
    time_ms: TimestampMs
    """The earliest block time at which the transaction fails, in Unix milliseconds."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireTimeFromStep(TypedDict):
    """Fails the transaction if the time of its block is earlier than the given time."""

    type: Literal["require_time_from"]
    time_ms: TimestampMs
    """The earliest block time at which the transaction succeeds, in Unix milliseconds."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class Card(TypedDict):
    """A validator descriptor, which contains a validator's name, public keys and address. The identity key signs it,
    and the consensus and network keys sign it to prove their possession."""

    validator: Validator
    """The validator's name, organisation and public keys."""
    address: str
    """The address at which the validator's node accepts peers, as `host:port`."""
    identity_signature: Signature
    """The identity key's signature on `validator` and `address`."""
    consensus_signature: Signature
    """The consensus key's signature on `validator` and `address`, which proves possession of that key."""
    network_signature: Signature
    """The network key's signature on `validator` and `address`, which proves possession of that key."""


class Approval(TypedDict):
    """One validator's signature on a governance proposal."""

    seat: ValidatorIndex
    """The index of the validator whose identity key signed."""
    time_ms: TimestampMs
    """The time of signing, in Unix milliseconds."""
    signature: Signature
    """The signature on the proposal and the time."""


class Presence(TypedDict):
    """The new consensus key's signature on a validator set change. It proves that someone holds the key at the time of
    the change."""

    time_ms: TimestampMs
    """The time of signing, in Unix milliseconds. It must be within one minute of the block's time."""
    signature: Signature
    """The signature on the change and the time."""


class ChangeSeatStep(TypedDict):
    """Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs
    the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block."""

    type: Literal["change_seat"]
    leaves: PublicKey | None
    """The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in
    `card`."""
    card: Card | None
    """The validator descriptor of the validator to add, or with the new keys, if any."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    presence: Presence | None
    """A recent signature on the change by the new consensus key. It is required if `card` is given, and must be absent
    otherwise."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class Parameters(TypedDict):
    """The chain parameters, which control block size, consensus timeouts and quotas. Times are in milliseconds and
    sizes in bytes."""

    open: bool
    """Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account,
    and any member can register other members. If false, only admins can create accounts."""
    block_transactions_max: int
    """Maximum number of transactions in a block."""
    block_bytes_max: int
    """Maximum total size of a block's transactions, in bytes."""
    max_ahead_ms: int
    """Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock."""
    timeout_base_ms: int
    """Initial time in milliseconds that validators wait for progress before they request a view change. The timeout
    doubles when views keep failing."""
    timeout_max_ms: int
    """Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover
    the slowest recovery of a validator."""
    status_ms: int
    """Interval in milliseconds at which a validator resends unanswered consensus requests."""
    max_idle_ms: int
    """Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these
    blocks."""
    batch_wait_ms: int
    """Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still
    uncommitted."""
    window: int
    """Maximum number of blocks above the last committed block that can be in progress at once."""
    block_work_max: int
    """Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one
    CPU core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes."""
    account_work_max: int
    """Maximum number of work units that an account can spend in a burst."""
    account_work_per_second: int
    """Rate at which an account's work quota refills, in work units per second of block time."""
    account_state_bytes_max: int
    """Maximum size of the state entries that are charged to one account, in bytes."""
    organisation_work_max: int
    """Maximum number of work units that all accounts of an organisation together can spend in a burst."""
    organisation_work_per_second: int
    """Rate at which an organisation's work quota refills, in work units per second of block time."""
    organisation_state_bytes_max: int
    """Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes."""


class SetParametersStep(TypedDict):
    """Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs
    approvals from a quorum of the validators and must be alone in its block."""

    type: Literal["set_parameters"]
    parameters: Parameters
    """The complete set of new chain parameters."""
    rules: int
    """The protocol version, which must not be lower than the current one."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class NameAdminStep(TypedDict):
    """Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone
    in its block."""

    type: Literal["name_admin"]
    account: AccountId
    """The account to appoint, which must not belong to an organisation. It is created if it does not exist, and
    unfrozen if it is frozen."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ContractSettings(TypedDict):
    """The contract settings that a governance proposal or a genesis document chooses."""

    mode: ContractMode
    """Whether contracts run, and who may create them."""
    evm_chain_id: int
    """The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen."""


class SetContractsStep(TypedDict):
    """Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals
    from a quorum of the validators and must be alone in its block."""

    type: Literal["set_contracts"]
    settings: ContractSettings
    """The new contract mode and EVM chain id."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class EthereumStep(TypedDict):
    """Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for
    `eth_sendRawTransaction`."""

    type: Literal["ethereum"]
    gas: int
    """The gas limit, which must equal that of the Ethereum transaction."""
    raw: str
    """The Ethereum transaction, of type 0, 1 or 2."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CallContractStep(TypedDict):
    """Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory."""

    type: Literal["call_contract"]
    address: Address
    """The address to call."""
    value: Amount
    """The amount of the native asset to send with the call. One unit is one wei."""
    gas: int
    """The gas limit, including the base cost of 21,000."""
    input: str
    """The call data, which is usually a function selector and ABI-encoded arguments."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


LinkKind: TypeAlias = Literal["account", "asset"]


class LinkAddressStep(TypedDict):
    """Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that
    address. Any actor can link an account, but only its issuer can link an asset."""

    type: Literal["link_address"]
    kind: LinkKind
    """Whether `id` names an account or an asset."""
    id: Digest
    """The id of the account or asset, in hexadecimal."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetVaultsStep(TypedDict):
    """Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can
    send the signed descriptor."""

    type: Literal["set_vaults"]
    descriptor: VaultDescriptor
    """The organisation's new vault descriptor."""
    signature: Signature
    """The signature of the organisation's identity key on the descriptor."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetCollectionStep(TypedDict):
    """Creates a collection of private records, or replaces its terms. Any actor can send the signed terms."""

    type: Literal["set_collection"]
    collection: CollectionId
    """The collection's id, which is the hash of its version 1 terms."""
    terms: CollectionTerms
    """The next version of the terms."""
    signatures: list[TermsSignature]
    """The signatures of all new members and more than half of the previous ones, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class VaultSignature(TypedDict):
    """A signature by one of an organisation's vaults."""

    organisation: OrganisationId
    """The organisation whose vault signed."""
    key_index: int
    """The position of the vault's key in the organisation's vault descriptor, starting at 0."""
    signature: Signature
    """The signature on the organisation and the statement."""


class PutPrivateStep(TypedDict):
    """Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only
    the actor that the storage receipts name can use it."""

    type: Literal["put_private"]
    collection: CollectionId
    """The record's collection."""
    writer: OrganisationId
    """The organisation that wrote the record."""
    digest: Digest
    """The salted digest of the record's fields."""
    replaces: Commitment | None
    """The current record that this one replaces, if any."""
    until_ms: TimestampMs
    """The latest block time at which the storage receipts can be used, in Unix milliseconds."""
    receipts: list[VaultSignature]
    """The members' storage receipts, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ErasePrivateStep(TypedDict):
    """Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this
    step for `private_erase`, and any actor can send it."""

    type: Literal["erase_private"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    signatures: list[VaultSignature]
    """The signatures of the members' vaults, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


Step: TypeAlias = RegisterOrganisationStep | SetOrganisationStatusStep | RegisterAccountStep | SetAccountKeysStep | SetAccountRolesStep | SetAccountStatusStep | SetAccountOrganisationStep | TransferStep | CreateAssetStep | MintStep | BurnStep | FreezeHolderStep | PutDataStep | DeleteDataStep | TransferDataStep | AnchorDocumentStep | RequireBalanceStep | RequireDataStep | RequireHeightBelowStep | RequirePrivateStep | RequireTimeBeforeStep | RequireTimeFromStep | ChangeSeatStep | SetParametersStep | NameAdminStep | SetContractsStep | EthereumStep | CallContractStep | LinkAddressStep | SetVaultsStep | SetCollectionStep | PutPrivateStep | ErasePrivateStep


class TransactionView(TypedDict):
    """A decoded transaction."""

    id: TransactionId
    """The transaction's id, which is the hash of its encoded bytes."""
    account: AccountId
    """The account that sent the transaction."""
    nonce: Nonce
    """The transaction's sequence number among those of the sending account."""
    valid_until: Height
    """The last height at which the transaction can be committed, or 0 if it does not expire."""
    sponsor: AccountId | None
    """The account whose quota pays for the transaction instead of the sender's, if any."""
    instructions: list[Step]
    """The transaction's instructions, in execution order."""
    signers: list[PublicKey]
    """The names of the keys that signed the transaction. The name of an Ed25519 key is the public key."""
    signer_kinds: NotRequired[list[Literal["ed25519", "secp256k1", "p256", "passkey"]]]
    """The kind of each key in `signers`. It is omitted if all are Ed25519 keys."""
    ethereum_hash: NotRequired[str]
    """The hash under which Ethereum tools know the transaction. It is omitted for a native transaction."""


class BlockViewAnswer(TypedDict):
    """The response to a request for a committed block, transaction or receipt."""

    hash: BlockHash
    """The hash of the block."""
    header: Header
    """The header of the block."""
    result: ResultView
    """The result of executing the block."""
    commit: CommitCertificate
    """The commit certificate of this block or, if `path` is not empty, of the last header in `path`."""
    path: NotRequired[list[Header]]
    """The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block
    has its own commit certificate."""
    transactions: list[TransactionView]
    """The block's transactions, in execution order."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


Outcome: TypeAlias = Literal["success", "failed"]


ExecutionError: TypeAlias = Literal["insufficient_balance", "zero_amount", "balance_overflow", "not_data_owner", "unknown_receiver", "unauthorised", "not_permitted", "unknown_account", "account_exists", "account_closed", "unknown_organisation", "organisation_exists", "organisation_closed", "weak_key", "bad_keys", "holds_assets", "unknown_asset", "asset_exists", "too_many_decimals", "supply_exceeded", "against_rules", "holder_frozen", "unknown_data", "document_exists", "state_quota", "condition_balance", "condition_data", "condition_height", "last_admin", "reverted", "halted", "engine_fault", "address_taken", "unknown_collection", "bad_terms", "stale_version", "signatures_expired", "bad_signature", "too_few_signatures", "record_exists", "unknown_record", "record_not_current", "condition_time"]


class OrganisationRegisteredEvent(TypedDict):
    """An organisation was created."""

    type: Literal["organisation_registered"]
    organisation: OrganisationId
    """The new organisation."""


class OrganisationStatusSetEvent(TypedDict):
    """An organisation was frozen, unfrozen, closed or reopened."""

    type: Literal["organisation_status_set"]
    organisation: OrganisationId
    """The organisation whose status was set."""
    status: AccountStatus
    """The organisation's new status."""


class AccountRegisteredEvent(TypedDict):
    """An account was created."""

    type: Literal["account_registered"]
    account: AccountId
    """The new account."""
    organisation: OrganisationId | None
    """The organisation to which the account belongs, if any."""
    roles: Roles
    """The account's roles."""


class AccountKeysSetEvent(TypedDict):
    """An account's keys and threshold were replaced."""

    type: Literal["account_keys_set"]
    account: AccountId
    """The account whose keys were replaced."""


class AccountRolesSetEvent(TypedDict):
    """An account's roles were replaced."""

    type: Literal["account_roles_set"]
    account: AccountId
    """The account whose roles were replaced."""
    roles: Roles
    """The account's new roles."""


class AccountStatusSetEvent(TypedDict):
    """An account was frozen, unfrozen or closed."""

    type: Literal["account_status_set"]
    account: AccountId
    """The account whose status was set."""
    status: AccountStatus
    """The account's new status."""


class AccountOrganisationSetEvent(TypedDict):
    """An account was assigned to an organisation."""

    type: Literal["account_organisation_set"]
    account: AccountId
    """The account that was assigned."""
    organisation: OrganisationId
    """The organisation to which the account now belongs."""


TransferredEvent = TypedDict("TransferredEvent", {
    "type": Literal["transferred"],
    "from": AccountId,
    "to": AccountId,
    "asset": AssetId,
    "amount": Amount,
})


class AssetCreatedEvent(TypedDict):
    """An asset was created."""

    type: Literal["asset_created"]
    asset: AssetId
    """The new asset's id."""
    issuer: AccountId
    """The account that issues the asset."""


class MintedEvent(TypedDict):
    """An amount of an asset was minted."""

    type: Literal["minted"]
    asset: AssetId
    """The asset that was minted."""
    to: AccountId
    """The account that received the amount."""
    amount: Amount
    """The amount in the asset's smallest unit."""


BurnedEvent = TypedDict("BurnedEvent", {
    "type": Literal["burned"],
    "asset": AssetId,
    "from": AccountId,
    "amount": Amount,
})


class HolderFrozenEvent(TypedDict):
    """A holder of an asset was frozen or unfrozen."""

    type: Literal["holder_frozen"]
    asset: AssetId
    """The asset to which the freeze applies."""
    holder: AccountId
    """The account that was frozen or unfrozen."""
    frozen: bool
    """Whether the holder is now frozen."""


class DataPutEvent(TypedDict):
    """A data entry was written."""

    type: Literal["data_put"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: str
    """The entry's key within the namespace."""


class DataDeletedEvent(TypedDict):
    """A data entry was deleted."""

    type: Literal["data_deleted"]
    namespace: AccountId
    """The account whose namespace contained the entry."""
    key: str
    """The entry's key within the namespace."""


DataTransferredEvent = TypedDict("DataTransferredEvent", {
    "type": Literal["data_transferred"],
    "namespace": AccountId,
    "key": str,
    "from": AccountId,
    "to": AccountId,
})


class DocumentAnchoredEvent(TypedDict):
    """A document's hash was recorded on the ledger."""

    type: Literal["document_anchored"]
    account: AccountId
    """The account that anchored the document."""
    digest: Digest
    """The document's hash."""


class SeatChangedEvent(TypedDict):
    """A validator was added, removed or replaced, or its keys were rotated, with effect from the next block."""

    type: Literal["seat_changed"]
    left: PublicKey | None
    """The identity key of the validator that was removed or replaced, if any."""
    joined: PublicKey | None
    """The identity key of the validator that was added, if any. It equals `left` in a key rotation."""


class ParametersSetEvent(TypedDict):
    """The chain parameters and the protocol version were set, with effect from the next block."""

    type: Literal["parameters_set"]
    rules: int
    """The protocol version from the next block on."""


class AdminNamedEvent(TypedDict):
    """A governance proposal appointed a chain admin."""

    type: Literal["admin_named"]
    account: AccountId
    """The account that became a chain admin."""


class ContractsSetEvent(TypedDict):
    """The contract mode and the EVM chain id were set, with effect from the next block."""

    type: Literal["contracts_set"]
    settings: ContractSettings
    """The new contract mode and EVM chain id."""


class Log(TypedDict):
    """A log that a contract emitted, which Solidity calls an event."""

    address: Address
    """The contract that emitted the log."""
    topics: list[Word]
    """The indexed values. In Solidity, the first is the hash of the event's signature."""
    data: str
    """The values that are not indexed, in ABI encoding."""


class BalanceChange(TypedDict):
    """The net change of one balance during a contract call."""

    account: AccountId
    """The account whose balance changed."""
    asset: AssetId
    """The asset whose balance changed."""
    before: Amount
    """The balance before the call, in the asset's smallest unit."""
    after: Amount
    """The balance after the call, in the asset's smallest unit."""


class ContractRanEvent(TypedDict):
    """An Ethereum transaction or a contract call succeeded."""

    type: Literal["contract_ran"]
    gas_used: int
    """The gas that the step used, after refunds."""
    created: Address | None
    """The address of the new contract, if the step was an Ethereum transaction without a recipient."""
    contracts: list[Address]
    """The addresses of all contracts that the step created, in ascending order. Each now has an account without roles
    or an organisation."""
    logs: list[Log]
    """The logs that contracts emitted, in order."""
    balances: list[BalanceChange]
    """The balances that the step changed, in ascending order of account. No `transferred` event reports these
    movements."""


class ContractFailedEvent(TypedDict):
    """An Ethereum transaction or a contract call failed. This is the only event of its receipt."""

    type: Literal["contract_failed"]
    gas_used: int
    """The gas that the step used."""
    revert_data: str
    """The first 1,024 bytes of the data with which the contract reverted, if it did."""


class AddressLinkedEvent(TypedDict):
    """A native account or an asset became usable by contracts, because the chain recorded it as the owner of its
    Ethereum address. That address is derived from the id, and lies in a reserved range that no key or contract can
    have."""

    type: Literal["address_linked"]
    address: Address
    """The Ethereum address of the account or asset."""
    id: Digest
    """The id of the account or asset."""


class VaultsSetEvent(TypedDict):
    """An organisation published the keys and addresses of its vaults, which store its private records."""

    type: Literal["vaults_set"]
    organisation: OrganisationId
    """The organisation whose vaults were set."""


class CollectionSetEvent(TypedDict):
    """A collection of private records was created, or its terms (its members and rules) were replaced."""

    type: Literal["collection_set"]
    collection: CollectionId
    """The collection's id."""
    version: int
    """The version of the new terms. It is 1 for a new collection."""


class PrivatePutEvent(TypedDict):
    """A private record was committed."""

    type: Literal["private_put"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""


class PrivateErasedEvent(TypedDict):
    """A private record was erased."""

    type: Literal["private_erased"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""


Event: TypeAlias = OrganisationRegisteredEvent | OrganisationStatusSetEvent | AccountRegisteredEvent | AccountKeysSetEvent | AccountRolesSetEvent | AccountStatusSetEvent | AccountOrganisationSetEvent | TransferredEvent | AssetCreatedEvent | MintedEvent | BurnedEvent | HolderFrozenEvent | DataPutEvent | DataDeletedEvent | DataTransferredEvent | DocumentAnchoredEvent | SeatChangedEvent | ParametersSetEvent | AdminNamedEvent | ContractsSetEvent | ContractRanEvent | ContractFailedEvent | AddressLinkedEvent | VaultsSetEvent | CollectionSetEvent | PrivatePutEvent | PrivateErasedEvent


Movement = TypedDict("Movement", {
    "from": AccountId | None,
    "to": AccountId | None,
    "asset": AssetId,
    "amount": Amount,
    "memo": str,
    "reference": NotRequired[str | None],
    "contract": NotRequired[bool],
    "remainder": NotRequired[bool],
})


class ResultOf(TypedDict):
    """A receipt together with the id of its transaction."""

    id: TransactionId
    """The id of the transaction."""
    status: Outcome
    """Whether the transaction succeeded or failed."""
    error: ExecutionError | None
    """The reason why the transaction failed, or `null` if it succeeded."""
    instruction: int | None
    """The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded."""
    events: list[Event]
    """The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of
    a contract call."""
    movements: NotRequired[list[Movement] | None]
    """The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use
    the field for `movements`, which is always complete."""


class ResultsViewAnswer(TypedDict):
    """The response to a request for a committed block, transaction or receipt."""

    height: Height
    """The height of the block."""
    hash: BlockHash
    """The hash of the block."""
    receipts: list[ResultOf]
    """One receipt for each transaction in the block, in execution order."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class HeaderViewAnswer(TypedDict):
    """The response to a request for a committed block, transaction or receipt."""

    hash: BlockHash
    """The hash of the block."""
    header: Header
    """The header of the block."""
    result: ResultView
    """The result of executing the block."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class CommitView(TypedDict):
    """A block's header and execution result with the signatures that prove them, as returned by `commit`."""

    hash: BlockHash
    """The hash of the block."""
    header: Header
    """The header of the block."""
    result: ResultView
    """The result of executing the block."""
    commit: CommitCertificate
    """The commit certificate of this block or, if `path` is not empty, of the last header in `path`."""
    path: NotRequired[list[Header]]
    """The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block
    has its own commit certificate."""


class HeaderView(TypedDict):
    """A block's header and execution result, as returned by `header`."""

    hash: BlockHash
    """The hash of the block."""
    header: Header
    """The header of the block."""
    result: ResultView
    """The result of executing the block."""


Cursor: TypeAlias = str


class FoundBlocks(TypedDict):
    """A page of search results, with the lowest height that the node could search."""

    blocks: list[HeaderView]
    """The blocks on this page, newest first."""
    next: Cursor | None
    """The cursor at which the results continue, or `null` if there are no more. Pass it as `before` to `block_search`,
    or its height as `max_height` to `blockchain`."""
    trust: Trust
    """Always `node`, because nothing proves that the results are correct and complete."""
    first_block: NotRequired[Height | None]
    """The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks
    omits this field."""


class ReceiptView(TypedDict):
    """A receipt, which records the outcome and the events of a transaction."""

    status: Outcome
    """Whether the transaction succeeded or failed."""
    error: ExecutionError | None
    """The reason why the transaction failed, or `null` if it succeeded."""
    instruction: int | None
    """The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded."""
    events: list[Event]
    """The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of
    a contract call."""
    movements: NotRequired[list[Movement] | None]
    """The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use
    the field for `movements`, which is always complete."""


class TransactionAnswer(TypedDict):
    """A committed transaction with its position and receipt, as returned by `tx` and `sent_tx`."""

    id: TransactionId
    """The id under which the transaction was committed."""
    height: Height
    """The height of the block that contains the transaction."""
    index: int
    """The transaction's index in its block, counted from 0."""
    receipt: ReceiptView
    """The receipt of the transaction. Check its `status`, because a committed transaction may have failed."""
    timestamp_ms: TimestampMs
    """The timestamp of the block that contains the transaction, in Unix milliseconds."""
    transaction: TransactionView
    """The decoded transaction."""


class FoundTransactions(TypedDict):
    """A page of search results, with the lowest height that the node could search."""

    transactions: list[TransactionAnswer]
    """The transactions on this page, newest first."""
    next: Cursor | None
    """The cursor to pass as `before` to continue, or `null` if the search is complete. A page can be short or empty and
    still have a cursor, because each request has a time limit."""
    trust: Trust
    """Always `node`, because nothing proves that the results are correct and complete."""
    first_block: NotRequired[Height | None]
    """The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks
    omits this field."""


class TransactionAnswerAnswer(TypedDict):
    """The response to a request for a committed block, transaction or receipt."""

    id: TransactionId
    """The id under which the transaction was committed."""
    height: Height
    """The height of the block that contains the transaction."""
    index: int
    """The transaction's index in its block, counted from 0."""
    receipt: ReceiptView
    """The receipt of the transaction. Check its `status`, because a committed transaction may have failed."""
    timestamp_ms: TimestampMs
    """The timestamp of the block that contains the transaction, in Unix milliseconds."""
    transaction: TransactionView
    """The decoded transaction."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


TxState: TypeAlias = Literal["committed", "pending", "never", "unknown"]


StatusReason: TypeAlias = Literal["success", "failed", "queued", "missing_nonce", "quota", "blocked", "no_progress", "expired", "nonce_used", "not_seen", "no_history", "same_content", "replaced", "other"]


class CommittedView(TypedDict):
    """The position and receipt of a committed transaction, as returned by `broadcast_tx_commit`."""

    id: TransactionId
    """The id under which the transaction was committed."""
    height: Height
    """The height of the block that contains the transaction."""
    index: int
    """The transaction's index in its block, counted from 0."""
    receipt: ReceiptView
    """The receipt of the transaction. Check its `status`, because a committed transaction may have failed."""


class TxStatusView(TypedDict):
    """The status of a transaction, as returned by `tx_status`, `signed_tx_status` and `payment_status`."""

    status: TxState
    """Whether the transaction is committed, is pending, can never be committed, or is unknown."""
    reason: StatusReason
    """The cause of the status."""
    message: str
    """An explanation with the next step, for people. Do not match on it, because it may change."""
    height: Height
    """The height of the latest block that the response takes into account."""
    transaction: TransactionView | None
    """The decoded transaction, if the node has it."""
    committed: CommittedView | None
    """The position and receipt of a committed transaction. For `payment_status`, it is `null` if the block is
    pruned."""
    stuck_nonce: Nonce | None
    """The missing or blocked nonce that must be used before this transaction can be committed."""
    replaced_by: TransactionId | None
    """The id of the transaction that used the nonce instead."""
    replaced_at_ms: NotRequired[TimestampMs | None]
    """The time by the sender's clock at which it made the replacement, if the reason is `replaced`."""
    tx: NotRequired[str | None]
    """The binary encoding of the transaction in hexadecimal, if `proof` is about another transaction or the account."""
    proof: NotRequired[Proof | None]
    """The proof of the transaction that used the nonce or, after an expiry, of the sender's account. It is present only
    if the request set `prove`."""


FrameKind: TypeAlias = Literal["call", "staticcall", "delegatecall", "callcode", "create", "create2", "selfdestruct"]


class FrameLog(TypedDict):
    """A log with its place among the calls of its frame."""

    position: int
    """The number of inner calls that the frame had started before it emitted this log."""
    log: Log
    """The log's address, topics and data."""


Frame = TypedDict("Frame", {
    "depth": int,
    "kind": FrameKind,
    "from": Address,
    "to": Address | None,
    "value": Word,
    "gas": int,
    "gas_used": int,
    "input": str,
    "output": str,
    "error": str | None,
    "logs": list[FrameLog],
})


class StepTrace(TypedDict):
    """The frames of one `ethereum` or `call_contract` instruction."""

    step: int
    """The instruction's position in the transaction, starting at 0."""
    frames: list[Frame]
    """The frames in the order of their start. A frame's caller is the nearest earlier frame with a lower depth."""


class TraceView(TypedDict):
    """The internal calls of a transaction, as returned by `trace_tx`."""

    id: TransactionId
    """The transaction's id."""
    height: Height
    """The height of the transaction's block."""
    index: int
    """The transaction's position in its block, starting at 0."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""
    error: str | None
    """The cause of the transaction's failure, or `null` if it succeeded. A failure undoes all steps, including those
    whose frames succeeded."""
    steps: list[StepTrace]
    """The instructions that ran in the EVM, in order."""


IdempotencyKey: TypeAlias = str


class Spelling(TypedDict):
    """A reference that an account has used in another letter case or Unicode form."""

    reference: IdempotencyKey
    """The reference in the request."""
    used: IdempotencyKey
    """The spelling in which the account has used it."""


class SimilarPaymentsView(TypedDict):
    """The payments that new ones would probably repeat, as returned by `similar_payments`."""

    spellings: list[Spelling]
    """The references that are unused in their own spelling, but used or pending in another."""
    pending: TransactionId | None
    """The id of a transaction with the given fingerprint in this node's mempool, or `null`."""
    height: Height
    """The height of the latest committed block."""
    trust: Trust
    """Always `node`, because the response has no proof."""


class PendingNonceView(TypedDict):
    """An account's nonces, as returned by `pending_nonce`."""

    nonce: Nonce
    """The account's next nonce after the latest committed block."""
    pending_nonce: Nonce
    """The lowest nonce that is neither committed nor in this node's mempool. Use it for the next transaction."""
    pending: int
    """The number of the account's transactions in this node's mempool."""
    missing: list[Nonce]
    """The first 100 unused nonces below the account's highest pending one. Later transactions wait for them."""
    blocked: str | None
    """The reason why the pending transaction with `nonce` is not valid in the current state, or `null`. Another
    transaction with that nonce can replace it."""
    height: Height
    """The height of the latest committed block."""
    trust: Trust
    """Always `node`, because nothing proves the contents of a mempool."""


ActionKind: TypeAlias = Literal["forced_transfer", "token_minted", "token_burned", "hold_created", "hold_claimed", "hold_released", "hold_refunded", "hold_paid", "account_left"]


Action = TypedDict("Action", {
    "type": ActionKind,
    "token": NotRequired[Address | None],
    "asset": NotRequired[AssetId | None],
    "amount": NotRequired[Amount | None],
    "from": NotRequired[PartyView | None],
    "to": NotRequired[PartyView | None],
    "beneficiary": NotRequired[PartyView | None],
    "arbiter": NotRequired[PartyView | None],
    "by": NotRequired[PartyView | None],
    "hold": NotRequired[Word | None],
    "reason": NotRequired[str | None],
    "deadline_ms": NotRequired[TimestampMs | None],
    "digest": NotRequired[Word | None],
    "preimage": NotRequired[Word | None],
})


class TransactionNotice(TypedDict):
    """A transaction that matches the query was committed."""

    type: Literal["transaction"]
    cursor: Cursor
    """The transaction's position in the chain. Pass it as `since` to resume after this notification."""
    id: TransactionId
    """The id under which the transaction was committed."""
    height: Height
    """The height of the block that contains the transaction."""
    index: int
    """The transaction's index in its block, counted from 0."""
    receipt: ReceiptView
    """The receipt of the transaction. Check its `status`, because a committed transaction may have failed."""
    timestamp_ms: TimestampMs
    """The timestamp of the block that contains the transaction, in Unix milliseconds."""
    transaction: TransactionView
    """The decoded transaction."""
    movements: NotRequired[list[Movement]]
    """Every amount that the transaction moved with its payer, payee, memo and reference, as statements list them."""
    actions: NotRequired[list[Action]]
    """The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are
    none."""


class BlockNotice(TypedDict):
    """A block was committed. Subscribe with the query `type = block` to receive these notifications."""

    type: Literal["block"]
    cursor: Cursor
    """The position of the block's end. Pass it as `since` to resume after this notification."""
    height: Height
    """The height of the block."""
    hash: BlockHash
    """The hash of the block."""
    timestamp_ms: TimestampMs
    """The timestamp of the block, in Unix milliseconds."""
    transactions: int
    """The number of transactions in the block."""


Notice: TypeAlias = TransactionNotice | BlockNotice


class EventsView(TypedDict):
    """A page of notifications, as returned by `poll_events`."""

    notices: list[Notice]
    """Up to 100 notifications in chain order."""
    cursor: Cursor
    """The position up to which the node has searched. Pass it as `since` to continue."""
    trust: Trust
    """Always `node`, because nothing proves that the notifications are correct and complete."""


ValidatorSet: TypeAlias = list[Validator]


class EpochEnd(TypedDict):
    """A proof of a validator set change. It consists of an epoch's last block and the next validator set, whose hash is
    in that block's execution result."""

    last: CertifiedHeader
    """The last block of the epoch, certified by the outgoing validator set."""
    validators: ValidatorSet
    """The validator set that certifies blocks from the next height on."""


class LightView(TypedDict):
    """The validator set changes that a light client needs, as returned by `light`."""

    ends: list[EpochEnd]
    """The last block of each completed epoch together with the next validator set, oldest first and at most 100. The
    list is empty if the requested epoch has not ended."""


class UnconfirmedView(TypedDict):
    """A page of a node's mempool, as returned by `unconfirmed_txs`."""

    total: int
    """The total number of transactions in the mempool."""
    transactions: list[TransactionView]
    """The transactions on this page, oldest first."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class NumUnconfirmedView(TypedDict):
    """The size of a node's mempool, as returned by `num_unconfirmed_txs`."""

    total: int
    """The number of transactions in the mempool."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""


class BlockRow(TypedDict):
    """A block in a list."""

    height: Height
    """The block's height."""
    hash: BlockHash
    """The block's hash."""
    timestamp_ms: TimestampMs
    """The block's time, in Unix milliseconds."""
    epoch: Epoch
    """The epoch whose validators certified the block."""
    transaction_count: int
    """The number of transactions in the block."""


class BlockRowPage(TypedDict):
    """One page of a list."""

    items: list[BlockRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class TransactionRow(TypedDict):
    """A committed transaction in a list."""

    id: TransactionId
    """The transaction's id."""
    height: Height
    """The height of the transaction's block."""
    index: int
    """The transaction's position in its block, counted from 0."""
    timestamp_ms: TimestampMs
    """The time of the transaction's block, in Unix milliseconds."""
    sender: AccountId
    """The account that sent the transaction."""
    success: bool
    """Whether the transaction succeeded. A failed one has no movements and no documents."""
    instructions: list[str]
    """The type of each instruction, such as `transfer`."""
    movements: list[Movement]
    """The amounts that the transaction transferred, minted, burned or moved in contract calls, in order."""
    documents: list[Digest]
    """The digests of the documents that the transaction anchored."""
    actions: NotRequired[list[Action]]
    """The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are
    none."""


class TransactionRowPage(TypedDict):
    """One page of a list."""

    items: list[TransactionRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class BlockAtView(TypedDict):
    """The last block at or before a time."""

    height: Height
    """The block's height, or 0 if the time is between genesis and the first block."""
    timestamp_ms: TimestampMs
    """The block's time, in Unix milliseconds."""
    latest: bool
    """Whether this is the node's latest block, in which case a later one may still fall before the time."""
    trust: Trust
    """Always `node`. To verify the response, get proofs of this header and the next one."""


class AssetView(TypedDict):
    """An asset, as returned by `asset`."""

    id: AssetId
    """The id of the asset."""
    issuer: AccountId | None
    """The account that created the asset and may mint it, or `null` for the native asset."""
    symbol: str
    """The asset's ticker symbol, such as `EUR`."""
    decimals: int
    """The number of decimal places with which amounts of the asset are displayed."""
    rules: AssetRules
    """The rules that determine which operations are allowed on the asset."""
    supply_max: Amount | None
    """The maximum supply in the asset's smallest unit, or `null` if there is no limit."""
    supply: Amount
    """The current total supply, in the asset's smallest unit."""


class AssetViewPage(TypedDict):
    """One page of a list."""

    items: list[AssetView]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class HolderRow(TypedDict):
    """An account that holds an asset."""

    address: AccountId
    """The holder's address."""
    amount: Amount
    """The balance in the asset's smallest unit."""
    frozen: bool
    """Whether the issuer has frozen the balance."""


class HolderRowPage(TypedDict):
    """One page of a list."""

    items: list[HolderRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class OrganisationView(TypedDict):
    """An organisation, as returned by `organisation`."""

    id: OrganisationId
    """The id of the organisation, which is its identity key."""
    name: str
    """The name of the organisation."""
    status: AccountStatus
    """The status of the organisation, which determines whether its accounts may send transactions."""
    state_bytes: int
    """The total number of bytes of state that are charged to the organisation's accounts."""


class OrganisationViewPage(TypedDict):
    """One page of a list."""

    items: list[OrganisationView]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class ActivityPoint(TypedDict):
    """The activity of an organisation in one interval."""

    from_ms: TimestampMs
    """The first millisecond of the interval."""
    to_ms: TimestampMs
    """The first millisecond after the interval."""
    transactions: int
    """The number of committed transactions, including failed ones."""


class ActivityPointSeries(TypedDict):
    """Values at regular times, oldest first."""

    points: list[ActivityPoint]
    """The points. They cover only the part of the period from genesis to the latest block."""
    first_block: NotRequired[Height | None]
    """The first block that the series covers. It is present only if earlier blocks are pruned or not indexed."""
    trust: Trust
    """Always `node`, because a series has no proof."""


class AccountRow(TypedDict):
    """An account in a list."""

    address: AccountId
    """The account's address."""
    organisation: OrganisationId | None
    """The organisation to which the account belongs, if any."""
    status: AccountStatus
    """Whether the account is active, frozen or closed."""
    roles: Roles
    """The account's roles."""
    balance: Amount
    """The balance of the native asset."""


class AccountRowPage(TypedDict):
    """One page of a list."""

    items: list[AccountRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class BalancePoint(TypedDict):
    """A balance at the start or end of an interval."""

    timestamp_ms: TimestampMs
    """The time, in Unix milliseconds."""
    height: Height
    """The last block before that time."""
    balance: Amount
    """The balance after that block, in the asset's smallest unit."""


class BalancePointSeries(TypedDict):
    """Values at regular times, oldest first."""

    points: list[BalancePoint]
    """The points. They cover only the part of the period from genesis to the latest block."""
    first_block: NotRequired[Height | None]
    """The first block that the series covers. It is present only if earlier blocks are pruned or not indexed."""
    trust: Trust
    """Always `node`, because a series has no proof."""


class BalanceAt(TypedDict):
    """A balance after a block."""

    height: Height
    """The block's height, or 0 for genesis."""
    timestamp_ms: TimestampMs | None
    """The block's time in Unix milliseconds, or `null` for genesis."""
    balance: Amount
    """The balance in the asset's smallest unit."""


class Line(TypedDict):
    """A movement in a statement."""

    timestamp_ms: TimestampMs
    """The time of the block, in Unix milliseconds."""
    height: Height
    """The height of the block."""
    index: int
    """The position of the transaction in the block."""
    transaction: TransactionId
    """The transaction's id."""
    credit: bool
    """`true` if the amount was added to the balance, and `false` if it was subtracted."""
    counterparty: AccountId | None
    """The other account of a transfer, or `null` if the amount was minted or burned, or is a `remainder`."""
    amount: Amount
    """The amount in the asset's smallest unit."""
    balance: Amount
    """The balance after the movement."""
    memo: str
    """The memo of a transfer, in hexadecimal. It is empty if there is none."""
    contract: NotRequired[bool]
    """Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`."""
    remainder: NotRequired[bool]
    """Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties the
    chain does not record. The field is omitted if it is `false`."""
    counterparty_address: NotRequired[str | None]
    """The counterparty's address with a checksum, as `quorate1…` or `0x…`. If `counterparty` is `null`, it is the
    Ethereum address of a native account that the node has not named."""
    reference: NotRequired[str | None]
    """The payer's or the minter's reference, which is its idempotency key."""
    actions: NotRequired[list[Action]]
    """The forced transfers, holds, mints and burns behind a contract call's movement. The field is omitted if there are
    none."""


class Boundary(TypedDict):
    """The proof of the state at a point in time."""

    block: CertifiedHeader | None
    """The last block before that time, or `null` for genesis."""
    genesis: NotRequired[BlockResult | None]
    """The execution result of genesis, to which the first block commits. It is present only if `block` is `null`."""
    next: CertifiedHeader | None
    """The following block, which proves that no later block falls before that time, or `null` if there is none yet."""
    entries: list[EntryProof]
    """The state entries of the account, its balance, its counters and the asset."""


class BlockEvidence(TypedDict):
    """The proofs of some transactions in one block."""

    block: CertifiedHeader
    """The block's header and result with their commit certificate."""
    transactions: list[TransactionProof]
    """The transactions with their receipts and Merkle paths, in order."""


class Evidence(TypedDict):
    """The proofs from which a verifier rebuilds a statement."""

    opening: Boundary
    """The state before the period."""
    closing: Boundary
    """The state at the end of the period."""
    blocks: list[BlockEvidence]
    """The transactions that changed the balance, that debited the account or that it sent, grouped by block and oldest
    first."""
    parties: NotRequired[list[AccountId]]
    """The native accounts that the transactions' logs name only by their Ethereum addresses. They need no proof,
    because such an address is a hash of the account's own. The field is omitted if there are none."""


class StatementAnswer(TypedDict):
    """One page of a statement."""

    account: AccountId
    """The account's address."""
    asset: AssetId
    """The asset's id."""
    symbol: str
    """The asset's symbol. Different issuers can use the same symbol."""
    decimals: int
    """The number of decimals with which amounts are displayed."""
    issuer: AccountId | None
    """The account that issues the asset, or `null` for the native asset."""
    from_ms: TimestampMs | None
    """The first millisecond of the period, or `null` if it starts at genesis."""
    to_ms: TimestampMs | None
    """The first millisecond after the period, or `null` if it ends with the latest block."""
    period_ended: bool
    """Whether the chain has a block after the period. If not, the statement is provisional, because it covers only the
    time up to the closing block."""
    opening: BalanceAt
    """The balance after the last block before the period."""
    closing: BalanceAt
    """The balance after the last block before the end of the period."""
    account_address: NotRequired[str | None]
    """The account's address with a checksum, as `quorate1…` or `0x…`. It is absent if the response has a proof."""
    movements: list[Line]
    """The movements, oldest first. A transfer from the account to itself appears as a debit and a credit."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the period may have later
    movements."""
    next: NotRequired[str | None]
    """The cursor of the next page. It is absent on the last page."""
    proof: NotRequired[Proof | None]
    """The proof of the latest block in `evidence`. It is present only if the request set `prove`."""
    evidence: NotRequired[Evidence | None]
    """The proofs of the balances and movements. They are present only if the request set `prove`."""


class DataRow(TypedDict):
    """A data entry in a list."""

    key: str
    """The entry's key within its namespace."""
    owner: AccountId
    """The account that can overwrite, delete or transfer the entry."""
    size: int
    """The length of the value in bytes."""
    written: Height
    """The height at which the entry was last written."""


class DataRowPage(TypedDict):
    """One page of a list."""

    items: list[DataRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class PublisherRow(TypedDict):
    """An account that has published an ABI or sources."""

    publisher: AccountId
    """The account whose namespace holds the publication."""
    written: Height
    """The height at which the publication was last changed."""


class PublisherRowPage(TypedDict):
    """One page of a list."""

    items: list[PublisherRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class ProposalEffect(TypedDict):
    """One change that a governance proposal would make."""

    name: str
    """The kind of change, such as `parameter` or `joins`."""
    change: str
    """The change in words, such as `max_idle_ms: 0 becomes 60000`."""


class PendingProposal(TypedDict):
    """A governance proposal that at least one current validator has approved."""

    id: Digest
    """The hash of the chain id and of the proposed change."""
    effect: list[ProposalEffect]
    """The changes that the proposal would make, in words."""
    approved: list[str]
    """The names of the validators that have approved."""
    identities: list[PublicKey]
    """The identity keys of the validators that have approved."""
    not_approved: list[str]
    """The names of the validators that have not approved."""
    needed: int
    """The number of approvals that the proposal needs."""
    expires_ms: TimestampMs
    """The time at which the oldest approval expires, in Unix milliseconds."""
    instruction: Step
    """The proposal's instruction with its valid approvals."""


class ProposalsView(TypedDict):
    """The pending governance proposals, as returned by `proposals`."""

    proposals: list[PendingProposal]
    """The proposals, with the most approvals first."""
    complete: bool
    """Whether every post on the board was examined. If it is `false`, valid approvals may be missing."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class CollectionRow(TypedDict):
    """A private data collection in a list."""

    id: CollectionId
    """The collection's id."""
    terms: CollectionTerms
    """The collection's current terms, which are its members and rules."""
    records: int
    """The number of committed records, including replaced, erased and expired ones."""


class CollectionRowPage(TypedDict):
    """One page of a list."""

    items: list[CollectionRow]
    """The items. A page can be short or empty although more follow."""
    next: str | None
    """The cursor of the next page, or `null` if this is the last one."""
    height: Height
    """The height of the latest block that the page takes into account."""
    first_block: NotRequired[Height | None]
    """The first block that the node can search. It is present only if earlier blocks are missing from the results,
    because they are pruned or not indexed."""
    stale: NotRequired[HealthStatus | None]
    """The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date."""
    trust: Trust
    """Always `node`, because nothing proves that the list is correct and complete."""


class Attestation(TypedDict):
    """A validator's statement of its latest committed block, made in response to a client's challenge. It shows that
    the validator knew of no later block after the challenge was created. It does not prove that the block is final,
    which requires a commit certificate."""

    challenge: Digest
    """The value that the client chose, which prevents an old attestation from being replayed."""
    timestamp_ms: TimestampMs
    """The time on the validator's clock, in Unix milliseconds."""
    epoch: Epoch
    """The epoch of the next block."""
    height: Height
    """The height of the validator's latest committed block."""
    block_hash: BlockHash
    """The hash of the latest committed block, or the chain id at height 0."""
    result_hash: ResultHash
    """The hash of the latest committed block's execution result."""


class SignedAttestation(TypedDict):
    """An attestation with the signature of the validator that made it."""

    attestation: Attestation
    """The signed statement."""
    validator: ValidatorIndex
    """The signer's index in the validator set of the attestation's epoch."""
    signature: Signature
    """The signature on the attestation, made with the validator's consensus key."""


class Written(TypedDict):
    """The value of a data entry, with the height at which it was written."""

    value: str
    """The value of the entry."""
    written: Height
    """The height of the block that last wrote the entry."""


class DataManyViewAnswer(TypedDict):
    """The response to a state query."""

    entries: list[Written | None]
    """One item for each requested key, in the order of the request. An item is `null` if its entry does not exist."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class SlotView(TypedDict):
    """A storage slot with its value."""

    slot: Word
    """The slot's number."""
    value: Word
    """The slot's value, which is zero if the slot is empty."""


class ContractStorageViewAnswer(TypedDict):
    """The response to a state query."""

    address: Address
    """The address in the request."""
    code_hash: Word | None
    """The Keccak-256 hash of the contract's code, or `null` if the address is not a contract."""
    slots: list[SlotView]
    """One item for each requested slot, in the order of the request."""
    version_4: NotRequired[bool]
    """Whether the request had `version_4`. The field is omitted if it is `false`."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of the block whose resulting state was read, in Unix milliseconds."""
    age_ms: int
    """The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    `timestamp_ms` with your own clock if you do not trust the node."""
    stale: NotRequired[HealthStatus | None]
    """The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
    halted. The field is omitted otherwise, and if the request named a height."""
    proof: NotRequired[Proof | None]
    """The proof of the data. It is present only if the request set `prove`."""


class ContractReadView(TypedDict):
    """The result of a call, as returned by `contract_read`."""

    height: Height
    """The height of the block in whose resulting state the call ran."""
    trust: Trust
    """Always `node`, because this response has no proof and you must trust the node."""
    success: bool
    """Whether the call succeeded."""
    error: str | None
    """The cause of the call's failure, or `null` if it succeeded."""
    output: str
    """The returned data or the revert data, in hexadecimal. The gas limit keeps it below 4 MiB."""
    gas_used: int
    """The gas that the call used."""


class ServiceQueryView(TypedDict):
    """The result of a read-only query, as returned by `service_query`."""

    reply: str
    """The service's reply in hexadecimal. It is empty if the query has failed."""
    error: str | None
    """The reason why the query has failed, or `null` if it has succeeded."""
    height: Height
    """The height of the block whose resulting state was read."""
    timestamp_ms: TimestampMs
    """The timestamp of that block, in Unix milliseconds."""
    attestation: SignedAttestation | None
    """The validator's signature, or `null` if the request had no challenge. Its challenge is a hash of the request and
    the result."""


class Description(TypedDict):
    """An explanation of a transaction."""

    lines: list[str]
    """Sentences that name the sender, the expiry and the effect of each step."""
    warnings: list[str]
    """Risks that a signer should consider, such as a missing expiry."""


class EncodedTxView(TypedDict):
    """A transaction as JSON and as bytes, as returned by `prepare_tx` and `decode_tx`."""

    chain_id: ChainId
    """The chain for which `signing_bytes` are made."""
    account: AccountId
    """The account that sends the transaction."""
    nonce: Nonce
    """The transaction's sequence number among those of the sending account."""
    valid_until: Height
    """The last height at which the transaction can be committed, or 0 if it does not expire."""
    sponsor: AccountId | None
    """The account whose quota pays for the transaction instead of the sender's, if any."""
    instructions: list[Step]
    """All steps in execution order, including those that enforce an idempotency key."""
    body: str
    """The encoded transaction body in hexadecimal. Pass it to `assemble_tx`."""
    signing_bytes: str
    """The message to sign, in hexadecimal. Decode it, and sign the bytes with plain Ed25519 (RFC 8032)."""
    wallet_message: str
    """The text that an Ethereum wallet signs with `personal_sign`."""
    secp256k1_digest: str
    """The 32-byte digest that a secp256k1 key signs without hashing it again, in hexadecimal."""
    p256_digest: str
    """The SHA-256 hash of `signing_bytes`, in hexadecimal. A P-256 key signs it, and it is a passkey's challenge."""
    id: TransactionId | None
    """The transaction's id, or `null` if it is not signed yet."""
    signers: list[PublicKey]
    """The key names of the attached signatures. The signatures are not verified."""
    description: Description
    """An explanation for the people who must sign."""


class AssembledView(TypedDict):
    """A signed transaction, as returned by `assemble_tx`."""

    id: TransactionId
    """The transaction's id."""
    tx: str
    """The binary encoding of the signed transaction in hexadecimal. Store it, and pass it to `broadcast_tx_commit`."""


class CheckedView(TypedDict):
    """The details of a transaction that passed its checks, as returned by `check_tx`."""

    id: TransactionId
    """The id of the checked transaction."""
    next_nonce: Nonce
    """The sending account's next nonce. A transaction with a higher nonce waits in the mempool until the gap is
    filled."""
    work: int
    """The number of work units that the transaction would be charged. A contract call counts with its whole gas
    limit."""
    payer: AccountId
    """The account whose quota would pay, which is the sponsor if there is one and otherwise the sender."""


class SimulatedView(TypedDict):
    """The outcome of a simulated transaction, as returned by `simulate_tx`."""

    id: TransactionId
    """The id of the simulated transaction."""
    height: Height
    """The height of the state on which the simulation ran."""
    receipt: ReceiptView
    """The receipt that the transaction would produce. Its events have the gas used and the revert data of contract
    calls."""
    work: int
    """The number of work units that the transaction would be charged. A contract call counts with its whole gas
    limit."""


class SubmittedView(TypedDict):
    """The acknowledgement of a submitted transaction, as returned by `broadcast_tx_async` and `broadcast_tx_sync`."""

    id: TransactionId
    """The id of the submitted transaction."""


class EvidenceView(TypedDict):
    """A summary of verified evidence of double signing, as returned by `broadcast_evidence`."""

    validator: ValidatorIndex
    """The index of the validator that signed both messages, in the validator set of `epoch`."""
    epoch: Epoch
    """The epoch in which the messages were signed."""
    kind: str
    """The type of the conflicting messages, such as `prepare`."""


class PrivatePutView(TypedDict):
    """The response of `private_put`."""

    commitment: Commitment
    """The commitment that identifies the record."""
    step: Step
    """The `put_private` step that commits the record when it is sent in a transaction. It contains the storage
    receipts, which are the signatures by which the members' vaults confirm that they have stored the record. The step
    acts for the account that the request named as `actor`."""


RecordState: TypeAlias = Literal["unknown", "pending", "available", "not_fetched", "not_readable", "erased", "expired"]


FieldValue: TypeAlias = str | dict[str, Any]


Fields: TypeAlias = dict[str, Any]


class PendingRecord(TypedDict):
    """The conditions under which a private record that is not committed yet was last offered to the other members."""

    actor: AccountId
    """The only account that can commit the record."""
    replaces: NotRequired[Commitment | None]
    """The record that this one would replace."""
    until_ms: TimestampMs
    """The latest block time at which the record can be committed, in Unix milliseconds."""


class PrivateRecord(TypedDict):
    """A private record as one vault knows it."""

    commitment: Commitment
    """The record's commitment."""
    state: RecordState
    """The record's state in this vault."""
    current: bool
    """Whether the record is committed, and neither replaced, erased nor expired."""
    fields: NotRequired[Fields | None]
    """The record's fields. They are present if the state is `pending` or `available`."""
    writer: NotRequired[OrganisationId | None]
    """The organisation that wrote the record."""
    number: NotRequired[int | None]
    """The position of a committed record in its collection, starting at 1."""
    time_ms: NotRequired[TimestampMs | None]
    """The time of the block that committed the record, in Unix milliseconds."""
    expiry_ms: NotRequired[TimestampMs | None]
    """The block time from which a committed record is expired, in Unix milliseconds."""
    replaced_by: NotRequired[Commitment | None]
    """The record that replaced this one."""
    pending: NotRequired[PendingRecord | None]
    """The conditions under which a pending record can be committed."""
    erasure_signers: NotRequired[list[OrganisationId]]
    """The members whose consent to erase the record this vault has received."""
    retained: NotRequired[bool]
    """Whether this vault keeps the erased record, because its organisation had been removed from the collection."""


class UnexaminedRecord(TypedDict):
    """A committed private record whose fields a vault (record store) cannot read."""

    number: int
    """The record's position in its collection."""
    commitment: Commitment
    """The record's commitment."""
    state: RecordState
    """The reason why the vault cannot read the fields."""


class PrivateListView(TypedDict):
    """A page of `private_list`."""

    records: list[PrivateRecord]
    """The records, in ascending order of number."""
    unexamined: list[UnexaminedRecord]
    """The records of this page that a search could not examine, and that may therefore match."""
    next: int | None
    """The value of `after` for the next page, or `null` if this page reaches the end of the collection."""
    height: Height
    """The height of the last block that the vault has applied."""


class SilentMember(TypedDict):
    """A member organisation of a private data collection whose vaults (record stores) did not respond, or refused a
    request."""

    organisation: OrganisationId
    """The member's id."""
    name: str
    """The member's display name, which a chain admin has chosen."""
    reason: str
    """A description of the failure."""


class PrivateEraseView(TypedDict):
    """The response of `private_erase`."""

    erased: bool
    """Whether the chain has already erased the record, or no longer lists it after disaster recovery."""
    deleted: bool
    """Whether this call has deleted the vault's own copy. It does so in place of giving consent if the organisation was
    removed from the collection, or if the chain no longer lists the record."""
    signers: list[OrganisationId]
    """The members that have agreed so far."""
    needed: int
    """The number of members that must agree."""
    step: NotRequired[Step | None]
    """The `erase_private` step, once enough members have agreed. Any account can send it."""
    silent: list[SilentMember]
    """The members whose vaults could not be sent this consent, each with the reason."""


class PrivateDiscloseView(TypedDict):
    """The response of `private_disclose`."""

    file: dict[str, Any]
    """The disclosure file, which is a saved proof. Save it as JSON, and check it with `quorate proof verify`."""


class SaltedField(TypedDict):
    """A private record's field with its salt and its Merkle proof."""

    index: int
    """The field's position in the record, starting at 0."""
    name: str
    """The field's name."""
    value: FieldValue
    """The field's value."""
    salt: Digest
    """The field's salt, which reveals nothing about the other fields."""
    siblings: list[MerkleRoot]
    """The hashes of the sibling nodes on the path from the field's leaf to the root, starting at the leaf."""


class OpenedRecord(TypedDict):
    """Chosen fields of a private record, with everything that is needed to compute the record's digest from them."""

    commitment: Commitment
    """The record's commitment."""
    count: int
    """The number of fields in the record, including the hidden ones."""
    root: MerkleRoot
    """The Merkle root of the leaves of all fields."""
    fields: list[SaltedField]
    """The chosen fields, in the record's order."""
    transaction: NotRequired[Proof | None]
    """The proof of the transaction that committed the record."""


class UnopenedRecord(TypedDict):
    """A record for which `private_open` revealed no field."""

    commitment: Commitment
    """The record's commitment."""
    state: RecordState
    """The record's state in this vault. With `available`, the record has none of the chosen fields."""


class PrivateOpenView(TypedDict):
    """The response of `private_open`. It covers the first records of the request, and at least one. It ends early once
    the vault has read 1 MiB, so request the remaining records again."""

    records: list[OpenedRecord]
    """The opened records, in the order of the request."""
    unopened: list[UnopenedRecord]
    """The requested records for which the vault revealed no field."""


class VaultReport(TypedDict):
    """The status that a vault (an organisation's store of private records) reports for one collection."""

    height: Height
    """The height of the last block that the vault has applied."""
    catching_up: bool
    """Whether the vault is catching up with the chain, so that the counts may be incomplete."""
    missing: int
    """The number of readable records that the vault lacks."""
    to_delete: int
    """The number of erased or expired records that the vault has yet to delete."""
    erasures_signed: list[Commitment]
    """Up to 100 records that are not erased yet, and whose erasure the vault has signed."""


class MemberVault(TypedDict):
    """One member organisation's vault (its store of private records), with the status that it reported or the reason
    why there is none."""

    organisation: OrganisationId
    """The member's id."""
    name: str
    """The member's display name, which a chain admin has chosen."""
    key: PublicKey | None
    """The vault's public key, or `null` if the member has published none."""
    report: VaultReport | None
    """The vault's own report, which nothing proves. It is `null` if the vault did not respond."""
    problem: str | None
    """The reason why there is no report, in words."""


class CollectionStatus(TypedDict):
    """The state of one private data collection in this vault (record store) and in those of the other members."""

    collection: CollectionId
    """The collection's id."""
    name: str
    """The collection's name."""
    version: int
    """The version of the collection's terms (its members and rules)."""
    member: bool
    """Whether this vault's organisation is a member under the current terms."""
    problem: str | None
    """The reason why this vault does not exchange the collection's records, or `null` if it does."""
    stored: int
    """The number of records that this vault stores, including pending and retained ones."""
    pending: int
    """The number of stored records that are not committed."""
    retained: int
    """The number of erased records that this vault keeps, because its organisation had been removed."""
    vaults: list[MemberVault]
    """The vaults of all members, including this one. A member without a vault has one entry without a key."""


class PrivateStatusView(TypedDict):
    """The response of `private_status`."""

    organisation: OrganisationId
    """The organisation to which this vault belongs."""
    key: PublicKey
    """This vault's public key."""
    height: Height
    """The height of the last block that this vault has applied."""
    catching_up: bool
    """Whether this vault is catching up with the chain, so that the list of collections may be incomplete."""
    problem: str | None
    """The reason why this vault serves or exchanges nothing, or `null` if it works."""
    collections: list[CollectionStatus]
    """The collections of which the organisation is or was a member, in ascending order of id."""
    next: CollectionId | None
    """The value of `after` for the next page, or `null` if there are no more collections."""


class ExportedRecord(TypedDict):
    """A private record with everything that is needed to restore it."""

    commitment: Commitment
    """The record's commitment."""
    writer: OrganisationId
    """The organisation that wrote the record."""
    seed: Digest
    """The secret seed of the fields' salts."""
    fields: Fields
    """The record's fields."""
    origin: str
    """The record's time, collection terms (members and rules) and vault descriptors (keys and addresses) as the
    exporting vault knew them, in hexadecimal. A vault imports the record only once it knows at least as much."""


class PrivateExportView(TypedDict):
    """A page of `private_export`."""

    records: list[ExportedRecord]
    """The records that the vault stores, in the collection's order."""
    missing: list[UnexaminedRecord]
    """The records of this page that the vault may read but has not fetched yet."""
    next: int | None
    """The value of `after` for the next page, or `null` if this page reaches the end of the collection."""


ImportOutcome: TypeAlias = Literal["stored", "already_stored", "erased", "expired", "unknown", "invalid", "no_space", "behind"]


class PrivateImportView(TypedDict):
    """The response of `private_import`."""

    outcomes: list[ImportOutcome]
    """The outcome for each record, in the order of the request."""


class RegisterOrganisationStepInput(TypedDict):
    """Creates an organisation. The actor must be a chain admin."""

    type: Literal["register_organisation"]
    organisation: OrganisationId
    """The new organisation's id, which is its public identity key."""
    name: str
    """The organisation's display name."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetOrganisationStatusStepInput(TypedDict):
    """Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot
    send transactions. The actor must be a chain admin."""

    type: Literal["set_organisation_status"]
    organisation: OrganisationId
    """The organisation to change."""
    status: AccountStatus
    """The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RegisterAccountStepInput(TypedDict):
    """Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open
    chain, any account can create a `member` account without an organisation."""

    type: Literal["register_account"]
    account: AccountId
    """The new account's address, which is its first public key."""
    organisation: NotRequired[OrganisationId | None]
    """The organisation to which the new account belongs, if any."""
    roles: Roles
    """The new account's roles. Only a chain admin can grant `issuer` or `deployer`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountKeysStepInput(TypedDict):
    """Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From
    protocol version 2, an organisation admin cannot replace an issuer's keys."""

    type: Literal["set_account_keys"]
    account: AccountId
    """The account whose keys are replaced."""
    keys: list[AccountKey]
    """The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in
    the account's address."""
    threshold: int
    """The total weight that the signatures of a transaction must reach."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountRolesStepInput(TypedDict):
    """Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or
    revoke `issuer` or `deployer`."""

    type: Literal["set_account_roles"]
    account: AccountId
    """The account whose roles are replaced."""
    roles: Roles
    """The complete set of new roles."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountStatusStepInput(TypedDict):
    """Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can
    also close itself. Closing is permanent and requires that the account holds no assets."""

    type: Literal["set_account_status"]
    account: AccountId
    """The account to change."""
    status: AccountStatus
    """The account's new status."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetAccountOrganisationStepInput(TypedDict):
    """Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already
    sent a transaction, it must sign too. This instruction requires protocol version 2."""

    type: Literal["set_account_organisation"]
    account: AccountId
    """The account to assign."""
    organisation: OrganisationId
    """The organisation to which the account will belong permanently."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class TransferStepInput(TypedDict):
    """Transfers an amount of an asset from the actor to another account."""

    type: Literal["transfer"]
    to: AccountId
    """The recipient. On an open chain, the transfer creates this account if it does not exist."""
    asset: AssetId
    """The asset to transfer."""
    amount: str
    """The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The
    method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    memo: NotRequired[str]
    """Arbitrary data for the recipient, of at most 256 bytes."""
    memo_text: NotRequired[str]
    """The field `memo` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CreateAssetStepInput(TypedDict):
    """Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The
    actor must have the `issuer` role."""

    type: Literal["create_asset"]
    symbol: str
    """The asset's symbol, such as `EUR`. It must be unique among the issuer's assets."""
    decimals: int
    """The number of decimals with which amounts are displayed, at most 38."""
    rules: NotRequired[AssetRules]
    """Whether the asset is mintable, burnable and freezable."""
    supply_max: NotRequired[str | None]
    """The maximum supply in the asset's smallest unit, if there is a limit. A plain whole number counts smallest units.
    The method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    supply: str
    """The initial supply in the asset's smallest unit, which the issuer receives. It can be zero. A plain whole number
    counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class MintStepInput(TypedDict):
    """Increases the supply of a mintable asset. The actor must be the asset's issuer."""

    type: Literal["mint"]
    asset: AssetId
    """The asset to mint."""
    to: AccountId
    """The account that receives the minted amount."""
    amount: str
    """The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The
    method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class BurnStepInput(TypedDict):
    """Destroys an amount of a burnable asset from the actor's balance."""

    type: Literal["burn"]
    asset: AssetId
    """The asset to burn."""
    amount: str
    """The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The
    method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class FreezeHolderStepInput(TypedDict):
    """Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset.
    The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder."""

    type: Literal["freeze_holder"]
    asset: AssetId
    """The asset to which the freeze applies."""
    holder: AccountId
    """The account to freeze or unfreeze."""
    frozen: bool
    """`true` to freeze the holder, or `false` to unfreeze it."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class PutDataStepInput(TypedDict):
    """Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From
    protocol version 2, the namespace's account can also overwrite an entry whose owner is closed."""

    type: Literal["put_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: NotRequired[str]
    """The entry's key within the namespace, of at most 128 bytes."""
    value: NotRequired[str]
    """The new value, of at most 16 KiB."""
    key_text: NotRequired[str]
    """The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    value_text: NotRequired[str]
    """The field `value` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class DeleteDataStepInput(TypedDict):
    """Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or
    the owner's admins can also delete an entry whose owner is closed."""

    type: Literal["delete_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: NotRequired[str]
    """The entry's key within the namespace."""
    key_text: NotRequired[str]
    """The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class TransferDataStepInput(TypedDict):
    """Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner."""

    type: Literal["transfer_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: NotRequired[str]
    """The entry's key within the namespace."""
    to: AccountId
    """The entry's new owner."""
    key_text: NotRequired[str]
    """The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class AnchorDocumentStepInput(TypedDict):
    """Permanently records a document's hash, to prove that the actor knew the document at the time of the block."""

    type: Literal["anchor_document"]
    digest: Digest
    """The document's 32-byte hash. The application chooses the hash function."""
    size: int
    """The document's length in bytes."""
    metadata: NotRequired[str]
    """Arbitrary data of at most 1 KiB, such as the document's name, type or hash function."""
    metadata_text: NotRequired[str]
    """The field `metadata` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireBalanceStepInput(TypedDict):
    """Fails the transaction unless an account holds at least the given amount of an asset."""

    type: Literal["require_balance"]
    account: AccountId
    """The account whose balance is checked."""
    asset: AssetId
    """The asset whose balance is checked."""
    at_least: str
    """The minimum balance, in the asset's smallest unit. A plain whole number counts smallest units. The method
    `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireDataStepInput(TypedDict):
    """Fails the transaction unless a data entry has the expected value, or is absent as expected."""

    type: Literal["require_data"]
    namespace: AccountId
    """The account whose namespace contains the entry."""
    key: NotRequired[str]
    """The entry's key within the namespace."""
    digest: NotRequired[Digest | None]
    """The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist."""
    key_text: NotRequired[str]
    """The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireHeightBelowStepInput(TypedDict):
    """Fails the transaction unless its block is below the given height."""

    type: Literal["require_height_below"]
    height: Height
    """The lowest height at which the transaction fails."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequirePrivateStepInput(TypedDict):
    """Fails the transaction unless a private record is current, which means not replaced, erased or expired."""

    type: Literal["require_private"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireTimeBeforeStepInput(TypedDict):
    """Fails the transaction unless the time of its block is earlier than the given time."""

    type: Literal["require_time_before"]
    time_ms: TimestampMs
    """The earliest block time at which the transaction fails, in Unix milliseconds."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RequireTimeFromStepInput(TypedDict):
    """Fails the transaction if the time of its block is earlier than the given time."""

    type: Literal["require_time_from"]
    time_ms: TimestampMs
    """The earliest block time at which the transaction succeeds, in Unix milliseconds."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ChangeSeatStepInput(TypedDict):
    """Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs
    the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block."""

    type: Literal["change_seat"]
    leaves: NotRequired[PublicKey | None]
    """The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in
    `card`."""
    card: NotRequired[Card | None]
    """The validator descriptor of the validator to add, or with the new keys, if any."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    presence: NotRequired[Presence | None]
    """A recent signature on the change by the new consensus key. It is required if `card` is given, and must be absent
    otherwise."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetParametersStepInput(TypedDict):
    """Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs
    approvals from a quorum of the validators and must be alone in its block."""

    type: Literal["set_parameters"]
    parameters: Parameters
    """The complete set of new chain parameters."""
    rules: int
    """The protocol version, which must not be lower than the current one."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class NameAdminStepInput(TypedDict):
    """Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone
    in its block."""

    type: Literal["name_admin"]
    account: AccountId
    """The account to appoint, which must not belong to an organisation. It is created if it does not exist, and
    unfrozen if it is frozen."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetContractsStepInput(TypedDict):
    """Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals
    from a quorum of the validators and must be alone in its block."""

    type: Literal["set_contracts"]
    settings: ContractSettings
    """The new contract mode and EVM chain id."""
    approvals: list[Approval]
    """The validators' approvals, in ascending order of validator index."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class EthereumStepInput(TypedDict):
    """Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for
    `eth_sendRawTransaction`."""

    type: Literal["ethereum"]
    gas: int
    """The gas limit, which must equal that of the Ethereum transaction."""
    raw: str
    """The Ethereum transaction, of type 0, 1 or 2."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CallContractStepInput(TypedDict):
    """Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory."""

    type: Literal["call_contract"]
    address: Address
    """The address to call."""
    value: NotRequired[str]
    """The amount of the native asset to send with the call. One unit is one wei. A plain whole number counts smallest
    units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    gas: NotRequired[int]
    """The gas limit, including the base cost of 21,000."""
    input: NotRequired[str]
    """The call data, which is usually a function selector and ABI-encoded arguments."""
    payee: NotRequired[str]
    """The payee of an ERC-20 transfer in `input`, as it was written. If its address has no checksum, its account must
    exist."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class LinkAddressStepInput(TypedDict):
    """Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that
    address. Any actor can link an account, but only its issuer can link an asset."""

    type: Literal["link_address"]
    kind: LinkKind
    """Whether `id` names an account or an asset."""
    id: Digest
    """The id of the account or asset, in hexadecimal."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetVaultsStepInput(TypedDict):
    """Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can
    send the signed descriptor."""

    type: Literal["set_vaults"]
    descriptor: VaultDescriptor
    """The organisation's new vault descriptor."""
    signature: Signature
    """The signature of the organisation's identity key on the descriptor."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetCollectionStepInput(TypedDict):
    """Creates a collection of private records, or replaces its terms. Any actor can send the signed terms."""

    type: Literal["set_collection"]
    collection: CollectionId
    """The collection's id, which is the hash of its version 1 terms."""
    terms: CollectionTerms
    """The next version of the terms."""
    signatures: list[TermsSignature]
    """The signatures of all new members and more than half of the previous ones, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class PutPrivateStepInput(TypedDict):
    """Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only
    the actor that the storage receipts name can use it."""

    type: Literal["put_private"]
    collection: CollectionId
    """The record's collection."""
    writer: OrganisationId
    """The organisation that wrote the record."""
    digest: Digest
    """The salted digest of the record's fields."""
    replaces: NotRequired[Commitment | None]
    """The current record that this one replaces, if any."""
    until_ms: TimestampMs
    """The latest block time at which the storage receipts can be used, in Unix milliseconds."""
    receipts: list[VaultSignature]
    """The members' storage receipts, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ErasePrivateStepInput(TypedDict):
    """Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this
    step for `private_erase`, and any actor can send it."""

    type: Literal["erase_private"]
    collection: CollectionId
    """The record's collection."""
    commitment: Commitment
    """The record's commitment."""
    signatures: list[VaultSignature]
    """The signatures of the members' vaults, in ascending order of organisation."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class AdmitWalletStepInput(TypedDict):
    """Registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version 4."""

    type: Literal["admit_wallet"]
    wallet: Address
    """The wallet's Ethereum address."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ConsentStepInput(TypedDict):
    """Lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol version
    4."""

    type: Literal["consent"]
    organisation: OrganisationId
    """The organisation to which the account belongs."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class MoveAccountStepInput(TypedDict):
    """Moves an account to another organisation or to none. The account and each admin who agrees need this same step in
    one transaction. It needs protocol version 4."""

    type: Literal["move_account"]
    account: AccountId
    """The account that moves."""
    organisation: NotRequired[OrganisationId | None]
    """The new organisation, or `null` for none."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class DismissAccountStepInput(TypedDict):
    """Removes an account that has not consented from its organisation. It needs protocol version 4."""

    type: Literal["dismiss_account"]
    account: AccountId
    """The account to remove."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ControlAssetStepInput(TypedDict):
    """Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later.
    It needs protocol version 4."""

    type: Literal["control_asset"]
    asset: AssetId
    """The asset's id."""
    powers: list[Power]
    """The powers that the issuer keeps, which include `mint` and `freeze` only if they are listed."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ApproveHolderStepInput(TypedDict):
    """Adds an account to the approved holders of a controlled asset, or removes it. It needs protocol version 4."""

    type: Literal["approve_holder"]
    asset: AssetId
    """The asset's id."""
    holder: AccountId
    """The holder's account."""
    approved: bool
    """Whether the account may receive the asset."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class PauseAssetStepInput(TypedDict):
    """Pauses a controlled asset, or ends its pause. It needs protocol version 4."""

    type: Literal["pause_asset"]
    asset: AssetId
    """The asset's id."""
    paused: bool
    """Whether only forced transfers can happen."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ForceTransferStepInput(TypedDict):
    """Moves a holder's balance of a controlled asset without its signature. It needs protocol version 4."""

    type: Literal["force_transfer"]
    asset: AssetId
    """The asset's id."""
    holder: AccountId
    """The account that loses the amount."""
    to: AccountId
    """The account that receives the amount. A native account must be linked."""
    amount: str
    """The amount to move. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR`
    and `525 units`."""
    reason: str
    """The public reason, such as the number of a court order. It must not be empty."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ForceTransferFromHoldStepInput(TypedDict):
    """Takes an amount of a controlled asset out of a hold. It needs protocol version 4."""

    type: Literal["force_transfer_from_hold"]
    asset: AssetId
    """The asset's id."""
    hold: Word
    """The hold's id."""
    to: AccountId
    """The account that receives the amount. A native account must be linked."""
    amount: str
    """The amount to move. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR`
    and `525 units`."""
    reason: str
    """The public reason, such as the number of a court order. It must not be empty."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class SetDelegateStepInput(TypedDict):
    """Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too.
    It needs protocol version 4."""

    type: Literal["set_delegate"]
    asset: AssetId
    """The asset's id."""
    delegate: AccountId
    """The delegate's account, which can be a contract. A native account must be linked."""
    powers: list[Power]
    """The granted powers. An empty list removes the delegate."""
    mint_limit: NotRequired[str]
    """The total that the delegate may mint from now on. A plain whole number counts smallest units. The method
    `prepare_tx` also accepts `5.25 EUR` and `525 units`."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RenouncePowersStepInput(TypedDict):
    """Gives up powers over a controlled asset for ever. It needs protocol version 4."""

    type: Literal["renounce_powers"]
    asset: AssetId
    """The asset's id."""
    powers: list[Power]
    """The powers to give up."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class OfferOfficeStepInput(TypedDict):
    """Offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol version
    4."""

    type: Literal["offer_office"]
    asset: AssetId
    """The asset's id."""
    to: NotRequired[AccountId | None]
    """The successor's account, or `null` to withdraw the offer."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class AcceptOfficeStepInput(TypedDict):
    """Takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It needs
    protocol version 4."""

    type: Literal["accept_office"]
    asset: AssetId
    """The asset's id."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ApproveEscrowStepInput(TypedDict):
    """Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step.
    It needs protocol version 4."""

    type: Literal["approve_escrow"]
    asset: AssetId
    """The asset's id."""
    amount: str
    """The amount that the following holds may take. A plain whole number counts smallest units. The method `prepare_tx`
    also accepts `5.25 EUR` and `525 units`."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CreateHoldStepInput(TypedDict):
    """Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs protocol
    version 4."""

    type: Literal["create_hold"]
    asset: AssetId
    """The id of the native asset or of a linked asset."""
    amount: str
    """The amount to hold. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR`
    and `525 units`."""
    beneficiary: AccountId
    """The account that a claim or the arbiter's release pays. A native account must be linked."""
    deadline_ms: TimestampMs
    """The block time from which the hold can only be refunded, in Unix milliseconds. It is rounded down to a second."""
    digest: NotRequired[Word | None]
    """The SHA-256 digest of the 32 bytes that claim the hold."""
    arbiter: NotRequired[AccountId | None]
    """The account that may decide the hold for either party."""
    salt: NotRequired[Word | None]
    """Any value that tells the actor's holds with equal terms apart. The default is zero."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ClaimHoldStepInput(TypedDict):
    """Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It
    needs protocol version 4."""

    type: Literal["claim_hold"]
    hold: Word
    """The hold's id."""
    preimage: Word
    """The 32 bytes that hash to the hold's digest."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ReleaseHoldStepInput(TypedDict):
    """Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4."""

    type: Literal["release_hold"]
    hold: Word
    """The hold's id."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class RefundHoldStepInput(TypedDict):
    """Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol
    version 4."""

    type: Literal["refund_hold"]
    hold: Word
    """The hold's id."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class PayHoldStepInput(TypedDict):
    """Pays a decided hold. Any account can do that. It needs protocol version 4."""

    type: Literal["pay_hold"]
    hold: Word
    """The hold's id."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class ForgetHoldStepInput(TypedDict):
    """Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4."""

    type: Literal["forget_hold"]
    hold: Word
    """The hold's id."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes. By default, it is estimated."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


class CallServiceStepInput(TypedDict):
    """Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each
    byte. It needs protocol version 4."""

    type: Literal["call_service"]
    operation: NotRequired[str]
    """The operation in the service's own format."""
    gas: NotRequired[int]
    """The gas limit of the `call_contract` step that this becomes."""
    operation_text: NotRequired[str]
    """The field `operation` as UTF-8 text instead of hexadecimal. Give only one of the two."""
    actor: NotRequired[AccountId | None]
    """The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
    transaction's sender."""


StepInput: TypeAlias = RegisterOrganisationStepInput | SetOrganisationStatusStepInput | RegisterAccountStepInput | SetAccountKeysStepInput | SetAccountRolesStepInput | SetAccountStatusStepInput | SetAccountOrganisationStepInput | TransferStepInput | CreateAssetStepInput | MintStepInput | BurnStepInput | FreezeHolderStepInput | PutDataStepInput | DeleteDataStepInput | TransferDataStepInput | AnchorDocumentStepInput | RequireBalanceStepInput | RequireDataStepInput | RequireHeightBelowStepInput | RequirePrivateStepInput | RequireTimeBeforeStepInput | RequireTimeFromStepInput | ChangeSeatStepInput | SetParametersStepInput | NameAdminStepInput | SetContractsStepInput | EthereumStepInput | CallContractStepInput | LinkAddressStepInput | SetVaultsStepInput | SetCollectionStepInput | PutPrivateStepInput | ErasePrivateStepInput | AdmitWalletStepInput | ConsentStepInput | MoveAccountStepInput | DismissAccountStepInput | ControlAssetStepInput | ApproveHolderStepInput | PauseAssetStepInput | ForceTransferStepInput | ForceTransferFromHoldStepInput | SetDelegateStepInput | RenouncePowersStepInput | OfferOfficeStepInput | AcceptOfficeStepInput | ApproveEscrowStepInput | CreateHoldStepInput | ClaimHoldStepInput | ReleaseHoldStepInput | RefundHoldStepInput | PayHoldStepInput | ForgetHoldStepInput | CallServiceStepInput


class KeySignature(TypedDict):
    """A signature on a transaction in the form that its signer returned, with the name of the key that made it."""

    key: str
    """The name of the signer's key, which also shows its kind. The name of an Ed25519 key is its public key. For a
    secp256k1 key, you can give its Ethereum address instead."""
    signature: str
    """The signature in hexadecimal. An Ed25519 signature has 64 bytes. An ECDSA signature is in DER form, or is `r` and
    `s` with an optional `v`. Its `s` may be high."""
    authenticator_data: NotRequired[str | None]
    """The `authenticatorData` of a passkey's assertion, in hexadecimal."""
    client_data: NotRequired[str | None]
    """The `clientDataJSON` of a passkey's assertion, in hexadecimal."""


class AssembleTxRequest(TypedDict):
    """Verifies signatures and attaches them to a transaction body. Nothing is submitted."""

    body: str
    """The encoded transaction body in hexadecimal, as returned by `prepare_tx`."""
    signatures: list[KeySignature]
    """The signatures, in any order. Their keys can be of different kinds."""


class AttestRequest(TypedDict):
    """Returns this validator's signed statement of its latest committed block. Query several validators to detect a
    node that serves outdated state."""

    challenge: str
    """32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be
    replayed."""


class AttestSettledRequest(TypedDict):
    """Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The
    responses of a quorum cover every block that was committed before the request."""

    challenge: str
    """32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be
    replayed."""


class BroadcastEvidenceRequest(TypedDict):
    """Submits evidence that a validator signed two conflicting consensus messages."""

    evidence: str
    """The binary encoding of the evidence, in hexadecimal."""


class BroadcastTxAsyncRequest(TypedDict):
    """Submits a transaction and returns immediately, without reporting whether it enters the mempool."""

    tx: str
    """The binary encoding of the signed transaction, in hexadecimal."""


class BroadcastTxCommitRequest(TypedDict):
    """Submits a transaction and returns its receipt once it is committed."""

    tx: str
    """The binary encoding of the signed transaction, in hexadecimal."""


class BroadcastTxSyncRequest(TypedDict):
    """Submits a transaction and returns once it has passed its checks and is in the mempool."""

    tx: str
    """The binary encoding of the signed transaction, in hexadecimal."""


class CheckTxRequest(TypedDict):
    """Checks a transaction against the current state, including its signatures, without submitting it."""

    tx: str
    """The binary encoding of the signed transaction, in hexadecimal."""


ContractReadRequest = TypedDict("ContractReadRequest", {
    "address": NotRequired[str | None],
    "input": str,
    "from": NotRequired[str | None],
    "value": NotRequired[str],
    "gas": NotRequired[int | None],
    "height": NotRequired[int | str],
    "min_height": NotRequired[int | None],
})


class ContractStorageRequest(TypedDict):
    """Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one proof."""

    address: str
    """The contract's Ethereum address."""
    slots: list[str]
    """The slots, each as `0x` and 64 hexadecimal digits."""
    height: NotRequired[int | str]
    """The height of the block whose resulting state is read. The default is the latest block. A node keeps only the
    most recent states, unless it has `history` turned on."""
    prove: NotRequired[bool]
    """Whether to include a proof in the response."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds. If it does not get there in time, the query
    fails with `behind`."""
    max_age_ms: NotRequired[int | None]
    """The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`."""
    version_4: NotRequired[bool]
    """Whether to derive an asset's status and role slots as protocol version 4 does. The SDKs set it when it is
    needed."""


class DataManyRequest(TypedDict):
    """Returns up to 32 data entries of one namespace, read at the same height and covered by one proof."""

    namespace: str
    """The address of the account whose namespace contains the entries."""
    keys: list[str]
    """The entries' keys within the namespace, in hexadecimal."""
    height: NotRequired[int | str]
    """The height of the block whose resulting state is read. The default is the latest block. A node keeps only the
    most recent states, unless it has `history` turned on."""
    prove: NotRequired[bool]
    """Whether to include a proof in the response."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds. If it does not get there in time, the query
    fails with `behind`."""
    max_age_ms: NotRequired[int | None]
    """The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`."""


class DecodeTxRequest(TypedDict):
    """Decodes a signed transaction or a transaction body into JSON, and describes it in sentences."""

    tx: str
    """The binary encoding of a signed transaction or of a transaction body, in hexadecimal."""


class PrepareTxRequest(TypedDict):
    """Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted."""

    account: str
    """The address of the sending account."""
    instructions: list[StepInput]
    """The steps, which take effect together or not at all."""
    nonce: NotRequired[int | None]
    """The transaction's nonce. The default is the account's pending nonce. In that case, a transaction without an
    idempotency key gets an extra step with a random number, so that equal payments never have the same id."""
    valid_until: NotRequired[int | None]
    """The last height at which the transaction can be committed. By default, it never expires."""
    sponsor: NotRequired[str | None]
    """An account whose quota pays for the transaction. It must sign too."""
    idempotency_key: NotRequired[str | None]
    """A name for the payment, such as an invoice number. Of all transactions of the account with this key, at most one
    succeeds."""
    allow_unchecked_payees: NotRequired[bool]
    """Whether to pay an address at which nobody may be able to spend, such as an unknown one without a checksum."""
    allow_weaker_keys: NotRequired[bool]
    """Whether to change an account's keys so that fewer of its present keys suffice."""


class PrivateDiscloseRequest(TypedDict):
    """Returns a disclosure file, which proves chosen fields of a committed record to an outsider."""

    collection: str
    """The collection's id."""
    commitment: str
    """The record's commitment."""
    fields: list[str] | Literal["all"]
    """The names of the fields to disclose, or the string `'all'`. The record must have each named field."""
    receipts: NotRequired[bool]
    """Whether to add the proof of the committing transaction, which shows who signed storage receipts. It also reveals
    the transaction's other steps."""
    retained: NotRequired[bool]
    """Whether to disclose a record that was erased after this organisation had been removed from the collection."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivateEraseRequest(TypedDict):
    """Signs this organisation's consent to erase a record, and exchanges signatures with the other members. Once enough
    members have agreed, it returns the step that erases the record. Consent cannot be withdrawn."""

    collection: str
    """The collection's id."""
    commitment: str
    """The record's commitment."""
    own_copy: NotRequired[bool]
    """Whether to delete only this vault's copy of a record that is not erased. Only a removed member can do that."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivateExportRequest(TypedDict):
    """Returns a page of a collection's committed records with their seeds, for a backup."""

    collection: str
    """The collection's id."""
    after: NotRequired[int]
    """The number of the record after which the page starts. Pass `next` of the previous page."""


class PrivateGetRequest(TypedDict):
    """Returns the state of a private record, and its fields if this vault may serve them."""

    collection: str
    """The collection's id."""
    commitment: str
    """The record's commitment."""
    retained: NotRequired[bool]
    """Whether to return the fields of a record that was erased after this organisation had been removed from the
    collection."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivateImportRequest(TypedDict):
    """Restores exported records. The vault stores only those that the chain lists and that are neither erased nor
    expired."""

    collection: str
    """The collection's id."""
    records: list[dict[str, Any]]
    """The records, as `private_export` returned them."""


class PrivateListRequest(TypedDict):
    """Lists or searches the committed records of a collection in order. A page can be empty and still have a `next`."""

    collection: str
    """The collection's id."""
    matching: NotRequired[dict[str, Any] | None]
    """The values that a record's fields must equal. Records that cannot be examined are reported separately."""
    current: NotRequired[bool]
    """Whether to leave out replaced, erased and expired records."""
    after: NotRequired[int]
    """The number of the record after which the page starts. Pass `next` of the previous page."""
    limit: NotRequired[int | None]
    """The maximum number of records, from 1 to 1,000. The default is 100."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivateOpenRequest(TypedDict):
    """Opens chosen fields of up to 100 records, for the disclosure of a whole collection. The response has no state
    proof."""

    collection: str
    """The collection's id."""
    commitments: list[str]
    """The records' commitments."""
    fields: list[str] | Literal["all"]
    """The names of the fields to open, or the string `'all'`. A record need not have each named field."""
    retained: NotRequired[bool]
    """Whether to open records that were erased after this organisation had been removed from the collection."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivatePutRequest(TypedDict):
    """Stores a record in enough members' vaults, and returns the step that commits it. Nothing reaches the chain until
    the actor sends a transaction with that step."""

    collection: str
    """The collection's id."""
    fields: dict[str, Any]
    """The record's 1 to 256 fields, of at most 4 MiB in total."""
    actor: str
    """The only account that can commit the record."""
    replaces: NotRequired[str | None]
    """The commitment of the current record that this one replaces."""
    until_ms: NotRequired[int | None]
    """The latest block time at which the record can be committed, in Unix milliseconds. The default is an hour from
    now."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""


class PrivateStatusRequest(TypedDict):
    """Returns the state of this vault, and asks the other members' vaults for theirs."""

    collection: NotRequired[str | None]
    """The collection to report. The default is every collection of this vault that the token names."""
    after: NotRequired[str | None]
    """The collection after which the page starts. Pass `next` of the previous page."""
    local: NotRequired[bool]
    """Whether to report only this vault's own state, without asking other vaults. Each `vaults` list is then empty."""


class ServiceQueryRequest(TypedDict):
    """Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of a
    quorum."""

    query: str
    """The query in the service's own format, in hexadecimal."""
    height: NotRequired[int | str]
    """The height of the block whose resulting state is read. The default is the latest block. A node keeps only the
    most recent states."""
    min_height: NotRequired[int | None]
    """The height that the node must have committed before it responds."""
    challenge: NotRequired[str | None]
    """32 random bytes in hexadecimal, which ask a validator to sign its result. Without `height`, it first waits until
    the blocks that it is voting on are committed."""


class SignedTxStatusRequest(TypedDict):
    """Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell that a
    transaction that the node has never seen can never be committed."""

    tx: str
    """The binary encoding of the signed transaction, in hexadecimal."""
    wait_ms: NotRequired[int]
    """The maximum time to wait for the status `committed` or `never`, in milliseconds and at most 10,000."""
    prove: NotRequired[bool]
    """Whether to include a proof if the status is `committed` or `never`."""


class SimilarPaymentsRequest(TypedDict):
    """Finds an account's payments that a new one would probably repeat: those with the same reference in another letter
    case or Unicode form, and a pending one with equal steps."""

    address: str
    """The address of the paying account."""
    references: NotRequired[list[str]]
    """The references (idempotency keys) of new payments, at most 1,000."""
    fingerprint: NotRequired[str | None]
    """The BLAKE3 hash of the Borsh list of a new payment's transfers, mints, burns and contract calls, with gas limits
    and the deadlines of new holds set to 0."""


class SimulateTxRequest(TypedDict):
    """Simulates a transaction on the current state and returns its receipt, without checking its signatures or
    nonce."""

    tx: str
    """The binary encoding of the transaction, or of its body without any signatures, in hexadecimal."""


ErrorReason: TypeAlias = Literal["parse_error", "invalid_request", "unknown_method", "bad_parameters", "internal", "method_not_allowed", "unsupported_media_type", "body_too_large", "batch_too_large", "response_too_large", "timeout", "busy", "stopping", "not_found", "not_indexed", "pruned", "behind", "stale", "not_provable", "not_a_validator", "unauthenticated", "forbidden", "host_refused", "origin_refused", "rate_limited", "too_many_subscriptions", "undecodable", "transaction_too_large", "wrong_chain", "invalid_signature", "unknown_account", "account_frozen", "unauthorised", "wrong_nonce", "nonce_taken", "expired", "duplicate", "already_committed", "pool_full", "commit_timeout", "no_role", "quota_spent", "disk_low", "not_yet", "undecided", "contracts_disabled", "wrong_evm_chain", "bad_gas_limit", "tls_required", "no_vault", "vault_catching_up", "vault_failed", "vault_full", "key_not_published", "unknown_collection", "not_member", "not_writer", "organisation_frozen", "terms_not_signed", "record_too_large", "record_unavailable", "record_replaced", "too_few_copies"]


ErrorData: TypeAlias = dict[str, Any]


class ErrorObject(TypedDict):
    """An error that the node reports."""

    code: int
    message: str
    """A description for people. Do not match on it, because it may change."""
    data: ErrorData


class ErrorBody(TypedDict):
    """The body of an error response."""

    error: ErrorObject


class RefusedView(TypedDict):
    """A rejected transaction of a batch, with its index in the request."""

    index: int
    error: ErrorObject


class BatchView(TypedDict):
    """The result of submitting a batch of transactions."""

    taken: int
    refused: list[RefusedView]


GenesisDocument: TypeAlias = dict[str, Any]
