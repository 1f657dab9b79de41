// The TypeScript SDK's client against `pvelens serve --profile demo`: list,
// call, an error, a cancelled call, prompts, resources, completion.
import assert from "node:assert/strict";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { getDefaultEnvironment, StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const command = process.argv[2];
const client = new Client({ name: "check", version: "1" });
await client.connect(new StdioClientTransport({ command, args: ["serve", "--profile", "demo"], stderr: "inherit" }));

// Who begins with a prompt has called no tool yet.
const offer = async (name, argument, value) => (await client.complete({ ref: { type: "ref/prompt", name }, argument: { name: argument, value } })).completion.values;
assert.deepEqual(await offer("safe_to_reboot", "node", ""), ["pve1", "pve2", "pve3"]);
assert.deepEqual(await offer("diagnose_guest", "guest", "im"), ["immich"]);

const { tools } = await client.listTools();
for (const want of ["list_nodes", "get_node_capacity", "list_guests", "get_guest_config", "capabilities"]) {
  assert.ok(tools.some((t) => t.name === want), `tool ${want}`);
}
for (const t of tools) {
  assert.equal(t.annotations.readOnlyHint, true, t.name);
  assert.equal(t.annotations.destructiveHint, false, t.name);
  assert.equal(t.annotations.openWorldHint, false, t.name);
}

const guests = await client.callTool({ name: "list_guests", arguments: {} });
assert.equal(guests.structuredContent.total, 20);
assert.deepEqual(JSON.parse(guests.content[0].text), guests.structuredContent);

const running = await client.callTool({ name: "list_guests", arguments: { status: "running", limit: 1 } });
assert.equal(running.structuredContent.items.length, 1);
assert.equal(running.structuredContent.truncated, true);

const config = await client.callTool({ name: "get_guest_config", arguments: { guest: 104 } });
assert.equal(config.structuredContent.name, "immich");

const bad = await client.callTool({ name: "list_guests", arguments: { limit: 0 } });
assert.equal(bad.isError, true);
assert.match(bad.content[0].text, /^INVALID_ARGUMENT: limit must be/);
assert.equal(bad._meta["pvelens/code"], "INVALID_ARGUMENT");

const abort = new AbortController();
const call = client.callTool({ name: "list_nodes", arguments: {} }, undefined, { signal: abort.signal });
abort.abort("no longer wanted");
await assert.rejects(call);
const after = await client.callTool({ name: "list_nodes", arguments: {} });
assert.equal(after.structuredContent.total, 3);

// A call that goes on after its first notice: the client forgets the handler as
// soon as the reply is there.
const seen = [];
await client.callTool({ name: "config_audit", arguments: {} }, undefined, { onprogress: ({ progress }) => seen.push(progress) });
assert.ok(seen.length > 0, "progress");
assert.ok(seen.every((step, i) => i === 0 || step > seen[i - 1]), `progress only increases: ${seen}`);

assert.equal((await client.listPrompts()).prompts.length, 6);
for (const [name, args, want] of [
  ["sunday_check", {}, /config_audit/],
  ["safe_to_reboot", { node: "pve2" }, /node pve2, and plan_node_evacuation/],
  ["diagnose_guest", { guest: "102" }, /guest 102/],
  ["home_for_new_guest", { needs: "8 GiB of memory" }, /needs 8 GiB of memory/],
]) {
  const { messages } = await client.getPrompt({ name, arguments: args });
  assert.match(messages[0].content.text, want);
  for (const word of messages[0].content.text.match(/\b[a-z]+(_[a-z]+)+\b/g).filter((w) => !["min_severity", "stays_down"].includes(w))) {
    assert.ok(tools.some((t) => t.name === word), `prompt ${name} names ${word}`);
  }
}
await assert.rejects(client.getPrompt({ name: "diagnose_guest", arguments: {} }));
const table = await client.readResource({ uri: "pvelens://allowlist" });
assert.match(table.contents[0].text, /guest-configs/);
await assert.rejects(client.readResource({ uri: "pvelens://findings/NOPE" }));
for (const { uri, mimeType } of (await client.listResources()).resources) {
  const { contents } = await client.readResource({ uri });
  assert.ok(mimeType !== "application/json" || JSON.parse(contents[0].text), uri);
}
const [{ uriTemplate }] = (await client.listResourceTemplates()).resourceTemplates;
assert.match((await client.readResource({ uri: uriTemplate.replace("{code}", "BACKUP_NONE") })).contents[0].text, /BACKUP_NONE/);
await client.close();

// A profile says which tools there are; prompts and instructions follow.
const home = mkdtempSync(join(tmpdir(), "pvelens-"));
writeFileSync(join(home, "profiles.toml"), '[profiles.lab]\nnodes = ["127.0.0.1"]\ntools = ["list_guests", "guest_health_summary", "list_guest_containers", "config_audit"]\nwithout = ["config_audit"]\n', { mode: 0o600 });
const lab = new Client({ name: "check", version: "1" });
await lab.connect(new StdioClientTransport({ command, args: ["serve"], env: { ...getDefaultEnvironment(), PVELENS_HOME: home } }));
assert.deepEqual((await lab.listTools()).tools.map((t) => t.name).sort(), ["guest_health_summary", "list_guest_containers", "list_guests"]);
assert.deepEqual((await lab.listPrompts()).prompts.map((p) => p.name), ["diagnose_guest"]);
assert.match(lab.getInstructions(), /guest_health_summary/);
assert.doesNotMatch(lab.getInstructions(), /config_audit/);
assert.deepEqual((await lab.complete({ ref: { type: "ref/prompt", name: "diagnose_guest" }, argument: { name: "profile", value: "la" } })).completion.values, ["lab"]);
await lab.close();
rmSync(home, { recursive: true });

const few = new Client({ name: "check", version: "1" });
await few.connect(new StdioClientTransport({ command, args: ["serve", "--profile", "demo", "--tools", "list_guests,list-nodes,config_audit", "--without", "config_audit"] }));
assert.deepEqual((await few.listTools()).tools.map((t) => t.name).sort(), ["list_guests", "list_nodes"]);
await assert.rejects(few.callTool({ name: "config_audit", arguments: {} }));
await few.close();
console.log(`TypeScript SDK client: ok, ${tools.length} tools`);
