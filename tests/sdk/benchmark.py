"""Measures each SDK's transfers per second and the time of a verified read, as medians of five interleaved rounds.

Run it after `tests/run sdk`, with the Python of `target/sdk/venv`:

    QUORATE_PROGRAM=target/release/quorate QUORATE_SDK_WORK=target/sdk python tests/sdk/benchmark.py [VALIDATORS [SDK...]]

The example `benchmark` of `quorate-sdk` must be built beside the program. Each worker prints its transfers per second, and
the microseconds of a verified read of an unchanged block and of a block that differs from the one before. The reads are
measured after 3,000 others, which Node.js needs to compile its code.
"""

import json
import shutil
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from quorate import Client, Payment, Signer, steps

from network import EXAMPLES, TYPESCRIPT, WORK, SdkDevnet, run

BATCHES, BATCH, READS = 9, 1000, 1000


def python_worker(genesis, key, receiver, url):
    def send(_):
        results = me.send_many(Payment([steps.transfer(receiver, client.native("1"))]) for _ in range(BATCH))
        assert all(result.succeeded for result in results)

    def read(heights):
        began = time.perf_counter()
        for number in range(READS):
            client.api.account(me, height=heights[number % len(heights)])
        return (time.perf_counter() - began) / READS * 1e6

    with Client(url, genesis=genesis) as client, ThreadPoolExecutor(3) as threads:
        me, began = client.account(Signer.from_file(key)), time.perf_counter()
        list(threads.map(send, range(BATCHES)))
        rate, height = BATCHES * BATCH / (time.perf_counter() - began), client.api.status()["height"]
        for _ in range(3):
            read([height, height - 1])
        print(json.dumps([rate, read([height]), read([height, height - 1])]))


def main(validators, chosen):
    with tempfile.TemporaryDirectory() as directory, SdkDevnet(Path(directory), validators) as devnet:
        run("npm", "install", "--prefix", directory, next(WORK.resolve().glob("packages/*.tgz")))
        workers = {
            "Rust": [EXAMPLES / "benchmark"],
            "Python": [sys.executable, __file__, "worker"],
            "Node.js": ["node", shutil.copy(TYPESCRIPT / "test/benchmark.js", f"{directory}/benchmark.mjs")],
            "Go": [WORK / "go/benchmark"],
            "Java": [WORK / "java/benchmark"],
        }
        workers = {name: workers[name] for name in chosen or workers}
        arguments = [devnet.genesis, devnet.keys[1], devnet.admin.address, devnet.urls[0]]
        rounds = [{name: json.loads(run(*command, *arguments).stdout) for name, command in workers.items()} for _ in range(5)]
    print("| SDK | Transfers per second | Read of the same block, µs | Read of a new block, µs |")
    for name in workers:
        print(f"| {name} |", *(f"{statistics.median(one[name][column] for one in rounds):,.0f} |" for column in range(3)))


if sys.argv[1:2] == ["worker"]:
    python_worker(*sys.argv[2:])
else:
    main(int(sys.argv[1]) if sys.argv[1:] else 4, sys.argv[2:])
