"""Checks that the pods' init script lets no missing Secret open the API."""

import re
import subprocess
import tempfile
from pathlib import Path

SCRIPT = Path(__file__).parents[2] / "docker/helm/quorate/files/prepare.sh"
NO_TOKENS = "token = []\n"


def tokens_after(argument: str, *secrets: str | None) -> str | None:
    """Starts a pod on one new volume with each content of the Secret's tokens.toml, and returns the node's last tokens.toml."""
    with tempfile.TemporaryDirectory() as root:
        home, secret = Path(root, "quorate"), Path(root, "files/tokens.toml")
        for directory in (home, secret.parent, Path(root, "consortium")):
            directory.mkdir()
        Path(root, "consortium/genesis.json").touch()
        script = re.sub(r"(?<!\S)/(consortium|member|files|settings)/", rf"{root}/\1/", SCRIPT.read_text())
        for content in secrets:
            secret.unlink(missing_ok=True)
            if content is not None:
                secret.write_text(content)
            subprocess.run(["sh", "-ec", script, "prepare", argument], cwd=home, check=True, capture_output=True)
        tokens = home / "tokens.toml"
        return tokens.read_text() if tokens.exists() else None


assert tokens_after("closed", None) == NO_TOKENS, "a new volume without the Secret is open"
assert tokens_after("closed", None, "ours") == "ours", "a late Secret has no effect"
assert tokens_after("open", "ours", None) == NO_TOKENS, "a lost Secret has opened the API"
assert tokens_after("open", None) is None, "api.open has no effect"
