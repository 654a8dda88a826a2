// Starts anvil or geth as the chain that moves, and takes its state in the forms that the import accepts.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { ZeroHash, getBytes, toBeHex, toQuantity } from "ethers";
import { reservePorts } from "../devnet.js";
import { answers, request, start } from "../processes.js";
import { run } from "../project.js";
import { KEYS } from "./client.js";
import { compiled } from "./contracts.js";

export const EVM_CHAIN_ID = 2018;
/** Two accounts whose balances do not fit into 128 bits. */
export const FAUCETS = ["0xfa00000000000000000000000000000000000001", "0xfa00000000000000000000000000000000000002"];
const EMPTY_ACCOUNT = "0xe000000000000000000000000000000000000001";
const LARGE_CONTRACT = "0xc000000000000000000000000000000000000001";
const CREATE2_FACTORY = "0x4e59b44847b379578588920ca78fbf26c0b4956c";
const CREATE2_FACTORY_CODE = `0x7f${"ff".repeat(31)}e03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3`;
const BLOCK_FORKS = ["homestead", "eip150", "eip155", "eip158", "byzantium", "constantinople", "petersburg", "istanbul", "berlin", "london"];

const word = (value) => toBeHex(value, 32);

/** Writes the source's genesis file. It has no system contracts, because traces do not show the slots that those write. */
function writeGenesis(directory, moreAccounts) {
  const config = {
    chainId: EVM_CHAIN_ID,
    ...Object.fromEntries(BLOCK_FORKS.map((fork) => [`${fork}Block`, 0])),
    terminalTotalDifficulty: 0,
    shanghaiTime: 0,
    cancunTime: 0,
    blobSchedule: { cancun: { target: 3, max: 6, baseFeeUpdateFraction: 3_338_477 } },
  };
  const alloc = {
    ...Object.fromEntries(KEYS.map(({ address }) => [address, { balance: toQuantity(10n ** 24n) }])),
    ...Object.fromEntries(FAUCETS.map((address) => [address, { balance: toQuantity(2n ** 200n) }])),
    // Quorate installs the same code at this address.
    [CREATE2_FACTORY]: { balance: "0x0", code: CREATE2_FACTORY_CODE },
    ...moreAccounts,
  };
  const file = join(directory, "source-genesis.json");
  const timestamp = toQuantity(Math.floor(Date.now() / 1000));
  writeFileSync(file, JSON.stringify({ config, timestamp, difficulty: "0x0", gasLimit: toQuantity(30_000_000), alloc }, null, 2));
  return file;
}

/** Converts the accounts of a dump to one form, with `slots` as pairs of 32-byte words. */
function listAccounts(accounts) {
  return Object.entries(accounts).map(([address, { balance, nonce, code, storage }]) => ({
    address: address.toLowerCase(),
    balance: BigInt(balance),
    nonce,
    code: code ?? "0x",
    slots: Object.entries(storage ?? {}).map(([key, value]) => [word(key), word(`0x${value.replace("0x", "")}`)]),
  }));
}

async function startAnvil(directory) {
  const port = await reservePorts();
  const url = `http://127.0.0.1:${port}`;
  const genesis = writeGenesis(directory, {});
  const dump = join(directory, "anvil-state.json");
  const chain = ["--init", genesis, "--accounts", 0, "--hardfork", "cancun", "--code-size-limit", 65_536];
  const anvil = start("anvil", ["--host", "127.0.0.1", "--port", port, ...chain, "--quiet"]);
  await anvil.until("anvil answers", () => answers(url));
  // The option --dump-state writes the same JSON, but cannot be combined with --init.
  const readDump = async () => gunzipSync(getBytes((await request(url, "anvil_dumpState")).result));
  return {
    url,
    genesis,
    // Its state root also covers the zero slots and empty accounts that transactions have read, which traces do not show.
    hashesZeros: true,
    stop: anvil.stop,
    accounts: async () => listAccounts(JSON.parse(await readDump()).accounts),
    async liveReadings() {
      writeFileSync(dump, await readDump());
      return { "anvil's dump": ["--state", dump] };
    },
    dumps: async () => ({ "anvil's dump": dump }),
  };
}

async function startGeth(directory) {
  const port = await reservePorts();
  const url = `http://127.0.0.1:${port}`;
  // geth cannot deploy a contract of this size.
  const large = { balance: "0x0", code: compiled("Large").deployedBytecode, storage: { [ZeroHash]: word(7), [word(99)]: word(1) } };
  const genesis = writeGenesis(directory, { [LARGE_CONTRACT]: large, [EMPTY_ACCOUNT]: { balance: "0x0" } });
  const database = ["--datadir", join(directory, "geth"), "--state.scheme", "hash"];
  await run("geth", ["init", ...database, "--cache.preimages", genesis]);
  const api = ["--http", "--http.addr", "127.0.0.1", "--http.port", port, "--http.api", "eth,debug", "--authrpc.port", port + 1, "--ipcdisable"];
  const geth = start("geth", ["--dev", ...database, "--gcmode", "archive", "--cache.preimages", "--cache", 128, "--nodiscover", ...api]);
  await geth.until("geth answers", () => answers(url));
  return {
    url,
    genesis,
    largeAddress: LARGE_CONTRACT,
    stop: geth.stop,
    accounts: async () => listAccounts((await request(url, "debug_dumpBlock", "latest")).result.accounts),
    async liveReadings(number) {
      const file = join(directory, "dump-block.json");
      writeFileSync(file, JSON.stringify(await request(url, "debug_dumpBlock", toQuantity(number))));
      return { debug_accountRange: [], "a saved debug_dumpBlock": ["--state", file] };
    },
    async dumps(number) {
      const files = { "geth dump": join(directory, "dump.jsonl"), "geth dump --iterative=false": join(directory, "dump.json") };
      for (const [command, file] of Object.entries(files)) {
        const args = [...command.split(" ").slice(1), ...database, String(number)];
        writeFileSync(file, await run("geth", args, { maxBuffer: 2 ** 26 }));
      }
      return files;
    },
  };
}

/**
 * Each function starts a source in a directory. Besides its `url`, its `genesis` file and `stop`, a source has:
 *
 * - `accounts()`, which lists its latest state
 * - `liveReadings(number)`, which returns the import's options for each way of reading it while it runs, except by traces
 * - `dumps(number)`, which returns its dump files after it has stopped
 */
export const SOURCES = { anvil: startAnvil, geth: startGeth };

/** Copies a dump, and lets `change` edit its accounts, which are an object with addresses as keys. */
export function editDump(file, copy, change) {
  const text = readFileSync(file, "utf8");
  if (file.endsWith(".jsonl")) {
    const [root, ...lines] = text.trim().split("\n").map((line) => JSON.parse(line));
    const accounts = Object.fromEntries(lines.map((account) => [account.address, account]));
    change(accounts);
    writeFileSync(copy, [root, ...Object.values(accounts)].map((line) => `${JSON.stringify(line)}\n`).join(""));
  } else {
    const dump = JSON.parse(text);
    change(dump.accounts);
    writeFileSync(copy, JSON.stringify(dump));
  }
}
