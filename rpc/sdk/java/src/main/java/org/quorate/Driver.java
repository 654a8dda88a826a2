package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;

/** Runs operations of the core, and performs their requests, pauses, signatures and file accesses on the calling thread. */
final class Driver {
    private final Core core;
    private final List<Connections> nodes;
    private final CountDownLatch closed = new CountDownLatch(1);

    Driver(Core core, List<Connections> nodes) {
        this.core = core;
        this.nodes = nodes;
    }

    <T> T run(Class<T> type, String operation, JsonObject arguments, Signer... signers) {
        return run(operation, arguments, signers).get("done", type);
    }

    /** Returns the last frame of an operation, whose field {@code done} is the result. */
    JsonObject run(String operation, JsonObject arguments, Signer... signers) {
        Core.Task task = core.new Task();
        JsonObject stake = null;
        try (task) {
            checkRunning();
            task.start(operation, arguments);
            while (task.isWaiting()) {
                checkRunning();
                stake = task.header.find("stake", JsonObject.class).orElse(stake);
                perform(task, signers);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandoned(stake, e);
        } catch (RuntimeException | VirtualMachineError e) {
            throw abandoned(stake, e);
        }
        return QuorateException.check(task.header);
    }

    private void perform(Core.Task task, Signer[] signers) throws InterruptedException {
        JsonObject effect = task.header;
        if (effect.has("http")) {
            JsonObject request = effect.get("http", JsonObject.class);
            try {
                Connections.Response response = nodes.get(request.get("node", Long.class).intValue()).post(request, task.body);
                task.resume(Json.of("status", response.status()), response.body());
            } catch (IOException e) {
                checkRunning();
                task.resume(failure(e));
            }
        } else if (effect.has("sign")) {
            task.resume(sign(effect.get("sign", JsonObject.class), signers));
        } else if (effect.has("read_file") || effect.has("write_file")) {
            accessFile(task);
        } else {
            closed.await(effect.get("sleep_ms", Long.class), TimeUnit.MILLISECONDS);
            task.resume(Json.of());
        }
    }

    private static void accessFile(Core.Task task) {
        JsonObject effect = task.header;
        JsonObject result = Json.of();
        byte[] content = {};
        try {
            if (effect.has("write_file")) {
                Storage.write(Path.of(effect.string("write_file")), task.body, true);
            } else if (Files.notExists(Path.of(effect.string("read_file")), LinkOption.NOFOLLOW_LINKS)) {
                result = Json.of("missing", true);
            } else {
                content = Storage.read(Path.of(effect.string("read_file")), effect.get("bytes_max", Long.class).intValue());
            }
        } catch (QuorateException e) {
            result = failure(e);
        }
        task.resume(result, content);
    }

    private static JsonObject sign(JsonObject request, Signer[] signers) {
        try {
            Signer signer = Stream.of(signers).filter(one -> one.address().hex().equals(request.string("key"))).findAny().orElseThrow();
            return Json.of("signatures", signer.sign(request.list("messages", byte[].class)));
        } catch (Exception | Error e) {
            // Only the core knows whether earlier transactions of the call are under way.
            return failure(e);
        }
    }

    /** Replaces lone surrogates, which JSON does not allow. */
    private static JsonObject failure(Throwable cause) {
        return Json.of("failure", new String(cause.toString().getBytes(UTF_8), UTF_8));
    }

    private void checkRunning() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("the thread was interrupted");
        }
        if (closed.getCount() == 0) {
            throw new IllegalStateException("the client is closed");
        }
    }

    /** The core's {@code stake} is null if the call has submitted nothing. */
    private static QuorateException abandoned(JsonObject stake, Throwable cause) {
        String message = "the call was abandoned: " + Objects.toString(cause.getMessage(), cause.toString());
        QuorateException error = stake == null
                ? new QuorateException(QuorateException.Kind.INTERRUPTED, message)
                : new QuorateException(QuorateException.Kind.OUTCOME_UNKNOWN, message + ". " + stake.string("message"),
                        "retry_safe", stake.get("retry_safe", Boolean.class));
        error.initCause(cause);
        return error;
    }

    void close() {
        closed.countDown();
        nodes.forEach(Connections::close);
    }
}
