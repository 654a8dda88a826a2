"""What all nodes say that they have committed, while it happens."""
import json
import threading
import time
import urllib.request


# A proxy of the environment is for the web.
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def get(url, path, timeout=1):
    with direct.open(f"{url}/v1{path}", timeout=timeout) as answer:
        return json.load(answer)


def status(url):
    """The node's status; nothing when it does not answer."""
    try:
        return get(url, "/status")
    except OSError:
        return None


class Watch:
    """Asks each node all the time where it is. Nothing that a node once called committed may ever change (S1, S3), nor may
    results differ (S2)."""

    def __init__(self, urls):
        self.committed, self.contradictions, self.lock = {}, [], threading.Lock()
        self.height, self.grew, self.gap = 0, time.monotonic(), 0.0
        self.add(urls)

    def add(self, urls):
        for url in urls:
            threading.Thread(target=self.follow, args=(url,), daemon=True).start()

    def follow(self, url):
        while True:
            seen = status(url)
            if seen and seen["height"]:
                self.note(seen["height"], [seen["block_hash"], seen["result_hash"], seen["state_root"]], url)
            time.sleep(0.02)

    def note(self, height, what, who):
        with self.lock:
            known = self.committed.setdefault(height, what)
            if known != what:
                self.contradictions.append(f"height {height}: {who} has {what}, not {known}")
            if height > self.height:
                now = time.monotonic()
                self.gap, self.height, self.grew = max(self.gap, now - self.grew), height, now

    def longest_gap(self):
        """In seconds, since it was last asked for."""
        with self.lock:
            gap, self.gap = max(self.gap, time.monotonic() - self.grew), 0.0
            return gap
