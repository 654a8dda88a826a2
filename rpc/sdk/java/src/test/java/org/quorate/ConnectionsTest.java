package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import java.io.IOException;
import java.util.*;
import org.junit.jupiter.api.*;

@Timeout(120)
class ConnectionsTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String BODY = "Content-Length: 4\r\n\r\nbody";
    private static final String CHUNKED = OK + "Transfer-Encoding: chunked\r\n\r\n";
    private static final JsonObject REQUEST = Json.of("path", "/", "content_type", "application/json", "timeout_ms", 60_000);

    private static Connections.Response post(String url, Map<String, String> environment) throws IOException {
        Connections connections = new Connections(new Node(url, "secret", null), environment);
        try {
            return connections.post(REQUEST, new byte[0]);
        } finally {
            connections.close();
        }
    }

    @Test
    void everyFramingIsReadAndAClosedConnectionIsReplaced() throws Exception {
        for (String response : List.of(OK + BODY, CHUNKED + "1\r\nb\r\n3\r\nody\r\n0\r\n\r\n", "HTTP/1.0 200 OK\r\n\r\nbody",
                "HTTP/1.1 103 Early Hints\r\n\r\n" + OK + BODY, "HTTP/1.1 307 Moved\r\nLocation: /other\r\n" + BODY)) {
            try (ScriptedServer server = new ScriptedServer(response)) {
                Connections connections = new Connections(new Node(server.url() + "/a%20b/ü/", null, null), Map.of());
                for (int round = 0; round < 2; round++) {
                    assertEquals("body", new String(connections.post(REQUEST, new byte[0]).body(), UTF_8));
                    assertTrue(server.requests.take().startsWith("POST /a%20b/%C3%BC/ HTTP/1.1"));
                }
                connections.close();
            }
        }
    }

    @Test
    void anIncompleteInvalidOrOversizedResponseIsAnError() throws IOException {
        for (String response : List.of("", "SSH-2.0\r\n", OK + "Content-Length: 9\r\n\r\nbody", CHUNKED + "4\r\nbody\r\n",
                OK + "A: b\r\n".repeat(300) + BODY, OK + "A: " + "b".repeat(99_999) + "\r\n" + BODY, OK + "\r\n" + "a".repeat(65 << 20))) {
            try (ScriptedServer server = new ScriptedServer(response)) {
                assertThrows(IOException.class, () -> post(server.url(), Map.of()));
            }
        }
    }

    @Test
    void aSilentServerTimesOut() throws IOException {
        try (ScriptedServer server = new ScriptedServer(null)) {
            Connections connections = new Connections(new Node(server.url(), null, null), Map.of());
            IOException error = assertThrows(IOException.class, () -> connections.post(REQUEST.with("timeout_ms", 50), new byte[0]));
            assertEquals("the request timed out", error.getMessage());
        }
    }

    @Test
    void aProxyGetsNoTokenOfLoopbackOrOfATunnel() throws Exception {
        try (ScriptedServer node = new ScriptedServer(OK + BODY); ScriptedServer proxy = new ScriptedServer("HTTP/1.1 407 No\r\n\r\n")) {
            Map<String, String> environment = Map.of("all_proxy", proxy.url().replace("//", "//a:b@"));
            assertEquals(200, post(node.url(), environment).status());
            assertFalse(node.requests.take().contains("Proxy"));
            assertEquals(407, post("http://node.invalid", environment).status());
            assertTrue(proxy.requests.take().matches("(?s)POST http://.*Bearer secret.*Basic YTpi"));
            assertThrows(IOException.class, () -> post("https://node.invalid", environment));
            assertTrue(proxy.requests.take().matches("CONNECT .*\nHost: .*\nProxy-Authorization: Basic YTpi"));
        }
    }

    @Test
    void aTokenCannotAddAHeaderAndIsNeverShown() {
        Node node = new Node("http://127.0.0.1", "secret\r\nA: b", null);
        QuorateException error = assertThrows(QuorateException.class, () -> Client.builder().node(node).build());
        assertFalse((error + " " + node).contains("secret"));
    }
}
