// The HTTP door, as other programs use it: an OpenAPI validator and a client made from
// that file, the MCP SDK's client, MCP's conformance suite, and Prometheus.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import SwaggerParser from "@apidevtools/swagger-parser";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { OpenAPIClientAxios } from "openapi-client-axios";

const command = process.argv[2];
const home = mkdtempSync(join(tmpdir(), "pvelens-"));
const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: "", XDG_STATE_HOME: "", PVELENS_HOME: "" };
const running = [];
const start = (...words) => {
  const program = spawn(words[0], words.slice(1), { env, stdio: ["ignore", "pipe", "pipe"] });
  program.said = "";
  for (const stream of [program.stdout, program.stderr]) stream.on("data", (text) => (program.said += text));
  program.ended = new Promise((ended) => program.on("exit", ended));
  running.push(program);
  return program;
};
const listen = (handler) => new Promise((done) => {
  const server = http.createServer(handler).listen(0, "127.0.0.1", () => done(`http://127.0.0.1:${server.address().port}`));
  server.keepAliveTimeout = 0; // on a busy machine, a client could reuse a connection that has just timed out
  server.unref();
});

// failedChecks gives the reasons that the conformance suite saves, but leaves out of its summary.
const failedChecks = (results) => readdirSync(results, { recursive: true })
  .filter((file) => file.endsWith("checks.json"))
  .flatMap((file) => JSON.parse(readFileSync(join(results, file), "utf8")))
  .filter((check) => check.status === "FAILURE")
  .map((check) => `${check.id}: ${check.errorMessage}\n`)
  .join("");

const token = (...words) => execFileSync(command, ["token", ...words], { env, encoding: "utf8" }).trim();
const read = token("check", "read");
const metrics = token("prometheus", "metrics");

try {
  const server = start(command, "serve", "--http", "127.0.0.1:0", "--profile", "demo");
  const address = await new Promise((found, failed) => {
    server.stderr.on("data", () => {
      const at = server.said.match(/listens on (\S+)\n/);
      if (at) found(`http://${at[1]}`);
    });
    server.ended.then(() => failed(new Error(server.said)));
  });
  const get = (path, bearer) => fetch(address + path, { headers: bearer ? { authorization: `Bearer ${bearer}` } : {} });

  assert.equal((await get("/api/list_nodes")).status, 401);

  // OpenAPI
  const definition = await (await get("/openapi.json", read)).json();
  await SwaggerParser.validate(structuredClone(definition));
  definition.servers = [{ url: address }];
  const api = await new OpenAPIClientAxios({ definition, axiosConfigDefaults: { headers: { authorization: `Bearer ${read}` } } }).init();
  assert.equal((await api.list_guests({ status: "running", limit: 2 })).data.items.length, 2);
  assert.equal((await api.post_get_guest_config(null, { guest: 104 })).data.name, "immich");
  console.log("OpenAPI, its validator and a client made from it: ok");

  // MCP
  const client = new Client({ name: "check", version: "1" });
  await client.connect(new StreamableHTTPClientTransport(new URL(`${address}/mcp`), { requestInit: { headers: { authorization: `Bearer ${read}` } } }));
  let steps = 0;
  const audit = await client.callTool({ name: "config_audit", arguments: {} }, undefined, { onprogress: () => steps++ });
  assert.ok(audit.structuredContent.items.length > 0 && steps > 0);
  await client.close();

  // The suite knows no tokens, so somebody in between adds one.
  const between = await listen((req, res) => {
    const on = http.request(address + req.url, { method: req.method, headers: { ...req.headers, authorization: `Bearer ${read}` } }, (answer) => {
      res.writeHead(answer.statusCode, answer.headers);
      answer.pipe(res);
    });
    on.on("error", () => res.destroy());
    req.pipe(on);
  });
  const older = ["server-initialize", "ping"].map((name) => ["--spec-version", "2025-11-25", "--scenario", name]);
  for (const words of [["--requirements", "2026-07-28", "--expected-failures", "conformance.yml"], ["--scenario", "http-header-validation"], ...older]) {
    const results = mkdtempSync(join(home, "conformance-"));
    const suite = start(process.execPath, "node_modules/@modelcontextprotocol/conformance/dist/index.js", "server", "--url", `${between}/mcp`, "--output-dir", results, ...words);
    assert.equal(await suite.ended, 0, failedChecks(results) + suite.said);
  }
  console.log("MCP conformance: ok");

  // Prometheus
  writeFileSync(join(home, "prometheus.yml"), `scrape_configs:
  - job_name: pvelens
    scrape_interval: 1s
    authorization: { credentials: ${metrics} }
    static_configs: [{ targets: ["${new URL(address).host}"] }]
`);
  const prometheus = start("prometheus", `--config.file=${home}/prometheus.yml`, `--storage.tsdb.path=${home}/data`, "--web.listen-address=127.0.0.1:0");
  // Prometheus answers 503 until it is ready.
  const resultOf = async (r) => (r.status === 503 ? [] : (await r.json()).data?.result ?? []);
  let found = [];
  for (let i = 0; i < 60 && found.length === 0; i++) {
    await pause(500);
    const at = prometheus.said.match(/"Listening on".* address=(127\.0\.0\.1:\d+)\s/)?.[1];
    if (at) found = await fetch(`http://${at}/api/v1/query?query=pvelens_findings`).then(resultOf, () => []);
  }
  assert.equal(found.length, 3, `pvelens_findings in Prometheus:\n${prometheus.said}`);
  console.log("Prometheus: ok");
} finally {
  for (const program of running) program.kill();
  await Promise.all(running.map((program) => program.ended));
  rmSync(home, { recursive: true, force: true });
}
process.exit(0);
