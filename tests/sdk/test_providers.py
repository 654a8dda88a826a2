"""The TypeScript SDK uses contracts, viem, ethers and web3.py send as a native account, and the guide to all that runs."""

import json
import shutil
import sys

import pytest

from guides import blocks
from network import ROOT, TYPESCRIPT, VAULT, WORK, SdkDevnet, free_ports, run


def environment(devnet, **more):
    return devnet.environment(QUORATE_DEVNET=str(devnet.directory), ETH_RPC_URL=devnet.ethereum, VAULT=str(VAULT), **more)


def run_guide(devnet, program, *, with_libraries, **variables):
    """Runs the guide's code in one language, and returns the printed words. Only its last block needs an Ethereum library."""
    language, interpreter = ("js", "node") if program.suffix == ".js" else ("python", sys.executable)
    code = "\n".join(blocks("sdk-contracts.md", language, devnet)[: None if with_libraries else -1])
    if with_libraries:
        # The shorter run may have used these salts and idempotency keys on the same devnet.
        code = code.replace("salt=", "salt=1").replace("salt: ", "salt: 1").replace("deposit-", "deposit-1")
    program.write_text(code.replace("http://127.0.0.1:8545", devnet.ethereum).replace("Vault.json", str(VAULT)))
    return run(interpreter, program, cwd=devnet.cwd, env=environment(devnet, **variables)).stdout.split()


def run_node_test(devnet, project, name):
    tests = shutil.copytree(TYPESCRIPT / "test/contracts", project / "contracts")
    variables = environment(devnet, SPARE_PORT=str(free_ports()))
    assert "# fail 0" in run("node", "--test", "--test-reporter=tap", tests / name, env=variables, timeout=900).stdout


def test_the_typescript_sdk_and_the_guide_use_contracts(devnet, node_project, tmp_path):
    # The provider must refuse value for the escrow, which is active from version 4.
    with SdkDevnet(tmp_path, 1, "--protocol-version", "3", ethereum=True) as earlier:
        run_node_test(earlier, node_project, "contracts.test.js")
    assert run_guide(devnet, node_project / "vault.js", with_libraries=False) == ["70n", "70n", "TooLarge", "70n"]
    assert run_guide(devnet, tmp_path / "vault.py", with_libraries=False) == ["70", "70", "TooLarge", "70"]


@pytest.mark.outside
def test_viem_and_ethers_send_as_a_native_account(devnet, tmp_path):
    (tmp_path / "package.json").write_text('{"type": "module"}')
    versions = json.loads((ROOT / "tests/ethereum/package.json").read_text())["devDependencies"]
    libraries = [f"{name}@{versions[name]}" for name in ("viem", "ethers")]
    run("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", next(WORK.glob("packages/*.tgz")), *libraries, cwd=tmp_path, timeout=900)
    run_node_test(devnet, tmp_path, "libraries.test.js")
    assert run_guide(devnet, tmp_path / "vault.js", with_libraries=True)[-1] == "success"


@pytest.mark.outside
def test_web3_sends_as_a_native_account(devnet, tmp_path):
    requirements = ROOT / "tests/ethereum/clients/requirements.txt"
    run(sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", tmp_path, "--requirement", requirements, timeout=900)
    assert run(sys.executable, ROOT / "tests/sdk/web3_account.py", env=environment(devnet, PYTHONPATH=str(tmp_path)), timeout=900).stdout == "passed\n"
    assert run_guide(devnet, tmp_path / "vault.py", with_libraries=True, PYTHONPATH=str(tmp_path))[-1] == "1"
