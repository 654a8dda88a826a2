package org.quorate;

import java.nio.file.Path;
import java.util.List;

/** A key in this process's memory. */
public final class LocalSigner extends Signer {
    /** Libraries such as Gson read private fields, but skip transient ones. */
    private final transient JsonObject secret;

    LocalSigner(JsonObject secret) {
        super(Core.offline(Address.class, "public_key", secret));
        this.secret = secret;
    }

    /** Creates a new key. */
    public static LocalSigner generate(KeyKind kind) {
        return new LocalSigner(Json.of("kind", kind, "seed", Core.random(32)));
    }

    /** Reads an unencrypted PKCS#8 or SEC1 key in PEM or DER form, or a secret key of 64 hexadecimal digits. */
    public static LocalSigner parse(KeyKind kind, byte[] content) {
        return new LocalSigner(Core.offline(JsonObject.class, "import_secret", Json.of("kind", kind, "file", content)));
    }

    @Override
    public List<Api.KeySignature> sign(List<byte[]> messages) {
        List<String> signatures = Core.offline("sign", secret.with("messages", messages)).list("done", String.class);
        return signatures.stream().map(signature -> new Api.KeySignature(address(), signature)).toList();
    }

    /** Creates a key file that only its owner can read, and encrypts it unless the passphrase is null. It never overwrites. */
    public void save(Path path, String passphrase) {
        JsonObject frame = new Core().run("write_key_file", secret.with("passphrase", passphrase, "random", Core.random(40)));
        Storage.write(path, Encoding.utf8(frame.string("done")), false);
    }
}
