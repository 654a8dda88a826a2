package org.quorate;

import java.util.*;
import java.util.stream.Stream;

/** An immutable subscription. Its streams are in chain order, and run until closed. By default, they start when you open them. */
public final class Events {
    private final Driver driver;
    private final String conditions;
    private final String since;
    private final Checkpoint checkpoint;

    Events(Driver driver, String conditions, String since, Checkpoint checkpoint) {
        this.driver = driver;
        this.conditions = conditions;
        this.since = since;
        this.checkpoint = checkpoint;
    }

    /** Returns a copy that has only the events that also match this query, such as {@code "account = " + address}. */
    public Events withQuery(String query) {
        return new Events(driver, conditions + " AND " + query, since, checkpoint);
    }

    /** Returns a copy that starts after this cursor, unless a checkpoint has one. */
    public Events withSince(String cursor) {
        return new Events(driver, conditions, Objects.requireNonNull(cursor), checkpoint);
    }

    /**
     * Returns a copy that resumes from a checkpoint, or from the first block if it has no cursor. An event's cursor is stored when
     * you ask for the next event, so the last one can come again. Use {@code forEach}, because a crash loses collected events.
     */
    public Events withCheckpoint(Checkpoint store) {
        return new Events(driver, conditions, since, Objects.requireNonNull(store));
    }

    /** Returns the committed transactions, including those that have failed. */
    public Stream<Event> transactions() {
        return new Position().stream("transaction").map(one -> new Event(one.string("cursor"), one.as(Receipt.class)));
    }

    /** Returns the committed blocks. */
    public Stream<Api.BlockNotice> blocks() {
        return new Position().stream("block").map(notice -> notice.as(Api.BlockNotice.class));
    }

    /** A committed transaction with its position in the chain, which is the same on all nodes. */
    public record Event(String cursor, Receipt receipt) { }

    /** The progress of one stream. */
    private final class Position {
        private final Queue<JsonObject> waiting = new ArrayDeque<>();
        private volatile boolean closed;
        private String saved = checkpoint == null ? null : checkpoint.load().orElse(Objects.requireNonNullElse(since, "0"));
        private String polled = checkpoint == null ? since : saved;

        Stream<JsonObject> stream(String type) {
            if (polled == null) {
                poll(type);
            }
            return Pages.stream(processed -> next(type, processed)).onClose(this::close);
        }

        private JsonObject next(String type, JsonObject processed) {
            if (processed != null && !waiting.isEmpty()) {
                save(processed.string("cursor"));
            }
            while (!closed && waiting.isEmpty()) {
                save(polled);
                poll(type);
            }
            if (!closed && !waiting.element().string("type").equals(type)) {
                throw QuorateException.invalid("the query must not set the type. Use transactions() or blocks()");
            }
            return closed ? null : waiting.remove();
        }

        private void poll(String type) {
            var page = driver.run(JsonObject.class, "poll_events", Json.of("query", "type = " + type + conditions, "since", polled));
            waiting.addAll(page.list("notices", JsonObject.class));
            polled = page.string("cursor");
        }

        private synchronized void close() {
            closed = true;
        }

        private synchronized void save(String cursor) {
            if (!closed && checkpoint != null && !cursor.equals(saved)) {
                checkpoint.save(cursor);
                saved = cursor;
            }
        }
    }
}
