// @needs git
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { REPOSITORY } from "../../dev/servers/folders";
import { systems } from "../../src/systems/index";
import { copyProject } from "../support/vsix";

const TIMEOUT_MS = 900_000;

const CONSUMER = `import type { ClusterObserverApi } from "cluster-observer";
import type { ApiPage } from "cluster-observer/src/api";
import { Uri } from "vscode";

export const list = (api: ClusterObserverApi): Promise<ApiPage> => api.list(Uri.parse("cluster://local/redis"));
// @ts-expect-error: accepted only if the types are lost
export const wrong = (api: ClusterObserverApi) => api.list(1);
`;

/** Uses a shell, because npm is a batch file on Windows. */
const run = (cwd: string, command: string) =>
  promisify(exec)(command, { cwd, timeout: TIMEOUT_MS }).catch(({ message, stdout }) => assert.fail(message + stdout));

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

  for (const module of ["nodenext", "preserve"]) {
    it(`gives types that compile strictly by both import paths, with module ${module}`, async () => {
      const tsc = join(REPOSITORY, "node_modules/.bin/tsc");
      await run(consumer, `"${tsc}" --strict --module ${module} --rootDir . --outDir out index.ts`);
      assert.deepEqual(readdirSync(join(consumer, "out")), ["index.js"]);
    });
  }
});
