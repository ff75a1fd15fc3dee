// @needs git own:redis kafka openssl

import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { zstdCompressSync } from "node:zlib";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { Authority } from "../../dev/servers/certificates";
import { REPOSITORY } from "../../dev/servers/folders";
import { freePort } from "../../dev/servers/process";
import { servers } from "../../dev/servers/shared";
import { commit } from "../../dev/shop/commit";
import { fetchNode, OLDEST_EDITOR_NODE } from "../../scripts/setup/node.mjs";
import { systems } from "../../src/systems/index";
import { copyProject } from "../support/vsix";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const TIMEOUT_MS = 900_000;
const TOPIC = "git-install";

const CONSUMER = `import type { ClusterObserverApi } from "cluster-observer";
import type { ApiPage } from "cluster-observer/src/api";
import { Uri } from "vscode";

export const list = (api: ClusterObserverApi): Promise<ApiPage> => api.list(Uri.parse("cluster://local/redis"));
// @ts-expect-error: accepted only if the types are lost
export const wrong = (api: ClusterObserverApi) => api.list(1);
`;

/** Fails with the command's output. It uses a shell, because npm is a batch file on Windows. */
const run = (cwd: string, command: string, variables = {}) =>
  promisify(exec)(command, { cwd, env: { ...process.env, ...variables }, timeout: TIMEOUT_MS }).catch(
    ({ message, stdout }) => assert.fail(message + stdout),
  );

describe("npm install of the git repository", () => {
  let work: string;
  let consumer: string;

  before(async () => {
    work = mkdtempSync(join(tmpdir(), "cluster-observer-install-"));
    const source = join(work, "source");
    copyProject(source);
    await run(source, "git init -q && git add .");
    await run(source, "git -c user.name=Test -c user.email=test@example.com commit -q --no-gpg-sign -m Test");
    consumer = join(work, "consumer");
    mkdirSync(consumer);
    writeFileSync(join(consumer, "package.json"), "{}");
    writeFileSync(join(consumer, "index.ts"), CONSUMER);
    await run(consumer, `npm install --prefer-offline --no-audit --no-fund "git+${pathToFileURL(source)}"`);
  });

  after(() => rmSync(work, { recursive: true, force: true }));

  it("gives a built extension, with the API as its only source file", () => {
    const installed = join(consumer, "node_modules/cluster-observer");
    const bundles = ["extension", "panel", ...systems.map(({ id }) => id)].map((name) => `dist/${name}.js`);
    for (const file of [
      ...bundles,
      "package.nls.json",
      "l10n/bundle.l10n.zh-cn.json",
      "media/icons/icon.png",
      "media/icons/activity-bar.svg",
    ])
      assert.ok(existsSync(join(installed, file)), file);
    assert.deepEqual(readdirSync(join(installed, "src")), ["api.ts"]);
    assert.ok(!existsSync(join(installed, "test")));
  });

  it("gives the program cluster-observer", async () => {
    writeFileSync(join(consumer, "orders.csv"), "id,status\n1,NEW\n2,NEW\n");
    const { stdout } = await run(consumer, "npx --no cluster-observer count orders.csv --by value.status --jsonl");
    assert.equal(stdout, '{"values":["NEW"],"count":2}\n');
  });

  describe("the installed program", () => {
    const tools = new Tools(servers().kafka);
    const program = "node_modules/cluster-observer/dist/cli.js";
    const call = async (line: string, variables = {}) =>
      (await run(consumer, `node ${program} ${line} --profiles profiles.json --timeout 5m`, variables)).stdout;
    let authority: Authority;
    let redis: OwnServer;

    before(async () => {
      authority = new Authority();
      authority.sign("localhost");
      const port = await freePort();
      const [ca, certificate, key] = [
        authority.file("ca.crt"),
        authority.file("localhost.crt"),
        authority.file("localhost.key"),
      ];
      redis = await ownServer([
        ...["--tls-port", `${port}`, "--tls-auth-clients", "no"],
        ...["--tls-ca-cert-file", ca, "--tls-cert-file", certificate, "--tls-key-file", key],
      ]);
      const client = writer(redis);
      await client.set("lock:report", "0123456789abcdef0123456789abcdef", "EX", 3_600);
      await client.set("city", "Lyon");
      client.disconnect();
      await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
      await tools.produce(TOPIC, [{ value: "Oslo" }, { value: "Lyon" }]);
      await commit(tools.client, TOPIC, TOPIC, [{ partition: 0, offset: "1" }]);
      // A worker thread parses the store.
      const trustStore = authority.file("trust.p12");
      await run(consumer, `openssl pkcs12 -export -nokeys -in "${ca}" -passout pass: -out "${trustStore}"`);
      const secure = { system: "redis", url: `rediss://localhost:${port}` };
      const connections = [
        { system: "redis", url: redis.url, allowTrace: true },
        { system: "kafka", brokers: tools.server.brokers },
        { ...secure, name: "tls" },
        { ...secure, name: "store", trustStore },
      ];
      writeFileSync(join(consumer, "profiles.json"), JSON.stringify([{ name: "p", agents: true, connections }]));
    });

    after(async () => {
      await Promise.all([redis?.stop(), tools.cleanUp()]);
      authority?.remove();
    });

    for (const [line, expected] of [
      ["list cluster://p/redis/0", /city/],
      [`search cluster://p/kafka/topics/${TOPIC} --text lyon`, /Lyon/],
      [`lag cluster://p/kafka --groups ${TOPIC} --json`, /STOPPED/],
      ["locks cluster://p/redis/0", /lock:report/],
      ["export cluster://p/redis/0", /"key":"city"/],
      ["read cluster://p/store/0/city", /Lyon/],
    ] as const)
      it(`runs ${line}`, async () => assert.match(await call(line), expected));

    it("trusts NODE_EXTRA_CA_CERTS", async () => {
      const line = "read cluster://p/tls/0/city";
      assert.match(await call(line, { NODE_EXTRA_CA_CERTS: authority.file("ca.crt") }), /Lyon/);
      await assert.rejects(call(line), /private CA/);
    });

    it("reads zstd", async () => {
      writeFileSync(join(consumer, "orders.csv.zst"), zstdCompressSync("id,status\n1,NEW\n"));
      assert.match(await call("count orders.csv.zst --by value.status"), /NEW/);
    });

    it("gives a script the API", async () => {
      const script = `const { api, close } = require("cluster-observer/dist/observer.js").openObserver({ profiles: require("./profiles.json"), timeoutMs: 300000 });
        api.locks("cluster://p/redis/0").then(({ locks }) => console.log(locks[0].name)).finally(close);`;
      writeFileSync(join(consumer, "script.cjs"), script);
      assert.equal((await run(consumer, "node script.cjs")).stdout, "lock:report\n");
    });

    it("serves an agent on the Node of the oldest editor, which starts it too", async () => {
      const client = new Client({ name: "test", version: "1" });
      const args = [program, "mcp", "--profiles", "profiles.json"];
      await client.connect(
        new StdioClientTransport({ command: await fetchNode(OLDEST_EDITOR_NODE), args, cwd: consumer }),
      );
      const request = { name: "lag", arguments: { address: "cluster://p/kafka", groups: [TOPIC] } };
      const { content } = await client.callTool(request, { timeout: TIMEOUT_MS }).finally(() => client.close());
      assert.match(JSON.stringify(content), /STOPPED/);
    });
  });

  for (const module of ["nodenext", "preserve"]) {
    it(`gives types that compile strictly by both import paths, with module ${module}`, async () => {
      const tsc = join(REPOSITORY, "node_modules/.bin/tsc");
      await run(consumer, `"${tsc}" --strict --module ${module} --rootDir . --outDir out index.ts`);
      assert.deepEqual(readdirSync(join(consumer, "out")), ["index.js"]);
    });
  }
});
