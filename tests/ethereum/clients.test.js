// Runs five client libraries, Hardhat Ignition and `forge script` with their default settings, on a devnet under load.
//
// Each program in clients/ creates an account, deploys the example token from it, follows the log of a transfer of 5 units,
// and decodes the custom error of a transfer that is too large. It takes the URL, a funded key and the token's artifact.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { after, before, test } from "node:test";
import { Contract, JsonRpcProvider } from "ethers";
import { PROGRAM, startDevnet, until } from "./devnet.js";
import { Project, run } from "./project.js";

const LOAD_PER_SECOND = 50;

const cwd = "clients";
await run(`${process.env.QUORATE_ROOT}/tests/runner/venv.sh`, ["../venv"], { cwd });
await run("../venv/bin/pip", ["install", "--quiet", "--requirement", "requirements.txt"], { cwd });
await run("go", ["build", "-o", "../geth-client", "."], { cwd });
await run("mvn", ["--quiet", "dependency:build-classpath", "-Dmdep.outputFile=../classpath"], { cwd });

const devnet = await startDevnet();
const project = new Project(devnet, { ignition: {} });
const provider = new JsonRpcProvider(devnet.urls[0]);
let load;

before(async () => {
  await project.shell("npx hardhat build");
  const options = ["--network", devnet.directory, "--rate", LOAD_PER_SECOND, "--accounts", 20, "--duration", 1800];
  load = spawn(PROGRAM, ["bench", ...options], { stdio: "ignore" });
  const first = await provider.getBlockNumber();
  // Empty blocks alone would need 200 seconds.
  await until("the load has begun", async () => (await provider.getBlockNumber()) > first + 200);
});

after(async () => {
  load?.kill();
  provider.destroy();
  await devnet.stop();
});

/** Defines a test that also fails if the load has ended before it does. */
function testUnderLoad(name, body) {
  test(name, async () => {
    await body();
    assert.equal(load.exitCode, null);
  });
}

const CLIENTS = {
  ethers: () => ["node", "clients/ethers.js"],
  viem: () => ["node", "clients/viem.js"],
  "web3.py": () => ["venv/bin/python", "clients/web3_client.py"],
  web3j: () => ["java", "-cp", readFileSync("classpath", "utf8"), "clients/Web3jClient.java"],
  "go-ethereum": () => [resolve("geth-client")],
};

for (const [index, [name, command]] of Object.entries(CLIENTS).entries()) {
  testUnderLoad(`${name} deploys from a new account, follows a log and decodes a custom error`, async () => {
    const [program, ...args] = command();
    const artifact = project.path("artifacts/contracts/Token.sol/Token.json");
    const url = devnet.urls[index % devnet.urls.length];
    const output = await run(program, [...args, url, devnet.keys[1 + index], artifact], { timeout: 300_000 });
    assert.deepEqual(output.trim().split("\n"), ["Transfer 5", `ERC20InsufficientBalance ${10n ** 24n - 5n} ${10n ** 25n}`]);
  });
}

async function checkEscrow(escrow, token) {
  const linked = await new Contract(escrow, project.artifact("Escrow").abi, provider).token();
  assert.equal(linked.toLowerCase(), token.toLowerCase());
}

testUnderLoad("Hardhat Ignition deploys the examples", async () => {
  await project.shell("npx hardhat ignition deploy ignition/modules/Trade.ts --network devnet");
  const deployed = project.json("ignition/deployments/chain-1337/deployed_addresses.json");
  await checkEscrow(deployed["Trade#Escrow"], deployed["Trade#Token"]);
});

testUnderLoad("forge script deploys the examples", async () => {
  await project.shell('forge script script/Deploy.s.sol --rpc-url "$ETH_RPC_URL" --private-key "$PRIVATE_KEY" --broadcast');
  const { returns } = project.json("broadcast/Deploy.s.sol/1337/run-latest.json");
  await checkEscrow(returns.escrow.value, returns.token.value);
});
