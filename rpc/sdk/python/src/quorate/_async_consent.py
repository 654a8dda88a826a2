"""Warns before an account's first signature gives an organisation control of it. The Rust SDK has the same rule in `consent.rs`."""

from __future__ import annotations

import logging
import os
import re
from collections.abc import Iterable

from ._async_methods import AsyncMethods
from ._values import Address
from .errors import InvalidInput, NotFound, QuorateError

#: When a client has checked this many accounts, it forgets them.
CHECKED_ACCOUNTS = 65_536
#: The first byte of the key and of the value of an account's `standing` entry. The value's next byte is 1 after consent.
STANDING = "12"


def consent_setting(given: str | None) -> str:
    """Returns a client's consent setting, which is empty if it only warns. The core applies it to the steps that consent explicitly."""
    setting = given or os.environ.get("QUORATE_CONSENT", "")
    if not re.fullmatch("|refuse|[0-9a-f]{64}", setting):
        raise InvalidInput("invalid value for consent or QUORATE_CONSENT: expected `refuse` or an organisation's id")
    return setting


class AsyncConsent:
    """The consent setting of one client, and the accounts that it has already checked."""

    def __init__(self, methods: AsyncMethods, setting: str) -> None:
        self._methods = methods
        self._setting = setting
        self._checked: set[str] = set()

    async def check(self, sender: str, step_lists: Iterable[object]) -> None:
        """Warns or fails if the sender, given in hexadecimal, or the actor of a step would consent to its organisation."""
        # The core reports malformed steps.
        steps = [step for steps in step_lists if isinstance(steps, (list, tuple)) for step in steps if isinstance(step, dict)]
        for address in [sender, *(Address(step["actor"]).hex for step in steps if step.get("actor"))]:
            if address not in self._checked:
                await self._check_account(address)

    async def _check_account(self, address: str) -> None:
        try:
            organisation = await self._awaiting_consent(address)
        except QuorateError as error:
            if self._setting:
                raise
            # Before the first block, all accounts come from the genesis document.
            if error.reason != "not_provable":
                self._warn(address, f"cannot check whether this transaction gives an organisation control of {Address(address)}: {error}")
                # A node that lacks the account may lag behind the one that receives the transaction.
                if not error.temporary and not isinstance(error, NotFound):
                    self._remember(address)
            return
        if organisation not in (None, self._setting):
            warning = (
                f"the account {Address(address)} is registered for the organisation {organisation}, and this transaction gives its "
                "consent. The organisation's admins can then replace the account's keys and take its funds. If you did not choose "
                'that organisation, read "Consent to an organisation" in docs/concepts/accounts.md'
            )
            if self._setting:
                raise InvalidInput(f"nothing was sent, because the consent setting forbids it: {warning}", {"reason": "consent_refused"})
            self._warn(address, warning)
        self._remember(address)

    async def _awaiting_consent(self, address: str) -> str | None:
        """Returns the account's organisation if the account's next signature is its consent."""
        account = await self._methods.account(address)
        if account["nonce"] > 0 or account["organisation"] is None:
            return None
        standing = await self._methods.query_state(STANDING + address)
        has_agreed = (standing["value"] or "").startswith(STANDING + "01")
        return None if has_agreed or await self._has_explicit_consent() else account["organisation"]

    async def _has_explicit_consent(self) -> bool:
        """Checks the setting `explicit_consent`. It counts as off if it cannot be read, as on a node of release 0.5."""
        try:
            settings = await self._methods.registry_settings()
        except QuorateError:
            return False
        return settings["explicit_consent"]

    def _warn(self, address: str, warning: str) -> None:
        # A concurrent call may have warned meanwhile. `warnings.warn` would raise an error in programs that run with `-W error`.
        if address not in self._checked:
            logging.getLogger("quorate").warning(warning)

    def _remember(self, address: str) -> None:
        if len(self._checked) >= CHECKED_ACCOUNTS:
            self._checked.clear()
        self._checked.add(address)
