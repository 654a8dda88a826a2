// The approver's key, which is a passkey or the account of an Ethereum wallet. Its secret never reaches the page.

import { fromHex, randomBytes, toHex } from "./core.js";

/** @import { Core } from "./core.js" */

/**
 * @typedef {object} Identity The public facts about a key, which the browser remembers.
 * @property {"passkey" | "wallet"} kind
 * @property {string} key The key's name in hexadecimal.
 * @property {string} handle The passkey's credential id in hexadecimal, or the wallet's address.
 */

/** @typedef {{ key: string, signature: string, authenticator_data?: string, client_data?: string }} KeySignature */
/** @typedef {{ request(request: { method: string, params: unknown[] }): Promise<unknown> }} Wallet */

/** The COSE number of ECDSA on P-256 with SHA-256. */
const ES256 = -7;

/**
 * Runs a WebAuthn prompt.
 *
 * @param {(credentials: CredentialsContainer) => Promise<Credential | null>} prompt
 */
async function askAuthenticator(prompt) {
  const isAddress = /^([\d.]+|\[.*\])$/.test(location.hostname);
  if (!navigator.credentials || isAddress) {
    throw new Error("Passkeys need a page that is opened with https and a domain name, or at localhost.");
  }
  const credential = await prompt(navigator.credentials).catch((error) => {
    if (error.name !== "NotAllowedError") throw error;
    return null;
  });
  if (!credential) throw new Error("The passkey prompt was closed, timed out, or found no passkey for this site.");
  return /** @type {PublicKeyCredential} */ (credential);
}

/**
 * Has a passkey sign a challenge.
 *
 * @param {Uint8Array<ArrayBuffer>} challenge
 * @param {string} [handle] The credential id. Without it, the browser lets the user choose a passkey.
 */
async function assert(challenge, handle) {
  /** @type {PublicKeyCredentialDescriptor[]} */
  const allowCredentials = handle ? [{ type: "public-key", id: fromHex(handle) }] : [];
  const credential = await askAuthenticator((all) => all.get({ publicKey: { challenge, allowCredentials, userVerification: "required" } }));
  const response = /** @type {AuthenticatorAssertionResponse} */ (credential.response);
  const assertion = {
    signature: toHex(response.signature),
    authenticator_data: toHex(response.authenticatorData),
    client_data: toHex(response.clientDataJSON),
  };
  return { handle: toHex(credential.rawId), assertion };
}

/**
 * Returns a key after verifying a test signature, so that nobody adds a key that cannot sign to an account.
 *
 * @param {Core} core
 * @param {Identity} identity
 */
async function tested(core, identity) {
  core.compute("check_test_signature", { signature: await sign(core, identity, core.compute("test_message", {})) });
  return identity;
}

/**
 * Creates a passkey, and tests it.
 *
 * @param {Core} core
 * @param {string} name The passkey's label in the user's password manager.
 * @returns {Promise<Identity>}
 */
export async function createPasskey(core, name) {
  /** @type {PublicKeyCredentialCreationOptions} */
  const publicKey = {
    rp: { name: "Quorate inbox" },
    // An authenticator overwrites a passkey that has the same user id.
    user: { id: randomBytes(), name, displayName: name },
    challenge: randomBytes(),
    pubKeyCredParams: [{ type: "public-key", alg: ES256 }],
    // Only a discoverable passkey can be found again by a browser that has forgotten its id.
    authenticatorSelection: { userVerification: "required", residentKey: "required" },
  };
  const credential = await askAuthenticator((all) => all.create({ publicKey }));
  const point = /** @type {AuthenticatorAttestationResponse} */ (credential.response).getPublicKey();
  if (!point) throw new Error("The browser did not return the passkey's public key.");
  const key = core.compute("key_name", { public: toHex(point), kind: "passkey" });
  return tested(core, { kind: "passkey", key, handle: toHex(credential.rawId) });
}

/**
 * Finds the name of an existing passkey. One signature fits two keys, so the passkey signs twice, the second time as its test.
 *
 * @param {Core} core
 * @returns {Promise<Identity>}
 */
export async function findPasskey(core) {
  const { handle, assertion } = await assert(randomBytes());
  /** @type {string[]} */
  const first = core.compute("possible_passkeys", assertion);
  const test = await sign(core, { kind: "passkey", key: "", handle }, core.compute("test_message", {}));
  /** @type {string[]} */
  const second = core.compute("possible_passkeys", test);
  const key = first.find((name) => second.includes(name));
  if (!key) throw new Error("This passkey does not use the algorithm ES256. Create a new passkey here.");
  core.compute("check_test_signature", { signature: { ...test, key } });
  return { kind: "passkey", key, handle };
}

/**
 * @param {string} method
 * @param {unknown[]} params
 */
function askWallet(method, params) {
  const { ethereum } = /** @type {{ ethereum?: Wallet }} */ (globalThis);
  if (!ethereum) throw new Error("This browser has no wallet. Install a wallet extension, or use a passkey.");
  return ethereum.request({ method, params });
}

/**
 * Connects the wallet, and tests its selected account.
 *
 * @param {Core} core
 * @returns {Promise<Identity>}
 */
export async function connectWallet(core) {
  const accounts = await askWallet("eth_requestAccounts", []);
  const handle = Array.isArray(accounts) ? accounts[0] : undefined;
  if (typeof handle !== "string") throw new Error("The wallet has no account. Unlock it first.");
  return tested(core, { kind: "wallet", key: core.compute("key_name", { public: toHex(handle), kind: "secp256k1" }), handle });
}

/**
 * Signs one message, which is given in hexadecimal. The core verifies the signature.
 *
 * @param {Core} core
 * @param {Identity} identity
 * @param {string} message
 * @returns {Promise<KeySignature>}
 */
export async function sign(core, { kind, key, handle }, message) {
  if (kind === "passkey") {
    const challenge = fromHex(core.compute("signing_input", { kind, message }));
    return { key, ...(await assert(challenge, handle)).assertion };
  }
  const text = core.compute("wallet_message", { message });
  const signature = await askWallet("personal_sign", [`0x${toHex(text)}`, handle]);
  if (typeof signature !== "string" || !/^0x([0-9a-f]{2}){64,65}$/i.test(signature)) {
    throw new Error("The wallet did not return an ECDSA signature. A contract wallet cannot approve payments.");
  }
  return { key, signature: signature.slice(2) };
}
