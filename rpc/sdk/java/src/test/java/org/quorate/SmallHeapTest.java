package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import java.nio.file.Path;
import java.util.*;
import org.junit.jupiter.api.*;

/** Runs a client with a heap of 256 MiB in a process of its own, against a node whose responses are large. */
@Timeout(120)
class SmallHeapTest {
    @Test
    void aLongResponseIsAFailureOfItsNode() throws Exception {
        check("{\"text\":\"" + "a".repeat(60 << 20) + "\"}");
    }

    @Test
    void aShortResponseWithManyValuesIsAFailureOfItsNode() throws Exception {
        check("{\"items\":[" + "{\"\":0},".repeat(900_000) + "0]}");
    }

    @Test
    void aResponseJustWithinBothLimitsIsRead() throws Exception {
        String nested = "{\"\":".repeat(10) + "0" + "}".repeat(10) + ",";
        String printed = call("{\"items\":[" + nested.repeat(11_000) + "\"" + "\\\",".repeat(2_300_000) + "\"]}");
        assertTrue(printed.startsWith("[items]"), printed);
    }

    private static void check(String result) throws Exception {
        String printed = call(result);
        assertTrue(printed.matches("(?s)\\[honest].*UNAVAILABLE .*heap.*"), printed);
    }

    private static String call(String result) throws Exception {
        try (ScriptedServer large = ScriptedServer.responding("result", result);
                ScriptedServer honest = ScriptedServer.responding("result", "{\"honest\":true}")) {
            String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            Process process = new ProcessBuilder(java, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                    Caller.class.getName(), large.url(), honest.url()).redirectErrorStream(true).start();
            String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), printed);
            return printed;
        }
    }

    /** Prints the fields of the result of a call to both nodes, and then the error of a call to the first. */
    static final class Caller {
        private Caller() { }

        public static void main(String[] urls) {
            try (Client both = Client.builder(urls).build(); Client first = Client.builder(urls[0]).build()) {
                System.out.println(both.request("example", Map.of()).call().toMap().keySet());
                try {
                    first.request("example", Map.of()).call();
                } catch (QuorateException e) {
                    System.out.println(e.kind() + " " + e.getMessage());
                }
            }
        }
    }
}
