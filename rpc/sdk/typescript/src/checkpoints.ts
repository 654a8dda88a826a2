/** Stores the position of an event stream. */
import { decoder } from "./bytes.js";
import { InvalidInput } from "./errors.js";
import { files } from "./platform.js";

/** Durable storage for the position of an event stream. */
export interface Checkpoint {
  /** Returns the stored cursor, or nothing if there is none yet. */
  load(): string | null | undefined | Promise<string | null | undefined>;
  /** Stores the cursor up to which the application has processed the events. */
  save(cursor: string): unknown;
}

/** A checkpoint in a text file, which is replaced atomically. Use one file for each stream. */
export class FileCheckpoint implements Checkpoint {
  constructor(private readonly path: string) {}

  load(): string | undefined {
    if (!files().exists(this.path)) return undefined;
    const cursor = decoder.decode(files().read(this.path, 4096)).trim();
    if (!/^\d+(\.\d+)?$/.test(cursor)) throw new InvalidInput(`${this.path} is not a checkpoint file. It was not changed`);
    return cursor;
  }

  save(cursor: string): void {
    files().replace(this.path, `${cursor}\n`);
  }
}
