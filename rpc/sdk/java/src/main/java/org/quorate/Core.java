package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import java.security.SecureRandom;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.core.Machine;

/** One instance of the Rust SDK's WebAssembly module, which any thread can use. {@code rpc/sdk/wasm} describes its frames. */
final class Core {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final AtomicLong TASKS = new AtomicLong();
    private static final long START_NANOS = System.nanoTime();
    /** The instances for operations that keep no state. */
    private static final Queue<Core> SHARED = new ConcurrentLinkedQueue<>();
    private static final Semaphore SHARED_MAX = new Semaphore(4);
    private static final Semaphore LARGE_MAX = new Semaphore(2);
    /** Longer arguments, such as a large proof, would delay the signatures of all clients and grow a memory that cannot shrink. */
    private static final int SHARED_CHARS_MAX = 128 << 10;

    private final Machine machine = new Machine();
    private boolean stopped;

    static <T> T offline(Class<T> type, String operation, JsonObject arguments) {
        return offline(operation, arguments).get("done", type);
    }

    /** Runs an operation that needs neither a client nor I/O. Only a large one gets its own instance, which takes milliseconds to load. */
    static JsonObject offline(String operation, JsonObject arguments) {
        if (arguments.toJson().length() > SHARED_CHARS_MAX) {
            LARGE_MAX.acquireUninterruptibly();
            try {
                return new Core().run(operation, arguments);
            } finally {
                LARGE_MAX.release();
            }
        }
        Core core = null;
        SHARED_MAX.acquireUninterruptibly();
        try {
            core = Objects.requireNonNullElseGet(SHARED.poll(), Core::new);
            return core.run(operation, arguments);
        } finally {
            if (core != null && !core.stopped) {
                SHARED.add(core);
            }
            SHARED_MAX.release();
        }
    }

    static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static void warn(String warning) {
        System.getLogger("org.quorate").log(System.Logger.Level.WARNING, warning);
    }

    /** Runs an operation that needs no I/O, and returns its frame, whose field {@code done} is the result. */
    JsonObject run(String operation, JsonObject arguments) {
        Task task = new Task();
        task.start(operation, arguments);
        return QuorateException.check(task.header);
    }

    private synchronized byte[] exchange(byte[] header, byte[] body) {
        if (stopped) {
            throw new QuorateException(QuorateException.Kind.INTERRUPTED, "the SDK's core has stopped. Create a new client");
        }
        // Anything that is thrown inside the module leaves its memory inconsistent.
        stopped = true;
        try {
            byte[] frame = machine.exchange(header, body);
            stopped = false;
            return frame;
        } catch (RuntimeException | VirtualMachineError e) {
            throw new QuorateException(QuorateException.Kind.INTERRUPTED, "the SDK's core has stopped: " + e);
        }
    }

    /** An operation with its latest output frame. Closing it cancels it, which frees its nonces. */
    final class Task implements AutoCloseable {
        JsonObject header = Json.of();
        byte[] body;
        private final long number = TASKS.incrementAndGet();

        void start(String operation, JsonObject arguments) {
            advance(Json.of("operation", operation, "arguments", arguments, "random", random(16)));
        }

        void resume(JsonObject result, byte... response) {
            advance(Json.of("result", result), response);
        }

        boolean isWaiting() {
            return !header.toMap().containsKey("done") && !header.has("error");
        }

        @Override
        public void close() {
            if (isWaiting()) {
                advance(Json.of());
            }
        }

        private void advance(JsonObject fields, byte... response) {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - START_NANOS);
            JsonObject input = fields.with("task", number, "elapsed_ms", elapsedMs, "unix_ms", System.currentTimeMillis());
            byte[] frame = exchange((input.toJson() + "\n").getBytes(UTF_8), response);
            int end = 0;
            while (end < frame.length && frame[end] != '\n') {
                end++;
            }
            header = JsonObject.parse(new String(frame, 0, end, UTF_8));
            body = Arrays.copyOfRange(frame, Math.min(end + 1, frame.length), frame.length);
            header.list("warnings", String.class).forEach(Core::warn);
        }
    }
}
