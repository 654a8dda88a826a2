package org.quorate;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.stream.Stream;

/** The settings of a new client. Get them from {@link Client#builder}. */
public final class ClientBuilder {
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Object> settings = new HashMap<>();
    private Node ethereum;

    ClientBuilder(List<String> urls) {
        urls.forEach(url -> node(new Node(url, null, null)));
        settings.put("consent", System.getenv("QUORATE_CONSENT"));
    }

    /** Makes the client verify responses. Without a genesis document, it trusts the nodes. */
    public ClientBuilder genesis(Genesis genesis) {
        settings.putAll(genesis.json().toMap());
        return this;
    }

    /** Sets the file in which the client remembers the verified validator sets between runs. The first call creates it. */
    public ClientBuilder trustFile(Path path) {
        return set("trust_file", path.toString());
    }

    /** Adds a node that needs an API token or TLS settings. */
    public ClientBuilder node(Node node) {
        nodes.add(node);
        return this;
    }

    /** Sets the Ethereum API to which {@link Account#ethereumRequest} passes reads. */
    public ClientBuilder ethereum(Node node) {
        ethereum = node;
        return set("ethereum", node.url());
    }

    /** Sets the time for which a call tries to learn a transaction's outcome, or waits for a vault. The default is 60 seconds. */
    public ClientBuilder timeout(Duration timeout) {
        return set("timeout_ms", timeout.toMillis());
    }

    /** Sets the time limit of one request. The default is 10 seconds. */
    public ClientBuilder requestTimeout(Duration limit) {
        return set("request_timeout_ms", limit.toMillis());
    }

    /**
     * Sets the id of the only organisation to which an account's first signature or a step may give its consent, or {@code refuse}.
     * The default is {@code QUORATE_CONSENT}, or else to consent only by a step that names the organisation.
     */
    public ClientBuilder consent(String policy) {
        return set("consent", policy);
    }

    /** Allows a hold with a digest whose deadline is less than three hours away, and a claim in a hold's last ten minutes. */
    public ClientBuilder allowShortDeadlines(boolean allow) {
        return set("allow_short_deadlines", allow);
    }

    /** Allows the claim of a hold from which forced transfers have taken a part. */
    public ClientBuilder allowSeizedHolds(boolean allow) {
        return set("allow_seized_holds", allow);
    }

    /** Allows a payment to an address at which nobody may be able to spend. */
    public ClientBuilder allowUncheckedPayees(boolean allow) {
        return set("allow_unchecked_payees", allow);
    }

    /** Allows a change of an account's keys after which fewer of its present keys suffice. */
    public ClientBuilder allowWeakerKeys(boolean allow) {
        return set("allow_weaker_keys", allow);
    }

    /** Allows the latest state of a node that is catching up or reaches no quorum. */
    public ClientBuilder allowStale(boolean allow) {
        return set("allow_stale", allow);
    }

    /** Allows a block of an ended epoch on its signatures alone, without downloading the headers up to the epoch's end. */
    public ClientBuilder allowRetiredKeys(boolean allow) {
        return set("allow_retired_keys", allow);
    }

    /** Allows a token for an http URL that is not on loopback, although the network can read it. */
    public ClientBuilder allowHttpToken(boolean allow) {
        return set("allow_http_token", allow);
    }

    /** Creates the client, which connects on its first request. */
    public Client build() {
        JsonObject arguments = JsonObject.of(settings).with("urls", nodes.stream().map(Node::url).toList());
        List<Node> all = Stream.concat(nodes.stream(), Stream.ofNullable(ethereum)).toList();
        List<String> tokenUrls = all.stream().filter(node -> node.token() != null).map(Node::url).toList();
        return new Client(arguments.with("token_urls", tokenUrls), all);
    }

    private ClientBuilder set(String name, Object value) {
        settings.put(name, Objects.requireNonNull(value));
        return this;
    }
}
