package org.quorate;

import java.math.BigInteger;
import java.util.*;

/**
 * A contract with its JSON ABI. Solidity values are {@code BigInteger}, {@code Boolean}, {@code String}, {@code byte[]}, lists and maps.
 * An argument can also be an {@code int}, a {@code long}, an {@link Address}, an {@link Asset} or an {@link Amount}.
 */
public final class Contract {
    final JsonObject json;
    private final Driver driver;

    Contract(Driver driver, JsonObject json) {
        this.driver = driver;
        this.json = json;
    }

    /** Returns the Ethereum address, with its checksum. */
    public String address() {
        return json.string("contract");
    }

    /** Returns a copy that reads and proves the state after the block at this height. */
    public Contract withHeight(long height) {
        return new Contract(driver, json.with("height", height));
    }

    /** Returns a copy whose reads have this {@code msg.sender}. */
    public Contract withCaller(Address caller) {
        return new Contract(driver, json.with("from", caller.evm()));
    }

    /** Returns the step that calls a function, for {@link Account#call}. The name can be a signature, to choose an overload. */
    public Steps.CallContract step(String function, Object... arguments) {
        return payableStep(BigInteger.ZERO, function, arguments);
    }

    /** Returns the step that calls a function with native units. It fails if the function is not payable. */
    public Steps.CallContract payableStep(BigInteger value, String function, Object... arguments) {
        List<String> assets = Arrays.stream(arguments).filter(Amount.class::isInstance)
                .map(amount -> ((Amount) amount).asset().id()).toList();
        JsonObject call = json.with("function", function, "arguments", Solidity.encode(arguments))
                .with("value", value.toString(), "assets", assets);
        JsonObject encoded = Core.offline(JsonObject.class, "encode_call", call);
        Steps.CallContract step = Steps.callContract(address()).withInput(encoded.get("input", byte[].class)).withValue(value);
        if (!encoded.has("payee")) {
            return step;
        }
        Object payee = arguments[encoded.get("payee", BigInteger.class).intValue()];
        return step.withPayee(switch (payee) {
            case Address account -> account.written();
            case Signer signer -> signer.address().written();
            default -> Solidity.encode(payee).toString();
        });
    }

    /** Runs a function without a transaction. The result has no proof, unlike that of {@link #variable}. */
    public Object read(String function, Object... arguments) {
        JsonObject call = json.with("function", function, "arguments", Solidity.encode(arguments));
        return Solidity.decode(QuorateException.check(driver.run(JsonObject.class, "read_contract", call))).toMap().get("ok");
    }

    /** Decodes the logs that this contract emitted in a transaction. It omits the events that the ABI lacks. */
    public List<Decoded> logs(Receipt receipt) {
        return Solidity.decode(Core.offline("decode_logs", json.with("events", receipt.receipt().events()))).list("done", Decoded.class);
    }

    /** Decodes {@link QuorateException#revertData}, if the ABI or Solidity defines that error. */
    public Optional<Decoded> revert(byte[] data) {
        return Solidity.decode(Core.offline("decode_revert", json.with("data", data))).find("done", Decoded.class);
    }

    /** Reads a storage variable, with a key for each mapping or array. It is verified if the client has a genesis document. */
    public Variable variable(String name, Object... keys) {
        JsonObject path = json.with("name", name, "keys", Solidity.encode(keys));
        return Solidity.decode(driver.run("contract_variable", path)).get("done", Variable.class);
    }

    /** Fetches the proof of a storage variable, for {@link Proof#verifyVariable}. */
    public Proof proveVariable(String name, Object... keys) {
        return driver.run(Proof.class, "prove_variable", json.with("name", name, "keys", Solidity.encode(keys)));
    }

    /** Fetches the proof of the contract's code, for {@link Proof#verifyCode}. */
    public Proof proveCode() {
        return driver.run(Proof.class, "prove_code", json);
    }

    /** An event or an error. An argument without a name has its position as the key. The text is safe to print. */
    public record Decoded(String name, String signature, Map<String, Object> args, String text) { }

    /** The value of a storage variable after the block at a height, with its Solidity type. */
    public record Variable(String address, String path, String type, String slot, Object value, long height, long timestampMs) { }
}
