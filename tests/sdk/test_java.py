"""Runs the Java guide with the jar that `java.sh` has built, and with one that is built as the guide says."""

import shutil
from pathlib import Path

import pytest

from guides import blocks, expected_output
from network import ROOT, VAULT, WORK, SdkDevnet, needs, run

PAGE = "first-transaction-java.md"
JAR = WORK / "java/target/quorate.jar"


def check_guide(devnet: SdkDevnet, jar: Path, directory: Path, additions: list[str], **variables: str) -> None:
    """Runs the guide's program, with more statements at the end of its `try` block."""
    start, brace, end = blocks(PAGE, "java", devnet)[0].rpartition("        }\n")
    (source := directory / "Pay.java").write_text("".join([start, *additions, brace, end]))
    printed = run("java", "-XX:TieredStopAtLevel=1", "-cp", jar, source, cwd=devnet.cwd, env=devnet.environment(**variables)).stdout
    assert expected_output(PAGE).search(printed), printed


def test_the_java_guide_prints_what_it_shows(devnet: SdkDevnet, tmp_path: Path) -> None:
    needs("mvn", "javac")
    program, *examples = blocks(PAGE, "java")
    assert len([line for line in program.splitlines() if line]) <= 15
    check_guide(devnet, JAR, tmp_path, examples)


def test_a_java_key_in_softhsm_signs(devnet: SdkDevnet, tmp_path: Path) -> None:
    needs("mvn", "javac", "softhsm2-util")
    (tokens := tmp_path / "softhsm.conf").write_text(f"directories.tokendir = {tmp_path}\n")
    variables = {"SOFTHSM2_CONF": str(tokens)}
    run("softhsm2-util", "--init-token", "--free", "--label", "bank", "--pin", "1234", "--so-pin", "5678", env=devnet.environment(**variables))
    (provider := tmp_path / "provider.conf").write_text("name = bank\nlibrary = /usr/lib/softhsm/libsofthsm2.so\n")
    payment = f"""try {{
        var provider = java.security.Security.getProvider("SunPKCS11").configure("{provider}");
        java.security.Security.addProvider(provider);
        java.security.KeyStore.getInstance("PKCS11", provider).load(null, "1234".toCharArray());
        {blocks(PAGE, "java")[-1].replace('"EC"', '"EC", provider')}
    }} catch (Exception e) {{ throw new IllegalStateException(e); }}"""
    check_guide(devnet, JAR, tmp_path, [payment], **variables)


def test_java_decodes_the_results_that_no_scenario_reads(devnet: SdkDevnet, tmp_path: Path) -> None:
    needs("mvn", "javac")
    devnet.fund().save(key := tmp_path / "key.json")
    java = ["java", "-ea", "-XX:TieredStopAtLevel=1", "-cp", f"{JAR}:{JAR.parent}/test-classes"]
    done = run(*java, "org.quorate.programs.Records", devnet.genesis, key, VAULT, devnet.urls[0], check=False)
    assert done.returncode == 0, done.stderr


@pytest.mark.outside
def test_java_builds_from_git(devnet: SdkDevnet, tmp_path: Path) -> None:
    needs("mvn", "javac")
    run("git", "clone", "--depth", "1", f"file://{ROOT}", tmp_path / "PATH")
    run("sh", "-ec", blocks(PAGE, "sh")[0], cwd=tmp_path, timeout=900)
    shutil.rmtree(tmp_path / "PATH")
    check_guide(devnet, tmp_path / "quorate.jar", tmp_path, [])
