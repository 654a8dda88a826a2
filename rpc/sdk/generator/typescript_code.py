"""Writes the generated modules of the TypeScript SDK."""

import json
import re

from description import Api, Argument, Field, Schema, fields, referenced, summary

HEAD = "// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.\n"
PLAIN = {"string": "string", "integer": "number", "number": "number", "boolean": "boolean", "null": "null", "object": "Record<string, unknown>"}
ARGUMENTS = {
    "address": "AddressLike",
    "asset": "Asset | string",
    "amount": "Amount",
    "units": "bigint",
    "bytes": "string | Uint8Array",
    "hex": "string | Uint8Array",
    "word": "string | Uint8Array",
    "time": "number | string | Date",
}


def annotation(schema: Schema, prefix: str = "") -> str:
    """Returns the type of a schema. `prefix` goes before the name of each named type."""
    if "$ref" in schema:
        return f"{prefix}{referenced(schema)}"
    if alternatives := schema.get("anyOf") or schema.get("oneOf"):
        return " | ".join(annotation(one, prefix) for one in alternatives)
    if "enum" in schema:
        return " | ".join(map(json.dumps, schema["enum"]))
    kind = schema.get("type")
    if isinstance(kind, list):
        return " | ".join(annotation({**schema, "type": one}, prefix) for one in kind)
    if kind == "array":
        return f"Array<{annotation(schema['items'], prefix)}>"
    return 'number | "latest"' if "latest" in schema.get("pattern", "") else PLAIN.get(kind or "", "unknown")


def comment(text: str, indent: str = "") -> str:
    """Returns a doc comment, or nothing for an empty text."""
    return f"{indent}/** {text} */\n" if text else ""


def camel_case(name: str) -> str:
    """Converts a name such as `put_data` into `putData`."""
    return re.sub(r"_(.)", lambda found: found[1].upper(), name)


def _member(name: str, field: Field, kind: str) -> str:
    return f"{name}{'' if field.required else '?'}: {kind}"


def types(api: Api) -> str:
    """Returns the module with a type for each schema, and the parameters and result of each method."""
    text = HEAD + 'import type { AddressLike } from "./values.js";\n'
    for name, schema in api.schemas.items():
        text += "\n" + comment(summary(schema))
        if "properties" in schema and schema.get("additionalProperties") is not True:
            members = (f"{comment(summary(one.schema), '  ')}  {_member(one.name, one, annotation(one.schema))};\n" for one in fields(schema))
            text += f"export interface {name} {{\n{''.join(members)}}}\n"
        else:
            text += f"export type {name} = {annotation(schema)};\n"
    text += "\n/** The parameters and the result of each method. */\nexport interface Methods {\n"
    for method in api.methods:
        kinds = ["AddressLike" if "quorate1" in one.schema.get("pattern", "") else annotation(one.schema) for one in method.parameters]
        params = "; ".join(_member(one.name, one, kinds[index]) for index, one in enumerate(method.parameters))
        params = f"{{ {params} }}" if params else "Record<string, never>"
        text += f"{comment(method.summary, '  ')}  {method.name}: {{ params: {params}; result: {annotation(method.result)} }};\n"
    text += "}\n\n/** The type of the items of each method that has pages. */\nexport interface Lists {\n"
    text += "".join(f"  {method.name}: {annotation(method.items.schema['items'])};\n" for method in api.methods if method.items)
    return text + "}\n"


def _entry(argument: Argument) -> str:
    name, value = argument.field.name, f"step.{camel_case(argument.field.name)}"
    if argument.kind in ("amount", "bytes"):
        return f'...{argument.kind}Fields("{name}", {value})'
    if argument.kind in ("hex", "word"):
        return f"{name}: {argument.kind}Text({value})"
    return f"{name}: " + {"asset": f"assetId({value})", "units": f"{value}?.toString()"}.get(argument.kind, value)


def steps(api: Api) -> str:
    """Returns the module with a builder for each instruction."""
    text = HEAD + """import type * as api from "./api.js";
import { hexText, wordText } from "./contracts.js";
import { type AddressLike, type Amount, type Asset, amountFields, assetId, bytesFields, makeStep } from "./values.js";

export { deployContract } from "./contracts.js";
"""
    for instruction in api.instructions:
        members = ""
        for one in instruction.arguments:
            kind = ARGUMENTS.get(one.kind) or annotation(one.field.schema, "api.")
            members += f"  {_member(camel_case(one.field.name), one.field, kind)};\n"
        entries = ", ".join([f'type: "{instruction.name}"', *map(_entry, instruction.arguments)])
        known = json.dumps([camel_case(one.field.name) for one in instruction.arguments])
        text += f"\n{comment(instruction.summary)}export function {camel_case(instruction.name)}(step: {{\n{members}}}): api.StepInput {{\n"
        text += f"  return makeStep(step, {known}, {{ {entries} }});\n}}\n"
    return text
