"""Reads the OpenAPI document into the types, methods and instructions that both languages need."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

Schema = dict[str, Any]

#: Routes that are no JSON-RPC methods, and methods that would bypass the SDKs' handling of lost responses.
LEFT_OUT = {"broadcast_many", "broadcast_tx_async", "broadcast_tx_commit", "broadcast_tx_sync", "events", "outcomes", "statement_csv", "statement_json"}
#: The prefix of the methods that only a vault sends, because a client fails over to other organisations' nodes.
PRIVATE = "private_"
#: The SDKs set this parameter themselves.
PROVE = "prove"
#: An amount in a request is any string, because it may have a unit. Its description contains these words.
WRITTEN_AMOUNT = "A plain whole number counts smallest units."


@dataclass(frozen=True)
class Field:
    """A property of an object, or a parameter of a method."""

    name: str
    schema: Schema
    required: bool


@dataclass(frozen=True)
class Method:
    """A JSON-RPC method."""

    name: str
    summary: str
    parameters: list[Field]
    result: Schema
    #: The field of the result that holds a page's items, if the method has a cursor.
    items: Field | None


@dataclass(frozen=True)
class Argument:
    """An argument of a step builder. `kind` selects a richer type than the JSON one, or is `json`."""

    field: Field
    kind: Literal["address", "asset", "amount", "units", "bytes", "hex", "word", "time", "json"]


@dataclass(frozen=True)
class Instruction:
    """One kind of step."""

    name: str
    summary: str
    arguments: list[Argument]


def summary(schema: Schema) -> str:
    """Returns a schema's description on one line."""
    return " ".join(schema.get("description", "").split())


def referenced(schema: Schema) -> str | None:
    """Returns the name of the type that a schema refers to, whether or not it allows null too."""
    reference: str | None = schema.get("anyOf", [schema])[0].get("$ref")
    return reference and reference.rsplit("/", 1)[1]


def fields(schema: Schema) -> list[Field]:
    """Returns the properties of an object's schema."""
    return [Field(name, inner, name in schema.get("required", [])) for name, inner in schema.get("properties", {}).items()]


def _items(page: Schema) -> Field:
    return next(field for field in fields(page) if field.name in ("items", "movements"))


def _arguments(variant: Schema) -> Iterator[Argument]:
    names = set(variant["properties"])
    is_amount_of_asset = "asset" in names and bool(names & {"amount", "at_least"})
    for field in fields(variant):
        target = referenced(field.schema)
        if field.name == "type" or field.name.endswith("_text") or (field.name == "asset" and is_amount_of_asset):
            continue
        if f"{field.name}_text" in names:
            yield Argument(Field(field.name, field.schema, field.name in ("key", "value", "operation")), "bytes")
        elif field.name in ("input", "raw"):
            yield Argument(field, "hex")
        elif target == "Word":
            yield Argument(field, "word")
        elif field.name in ("time_ms", "deadline_ms"):
            yield Argument(field, "time")
        elif field.name == "id":
            yield Argument(field, "address")
        elif WRITTEN_AMOUNT in summary(field.schema):
            yield Argument(field, "amount" if is_amount_of_asset else "units")
        else:
            yield Argument(field, "address" if target == "AccountId" else "asset" if target == "AssetId" else "json")


@dataclass(frozen=True)
class Api:
    """The parts of the API description that the SDKs use."""

    schemas: dict[str, Schema]
    methods: list[Method]
    instructions: list[Instruction]

    @staticmethod
    def read(path: Path) -> Api:
        """Reads the document."""
        document = json.loads(path.read_text("utf-8"))
        schemas = document["components"]["schemas"]
        methods = []
        for operation in (operation for path in document["paths"].values() for operation in path.values()):
            if operation["operationId"] in LEFT_OUT or operation["operationId"].startswith(PRIVATE):
                continue
            if "requestBody" in operation:
                parameters = fields(schemas[referenced(operation["requestBody"]["content"]["application/json"]["schema"])])
            else:
                parameters = [Field(one["name"], one["schema"], one["required"]) for one in operation["parameters"]]
            result = operation["responses"]["200"]["content"]["application/json"]["schema"]
            parameters = [one for one in parameters if one.name != PROVE]
            items = _items(schemas[referenced(result)]) if any(one.name == "cursor" for one in parameters) else None
            methods.append(Method(operation["operationId"], operation["summary"], parameters, result, items))
        instructions = []
        for name, reference in schemas["StepInput"]["discriminator"]["mapping"].items():
            variant = schemas[reference.rsplit("/", 1)[1]]
            arguments = sorted(_arguments(variant), key=lambda argument: not argument.field.required)
            instructions.append(Instruction(name, summary(variant), arguments))
        return Api(schemas, sorted(methods, key=lambda method: method.name), instructions)
