"""Writes the generated classes of the Java SDK. Each type is a view of a JSON object, so it keeps unknown fields."""

import html
import itertools
import json
import re
import textwrap
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from description import (
    WRITTEN_AMOUNT,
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

HEAD = "// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.\npackage org.quorate;\n\n"
IMPORTS = ["math.BigInteger", "time.Instant", "util.List", "util.Map", "util.Objects", "util.Optional", "util.stream.Stream"]
#: The schemas whose Java type is not derived from them.
NAMED = {"AccountId": "Address", "Amount": "BigInteger", "Fields": "Fields", "StepInput": "Api.Step"}
PLAIN = {"string": "String", "integer": "Long", "boolean": "Boolean", "object": "JsonObject"}
PRIMITIVE = {"Long": "long", "Boolean": "boolean"}
#: The types that the SDK returns, although no generated method does.
MORE_TYPES = ["ErrorData", "PrivateEraseView", "PrivatePutView", "PrivateRecord", "PrivateStatusView", "UnexaminedRecord"]
#: The integers that a sender can set above the maximum of a `long`, in addition to those of steps and their parts.
UNBOUNDED = {"valid_until", "deadline_ms", "expiry_ms", "until_ms", "size"}
#: The Java types that each kind of argument accepts, with the names and values that they add to the JSON object.
ARGUMENTS = {
    "address": {"Address": '"{key}", {value}'},
    "asset": {"Asset": '"{key}", {value}.id()'},
    "amount": {"Amount": '"asset", {value}.asset().id(), "{key}", {value}.units().toString()'},
    "units": {"BigInteger": '"{key}", {value}.toString()'},
    "bytes": {"String": '"{key}", Encoding.utf8({value})', "byte[]": '"{key}", {value}'},
    "hex": {"byte[]": '"{key}", {value}'},
    "word": {"String": '"{key}", {value}.replaceFirst("^(0x)?", "0x")', "byte[]": '"{key}", Solidity.encode({value})'},
    "time": {"Instant": '"{key}", {value}.toEpochMilli()'},
}


@dataclass(frozen=True)
class Parameter:
    """A Java parameter, and the arguments of `Json.of` that store it."""

    declaration: str
    pairs: str


def _pascal(name: str) -> str:
    return name.title().replace("_", "")


def _camel(name: str) -> str:
    return name[0] + _pascal(name)[1:] + "Value" * (name in ("final", "native", "public"))


def _block(comment: str, head: str, members: Iterable[str]) -> str:
    """Returns a class or a method with its Javadoc."""
    text = re.sub(r"`([^`]*)`", r"<code>\1</code>", html.escape(comment, quote=False).replace("*/", "*&#47;").replace("@", "&#64;"))
    lines = textwrap.wrap(text, 120, break_on_hyphens=False)
    javadoc = "\n * ".join(["/**", *lines]) + "\n */\n" if len(lines) > 1 else "".join(f"/** {line} */\n" for line in lines)
    body = textwrap.indent("\n\n".join(members), "    ")
    return f"{javadoc}{head} {{\n{body}\n}}"


def _file(comment: str, name: str, members: Iterable[str]) -> str:
    text = _block(comment, f"public final class {name}", members)
    imports = "".join(f"import java.{one};\n" for one in IMPORTS if re.search(rf"\b{one.split('.')[-1]}\b", text))
    return f"{HEAD}{imports}\n{text}\n"


def _is_class(schema: Schema) -> bool:
    return "properties" in schema or "discriminator" in schema


def _type(api: Api, schema: Schema) -> str:
    """Returns the boxed type of a schema. An enumeration is a string, because a newer node can add values."""
    if name := referenced(schema):
        return NAMED.get(name) or (f"Api.{name}" if _is_class(api.schemas[name]) else _type(api, api.schemas[name]))
    kind = schema.get("type", "")
    kind = kind[0] if isinstance(kind, list) else kind
    return f"List<{_type(api, schema['items'])}>" if kind == "array" else PLAIN.get(kind, "Object")


def _comment(api: Api, field: Field) -> str:
    target = api.schemas.get(referenced(field.schema) or "", field.schema)
    values = ", ".join(f"`{value}`" for value in target.get("enum", []))
    return (summary(field.schema) or f"The field `{field.name}`.") + (f" Known values: {values}." if values else "")


def _name(argument: Argument) -> str:
    return _camel(argument.field.name.removesuffix("_ms") if argument.kind == "time" else argument.field.name)


def _parameters(api: Api, argument: Argument) -> list[Parameter]:
    """Returns the parameter of each overload for an argument."""
    field = argument.field
    pattern = field.schema.get("pattern", "")
    kinds = ["Address"] if "quorate1" in pattern else ["Long", "String"] if "latest" in pattern else [_type(api, field.schema)]
    forms = ARGUMENTS.get(argument.kind) or {kind: ARGUMENTS["units"].get(kind, '"{key}", {value}') for kind in kinds}
    name = _name(argument)
    parameters = []
    for kind, pairs in forms.items():
        value = name if kind in PRIMITIVE or "{value}." in pairs else f"Objects.requireNonNull({name})"
        parameters.append(Parameter(f"{PRIMITIVE.get(kind, kind)} {name}", pairs.format(key=field.name, value=value)))
    return parameters


def _overloads(api: Api, arguments: list[Argument]) -> Iterator[Parameter]:
    """Yields each list of the required parameters."""
    for choice in itertools.product(*(_parameters(api, one) for one in arguments if one.field.required)):
        yield Parameter(", ".join(one.declaration for one in choice), ", ".join(one.pairs for one in choice))


def _with_parameters(comment: str, arguments: list[Argument]) -> str:
    """Adds the description of each required parameter, without the units that an `Amount` or an `Instant` replaces."""
    for argument in (one for one in arguments if one.field.required and summary(one.field.schema)):
        text = summary(argument.field.schema).partition(WRITTEN_AMOUNT)[0].strip()
        if argument.kind in ("amount", "time"):
            text = re.sub(r",? in (the asset's smallest unit|Unix milliseconds)", "", text)
        if argument.kind == "bytes":
            text += " A string is encoded as UTF-8."
        comment += f" `{_name(argument)}`: {text}"
    return comment


def _options(api: Api, owner: str, arguments: list[Argument], copy: str = "with({}).toMap()") -> Iterator[str]:
    """Yields a method for each optional argument. `copy` has the arguments of the owner's constructor."""
    for argument in (one for one in arguments if not one.field.required):
        comment = f"Returns a copy with `{argument.field.name}`. {summary(argument.field.schema)}"
        for parameter in _parameters(api, argument):
            head = f"public {owner} with{_pascal(argument.field.name)}({parameter.declaration})"
            yield _block(comment, head, [f"return new {owner}({copy.format(parameter.pairs)});"])


def _view_constructor(name: str) -> str:
    return _block("", f"{name}(Map<String, Object> members)", ["super(members);"])


def _getter(api: Api, field: Field, *, in_step: bool) -> str:
    kind = "byte[]" if field.name == "memo" else _type(api, field.schema)
    if kind == "Long" and (field.name in UNBOUNDED or (in_step and field.schema.get("format") != "int32")):
        kind = "BigInteger"
    is_nullable = "anyOf" in field.schema or "null" in field.schema.get("type", [])
    if kind.startswith("List<"):
        result, value = kind, f'list("{field.name}", {kind[5:-1]}.class)'
    elif field.required and not is_nullable:
        result, value = PRIMITIVE.get(kind, kind), f'get("{field.name}", {kind}.class)'
    else:
        result, value = f"Optional<{kind}>", f'find("{field.name}", {kind}.class)'
    return _block(_comment(api, field), f"public {result} {_camel(field.name)}()", [f"return {value};"])


def _variants(schema: Schema) -> dict[str, str]:
    return {tag: path.rsplit("/", 1)[1] for tag, path in schema.get("discriminator", {}).get("mapping", {}).items()}


def _class(api: Api, name: str, parent: str | None, *, is_input: bool) -> str:
    schema = api.schemas[name]
    members = [_view_constructor(name)]
    if variants := _variants(schema):
        cases = "".join(f'    case "{tag}" -> new {variant}(toMap());\n' for tag, variant in variants.items())
        comment = "Returns the name of the variant. A variant that a newer node has added has no subclass."
        members.append(_block(comment, "public String type()", ['return string("type");']))
        members.append(_block("", "@Override\nJsonObject variant()", [f"return switch (type()) {{\n{cases}    default -> this;\n}};"]))
    if is_input:
        arguments = [Argument(field, "json") for field in fields(schema)]
        comment = _with_parameters("Sets the required fields.", arguments)
        for one in _overloads(api, arguments):
            members.append(_block(comment, f"public {name}({one.declaration})", [f"super(Json.of({one.pairs}).toMap());"]))
        members += _options(api, name, arguments)
    in_step = is_input or parent == "Step"
    members += [_getter(api, field, in_step=in_step) for field in fields(schema) if not (parent and field.name == "type")]
    return _block(summary(schema) or f"The API's type `{name}`.", f"public static class {name} extends {parent or 'JsonObject'}", members)


def _reachable(api: Api, schemas: list[Schema]) -> set[str]:
    """Returns the names of all types that these schemas contain."""
    found: set[str] = set()
    while names := set(re.findall(r'"#/components/schemas/(\w+)"', json.dumps(schemas))) - found - set(NAMED):
        found |= names
        schemas = [api.schemas[name] for name in names]
    return found


def types(api: Api) -> str:
    """Returns the class `Api`, which has a nested class for each object."""
    given = [one.field for step in api.instructions for one in step.arguments] + [one for method in api.methods for one in method.parameters]
    inputs = _reachable(api, [field.schema for field in given])
    results = _reachable(api, [method.result for method in api.methods] + [api.schemas[name] for name in MORE_TYPES])
    names = sorted(name for name in {*inputs, *results, *MORE_TYPES} if _is_class(api.schemas[name]))
    parents = {variant: name for name in names for variant in _variants(api.schemas[name]).values()}
    classes = [_class(api, name, parents.get(name), is_input=name in inputs) for name in names]
    return _file("The types of the API's requests and responses.", "Api", ["private Api() { }", *classes])


def _method(api: Api, method: Method) -> Iterator[str]:
    arguments = [Argument(field, "json") for field in method.parameters]
    result = _type(api, method.result)
    name = f"{_pascal(method.name)}Request"
    members = list(_options(api, name, arguments, "client, params.with({})"))
    if method.items:
        item = _type(api, method.items.schema["items"])
        comment = f"Returns the {method.items.name} of all pages, without verifying them."
        members.append(_block(comment, f"public Stream<{item}> stream()", [f'return items("{method.items.name}", {item}.class);']))
    for one in _overloads(api, arguments):
        params = f"Json.of({one.pairs})"
        created = f"{name}(client, {params})" if members else f'Request<>(client, "{method.name}", {params}, {result}.class)'
        returned = name if members else f"Request<{result}>"
        head = f"public {returned} {_camel(method.name)}({one.declaration})"
        yield _block(_with_parameters(method.summary, arguments), head, [f"return new {created};"])
    if members:
        constructor = _block("", f"{name}(Client client, JsonObject params)", [f'super(client, "{method.name}", params, {result}.class);'])
        yield _block(f"A call of `{method.name}`.", f"public static final class {name} extends Request<{result}>", [constructor, *members])


def methods(api: Api) -> str:
    """Returns the class `Methods`, which creates a request for each method."""
    members = ["private final Client client;", _block("", "Methods(Client client)", ["this.client = client;"])]
    members += [member for method in api.methods for member in _method(api, method)]
    return _file("The methods of a node's API. Each returns a request, which `call` sends.", "Methods", members)


def _step(api: Api, instruction: Instruction) -> Iterator[str]:
    name = _pascal(instruction.name)
    for one in _overloads(api, instruction.arguments):
        body = f'return new {name}(Json.of("type", "{instruction.name}", {one.pairs}).toMap());'
        head = f"public static {name} {_camel(instruction.name)}({one.declaration})"
        yield _block(_with_parameters(instruction.summary, instruction.arguments), head, [body])
    members = [_view_constructor(name), *_options(api, name, instruction.arguments)]
    yield _block(f"A step of the type `{instruction.name}`.", f"public static final class {name} extends Api.Step", members)


def steps(api: Api) -> str:
    """Returns the class `Steps`, which has a builder for each instruction."""
    members = [member for instruction in api.instructions for member in _step(api, instruction)]
    comment = "A builder for the step of each instruction. A step acts for the sender, unless `withActor` names another account."
    return _file(comment, "Steps", ["private Steps() { }", *members])
