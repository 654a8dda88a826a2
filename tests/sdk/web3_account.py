"""The program with which `test_providers.py` tests web3.py, in an environment that has that package."""

import asyncio
import json
import os
from pathlib import Path

import pytest
from quorate import AsyncClient, Client, Signer, steps
from quorate.web3 import AsyncNativeProvider, NativeProvider
from web3 import AsyncWeb3, Web3
from web3.exceptions import ContractCustomError, ContractLogicError, Web3RPCError

home, artifact = Path(os.environ["QUORATE_DEVNET"]), json.loads(Path(os.environ["VAULT"]).read_text())
options = {"genesis": home / "genesis.json", "ethereum": os.environ["ETH_RPC_URL"]}
client, key = Client(os.environ["QUORATE_RPC"], **options), Signer.generate()
admin = client.account(Signer.from_file(home / "accounts/demo-1.json"))
admin.send([steps.create_asset("WEB3", 0, 1000)])
asset = client.asset("WEB3", issuer=admin)
admin.send([steps.link_address("asset", asset.id), steps.transfer(key, asset(50)), steps.transfer(key, client.native(9))])

w3 = Web3(NativeProvider(client.account(key)))
assert w3.is_connected() and w3.eth.accounts == [key.address.evm]
w3.eth.default_account = me = w3.eth.accounts[0]
wait = w3.eth.wait_for_transaction_receipt

# This is the account's first call, so its address is not linked yet.
builtin = client.contract(asset)
token = w3.eth.contract(address=builtin.address, abi=builtin.abi)
[log] = token.events.Transfer().process_receipt(wait(token.functions.transfer("0x" + "56" * 20, 20).transact()))
assert (log.args["from"], log.args.value, client.balance(key, asset).units) == (me, 20, 30)

factory = w3.eth.contract(abi=artifact["abi"], bytecode=artifact["bytecode"])
vault = factory(wait(factory.constructor(me, 100).transact()).contractAddress)
assert wait(vault.functions.deposit(70).transact({"value": 4})).status == 1
with w3.batch_requests() as batch:
    batch.add(vault.functions.balances(me))
    batch.add(w3.eth.get_balance(vault.address))
    assert batch.execute() == [70, 4]
with pytest.raises(ContractCustomError) as raised:
    vault.functions.deposit(101).transact()
assert raised.value.data == Web3.to_hex(Web3.keccak(text="TooLarge(uint256,uint256)")[:4]) + f"{101:064x}{100:064x}"
with pytest.raises(ContractLogicError, match="no limit"):
    factory.constructor(me, 0).transact()
with pytest.raises(Web3RPCError, match="cannot make Ethereum signatures"):
    w3.eth.sign(me, text="hello")


async def main():
    async with AsyncClient(os.environ["QUORATE_RPC"], **options) as async_client:
        w3 = AsyncWeb3(AsyncNativeProvider(async_client.account(key)))
        same = w3.eth.contract(address=vault.address, abi=artifact["abi"])
        await w3.eth.wait_for_transaction_receipt(await same.functions.deposit(2).transact({"from": me}))
        assert await same.functions.balances(me).call() == 72


asyncio.run(main())
print("passed")
