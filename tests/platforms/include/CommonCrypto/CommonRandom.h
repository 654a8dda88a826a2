/* Stand-in for a header of the macOS SDK that Zig does not ship. See CommonCryptoError.h. */
#pragma once

#include <stddef.h>

int CCRandomGenerateBytes(void *bytes, size_t count);
