"""Makes the payments whose numbers are on standard input with 16 workers, and prints each number once it is paid.

    pay.py blocking|async GENESIS KEY RECEIVER URL...
"""

import asyncio
import os
import sys
from concurrent.futures import ThreadPoolExecutor

from quorate import AsyncClient, Client, QuorateError, Signer

WORKERS = 16
style, genesis, key, receiver, *urls = sys.argv[1:]
numbers = sys.stdin.read().split()


def pay_blocking():
    def pay(number):
        while True:
            try:
                me.transfer(receiver, client.native(1), memo=number, idempotency_key=number)
                return os.write(1, f"{number}\n".encode())
            except QuorateError as error:
                if not (error.retry_safe and error.temporary):
                    raise

    with Client(urls, genesis=genesis) as client, ThreadPoolExecutor(WORKERS) as threads:
        me = client.account(Signer.from_file(key))
        list(threads.map(pay, numbers))


async def pay_async():
    async def work(queue):
        for number in queue:
            while True:
                try:
                    await me.transfer(receiver, client.native(1), memo=number, idempotency_key=number)
                    os.write(1, f"{number}\n".encode())
                    break
                except QuorateError as error:
                    if not (error.retry_safe and error.temporary):
                        raise

    async with AsyncClient(urls, genesis=genesis) as client:
        me, queue = client.account(Signer.from_file(key)), iter(numbers)
        await asyncio.gather(*(work(queue) for _ in range(WORKERS)))


if style == "async":
    asyncio.run(pay_async())
else:
    pay_blocking()
