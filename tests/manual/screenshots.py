#!/usr/bin/env python3
"""Takes the manual's screenshots of the explorer, on a devnet with the books of four fictional companies.

    tests/manual/screenshots.py PROGRAM [DIRECTORY]

The default directory is docs/images. The script needs Chromium (Debian: apt-get install chromium chromium-driver fonts-dejavu-core).
"""

import argparse
import base64
import json
import math
import os
import signal
import struct
import sys
import tempfile
import types
import zlib
from collections import Counter
from functools import partial
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/books"), str(ROOT / "tests/sdk")]
from devnet import FIRST_PORT, Devnet, free_ports, started, until  # type: ignore[import-not-found]
from signing import Key  # type: ignore[import-not-found]
from workload import Account, Workload  # type: ignore[import-not-found]

# The browser helpers import two functions from tests/sdk/network.py. That module needs pytest and the built SDK, so it is replaced.
sys.modules["network"] = types.ModuleType("network")
vars(sys.modules["network"]).update(free_ports=lambda: free_ports(FIRST_PORT, 2), until=lambda ready: until("Chromium is ready", ready))
from browser import chromium  # type: ignore[import-not-found]
from inbox_page import Page  # type: ignore[import-not-found]

MEMOS = ["Freight Hamburg to Rotterdam", "Cargo insurance premium", "Customs clearance", "Storage fees"]
DESKTOP_WIDTH, PHONE_SIZE = 1280, (390, 844)
#: A browser script that draws screenshots side by side, 12 pixels apart. It returns the width and the RGBA pixels in Base64.
COMPOSE = """
const images = await Promise.all(arguments[0].map(png => createImageBitmap(new Blob([Uint8Array.fromBase64(png)]))));
const pitch = images[0].width + 12, width = images.length * pitch - 12, height = images[0].height;
const context = new OffscreenCanvas(width, height).getContext("2d");
context.fillStyle = "#8892a0";
context.fillRect(0, 0, width, height);
images.forEach((image, index) => context.drawImage(image, index * pitch, 0));
return [width, new Uint8Array(context.getImageData(0, 0, width, height).data.buffer).toBase64()];
"""


class Scene(Workload):  # type: ignore[misc]
    """The companies of the test workload, with key files so that the command line can sign for their accounts."""

    def __init__(self, net: Devnet) -> None:
        super().__init__(net, seed=1, hostile=False)
        self.files: dict[Account, Path] = {}

    def new_account(self) -> Account:
        path = self.net.directory / f"key-{len(self.files)}.json"
        self.net.cli("keys", "account", "--out", path)
        key = Key(bytes.fromhex(json.loads(path.read_text())["secret"]))
        account = Account(key.public, [key])
        self.files[account] = path
        return account

    def transact(self, signers: list[Account], *arguments: object) -> str:
        """Runs `quorate tx` until the transaction is committed, and returns its id."""
        keys = [f"--key={self.files[signer]}" for signer in signers]
        return str(json.loads(self.net.cli("tx", *arguments, *keys, "--wait", "--json").stdout)["id"])

    def fill(self) -> tuple[str, str]:
        """Names the accounts and pays invoices. Returns the address of the busiest account and the id of the last payment."""
        self.set_up()
        treasuries, payers = self.members[::3], self.members[1::3]
        for treasury, payer in zip(treasuries, payers):
            self.transact([treasury], "name-account", "--name", "Treasury")
            self.transact([treasury, payer], "name-account", "--address", payer.address, "--name", "Payments")
        busiest, euro = payers[1], next(iter(self.issuers))
        self.transact([busiest], "consent", "--organisation", self.net.call("account", address=busiest.address)["organisation"])
        partners = [account for account in treasuries + payers if account not in (treasuries[1], busiest)]
        for number in range(48100, 48156):
            sender, receiver = self.random.sample([busiest, self.random.choice(partners)], 2)
            amount = f"{self.random.randrange(10**6, 18 * 10**6)} units"
            details = ["--asset", euro, "--amount", amount, "--memo", self.random.choice(MEMOS), "--idempotency-key", f"INV-{number}"]
            payment = self.transact([sender], "transfer", "--to", receiver.address, *details)
        return busiest.address, payment


def palette_png(width: int, rgba: bytes) -> bytes:
    """Encodes pixels as a PNG with at most 256 colours, which is less than half the size of Chromium's own file."""
    pixels = memoryview(rgba).cast("I")
    colours = {pixel: struct.pack("I", pixel)[:3] for pixel, _ in Counter(pixels).most_common()}
    # Frequent colours come first and stay exact. Skipping their near duplicates leaves room for the rare ones.
    palette: list[bytes] = []
    for colour in colours.values():
        if len(palette) < 256 and all(math.dist(colour, chosen) > 10 for chosen in palette):
            palette.append(colour)
    nearest = {pixel: palette.index(min(palette, key=partial(math.dist, colour))) for pixel, colour in colours.items()}
    rows = [bytes([0, *(nearest[pixel] for pixel in pixels[start : start + width])]) for start in range(0, len(pixels), width)]
    chunks = [
        b"IHDR" + struct.pack(">IIBBBBB", width, len(rows), 8, 3, 0, 0, 0),
        b"PLTE" + b"".join(palette),
        b"IDAT" + zlib.compress(b"".join(rows), 9),
        b"IEND",
    ]
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(one) - 4) + one + struct.pack(">I", zlib.crc32(one)) for one in chunks)


def take_pictures(net: Devnet, page: Page, directory: Path) -> None:
    """Fills the chain and saves all screenshots."""

    def shoot(path: str, width: int, height: int, click: str = "", expect: str = "Quorate") -> str:
        """Opens a page, clicks a label if one is given, waits for the expected text, and returns a PNG in Base64."""
        page.resize(width, height)
        page.browser.devtools("Emulation.setScrollbarsHidden", hidden=True)
        page.browser.call("/url", {"url": page.url + path})
        if click:
            until(f"the page offers {click!r}", lambda: click in page.text("body"))
            page.click(click)
        until(f"the page shows {expect!r}", lambda: expect in page.text("body"))
        return str(page.browser.call("/screenshot"))

    def save(name: str, *screenshots: str) -> None:
        width, pixels = page.browser.run(COMPOSE, screenshots)
        (directory / f"explorer-{name}.png").write_bytes(palette_png(width, base64.b64decode(pixels)))

    address, payment = Scene(net).fill()
    account, statement = f"/accounts/{address}", f"/accounts/{address}/statement"
    # The overview comes first, because its charts cover only the last minute.
    save("overview", shoot("", DESKTOP_WIDTH, 1000, expect="Healthy"))
    save("account", shoot(account, DESKTOP_WIDTH, 1700))
    save("statement", shoot(statement, DESKTOP_WIDTH, 1200))
    save("phone", shoot(account, *PHONE_SIZE), shoot(statement, *PHONE_SIZE), shoot(account, *PHONE_SIZE, click="Menu"))
    verify = f"/verify?proof=/explorer/proofs/tx?id={payment}"
    save("verified", shoot(verify, DESKTOP_WIDTH, 900, click="Trust this node", expect="Verified:"))
    paused = [validator["pid"] for validator in net.manifest["validators"][2:]]
    try:
        for pid in paused:
            os.kill(pid, signal.SIGSTOP)
        save("halted", shoot("", DESKTOP_WIDTH, 850, expect="No quorum"))
    finally:
        for pid in paused:
            os.kill(pid, signal.SIGCONT)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("directory", type=Path, nargs="?", default=ROOT / "docs/images")
    options = parser.parse_args()
    options.directory.mkdir(parents=True, exist_ok=True)
    with (
        tempfile.TemporaryDirectory() as work,
        chromium(Path(work, "profile")) as browser,
        started(options.program.resolve(), Path(work, "net"), 4, free_ports(FIRST_PORT, 8)) as net,
    ):
        take_pictures(net, Page(browser, f"{net.url}/explorer"), options.directory)


if __name__ == "__main__":
    main()
