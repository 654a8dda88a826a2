// Runs the commands of docs/building/hash-lock-swap.md against a devnet and anvil.

import { spawn } from "node:child_process";
import { test } from "node:test";
import { startDevnet, until } from "./devnet.js";
import { Project } from "./project.js";

test("the swap tutorial's commands work", async (context) => {
  const devnet = await startDevnet("--validators", "1");
  context.after(() => devnet.stop());
  // A second validator would have this port, so it is reserved and free.
  const port = Number(new URL(devnet.urls[0]).port) + 1;
  const anvil = spawn("anvil", ["--host", "127.0.0.1", "--port", port], { stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => anvil.kill());
  process.on("exit", () => anvil.kill());
  let output = "";
  anvil.stdout.on("data", (data) => (output += data));
  await until("anvil is ready", () => output.includes("Listening on"));

  const project = new Project(devnet);
  project.env.ETH_RPC_URL = `http://127.0.0.1:${port}`;
  await project.followTutorial("hash-lock-swap.md", devnet);
});
