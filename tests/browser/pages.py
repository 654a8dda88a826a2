#!/usr/bin/env python3
"""How long a node takes for each page of its explorer, as a client on the same machine sees it.

tests/browser/pages.py HOST:PORT      of a node whose genesis has an account; see `measure long-chain` for a long chain
"""
import http.client
import json
import statistics
import sys
import time
import urllib.parse

ROUNDS = 15

host, port = sys.argv[1].rsplit(":", 1)
connection = http.client.HTTPConnection(host, int(port), timeout=30)


def get(path):
    started = time.perf_counter()
    connection.request("GET", path)
    answer = connection.getresponse()
    body = answer.read()
    return (time.perf_counter() - started) * 1000, answer.status, body


height = json.loads(get("/v1/status")[2])["height"]
account = json.loads(get("/v1/genesis")[2])["accounts"][0]["address"]
newest = json.loads(get("/v1/transactions?per_page=1")[2])["transactions"][0]["id"]
oldest = json.loads(get("/v1/blocks/1")[2])["transactions"][0]["id"]
nothing = urllib.parse.quote("type = 'holder_frozen'")
pages = ["", f"/blocks/{height}", f"/blocks/{height // 2}", "/transactions", f"/transactions?query={nothing}"]
pages += [f"/transactions/{newest}", f"/transactions/{oldest}", f"/accounts/{account}", "/assets/" + "00" * 32]
pages += [f"/data/{account}/{'00' * 8}", "/validators", "/consensus", "/mempool", "/network", "/recovery", "/parameters", "/verify", "/api"]
pages += [f"/search?q={oldest}"]
print(f"height {height}; {ROUNDS} requests each, milliseconds")
for page in pages:
    rounds = [get("/explorer" + page) for _ in range(ROUNDS)]
    times = [one[0] for one in rounds]
    print(f"{page[:36]:36} {rounds[0][1]}  median {statistics.median(times):5.1f}  max {max(times):5.1f}  {len(rounds[0][2]):7} bytes")
