// Four members who import a chain, and start their validators from the result.

import { copyFileSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { PROGRAM, reservePorts } from "../devnet.js";
import { ENVIRONMENT, answers, start } from "../processes.js";
import { run } from "../project.js";

const START_SECONDS_MAX = 900;

/** Runs a command of `quorate`, and returns its JSON output. */
export const quorate = async (...args) => JSON.parse(await run(PROGRAM, [...args.map(String), "--json"], { env: ENVIRONMENT }));

/** Creates the keys of four members in a directory. */
export async function createConsortium(directory) {
  const port = await reservePorts();
  const members = ["bank-a", "bank-b", "bank-c", "bank-d"].map((name, index) => {
    const [api, peers, ethereum] = [0, 1, 2].map((offset) => `127.0.0.1:${port + 3 * index + offset}`);
    return { name, home: join(directory, name), api, peers, ethereum };
  });
  for (const { name, home, peers } of members) await quorate("keys", "new", "--home", home, "--name", name, "--address", peers);
  const nodes = [];

  async function startNode({ home, api, peers, ethereum }, imported) {
    for (const file of ["genesis.json", "genesis.state"]) copyFileSync(join(imported, file), join(home, file));
    const began = performance.now();
    const node = start(PROGRAM, ["node", "--home", home, "--rpc-listen", api, "--p2p-listen", peers, "--ethereum-listen", ethereum]);
    nodes.push(node);
    const url = `http://${ethereum}`;
    await node.until("the node answers", () => answers(url), START_SECONDS_MAX);
    return { url, pid: node.pid, startSeconds: (performance.now() - began) / 1000 };
  }

  return {
    /** Returns a new directory `out`, and the arguments `args` of an import into it. */
    prepareImport(options) {
      const out = mkdtempSync(join(directory, "import-"));
      const cards = members.map(({ home }) => join(home, "card.json"));
      return { out, args: ["genesis", "import", ...cards, "--out", join(out, "genesis.json"), ...options] };
    },
    /** Starts all validators from the files in the directory `imported`. */
    start: (imported) => Promise.all(members.map((member) => startNode(member, imported))),
    stop: () => Promise.all(nodes.map((node) => node.stop())),
  };
}
