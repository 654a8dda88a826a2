package org.quorate;

import static org.junit.jupiter.api.Assertions.*;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.BiFunction;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class InterruptionTest {
    private final Signer signer = LocalSigner.generate(KeyKind.ED25519);
    private final Payment payment = Payment.of(Steps.requireHeightBelow(9));
    /** The responses that a client needs before it can sign a payment. */
    private final Map<String, String> reads = Map.of(
            "status", """
                {"chain_id":"%1$s","name":"","version":"","build":"","height":1,"block_hash":"%1$s","result_hash":"%1$s",
                "state_root":"%1$s","timestamp_ms":0,"epoch":0,"view":0,"primary":0,"voting":false,"catching_up":false,"peers":0,
                "mempool_transactions":0}""".formatted("ab".repeat(32)),
            "pending_nonce", """
                {"nonce":0,"pending_nonce":0,"pending":0,"missing":[],"height":1,"trust":"node"}""",
            "payment_status", """
                {"status":"unknown","reason":"not_seen","message":"","height":1}""",
            "data_many", """
                {"entries":[null],"height":1,"timestamp_ms":0,"age_ms":0}""",
            "rules", """
                {"version":4,"decided_ms":0,"height":1,"timestamp_ms":0,"age_ms":0}""",
            "account", """
                {"address":"%s","bech32m":"","nonce":0,"balances":[],"holdings":0,"status":"active","roles":[],"keys":[],"threshold":0,
                "quota":{"work_left":0,"state_bytes":0},"height":1,"timestamp_ms":0,"age_ms":0}""".formatted(signer.address().hex()));

    @Test
    void cancellingAFutureEndsItsCallWithAnUnknownOutcome() throws Exception {
        try (ScriptedServer server = new ScriptedServer(reads, null); Client client = Client.builder(server.url()).build()) {
            CompletableFuture<QuorateException> error = new CompletableFuture<>();
            Account account = client.account(signer);
            Future<?> call = client.async(() -> error.complete(assertThrows(QuorateException.class, () -> account.send(payment))));
            server.requests.take();
            call.cancel(false);
            assertEquals(QuorateException.Kind.OUTCOME_UNKNOWN, error.get().kind());
            assertFalse(error.get().retrySafe());
        }
    }

    @Test
    void aPaymentThatIsNotSignedYetHasAKnownOutcome() throws Exception {
        QuorateException error = closeDuring(Map.of(), (client, node) -> client.account(signer).send(payment));
        assertEquals(QuorateException.Kind.INTERRUPTED, error.kind());
    }

    @Test
    void aPaymentWithAKeyIsSafeToRepeat() throws Exception {
        QuorateException error = closeDuring(reads, (client, node) -> client.account(signer).send(payment.withIdempotencyKey("a")));
        assertEquals(QuorateException.Kind.OUTCOME_UNKNOWN, error.kind());
        assertTrue(error.retrySafe());
    }

    @Test
    void aCancellationIsSafeToRepeatButAReplacementIsNot() throws Exception {
        QuorateException cancellation = closeDuring(reads, (client, node) -> client.account(signer).replace(0, Payment.of()));
        assertEquals(QuorateException.Kind.OUTCOME_UNKNOWN, cancellation.kind());
        assertTrue(cancellation.retrySafe());
        assertFalse(closeDuring(reads, (client, node) -> client.account(signer).replace(0, payment)).retrySafe());
    }

    @Test
    void anErasureMayHaveRecordedItsConsent() throws Exception {
        String id = "11".repeat(32);
        QuorateException error = closeDuring(Map.of(), (client, vault) -> client.collection(vault, id).erase(id));
        assertEquals(QuorateException.Kind.OUTCOME_UNKNOWN, error.kind());
        assertTrue(error.retrySafe());
        assertTrue(error.getMessage().contains("consent"), error.getMessage());
    }

    @Test
    void closingEndsRunningCallsAndRejectsNewOnes() throws Exception {
        try (ScriptedServer server = new ScriptedServer(reads, null)) {
            Client client = Client.builder(server.url()).build();
            Account account = client.account(signer);
            Future<?> batch = client.async(() -> account.sendMany(List.of(payment, payment)));
            server.requests.take();
            client.close();
            assertFalse(failure(batch).retrySafe());
            assertEquals(QuorateException.Kind.INTERRUPTED, failure(account.sendAsync(payment)).kind());
        }
    }

    @Test
    void theCoreIgnoresAnInterruptAndKeepsTheFlag() {
        Thread.currentThread().interrupt();
        assertEquals(KeyKind.ED25519, signer.address().kind());
        assertTrue(Thread.interrupted());
    }

    @Test
    void anInterruptedThreadSavesItsCheckpoint(@TempDir Path directory) {
        Checkpoint checkpoint = Checkpoint.file(directory.resolve("cursor"));
        Thread.currentThread().interrupt();
        checkpoint.save("7.1");
        assertTrue(Thread.interrupted());
        assertEquals("7.1", checkpoint.load().orElseThrow());
    }

    /** Closes a client once the call has sent a request that has no result, and returns the call's error. */
    private static QuorateException closeDuring(Map<String, String> results, BiFunction<Client, Node, ?> call) throws Exception {
        try (ScriptedServer server = new ScriptedServer(results, null)) {
            Client client = Client.builder(server.url()).build();
            Future<?> running = client.async(() -> call.apply(client, new Node(server.url(), "token", null)));
            server.requests.take();
            client.close();
            return failure(running);
        }
    }

    private static QuorateException failure(Future<?> call) {
        return (QuorateException) assertThrows(ExecutionException.class, call::get).getCause();
    }
}
