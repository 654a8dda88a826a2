/** Reads files within a size limit, and writes them atomically and for their owner alone. */
import { randomUUID } from "node:crypto";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { InvalidInput, SignerFailed } from "../errors.js";
import type { Files } from "../platform.js";

/** Opens a file for `use`, and reports a failure of the system with the file's name. */
function withFile<T>(path: string, flags: string, use: (file: number) => T): T {
  let file: number | undefined;
  try {
    return use((file = fs.openSync(path, flags, 0o600)));
  } catch (error) {
    if (error instanceof InvalidInput) throw error;
    throw new InvalidInput(`cannot ${flags === "r" ? "read" : "write"} the file: ${(error as Error).message.slice(0, 300)}`);
  } finally {
    if (file !== undefined) fs.closeSync(file);
  }
}

function read(path: string, limit: number): Uint8Array {
  return withFile(path, "r", (file) => {
    const buffer = Buffer.allocUnsafe(limit + 1);
    let length = 0;
    for (let count = 1; count > 0 && length <= limit; length += count) count = fs.readSync(file, buffer, length, buffer.length - length, null);
    if (length > limit) throw new InvalidInput(`${path} is longer than ${limit} bytes. Check that this is the right file`);
    return new Uint8Array(buffer.subarray(0, length));
  });
}

function create(path: string, content: string | Uint8Array): void {
  withFile(path, "wx", (file) => {
    try {
      fs.writeFileSync(file, content);
      fs.fsyncSync(file);
    } catch (error) {
      fs.rmSync(path, { force: true });
      throw error;
    }
  });
}

export const nodeFiles: Files = {
  isNew: (path) => fs.lstatSync(path, { throwIfNoEntry: false }) === undefined && fs.existsSync(dirname(path)),
  read,
  readPrivate(path, limit) {
    const content = read(path, limit);
    if (process.platform !== "win32" && fs.statSync(path).mode & 0o077) {
      throw new SignerFailed(`the key file ${path} can be read by others. If nobody else has read it, run: chmod 600 ${path}`);
    }
    return content;
  },
  replace(path, content) {
    const target = fs.existsSync(path) ? fs.realpathSync(path) : path;
    const temporary = join(dirname(target), `.quorate-${randomUUID()}`);
    try {
      create(temporary, content);
      fs.renameSync(temporary, target);
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  },
  createPrivate: create,
};
