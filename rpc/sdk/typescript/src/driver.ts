/** Performs the core's effects: HTTP requests, pauses, signatures and access to the trust file. */
import { fromHex } from "./bytes.js";
import { type Core, type Frame, resultOf } from "./core.js";
import { type NodeOptions, type HttpProxy, files, platform } from "./platform.js";
import { keySignature } from "./signatures.js";
import type { Signer } from "./signers.js";

function describe(error: unknown): string {
  const text = error instanceof Error ? error.message || String((error as { code?: string }).code) : String(error);
  return text.replace(/\p{Surrogate}/gu, "?");
}

/** Returns the proxy that the environment sets for a node. */
function proxyFor(core: Core, url: string): HttpProxy | undefined {
  const settings = Object.entries(platform.environment ?? {}).filter(([name]) => /_proxy$/i.test(name));
  if (settings.every(([name]) => /^no_proxy$/i.test(name))) return undefined;
  const variables = { ...Object.fromEntries(settings), REQUEST_METHOD: platform.environment?.REQUEST_METHOD };
  return (core.run("proxy", { url, variables }) as HttpProxy | null) ?? undefined;
}

/** Runs operations on one instance of the core. Any number of them can be under way at once. */
export class Driver {
  private readonly proxies: (HttpProxy | undefined)[];

  constructor(
    private readonly core: Core,
    private readonly nodes: NodeOptions[],
  ) {
    this.proxies = nodes.map((node) => proxyFor(core, node.url));
  }

  /** Runs an operation to its end, and returns its result. */
  async run(operation: string, args: object, signers: Signer[] = [], signal?: AbortSignal): Promise<unknown> {
    const [task, first] = this.core.start(operation, args);
    let frame = first;
    while (!("done" in frame || frame.error)) {
      const [result, body] = await this.perform(frame, signers, signal).catch((error: unknown) => [{ failure: describe(error) }] as const);
      if (signal?.aborted) {
        this.core.exchange(task, {});
        signal.throwIfAborted();
      }
      frame = this.core.exchange(task, { result }, body);
    }
    return resultOf(frame);
  }

  private async perform(frame: Frame, signers: Signer[], signal?: AbortSignal): Promise<[object, Uint8Array?]> {
    const { http, sign, read_file, bytes_max = 0, write_file, sleep_ms, body } = frame;
    if (http) {
      const { url, token, tls } = this.nodes[http.node];
      const headers = { "content-type": http.content_type, ...(token ? { authorization: `Bearer ${token.trim()}` } : {}) };
      const route = { url: url.replace(/\/+$/, "") + http.path, tls, proxy: this.proxies[http.node] };
      const [status, response] = await platform.post({ ...route, headers, body, timeoutMs: http.timeout_ms, signal });
      return [{ status }, response];
    }
    if (sign) {
      const signatures = await signers.find((signer) => signer.publicKey === sign.key)?.signMany(sign.messages.map(fromHex));
      return [{ signatures: signatures?.map((signature) => keySignature(sign.key, signature)) }];
    }
    if (read_file) return files().isNew(read_file) ? [{ missing: true }] : [{}, files().read(read_file, bytes_max)];
    if (write_file) {
      files().replace(write_file, body);
      return [{}];
    }
    await new Promise((resolve) => setTimeout(resolve, sleep_ms));
    return [{}];
  }
}
