package org.quorate.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import java.io.*;
import java.math.*;
import java.nio.file.*;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.net.ssl.*;
import org.quorate.*;

/** The adapter for the scenarios in tests/sdk/conformance. It is in another package, so it can use only the public API. */
final class Adapter {
    private static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);
    private static final Logger LOGGER = Logger.getLogger("org.quorate");
    private static Client client;

    private final JsonObject request;

    private Adapter(JsonObject request) {
        this.request = request;
    }

    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        List<String> warnings = new CopyOnWriteArrayList<>();
        LOGGER.setFilter(entry -> !warnings.add(entry.getMessage()));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            warnings.clear();
            try {
                OUT.println(object("ok", new Adapter(JsonObject.parse(line)).run(), "warnings", warnings).toJson());
            } catch (QuorateException e) {
                OUT.println(object("error", error(e), "warnings", warnings).toJson());
            }
        }
    }

    private Object run() throws IOException, GeneralSecurityException {
        return switch (text("op")) {
            case "connect" -> connect();
            case "amount" -> amount().units().toString();
            case "balance" -> request.find("height", Long.class).map(height -> client.balance(address("address"), asset(), height))
                    .orElseGet(() -> client.balance(address("address"), asset())).units().toString();
            case "account" -> accountView();
            case "transactions" -> client.api().listTransactions().withSender(address("sender")).withOrder("asc").withLimit(1)
                    .stream().map(Api.TransactionRow::id).toList();
            case "transfer" -> receipt(account().send(payment(transfer())));
            case "send" -> receipt(account().send(part("payment").payment()));
            case "send_many" -> account().sendMany(parts("payments").map(Adapter::payment).toList()).stream()
                    .map(one -> one.error() == null ? object("ok", receipt(one.receipt())) : object("error", error(one.error()))).toList();
            case "replace" -> receipt(account().replace(number("nonce"), part("payment").payment()));
            case "cancel" -> receipt(account().replace(number("nonce"), payment()));
            case "status" -> client.api().signedTxStatus(text("transaction")).call().status();
            case "payment_status" -> client.api().paymentStatus(signer().address(), text("idempotency_key")).call().status();
            case "prepare" -> saved(account().prepare(part("payment").payment()), null);
            case "approve" -> approve();
            case "submit" -> receipt(client.submit(TransactionFile.load(path("file"))));
            case "request" -> saved(
                    account().requestPayments(address("payer"), parts("payments").map(Adapter::item).toList(), Duration.ofHours(1)), null);
            case "approve_request" -> approveRequest();
            case "submit_request" -> client.submit(PaymentRequest.load(path("file"))).state();
            case "prove" -> saved(client.request(text("method"), map("params")).proof(), null);
            case "first_event" -> firstEvent();
            case "verify" -> verify();
            case "statement" -> statement(client.statement(client.api().statement(address("address"))));
            case "statement_proofs" -> client.statementProofs(client.api().statement(address("address")))
                    .map(proof -> statement(proof.verifyStatement(genesis()))).toList();
            case "events" -> events();
            case "deploy" -> deploy();
            case "call" -> contract().logs(account().call(contract(), payment(contract().step(text("function"), values("arguments")))))
                    .stream().map(Contract.Decoded::name).toList();
            case "read" -> ((BigInteger) contract().read(text("function"), values("arguments"))).toString();
            case "variable" -> ((BigInteger) contract().variable(text("name"), values("keys")).value()).toString();
            case "call_service" -> new String(account().send(payment(Steps.callService(text("text")))).replies().get(0), UTF_8);
            case "query_service" -> new String(client.queryService(text("text").getBytes(UTF_8)), UTF_8);
            case "private_write" -> writeRecord();
            case "private_search" -> collection().search(map("fields"), true, 0)
                    .map(match -> match.record().fields().orElseThrow().text(text("name"))).toList();
            case "private_disclose" -> collection().disclose(text("commitment"), List.of(text("name")), false)
                    .verifyDisclosure(genesis(), part("vault").text("collection")).records().get(0).fields().text(text("name"));
            case "pay" -> pay();
            default -> throw new IllegalArgumentException(text("op"));
        };
    }

    private Object connect() throws IOException, GeneralSecurityException {
        ClientBuilder builder = Client.builder();
        for (String url : request.list("urls", String.class)) {
            builder.node(new Node(url, option("token").orElse(null), option("ca_file").isPresent() ? tls() : null));
        }
        option("genesis").ifPresent(given -> builder.genesis(genesis()));
        option("trust_file").ifPresent(given -> builder.trustFile(path("trust_file")));
        option("consent").ifPresent(builder::consent);
        request.find("timeout_ms", Long.class).map(Duration::ofMillis).ifPresent(builder::timeout);
        request.find("request_timeout_ms", Long.class).map(Duration::ofMillis).ifPresent(builder::requestTimeout);
        request.find("allow_short_deadlines", Boolean.class).ifPresent(builder::allowShortDeadlines);
        request.find("allow_unchecked_payees", Boolean.class).ifPresent(builder::allowUncheckedPayees);
        request.find("allow_weaker_keys", Boolean.class).ifPresent(builder::allowWeakerKeys);
        request.find("allow_stale", Boolean.class).ifPresent(builder::allowStale);
        request.find("allow_retired_keys", Boolean.class).ifPresent(builder::allowRetiredKeys);
        request.find("allow_http_token", Boolean.class).ifPresent(builder::allowHttpToken);
        Optional<Client> previous = Optional.ofNullable(client);
        client = builder.build();
        previous.ifPresent(Client::close);
        return null;
    }

    private SSLContext tls() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        try (InputStream file = Files.newInputStream(path("ca_file"))) {
            authorities.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private Amount amount() {
        Asset asset = new Asset("11".repeat(32), text("symbol"), null, (int) number("decimals"));
        return asset.amount(text("text"));
    }

    private Object accountView() {
        Methods.AccountRequest call = client.api().account(address("address"));
        Api.AccountViewAnswer view = request.find("min_height", Long.class).map(call::withMinHeight).orElse(call).call();
        return object("nonce", view.nonce(), "height", view.height());
    }

    private Api.Step transfer() {
        Steps.Transfer step = Steps.transfer(address("to"), asset().amount(text("amount")));
        return option("memo").map(step::withMemo).orElse(step);
    }

    private Object approve() {
        TransactionFile file = client.approve(TransactionFile.load(path("file")), signer());
        return saved(file, client.approvals(file).accounts().stream().map(TransactionFile.Approval::weight).toList());
    }

    private Object approveRequest() {
        PaymentRequest approved = client.approve(PaymentRequest.load(path("file")), signer());
        return saved(approved, client.review(approved).state());
    }

    private Object verify() {
        Proof.Verified verified = Proof.load(path("file")).verify(genesis());
        return object("height", verified.height(), "value", verified.value());
    }

    private Object events() {
        Events events = client.events().withQuery("account = " + address("address"));
        events = option("since").map(events::withSince).orElse(events);
        events = option("checkpoint").map(Path::of).map(Checkpoint::file).map(events::withCheckpoint).orElse(events);
        return events.transactions().limit(number("count")).map(event -> receipt(event.receipt())).toList();
    }

    private Object firstEvent() {
        Stream<Events.Event> events = client.events().withQuery("account = " + address("address")).transactions();
        account().send(part("payment").payment());
        return events.findFirst().orElseThrow().receipt().id();
    }

    private Object deploy() throws IOException {
        String artifact = Files.readString(path("artifact"));
        Deployment deployment = Deployment.of(new byte[32], BigInteger.ZERO, artifact, values("arguments"));
        account().call(client.contract(deployment.address(), artifact, null), payment(deployment.step()));
        return deployment.address();
    }

    private Object writeRecord() {
        Api.PrivatePutView stored = collection().put(signer().address(), map("fields"), null, null);
        account().send(payment(stored.step()));
        return stored.commitment();
    }

    private Object pay() {
        Account payer = account();
        Steps.Transfer step = Steps.transfer(address("to"), client.nativeAsset().units(BigInteger.ONE));
        Queue<String> references = new ConcurrentLinkedQueue<>(request.list("references", String.class));
        Stream.generate(() -> client.async(() -> {
            for (String reference = references.poll(); reference != null; reference = references.poll()) {
                sendUntilPaid(payer, Payment.of(step.withMemo(reference)).withIdempotencyKey(reference));
                OUT.println(object("paid", reference).toJson());
            }
            return null;
        })).limit(16).toList().forEach(CompletableFuture::join);
        return null;
    }

    private static void sendUntilPaid(Account payer, Payment payment) {
        while (true) {
            try {
                payer.send(payment);
                return;
            } catch (QuorateException e) {
                if (!e.temporary() || !e.retrySafe()) {
                    throw e;
                }
            }
        }
    }

    private Payment payment() {
        return payment(request.list("steps", Api.Step.class).toArray(Api.Step[]::new));
    }

    private Payment payment(Api.Step... steps) {
        Stream<Signer> coSigners = request.list("co_signers", String.class).stream().map(Path::of).map(Signer::fromFile);
        Payment payment = Payment.of(steps).withCoSigners(coSigners.toArray(Signer[]::new));
        payment = option("idempotency_key").map(payment::withIdempotencyKey).orElse(payment);
        payment = option("sponsor").map(Address::new).map(payment::withSponsor).orElse(payment);
        return request.find("valid_until", Long.class).map(payment::withValidUntil).orElse(payment);
    }

    private PaymentRequest.Item item() {
        return new PaymentRequest.Item(text("reference"), address("to"), asset().amount(text("amount")), text("memo").getBytes(UTF_8));
    }

    private Asset asset() {
        return request.find("asset", JsonObject.class).map(Adapter::new)
                .map(asset -> client.asset(asset.text("symbol"), asset.address("issuer"))).orElse(client.nativeAsset());
    }

    private Genesis genesis() {
        return new Genesis(Genesis.load(path("genesis")).content(), option("trusted_checkpoint").orElse(null));
    }

    private Contract contract() throws IOException {
        return client.contract(text("contract"), Files.readString(path("artifact")), null);
    }

    private PrivateCollection collection() {
        Adapter vault = part("vault");
        return client.collection(new Node(vault.text("url"), vault.text("token"), null), vault.text("collection"));
    }

    private Object saved(Document document, Object result) {
        document.save(path("file"));
        return result;
    }

    private Account account() {
        return client.account(signer());
    }

    private Signer signer() {
        return Signer.fromFile(path("key"));
    }

    private Adapter part(String name) {
        return new Adapter(request.get(name, JsonObject.class));
    }

    private Stream<Adapter> parts(String name) {
        return request.list(name, JsonObject.class).stream().map(Adapter::new);
    }

    private Map<String, Object> map(String name) {
        return part(name).request.toMap();
    }

    private Object[] values(String name) {
        return request.list(name, Object.class).toArray();
    }

    private Optional<String> option(String name) {
        return request.find(name, String.class);
    }

    private String text(String name) {
        return request.get(name, String.class);
    }

    private long number(String name) {
        return request.get(name, Long.class);
    }

    private Path path(String name) {
        return Path.of(text(name));
    }

    private Address address(String name) {
        return new Address(text(name));
    }

    private static JsonObject receipt(Receipt receipt) {
        Stream<JsonObject> movements = receipt.movements().stream().map(one -> object("from", one.from(), "to", one.to(),
                "units", one.amount().toString(), "memo", new String(one.memo(), UTF_8), "asset", one.asset(),
                "reference", one.reference().orElse(null), "contract", one.contract().orElse(false)));
        return object("id", receipt.id(), "height", receipt.height(), "nonce", receipt.transaction().nonce(),
                "repeated", receipt.repeated(), "movements", movements.toList(),
                "actions", receipt.actions().stream().map(Api.Action::type).toList());
    }

    private static JsonObject statement(Statement statement) {
        Stream<JsonObject> lines = statement.movements().stream().map(line -> object("credit", line.credit(),
                "units", statement.amount(line.amount()).units().toString(), "memo", new String(line.memo(), UTF_8)));
        return object("opening", statement.opening().balance().toString(), "closing", statement.closing().balance().toString(),
                "verified", statement.verified(), "lines", lines.toList());
    }

    private static JsonObject error(QuorateException error) {
        return object("kind", error.kind().name().toLowerCase(Locale.ROOT), "message", error.getMessage(), "reason", error.reason(),
                "retry_safe", error.retrySafe(), "temporary", error.temporary(), "revert", error.revert().map(Contract.Decoded::name),
                "transaction", error.transaction().map(QuorateException.SignedTransaction::tx));
    }

    private static JsonObject object(Object... pairs) {
        Map<String, Object> members = new HashMap<>();
        for (int index = 0; index < pairs.length; index += 2) {
            members.put((String) pairs[index], pairs[index + 1] instanceof Optional<?> value ? value.orElse(null) : pairs[index + 1]);
        }
        return JsonObject.of(members);
    }
}
