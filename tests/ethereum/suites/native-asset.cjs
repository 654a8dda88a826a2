// A Hardhat 2 configuration that runs OpenZeppelin's ERC20.test.js against a linked native asset instead of their contract.
// Their test hooks `$_mint`, `$_burn` and `$_transfer` become native instructions. With SUITE_CONTROLLED, the asset has
// all controls, and the wallets are its approved holders.

const { writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { resolve } = require("node:path");
const { Native, tokenAddress } = require("../native.js");
const chain = require("./chain.cjs");
const config = require("./openzeppelin.cjs");

const native = new Native(process.env.SUITE_DEVNET, process.env.SUITE_NATIVE_URL);
const DECIMALS = 18;
const CONTROLLED_ABI = require(`${process.env.QUORATE_ROOT}/chain/types/src/contracts/controlled_token.abi.json`);
/** The number of wallets that the tests use. */
const HOLDERS = 4;
const keyFiles = new Map();

/** Returns the key file with which a wallet signs native transactions. */
async function keyFileOf(ethers, signer) {
  if (!signer.address) throw new Error("address 0 has no key to sign a native instruction");
  if (!keyFiles.has(signer.address)) {
    const [text, file] = [native.newFile(), native.newFile()];
    const secret = process.env.SUITE_KEYS.split(" ").find((key) => ethers.computeAddress(key) === signer.address);
    writeFileSync(text, secret, { mode: 0o600 });
    await native.cli("keys", "import", text, "--kind", "secp256k1", "--out", file);
    keyFiles.set(signer.address, file);
  }
  return keyFiles.get(signer.address);
}

async function addControls(ethers, issuer, asset) {
  const holders = process.env.SUITE_KEYS.split(" ").slice(0, HOLDERS).map(ethers.computeAddress);
  await native.steps(issuer.key, [
    { type: "control_asset", asset, powers: ["approve", "pause", "force", "mint", "freeze"] },
    ...holders.map((holder) => ({ type: "approve_holder", asset, holder, approved: true })),
  ]);
}

/** Issues and links an asset. Each one needs a new issuer, because an issuer can use a symbol only once. */
async function issue(ethers, symbol) {
  const issuer = await native.newAccount("member,issuer");
  const asset = await native.createAsset(issuer.key, symbol, DECIMALS, 0);
  const send = async (key, ...args) => {
    const sending = async () => `0x${(await native.tx(key, ...args, "--asset", asset)).id}`;
    return ethers.provider.getTransaction(await chain.transact(sending));
  };
  await native.tx(issuer.key, "link-address", "--asset", asset);
  if (process.env.SUITE_CONTROLLED) await addControls(ethers, issuer, asset);
  const addressOf = (account) => account.address ?? account;
  const hooks = {
    $_mint: (to, value) => send(issuer.key, "mint", "--to", addressOf(to), "--amount", value),
    $_burn: async (from, value) => send(await keyFileOf(ethers, from), "burn", "--amount", value),
    $_transfer: async (from, to, value) => send(await keyFileOf(ethers, from), "transfer", "--to", addressOf(to), "--amount", value),
  };
  for (const name of ["$_update", "$_approve"]) {
    hooks[name] = () => Promise.reject(new Error(`a native asset has no internal function ${name}`));
  }
  const token = await ethers.getContractAt(process.env.SUITE_CONTROLLED ? CONTROLLED_ABI : "ERC20", ethers.getAddress(tokenAddress(asset)));
  return new Proxy(token, { get: (target, name) => hooks[name] ?? target[name] });
}

module.exports = {
  ...config,
  mocha: {
    ...config.mocha,
    rootHooks: {
      beforeAll() {
        // The file repeats all tests for a mock that emits additional events.
        const [file] = this.test.parent.suites;
        file.suites = file.suites.filter(({ title }) => title !== "$ERC20ApprovalMock");
        const { ethers } = createRequire(resolve("package.json"))("hardhat");
        ethers.deployContract = (_, [, symbol]) => issue(ethers, symbol);
      },
    },
  },
};
