"""The Python SDK's own types and concurrency, and the rules of the shared core that `conformance/` does not cover."""

import asyncio
import itertools
import json
import os
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest
from quorate import Address, AsyncClient, Client, Proof, Signer, TransactionFile, errors, steps

from network import SdkDevnet, run, until


@pytest.mark.parametrize(("key", "payments"), [(None, 12), ("same", 1)])
def test_clients_that_share_an_account_make_each_intended_payment_once(devnet, client, me, key, payments):
    def pay(number):
        with devnet.client([devnet.urls[number % 4]]) as own:
            return own.account(*me._signers).transfer(devnet.other, own.native(1), idempotency_key=key)

    with ThreadPoolExecutor(4) as threads:
        receipts = list(threads.map(pay, range(12)))
    assert len({receipt.id for receipt in receipts}) == payments
    assert client.api.account(me, min_height=max(one.height for one in receipts))["balances"][0]["amount"] == str(1000 - payments)


def test_a_gap_that_a_failed_signer_leaves_is_filled(devnet, client):
    async def scenario():
        key, first_is_signing, second_is_signed = devnet.fund(), asyncio.Event(), asyncio.Event()

        class FailsFirst(Signer):
            calls = itertools.count()

            def sign(self, message):
                return key.sign(message)

            async def sign_many_async(self, messages):
                if next(self.calls) == 0:
                    first_is_signing.set()
                    await second_is_signed.wait()
                    raise OSError("the HSM is away")
                second_is_signed.set()
                return self.sign_many(messages)

        async with AsyncClient(devnet.urls, genesis=devnet.genesis) as q:
            me = q.account(FailsFirst(key.public_key))
            first = asyncio.ensure_future(me.transfer(devnet.other, q.native(1)))
            await first_is_signing.wait()
            return await asyncio.gather(first, me.transfer(devnet.other, q.native(1)), return_exceptions=True)

    failed, paid = asyncio.run(scenario())
    assert isinstance(failed, errors.SignerFailed) and "the HSM is away" in str(failed)
    assert paid.transaction["nonce"] == 1


def test_amounts_are_exact_and_mistakes_are_rejected_before_anything_is_sent(devnet, client, me):
    admin = client.account(devnet.admin)
    admin.send([steps.create_asset("WEI", 18, 2**128 - 1)])
    wei = client.asset("WEI", issuer=admin)
    admin.transfer(me, wei(Decimal("12345678901234567890.123456789012345678")))
    assert str(me.balance(wei)) == f"12345678901234567890.123456789012345678 WEI issued by {admin.address}"
    assert me.balance(wei).decimal == Decimal("12345678901234567890.123456789012345678")
    mistyped = str(devnet.other.address)[:-1] + ("q" if str(devnet.other.address)[-1] != "q" else "p")
    for mistake in [
        lambda: wei(0.1),
        lambda: wei("1,000"),
        lambda: wei("-1"),
        lambda: client.native("0.5"),
        lambda: Address(mistyped),
        lambda: me.transfer(mistyped, client.native(1)),
        lambda: me.transfer(devnet.other, 5),
        lambda: me.transfer(devnet.other, client.native(1), memo="x" * 257),
        lambda: me.transfer(devnet.other, client.native(1), idempotency_key=""),
        lambda: me.send([]),
        lambda: Client("127.0.0.1:26600"),
    ]:
        with pytest.raises(errors.InvalidInput):
            mistake()
    with pytest.raises(errors.NotFound):
        client.asset("WEI", issuer=me)
    assert client.api.account(me)["nonce"] == 0


def test_a_file_passes_between_the_sdk_and_the_command_line(devnet, client, me, tmp_path):
    swap = [steps.transfer(devnet.other, client.native(3)), steps.transfer(me, client.native(4), actor=devnet.other)]
    file = me.prepare(swap, valid_until=10**6)
    assert client.review(file).warnings == [] and "pays 4 UNIT" in str(file.describe())
    with pytest.raises(errors.Rejected, match="a required key is missing"):
        client.submit(file)
    file.save(path := tmp_path / "swap.tx")
    devnet.cli("tx", "sign", path, "--key", devnet.keys[1])
    assert client.submit(TransactionFile.load(path)).id == client.submit(file.sign(devnet.other)).id

    devnet.cli("tx", "transfer", "--key", devnet.keys[1], "--sponsor", me.address, "--to", me.address, "--amount", 1, "--out", tmp_path / "cli.tx")
    TransactionFile.load(tmp_path / "cli.tx").sign(*me._signers).save(path)
    assert "success" in devnet.cli("tx", "submit", path, "--wait").stdout


def test_a_proof_in_utf_16_is_saved_unchanged_and_privately(tmp_path):
    content = "{}".encode("utf-16")
    Proof(content).save(copy := tmp_path / "copy.proof")
    assert (copy.read_bytes(), copy.stat().st_mode & 0o777) == (content, 0o600)


def test_approvals_are_counted_merged_and_removed(devnet, client, me):
    ann, ben, eve = (Signer.generate() for _ in range(3))
    me.send([steps.set_account_keys(me, [{"key": one.public_key, "weight": 1} for one in (ann, ben)], 2)])
    by_ann = client.account(ann, address=me).prepare([steps.transfer(devnet.other, client.native(1))])
    [approval] = client.approvals(by_ann).accounts
    assert (approval.weight, approval.threshold, approval.missing) == (1, 2, [ben.public_key]) and "1 of 2" in str(client.review(by_ann))
    with pytest.raises(errors.InvalidInput, match="belongs to none"):
        client.approve(by_ann, eve)
    merged = client.approve(by_ann.remove_signature(ann), ben).merge(by_ann.sign(eve))
    assert client.approvals(merged).foreign == [eve.public_key]
    assert client.submit(merged.remove_signature(eve)).succeeded
    with pytest.raises(errors.InvalidInput, match="void"):
        client.approve(by_ann, ben)


def test_blocks_are_followed_from_the_first(client, me):
    assert next(client.blocks(since="0"))["height"] == 1


def test_closing_the_client_ends_a_waiting_stream(devnet, client, me):
    with ThreadPoolExecutor(1) as thread:
        with devnet.client() as closing:
            waiting = thread.submit(next, closing.events(account=me))
        assert isinstance(waiting.exception(60), errors.InvalidInput)


def test_a_time_out_is_unsafe_without_a_key_and_verification_follows_a_key_rotation(tmp_path, node_project):
    with SdkDevnet(tmp_path, 4) as devnet, devnet.client(devnet.urls[:1], timeout=1) as hasty, devnet.client(devnet.urls[:3]) as client:
        with devnet.paused(2, 3), pytest.raises(errors.OutcomeUnknown) as unknown:
            hasty.account(devnet.other).transfer(devnet.admin, client.native(1))
        assert not unknown.value.retry_safe
        until(lambda: client.status(unknown.value.transaction)["status"] == "committed")
        assert not client.account(devnet.other).skip_nonce(unknown.value.nonce)
        client.account(devnet.admin).transfer(devnet.admin, client.native(1), idempotency_key="before the checkpoint")

        os.kill(devnet.pids[3], signal.SIGKILL)
        shutil.rmtree(devnet.directory / "validator-3", ignore_errors=True)
        devnet.cli("devnet", "--restart", 3)
        until(lambda: client.api.status()["epoch"] == 1)
        receipt = client.account(devnet.other).transfer(devnet.admin, client.native(1))
        receipt.proof().save(path := tmp_path / "receipt.proof")
        assert Proof.load(path).verify(devnet.genesis)["value"]["id"] == receipt.id
        assert "proven" in devnet.cli("proof", "verify", path, "--genesis", devnet.genesis).stdout
        assert "stolen" in client.statement(devnet.other).unproven[-1]
        assert "stolen" in client.proof("statement", address=devnet.other).verify_statement(devnet.genesis).unproven[-1]
        set_hash = client.api.validators()["set_hash"]
        with devnet.client(trusted_checkpoint=f"1:{set_hash}") as pinned:
            assert pinned.balance(devnet.other, client.native).units == 999_998
            with pytest.raises(errors.AlreadyExecuted):
                pinned.account(devnet.admin).transfer(devnet.admin, client.native(1), idempotency_key="before the checkpoint")
        with devnet.client(trusted_checkpoint=f"1:{'ab' * 32}") as pinned, pytest.raises(errors.Unverified):
            pinned.balance(devnet.other, client.native)

        # The second read of each reader starts from the validator sets that the first has verified.
        script = f"""import {{ Reader }} from "quorate/reader";
        for (const trustedCheckpoint of [undefined, "1:{set_hash}", "1:{'ab' * 32}"]) {{
          const reader = new Reader("{devnet.urls[0]}", {{ genesis: {json.dumps(devnet.genesis.read_text())}, trustedCheckpoint }});
          console.log(await reader.read("validators").then(() => reader.read("validators")).then(({{ value }}) => value.epoch, ({{ name }}) => name));
        }}"""
        assert run("node", "--input-type=module", input=script, cwd=node_project).stdout.split() == ["1", "1", "Unverified"]

        until(lambda: devnet.rest("/v1/status")["height"] >= receipt.height)
        for name, route in {"response": f"transactions/{receipt.id}?prove=true", "light": "light/0"}.items():
            (tmp_path / name).write_text(json.dumps(devnet.rest(f"/v1/{route}")))
        assert "--light" in devnet.cli("proof", "verify", "response", "--genesis", devnet.genesis, check=False).stderr
        assert "proven" in devnet.cli("proof", "verify", "response", "--genesis", devnet.genesis, "--light", "light").stdout
