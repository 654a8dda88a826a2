/** Signers that a person controls: passkeys and Ethereum wallets. Both need protocol version 3. */
import { fromHex, randomBytes, toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { SignerFailed } from "./errors.js";
import { checkNames } from "./options.js";
import { Assertion, keyName, signingInput } from "./signatures.js";
import { Signer, tested } from "./signers.js";

/** The COSE number of ECDSA on P-256 with SHA-256. */
const ES256 = -7;

/** The public facts that identify a passkey. Store them, because an authenticator reveals the key only when it creates it. */
export interface Passkey {
  /** The key's name, as 64 hexadecimal digits. */
  publicKey: string;
  /** The credential's id in hexadecimal. Without it, the browser lets the user choose a passkey. */
  credentialId?: string;
  /** The relying party's domain. The default is the page's domain. */
  rpId?: string;
}

function credentials(): CredentialsContainer {
  const container = (globalThis as { navigator?: Partial<Navigator> }).navigator?.credentials;
  if (!container) throw new SignerFailed("passkeys need a browser, and a page that is served over HTTPS or from localhost");
  return container;
}

async function assert({ credentialId, rpId }: Passkey, message: Uint8Array): Promise<Assertion> {
  const allowCredentials = credentialId ? [{ type: "public-key" as const, id: fromHex(credentialId) as BufferSource }] : [];
  const challenge = signingInput("passkey", message) as BufferSource;
  const credential = await credentials().get({ publicKey: { challenge, rpId, allowCredentials, userVerification: "required" } });
  if (!credential) throw new SignerFailed("the browser returned no passkey");
  const { signature, authenticatorData, clientDataJSON } = (credential as PublicKeyCredential).response as AuthenticatorAssertionResponse;
  return new Assertion(signature, authenticatorData, clientDataJSON);
}

/** A passkey, which asks its user to confirm each signature. Its prompt does not show the transaction. */
export class PasskeySigner extends Signer {
  /** Uses a passkey that `create` has returned before. */
  constructor(
    /** The facts that identify the passkey. Store them to use it again. */
    readonly passkey: Passkey,
  ) {
    checkNames(passkey, ["publicKey", "credentialId", "rpId"]);
    super(keyName(passkey.publicKey, "passkey"), (message) => assert(passkey, message));
  }

  /** Creates a passkey, and asks it for a test signature. `name` is its label in the user's password manager. Store the result's `passkey`. */
  static async create(options: { name: string; rpId?: string }): Promise<PasskeySigner> {
    checkNames(options, ["name", "rpId"]);
    const { name, rpId } = options;
    const publicKey: PublicKeyCredentialCreationOptions = {
      rp: { id: rpId, name: rpId ?? "Quorate" },
      // An authenticator overwrites a passkey that has the same user id.
      user: { id: randomBytes(32) as BufferSource, name, displayName: name },
      challenge: randomBytes(32) as BufferSource,
      pubKeyCredParams: [{ type: "public-key", alg: ES256 }],
      authenticatorSelection: { userVerification: "required", residentKey: "preferred" },
    };
    const created = credentials().create({ publicKey });
    const credential = (await created.catch((error: unknown) => {
      throw new SignerFailed(`cannot create a passkey: ${String(error)}`);
    })) as PublicKeyCredential | null;
    const key = (credential?.response as AuthenticatorAttestationResponse | undefined)?.getPublicKey();
    if (!credential || !key) throw new SignerFailed("the browser did not return the passkey's public key");
    const credentialId = toHex(new Uint8Array(credential.rawId));
    return tested(new PasskeySigner({ publicKey: keyName(new Uint8Array(key), "passkey"), credentialId, rpId }));
  }
}

/** An Ethereum wallet with the interface of EIP-1193, such as `window.ethereum`. */
export interface Eip1193Provider {
  /** Sends one JSON-RPC request, and returns its result. */
  request(request: { method: string; params?: unknown[] }): Promise<unknown>;
}

async function ask(provider: Eip1193Provider, method: string, params: unknown[]): Promise<unknown> {
  try {
    return await provider.request({ method, params });
  } catch (error) {
    // Wallets throw plain objects.
    throw new SignerFailed(`the wallet rejected ${method}: ${(error as { message?: string } | null)?.message ?? String(error)}`);
  }
}

async function personalSign(provider: Eip1193Provider, address: string, message: Uint8Array): Promise<Uint8Array> {
  const text = shared().run("wallet_message", { message: toHex(message) }) as string;
  const signature = await ask(provider, "personal_sign", [`0x${toHex(toBytes(text))}`, address]);
  if (typeof signature !== "string" || !/^0x([0-9a-f]{2}){64,65}$/i.test(signature)) {
    throw new SignerFailed("the wallet did not return an ECDSA signature. Contract wallets cannot sign native transactions");
  }
  return fromHex(signature.slice(2));
}

/** An account of an Ethereum wallet, which signs with `personal_sign`. Its prompt shows only a hash of the transaction. */
export class WalletSigner extends Signer {
  /** Uses an account that `connect` has returned before, by its Ethereum address. */
  constructor(provider: Eip1193Provider, address: string) {
    super(keyName(address, "secp256k1"), (message) => personalSign(provider, this.address.evm, message));
  }

  /** Asks the user to connect the wallet, and for a test signature of its selected account. Store the result's `address.evm`. */
  static async connect(provider: Eip1193Provider): Promise<WalletSigner> {
    const accounts = await ask(provider, "eth_requestAccounts", []);
    if (!Array.isArray(accounts) || typeof accounts[0] !== "string") throw new SignerFailed("the wallet has no account. Unlock it first");
    return tested(new WalletSigner(provider, accounts[0]));
  }
}
