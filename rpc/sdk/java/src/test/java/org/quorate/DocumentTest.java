package org.quorate;

import static org.junit.jupiter.api.Assertions.*;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocumentTest {
    @Test
    void largeProofsAndPaymentRequestsNeedNoSharedCore() throws ReflectiveOperationException {
        Field field = Core.class.getDeclaredField("SHARED_MAX");
        field.setAccessible(true);
        Semaphore shared = (Semaphore) field.get(null);
        int permits = shared.drainPermits();
        try {
            byte[] invalid = Encoding.utf8("{}" + " ".repeat(64 << 10));
            assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
                assertThrows(QuorateException.class, () -> new Proof(invalid).verify(new Genesis(new byte[0], null)));
                assertThrows(QuorateException.class, () -> PaymentRequest.parse(invalid));
            });
        } finally {
            shared.release(permits);
        }
    }

    @Test
    void aSavedProofIsPrivate(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("proof");
        new Proof(Encoding.utf8("{}")).save(path);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }
}
