"""Writes the generated files of the Go SDK. Blank lines separate all fields, so that gofmt has nothing to align."""

import re
import textwrap

from description import (
    Api,
    Argument,
    Field,
    Instruction,
    Method,
    Schema,
    fields,
    referenced,
    summary,
)

HEAD = "// Code generated from openapi.json by rpc/sdk/build.sh. DO NOT EDIT.\n\n"
PACKAGES = "quorate.invalid/sdk/go"
#: The types that `api/values.go` defines.
HAND_WRITTEN = {"AccountId", "Amount", "Fields", "FieldValue"}
INITIALISMS = {"id": "ID", "evm": "EVM"}
PLAIN = {"string": "string", "boolean": "bool", "number": "float64"}
PATTERNS = {"^([0-9a-fA-F]{2})*$": "Bytes", "^[0-9]{1,39}$": "Amount"}
#: The optional integers for which 0 can stand for the default. The others are pointers.
ZERO_IS_DEFAULT = {"gas", "limit", "min_height", "offset", "page", "per_page", "points", "wait_ms"}
ARGUMENTS = {"amount": "quorate.Amount", "units": "api.Amount", "bytes": "string", "time": "time.Time"}

SET_OPTIONAL = """func setOptional[T comparable](fields map[string]any, name string, value T) {
\tvar zero T
\tif value != zero {
\t\tfields[name] = value
\t}
}
"""


def _exported(name: str) -> str:
    return "".join(INITIALISMS.get(word, word.capitalize()) for word in name.split("_"))


def _type_name(name: str) -> str:
    return name.removesuffix("Id") + "ID" if name.endswith("Id") else name


def _comment(text: str, indent: str = "") -> str:
    lines = textwrap.wrap(text, 116, break_long_words=False, break_on_hyphens=False)
    return "".join(f"{indent}// {line}\n" for line in lines)


def _documentation(name: str, text: str) -> str:
    """Returns a doc comment that starts with the name."""
    first = text.partition(" ")[0]
    link = " is" if first in ("A", "An", "The", "One") else "" if first.endswith("s") else ":"
    return _comment(f"{name}{link} {text[0].lower()}{text[1:]}" if text else f"{name} is a type of the API.")


def _pointer(kind: str) -> str:
    can_be_nil = kind.startswith(("*", "[]", "map[")) or kind in ("Bytes", "Fields")
    return kind if can_be_nil else f"*{kind}"


def _type(schema: Schema, prefix: str = "") -> str:
    """Returns the type of a schema. `prefix` goes before the name of each named type."""
    kind, pattern = schema.get("type", ""), schema.get("pattern", "")
    if "$ref" in schema:
        return prefix + _type_name(str(referenced(schema)))
    if schema.get("anyOf", [])[1:] == [{"type": "null"}]:
        inner = schema["anyOf"][0]
        return "string" if "enum" in inner else _pointer(_type(inner, prefix))
    if isinstance(kind, list):
        return _pointer(_type({**schema, "type": kind[0]}, prefix))
    if kind == "array":
        return "[]" + _type(schema["items"], prefix)
    if kind == "integer":
        return "uint64" if schema.get("minimum", -1) >= 0 else "int64"
    if isinstance(schema.get("additionalProperties"), dict):
        return "map[string]" + _type(schema["additionalProperties"], prefix)
    if pattern in PATTERNS:
        return prefix + PATTERNS[pattern]
    return "*uint64" if "latest" in pattern else PLAIN.get(kind, "json.RawMessage")


def _parameter_type(method: Method, field: Field) -> str:
    # This method distinguishes an Ethereum address from the wallet account that has it.
    if "quorate1" in field.schema.get("pattern", "") and method.name != "ethereum_address":
        # A pointer keeps an address that was never set from removing a filter.
        return "AccountID" if field.required else "*AccountID"
    if field.name in ZERO_IS_DEFAULT:
        return "uint64"
    kind = _type(field.schema)
    return _pointer(kind) if kind == "uint64" and not field.required else kind


def _member(field: Field, kind: str) -> str:
    is_required = field.required and field.schema.get("default") != "latest"
    tag = field.name if is_required else f"{field.name},omitzero"
    text = summary(field.schema)
    if kind.endswith("Bytes"):
        # Only the JSON is hexadecimal. A caller that encodes the field itself would encode it twice.
        text = re.sub(r",? in hexadecimal", ", as raw bytes and not as hexadecimal digits", text)
    return _comment(text, "\t") + f'\t{_exported(field.name)} {kind} `json:"{tag}"`\n'


def _struct(name: str, members: list[str]) -> str:
    return f"type {name} struct {{\n" + "\n".join(members) + "}\n"


def _union(name: str, variants: dict[str, str]) -> str:
    cases = "".join(f'\t\tcase "{tag}":\n\t\t\treturn new({target.rsplit("/", 1)[1]})\n' for tag, target in variants.items())
    return f"""type {name} struct{{ Union }}

// UnmarshalJSON decodes a known variant, and keeps an unknown one as JSON.
func (u *{name}) UnmarshalJSON(data []byte) error {{
\treturn u.decode(data, func(tag string) any {{
\t\tswitch tag {{
{cases}\t\t}}
\t\treturn nil
\t}})
}}
"""


def _definition(name: str, schema: Schema) -> str:
    if "discriminator" in schema:
        return _union(name, schema["discriminator"]["mapping"])
    if "properties" in schema:
        return _struct(name, [_member(field, _type(field.schema)) for field in fields(schema)])
    if "enum" in schema:
        values = "\n".join(f'\t{name}{_exported(value)} {name} = "{value}"\n' for value in schema["enum"])
        return f"type {name} string\n\n// The values of {name}. A newer node can send others.\nconst (\n{values})\n"
    return f"type {name} = {_type(schema)}\n"


def types(api: Api) -> str:
    """Returns the file with the types of the responses and of each method's parameters."""
    parts = [f'{HEAD}package api\n\nimport "encoding/json"\n']
    for name, schema in api.schemas.items():
        if name not in HAND_WRITTEN and not name.endswith(("Request", "StepInput")):
            parts.append(_documentation(_type_name(name), summary(schema)) + _definition(_type_name(name), schema))
    for method in api.methods:
        if members := [_member(field, _parameter_type(method, field)) for field in method.parameters]:
            name = f"{_exported(method.name)}Params"
            parts.append(_comment(f"{name} has the parameters of the method {method.name}.") + _struct(name, members))
    return "\n".join(parts)


def methods(api: Api) -> str:
    """Returns the file with a typed function for each method, and an iterator for each list."""
    text = f'{HEAD}package quorate\n\nimport (\n\t"context"\n\t"iter"\n\n\t"{PACKAGES}/api"\n)\n'
    text += "\n// Methods has the methods of a node's API. A verifying client verifies those that have proofs, except Statement.\n"
    text += "type Methods struct{ driver *driver }\n"
    for method in api.methods:
        name, result = _exported(method.name), _type(method.result, "api.")
        parameters = "ctx context.Context" + (f", params api.{name}Params" if method.parameters else "")
        params = "params" if method.parameters else "object{}"
        text += f"\n{_documentation(name, method.summary)}func (m Methods) {name}({parameters}) (*{result}, error) {{\n"
        text += f'\treturn run[*{result}](ctx, m.driver, "call", object{{"method": "{method.name}", "params": {params}}})\n}}\n'
        if method.items:
            iterator, item = "Iter" + name.removeprefix("List"), _type(method.items.schema["items"], "api.")
            text += f"\n// {iterator} yields the {method.items.name} of all pages of [Methods.{name}], without verifying them.\n"
            text += f"func (m Methods) {iterator}({parameters}) iter.Seq2[{item}, error] {{\n"
            text += f'\treturn list[{item}](ctx, m.driver, "{method.name}", params.Cursor, func(cursor string) any {{\n'
            text += "\t\tpage := params\n\t\tpage.Cursor = cursor\n\t\treturn page\n\t})\n}\n"
    return text


def _argument_type(argument: Argument) -> str:
    if argument.field.name == "actor":
        return "api.AccountID"
    kind = ARGUMENTS.get(argument.kind) or _type(argument.field.schema, "api.")
    return _pointer(kind) if "$ref" in argument.field.schema and not argument.field.required else kind


def _assignment(argument: Argument, value: str) -> str:
    target, kind = f'fields["{argument.field.name}"]', _argument_type(argument)
    if argument.kind == "amount":
        return f'fields["asset"], {target} = {value}.Asset.ID, {value}.Units.String()'
    if argument.kind in ("bytes", "hex"):
        return f"{target} = api.Bytes({value})"
    if argument.kind == "time":
        return f"{target} = {value}.UnixMilli()"
    if kind.startswith("[]") or kind == "api.Roles":
        return f"{target} = append({kind}{{}}, {value}...)"
    return f"{target} = {value}" if argument.field.required else f'setOptional(fields, "{argument.field.name}", {value})'


def _step(instruction: Instruction) -> str:
    name, members, body = _exported(instruction.name), [], ""
    for argument in instruction.arguments:
        member, text = _exported(argument.field.name.removesuffix("_ms")), summary(argument.field.schema)
        if argument.kind in (*ARGUMENTS, "hex"):
            # The rest of the description is about the JSON form.
            text = re.split(r",? (?:in hex|in Unix|as a decimal)|\.(?: |$)", text)[0] + "."
        text = text if argument.field.required else f"Optional. {text}"
        tag = ' `quorate:"binary"`' if argument.kind == "bytes" else ""
        members.append(_comment(text, "\t") + f"\t{member} {_argument_type(argument)}{tag}\n")
        body += f"\t{_assignment(argument, f's.{member}')}\n"
    return f"""{_documentation(name, instruction.summary)}{_struct(name, members)}
// MarshalJSON returns the step in the API's form.
func (s {name}) MarshalJSON() ([]byte, error) {{
\tfields := map[string]any{{"type": "{instruction.name}"}}
{body}\treturn json.Marshal(fields)
}}
"""


def steps(api: Api) -> str:
    """Returns the file with a type for each instruction."""
    imports = f'import (\n\t"encoding/json"\n\t"time"\n\n\t"{PACKAGES}/api"\n\t"{PACKAGES}/quorate"\n)\n'
    purpose = _comment(
        "Package steps has a type for each instruction, for [quorate.Account.Send]. A step acts for the sender, unless its Actor "
        "is another account. Memos, keys, values, metadata and operations are strings that can hold any bytes."
    )
    return "\n".join([f"{HEAD}{purpose}package steps\n", imports, SET_OPTIONAL, *map(_step, api.instructions)])
