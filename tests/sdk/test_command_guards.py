"""The guards that only the command line has, because they concern what people type. `conformance/test_guards.py` has the others."""

import json
import random

import pytest
from quorate import Address, Payment, Signer, errors, steps

from network import SdkDevnet, until


@pytest.fixture
def key(devnet, tmp_path):
    """The key file of a new account with 1,000 UNIT."""
    devnet.fund().save(path := tmp_path / "payer.json")
    return path


def refused(devnet, *arguments, **variables):
    done = devnet.cli(*arguments, check=False, **variables)
    assert done.returncode != 0, done.stdout
    return done.stderr


def transfer(devnet, key, amount, *options):
    return ["tx", "transfer", "--key", key, "--to", devnet.other.address, "--amount", amount, *options]


def test_a_reference_is_paid_once_in_any_spelling(devnet, client, key, tmp_path):
    me = client.account(Signer.from_file(key))
    for used in ("Inv-2", "Mu\u0308ller-4", "aB"):
        me.transfer(devnet.other, client.native(1), idempotency_key=used)
    me.transfer(devnet.other, client.native(1), idempotency_key="Ab")
    for spelling in ("INV-2", "iNv-2", "M\u00dcLLER-4"):
        (file := tmp_path / "file.csv").write_text(f"to,amount,reference\n{devnet.other.address},1,{spelling}\n")
        request = ["--account", me.address, "--to", devnet.other.address, "--amount", "1 UNIT", "--out", tmp_path / "request"]
        assert "already used as" in refused(devnet, *transfer(devnet, key, 1, "--idempotency-key", spelling))
        assert "already used as" in refused(devnet, "inbox", "request", *request, "--reference", spelling, "--key", key)
        done = devnet.cli("pay", file, "--asset", "UNIT", "--key", key, "--yes", check=False)
        assert done.returncode and "already used as" in done.stdout + done.stderr
    assert "already used as" in refused(devnet, *transfer(devnet, key, 1, "--idempotency-key", "Inv\u20132"))
    assert '"Inv-2", so do not pay' in refused(devnet, "tx", "status", "--account", me.address, "--idempotency-key", "inv-2")
    assert "was made before" in devnet.cli(*transfer(devnet, key, 1, "--idempotency-key", "Ab")).stderr
    assert client.balance(me, client.native).units == 996


def test_two_spellings_of_a_reference_are_not_requested_side_by_side(devnet, key, tmp_path):
    (board := tmp_path / "board").mkdir()
    request = ["inbox", "request", "--account", devnet.admin.address, "--to", devnet.other.address, "--amount", "1 UNIT"]
    request += ["--board", board, "--reference"]
    devnet.cli(*request, "REQ-1", "--key", key)
    assert "two spellings" in refused(devnet, *request, "req-1", "--key", key)
    assert "Another request" in devnet.cli(*request, "req-1", "--key", devnet.keys[1]).stderr, "a stranger blocks nothing"


def test_a_typed_amount_or_payee_has_one_meaning(devnet, client, tmp_path):
    me = client.account(Signer.from_file(key := devnet.keys[0]))
    me.send([steps.create_asset("TYPED", 2, 10**6)])
    asset = client.asset("TYPED", issuer=me)
    devnet.cli("tx", "link-address", "--asset", "TYPED", "--key", key, "--yes")
    assert "Add the symbol" in refused(devnet, *transfer(devnet, key, "25.00"))
    devnet.cli(*transfer(devnet, key, "25.00", "--asset", "TYPED"))
    wallet = "0x" + Signer.generate().address.hex[:40]
    call = ["contract", "call", "0xffffffff" + asset.id[:32], "--key", key, "transfer"]
    assert "is ambiguous" in refused(devnet, *call, Address(wallet).evm, "2500")
    for unknown in (wallet, Signer.generate().address.hex):
        assert "without a checksum" in refused(devnet, *call, unknown, "2500 units")
    devnet.cli(*call, Address(wallet).evm, "25.00 TYPED")
    assert client.balance(me, asset) == asset("9950.00")
    assert "locks them for ever" in refused(devnet, "tx", "set-status", "--key", key, "--address", wallet, "--status", "closed")

    devnet.cli(*transfer(devnet, key, "1.00 TYPED", "--out", file := tmp_path / "payment.tx"))
    assert "1.00 TYPED" in devnet.cli("tx", "sign", file, "--online").stdout
    offline = devnet.cli("tx", "sign", file).stdout
    assert "100 " in offline and "1.00" not in offline
    step = {"type": "transfer", "to": str(devnet.other.address), "asset": "00" * 32, "amount": "1", "memo": "2027"}
    (file := tmp_path / "steps.json").write_text(json.dumps([step]))
    assert "memo_text" in refused(devnet, "tx", "steps", file, "--key", key)


def test_prepare_tx_refuses_weaker_keys(devnet, client, key):
    signer = Signer.from_file(key)
    keys = [{"key": one.public_key, "weight": 1} for one in (signer, Signer.generate())]
    client.account(signer).send([steps.set_account_keys(signer, keys, 2)])
    devnet.settle()
    weaker = [steps.set_account_keys(signer, keys, 1)]
    with pytest.raises(errors.QuorateError, match="allow_weaker_keys"):
        client.api.prepare_tx(signer, weaker)
    assert client.api.prepare_tx(signer, weaker, allow_weaker_keys=True)["body"]


def test_the_search_for_spellings_agrees_with_a_scan(devnet, client, key):
    chance = random.Random(1)
    texts = list({"".join(chance.choices(["a", "A", "b", "B", "1", "\u00e4", "A\u0308"], k=chance.randint(1, 4))): 0 for _ in range(900)})
    used = texts[:300]
    me = client.account(Signer.from_file(key))
    results = me.send_many(Payment([steps.transfer(devnet.other, client.native(1))], idempotency_key=one) for one in used)
    assert not any(isinstance(result, Exception) for result in results)

    def fold(text):
        return text.replace("A\u0308", "\u00e4").lower()

    expected = [one for one in texts[300:] if fold(one) in set(map(fold, used))]
    assert 50 < len(expected) < len(texts) - 350
    for chunk in (texts, *([one] for one in texts[300:340])):
        found = client.api.similar_payments(me, references=chunk)["spellings"]
        assert [one["reference"] for one in found] == [one for one in expected if one in chunk]
        assert all(one["used"] in used and fold(one["used"]) == fold(one["reference"]) for one in found)


def test_a_symbol_must_be_unique_on_the_chain(devnet, client, key):
    me = client.account(Signer.from_file(key))
    bank = client.account(devnet.admin)
    bank.send([steps.set_account_roles(me, ["member", "issuer"])])
    me.send([steps.create_asset("SOLE", 2, 100), steps.create_asset("UNIT", 0, 5)])
    payment = transfer(devnet, key, "1.00 SOLE", "--idempotency-key", "INV-1")
    assert devnet.cli(*payment).stdout == devnet.cli(*payment).stdout
    bank.send([steps.create_asset("SOLE", 2, 100)])
    stranger = client.asset("SOLE", issuer=bank)
    bank.transfer(me, stranger("1.00"))
    assert "several assets have the symbol" in refused(devnet, *transfer(devnet, key, "1.00 SOLE"))
    devnet.cli(*transfer(devnet, key, "1.00 SOLE", "--asset", stranger.id))
    devnet.cli(*transfer(devnet, key, "5 UNIT"))
    assert client.balance(me, client.native).units == 995


def test_set_keys_never_weakens_an_account_by_omission(devnet, key):
    change = ["tx", "set-keys", "--key", key]
    own = ["--with", Signer.from_file(key).address]
    other = ["--with", Signer.generate().address]
    assert "--with" in refused(devnet, *change)
    assert "pass --threshold" in refused(devnet, *change, *own, *other)
    devnet.cli(*change, *own)
    devnet.cli(*change, *own, *other, "--threshold", 2)
    assert "threshold is now 2" in refused(devnet, *change, *other)


def test_a_command_fails_unless_its_transaction_succeeds(devnet, key):
    failed = devnet.cli(*transfer(devnet, key, 1001), check=False)
    assert failed.returncode == 1 and "but failed" in failed.stderr
    assert "the reason failed" in refused(devnet, "tx", "status", failed.stdout.split()[0])
    devnet.cli("tx", "status", devnet.cli(*transfer(devnet, key, 1)).stdout.split()[0])
    assert "no terminal" in refused(devnet, *transfer(devnet, key, 0))
    assert "but failed" in refused(devnet, *transfer(devnet, key, 0, "--yes"))


def test_every_command_obeys_the_genesis_variable(devnet, key, tmp_path):
    (other := tmp_path / "other.json").write_text(json.dumps(json.loads(devnet.genesis.read_text()) | {"name": "other"}))
    account = ["query", "account", devnet.other.address]
    sent = devnet.cli(*transfer(devnet, key, 1)).stdout.split()[0]
    provable = [account, ["query", "tx", sent], ["tx", "status", sent], transfer(devnet, key, 1)]
    for command in provable:
        plain = json.loads(devnet.cli(*command, "--json").stdout)
        verified = json.loads(devnet.cli(*command, "--json", QUORATE_GENESIS=str(devnet.genesis)).stdout)
        assert (plain["verified"], verified["verified"]) == (False, True)
        assert plain.keys() <= verified.keys(), command
    for command in [*provable, ["query", "assets"], ["query", "status"], ["why"], ["validator", "status"], ["tx", "skip-nonce", "--key", key]]:
        refused(devnet, *command, QUORATE_GENESIS=str(other))
    assert "unverified" in devnet.cli(*account).stdout
    assert "unverified" in devnet.cli("query", "assets", QUORATE_GENESIS=str(devnet.genesis)).stderr


def test_a_command_that_is_repeated_during_an_outage_pays_once(tmp_path):
    with SdkDevnet(tmp_path, 2) as devnet:
        key = devnet.keys[0]
        genesis = {"QUORATE_GENESIS": str(devnet.genesis)}
        devnet.cli(*transfer(devnet, key, 1))
        with devnet.paused(1):
            until(lambda: "no_quorum" in devnet.cli("why", check=False).stderr)
            refused(devnet, "health")
            assert "--allow-stale" in refused(devnet, "query", "accounts", **genesis)
            pending = devnet.cli(*transfer(devnet, key, 100, "--no-wait"), **genesis).stdout.strip()
            assert pending in refused(devnet, *transfer(devnet, key, 100))
            assert pending in refused(devnet, *transfer(devnet, key, 100, "--out", "again.tx"))
            hold = ["tx", "create-hold", "--key", devnet.keys[1], "--to", devnet.admin.address, "--arbiter", devnet.admin.address]
            hold += ["--amount", 1, "--expires-in", "30days"]
            devnet.cli(*hold, "--no-wait")
            assert "an equal payment is pending" in refused(devnet, *hold)
            assert "--allow-stale" in refused(devnet, "proof", "save", "account", f"address={devnet.other.address}", "--out", "proof")
            assert "the status is pending" in refused(devnet, "tx", "status", pending, **genesis)
            assert "may be out of date" in devnet.cli("query", "account", devnet.other.address).stdout
            devnet.cli(*transfer(devnet, key, 7, "--nonce", 3, "--no-wait"))
            devnet.cli("tx", "cancel", "--key", key, "--nonce", 3, "--no-wait", **genesis)
        until(lambda: devnet.cli("why", check=False).returncode == 0)
        devnet.cli(*transfer(devnet, key, 1000))
        assert devnet.rest(f"/v1/accounts/{devnet.other.address}")["balances"][0]["amount"] == "1001100"
