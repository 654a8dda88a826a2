package org.quorate;

import java.nio.file.*;
import java.util.Optional;

/** Durable storage for the position of one event stream. */
public interface Checkpoint {
    /** Returns the stored cursor, if there is one. */
    Optional<String> load();

    /** Stores the cursor up to which the application has processed the events. */
    void save(String cursor);

    /** Returns a checkpoint in a text file, which is replaced atomically. A missing file has no cursor, and an empty one is rejected. */
    static Checkpoint file(Path path) {
        return new Checkpoint() {
            @Override
            public Optional<String> load() {
                if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS) && Files.isDirectory(path.toAbsolutePath().getParent())) {
                    return Optional.empty();
                }
                String cursor = Storage.readText(path).strip();
                if (!cursor.matches("[0-9]+(\\.[0-9]+)?")) {
                    throw QuorateException.invalid(path + " is not a checkpoint file. It was not changed");
                }
                return Optional.of(cursor);
            }

            @Override
            public void save(String cursor) {
                Storage.write(path, Encoding.utf8(cursor + "\n"), true);
            }
        };
    }
}
