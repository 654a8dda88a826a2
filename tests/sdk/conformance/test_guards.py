"""Every SDK and the command line refuse the same slips, with their default settings."""

import json

import pytest
from command_line import CommandLine
from quorate import Address, Signer, steps

from adapters import SDKS, SdkError
from network import Proxy, SdkDevnet, until

FACTORY = "0x4e59b44847b379578588920cA78FbF26c0B4956C"
ESCROW = "0x51756f7261746500000000000000000000000002"


@pytest.fixture(params=[*map("{}_sdk".format, SDKS), "command_line"])
def tool(request, adapter_of, tmp_path):
    return CommandLine(tmp_path) if request.param == "command_line" else adapter_of(request.param.removesuffix("_sdk"))


def refusal(call, **arguments):
    """Returns the details of the error with which a call fails."""
    with pytest.raises(SdkError) as caught:
        call(**arguments)
    return caught.value.details


def saved(signer, directory):
    signer.save(path := directory / f"{signer.public_key}.json")
    return path


@pytest.fixture
def euro(devnet, client, payer):
    """An asset with two decimals, of which `payer` has issued 10,000.00."""
    client.account(devnet.admin).send([steps.set_account_roles(payer, ["member", "issuer"])])
    client.account(payer).send([steps.create_asset("EUR", 2, 10**6)])
    devnet.settle()
    return client.asset("EUR", issuer=payer)


def test_an_ambiguous_amount_is_refused(tool, devnet, client, payer, key, euro):
    tool.use(devnet)
    payment = {"key": key, "to": devnet.other, "asset": {"symbol": "EUR", "issuer": payer}}
    for amount in ("2500", "1.250"):
        assert "is ambiguous" in refusal(tool.transfer, amount=amount, **payment)["message"]
    tool.transfer(amount="2500 EUR", **payment)
    assert client.balance(payer, euro) == euro("7500.00")


def test_a_payee_must_be_able_to_spend(tool, devnet, payer, key, euro):
    tool.use(devnet)
    unknown = Signer.generate().address
    wallet = "0x" + unknown.hex[:40]
    for to in (unknown.hex, wallet, euro.id, "00" * 32, FACTORY, ESCROW):
        assert refusal(tool.transfer, key=key, to=to, amount="1")["reason"] == "unchecked_payee", to
    assert tool.balance(address=payer) == "1000"
    for to in (devnet.other.address.hex, str(unknown), unknown.hex, Address(wallet).evm):
        tool.transfer(key=key, to=to, amount="1")
    tool.use(devnet, allow_unchecked_payees=True)
    tool.transfer(key=key, to=Signer.generate().address.hex, amount="1")
    tool.use(devnet)
    assert tool.balance(address=payer) == "995"


def test_the_payee_of_a_token_call_must_be_able_to_spend(sdk, devnet, client, payer, key, euro, tmp_path):
    client.account(payer).send([steps.link_address("asset", euro.id), steps.link_address("account", payer)])
    devnet.settle()
    token = client.contract(euro)
    (artifact := tmp_path / "token.json").write_text(json.dumps({"abi": json.loads(token.abi), "bytecode": "0x00"}))
    call = {"key": key, "contract": token.address, "artifact": artifact, "function": "transfer"}
    wallet = "0xabcdefabcdefabcdef" + Signer.generate().address.hex[:22]
    assert refusal(sdk.call, arguments=[wallet, 1], **call)["reason"] == "unchecked_payee"
    assert client.balance(payer, euro) == euro("10000.00")
    for to in (Address(wallet).evm, wallet):
        sdk.call(arguments=[to, 1], **call)


def test_a_hold_needs_a_beneficiary_who_can_spend(tool, devnet, client):
    tool.use(devnet)
    wallet = "0x" + Signer.generate().address.hex[:40]

    def hold(beneficiary):
        step = steps.create_hold(client.native(1), beneficiary, 2**42, digest=b"d" * 32)
        return {"key": devnet.keys[0], "payment": {"steps": [step]}}

    for beneficiary in (wallet, FACTORY):
        assert refusal(tool.send, **hold(beneficiary))["reason"] == "unchecked_payee"
    tool.send(**hold(Address(Address(wallet).evm)))


def test_a_signed_file_is_checked_when_it_is_submitted(tool, devnet, payer, tmp_path):
    other = Signer.generate()
    keys = [{"key": one.public_key, "weight": 1} for one in (payer, other)]
    with devnet.client(allow_unchecked_payees=True, allow_weaker_keys=True) as careless:
        careless.account(payer).send([steps.set_account_keys(payer, keys, 2)])
        devnet.settle()
        slips = {"unchecked_payee": steps.transfer(ESCROW, careless.native(1)), "weaker_keys": steps.set_account_keys(payer, keys, 1)}
        tool.use(devnet)
        for reason, step in slips.items():
            careless.account(payer, other).prepare([step]).save(file := tmp_path / reason)
            assert refusal(tool.submit, file=file)["reason"] == reason
    tool.use(devnet, allow_weaker_keys=True)
    tool.submit(file=file)


def test_the_keys_of_an_sdk_are_exact(sdk, devnet, key):
    assert len({sdk.transfer(key=key, to=devnet.other, amount="1", idempotency_key=one)["id"] for one in ("aB", "Ab")}) == 2


def test_a_batch_and_a_request_check_their_payees(sdk, devnet, payer, key, tmp_path):
    unknown = Signer.generate().address.hex
    known = [devnet.other.address.hex, devnet.admin.address.hex]
    payments = [{"steps": [{"type": "transfer", "to": to, "asset": "00" * 32, "amount": "1"}]} for to in [*known, unknown]]
    assert refusal(sdk.send_many, key=key, payments=payments)["reason"] == "unchecked_payee"
    requested = [{"reference": "INV-1", "to": unknown, "amount": "1", "memo": ""}]
    assert refusal(sdk.request, key=key, payer=payer, payments=requested, file=tmp_path / "request")["reason"] == "unchecked_payee"
    assert sdk.balance(address=payer) == "1000"


def test_keys_are_not_weakened_unnoticed(tool, devnet, client, payer, key, tmp_path):
    signers = [payer, Signer.generate(), Signer.generate()]

    def change(threshold, *co_signers):
        keys = [{"key": one.public_key, "weight": 1} for one in signers]
        return {"key": key, "payment": {"steps": [steps.set_account_keys(payer, keys, threshold)], "co_signers": list(co_signers)}}

    others = [saved(one, tmp_path) for one in signers[1:]]
    tool.use(devnet)
    tool.send(**change(3))
    assert refusal(tool.send, **change(2, *others))["reason"] == "weaker_keys"
    assert client.api.account(payer)["threshold"] == 3
    tool.use(devnet, allow_weaker_keys=True)
    tool.send(**change(2, *others))
    assert client.api.account(payer)["threshold"] == 2


def test_a_repeated_payment_returns_its_receipt_although_the_balance_is_empty(tool, devnet, key):
    tool.use(devnet)
    payment = {"key": key, "to": devnet.other, "amount": "1000 UNIT", "idempotency_key": "INV-1"}
    assert tool.transfer(**payment)["id"] == tool.transfer(**payment)["id"]


@pytest.mark.parametrize("value", [b"paid", b"x" * 32])
def test_a_reference_that_paid_nothing_is_not_reported_as_paid(tool, devnet, client, payer, key, value):
    client.account(payer).send([steps.put_data(payer, "idempotency/INV-1", value)])
    devnet.settle()
    tool.use(devnet)
    try:
        assert tool.payment_status(key=key, idempotency_key="INV-1") == "unknown"
    except SdkError as error:
        assert "made no payment" in error.details["message"] or "the status is unknown" in error.details["message"]
    refusal(tool.transfer, key=key, to=devnet.other, amount="1", idempotency_key="INV-1")


def catching_up(asked):
    """Returns the hook of a proxy that marks its accounts as stale, and records those requests."""

    def hook(request, forward):
        response = forward()
        if request["method"] == "account":
            asked.append(request)
            response["result"]["stale"] = "catching_up"
        return response

    return hook


def test_the_state_of_a_node_that_is_catching_up_is_refused(tool, devnet, payer):
    with Proxy(devnet.urls[0], catching_up([])) as proxy:
        tool.use(devnet, proxy.url)
        assert refusal(tool.balance, address=payer)["reason"] == "stale"


def test_a_client_skips_a_node_that_marks_its_state_as_stale(sdk, devnet, payer):
    with Proxy(devnet.urls[0], catching_up(asked := [])) as proxy:
        sdk.use(devnet, proxy.url, devnet.urls[1])
        assert [sdk.balance(address=payer) for _ in range(2)] == ["1000"] * 2
    assert len(asked) == 1


@pytest.fixture(scope="module")
def stopped(tmp_path_factory):
    """A chain with one block whose only running validator knows that it has no quorum."""
    with SdkDevnet(tmp_path_factory.mktemp("stopped"), 2) as devnet:
        devnet.cli("tx", "transfer", "--key", devnet.keys[0], "--to", devnet.other.address, "--amount", "1")
        with devnet.paused(1):
            until(lambda: devnet.rest(f"/v1/accounts/{devnet.other.address}").get("stale") == "no_quorum")
            yield devnet


def test_the_state_of_a_node_without_a_quorum_is_read_only_on_request(tool, stopped):
    tool.use(stopped, stopped.urls[0])
    for address in (stopped.other, Signer.generate()):
        assert refusal(tool.balance, address=address)["reason"] == "stale"
    assert refusal(tool.statement, address=stopped.other)["reason"] == "stale"
    assert stopped.rest("/v1/accounts")["stale"] == "no_quorum"
    tool.use(stopped, stopped.urls[0], allow_stale=True)
    tool.statement(address=stopped.other)
    assert tool.balance(address=stopped.other) == "1000001"


def test_the_list_of_a_node_without_a_quorum_is_refused(sdk, stopped):
    sdk.use(stopped, stopped.urls[0])
    assert refusal(sdk.transactions, sender=stopped.admin)["reason"] == "stale"


def test_a_first_signature_consents_only_to_a_named_organisation(tool, version_3, tmp_path):
    devnet, client = version_3
    owner = Signer.generate()
    organisation = Signer.generate().public_key
    registration = [steps.register_organisation(organisation, "stranger"), steps.register_account(owner, ["member"], organisation=organisation)]
    client.account(devnet.admin).send(registration)
    devnet.fund(owner)
    payment = {"key": saved(owner, tmp_path), "to": devnet.other, "amount": "1"}
    for options in ({}, {"consent": "ab" * 32}):
        tool.use(devnet, **options)
        assert refusal(tool.transfer, **payment)["reason"] == "consent_refused"
    tool.use(devnet, consent=organisation)
    tool.transfer(**payment)
    assert tool.balance(address=owner) == "999"
