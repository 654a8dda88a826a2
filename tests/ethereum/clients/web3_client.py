"""The web3.py client of clients.test.js."""

import json
import sys
import time
from pathlib import Path

from eth_utils import abi_to_signature, function_signature_to_4byte_selector
from web3 import HTTPProvider, Web3
from web3.exceptions import ContractCustomError
from web3.middleware import SignAndSendRawMiddlewareBuilder

url, key, path = sys.argv[1:]
artifact = json.loads(Path(path).read_text())
w3 = Web3(HTTPProvider(url))
funder, account = w3.eth.account.from_key(key), w3.eth.account.create()
w3.middleware_onion.inject(SignAndSendRawMiddlewareBuilder.build([funder, account]), layer=0)
w3.eth.default_account = account.address
wait = w3.eth.wait_for_transaction_receipt
wait(w3.eth.send_transaction({"from": funder.address, "to": account.address, "value": 1}))

receipt = wait(w3.eth.contract(abi=artifact["abi"], bytecode=artifact["bytecode"]).constructor().transact())
token = w3.eth.contract(address=receipt["contractAddress"], abi=artifact["abi"])
transfers = token.events.Transfer.create_filter(from_block="latest", argument_filters={"from": account.address})
wait(token.functions.transfer(funder.address, 5).transact())
while not (logs := transfers.get_new_entries()):
    time.sleep(0.1)
for log in logs:
    print(log["event"], log["args"]["value"])

try:
    token.functions.transfer(funder.address, 10**25).transact()
except ContractCustomError as error:
    data = Web3.to_bytes(hexstr=error.data)
    for item in (item for item in artifact["abi"] if item["type"] == "error"):
        if function_signature_to_4byte_selector(abi_to_signature(item)) == data[:4]:
            _, balance, needed = w3.codec.decode([field["type"] for field in item["inputs"]], data[4:])
            print(item["name"], balance, needed)
