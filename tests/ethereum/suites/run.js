// Runs another project's tests against four validators, and compares the failures with exceptions.tsv.
//
// Usage: run.js NAME CHECKOUT [TEST FILES]. The checkout must already have its packages and its compiled contracts.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { JsonRpcProvider } from "ethers";
import { PROGRAM, startDevnet, until } from "../devnet.js";

const HERE = import.meta.dirname;
const UNISWAP = {
  files: "test/*.spec.ts",
  command: [
    ...["mocha", "--no-config", "--require", "ts-node/register", "--timeout", "120000", "--exit"],
    ...["--file", join(HERE, "uniswap.cjs"), "--reporter", join(HERE, "reporter.cjs")],
  ],
  env: { TS_NODE_TRANSPILE_ONLY: "true" },
  // The tests sign permits for this id.
  chainId: 1,
};
const SUITES = {
  openzeppelin: {
    files: "test/{token,access,proxy}/**/*.test.js",
    command: ["hardhat", "--config", join(HERE, "openzeppelin.cjs"), "test", "--no-compile"],
  },
  "native-asset": {
    files: "test/token/ERC20/ERC20.test.js",
    command: ["hardhat", "--config", join(HERE, "native-asset.cjs"), "test", "--no-compile"],
  },
  "controlled-asset": {
    files: "test/token/ERC20/{ERC20,extensions/ERC20Permit}.test.js",
    command: ["hardhat", "--config", join(HERE, "native-asset.cjs"), "test", "--no-compile"],
    env: { SUITE_CONTROLLED: "true" },
    exceptions: "native-asset",
  },
  "uniswap-core": UNISWAP,
  "uniswap-periphery": UNISWAP,
};

/** Lets three of the four validators vote for another EVM chain id. */
async function setChainId(devnet, chainId) {
  const quorate = (...args) => execFileSync(PROGRAM, ["validator", ...args, "--rpc", devnet.manifest.validators[0].rpc]);
  const approvals = devnet.manifest.validators.slice(0, 3).map(({ home, name }) => {
    const approval = join(devnet.scratch, `${name}.yes`);
    quorate("approve", "--evm-chain-id", chainId, "--home", home, "--out", approval);
    return approval;
  });
  quorate("apply", ...approvals, "--key", join(devnet.directory, "accounts/demo-1.json"));
  for (const url of devnet.urls) {
    const provider = new JsonRpcProvider(url, chainId, { staticNetwork: true });
    await until("the vote has taken effect", async () => Number(await provider.send("eth_chainId", [])) === chainId);
  }
}

/** Returns the outcome of a test: `passed`, `skipped by the suite`, `excused: REASON` or `FAILED`. */
function outcome(result, exceptions) {
  if (result.passed) return "passed";
  if (result.skipped) return "skipped by the suite";
  const exception = exceptions.find(({ title, error }) => title.test(result.title) && error.test(result.error));
  return exception ? `excused: ${exception.reason}` : "FAILED";
}

/** Prints the unexcused failures and the counts, and returns whether the suite has passed. */
function summarise(name, results) {
  const exceptions = readFileSync(join(HERE, "exceptions.tsv"), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split("\t"))
    .filter(([suite]) => suite === name)
    .map(([, reason, title, error]) => ({ reason, title: new RegExp(title), error: new RegExp(error) }));
  const groups = Map.groupBy(results, (result) => outcome(result, exceptions));
  for (const { title, error } of groups.get("FAILED") ?? []) console.log(`FAILED ${title}\n    ${error}`);
  for (const [label, group] of [...groups].sort()) console.log(`${String(group.length).padStart(6)} ${label}`);
  return groups.has("passed") && !groups.has("FAILED");
}

const [name, checkout, ...chosen] = process.argv.slice(2);
const suite = SUITES[name];
if (!suite) throw new Error(`unknown suite ${name}. The suites are ${Object.keys(SUITES).join(", ")}`);
const [program, ...options] = suite.command;
const executable = join(checkout, "node_modules/.bin", program);
if (!existsSync(executable)) throw new Error(`${executable} does not exist. Install the checkout's packages first`);

// Some tests compare a block with its parent, so no empty blocks may come between theirs.
const devnet = await startDevnet("--max-idle-ms", 0);
if (suite.chainId) await setChainId(devnet, suite.chainId);
const results = process.env.SUITE_RESULTS ?? join(HERE, `${name}.results.json`);
rmSync(results, { force: true });
const network = { SUITE_URLS: devnet.urls.join(" "), SUITE_KEYS: devnet.keys.join(" ") };
const native = { SUITE_DEVNET: devnet.directory, SUITE_NATIVE_URL: devnet.manifest.validators[0].rpc };
const env = { ...process.env, ...suite.env, ...network, ...native, SUITE_RESULTS: results };
const files = chosen.length > 0 ? chosen : globSync(suite.files, { cwd: checkout }).sort();
const child = spawn(join("node_modules/.bin", program), [...options, ...files], { cwd: checkout, env, stdio: "inherit" });
process.on("exit", () => child.kill());
await once(child, "close");
await devnet.stop();
if (!existsSync(results)) throw new Error("the test process ended before its first result. See its output above");
const { complete, tests } = JSON.parse(readFileSync(results, "utf8"));
if (!complete) console.log("FAILED: the test process ended early");
console.log(`The result of each test is in ${results}`);
process.exitCode = summarise(suite.exceptions ?? name, tests) && complete ? 0 : 1;
