// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
package org.quorate;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The methods of a node's API. Each returns a request, which <code>call</code> sends. */
public final class Methods {
    private final Client client;

    Methods(Client client) {
        this.client = client;
    }

    /**
     * Returns an account's balances, nonce, keys, roles and quota. <code>address</code>: The address of the account, in
     * hexadecimal or bech32m.
     */
    public AccountRequest account(Address address) {
        return new AccountRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>account</code>. */
    public static final class AccountRequest extends Request<Api.AccountViewAnswer> {
        AccountRequest(Client client, JsonObject params) {
            super(client, "account", params, Api.AccountViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AccountRequest withHeight(long height) {
            return new AccountRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AccountRequest withHeight(String height) {
            return new AccountRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public AccountRequest withMinHeight(long minHeight) {
            return new AccountRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public AccountRequest withMaxAgeMs(long maxAgeMs) {
            return new AccountRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the display name that an account's organisation has given it. An account without one is not found.
     * <code>address</code>: The account's address.
     */
    public AccountNameRequest accountName(Address address) {
        return new AccountNameRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>account_name</code>. */
    public static final class AccountNameRequest extends Request<Api.AccountNameViewAnswer> {
        AccountNameRequest(Client client, JsonObject params) {
            super(client, "account_name", params, Api.AccountNameViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AccountNameRequest withHeight(long height) {
            return new AccountNameRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AccountNameRequest withHeight(String height) {
            return new AccountNameRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public AccountNameRequest withMinHeight(long minHeight) {
            return new AccountNameRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public AccountNameRequest withMaxAgeMs(long maxAgeMs) {
            return new AccountNameRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Verifies signatures and attaches them to a transaction body. Nothing is submitted. <code>body</code>: The encoded
     * transaction body in hexadecimal, as returned by <code>prepare_tx</code>. <code>signatures</code>: The signatures, in any
     * order. Their keys can be of different kinds.
     */
    public Request<Api.AssembledView> assembleTx(String body, List<Api.KeySignature> signatures) {
        return new Request<>(client, "assemble_tx", Json.of("body", Objects.requireNonNull(body), "signatures", Objects.requireNonNull(signatures)), Api.AssembledView.class);
    }

    /**
     * Returns an asset's issuer, symbol, rules and supply. <code>id</code>: The id of the asset. The id of the native asset is
     * all zeros.
     */
    public AssetRequest asset(String id) {
        return new AssetRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>asset</code>. */
    public static final class AssetRequest extends Request<Api.AssetViewAnswer> {
        AssetRequest(Client client, JsonObject params) {
            super(client, "asset", params, Api.AssetViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AssetRequest withHeight(long height) {
            return new AssetRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AssetRequest withHeight(String height) {
            return new AssetRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public AssetRequest withMinHeight(long minHeight) {
            return new AssetRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public AssetRequest withMaxAgeMs(long maxAgeMs) {
            return new AssetRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the powers over a controlled asset, and who holds them. An asset without controls is not found. <code>id</code>:
     * The asset's id.
     */
    public AssetControlsRequest assetControls(String id) {
        return new AssetControlsRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>asset_controls</code>. */
    public static final class AssetControlsRequest extends Request<Api.AssetControlsViewAnswer> {
        AssetControlsRequest(Client client, JsonObject params) {
            super(client, "asset_controls", params, Api.AssetControlsViewAnswer.class);
        }

        /** Returns a copy with <code>holder</code>. An account whose approval as a holder is to be read too. */
        public AssetControlsRequest withHolder(Address holder) {
            return new AssetControlsRequest(client, params.with("holder", Objects.requireNonNull(holder)));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AssetControlsRequest withHeight(long height) {
            return new AssetControlsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public AssetControlsRequest withHeight(String height) {
            return new AssetControlsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public AssetControlsRequest withMinHeight(long minHeight) {
            return new AssetControlsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public AssetControlsRequest withMaxAgeMs(long maxAgeMs) {
            return new AssetControlsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns this validator's signed statement of its latest committed block. Query several validators to detect a node that
     * serves outdated state. <code>challenge</code>: 32 random bytes in hexadecimal, chosen by the client. The validator signs
     * them too, so an old response cannot be replayed.
     */
    public Request<Api.SignedAttestation> attest(String challenge) {
        return new Request<>(client, "attest", Json.of("challenge", Objects.requireNonNull(challenge)), Api.SignedAttestation.class);
    }

    /**
     * Waits until the blocks that this validator is voting on are committed, and then responds like <code>attest</code>. The
     * responses of a quorum cover every block that was committed before the request. <code>challenge</code>: 32 random bytes
     * in hexadecimal, chosen by the client. The validator signs them too, so an old response cannot be replayed.
     */
    public Request<Api.SignedAttestation> attestSettled(String challenge) {
        return new Request<>(client, "attest_settled", Json.of("challenge", Objects.requireNonNull(challenge)), Api.SignedAttestation.class);
    }

    /** Returns the services that this node's program can run. <code>registry_settings</code> names the one that the chain runs. */
    public Request<Api.AvailableServicesView> availableServices() {
        return new Request<>(client, "available_services", Json.of(), Api.AvailableServicesView.class);
    }

    /**
     * Returns an account's balance at regular times in a period. The node must have <code>history</code> turned on.
     * <code>address</code>: The account's address.
     */
    public BalanceHistoryRequest balanceHistory(Address address) {
        return new BalanceHistoryRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>balance_history</code>. */
    public static final class BalanceHistoryRequest extends Request<Api.BalancePointSeries> {
        BalanceHistoryRequest(Client client, JsonObject params) {
            super(client, "balance_history", params, Api.BalancePointSeries.class);
        }

        /** Returns a copy with <code>asset</code>. The asset. The default is the native asset. */
        public BalanceHistoryRequest withAsset(String asset) {
            return new BalanceHistoryRequest(client, params.with("asset", Objects.requireNonNull(asset)));
        }

        /** Returns a copy with <code>from</code>. The start of the period. The default is the start of the chain. */
        public BalanceHistoryRequest withFrom(String from) {
            return new BalanceHistoryRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /**
         * Returns a copy with <code>to</code>. The end of the period. A year, month or day is included, and an instant is
         * excluded. The default is now.
         */
        public BalanceHistoryRequest withTo(String to) {
            return new BalanceHistoryRequest(client, params.with("to", Objects.requireNonNull(to)));
        }

        /**
         * Returns a copy with <code>points</code>. The number of equal intervals into which the period is divided, from 1 to 366.
         * The default is 30.
         */
        public BalanceHistoryRequest withPoints(long points) {
            return new BalanceHistoryRequest(client, params.with("points", points));
        }
    }

    /**
     * Returns the block at a height, with its transactions. <code>height</code>: The height of the block. The default is the
     * latest block.
     */
    public Request<Api.BlockViewAnswer> block(long height) {
        return new Request<>(client, "block", Json.of("height", height), Api.BlockViewAnswer.class);
    }

    /**
     * Returns the block at a height, with its transactions. <code>height</code>: The height of the block. The default is the
     * latest block.
     */
    public Request<Api.BlockViewAnswer> block(String height) {
        return new Request<>(client, "block", Json.of("height", Objects.requireNonNull(height)), Api.BlockViewAnswer.class);
    }

    /**
     * Returns the last block at or before a time. Pass its height to a state query to read the state at that time.
     * <code>time</code>: An instant, or a year, month or day, which stands for its last millisecond.
     */
    public Request<Api.BlockAtView> blockAt(String time) {
        return new Request<>(client, "block_at", Json.of("time", Objects.requireNonNull(time)), Api.BlockAtView.class);
    }

    /** Returns the block with a given hash, with its transactions. <code>hash</code>: The hash of the block. */
    public Request<Api.BlockViewAnswer> blockByHash(String hash) {
        return new Request<>(client, "block_by_hash", Json.of("hash", Objects.requireNonNull(hash)), Api.BlockViewAnswer.class);
    }

    /**
     * Returns the receipts of all transactions in a block. <code>height</code>: The height of the block. The default is the
     * latest block.
     */
    public Request<Api.ResultsViewAnswer> blockResults(long height) {
        return new Request<>(client, "block_results", Json.of("height", height), Api.ResultsViewAnswer.class);
    }

    /**
     * Returns the receipts of all transactions in a block. <code>height</code>: The height of the block. The default is the
     * latest block.
     */
    public Request<Api.ResultsViewAnswer> blockResults(String height) {
        return new Request<>(client, "block_results", Json.of("height", Objects.requireNonNull(height)), Api.ResultsViewAnswer.class);
    }

    /** Searches for blocks that contain a transaction matching a query, newest first. */
    public BlockSearchRequest blockSearch() {
        return new BlockSearchRequest(client, Json.of());
    }

    /** A call of <code>block_search</code>. */
    public static final class BlockSearchRequest extends Request<Api.FoundBlocks> {
        BlockSearchRequest(Client client, JsonObject params) {
            super(client, "block_search", params, Api.FoundBlocks.class);
        }

        /** Returns a copy with <code>query</code>. Conditions on the transactions, in the query syntax of <code>tx_search</code>. */
        public BlockSearchRequest withQuery(String query) {
            return new BlockSearchRequest(client, params.with("query", Objects.requireNonNull(query)));
        }

        /** Returns a copy with <code>page</code>. The page number, counted from 1. */
        public BlockSearchRequest withPage(long page) {
            return new BlockSearchRequest(client, params.with("page", page));
        }

        /** Returns a copy with <code>per_page</code>. The number of blocks per page, at most 100. */
        public BlockSearchRequest withPerPage(long perPage) {
            return new BlockSearchRequest(client, params.with("per_page", perPage));
        }

        /**
         * Returns a copy with <code>before</code>. Searches only before this cursor. Pass <code>next</code> from the previous
         * response to continue.
         */
        public BlockSearchRequest withBefore(String before) {
            return new BlockSearchRequest(client, params.with("before", Objects.requireNonNull(before)));
        }
    }

    /** Returns the headers of up to 100 consecutive blocks, newest first. */
    public BlockchainRequest blockchain() {
        return new BlockchainRequest(client, Json.of());
    }

    /** A call of <code>blockchain</code>. */
    public static final class BlockchainRequest extends Request<Api.FoundBlocks> {
        BlockchainRequest(Client client, JsonObject params) {
            super(client, "blockchain", params, Api.FoundBlocks.class);
        }

        /** Returns a copy with <code>min_height</code>. The lowest height to return. */
        public BlockchainRequest withMinHeight(long minHeight) {
            return new BlockchainRequest(client, params.with("min_height", minHeight));
        }

        /** Returns a copy with <code>max_height</code>. The highest height to return. The default is the latest block. */
        public BlockchainRequest withMaxHeight(long maxHeight) {
            return new BlockchainRequest(client, params.with("max_height", maxHeight));
        }
    }

    /**
     * Submits evidence that a validator signed two conflicting consensus messages. <code>evidence</code>: The binary encoding
     * of the evidence, in hexadecimal.
     */
    public Request<Api.EvidenceView> broadcastEvidence(String evidence) {
        return new Request<>(client, "broadcast_evidence", Json.of("evidence", Objects.requireNonNull(evidence)), Api.EvidenceView.class);
    }

    /**
     * Checks a transaction against the current state, including its signatures, without submitting it. <code>tx</code>: The
     * binary encoding of the signed transaction, in hexadecimal.
     */
    public Request<Api.CheckedView> checkTx(String tx) {
        return new Request<>(client, "check_tx", Json.of("tx", Objects.requireNonNull(tx)), Api.CheckedView.class);
    }

    /**
     * Returns the current terms of a collection of private records, their signatures, and the number of records.
     * <code>collection</code>: The collection's id.
     */
    public CollectionRequest collection(String collection) {
        return new CollectionRequest(client, Json.of("collection", Objects.requireNonNull(collection)));
    }

    /** A call of <code>collection</code>. */
    public static final class CollectionRequest extends Request<Api.CollectionViewAnswer> {
        CollectionRequest(Client client, JsonObject params) {
            super(client, "collection", params, Api.CollectionViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRequest withHeight(long height) {
            return new CollectionRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRequest withHeight(String height) {
            return new CollectionRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public CollectionRequest withMinHeight(long minHeight) {
            return new CollectionRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public CollectionRequest withMaxAgeMs(long maxAgeMs) {
            return new CollectionRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the public facts about a private record, such as its writer and whether it is current. <code>collection</code>:
     * The collection's id. <code>commitment</code>: The record's commitment.
     */
    public CollectionRecordRequest collectionRecord(String collection, String commitment) {
        return new CollectionRecordRequest(client, Json.of("collection", Objects.requireNonNull(collection), "commitment", Objects.requireNonNull(commitment)));
    }

    /** A call of <code>collection_record</code>. */
    public static final class CollectionRecordRequest extends Request<Api.RecordViewAnswer> {
        CollectionRecordRequest(Client client, JsonObject params) {
            super(client, "collection_record", params, Api.RecordViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRecordRequest withHeight(long height) {
            return new CollectionRecordRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRecordRequest withHeight(String height) {
            return new CollectionRecordRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public CollectionRecordRequest withMinHeight(long minHeight) {
            return new CollectionRecordRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public CollectionRecordRequest withMaxAgeMs(long maxAgeMs) {
            return new CollectionRecordRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Lists the public facts about a collection's records, newest first. A proof shows that none is left out.
     * <code>collection</code>: The collection's id.
     */
    public CollectionRecordsRequest collectionRecords(String collection) {
        return new CollectionRecordsRequest(client, Json.of("collection", Objects.requireNonNull(collection)));
    }

    /** A call of <code>collection_records</code>. */
    public static final class CollectionRecordsRequest extends Request<Api.RecordsViewAnswer> {
        CollectionRecordsRequest(Client client, JsonObject params) {
            super(client, "collection_records", params, Api.RecordsViewAnswer.class);
        }

        /**
         * Returns a copy with <code>from</code>. The commitment of the page's first record. The default is the newest record. Pass
         * <code>next</code> of the previous page.
         */
        public CollectionRecordsRequest withFrom(String from) {
            return new CollectionRecordsRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of records, from 1 to 1,000. The default is 100. */
        public CollectionRecordsRequest withLimit(long limit) {
            return new CollectionRecordsRequest(client, params.with("limit", limit));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRecordsRequest withHeight(long height) {
            return new CollectionRecordsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public CollectionRecordsRequest withHeight(String height) {
            return new CollectionRecordsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public CollectionRecordsRequest withMinHeight(long minHeight) {
            return new CollectionRecordsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public CollectionRecordsRequest withMaxAgeMs(long maxAgeMs) {
            return new CollectionRecordsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns a block's header and execution result, with the commit certificate that proves them. <code>height</code>: The
     * height of the block. The default is the latest block.
     */
    public Request<Api.CommitView> commit(long height) {
        return new Request<>(client, "commit", Json.of("height", height), Api.CommitView.class);
    }

    /**
     * Returns a block's header and execution result, with the commit certificate that proves them. <code>height</code>: The
     * height of the block. The default is the latest block.
     */
    public Request<Api.CommitView> commit(String height) {
        return new Request<>(client, "commit", Json.of("height", Objects.requireNonNull(height)), Api.CommitView.class);
    }

    /** Returns the chain parameters. */
    public ConsensusParamsRequest consensusParams() {
        return new ConsensusParamsRequest(client, Json.of());
    }

    /** A call of <code>consensus_params</code>. */
    public static final class ConsensusParamsRequest extends Request<Api.ParametersAnswer> {
        ConsensusParamsRequest(Client client, JsonObject params) {
            super(client, "consensus_params", params, Api.ParametersAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ConsensusParamsRequest withHeight(long height) {
            return new ConsensusParamsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ConsensusParamsRequest withHeight(String height) {
            return new ConsensusParamsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public ConsensusParamsRequest withMinHeight(long minHeight) {
            return new ConsensusParamsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public ConsensusParamsRequest withMaxAgeMs(long maxAgeMs) {
            return new ConsensusParamsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Returns the current consensus view, the voting validators and the blocks that are being voted on. */
    public Request<Api.ConsensusView> consensusState() {
        return new Request<>(client, "consensus_state", Json.of(), Api.ConsensusView.class);
    }

    /**
     * Returns the code of a contract or linked asset. The code is empty if the address is neither. <code>address</code>: The
     * contract's Ethereum address.
     */
    public ContractCodeRequest contractCode(String address) {
        return new ContractCodeRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>contract_code</code>. */
    public static final class ContractCodeRequest extends Request<Api.ContractCodeViewAnswer> {
        ContractCodeRequest(Client client, JsonObject params) {
            super(client, "contract_code", params, Api.ContractCodeViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractCodeRequest withHeight(long height) {
            return new ContractCodeRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractCodeRequest withHeight(String height) {
            return new ContractCodeRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public ContractCodeRequest withMinHeight(long minHeight) {
            return new ContractCodeRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public ContractCodeRequest withMaxAgeMs(long maxAgeMs) {
            return new ContractCodeRequest(client, params.with("max_age_ms", maxAgeMs));
        }

        /**
         * Returns a copy with <code>version_4</code>. Whether to return the code that a controlled asset runs, instead of that of
         * an asset without controls. The SDKs set it when it is needed.
         */
        public ContractCodeRequest withVersion4(boolean version4) {
            return new ContractCodeRequest(client, params.with("version_4", version4));
        }
    }

    /**
     * Runs a contract call without changing the state, and returns its output. The result has no proof. <code>input</code>:
     * The call data, in hexadecimal.
     */
    public ContractReadRequest contractRead(String input) {
        return new ContractReadRequest(client, Json.of("input", Objects.requireNonNull(input)));
    }

    /** A call of <code>contract_read</code>. */
    public static final class ContractReadRequest extends Request<Api.ContractReadView> {
        ContractReadRequest(Client client, JsonObject params) {
            super(client, "contract_read", params, Api.ContractReadView.class);
        }

        /**
         * Returns a copy with <code>address</code>. The contract's Ethereum address. With <code>null</code>, the input runs as
         * init code.
         */
        public ContractReadRequest withAddress(String address) {
            return new ContractReadRequest(client, params.with("address", Objects.requireNonNull(address)));
        }

        /** Returns a copy with <code>from</code>. The caller's Ethereum address. The default is address 0. */
        public ContractReadRequest withFrom(String from) {
            return new ContractReadRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /** Returns a copy with <code>value</code>. The native units that the call sends. */
        public ContractReadRequest withValue(String value) {
            return new ContractReadRequest(client, params.with("value", Objects.requireNonNull(value)));
        }

        /** Returns a copy with <code>gas</code>. The gas limit. The default and the maximum are 16,777,216. */
        public ContractReadRequest withGas(long gas) {
            return new ContractReadRequest(client, params.with("gas", gas));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block in whose resulting state the call runs. The default is
         * the latest block.
         */
        public ContractReadRequest withHeight(long height) {
            return new ContractReadRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block in whose resulting state the call runs. The default is
         * the latest block.
         */
        public ContractReadRequest withHeight(String height) {
            return new ContractReadRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /** Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. */
        public ContractReadRequest withMinHeight(long minHeight) {
            return new ContractReadRequest(client, params.with("min_height", minHeight));
        }
    }

    /** Returns the contract mode and the EVM chain id. */
    public ContractSettingsRequest contractSettings() {
        return new ContractSettingsRequest(client, Json.of());
    }

    /** A call of <code>contract_settings</code>. */
    public static final class ContractSettingsRequest extends Request<Api.ContractSettingsViewAnswer> {
        ContractSettingsRequest(Client client, JsonObject params) {
            super(client, "contract_settings", params, Api.ContractSettingsViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractSettingsRequest withHeight(long height) {
            return new ContractSettingsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractSettingsRequest withHeight(String height) {
            return new ContractSettingsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public ContractSettingsRequest withMinHeight(long minHeight) {
            return new ContractSettingsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public ContractSettingsRequest withMaxAgeMs(long maxAgeMs) {
            return new ContractSettingsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one proof.
     * <code>address</code>: The contract's Ethereum address. <code>slots</code>: The slots, each as <code>0x</code> and 64
     * hexadecimal digits.
     */
    public ContractStorageRequest contractStorage(String address, List<String> slots) {
        return new ContractStorageRequest(client, Json.of("address", Objects.requireNonNull(address), "slots", Objects.requireNonNull(slots)));
    }

    /** A call of <code>contract_storage</code>. */
    public static final class ContractStorageRequest extends Request<Api.ContractStorageViewAnswer> {
        ContractStorageRequest(Client client, JsonObject params) {
            super(client, "contract_storage", params, Api.ContractStorageViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractStorageRequest withHeight(long height) {
            return new ContractStorageRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ContractStorageRequest withHeight(String height) {
            return new ContractStorageRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public ContractStorageRequest withMinHeight(long minHeight) {
            return new ContractStorageRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public ContractStorageRequest withMaxAgeMs(long maxAgeMs) {
            return new ContractStorageRequest(client, params.with("max_age_ms", maxAgeMs));
        }

        /**
         * Returns a copy with <code>version_4</code>. Whether to derive an asset's status and role slots as protocol version 4
         * does. The SDKs set it when it is needed.
         */
        public ContractStorageRequest withVersion4(boolean version4) {
            return new ContractStorageRequest(client, params.with("version_4", version4));
        }
    }

    /**
     * Returns a data entry, which is a value stored under a key in an account's namespace. <code>namespace</code>: The address
     * of the account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace, in
     * hexadecimal.
     */
    public DataRequest data(Address namespace, String key) {
        return new DataRequest(client, Json.of("namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key)));
    }

    /** A call of <code>data</code>. */
    public static final class DataRequest extends Request<Api.DataViewAnswer> {
        DataRequest(Client client, JsonObject params) {
            super(client, "data", params, Api.DataViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DataRequest withHeight(long height) {
            return new DataRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DataRequest withHeight(String height) {
            return new DataRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public DataRequest withMinHeight(long minHeight) {
            return new DataRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public DataRequest withMaxAgeMs(long maxAgeMs) {
            return new DataRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns up to 32 data entries of one namespace, read at the same height and covered by one proof.
     * <code>namespace</code>: The address of the account whose namespace contains the entries. <code>keys</code>: The entries'
     * keys within the namespace, in hexadecimal.
     */
    public DataManyRequest dataMany(Address namespace, List<String> keys) {
        return new DataManyRequest(client, Json.of("namespace", Objects.requireNonNull(namespace), "keys", Objects.requireNonNull(keys)));
    }

    /** A call of <code>data_many</code>. */
    public static final class DataManyRequest extends Request<Api.DataManyViewAnswer> {
        DataManyRequest(Client client, JsonObject params) {
            super(client, "data_many", params, Api.DataManyViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DataManyRequest withHeight(long height) {
            return new DataManyRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DataManyRequest withHeight(String height) {
            return new DataManyRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public DataManyRequest withMinHeight(long minHeight) {
            return new DataManyRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public DataManyRequest withMaxAgeMs(long maxAgeMs) {
            return new DataManyRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Decodes a signed transaction or a transaction body into JSON, and describes it in sentences. <code>tx</code>: The binary
     * encoding of a signed transaction or of a transaction body, in hexadecimal.
     */
    public Request<Api.EncodedTxView> decodeTx(String tx) {
        return new Request<>(client, "decode_tx", Json.of("tx", Objects.requireNonNull(tx)), Api.EncodedTxView.class);
    }

    /**
     * Returns the record of a document hash that an account has anchored on the chain, including its time.
     * <code>account</code>: The address of the account that anchored the document. <code>digest</code>: The hash of the
     * document.
     */
    public DocumentRequest document(Address account, String digest) {
        return new DocumentRequest(client, Json.of("account", Objects.requireNonNull(account), "digest", Objects.requireNonNull(digest)));
    }

    /** A call of <code>document</code>. */
    public static final class DocumentRequest extends Request<Api.DocumentViewAnswer> {
        DocumentRequest(Client client, JsonObject params) {
            super(client, "document", params, Api.DocumentViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DocumentRequest withHeight(long height) {
            return new DocumentRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public DocumentRequest withHeight(String height) {
            return new DocumentRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public DocumentRequest withMinHeight(long minHeight) {
            return new DocumentRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public DocumentRequest withMaxAgeMs(long maxAgeMs) {
            return new DocumentRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Lists the epochs, newest first, each with its validators and the validator set change that started it. */
    public EpochsRequest epochs() {
        return new EpochsRequest(client, Json.of());
    }

    /** A call of <code>epochs</code>. */
    public static final class EpochsRequest extends Request<Api.EpochsView> {
        EpochsRequest(Client client, JsonObject params) {
            super(client, "epochs", params, Api.EpochsView.class);
        }

        /**
         * Returns a copy with <code>before</code>. Lists only epochs below this number. To get the next page, pass
         * <code>next</code> from the previous response.
         */
        public EpochsRequest withBefore(long before) {
            return new EpochsRequest(client, params.with("before", before));
        }

        /** Returns a copy with <code>per_page</code>. The number of epochs per page, at most 100. */
        public EpochsRequest withPerPage(long perPage) {
            return new EpochsRequest(client, params.with("per_page", perPage));
        }
    }

    /**
     * Returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked or a contract.
     * <code>address</code>: An account's address in hexadecimal or bech32m, an asset's id, or an Ethereum address.
     */
    public EthereumAddressRequest ethereumAddress(Address address) {
        return new EthereumAddressRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>ethereum_address</code>. */
    public static final class EthereumAddressRequest extends Request<Api.EthereumAddressViewAnswer> {
        EthereumAddressRequest(Client client, JsonObject params) {
            super(client, "ethereum_address", params, Api.EthereumAddressViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public EthereumAddressRequest withHeight(long height) {
            return new EthereumAddressRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public EthereumAddressRequest withHeight(String height) {
            return new EthereumAddressRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public EthereumAddressRequest withMinHeight(long minHeight) {
            return new EthereumAddressRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public EthereumAddressRequest withMaxAgeMs(long maxAgeMs) {
            return new EthereumAddressRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the type, size and digest of a file, directory or symbolic link in a shared folder. <code>folder</code>: The
     * address of the shared folder's account.
     */
    public FileRequest file(Address folder) {
        return new FileRequest(client, Json.of("folder", Objects.requireNonNull(folder)));
    }

    /** A call of <code>file</code>. */
    public static final class FileRequest extends Request<Api.FileViewAnswer> {
        FileRequest(Client client, JsonObject params) {
            super(client, "file", params, Api.FileViewAnswer.class);
        }

        /**
         * Returns a copy with <code>path</code>. The path within the shared folder, with slashes between its components. The
         * default is the root.
         */
        public FileRequest withPath(String path) {
            return new FileRequest(client, params.with("path", Objects.requireNonNull(path)));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public FileRequest withHeight(long height) {
            return new FileRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public FileRequest withHeight(String height) {
            return new FileRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public FileRequest withMinHeight(long minHeight) {
            return new FileRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public FileRequest withMaxAgeMs(long maxAgeMs) {
            return new FileRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Returns the chain's genesis document. */
    public Request<JsonObject> genesis() {
        return new Request<>(client, "genesis", Json.of(), JsonObject.class);
    }

    /**
     * Returns a block's header and execution result. <code>height</code>: The height of the block. The default is the latest
     * block.
     */
    public Request<Api.HeaderViewAnswer> header(long height) {
        return new Request<>(client, "header", Json.of("height", height), Api.HeaderViewAnswer.class);
    }

    /**
     * Returns a block's header and execution result. <code>height</code>: The height of the block. The default is the latest
     * block.
     */
    public Request<Api.HeaderViewAnswer> header(String height) {
        return new Request<>(client, "header", Json.of("height", Objects.requireNonNull(height)), Api.HeaderViewAnswer.class);
    }

    /** Reports whether the node is healthy and blocks can be committed, and gives the cause if not. */
    public Request<Api.Health> health() {
        return new Request<>(client, "health", Json.of(), Api.Health.class);
    }

    /** Returns a hold's terms and state. <code>id</code>: The hold's id. */
    public HoldRequest hold(String id) {
        return new HoldRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>hold</code>. */
    public static final class HoldRequest extends Request<Api.HoldViewAnswer> {
        HoldRequest(Client client, JsonObject params) {
            super(client, "hold", params, Api.HoldViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public HoldRequest withHeight(long height) {
            return new HoldRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public HoldRequest withHeight(String height) {
            return new HoldRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public HoldRequest withMinHeight(long minHeight) {
            return new HoldRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public HoldRequest withMaxAgeMs(long maxAgeMs) {
            return new HoldRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns up to 50 holds that are not empty, and that an account has funded or that may still pay it.
     * <code>address</code>: The account's address.
     */
    public HoldsRequest holds(Address address) {
        return new HoldsRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>holds</code>. */
    public static final class HoldsRequest extends Request<Api.HoldsViewAnswer> {
        HoldsRequest(Client client, JsonObject params) {
            super(client, "holds", params, Api.HoldsViewAnswer.class);
        }

        /**
         * Returns a copy with <code>offset</code>. The number of holds to skip. Their order changes, so read all pages at one
         * height.
         */
        public HoldsRequest withOffset(long offset) {
            return new HoldsRequest(client, params.with("offset", offset));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public HoldsRequest withHeight(long height) {
            return new HoldsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public HoldsRequest withHeight(String height) {
            return new HoldsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public HoldsRequest withMinHeight(long minHeight) {
            return new HoldsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public HoldsRequest withMaxAgeMs(long maxAgeMs) {
            return new HoldsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the last block of each epoch with the next validator set, so that a light client can verify validator set
     * changes. <code>from</code>: The first epoch to return. The default is 0, the epoch that starts at genesis.
     */
    public Request<Api.LightView> light(long from) {
        return new Request<>(client, "light", Json.of("from", from), Api.LightView.class);
    }

    /** Lists the round trip, queue and throughput of the connection to each peer. */
    public Request<Api.LinksView> links() {
        return new Request<>(client, "links", Json.of(), Api.LinksView.class);
    }

    /** Lists all accounts, or those of one organisation, by address. */
    public ListAccountsRequest listAccounts() {
        return new ListAccountsRequest(client, Json.of());
    }

    /** A call of <code>list_accounts</code>. */
    public static final class ListAccountsRequest extends Request<Api.AccountRowPage> {
        ListAccountsRequest(Client client, JsonObject params) {
            super(client, "list_accounts", params, Api.AccountRowPage.class);
        }

        /** Returns a copy with <code>organisation</code>. Lists only the accounts of this organisation. */
        public ListAccountsRequest withOrganisation(String organisation) {
            return new ListAccountsRequest(client, params.with("organisation", Objects.requireNonNull(organisation)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListAccountsRequest withOrder(Object order) {
            return new ListAccountsRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListAccountsRequest withCursor(String cursor) {
            return new ListAccountsRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListAccountsRequest withLimit(long limit) {
            return new ListAccountsRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.AccountRow> stream() {
            return items("items", Api.AccountRow.class);
        }
    }

    /** Lists the assets by id. */
    public ListAssetsRequest listAssets() {
        return new ListAssetsRequest(client, Json.of());
    }

    /** A call of <code>list_assets</code>. */
    public static final class ListAssetsRequest extends Request<Api.AssetViewPage> {
        ListAssetsRequest(Client client, JsonObject params) {
            super(client, "list_assets", params, Api.AssetViewPage.class);
        }

        /**
         * Returns a copy with <code>symbol</code>. Lists only assets with this symbol, in any case. Several issuers can use the
         * same symbol.
         */
        public ListAssetsRequest withSymbol(String symbol) {
            return new ListAssetsRequest(client, params.with("symbol", Objects.requireNonNull(symbol)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListAssetsRequest withOrder(Object order) {
            return new ListAssetsRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListAssetsRequest withCursor(String cursor) {
            return new ListAssetsRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListAssetsRequest withLimit(long limit) {
            return new ListAssetsRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.AssetView> stream() {
            return items("items", Api.AssetView.class);
        }
    }

    /** Lists the blocks of a period. */
    public ListBlocksRequest listBlocks() {
        return new ListBlocksRequest(client, Json.of());
    }

    /** A call of <code>list_blocks</code>. */
    public static final class ListBlocksRequest extends Request<Api.BlockRowPage> {
        ListBlocksRequest(Client client, JsonObject params) {
            super(client, "list_blocks", params, Api.BlockRowPage.class);
        }

        /** Returns a copy with <code>from</code>. The start of the period. The default is the start of the chain. */
        public ListBlocksRequest withFrom(String from) {
            return new ListBlocksRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /**
         * Returns a copy with <code>to</code>. The end of the period. A year, month or day is included, and an instant is
         * excluded. The default is now.
         */
        public ListBlocksRequest withTo(String to) {
            return new ListBlocksRequest(client, params.with("to", Objects.requireNonNull(to)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>desc</code>, which is newest first. */
        public ListBlocksRequest withOrder(Object order) {
            return new ListBlocksRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListBlocksRequest withCursor(String cursor) {
            return new ListBlocksRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListBlocksRequest withLimit(long limit) {
            return new ListBlocksRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.BlockRow> stream() {
            return items("items", Api.BlockRow.class);
        }
    }

    /** Lists the collections of private records by id, with their public terms. */
    public ListCollectionsRequest listCollections() {
        return new ListCollectionsRequest(client, Json.of());
    }

    /** A call of <code>list_collections</code>. */
    public static final class ListCollectionsRequest extends Request<Api.CollectionRowPage> {
        ListCollectionsRequest(Client client, JsonObject params) {
            super(client, "list_collections", params, Api.CollectionRowPage.class);
        }

        /**
         * Returns a copy with <code>member</code>. Lists only the collections whose current terms name this organisation as a
         * member.
         */
        public ListCollectionsRequest withMember(String member) {
            return new ListCollectionsRequest(client, params.with("member", Objects.requireNonNull(member)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListCollectionsRequest withOrder(Object order) {
            return new ListCollectionsRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListCollectionsRequest withCursor(String cursor) {
            return new ListCollectionsRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListCollectionsRequest withLimit(long limit) {
            return new ListCollectionsRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.CollectionRow> stream() {
            return items("items", Api.CollectionRow.class);
        }
    }

    /**
     * Lists the data entries in an account's namespace by key, without their values. <code>namespace</code>: The account whose
     * namespace is listed.
     */
    public ListDataRequest listData(Address namespace) {
        return new ListDataRequest(client, Json.of("namespace", Objects.requireNonNull(namespace)));
    }

    /** A call of <code>list_data</code>. */
    public static final class ListDataRequest extends Request<Api.DataRowPage> {
        ListDataRequest(Client client, JsonObject params) {
            super(client, "list_data", params, Api.DataRowPage.class);
        }

        /** Returns a copy with <code>prefix</code>. Lists only keys that start with these bytes, in hexadecimal. */
        public ListDataRequest withPrefix(String prefix) {
            return new ListDataRequest(client, params.with("prefix", Objects.requireNonNull(prefix)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListDataRequest withOrder(Object order) {
            return new ListDataRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListDataRequest withCursor(String cursor) {
            return new ListDataRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListDataRequest withLimit(long limit) {
            return new ListDataRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.DataRow> stream() {
            return items("items", Api.DataRow.class);
        }
    }

    /** Lists the accounts that hold an asset, by address. <code>id</code>: The asset's id. */
    public ListHoldersRequest listHolders(String id) {
        return new ListHoldersRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>list_holders</code>. */
    public static final class ListHoldersRequest extends Request<Api.HolderRowPage> {
        ListHoldersRequest(Client client, JsonObject params) {
            super(client, "list_holders", params, Api.HolderRowPage.class);
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListHoldersRequest withOrder(Object order) {
            return new ListHoldersRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListHoldersRequest withCursor(String cursor) {
            return new ListHoldersRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListHoldersRequest withLimit(long limit) {
            return new ListHoldersRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.HolderRow> stream() {
            return items("items", Api.HolderRow.class);
        }
    }

    /** Lists the organisations by id. */
    public ListOrganisationsRequest listOrganisations() {
        return new ListOrganisationsRequest(client, Json.of());
    }

    /** A call of <code>list_organisations</code>. */
    public static final class ListOrganisationsRequest extends Request<Api.OrganisationViewPage> {
        ListOrganisationsRequest(Client client, JsonObject params) {
            super(client, "list_organisations", params, Api.OrganisationViewPage.class);
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListOrganisationsRequest withOrder(Object order) {
            return new ListOrganisationsRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListOrganisationsRequest withCursor(String cursor) {
            return new ListOrganisationsRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListOrganisationsRequest withLimit(long limit) {
            return new ListOrganisationsRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.OrganisationView> stream() {
            return items("items", Api.OrganisationView.class);
        }
    }

    /**
     * Lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing is checked.
     * <code>codeHash</code>: The Keccak-256 hash of the contract's code.
     */
    public ListPublishersRequest listPublishers(String codeHash) {
        return new ListPublishersRequest(client, Json.of("code_hash", Objects.requireNonNull(codeHash)));
    }

    /** A call of <code>list_publishers</code>. */
    public static final class ListPublishersRequest extends Request<Api.PublisherRowPage> {
        ListPublishersRequest(Client client, JsonObject params) {
            super(client, "list_publishers", params, Api.PublisherRowPage.class);
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>asc</code>. */
        public ListPublishersRequest withOrder(Object order) {
            return new ListPublishersRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListPublishersRequest withCursor(String cursor) {
            return new ListPublishersRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListPublishersRequest withLimit(long limit) {
            return new ListPublishersRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.PublisherRow> stream() {
            return items("items", Api.PublisherRow.class);
        }
    }

    /**
     * Lists committed transactions with their amounts and memos, by period, account, asset, memo, reference, document,
     * contract, collection, action or hold.
     */
    public ListTransactionsRequest listTransactions() {
        return new ListTransactionsRequest(client, Json.of());
    }

    /** A call of <code>list_transactions</code>. */
    public static final class ListTransactionsRequest extends Request<Api.TransactionRowPage> {
        ListTransactionsRequest(Client client, JsonObject params) {
            super(client, "list_transactions", params, Api.TransactionRowPage.class);
        }

        /** Returns a copy with <code>account</code>. An account that is involved in any way. */
        public ListTransactionsRequest withAccount(Address account) {
            return new ListTransactionsRequest(client, params.with("account", Objects.requireNonNull(account)));
        }

        /**
         * Returns a copy with <code>sender</code>. An account that sent the transaction, or from which it transferred or burned an
         * amount.
         */
        public ListTransactionsRequest withSender(Address sender) {
            return new ListTransactionsRequest(client, params.with("sender", Objects.requireNonNull(sender)));
        }

        /** Returns a copy with <code>receiver</code>. An account to which the transaction transferred or minted an amount. */
        public ListTransactionsRequest withReceiver(Address receiver) {
            return new ListTransactionsRequest(client, params.with("receiver", Objects.requireNonNull(receiver)));
        }

        /** Returns a copy with <code>asset</code>. An asset that an event of the transaction concerns. */
        public ListTransactionsRequest withAsset(String asset) {
            return new ListTransactionsRequest(client, params.with("asset", Objects.requireNonNull(asset)));
        }

        /**
         * Returns a copy with <code>memo</code>. Whole words that must all occur in the memo of one successful transfer or in the
         * reason for one forced transfer, in any order and case.
         */
        public ListTransactionsRequest withMemo(String memo) {
            return new ListTransactionsRequest(client, params.with("memo", Objects.requireNonNull(memo)));
        }

        /**
         * Returns a copy with <code>reference</code>. The exact reference (idempotency key) of one of the payments in a successful
         * transaction. Each payer has its own references, so give the payer as <code>sender</code>.
         */
        public ListTransactionsRequest withReference(String reference) {
            return new ListTransactionsRequest(client, params.with("reference", Objects.requireNonNull(reference)));
        }

        /** Returns a copy with <code>digest</code>. The digest of a document that the transaction anchored. */
        public ListTransactionsRequest withDigest(String digest) {
            return new ListTransactionsRequest(client, params.with("digest", Objects.requireNonNull(digest)));
        }

        /**
         * Returns a copy with <code>contract</code>. An Ethereum address that the transaction calls directly, at which it creates
         * a contract, or from which it has a log. Native movements of an asset count as <code>Transfer</code> logs from the
         * asset's address.
         */
        public ListTransactionsRequest withContract(String contract) {
            return new ListTransactionsRequest(client, params.with("contract", Objects.requireNonNull(contract)));
        }

        /**
         * Returns a copy with <code>topic</code>. The first topic of a log from <code>contract</code>, which is the hash of an
         * event's signature.
         */
        public ListTransactionsRequest withTopic(String topic) {
            return new ListTransactionsRequest(client, params.with("topic", Objects.requireNonNull(topic)));
        }

        /**
         * Returns a copy with <code>token_holder</code>. An Ethereum address that a <code>Transfer</code> log of a Solidity token
         * (ERC-20 or ERC-721) names as the sender or the receiver.
         */
        public ListTransactionsRequest withTokenHolder(String tokenHolder) {
            return new ListTransactionsRequest(client, params.with("token_holder", Objects.requireNonNull(tokenHolder)));
        }

        /**
         * Returns a copy with <code>collection</code>. A collection whose terms the transaction set, or in which it committed or
         * erased a private record.
         */
        public ListTransactionsRequest withCollection(String collection) {
            return new ListTransactionsRequest(client, params.with("collection", Objects.requireNonNull(collection)));
        }

        /**
         * Returns a copy with <code>commitment</code>. The commitment of a private record that the transaction committed or
         * erased.
         */
        public ListTransactionsRequest withCommitment(String commitment) {
            return new ListTransactionsRequest(client, params.with("commitment", Objects.requireNonNull(commitment)));
        }

        /**
         * Returns a copy with <code>action</code>. The type of an action of the transaction, such as <code>forced_transfer</code>
         * or <code>hold_created</code>.
         */
        public ListTransactionsRequest withAction(Object action) {
            return new ListTransactionsRequest(client, params.with("action", Objects.requireNonNull(action)));
        }

        /**
         * Returns a copy with <code>hold</code>. A hold that the transaction created, decided, paid or lowered by a forced
         * transfer.
         */
        public ListTransactionsRequest withHold(String hold) {
            return new ListTransactionsRequest(client, params.with("hold", Objects.requireNonNull(hold)));
        }

        /** Returns a copy with <code>from</code>. The start of the period. The default is the start of the chain. */
        public ListTransactionsRequest withFrom(String from) {
            return new ListTransactionsRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /**
         * Returns a copy with <code>to</code>. The end of the period. A year, month or day is included, and an instant is
         * excluded. The default is now.
         */
        public ListTransactionsRequest withTo(String to) {
            return new ListTransactionsRequest(client, params.with("to", Objects.requireNonNull(to)));
        }

        /** Returns a copy with <code>order</code>. The order of the items. The default is <code>desc</code>, which is newest first. */
        public ListTransactionsRequest withOrder(Object order) {
            return new ListTransactionsRequest(client, params.with("order", Objects.requireNonNull(order)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public ListTransactionsRequest withCursor(String cursor) {
            return new ListTransactionsRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /** Returns a copy with <code>limit</code>. The maximum number of items, from 1 to 100. The default is 30. */
        public ListTransactionsRequest withLimit(long limit) {
            return new ListTransactionsRequest(client, params.with("limit", limit));
        }

        /** Returns the items of all pages, without verifying them. */
        public Stream<Api.TransactionRow> stream() {
            return items("items", Api.TransactionRow.class);
        }
    }

    /**
     * Returns an account's organisation, and whether the account has consented to it. <code>address</code>: The account's
     * address.
     */
    public MembershipRequest membership(Address address) {
        return new MembershipRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>membership</code>. */
    public static final class MembershipRequest extends Request<Api.MembershipViewAnswer> {
        MembershipRequest(Client client, JsonObject params) {
            super(client, "membership", params, Api.MembershipViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public MembershipRequest withHeight(long height) {
            return new MembershipRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public MembershipRequest withHeight(String height) {
            return new MembershipRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public MembershipRequest withMinHeight(long minHeight) {
            return new MembershipRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public MembershipRequest withMaxAgeMs(long maxAgeMs) {
            return new MembershipRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Lists the peers that the node is connected to. */
    public Request<Api.NetInfoView> netInfo() {
        return new Request<>(client, "net_info", Json.of(), Api.NetInfoView.class);
    }

    /** Returns the number of transactions in the node's mempool. */
    public Request<Api.NumUnconfirmedView> numUnconfirmedTxs() {
        return new Request<>(client, "num_unconfirmed_txs", Json.of(), Api.NumUnconfirmedView.class);
    }

    /**
     * Returns an organisation's name, status and state usage. <code>id</code>: The id of the organisation, which is its
     * identity key.
     */
    public OrganisationRequest organisation(String id) {
        return new OrganisationRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>organisation</code>. */
    public static final class OrganisationRequest extends Request<Api.OrganisationViewAnswer> {
        OrganisationRequest(Client client, JsonObject params) {
            super(client, "organisation", params, Api.OrganisationViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public OrganisationRequest withHeight(long height) {
            return new OrganisationRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public OrganisationRequest withHeight(String height) {
            return new OrganisationRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public OrganisationRequest withMinHeight(long minHeight) {
            return new OrganisationRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public OrganisationRequest withMaxAgeMs(long maxAgeMs) {
            return new OrganisationRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Counts the transactions that an organisation's accounts sent in each interval of a period. The node must have
     * <code>history</code> turned on. <code>id</code>: The organisation's id.
     */
    public OrganisationActivityRequest organisationActivity(String id) {
        return new OrganisationActivityRequest(client, Json.of("id", Objects.requireNonNull(id)));
    }

    /** A call of <code>organisation_activity</code>. */
    public static final class OrganisationActivityRequest extends Request<Api.ActivityPointSeries> {
        OrganisationActivityRequest(Client client, JsonObject params) {
            super(client, "organisation_activity", params, Api.ActivityPointSeries.class);
        }

        /** Returns a copy with <code>from</code>. The start of the period. The default is the start of the chain. */
        public OrganisationActivityRequest withFrom(String from) {
            return new OrganisationActivityRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /**
         * Returns a copy with <code>to</code>. The end of the period. A year, month or day is included, and an instant is
         * excluded. The default is now.
         */
        public OrganisationActivityRequest withTo(String to) {
            return new OrganisationActivityRequest(client, params.with("to", Objects.requireNonNull(to)));
        }

        /**
         * Returns a copy with <code>points</code>. The number of equal intervals into which the period is divided, from 1 to 366.
         * The default is 30.
         */
        public OrganisationActivityRequest withPoints(long points) {
            return new OrganisationActivityRequest(client, params.with("points", points));
        }
    }

    /**
     * Reports the status of the payment that an account made with an idempotency key. Only a successful transaction counts as
     * committed, because a failed one leaves the key unused. A cancelled key gives the error <code>bad_parameters</code>.
     * <code>address</code>: The address of the paying account. <code>idempotencyKey</code>: The payment's idempotency key.
     */
    public PaymentStatusRequest paymentStatus(Address address, String idempotencyKey) {
        return new PaymentStatusRequest(client, Json.of("address", Objects.requireNonNull(address), "idempotency_key", Objects.requireNonNull(idempotencyKey)));
    }

    /** A call of <code>payment_status</code>. */
    public static final class PaymentStatusRequest extends Request<Api.TxStatusView> {
        PaymentStatusRequest(Client client, JsonObject params) {
            super(client, "payment_status", params, Api.TxStatusView.class);
        }

        /** Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. */
        public PaymentStatusRequest withMinHeight(long minHeight) {
            return new PaymentStatusRequest(client, params.with("min_height", minHeight));
        }
    }

    /**
     * Returns the nonce for an account's next transaction, counting those in this node's mempool, and the nonces that hold up
     * its pending transactions. <code>address</code>: The address of the account.
     */
    public Request<Api.PendingNonceView> pendingNonce(Address address) {
        return new Request<>(client, "pending_nonce", Json.of("address", Objects.requireNonNull(address)), Api.PendingNonceView.class);
    }

    /**
     * Returns the next committed transactions or blocks that match a query, oldest first. If there are none yet, it waits for
     * them (long polling).
     */
    public PollEventsRequest pollEvents() {
        return new PollEventsRequest(client, Json.of());
    }

    /** A call of <code>poll_events</code>. */
    public static final class PollEventsRequest extends Request<Api.EventsView> {
        PollEventsRequest(Client client, JsonObject params) {
            super(client, "poll_events", params, Api.EventsView.class);
        }

        /**
         * Returns a copy with <code>query</code>. Conditions in the query syntax of <code>tx_search</code>. Use <code>type =
         * block</code> to receive blocks instead of transactions.
         */
        public PollEventsRequest withQuery(String query) {
            return new PollEventsRequest(client, params.with("query", Objects.requireNonNull(query)));
        }

        /**
         * Returns a copy with <code>since</code>. The cursor from the previous response. Use 0 to start at the first block. The
         * default is the latest block.
         */
        public PollEventsRequest withSince(String since) {
            return new PollEventsRequest(client, params.with("since", Objects.requireNonNull(since)));
        }

        /** Returns a copy with <code>wait_ms</code>. The maximum time to wait for a match, in milliseconds and at most 10,000. */
        public PollEventsRequest withWaitMs(long waitMs) {
            return new PollEventsRequest(client, params.with("wait_ms", waitMs));
        }
    }

    /**
     * Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted. <code>account</code>:
     * The address of the sending account. <code>instructions</code>: The steps, which take effect together or not at all.
     */
    public PrepareTxRequest prepareTx(Address account, List<Api.Step> instructions) {
        return new PrepareTxRequest(client, Json.of("account", Objects.requireNonNull(account), "instructions", Objects.requireNonNull(instructions)));
    }

    /** A call of <code>prepare_tx</code>. */
    public static final class PrepareTxRequest extends Request<Api.EncodedTxView> {
        PrepareTxRequest(Client client, JsonObject params) {
            super(client, "prepare_tx", params, Api.EncodedTxView.class);
        }

        /**
         * Returns a copy with <code>nonce</code>. The transaction's nonce. The default is the account's pending nonce. In that
         * case, a transaction without an idempotency key gets an extra step with a random number, so that equal payments never
         * have the same id.
         */
        public PrepareTxRequest withNonce(long nonce) {
            return new PrepareTxRequest(client, params.with("nonce", nonce));
        }

        /**
         * Returns a copy with <code>valid_until</code>. The last height at which the transaction can be committed. By default, it
         * never expires.
         */
        public PrepareTxRequest withValidUntil(long validUntil) {
            return new PrepareTxRequest(client, params.with("valid_until", validUntil));
        }

        /** Returns a copy with <code>sponsor</code>. An account whose quota pays for the transaction. It must sign too. */
        public PrepareTxRequest withSponsor(Address sponsor) {
            return new PrepareTxRequest(client, params.with("sponsor", Objects.requireNonNull(sponsor)));
        }

        /**
         * Returns a copy with <code>idempotency_key</code>. A name for the payment, such as an invoice number. Of all transactions
         * of the account with this key, at most one succeeds.
         */
        public PrepareTxRequest withIdempotencyKey(String idempotencyKey) {
            return new PrepareTxRequest(client, params.with("idempotency_key", Objects.requireNonNull(idempotencyKey)));
        }

        /**
         * Returns a copy with <code>allow_unchecked_payees</code>. Whether to pay an address at which nobody may be able to spend,
         * such as an unknown one without a checksum.
         */
        public PrepareTxRequest withAllowUncheckedPayees(boolean allowUncheckedPayees) {
            return new PrepareTxRequest(client, params.with("allow_unchecked_payees", allowUncheckedPayees));
        }

        /**
         * Returns a copy with <code>allow_weaker_keys</code>. Whether to change an account's keys so that fewer of its present
         * keys suffice.
         */
        public PrepareTxRequest withAllowWeakerKeys(boolean allowWeakerKeys) {
            return new PrepareTxRequest(client, params.with("allow_weaker_keys", allowWeakerKeys));
        }
    }

    /** Returns the governance proposals that have a valid approval on the chain's board, with their effect and approvers. */
    public Request<Api.ProposalsView> proposals() {
        return new Request<>(client, "proposals", Json.of(), Api.ProposalsView.class);
    }

    /**
     * Returns any raw state entry by its encoded key, with the value <code>null</code> if the entry does not exist.
     * <code>key</code>: The binary encoding of the state key, in hexadecimal.
     */
    public QueryStateRequest queryState(String key) {
        return new QueryStateRequest(client, Json.of("key", Objects.requireNonNull(key)));
    }

    /** A call of <code>query_state</code>. */
    public static final class QueryStateRequest extends Request<Api.EntryViewAnswer> {
        QueryStateRequest(Client client, JsonObject params) {
            super(client, "query_state", params, Api.EntryViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public QueryStateRequest withHeight(long height) {
            return new QueryStateRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public QueryStateRequest withHeight(String height) {
            return new QueryStateRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public QueryStateRequest withMinHeight(long minHeight) {
            return new QueryStateRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public QueryStateRequest withMaxAgeMs(long maxAgeMs) {
            return new QueryStateRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Returns each validator's key age and proactive recovery status, and the resulting window of vulnerability. */
    public Request<Api.RecoveryView> recovery() {
        return new Request<>(client, "recovery", Json.of(), Api.RecoveryView.class);
    }

    /** Returns the settings that protocol version 4 adds. */
    public RegistrySettingsRequest registrySettings() {
        return new RegistrySettingsRequest(client, Json.of());
    }

    /** A call of <code>registry_settings</code>. */
    public static final class RegistrySettingsRequest extends Request<Api.RegistrySettingsViewAnswer> {
        RegistrySettingsRequest(Client client, JsonObject params) {
            super(client, "registry_settings", params, Api.RegistrySettingsViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public RegistrySettingsRequest withHeight(long height) {
            return new RegistrySettingsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public RegistrySettingsRequest withHeight(String height) {
            return new RegistrySettingsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public RegistrySettingsRequest withMinHeight(long minHeight) {
            return new RegistrySettingsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public RegistrySettingsRequest withMaxAgeMs(long maxAgeMs) {
            return new RegistrySettingsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /** Returns the protocol version of the next block, and the time at which the last governance proposal took effect. */
    public RulesRequest rules() {
        return new RulesRequest(client, Json.of());
    }

    /** A call of <code>rules</code>. */
    public static final class RulesRequest extends Request<Api.RulesViewAnswer> {
        RulesRequest(Client client, JsonObject params) {
            super(client, "rules", params, Api.RulesViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public RulesRequest withHeight(long height) {
            return new RulesRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public RulesRequest withHeight(String height) {
            return new RulesRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public RulesRequest withMinHeight(long minHeight) {
            return new RulesRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public RulesRequest withMaxAgeMs(long maxAgeMs) {
            return new RulesRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Looks up a current validator by its identity key, and returns its index, keys, address and joining time.
     * <code>identity</code>: The validator's public identity key.
     */
    public SeatRequest seat(String identity) {
        return new SeatRequest(client, Json.of("identity", Objects.requireNonNull(identity)));
    }

    /** A call of <code>seat</code>. */
    public static final class SeatRequest extends Request<Api.SeatViewAnswer> {
        SeatRequest(Client client, JsonObject params) {
            super(client, "seat", params, Api.SeatViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public SeatRequest withHeight(long height) {
            return new SeatRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public SeatRequest withHeight(String height) {
            return new SeatRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public SeatRequest withMinHeight(long minHeight) {
            return new SeatRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public SeatRequest withMaxAgeMs(long maxAgeMs) {
            return new SeatRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the committed transaction that an account sent with a given nonce. Unlike <code>tx</code>, this method still
     * finds a transaction whose id changed because a surplus signature was removed. <code>address</code>: The address of the
     * account that sent the transaction. <code>nonce</code>: The nonce of the transaction.
     */
    public Request<Api.TransactionAnswerAnswer> sentTx(Address address, long nonce) {
        return new Request<>(client, "sent_tx", Json.of("address", Objects.requireNonNull(address), "nonce", nonce), Api.TransactionAnswerAnswer.class);
    }

    /**
     * Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of a quorum.
     * <code>query</code>: The query in the service's own format, in hexadecimal.
     */
    public ServiceQueryRequest serviceQuery(String query) {
        return new ServiceQueryRequest(client, Json.of("query", Objects.requireNonNull(query)));
    }

    /** A call of <code>service_query</code>. */
    public static final class ServiceQueryRequest extends Request<Api.ServiceQueryView> {
        ServiceQueryRequest(Client client, JsonObject params) {
            super(client, "service_query", params, Api.ServiceQueryView.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states.
         */
        public ServiceQueryRequest withHeight(long height) {
            return new ServiceQueryRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states.
         */
        public ServiceQueryRequest withHeight(String height) {
            return new ServiceQueryRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /** Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. */
        public ServiceQueryRequest withMinHeight(long minHeight) {
            return new ServiceQueryRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>challenge</code>. 32 random bytes in hexadecimal, which ask a validator to sign its result.
         * Without <code>height</code>, it first waits until the blocks that it is voting on are committed.
         */
        public ServiceQueryRequest withChallenge(String challenge) {
            return new ServiceQueryRequest(client, params.with("challenge", Objects.requireNonNull(challenge)));
        }
    }

    /**
     * Reports the status of a signed transaction without submitting it. Unlike <code>tx_status</code>, this method can tell
     * that a transaction that the node has never seen can never be committed. <code>tx</code>: The binary encoding of the
     * signed transaction, in hexadecimal.
     */
    public SignedTxStatusRequest signedTxStatus(String tx) {
        return new SignedTxStatusRequest(client, Json.of("tx", Objects.requireNonNull(tx)));
    }

    /** A call of <code>signed_tx_status</code>. */
    public static final class SignedTxStatusRequest extends Request<Api.TxStatusView> {
        SignedTxStatusRequest(Client client, JsonObject params) {
            super(client, "signed_tx_status", params, Api.TxStatusView.class);
        }

        /**
         * Returns a copy with <code>wait_ms</code>. The maximum time to wait for the status <code>committed</code> or
         * <code>never</code>, in milliseconds and at most 10,000.
         */
        public SignedTxStatusRequest withWaitMs(long waitMs) {
            return new SignedTxStatusRequest(client, params.with("wait_ms", waitMs));
        }
    }

    /**
     * Finds an account's payments that a new one would probably repeat: those with the same reference in another letter case
     * or Unicode form, and a pending one with equal steps. <code>address</code>: The address of the paying account.
     */
    public SimilarPaymentsRequest similarPayments(Address address) {
        return new SimilarPaymentsRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>similar_payments</code>. */
    public static final class SimilarPaymentsRequest extends Request<Api.SimilarPaymentsView> {
        SimilarPaymentsRequest(Client client, JsonObject params) {
            super(client, "similar_payments", params, Api.SimilarPaymentsView.class);
        }

        /** Returns a copy with <code>references</code>. The references (idempotency keys) of new payments, at most 1,000. */
        public SimilarPaymentsRequest withReferences(List<String> references) {
            return new SimilarPaymentsRequest(client, params.with("references", Objects.requireNonNull(references)));
        }

        /**
         * Returns a copy with <code>fingerprint</code>. The BLAKE3 hash of the Borsh list of a new payment's transfers, mints,
         * burns and contract calls, with gas limits and the deadlines of new holds set to 0.
         */
        public SimilarPaymentsRequest withFingerprint(String fingerprint) {
            return new SimilarPaymentsRequest(client, params.with("fingerprint", Objects.requireNonNull(fingerprint)));
        }
    }

    /**
     * Simulates a transaction on the current state and returns its receipt, without checking its signatures or nonce.
     * <code>tx</code>: The binary encoding of the transaction, or of its body without any signatures, in hexadecimal.
     */
    public Request<Api.SimulatedView> simulateTx(String tx) {
        return new Request<>(client, "simulate_tx", Json.of("tx", Objects.requireNonNull(tx)), Api.SimulatedView.class);
    }

    /**
     * Returns an account's opening balance, movements and closing balance for one asset and period. The node must have
     * <code>history</code> turned on. <code>address</code>: The account's address.
     */
    public StatementRequest statement(Address address) {
        return new StatementRequest(client, Json.of("address", Objects.requireNonNull(address)));
    }

    /** A call of <code>statement</code>. */
    public static final class StatementRequest extends Request<Api.StatementAnswer> {
        StatementRequest(Client client, JsonObject params) {
            super(client, "statement", params, Api.StatementAnswer.class);
        }

        /** Returns a copy with <code>asset</code>. The asset. The default is the native asset. */
        public StatementRequest withAsset(String asset) {
            return new StatementRequest(client, params.with("asset", Objects.requireNonNull(asset)));
        }

        /** Returns a copy with <code>from</code>. The start of the period. The default is the start of the chain. */
        public StatementRequest withFrom(String from) {
            return new StatementRequest(client, params.with("from", Objects.requireNonNull(from)));
        }

        /**
         * Returns a copy with <code>to</code>. The end of the period. A year, month or day is included, and an instant is
         * excluded. The default is now.
         */
        public StatementRequest withTo(String to) {
            return new StatementRequest(client, params.with("to", Objects.requireNonNull(to)));
        }

        /**
         * Returns a copy with <code>cursor</code>. The value of <code>next</code> in the previous response. The default is the
         * first page.
         */
        public StatementRequest withCursor(String cursor) {
            return new StatementRequest(client, params.with("cursor", Objects.requireNonNull(cursor)));
        }

        /**
         * Returns a copy with <code>limit</code>. The maximum number of transactions on the page, from 1 to 1,000. The default is
         * 100.
         */
        public StatementRequest withLimit(long limit) {
            return new StatementRequest(client, params.with("limit", limit));
        }

        /**
         * Returns a copy with <code>allow_other_payments</code>. Whether a proof file may reveal payments between other accounts,
         * such as the other salaries of a payroll. The SDKs, the commands and the explorer refuse such a file by default.
         */
        public StatementRequest withAllowOtherPayments(boolean allowOtherPayments) {
            return new StatementRequest(client, params.with("allow_other_payments", allowOtherPayments));
        }

        /** Returns the movements of all pages, without verifying them. */
        public Stream<Api.Line> stream() {
            return items("movements", Api.Line.class);
        }
    }

    /** Returns the node's identity, latest block and consensus status. */
    public Request<Api.Status> status() {
        return new Request<>(client, "status", Json.of(), Api.Status.class);
    }

    /** Returns the range of blocks and the state snapshots that the node stores, and its sync progress. */
    public Request<Api.SyncView> sync() {
        return new Request<>(client, "sync", Json.of(), Api.SyncView.class);
    }

    /**
     * Executes a committed transaction again and returns its internal calls. The result has no proof. <code>id</code>: The
     * transaction's id, or the Keccak-256 hash of an Ethereum transaction.
     */
    public Request<Api.TraceView> traceTx(String id) {
        return new Request<>(client, "trace_tx", Json.of("id", Objects.requireNonNull(id)), Api.TraceView.class);
    }

    /**
     * Returns a committed transaction and its receipt. <code>id</code>: The id of the transaction, or the hash of an Ethereum
     * transaction.
     */
    public Request<Api.TransactionAnswerAnswer> tx(String id) {
        return new Request<>(client, "tx", Json.of("id", Objects.requireNonNull(id)), Api.TransactionAnswerAnswer.class);
    }

    /** Searches for committed transactions that match a query, newest first. */
    public TxSearchRequest txSearch() {
        return new TxSearchRequest(client, Json.of());
    }

    /** A call of <code>tx_search</code>. */
    public static final class TxSearchRequest extends Request<Api.FoundTransactions> {
        TxSearchRequest(Client client, JsonObject params) {
            super(client, "tx_search", params, Api.FoundTransactions.class);
        }

        /**
         * Returns a copy with <code>query</code>. Conditions joined by <code>AND</code>, such as <code>account = 'quorate1…' AND
         * type = 'transferred' AND height &gt; 100</code>. An empty query matches all transactions.
         */
        public TxSearchRequest withQuery(String query) {
            return new TxSearchRequest(client, params.with("query", Objects.requireNonNull(query)));
        }

        /** Returns a copy with <code>page</code>. The page number, counted from 1. */
        public TxSearchRequest withPage(long page) {
            return new TxSearchRequest(client, params.with("page", page));
        }

        /** Returns a copy with <code>per_page</code>. The number of transactions per page, at most 100. */
        public TxSearchRequest withPerPage(long perPage) {
            return new TxSearchRequest(client, params.with("per_page", perPage));
        }

        /**
         * Returns a copy with <code>before</code>. Searches only before this cursor. Pass <code>next</code> from the previous
         * response to continue without scanning earlier pages again.
         */
        public TxSearchRequest withBefore(String before) {
            return new TxSearchRequest(client, params.with("before", Objects.requireNonNull(before)));
        }
    }

    /**
     * Reports whether a transaction is committed, is pending, can never be committed, or is unknown to this node.
     * <code>id</code>: The id of the transaction.
     */
    public Request<Api.TxStatusView> txStatus(String id) {
        return new Request<>(client, "tx_status", Json.of("id", Objects.requireNonNull(id)), Api.TxStatusView.class);
    }

    /** Lists the transactions in the node's mempool, oldest first. */
    public UnconfirmedTxsRequest unconfirmedTxs() {
        return new UnconfirmedTxsRequest(client, Json.of());
    }

    /** A call of <code>unconfirmed_txs</code>. */
    public static final class UnconfirmedTxsRequest extends Request<Api.UnconfirmedView> {
        UnconfirmedTxsRequest(Client client, JsonObject params) {
            super(client, "unconfirmed_txs", params, Api.UnconfirmedView.class);
        }

        /** Returns a copy with <code>page</code>. The page number, counted from 1. */
        public UnconfirmedTxsRequest withPage(long page) {
            return new UnconfirmedTxsRequest(client, params.with("page", page));
        }

        /** Returns a copy with <code>per_page</code>. The number of transactions per page, at most 100. */
        public UnconfirmedTxsRequest withPerPage(long perPage) {
            return new UnconfirmedTxsRequest(client, params.with("per_page", perPage));
        }
    }

    /** Returns a page of the validator set that signs the next block. */
    public ValidatorsRequest validators() {
        return new ValidatorsRequest(client, Json.of());
    }

    /** A call of <code>validators</code>. */
    public static final class ValidatorsRequest extends Request<Api.ValidatorsViewAnswer> {
        ValidatorsRequest(Client client, JsonObject params) {
            super(client, "validators", params, Api.ValidatorsViewAnswer.class);
        }

        /** Returns a copy with <code>page</code>. The page number, counted from 1. */
        public ValidatorsRequest withPage(long page) {
            return new ValidatorsRequest(client, params.with("page", page));
        }

        /** Returns a copy with <code>per_page</code>. The number of validators per page, at most 100. */
        public ValidatorsRequest withPerPage(long perPage) {
            return new ValidatorsRequest(client, params.with("per_page", perPage));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ValidatorsRequest withHeight(long height) {
            return new ValidatorsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public ValidatorsRequest withHeight(String height) {
            return new ValidatorsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public ValidatorsRequest withMinHeight(long minHeight) {
            return new ValidatorsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public ValidatorsRequest withMaxAgeMs(long maxAgeMs) {
            return new ValidatorsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }

    /**
     * Returns the keys and addresses of an organisation's vaults, with the signature of its identity key.
     * <code>organisation</code>: The organisation's id.
     */
    public VaultsRequest vaults(String organisation) {
        return new VaultsRequest(client, Json.of("organisation", Objects.requireNonNull(organisation)));
    }

    /** A call of <code>vaults</code>. */
    public static final class VaultsRequest extends Request<Api.VaultsViewAnswer> {
        VaultsRequest(Client client, JsonObject params) {
            super(client, "vaults", params, Api.VaultsViewAnswer.class);
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public VaultsRequest withHeight(long height) {
            return new VaultsRequest(client, params.with("height", height));
        }

        /**
         * Returns a copy with <code>height</code>. The height of the block whose resulting state is read. The default is the
         * latest block. A node keeps only the most recent states, unless it has <code>history</code> turned on.
         */
        public VaultsRequest withHeight(String height) {
            return new VaultsRequest(client, params.with("height", Objects.requireNonNull(height)));
        }

        /**
         * Returns a copy with <code>min_height</code>. The height that the node must have committed before it responds. If it does
         * not get there in time, the query fails with <code>behind</code>.
         */
        public VaultsRequest withMinHeight(long minHeight) {
            return new VaultsRequest(client, params.with("min_height", minHeight));
        }

        /**
         * Returns a copy with <code>max_age_ms</code>. The maximum age of the block in milliseconds. If the block is older, the
         * query fails with <code>stale</code>.
         */
        public VaultsRequest withMaxAgeMs(long maxAgeMs) {
            return new VaultsRequest(client, params.with("max_age_ms", maxAgeMs));
        }
    }
}
