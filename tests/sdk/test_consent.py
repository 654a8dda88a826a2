"""The Python SDK warns before a first signature gives a stranger's organisation control of an account."""

import asyncio

import pytest
from quorate import AsyncClient, Client, Payment, Signer, errors, steps

from network import Proxy, SdkDevnet

WARNING = "this transaction gives its consent"


@pytest.fixture(scope="module")
def organisation(devnet: SdkDevnet) -> str:
    name = Signer.generate().public_key
    with devnet.client() as client:
        client.account(devnet.admin).send([steps.register_organisation(name, "stranger")])
    return name


def register(devnet: SdkDevnet, organisation: str, *, agreed: bool = False) -> Signer:
    """Returns the key of a new account of the organisation, which has 100 UNIT."""
    key = Signer.generate()
    with devnet.client() as client:
        both = [steps.register_account(key, organisation=organisation, roles=["member"]), steps.transfer(key, client.native(100))]
        client.account(devnet.admin).send(both, co_signers=[key] if agreed else [])
    return key


def pay(devnet: SdkDevnet, client: Client, key: Signer) -> None:
    """Sends a payment. The admin sponsors it, because a new quota is empty."""
    client.account(key).send([steps.transfer(devnet.other, client.native(1))], sponsor=devnet.admin, co_signers=[devnet.admin])


def test_a_first_signature_is_warned_of_and_later_ones_cost_no_request(
    devnet: SdkDevnet, organisation: str, caplog: pytest.LogCaptureFixture
) -> None:
    key, methods = register(devnet, organisation), []
    proxy = Proxy(devnet.urls[0], lambda request, forward: methods.append(request["method"]) or forward())
    with proxy, devnet.client([proxy.url]) as client:
        for _ in range(3):
            pay(devnet, client, key)
    (warning,) = caplog.messages
    assert WARNING in warning and organisation in warning
    assert (methods.count("account"), methods.count("query_state")) == (1, 1)


def test_every_way_to_sign_can_be_refused(devnet: SdkDevnet, client: Client, organisation: str, monkeypatch: pytest.MonkeyPatch) -> None:
    key = register(devnet, organisation)
    payment = [steps.transfer(devnet.other, client.native(1))]
    as_party = [steps.transfer(devnet.other, client.native(1), actor=key)]
    file = client.account(devnet.admin).prepare(as_party).sign(key)
    monkeypatch.setenv("QUORATE_CONSENT", "refuse")

    async def send_async() -> None:
        async with AsyncClient(devnet.urls) as other:
            await other.account(key).send(payment)

    with devnet.client() as strict, devnet.client(consent="ab" * 32) as choosy:
        for attempt in [
            lambda: pay(devnet, strict, key),
            lambda: pay(devnet, choosy, key),
            lambda: strict.account(key).prepare(payment),
            lambda: strict.account(key).skip_nonce(0),
            lambda: strict.account(devnet.admin).send_many([Payment(as_party)], co_signers=[key]),
            lambda: strict.submit(file),
            lambda: asyncio.run(send_async()),
        ]:
            with pytest.raises(errors.InvalidInput, match=WARNING) as refused:
                attempt()
            assert refused.value.reason == "consent_refused"
        assert client.balance(key, client.native).units == 100
        pay(devnet, strict, register(devnet, organisation, agreed=True))
    with devnet.client(consent=organisation) as willing:
        pay(devnet, willing, key)
    with pytest.raises(errors.InvalidInput, match="invalid value for consent"):
        devnet.client(consent="no")


def test_a_node_that_lacks_the_account_does_not_pass_the_check(devnet: SdkDevnet, organisation: str, caplog: pytest.LogCaptureFixture) -> None:
    key = register(devnet, organisation)
    missing = {"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": "no", "data": {"reason": "not_found"}}}
    with Proxy(devnet.urls[0], lambda request, forward: missing if request["method"] == "account" else forward()) as proxy:
        with Client([proxy.url], consent="refuse") as strict, pytest.raises(errors.NotFound):
            pay(devnet, strict, key)
        with Client([proxy.url]) as client:
            for _ in range(2):
                client.account(key).prepare([steps.transfer(devnet.other, client.native(1))])
    assert caplog.text.count("cannot check") == 2


def test_a_failed_check_stops_only_a_client_that_refuses(devnet: SdkDevnet, organisation: str, caplog: pytest.LogCaptureFixture) -> None:
    key = register(devnet, organisation)
    forbidden = {"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": "no", "data": {"reason": "forbidden"}}}
    with Proxy(devnet.urls[0], lambda request, forward: forbidden if request["method"] == "account" else forward()) as proxy:
        with devnet.client([proxy.url], consent="refuse") as strict, pytest.raises(errors.Rejected):
            pay(devnet, strict, key)
        with devnet.client([proxy.url]) as client:
            pay(devnet, client, key)
    assert "cannot check" in caplog.text
