"""Generates the SDKs' types, method lists and step builders from `openapi.json`, and the blocking Python client.

With `--check`, it changes nothing, and fails if a generated file is out of date.
"""

import sys
from pathlib import Path

import go_code
import java_code
import python_code
import typescript_code
from description import Api

SDK = Path(__file__).resolve().parents[1]


def generated_files() -> dict[Path, str]:
    """Returns the content of each generated file."""
    api = Api.read(SDK / "openapi.json")
    python, typescript = SDK / "python/src/quorate", SDK / "typescript/src"
    java = SDK / "java/src/generated/java/org/quorate"
    methods = python_code.methods(api)
    return {
        python / "api.py": python_code.types(api),
        python / "steps.py": python_code.steps(api),
        python / "_async_methods.py": methods,
        python / "_methods.py": python_code.blocking(methods, "openapi.json"),
        python / "_client.py": python_code.blocking((python / "_async_client.py").read_text("utf-8"), "_async_client.py"),
        python / "_private.py": python_code.blocking((python / "_async_private.py").read_text("utf-8"), "_async_private.py"),
        python / "_solidity.py": python_code.blocking((python / "_async_solidity.py").read_text("utf-8"), "_async_solidity.py"),
        typescript / "api.ts": typescript_code.types(api),
        typescript / "steps.ts": typescript_code.steps(api),
        SDK / "go/api/generated.go": go_code.types(api),
        SDK / "go/quorate/generated.go": go_code.methods(api),
        SDK / "go/steps/generated.go": go_code.steps(api),
        java / "Api.java": java_code.types(api),
        java / "Methods.java": java_code.methods(api),
        java / "Steps.java": java_code.steps(api),
    }


def main() -> int:
    """Writes or checks the files, and returns the exit status."""
    outdated = {path: text for path, text in generated_files().items() if not path.exists() or path.read_text("utf-8") != text}
    if sys.argv[1:] == ["--check"]:
        for path in outdated:
            print(f"{path} is out of date. Run rpc/sdk/build.sh and commit the result.")
        return 1 if outdated else 0
    for path, text in outdated.items():
        path.write_text(text, "utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
