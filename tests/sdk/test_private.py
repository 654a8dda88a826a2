"""Private data through the SDKs, the guide's code, and the ports of two Fabric samples. All tests share one devnet."""

import asyncio
import dataclasses
import json
import shutil
import sys
import time

import pytest
from quorate import AsyncClient, PrivateRecord, Proof, Signer, UnexaminedRecord, errors, steps

from guides import blocks
from network import EXAMPLES, ROOT, TYPESCRIPT, Proxy, SdkDevnet, free_ports, needs, run

sys.path.append(str(ROOT / "docs/examples/private"))

import parties as samples
import private_assets
import secured_sale

SECRET = "marker-4711"


@pytest.fixture(scope="module")
def devnet(tmp_path_factory):
    with SdkDevnet(tmp_path_factory.mktemp("private"), 3, "--private") as devnet:
        devnet.private = json.loads((devnet.directory / "devnet.json").read_text())["private"]
        devnet.token = (devnet.directory / "tokens/seller").read_text().strip()
        yield devnet


@pytest.fixture(scope="module")
def parties(devnet):
    """The seller, the buyer and the outsider."""
    with samples.connect(devnet.directory) as parties:
        yield parties


@pytest.fixture
def views(parties, request):
    """A new collection of the seller and the buyer, as each of the three parties sees it."""
    [collection] = samples.create_collections((request.node.name[:64], parties[:2]))
    return [party.vault.collection(collection) for party in parties]


def fails(kind, reason, call, *arguments, **options):
    with pytest.raises(kind) as caught:
        call(*arguments, **options)
    assert caught.value.reason == reason, caught.value
    assert SECRET not in f"{caught.value!r} {vars(caught.value)} {caught.value.__context__!r}"
    return caught.value


def test_a_record_passes_through_its_states(parties, views):
    (seller, buyer, _), (mine, theirs, outside) = parties, views
    fields = {"text": f"Zürich {SECRET}", "binary": bytes(range(256)), "empty": ""}
    stored = mine.put(fields, actor=seller.account)
    pending = theirs.record_of(stored.step)
    assert (pending.commitment, pending.state, pending.fields, pending.writer) == (stored.commitment, "pending", fields, seller.id)
    assert pending.bytes("text") == fields["text"].encode() and SECRET not in repr(pending)
    fails(errors.InvalidInput, None, pending.text, "binary")
    fails(errors.NotFound, None, pending.text, SECRET)
    fails(errors.NotFound, None, outside.record_of, stored.step)
    for other in [{**stored.step, "replaces": "11" * 32}, {**stored.step, "collection": "11" * 32}, steps.require_height_below(9)]:
        fails(errors.InvalidInput, None, theirs.record_of, other)
    fails(errors.NotFound, None, theirs.record_of, {**stored.step, "digest": "11" * 32})

    seller.account.send([stored.step])
    fails(errors.TransactionFailed, "record_exists", seller.account.send, [stored.step])
    assert [view.get(stored.commitment).state for view in views] == ["available", "available", "not_readable"]
    fails(errors.Rejected, "not_member", outside.put, fields, actor=seller.account)

    loser = mine.put({"text": "late"}, actor=seller.account, replaces=stored.commitment)
    winner, _ = theirs.write(buyer.account, {"text": "new"}, replaces=stored.commitment)
    fails(errors.TransactionFailed, "record_not_current", seller.account.send, [loser.step])
    fails(errors.Rejected, "record_replaced", mine.put, fields, actor=seller.account, replaces=stored.commitment)
    seller.account.send([steps.require_private(mine.id, winner)])

    assert mine.erase(stored.commitment).step is None
    buyer.account.send([theirs.erase(stored.commitment).step])
    assert [(one.state, one.fields) for one in mine.list()] == [("erased", None), ("available", {"text": "new"})]
    assert list(mine.search({"text": "new"})) == [UnexaminedRecord(1, stored.commitment, "erased"), mine.get(winner)]
    assert list(mine.search({"text": "old"}, current=True)) == list(mine.list(after=2)) == []
    listed = seller.client.api.collection_records(mine.id)["records"]
    assert [(one["commitment"], one["erased"]) for one in listed] == [(winner, False), (stored.commitment, True)]
    assert {one["organisation"] for one in mine.status()["vaults"]} == {seller.id, buyer.id}
    assert mine.id in [one["collection"] for one in seller.vault.status()["collections"]]


def test_a_disclosure_proves_only_the_chosen_fields(devnet, parties, views, tmp_path):
    commitment, _ = views[0].write(parties[0].account, {"amount": SECRET, "buyer": "hidden-buyer"})
    proof = views[1].disclose(commitment, ["amount"])
    proof.save(tmp_path / "disclosure.json")
    assert (tmp_path / "disclosure.json").stat().st_mode & 0o777 == 0o600
    disclosure = proof.verify_disclosure(devnet.genesis, collection=views[0].id)
    [record] = disclosure.records
    assert (record.commitment, record.fields, record.hidden, record.entry["writer"]) == (commitment, {"amount": SECRET}, 1, parties[0].id)
    assert b"hidden-buyer" not in proof.content and SECRET not in f"{proof!r} {disclosure!r}"
    plain = parties[0].client.proof("collection_record", collection=views[0].id, commitment=commitment)
    for file, collection in [(Proof(proof.content.replace(b"4711", b"4712")), views[0].id), (proof, commitment), (plain, views[0].id)]:
        fails(errors.Unverified, None, file.verify_disclosure, devnet.genesis, collection=collection)


def test_bad_fields_are_refused_without_being_repeated(parties, views):
    for fields in [{}, SECRET, {SECRET: 1.5}, {1: SECRET}, {SECRET * 9: ""}, {"a": f"{SECRET}\ud800"}, {SECRET: bytes(4 << 20)}]:
        fails(errors.InvalidInput, None, views[0].put, fields, actor=parties[0].account)
    fails(errors.InvalidInput, None, views[0].disclose, "11" * 32, SECRET)


def test_an_error_names_the_member_that_did_not_store_a_record(devnet, parties):
    seller, identity = parties[0], Signer.generate()
    seller.client.account(devnet.admin).send([steps.register_organisation(identity.public_key, "without a vault")])
    [collection] = samples.create_collections(("unreachable", [seller, dataclasses.replace(seller, id=identity.public_key, identity=identity)]))
    error = fails(errors.Rejected, "too_few_copies", seller.vault.collection(collection).write, seller.account, {"a": SECRET})
    assert error.retry_safe and [member["organisation"] for member in error.data["silent"]] == [identity.public_key]


def test_private_calls_reach_only_the_vault(devnet, parties):
    seen, collection = [], devnet.private["collection"]

    def public(request, forward):
        seen.append(json.dumps(request))
        return forward()

    with Proxy(devnet.urls[2], public) as other, Proxy(devnet.urls[0], lambda *_: None) as dead, devnet.client(other.url) as client:
        me = client.account(parties[0].signer)
        client.vault(devnet.urls[0], token=devnet.token).collection(collection).write(me, {"a": SECRET})
        fails(errors.Unavailable, None, client.vault(dead.url, token=devnet.token).collection(collection).write, me, {"a": SECRET})
        fails(errors.InvalidInput, None, client.proof, "private_disclose", collection=collection, fields=[SECRET])
        fails(errors.InvalidInput, None, client.vault, "http://vault.example", token=devnet.token)
        fails(errors.Rejected, "unauthenticated", client.vault(devnet.urls[0], token="wrong").status)
    assert seen and not [request for request in seen if SECRET in request or '"method": "private_' in request]


def test_the_responses_of_a_faulty_vault_are_refused(devnet, parties, views):
    seller, mine = parties[0], views[0]
    old, receipt = mine.write(seller.account, {"a": "1", "b": SECRET})
    stored = mine.put({"a": "2"}, actor=seller.account)
    views[1].erase(old)
    erasure, whole = mine.erase(old), json.loads(mine.disclose(old, "all").content)
    requests, responses = [], []

    def faulty(request, _):
        requests.append(request)
        return responses.pop(0)

    with Proxy(devnet.urls[0], faulty) as proxy:
        collection = seller.client.vault(proxy.url, token="token").collection(mine.id)

        def refuses(kind, result, call, *arguments, **options):
            responses.append({"result": result})
            fails(kind, None, call, *arguments, **options)

        payment = steps.transfer(parties[2].account, seller.client.native(1), memo=b"", actor=seller.account)
        changes = [{"actor": parties[1].account.address.hex}, {"replaces": old}, {"collection": old}, {"digest": old}]
        for step in [payment, *({**stored.step, **change} for change in changes)]:
            refuses(errors.Unverified, {"commitment": stored.commitment, "step": step}, collection.write, seller.account, {"a": "2"})
        refuses(errors.Unverified, vars(erasure), collection.erase, stored.commitment)
        refuses(errors.Unverified, {"file": whole}, collection.disclose, old, ["a"])
        refuses(errors.Unavailable, {"commitment": old, "state": SECRET}, collection.get, old)
        refuses(errors.Unavailable, {"records": [], "unexamined": [], "next": 0, "height": 1}, list, collection.list())

        # The call waits for a vault that is behind, and continues after an empty page.
        unexamined = {"number": 9, "commitment": old, "state": "not_fetched"}
        responses.append({"error": {"code": 3003, "message": "catching up", "data": {"reason": "vault_catching_up"}}})
        responses.append({"result": {"records": [], "unexamined": [], "next": 8, "height": 1}})
        responses.append({"result": {"records": [], "unexamined": [unexamined], "next": None, "height": 1}})
        assert list(collection.with_min_height(10**9).search({"a": "1"})) == [UnexaminedRecord(**unexamined)]
    assert all(request["params"]["min_height"] >= receipt.height for request in requests)
    assert (requests[-1]["params"]["after"], requests[-1]["params"]["min_height"]) == (8, 10**9)


def test_the_async_client_uses_a_vault(devnet, parties, views):
    async def use():
        async with AsyncClient(devnet.urls, genesis=devnet.genesis) as client:
            collection = client.vault(devnet.urls[0], token=devnet.token).collection(views[0].id)
            collection = collection.with_min_height(parties[0].client.api.collection(collection.id)["height"])
            commitment, _ = await collection.write(client.account(parties[0].signer), {"a": b"\0"})
            return commitment, [record async for record in collection.search({"a": b"\0"})]

    commitment, [record] = asyncio.run(use())
    assert isinstance(record, PrivateRecord) and (record.commitment, record.fields) == (commitment, {"a": b"\0"})


def test_an_organisation_signs_its_descriptor_and_later_terms(parties, views):
    seller, buyer, outsider = parties
    client, collection = seller.client, views[0].id
    descriptor = client.api.vaults(outsider.id)["descriptor"]
    descriptor["serial"] += 1
    fails(errors.InvalidInput, None, client.sign_vaults, descriptor, Signer.generate())
    terms = {**client.api.collection(collection)["terms"], "version": 2, "copies": 1, "until_ms": time.time_ns() // 10**6 + 10**6}
    signatures = [client.sign_terms(terms, party.identity, collection=collection)[1] for party in (seller, buyer)]
    fails(errors.TransactionFailed, "too_few_signatures", seller.account.send, [steps.set_collection(collection, terms, signatures[:1])])
    seller.account.send([client.sign_vaults(descriptor, outsider.identity), steps.set_collection(collection, terms, signatures)])
    assert (client.api.vaults(outsider.id)["descriptor"], client.api.collection(collection)["terms"]) == (descriptor, terms)


def test_the_typescript_sdk_uses_a_vault(devnet, node_project):
    variables = devnet.environment(QUORATE_DEVNET=str(devnet.directory), SPARE_PORT=str(free_ports()))
    test = shutil.copy(TYPESCRIPT / "test/private-data.js", node_project)
    assert "# pass 3" in run("node", "--test", "--test-reporter=tap", test, env=variables, timeout=900).stdout


@pytest.mark.parametrize(("language", "expected"), [("python", "120 120"), ("js", "120 120"), ("sh", "pending 120"), ("rust", 'Some("120")')])
def test_the_guide_runs(devnet, node_project, language, expected):
    [code] = blocks("private-data.md", language, devnet)
    if language == "rust":
        assert code in (ROOT / "rpc/sdk/rust/examples/private_record.rs").read_text()
        command = [EXAMPLES / "private_record"]
    else:
        needs(*(["curl", "jq"] if language == "sh" else []))
        (node_project / f"private-guide.{language}").write_text(code)
        interpreter = {"python": [sys.executable], "js": ["node"], "sh": ["bash", "-euo", "pipefail"]}[language]
        command = [*interpreter, node_project / f"private-guide.{language}"]
    variables = devnet.environment(COLLECTION=devnet.private["collection"], TOKEN=devnet.token)
    assert run(*command, cwd=devnet.cwd, env=variables).stdout.split() == expected.split()
    if language == "rust":
        assert (devnet.cwd / "amount.json").stat().st_mode & 0o077 == 0


def test_the_port_of_the_private_data_sample_reaches_its_results(devnet, capsys):
    private_assets.main(devnet.directory)
    assert capsys.readouterr().out.splitlines() == [
        "assets in the range: asset1 asset2",
        "seller transfers asset1: refused, because no buyer has agreed",
        "buyer reads asset1: green, size 20, owned by seller, own appraisal none",
        "seller reads the agreement of: buyer",
        "sold for 100 UNIT",
        "seller reads asset1: green, size 20, owned by buyer, own appraisal none",
        "buyer reads asset1: green, size 20, owned by buyer, own appraisal 100",
        "buyer deletes asset2: refused, because buyer does not own the asset",
        "buyer reads asset2: absent, own appraisal none",
        "erased records in the buyer's vault: 2",
    ]


def test_the_port_of_the_secured_agreement_sample_reaches_its_results(devnet, capsys):
    secured_sale.main(devnet.directory)
    assert capsys.readouterr().out.splitlines() == [
        "both read: owned by seller, not for sale",
        "seller reads the properties: blue, size 35",
        "buyer reads the properties: refused, because buyer does not have the properties",
        "buyer changes the description: refused, because buyer does not own the asset",
        "both read: owned by seller, for sale",
        "buyer has verified the properties",
        "seller reads its ask: 110",
        "buyer reads an ask: refused, because buyer has no ask",
        "seller reads a bid: refused, because seller has no bid",
        "buyer reads its bid: 100",
        "seller transfers at 110: refused, because the prices differ",
        "seller reads its ask: 100",
        "buyer transfers: refused, because buyer does not own the asset",
        "sold for 100 UNIT",
        "both read: owned by buyer, for sale",
        "buyer reads the properties: blue, size 35",
        "seller reads the properties: refused, because seller does not have the properties",
        "seller reads its receipt: 100",
        "buyer reads its receipt: 100",
        "both read: owned by buyer, not for sale",
    ]


def balances(parties):
    return [party.account.balance(party.client.native).units for party in parties[:2]]


def test_a_private_asset_and_its_payment_move_together_or_not_at_all(parties):
    seller, buyer = private_assets.set_up(*parties[:2])
    client, before = parties[0].client, balances(parties)
    seller.create("dear", "gold", 1, value=10**7)
    with pytest.raises(samples.Refused, match="appraisals differ"):
        seller.offer("dear", buyer.agree("dear", 1))

    # The buyer cannot pay, and cannot use the delivery without the payment either.
    offer = seller.offer("dear", buyer.agree("dear", 10**7))
    fails(errors.TransactionFailed, "insufficient_balance", client.submit, buyer.accept("dear", offer))
    delivery = next(step for step in samples.steps_of(offer) if step["type"] == "put_private")
    fails(errors.TransactionFailed, "bad_signature", buyer.account.send, [{**delivery, "actor": None}])
    fails(errors.Rejected, "unauthorised", buyer.account.send, [delivery])

    # The buyer can pay, but the sale is no longer valid. The buyer also signs no payment without the delivery.
    seller.create("cheap", "grey", 1, value=5)
    offer = seller.offer("cheap", buyer.agree("cheap", 5))
    signed = buyer.accept("cheap", offer)
    with pytest.raises(samples.Refused, match="does not deliver"):
        buyer.accept("cheap", seller.account.prepare([step for step in samples.steps_of(offer) if step["type"] == "transfer"]))
    buyer.withdraw("cheap")
    fails(errors.TransactionFailed, "record_not_current", client.submit, signed)
    assert balances(parties) == before
    assert [buyer.asset(name).text("owner") for name in ("dear", "cheap")] == [parties[0].id] * 2

    # The chain lets a member replace another's asset, but the other members' check notices it.
    asset = buyer.asset("cheap")
    buyer.shared.write(buyer.account, {**asset.fields, "owner": parties[1].id}, replaces=asset.commitment)
    with pytest.raises(samples.Refused, match="does not own the asset has changed it"):
        seller.asset("cheap")


def test_a_secured_sale_and_its_payment_happen_together_or_not_at_all(parties):
    seller, buyer = secured_sale.set_up(*parties[:2])
    before, asset = balances(parties), seller.create("for sale", "red", 3)
    origin = seller.prove_properties(asset)
    with pytest.raises(samples.Refused, match="properties differ"):
        buyer.verify_properties(asset, origin, "blue", 3)

    def signed_sale(price):
        seller.ask(asset, price, "T-2")
        bid = buyer.bid(asset, price, "T-2", origin)
        return buyer.accept(asset, bid, seller.offer(asset, bid))

    fails(errors.TransactionFailed, "insufficient_balance", buyer.client.submit, signed_sale(10**7))
    assert buyer.read(asset)[0] == seller.account.address

    # The seller's organisation changes its price through another account after both have signed.
    sale = signed_sale(7)
    seller.own.write(parties[2].account, {"kind": "deleted"}, replaces=seller.record(asset, "ask").commitment)
    fails(errors.TransactionFailed, "record_not_current", buyer.client.submit, sale)
    assert (balances(parties), buyer.read(asset)[0]) == (before, seller.account.address)

    price = buyer.client.submit(signed_sale(7)).movements[0].units
    assert (balances(parties), buyer.read(asset)[0]) == ([before[0] + price, before[1] - price], buyer.account.address)
    seller.verify_properties(asset, buyer.prove_properties(asset), "red", 3)
