"""The Python SDK refuses a first signature that gives a stranger's organisation control of an account."""

import asyncio

import pytest
from quorate import AsyncClient, Client, Payment, Signer, errors, steps

from network import Proxy, SdkDevnet

WARNING = "this transaction gives its consent"


@pytest.fixture(scope="module")
def devnet(version_3: tuple[SdkDevnet, Client]) -> SdkDevnet:
    return version_3[0]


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


def test_only_a_first_signature_costs_requests(devnet: SdkDevnet, organisation: str) -> None:
    key, methods = register(devnet, organisation), []
    proxy = Proxy(devnet.urls[0], lambda request, forward: methods.append(request["method"]) or forward())
    with proxy, devnet.client([proxy.url], consent=organisation) as client:
        for _ in range(3):
            pay(devnet, client, key)
    assert (methods.count("account"), methods.count("query_state")) == (1, 1)


def test_every_way_to_sign_is_refused(devnet: SdkDevnet, client: Client, organisation: str) -> None:
    key = register(devnet, organisation)
    payment = [steps.transfer(devnet.other, client.native(1))]
    as_party = [steps.transfer(devnet.other, client.native(1), actor=key)]
    file = client.account(devnet.admin).prepare(as_party).sign(key)

    async def send_async() -> None:
        async with AsyncClient(devnet.urls) as other:
            await other.account(key).send(payment)

    with devnet.client() as strict, devnet.client(consent="ab" * 32) as choosy:
        for attempt in [
            lambda: pay(devnet, strict, key),
            lambda: pay(devnet, choosy, key),
            lambda: strict.account(key).prepare(payment),
            lambda: strict.account(key).skip_nonce(0),
            lambda: strict.approve(file, key),
            lambda: strict.submit(file),
            lambda: asyncio.run(send_async()),
        ]:
            with pytest.raises(errors.InvalidInput, match=WARNING) as refused:
                attempt()
            assert refused.value.reason == "consent_refused"
        (alone,) = strict.account(key).send_many([Payment(payment)])
        (jointly,) = strict.account(devnet.admin).send_many([Payment(as_party)], co_signers=[key])
        assert (alone.reason, jointly.reason) == ("consent_refused", "consent_refused")
        assert client.balance(key, client.native).units == 100
        pay(devnet, strict, register(devnet, organisation, agreed=True))
    with devnet.client(consent=organisation) as willing:
        pay(devnet, willing, key)
    with pytest.raises(errors.InvalidInput, match="invalid value for consent"):
        devnet.client(consent="no")


@pytest.mark.parametrize(("reason", "error"), [("not_found", errors.NotFound), ("forbidden", errors.Rejected)])
def test_an_account_that_cannot_be_read_does_not_pass_the_check(devnet: SdkDevnet, organisation: str, reason: str, error: type) -> None:
    key = register(devnet, organisation)
    refusal = {"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": "no", "data": {"reason": reason}}}
    proxy = Proxy(devnet.urls[0], lambda request, forward: refusal if request["method"] == "account" else forward())
    with proxy, Client([proxy.url]) as client, pytest.raises(error):
        pay(devnet, client, key)
