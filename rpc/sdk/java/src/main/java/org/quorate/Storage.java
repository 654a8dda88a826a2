package org.quorate;

import java.io.*;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;

/** Reads files within a size limit, and writes them durably. */
final class Storage {
    static final int MIB = 1 << 20;

    private Storage() { }

    static byte[] read(Path path, int bytesMax) {
        try (InputStream input = Files.newInputStream(path)) {
            byte[] content = input.readNBytes(bytesMax + 1);
            if (content.length > bytesMax) {
                throw QuorateException.invalid(path + " is longer than " + bytesMax + " bytes. Check that this is the right file");
            }
            return content;
        } catch (IOException e) {
            throw QuorateException.invalid("cannot read " + path + ": " + e);
        }
    }

    /** Reads a short text in UTF-8 or, after a byte order mark, in UTF-16. */
    static String readText(Path path) {
        byte[] content = read(path, 16 << 10);
        boolean wide = content.length > 0 && Byte.toUnsignedInt(content[0]) >= 0xfe;
        return new String(content, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
    }

    /** Creates a file, or replaces it so that a crash leaves the old or the new content. Only its owner can read it. */
    static void write(Path path, byte[] content, boolean replace) {
        try {
            Path target = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath();
            Path created = replace ? target.resolveSibling(".quorate-" + Json.plain(Core.random(8))) : path;
            var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
            Path file = isPosix(path) ? Files.createFile(created, ownerOnly) : Files.createFile(created);
            try {
                Files.move(Files.write(file, content, StandardOpenOption.SYNC), target, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                Files.deleteIfExists(file);
                throw e;
            }
            if (isPosix(path)) {
                // A FileChannel would fail on an interrupted thread, although the file has been written.
                try (var directory = AsynchronousFileChannel.open(target.getParent())) {
                    directory.force(true);
                }
            }
        } catch (IOException e) {
            throw QuorateException.invalid("cannot write " + path + ": " + e);
        }
    }

    static boolean isShared(Path path) {
        try {
            return isPosix(path) && !PosixFilePermissions.toString(Files.getPosixFilePermissions(path)).endsWith("------");
        } catch (IOException e) {
            throw QuorateException.invalid("cannot read the permissions of " + path + ": " + e);
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
