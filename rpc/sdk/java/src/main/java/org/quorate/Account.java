package org.quorate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** An account whose keys the application has. It manages the nonces, and is safe to share between threads. */
public final class Account {
    private final Client client;
    private final Address address;
    private final List<Signer> signers;

    Account(Client client, Address address, List<Signer> signers) {
        this.client = client;
        this.address = address;
        this.signers = signers;
    }

    /** Returns the account's address. */
    public Address address() {
        return address;
    }

    /** Sends a transaction, and returns its receipt once it has succeeded. With an idempotency key, it is always safe to repeat. */
    public Receipt send(Payment payment) {
        return run("send", payment.json, payment.coSigners).get("done", Receipt.class);
    }

    /** Runs {@link #send} with {@link Client#async}. */
    public CompletableFuture<Receipt> sendAsync(Payment payment) {
        return client.async(() -> send(payment));
    }

    /**
     * Sends many transactions much faster than {@link #send}, and returns the result of each, in order. It throws only before
     * anything is sent, or with {@code OUTCOME_UNKNOWN} if it is interrupted.
     */
    public List<Result> sendMany(List<Payment> payments) {
        Signer[] coSigners = payments.stream().flatMap(payment -> Stream.of(payment.coSigners)).distinct().toArray(Signer[]::new);
        JsonObject arguments = Json.of("transactions", payments.stream().map(payment -> payment.json).toList());
        return run("send_many", arguments, coSigners).list("done", Receipt.class).stream()
                .map(one -> one.has("error") ? new Result(null, new QuorateException(one.get("error", JsonObject.class)))
                        : new Result(one, null)).toList();
    }

    /** Sends one step of a contract or its deployment, after checking it for mistakes that lose funds. It decodes a revert. */
    public Receipt call(Contract contract, Payment payment) {
        JsonObject frame = run("send_call", payment.json.with("abi", contract.json.string("abi")), payment.coSigners);
        return QuorateException.check(frame.get("done", JsonObject.class)).get("ok", Receipt.class);
    }

    /** Signs a transaction for others to sign too. It becomes void if the account sends anything else before it. */
    public TransactionFile prepare(Payment payment) {
        return new TransactionFile(run("prepare", payment.json, payment.coSigners));
    }

    /**
     * Sends a transaction in place of the pending one with this nonce. A payment without steps cancels that one, and also cancels
     * its own idempotency key for good. After any error, the pending transaction may have been committed, or may still be.
     * After {@code NEVER_COMMITTED}, the winner can also be an earlier attempt at this replacement, so check that before you pay again.
     */
    public Receipt replace(long nonce, Payment payment) {
        return run("replace", payment.json.with("nonce", nonce), payment.coSigners).get("done", Receipt.class);
    }

    /** Uses up a nonce with an empty transaction. Returns false if another transaction used it first. */
    public boolean skipNonce(long nonce) {
        return run("skip_nonce", Json.of("nonce", nonce)).get("done", Boolean.class);
    }

    /**
     * Creates a request for up to 21,000 payments from the payer, which lasts at most 366 days. This account's first key is the
     * author. Its signatures must be deterministic, as those of key files are, and those of JCA's ECDSA are not.
     */
    public PaymentRequest requestPayments(Address payer, List<PaymentRequest.Item> payments, Duration lifetime) {
        JsonObject arguments = Json.of("payer", payer, "payments", payments, "lifetime_ms", lifetime.toMillis());
        return new PaymentRequest(run("request_payments", arguments));
    }

    /** Creates a request that cancels the unused references of another for ever, once it has been approved and submitted. */
    public PaymentRequest requestCancellation(PaymentRequest request) {
        return new PaymentRequest(run("request_cancellation", request.json));
    }

    /** Makes a request of this author void. Check the result's state, because a submission may have been first. */
    public PaymentRequest.Review withdrawRequest(PaymentRequest request) {
        return run("request_withdraw", request.json).get("done", PaymentRequest.Review.class);
    }

    /** Makes all open requests of this author void, and returns their number. Check {@link Client#referenceStates} next. */
    public long withdrawAllRequests() {
        return run("request_withdraw_all", Json.of()).get("done", Long.class);
    }

    /** Returns the steps with which an admin lets this account keep so many requests open. Send up to 63 in one transaction. */
    public List<Api.Step> carrierRegistrations(int count) {
        return run("request_registrations", Json.of("count", count)).list("done", Api.Step.class);
    }

    /** Returns the response to an Ethereum JSON-RPC request. It turns {@code eth_sendTransaction} into a native contract call. */
    public JsonObject ethereumRequest(String request) {
        return run("ethereum_request", Json.of("request", request)).get("done", JsonObject.class);
    }

    private JsonObject run(String operation, JsonObject arguments, Signer... coSigners) {
        Signer[] all = Stream.concat(signers.stream(), Stream.of(coSigners)).toArray(Signer[]::new);
        return client.driver.run(operation, arguments.with("address", address, "signers", signers), all);
    }

    /** The receipt or the error of one transaction of a batch. The other is null. */
    public record Result(Receipt receipt, QuorateException error) { }
}
