"""Runs four validators whose identity and consensus keys cannot leave their SoftHSM tokens.

They go through genesis, load, a governance vote, a key rotation, a proactive recovery and the loss of a token.
"""

import argparse
import json
import shutil
import statistics
import sys
import tempfile
from pathlib import Path

from consortium import Consortium, Member, running
from helpers import call, until
from inspection import files, forms, found_in, has_library, memory
from softhsm import MODULE

LIBRARY = Path(MODULE).name
#: The number of runs of each network, and the rate and length of one, for the latency. At this rate each transfer has its own block.
RUNS, RATE, SECONDS = 5, 20, 5


def check_secrecy(member: Member) -> None:
    """Checks that the token holds exactly the current keys, and that neither they nor the token have reached the node."""
    assert member.token
    public, seeds, node = member.keys(), member.token.secret_keys(), member.node_pid()
    assert set(seeds) == {public["identity"], public["consensus"]}, f"{member.name}'s token has other keys: {list(seeds)}"
    flags = member.token.access_flags()
    assert len(flags) == 2 and all(one >= {"always sensitive", "never extractable", "local"} for one in flags), flags

    signer = member.processes["signer"].pid
    assert has_library(signer, LIBRARY), "the signer has not loaded the token's library"
    others = {node, *(process.pid for process in member.processes.values())} - {signer}
    assert not any(has_library(pid, LIBRARY) for pid in others), f"{member.name}'s node or supervisor has loaded the library"

    # The network key is the positive control, because the signer stores it and the node must hold it in memory.
    (network_file,) = member.signer_home.glob("keys/network*.json")
    secrets = {kind: forms(seeds[public[kind]]) for kind in ("identity", "consensus")}
    secrets["network"] = forms(bytes.fromhex(json.loads(network_file.read_text())["secret"]))
    secrets["PIN"] = [member.token.pin.encode()]
    places = {
        "the node's memory": (memory(node), {"network"}),
        "the node's files": (files(member.home), set()),
        "the signer's files": (files(member.signer_home), {"network"}),
    }
    for place, (contents, expected) in places.items():
        found = found_in(contents, secrets)
        assert found == expected, f"{member.name}: found {found} in {place}, expected {expected}"


def vote(consortium: Consortium) -> None:
    """Has a quorum of identity keys approve a protocol upgrade."""
    approvals = {member: member.directory / "upgrade.yes" for member in consortium.members[:3]}
    for member, out in approvals.items():
        member.cli("validator", "approve", "--protocol-version", 3, "--home", member.home, "--identity", member.identity, "--out", out)
    receipt = consortium.cli("validator", "apply", *approvals.values(), "--key", consortium.account)["receipt"]
    assert [event.get("rules") for event in receipt["events"]] == [3], receipt


def check_rotated(member: Member, before: dict[str, str]) -> None:
    """Checks that the validator has new consensus and network keys, and the same identity key."""
    changed = {name for name, value in member.keys().items() if value != before[name]}
    assert changed == {"consensus", "network"}, changed


def rotate(consortium: Consortium, member: Member) -> None:
    """Rotates a validator's keys as its operator would."""
    before = member.keys()
    renewed = member.cli("validator", "renew", "--home", member.signer_home, "--key", consortium.account)
    assert renewed["old_keys_erased"], renewed
    check_rotated(member, before)
    consortium.wait_until_all_vote(1)


def recover(consortium: Consortium, member: Member) -> None:
    """Puts a node under a supervisor, and runs one proactive recovery."""
    assert member.token
    before = member.keys()
    # The node must not inherit this variable, which `check_secrecy` would find in its memory.
    member.supervise(consortium.account, QUORATE_PIN=member.token.pin)
    member.wait_until_it_votes(1)
    report = member.cli("supervise", "--dir", f"{member.home}.supervisor", "--now")
    assert report["last"]["mended"] == [] and "identity key" not in (report["unprotected"] or ""), report
    check_rotated(member, before)
    consortium.wait_until_all_vote(2)


def lose_token(consortium: Consortium, member: Member, other: Member) -> None:
    """Takes a validator's token away for a while, and then stops another validator, so that a block needs that token."""
    assert member.token
    node = member.node_pid()
    with member.token.removed():
        consortium.pay()
        until("the signer misses its token", lambda: "cannot sign with the consensus key" in member.log("signer"), 30)
        until("health names the signer", lambda: "signer cannot sign" in str(call(member.url, "health")["notes"]), 30)
    other.stop("node")
    consortium.pay()
    assert member.processes["node"].poll() is None and not has_library(node, LIBRARY)


def check(program: Path, directory: Path) -> None:
    """Takes one chain through all stages."""
    with running(program, directory, in_tokens=True) as consortium:
        members = consortium.members
        print("genesis and load", flush=True)
        consortium.bench(rate=200, seconds=3)
        print("a governance vote", flush=True)
        vote(consortium)
        print("a key rotation", flush=True)
        rotate(consortium, members[2])
        print("a proactive recovery", flush=True)
        recover(consortium, members[3])
        consortium.pay()
        print("the keys are only in the tokens", flush=True)
        for member in members:
            check_secrecy(member)
        # The last block also needs the two new consensus keys.
        print("a token is away and returns", flush=True)
        lose_token(consortium, members[0], members[1])
        for member in members:
            for refusal in ("refused to sign", "ignored vote log records"):
                assert refusal not in member.log("signer"), f"{member.name}'s signer {refusal} for an honest node"


def measure(program: Path, directory: Path) -> None:
    """Prints the median commit latency with tokens and with key files, from alternating runs."""
    with running(program, directory / "files", False) as with_files, running(program, directory / "tokens", True) as with_tokens:
        networks = {"key files": with_files, "SoftHSM": with_tokens}
        runs: dict[str, list[float]] = {name: [] for name in networks}
        for _ in range(RUNS):
            for name, network in networks.items():
                runs[name].append(network.bench(RATE, SECONDS)["p50_ms"])
    medians = {name: statistics.median(latencies) for name, latencies in runs.items()}
    for name, latencies in runs.items():
        print(f"{name}: {medians[name]:.2f} ms, the median of {latencies}")
    print(f"ratio: {medians['SoftHSM'] / medians['key files']:.2f}")


def main() -> int:
    """Runs the checks or the measurement, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate program")
    parser.add_argument("--latency", action="store_true", help="compare the commit latency with that of key files instead")
    arguments = parser.parse_args()
    if not Path(MODULE).exists() or not all(map(shutil.which, ["softhsm2-util", "pkcs11-tool", "openssl"])):
        print("skipped: this needs Linux with SoftHSM, OpenSC and OpenSSL (Debian: apt-get install softhsm2 opensc openssl)")
        return 77
    with tempfile.TemporaryDirectory() as directory:
        (measure if arguments.latency else check)(arguments.program.resolve(), Path(directory))
    return 0


if __name__ == "__main__":
    sys.exit(main())
