package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import java.io.IOException;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.*;
import java.util.concurrent.*;
import javax.net.ssl.*;
import org.apache.hc.core5.http.*;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;

/**
 * The connections to one node. No request is sent twice or redirected, because that could hide a payment from the core.
 * The JDK's clients do not fit: HttpURLConnection ignores interrupts, and HttpClient starts slowly.
 */
final class Connections {
    /** A response is copied several times and each of its JSON values takes far more than its text. A full heap stops the core. */
    private static final int RESPONSE_BYTES_MAX = (int) Math.min(64 * Storage.MIB, Runtime.getRuntime().maxMemory() / 32);
    private static final long RESPONSE_VALUES_MAX = Runtime.getRuntime().maxMemory() / 2048;
    private static final Http1Config LIMITS = Http1Config.custom().setMaxLineLength(16 << 10).setMaxHeaderCount(256).build();
    private static final int IDLE_MAX = 256;
    /** A firewall may have dropped a connection that was idle for longer. */
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);
    private static final ScheduledThreadPoolExecutor DEADLINES = new ScheduledThreadPoolExecutor(1, Workers::daemon);

    static {
        DEADLINES.setRemoveOnCancelPolicy(true);
        DEADLINES.setKeepAliveTime(10, TimeUnit.SECONDS);
        DEADLINES.allowCoreThreadTimeOut(true);
    }

    private final Node node;
    private final URI url;
    private final boolean secure;
    private final Proxy proxy;
    private final String proxyHeader;
    private final BlockingDeque<Connection> idle = new LinkedBlockingDeque<>(IDLE_MAX);
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Connections(Node node, Map<String, String> environment) {
        if (node.token() != null && !node.token().strip().matches("[ -~]+")) {
            throw QuorateException.invalid("an API token is empty, or contains characters that HTTP does not allow");
        }
        try {
            url = new URI(new URI(node.url().replaceFirst("/+$", "")).toASCIIString());
        } catch (URISyntaxException e) {
            throw QuorateException.invalid("the URL " + node + " is invalid: " + e.getReason());
        }
        this.node = node;
        secure = "https".equalsIgnoreCase(url.getScheme());
        Map<String, String> variables = new HashMap<>(environment);
        variables.keySet().removeIf(name -> !name.toLowerCase(Locale.ROOT).endsWith("_proxy") && !name.equals("REQUEST_METHOD"));
        JsonObject arguments = Json.of("url", node.url(), "variables", variables);
        proxy = variables.isEmpty() ? null : Core.offline("proxy", arguments).find("done", Proxy.class).orElse(null);
        proxyHeader = proxy == null || proxy.authorization() == null ? "" : "Proxy-Authorization: " + proxy.authorization() + "\r\n";
    }

    Response post(JsonObject request, byte[] body) throws IOException {
        Connection connection = take();
        var deadline = DEADLINES.schedule(connection::close, request.get("timeout_ms", Long.class), TimeUnit.MILLISECONDS);
        boolean reusable = false;
        try {
            if (closed) {
                throw new IOException("the client is closed");
            }
            connection.connect();
            ClassicHttpResponse response = connection.send(head(request, body.length), body);
            connection.parser.receiveResponseEntity(response);
            byte[] content = response.getEntity().getContent().readNBytes(RESPONSE_BYTES_MAX + 1);
            if (content.length > RESPONSE_BYTES_MAX || content.length > RESPONSE_VALUES_MAX && values(content) > RESPONSE_VALUES_MAX) {
                throw new IOException("the response exceeds 64 MiB, or is too large for this JVM's maximum heap, which -Xmx sets");
            }
            reusable = DefaultConnectionReuseStrategy.INSTANCE.keepAlive(null, response, null);
            connection.used = System.nanoTime();
            return new Response(response.getCode(), content);
        } catch (IOException | HttpException | RuntimeException | OutOfMemoryError e) {
            String route = proxy == null ? "" : " (through the proxy " + proxy.host() + ":" + proxy.port() + ")";
            throw new IOException((deadline.getDelay(TimeUnit.NANOSECONDS) <= 0 ? "the request timed out" : e) + route, e);
        } finally {
            if (!(deadline.cancel(false) && reusable && idle.offerFirst(connection))) {
                connection.close();
            }
        }
    }

    /** Counts the values of a JSON text. Users' texts count as one, whatever they contain. */
    private static long values(byte[] json) {
        long count = 0;
        boolean inText = false;
        for (int index = 0; index < json.length; index += json[index] == '\\' ? 2 : 1) {
            inText ^= json[index] == '"';
            count += !inText && "{[,".indexOf(json[index]) >= 0 ? 1 : 0;
        }
        return count;
    }

    private String head(JsonObject request, int length) {
        boolean forwarded = proxy != null && !secure;
        return "POST " + (forwarded ? url : url.getRawPath()) + request.string("path") + " HTTP/1.1\r\n"
                + "Host: " + url.getRawAuthority() + "\r\n"
                + "Content-Type: " + request.string("content_type") + "\r\n"
                + "Content-Length: " + length + "\r\n"
                + (node.token() == null ? "" : "Authorization: Bearer " + node.token().strip() + "\r\n")
                + (forwarded ? proxyHeader : "");
    }

    private Connection take() throws IOException {
        for (Connection connection = idle.pollFirst(); connection != null; connection = idle.pollFirst()) {
            if (connection.isUsable()) {
                return connection;
            }
            connection.close();
        }
        return new Connection();
    }

    void close() {
        closed = true;
        open.forEach(Connection::close);
    }

    record Response(int status, byte[] body) { }

    record Proxy(String host, int port, String authorization) { }

    /** A socket on a channel, so that an interrupt ends its reads and writes. */
    private final class Connection {
        private final SocketChannel channel = SocketChannel.open();
        private Socket socket = channel.socket();
        private DefaultBHttpClientConnection parser;
        private long used;

        Connection() throws IOException {
            open.add(this);
        }

        void connect() throws IOException, HttpException {
            if (channel.isConnected()) {
                return;
            }
            // Unlike URI, URL accepts the underscores in the names of containers.
            String host = url.toURL().getHost();
            int port = url.toURL().getPort() < 0 ? url.toURL().getDefaultPort() : url.toURL().getPort();
            socket.setTcpNoDelay(true);
            socket.connect(proxy == null ? new InetSocketAddress(host, port) : new InetSocketAddress(proxy.host(), proxy.port()));
            if (secure && proxy != null) {
                String target = host + ":" + port;
                int status = send("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + proxyHeader).getCode();
                if (status >= 300) {
                    throw new IOException("the proxy refused the connection with the status " + status);
                }
            }
            if (secure) {
                var factory = node.tls() == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : node.tls().getSocketFactory();
                SSLSocket encrypted = (SSLSocket) factory.createSocket(socket, host, port, true);
                SSLParameters parameters = encrypted.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                encrypted.setSSLParameters(parameters);
                socket = encrypted;
            }
        }

        ClassicHttpResponse send(String head, byte... body) throws IOException, HttpException {
            byte[] start = (head + "\r\n").getBytes(UTF_8);
            socket.getOutputStream().write(ByteBuffer.allocate(start.length + body.length).put(start).put(body).array());
            parser = new DefaultBHttpClientConnection(LIMITS);
            parser.bind(socket);
            ClassicHttpResponse response = parser.receiveResponseHeader();
            while (response.getCode() < 200) {
                response = parser.receiveResponseHeader();
            }
            return response;
        }

        /** Checks that an idle connection is recent, and has neither been closed nor received anything. */
        boolean isUsable() {
            try {
                channel.configureBlocking(false);
                boolean silent = channel.read(ByteBuffer.allocate(1)) == 0;
                channel.configureBlocking(true);
                return silent && System.nanoTime() - used < IDLE_NANOS_MAX;
            } catch (IOException e) {
                return false;
            }
        }

        void close() {
            open.remove(this);
            try {
                channel.close();
            } catch (IOException e) {
                Core.warn("cannot close a connection: " + e);
            }
        }
    }
}
