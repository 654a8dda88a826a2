// Code generated from openapi.json by rpc/sdk/build.sh. DO NOT EDIT.

package api

import "encoding/json"

// Health is a node's health report, as returned by `health`.
type Health struct {
	// The overall health of the node.
	Status HealthStatus `json:"status"`

	// A description of the problem and its remedy, or `null` if the status is `ok`.
	Reason *string `json:"reason"`

	// The height of the node's latest committed block.
	Height Height `json:"height"`

	// The timestamp of the node's latest committed block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The number of validators that must vote to commit a block.
	Quorum uint64 `json:"quorum"`

	// The number of validators that are reachable and vote, including this node if it is one.
	Present uint64 `json:"present"`

	// The validators that are unreachable or do not vote.
	Absent []AbsentView `json:"absent"`

	// Further warnings and suggested next steps, written for people.
	Notes []string `json:"notes"`
}

// HealthStatus is the overall health of a node. - `ok`: The node is healthy, and all validators are voting. -
// `degraded`: Something needs attention, such as an unreachable validator, but the node has not detected a loss of
// quorum. - `no_quorum`: Too few validators are reachable and voting, so this node sees no way to commit a block. -
// `catching_up`: The node is behind the chain and is fetching blocks, or is still connecting to the validators. -
// `record_lost`: The validator's vote log is incomplete, so it follows the chain without voting until its keys are
// rotated. - `halted`: The node has stopped participating in consensus.
type HealthStatus string

// The values of HealthStatus. A newer node can send others.
const (
	HealthStatusOk HealthStatus = "ok"

	HealthStatusDegraded HealthStatus = "degraded"

	HealthStatusNoQuorum HealthStatus = "no_quorum"

	HealthStatusCatchingUp HealthStatus = "catching_up"

	HealthStatusRecordLost HealthStatus = "record_lost"

	HealthStatusHalted HealthStatus = "halted"
)

// Height is the position of a block in the chain. The genesis state has height 0, and the first block has height 1.
type Height = uint64

// TimestampMs is a time in milliseconds since 1970-01-01 00:00:00 UTC.
type TimestampMs = uint64

// AbsentView is a validator that is unreachable or does not vote.
type AbsentView struct {
	// The validator's index in the current validator set.
	Validator ValidatorIndex `json:"validator"`

	// The name of the validator.
	Name string `json:"name"`

	// The time of the last contact with the validator in Unix milliseconds, or `null` if there has been none since this
	// node started.
	LastHeardMs *TimestampMs `json:"last_heard_ms"`

	// The validator's chain id if it runs with a different genesis document, and otherwise `null`.
	ChainID *ChainID `json:"chain_id"`
}

// ValidatorIndex is the position of a validator in its epoch's validator set, starting at 0.
type ValidatorIndex = uint64

// ChainID is the id of a chain, which is the hash of its genesis document, in hexadecimal.
type ChainID = string

// Status is a node's identity, latest block and consensus status, as returned by `status`.
type Status struct {
	// The chain id, which is the hash of the genesis document.
	ChainID ChainID `json:"chain_id"`

	// The name of the node.
	Name string `json:"name"`

	// The version of the node's software.
	Version string `json:"version"`

	// The source code revision from which the node's software was built.
	Build string `json:"build"`

	// The height of the node's latest committed block.
	Height Height `json:"height"`

	// The hash of the latest committed block. At height 0, it is the chain id.
	BlockHash BlockHash `json:"block_hash"`

	// The hash of the latest committed block's execution result.
	ResultHash ResultHash `json:"result_hash"`

	// The Merkle root of the state after the latest committed block.
	StateRoot StateRoot `json:"state_root"`

	// The timestamp of the latest committed block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The epoch of the next block.
	Epoch Epoch `json:"epoch"`

	// The node's current consensus view.
	View View `json:"view"`

	// The index of the primary, which is the validator that proposes blocks in the current view.
	Primary ValidatorIndex `json:"primary"`

	// The node's own index in the validator set, or `null` if it is an observer.
	Validator *ValidatorIndex `json:"validator"`

	// Whether the node votes in consensus.
	Voting bool `json:"voting"`

	// Whether the node knows of committed blocks that it does not have yet.
	CatchingUp bool `json:"catching_up"`

	// The reason why the node has stopped participating in consensus, or `null` if it has not.
	Halted *string `json:"halted"`

	// The reason why the node's vote log is incomplete, or `null` if it is complete. A validator with an incomplete vote
	// log must not use its consensus key again.
	RecordLost *string `json:"record_lost"`

	// The number of connected peers.
	Peers uint64 `json:"peers"`

	// The number of transactions in the node's mempool.
	MempoolTransactions uint64 `json:"mempool_transactions"`
}

// BlockHash is the hash of a block's header, in hexadecimal. At height 0, it is the chain id.
type BlockHash = string

// ResultHash is the hash of a block's execution result, in hexadecimal.
type ResultHash = string

// StateRoot is the Merkle root of the entire state, in hexadecimal.
type StateRoot = string

// Epoch is the number of an epoch, which is a range of blocks with one validator set. The first epoch is 0.
type Epoch = uint64

// View is the number of a view, which is a period within an epoch during which one validator is the primary (leader).
type View = uint64

// NetInfoView is a node's peer connections, as returned by `net_info`.
type NetInfoView struct {
	// The connected peers.
	Peers []PeerView `json:"peers"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// PeerView is a connected peer.
type PeerView struct {
	// The peer's public network key.
	Network PublicKey `json:"network"`

	// The peer's index in the validator set, or `null` if it is not a validator.
	Validator *ValidatorIndex `json:"validator"`

	// The peer's latest status report, or `null` if it has not sent one yet.
	Said *PeerSaid `json:"said"`
}

// PublicKey is an Ed25519 public key, in hexadecimal.
type PublicKey = string

// PeerSaid is the status that a peer reported about itself, with the measured latency and clock offset.
type PeerSaid struct {
	// The time at which the report arrived, in Unix milliseconds.
	AtMs TimestampMs `json:"at_ms"`

	// The height of the peer's latest committed block.
	Height Height `json:"height"`

	// The version of the peer's software.
	Version string `json:"version"`

	// The round-trip time to the peer, in microseconds.
	RoundTripUs uint64 `json:"round_trip_us"`

	// The offset of the peer's clock from this node's in milliseconds, positive if the peer is ahead. The measurement
	// error is at most half the round-trip time.
	ClockAheadMs int64 `json:"clock_ahead_ms"`
}

// Trust is the party that you must trust for a response that has no proof. - `node`: The node that sent the response.
type Trust string

// The values of Trust. A newer node can send others.
const (
	TrustNode Trust = "node"
)

// LinksView is the measurements of a node's connections, as returned by `links`.
type LinksView struct {
	// The measured connections.
	Links []LinkView `json:"links"`

	// How many more validators or relays may fail before the chain stops, given which validators reach each other. It is
	// `null` if this node sees no mutually connected quorum.
	ToleratedFailures *uint64 `json:"tolerated_failures"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// LinkView is the measurements of the connection to one peer.
type LinkView struct {
	// The peer's public network key.
	Network PublicKey `json:"network"`

	// The peer's index in the validator set, or `null` if it is not a validator.
	Validator *ValidatorIndex `json:"validator"`

	// The smoothed round trip in microseconds, including the time in queues.
	RoundTripUs uint64 `json:"round_trip_us"`

	// The shortest round trip of the last ten to twenty seconds, in microseconds.
	BaseRoundTripUs uint64 `json:"base_round_trip_us"`

	// The time that bytes wait in queues on their way to the peer, in microseconds.
	QueueUs uint64 `json:"queue_us"`

	// The bytes that are on their way to the peer, or wait to be sent.
	OutstandingBytes uint64 `json:"outstanding_bytes"`

	// The bytes sent to the peer per second.
	SentBytesPerSecond uint64 `json:"sent_bytes_per_second"`

	// The bytes received from the peer per second.
	ReceivedBytesPerSecond uint64 `json:"received_bytes_per_second"`

	// Whether transactions or blocks for the peer have recently had to wait because the link was at capacity.
	Saturated bool `json:"saturated"`

	// Whether the peer has stopped acknowledging data, although the connection is still open.
	Stalled bool `json:"stalled"`

	// The network key of the peer that relays the connection, or `null` if the connection is direct.
	Relay *PublicKey `json:"relay"`
}

// SyncView is a node's stored blocks, state snapshots and sync progress, as returned by `sync`.
type SyncView struct {
	// The height of the oldest stored block. It is 1 on an archive node.
	FirstBlock Height `json:"first_block"`

	// The height of the node's latest committed block.
	Height Height `json:"height"`

	// The highest committed height known to the node, including its peers' heights.
	Highest Height `json:"highest"`

	// The number of blocks per second that the node has committed over the last five seconds.
	BlocksPerS uint64 `json:"blocks_per_s"`

	// The estimated number of seconds until block sync finishes, or `null` if the node is not catching up or has no
	// estimate.
	SecondsLeft *uint64 `json:"seconds_left"`

	// The stored state snapshots, oldest first.
	Bases []BaseView `json:"bases"`

	// The progress of the state snapshot that is being created, downloaded or verified, or `null` if there is none.
	Work *WorkView `json:"work"`

	// The reason why a state snapshot that is due can be neither created nor downloaded, or `null` if nothing is blocked.
	Waits *string `json:"waits"`

	// A report on the blocks below `first_block` that the node lacks although its retention settings cover them, or `null`
	// if it lacks none. It gives the progress of fetching them, or the reason why that is impossible.
	MissingBlocks *string `json:"missing_blocks"`

	// The peers that failed during the last snapshot download since the node started, as a map from network key to cause.
	Blamed map[string]string `json:"blamed"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// BaseView is a state snapshot that the node stores.
type BaseView struct {
	// The height of the block whose resulting state the snapshot contains.
	Height Height `json:"height"`

	// The total size of the snapshot's entries, in bytes.
	Bytes uint64 `json:"bytes"`

	// Whether the snapshot is damaged and awaits repair.
	Damaged bool `json:"damaged"`
}

// WorkView is the progress of creating, downloading or verifying a state snapshot.
type WorkView struct {
	// The operation on the snapshot, which is `making` (creating), `fetching` (downloading) or `checking` (verifying).
	Task string `json:"task"`

	// The height of the snapshot.
	Height Height `json:"height"`

	// The number of bytes processed so far.
	DoneBytes uint64 `json:"done_bytes"`

	// The total number of bytes to process.
	TotalBytes uint64 `json:"total_bytes"`

	// The average rate so far, in bytes per second.
	BytesPerS uint64 `json:"bytes_per_s"`

	// The estimated number of seconds left, or `null` until the first bytes have been processed.
	SecondsLeft *uint64 `json:"seconds_left"`
}

// RecoveryView is the proactive recovery status of all validators, as returned by `recovery`.
type RecoveryView struct {
	// The current time by the node's clock, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The window of vulnerability in milliseconds, which is twice the age of the oldest validator keys. The chain is safe
	// if at most `faulty` validators are compromised within any period of this length.
	WindowMs uint64 `json:"window_ms"`

	// The upper bound of `window_ms` if all validators use this node's recovery period, or `null` if this node has no
	// supervisor.
	BoundMs *uint64 `json:"bound_ms"`

	// The number of Byzantine validators that the chain tolerates (f).
	Faulty uint64 `json:"faulty"`

	// The status of each validator, ordered by index.
	Seats []SeatRecovery `json:"seats"`

	// The identity key of the validator that this node's supervisor manages, or `null` without a supervisor.
	Own *PublicKey `json:"own"`

	// The progress of this node's ledger verification, or `null` if the node was not started for a proactive recovery.
	Check *Check `json:"check"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// SeatRecovery is the key age and proactive recovery status of one validator.
type SeatRecovery struct {
	// The validator's index in the current validator set.
	Validator ValidatorIndex `json:"validator"`

	// The name of the validator.
	Name string `json:"name"`

	// The validator's public identity key.
	Identity PublicKey `json:"identity"`

	// The validator's public network key.
	Network PublicKey `json:"network"`

	// The address at which the validator accepts peer connections, or `null` if the address in the genesis document
	// applies.
	Address *string `json:"address"`

	// Whether the validator is reachable and votes.
	Present bool `json:"present"`

	// The time at which the validator's current keys took effect, in Unix milliseconds.
	KeysMadeMs TimestampMs `json:"keys_made_ms"`

	// The validator's latest report on its proactive recovery, or `null` if it has no supervisor or has not reported.
	Supervised *Supervised `json:"supervised"`
}

// Supervised is the schedule and status of a validator's supervisor (`quorate supervise`), which performs proactive
// recovery.
type Supervised struct {
	// The interval between proactive recoveries, in milliseconds.
	EveryMs uint64 `json:"every_ms"`

	// The time at which the next recovery is due, in Unix milliseconds.
	DueMs TimestampMs `json:"due_ms"`

	// The current stage of the recovery in progress, or `null` if none is in progress.
	Stage *string `json:"stage"`

	// The reason why the supervisor's setup gives no protection against an intruder, or `null` if it does protect.
	Unprotected *string `json:"unprotected"`

	// The last completed recovery, or `null` if there has been none.
	Last *Recovered `json:"last"`
}

// Recovered is a completed proactive recovery, with the duration of each stage.
type Recovered struct {
	// The time at which the recovery ended, in Unix milliseconds. A recovery ends when a commit certificate contains a
	// signature by the new key.
	EndedMs TimestampMs `json:"ended_ms"`

	// The time taken to stop all of the node's processes, in milliseconds.
	ShutDownMs uint64 `json:"shut_down_ms"`

	// The time taken to restart the node from clean copies until it responded, in milliseconds.
	RestartMs uint64 `json:"restart_ms"`

	// The time taken to verify the ledger or to set a damaged one aside, in milliseconds.
	CheckMs uint64 `json:"check_ms"`

	// The time taken to catch up with the chain, in milliseconds.
	FetchMs uint64 `json:"fetch_ms"`

	// The time taken to rotate the validator's keys, in milliseconds.
	NewKeysMs uint64 `json:"new_keys_ms"`

	// Descriptions of the problems that the recovery found, and of the repairs.
	Mended []string `json:"mended"`
}

// Check is the progress of verifying a node's ledger against the genesis document and the commit certificates.
type Check struct {
	// The progress of the verification, in percent.
	Percent uint64 `json:"percent"`

	// Whether the ledger is intact, or `null` while the verification is running.
	Whole *bool `json:"whole"`

	// Descriptions of the problems that the node repairs automatically.
	Mended []string `json:"mended"`
}

// ConsensusView is a node's consensus state, as returned by `consensus_state`.
type ConsensusView struct {
	// The height of the next block to be committed.
	Height Height `json:"height"`

	// The epoch of the next block.
	Epoch Epoch `json:"epoch"`

	// The node's current consensus view.
	View View `json:"view"`

	// The index of the primary, which is the validator that proposes blocks in the current view.
	Primary ValidatorIndex `json:"primary"`

	// Whether the node votes in consensus.
	Voting bool `json:"voting"`

	// The number of validators that must vote to commit a block.
	Quorum uint64 `json:"quorum"`

	// The indexes of the validators that are reachable and vote, including this node if it is one.
	Present []ValidatorIndex `json:"present"`

	// The proposed blocks that are not yet committed, lowest height first.
	InFlight []InFlightView `json:"in_flight"`

	// The last 50 views that the node has entered since it started, newest first.
	Views []EnteredView `json:"views"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// InFlightView is a proposed block that is not yet committed, with the votes that the node has received for it.
type InFlightView struct {
	// The height of the proposed block.
	Height Height `json:"height"`

	// The hash of the proposed block that the node accepted at this height.
	Block BlockHash `json:"block"`

	// The indexes of the validators whose Prepare votes for the block the node has received.
	Prepared []ValidatorIndex `json:"prepared"`

	// The indexes of the validators whose Commit votes for the block the node has received.
	Committed []ValidatorIndex `json:"committed"`
}

// EnteredView is a consensus view and the time at which the node entered it.
type EnteredView struct {
	// The time at which the node entered the view, in Unix milliseconds by the node's clock.
	SinceMs TimestampMs `json:"since_ms"`

	// The epoch to which the view belongs.
	Epoch Epoch `json:"epoch"`

	// The number of the view.
	View View `json:"view"`

	// The index of the primary, which is the validator that proposes blocks in the view.
	Primary ValidatorIndex `json:"primary"`
}

// ParametersAnswer is the response to a state query.
type ParametersAnswer struct {
	// Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account,
	// and any member can register other members. If false, only admins can create accounts.
	Open bool `json:"open"`

	// Maximum number of transactions in a block.
	BlockTransactionsMax uint64 `json:"block_transactions_max"`

	// Maximum total size of a block's transactions, in bytes.
	BlockBytesMax uint64 `json:"block_bytes_max"`

	// Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock.
	MaxAheadMs uint64 `json:"max_ahead_ms"`

	// Initial time in milliseconds that validators wait for progress before they request a view change. The timeout
	// doubles when views keep failing.
	TimeoutBaseMs uint64 `json:"timeout_base_ms"`

	// Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover the
	// slowest recovery of a validator.
	TimeoutMaxMs uint64 `json:"timeout_max_ms"`

	// Interval in milliseconds at which a validator resends unanswered consensus requests.
	StatusMs uint64 `json:"status_ms"`

	// Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks.
	MaxIdleMs uint64 `json:"max_idle_ms"`

	// Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still
	// uncommitted.
	BatchWaitMs uint64 `json:"batch_wait_ms"`

	// Maximum number of blocks above the last committed block that can be in progress at once.
	Window uint64 `json:"window"`

	// Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU
	// core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes.
	BlockWorkMax uint64 `json:"block_work_max"`

	// Maximum number of work units that an account can spend in a burst.
	AccountWorkMax uint64 `json:"account_work_max"`

	// Rate at which an account's work quota refills, in work units per second of block time.
	AccountWorkPerSecond uint64 `json:"account_work_per_second"`

	// Maximum size of the state entries that are charged to one account, in bytes.
	AccountStateBytesMax uint64 `json:"account_state_bytes_max"`

	// Maximum number of work units that all accounts of an organisation together can spend in a burst.
	OrganisationWorkMax uint64 `json:"organisation_work_max"`

	// Rate at which an organisation's work quota refills, in work units per second of block time.
	OrganisationWorkPerSecond uint64 `json:"organisation_work_per_second"`

	// Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes.
	OrganisationStateBytesMax uint64 `json:"organisation_state_bytes_max"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// Proof is a proof of an answer, which anyone who knows the validator set of the block's epoch can verify.
type Proof struct {
	// The block's header and execution result, with the commit certificate that proves them.
	Block CertifiedHeader `json:"block"`

	// The data that is proven against the block's Merkle roots.
	Content Content `json:"content"`
}

// CertifiedHeader is a block header and its execution result, with the commit certificate that proves both. The
// certificate is either for the block itself, or for a descendant that is linked to it by a path of headers.
type CertifiedHeader struct {
	// The header of the block that is proven.
	Header Header `json:"header"`

	// The execution result of the block that is proven.
	Result BlockResult `json:"result"`

	// The following headers in ascending order, up to and including the certified one. The list is empty if the block has
	// its own certificate.
	Path []Header `json:"path"`

	// The commit certificate of the last header in `path`, or of `header` if `path` is empty.
	Commit CommitCertificate `json:"commit"`
}

// Header is a block header. The hash of the header is the block's hash.
type Header struct {
	// The protocol version under which the block is validated and executed.
	Version uint64 `json:"version"`

	// The block's position in the chain, starting at 1.
	Height Height `json:"height"`

	// The epoch whose validator set certifies the block.
	Epoch Epoch `json:"epoch"`

	// The hash of the previous block, or the chain id if this is the first block.
	Parent BlockHash `json:"parent"`

	// The time at which the block was first proposed, in Unix milliseconds. It is later than the previous block's time.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The Merkle root of the ids of the block's transactions.
	TransactionsRoot MerkleRoot `json:"transactions_root"`

	// The number of transactions in the block.
	TransactionCount uint64 `json:"transaction_count"`

	// The hash of the previous block's execution result.
	ParentResult ResultHash `json:"parent_result"`

	// The index of the validator that first proposed the block.
	Proposer ValidatorIndex `json:"proposer"`
}

// MerkleRoot is the root of the Merkle tree of a block's transactions or receipts, or a node of that tree, in
// hexadecimal.
type MerkleRoot = string

// BlockResult is the execution result of a block. Every Commit vote for the block and the next block's header contain
// its hash.
type BlockResult struct {
	// The Merkle root of the state after the block.
	StateRoot StateRoot `json:"state_root"`

	// The Merkle root of the hashes of the block's receipts.
	ReceiptsRoot MerkleRoot `json:"receipts_root"`

	// The hash of the validator set that certifies the next block.
	NextSetHash ValidatorSetHash `json:"next_set_hash"`
}

// ValidatorSetHash is the hash of a validator set, in hexadecimal.
type ValidatorSetHash = string

// CommitCertificate is a commit certificate, which is a quorum of Commit votes for the same epoch, view, block and
// execution result. It proves that the block and the state after it are final.
type CommitCertificate struct {
	// The epoch in which the votes were cast.
	Epoch Epoch `json:"epoch"`

	// The view in which the votes were cast.
	View View `json:"view"`

	// The height of the certified block.
	Height Height `json:"height"`

	// The hash of the certified block.
	BlockHash BlockHash `json:"block_hash"`

	// The hash of the certified block's execution result.
	ResultHash ResultHash `json:"result_hash"`

	// The validators' signatures, in ascending order of validator index.
	Signatures []ValidatorSignature `json:"signatures"`
}

// ValidatorSignature is one validator's signature in a certificate.
type ValidatorSignature struct {
	// The signer's index in the validator set of the certificate's epoch.
	Validator ValidatorIndex `json:"validator"`

	// The signature on the vote, made with the validator's consensus key.
	Signature Signature `json:"signature"`
}

// Signature is an Ed25519 signature, in hexadecimal.
type Signature = string

// Content is the proven data: the string `header`, or an object with one of the fields `state`, `transaction`,
// `transactions` and `receipts`. Pass it to a verifier unchanged.
type Content = json.RawMessage

// EntryProof is a Merkle proof of a state entry's value, or of its absence.
type EntryProof struct {
	// The entry's key, canonically encoded.
	Key Bytes `json:"key"`

	// The entry's value, canonically encoded, or null if the entry does not exist.
	Value Bytes `json:"value"`

	// The Merkle path from the entry to the state root, canonically encoded.
	Path Bytes `json:"path"`
}

// TransactionProof is a Merkle proof that a block contains a transaction and its receipt.
type TransactionProof struct {
	// The transaction, canonically encoded.
	Transaction Bytes `json:"transaction"`

	// The transaction's receipt, canonically encoded.
	Receipt Bytes `json:"receipt"`

	// The Merkle path from the transaction's id to `transactions_root` in the block header.
	TransactionPath MerkleProof `json:"transaction_path"`

	// The Merkle path from the receipt's hash to `receipts_root` in the execution result.
	ReceiptPath MerkleProof `json:"receipt_path"`
}

// MerkleProof is a Merkle proof that an item is at a given position in a list.
type MerkleProof struct {
	// The item's position in the list, starting at 0.
	Index uint64 `json:"index"`

	// The number of items in the list.
	Count uint64 `json:"count"`

	// The hashes of the sibling nodes on the path from the item to the root, starting at the item.
	Siblings []MerkleRoot `json:"siblings"`
}

// RulesViewAnswer is the response to a state query.
type RulesViewAnswer struct {
	// The protocol version that the next block uses.
	Version uint64 `json:"version"`

	// The timestamp of the block in which the last governance proposal took effect, in Unix milliseconds, or 0 if there
	// has been none. Approvals from before this time are no longer valid.
	DecidedMs TimestampMs `json:"decided_ms"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// ContractSettingsViewAnswer is the response to a state query.
type ContractSettingsViewAnswer struct {
	// Whether contracts run, and who may create them.
	Mode ContractMode `json:"mode"`

	// The chain id that Ethereum transactions sign (EIP-155), or 0 if none has been chosen.
	EVMChainID uint64 `json:"evm_chain_id"`

	// The difference between an EVM block number and its height. It is 0 until a disaster recovery or an import.
	NumberOffset uint64 `json:"number_offset"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// ContractMode: whether contracts run on a chain, and who may create them. - `off`: Contracts can be neither created
// nor called. Existing contracts keep their state. - `deployers`: Every account can call contracts, but only accounts
// with the `deployer` role can create them. - `open`: Every account can call and create contracts.
type ContractMode string

// The values of ContractMode. A newer node can send others.
const (
	ContractModeOff ContractMode = "off"

	ContractModeDeployers ContractMode = "deployers"

	ContractModeOpen ContractMode = "open"
)

// EthereumAddressViewAnswer is the response to a state query.
type EthereumAddressViewAnswer struct {
	// The address in the request.
	Address AnyAddress `json:"address"`

	// The address that contracts and Ethereum tools use.
	EthereumAddress Address `json:"ethereum_address"`

	// The account at the address, or `null` if it does not exist or the reserved address in the request is not linked to
	// an account.
	Account *AccountID `json:"account"`

	// The asset whose id is in the request or to which the address is linked, or `null`.
	Asset *AssetID `json:"asset"`

	// Whether the Ethereum address resolves to its owner. A reserved address does so only after `link_address` or the
	// owner's first `call_contract`. The address of a wallet or contract always does.
	Linked bool `json:"linked"`

	// The Keccak-256 hash of the contract's code, or `null` if the address is neither a contract nor a linked asset.
	CodeHash *Word `json:"code_hash"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// AnyAddress is an account's address in hexadecimal or bech32m, or an Ethereum address.
type AnyAddress = string

// Address is a 20-byte Ethereum address.
type Address = string

// AssetID is the id of an asset, in hexadecimal. The native asset has the all-zero id.
type AssetID = string

// Word is a 32-byte big-endian EVM word.
type Word = string

// ContractCodeViewAnswer is the response to a state query.
type ContractCodeViewAnswer struct {
	// The address in the request.
	Address Address `json:"address"`

	// The Keccak-256 hash of the code, or `null` if the address is not a contract.
	CodeHash *Word `json:"code_hash"`

	// The code, as raw bytes and not as hexadecimal digits.
	Code Bytes `json:"code"`

	// Whether the request had `version_4`. The field is omitted if it is `false`.
	Version4 bool `json:"version_4,omitzero"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// VaultsViewAnswer is the response to a state query.
type VaultsViewAnswer struct {
	// The organisation's current vault descriptor, which lists the keys and addresses of its vaults.
	Descriptor VaultDescriptor `json:"descriptor"`

	// The signature of the organisation's identity key on the descriptor.
	Signature Signature `json:"signature"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// VaultDescriptor is the complete list of an organisation's vaults. A key that is left out is revoked.
type VaultDescriptor struct {
	// The organisation, whose identity key signs the descriptor.
	Organisation OrganisationID `json:"organisation"`

	// A number that must be higher than that of the organisation's previous descriptor.
	Serial uint64 `json:"serial"`

	// Up to four vaults, in strictly ascending order of key.
	Vaults []VaultAddress `json:"vaults"`
}

// OrganisationID is the id of an organisation, which is its public identity key, in hexadecimal.
type OrganisationID = string

// VaultAddress is the key and the network address of one vault.
type VaultAddress struct {
	// The vault's public Ed25519 key.
	Key PublicKey `json:"key"`

	// The address at which the vault accepts other vaults, as `host:port`.
	Address string `json:"address"`
}

// CollectionViewAnswer is the response to a state query.
type CollectionViewAnswer struct {
	// The collection's id.
	Collection CollectionID `json:"collection"`

	// The current terms of the collection, which are its members and rules.
	Terms CollectionTerms `json:"terms"`

	// The members' identity key signatures with which the collection's current terms (members and rules) were adopted.
	Signatures []TermsSignature `json:"signatures"`

	// The account whose state quota pays for the collection's terms (its members and rules).
	Payer AccountID `json:"payer"`

	// The number of records that the collection has ever contained.
	Count uint64 `json:"count"`

	// The commitment of the newest record, or `null` if there is none.
	Last *Commitment `json:"last"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// CollectionID is the id of a collection of private records, in hexadecimal.
type CollectionID = string

// CollectionTerms is the terms under which the members of a collection share its records.
type CollectionTerms struct {
	// The collection's public name. The chain does not make names unique.
	Name string `json:"name"`

	// The version of the terms, starting at 1.
	Version uint64 `json:"version"`

	// The members, in strictly ascending order of organisation.
	Members []CollectionMember `json:"members"`

	// The number of members that must store a record before it can be committed.
	Copies uint64 `json:"copies"`

	// The number of members that must agree to erase a record.
	Erasers uint64 `json:"erasers"`

	// The time after which a new record expires, in milliseconds. With 0, records never expire.
	LifetimeMs uint64 `json:"lifetime_ms"`

	// The latest block time at which these terms can be adopted, in Unix milliseconds.
	UntilMs TimestampMs `json:"until_ms"`
}

// CollectionMember is an organisation's membership of a collection.
type CollectionMember struct {
	// The member's id, which is its identity key.
	Organisation OrganisationID `json:"organisation"`

	// Whether the member may write records. Every member may read.
	Writes bool `json:"writes"`

	// The time of the oldest records that the member may read, in Unix milliseconds. With 0, it reads all records.
	SinceMs TimestampMs `json:"since_ms"`
}

// TermsSignature is an organisation's signature on the terms of a collection, made with its identity key.
type TermsSignature struct {
	// The organisation that signed.
	Organisation OrganisationID `json:"organisation"`

	// The signature on the collection's id and the terms.
	Signature Signature `json:"signature"`
}

// Commitment is the salted hash that identifies a private record, in hexadecimal.
type Commitment = string

// RecordsViewAnswer is the response to a state query.
type RecordsViewAnswer struct {
	// The collection's id.
	Collection CollectionID `json:"collection"`

	// The number of records that the collection has ever contained.
	Count uint64 `json:"count"`

	// Consecutive records, newest first.
	Records []RecordView `json:"records"`

	// The value of `from` for the next page, or `null` if this page reaches the collection's first record.
	Next *Commitment `json:"next"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// RecordView is the public facts about a private record, as returned by `collection_record`.
type RecordView struct {
	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The record's position in its collection, starting at 1.
	Number uint64 `json:"number"`

	// The record with the previous number, or `null` for the first record.
	Previous *Commitment `json:"previous"`

	// The organisation that wrote the record.
	Writer OrganisationID `json:"writer"`

	// The time of the block that committed the record, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The block time from which the record is expired in Unix milliseconds, or `null` if it never expires.
	ExpiryMs *TimestampMs `json:"expiry_ms"`

	// The record that replaced this one, or `null`.
	ReplacedBy *Commitment `json:"replaced_by"`

	// Whether the members have erased the record.
	Erased bool `json:"erased"`

	// Whether the record is expired at the height that was read.
	Expired bool `json:"expired"`

	// Whether the record is neither replaced, erased nor expired at the height that was read.
	Current bool `json:"current"`
}

// RecordViewAnswer is the response to a state query.
type RecordViewAnswer struct {
	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The record's position in its collection, starting at 1.
	Number uint64 `json:"number"`

	// The record with the previous number, or `null` for the first record.
	Previous *Commitment `json:"previous"`

	// The organisation that wrote the record.
	Writer OrganisationID `json:"writer"`

	// The time of the block that committed the record, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The block time from which the record is expired in Unix milliseconds, or `null` if it never expires.
	ExpiryMs *TimestampMs `json:"expiry_ms"`

	// The record that replaced this one, or `null`.
	ReplacedBy *Commitment `json:"replaced_by"`

	// Whether the members have erased the record.
	Erased bool `json:"erased"`

	// Whether the record is expired at the height that was read.
	Expired bool `json:"expired"`

	// Whether the record is neither replaced, erased nor expired at the height that was read.
	Current bool `json:"current"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// RegistrySettingsViewAnswer is the response to a state query.
type RegistrySettingsViewAnswer struct {
	// Whether the chain has the registry and the escrow, which the first block of protocol version 4 installs.
	Installed bool `json:"installed"`

	// Whether an account consents to its organisation only explicitly, and not by its first transaction.
	ExplicitConsent bool `json:"explicit_consent"`

	// The name and version of the service that the chain runs, or `null`.
	Service *ServiceID `json:"service"`

	// The maximum size of a contract's code, in bytes. Init code may have twice that size.
	CodeBytesMax uint64 `json:"code_bytes_max"`

	// The minimum time between two blocks that are not full, in milliseconds.
	BlockIntervalMs uint64 `json:"block_interval_ms"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// ServiceID is the name and version of a service, such as kv:1.
type ServiceID = string

// MembershipViewAnswer is the response to a state query.
type MembershipViewAnswer struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The account's organisation, or `null`.
	Organisation *OrganisationID `json:"organisation"`

	// Whether the account has consented, so that the organisation's admins can manage it.
	Consented bool `json:"consented"`

	// Whether the account has an organisation whose status and quotas do not limit it.
	Independent bool `json:"independent"`

	// The chain's setting `explicit_consent`. If it is off, an account consents by its first transaction.
	ExplicitConsent bool `json:"explicit_consent"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// HoldsViewAnswer is the response to a state query.
type HoldsViewAnswer struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The number of holds before this page.
	Offset uint64 `json:"offset"`

	// The number of holds on all pages.
	Total uint64 `json:"total"`

	// The holds on this page, in no particular order.
	Holds []HoldView `json:"holds"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// HoldView is a hold, as returned by `hold`.
type HoldView struct {
	// The hold's id.
	ID Word `json:"id"`

	// The account that funded the hold.
	Payer PartyView `json:"payer"`

	// The account that a claim or the arbiter's release pays.
	Beneficiary PartyView `json:"beneficiary"`

	// The account that may decide the hold for either party, or `null`.
	Arbiter *PartyView `json:"arbiter"`

	// The asset's id.
	Asset AssetID `json:"asset"`

	// The amount with which the hold was created.
	Amount Amount `json:"amount"`

	// The part of the amount that forced transfers have taken.
	Seized Amount `json:"seized"`

	// The amount that the escrow still keeps for this hold.
	Remaining Amount `json:"remaining"`

	// The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows
	// as that year's last second.
	DeadlineMs TimestampMs `json:"deadline_ms"`

	// The SHA-256 digest whose preimage claims the hold, or `null`.
	Digest *Word `json:"digest"`

	// The preimage if it has claimed the hold, or `null`.
	Preimage *Word `json:"preimage"`

	// The decision on the hold.
	State HoldState `json:"state"`

	// Whether the escrow has paid according to the decision.
	Paid bool `json:"paid"`
}

// PartyView is an account that a contract knows by its Ethereum address.
type PartyView struct {
	// The address that contracts and Ethereum tools use.
	EthereumAddress Address `json:"ethereum_address"`

	// The account's own address, or `null` for a native account that is not linked yet.
	Account *AccountID `json:"account"`
}

// HoldState is the decision on a hold. - `open`: The hold is not decided. - `claimed`: The preimage has decided the
// hold for its beneficiary. - `released`: The arbiter has decided the hold for its beneficiary. - `refunded`: The hold
// is decided for its payer.
type HoldState string

// The values of HoldState. A newer node can send others.
const (
	HoldStateOpen HoldState = "open"

	HoldStateClaimed HoldState = "claimed"

	HoldStateReleased HoldState = "released"

	HoldStateRefunded HoldState = "refunded"
)

// AssetControlsViewAnswer is the response to a state query.
type AssetControlsViewAnswer struct {
	// The asset's id.
	ID AssetID `json:"id"`

	// The powers that have not been renounced.
	Powers []Power `json:"powers"`

	// Whether only forced transfers can happen.
	Paused bool `json:"paused"`

	// The holder of the issuer's office, which has all the asset's powers.
	Office PartyView `json:"office"`

	// Whether the office's account lacks the role `issuer` or cannot transact. Neither it nor a delegate can then use a
	// power.
	Suspended bool `json:"suspended"`

	// The account to which the office is offered, or `null`.
	Successor *PartyView `json:"successor"`

	// The accounts to which the office has granted powers.
	Delegates []DelegateView `json:"delegates"`

	// The holder in the request, or `null`.
	Holder *AccountID `json:"holder"`

	// Whether that holder is approved or needs no approval. It is `null` without a holder.
	HolderApproved *bool `json:"holder_approved"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// Power is a power over a controlled asset. - `approve`: Keeps the list of approved holders. Only they may receive the
// asset. - `pause`: Stops and resumes all transfers except forced ones. - `force`: Moves any balance, with a public
// reason. - `mint`: Mints the asset. - `freeze`: Freezes and thaws holders.
type Power string

// The values of Power. A newer node can send others.
const (
	PowerApprove Power = "approve"

	PowerPause Power = "pause"

	PowerForce Power = "force"

	PowerMint Power = "mint"

	PowerFreeze Power = "freeze"
)

// DelegateView is a delegate of a controlled asset's office.
type DelegateView struct {
	// The delegate's account.
	Delegate PartyView `json:"delegate"`

	// The delegate's powers.
	Powers []Power `json:"powers"`

	// The amount that the delegate may still mint.
	MintLimit Amount `json:"mint_limit"`
}

// HoldViewAnswer is the response to a state query.
type HoldViewAnswer struct {
	// The hold's id.
	ID Word `json:"id"`

	// The account that funded the hold.
	Payer PartyView `json:"payer"`

	// The account that a claim or the arbiter's release pays.
	Beneficiary PartyView `json:"beneficiary"`

	// The account that may decide the hold for either party, or `null`.
	Arbiter *PartyView `json:"arbiter"`

	// The asset's id.
	Asset AssetID `json:"asset"`

	// The amount with which the hold was created.
	Amount Amount `json:"amount"`

	// The part of the amount that forced transfers have taken.
	Seized Amount `json:"seized"`

	// The amount that the escrow still keeps for this hold.
	Remaining Amount `json:"remaining"`

	// The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows
	// as that year's last second.
	DeadlineMs TimestampMs `json:"deadline_ms"`

	// The SHA-256 digest whose preimage claims the hold, or `null`.
	Digest *Word `json:"digest"`

	// The preimage if it has claimed the hold, or `null`.
	Preimage *Word `json:"preimage"`

	// The decision on the hold.
	State HoldState `json:"state"`

	// Whether the escrow has paid according to the decision.
	Paid bool `json:"paid"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// AvailableServicesView is the services of a node's program, as returned by `available_services`.
type AvailableServicesView struct {
	// The names and versions, in ascending order.
	Services []ServiceID `json:"services"`
}

// ValidatorsViewAnswer is the response to a state query.
type ValidatorsViewAnswer struct {
	// The epoch of the validator set.
	Epoch Epoch `json:"epoch"`

	// The hash of the validator set, to which the previous block's execution result commits.
	SetHash ValidatorSetHash `json:"set_hash"`

	// The number of signatures that a commit certificate needs.
	Quorum uint64 `json:"quorum"`

	// The number of Byzantine validators that the set tolerates (f).
	FaultyMax uint64 `json:"faulty_max"`

	// The total number of validators in the set.
	Total uint64 `json:"total"`

	// The validators on this page, ordered by index.
	Validators []Seat `json:"validators"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// Seat is a validator together with its index in the validator set.
type Seat struct {
	// The validator's index in the set. It is valid for one epoch only.
	Index ValidatorIndex `json:"index"`

	// The validator's display name.
	Name string `json:"name"`

	// The organisation that runs the validator.
	Organisation OrganisationID `json:"organisation"`

	// The public identity key, which permanently identifies the validator and signs its descriptors and approvals.
	Identity PublicKey `json:"identity"`

	// The public consensus key, which signs proposals and votes.
	Consensus PublicKey `json:"consensus"`

	// The public network key, which authenticates peer connections.
	Network PublicKey `json:"network"`

	// A reserved flag that is always false. A validator with this flag would come last in the order of primaries.
	Recovering bool `json:"recovering"`
}

// SeatViewAnswer is the response to a state query.
type SeatViewAnswer struct {
	// The validator's index in the set. It is valid for one epoch only.
	Index ValidatorIndex `json:"index"`

	// The validator's display name.
	Name string `json:"name"`

	// The organisation that runs the validator.
	Organisation OrganisationID `json:"organisation"`

	// The public identity key, which permanently identifies the validator and signs its descriptors and approvals.
	Identity PublicKey `json:"identity"`

	// The public consensus key, which signs proposals and votes.
	Consensus PublicKey `json:"consensus"`

	// The public network key, which authenticates peer connections.
	Network PublicKey `json:"network"`

	// A reserved flag that is always false. A validator with this flag would come last in the order of primaries.
	Recovering bool `json:"recovering"`

	// The address at which the validator accepts peer connections, or `null` if the address in the genesis document
	// applies.
	Address *string `json:"address"`

	// The timestamp of the block in which the validator joined the set, in Unix milliseconds, or 0 if it is a genesis
	// validator.
	TakenMs TimestampMs `json:"taken_ms"`

	// The timestamp of the block in which the validator's current keys took effect, in Unix milliseconds, or 0 if it has
	// had them since genesis.
	ChangedMs TimestampMs `json:"changed_ms"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// EpochsView is a page of epochs, as returned by `epochs`.
type EpochsView struct {
	// The epochs on this page, newest first.
	Epochs []EpochView `json:"epochs"`

	// The value to pass as `before` to get the next page, or `null` if this is the last page.
	Next *Epoch `json:"next"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// EpochView is an epoch, which is a range of blocks with one validator set.
type EpochView struct {
	// The number of the epoch.
	Epoch Epoch `json:"epoch"`

	// The hash of the epoch's validator set.
	SetHash ValidatorSetHash `json:"set_hash"`

	// The number of signatures that a commit certificate needs in this epoch.
	Quorum uint64 `json:"quorum"`

	// The names of the validators, ordered by index. Use this list to resolve the validator indexes in the epoch's
	// headers, certificates and evidence.
	Names []string `json:"names"`

	// The validator set change that started the epoch, or `null` for the epoch that started at genesis.
	Change *ChangeView `json:"change"`
}

// ChangeView is a validator set change, in which one validator joins, leaves or is replaced. In a key rotation, `left`
// and `joined` have the same identity key.
type ChangeView struct {
	// The height of the block that made the change, which is the last block of the previous epoch.
	Height Height `json:"height"`

	// The timestamp of the block that made the change, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The validator that left the set, or `null` if the change only added one.
	Left *Validator `json:"left"`

	// The validator that joined the set, or `null` if the change only removed one.
	Joined *Validator `json:"joined"`
}

// Validator is a member of a validator set, with its public keys.
type Validator struct {
	// The validator's display name.
	Name string `json:"name"`

	// The organisation that runs the validator.
	Organisation OrganisationID `json:"organisation"`

	// The public identity key, which permanently identifies the validator and signs its descriptors and approvals.
	Identity PublicKey `json:"identity"`

	// The public consensus key, which signs proposals and votes.
	Consensus PublicKey `json:"consensus"`

	// The public network key, which authenticates peer connections.
	Network PublicKey `json:"network"`

	// A reserved flag that is always false. A validator with this flag would come last in the order of primaries.
	Recovering bool `json:"recovering"`
}

// AccountViewAnswer is the response to a state query.
type AccountViewAnswer struct {
	// The address of the account, in hexadecimal.
	Address AccountID `json:"address"`

	// The address of the account in bech32m, whose checksum detects typing errors.
	Bech32m string `json:"bech32m"`

	// The nonce that the account's next transaction must use.
	Nonce Nonce `json:"nonce"`

	// The account's first 1,000 balances, sorted by asset id.
	Balances []BalanceView `json:"balances"`

	// The number of assets that the account holds, not counting the native asset.
	Holdings uint64 `json:"holdings"`

	// The organisation to which the account belongs, or `null` if it has none.
	Organisation *OrganisationID `json:"organisation"`

	// The status of the account, which determines whether it may send transactions.
	Status AccountStatus `json:"status"`

	// The roles that the account has been granted.
	Roles Roles `json:"roles"`

	// The keys that may sign for the account, with their weights. If the list is empty, the account's address is its only
	// key.
	Keys []AccountKey `json:"keys"`

	// The total weight of signatures that a transaction of the account needs.
	Threshold uint64 `json:"threshold"`

	// The account's remaining work quota and its state usage.
	Quota QuotaView `json:"quota"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// Nonce is the sequence number of a transaction among those of its account, starting at 0.
type Nonce = uint64

// BalanceView is an account's balance of one asset.
type BalanceView struct {
	// The id of the asset. The id of the native asset is all zeros.
	Asset AssetID `json:"asset"`

	// The balance, in the asset's smallest unit.
	Amount Amount `json:"amount"`

	// Whether the asset's issuer has frozen this balance.
	Frozen bool `json:"frozen,omitzero"`
}

// AccountStatus is the status of an account or organisation, which determines whether it can send transactions. -
// `active`: The account, or the organisation's accounts, can send the transactions that their roles permit. -
// `frozen`: The account, or the organisation's accounts, can receive assets but cannot send transactions. - `closed`:
// A closed account can never send or receive again. The accounts of a closed organisation cannot send transactions,
// but from protocol version 2 the organisation can be reopened.
type AccountStatus string

// The values of AccountStatus. A newer node can send others.
const (
	AccountStatusActive AccountStatus = "active"

	AccountStatusFrozen AccountStatus = "frozen"

	AccountStatusClosed AccountStatus = "closed"
)

// Roles is a type of the API.
type Roles = []string

// AccountKey is a public key that can sign for an account, with its weight.
type AccountKey struct {
	// The Ed25519 public key or, from protocol version 3, the 32-byte name of an ECDSA key or a passkey.
	Key PublicKey `json:"key"`

	// The weight that the key's signature contributes to the account's threshold. It must not be zero.
	Weight uint64 `json:"weight"`
}

// QuotaView is an account's remaining work quota and its state usage.
type QuotaView struct {
	// The number of work units that the account could spend at the time of the block that the response refers to.
	WorkLeft uint64 `json:"work_left"`

	// The number of bytes of state that are charged to the account.
	StateBytes uint64 `json:"state_bytes"`
}

// AccountNameViewAnswer is the response to a state query.
type AccountNameViewAnswer struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The account's display name.
	DisplayName DisplayName `json:"display_name"`

	// The id of the account's organisation.
	Organisation OrganisationID `json:"organisation"`

	// The name of the account's organisation.
	OrganisationName string `json:"organisation_name"`

	// The admin that has written the display name.
	Admin AccountID `json:"admin"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// DisplayName is a name of 1 to 64 bytes that has no invisible characters or surrounding spaces, and does not imitate
// an address.
type DisplayName = string

// AssetViewAnswer is the response to a state query.
type AssetViewAnswer struct {
	// The id of the asset.
	ID AssetID `json:"id"`

	// The account that created the asset and may mint it, or `null` for the native asset.
	Issuer *AccountID `json:"issuer"`

	// The asset's ticker symbol, such as `EUR`.
	Symbol string `json:"symbol"`

	// The number of decimal places with which amounts of the asset are displayed.
	Decimals uint64 `json:"decimals"`

	// The rules that determine which operations are allowed on the asset.
	Rules AssetRules `json:"rules"`

	// The maximum supply in the asset's smallest unit, or `null` if there is no limit.
	SupplyMax *Amount `json:"supply_max"`

	// The current total supply, in the asset's smallest unit.
	Supply Amount `json:"supply"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// AssetRules is the operations that an asset permits, which are fixed when it is created.
type AssetRules struct {
	// Whether the issuer can mint more of the asset.
	Mint bool `json:"mint"`

	// Whether holders can burn their own balance.
	Burn bool `json:"burn"`

	// Whether the issuer can freeze individual holders.
	Freeze bool `json:"freeze"`
}

// OrganisationViewAnswer is the response to a state query.
type OrganisationViewAnswer struct {
	// The id of the organisation, which is its identity key.
	ID OrganisationID `json:"id"`

	// The name of the organisation.
	Name string `json:"name"`

	// The status of the organisation, which determines whether its accounts may send transactions.
	Status AccountStatus `json:"status"`

	// The total number of bytes of state that are charged to the organisation's accounts.
	StateBytes uint64 `json:"state_bytes"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// DataViewAnswer is the response to a state query.
type DataViewAnswer struct {
	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`

	// The value of the entry.
	Value Bytes `json:"value"`

	// The account that owns the entry and may change it.
	Owner AccountID `json:"owner"`

	// The height of the block that last wrote the entry.
	Written Height `json:"written"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// FileViewAnswer is the response to a state query.
type FileViewAnswer struct {
	// Whether the path refers to a file, a directory or a symbolic link.
	Kind FileKind `json:"kind"`

	// The size of the stored contents in bytes, including any encryption overhead.
	Size uint64 `json:"size"`

	// The BLAKE3 hash of the stored contents, as `b3sum` prints it.
	Digest Digest `json:"digest"`

	// Whether the stored contents are encrypted.
	Encrypted bool `json:"encrypted"`

	// The height of the block that wrote the contents.
	Written Height `json:"written"`

	// The key of the data entry that holds the file's inode, in hexadecimal.
	Key string `json:"key"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// FileKind is the type of an item in a shared folder. - `file`: A regular file. - `directory`: A directory. - `link`:
// A symbolic link, whose contents are the target path.
type FileKind string

// The values of FileKind. A newer node can send others.
const (
	FileKindFile FileKind = "file"

	FileKindDirectory FileKind = "directory"

	FileKindLink FileKind = "link"
)

// Digest is a 32-byte hash, in hexadecimal.
type Digest = string

// DocumentViewAnswer is the response to a state query.
type DocumentViewAnswer struct {
	// The account that anchored the document.
	Account AccountID `json:"account"`

	// The hash of the document.
	Digest Digest `json:"digest"`

	// The size of the document in bytes, as declared by the account.
	Size uint64 `json:"size"`

	// The metadata that the account attached to the document.
	Metadata Bytes `json:"metadata"`

	// The height of the block in which the document was anchored.
	Anchored Height `json:"anchored"`

	// The timestamp of the block in which the document was anchored, in Unix milliseconds.
	AnchoredMs TimestampMs `json:"anchored_ms"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// EntryViewAnswer is the response to a state query.
type EntryViewAnswer struct {
	// The binary encoding of the state key, as raw bytes and not as hexadecimal digits.
	Key Bytes `json:"key"`

	// The binary encoding of the value, as raw bytes and not as hexadecimal digits, or `null` if the entry does not exist.
	Value Bytes `json:"value"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// BlockViewAnswer is the response to a request for a committed block, transaction or receipt.
type BlockViewAnswer struct {
	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// The header of the block.
	Header Header `json:"header"`

	// The result of executing the block.
	Result ResultView `json:"result"`

	// The commit certificate of this block or, if `path` is not empty, of the last header in `path`.
	Commit CommitCertificate `json:"commit"`

	// The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block has
	// its own commit certificate.
	Path []Header `json:"path,omitzero"`

	// The block's transactions, in execution order.
	Transactions []TransactionView `json:"transactions"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// ResultView is the result of executing a block.
type ResultView struct {
	// The hash of the execution result. The commit certificate and the next block's header both commit to it.
	Hash ResultHash `json:"hash"`

	// The Merkle root of the state after the block.
	StateRoot StateRoot `json:"state_root"`

	// The Merkle root of the block's receipts.
	ReceiptsRoot MerkleRoot `json:"receipts_root"`

	// The hash of the validator set that signs the next block.
	NextSetHash ValidatorSetHash `json:"next_set_hash"`
}

// TransactionView is a decoded transaction.
type TransactionView struct {
	// The transaction's id, which is the hash of its encoded bytes.
	ID TransactionID `json:"id"`

	// The account that sent the transaction.
	Account AccountID `json:"account"`

	// The transaction's sequence number among those of the sending account.
	Nonce Nonce `json:"nonce"`

	// The last height at which the transaction can be committed, or 0 if it does not expire.
	ValidUntil Height `json:"valid_until"`

	// The account whose quota pays for the transaction instead of the sender's, if any.
	Sponsor *AccountID `json:"sponsor"`

	// The transaction's instructions, in execution order.
	Instructions []Step `json:"instructions"`

	// The names of the keys that signed the transaction. The name of an Ed25519 key is the public key.
	Signers []PublicKey `json:"signers"`

	// The kind of each key in `signers`. It is omitted if all are Ed25519 keys.
	SignerKinds []string `json:"signer_kinds,omitzero"`

	// The hash under which Ethereum tools know the transaction. It is omitted for a native transaction.
	EthereumHash string `json:"ethereum_hash,omitzero"`
}

// TransactionID is the id of a transaction, which is the BLAKE3 hash of all its bytes, in hexadecimal.
type TransactionID = string

// Step is a step of a transaction, which is an instruction and the account for which it acts.
type Step struct{ Union }

// UnmarshalJSON decodes a known variant, and keeps an unknown one as JSON.
func (u *Step) UnmarshalJSON(data []byte) error {
	return u.decode(data, func(tag string) any {
		switch tag {
		case "register_organisation":
			return new(RegisterOrganisationStep)
		case "set_organisation_status":
			return new(SetOrganisationStatusStep)
		case "register_account":
			return new(RegisterAccountStep)
		case "set_account_keys":
			return new(SetAccountKeysStep)
		case "set_account_roles":
			return new(SetAccountRolesStep)
		case "set_account_status":
			return new(SetAccountStatusStep)
		case "set_account_organisation":
			return new(SetAccountOrganisationStep)
		case "transfer":
			return new(TransferStep)
		case "create_asset":
			return new(CreateAssetStep)
		case "mint":
			return new(MintStep)
		case "burn":
			return new(BurnStep)
		case "freeze_holder":
			return new(FreezeHolderStep)
		case "put_data":
			return new(PutDataStep)
		case "delete_data":
			return new(DeleteDataStep)
		case "transfer_data":
			return new(TransferDataStep)
		case "anchor_document":
			return new(AnchorDocumentStep)
		case "require_balance":
			return new(RequireBalanceStep)
		case "require_data":
			return new(RequireDataStep)
		case "require_height_below":
			return new(RequireHeightBelowStep)
		case "require_private":
			return new(RequirePrivateStep)
		case "require_time_before":
			return new(RequireTimeBeforeStep)
		case "require_time_from":
			return new(RequireTimeFromStep)
		case "change_seat":
			return new(ChangeSeatStep)
		case "set_parameters":
			return new(SetParametersStep)
		case "name_admin":
			return new(NameAdminStep)
		case "set_contracts":
			return new(SetContractsStep)
		case "ethereum":
			return new(EthereumStep)
		case "call_contract":
			return new(CallContractStep)
		case "link_address":
			return new(LinkAddressStep)
		case "set_vaults":
			return new(SetVaultsStep)
		case "set_collection":
			return new(SetCollectionStep)
		case "put_private":
			return new(PutPrivateStep)
		case "erase_private":
			return new(ErasePrivateStep)
		}
		return nil
	})
}

// Card is a validator descriptor, which contains a validator's name, public keys and address. The identity key signs
// it, and the consensus and network keys sign it to prove their possession.
type Card struct {
	// The validator's name, organisation and public keys.
	Validator Validator `json:"validator"`

	// The address at which the validator's node accepts peers, as `host:port`.
	Address string `json:"address"`

	// The identity key's signature on `validator` and `address`.
	IdentitySignature Signature `json:"identity_signature"`

	// The consensus key's signature on `validator` and `address`, which proves possession of that key.
	ConsensusSignature Signature `json:"consensus_signature"`

	// The network key's signature on `validator` and `address`, which proves possession of that key.
	NetworkSignature Signature `json:"network_signature"`
}

// Approval is one validator's signature on a governance proposal.
type Approval struct {
	// The index of the validator whose identity key signed.
	Seat ValidatorIndex `json:"seat"`

	// The time of signing, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The signature on the proposal and the time.
	Signature Signature `json:"signature"`
}

// Presence is the new consensus key's signature on a validator set change. It proves that someone holds the key at the
// time of the change.
type Presence struct {
	// The time of signing, in Unix milliseconds. It must be within one minute of the block's time.
	TimeMs TimestampMs `json:"time_ms"`

	// The signature on the change and the time.
	Signature Signature `json:"signature"`
}

// Parameters is the chain parameters, which control block size, consensus timeouts and quotas. Times are in
// milliseconds and sizes in bytes.
type Parameters struct {
	// Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account,
	// and any member can register other members. If false, only admins can create accounts.
	Open bool `json:"open"`

	// Maximum number of transactions in a block.
	BlockTransactionsMax uint64 `json:"block_transactions_max"`

	// Maximum total size of a block's transactions, in bytes.
	BlockBytesMax uint64 `json:"block_bytes_max"`

	// Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock.
	MaxAheadMs uint64 `json:"max_ahead_ms"`

	// Initial time in milliseconds that validators wait for progress before they request a view change. The timeout
	// doubles when views keep failing.
	TimeoutBaseMs uint64 `json:"timeout_base_ms"`

	// Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and should cover the
	// slowest recovery of a validator.
	TimeoutMaxMs uint64 `json:"timeout_max_ms"`

	// Interval in milliseconds at which a validator resends unanswered consensus requests.
	StatusMs uint64 `json:"status_ms"`

	// Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks.
	MaxIdleMs uint64 `json:"max_idle_ms"`

	// Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still
	// uncommitted.
	BatchWaitMs uint64 `json:"batch_wait_ms"`

	// Maximum number of blocks above the last committed block that can be in progress at once.
	Window uint64 `json:"window"`

	// Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU
	// core. Keep the value at or below 250 times `timeout_base_ms`, or slow validators will cause view changes.
	BlockWorkMax uint64 `json:"block_work_max"`

	// Maximum number of work units that an account can spend in a burst.
	AccountWorkMax uint64 `json:"account_work_max"`

	// Rate at which an account's work quota refills, in work units per second of block time.
	AccountWorkPerSecond uint64 `json:"account_work_per_second"`

	// Maximum size of the state entries that are charged to one account, in bytes.
	AccountStateBytesMax uint64 `json:"account_state_bytes_max"`

	// Maximum number of work units that all accounts of an organisation together can spend in a burst.
	OrganisationWorkMax uint64 `json:"organisation_work_max"`

	// Rate at which an organisation's work quota refills, in work units per second of block time.
	OrganisationWorkPerSecond uint64 `json:"organisation_work_per_second"`

	// Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes.
	OrganisationStateBytesMax uint64 `json:"organisation_state_bytes_max"`
}

// ContractSettings is the contract settings that a governance proposal or a genesis document chooses.
type ContractSettings struct {
	// Whether contracts run, and who may create them.
	Mode ContractMode `json:"mode"`

	// The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen.
	EVMChainID uint64 `json:"evm_chain_id"`
}

// LinkKind is the kind of owner that a reserved address is linked to. - `account`: A native account. - `asset`: An
// asset.
type LinkKind string

// The values of LinkKind. A newer node can send others.
const (
	LinkKindAccount LinkKind = "account"

	LinkKindAsset LinkKind = "asset"
)

// VaultSignature is a signature by one of an organisation's vaults.
type VaultSignature struct {
	// The organisation whose vault signed.
	Organisation OrganisationID `json:"organisation"`

	// The position of the vault's key in the organisation's vault descriptor, starting at 0.
	KeyIndex uint64 `json:"key_index"`

	// The signature on the organisation and the statement.
	Signature Signature `json:"signature"`
}

// ResultsViewAnswer is the response to a request for a committed block, transaction or receipt.
type ResultsViewAnswer struct {
	// The height of the block.
	Height Height `json:"height"`

	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// One receipt for each transaction in the block, in execution order.
	Receipts []ResultOf `json:"receipts"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// ResultOf is a receipt together with the id of its transaction.
type ResultOf struct {
	// The id of the transaction.
	ID TransactionID `json:"id"`

	// Whether the transaction succeeded or failed.
	Status Outcome `json:"status"`

	// The reason why the transaction failed, or `null` if it succeeded.
	Error *ExecutionError `json:"error"`

	// The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded.
	Instruction *uint64 `json:"instruction"`

	// The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of a
	// contract call.
	Events []Event `json:"events"`

	// The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use
	// the field for `movements`, which is always complete.
	Movements []Movement `json:"movements,omitzero"`
}

// Outcome is the outcome of a committed transaction. - `success`: All instructions of the transaction took effect. -
// `failed`: An instruction failed, so none took effect. The transaction still used up its nonce.
type Outcome string

// The values of Outcome. A newer node can send others.
const (
	OutcomeSuccess Outcome = "success"

	OutcomeFailed Outcome = "failed"
)

// ExecutionError is the reason why an instruction failed. - `insufficient_balance`: The account's balance is less than
// the amount to transfer or burn. - `zero_amount`: The amount is zero, which is not allowed. - `balance_overflow`: The
// recipient's balance would exceed 2^128 − 1. - `not_data_owner`: The actor does not own the data entry, or tried to
// create an entry in another account's namespace. - `unknown_receiver`: The recipient does not exist, and transfers do
// not create accounts on this chain. - `unauthorised`: An account lost its authorisation earlier in the block, or an
// account whose consent is required did not sign. - `not_permitted`: The actor lacks the required role, or does not
// manage the account or asset, or the receiver is not an approved holder. - `unknown_account`: An account that the
// instruction names does not exist. - `account_exists`: The account to be created already exists. - `account_closed`:
// An account that the instruction names is closed. - `unknown_organisation`: The organisation does not exist. -
// `organisation_exists`: The organisation to be created already exists. - `organisation_closed`: The organisation is
// closed. - `weak_key`: A public key is not a canonical Ed25519 key, or has small order. - `bad_keys`: The account
// keys are unsorted or repeated, a weight or the threshold is zero, or the weights add up to less than the threshold.
// - `holds_assets`: The account cannot be closed, because it still holds assets or an issuer's office, or is a party
// to a hold. - `unknown_asset`: The asset does not exist. - `asset_exists`: The issuer already has an asset with this
// symbol. - `too_many_decimals`: The asset would have more than 38 decimals. - `supply_exceeded`: The asset's supply
// would exceed its maximum. - `against_rules`: The asset is not mintable, burnable or freezable as the instruction
// requires, or is paused. - `holder_frozen`: The asset's issuer has frozen the account that would send or receive the
// asset. - `unknown_data`: The data entry does not exist. - `document_exists`: The account has already anchored this
// document. - `state_quota`: The storage quota of the account or its organisation would be exceeded. -
// `condition_balance`: A `require_balance` condition is not met. - `condition_data`: A `require_data` condition is not
// met. - `condition_height`: A `require_height_below` condition is not met. - `last_admin`: The last known active
// chain admin tried to give up that position, or to freeze or close itself. - `reverted`: The contract reverted. The
// `contract_failed` event has its revert data. - `halted`: The EVM stopped with an exception, such as running out of
// gas or reaching an invalid opcode. - `engine_fault`: The EVM crashed or returned an impossible result, so its
// changes were discarded. - `address_taken`: The reserved address is already linked to another account or asset. -
// `unknown_collection`: The collection does not exist. - `bad_terms`: The terms of a collection are invalid, or its
// first terms do not hash to its id. - `stale_version`: The vault descriptor's serial is not higher than the stored
// one, or the terms are not the next version. - `signatures_expired`: The block time is later than the `until_ms` of
// the terms or the storage receipts. - `bad_signature`: An identity or vault signature in the step is invalid, or its
// signer is not entitled to sign. - `too_few_signatures`: A signature that the step requires is missing, or its
// organisation is not active. - `record_exists`: The collection already contains the commitment. - `unknown_record`:
// The private record that the step requires, replaces or erases does not exist. - `record_not_current`: The private
// record that the step requires or replaces is replaced, erased or expired. - `condition_time`: A
// `require_time_before` or `require_time_from` condition is not met.
type ExecutionError string

// The values of ExecutionError. A newer node can send others.
const (
	ExecutionErrorInsufficientBalance ExecutionError = "insufficient_balance"

	ExecutionErrorZeroAmount ExecutionError = "zero_amount"

	ExecutionErrorBalanceOverflow ExecutionError = "balance_overflow"

	ExecutionErrorNotDataOwner ExecutionError = "not_data_owner"

	ExecutionErrorUnknownReceiver ExecutionError = "unknown_receiver"

	ExecutionErrorUnauthorised ExecutionError = "unauthorised"

	ExecutionErrorNotPermitted ExecutionError = "not_permitted"

	ExecutionErrorUnknownAccount ExecutionError = "unknown_account"

	ExecutionErrorAccountExists ExecutionError = "account_exists"

	ExecutionErrorAccountClosed ExecutionError = "account_closed"

	ExecutionErrorUnknownOrganisation ExecutionError = "unknown_organisation"

	ExecutionErrorOrganisationExists ExecutionError = "organisation_exists"

	ExecutionErrorOrganisationClosed ExecutionError = "organisation_closed"

	ExecutionErrorWeakKey ExecutionError = "weak_key"

	ExecutionErrorBadKeys ExecutionError = "bad_keys"

	ExecutionErrorHoldsAssets ExecutionError = "holds_assets"

	ExecutionErrorUnknownAsset ExecutionError = "unknown_asset"

	ExecutionErrorAssetExists ExecutionError = "asset_exists"

	ExecutionErrorTooManyDecimals ExecutionError = "too_many_decimals"

	ExecutionErrorSupplyExceeded ExecutionError = "supply_exceeded"

	ExecutionErrorAgainstRules ExecutionError = "against_rules"

	ExecutionErrorHolderFrozen ExecutionError = "holder_frozen"

	ExecutionErrorUnknownData ExecutionError = "unknown_data"

	ExecutionErrorDocumentExists ExecutionError = "document_exists"

	ExecutionErrorStateQuota ExecutionError = "state_quota"

	ExecutionErrorConditionBalance ExecutionError = "condition_balance"

	ExecutionErrorConditionData ExecutionError = "condition_data"

	ExecutionErrorConditionHeight ExecutionError = "condition_height"

	ExecutionErrorLastAdmin ExecutionError = "last_admin"

	ExecutionErrorReverted ExecutionError = "reverted"

	ExecutionErrorHalted ExecutionError = "halted"

	ExecutionErrorEngineFault ExecutionError = "engine_fault"

	ExecutionErrorAddressTaken ExecutionError = "address_taken"

	ExecutionErrorUnknownCollection ExecutionError = "unknown_collection"

	ExecutionErrorBadTerms ExecutionError = "bad_terms"

	ExecutionErrorStaleVersion ExecutionError = "stale_version"

	ExecutionErrorSignaturesExpired ExecutionError = "signatures_expired"

	ExecutionErrorBadSignature ExecutionError = "bad_signature"

	ExecutionErrorTooFewSignatures ExecutionError = "too_few_signatures"

	ExecutionErrorRecordExists ExecutionError = "record_exists"

	ExecutionErrorUnknownRecord ExecutionError = "unknown_record"

	ExecutionErrorRecordNotCurrent ExecutionError = "record_not_current"

	ExecutionErrorConditionTime ExecutionError = "condition_time"
)

// Event is an effect of a successful instruction, as listed in the transaction's receipt.
type Event struct{ Union }

// UnmarshalJSON decodes a known variant, and keeps an unknown one as JSON.
func (u *Event) UnmarshalJSON(data []byte) error {
	return u.decode(data, func(tag string) any {
		switch tag {
		case "organisation_registered":
			return new(OrganisationRegisteredEvent)
		case "organisation_status_set":
			return new(OrganisationStatusSetEvent)
		case "account_registered":
			return new(AccountRegisteredEvent)
		case "account_keys_set":
			return new(AccountKeysSetEvent)
		case "account_roles_set":
			return new(AccountRolesSetEvent)
		case "account_status_set":
			return new(AccountStatusSetEvent)
		case "account_organisation_set":
			return new(AccountOrganisationSetEvent)
		case "transferred":
			return new(TransferredEvent)
		case "asset_created":
			return new(AssetCreatedEvent)
		case "minted":
			return new(MintedEvent)
		case "burned":
			return new(BurnedEvent)
		case "holder_frozen":
			return new(HolderFrozenEvent)
		case "data_put":
			return new(DataPutEvent)
		case "data_deleted":
			return new(DataDeletedEvent)
		case "data_transferred":
			return new(DataTransferredEvent)
		case "document_anchored":
			return new(DocumentAnchoredEvent)
		case "seat_changed":
			return new(SeatChangedEvent)
		case "parameters_set":
			return new(ParametersSetEvent)
		case "admin_named":
			return new(AdminNamedEvent)
		case "contracts_set":
			return new(ContractsSetEvent)
		case "contract_ran":
			return new(ContractRanEvent)
		case "contract_failed":
			return new(ContractFailedEvent)
		case "address_linked":
			return new(AddressLinkedEvent)
		case "vaults_set":
			return new(VaultsSetEvent)
		case "collection_set":
			return new(CollectionSetEvent)
		case "private_put":
			return new(PrivatePutEvent)
		case "private_erased":
			return new(PrivateErasedEvent)
		}
		return nil
	})
}

// Log is a log that a contract emitted, which Solidity calls an event.
type Log struct {
	// The contract that emitted the log.
	Address Address `json:"address"`

	// The indexed values. In Solidity, the first is the hash of the event's signature.
	Topics []Word `json:"topics"`

	// The values that are not indexed, in ABI encoding.
	Data Bytes `json:"data"`
}

// BalanceChange is the net change of one balance during a contract call.
type BalanceChange struct {
	// The account whose balance changed.
	Account AccountID `json:"account"`

	// The asset whose balance changed.
	Asset AssetID `json:"asset"`

	// The balance before the call, in the asset's smallest unit.
	Before Amount `json:"before"`

	// The balance after the call, in the asset's smallest unit.
	After Amount `json:"after"`
}

// Movement is an amount that was transferred, minted, burned or moved by a contract call.
type Movement struct {
	// The account that was debited, or `null` if the amount was minted or is a `remainder`.
	From *AccountID `json:"from"`

	// The account that was credited, or `null` if the amount was burned or is a `remainder`.
	To *AccountID `json:"to"`

	// The asset.
	Asset AssetID `json:"asset"`

	// The amount in the asset's smallest unit.
	Amount Amount `json:"amount"`

	// The memo of a transfer, as raw bytes and not as hexadecimal digits. It is empty if there is none.
	Memo Bytes `json:"memo"`

	// The payer's or the minter's reference, which is its idempotency key. The field is omitted if there is none.
	Reference *string `json:"reference,omitzero"`

	// Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`.
	Contract bool `json:"contract,omitzero"`

	// Whether this is one side of the native amounts that contracts paid during a call. The chain does not record who paid
	// whom, so either `from` or `to` is `null`. The field is omitted if it is `false`.
	Remainder bool `json:"remainder,omitzero"`
}

// HeaderViewAnswer is the response to a request for a committed block, transaction or receipt.
type HeaderViewAnswer struct {
	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// The header of the block.
	Header Header `json:"header"`

	// The result of executing the block.
	Result ResultView `json:"result"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// CommitView is a block's header and execution result with the signatures that prove them, as returned by `commit`.
type CommitView struct {
	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// The header of the block.
	Header Header `json:"header"`

	// The result of executing the block.
	Result ResultView `json:"result"`

	// The commit certificate of this block or, if `path` is not empty, of the last header in `path`.
	Commit CommitCertificate `json:"commit"`

	// The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block has
	// its own commit certificate.
	Path []Header `json:"path,omitzero"`
}

// FoundBlocks is a page of search results, with the lowest height that the node could search.
type FoundBlocks struct {
	// The blocks on this page, newest first.
	Blocks []HeaderView `json:"blocks"`

	// The cursor at which the results continue, or `null` if there are no more. Pass it as `before` to `block_search`, or
	// its height as `max_height` to `blockchain`.
	Next *Cursor `json:"next"`

	// Always `node`, because nothing proves that the results are correct and complete.
	Trust Trust `json:"trust"`

	// The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks
	// omits this field.
	FirstBlock *Height `json:"first_block,omitzero"`
}

// HeaderView is a block's header and execution result, as returned by `header`.
type HeaderView struct {
	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// The header of the block.
	Header Header `json:"header"`

	// The result of executing the block.
	Result ResultView `json:"result"`
}

// Cursor is a position in the chain. HEIGHT.INDEX is a transaction within a block, and HEIGHT is the end of a block.
// In a request, HEIGHT may also be a JSON number.
type Cursor = string

// FoundTransactions is a page of search results, with the lowest height that the node could search.
type FoundTransactions struct {
	// The transactions on this page, newest first.
	Transactions []TransactionAnswer `json:"transactions"`

	// The cursor to pass as `before` to continue, or `null` if the search is complete. A page can be short or empty and
	// still have a cursor, because each request has a time limit.
	Next *Cursor `json:"next"`

	// Always `node`, because nothing proves that the results are correct and complete.
	Trust Trust `json:"trust"`

	// The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks
	// omits this field.
	FirstBlock *Height `json:"first_block,omitzero"`
}

// TransactionAnswer is a committed transaction with its position and receipt, as returned by `tx` and `sent_tx`.
type TransactionAnswer struct {
	// The id under which the transaction was committed.
	ID TransactionID `json:"id"`

	// The height of the block that contains the transaction.
	Height Height `json:"height"`

	// The transaction's index in its block, counted from 0.
	Index uint64 `json:"index"`

	// The receipt of the transaction. Check its `status`, because a committed transaction may have failed.
	Receipt ReceiptView `json:"receipt"`

	// The timestamp of the block that contains the transaction, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The decoded transaction.
	Transaction TransactionView `json:"transaction"`
}

// ReceiptView is a receipt, which records the outcome and the events of a transaction.
type ReceiptView struct {
	// Whether the transaction succeeded or failed.
	Status Outcome `json:"status"`

	// The reason why the transaction failed, or `null` if it succeeded.
	Error *ExecutionError `json:"error"`

	// The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded.
	Instruction *uint64 `json:"instruction"`

	// The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of a
	// contract call.
	Events []Event `json:"events"`

	// The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use
	// the field for `movements`, which is always complete.
	Movements []Movement `json:"movements,omitzero"`
}

// TransactionAnswerAnswer is the response to a request for a committed block, transaction or receipt.
type TransactionAnswerAnswer struct {
	// The id under which the transaction was committed.
	ID TransactionID `json:"id"`

	// The height of the block that contains the transaction.
	Height Height `json:"height"`

	// The transaction's index in its block, counted from 0.
	Index uint64 `json:"index"`

	// The receipt of the transaction. Check its `status`, because a committed transaction may have failed.
	Receipt ReceiptView `json:"receipt"`

	// The timestamp of the block that contains the transaction, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The decoded transaction.
	Transaction TransactionView `json:"transaction"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// TxStatusView is the status of a transaction, as returned by `tx_status`, `signed_tx_status` and `payment_status`.
type TxStatusView struct {
	// Whether the transaction is committed, is pending, can never be committed, or is unknown.
	Status TxState `json:"status"`

	// The cause of the status.
	Reason StatusReason `json:"reason"`

	// An explanation with the next step, for people. Do not match on it, because it may change.
	Message string `json:"message"`

	// The height of the latest block that the response takes into account.
	Height Height `json:"height"`

	// The decoded transaction, if the node has it.
	Transaction *TransactionView `json:"transaction"`

	// The position and receipt of a committed transaction. For `payment_status`, it is `null` if the block is pruned.
	Committed *CommittedView `json:"committed"`

	// The missing or blocked nonce that must be used before this transaction can be committed.
	StuckNonce *Nonce `json:"stuck_nonce"`

	// The id of the transaction that used the nonce instead.
	ReplacedBy *TransactionID `json:"replaced_by"`

	// The time by the sender's clock at which it made the replacement, if the reason is `replaced`.
	ReplacedAtMs *TimestampMs `json:"replaced_at_ms,omitzero"`

	// The binary encoding of the transaction in hexadecimal, if `proof` is about another transaction or the account.
	Tx *string `json:"tx,omitzero"`

	// The proof of the transaction that used the nonce or, after an expiry, of the sender's account. It is present only if
	// the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// TxState is the status of a transaction. Only `committed` and `never` are final. - `committed`: The transaction is in
// a block. Its receipt states whether it succeeded. - `pending`: The transaction is in this node's mempool. - `never`:
// The transaction can never be committed. It is safe to make the payment with a new one, unless `replaced_by` has made
// or cancelled it. - `unknown`: This node cannot tell. Another node may have the transaction, and it may still be
// committed.
type TxState string

// The values of TxState. A newer node can send others.
const (
	TxStateCommitted TxState = "committed"

	TxStatePending TxState = "pending"

	TxStateNever TxState = "never"

	TxStateUnknown TxState = "unknown"
)

// StatusReason is the cause of a transaction's status. Later releases may add causes. - `success`: The transaction is
// committed, and all its steps took effect. - `failed`: The transaction is committed, but one of its steps failed, so
// none took effect. - `queued`: The transaction is pending, and nothing is known to delay it. - `missing_nonce`: The
// transaction is pending, because an earlier nonce of its account has not been submitted. - `quota`: The transaction
// is pending, because the account's next transaction waits for its work quota. - `blocked`: The transaction is
// pending, because the account's next transaction is not valid in the current state. - `no_progress`: The transaction
// is pending, and the node has no quorum or is not up to date. - `expired`: The transaction can never be committed,
// because the chain has passed its `valid_until` height. - `nonce_used`: The transaction can never be committed,
// because another transaction has used its nonce. - `not_seen`: The status is unknown, because the transaction is
// neither in this node's ledger nor in its mempool. - `no_history`: The status is unknown. The nonce is used, but this
// node lacks the block or the index to tell by which transaction. - `same_content`: The status is unknown. A
// transaction with the same content and other signatures has used the nonce, and it may be the same payment. -
// `replaced`: The transaction can never be committed, because its sender has used the nonce for a replacement or a
// cancellation. - `other`: A cause that this release does not know.
type StatusReason string

// The values of StatusReason. A newer node can send others.
const (
	StatusReasonSuccess StatusReason = "success"

	StatusReasonFailed StatusReason = "failed"

	StatusReasonQueued StatusReason = "queued"

	StatusReasonMissingNonce StatusReason = "missing_nonce"

	StatusReasonQuota StatusReason = "quota"

	StatusReasonBlocked StatusReason = "blocked"

	StatusReasonNoProgress StatusReason = "no_progress"

	StatusReasonExpired StatusReason = "expired"

	StatusReasonNonceUsed StatusReason = "nonce_used"

	StatusReasonNotSeen StatusReason = "not_seen"

	StatusReasonNoHistory StatusReason = "no_history"

	StatusReasonSameContent StatusReason = "same_content"

	StatusReasonReplaced StatusReason = "replaced"

	StatusReasonOther StatusReason = "other"
)

// CommittedView is the position and receipt of a committed transaction, as returned by `broadcast_tx_commit`.
type CommittedView struct {
	// The id under which the transaction was committed.
	ID TransactionID `json:"id"`

	// The height of the block that contains the transaction.
	Height Height `json:"height"`

	// The transaction's index in its block, counted from 0.
	Index uint64 `json:"index"`

	// The receipt of the transaction. Check its `status`, because a committed transaction may have failed.
	Receipt ReceiptView `json:"receipt"`
}

// TraceView is the internal calls of a transaction, as returned by `trace_tx`.
type TraceView struct {
	// The transaction's id.
	ID TransactionID `json:"id"`

	// The height of the transaction's block.
	Height Height `json:"height"`

	// The transaction's position in its block, starting at 0.
	Index uint64 `json:"index"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`

	// The cause of the transaction's failure, or `null` if it succeeded. A failure undoes all steps, including those whose
	// frames succeeded.
	Error *string `json:"error"`

	// The instructions that ran in the EVM, in order.
	Steps []StepTrace `json:"steps"`
}

// StepTrace is the frames of one `ethereum` or `call_contract` instruction.
type StepTrace struct {
	// The instruction's position in the transaction, starting at 0.
	Step uint64 `json:"step"`

	// The frames in the order of their start. A frame's caller is the nearest earlier frame with a lower depth.
	Frames []Frame `json:"frames"`
}

// Frame is one call, creation or self-destruction in a trace.
type Frame struct {
	// The number of callers above the frame. It is 0 for the first frame of a step.
	Depth uint64 `json:"depth"`

	// The operation that started the frame.
	Kind FrameKind `json:"kind"`

	// The address that executed the operation.
	From Address `json:"from"`

	// The address whose code ran, the new contract, or the beneficiary of a self-destruction. It is `null` for a failed
	// creation.
	To *Address `json:"to"`

	// The value of `CALLVALUE`, or the balance that a self-destruction moved, as a 256-bit word.
	Value Word `json:"value"`

	// The gas limit. For the first frame, it is that of the instruction.
	Gas uint64 `json:"gas"`

	// The gas that the frame and its callees used. For the first frame, it includes the intrinsic gas and refunds.
	GasUsed uint64 `json:"gas_used"`

	// The call data or the init code.
	Input Bytes `json:"input"`

	// The returned data, the revert data or the new code.
	Output Bytes `json:"output"`

	// The cause of the frame's failure, or `null` if it succeeded.
	Error *string `json:"error"`

	// The frame's own logs. The list is empty if a failure has undone them.
	Logs []FrameLog `json:"logs"`
}

// FrameKind is the operation that started a frame.
type FrameKind string

// The values of FrameKind. A newer node can send others.
const (
	FrameKindCall FrameKind = "call"

	FrameKindStaticcall FrameKind = "staticcall"

	FrameKindDelegatecall FrameKind = "delegatecall"

	FrameKindCallcode FrameKind = "callcode"

	FrameKindCreate FrameKind = "create"

	FrameKindCreate2 FrameKind = "create2"

	FrameKindSelfdestruct FrameKind = "selfdestruct"
)

// FrameLog is a log with its place among the calls of its frame.
type FrameLog struct {
	// The number of inner calls that the frame had started before it emitted this log.
	Position uint64 `json:"position"`

	// The log's address, topics and data.
	Log Log `json:"log"`
}

// SimilarPaymentsView is the payments that new ones would probably repeat, as returned by `similar_payments`.
type SimilarPaymentsView struct {
	// The references that are unused in their own spelling, but used or pending in another.
	Spellings []Spelling `json:"spellings"`

	// The id of a transaction with the given fingerprint in this node's mempool, or `null`.
	Pending *TransactionID `json:"pending"`

	// The height of the latest committed block.
	Height Height `json:"height"`

	// Always `node`, because the response has no proof.
	Trust Trust `json:"trust"`
}

// Spelling is a reference that an account has used in another letter case or Unicode form.
type Spelling struct {
	// The reference in the request.
	Reference IdempotencyKey `json:"reference"`

	// The spelling in which the account has used it.
	Used IdempotencyKey `json:"used"`
}

// IdempotencyKey is a name for a payment, such as an invoice number, that is unique among the payments of its sender.
// It is public.
type IdempotencyKey = string

// PendingNonceView is an account's nonces, as returned by `pending_nonce`.
type PendingNonceView struct {
	// The account's next nonce after the latest committed block.
	Nonce Nonce `json:"nonce"`

	// The lowest nonce that is neither committed nor in this node's mempool. Use it for the next transaction.
	PendingNonce Nonce `json:"pending_nonce"`

	// The number of the account's transactions in this node's mempool.
	Pending uint64 `json:"pending"`

	// The first 100 unused nonces below the account's highest pending one. Later transactions wait for them.
	Missing []Nonce `json:"missing"`

	// The reason why the pending transaction with `nonce` is not valid in the current state, or `null`. Another
	// transaction with that nonce can replace it.
	Blocked *string `json:"blocked"`

	// The height of the latest committed block.
	Height Height `json:"height"`

	// Always `node`, because nothing proves the contents of a mempool.
	Trust Trust `json:"trust"`
}

// EventsView is a page of notifications, as returned by `poll_events`.
type EventsView struct {
	// Up to 100 notifications in chain order.
	Notices []Notice `json:"notices"`

	// The position up to which the node has searched. Pass it as `since` to continue.
	Cursor Cursor `json:"cursor"`

	// Always `node`, because nothing proves that the notifications are correct and complete.
	Trust Trust `json:"trust"`
}

// Notice is a notification to a subscriber about a committed transaction or block.
type Notice struct{ Union }

// UnmarshalJSON decodes a known variant, and keeps an unknown one as JSON.
func (u *Notice) UnmarshalJSON(data []byte) error {
	return u.decode(data, func(tag string) any {
		switch tag {
		case "transaction":
			return new(TransactionNotice)
		case "block":
			return new(BlockNotice)
		}
		return nil
	})
}

// Action is a forced transfer, a mint or burn by a call, a change of a hold, or an account's departure from its
// organisation. Fields that do not apply are omitted. A party's `account` is `null` if only its reserved Ethereum
// address is known.
type Action struct {
	// The type of the action.
	Type ActionKind `json:"type"`

	// The asset's Ethereum address, which is zero for the native asset.
	Token *Address `json:"token,omitzero"`

	// The asset's id. It can be absent if the transaction changed no balance of that asset.
	Asset *AssetID `json:"asset,omitzero"`

	// The amount that moved, in the asset's smallest unit. The decision on a hold moves nothing.
	Amount *Amount `json:"amount,omitzero"`

	// The holder that lost the amount, the hold's payer, or the account that left its organisation.
	From *PartyView `json:"from,omitzero"`

	// The account that received the amount, or the beneficiary of a hold that was created or decided.
	To *PartyView `json:"to,omitzero"`

	// The beneficiary of the hold from which a forced transfer took the amount.
	Beneficiary *PartyView `json:"beneficiary,omitzero"`

	// The hold's arbiter.
	Arbiter *PartyView `json:"arbiter,omitzero"`

	// The issuer or delegate that forced the transfer.
	By *PartyView `json:"by,omitzero"`

	// The hold's id.
	Hold *Word `json:"hold,omitzero"`

	// The reason for a forced transfer, which is a user's unescaped text. A reason that is not UTF-8 or that contains a
	// zero byte is given in hexadecimal after `0x`.
	Reason *string `json:"reason,omitzero"`

	// The block time from which a new hold can only be refunded, in Unix milliseconds.
	DeadlineMs *TimestampMs `json:"deadline_ms,omitzero"`

	// The SHA-256 digest whose preimage claims a new hold.
	Digest *Word `json:"digest,omitzero"`

	// The preimage that claimed the hold.
	Preimage *Word `json:"preimage,omitzero"`
}

// ActionKind is the type of an action. - `forced_transfer`: An issuer or its delegate moved a holder's balance, or a
// part of a hold. - `token_minted`: A call minted a controlled asset. - `token_burned`: A call burned a controlled
// asset. - `hold_created`: A payer moved an amount into the escrow. - `hold_claimed`: The preimage decided a hold for
// its beneficiary. - `hold_released`: The arbiter decided a hold for its beneficiary. - `hold_refunded`: A hold was
// decided for its payer. - `hold_paid`: The escrow paid a decided hold. - `account_left`: An account left its
// organisation or was dismissed, and now has none.
type ActionKind string

// The values of ActionKind. A newer node can send others.
const (
	ActionKindForcedTransfer ActionKind = "forced_transfer"

	ActionKindTokenMinted ActionKind = "token_minted"

	ActionKindTokenBurned ActionKind = "token_burned"

	ActionKindHoldCreated ActionKind = "hold_created"

	ActionKindHoldClaimed ActionKind = "hold_claimed"

	ActionKindHoldReleased ActionKind = "hold_released"

	ActionKindHoldRefunded ActionKind = "hold_refunded"

	ActionKindHoldPaid ActionKind = "hold_paid"

	ActionKindAccountLeft ActionKind = "account_left"
)

// LightView is the validator set changes that a light client needs, as returned by `light`.
type LightView struct {
	// The last block of each completed epoch together with the next validator set, oldest first and at most 100. The list
	// is empty if the requested epoch has not ended.
	Ends []EpochEnd `json:"ends"`
}

// EpochEnd is a proof of a validator set change. It consists of an epoch's last block and the next validator set,
// whose hash is in that block's execution result.
type EpochEnd struct {
	// The last block of the epoch, certified by the outgoing validator set.
	Last CertifiedHeader `json:"last"`

	// The validator set that certifies blocks from the next height on.
	Validators ValidatorSet `json:"validators"`
}

// ValidatorSet is the validators of one epoch. A validator's position in this list is its index.
type ValidatorSet = []Validator

// UnconfirmedView is a page of a node's mempool, as returned by `unconfirmed_txs`.
type UnconfirmedView struct {
	// The total number of transactions in the mempool.
	Total uint64 `json:"total"`

	// The transactions on this page, oldest first.
	Transactions []TransactionView `json:"transactions"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// NumUnconfirmedView is the size of a node's mempool, as returned by `num_unconfirmed_txs`.
type NumUnconfirmedView struct {
	// The number of transactions in the mempool.
	Total uint64 `json:"total"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`
}

// BlockRowPage is one page of a list.
type BlockRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []BlockRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// BlockRow is a block in a list.
type BlockRow struct {
	// The block's height.
	Height Height `json:"height"`

	// The block's hash.
	Hash BlockHash `json:"hash"`

	// The block's time, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The epoch whose validators certified the block.
	Epoch Epoch `json:"epoch"`

	// The number of transactions in the block.
	TransactionCount uint64 `json:"transaction_count"`
}

// TransactionRowPage is one page of a list.
type TransactionRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []TransactionRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// TransactionRow is a committed transaction in a list.
type TransactionRow struct {
	// The transaction's id.
	ID TransactionID `json:"id"`

	// The height of the transaction's block.
	Height Height `json:"height"`

	// The transaction's position in its block, counted from 0.
	Index uint64 `json:"index"`

	// The time of the transaction's block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The account that sent the transaction.
	Sender AccountID `json:"sender"`

	// Whether the transaction succeeded. A failed one has no movements and no documents.
	Success bool `json:"success"`

	// The type of each instruction, such as `transfer`.
	Instructions []string `json:"instructions"`

	// The amounts that the transaction transferred, minted, burned or moved in contract calls, in order.
	Movements []Movement `json:"movements"`

	// The digests of the documents that the transaction anchored.
	Documents []Digest `json:"documents"`

	// The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none.
	Actions []Action `json:"actions,omitzero"`
}

// BlockAtView is the last block at or before a time.
type BlockAtView struct {
	// The block's height, or 0 if the time is between genesis and the first block.
	Height Height `json:"height"`

	// The block's time, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// Whether this is the node's latest block, in which case a later one may still fall before the time.
	Latest bool `json:"latest"`

	// Always `node`. To verify the response, get proofs of this header and the next one.
	Trust Trust `json:"trust"`
}

// AssetViewPage is one page of a list.
type AssetViewPage struct {
	// The items. A page can be short or empty although more follow.
	Items []AssetView `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// AssetView is an asset, as returned by `asset`.
type AssetView struct {
	// The id of the asset.
	ID AssetID `json:"id"`

	// The account that created the asset and may mint it, or `null` for the native asset.
	Issuer *AccountID `json:"issuer"`

	// The asset's ticker symbol, such as `EUR`.
	Symbol string `json:"symbol"`

	// The number of decimal places with which amounts of the asset are displayed.
	Decimals uint64 `json:"decimals"`

	// The rules that determine which operations are allowed on the asset.
	Rules AssetRules `json:"rules"`

	// The maximum supply in the asset's smallest unit, or `null` if there is no limit.
	SupplyMax *Amount `json:"supply_max"`

	// The current total supply, in the asset's smallest unit.
	Supply Amount `json:"supply"`
}

// HolderRowPage is one page of a list.
type HolderRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []HolderRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// HolderRow is an account that holds an asset.
type HolderRow struct {
	// The holder's address.
	Address AccountID `json:"address"`

	// The balance in the asset's smallest unit.
	Amount Amount `json:"amount"`

	// Whether the issuer has frozen the balance.
	Frozen bool `json:"frozen"`
}

// OrganisationViewPage is one page of a list.
type OrganisationViewPage struct {
	// The items. A page can be short or empty although more follow.
	Items []OrganisationView `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// OrganisationView is an organisation, as returned by `organisation`.
type OrganisationView struct {
	// The id of the organisation, which is its identity key.
	ID OrganisationID `json:"id"`

	// The name of the organisation.
	Name string `json:"name"`

	// The status of the organisation, which determines whether its accounts may send transactions.
	Status AccountStatus `json:"status"`

	// The total number of bytes of state that are charged to the organisation's accounts.
	StateBytes uint64 `json:"state_bytes"`
}

// ActivityPointSeries values at regular times, oldest first.
type ActivityPointSeries struct {
	// The points. They cover only the part of the period from genesis to the latest block.
	Points []ActivityPoint `json:"points"`

	// The first block that the series covers. It is present only if earlier blocks are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// Always `node`, because a series has no proof.
	Trust Trust `json:"trust"`
}

// ActivityPoint is the activity of an organisation in one interval.
type ActivityPoint struct {
	// The first millisecond of the interval.
	FromMs TimestampMs `json:"from_ms"`

	// The first millisecond after the interval.
	ToMs TimestampMs `json:"to_ms"`

	// The number of committed transactions, including failed ones.
	Transactions uint64 `json:"transactions"`
}

// AccountRowPage is one page of a list.
type AccountRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []AccountRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// AccountRow is an account in a list.
type AccountRow struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The organisation to which the account belongs, if any.
	Organisation *OrganisationID `json:"organisation"`

	// Whether the account is active, frozen or closed.
	Status AccountStatus `json:"status"`

	// The account's roles.
	Roles Roles `json:"roles"`

	// The balance of the native asset.
	Balance Amount `json:"balance"`
}

// BalancePointSeries values at regular times, oldest first.
type BalancePointSeries struct {
	// The points. They cover only the part of the period from genesis to the latest block.
	Points []BalancePoint `json:"points"`

	// The first block that the series covers. It is present only if earlier blocks are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// Always `node`, because a series has no proof.
	Trust Trust `json:"trust"`
}

// BalancePoint is a balance at the start or end of an interval.
type BalancePoint struct {
	// The time, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The last block before that time.
	Height Height `json:"height"`

	// The balance after that block, in the asset's smallest unit.
	Balance Amount `json:"balance"`
}

// StatementAnswer is one page of a statement.
type StatementAnswer struct {
	// The account's address.
	Account AccountID `json:"account"`

	// The asset's id.
	Asset AssetID `json:"asset"`

	// The asset's symbol. Different issuers can use the same symbol.
	Symbol string `json:"symbol"`

	// The number of decimals with which amounts are displayed.
	Decimals uint64 `json:"decimals"`

	// The account that issues the asset, or `null` for the native asset.
	Issuer *AccountID `json:"issuer"`

	// The first millisecond of the period, or `null` if it starts at genesis.
	FromMs *TimestampMs `json:"from_ms"`

	// The first millisecond after the period, or `null` if it ends with the latest block.
	ToMs *TimestampMs `json:"to_ms"`

	// Whether the chain has a block after the period. If not, the statement is provisional, because it covers only the
	// time up to the closing block.
	PeriodEnded bool `json:"period_ended"`

	// The balance after the last block before the period.
	Opening BalanceAt `json:"opening"`

	// The balance after the last block before the end of the period.
	Closing BalanceAt `json:"closing"`

	// The account's address with a checksum, as `quorate1…` or `0x…`. It is absent if the response has a proof.
	AccountAddress *string `json:"account_address,omitzero"`

	// The movements, oldest first. A transfer from the account to itself appears as a debit and a credit.
	Movements []Line `json:"movements"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the period may have later
	// movements.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The cursor of the next page. It is absent on the last page.
	Next *string `json:"next,omitzero"`

	// The proof of the latest block in `evidence`. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`

	// The proofs of the balances and movements. They are present only if the request set `prove`.
	Evidence *Evidence `json:"evidence,omitzero"`
}

// BalanceAt is a balance after a block.
type BalanceAt struct {
	// The block's height, or 0 for genesis.
	Height Height `json:"height"`

	// The block's time in Unix milliseconds, or `null` for genesis.
	TimestampMs *TimestampMs `json:"timestamp_ms"`

	// The balance in the asset's smallest unit.
	Balance Amount `json:"balance"`
}

// Line is a movement in a statement.
type Line struct {
	// The time of the block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The height of the block.
	Height Height `json:"height"`

	// The position of the transaction in the block.
	Index uint64 `json:"index"`

	// The transaction's id.
	Transaction TransactionID `json:"transaction"`

	// `true` if the amount was added to the balance, and `false` if it was subtracted.
	Credit bool `json:"credit"`

	// The other account of a transfer, or `null` if the amount was minted or burned, or is a `remainder`.
	Counterparty *AccountID `json:"counterparty"`

	// The amount in the asset's smallest unit.
	Amount Amount `json:"amount"`

	// The balance after the movement.
	Balance Amount `json:"balance"`

	// The memo of a transfer, as raw bytes and not as hexadecimal digits. It is empty if there is none.
	Memo Bytes `json:"memo"`

	// Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`.
	Contract bool `json:"contract,omitzero"`

	// Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties the
	// chain does not record. The field is omitted if it is `false`.
	Remainder bool `json:"remainder,omitzero"`

	// The counterparty's address with a checksum, as `quorate1…` or `0x…`. If `counterparty` is `null`, it is the Ethereum
	// address of a native account that the node has not named.
	CounterpartyAddress *string `json:"counterparty_address,omitzero"`

	// The payer's or the minter's reference, which is its idempotency key.
	Reference *string `json:"reference,omitzero"`

	// The forced transfers, holds, mints and burns behind a contract call's movement. The field is omitted if there are
	// none.
	Actions []Action `json:"actions,omitzero"`
}

// Evidence is the proofs from which a verifier rebuilds a statement.
type Evidence struct {
	// The state before the period.
	Opening Boundary `json:"opening"`

	// The state at the end of the period.
	Closing Boundary `json:"closing"`

	// The transactions that changed the balance, that debited the account or that it sent, grouped by block and oldest
	// first.
	Blocks []BlockEvidence `json:"blocks"`

	// The native accounts that the transactions' logs name only by their Ethereum addresses. They need no proof, because
	// such an address is a hash of the account's own. The field is omitted if there are none.
	Parties []AccountID `json:"parties,omitzero"`
}

// Boundary is the proof of the state at a point in time.
type Boundary struct {
	// The last block before that time, or `null` for genesis.
	Block *CertifiedHeader `json:"block"`

	// The execution result of genesis, to which the first block commits. It is present only if `block` is `null`.
	Genesis *BlockResult `json:"genesis,omitzero"`

	// The following block, which proves that no later block falls before that time, or `null` if there is none yet.
	Next *CertifiedHeader `json:"next"`

	// The state entries of the account, its balance, its counters and the asset.
	Entries []EntryProof `json:"entries"`
}

// BlockEvidence is the proofs of some transactions in one block.
type BlockEvidence struct {
	// The block's header and result with their commit certificate.
	Block CertifiedHeader `json:"block"`

	// The transactions with their receipts and Merkle paths, in order.
	Transactions []TransactionProof `json:"transactions"`
}

// DataRowPage is one page of a list.
type DataRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []DataRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// DataRow is a data entry in a list.
type DataRow struct {
	// The entry's key within its namespace.
	Key Bytes `json:"key"`

	// The account that can overwrite, delete or transfer the entry.
	Owner AccountID `json:"owner"`

	// The length of the value in bytes.
	Size uint64 `json:"size"`

	// The height at which the entry was last written.
	Written Height `json:"written"`
}

// PublisherRowPage is one page of a list.
type PublisherRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []PublisherRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// PublisherRow is an account that has published an ABI or sources.
type PublisherRow struct {
	// The account whose namespace holds the publication.
	Publisher AccountID `json:"publisher"`

	// The height at which the publication was last changed.
	Written Height `json:"written"`
}

// ProposalsView is the pending governance proposals, as returned by `proposals`.
type ProposalsView struct {
	// The proposals, with the most approvals first.
	Proposals []PendingProposal `json:"proposals"`

	// Whether every post on the board was examined. If it is `false`, valid approvals may be missing.
	Complete bool `json:"complete"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// PendingProposal is a governance proposal that at least one current validator has approved.
type PendingProposal struct {
	// The hash of the chain id and of the proposed change.
	ID Digest `json:"id"`

	// The changes that the proposal would make, in words.
	Effect []ProposalEffect `json:"effect"`

	// The names of the validators that have approved.
	Approved []string `json:"approved"`

	// The identity keys of the validators that have approved.
	Identities []PublicKey `json:"identities"`

	// The names of the validators that have not approved.
	NotApproved []string `json:"not_approved"`

	// The number of approvals that the proposal needs.
	Needed uint64 `json:"needed"`

	// The time at which the oldest approval expires, in Unix milliseconds.
	ExpiresMs TimestampMs `json:"expires_ms"`

	// The proposal's instruction with its valid approvals.
	Instruction Step `json:"instruction"`
}

// ProposalEffect is one change that a governance proposal would make.
type ProposalEffect struct {
	// The kind of change, such as `parameter` or `joins`.
	Name string `json:"name"`

	// The change in words, such as `max_idle_ms: 0 becomes 60000`.
	Change string `json:"change"`
}

// CollectionRowPage is one page of a list.
type CollectionRowPage struct {
	// The items. A page can be short or empty although more follow.
	Items []CollectionRow `json:"items"`

	// The cursor of the next page, or `null` if this is the last one.
	Next *string `json:"next"`

	// The height of the latest block that the page takes into account.
	Height Height `json:"height"`

	// The first block that the node can search. It is present only if earlier blocks are missing from the results, because
	// they are pruned or not indexed.
	FirstBlock *Height `json:"first_block,omitzero"`

	// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
	Stale *HealthStatus `json:"stale,omitzero"`

	// Always `node`, because nothing proves that the list is correct and complete.
	Trust Trust `json:"trust"`
}

// CollectionRow is a private data collection in a list.
type CollectionRow struct {
	// The collection's id.
	ID CollectionID `json:"id"`

	// The collection's current terms, which are its members and rules.
	Terms CollectionTerms `json:"terms"`

	// The number of committed records, including replaced, erased and expired ones.
	Records uint64 `json:"records"`
}

// SignedAttestation is an attestation with the signature of the validator that made it.
type SignedAttestation struct {
	// The signed statement.
	Attestation Attestation `json:"attestation"`

	// The signer's index in the validator set of the attestation's epoch.
	Validator ValidatorIndex `json:"validator"`

	// The signature on the attestation, made with the validator's consensus key.
	Signature Signature `json:"signature"`
}

// Attestation is a validator's statement of its latest committed block, made in response to a client's challenge. It
// shows that the validator knew of no later block after the challenge was created. It does not prove that the block is
// final, which requires a commit certificate.
type Attestation struct {
	// The value that the client chose, which prevents an old attestation from being replayed.
	Challenge Digest `json:"challenge"`

	// The time on the validator's clock, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The epoch of the next block.
	Epoch Epoch `json:"epoch"`

	// The height of the validator's latest committed block.
	Height Height `json:"height"`

	// The hash of the latest committed block, or the chain id at height 0.
	BlockHash BlockHash `json:"block_hash"`

	// The hash of the latest committed block's execution result.
	ResultHash ResultHash `json:"result_hash"`
}

// DataManyViewAnswer is the response to a state query.
type DataManyViewAnswer struct {
	// One item for each requested key, in the order of the request. An item is `null` if its entry does not exist.
	Entries []*Written `json:"entries"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// Written is the value of a data entry, with the height at which it was written.
type Written struct {
	// The value of the entry.
	Value Bytes `json:"value"`

	// The height of the block that last wrote the entry.
	Written Height `json:"written"`
}

// ContractStorageViewAnswer is the response to a state query.
type ContractStorageViewAnswer struct {
	// The address in the request.
	Address Address `json:"address"`

	// The Keccak-256 hash of the contract's code, or `null` if the address is not a contract.
	CodeHash *Word `json:"code_hash"`

	// One item for each requested slot, in the order of the request.
	Slots []SlotView `json:"slots"`

	// Whether the request had `version_4`. The field is omitted if it is `false`.
	Version4 bool `json:"version_4,omitzero"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of the block whose resulting state was read, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
	// `timestamp_ms` with your own clock if you do not trust the node.
	AgeMs uint64 `json:"age_ms"`

	// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has
	// halted. The field is omitted otherwise, and if the request named a height.
	Stale *HealthStatus `json:"stale,omitzero"`

	// The proof of the data. It is present only if the request set `prove`.
	Proof *Proof `json:"proof,omitzero"`
}

// SlotView is a storage slot with its value.
type SlotView struct {
	// The slot's number.
	Slot Word `json:"slot"`

	// The slot's value, which is zero if the slot is empty.
	Value Word `json:"value"`
}

// ContractReadView is the result of a call, as returned by `contract_read`.
type ContractReadView struct {
	// The height of the block in whose resulting state the call ran.
	Height Height `json:"height"`

	// Always `node`, because this response has no proof and you must trust the node.
	Trust Trust `json:"trust"`

	// Whether the call succeeded.
	Success bool `json:"success"`

	// The cause of the call's failure, or `null` if it succeeded.
	Error *string `json:"error"`

	// The returned data or the revert data, as raw bytes and not as hexadecimal digits. The gas limit keeps it below 4
	// MiB.
	Output Bytes `json:"output"`

	// The gas that the call used.
	GasUsed uint64 `json:"gas_used"`
}

// ServiceQueryView is the result of a read-only query, as returned by `service_query`.
type ServiceQueryView struct {
	// The service's reply, as raw bytes and not as hexadecimal digits. It is empty if the query has failed.
	Reply Bytes `json:"reply"`

	// The reason why the query has failed, or `null` if it has succeeded.
	Error *string `json:"error"`

	// The height of the block whose resulting state was read.
	Height Height `json:"height"`

	// The timestamp of that block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The validator's signature, or `null` if the request had no challenge. Its challenge is a hash of the request and the
	// result.
	Attestation *SignedAttestation `json:"attestation"`
}

// EncodedTxView is a transaction as JSON and as bytes, as returned by `prepare_tx` and `decode_tx`.
type EncodedTxView struct {
	// The chain for which `signing_bytes` are made.
	ChainID ChainID `json:"chain_id"`

	// The account that sends the transaction.
	Account AccountID `json:"account"`

	// The transaction's sequence number among those of the sending account.
	Nonce Nonce `json:"nonce"`

	// The last height at which the transaction can be committed, or 0 if it does not expire.
	ValidUntil Height `json:"valid_until"`

	// The account whose quota pays for the transaction instead of the sender's, if any.
	Sponsor *AccountID `json:"sponsor"`

	// All steps in execution order, including those that enforce an idempotency key.
	Instructions []Step `json:"instructions"`

	// The encoded transaction body in hexadecimal. Pass it to `assemble_tx`.
	Body string `json:"body"`

	// The message to sign, in hexadecimal. Decode it, and sign the bytes with plain Ed25519 (RFC 8032).
	SigningBytes string `json:"signing_bytes"`

	// The text that an Ethereum wallet signs with `personal_sign`.
	WalletMessage string `json:"wallet_message"`

	// The 32-byte digest that a secp256k1 key signs without hashing it again, in hexadecimal.
	Secp256k1Digest string `json:"secp256k1_digest"`

	// The SHA-256 hash of `signing_bytes`, in hexadecimal. A P-256 key signs it, and it is a passkey's challenge.
	P256Digest string `json:"p256_digest"`

	// The transaction's id, or `null` if it is not signed yet.
	ID *TransactionID `json:"id"`

	// The key names of the attached signatures. The signatures are not verified.
	Signers []PublicKey `json:"signers"`

	// An explanation for the people who must sign.
	Description Description `json:"description"`
}

// Description is an explanation of a transaction.
type Description struct {
	// Sentences that name the sender, the expiry and the effect of each step.
	Lines []string `json:"lines"`

	// Risks that a signer should consider, such as a missing expiry.
	Warnings []string `json:"warnings"`
}

// AssembledView is a signed transaction, as returned by `assemble_tx`.
type AssembledView struct {
	// The transaction's id.
	ID TransactionID `json:"id"`

	// The binary encoding of the signed transaction in hexadecimal. Store it, and pass it to `broadcast_tx_commit`.
	Tx string `json:"tx"`
}

// CheckedView is the details of a transaction that passed its checks, as returned by `check_tx`.
type CheckedView struct {
	// The id of the checked transaction.
	ID TransactionID `json:"id"`

	// The sending account's next nonce. A transaction with a higher nonce waits in the mempool until the gap is filled.
	NextNonce Nonce `json:"next_nonce"`

	// The number of work units that the transaction would be charged. A contract call counts with its whole gas limit.
	Work uint64 `json:"work"`

	// The account whose quota would pay, which is the sponsor if there is one and otherwise the sender.
	Payer AccountID `json:"payer"`
}

// SimulatedView is the outcome of a simulated transaction, as returned by `simulate_tx`.
type SimulatedView struct {
	// The id of the simulated transaction.
	ID TransactionID `json:"id"`

	// The height of the state on which the simulation ran.
	Height Height `json:"height"`

	// The receipt that the transaction would produce. Its events have the gas used and the revert data of contract calls.
	Receipt ReceiptView `json:"receipt"`

	// The number of work units that the transaction would be charged. A contract call counts with its whole gas limit.
	Work uint64 `json:"work"`
}

// SubmittedView is the acknowledgement of a submitted transaction, as returned by `broadcast_tx_async` and
// `broadcast_tx_sync`.
type SubmittedView struct {
	// The id of the submitted transaction.
	ID TransactionID `json:"id"`
}

// EvidenceView is a summary of verified evidence of double signing, as returned by `broadcast_evidence`.
type EvidenceView struct {
	// The index of the validator that signed both messages, in the validator set of `epoch`.
	Validator ValidatorIndex `json:"validator"`

	// The epoch in which the messages were signed.
	Epoch Epoch `json:"epoch"`

	// The type of the conflicting messages, such as `prepare`.
	Kind string `json:"kind"`
}

// PrivatePutView is the response of `private_put`.
type PrivatePutView struct {
	// The commitment that identifies the record.
	Commitment Commitment `json:"commitment"`

	// The `put_private` step that commits the record when it is sent in a transaction. It contains the storage receipts,
	// which are the signatures by which the members' vaults confirm that they have stored the record. The step acts for
	// the account that the request named as `actor`.
	Step Step `json:"step"`
}

// PrivateRecord is a private record as one vault knows it.
type PrivateRecord struct {
	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The record's state in this vault.
	State RecordState `json:"state"`

	// Whether the record is committed, and neither replaced, erased nor expired.
	Current bool `json:"current"`

	// The record's fields. They are present if the state is `pending` or `available`.
	Fields Fields `json:"fields,omitzero"`

	// The organisation that wrote the record.
	Writer *OrganisationID `json:"writer,omitzero"`

	// The position of a committed record in its collection, starting at 1.
	Number *uint64 `json:"number,omitzero"`

	// The time of the block that committed the record, in Unix milliseconds.
	TimeMs *TimestampMs `json:"time_ms,omitzero"`

	// The block time from which a committed record is expired, in Unix milliseconds.
	ExpiryMs *TimestampMs `json:"expiry_ms,omitzero"`

	// The record that replaced this one.
	ReplacedBy *Commitment `json:"replaced_by,omitzero"`

	// The conditions under which a pending record can be committed.
	Pending *PendingRecord `json:"pending,omitzero"`

	// The members whose consent to erase the record this vault has received.
	ErasureSigners []OrganisationID `json:"erasure_signers,omitzero"`

	// Whether this vault keeps the erased record, because its organisation had been removed from the collection.
	Retained bool `json:"retained,omitzero"`
}

// RecordState is the state of a private record in one organisation's vault (record store). - `unknown`: Neither the
// chain nor this vault knows the record. - `pending`: The vault has the record, but it is not committed. -
// `available`: The record is committed, and the vault has it. - `not_fetched`: The record is committed and readable,
// but the vault has not fetched it yet. - `not_readable`: The record is committed, but this organisation may not read
// it. - `erased`: The members have erased the record. - `expired`: The record has reached its expiry time.
type RecordState string

// The values of RecordState. A newer node can send others.
const (
	RecordStateUnknown RecordState = "unknown"

	RecordStatePending RecordState = "pending"

	RecordStateAvailable RecordState = "available"

	RecordStateNotFetched RecordState = "not_fetched"

	RecordStateNotReadable RecordState = "not_readable"

	RecordStateErased RecordState = "erased"

	RecordStateExpired RecordState = "expired"
)

// PendingRecord is the conditions under which a private record that is not committed yet was last offered to the other
// members.
type PendingRecord struct {
	// The only account that can commit the record.
	Actor AccountID `json:"actor"`

	// The record that this one would replace.
	Replaces *Commitment `json:"replaces,omitzero"`

	// The latest block time at which the record can be committed, in Unix milliseconds.
	UntilMs TimestampMs `json:"until_ms"`
}

// PrivateListView is a page of `private_list`.
type PrivateListView struct {
	// The records, in ascending order of number.
	Records []PrivateRecord `json:"records"`

	// The records of this page that a search could not examine, and that may therefore match.
	Unexamined []UnexaminedRecord `json:"unexamined"`

	// The value of `after` for the next page, or `null` if this page reaches the end of the collection.
	Next *uint64 `json:"next"`

	// The height of the last block that the vault has applied.
	Height Height `json:"height"`
}

// UnexaminedRecord is a committed private record whose fields a vault (record store) cannot read.
type UnexaminedRecord struct {
	// The record's position in its collection.
	Number uint64 `json:"number"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The reason why the vault cannot read the fields.
	State RecordState `json:"state"`
}

// PrivateEraseView is the response of `private_erase`.
type PrivateEraseView struct {
	// Whether the chain has already erased the record, or no longer lists it after disaster recovery.
	Erased bool `json:"erased"`

	// Whether this call has deleted the vault's own copy. It does so in place of giving consent if the organisation was
	// removed from the collection, or if the chain no longer lists the record.
	Deleted bool `json:"deleted"`

	// The members that have agreed so far.
	Signers []OrganisationID `json:"signers"`

	// The number of members that must agree.
	Needed uint64 `json:"needed"`

	// The `erase_private` step, once enough members have agreed. Any account can send it.
	Step *Step `json:"step,omitzero"`

	// The members whose vaults could not be sent this consent, each with the reason.
	Silent []SilentMember `json:"silent"`
}

// SilentMember is a member organisation of a private data collection whose vaults (record stores) did not respond, or
// refused a request.
type SilentMember struct {
	// The member's id.
	Organisation OrganisationID `json:"organisation"`

	// The member's display name, which a chain admin has chosen.
	Name string `json:"name"`

	// A description of the failure.
	Reason string `json:"reason"`
}

// PrivateDiscloseView is the response of `private_disclose`.
type PrivateDiscloseView struct {
	// The disclosure file, which is a saved proof. Save it as JSON, and check it with `quorate proof verify`.
	File json.RawMessage `json:"file"`
}

// PrivateOpenView is the response of `private_open`. It covers the first records of the request, and at least one. It
// ends early once the vault has read 1 MiB, so request the remaining records again.
type PrivateOpenView struct {
	// The opened records, in the order of the request.
	Records []OpenedRecord `json:"records"`

	// The requested records for which the vault revealed no field.
	Unopened []UnopenedRecord `json:"unopened"`
}

// OpenedRecord: chosen fields of a private record, with everything that is needed to compute the record's digest from
// them.
type OpenedRecord struct {
	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The number of fields in the record, including the hidden ones.
	Count uint64 `json:"count"`

	// The Merkle root of the leaves of all fields.
	Root MerkleRoot `json:"root"`

	// The chosen fields, in the record's order.
	Fields []SaltedField `json:"fields"`

	// The proof of the transaction that committed the record.
	Transaction *Proof `json:"transaction,omitzero"`
}

// SaltedField is a private record's field with its salt and its Merkle proof.
type SaltedField struct {
	// The field's position in the record, starting at 0.
	Index uint64 `json:"index"`

	// The field's name.
	Name string `json:"name"`

	// The field's value.
	Value FieldValue `json:"value"`

	// The field's salt, which reveals nothing about the other fields.
	Salt Digest `json:"salt"`

	// The hashes of the sibling nodes on the path from the field's leaf to the root, starting at the leaf.
	Siblings []MerkleRoot `json:"siblings"`
}

// UnopenedRecord is a record for which `private_open` revealed no field.
type UnopenedRecord struct {
	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The record's state in this vault. With `available`, the record has none of the chosen fields.
	State RecordState `json:"state"`
}

// PrivateStatusView is the response of `private_status`.
type PrivateStatusView struct {
	// The organisation to which this vault belongs.
	Organisation OrganisationID `json:"organisation"`

	// This vault's public key.
	Key PublicKey `json:"key"`

	// The height of the last block that this vault has applied.
	Height Height `json:"height"`

	// Whether this vault is catching up with the chain, so that the list of collections may be incomplete.
	CatchingUp bool `json:"catching_up"`

	// The reason why this vault serves or exchanges nothing, or `null` if it works.
	Problem *string `json:"problem"`

	// The collections of which the organisation is or was a member, in ascending order of id.
	Collections []CollectionStatus `json:"collections"`

	// The value of `after` for the next page, or `null` if there are no more collections.
	Next *CollectionID `json:"next"`
}

// CollectionStatus is the state of one private data collection in this vault (record store) and in those of the other
// members.
type CollectionStatus struct {
	// The collection's id.
	Collection CollectionID `json:"collection"`

	// The collection's name.
	Name string `json:"name"`

	// The version of the collection's terms (its members and rules).
	Version uint64 `json:"version"`

	// Whether this vault's organisation is a member under the current terms.
	Member bool `json:"member"`

	// The reason why this vault does not exchange the collection's records, or `null` if it does.
	Problem *string `json:"problem"`

	// The number of records that this vault stores, including pending and retained ones.
	Stored uint64 `json:"stored"`

	// The number of stored records that are not committed.
	Pending uint64 `json:"pending"`

	// The number of erased records that this vault keeps, because its organisation had been removed.
	Retained uint64 `json:"retained"`

	// The vaults of all members, including this one. A member without a vault has one entry without a key.
	Vaults []MemberVault `json:"vaults"`
}

// MemberVault is one member organisation's vault (its store of private records), with the status that it reported or
// the reason why there is none.
type MemberVault struct {
	// The member's id.
	Organisation OrganisationID `json:"organisation"`

	// The member's display name, which a chain admin has chosen.
	Name string `json:"name"`

	// The vault's public key, or `null` if the member has published none.
	Key *PublicKey `json:"key"`

	// The vault's own report, which nothing proves. It is `null` if the vault did not respond.
	Report *VaultReport `json:"report"`

	// The reason why there is no report, in words.
	Problem *string `json:"problem"`
}

// VaultReport is the status that a vault (an organisation's store of private records) reports for one collection.
type VaultReport struct {
	// The height of the last block that the vault has applied.
	Height Height `json:"height"`

	// Whether the vault is catching up with the chain, so that the counts may be incomplete.
	CatchingUp bool `json:"catching_up"`

	// The number of readable records that the vault lacks.
	Missing uint64 `json:"missing"`

	// The number of erased or expired records that the vault has yet to delete.
	ToDelete uint64 `json:"to_delete"`

	// Up to 100 records that are not erased yet, and whose erasure the vault has signed.
	ErasuresSigned []Commitment `json:"erasures_signed"`
}

// PrivateExportView is a page of `private_export`.
type PrivateExportView struct {
	// The records that the vault stores, in the collection's order.
	Records []ExportedRecord `json:"records"`

	// The records of this page that the vault may read but has not fetched yet.
	Missing []UnexaminedRecord `json:"missing"`

	// The value of `after` for the next page, or `null` if this page reaches the end of the collection.
	Next *uint64 `json:"next"`
}

// ExportedRecord is a private record with everything that is needed to restore it.
type ExportedRecord struct {
	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The organisation that wrote the record.
	Writer OrganisationID `json:"writer"`

	// The secret seed of the fields' salts.
	Seed Digest `json:"seed"`

	// The record's fields.
	Fields Fields `json:"fields"`

	// The record's time, collection terms (members and rules) and vault descriptors (keys and addresses) as the exporting
	// vault knew them, as raw bytes and not as hexadecimal digits. A vault imports the record only once it knows at least
	// as much.
	Origin Bytes `json:"origin"`
}

// PrivateImportView is the response of `private_import`.
type PrivateImportView struct {
	// The outcome for each record, in the order of the request.
	Outcomes []ImportOutcome `json:"outcomes"`
}

// ImportOutcome is the outcome of importing one record. - `stored`: The vault has stored the record. -
// `already_stored`: The vault already had the record. - `erased`: The record was not stored, because it has been
// erased. - `expired`: The record was not stored, because it has expired. - `unknown`: The record was not stored,
// because the chain does not list it. - `invalid`: The record was not stored, because its fields do not match its
// commitment. - `no_space`: The record was not stored, because its writer has reached the vault's storage limit or the
// disk is nearly full. - `behind`: The record was not stored, because this node's collection terms are unsigned, or
// its terms or vault descriptors are older than those of the exporting vault.
type ImportOutcome string

// The values of ImportOutcome. A newer node can send others.
const (
	ImportOutcomeStored ImportOutcome = "stored"

	ImportOutcomeAlreadyStored ImportOutcome = "already_stored"

	ImportOutcomeErased ImportOutcome = "erased"

	ImportOutcomeExpired ImportOutcome = "expired"

	ImportOutcomeUnknown ImportOutcome = "unknown"

	ImportOutcomeInvalid ImportOutcome = "invalid"

	ImportOutcomeNoSpace ImportOutcome = "no_space"

	ImportOutcomeBehind ImportOutcome = "behind"
)

// KeySignature is a signature on a transaction in the form that its signer returned, with the name of the key that
// made it.
type KeySignature struct {
	// The name of the signer's key, which also shows its kind. The name of an Ed25519 key is its public key. For a
	// secp256k1 key, you can give its Ethereum address instead.
	Key string `json:"key"`

	// The signature, as raw bytes and not as hexadecimal digits. An Ed25519 signature has 64 bytes. An ECDSA signature is
	// in DER form, or is `r` and `s` with an optional `v`. Its `s` may be high.
	Signature Bytes `json:"signature"`

	// The `authenticatorData` of a passkey's assertion, as raw bytes and not as hexadecimal digits.
	AuthenticatorData Bytes `json:"authenticator_data,omitzero"`

	// The `clientDataJSON` of a passkey's assertion, as raw bytes and not as hexadecimal digits.
	ClientData Bytes `json:"client_data,omitzero"`
}

// ErrorBody is the body of an error response.
type ErrorBody struct {
	Error ErrorObject `json:"error"`
}

// ErrorObject is an error that the node reports.
type ErrorObject struct {
	Code int64 `json:"code"`

	// A description for people. Do not match on it, because it may change.
	Message string `json:"message"`

	Data ErrorData `json:"data"`
}

// ErrorData is the error's stable name, and details that depend on it.
type ErrorData struct {
	Reason ErrorReason `json:"reason"`
}

// ErrorReason is the stable name of an error.
type ErrorReason string

// The values of ErrorReason. A newer node can send others.
const (
	ErrorReasonParseError ErrorReason = "parse_error"

	ErrorReasonInvalidRequest ErrorReason = "invalid_request"

	ErrorReasonUnknownMethod ErrorReason = "unknown_method"

	ErrorReasonBadParameters ErrorReason = "bad_parameters"

	ErrorReasonInternal ErrorReason = "internal"

	ErrorReasonMethodNotAllowed ErrorReason = "method_not_allowed"

	ErrorReasonUnsupportedMediaType ErrorReason = "unsupported_media_type"

	ErrorReasonBodyTooLarge ErrorReason = "body_too_large"

	ErrorReasonBatchTooLarge ErrorReason = "batch_too_large"

	ErrorReasonResponseTooLarge ErrorReason = "response_too_large"

	ErrorReasonTimeout ErrorReason = "timeout"

	ErrorReasonBusy ErrorReason = "busy"

	ErrorReasonStopping ErrorReason = "stopping"

	ErrorReasonNotFound ErrorReason = "not_found"

	ErrorReasonNotIndexed ErrorReason = "not_indexed"

	ErrorReasonPruned ErrorReason = "pruned"

	ErrorReasonBehind ErrorReason = "behind"

	ErrorReasonStale ErrorReason = "stale"

	ErrorReasonNotProvable ErrorReason = "not_provable"

	ErrorReasonNotAValidator ErrorReason = "not_a_validator"

	ErrorReasonUnauthenticated ErrorReason = "unauthenticated"

	ErrorReasonForbidden ErrorReason = "forbidden"

	ErrorReasonHostRefused ErrorReason = "host_refused"

	ErrorReasonOriginRefused ErrorReason = "origin_refused"

	ErrorReasonRateLimited ErrorReason = "rate_limited"

	ErrorReasonTooManySubscriptions ErrorReason = "too_many_subscriptions"

	ErrorReasonUndecodable ErrorReason = "undecodable"

	ErrorReasonTransactionTooLarge ErrorReason = "transaction_too_large"

	ErrorReasonWrongChain ErrorReason = "wrong_chain"

	ErrorReasonInvalidSignature ErrorReason = "invalid_signature"

	ErrorReasonUnknownAccount ErrorReason = "unknown_account"

	ErrorReasonAccountFrozen ErrorReason = "account_frozen"

	ErrorReasonUnauthorised ErrorReason = "unauthorised"

	ErrorReasonWrongNonce ErrorReason = "wrong_nonce"

	ErrorReasonNonceTaken ErrorReason = "nonce_taken"

	ErrorReasonExpired ErrorReason = "expired"

	ErrorReasonDuplicate ErrorReason = "duplicate"

	ErrorReasonAlreadyCommitted ErrorReason = "already_committed"

	ErrorReasonPoolFull ErrorReason = "pool_full"

	ErrorReasonCommitTimeout ErrorReason = "commit_timeout"

	ErrorReasonNoRole ErrorReason = "no_role"

	ErrorReasonQuotaSpent ErrorReason = "quota_spent"

	ErrorReasonDiskLow ErrorReason = "disk_low"

	ErrorReasonNotYet ErrorReason = "not_yet"

	ErrorReasonUndecided ErrorReason = "undecided"

	ErrorReasonContractsDisabled ErrorReason = "contracts_disabled"

	ErrorReasonWrongEVMChain ErrorReason = "wrong_evm_chain"

	ErrorReasonBadGasLimit ErrorReason = "bad_gas_limit"

	ErrorReasonTlsRequired ErrorReason = "tls_required"

	ErrorReasonNoVault ErrorReason = "no_vault"

	ErrorReasonVaultCatchingUp ErrorReason = "vault_catching_up"

	ErrorReasonVaultFailed ErrorReason = "vault_failed"

	ErrorReasonVaultFull ErrorReason = "vault_full"

	ErrorReasonKeyNotPublished ErrorReason = "key_not_published"

	ErrorReasonUnknownCollection ErrorReason = "unknown_collection"

	ErrorReasonNotMember ErrorReason = "not_member"

	ErrorReasonNotWriter ErrorReason = "not_writer"

	ErrorReasonOrganisationFrozen ErrorReason = "organisation_frozen"

	ErrorReasonTermsNotSigned ErrorReason = "terms_not_signed"

	ErrorReasonRecordTooLarge ErrorReason = "record_too_large"

	ErrorReasonRecordUnavailable ErrorReason = "record_unavailable"

	ErrorReasonRecordReplaced ErrorReason = "record_replaced"

	ErrorReasonTooFewCopies ErrorReason = "too_few_copies"
)

// BatchView is the result of submitting a batch of transactions.
type BatchView struct {
	Taken int64 `json:"taken"`

	Refused []RefusedView `json:"refused"`
}

// RefusedView is a rejected transaction of a batch, with its index in the request.
type RefusedView struct {
	Index int64 `json:"index"`

	Error ErrorObject `json:"error"`
}

// GenesisDocument is the chain's genesis document.
type GenesisDocument = json.RawMessage

// RegisterOrganisationStep creates an organisation. The actor must be a chain admin.
type RegisterOrganisationStep struct {
	Type string `json:"type"`

	// The new organisation's id, which is its public identity key.
	Organisation OrganisationID `json:"organisation"`

	// The organisation's display name.
	Name string `json:"name"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetOrganisationStatusStep: freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed
// organisation cannot send transactions. The actor must be a chain admin.
type SetOrganisationStatusStep struct {
	Type string `json:"type"`

	// The organisation to change.
	Organisation OrganisationID `json:"organisation"`

	// The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed.
	Status AccountStatus `json:"status"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RegisterAccountStep creates an account. The actor must be a chain admin or an admin of the new account's
// organisation. On an open chain, any account can create a `member` account without an organisation.
type RegisterAccountStep struct {
	Type string `json:"type"`

	// The new account's address, which is its first public key.
	Account AccountID `json:"account"`

	// The organisation to which the new account belongs, if any.
	Organisation *OrganisationID `json:"organisation"`

	// The new account's roles. Only a chain admin can grant `issuer` or `deployer`.
	Roles Roles `json:"roles"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetAccountKeysStep replaces an account's keys and threshold. The actor must be the account itself or an admin that
// manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys.
type SetAccountKeysStep struct {
	Type string `json:"type"`

	// The account whose keys are replaced.
	Account AccountID `json:"account"`

	// The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in the
	// account's address.
	Keys []AccountKey `json:"keys"`

	// The total weight that the signatures of a transaction must reach.
	Threshold uint64 `json:"threshold"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetAccountRolesStep replaces an account's roles. The actor must be an admin that manages the account. Only a chain
// admin can grant or revoke `issuer` or `deployer`.
type SetAccountRolesStep struct {
	Type string `json:"type"`

	// The account whose roles are replaced.
	Account AccountID `json:"account"`

	// The complete set of new roles.
	Roles Roles `json:"roles"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetAccountStatusStep: freezes, unfreezes or closes an account. The actor must be an admin that manages the account,
// but an account can also close itself. Closing is permanent and requires that the account holds no assets.
type SetAccountStatusStep struct {
	Type string `json:"type"`

	// The account to change.
	Account AccountID `json:"account"`

	// The account's new status.
	Status AccountStatus `json:"status"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetAccountOrganisationStep assigns an account without an organisation to one. The actor must be a chain admin. If
// the account has already sent a transaction, it must sign too. This instruction requires protocol version 2.
type SetAccountOrganisationStep struct {
	Type string `json:"type"`

	// The account to assign.
	Account AccountID `json:"account"`

	// The organisation to which the account will belong permanently.
	Organisation OrganisationID `json:"organisation"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// TransferStep transfers an amount of an asset from the actor to another account.
type TransferStep struct {
	Type string `json:"type"`

	// The recipient. On an open chain, the transfer creates this account if it does not exist.
	To AccountID `json:"to"`

	// The asset to transfer.
	Asset AssetID `json:"asset"`

	// The amount in the asset's smallest unit. It must not be zero.
	Amount Amount `json:"amount"`

	// Arbitrary data for the recipient, of at most 256 bytes.
	Memo Bytes `json:"memo"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// CreateAssetStep creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the
// symbol. The actor must have the `issuer` role.
type CreateAssetStep struct {
	Type string `json:"type"`

	// The asset's symbol, such as `EUR`. It must be unique among the issuer's assets.
	Symbol string `json:"symbol"`

	// The number of decimals with which amounts are displayed, at most 38.
	Decimals uint64 `json:"decimals"`

	// Whether the asset is mintable, burnable and freezable.
	Rules AssetRules `json:"rules"`

	// The maximum supply in the asset's smallest unit, if there is a limit.
	SupplyMax *Amount `json:"supply_max"`

	// The initial supply in the asset's smallest unit, which the issuer receives. It can be zero.
	Supply Amount `json:"supply"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// MintStep increases the supply of a mintable asset. The actor must be the asset's issuer.
type MintStep struct {
	Type string `json:"type"`

	// The asset to mint.
	Asset AssetID `json:"asset"`

	// The account that receives the minted amount.
	To AccountID `json:"to"`

	// The amount in the asset's smallest unit. It must not be zero.
	Amount Amount `json:"amount"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// BurnStep destroys an amount of a burnable asset from the actor's balance.
type BurnStep struct {
	Type string `json:"type"`

	// The asset to burn.
	Asset AssetID `json:"asset"`

	// The amount in the asset's smallest unit. It must not be zero.
	Amount Amount `json:"amount"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// FreezeHolderStep freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive
// that asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder.
type FreezeHolderStep struct {
	Type string `json:"type"`

	// The asset to which the freeze applies.
	Asset AssetID `json:"asset"`

	// The account to freeze or unfreeze.
	Holder AccountID `json:"holder"`

	// `true` to freeze the holder, or `false` to unfreeze it.
	Frozen bool `json:"frozen"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// PutDataStep writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is
// new. From protocol version 2, the namespace's account can also overwrite an entry whose owner is closed.
type PutDataStep struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace, of at most 128 bytes.
	Key Bytes `json:"key"`

	// The new value, of at most 16 KiB.
	Value Bytes `json:"value"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// DeleteDataStep deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's
// account or the owner's admins can also delete an entry whose owner is closed.
type DeleteDataStep struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// TransferDataStep transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the
// current owner.
type TransferDataStep struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`

	// The entry's new owner.
	To AccountID `json:"to"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// AnchorDocumentStep: permanently records a document's hash, to prove that the actor knew the document at the time of
// the block.
type AnchorDocumentStep struct {
	Type string `json:"type"`

	// The document's 32-byte hash. The application chooses the hash function.
	Digest Digest `json:"digest"`

	// The document's length in bytes.
	Size uint64 `json:"size"`

	// Arbitrary data of at most 1 KiB, such as the document's name, type or hash function.
	Metadata Bytes `json:"metadata"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequireBalanceStep fails the transaction unless an account holds at least the given amount of an asset.
type RequireBalanceStep struct {
	Type string `json:"type"`

	// The account whose balance is checked.
	Account AccountID `json:"account"`

	// The asset whose balance is checked.
	Asset AssetID `json:"asset"`

	// The minimum balance, in the asset's smallest unit.
	AtLeast Amount `json:"at_least"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequireDataStep fails the transaction unless a data entry has the expected value, or is absent as expected.
type RequireDataStep struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`

	// The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist.
	Digest *Digest `json:"digest"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequireHeightBelowStep fails the transaction unless its block is below the given height.
type RequireHeightBelowStep struct {
	Type string `json:"type"`

	// The lowest height at which the transaction fails.
	Height Height `json:"height"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequirePrivateStep fails the transaction unless a private record is current, which means not replaced, erased or
// expired.
type RequirePrivateStep struct {
	Type string `json:"type"`

	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequireTimeBeforeStep fails the transaction unless the time of its block is earlier than the given time.
type RequireTimeBeforeStep struct {
	Type string `json:"type"`

	// The earliest block time at which the transaction fails, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// RequireTimeFromStep fails the transaction if the time of its block is earlier than the given time.
type RequireTimeFromStep struct {
	Type string `json:"type"`

	// The earliest block time at which the transaction succeeds, in Unix milliseconds.
	TimeMs TimestampMs `json:"time_ms"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// ChangeSeatStep: adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key
// rotation needs the approval of that validator, and any other change needs a quorum. The instruction must be alone in
// its block.
type ChangeSeatStep struct {
	Type string `json:"type"`

	// The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in
	// `card`.
	Leaves *PublicKey `json:"leaves"`

	// The validator descriptor of the validator to add, or with the new keys, if any.
	Card *Card `json:"card"`

	// The validators' approvals, in ascending order of validator index.
	Approvals []Approval `json:"approvals"`

	// A recent signature on the change by the new consensus key. It is required if `card` is given, and must be absent
	// otherwise.
	Presence *Presence `json:"presence"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetParametersStep sets the chain parameters and the protocol version, with effect from the next block. The
// instruction needs approvals from a quorum of the validators and must be alone in its block.
type SetParametersStep struct {
	Type string `json:"type"`

	// The complete set of new chain parameters.
	Parameters Parameters `json:"parameters"`

	// The protocol version, which must not be lower than the current one.
	Rules uint64 `json:"rules"`

	// The validators' approvals, in ascending order of validator index.
	Approvals []Approval `json:"approvals"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// NameAdminStep makes an account a chain admin. The instruction needs approvals from a quorum of the validators and
// must be alone in its block.
type NameAdminStep struct {
	Type string `json:"type"`

	// The account to appoint, which must not belong to an organisation. It is created if it does not exist, and unfrozen
	// if it is frozen.
	Account AccountID `json:"account"`

	// The validators' approvals, in ascending order of validator index.
	Approvals []Approval `json:"approvals"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetContractsStep sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs
// approvals from a quorum of the validators and must be alone in its block.
type SetContractsStep struct {
	Type string `json:"type"`

	// The new contract mode and EVM chain id.
	Settings ContractSettings `json:"settings"`

	// The validators' approvals, in ascending order of validator index.
	Approvals []Approval `json:"approvals"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// EthereumStep executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node
// creates for `eth_sendRawTransaction`.
type EthereumStep struct {
	Type string `json:"type"`

	// The gas limit, which must equal that of the Ethereum transaction.
	Gas uint64 `json:"gas"`

	// The Ethereum transaction, of type 0, 1 or 2.
	Raw Bytes `json:"raw"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// CallContractStep calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2
// factory.
type CallContractStep struct {
	Type string `json:"type"`

	// The address to call.
	Address Address `json:"address"`

	// The amount of the native asset to send with the call. One unit is one wei.
	Value Amount `json:"value"`

	// The gas limit, including the base cost of 21,000.
	Gas uint64 `json:"gas"`

	// The call data, which is usually a function selector and ABI-encoded arguments.
	Input Bytes `json:"input"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// LinkAddressStep: permanently links a native account or an asset to its reserved Ethereum address, so that contracts
// can use that address. Any actor can link an account, but only its issuer can link an asset.
type LinkAddressStep struct {
	Type string `json:"type"`

	// Whether `id` names an account or an asset.
	Kind LinkKind `json:"kind"`

	// The id of the account or asset, in hexadecimal.
	ID Digest `json:"id"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetVaultsStep publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys.
// Any actor can send the signed descriptor.
type SetVaultsStep struct {
	Type string `json:"type"`

	// The organisation's new vault descriptor.
	Descriptor VaultDescriptor `json:"descriptor"`

	// The signature of the organisation's identity key on the descriptor.
	Signature Signature `json:"signature"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// SetCollectionStep creates a collection of private records, or replaces its terms. Any actor can send the signed
// terms.
type SetCollectionStep struct {
	Type string `json:"type"`

	// The collection's id, which is the hash of its version 1 terms.
	Collection CollectionID `json:"collection"`

	// The next version of the terms.
	Terms CollectionTerms `json:"terms"`

	// The signatures of all new members and more than half of the previous ones, in ascending order of organisation.
	Signatures []TermsSignature `json:"signatures"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// PutPrivateStep commits a private record that enough members have stored. A vault creates this step for
// `private_put`, and only the actor that the storage receipts name can use it.
type PutPrivateStep struct {
	Type string `json:"type"`

	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The organisation that wrote the record.
	Writer OrganisationID `json:"writer"`

	// The salted digest of the record's fields.
	Digest Digest `json:"digest"`

	// The current record that this one replaces, if any.
	Replaces *Commitment `json:"replaces"`

	// The latest block time at which the storage receipts can be used, in Unix milliseconds.
	UntilMs TimestampMs `json:"until_ms"`

	// The members' storage receipts, in ascending order of organisation.
	Receipts []VaultSignature `json:"receipts"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// ErasePrivateStep marks a private record as permanently erased, after which the members' vaults delete it. A vault
// creates this step for `private_erase`, and any actor can send it.
type ErasePrivateStep struct {
	Type string `json:"type"`

	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`

	// The signatures of the members' vaults, in ascending order of organisation.
	Signatures []VaultSignature `json:"signatures"`

	// The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
	// transaction's sender.
	Actor *AccountID `json:"actor,omitzero"`
}

// OrganisationRegisteredEvent is an organisation was created.
type OrganisationRegisteredEvent struct {
	Type string `json:"type"`

	// The new organisation.
	Organisation OrganisationID `json:"organisation"`
}

// OrganisationStatusSetEvent is an organisation was frozen, unfrozen, closed or reopened.
type OrganisationStatusSetEvent struct {
	Type string `json:"type"`

	// The organisation whose status was set.
	Organisation OrganisationID `json:"organisation"`

	// The organisation's new status.
	Status AccountStatus `json:"status"`
}

// AccountRegisteredEvent is an account was created.
type AccountRegisteredEvent struct {
	Type string `json:"type"`

	// The new account.
	Account AccountID `json:"account"`

	// The organisation to which the account belongs, if any.
	Organisation *OrganisationID `json:"organisation"`

	// The account's roles.
	Roles Roles `json:"roles"`
}

// AccountKeysSetEvent is an account's keys and threshold were replaced.
type AccountKeysSetEvent struct {
	Type string `json:"type"`

	// The account whose keys were replaced.
	Account AccountID `json:"account"`
}

// AccountRolesSetEvent is an account's roles were replaced.
type AccountRolesSetEvent struct {
	Type string `json:"type"`

	// The account whose roles were replaced.
	Account AccountID `json:"account"`

	// The account's new roles.
	Roles Roles `json:"roles"`
}

// AccountStatusSetEvent is an account was frozen, unfrozen or closed.
type AccountStatusSetEvent struct {
	Type string `json:"type"`

	// The account whose status was set.
	Account AccountID `json:"account"`

	// The account's new status.
	Status AccountStatus `json:"status"`
}

// AccountOrganisationSetEvent is an account was assigned to an organisation.
type AccountOrganisationSetEvent struct {
	Type string `json:"type"`

	// The account that was assigned.
	Account AccountID `json:"account"`

	// The organisation to which the account now belongs.
	Organisation OrganisationID `json:"organisation"`
}

// TransferredEvent is an amount of an asset was transferred.
type TransferredEvent struct {
	Type string `json:"type"`

	// The account that sent the amount.
	From AccountID `json:"from"`

	// The account that received the amount.
	To AccountID `json:"to"`

	// The asset that was transferred.
	Asset AssetID `json:"asset"`

	// The amount in the asset's smallest unit.
	Amount Amount `json:"amount"`
}

// AssetCreatedEvent is an asset was created.
type AssetCreatedEvent struct {
	Type string `json:"type"`

	// The new asset's id.
	Asset AssetID `json:"asset"`

	// The account that issues the asset.
	Issuer AccountID `json:"issuer"`
}

// MintedEvent is an amount of an asset was minted.
type MintedEvent struct {
	Type string `json:"type"`

	// The asset that was minted.
	Asset AssetID `json:"asset"`

	// The account that received the amount.
	To AccountID `json:"to"`

	// The amount in the asset's smallest unit.
	Amount Amount `json:"amount"`
}

// BurnedEvent is an amount of an asset was burned.
type BurnedEvent struct {
	Type string `json:"type"`

	// The asset that was burned.
	Asset AssetID `json:"asset"`

	// The account that held the amount.
	From AccountID `json:"from"`

	// The amount in the asset's smallest unit.
	Amount Amount `json:"amount"`
}

// HolderFrozenEvent is a holder of an asset was frozen or unfrozen.
type HolderFrozenEvent struct {
	Type string `json:"type"`

	// The asset to which the freeze applies.
	Asset AssetID `json:"asset"`

	// The account that was frozen or unfrozen.
	Holder AccountID `json:"holder"`

	// Whether the holder is now frozen.
	Frozen bool `json:"frozen"`
}

// DataPutEvent is a data entry was written.
type DataPutEvent struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`
}

// DataDeletedEvent is a data entry was deleted.
type DataDeletedEvent struct {
	Type string `json:"type"`

	// The account whose namespace contained the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`
}

// DataTransferredEvent is a data entry was transferred to a new owner.
type DataTransferredEvent struct {
	Type string `json:"type"`

	// The account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace.
	Key Bytes `json:"key"`

	// The entry's previous owner.
	From AccountID `json:"from"`

	// The entry's new owner.
	To AccountID `json:"to"`
}

// DocumentAnchoredEvent is a document's hash was recorded on the ledger.
type DocumentAnchoredEvent struct {
	Type string `json:"type"`

	// The account that anchored the document.
	Account AccountID `json:"account"`

	// The document's hash.
	Digest Digest `json:"digest"`
}

// SeatChangedEvent is a validator was added, removed or replaced, or its keys were rotated, with effect from the next
// block.
type SeatChangedEvent struct {
	Type string `json:"type"`

	// The identity key of the validator that was removed or replaced, if any.
	Left *PublicKey `json:"left"`

	// The identity key of the validator that was added, if any. It equals `left` in a key rotation.
	Joined *PublicKey `json:"joined"`
}

// ParametersSetEvent is the chain parameters and the protocol version were set, with effect from the next block.
type ParametersSetEvent struct {
	Type string `json:"type"`

	// The protocol version from the next block on.
	Rules uint64 `json:"rules"`
}

// AdminNamedEvent is a governance proposal appointed a chain admin.
type AdminNamedEvent struct {
	Type string `json:"type"`

	// The account that became a chain admin.
	Account AccountID `json:"account"`
}

// ContractsSetEvent is the contract mode and the EVM chain id were set, with effect from the next block.
type ContractsSetEvent struct {
	Type string `json:"type"`

	// The new contract mode and EVM chain id.
	Settings ContractSettings `json:"settings"`
}

// ContractRanEvent is an Ethereum transaction or a contract call succeeded.
type ContractRanEvent struct {
	Type string `json:"type"`

	// The gas that the step used, after refunds.
	GasUsed uint64 `json:"gas_used"`

	// The address of the new contract, if the step was an Ethereum transaction without a recipient.
	Created *Address `json:"created"`

	// The addresses of all contracts that the step created, in ascending order. Each now has an account without roles or
	// an organisation.
	Contracts []Address `json:"contracts"`

	// The logs that contracts emitted, in order.
	Logs []Log `json:"logs"`

	// The balances that the step changed, in ascending order of account. No `transferred` event reports these movements.
	Balances []BalanceChange `json:"balances"`
}

// ContractFailedEvent is an Ethereum transaction or a contract call failed. This is the only event of its receipt.
type ContractFailedEvent struct {
	Type string `json:"type"`

	// The gas that the step used.
	GasUsed uint64 `json:"gas_used"`

	// The first 1,024 bytes of the data with which the contract reverted, if it did.
	RevertData Bytes `json:"revert_data"`
}

// AddressLinkedEvent is a native account or an asset became usable by contracts, because the chain recorded it as the
// owner of its Ethereum address. That address is derived from the id, and lies in a reserved range that no key or
// contract can have.
type AddressLinkedEvent struct {
	Type string `json:"type"`

	// The Ethereum address of the account or asset.
	Address Address `json:"address"`

	// The id of the account or asset.
	ID Digest `json:"id"`
}

// VaultsSetEvent is an organisation published the keys and addresses of its vaults, which store its private records.
type VaultsSetEvent struct {
	Type string `json:"type"`

	// The organisation whose vaults were set.
	Organisation OrganisationID `json:"organisation"`
}

// CollectionSetEvent is a collection of private records was created, or its terms (its members and rules) were
// replaced.
type CollectionSetEvent struct {
	Type string `json:"type"`

	// The collection's id.
	Collection CollectionID `json:"collection"`

	// The version of the new terms. It is 1 for a new collection.
	Version uint64 `json:"version"`
}

// PrivatePutEvent is a private record was committed.
type PrivatePutEvent struct {
	Type string `json:"type"`

	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`
}

// PrivateErasedEvent is a private record was erased.
type PrivateErasedEvent struct {
	Type string `json:"type"`

	// The record's collection.
	Collection CollectionID `json:"collection"`

	// The record's commitment.
	Commitment Commitment `json:"commitment"`
}

// TransactionNotice is a transaction that matches the query was committed.
type TransactionNotice struct {
	Type string `json:"type"`

	// The transaction's position in the chain. Pass it as `since` to resume after this notification.
	Cursor Cursor `json:"cursor"`

	// The id under which the transaction was committed.
	ID TransactionID `json:"id"`

	// The height of the block that contains the transaction.
	Height Height `json:"height"`

	// The transaction's index in its block, counted from 0.
	Index uint64 `json:"index"`

	// The receipt of the transaction. Check its `status`, because a committed transaction may have failed.
	Receipt ReceiptView `json:"receipt"`

	// The timestamp of the block that contains the transaction, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The decoded transaction.
	Transaction TransactionView `json:"transaction"`

	// Every amount that the transaction moved with its payer, payee, memo and reference, as statements list them.
	Movements []Movement `json:"movements,omitzero"`

	// The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none.
	Actions []Action `json:"actions,omitzero"`
}

// BlockNotice is a block was committed. Subscribe with the query `type = block` to receive these notifications.
type BlockNotice struct {
	Type string `json:"type"`

	// The position of the block's end. Pass it as `since` to resume after this notification.
	Cursor Cursor `json:"cursor"`

	// The height of the block.
	Height Height `json:"height"`

	// The hash of the block.
	Hash BlockHash `json:"hash"`

	// The timestamp of the block, in Unix milliseconds.
	TimestampMs TimestampMs `json:"timestamp_ms"`

	// The number of transactions in the block.
	Transactions uint64 `json:"transactions"`
}

// AccountParams has the parameters of the method account.
type AccountParams struct {
	// The address of the account, in hexadecimal or bech32m.
	Address AccountID `json:"address"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// AccountNameParams has the parameters of the method account_name.
type AccountNameParams struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// AssembleTxParams has the parameters of the method assemble_tx.
type AssembleTxParams struct {
	// The encoded transaction body in hexadecimal, as returned by `prepare_tx`.
	Body string `json:"body"`

	// The signatures, in any order. Their keys can be of different kinds.
	Signatures []KeySignature `json:"signatures"`
}

// AssetParams has the parameters of the method asset.
type AssetParams struct {
	// The id of the asset. The id of the native asset is all zeros.
	ID string `json:"id"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// AssetControlsParams has the parameters of the method asset_controls.
type AssetControlsParams struct {
	// The asset's id.
	ID string `json:"id"`

	// An account whose approval as a holder is to be read too.
	Holder *AccountID `json:"holder,omitzero"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// AttestParams has the parameters of the method attest.
type AttestParams struct {
	// 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be
	// replayed.
	Challenge string `json:"challenge"`
}

// AttestSettledParams has the parameters of the method attest_settled.
type AttestSettledParams struct {
	// 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be
	// replayed.
	Challenge string `json:"challenge"`
}

// BalanceHistoryParams has the parameters of the method balance_history.
type BalanceHistoryParams struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The asset. The default is the native asset.
	Asset string `json:"asset,omitzero"`

	// The start of the period. The default is the start of the chain.
	From string `json:"from,omitzero"`

	// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
	To string `json:"to,omitzero"`

	// The number of equal intervals into which the period is divided, from 1 to 366. The default is 30.
	Points uint64 `json:"points,omitzero"`
}

// BlockParams has the parameters of the method block.
type BlockParams struct {
	// The height of the block. The default is the latest block.
	Height *uint64 `json:"height,omitzero"`
}

// BlockAtParams has the parameters of the method block_at.
type BlockAtParams struct {
	// An instant, or a year, month or day, which stands for its last millisecond.
	Time string `json:"time"`
}

// BlockByHashParams has the parameters of the method block_by_hash.
type BlockByHashParams struct {
	// The hash of the block.
	Hash string `json:"hash"`
}

// BlockResultsParams has the parameters of the method block_results.
type BlockResultsParams struct {
	// The height of the block. The default is the latest block.
	Height *uint64 `json:"height,omitzero"`
}

// BlockSearchParams has the parameters of the method block_search.
type BlockSearchParams struct {
	// Conditions on the transactions, in the query syntax of `tx_search`.
	Query string `json:"query,omitzero"`

	// The page number, counted from 1.
	Page uint64 `json:"page,omitzero"`

	// The number of blocks per page, at most 100.
	PerPage uint64 `json:"per_page,omitzero"`

	// Searches only before this cursor. Pass `next` from the previous response to continue.
	Before string `json:"before,omitzero"`
}

// BlockchainParams has the parameters of the method blockchain.
type BlockchainParams struct {
	// The lowest height to return.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The highest height to return. The default is the latest block.
	MaxHeight *uint64 `json:"max_height,omitzero"`
}

// BroadcastEvidenceParams has the parameters of the method broadcast_evidence.
type BroadcastEvidenceParams struct {
	// The binary encoding of the evidence, in hexadecimal.
	Evidence string `json:"evidence"`
}

// CheckTxParams has the parameters of the method check_tx.
type CheckTxParams struct {
	// The binary encoding of the signed transaction, in hexadecimal.
	Tx string `json:"tx"`
}

// CollectionParams has the parameters of the method collection.
type CollectionParams struct {
	// The collection's id.
	Collection string `json:"collection"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// CollectionRecordParams has the parameters of the method collection_record.
type CollectionRecordParams struct {
	// The collection's id.
	Collection string `json:"collection"`

	// The record's commitment.
	Commitment string `json:"commitment"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// CollectionRecordsParams has the parameters of the method collection_records.
type CollectionRecordsParams struct {
	// The collection's id.
	Collection string `json:"collection"`

	// The commitment of the page's first record. The default is the newest record. Pass `next` of the previous page.
	From string `json:"from,omitzero"`

	// The maximum number of records, from 1 to 1,000. The default is 100.
	Limit uint64 `json:"limit,omitzero"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// CommitParams has the parameters of the method commit.
type CommitParams struct {
	// The height of the block. The default is the latest block.
	Height *uint64 `json:"height,omitzero"`
}

// ConsensusParamsParams has the parameters of the method consensus_params.
type ConsensusParamsParams struct {
	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// ContractCodeParams has the parameters of the method contract_code.
type ContractCodeParams struct {
	// The contract's Ethereum address.
	Address string `json:"address"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`

	// Whether to return the code that a controlled asset runs, instead of that of an asset without controls. The SDKs set
	// it when it is needed.
	Version4 bool `json:"version_4,omitzero"`
}

// ContractReadParams has the parameters of the method contract_read.
type ContractReadParams struct {
	// The contract's Ethereum address. With `null`, the input runs as init code.
	Address *string `json:"address,omitzero"`

	// The call data, as raw bytes and not as hexadecimal digits.
	Input Bytes `json:"input"`

	// The caller's Ethereum address. The default is address 0.
	From *string `json:"from,omitzero"`

	// The native units that the call sends.
	Value Amount `json:"value,omitzero"`

	// The gas limit. The default and the maximum are 16,777,216.
	Gas uint64 `json:"gas,omitzero"`

	// The height of the block in whose resulting state the call runs. The default is the latest block.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds.
	MinHeight uint64 `json:"min_height,omitzero"`
}

// ContractSettingsParams has the parameters of the method contract_settings.
type ContractSettingsParams struct {
	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// ContractStorageParams has the parameters of the method contract_storage.
type ContractStorageParams struct {
	// The contract's Ethereum address.
	Address string `json:"address"`

	// The slots, each as `0x` and 64 hexadecimal digits.
	Slots []string `json:"slots"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`

	// Whether to derive an asset's status and role slots as protocol version 4 does. The SDKs set it when it is needed.
	Version4 bool `json:"version_4,omitzero"`
}

// DataParams has the parameters of the method data.
type DataParams struct {
	// The address of the account whose namespace contains the entry.
	Namespace AccountID `json:"namespace"`

	// The entry's key within the namespace, as raw bytes and not as hexadecimal digits.
	Key Bytes `json:"key"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// DataManyParams has the parameters of the method data_many.
type DataManyParams struct {
	// The address of the account whose namespace contains the entries.
	Namespace AccountID `json:"namespace"`

	// The entries' keys within the namespace, as raw bytes and not as hexadecimal digits.
	Keys []Bytes `json:"keys"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// DecodeTxParams has the parameters of the method decode_tx.
type DecodeTxParams struct {
	// The binary encoding of a signed transaction or of a transaction body, in hexadecimal.
	Tx string `json:"tx"`
}

// DocumentParams has the parameters of the method document.
type DocumentParams struct {
	// The address of the account that anchored the document.
	Account AccountID `json:"account"`

	// The hash of the document.
	Digest string `json:"digest"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// EpochsParams has the parameters of the method epochs.
type EpochsParams struct {
	// Lists only epochs below this number. To get the next page, pass `next` from the previous response.
	Before *uint64 `json:"before,omitzero"`

	// The number of epochs per page, at most 100.
	PerPage uint64 `json:"per_page,omitzero"`
}

// EthereumAddressParams has the parameters of the method ethereum_address.
type EthereumAddressParams struct {
	// An account's address in hexadecimal or bech32m, an asset's id, or an Ethereum address.
	Address string `json:"address"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// FileParams has the parameters of the method file.
type FileParams struct {
	// The address of the shared folder's account.
	Folder AccountID `json:"folder"`

	// The path within the shared folder, with slashes between its components. The default is the root.
	Path string `json:"path,omitzero"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// HeaderParams has the parameters of the method header.
type HeaderParams struct {
	// The height of the block. The default is the latest block.
	Height *uint64 `json:"height,omitzero"`
}

// HoldParams has the parameters of the method hold.
type HoldParams struct {
	// The hold's id.
	ID string `json:"id"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// HoldsParams has the parameters of the method holds.
type HoldsParams struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The number of holds to skip. Their order changes, so read all pages at one height.
	Offset uint64 `json:"offset,omitzero"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// LightParams has the parameters of the method light.
type LightParams struct {
	// The first epoch to return. The default is 0, the epoch that starts at genesis.
	From uint64 `json:"from"`
}

// ListAccountsParams has the parameters of the method list_accounts.
type ListAccountsParams struct {
	// Lists only the accounts of this organisation.
	Organisation string `json:"organisation,omitzero"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListAssetsParams has the parameters of the method list_assets.
type ListAssetsParams struct {
	// Lists only assets with this symbol, in any case. Several issuers can use the same symbol.
	Symbol string `json:"symbol,omitzero"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListBlocksParams has the parameters of the method list_blocks.
type ListBlocksParams struct {
	// The start of the period. The default is the start of the chain.
	From string `json:"from,omitzero"`

	// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
	To string `json:"to,omitzero"`

	// The order of the items. The default is `desc`, which is newest first.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListCollectionsParams has the parameters of the method list_collections.
type ListCollectionsParams struct {
	// Lists only the collections whose current terms name this organisation as a member.
	Member string `json:"member,omitzero"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListDataParams has the parameters of the method list_data.
type ListDataParams struct {
	// The account whose namespace is listed.
	Namespace AccountID `json:"namespace"`

	// Lists only keys that start with these bytes, as raw bytes and not as hexadecimal digits.
	Prefix Bytes `json:"prefix,omitzero"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListHoldersParams has the parameters of the method list_holders.
type ListHoldersParams struct {
	// The asset's id.
	ID string `json:"id"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListOrganisationsParams has the parameters of the method list_organisations.
type ListOrganisationsParams struct {
	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListPublishersParams has the parameters of the method list_publishers.
type ListPublishersParams struct {
	// The Keccak-256 hash of the contract's code.
	CodeHash string `json:"code_hash"`

	// The order of the items. The default is `asc`.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// ListTransactionsParams has the parameters of the method list_transactions.
type ListTransactionsParams struct {
	// An account that is involved in any way.
	Account *AccountID `json:"account,omitzero"`

	// An account that sent the transaction, or from which it transferred or burned an amount.
	Sender *AccountID `json:"sender,omitzero"`

	// An account to which the transaction transferred or minted an amount.
	Receiver *AccountID `json:"receiver,omitzero"`

	// An asset that an event of the transaction concerns.
	Asset string `json:"asset,omitzero"`

	// Whole words that must all occur in the memo of one successful transfer or in the reason for one forced transfer, in
	// any order and case.
	Memo string `json:"memo,omitzero"`

	// The exact reference (idempotency key) of one of the payments in a successful transaction. Each payer has its own
	// references, so give the payer as `sender`.
	Reference string `json:"reference,omitzero"`

	// The digest of a document that the transaction anchored.
	Digest string `json:"digest,omitzero"`

	// An Ethereum address that the transaction calls directly, at which it creates a contract, or from which it has a log.
	// Native movements of an asset count as `Transfer` logs from the asset's address.
	Contract string `json:"contract,omitzero"`

	// The first topic of a log from `contract`, which is the hash of an event's signature.
	Topic string `json:"topic,omitzero"`

	// An Ethereum address that a `Transfer` log of a Solidity token (ERC-20 or ERC-721) names as the sender or the
	// receiver.
	TokenHolder string `json:"token_holder,omitzero"`

	// A collection whose terms the transaction set, or in which it committed or erased a private record.
	Collection string `json:"collection,omitzero"`

	// The commitment of a private record that the transaction committed or erased.
	Commitment string `json:"commitment,omitzero"`

	// The type of an action of the transaction, such as `forced_transfer` or `hold_created`.
	Action string `json:"action,omitzero"`

	// A hold that the transaction created, decided, paid or lowered by a forced transfer.
	Hold string `json:"hold,omitzero"`

	// The start of the period. The default is the start of the chain.
	From string `json:"from,omitzero"`

	// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
	To string `json:"to,omitzero"`

	// The order of the items. The default is `desc`, which is newest first.
	Order string `json:"order,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of items, from 1 to 100. The default is 30.
	Limit uint64 `json:"limit,omitzero"`
}

// MembershipParams has the parameters of the method membership.
type MembershipParams struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// OrganisationParams has the parameters of the method organisation.
type OrganisationParams struct {
	// The id of the organisation, which is its identity key.
	ID string `json:"id"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// OrganisationActivityParams has the parameters of the method organisation_activity.
type OrganisationActivityParams struct {
	// The organisation's id.
	ID string `json:"id"`

	// The start of the period. The default is the start of the chain.
	From string `json:"from,omitzero"`

	// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
	To string `json:"to,omitzero"`

	// The number of equal intervals into which the period is divided, from 1 to 366. The default is 30.
	Points uint64 `json:"points,omitzero"`
}

// PaymentStatusParams has the parameters of the method payment_status.
type PaymentStatusParams struct {
	// The address of the paying account.
	Address AccountID `json:"address"`

	// The payment's idempotency key.
	IdempotencyKey string `json:"idempotency_key"`

	// The height that the node must have committed before it responds.
	MinHeight uint64 `json:"min_height,omitzero"`
}

// PendingNonceParams has the parameters of the method pending_nonce.
type PendingNonceParams struct {
	// The address of the account.
	Address AccountID `json:"address"`
}

// PollEventsParams has the parameters of the method poll_events.
type PollEventsParams struct {
	// Conditions in the query syntax of `tx_search`. Use `type = block` to receive blocks instead of transactions.
	Query string `json:"query,omitzero"`

	// The cursor from the previous response. Use 0 to start at the first block. The default is the latest block.
	Since string `json:"since,omitzero"`

	// The maximum time to wait for a match, in milliseconds and at most 10,000.
	WaitMs uint64 `json:"wait_ms,omitzero"`
}

// PrepareTxParams has the parameters of the method prepare_tx.
type PrepareTxParams struct {
	// The address of the sending account.
	Account AccountID `json:"account"`

	// The steps, which take effect together or not at all.
	Instructions []StepInput `json:"instructions"`

	// The transaction's nonce. The default is the account's pending nonce. In that case, a transaction without an
	// idempotency key gets an extra step with a random number, so that equal payments never have the same id.
	Nonce *uint64 `json:"nonce,omitzero"`

	// The last height at which the transaction can be committed. By default, it never expires.
	ValidUntil *uint64 `json:"valid_until,omitzero"`

	// An account whose quota pays for the transaction. It must sign too.
	Sponsor *AccountID `json:"sponsor,omitzero"`

	// A name for the payment, such as an invoice number. Of all transactions of the account with this key, at most one
	// succeeds.
	IdempotencyKey *string `json:"idempotency_key,omitzero"`

	// Whether to pay an address at which nobody may be able to spend, such as an unknown one without a checksum.
	AllowUncheckedPayees bool `json:"allow_unchecked_payees,omitzero"`

	// Whether to change an account's keys so that fewer of its present keys suffice.
	AllowWeakerKeys bool `json:"allow_weaker_keys,omitzero"`
}

// QueryStateParams has the parameters of the method query_state.
type QueryStateParams struct {
	// The binary encoding of the state key, as raw bytes and not as hexadecimal digits.
	Key Bytes `json:"key"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// RegistrySettingsParams has the parameters of the method registry_settings.
type RegistrySettingsParams struct {
	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// RulesParams has the parameters of the method rules.
type RulesParams struct {
	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// SeatParams has the parameters of the method seat.
type SeatParams struct {
	// The validator's public identity key.
	Identity string `json:"identity"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// SentTxParams has the parameters of the method sent_tx.
type SentTxParams struct {
	// The address of the account that sent the transaction.
	Address AccountID `json:"address"`

	// The nonce of the transaction.
	Nonce uint64 `json:"nonce"`
}

// ServiceQueryParams has the parameters of the method service_query.
type ServiceQueryParams struct {
	// The query in the service's own format, as raw bytes and not as hexadecimal digits.
	Query Bytes `json:"query"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds.
	MinHeight uint64 `json:"min_height,omitzero"`

	// 32 random bytes in hexadecimal, which ask a validator to sign its result. Without `height`, it first waits until the
	// blocks that it is voting on are committed.
	Challenge *string `json:"challenge,omitzero"`
}

// SignedTxStatusParams has the parameters of the method signed_tx_status.
type SignedTxStatusParams struct {
	// The binary encoding of the signed transaction, in hexadecimal.
	Tx string `json:"tx"`

	// The maximum time to wait for the status `committed` or `never`, in milliseconds and at most 10,000.
	WaitMs uint64 `json:"wait_ms,omitzero"`
}

// SimilarPaymentsParams has the parameters of the method similar_payments.
type SimilarPaymentsParams struct {
	// The address of the paying account.
	Address AccountID `json:"address"`

	// The references (idempotency keys) of new payments, at most 1,000.
	References []string `json:"references,omitzero"`

	// The BLAKE3 hash of the Borsh list of a new payment's transfers, mints, burns and contract calls, with gas limits and
	// the deadlines of new holds set to 0.
	Fingerprint *string `json:"fingerprint,omitzero"`
}

// SimulateTxParams has the parameters of the method simulate_tx.
type SimulateTxParams struct {
	// The binary encoding of the transaction, or of its body without any signatures, in hexadecimal.
	Tx string `json:"tx"`
}

// StatementParams has the parameters of the method statement.
type StatementParams struct {
	// The account's address.
	Address AccountID `json:"address"`

	// The asset. The default is the native asset.
	Asset string `json:"asset,omitzero"`

	// The start of the period. The default is the start of the chain.
	From string `json:"from,omitzero"`

	// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
	To string `json:"to,omitzero"`

	// The value of `next` in the previous response. The default is the first page.
	Cursor string `json:"cursor,omitzero"`

	// The maximum number of transactions on the page, from 1 to 1,000. The default is 100.
	Limit uint64 `json:"limit,omitzero"`

	// Whether a proof file may reveal payments between other accounts, such as the other salaries of a payroll. The SDKs,
	// the commands and the explorer refuse such a file by default.
	AllowOtherPayments bool `json:"allow_other_payments,omitzero"`
}

// TraceTxParams has the parameters of the method trace_tx.
type TraceTxParams struct {
	// The transaction's id, or the Keccak-256 hash of an Ethereum transaction.
	ID string `json:"id"`
}

// TxParams has the parameters of the method tx.
type TxParams struct {
	// The id of the transaction, or the hash of an Ethereum transaction.
	ID string `json:"id"`
}

// TxSearchParams has the parameters of the method tx_search.
type TxSearchParams struct {
	// Conditions joined by `AND`, such as `account = 'quorate1…' AND type = 'transferred' AND height > 100`. An empty
	// query matches all transactions.
	Query string `json:"query,omitzero"`

	// The page number, counted from 1.
	Page uint64 `json:"page,omitzero"`

	// The number of transactions per page, at most 100.
	PerPage uint64 `json:"per_page,omitzero"`

	// Searches only before this cursor. Pass `next` from the previous response to continue without scanning earlier pages
	// again.
	Before string `json:"before,omitzero"`
}

// TxStatusParams has the parameters of the method tx_status.
type TxStatusParams struct {
	// The id of the transaction.
	ID string `json:"id"`
}

// UnconfirmedTxsParams has the parameters of the method unconfirmed_txs.
type UnconfirmedTxsParams struct {
	// The page number, counted from 1.
	Page uint64 `json:"page,omitzero"`

	// The number of transactions per page, at most 100.
	PerPage uint64 `json:"per_page,omitzero"`
}

// ValidatorsParams has the parameters of the method validators.
type ValidatorsParams struct {
	// The page number, counted from 1.
	Page uint64 `json:"page,omitzero"`

	// The number of validators per page, at most 100.
	PerPage uint64 `json:"per_page,omitzero"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}

// VaultsParams has the parameters of the method vaults.
type VaultsParams struct {
	// The organisation's id.
	Organisation string `json:"organisation"`

	// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
	// recent states, unless it has `history` turned on.
	Height *uint64 `json:"height,omitzero"`

	// The height that the node must have committed before it responds. If it does not get there in time, the query fails
	// with `behind`.
	MinHeight uint64 `json:"min_height,omitzero"`

	// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
	MaxAgeMs *uint64 `json:"max_age_ms,omitzero"`
}
