/** HTTP for Node.js. It is faster than `fetch`, and it takes TLS settings. */
import http from "node:http";
import https from "node:https";
import { type Post, RESPONSE_BYTES } from "../platform.js";

const agents = { http: new http.Agent({ keepAlive: true }), https: new https.Agent({ keepAlive: true }) };

export function post({ url, headers, body, timeoutMs, tls, signal }: Post): Promise<[number, Uint8Array]> {
  return new Promise((resolve, reject) => {
    const options = { method: "POST", headers, signal };
    const request = url.startsWith("https:")
      ? https.request(url, { ...options, ...(tls as https.RequestOptions), agent: agents.https })
      : http.request(url, { ...options, agent: agents.http });
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(error);
      request.destroy();
    };
    const timer = setTimeout(() => fail(new Error("the request timed out")), timeoutMs);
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
    request.end(body);
  });
}
