"""Writes the generated modules of the Python SDK."""

import json
import keyword
import re
import textwrap

from description import (
    Api,
    Argument,
    Field,
    Method,
    Schema,
    fields,
    referenced,
    summary,
)

BANNER = "# Generated from {source} by rpc/sdk/build.sh. Do not edit.\n"
HEAD = BANNER.format(source="openapi.json")
PLAIN = {"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None", "object": "dict[str, Any]"}
ARGUMENTS = {
    "address": "AddressLike",
    "asset": "Asset | str",
    "amount": "Amount",
    "units": "int",
    "bytes": "str | bytes",
    "hex": "str | bytes",
    "word": "str | bytes",
    "time": "int | str | date",
}


def annotation(schema: Schema, prefix: str = "") -> str:
    """Returns the type of a schema. `prefix` goes before the name of each named type."""
    if "$ref" in schema:
        return f"{prefix}{referenced(schema)}"
    if alternatives := schema.get("anyOf") or schema.get("oneOf"):
        return " | ".join(annotation(one, prefix) for one in alternatives)
    if "enum" in schema:
        return f"Literal[{json.dumps(schema['enum'])[1:-1]}]"
    kind = schema.get("type")
    if isinstance(kind, list):
        return " | ".join(annotation({**schema, "type": one}, prefix) for one in kind)
    if kind == "array":
        return f"list[{annotation(schema['items'], prefix)}]"
    return "int | str" if "latest" in schema.get("pattern", "") else PLAIN.get(kind or "", "Any")


def docstring(text: str, indent: str) -> str:
    """Returns a wrapped docstring, or nothing for an empty text."""
    lines = textwrap.wrap(f'"""{text.replace('"', "'")}"""', 120, initial_indent=indent, subsequent_indent=indent)
    return "\n".join(lines) + "\n" if text else ""


def _typed_dict(name: str, schema: Schema) -> str:
    def member(field: Field) -> str:
        return annotation(field.schema) if field.required else f"NotRequired[{annotation(field.schema)}]"

    if any(keyword.iskeyword(field.name) for field in fields(schema)):
        members = "".join(f'    "{field.name}": {member(field)},\n' for field in fields(schema))
        return f'{name} = TypedDict("{name}", {{\n{members}}})\n'
    members = "".join(f"    {field.name}: {member(field)}\n{docstring(summary(field.schema), '    ')}" for field in fields(schema))
    return f"class {name}(TypedDict):\n{docstring(summary(schema), '    ')}\n{members}"


def types(api: Api) -> str:
    """Returns the module with a type for each schema. Each type comes after those that it uses."""
    written: dict[str, str] = {}

    def write(name: str) -> None:
        schema = api.schemas[name]
        for used in re.findall(r'"#/components/schemas/(\w+)"', json.dumps(schema)):
            if used not in written:
                write(used)
        is_object = "properties" in schema and schema.get("additionalProperties") is not True
        written[name] = _typed_dict(name, schema) if is_object else f"{name}: TypeAlias = {annotation(schema)}\n"

    for name in api.schemas:
        write(name)
    imports = "from typing import Any, Literal, NotRequired, TypeAlias, TypedDict\n"
    return f'{HEAD}"""The types of the API\'s requests and responses."""\n\n{imports}\n' + "\n\n".join(written.values())


def _name(field: Field) -> str:
    return field.name + "_" * keyword.iskeyword(field.name)


def _parameter(field: Field, kind: str) -> str:
    return f"{_name(field)}: {kind}" if field.required else f"{_name(field)}: {kind.removesuffix(' | None')} | None = None"


def _iterator(method: Method, items: Field, parameters: str, params: str) -> str:
    name, kind = method.name.removeprefix("list_"), f"AsyncIterator[{annotation(items.schema['items'], 'api.')}]"
    text = f"\n    def iter_{name}({parameters}) -> {kind}:\n"
    text += docstring(f"Yields the {items.name} of all pages of `{method.name}`, without verifying them.", " " * 8)
    return text + f'        return self._items("{method.name}", "{items.name}", {{{params}}})\n'


def methods(api: Api) -> str:
    """Returns the module with a typed function for each method."""
    text = f"""{HEAD}\"\"\"The methods of a node's API.\"\"\"

from collections.abc import AsyncIterator
from typing import Any, Literal, cast

from . import api
from ._async_driver import AsyncDriver
from ._pages import Position
from ._values import AddressLike


class AsyncMethods:
    \"\"\"The methods of a node's API. Those that have proofs, except `statement`, are verified if the client has a genesis document.\"\"\"

    def __init__(self, driver: AsyncDriver) -> None:
        self._driver = driver

    async def _call(self, method: str, params: dict[str, Any], page_height: int | None = None) -> Any:
        given = {{name: value for name, value in params.items() if value is not None}}
        return await self._driver.run("call", {{"method": method, "params": given, "page_height": page_height}})

    async def _items(self, method: str, field: str, params: dict[str, Any]) -> AsyncIterator[Any]:
        position = Position(params["cursor"])
        while True:
            page = await self._call(method, {{**params, "cursor": position.cursor}}, position.height)
            for item in page[field]:
                yield item
            if not position.advance(page):
                return
"""
    for method in api.methods:
        parameters = ["self"]
        for field in sorted(method.parameters, key=lambda field: not field.required):
            is_address = "quorate1" in field.schema.get("pattern", "")
            parameters.append(_parameter(field, "AddressLike" if is_address else annotation(field.schema, "api.")))
        result = annotation(method.result, "api.")
        params = ", ".join(f'"{field.name}": {_name(field)}' for field in method.parameters)
        text += f"\n    async def {method.name}({', '.join(parameters)}) -> {result}:\n{docstring(method.summary, ' ' * 8)}"
        text += f'        return cast("{result}", await self._call("{method.name}", {{{params}}}))\n'
        if method.items:
            text += _iterator(method, method.items, ", ".join(parameters), params)
    return text


def _entry(argument: Argument) -> str:
    name = argument.field.name
    if argument.kind in ("amount", "bytes"):
        return f'**{argument.kind}_fields("{name}", {name})'
    if argument.kind in ("hex", "word"):
        return f'"{name}": {argument.kind}_text("{name}", {name})'
    converted = {"asset": f"asset_id({name})", "units": f"units_text({name})"}
    return f'"{name}": ' + converted.get(argument.kind, name)


def steps(api: Api) -> str:
    """Returns the module with a builder for each instruction."""
    text = f"""{HEAD}\"\"\"A builder for the step of each instruction. A step acts for the sender, unless `actor` names another account.\"\"\"

from datetime import date

from . import api
from ._contracts import deploy_contract as deploy_contract  # noqa: PLC0414 (the alias exports it)
from ._contracts import hex_text, word_text
from ._values import AddressLike, Amount, Asset, amount_fields, asset_id, bytes_fields, make_step, units_text
"""
    for instruction in api.instructions:
        parameters = [_parameter(one.field, ARGUMENTS.get(one.kind) or annotation(one.field.schema, "api.")) for one in instruction.arguments]
        parameters.insert(sum(one.field.required for one in instruction.arguments), "*")
        entries = ", ".join([f'"type": "{instruction.name}"', *map(_entry, instruction.arguments)])
        text += f"\n\ndef {instruction.name}({', '.join(parameters)}) -> api.StepInput:\n{docstring(instruction.summary, '    ')}"
        text += f"    return make_step({{{entries}}})\n"
    return text


def blocking(source: str, origin: str) -> str:
    """Turns the source of an async module into that of the blocking one."""
    source = source.removeprefix(HEAD)
    for pattern, replacement in [(r"\b(async|await) ", ""), (r"\bAsync(?=[A-Z])", ""), (r"\._async_", "._"), (r"__a(?=enter|exit)", "__")]:
        source = re.sub(pattern, replacement, source)
    source = re.sub(r"for (\w+) in (.+):\n +yield \1\n", r"yield from \2\n", source)
    return BANNER.format(source=origin) + source
