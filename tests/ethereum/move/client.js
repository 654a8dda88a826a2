// The client that the applications use before and after a move.

import assert from "node:assert/strict";
import { Contract, ContractFactory, FetchRequest, HDNodeWallet, JsonRpcProvider } from "ethers";
import { until } from "../devnet.js";

const MNEMONIC = "test test test test test test test test test test test junk";

/** The first well-known development keys. */
export const KEYS = [0, 1, 2, 3].map((index) => HDNodeWallet.fromPhrase(MNEMONIC, "", `m/44'/60'/0'/0/${index}`));

/** An ethers provider whose `url` can change. Like any other, it fails if the EVM chain id changes. */
export class Client extends JsonRpcProvider {
  /** The signed transactions that nodes have accepted from this client. */
  sent = [];

  constructor(url) {
    super(url, undefined, { cacheTimeout: -1, batchStallTime: 0 });
    this.url = url;
  }

  _getConnection() {
    return new FetchRequest(this.url);
  }

  async broadcastTransaction(signed) {
    const response = await super.broadcastTransaction(signed);
    this.sent.push(signed);
    return response;
  }
}

/** Returns a transaction's receipt. It polls, because ethers' `wait` can miss the last block of a chain that then stays idle. */
export async function committed(sending, status = 1) {
  const { provider, hash } = await sending;
  const receipt = await until("the transaction has a receipt", () => provider.getTransactionReceipt(hash));
  assert.equal(receipt.status, status);
  return receipt;
}

/** Deploys a contract from an artifact. */
export async function deploy({ abi, bytecode }, wallet, ...args) {
  const contract = await new ContractFactory(abi, bytecode, wallet).deploy(...args);
  const { contractAddress } = await committed(contract.deploymentTransaction());
  return new Contract(contractAddress, abi, wallet);
}
