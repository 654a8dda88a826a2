import { createConfig } from "ponder";
import { erc20Abi } from "viem";

// Without an address, Ponder can start before the load generator has deployed its token.
export default createConfig({
  chains: { devnet: { id: 1337, rpc: process.env.PONDER_RPC_URL_1337 } },
  contracts: { Token: { chain: "devnet", abi: erc20Abi, startBlock: 0 } },
});
