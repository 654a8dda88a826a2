"""The position of an iterator in a list that has pages."""

from dataclasses import dataclass
from typing import Any

from .errors import Rejected, Unavailable


@dataclass
class Position:
    """The cursor of the next page, the height of the previous one, and the first block that the pages so far have covered."""

    cursor: str | None
    first_block: int = 0
    height: int | None = None

    def advance(self, page: dict[str, Any]) -> bool:
        """Moves past a page, and returns whether another follows. Raises `Rejected` at the end of an incomplete list."""
        previous, self.cursor = self.cursor, page.get("next")
        self.height = page.get("height")
        self.first_block = max(self.first_block, page.get("first_block") or 0)
        if self.cursor is None and self.first_block:
            cause = f"the list is incomplete, because the node has no blocks before height {self.first_block}"
            details = {"reason": "pruned", "data": {"reason": "pruned", "first": self.first_block}}
            raise Rejected(f"{cause}. Set `from_`, or use an archive node", details)
        if self.cursor is not None and self.cursor == previous:
            raise Unavailable("the node returned the same cursor again")
        return self.cursor is not None
