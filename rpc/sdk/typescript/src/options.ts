/** Checks the options that users pass. */
import { InvalidInput } from "./errors.js";

/** Rejects a misspelt option, because an idempotency key that is silently ignored could lead to a second payment. */
export function checkNames(options: object, known: readonly string[]): void {
  if (typeof options !== "object") throw new InvalidInput(`expected an object with the fields ${known.join(", ")}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new InvalidInput(`there is no option ${JSON.stringify(unknown)}. The options are ${known.join(", ")}`);
}
