"""Compiles the core for this machine, and keeps the result in the user's cache directory.

The optimising compiler takes several seconds. If its result cannot be kept, each process uses the baseline compiler instead.
"""

import contextlib
import functools
import hashlib
import os
import pkgutil
import platform
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import wasmtime

from ._files import MIB

#: The number of compiled modules that stay in the cache. Each takes about 8 MiB.
CACHED_MODULES = 4
#: The number of compiler threads under a limit of the address space, of which each thread takes 64 MiB.
LIMITED_THREADS = 4
#: The value of `WASMTIME_STRATEGY_WINCH` in Wasmtime's C API. The Python package has no name for it.
BASELINE_STRATEGY = 2
EMPTY_MODULE = b"\0asm\1\0\0\0"


def _is_address_space_limited() -> bool:
    if sys.platform == "win32":
        return False
    import resource

    return resource.getrlimit(resource.RLIMIT_AS)[0] != resource.RLIM_INFINITY


def _config() -> wasmtime.Config:
    config = wasmtime.Config()
    if _is_address_space_limited():
        # By default, each instance reserves over 4 GiB, which spares the code its bounds checks.
        config.memory_reservation = 32 * MIB
        config.memory_reservation_for_growth = 128 * MIB
        config.memory_guard_size = 64 * 1024
    return config


@contextlib.contextmanager
def _bounded_threads() -> Iterator[None]:
    """Limits the pool of threads that Wasmtime starts for its first compilation."""
    if _is_address_space_limited() and "RAYON_NUM_THREADS" not in os.environ:
        os.environ["RAYON_NUM_THREADS"] = str(min(os.cpu_count() or 1, LIMITED_THREADS))
        try:
            yield
        finally:
            del os.environ["RAYON_NUM_THREADS"]
    else:
        yield


def _is_private(status: os.stat_result) -> bool:
    """Checks that only the user and root can write to a file or directory. The cache holds machine code."""
    return sys.platform == "win32" or (status.st_uid in (0, os.geteuid()) and not status.st_mode & 0o022)


def _cache_file(wasm: bytes) -> Path | None:
    """Returns the file for the compiled module, or `None` if the user has no directory that others cannot write to."""
    directory = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "quorate")
    if not directory.is_absolute():
        return None
    try:
        directory.mkdir(mode=0o755, parents=True, exist_ok=True)
        status = directory.lstat()
    except OSError:
        return None
    if not _is_private(status):
        return None
    # A compiled module records Wasmtime's version, its settings and the processor's features, so an empty one identifies them.
    config = _config()
    config.parallel_compilation = False
    digest = hashlib.sha256(wasm + wasmtime.Module(wasmtime.Engine(config), EMPTY_MODULE).serialize())
    return directory / f"core-{digest.hexdigest()[:32]}.bin"


def _open_in_place(name: str, flags: int) -> int:
    """Opens a file without following a symbolic link or waiting for a pipe."""
    return os.open(name, flags | getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_NONBLOCK", 0))


def _load(engine: wasmtime.Engine, file: Path) -> wasmtime.Module | None:
    """Loads a cached module, unless it is missing, damaged or open to other users."""
    with contextlib.suppress(OSError, wasmtime.WasmtimeError), open(file, "rb", opener=_open_in_place) as content:
        # Whoever can write to a directory above could have replaced the one that was checked.
        if not _is_private(os.fstat(content.fileno())):
            return None
        checksum, code = content.read(32), content.read()
        if hashlib.sha256(code).digest() == checksum:
            return wasmtime.Module.deserialize(engine, code)
    return None


def _compile_into(file: Path, engine: wasmtime.Engine, wasm: bytes) -> wasmtime.Module | None:
    """Compiles the module and caches it. Returns `None` if the cache cannot be written."""
    module, temporary = None, file.with_name(f"core-{os.urandom(8).hex()}.bin")
    with contextlib.suppress(OSError):
        with open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, 0o644)) as output:
            module = wasmtime.Module(engine, wasm)
            code = module.serialize()
            output.write(hashlib.sha256(code).digest() + code)
        temporary.replace(file)
    # This also removes the files of processes that were killed or found the disk full.
    with contextlib.suppress(OSError):
        others = sorted(set(file.parent.glob("core-*.bin")) - {file}, key=os.path.getmtime, reverse=True)
        for old in others[CACHED_MODULES - 1 :]:
            old.unlink()
    return module


def _compile_quickly(wasm: bytes) -> tuple[wasmtime.Engine, wasmtime.Module] | None:
    """Compiles the module with the baseline compiler. Returns `None` unless the processor is an x86-64 with AVX."""
    bindings: Any = getattr(wasmtime, "_ffi", None)
    if platform.machine().lower() not in ("x86_64", "amd64") or not hasattr(bindings, "wasmtime_config_strategy_set"):
        return None
    config = _config()
    bindings.wasmtime_config_strategy_set(config.ptr(), BASELINE_STRATEGY)
    engine = wasmtime.Engine(config)
    try:
        return engine, wasmtime.Module(engine, wasm)
    except wasmtime.WasmtimeError:
        return None


@functools.cache
def compiled() -> tuple[wasmtime.Engine, wasmtime.Module]:
    """Returns the compiled core, and the engine that runs it."""
    wasm = pkgutil.get_data("quorate", "core.wasm") or b""
    engine, file = wasmtime.Engine(_config()), _cache_file(wasm)
    with _bounded_threads():
        if file and (module := _load(engine, file) or _compile_into(file, engine, wasm)):
            return engine, module
        return _compile_quickly(wasm) or (engine, wasmtime.Module(engine, wasm))
