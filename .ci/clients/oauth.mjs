// Sign-in with the access tokens of a real OpenID provider, on loopback.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, beforeEach, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { ClientCredentialsProvider } from "@modelcontextprotocol/sdk/client/auth-extensions.js";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { Provider } from "oidc-provider";

const newKey = (alg, ...type) => ({ ...generateKeyPairSync(...type).privateKey.export({ format: "jwk" }), alg });
const firstKey = newKey("RS256", "rsa", { modulusLength: 2048 });

let handler;
const listener = http.createServer((request, response) => handler(request, response)).listen(0, "127.0.0.1");
listener.keepAliveTimeout = 0; // on a busy machine, a client could reuse a connection that has just timed out
await once(listener, "listening");
const issuer = `http://127.0.0.1:${listener.address().port}`;
let address; // of pvelens

// configure restarts the provider, which signs with the first of its keys.
function configure({ keys = [firstKey], lifetime = 600, format = "jwt" } = {}) {
  const { alg } = keys[0];
  const getResourceServerInfo = (_, resource) => ({
    audience: resource === `${address}/mcp` ? "pvelens" : resource,
    scope: "pvelens.read pvelens.metrics read",
    accessTokenFormat: format,
    jwt: { sign: { alg } },
  });
  handler = new Provider(issuer, {
    adapter: class { upsert() {} }, // no token is looked up again
    jwks: { keys },
    ttl: { ClientCredentials: lifetime },
    clients: [{ client_id: "script", client_secret: "secret", grant_types: ["client_credentials"], response_types: [], id_token_signed_response_alg: alg }],
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: { enabled: true, getResourceServerInfo },
    },
  }).callback();
}
configure();

const home = mkdtempSync(join(tmpdir(), "pvelens-"));
const config = join(home, ".config", "pvelens");
mkdirSync(config, { recursive: true });
writeFileSync(join(config, "http.toml"), `issuer = "${issuer}"\naudience = "pvelens"\n`, { mode: 0o600 });
const server = spawn(process.argv[2], ["serve", "--http", "127.0.0.1:0", "--profile", "demo"], { env: { HOME: home } });
const ended = once(server, "exit");
address = await new Promise((resolve, reject) => {
  let log = "";
  server.stderr.on("data", (text) => {
    const at = (log += text).match(/listens on (\S+)\n/);
    if (at) resolve(`http://${at[1]}`);
  });
  ended.then(() => reject(new Error(log)));
});

beforeEach(() => configure());
after(async () => {
  server.kill();
  await ended;
  listener.close();
  rmSync(home, { recursive: true, force: true });
});

async function issue({ scope = "pvelens.read", resource = `${address}/mcp` } = {}) {
  const body = new URLSearchParams({ grant_type: "client_credentials", scope, resource });
  const response = await fetch(`${issuer}/token`, { method: "POST", body, headers: { authorization: `Basic ${btoa("script:secret")}` } });
  const answer = await response.json();
  assert.ok(answer.access_token, JSON.stringify(answer));
  return answer.access_token;
}

async function expect(status, token, path = "/api/list_nodes") {
  const response = await fetch(address + path, { headers: { authorization: `Bearer ${token}` } });
  assert.equal(response.status, status, await response.text());
  return response.headers.get("www-authenticate");
}

test("an MCP client discovers the issuer and signs in", async (t) => {
  const metadata = await (await fetch(`${address}/.well-known/oauth-protected-resource`)).json();
  const scope = metadata.scopes_supported.join(" ");
  const authProvider = new ClientCredentialsProvider({ clientId: "script", clientSecret: "secret", scope, expectedIssuer: issuer });
  const client = new Client({ name: "check", version: "1" });
  t.after(() => client.close());
  await client.connect(new StreamableHTTPClientTransport(new URL(`${address}/mcp`), { authProvider }));
  const nodes = await client.callTool({ name: "list_nodes", arguments: {} });
  assert.ok(nodes.structuredContent.items.length > 0);
});

test("a token for another audience is rejected", async () => {
  assert.match(await expect(401, await issue({ resource: "urn:example:other" })), /invalid_token/);
});

test("a token has only its scopes", async () => {
  const metrics = await issue({ scope: "pvelens.metrics" });
  await expect(200, metrics, "/metrics");
  assert.match(await expect(403, metrics), /insufficient_scope.*scope="pvelens\.read"/);
  await expect(403, await issue({ scope: "read" }));
  await expect(200, await issue({ scope: "pvelens.metrics pvelens.read" }));
});

test("an expired token is rejected", async () => {
  configure({ lifetime: 1 });
  const token = await issue();
  await pause(1100);
  await expect(401, token);
});

test("an opaque token is rejected", async () => {
  configure({ format: "opaque" });
  await expect(401, await issue());
});

test("a known key works while the issuer is down", async () => {
  const token = await issue();
  await expect(200, token);
  handler = (_, response) => response.writeHead(502).end();
  await expect(200, token);
});

// go-oidc answers the request that fetched new keys before it stores them, so the next request can
// still meet the previous keys. expectSoon waits far less than the periodic check of the keys would take.
async function expectSoon(status, token) {
  for (let attempt = 0; attempt < 40; attempt++) {
    try {
      return await expect(status, token);
    } catch (error) {
      if (!(error instanceof assert.AssertionError)) throw error;
      await pause(50);
    }
  }
  return expect(status, token);
}

for (const type of [["RS256", "rsa", { modulusLength: 2048 }], ["ES256", "ec", { namedCurve: "P-256" }], ["EdDSA", "ed25519"]]) {
  test(`the key is rotated to ${type[0]}`, async () => {
    const old = await issue();
    await expectSoon(200, old);
    configure({ keys: [newKey(...type), firstKey] });
    await expectSoon(200, await issue());
    await expect(200, old);
    configure({ keys: [newKey(...type)] });
    await expectSoon(200, await issue());
    await expectSoon(401, old);
  });
}
