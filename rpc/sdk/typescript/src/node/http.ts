/** HTTP for Node.js, with TLS settings and proxies. No request is sent twice, because the first could have been executed. */
import http from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { type Post, type HttpProxy, RESPONSE_BYTES, type TlsOptions } from "../platform.js";

/** A connection that has been idle for four seconds is closed, before a server or firewall drops it. */
const POOL = { keepAlive: true, noDelay: true, timeout: 4000 };
const TUNNEL_MS = 30_000;
const NO_TLS_OPTIONS: TlsOptions = {};

const plainAgent = new http.Agent(POOL);
const tlsAgents = new WeakMap<TlsOptions, Map<string, https.Agent>>();

function proxyHeaders({ authorization }: HttpProxy): Record<string, string> {
  return authorization ? { "proxy-authorization": authorization } : {};
}

/** Has a proxy connect to `HOST:PORT`. */
function openTunnel(proxy: HttpProxy, target: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const headers = { host: target, ...proxyHeaders(proxy) };
    const request = http.request({ host: proxy.host, port: proxy.port, method: "CONNECT", path: target, headers, agent: false });
    const fail = (cause: string): void => reject(new Error(`the proxy ${proxy.host}:${proxy.port} ${cause}`));
    const timer = setTimeout(() => request.destroy(new Error("it timed out")), TUNNEL_MS).unref();
    // The request that needs the tunnel has its own timer, which keeps the process alive.
    request.on("socket", (socket) => socket.unref());
    request.on("close", () => clearTimeout(timer));
    request.on("error", (error) => fail(`failed: ${error.message}`));
    request.on("connect", ({ statusCode }, socket) => {
      if (statusCode === 200) return resolve(socket);
      socket.destroy();
      fail(`refused the connection with the status ${statusCode}`);
    });
    request.end();
  });
}

/** A pool of TLS connections, each of which is a tunnel through a proxy. */
class TunnelAgent extends https.Agent {
  constructor(
    options: https.AgentOptions,
    private readonly proxy: HttpProxy,
  ) {
    super(options);
  }

  override createConnection(options: https.RequestOptions, done: (error: Error | null, stream?: Duplex | null) => void): undefined {
    const host = options.host?.includes(":") ? `[${options.host}]` : options.host;
    openTunnel(this.proxy, `${host}:${options.port}`)
      // Node.js drops a connected socket with unread bytes, such as a prompt answer to the handshake. It does not check other streams.
      // @ts-expect-error: Node.js documents a pair of its own streams, which its type declarations lack.
      .then((socket) => Duplex.from({ readable: socket, writable: socket }))
      .then((socket) => super.createConnection({ ...options, socket } as https.RequestOptions))
      .then((stream) => done(null, stream), done);
  }
}

function tlsAgent(tls: TlsOptions, proxy?: HttpProxy): https.Agent {
  const agents = tlsAgents.get(tls) ?? new Map<string, https.Agent>();
  const route = JSON.stringify(proxy ?? null);
  let agent = agents.get(route);
  if (!agent) {
    const options = { ...POOL, ...tls } as https.AgentOptions;
    agent = proxy ? new TunnelAgent(options, proxy) : new https.Agent(options);
    tlsAgents.set(tls, agents.set(route, agent));
  }
  return agent;
}

function start({ url, headers, tls, proxy, signal }: Post): http.ClientRequest {
  const options = { method: "POST", headers, signal };
  if (url.startsWith("https:")) return https.request(url, { ...options, agent: tlsAgent(tls ?? NO_TLS_OPTIONS, proxy) });
  if (!proxy) return http.request(url, { ...options, agent: plainAgent });
  const { host, href } = new URL(url);
  const forwarded = { ...headers, host, ...proxyHeaders(proxy) };
  return http.request({ ...options, host: proxy.host, port: proxy.port, path: href, headers: forwarded, agent: plainAgent });
}

export function post(call: Post): Promise<[number, Uint8Array]> {
  return new Promise((resolve, reject) => {
    const request = start(call);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(error);
      request.destroy();
    };
    const timer = setTimeout(() => fail(new Error("the request timed out")), call.timeoutMs);
    request.on("error", fail);
    request.on("response", (response) => {
      const chunks: Buffer[] = [];
      let length = 0;
      response.on("error", fail);
      response.on("data", (chunk: Buffer) => {
        if ((length += chunk.length) > RESPONSE_BYTES) fail(new Error("the response is too large"));
        else chunks.push(chunk);
      });
      response.on("end", () => {
        clearTimeout(timer);
        resolve([response.statusCode ?? 0, Buffer.concat(chunks)]);
      });
    });
    request.end(call.body);
  });
}
