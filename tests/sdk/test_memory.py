"""A client of the Go or Java SDK that several threads share does not grow over 100,000 calls."""

import json

import pytest

from network import WORK, SdkDevnet, run

#: A leak of 24 bytes per call would exceed this.
GROWTH_BYTES_MAX = 2 * 1024 * 1024


@pytest.mark.long
@pytest.mark.parametrize("name", ["go", "java"], ids="{}_sdk".format)
def test_the_live_heap_stays_flat(name, tmp_path):
    with SdkDevnet(tmp_path, 1) as devnet:
        arguments = [devnet.genesis, devnet.keys[1], devnet.fund().address, devnet.urls[0], "memory"]
        samples = json.loads(run(WORK / name / "benchmark", *arguments, timeout=3600).stdout)
    print(f"{name}: live bytes after each 10,000 calls: {samples}")
    assert len(samples) == 10
    assert max(samples) - samples[0] <= GROWTH_BYTES_MAX
