// Stands between the import and its source, to count calls and to interrupt the import at a chosen one.

import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { reservePorts } from "../devnet.js";

/** Forwards requests to `target`. A request that would take `calls` beyond `limit` counts as `held`, and gets no answer. */
export async function startRelay(target) {
  const port = await reservePorts();
  const server = createServer((request, response) => forward(request, response).catch(() => response.destroy()));
  const relay = {
    url: `http://127.0.0.1:${port}`,
    reset: (limit = Infinity) => Object.assign(relay, { limit, calls: 0, held: 0 }),
    stop: () => server.close().closeAllConnections(),
  };

  async function forward(request, response) {
    const body = await text(request);
    const calls = [JSON.parse(body)].flat().length;
    if (relay.calls + calls > relay.limit) {
      relay.held += 1;
      return;
    }
    relay.calls += calls;
    const headers = { "content-type": "application/json" };
    const answer = await fetch(target, { method: "POST", headers, body });
    response.writeHead(answer.status, headers).end(await answer.text());
  }

  await once(server.listen(port, "127.0.0.1"), "listening");
  return relay.reset();
}
