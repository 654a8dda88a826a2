package org.quorate;

import java.util.*;

/** A committed transaction with its outcome. A call that sends a transaction returns it only if it has succeeded. */
public final class Receipt extends Api.TransactionAnswer {
    private static final String SERVICE = "0x51756f7261746500000000000000000000000003";

    Receipt(Map<String, Object> members) {
        super(members);
    }

    /** Checks that all steps succeeded. Otherwise none took effect. */
    public boolean succeeded() {
        return receipt().status().equals("success");
    }

    /** Checks whether an earlier call with the same idempotency key had already made the payment. */
    public boolean repeated() {
        return find("repeated", Boolean.class).orElse(false);
    }

    /** Returns every amount that the transaction transferred, minted, burned or moved in a contract call. */
    public List<Api.Movement> movements() {
        return Core.offline("movements", Json.of("transaction", transaction(), "receipt", receipt())).list("done", Api.Movement.class);
    }

    /** Returns the forced transfers, changes of holds and other actions that explain the movements. */
    public List<Api.Action> actions() {
        return Core.offline("actions", receipt().with("sender", transaction().account())).list("done", Api.Action.class);
    }

    /** Returns the gas that the transaction's contract calls used. */
    public long gasUsed() {
        return receipt().events().stream().mapToLong(event -> event.find("gas_used", Long.class).orElse(0L)).sum();
    }

    /** Returns the logs that contracts emitted, in order. */
    public List<Api.Log> logs() {
        return receipt().events().stream().flatMap(event -> event.list("logs", Api.Log.class).stream()).toList();
    }

    /** Returns the replies of the chain's service to the steps of {@link Steps#callService}, in order. */
    public List<byte[]> replies() {
        return logs().stream().filter(log -> log.address().equals(SERVICE)).map(log -> log.get("data", byte[].class)).toList();
    }
}
