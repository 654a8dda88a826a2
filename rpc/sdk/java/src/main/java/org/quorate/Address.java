package org.quorate;

import java.util.Locale;

/** An account's address, which the API returns in hexadecimal and which is displayed as {@code quorate1…}. */
public final class Address {
    private final String hex;
    private final String bech32m;
    private final boolean hasChecksum;

    /** Parses {@code quorate1…}, 64 hexadecimal digits or a wallet's {@code 0x…}. */
    public Address(String text) {
        JsonObject forms = forms(text);
        hex = forms.string("hex");
        bech32m = forms.string("bech32m");
        hasChecksum = forms.get("has_checksum", Boolean.class);
    }

    /** Returns the form in which the API returns addresses. */
    public String hex() {
        return hex;
    }

    /** Returns whether the address came from a key, or was written in a form that reveals typing errors. */
    public boolean hasChecksum() {
        return hasChecksum;
    }

    /** Returns the Ethereum address under which contracts see the account. */
    public String evm() {
        return forms(hex).string("evm");
    }

    /** Returns the kind of the key with which the account was created. */
    public KeyKind kind() {
        return KeyKind.valueOf(forms(hex).string("kind").toUpperCase(Locale.ROOT));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Address address && address.hex.equals(hex);
    }

    @Override
    public int hashCode() {
        return hex.hashCode();
    }

    @Override
    public String toString() {
        return bech32m;
    }

    /** Returns a text that has a checksum only if the original had one. */
    String written() {
        return hasChecksum ? bech32m : hex;
    }

    private static JsonObject forms(String address) {
        return Core.offline(JsonObject.class, "address", Json.of("address", address));
    }
}
