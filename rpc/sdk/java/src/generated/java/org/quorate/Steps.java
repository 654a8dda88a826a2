// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
package org.quorate;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A builder for the step of each instruction. A step acts for the sender, unless <code>withActor</code> names another
 * account.
 */
public final class Steps {
    private Steps() { }

    /**
     * Creates an organisation. The actor must be a chain admin. <code>organisation</code>: The new organisation's id, which is
     * its public identity key. <code>name</code>: The organisation's display name.
     */
    public static RegisterOrganisation registerOrganisation(String organisation, String name) {
        return new RegisterOrganisation(Json.of("type", "register_organisation", "organisation", Objects.requireNonNull(organisation), "name", Objects.requireNonNull(name)).toMap());
    }

    /** A step of the type <code>register_organisation</code>. */
    public static final class RegisterOrganisation extends Api.Step {
        RegisterOrganisation(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RegisterOrganisation withActor(Address actor) {
            return new RegisterOrganisation(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot send
     * transactions. The actor must be a chain admin. <code>organisation</code>: The organisation to change.
     * <code>status</code>: The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it
     * stays closed.
     */
    public static SetOrganisationStatus setOrganisationStatus(String organisation, String status) {
        return new SetOrganisationStatus(Json.of("type", "set_organisation_status", "organisation", Objects.requireNonNull(organisation), "status", Objects.requireNonNull(status)).toMap());
    }

    /** A step of the type <code>set_organisation_status</code>. */
    public static final class SetOrganisationStatus extends Api.Step {
        SetOrganisationStatus(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetOrganisationStatus withActor(Address actor) {
            return new SetOrganisationStatus(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open chain, any
     * account can create a <code>member</code> account without an organisation. <code>account</code>: The new account's
     * address, which is its first public key. <code>roles</code>: The new account's roles. Only a chain admin can grant
     * <code>issuer</code> or <code>deployer</code>.
     */
    public static RegisterAccount registerAccount(Address account, List<String> roles) {
        return new RegisterAccount(Json.of("type", "register_account", "account", Objects.requireNonNull(account), "roles", Objects.requireNonNull(roles)).toMap());
    }

    /** A step of the type <code>register_account</code>. */
    public static final class RegisterAccount extends Api.Step {
        RegisterAccount(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>organisation</code>. The organisation to which the new account belongs, if any. */
        public RegisterAccount withOrganisation(String organisation) {
            return new RegisterAccount(with("organisation", Objects.requireNonNull(organisation)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RegisterAccount withActor(Address actor) {
            return new RegisterAccount(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From
     * protocol version 2, an organisation admin cannot replace an issuer's keys. <code>account</code>: The account whose keys
     * are replaced. <code>keys</code>: The complete list of new keys with their weights, in ascending order of key. An empty
     * list restores the key in the account's address. <code>threshold</code>: The total weight that the signatures of a
     * transaction must reach.
     */
    public static SetAccountKeys setAccountKeys(Address account, List<Api.AccountKey> keys, long threshold) {
        return new SetAccountKeys(Json.of("type", "set_account_keys", "account", Objects.requireNonNull(account), "keys", Objects.requireNonNull(keys), "threshold", threshold).toMap());
    }

    /** A step of the type <code>set_account_keys</code>. */
    public static final class SetAccountKeys extends Api.Step {
        SetAccountKeys(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetAccountKeys withActor(Address actor) {
            return new SetAccountKeys(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or revoke
     * <code>issuer</code> or <code>deployer</code>. <code>account</code>: The account whose roles are replaced.
     * <code>roles</code>: The complete set of new roles.
     */
    public static SetAccountRoles setAccountRoles(Address account, List<String> roles) {
        return new SetAccountRoles(Json.of("type", "set_account_roles", "account", Objects.requireNonNull(account), "roles", Objects.requireNonNull(roles)).toMap());
    }

    /** A step of the type <code>set_account_roles</code>. */
    public static final class SetAccountRoles extends Api.Step {
        SetAccountRoles(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetAccountRoles withActor(Address actor) {
            return new SetAccountRoles(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can also
     * close itself. Closing is permanent and requires that the account holds no assets. <code>account</code>: The account to
     * change. <code>status</code>: The account's new status.
     */
    public static SetAccountStatus setAccountStatus(Address account, String status) {
        return new SetAccountStatus(Json.of("type", "set_account_status", "account", Objects.requireNonNull(account), "status", Objects.requireNonNull(status)).toMap());
    }

    /** A step of the type <code>set_account_status</code>. */
    public static final class SetAccountStatus extends Api.Step {
        SetAccountStatus(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetAccountStatus withActor(Address actor) {
            return new SetAccountStatus(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already sent a
     * transaction, it must sign too. This instruction requires protocol version 2. <code>account</code>: The account to
     * assign. <code>organisation</code>: The organisation to which the account will belong permanently.
     */
    public static SetAccountOrganisation setAccountOrganisation(Address account, String organisation) {
        return new SetAccountOrganisation(Json.of("type", "set_account_organisation", "account", Objects.requireNonNull(account), "organisation", Objects.requireNonNull(organisation)).toMap());
    }

    /** A step of the type <code>set_account_organisation</code>. */
    public static final class SetAccountOrganisation extends Api.Step {
        SetAccountOrganisation(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetAccountOrganisation withActor(Address actor) {
            return new SetAccountOrganisation(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Transfers an amount of an asset from the actor to another account. <code>to</code>: The recipient. On an open chain, the
     * transfer creates this account if it does not exist. <code>amount</code>: The amount. It must not be zero.
     */
    public static Transfer transfer(Address to, Amount amount) {
        return new Transfer(Json.of("type", "transfer", "to", Objects.requireNonNull(to), "asset", amount.asset().id(), "amount", amount.units().toString()).toMap());
    }

    /** A step of the type <code>transfer</code>. */
    public static final class Transfer extends Api.Step {
        Transfer(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>memo</code>. Arbitrary data for the recipient, of at most 256 bytes. */
        public Transfer withMemo(String memo) {
            return new Transfer(with("memo", Encoding.utf8(Objects.requireNonNull(memo))).toMap());
        }

        /** Returns a copy with <code>memo</code>. Arbitrary data for the recipient, of at most 256 bytes. */
        public Transfer withMemo(byte[] memo) {
            return new Transfer(with("memo", Objects.requireNonNull(memo)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public Transfer withActor(Address actor) {
            return new Transfer(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The actor must
     * have the <code>issuer</code> role. <code>symbol</code>: The asset's symbol, such as <code>EUR</code>. It must be unique
     * among the issuer's assets. <code>decimals</code>: The number of decimals with which amounts are displayed, at most 38.
     * <code>supply</code>: The initial supply in the asset's smallest unit, which the issuer receives. It can be zero.
     */
    public static CreateAsset createAsset(String symbol, long decimals, BigInteger supply) {
        return new CreateAsset(Json.of("type", "create_asset", "symbol", Objects.requireNonNull(symbol), "decimals", decimals, "supply", supply.toString()).toMap());
    }

    /** A step of the type <code>create_asset</code>. */
    public static final class CreateAsset extends Api.Step {
        CreateAsset(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>rules</code>. Whether the asset is mintable, burnable and freezable. */
        public CreateAsset withRules(Api.AssetRules rules) {
            return new CreateAsset(with("rules", Objects.requireNonNull(rules)).toMap());
        }

        /**
         * Returns a copy with <code>supply_max</code>. The maximum supply in the asset's smallest unit, if there is a limit. A
         * plain whole number counts smallest units. The method <code>prepare_tx</code> also accepts <code>5.25 EUR</code> and
         * <code>525 units</code>.
         */
        public CreateAsset withSupplyMax(BigInteger supplyMax) {
            return new CreateAsset(with("supply_max", supplyMax.toString()).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public CreateAsset withActor(Address actor) {
            return new CreateAsset(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Increases the supply of a mintable asset. The actor must be the asset's issuer. <code>to</code>: The account that
     * receives the minted amount. <code>amount</code>: The amount. It must not be zero.
     */
    public static Mint mint(Address to, Amount amount) {
        return new Mint(Json.of("type", "mint", "to", Objects.requireNonNull(to), "asset", amount.asset().id(), "amount", amount.units().toString()).toMap());
    }

    /** A step of the type <code>mint</code>. */
    public static final class Mint extends Api.Step {
        Mint(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public Mint withActor(Address actor) {
            return new Mint(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /** Destroys an amount of a burnable asset from the actor's balance. <code>amount</code>: The amount. It must not be zero. */
    public static Burn burn(Amount amount) {
        return new Burn(Json.of("type", "burn", "asset", amount.asset().id(), "amount", amount.units().toString()).toMap());
    }

    /** A step of the type <code>burn</code>. */
    public static final class Burn extends Api.Step {
        Burn(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public Burn withActor(Address actor) {
            return new Burn(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset. The actor
     * must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder. <code>asset</code>: The
     * asset to which the freeze applies. <code>holder</code>: The account to freeze or unfreeze. <code>frozen</code>:
     * <code>true</code> to freeze the holder, or <code>false</code> to unfreeze it.
     */
    public static FreezeHolder freezeHolder(Asset asset, Address holder, boolean frozen) {
        return new FreezeHolder(Json.of("type", "freeze_holder", "asset", asset.id(), "holder", Objects.requireNonNull(holder), "frozen", frozen).toMap());
    }

    /** A step of the type <code>freeze_holder</code>. */
    public static final class FreezeHolder extends Api.Step {
        FreezeHolder(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public FreezeHolder withActor(Address actor) {
            return new FreezeHolder(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol
     * version 2, the namespace's account can also overwrite an entry whose owner is closed. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace, of at most 128
     * bytes. A string is encoded as UTF-8. <code>value</code>: The new value, of at most 16 KiB. A string is encoded as UTF-8.
     */
    public static PutData putData(Address namespace, String key, String value) {
        return new PutData(Json.of("type", "put_data", "namespace", Objects.requireNonNull(namespace), "key", Encoding.utf8(Objects.requireNonNull(key)), "value", Encoding.utf8(Objects.requireNonNull(value))).toMap());
    }

    /**
     * Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol
     * version 2, the namespace's account can also overwrite an entry whose owner is closed. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace, of at most 128
     * bytes. A string is encoded as UTF-8. <code>value</code>: The new value, of at most 16 KiB. A string is encoded as UTF-8.
     */
    public static PutData putData(Address namespace, String key, byte[] value) {
        return new PutData(Json.of("type", "put_data", "namespace", Objects.requireNonNull(namespace), "key", Encoding.utf8(Objects.requireNonNull(key)), "value", Objects.requireNonNull(value)).toMap());
    }

    /**
     * Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol
     * version 2, the namespace's account can also overwrite an entry whose owner is closed. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace, of at most 128
     * bytes. A string is encoded as UTF-8. <code>value</code>: The new value, of at most 16 KiB. A string is encoded as UTF-8.
     */
    public static PutData putData(Address namespace, byte[] key, String value) {
        return new PutData(Json.of("type", "put_data", "namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key), "value", Encoding.utf8(Objects.requireNonNull(value))).toMap());
    }

    /**
     * Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol
     * version 2, the namespace's account can also overwrite an entry whose owner is closed. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace, of at most 128
     * bytes. A string is encoded as UTF-8. <code>value</code>: The new value, of at most 16 KiB. A string is encoded as UTF-8.
     */
    public static PutData putData(Address namespace, byte[] key, byte[] value) {
        return new PutData(Json.of("type", "put_data", "namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key), "value", Objects.requireNonNull(value)).toMap());
    }

    /** A step of the type <code>put_data</code>. */
    public static final class PutData extends Api.Step {
        PutData(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public PutData withActor(Address actor) {
            return new PutData(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the
     * owner's admins can also delete an entry whose owner is closed. <code>namespace</code>: The account whose namespace
     * contains the entry. <code>key</code>: The entry's key within the namespace. A string is encoded as UTF-8.
     */
    public static DeleteData deleteData(Address namespace, String key) {
        return new DeleteData(Json.of("type", "delete_data", "namespace", Objects.requireNonNull(namespace), "key", Encoding.utf8(Objects.requireNonNull(key))).toMap());
    }

    /**
     * Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the
     * owner's admins can also delete an entry whose owner is closed. <code>namespace</code>: The account whose namespace
     * contains the entry. <code>key</code>: The entry's key within the namespace. A string is encoded as UTF-8.
     */
    public static DeleteData deleteData(Address namespace, byte[] key) {
        return new DeleteData(Json.of("type", "delete_data", "namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key)).toMap());
    }

    /** A step of the type <code>delete_data</code>. */
    public static final class DeleteData extends Api.Step {
        DeleteData(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public DeleteData withActor(Address actor) {
            return new DeleteData(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner.
     * <code>namespace</code>: The account whose namespace contains the entry. <code>key</code>: The entry's key within the
     * namespace. A string is encoded as UTF-8. <code>to</code>: The entry's new owner.
     */
    public static TransferData transferData(Address namespace, String key, Address to) {
        return new TransferData(Json.of("type", "transfer_data", "namespace", Objects.requireNonNull(namespace), "key", Encoding.utf8(Objects.requireNonNull(key)), "to", Objects.requireNonNull(to)).toMap());
    }

    /**
     * Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner.
     * <code>namespace</code>: The account whose namespace contains the entry. <code>key</code>: The entry's key within the
     * namespace. A string is encoded as UTF-8. <code>to</code>: The entry's new owner.
     */
    public static TransferData transferData(Address namespace, byte[] key, Address to) {
        return new TransferData(Json.of("type", "transfer_data", "namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key), "to", Objects.requireNonNull(to)).toMap());
    }

    /** A step of the type <code>transfer_data</code>. */
    public static final class TransferData extends Api.Step {
        TransferData(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public TransferData withActor(Address actor) {
            return new TransferData(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Permanently records a document's hash, to prove that the actor knew the document at the time of the block.
     * <code>digest</code>: The document's 32-byte hash. The application chooses the hash function. <code>size</code>: The
     * document's length in bytes.
     */
    public static AnchorDocument anchorDocument(String digest, long size) {
        return new AnchorDocument(Json.of("type", "anchor_document", "digest", Objects.requireNonNull(digest), "size", size).toMap());
    }

    /** A step of the type <code>anchor_document</code>. */
    public static final class AnchorDocument extends Api.Step {
        AnchorDocument(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>metadata</code>. Arbitrary data of at most 1 KiB, such as the document's name, type or hash
         * function.
         */
        public AnchorDocument withMetadata(String metadata) {
            return new AnchorDocument(with("metadata", Encoding.utf8(Objects.requireNonNull(metadata))).toMap());
        }

        /**
         * Returns a copy with <code>metadata</code>. Arbitrary data of at most 1 KiB, such as the document's name, type or hash
         * function.
         */
        public AnchorDocument withMetadata(byte[] metadata) {
            return new AnchorDocument(with("metadata", Objects.requireNonNull(metadata)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public AnchorDocument withActor(Address actor) {
            return new AnchorDocument(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction unless an account holds at least the given amount of an asset. <code>account</code>: The account
     * whose balance is checked. <code>atLeast</code>: The minimum balance.
     */
    public static RequireBalance requireBalance(Address account, Amount atLeast) {
        return new RequireBalance(Json.of("type", "require_balance", "account", Objects.requireNonNull(account), "asset", atLeast.asset().id(), "at_least", atLeast.units().toString()).toMap());
    }

    /** A step of the type <code>require_balance</code>. */
    public static final class RequireBalance extends Api.Step {
        RequireBalance(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequireBalance withActor(Address actor) {
            return new RequireBalance(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction unless a data entry has the expected value, or is absent as expected. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace. A string is encoded
     * as UTF-8.
     */
    public static RequireData requireData(Address namespace, String key) {
        return new RequireData(Json.of("type", "require_data", "namespace", Objects.requireNonNull(namespace), "key", Encoding.utf8(Objects.requireNonNull(key))).toMap());
    }

    /**
     * Fails the transaction unless a data entry has the expected value, or is absent as expected. <code>namespace</code>: The
     * account whose namespace contains the entry. <code>key</code>: The entry's key within the namespace. A string is encoded
     * as UTF-8.
     */
    public static RequireData requireData(Address namespace, byte[] key) {
        return new RequireData(Json.of("type", "require_data", "namespace", Objects.requireNonNull(namespace), "key", Objects.requireNonNull(key)).toMap());
    }

    /** A step of the type <code>require_data</code>. */
    public static final class RequireData extends Api.Step {
        RequireData(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>digest</code>. The BLAKE3 hash of the expected value. If no hash is given, the entry must not
         * exist.
         */
        public RequireData withDigest(String digest) {
            return new RequireData(with("digest", Objects.requireNonNull(digest)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequireData withActor(Address actor) {
            return new RequireData(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction unless its block is below the given height. <code>height</code>: The lowest height at which the
     * transaction fails.
     */
    public static RequireHeightBelow requireHeightBelow(long height) {
        return new RequireHeightBelow(Json.of("type", "require_height_below", "height", height).toMap());
    }

    /** A step of the type <code>require_height_below</code>. */
    public static final class RequireHeightBelow extends Api.Step {
        RequireHeightBelow(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequireHeightBelow withActor(Address actor) {
            return new RequireHeightBelow(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction unless a private record is current, which means not replaced, erased or expired.
     * <code>collection</code>: The record's collection. <code>commitment</code>: The record's commitment.
     */
    public static RequirePrivate requirePrivate(String collection, String commitment) {
        return new RequirePrivate(Json.of("type", "require_private", "collection", Objects.requireNonNull(collection), "commitment", Objects.requireNonNull(commitment)).toMap());
    }

    /** A step of the type <code>require_private</code>. */
    public static final class RequirePrivate extends Api.Step {
        RequirePrivate(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequirePrivate withActor(Address actor) {
            return new RequirePrivate(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction unless the time of its block is earlier than the given time. <code>time</code>: The earliest block
     * time at which the transaction fails.
     */
    public static RequireTimeBefore requireTimeBefore(Instant time) {
        return new RequireTimeBefore(Json.of("type", "require_time_before", "time_ms", time.toEpochMilli()).toMap());
    }

    /** A step of the type <code>require_time_before</code>. */
    public static final class RequireTimeBefore extends Api.Step {
        RequireTimeBefore(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequireTimeBefore withActor(Address actor) {
            return new RequireTimeBefore(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Fails the transaction if the time of its block is earlier than the given time. <code>time</code>: The earliest block
     * time at which the transaction succeeds.
     */
    public static RequireTimeFrom requireTimeFrom(Instant time) {
        return new RequireTimeFrom(Json.of("type", "require_time_from", "time_ms", time.toEpochMilli()).toMap());
    }

    /** A step of the type <code>require_time_from</code>. */
    public static final class RequireTimeFrom extends Api.Step {
        RequireTimeFrom(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RequireTimeFrom withActor(Address actor) {
            return new RequireTimeFrom(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs the
     * approval of that validator, and any other change needs a quorum. The instruction must be alone in its block.
     * <code>approvals</code>: The validators' approvals, in ascending order of validator index.
     */
    public static ChangeSeat changeSeat(List<Api.Approval> approvals) {
        return new ChangeSeat(Json.of("type", "change_seat", "approvals", Objects.requireNonNull(approvals)).toMap());
    }

    /** A step of the type <code>change_seat</code>. */
    public static final class ChangeSeat extends Api.Step {
        ChangeSeat(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>leaves</code>. The identity key of the validator to remove or replace, if any. In a key
         * rotation, it equals the identity key in <code>card</code>.
         */
        public ChangeSeat withLeaves(String leaves) {
            return new ChangeSeat(with("leaves", Objects.requireNonNull(leaves)).toMap());
        }

        /** Returns a copy with <code>card</code>. The validator descriptor of the validator to add, or with the new keys, if any. */
        public ChangeSeat withCard(Api.Card card) {
            return new ChangeSeat(with("card", Objects.requireNonNull(card)).toMap());
        }

        /**
         * Returns a copy with <code>presence</code>. A recent signature on the change by the new consensus key. It is required if
         * <code>card</code> is given, and must be absent otherwise.
         */
        public ChangeSeat withPresence(Api.Presence presence) {
            return new ChangeSeat(with("presence", Objects.requireNonNull(presence)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ChangeSeat withActor(Address actor) {
            return new ChangeSeat(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs approvals
     * from a quorum of the validators and must be alone in its block. <code>parameters</code>: The complete set of new chain
     * parameters. <code>rules</code>: The protocol version, which must not be lower than the current one.
     * <code>approvals</code>: The validators' approvals, in ascending order of validator index.
     */
    public static SetParameters setParameters(Api.Parameters parameters, long rules, List<Api.Approval> approvals) {
        return new SetParameters(Json.of("type", "set_parameters", "parameters", Objects.requireNonNull(parameters), "rules", rules, "approvals", Objects.requireNonNull(approvals)).toMap());
    }

    /** A step of the type <code>set_parameters</code>. */
    public static final class SetParameters extends Api.Step {
        SetParameters(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetParameters withActor(Address actor) {
            return new SetParameters(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone in its
     * block. <code>account</code>: The account to appoint, which must not belong to an organisation. It is created if it does
     * not exist, and unfrozen if it is frozen. <code>approvals</code>: The validators' approvals, in ascending order of
     * validator index.
     */
    public static NameAdmin nameAdmin(Address account, List<Api.Approval> approvals) {
        return new NameAdmin(Json.of("type", "name_admin", "account", Objects.requireNonNull(account), "approvals", Objects.requireNonNull(approvals)).toMap());
    }

    /** A step of the type <code>name_admin</code>. */
    public static final class NameAdmin extends Api.Step {
        NameAdmin(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public NameAdmin withActor(Address actor) {
            return new NameAdmin(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals from a
     * quorum of the validators and must be alone in its block. <code>settings</code>: The new contract mode and EVM chain id.
     * <code>approvals</code>: The validators' approvals, in ascending order of validator index.
     */
    public static SetContracts setContracts(Api.ContractSettings settings, List<Api.Approval> approvals) {
        return new SetContracts(Json.of("type", "set_contracts", "settings", Objects.requireNonNull(settings), "approvals", Objects.requireNonNull(approvals)).toMap());
    }

    /** A step of the type <code>set_contracts</code>. */
    public static final class SetContracts extends Api.Step {
        SetContracts(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetContracts withActor(Address actor) {
            return new SetContracts(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for
     * <code>eth_sendRawTransaction</code>. <code>gas</code>: The gas limit, which must equal that of the Ethereum transaction.
     * <code>raw</code>: The Ethereum transaction, of type 0, 1 or 2.
     */
    public static Ethereum ethereum(long gas, byte[] raw) {
        return new Ethereum(Json.of("type", "ethereum", "gas", gas, "raw", Objects.requireNonNull(raw)).toMap());
    }

    /** A step of the type <code>ethereum</code>. */
    public static final class Ethereum extends Api.Step {
        Ethereum(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public Ethereum withActor(Address actor) {
            return new Ethereum(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory.
     * <code>address</code>: The address to call.
     */
    public static CallContract callContract(String address) {
        return new CallContract(Json.of("type", "call_contract", "address", Objects.requireNonNull(address)).toMap());
    }

    /** A step of the type <code>call_contract</code>. */
    public static final class CallContract extends Api.Step {
        CallContract(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>value</code>. The amount of the native asset to send with the call. One unit is one wei. A
         * plain whole number counts smallest units. The method <code>prepare_tx</code> also accepts <code>5.25 EUR</code> and
         * <code>525 units</code>.
         */
        public CallContract withValue(BigInteger value) {
            return new CallContract(with("value", value.toString()).toMap());
        }

        /** Returns a copy with <code>gas</code>. The gas limit, including the base cost of 21,000. */
        public CallContract withGas(long gas) {
            return new CallContract(with("gas", gas).toMap());
        }

        /** Returns a copy with <code>input</code>. The call data, which is usually a function selector and ABI-encoded arguments. */
        public CallContract withInput(byte[] input) {
            return new CallContract(with("input", Objects.requireNonNull(input)).toMap());
        }

        /**
         * Returns a copy with <code>payee</code>. The payee of an ERC-20 transfer in <code>input</code>, as it was written. If its
         * address has no checksum, its account must exist.
         */
        public CallContract withPayee(String payee) {
            return new CallContract(with("payee", Objects.requireNonNull(payee)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public CallContract withActor(Address actor) {
            return new CallContract(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that address.
     * Any actor can link an account, but only its issuer can link an asset. <code>kind</code>: Whether <code>id</code> names
     * an account or an asset. <code>id</code>: The id of the account or asset, in hexadecimal.
     */
    public static LinkAddress linkAddress(String kind, Address id) {
        return new LinkAddress(Json.of("type", "link_address", "kind", Objects.requireNonNull(kind), "id", Objects.requireNonNull(id)).toMap());
    }

    /** A step of the type <code>link_address</code>. */
    public static final class LinkAddress extends Api.Step {
        LinkAddress(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public LinkAddress withActor(Address actor) {
            return new LinkAddress(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can send
     * the signed descriptor. <code>descriptor</code>: The organisation's new vault descriptor. <code>signature</code>: The
     * signature of the organisation's identity key on the descriptor.
     */
    public static SetVaults setVaults(Api.VaultDescriptor descriptor, String signature) {
        return new SetVaults(Json.of("type", "set_vaults", "descriptor", Objects.requireNonNull(descriptor), "signature", Objects.requireNonNull(signature)).toMap());
    }

    /** A step of the type <code>set_vaults</code>. */
    public static final class SetVaults extends Api.Step {
        SetVaults(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetVaults withActor(Address actor) {
            return new SetVaults(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Creates a collection of private records, or replaces its terms. Any actor can send the signed terms.
     * <code>collection</code>: The collection's id, which is the hash of its version 1 terms. <code>terms</code>: The next
     * version of the terms. <code>signatures</code>: The signatures of all new members and more than half of the previous
     * ones, in ascending order of organisation.
     */
    public static SetCollection setCollection(String collection, Api.CollectionTerms terms, List<Api.TermsSignature> signatures) {
        return new SetCollection(Json.of("type", "set_collection", "collection", Objects.requireNonNull(collection), "terms", Objects.requireNonNull(terms), "signatures", Objects.requireNonNull(signatures)).toMap());
    }

    /** A step of the type <code>set_collection</code>. */
    public static final class SetCollection extends Api.Step {
        SetCollection(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetCollection withActor(Address actor) {
            return new SetCollection(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Commits a private record that enough members have stored. A vault creates this step for <code>private_put</code>, and
     * only the actor that the storage receipts name can use it. <code>collection</code>: The record's collection.
     * <code>writer</code>: The organisation that wrote the record. <code>digest</code>: The salted digest of the record's
     * fields. <code>untilMs</code>: The latest block time at which the storage receipts can be used, in Unix milliseconds.
     * <code>receipts</code>: The members' storage receipts, in ascending order of organisation.
     */
    public static PutPrivate putPrivate(String collection, String writer, String digest, long untilMs, List<Api.VaultSignature> receipts) {
        return new PutPrivate(Json.of("type", "put_private", "collection", Objects.requireNonNull(collection), "writer", Objects.requireNonNull(writer), "digest", Objects.requireNonNull(digest), "until_ms", untilMs, "receipts", Objects.requireNonNull(receipts)).toMap());
    }

    /** A step of the type <code>put_private</code>. */
    public static final class PutPrivate extends Api.Step {
        PutPrivate(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>replaces</code>. The current record that this one replaces, if any. */
        public PutPrivate withReplaces(String replaces) {
            return new PutPrivate(with("replaces", Objects.requireNonNull(replaces)).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public PutPrivate withActor(Address actor) {
            return new PutPrivate(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this step for
     * <code>private_erase</code>, and any actor can send it. <code>collection</code>: The record's collection.
     * <code>commitment</code>: The record's commitment. <code>signatures</code>: The signatures of the members' vaults, in
     * ascending order of organisation.
     */
    public static ErasePrivate erasePrivate(String collection, String commitment, List<Api.VaultSignature> signatures) {
        return new ErasePrivate(Json.of("type", "erase_private", "collection", Objects.requireNonNull(collection), "commitment", Objects.requireNonNull(commitment), "signatures", Objects.requireNonNull(signatures)).toMap());
    }

    /** A step of the type <code>erase_private</code>. */
    public static final class ErasePrivate extends Api.Step {
        ErasePrivate(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ErasePrivate withActor(Address actor) {
            return new ErasePrivate(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version 4.
     * <code>wallet</code>: The wallet's Ethereum address.
     */
    public static AdmitWallet admitWallet(String wallet) {
        return new AdmitWallet(Json.of("type", "admit_wallet", "wallet", Objects.requireNonNull(wallet)).toMap());
    }

    /** A step of the type <code>admit_wallet</code>. */
    public static final class AdmitWallet extends Api.Step {
        AdmitWallet(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public AdmitWallet withGas(long gas) {
            return new AdmitWallet(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public AdmitWallet withActor(Address actor) {
            return new AdmitWallet(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol version 4.
     * <code>organisation</code>: The organisation to which the account belongs.
     */
    public static Consent consent(String organisation) {
        return new Consent(Json.of("type", "consent", "organisation", Objects.requireNonNull(organisation)).toMap());
    }

    /** A step of the type <code>consent</code>. */
    public static final class Consent extends Api.Step {
        Consent(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public Consent withGas(long gas) {
            return new Consent(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public Consent withActor(Address actor) {
            return new Consent(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Moves an account to another organisation or to none. The account and each admin who agrees need this same step in one
     * transaction. It needs protocol version 4. <code>account</code>: The account that moves.
     */
    public static MoveAccount moveAccount(Address account) {
        return new MoveAccount(Json.of("type", "move_account", "account", Objects.requireNonNull(account)).toMap());
    }

    /** A step of the type <code>move_account</code>. */
    public static final class MoveAccount extends Api.Step {
        MoveAccount(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>organisation</code>. The new organisation, or <code>null</code> for none. */
        public MoveAccount withOrganisation(String organisation) {
            return new MoveAccount(with("organisation", Objects.requireNonNull(organisation)).toMap());
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public MoveAccount withGas(long gas) {
            return new MoveAccount(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public MoveAccount withActor(Address actor) {
            return new MoveAccount(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Removes an account that has not consented from its organisation. It needs protocol version 4. <code>account</code>: The
     * account to remove.
     */
    public static DismissAccount dismissAccount(Address account) {
        return new DismissAccount(Json.of("type", "dismiss_account", "account", Objects.requireNonNull(account)).toMap());
    }

    /** A step of the type <code>dismiss_account</code>. */
    public static final class DismissAccount extends Api.Step {
        DismissAccount(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public DismissAccount withGas(long gas) {
            return new DismissAccount(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public DismissAccount withActor(Address actor) {
            return new DismissAccount(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later. It
     * needs protocol version 4. <code>asset</code>: The asset's id. <code>powers</code>: The powers that the issuer keeps,
     * which include <code>mint</code> and <code>freeze</code> only if they are listed.
     */
    public static ControlAsset controlAsset(Asset asset, List<String> powers) {
        return new ControlAsset(Json.of("type", "control_asset", "asset", asset.id(), "powers", Objects.requireNonNull(powers)).toMap());
    }

    /** A step of the type <code>control_asset</code>. */
    public static final class ControlAsset extends Api.Step {
        ControlAsset(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ControlAsset withGas(long gas) {
            return new ControlAsset(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ControlAsset withActor(Address actor) {
            return new ControlAsset(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Adds an account to the approved holders of a controlled asset, or removes it. It needs protocol version 4.
     * <code>asset</code>: The asset's id. <code>holder</code>: The holder's account. <code>approved</code>: Whether the
     * account may receive the asset.
     */
    public static ApproveHolder approveHolder(Asset asset, Address holder, boolean approved) {
        return new ApproveHolder(Json.of("type", "approve_holder", "asset", asset.id(), "holder", Objects.requireNonNull(holder), "approved", approved).toMap());
    }

    /** A step of the type <code>approve_holder</code>. */
    public static final class ApproveHolder extends Api.Step {
        ApproveHolder(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ApproveHolder withGas(long gas) {
            return new ApproveHolder(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ApproveHolder withActor(Address actor) {
            return new ApproveHolder(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Pauses a controlled asset, or ends its pause. It needs protocol version 4. <code>asset</code>: The asset's id.
     * <code>paused</code>: Whether only forced transfers can happen.
     */
    public static PauseAsset pauseAsset(Asset asset, boolean paused) {
        return new PauseAsset(Json.of("type", "pause_asset", "asset", asset.id(), "paused", paused).toMap());
    }

    /** A step of the type <code>pause_asset</code>. */
    public static final class PauseAsset extends Api.Step {
        PauseAsset(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public PauseAsset withGas(long gas) {
            return new PauseAsset(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public PauseAsset withActor(Address actor) {
            return new PauseAsset(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Moves a holder's balance of a controlled asset without its signature. It needs protocol version 4. <code>holder</code>:
     * The account that loses the amount. <code>to</code>: The account that receives the amount. A native account must be
     * linked. <code>amount</code>: The amount to move. <code>reason</code>: The public reason, such as the number of a court
     * order. It must not be empty.
     */
    public static ForceTransfer forceTransfer(Address holder, Address to, Amount amount, String reason) {
        return new ForceTransfer(Json.of("type", "force_transfer", "holder", Objects.requireNonNull(holder), "to", Objects.requireNonNull(to), "asset", amount.asset().id(), "amount", amount.units().toString(), "reason", Objects.requireNonNull(reason)).toMap());
    }

    /** A step of the type <code>force_transfer</code>. */
    public static final class ForceTransfer extends Api.Step {
        ForceTransfer(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ForceTransfer withGas(long gas) {
            return new ForceTransfer(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ForceTransfer withActor(Address actor) {
            return new ForceTransfer(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Takes an amount of a controlled asset out of a hold. It needs protocol version 4. <code>hold</code>: The hold's id.
     * <code>to</code>: The account that receives the amount. A native account must be linked. <code>amount</code>: The amount
     * to move. <code>reason</code>: The public reason, such as the number of a court order. It must not be empty.
     */
    public static ForceTransferFromHold forceTransferFromHold(String hold, Address to, Amount amount, String reason) {
        return new ForceTransferFromHold(Json.of("type", "force_transfer_from_hold", "hold", hold.replaceFirst("^(0x)?", "0x"), "to", Objects.requireNonNull(to), "asset", amount.asset().id(), "amount", amount.units().toString(), "reason", Objects.requireNonNull(reason)).toMap());
    }

    /**
     * Takes an amount of a controlled asset out of a hold. It needs protocol version 4. <code>hold</code>: The hold's id.
     * <code>to</code>: The account that receives the amount. A native account must be linked. <code>amount</code>: The amount
     * to move. <code>reason</code>: The public reason, such as the number of a court order. It must not be empty.
     */
    public static ForceTransferFromHold forceTransferFromHold(byte[] hold, Address to, Amount amount, String reason) {
        return new ForceTransferFromHold(Json.of("type", "force_transfer_from_hold", "hold", Solidity.encode(Objects.requireNonNull(hold)), "to", Objects.requireNonNull(to), "asset", amount.asset().id(), "amount", amount.units().toString(), "reason", Objects.requireNonNull(reason)).toMap());
    }

    /** A step of the type <code>force_transfer_from_hold</code>. */
    public static final class ForceTransferFromHold extends Api.Step {
        ForceTransferFromHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ForceTransferFromHold withGas(long gas) {
            return new ForceTransferFromHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ForceTransferFromHold withActor(Address actor) {
            return new ForceTransferFromHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too. It needs
     * protocol version 4. <code>asset</code>: The asset's id. <code>delegate</code>: The delegate's account, which can be a
     * contract. A native account must be linked. <code>powers</code>: The granted powers. An empty list removes the delegate.
     */
    public static SetDelegate setDelegate(Asset asset, Address delegate, List<String> powers) {
        return new SetDelegate(Json.of("type", "set_delegate", "asset", asset.id(), "delegate", Objects.requireNonNull(delegate), "powers", Objects.requireNonNull(powers)).toMap());
    }

    /** A step of the type <code>set_delegate</code>. */
    public static final class SetDelegate extends Api.Step {
        SetDelegate(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>mint_limit</code>. The total that the delegate may mint from now on. A plain whole number
         * counts smallest units. The method <code>prepare_tx</code> also accepts <code>5.25 EUR</code> and <code>525 units</code>.
         */
        public SetDelegate withMintLimit(BigInteger mintLimit) {
            return new SetDelegate(with("mint_limit", mintLimit.toString()).toMap());
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public SetDelegate withGas(long gas) {
            return new SetDelegate(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public SetDelegate withActor(Address actor) {
            return new SetDelegate(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Gives up powers over a controlled asset for ever. It needs protocol version 4. <code>asset</code>: The asset's id.
     * <code>powers</code>: The powers to give up.
     */
    public static RenouncePowers renouncePowers(Asset asset, List<String> powers) {
        return new RenouncePowers(Json.of("type", "renounce_powers", "asset", asset.id(), "powers", Objects.requireNonNull(powers)).toMap());
    }

    /** A step of the type <code>renounce_powers</code>. */
    public static final class RenouncePowers extends Api.Step {
        RenouncePowers(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public RenouncePowers withGas(long gas) {
            return new RenouncePowers(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RenouncePowers withActor(Address actor) {
            return new RenouncePowers(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol version 4.
     * <code>asset</code>: The asset's id.
     */
    public static OfferOffice offerOffice(Asset asset) {
        return new OfferOffice(Json.of("type", "offer_office", "asset", asset.id()).toMap());
    }

    /** A step of the type <code>offer_office</code>. */
    public static final class OfferOffice extends Api.Step {
        OfferOffice(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>to</code>. The successor's account, or <code>null</code> to withdraw the offer. */
        public OfferOffice withTo(Address to) {
            return new OfferOffice(with("to", Objects.requireNonNull(to)).toMap());
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public OfferOffice withGas(long gas) {
            return new OfferOffice(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public OfferOffice withActor(Address actor) {
            return new OfferOffice(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It needs protocol
     * version 4. <code>asset</code>: The asset's id.
     */
    public static AcceptOffice acceptOffice(Asset asset) {
        return new AcceptOffice(Json.of("type", "accept_office", "asset", asset.id()).toMap());
    }

    /** A step of the type <code>accept_office</code>. */
    public static final class AcceptOffice extends Api.Step {
        AcceptOffice(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public AcceptOffice withGas(long gas) {
            return new AcceptOffice(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public AcceptOffice withActor(Address actor) {
            return new AcceptOffice(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step. It
     * needs protocol version 4. <code>amount</code>: The amount that the following holds may take.
     */
    public static ApproveEscrow approveEscrow(Amount amount) {
        return new ApproveEscrow(Json.of("type", "approve_escrow", "asset", amount.asset().id(), "amount", amount.units().toString()).toMap());
    }

    /** A step of the type <code>approve_escrow</code>. */
    public static final class ApproveEscrow extends Api.Step {
        ApproveEscrow(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ApproveEscrow withGas(long gas) {
            return new ApproveEscrow(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ApproveEscrow withActor(Address actor) {
            return new ApproveEscrow(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs protocol version
     * 4. <code>amount</code>: The amount to hold. <code>beneficiary</code>: The account that a claim or the arbiter's release
     * pays. A native account must be linked. <code>deadline</code>: The block time from which the hold can only be refunded.
     * It is rounded down to a second.
     */
    public static CreateHold createHold(Amount amount, Address beneficiary, Instant deadline) {
        return new CreateHold(Json.of("type", "create_hold", "asset", amount.asset().id(), "amount", amount.units().toString(), "beneficiary", Objects.requireNonNull(beneficiary), "deadline_ms", deadline.toEpochMilli()).toMap());
    }

    /** A step of the type <code>create_hold</code>. */
    public static final class CreateHold extends Api.Step {
        CreateHold(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>digest</code>. The SHA-256 digest of the 32 bytes that claim the hold. */
        public CreateHold withDigest(String digest) {
            return new CreateHold(with("digest", digest.replaceFirst("^(0x)?", "0x")).toMap());
        }

        /** Returns a copy with <code>digest</code>. The SHA-256 digest of the 32 bytes that claim the hold. */
        public CreateHold withDigest(byte[] digest) {
            return new CreateHold(with("digest", Solidity.encode(Objects.requireNonNull(digest))).toMap());
        }

        /** Returns a copy with <code>arbiter</code>. The account that may decide the hold for either party. */
        public CreateHold withArbiter(Address arbiter) {
            return new CreateHold(with("arbiter", Objects.requireNonNull(arbiter)).toMap());
        }

        /**
         * Returns a copy with <code>salt</code>. Any value that tells the actor's holds with equal terms apart. The default is
         * zero.
         */
        public CreateHold withSalt(String salt) {
            return new CreateHold(with("salt", salt.replaceFirst("^(0x)?", "0x")).toMap());
        }

        /**
         * Returns a copy with <code>salt</code>. Any value that tells the actor's holds with equal terms apart. The default is
         * zero.
         */
        public CreateHold withSalt(byte[] salt) {
            return new CreateHold(with("salt", Solidity.encode(Objects.requireNonNull(salt))).toMap());
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public CreateHold withGas(long gas) {
            return new CreateHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public CreateHold withActor(Address actor) {
            return new CreateHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs
     * protocol version 4. <code>hold</code>: The hold's id. <code>preimage</code>: The 32 bytes that hash to the hold's
     * digest.
     */
    public static ClaimHold claimHold(String hold, String preimage) {
        return new ClaimHold(Json.of("type", "claim_hold", "hold", hold.replaceFirst("^(0x)?", "0x"), "preimage", preimage.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /**
     * Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs
     * protocol version 4. <code>hold</code>: The hold's id. <code>preimage</code>: The 32 bytes that hash to the hold's
     * digest.
     */
    public static ClaimHold claimHold(String hold, byte[] preimage) {
        return new ClaimHold(Json.of("type", "claim_hold", "hold", hold.replaceFirst("^(0x)?", "0x"), "preimage", Solidity.encode(Objects.requireNonNull(preimage))).toMap());
    }

    /**
     * Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs
     * protocol version 4. <code>hold</code>: The hold's id. <code>preimage</code>: The 32 bytes that hash to the hold's
     * digest.
     */
    public static ClaimHold claimHold(byte[] hold, String preimage) {
        return new ClaimHold(Json.of("type", "claim_hold", "hold", Solidity.encode(Objects.requireNonNull(hold)), "preimage", preimage.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /**
     * Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs
     * protocol version 4. <code>hold</code>: The hold's id. <code>preimage</code>: The 32 bytes that hash to the hold's
     * digest.
     */
    public static ClaimHold claimHold(byte[] hold, byte[] preimage) {
        return new ClaimHold(Json.of("type", "claim_hold", "hold", Solidity.encode(Objects.requireNonNull(hold)), "preimage", Solidity.encode(Objects.requireNonNull(preimage))).toMap());
    }

    /** A step of the type <code>claim_hold</code>. */
    public static final class ClaimHold extends Api.Step {
        ClaimHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ClaimHold withGas(long gas) {
            return new ClaimHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ClaimHold withActor(Address actor) {
            return new ClaimHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /** Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4. <code>hold</code>: The hold's id. */
    public static ReleaseHold releaseHold(String hold) {
        return new ReleaseHold(Json.of("type", "release_hold", "hold", hold.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /** Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4. <code>hold</code>: The hold's id. */
    public static ReleaseHold releaseHold(byte[] hold) {
        return new ReleaseHold(Json.of("type", "release_hold", "hold", Solidity.encode(Objects.requireNonNull(hold))).toMap());
    }

    /** A step of the type <code>release_hold</code>. */
    public static final class ReleaseHold extends Api.Step {
        ReleaseHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ReleaseHold withGas(long gas) {
            return new ReleaseHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ReleaseHold withActor(Address actor) {
            return new ReleaseHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol version
     * 4. <code>hold</code>: The hold's id.
     */
    public static RefundHold refundHold(String hold) {
        return new RefundHold(Json.of("type", "refund_hold", "hold", hold.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /**
     * Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol version
     * 4. <code>hold</code>: The hold's id.
     */
    public static RefundHold refundHold(byte[] hold) {
        return new RefundHold(Json.of("type", "refund_hold", "hold", Solidity.encode(Objects.requireNonNull(hold))).toMap());
    }

    /** A step of the type <code>refund_hold</code>. */
    public static final class RefundHold extends Api.Step {
        RefundHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public RefundHold withGas(long gas) {
            return new RefundHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public RefundHold withActor(Address actor) {
            return new RefundHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /** Pays a decided hold. Any account can do that. It needs protocol version 4. <code>hold</code>: The hold's id. */
    public static PayHold payHold(String hold) {
        return new PayHold(Json.of("type", "pay_hold", "hold", hold.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /** Pays a decided hold. Any account can do that. It needs protocol version 4. <code>hold</code>: The hold's id. */
    public static PayHold payHold(byte[] hold) {
        return new PayHold(Json.of("type", "pay_hold", "hold", Solidity.encode(Objects.requireNonNull(hold))).toMap());
    }

    /** A step of the type <code>pay_hold</code>. */
    public static final class PayHold extends Api.Step {
        PayHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public PayHold withGas(long gas) {
            return new PayHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public PayHold withActor(Address actor) {
            return new PayHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4. <code>hold</code>: The
     * hold's id.
     */
    public static ForgetHold forgetHold(String hold) {
        return new ForgetHold(Json.of("type", "forget_hold", "hold", hold.replaceFirst("^(0x)?", "0x")).toMap());
    }

    /**
     * Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4. <code>hold</code>: The
     * hold's id.
     */
    public static ForgetHold forgetHold(byte[] hold) {
        return new ForgetHold(Json.of("type", "forget_hold", "hold", Solidity.encode(Objects.requireNonNull(hold))).toMap());
    }

    /** A step of the type <code>forget_hold</code>. */
    public static final class ForgetHold extends Api.Step {
        ForgetHold(Map<String, Object> members) {
            super(members);
        }

        /**
         * Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. By
         * default, it is estimated.
         */
        public ForgetHold withGas(long gas) {
            return new ForgetHold(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public ForgetHold withActor(Address actor) {
            return new ForgetHold(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }

    /**
     * Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each byte.
     * It needs protocol version 4. <code>operation</code>: The operation in the service's own format. A string is encoded as
     * UTF-8.
     */
    public static CallService callService(String operation) {
        return new CallService(Json.of("type", "call_service", "operation", Encoding.utf8(Objects.requireNonNull(operation))).toMap());
    }

    /**
     * Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each byte.
     * It needs protocol version 4. <code>operation</code>: The operation in the service's own format. A string is encoded as
     * UTF-8.
     */
    public static CallService callService(byte[] operation) {
        return new CallService(Json.of("type", "call_service", "operation", Objects.requireNonNull(operation)).toMap());
    }

    /** A step of the type <code>call_service</code>. */
    public static final class CallService extends Api.Step {
        CallService(Map<String, Object> members) {
            super(members);
        }

        /** Returns a copy with <code>gas</code>. The gas limit of the <code>call_contract</code> step that this becomes. */
        public CallService withGas(long gas) {
            return new CallService(with("gas", gas).toMap());
        }

        /**
         * Returns a copy with <code>actor</code>. The account for which the step acts, and which must sign the transaction. If it
         * is absent, the step acts for the transaction's sender.
         */
        public CallService withActor(Address actor) {
            return new CallService(with("actor", Objects.requireNonNull(actor)).toMap());
        }
    }
}
