// Sends native transactions to a devnet with the `quorate` program.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROGRAM, until } from "./devnet.js";
import { run } from "./project.js";

/** The functions, events and errors of a linked asset. */
export const TOKEN_ABI = [
  "function name() view returns (string)",
  "function symbol() view returns (string)",
  "function decimals() view returns (uint8)",
  "function totalSupply() view returns (uint256)",
  "function balanceOf(address) view returns (uint256)",
  "function allowance(address, address) view returns (uint256)",
  "function transfer(address, uint256) returns (bool)",
  "function approve(address, uint256) returns (bool)",
  "function transferFrom(address, address, uint256) returns (bool)",
  "event Transfer(address indexed from, address indexed to, uint256 value)",
  "error HolderFrozen(address holder)",
];

/** Returns the ERC-20 address of an asset. */
export const tokenAddress = (asset) => `0xffffffff${asset.slice(0, 32)}`;

export class Native {
  #files = 0;

  /** Uses the chain admin of the devnet in `directory`, and the node at `url`. */
  constructor(directory, url) {
    this.directory = directory;
    this.url = url;
    this.admin = join(directory, "accounts/demo-1.json");
  }

  /** Returns an unused path beside the devnet. */
  newFile() {
    return `${this.directory}-${(this.#files += 1)}.json`;
  }

  /** Runs a command, and returns its JSON output. */
  async cli(...args) {
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_"));
    const env = { ...Object.fromEntries(inherited), QUORATE_RPC: this.url };
    return JSON.parse(await run(PROGRAM, [...args.map(String), "--json"], { env }));
  }

  /** Calls a method of the native API. */
  call(method, params) {
    return this.cli("query", "call", method, JSON.stringify(params));
  }

  /** Commits a transaction that must succeed. A whole amount counts smallest units. It waits for the quota of a new account. */
  tx(key, ...args) {
    const isUnits = (word, at) => ["--amount", "--supply"].includes(args[at - 1]) && /^\d+$/.test(word);
    const words = args.map((word, at) => (isUnits(word, at) ? `${word} units` : word));
    const attempt = () =>
      this.cli("tx", ...words, "--key", key, "--yes", "--allow-unchecked-payees").catch((error) => {
        if (!/quota|busy/.test(error.message)) throw error;
      });
    return until("the node accepts the transaction", attempt);
  }

  /** Commits several steps as one transaction. */
  steps(key, steps) {
    const file = this.newFile();
    writeFileSync(file, JSON.stringify(steps));
    return this.tx(key, "steps", file);
  }

  /** Registers a new native account, and returns its key file and its address. */
  async newAccount(roles) {
    const key = this.newFile();
    const { address } = await this.cli("keys", "account", "--out", key);
    await this.tx(this.admin, "register-account", "--address", address, "--role", roles);
    return { key, address };
  }

  /** Creates a mintable, burnable and freezable asset without linking it, and returns its id. */
  async createAsset(key, symbol, decimals, supply) {
    const rules = ["--mintable", "--burnable", "--freezable"];
    const { receipt } = await this.tx(key, "create-asset", "--symbol", symbol, "--decimals", decimals, "--supply", supply, ...rules);
    return receipt.events[0].asset;
  }

  /** Returns an account's balance as the native API reports it. */
  async balance(address, asset) {
    const { balances } = await this.cli("query", "account", address);
    return BigInt(balances.find((balance) => balance.asset === asset)?.amount ?? 0);
  }

  /** Lets a quorum of the devnet's validators approve a governance proposal, and applies it. */
  async vote(...proposal) {
    const approvals = [0, 1, 2].map(() => this.newFile());
    for (const [index, file] of approvals.entries()) {
      await this.cli("validator", "approve", ...proposal, "--home", join(this.directory, `validator-${index}`), "--out", file);
    }
    await this.cli("validator", "apply", ...approvals, "--key", this.admin);
  }

  /** Makes the chain permissioned, so that only registered addresses and contracts can hold assets. */
  async closeChain() {
    const file = this.newFile();
    writeFileSync(file, JSON.stringify({ open: false }));
    await this.vote("--parameters", file);
  }
}
