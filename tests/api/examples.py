"""The API's own document, with values in it that are on the chain: so that answers are seen, and not only refusals.

    examples.py URL ADDRESS
"""
import json
import sys
import urllib.request

url, address = sys.argv[1:]


def get(path):
    with urllib.request.urlopen(url + path) as answer:
        return json.load(answer)


document = get("/v1/openapi.json")
account = get(f"/v1/accounts/{address}")
block = get("/v1/blocks/1")
seat = get("/v1/validators")["validators"][0]
examples = {
    "address": address, "account": address, "namespace": address, "height": 1, "from": 0,
    "hash": block["hash"], "prove": True, "min_height": 1, "query": f"account = {address}",
    "challenge": "ab" * 32,
}
of = {
    ("asset", "id"): account["balances"][1]["asset"],
    ("organisation", "id"): seat["organisation"],
    ("seat", "identity"): seat["identity"],
    ("tx", "id"): block["transactions"][0]["id"],
    ("data", "key"): b"note".hex(),
    ("document", "digest"): "cd" * 32,
    ("query_state", "key"): "11" + address,
}
for path in document["paths"].values():
    for operation in path.values():
        name = operation["operationId"]
        for parameter in operation.get("parameters", []):
            value = of.get((name, parameter["name"]), examples.get(parameter["name"]))
            if value is not None:
                parameter["example"] = value
        if name == "attest":
            operation["requestBody"]["content"]["application/json"]["example"] = {"challenge": "ab" * 32}
json.dump(document, sys.stdout)
