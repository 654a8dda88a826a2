package org.quorate;

import java.nio.file.Path;
import java.security.*;
import java.util.*;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A key that signs transactions. Several threads may use it at once. Extend it to sign many messages at once. */
public abstract class Signer {
    private final Address address;

    /** Creates a signer for the key with this {@link Encoding#keyName}. */
    public Signer(Address address) {
        this.address = new Address(address.toString());
    }

    /**
     * Opens a key file of {@code quorate keys}. It can name a command to run, so you must trust it. The passphrase of an encrypted
     * key comes from {@code QUORATE_PASSPHRASE_FILE}, {@code QUORATE_PASSPHRASE} or the terminal.
     */
    public static Signer fromFile(Path path) {
        return KeyFiles.open(path, null, false);
    }

    /** Opens a key file with a passphrase, unless that is null. {@code identity} also accepts a validator's identity key. */
    public static Signer fromFile(Path path, String passphrase, boolean identity) {
        return KeyFiles.open(path, passphrase, identity);
    }

    /**
     * Uses an Ed25519, P-256 or secp256k1 key of any installed JCA provider, such as SunPKCS11, after a test signature. The private
     * key is never exported.
     */
    public static Signer of(KeyPair keys) {
        Address name = Core.offline(Address.class, "key_name", Json.of("public", keys.getPublic().getEncoded()));
        return callback(name, input -> {
            try {
                Signature signature = Signature.getInstance(name.kind() == KeyKind.ED25519 ? "Ed25519" : "NONEwithECDSA");
                signature.initSign(keys.getPrivate());
                signature.update(input);
                return signature.sign();
            } catch (GeneralSecurityException e) {
                throw new QuorateException(QuorateException.Kind.SIGNER, e.toString());
            }
        });
    }

    /**
     * Uses a function, such as a call to a key service, for the key with this {@link Encoding#keyName}. For Ed25519, it gets the
     * message. For ECDSA, it gets a 32-byte digest, and can return DER. The key makes a test signature first.
     */
    public static Signer callback(Address key, UnaryOperator<byte[]> sign) {
        return tested(key, input -> new Api.KeySignature(key, HexFormat.of().formatHex(sign.apply(input))));
    }

    /**
     * Uses the passkey with this {@link Encoding#keyName}. The function gets the challenge, and returns the assertion with its
     * authenticator data and client data. The passkey makes a test signature first.
     */
    public static Signer passkey(Address key, Function<byte[], Api.KeySignature> sign) {
        return tested(key, sign);
    }

    /** Verifies a test signature, so that nobody gets the address of a key that could never spend its money. */
    private static Signer tested(Address key, Function<byte[], Api.KeySignature> sign) {
        Signer signer = new Signer(key) {
            @Override
            public List<Api.KeySignature> sign(List<byte[]> messages) {
                return messages.stream().map(message -> sign.apply(Encoding.signingInput(key.kind(), message))).toList();
            }
        };
        byte[] message = Core.offline(byte[].class, "test_message", Json.of());
        try {
            Core.offline("check_test_signature", Json.of("signature", signer.sign(List.of(message)).getFirst().with("key", key)));
        } catch (RuntimeException e) {
            throw new QuorateException(QuorateException.Kind.SIGNER, "the key failed its test signature: " + e.getMessage());
        }
        return signer;
    }

    /** Uses a program that reads the input of a {@link #callback}, and prints the signature within two minutes. */
    public static Signer command(Address key, List<String> command) {
        return callback(key, input -> KeyFiles.runCommand(command, input));
    }

    /** Returns the key's name, which is the address of the account that was created with it. */
    public final Address address() {
        return address;
    }

    /** Returns the signature of each message's {@link Encoding#signingInput}, in order. */
    public abstract List<Api.KeySignature> sign(List<byte[]> messages);
}
