package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import java.io.*;
import java.net.*;
import java.util.Map;
import java.util.concurrent.*;
import java.util.stream.Collectors;

/** A loopback server that sends one response on each connection and closes it. Without a response, it stays silent. */
final class ScriptedServer implements AutoCloseable {
    /** The head of each request, which is added once the response has been sent. */
    final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private final ServerSocket listener = listen();

    ScriptedServer(String response) throws IOException {
        this(Map.of(), response);
    }

    /** Answers the JSON-RPC methods that have a result without recording them in {@link #requests}. */
    ScriptedServer(Map<String, String> results, String response) throws IOException {
        Workers.daemon(() -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    serve(socket, results, response);
                } catch (IOException e) {
                    requests.add(e.toString());
                }
            }
        }).start();
    }

    /** Serves a JSON-RPC response, given its member {@code result} or {@code error}. */
    static ScriptedServer responding(String member, String json) throws IOException {
        return new ScriptedServer(envelope(member, json));
    }

    private static String envelope(String member, String json) {
        String body = "{\"jsonrpc\":\"2.0\",\"id\":1,\"" + member + "\":" + json + "}";
        return "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private void serve(Socket socket, Map<String, String> results, String response) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String head = input.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
        String result = results.isEmpty() ? null : results.get(method(head, input));
        if (result != null) {
            socket.getOutputStream().write(envelope("result", result).getBytes(UTF_8));
            return;
        }
        if (response != null) {
            socket.getOutputStream().write(response.getBytes(UTF_8));
            socket.shutdownOutput();
        }
        requests.add(head);
        socket.getInputStream().readAllBytes();
    }

    /** Reads a request's body, and returns its method. A batch of transactions has none. */
    private static String method(String head, Reader input) throws IOException {
        if (!head.contains("application/json")) {
            return "";
        }
        StringBuilder body = new StringBuilder();
        for (int left = Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*", "$1")); left > 0; left--) {
            body.append((char) input.read());
        }
        return JsonObject.parse(body.toString()).string("method");
    }

    private static ServerSocket listen() throws IOException {
        int first = Integer.parseInt(System.getenv().getOrDefault("QUORATE_TEST_PORT", "20000"));
        for (int port = first; true; port++) {
            try {
                return new ServerSocket(port, 16, InetAddress.getByName("127.0.0.1"));
            } catch (IOException e) {
                if (port == first + 400) {
                    throw e;
                }
            }
        }
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
