// @needs own:redis kafka @gate

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import type { ApiChanges } from "../../src/api";
import { EXIT } from "../../src/cli/exit-codes";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

/** The commands of a healthy run. `$` in a word becomes a new UUID. */
const CHECKOUT = [
  ...["cache:1", "cache:2", "cache:3"].map((key) => `del ${key}`),
  'set cart:$ {"total":12.5,"email":"canary@example.com","items":[{"sku":"$"}]} ex 3600',
  'set cart:$ {"total":7,"email":"canary@example.com","items":[{"sku":"$"}],"coupon":"$"} ex 3600',
  "zadd ranking 5 $",
  "lpop inbox",
];

const RECORDED = `version: 1
changes:
  redis/0/cache:*:
    type: string
    deleted: 3
  redis/0/cart:*:
    type: string
    written: 2
    ttl: 1h
    fields:
      coupon: text (in 1)
      email: text
      items[].sku: text
      total: positive number
  redis/0/inbox:
    type: list
    written: 1
    membersRemoved: 1
    ttl: none
  redis/0/ranking:
    type: zset
    written: 1
    membersWritten: 1
    ttl: none
    fields:
      (score): positive number
      (value): text
`;

const REDIS_PROGRAM = `const redis = new (require("ioredis"))(process.argv[1]);
  const fill = (word) => word.replaceAll("$", () => crypto.randomUUID());
  redis.pipeline(process.argv.slice(2).map((line) => line.split(" ").map(fill))).exec().then(() => redis.quit());`;

describe("changes with a baseline", () => {
  let folder: string;
  let file: string;
  const read = () => readFileSync(file, "utf8");
  const runProgram = (address: string, flags: readonly string[], program: readonly string[]) =>
    runMain(
      ["changes", address, "--timeout", "5m", "--baseline", file, ...flags, "--", process.execPath, "-e", ...program],
      {
        environment: { CLUSTER_OBSERVER_FINDINGS_FOLDER: folder },
      },
    );
  const listDifferences = ({ stdout }: { stdout: string }) =>
    (JSON.parse(stdout) as ApiChanges<string>).baseline?.differences.map(({ pattern, text }) => `${pattern} ${text}`);

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "baseline-"));
    file = join(folder, "checkout.baseline.yaml");
  });

  afterEach(() => rmSync(folder, { recursive: true }));

  describe("in Redis", () => {
    let server: OwnServer;
    let redis: Redis;

    before(async () => {
      server = await ownServer();
      redis = writer(server, 0);
    });

    after(async () => {
      redis.disconnect();
      await server.stop();
    });

    async function run(flags: readonly string[], commands = CHECKOUT, address = `${server.url}/0`) {
      await redis.multi().flushall().mset("cache:1", 1, "cache:2", 2, "cache:3", 3).rpush("inbox", "a", "b").exec();
      const trace = flags.includes("--allow-trace=false") ? [] : ["--allow-trace"];
      return runProgram(address, [...trace, ...flags], [REDIS_PROGRAM, server.url, ...commands]);
    }

    const replace = (old: string, now: string) => CHECKOUT.map((line) => line.replace(old, now));

    it("records patterns and shapes without a value or a host, and passes the next run", async () => {
      assert.equal((await run(["--update-baseline"])).code, EXIT.complete);
      assert.equal(read().replace(/^#.*\n/, ""), RECORDED);
      const { code, stderr } = await run(["--check"]);
      assert.deepEqual([code, /The run matches/.test(stderr)], [EXIT.complete, true]);
    });

    it("prints a diff, and fails only a check", async () => {
      writeFileSync(file, RECORDED);
      const buggy = replace('"total":7', '"total":"7"').filter((line) => !line.startsWith("del"));
      const { code, stdout } = await run(["--check"], buggy);
      assert.equal(code, EXIT.bad);
      const [diff = "", example] = stdout.slice(stdout.indexOf("--- ")).trimEnd().split(`  # ${server.url}/0/`);
      assert.match((await redis.get(example ?? "")) ?? "", /"total":"7"/);
      assert.deepEqual(diff.split("\n"), [
        `--- ${file}`,
        "+++ this run",
        "  redis/0/cache:*:",
        "-   deleted: 3",
        "+   deleted: 0",
        "  redis/0/cart:*:",
        "-   fields.total: positive number",
        "+   fields.total: positive number | text",
      ]);
      assert.deepEqual([(await run([], buggy)).code, read()], [EXIT.complete, RECORDED]);
    });

    it("names a wrong sign, time to live, name, member and field", async () => {
      writeFileSync(file, RECORDED);
      const buggy = [
        ...replace("ex 3600", "ex 60")
          .map((line) => line.replace('"total":7,"email"', '"total":-7,"mail"'))
          .slice(0, -2),
        "zadd ranking 5 $ 6 $",
        "lpop inbox",
        "set cart:undefined 1 ex 3600",
      ];
      const differences = listDifferences(await run(["--json"], buggy)) ?? [];
      assert.match(differences.splice(0, 1).join(), /^redis\/0\/cart:\* TTL 1 h before, TTL .* now$/);
      assert.deepEqual(differences, [
        "redis/0/cart:* email is now missing in some",
        "redis/0/cart:* mail is new",
        "redis/0/cart:* total is now a positive number or a negative number instead of a positive number",
        "redis/0/cart:undefined 1 written now, none before",
        "redis/0/ranking 1 member written before, 2 now",
      ]);
    });

    it("keeps edits and comments in an update, and settles by a merge", async () => {
      const edited = RECORDED.replace("changes:", "ignore:\n  - tmp:* # other tests\nchanges:")
        .replace("  redis/0/cart:*:", "  # One for each customer.\n$&")
        .replace("written: 2", "written: 2..5 # up to five")
        .replace("total: positive number", "total: number");
      writeFileSync(file, edited);
      await run(["--update-baseline"], [...CHECKOUT.slice(1), "set tmp:a:b 1"]);
      assert.equal(read(), edited.replace("deleted: 3", "deleted: 2"));
      for (const name of ["ann", "bob"]) await run(["--update-baseline=merge"], [...CHECKOUT, `set user:${name} x`]);
      assert.match(read(), /deleted: 1\.\.6\n.*One for each customer.*up to five.*redis\/0\/user:\*:/s);
      assert.equal((await run(["--check"], [...CHECKOUT.slice(2), "set user:eve x"])).code, EXIT.complete);
    });

    /** Saves the file while the command runs, as an editor or the update of another test shard does. */
    async function runAndSave(flag: string, saved: string) {
      await redis.flushall();
      const save = `require("fs").writeFileSync(${JSON.stringify(file)}, ${JSON.stringify(saved)});`;
      return runProgram(
        `${server.url}/0`,
        ["--allow-trace", flag],
        [save + REDIS_PROGRAM, server.url, "set a\ufffd 1"],
      );
    }

    it("keeps what was saved while the command ran, and reads what it wrote", async () => {
      writeFileSync(file, "version: 1\n");
      await runAndSave("--update-baseline", "version: 1\nignore:\n  - tmp:* # other tests\n");
      assert.match(read(), /tmp:\* # other tests\n.*redis\/0\/a\ufffd:\n +type: string\n +written: 1\n/s);
      const { stderr } = await runAndSave("--update-baseline", RECORDED);
      assert.match(stderr, /by a merge, since its patterns were changed/);
      assert.match(read(), /redis\/0\/a\ufffd:/);
      assert.equal((await run(["--check"])).code, EXIT.complete);
      writeFileSync(file, "version: 1\n");
      await runAndSave("--update-baseline", "version: 1\nchanges:\n  kafka/topics/other:\n    written: 1\n");
      assert.match(read(), /other:\n +written: 1\n.*a\ufffd:\n +type: string\n +written: 1\n/s);
      const broken = await runAndSave("--update-baseline=merge", "version:1\n");
      assert.deepEqual([broken.code, read()], [EXIT.usage, "version:1\n"]);
    });

    it("does not pass a line that it has not compared", async () => {
      writeFileSync(file, "version: 1\nchanges:\n  redis/0/**: { written: any }\n  redis/0/user:17: { written: 0 }\n");
      const hidden = await run(["--check"], ["set user:17 x"]);
      assert.deepEqual([hidden.code, /user:17 was not compared/.test(hidden.stderr)], [EXIT.partial, true]);
      writeFileSync(file, RECORDED.replace("changes:", "ignore: [cart:*]\n$&"));
      const ignored = await run(["--check"]);
      assert.equal(ignored.code, EXIT.partial);
      assert.match(ignored.stderr, /Line 7: redis\/0\/cart:\* is not compared, since “ignore” covers it/);
    });

    it("allows for a worker that writes after the command has ended", async () => {
      const timer = setInterval(() => void redis.incr("beats"), 20);
      await run(["--update-baseline", "--for", "1s"]).finally(() => clearInterval(timer));
      assert.match(read(), /beats:\n +type: string\n +written: 0\.\./);
      assert.equal((await run(["--check"])).code, EXIT.complete);
    });

    it("counts a gap neither as a difference nor as a match, and does not save it", async () => {
      writeFileSync(file, RECORDED);
      await redis.acl("SETUSER", "narrow", "on", "nopass", "~ranking", "+@all", "-client");
      const address = `${server.url.replace("//", "//narrow:x@")}/0`;
      const checked = await run(["--check", "--json"], CHECKOUT, address);
      assert.deepEqual([checked.code, listDifferences(checked)], [EXIT.partial, []]);
      const updated = await run(["--update-baseline"], CHECKOUT.slice(1), address);
      assert.deepEqual([updated.code, read()], [EXIT.partial, RECORDED]);
      assert.match(updated.stderr, /was not written, since the run is only partly known/);
    });

    it("applies to another database, and keeps a byte order mark", async () => {
      const other = `\ufeff${RECORDED.replaceAll("redis/0/", "redis/5/")}`;
      writeFileSync(file, other);
      assert.equal((await run(["--check"])).code, EXIT.complete);
      await run(["--update-baseline"], CHECKOUT.slice(1));
      assert.equal(read(), other.replace("deleted: 3", "deleted: 2"));
      assert.equal((await run(["--check"], CHECKOUT.slice(1), server.url)).code, EXIT.bad);
    });

    it("does not compare or remove what the address leaves out", async () => {
      writeFileSync(file, RECORDED);
      const { code, stderr } = await run(["--check"], CHECKOUT, `${server.url}/0/cart:/`);
      assert.equal(code, EXIT.partial);
      assert.match(
        stderr,
        /has redis\/0\/cache:\*, redis\/0\/inbox, redis\/0\/ranking, which the address does not cover/,
      );
      await run(["--update-baseline"], CHECKOUT, `${server.url}/0/cart:/`);
      assert.equal(read(), RECORDED);
    });

    it("counts the entries of a stream that is too long to be kept, and leaves out the fields of a huge value", async () => {
      const fill = redis.pipeline().flushall();
      for (let at = 0; at < 3_000; at++) fill.xadd("events", "*", "n", 1);
      await fill.exec();
      const commands = ["xadd events * n 2", "xadd events maxlen 2990 * n 3", "setrange blob 2000000 x"];
      await runProgram(
        `${server.url}/0`,
        ["--allow-trace", "--update-baseline"],
        [REDIS_PROGRAM, server.url, ...commands],
      );
      assert.match(read(), /blob:\n +type: string\n +written: 1\n +ttl: none\n +redis/);
      assert.match(read(), /membersWritten: 2\n +membersRemoved: 12\n/);
    });

    it("has one pattern for thousands of names without an ID", async () => {
      const name = 'string.gsub(tostring(n),"%d",function(d)return(string.char(103+d))end)';
      const lua = `for\tn=1,3000\tdo\tlocal\tw=${name}\tredis.call("mset","a:"..w,1,"b:"..w..":"..n,1,w,1)end`;
      await run(["--update-baseline"], [`eval ${lua} 0`]);
      assert.deepEqual(
        read().match(/redis\/0\/.*:|written.*/g),
        ["**", "a:*", "b:**"].flatMap((one) => [`redis/0/${one}:`, "written: 3000"]),
      );
    });

    it("refuses a missing or invalid file before the command runs, and saves no failed run", async () => {
      const missing = await run(["--check"]);
      assert.deepEqual([missing.code, await redis.exists("ranking")], [EXIT.usage, 0]);
      assert.match(missing.stderr, /no such file\. Add --update-baseline/);
      const failed = await runProgram(server.url, ["--allow-trace", "--update-baseline"], ["process.exit(7)"]);
      assert.deepEqual([failed.code, existsSync(file)], [EXIT.failure, false]);
      writeFileSync(file, RECORDED.replace("deleted", "delted"));
      const invalid = await run(["--update-baseline"]);
      assert.equal(invalid.code, EXIT.usage);
      assert.match(invalid.stderr, /Line 5: “delted” is unknown here\. Did you mean “deleted”\?/);
    });
  });

  describe("in Kafka", () => {
    const { kafka } = servers();
    const tools = new Tools(kafka);
    const createTopic = tools.topicFactory("baseline.servers");
    const PROGRAM = `const { Kafka } = require("kafkajs");
      const [broker, topic, sent, read] = process.argv.slice(1);
      const kafka = new Kafka({ brokers: [broker], logLevel: 0 });
      const [producer, admin] = [kafka.producer(), kafka.admin()];
      const timestamp = sent < 30 ? "0" : undefined;
      const messages = Array.from({ length: sent }, (_, n) => ({ timestamp, key: "k" + n, value: n ? JSON.stringify({ n }) : null }));
      (async () => {
        await Promise.all([producer.connect(), admin.connect()]);
        const [{ baseOffset }] = await producer.send({ topic, messages });
        const partitions = [{ partition: 0, offset: String(+baseOffset + +read) }];
        await admin.setOffsets({ groupId: topic, topic, partitions });
        await Promise.all([producer.disconnect(), admin.disconnect()]);
      })();`;

    after(() => tools.cleanUp());

    it("has records, tombstones, keys, and what a group consumed", async () => {
      const [broker = "", topic] = [kafka.brokers[0], await createTopic("orders", 1)];
      const run = (flag: string, sent: number, consumed: number) =>
        runProgram(`kafka://${broker}/${topic}`, [flag], [PROGRAM, broker, topic, `${sent}`, `${consumed}`]);
      await run("--update-baseline", 31, 31);
      assert.match(
        read(),
        /written: 30\n +tombstones: 1\n +consumed:\n.*: 31\n +fields:\n +\(key\): text\n +n: positive number\n$/,
      );
      assert.deepEqual(
        listDifferences(await run("--json", 25, 20))?.map((line) => line.replace(/\S*baseline\.servers\S* /g, "")),
        ["30 records before, 24 now", "consumed 31 before, 20 now", "(timestamp) is new"],
      );
    });
  });
});
