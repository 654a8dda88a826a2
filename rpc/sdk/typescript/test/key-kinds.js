// Pays and calls a contract with each kind of signer. Usage: node key-kinds.js DEVNET_DIRECTORY URL
import assert from "node:assert/strict";
import { Wallet, getBytes, getCreate2Address, keccak256, ZeroHash } from "ethers";
import { Client, Signer, WalletSigner, encoding, steps } from "quorate";

const [devnet, url] = process.argv.slice(2);
const q = new Client(url, { genesis: `${devnet}/genesis.json` });
const bank = q.account(await Signer.fromFile(`${devnet}/accounts/demo-1.json`));

// This provider signs with ethers, which implements personal_sign independently.
const wallet = Wallet.createRandom();
const provider = {
  request: async ({ method, params }) => (method === "eth_requestAccounts" ? [wallet.address] : wallet.signMessage(getBytes(params[0]))),
};
assert.equal(Signer.fromEthereumKey(wallet.privateKey).address.evm, wallet.address);
const { publicKey } = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]);
const passkeyPoint = new Uint8Array(await crypto.subtle.exportKey("spki", publicKey));
const [one, other] = await Promise.all([1, 2].map(() => crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])));
await assert.rejects(Signer.fromCryptoKeyPair({ publicKey: one.publicKey, privateKey: other.privateKey }), /test signature/);
await assert.rejects(Signer.fromCallback(Signer.generate().publicKey, Signer.generate().sign), /test signature/);
const stranger = { request: (call) => (call.method === "eth_requestAccounts" ? [Wallet.createRandom().address] : provider.request(call)) };
await assert.rejects(WalletSigner.connect(stranger), /test signature/);
await assert.rejects(Signer.fromCallback(encoding.keyName(passkeyPoint, "passkey"), Signer.generate("p256").sign), /test signature/);
const signers = [
  await WalletSigner.connect(provider),
  await Signer.fromCryptoKeyPair(await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"])),
  Signer.fromJson(Signer.generate("secp256k1").toKeyFile()),
  Signer.fromJson(Signer.generate("p256").toKeyFile()),
];

// The contract logs its caller, and reverts with the byte 0 if it gets input.
const initCode = "0x600f8060095f395ff3" + "36600957335f5fa1005b60015ffd00";
const address = encoding.contractAddress({ initCode });
assert.equal(address, getCreate2Address("0x4e59b44847b379578588920ca78fbf26c0b4956c", ZeroHash, keccak256(initCode)));
await bank.send([steps.deployContract({ initCode }), ...signers.map((to) => steps.transfer({ to, amount: q.native.amount("9") }))]);

const pay = steps.transfer({ to: bank, amount: q.native.amount("2") });
for (const me of signers.map((signer) => q.account(signer))) {
  const receipt = await me.send([steps.requireTimeFrom({ timeMs: new Date(0) }), pay, steps.callContract({ address, value: 1n })]);
  assert.equal(receipt.logs[0].topics[0].slice(-40), me.address.evm.slice(2).toLowerCase());
  assert.ok(receipt.gasUsed > 21_000);
  assert.equal((await me.balance(q.native)).units, 6n);
}
await assert.rejects(bank.send([steps.callContract({ address, input: "0x01" })]), { reason: "reverted", revertData: new Uint8Array(1) });

const refusing = new WalletSigner({ request: () => Promise.reject({ code: 4001, message: "User rejected" }) }, wallet.address);
await assert.rejects(q.account(refusing).send([pay]), { name: "SignerFailed", message: /User rejected/ });
const file = await bank.prepare([{ ...pay, actor: wallet.address }]);
assert.ok((await q.submit(file.attach(wallet.address, getBytes(await wallet.signMessage(file.content.wallet_message))))).succeeded);
console.log(`${signers.length} signers paid`);
