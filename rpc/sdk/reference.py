"""Writes the reference pages of the Python and TypeScript SDKs into `docs/reference`.

With `--check`, it changes nothing, and fails if a page is out of date. Griffe reads the Python sources, and TypeDoc the
TypeScript sources. `tests/sdk/install.sh` installs both.
"""

import importlib
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

SDK = Path(__file__).resolve().parent
ROOT = SDK.parents[1]
VENV = ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "sdk/venv"
PYTHON_PAGE, TYPESCRIPT_PAGE, TYPES_PAGE = "python-sdk.md", "typescript-sdk.md", "sdk-types.md"
SIGNATURE_COLUMNS = 100
#: The types that public signatures mention, but that the Python package does not export.
UNEXPORTED = [
    "_abi.CompilerOutput",
    "_async_methods.AsyncMethods",
    "_files.PathLike",
    "_methods.Methods",
    "_private_records.RecordFields",
    "_records.Committed",
    "_values.HasAddress",
]
#: The parts of TypeDoc's output that the pages leave out.
CLUTTER = [
    r"^\*\*\*\n",  # a rule between members
    r'<a id="[^"]*"></a> ',  # the anchor of a property, which would not be unique on a joined page
    r"^\| `\w+\??\.\w.*\n",  # the row of a nested property, which the type of its parent already shows
    r"(?<=[^\\]\| )\\\| ",  # the bar before the first alternative of a union in a table
    r"<ArrayBufferLike>",  # the default type argument of `Uint8Array`
]

PYTHON_INTRODUCTION = f"""# Python SDK reference

This page lists the classes and functions of the Python package `quorate`. Start with [`Client`](#client), whose attribute
`api` has the node's [API methods](#methods). The types of `quorate.api` are in [API types of the SDKs]({TYPES_PAGE}).
[Use the SDKs](../building/sdks.md) explains how the parts work together.

<!-- Generated from the docstrings in rpc/sdk/python by rpc/sdk/reference.py. Do not edit. -->"""

TYPESCRIPT_INTRODUCTION = f"""# TypeScript SDK reference

This page lists the classes, types and functions of the npm package `quorate`. Start with [`Client`](#client). The properties
of classes are read-only. The types of the namespace `api` are in [API types of the SDKs]({TYPES_PAGE}), and signatures show
them without that prefix. [Use the SDKs](../building/sdks.md) explains how the parts work together.

<!-- Generated from the doc comments in rpc/sdk/typescript by rpc/sdk/reference.py. Do not edit. -->"""

TYPES_INTRODUCTION = f"""# API types of the SDKs

This page lists the types of the API's requests and responses, which the [Python SDK]({PYTHON_PAGE}) and the
[TypeScript SDK]({TYPESCRIPT_PAGE}) export in `api` with the same names and fields. Only [`Methods`](#methods), which has the
parameters and the result of each method, and [`Lists`](#lists) are specific to TypeScript.

The notation is TypeScript's. In Python, an object is a `TypedDict`, so you read a field as `block["height"]`. A field with `?`
is `NotRequired`, `T[]` is `list[T]`, and `null` is `None`.

<!-- Generated from rpc/sdk/typescript/src/api.ts by rpc/sdk/reference.py. Do not edit. -->"""


def paragraphs(*parts: str) -> str:
    """Joins the parts that are not empty."""
    return "\n\n".join(part.strip() for part in parts if part.strip())


def anchor(heading: str) -> str:
    """Returns the anchor that mdBook and code hosts give to a heading."""
    return re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-")


def link(name: str, page: str = "") -> str:
    """Returns a link to the heading of an item, which is on the same page by default."""
    return f"[`{'api.' if page == TYPES_PAGE else ''}{name}`]({page}#{anchor(name)})"


def listed(label: str, items: Iterable[str]) -> str:
    """Returns a sentence that lists the distinct items, or nothing if there are none."""
    text = ", ".join(dict.fromkeys(items))
    return text and f"{label}: {text}."


def section(title: str, description: str, items: dict[str, str]) -> str:
    """Returns a section with an index and the text of each item, in alphabetical order."""
    names = sorted(items, key=str.lower)
    entries = (paragraphs(f"### `{name}`", items[name]) for name in names)
    return paragraphs(f"## {title}", description, listed("Contents", map(link, names)), *entries)


class PythonPage:
    """Converts Griffe's model of the Python package into Markdown."""

    def __init__(self) -> None:
        griffe = importlib.import_module("griffe")
        # The extension reads the `#:` comments of attributes.
        extensions = griffe.load_extensions("griffe_sphinx")
        self.package = griffe.load("quorate", search_paths=[SDK / "python/src"], extensions=extensions, allow_inspection=False)
        self.modules = [module for name, module in sorted(self.package.modules.items()) if name[0] != "_" and name != "api"]
        exported = {name: self.package[name] for name in self.package.exports if not self.package[name].is_module}
        self.items = {"": {**exported, **{self.package[path].name: self.package[path] for path in UNEXPORTED}}}
        for module in self.modules:
            own = [name for name, item in module.members.items() if item.is_public or f"import {name} as {name}" in module.source]
            # An item that the package also exports is described there.
            self.items[module.name] = {f"{module.name}.{name}": module[name] for name in own if name not in exported}
        self.headings = {item.name: name for items in self.items.values() for name, item in items.items()}

    def text(self) -> str:
        """Returns the whole page."""
        texts = {module: {name: self.item(name, item) for name, item in items.items()} for module, items in self.items.items()}
        modules = (section(f"Module `quorate.{one.name}`", self.docstring(one), texts[one.name]) for one in self.modules)
        return paragraphs(PYTHON_INTRODUCTION, section("Package `quorate`", "", texts[""]), *modules)

    def item(self, name: str, item: Any) -> str:
        """Describes a class, a function or a type alias."""
        note = "The package does not export this name." if item.path.removeprefix("quorate.") in UNEXPORTED else ""
        if item.is_function:
            return self.function(item)
        if item.is_attribute:
            return paragraphs(f"```python\n{name} = {item.value}\n```", self.docstring(item), note, listed("Types", self.links(item.value)))
        if item.name.startswith("Async"):
            return paragraphs(self.async_class(item), note)
        bases = listed("Extends", (", ".join(self.links(base)) or f"`{base}`" for base in item.bases))
        members = [one for one in item.members.values() if one.name[0] != "_" or (one.is_function and self.is_special(one))]
        rows = [self.attribute(one) for one in members if one.is_attribute]
        table = "\n".join(["| Attribute | Type | Description |", "| --- | --- | --- |", *rows]) if rows else ""
        methods = sorted((one for one in members if one.is_function), key=lambda one: one.name[0] != "_")
        entries = (paragraphs(f"#### `{name}.{one.name}`", self.function(one)) for one in methods)
        return paragraphs(self.docstring(item), note, bases, table, *entries)

    @staticmethod
    def is_special(method: Any) -> bool:
        """Checks whether applications use a method such as `__init__`. It then has a docstring, or constructs a dataclass."""
        return bool(method.is_special and (method.docstring or (method.name == "__init__" and "dataclass" in method.parent.labels)))

    def async_class(self, item: Any) -> str:
        """Describes an async class by its differences from the blocking one, which has the same members."""
        blocking = link(self.headings[item.name.removeprefix("Async")])
        methods = [one for one in item.functions.values() if one.name[0] != "_"]
        iterators = [one for one in methods if str(one.returns).startswith("AsyncIterator")]
        return paragraphs(
            f"The counterpart of {blocking} for asyncio. It has the same members, which use the `Async` form of each class that has one.",
            "Use it in `async with`." if "__aenter__" in item.members else "",
            listed("Call with `await`", (f"`{one.name}`" for one in methods if "async" in one.labels and one not in iterators)),
            listed("Iterate with `async for`", (f"`{one.name}`" for one in iterators)),
        )

    def attribute(self, item: Any) -> str:
        """Returns the table row of an attribute or a property."""
        kind = self.annotation(item.annotation)
        for name, target in zip(self.types(kind), self.links(kind)):
            kind = re.sub(rf"(?<![\w.`#]){re.escape(name)}\b", f"`{target}`", kind)
        cells = [f"`{item.name}`", f"`{kind}`".replace("``", ""), self.docstring(item).replace("\n", " ")]
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"

    def function(self, item: Any) -> str:
        """Describes a function or a method."""
        parameters: list[str] = []
        for one in item.parameters:
            stars = {"var_positional": "*", "var_keyword": "**"}.get(one.kind.name, "")
            if one.kind.name == "keyword_only" and not any(text.startswith("*") for text in parameters):
                parameters.append("*")
            if one.name not in ("self", "cls"):
                default = "" if stars or one.default is None else f" = {one.default}"
                parameters.append(f"{stars}{one.name}: {self.annotation(one.annotation)}{default}")
        start, end = f"{'async ' * ('async' in item.labels)}def {item.name}(", f") -> {self.annotation(item.returns)}"
        if item.name in ("__init__", "__new__"):
            start, end = f"{item.parent.name}(", ")"
        signature = start + ", ".join(parameters) + end
        if len(signature) > SIGNATURE_COLUMNS:
            signature = start + "".join(f"\n    {text}," for text in parameters) + f"\n{end}"
        decorators = "".join(f"@{label}\n" for label in ("staticmethod", "classmethod", "abstractmethod") if label in item.labels)
        types = listed("Types", self.links(signature.partition("(")[2]))
        return paragraphs(f"```python\n{decorators}{signature}\n```", self.docstring(item), types)

    def types(self, code: object) -> list[str]:
        """Returns the names of the SDK's types in a piece of code."""
        names = re.findall(r"\b(?:api\.)?[A-Z]\w+", str(code))
        return [name for name in dict.fromkeys(names) if name.startswith("api.") or name in self.headings]

    def links(self, code: object) -> list[str]:
        """Returns a link for each of the SDK's types in a piece of code."""
        names = self.types(code)
        return [link(self.headings[name]) if name in self.headings else link(name.removeprefix("api."), TYPES_PAGE) for name in names]

    @staticmethod
    def annotation(expression: object) -> str:
        """Returns a type without the names of private modules."""
        return re.sub(r"\b(_[a-z]+|builtins)\.", "", str(expression))

    @staticmethod
    def docstring(item: Any) -> str:
        """Returns an item's docstring, or nothing."""
        return str(item.docstring.value) if item.docstring else ""


def typescript_item(file: Path) -> tuple[str, str]:
    """Returns the page and the heading for a file of TypeDoc, such as `quorate/namespaces/steps/functions/mint.md`."""
    namespace = file.parts[-3] if file.parts[-4] == "namespaces" else ""
    if namespace == "api":
        return TYPES_PAGE, file.stem
    return TYPESCRIPT_PAGE, f"{namespace}.{file.stem}".lstrip(".")


def reindent(code: re.Match[str]) -> str:
    """Indents a block of TypeScript by the depth of its brackets, because TypeDoc misaligns nested object types."""
    lines, depth = [], 0
    for line in map(str.strip, code[0].split("\n")):
        depth -= line.startswith(("}", ")"))
        lines.append("  " * (depth + line.startswith("|")) + line)
        depth += line.endswith(("{", "("))
    return "\n".join(lines)


def typescript_text(file: Path) -> str:
    """Converts a file of TypeDoc into an entry of a page. Links replace the tables that repeat each signature."""
    page, name = typescript_item(file)

    def relink(found: re.Match[str]) -> str:
        target_page, target = typescript_item((file.parent / found[1]).resolve() if found[1] else file)
        # TypeDoc writes the anchor of a method in lower case, so its name comes from the link's text.
        member = f".{found[0][1:].partition(']')[0].strip('`').rpartition('.')[2]}" if found[2] else ""
        return link(target + member, "" if target_page == page else target_page)

    text = re.sub(r"\[[\w`.]+\]\(([\w./-]+\.md)?(#[\w-]+)?\)", relink, file.read_text("utf-8"))
    text = re.sub(r"(?s)```ts\n.*?```", reindent, re.sub("|".join(CLUTTER), "", text, flags=re.MULTILINE))
    introduction, *parts = re.split(r"(?m)^(#+) (.*)\n", text)
    # The API's descriptions have their lists on one line.
    blocks, types = [re.sub(r"(?<=[.:]) - (?=`)", "\n- ", introduction)], list[str]()
    if file.parent.name == "type-aliases":
        mentioned = re.findall(r"\b[A-Z]\w+", introduction.split("```")[1].partition("=")[2])
        types = [link(one) for one in mentioned if any(file.parents[1].glob(f"*/{one}.md"))]
    for level, title, body in zip(parts[::3], parts[1::3], parts[2::3]):
        if title in ("Type Parameters", "Parameters", "Returns"):
            types += re.findall(r"\[`[\w.]+`\]\(.*?\)", body)
        elif title in ("Extends", "Extended by", "Implements"):
            blocks.append(listed(title, re.findall(r"(?m)^- (.*)", body)))
        elif level == "###":
            member = re.sub(r"\\|\(\)", "", title).replace("Constructor", "constructor")
            blocks += [listed("Types", types), f"#### `{name}.{member}`", body]
            types = []
        elif title not in ("Indexable", "Overrides", "Implementation of", "Inherited from"):
            blocks.append(body)
    return paragraphs(*blocks, listed("Types", types))


def typescript_pages() -> dict[str, str]:
    """Runs TypeDoc, and joins its files into the TypeScript page and the page of API types."""
    groups: dict[str, dict[str, str]] = {}
    with tempfile.TemporaryDirectory() as output:
        subprocess.run(["node_modules/.bin/typedoc", "--out", output], cwd=SDK / "typescript", check=True)
        for file in Path(output).resolve().rglob("*.md"):
            if file.name != "README.md":
                page, name = typescript_item(file)
                namespace = "api" if page == TYPES_PAGE else name.rpartition(".")[0]
                groups.setdefault(namespace, {})[name] = typescript_text(file)
    types = (paragraphs(f"## `{name}`", text) for name, text in sorted(groups.pop("api").items()))
    package = section("Package `quorate`", "", groups.pop(""))
    namespaces = (section(f"Namespace `{name}`", "", items) for name, items in sorted(groups.items()))
    return {TYPESCRIPT_PAGE: paragraphs(TYPESCRIPT_INTRODUCTION, package, *namespaces), TYPES_PAGE: paragraphs(TYPES_INTRODUCTION, *types)}


def main() -> int:
    """Writes or checks the pages, and returns the exit status."""
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit("usage: rpc/sdk/reference.py [--check]")
    if Path(sys.prefix).resolve() != VENV.resolve():
        subprocess.run([ROOT / "tests/sdk/install.sh"], check=True)
        os.execv(VENV / "bin/python", [str(VENV / "bin/python"), __file__, *sys.argv[1:]])
    status = 0
    for name, text in {PYTHON_PAGE: PythonPage().text(), **typescript_pages()}.items():
        anchors = [anchor(heading) for heading in re.findall(r"(?m)^#+ (.*)", text)]
        if repeated := {one for one in anchors if anchors.count(one) > 1}:
            sys.exit(f"{name} has several headings with the same anchor, so links would be ambiguous: {sorted(repeated)}")
        path = ROOT / "docs/reference" / name
        if not sys.argv[1:]:
            path.write_text(f"{text}\n", "utf-8")
        elif not path.exists() or path.read_text("utf-8") != f"{text}\n":
            print(f"docs/reference/{name} is out of date. Run python3 rpc/sdk/reference.py and commit the result.")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
