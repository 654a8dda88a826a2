package org.quorate;

import java.nio.file.Path;

/** The immutable content of a file that the SDKs and the command line share. */
public abstract class Document {
    /** The argument with which the core takes the file. */
    final JsonObject json;
    private final String name;

    Document(String name, byte[] content) {
        this.name = name;
        json = Json.of(name, content);
    }

    /** Returns the content of the file. */
    public final byte[] toBytes() {
        return json.get(name, byte[].class);
    }

    /** Writes or atomically replaces a file. Only the owner can read it. */
    public final void save(Path path) {
        Storage.write(path, toBytes(), true);
    }
}
