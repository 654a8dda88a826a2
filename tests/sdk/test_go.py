"""Installs the Go SDK as its guide says, and runs the guide's code and the Go tests that need a devnet."""

from pathlib import Path

import pytest

from guides import blocks, expected_output
from network import ROOT, VAULT, WORK, SdkDevnet, needs, run

PAGE = "first-transaction-go.md"
#: The start of the file with the guide's further functions, which are only compiled.
HEAD = 'package main\nimport ("context"; "errors"; "fmt"; "time"; "quorate.invalid/sdk/go/quorate"; "quorate.invalid/sdk/go/steps")\n'


def check_guide(devnet: SdkDevnet, project: Path, installation: str, **variables: str) -> None:
    needs("go")
    program, *functions = blocks(PAGE, "go", devnet)
    assert len([line for line in program.splitlines() if line]) <= 15
    (project / "pay.go").write_text(program)
    (project / "functions.go").write_text(HEAD + "\n".join(functions))
    run("bash", "-ec", f"{installation}go mod tidy\ngo build -buildvcs=false", cwd=project, env=devnet.environment(**variables))
    printed = run(project / "pay", cwd=devnet.cwd, env=devnet.environment()).stdout
    assert expected_output(PAGE).search(printed), printed


def test_go_installs_from_a_checkout(devnet: SdkDevnet, tmp_path: Path) -> None:
    check_guide(devnet, tmp_path, blocks(PAGE, "sh")[0].replace("PATH", str(ROOT)))


def check_records(devnet: SdkDevnet, tests: str, *options: str | Path) -> None:
    """Runs the tests of `rpc/sdk/go/internal/records` whose names match. `go.sh` has built them."""
    command = [WORK / "go/records.test", "-test.v", "-test.run", tests, "-devnet", devnet.directory, "-url", devnet.urls[0], *options]
    assert "--- PASS" in run(*command, env=devnet.environment()).stdout


def test_go_decodes_the_results_that_no_scenario_reads(devnet: SdkDevnet, tmp_path: Path) -> None:
    needs("go")
    devnet.fund().save(key := tmp_path / "key.json")
    check_records(devnet, "^TestPublic", "-key", key, "-artifact", VAULT, "-ethereum", str(devnet.ethereum))


def test_go_decodes_the_private_results_that_no_scenario_reads(tmp_path: Path) -> None:
    needs("go")
    with SdkDevnet(tmp_path, 3, "--private") as devnet:
        check_records(devnet, "^TestPrivate")


@pytest.mark.outside
def test_go_installs_from_git_without_cgo(devnet: SdkDevnet, tmp_path: Path) -> None:
    commit = run("git", "-C", ROOT, "rev-parse", "HEAD").stdout.strip()
    installation = blocks(PAGE, "sh")[1].replace("HOST", "git.invalid").replace("COMMIT", commit)
    # Go accepts no file URL, so git maps the host to the checkout, and may use no other protocol.
    (configuration := tmp_path / "gitconfig").write_text(f"""
        [url "file://{ROOT}"]
        insteadOf = https://git.invalid/quorate
        insteadOf = https://git.invalid/quorate.git
        [protocol]
        allow = never
        [protocol "file"]
        allow = always
    """)
    check_guide(devnet, tmp_path, installation, GIT_CONFIG_GLOBAL=str(configuration), CGO_ENABLED="0")
