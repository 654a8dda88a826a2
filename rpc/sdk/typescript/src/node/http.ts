/** HTTP for Node.js. The dispatcher of undici is faster than `fetch` and `node:http`, and it takes TLS settings. */
import { Agent, type buildConnector } from "undici";
import { type Post, RESPONSE_BYTES, type TlsOptions } from "../platform.js";

const NO_TLS_OPTIONS: TlsOptions = {};
const agents = new WeakMap<TlsOptions, Agent>();

function agentFor(tls: TlsOptions): Agent {
  let agent = agents.get(tls);
  if (!agent) {
    agent = new Agent({ connect: { ...tls } as buildConnector.BuildOptions, headersTimeout: 0, bodyTimeout: 0 });
    agents.set(tls, agent);
  }
  return agent;
}

export function post({ url, headers, body, timeoutMs, tls, signal }: Post): Promise<[number, Uint8Array]> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const { origin, pathname } = new URL(url);
    const agent = agentFor(tls ?? NO_TLS_OPTIONS);
    const chunks: Buffer[] = [];
    let [status, length] = [0, 0];
    let failure: Error | undefined;
    let abort: ((error: Error) => void) | undefined;

    const finish = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", cancel);
    };
    const fail = (error: Error): void => {
      if (failure) return;
      failure = error;
      finish();
      reject(error);
      abort?.(error);
    };
    const cancel = (): void => fail(new Error("the request was aborted"));
    const timer = setTimeout(() => fail(new Error("the request timed out")), timeoutMs);
    signal?.addEventListener("abort", cancel);
    agent.dispatch(
      { origin, path: pathname, method: "POST", headers, body },
      {
        // A request that has failed while it waited for a connection is not sent.
        onConnect: (abortRequest) => (failure ? abortRequest(failure) : (abort = abortRequest)),
        onError: fail,
        onHeaders(code) {
          status = code;
          return true;
        },
        onData(chunk) {
          if ((length += chunk.length) > RESPONSE_BYTES) fail(new Error("the response is too large"));
          else chunks.push(chunk);
          return true;
        },
        onComplete() {
          finish();
          resolve([status, Buffer.concat(chunks)]);
        },
      },
    );
  });
}
