"""Installs each SDK from a local git URL, and generates clients from the OpenAPI document. Each then makes a transfer."""

import json
import shutil
import sys
from pathlib import Path

import pytest

from guides import blocks, expected_output
from network import ROOT, WORK, link_package, needs, run

pytestmark = pytest.mark.outside
CLIENTS = Path(__file__).with_name("generated")
GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0"


def check_guide(devnet, page, *command):
    printed = run(*command, cwd=devnet.cwd, env=devnet.environment()).stdout
    assert expected_output(page).search(printed), printed


def test_python_installs_from_git(devnet, tmp_path):
    run(sys.executable, "-m", "venv", tmp_path)
    run(tmp_path / "bin/pip", "install", f"git+file://{ROOT}#subdirectory=rpc/sdk/python")
    check_guide(devnet, "first-transaction-python.md", tmp_path / "bin/python", "-c", blocks("first-transaction-python.md", "python", devnet)[0])


def test_typescript_installs_from_git(devnet, tmp_path):
    (tmp_path / "package.json").write_text("{}")
    commit = run("git", "-C", ROOT, "rev-parse", "HEAD").stdout.strip()
    run("npm", "install", "--no-audit", "--no-fund", f"git+file://{ROOT}#{commit}::path:rpc/sdk/typescript", cwd=tmp_path)
    (tmp_path / "pay.mjs").write_text(blocks("first-transaction-typescript.md", "js", devnet)[0])
    check_guide(devnet, "first-transaction-typescript.md", "node", tmp_path / "pay.mjs")


def test_jest_loads_the_package_without_settings(devnet, tmp_path):
    (tmp_path / "package.json").write_text("{}")
    run("npm", "install", "--no-audit", "--no-fund", next(WORK.glob("packages/*.tgz")), cwd=tmp_path)
    link_package(tmp_path, "jest", "30.2.0")
    (tmp_path / "pay.test.js").write_text(f"""
        const {{ Client, Signer }} = require("quorate");
        test("a payment succeeds", async () => {{
          const q = new Client("{devnet.urls[0]}", {{ genesis: "{devnet.genesis}" }});
          const me = q.account(await Signer.fromFile("{devnet.keys[1]}"));
          expect((await me.transfer("{devnet.admin.address}", q.native.amount("1"))).succeeded).toBe(true);
        }}, 60_000);""")
    assert "1 passed" in run("node", "node_modules/jest/bin/jest.js", cwd=tmp_path, env=devnet.environment()).stderr


@pytest.mark.parametrize("source", ["git", "archive"])
def test_rust_installs_from_git_and_from_a_source_archive(devnet, tmp_path, source):
    place = f'git = "file://{ROOT}"'
    if source == "archive":
        run("git", "-C", ROOT, "archive", "--prefix", "quorate/", "--output", tmp_path / "quorate.tar", "HEAD")
        run("tar", "-xf", "quorate.tar", cwd=tmp_path)
        place = 'path = "../quorate/rpc/sdk/rust"'
    run("cargo", "new", "--vcs", "none", project := tmp_path / "pay")
    with (project / "Cargo.toml").open("a") as manifest:
        dependencies = blocks("first-transaction-rust.md", "toml")[0].removeprefix("[dependencies]\n")
        manifest.write(dependencies.replace('git = "REPOSITORY"', place) + "[profile.dev]\ndebug = false\n")
    (project / "src/main.rs").write_text(blocks("first-transaction-rust.md", "rust")[0])
    run("cargo", "build", "--target-dir", WORK / "outside", cwd=project, timeout=1500)
    check_guide(devnet, "first-transaction-rust.md", WORK / "outside/debug/pay")


@pytest.fixture
def document(devnet, tmp_path):
    (path := tmp_path / "openapi.json").write_text(json.dumps(devnet.rest("/v1/openapi.json")))
    return path


def generate(document, *options):
    needs("mvn", "java")
    if not (jar := WORK / f"openapi-generator-cli-{GENERATOR.split(':')[-1]}.jar").exists():
        run("mvn", "-q", "dependency:copy", f"-Dartifact={GENERATOR}", f"-DoutputDirectory={WORK}", cwd=document.parent)
    run("java", "-jar", jar, "generate", "-i", document, "-o", document.parent / "client", "--global-property", "apiTests=false,modelTests=false", *options)
    return document.parent / "client"


def check_transfer(devnet, *command, cwd=None):
    """Runs a program that takes a URL, the sender's seed and address, and the receiver. It prints the transaction's id."""
    seed = json.loads(devnet.keys[1].read_text())["secret"]
    printed = run(*command, devnet.urls[0], seed, devnet.other.public_key, devnet.admin.public_key, cwd=cwd, timeout=900).stdout
    found = devnet.rest(f"/v1/transactions/{printed.split()[-1]}")
    assert (found["receipt"]["status"], found["receipt"]["events"][0]["amount"]) == ("success", "5")


def test_a_generated_go_client_submits_a_transfer(devnet, document):
    needs("go")
    client = generate(document, "-g", "go", "--git-user-id", "example", "--git-repo-id", "quorate", "--additional-properties", "enumClassPrefix=true,useOneOfDiscriminatorLookup=true")
    (client / "pay").mkdir()
    shutil.copy(CLIENTS / "main.go", client / "pay")
    run("go", "mod", "tidy", cwd=client)
    run("go", "vet", "./pay", cwd=client, timeout=900)
    check_transfer(devnet, "go", "run", "./pay", cwd=client)


def test_a_generated_java_client_submits_a_transfer(devnet, document):
    client = generate(document, "-g", "java", "--library", "native")
    run("mvn", "-q", "compile", "dependency:build-classpath", "-Dmdep.outputFile=classpath", cwd=client, timeout=900)
    check_transfer(devnet, "java", "-cp", f"{(client / 'classpath').read_text()}:target/classes", CLIENTS / "Pay.java", cwd=client)


def test_a_generated_python_client_submits_a_transfer(devnet, document, tmp_path):
    run(sys.executable, "-m", "venv", tmp_path / "venv")
    run(tmp_path / "venv/bin/pip", "install", "openapi-python-client==0.29.1", "cryptography")
    command = ["generate", "--path", document, "--meta", "none", "--output-path", "generated_client", "--fail-on-warning"]
    run(tmp_path / "venv/bin/openapi-python-client", *command, cwd=tmp_path)
    check_transfer(devnet, tmp_path / "venv/bin/python", shutil.copy(CLIENTS / "pay.py", tmp_path))
