package org.quorate;

import static org.junit.jupiter.api.Assertions.*;
import java.io.IOException;
import java.math.*;
import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.time.Instant;
import java.util.*;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValuesTest {
    private static final String CHAIN = "22".repeat(32);
    private static final Asset EUR = new Asset("11".repeat(32), "EUR", null, 2);
    private final LocalSigner signer = LocalSigner.generate(KeyKind.ED25519);

    @Test
    void decimalsAreExactAndNeverRounded() {
        assertEquals("5.25 EUR", EUR.amount(new BigDecimal("5.2500")).toString());
        Amount largest = EUR.units(BigInteger.TWO.pow(128).subtract(BigInteger.ONE));
        assertEquals(largest, EUR.amount(largest.decimal()));
        for (String text : List.of("5.251", "-1", "1e40", "1e999999999")) {
            assertThrows(QuorateException.class, () -> EUR.amount(new BigDecimal(text)));
        }
    }

    @Test
    void largeIntegersAndUnknownVariantsSurviveDecoding() {
        String text = "{\"nonce\":9223372036854775808,\"valid_until\":18446744073709551615,"
                + "\"instructions\":[{\"type\":\"burn\",\"amount\":\"1\"},{\"type\":\"later\",\"rate\":0.5}]}";
        Api.TransactionView view = JsonObject.parse(text).as(Api.TransactionView.class);
        assertEquals(new BigInteger("18446744073709551615"), view.validUntil());
        assertEquals(BigInteger.ONE, assertInstanceOf(Api.BurnStep.class, view.instructions().get(0)).amount());
        assertEquals("later", view.instructions().get(1).type());
        assertEquals(text, view.toJson());
        assertThrows(QuorateException.class, view::nonce);
        assertThrows(QuorateException.class, view::id);
    }

    @Test
    void integersThatAnotherMemberChoosesCanExceedALong() {
        BigInteger largest = new BigInteger("18446744073709551615");
        assertEquals(largest, Json.of("expiry_ms", largest).as(Api.RecordView.class).expiryMs().orElseThrow());
        assertEquals(largest, Json.of("serial", largest).as(Api.VaultDescriptor.class).serial());
    }

    @Test
    void aRevertIsDecodedWithoutTheDataThatANodeChooses() {
        JsonObject details = Json.of("message", "failed", "data", Json.of("#int", "x"));
        assertEquals(Optional.empty(), new QuorateException(details).revert());
        JsonObject revert = Json.of("name", "TooLarge", "args", Json.of("limit", Json.of("#int", "10")));
        assertEquals(Map.of("limit", BigInteger.TEN), new QuorateException(details.with("revert", revert)).revert().orElseThrow().args());
    }

    @Test
    void textIsNeverAltered() {
        int[] points = IntStream.rangeClosed(0, Character.MAX_CODE_POINT).filter(point -> point < 0xd800 || point > 0xdfff).toArray();
        String text = new String(points, 0, points.length);
        assertArrayEquals(points, JsonObject.parse(Json.of("text", text).toJson()).string("text").codePoints().toArray());
        assertThrows(QuorateException.class, () -> Payment.of().withIdempotencyKey("a\ud800"));
        assertThrows(QuorateException.class, () -> Steps.callService("\udc00"));
        assertThrows(NullPointerException.class, () -> Payment.of().withIdempotencyKey(null));
    }

    @Test
    void stringFormsHidePrivateFields() {
        Api.PrivateRecord found = Json.of("fields", Fields.encode(Map.of("secret", new byte[] {-1}))).as(Api.PrivateRecord.class);
        assertArrayEquals(new byte[] {-1}, found.fields().orElseThrow().bytes("secret"));
        QuorateException error = assertThrows(QuorateException.class, () -> found.fields().orElseThrow().text("secret"));
        assertFalse(List.of(found, found.fields(), error).toString().contains("secret"));
    }

    @Test
    void serialisersThatReadFieldsSkipTheSecretKey() throws Exception {
        assertTrue(java.lang.reflect.Modifier.isTransient(LocalSigner.class.getDeclaredField("secret").getModifiers()));
    }

    @Test
    void aTokenRefusesAnAmountOfAnotherAsset() {
        Contract token = new Contract(null, Json.of("contract", EUR.tokenAddress(), "abi", "[]"));
        Asset dollar = new Asset("5a".repeat(32), "USD", EUR.issuer(), 2);
        String transfer = "transfer(address,uint256)";
        assertEquals(signer.address().written(), token.step(transfer, signer, EUR.amount("1.00")).string("payee"));
        QuorateException refusal = assertThrows(QuorateException.class, () -> token.step(transfer, signer, dollar.amount("1.00")));
        assertTrue(refusal.getMessage().contains("the token of another asset"));
    }

    @Test
    void theCoreAcceptsEachKindOfArgument() {
        Address me = signer.address();
        List<Api.Step> steps = Encoding.encode(CHAIN, me, 0, Payment.of(
                Steps.putData(me, "key", new byte[] {1}).withActor(me),
                Steps.createAsset("EUR", 2, BigInteger.ONE).withSupplyMax(BigInteger.TEN),
                Steps.setAccountKeys(me, List.of(new Api.AccountKey(me.hex(), 1)), 1),
                Steps.createHold(EUR.amount("1.00"), me, Instant.parse("2040-01-01T00:00:00Z")).withDigest(CHAIN).withSalt(new byte[32]),
                Steps.freezeHolder(EUR, me, true),
                Deployment.ofInitCode(new byte[32], new byte[1]).step())).instructions();
        assertEquals("6b6579", ((Api.PutDataStep) steps.get(0)).key());
        assertEquals(6, steps.size());
    }

    @Test
    void theCoreAcceptsTheItemsOfAPaymentRequest() throws IOException {
        var items = List.of(new PaymentRequest.Item("a", signer.address(), EUR.amount("1.00"), new byte[] {1}));
        try (ScriptedServer node = ScriptedServer.responding("error", "{\"code\":-32602,\"message\":\"from the node\"}");
                Client client = Client.builder(node.url()).build()) {
            QuorateException error = assertThrows(QuorateException.class, () -> client.referenceStates(signer.address(), items));
            assertTrue(error.getMessage().contains("from the node"), error.getMessage());
        }
    }

    @Test
    void jcaKeysAndLocalKeysSignTransactions() throws GeneralSecurityException {
        KeyPairGenerator curve = KeyPairGenerator.getInstance("EC");
        curve.initialize(256);
        KeyPair edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        assertEquals(LocalSigner.parse(KeyKind.ED25519, edwards.getPrivate().getEncoded()).address(), Signer.of(edwards).address());
        for (Signer key : List.of(Signer.of(edwards), Signer.of(curve.generateKeyPair()), LocalSigner.generate(KeyKind.SECP256K1))) {
            Api.EncodedTxView encoded = Encoding.encode(CHAIN, key.address(), 0, Payment.of(Steps.burn(EUR.amount("1.00"))));
            String signed = Encoding.assemble(CHAIN, encoded.body(), key.sign(List.of(encoded.get("signing_bytes", byte[].class)))).tx();
            assertEquals(List.of(key.address().hex()), Encoding.decode(CHAIN, signed).signers());
        }
    }

    @Test
    void aJcaPairThatCannotSignGetsNoAddress() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        KeyPair mixed = new KeyPair(generator.generateKeyPair().getPublic(), generator.generateKeyPair().getPrivate());
        assertEquals(QuorateException.Kind.SIGNER, assertThrows(QuorateException.class, () -> Signer.of(mixed)).kind());
    }

    @Test
    void aPasskeyGetsAnAddressOnlyWithAValidAssertion() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        Address name = Encoding.keyName(KeyKind.PASSKEY, pair.getPublic().getEncoded());
        assertEquals(name, Signer.passkey(name, challenge -> assertDoesNotThrow(() -> assertion(pair, name, challenge))).address());
        Api.KeySignature stale = assertion(pair, name, new byte[32]);
        assertEquals(QuorateException.Kind.SIGNER, assertThrows(QuorateException.class, () -> Signer.passkey(name, _ -> stale)).kind());
    }

    private static Api.KeySignature assertion(KeyPair pair, Address name, byte[] challenge) throws GeneralSecurityException {
        HexFormat hex = HexFormat.of();
        // The flags say that the user is present and verified.
        String data = "00".repeat(32) + "05" + "00".repeat(4);
        String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(challenge);
        byte[] client = Encoding.utf8("{\"type\":\"webauthn.get\",\"challenge\":\"" + encoded + "\",\"origin\":\"https://bank.example\"}");
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(hex.parseHex(data));
        signature.update(MessageDigest.getInstance("SHA-256").digest(client));
        return new Api.KeySignature(name, hex.formatHex(signature.sign()))
                .withAuthenticatorData(data).withClientData(hex.formatHex(client));
    }

    @Test
    void aKeyFileIsPrivateAndNeverOverwritten(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("key.json");
        signer.save(path, null);
        assertThrows(QuorateException.class, () -> LocalSigner.generate(KeyKind.ED25519).save(path, null));
        assertEquals(signer.address(), Signer.fromFile(path).address());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
        assertEquals(QuorateException.Kind.SIGNER, assertThrows(QuorateException.class, () -> Signer.fromFile(path)).kind());
    }

    @Test
    void aCheckpointInAMissingDirectoryIsAnError(@TempDir Path directory) {
        assertEquals(Optional.empty(), Checkpoint.file(directory.resolve("cursor")).load());
        assertThrows(QuorateException.class, Checkpoint.file(directory.resolve("missing/cursor"))::load);
    }
}
