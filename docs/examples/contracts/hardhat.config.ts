import hardhatEthers from "@nomicfoundation/hardhat-ethers";
import hardhatIgnition from "@nomicfoundation/hardhat-ignition";
import { configVariable, defineConfig } from "hardhat/config";

export default defineConfig({
  plugins: [hardhatEthers, hardhatIgnition],
  solidity: {
    version: "0.8.39",
    settings: {
      evmVersion: "osaka",
      optimizer: { enabled: true },
      // `quorate contract publish` needs solc's metadata, which Hardhat 3 omits by default.
      outputSelection: { "*": { "*": ["metadata"] } },
    },
  },
  networks: {
    devnet: {
      type: "http",
      url: configVariable("ETH_RPC_URL"),
      // Every devnet funds the accounts of this public mnemonic. Never use it on another network.
      accounts: { mnemonic: "test test test test test test test test test test test junk" },
    },
  },
  // A committed block is final, so there is no reason to wait for the default of five blocks.
  ignition: { requiredConfirmations: 1 },
});
