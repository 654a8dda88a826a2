"""Locks that no other thread holds at the moment of a fork, so that the child inherits consistent state."""

import os
import threading
import weakref


class ForkSafeLock:
    """A reentrant lock for which a fork waits. A thread must not acquire or create a second one while it holds it."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        with _creating:
            _locks.add(self)

    def __enter__(self) -> None:
        self._lock.acquire()

    def __exit__(self, *_: object) -> None:
        self._lock.release()


_creating = threading.RLock()
_locks: weakref.WeakSet[ForkSafeLock] = weakref.WeakSet()
_held: list[ForkSafeLock] = []


def _acquire_all() -> None:
    _creating.acquire()
    for lock in list(_locks):
        lock.__enter__()
        _held.append(lock)


def _release_all() -> None:
    while _held:
        _held.pop().__exit__()
    _creating.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_acquire_all, after_in_parent=_release_all, after_in_child=_release_all)
