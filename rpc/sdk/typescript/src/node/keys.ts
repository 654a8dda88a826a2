/** Passphrases, external signing commands and PKCS#11 tokens in Node.js. */
import { spawn } from "node:child_process";
import { createRequire } from "node:module";
import { createInterface } from "node:readline/promises";
import { Writable } from "node:stream";
import { shared } from "../core.js";
import { SignerFailed } from "../errors.js";
import type { Keys, Pkcs11Key, Sign } from "../platform.js";
import { nodeFiles } from "./files.js";

const COMMAND_MS = 120_000;

function firstLine(path: string): string {
  const content = nodeFiles.read(path, 16 * 1024);
  return new TextDecoder(content[0] === 0xff ? "utf-16le" : content[0] === 0xfe ? "utf-16be" : "utf-8").decode(content).split(/\r?\n/)[0];
}

async function secret(question: string, variable: string): Promise<string> {
  const path = process.env[`${variable}_FILE`];
  if (path) return firstLine(path);
  const stored = process.env[variable];
  if (stored) return stored;
  if (!process.stdin.isTTY) throw new SignerFailed(`${question} is needed, but there is no terminal. Set ${variable} or ${variable}_FILE`);
  process.stderr.write(`${question}: `);
  // The terminal's echo goes to an output that discards it.
  const terminal = createInterface({ input: process.stdin, output: new Writable({ write: (_chunk, _encoding, done) => done() }), terminal: true });
  try {
    return await terminal.question("");
  } finally {
    terminal.close();
    process.stderr.write("\n");
  }
}

function command([program, ...args]: string[]): Sign {
  return (message) =>
    new Promise((resolve, reject) => {
      // These variables unlock other keys.
      const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^QUORATE_(PASSPHRASE|PIN)/.test(name)));
      const child = spawn(program, args, { env, stdio: ["pipe", "pipe", "inherit"] });
      const fail = (cause: string): void => {
        clearTimeout(timer);
        child.kill("SIGKILL");
        reject(new Error(`the command ${JSON.stringify(program)} ${cause}`));
      };
      const timer = setTimeout(() => fail("did not finish in time"), COMMAND_MS);
      let printed = Buffer.alloc(0);
      child.stdout.on("data", (chunk: Buffer) => {
        if ((printed = Buffer.concat([printed, chunk])).length > 1024) fail("printed too much");
      });
      child.on("error", (error) => fail(`cannot be run: ${error.message}`));
      child.on("close", (status) => {
        clearTimeout(timer);
        if (status === 0) resolve(Buffer.from(shared().run("decode_signature", { printed: printed.toString("hex") }) as string, "hex"));
        else fail(`exited with status ${status}`);
      });
      // A program that exits without reading is reported by its exit status.
      child.stdin.on("error", () => undefined).end(message);
    });
}

/** The part of the package `pkcs11js` that is used. */
interface Library {
  load(path: string): void;
  C_Initialize(): void;
  C_GetSlotList(withToken: boolean): Buffer[];
  C_GetTokenInfo(slot: Buffer): { label: string; serialNumber: string };
  C_OpenSession(slot: Buffer, flags: number): Buffer;
  C_Login(session: Buffer, user: number, pin: string): void;
  C_FindObjectsInit(session: Buffer, template: { type: number; value: number | string | Buffer }[]): void;
  C_FindObjects(session: Buffer, count: number): Buffer[];
  C_FindObjectsFinal(session: Buffer): void;
  C_SignInit(session: Buffer, mechanism: { mechanism: number }, key: Buffer): void;
  C_Sign(session: Buffer, message: Buffer, output: Buffer): Buffer;
}

// The constants of PKCS#11 3.0.
const [CKF_SERIAL_SESSION, CKU_USER, CKA_CLASS, CKA_LABEL, CKA_KEY_TYPE, CKA_ID] = [4, 1, 0, 3, 0x100, 0x102];
const [CKO_PRIVATE_KEY, CKK_EC, CKK_EC_EDWARDS, CKM_ECDSA, CKM_EDDSA] = [3, 3, 0x40, 0x1041, 0x1057];

/** Ignores an error that only reports an earlier success, because several keys can share a token. */
function once(call: () => void): void {
  try {
    call();
  } catch (error) {
    if (!/ALREADY_(INITIALIZED|LOGGED_IN)/.test(String(error))) throw error;
  }
}

/** Finds the token that a key file names. */
function findSlot(library: Library, name: string): Buffer {
  const slots = library.C_GetSlotList(true);
  const names = slots.map((slot) => library.C_GetTokenInfo(slot)).map(({ label, serialNumber }) => [label, serialNumber]);
  return slots[shared().run("choose_token", { name, slots: names }) as number];
}

async function pkcs11({ module, token, label, id, pin_file: pinFile }: Pkcs11Key, isEcdsa: boolean, pin?: string): Promise<Sign> {
  let library: Library;
  try {
    // The name is in a variable, so that bundlers leave this optional add-on alone.
    const name = "pkcs11js";
    // Unlike `import`, `require` also searches NODE_PATH.
    const fromNodePath = (): unknown => ({ default: createRequire(process.execPath)(name) as unknown });
    const addOn = (await import(/* webpackIgnore: true */ name).catch(fromNodePath)) as { default: { PKCS11: new () => Library } };
    library = new addOn.default.PKCS11();
  } catch {
    throw new SignerFailed("signing through PKCS#11 needs the package pkcs11js. Install it beside this one");
  }
  try {
    library.load(module);
    once(() => library.C_Initialize());
    const session = library.C_OpenSession(findSlot(library, token), CKF_SERIAL_SESSION);
    const given = (pinFile === undefined ? pin : firstLine(pinFile)) ?? (await secret(`PIN of the token ${JSON.stringify(token)}`, "QUORATE_PIN"));
    once(() => library.C_Login(session, CKU_USER, given));
    library.C_FindObjectsInit(session, [
      { type: CKA_CLASS, value: CKO_PRIVATE_KEY },
      { type: CKA_KEY_TYPE, value: isEcdsa ? CKK_EC : CKK_EC_EDWARDS },
      ...(id === undefined ? [] : [{ type: CKA_ID, value: Buffer.from(id.replace(/^0x/, ""), "hex") }]),
      ...(id === undefined || label ? [{ type: CKA_LABEL, value: label }] : []),
    ]);
    const found = library.C_FindObjects(session, 2);
    library.C_FindObjectsFinal(session);
    if (found.length !== 1) throw new Error(`it has ${found.length} suitable keys with this label`);
    return async (message) => {
      library.C_SignInit(session, { mechanism: isEcdsa ? CKM_ECDSA : CKM_EDDSA }, found[0]);
      return library.C_Sign(session, Buffer.from(message), Buffer.alloc(64));
    };
  } catch (error) {
    throw new SignerFailed(`cannot use the key ${JSON.stringify(label)} in the PKCS#11 token ${JSON.stringify(token)} of ${module}: ${(error as Error).message}`);
  }
}

export const nodeKeys: Keys = { secret, command, pkcs11 };
