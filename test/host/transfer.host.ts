// @needs redis kafka hdfs own:redis @core

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { CancellationTokenSource, commands, EventEmitter, type QuickPickItem, Uri, window } from "vscode";
import { servers } from "../../dev/servers/shared";
import { child, root } from "../../src/core/address";
import { verbatim } from "../../src/core/text";
import { ask, notify } from "../../src/vscode/dialogs";
import type { Row } from "../../src/vscode/tree/rows";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { ownServer, writer } from "../systems/redis/own-server";
import { useProfile } from "./profiles";

const buildRow = (kind: string, ...path: string[]) =>
  ({ type: "node", node: { kind, address: child(root("transfer", "redis"), ...path) } }) as Row;

const listCopies = () =>
  readdirSync(tmpdir()).filter((name) => new RegExp(`^cluster-observer-copy-\\d+-${process.pid}-`).test(name));

/** A quick pick in which a text is typed and accepted as soon as it is shown. */
function createAnsweredBox(typed: string) {
  const accepted = new EventEmitter<void>();
  return {
    value: "",
    activeItems: [],
    onDidAccept: accepted.event,
    onDidChangeValue() {},
    onDidHide() {},
    onDidTriggerButton() {},
    hide() {},
    show() {
      this.value = typed;
      accepted.fire();
    },
  };
}

describe("exporting, importing and copying", () => {
  const { redis, kafka } = servers();
  const tools = new Tools(kafka);
  const selected = ["a", "b"].map((key) => buildRow("redis.key", "13", key));
  let source: ReturnType<typeof writer>;
  let target: typeof source;
  let folder: string;
  let file: string;
  let messages: string[];
  /** the buttons and list items that the user chooses when they are offered */
  let choices: string[];

  const flush = () => Promise.all([source.flushdb(), target.flushdb()]);
  const readTarget = () => target.mget("a", "b", "c");
  const run = (id: string, ...rows: Row[]) => commands.executeCommand(`clusterObserver.redis.${id}`, rows[0], rows);
  const importFile = () => run("importItems", buildRow("redis.database", "14"));

  async function connect(port: number): Promise<void> {
    const connections = [
      { system: "redis", url: `redis://127.0.0.1:${port}` },
      { system: "kafka", brokers: kafka.brokers },
    ];
    await useProfile({ name: "transfer", access: "edit", connections });
  }

  before(async () => {
    [source, target] = [writer(redis, 13), writer(redis, 14)];
    await connect(redis.port);
  });

  beforeEach(async () => {
    await flush();
    await source.mset("a", "1", "b", "2", "c", "3");
    folder = mkdtempSync(join(tmpdir(), "transfer-"));
    file = join(folder, "keys.jsonl");
    messages = [];
    choices = ["Import", "Copy"];
    for (const name of ["showErrorMessage", "showWarningMessage", "showInformationMessage"] as const)
      mock.method(window, name, async (message: string, ...buttons: unknown[]) => {
        messages.push(message);
        const chosen = choices.find((choice) => buttons.includes(choice));
        if (chosen === "Show Details") choices = choices.filter((choice) => choice !== chosen);
        return chosen;
      });
    mock.method(window, "showQuickPick", async (items: (QuickPickItem | string)[]) =>
      items.find((item) => choices.includes(typeof item === "string" ? item : item.label)),
    );
    mock.method(window, "showInputBox", async () => "14");
    mock.method(window, "showSaveDialog", async () => Uri.file(file));
    mock.method(window, "showOpenDialog", async () => [Uri.file(file)]);
  });

  afterEach(async () => {
    mock.restoreAll();
    rmSync(folder, { recursive: true });
    await flush();
  });

  after(async () => {
    for (const client of [source, target]) client.disconnect();
    await tools.cleanUp();
    await commands.executeCommand("workbench.action.closeAllEditors");
  });

  it("exports the selected rows, and replaces a key only if the user chooses to", async () => {
    await run("exportItems", ...selected);
    assert.match(messages.join(), /Exported 2 items/);
    await target.set("a", "old");
    await importFile();
    assert.deepEqual(await readTarget(), ["old", "2", null], messages.join());
    choices = ["Replace Existing…", "Import"];
    await importFile();
    assert.deepEqual(await readTarget(), ["1", "2", null], messages.join());
  });

  it("exports nothing if the trace is declined", async () => {
    // Without CLIENT, no version has NO-TOUCH.
    const cache = await ownServer([
      "--maxmemory",
      "1gb",
      "--maxmemory-policy",
      "allkeys-lru",
      "--rename-command",
      "CLIENT",
      "HIDDEN",
    ]);
    try {
      await connect(cache.port);
      choices = [];
      await run("exportItems", ...selected);
      assert.deepEqual([messages, readdirSync(folder)], [["Read values from transfer › redis?"], []]);
    } finally {
      await connect(redis.port);
      await cache.stop();
    }
  });

  it("writes nothing of an export that is cut off", async () => {
    await run("exportItems", ...selected);
    writeFileSync(file, readFileSync(file).subarray(0, -10));
    await importFile();
    assert.match(messages.at(-1) ?? "", /is cut off/);
    assert.equal(await target.dbsize(), 0);
  });

  it("leaves no key and no file of a copy that is not confirmed", async () => {
    choices = [];
    await run("copyTo", ...selected);
    assert.match(messages.at(-1) ?? "", /2 keys.*\?/);
    assert.deepEqual([await target.dbsize(), listCopies()], [0, []]);
  });

  it("asks one question about a copy that overwrites nothing", async () => {
    const pick = mock.method(window, "showQuickPick", async () => undefined);
    choices = ["Replace Existing…", "Copy"];
    await run("copyTo", ...selected);
    assert.deepEqual(await readTarget(), ["1", "2", null], messages.join());
    const questions = messages.filter((message) => message.startsWith("Copy"));
    assert.deepEqual([questions, pick.mock.callCount()], [["Copy 2 keys to db14?"], 0]);
  });

  it("offers new timestamps if the topic rejects those of a file", async () => {
    const topic = "transfer-host-times";
    const configEntries = [{ name: "message.timestamp.before.max.ms", value: "3600000" }];
    await tools.createTopics({ topic, numPartitions: 1, configEntries });
    mock.method(window, "createQuickPick", () => createAnsweredBox(topic));
    writeFileSync(
      file,
      '{"topic":"t","partition":0,"offset":1,"tstype":"create","ts":1700000000000,"key":null,"payload":"x"}',
    );
    choices = ["Use New Timestamps…", "Import"];
    const node = { kind: "kafka.topic", address: child(root("transfer", "kafka"), "topics", topic) };
    await commands.executeCommand("clusterObserver.kafka.importItems", { type: "node", node });
    assert.deepEqual(messages.slice(0, 2), ["Nothing was imported.", "Import 1 record?"]);
    assert.deepEqual(await tools.offsets(topic, -1), { [`${topic}:0`]: "1" });
  });

  it("offers new timestamps first for records that would expire, and keeps those of the others", async () => {
    const topic = "transfer-host-expired";
    const configEntries = [{ name: "retention.ms", value: "86400000" }];
    await tools.createTopics({ topic, numPartitions: 1, configEntries });
    mock.method(window, "createQuickPick", () => createAnsweredBox(topic));
    const recent = Date.now() - 3_600_000;
    const toLine = (ts: number) => JSON.stringify({ topic, partition: 0, offset: 1, ts, key: null, payload: "x" });
    writeFileSync(file, [1_700_000_000_000, recent].map(toLine).join("\n"));
    choices = ["Use New Timestamps…", "Import"];
    const node = { kind: "kafka.topic", address: child(root("transfer", "kafka"), "topics", topic) };
    await commands.executeCommand("clusterObserver.kafka.importItems", { type: "node", node });
    const args = ["--topic", topic, "--partition", "0", "--offset", "0", "--max-messages", "2"];
    const read = await tools.tool("consumer.ConsoleConsumer", [...args, "--property", "print.timestamp=true"]);
    const [first = 0, second] = [...read.matchAll(/CreateTime:(\d+)/g)].map(([, time]) => Number(time));
    assert.deepEqual([first > recent, second], [true, recent]);
  });

  it("refuses to copy keys onto themselves", async () => {
    await run("copyTo", buildRow("redis.database", "14"));
    assert.match(messages.join(), /already in transfer › redis › db14/);
  });

  it("returns the keys of several databases to their own", async () => {
    await target.set("a", "other");
    await run("exportItems", buildRow("redis.database", "13"), buildRow("redis.database", "14"));
    await flush();
    choices.push("Keep the Database Numbers");
    await commands.executeCommand("clusterObserver.redis.importItems");
    assert.deepEqual([await source.get("a"), await target.get("a")], ["1", "other"], messages.join());
  });

  it("offers other formats for a file that is refused, or whose plan is declined", async () => {
    const topic = "transfer-host-formats";
    await tools.createTopics({ topic, numPartitions: 1 });
    mock.method(window, "createQuickPick", () => createAnsweredBox(topic));
    const node = { kind: "kafka.topic", address: child(root("transfer", "kafka"), "topics", topic) };
    const importAs = async (content: string, format: string, ...more: string[]) => {
      writeFileSync(file, content);
      [messages, choices] = [[], ["Import As…", format, ...more]];
      await commands.executeCommand("clusterObserver.kafka.importItems", { type: "node", node });
    };
    const awaitMessage = (wanted: RegExp) =>
      eventually(
        `${wanted}`,
        async () => messages.join(),
        (all) => wanted.test(all),
      );
    await importAs('{"topic":"orders","partition":2,"offset":17,"error":"timeout","payload":"x"}', "lines", "Import");
    await awaitMessage(/read as the output of kcat -J.*Sent 1 record/);
    // The second plan is declined too, and its own format is not offered again.
    await importAs("[1, 2]", "lines");
    await awaitMessage(/Import 2 records\?.*Import 1 record\?/);
    assert.deepEqual(await tools.offsets(topic, -1), { [`${topic}:0`]: "1" });
  });

  it("keeps the buttons of a question and of a report after their details were read", async () => {
    const layout = { lines: [verbatim("cause")], details: [verbatim("background ".repeat(10))] };
    const read = mock.fn(async () => {});
    const resume = mock.fn(async () => {});
    for (const openDetails of [undefined, read]) {
      choices = ["Show Details", "Copy"];
      assert.equal(await ask({ ...layout, question: verbatim("Copy?"), buttons: ["Copy"], openDetails }), "Copy");
      choices = ["Show Details", "Cancel"];
      assert.equal(await ask({ ...layout, question: verbatim("Copy?"), buttons: ["Copy"], openDetails }), undefined);
      choices = ["Show Details", "Continue…"];
      await notify({ ...layout, severity: "error", actions: [{ title: "Continue…", run: resume }], openDetails });
      assert.deepEqual(choices, ["Continue…"]);
    }
    assert.deepEqual([read.mock.callCount(), resume.mock.callCount()], [3, 2]);
  });

  it("gives a warning a button, without which VS Code shows only its first line", async () => {
    const show = mock.method(window, "showWarningMessage", async () => undefined);
    await notify({ severity: "warning", lines: [verbatim("1 key expired.")] });
    assert.deepEqual(show.mock.calls[0]?.arguments, ["1 key expired.", "Close"]);
  });

  it("continues a cancelled copy of records, and then removes its file", async () => {
    const [from, to] = ["transfer-host", "transfer-host-copy"];
    await tools.createTopics({ topic: from, numPartitions: 1 }, { topic: to, numPartitions: 1 });
    // More than one request can carry.
    for (let n = 0; n < 3; n++) await tools.produce(from, [{ value: randomBytes(900_000) }]);
    const filesAtWrites: number[] = [];
    const cancelFirstWrite: typeof window.withProgress = ({ title }, task) => {
      const cancellation = new CancellationTokenSource();
      const isFirst = title === "Copy" && filesAtWrites.push(listCopies().length) === 1;
      return task({ report: () => isFirst && cancellation.cancel() }, cancellation.token);
    };
    mock.method(window, "withProgress", cancelFirstWrite);
    mock.method(window, "createQuickPick", () => createAnsweredBox(to));
    choices.push("Continue…");
    const node = { kind: "kafka.topic", address: child(root("transfer", "kafka"), "topics", from) };
    await commands.executeCommand("clusterObserver.kafka.copyTo", { type: "node", node });
    assert.deepEqual(await tools.offsets(to, -1), { [`${to}:0`]: "3" }, messages.join());
    assert.deepEqual([filesAtWrites, listCopies()], [[1, 1], []]);
  });
});
