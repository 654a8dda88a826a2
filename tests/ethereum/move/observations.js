// Reads accounts and calls view functions, so that the answers of two chains can be compared.

import { ZeroHash } from "ethers";

/** Reads again the balance, nonce, code and slots of each account that a source has listed. */
export async function readAccounts(client, accounts) {
  const found = [];
  for (const { address, slots } of accounts) {
    const [balance, nonce, code] = await Promise.all([client.getBalance(address), client.getTransactionCount(address), client.getCode(address)]);
    const values = await Promise.all(slots.map(async ([key]) => [key, await client.getStorage(address, key)]));
    found.push({ address, balance, nonce, code, slots: values });
  }
  return found;
}

/** Returns every list of arguments that can be made from a few values of each parameter's type. */
function argumentLists(inputs, addresses) {
  if (inputs.length === 0) return [[]];
  const [{ type }, ...others] = inputs;
  const values = { address: addresses, uint256: [0, 1], bytes32: [ZeroHash] }[type] ?? [];
  return argumentLists(others, addresses).flatMap((rest) => values.map((value) => [value, ...rest]));
}

/** Lists calls of the contracts' view functions with up to two parameters. */
export function listViewCalls(contracts, addresses) {
  return contracts.flatMap(({ target, interface: abi }) =>
    abi.fragments
      .filter(({ constant, inputs }) => constant && inputs.length <= 2)
      .flatMap((view) =>
        argumentLists(view.inputs, addresses).map((args) => ({
          name: `${target}.${view.name}(${args})`,
          call: { to: target, data: abi.encodeFunctionData(view, args) },
        })),
      ),
  );
}

/** Returns the result of each call by its name. A failed call has its revert data as its result. */
export async function callViews(client, calls) {
  function describeFailure(error) {
    if (error.code !== "CALL_EXCEPTION") throw error;
    return `failed with ${error.data ?? "0x"}`;
  }
  const results = {};
  for (const { name, call } of calls) results[name] = await client.call(call).catch(describeFailure);
  return results;
}
