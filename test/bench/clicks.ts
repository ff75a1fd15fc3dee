// The time from a click on a row to its first visible data, against a Markdown preview in the same window.
import { execFileSync } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import type { Locator } from "playwright-core";
import { makeScratch, removeScratch } from "../../dev/workbench/cleanup";
import { TIMEOUT_MS } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { ownServer, writer } from "../systems/redis/own-server";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { withBroker } from "./broker";
import { type BenchOptions, runParts } from "./options";
import { alternate, planRounds, type Sample, type Side } from "./rounds";

/** Milliseconds before each click, in which the previous one's work ends. */
const REST_MS = 700;

/** Every item has its name in its data, in a form that no label has. */
const mark = (name: string): string => `data-of-${name}-here`;

/** Runs in every frame. It reports the time of a click, and that of the frame which first draws a mark. */
const WATCHER = `{
  const now = () => performance.timeOrigin + performance.now();
  addEventListener("mouseup", () => top.report("click", now()), true);
  const seen = new Set();
  const observer = new MutationObserver((changes) => {
    for (const { type, target, addedNodes } of changes)
      for (const node of type === "characterData" ? [target] : addedNodes) {
        const [found] = /data-of-[a-z0-9]+-here/.exec(node.textContent) ?? [];
        if (!found || seen.has(found)) continue;
        seen.add(found);
        requestAnimationFrame(() => top.report(found, now()));
      }
  });
  // A webview replaces its document while it loads.
  const observe = () => observer.observe(document, { childList: true, characterData: true, subtree: true });
  observe();
  setInterval(observe, 20);
}`;

export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const plan = planRounds(smoke, 9, 2);
  /** Each click opens an item that the window has not shown before. */
  const list = (kind: string, comparisons = 1) =>
    Array.from({ length: (plan.rounds + plan.warmUp) * comparisons }, (_, n) => `${kind}${n}`);
  const items = {
    topic: list("topic", 2),
    zset: list("zset"),
    hash: list("hash"),
    md: list("md", 4),
  };
  execFileSync(process.execPath, ["scripts/build.mjs", "--production"]);
  return withBroker({ name: "clicks", smoke }, async (kafka) => {
    const [folder, tools] = [makeScratch(), new Tools(kafka)];
    const redis = await ownServer([], "bench-clicks");
    const client = writer(redis);
    let workbench: OpenedWorkbench | undefined;
    try {
      await fillTopics(tools, items.topic);
      await fillKeys(client, items.zset, items.hash);
      for (const name of items.md) writeFileSync(join(folder, `${name}.md`), `# Notes\n\nAbout \`${mark(name)}\`.\n`);
      const connections = [
        { system: "kafka", brokers: kafka.brokers },
        { system: "redis", url: redis.url },
      ];
      const settings = {
        // A poll would run beside the work that is measured.
        "clusterObserver.liveTrees": "never",
        "clusterObserver.profiles": [{ name: "bench", connections }],
        "workbench.editorAssociations": { "*.md": "vscode.markdown.preview.editor" },
      };
      const viewport = { width: 1440, height: 1300 };
      workbench = await openWorkbench({ folder, settings, viewport, builtIn: ["markdown-language-features"] });
      const { inTree, inExplorer, closeAll } = await createSides(workbench);
      const topic = inTree("Kafka", "Topics", items.topic);
      const markdown = inExplorer(items.md);
      const inNewTab = (side: Side) => () => closeAll().then(side);
      return await runParts(options, {
        topic: () => alternate({ ours: topic, markdown }, plan),
        sortedSet: () => alternate({ ours: inTree("Redis", "db0", items.zset), markdown }, plan),
        hash: () => alternate({ ours: inTree("Redis", "db0", items.hash), markdown }, plan),
        firstTopic: () => alternate({ ours: inNewTab(topic), markdown: inNewTab(markdown) }, plan),
      });
    } finally {
      await workbench?.close();
      client.disconnect();
      await redis.stop();
      await tools.cleanUp();
      removeScratch(folder);
    }
  });
}

const user = (name: string) => ({ name: mark(name), plan: "free", city: "Oslo", visits: "12" });

async function fillTopics(tools: Tools, topics: readonly string[]): Promise<void> {
  await tools.createTopics(...topics.map((topic) => ({ topic, numPartitions: 3 })));
  for (const topic of topics) {
    const value = JSON.stringify(user(topic));
    await tools.produce(
      topic,
      Array.from({ length: 1_000 }, (_, n) => ({ key: `O-${n}`, value })),
    );
  }
}

async function fillKeys(client: Redis, sortedSets: readonly string[], hashes: readonly string[]): Promise<void> {
  for (const key of sortedSets)
    await client.zadd(key, ...Array.from({ length: 900 }, (_, n) => [n, `${mark(key)} player ${n}`]).flat());
  for (const key of hashes) await client.hset(key, user(key));
}

async function createSides(workbench: OpenedWorkbench) {
  const { page } = workbench;
  const reports = new EventEmitter();
  await page.context().exposeFunction("report", (what: string, at: number) => reports.emit(what, at));
  await page.context().addInitScript(WATCHER);
  await page.evaluate(WATCHER);

  async function measure(row: Locator, name: string): Promise<Sample> {
    await row.hover();
    await page.waitForTimeout(REST_MS);
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const times = Promise.all(["click", mark(name)].map((what) => once(reports, what, { signal })));
    // Not `row.click`, whose checks would run beside the work that is measured.
    await page.mouse.down();
    await page.mouse.up();
    const [clicked, shown] = (await times).flat();
    return { ms: shown - clicked };
  }

  return {
    inTree: (title: string, parent: string, names: string[]) => async () => {
      const name = names.shift() ?? "";
      const view = await workbench.view("Cluster Observer");
      await view.expand(title, parent);
      return measure((await view.row(title, parent, name)).locator(".label-name"), name);
    },
    inExplorer: (names: string[]) => async () => {
      const name = names.shift() ?? "";
      const explorer = page.locator(".explorer-folders-view");
      if (!(await explorer.isVisible())) await page.locator('.activitybar [aria-label^="Explorer"]').first().click();
      return measure(explorer.getByRole("treeitem", { name: `${name}.md`, exact: true }), name);
    },
    closeAll: () => workbench.runCommand("View: Close All Editors"),
  };
}
