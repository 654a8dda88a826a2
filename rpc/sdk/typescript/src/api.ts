// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
import type { AddressLike } from "./values.js";

/** A node's health report, as returned by `health`. */
export interface Health {
  /** The overall health of the node. */
  status: HealthStatus;
  /** A description of the problem and its remedy, or `null` if the status is `ok`. */
  reason: string | null;
  /** The height of the node's latest committed block. */
  height: Height;
  /** The timestamp of the node's latest committed block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The number of validators that must vote to commit a block. */
  quorum: number;
  /** The number of validators that are reachable and vote, including this node if it is one. */
  present: number;
  /** The validators that are unreachable or do not vote. */
  absent: Array<AbsentView>;
  /** Further warnings and suggested next steps, written for people. */
  notes: Array<string>;
}

/** The overall health of a node. - `ok`: The node is healthy, and all validators are voting. - `degraded`: Something needs attention, such as an unreachable validator, but the node has not detected a loss of quorum. - `no_quorum`: Too few validators are reachable and voting, so this node sees no way to commit a block. - `catching_up`: The node is behind the chain and is fetching blocks, or is still connecting to the validators. - `record_lost`: The validator's vote log is incomplete, so it follows the chain without voting until its keys are rotated. - `halted`: The node has stopped participating in consensus. */
export type HealthStatus = "ok" | "degraded" | "no_quorum" | "catching_up" | "record_lost" | "halted";

/** The position of a block in the chain. The genesis state has height 0, and the first block has height 1. */
export type Height = number;

/** A time in milliseconds since 1970-01-01 00:00:00 UTC. */
export type TimestampMs = number;

/** A validator that is unreachable or does not vote. */
export interface AbsentView {
  /** The validator's index in the current validator set. */
  validator: ValidatorIndex;
  /** The name of the validator. */
  name: string;
  /** The time of the last contact with the validator in Unix milliseconds, or `null` if there has been none since this node started. */
  last_heard_ms: TimestampMs | null;
  /** The validator's chain id if it runs with a different genesis document, and otherwise `null`. */
  chain_id: ChainId | null;
}

/** The position of a validator in its epoch's validator set, starting at 0. */
export type ValidatorIndex = number;

/** The id of a chain, which is the hash of its genesis document, in hexadecimal. */
export type ChainId = string;

/** A node's identity, latest block and consensus status, as returned by `status`. */
export interface Status {
  /** The chain id, which is the hash of the genesis document. */
  chain_id: ChainId;
  /** The name of the node. */
  name: string;
  /** The version of the node's software. */
  version: string;
  /** The source code revision from which the node's software was built. */
  build: string;
  /** The height of the node's latest committed block. */
  height: Height;
  /** The hash of the latest committed block. At height 0, it is the chain id. */
  block_hash: BlockHash;
  /** The hash of the latest committed block's execution result. */
  result_hash: ResultHash;
  /** The Merkle root of the state after the latest committed block. */
  state_root: StateRoot;
  /** The timestamp of the latest committed block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The epoch of the next block. */
  epoch: Epoch;
  /** The node's current consensus view. */
  view: View;
  /** The index of the primary, which is the validator that proposes blocks in the current view. */
  primary: ValidatorIndex;
  /** The node's own index in the validator set, or `null` if it is an observer. */
  validator: ValidatorIndex | null;
  /** Whether the node votes in consensus. */
  voting: boolean;
  /** Whether the node knows of committed blocks that it does not have yet. */
  catching_up: boolean;
  /** The reason why the node has stopped participating in consensus, or `null` if it has not. */
  halted: string | null;
  /** The reason why the node's vote log is incomplete, or `null` if it is complete. A validator with an incomplete vote log must not use its consensus key again. */
  record_lost: string | null;
  /** The number of connected peers. */
  peers: number;
  /** The number of transactions in the node's mempool. */
  mempool_transactions: number;
}

/** The hash of a block's header, in hexadecimal. At height 0, it is the chain id. */
export type BlockHash = string;

/** The hash of a block's execution result, in hexadecimal. */
export type ResultHash = string;

/** The Merkle root of the entire state, in hexadecimal. */
export type StateRoot = string;

/** The number of an epoch, which is a range of blocks with one validator set. The first epoch is 0. */
export type Epoch = number;

/** The number of a view, which is a period within an epoch during which one validator is the primary (leader). */
export type View = number;

/** A node's peer connections, as returned by `net_info`. */
export interface NetInfoView {
  /** The connected peers. */
  peers: Array<PeerView>;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** A connected peer. */
export interface PeerView {
  /** The peer's public network key. */
  network: PublicKey;
  /** The peer's index in the validator set, or `null` if it is not a validator. */
  validator: ValidatorIndex | null;
  /** The peer's latest status report, or `null` if it has not sent one yet. */
  said: PeerSaid | null;
}

/** An Ed25519 public key, in hexadecimal. */
export type PublicKey = string;

/** The status that a peer reported about itself, with the measured latency and clock offset. */
export interface PeerSaid {
  /** The time at which the report arrived, in Unix milliseconds. */
  at_ms: TimestampMs;
  /** The height of the peer's latest committed block. */
  height: Height;
  /** The version of the peer's software. */
  version: string;
  /** The round-trip time to the peer, in microseconds. */
  round_trip_us: number;
  /** The offset of the peer's clock from this node's in milliseconds, positive if the peer is ahead. The measurement error is at most half the round-trip time. */
  clock_ahead_ms: number;
}

/** The party that you must trust for a response that has no proof. - `node`: The node that sent the response. */
export type Trust = "node";

/** The measurements of a node's connections, as returned by `links`. */
export interface LinksView {
  /** The measured connections. */
  links: Array<LinkView>;
  /** How many more validators or relays may fail before the chain stops, given which validators reach each other. It is `null` if this node sees no mutually connected quorum. */
  tolerated_failures: number | null;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** The measurements of the connection to one peer. */
export interface LinkView {
  /** The peer's public network key. */
  network: PublicKey;
  /** The peer's index in the validator set, or `null` if it is not a validator. */
  validator: ValidatorIndex | null;
  /** The smoothed round trip in microseconds, including the time in queues. */
  round_trip_us: number;
  /** The shortest round trip of the last ten to twenty seconds, in microseconds. */
  base_round_trip_us: number;
  /** The time that bytes wait in queues on their way to the peer, in microseconds. */
  queue_us: number;
  /** The bytes that are on their way to the peer, or wait to be sent. */
  outstanding_bytes: number;
  /** The bytes sent to the peer per second. */
  sent_bytes_per_second: number;
  /** The bytes received from the peer per second. */
  received_bytes_per_second: number;
  /** Whether transactions or blocks for the peer have recently had to wait because the link was at capacity. */
  saturated: boolean;
  /** Whether the peer has stopped acknowledging data, although the connection is still open. */
  stalled: boolean;
  /** The network key of the peer that relays the connection, or `null` if the connection is direct. */
  relay: PublicKey | null;
}

/** A node's stored blocks, state snapshots and sync progress, as returned by `sync`. */
export interface SyncView {
  /** The height of the oldest stored block. It is 1 on an archive node. */
  first_block: Height;
  /** The height of the node's latest committed block. */
  height: Height;
  /** The highest committed height known to the node, including its peers' heights. */
  highest: Height;
  /** The number of blocks per second that the node has committed over the last five seconds. */
  blocks_per_s: number;
  /** The estimated number of seconds until block sync finishes, or `null` if the node is not catching up or has no estimate. */
  seconds_left: number | null;
  /** The stored state snapshots, oldest first. */
  bases: Array<BaseView>;
  /** The progress of the state snapshot that is being created, downloaded or verified, or `null` if there is none. */
  work: WorkView | null;
  /** The reason why a state snapshot that is due can be neither created nor downloaded, or `null` if nothing is blocked. */
  waits: string | null;
  /** A report on the blocks below `first_block` that the node lacks although its retention settings cover them, or `null` if it lacks none. It gives the progress of fetching them, or the reason why that is impossible. */
  missing_blocks: string | null;
  /** The peers that failed during the last snapshot download since the node started, as a map from network key to cause. */
  blamed: Record<string, unknown>;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** A state snapshot that the node stores. */
export interface BaseView {
  /** The height of the block whose resulting state the snapshot contains. */
  height: Height;
  /** The total size of the snapshot's entries, in bytes. */
  bytes: number;
  /** Whether the snapshot is damaged and awaits repair. */
  damaged: boolean;
}

/** The progress of creating, downloading or verifying a state snapshot. */
export interface WorkView {
  /** The operation on the snapshot, which is `making` (creating), `fetching` (downloading) or `checking` (verifying). */
  task: string;
  /** The height of the snapshot. */
  height: Height;
  /** The number of bytes processed so far. */
  done_bytes: number;
  /** The total number of bytes to process. */
  total_bytes: number;
  /** The average rate so far, in bytes per second. */
  bytes_per_s: number;
  /** The estimated number of seconds left, or `null` until the first bytes have been processed. */
  seconds_left: number | null;
}

/** The proactive recovery status of all validators, as returned by `recovery`. */
export interface RecoveryView {
  /** The current time by the node's clock, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The window of vulnerability in milliseconds, which is twice the age of the oldest validator keys. The chain is safe if at most `faulty` validators are compromised within any period of this length. */
  window_ms: number;
  /** The upper bound of `window_ms` if all validators use this node's recovery period, or `null` if this node has no supervisor. */
  bound_ms: number | null;
  /** The number of Byzantine validators that the chain tolerates (f). */
  faulty: number;
  /** The status of each validator, ordered by index. */
  seats: Array<SeatRecovery>;
  /** The identity key of the validator that this node's supervisor manages, or `null` without a supervisor. */
  own: PublicKey | null;
  /** The progress of this node's ledger verification, or `null` if the node was not started for a proactive recovery. */
  check: Check | null;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** The key age and proactive recovery status of one validator. */
export interface SeatRecovery {
  /** The validator's index in the current validator set. */
  validator: ValidatorIndex;
  /** The name of the validator. */
  name: string;
  /** The validator's public identity key. */
  identity: PublicKey;
  /** The validator's public network key. */
  network: PublicKey;
  /** The address at which the validator accepts peer connections, or `null` if the address in the genesis document applies. */
  address: string | null;
  /** Whether the validator is reachable and votes. */
  present: boolean;
  /** The time at which the validator's current keys took effect, in Unix milliseconds. */
  keys_made_ms: TimestampMs;
  /** The validator's latest report on its proactive recovery, or `null` if it has no supervisor or has not reported. */
  supervised: Supervised | null;
}

/** The schedule and status of a validator's supervisor (`quorate supervise`), which performs proactive recovery. */
export interface Supervised {
  /** The interval between proactive recoveries, in milliseconds. */
  every_ms: number;
  /** The time at which the next recovery is due, in Unix milliseconds. */
  due_ms: TimestampMs;
  /** The current stage of the recovery in progress, or `null` if none is in progress. */
  stage: string | null;
  /** The reason why the supervisor's setup gives no protection against an intruder, or `null` if it does protect. */
  unprotected: string | null;
  /** The last completed recovery, or `null` if there has been none. */
  last: Recovered | null;
}

/** A completed proactive recovery, with the duration of each stage. */
export interface Recovered {
  /** The time at which the recovery ended, in Unix milliseconds. A recovery ends when a commit certificate contains a signature by the new key. */
  ended_ms: TimestampMs;
  /** The time taken to stop all of the node's processes, in milliseconds. */
  shut_down_ms: number;
  /** The time taken to restart the node from clean copies until it responded, in milliseconds. */
  restart_ms: number;
  /** The time taken to verify the ledger or to set a damaged one aside, in milliseconds. */
  check_ms: number;
  /** The time taken to catch up with the chain, in milliseconds. */
  fetch_ms: number;
  /** The time taken to rotate the validator's keys, in milliseconds. */
  new_keys_ms: number;
  /** Descriptions of the problems that the recovery found, and of the repairs. */
  mended: Array<string>;
}

/** The progress of verifying a node's ledger against the genesis document and the commit certificates. */
export interface Check {
  /** The progress of the verification, in percent. */
  percent: number;
  /** Whether the ledger is intact, or `null` while the verification is running. */
  whole: boolean | null;
  /** Descriptions of the problems that the node repairs automatically. */
  mended: Array<string>;
}

/** A node's consensus state, as returned by `consensus_state`. */
export interface ConsensusView {
  /** The height of the next block to be committed. */
  height: Height;
  /** The epoch of the next block. */
  epoch: Epoch;
  /** The node's current consensus view. */
  view: View;
  /** The index of the primary, which is the validator that proposes blocks in the current view. */
  primary: ValidatorIndex;
  /** Whether the node votes in consensus. */
  voting: boolean;
  /** The number of validators that must vote to commit a block. */
  quorum: number;
  /** The indexes of the validators that are reachable and vote, including this node if it is one. */
  present: Array<ValidatorIndex>;
  /** The proposed blocks that are not yet committed, lowest height first. */
  in_flight: Array<InFlightView>;
  /** The last 50 views that the node has entered since it started, newest first. */
  views: Array<EnteredView>;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** A proposed block that is not yet committed, with the votes that the node has received for it. */
export interface InFlightView {
  /** The height of the proposed block. */
  height: Height;
  /** The hash of the proposed block that the node accepted at this height. */
  block: BlockHash;
  /** The indexes of the validators whose Prepare votes for the block the node has received. */
  prepared: Array<ValidatorIndex>;
  /** The indexes of the validators whose Commit votes for the block the node has received. */
  committed: Array<ValidatorIndex>;
}

/** A consensus view and the time at which the node entered it. */
export interface EnteredView {
  /** The time at which the node entered the view, in Unix milliseconds by the node's clock. */
  since_ms: TimestampMs;
  /** The epoch to which the view belongs. */
  epoch: Epoch;
  /** The number of the view. */
  view: View;
  /** The index of the primary, which is the validator that proposes blocks in the view. */
  primary: ValidatorIndex;
}

/** The response to a state query. */
export interface ParametersAnswer {
  /** Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account, and any member can register other members. If false, only admins can create accounts. */
  open: boolean;
  /** Maximum number of transactions in a block. */
  block_transactions_max: number;
  /** Maximum total size of a block's transactions, in bytes. */
  block_bytes_max: number;
  /** Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock. */
  max_ahead_ms: number;
  /** Initial time in milliseconds that validators wait for progress before they request a view change. The timeout doubles when views keep failing. */
  timeout_base_ms: number;
  /** Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover the slowest recovery of a validator. */
  timeout_max_ms: number;
  /** Interval in milliseconds at which a validator resends unanswered consensus requests. */
  status_ms: number;
  /** Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks. */
  max_idle_ms: number;
  /** Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still uncommitted. */
  batch_wait_ms: number;
  /** Maximum number of blocks above the last committed block that can be in progress at once. */
  window: number;
  /** Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes. */
  block_work_max: number;
  /** Maximum number of work units that an account can spend in a burst. */
  account_work_max: number;
  /** Rate at which an account's work quota refills, in work units per second of block time. */
  account_work_per_second: number;
  /** Maximum size of the state entries that are charged to one account, in bytes. */
  account_state_bytes_max: number;
  /** Maximum number of work units that all accounts of an organisation together can spend in a burst. */
  organisation_work_max: number;
  /** Rate at which an organisation's work quota refills, in work units per second of block time. */
  organisation_work_per_second: number;
  /** Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes. */
  organisation_state_bytes_max: number;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A proof of an answer, which anyone who knows the validator set of the block's epoch can verify. */
export interface Proof {
  /** The block's header and execution result, with the commit certificate that proves them. */
  block: CertifiedHeader;
  /** The data that is proven against the block's Merkle roots. */
  content: Content;
}

/** A block header and its execution result, with the commit certificate that proves both. The certificate is either for the block itself, or for a descendant that is linked to it by a path of headers. */
export interface CertifiedHeader {
  /** The header of the block that is proven. */
  header: Header;
  /** The execution result of the block that is proven. */
  result: BlockResult;
  /** The following headers in ascending order, up to and including the certified one. The list is empty if the block has its own certificate. */
  path: Array<Header>;
  /** The commit certificate of the last header in `path`, or of `header` if `path` is empty. */
  commit: CommitCertificate;
}

/** A block header. The hash of the header is the block's hash. */
export interface Header {
  /** The protocol version under which the block is validated and executed. */
  version: number;
  /** The block's position in the chain, starting at 1. */
  height: Height;
  /** The epoch whose validator set certifies the block. */
  epoch: Epoch;
  /** The hash of the previous block, or the chain id if this is the first block. */
  parent: BlockHash;
  /** The time at which the block was first proposed, in Unix milliseconds. It is later than the previous block's time. */
  timestamp_ms: TimestampMs;
  /** The Merkle root of the ids of the block's transactions. */
  transactions_root: MerkleRoot;
  /** The number of transactions in the block. */
  transaction_count: number;
  /** The hash of the previous block's execution result. */
  parent_result: ResultHash;
  /** The index of the validator that first proposed the block. */
  proposer: ValidatorIndex;
}

/** The root of the Merkle tree of a block's transactions or receipts, or a node of that tree, in hexadecimal. */
export type MerkleRoot = string;

/** The execution result of a block. Every Commit vote for the block and the next block's header contain its hash. */
export interface BlockResult {
  /** The Merkle root of the state after the block. */
  state_root: StateRoot;
  /** The Merkle root of the hashes of the block's receipts. */
  receipts_root: MerkleRoot;
  /** The hash of the validator set that certifies the next block. */
  next_set_hash: ValidatorSetHash;
}

/** The hash of a validator set, in hexadecimal. */
export type ValidatorSetHash = string;

/** A commit certificate, which is a quorum of Commit votes for the same epoch, view, block and execution result. It proves that the block and the state after it are final. */
export interface CommitCertificate {
  /** The epoch in which the votes were cast. */
  epoch: Epoch;
  /** The view in which the votes were cast. */
  view: View;
  /** The height of the certified block. */
  height: Height;
  /** The hash of the certified block. */
  block_hash: BlockHash;
  /** The hash of the certified block's execution result. */
  result_hash: ResultHash;
  /** The validators' signatures, in ascending order of validator index. */
  signatures: Array<ValidatorSignature>;
}

/** One validator's signature in a certificate. */
export interface ValidatorSignature {
  /** The signer's index in the validator set of the certificate's epoch. */
  validator: ValidatorIndex;
  /** The signature on the vote, made with the validator's consensus key. */
  signature: Signature;
}

/** An Ed25519 signature, in hexadecimal. */
export type Signature = string;

/** The proven data: the string `header`, or an object with one of the fields `state`, `transaction`, `transactions` and `receipts`. Pass it to a verifier unchanged. */
export type Content = unknown;

/** A Merkle proof of a state entry's value, or of its absence. */
export interface EntryProof {
  /** The entry's key, canonically encoded. */
  key: string;
  /** The entry's value, canonically encoded, or null if the entry does not exist. */
  value: string | null;
  /** The Merkle path from the entry to the state root, canonically encoded. */
  path: string;
}

/** A Merkle proof that a block contains a transaction and its receipt. */
export interface TransactionProof {
  /** The transaction, canonically encoded. */
  transaction: string;
  /** The transaction's receipt, canonically encoded. */
  receipt: string;
  /** The Merkle path from the transaction's id to `transactions_root` in the block header. */
  transaction_path: MerkleProof;
  /** The Merkle path from the receipt's hash to `receipts_root` in the execution result. */
  receipt_path: MerkleProof;
}

/** A Merkle proof that an item is at a given position in a list. */
export interface MerkleProof {
  /** The item's position in the list, starting at 0. */
  index: number;
  /** The number of items in the list. */
  count: number;
  /** The hashes of the sibling nodes on the path from the item to the root, starting at the item. */
  siblings: Array<MerkleRoot>;
}

/** The response to a state query. */
export interface RulesViewAnswer {
  /** The protocol version that the next block uses. */
  version: number;
  /** The timestamp of the block in which the last governance proposal took effect, in Unix milliseconds, or 0 if there has been none. Approvals from before this time are no longer valid. */
  decided_ms: TimestampMs;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface ContractSettingsViewAnswer {
  /** Whether contracts run, and who may create them. */
  mode: ContractMode;
  /** The chain id that Ethereum transactions sign (EIP-155), or 0 if none has been chosen. */
  evm_chain_id: number;
  /** The difference between an EVM block number and its height. It is 0 until a disaster recovery or an import. */
  number_offset: number;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** Whether contracts run on a chain, and who may create them. - `off`: Contracts can be neither created nor called. Existing contracts keep their state. - `deployers`: Every account can call contracts, but only accounts with the `deployer` role can create them. - `open`: Every account can call and create contracts. */
export type ContractMode = "off" | "deployers" | "open";

/** The response to a state query. */
export interface EthereumAddressViewAnswer {
  /** The address in the request. */
  address: AnyAddress;
  /** The address that contracts and Ethereum tools use. */
  ethereum_address: Address;
  /** The account at the address, or `null` if it does not exist or the reserved address in the request is not linked to an account. */
  account: AccountId | null;
  /** The asset whose id is in the request or to which the address is linked, or `null`. */
  asset: AssetId | null;
  /** Whether the Ethereum address resolves to its owner. A reserved address does so only after `link_address` or the owner's first `call_contract`. The address of a wallet or contract always does. */
  linked: boolean;
  /** The Keccak-256 hash of the contract's code, or `null` if the address is neither a contract nor a linked asset. */
  code_hash: Word | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** An account's address in hexadecimal or bech32m, or an Ethereum address. */
export type AnyAddress = string;

/** A 20-byte Ethereum address. */
export type Address = string;

/** The address of an account, which is its first public key, in hexadecimal. Requests can also use the bech32m form (quorate1…), or the Ethereum address of a wallet account. */
export type AccountId = string;

/** The id of an asset, in hexadecimal. The native asset has the all-zero id. */
export type AssetId = string;

/** A 32-byte big-endian EVM word. */
export type Word = string;

/** The response to a state query. */
export interface ContractCodeViewAnswer {
  /** The address in the request. */
  address: Address;
  /** The Keccak-256 hash of the code, or `null` if the address is not a contract. */
  code_hash: Word | null;
  /** The code, in hexadecimal. */
  code: string;
  /** Whether the request had `version_4`. The field is omitted if it is `false`. */
  version_4?: boolean;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface VaultsViewAnswer {
  /** The organisation's current vault descriptor, which lists the keys and addresses of its vaults. */
  descriptor: VaultDescriptor;
  /** The signature of the organisation's identity key on the descriptor. */
  signature: Signature;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The complete list of an organisation's vaults. A key that is left out is revoked. */
export interface VaultDescriptor {
  /** The organisation, whose identity key signs the descriptor. */
  organisation: OrganisationId;
  /** A number that must be higher than that of the organisation's previous descriptor. */
  serial: number;
  /** Up to four vaults, in strictly ascending order of key. */
  vaults: Array<VaultAddress>;
}

/** The id of an organisation, which is its public identity key, in hexadecimal. */
export type OrganisationId = string;

/** The key and the network address of one vault. */
export interface VaultAddress {
  /** The vault's public Ed25519 key. */
  key: PublicKey;
  /** The address at which the vault accepts other vaults, as `host:port`. */
  address: string;
}

/** The response to a state query. */
export interface CollectionViewAnswer {
  /** The collection's id. */
  collection: CollectionId;
  /** The current terms of the collection, which are its members and rules. */
  terms: CollectionTerms;
  /** The members' identity key signatures with which the collection's current terms (members and rules) were adopted. */
  signatures: Array<TermsSignature>;
  /** The account whose state quota pays for the collection's terms (its members and rules). */
  payer: AccountId;
  /** The number of records that the collection has ever contained. */
  count: number;
  /** The commitment of the newest record, or `null` if there is none. */
  last: Commitment | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The id of a collection of private records, in hexadecimal. */
export type CollectionId = string;

/** The terms under which the members of a collection share its records. */
export interface CollectionTerms {
  /** The collection's public name. The chain does not make names unique. */
  name: string;
  /** The version of the terms, starting at 1. */
  version: number;
  /** The members, in strictly ascending order of organisation. */
  members: Array<CollectionMember>;
  /** The number of members that must store a record before it can be committed. */
  copies: number;
  /** The number of members that must agree to erase a record. */
  erasers: number;
  /** The time after which a new record expires, in milliseconds. With 0, records never expire. */
  lifetime_ms: number;
  /** The latest block time at which these terms can be adopted, in Unix milliseconds. */
  until_ms: TimestampMs;
}

/** An organisation's membership of a collection. */
export interface CollectionMember {
  /** The member's id, which is its identity key. */
  organisation: OrganisationId;
  /** Whether the member may write records. Every member may read. */
  writes: boolean;
  /** The time of the oldest records that the member may read, in Unix milliseconds. With 0, it reads all records. */
  since_ms: TimestampMs;
}

/** An organisation's signature on the terms of a collection, made with its identity key. */
export interface TermsSignature {
  /** The organisation that signed. */
  organisation: OrganisationId;
  /** The signature on the collection's id and the terms. */
  signature: Signature;
}

/** The salted hash that identifies a private record, in hexadecimal. */
export type Commitment = string;

/** The response to a state query. */
export interface RecordsViewAnswer {
  /** The collection's id. */
  collection: CollectionId;
  /** The number of records that the collection has ever contained. */
  count: number;
  /** Consecutive records, newest first. */
  records: Array<RecordView>;
  /** The value of `from` for the next page, or `null` if this page reaches the collection's first record. */
  next: Commitment | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The public facts about a private record, as returned by `collection_record`. */
export interface RecordView {
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The record's position in its collection, starting at 1. */
  number: number;
  /** The record with the previous number, or `null` for the first record. */
  previous: Commitment | null;
  /** The organisation that wrote the record. */
  writer: OrganisationId;
  /** The time of the block that committed the record, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The block time from which the record is expired in Unix milliseconds, or `null` if it never expires. */
  expiry_ms: TimestampMs | null;
  /** The record that replaced this one, or `null`. */
  replaced_by: Commitment | null;
  /** Whether the members have erased the record. */
  erased: boolean;
  /** Whether the record is expired at the height that was read. */
  expired: boolean;
  /** Whether the record is neither replaced, erased nor expired at the height that was read. */
  current: boolean;
}

/** The response to a state query. */
export interface RecordViewAnswer {
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The record's position in its collection, starting at 1. */
  number: number;
  /** The record with the previous number, or `null` for the first record. */
  previous: Commitment | null;
  /** The organisation that wrote the record. */
  writer: OrganisationId;
  /** The time of the block that committed the record, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The block time from which the record is expired in Unix milliseconds, or `null` if it never expires. */
  expiry_ms: TimestampMs | null;
  /** The record that replaced this one, or `null`. */
  replaced_by: Commitment | null;
  /** Whether the members have erased the record. */
  erased: boolean;
  /** Whether the record is expired at the height that was read. */
  expired: boolean;
  /** Whether the record is neither replaced, erased nor expired at the height that was read. */
  current: boolean;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface RegistrySettingsViewAnswer {
  /** Whether the chain has the registry and the escrow, which the first block of protocol version 4 installs. */
  installed: boolean;
  /** Whether an account consents to its organisation only explicitly, and not by its first transaction. */
  explicit_consent: boolean;
  /** The name and version of the service that the chain runs, or `null`. */
  service: ServiceId | null;
  /** The maximum size of a contract's code, in bytes. Init code may have twice that size. */
  code_bytes_max: number;
  /** The minimum time between two blocks that are not full, in milliseconds. */
  block_interval_ms: number;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The name and version of a service, such as kv:1. */
export type ServiceId = string;

/** The response to a state query. */
export interface MembershipViewAnswer {
  /** The account's address. */
  address: AccountId;
  /** The account's organisation, or `null`. */
  organisation: OrganisationId | null;
  /** Whether the account has consented, so that the organisation's admins can manage it. */
  consented: boolean;
  /** Whether the account has an organisation whose status and quotas do not limit it. */
  independent: boolean;
  /** The chain's setting `explicit_consent`. If it is off, an account consents by its first transaction. */
  explicit_consent: boolean;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface HoldsViewAnswer {
  /** The account's address. */
  address: AccountId;
  /** The number of holds before this page. */
  offset: number;
  /** The number of holds on all pages. */
  total: number;
  /** The holds on this page, in no particular order. */
  holds: Array<HoldView>;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A hold, as returned by `hold`. */
export interface HoldView {
  /** The hold's id. */
  id: Word;
  /** The account that funded the hold. */
  payer: PartyView;
  /** The account that a claim or the arbiter's release pays. */
  beneficiary: PartyView;
  /** The account that may decide the hold for either party, or `null`. */
  arbiter: PartyView | null;
  /** The asset's id. */
  asset: AssetId;
  /** The amount with which the hold was created. */
  amount: Amount;
  /** The part of the amount that forced transfers have taken. */
  seized: Amount;
  /** The amount that the escrow still keeps for this hold. */
  remaining: Amount;
  /** The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows as that year's last second. */
  deadline_ms: TimestampMs;
  /** The SHA-256 digest whose preimage claims the hold, or `null`. */
  digest: Word | null;
  /** The preimage if it has claimed the hold, or `null`. */
  preimage: Word | null;
  /** The decision on the hold. */
  state: HoldState;
  /** Whether the escrow has paid according to the decision. */
  paid: boolean;
}

/** An account that a contract knows by its Ethereum address. */
export interface PartyView {
  /** The address that contracts and Ethereum tools use. */
  ethereum_address: Address;
  /** The account's own address, or `null` for a native account that is not linked yet. */
  account: AccountId | null;
}

/** An amount of an asset in its smallest unit, as a decimal string. */
export type Amount = string;

/** The decision on a hold. - `open`: The hold is not decided. - `claimed`: The preimage has decided the hold for its beneficiary. - `released`: The arbiter has decided the hold for its beneficiary. - `refunded`: The hold is decided for its payer. */
export type HoldState = "open" | "claimed" | "released" | "refunded";

/** The response to a state query. */
export interface AssetControlsViewAnswer {
  /** The asset's id. */
  id: AssetId;
  /** The powers that have not been renounced. */
  powers: Array<Power>;
  /** Whether only forced transfers can happen. */
  paused: boolean;
  /** The holder of the issuer's office, which has all the asset's powers. */
  office: PartyView;
  /** Whether the office's account lacks the role `issuer` or cannot transact. Neither it nor a delegate can then use a power. */
  suspended: boolean;
  /** The account to which the office is offered, or `null`. */
  successor: PartyView | null;
  /** The accounts to which the office has granted powers. */
  delegates: Array<DelegateView>;
  /** The holder in the request, or `null`. */
  holder: AccountId | null;
  /** Whether that holder is approved or needs no approval. It is `null` without a holder. */
  holder_approved: boolean | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A power over a controlled asset. - `approve`: Keeps the list of approved holders. Only they may receive the asset. - `pause`: Stops and resumes all transfers except forced ones. - `force`: Moves any balance, with a public reason. - `mint`: Mints the asset. - `freeze`: Freezes and thaws holders. */
export type Power = "approve" | "pause" | "force" | "mint" | "freeze";

/** A delegate of a controlled asset's office. */
export interface DelegateView {
  /** The delegate's account. */
  delegate: PartyView;
  /** The delegate's powers. */
  powers: Array<Power>;
  /** The amount that the delegate may still mint. */
  mint_limit: Amount;
}

/** The response to a state query. */
export interface HoldViewAnswer {
  /** The hold's id. */
  id: Word;
  /** The account that funded the hold. */
  payer: PartyView;
  /** The account that a claim or the arbiter's release pays. */
  beneficiary: PartyView;
  /** The account that may decide the hold for either party, or `null`. */
  arbiter: PartyView | null;
  /** The asset's id. */
  asset: AssetId;
  /** The amount with which the hold was created. */
  amount: Amount;
  /** The part of the amount that forced transfers have taken. */
  seized: Amount;
  /** The amount that the escrow still keeps for this hold. */
  remaining: Amount;
  /** The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows as that year's last second. */
  deadline_ms: TimestampMs;
  /** The SHA-256 digest whose preimage claims the hold, or `null`. */
  digest: Word | null;
  /** The preimage if it has claimed the hold, or `null`. */
  preimage: Word | null;
  /** The decision on the hold. */
  state: HoldState;
  /** Whether the escrow has paid according to the decision. */
  paid: boolean;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The services of a node's program, as returned by `available_services`. */
export interface AvailableServicesView {
  /** The names and versions, in ascending order. */
  services: Array<ServiceId>;
}

/** The response to a state query. */
export interface ValidatorsViewAnswer {
  /** The epoch of the validator set. */
  epoch: Epoch;
  /** The hash of the validator set, to which the previous block's execution result commits. */
  set_hash: ValidatorSetHash;
  /** The number of signatures that a commit certificate needs. */
  quorum: number;
  /** The number of Byzantine validators that the set tolerates (f). */
  faulty_max: number;
  /** The total number of validators in the set. */
  total: number;
  /** The validators on this page, ordered by index. */
  validators: Array<Seat>;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A validator together with its index in the validator set. */
export interface Seat {
  /** The validator's index in the set. It is valid for one epoch only. */
  index: ValidatorIndex;
  /** The validator's display name. */
  name: string;
  /** The organisation that runs the validator. */
  organisation: OrganisationId;
  /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
  identity: PublicKey;
  /** The public consensus key, which signs proposals and votes. */
  consensus: PublicKey;
  /** The public network key, which authenticates peer connections. */
  network: PublicKey;
  /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
  recovering: boolean;
}

/** The response to a state query. */
export interface SeatViewAnswer {
  /** The validator's index in the set. It is valid for one epoch only. */
  index: ValidatorIndex;
  /** The validator's display name. */
  name: string;
  /** The organisation that runs the validator. */
  organisation: OrganisationId;
  /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
  identity: PublicKey;
  /** The public consensus key, which signs proposals and votes. */
  consensus: PublicKey;
  /** The public network key, which authenticates peer connections. */
  network: PublicKey;
  /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
  recovering: boolean;
  /** The address at which the validator accepts peer connections, or `null` if the address in the genesis document applies. */
  address: string | null;
  /** The timestamp of the block in which the validator joined the set, in Unix milliseconds, or 0 if it is a genesis validator. */
  taken_ms: TimestampMs;
  /** The timestamp of the block in which the validator's current keys took effect, in Unix milliseconds, or 0 if it has had them since genesis. */
  changed_ms: TimestampMs;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A page of epochs, as returned by `epochs`. */
export interface EpochsView {
  /** The epochs on this page, newest first. */
  epochs: Array<EpochView>;
  /** The value to pass as `before` to get the next page, or `null` if this is the last page. */
  next: Epoch | null;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** An epoch, which is a range of blocks with one validator set. */
export interface EpochView {
  /** The number of the epoch. */
  epoch: Epoch;
  /** The hash of the epoch's validator set. */
  set_hash: ValidatorSetHash;
  /** The number of signatures that a commit certificate needs in this epoch. */
  quorum: number;
  /** The names of the validators, ordered by index. Use this list to resolve the validator indexes in the epoch's headers, certificates and evidence. */
  names: Array<string>;
  /** The validator set change that started the epoch, or `null` for the epoch that started at genesis. */
  change: ChangeView | null;
}

/** A validator set change, in which one validator joins, leaves or is replaced. In a key rotation, `left` and `joined` have the same identity key. */
export interface ChangeView {
  /** The height of the block that made the change, which is the last block of the previous epoch. */
  height: Height;
  /** The timestamp of the block that made the change, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The validator that left the set, or `null` if the change only added one. */
  left: Validator | null;
  /** The validator that joined the set, or `null` if the change only removed one. */
  joined: Validator | null;
}

/** A member of a validator set, with its public keys. */
export interface Validator {
  /** The validator's display name. */
  name: string;
  /** The organisation that runs the validator. */
  organisation: OrganisationId;
  /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
  identity: PublicKey;
  /** The public consensus key, which signs proposals and votes. */
  consensus: PublicKey;
  /** The public network key, which authenticates peer connections. */
  network: PublicKey;
  /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
  recovering: boolean;
}

/** The response to a state query. */
export interface AccountViewAnswer {
  /** The address of the account, in hexadecimal. */
  address: AccountId;
  /** The address of the account in bech32m, whose checksum detects typing errors. */
  bech32m: string;
  /** The nonce that the account's next transaction must use. */
  nonce: Nonce;
  /** The account's first 1,000 balances, sorted by asset id. */
  balances: Array<BalanceView>;
  /** The number of assets that the account holds, not counting the native asset. */
  holdings: number;
  /** The organisation to which the account belongs, or `null` if it has none. */
  organisation: OrganisationId | null;
  /** The status of the account, which determines whether it may send transactions. */
  status: AccountStatus;
  /** The roles that the account has been granted. */
  roles: Roles;
  /** The keys that may sign for the account, with their weights. If the list is empty, the account's address is its only key. */
  keys: Array<AccountKey>;
  /** The total weight of signatures that a transaction of the account needs. */
  threshold: number;
  /** The account's remaining work quota and its state usage. */
  quota: QuotaView;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The sequence number of a transaction among those of its account, starting at 0. */
export type Nonce = number;

/** An account's balance of one asset. */
export interface BalanceView {
  /** The id of the asset. The id of the native asset is all zeros. */
  asset: AssetId;
  /** The balance, in the asset's smallest unit. */
  amount: Amount;
  /** Whether the asset's issuer has frozen this balance. */
  frozen?: boolean;
}

/** The status of an account or organisation, which determines whether it can send transactions. - `active`: The account, or the organisation's accounts, can send the transactions that their roles permit. - `frozen`: The account, or the organisation's accounts, can receive assets but cannot send transactions. - `closed`: A closed account can never send or receive again. The accounts of a closed organisation cannot send transactions, but from protocol version 2 the organisation can be reopened. */
export type AccountStatus = "active" | "frozen" | "closed";

export type Roles = Array<"admin" | "issuer" | "member" | "auditor" | "deployer">;

/** A public key that can sign for an account, with its weight. */
export interface AccountKey {
  /** The Ed25519 public key or, from protocol version 3, the 32-byte name of an ECDSA key or a passkey. */
  key: PublicKey;
  /** The weight that the key's signature contributes to the account's threshold. It must not be zero. */
  weight: number;
}

/** An account's remaining work quota and its state usage. */
export interface QuotaView {
  /** The number of work units that the account could spend at the time of the block that the response refers to. */
  work_left: number;
  /** The number of bytes of state that are charged to the account. */
  state_bytes: number;
}

/** The response to a state query. */
export interface AccountNameViewAnswer {
  /** The account's address. */
  address: AccountId;
  /** The account's display name. */
  display_name: DisplayName;
  /** The id of the account's organisation. */
  organisation: OrganisationId;
  /** The name of the account's organisation. */
  organisation_name: string;
  /** The admin that has written the display name. */
  admin: AccountId;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A name of 1 to 64 bytes that has no invisible characters or surrounding spaces, and does not imitate an address. */
export type DisplayName = string;

/** The response to a state query. */
export interface AssetViewAnswer {
  /** The id of the asset. */
  id: AssetId;
  /** The account that created the asset and may mint it, or `null` for the native asset. */
  issuer: AccountId | null;
  /** The asset's ticker symbol, such as `EUR`. */
  symbol: string;
  /** The number of decimal places with which amounts of the asset are displayed. */
  decimals: number;
  /** The rules that determine which operations are allowed on the asset. */
  rules: AssetRules;
  /** The maximum supply in the asset's smallest unit, or `null` if there is no limit. */
  supply_max: Amount | null;
  /** The current total supply, in the asset's smallest unit. */
  supply: Amount;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The operations that an asset permits, which are fixed when it is created. */
export interface AssetRules {
  /** Whether the issuer can mint more of the asset. */
  mint: boolean;
  /** Whether holders can burn their own balance. */
  burn: boolean;
  /** Whether the issuer can freeze individual holders. */
  freeze: boolean;
}

/** The response to a state query. */
export interface OrganisationViewAnswer {
  /** The id of the organisation, which is its identity key. */
  id: OrganisationId;
  /** The name of the organisation. */
  name: string;
  /** The status of the organisation, which determines whether its accounts may send transactions. */
  status: AccountStatus;
  /** The total number of bytes of state that are charged to the organisation's accounts. */
  state_bytes: number;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface DataViewAnswer {
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
  /** The value of the entry. */
  value: string;
  /** The account that owns the entry and may change it. */
  owner: AccountId;
  /** The height of the block that last wrote the entry. */
  written: Height;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface FileViewAnswer {
  /** Whether the path refers to a file, a directory or a symbolic link. */
  kind: FileKind;
  /** The size of the stored contents in bytes, including any encryption overhead. */
  size: number;
  /** The BLAKE3 hash of the stored contents, as `b3sum` prints it. */
  digest: Digest;
  /** Whether the stored contents are encrypted. */
  encrypted: boolean;
  /** The height of the block that wrote the contents. */
  written: Height;
  /** The key of the data entry that holds the file's inode, in hexadecimal. */
  key: string;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The type of an item in a shared folder. - `file`: A regular file. - `directory`: A directory. - `link`: A symbolic link, whose contents are the target path. */
export type FileKind = "file" | "directory" | "link";

/** A 32-byte hash, in hexadecimal. */
export type Digest = string;

/** The response to a state query. */
export interface DocumentViewAnswer {
  /** The account that anchored the document. */
  account: AccountId;
  /** The hash of the document. */
  digest: Digest;
  /** The size of the document in bytes, as declared by the account. */
  size: number;
  /** The metadata that the account attached to the document. */
  metadata: string;
  /** The height of the block in which the document was anchored. */
  anchored: Height;
  /** The timestamp of the block in which the document was anchored, in Unix milliseconds. */
  anchored_ms: TimestampMs;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a state query. */
export interface EntryViewAnswer {
  /** The binary encoding of the state key, in hexadecimal. */
  key: string;
  /** The binary encoding of the value in hexadecimal, or `null` if the entry does not exist. */
  value: string | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The response to a request for a committed block, transaction or receipt. */
export interface BlockViewAnswer {
  /** The hash of the block. */
  hash: BlockHash;
  /** The header of the block. */
  header: Header;
  /** The result of executing the block. */
  result: ResultView;
  /** The commit certificate of this block or, if `path` is not empty, of the last header in `path`. */
  commit: CommitCertificate;
  /** The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block has its own commit certificate. */
  path?: Array<Header>;
  /** The block's transactions, in execution order. */
  transactions: Array<TransactionView>;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The result of executing a block. */
export interface ResultView {
  /** The hash of the execution result. The commit certificate and the next block's header both commit to it. */
  hash: ResultHash;
  /** The Merkle root of the state after the block. */
  state_root: StateRoot;
  /** The Merkle root of the block's receipts. */
  receipts_root: MerkleRoot;
  /** The hash of the validator set that signs the next block. */
  next_set_hash: ValidatorSetHash;
}

/** A decoded transaction. */
export interface TransactionView {
  /** The transaction's id, which is the hash of its encoded bytes. */
  id: TransactionId;
  /** The account that sent the transaction. */
  account: AccountId;
  /** The transaction's sequence number among those of the sending account. */
  nonce: Nonce;
  /** The last height at which the transaction can be committed, or 0 if it does not expire. */
  valid_until: Height;
  /** The account whose quota pays for the transaction instead of the sender's, if any. */
  sponsor: AccountId | null;
  /** The transaction's instructions, in execution order. */
  instructions: Array<Step>;
  /** The names of the keys that signed the transaction. The name of an Ed25519 key is the public key. */
  signers: Array<PublicKey>;
  /** The kind of each key in `signers`. It is omitted if all are Ed25519 keys. */
  signer_kinds?: Array<"ed25519" | "secp256k1" | "p256" | "passkey">;
  /** The hash under which Ethereum tools know the transaction. It is omitted for a native transaction. */
  ethereum_hash?: string;
}

/** The id of a transaction, which is the BLAKE3 hash of all its bytes, in hexadecimal. */
export type TransactionId = string;

/** A step of a transaction, which is an instruction and the account for which it acts. */
export type Step = RegisterOrganisationStep | SetOrganisationStatusStep | RegisterAccountStep | SetAccountKeysStep | SetAccountRolesStep | SetAccountStatusStep | SetAccountOrganisationStep | TransferStep | CreateAssetStep | MintStep | BurnStep | FreezeHolderStep | PutDataStep | DeleteDataStep | TransferDataStep | AnchorDocumentStep | RequireBalanceStep | RequireDataStep | RequireHeightBelowStep | RequirePrivateStep | RequireTimeBeforeStep | RequireTimeFromStep | ChangeSeatStep | SetParametersStep | NameAdminStep | SetContractsStep | EthereumStep | CallContractStep | LinkAddressStep | SetVaultsStep | SetCollectionStep | PutPrivateStep | ErasePrivateStep;

/** A validator descriptor, which contains a validator's name, public keys and address. The identity key signs it, and the consensus and network keys sign it to prove their possession. */
export interface Card {
  /** The validator's name, organisation and public keys. */
  validator: Validator;
  /** The address at which the validator's node accepts peers, as `host:port`. */
  address: string;
  /** The identity key's signature on `validator` and `address`. */
  identity_signature: Signature;
  /** The consensus key's signature on `validator` and `address`, which proves possession of that key. */
  consensus_signature: Signature;
  /** The network key's signature on `validator` and `address`, which proves possession of that key. */
  network_signature: Signature;
}

/** One validator's signature on a governance proposal. */
export interface Approval {
  /** The index of the validator whose identity key signed. */
  seat: ValidatorIndex;
  /** The time of signing, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The signature on the proposal and the time. */
  signature: Signature;
}

/** The new consensus key's signature on a validator set change. It proves that someone holds the key at the time of the change. */
export interface Presence {
  /** The time of signing, in Unix milliseconds. It must be within one minute of the block's time. */
  time_ms: TimestampMs;
  /** The signature on the change and the time. */
  signature: Signature;
}

/** The chain parameters, which control block size, consensus timeouts and quotas. Times are in milliseconds and sizes in bytes. */
export interface Parameters {
  /** Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account, and any member can register other members. If false, only admins can create accounts. */
  open: boolean;
  /** Maximum number of transactions in a block. */
  block_transactions_max: number;
  /** Maximum total size of a block's transactions, in bytes. */
  block_bytes_max: number;
  /** Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock. */
  max_ahead_ms: number;
  /** Initial time in milliseconds that validators wait for progress before they request a view change. The timeout doubles when views keep failing. */
  timeout_base_ms: number;
  /** Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover the slowest recovery of a validator. */
  timeout_max_ms: number;
  /** Interval in milliseconds at which a validator resends unanswered consensus requests. */
  status_ms: number;
  /** Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks. */
  max_idle_ms: number;
  /** Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still uncommitted. */
  batch_wait_ms: number;
  /** Maximum number of blocks above the last committed block that can be in progress at once. */
  window: number;
  /** Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes. */
  block_work_max: number;
  /** Maximum number of work units that an account can spend in a burst. */
  account_work_max: number;
  /** Rate at which an account's work quota refills, in work units per second of block time. */
  account_work_per_second: number;
  /** Maximum size of the state entries that are charged to one account, in bytes. */
  account_state_bytes_max: number;
  /** Maximum number of work units that all accounts of an organisation together can spend in a burst. */
  organisation_work_max: number;
  /** Rate at which an organisation's work quota refills, in work units per second of block time. */
  organisation_work_per_second: number;
  /** Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes. */
  organisation_state_bytes_max: number;
}

/** The contract settings that a governance proposal or a genesis document chooses. */
export interface ContractSettings {
  /** Whether contracts run, and who may create them. */
  mode: ContractMode;
  /** The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen. */
  evm_chain_id: number;
}

/** The kind of owner that a reserved address is linked to. - `account`: A native account. - `asset`: An asset. */
export type LinkKind = "account" | "asset";

/** A signature by one of an organisation's vaults. */
export interface VaultSignature {
  /** The organisation whose vault signed. */
  organisation: OrganisationId;
  /** The position of the vault's key in the organisation's vault descriptor, starting at 0. */
  key_index: number;
  /** The signature on the organisation and the statement. */
  signature: Signature;
}

/** The response to a request for a committed block, transaction or receipt. */
export interface ResultsViewAnswer {
  /** The height of the block. */
  height: Height;
  /** The hash of the block. */
  hash: BlockHash;
  /** One receipt for each transaction in the block, in execution order. */
  receipts: Array<ResultOf>;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A receipt together with the id of its transaction. */
export interface ResultOf {
  /** The id of the transaction. */
  id: TransactionId;
  /** Whether the transaction succeeded or failed. */
  status: Outcome;
  /** The reason why the transaction failed, or `null` if it succeeded. */
  error: ExecutionError | null;
  /** The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded. */
  instruction: number | null;
  /** The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of a contract call. */
  events: Array<Event>;
  /** The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use the field for `movements`, which is always complete. */
  movements?: Array<Movement> | null;
}

/** The outcome of a committed transaction. - `success`: All instructions of the transaction took effect. - `failed`: An instruction failed, so none took effect. The transaction still used up its nonce. */
export type Outcome = "success" | "failed";

/** The reason why an instruction failed. - `insufficient_balance`: The account's balance is less than the amount to transfer or burn. - `zero_amount`: The amount is zero, which is not allowed. - `balance_overflow`: The recipient's balance would exceed 2^128 − 1. - `not_data_owner`: The actor does not own the data entry, or tried to create an entry in another account's namespace. - `unknown_receiver`: The recipient does not exist, and transfers do not create accounts on this chain. - `unauthorised`: An account lost its authorisation earlier in the block, or an account whose consent is required did not sign. - `not_permitted`: The actor lacks the required role, or does not manage the account or asset, or the receiver is not an approved holder. - `unknown_account`: An account that the instruction names does not exist. - `account_exists`: The account to be created already exists. - `account_closed`: An account that the instruction names is closed. - `unknown_organisation`: The organisation does not exist. - `organisation_exists`: The organisation to be created already exists. - `organisation_closed`: The organisation is closed. - `weak_key`: A public key is not a canonical Ed25519 key, or has small order. - `bad_keys`: The account keys are unsorted or repeated, a weight or the threshold is zero, or the weights add up to less than the threshold. - `holds_assets`: The account cannot be closed, because it still holds assets or an issuer's office, or is a party to a hold. - `unknown_asset`: The asset does not exist. - `asset_exists`: The issuer already has an asset with this symbol. - `too_many_decimals`: The asset would have more than 38 decimals. - `supply_exceeded`: The asset's supply would exceed its maximum. - `against_rules`: The asset is not mintable, burnable or freezable as the instruction requires, or is paused. - `holder_frozen`: The asset's issuer has frozen the account that would send or receive the asset. - `unknown_data`: The data entry does not exist. - `document_exists`: The account has already anchored this document. - `state_quota`: The storage quota of the account or its organisation would be exceeded. - `condition_balance`: A `require_balance` condition is not met. - `condition_data`: A `require_data` condition is not met. - `condition_height`: A `require_height_below` condition is not met. - `last_admin`: The last known active chain admin tried to give up that position, or to freeze or close itself. - `reverted`: The contract reverted. The `contract_failed` event has its revert data. - `halted`: The EVM stopped with an exception, such as running out of gas or reaching an invalid opcode. - `engine_fault`: The EVM crashed or returned an impossible result, so its changes were discarded. - `address_taken`: The reserved address is already linked to another account or asset. - `unknown_collection`: The collection does not exist. - `bad_terms`: The terms of a collection are invalid, or its first terms do not hash to its id. - `stale_version`: The vault descriptor's serial is not higher than the stored one, or the terms are not the next version. - `signatures_expired`: The block time is later than the `until_ms` of the terms or the storage receipts. - `bad_signature`: An identity or vault signature in the step is invalid, or its signer is not entitled to sign. - `too_few_signatures`: A signature that the step requires is missing, or its organisation is not active. - `record_exists`: The collection already contains the commitment. - `unknown_record`: The private record that the step requires, replaces or erases does not exist. - `record_not_current`: The private record that the step requires or replaces is replaced, erased or expired. - `condition_time`: A `require_time_before` or `require_time_from` condition is not met. */
export type ExecutionError = "insufficient_balance" | "zero_amount" | "balance_overflow" | "not_data_owner" | "unknown_receiver" | "unauthorised" | "not_permitted" | "unknown_account" | "account_exists" | "account_closed" | "unknown_organisation" | "organisation_exists" | "organisation_closed" | "weak_key" | "bad_keys" | "holds_assets" | "unknown_asset" | "asset_exists" | "too_many_decimals" | "supply_exceeded" | "against_rules" | "holder_frozen" | "unknown_data" | "document_exists" | "state_quota" | "condition_balance" | "condition_data" | "condition_height" | "last_admin" | "reverted" | "halted" | "engine_fault" | "address_taken" | "unknown_collection" | "bad_terms" | "stale_version" | "signatures_expired" | "bad_signature" | "too_few_signatures" | "record_exists" | "unknown_record" | "record_not_current" | "condition_time";

/** An effect of a successful instruction, as listed in the transaction's receipt. */
export type Event = OrganisationRegisteredEvent | OrganisationStatusSetEvent | AccountRegisteredEvent | AccountKeysSetEvent | AccountRolesSetEvent | AccountStatusSetEvent | AccountOrganisationSetEvent | TransferredEvent | AssetCreatedEvent | MintedEvent | BurnedEvent | HolderFrozenEvent | DataPutEvent | DataDeletedEvent | DataTransferredEvent | DocumentAnchoredEvent | SeatChangedEvent | ParametersSetEvent | AdminNamedEvent | ContractsSetEvent | ContractRanEvent | ContractFailedEvent | AddressLinkedEvent | VaultsSetEvent | CollectionSetEvent | PrivatePutEvent | PrivateErasedEvent;

/** A log that a contract emitted, which Solidity calls an event. */
export interface Log {
  /** The contract that emitted the log. */
  address: Address;
  /** The indexed values. In Solidity, the first is the hash of the event's signature. */
  topics: Array<Word>;
  /** The values that are not indexed, in ABI encoding. */
  data: string;
}

/** The net change of one balance during a contract call. */
export interface BalanceChange {
  /** The account whose balance changed. */
  account: AccountId;
  /** The asset whose balance changed. */
  asset: AssetId;
  /** The balance before the call, in the asset's smallest unit. */
  before: Amount;
  /** The balance after the call, in the asset's smallest unit. */
  after: Amount;
}

/** An amount that was transferred, minted, burned or moved by a contract call. */
export interface Movement {
  /** The account that was debited, or `null` if the amount was minted or is a `remainder`. */
  from: AccountId | null;
  /** The account that was credited, or `null` if the amount was burned or is a `remainder`. */
  to: AccountId | null;
  /** The asset. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. */
  amount: Amount;
  /** The memo of a transfer, in hexadecimal. It is empty if there is none. */
  memo: string;
  /** The payer's or the minter's reference, which is its idempotency key. The field is omitted if there is none. */
  reference?: string | null;
  /** Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`. */
  contract?: boolean;
  /** Whether this is one side of the native amounts that contracts paid during a call. The chain does not record who paid whom, so either `from` or `to` is `null`. The field is omitted if it is `false`. */
  remainder?: boolean;
}

/** The response to a request for a committed block, transaction or receipt. */
export interface HeaderViewAnswer {
  /** The hash of the block. */
  hash: BlockHash;
  /** The header of the block. */
  header: Header;
  /** The result of executing the block. */
  result: ResultView;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A block's header and execution result with the signatures that prove them, as returned by `commit`. */
export interface CommitView {
  /** The hash of the block. */
  hash: BlockHash;
  /** The header of the block. */
  header: Header;
  /** The result of executing the block. */
  result: ResultView;
  /** The commit certificate of this block or, if `path` is not empty, of the last header in `path`. */
  commit: CommitCertificate;
  /** The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block has its own commit certificate. */
  path?: Array<Header>;
}

/** A page of search results, with the lowest height that the node could search. */
export interface FoundBlocks {
  /** The blocks on this page, newest first. */
  blocks: Array<HeaderView>;
  /** The cursor at which the results continue, or `null` if there are no more. Pass it as `before` to `block_search`, or its height as `max_height` to `blockchain`. */
  next: Cursor | null;
  /** Always `node`, because nothing proves that the results are correct and complete. */
  trust: Trust;
  /** The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks omits this field. */
  first_block?: Height | null;
}

/** A block's header and execution result, as returned by `header`. */
export interface HeaderView {
  /** The hash of the block. */
  hash: BlockHash;
  /** The header of the block. */
  header: Header;
  /** The result of executing the block. */
  result: ResultView;
}

/** A position in the chain. HEIGHT.INDEX is a transaction within a block, and HEIGHT is the end of a block. In a request, HEIGHT may also be a JSON number. */
export type Cursor = string;

/** A page of search results, with the lowest height that the node could search. */
export interface FoundTransactions {
  /** The transactions on this page, newest first. */
  transactions: Array<TransactionAnswer>;
  /** The cursor to pass as `before` to continue, or `null` if the search is complete. A page can be short or empty and still have a cursor, because each request has a time limit. */
  next: Cursor | null;
  /** Always `node`, because nothing proves that the results are correct and complete. */
  trust: Trust;
  /** The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks omits this field. */
  first_block?: Height | null;
}

/** A committed transaction with its position and receipt, as returned by `tx` and `sent_tx`. */
export interface TransactionAnswer {
  /** The id under which the transaction was committed. */
  id: TransactionId;
  /** The height of the block that contains the transaction. */
  height: Height;
  /** The transaction's index in its block, counted from 0. */
  index: number;
  /** The receipt of the transaction. Check its `status`, because a committed transaction may have failed. */
  receipt: ReceiptView;
  /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The decoded transaction. */
  transaction: TransactionView;
}

/** A receipt, which records the outcome and the events of a transaction. */
export interface ReceiptView {
  /** Whether the transaction succeeded or failed. */
  status: Outcome;
  /** The reason why the transaction failed, or `null` if it succeeded. */
  error: ExecutionError | null;
  /** The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded. */
  instruction: number | null;
  /** The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of a contract call. */
  events: Array<Event>;
  /** The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use the field for `movements`, which is always complete. */
  movements?: Array<Movement> | null;
}

/** The response to a request for a committed block, transaction or receipt. */
export interface TransactionAnswerAnswer {
  /** The id under which the transaction was committed. */
  id: TransactionId;
  /** The height of the block that contains the transaction. */
  height: Height;
  /** The transaction's index in its block, counted from 0. */
  index: number;
  /** The receipt of the transaction. Check its `status`, because a committed transaction may have failed. */
  receipt: ReceiptView;
  /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The decoded transaction. */
  transaction: TransactionView;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The status of a transaction, as returned by `tx_status`, `signed_tx_status` and `payment_status`. */
export interface TxStatusView {
  /** Whether the transaction is committed, is pending, can never be committed, or is unknown. */
  status: TxState;
  /** The cause of the status. */
  reason: StatusReason;
  /** An explanation with the next step, for people. Do not match on it, because it may change. */
  message: string;
  /** The height of the latest block that the response takes into account. */
  height: Height;
  /** The decoded transaction, if the node has it. */
  transaction: TransactionView | null;
  /** The position and receipt of a committed transaction. For `payment_status`, it is `null` if the block is pruned. */
  committed: CommittedView | null;
  /** The missing or blocked nonce that must be used before this transaction can be committed. */
  stuck_nonce: Nonce | null;
  /** The id of the transaction that used the nonce instead. */
  replaced_by: TransactionId | null;
  /** The time by the sender's clock at which it made the replacement, if the reason is `replaced`. */
  replaced_at_ms?: TimestampMs | null;
  /** The binary encoding of the transaction in hexadecimal, if `proof` is about another transaction or the account. */
  tx?: string | null;
  /** The proof of the transaction that used the nonce or, after an expiry, of the sender's account. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The status of a transaction. Only `committed` and `never` are final. - `committed`: The transaction is in a block. Its receipt states whether it succeeded. - `pending`: The transaction is in this node's mempool. - `never`: The transaction can never be committed. It is safe to make the payment with a new one, unless `replaced_by` has made or cancelled it. - `unknown`: This node cannot tell. Another node may have the transaction, and it may still be committed. */
export type TxState = "committed" | "pending" | "never" | "unknown";

/** The cause of a transaction's status. Later releases may add causes. - `success`: The transaction is committed, and all its steps took effect. - `failed`: The transaction is committed, but one of its steps failed, so none took effect. - `queued`: The transaction is pending, and nothing is known to delay it. - `missing_nonce`: The transaction is pending, because an earlier nonce of its account has not been submitted. - `quota`: The transaction is pending, because the account's next transaction waits for its work quota. - `blocked`: The transaction is pending, because the account's next transaction is not valid in the current state. - `no_progress`: The transaction is pending, and the node has no quorum or is not up to date. - `expired`: The transaction can never be committed, because the chain has passed its `valid_until` height. - `nonce_used`: The transaction can never be committed, because another transaction has used its nonce. - `not_seen`: The status is unknown, because the transaction is neither in this node's ledger nor in its mempool. - `no_history`: The status is unknown. The nonce is used, but this node lacks the block or the index to tell by which transaction. - `same_content`: The status is unknown. A transaction with the same content and other signatures has used the nonce, and it may be the same payment. - `replaced`: The transaction can never be committed, because its sender has used the nonce for a replacement or a cancellation. - `other`: A cause that this release does not know. */
export type StatusReason = "success" | "failed" | "queued" | "missing_nonce" | "quota" | "blocked" | "no_progress" | "expired" | "nonce_used" | "not_seen" | "no_history" | "same_content" | "replaced" | "other";

/** The position and receipt of a committed transaction, as returned by `broadcast_tx_commit`. */
export interface CommittedView {
  /** The id under which the transaction was committed. */
  id: TransactionId;
  /** The height of the block that contains the transaction. */
  height: Height;
  /** The transaction's index in its block, counted from 0. */
  index: number;
  /** The receipt of the transaction. Check its `status`, because a committed transaction may have failed. */
  receipt: ReceiptView;
}

/** The internal calls of a transaction, as returned by `trace_tx`. */
export interface TraceView {
  /** The transaction's id. */
  id: TransactionId;
  /** The height of the transaction's block. */
  height: Height;
  /** The transaction's position in its block, starting at 0. */
  index: number;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
  /** The cause of the transaction's failure, or `null` if it succeeded. A failure undoes all steps, including those whose frames succeeded. */
  error: string | null;
  /** The instructions that ran in the EVM, in order. */
  steps: Array<StepTrace>;
}

/** The frames of one `ethereum` or `call_contract` instruction. */
export interface StepTrace {
  /** The instruction's position in the transaction, starting at 0. */
  step: number;
  /** The frames in the order of their start. A frame's caller is the nearest earlier frame with a lower depth. */
  frames: Array<Frame>;
}

/** One call, creation or self-destruction in a trace. */
export interface Frame {
  /** The number of callers above the frame. It is 0 for the first frame of a step. */
  depth: number;
  /** The operation that started the frame. */
  kind: FrameKind;
  /** The address that executed the operation. */
  from: Address;
  /** The address whose code ran, the new contract, or the beneficiary of a self-destruction. It is `null` for a failed creation. */
  to: Address | null;
  /** The value of `CALLVALUE`, or the balance that a self-destruction moved, as a 256-bit word. */
  value: Word;
  /** The gas limit. For the first frame, it is that of the instruction. */
  gas: number;
  /** The gas that the frame and its callees used. For the first frame, it includes the intrinsic gas and refunds. */
  gas_used: number;
  /** The call data or the init code. */
  input: string;
  /** The returned data, the revert data or the new code. */
  output: string;
  /** The cause of the frame's failure, or `null` if it succeeded. */
  error: string | null;
  /** The frame's own logs. The list is empty if a failure has undone them. */
  logs: Array<FrameLog>;
}

/** The operation that started a frame. */
export type FrameKind = "call" | "staticcall" | "delegatecall" | "callcode" | "create" | "create2" | "selfdestruct";

/** A log with its place among the calls of its frame. */
export interface FrameLog {
  /** The number of inner calls that the frame had started before it emitted this log. */
  position: number;
  /** The log's address, topics and data. */
  log: Log;
}

/** The payments that new ones would probably repeat, as returned by `similar_payments`. */
export interface SimilarPaymentsView {
  /** The references that are unused in their own spelling, but used or pending in another. */
  spellings: Array<Spelling>;
  /** The id of a transaction with the given fingerprint in this node's mempool, or `null`. */
  pending: TransactionId | null;
  /** The height of the latest committed block. */
  height: Height;
  /** Always `node`, because the response has no proof. */
  trust: Trust;
}

/** A reference that an account has used in another letter case or Unicode form. */
export interface Spelling {
  /** The reference in the request. */
  reference: IdempotencyKey;
  /** The spelling in which the account has used it. */
  used: IdempotencyKey;
}

/** A name for a payment, such as an invoice number, that is unique among the payments of its sender. It is public. */
export type IdempotencyKey = string;

/** An account's nonces, as returned by `pending_nonce`. */
export interface PendingNonceView {
  /** The account's next nonce after the latest committed block. */
  nonce: Nonce;
  /** The lowest nonce that is neither committed nor in this node's mempool. Use it for the next transaction. */
  pending_nonce: Nonce;
  /** The number of the account's transactions in this node's mempool. */
  pending: number;
  /** The first 100 unused nonces below the account's highest pending one. Later transactions wait for them. */
  missing: Array<Nonce>;
  /** The reason why the pending transaction with `nonce` is not valid in the current state, or `null`. Another transaction with that nonce can replace it. */
  blocked: string | null;
  /** The height of the latest committed block. */
  height: Height;
  /** Always `node`, because nothing proves the contents of a mempool. */
  trust: Trust;
}

/** A page of notifications, as returned by `poll_events`. */
export interface EventsView {
  /** Up to 100 notifications in chain order. */
  notices: Array<Notice>;
  /** The position up to which the node has searched. Pass it as `since` to continue. */
  cursor: Cursor;
  /** Always `node`, because nothing proves that the notifications are correct and complete. */
  trust: Trust;
}

/** A notification to a subscriber about a committed transaction or block. */
export type Notice = TransactionNotice | BlockNotice;

/** A forced transfer, a mint or burn by a call, a change of a hold, or an account's departure from its organisation. Fields that do not apply are omitted. A party's `account` is `null` if only its reserved Ethereum address is known. */
export interface Action {
  /** The type of the action. */
  type: ActionKind;
  /** The asset's Ethereum address, which is zero for the native asset. */
  token?: Address | null;
  /** The asset's id. It can be absent if the transaction changed no balance of that asset. */
  asset?: AssetId | null;
  /** The amount that moved, in the asset's smallest unit. The decision on a hold moves nothing. */
  amount?: Amount | null;
  /** The holder that lost the amount, the hold's payer, or the account that left its organisation. */
  from?: PartyView | null;
  /** The account that received the amount, or the beneficiary of a hold that was created or decided. */
  to?: PartyView | null;
  /** The beneficiary of the hold from which a forced transfer took the amount. */
  beneficiary?: PartyView | null;
  /** The hold's arbiter. */
  arbiter?: PartyView | null;
  /** The issuer or delegate that forced the transfer. */
  by?: PartyView | null;
  /** The hold's id. */
  hold?: Word | null;
  /** The reason for a forced transfer, which is a user's unescaped text. A reason that is not UTF-8 or that contains a zero byte is given in hexadecimal after `0x`. */
  reason?: string | null;
  /** The block time from which a new hold can only be refunded, in Unix milliseconds. */
  deadline_ms?: TimestampMs | null;
  /** The SHA-256 digest whose preimage claims a new hold. */
  digest?: Word | null;
  /** The preimage that claimed the hold. */
  preimage?: Word | null;
}

/** The type of an action. - `forced_transfer`: An issuer or its delegate moved a holder's balance, or a part of a hold. - `token_minted`: A call minted a controlled asset. - `token_burned`: A call burned a controlled asset. - `hold_created`: A payer moved an amount into the escrow. - `hold_claimed`: The preimage decided a hold for its beneficiary. - `hold_released`: The arbiter decided a hold for its beneficiary. - `hold_refunded`: A hold was decided for its payer. - `hold_paid`: The escrow paid a decided hold. - `account_left`: An account left its organisation or was dismissed, and now has none. */
export type ActionKind = "forced_transfer" | "token_minted" | "token_burned" | "hold_created" | "hold_claimed" | "hold_released" | "hold_refunded" | "hold_paid" | "account_left";

/** The validator set changes that a light client needs, as returned by `light`. */
export interface LightView {
  /** The last block of each completed epoch together with the next validator set, oldest first and at most 100. The list is empty if the requested epoch has not ended. */
  ends: Array<EpochEnd>;
}

/** A proof of a validator set change. It consists of an epoch's last block and the next validator set, whose hash is in that block's execution result. */
export interface EpochEnd {
  /** The last block of the epoch, certified by the outgoing validator set. */
  last: CertifiedHeader;
  /** The validator set that certifies blocks from the next height on. */
  validators: ValidatorSet;
}

/** The validators of one epoch. A validator's position in this list is its index. */
export type ValidatorSet = Array<Validator>;

/** A page of a node's mempool, as returned by `unconfirmed_txs`. */
export interface UnconfirmedView {
  /** The total number of transactions in the mempool. */
  total: number;
  /** The transactions on this page, oldest first. */
  transactions: Array<TransactionView>;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** The size of a node's mempool, as returned by `num_unconfirmed_txs`. */
export interface NumUnconfirmedView {
  /** The number of transactions in the mempool. */
  total: number;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
}

/** One page of a list. */
export interface BlockRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<BlockRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** A block in a list. */
export interface BlockRow {
  /** The block's height. */
  height: Height;
  /** The block's hash. */
  hash: BlockHash;
  /** The block's time, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The epoch whose validators certified the block. */
  epoch: Epoch;
  /** The number of transactions in the block. */
  transaction_count: number;
}

/** One page of a list. */
export interface TransactionRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<TransactionRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** A committed transaction in a list. */
export interface TransactionRow {
  /** The transaction's id. */
  id: TransactionId;
  /** The height of the transaction's block. */
  height: Height;
  /** The transaction's position in its block, counted from 0. */
  index: number;
  /** The time of the transaction's block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The account that sent the transaction. */
  sender: AccountId;
  /** Whether the transaction succeeded. A failed one has no movements and no documents. */
  success: boolean;
  /** The type of each instruction, such as `transfer`. */
  instructions: Array<string>;
  /** The amounts that the transaction transferred, minted, burned or moved in contract calls, in order. */
  movements: Array<Movement>;
  /** The digests of the documents that the transaction anchored. */
  documents: Array<Digest>;
  /** The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none. */
  actions?: Array<Action>;
}

/** The last block at or before a time. */
export interface BlockAtView {
  /** The block's height, or 0 if the time is between genesis and the first block. */
  height: Height;
  /** The block's time, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** Whether this is the node's latest block, in which case a later one may still fall before the time. */
  latest: boolean;
  /** Always `node`. To verify the response, get proofs of this header and the next one. */
  trust: Trust;
}

/** One page of a list. */
export interface AssetViewPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<AssetView>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** An asset, as returned by `asset`. */
export interface AssetView {
  /** The id of the asset. */
  id: AssetId;
  /** The account that created the asset and may mint it, or `null` for the native asset. */
  issuer: AccountId | null;
  /** The asset's ticker symbol, such as `EUR`. */
  symbol: string;
  /** The number of decimal places with which amounts of the asset are displayed. */
  decimals: number;
  /** The rules that determine which operations are allowed on the asset. */
  rules: AssetRules;
  /** The maximum supply in the asset's smallest unit, or `null` if there is no limit. */
  supply_max: Amount | null;
  /** The current total supply, in the asset's smallest unit. */
  supply: Amount;
}

/** One page of a list. */
export interface HolderRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<HolderRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** An account that holds an asset. */
export interface HolderRow {
  /** The holder's address. */
  address: AccountId;
  /** The balance in the asset's smallest unit. */
  amount: Amount;
  /** Whether the issuer has frozen the balance. */
  frozen: boolean;
}

/** One page of a list. */
export interface OrganisationViewPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<OrganisationView>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** An organisation, as returned by `organisation`. */
export interface OrganisationView {
  /** The id of the organisation, which is its identity key. */
  id: OrganisationId;
  /** The name of the organisation. */
  name: string;
  /** The status of the organisation, which determines whether its accounts may send transactions. */
  status: AccountStatus;
  /** The total number of bytes of state that are charged to the organisation's accounts. */
  state_bytes: number;
}

/** Values at regular times, oldest first. */
export interface ActivityPointSeries {
  /** The points. They cover only the part of the period from genesis to the latest block. */
  points: Array<ActivityPoint>;
  /** The first block that the series covers. It is present only if earlier blocks are pruned or not indexed. */
  first_block?: Height | null;
  /** Always `node`, because a series has no proof. */
  trust: Trust;
}

/** The activity of an organisation in one interval. */
export interface ActivityPoint {
  /** The first millisecond of the interval. */
  from_ms: TimestampMs;
  /** The first millisecond after the interval. */
  to_ms: TimestampMs;
  /** The number of committed transactions, including failed ones. */
  transactions: number;
}

/** One page of a list. */
export interface AccountRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<AccountRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** An account in a list. */
export interface AccountRow {
  /** The account's address. */
  address: AccountId;
  /** The organisation to which the account belongs, if any. */
  organisation: OrganisationId | null;
  /** Whether the account is active, frozen or closed. */
  status: AccountStatus;
  /** The account's roles. */
  roles: Roles;
  /** The balance of the native asset. */
  balance: Amount;
}

/** Values at regular times, oldest first. */
export interface BalancePointSeries {
  /** The points. They cover only the part of the period from genesis to the latest block. */
  points: Array<BalancePoint>;
  /** The first block that the series covers. It is present only if earlier blocks are pruned or not indexed. */
  first_block?: Height | null;
  /** Always `node`, because a series has no proof. */
  trust: Trust;
}

/** A balance at the start or end of an interval. */
export interface BalancePoint {
  /** The time, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The last block before that time. */
  height: Height;
  /** The balance after that block, in the asset's smallest unit. */
  balance: Amount;
}

/** One page of a statement. */
export interface StatementAnswer {
  /** The account's address. */
  account: AccountId;
  /** The asset's id. */
  asset: AssetId;
  /** The asset's symbol. Different issuers can use the same symbol. */
  symbol: string;
  /** The number of decimals with which amounts are displayed. */
  decimals: number;
  /** The account that issues the asset, or `null` for the native asset. */
  issuer: AccountId | null;
  /** The first millisecond of the period, or `null` if it starts at genesis. */
  from_ms: TimestampMs | null;
  /** The first millisecond after the period, or `null` if it ends with the latest block. */
  to_ms: TimestampMs | null;
  /** Whether the chain has a block after the period. If not, the statement is provisional, because it covers only the time up to the closing block. */
  period_ended: boolean;
  /** The balance after the last block before the period. */
  opening: BalanceAt;
  /** The balance after the last block before the end of the period. */
  closing: BalanceAt;
  /** The account's address with a checksum, as `quorate1…` or `0x…`. It is absent if the response has a proof. */
  account_address?: string | null;
  /** The movements, oldest first. A transfer from the account to itself appears as a debit and a credit. */
  movements: Array<Line>;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the period may have later movements. */
  stale?: HealthStatus | null;
  /** The cursor of the next page. It is absent on the last page. */
  next?: string | null;
  /** The proof of the latest block in `evidence`. It is present only if the request set `prove`. */
  proof?: Proof | null;
  /** The proofs of the balances and movements. They are present only if the request set `prove`. */
  evidence?: Evidence | null;
}

/** A balance after a block. */
export interface BalanceAt {
  /** The block's height, or 0 for genesis. */
  height: Height;
  /** The block's time in Unix milliseconds, or `null` for genesis. */
  timestamp_ms: TimestampMs | null;
  /** The balance in the asset's smallest unit. */
  balance: Amount;
}

/** A movement in a statement. */
export interface Line {
  /** The time of the block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The height of the block. */
  height: Height;
  /** The position of the transaction in the block. */
  index: number;
  /** The transaction's id. */
  transaction: TransactionId;
  /** `true` if the amount was added to the balance, and `false` if it was subtracted. */
  credit: boolean;
  /** The other account of a transfer, or `null` if the amount was minted or burned, or is a `remainder`. */
  counterparty: AccountId | null;
  /** The amount in the asset's smallest unit. */
  amount: Amount;
  /** The balance after the movement. */
  balance: Amount;
  /** The memo of a transfer, in hexadecimal. It is empty if there is none. */
  memo: string;
  /** Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`. */
  contract?: boolean;
  /** Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties the chain does not record. The field is omitted if it is `false`. */
  remainder?: boolean;
  /** The counterparty's address with a checksum, as `quorate1…` or `0x…`. If `counterparty` is `null`, it is the Ethereum address of a native account that the node has not named. */
  counterparty_address?: string | null;
  /** The payer's or the minter's reference, which is its idempotency key. */
  reference?: string | null;
  /** The forced transfers, holds, mints and burns behind a contract call's movement. The field is omitted if there are none. */
  actions?: Array<Action>;
}

/** The proofs from which a verifier rebuilds a statement. */
export interface Evidence {
  /** The state before the period. */
  opening: Boundary;
  /** The state at the end of the period. */
  closing: Boundary;
  /** The transactions that changed the balance, that debited the account or that it sent, grouped by block and oldest first. */
  blocks: Array<BlockEvidence>;
  /** The native accounts that the transactions' logs name only by their Ethereum addresses. They need no proof, because such an address is a hash of the account's own. The field is omitted if there are none. */
  parties?: Array<AccountId>;
}

/** The proof of the state at a point in time. */
export interface Boundary {
  /** The last block before that time, or `null` for genesis. */
  block: CertifiedHeader | null;
  /** The execution result of genesis, to which the first block commits. It is present only if `block` is `null`. */
  genesis?: BlockResult | null;
  /** The following block, which proves that no later block falls before that time, or `null` if there is none yet. */
  next: CertifiedHeader | null;
  /** The state entries of the account, its balance, its counters and the asset. */
  entries: Array<EntryProof>;
}

/** The proofs of some transactions in one block. */
export interface BlockEvidence {
  /** The block's header and result with their commit certificate. */
  block: CertifiedHeader;
  /** The transactions with their receipts and Merkle paths, in order. */
  transactions: Array<TransactionProof>;
}

/** One page of a list. */
export interface DataRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<DataRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** A data entry in a list. */
export interface DataRow {
  /** The entry's key within its namespace. */
  key: string;
  /** The account that can overwrite, delete or transfer the entry. */
  owner: AccountId;
  /** The length of the value in bytes. */
  size: number;
  /** The height at which the entry was last written. */
  written: Height;
}

/** One page of a list. */
export interface PublisherRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<PublisherRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** An account that has published an ABI or sources. */
export interface PublisherRow {
  /** The account whose namespace holds the publication. */
  publisher: AccountId;
  /** The height at which the publication was last changed. */
  written: Height;
}

/** The pending governance proposals, as returned by `proposals`. */
export interface ProposalsView {
  /** The proposals, with the most approvals first. */
  proposals: Array<PendingProposal>;
  /** Whether every post on the board was examined. If it is `false`, valid approvals may be missing. */
  complete: boolean;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** A governance proposal that at least one current validator has approved. */
export interface PendingProposal {
  /** The hash of the chain id and of the proposed change. */
  id: Digest;
  /** The changes that the proposal would make, in words. */
  effect: Array<ProposalEffect>;
  /** The names of the validators that have approved. */
  approved: Array<string>;
  /** The identity keys of the validators that have approved. */
  identities: Array<PublicKey>;
  /** The names of the validators that have not approved. */
  not_approved: Array<string>;
  /** The number of approvals that the proposal needs. */
  needed: number;
  /** The time at which the oldest approval expires, in Unix milliseconds. */
  expires_ms: TimestampMs;
  /** The proposal's instruction with its valid approvals. */
  instruction: Step;
}

/** One change that a governance proposal would make. */
export interface ProposalEffect {
  /** The kind of change, such as `parameter` or `joins`. */
  name: string;
  /** The change in words, such as `max_idle_ms: 0 becomes 60000`. */
  change: string;
}

/** One page of a list. */
export interface CollectionRowPage {
  /** The items. A page can be short or empty although more follow. */
  items: Array<CollectionRow>;
  /** The cursor of the next page, or `null` if this is the last one. */
  next: string | null;
  /** The height of the latest block that the page takes into account. */
  height: Height;
  /** The first block that the node can search. It is present only if earlier blocks are missing from the results, because they are pruned or not indexed. */
  first_block?: Height | null;
  /** The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. */
  stale?: HealthStatus | null;
  /** Always `node`, because nothing proves that the list is correct and complete. */
  trust: Trust;
}

/** A private data collection in a list. */
export interface CollectionRow {
  /** The collection's id. */
  id: CollectionId;
  /** The collection's current terms, which are its members and rules. */
  terms: CollectionTerms;
  /** The number of committed records, including replaced, erased and expired ones. */
  records: number;
}

/** An attestation with the signature of the validator that made it. */
export interface SignedAttestation {
  /** The signed statement. */
  attestation: Attestation;
  /** The signer's index in the validator set of the attestation's epoch. */
  validator: ValidatorIndex;
  /** The signature on the attestation, made with the validator's consensus key. */
  signature: Signature;
}

/** A validator's statement of its latest committed block, made in response to a client's challenge. It shows that the validator knew of no later block after the challenge was created. It does not prove that the block is final, which requires a commit certificate. */
export interface Attestation {
  /** The value that the client chose, which prevents an old attestation from being replayed. */
  challenge: Digest;
  /** The time on the validator's clock, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The epoch of the next block. */
  epoch: Epoch;
  /** The height of the validator's latest committed block. */
  height: Height;
  /** The hash of the latest committed block, or the chain id at height 0. */
  block_hash: BlockHash;
  /** The hash of the latest committed block's execution result. */
  result_hash: ResultHash;
}

/** The response to a state query. */
export interface DataManyViewAnswer {
  /** One item for each requested key, in the order of the request. An item is `null` if its entry does not exist. */
  entries: Array<Written | null>;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** The value of a data entry, with the height at which it was written. */
export interface Written {
  /** The value of the entry. */
  value: string;
  /** The height of the block that last wrote the entry. */
  written: Height;
}

/** The response to a state query. */
export interface ContractStorageViewAnswer {
  /** The address in the request. */
  address: Address;
  /** The Keccak-256 hash of the contract's code, or `null` if the address is not a contract. */
  code_hash: Word | null;
  /** One item for each requested slot, in the order of the request. */
  slots: Array<SlotView>;
  /** Whether the request had `version_4`. The field is omitted if it is `false`. */
  version_4?: boolean;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare `timestamp_ms` with your own clock if you do not trust the node. */
  age_ms: number;
  /** The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted. The field is omitted otherwise, and if the request named a height. */
  stale?: HealthStatus | null;
  /** The proof of the data. It is present only if the request set `prove`. */
  proof?: Proof | null;
}

/** A storage slot with its value. */
export interface SlotView {
  /** The slot's number. */
  slot: Word;
  /** The slot's value, which is zero if the slot is empty. */
  value: Word;
}

/** The result of a call, as returned by `contract_read`. */
export interface ContractReadView {
  /** The height of the block in whose resulting state the call ran. */
  height: Height;
  /** Always `node`, because this response has no proof and you must trust the node. */
  trust: Trust;
  /** Whether the call succeeded. */
  success: boolean;
  /** The cause of the call's failure, or `null` if it succeeded. */
  error: string | null;
  /** The returned data or the revert data, in hexadecimal. The gas limit keeps it below 4 MiB. */
  output: string;
  /** The gas that the call used. */
  gas_used: number;
}

/** The result of a read-only query, as returned by `service_query`. */
export interface ServiceQueryView {
  /** The service's reply in hexadecimal. It is empty if the query has failed. */
  reply: string;
  /** The reason why the query has failed, or `null` if it has succeeded. */
  error: string | null;
  /** The height of the block whose resulting state was read. */
  height: Height;
  /** The timestamp of that block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The validator's signature, or `null` if the request had no challenge. Its challenge is a hash of the request and the result. */
  attestation: SignedAttestation | null;
}

/** A transaction as JSON and as bytes, as returned by `prepare_tx` and `decode_tx`. */
export interface EncodedTxView {
  /** The chain for which `signing_bytes` are made. */
  chain_id: ChainId;
  /** The account that sends the transaction. */
  account: AccountId;
  /** The transaction's sequence number among those of the sending account. */
  nonce: Nonce;
  /** The last height at which the transaction can be committed, or 0 if it does not expire. */
  valid_until: Height;
  /** The account whose quota pays for the transaction instead of the sender's, if any. */
  sponsor: AccountId | null;
  /** All steps in execution order, including those that enforce an idempotency key. */
  instructions: Array<Step>;
  /** The encoded transaction body in hexadecimal. Pass it to `assemble_tx`. */
  body: string;
  /** The message to sign, in hexadecimal. Decode it, and sign the bytes with plain Ed25519 (RFC 8032). */
  signing_bytes: string;
  /** The text that an Ethereum wallet signs with `personal_sign`. */
  wallet_message: string;
  /** The 32-byte digest that a secp256k1 key signs without hashing it again, in hexadecimal. */
  secp256k1_digest: string;
  /** The SHA-256 hash of `signing_bytes`, in hexadecimal. A P-256 key signs it, and it is a passkey's challenge. */
  p256_digest: string;
  /** The transaction's id, or `null` if it is not signed yet. */
  id: TransactionId | null;
  /** The key names of the attached signatures. The signatures are not verified. */
  signers: Array<PublicKey>;
  /** An explanation for the people who must sign. */
  description: Description;
}

/** An explanation of a transaction. */
export interface Description {
  /** Sentences that name the sender, the expiry and the effect of each step. */
  lines: Array<string>;
  /** Risks that a signer should consider, such as a missing expiry. */
  warnings: Array<string>;
}

/** A signed transaction, as returned by `assemble_tx`. */
export interface AssembledView {
  /** The transaction's id. */
  id: TransactionId;
  /** The binary encoding of the signed transaction in hexadecimal. Store it, and pass it to `broadcast_tx_commit`. */
  tx: string;
}

/** The details of a transaction that passed its checks, as returned by `check_tx`. */
export interface CheckedView {
  /** The id of the checked transaction. */
  id: TransactionId;
  /** The sending account's next nonce. A transaction with a higher nonce waits in the mempool until the gap is filled. */
  next_nonce: Nonce;
  /** The number of work units that the transaction would be charged. A contract call counts with its whole gas limit. */
  work: number;
  /** The account whose quota would pay, which is the sponsor if there is one and otherwise the sender. */
  payer: AccountId;
}

/** The outcome of a simulated transaction, as returned by `simulate_tx`. */
export interface SimulatedView {
  /** The id of the simulated transaction. */
  id: TransactionId;
  /** The height of the state on which the simulation ran. */
  height: Height;
  /** The receipt that the transaction would produce. Its events have the gas used and the revert data of contract calls. */
  receipt: ReceiptView;
  /** The number of work units that the transaction would be charged. A contract call counts with its whole gas limit. */
  work: number;
}

/** The acknowledgement of a submitted transaction, as returned by `broadcast_tx_async` and `broadcast_tx_sync`. */
export interface SubmittedView {
  /** The id of the submitted transaction. */
  id: TransactionId;
}

/** A summary of verified evidence of double signing, as returned by `broadcast_evidence`. */
export interface EvidenceView {
  /** The index of the validator that signed both messages, in the validator set of `epoch`. */
  validator: ValidatorIndex;
  /** The epoch in which the messages were signed. */
  epoch: Epoch;
  /** The type of the conflicting messages, such as `prepare`. */
  kind: string;
}

/** The response of `private_put`. */
export interface PrivatePutView {
  /** The commitment that identifies the record. */
  commitment: Commitment;
  /** The `put_private` step that commits the record when it is sent in a transaction. It contains the storage receipts, which are the signatures by which the members' vaults confirm that they have stored the record. The step acts for the account that the request named as `actor`. */
  step: Step;
}

/** A private record as one vault knows it. */
export interface PrivateRecord {
  /** The record's commitment. */
  commitment: Commitment;
  /** The record's state in this vault. */
  state: RecordState;
  /** Whether the record is committed, and neither replaced, erased nor expired. */
  current: boolean;
  /** The record's fields. They are present if the state is `pending` or `available`. */
  fields?: Fields | null;
  /** The organisation that wrote the record. */
  writer?: OrganisationId | null;
  /** The position of a committed record in its collection, starting at 1. */
  number?: number | null;
  /** The time of the block that committed the record, in Unix milliseconds. */
  time_ms?: TimestampMs | null;
  /** The block time from which a committed record is expired, in Unix milliseconds. */
  expiry_ms?: TimestampMs | null;
  /** The record that replaced this one. */
  replaced_by?: Commitment | null;
  /** The conditions under which a pending record can be committed. */
  pending?: PendingRecord | null;
  /** The members whose consent to erase the record this vault has received. */
  erasure_signers?: Array<OrganisationId>;
  /** Whether this vault keeps the erased record, because its organisation had been removed from the collection. */
  retained?: boolean;
}

/** The state of a private record in one organisation's vault (record store). - `unknown`: Neither the chain nor this vault knows the record. - `pending`: The vault has the record, but it is not committed. - `available`: The record is committed, and the vault has it. - `not_fetched`: The record is committed and readable, but the vault has not fetched it yet. - `not_readable`: The record is committed, but this organisation may not read it. - `erased`: The members have erased the record. - `expired`: The record has reached its expiry time. */
export type RecordState = "unknown" | "pending" | "available" | "not_fetched" | "not_readable" | "erased" | "expired";

/** The fields of a private record by name. */
export type Fields = Record<string, unknown>;

/** The value of a field. Text is a string, and other data is an object with its Base64 form. */
export type FieldValue = string | Record<string, unknown>;

/** The conditions under which a private record that is not committed yet was last offered to the other members. */
export interface PendingRecord {
  /** The only account that can commit the record. */
  actor: AccountId;
  /** The record that this one would replace. */
  replaces?: Commitment | null;
  /** The latest block time at which the record can be committed, in Unix milliseconds. */
  until_ms: TimestampMs;
}

/** A page of `private_list`. */
export interface PrivateListView {
  /** The records, in ascending order of number. */
  records: Array<PrivateRecord>;
  /** The records of this page that a search could not examine, and that may therefore match. */
  unexamined: Array<UnexaminedRecord>;
  /** The value of `after` for the next page, or `null` if this page reaches the end of the collection. */
  next: number | null;
  /** The height of the last block that the vault has applied. */
  height: Height;
}

/** A committed private record whose fields a vault (record store) cannot read. */
export interface UnexaminedRecord {
  /** The record's position in its collection. */
  number: number;
  /** The record's commitment. */
  commitment: Commitment;
  /** The reason why the vault cannot read the fields. */
  state: RecordState;
}

/** The response of `private_erase`. */
export interface PrivateEraseView {
  /** Whether the chain has already erased the record, or no longer lists it after disaster recovery. */
  erased: boolean;
  /** Whether this call has deleted the vault's own copy. It does so in place of giving consent if the organisation was removed from the collection, or if the chain no longer lists the record. */
  deleted: boolean;
  /** The members that have agreed so far. */
  signers: Array<OrganisationId>;
  /** The number of members that must agree. */
  needed: number;
  /** The `erase_private` step, once enough members have agreed. Any account can send it. */
  step?: Step | null;
  /** The members whose vaults could not be sent this consent, each with the reason. */
  silent: Array<SilentMember>;
}

/** A member organisation of a private data collection whose vaults (record stores) did not respond, or refused a request. */
export interface SilentMember {
  /** The member's id. */
  organisation: OrganisationId;
  /** The member's display name, which a chain admin has chosen. */
  name: string;
  /** A description of the failure. */
  reason: string;
}

/** The response of `private_disclose`. */
export interface PrivateDiscloseView {
  /** The disclosure file, which is a saved proof. Save it as JSON, and check it with `quorate proof verify`. */
  file: Record<string, unknown>;
}

/** The response of `private_open`. It covers the first records of the request, and at least one. It ends early once the vault has read 1 MiB, so request the remaining records again. */
export interface PrivateOpenView {
  /** The opened records, in the order of the request. */
  records: Array<OpenedRecord>;
  /** The requested records for which the vault revealed no field. */
  unopened: Array<UnopenedRecord>;
}

/** Chosen fields of a private record, with everything that is needed to compute the record's digest from them. */
export interface OpenedRecord {
  /** The record's commitment. */
  commitment: Commitment;
  /** The number of fields in the record, including the hidden ones. */
  count: number;
  /** The Merkle root of the leaves of all fields. */
  root: MerkleRoot;
  /** The chosen fields, in the record's order. */
  fields: Array<SaltedField>;
  /** The proof of the transaction that committed the record. */
  transaction?: Proof | null;
}

/** A private record's field with its salt and its Merkle proof. */
export interface SaltedField {
  /** The field's position in the record, starting at 0. */
  index: number;
  /** The field's name. */
  name: string;
  /** The field's value. */
  value: FieldValue;
  /** The field's salt, which reveals nothing about the other fields. */
  salt: Digest;
  /** The hashes of the sibling nodes on the path from the field's leaf to the root, starting at the leaf. */
  siblings: Array<MerkleRoot>;
}

/** A record for which `private_open` revealed no field. */
export interface UnopenedRecord {
  /** The record's commitment. */
  commitment: Commitment;
  /** The record's state in this vault. With `available`, the record has none of the chosen fields. */
  state: RecordState;
}

/** The response of `private_status`. */
export interface PrivateStatusView {
  /** The organisation to which this vault belongs. */
  organisation: OrganisationId;
  /** This vault's public key. */
  key: PublicKey;
  /** The height of the last block that this vault has applied. */
  height: Height;
  /** Whether this vault is catching up with the chain, so that the list of collections may be incomplete. */
  catching_up: boolean;
  /** The reason why this vault serves or exchanges nothing, or `null` if it works. */
  problem: string | null;
  /** The collections of which the organisation is or was a member, in ascending order of id. */
  collections: Array<CollectionStatus>;
  /** The value of `after` for the next page, or `null` if there are no more collections. */
  next: CollectionId | null;
}

/** The state of one private data collection in this vault (record store) and in those of the other members. */
export interface CollectionStatus {
  /** The collection's id. */
  collection: CollectionId;
  /** The collection's name. */
  name: string;
  /** The version of the collection's terms (its members and rules). */
  version: number;
  /** Whether this vault's organisation is a member under the current terms. */
  member: boolean;
  /** The reason why this vault does not exchange the collection's records, or `null` if it does. */
  problem: string | null;
  /** The number of records that this vault stores, including pending and retained ones. */
  stored: number;
  /** The number of stored records that are not committed. */
  pending: number;
  /** The number of erased records that this vault keeps, because its organisation had been removed. */
  retained: number;
  /** The vaults of all members, including this one. A member without a vault has one entry without a key. */
  vaults: Array<MemberVault>;
}

/** One member organisation's vault (its store of private records), with the status that it reported or the reason why there is none. */
export interface MemberVault {
  /** The member's id. */
  organisation: OrganisationId;
  /** The member's display name, which a chain admin has chosen. */
  name: string;
  /** The vault's public key, or `null` if the member has published none. */
  key: PublicKey | null;
  /** The vault's own report, which nothing proves. It is `null` if the vault did not respond. */
  report: VaultReport | null;
  /** The reason why there is no report, in words. */
  problem: string | null;
}

/** The status that a vault (an organisation's store of private records) reports for one collection. */
export interface VaultReport {
  /** The height of the last block that the vault has applied. */
  height: Height;
  /** Whether the vault is catching up with the chain, so that the counts may be incomplete. */
  catching_up: boolean;
  /** The number of readable records that the vault lacks. */
  missing: number;
  /** The number of erased or expired records that the vault has yet to delete. */
  to_delete: number;
  /** Up to 100 records that are not erased yet, and whose erasure the vault has signed. */
  erasures_signed: Array<Commitment>;
}

/** A page of `private_export`. */
export interface PrivateExportView {
  /** The records that the vault stores, in the collection's order. */
  records: Array<ExportedRecord>;
  /** The records of this page that the vault may read but has not fetched yet. */
  missing: Array<UnexaminedRecord>;
  /** The value of `after` for the next page, or `null` if this page reaches the end of the collection. */
  next: number | null;
}

/** A private record with everything that is needed to restore it. */
export interface ExportedRecord {
  /** The record's commitment. */
  commitment: Commitment;
  /** The organisation that wrote the record. */
  writer: OrganisationId;
  /** The secret seed of the fields' salts. */
  seed: Digest;
  /** The record's fields. */
  fields: Fields;
  /** The record's time, collection terms (members and rules) and vault descriptors (keys and addresses) as the exporting vault knew them, in hexadecimal. A vault imports the record only once it knows at least as much. */
  origin: string;
}

/** The response of `private_import`. */
export interface PrivateImportView {
  /** The outcome for each record, in the order of the request. */
  outcomes: Array<ImportOutcome>;
}

/** The outcome of importing one record. - `stored`: The vault has stored the record. - `already_stored`: The vault already had the record. - `erased`: The record was not stored, because it has been erased. - `expired`: The record was not stored, because it has expired. - `unknown`: The record was not stored, because the chain does not list it. - `invalid`: The record was not stored, because its fields do not match its commitment. - `no_space`: The record was not stored, because its writer has reached the vault's storage limit or the disk is nearly full. - `behind`: The record was not stored, because this node's collection terms are unsigned, or its terms or vault descriptors are older than those of the exporting vault. */
export type ImportOutcome = "stored" | "already_stored" | "erased" | "expired" | "unknown" | "invalid" | "no_space" | "behind";

/** A step of a transaction in a request. Each byte field also has a text form, such as `memo_text`. */
export type StepInput = RegisterOrganisationStepInput | SetOrganisationStatusStepInput | RegisterAccountStepInput | SetAccountKeysStepInput | SetAccountRolesStepInput | SetAccountStatusStepInput | SetAccountOrganisationStepInput | TransferStepInput | CreateAssetStepInput | MintStepInput | BurnStepInput | FreezeHolderStepInput | PutDataStepInput | DeleteDataStepInput | TransferDataStepInput | AnchorDocumentStepInput | RequireBalanceStepInput | RequireDataStepInput | RequireHeightBelowStepInput | RequirePrivateStepInput | RequireTimeBeforeStepInput | RequireTimeFromStepInput | ChangeSeatStepInput | SetParametersStepInput | NameAdminStepInput | SetContractsStepInput | EthereumStepInput | CallContractStepInput | LinkAddressStepInput | SetVaultsStepInput | SetCollectionStepInput | PutPrivateStepInput | ErasePrivateStepInput | AdmitWalletStepInput | ConsentStepInput | MoveAccountStepInput | DismissAccountStepInput | ControlAssetStepInput | ApproveHolderStepInput | PauseAssetStepInput | ForceTransferStepInput | ForceTransferFromHoldStepInput | SetDelegateStepInput | RenouncePowersStepInput | OfferOfficeStepInput | AcceptOfficeStepInput | ApproveEscrowStepInput | CreateHoldStepInput | ClaimHoldStepInput | ReleaseHoldStepInput | RefundHoldStepInput | PayHoldStepInput | ForgetHoldStepInput | CallServiceStepInput;

/** A signature on a transaction in the form that its signer returned, with the name of the key that made it. */
export interface KeySignature {
  /** The name of the signer's key, which also shows its kind. The name of an Ed25519 key is its public key. For a secp256k1 key, you can give its Ethereum address instead. */
  key: string;
  /** The signature in hexadecimal. An Ed25519 signature has 64 bytes. An ECDSA signature is in DER form, or is `r` and `s` with an optional `v`. Its `s` may be high. */
  signature: string;
  /** The `authenticatorData` of a passkey's assertion, in hexadecimal. */
  authenticator_data?: string | null;
  /** The `clientDataJSON` of a passkey's assertion, in hexadecimal. */
  client_data?: string | null;
}

/** Verifies signatures and attaches them to a transaction body. Nothing is submitted. */
export interface AssembleTxRequest {
  /** The encoded transaction body in hexadecimal, as returned by `prepare_tx`. */
  body: string;
  /** The signatures, in any order. Their keys can be of different kinds. */
  signatures: Array<KeySignature>;
}

/** Returns this validator's signed statement of its latest committed block. Query several validators to detect a node that serves outdated state. */
export interface AttestRequest {
  /** 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be replayed. */
  challenge: string;
}

/** Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The responses of a quorum cover every block that was committed before the request. */
export interface AttestSettledRequest {
  /** 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be replayed. */
  challenge: string;
}

/** Submits evidence that a validator signed two conflicting consensus messages. */
export interface BroadcastEvidenceRequest {
  /** The binary encoding of the evidence, in hexadecimal. */
  evidence: string;
}

/** Submits a transaction and returns immediately, without reporting whether it enters the mempool. */
export interface BroadcastTxAsyncRequest {
  /** The binary encoding of the signed transaction, in hexadecimal. */
  tx: string;
}

/** Submits a transaction and returns its receipt once it is committed. */
export interface BroadcastTxCommitRequest {
  /** The binary encoding of the signed transaction, in hexadecimal. */
  tx: string;
}

/** Submits a transaction and returns once it has passed its checks and is in the mempool. */
export interface BroadcastTxSyncRequest {
  /** The binary encoding of the signed transaction, in hexadecimal. */
  tx: string;
}

/** Checks a transaction against the current state, including its signatures, without submitting it. */
export interface CheckTxRequest {
  /** The binary encoding of the signed transaction, in hexadecimal. */
  tx: string;
}

/** Runs a contract call without changing the state, and returns its output. The result has no proof. */
export interface ContractReadRequest {
  /** The contract's Ethereum address. With `null`, the input runs as init code. */
  address?: string | null;
  /** The call data, in hexadecimal. */
  input: string;
  /** The caller's Ethereum address. The default is address 0. */
  from?: string | null;
  /** The native units that the call sends. */
  value?: string;
  /** The gas limit. The default and the maximum are 16,777,216. */
  gas?: number | null;
  /** The height of the block in whose resulting state the call runs. The default is the latest block. */
  height?: number | "latest";
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one proof. */
export interface ContractStorageRequest {
  /** The contract's Ethereum address. */
  address: string;
  /** The slots, each as `0x` and 64 hexadecimal digits. */
  slots: Array<string>;
  /** The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most recent states, unless it has `history` turned on. */
  height?: number | "latest";
  /** Whether to include a proof in the response. */
  prove?: boolean;
  /** The height that the node must have committed before it responds. If it does not get there in time, the query fails with `behind`. */
  min_height?: number | null;
  /** The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`. */
  max_age_ms?: number | null;
  /** Whether to derive an asset's status and role slots as protocol version 4 does. The SDKs set it when it is needed. */
  version_4?: boolean;
}

/** Returns up to 32 data entries of one namespace, read at the same height and covered by one proof. */
export interface DataManyRequest {
  /** The address of the account whose namespace contains the entries. */
  namespace: string;
  /** The entries' keys within the namespace, in hexadecimal. */
  keys: Array<string>;
  /** The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most recent states, unless it has `history` turned on. */
  height?: number | "latest";
  /** Whether to include a proof in the response. */
  prove?: boolean;
  /** The height that the node must have committed before it responds. If it does not get there in time, the query fails with `behind`. */
  min_height?: number | null;
  /** The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`. */
  max_age_ms?: number | null;
}

/** Decodes a signed transaction or a transaction body into JSON, and describes it in sentences. */
export interface DecodeTxRequest {
  /** The binary encoding of a signed transaction or of a transaction body, in hexadecimal. */
  tx: string;
}

/** Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted. */
export interface PrepareTxRequest {
  /** The address of the sending account. */
  account: string;
  /** The steps, which take effect together or not at all. */
  instructions: Array<StepInput>;
  /** The transaction's nonce. The default is the account's pending nonce. In that case, a transaction without an idempotency key gets an extra step with a random number, so that equal payments never have the same id. */
  nonce?: number | null;
  /** The last height at which the transaction can be committed. By default, it never expires. */
  valid_until?: number | null;
  /** An account whose quota pays for the transaction. It must sign too. */
  sponsor?: string | null;
  /** A name for the payment, such as an invoice number. Of all transactions of the account with this key, at most one succeeds. */
  idempotency_key?: string | null;
  /** Whether to pay an address at which nobody may be able to spend, such as an unknown one without a checksum. */
  allow_unchecked_payees?: boolean;
  /** Whether to change an account's keys so that fewer of its present keys suffice. */
  allow_weaker_keys?: boolean;
}

/** Returns a disclosure file, which proves chosen fields of a committed record to an outsider. */
export interface PrivateDiscloseRequest {
  /** The collection's id. */
  collection: string;
  /** The record's commitment. */
  commitment: string;
  /** The names of the fields to disclose, or the string `"all"`. The record must have each named field. */
  fields: Array<string> | "all";
  /** Whether to add the proof of the committing transaction, which shows who signed storage receipts. It also reveals the transaction's other steps. */
  receipts?: boolean;
  /** Whether to disclose a record that was erased after this organisation had been removed from the collection. */
  retained?: boolean;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Signs this organisation's consent to erase a record, and exchanges signatures with the other members. Once enough members have agreed, it returns the step that erases the record. Consent cannot be withdrawn. */
export interface PrivateEraseRequest {
  /** The collection's id. */
  collection: string;
  /** The record's commitment. */
  commitment: string;
  /** Whether to delete only this vault's copy of a record that is not erased. Only a removed member can do that. */
  own_copy?: boolean;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Returns a page of a collection's committed records with their seeds, for a backup. */
export interface PrivateExportRequest {
  /** The collection's id. */
  collection: string;
  /** The number of the record after which the page starts. Pass `next` of the previous page. */
  after?: number;
}

/** Returns the state of a private record, and its fields if this vault may serve them. */
export interface PrivateGetRequest {
  /** The collection's id. */
  collection: string;
  /** The record's commitment. */
  commitment: string;
  /** Whether to return the fields of a record that was erased after this organisation had been removed from the collection. */
  retained?: boolean;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Restores exported records. The vault stores only those that the chain lists and that are neither erased nor expired. */
export interface PrivateImportRequest {
  /** The collection's id. */
  collection: string;
  /** The records, as `private_export` returned them. */
  records: Array<Record<string, unknown>>;
}

/** Lists or searches the committed records of a collection in order. A page can be empty and still have a `next`. */
export interface PrivateListRequest {
  /** The collection's id. */
  collection: string;
  /** The values that a record's fields must equal. Records that cannot be examined are reported separately. */
  matching?: Record<string, unknown> | null;
  /** Whether to leave out replaced, erased and expired records. */
  current?: boolean;
  /** The number of the record after which the page starts. Pass `next` of the previous page. */
  after?: number;
  /** The maximum number of records, from 1 to 1,000. The default is 100. */
  limit?: number | null;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Opens chosen fields of up to 100 records, for the disclosure of a whole collection. The response has no state proof. */
export interface PrivateOpenRequest {
  /** The collection's id. */
  collection: string;
  /** The records' commitments. */
  commitments: Array<string>;
  /** The names of the fields to open, or the string `"all"`. A record need not have each named field. */
  fields: Array<string> | "all";
  /** Whether to open records that were erased after this organisation had been removed from the collection. */
  retained?: boolean;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Stores a record in enough members' vaults, and returns the step that commits it. Nothing reaches the chain until the actor sends a transaction with that step. */
export interface PrivatePutRequest {
  /** The collection's id. */
  collection: string;
  /** The record's 1 to 256 fields, of at most 4 MiB in total. */
  fields: Record<string, unknown>;
  /** The only account that can commit the record. */
  actor: string;
  /** The commitment of the current record that this one replaces. */
  replaces?: string | null;
  /** The latest block time at which the record can be committed, in Unix milliseconds. The default is an hour from now. */
  until_ms?: number | null;
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
}

/** Returns the state of this vault, and asks the other members' vaults for theirs. */
export interface PrivateStatusRequest {
  /** The collection to report. The default is every collection of this vault that the token names. */
  collection?: string | null;
  /** The collection after which the page starts. Pass `next` of the previous page. */
  after?: string | null;
  /** Whether to report only this vault's own state, without asking other vaults. Each `vaults` list is then empty. */
  local?: boolean;
}

/** Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of a quorum. */
export interface ServiceQueryRequest {
  /** The query in the service's own format, in hexadecimal. */
  query: string;
  /** The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most recent states. */
  height?: number | "latest";
  /** The height that the node must have committed before it responds. */
  min_height?: number | null;
  /** 32 random bytes in hexadecimal, which ask a validator to sign its result. Without `height`, it first waits until the blocks that it is voting on are committed. */
  challenge?: string | null;
}

/** Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell that a transaction that the node has never seen can never be committed. */
export interface SignedTxStatusRequest {
  /** The binary encoding of the signed transaction, in hexadecimal. */
  tx: string;
  /** The maximum time to wait for the status `committed` or `never`, in milliseconds and at most 10,000. */
  wait_ms?: number;
  /** Whether to include a proof if the status is `committed` or `never`. */
  prove?: boolean;
}

/** Finds an account's payments that a new one would probably repeat: those with the same reference in another letter case or Unicode form, and a pending one with equal steps. */
export interface SimilarPaymentsRequest {
  /** The address of the paying account. */
  address: string;
  /** The references (idempotency keys) of new payments, at most 1,000. */
  references?: Array<string>;
  /** The BLAKE3 hash of the Borsh list of a new payment's transfers, mints, burns and contract calls, with gas limits and the deadlines of new holds set to 0. */
  fingerprint?: string | null;
}

/** Simulates a transaction on the current state and returns its receipt, without checking its signatures or nonce. */
export interface SimulateTxRequest {
  /** The binary encoding of the transaction, or of its body without any signatures, in hexadecimal. */
  tx: string;
}

/** The body of an error response. */
export interface ErrorBody {
  error: ErrorObject;
}

/** An error that the node reports. */
export interface ErrorObject {
  code: number;
  /** A description for people. Do not match on it, because it may change. */
  message: string;
  data: ErrorData;
}

/** The error's stable name, and details that depend on it. */
export type ErrorData = Record<string, unknown>;

/** The stable name of an error. */
export type ErrorReason = "parse_error" | "invalid_request" | "unknown_method" | "bad_parameters" | "internal" | "method_not_allowed" | "unsupported_media_type" | "body_too_large" | "batch_too_large" | "response_too_large" | "timeout" | "busy" | "stopping" | "not_found" | "not_indexed" | "pruned" | "behind" | "stale" | "not_provable" | "not_a_validator" | "unauthenticated" | "forbidden" | "host_refused" | "origin_refused" | "rate_limited" | "too_many_subscriptions" | "undecodable" | "transaction_too_large" | "wrong_chain" | "invalid_signature" | "unknown_account" | "account_frozen" | "unauthorised" | "wrong_nonce" | "nonce_taken" | "expired" | "duplicate" | "already_committed" | "pool_full" | "commit_timeout" | "no_role" | "quota_spent" | "disk_low" | "not_yet" | "undecided" | "contracts_disabled" | "wrong_evm_chain" | "bad_gas_limit" | "tls_required" | "no_vault" | "vault_catching_up" | "vault_failed" | "vault_full" | "key_not_published" | "unknown_collection" | "not_member" | "not_writer" | "organisation_frozen" | "terms_not_signed" | "record_too_large" | "record_unavailable" | "record_replaced" | "too_few_copies";

/** The result of submitting a batch of transactions. */
export interface BatchView {
  taken: number;
  refused: Array<RefusedView>;
}

/** A rejected transaction of a batch, with its index in the request. */
export interface RefusedView {
  index: number;
  error: ErrorObject;
}

/** The chain's genesis document. */
export type GenesisDocument = Record<string, unknown>;

/** Creates an organisation. The actor must be a chain admin. */
export interface RegisterOrganisationStep {
  type: "register_organisation";
  /** The new organisation's id, which is its public identity key. */
  organisation: OrganisationId;
  /** The organisation's display name. */
  name: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot send transactions. The actor must be a chain admin. */
export interface SetOrganisationStatusStep {
  type: "set_organisation_status";
  /** The organisation to change. */
  organisation: OrganisationId;
  /** The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed. */
  status: AccountStatus;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open chain, any account can create a `member` account without an organisation. */
export interface RegisterAccountStep {
  type: "register_account";
  /** The new account's address, which is its first public key. */
  account: AccountId;
  /** The organisation to which the new account belongs, if any. */
  organisation: OrganisationId | null;
  /** The new account's roles. Only a chain admin can grant `issuer` or `deployer`. */
  roles: Roles;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys. */
export interface SetAccountKeysStep {
  type: "set_account_keys";
  /** The account whose keys are replaced. */
  account: AccountId;
  /** The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in the account's address. */
  keys: Array<AccountKey>;
  /** The total weight that the signatures of a transaction must reach. */
  threshold: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or revoke `issuer` or `deployer`. */
export interface SetAccountRolesStep {
  type: "set_account_roles";
  /** The account whose roles are replaced. */
  account: AccountId;
  /** The complete set of new roles. */
  roles: Roles;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can also close itself. Closing is permanent and requires that the account holds no assets. */
export interface SetAccountStatusStep {
  type: "set_account_status";
  /** The account to change. */
  account: AccountId;
  /** The account's new status. */
  status: AccountStatus;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already sent a transaction, it must sign too. This instruction requires protocol version 2. */
export interface SetAccountOrganisationStep {
  type: "set_account_organisation";
  /** The account to assign. */
  account: AccountId;
  /** The organisation to which the account will belong permanently. */
  organisation: OrganisationId;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Transfers an amount of an asset from the actor to another account. */
export interface TransferStep {
  type: "transfer";
  /** The recipient. On an open chain, the transfer creates this account if it does not exist. */
  to: AccountId;
  /** The asset to transfer. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. It must not be zero. */
  amount: Amount;
  /** Arbitrary data for the recipient, of at most 256 bytes. */
  memo: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The actor must have the `issuer` role. */
export interface CreateAssetStep {
  type: "create_asset";
  /** The asset's symbol, such as `EUR`. It must be unique among the issuer's assets. */
  symbol: string;
  /** The number of decimals with which amounts are displayed, at most 38. */
  decimals: number;
  /** Whether the asset is mintable, burnable and freezable. */
  rules: AssetRules;
  /** The maximum supply in the asset's smallest unit, if there is a limit. */
  supply_max: Amount | null;
  /** The initial supply in the asset's smallest unit, which the issuer receives. It can be zero. */
  supply: Amount;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Increases the supply of a mintable asset. The actor must be the asset's issuer. */
export interface MintStep {
  type: "mint";
  /** The asset to mint. */
  asset: AssetId;
  /** The account that receives the minted amount. */
  to: AccountId;
  /** The amount in the asset's smallest unit. It must not be zero. */
  amount: Amount;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Destroys an amount of a burnable asset from the actor's balance. */
export interface BurnStep {
  type: "burn";
  /** The asset to burn. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. It must not be zero. */
  amount: Amount;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder. */
export interface FreezeHolderStep {
  type: "freeze_holder";
  /** The asset to which the freeze applies. */
  asset: AssetId;
  /** The account to freeze or unfreeze. */
  holder: AccountId;
  /** `true` to freeze the holder, or `false` to unfreeze it. */
  frozen: boolean;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol version 2, the namespace's account can also overwrite an entry whose owner is closed. */
export interface PutDataStep {
  type: "put_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace, of at most 128 bytes. */
  key: string;
  /** The new value, of at most 16 KiB. */
  value: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the owner's admins can also delete an entry whose owner is closed. */
export interface DeleteDataStep {
  type: "delete_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner. */
export interface TransferDataStep {
  type: "transfer_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
  /** The entry's new owner. */
  to: AccountId;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Permanently records a document's hash, to prove that the actor knew the document at the time of the block. */
export interface AnchorDocumentStep {
  type: "anchor_document";
  /** The document's 32-byte hash. The application chooses the hash function. */
  digest: Digest;
  /** The document's length in bytes. */
  size: number;
  /** Arbitrary data of at most 1 KiB, such as the document's name, type or hash function. */
  metadata: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless an account holds at least the given amount of an asset. */
export interface RequireBalanceStep {
  type: "require_balance";
  /** The account whose balance is checked. */
  account: AccountId;
  /** The asset whose balance is checked. */
  asset: AssetId;
  /** The minimum balance, in the asset's smallest unit. */
  at_least: Amount;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless a data entry has the expected value, or is absent as expected. */
export interface RequireDataStep {
  type: "require_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
  /** The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist. */
  digest: Digest | null;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless its block is below the given height. */
export interface RequireHeightBelowStep {
  type: "require_height_below";
  /** The lowest height at which the transaction fails. */
  height: Height;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless a private record is current, which means not replaced, erased or expired. */
export interface RequirePrivateStep {
  type: "require_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless the time of its block is earlier than the given time. */
export interface RequireTimeBeforeStep {
  type: "require_time_before";
  /** The earliest block time at which the transaction fails, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction if the time of its block is earlier than the given time. */
export interface RequireTimeFromStep {
  type: "require_time_from";
  /** The earliest block time at which the transaction succeeds, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block. */
export interface ChangeSeatStep {
  type: "change_seat";
  /** The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in `card`. */
  leaves: PublicKey | null;
  /** The validator descriptor of the validator to add, or with the new keys, if any. */
  card: Card | null;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** A recent signature on the change by the new consensus key. It is required if `card` is given, and must be absent otherwise. */
  presence: Presence | null;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface SetParametersStep {
  type: "set_parameters";
  /** The complete set of new chain parameters. */
  parameters: Parameters;
  /** The protocol version, which must not be lower than the current one. */
  rules: number;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface NameAdminStep {
  type: "name_admin";
  /** The account to appoint, which must not belong to an organisation. It is created if it does not exist, and unfrozen if it is frozen. */
  account: AccountId;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface SetContractsStep {
  type: "set_contracts";
  /** The new contract mode and EVM chain id. */
  settings: ContractSettings;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for `eth_sendRawTransaction`. */
export interface EthereumStep {
  type: "ethereum";
  /** The gas limit, which must equal that of the Ethereum transaction. */
  gas: number;
  /** The Ethereum transaction, of type 0, 1 or 2. */
  raw: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory. */
export interface CallContractStep {
  type: "call_contract";
  /** The address to call. */
  address: Address;
  /** The amount of the native asset to send with the call. One unit is one wei. */
  value: Amount;
  /** The gas limit, including the base cost of 21,000. */
  gas: number;
  /** The call data, which is usually a function selector and ABI-encoded arguments. */
  input: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that address. Any actor can link an account, but only its issuer can link an asset. */
export interface LinkAddressStep {
  type: "link_address";
  /** Whether `id` names an account or an asset. */
  kind: LinkKind;
  /** The id of the account or asset, in hexadecimal. */
  id: Digest;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can send the signed descriptor. */
export interface SetVaultsStep {
  type: "set_vaults";
  /** The organisation's new vault descriptor. */
  descriptor: VaultDescriptor;
  /** The signature of the organisation's identity key on the descriptor. */
  signature: Signature;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates a collection of private records, or replaces its terms. Any actor can send the signed terms. */
export interface SetCollectionStep {
  type: "set_collection";
  /** The collection's id, which is the hash of its version 1 terms. */
  collection: CollectionId;
  /** The next version of the terms. */
  terms: CollectionTerms;
  /** The signatures of all new members and more than half of the previous ones, in ascending order of organisation. */
  signatures: Array<TermsSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only the actor that the storage receipts name can use it. */
export interface PutPrivateStep {
  type: "put_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The organisation that wrote the record. */
  writer: OrganisationId;
  /** The salted digest of the record's fields. */
  digest: Digest;
  /** The current record that this one replaces, if any. */
  replaces: Commitment | null;
  /** The latest block time at which the storage receipts can be used, in Unix milliseconds. */
  until_ms: TimestampMs;
  /** The members' storage receipts, in ascending order of organisation. */
  receipts: Array<VaultSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this step for `private_erase`, and any actor can send it. */
export interface ErasePrivateStep {
  type: "erase_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The signatures of the members' vaults, in ascending order of organisation. */
  signatures: Array<VaultSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** An organisation was created. */
export interface OrganisationRegisteredEvent {
  type: "organisation_registered";
  /** The new organisation. */
  organisation: OrganisationId;
}

/** An organisation was frozen, unfrozen, closed or reopened. */
export interface OrganisationStatusSetEvent {
  type: "organisation_status_set";
  /** The organisation whose status was set. */
  organisation: OrganisationId;
  /** The organisation's new status. */
  status: AccountStatus;
}

/** An account was created. */
export interface AccountRegisteredEvent {
  type: "account_registered";
  /** The new account. */
  account: AccountId;
  /** The organisation to which the account belongs, if any. */
  organisation: OrganisationId | null;
  /** The account's roles. */
  roles: Roles;
}

/** An account's keys and threshold were replaced. */
export interface AccountKeysSetEvent {
  type: "account_keys_set";
  /** The account whose keys were replaced. */
  account: AccountId;
}

/** An account's roles were replaced. */
export interface AccountRolesSetEvent {
  type: "account_roles_set";
  /** The account whose roles were replaced. */
  account: AccountId;
  /** The account's new roles. */
  roles: Roles;
}

/** An account was frozen, unfrozen or closed. */
export interface AccountStatusSetEvent {
  type: "account_status_set";
  /** The account whose status was set. */
  account: AccountId;
  /** The account's new status. */
  status: AccountStatus;
}

/** An account was assigned to an organisation. */
export interface AccountOrganisationSetEvent {
  type: "account_organisation_set";
  /** The account that was assigned. */
  account: AccountId;
  /** The organisation to which the account now belongs. */
  organisation: OrganisationId;
}

/** An amount of an asset was transferred. */
export interface TransferredEvent {
  type: "transferred";
  /** The account that sent the amount. */
  from: AccountId;
  /** The account that received the amount. */
  to: AccountId;
  /** The asset that was transferred. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. */
  amount: Amount;
}

/** An asset was created. */
export interface AssetCreatedEvent {
  type: "asset_created";
  /** The new asset's id. */
  asset: AssetId;
  /** The account that issues the asset. */
  issuer: AccountId;
}

/** An amount of an asset was minted. */
export interface MintedEvent {
  type: "minted";
  /** The asset that was minted. */
  asset: AssetId;
  /** The account that received the amount. */
  to: AccountId;
  /** The amount in the asset's smallest unit. */
  amount: Amount;
}

/** An amount of an asset was burned. */
export interface BurnedEvent {
  type: "burned";
  /** The asset that was burned. */
  asset: AssetId;
  /** The account that held the amount. */
  from: AccountId;
  /** The amount in the asset's smallest unit. */
  amount: Amount;
}

/** A holder of an asset was frozen or unfrozen. */
export interface HolderFrozenEvent {
  type: "holder_frozen";
  /** The asset to which the freeze applies. */
  asset: AssetId;
  /** The account that was frozen or unfrozen. */
  holder: AccountId;
  /** Whether the holder is now frozen. */
  frozen: boolean;
}

/** A data entry was written. */
export interface DataPutEvent {
  type: "data_put";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
}

/** A data entry was deleted. */
export interface DataDeletedEvent {
  type: "data_deleted";
  /** The account whose namespace contained the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
}

/** A data entry was transferred to a new owner. */
export interface DataTransferredEvent {
  type: "data_transferred";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key: string;
  /** The entry's previous owner. */
  from: AccountId;
  /** The entry's new owner. */
  to: AccountId;
}

/** A document's hash was recorded on the ledger. */
export interface DocumentAnchoredEvent {
  type: "document_anchored";
  /** The account that anchored the document. */
  account: AccountId;
  /** The document's hash. */
  digest: Digest;
}

/** A validator was added, removed or replaced, or its keys were rotated, with effect from the next block. */
export interface SeatChangedEvent {
  type: "seat_changed";
  /** The identity key of the validator that was removed or replaced, if any. */
  left: PublicKey | null;
  /** The identity key of the validator that was added, if any. It equals `left` in a key rotation. */
  joined: PublicKey | null;
}

/** The chain parameters and the protocol version were set, with effect from the next block. */
export interface ParametersSetEvent {
  type: "parameters_set";
  /** The protocol version from the next block on. */
  rules: number;
}

/** A governance proposal appointed a chain admin. */
export interface AdminNamedEvent {
  type: "admin_named";
  /** The account that became a chain admin. */
  account: AccountId;
}

/** The contract mode and the EVM chain id were set, with effect from the next block. */
export interface ContractsSetEvent {
  type: "contracts_set";
  /** The new contract mode and EVM chain id. */
  settings: ContractSettings;
}

/** An Ethereum transaction or a contract call succeeded. */
export interface ContractRanEvent {
  type: "contract_ran";
  /** The gas that the step used, after refunds. */
  gas_used: number;
  /** The address of the new contract, if the step was an Ethereum transaction without a recipient. */
  created: Address | null;
  /** The addresses of all contracts that the step created, in ascending order. Each now has an account without roles or an organisation. */
  contracts: Array<Address>;
  /** The logs that contracts emitted, in order. */
  logs: Array<Log>;
  /** The balances that the step changed, in ascending order of account. No `transferred` event reports these movements. */
  balances: Array<BalanceChange>;
}

/** An Ethereum transaction or a contract call failed. This is the only event of its receipt. */
export interface ContractFailedEvent {
  type: "contract_failed";
  /** The gas that the step used. */
  gas_used: number;
  /** The first 1,024 bytes of the data with which the contract reverted, if it did. */
  revert_data: string;
}

/** A native account or an asset became usable by contracts, because the chain recorded it as the owner of its Ethereum address. That address is derived from the id, and lies in a reserved range that no key or contract can have. */
export interface AddressLinkedEvent {
  type: "address_linked";
  /** The Ethereum address of the account or asset. */
  address: Address;
  /** The id of the account or asset. */
  id: Digest;
}

/** An organisation published the keys and addresses of its vaults, which store its private records. */
export interface VaultsSetEvent {
  type: "vaults_set";
  /** The organisation whose vaults were set. */
  organisation: OrganisationId;
}

/** A collection of private records was created, or its terms (its members and rules) were replaced. */
export interface CollectionSetEvent {
  type: "collection_set";
  /** The collection's id. */
  collection: CollectionId;
  /** The version of the new terms. It is 1 for a new collection. */
  version: number;
}

/** A private record was committed. */
export interface PrivatePutEvent {
  type: "private_put";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
}

/** A private record was erased. */
export interface PrivateErasedEvent {
  type: "private_erased";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
}

/** A transaction that matches the query was committed. */
export interface TransactionNotice {
  type: "transaction";
  /** The transaction's position in the chain. Pass it as `since` to resume after this notification. */
  cursor: Cursor;
  /** The id under which the transaction was committed. */
  id: TransactionId;
  /** The height of the block that contains the transaction. */
  height: Height;
  /** The transaction's index in its block, counted from 0. */
  index: number;
  /** The receipt of the transaction. Check its `status`, because a committed transaction may have failed. */
  receipt: ReceiptView;
  /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The decoded transaction. */
  transaction: TransactionView;
  /** Every amount that the transaction moved with its payer, payee, memo and reference, as statements list them. */
  movements?: Array<Movement>;
  /** The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none. */
  actions?: Array<Action>;
}

/** A block was committed. Subscribe with the query `type = block` to receive these notifications. */
export interface BlockNotice {
  type: "block";
  /** The position of the block's end. Pass it as `since` to resume after this notification. */
  cursor: Cursor;
  /** The height of the block. */
  height: Height;
  /** The hash of the block. */
  hash: BlockHash;
  /** The timestamp of the block, in Unix milliseconds. */
  timestamp_ms: TimestampMs;
  /** The number of transactions in the block. */
  transactions: number;
}

/** Creates an organisation. The actor must be a chain admin. */
export interface RegisterOrganisationStepInput {
  type: "register_organisation";
  /** The new organisation's id, which is its public identity key. */
  organisation: OrganisationId;
  /** The organisation's display name. */
  name: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot send transactions. The actor must be a chain admin. */
export interface SetOrganisationStatusStepInput {
  type: "set_organisation_status";
  /** The organisation to change. */
  organisation: OrganisationId;
  /** The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed. */
  status: AccountStatus;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open chain, any account can create a `member` account without an organisation. */
export interface RegisterAccountStepInput {
  type: "register_account";
  /** The new account's address, which is its first public key. */
  account: AccountId;
  /** The organisation to which the new account belongs, if any. */
  organisation?: OrganisationId | null;
  /** The new account's roles. Only a chain admin can grant `issuer` or `deployer`. */
  roles: Roles;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys. */
export interface SetAccountKeysStepInput {
  type: "set_account_keys";
  /** The account whose keys are replaced. */
  account: AccountId;
  /** The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in the account's address. */
  keys: Array<AccountKey>;
  /** The total weight that the signatures of a transaction must reach. */
  threshold: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or revoke `issuer` or `deployer`. */
export interface SetAccountRolesStepInput {
  type: "set_account_roles";
  /** The account whose roles are replaced. */
  account: AccountId;
  /** The complete set of new roles. */
  roles: Roles;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can also close itself. Closing is permanent and requires that the account holds no assets. */
export interface SetAccountStatusStepInput {
  type: "set_account_status";
  /** The account to change. */
  account: AccountId;
  /** The account's new status. */
  status: AccountStatus;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already sent a transaction, it must sign too. This instruction requires protocol version 2. */
export interface SetAccountOrganisationStepInput {
  type: "set_account_organisation";
  /** The account to assign. */
  account: AccountId;
  /** The organisation to which the account will belong permanently. */
  organisation: OrganisationId;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Transfers an amount of an asset from the actor to another account. */
export interface TransferStepInput {
  type: "transfer";
  /** The recipient. On an open chain, the transfer creates this account if it does not exist. */
  to: AccountId;
  /** The asset to transfer. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** Arbitrary data for the recipient, of at most 256 bytes. */
  memo?: string;
  /** The field `memo` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  memo_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The actor must have the `issuer` role. */
export interface CreateAssetStepInput {
  type: "create_asset";
  /** The asset's symbol, such as `EUR`. It must be unique among the issuer's assets. */
  symbol: string;
  /** The number of decimals with which amounts are displayed, at most 38. */
  decimals: number;
  /** Whether the asset is mintable, burnable and freezable. */
  rules?: AssetRules;
  /** The maximum supply in the asset's smallest unit, if there is a limit. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  supply_max?: string | null;
  /** The initial supply in the asset's smallest unit, which the issuer receives. It can be zero. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  supply: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Increases the supply of a mintable asset. The actor must be the asset's issuer. */
export interface MintStepInput {
  type: "mint";
  /** The asset to mint. */
  asset: AssetId;
  /** The account that receives the minted amount. */
  to: AccountId;
  /** The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Destroys an amount of a burnable asset from the actor's balance. */
export interface BurnStepInput {
  type: "burn";
  /** The asset to burn. */
  asset: AssetId;
  /** The amount in the asset's smallest unit. It must not be zero. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder. */
export interface FreezeHolderStepInput {
  type: "freeze_holder";
  /** The asset to which the freeze applies. */
  asset: AssetId;
  /** The account to freeze or unfreeze. */
  holder: AccountId;
  /** `true` to freeze the holder, or `false` to unfreeze it. */
  frozen: boolean;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol version 2, the namespace's account can also overwrite an entry whose owner is closed. */
export interface PutDataStepInput {
  type: "put_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace, of at most 128 bytes. */
  key?: string;
  /** The new value, of at most 16 KiB. */
  value?: string;
  /** The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  key_text?: string;
  /** The field `value` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  value_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the owner's admins can also delete an entry whose owner is closed. */
export interface DeleteDataStepInput {
  type: "delete_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key?: string;
  /** The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  key_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner. */
export interface TransferDataStepInput {
  type: "transfer_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key?: string;
  /** The entry's new owner. */
  to: AccountId;
  /** The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  key_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Permanently records a document's hash, to prove that the actor knew the document at the time of the block. */
export interface AnchorDocumentStepInput {
  type: "anchor_document";
  /** The document's 32-byte hash. The application chooses the hash function. */
  digest: Digest;
  /** The document's length in bytes. */
  size: number;
  /** Arbitrary data of at most 1 KiB, such as the document's name, type or hash function. */
  metadata?: string;
  /** The field `metadata` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  metadata_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless an account holds at least the given amount of an asset. */
export interface RequireBalanceStepInput {
  type: "require_balance";
  /** The account whose balance is checked. */
  account: AccountId;
  /** The asset whose balance is checked. */
  asset: AssetId;
  /** The minimum balance, in the asset's smallest unit. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  at_least: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless a data entry has the expected value, or is absent as expected. */
export interface RequireDataStepInput {
  type: "require_data";
  /** The account whose namespace contains the entry. */
  namespace: AccountId;
  /** The entry's key within the namespace. */
  key?: string;
  /** The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist. */
  digest?: Digest | null;
  /** The field `key` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  key_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless its block is below the given height. */
export interface RequireHeightBelowStepInput {
  type: "require_height_below";
  /** The lowest height at which the transaction fails. */
  height: Height;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless a private record is current, which means not replaced, erased or expired. */
export interface RequirePrivateStepInput {
  type: "require_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction unless the time of its block is earlier than the given time. */
export interface RequireTimeBeforeStepInput {
  type: "require_time_before";
  /** The earliest block time at which the transaction fails, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Fails the transaction if the time of its block is earlier than the given time. */
export interface RequireTimeFromStepInput {
  type: "require_time_from";
  /** The earliest block time at which the transaction succeeds, in Unix milliseconds. */
  time_ms: TimestampMs;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block. */
export interface ChangeSeatStepInput {
  type: "change_seat";
  /** The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in `card`. */
  leaves?: PublicKey | null;
  /** The validator descriptor of the validator to add, or with the new keys, if any. */
  card?: Card | null;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** A recent signature on the change by the new consensus key. It is required if `card` is given, and must be absent otherwise. */
  presence?: Presence | null;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface SetParametersStepInput {
  type: "set_parameters";
  /** The complete set of new chain parameters. */
  parameters: Parameters;
  /** The protocol version, which must not be lower than the current one. */
  rules: number;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface NameAdminStepInput {
  type: "name_admin";
  /** The account to appoint, which must not belong to an organisation. It is created if it does not exist, and unfrozen if it is frozen. */
  account: AccountId;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export interface SetContractsStepInput {
  type: "set_contracts";
  /** The new contract mode and EVM chain id. */
  settings: ContractSettings;
  /** The validators' approvals, in ascending order of validator index. */
  approvals: Array<Approval>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for `eth_sendRawTransaction`. */
export interface EthereumStepInput {
  type: "ethereum";
  /** The gas limit, which must equal that of the Ethereum transaction. */
  gas: number;
  /** The Ethereum transaction, of type 0, 1 or 2. */
  raw: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory. */
export interface CallContractStepInput {
  type: "call_contract";
  /** The address to call. */
  address: Address;
  /** The amount of the native asset to send with the call. One unit is one wei. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  value?: string;
  /** The gas limit, including the base cost of 21,000. */
  gas?: number;
  /** The call data, which is usually a function selector and ABI-encoded arguments. */
  input?: string;
  /** The payee of an ERC-20 transfer in `input`, as it was written. If its address has no checksum, its account must exist. */
  payee?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that address. Any actor can link an account, but only its issuer can link an asset. */
export interface LinkAddressStepInput {
  type: "link_address";
  /** Whether `id` names an account or an asset. */
  kind: LinkKind;
  /** The id of the account or asset, in hexadecimal. */
  id: Digest;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can send the signed descriptor. */
export interface SetVaultsStepInput {
  type: "set_vaults";
  /** The organisation's new vault descriptor. */
  descriptor: VaultDescriptor;
  /** The signature of the organisation's identity key on the descriptor. */
  signature: Signature;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Creates a collection of private records, or replaces its terms. Any actor can send the signed terms. */
export interface SetCollectionStepInput {
  type: "set_collection";
  /** The collection's id, which is the hash of its version 1 terms. */
  collection: CollectionId;
  /** The next version of the terms. */
  terms: CollectionTerms;
  /** The signatures of all new members and more than half of the previous ones, in ascending order of organisation. */
  signatures: Array<TermsSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only the actor that the storage receipts name can use it. */
export interface PutPrivateStepInput {
  type: "put_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The organisation that wrote the record. */
  writer: OrganisationId;
  /** The salted digest of the record's fields. */
  digest: Digest;
  /** The current record that this one replaces, if any. */
  replaces?: Commitment | null;
  /** The latest block time at which the storage receipts can be used, in Unix milliseconds. */
  until_ms: TimestampMs;
  /** The members' storage receipts, in ascending order of organisation. */
  receipts: Array<VaultSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this step for `private_erase`, and any actor can send it. */
export interface ErasePrivateStepInput {
  type: "erase_private";
  /** The record's collection. */
  collection: CollectionId;
  /** The record's commitment. */
  commitment: Commitment;
  /** The signatures of the members' vaults, in ascending order of organisation. */
  signatures: Array<VaultSignature>;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version 4. */
export interface AdmitWalletStepInput {
  type: "admit_wallet";
  /** The wallet's Ethereum address. */
  wallet: Address;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol version 4. */
export interface ConsentStepInput {
  type: "consent";
  /** The organisation to which the account belongs. */
  organisation: OrganisationId;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Moves an account to another organisation or to none. The account and each admin who agrees need this same step in one transaction. It needs protocol version 4. */
export interface MoveAccountStepInput {
  type: "move_account";
  /** The account that moves. */
  account: AccountId;
  /** The new organisation, or `null` for none. */
  organisation?: OrganisationId | null;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Removes an account that has not consented from its organisation. It needs protocol version 4. */
export interface DismissAccountStepInput {
  type: "dismiss_account";
  /** The account to remove. */
  account: AccountId;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later. It needs protocol version 4. */
export interface ControlAssetStepInput {
  type: "control_asset";
  /** The asset's id. */
  asset: AssetId;
  /** The powers that the issuer keeps, which include `mint` and `freeze` only if they are listed. */
  powers: Array<Power>;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Adds an account to the approved holders of a controlled asset, or removes it. It needs protocol version 4. */
export interface ApproveHolderStepInput {
  type: "approve_holder";
  /** The asset's id. */
  asset: AssetId;
  /** The holder's account. */
  holder: AccountId;
  /** Whether the account may receive the asset. */
  approved: boolean;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Pauses a controlled asset, or ends its pause. It needs protocol version 4. */
export interface PauseAssetStepInput {
  type: "pause_asset";
  /** The asset's id. */
  asset: AssetId;
  /** Whether only forced transfers can happen. */
  paused: boolean;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Moves a holder's balance of a controlled asset without its signature. It needs protocol version 4. */
export interface ForceTransferStepInput {
  type: "force_transfer";
  /** The asset's id. */
  asset: AssetId;
  /** The account that loses the amount. */
  holder: AccountId;
  /** The account that receives the amount. A native account must be linked. */
  to: AccountId;
  /** The amount to move. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The public reason, such as the number of a court order. It must not be empty. */
  reason: string;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Takes an amount of a controlled asset out of a hold. It needs protocol version 4. */
export interface ForceTransferFromHoldStepInput {
  type: "force_transfer_from_hold";
  /** The asset's id. */
  asset: AssetId;
  /** The hold's id. */
  hold: Word;
  /** The account that receives the amount. A native account must be linked. */
  to: AccountId;
  /** The amount to move. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The public reason, such as the number of a court order. It must not be empty. */
  reason: string;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too. It needs protocol version 4. */
export interface SetDelegateStepInput {
  type: "set_delegate";
  /** The asset's id. */
  asset: AssetId;
  /** The delegate's account, which can be a contract. A native account must be linked. */
  delegate: AccountId;
  /** The granted powers. An empty list removes the delegate. */
  powers: Array<Power>;
  /** The total that the delegate may mint from now on. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  mint_limit?: string;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Gives up powers over a controlled asset for ever. It needs protocol version 4. */
export interface RenouncePowersStepInput {
  type: "renounce_powers";
  /** The asset's id. */
  asset: AssetId;
  /** The powers to give up. */
  powers: Array<Power>;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol version 4. */
export interface OfferOfficeStepInput {
  type: "offer_office";
  /** The asset's id. */
  asset: AssetId;
  /** The successor's account, or `null` to withdraw the offer. */
  to?: AccountId | null;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It needs protocol version 4. */
export interface AcceptOfficeStepInput {
  type: "accept_office";
  /** The asset's id. */
  asset: AssetId;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step. It needs protocol version 4. */
export interface ApproveEscrowStepInput {
  type: "approve_escrow";
  /** The asset's id. */
  asset: AssetId;
  /** The amount that the following holds may take. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs protocol version 4. */
export interface CreateHoldStepInput {
  type: "create_hold";
  /** The id of the native asset or of a linked asset. */
  asset: AssetId;
  /** The amount to hold. A plain whole number counts smallest units. The method `prepare_tx` also accepts `5.25 EUR` and `525 units`. */
  amount: string;
  /** The account that a claim or the arbiter's release pays. A native account must be linked. */
  beneficiary: AccountId;
  /** The block time from which the hold can only be refunded, in Unix milliseconds. It is rounded down to a second. */
  deadline_ms: TimestampMs;
  /** The SHA-256 digest of the 32 bytes that claim the hold. */
  digest?: Word | null;
  /** The account that may decide the hold for either party. */
  arbiter?: AccountId | null;
  /** Any value that tells the actor's holds with equal terms apart. The default is zero. */
  salt?: Word | null;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs protocol version 4. */
export interface ClaimHoldStepInput {
  type: "claim_hold";
  /** The hold's id. */
  hold: Word;
  /** The 32 bytes that hash to the hold's digest. */
  preimage: Word;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4. */
export interface ReleaseHoldStepInput {
  type: "release_hold";
  /** The hold's id. */
  hold: Word;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol version 4. */
export interface RefundHoldStepInput {
  type: "refund_hold";
  /** The hold's id. */
  hold: Word;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Pays a decided hold. Any account can do that. It needs protocol version 4. */
export interface PayHoldStepInput {
  type: "pay_hold";
  /** The hold's id. */
  hold: Word;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4. */
export interface ForgetHoldStepInput {
  type: "forget_hold";
  /** The hold's id. */
  hold: Word;
  /** The gas limit of the `call_contract` step that this becomes. By default, it is estimated. */
  gas?: number;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each byte. It needs protocol version 4. */
export interface CallServiceStepInput {
  type: "call_service";
  /** The operation in the service's own format. */
  operation?: string;
  /** The gas limit of the `call_contract` step that this becomes. */
  gas?: number;
  /** The field `operation` as UTF-8 text instead of hexadecimal. Give only one of the two. */
  operation_text?: string;
  /** The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the transaction's sender. */
  actor?: AccountId | null;
}

/** The parameters and the result of each method. */
export interface Methods {
  /** Returns an account's balances, nonce, keys, roles and quota. */
  account: { params: { address: AddressLike; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: AccountViewAnswer };
  /** Returns the display name that an account's organisation has given it. An account without one is not found. */
  account_name: { params: { address: AddressLike; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: AccountNameViewAnswer };
  /** Verifies signatures and attaches them to a transaction body. Nothing is submitted. */
  assemble_tx: { params: { body: string; signatures: Array<KeySignature> }; result: AssembledView };
  /** Returns an asset's issuer, symbol, rules and supply. */
  asset: { params: { id: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: AssetViewAnswer };
  /** Returns the powers over a controlled asset, and who holds them. An asset without controls is not found. */
  asset_controls: { params: { id: string; holder?: AddressLike; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: AssetControlsViewAnswer };
  /** Returns this validator's signed statement of its latest committed block. Query several validators to detect a node that serves outdated state. */
  attest: { params: { challenge: string }; result: SignedAttestation };
  /** Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The responses of a quorum cover every block that was committed before the request. */
  attest_settled: { params: { challenge: string }; result: SignedAttestation };
  /** Returns the services that this node's program can run. `registry_settings` names the one that the chain runs. */
  available_services: { params: Record<string, never>; result: AvailableServicesView };
  /** Returns an account's balance at regular times in a period. The node must have `history` turned on. */
  balance_history: { params: { address: AddressLike; asset?: string; from?: string; to?: string; points?: number }; result: BalancePointSeries };
  /** Returns the block at a height, with its transactions. */
  block: { params: { height: number | "latest" }; result: BlockViewAnswer };
  /** Returns the last block at or before a time. Pass its height to a state query to read the state at that time. */
  block_at: { params: { time: string }; result: BlockAtView };
  /** Returns the block with a given hash, with its transactions. */
  block_by_hash: { params: { hash: string }; result: BlockViewAnswer };
  /** Returns the receipts of all transactions in a block. */
  block_results: { params: { height: number | "latest" }; result: ResultsViewAnswer };
  /** Searches for blocks that contain a transaction matching a query, newest first. */
  block_search: { params: { query?: string; page?: number; per_page?: number; before?: string }; result: FoundBlocks };
  /** Returns the headers of up to 100 consecutive blocks, newest first. */
  blockchain: { params: { min_height?: number; max_height?: number }; result: FoundBlocks };
  /** Submits evidence that a validator signed two conflicting consensus messages. */
  broadcast_evidence: { params: { evidence: string }; result: EvidenceView };
  /** Checks a transaction against the current state, including its signatures, without submitting it. */
  check_tx: { params: { tx: string }; result: CheckedView };
  /** Returns the current terms of a collection of private records, their signatures, and the number of records. */
  collection: { params: { collection: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: CollectionViewAnswer };
  /** Returns the public facts about a private record, such as its writer and whether it is current. */
  collection_record: { params: { collection: string; commitment: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: RecordViewAnswer };
  /** Lists the public facts about a collection's records, newest first. A proof shows that none is left out. */
  collection_records: { params: { collection: string; from?: string; limit?: number; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: RecordsViewAnswer };
  /** Returns a block's header and execution result, with the commit certificate that proves them. */
  commit: { params: { height: number | "latest" }; result: CommitView };
  /** Returns the chain parameters. */
  consensus_params: { params: { height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: ParametersAnswer };
  /** Returns the current consensus view, the voting validators and the blocks that are being voted on. */
  consensus_state: { params: Record<string, never>; result: ConsensusView };
  /** Returns the code of a contract or linked asset. The code is empty if the address is neither. */
  contract_code: { params: { address: string; height?: number | "latest"; min_height?: number; max_age_ms?: number; version_4?: boolean }; result: ContractCodeViewAnswer };
  /** Runs a contract call without changing the state, and returns its output. The result has no proof. */
  contract_read: { params: { address?: string | null; input: string; from?: string | null; value?: string; gas?: number | null; height?: number | "latest"; min_height?: number | null }; result: ContractReadView };
  /** Returns the contract mode and the EVM chain id. */
  contract_settings: { params: { height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: ContractSettingsViewAnswer };
  /** Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one proof. */
  contract_storage: { params: { address: string; slots: Array<string>; height?: number | "latest"; min_height?: number | null; max_age_ms?: number | null; version_4?: boolean }; result: ContractStorageViewAnswer };
  /** Returns a data entry, which is a value stored under a key in an account's namespace. */
  data: { params: { namespace: AddressLike; key: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: DataViewAnswer };
  /** Returns up to 32 data entries of one namespace, read at the same height and covered by one proof. */
  data_many: { params: { namespace: AddressLike; keys: Array<string>; height?: number | "latest"; min_height?: number | null; max_age_ms?: number | null }; result: DataManyViewAnswer };
  /** Decodes a signed transaction or a transaction body into JSON, and describes it in sentences. */
  decode_tx: { params: { tx: string }; result: EncodedTxView };
  /** Returns the record of a document hash that an account has anchored on the chain, including its time. */
  document: { params: { account: AddressLike; digest: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: DocumentViewAnswer };
  /** Lists the epochs, newest first, each with its validators and the validator set change that started it. */
  epochs: { params: { before?: number; per_page?: number }; result: EpochsView };
  /** Returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked or a contract. */
  ethereum_address: { params: { address: AddressLike; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: EthereumAddressViewAnswer };
  /** Returns the type, size and digest of a file, directory or symbolic link in a shared folder. */
  file: { params: { folder: AddressLike; path?: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: FileViewAnswer };
  /** Returns the chain's genesis document. */
  genesis: { params: Record<string, never>; result: GenesisDocument };
  /** Returns a block's header and execution result. */
  header: { params: { height: number | "latest" }; result: HeaderViewAnswer };
  /** Reports whether the node is healthy and blocks can be committed, and gives the cause if not. */
  health: { params: Record<string, never>; result: Health };
  /** Returns a hold's terms and state. */
  hold: { params: { id: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: HoldViewAnswer };
  /** Returns up to 50 holds that are not empty, and that an account has funded or that may still pay it. */
  holds: { params: { address: AddressLike; offset?: number; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: HoldsViewAnswer };
  /** Returns the last block of each epoch with the next validator set, so that a light client can verify validator set changes. */
  light: { params: { from: number }; result: LightView };
  /** Lists the round trip, queue and throughput of the connection to each peer. */
  links: { params: Record<string, never>; result: LinksView };
  /** Lists all accounts, or those of one organisation, by address. */
  list_accounts: { params: { organisation?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: AccountRowPage };
  /** Lists the assets by id. */
  list_assets: { params: { symbol?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: AssetViewPage };
  /** Lists the blocks of a period. */
  list_blocks: { params: { from?: string; to?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: BlockRowPage };
  /** Lists the collections of private records by id, with their public terms. */
  list_collections: { params: { member?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: CollectionRowPage };
  /** Lists the data entries in an account's namespace by key, without their values. */
  list_data: { params: { namespace: AddressLike; prefix?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: DataRowPage };
  /** Lists the accounts that hold an asset, by address. */
  list_holders: { params: { id: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: HolderRowPage };
  /** Lists the organisations by id. */
  list_organisations: { params: { order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: OrganisationViewPage };
  /** Lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing is checked. */
  list_publishers: { params: { code_hash: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: PublisherRowPage };
  /** Lists committed transactions with their amounts and memos, by period, account, asset, memo, reference, document, contract, collection, action or hold. */
  list_transactions: { params: { account?: AddressLike; sender?: AddressLike; receiver?: AddressLike; asset?: string; memo?: string; reference?: string; digest?: string; contract?: string; topic?: string; token_holder?: string; collection?: string; commitment?: string; action?: "forced_transfer" | "token_minted" | "token_burned" | "hold_created" | "hold_claimed" | "hold_released" | "hold_refunded" | "hold_paid" | "account_left" | null; hold?: string; from?: string; to?: string; order?: "asc" | "desc" | null; cursor?: string; limit?: number }; result: TransactionRowPage };
  /** Returns an account's organisation, and whether the account has consented to it. */
  membership: { params: { address: AddressLike; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: MembershipViewAnswer };
  /** Lists the peers that the node is connected to. */
  net_info: { params: Record<string, never>; result: NetInfoView };
  /** Returns the number of transactions in the node's mempool. */
  num_unconfirmed_txs: { params: Record<string, never>; result: NumUnconfirmedView };
  /** Returns an organisation's name, status and state usage. */
  organisation: { params: { id: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: OrganisationViewAnswer };
  /** Counts the transactions that an organisation's accounts sent in each interval of a period. The node must have `history` turned on. */
  organisation_activity: { params: { id: string; from?: string; to?: string; points?: number }; result: ActivityPointSeries };
  /** Reports the status of the payment that an account made with an idempotency key. Only a successful transaction counts as committed, because a failed one leaves the key unused. A cancelled key gives the error `bad_parameters`. */
  payment_status: { params: { address: AddressLike; idempotency_key: string; min_height?: number }; result: TxStatusView };
  /** Returns the nonce for an account's next transaction, counting those in this node's mempool, and the nonces that hold up its pending transactions. */
  pending_nonce: { params: { address: AddressLike }; result: PendingNonceView };
  /** Returns the next committed transactions or blocks that match a query, oldest first. If there are none yet, it waits for them (long polling). */
  poll_events: { params: { query?: string; since?: string; wait_ms?: number }; result: EventsView };
  /** Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted. */
  prepare_tx: { params: { account: AddressLike; instructions: Array<StepInput>; nonce?: number | null; valid_until?: number | null; sponsor?: AddressLike; idempotency_key?: string | null; allow_unchecked_payees?: boolean; allow_weaker_keys?: boolean }; result: EncodedTxView };
  /** Returns the governance proposals that have a valid approval on the chain's board, with their effect and approvers. */
  proposals: { params: Record<string, never>; result: ProposalsView };
  /** Returns any raw state entry by its encoded key, with the value `null` if the entry does not exist. */
  query_state: { params: { key: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: EntryViewAnswer };
  /** Returns each validator's key age and proactive recovery status, and the resulting window of vulnerability. */
  recovery: { params: Record<string, never>; result: RecoveryView };
  /** Returns the settings that protocol version 4 adds. */
  registry_settings: { params: { height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: RegistrySettingsViewAnswer };
  /** Returns the protocol version of the next block, and the time at which the last governance proposal took effect. */
  rules: { params: { height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: RulesViewAnswer };
  /** Looks up a current validator by its identity key, and returns its index, keys, address and joining time. */
  seat: { params: { identity: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: SeatViewAnswer };
  /** Returns the committed transaction that an account sent with a given nonce. Unlike `tx`, this method still finds a transaction whose id changed because a surplus signature was removed. */
  sent_tx: { params: { address: AddressLike; nonce: number }; result: TransactionAnswerAnswer };
  /** Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of a quorum. */
  service_query: { params: { query: string; height?: number | "latest"; min_height?: number | null; challenge?: string | null }; result: ServiceQueryView };
  /** Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell that a transaction that the node has never seen can never be committed. */
  signed_tx_status: { params: { tx: string; wait_ms?: number }; result: TxStatusView };
  /** Finds an account's payments that a new one would probably repeat: those with the same reference in another letter case or Unicode form, and a pending one with equal steps. */
  similar_payments: { params: { address: AddressLike; references?: Array<string>; fingerprint?: string | null }; result: SimilarPaymentsView };
  /** Simulates a transaction on the current state and returns its receipt, without checking its signatures or nonce. */
  simulate_tx: { params: { tx: string }; result: SimulatedView };
  /** Returns an account's opening balance, movements and closing balance for one asset and period. The node must have `history` turned on. */
  statement: { params: { address: AddressLike; asset?: string; from?: string; to?: string; cursor?: string; limit?: number; allow_other_payments?: boolean }; result: StatementAnswer };
  /** Returns the node's identity, latest block and consensus status. */
  status: { params: Record<string, never>; result: Status };
  /** Returns the range of blocks and the state snapshots that the node stores, and its sync progress. */
  sync: { params: Record<string, never>; result: SyncView };
  /** Executes a committed transaction again and returns its internal calls. The result has no proof. */
  trace_tx: { params: { id: string }; result: TraceView };
  /** Returns a committed transaction and its receipt. */
  tx: { params: { id: string }; result: TransactionAnswerAnswer };
  /** Searches for committed transactions that match a query, newest first. */
  tx_search: { params: { query?: string; page?: number; per_page?: number; before?: string }; result: FoundTransactions };
  /** Reports whether a transaction is committed, is pending, can never be committed, or is unknown to this node. */
  tx_status: { params: { id: string }; result: TxStatusView };
  /** Lists the transactions in the node's mempool, oldest first. */
  unconfirmed_txs: { params: { page?: number; per_page?: number }; result: UnconfirmedView };
  /** Returns a page of the validator set that signs the next block. */
  validators: { params: { page?: number; per_page?: number; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: ValidatorsViewAnswer };
  /** Returns the keys and addresses of an organisation's vaults, with the signature of its identity key. */
  vaults: { params: { organisation: string; height?: number | "latest"; min_height?: number; max_age_ms?: number }; result: VaultsViewAnswer };
}

/** The type of the items of each method that has pages. */
export interface Lists {
  list_accounts: AccountRow;
  list_assets: AssetView;
  list_blocks: BlockRow;
  list_collections: CollectionRow;
  list_data: DataRow;
  list_holders: HolderRow;
  list_organisations: OrganisationView;
  list_publishers: PublisherRow;
  list_transactions: TransactionRow;
  statement: Line;
}
