// The applications of the chain that moves. Each function deploys one, and returns its `contracts` and a function `use`.
// `use` sends transactions and checks their effects. It runs once on the source and once on Quorate, with the same objects.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { AbiCoder, Contract, MaxUint256, Wallet, ZeroAddress, concat, dataLength, dataSlice, getBytes, keccak256 } from "ethers";
import { committed, deploy } from "./client.js";
import { TABLE, compiled } from "./contracts.js";

const load = createRequire(import.meta.url);
const ERC1967_ADMIN_SLOT = "0xb53127684a568b3173ae13b9f8a6016e243e63b6e8ee1178d6a717850b5d6103";
const eventOf = (contract, receipt, name) => receipt.logs.map((log) => contract.interface.parseLog(log)).find((log) => log?.name === name);

async function payments([, alice, bob]) {
  async function use() {
    const before = await bob.provider.getBalance(bob);
    for (const type of [0, 1, 2]) await committed(alice.sendTransaction({ to: bob, value: 5, type }));
    assert.equal(await bob.provider.getBalance(bob), before + 15n);
  }
  return { contracts: [], use };
}

async function uniswap([owner, alice]) {
  const core = (name) => load(`@uniswap/v2-core/build/${name}.json`);
  const periphery = (name) => load(`@uniswap/v2-periphery/build/${name}.json`);
  const token = await deploy(core("ERC20"), owner, 10n ** 24n);
  const wrapped = await deploy(periphery("WETH9"), owner);
  const factory = await deploy(core("UniswapV2Factory"), owner, owner);
  const router = await deploy(periphery("UniswapV2Router02"), owner, factory, wrapped);
  await committed(token.approve(router, MaxUint256));
  await committed(router.addLiquidityETH(token, 10n ** 21n, 0, 0, owner, MaxUint256, { value: 10n ** 18n }));
  await committed(token.connect(alice).approve(router, MaxUint256));
  const pair = new Contract(await factory.getPair(token, wrapped), core("UniswapV2Pair").abi, owner);
  // The pair updates its cumulative prices only in a new second, which can cost more gas than was estimated.
  const gasLimit = 500_000;

  async function use() {
    const before = await token.balanceOf(alice);
    const [value, bought] = await router.getAmountsOut(10n ** 16n, [wrapped, token]);
    await committed(router.connect(alice).swapExactETHForTokens(bought, [wrapped, token], alice, MaxUint256, { value, gasLimit }));
    await committed(router.connect(alice).swapExactTokensForETH(10n ** 18n, 1, [token, wrapped], alice, MaxUint256, { gasLimit }));
    assert.equal(await token.balanceOf(alice), before + bought - 10n ** 18n);
    assert.equal(await owner.provider.getBalance(wrapped), await wrapped.balanceOf(pair));
  }
  return { contracts: [token, wrapped, factory, router, pair], use };
}

async function safe([relayer, , bob]) {
  const artifact = (name) => load(`@safe-global/safe-smart-account/build/artifacts/contracts/${name}`);
  const singleton = await deploy(artifact("SafeL2.sol/SafeL2.json"), relayer);
  const factory = await deploy(artifact("proxies/SafeProxyFactory.sol/SafeProxyFactory.json"), relayer);
  // The owners only sign, so they need no accounts. Safe expects their signatures in ascending order.
  const owners = [Wallet.createRandom(), Wallet.createRandom()].sort((one, other) => (BigInt(one.address) < BigInt(other.address) ? -1 : 1));
  const settings = [owners.map(({ address }) => address), 2, ZeroAddress, "0x", ZeroAddress, ZeroAddress, 0, ZeroAddress];
  const created = await committed(factory.createProxyWithNonce(singleton, singleton.interface.encodeFunctionData("setup", settings), 0));
  const account = new Contract(eventOf(factory, created, "ProxyCreation").args.proxy, singleton.interface, relayer);
  await committed(relayer.sendTransaction({ to: account, value: 1000 }));

  const payment = [bob.address, 250, "0x", 0, 0, 0, 0, ZeroAddress, ZeroAddress];
  // Both payments are signed on the source.
  const hashes = await Promise.all([0, 1].map((nonce) => account.getTransactionHash(...payment, nonce)));
  const approvals = hashes.map((hash) => concat(owners.map((owner) => owner.signingKey.sign(hash).serialized)));

  async function use() {
    const before = await relayer.provider.getBalance(account);
    const signatures = approvals.shift();
    await committed(account.execTransaction(...payment, signatures));
    await assert.rejects(account.execTransaction(...payment, signatures), { reason: "GS026" });
    assert.equal(await relayer.provider.getBalance(account), before - 250n);
  }
  return { contracts: [singleton, factory, account], use };
}

async function proxy([owner, alice]) {
  const artifact = (name) => load(`@openzeppelin/contracts/build/contracts/${name}.json`);
  const first = await deploy(compiled("Counter"), owner);
  const { target } = await deploy(artifact("TransparentUpgradeableProxy"), owner, first, owner, first.interface.encodeFunctionData("add"));
  const counter = first.attach(target);
  const admin = new Contract(dataSlice(await owner.provider.getStorage(target, ERC1967_ADMIN_SLOT), 12), artifact("ProxyAdmin").abi, owner);
  const upgrades = [
    { name: "CounterByTen", count: 11n },
    { name: "CounterByHundred", count: 111n },
  ];

  async function use() {
    const { name, count } = upgrades.shift();
    await committed(admin.upgradeAndCall(counter, await deploy(compiled(name), owner), "0x"));
    const { blockNumber } = await committed(counter.connect(alice).add());
    assert.equal(await counter.count(), count);
    assert.equal(await counter.lastBlock(), BigInt(blockNumber));
    // This leaves a slot that was written and is zero again.
    await committed(counter.connect(alice).forget());
  }
  return { contracts: [counter, admin], use };
}

async function trex([owner, alice, bob, carol]) {
  const { contracts: suite } = load("@tokenysolutions/t-rex");
  const { contracts: onchainId } = load("@onchain-id/solidity");
  const KNOWN_CUSTOMER = 1;
  const implementations = [];
  for (const name of ["Token", "ClaimTopicsRegistry", "IdentityRegistry", "IdentityRegistryStorage", "TrustedIssuersRegistry", "ModularCompliance"]) {
    implementations.push((await deploy(suite[name], owner)).target);
  }
  const authority = await deploy(suite.TREXImplementationAuthority, owner, true, ZeroAddress, ZeroAddress);
  await committed(authority.addAndUseTREXVersion([4, 1, 6], implementations));
  const identityAuthority = await deploy(onchainId.ImplementationAuthority, owner, await deploy(onchainId.Identity, owner, owner, true));
  const identities = await deploy(onchainId.Factory, owner, identityAuthority);
  const factory = await deploy(suite.TREXFactory, owner, authority, identities);
  await committed(identities.addTokenFactory(factory));
  const issuer = await deploy(onchainId.ClaimIssuer, owner, owner);
  const details = [owner.address, "Bond", "BOND", 0, ZeroAddress, ZeroAddress, [owner.address], [owner.address], [], []];
  await committed(factory.deployTREXSuite("bond", details, [[KNOWN_CUSTOMER], [issuer.target], [[KNOWN_CUSTOMER]]]));
  const token = new Contract(await factory.getToken("bond"), suite.Token.abi, owner);
  const registry = new Contract(await token.identityRegistry(), suite.IdentityRegistry.abi, owner);
  const compliance = new Contract(await token.compliance(), suite.ModularCompliance.abi, owner);

  /** Gives an investor an identity with the issuer's claim, and registers it. */
  async function onboard(investor) {
    await committed(identities.createIdentity(investor, investor.address));
    const identity = new Contract(await identities.getIdentity(investor), onchainId.Identity.abi, investor);
    const claim = AbiCoder.defaultAbiCoder().encode(["address", "uint256", "bytes"], [identity.target, KNOWN_CUSTOMER, "0x01"]);
    await committed(identity.addClaim(KNOWN_CUSTOMER, 1, issuer, await owner.signMessage(getBytes(keccak256(claim))), "0x01", ""));
    await committed(registry.registerIdentity(investor, identity, 276));
    return identity;
  }
  const identity = await onboard(alice);
  await committed(token.mint(alice, 1000));
  await committed(token.unpause());
  const newcomers = [bob, carol];

  async function use() {
    const newcomer = newcomers.shift();
    const transfer = token.connect(alice).transfer;
    await assert.rejects(transfer(newcomer, 10), { reason: "Transfer not possible" });
    await committed(transfer(newcomer, 10, { gasLimit: 1_000_000 }), 0);
    await onboard(newcomer);
    await committed(transfer(newcomer, 10));
    assert.equal(await token.balanceOf(newcomer), 10n);
    // On Quorate, this verifies a claim from before the move.
    await committed(token.connect(newcomer).transfer(alice, 1));
  }
  return { contracts: [token, registry, compliance, authority, factory, identities, issuer, identity], use };
}

async function large([owner], source) {
  const artifact = compiled("Large");
  assert.ok(dataLength(artifact.deployedBytecode) > 40_000);
  const contract = source.largeAddress ? new Contract(source.largeAddress, artifact.abi, owner) : await deploy(artifact, owner);
  await committed(contract.fill());

  async function use() {
    const before = await contract.count();
    await committed(contract.add());
    assert.equal(await contract.count(), before + 1n);
    assert.equal(await contract.digest(), keccak256(TABLE));
  }
  return { contracts: [contract], use };
}

/** These applications read no slot that stays zero, and call no precompile. */
export const SIMPLE_APPLICATIONS = { "payments of each transaction type": payments, "a contract of 40 KB": large };

export const COMPLEX_APPLICATIONS = { "Uniswap v2": uniswap, "a Safe": safe, "an upgradeable proxy": proxy, "T-REX": trex };
