// Uses every tool through the TypeScript SDK. Arguments: the SDK's folder and erwik. ERWIK_NODE and ERWIK_EDIT_TOKEN name the wiki.
import assert from "node:assert/strict";

const [sdk, erwik] = process.argv.slice(2);
const { Client } = await import(sdk + "/dist/esm/client/index.js");
const { StdioClientTransport } = await import(sdk + "/dist/esm/client/stdio.js");
const { StreamableHTTPClientTransport } = await import(sdk + "/dist/esm/client/streamableHttp.js");
const transports = {
  stdio: new StdioClientTransport({ command: erwik, args: ["mcp"], env: process.env }),
  http: new StreamableHTTPClientTransport(new URL("/-/mcp", process.env.ERWIK_NODE), {
    requestInit: { headers: { Authorization: "Bearer " + process.env.ERWIK_EDIT_TOKEN } },
  }),
};

for (const [kind, transport] of Object.entries(transports)) {
  const client = new Client({ name: "test", version: "1" }), path = `Notes/${kind} 100%?`;
  await client.connect(transport);
  const call = async (name, input) => {
    const { isError, content, structuredContent } = await client.callTool({ name, arguments: input });
    if (isError) throw new Error(content[0].text);
    return structuredContent;
  };
  const paths = async (name, input) => (await call(name, input)).items.map((item) => item.path);
  assert.equal((await client.listTools()).tools.map((tool) => tool.name).join(), "backlinks,comment,comments,edit,history,list,read,search");
  assert.deepEqual(await paths("search", { query: "walrus" }), ["Open"]);
  assert.deepEqual(await paths("backlinks", { path: "Target" }), ["Open"]);

  const { heads: base } = await call("edit", { path, text: "a\nb\nc\n", base: [] });
  await call("edit", { path, text: "A\nb\nc\n", base });
  assert.ok((await call("edit", { path, text: "a\nb\nC\n", base })).merged);
  await assert.rejects(call("edit", { path, text: "other\nb\nc\n", base }), /read the page again/);
  await assert.rejects(call("edit", { path, text: "no base" }), /base/);
  assert.equal((await call("read", { path })).text, "A\nb\nC\n");
  assert.equal((await call("history", { path })).items[0].author, "bot");
  assert.deepEqual(await paths("list", { prefix: "Notes/" + kind }), [path]);
  await call("comment", { path, text: "Is this right?", quote: "b" });
  assert.equal((await call("comments", { path })).items[0].comments[0].author, "bot");

  await assert.rejects(call("read", { path: "Vault" }), /no such page/);
  await assert.rejects(call("edit", { path: "Vault", text: "x", base: [] }), /may not write/);
  await client.close();
}
