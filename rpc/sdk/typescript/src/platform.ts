/** The services of the environment. These defaults suit browsers, and `node.ts` replaces them in Node.js. */
import { InvalidInput } from "./errors.js";

export const RESPONSE_BYTES = 64 * 1024 * 1024;
export const MIB = 1024 * 1024;

/** TLS settings in PEM form. They apply only in Node.js. */
export interface TlsOptions {
  /** The certificate authorities to trust instead of the public ones. */
  ca?: string | Uint8Array;
  /** The client certificate, for a node that requires one. */
  cert?: string | Uint8Array;
  /** The private key of the client certificate. */
  key?: string | Uint8Array;
}

/** A node with credentials of its own. */
export interface NodeOptions {
  /** The URL of the node's API. */
  url: string;
  /** The API token, if the node requires one. */
  token?: string;
  /** The certificate authorities and the client certificate for `https`. */
  tls?: TlsOptions;
}

/** An HTTP proxy, as the core selects it. */
export interface HttpProxy {
  host: string;
  port: number;
  authorization: string | null;
}

export interface Post {
  url: string;
  headers: Record<string, string>;
  body: Uint8Array;
  timeoutMs: number;
  tls?: TlsOptions;
  proxy?: HttpProxy;
  signal?: AbortSignal;
}

export interface Files {
  /** Checks that a file does not exist yet, but its directory does. */
  isNew(path: string): boolean;
  read(path: string, limit: number): Uint8Array;
  /** Reads a file to which only its owner has access. */
  readPrivate(path: string, limit: number): Uint8Array;
  /** Writes a file atomically. */
  replace(path: string, content: string | Uint8Array): void;
  /** Creates a file that only its owner can read. */
  createPrivate(path: string, text: string): void;
}

export interface Pkcs11Key {
  module: string;
  token: string;
  label: string;
  /** The key's `CKA_ID` in hex. With it, `label` may be empty. */
  id?: string;
  /** The path of a file with the PIN, which takes precedence over all other sources. */
  pin_file?: string;
}

/** A function that returns the signature of a message. */
export type Sign = (message: Uint8Array) => Promise<Uint8Array>;

export interface Keys {
  /** Returns a passphrase or PIN from the environment or the terminal. */
  secret(question: string, variable: string): Promise<string>;
  command(command: string[]): Sign;
  pkcs11(key: Pkcs11Key, isEcdsa: boolean, pin?: string): Promise<Sign>;
}

async function fetchPost({ url, headers, body, timeoutMs, signal }: Post): Promise<[number, Uint8Array]> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const response = await fetch(url, {
    method: "POST",
    headers,
    body: body as BodyInit,
    redirect: "error",
    signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
  });
  let length = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      if ((length += chunk.length) > RESPONSE_BYTES) throw new Error("the response is too large");
      controller.enqueue(chunk);
    },
  });
  return [response.status, new Uint8Array(await new Response(response.body?.pipeThrough(limit)).arrayBuffer())];
}

/** Checks whether a URL names this machine. */
export function isLoopback({ hostname }: URL): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

export interface Platform {
  post: typeof fetchPost;
  /** The environment variables that select proxies. A browser applies its own settings. */
  environment?: Record<string, string | undefined>;
  files?: Files;
  keys?: Keys;
}

export const platform: Platform = { post: fetchPost };

export function files(): Files {
  if (!platform.files) throw new InvalidInput("files need Node.js. In a browser, pass the content instead of a path");
  return platform.files;
}

export function keys(): Keys {
  if (!platform.keys) throw new InvalidInput("this kind of key needs Node.js");
  return platform.keys;
}
