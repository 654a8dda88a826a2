#!/usr/bin/env python3
"""Builds and checks the two committed WebAssembly modules: the explorer's verifier and the core of the SDKs.

    rpc/wasm_modules.py check        fails if a module is older than its inputs. It compiles nothing.
    rpc/wasm_modules.py build        rebuilds the modules that are out of date. Commit the result.
    rpc/wasm_modules.py reproduce    rebuilds both in an empty directory, and compares them byte for byte

The file beside each module, `NAME.wasm.txt`, records the compiler, a digest of the inputs and a digest of the module.
The same inputs give the same bytes on every machine, because all paths are remapped.
"""

import argparse
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from rust_tokens import compiled_sources

ROOT = Path(__file__).resolve().parents[1]
#: The compiler of the modules. It is not in a `rust-toolchain.toml`, so that any later Rust version can build the node.
TOOLCHAIN = "1.100.1"
TARGET = "wasm32-unknown-unknown"


@dataclass(frozen=True)
class Module:
    """A committed module, and the options with which Cargo builds it."""

    path: str
    package: str
    profile: str
    #: The compiler's flags for all crates.
    flags: tuple[str, ...]
    #: The compiler's flags for the last crate, which optimises the whole module.
    final_flags: tuple[str, ...] = ()

    @property
    def file(self) -> Path:
        """The module's absolute path."""
        return ROOT / self.path

    @property
    def record(self) -> Path:
        """The file that records what the module was built from."""
        return ROOT / f"{self.path}.txt"

    @property
    def selection(self) -> list[str]:
        """Cargo's options that select the package and the target."""
        return ["--locked", "--quiet", "--package", self.package, "--target", TARGET]


MODULES = [
    Module(
        "rpc/explorer/assets/verifier.wasm",
        package="quorate-verifier",
        profile="wasm",
        # These make the module smaller. Addresses get no padding, and SHA-512 is a loop.
        flags=("-Clink-arg=--compress-relocations", '--cfg=sha2_backend_soft="compact"'),
        # Copying a hash becomes one instruction instead of eight, which saves a twentieth, and less is inlined.
        final_flags=("-Cllvm-args=-max-store-memcpy=1", "-Cllvm-args=-inline-threshold=15"),
    ),
    Module(
        "rpc/sdk/python/src/quorate/core.wasm",
        package="quorate-sdk-wasm",
        profile="sdk",
        # The module must not use SIMD, which Chicory cannot compile for the Java SDK.
        # A Java method has at most 64 KB, and HotSpot compiles only those of up to 8,000 bytes. SHA-512 is therefore a loop,
        # and functions with large stack frames are not inlined.
        flags=("-Clink-arg=--compress-relocations", '--cfg=sha2_backend_soft="compact"', "-Cllvm-args=-inline-max-stacksize=48"),
    ),
]


def output(*command: str) -> str:
    """Runs a command in the root of the checkout, and returns its output."""
    return subprocess.check_output(command, cwd=ROOT, text=True).strip()


def settings(manifest: Path, tables: str) -> Iterator[bytes]:
    """Yields the tables of a manifest whose names match a pattern, without comments and layout."""
    for table in re.split(r"^(?=\[)", manifest.read_text(encoding="utf-8"), flags=re.MULTILINE):
        if re.match(rf"\[({tables})", table):
            yield re.sub(r"#.*|\s", "", table).encode()


def inputs(module: Module) -> Iterator[bytes]:
    """Yields everything that a module depends on."""
    yield repr((TOOLCHAIN, module)).encode()
    yield from settings(ROOT / "Cargo.toml", r"workspace\.package|profile\.(release|dist|wasm|sdk)")
    options = ["--edges", "normal,build", "--prefix", "none", "--no-dedupe", "--format", "{p} {f}"]
    packages = output("cargo", "tree", *module.selection, *options).replace(f"({ROOT}/", "(./").splitlines()
    for package in sorted(set(packages)):
        yield package.encode()
        if local := re.search(r"\(\./(.+?)\)", package):
            crate = ROOT / local[1]
            yield from settings(crate / "Cargo.toml", "package|lib|features")
            for path, content in compiled_sources(crate):
                yield path.relative_to(ROOT).as_posix().encode()
                yield content


def expected_record(module: Module) -> str:
    """Returns the record that belongs to the current inputs and the current module."""
    digest = hashlib.sha256(b"".join(hashlib.sha256(part).digest() for part in inputs(module)))
    own_digest = hashlib.sha256(module.file.read_bytes())
    return f"rustc {TOOLCHAIN}\ninputs {digest.hexdigest()}\nmodule {own_digest.hexdigest()}\n"


def is_current(module: Module) -> bool:
    """Checks that neither the module nor its inputs have changed since it was built."""
    return module.file.exists() and module.record.exists() and module.record.read_text() == expected_record(module)


def select_toolchain() -> None:
    """Makes `cargo` and `rustc` use the pinned toolchain, which rustup installs if the active one does not fit."""
    has_target = Path(output("rustc", "--print", "target-libdir", "--target", TARGET)).is_dir()
    if has_target and output("rustc", "--version").split()[1] == TOOLCHAIN:
        return
    if not shutil.which("rustup"):
        sys.exit(f"cannot build the modules: they need Rust {TOOLCHAIN} with the target {TARGET}, or rustup to install it")
    if not any(line.startswith(f"{TOOLCHAIN}-") for line in output("rustup", "toolchain", "list").splitlines()):
        output("rustup", "toolchain", "install", "--no-self-update", "--profile", "minimal", TOOLCHAIN)
    output("rustup", "target", "add", "--toolchain", TOOLCHAIN, TARGET)
    os.environ["RUSTUP_TOOLCHAIN"] = TOOLCHAIN


def compile_module(module: Module, target_directory: Path) -> bytes:
    """Compiles a module, and returns its bytes."""
    print(f"compiling {module.path}", flush=True)
    cargo_home = Path(os.environ.get("CARGO_HOME", Path.home() / ".cargo"))
    commit = output("rustc", "--version", "--verbose").split("commit-hash: ")[1].split()[0]
    # This unpacks the dependencies, so that the registries' directories exist.
    output("cargo", "tree", *module.selection)
    prefixes = [
        f"{cargo_home}=/cargo",
        *(f"{registry}=." for registry in sorted(cargo_home.glob("registry/src/*"))),
        f"{output('rustc', '--print', 'sysroot')}/lib/rustlib/src/rust=/rustc/{commit}",
        f"{ROOT}=/quorate",
        f"{target_directory}=/target",
    ]
    # Without the line numbers of panics, which nothing prints, a comment or a test cannot change a module.
    flags = [*module.flags, "-Zlocation-detail=none", *(f"--remap-path-prefix={prefix}" for prefix in prefixes)]
    variables = {
        "CARGO_ENCODED_RUSTFLAGS": "\x1f".join(flags),
        "CARGO_TARGET_DIR": str(target_directory),
        "CARGO_INCREMENTAL": "0",
        # This allows the unstable flag, which cannot change because the compiler is pinned.
        "RUSTC_BOOTSTRAP": "1",
        # The wrapper's path would enter the names of symbols.
        "RUSTC_WORKSPACE_WRAPPER": "",
    }
    options = ["--lib", "--crate-type", "cdylib", "--profile", module.profile]
    command = ["cargo", "rustc", *module.selection, *options, "--", *module.final_flags]
    subprocess.run(command, cwd=ROOT, env={**os.environ, **variables}, check=True)
    return (target_directory / TARGET / module.profile / f"{module.package.replace('-', '_')}.wasm").read_bytes()


def check() -> list[str]:
    """Returns an error for each module that is out of date."""
    stale = [module for module in MODULES if not is_current(module)]
    return [f"{module.path} does not match its inputs. Run rpc/wasm_modules.py build, and commit the result." for module in stale]


def build() -> list[str]:
    """Rebuilds the modules that are out of date, and their records."""
    for module in MODULES:
        if not is_current(module):
            select_toolchain()
            module.file.write_bytes(compile_module(module, ROOT / os.environ.get("CARGO_TARGET_DIR", "target")))
            module.record.write_text(expected_record(module))
    return check()


def reproduce() -> list[str]:
    """Returns an error for each module that differs from a new build."""
    select_toolchain()
    with tempfile.TemporaryDirectory() as directory:
        different = [module for module in MODULES if compile_module(module, Path(directory)) != module.file.read_bytes()]
    advice = "Delete its .txt file, run rpc/wasm_modules.py build, and commit the result."
    return [f"{module.path} differs from a new build. {advice}" for module in different]


def main() -> int:
    """Runs the task on the command line, and returns the exit status."""
    tasks = {"check": check, "build": build, "reproduce": reproduce}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("task", choices=tasks)
    try:
        errors = tasks[parser.parse_args().task]()
    except subprocess.CalledProcessError as error:
        errors = [f"`{' '.join(error.cmd[:3])}` failed with exit status {error.returncode}"]
    except OSError as error:
        errors = [f"cannot use {error.filename}: {error.strerror}"]
    print("\n".join(errors) or "both WebAssembly modules match their inputs")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
