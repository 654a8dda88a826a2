// Runs `oidc-provider` over TLS on a loopback address, with users, services and signing keys that the test controls.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:https";
import Provider from "oidc-provider";

export const AUDIENCE = "https://ledger.example";
/** The secret of every client. Its punctuation must survive the encoding of the `Authorization` header. */
export const SECRET = "a secret: 100% +/~";

export function signingKey() {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048, privateKeyEncoding: { format: "jwk" } });
  return { ...privateKey, kid: randomUUID(), use: "sig" };
}

/** `people` has the additional claims of each user and service, by name. */
function configuration(keys, explorer, people) {
  const service = (name) => ({ client_id: name, client_secret: SECRET, grant_types: ["client_credentials"], response_types: [] });
  return {
    jwks: { keys },
    clients: [
      { client_id: "explorer", client_secret: SECRET, redirect_uris: [`${explorer}/explorer/login/callback`] },
      ...Object.keys(people).map(service),
    ],
    pkce: { required: () => true },
    cookies: { keys: ["cookie key"] },
    claims: { openid: ["sub"], profile: ["name", "realm_access", "accounts"] },
    conformIdTokenClaims: false,
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...people[sub] }) }),
    extraTokenClaims: (_, token) => people[token.clientId],
    features: {
      clientCredentials: { enabled: true },
      resourceIndicators: { getResourceServerInfo: (_, audience) => ({ audience, scope: "", accessTokenFormat: "jwt" }) },
    },
    ttl: {
      ClientCredentials: (context) => Number(context.get("x-lifetime")),
      ...Object.fromEntries(["AccessToken", "Grant", "IdToken", "Interaction", "Session"].map((name) => [name, 600])),
    },
  };
}

/** Starts the provider. It answers 503 until `useKeys` is called. */
export async function startProvider(port, tls, explorer, people) {
  const issuer = `https://127.0.0.1:${port}`;
  let handle = (_, response) => response.writeHead(503).end();
  const server = createServer(tls, (request, response) => {
    // The provider's example pages would load a font from the internet.
    response.setHeader("content-security-policy", "style-src 'unsafe-inline'; font-src 'none'");
    handle(request, response);
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    issuer,
    /** Publishes these keys, and signs with the first. */
    useKeys(...keys) {
      handle = new Provider(issuer, configuration(keys, explorer, people)).callback();
    },
    /** Obtains an access token with the client credentials grant. */
    async token(name, { resource = AUDIENCE, seconds = 600 } = {}) {
      const body = new URLSearchParams({ grant_type: "client_credentials", resource });
      const headers = { authorization: `Basic ${btoa(`${name}:${encodeURIComponent(SECRET)}`)}`, "x-lifetime": seconds };
      const answer = await (await fetch(`${issuer}/token`, { method: "POST", headers, body })).json();
      if (!answer.access_token) throw new Error(JSON.stringify(answer));
      return answer.access_token;
    },
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
