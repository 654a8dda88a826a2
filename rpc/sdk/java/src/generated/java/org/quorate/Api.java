// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
package org.quorate;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The types of the API's requests and responses. */
public final class Api {
    private Api() { }

    /** A validator that is unreachable or does not vote. */
    public static class AbsentView extends JsonObject {
        AbsentView(Map<String, Object> members) {
            super(members);
        }

        /** The validator's index in the current validator set. */
        public long validator() {
            return get("validator", Long.class);
        }

        /** The name of the validator. */
        public String name() {
            return get("name", String.class);
        }

        /**
         * The time of the last contact with the validator in Unix milliseconds, or <code>null</code> if there has been none since
         * this node started.
         */
        public Optional<Long> lastHeardMs() {
            return find("last_heard_ms", Long.class);
        }

        /** The validator's chain id if it runs with a different genesis document, and otherwise <code>null</code>. */
        public Optional<String> chainId() {
            return find("chain_id", String.class);
        }
    }

    /** A public key that can sign for an account, with its weight. */
    public static class AccountKey extends JsonObject {
        AccountKey(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>key</code>: The Ed25519 public key or, from protocol version 3, the 32-byte name of an
         * ECDSA key or a passkey. <code>weight</code>: The weight that the key's signature contributes to the account's threshold.
         * It must not be zero.
         */
        public AccountKey(String key, long weight) {
            super(Json.of("key", Objects.requireNonNull(key), "weight", weight).toMap());
        }

        /** The Ed25519 public key or, from protocol version 3, the 32-byte name of an ECDSA key or a passkey. */
        public String key() {
            return get("key", String.class);
        }

        /** The weight that the key's signature contributes to the account's threshold. It must not be zero. */
        public long weight() {
            return get("weight", Long.class);
        }
    }

    /** An account's keys and threshold were replaced. */
    public static class AccountKeysSetEvent extends Event {
        AccountKeysSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose keys were replaced. */
        public Address account() {
            return get("account", Address.class);
        }
    }

    /** The response to a state query. */
    public static class AccountNameViewAnswer extends JsonObject {
        AccountNameViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account's address. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The account's display name. */
        public String displayName() {
            return get("display_name", String.class);
        }

        /** The id of the account's organisation. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The name of the account's organisation. */
        public String organisationName() {
            return get("organisation_name", String.class);
        }

        /** The admin that has written the display name. */
        public Address admin() {
            return get("admin", Address.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** An account was assigned to an organisation. */
    public static class AccountOrganisationSetEvent extends Event {
        AccountOrganisationSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account that was assigned. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The organisation to which the account now belongs. */
        public String organisation() {
            return get("organisation", String.class);
        }
    }

    /** An account was created. */
    public static class AccountRegisteredEvent extends Event {
        AccountRegisteredEvent(Map<String, Object> members) {
            super(members);
        }

        /** The new account. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The organisation to which the account belongs, if any. */
        public Optional<String> organisation() {
            return find("organisation", String.class);
        }

        /** The account's roles. */
        public List<String> roles() {
            return list("roles", String.class);
        }
    }

    /** An account's roles were replaced. */
    public static class AccountRolesSetEvent extends Event {
        AccountRolesSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose roles were replaced. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The account's new roles. */
        public List<String> roles() {
            return list("roles", String.class);
        }
    }

    /** An account in a list. */
    public static class AccountRow extends JsonObject {
        AccountRow(Map<String, Object> members) {
            super(members);
        }

        /** The account's address. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The organisation to which the account belongs, if any. */
        public Optional<String> organisation() {
            return find("organisation", String.class);
        }

        /**
         * Whether the account is active, frozen or closed. Known values: <code>active</code>, <code>frozen</code>,
         * <code>closed</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /** The account's roles. */
        public List<String> roles() {
            return list("roles", String.class);
        }

        /** The balance of the native asset. */
        public BigInteger balance() {
            return get("balance", BigInteger.class);
        }
    }

    /** One page of a list. */
    public static class AccountRowPage extends JsonObject {
        AccountRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.AccountRow> items() {
            return list("items", Api.AccountRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** An account was frozen, unfrozen or closed. */
    public static class AccountStatusSetEvent extends Event {
        AccountStatusSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose status was set. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The account's new status. Known values: <code>active</code>, <code>frozen</code>, <code>closed</code>. */
        public String status() {
            return get("status", String.class);
        }
    }

    /** The response to a state query. */
    public static class AccountViewAnswer extends JsonObject {
        AccountViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The address of the account, in hexadecimal. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The address of the account in bech32m, whose checksum detects typing errors. */
        public String bech32M() {
            return get("bech32m", String.class);
        }

        /** The nonce that the account's next transaction must use. */
        public long nonce() {
            return get("nonce", Long.class);
        }

        /** The account's first 1,000 balances, sorted by asset id. */
        public List<Api.BalanceView> balances() {
            return list("balances", Api.BalanceView.class);
        }

        /** The number of assets that the account holds, not counting the native asset. */
        public long holdings() {
            return get("holdings", Long.class);
        }

        /** The organisation to which the account belongs, or <code>null</code> if it has none. */
        public Optional<String> organisation() {
            return find("organisation", String.class);
        }

        /**
         * The status of the account, which determines whether it may send transactions. Known values: <code>active</code>,
         * <code>frozen</code>, <code>closed</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /** The roles that the account has been granted. */
        public List<String> roles() {
            return list("roles", String.class);
        }

        /** The keys that may sign for the account, with their weights. If the list is empty, the account's address is its only key. */
        public List<Api.AccountKey> keys() {
            return list("keys", Api.AccountKey.class);
        }

        /** The total weight of signatures that a transaction of the account needs. */
        public long threshold() {
            return get("threshold", Long.class);
        }

        /** The account's remaining work quota and its state usage. */
        public Api.QuotaView quota() {
            return get("quota", Api.QuotaView.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /**
     * A forced transfer, a mint or burn by a call, a change of a hold, or an account's departure from its organisation. Fields
     * that do not apply are omitted. A party's <code>account</code> is <code>null</code> if only its reserved Ethereum address
     * is known.
     */
    public static class Action extends JsonObject {
        Action(Map<String, Object> members) {
            super(members);
        }

        /**
         * The type of the action. Known values: <code>forced_transfer</code>, <code>token_minted</code>,
         * <code>token_burned</code>, <code>hold_created</code>, <code>hold_claimed</code>, <code>hold_released</code>,
         * <code>hold_refunded</code>, <code>hold_paid</code>, <code>account_left</code>.
         */
        public String type() {
            return get("type", String.class);
        }

        /** The asset's Ethereum address, which is zero for the native asset. */
        public Optional<String> token() {
            return find("token", String.class);
        }

        /** The asset's id. It can be absent if the transaction changed no balance of that asset. */
        public Optional<String> asset() {
            return find("asset", String.class);
        }

        /** The amount that moved, in the asset's smallest unit. The decision on a hold moves nothing. */
        public Optional<BigInteger> amount() {
            return find("amount", BigInteger.class);
        }

        /** The holder that lost the amount, the hold's payer, or the account that left its organisation. */
        public Optional<Api.PartyView> from() {
            return find("from", Api.PartyView.class);
        }

        /** The account that received the amount, or the beneficiary of a hold that was created or decided. */
        public Optional<Api.PartyView> to() {
            return find("to", Api.PartyView.class);
        }

        /** The beneficiary of the hold from which a forced transfer took the amount. */
        public Optional<Api.PartyView> beneficiary() {
            return find("beneficiary", Api.PartyView.class);
        }

        /** The hold's arbiter. */
        public Optional<Api.PartyView> arbiter() {
            return find("arbiter", Api.PartyView.class);
        }

        /** The issuer or delegate that forced the transfer. */
        public Optional<Api.PartyView> by() {
            return find("by", Api.PartyView.class);
        }

        /** The hold's id. */
        public Optional<String> hold() {
            return find("hold", String.class);
        }

        /**
         * The reason for a forced transfer, which is a user's unescaped text. A reason that is not UTF-8 or that contains a zero
         * byte is given in hexadecimal after <code>0x</code>.
         */
        public Optional<String> reason() {
            return find("reason", String.class);
        }

        /** The block time from which a new hold can only be refunded, in Unix milliseconds. */
        public Optional<BigInteger> deadlineMs() {
            return find("deadline_ms", BigInteger.class);
        }

        /** The SHA-256 digest whose preimage claims a new hold. */
        public Optional<String> digest() {
            return find("digest", String.class);
        }

        /** The preimage that claimed the hold. */
        public Optional<String> preimage() {
            return find("preimage", String.class);
        }
    }

    /** The activity of an organisation in one interval. */
    public static class ActivityPoint extends JsonObject {
        ActivityPoint(Map<String, Object> members) {
            super(members);
        }

        /** The first millisecond of the interval. */
        public long fromMs() {
            return get("from_ms", Long.class);
        }

        /** The first millisecond after the interval. */
        public long toMs() {
            return get("to_ms", Long.class);
        }

        /** The number of committed transactions, including failed ones. */
        public long transactions() {
            return get("transactions", Long.class);
        }
    }

    /** Values at regular times, oldest first. */
    public static class ActivityPointSeries extends JsonObject {
        ActivityPointSeries(Map<String, Object> members) {
            super(members);
        }

        /** The points. They cover only the part of the period from genesis to the latest block. */
        public List<Api.ActivityPoint> points() {
            return list("points", Api.ActivityPoint.class);
        }

        /** The first block that the series covers. It is present only if earlier blocks are pruned or not indexed. */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /** Always <code>node</code>, because a series has no proof. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * A native account or an asset became usable by contracts, because the chain recorded it as the owner of its Ethereum
     * address. That address is derived from the id, and lies in a reserved range that no key or contract can have.
     */
    public static class AddressLinkedEvent extends Event {
        AddressLinkedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The Ethereum address of the account or asset. */
        public String address() {
            return get("address", String.class);
        }

        /** The id of the account or asset. */
        public String id() {
            return get("id", String.class);
        }
    }

    /** A governance proposal appointed a chain admin. */
    public static class AdminNamedEvent extends Event {
        AdminNamedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account that became a chain admin. */
        public Address account() {
            return get("account", Address.class);
        }
    }

    /** Permanently records a document's hash, to prove that the actor knew the document at the time of the block. */
    public static class AnchorDocumentStep extends Step {
        AnchorDocumentStep(Map<String, Object> members) {
            super(members);
        }

        /** The document's 32-byte hash. The application chooses the hash function. */
        public String digest() {
            return get("digest", String.class);
        }

        /** The document's length in bytes. */
        public BigInteger size() {
            return get("size", BigInteger.class);
        }

        /** Arbitrary data of at most 1 KiB, such as the document's name, type or hash function. */
        public String metadata() {
            return get("metadata", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** One validator's signature on a governance proposal. */
    public static class Approval extends JsonObject {
        Approval(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>seat</code>: The index of the validator whose identity key signed. <code>timeMs</code>:
         * The time of signing, in Unix milliseconds. <code>signature</code>: The signature on the proposal and the time.
         */
        public Approval(long seat, long timeMs, String signature) {
            super(Json.of("seat", seat, "time_ms", timeMs, "signature", Objects.requireNonNull(signature)).toMap());
        }

        /** The index of the validator whose identity key signed. */
        public BigInteger seat() {
            return get("seat", BigInteger.class);
        }

        /** The time of signing, in Unix milliseconds. */
        public BigInteger timeMs() {
            return get("time_ms", BigInteger.class);
        }

        /** The signature on the proposal and the time. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** A signed transaction, as returned by <code>assemble_tx</code>. */
    public static class AssembledView extends JsonObject {
        AssembledView(Map<String, Object> members) {
            super(members);
        }

        /** The transaction's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The binary encoding of the signed transaction in hexadecimal. Store it, and pass it to <code>broadcast_tx_commit</code>. */
        public String tx() {
            return get("tx", String.class);
        }
    }

    /** The response to a state query. */
    public static class AssetControlsViewAnswer extends JsonObject {
        AssetControlsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The asset's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The powers that have not been renounced. */
        public List<String> powers() {
            return list("powers", String.class);
        }

        /** Whether only forced transfers can happen. */
        public boolean paused() {
            return get("paused", Boolean.class);
        }

        /** The holder of the issuer's office, which has all the asset's powers. */
        public Api.PartyView office() {
            return get("office", Api.PartyView.class);
        }

        /**
         * Whether the office's account lacks the role <code>issuer</code> or cannot transact. Neither it nor a delegate can then
         * use a power.
         */
        public boolean suspended() {
            return get("suspended", Boolean.class);
        }

        /** The account to which the office is offered, or <code>null</code>. */
        public Optional<Api.PartyView> successor() {
            return find("successor", Api.PartyView.class);
        }

        /** The accounts to which the office has granted powers. */
        public List<Api.DelegateView> delegates() {
            return list("delegates", Api.DelegateView.class);
        }

        /** The holder in the request, or <code>null</code>. */
        public Optional<Address> holder() {
            return find("holder", Address.class);
        }

        /** Whether that holder is approved or needs no approval. It is <code>null</code> without a holder. */
        public Optional<Boolean> holderApproved() {
            return find("holder_approved", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** An asset was created. */
    public static class AssetCreatedEvent extends Event {
        AssetCreatedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The new asset's id. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account that issues the asset. */
        public Address issuer() {
            return get("issuer", Address.class);
        }
    }

    /** The operations that an asset permits, which are fixed when it is created. */
    public static class AssetRules extends JsonObject {
        AssetRules(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>mint</code>: Whether the issuer can mint more of the asset. <code>burn</code>: Whether
         * holders can burn their own balance. <code>freeze</code>: Whether the issuer can freeze individual holders.
         */
        public AssetRules(boolean mint, boolean burn, boolean freeze) {
            super(Json.of("mint", mint, "burn", burn, "freeze", freeze).toMap());
        }

        /** Whether the issuer can mint more of the asset. */
        public boolean mint() {
            return get("mint", Boolean.class);
        }

        /** Whether holders can burn their own balance. */
        public boolean burn() {
            return get("burn", Boolean.class);
        }

        /** Whether the issuer can freeze individual holders. */
        public boolean freeze() {
            return get("freeze", Boolean.class);
        }
    }

    /** An asset, as returned by <code>asset</code>. */
    public static class AssetView extends JsonObject {
        AssetView(Map<String, Object> members) {
            super(members);
        }

        /** The id of the asset. */
        public String id() {
            return get("id", String.class);
        }

        /** The account that created the asset and may mint it, or <code>null</code> for the native asset. */
        public Optional<Address> issuer() {
            return find("issuer", Address.class);
        }

        /** The asset's ticker symbol, such as <code>EUR</code>. */
        public String symbol() {
            return get("symbol", String.class);
        }

        /** The number of decimal places with which amounts of the asset are displayed. */
        public long decimals() {
            return get("decimals", Long.class);
        }

        /** The rules that determine which operations are allowed on the asset. */
        public Api.AssetRules rules() {
            return get("rules", Api.AssetRules.class);
        }

        /** The maximum supply in the asset's smallest unit, or <code>null</code> if there is no limit. */
        public Optional<BigInteger> supplyMax() {
            return find("supply_max", BigInteger.class);
        }

        /** The current total supply, in the asset's smallest unit. */
        public BigInteger supply() {
            return get("supply", BigInteger.class);
        }
    }

    /** The response to a state query. */
    public static class AssetViewAnswer extends JsonObject {
        AssetViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The id of the asset. */
        public String id() {
            return get("id", String.class);
        }

        /** The account that created the asset and may mint it, or <code>null</code> for the native asset. */
        public Optional<Address> issuer() {
            return find("issuer", Address.class);
        }

        /** The asset's ticker symbol, such as <code>EUR</code>. */
        public String symbol() {
            return get("symbol", String.class);
        }

        /** The number of decimal places with which amounts of the asset are displayed. */
        public long decimals() {
            return get("decimals", Long.class);
        }

        /** The rules that determine which operations are allowed on the asset. */
        public Api.AssetRules rules() {
            return get("rules", Api.AssetRules.class);
        }

        /** The maximum supply in the asset's smallest unit, or <code>null</code> if there is no limit. */
        public Optional<BigInteger> supplyMax() {
            return find("supply_max", BigInteger.class);
        }

        /** The current total supply, in the asset's smallest unit. */
        public BigInteger supply() {
            return get("supply", BigInteger.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** One page of a list. */
    public static class AssetViewPage extends JsonObject {
        AssetViewPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.AssetView> items() {
            return list("items", Api.AssetView.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * A validator's statement of its latest committed block, made in response to a client's challenge. It shows that the
     * validator knew of no later block after the challenge was created. It does not prove that the block is final, which
     * requires a commit certificate.
     */
    public static class Attestation extends JsonObject {
        Attestation(Map<String, Object> members) {
            super(members);
        }

        /** The value that the client chose, which prevents an old attestation from being replayed. */
        public String challenge() {
            return get("challenge", String.class);
        }

        /** The time on the validator's clock, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The epoch of the next block. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The height of the validator's latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the latest committed block, or the chain id at height 0. */
        public String blockHash() {
            return get("block_hash", String.class);
        }

        /** The hash of the latest committed block's execution result. */
        public String resultHash() {
            return get("result_hash", String.class);
        }
    }

    /** The services of a node's program, as returned by <code>available_services</code>. */
    public static class AvailableServicesView extends JsonObject {
        AvailableServicesView(Map<String, Object> members) {
            super(members);
        }

        /** The names and versions, in ascending order. */
        public List<String> services() {
            return list("services", String.class);
        }
    }

    /** A balance after a block. */
    public static class BalanceAt extends JsonObject {
        BalanceAt(Map<String, Object> members) {
            super(members);
        }

        /** The block's height, or 0 for genesis. */
        public long height() {
            return get("height", Long.class);
        }

        /** The block's time in Unix milliseconds, or <code>null</code> for genesis. */
        public Optional<Long> timestampMs() {
            return find("timestamp_ms", Long.class);
        }

        /** The balance in the asset's smallest unit. */
        public BigInteger balance() {
            return get("balance", BigInteger.class);
        }
    }

    /** The net change of one balance during a contract call. */
    public static class BalanceChange extends JsonObject {
        BalanceChange(Map<String, Object> members) {
            super(members);
        }

        /** The account whose balance changed. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The asset whose balance changed. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The balance before the call, in the asset's smallest unit. */
        public BigInteger before() {
            return get("before", BigInteger.class);
        }

        /** The balance after the call, in the asset's smallest unit. */
        public BigInteger after() {
            return get("after", BigInteger.class);
        }
    }

    /** A balance at the start or end of an interval. */
    public static class BalancePoint extends JsonObject {
        BalancePoint(Map<String, Object> members) {
            super(members);
        }

        /** The time, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The last block before that time. */
        public long height() {
            return get("height", Long.class);
        }

        /** The balance after that block, in the asset's smallest unit. */
        public BigInteger balance() {
            return get("balance", BigInteger.class);
        }
    }

    /** Values at regular times, oldest first. */
    public static class BalancePointSeries extends JsonObject {
        BalancePointSeries(Map<String, Object> members) {
            super(members);
        }

        /** The points. They cover only the part of the period from genesis to the latest block. */
        public List<Api.BalancePoint> points() {
            return list("points", Api.BalancePoint.class);
        }

        /** The first block that the series covers. It is present only if earlier blocks are pruned or not indexed. */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /** Always <code>node</code>, because a series has no proof. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** An account's balance of one asset. */
    public static class BalanceView extends JsonObject {
        BalanceView(Map<String, Object> members) {
            super(members);
        }

        /** The id of the asset. The id of the native asset is all zeros. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The balance, in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** Whether the asset's issuer has frozen this balance. */
        public Optional<Boolean> frozen() {
            return find("frozen", Boolean.class);
        }
    }

    /** A state snapshot that the node stores. */
    public static class BaseView extends JsonObject {
        BaseView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the block whose resulting state the snapshot contains. */
        public long height() {
            return get("height", Long.class);
        }

        /** The total size of the snapshot's entries, in bytes. */
        public long bytes() {
            return get("bytes", Long.class);
        }

        /** Whether the snapshot is damaged and awaits repair. */
        public boolean damaged() {
            return get("damaged", Boolean.class);
        }
    }

    /** The last block at or before a time. */
    public static class BlockAtView extends JsonObject {
        BlockAtView(Map<String, Object> members) {
            super(members);
        }

        /** The block's height, or 0 if the time is between genesis and the first block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The block's time, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** Whether this is the node's latest block, in which case a later one may still fall before the time. */
        public boolean latest() {
            return get("latest", Boolean.class);
        }

        /**
         * Always <code>node</code>. To verify the response, get proofs of this header and the next one. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The proofs of some transactions in one block. */
    public static class BlockEvidence extends JsonObject {
        BlockEvidence(Map<String, Object> members) {
            super(members);
        }

        /** The block's header and result with their commit certificate. */
        public Api.CertifiedHeader block() {
            return get("block", Api.CertifiedHeader.class);
        }

        /** The transactions with their receipts and Merkle paths, in order. */
        public List<Api.TransactionProof> transactions() {
            return list("transactions", Api.TransactionProof.class);
        }
    }

    /** A block was committed. Subscribe with the query <code>type = block</code> to receive these notifications. */
    public static class BlockNotice extends Notice {
        BlockNotice(Map<String, Object> members) {
            super(members);
        }

        /** The position of the block's end. Pass it as <code>since</code> to resume after this notification. */
        public String cursor() {
            return get("cursor", String.class);
        }

        /** The height of the block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The timestamp of the block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The number of transactions in the block. */
        public long transactions() {
            return get("transactions", Long.class);
        }
    }

    /** The execution result of a block. Every Commit vote for the block and the next block's header contain its hash. */
    public static class BlockResult extends JsonObject {
        BlockResult(Map<String, Object> members) {
            super(members);
        }

        /** The Merkle root of the state after the block. */
        public String stateRoot() {
            return get("state_root", String.class);
        }

        /** The Merkle root of the hashes of the block's receipts. */
        public String receiptsRoot() {
            return get("receipts_root", String.class);
        }

        /** The hash of the validator set that certifies the next block. */
        public String nextSetHash() {
            return get("next_set_hash", String.class);
        }
    }

    /** A block in a list. */
    public static class BlockRow extends JsonObject {
        BlockRow(Map<String, Object> members) {
            super(members);
        }

        /** The block's height. */
        public long height() {
            return get("height", Long.class);
        }

        /** The block's hash. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The block's time, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The epoch whose validators certified the block. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The number of transactions in the block. */
        public long transactionCount() {
            return get("transaction_count", Long.class);
        }
    }

    /** One page of a list. */
    public static class BlockRowPage extends JsonObject {
        BlockRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.BlockRow> items() {
            return list("items", Api.BlockRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The response to a request for a committed block, transaction or receipt. */
    public static class BlockViewAnswer extends JsonObject {
        BlockViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The header of the block. */
        public Api.Header header() {
            return get("header", Api.Header.class);
        }

        /** The result of executing the block. */
        public Api.ResultView result() {
            return get("result", Api.ResultView.class);
        }

        /** The commit certificate of this block or, if <code>path</code> is not empty, of the last header in <code>path</code>. */
        public Api.CommitCertificate commit() {
            return get("commit", Api.CommitCertificate.class);
        }

        /**
         * The headers from the next block up to the block that <code>commit</code> signs. The list is empty or omitted if this
         * block has its own commit certificate.
         */
        public List<Api.Header> path() {
            return list("path", Api.Header.class);
        }

        /** The block's transactions, in execution order. */
        public List<Api.TransactionView> transactions() {
            return list("transactions", Api.TransactionView.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The proof of the state at a point in time. */
    public static class Boundary extends JsonObject {
        Boundary(Map<String, Object> members) {
            super(members);
        }

        /** The last block before that time, or <code>null</code> for genesis. */
        public Optional<Api.CertifiedHeader> block() {
            return find("block", Api.CertifiedHeader.class);
        }

        /**
         * The execution result of genesis, to which the first block commits. It is present only if <code>block</code> is
         * <code>null</code>.
         */
        public Optional<Api.BlockResult> genesis() {
            return find("genesis", Api.BlockResult.class);
        }

        /** The following block, which proves that no later block falls before that time, or <code>null</code> if there is none yet. */
        public Optional<Api.CertifiedHeader> next() {
            return find("next", Api.CertifiedHeader.class);
        }

        /** The state entries of the account, its balance, its counters and the asset. */
        public List<Api.EntryProof> entries() {
            return list("entries", Api.EntryProof.class);
        }
    }

    /** Destroys an amount of a burnable asset from the actor's balance. */
    public static class BurnStep extends Step {
        BurnStep(Map<String, Object> members) {
            super(members);
        }

        /** The asset to burn. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount in the asset's smallest unit. It must not be zero. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An amount of an asset was burned. */
    public static class BurnedEvent extends Event {
        BurnedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The asset that was burned. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account that held the amount. */
        public Address from() {
            return get("from", Address.class);
        }

        /** The amount in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }
    }

    /** Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory. */
    public static class CallContractStep extends Step {
        CallContractStep(Map<String, Object> members) {
            super(members);
        }

        /** The address to call. */
        public String address() {
            return get("address", String.class);
        }

        /** The amount of the native asset to send with the call. One unit is one wei. */
        public BigInteger value() {
            return get("value", BigInteger.class);
        }

        /** The gas limit, including the base cost of 21,000. */
        public BigInteger gas() {
            return get("gas", BigInteger.class);
        }

        /** The call data, which is usually a function selector and ABI-encoded arguments. */
        public String input() {
            return get("input", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * A validator descriptor, which contains a validator's name, public keys and address. The identity key signs it, and the
     * consensus and network keys sign it to prove their possession.
     */
    public static class Card extends JsonObject {
        Card(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>validator</code>: The validator's name, organisation and public keys.
         * <code>address</code>: The address at which the validator's node accepts peers, as <code>host:port</code>.
         * <code>identitySignature</code>: The identity key's signature on <code>validator</code> and <code>address</code>.
         * <code>consensusSignature</code>: The consensus key's signature on <code>validator</code> and <code>address</code>, which
         * proves possession of that key. <code>networkSignature</code>: The network key's signature on <code>validator</code> and
         * <code>address</code>, which proves possession of that key.
         */
        public Card(Api.Validator validator, String address, String identitySignature, String consensusSignature, String networkSignature) {
            super(Json.of("validator", Objects.requireNonNull(validator), "address", Objects.requireNonNull(address), "identity_signature", Objects.requireNonNull(identitySignature), "consensus_signature", Objects.requireNonNull(consensusSignature), "network_signature", Objects.requireNonNull(networkSignature)).toMap());
        }

        /** The validator's name, organisation and public keys. */
        public Api.Validator validator() {
            return get("validator", Api.Validator.class);
        }

        /** The address at which the validator's node accepts peers, as <code>host:port</code>. */
        public String address() {
            return get("address", String.class);
        }

        /** The identity key's signature on <code>validator</code> and <code>address</code>. */
        public String identitySignature() {
            return get("identity_signature", String.class);
        }

        /** The consensus key's signature on <code>validator</code> and <code>address</code>, which proves possession of that key. */
        public String consensusSignature() {
            return get("consensus_signature", String.class);
        }

        /** The network key's signature on <code>validator</code> and <code>address</code>, which proves possession of that key. */
        public String networkSignature() {
            return get("network_signature", String.class);
        }
    }

    /**
     * A block header and its execution result, with the commit certificate that proves both. The certificate is either for the
     * block itself, or for a descendant that is linked to it by a path of headers.
     */
    public static class CertifiedHeader extends JsonObject {
        CertifiedHeader(Map<String, Object> members) {
            super(members);
        }

        /** The header of the block that is proven. */
        public Api.Header header() {
            return get("header", Api.Header.class);
        }

        /** The execution result of the block that is proven. */
        public Api.BlockResult result() {
            return get("result", Api.BlockResult.class);
        }

        /**
         * The following headers in ascending order, up to and including the certified one. The list is empty if the block has its
         * own certificate.
         */
        public List<Api.Header> path() {
            return list("path", Api.Header.class);
        }

        /** The commit certificate of the last header in <code>path</code>, or of <code>header</code> if <code>path</code> is empty. */
        public Api.CommitCertificate commit() {
            return get("commit", Api.CommitCertificate.class);
        }
    }

    /**
     * Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs the
     * approval of that validator, and any other change needs a quorum. The instruction must be alone in its block.
     */
    public static class ChangeSeatStep extends Step {
        ChangeSeatStep(Map<String, Object> members) {
            super(members);
        }

        /**
         * The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity key in
         * <code>card</code>.
         */
        public Optional<String> leaves() {
            return find("leaves", String.class);
        }

        /** The validator descriptor of the validator to add, or with the new keys, if any. */
        public Optional<Api.Card> card() {
            return find("card", Api.Card.class);
        }

        /** The validators' approvals, in ascending order of validator index. */
        public List<Api.Approval> approvals() {
            return list("approvals", Api.Approval.class);
        }

        /**
         * A recent signature on the change by the new consensus key. It is required if <code>card</code> is given, and must be
         * absent otherwise.
         */
        public Optional<Api.Presence> presence() {
            return find("presence", Api.Presence.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * A validator set change, in which one validator joins, leaves or is replaced. In a key rotation, <code>left</code> and
     * <code>joined</code> have the same identity key.
     */
    public static class ChangeView extends JsonObject {
        ChangeView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the block that made the change, which is the last block of the previous epoch. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block that made the change, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The validator that left the set, or <code>null</code> if the change only added one. */
        public Optional<Api.Validator> left() {
            return find("left", Api.Validator.class);
        }

        /** The validator that joined the set, or <code>null</code> if the change only removed one. */
        public Optional<Api.Validator> joined() {
            return find("joined", Api.Validator.class);
        }
    }

    /** The progress of verifying a node's ledger against the genesis document and the commit certificates. */
    public static class Check extends JsonObject {
        Check(Map<String, Object> members) {
            super(members);
        }

        /** The progress of the verification, in percent. */
        public long percent() {
            return get("percent", Long.class);
        }

        /** Whether the ledger is intact, or <code>null</code> while the verification is running. */
        public Optional<Boolean> whole() {
            return find("whole", Boolean.class);
        }

        /** Descriptions of the problems that the node repairs automatically. */
        public List<String> mended() {
            return list("mended", String.class);
        }
    }

    /** The details of a transaction that passed its checks, as returned by <code>check_tx</code>. */
    public static class CheckedView extends JsonObject {
        CheckedView(Map<String, Object> members) {
            super(members);
        }

        /** The id of the checked transaction. */
        public String id() {
            return get("id", String.class);
        }

        /** The sending account's next nonce. A transaction with a higher nonce waits in the mempool until the gap is filled. */
        public long nextNonce() {
            return get("next_nonce", Long.class);
        }

        /** The number of work units that the transaction would be charged. A contract call counts with its whole gas limit. */
        public long work() {
            return get("work", Long.class);
        }

        /** The account whose quota would pay, which is the sponsor if there is one and otherwise the sender. */
        public Address payer() {
            return get("payer", Address.class);
        }
    }

    /** An organisation's membership of a collection. */
    public static class CollectionMember extends JsonObject {
        CollectionMember(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>organisation</code>: The member's id, which is its identity key. <code>writes</code>:
         * Whether the member may write records. Every member may read. <code>sinceMs</code>: The time of the oldest records that
         * the member may read, in Unix milliseconds. With 0, it reads all records.
         */
        public CollectionMember(String organisation, boolean writes, long sinceMs) {
            super(Json.of("organisation", Objects.requireNonNull(organisation), "writes", writes, "since_ms", sinceMs).toMap());
        }

        /** The member's id, which is its identity key. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** Whether the member may write records. Every member may read. */
        public boolean writes() {
            return get("writes", Boolean.class);
        }

        /** The time of the oldest records that the member may read, in Unix milliseconds. With 0, it reads all records. */
        public BigInteger sinceMs() {
            return get("since_ms", BigInteger.class);
        }
    }

    /** A private data collection in a list. */
    public static class CollectionRow extends JsonObject {
        CollectionRow(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The collection's current terms, which are its members and rules. */
        public Api.CollectionTerms terms() {
            return get("terms", Api.CollectionTerms.class);
        }

        /** The number of committed records, including replaced, erased and expired ones. */
        public long records() {
            return get("records", Long.class);
        }
    }

    /** One page of a list. */
    public static class CollectionRowPage extends JsonObject {
        CollectionRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.CollectionRow> items() {
            return list("items", Api.CollectionRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A collection of private records was created, or its terms (its members and rules) were replaced. */
    public static class CollectionSetEvent extends Event {
        CollectionSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The version of the new terms. It is 1 for a new collection. */
        public long version() {
            return get("version", Long.class);
        }
    }

    /** The state of one private data collection in this vault (record store) and in those of the other members. */
    public static class CollectionStatus extends JsonObject {
        CollectionStatus(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The collection's name. */
        public String name() {
            return get("name", String.class);
        }

        /** The version of the collection's terms (its members and rules). */
        public long version() {
            return get("version", Long.class);
        }

        /** Whether this vault's organisation is a member under the current terms. */
        public boolean member() {
            return get("member", Boolean.class);
        }

        /** The reason why this vault does not exchange the collection's records, or <code>null</code> if it does. */
        public Optional<String> problem() {
            return find("problem", String.class);
        }

        /** The number of records that this vault stores, including pending and retained ones. */
        public long stored() {
            return get("stored", Long.class);
        }

        /** The number of stored records that are not committed. */
        public long pending() {
            return get("pending", Long.class);
        }

        /** The number of erased records that this vault keeps, because its organisation had been removed. */
        public long retained() {
            return get("retained", Long.class);
        }

        /** The vaults of all members, including this one. A member without a vault has one entry without a key. */
        public List<Api.MemberVault> vaults() {
            return list("vaults", Api.MemberVault.class);
        }
    }

    /** The terms under which the members of a collection share its records. */
    public static class CollectionTerms extends JsonObject {
        CollectionTerms(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>name</code>: The collection's public name. The chain does not make names unique.
         * <code>version</code>: The version of the terms, starting at 1. <code>members</code>: The members, in strictly ascending
         * order of organisation. <code>copies</code>: The number of members that must store a record before it can be committed.
         * <code>erasers</code>: The number of members that must agree to erase a record. <code>lifetimeMs</code>: The time after
         * which a new record expires, in milliseconds. With 0, records never expire. <code>untilMs</code>: The latest block time
         * at which these terms can be adopted, in Unix milliseconds.
         */
        public CollectionTerms(String name, long version, List<Api.CollectionMember> members, long copies, long erasers, long lifetimeMs, long untilMs) {
            super(Json.of("name", Objects.requireNonNull(name), "version", version, "members", Objects.requireNonNull(members), "copies", copies, "erasers", erasers, "lifetime_ms", lifetimeMs, "until_ms", untilMs).toMap());
        }

        /** The collection's public name. The chain does not make names unique. */
        public String name() {
            return get("name", String.class);
        }

        /** The version of the terms, starting at 1. */
        public BigInteger version() {
            return get("version", BigInteger.class);
        }

        /** The members, in strictly ascending order of organisation. */
        public List<Api.CollectionMember> members() {
            return list("members", Api.CollectionMember.class);
        }

        /** The number of members that must store a record before it can be committed. */
        public long copies() {
            return get("copies", Long.class);
        }

        /** The number of members that must agree to erase a record. */
        public long erasers() {
            return get("erasers", Long.class);
        }

        /** The time after which a new record expires, in milliseconds. With 0, records never expire. */
        public BigInteger lifetimeMs() {
            return get("lifetime_ms", BigInteger.class);
        }

        /** The latest block time at which these terms can be adopted, in Unix milliseconds. */
        public BigInteger untilMs() {
            return get("until_ms", BigInteger.class);
        }
    }

    /** The response to a state query. */
    public static class CollectionViewAnswer extends JsonObject {
        CollectionViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The current terms of the collection, which are its members and rules. */
        public Api.CollectionTerms terms() {
            return get("terms", Api.CollectionTerms.class);
        }

        /** The members' identity key signatures with which the collection's current terms (members and rules) were adopted. */
        public List<Api.TermsSignature> signatures() {
            return list("signatures", Api.TermsSignature.class);
        }

        /** The account whose state quota pays for the collection's terms (its members and rules). */
        public Address payer() {
            return get("payer", Address.class);
        }

        /** The number of records that the collection has ever contained. */
        public long count() {
            return get("count", Long.class);
        }

        /** The commitment of the newest record, or <code>null</code> if there is none. */
        public Optional<String> last() {
            return find("last", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /**
     * A commit certificate, which is a quorum of Commit votes for the same epoch, view, block and execution result. It proves
     * that the block and the state after it are final.
     */
    public static class CommitCertificate extends JsonObject {
        CommitCertificate(Map<String, Object> members) {
            super(members);
        }

        /** The epoch in which the votes were cast. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The view in which the votes were cast. */
        public long view() {
            return get("view", Long.class);
        }

        /** The height of the certified block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the certified block. */
        public String blockHash() {
            return get("block_hash", String.class);
        }

        /** The hash of the certified block's execution result. */
        public String resultHash() {
            return get("result_hash", String.class);
        }

        /** The validators' signatures, in ascending order of validator index. */
        public List<Api.ValidatorSignature> signatures() {
            return list("signatures", Api.ValidatorSignature.class);
        }
    }

    /** A block's header and execution result with the signatures that prove them, as returned by <code>commit</code>. */
    public static class CommitView extends JsonObject {
        CommitView(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The header of the block. */
        public Api.Header header() {
            return get("header", Api.Header.class);
        }

        /** The result of executing the block. */
        public Api.ResultView result() {
            return get("result", Api.ResultView.class);
        }

        /** The commit certificate of this block or, if <code>path</code> is not empty, of the last header in <code>path</code>. */
        public Api.CommitCertificate commit() {
            return get("commit", Api.CommitCertificate.class);
        }

        /**
         * The headers from the next block up to the block that <code>commit</code> signs. The list is empty or omitted if this
         * block has its own commit certificate.
         */
        public List<Api.Header> path() {
            return list("path", Api.Header.class);
        }
    }

    /** The position and receipt of a committed transaction, as returned by <code>broadcast_tx_commit</code>. */
    public static class CommittedView extends JsonObject {
        CommittedView(Map<String, Object> members) {
            super(members);
        }

        /** The id under which the transaction was committed. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the block that contains the transaction. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's index in its block, counted from 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The receipt of the transaction. Check its <code>status</code>, because a committed transaction may have failed. */
        public Api.ReceiptView receipt() {
            return get("receipt", Api.ReceiptView.class);
        }
    }

    /** A node's consensus state, as returned by <code>consensus_state</code>. */
    public static class ConsensusView extends JsonObject {
        ConsensusView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the next block to be committed. */
        public long height() {
            return get("height", Long.class);
        }

        /** The epoch of the next block. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The node's current consensus view. */
        public long view() {
            return get("view", Long.class);
        }

        /** The index of the primary, which is the validator that proposes blocks in the current view. */
        public long primary() {
            return get("primary", Long.class);
        }

        /** Whether the node votes in consensus. */
        public boolean voting() {
            return get("voting", Boolean.class);
        }

        /** The number of validators that must vote to commit a block. */
        public long quorum() {
            return get("quorum", Long.class);
        }

        /** The indexes of the validators that are reachable and vote, including this node if it is one. */
        public List<Long> present() {
            return list("present", Long.class);
        }

        /** The proposed blocks that are not yet committed, lowest height first. */
        public List<Api.InFlightView> inFlight() {
            return list("in_flight", Api.InFlightView.class);
        }

        /** The last 50 views that the node has entered since it started, newest first. */
        public List<Api.EnteredView> views() {
            return list("views", Api.EnteredView.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The response to a state query. */
    public static class ContractCodeViewAnswer extends JsonObject {
        ContractCodeViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The address in the request. */
        public String address() {
            return get("address", String.class);
        }

        /** The Keccak-256 hash of the code, or <code>null</code> if the address is not a contract. */
        public Optional<String> codeHash() {
            return find("code_hash", String.class);
        }

        /** The code, in hexadecimal. */
        public String code() {
            return get("code", String.class);
        }

        /** Whether the request had <code>version_4</code>. The field is omitted if it is <code>false</code>. */
        public Optional<Boolean> version4() {
            return find("version_4", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** An Ethereum transaction or a contract call failed. This is the only event of its receipt. */
    public static class ContractFailedEvent extends Event {
        ContractFailedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The gas that the step used. */
        public long gasUsed() {
            return get("gas_used", Long.class);
        }

        /** The first 1,024 bytes of the data with which the contract reverted, if it did. */
        public String revertData() {
            return get("revert_data", String.class);
        }
    }

    /** An Ethereum transaction or a contract call succeeded. */
    public static class ContractRanEvent extends Event {
        ContractRanEvent(Map<String, Object> members) {
            super(members);
        }

        /** The gas that the step used, after refunds. */
        public long gasUsed() {
            return get("gas_used", Long.class);
        }

        /** The address of the new contract, if the step was an Ethereum transaction without a recipient. */
        public Optional<String> created() {
            return find("created", String.class);
        }

        /**
         * The addresses of all contracts that the step created, in ascending order. Each now has an account without roles or an
         * organisation.
         */
        public List<String> contracts() {
            return list("contracts", String.class);
        }

        /** The logs that contracts emitted, in order. */
        public List<Api.Log> logs() {
            return list("logs", Api.Log.class);
        }

        /**
         * The balances that the step changed, in ascending order of account. No <code>transferred</code> event reports these
         * movements.
         */
        public List<Api.BalanceChange> balances() {
            return list("balances", Api.BalanceChange.class);
        }
    }

    /** The result of a call, as returned by <code>contract_read</code>. */
    public static class ContractReadView extends JsonObject {
        ContractReadView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the block in whose resulting state the call ran. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }

        /** Whether the call succeeded. */
        public boolean success() {
            return get("success", Boolean.class);
        }

        /** The cause of the call's failure, or <code>null</code> if it succeeded. */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The returned data or the revert data, in hexadecimal. The gas limit keeps it below 4 MiB. */
        public String output() {
            return get("output", String.class);
        }

        /** The gas that the call used. */
        public long gasUsed() {
            return get("gas_used", Long.class);
        }
    }

    /** The contract settings that a governance proposal or a genesis document chooses. */
    public static class ContractSettings extends JsonObject {
        ContractSettings(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>mode</code>: Whether contracts run, and who may create them. <code>evmChainId</code>:
         * The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen.
         */
        public ContractSettings(String mode, long evmChainId) {
            super(Json.of("mode", Objects.requireNonNull(mode), "evm_chain_id", evmChainId).toMap());
        }

        /**
         * Whether contracts run, and who may create them. Known values: <code>off</code>, <code>deployers</code>,
         * <code>open</code>.
         */
        public String mode() {
            return get("mode", String.class);
        }

        /** The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen. */
        public BigInteger evmChainId() {
            return get("evm_chain_id", BigInteger.class);
        }
    }

    /** The response to a state query. */
    public static class ContractSettingsViewAnswer extends JsonObject {
        ContractSettingsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /**
         * Whether contracts run, and who may create them. Known values: <code>off</code>, <code>deployers</code>,
         * <code>open</code>.
         */
        public String mode() {
            return get("mode", String.class);
        }

        /** The chain id that Ethereum transactions sign (EIP-155), or 0 if none has been chosen. */
        public long evmChainId() {
            return get("evm_chain_id", Long.class);
        }

        /** The difference between an EVM block number and its height. It is 0 until a disaster recovery or an import. */
        public long numberOffset() {
            return get("number_offset", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The response to a state query. */
    public static class ContractStorageViewAnswer extends JsonObject {
        ContractStorageViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The address in the request. */
        public String address() {
            return get("address", String.class);
        }

        /** The Keccak-256 hash of the contract's code, or <code>null</code> if the address is not a contract. */
        public Optional<String> codeHash() {
            return find("code_hash", String.class);
        }

        /** One item for each requested slot, in the order of the request. */
        public List<Api.SlotView> slots() {
            return list("slots", Api.SlotView.class);
        }

        /** Whether the request had <code>version_4</code>. The field is omitted if it is <code>false</code>. */
        public Optional<Boolean> version4() {
            return find("version_4", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The contract mode and the EVM chain id were set, with effect from the next block. */
    public static class ContractsSetEvent extends Event {
        ContractsSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The new contract mode and EVM chain id. */
        public Api.ContractSettings settings() {
            return get("settings", Api.ContractSettings.class);
        }
    }

    /**
     * Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The actor must
     * have the <code>issuer</code> role.
     */
    public static class CreateAssetStep extends Step {
        CreateAssetStep(Map<String, Object> members) {
            super(members);
        }

        /** The asset's symbol, such as <code>EUR</code>. It must be unique among the issuer's assets. */
        public String symbol() {
            return get("symbol", String.class);
        }

        /** The number of decimals with which amounts are displayed, at most 38. */
        public long decimals() {
            return get("decimals", Long.class);
        }

        /** Whether the asset is mintable, burnable and freezable. */
        public Api.AssetRules rules() {
            return get("rules", Api.AssetRules.class);
        }

        /** The maximum supply in the asset's smallest unit, if there is a limit. */
        public Optional<BigInteger> supplyMax() {
            return find("supply_max", BigInteger.class);
        }

        /** The initial supply in the asset's smallest unit, which the issuer receives. It can be zero. */
        public BigInteger supply() {
            return get("supply", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** A data entry was deleted. */
    public static class DataDeletedEvent extends Event {
        DataDeletedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contained the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }
    }

    /** The response to a state query. */
    public static class DataManyViewAnswer extends JsonObject {
        DataManyViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** One item for each requested key, in the order of the request. An item is <code>null</code> if its entry does not exist. */
        public List<Api.Written> entries() {
            return list("entries", Api.Written.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A data entry was written. */
    public static class DataPutEvent extends Event {
        DataPutEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }
    }

    /** A data entry in a list. */
    public static class DataRow extends JsonObject {
        DataRow(Map<String, Object> members) {
            super(members);
        }

        /** The entry's key within its namespace. */
        public String key() {
            return get("key", String.class);
        }

        /** The account that can overwrite, delete or transfer the entry. */
        public Address owner() {
            return get("owner", Address.class);
        }

        /** The length of the value in bytes. */
        public BigInteger size() {
            return get("size", BigInteger.class);
        }

        /** The height at which the entry was last written. */
        public long written() {
            return get("written", Long.class);
        }
    }

    /** One page of a list. */
    public static class DataRowPage extends JsonObject {
        DataRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.DataRow> items() {
            return list("items", Api.DataRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A data entry was transferred to a new owner. */
    public static class DataTransferredEvent extends Event {
        DataTransferredEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }

        /** The entry's previous owner. */
        public Address from() {
            return get("from", Address.class);
        }

        /** The entry's new owner. */
        public Address to() {
            return get("to", Address.class);
        }
    }

    /** The response to a state query. */
    public static class DataViewAnswer extends JsonObject {
        DataViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }

        /** The value of the entry. */
        public String value() {
            return get("value", String.class);
        }

        /** The account that owns the entry and may change it. */
        public Address owner() {
            return get("owner", Address.class);
        }

        /** The height of the block that last wrote the entry. */
        public long written() {
            return get("written", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A delegate of a controlled asset's office. */
    public static class DelegateView extends JsonObject {
        DelegateView(Map<String, Object> members) {
            super(members);
        }

        /** The delegate's account. */
        public Api.PartyView delegate() {
            return get("delegate", Api.PartyView.class);
        }

        /** The delegate's powers. */
        public List<String> powers() {
            return list("powers", String.class);
        }

        /** The amount that the delegate may still mint. */
        public BigInteger mintLimit() {
            return get("mint_limit", BigInteger.class);
        }
    }

    /**
     * Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the
     * owner's admins can also delete an entry whose owner is closed.
     */
    public static class DeleteDataStep extends Step {
        DeleteDataStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An explanation of a transaction. */
    public static class Description extends JsonObject {
        Description(Map<String, Object> members) {
            super(members);
        }

        /** Sentences that name the sender, the expiry and the effect of each step. */
        public List<String> lines() {
            return list("lines", String.class);
        }

        /** Risks that a signer should consider, such as a missing expiry. */
        public List<String> warnings() {
            return list("warnings", String.class);
        }
    }

    /** A document's hash was recorded on the ledger. */
    public static class DocumentAnchoredEvent extends Event {
        DocumentAnchoredEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account that anchored the document. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The document's hash. */
        public String digest() {
            return get("digest", String.class);
        }
    }

    /** The response to a state query. */
    public static class DocumentViewAnswer extends JsonObject {
        DocumentViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account that anchored the document. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The hash of the document. */
        public String digest() {
            return get("digest", String.class);
        }

        /** The size of the document in bytes, as declared by the account. */
        public BigInteger size() {
            return get("size", BigInteger.class);
        }

        /** The metadata that the account attached to the document. */
        public String metadata() {
            return get("metadata", String.class);
        }

        /** The height of the block in which the document was anchored. */
        public long anchored() {
            return get("anchored", Long.class);
        }

        /** The timestamp of the block in which the document was anchored, in Unix milliseconds. */
        public long anchoredMs() {
            return get("anchored_ms", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A transaction as JSON and as bytes, as returned by <code>prepare_tx</code> and <code>decode_tx</code>. */
    public static class EncodedTxView extends JsonObject {
        EncodedTxView(Map<String, Object> members) {
            super(members);
        }

        /** The chain for which <code>signing_bytes</code> are made. */
        public String chainId() {
            return get("chain_id", String.class);
        }

        /** The account that sends the transaction. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The transaction's sequence number among those of the sending account. */
        public long nonce() {
            return get("nonce", Long.class);
        }

        /** The last height at which the transaction can be committed, or 0 if it does not expire. */
        public BigInteger validUntil() {
            return get("valid_until", BigInteger.class);
        }

        /** The account whose quota pays for the transaction instead of the sender's, if any. */
        public Optional<Address> sponsor() {
            return find("sponsor", Address.class);
        }

        /** All steps in execution order, including those that enforce an idempotency key. */
        public List<Api.Step> instructions() {
            return list("instructions", Api.Step.class);
        }

        /** The encoded transaction body in hexadecimal. Pass it to <code>assemble_tx</code>. */
        public String body() {
            return get("body", String.class);
        }

        /** The message to sign, in hexadecimal. Decode it, and sign the bytes with plain Ed25519 (RFC 8032). */
        public String signingBytes() {
            return get("signing_bytes", String.class);
        }

        /** The text that an Ethereum wallet signs with <code>personal_sign</code>. */
        public String walletMessage() {
            return get("wallet_message", String.class);
        }

        /** The 32-byte digest that a secp256k1 key signs without hashing it again, in hexadecimal. */
        public String secp256K1Digest() {
            return get("secp256k1_digest", String.class);
        }

        /** The SHA-256 hash of <code>signing_bytes</code>, in hexadecimal. A P-256 key signs it, and it is a passkey's challenge. */
        public String p256Digest() {
            return get("p256_digest", String.class);
        }

        /** The transaction's id, or <code>null</code> if it is not signed yet. */
        public Optional<String> id() {
            return find("id", String.class);
        }

        /** The key names of the attached signatures. The signatures are not verified. */
        public List<String> signers() {
            return list("signers", String.class);
        }

        /** An explanation for the people who must sign. */
        public Api.Description description() {
            return get("description", Api.Description.class);
        }
    }

    /** A consensus view and the time at which the node entered it. */
    public static class EnteredView extends JsonObject {
        EnteredView(Map<String, Object> members) {
            super(members);
        }

        /** The time at which the node entered the view, in Unix milliseconds by the node's clock. */
        public long sinceMs() {
            return get("since_ms", Long.class);
        }

        /** The epoch to which the view belongs. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The number of the view. */
        public long view() {
            return get("view", Long.class);
        }

        /** The index of the primary, which is the validator that proposes blocks in the view. */
        public long primary() {
            return get("primary", Long.class);
        }
    }

    /** A Merkle proof of a state entry's value, or of its absence. */
    public static class EntryProof extends JsonObject {
        EntryProof(Map<String, Object> members) {
            super(members);
        }

        /** The entry's key, canonically encoded. */
        public String key() {
            return get("key", String.class);
        }

        /** The entry's value, canonically encoded, or null if the entry does not exist. */
        public Optional<String> value() {
            return find("value", String.class);
        }

        /** The Merkle path from the entry to the state root, canonically encoded. */
        public String path() {
            return get("path", String.class);
        }
    }

    /** The response to a state query. */
    public static class EntryViewAnswer extends JsonObject {
        EntryViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The binary encoding of the state key, in hexadecimal. */
        public String key() {
            return get("key", String.class);
        }

        /** The binary encoding of the value in hexadecimal, or <code>null</code> if the entry does not exist. */
        public Optional<String> value() {
            return find("value", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /**
     * A proof of a validator set change. It consists of an epoch's last block and the next validator set, whose hash is in
     * that block's execution result.
     */
    public static class EpochEnd extends JsonObject {
        EpochEnd(Map<String, Object> members) {
            super(members);
        }

        /** The last block of the epoch, certified by the outgoing validator set. */
        public Api.CertifiedHeader last() {
            return get("last", Api.CertifiedHeader.class);
        }

        /** The validator set that certifies blocks from the next height on. */
        public List<Api.Validator> validators() {
            return list("validators", Api.Validator.class);
        }
    }

    /** An epoch, which is a range of blocks with one validator set. */
    public static class EpochView extends JsonObject {
        EpochView(Map<String, Object> members) {
            super(members);
        }

        /** The number of the epoch. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The hash of the epoch's validator set. */
        public String setHash() {
            return get("set_hash", String.class);
        }

        /** The number of signatures that a commit certificate needs in this epoch. */
        public long quorum() {
            return get("quorum", Long.class);
        }

        /**
         * The names of the validators, ordered by index. Use this list to resolve the validator indexes in the epoch's headers,
         * certificates and evidence.
         */
        public List<String> names() {
            return list("names", String.class);
        }

        /** The validator set change that started the epoch, or <code>null</code> for the epoch that started at genesis. */
        public Optional<Api.ChangeView> change() {
            return find("change", Api.ChangeView.class);
        }
    }

    /** A page of epochs, as returned by <code>epochs</code>. */
    public static class EpochsView extends JsonObject {
        EpochsView(Map<String, Object> members) {
            super(members);
        }

        /** The epochs on this page, newest first. */
        public List<Api.EpochView> epochs() {
            return list("epochs", Api.EpochView.class);
        }

        /** The value to pass as <code>before</code> to get the next page, or <code>null</code> if this is the last page. */
        public Optional<Long> next() {
            return find("next", Long.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this step for
     * <code>private_erase</code>, and any actor can send it.
     */
    public static class ErasePrivateStep extends Step {
        ErasePrivateStep(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /** The signatures of the members' vaults, in ascending order of organisation. */
        public List<Api.VaultSignature> signatures() {
            return list("signatures", Api.VaultSignature.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** The error's stable name, and details that depend on it. */
    public static class ErrorData extends JsonObject {
        ErrorData(Map<String, Object> members) {
            super(members);
        }

        /**
         * The field <code>reason</code>. Known values: <code>parse_error</code>, <code>invalid_request</code>,
         * <code>unknown_method</code>, <code>bad_parameters</code>, <code>internal</code>, <code>method_not_allowed</code>,
         * <code>unsupported_media_type</code>, <code>body_too_large</code>, <code>batch_too_large</code>,
         * <code>response_too_large</code>, <code>timeout</code>, <code>busy</code>, <code>stopping</code>, <code>not_found</code>,
         * <code>not_indexed</code>, <code>pruned</code>, <code>behind</code>, <code>stale</code>, <code>not_provable</code>,
         * <code>not_a_validator</code>, <code>unauthenticated</code>, <code>forbidden</code>, <code>host_refused</code>,
         * <code>origin_refused</code>, <code>rate_limited</code>, <code>too_many_subscriptions</code>, <code>undecodable</code>,
         * <code>transaction_too_large</code>, <code>wrong_chain</code>, <code>invalid_signature</code>,
         * <code>unknown_account</code>, <code>account_frozen</code>, <code>unauthorised</code>, <code>wrong_nonce</code>,
         * <code>nonce_taken</code>, <code>expired</code>, <code>duplicate</code>, <code>already_committed</code>,
         * <code>pool_full</code>, <code>commit_timeout</code>, <code>no_role</code>, <code>quota_spent</code>,
         * <code>disk_low</code>, <code>not_yet</code>, <code>undecided</code>, <code>contracts_disabled</code>,
         * <code>wrong_evm_chain</code>, <code>bad_gas_limit</code>, <code>tls_required</code>, <code>no_vault</code>,
         * <code>vault_catching_up</code>, <code>vault_failed</code>, <code>vault_full</code>, <code>key_not_published</code>,
         * <code>unknown_collection</code>, <code>not_member</code>, <code>not_writer</code>, <code>organisation_frozen</code>,
         * <code>terms_not_signed</code>, <code>record_too_large</code>, <code>record_unavailable</code>,
         * <code>record_replaced</code>, <code>too_few_copies</code>.
         */
        public String reason() {
            return get("reason", String.class);
        }
    }

    /** The response to a state query. */
    public static class EthereumAddressViewAnswer extends JsonObject {
        EthereumAddressViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The address in the request. */
        public String address() {
            return get("address", String.class);
        }

        /** The address that contracts and Ethereum tools use. */
        public String ethereumAddress() {
            return get("ethereum_address", String.class);
        }

        /**
         * The account at the address, or <code>null</code> if it does not exist or the reserved address in the request is not
         * linked to an account.
         */
        public Optional<Address> account() {
            return find("account", Address.class);
        }

        /** The asset whose id is in the request or to which the address is linked, or <code>null</code>. */
        public Optional<String> asset() {
            return find("asset", String.class);
        }

        /**
         * Whether the Ethereum address resolves to its owner. A reserved address does so only after <code>link_address</code> or
         * the owner's first <code>call_contract</code>. The address of a wallet or contract always does.
         */
        public boolean linked() {
            return get("linked", Boolean.class);
        }

        /**
         * The Keccak-256 hash of the contract's code, or <code>null</code> if the address is neither a contract nor a linked
         * asset.
         */
        public Optional<String> codeHash() {
            return find("code_hash", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /**
     * Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for
     * <code>eth_sendRawTransaction</code>.
     */
    public static class EthereumStep extends Step {
        EthereumStep(Map<String, Object> members) {
            super(members);
        }

        /** The gas limit, which must equal that of the Ethereum transaction. */
        public BigInteger gas() {
            return get("gas", BigInteger.class);
        }

        /** The Ethereum transaction, of type 0, 1 or 2. */
        public String raw() {
            return get("raw", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An effect of a successful instruction, as listed in the transaction's receipt. */
    public static class Event extends JsonObject {
        Event(Map<String, Object> members) {
            super(members);
        }

        /** Returns the name of the variant. A variant that a newer node has added has no subclass. */
        public String type() {
            return string("type");
        }

        @Override
        JsonObject variant() {
            return switch (type()) {
                case "organisation_registered" -> new OrganisationRegisteredEvent(toMap());
                case "organisation_status_set" -> new OrganisationStatusSetEvent(toMap());
                case "account_registered" -> new AccountRegisteredEvent(toMap());
                case "account_keys_set" -> new AccountKeysSetEvent(toMap());
                case "account_roles_set" -> new AccountRolesSetEvent(toMap());
                case "account_status_set" -> new AccountStatusSetEvent(toMap());
                case "account_organisation_set" -> new AccountOrganisationSetEvent(toMap());
                case "transferred" -> new TransferredEvent(toMap());
                case "asset_created" -> new AssetCreatedEvent(toMap());
                case "minted" -> new MintedEvent(toMap());
                case "burned" -> new BurnedEvent(toMap());
                case "holder_frozen" -> new HolderFrozenEvent(toMap());
                case "data_put" -> new DataPutEvent(toMap());
                case "data_deleted" -> new DataDeletedEvent(toMap());
                case "data_transferred" -> new DataTransferredEvent(toMap());
                case "document_anchored" -> new DocumentAnchoredEvent(toMap());
                case "seat_changed" -> new SeatChangedEvent(toMap());
                case "parameters_set" -> new ParametersSetEvent(toMap());
                case "admin_named" -> new AdminNamedEvent(toMap());
                case "contracts_set" -> new ContractsSetEvent(toMap());
                case "contract_ran" -> new ContractRanEvent(toMap());
                case "contract_failed" -> new ContractFailedEvent(toMap());
                case "address_linked" -> new AddressLinkedEvent(toMap());
                case "vaults_set" -> new VaultsSetEvent(toMap());
                case "collection_set" -> new CollectionSetEvent(toMap());
                case "private_put" -> new PrivatePutEvent(toMap());
                case "private_erased" -> new PrivateErasedEvent(toMap());
                default -> this;
            };
        }
    }

    /** A page of notifications, as returned by <code>poll_events</code>. */
    public static class EventsView extends JsonObject {
        EventsView(Map<String, Object> members) {
            super(members);
        }

        /** Up to 100 notifications in chain order. */
        public List<Api.Notice> notices() {
            return list("notices", Api.Notice.class);
        }

        /** The position up to which the node has searched. Pass it as <code>since</code> to continue. */
        public String cursor() {
            return get("cursor", String.class);
        }

        /**
         * Always <code>node</code>, because nothing proves that the notifications are correct and complete. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The proofs from which a verifier rebuilds a statement. */
    public static class Evidence extends JsonObject {
        Evidence(Map<String, Object> members) {
            super(members);
        }

        /** The state before the period. */
        public Api.Boundary opening() {
            return get("opening", Api.Boundary.class);
        }

        /** The state at the end of the period. */
        public Api.Boundary closing() {
            return get("closing", Api.Boundary.class);
        }

        /** The transactions that changed the balance, that debited the account or that it sent, grouped by block and oldest first. */
        public List<Api.BlockEvidence> blocks() {
            return list("blocks", Api.BlockEvidence.class);
        }

        /**
         * The native accounts that the transactions' logs name only by their Ethereum addresses. They need no proof, because such
         * an address is a hash of the account's own. The field is omitted if there are none.
         */
        public List<Address> parties() {
            return list("parties", Address.class);
        }
    }

    /** A summary of verified evidence of double signing, as returned by <code>broadcast_evidence</code>. */
    public static class EvidenceView extends JsonObject {
        EvidenceView(Map<String, Object> members) {
            super(members);
        }

        /** The index of the validator that signed both messages, in the validator set of <code>epoch</code>. */
        public long validator() {
            return get("validator", Long.class);
        }

        /** The epoch in which the messages were signed. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The type of the conflicting messages, such as <code>prepare</code>. */
        public String kind() {
            return get("kind", String.class);
        }
    }

    /** The response to a state query. */
    public static class FileViewAnswer extends JsonObject {
        FileViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /**
         * Whether the path refers to a file, a directory or a symbolic link. Known values: <code>file</code>,
         * <code>directory</code>, <code>link</code>.
         */
        public String kind() {
            return get("kind", String.class);
        }

        /** The size of the stored contents in bytes, including any encryption overhead. */
        public BigInteger size() {
            return get("size", BigInteger.class);
        }

        /** The BLAKE3 hash of the stored contents, as <code>b3sum</code> prints it. */
        public String digest() {
            return get("digest", String.class);
        }

        /** Whether the stored contents are encrypted. */
        public boolean encrypted() {
            return get("encrypted", Boolean.class);
        }

        /** The height of the block that wrote the contents. */
        public long written() {
            return get("written", Long.class);
        }

        /** The key of the data entry that holds the file's inode, in hexadecimal. */
        public String key() {
            return get("key", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A page of search results, with the lowest height that the node could search. */
    public static class FoundBlocks extends JsonObject {
        FoundBlocks(Map<String, Object> members) {
            super(members);
        }

        /** The blocks on this page, newest first. */
        public List<Api.HeaderView> blocks() {
            return list("blocks", Api.HeaderView.class);
        }

        /**
         * The cursor at which the results continue, or <code>null</code> if there are no more. Pass it as <code>before</code> to
         * <code>block_search</code>, or its height as <code>max_height</code> to <code>blockchain</code>.
         */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /**
         * Always <code>node</code>, because nothing proves that the results are correct and complete. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }

        /**
         * The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks omits
         * this field.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }
    }

    /** A page of search results, with the lowest height that the node could search. */
    public static class FoundTransactions extends JsonObject {
        FoundTransactions(Map<String, Object> members) {
            super(members);
        }

        /** The transactions on this page, newest first. */
        public List<Api.TransactionAnswer> transactions() {
            return list("transactions", Api.TransactionAnswer.class);
        }

        /**
         * The cursor to pass as <code>before</code> to continue, or <code>null</code> if the search is complete. A page can be
         * short or empty and still have a cursor, because each request has a time limit.
         */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /**
         * Always <code>node</code>, because nothing proves that the results are correct and complete. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }

        /**
         * The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks omits
         * this field.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }
    }

    /** One call, creation or self-destruction in a trace. */
    public static class Frame extends JsonObject {
        Frame(Map<String, Object> members) {
            super(members);
        }

        /** The number of callers above the frame. It is 0 for the first frame of a step. */
        public long depth() {
            return get("depth", Long.class);
        }

        /**
         * The operation that started the frame. Known values: <code>call</code>, <code>staticcall</code>,
         * <code>delegatecall</code>, <code>callcode</code>, <code>create</code>, <code>create2</code>, <code>selfdestruct</code>.
         */
        public String kind() {
            return get("kind", String.class);
        }

        /** The address that executed the operation. */
        public String from() {
            return get("from", String.class);
        }

        /**
         * The address whose code ran, the new contract, or the beneficiary of a self-destruction. It is <code>null</code> for a
         * failed creation.
         */
        public Optional<String> to() {
            return find("to", String.class);
        }

        /** The value of <code>CALLVALUE</code>, or the balance that a self-destruction moved, as a 256-bit word. */
        public String value() {
            return get("value", String.class);
        }

        /** The gas limit. For the first frame, it is that of the instruction. */
        public long gas() {
            return get("gas", Long.class);
        }

        /** The gas that the frame and its callees used. For the first frame, it includes the intrinsic gas and refunds. */
        public long gasUsed() {
            return get("gas_used", Long.class);
        }

        /** The call data or the init code. */
        public String input() {
            return get("input", String.class);
        }

        /** The returned data, the revert data or the new code. */
        public String output() {
            return get("output", String.class);
        }

        /** The cause of the frame's failure, or <code>null</code> if it succeeded. */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The frame's own logs. The list is empty if a failure has undone them. */
        public List<Api.FrameLog> logs() {
            return list("logs", Api.FrameLog.class);
        }
    }

    /** A log with its place among the calls of its frame. */
    public static class FrameLog extends JsonObject {
        FrameLog(Map<String, Object> members) {
            super(members);
        }

        /** The number of inner calls that the frame had started before it emitted this log. */
        public long position() {
            return get("position", Long.class);
        }

        /** The log's address, topics and data. */
        public Api.Log log() {
            return get("log", Api.Log.class);
        }
    }

    /**
     * Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset. The actor
     * must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder.
     */
    public static class FreezeHolderStep extends Step {
        FreezeHolderStep(Map<String, Object> members) {
            super(members);
        }

        /** The asset to which the freeze applies. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account to freeze or unfreeze. */
        public Address holder() {
            return get("holder", Address.class);
        }

        /** <code>true</code> to freeze the holder, or <code>false</code> to unfreeze it. */
        public boolean frozen() {
            return get("frozen", Boolean.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** A block header. The hash of the header is the block's hash. */
    public static class Header extends JsonObject {
        Header(Map<String, Object> members) {
            super(members);
        }

        /** The protocol version under which the block is validated and executed. */
        public long version() {
            return get("version", Long.class);
        }

        /** The block's position in the chain, starting at 1. */
        public long height() {
            return get("height", Long.class);
        }

        /** The epoch whose validator set certifies the block. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The hash of the previous block, or the chain id if this is the first block. */
        public String parent() {
            return get("parent", String.class);
        }

        /** The time at which the block was first proposed, in Unix milliseconds. It is later than the previous block's time. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The Merkle root of the ids of the block's transactions. */
        public String transactionsRoot() {
            return get("transactions_root", String.class);
        }

        /** The number of transactions in the block. */
        public long transactionCount() {
            return get("transaction_count", Long.class);
        }

        /** The hash of the previous block's execution result. */
        public String parentResult() {
            return get("parent_result", String.class);
        }

        /** The index of the validator that first proposed the block. */
        public long proposer() {
            return get("proposer", Long.class);
        }
    }

    /** A block's header and execution result, as returned by <code>header</code>. */
    public static class HeaderView extends JsonObject {
        HeaderView(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The header of the block. */
        public Api.Header header() {
            return get("header", Api.Header.class);
        }

        /** The result of executing the block. */
        public Api.ResultView result() {
            return get("result", Api.ResultView.class);
        }
    }

    /** The response to a request for a committed block, transaction or receipt. */
    public static class HeaderViewAnswer extends JsonObject {
        HeaderViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The header of the block. */
        public Api.Header header() {
            return get("header", Api.Header.class);
        }

        /** The result of executing the block. */
        public Api.ResultView result() {
            return get("result", Api.ResultView.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A node's health report, as returned by <code>health</code>. */
    public static class Health extends JsonObject {
        Health(Map<String, Object> members) {
            super(members);
        }

        /**
         * The overall health of the node. Known values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>,
         * <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /** A description of the problem and its remedy, or <code>null</code> if the status is <code>ok</code>. */
        public Optional<String> reason() {
            return find("reason", String.class);
        }

        /** The height of the node's latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the node's latest committed block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The number of validators that must vote to commit a block. */
        public long quorum() {
            return get("quorum", Long.class);
        }

        /** The number of validators that are reachable and vote, including this node if it is one. */
        public long present() {
            return get("present", Long.class);
        }

        /** The validators that are unreachable or do not vote. */
        public List<Api.AbsentView> absent() {
            return list("absent", Api.AbsentView.class);
        }

        /** Further warnings and suggested next steps, written for people. */
        public List<String> notes() {
            return list("notes", String.class);
        }
    }

    /** A hold, as returned by <code>hold</code>. */
    public static class HoldView extends JsonObject {
        HoldView(Map<String, Object> members) {
            super(members);
        }

        /** The hold's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The account that funded the hold. */
        public Api.PartyView payer() {
            return get("payer", Api.PartyView.class);
        }

        /** The account that a claim or the arbiter's release pays. */
        public Api.PartyView beneficiary() {
            return get("beneficiary", Api.PartyView.class);
        }

        /** The account that may decide the hold for either party, or <code>null</code>. */
        public Optional<Api.PartyView> arbiter() {
            return find("arbiter", Api.PartyView.class);
        }

        /** The asset's id. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount with which the hold was created. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** The part of the amount that forced transfers have taken. */
        public BigInteger seized() {
            return get("seized", BigInteger.class);
        }

        /** The amount that the escrow still keeps for this hold. */
        public BigInteger remaining() {
            return get("remaining", BigInteger.class);
        }

        /**
         * The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows as
         * that year's last second.
         */
        public BigInteger deadlineMs() {
            return get("deadline_ms", BigInteger.class);
        }

        /** The SHA-256 digest whose preimage claims the hold, or <code>null</code>. */
        public Optional<String> digest() {
            return find("digest", String.class);
        }

        /** The preimage if it has claimed the hold, or <code>null</code>. */
        public Optional<String> preimage() {
            return find("preimage", String.class);
        }

        /**
         * The decision on the hold. Known values: <code>open</code>, <code>claimed</code>, <code>released</code>,
         * <code>refunded</code>.
         */
        public String state() {
            return get("state", String.class);
        }

        /** Whether the escrow has paid according to the decision. */
        public boolean paid() {
            return get("paid", Boolean.class);
        }
    }

    /** The response to a state query. */
    public static class HoldViewAnswer extends JsonObject {
        HoldViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The hold's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The account that funded the hold. */
        public Api.PartyView payer() {
            return get("payer", Api.PartyView.class);
        }

        /** The account that a claim or the arbiter's release pays. */
        public Api.PartyView beneficiary() {
            return get("beneficiary", Api.PartyView.class);
        }

        /** The account that may decide the hold for either party, or <code>null</code>. */
        public Optional<Api.PartyView> arbiter() {
            return find("arbiter", Api.PartyView.class);
        }

        /** The asset's id. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount with which the hold was created. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** The part of the amount that forced transfers have taken. */
        public BigInteger seized() {
            return get("seized", BigInteger.class);
        }

        /** The amount that the escrow still keeps for this hold. */
        public BigInteger remaining() {
            return get("remaining", BigInteger.class);
        }

        /**
         * The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows as
         * that year's last second.
         */
        public BigInteger deadlineMs() {
            return get("deadline_ms", BigInteger.class);
        }

        /** The SHA-256 digest whose preimage claims the hold, or <code>null</code>. */
        public Optional<String> digest() {
            return find("digest", String.class);
        }

        /** The preimage if it has claimed the hold, or <code>null</code>. */
        public Optional<String> preimage() {
            return find("preimage", String.class);
        }

        /**
         * The decision on the hold. Known values: <code>open</code>, <code>claimed</code>, <code>released</code>,
         * <code>refunded</code>.
         */
        public String state() {
            return get("state", String.class);
        }

        /** Whether the escrow has paid according to the decision. */
        public boolean paid() {
            return get("paid", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A holder of an asset was frozen or unfrozen. */
    public static class HolderFrozenEvent extends Event {
        HolderFrozenEvent(Map<String, Object> members) {
            super(members);
        }

        /** The asset to which the freeze applies. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account that was frozen or unfrozen. */
        public Address holder() {
            return get("holder", Address.class);
        }

        /** Whether the holder is now frozen. */
        public boolean frozen() {
            return get("frozen", Boolean.class);
        }
    }

    /** An account that holds an asset. */
    public static class HolderRow extends JsonObject {
        HolderRow(Map<String, Object> members) {
            super(members);
        }

        /** The holder's address. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The balance in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** Whether the issuer has frozen the balance. */
        public boolean frozen() {
            return get("frozen", Boolean.class);
        }
    }

    /** One page of a list. */
    public static class HolderRowPage extends JsonObject {
        HolderRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.HolderRow> items() {
            return list("items", Api.HolderRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The response to a state query. */
    public static class HoldsViewAnswer extends JsonObject {
        HoldsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account's address. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The number of holds before this page. */
        public long offset() {
            return get("offset", Long.class);
        }

        /** The number of holds on all pages. */
        public long total() {
            return get("total", Long.class);
        }

        /** The holds on this page, in no particular order. */
        public List<Api.HoldView> holds() {
            return list("holds", Api.HoldView.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A proposed block that is not yet committed, with the votes that the node has received for it. */
    public static class InFlightView extends JsonObject {
        InFlightView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the proposed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the proposed block that the node accepted at this height. */
        public String block() {
            return get("block", String.class);
        }

        /** The indexes of the validators whose Prepare votes for the block the node has received. */
        public List<Long> prepared() {
            return list("prepared", Long.class);
        }

        /** The indexes of the validators whose Commit votes for the block the node has received. */
        public List<Long> committed() {
            return list("committed", Long.class);
        }
    }

    /** A signature on a transaction in the form that its signer returned, with the name of the key that made it. */
    public static class KeySignature extends JsonObject {
        KeySignature(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>key</code>: The name of the signer's key, which also shows its kind. The name of an
         * Ed25519 key is its public key. For a secp256k1 key, you can give its Ethereum address instead. <code>signature</code>:
         * The signature in hexadecimal. An Ed25519 signature has 64 bytes. An ECDSA signature is in DER form, or is <code>r</code>
         * and <code>s</code> with an optional <code>v</code>. Its <code>s</code> may be high.
         */
        public KeySignature(Address key, String signature) {
            super(Json.of("key", Objects.requireNonNull(key), "signature", Objects.requireNonNull(signature)).toMap());
        }

        /**
         * Returns a copy with <code>authenticator_data</code>. The <code>authenticatorData</code> of a passkey's assertion, in
         * hexadecimal.
         */
        public KeySignature withAuthenticatorData(String authenticatorData) {
            return new KeySignature(with("authenticator_data", Objects.requireNonNull(authenticatorData)).toMap());
        }

        /** Returns a copy with <code>client_data</code>. The <code>clientDataJSON</code> of a passkey's assertion, in hexadecimal. */
        public KeySignature withClientData(String clientData) {
            return new KeySignature(with("client_data", Objects.requireNonNull(clientData)).toMap());
        }

        /**
         * The name of the signer's key, which also shows its kind. The name of an Ed25519 key is its public key. For a secp256k1
         * key, you can give its Ethereum address instead.
         */
        public String key() {
            return get("key", String.class);
        }

        /**
         * The signature in hexadecimal. An Ed25519 signature has 64 bytes. An ECDSA signature is in DER form, or is <code>r</code>
         * and <code>s</code> with an optional <code>v</code>. Its <code>s</code> may be high.
         */
        public String signature() {
            return get("signature", String.class);
        }

        /** The <code>authenticatorData</code> of a passkey's assertion, in hexadecimal. */
        public Optional<String> authenticatorData() {
            return find("authenticator_data", String.class);
        }

        /** The <code>clientDataJSON</code> of a passkey's assertion, in hexadecimal. */
        public Optional<String> clientData() {
            return find("client_data", String.class);
        }
    }

    /** The validator set changes that a light client needs, as returned by <code>light</code>. */
    public static class LightView extends JsonObject {
        LightView(Map<String, Object> members) {
            super(members);
        }

        /**
         * The last block of each completed epoch together with the next validator set, oldest first and at most 100. The list is
         * empty if the requested epoch has not ended.
         */
        public List<Api.EpochEnd> ends() {
            return list("ends", Api.EpochEnd.class);
        }
    }

    /** A movement in a statement. */
    public static class Line extends JsonObject {
        Line(Map<String, Object> members) {
            super(members);
        }

        /** The time of the block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The height of the block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The position of the transaction in the block. */
        public long index() {
            return get("index", Long.class);
        }

        /** The transaction's id. */
        public String transaction() {
            return get("transaction", String.class);
        }

        /** <code>true</code> if the amount was added to the balance, and <code>false</code> if it was subtracted. */
        public boolean credit() {
            return get("credit", Boolean.class);
        }

        /**
         * The other account of a transfer, or <code>null</code> if the amount was minted or burned, or is a
         * <code>remainder</code>.
         */
        public Optional<Address> counterparty() {
            return find("counterparty", Address.class);
        }

        /** The amount in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** The balance after the movement. */
        public BigInteger balance() {
            return get("balance", BigInteger.class);
        }

        /** The memo of a transfer, in hexadecimal. It is empty if there is none. */
        public byte[] memo() {
            return get("memo", byte[].class);
        }

        /**
         * Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is
         * <code>false</code>.
         */
        public Optional<Boolean> contract() {
            return find("contract", Boolean.class);
        }

        /**
         * Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties the chain
         * does not record. The field is omitted if it is <code>false</code>.
         */
        public Optional<Boolean> remainder() {
            return find("remainder", Boolean.class);
        }

        /**
         * The counterparty's address with a checksum, as <code>quorate1…</code> or <code>0x…</code>. If <code>counterparty</code>
         * is <code>null</code>, it is the Ethereum address of a native account that the node has not named.
         */
        public Optional<String> counterpartyAddress() {
            return find("counterparty_address", String.class);
        }

        /** The payer's or the minter's reference, which is its idempotency key. */
        public Optional<String> reference() {
            return find("reference", String.class);
        }

        /** The forced transfers, holds, mints and burns behind a contract call's movement. The field is omitted if there are none. */
        public List<Api.Action> actions() {
            return list("actions", Api.Action.class);
        }
    }

    /**
     * Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that address.
     * Any actor can link an account, but only its issuer can link an asset.
     */
    public static class LinkAddressStep extends Step {
        LinkAddressStep(Map<String, Object> members) {
            super(members);
        }

        /** Whether <code>id</code> names an account or an asset. Known values: <code>account</code>, <code>asset</code>. */
        public String kind() {
            return get("kind", String.class);
        }

        /** The id of the account or asset, in hexadecimal. */
        public String id() {
            return get("id", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** The measurements of the connection to one peer. */
    public static class LinkView extends JsonObject {
        LinkView(Map<String, Object> members) {
            super(members);
        }

        /** The peer's public network key. */
        public String network() {
            return get("network", String.class);
        }

        /** The peer's index in the validator set, or <code>null</code> if it is not a validator. */
        public Optional<Long> validator() {
            return find("validator", Long.class);
        }

        /** The smoothed round trip in microseconds, including the time in queues. */
        public long roundTripUs() {
            return get("round_trip_us", Long.class);
        }

        /** The shortest round trip of the last ten to twenty seconds, in microseconds. */
        public long baseRoundTripUs() {
            return get("base_round_trip_us", Long.class);
        }

        /** The time that bytes wait in queues on their way to the peer, in microseconds. */
        public long queueUs() {
            return get("queue_us", Long.class);
        }

        /** The bytes that are on their way to the peer, or wait to be sent. */
        public long outstandingBytes() {
            return get("outstanding_bytes", Long.class);
        }

        /** The bytes sent to the peer per second. */
        public long sentBytesPerSecond() {
            return get("sent_bytes_per_second", Long.class);
        }

        /** The bytes received from the peer per second. */
        public long receivedBytesPerSecond() {
            return get("received_bytes_per_second", Long.class);
        }

        /** Whether transactions or blocks for the peer have recently had to wait because the link was at capacity. */
        public boolean saturated() {
            return get("saturated", Boolean.class);
        }

        /** Whether the peer has stopped acknowledging data, although the connection is still open. */
        public boolean stalled() {
            return get("stalled", Boolean.class);
        }

        /** The network key of the peer that relays the connection, or <code>null</code> if the connection is direct. */
        public Optional<String> relay() {
            return find("relay", String.class);
        }
    }

    /** The measurements of a node's connections, as returned by <code>links</code>. */
    public static class LinksView extends JsonObject {
        LinksView(Map<String, Object> members) {
            super(members);
        }

        /** The measured connections. */
        public List<Api.LinkView> links() {
            return list("links", Api.LinkView.class);
        }

        /**
         * How many more validators or relays may fail before the chain stops, given which validators reach each other. It is
         * <code>null</code> if this node sees no mutually connected quorum.
         */
        public Optional<Long> toleratedFailures() {
            return find("tolerated_failures", Long.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A log that a contract emitted, which Solidity calls an event. */
    public static class Log extends JsonObject {
        Log(Map<String, Object> members) {
            super(members);
        }

        /** The contract that emitted the log. */
        public String address() {
            return get("address", String.class);
        }

        /** The indexed values. In Solidity, the first is the hash of the event's signature. */
        public List<String> topics() {
            return list("topics", String.class);
        }

        /** The values that are not indexed, in ABI encoding. */
        public String data() {
            return get("data", String.class);
        }
    }

    /**
     * One member organisation's vault (its store of private records), with the status that it reported or the reason why there
     * is none.
     */
    public static class MemberVault extends JsonObject {
        MemberVault(Map<String, Object> members) {
            super(members);
        }

        /** The member's id. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The member's display name, which a chain admin has chosen. */
        public String name() {
            return get("name", String.class);
        }

        /** The vault's public key, or <code>null</code> if the member has published none. */
        public Optional<String> key() {
            return find("key", String.class);
        }

        /** The vault's own report, which nothing proves. It is <code>null</code> if the vault did not respond. */
        public Optional<Api.VaultReport> report() {
            return find("report", Api.VaultReport.class);
        }

        /** The reason why there is no report, in words. */
        public Optional<String> problem() {
            return find("problem", String.class);
        }
    }

    /** The response to a state query. */
    public static class MembershipViewAnswer extends JsonObject {
        MembershipViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account's address. */
        public Address address() {
            return get("address", Address.class);
        }

        /** The account's organisation, or <code>null</code>. */
        public Optional<String> organisation() {
            return find("organisation", String.class);
        }

        /** Whether the account has consented, so that the organisation's admins can manage it. */
        public boolean consented() {
            return get("consented", Boolean.class);
        }

        /** Whether the account has an organisation whose status and quotas do not limit it. */
        public boolean independent() {
            return get("independent", Boolean.class);
        }

        /** The chain's setting <code>explicit_consent</code>. If it is off, an account consents by its first transaction. */
        public boolean explicitConsent() {
            return get("explicit_consent", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A Merkle proof that an item is at a given position in a list. */
    public static class MerkleProof extends JsonObject {
        MerkleProof(Map<String, Object> members) {
            super(members);
        }

        /** The item's position in the list, starting at 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The number of items in the list. */
        public long count() {
            return get("count", Long.class);
        }

        /** The hashes of the sibling nodes on the path from the item to the root, starting at the item. */
        public List<String> siblings() {
            return list("siblings", String.class);
        }
    }

    /** Increases the supply of a mintable asset. The actor must be the asset's issuer. */
    public static class MintStep extends Step {
        MintStep(Map<String, Object> members) {
            super(members);
        }

        /** The asset to mint. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account that receives the minted amount. */
        public Address to() {
            return get("to", Address.class);
        }

        /** The amount in the asset's smallest unit. It must not be zero. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An amount of an asset was minted. */
    public static class MintedEvent extends Event {
        MintedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The asset that was minted. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The account that received the amount. */
        public Address to() {
            return get("to", Address.class);
        }

        /** The amount in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }
    }

    /** An amount that was transferred, minted, burned or moved by a contract call. */
    public static class Movement extends JsonObject {
        Movement(Map<String, Object> members) {
            super(members);
        }

        /** The account that was debited, or <code>null</code> if the amount was minted or is a <code>remainder</code>. */
        public Optional<Address> from() {
            return find("from", Address.class);
        }

        /** The account that was credited, or <code>null</code> if the amount was burned or is a <code>remainder</code>. */
        public Optional<Address> to() {
            return find("to", Address.class);
        }

        /** The asset. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** The memo of a transfer, in hexadecimal. It is empty if there is none. */
        public byte[] memo() {
            return get("memo", byte[].class);
        }

        /** The payer's or the minter's reference, which is its idempotency key. The field is omitted if there is none. */
        public Optional<String> reference() {
            return find("reference", String.class);
        }

        /**
         * Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is
         * <code>false</code>.
         */
        public Optional<Boolean> contract() {
            return find("contract", Boolean.class);
        }

        /**
         * Whether this is one side of the native amounts that contracts paid during a call. The chain does not record who paid
         * whom, so either <code>from</code> or <code>to</code> is <code>null</code>. The field is omitted if it is
         * <code>false</code>.
         */
        public Optional<Boolean> remainder() {
            return find("remainder", Boolean.class);
        }
    }

    /**
     * Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone in its
     * block.
     */
    public static class NameAdminStep extends Step {
        NameAdminStep(Map<String, Object> members) {
            super(members);
        }

        /**
         * The account to appoint, which must not belong to an organisation. It is created if it does not exist, and unfrozen if it
         * is frozen.
         */
        public Address account() {
            return get("account", Address.class);
        }

        /** The validators' approvals, in ascending order of validator index. */
        public List<Api.Approval> approvals() {
            return list("approvals", Api.Approval.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** A node's peer connections, as returned by <code>net_info</code>. */
    public static class NetInfoView extends JsonObject {
        NetInfoView(Map<String, Object> members) {
            super(members);
        }

        /** The connected peers. */
        public List<Api.PeerView> peers() {
            return list("peers", Api.PeerView.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A notification to a subscriber about a committed transaction or block. */
    public static class Notice extends JsonObject {
        Notice(Map<String, Object> members) {
            super(members);
        }

        /** Returns the name of the variant. A variant that a newer node has added has no subclass. */
        public String type() {
            return string("type");
        }

        @Override
        JsonObject variant() {
            return switch (type()) {
                case "transaction" -> new TransactionNotice(toMap());
                case "block" -> new BlockNotice(toMap());
                default -> this;
            };
        }
    }

    /** The size of a node's mempool, as returned by <code>num_unconfirmed_txs</code>. */
    public static class NumUnconfirmedView extends JsonObject {
        NumUnconfirmedView(Map<String, Object> members) {
            super(members);
        }

        /** The number of transactions in the mempool. */
        public long total() {
            return get("total", Long.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** An organisation was created. */
    public static class OrganisationRegisteredEvent extends Event {
        OrganisationRegisteredEvent(Map<String, Object> members) {
            super(members);
        }

        /** The new organisation. */
        public String organisation() {
            return get("organisation", String.class);
        }
    }

    /** An organisation was frozen, unfrozen, closed or reopened. */
    public static class OrganisationStatusSetEvent extends Event {
        OrganisationStatusSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The organisation whose status was set. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The organisation's new status. Known values: <code>active</code>, <code>frozen</code>, <code>closed</code>. */
        public String status() {
            return get("status", String.class);
        }
    }

    /** An organisation, as returned by <code>organisation</code>. */
    public static class OrganisationView extends JsonObject {
        OrganisationView(Map<String, Object> members) {
            super(members);
        }

        /** The id of the organisation, which is its identity key. */
        public String id() {
            return get("id", String.class);
        }

        /** The name of the organisation. */
        public String name() {
            return get("name", String.class);
        }

        /**
         * The status of the organisation, which determines whether its accounts may send transactions. Known values:
         * <code>active</code>, <code>frozen</code>, <code>closed</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /** The total number of bytes of state that are charged to the organisation's accounts. */
        public long stateBytes() {
            return get("state_bytes", Long.class);
        }
    }

    /** The response to a state query. */
    public static class OrganisationViewAnswer extends JsonObject {
        OrganisationViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The id of the organisation, which is its identity key. */
        public String id() {
            return get("id", String.class);
        }

        /** The name of the organisation. */
        public String name() {
            return get("name", String.class);
        }

        /**
         * The status of the organisation, which determines whether its accounts may send transactions. Known values:
         * <code>active</code>, <code>frozen</code>, <code>closed</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /** The total number of bytes of state that are charged to the organisation's accounts. */
        public long stateBytes() {
            return get("state_bytes", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** One page of a list. */
    public static class OrganisationViewPage extends JsonObject {
        OrganisationViewPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.OrganisationView> items() {
            return list("items", Api.OrganisationView.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * The chain parameters, which control block size, consensus timeouts and quotas. Times are in milliseconds and sizes in
     * bytes.
     */
    public static class Parameters extends JsonObject {
        Parameters(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>open</code>: Whether accounts can be created without an admin. If true, a transfer to an
         * unknown address creates that account, and any member can register other members. If false, only admins can create
         * accounts. <code>blockTransactionsMax</code>: Maximum number of transactions in a block. <code>blockBytesMax</code>:
         * Maximum total size of a block's transactions, in bytes. <code>maxAheadMs</code>: Maximum time in milliseconds by which a
         * block's timestamp can be ahead of a validator's clock. <code>timeoutBaseMs</code>: Initial time in milliseconds that
         * validators wait for progress before they request a view change. The timeout doubles when views keep failing.
         * <code>timeoutMaxMs</code>: Upper limit in milliseconds for the view change timeout. It must be at least
         * <code>timeout_base_ms</code>, and should cover the slowest recovery of a validator. <code>statusMs</code>: Interval in
         * milliseconds at which a validator resends unanswered consensus requests. <code>maxIdleMs</code>: Idle time in
         * milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks.
         * <code>batchWaitMs</code>: Minimum time in milliseconds that the primary waits for more transactions while an earlier
         * block is still uncommitted. <code>window</code>: Maximum number of blocks above the last committed block that can be in
         * progress at once. <code>blockWorkMax</code>: Maximum total cost of a block's transactions, in work units. A unit takes
         * at most about four microseconds of one CPU core. Keep the value at or below 250 times <code>timeout_base_ms</code>, or
         * slow validators will cause view changes. <code>accountWorkMax</code>: Maximum number of work units that an account can
         * spend in a burst. <code>accountWorkPerSecond</code>: Rate at which an account's work quota refills, in work units per
         * second of block time. <code>accountStateBytesMax</code>: Maximum size of the state entries that are charged to one
         * account, in bytes. <code>organisationWorkMax</code>: Maximum number of work units that all accounts of an organisation
         * together can spend in a burst. <code>organisationWorkPerSecond</code>: Rate at which an organisation's work quota
         * refills, in work units per second of block time. <code>organisationStateBytesMax</code>: Maximum total size of the state
         * entries that are charged to the accounts of one organisation, in bytes.
         */
        public Parameters(boolean open, long blockTransactionsMax, long blockBytesMax, long maxAheadMs, long timeoutBaseMs, long timeoutMaxMs, long statusMs, long maxIdleMs, long batchWaitMs, long window, long blockWorkMax, long accountWorkMax, long accountWorkPerSecond, long accountStateBytesMax, long organisationWorkMax, long organisationWorkPerSecond, long organisationStateBytesMax) {
            super(Json.of("open", open, "block_transactions_max", blockTransactionsMax, "block_bytes_max", blockBytesMax, "max_ahead_ms", maxAheadMs, "timeout_base_ms", timeoutBaseMs, "timeout_max_ms", timeoutMaxMs, "status_ms", statusMs, "max_idle_ms", maxIdleMs, "batch_wait_ms", batchWaitMs, "window", window, "block_work_max", blockWorkMax, "account_work_max", accountWorkMax, "account_work_per_second", accountWorkPerSecond, "account_state_bytes_max", accountStateBytesMax, "organisation_work_max", organisationWorkMax, "organisation_work_per_second", organisationWorkPerSecond, "organisation_state_bytes_max", organisationStateBytesMax).toMap());
        }

        /**
         * Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account, and
         * any member can register other members. If false, only admins can create accounts.
         */
        public boolean open() {
            return get("open", Boolean.class);
        }

        /** Maximum number of transactions in a block. */
        public BigInteger blockTransactionsMax() {
            return get("block_transactions_max", BigInteger.class);
        }

        /** Maximum total size of a block's transactions, in bytes. */
        public BigInteger blockBytesMax() {
            return get("block_bytes_max", BigInteger.class);
        }

        /** Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock. */
        public BigInteger maxAheadMs() {
            return get("max_ahead_ms", BigInteger.class);
        }

        /**
         * Initial time in milliseconds that validators wait for progress before they request a view change. The timeout doubles
         * when views keep failing.
         */
        public BigInteger timeoutBaseMs() {
            return get("timeout_base_ms", BigInteger.class);
        }

        /**
         * Upper limit in milliseconds for the view change timeout. It must be at least <code>timeout_base_ms</code>, and should
         * cover the slowest recovery of a validator.
         */
        public BigInteger timeoutMaxMs() {
            return get("timeout_max_ms", BigInteger.class);
        }

        /** Interval in milliseconds at which a validator resends unanswered consensus requests. */
        public BigInteger statusMs() {
            return get("status_ms", BigInteger.class);
        }

        /** Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks. */
        public BigInteger maxIdleMs() {
            return get("max_idle_ms", BigInteger.class);
        }

        /** Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still uncommitted. */
        public BigInteger batchWaitMs() {
            return get("batch_wait_ms", BigInteger.class);
        }

        /** Maximum number of blocks above the last committed block that can be in progress at once. */
        public long window() {
            return get("window", Long.class);
        }

        /**
         * Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU
         * core. Keep the value at or below 250 times <code>timeout_base_ms</code>, or slow validators will cause view changes.
         */
        public BigInteger blockWorkMax() {
            return get("block_work_max", BigInteger.class);
        }

        /** Maximum number of work units that an account can spend in a burst. */
        public BigInteger accountWorkMax() {
            return get("account_work_max", BigInteger.class);
        }

        /** Rate at which an account's work quota refills, in work units per second of block time. */
        public BigInteger accountWorkPerSecond() {
            return get("account_work_per_second", BigInteger.class);
        }

        /** Maximum size of the state entries that are charged to one account, in bytes. */
        public BigInteger accountStateBytesMax() {
            return get("account_state_bytes_max", BigInteger.class);
        }

        /** Maximum number of work units that all accounts of an organisation together can spend in a burst. */
        public BigInteger organisationWorkMax() {
            return get("organisation_work_max", BigInteger.class);
        }

        /** Rate at which an organisation's work quota refills, in work units per second of block time. */
        public BigInteger organisationWorkPerSecond() {
            return get("organisation_work_per_second", BigInteger.class);
        }

        /** Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes. */
        public BigInteger organisationStateBytesMax() {
            return get("organisation_state_bytes_max", BigInteger.class);
        }
    }

    /** The response to a state query. */
    public static class ParametersAnswer extends JsonObject {
        ParametersAnswer(Map<String, Object> members) {
            super(members);
        }

        /**
         * Whether accounts can be created without an admin. If true, a transfer to an unknown address creates that account, and
         * any member can register other members. If false, only admins can create accounts.
         */
        public boolean open() {
            return get("open", Boolean.class);
        }

        /** Maximum number of transactions in a block. */
        public long blockTransactionsMax() {
            return get("block_transactions_max", Long.class);
        }

        /** Maximum total size of a block's transactions, in bytes. */
        public long blockBytesMax() {
            return get("block_bytes_max", Long.class);
        }

        /** Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock. */
        public long maxAheadMs() {
            return get("max_ahead_ms", Long.class);
        }

        /**
         * Initial time in milliseconds that validators wait for progress before they request a view change. The timeout doubles
         * when views keep failing.
         */
        public long timeoutBaseMs() {
            return get("timeout_base_ms", Long.class);
        }

        /**
         * Upper limit in milliseconds for the view change timeout. It must be at least <code>timeout_base_ms</code>, and should
         * cover the slowest recovery of a validator.
         */
        public long timeoutMaxMs() {
            return get("timeout_max_ms", Long.class);
        }

        /** Interval in milliseconds at which a validator resends unanswered consensus requests. */
        public long statusMs() {
            return get("status_ms", Long.class);
        }

        /** Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these blocks. */
        public long maxIdleMs() {
            return get("max_idle_ms", Long.class);
        }

        /** Minimum time in milliseconds that the primary waits for more transactions while an earlier block is still uncommitted. */
        public long batchWaitMs() {
            return get("batch_wait_ms", Long.class);
        }

        /** Maximum number of blocks above the last committed block that can be in progress at once. */
        public long window() {
            return get("window", Long.class);
        }

        /**
         * Maximum total cost of a block's transactions, in work units. A unit takes at most about four microseconds of one CPU
         * core. Keep the value at or below 250 times <code>timeout_base_ms</code>, or slow validators will cause view changes.
         */
        public long blockWorkMax() {
            return get("block_work_max", Long.class);
        }

        /** Maximum number of work units that an account can spend in a burst. */
        public long accountWorkMax() {
            return get("account_work_max", Long.class);
        }

        /** Rate at which an account's work quota refills, in work units per second of block time. */
        public long accountWorkPerSecond() {
            return get("account_work_per_second", Long.class);
        }

        /** Maximum size of the state entries that are charged to one account, in bytes. */
        public long accountStateBytesMax() {
            return get("account_state_bytes_max", Long.class);
        }

        /** Maximum number of work units that all accounts of an organisation together can spend in a burst. */
        public long organisationWorkMax() {
            return get("organisation_work_max", Long.class);
        }

        /** Rate at which an organisation's work quota refills, in work units per second of block time. */
        public long organisationWorkPerSecond() {
            return get("organisation_work_per_second", Long.class);
        }

        /** Maximum total size of the state entries that are charged to the accounts of one organisation, in bytes. */
        public long organisationStateBytesMax() {
            return get("organisation_state_bytes_max", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The chain parameters and the protocol version were set, with effect from the next block. */
    public static class ParametersSetEvent extends Event {
        ParametersSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The protocol version from the next block on. */
        public long rules() {
            return get("rules", Long.class);
        }
    }

    /** An account that a contract knows by its Ethereum address. */
    public static class PartyView extends JsonObject {
        PartyView(Map<String, Object> members) {
            super(members);
        }

        /** The address that contracts and Ethereum tools use. */
        public String ethereumAddress() {
            return get("ethereum_address", String.class);
        }

        /** The account's own address, or <code>null</code> for a native account that is not linked yet. */
        public Optional<Address> account() {
            return find("account", Address.class);
        }
    }

    /** The status that a peer reported about itself, with the measured latency and clock offset. */
    public static class PeerSaid extends JsonObject {
        PeerSaid(Map<String, Object> members) {
            super(members);
        }

        /** The time at which the report arrived, in Unix milliseconds. */
        public long atMs() {
            return get("at_ms", Long.class);
        }

        /** The height of the peer's latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The version of the peer's software. */
        public String version() {
            return get("version", String.class);
        }

        /** The round-trip time to the peer, in microseconds. */
        public long roundTripUs() {
            return get("round_trip_us", Long.class);
        }

        /**
         * The offset of the peer's clock from this node's in milliseconds, positive if the peer is ahead. The measurement error is
         * at most half the round-trip time.
         */
        public long clockAheadMs() {
            return get("clock_ahead_ms", Long.class);
        }
    }

    /** A connected peer. */
    public static class PeerView extends JsonObject {
        PeerView(Map<String, Object> members) {
            super(members);
        }

        /** The peer's public network key. */
        public String network() {
            return get("network", String.class);
        }

        /** The peer's index in the validator set, or <code>null</code> if it is not a validator. */
        public Optional<Long> validator() {
            return find("validator", Long.class);
        }

        /** The peer's latest status report, or <code>null</code> if it has not sent one yet. */
        public Optional<Api.PeerSaid> said() {
            return find("said", Api.PeerSaid.class);
        }
    }

    /** An account's nonces, as returned by <code>pending_nonce</code>. */
    public static class PendingNonceView extends JsonObject {
        PendingNonceView(Map<String, Object> members) {
            super(members);
        }

        /** The account's next nonce after the latest committed block. */
        public long nonce() {
            return get("nonce", Long.class);
        }

        /** The lowest nonce that is neither committed nor in this node's mempool. Use it for the next transaction. */
        public long pendingNonce() {
            return get("pending_nonce", Long.class);
        }

        /** The number of the account's transactions in this node's mempool. */
        public long pending() {
            return get("pending", Long.class);
        }

        /** The first 100 unused nonces below the account's highest pending one. Later transactions wait for them. */
        public List<Long> missing() {
            return list("missing", Long.class);
        }

        /**
         * The reason why the pending transaction with <code>nonce</code> is not valid in the current state, or <code>null</code>.
         * Another transaction with that nonce can replace it.
         */
        public Optional<String> blocked() {
            return find("blocked", String.class);
        }

        /** The height of the latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** Always <code>node</code>, because nothing proves the contents of a mempool. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A governance proposal that at least one current validator has approved. */
    public static class PendingProposal extends JsonObject {
        PendingProposal(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the chain id and of the proposed change. */
        public String id() {
            return get("id", String.class);
        }

        /** The changes that the proposal would make, in words. */
        public List<Api.ProposalEffect> effect() {
            return list("effect", Api.ProposalEffect.class);
        }

        /** The names of the validators that have approved. */
        public List<String> approved() {
            return list("approved", String.class);
        }

        /** The identity keys of the validators that have approved. */
        public List<String> identities() {
            return list("identities", String.class);
        }

        /** The names of the validators that have not approved. */
        public List<String> notApproved() {
            return list("not_approved", String.class);
        }

        /** The number of approvals that the proposal needs. */
        public long needed() {
            return get("needed", Long.class);
        }

        /** The time at which the oldest approval expires, in Unix milliseconds. */
        public long expiresMs() {
            return get("expires_ms", Long.class);
        }

        /** The proposal's instruction with its valid approvals. */
        public Api.Step instruction() {
            return get("instruction", Api.Step.class);
        }
    }

    /** The conditions under which a private record that is not committed yet was last offered to the other members. */
    public static class PendingRecord extends JsonObject {
        PendingRecord(Map<String, Object> members) {
            super(members);
        }

        /** The only account that can commit the record. */
        public Address actor() {
            return get("actor", Address.class);
        }

        /** The record that this one would replace. */
        public Optional<String> replaces() {
            return find("replaces", String.class);
        }

        /** The latest block time at which the record can be committed, in Unix milliseconds. */
        public BigInteger untilMs() {
            return get("until_ms", BigInteger.class);
        }
    }

    /**
     * The new consensus key's signature on a validator set change. It proves that someone holds the key at the time of the
     * change.
     */
    public static class Presence extends JsonObject {
        Presence(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>timeMs</code>: The time of signing, in Unix milliseconds. It must be within one minute
         * of the block's time. <code>signature</code>: The signature on the change and the time.
         */
        public Presence(long timeMs, String signature) {
            super(Json.of("time_ms", timeMs, "signature", Objects.requireNonNull(signature)).toMap());
        }

        /** The time of signing, in Unix milliseconds. It must be within one minute of the block's time. */
        public BigInteger timeMs() {
            return get("time_ms", BigInteger.class);
        }

        /** The signature on the change and the time. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** The response of <code>private_erase</code>. */
    public static class PrivateEraseView extends JsonObject {
        PrivateEraseView(Map<String, Object> members) {
            super(members);
        }

        /** Whether the chain has already erased the record, or no longer lists it after disaster recovery. */
        public boolean erased() {
            return get("erased", Boolean.class);
        }

        /**
         * Whether this call has deleted the vault's own copy. It does so in place of giving consent if the organisation was
         * removed from the collection, or if the chain no longer lists the record.
         */
        public boolean deleted() {
            return get("deleted", Boolean.class);
        }

        /** The members that have agreed so far. */
        public List<String> signers() {
            return list("signers", String.class);
        }

        /** The number of members that must agree. */
        public long needed() {
            return get("needed", Long.class);
        }

        /** The <code>erase_private</code> step, once enough members have agreed. Any account can send it. */
        public Optional<Api.Step> step() {
            return find("step", Api.Step.class);
        }

        /** The members whose vaults could not be sent this consent, each with the reason. */
        public List<Api.SilentMember> silent() {
            return list("silent", Api.SilentMember.class);
        }
    }

    /** A private record was erased. */
    public static class PrivateErasedEvent extends Event {
        PrivateErasedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }
    }

    /** A private record was committed. */
    public static class PrivatePutEvent extends Event {
        PrivatePutEvent(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }
    }

    /** The response of <code>private_put</code>. */
    public static class PrivatePutView extends JsonObject {
        PrivatePutView(Map<String, Object> members) {
            super(members);
        }

        /** The commitment that identifies the record. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /**
         * The <code>put_private</code> step that commits the record when it is sent in a transaction. It contains the storage
         * receipts, which are the signatures by which the members' vaults confirm that they have stored the record. The step acts
         * for the account that the request named as <code>actor</code>.
         */
        public Api.Step step() {
            return get("step", Api.Step.class);
        }
    }

    /** A private record as one vault knows it. */
    public static class PrivateRecord extends JsonObject {
        PrivateRecord(Map<String, Object> members) {
            super(members);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /**
         * The record's state in this vault. Known values: <code>unknown</code>, <code>pending</code>, <code>available</code>,
         * <code>not_fetched</code>, <code>not_readable</code>, <code>erased</code>, <code>expired</code>.
         */
        public String state() {
            return get("state", String.class);
        }

        /** Whether the record is committed, and neither replaced, erased nor expired. */
        public boolean current() {
            return get("current", Boolean.class);
        }

        /** The record's fields. They are present if the state is <code>pending</code> or <code>available</code>. */
        public Optional<Fields> fields() {
            return find("fields", Fields.class);
        }

        /** The organisation that wrote the record. */
        public Optional<String> writer() {
            return find("writer", String.class);
        }

        /** The position of a committed record in its collection, starting at 1. */
        public Optional<Long> number() {
            return find("number", Long.class);
        }

        /** The time of the block that committed the record, in Unix milliseconds. */
        public Optional<Long> timeMs() {
            return find("time_ms", Long.class);
        }

        /** The block time from which a committed record is expired, in Unix milliseconds. */
        public Optional<BigInteger> expiryMs() {
            return find("expiry_ms", BigInteger.class);
        }

        /** The record that replaced this one. */
        public Optional<String> replacedBy() {
            return find("replaced_by", String.class);
        }

        /** The conditions under which a pending record can be committed. */
        public Optional<Api.PendingRecord> pending() {
            return find("pending", Api.PendingRecord.class);
        }

        /** The members whose consent to erase the record this vault has received. */
        public List<String> erasureSigners() {
            return list("erasure_signers", String.class);
        }

        /** Whether this vault keeps the erased record, because its organisation had been removed from the collection. */
        public Optional<Boolean> retained() {
            return find("retained", Boolean.class);
        }
    }

    /** The response of <code>private_status</code>. */
    public static class PrivateStatusView extends JsonObject {
        PrivateStatusView(Map<String, Object> members) {
            super(members);
        }

        /** The organisation to which this vault belongs. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** This vault's public key. */
        public String key() {
            return get("key", String.class);
        }

        /** The height of the last block that this vault has applied. */
        public long height() {
            return get("height", Long.class);
        }

        /** Whether this vault is catching up with the chain, so that the list of collections may be incomplete. */
        public boolean catchingUp() {
            return get("catching_up", Boolean.class);
        }

        /** The reason why this vault serves or exchanges nothing, or <code>null</code> if it works. */
        public Optional<String> problem() {
            return find("problem", String.class);
        }

        /** The collections of which the organisation is or was a member, in ascending order of id. */
        public List<Api.CollectionStatus> collections() {
            return list("collections", Api.CollectionStatus.class);
        }

        /** The value of <code>after</code> for the next page, or <code>null</code> if there are no more collections. */
        public Optional<String> next() {
            return find("next", String.class);
        }
    }

    /** A proof of an answer, which anyone who knows the validator set of the block's epoch can verify. */
    public static class Proof extends JsonObject {
        Proof(Map<String, Object> members) {
            super(members);
        }

        /** The block's header and execution result, with the commit certificate that proves them. */
        public Api.CertifiedHeader block() {
            return get("block", Api.CertifiedHeader.class);
        }

        /** The data that is proven against the block's Merkle roots. */
        public Object content() {
            return get("content", Object.class);
        }
    }

    /** One change that a governance proposal would make. */
    public static class ProposalEffect extends JsonObject {
        ProposalEffect(Map<String, Object> members) {
            super(members);
        }

        /** The kind of change, such as <code>parameter</code> or <code>joins</code>. */
        public String name() {
            return get("name", String.class);
        }

        /** The change in words, such as <code>max_idle_ms: 0 becomes 60000</code>. */
        public String change() {
            return get("change", String.class);
        }
    }

    /** The pending governance proposals, as returned by <code>proposals</code>. */
    public static class ProposalsView extends JsonObject {
        ProposalsView(Map<String, Object> members) {
            super(members);
        }

        /** The proposals, with the most approvals first. */
        public List<Api.PendingProposal> proposals() {
            return list("proposals", Api.PendingProposal.class);
        }

        /** Whether every post on the board was examined. If it is <code>false</code>, valid approvals may be missing. */
        public boolean complete() {
            return get("complete", Boolean.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** An account that has published an ABI or sources. */
    public static class PublisherRow extends JsonObject {
        PublisherRow(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace holds the publication. */
        public Address publisher() {
            return get("publisher", Address.class);
        }

        /** The height at which the publication was last changed. */
        public long written() {
            return get("written", Long.class);
        }
    }

    /** One page of a list. */
    public static class PublisherRowPage extends JsonObject {
        PublisherRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.PublisherRow> items() {
            return list("items", Api.PublisherRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol
     * version 2, the namespace's account can also overwrite an entry whose owner is closed.
     */
    public static class PutDataStep extends Step {
        PutDataStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace, of at most 128 bytes. */
        public String key() {
            return get("key", String.class);
        }

        /** The new value, of at most 16 KiB. */
        public String value() {
            return get("value", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Commits a private record that enough members have stored. A vault creates this step for <code>private_put</code>, and
     * only the actor that the storage receipts name can use it.
     */
    public static class PutPrivateStep extends Step {
        PutPrivateStep(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The organisation that wrote the record. */
        public String writer() {
            return get("writer", String.class);
        }

        /** The salted digest of the record's fields. */
        public String digest() {
            return get("digest", String.class);
        }

        /** The current record that this one replaces, if any. */
        public Optional<String> replaces() {
            return find("replaces", String.class);
        }

        /** The latest block time at which the storage receipts can be used, in Unix milliseconds. */
        public BigInteger untilMs() {
            return get("until_ms", BigInteger.class);
        }

        /** The members' storage receipts, in ascending order of organisation. */
        public List<Api.VaultSignature> receipts() {
            return list("receipts", Api.VaultSignature.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An account's remaining work quota and its state usage. */
    public static class QuotaView extends JsonObject {
        QuotaView(Map<String, Object> members) {
            super(members);
        }

        /** The number of work units that the account could spend at the time of the block that the response refers to. */
        public long workLeft() {
            return get("work_left", Long.class);
        }

        /** The number of bytes of state that are charged to the account. */
        public long stateBytes() {
            return get("state_bytes", Long.class);
        }
    }

    /** A receipt, which records the outcome and the events of a transaction. */
    public static class ReceiptView extends JsonObject {
        ReceiptView(Map<String, Object> members) {
            super(members);
        }

        /** Whether the transaction succeeded or failed. Known values: <code>success</code>, <code>failed</code>. */
        public String status() {
            return get("status", String.class);
        }

        /**
         * The reason why the transaction failed, or <code>null</code> if it succeeded. Known values:
         * <code>insufficient_balance</code>, <code>zero_amount</code>, <code>balance_overflow</code>, <code>not_data_owner</code>,
         * <code>unknown_receiver</code>, <code>unauthorised</code>, <code>not_permitted</code>, <code>unknown_account</code>,
         * <code>account_exists</code>, <code>account_closed</code>, <code>unknown_organisation</code>,
         * <code>organisation_exists</code>, <code>organisation_closed</code>, <code>weak_key</code>, <code>bad_keys</code>,
         * <code>holds_assets</code>, <code>unknown_asset</code>, <code>asset_exists</code>, <code>too_many_decimals</code>,
         * <code>supply_exceeded</code>, <code>against_rules</code>, <code>holder_frozen</code>, <code>unknown_data</code>,
         * <code>document_exists</code>, <code>state_quota</code>, <code>condition_balance</code>, <code>condition_data</code>,
         * <code>condition_height</code>, <code>last_admin</code>, <code>reverted</code>, <code>halted</code>,
         * <code>engine_fault</code>, <code>address_taken</code>, <code>unknown_collection</code>, <code>bad_terms</code>,
         * <code>stale_version</code>, <code>signatures_expired</code>, <code>bad_signature</code>,
         * <code>too_few_signatures</code>, <code>record_exists</code>, <code>unknown_record</code>,
         * <code>record_not_current</code>, <code>condition_time</code>.
         */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The index of the instruction that failed, counted from 0, or <code>null</code> if the transaction succeeded. */
        public Optional<Long> instruction() {
            return find("instruction", Long.class);
        }

        /**
         * The events that the transaction emitted. A failed transaction has none, except for the <code>contract_failed</code>
         * event of a contract call.
         */
        public List<Api.Event> events() {
            return list("events", Api.Event.class);
        }

        /**
         * The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use the
         * field for <code>movements</code>, which is always complete.
         */
        public List<Api.Movement> movements() {
            return list("movements", Api.Movement.class);
        }
    }

    /** The public facts about a private record, as returned by <code>collection_record</code>. */
    public static class RecordView extends JsonObject {
        RecordView(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /** The record's position in its collection, starting at 1. */
        public long number() {
            return get("number", Long.class);
        }

        /** The record with the previous number, or <code>null</code> for the first record. */
        public Optional<String> previous() {
            return find("previous", String.class);
        }

        /** The organisation that wrote the record. */
        public String writer() {
            return get("writer", String.class);
        }

        /** The time of the block that committed the record, in Unix milliseconds. */
        public long timeMs() {
            return get("time_ms", Long.class);
        }

        /** The block time from which the record is expired in Unix milliseconds, or <code>null</code> if it never expires. */
        public Optional<BigInteger> expiryMs() {
            return find("expiry_ms", BigInteger.class);
        }

        /** The record that replaced this one, or <code>null</code>. */
        public Optional<String> replacedBy() {
            return find("replaced_by", String.class);
        }

        /** Whether the members have erased the record. */
        public boolean erased() {
            return get("erased", Boolean.class);
        }

        /** Whether the record is expired at the height that was read. */
        public boolean expired() {
            return get("expired", Boolean.class);
        }

        /** Whether the record is neither replaced, erased nor expired at the height that was read. */
        public boolean current() {
            return get("current", Boolean.class);
        }
    }

    /** The response to a state query. */
    public static class RecordViewAnswer extends JsonObject {
        RecordViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /** The record's position in its collection, starting at 1. */
        public long number() {
            return get("number", Long.class);
        }

        /** The record with the previous number, or <code>null</code> for the first record. */
        public Optional<String> previous() {
            return find("previous", String.class);
        }

        /** The organisation that wrote the record. */
        public String writer() {
            return get("writer", String.class);
        }

        /** The time of the block that committed the record, in Unix milliseconds. */
        public long timeMs() {
            return get("time_ms", Long.class);
        }

        /** The block time from which the record is expired in Unix milliseconds, or <code>null</code> if it never expires. */
        public Optional<BigInteger> expiryMs() {
            return find("expiry_ms", BigInteger.class);
        }

        /** The record that replaced this one, or <code>null</code>. */
        public Optional<String> replacedBy() {
            return find("replaced_by", String.class);
        }

        /** Whether the members have erased the record. */
        public boolean erased() {
            return get("erased", Boolean.class);
        }

        /** Whether the record is expired at the height that was read. */
        public boolean expired() {
            return get("expired", Boolean.class);
        }

        /** Whether the record is neither replaced, erased nor expired at the height that was read. */
        public boolean current() {
            return get("current", Boolean.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The response to a state query. */
    public static class RecordsViewAnswer extends JsonObject {
        RecordsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The number of records that the collection has ever contained. */
        public long count() {
            return get("count", Long.class);
        }

        /** Consecutive records, newest first. */
        public List<Api.RecordView> records() {
            return list("records", Api.RecordView.class);
        }

        /**
         * The value of <code>from</code> for the next page, or <code>null</code> if this page reaches the collection's first
         * record.
         */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A completed proactive recovery, with the duration of each stage. */
    public static class Recovered extends JsonObject {
        Recovered(Map<String, Object> members) {
            super(members);
        }

        /**
         * The time at which the recovery ended, in Unix milliseconds. A recovery ends when a commit certificate contains a
         * signature by the new key.
         */
        public long endedMs() {
            return get("ended_ms", Long.class);
        }

        /** The time taken to stop all of the node's processes, in milliseconds. */
        public long shutDownMs() {
            return get("shut_down_ms", Long.class);
        }

        /** The time taken to restart the node from clean copies until it responded, in milliseconds. */
        public long restartMs() {
            return get("restart_ms", Long.class);
        }

        /** The time taken to verify the ledger or to set a damaged one aside, in milliseconds. */
        public long checkMs() {
            return get("check_ms", Long.class);
        }

        /** The time taken to catch up with the chain, in milliseconds. */
        public long fetchMs() {
            return get("fetch_ms", Long.class);
        }

        /** The time taken to rotate the validator's keys, in milliseconds. */
        public long newKeysMs() {
            return get("new_keys_ms", Long.class);
        }

        /** Descriptions of the problems that the recovery found, and of the repairs. */
        public List<String> mended() {
            return list("mended", String.class);
        }
    }

    /** The proactive recovery status of all validators, as returned by <code>recovery</code>. */
    public static class RecoveryView extends JsonObject {
        RecoveryView(Map<String, Object> members) {
            super(members);
        }

        /** The current time by the node's clock, in Unix milliseconds. */
        public long timeMs() {
            return get("time_ms", Long.class);
        }

        /**
         * The window of vulnerability in milliseconds, which is twice the age of the oldest validator keys. The chain is safe if
         * at most <code>faulty</code> validators are compromised within any period of this length.
         */
        public long windowMs() {
            return get("window_ms", Long.class);
        }

        /**
         * The upper bound of <code>window_ms</code> if all validators use this node's recovery period, or <code>null</code> if
         * this node has no supervisor.
         */
        public Optional<Long> boundMs() {
            return find("bound_ms", Long.class);
        }

        /** The number of Byzantine validators that the chain tolerates (f). */
        public long faulty() {
            return get("faulty", Long.class);
        }

        /** The status of each validator, ordered by index. */
        public List<Api.SeatRecovery> seats() {
            return list("seats", Api.SeatRecovery.class);
        }

        /** The identity key of the validator that this node's supervisor manages, or <code>null</code> without a supervisor. */
        public Optional<String> own() {
            return find("own", String.class);
        }

        /**
         * The progress of this node's ledger verification, or <code>null</code> if the node was not started for a proactive
         * recovery.
         */
        public Optional<Api.Check> check() {
            return find("check", Api.Check.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /**
     * Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open chain, any
     * account can create a <code>member</code> account without an organisation.
     */
    public static class RegisterAccountStep extends Step {
        RegisterAccountStep(Map<String, Object> members) {
            super(members);
        }

        /** The new account's address, which is its first public key. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The organisation to which the new account belongs, if any. */
        public Optional<String> organisation() {
            return find("organisation", String.class);
        }

        /** The new account's roles. Only a chain admin can grant <code>issuer</code> or <code>deployer</code>. */
        public List<String> roles() {
            return list("roles", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Creates an organisation. The actor must be a chain admin. */
    public static class RegisterOrganisationStep extends Step {
        RegisterOrganisationStep(Map<String, Object> members) {
            super(members);
        }

        /** The new organisation's id, which is its public identity key. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The organisation's display name. */
        public String name() {
            return get("name", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** The response to a state query. */
    public static class RegistrySettingsViewAnswer extends JsonObject {
        RegistrySettingsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** Whether the chain has the registry and the escrow, which the first block of protocol version 4 installs. */
        public boolean installed() {
            return get("installed", Boolean.class);
        }

        /** Whether an account consents to its organisation only explicitly, and not by its first transaction. */
        public boolean explicitConsent() {
            return get("explicit_consent", Boolean.class);
        }

        /** The name and version of the service that the chain runs, or <code>null</code>. */
        public Optional<String> service() {
            return find("service", String.class);
        }

        /** The maximum size of a contract's code, in bytes. Init code may have twice that size. */
        public long codeBytesMax() {
            return get("code_bytes_max", Long.class);
        }

        /** The minimum time between two blocks that are not full, in milliseconds. */
        public long blockIntervalMs() {
            return get("block_interval_ms", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** Fails the transaction unless an account holds at least the given amount of an asset. */
    public static class RequireBalanceStep extends Step {
        RequireBalanceStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose balance is checked. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The asset whose balance is checked. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The minimum balance, in the asset's smallest unit. */
        public BigInteger atLeast() {
            return get("at_least", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Fails the transaction unless a data entry has the expected value, or is absent as expected. */
    public static class RequireDataStep extends Step {
        RequireDataStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }

        /** The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist. */
        public Optional<String> digest() {
            return find("digest", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Fails the transaction unless its block is below the given height. */
    public static class RequireHeightBelowStep extends Step {
        RequireHeightBelowStep(Map<String, Object> members) {
            super(members);
        }

        /** The lowest height at which the transaction fails. */
        public BigInteger height() {
            return get("height", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Fails the transaction unless a private record is current, which means not replaced, erased or expired. */
    public static class RequirePrivateStep extends Step {
        RequirePrivateStep(Map<String, Object> members) {
            super(members);
        }

        /** The record's collection. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Fails the transaction unless the time of its block is earlier than the given time. */
    public static class RequireTimeBeforeStep extends Step {
        RequireTimeBeforeStep(Map<String, Object> members) {
            super(members);
        }

        /** The earliest block time at which the transaction fails, in Unix milliseconds. */
        public BigInteger timeMs() {
            return get("time_ms", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Fails the transaction if the time of its block is earlier than the given time. */
    public static class RequireTimeFromStep extends Step {
        RequireTimeFromStep(Map<String, Object> members) {
            super(members);
        }

        /** The earliest block time at which the transaction succeeds, in Unix milliseconds. */
        public BigInteger timeMs() {
            return get("time_ms", BigInteger.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** A receipt together with the id of its transaction. */
    public static class ResultOf extends JsonObject {
        ResultOf(Map<String, Object> members) {
            super(members);
        }

        /** The id of the transaction. */
        public String id() {
            return get("id", String.class);
        }

        /** Whether the transaction succeeded or failed. Known values: <code>success</code>, <code>failed</code>. */
        public String status() {
            return get("status", String.class);
        }

        /**
         * The reason why the transaction failed, or <code>null</code> if it succeeded. Known values:
         * <code>insufficient_balance</code>, <code>zero_amount</code>, <code>balance_overflow</code>, <code>not_data_owner</code>,
         * <code>unknown_receiver</code>, <code>unauthorised</code>, <code>not_permitted</code>, <code>unknown_account</code>,
         * <code>account_exists</code>, <code>account_closed</code>, <code>unknown_organisation</code>,
         * <code>organisation_exists</code>, <code>organisation_closed</code>, <code>weak_key</code>, <code>bad_keys</code>,
         * <code>holds_assets</code>, <code>unknown_asset</code>, <code>asset_exists</code>, <code>too_many_decimals</code>,
         * <code>supply_exceeded</code>, <code>against_rules</code>, <code>holder_frozen</code>, <code>unknown_data</code>,
         * <code>document_exists</code>, <code>state_quota</code>, <code>condition_balance</code>, <code>condition_data</code>,
         * <code>condition_height</code>, <code>last_admin</code>, <code>reverted</code>, <code>halted</code>,
         * <code>engine_fault</code>, <code>address_taken</code>, <code>unknown_collection</code>, <code>bad_terms</code>,
         * <code>stale_version</code>, <code>signatures_expired</code>, <code>bad_signature</code>,
         * <code>too_few_signatures</code>, <code>record_exists</code>, <code>unknown_record</code>,
         * <code>record_not_current</code>, <code>condition_time</code>.
         */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The index of the instruction that failed, counted from 0, or <code>null</code> if the transaction succeeded. */
        public Optional<Long> instruction() {
            return find("instruction", Long.class);
        }

        /**
         * The events that the transaction emitted. A failed transaction has none, except for the <code>contract_failed</code>
         * event of a contract call.
         */
        public List<Api.Event> events() {
            return list("events", Api.Event.class);
        }

        /**
         * The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use the
         * field for <code>movements</code>, which is always complete.
         */
        public List<Api.Movement> movements() {
            return list("movements", Api.Movement.class);
        }
    }

    /** The result of executing a block. */
    public static class ResultView extends JsonObject {
        ResultView(Map<String, Object> members) {
            super(members);
        }

        /** The hash of the execution result. The commit certificate and the next block's header both commit to it. */
        public String hash() {
            return get("hash", String.class);
        }

        /** The Merkle root of the state after the block. */
        public String stateRoot() {
            return get("state_root", String.class);
        }

        /** The Merkle root of the block's receipts. */
        public String receiptsRoot() {
            return get("receipts_root", String.class);
        }

        /** The hash of the validator set that signs the next block. */
        public String nextSetHash() {
            return get("next_set_hash", String.class);
        }
    }

    /** The response to a request for a committed block, transaction or receipt. */
    public static class ResultsViewAnswer extends JsonObject {
        ResultsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The height of the block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the block. */
        public String hash() {
            return get("hash", String.class);
        }

        /** One receipt for each transaction in the block, in execution order. */
        public List<Api.ResultOf> receipts() {
            return list("receipts", Api.ResultOf.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The response to a state query. */
    public static class RulesViewAnswer extends JsonObject {
        RulesViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The protocol version that the next block uses. */
        public long version() {
            return get("version", Long.class);
        }

        /**
         * The timestamp of the block in which the last governance proposal took effect, in Unix milliseconds, or 0 if there has
         * been none. Approvals from before this time are no longer valid.
         */
        public long decidedMs() {
            return get("decided_ms", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A validator together with its index in the validator set. */
    public static class Seat extends JsonObject {
        Seat(Map<String, Object> members) {
            super(members);
        }

        /** The validator's index in the set. It is valid for one epoch only. */
        public long index() {
            return get("index", Long.class);
        }

        /** The validator's display name. */
        public String name() {
            return get("name", String.class);
        }

        /** The organisation that runs the validator. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
        public String identity() {
            return get("identity", String.class);
        }

        /** The public consensus key, which signs proposals and votes. */
        public String consensus() {
            return get("consensus", String.class);
        }

        /** The public network key, which authenticates peer connections. */
        public String network() {
            return get("network", String.class);
        }

        /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
        public boolean recovering() {
            return get("recovering", Boolean.class);
        }
    }

    /** A validator was added, removed or replaced, or its keys were rotated, with effect from the next block. */
    public static class SeatChangedEvent extends Event {
        SeatChangedEvent(Map<String, Object> members) {
            super(members);
        }

        /** The identity key of the validator that was removed or replaced, if any. */
        public Optional<String> left() {
            return find("left", String.class);
        }

        /** The identity key of the validator that was added, if any. It equals <code>left</code> in a key rotation. */
        public Optional<String> joined() {
            return find("joined", String.class);
        }
    }

    /** The key age and proactive recovery status of one validator. */
    public static class SeatRecovery extends JsonObject {
        SeatRecovery(Map<String, Object> members) {
            super(members);
        }

        /** The validator's index in the current validator set. */
        public long validator() {
            return get("validator", Long.class);
        }

        /** The name of the validator. */
        public String name() {
            return get("name", String.class);
        }

        /** The validator's public identity key. */
        public String identity() {
            return get("identity", String.class);
        }

        /** The validator's public network key. */
        public String network() {
            return get("network", String.class);
        }

        /**
         * The address at which the validator accepts peer connections, or <code>null</code> if the address in the genesis document
         * applies.
         */
        public Optional<String> address() {
            return find("address", String.class);
        }

        /** Whether the validator is reachable and votes. */
        public boolean present() {
            return get("present", Boolean.class);
        }

        /** The time at which the validator's current keys took effect, in Unix milliseconds. */
        public long keysMadeMs() {
            return get("keys_made_ms", Long.class);
        }

        /**
         * The validator's latest report on its proactive recovery, or <code>null</code> if it has no supervisor or has not
         * reported.
         */
        public Optional<Api.Supervised> supervised() {
            return find("supervised", Api.Supervised.class);
        }
    }

    /** The response to a state query. */
    public static class SeatViewAnswer extends JsonObject {
        SeatViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The validator's index in the set. It is valid for one epoch only. */
        public long index() {
            return get("index", Long.class);
        }

        /** The validator's display name. */
        public String name() {
            return get("name", String.class);
        }

        /** The organisation that runs the validator. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
        public String identity() {
            return get("identity", String.class);
        }

        /** The public consensus key, which signs proposals and votes. */
        public String consensus() {
            return get("consensus", String.class);
        }

        /** The public network key, which authenticates peer connections. */
        public String network() {
            return get("network", String.class);
        }

        /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
        public boolean recovering() {
            return get("recovering", Boolean.class);
        }

        /**
         * The address at which the validator accepts peer connections, or <code>null</code> if the address in the genesis document
         * applies.
         */
        public Optional<String> address() {
            return find("address", String.class);
        }

        /**
         * The timestamp of the block in which the validator joined the set, in Unix milliseconds, or 0 if it is a genesis
         * validator.
         */
        public long takenMs() {
            return get("taken_ms", Long.class);
        }

        /**
         * The timestamp of the block in which the validator's current keys took effect, in Unix milliseconds, or 0 if it has had
         * them since genesis.
         */
        public long changedMs() {
            return get("changed_ms", Long.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The result of a read-only query, as returned by <code>service_query</code>. */
    public static class ServiceQueryView extends JsonObject {
        ServiceQueryView(Map<String, Object> members) {
            super(members);
        }

        /** The service's reply in hexadecimal. It is empty if the query has failed. */
        public String reply() {
            return get("reply", String.class);
        }

        /** The reason why the query has failed, or <code>null</code> if it has succeeded. */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of that block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The validator's signature, or <code>null</code> if the request had no challenge. Its challenge is a hash of the request
         * and the result.
         */
        public Optional<Api.SignedAttestation> attestation() {
            return find("attestation", Api.SignedAttestation.class);
        }
    }

    /**
     * Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From
     * protocol version 2, an organisation admin cannot replace an issuer's keys.
     */
    public static class SetAccountKeysStep extends Step {
        SetAccountKeysStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose keys are replaced. */
        public Address account() {
            return get("account", Address.class);
        }

        /**
         * The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in the
         * account's address.
         */
        public List<Api.AccountKey> keys() {
            return list("keys", Api.AccountKey.class);
        }

        /** The total weight that the signatures of a transaction must reach. */
        public long threshold() {
            return get("threshold", Long.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already sent a
     * transaction, it must sign too. This instruction requires protocol version 2.
     */
    public static class SetAccountOrganisationStep extends Step {
        SetAccountOrganisationStep(Map<String, Object> members) {
            super(members);
        }

        /** The account to assign. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The organisation to which the account will belong permanently. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or revoke
     * <code>issuer</code> or <code>deployer</code>.
     */
    public static class SetAccountRolesStep extends Step {
        SetAccountRolesStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose roles are replaced. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The complete set of new roles. */
        public List<String> roles() {
            return list("roles", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can also
     * close itself. Closing is permanent and requires that the account holds no assets.
     */
    public static class SetAccountStatusStep extends Step {
        SetAccountStatusStep(Map<String, Object> members) {
            super(members);
        }

        /** The account to change. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The account's new status. Known values: <code>active</code>, <code>frozen</code>, <code>closed</code>. */
        public String status() {
            return get("status", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Creates a collection of private records, or replaces its terms. Any actor can send the signed terms. */
    public static class SetCollectionStep extends Step {
        SetCollectionStep(Map<String, Object> members) {
            super(members);
        }

        /** The collection's id, which is the hash of its version 1 terms. */
        public String collection() {
            return get("collection", String.class);
        }

        /** The next version of the terms. */
        public Api.CollectionTerms terms() {
            return get("terms", Api.CollectionTerms.class);
        }

        /** The signatures of all new members and more than half of the previous ones, in ascending order of organisation. */
        public List<Api.TermsSignature> signatures() {
            return list("signatures", Api.TermsSignature.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals from a
     * quorum of the validators and must be alone in its block.
     */
    public static class SetContractsStep extends Step {
        SetContractsStep(Map<String, Object> members) {
            super(members);
        }

        /** The new contract mode and EVM chain id. */
        public Api.ContractSettings settings() {
            return get("settings", Api.ContractSettings.class);
        }

        /** The validators' approvals, in ascending order of validator index. */
        public List<Api.Approval> approvals() {
            return list("approvals", Api.Approval.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot send
     * transactions. The actor must be a chain admin.
     */
    public static class SetOrganisationStatusStep extends Step {
        SetOrganisationStatusStep(Map<String, Object> members) {
            super(members);
        }

        /** The organisation to change. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /**
         * The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed. Known
         * values: <code>active</code>, <code>frozen</code>, <code>closed</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs approvals
     * from a quorum of the validators and must be alone in its block.
     */
    public static class SetParametersStep extends Step {
        SetParametersStep(Map<String, Object> members) {
            super(members);
        }

        /** The complete set of new chain parameters. */
        public Api.Parameters parameters() {
            return get("parameters", Api.Parameters.class);
        }

        /** The protocol version, which must not be lower than the current one. */
        public long rules() {
            return get("rules", Long.class);
        }

        /** The validators' approvals, in ascending order of validator index. */
        public List<Api.Approval> approvals() {
            return list("approvals", Api.Approval.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /**
     * Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can send
     * the signed descriptor.
     */
    public static class SetVaultsStep extends Step {
        SetVaultsStep(Map<String, Object> members) {
            super(members);
        }

        /** The organisation's new vault descriptor. */
        public Api.VaultDescriptor descriptor() {
            return get("descriptor", Api.VaultDescriptor.class);
        }

        /** The signature of the organisation's identity key on the descriptor. */
        public String signature() {
            return get("signature", String.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An attestation with the signature of the validator that made it. */
    public static class SignedAttestation extends JsonObject {
        SignedAttestation(Map<String, Object> members) {
            super(members);
        }

        /** The signed statement. */
        public Api.Attestation attestation() {
            return get("attestation", Api.Attestation.class);
        }

        /** The signer's index in the validator set of the attestation's epoch. */
        public long validator() {
            return get("validator", Long.class);
        }

        /** The signature on the attestation, made with the validator's consensus key. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** A member organisation of a private data collection whose vaults (record stores) did not respond, or refused a request. */
    public static class SilentMember extends JsonObject {
        SilentMember(Map<String, Object> members) {
            super(members);
        }

        /** The member's id. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The member's display name, which a chain admin has chosen. */
        public String name() {
            return get("name", String.class);
        }

        /** A description of the failure. */
        public String reason() {
            return get("reason", String.class);
        }
    }

    /** The payments that new ones would probably repeat, as returned by <code>similar_payments</code>. */
    public static class SimilarPaymentsView extends JsonObject {
        SimilarPaymentsView(Map<String, Object> members) {
            super(members);
        }

        /** The references that are unused in their own spelling, but used or pending in another. */
        public List<Api.Spelling> spellings() {
            return list("spellings", Api.Spelling.class);
        }

        /** The id of a transaction with the given fingerprint in this node's mempool, or <code>null</code>. */
        public Optional<String> pending() {
            return find("pending", String.class);
        }

        /** The height of the latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** Always <code>node</code>, because the response has no proof. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** The outcome of a simulated transaction, as returned by <code>simulate_tx</code>. */
    public static class SimulatedView extends JsonObject {
        SimulatedView(Map<String, Object> members) {
            super(members);
        }

        /** The id of the simulated transaction. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the state on which the simulation ran. */
        public long height() {
            return get("height", Long.class);
        }

        /** The receipt that the transaction would produce. Its events have the gas used and the revert data of contract calls. */
        public Api.ReceiptView receipt() {
            return get("receipt", Api.ReceiptView.class);
        }

        /** The number of work units that the transaction would be charged. A contract call counts with its whole gas limit. */
        public long work() {
            return get("work", Long.class);
        }
    }

    /** A storage slot with its value. */
    public static class SlotView extends JsonObject {
        SlotView(Map<String, Object> members) {
            super(members);
        }

        /** The slot's number. */
        public String slot() {
            return get("slot", String.class);
        }

        /** The slot's value, which is zero if the slot is empty. */
        public String value() {
            return get("value", String.class);
        }
    }

    /** A reference that an account has used in another letter case or Unicode form. */
    public static class Spelling extends JsonObject {
        Spelling(Map<String, Object> members) {
            super(members);
        }

        /** The reference in the request. */
        public String reference() {
            return get("reference", String.class);
        }

        /** The spelling in which the account has used it. */
        public String used() {
            return get("used", String.class);
        }
    }

    /** One page of a statement. */
    public static class StatementAnswer extends JsonObject {
        StatementAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The account's address. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The asset's id. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The asset's symbol. Different issuers can use the same symbol. */
        public String symbol() {
            return get("symbol", String.class);
        }

        /** The number of decimals with which amounts are displayed. */
        public long decimals() {
            return get("decimals", Long.class);
        }

        /** The account that issues the asset, or <code>null</code> for the native asset. */
        public Optional<Address> issuer() {
            return find("issuer", Address.class);
        }

        /** The first millisecond of the period, or <code>null</code> if it starts at genesis. */
        public Optional<Long> fromMs() {
            return find("from_ms", Long.class);
        }

        /** The first millisecond after the period, or <code>null</code> if it ends with the latest block. */
        public Optional<Long> toMs() {
            return find("to_ms", Long.class);
        }

        /**
         * Whether the chain has a block after the period. If not, the statement is provisional, because it covers only the time up
         * to the closing block.
         */
        public boolean periodEnded() {
            return get("period_ended", Boolean.class);
        }

        /** The balance after the last block before the period. */
        public Api.BalanceAt opening() {
            return get("opening", Api.BalanceAt.class);
        }

        /** The balance after the last block before the end of the period. */
        public Api.BalanceAt closing() {
            return get("closing", Api.BalanceAt.class);
        }

        /**
         * The account's address with a checksum, as <code>quorate1…</code> or <code>0x…</code>. It is absent if the response has a
         * proof.
         */
        public Optional<String> accountAddress() {
            return find("account_address", String.class);
        }

        /** The movements, oldest first. A transfer from the account to itself appears as a debit and a credit. */
        public List<Api.Line> movements() {
            return list("movements", Api.Line.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the period may have later movements.
         * Known values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The cursor of the next page. It is absent on the last page. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The proof of the latest block in <code>evidence</code>. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }

        /** The proofs of the balances and movements. They are present only if the request set <code>prove</code>. */
        public Optional<Api.Evidence> evidence() {
            return find("evidence", Api.Evidence.class);
        }
    }

    /** A node's identity, latest block and consensus status, as returned by <code>status</code>. */
    public static class Status extends JsonObject {
        Status(Map<String, Object> members) {
            super(members);
        }

        /** The chain id, which is the hash of the genesis document. */
        public String chainId() {
            return get("chain_id", String.class);
        }

        /** The name of the node. */
        public String name() {
            return get("name", String.class);
        }

        /** The version of the node's software. */
        public String version() {
            return get("version", String.class);
        }

        /** The source code revision from which the node's software was built. */
        public String build() {
            return get("build", String.class);
        }

        /** The height of the node's latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The hash of the latest committed block. At height 0, it is the chain id. */
        public String blockHash() {
            return get("block_hash", String.class);
        }

        /** The hash of the latest committed block's execution result. */
        public String resultHash() {
            return get("result_hash", String.class);
        }

        /** The Merkle root of the state after the latest committed block. */
        public String stateRoot() {
            return get("state_root", String.class);
        }

        /** The timestamp of the latest committed block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The epoch of the next block. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The node's current consensus view. */
        public long view() {
            return get("view", Long.class);
        }

        /** The index of the primary, which is the validator that proposes blocks in the current view. */
        public long primary() {
            return get("primary", Long.class);
        }

        /** The node's own index in the validator set, or <code>null</code> if it is an observer. */
        public Optional<Long> validator() {
            return find("validator", Long.class);
        }

        /** Whether the node votes in consensus. */
        public boolean voting() {
            return get("voting", Boolean.class);
        }

        /** Whether the node knows of committed blocks that it does not have yet. */
        public boolean catchingUp() {
            return get("catching_up", Boolean.class);
        }

        /** The reason why the node has stopped participating in consensus, or <code>null</code> if it has not. */
        public Optional<String> halted() {
            return find("halted", String.class);
        }

        /**
         * The reason why the node's vote log is incomplete, or <code>null</code> if it is complete. A validator with an incomplete
         * vote log must not use its consensus key again.
         */
        public Optional<String> recordLost() {
            return find("record_lost", String.class);
        }

        /** The number of connected peers. */
        public long peers() {
            return get("peers", Long.class);
        }

        /** The number of transactions in the node's mempool. */
        public long mempoolTransactions() {
            return get("mempool_transactions", Long.class);
        }
    }

    /** A step of a transaction, which is an instruction and the account for which it acts. */
    public static class Step extends JsonObject {
        Step(Map<String, Object> members) {
            super(members);
        }

        /** Returns the name of the variant. A variant that a newer node has added has no subclass. */
        public String type() {
            return string("type");
        }

        @Override
        JsonObject variant() {
            return switch (type()) {
                case "register_organisation" -> new RegisterOrganisationStep(toMap());
                case "set_organisation_status" -> new SetOrganisationStatusStep(toMap());
                case "register_account" -> new RegisterAccountStep(toMap());
                case "set_account_keys" -> new SetAccountKeysStep(toMap());
                case "set_account_roles" -> new SetAccountRolesStep(toMap());
                case "set_account_status" -> new SetAccountStatusStep(toMap());
                case "set_account_organisation" -> new SetAccountOrganisationStep(toMap());
                case "transfer" -> new TransferStep(toMap());
                case "create_asset" -> new CreateAssetStep(toMap());
                case "mint" -> new MintStep(toMap());
                case "burn" -> new BurnStep(toMap());
                case "freeze_holder" -> new FreezeHolderStep(toMap());
                case "put_data" -> new PutDataStep(toMap());
                case "delete_data" -> new DeleteDataStep(toMap());
                case "transfer_data" -> new TransferDataStep(toMap());
                case "anchor_document" -> new AnchorDocumentStep(toMap());
                case "require_balance" -> new RequireBalanceStep(toMap());
                case "require_data" -> new RequireDataStep(toMap());
                case "require_height_below" -> new RequireHeightBelowStep(toMap());
                case "require_private" -> new RequirePrivateStep(toMap());
                case "require_time_before" -> new RequireTimeBeforeStep(toMap());
                case "require_time_from" -> new RequireTimeFromStep(toMap());
                case "change_seat" -> new ChangeSeatStep(toMap());
                case "set_parameters" -> new SetParametersStep(toMap());
                case "name_admin" -> new NameAdminStep(toMap());
                case "set_contracts" -> new SetContractsStep(toMap());
                case "ethereum" -> new EthereumStep(toMap());
                case "call_contract" -> new CallContractStep(toMap());
                case "link_address" -> new LinkAddressStep(toMap());
                case "set_vaults" -> new SetVaultsStep(toMap());
                case "set_collection" -> new SetCollectionStep(toMap());
                case "put_private" -> new PutPrivateStep(toMap());
                case "erase_private" -> new ErasePrivateStep(toMap());
                default -> this;
            };
        }
    }

    /** The frames of one <code>ethereum</code> or <code>call_contract</code> instruction. */
    public static class StepTrace extends JsonObject {
        StepTrace(Map<String, Object> members) {
            super(members);
        }

        /** The instruction's position in the transaction, starting at 0. */
        public long step() {
            return get("step", Long.class);
        }

        /** The frames in the order of their start. A frame's caller is the nearest earlier frame with a lower depth. */
        public List<Api.Frame> frames() {
            return list("frames", Api.Frame.class);
        }
    }

    /** The schedule and status of a validator's supervisor (<code>quorate supervise</code>), which performs proactive recovery. */
    public static class Supervised extends JsonObject {
        Supervised(Map<String, Object> members) {
            super(members);
        }

        /** The interval between proactive recoveries, in milliseconds. */
        public long everyMs() {
            return get("every_ms", Long.class);
        }

        /** The time at which the next recovery is due, in Unix milliseconds. */
        public long dueMs() {
            return get("due_ms", Long.class);
        }

        /** The current stage of the recovery in progress, or <code>null</code> if none is in progress. */
        public Optional<String> stage() {
            return find("stage", String.class);
        }

        /** The reason why the supervisor's setup gives no protection against an intruder, or <code>null</code> if it does protect. */
        public Optional<String> unprotected() {
            return find("unprotected", String.class);
        }

        /** The last completed recovery, or <code>null</code> if there has been none. */
        public Optional<Api.Recovered> last() {
            return find("last", Api.Recovered.class);
        }
    }

    /** A node's stored blocks, state snapshots and sync progress, as returned by <code>sync</code>. */
    public static class SyncView extends JsonObject {
        SyncView(Map<String, Object> members) {
            super(members);
        }

        /** The height of the oldest stored block. It is 1 on an archive node. */
        public long firstBlock() {
            return get("first_block", Long.class);
        }

        /** The height of the node's latest committed block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The highest committed height known to the node, including its peers' heights. */
        public long highest() {
            return get("highest", Long.class);
        }

        /** The number of blocks per second that the node has committed over the last five seconds. */
        public long blocksPerS() {
            return get("blocks_per_s", Long.class);
        }

        /**
         * The estimated number of seconds until block sync finishes, or <code>null</code> if the node is not catching up or has no
         * estimate.
         */
        public Optional<Long> secondsLeft() {
            return find("seconds_left", Long.class);
        }

        /** The stored state snapshots, oldest first. */
        public List<Api.BaseView> bases() {
            return list("bases", Api.BaseView.class);
        }

        /** The progress of the state snapshot that is being created, downloaded or verified, or <code>null</code> if there is none. */
        public Optional<Api.WorkView> work() {
            return find("work", Api.WorkView.class);
        }

        /**
         * The reason why a state snapshot that is due can be neither created nor downloaded, or <code>null</code> if nothing is
         * blocked.
         */
        public Optional<String> waits() {
            return find("waits", String.class);
        }

        /**
         * A report on the blocks below <code>first_block</code> that the node lacks although its retention settings cover them, or
         * <code>null</code> if it lacks none. It gives the progress of fetching them, or the reason why that is impossible.
         */
        public Optional<String> missingBlocks() {
            return find("missing_blocks", String.class);
        }

        /** The peers that failed during the last snapshot download since the node started, as a map from network key to cause. */
        public JsonObject blamed() {
            return get("blamed", JsonObject.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** An organisation's signature on the terms of a collection, made with its identity key. */
    public static class TermsSignature extends JsonObject {
        TermsSignature(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>organisation</code>: The organisation that signed. <code>signature</code>: The signature
         * on the collection's id and the terms.
         */
        public TermsSignature(String organisation, String signature) {
            super(Json.of("organisation", Objects.requireNonNull(organisation), "signature", Objects.requireNonNull(signature)).toMap());
        }

        /** The organisation that signed. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The signature on the collection's id and the terms. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** The internal calls of a transaction, as returned by <code>trace_tx</code>. */
    public static class TraceView extends JsonObject {
        TraceView(Map<String, Object> members) {
            super(members);
        }

        /** The transaction's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the transaction's block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's position in its block, starting at 0. */
        public long index() {
            return get("index", Long.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }

        /**
         * The cause of the transaction's failure, or <code>null</code> if it succeeded. A failure undoes all steps, including
         * those whose frames succeeded.
         */
        public Optional<String> error() {
            return find("error", String.class);
        }

        /** The instructions that ran in the EVM, in order. */
        public List<Api.StepTrace> steps() {
            return list("steps", Api.StepTrace.class);
        }
    }

    /** A committed transaction with its position and receipt, as returned by <code>tx</code> and <code>sent_tx</code>. */
    public static class TransactionAnswer extends JsonObject {
        TransactionAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The id under which the transaction was committed. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the block that contains the transaction. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's index in its block, counted from 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The receipt of the transaction. Check its <code>status</code>, because a committed transaction may have failed. */
        public Api.ReceiptView receipt() {
            return get("receipt", Api.ReceiptView.class);
        }

        /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The decoded transaction. */
        public Api.TransactionView transaction() {
            return get("transaction", Api.TransactionView.class);
        }
    }

    /** The response to a request for a committed block, transaction or receipt. */
    public static class TransactionAnswerAnswer extends JsonObject {
        TransactionAnswerAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The id under which the transaction was committed. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the block that contains the transaction. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's index in its block, counted from 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The receipt of the transaction. Check its <code>status</code>, because a committed transaction may have failed. */
        public Api.ReceiptView receipt() {
            return get("receipt", Api.ReceiptView.class);
        }

        /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The decoded transaction. */
        public Api.TransactionView transaction() {
            return get("transaction", Api.TransactionView.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A transaction that matches the query was committed. */
    public static class TransactionNotice extends Notice {
        TransactionNotice(Map<String, Object> members) {
            super(members);
        }

        /** The transaction's position in the chain. Pass it as <code>since</code> to resume after this notification. */
        public String cursor() {
            return get("cursor", String.class);
        }

        /** The id under which the transaction was committed. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the block that contains the transaction. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's index in its block, counted from 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The receipt of the transaction. Check its <code>status</code>, because a committed transaction may have failed. */
        public Api.ReceiptView receipt() {
            return get("receipt", Api.ReceiptView.class);
        }

        /** The timestamp of the block that contains the transaction, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The decoded transaction. */
        public Api.TransactionView transaction() {
            return get("transaction", Api.TransactionView.class);
        }

        /** Every amount that the transaction moved with its payer, payee, memo and reference, as statements list them. */
        public List<Api.Movement> movements() {
            return list("movements", Api.Movement.class);
        }

        /** The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none. */
        public List<Api.Action> actions() {
            return list("actions", Api.Action.class);
        }
    }

    /** A Merkle proof that a block contains a transaction and its receipt. */
    public static class TransactionProof extends JsonObject {
        TransactionProof(Map<String, Object> members) {
            super(members);
        }

        /** The transaction, canonically encoded. */
        public String transaction() {
            return get("transaction", String.class);
        }

        /** The transaction's receipt, canonically encoded. */
        public String receipt() {
            return get("receipt", String.class);
        }

        /** The Merkle path from the transaction's id to <code>transactions_root</code> in the block header. */
        public Api.MerkleProof transactionPath() {
            return get("transaction_path", Api.MerkleProof.class);
        }

        /** The Merkle path from the receipt's hash to <code>receipts_root</code> in the execution result. */
        public Api.MerkleProof receiptPath() {
            return get("receipt_path", Api.MerkleProof.class);
        }
    }

    /** A committed transaction in a list. */
    public static class TransactionRow extends JsonObject {
        TransactionRow(Map<String, Object> members) {
            super(members);
        }

        /** The transaction's id. */
        public String id() {
            return get("id", String.class);
        }

        /** The height of the transaction's block. */
        public long height() {
            return get("height", Long.class);
        }

        /** The transaction's position in its block, counted from 0. */
        public long index() {
            return get("index", Long.class);
        }

        /** The time of the transaction's block, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /** The account that sent the transaction. */
        public Address sender() {
            return get("sender", Address.class);
        }

        /** Whether the transaction succeeded. A failed one has no movements and no documents. */
        public boolean success() {
            return get("success", Boolean.class);
        }

        /** The type of each instruction, such as <code>transfer</code>. */
        public List<String> instructions() {
            return list("instructions", String.class);
        }

        /** The amounts that the transaction transferred, minted, burned or moved in contract calls, in order. */
        public List<Api.Movement> movements() {
            return list("movements", Api.Movement.class);
        }

        /** The digests of the documents that the transaction anchored. */
        public List<String> documents() {
            return list("documents", String.class);
        }

        /** The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none. */
        public List<Api.Action> actions() {
            return list("actions", Api.Action.class);
        }
    }

    /** One page of a list. */
    public static class TransactionRowPage extends JsonObject {
        TransactionRowPage(Map<String, Object> members) {
            super(members);
        }

        /** The items. A page can be short or empty although more follow. */
        public List<Api.TransactionRow> items() {
            return list("items", Api.TransactionRow.class);
        }

        /** The cursor of the next page, or <code>null</code> if this is the last one. */
        public Optional<String> next() {
            return find("next", String.class);
        }

        /** The height of the latest block that the page takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /**
         * The first block that the node can search. It is present only if earlier blocks are missing from the results, because
         * they are pruned or not indexed.
         */
        public Optional<Long> firstBlock() {
            return find("first_block", Long.class);
        }

        /**
         * The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date. Known
         * values: <code>ok</code>, <code>degraded</code>, <code>no_quorum</code>, <code>catching_up</code>,
         * <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** Always <code>node</code>, because nothing proves that the list is correct and complete. Known values: <code>node</code>. */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A decoded transaction. */
    public static class TransactionView extends JsonObject {
        TransactionView(Map<String, Object> members) {
            super(members);
        }

        /** The transaction's id, which is the hash of its encoded bytes. */
        public String id() {
            return get("id", String.class);
        }

        /** The account that sent the transaction. */
        public Address account() {
            return get("account", Address.class);
        }

        /** The transaction's sequence number among those of the sending account. */
        public long nonce() {
            return get("nonce", Long.class);
        }

        /** The last height at which the transaction can be committed, or 0 if it does not expire. */
        public BigInteger validUntil() {
            return get("valid_until", BigInteger.class);
        }

        /** The account whose quota pays for the transaction instead of the sender's, if any. */
        public Optional<Address> sponsor() {
            return find("sponsor", Address.class);
        }

        /** The transaction's instructions, in execution order. */
        public List<Api.Step> instructions() {
            return list("instructions", Api.Step.class);
        }

        /** The names of the keys that signed the transaction. The name of an Ed25519 key is the public key. */
        public List<String> signers() {
            return list("signers", String.class);
        }

        /** The kind of each key in <code>signers</code>. It is omitted if all are Ed25519 keys. */
        public List<String> signerKinds() {
            return list("signer_kinds", String.class);
        }

        /** The hash under which Ethereum tools know the transaction. It is omitted for a native transaction. */
        public Optional<String> ethereumHash() {
            return find("ethereum_hash", String.class);
        }
    }

    /** Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner. */
    public static class TransferDataStep extends Step {
        TransferDataStep(Map<String, Object> members) {
            super(members);
        }

        /** The account whose namespace contains the entry. */
        public Address namespace() {
            return get("namespace", Address.class);
        }

        /** The entry's key within the namespace. */
        public String key() {
            return get("key", String.class);
        }

        /** The entry's new owner. */
        public Address to() {
            return get("to", Address.class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** Transfers an amount of an asset from the actor to another account. */
    public static class TransferStep extends Step {
        TransferStep(Map<String, Object> members) {
            super(members);
        }

        /** The recipient. On an open chain, the transfer creates this account if it does not exist. */
        public Address to() {
            return get("to", Address.class);
        }

        /** The asset to transfer. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount in the asset's smallest unit. It must not be zero. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }

        /** Arbitrary data for the recipient, of at most 256 bytes. */
        public byte[] memo() {
            return get("memo", byte[].class);
        }

        /**
         * The account for which the step acts, and which must sign the transaction. If it is absent, the step acts for the
         * transaction's sender.
         */
        public Optional<Address> actor() {
            return find("actor", Address.class);
        }
    }

    /** An amount of an asset was transferred. */
    public static class TransferredEvent extends Event {
        TransferredEvent(Map<String, Object> members) {
            super(members);
        }

        /** The account that sent the amount. */
        public Address from() {
            return get("from", Address.class);
        }

        /** The account that received the amount. */
        public Address to() {
            return get("to", Address.class);
        }

        /** The asset that was transferred. */
        public String asset() {
            return get("asset", String.class);
        }

        /** The amount in the asset's smallest unit. */
        public BigInteger amount() {
            return get("amount", BigInteger.class);
        }
    }

    /**
     * The status of a transaction, as returned by <code>tx_status</code>, <code>signed_tx_status</code> and
     * <code>payment_status</code>.
     */
    public static class TxStatusView extends JsonObject {
        TxStatusView(Map<String, Object> members) {
            super(members);
        }

        /**
         * Whether the transaction is committed, is pending, can never be committed, or is unknown. Known values:
         * <code>committed</code>, <code>pending</code>, <code>never</code>, <code>unknown</code>.
         */
        public String status() {
            return get("status", String.class);
        }

        /**
         * The cause of the status. Known values: <code>success</code>, <code>failed</code>, <code>queued</code>,
         * <code>missing_nonce</code>, <code>quota</code>, <code>blocked</code>, <code>no_progress</code>, <code>expired</code>,
         * <code>nonce_used</code>, <code>not_seen</code>, <code>no_history</code>, <code>same_content</code>,
         * <code>replaced</code>, <code>other</code>.
         */
        public String reason() {
            return get("reason", String.class);
        }

        /** An explanation with the next step, for people. Do not match on it, because it may change. */
        public String message() {
            return get("message", String.class);
        }

        /** The height of the latest block that the response takes into account. */
        public long height() {
            return get("height", Long.class);
        }

        /** The decoded transaction, if the node has it. */
        public Optional<Api.TransactionView> transaction() {
            return find("transaction", Api.TransactionView.class);
        }

        /**
         * The position and receipt of a committed transaction. For <code>payment_status</code>, it is <code>null</code> if the
         * block is pruned.
         */
        public Optional<Api.CommittedView> committed() {
            return find("committed", Api.CommittedView.class);
        }

        /** The missing or blocked nonce that must be used before this transaction can be committed. */
        public Optional<Long> stuckNonce() {
            return find("stuck_nonce", Long.class);
        }

        /** The id of the transaction that used the nonce instead. */
        public Optional<String> replacedBy() {
            return find("replaced_by", String.class);
        }

        /** The time by the sender's clock at which it made the replacement, if the reason is <code>replaced</code>. */
        public Optional<Long> replacedAtMs() {
            return find("replaced_at_ms", Long.class);
        }

        /**
         * The binary encoding of the transaction in hexadecimal, if <code>proof</code> is about another transaction or the
         * account.
         */
        public Optional<String> tx() {
            return find("tx", String.class);
        }

        /**
         * The proof of the transaction that used the nonce or, after an expiry, of the sender's account. It is present only if the
         * request set <code>prove</code>.
         */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** A page of a node's mempool, as returned by <code>unconfirmed_txs</code>. */
    public static class UnconfirmedView extends JsonObject {
        UnconfirmedView(Map<String, Object> members) {
            super(members);
        }

        /** The total number of transactions in the mempool. */
        public long total() {
            return get("total", Long.class);
        }

        /** The transactions on this page, oldest first. */
        public List<Api.TransactionView> transactions() {
            return list("transactions", Api.TransactionView.class);
        }

        /**
         * Always <code>node</code>, because this response has no proof and you must trust the node. Known values:
         * <code>node</code>.
         */
        public String trust() {
            return get("trust", String.class);
        }
    }

    /** A committed private record whose fields a vault (record store) cannot read. */
    public static class UnexaminedRecord extends JsonObject {
        UnexaminedRecord(Map<String, Object> members) {
            super(members);
        }

        /** The record's position in its collection. */
        public long number() {
            return get("number", Long.class);
        }

        /** The record's commitment. */
        public String commitment() {
            return get("commitment", String.class);
        }

        /**
         * The reason why the vault cannot read the fields. Known values: <code>unknown</code>, <code>pending</code>,
         * <code>available</code>, <code>not_fetched</code>, <code>not_readable</code>, <code>erased</code>, <code>expired</code>.
         */
        public String state() {
            return get("state", String.class);
        }
    }

    /** A member of a validator set, with its public keys. */
    public static class Validator extends JsonObject {
        Validator(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>name</code>: The validator's display name. <code>organisation</code>: The organisation
         * that runs the validator. <code>identity</code>: The public identity key, which permanently identifies the validator and
         * signs its descriptors and approvals. <code>consensus</code>: The public consensus key, which signs proposals and votes.
         * <code>network</code>: The public network key, which authenticates peer connections. <code>recovering</code>: A reserved
         * flag that is always false. A validator with this flag would come last in the order of primaries.
         */
        public Validator(String name, String organisation, String identity, String consensus, String network, boolean recovering) {
            super(Json.of("name", Objects.requireNonNull(name), "organisation", Objects.requireNonNull(organisation), "identity", Objects.requireNonNull(identity), "consensus", Objects.requireNonNull(consensus), "network", Objects.requireNonNull(network), "recovering", recovering).toMap());
        }

        /** The validator's display name. */
        public String name() {
            return get("name", String.class);
        }

        /** The organisation that runs the validator. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The public identity key, which permanently identifies the validator and signs its descriptors and approvals. */
        public String identity() {
            return get("identity", String.class);
        }

        /** The public consensus key, which signs proposals and votes. */
        public String consensus() {
            return get("consensus", String.class);
        }

        /** The public network key, which authenticates peer connections. */
        public String network() {
            return get("network", String.class);
        }

        /** A reserved flag that is always false. A validator with this flag would come last in the order of primaries. */
        public boolean recovering() {
            return get("recovering", Boolean.class);
        }
    }

    /** One validator's signature in a certificate. */
    public static class ValidatorSignature extends JsonObject {
        ValidatorSignature(Map<String, Object> members) {
            super(members);
        }

        /** The signer's index in the validator set of the certificate's epoch. */
        public long validator() {
            return get("validator", Long.class);
        }

        /** The signature on the vote, made with the validator's consensus key. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** The response to a state query. */
    public static class ValidatorsViewAnswer extends JsonObject {
        ValidatorsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The epoch of the validator set. */
        public long epoch() {
            return get("epoch", Long.class);
        }

        /** The hash of the validator set, to which the previous block's execution result commits. */
        public String setHash() {
            return get("set_hash", String.class);
        }

        /** The number of signatures that a commit certificate needs. */
        public long quorum() {
            return get("quorum", Long.class);
        }

        /** The number of Byzantine validators that the set tolerates (f). */
        public long faultyMax() {
            return get("faulty_max", Long.class);
        }

        /** The total number of validators in the set. */
        public long total() {
            return get("total", Long.class);
        }

        /** The validators on this page, ordered by index. */
        public List<Api.Seat> validators() {
            return list("validators", Api.Seat.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The key and the network address of one vault. */
    public static class VaultAddress extends JsonObject {
        VaultAddress(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>key</code>: The vault's public Ed25519 key. <code>address</code>: The address at which
         * the vault accepts other vaults, as <code>host:port</code>.
         */
        public VaultAddress(String key, String address) {
            super(Json.of("key", Objects.requireNonNull(key), "address", Objects.requireNonNull(address)).toMap());
        }

        /** The vault's public Ed25519 key. */
        public String key() {
            return get("key", String.class);
        }

        /** The address at which the vault accepts other vaults, as <code>host:port</code>. */
        public String address() {
            return get("address", String.class);
        }
    }

    /** The complete list of an organisation's vaults. A key that is left out is revoked. */
    public static class VaultDescriptor extends JsonObject {
        VaultDescriptor(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>organisation</code>: The organisation, whose identity key signs the descriptor.
         * <code>serial</code>: A number that must be higher than that of the organisation's previous descriptor.
         * <code>vaults</code>: Up to four vaults, in strictly ascending order of key.
         */
        public VaultDescriptor(String organisation, long serial, List<Api.VaultAddress> vaults) {
            super(Json.of("organisation", Objects.requireNonNull(organisation), "serial", serial, "vaults", Objects.requireNonNull(vaults)).toMap());
        }

        /** The organisation, whose identity key signs the descriptor. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** A number that must be higher than that of the organisation's previous descriptor. */
        public BigInteger serial() {
            return get("serial", BigInteger.class);
        }

        /** Up to four vaults, in strictly ascending order of key. */
        public List<Api.VaultAddress> vaults() {
            return list("vaults", Api.VaultAddress.class);
        }
    }

    /** The status that a vault (an organisation's store of private records) reports for one collection. */
    public static class VaultReport extends JsonObject {
        VaultReport(Map<String, Object> members) {
            super(members);
        }

        /** The height of the last block that the vault has applied. */
        public long height() {
            return get("height", Long.class);
        }

        /** Whether the vault is catching up with the chain, so that the counts may be incomplete. */
        public boolean catchingUp() {
            return get("catching_up", Boolean.class);
        }

        /** The number of readable records that the vault lacks. */
        public long missing() {
            return get("missing", Long.class);
        }

        /** The number of erased or expired records that the vault has yet to delete. */
        public long toDelete() {
            return get("to_delete", Long.class);
        }

        /** Up to 100 records that are not erased yet, and whose erasure the vault has signed. */
        public List<String> erasuresSigned() {
            return list("erasures_signed", String.class);
        }
    }

    /** A signature by one of an organisation's vaults. */
    public static class VaultSignature extends JsonObject {
        VaultSignature(Map<String, Object> members) {
            super(members);
        }

        /**
         * Sets the required fields. <code>organisation</code>: The organisation whose vault signed. <code>keyIndex</code>: The
         * position of the vault's key in the organisation's vault descriptor, starting at 0. <code>signature</code>: The signature
         * on the organisation and the statement.
         */
        public VaultSignature(String organisation, long keyIndex, String signature) {
            super(Json.of("organisation", Objects.requireNonNull(organisation), "key_index", keyIndex, "signature", Objects.requireNonNull(signature)).toMap());
        }

        /** The organisation whose vault signed. */
        public String organisation() {
            return get("organisation", String.class);
        }

        /** The position of the vault's key in the organisation's vault descriptor, starting at 0. */
        public long keyIndex() {
            return get("key_index", Long.class);
        }

        /** The signature on the organisation and the statement. */
        public String signature() {
            return get("signature", String.class);
        }
    }

    /** An organisation published the keys and addresses of its vaults, which store its private records. */
    public static class VaultsSetEvent extends Event {
        VaultsSetEvent(Map<String, Object> members) {
            super(members);
        }

        /** The organisation whose vaults were set. */
        public String organisation() {
            return get("organisation", String.class);
        }
    }

    /** The response to a state query. */
    public static class VaultsViewAnswer extends JsonObject {
        VaultsViewAnswer(Map<String, Object> members) {
            super(members);
        }

        /** The organisation's current vault descriptor, which lists the keys and addresses of its vaults. */
        public Api.VaultDescriptor descriptor() {
            return get("descriptor", Api.VaultDescriptor.class);
        }

        /** The signature of the organisation's identity key on the descriptor. */
        public String signature() {
            return get("signature", String.class);
        }

        /** The height of the block whose resulting state was read. */
        public long height() {
            return get("height", Long.class);
        }

        /** The timestamp of the block whose resulting state was read, in Unix milliseconds. */
        public long timestampMs() {
            return get("timestamp_ms", Long.class);
        }

        /**
         * The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
         * <code>timestamp_ms</code> with your own clock if you do not trust the node.
         */
        public long ageMs() {
            return get("age_ms", Long.class);
        }

        /**
         * The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
         * The field is omitted otherwise, and if the request named a height. Known values: <code>ok</code>, <code>degraded</code>,
         * <code>no_quorum</code>, <code>catching_up</code>, <code>record_lost</code>, <code>halted</code>.
         */
        public Optional<String> stale() {
            return find("stale", String.class);
        }

        /** The proof of the data. It is present only if the request set <code>prove</code>. */
        public Optional<Api.Proof> proof() {
            return find("proof", Api.Proof.class);
        }
    }

    /** The progress of creating, downloading or verifying a state snapshot. */
    public static class WorkView extends JsonObject {
        WorkView(Map<String, Object> members) {
            super(members);
        }

        /**
         * The operation on the snapshot, which is <code>making</code> (creating), <code>fetching</code> (downloading) or
         * <code>checking</code> (verifying).
         */
        public String task() {
            return get("task", String.class);
        }

        /** The height of the snapshot. */
        public long height() {
            return get("height", Long.class);
        }

        /** The number of bytes processed so far. */
        public long doneBytes() {
            return get("done_bytes", Long.class);
        }

        /** The total number of bytes to process. */
        public long totalBytes() {
            return get("total_bytes", Long.class);
        }

        /** The average rate so far, in bytes per second. */
        public long bytesPerS() {
            return get("bytes_per_s", Long.class);
        }

        /** The estimated number of seconds left, or <code>null</code> until the first bytes have been processed. */
        public Optional<Long> secondsLeft() {
            return find("seconds_left", Long.class);
        }
    }

    /** The value of a data entry, with the height at which it was written. */
    public static class Written extends JsonObject {
        Written(Map<String, Object> members) {
            super(members);
        }

        /** The value of the entry. */
        public String value() {
            return get("value", String.class);
        }

        /** The height of the block that last wrote the entry. */
        public long written() {
            return get("written", Long.class);
        }
    }
}
