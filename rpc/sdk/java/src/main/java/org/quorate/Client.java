package org.quorate;

import java.math.BigInteger;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A client of one or more nodes of a chain. It fails over between them, and is safe to share between threads. */
public final class Client implements AutoCloseable {
    final Driver driver;
    private final Core core = new Core();
    private final Workers workers = new Workers();
    private final Map<Node, Driver> vaults = new HashMap<>();
    private final Object timeoutMs;

    Client(JsonObject settings, List<Node> nodes) {
        core.run("connect", settings);
        driver = new Driver(core, nodes.stream().map(node -> new Connections(node, System.getenv())).toList());
        timeoutMs = settings.toMap().get("timeout_ms");
    }

    /** Starts the configuration of a client of the nodes with these URLs. */
    public static ClientBuilder builder(String... urls) {
        return new ClientBuilder(List.of(urls));
    }

    /** Returns the typed methods of the node's API. */
    public Methods api() {
        return new Methods(this);
    }

    /** Returns a call of any method of the API. */
    public Request<JsonObject> request(String method, Map<String, ?> params) {
        return new Request<>(this, method, JsonObject.of(params), JsonObject.class);
    }

    /**
     * Runs any call on one of up to 256 daemon threads. If you cancel the future or let it time out, the call is interrupted, and
     * the outcome of its transaction is unknown. With 65,536 calls waiting, the future fails with {@code UNAVAILABLE}.
     */
    public <T> CompletableFuture<T> async(Supplier<T> call) {
        return workers.submit(call);
    }

    /** Returns the chain's id, from the genesis document or else from a node. */
    public String chainId() {
        return driver.run(String.class, "chain_id", Json.of());
    }

    /** Returns the account that was created with this key. */
    public Account account(Signer signer) {
        return account(signer.address(), signer);
    }

    /** Returns an account that has several keys, or whose keys were replaced. */
    public Account account(Address address, Signer... signers) {
        return new Account(this, address, List.of(signers));
    }

    /** Returns the chain's native asset. */
    public Asset nativeAsset() {
        return Core.offline(Asset.class, "native", Json.of());
    }

    /** Looks up the asset that an issuer created with this symbol. */
    public Asset asset(String symbol, Address issuer) {
        return driver.run(Asset.class, "asset", Json.of("symbol", symbol, "issuer", issuer));
    }

    /** Looks up an asset by its id. */
    public Asset assetById(String id) {
        return driver.run(Asset.class, "asset_by_id", Json.of("id", id));
    }

    /** Returns an account's current balance. */
    public Amount balance(Address address, Asset asset) {
        return asset.units(driver.run(BigInteger.class, "balance", Json.of("address", address, "asset", asset)));
    }

    /** Returns an account's balance after the block at this height. */
    public Amount balance(Address address, Asset asset, long height) {
        return asset.units(driver.run(BigInteger.class, "balance", Json.of("address", address, "asset", asset, "height", height)));
    }

    /** Returns the height of the last block at or before a time in ISO 8601. A year, month or day stands for its end in UTC. */
    public long heightAt(String time) {
        return driver.run(Long.class, "height_at", Json.of("time", time));
    }

    /** Runs a read-only query of the chain's service. A client with a genesis document needs the URLs of a quorum of validators. */
    public byte[] queryService(byte[] query) {
        return driver.run(byte[].class, "query_service", Json.of("query", query));
    }

    /** Returns the whole statement for a request from {@link Methods#statement}. It is verified if there is a genesis document. */
    public Statement statement(Methods.StatementRequest request) {
        return driver.run(Statement.class, "statement", Json.of("params", request.params));
    }

    /** Returns the proof of a statement or, if it is too large for one, the proofs of consecutive periods, oldest first. */
    public Stream<Proof> statementProofs(Methods.StatementRequest request) {
        return Pages.follow(request.params, "rest", params -> driver.run(JsonObject.class, "statement_part", Json.of("params", params)))
                .map(part -> part.get("proof", Proof.class));
    }

    /** Returns a subscription to committed transactions or blocks. */
    public Events events() {
        return new Events(driver, "", null, null);
    }

    /** Describes a transaction file for a signer, with the symbols and decimals that the chain has. */
    public Api.Description review(TransactionFile file) {
        return driver.run(Api.Description.class, "review", file.json);
    }

    /** Describes a payment request for its approvers, and reports its state. */
    public PaymentRequest.Review review(PaymentRequest request) {
        return driver.run(PaymentRequest.Review.class, "request_review", request.json);
    }

    /** Checks a transaction file against the current nonce, keys and thresholds of its accounts. */
    public TransactionFile.Approvals approvals(TransactionFile file) {
        JsonObject found = driver.run(JsonObject.class, "approvals", file.json);
        return found.with("void_reason", found.toMap().get("void")).as(TransactionFile.Approvals.class);
    }

    /** Returns a copy with one more signature. It fails if the file is void or the key cannot sign for it. */
    public TransactionFile approve(TransactionFile file, Signer signer) {
        return new TransactionFile(sign("approve", file.json, signer));
    }

    /** Returns a copy with one more approval, which cannot be taken back. The signer signs once for every 21 payments. */
    public PaymentRequest approve(PaymentRequest request, Signer signer) {
        return new PaymentRequest(sign("request_approve", request.json, signer));
    }

    /** Returns a copy with a signed decline, whose reason has at most 280 bytes. The other keys can still approve the request. */
    public PaymentRequest decline(PaymentRequest request, Signer signer, String reason) {
        return new PaymentRequest(sign("request_decline", request.json.with("reason", reason), signer));
    }

    /** Submits a transaction file, and returns its receipt once it has succeeded. It is safe to repeat this. */
    public Receipt submit(TransactionFile file) {
        return driver.run(Receipt.class, "submit", file.json);
    }

    /** Submits an approved payment request. It fails unless the request takes effect completely. It is safe to repeat this. */
    public PaymentRequest.Review submit(PaymentRequest request) {
        return driver.run(PaymentRequest.Review.class, "request_submit", request.json);
    }

    /** Reports for each payment whether it was made. */
    public List<PaymentRequest.Reference> referenceStates(Address payer, List<PaymentRequest.Item> payments) {
        JsonObject arguments = Json.of("payer", payer, "payments", payments);
        return driver.run("request_reference_states", arguments).list("done", PaymentRequest.Reference.class);
    }

    /** Returns a contract, given its ABI or artifact (null for a linked asset) and its storage layout (null for the artifact's). */
    public Contract contract(String address, String abi, String layout) {
        JsonObject opened = Core.offline(JsonObject.class, "open_contract", Json.of("contract", address, "abi", abi, "layout", layout));
        return new Contract(driver, opened.with("contract", opened.string("address")));
    }

    /** Returns a collection in your own organisation's vault. Only that node, over https or loopback, gets the token and the records. */
    public synchronized PrivateCollection collection(Node vault, String id) {
        JsonObject settings = Json.of("vault", Json.of("url", vault.url(), "timeout_ms", timeoutMs));
        driver.run("private_connect", settings);
        vaults.computeIfAbsent(vault, node -> new Driver(core, List.of(new Connections(node, System.getenv()))));
        return new PrivateCollection(vaults.get(vault), settings.with("collection", id, "min_height", 0));
    }

    /** Signs a vault descriptor with the organisation's identity key, and returns the step that publishes it. */
    public Api.Step signVaults(Api.VaultDescriptor descriptor, Signer identity) {
        return sign("sign_vaults", Json.of("descriptor", descriptor), identity).get("done", Api.Step.class);
    }

    /** Signs terms with an identity key. The collection can be null for version 1. First confirm each member's id with that member. */
    public PrivateCollection.SignedTerms signTerms(String collection, Api.CollectionTerms terms, Signer identity) {
        JsonObject arguments = Json.of("collection", collection, "terms", terms);
        return sign("sign_terms", arguments, identity).get("done", PrivateCollection.SignedTerms.class);
    }

    /** Closes the connections, and ends the running calls. Those that may have taken effect fail with {@code OUTCOME_UNKNOWN}. */
    @Override
    public synchronized void close() {
        driver.close();
        vaults.values().forEach(Driver::close);
    }

    private JsonObject sign(String operation, JsonObject arguments, Signer signer) {
        return driver.run(operation, arguments.with("signer", signer.address()), signer);
    }
}
