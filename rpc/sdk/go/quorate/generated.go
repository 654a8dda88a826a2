// Code generated from openapi.json by rpc/sdk/build.sh. DO NOT EDIT.

package quorate

import (
	"context"
	"iter"

	"quorate.invalid/sdk/go/api"
)

// Methods has the methods of a node's API. A verifying client verifies those that have proofs, except Statement.
type Methods struct{ driver *driver }

// Account returns an account's balances, nonce, keys, roles and quota.
func (m Methods) Account(ctx context.Context, params api.AccountParams) (*api.AccountViewAnswer, error) {
	return run[*api.AccountViewAnswer](ctx, m.driver, "call", object{"method": "account", "params": params})
}

// AccountName returns the display name that an account's organisation has given it. An account without one is not
// found.
func (m Methods) AccountName(ctx context.Context, params api.AccountNameParams) (*api.AccountNameViewAnswer, error) {
	return run[*api.AccountNameViewAnswer](ctx, m.driver, "call", object{"method": "account_name", "params": params})
}

// AssembleTx verifies signatures and attaches them to a transaction body. Nothing is submitted.
func (m Methods) AssembleTx(ctx context.Context, params api.AssembleTxParams) (*api.AssembledView, error) {
	return run[*api.AssembledView](ctx, m.driver, "call", object{"method": "assemble_tx", "params": params})
}

// Asset returns an asset's issuer, symbol, rules and supply.
func (m Methods) Asset(ctx context.Context, params api.AssetParams) (*api.AssetViewAnswer, error) {
	return run[*api.AssetViewAnswer](ctx, m.driver, "call", object{"method": "asset", "params": params})
}

// AssetControls returns the powers over a controlled asset, and who holds them. An asset without controls is not
// found.
func (m Methods) AssetControls(ctx context.Context, params api.AssetControlsParams) (*api.AssetControlsViewAnswer, error) {
	return run[*api.AssetControlsViewAnswer](ctx, m.driver, "call", object{"method": "asset_controls", "params": params})
}

// Attest returns this validator's signed statement of its latest committed block. Query several validators to detect a
// node that serves outdated state.
func (m Methods) Attest(ctx context.Context, params api.AttestParams) (*api.SignedAttestation, error) {
	return run[*api.SignedAttestation](ctx, m.driver, "call", object{"method": "attest", "params": params})
}

// AttestSettled waits until the blocks that this validator is voting on are committed, and then responds like
// `attest`. The responses of a quorum cover every block that was committed before the request.
func (m Methods) AttestSettled(ctx context.Context, params api.AttestSettledParams) (*api.SignedAttestation, error) {
	return run[*api.SignedAttestation](ctx, m.driver, "call", object{"method": "attest_settled", "params": params})
}

// AvailableServices returns the services that this node's program can run. `registry_settings` names the one that the
// chain runs.
func (m Methods) AvailableServices(ctx context.Context) (*api.AvailableServicesView, error) {
	return run[*api.AvailableServicesView](ctx, m.driver, "call", object{"method": "available_services", "params": object{}})
}

// BalanceHistory returns an account's balance at regular times in a period. The node must have `history` turned on.
func (m Methods) BalanceHistory(ctx context.Context, params api.BalanceHistoryParams) (*api.BalancePointSeries, error) {
	return run[*api.BalancePointSeries](ctx, m.driver, "call", object{"method": "balance_history", "params": params})
}

// Block returns the block at a height, with its transactions.
func (m Methods) Block(ctx context.Context, params api.BlockParams) (*api.BlockViewAnswer, error) {
	return run[*api.BlockViewAnswer](ctx, m.driver, "call", object{"method": "block", "params": params})
}

// BlockAt returns the last block at or before a time. Pass its height to a state query to read the state at that time.
func (m Methods) BlockAt(ctx context.Context, params api.BlockAtParams) (*api.BlockAtView, error) {
	return run[*api.BlockAtView](ctx, m.driver, "call", object{"method": "block_at", "params": params})
}

// BlockByHash returns the block with a given hash, with its transactions.
func (m Methods) BlockByHash(ctx context.Context, params api.BlockByHashParams) (*api.BlockViewAnswer, error) {
	return run[*api.BlockViewAnswer](ctx, m.driver, "call", object{"method": "block_by_hash", "params": params})
}

// BlockResults returns the receipts of all transactions in a block.
func (m Methods) BlockResults(ctx context.Context, params api.BlockResultsParams) (*api.ResultsViewAnswer, error) {
	return run[*api.ResultsViewAnswer](ctx, m.driver, "call", object{"method": "block_results", "params": params})
}

// BlockSearch searches for blocks that contain a transaction matching a query, newest first.
func (m Methods) BlockSearch(ctx context.Context, params api.BlockSearchParams) (*api.FoundBlocks, error) {
	return run[*api.FoundBlocks](ctx, m.driver, "call", object{"method": "block_search", "params": params})
}

// Blockchain returns the headers of up to 100 consecutive blocks, newest first.
func (m Methods) Blockchain(ctx context.Context, params api.BlockchainParams) (*api.FoundBlocks, error) {
	return run[*api.FoundBlocks](ctx, m.driver, "call", object{"method": "blockchain", "params": params})
}

// BroadcastEvidence submits evidence that a validator signed two conflicting consensus messages.
func (m Methods) BroadcastEvidence(ctx context.Context, params api.BroadcastEvidenceParams) (*api.EvidenceView, error) {
	return run[*api.EvidenceView](ctx, m.driver, "call", object{"method": "broadcast_evidence", "params": params})
}

// CheckTx checks a transaction against the current state, including its signatures, without submitting it.
func (m Methods) CheckTx(ctx context.Context, params api.CheckTxParams) (*api.CheckedView, error) {
	return run[*api.CheckedView](ctx, m.driver, "call", object{"method": "check_tx", "params": params})
}

// Collection returns the current terms of a collection of private records, their signatures, and the number of
// records.
func (m Methods) Collection(ctx context.Context, params api.CollectionParams) (*api.CollectionViewAnswer, error) {
	return run[*api.CollectionViewAnswer](ctx, m.driver, "call", object{"method": "collection", "params": params})
}

// CollectionRecord returns the public facts about a private record, such as its writer and whether it is current.
func (m Methods) CollectionRecord(ctx context.Context, params api.CollectionRecordParams) (*api.RecordViewAnswer, error) {
	return run[*api.RecordViewAnswer](ctx, m.driver, "call", object{"method": "collection_record", "params": params})
}

// CollectionRecords lists the public facts about a collection's records, newest first. A proof shows that none is left
// out.
func (m Methods) CollectionRecords(ctx context.Context, params api.CollectionRecordsParams) (*api.RecordsViewAnswer, error) {
	return run[*api.RecordsViewAnswer](ctx, m.driver, "call", object{"method": "collection_records", "params": params})
}

// Commit returns a block's header and execution result, with the commit certificate that proves them.
func (m Methods) Commit(ctx context.Context, params api.CommitParams) (*api.CommitView, error) {
	return run[*api.CommitView](ctx, m.driver, "call", object{"method": "commit", "params": params})
}

// ConsensusParams returns the chain parameters.
func (m Methods) ConsensusParams(ctx context.Context, params api.ConsensusParamsParams) (*api.ParametersAnswer, error) {
	return run[*api.ParametersAnswer](ctx, m.driver, "call", object{"method": "consensus_params", "params": params})
}

// ConsensusState returns the current consensus view, the voting validators and the blocks that are being voted on.
func (m Methods) ConsensusState(ctx context.Context) (*api.ConsensusView, error) {
	return run[*api.ConsensusView](ctx, m.driver, "call", object{"method": "consensus_state", "params": object{}})
}

// ContractCode returns the code of a contract or linked asset. The code is empty if the address is neither.
func (m Methods) ContractCode(ctx context.Context, params api.ContractCodeParams) (*api.ContractCodeViewAnswer, error) {
	return run[*api.ContractCodeViewAnswer](ctx, m.driver, "call", object{"method": "contract_code", "params": params})
}

// ContractRead runs a contract call without changing the state, and returns its output. The result has no proof.
func (m Methods) ContractRead(ctx context.Context, params api.ContractReadParams) (*api.ContractReadView, error) {
	return run[*api.ContractReadView](ctx, m.driver, "call", object{"method": "contract_read", "params": params})
}

// ContractSettings returns the contract mode and the EVM chain id.
func (m Methods) ContractSettings(ctx context.Context, params api.ContractSettingsParams) (*api.ContractSettingsViewAnswer, error) {
	return run[*api.ContractSettingsViewAnswer](ctx, m.driver, "call", object{"method": "contract_settings", "params": params})
}

// ContractStorage returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one
// proof.
func (m Methods) ContractStorage(ctx context.Context, params api.ContractStorageParams) (*api.ContractStorageViewAnswer, error) {
	return run[*api.ContractStorageViewAnswer](ctx, m.driver, "call", object{"method": "contract_storage", "params": params})
}

// Data returns a data entry, which is a value stored under a key in an account's namespace.
func (m Methods) Data(ctx context.Context, params api.DataParams) (*api.DataViewAnswer, error) {
	return run[*api.DataViewAnswer](ctx, m.driver, "call", object{"method": "data", "params": params})
}

// DataMany returns up to 32 data entries of one namespace, read at the same height and covered by one proof.
func (m Methods) DataMany(ctx context.Context, params api.DataManyParams) (*api.DataManyViewAnswer, error) {
	return run[*api.DataManyViewAnswer](ctx, m.driver, "call", object{"method": "data_many", "params": params})
}

// DecodeTx decodes a signed transaction or a transaction body into JSON, and describes it in sentences.
func (m Methods) DecodeTx(ctx context.Context, params api.DecodeTxParams) (*api.EncodedTxView, error) {
	return run[*api.EncodedTxView](ctx, m.driver, "call", object{"method": "decode_tx", "params": params})
}

// Document returns the record of a document hash that an account has anchored on the chain, including its time.
func (m Methods) Document(ctx context.Context, params api.DocumentParams) (*api.DocumentViewAnswer, error) {
	return run[*api.DocumentViewAnswer](ctx, m.driver, "call", object{"method": "document", "params": params})
}

// Epochs lists the epochs, newest first, each with its validators and the validator set change that started it.
func (m Methods) Epochs(ctx context.Context, params api.EpochsParams) (*api.EpochsView, error) {
	return run[*api.EpochsView](ctx, m.driver, "call", object{"method": "epochs", "params": params})
}

// EthereumAddress returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked
// or a contract.
func (m Methods) EthereumAddress(ctx context.Context, params api.EthereumAddressParams) (*api.EthereumAddressViewAnswer, error) {
	return run[*api.EthereumAddressViewAnswer](ctx, m.driver, "call", object{"method": "ethereum_address", "params": params})
}

// File returns the type, size and digest of a file, directory or symbolic link in a shared folder.
func (m Methods) File(ctx context.Context, params api.FileParams) (*api.FileViewAnswer, error) {
	return run[*api.FileViewAnswer](ctx, m.driver, "call", object{"method": "file", "params": params})
}

// Genesis returns the chain's genesis document.
func (m Methods) Genesis(ctx context.Context) (*api.GenesisDocument, error) {
	return run[*api.GenesisDocument](ctx, m.driver, "call", object{"method": "genesis", "params": object{}})
}

// Header returns a block's header and execution result.
func (m Methods) Header(ctx context.Context, params api.HeaderParams) (*api.HeaderViewAnswer, error) {
	return run[*api.HeaderViewAnswer](ctx, m.driver, "call", object{"method": "header", "params": params})
}

// Health reports whether the node is healthy and blocks can be committed, and gives the cause if not.
func (m Methods) Health(ctx context.Context) (*api.Health, error) {
	return run[*api.Health](ctx, m.driver, "call", object{"method": "health", "params": object{}})
}

// Hold returns a hold's terms and state.
func (m Methods) Hold(ctx context.Context, params api.HoldParams) (*api.HoldViewAnswer, error) {
	return run[*api.HoldViewAnswer](ctx, m.driver, "call", object{"method": "hold", "params": params})
}

// Holds returns up to 50 holds that are not empty, and that an account has funded or that may still pay it.
func (m Methods) Holds(ctx context.Context, params api.HoldsParams) (*api.HoldsViewAnswer, error) {
	return run[*api.HoldsViewAnswer](ctx, m.driver, "call", object{"method": "holds", "params": params})
}

// Light returns the last block of each epoch with the next validator set, so that a light client can verify validator
// set changes.
func (m Methods) Light(ctx context.Context, params api.LightParams) (*api.LightView, error) {
	return run[*api.LightView](ctx, m.driver, "call", object{"method": "light", "params": params})
}

// Links lists the round trip, queue and throughput of the connection to each peer.
func (m Methods) Links(ctx context.Context) (*api.LinksView, error) {
	return run[*api.LinksView](ctx, m.driver, "call", object{"method": "links", "params": object{}})
}

// ListAccounts lists all accounts, or those of one organisation, by address.
func (m Methods) ListAccounts(ctx context.Context, params api.ListAccountsParams) (*api.AccountRowPage, error) {
	return run[*api.AccountRowPage](ctx, m.driver, "call", object{"method": "list_accounts", "params": params})
}

// IterAccounts yields the items of all pages of [Methods.ListAccounts], without verifying them.
func (m Methods) IterAccounts(ctx context.Context, params api.ListAccountsParams) iter.Seq2[api.AccountRow, error] {
	return list[api.AccountRow](ctx, m.driver, "list_accounts", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListAssets lists the assets by id.
func (m Methods) ListAssets(ctx context.Context, params api.ListAssetsParams) (*api.AssetViewPage, error) {
	return run[*api.AssetViewPage](ctx, m.driver, "call", object{"method": "list_assets", "params": params})
}

// IterAssets yields the items of all pages of [Methods.ListAssets], without verifying them.
func (m Methods) IterAssets(ctx context.Context, params api.ListAssetsParams) iter.Seq2[api.AssetView, error] {
	return list[api.AssetView](ctx, m.driver, "list_assets", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListBlocks lists the blocks of a period.
func (m Methods) ListBlocks(ctx context.Context, params api.ListBlocksParams) (*api.BlockRowPage, error) {
	return run[*api.BlockRowPage](ctx, m.driver, "call", object{"method": "list_blocks", "params": params})
}

// IterBlocks yields the items of all pages of [Methods.ListBlocks], without verifying them.
func (m Methods) IterBlocks(ctx context.Context, params api.ListBlocksParams) iter.Seq2[api.BlockRow, error] {
	return list[api.BlockRow](ctx, m.driver, "list_blocks", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListCollections lists the collections of private records by id, with their public terms.
func (m Methods) ListCollections(ctx context.Context, params api.ListCollectionsParams) (*api.CollectionRowPage, error) {
	return run[*api.CollectionRowPage](ctx, m.driver, "call", object{"method": "list_collections", "params": params})
}

// IterCollections yields the items of all pages of [Methods.ListCollections], without verifying them.
func (m Methods) IterCollections(ctx context.Context, params api.ListCollectionsParams) iter.Seq2[api.CollectionRow, error] {
	return list[api.CollectionRow](ctx, m.driver, "list_collections", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListData lists the data entries in an account's namespace by key, without their values.
func (m Methods) ListData(ctx context.Context, params api.ListDataParams) (*api.DataRowPage, error) {
	return run[*api.DataRowPage](ctx, m.driver, "call", object{"method": "list_data", "params": params})
}

// IterData yields the items of all pages of [Methods.ListData], without verifying them.
func (m Methods) IterData(ctx context.Context, params api.ListDataParams) iter.Seq2[api.DataRow, error] {
	return list[api.DataRow](ctx, m.driver, "list_data", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListHolders lists the accounts that hold an asset, by address.
func (m Methods) ListHolders(ctx context.Context, params api.ListHoldersParams) (*api.HolderRowPage, error) {
	return run[*api.HolderRowPage](ctx, m.driver, "call", object{"method": "list_holders", "params": params})
}

// IterHolders yields the items of all pages of [Methods.ListHolders], without verifying them.
func (m Methods) IterHolders(ctx context.Context, params api.ListHoldersParams) iter.Seq2[api.HolderRow, error] {
	return list[api.HolderRow](ctx, m.driver, "list_holders", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListOrganisations lists the organisations by id.
func (m Methods) ListOrganisations(ctx context.Context, params api.ListOrganisationsParams) (*api.OrganisationViewPage, error) {
	return run[*api.OrganisationViewPage](ctx, m.driver, "call", object{"method": "list_organisations", "params": params})
}

// IterOrganisations yields the items of all pages of [Methods.ListOrganisations], without verifying them.
func (m Methods) IterOrganisations(ctx context.Context, params api.ListOrganisationsParams) iter.Seq2[api.OrganisationView, error] {
	return list[api.OrganisationView](ctx, m.driver, "list_organisations", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListPublishers lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing
// is checked.
func (m Methods) ListPublishers(ctx context.Context, params api.ListPublishersParams) (*api.PublisherRowPage, error) {
	return run[*api.PublisherRowPage](ctx, m.driver, "call", object{"method": "list_publishers", "params": params})
}

// IterPublishers yields the items of all pages of [Methods.ListPublishers], without verifying them.
func (m Methods) IterPublishers(ctx context.Context, params api.ListPublishersParams) iter.Seq2[api.PublisherRow, error] {
	return list[api.PublisherRow](ctx, m.driver, "list_publishers", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// ListTransactions lists committed transactions with their amounts and memos, by period, account, asset, memo,
// reference, document, contract, collection, action or hold.
func (m Methods) ListTransactions(ctx context.Context, params api.ListTransactionsParams) (*api.TransactionRowPage, error) {
	return run[*api.TransactionRowPage](ctx, m.driver, "call", object{"method": "list_transactions", "params": params})
}

// IterTransactions yields the items of all pages of [Methods.ListTransactions], without verifying them.
func (m Methods) IterTransactions(ctx context.Context, params api.ListTransactionsParams) iter.Seq2[api.TransactionRow, error] {
	return list[api.TransactionRow](ctx, m.driver, "list_transactions", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// Membership returns an account's organisation, and whether the account has consented to it.
func (m Methods) Membership(ctx context.Context, params api.MembershipParams) (*api.MembershipViewAnswer, error) {
	return run[*api.MembershipViewAnswer](ctx, m.driver, "call", object{"method": "membership", "params": params})
}

// NetInfo lists the peers that the node is connected to.
func (m Methods) NetInfo(ctx context.Context) (*api.NetInfoView, error) {
	return run[*api.NetInfoView](ctx, m.driver, "call", object{"method": "net_info", "params": object{}})
}

// NumUnconfirmedTxs returns the number of transactions in the node's mempool.
func (m Methods) NumUnconfirmedTxs(ctx context.Context) (*api.NumUnconfirmedView, error) {
	return run[*api.NumUnconfirmedView](ctx, m.driver, "call", object{"method": "num_unconfirmed_txs", "params": object{}})
}

// Organisation returns an organisation's name, status and state usage.
func (m Methods) Organisation(ctx context.Context, params api.OrganisationParams) (*api.OrganisationViewAnswer, error) {
	return run[*api.OrganisationViewAnswer](ctx, m.driver, "call", object{"method": "organisation", "params": params})
}

// OrganisationActivity counts the transactions that an organisation's accounts sent in each interval of a period. The
// node must have `history` turned on.
func (m Methods) OrganisationActivity(ctx context.Context, params api.OrganisationActivityParams) (*api.ActivityPointSeries, error) {
	return run[*api.ActivityPointSeries](ctx, m.driver, "call", object{"method": "organisation_activity", "params": params})
}

// PaymentStatus reports the status of the payment that an account made with an idempotency key. Only a successful
// transaction counts as committed, because a failed one leaves the key unused. A cancelled key gives the error
// `bad_parameters`.
func (m Methods) PaymentStatus(ctx context.Context, params api.PaymentStatusParams) (*api.TxStatusView, error) {
	return run[*api.TxStatusView](ctx, m.driver, "call", object{"method": "payment_status", "params": params})
}

// PendingNonce returns the nonce for an account's next transaction, counting those in this node's mempool, and the
// nonces that hold up its pending transactions.
func (m Methods) PendingNonce(ctx context.Context, params api.PendingNonceParams) (*api.PendingNonceView, error) {
	return run[*api.PendingNonceView](ctx, m.driver, "call", object{"method": "pending_nonce", "params": params})
}

// PollEvents returns the next committed transactions or blocks that match a query, oldest first. If there are none
// yet, it waits for them (long polling).
func (m Methods) PollEvents(ctx context.Context, params api.PollEventsParams) (*api.EventsView, error) {
	return run[*api.EventsView](ctx, m.driver, "call", object{"method": "poll_events", "params": params})
}

// PrepareTx encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted.
func (m Methods) PrepareTx(ctx context.Context, params api.PrepareTxParams) (*api.EncodedTxView, error) {
	return run[*api.EncodedTxView](ctx, m.driver, "call", object{"method": "prepare_tx", "params": params})
}

// Proposals returns the governance proposals that have a valid approval on the chain's board, with their effect and
// approvers.
func (m Methods) Proposals(ctx context.Context) (*api.ProposalsView, error) {
	return run[*api.ProposalsView](ctx, m.driver, "call", object{"method": "proposals", "params": object{}})
}

// QueryState returns any raw state entry by its encoded key, with the value `null` if the entry does not exist.
func (m Methods) QueryState(ctx context.Context, params api.QueryStateParams) (*api.EntryViewAnswer, error) {
	return run[*api.EntryViewAnswer](ctx, m.driver, "call", object{"method": "query_state", "params": params})
}

// Recovery returns each validator's key age and proactive recovery status, and the resulting window of vulnerability.
func (m Methods) Recovery(ctx context.Context) (*api.RecoveryView, error) {
	return run[*api.RecoveryView](ctx, m.driver, "call", object{"method": "recovery", "params": object{}})
}

// RegistrySettings returns the settings that protocol version 4 adds.
func (m Methods) RegistrySettings(ctx context.Context, params api.RegistrySettingsParams) (*api.RegistrySettingsViewAnswer, error) {
	return run[*api.RegistrySettingsViewAnswer](ctx, m.driver, "call", object{"method": "registry_settings", "params": params})
}

// Rules returns the protocol version of the next block, and the time at which the last governance proposal took
// effect.
func (m Methods) Rules(ctx context.Context, params api.RulesParams) (*api.RulesViewAnswer, error) {
	return run[*api.RulesViewAnswer](ctx, m.driver, "call", object{"method": "rules", "params": params})
}

// Seat looks up a current validator by its identity key, and returns its index, keys, address and joining time.
func (m Methods) Seat(ctx context.Context, params api.SeatParams) (*api.SeatViewAnswer, error) {
	return run[*api.SeatViewAnswer](ctx, m.driver, "call", object{"method": "seat", "params": params})
}

// SentTx returns the committed transaction that an account sent with a given nonce. Unlike `tx`, this method still
// finds a transaction whose id changed because a surplus signature was removed.
func (m Methods) SentTx(ctx context.Context, params api.SentTxParams) (*api.TransactionAnswerAnswer, error) {
	return run[*api.TransactionAnswerAnswer](ctx, m.driver, "call", object{"method": "sent_tx", "params": params})
}

// ServiceQuery runs a read-only query of the chain's service. No proof covers the result, so compare the attested
// results of a quorum.
func (m Methods) ServiceQuery(ctx context.Context, params api.ServiceQueryParams) (*api.ServiceQueryView, error) {
	return run[*api.ServiceQueryView](ctx, m.driver, "call", object{"method": "service_query", "params": params})
}

// SignedTxStatus reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can
// tell that a transaction that the node has never seen can never be committed.
func (m Methods) SignedTxStatus(ctx context.Context, params api.SignedTxStatusParams) (*api.TxStatusView, error) {
	return run[*api.TxStatusView](ctx, m.driver, "call", object{"method": "signed_tx_status", "params": params})
}

// SimilarPayments finds an account's payments that a new one would probably repeat: those with the same reference in
// another letter case or Unicode form, and a pending one with equal steps.
func (m Methods) SimilarPayments(ctx context.Context, params api.SimilarPaymentsParams) (*api.SimilarPaymentsView, error) {
	return run[*api.SimilarPaymentsView](ctx, m.driver, "call", object{"method": "similar_payments", "params": params})
}

// SimulateTx simulates a transaction on the current state and returns its receipt, without checking its signatures or
// nonce.
func (m Methods) SimulateTx(ctx context.Context, params api.SimulateTxParams) (*api.SimulatedView, error) {
	return run[*api.SimulatedView](ctx, m.driver, "call", object{"method": "simulate_tx", "params": params})
}

// Statement returns an account's opening balance, movements and closing balance for one asset and period. The node
// must have `history` turned on.
func (m Methods) Statement(ctx context.Context, params api.StatementParams) (*api.StatementAnswer, error) {
	return run[*api.StatementAnswer](ctx, m.driver, "call", object{"method": "statement", "params": params})
}

// IterStatement yields the movements of all pages of [Methods.Statement], without verifying them.
func (m Methods) IterStatement(ctx context.Context, params api.StatementParams) iter.Seq2[api.Line, error] {
	return list[api.Line](ctx, m.driver, "statement", params.Cursor, func(cursor string) any {
		page := params
		page.Cursor = cursor
		return page
	})
}

// Status returns the node's identity, latest block and consensus status.
func (m Methods) Status(ctx context.Context) (*api.Status, error) {
	return run[*api.Status](ctx, m.driver, "call", object{"method": "status", "params": object{}})
}

// Sync returns the range of blocks and the state snapshots that the node stores, and its sync progress.
func (m Methods) Sync(ctx context.Context) (*api.SyncView, error) {
	return run[*api.SyncView](ctx, m.driver, "call", object{"method": "sync", "params": object{}})
}

// TraceTx executes a committed transaction again and returns its internal calls. The result has no proof.
func (m Methods) TraceTx(ctx context.Context, params api.TraceTxParams) (*api.TraceView, error) {
	return run[*api.TraceView](ctx, m.driver, "call", object{"method": "trace_tx", "params": params})
}

// Tx returns a committed transaction and its receipt.
func (m Methods) Tx(ctx context.Context, params api.TxParams) (*api.TransactionAnswerAnswer, error) {
	return run[*api.TransactionAnswerAnswer](ctx, m.driver, "call", object{"method": "tx", "params": params})
}

// TxSearch searches for committed transactions that match a query, newest first.
func (m Methods) TxSearch(ctx context.Context, params api.TxSearchParams) (*api.FoundTransactions, error) {
	return run[*api.FoundTransactions](ctx, m.driver, "call", object{"method": "tx_search", "params": params})
}

// TxStatus reports whether a transaction is committed, is pending, can never be committed, or is unknown to this node.
func (m Methods) TxStatus(ctx context.Context, params api.TxStatusParams) (*api.TxStatusView, error) {
	return run[*api.TxStatusView](ctx, m.driver, "call", object{"method": "tx_status", "params": params})
}

// UnconfirmedTxs lists the transactions in the node's mempool, oldest first.
func (m Methods) UnconfirmedTxs(ctx context.Context, params api.UnconfirmedTxsParams) (*api.UnconfirmedView, error) {
	return run[*api.UnconfirmedView](ctx, m.driver, "call", object{"method": "unconfirmed_txs", "params": params})
}

// Validators returns a page of the validator set that signs the next block.
func (m Methods) Validators(ctx context.Context, params api.ValidatorsParams) (*api.ValidatorsViewAnswer, error) {
	return run[*api.ValidatorsViewAnswer](ctx, m.driver, "call", object{"method": "validators", "params": params})
}

// Vaults returns the keys and addresses of an organisation's vaults, with the signature of its identity key.
func (m Methods) Vaults(ctx context.Context, params api.VaultsParams) (*api.VaultsViewAnswer, error) {
	return run[*api.VaultsViewAnswer](ctx, m.driver, "call", object{"method": "vaults", "params": params})
}
