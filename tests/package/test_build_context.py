"""Checks the image's build context without building it, which takes too long for CI."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class BuildContext(unittest.TestCase):
    def test_the_context_has_each_deployment_file_that_the_dockerfile_uses(self) -> None:
        instructions = re.sub(r"(?m)^#.*", "", (ROOT / "docker/Dockerfile").read_text())
        used = set(re.findall(r"docker/\S+", instructions))
        included = set(re.findall(r"(?m)^!(docker/.+)", (ROOT / ".dockerignore").read_text()))
        self.assertEqual(used, included)
        for pattern in used:
            self.assertTrue(list(ROOT.glob(pattern)), f"no file matches {pattern}")
