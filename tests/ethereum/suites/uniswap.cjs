// A Mocha setup file that points the tests of Uniswap v2 at a devnet instead of Ganache. The working directory is their checkout.

const { createRequire } = require("node:module");
const { resolve } = require("node:path");
const chain = require("./chain.cjs");

const theirs = createRequire(resolve("package.json"));

function sendAsync({ id, method, params }, callback) {
  const send = () => chain.request(method, params);
  const response = method === "eth_sendRawTransaction" ? chain.transact(send) : send();
  response.then((result) => callback(null, { jsonrpc: "2.0", id, result }), callback);
}
theirs.cache[theirs.resolve("ganache-core")] = { loaded: true, exports: { provider: () => ({ sendAsync }) } };

const waffle = theirs("ethereum-waffle");
const keys = process.env.SUITE_KEYS.split(" ");
waffle.defaultAccounts.forEach((account, index) => (account.secretKey = keys[index]));

// The core's fixture assumes that its second token gets the lower address, which is true for the first nonces of Ganache's
// account. On a chain that is never reset, that holds for half of the attempts.
const FIXTURE_ATTEMPTS = 30;
waffle.createFixtureLoader = (provider, wallets) => (fixture) => chain.loadFixture(fixture, async () => {
  for (let attempt = 0; attempt < FIXTURE_ATTEMPTS; attempt += 1) {
    const value = await fixture(provider, wallets);
    if (!value.token0 || BigInt(value.token0.address) < BigInt(value.token1.address)) return value;
  }
  throw new Error("the fixture's tokens are never in ascending order");
});
