/* Stand-in for a header of the macOS SDK that Zig does not ship. It declares only what mimalloc uses, so that
   tests/platforms/check.sh can compile that allocator. A build on macOS uses the real header. */
#pragma once

enum { kCCSuccess = 0 };
