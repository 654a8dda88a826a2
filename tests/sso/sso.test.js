// Logs in to a node's explorer, and calls its three ports, with the tokens of a real provider. `check.sh` runs this file.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { background, ENVIRONMENT, PROGRAM, startBrowser, until } from "./programs.js";
import { AUDIENCE, SECRET, signingKey, startProvider } from "./provider.js";

const DIRECTORY = process.env.QUORATE_SSO_DIRECTORY;
const PORT = Number(process.env.QUORATE_TEST_PORT ?? 20000);
const [NATIVE, ETHEREUM, ADMIN] = [0, 2, 3].map((offset) => `https://127.0.0.1:${PORT + offset}`);
/** The browser uses another host name than the provider has, so that the login crosses sites. */
const EXPLORER = `https://localhost:${PORT}`;
const [OLD_KEY, NEW_KEY] = [signingKey(), signingKey()];

const settings = (issuer) => `
ethereum_listen = "127.0.0.1:${PORT + 2}"
admin_listen = "127.0.0.1:${PORT + 3}"
tls_certificate = "${DIRECTORY}/server.pem"
tls_key = "${DIRECTORY}/server.key"

[sso]
issuer = "${issuer}"
audience = "${AUDIENCE}"
ca_file = "${DIRECTORY}/ca.pem"
key_refresh_s = 1
explorer = { url = "${EXPLORER}", client_id = "explorer", client_secret_file = "client.secret" }
rule = [
  { when = { "realm_access.roles" = "customer" }, read = true, accounts_claim = "accounts" },
  { when = { "realm_access.roles" = "teller" }, read = true, submit = true },
  { when = { "realm_access.roles" = "operator" }, admin = true, metrics = true },
]
`;

let accounts, provider, node, browser;

before(async () => {
  const options = ["devnet", "--dir", `${DIRECTORY}/devnet`, "--validators", 1, "--base-port", PORT];
  const devnet = background(PROGRAM, options, `${DIRECTORY}/devnet.log`);
  await until("the devnet is ready", () => devnet.log().includes("\nready") || devnet.hasExited()).finally(devnet.stop);
  assert.match(devnet.log(), /\nready/);
  accounts = JSON.parse(readFileSync(`${DIRECTORY}/devnet/devnet.json`)).accounts;

  const role = (name) => ({ realm_access: { roles: ["default-roles", name] } });
  const people = {
    teller: { ...role("teller"), name: "Ann <b>Teller</b>", groups: Array(300).fill("a group with a name as long as a UUID") },
    customer: { ...role("customer"), accounts: [accounts[0].address] },
    operator: role("operator"),
    guest: role("guest"),
  };
  const tls = { cert: readFileSync(`${DIRECTORY}/server.pem`), key: readFileSync(`${DIRECTORY}/server.key`) };
  provider = await startProvider(PORT + 4, tls, EXPLORER, people);

  const home = `${DIRECTORY}/devnet/validator-0`;
  appendFileSync(`${home}/config.toml`, settings(provider.issuer));
  writeFileSync(`${home}/client.secret`, `${SECRET}\n`, { mode: 0o600 });
  node = background(PROGRAM, ["node", "--home", home], `${DIRECTORY}/node.log`);
  await until("the node is ready", async () => node.hasExited() || (await fetch(`${NATIVE}/readyz`)).ok);
  assert(!node.hasExited(), node.log());
  browser = await startBrowser(PORT + 5, DIRECTORY);
});

after(async () => {
  provider?.stop();
  await Promise.all([browser?.stop(), node?.stop()]);
});

const bearer = (token) => (token ? { authorization: `Bearer ${token}` } : {});
const get = (url, token) => fetch(url, { headers: bearer(token) });

function chainId(url, token) {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId", params: [] });
  return fetch(url, { method: "POST", headers: { "content-type": "application/json", ...bearer(token) }, body });
}

/** Checks that all three ports refuse a token, and give the reason. */
async function assertRefused(token, reason) {
  for (const response of [await get(`${NATIVE}/v1/status`, token), await chainId(ETHEREUM, token), await get(`${ADMIN}/v1/peers`, token)]) {
    assert.equal(response.status, 401, response.url);
    assert.match(await response.text(), reason);
  }
}

/** Logs in at the provider, starting from the explorer's login page. */
async function logIn(name) {
  await browser.click("#login");
  await browser.type("[name=login]", name);
  await browser.type("[name=password]", "any");
  await browser.click("button[type=submit]");
  await browser.click("[value=consent] + button");
}

async function logOutAtProvider() {
  await browser.click("#provider-logout");
  await browser.click("button[value=yes]");
  await until("the provider confirms the logout", async () => (await browser.call("/url")).includes("/success"));
}

/** Returns the status of a request that the browser's current page sends. */
const statusInPage = (path) => browser.run("return fetch(arguments[0]).then((response) => response.status)", path);

test("the node starts without its provider, is closed, and accepts tokens once the provider is up", async () => {
  assert.equal((await get(`${NATIVE}/v1/status`)).status, 401);
  await until("the node reports the provider's failure", () => node.log().includes("cannot fetch the identity provider"));
  provider.useKeys(OLD_KEY);
  const token = await provider.token("teller");
  await until("the token is accepted", async () => (await get(`${NATIVE}/v1/status`, token)).ok);
});

test("claims decide the rights on every port", async () => {
  const [teller, customer, operator] = await Promise.all(["teller", "customer", "operator"].map((name) => provider.token(name)));
  assert.equal((await (await chainId(ETHEREUM, teller)).json()).result, "0x539");
  assert.equal((await (await chainId(`${ETHEREUM}/${teller}`)).json()).result, "0x539");
  const urls = [...accounts.map(({ address }) => `${NATIVE}/v1/accounts/${address}`), `${NATIVE}/metrics`, `${ADMIN}/v1/peers`];
  const allowed = (token) => Promise.all(urls.map(async (url) => (await get(url, token)).ok));
  assert.deepEqual(await allowed(teller), [true, true, true, false]);
  assert.deepEqual(await allowed(customer), [true, false, false, false]);
  assert.deepEqual(await allowed(operator), [false, false, true, true]);
  assert.match(await (await get(`${NATIVE}/metrics`, operator)).text(), /^quorate_sso_keys 1$/m);
  await assertRefused(await provider.token("guest"), /no rule/);
});

test("expired, unsigned, altered and wrongly addressed tokens are refused", async () => {
  const brief = await provider.token("operator", { seconds: 1 });
  const [header, claims] = (await provider.token("operator")).split(".");
  const encoded = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
  await assertRefused(`${encoded({ alg: "none", kid: OLD_KEY.kid })}.${claims}.`, /not a signed JWT/);
  await assertRefused(`${header}.${claims}.`, /valid signature/);
  await assertRefused(`${header}.${claims}.${(await provider.token("guest")).split(".")[2]}`, /valid signature/);
  await assertRefused(await provider.token("operator", { resource: "https://other.example" }), /another audience/);
  await until("the token has expired", async () => !(await get(`${ADMIN}/v1/peers`, brief)).ok);
  await assertRefused(brief, /expired/);
});

test("a visitor logs in, sees a payment of the command line arrive, and logs out", async () => {
  await browser.open(`${EXPLORER}/explorer/validators`);
  await logIn("teller");
  assert.match(await browser.text(".visitor"), /Ann <b>Teller<\/b>/);
  assert.equal(await browser.call("/url"), `${EXPLORER}/explorer/validators`);
  const cookies = await browser.call("/cookie");
  assert.deepEqual(cookies.map(({ httpOnly, secure, sameSite }) => [httpOnly, secure, sameSite]), [[true, true, "Lax"]]);

  await browser.open(`${EXPLORER}/explorer`);
  assert.equal(await statusInPage("/v1/genesis"), 200);
  const token = await provider.token("teller");
  assert(token.length > 15_000);
  const payment = ["tx", "transfer", "--key", accounts[0].key_file, "--to", accounts[1].address, "--amount", "5", "--wait"];
  const env = { ...ENVIRONMENT, QUORATE_RPC: NATIVE, QUORATE_TLS_CA: `${DIRECTORY}/ca.pem`, QUORATE_TOKEN: token };
  await promisify(execFile)(PROGRAM, payment, { env });
  await browser.text("[data-live] a[href='/explorer/blocks/1']");
  const errors = await browser.call("/se/log", { type: "browser" });
  assert.deepEqual(errors.filter(({ message }) => message.startsWith(EXPLORER)), []);

  await browser.click(".visitor button");
  await browser.text("#provider-logout");
  const cookie = `${cookies[0].name}=${cookies[0].value}`;
  assert.equal((await fetch(`${NATIVE}/v1/status`, { headers: { cookie } })).status, 401);
  await logOutAtProvider();
  for (const secret of [token.split(".")[2], cookies[0].value, SECRET]) assert(!node.log().includes(secret));
});

test("a user without a rule cannot log in, and a customer reads only their own account", async () => {
  await browser.open(`${EXPLORER}/`);
  await logIn("guest");
  assert.match(await browser.text("[role=status]"), /no rule/);
  await logOutAtProvider();

  await browser.open(`${EXPLORER}/explorer`);
  await logIn("customer");
  assert.match(await browser.text(".visitor"), /customer/);
  assert.equal(await statusInPage(`/explorer/accounts/${accounts[0].address}`), 200);
  assert.equal(await statusInPage(`/explorer/accounts/${accounts[1].address}`), 403);
  await browser.click(".visitor button");
  await logOutAtProvider();
});

test("a new key is followed, and a retired key ends its tokens, streams and sessions", { timeout: 180_000 }, async () => {
  await browser.open(`${EXPLORER}/explorer`);
  await logIn("teller");
  await browser.text(".visitor");
  const old = await provider.token("teller");
  const stream = await get(`${NATIVE}/v1/events`, old);
  assert.equal(stream.status, 200);

  provider.useKeys(NEW_KEY, OLD_KEY);
  const fresh = await provider.token("teller");
  await until("the new key is accepted", async () => (await get(`${NATIVE}/v1/status`, fresh)).ok);
  assert((await get(`${NATIVE}/v1/status`, old)).ok);

  provider.useKeys(NEW_KEY);
  await stream.text();
  await assertRefused(old, /does not publish/);
  assert((await get(`${NATIVE}/v1/status`, fresh)).ok);
  // The live page notices that its session has ended.
  await browser.text("#login");
});
