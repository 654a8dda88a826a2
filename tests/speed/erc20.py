#!/usr/bin/env python3
"""Measures the capacity and the latency of any Ethereum network with the ERC-20 load of `quorate bench --mix erc20`.

The script deploys a token and loads the network fully, so use a test network of your own. It needs the packages of
tests/ethereum-api/requirements.txt. The method is described in docs/reference/comparison.md.
"""

from __future__ import annotations

import argparse
import json
import re
import sys
from pathlib import Path

import method
from ethereum_network import Network
from method import Figures
from processes import Failed, run_script

TOKEN = Path(__file__).resolve().parents[2] / "node/bench/src/erc20/token.hex"
#: The order of secp256k1's group, which bounds a private key.
KEY_LIMIT = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141


def hex_file(path: str) -> bytes:
    """Reads a file of hex digits. The errors do not repeat the argument, which may be a private key by mistake."""
    try:
        text = Path(path).read_text(errors="replace").strip()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"cannot read the file: {error.strerror}. Give the path of a file, not its content") from None
    if not (digits := re.fullmatch(r"(?:0x)?((?:[0-9a-fA-F]{2})+)", text)):
        raise argparse.ArgumentTypeError("the file must contain only hex digits, with or without 0x")
    return bytes.fromhex(digits[1])


def key_file(path: str) -> bytes:
    """Reads a private key."""
    key = hex_file(path)
    if len(key) != 32 or not 0 < int.from_bytes(key, "big") < KEY_LIMIT:
        raise argparse.ArgumentTypeError("the file must contain a secp256k1 private key of 64 hex digits")
    return key


def arguments(words: list[str] | None = None) -> argparse.Namespace:
    """Parses the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--rpc", action="append", required=True, metavar="URL", help="a node's JSON-RPC address. Repeat the option for several nodes")
    add("--key", type=key_file, required=True, metavar="FILE", help="a file with the funding account's private key in hex")
    add("--accounts", type=int, default=2000, help="token holders, all of which send (default: %(default)s)")
    add("--in-flight", type=int, default=2000, help="transfers that are submitted and not yet committed (default: %(default)s)")
    add("--clients", type=int, help="sending connections, spread over the nodes (default: 4, or one for each node if that is more)")
    add("--seconds", type=int, default=60, help="length of the run at the peak (default: %(default)s)")
    add("--count", type=int, default=100, help="single transfers for the latency (default: %(default)s)")
    add("--ceiling", type=int, default=8000, help="transfers signed per second of the run (default: %(default)s)")
    add("--gas-price", type=int, metavar="WEI", help="the price of all transactions. Required if gas is not free")
    add("--token", type=hex_file, default=str(TOKEN), metavar="FILE", help="the creation code in hex of another build of Token.sol")
    add("--json", action="store_true", help="print the figures as one JSON object")
    options = parser.parse_args(words)
    if options.clients is None:
        options.clients = max(4, len(options.rpc))
    if min(options.accounts, options.in_flight, options.clients, options.seconds, options.count, options.ceiling) < 1:
        parser.error("--accounts, --in-flight, --clients, --seconds, --count and --ceiling must be at least 1")
    if (options.gas_price or 0) < 0:
        parser.error("--gas-price cannot be negative")
    # Each holder must stay on one connection, so that its transfers arrive in the order of their nonces.
    options.accounts += -options.accounts % options.clients
    return options


def gas_price(network: Network, chosen: int | None) -> int:
    """Returns the price of all transactions. The script spends ether only if the user has chosen a price."""
    if chosen is None and (suggested := network.first.number("eth_gasPrice")):
        raise Failed(
            f"gas costs {suggested} wei on this network. To spend ether on the run, give --gas-price. "
            "Choose a multiple of that price if full blocks raise the base fee, because all transfers are signed in advance"
        )
    return chosen or 0


def report(figures: Figures, in_flight: int) -> str:
    """Returns the table of figures, and names a setting that may have limited the peak."""
    names = {"Peak, tx/s": "peak_per_s", "p50, ms": "p50_ms", "p99, ms": "p99_ms", "Largest block, tx": "largest_block", "Client, cores": "client_cores"}
    lines = [method.table([list(names), [method.number(figures[name]) for name in names.values()]])]
    if figures["highest_gas_share"] > 0.9:
        lines.append("Some blocks were full, so the block gas limit may have limited the peak.")
    elif figures["largest_block"] > 0.9 * in_flight:
        lines.append("A block held nearly all transfers in flight, so a higher --in-flight may raise the peak.")
    if figures["rejections"]:
        lines.append(f"A full pool rejected {figures['rejections']:,.0f} submissions, which were sent again.")
    return "\n".join(lines)


def main() -> None:
    """Prepares the holders, and takes both measurements."""
    options = arguments()
    try:
        # Only signing needs other packages, so --help and the tests work without them.
        from erc20_holders import Holders
    except ModuleNotFoundError as error:
        raise Failed(f"{error}. With Python 3.13, run `pip install --requirement tests/ethereum-api/requirements.txt`") from error
    network = Network(options.rpc, options.clients, options.in_flight)
    holders = Holders(network, options.key, options.accounts, gas_price(network, options.gas_price))
    singles = method.WARM_UP_SINGLES + options.count
    # The measurement starts and ends at a block, and one block can hold all transfers in flight.
    load = options.ceiling * (method.WARM_UP_SECONDS + options.seconds) + 4 * options.in_flight
    print(f"deploying a token for {options.accounts:,} holders on chain {network.chain_id}", file=sys.stderr)
    holders.prepare(options.token, singles + load)
    print(f"sending {singles} single transfers", file=sys.stderr)
    figures = network.latency(holders.transfers(singles))
    print(f"signing {load:,} transfers", file=sys.stderr)
    transfers = holders.transfers(load)
    print(f"keeping {options.in_flight:,} transfers in flight for {options.seconds} s, then reading their receipts", file=sys.stderr)
    figures.update(network.peak(transfers, options.seconds))
    figures["rejections"] = network.rejections()
    print(json.dumps(figures) if options.json else report(figures, options.in_flight))


if __name__ == "__main__":
    run_script(main)
