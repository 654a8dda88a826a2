package org.quorate;

import java.io.*;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/** Opens key files, and runs the signing commands that they name. */
final class KeyFiles {
    private static final int FILE_BYTES_MAX = 4096;
    private static final int SIGNATURE_BYTES_MAX = 1024;
    private static final int COMMAND_SECONDS_MAX = 120;

    private KeyFiles() { }

    static Signer open(Path path, String passphrase, boolean identity) {
        JsonObject file = Json.of("file", Storage.read(path, FILE_BYTES_MAX), "identity", identity);
        if (Storage.isShared(path)) {
            throw failed("the key file " + path + " can be read by others. If nobody else has read it, run: chmod 600 " + path);
        }
        JsonObject key = Core.offline(JsonObject.class, "read_key_file", file);
        if (key.has("encrypted")) {
            // The key derivation would occupy a shared instance for seconds.
            JsonObject unlocking = file.with("passphrase", passphrase == null ? ask(path) : passphrase);
            key = new Core().run("read_key_file", unlocking).get("done", JsonObject.class);
        }
        if (key.has("pkcs11")) {
            throw failed("the Java SDK cannot open the PKCS#11 key file " + path + ". Load the key with a JCA provider, and use Signer.of");
        }
        Address name = key.get("public", Address.class);
        return key.has("command") ? Signer.command(name, key.list("command", String.class)) : new LocalSigner(key);
    }

    private static String ask(Path path) {
        String file = System.getenv().getOrDefault("QUORATE_PASSPHRASE_FILE", "");
        String given = System.getenv().getOrDefault("QUORATE_PASSPHRASE", "");
        if (!file.isEmpty()) {
            return Storage.readText(Path.of(file)).lines().findFirst().orElse("");
        } else if (!given.isEmpty()) {
            return given;
        }
        char[] typed = System.console() == null ? null : System.console().readPassword("Passphrase of %s: ", path);
        if (typed == null) {
            throw failed(path + " needs a passphrase, but there is no terminal. Set QUORATE_PASSPHRASE or QUORATE_PASSPHRASE_FILE");
        }
        return new String(typed);
    }

    static byte[] runCommand(List<String> command, byte[] input) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // These variables unlock other keys.
        builder.environment().keySet().removeIf(name -> name.startsWith("QUORATE_PASSPHRASE") || name.startsWith("QUORATE_PIN"));
        try {
            Process process = builder.start();
            // A thread that waits for a pipe cannot be interrupted.
            FutureTask<byte[]> printed = new FutureTask<>(() -> communicate(process, input));
            try {
                Workers.daemon(printed).start();
                byte[] signature = printed.get(COMMAND_SECONDS_MAX, TimeUnit.SECONDS);
                return Core.offline(byte[].class, "decode_signature", Json.of("printed", signature));
            } finally {
                process.toHandle().destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed("the thread was interrupted");
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw failed("the command " + command.getFirst() + " failed: " + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private static byte[] communicate(Process process, byte[] input) throws IOException, InterruptedException {
        try (OutputStream pipe = process.getOutputStream()) {
            pipe.write(input);
        }
        byte[] printed = process.getInputStream().readNBytes(SIGNATURE_BYTES_MAX);
        process.getInputStream().close();
        if (process.waitFor() != 0) {
            throw new IOException("exit status " + process.exitValue());
        }
        return printed;
    }

    private static QuorateException failed(String message) {
        return new QuorateException(QuorateException.Kind.SIGNER, message);
    }
}
