// A Hardhat 2 configuration that points the tests of OpenZeppelin Contracts at a devnet. The working directory is their checkout.

const { createRequire } = require("node:module");
const { resolve } = require("node:path");
const chain = require("./chain.cjs");

const theirs = createRequire(resolve("package.json"));
const config = theirs("./hardhat.config.js");
const { extendEnvironment } = theirs("hardhat/config");
const { HttpProvider } = theirs("hardhat/internal/core/providers/http");

const helpers = "@nomicfoundation/hardhat-network-helpers/dist/src";
theirs(`${helpers}/loadFixture`).loadFixture = chain.loadFixture;
// The helpers reject any other network, even those that only read the time.
theirs(`${helpers}/utils`).getHardhatProvider = async () => theirs("hardhat").network.provider;
HttpProvider.prototype.request = ({ method, params }) => chain.request(method, params);

/** Many fixtures impersonate an account that few of their tests use, so only a transaction from that account fails. */
const impersonated = new Set();

extendEnvironment(({ network: { provider } }) => {
  const signAndSend = provider.request.bind(provider);
  provider.send = (method, params) => provider.request({ method, params });
  provider.request = async (args) => {
    const [first] = args.params ?? [];
    switch (args.method) {
      case "hardhat_impersonateAccount":
        impersonated.add(first.toLowerCase());
        return true;
      case "hardhat_setBalance":
        if (impersonated.has(first.toLowerCase())) return true;
        break;
      case "eth_sendTransaction":
        if (impersonated.has(first.from.toLowerCase())) throw chain.developmentMethod("hardhat_impersonateAccount");
        return chain.transact(() => signAndSend(args));
    }
    return signAndSend(args);
  };
});

// The checkout tries two missing names before each contract, which takes longer than most tests.
extendEnvironment(({ artifacts }) => {
  const read = artifacts.readArtifact.bind(artifacts);
  const cache = new Map();
  artifacts.readArtifact = (name) => cache.get(name) ?? cache.set(name, read(name)).get(name);
});

module.exports = {
  ...config,
  paths: { ...config.paths, root: process.cwd() },
  defaultNetwork: "devnet",
  networks: { devnet: { url: process.env.SUITE_URLS.split(" ")[0], accounts: process.env.SUITE_KEYS.split(" ") } },
  mocha: {
    reporter: require.resolve("./reporter.cjs"),
    timeout: 120_000,
    rootHooks: {
      beforeEach() {
        chain.setPaced(this.currentTest.fullTitle().includes("vote with timestamp"));
      },
    },
  },
};
