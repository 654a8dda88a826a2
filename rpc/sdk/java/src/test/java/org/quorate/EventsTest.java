package org.quorate;

import static org.junit.jupiter.api.Assertions.*;
import java.io.IOException;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EventsTest {
    @Test
    void aClosedStreamDeliversAndSavesNothing(@TempDir Path directory) throws IOException {
        Checkpoint checkpoint = Checkpoint.file(directory.resolve("cursor"));
        try (ScriptedServer server = serving(block(1), block(2), block(3)); Client client = Client.builder(server.url()).build()) {
            Stream<Api.BlockNotice> stream = client.events().withCheckpoint(checkpoint).blocks();
            Iterator<Api.BlockNotice> blocks = stream.iterator();
            assertEquals(1, blocks.next().height());
            assertEquals(2, blocks.next().height());
            stream.close();
            assertFalse(blocks.hasNext());
            assertEquals("1", checkpoint.load().orElseThrow());
        }
    }

    @Test
    void anotherThreadEndsAnIdleStream() throws Exception {
        try (ScriptedServer server = serving(); Client client = Client.builder(server.url()).build()) {
            Stream<Events.Event> stream = client.events().withSince("0").transactions();
            Future<Long> delivered = client.async(stream::count);
            server.requests.take();
            stream.close();
            assertEquals(0, delivered.get());
        }
    }

    @Test
    void closingWaitsForACheckpointThatIsBeingSaved() throws Exception {
        PausedCheckpoint checkpoint = new PausedCheckpoint(new Semaphore(0), new Semaphore(0));
        try (ScriptedServer server = serving(block(1), block(2)); Client client = Client.builder(server.url()).build()) {
            Stream<Api.BlockNotice> stream = client.events().withCheckpoint(checkpoint).blocks();
            Future<Long> delivered = client.async(() -> stream.limit(2).count());
            checkpoint.started().acquire();
            Thread closing = Workers.daemon(stream::close);
            closing.start();
            while (closing.getState() == Thread.State.RUNNABLE) {
                Thread.yield();
            }
            boolean waited = closing.getState() != Thread.State.TERMINATED;
            checkpoint.allowed().release();
            delivered.get();
            assertTrue(waited);
        }
    }

    private static JsonObject block(int height) {
        return Json.of("type", "block", "cursor", Integer.toString(height), "height", height, "hash", "ab".repeat(32),
                "timestamp_ms", 0, "transactions", 0);
    }

    private static ScriptedServer serving(JsonObject... notices) throws IOException {
        JsonObject page = Json.of("cursor", "3", "trust", "node", "notices", List.of(notices));
        return ScriptedServer.responding("result", page.toJson());
    }

    private record PausedCheckpoint(Semaphore started, Semaphore allowed) implements Checkpoint {
        @Override
        public Optional<String> load() {
            return Optional.empty();
        }

        @Override
        public void save(String cursor) {
            started.release();
            allowed.acquireUninterruptibly();
        }
    }
}
